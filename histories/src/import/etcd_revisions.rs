//! Checks the revisions in etcd's responses, and the conditions of its transactions.
//!
//! In: the records of a report. Out: the responses that no correct etcd gives. An empty etcd is at
//! revision 1, and each transaction that changes a key adds one, so no search is needed:
//!
//! - A response has at least the revision of every response that returned before its call, and a
//!   write has a higher one. No two writes have the same revision.
//! - A condition, or the `ModRevision` of a returned key, agrees with the acknowledged writes up to
//!   the revision that the request saw.
//!
//! A revision without an acknowledged write (a lost response, an expired lease) may have changed any
//! key. A condition that depends on one is counted as undecided, as is a comparison of versions.

use std::collections::BTreeMap;

use super::etcd_record::{Condition, OperationKind, Record};
use crate::error::excerpt;

/// The revision of an empty etcd.
const EMPTY: i64 = 1;
/// The most violations that are reported: after a rollback, every later response is one.
const VIOLATIONS_MAX: usize = 100;

/// The result of the check.
#[derive(Debug, Default)]
pub(super) struct Checked {
    /// Impossible responses, each by the index of its record and with the reason.
    pub(super) violations: Vec<(usize, String)>,
    /// The number of answered transactions whose conditions the revisions do not decide.
    pub(super) undecided: u64,
}

/// Checks the records. `place` names the record at an index.
pub(super) fn check(records: &[&Record], place: &dyn Fn(usize) -> String) -> Checked {
    let mut responses: Vec<_> = records.iter().enumerate().filter_map(Response::of).collect();
    responses.sort_by_key(|it| it.record.finish);
    let mut violations: Vec<_> = misordered(&responses, place).take(VIOLATIONS_MAX).collect();
    let is_conditional = |it: &&&Record| it.has_failed().is_some() && !it.conditions().is_empty();
    let mut undecided = records.iter().filter(is_conditional).count() as u64;
    // Revisions that are out of order do not tell what a request saw.
    if !violations.is_empty() {
        return Checked { violations, undecided: 0 };
    }
    let log = Log::of(&responses, place);
    for response in &responses {
        let outcome = log.conditions(response);
        undecided -= u64::from(outcome.is_some());
        let violation = outcome.and_then(Result::err).or_else(|| log.wrong_key(response));
        let violation = violation.filter(|_| violations.len() < VIOLATIONS_MAX);
        violations.extend(violation.map(|reason| (response.index, reason)));
    }
    Checked { violations, undecided }
}

/// A response to a transaction or to a linearizable read.
struct Response<'a> {
    index: usize,
    record: &'a Record,
    revision: i64,
    /// The keys that it changed, each with true if it was put and false if it was deleted.
    changes: Vec<(&'a str, bool)>,
}

impl<'a> Response<'a> {
    fn of((index, &record): (usize, &&'a Record)) -> Option<Self> {
        let revision = record.answer()?.revision;
        let is_read = record.input.range.as_ref().is_some_and(|it| !it.is_old());
        let changes = record.results().filter_map(|(operation, result)| match operation.kind {
            OperationKind::Put => Some((&*operation.put.key, true)),
            OperationKind::Delete if result.deleted > 0 => Some((&*operation.delete.key, false)),
            OperationKind::Delete | OperationKind::Range => None,
        });
        let counts = revision >= EMPTY && (is_read || record.has_failed().is_some());
        counts.then(|| Self { index, record, revision, changes: changes.collect() })
    }

    fn is_write(&self) -> bool {
        !self.changes.is_empty()
    }

    /// The revision of the state before the request.
    fn seen(&self) -> i64 {
        self.revision - i64::from(self.is_write())
    }
}

/// The responses whose revisions contradict real time or repeat. They are in the order of return.
fn misordered<'a>(
    responses: &'a [Response<'a>],
    place: &'a dyn Fn(usize) -> String,
) -> impl Iterator<Item = (usize, String)> {
    let mut highest: Vec<&Response<'_>> = Vec::new();
    let mut writers = BTreeMap::new();
    responses.iter().filter_map(move |response| {
        let Response { index, revision, record, .. } = *response;
        let before = highest.partition_point(|it| it.record.finish < record.call);
        let earlier = highest[..before].last().copied().filter(|it| it.revision > response.seen());
        if highest.last().is_none_or(|it| it.revision < revision) {
            highest.push(response);
        }
        let writer = response.is_write().then(|| *writers.entry(revision).or_insert(index));
        let what = if response.is_write() { "write" } else { "read" };
        let reason = match (earlier, writer) {
            (Some(earlier), _) => format!(
                "the response on {} had already returned revision {}",
                place(earlier.index),
                earlier.revision
            ),
            (None, Some(other)) if other != index => {
                format!("so has the write on {}", place(other))
            }
            _ => return None,
        };
        Some((
            index,
            format!("the {what} on {} has revision {revision}, but {reason}", place(index)),
        ))
    })
}

