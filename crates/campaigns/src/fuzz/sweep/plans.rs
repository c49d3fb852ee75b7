//! Turns the probes into plans: first the fixed pass, then rounds without end. A target
//! without rounds gets random combinations of the probes instead.
//!
//! In: a seed and the user's target. Out: [`Step`]s in a fixed order, and the plan of each. Pure.

use super::{
    loads::Load,
    probes::{ABOUT_DELAYS, ADMIN, Batch, FIRST_PASS, Probe, Setup, has_rounds, is_default, probe},
    rounds::{self, Keys},
};
use crate::{
    CampaignError,
    fuzz::{Space, UPGRADE},
};
use cluster_settings::profile::Profile;
use nemesis::{Deck, Failpoint, Family, FaultSpec, Scheduled, Verb, Who};
use plan::{
    Plan, PlanError, Request, can_suffer,
    config::{
        ApiVersion, AtomicMode, ClientName, ClusterShape, Config, NemesisConfig, NetworkMode,
        OperationName, OperationWeights, ReplicaRead, TransactionConfig, Transport, WorkloadConfig,
        WorkloadName,
    },
    fits_clients, fits_cluster,
    options::Given,
    stress::{DrawnGroup, GROUPS, Group},
    workload::read_paths::{self, ReadPath},
};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use targets::{preflight::survey::surveyed, servers::tikv_version};
use transactions::{Support, TransactionOption};

/// Each rotation risks `data-key-race`. That is recognised in a snapshot, but looks like any other
/// corruption in a file of RocksDB or the Raft log.
pub const RARE_KEY_ROTATION: &str = "security.encryption.data-key-rotation-period=5m";
/// The number of random probes on one cluster, and the length of each.
const PROBES_PER_BATCH: usize = 4;
/// With this weight, generated searches get about two thirds of the time after the first pass.
const GENERATED_WEIGHT: usize = 20;
const RANDOM_SECONDS: u64 = 30;
/// Clients get this long between two faults. The nemesis waits longer if they do not succeed.
const INTERVAL_MS: u64 = 700;
/// A cluster needs no time to recover from a leader transfer.
const TRANSFER_INTERVAL_MS: u64 = 100;
/// The lengths of faults lie around the election timeout of the profile `fast`.
const PAUSE_MS: (u64, u64) = (1_200, 3_200);

const IDLE_REGIONS: u32 = 200;
/// What follows the user's prefix in the keys of all rounds.
const ROUND_KEYS: &str = "kept/";

/// The options that a load chooses itself, or that only interleavings may have.
const OWN_CHOICES: [TransactionOption; 4] = {
    use TransactionOption::{AsyncCommit, ClientGo, FollowerReads, OnePc};
    [AsyncCommit, OnePc, FollowerReads, ClientGo]
};

/// One probe in its place in the sweep.
#[derive(Debug, Clone)]
pub struct Step {
    /// The number of its cluster. Shards divide the clusters, so that each starts its own.
    pub cluster: u64,
    /// Its number among the search's rounds, from 1, if its cluster is a long-lived one.
    pub round: Option<u64>,
    pub seed: u64,
    pub probe: Probe,
    setup: Setup,
    /// The only API that the user wants tested.
    api_version: Option<ApiVersion>,
    /// The seed of the cluster's stress settings; `None` for the setup's own.
    stress_seed: Option<u64>,
}

