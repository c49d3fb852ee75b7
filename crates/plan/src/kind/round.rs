//! Marks a plan as one round on a long-lived cluster.

use crate::{Plan, PlanError, config::TargetConfig, run_kind::Round};

/// Clients get this long after the last fault of a shortened round.
const CALM_MS: u64 = 1_000;

impl Plan {
    /// Makes the plan one of the rounds whose keys begin with this prefix.
    pub fn make_round(&mut self, prefix: String) {
        self.round = Some(Round { prefix, admin: false });
    }

    /// Makes a round an ordinary plan.
    pub fn leave_rounds(&mut self) {
        self.round = None;
    }

    /// Returns true if its cluster keeps the data of earlier rounds, and is audited afterwards.
    pub fn is_round(&self) -> bool {
        self.round.is_some()
    }

    /// Returns true if correct replicas may differ from this round on. A long-lived cluster starts
    /// with TiKV's consistency check, which such a round must switch off for good.
    pub fn ends_consistency_checks(&self) -> bool {
        self.is_round()
            && matches!(self.config.target, TargetConfig::Binaries(_))
            && !self.config.workload.replicas_stay_identical()
    }

    /// Adds an operator to a round.
    pub fn administer_round(&mut self) {
        self.round.iter_mut().for_each(|it| it.admin = true);
    }

    /// Returns true for a round that has an operator.
    pub fn is_administered_round(&self) -> bool {
        self.round.as_ref().is_some_and(|it| it.admin)
    }

    /// The beginning of the keys of all rounds on its cluster.
    pub fn rounds_prefix(&self) -> Option<&str> {
        self.round.as_ref().map(|it| &*it.prefix)
    }

    /// Ends a round after this time, and cuts or drops the faults that no longer fit.
    pub fn shorten_round(&mut self, time_ms: u64) {
        if time_ms >= self.config.time_ms {
            return;
        }
        let end_ms = time_ms.saturating_sub(CALM_MS);
        self.faults.retain(|scheduled| scheduled.begin_ms < end_ms);
        for scheduled in &mut self.faults {
            scheduled.fault = scheduled.fault.no_longer_than(end_ms - scheduled.begin_ms);
        }
        self.config.time_ms = time_ms;
    }

    /// The audit of a round removes a replica and evicts a store, which no user has consented to.
    pub(crate) fn check_round(&self) -> Result<(), PlanError> {
        if self.is_round() && !self.config.target.is_started_here() {
            return Err(PlanError::Config(
                "round: only a cluster that the tester starts can have rounds".into(),
            ));
        }
        if self.is_administered_round() {
            crate::kind::admin::check_administered(&self.config.target)
                .map_err(PlanError::Config)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{config::Config, fixtures::attached};

    #[test]
    fn a_file_cannot_make_a_round_of_an_attached_run() {
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.make_round("keys/".into());
        assert_eq!(Plan::parse(&plan.to_json().expect("JSON")).as_ref(), Ok(&plan));
        plan.config.target = attached();
        assert!(plan.check_options().expect_err("attached").to_string().starts_with("round: "));
    }
}
