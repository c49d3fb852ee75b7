//! The findings of scheduled interleavings, and the totals of their search.
//!
//! The history has a nemesis event `episode-failed` for each finding, with its trace, and one event
//! `episodes-run` at the end. Each trace is checked again here.

use crate::{
    Assessment, Judgement,
    check::Check,
    experiment::{ExperimentResult, Weight},
};
use checker::Validity;
use episodes::{Finding, FindingReport, KNOWN_BUGS, Severity, Totals};
use histories::{EventRef, FaultEvent, Header, What, WhatRef};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The header field that marks a history of interleavings.
pub const HEADER_FIELD: &str = "interleave";
const FAILED: &str = "episode-failed";
const RUN: &str = "episodes-run";
/// A run is unknown if more than one episode in so many did not end.
const INCOMPLETE_ONE_IN: u64 = 20;
/// The severities that make a run invalid.
const FAILURES: [Severity; 3] = [Severity::WrongData, Severity::Crash, Severity::LostProgress];

/// What interleavings tested and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Interleavings {
    /// The work done; all zero if the run did not end.
    #[serde(flatten)]
    pub totals: Totals,
    /// The findings: those of unknown cause first, and then the worst first.
    pub findings: Vec<FindingReport>,
}

/// The events that record a finding.
pub fn finding_events(finding: &Finding) -> [What; 2] {
    events(FAILED, finding)
}

/// The events that end a run of episodes.
pub fn totals_events(totals: &Totals) -> [What; 2] {
    events(RUN, totals)
}

fn events(name: &str, value: &impl Serialize) -> [What; 2] {
    let event = |value| FaultEvent::read(name.to_owned(), value);
    let value = serde_json::to_value(value).unwrap_or_default();
    [What::FaultInvoke(event(serde_json::json!({}))), What::FaultComplete(event(value))]
}

/// The severity and name of each finding that makes a judgement invalid. The name is that of a
/// known bug, or else the symptom.
pub fn failures(judgement: &Judgement) -> impl Iterator<Item = (Severity, &str)> {
    judgement.reasons.iter().filter_map(|reason| {
        let mut parts = reason.split(": ");
        let severity =
            parts.next().and_then(|it| FAILURES.into_iter().find(|known| known.name() == it))?;
        Some((severity, parts.next()?))
    })
}

/// The names of the known bugs, if these are all that interleavings have found.
pub fn only_known(judgement: &Judgement) -> Option<Vec<&str>> {
    let names: Vec<&str> = failures(judgement).map(|(_, name)| name).collect();
    let is_known = |name: &&str| KNOWN_BUGS.iter().any(|bug| bug.name == *name);
    // The history of a search leaves out the episodes with wrong data.
    let is_all = names.iter().all(is_known) && judgement.checked.validity != Validity::Invalid;
    let has_crash = failures(judgement).any(|(severity, _)| severity == Severity::Crash);
    (is_all && !names.is_empty() && judgement.crashes.len() <= usize::from(has_crash))
        .then_some(names)
}

/// Collects the events of interleavings.
#[derive(Debug, Default)]
pub(crate) struct InterleavingFinder {
    is_expected: bool,
    totals: Option<Totals>,
    findings: BTreeMap<u32, Option<FindingReport>>,
}

impl InterleavingFinder {
    pub(crate) fn of(header: &Header) -> Self {
        Self { is_expected: header.fields.contains_key(HEADER_FIELD), ..Self::default() }
    }
}

impl Check for InterleavingFinder {
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        let (true, WhatRef::FaultComplete(it)) = (self.is_expected, event.what) else {
            return Ok(());
        };
        let malformed = |why: String| format!("event {}: {}: {why}", event.index, it.step.name());
        match it.step.name() {
            RUN => {
                self.totals =
                    Some(Totals::deserialize(it.value()).map_err(|it| malformed(it.to_string()))?);
            }
            FAILED => {
                let finding =
                    Finding::deserialize(it.value()).map_err(|it| malformed(it.to_string()))?;
                self.findings.insert(finding.number(), finding.report().map_err(malformed)?);
            }
            _ => {}
        }
        Ok(())
    }

    fn finish(self: Box<Self>, Assessment { judgement, details }: &mut Assessment) {
        if !self.is_expected {
            return;
        }
        let mut findings: Vec<FindingReport> = self.findings.into_values().flatten().collect();
        findings.sort_by_key(|it| (it.severity == Severity::Leak, it.known.is_some(), it.severity));
        for it in findings.iter().filter(|it| FAILURES.contains(&it.severity)) {
            let name = it.known.as_ref().unwrap_or(&it.symptom);
            let said = format!("{}: {name}: {}", it.severity.name(), it.sentence);
            if it.severity == Severity::WrongData {
                judgement
                    .experiment
                    .push(ExperimentResult { weight: Weight::Invalid, said: said.clone() });
            }
            judgement.validity = Validity::Invalid;
            judgement.reasons.push(said);
        }
        let unfinished = match &self.totals {
            None => Some("the run of episodes did not end".to_owned()),
            Some(it) if it.episodes == 0 || it.incomplete * INCOMPLETE_ONE_IN > it.episodes => {
                Some(format!(
                    "{} episodes were checked, and {} did not end{}",
                    it.episodes,
                    it.incomplete,
                    it.trouble.as_ref().map(|why| format!(": {why}")).unwrap_or_default()
                ))
            }
            Some(it) => it
                .stopped_by
                .as_ref()
                .map(|why| format!("the run of episodes stopped early: {why}")),
        };
        if let Some(reason) = unfinished {
            judgement.validity = judgement.validity.merge(Validity::Unknown);
            judgement.reasons.push(reason);
        }
        details.interleavings =
            Some(Interleavings { totals: self.totals.unwrap_or_default(), findings });
    }
}
