//! A counterexample as a picture over time: a lane for each client with operations as bars and
//! their values, faults behind them, and lanes of the stores' processes below.
//!
//! In: operations, the ones that clash, the longest explained order, faults and process states.
//! Out: SVG that needs no script. Time runs from left to right, to scale between two marks. Long
//! stretches in which nothing was open are cut, and the cut is shown.

use super::{
    explanation::OrderStep,
    facts::{Facts, WholeOperation},
    process_lanes::{axis, process_bar, stores_concerned},
    process_stretches::stretches,
    scale::{LEFT, LETTER, NAMES, RIGHT, Scale, WIDTH, px},
    stores_said,
};
use judge::Assessment;
use maud::{Markup, html};
use std::collections::{BTreeMap, BTreeSet};

const BAR: f64 = 18.0;
const FONT: &str = "system-ui, sans-serif";
const TEXT: f64 = 14.0;
/// The radius of a number on a bar.
const NUMBER: f64 = 7.5;

/// The maximal number of faults drawn behind the lanes.
const FAULTS_MAX: usize = 200;

/// The contents of a picture.
pub struct Picture<'a> {
    /// The facts of the history.
    pub facts: &'a Facts,
    /// The assessment, with its faults.
    pub judged: &'a Assessment,
    /// The operations, by the event that invoked them.
    pub operations: &'a [u64],
    /// The operations among them that cannot be explained together.
    pub clash: &'a [u64],
    /// The longest order that can be explained.
    pub steps: &'a [OrderStep],
}

/// The edges of each operation's bar: left, right, upper. The key is the operation's event.
type Bars = BTreeMap<u64, (f64, f64, f64)>;

/// Returns the picture as SVG.
pub fn draw(picture: &Picture<'_>) -> Markup {
    draw_labelled(picture, &picture.facts.wanted)
}

/// Returns the picture with these bars for its operations, by the event that invoked them.
pub fn draw_labelled(picture: &Picture<'_>, labelled: &BTreeMap<u64, WholeOperation>) -> Markup {
    let Picture { facts, judged, operations, .. } = *picture;
    let found: Vec<(u64, &WholeOperation)> =
        operations.iter().filter_map(|index| Some((*index, labelled.get(index)?))).collect();
    if found.is_empty() {
        return html! {};
    }
    let only: Vec<&WholeOperation> = found.iter().map(|(_, it)| *it).collect();
    let from = only.iter().map(|it| it.invoked_ns).min().unwrap_or(0);
    let to = only.iter().filter_map(|it| it.completed_ns).max().unwrap_or(facts.end_ns);
    let mut stores = stores_concerned(facts, from, to);
    let elected = stores_said::elected(judged.servers(), (from, to));
    for it in &elected {
        stores.entry(it.store).or_insert_with(|| stretches(facts, []));
    }
    let changes =
        facts.processes.iter().filter(|it| stores.contains_key(&it.store)).map(|it| it.at_ns);
    let changes = changes.chain(elected.iter().map(|it| it.at_ns));
    let scale = Scale::new(&only, &changes.collect(), to);

    let (mut svg, mut names, mut y, mut bars) = (Vec::new(), Vec::new(), 8.0, Bars::new());
    for client in only.iter().map(|it| it.client).collect::<BTreeSet<_>>() {
        let own: Vec<&(u64, &WholeOperation)> =
            found.iter().filter(|(_, it)| it.client == client).collect();
        y = lane((&mut svg, &mut names), &scale, y, picture, &own, &mut bars);
    }
    svg.push(numbers(&scale, picture.steps, &bars));
    let clients_end = y;
    y += 6.0;
    for (store, stretches) in &stores {
        names.push(html! { text x="8" y=(px(y + 11.0)) fill="var(--ink)" { "store-" (store) } });
        svg.extend(stretches.iter().map(|it| process_bar(&scale, y, *store, it)));
        let won = elected.iter().filter(|it| it.store == *store);
        svg.extend(won.map(|it| stores_said::flag(&scale, y, it)));
        y += 19.0;
    }
    let view = |width: f64| format!("0 0 {width} {:.0}", y + 44.0);
    html! {
        div.picture tabindex="0" role="region" aria-label="Diagram of the counterexample" { div.plot {
            // The names stay where they are while a narrow window is moved over the picture.
            svg.names viewBox=(view(NAMES)) aria-hidden="true" font-family=(FONT) font-size="12" {
                @for name in names { (name) }
                text x="8" y=(px(y + 10.0)) fill="var(--dim)" font-size="11" { "seconds" }
            }
            svg viewBox=(view(WIDTH)) role="group" font-family=(FONT) font-size="12"
                aria-label="Operations of the counterexample over time, one lane per client" {
                (faults(judged, &scale, (from, to), clients_end - 2.0))
                @for part in svg { (part) }
                (axis(&scale, y + 6.0))
            }
        } }
        p.caption aria-hidden="true" {
            "Hover over a bar, or Tab to it, for its exact times and the key's value after it."
        }
    }
}

