//! The result of a check: the broken guarantees, and what the record left undecided.

use crate::change_feed::Cause;
use histories::{Key, Value, jsonl::Text};
use std::collections::BTreeMap;

pub(crate) const MISSED: &str = "missed change";
pub(crate) const PHANTOM: &str = "phantom change";

/// A broken guarantee.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The guarantee's name.
    pub name: &'static str,
    /// The write, the subscription and the resolved timestamp.
    pub sentence: String,
    /// True if the feed stopped, and delivered nothing wrong.
    pub is_stall: bool,
    /// The known bug whose mechanism the record shows.
    pub cause: Option<Cause>,
    /// Where its evidence is.
    pub subject: Subject,
    key: Option<String>,
    begin_ns: Option<u64>,
}

/// What is known of the write and the subscription of a violation.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Subject {
    pub key: Option<Key>,
    pub value: Option<Value>,
    pub start_ts: Option<u64>,
    pub commit_ts: Option<u64>,
    pub subscription: Option<u64>,
    /// The resolved timestamp that a late change had passed.
    pub resolved_ts: Option<u64>,
    /// The number of the subscription's record that shows it, from 1.
    pub record: Option<u64>,
}

impl Subject {
    pub(crate) fn version(self, key: &Key, commit_ts: u64) -> Self {
        Self { key: Some(key.clone()), commit_ts: Some(commit_ts), ..self }
    }
}

/// The result of a check.
#[derive(Debug, Clone, Default)]
pub struct Checked {
    /// The first violation of each guarantee.
    pub violations: Vec<Violation>,
    /// What was received, by kind.
    pub counts: BTreeMap<&'static str, u64>,
    /// The reason why some writes were not compared, if so.
    pub incomplete: Option<String>,
}

impl Violation {
    /// For a stall, the time on the history's clock from which it is certain: the last event of a
    /// client, since until then a lock may rightly hold the resolved timestamp.
    ///
    /// The record has no times. So this is `None` if the feed passed every known commit, and may
    /// have stopped at any later time.
    pub fn begin_ns(&self) -> Option<u64> {
        self.begin_ns
    }

    /// The key that it is about, as a history writes it.
    pub fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }

    /// Returns true if it rests on the absence of a write, so that a history that was cut off
    /// cannot prove it.
    pub fn needs_whole_history(&self) -> bool {
        self.name == PHANTOM
    }

    pub(crate) fn new(name: &'static str, subject: Subject, sentence: String) -> Self {
        let key = subject.key.as_ref().map(|it| Text(it.clone()).to_string());
        Self { name, sentence, is_stall: false, cause: None, subject, key, begin_ns: None }
    }
}

impl Checked {
    pub(crate) fn count(&mut self, name: &'static str) {
        *self.counts.entry(name).or_default() += 1;
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.violations.iter().any(|it| it.name == name)
    }

    pub(crate) fn violated(&mut self, name: &'static str, subject: Subject, sentence: String) {
        if !self.has(name) {
            self.violations.push(Violation::new(name, subject, sentence));
        }
    }

    pub(crate) fn stalled(
        &mut self,
        subject: Subject,
        sentence: String,
        begin_ns: Option<u64>,
        cause: Option<Cause>,
    ) {
        let violation = Violation::new("resolved-ts stops", subject, sentence);
        self.violations.push(Violation { is_stall: true, begin_ns, cause, ..violation });
    }

    /// Keeps the first reason.
    pub(crate) fn lacks(&mut self, why: impl FnOnce() -> String) {
        self.incomplete.get_or_insert_with(why);
    }
}
