//! The failures that the beginning of a history already proves, for `--fail-fast`.
//!
//! It runs the same checks and the same stage of excuses as the verdict does.

pub use crate::checks::early_stop::stop_record;

use super::{conclusion::conclude, measuring::Measuring};
use crate::{
    OPERATIONS,
    checks::{self, Listed},
    coverage::CoverageFinder,
    excuses::{Operations, known},
    reading::EventReader,
};
use checker::{Budget, HistoryVerdict, Options};
use evidence::Header;
use findings::{Finding, Kind};
use histories::{Event, Process, What};
use std::{collections::BTreeMap, path::Path};

/// Timestamps, exits and the change feed are recorded with some delay, and can explain a finding.
const CONFIRMED_AFTER_NS: u64 = 3_000_000_000;
/// With more events, the verdict alone tells wrong operations from the known bugs of their run.
const EVENTS_MAX: usize = 200_000;
/// The search budget for telling them apart.
const CONFIGURATIONS: u64 = 100_000;

/// The checks of a growing history.
pub struct Prefix {
    header: Header,
    measuring: Measuring,
    checks: Vec<Listed>,
    includes_known: bool,
    /// The clients' events and restores, if a known bug of this run is recognised by them.
    events: Option<Vec<Event>>,
    /// When each failure of the last look was first seen, by its identity.
    suspects: BTreeMap<String, u64>,
}

impl Prefix {
    /// Begins with no events. Known bugs count as failures only if `includes_known`.
    pub fn new(header: Header, history: &Path, includes_known: bool) -> Self {
        let mut checks = checks::all(&header, history);
        checks.retain_mut(|it| it.so_far().is_some());
        let measuring = Measuring::of(&header, CoverageFinder::default());
        let events = (!includes_known && known::needs_operations(&header)).then(Vec::new);
        Self { header, measuring, checks, includes_known, events, suspects: BTreeMap::new() }
    }

    /// Takes the next event. A check that finds it malformed is left to the verdict.
    pub fn record(&mut self, event: &Event) {
        if event.process == Process::Nemesis {
            // No failure of a prefix rests on the measurements of operations.
            let _left_to_the_verdict = self.measuring.observe(event.borrowed(), &[]);
        }
        self.checks.retain_mut(|check| check.observe(event.borrowed(), &event.attempts).is_ok());
        self.events.take_if(|it| it.len() >= EVENTS_MAX);
        if let Some(events) = &mut self.events
            && (event.process != Process::Nemesis || known::restores::has_signs(event))
        {
            events.push(event.clone());
        }
    }

    /// Returns the worst failure so far, given the checker's verdict on the operations. `previews`
    /// are the events that observers would record if the run ended now.
    pub fn failure(
        &mut self,
        checked: HistoryVerdict,
        previews: Vec<What>,
        now_ns: u64,
    ) -> Option<Finding> {
        let mut checks: Vec<_> = self.checks.iter_mut().filter_map(|it| it.so_far()).collect();
        for what in previews {
            let (process, attempts) = (Process::Nemesis, Vec::new());
            let event = Event { index: 0, time_ns: now_ns, process, what, error: None, attempts };
            checks.retain_mut(|it| it.observe(event.borrowed(), &[]).is_ok());
        }
        let (mut measured, traffic) = self.measuring.so_far().finish(&self.header);
        measured.set_checked(checked);
        let budget = Budget { configurations: CONFIGURATIONS, ..Budget::default() };
        let (events, options) = (|| self.events.clone(), Options { budget, ..Options::default() });
        let operations = Operations { events: &events, options: &options, is_growing: true };
        let so_far = conclude(checks, &self.header, &traffic, measured, &operations);
        let counts =
            |it: &&Finding| it.severity.is_failure() && (self.includes_known || it.known.is_none());
        let before = std::mem::take(&mut self.suspects);
        for it in so_far.findings.iter().filter(counts) {
            let since_ns = before.get(&it.identity).copied().unwrap_or(now_ns);
            // The timestamp of an open commit can still show that a get was merged.
            let may_be_known = it.kind == Kind::Isolation && self.events.is_some();
            let is_final = [OPERATIONS, checks::exits::NAME].contains(&&*it.check) && !may_be_known
                || it.kind == Kind::Episode;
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