/// Returns the faults in force, drawn behind the lanes.
fn faults(judged: &Assessment, scale: &Scale, (from, to): (u64, u64), height: f64) -> Markup {
    let all = judged.faults().iter().map(|fault| &fault.seen);
    html! {
        @for seen in all.filter(|it| it.end_ns >= from && it.begin_ns <= to).take(FAULTS_MAX) {
            @let x1 = scale.x(seen.begin_ns).max(LEFT);
            @let x2 = scale.x(seen.end_ns).min(WIDTH - RIGHT + 10.0);
            rect x=(px(x1)) y="2" width=(px((x2 - x1).max(1.0))) height=(px(height))
                fill="var(--fault-wash)" stroke="var(--fault)" stroke-dasharray="4 3"
                stroke-width=".7" { title { "fault " (seen.fault) ": " (seen.name) } }
        }
    }
}

/// Draws one client's operations, their words in as many rows as they need. Returns the upper edge
/// of the next lane.
fn lane(
    (svg, names): (&mut Vec<Markup>, &mut Vec<Markup>),
    scale: &Scale,
    y: f64,
    picture: &Picture<'_>,
    own: &[&(u64, &WholeOperation)],
    bars: &mut Bars,
) -> f64 {
    let mut rows: Vec<f64> = Vec::new();
    let mut placed = Vec::new();
    for (index, it) in own {
        let (x1, x2) = (
            scale.x(it.invoked_ns),
            it.completed_ns.map_or(WIDTH - RIGHT + 12.0, |at| scale.x(at)),
        );
        let marked = picture.clash.contains(index);
        let label = if marked { format!("✗ {}", it.label) } else { it.label.clone() };
        // Marked operations have bold words, which are wider.
        let letter = if marked { LETTER * 1.15 } else { LETTER };
        let wide = label.chars().count() as f64 * letter + 8.0;
        let start = x1.min(WIDTH - wide).max(LEFT);
        let row = rows.iter().position(|end| *end <= start).unwrap_or(rows.len());
        if row == rows.len() {
            rows.push(0.0);
        }
        rows[row] = start + wide;
        placed.push((*index, *it, x1, x2.max(x1 + 3.0), label, start, row));
    }
    let bar_y = y + TEXT * rows.len() as f64 + 4.0;
    let client = own.first().map_or(0, |(_, it)| it.client);
    let middle = px(bar_y + BAR / 2.0);
    names.push(html! {
        text x="8" y=(px(bar_y + 12.0)) fill="var(--ink)" font-weight="600" { "client " (client) }
    });
    svg.push(html! { line x1=(LEFT) x2=(WIDTH) y1=(middle) y2=(middle) stroke="var(--line)" {} });
    for (index, it, x1, x2, label, start, row) in placed {
        let text_y = y + TEXT * (row as f64 + 0.85);
        bars.insert(index, (x1, x2, bar_y));
        let bar = Bar { x1, x2, y: bar_y, text_x: start, text_y, label: &label };
        let hover = hover(it, index, picture.steps);
        svg.push(draw_bar(&bar, it, picture.clash.contains(&index), &hover));
    }
    bar_y + BAR + 8.0
}

