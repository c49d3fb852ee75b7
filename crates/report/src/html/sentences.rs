//! A counterexample explained to somebody who has never seen one: the read, the value that had
//! replaced its answer, and the latest events of the stores.
//!
//! In: a finding or a counterexample, and the facts of the history. Out: one paragraph. It says
//! only what the history says: the events of a store are named as preceding the read, not as its
//! cause.

use super::{
    explanation::OrderStep,
    facts::{Facts, ProcessChange, WholeOperation},
};
use crate::{
    cause,
    figures::{length, moments},
    frame::JOINT,
};
use checker::{Counterexample, Finding, FindingKind, OlderState};
use histories::cluster_sample::ProcessWord;
use judge::Assessment;
use std::{collections::BTreeMap, fmt::Write};

/// Changes of a store are named if they happened this long before the read or later.
const BEFORE_NS: u64 = 5_000_000_000;
/// The maximal number of stores and of faults named.
const LISTED_MAX: usize = 20;

fn s(ns: u64) -> String {
    format!("{:.3} s", ns as f64 / 1e9)
}

/// The operations that clash in a key that is not linearizable.
pub struct ShownClash<'a> {
    /// The name of the violation.
    pub kind: String,
    /// The operations that cannot be explained together, by the event that invoked them.
    pub operations: Vec<u64>,
    finding: Option<&'a Finding>,
}

/// Returns the clash of a key: the finding, if it is about the operations that are drawn. Otherwise
/// the clash of the drawn ones: the last write that has a place, and the read that has none.
pub fn clash<'a>(
    facts: &Facts,
    finding: Option<&'a Finding>,
    found: &Counterexample,
    steps: &[OrderStep],
) -> ShownClash<'a> {
    let is_drawn = |it: &&Finding| it.operations.iter().all(|op| found.operations.contains(op));
    if let Some(finding) = finding.filter(is_drawn) {
        let kind = finding.kind.to_string();
        return ShownClash { kind, operations: finding.operations.clone(), finding: Some(finding) };
    }
    let wanted = |index: &u64| facts.wanted.get(index);
    let is_placed = |index: &u64| steps.iter().any(|step| step.operation == *index);
    let read = found.operations.iter().rev().find(|index| !is_placed(index));
    let read = read.filter(|index| wanted(index).is_some_and(|it| it.is_read));
    let write = read.and_then(|read| {
        let begun_ns = wanted(read)?.invoked_ns;
        let replaced =
            |it: &WholeOperation| !it.is_read && it.completed_ns.is_some_and(|at| at <= begun_ns);
        let mut placed = steps.iter().rev().map(|step| step.operation);
        placed.find(|index| wanted(index).is_some_and(replaced))
    });
    if let (Some(write), Some(read)) = (write, read) {
        let operations = vec![write, *read];
        return ShownClash { kind: "stale read".to_owned(), operations, finding: None };
    }
    let kind = "not linearizable".to_owned();
    ShownClash { kind, operations: found.operations.clone(), finding: None }
}

/// Returns the paragraph on a key that is not linearizable.
pub fn paragraph(
    facts: &Facts,
    judged: &Assessment,
    found: &Counterexample,
    finding: Option<&Finding>,
    clash: &ShownClash<'_>,
) -> String {
    let read = clash.operations.last().and_then(|index| facts.wanted.get(index));
    let sentence = clash.finding.map_or(&found.sentence, |finding| &finding.sentence);
    let said = read.and_then(|read| stale(facts, clash, read));
    let mut said = said.unwrap_or_else(|| format!("{sentence}."));
    if let Some(read) = read {
        // The finding is about the same answer, even if the picture shows another write that
        // contradicts it.
        let same = finding.filter(|it| it.operations.last() == clash.operations.last());
        let led = same.and_then(|finding| cause::who_led(judged, finding));
        said += &led.map_or_else(String::new, |led| format!(" {led}"));
        said += &stores(facts, read);
        let mut in_force = judged
            .faults()
            .iter()
            .filter(|it| {
                it.seen.begin_ns <= read.completed_ns.unwrap_or(facts.end_ns)
                    && it.seen.end_ns >= read.invoked_ns
            })
            .map(|it| it.seen.name.as_str());
        let named: Vec<&str> = in_force.by_ref().take(LISTED_MAX).collect();
        if !named.is_empty() {
            let more = in_force.count();
            let more = if more > 0 { format!(" and {more} more") } else { String::new() };
            // Writing into a string cannot fail.
            let _ = write!(said, " Active faults: {}{more}.", named.join(", "));
        }
    }
    said
}

