//! The failures that the beginning of a history already proves, for `--fail-fast`.
//!
//! It runs the same checks and the same matching of known bugs as the verdict does.

pub use crate::checks::early_stop::stop_events;

use crate::{
    OPERATIONS,
    check::{self, Check},
    checks,
    coverage::CoverageFinder,
    known::may_be_merged_get,
    measuring::Finders,
};
use checker::Verdict;
use findings::Finding;
use histories::{Event, EventRef, Header, Process, Shard, What};
use std::{collections::BTreeMap, path::Path};

/// Timestamps, exits and the change feed are recorded with some delay, and can explain a finding.
const CONFIRMED_AFTER_NS: u64 = 3_000_000_000;

/// The checks of a growing history.
pub struct Prefix {
    header: Header,
    finders: Finders,
    checks: Vec<Box<dyn Check>>,
    includes_known: bool,
    /// When each failure of the last look was first seen, by its identity.
    suspects: BTreeMap<String, u64>,
}

impl Prefix {
    /// Begins with no events. Known bugs count as failures only if `includes_known`.
    pub fn new(header: Header, history: &Path, includes_known: bool) -> Self {
        let mut checks = checks::all(&header, history);
        checks.retain_mut(|it| it.so_far().is_some());
        let finders = Finders::of(&header, CoverageFinder::default(), false);
        Self { header, finders, checks, includes_known, suspects: BTreeMap::new() }
    }

    /// Takes the next event. A check that finds it malformed is left to the verdict.
    pub fn observe(&mut self, event: EventRef<'_>) {
        self.finders.observe_prefix(event);
        self.checks.retain_mut(|it| it.observe(event).is_ok());
    }

    /// Returns the worst failure so far, given the checker's verdict on the operations. `previews`
    /// are the events that observers would record if the run ended now.
    pub fn failure(
        &mut self,
        checked: Verdict,
        previews: Vec<What>,
        now_ns: u64,
    ) -> Option<Finding> {
        let mut checks: Vec<_> = self.checks.iter_mut().filter_map(|it| it.so_far()).collect();
        for what in previews {
            let (process, attempts) = (Process::Nemesis, Vec::new());
            let event = Event { index: 0, time_ns: now_ns, process, what, error: None, attempts };
            checks.retain_mut(|it| it.observe(event.borrowed()).is_ok());
        }
        let (mut measured, traffic) = self.finders.so_far().finish(&self.header);
        measured.set_checked(Shard::default(), checked);
        let so_far = check::conclude(checks, &self.header, &traffic, measured);
        let is_new =
            |it: &Finding| it.known.is_none() && !may_be_merged_get(it, &self.header, &so_far);
        let counts =
            |it: &&Finding| it.severity.is_failure() && (self.includes_known || is_new(it));
        let before = std::mem::take(&mut self.suspects);
        for it in so_far.findings().iter().filter(counts) {
            let since_ns = before.get(&it.identity).copied().unwrap_or(now_ns);
            let is_final = [OPERATIONS, checks::exits::CHECK.name].contains(&&*it.check);
            if is_final || now_ns.saturating_sub(since_ns) >= CONFIRMED_AFTER_NS {
                return Some(it.clone());
            }
            self.suspects.insert(it.identity.clone(), since_ns);
        }
        None
    }
}

#[cfg(test)]
pub(crate) mod tests;
