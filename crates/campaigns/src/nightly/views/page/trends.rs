//! The times to failover and to recovery, night by night.

use crate::nightly::records::{nights::past::PastNight, summary::trend::Trend};
use maud::{Html, html};

const WIDTH: f64 = 560.0;
const HEIGHT: f64 = 120.0;
/// The room for the labels on the left and below, and for the dots at the edges.
const LEFT: f64 = 52.0;
const BELOW: f64 = 20.0;
const MARGIN: f64 = 8.0;

/// The times of one night.
struct Point<'a> {
    number: usize,
    began: &'a str,
    /// The median and the worst.
    ms: [u64; 2],
}

pub fn all(nights: &[&PastNight]) -> Html {
    let trends: Vec<_> =
        nights.iter().map(|it| Trend::of(&it.began, it.outcome, &it.rows)).collect();
    let points = |of: fn(&Trend) -> Option<(u64, u64)>| -> Vec<Point<'_>> {
        let numbered = trends.iter().enumerate();
        numbered
            .filter_map(|(number, it)| Some(Point { number, began: &it.began, ms: of(it)?.into() }))
            .collect()
    };
    html! {
        h2 { "Failover and recovery" }
        p.dim { "The solid line is the median, and the dashed one the worst time. Each night runs other tests, so these are trends and not a benchmark." }
        @if trends.windows(2).any(|pair| pair[0].jobs != pair[1].jobs) {
            p.dim { "These nights ran different numbers of clusters at once, which also changes their times." }
        }
        div.two {
            (chart("Time to failover", &points(|it| it.failover_ms)))
            (chart("Time to full recovery", &points(|it| it.recovery_ms)))
        }
    }
}

fn chart(title: &str, points: &[Point<'_>]) -> Html {
    let (Some(first), Some(last)) = (points.first(), points.last()) else {
        return html! { section { h3 { (title) } p.dim { "No recent night has measured it." } } };
    };
    let top_ms = points.iter().flat_map(|it| it.ms).max().unwrap_or_default().max(1);
    let x = |it: &Point<'_>| {
        let share = (it.number - first.number) as f64 / (last.number - first.number).max(1) as f64;
        format!("{:.1}", LEFT + share * (WIDTH - LEFT - MARGIN))
    };
    let y = |ms: u64| format!("{:.1}", HEIGHT - (HEIGHT - MARGIN) * ms as f64 / top_ms as f64);
    let [median, worst] = last.ms.map(text::words::seconds);
    let latest = format!("median {median}, worst {worst}");
    let day = |it: &Point<'_>| it.began.get(..10).unwrap_or_default().to_owned();
    html! { section {
        h3 { (title) span.dim { " (last: " (latest) ")" } }
        svg.trend viewBox={ "0 0 " (WIDTH) " " (HEIGHT + BELOW) } role="img" aria-label={ (title) ", last " (latest) } {
            @for ms in [0, top_ms] {
                line x1=(LEFT) x2=(WIDTH) y1=(y(ms)) y2=(y(ms)) {}
                text x=(LEFT - MARGIN) y=(y(ms)) dy="4" text-anchor="end" { (text::words::seconds(ms)) }
            }
            text x=(LEFT) y=(HEIGHT + BELOW - 3.0) { (day(first)) }
            text x=(WIDTH) y=(HEIGHT + BELOW - 3.0) text-anchor="end" { (day(last)) }
            @for (series, class) in ["median", "worst"].into_iter().enumerate() { g.(class) {
                polyline points={ @for it in points { (x(it)) "," (y(it.ms[series])) " " } } {}
                @for it in points {
                    circle cx=(x(it)) cy=(y(it.ms[series])) r="3" {
                        title { (it.began) ": " (text::words::seconds(it.ms[series])) }
                    }
                }
            } }
        }
    } }
}
