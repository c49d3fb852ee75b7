//! The plans of a fuzzing, one after the other: drawn by chance, or guided by what earlier ones
//! reached.
//!
//! In: seeds, and the coverage of each run. Out: plans. The seed and the runs decide all, so in
//! virtual time the same seed gives the same plans. Guided means:
//! - **Rounds.** Fresh plans pack faults densely, and give each its turn ([`super::rounds`]).
//! - **Breeding.** After the first plans, a fourth of them is bred from those that reached
//!   something new. A child has another interleaving, and perhaps another workload, a fault once
//!   more, or faults of a second parent. In virtual time a child may also be a fork: its parent's
//!   run up to the moment where something new was reached, and another future from there.
//! - **Swarm.** Another fourth is drawn by chance, so that no part of the space is left out.
//! - **Edges.** In every other plan faults end where leases or elections do ([`super::edge`]).

use super::{
    Space,
    edge::Edges,
    generate,
    rounds::Rounds,
    source::{self, Candidate, Label},
    upcoming::{Drawn, Upcoming},
};
use crate::{CampaignError, coverage::TargetCoverage};
use judge::Verdict;
use plan::{
    Branch, Plan,
    config::{ClusterShape, NetworkMode},
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

/// The number of parents that are remembered: the last ones that reached something new.
const PARENTS_MAX: usize = 32;
/// The share of forks among the children that can be one.
const FORKED: f64 = 0.25;
/// The number of fresh plans in a row. From the second row on, a row of other plans follows each.
const IN_A_ROW: u64 = 8;

/// The plans of a fuzzing.
pub struct Plans<'a> {
    space: &'a Space,
    /// Seeds that failed before. Their plans are drawn by chance, and teach nothing: what another
    /// night found must not change this seed's plans.
    earlier: BTreeMap<u64, Space>,
    source: Source<'a>,
}

type AllDrawn<'a> = Box<dyn Iterator<Item = Result<Drawn, CampaignError>> + Send + 'a>;

/// A source of plans.
enum Source<'a> {
    ByChance(Box<Upcoming<AllDrawn<'a>>>),
    Guided(Box<dyn Iterator<Item = (u64, u64)> + Send + 'a>, Box<Guide>),
}

/// The memory of a guided fuzzing.
#[derive(Default)]
struct Guide {
    seen: TargetCoverage,
    parents: VecDeque<Parent>,
    rounds: Option<Rounds>,
    /// The number of plans so far.
    plans: u64,
    edges: Edges,
    /// The cluster of the last fresh plan, if clusters take time to start.
    cluster: Option<ClusterShape>,
    /// The sentence about the edge that the last plan was moved to.
    edge: Option<String>,
}

/// A plan that reached something new.
struct Parent {
    plan: Plan,
    /// The number of combinations and situations that were new.
    new: usize,
    /// The begin of the fault that reached the first of them, microseconds since the run's start.
    reached_us: Option<u64>,
}

impl<'a> Plans<'a> {
    /// The plans of these seeds, each with the number of its run.
    pub fn new(
        space: &'a Space,
        seeds: impl Iterator<Item = (u64, u64)> + Send + 'a,
        earlier: Vec<(u64, Space)>,
        guided: bool,
    ) -> Self {
        let earlier = BTreeMap::from_iter(earlier);
        let source = if guided {
            Source::Guided(Box::new(seeds), Box::default())
        } else {
            let spaces = earlier.clone();
            let drawn = seeds.map(move |(run, seed)| {
                Ok((run, seed, generate::plan(seed, spaces.get(&seed).unwrap_or(space), None)?))
            });
            Source::ByChance(Box::new(Upcoming::new(Box::new(drawn))))
        };
        Self { space, earlier, source }
    }

    /// Returns the next plan.
    pub fn take_next(&mut self) -> Result<Option<Drawn>, CampaignError> {
        let (seeds, guide) = match &mut self.source {
            Source::ByChance(upcoming) => return upcoming.take_next(),
            Source::Guided(seeds, guide) => (seeds, guide),
        };
        let Some((run, seed)) = seeds.next() else { return Ok(None) };
        let plan = if let Some(space) = self.earlier.get(&seed) {
            generate::plan(seed, space, None)?
        } else {
            guide.plan(seed, self.space)?
        };
        Ok(Some((run, seed, plan)))
    }

    /// Notes what the run of a seed's plan reached.
    pub fn learn(&mut self, seed: u64, plan: &Plan, judgement: &Verdict) {
        let Source::Guided(_, guide) = &mut self.source else { return };
        if self.earlier.contains_key(&seed) {
            return;
        }
        judgement.nemesis.faults.iter().for_each(|fault| guide.edges.learn(&fault.seen));
        judgement.nemesis.coverage.lease.into_iter().for_each(|seen| guide.edges.learn_lease(seen));
        let reached = &judgement.nemesis.coverage;
        let is_new = |fault: &str| {
            let mut of_fault = reached.cells.keys().filter(|cell| cell.fault == fault);
            of_fault.any(|cell| !guide.seen.cells.contains_key(cell))
        };
        let faults = judgement.nemesis.faults.iter().map(|fault| &fault.seen);
        let begins_ns = faults.filter(|it| is_new(&it.name)).map(|it| it.begin_ns);
        let reached_us = begins_ns.min().map(|at_ns| at_ns / 1_000);
        let new = guide.seen.count(reached);
        if new > 0 {
            guide.parents.push_back(Parent { plan: plan.clone(), new, reached_us });
            let surplus = guide.parents.len().saturating_sub(PARENTS_MAX);
            guide.parents.drain(..surplus);
        }
    }
}

impl source::Source for Plans<'_> {
    fn next(&mut self, _job: usize, _after: Duration) -> Result<Option<Candidate>, CampaignError> {
        let Some((run, seed, plan)) = self.take_next()? else { return Ok(None) };
        let label = match self.source {
            Source::ByChance(_) => Label::Random { run },
            Source::Guided(..) => Label::Guided { run },
        };
        Ok(Some(Candidate { label, seed, plan }))
    }

    fn learn(&mut self, candidate: &Candidate, judgement: &Verdict) -> Option<String> {
        Self::learn(self, candidate.seed, &candidate.plan, judgement);
        let Source::Guided(_, guide) = &self.source else { return None };
        guide.edge.clone()
    }
}

