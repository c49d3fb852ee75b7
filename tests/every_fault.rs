//! Faults of network, clocks, PD, processor, memory and disks on real processes, many at the same
//! time. Each is seen to act, and all are healed after a normal end, Ctrl-C and kill -9 of the
//! tester. The programs of `binaries` are stand-ins.

use crate::{
    needs,
    place::{
        Place, STAND_IN,
        tested::{LONG_TIME, has_confirmed, has_lasted, is_tested, is_tested_once_healed},
    },
};
use nemesis::{Capability, FaultSpec, Verb};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use plan::{can_suffer, config::TargetConfig};
use serde_json::{Value, json};
use std::{fs, ops::Deref, os::unix::fs::symlink, path::PathBuf, process::Child, time::Duration};
use tempfile::TempDir;

/// The time before the first fault, milliseconds.
const LEAD_MS: u64 = 1_000;
/// The same if faults stop the cluster until the run ends. A verdict needs 60 operations, and
/// 300 are due in this time.
const LONG_LEAD_MS: u64 = 6_000;
/// The time in which the faults of a run begin, one after the other, milliseconds.
const BEGINNINGS_MS: u64 = 5_000;
/// A length that no test waits for.
const LONG_MS: u64 = 200_000;

/// Faults that take no store away from the others' choice, in an order in which each still finds
/// something to disturb.
const SOFT: &[&str] = &[
    "partition-client",
    "slow-disk",
    "delay-messages",
    "lose-messages",
    "slow-network",
    "clock-skew",
    "clock-jump",
    "cpu-pressure",
    "partition-pd",
    "partition-one-way",
    "partition-one",
    "partition-leader",
    "partition-halves",
    "partition-ring",
    "partition-bridge",
    "pause-pd",
];
/// Faults of which each takes one store of five, so that a majority is left. A disk of the tester's
/// would take the pages that the store must do without.
const HARD: &[&str] = &["memory-pressure", "freeze", "kill-pd"];

/// Returns true if other files test the healing of a fault's mechanism: `ways_out.rs` and
/// `left_behind.rs` for signals and PD's operators, `network.rs` for several PDs, `disk.rs` for
/// FUSE, and `real_tikv` for real binaries. Abandoned transactions leave nothing to heal.
fn is_tested_elsewhere(spec: &FaultSpec) -> bool {
    use Capability::{
        Binaries, DirectTransactions, FullDisks, Fuse, Kill, MaxReplicas, Operators, Pause,
    };
    let others =
        [Pause, Kill, Operators, MaxReplicas, Fuse, FullDisks, DirectTransactions, Binaries];
    spec.topology.pds > 1 || others.into_iter().any(|it| spec.fault.requires(it))
}

/// A place with programs for the target `binaries`.
struct Trial {
    place: Place,
    programs: TempDir,
}

impl Deref for Trial {
    type Target = Place;

    fn deref(&self) -> &Place {
        &self.place
    }
}

impl Trial {
    fn new() -> Self {
        let programs = tempfile::tempdir().expect("a directory");
        for name in ["tikv-server", "pd-server"] {
            symlink(STAND_IN, programs.path().join(name)).expect("a link");
        }
        Self { place: Place::new(), programs }
    }

    /// The flags of a target; `replay` wants its programs named again.
    fn programs(&self, target: &str) -> String {
        let program = |name| self.programs.path().join(name).display().to_string();
        match target {
            "binaries" => {
                let (tikv, pd) = (program("tikv-server"), program("pd-server"));
                format!(" --tikv-server {tikv} --pd-server {pd}")
            }
            _ => String::new(),
        }
    }

    /// Starts a run of these faults, each of this length. The first begins after `lead_ms`.
    fn inject(
        &self,
        target: &str,
        kinds: &[String],
        flags: &str,
        lead_ms: u64,
        length_ms: u64,
    ) -> Child {
        let programs = self.programs(target);
        let (code, drawn) = self.run(&format!(
            "plan draw --target {target}{programs} --nemesis {} --nemesis-interval 0 {LONG_TIME} \
             --pause-ms-max 900 --keys 20 --rate 50 --concurrency 6 --seed 3 {flags}",
            kinds.join(",")
        ));
        assert_eq!(code, Some(0), "{drawn}");
        let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
        let drawn = plan["faults"].as_array().expect("faults").clone();
        let fault = |(place, kind): (usize, &String)| {
            let of_kind = drawn.iter().find(|fault| fault["fault"] == *kind);
            let mut fault = of_kind.unwrap_or_else(|| panic!("no {kind}")).clone();
            fault["begin-ms"] = json!(lead_ms + place as u64 * BEGINNINGS_MS / kinds.len() as u64);
            fault["overlaps"] = json!(true);
            fault["length-ms"] = json!(length_ms);
            if kind == "slow-network" {
                // With so few clients a faster one slows nothing.
                fault["with"]["kib-per-s"] = json!(4);
            }
            fault
        };
        plan["faults"] = kinds.iter().enumerate().map(fault).collect();
        fs::write(self.path().join("plan.json"), plan.to_string()).expect("written");
        self.start(&format!("replay plan.json{programs}"))
    }

