//! The fresh plans of a guided fuzzing: faults in rounds, under a load that shows their effects.
//!
//! In: seeds and a space. Out: plans for that space. Most of a drawn plan's time is spent waiting
//! for an election or for the next fault, although many faults need neither. So a round puts faults
//! of several layers into the time of one:
//!
//! ```text
//! background  ├ delay-messages, or abandon-transaction ─────────┤
//! change         ├ split ┤ ├ move-replica ┤ ├ transfer-leader ┤
//! outage                                                        ├ kill-followers ──────┤
//! ambient                                                          ├ kill-pd ┤
//! ```
//!
//! Changes make fresh state, and the outage makes other stores rely on it. Within a layer faults
//! take [`Turns`], and so do workloads and [`Aim`]s. Nothing here looks at the space's defects.

use super::{Space, generate, space::Range, turns::Turns};
use crate::CampaignError;
use nemesis::{FAULTS_MAX, FaultSpec, Layer, Scheduled, Verb, Who};
use plan::{
    Plan,
    config::{
        ClientName, ClusterShape, Config, Distribution, NemesisConfig, TransactionMode,
        WorkloadName,
    },
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The time after a round in which clients see what it left behind.
const SERVE_MS: u64 = 1_500;
/// The shortest time between the beginnings of two faults.
const STEP_MS_MIN: u64 = 100;
/// The number of faults that are tried for a layer. It is part of what a seed means.
const TURNS_MAX: usize = 48;
/// The time for a merge, and for clients to be served after it.
const MERGE_MS: u64 = 700;
/// The lengths of an outage in which another leader is elected.
const ELECTION_MS: Range = (1_500, 2_500);
/// The lengths of other faults.
const SHORT_MS: Range = (200, 500);
/// The numbers of keys on which operations meet.
const FEW_KEYS: Range = (2, 4);

/// The kind of mistake that a plan is made to show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Aim {
    /// Operations meet on few keys, and delayed messages widen every window between two steps.
    Races,
    /// Keys are many, so that a lost write or lock is seen before another one replaces it.
    Losses,
}

/// The source of fresh plans.
#[derive(Debug)]
pub struct Rounds {
    /// The faults, by layer.
    faults: [Turns<FaultSpec>; 3],
    workloads: Turns<WorkloadName>,
    aims: Turns<Aim>,
    /// The modes of transactions that race: pessimistic ones mostly wait for each other.
    modes: Turns<TransactionMode>,
    reads_the_past: Turns<bool>,
}

impl Rounds {
    /// The plans of a space. Chance decides the first turns.
    pub fn new(space: &Space, random: &mut ChaCha8Rng) -> Self {
        let offered = generate::offered(space);
        let faults = [Layer::Change, Layer::Outage, Layer::Ambient].map(|wanted| {
            let kinds = offered.iter().filter(|kind| kind.search.guided.0 == wanted);
            Turns::new(kinds.map(|kind| (*kind, kind.search.guided.1)), random)
        });
        let workloads = generate::workload_names(space).into_iter().map(|name| (name, 1));
        Self {
            faults,
            workloads: Turns::new(workloads, random),
            aims: Turns::new([(Aim::Races, 2), (Aim::Losses, 3)], random),
            modes: Turns::new(
                [(TransactionMode::Optimistic, 3), (TransactionMode::Both, 1)],
                random,
            ),
            reads_the_past: Turns::new([(true, 2), (false, 3)], random),
        }
    }

    /// Returns the next plan, on this cluster if one is given.
    pub fn plan(
        &mut self,
        seed: u64,
        space: &Space,
        cluster: Option<&ClusterShape>,
        random: &mut ChaCha8Rng,
    ) -> Result<Plan, CampaignError> {
        let workload = self.workloads.next();
        // The inserts of a set never meet.
        let aim = if workload == Some(WorkloadName::Set) { None } else { self.aims.next() };
        let aim = aim.unwrap_or(Aim::Losses);
        let mut config = self.config(seed, space, workload, aim)?;
        if let Some(cluster) = cluster {
            let ClusterShape { regions, enable_ttl, .. } = config.cluster;
            config.cluster = ClusterShape { regions, enable_ttl, ..cluster.clone() };
        }
        // Real runs take seconds to load and to count, so they are longer.
        let (least_ms, most_ms) = space.profile.time_ms;
        let least_ms = if space.target.capabilities().virtual_time {
            least_ms
        } else {
            least_ms.midpoint(most_ms)
        };
        let mut plan = Plan::draw(config)?;
        let (mut at_ms, mut faults) = (0, Vec::new());
        while at_ms < least_ms && faults.len() < FAULTS_MAX / 2 {
            let mut round = self.round(&plan.config, space, aim, random);
            let end_ms = round.iter().map(|it| it.begin_ms + takes_ms(it)).max();
            for it in &mut round {
                it.begin_ms += at_ms;
            }
            faults.extend(round);
            at_ms += end_ms.unwrap_or(least_ms) + SERVE_MS;
        }
        plan.config.time_ms = at_ms.clamp(least_ms, most_ms);
        faults.retain(|fault| fault.begin_ms < most_ms);
        plan.faults = faults;
        plan.name_its_faults();
        Ok(plan)
    }

