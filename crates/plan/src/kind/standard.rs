//! The standard test, which `pause-two` on its own stands for on a cluster that the tester starts.
//!
//! Only flags have that meaning. [`Plan::draw`] and stored plans only pause two followers, unless
//! their kind is the standard test.

use super::{RunKind, StandardTest};
use crate::{
    Plan, PlanError,
    config::{ClientName, ClusterShape, Config, ReplicaRead, ServerSetting, WorkloadName},
    faults::{pace, possible},
};
use cluster_settings::profile::Profile;
use nemesis::{Capability, Deck, Fault, Stalls, Verb, Who};

/// The shortest runs that have time for the experiment of TiKV's guide.
const EXPERIMENT_MS: u64 = 10_000;
const EXPERIMENT_ON_TIKV_MS: u64 = 30_000;
/// PD limits the rate of new replicas, so with more regions a change would outlast its round.
const RESIZED_REGIONS_MAX: u64 = 16;

/// Settings that leave the CPU to the races. They slow down statistics and the detection of slow
/// stores, which the test switches off in PD. A release that lacks one ignores it.
pub(crate) const FRUGAL: [&str; 5] = [
    "server.inspect-network-interval=0s",
    "raftstore.inspect-interval=1s",
    "raftstore.inspect-kvdb-interval=2s",
    "raftstore.pd-store-heartbeat-tick-interval=2s",
    "resolved-ts.advance-ts-interval=5s",
];
/// Every second store keeps a short log, so that a paused follower catches up from a snapshot under
/// some leaders, and from the log under others.
/// With TiKV's default window, the follower would find all entries in its socket.
const SHORT_LOG: [&str; 3] = [
    "raftstore.raft-log-gc-count-limit=20",
    "raftstore.raft-log-gc-tick-interval=500ms",
    "raftstore.raft-max-inflight-msgs=8",
];

impl ServerSetting {
    /// Returns true for a setting of the standard test that the servers need not know.
    pub fn is_optional(&self) -> bool {
        let own = FRUGAL.iter().chain(&SHORT_LOG).map(|line| Self::built_in(line));
        own.filter(|it| it.key() == self.key()).any(|it| it.value() == self.value())
    }
}

impl StandardTest {
    pub(crate) fn new(contended_keys: bool) -> Self {
        Self { contended_keys, count_during: None, races: true }
    }
}

impl Config {
    /// Returns true if the faults and the target are those of the standard test.
    pub fn allows_standard_test(&self) -> bool {
        let faults = &self.nemesis.faults;
        let is_standard =
            |name| Fault::named(name).is_some_and(|it| it.is(Verb::Pause, Who::TwoFollowers));
        !self.target.capabilities().shared && matches!(&faults[..], [name] if is_standard(name))
    }
}

impl Plan {
    /// Returns true for the standard test, and for plans that were derived from it.
    pub fn is_standard_test(&self) -> bool {
        self.standard().is_some()
    }

    /// Returns true if flags with these values stand for the standard test.
    pub(crate) fn flags_give_standard_test(&self) -> bool {
        let ClusterShape { stores, replicas, .. } = self.config.cluster;
        self.config.allows_standard_test()
            && replicas.min(stores) == ClusterShape::default().replicas.min(stores)
            && !self.config.liveness.has_service_bounds()
    }

    /// Returns true for a standard test of the default workload without its contended keys, which
    /// earlier releases could draw.
    pub(crate) fn lacks_default_keys(&self) -> bool {
        self.standard().is_some_and(|test| !test.contended_keys)
            && self.config.workload.name == WorkloadName::YcsbA
    }

    /// Returns true for a standard test with races, which earlier releases did not draw.
    pub fn provokes_races(&self) -> bool {
        self.standard().is_some_and(|it| it.races)
    }

    /// Returns true if extra clients chase the writes around each fault.
    pub fn has_chasers(&self) -> bool {
        // They read from leaders, which TiKV does not keep consistent with raw follower reads.
        self.provokes_races()
            && self.has_contended_keys()
            && self.config.workload.replica_read != ReplicaRead::Follower
    }