    /// Waits until so many faults have begun, and clients have worked under all of them.
    fn await_begun(&self, tester: &mut Child, faults: usize) {
        let is_event = |line: &&str| line.contains(" s  ") && !line.contains(" ops/s ");
        let begun = || self.said().lines().filter(is_event).count() >= faults;
        let mut ended = || tester.try_wait().expect("it can be waited for").is_some();
        self.await_that("the last fault", || begun() || ended());
        assert!(!ended(), "{}", self.said());
        self.await_history_time(Duration::from_secs(4));
    }

    /// Asserts that each fault was seen in force. A disturbance reports its effect only when it is
    /// healed.
    fn assert_confirmed(&self, kinds: &[String]) {
        for kind in kinds {
            assert!(!self.confirmed(kind).is_empty(), "{kind} was not confirmed: {}", self.said());
        }
    }

    /// The processes, mounts and control groups of this place.
    fn left(&self) -> Vec<String> {
        let needle = self.path().to_string_lossy().into_owned();
        let servers = self.servers().into_iter();
        let mounts = fs::read_to_string("/proc/mounts").expect("read");
        let mounts = mounts.lines().filter(|line| line.contains(&needle)).map(str::to_owned);
        let groups = self.groups().into_iter().filter(|group| group.exists());
        servers.chain(mounts).chain(groups.map(|group| group.display().to_string())).collect()
    }

    /// The control groups that this place's records have named so far.
    fn groups(&self) -> Vec<PathBuf> {
        let named = fs::read_to_string(self.path().join("groups.json")).unwrap_or_default();
        serde_json::from_str(&named).unwrap_or_default()
    }

    /// Remembers the control groups that the record of a running tester names.
    fn note_groups(&self) {
        let records = fs::read_dir(self.path().join("state/jepsen-tikv")).expect("records");
        let records = records.flatten().map(|it| it.path().join("record.json"));
        let groups = records.filter_map(|file| {
            let record: Value = serde_json::from_slice(&fs::read(file).ok()?).ok()?;
            record["groups"].as_array().cloned()
        });
        let groups: Vec<Value> = groups.flatten().collect();
        fs::write(self.path().join("groups.json"), json!(groups).to_string()).expect("written");
    }

    fn heals(&self, what: &str) {
        let (code, said) = self.run("heal");
        assert_eq!(code, Some(0), "{what}: {said}");
        assert_eq!(self.run("heal"), (Some(0), "nothing to heal\n".into()), "{what}");
        assert_eq!(self.left(), Vec::<String>::new(), "{what}");
    }
}

/// Returns the names of these faults. Fails if this machine lacks what one of them needs.
fn required(kinds: &[&str]) -> Vec<String> {
    let may_be_missing = ["slow-disk", "freeze", "memory-pressure"];
    for kind in kinds.iter().filter(|kind| may_be_missing.contains(kind)) {
        needs::support_for(&format!("--nemesis {kind}"));
    }
    kinds.iter().map(|kind| (*kind).to_owned()).collect()
}

/// The groups of faults that are in force at the same time, with the flags of their runs. A store
/// feels that it has no memory only if values need some.
const TOGETHER: [(&[&str], &str); 2] = [
    (SOFT, "--stores 4 --workload register"),
    (HARD, "--stores 5 --replicas 5 --value-bytes 20000"),
];

#[test]
fn each_kind_of_fault_has_its_place_in_a_table() {
    let here = FaultSpec::searchable().filter(|spec| !is_tested_elsewhere(spec));
    let mut here: Vec<&str> = here.map(|spec| spec.name).collect();
    let mut listed = [SOFT, HARD].concat();
    here.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, here);
}

#[test]
#[ignore = "needs root, FUSE, cgroups and nftables"]
fn the_cases_for_real_binaries_cover_every_workload_read_mode_and_lie() {
    crate::real_tikv::assert_options_are_covered();
}

