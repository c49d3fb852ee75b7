//! When attempts at a failure share a cluster, and the keys that each then gets.

use super::{HeldCluster, cluster::RUNS_MAX};
use findings::Severity;
use judge::Verdict;
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use serde::{Deserialize, Serialize};

/// The cluster that an attempt may inherit and pass on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Reuse {
    /// None, so that its result confirms a plan.
    Never,
    /// One on which nothing has failed, so that no failure is counted twice.
    AfterPass,
    /// Also one that has given wrong responses. What they left can make a later attempt fail.
    WhileHealthy,
}

/// The attempts on the current cluster.
#[derive(Debug)]
pub(super) struct Repeated {
    pub reuse: Reuse,
    pub is_running: bool,
    needed: (TargetConfig, ClusterShape),
    is_round: bool,
    count: usize,
}

impl Reuse {
    /// Returns true if the cluster of an attempt with this result may serve the next one.
    pub(super) fn allows(self, judged: &Verdict) -> bool {
        let mut failures = judged.findings.iter().filter(|it| it.severity.is_failure());
        let is_harmless = |it: &findings::Finding| {
            self == Self::WhileHealthy
                && it.severity == Severity::WrongData
                // TiKV's consistency check would end a store during a later attempt.
                && it.kind != findings::Kind::ReplicaDivergence
        };
        self != Self::Never && !judged.is_unhealthy() && failures.all(is_harmless)
    }
}

impl Repeated {
    /// Returns the plan of the next attempt. The first on a cluster runs exactly as it is written.
    pub fn next(&mut self, plan: &Plan) -> Plan {
        let mut own = plan.clone();
        if self.count > 0 {
            // The keys of rounds must not begin with each other.
            let prefix = &mut own.config.workload.prefix;
            let at = plan.rounds_prefix().filter(|it| prefix.starts_with(it)).map(str::len);
            // TiKV encodes keys in groups of eight bytes, which must end where they did.
            prefix.insert_str(at.unwrap_or(prefix.len()), &format!("{:07}/", self.count));
        }
        self.count += 1;
        own
    }
}

impl HeldCluster {
    /// Returns true if an attempt at this plan would inherit the current cluster.
    pub(crate) fn can_serve(&self, plan: &Plan, reuse: Reuse) -> bool {
        self.repeated.as_ref().is_some_and(|it| {
            (it.reuse, it.is_round) == (reuse, plan.is_round())
                && it.is_running
                && it.count < RUNS_MAX
                && it.needed == plan.cluster_needed()
        })
    }

    /// Ends the current cluster, unless the next attempt can have it.
    pub(crate) fn choose(&mut self, plan: &Plan, reuse: Reuse) {
        if !self.can_serve(plan, reuse) {
            self.end();
            let (needed, is_round) = (plan.cluster_needed(), plan.is_round());
            self.repeated = Some(Repeated { reuse, is_running: false, needed, is_round, count: 0 });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::attempts::sought::tests::{found, run_with};
    use findings::Kind;
    use plan::config::Config;

    #[test]
    fn only_shrinking_goes_on_after_wrong_data_and_nothing_after_a_crash() {
        let allowed = |kinds: &[Kind]| {
            let run = run_with(&kinds.iter().map(|it| found(*it, "", "a")).collect::<Vec<_>>());
            [Reuse::Never, Reuse::AfterPass, Reuse::WhileHealthy].map(|it| it.allows(&run))
        };
        assert_eq!(allowed(&[Kind::Vacuous]), [false, true, true]);
        assert_eq!(allowed(&[Kind::OldValue]), [false, false, true]);
        for kind in [Kind::Crash, Kind::Stall, Kind::ReplicaDivergence, Kind::Unhealthy] {
            assert_eq!(allowed(&[Kind::OldValue, kind]), [false; 3], "{kind:?}");
        }
    }

    #[test]
    fn the_first_attempt_on_a_cluster_keeps_its_keys_and_the_others_get_their_own() {
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.workload.prefix = "kept/3/".into();
        let prefixes = |plan: &Plan| {
            let mut held = HeldCluster::default();
            held.choose(plan, Reuse::AfterPass);
            let repeated = held.repeated.as_mut().expect("chosen");
            [(); 2].map(|()| repeated.next(plan).config.workload.prefix)
        };
        assert_eq!(prefixes(&plan), ["kept/3/", "kept/3/0000001/"]);
        plan.make_round("kept/".into());
        assert_eq!(prefixes(&plan), ["kept/3/", "kept/0000001/3/"]);
    }
}
