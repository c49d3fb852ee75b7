//! Draws random plans: the clusters, workloads and faults that a fuzzer tries.
//!
//! In: a seed and a space. Out: a checked plan. Pure. Swarm testing: each plan enables a random
//! part of the faults and of the operations, because a plan that enables everything drowns rare
//! combinations in common ones.

use super::space::{FuzzProfile, Range, Space};
use crate::CampaignError;
use cluster_settings::{api_version::ApiVersion, read_mode::ReadMode};
use nemesis::{Capability, Deck, Family, FaultSpec, Server};
use plan::{
    Plan, can_suffer,
    config::{
        AtomicMode, ClientName, ClusterShape, Config, Distribution, NemesisConfig, OperationName,
        OperationWeights, ReplicaRead, TargetConfig, TransactionConfig, WorkloadConfig,
        WorkloadName,
    },
    fits_clients_or_is_named, fits_cluster,
};
use proptest::{
    collection::vec,
    prelude::*,
    sample::select,
    strategy::ValueTree,
    test_runner::{Config as RunnerConfig, RngAlgorithm, TestRng, TestRunner},
};

/// The generator's version: another generator draws other plans from the same seeds.
pub const GENERATOR: u32 = 7;
/// The smallest age of the past that transactions read, milliseconds.
pub const STALENESS_MS_MIN: u32 = 500;

/// Returns the plan of a seed in a space, with these faults in place of drawn ones.
pub fn plan(
    seed: u64,
    space: &Space,
    chosen: Option<Vec<FaultSpec>>,
) -> Result<Plan, CampaignError> {
    let mut bytes = [0; 32];
    bytes[..8].copy_from_slice(&seed.to_le_bytes());
    let random = TestRng::from_seed(RngAlgorithm::ChaCha, &bytes);
    let mut runner = TestRunner::new_with_rng(RunnerConfig::default(), random);
    let tree = configurations(seed, space, chosen)
        .new_tree(&mut runner)
        .map_err(|reason| CampaignError::Unexpected(format!("cannot generate a plan: {reason}")))?;
    let config = tree.current();
    config.check()?;
    let mut plan = Plan::draw(config)?;
    // Only the user's profile names stores.
    plan.name_stores_by_id();
    Ok(plan)
}

fn between((least, most): Range) -> impl Strategy<Value = u64> + use<> {
    least..=most
}

/// Draws small numbers as often as large ones: every doubling has the same share. Computed in whole
/// numbers, which are the same on every machine.
fn by_size((least, most): Range) -> impl Strategy<Value = u64> + use<> {
    let (mut sizes, mut low) = (Vec::new(), least);
    while low <= most {
        let mut high = (2 * low + 1).min(most);
        // The rest is too small for a size of its own.
        if most - high < high - low {
            high = most;
        }
        sizes.push((low, high));
        low = high + 1;
    }
    select(sizes).prop_flat_map(between)
}

/// Draws the shape of a cluster: replicas, stores, regions, read mode.
fn shapes(space: &Space, shape: ClusterShape) -> impl Strategy<Value = ClusterShape> + use<> {
    let FuzzProfile { stores, regions, .. } = space.profile;
    let odd = space.profile.odd_replicas();
    // Mostly three replicas, the usual number.
    let replicas = if odd.contains(&3) && odd.len() > 1 {
        prop_oneof![4 => Just(3_u32), 1 => select(odd)].boxed()
    } else {
        select(odd).boxed()
    };
    // A cluster without leases cannot have a defect of its leases.
    let read = match space.read.or(Space::read_needed_by(&space.defects)) {
        Some(read) => Just(read).boxed(),
        None => prop_oneof![3 => Just(ReadMode::default()), 1 => Just(ReadMode::Lease)].boxed(),
    };
    (replicas, between(stores), between(regions), read).prop_map(
        move |(replicas, stores, regions, read)| ClusterShape {
            stores: (stores as u32).max(replicas),
            replicas,
            regions: regions as u32,
            read,
            ..shape.clone()
        },
    )
}