    /// The test's settings for TiKV, apart from those that the user or `--stress` has a say in.
    pub(crate) fn standard_settings(&self) -> Vec<ServerSetting> {
        let Config { target, cluster, .. } = &self.config;
        if !self.has_chasers() || cluster.profile != Profile::Fast {
            return Vec::new();
        }
        let drawn = target.stress_groups().iter().flat_map(|it| &it.settings);
        let is_given = |key: &str| drawn.clone().chain(target.settings()).any(|it| it.key() == key);
        let even = (2..=cluster.stores)
            .step_by(2)
            .flat_map(|store| SHORT_LOG.map(|it| format!("{store}:{it}")));
        // TiKV requires this gap to be below the log's limit.
        let short_logs = even.filter(|_| !is_given("raftstore.merge-max-log-gap"));
        let all = FRUGAL.map(String::from).into_iter().chain(short_logs);
        all.map(|line| ServerSetting::built_in(&line))
            .filter(|setting| !is_given(setting.key()))
            .collect()
    }

    /// Returns true if some clients work on a few keys outside the counted range.
    pub fn has_contended_keys(&self) -> bool {
        let workload = &self.config.workload;
        // Other clients may lack these operations, and a feed covers only the counted range.
        self.standard().is_some_and(|it| it.contended_keys)
            && workload.name == WorkloadName::YcsbA
            && matches!(workload.client, ClientName::TikvClient | ClientName::Direct)
            && !self.config.workload.change_feed
    }

    /// The index of the pause during which the keys are counted. It must leave a majority, also
    /// after the schedule was edited.
    pub fn counted_pause(&self) -> Option<usize> {
        let (draw, faults) = (self.standard()?.count_during?, &self.faults);
        let index = faults.iter().position(|it| it.draw == draw)?;
        let resized = faults[..index].iter().rev().find_map(|it| match it.fault.action {
            Verb::MaxReplicas { to } => Some(to),
            _ => None,
        });
        let (voters, fault) =
            (resized.unwrap_or(self.config.cluster.replicas), faults[index].fault);
        let can_count = fault.action == Verb::Pause
            && !fault.impairs_pd()
            && 2 * fault.voters_lost().of(voters) < voters
            && self.config.workload.name == WorkloadName::YcsbA;
        can_count.then_some(index)
    }

    /// Nobody has consented to any of it on an attached cluster.
    pub(crate) fn standard(&self) -> Option<StandardTest> {
        match self.kind {
            RunKind::StandardTest(test) if !self.config.target.capabilities().shared => Some(test),
            _ => None,
        }
    }

    /// The configured faults. The standard test fits every cluster, whatever its name needs.
    pub(crate) fn configured_faults(&self) -> Result<Deck, PlanError> {
        if self.is_standard_test() {
            Ok(Deck::parse(&self.config.nemesis.faults)?)
        } else {
            crate::faults::faults(&self.config)
        }
    }

    /// Replaces the schedule by that of the standard test.
    pub(crate) fn deal_standard_faults(&mut self) -> Result<(), PlanError> {
        let Config { cluster, workload, target, time_ms, .. } = &self.config;
        let regions = u64::from(cluster.regions)
            + u64::from(self.config.liveness.idle_regions)
            + cluster.region_max_keys.map_or(0, |most| workload.keys / most.max(1));
        let mut possible = possible(&self.config);
        if regions > RESIZED_REGIONS_MAX {
            possible.capabilities = possible.capabilities.without(&[Capability::MaxReplicas]);
        }
        let is_tikv = target.capabilities().real_tikv;
        let has_experiment =
            *time_ms >= if is_tikv { EXPERIMENT_ON_TIKV_MS } else { EXPERIMENT_MS };
        let stalls = match (target.supports(Capability::Threads), is_tikv) {
            (false, _) => Stalls::None,
            (_, false) => Stalls::OfWriter,
            (_, true) => Stalls::OfAllPools,
        };
        let pace = pace(&self.config);
        let faults = if self.provokes_races() {
            nemesis::schedule_with_races(
                &pace,
                &possible,
                has_experiment,
                (cluster.regions, stalls),
                is_tikv,
            )
        } else {
            nemesis::standard_schedule(&pace, &possible, has_experiment)
        };
        let first = faults.iter().find(|it| it.fault.action == Verb::Pause);
        if let RunKind::StandardTest(test) = &mut self.kind {
            test.count_during = if has_experiment { first.map(|pause| pause.draw) } else { None };
        }
        self.set_drawn_faults(faults)
    }
}

#[cfg(test)]
mod tests;