/// Returns the steps of a sweep, without end.
pub fn steps(seed: u64, space: &Space) -> impl Iterator<Item = Step> {
    (0..).flat_map(move |cluster: u64| {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        random.set_stream(cluster);
        let fixed = FIRST_PASS.get(cluster as usize);
        if fixed.is_none() && has_rounds(space) {
            return long_lived(cluster, space, &mut random);
        }
        // A cluster with more probes has more workloads to combine.
        let weight = |it: &Batch| match &it.probes[0] {
            first if first.name == ADMIN => 0,
            first if first.load.is_generated() => GENERATED_WEIGHT,
            _ => it.probes.len(),
        };
        let weighted = || FIRST_PASS.choose_weighted(&mut random, weight).ok();
        let like = fixed.or_else(weighted).unwrap_or(&FIRST_PASS[0]);
        let is_stressed = like.probes[0].load.kind.tolerates_stress
            && (fixed.is_none() || space.target.stress().is_some_and(|it| it.groups.is_none()));
        let stress_seed = is_stressed.then(|| u64::from(random.random::<u32>()));
        let is_whole = fixed.is_some() || like.probes[0].load.is_generated();
        let count = if is_whole { like.probes.len() } else { PROBES_PER_BATCH };
        let step = |at: usize| {
            let probe = match fixed {
                Some(fixed) => fixed.probes[at].clone(),
                None => drawn(like.setup, like.probes, space, &mut random),
            };
            let seed = u64::from(random.random::<u32>());
            let setup = Setup { fault_ms: fixed.and(like.setup.fault_ms), ..like.setup };
            Step {
                cluster,
                round: None,
                seed,
                probe,
                setup,
                api_version: space.api_version,
                stress_seed,
            }
        };
        (0..count).map(step).collect::<Vec<_>>()
    })
}

/// Draws the rounds of one cluster.
fn long_lived(cluster: u64, space: &Space, random: &mut ChaCha8Rng) -> Vec<Step> {
    let (earlier, api_version) = (cluster - FIRST_PASS.len() as u64, space.api_version);
    let keys = Keys::of_cluster(earlier, api_version);
    let (setup, stress_seed) = (keys.setup(), Some(random.random::<u32>().into()));
    let step = |number| {
        let load = keys.load(number, random);
        let probe = rounds::probe(number, load, &fitting_faults(setup, &load, space), random);
        let (round, seed) =
            (Some(earlier * rounds::PER_CLUSTER + number), random.random::<u32>().into());
        Step { cluster, round, seed, probe, setup, api_version, stress_seed }
    };
    (1..=rounds::PER_CLUSTER).map(step).collect()
}

fn fitting_faults(setup: Setup, load: &Load, space: &Space) -> Vec<&'static FaultSpec> {
    let (shape, workload) = (shape(setup, load, space), workload(load, space));
    let fits = |kind: &&FaultSpec| {
        fits_cluster(&space.target, &shape, &[kind.name]).is_ok()
            && fits_clients(kind.name, &workload, &space.target)
    };
    FaultSpec::searchable().filter(fits).collect()
}

/// Returns the steps of these probes, or the default ones if none is named.
pub fn chosen_steps(seed: u64, space: &Space, names: &[String]) -> impl Iterator<Item = Step> {
    let is_endless =
        names.is_empty() || has_rounds(space) && names.iter().any(|it| it == rounds::NAME);
    steps(seed, space)
        .take_while(move |step| is_endless || step.cluster < FIRST_PASS.len() as u64)
        .filter(move |step| match names {
            [] => is_default(step.probe.name, space),
            _ => names.iter().any(|name| name == step.probe.name),
        })
}

