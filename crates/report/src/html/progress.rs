//! The times to failover and to full recovery of each fault, plotted below their bounds.

use crate::pages::parts::{self, TableColumn};
use judge::Verdict;
use liveness::{FaultService, FaultTimes, Liveness};
use maud::{Html, html};
use std::collections::{BTreeMap, BTreeSet};
use text::words::seconds;

const ROWS_MAX: usize = 200;
const WIDTH: f64 = 900.0;
const HEIGHT: f64 = 150.0;
/// The room for the labels of the axes.
const LEFT: f64 = 56.0;
const TOP: f64 = 22.0;
const BOTTOM: f64 = 22.0;
/// The axis of times is logarithmic from here on, because a bound lies far above the usual times.
const SHORTEST_MS: f64 = 100.0;

/// The name of each fault, by its number, with the id of its store.
type Names = BTreeMap<u64, String>;

pub fn html(it: &Liveness, judged: &Verdict) -> Html {
    let ended_ns = judged.workload.ended_ns.unwrap_or_default();
    let seen = judged.nemesis.faults.iter().map(|fault| &fault.seen);
    let names = &seen.map(|seen| (seen.fault, seen.shown_name())).collect();
    let failovers =
        it.faults.iter().filter_map(|of| Some((of, of.failover_ms?, it.failover_bound_ms(of))));
    let recoveries =
        it.faults.iter().filter_map(|of| Some((of, of.recovery_ms?, Some(it.recovery_bound.ms))));
    let plots = [
        plot("Time to failover", &failovers.collect::<Vec<_>>(), names, ended_ns),
        plot("Time to full recovery", &recoveries.collect::<Vec<_>>(), names, ended_ns),
    ];
    html! { @if plots.iter().any(Option::is_some) {
        h2 { "Failover and recovery" }
        p.dim { "One dot for each fault, at the time when it began. Timers: " (it.timing.describe()) "." }
        @for plot in plots.into_iter().flatten() { div.sequence tabindex="0" { (plot) } }
    } (service(&it.service, names)) }
}

fn service(faults: &[FaultService], names: &Names) -> Html {
    let columns = ["Fault", "Successes per second", "p99 latency", "Peak memory (MiB)"]
        .map(TableColumn::Prose);
    let row = |it: &FaultService| {
        [format!("{} {}", it.fault, names.get(&it.fault).unwrap_or(&it.name))]
            .into_iter()
            .chain(crate::terminal::service::cells(it))
            .collect::<Vec<_>>()
    };
    html! { @if !faults.is_empty() {
        h2 { "Service before, during and after each fault" }
        (parts::cards("Service", &columns, faults.iter().take(ROWS_MAX).map(row)))
        @if faults.len() > ROWS_MAX { p { (faults.len() - ROWS_MAX) " more are in verdict.json." } }
    } }
}

/// Each point is a fault with its time, and the bound that applied to it.
fn plot(
    title: &str,
    points: &[(&FaultTimes, u64, Option<u64>)],
    names: &Names,
    ended_ns: u64,
) -> Option<Html> {
    let bounds: BTreeSet<u64> = points.iter().filter_map(|it| it.2).collect();
    let longest_ms = points.iter().map(|it| it.1).chain(bounds.last().copied()).max()?.max(1_000);
    let decades = |ms: u64| (ms as f64 / SHORTEST_MS).max(1.0).log10();
    let y = |ms| {
        (HEIGHT - BOTTOM - (HEIGHT - BOTTOM - TOP - 8.0) * decades(ms) / decades(longest_ms))
            .round()
    };
    let x = |ns: u64| {
        (LEFT + (WIDTH - LEFT - 10.0) * (ns as f64 / ended_ns.max(1) as f64).min(1.0)).round()
    };
    let ticks = std::iter::successors(Some(100_u64), |ms| ms.checked_mul(10))
        .take_while(|ms| *ms <= longest_ms);
    let line = |ms| format!("M{LEFT} {}H{WIDTH}", y(ms));
    Some(html! {
        svg width=(WIDTH) viewBox={ "0 0 " (WIDTH) " " (HEIGHT) } role="img" font-size="12" aria-label=(title) {
            text x="0" y="14" font-weight="700" fill="var(--ink)" { (title) }
            @for ms in ticks {
                path d=(line(ms)) stroke="var(--dim)" opacity="0.3" {}
                text x=(LEFT - 8.0) y=(y(ms) + 4.0) text-anchor="end" fill="var(--dim)" { (seconds(ms)) }
            }
            @for (ms, place) in bounds.into_iter().zip(0..) {
                path d=(line(ms)) stroke="var(--bad)" stroke-dasharray="5 4" {}
                text x=(WIDTH - 100.0 * f64::from(place)) y=(y(ms) - 5.0) text-anchor="end" fill="var(--bad)" { "bound " (seconds(ms)) }
            }
            text x=(LEFT) y=(HEIGHT - 2.0) fill="var(--dim)" { "0 s" }
            text x=(WIDTH) y=(HEIGHT - 2.0) text-anchor="end" fill="var(--dim)" { (seconds(ended_ns / 1_000_000)) }
            @for (fault, ms, bound) in points.iter().copied() {
                circle cx=(x(fault.begin_ns)) cy=(y(ms)) r="4" fill=(if bound.is_some_and(|it| ms > it) { "var(--bad)" } else { "var(--ink)" }) {
                    title { "fault " (fault.fault) ", " (names.get(&fault.fault).unwrap_or(&fault.name)) ": " (seconds(ms)) @if let Some(ms) = bound { ", bound " (seconds(ms)) } }
                }
            }
        }
    })
}