/// An acknowledged change of one key.
#[derive(Clone, Copy)]
struct Change {
    revision: i64,
    is_put: bool,
    index: usize,
}

/// The acknowledged writes, in the order of their revisions.
struct Log<'a> {
    revisions: Vec<i64>,
    changes: BTreeMap<&'a str, Vec<Change>>,
    place: &'a dyn Fn(usize) -> String,
}

impl<'a> Log<'a> {
    fn of(responses: &[Response<'a>], place: &'a dyn Fn(usize) -> String) -> Self {
        let mut writes: Vec<_> = responses.iter().filter(|it| it.is_write()).collect();
        writes.sort_by_key(|it| it.revision);
        let mut changes: BTreeMap<&str, Vec<Change>> = BTreeMap::new();
        for &&Response { revision, index, changes: ref keys, .. } in &writes {
            for &(key, is_put) in keys {
                changes.entry(key).or_default().push(Change { revision, is_put, index });
            }
        }
        Self { revisions: writes.iter().map(|it| it.revision).collect(), changes, place }
    }

    /// The last acknowledged change of a key up to a revision.
    fn last_change(&self, key: &str, revision: i64) -> Option<Change> {
        let changes = self.changes.get(key)?;
        changes[..changes.partition_point(|it| it.revision <= revision)].last().copied()
    }

    /// Whether a key's `ModRevision`, which is 0 for an absent key, was `expected` at a revision;
    /// `None` if that depends on a revision without an acknowledged write.
    fn was_modified_at(&self, key: &str, expected: i64, revision: i64) -> Option<bool> {
        let last = self.last_change(key, revision);
        let since = last.map_or(EMPTY, |it| it.revision);
        let writes_until = |revision| self.revisions.partition_point(|it| *it <= revision) as i64;
        let is_certain = writes_until(revision) - writes_until(since) >= revision - since;
        let is_equal = expected == last.filter(|it| it.is_put).map_or(0, |it| it.revision);
        let may_be_unseen = expected == 0 || since < expected && expected <= revision;
        (is_certain || !is_equal && !may_be_unseen).then_some(is_equal)
    }

    /// Whether a transaction took the right branch, with the reason if it did not; `None` if it has
    /// no conditions, or they are undecided.
    fn conditions(&self, response: &Response<'_>) -> Option<Result<(), String>> {
        let (has_failed, conditions) =
            (response.record.has_failed()?, response.record.conditions());
        let holds = |it: &Condition| self.was_modified_at(&it.key, it.revision()?, response.seen());
        let (condition, must_fail) = match conditions.iter().find(|it| holds(it) == Some(false)) {
            Some(unmet) => (unmet, true),
            None if conditions.iter().all(|it| holds(it).is_some()) => (conditions.first()?, false),
            None => return None,
        };
        if has_failed == must_fail {
            return Some(Ok(()));
        }
        let expected = match condition.revision()? {
            0 => "is absent".to_owned(),
            revision => format!("has ModRevision {revision}"),
        };
        Some(Err(format!(
            "the transaction on {} {} its condition that {} {expected}, although {}",
            (self.place)(response.index),
            if has_failed { "failed" } else { "passed" },
            excerpt(condition.key.as_bytes()),
            self.state(&condition.key, response.seen())
        )))
    }

    /// The reason why a returned key cannot have had its `ModRevision`, if there is such a key.
    fn wrong_key(&self, response: &Response<'_>) -> Option<String> {
        // A transaction sees its own writes.
        let mut pairs = response.record.returned().filter(|it| it.mod_revision != 0);
        let wrong = pairs.find(|it| {
            let is_own = response.is_write() && it.mod_revision == response.revision;
            !is_own
                && self.was_modified_at(&it.key, it.mod_revision, response.seen()) == Some(false)
        })?;
        Some(format!(
            "the read on {} returned {} with ModRevision {}, although {}",
            (self.place)(response.index),
            excerpt(wrong.key.as_bytes()),
            wrong.mod_revision,
            self.state(&wrong.key, response.seen())
        ))
    }

    /// What is known of a key at a revision, in words.
    fn state(&self, key: &str, revision: i64) -> String {
        let known = match self.last_change(key, revision) {
            None => "no acknowledged write had put that key".to_owned(),
            Some(Change { revision, is_put, index }) => format!(
                "the write on {} had {} that key at revision {revision}",
                (self.place)(index),
                if is_put { "put" } else { "deleted" }
            ),
        };
        format!("it saw revision {revision} and {known}")
    }
}