/// Draws a probe: one of these workloads, with up to three faults or with all of them overlapping.
fn drawn(setup: Setup, like: &[Probe], space: &Space, random: &mut ChaCha8Rng) -> Probe {
    let like = &like[random.random_range(0..like.len())];
    if like.load.is_generated() {
        return Probe { name: "random", ..like.clone() };
    }
    let kinds = fitting_faults(setup, &like.load, space);
    let mut names: Vec<&str> = (0..random.random_range(1..=3))
        .filter_map(|_| kinds.choose_weighted(random, |it| it.search.weight.max(1)).ok())
        .map(|kind| kind.name)
        .collect();
    names.sort_unstable();
    names.dedup();
    let (mut faults, isolates) = match random.random_range(0..8) {
        0 | 1 => ("mix".to_owned(), false),
        2 if setup.stores > 1 => ("transfer-leader,split,merge".to_owned(), true),
        _ => (names.join(","), false),
    };
    // Without a change of regions or leaders there would be no former route.
    if like.load.replica_read == ReplicaRead::Former && !faults.contains("split") && faults != "mix"
    {
        faults += ",split";
    }
    // A run with GC removes nothing unless it lasts long enough.
    let seconds = if like.load.gc { like.seconds } else { RANDOM_SECONDS };
    // After a fault a supposed follower may be the leader, whose delayed reads would fall behind.
    let is_on_followers = like.load.replica_read == ReplicaRead::Follower;
    let load = if is_on_followers { Load { delays: &[], ..like.load } } else { like.load };
    let stalls = random.random_bool(0.5);
    Probe { faults: faults.into(), isolates, stalls, ..probe("random", seconds, load, "") }
}

impl Step {
    /// Returns a step that is no part of the first pass, and has a cluster of its own.
    pub(super) fn alone(probe: Probe, setup: Setup, seed: u64, space: &Space) -> Self {
        let api_version = space.api_version;
        Self { cluster: 0, round: None, seed, probe, setup, api_version, stress_seed: None }
    }

    /// Returns the plan, or the reason why the machine or the build cannot run it.
    pub(crate) fn possible_plan(
        &self,
        space: &Space,
    ) -> Result<Result<Plan, String>, CampaignError> {
        let config = self.config(space)?;
        let possible = surveyed(config.clone()).map_err(|error| error.to_string());
        let plan = possible.and_then(|_| self.plan(config).map_err(|error| error.to_string()));
        Ok(plan.and_then(|plan| self.lost_subject(&plan).map_or(Ok(plan), |why| Err(why.into()))))
    }