/// Draws the operations and their weights. Each is left out now and then, but at least one reads
/// and one writes.
fn operations(
    allowed: &[OperationName],
    atomic: AtomicMode,
) -> impl Strategy<Value = OperationWeights> + use<> {
    let allowed = allowed.to_vec();
    let weight = || prop_oneof![2 => 1_u32..=8, 1 => Just(0_u32)];
    // Values with a time to live are drawn only if a profile names them, and then without CAS.
    let has_ttl = allowed.contains(&OperationName::PutTtl);
    let left_out = if has_ttl { OperationName::Cas } else { OperationName::PutTtl };
    let names: Vec<_> = OperationName::ALL
        .into_iter()
        .filter(|name| name.is_possible(atomic) && *name != left_out)
        .collect();
    let weights: Vec<_> = names.iter().map(|_| weight()).collect();
    weights.prop_map(move |weights| {
        let is_allowed = |name| allowed.is_empty() || allowed.contains(&name);
        let mut drawn: Vec<(OperationName, u32)> = names
            .iter()
            .copied()
            .zip(weights)
            .filter(|(name, weight)| *weight > 0 && is_allowed(*name))
            .collect();
        for needed in [&OperationName::READS[..], &OperationName::WRITES[..]] {
            if !drawn.iter().any(|(name, _)| needed.contains(name)) {
                let first = needed.iter().copied().find(|name| is_allowed(*name));
                drawn.extend(first.map(|name| (name, 4)));
            }
        }
        OperationWeights::new(drawn)
    })
}

/// Returns the workloads that plans are drawn from.
pub fn workload_names(space: &Space) -> Vec<WorkloadName> {
    match space.profile.workloads.as_slice() {
        [] => WorkloadName::fuzzed_by_default(),
        names => names.to_vec(),
    }
}

/// Draws the clients' workload.
fn workloads(space: &Space) -> impl Strategy<Value = WorkloadConfig> + use<> {
    let FuzzProfile { keys, value_bytes, clients, idle_clients, rate, .. } = space.profile;
    let names = workload_names(space);
    // A profile that names delete-range wants the mode that has it.
    let ranges = space.profile.operations.contains(&OperationName::DeleteRange);
    let atomic = move |name: WorkloadName| if ranges { AtomicMode::Off } else { name.atomic() };
    let operations = operations(&space.profile.operations, atomic(WorkloadName::Register));
    let distributions = prop_oneof![Just(Distribution::Uniform), Just(Distribution::Zipfian)];
    let libraries = match space.profile.libraries.as_slice() {
        [] => prop_oneof![Just(ClientName::TikvClient), Just(ClientName::Direct)].boxed(),
        names => select(names.to_vec()).boxed(),
    };
    // Virtual time has no sockets, and tikv-client brings its own. Of transactions the crate loses
    // writes when regions split, so it makes them only where a profile names it.
    let is_simulated = space.target.capabilities().virtual_time;
    let is_named = !space.profile.libraries.is_empty();
    let prefix = space.prefix.clone();
    // On few keys operations meet. On many, a lost write is not overwritten before it is read.
    let numbers = (
        by_size(keys),
        between(value_bytes),
        between(clients),
        between(idle_clients),
        by_size(rate),
    );
    (select(names), operations, distributions, libraries, numbers).prop_map(
        move |(name, operations, distribution, client, (keys, bytes, clients, idle, rate))| {
            let concurrency = clients as u32;
            WorkloadConfig {
                name,
                operations: name.spec().weighted_operations.then_some(operations),
                keys: keys.clamp(name.spec().keys_min, name.spec().keys_max),
                distribution,
                value_bytes: bytes as usize,
                client: match name {
                    _ if is_simulated => ClientName::Direct,
                    name if name.is_transactional() && !is_named => ClientName::Direct,
                    // Of the crate, transactions are always as shipped.
                    name if name.is_transactional() && client != ClientName::Direct => {
                        ClientName::TikvClient
                    }
                    _ => client,
                },
                atomic: if name.is_transactional() { AtomicMode::Off } else { atomic(name) },
                prefix: prefix.clone(),
                concurrency,
                idle_clients: (idle as u32).min(concurrency - 1),
                rate: Some(rate),
                op_timeout_ms: 2_000,
                ..WorkloadConfig::default()
            }
        },
    )
}

/// Draws the way in which transactions are made.
fn transactions() -> impl Strategy<Value = TransactionConfig> + use<> {
    // Mostly the present, which is judged by stronger promises.
    let staleness = prop_oneof![5 => Just(0_u32), 1 => STALENESS_MS_MIN..=5_000];
    (any::<bool>(), any::<bool>(), 1_u32..=8, staleness).prop_map(
        |(async_commit, one_pc, length_max, read_staleness_ms)| TransactionConfig {
            async_commit,
            one_pc,
            length_max,
            read_staleness_ms,
            ..TransactionConfig::default()
        },
    )
}

