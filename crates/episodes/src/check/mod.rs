//! Checks a trace against TiKV's guarantees.
//!
//! The MVCC records at the end say what was committed, and when. Every response that a client saw
//! must agree with them, whatever became of its transaction. The order of events hardly matters,
//! because timestamps decide.

mod commits;
mod culprit;
mod progress;
mod range_delete;
mod responses;
mod subject;
#[cfg(test)]
mod tests;
mod versions;
mod violation;

use crate::{
    episode::KeyName,
    trace::{Method, Record, Trace},
};
pub use culprit::{Culprit, Party};
pub(crate) use culprit::{by_elimination, by_known_bug, culprit};
pub(crate) use responses::snapshot_ts;
use subject::Subject;
use versions::Versions;
pub use violation::Severity;
pub(crate) use violation::{Symptom, Violation};

/// Returns the violations in a trace, the worst first.
pub(crate) fn violations(trace: &Trace) -> Vec<Violation> {
    let mut found = Vec::from_iter(trace.crash.as_ref().map(|message| {
        let detail = message.chars().filter(|it| !it.is_ascii_digit()).take(120).collect();
        Violation { detail, ..Symptom::Crash.because(Subject::default(), message.clone()) }
    }));
    // The other checks need the final records.
    if trace.trouble.is_some() || trace.crash.is_some() && !trace.has_ended_before_crash {
        return found;
    }
    for client in &trace.clients {
        let Some(status) = &client.crash else { continue };
        let sentence = format!(
            "the process of {} exited ({status}); logs/clients.log has its stderr",
            client.name
        );
        found.push(Symptom::ClientCrash.because(Subject::of([client.start_ts], []), sentence));
    }
    let versions = Versions::of(trace);
    found.extend(commits::violations(trace, &versions));
    found.extend(responses::violations(trace, &versions));
    found.extend(progress::violations(trace));
    found.extend(range_delete::violations(trace));
    found.extend(trace.anomaly.clone().map(|sentence| {
        let transactions = trace.anomalous_clients.iter().map(|it| trace.clients[*it].start_ts);
        let subject = Subject::of(transactions, trace.anomalous_keys.iter().copied());
        Symptom::Anomaly.because(subject.if_named(), sentence)
    }));
    for it in &trace.feed {
        let symptom = if it.is_stall { Symptom::FeedStops } else { Symptom::WrongFeed };
        let subject = Subject::of([], it.keys.clone()).if_named();
        found.push(Violation {
            detail: it.name.clone(),
            ..symptom.because(subject, format!("{}: {}", it.name, it.sentence))
        });
    }
    // A flashback that failed may have restored any part of the rows, so their values are unknown.
    let mut flashbacks = trace.calls().filter(|(_, it)| it.request.method == Method::Flashback);
    if let Some((failed, _)) = flashbacks.find(|(_, it)| it.errors().next().is_some())
        && found.iter().any(|it| it.event == Some(failed))
    {
        found.retain(|it| it.symptom == Symptom::Crash || it.event.is_some_and(|at| at <= failed));
    }
    found.sort_by_key(|violation| violation.symptom);
    found
}

/// Returns true if a key is still locked at the end, so that its versions are not final.
fn is_undecided(trace: &Trace, key: KeyName) -> bool {
    trace.records.get(&key).is_some_and(|records| records.iter().any(Record::is_lock))
}

fn shown_value(value: Option<&str>) -> &str {
    value.unwrap_or("no value")
}
