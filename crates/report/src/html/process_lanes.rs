//! The lower part of a counterexample's picture: lanes of store processes, and the time axis.
//!
//! In: the facts and the picture's scale. Out: SVG.

use super::{
    facts::Facts,
    process_stretches::{ProcessStretch, all_stretches},
    scale::{LEFT, LETTER, NAMES, RIGHT, Scale, WIDTH, px},
};
use histories::cluster_sample::ProcessWord;
use maud::{Markup, html};
use std::collections::BTreeMap;

/// Pictures of less time than this have microseconds on their axis.
const SHORT_NS: u64 = 50_000_000;
/// The maximal number of stores with a lane.
const STORES_MAX: usize = 50;

/// Returns the stores whose process did not simply run shortly before or during the operations, and
/// the stretches of these processes.
pub fn stores_concerned(facts: &Facts, from: u64, to: u64) -> BTreeMap<u64, Vec<ProcessStretch>> {
    let touched = |stretches: &[ProcessStretch]| {
        stretches.iter().any(|it| {
            let runs = it.state == ProcessWord::Running && it.is_confirmed;
            !runs && it.to >= from && it.from <= to
        })
    };
    let mut concerned = all_stretches(facts);
    concerned.retain(|_, stretches| touched(stretches));
    concerned.into_iter().take(STORES_MAX).collect()
}

/// Draws a stretch on the lane of a store's process, whose upper edge is `y`.
pub fn process_bar(scale: &Scale, y: f64, store: u64, stretch: &ProcessStretch) -> Markup {
    let (begin, end, word) = (stretch.from, stretch.to, stretch.describe());
    let (x1, x2) = (scale.x(begin).max(LEFT), scale.x(end).min(WIDTH - RIGHT + 10.0));
    if x2 - x1 < 0.5 {
        return html! {};
    }
    let (fill, ink) = match stretch.state {
        ProcessWord::Running => ("var(--good-paper)", "var(--good)"),
        ProcessWord::Paused => ("var(--doubt-paper)", "var(--doubt)"),
        ProcessWord::Gone => ("var(--bad-paper)", "var(--bad)"),
    };
    // Between a signal and its confirmation the process's state is uncertain.
    let (fill, dash) = if stretch.is_confirmed { (fill, None) } else { ("none", Some("3 2")) };
    let label =
        format!("store-{store} {word}, {:.3} to {:.3} s", begin as f64 / 1e9, end as f64 / 1e9);
    html! {
        g tabindex="0" role="img" data-bar="" aria-label=(label) {
            title { (label) }
            rect x=(px(x1)) y=(px(y)) width=(px(x2 - x1)) height="14" fill=(fill) stroke=(ink)
                stroke-width=".8" stroke-dasharray=[dash] {}
            @if x2 - x1 > word.len() as f64 * LETTER + 6.0 {
                text x=(px(x1 + 4.0)) y=(px(y + 11.0)) fill=(ink) font-size="11" { (word) }
            }
        }
    }
}

/// Draws the time axis: as many marks with their times as have room, and the cuts.
pub fn axis(scale: &Scale, y: f64) -> Markup {
    let mut free_from = NAMES;
    // Milliseconds are too coarse for a picture of a few milliseconds.
    let first_and_last = scale.marks.first().zip(scale.marks.last());
    let span_ns = first_and_last.map_or(0, |((first, _), (last, _))| last - first);
    let digits = if span_ns < SHORT_NS { 6 } else { 3 };
    let mut mark = |at_ns: u64, x: f64| {
        let text = format!("{:.digits$}", at_ns as f64 / 1e9);
        let wide = text.len() as f64 * LETTER + 6.0;
        let middle = x.max(NAMES + wide / 2.0);
        let shown = middle - wide / 2.0 >= free_from && middle + wide / 2.0 <= WIDTH;
        let length = if shown { 7.0 } else { 4.0 };
        if shown {
            free_from = middle + wide / 2.0;
        }
        html! {
            line x1=(px(x)) x2=(px(x)) y1=(px(y)) y2=(px(y + length)) stroke="var(--dim)" {}
            @if shown {
                text x=(px(middle)) y=(px(y + 19.0)) text-anchor="middle" fill="var(--dim)"
                    font-size="11" { (text) }
            }
        }
    };
    let stroke = |x: f64| format!("M{x:.1} {:.1}l5 -12", y + 6.0);
    html! {
        line x1=(LEFT) x2=(WIDTH) y1=(px(y)) y2=(px(y)) stroke="var(--dim)" {}
        @for (at_ns, x) in &scale.marks { (mark(*at_ns, *x)) }
        @for x in &scale.cuts {
            path d={ (stroke(x - 5.0)) (stroke(*x)) } stroke="var(--ink)" stroke-width="1.6" {}
        }
    }
}