/// Draws the version of TiKV's API: now and then the second one, if the cluster is not there yet.
fn api_versions(space: &Space) -> impl Strategy<Value = ApiVersion> + use<> {
    match space.api_version {
        Some(version) => Just(version).boxed(),
        None if space.target.capabilities().shared => Just(ApiVersion::V1).boxed(),
        None => prop_oneof![7 => Just(ApiVersion::V1), 1 => Just(ApiVersion::V2)].boxed(),
    }
}

/// Draws the replicas that serve reads.
fn replica_reads(space: &Space) -> impl Strategy<Value = ReplicaRead> + use<> {
    match space.profile.replica_reads.as_slice() {
        [] => Just(ReplicaRead::Leader).boxed(),
        modes => select(modes.to_vec()).boxed(),
    }
}

/// Returns true if the profile allows a fault, and the target can suffer it.
fn may_occur(space: &Space, name: &str) -> bool {
    let allowed = &space.profile.faults;
    (allowed.is_empty() || allowed.iter().any(|it| it == name))
        && can_suffer(&space.target, name).is_ok()
}

/// Returns the faults that plans are drawn from.
pub fn offered(space: &Space) -> Vec<FaultSpec> {
    let allowed = &space.profile.faults;
    // Real disks are hurt only where somebody asks for it: that needs FUSE.
    let simulated = space.target.capabilities().virtual_time;
    let is_offered = |kind: &FaultSpec| {
        // The same goes for faults of real binaries only, which saved seeds do not know.
        let is_opt_in = kind.family == Family::Disk || kind.fault.requires(Capability::Binaries);
        simulated || !is_opt_in || allowed.iter().any(|it| it == kind.name)
    };
    // Only transactions have phases between which a client can stop.
    let workloads = &space.profile.workloads;
    let transacts = !workloads.is_empty() && workloads.iter().all(|name| name.is_transactional())
        || space.profile.is_broad();
    let named = allowed.iter().filter_map(|it| FaultSpec::named(it));
    let kinds = FaultSpec::searchable()
        .copied()
        .chain(named.filter(|it| it.is_aimed() || it.search.weight == 0));
    let kinds =
        kinds.filter(|kind| transacts || !kind.fault.requires(Capability::DirectTransactions));
    kinds.filter(|kind| may_occur(space, kind.name) && is_offered(kind)).collect()
}

/// Draws the faults, their intervals and their lengths.
fn faults(space: &Space) -> impl Strategy<Value = NemesisConfig> + use<> {
    let kinds = offered(space);
    // A fault that is drawn more often is in the deck more often.
    let deck: Vec<usize> = (0..kinds.len())
        .flat_map(|at| std::iter::repeat_n(at, kinds[at].search.weight.max(1)))
        .collect();
    let some = if deck.is_empty() {
        Just(Vec::new()).boxed()
    } else {
        // A single fault is repeated through the run, and so reaches deep states.
        let one = vec(select(deck.clone()), 1);
        prop_oneof![1 => one, 1 => vec(select(deck), 2..=3)].boxed()
    };
    let some = some.prop_map(move |mut drawn| {
        drawn.sort_unstable();
        drawn.dedup();
        drawn.into_iter().map(|at| kinds[at].name.to_owned()).collect::<Vec<_>>()
    });
    // All faults at once, overlapping, is a plan too.
    let mix = Just(vec!["mix".to_owned()]);
    let enabled = if may_occur(space, "mix") {
        // A profile may allow nothing else.
        let some = some.prop_map(|it| if it.is_empty() { vec!["mix".to_owned()] } else { it });
        prop_oneof![7 => some, 1 => mix].boxed()
    } else {
        some.boxed()
    };
    let FuzzProfile { interval_ms, pause_ms, .. } = space.profile;
    (enabled, by_size(interval_ms), by_size(pause_ms), by_size(pause_ms)).prop_map(
        move |(faults, interval_ms, one_ms, other_ms)| NemesisConfig {
            faults,
            interval_ms,
            pause_ms_min: one_ms.min(other_ms),
            pause_ms_max: one_ms.max(other_ms),
            ..NemesisConfig::default()
        },
    )
}

