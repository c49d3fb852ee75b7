//! A seeded property: whatever calls and servers do, faults stay within the consent, the run ends in
//! time, and each change is undone or recorded. A healthy cluster is never refused a fault.
//!
//! The nemesis, the gate, the healing on hosts and the undo record are the real ones. `GATE_SEEDS`
//! sets the number of seeds, or a range such as `1320..1321`.

mod cluster;
mod world;

use super::UnderTest;
use crate::{
    kinds::{hosts::Hosts, machines::Machines, running::RunningCluster},
    remote::host_shell::simulated,
    undo::state::{OwnRecord, TesterRecord},
};
use cluster::Simulated;
use nemesis::{
    Deck, Limits, NemesisReport,
    NetworkPlace::{self, Member, Store},
    Observer, Options, Pace, ProcessState, Scheduled, Server,
    gate::Gate,
};
use parking_lot::Mutex;
use plan::config::TargetConfig;
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};
use world::{Host, World};

const SEEDS: u64 = 200;
/// A seed in which the scheduled return to three replicas fails.
const FAILED_RESTORE: u64 = 1320;
const SERVERS: [NetworkPlace; 8] =
    [Member(1), Member(2), Member(3), Store(1), Store(2), Store(3), Store(4), Store(5)];
const FAULTS: &str = "pause-one pause-two kill-one kill-all kill-zone kill-leader-last pause-overlap \
    kill-pd kill-pd-leader pause-pd-leader partition-leader partition-pd lose-messages hung-disk \
    transfer-leader transfer-pd-leader move-replica split replicas";
const TIME: Duration = Duration::from_mins(2);
/// The time for ending a run in which calls hang. The simulation calls hosts one after another.
const ENDS_WITHIN: Duration = Duration::from_mins(45);
const CALM_ENDS_WITHIN: Duration = Duration::from_mins(1);

struct NoClients;

impl Observer for NoClients {
    fn record(&self, _: histories::What) -> u64 {
        0
    }

    fn acknowledged_writes(&self) -> u64 {
        0
    }

    fn waiting_writes(&self, _: Duration) -> u64 {
        1
    }
}

fn schedule(random: &mut StdRng) -> Vec<Scheduled> {
    let all: Vec<_> = FAULTS.split(' ').collect();
    let names: BTreeSet<_> = (0..4).filter_map(|_| all.choose(random)).collect();
    let (mut deck, mut pace) =
        (Deck::parse(&Vec::from_iter(names)).expect("names"), Pace::default());
    (deck.overlap, pace.seed, pace.replicas) = (random.random(), random.random(), 3);
    (pace.interval_ms, pace.pause_ms_min, pace.pause_ms_max) = (4_000, 1_000, 8_000);
    pace.duration_ms = TIME.as_millis() as u64;
    deck.deal(&pace)
}

fn world(mut random: StdRng, schedule: &[Scheduled], servers: &[Server]) -> World {
    let domain = |index: usize| if schedule[index].fault.victim.is_domain() { 2 } else { 1 };
    let mut limits = Limits::of_faults(schedule, (5, 3), &domain).with_members(schedule, servers);
    let is_calm = random.random_bool(0.25);
    let mut mishap = |chance| {
        (!is_calm && random.random_bool(chance))
            .then(|| Instant::now() + TIME.mul_f64(random.random()))
    };
    let mut hosts = SERVERS.map(Host::new);
    for host in &mut hosts {
        (host.dies_at, host.can_restart) = (mishap(0.05), mishap(0.15).is_none());
    }
    if mishap(0.2).is_some() {
        (hosts[7].state, limits.stores_down_before) = (ProcessState::Gone, 1);
    }
    // Half of the managers that stop have done so before the run, so that its first kill is wrong.
    let manager_stops_at = mishap(0.15).and_then(|at| at.into_std().checked_sub(TIME / 2));
    World {
        manager_stops_at: manager_stops_at.map(Instant::from_std),
        failure_rate: [0.0, 0.01, 0.05, 0.2][random.random_range(0..if is_calm { 3 } else { 4 })],
        hosts: hosts.map(|it| (it.place.to_string(), it)).into(),
        random,
        limits,
        is_calm,
        has_just_failed: false,
        healing_failed_at: None,
        max_replicas: 3,
        owed: Duration::ZERO,
        injections: 0,
        violations: BTreeSet::new(),
    }
}

/// The hosts that the undo record on disk names.
fn recorded_hosts(record: &OwnRecord) -> Vec<String> {
    let text = std::fs::read(record.journal().with_file_name("record.json")).expect("a record");
    let record: TesterRecord = serde_json::from_slice(&text).expect("a valid record");
    record.hosts.into_iter().map(|it| it.login.host).collect()
}