    /// Draws a busy workload, on the smallest cluster that has a store to spare. There, a fault of
    /// one store concerns most regions.
    fn config(
        &mut self,
        seed: u64,
        space: &Space,
        workload: Option<WorkloadName>,
        aim: Aim,
    ) -> Result<Config, CampaignError> {
        let upper_half = |(least, most): Range| (least.midpoint(most), most);
        let mut space = space.clone();
        let profile = &mut space.profile;
        profile.workloads = workload.into_iter().collect();
        match aim {
            Aim::Races => {
                profile.keys = within(profile.keys, FEW_KEYS);
                profile.regions = within(profile.regions, (1, 1));
            }
            Aim::Losses => profile.keys = upper_half(profile.keys),
        }
        for range in [&mut profile.clients, &mut profile.idle_clients, &mut profile.rate] {
            *range = upper_half(*range);
        }
        // Three if it may be, and rather five than one.
        let replicas = profile.odd_replicas().into_iter().min_by_key(|it| it.abs_diff(4));
        let replicas = replicas.map_or(1, u64::from);
        profile.replicas = (replicas, replicas);
        profile.stores = within(profile.stores, (replicas + 1, replicas + 1));
        let mut config = generate::plan(seed, &space, Some(Vec::new()))?.config;
        let workload = &mut config.workload;
        workload.distribution = Distribution::Uniform;
        if workload.name.is_transactional() {
            let transactions = &mut workload.transactions;
            transactions.read_staleness_ms = 0;
            if aim == Aim::Races {
                transactions.mode = self.modes.next().unwrap_or_default();
                transactions.async_commit = true;
            } else if self.reads_the_past.next() == Some(true)
                && workload.client == ClientName::Direct
            {
                transactions.read_staleness_ms = generate::STALENESS_MS_MIN;
            }
        }
        Ok(config)
    }

    /// Draws the faults of a round, with times from its beginning.
    fn round(
        &mut self,
        config: &Config,
        space: &Space,
        aim: Aim,
        random: &mut ChaCha8Rng,
    ) -> Vec<Scheduled> {
        let (background, changes) = match aim {
            Aim::Races => (FaultSpec::of(Verb::Delay { ms: 0 }, Who::Cluster), 12),
            // Any replica answers a read of the past, and one that lags is put to the test.
            Aim::Losses if config.workload.transactions.read_staleness_ms > 0 => {
                (FaultSpec::of(Verb::Partition(None), Who::One), 4)
            }
            Aim::Losses => (FaultSpec::of(Verb::AbandonTransactions, Who::Cluster), 4),
        };
        let step_ms = space.profile.interval_ms.0.max(STEP_MS_MIN);
        let (offered, mut round) = (generate::offered(space), Vec::new());
        if let Some(background) = background.filter(|it| offered.contains(it))
            && let Some(mut fault) = drawn(background, config, space, random)
        {
            let (least_ms, most_ms) = space.profile.pause_ms;
            if background.search.guided.0 == Layer::Ambient {
                fault.fault.length_ms = ((changes + 1) * step_ms).clamp(least_ms, most_ms);
            }
            round.push(fault);
        }
        for layer in (0..changes).map(|_| Layer::Change).chain([Layer::Outage, Layer::Ambient]) {
            // Few keys cannot be split again and again: their leader moves instead.
            let transfer = offered.iter().find(|it| it.fault.action == Verb::TransferLeader);
            if (aim, layer) == (Aim::Races, Layer::Change)
                && let Some(transfer) = transfer
            {
                round.extend(drawn(transfer, config, space, random));
                continue;
            }
            let mut turns = self.faults[layer as usize].by_ref().take(TURNS_MAX);
            round.extend(turns.find_map(|kind| drawn(&kind, config, space, random)));
        }
        for (place, fault) in (0..).zip(&mut round) {
            (fault.begin_ms, fault.overlaps) = ((place + 1) * step_ms, place > 0);
        }
        // A merge needs no election, so two more of them fit into an outage's time.
        if let Some(merge) = round.iter().find(|it| it.fault.action == Verb::MergeLagging).copied()
        {
            for again in 1..=2 {
                let begin_ms = merge.begin_ms + again * (step_ms + MERGE_MS);
                round.push(Scheduled::new(begin_ms, merge.fault, random.random()));
            }
        }
        round
    }
}

/// Returns the time that a round leaves to a fault. A merge is over while the cluster serves.
fn takes_ms(it: &Scheduled) -> u64 {
    if it.fault.action == Verb::MergeLagging { 0 } else { it.fault.expected_ms() }
}

/// Returns the part of a range that is nearest to a wanted one.
fn within((least, most): Range, wanted: Range) -> Range {
    (wanted.0.clamp(least, most), wanted.1.clamp(least, most))
}

/// Draws one fault of a kind. Returns `None` if it does not fit the cluster or the clients.
fn drawn(
    kind: &FaultSpec,
    config: &Config,
    space: &Space,
    random: &mut ChaCha8Rng,
) -> Option<Scheduled> {
    // A choreography waits for its election by itself.
    let outlasts = kind.search.guided.0 == Layer::Outage && !kind.fault.action.is_choreography();
    let wanted = if outlasts { ELECTION_MS } else { SHORT_MS };
    let (pause_ms_min, pause_ms_max) = within(space.profile.pause_ms, wanted);
    let faults = vec![kind.name.into()];
    let nemesis = NemesisConfig {
        faults,
        interval_ms: 0,
        pause_ms_min,
        pause_ms_max,
        ..NemesisConfig::default()
    };
    // The run is long enough that the fault is not cut.
    let alone = Config {
        seed: random.random(),
        nemesis,
        time_ms: 10_000 + 2 * pause_ms_max,
        ..config.clone()
    };
    Plan::draw(alone).ok()?.faults.first().copied()
}