    /// Returns why the plan would pass without testing what its probe is for.
    fn lost_subject(&self, plan: &Plan) -> Option<&'static str> {
        let Probe { name, load, .. } = &self.probe;
        let is_fixed = self.cluster < FIRST_PASS.len() as u64;
        let is_real = plan.config.target.capabilities().controls_tikv();
        if !load.read_paths.is_empty()
            && plan.config.workload.read_paths.is_empty()
            && (is_fixed || load.is_generated())
        {
            Some("the target has none of the read paths of TiDB and BR")
        } else if !is_real && ABOUT_DELAYS.contains(name) {
            Some("only real TiKV has threads that can be delayed")
        } else if !is_real && is_fixed && load.options.contains(&TransactionOption::ShortWaits) {
            Some("only real TiKV lets requests wait for locks")
        } else if !is_real && self.setup.stress.contains(&"hibernation") {
            Some("only real TiKV has regions that hibernate")
        } else {
            None
        }
    }

    pub fn config(&self, space: &Space) -> Result<Config, CampaignError> {
        let Probe { load, faults, seconds, .. } = &self.probe;
        let mut faults: Vec<&str> = faults.split(',').filter(|name| !name.is_empty()).collect();
        // Among other faults, the program that the user has named might never start.
        let is_fixed = self.cluster < FIRST_PASS.len() as u64;
        if is_fixed && space.target.upgrade_to().is_some() && faults.contains(&UPGRADE) {
            faults = vec![UPGRADE];
        }
        // Stalls then delay the changes that the fault `failpoint` would have made.
        if self.probe.only_delays() && space.target.capabilities().build_lacks_failpoints() {
            faults =
                if load.regions > 1 { vec!["merge", "split"] } else { vec!["transfer-leader"] };
        }
        // If the target has none of them, the plan is refused with the reason.
        if faults.iter().any(|name| can_suffer(&space.target, name).is_ok()) {
            faults.retain(|name| can_suffer(&space.target, name).is_ok());
        }
        let interval_ms =
            if faults == ["transfer-leader"] { TRANSFER_INTERVAL_MS } else { INTERVAL_MS };
        let (pause_ms_min, pause_ms_max) = match (self.setup.invites_stalls, self.setup.profile) {
            (false, _) => self.setup.fault_ms.map_or(PAUSE_MS, |ms| (ms, ms)),
            (true, Profile::Fast) => (2_000, 30_000),
            (true, Profile::Tikv) => (20_000, 100_000),
        };
        let mut config = Config {
            name: "fuzz".into(),
            seed: self.seed,
            target: space.target.clone(),
            cluster: shape(self.setup, load, space),
            workload: workload(load, space),
            nemesis: NemesisConfig {
                faults: faults.into_iter().map(str::to_owned).collect(),
                interval_ms,
                pause_ms_min,
                pause_ms_max,
                polls_pd: self.probe.polls_pd,
                ..NemesisConfig::default()
            },
            time_ms: seconds * 1_000,
            ..Config::default()
        };
        if config.nemesis.faults.iter().any(|name| is_of_log_backup(name)) {
            config.workload.read_paths.insert(ReadPath::LogBackup);
        }
        // TiKV encodes keys in groups of eight bytes, so their length decides where a group ends.
        let padding = "_".repeat((self.seed % 8) as usize);
        let own = match self.round {
            Some(number) => format!("{ROUND_KEYS}{padding}{number:04}/"),
            None => padding,
        };
        config.workload.prefix += &own;
        let malformed = |why: String| CampaignError::Unexpected(format!("a probe is wrong: {why}"));
        if let Some(all) = config.target.settings_mut() {
            // They come first, so that the user's settings win.
            let settings = self.setup.settings.iter().map(|it| it.parse());
            let settings: Result<Vec<_>, _> = settings.collect();
            all.splice(0..0, settings.map_err(|why| malformed(format!("{why}")))?);
        }
        if config.target.capabilities().failpoints
            && let Some(failpoints) = config.target.failpoints_mut()
        {
            for delay in load.delays {
                let delay: plan::config::OwnFailpoint = delay.parse().map_err(malformed)?;
                if failpoints.iter().all(|own| own.name != delay.name) {
                    failpoints.push(delay);
                }
            }
        }
        if config.target.stress().is_none() {
            return Ok(config);
        }
        let mut groups = self.stress_groups(&config)?;
        replace_setting(&mut groups, RARE_KEY_ROTATION);
        if let Some(stress) = config.target.stress_mut() {
            stress.groups = Some(groups);
        }
        Ok(config)
    }

    /// Returns the stress settings, which all steps on a cluster share.
    fn stress_groups(&self, config: &Config) -> Result<Vec<DrawnGroup>, PlanError> {
        let mut config = config.clone();
        // Some groups depend on the amount of data, which differs among them.
        (config.workload.keys, config.workload.value_bytes) = (100, 100);
        if self.round.is_some() {
            (config.workload.name, config.workload.transactions.gc) = (WorkloadName::Table, true);
        }
        let own =
            GROUPS.iter().filter(|it| self.setup.stress.contains(&it.name) && it.suits(&config));
        let own = own.map(Group::with_last_variant).collect::<Result<Vec<_>, _>>()?;
        let Some(seed) = self.stress_seed else { return Ok(own) };
        config.seed = seed;
        config.nemesis.faults.clear();
        if let Some(stress) = config.target.stress_mut() {
            stress.groups = None;
        }
        let mut drawn = Plan::draw(config)?.config.target.stress_groups().to_vec();
        if self.round.is_some() {
            let not_drawn = [self.setup.stress, &rounds::UNFIT_STRESS].concat();
            drawn.retain(|it| !not_drawn.contains(&it.name.as_str()));
            drawn.extend(own);
            replace_setting(&mut drawn, rounds::PATIENT_PEERS);
        }
        Ok(drawn)
    }

    /// Returns the step's options. Its configuration leaves no value to a default.
    fn request(&self, config: &Config) -> Request {
        let (load, mut given) = (&self.probe.load, Given::default());
        given.set("replicas", config.cluster.replicas);
        given.set("api-version", self.api_version);
        given.set("boundary-values", load.kind.runs_workload());
        let is_real = config.target.capabilities().controls_tikv();
        // Without a change feed, a probe without a workload would only repeat another.
        let wants_feed = load.change_feed && (is_real || !load.kind.runs_workload());
        // Raw keys have a change feed only under API v2, which the user may have ruled out.
        let has_feed =
            load.workload.is_transactional() || config.cluster.api_version == ApiVersion::V2;
        given.set("change-feed", wants_feed && has_feed);
        if self.setup.invites_stalls {
            given.set("keep-operators", true);
            let loses_store = config.nemesis.faults.iter().any(|it| it == Deck::LOSE_STORE);
            given.set("idle-regions", if loses_store { 0 } else { IDLE_REGIONS });
        }
        // The probes' writes would bring the followers' commit index up to date.
        if self.setup.settings.contains(&super::probes::RARE_RESOLVED_TS) {
            given.set("liveness", false);
        }
        let options = TransactionOption::ALL.iter().filter(|it| is_real || it.is_embedded());
        let options = options.filter(|it| {
            load.options.contains(it) || load.features && !it.is_load() && !OWN_CHOICES.contains(it)
        });
        let options = options.filter(|it| {
            !(config.target.capabilities().shared && **it == TransactionOption::OpenBounds)
        });
        given.set("txn-options", options.collect::<Vec<_>>());
        Request { given, kind: (load.kind.requested)(), is_literal: true, ..Request::default() }
    }

    /// Returns the plan of the step's configuration.
    pub fn plan(&self, config: Config) -> Result<Plan, CampaignError> {
        config.check()?;
        let request = self.request(&config);
        let mut plan = request.plan(request.given.applied_to(config)?)?;
        if let Some(tikv_server) = plan.config.target.tikv_server()
            && !self.probe.load.read_paths.is_empty()
        {
            // An older build would reject the settings of a path that it lacks.
            let version = tikv_version(tikv_server).map(|it| format!("{}.{}.{}", it.0, it.1, it.2));
            let stores = Support::of(version.as_deref().map(|it| ("tikv", it)));
            let is_there = |path: &ReadPath| {
                self.probe.load.read_paths.contains(path)
                    && read_paths::lacking(*path, &stores).is_none()
            };
            plan.config.workload.read_paths = plan.all_read_paths().filter(is_there).collect();
            // That engine would have to be switched on for all rounds.
            plan.config
                .workload
                .read_paths
                .retain(|it| self.round.is_none() || *it != ReadPath::MemoryEngine);
            // Elsewhere a round still runs with ordinary reads.
            if plan.check_read_paths().is_err() {
                plan.config.workload.read_paths.clear();
            }
        }
        let mut points = self.probe.points.iter().cycle();
        for Scheduled { fault, .. } in &mut plan.faults {
            if let Verb::Failpoint { point, delay_ms } = &mut fault.action
                && let Some(chosen) = points.next()
            {
                let (name, ms) = chosen.split_once('=').unwrap_or((chosen, ""));
                *point = Failpoint::try_from(name.to_owned()).map_err(CampaignError::Unexpected)?;
                (fault.victim, *delay_ms) = (Who::One, ms.parse().ok());
            }
        }
        if self.probe.isolates {
            isolate_leaders(&mut plan);
        }
        if self.round.is_some() {
            let own = &plan.config.workload.prefix;
            let users = own.rsplit_once(ROUND_KEYS).map_or("", |it| it.0);
            plan.make_round(format!("{users}{ROUND_KEYS}"));
            if self.round.is_some_and(|number| number.is_multiple_of(2)) {
                plan.administer_round();
            }
            super::overlaps::arrange(&mut plan);
        }
        if self.round.is_some() || self.probe.stalls {
            super::background::disturb(&mut plan);
        }
        super::stalls::add(&mut plan, &self.probe);
        Ok(plan)
    }
}

