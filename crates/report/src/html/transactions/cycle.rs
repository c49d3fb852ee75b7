//! Draws a dependency cycle: a box for each transaction, one below the other, and a labelled arrow
//! for each edge. The last arrow returns to the first box.
//!
//! In: the edges and the transactions. Out: SVG that needs no script and fits a phone.

use crate::{frame::cut, transactions::tables};
use checker::{Dependency, DependencyKind};
use judge::{
    counterexamples::{cycle_line_with, edge_label},
    transaction_evidence::Involved,
};
use maud::{Markup, html};

/// Longer cycles are only listed.
const EDGES_MAX: usize = 16;
/// The most characters of an edge's label.
const LABEL_MAX: usize = 36;
const WIDTH: usize = 360;
/// The left edge of the boxes, and the position of the arrows below and beside them.
const LEFT: usize = 36;
const DOWN: usize = LEFT + 24;
const UP: usize = 8;
/// The height of a line of text, and of an edge.
const LINE: usize = 17;
const EDGE: usize = 56;

/// Returns the graph, or nothing if there is no cycle.
pub fn draw(cycle: &[Dependency], transactions: &[Involved]) -> Markup {
    if cycle.is_empty() || cycle.len() > EDGES_MAX {
        return html! {};
    }
    let (mut parts, mut y) = (Vec::new(), 2);
    for (at, edge) in cycle.iter().enumerate() {
        let txn = edge.from.checked_sub(1).and_then(|it| transactions.get(it));
        parts.push(node(edge.from, txn, &mut y));
        parts.push(arrow(edge, &edge_label(edge, transactions), y, at + 1 == cycle.len()));
        y += EDGE;
    }
    let label = format!("Dependency cycle: {}", cycle_line_with(cycle, transactions));
    html! {
        svg.cycle viewBox={ "0 0 " (WIDTH) " " (y + 2) } role="img" aria-label=(label) font-size="13" {
            @for part in parts { (part) }
        }
    }
}

/// Draws a transaction at `y`, and moves `y` to its lower edge.
fn node(number: usize, txn: Option<&Involved>, y: &mut usize) -> Markup {
    let (mut about, mut timestamps) = (String::new(), Vec::new());
    if let Some(txn) = txn {
        let [.., mode] = tables::transaction(number, txn);
        about = format!("client {}, {mode}", txn.client);
        let names = &tables::TRANSACTION_COLUMNS[1..];
        let known = names.iter().zip([txn.start_ts, txn.for_update_ts, txn.commit_ts]);
        timestamps.extend(known.filter_map(|(name, ts)| Some((name, ts?))));
    }
    let (top, height) = (*y, 14 + LINE * (1 + timestamps.len()));
    *y += height;
    html! {
        rect x=(LEFT) y=(top) width=(WIDTH - LEFT - 2) height=(height) rx="6"
            fill="var(--raised)" stroke="var(--dim)" {}
        text x=(LEFT + 12) y=(top + 20) fill="var(--ink)" {
            tspan font-weight="700" { "T" (number) } tspan dx="10" { (about) }
        }
        @for (line, (name, ts)) in (1..).zip(timestamps) {
            @let y = top + 20 + LINE * line;
            text x=(LEFT + 12) y=(y) fill="var(--dim)" { (name) }
            text.mono x=(LEFT + 120) y=(y) fill="var(--ink)" { (ts) }
        }
    }
}

/// Draws an edge that leaves a box at `y`.
fn arrow(edge: &Dependency, label: &str, y: usize, returns: bool) -> Markup {
    let Dependency { from, to, .. } = edge;
    let (colour, meaning) = match edge.kind {
        DependencyKind::Ww => ("var(--c1)", format!("T{to} overwrote T{from}'s version")),
        DependencyKind::Wr => ("var(--c0)", format!("T{to} read T{from}'s version")),
        DependencyKind::Rw => ("var(--bad)", format!("T{from} did not see T{to}'s version")),
        DependencyKind::RealTime => ("var(--c7)", format!("T{from} returned before T{to} began")),
        DependencyKind::Timestamp => {
            ("var(--c7)", format!("T{from} has an earlier timestamp than T{to}"))
        }
    };
    let end = y + EDGE;
    let (line, head) = if returns {
        (format!("M{DOWN} {y}V{end}H{UP}V18H{}", LEFT - 9), format!("M{LEFT} 18l-10 -5v10z"))
    } else {
        (format!("M{DOWN} {y}V{}", end - 9), format!("M{DOWN} {end}l-5 -10h10z"))
    };
    html! { g {
        title { (label) ": " (meaning) }
        path d=(line) fill="none" stroke=(colour) stroke-width="2"
            stroke-dasharray=[edge.key.is_none().then_some("5 4")] {}
        path d=(head) fill=(colour) {}
        text x=(DOWN + 14) y=(y + 24) fill=(colour) font-weight="700" {
            (cut(label, LABEL_MAX))
        }
        text x=(DOWN + 14) y=(y + 24 + LINE) fill="var(--dim)" { (meaning) }
    } }
}
