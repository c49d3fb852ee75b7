//! Turns the outages and waits that exceeded their bounds into violations.

use super::{Checker, evidence::Evidence};
use crate::{
    bound_results::Trial,
    exceeded::Exceeded,
    impairments::Impairment,
    observation::{LOSE_STORE, Outage, Setup, Wait},
    outages::stretches,
    pd::Issued,
    stretch::Stretch,
    times::NS_PER_MS,
    timing::Check,
    violation::Violation,
};
use std::collections::BTreeSet;
use text::words::seconds;

#[derive(Default)]
pub(super) struct Stalls {
    pub exceeded: Vec<Exceeded>,
    /// The stretches that say something about their bound.
    pub trials: Vec<Trial>,
    of_waits: Vec<Violation>,
    /// The regions that the run gave up probing, each with true if it exceeded a bound.
    pub abandoned: Vec<(u64, bool)>,
}

impl Stalls {
    /// Adds a stretch. A late one is cut to its first uninterrupted part that is late by itself.
    fn add(
        &mut self,
        mut stretch: Stretch,
        evidence: &Evidence<'_>,
        examine: impl Fn(&Stretch) -> Exceeded,
    ) {
        if let Some(part) = evidence.late_part(stretch.time(), stretch.check, stretch.bound.ms) {
            stretch.window = (part.start, part.end);
        }
        let exceeded = stretch.is_late().then(|| examine(&stretch));
        let violation = exceeded.as_ref().and_then(Exceeded::reported);
        self.exceeded.extend(exceeded);
        // No bound passes by a stretch whose length is unknown.
        if violation.is_some() || evidence.context.suspended_ms(stretch.window) == 0 {
            self.trials.push(Trial { stretch, violation });
        }
    }

    /// The violations during which no fault was on the leader.
    pub fn of_recovery(&self) -> Vec<&Violation> {
        let calm = self.trials.iter().filter(|it| it.stretch.failover.is_none());
        calm.filter_map(|it| it.violation.as_ref()).chain(&self.of_waits).collect()
    }
}

impl Checker {
    pub(super) fn stalls(&self, evidence: &Evidence<'_>) -> Stalls {
        let (setup, mut found) = (evidence.absent.setup, Stalls::default());
        for stretch in self.issued.stretches(&self.impairments, self.series.covered().1, setup) {
            found.add(stretch, evidence, |late| {
                let violation = Issued::violation(late, &self.impairments);
                Exceeded { excuse: evidence.of_pd(&violation, late), violation }
            });
        }
        for outage in &self.outages {
            let all = stretches(outage, &self.impairments, setup);
            if outage.leader_after.is_none() {
                found.abandoned.push((outage.region, all.iter().any(Stretch::is_late)));
            }
            for stretch in all {
                found.add(stretch, evidence, |late| {
                    let violation = self.of_outage(outage, late);
                    Exceeded { excuse: evidence.of_outage(&violation, late, outage), violation }
                });
            }
        }
        for (wait, at_ns) in &self.waits {
            let Some(violation) = self.of_wait(wait, *at_ns, setup) else { continue };
            let exceeded =
                Exceeded { excuse: evidence.of_wait(&violation, wait, *at_ns), violation };
            found.of_waits.extend(exceeded.reported());
            found.exceeded.push(exceeded);
        }
        found
    }

    fn of_outage(&self, outage: &Outage, stretch: &Stretch) -> Violation {
        let length_ms = stretch.length_ms();
        let Stretch { check, window, bound, failover } = stretch.clone();
        let although = match check {
            _ if failover.is_some() => "a majority of its voters was up",
            Check::Isolation => "its leader and a majority were unaffected",
            _ => "no fault took its leader or its majority",
        };
        let responses =
            outage.responses.iter().map(|(store, said)| format!("store-{store}: {said}"));
        let active = self.impairments.during((window.0, window.0));
        let voters: BTreeSet<u64> = outage.voters.iter().flatten().copied().collect();
        Violation {
            check,
            region: Some(outage.region),
            voters: voters.into_iter().collect(),
            begin_ns: window.0,
            length_ms,
            outage_ns: Some([outage.begin_ns, outage.end_ns]),
            sentence: format!(
                "region {} did not serve for {}, although {although}",
                outage.region,
                seconds(length_ms)
            ),
            bound,
            faults: active.map(|it| self.impairments.describe(it)).collect(),
            reports: std::iter::once(format!("PD: {}", outage.pd)).chain(responses).collect(),
            doubt: None,
        }
    }

    fn of_wait(&self, wait: &Wait, at_ns: u64, setup: &Setup) -> Option<Violation> {
        let (missing, bound) = (wait.missing.as_ref()?, setup.timing.bound(wait.check, false));
        let begin_ns = at_ns.saturating_sub(wait.stalled_ms.saturating_mul(NS_PER_MS));
        let is_of_loss = |it: &&Impairment| self.impairments.name(it) == Some(LOSE_STORE);
        let lost = self.impairments.during((begin_ns, at_ns)).filter(is_of_loss);
        Some(Violation {
            check: wait.check,
            region: None,
            voters: Vec::new(),
            begin_ns,
            length_ms: wait.stalled_ms,
            outage_ns: None,
            sentence: format!("after {} without progress, {missing}", seconds(wait.stalled_ms)),
            bound,
            faults: lost.map(|it| self.impairments.describe(it)).collect(),
            reports: Vec::new(),
            doubt: None,
        })
    }
}