fn is_of_log_backup(fault: &str) -> bool {
    FaultSpec::named(fault).is_some_and(|spec| spec.family == Family::LogBackup)
}

/// Gives this setting to the groups that have another value for its key.
fn replace_setting(groups: &mut [DrawnGroup], setting: &str) {
    for group in groups {
        let replaced = group.settings.extract_if(.., |drawn| setting.starts_with(drawn.key()));
        if replaced.count() > 0 {
            group.settings.extend(setting.parse().ok());
        }
    }
}

/// Follows each fault with a partition of a leader, so that the leader misses the end of a transfer,
/// split or merge that it has begun. The moment is drawn, because it depends on the machine.
fn isolate_leaders(plan: &mut Plan) {
    let mut random = ChaCha8Rng::seed_from_u64(plan.config.seed);
    let spec = FaultSpec::of(Verb::Partition(None), Who::Leader).expect("a named fault");
    let with_partition = |it: Scheduled| {
        let after_ms_max = if it.fault.action == Verb::TransferLeader { 40 } else { 300 };
        let begin_ms = it.begin_ms + random.random_range(2..=after_ms_max);
        let mut cut = Scheduled::new(begin_ms, spec.fault.lasting(PAUSE_MS.0), random.random());
        cut.overlaps = true;
        [it, cut]
    };
    plan.faults = plan.faults.iter().copied().flat_map(with_partition).collect();
    plan.name_its_faults();
}

