//! Shows the anomalies of transactions: a section for each anomaly, with a sentence, and a picture
//! of the smallest part of the history that shows it, a bar for each transaction.
//!
//! In: the judgement and the facts. Out: HTML that is readable without scripts. All that comes from
//! a run is escaped.

use super::{
    facts::{Facts, WholeOperation, shown},
    spacetime::{self, Picture},
};
use checker::{Anomalous, Counterexample, TransactionsVerdict};
use histories::{
    Answer, Committed, Operation, Outcome, Process, Seen, Step, Transaction, What,
    import::number_in_file,
};
use judge::{Judgement, counterexamples::size_note};
use maud::{Markup, html};

/// The maximal number of anomalies shown.
const SHOWN_MAX: usize = 5;

/// The transactions of counterexamples, each with only the steps that matter, by the event that
/// invoked it.
pub fn drawn(judgement: &Judgement) -> impl Iterator<Item = (u64, WholeOperation)> + '_ {
    anomalies(judgement).flat_map(|it| operations(&it.counterexample))
}

/// Returns the sections, one for each anomaly.
pub fn html(judgement: &Judgement, facts: &Facts) -> Markup {
    html! { @for Anomalous { kind, counterexample: found, .. } in anomalies(judgement) {
        @let (operations, clash) = (&found.operations, found.about.as_slice());
        section {
            h2 { "What went wrong: " (kind) }
            p.paragraph { (found.sentence) }
            (spacetime::draw(&Picture { facts, judgement, operations, clash, steps: &[] }))
            p.dim {
                "A lane for each client, a bar for each transaction; blue ones only read. The steps "
                "are those without which nothing would be wrong. Pink behind: faults in force."
            }
            details {
                summary { "The drawing as text" }
                @if let Some(note) = size_note(found) { p { (note) } }
                pre tabindex="0" { (found.drawing.join("\n")) }
            }
        }
    } }
}

fn anomalies(judgement: &Judgement) -> impl Iterator<Item = &Anomalous> {
    judgement.checked.transactions.iter().flat_map(TransactionsVerdict::ranked).take(SHOWN_MAX)
}

/// The transactions of a counterexample. Its events are in the order of time, as the list of the
/// original ones is.
fn operations(found: &Counterexample) -> Vec<(u64, WholeOperation)> {
    let mut operations: Vec<(u64, WholeOperation)> = Vec::new();
    let mut originals = found.operations.iter();
    for event in &found.events {
        let Process::Client(client) = event.process else { continue };
        let client = number_in_file(client);
        match &event.what {
            What::Invoke(Operation::Transaction(request)) => {
                let Some(original) = originals.next() else { break };
                let drawn = WholeOperation {
                    client,
                    label: format!("T{}: {}", operations.len() + 1, label(request, None)),
                    value: String::new(),
                    is_read: request.steps.iter().all(Step::is_read),
                    invoked_ns: event.time_ns,
                    completed_ns: None,
                };
                operations.push((*original, drawn));
            }
            What::Complete(
                Operation::Transaction(request),
                Outcome::Ok(Answer::Committed(answer)),
            ) => {
                let open = operations.iter_mut().enumerate().rev();
                let mut own = open.filter(|(_, (_, it))| it.client == client);
                if let Some((place, (_, it))) = own.next() {
                    it.label = format!("T{}: {}", place + 1, label(request, Some(&**answer)));
                    it.completed_ns = Some(event.time_ns);
                }
            }
            _ => {}
        }
    }
    operations
}

/// A transaction in a few words: `r a → 1 · w b = 2`.
fn label(request: &Transaction, committed: Option<&Committed>) -> String {
    let steps = request.steps_seen(committed).map(|(step, seen)| {
        let key = shown(step.key());
        match (step, seen) {
            (Step::Write(_, value), _) => format!("w {key} = {}", shown(value)),
            (Step::Append(_, value), _) => format!("append {key} {}", shown(value)),
            (Step::Delete(_), _) => format!("delete {key}"),
            (_, Some(Seen::Value(None))) => format!("r {key} → nothing"),
            (_, Some(Seen::Value(Some(value)))) => format!("r {key} → {}", shown(value)),
            (_, Some(Seen::List(list))) => {
                let end = list.last().map_or_else(String::new, |value| shown(value));
                format!("r {key} → {} elements to {end}", list.len())
            }
            (_, Some(Seen::Pairs(pairs))) => format!("scan from {key} → {} keys", pairs.len()),
            (Step::Insert(_, value) | Step::WriteUnlocked(_, value), _) => {
                format!("{} {key} = {}", step.name(), shown(value))
            }
            (Step::Scan(_) | Step::AssertAbsent(_) | Step::Lock(_), _) => {
                format!("{} {key}", step.name())
            }
            (_, None) => format!("r {key}"),
        }
    });
    steps.collect::<Vec<_>>().join(" · ")
}
