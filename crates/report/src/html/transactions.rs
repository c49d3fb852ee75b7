//! Shows the anomalies of transactions: a section for each anomaly, with a sentence, a timeline of
//! its counterexample, its dependency cycle, and tables of timestamps and MVCC records.
//!
//! In: the assessment and the facts. Out: HTML that is readable without scripts. All that comes from
//! a run is escaped.

mod cycle;
mod evidence;

use super::{
    body::PageContent,
    facts::{Facts, WholeOperation, shown},
    spacetime::{self, Picture},
    stores_said,
};
use checker::{Anomalous, Counterexample, TransactionsVerdict, with_tag_apart};
use histories::{
    Answer, Committed, Operation, Outcome, Process, Scan, Seen, Step, Transaction, What,
    import::number_in_file,
};
use judge::{
    Assessment,
    counterexamples::{cycle_line_with, size_note, title_in},
};
use maud::{Markup, html};
use std::collections::BTreeSet;

/// The maximal number of anomalies shown.
const SHOWN_MAX: usize = 5;
/// The most pairs of a scan, or elements of a list, that are named.
const PAIRS_MAX: usize = 3;

/// Returns true if an anomaly of transactions is the first thing below the verdict. Its section
/// says what the summary would, so the summary is folded.
pub fn come_first(page: &PageContent<'_>) -> bool {
    page.causes.is_empty()
        && page.judged.details.interleavings.is_none()
        && anomalies(page.judged).next().is_some()
}

/// Returns the sections, one for each anomaly. All but the first of each kind are folded.
pub fn html(judged: &Assessment, facts: &Facts) -> Markup {
    let mut kinds = BTreeSet::new();
    let numbered = (1..).zip(anomalies(judged));
    let (first, more): (Vec<_>, Vec<_>) = numbered.partition(|(_, it)| kinds.insert(it.kind));
    html! {
        (sections(judged, facts, &first))
        @if !more.is_empty() {
            details {
                summary { "More anomalies of the same kinds (" (more.len()) ")" }
                (sections(judged, facts, &more))
            }
        }
    }
}

fn sections(judged: &Assessment, facts: &Facts, anomalies: &[(usize, &Anomalous)]) -> Markup {
    html! { @for &(number, anomaly) in anomalies {
        @let Anomalous { kind, counterexample: found, cycle } = anomaly;
        @let known = judged.evidence_for(anomaly);
        @let (operations, clash) = (&found.operations, found.about.as_slice());
        section {
            h2 { "What went wrong: " (title_in(judged.checked(), *kind)) }
            p.paragraph { (found.sentence) }
            // A transaction can be in several anomalies, with another number and other steps in each.
            @let bars = bars(found).collect();
            (spacetime::draw_labelled(&Picture { facts, judged, operations, clash, steps: &[] }, &bars))
            p.dim {
                "One lane per client, one bar per transaction; blue ones are read-only. Only the \
                 steps "
                "needed for the anomaly are shown. Pink background: active faults."
            }
            @if !cycle.is_empty() {
                h3 { "Dependency cycle" }
                @let involved = known.map_or(&[][..], |it| &it.transactions);
                p { code { (cycle_line_with(cycle, involved)) } }
                (cycle::draw(cycle, involved))
            }
            @if let Some(known) = known {
                (evidence::transactions(known, &steps(found), number))
                (evidence::records(known, number))
            }
            // Findings of single keys have the same table in their own section.
            @if number == 1 && judged.checked().findings.is_empty() {
                (stores_said::table(judged.servers()))
            }
            details {
                summary { "The diagram as text" }
                @if let Some(note) = size_note(found) { p { (note) } }
                pre tabindex="0" { (found.drawing.join("\n")) }
            }
        }
    } }
}

fn anomalies(judged: &Assessment) -> impl Iterator<Item = &Anomalous> {
    judged.checked().transactions.iter().flat_map(TransactionsVerdict::ranked).take(SHOWN_MAX)
}

/// The steps of each transaction of a counterexample.
fn steps(found: &Counterexample) -> Vec<String> {
    operations(found).into_iter().map(|(_, it)| it.label).collect()
}

/// The transactions of a counterexample, with their numbers in their labels.
fn bars(found: &Counterexample) -> impl Iterator<Item = (u64, WholeOperation)> {
    (1..).zip(operations(found)).map(|(number, (event, it))| {
        (event, WholeOperation { label: format!("T{number}: {}", it.label), ..it })
    })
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
                    label: label(request, None),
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
                if let Some((_, it)) = operations.iter_mut().rfind(|(_, it)| it.client == client) {
                    it.label = label(request, Some(&**answer));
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
        let (name, key) = (step.name(), shown(step.key()));
        let asked = match (step, step.value()) {
            (Step::Scan(scan), _) => range(scan),
            (Step::Append(..), Some(element)) => format!("{name} {key} {}", shown(element)),
            (_, Some(written)) => format!("{name} {key} = {}", value(written)),
            (_, None) => format!("{name} {key}"),
        };
        let seen = seen.map(|it| format!(" → {}", response(it))).unwrap_or_default();
        format!("{asked}{seen}")
    });
    steps.collect::<Vec<_>>().join(" · ")
}

fn range(Scan { start, end, limit, reverse }: &Scan) -> String {
    let name = if *reverse { "reverse scan" } else { "scan" };
    let limit = if *limit == 0 { String::new() } else { format!(" limit {limit}") };
    format!("{name} [{}, {}){limit}", shown(start), shown(end))
}

fn response(seen: &Seen) -> String {
    match seen {
        Seen::Value(None) => "nothing".to_owned(),
        Seen::Value(Some(seen)) => value(seen),
        // A counterexample keeps only the elements that its own transactions appended.
        Seen::List(list) if list.is_empty() => "[other elements]".to_owned(),
        Seen::List(list) => {
            let end = list[list.len().saturating_sub(PAIRS_MAX)..].iter().map(|it| shown(it));
            format!("a list with {}", end.collect::<Vec<_>>().join(" "))
        }
        Seen::Pairs(pairs) => {
            let pair =
                |(key, seen): &(Vec<u8>, Vec<u8>)| format!("{} = {}", shown(key), value(seen));
            let mut named: Vec<String> = pairs.iter().take(PAIRS_MAX).map(pair).collect();
            let more = pairs.len() - named.len();
            named.extend((more > 0).then(|| format!("{more} more")));
            format!("{{{}}}", named.join(", "))
        }
    }
}

fn value(bytes: &[u8]) -> String {
    with_tag_apart(&shown(bytes))
}
