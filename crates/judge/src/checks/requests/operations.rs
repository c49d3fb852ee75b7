//! Counts the workload's operations by the kinds that a client can get wrong separately.
//!
//! The load and the final reads do not count, since they would hide a kind that always fails. The
//! figures of a kind that was tested are those of the summary: all operations after the load.

use crate::checks::{
    check::{FRUITLESS_ATTEMPTS, never_worked},
    operation_kinds::LARGE_WRITE,
};
use evidence::{header::Ask, quoted};
use findings::{Finding, Topic};
use histories::{
    AnswerRef, EventRef, FaultStep, Operation, OperationRef, OutcomeRef, WhatRef,
    transaction::{Mode, Step},
};
use plan::options::Evidence;
use std::collections::BTreeMap;

/// A kind that nobody named is required if it failed at least this often, and if the other
/// operations' failures make that less likely than [`BY_CHANCE`].
const ATTEMPTS_MIN: u64 = 5;
const BY_CHANCE: f64 = 1e-6;
const LARGE_BYTES: usize = 4_096;
const KEY_ONLY_SCAN: &str = "key-only scan";
const REVERSE_SCAN: &str = "reverse scan";

/// The completed operations of one kind.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Count {
    pub ok: u64,
    pub all: u64,
}

#[derive(Debug, Default)]
pub(super) struct Operations {
    kinds: Vec<(&'static str, Count)>,
    /// True if an operation of the workload succeeded.
    has_worked: bool,
    successes: u64,
    after_load: Vec<(&'static str, Count)>,
    /// `None` until the workload begins.
    is_working: Option<bool>,
    /// The first error of each kind in the workload.
    errors: BTreeMap<&'static str, String>,
}

impl Operations {
    pub fn observe(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::FaultInvoke(it) if it.step == FaultStep::ClientsWork => {
                if self.is_working.is_none() {
                    *self = Self::default();
                }
                self.is_working = Some(true);
            }
            WhatRef::FaultComplete(it) if it.step == FaultStep::ClientsWork => {
                self.is_working = Some(false);
            }
            WhatRef::Complete(operation, outcome) => {
                let (kind, is_ok) = (kind(operation), matches!(outcome, OutcomeRef::Ok(_)));
                let general = Some(operation.name()).filter(|it| *it != kind);
                for name in [Some(kind), general, variant(operation)].into_iter().flatten() {
                    count(&mut self.after_load, name, is_ok);
                }
                self.successes += u64::from(is_ok);
                if self.is_working == Some(false) {
                    return;
                }
                // A CAS whose comparison fails has written nothing, and has not failed either.
                let is_refused =
                    matches!(outcome, OutcomeRef::Ok(AnswerRef::Cas { swapped: false, .. }));
                let names = [(!is_refused).then_some(kind), variant(operation)];
                for name in names.into_iter().flatten() {
                    count(&mut self.kinds, name, is_ok);
                    if let Some(error) = event.error {
                        self.errors.entry(name).or_insert_with(|| quoted(error));
                    }
                }
                self.has_worked |= is_ok;
            }
            _ => {}
        }
    }

    pub fn of(&self, kind: &str) -> Count {
        let [workload, after_load] = [&self.kinds, &self.after_load]
            .map(|all| all.iter().find(|it| it.0 == kind).map_or_default(|it| it.1));
        if workload.ok > 0 { after_load } else { workload }
    }

    /// The kinds of which the workload sent any, without their special cases.
    pub fn sent(&self) -> impl Iterator<Item = &'static str> {
        let names = self.kinds.iter().map(|(name, _)| *name);
        names.filter(|name| ![LARGE_WRITE, KEY_ONLY_SCAN, REVERSE_SCAN].contains(name))
    }

    pub fn successes(&self) -> u64 {
        if self.has_worked { self.successes } else { 0 }
    }

    /// Returns a request for each kind that the workload sent.
    pub fn asks(&self) -> Vec<Ask> {
        let ask = |(name, count): &(&str, Count)| {
            Ask::new(Topic::Operation, *name, Evidence::Operation).required_if(self.suffice(*count))
        };
        let mut all: Vec<Ask> = self.kinds.iter().map(ask).collect();
        all.sort_by(|a, b| a.name.cmp(&b.name));
        all
    }

    /// Returns a finding for the first kind that always failed while others succeeded.
    pub fn fruitless(&self) -> Option<Finding> {
        let is_fruitless = |(name, count): &&(&str, Count)| {
            self.after_load.iter().all(|(own, all)| own != name || all.ok == 0)
                && count.all >= FRUITLESS_ATTEMPTS
                && self.suffice(*count)
        };
        let (name, count) = self.kinds.iter().find(is_fruitless)?;
        let error = self.errors.get(name).map_or_default(|error| format!(": {error}"));
        Some(never_worked(name, format!("all {} attempts of {name} failed{error}", count.all)))
    }

    /// Returns true if one of so many attempts had to succeed, given how often others failed.
    fn suffice(&self, count: Count) -> bool {
        let working = self.kinds.iter().filter(|it| it.1.ok > 0).map(|it| it.1.all).sum::<u64>();
        let ok = self.kinds.iter().map(|it| it.1.ok).sum::<u64>();
        let failing = 1.0 - ok as f64 / (working + 1) as f64;
        count.all >= ATTEMPTS_MIN && failing.powf(count.all as f64) < BY_CHANCE
    }
}

fn count(kinds: &mut Vec<(&'static str, Count)>, name: &'static str, is_ok: bool) {
    let at = kinds.iter().position(|it| it.0 == name).unwrap_or_else(|| {
        kinds.push((name, Count::default()));
        kinds.len() - 1
    });
    kinds[at].1.all += 1;
    kinds[at].1.ok += u64::from(is_ok);
}

fn kind(operation: OperationRef<'_>) -> &'static str {
    match operation {
        OperationRef::Other(Operation::Put { ttl_s: Some(_), .. }) => "put-ttl",

        OperationRef::Other(Operation::Transaction(it)) => match it.mode {
            Mode::Stale(_) => "stale read-only txn",
            _ if !it.steps.iter().any(Step::is_write) => "read-only txn",
            Mode::Optimistic | Mode::Latest => "optimistic txn",
            Mode::Pessimistic => "pessimistic txn",
        },
        other => other.name(),
    }
}

/// Returns the special case that an operation also counts as.
fn variant(operation: OperationRef<'_>) -> Option<&'static str> {
    match operation {
        OperationRef::Put { value, .. } | OperationRef::Cas { new: value, .. }
            if value.len() > LARGE_BYTES =>
        {
            Some(LARGE_WRITE)
        }
        OperationRef::Other(Operation::Scan { key_only: true, .. }) => Some(KEY_ONLY_SCAN),
        OperationRef::Other(Operation::Scan { reverse: true, .. }) => Some(REVERSE_SCAN),
        _ => None,
    }
}
