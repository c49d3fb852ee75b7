//! The result of a check: the broken guarantees, and what the record left undecided.

use histories::{Key, jsonl::Text};
use std::collections::BTreeMap;

pub(crate) const MISSED: &str = "missed change";
pub(crate) const PHANTOM: &str = "phantom change";

/// A broken guarantee.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    /// The guarantee's name.
    pub name: &'static str,
    /// The write, the subscription and the resolved timestamp.
    pub sentence: String,
    /// True if the feed stopped, and delivered nothing wrong.
    pub is_stall: bool,
    key: Option<String>,
    begin_ns: Option<u64>,
}

/// The result of a check.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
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

    fn new(name: &'static str, key: Option<&Key>, sentence: String) -> Self {
        let key = key.map(|it| Text(it.clone()).to_string());
        Self { name, sentence, is_stall: false, key, begin_ns: None }
    }
}

impl Checked {
    pub(crate) fn count(&mut self, name: &'static str) {
        *self.counts.entry(name).or_default() += 1;
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.violations.iter().any(|it| it.name == name)
    }

    pub(crate) fn violated(&mut self, name: &'static str, key: Option<&Key>, sentence: String) {
        if !self.has(name) {
            self.violations.push(Violation::new(name, key, sentence));
        }
    }

    pub(crate) fn stalled(&mut self, key: Option<&Key>, sentence: String, begin_ns: Option<u64>) {
        let violation = Violation::new("resolved-ts stops", key, sentence);
        self.violations.push(Violation { is_stall: true, begin_ns, ..violation });
    }

    /// Keeps the first reason.
    pub(crate) fn lacks(&mut self, why: impl FnOnce() -> String) {
        self.incomplete.get_or_insert_with(why);
    }
}