fn configurations(
    seed: u64,
    space: &Space,
    chosen: Option<Vec<FaultSpec>>,
) -> impl Strategy<Value = Config> + use<> {
    let chosen: Option<Vec<String>> =
        chosen.map(|kinds| kinds.iter().map(|kind| kind.name.to_owned()).collect());
    let shape = ClusterShape { defects: space.defects.clone(), ..ClusterShape::default() };
    let (target, stores_max) = (space.target.clone(), space.profile.stores.1 as u32);
    let (named, is_broad) = (space.profile.faults.clone(), space.profile.is_broad());
    let parts = (
        shapes(space, shape),
        workloads(space),
        faults(space),
        between(space.profile.time_ms),
        // The last, so that other plans do not depend on them.
        (transactions(), api_versions(space), replica_reads(space)),
    );
    parts.prop_map(move |(mut cluster, mut workload, mut nemesis, time_ms, options)| {
        let (transactions, api, replica_read) = options;
        cluster.api_version = api;
        // Only the direct client reads from followers. In a user's profile that is for raw reads.
        if workload.client == ClientName::Direct && (is_broad || !workload.name.is_transactional())
        {
            workload.replica_read = replica_read;
        }
        if workload.name.is_transactional() {
            workload.transactions = transactions;
            // Stale reads choose their replica themselves.
            if workload.transactions.read_staleness_ms > 0 {
                workload.replica_read = ReplicaRead::Leader;
            }
            // The crate has no stale reads.
            if workload.client != ClientName::Direct {
                workload.transactions.read_staleness_ms = 0;
            }
        }
        // A client's own faults show best on a cluster at peace.
        if workload.client == ClientName::TikvClientStock && seed.is_multiple_of(4) {
            nemesis.faults.clear();
        }
        if let Some(chosen) = &chosen {
            nemesis.faults.clone_from(chosen);
        }
        let more = |name: &String| {
            let kinds = Deck::parse(&[name]).unwrap_or_default().specs;
            kinds.iter().map(|kind| kind.topology.stores_beyond_three()).max().unwrap_or(0)
        };
        let wanted = cluster.replicas + nemesis.faults.iter().map(more).sum::<u32>();
        cluster.stores = cluster.stores.max(wanted.min(stores_max));
        // Where several PDs cost nothing, their leader has others that can take over.
        let specs = nemesis.faults.iter().filter_map(|it| FaultSpec::named(it));
        if target.capabilities().virtual_time && specs.clone().any(|it| it.topology.pds > 1) {
            cluster.pds = 3;
        }
        if !target.capabilities().shared {
            specs
                .filter(FaultSpec::is_aimed)
                .for_each(|it| grow_for(&it, &mut cluster, stores_max));
        }
        cluster.enable_ttl = workload.has_ttl();
        nemesis.faults = those_that_fit(&nemesis.faults, &target, &cluster);
        nemesis.faults.retain(|name| fits_clients_or_is_named(name, &named, &workload, &target));
        Config {
            name: "fuzz".into(),
            seed,
            target: target.clone(),
            cluster,
            workload,
            nemesis,
            time_ms,
            ..Config::default()
        }
    })
}

/// Adds the stores or PD members that an aimed fault names.
fn grow_for(spec: &FaultSpec, cluster: &mut ClusterShape, stores_max: u32) {
    let sizes = [cluster.pds, 3].map(|pds| (cluster.stores..=stores_max).map(move |it| (pds, it)));
    let fits = |it: &(u32, u32)| spec.fault.check(&Server::all(it.0, 1..=it.1.into())).is_ok();
    if let Some(size) = sizes.into_iter().flatten().find(fits) {
        (cluster.pds, cluster.stores) = size;
    }
}