impl Guide {
    fn plan(&mut self, seed: u64, space: &Space) -> Result<Plan, CampaignError> {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        // A stream of its own: the plan's parts are drawn from the same seed.
        random.set_stream(3);
        let row = self.plans / IN_A_ROW;
        if self.plans.is_multiple_of(IN_A_ROW) {
            self.cluster = None;
        }
        self.plans += 1;
        let other = match row {
            _ if row < 2 || row % 2 == 1 => None,
            _ if self.plans % IN_A_ROW < IN_A_ROW / 2 => self.child(seed, space, &mut random)?,
            _ => Some(generate::plan(seed, space, None)?),
        };
        let mut plan = other.map_or_else(|| self.fresh(seed, space, &mut random), Ok)?;
        // A fork's past stays as it was.
        let is_free = plan.branch.is_none() && random.random_bool(0.5);
        let (edges, most_ms) = (is_free.then_some(self.edges), space.profile.pause_ms.1);
        self.edge = edges.and_then(|edges| edges.put_into(&mut plan, most_ms, &mut random));
        Ok(plan)
    }

    /// A plan in rounds. Those of a row have one shape, so that they can share a real cluster.
    fn fresh(
        &mut self,
        seed: u64,
        space: &Space,
        random: &mut ChaCha8Rng,
    ) -> Result<Plan, CampaignError> {
        let rounds = self.rounds.get_or_insert_with(|| Rounds::new(space, random));
        let mut plan = rounds.plan(seed, space, self.cluster.as_ref(), random)?;
        // The faults that are allowed may need a larger cluster, or not fit one plan together.
        if plan.faults.is_empty() || plan.check().is_err() {
            return generate::plan(seed, space, None);
        }
        if space.target.is_ours() {
            if generate::offered(space).iter().any(|it| it.family == nemesis::Family::Network) {
                plan.config.cluster.network = NetworkMode::Proxy;
            }
            self.cluster = Some(plan.config.cluster.clone());
        }
        Ok(plan)
    }