#[test]
#[ignore = "long: simulates each fault"]
fn each_fault_that_a_simulation_offers_is_confirmed_in_one() {
    let is_offered = |kind: &FaultSpec| can_suffer(&TargetConfig::Simulated, kind.name).is_ok();
    let is_confirmed = |kind: &FaultSpec| {
        let (place, name) = (Place::new(), kind.name);
        let transacts = kind.fault.requires(Capability::DirectTransactions);
        let workload = if transacts { "bank" } else { "register" };
        let pds = if kind.topology.pds > 1 || name.contains("@pd") { 3 } else { 1 };
        let (code, said) = place.run(&format!(
            "simulate --nemesis {name} --workload {workload} --pd-count {pds} --stores 5 --rate 40 \
             --time 20 --seed 1"
        ));
        assert_eq!(code, Some(0), "{name}: {said}");
        let verdict = place.verdict_json();
        let faults = verdict["faults"].as_array().expect("faults");
        faults.iter().any(|fault| fault["name"] == name && fault["confirmed"] == true)
    };
    let actions = Verb::WORDS.iter().map(|(action, _, sizes)| match sizes.first() {
        // A simulated store has only one pool.
        Some(&"apply") => format!("{action}@follower=store-writer"),
        // A follower sends too little for the example.
        Some(size) => format!("{action}@follower={}", size.replace("64KiB", "1KiB")),
        None => format!("{action}@follower"),
    });
    let victims = [
        "kill@leader",
        "kill@pd",
        "pause@pd-follower",
        "delay@pd-leader",
        "freeze@stores",
        "partition@leader/follower",
    ];
    let aimed =
        actions.chain(victims.map(String::from)).map(|it| FaultSpec::named(&it).expect(&it));
    let offered = FaultSpec::all().iter().copied().chain(aimed).filter(is_offered);
    let unconfirmed: Vec<_> = offered.filter(|it| !is_confirmed(it)).map(|it| it.name).collect();
    assert_eq!(unconfirmed, [""; 0]);
}

#[test]
#[ignore = "needs root"]
fn faults_that_lack_control_groups_are_refused_before_a_run_has_a_folder() {
    needs::root();
    for kind in ["freeze", "memory-pressure"] {
        let place = Place::new();
        let test = format!("test --nemesis {kind}");
        let (code, said) = place.run_with_mount("-t tmpfs none /sys/fs/cgroup", &test);
        assert!(said.contains(&format!("{kind} cannot be used here: ")), "{said}");
        assert_eq!(code, Some(64), "{said}");
        assert!(!place.0.path().join("runs").exists(), "{said}");
    }
}

#[test]
#[ignore = "long: a full run on real processes"]
fn locks_of_clients_that_stopped_in_a_commit_are_in_nobodys_way_for_long() {
    let place = Trial::new();
    let flags = "--workload bank --client direct --rate 50 --concurrency 6 --seed 4";
    let (code, said) = place
        .run_until(&format!("test --nemesis abandon-transaction {flags}"), |it| {
            is_tested(it) && has_lasted(it, 12)
        });
    assert_eq!(code, Some(0), "{said}");
    place.assert_confirmed(&["abandon-transaction".to_owned()]);
}

#[test]
#[ignore = "needs root, FUSE and cgroups"]
fn ctrl_c_heals_all_that_is_in_force() {
    for (kinds, flags) in TOGETHER {
        let place = Trial::new();
        let kinds = required(kinds);
        let mut tester = place.inject("embedded", &kinds, flags, LONG_LEAD_MS, LONG_MS);
        place.await_begun(&mut tester, kinds.len());
        place.note_groups();
        let (code, said) = place.interrupt_when(tester, is_tested_once_healed);
        assert_eq!(code, Some(0), "{said}");
        place.assert_confirmed(&kinds);
        assert_eq!(place.left(), Vec::<String>::new(), "{}", place.said());
    }
}

#[test]
#[ignore = "needs root, FUSE and cgroups"]
fn heal_finds_nothing_or_removes_it_after_kill_9_of_the_tester() {
    for (kinds, flags) in TOGETHER {
        let place = Trial::new();
        let kinds = required(kinds);
        let mut tester = place.inject("binaries", &kinds, flags, LEAD_MS, LONG_MS);
        place.await_begun(&mut tester, kinds.len());
        place.note_groups();
        kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGKILL).expect("it runs");
        tester.wait().expect("it can be waited for");
        place.heals(&place.said());
    }
}

#[test]
#[ignore = "needs root, FUSE and cgroups"]
fn real_programs_suffer_every_fault_and_recover() {
    let place = Trial::new();
    for (kinds, flags) in TOGETHER {
        let kinds = required(kinds);
        let tester = place.inject("binaries", &kinds, flags, LEAD_MS, 6_000);
        let (code, said) = place.interrupt_when(tester, |it| {
            // By then every fault is healed, and the clients have worked for four more seconds.
            let last_ns = it.nemesis.faults.iter().map(|fault| fault.seen.begin_ns).max();
            is_tested(it)
                && kinds.iter().all(|kind| has_confirmed(it, kind, ""))
                && last_ns.is_some_and(|ns| has_lasted(it, Duration::from_nanos(ns).as_secs() + 10))
        });
        assert_eq!(code, Some(0), "{said}");
        place.assert_confirmed(&kinds);
        assert_eq!(place.left(), Vec::<String>::new(), "{}", place.said());
    }
}