/// Returns the faults that a cluster of this size can suffer in one run.
fn those_that_fit(names: &[String], target: &TargetConfig, cluster: &ClusterShape) -> Vec<String> {
    let mut fitting: Vec<String> = Vec::new();
    for name in names {
        fitting.push(name.clone());
        if fits_cluster(target, cluster, &fitting).is_err() {
            fitting.pop();
        }
    }
    fitting
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::fixtures::{self, embedded, simulated};
    use std::collections::BTreeSet;

    #[test]
    fn a_seed_gives_one_plan_and_every_plan_can_be_run() {
        for space in [embedded(), simulated()] {
            for seed in 0..200 {
                let first = plan(seed, &space, None).expect("usable");
                assert_eq!(first, plan(seed, &space, None).expect("usable"));
                assert_eq!(first.check(), Ok(()), "{seed}");
                assert!((8_000..=30_000).contains(&first.config.time_ms));
            }
        }
    }

    #[test]
    fn stale_reads_and_the_second_api_are_drawn_now_and_then_where_they_can_be() {
        let count = |mut space: Space, libraries: &[ClientName]| {
            space.profile.workloads = vec![WorkloadName::Append, WorkloadName::Register];
            space.profile.libraries = libraries.to_vec();
            let plans = (0..200).map(|seed| plan(seed, &space, None).expect("usable").config);
            let (stale, v2): (Vec<_>, Vec<_>) = plans
                .map(|it| (it.workload.transactions.read_staleness_ms, it.cluster.api_version))
                .unzip();
            let stale = stale.into_iter().filter(|staleness_ms| *staleness_ms > 0).count();
            (stale, v2.into_iter().filter(|version| *version == ApiVersion::V2).count())
        };
        for space in [embedded(), simulated()] {
            let (stale, v2) = count(space, &[]);
            assert!((1..40).contains(&stale) && (10..50).contains(&v2), "{stale} {v2}");
        }
        let mut unnamed = embedded();
        unnamed.profile.workloads = vec![WorkloadName::Append];
        let mut drawn = (0..50).map(|seed| plan(seed, &unnamed, None).expect("usable"));
        assert!(drawn.all(|it| it.config.workload.client == ClientName::Direct));
        let of_the_crate = count(embedded(), &[ClientName::TikvClient]);
        assert!(of_the_crate.0 == 0 && of_the_crate.1 > 0, "the crate has no stale reads");
        // A cluster that runs already has its API, and takes no transactions.
        let mut attached = fixtures::attached();
        let drawn = |space: &Space, seed| plan(seed, space, None).expect("usable").config.cluster;
        assert!((0..50).all(|seed| drawn(&attached, seed).api_version == ApiVersion::V1));
        attached.api_version = Some(ApiVersion::V2);
        assert!((0..50).all(|seed| drawn(&attached, seed).api_version == ApiVersion::V2));
    }

    #[test]
    fn combinations_of_faults_and_operations_differ_from_plan_to_plan() {
        let plans: Vec<Plan> =
            (0..100).map(|seed| plan(seed, &simulated(), None).expect("usable")).collect();
        let faults: BTreeSet<_> = plans.iter().map(|it| &it.config.nemesis.faults).collect();
        let operations: BTreeSet<String> = plans
            .iter()
            .filter_map(|it| it.config.workload.operations.as_ref())
            .map(|it| it.weights().into_iter().map(|(name, _)| name.name()).collect())
            .collect();
        assert!(faults.len() > 20, "{} combinations of faults", faults.len());
        assert!(operations.len() > 8, "{} combinations of operations", operations.len());
    }

    #[test]
    fn a_profile_with_deletes_of_ranges_has_no_cas() {
        let mut space = simulated();
        space.profile.operations = [OperationName::Get, OperationName::Put].into();
        space.profile.operations.extend([OperationName::Cas, OperationName::DeleteRange]);
        let plans: Vec<Plan> =
            (0..30).map(|seed| plan(seed, &space, None).expect("usable")).collect();
        assert!(plans.iter().all(|plan| plan.check().is_ok()));
        let drawn = plans.iter().filter_map(|it| it.config.workload.operations.as_ref());
        let names: BTreeSet<_> = drawn.flat_map(OperationWeights::weights).map(|it| it.0).collect();
        let expected = [OperationName::Get, OperationName::Put, OperationName::DeleteRange];
        assert_eq!(names, expected.into());
    }

    #[test]
    fn a_profile_is_kept_to() {
        let mut space = embedded();
        space.profile.stores = (3, 4);
        space.profile.faults = vec!["kill-one".into(), "replicas".into()];
        space.profile.operations = vec![OperationName::Get, OperationName::Cas];
        for seed in 0..50 {
            let config = plan(seed, &space, None).expect("usable").config;
            assert!(config.cluster.stores <= 4 && config.cluster.replicas == 3);
            // Two more replicas would need five stores.
            assert!(config.nemesis.faults.iter().all(|name| name == "kill-one"));
            let drawn = config.workload.operations.map_or_default(|it| it.weights());
            assert!(
                drawn
                    .iter()
                    .all(|(name, _)| { matches!(name, OperationName::Get | OperationName::Cas) })
            );
        }
    }

    #[test]
    fn an_aimed_fault_is_drawn_on_a_cluster_that_has_its_victim() {
        for name in ["kill@leader", "pause@store-5", "kill@pd-follower"] {
            let mut space = super::super::fixtures::simulated();
            space.profile.faults = vec![name.into()];
            for seed in 0..10 {
                let plan = plan(seed, &space, None).expect(name);
                assert_eq!((plan.check(), plan.faults[0].fault.name), (Ok(()), name));
            }
        }
    }
}