fn shape(setup: Setup, load: &Load, space: &Space) -> ClusterShape {
    let api_version = space.api_version.unwrap_or(setup.api_version);
    let needs_ttl = setup.ttl || setup.api_version == ApiVersion::V2;
    ClusterShape {
        stores: setup.stores,
        replicas: setup.stores.min(3),
        pds: setup.pds,
        regions: load.regions,
        api_version,
        enable_ttl: needs_ttl && api_version == ApiVersion::V1,
        // Whatever the faults are, so that probes can share a cluster.
        network: if load.kind.runs_workload() { NetworkMode::Proxy } else { NetworkMode::Auto },
        disk_faults: setup.disks,
        profile: setup.profile,
        defects: space.defects.clone(),
        read: space.read.unwrap_or_default(),
        ..ClusterShape::default()
    }
}

fn workload(load: &Load, space: &Space) -> WorkloadConfig {
    let mut transactions = TransactionConfig {
        mode: load.mode,
        async_commit: load.async_commit,
        one_pc: load.async_commit && load.one_phase,
        read_staleness_ms: load.read_staleness_ms,
        gc: load.gc,
        ..TransactionConfig::default()
    };
    transactions.length_max = load.length_max.unwrap_or(transactions.length_max);
    if load.features {
        transactions.features = transactions.possible_features(&space.target);
    }
    let is_weighted = !load.operations.is_empty();
    let lacks_cas = is_weighted && load.operations.iter().all(|it| it.0 != OperationName::Cas);
    WorkloadConfig {
        name: load.workload,
        operations: is_weighted.then(|| OperationWeights::new(load.operations.to_vec())),
        keys: load.keys,
        value_bytes: load.value_bytes,
        client: ClientName::Direct,
        atomic: if lacks_cas { AtomicMode::Off } else { load.workload.atomic() },
        replica_read: load.replica_read,
        transport: if load.batch { Transport::Batch } else { Transport::Unary },
        transactions,
        prefix: space.prefix.clone(),
        concurrency: load.busy_clients + load.idle_clients,
        idle_clients: load.idle_clients,
        op_timeout_ms: load.op_timeout_ms,
        rate: load.rate,
        ..WorkloadConfig::default()
    }
}
