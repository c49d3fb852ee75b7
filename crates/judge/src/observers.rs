//! The results of observers beside the clients, such as the proxy of Raft messages.
//!
//! An observer that the history's header announces ends with one nemesis event of its name, whose
//! value is an [`ObserverReport`]. Without that event the run is unknown at best.

use crate::{
    Assessment, Details, Judgement,
    check::Check,
    experiment::{ExperimentResult, Weight},
};
use checker::Validity;
use histories::{EventRef, FaultEvent, Header, What, WhatRef};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The name of the Raft proxy in a history, and the start of its reasons.
pub const RAFT_FAULTS: &str = "raft-faults";
/// The same for the subscribers of the change feed.
pub const CHANGE_FEED: &str = "change-feed";
/// The start of the reason of a run whose feed could not be read.
pub const FEED_NOT_CHECKED: &str = "change-feed.jsonl was not checked";

/// What an observer did and found.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[non_exhaustive]
pub struct ObserverReport {
    /// The work that it saw, by kind.
    pub counts: BTreeMap<String, u64>,
    /// Its findings, in the order of time.
    pub findings: Vec<ObserverFinding>,
    /// The reason why it tested too little, if it did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vacuous: Option<String>,
}

/// One finding of an observer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub struct ObserverFinding {
    /// Its effect on the verdict.
    pub kind: ObserverFindingKind,
    /// The violated guarantee, in a few words.
    pub name: String,
    /// What was seen.
    pub sentence: String,
    /// The steps, messages or events that led to it.
    #[serde(default)]
    pub evidence: Vec<String>,
}

/// The effect of a finding on the verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ObserverFindingKind {
    /// The run is invalid.
    Violation,
    /// The run is stuck, unless a server's exit explains it.
    Stall,
    /// None: it is the context of something that another check judges.
    Context,
}

impl ObserverFinding {
    /// A finding with its evidence.
    pub fn new(
        kind: ObserverFindingKind,
        name: &str,
        sentence: String,
        evidence: Vec<String>,
    ) -> Self {
        Self { kind, name: name.to_owned(), sentence, evidence }
    }
}

impl ObserverReport {
    /// The events that record it under an observer's name.
    pub fn events(&self, observer: &str) -> [What; 2] {
        let event = |value| FaultEvent::read(observer.to_owned(), value);
        let value = serde_json::to_value(self).unwrap_or_default();
        [What::FaultInvoke(event(serde_json::json!({}))), What::FaultComplete(event(value))]
    }

    /// Lowers the verdict as the findings demand.
    pub(crate) fn apply(&mut self, observer: &str, judgement: &mut Judgement) {
        if !judgement.ended_by_themselves.is_empty() {
            self.findings.retain(|it| it.kind != ObserverFindingKind::Stall);
        }
        for ObserverFinding { kind, name, sentence, .. } in &self.findings {
            let reason = match kind {
                ObserverFindingKind::Context => continue,
                ObserverFindingKind::Stall => format!("stuck: {name}: {sentence}"),
                ObserverFindingKind::Violation => {
                    let said = format!("{observer}: {name}: {sentence}");
                    judgement
                        .experiment
                        .push(ExperimentResult { weight: Weight::Invalid, said: said.clone() });
                    said
                }
            };
            judgement.validity = Validity::Invalid;
            judgement.reasons.push(reason);
        }
        if let Some(why) = &self.vacuous {
            judgement.validity = judgement.validity.merge(Validity::Unknown);
            judgement.reasons.push(format!("vacuous: {why}"));
            judgement.vacuous = true;
        }
    }
}

impl Details {
    /// The report of each observer, with its name.
    pub fn observers(&self) -> impl Iterator<Item = (&'static str, &ObserverReport)> {
        let all = [(RAFT_FAULTS, &self.raft_faults), (CHANGE_FEED, &self.change_feed)];
        all.into_iter().filter_map(|(name, report)| Some((name, report.as_ref()?)))
    }
}

/// The name and the sentence of each violation that an observer found.
pub fn violations(judgement: &Judgement) -> impl Iterator<Item = (&str, &str)> {
    judgement.reasons.iter().filter_map(|reason| {
        let (observer, rest) = reason.split_once(": ")?;
        rest.split_once(": ").filter(|_| [RAFT_FAULTS, CHANGE_FEED].contains(&observer))
    })
}

/// Finds the report of the Raft proxy.
#[derive(Debug)]
pub(crate) struct RaftFinder(Option<ObserverReport>);

impl RaftFinder {
    pub(crate) fn of(header: &Header) -> Self {
        let vacuous = Some("the episodes of Raft faults did not end".to_owned());
        Self(
            header
                .fields
                .contains_key(RAFT_FAULTS)
                .then(|| ObserverReport { vacuous, ..Default::default() }),
        )
    }
}

impl Check for RaftFinder {
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        if let (Some(report), WhatRef::FaultComplete(it)) = (&mut self.0, event.what)
            && it.step.name() == RAFT_FAULTS
        {
            *report = ObserverReport::deserialize(it.value())
                .map_err(|error| format!("event {}: {RAFT_FAULTS}: {error}", event.index))?;
        }
        Ok(())
    }

    fn finish(self: Box<Self>, Assessment { judgement, details }: &mut Assessment) {
        details.raft_faults = self.0;
        details.raft_faults.iter_mut().for_each(|report| report.apply(RAFT_FAULTS, judgement));
    }
}