/// Injects faults and ends as a run does. Also returns the advice, if the gate has closed.
async fn run(cluster: &Arc<Simulated>, schedule: &[Scheduled]) -> (NemesisReport, Vec<String>) {
    let (gate, (stopper, stop)) = (Gate::of(&**cluster), watch::channel(false));
    let options = Options { limits: Some(cluster.world.lock().limits), ..Options::default() };
    let faults = nemesis::run_with(schedule, options, cluster.clone(), Arc::new(NoClients), stop);
    let (report, _) = futures::future::join(faults, async {
        sleep(TIME).await;
        stopper.send(true)
    })
    .await;
    gate.conclude().await;
    let advice = gate.advice().await;
    cluster.timed(cluster.real.terminate()).await;
    (report, advice)
}

fn check_end(world: &mut World, report: &NemesisReport, advice: &[String], recorded: &[String]) {
    for (name, host) in std::mem::take(&mut world.hosts) {
        world
            .require(host.faults.is_empty() || recorded.contains(&name), "a fault left unrecorded");
        world.require(
            !host.is_ours || advice.concat().contains(&name),
            "a server left down silently",
        );
    }
    let is_reported = report.unhealed.concat().contains("max-replicas");
    world.require(world.max_replicas == 3 || is_reported, "max-replicas left changed silently");
    world.require(world.healing_failed_at.is_none() || !advice.is_empty(), "no advice");
    let mut errors = report.records.iter().filter_map(|it| it.error.as_ref());
    let is_refused = !advice.is_empty()
        || world.injections == 0
        || errors.any(|it| it.contains("announced") || it.contains("regions)"));
    world.require(!world.is_calm || !is_refused, "a healthy cluster refused");
}

async fn violations(seed: u64, has_gate: bool) -> BTreeSet<&'static str> {
    let (mut random, hosts) = (StdRng::seed_from_u64(seed), Hosts::simulated(&SERVERS));
    let schedule = schedule(&mut random);
    let world = Arc::new(Mutex::new(world(random, &schedule, &hosts.victims().expect("servers"))));
    // The record is synced several times, which is slow on a disk.
    let folder =
        tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).expect("a folder");
    let record = OwnRecord::in_folder(folder.path());
    let (own, transport) = (Arc::clone(&record), Arc::clone(&world));
    let join = Box::new(move || {
        simulated::use_on_this_thread(transport);
        RunningCluster::Listed(hosts).join(own, &crate::redaction::tests::own_keys())
    });
    let real =
        UnderTest::around(&TargetConfig::Embedded, Arc::clone(&record), Default::default(), join);
    let cluster = Arc::new(Simulated { real: real.await.expect("joined"), world, has_gate });
    assert_eq!(recorded_hosts(&record).len(), SERVERS.len());
    let grace = if cluster.world.lock().is_calm { CALM_ENDS_WITHIN } else { ENDS_WITHIN };
    let ended = timeout(TIME + grace, run(&cluster, &schedule)).await;
    let mut world = cluster.world.lock();
    match ended {
        Ok((report, advice)) => check_end(&mut world, &report, &advice, &recorded_hosts(&record)),
        Err(_) => world.require(false, "no end within the deadline"),
    }
    world.violations.clone()
}

/// Returns each kind of violation with the seeds that show it.
fn search(seeds: impl Iterator<Item = u64>, has_gate: bool) -> BTreeMap<&'static str, Vec<u64>> {
    let mut found: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for seed in seeds {
        // One thread makes all blocking calls, in order.
        let mut builder = tokio::runtime::Builder::new_current_thread();
        builder.max_blocking_threads(1).thread_keep_alive(Duration::from_hours(1));
        let runtime = builder.enable_time().start_paused(true).build().expect("a runtime");
        for violation in runtime.block_on(violations(seed, has_gate)) {
            found.entry(violation).or_default().push(seed);
        }
    }
    found
}

#[test]
#[expect(clippy::disallowed_methods, reason = "it only chooses the seeds")]
fn faults_stay_within_the_consent_whatever_fails() {
    let seeds = std::env::var("GATE_SEEDS").unwrap_or_else(|_| SEEDS.to_string());
    let (first, end) = seeds.split_once("..").unwrap_or(("0", &seeds));
    let [first, end] = [first, end].map(|it| it.parse::<u64>().expect("a number"));
    assert_eq!(search((first..end).chain([FAILED_RESTORE]), true), BTreeMap::new());
}

#[test]
fn without_the_gate_they_do_not() {
    let found = search(0..SEEDS, false);
    for (violation, seeds) in &found {
        text::note(format_args!("without the gate, {} of {SEEDS} seeds: {violation}", seeds.len()));
    }
    for violation in [
        "too many PD members down",
        "a fault during an outage",
        "a fault after a failed healing",
        "a kill without return",
    ] {
        assert!(found.contains_key(violation), "{violation}: {found:?}");
    }
}