/// Returns the sentences on a read of a value that had been replaced.
fn stale(facts: &Facts, clash: &ShownClash<'_>, read: &WholeOperation) -> Option<String> {
    let fate = match clash.finding.map(|finding| finding.kind) {
        Some(
            kind @ (FindingKind::StaleRead | FindingKind::LostWrite | FindingKind::Resurrected),
        ) => {
            let seen = clash.finding.and_then(|finding| finding.older_state);
            let mut seen = seen.unwrap_or_default();
            // Repeated reads during a fault do not show that the old value persisted.
            seen.stayed &= kind != FindingKind::StaleRead;
            match seen {
                OlderState { newer_seen_afterwards: true, .. } => {
                    " was seen again afterwards, so the write had taken effect"
                }
                OlderState { newer_seen_before: true, stayed: true, .. } => {
                    " had been seen before and then disappeared: the old value came back"
                }
                OlderState { newer_seen_before: true, .. } => {
                    " had been seen before, so the write had taken effect"
                }
                OlderState { stayed: true, .. } => " was never seen, and the old value persisted",
                _ => " had taken effect by then",
            }
        }
        None => " had taken effect by then",
        _ => return None,
    };
    // The answers of scans and CAS need other words.
    if !read.is_read || read.value.is_empty() {
        return None;
    }
    let [write, _] = clash.operations.as_slice() else { return None };
    let write = facts.wanted.get(write)?;
    let newer = match write.value.as_str() {
        "nothing" => format!("client {}'s {}", write.client, write.label),
        value => format!("client {}'s write of {value}", write.client),
    };
    let acknowledged = match write.completed_ns {
        Some(at) if at <= read.invoked_ns => {
            let later = length(read.invoked_ns - at).replace(JOINT, " ");
            format!("{later} after {newer} was acknowledged")
        }
        _ => format!("after other clients had seen {newer}"),
    };
    let (saw, again) = match read.value.as_str() {
        "nothing" => ("found nothing".to_owned(), "No client deleted the key.".to_owned()),
        value => (format!("read the old value {value}"), format!("No client wrote {value} again.")),
    };
    let [invoked, answered] = moments(read.invoked_ns, read.completed_ns.unwrap_or(facts.end_ns));
    Some(format!(
        "Client {} {saw}, {acknowledged}. The read began at {} s and completed at {} s. The newer \
         value {}{fate}. {again}",
        read.client, invoked, answered, write.value,
    ))
}

/// Returns a sentence for each store touched shortly before or during a read: the last change of
/// its process, the most recent first.
fn stores(facts: &Facts, read: &WholeOperation) -> String {
    let end = read.completed_ns.unwrap_or(facts.end_ns);
    let mut last: BTreeMap<u64, (&ProcessChange, String)> = BTreeMap::new();
    let mut before = StatesBefore::default();
    for change in facts.processes.iter().take_while(|it| it.at_ns <= end) {
        let before = before.take(change);
        if change.at_ns + BEFORE_NS < read.invoked_ns {
            continue;
        }
        let (at, earlier) = (s(change.at_ns), length(end - change.at_ns).replace(JOINT, " "));
        let ago = format!("at {at}, {earlier} before the response");
        let was_gone = before == Some(ProcessWord::Gone);
        let what = match (change.state, change.confirmed_ns <= end) {
            (ProcessWord::Paused, true) => format!("was paused at {at}"),
            (ProcessWord::Gone, true) => format!("was killed at {at} and was still down"),
            (ProcessWord::Running, true) if was_gone => format!("was restarted {ago}"),
            (ProcessWord::Running, true) => format!("was resumed {ago}"),
            (ProcessWord::Running, false) if was_gone => {
                format!("had been restarting since {at}")
            }
            (ProcessWord::Running, false) => format!("was sent SIGCONT {ago}"),
            (ProcessWord::Paused, false) => format!("was sent SIGSTOP {ago}"),
            (ProcessWord::Gone, false) => format!("was sent SIGKILL {ago}"),
        };
        last.insert(change.store, (change, what));
    }
    // The most recent first.
    let mut last: Vec<(&ProcessChange, String)> = last.into_values().collect();
    last.sort_by_key(|(change, _)| std::cmp::Reverse(change.at_ns));
    let more = last.len().saturating_sub(LISTED_MAX);
    let sentences = last
        .iter()
        .take(LISTED_MAX)
        .map(|(change, what)| format!(" store-{} {what}.", change.store));
    let mut said: String = sentences.collect();
    if more > 0 {
        // Writing into a string cannot fail.
        let _ = write!(said, " Other stores affected: {more}.");
    }
    said
}

