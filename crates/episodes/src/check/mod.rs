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

use crate::{
    episode::KeyName,
    trace::{Event, MAX_TS, Method, Record, Trace, named},
};
pub use culprit::{Culprit, Party};
pub(crate) use culprit::{by_elimination, by_known_bug, culprit};
pub(crate) use responses::snapshot_ts;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use subject::Subject;

/// How bad a violation is, from the worst to the least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Severity {
    /// A client was told something false, or data is lost.
    WrongData,
    /// A server or a client program crashed.
    Crash,
    /// Nothing is wrong, but a legal request or a background task cannot succeed.
    LostProgress,
    /// Space is never reclaimed, which no client notices.
    Leak,
}

named! {
    /// A way in which a guarantee is violated.
    Symptom {
        TornCommit = "torn commit",
        LostCommit = "lost commit",
        FailedCommit = "failed transaction committed",
        WrongRead = "wrong read",
        FalseRejection = "false rejection",
        BrokenLock = "broken lock",
        SafeTsTooNew = "safe-ts passed a commit",
        ChangedByGc = "value changed by GC",
        WrongFlashback = "wrong flashback",
        WrongRangeDelete = "wrong range delete",
        Anomaly = "isolation anomaly",
        WrongFeed = "wrong change feed",
        Crash = "server crash",
        ClientCrash = "client crash",
        UnresolvableLock = "unresolvable lock",
        GcFails = "GC fails",
        StuckClient = "stuck client",
        UnexpectedError = "unexpected error",
        FeedStops = "change feed stops",
        SafeTsStops = "safe-ts stops",
        OrphanValue = "orphaned value",
        PessimisticLockAfterGc = "pessimistic lock left by GC",
        LockAfterRangeDelete = "pessimistic lock left by a range delete",
        TrackedLock = "leaked resolver entry",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Violation {
    pub(crate) symptom: Symptom,
    pub(crate) sentence: String,
    /// The event that shows it, if one does.
    pub(crate) event: Option<usize>,
    /// What tells it from others with this symptom: the kind of request, error or crash.
    pub(crate) detail: String,
    pub(crate) subject: Subject,
    /// True if it is inferred from a store's count of locks, and safe-ts itself was not read.
    pub(crate) is_inferred: bool,
}

/// The committed puts and deletes of each key, oldest first, including those that GC removed.
struct Versions<'a>(BTreeMap<KeyName, Vec<&'a Record>>);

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

impl Severity {
    /// The name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::WrongData => "wrong data",
            Self::Crash => "crash",
            Self::LostProgress => "lost progress",
            Self::Leak => "harmless leak",
        }
    }
}

impl Symptom {
    pub(crate) fn severity(self) -> Severity {
        match self {
            _ if self < Self::Crash => Severity::WrongData,
            Self::Crash | Self::ClientCrash => Severity::Crash,
            _ if self < Self::OrphanValue => Severity::LostProgress,
            _ => Severity::Leak,
        }
    }

    /// The guarantee that it violates.
    pub(crate) fn guarantee(self) -> &'static str {
        match self {
            Self::TornCommit => "all keys of a transaction end alike",
            Self::LostCommit => {
                "a transaction is committed at the timestamp that its client was told"
            }
            Self::FailedCommit => "a transaction that definitely failed stays invisible",
            Self::WrongRead => "a read returns the newest version at or before its timestamp",
            Self::FalseRejection => "a rejection is true, and repeatable at its timestamp",
            Self::BrokenLock => "no other transaction writes a key between its lock and the commit",
            Self::SafeTsTooNew => "safe-ts never passes an unresolved commit",
            Self::ChangedByGc => "GC keeps the newest version of a key",
            Self::WrongFlashback => {
                "after a flashback, every key has its value of the chosen timestamp"
            }
            Self::WrongRangeDelete | Self::LockAfterRangeDelete => {
                "a range delete removes every version and lock in its range, and none outside"
            }
            Self::Anomaly => "transactions satisfy snapshot isolation",
            Self::WrongFeed => {
                "the change feed delivers exactly the committed writes, before it resolves them"
            }
            Self::FeedStops => {
                "the change feed's resolved timestamp advances once no lock holds it"
            }
            Self::Crash => "no legal request crashes a server",
            Self::ClientCrash => "no response of a correct server crashes a client",
            Self::UnresolvableLock => "every expired lock can be resolved",
            Self::GcFails | Self::PessimisticLockAfterGc => "GC resolves all old locks",
            Self::StuckClient => "a transaction ends once all other locks have expired",
            Self::UnexpectedError => "a legal request gets no error that client-go does not expect",
            Self::SafeTsStops => "safe-ts advances once no lock holds it",
            Self::OrphanValue => "every stored value has a lock or a commit record",
            Self::TrackedLock => "a store forgets the locks that are gone",
        }
    }

    fn because(self, subject: Subject, sentence: String) -> Violation {
        let detail = String::new();
        Violation { symptom: self, sentence, event: None, detail, subject, is_inferred: false }
    }
}

impl<'a> Versions<'a> {
    fn of(trace: &'a Trace) -> Self {
        let collected = trace.events.iter().filter_map(|event| match event {
            Event::Collected(before, _) => Some(before),
            _ => None,
        });
        let mut all: BTreeMap<KeyName, Vec<&Record>> = BTreeMap::new();
        for (key, records) in collected.chain([&trace.records]).flatten() {
            let versions = all.entry(*key).or_default();
            versions.extend(records.iter().filter(|record| record.is_version()));
            versions.sort_by_key(|record| record.commit_ts);
            versions.dedup_by_key(|record| record.commit_ts);
        }
        Self(all)
    }

    fn of_key(&self, key: KeyName) -> impl DoubleEndedIterator<Item = &'a Record> {
        self.0.get(&key).into_iter().flatten().copied()
    }

    /// The version that a read at this timestamp sees.
    fn at(&self, key: KeyName, ts: u64) -> Option<&'a Record> {
        self.of_key(key).rfind(|version| version.commit_ts <= ts)
    }

    fn value_at(&self, key: KeyName, ts: u64) -> Option<&'a str> {
        self.at(key, ts)?.value.as_deref()
    }
}

/// Returns true if a key is still locked at the end, so that its versions are not final.
fn is_undecided(trace: &Trace, key: KeyName) -> bool {
    trace.records.get(&key).is_some_and(|records| records.iter().any(Record::is_lock))
}

pub(crate) fn shown_ts(ts: u64) -> String {
    if ts == MAX_TS { "max".into() } else { ts.to_string() }
}

fn shown_value(value: Option<&str>) -> &str {
    value.unwrap_or("no value")
}