    /// A plan bred from earlier ones; `None` if there is none, or if it would make no sense.
    fn child(
        &self,
        seed: u64,
        space: &Space,
        random: &mut ChaCha8Rng,
    ) -> Result<Option<Plan>, CampaignError> {
        if self.parents.is_empty() {
            return Ok(None);
        }
        // Of two the one that reached more.
        let mut parent = || {
            let [one, other] = [(); 2].map(|()| random.random_range(0..self.parents.len()));
            let more = self.parents[one].new >= self.parents[other].new;
            &self.parents[if more { one } else { other }]
        };
        let (first, other) = (parent(), &parent().plan);
        let mut child = first.plan.clone();
        let is_virtual = child.config.target.capabilities().virtual_time;
        let fork_us = first.reached_us.filter(|_| is_virtual && child.branch.is_none());
        if let Some(at_us) = fork_us.filter(|_| random.random_bool(FORKED)) {
            child.branch = Some(Branch { at_us, seed });
            return Ok(Some(child));
        }
        (child.config.seed, child.branch) = (seed, None);
        let mut faults = child.faults.clone();
        match random.random_range(0..4) {
            0 => {}
            1 => {
                let from_ms = random.random_range(0..child.config.time_ms);
                faults.retain(|fault| fault.begin_ms < from_ms);
                let rest = other.faults.iter().copied().filter(|fault| fault.begin_ms >= from_ms);
                faults.extend(rest);
                child.config.time_ms = child.config.time_ms.max(other.config.time_ms);
            }
            2 => child.config.workload = generate::plan(seed, space, None)?.config.workload,
            _ => {
                if let Some(place) = faults.len().checked_sub(1) {
                    let mut again = faults[random.random_range(0..=place)];
                    again.begin_ms = random.random_range(0..child.config.time_ms);
                    (again.overlaps, again.draw) = (true, random.random());
                    faults.push(again);
                    faults.sort_by_key(|fault| fault.begin_ms);
                }
            }
        }
        child.faults = faults;
        child.name_its_faults();
        Ok(child.check().is_ok().then_some(child))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::{
        FuzzProfile,
        fixtures::{embedded, simulated},
    };

    /// The first plans of a guided fuzzing.
    fn first(space: &Space, seed: u64, count: u64) -> Vec<Plan> {
        let mut guide = Guide::default();
        (0..count).map(|run| guide.plan(1_000 * seed + run, space).expect("a plan")).collect()
    }

    #[test]
    fn every_fault_of_several_steps_comes_in_the_first_row() {
        for seed in 0..10 {
            let plans = first(&simulated(), seed, IN_A_ROW);
            for name in [
                "pause-overlap",
                "kill-leader-last",
                "kill-followers",
                "merge-lagging",
                "merge-rollback",
            ] {
                assert!(plans.iter().any(|it| it.planned().contains_key(name)), "{seed}: {name}");
            }
        }
    }

    #[test]
    fn the_seed_decides_the_plans_and_the_defect_does_not() {
        let defective =
            Space { defects: vec!["vote-twice".parse().expect("a defect")], ..simulated() };
        let mut plans = first(&defective, 1, 30);
        for plan in &mut plans {
            plan.config.cluster.defects.clear();
        }
        assert_eq!(plans, first(&simulated(), 1, 30));
        assert_ne!(plans, first(&simulated(), 2, 30));
    }

    #[test]
    fn plans_keep_to_their_profile_and_can_be_run() {
        let profiles = [
            "",
            "stores = [1, 2]\nreplicas = [1, 1]\nkeys = [1, 1]\ntime-ms = [1000, 1000]",
            "stores = [6, 9]\nreplicas = [4, 7]\ninterval-ms = [20000, 30000]",
            "stores = [5, 5]\nfaults = ['replicas', 'move-replica', 'partition-ring']",
            "faults = ['replicas']",
            "faults = ['kill-pd-leader', 'split']",
            "faults = ['mix']",
            "workloads = ['bank', 'set', 'register']\noperations = ['get', 'put-ttl']",
        ];
        for text in profiles {
            let profile = FuzzProfile::parse(text).expect("a profile");
            for space in [simulated(), embedded()] {
                let space = Space { profile: profile.clone(), ..space };
                for plan in first(&space, 1, 2 * IN_A_ROW) {
                    assert_eq!(plan.check(), Ok(()), "{text}");
                    assert!(!plan.faults.is_empty(), "{text}");
                    let config = &plan.config;
                    let is_within = |(least, most), it: u64| (least..=most).contains(&it);
                    assert!(is_within(profile.time_ms, config.time_ms), "{text}");
                    assert!(is_within(profile.stores, config.cluster.stores.into()), "{text}");
                    assert!(is_within(profile.keys, config.workload.keys), "{text}");
                    let mut names = config.nemesis.faults.iter();
                    assert!(
                        profile.faults.is_empty() || names.all(|it| profile.faults.contains(it))
                    );
                }
            }
        }
    }

    #[test]
    fn fresh_plans_of_a_row_share_a_real_cluster() {
        let mut space = embedded();
        space.profile.faults = ["partition-one", "kill-followers", "split"].map(Into::into).into();
        let plans = first(&space, 1, IN_A_ROW);
        assert!(plans.iter().all(|plan| plan.cluster_needed() == plans[0].cluster_needed()));
    }
}