/// The state of each store's process before its last change.
#[derive(Default)]
struct StatesBefore(BTreeMap<u64, (u64, ProcessWord, Option<ProcessWord>)>);

impl StatesBefore {
    /// Takes the next change in time, and returns the state of that store's process before that
    /// moment.
    fn take(&mut self, change: &ProcessChange) -> Option<ProcessWord> {
        let last = self.0.entry(change.store).or_insert((change.at_ns, change.state, None));
        let before = if last.0 < change.at_ns { Some(last.1) } else { last.2 };
        *last = (change.at_ns, change.state, before);
        before
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_store_that_was_just_resumed_is_named_first() {
        let change = |at_ns, store, state| {
            let confirmed_ns = at_ns + 1_000_000;
            ProcessChange { at_ns, confirmed_ns, store, state }
        };
        let facts = Facts {
            processes: vec![
                change(1_000_000_000, 4, ProcessWord::Paused),
                change(4_000_000_000, 5, ProcessWord::Paused),
                change(5_000_000_000, 4, ProcessWord::Running),
            ],
            ..Facts::default()
        };
        let read = WholeOperation {
            client: 12,
            label: "get → v41".into(),
            value: "v41".into(),
            is_read: true,
            invoked_ns: 4_900_000_000,
            completed_ns: Some(5_200_000_000),
        };
        assert_eq!(
            stores(&facts, &read),
            " store-4 was resumed at 5.000 s, 200 ms before the response. store-5 was paused at \
             4.000 s."
        );
    }

    #[test]
    fn a_store_that_was_told_to_resume_is_not_said_to_be_stopped() {
        let change = |at_ms: u64, confirmed_ms: u64, state| ProcessChange {
            at_ns: at_ms * 1_000_000,
            confirmed_ns: confirmed_ms * 1_000_000,
            store: 1,
            state,
        };
        let processes = vec![
            change(7_000, 7_200, ProcessWord::Paused),
            change(9_490, 9_600, ProcessWord::Running),
        ];
        let facts = Facts { processes, ..Facts::default() };
        let said = |answered_ms: u64| {
            let read = WholeOperation {
                client: 12,
                label: String::new(),
                value: String::new(),
                is_read: true,
                invoked_ns: 6_900_000_000,
                completed_ns: Some(answered_ms * 1_000_000),
            };
            stores(&facts, &read)
        };
        assert_eq!(said(6_999), "");
        let of = |what: &str| format!(" store-1 {what}.");
        let ago = |at: &str, ms: u32| format!("at {at} s, {ms} ms before the response");
        assert_eq!(said(7_100), of(&format!("was sent SIGSTOP {}", ago("7.000", 100))));
        assert_eq!(said(9_489), of("was paused at 7.000 s"));
        assert_eq!(said(9_500), of(&format!("was sent SIGCONT {}", ago("9.490", 10))));
        assert_eq!(said(9_600), of(&format!("was resumed {}", ago("9.490", 110))));
    }

    #[test]
    fn an_old_value_is_told_with_how_long_its_successor_was_acknowledged() {
        let wanted = |client, label: &str, value: &str, from_ms: u64, to_ms: u64| WholeOperation {
            client,
            label: label.into(),
            value: value.into(),
            is_read: label.starts_with("get"),
            invoked_ns: from_ms * 1_000_000,
            completed_ns: Some(to_ms * 1_000_000),
        };
        let facts = Facts {
            wanted: [
                (1, wanted(53, "put 53-468", "53-468", 20_200, 20_261)),
                (2, wanted(27, "get → 11-61", "11-61", 20_325, 20_331)),
            ]
            .into(),
            ..Facts::default()
        };
        let clash = ShownClash { kind: String::new(), operations: vec![1, 2], finding: None };
        let judgement = Assessment::of_nothing("");
        let said = paragraph(&facts, &judgement, &Counterexample::default(), None, &clash);
        assert!(
            said.starts_with(
                "Client 27 read the old value 11-61, 64 ms after client 53's write of 53-468 was acknowledged."
            ),
            "{said}"
        );
        assert!(said.ends_with("No client wrote 11-61 again."), "{said}");
    }
}
