//! The anomalies of transactions, each with its cycle as links into the explorer, its timestamps and
//! its MVCC records. They are readable without scripts.

mod evidence;

use super::link;
use checker::{Anomalous, TransactionsVerdict};
use judge::{
    Verdict,
    diagnosis::counterexamples::{edge_label, size_note, title_in},
};
use maud::{Html, html};

/// The maximal number of anomalies shown.
const SHOWN_MAX: usize = 5;

pub fn html(judged: &Verdict) -> Html {
    let all = judged.checked.transactions.iter().flat_map(TransactionsVerdict::ranked);
    html! { @for (number, it) in (1..=SHOWN_MAX).zip(all) { (anomaly(judged, number, it)) } }
}

fn anomaly(judged: &Verdict, number: usize, anomaly: &Anomalous) -> Html {
    let (found, known) = (&anomaly.counterexample, judged.evidence_for(anomaly));
    let involved = known.map_or(&[][..], |it| &it.transactions);
    let url = |transaction: usize| {
        let event = found.operations.get(transaction.checked_sub(1)?)?;
        Some(link::in_run(judged, &[("op", event.to_string())]))
    };
    html! {
        h2 { (number) ". " (title_in(&judged.checked, anomaly.kind)) }
        p { (found.sentence) }
        pre tabindex="0" { (found.drawing.join("\n")) }
        @if let Some(note) = size_note(found) { p { (note) } }
        @if !anomaly.cycle.is_empty() {
            h3 { "Dependency cycle" }
            ul.edges { @for edge in &anomaly.cycle { li {
                a.jump href=[url(edge.to)] {
                    "T" (edge.from) " → T" (edge.to) ": " (edge_label(edge, involved))
                }
            } } }
        }
        @if let Some(known) = known {
            (evidence::transactions(known, number))
            (evidence::records(known, number))
        }
    }
}