/// The place of an operation's bar and words.
struct Bar<'a> {
    x1: f64,
    x2: f64,
    y: f64,
    text_x: f64,
    text_y: f64,
    label: &'a str,
}

fn draw_bar(bar: &Bar<'_>, it: &WholeOperation, marked: bool, hover: &str) -> Markup {
    let tone = if it.is_read { "var(--c0)" } else { "var(--c1)" };
    let (ink, edge, weight) =
        if marked { ("var(--bad)", "3", "700") } else { ("var(--ink)", ".6", "400") };
    let dash = it.completed_ns.is_none().then_some("5 3");
    html! {
        g tabindex="0" role="img" data-bar="" aria-label=(hover) {
            title { (hover) }
            rect x=(px(bar.x1)) y=(px(bar.y)) width=(px(bar.x2 - bar.x1)) height=(BAR) rx="3"
                fill=(tone) stroke=(ink) stroke-width=(edge) stroke-dasharray=[dash] {}
            line x1=(px(bar.x1 + 1.5)) x2=(px(bar.x1 + 1.5)) y1=(px(bar.text_y + 2.0))
                y2=(px(bar.y)) stroke="var(--dim)" stroke-width=".6" {}
            text x=(px(bar.text_x)) y=(px(bar.text_y)) fill=(ink) font-weight=(weight) { (bar.label) }
        }
    }
}

/// Returns an operation in full, and the state of the key after it if it has a place in the order.
fn hover(it: &WholeOperation, index: u64, steps: &[OrderStep]) -> String {
    let until = it
        .completed_ns
        .map_or_else(|| "outcome unknown".to_owned(), |at| format!("to {:.6} s", at as f64 / 1e9));
    let place = steps.iter().position(|step| step.operation == index);
    let order = match (place, steps.last()) {
        (Some(place), _) => format!(
            ". Step {} of the linearizable prefix; the key holds {} after it",
            place + 1,
            steps[place].state
        ),
        (None, Some(last)) => format!(
            ". It cannot follow the linearizable prefix, after which the key holds {}",
            last.state
        ),
        (None, None) => String::new(),
    };
    format!(
        "client {}: {}, {:.6} s {until}{order}",
        it.client,
        it.label,
        it.invoked_ns as f64 / 1e9
    )
}

/// Draws the explained order as numbers on the bars, each at the earliest moment that its step can
/// have had.
fn numbers(scale: &Scale, steps: &[OrderStep], bars: &Bars) -> Markup {
    let places: Vec<(usize, f64, f64)> = steps
        .iter()
        .enumerate()
        .filter_map(|(place, step)| {
            let (x1, x2, y) = *bars.get(&step.operation)?;
            let x = scale.x(step.at_ns).clamp(x1, x2).max(x1 + NUMBER);
            Some((place + 1, x, y + BAR / 2.0))
        })
        .collect();
    let line: Vec<String> = places.iter().map(|(_, x, y)| format!("{x:.1},{y:.1}")).collect();
    html! {
        polyline points=(line.join(" ")) fill="none" stroke="var(--ink)" stroke-width="1"
            stroke-dasharray="2 3" opacity=".7" pointer-events="none" {}
        @for (number, x, y) in places {
            g pointer-events="none" aria-hidden="true" {
                circle cx=(px(x)) cy=(px(y)) r=(NUMBER) fill="var(--paper)" stroke="var(--ink)" {}
                text x=(px(x)) y=(px(y + 3.5)) text-anchor="middle" font-size="10"
                    fill="var(--ink)" { (number) }
            }
        }
    }
}
