//! Checks that a region without a majority acknowledges no write, and serves no linearizable read
//! once every lease must have ended.
//!
//! ```text
//! epoch     reported ── settled ══════════════════════════════════ confirmed
//! outages                    completed ═══════════════ last seen ── healing
//! request                                ├── ok ──┤                            a violation
//! ```
//!
//! `trials` collects the requests that were sent while a region seemed to lack a majority. Most
//! of the proof comes later in the history, so `results` decides at the end.

mod access;
mod epochs;
mod inferred;
mod report;
mod results;
#[cfg(test)]
pub(crate) mod tests;
mod trials;

pub use report::MajorityReport;
pub(crate) use report::describe_uncertain;
pub use results::summary;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar},
        facts::Facts,
    },
    reading::EventReader,
};
use access::Access;
use epochs::Epochs;
use evidence::{
    Header, MalformedRecord, Record,
    outages::Outages,
    records::{membership::MembershipRecord, tester::Suspension},
};
use histories::{
    Attempt, ClientId, EventRef, FaultEvent, FaultStep, Process, WhatRef, fault::field,
};
use inferred::Inference;
use nemesis::StoreId;
use proto::kvrpcpb::ApiVersion;
use rustc_hash::FxHashMap;
use std::path::Path;
use trials::{Stake, Trial};

/// The name of the check, and of its goal.
pub const NAME: &str = "majority";

/// With more regions than this, looking at all after each fault costs more than it saves.
const SURVEYED_REGIONS_MAX: usize = 256;

#[derive(Debug, Clone, Default)]
pub(crate) struct MajorityCheck {
    api: ApiVersion,
    lease_ms: Option<u64>,
    outages: Outages,
    epochs: Epochs,
    /// Present until a record shows that the run records its memberships.
    inference: Option<Inference>,
    /// The active faults on the rates of clocks, and when the last one ended.
    skewed_clocks: u64,
    clocks_restored_ns: u64,
    trials: Vec<Trial>,
    /// The trials under the active outages, by epoch and the store that was asked.
    current_trials: FxHashMap<(usize, Option<StoreId>), Option<usize>>,
    /// False while no operation can matter, which is most of the time.
    is_alert: bool,
    open: FxHashMap<ClientId, Vec<Stake>>,
}

impl MajorityCheck {
    pub fn of(header: &Header, history: &Path) -> Self {
        Self { inference: Some(Inference::of(header, history)), ..Self::default() }
    }

    fn observe_step(&mut self, step: &FaultEvent, is_completion: bool, at_ns: u64) {
        let (active, epochs) = (self.outages.active.clone(), self.epochs.all.len());
        if is_completion {
            self.outages.completed(step, at_ns);
        } else {
            self.outages.invoked(step, at_ns);
        }
        match (&step.step, is_completion) {
            (FaultStep::StartClockSkew, false) => self.skewed_clocks += 1,
            (FaultStep::StopClockSkew, true) => {
                self.skewed_clocks = self.skewed_clocks.saturating_sub(1);
                self.clocks_restored_ns = at_ns;
            }
            // What was left of a lease lasts from the end of a pause that stopped the clock.
            (FaultStep::Resume, _) if step.get(field::CLOCK_STOPPED_MS).is_some() => {
                self.clocks_restored_ns = at_ns;
            }
            // A host undoes the faults of a silent tester. Only a store's silence is checked later.
            _ if Suspension::is_step(step) => {
                let begin_ns =
                    Suspension::of_step(step).map_or(0, |suspension| suspension.begin_ns);
                self.outages.end(begin_ns, |it| it.store().is_none() || self.inference.is_some());
            }
            _ => {}
        }
        self.infer(step, is_completion, at_ns);
        if active != self.outages.active || epochs != self.epochs.all.len() {
            self.survey();
        }
    }

    fn observe_record(&mut self, record: MembershipRecord, now_ns: u64) {
        match record {
            MembershipRecord::Setup { api_v2, lease_ms } => {
                self.api = if api_v2 { ApiVersion::V2 } else { ApiVersion::V1 };
                (self.lease_ms, self.inference) = (lease_ms, None);
            }
            MembershipRecord::Reported(regions) => {
                for members in regions {
                    self.epochs.add(members, now_ns, None);
                }
                self.survey();
            }
            MembershipRecord::Confirmed { region, version, conf_ver, at_ns } => {
                if let Some(epoch) = self.epochs.last_of_region(region)
                    && (epoch.members.version, epoch.members.conf_ver) == (version, conf_ver)
                {
                    epoch.confirmed_ns = epoch.confirmed_ns.max(at_ns);
                }
            }
            MembershipRecord::Silent { stores, at_ns } => {
                for store in stores {
                    self.outages.note_silent(store, at_ns);
                }
            }
        }
    }

    /// Follows a change of the outages or the epochs.
    fn survey(&mut self) {
        self.current_trials.clear();
        let mut epochs = self.epochs.current();
        self.is_alert = epochs.len() > SURVEYED_REGIONS_MAX
            || epochs.any(|it| it.settled_ns.is_none() || self.outages.endanger(&it.members));
    }
}

impl EventReader for MajorityCheck {
    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        match (event.process, event.what) {
            (Process::Client(client), WhatRef::Invoke(operation)) if self.is_alert => {
                self.invoked(client, operation, event.time_ns);
            }
            (Process::Client(client), WhatRef::Complete(operation, outcome)) => {
                if !self.open.is_empty() {
                    self.completed(client, operation, outcome, event.time_ns);
                }
                if self.is_alert && !attempts.is_empty() {
                    self.attempted(client, operation, outcome, attempts);
                }
            }
            (_, WhatRef::FaultInvoke(step)) => self.observe_step(step, false, event.time_ns),
            (_, WhatRef::FaultComplete(step)) => match evidence::read(event)? {
                Some(record) => self.observe_record(record, event.time_ns),
                None => self.observe_step(step, true, event.time_ns),
            },
            _ => {}
        }
        Ok(())
    }
}

impl Check for MajorityCheck {
    type Report = MajorityReport;

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Findings(self.findings()))
    }

    fn finish(mut self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        self.confirm_inferred();
        let violations = self.examples();
        let uncertain_requests =
            if violations.is_empty() { self.uncertain_requests() } else { Vec::new() };
        self.outcome(facts).with_report(MajorityReport { uncertain_requests, violations })
    }
}
