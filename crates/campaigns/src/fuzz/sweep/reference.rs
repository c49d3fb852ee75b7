//! Generates `docs/probes.md` from the declarations of the probes, and tests that it is current.

use super::{
    clients::{SEARCH_SECONDS, SEARCHES, UNDER_FAULTS},
    probes::{COVERED_BY_ROUNDS, FIRST_PASS, Probe, RETIRED},
};

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/probes.md");

const INTRODUCTION: &str = "\
# Probes

A *probe* is a short test that aims at one mechanism of TiKV. A [nightly run](nightly.md) begins with \
those that its build has not had, and `fuzz --target binaries --probe NAME` runs one: once, or with new seeds until the limit of `--for`.
The times exclude starting the cluster and checking. A time limit under four hours cuts those that \
generate their own requests or faults, down to a quarter or to 20 s.
";

const ONLY_IF_NAMED: &str =
    "On TiKV, the following run only if you name them, because rounds or other probes cover them.";

const OF_CLIENTS: &str = "\
## Tests of clients

Only a nightly run has these. Your [client program](nightly-reference.md#test-a-client) gets each that it \
supports, every time. On TiKV, the two searches also run with tikv-client, as the probes \
`tikv-client-transactions` and `tikv-client-raw`.
";

/// What each probe tests.
const SUBJECTS: &[(&str, &str)] = &[
    ("interleavings", "[Chosen orders](interleavings.md) of transactions' requests, with errors"),
    ("few-rows", "Pessimistic transactions with every protocol option"),
    ("read-paths", "The [read paths](read-paths.md) of TiDB and BR, in interleavings"),
    ("five-replicas", "Changes of the replica count, and two stores down at once"),
    ("hot-rows", "Lock waits and deadlocks under [contention](workloads.md#contention)"),
    ("raw-sequences", "[Sequences of raw calls](raw-sequences.md) against a model"),
    ("batched-async-reads", "Batched point reads alongside async commits"),
    ("interleaved-feed", "The [change feed](change-feed.md), in interleavings"),
    ("interleaved-leaders", "Interleavings with leader transfers"),
    ("raft-faults", "Atomic raw writes under [Raft faults](raft-faults.md)"),
    ("bursts-on-rows", "Lock waiters that are never woken"),
    ("hot-key", "Fair locking on one key"),
    ("raft-transactions", "Transactions and the change feed under Raft faults"),
    ("pd-leaders", "Timestamps while PD's leader changes"),
    ("disk-errors", "Hung, slow, failing and full disks"),
    ("clocks", "Clock jumps, clock skew and CPU pressure"),
    ("raw-contention", "Raw operations on four keys"),
    ("slow-apply", "Raw operations while Raft entries are applied late"),
    ("raw-regions", "Scans and batches during splits and merges"),
    ("two-phase-commit", "Stalled clients, and late or repeated requests"),
    ("async-commit", "Reads that race with in-memory locks"),
    ("overtaken-commits", "Reads that overtake a prewrite"),
    ("late-async-commit", "Late or repeated requests of async commit"),
    ("async-recovery", "Resolving the locks of stalled async commits"),
    ("batched-reads", "Point reads that TiKV merges into batches"),
    ("read-paths-leaders", "Read paths with leader transfers"),
    ("read-paths-faults", "Read paths under load and faults"),
    (
        "log-backup",
        "[Checkpoints](read-paths.md#log-backup) after failed uploads, pauses and restarts",
    ),
    ("hung-backup", "Checkpoints after uploads that hang"),
    ("deleted-keys", "Deleted keys on every replica, under slow GC and snapshots"),
    ("pd-restarts", "Requests to a member of PD that is starting"),
    ("vm-pauses", "Leases after the pause of a virtual machine"),
    ("ttl", "Expiry of raw values"),
    ("ttl-cas", "CAS of expired values"),
    ("raft-api-v2", "API V2 and its change feed under Raft faults"),
    ("raw-leases", "Reads from a deposed leader"),
    ("slow-transfers", "Reads during slow leader transfers"),
    ("raw-snapshots", "Deletes that a follower gets by snapshot"),
    ("slow-merges", "Reads from a region during a slow merge"),
    ("txn-follower-reads", "Follower reads alongside async commits"),
    ("txn-snapshots", "Abandoned transactions and Raft snapshots"),
    ("txn-leaders", "Transactions during transfers, splits and merges"),
    ("txn-new-leaders", "Old prewrites that reach a new leader"),
    ("new-read-indexes", "Follower reads just after an election"),
    ("stalls", "[Liveness](liveness.md) under long faults, with 200 idle regions"),
    ("range-deletes", "Raw range deletes, read from followers"),
    ("gc", "Both kinds of garbage collection"),
    ("power-failures", "Durability when unsynced data is lost"),
    ("late-responses", "Responses of a deposed leader"),
    ("queued-writes", "Writes queued behind splits and merges"),
    ("cut-off-changes", "A leader partitioned during a transfer, split or merge"),
    ("overlapping-pauses", "Leases under overlapping pauses"),
    ("raw-restarts", "Durability when stores are killed"),
    ("lagging-merges", "Merges with a lagging replica"),
    ("raw-crash-points", "Crashes at failpoints in Raft, snapshots and splits"),
    ("raw-follower-reads", "Raw reads from followers"),
    ("causal-timestamps", "The order of API V2 writes across leaders"),
    ("stale-reads", "Stale reads from lagging replicas"),
    ("inserts", "Inserts during splits"),
    ("txn-network", "Async commit under network faults"),
    ("txn-failpoints", "Transactions with random failpoints"),
    ("txn-membership", "Transactions while replicas move"),
    ("maintenance", "Rolling restarts and upgrades, and replacing stores"),
    ("raft-power-failures", "Raft faults with power failures"),
    ("raft-hibernation", "Raft faults with hibernating regions"),
    ("self-repair", "Replacing the replicas of a lost store"),
    ("default-timing", "Failover with TiKV's default timeouts"),
    ("ttl-in-api-v1", "Expiry across compactions and restarts"),
    ("pd-failover", "Electing a new PD leader"),
    ("raw-gc", "Garbage collection of API V2's raw keys"),
    ("rare-disk-faults", "Faults of PD's disk, and flipped bits"),
    ("control-groups", "Frozen stores and memory pressure"),
    ("admin", "[Changes of settings and placement](admin.md) across restarts"),
];

fn probes() -> impl Iterator<Item = &'static Probe> {
    FIRST_PASS.iter().flat_map(|batch| batch.probes)
}

fn runs_on_tikv_by_default(probe: &Probe) -> bool {
    let is_retired = RETIRED.iter().any(|(name, _)| *name == probe.name);
    !is_retired && !COVERED_BY_ROUNDS.contains(&probe.name)
}

fn table(mut probes: Vec<&Probe>) -> String {
    probes.sort_by_key(|probe| probe.name);
    let mut lines = vec!["| Probe | Tests | Seconds |".to_owned(), "|---|---|---|".to_owned()];
    for Probe { name, seconds, .. } in probes {
        let Some((_, subject)) = SUBJECTS.iter().find(|(listed, _)| listed == name) else {
            panic!("add {name} to SUBJECTS");
        };
        lines.push(format!("| `{name}` | {subject} | {seconds} |"));
    }
    lines.join("\n")
}

fn client_table() -> String {
    let mut lines = vec!["| Test | Runs | Seconds |".to_owned(), "|---|---|---|".to_owned()];
    let mut add = |suffix: &str, runs: String, (least, most): (u64, u64)| {
        lines.push(format!("| `client-{suffix}` | {runs} | {least} to {most} |"));
    };
    for test in UNDER_FAULTS {
        let workload = plan::config::value_name(&test.load.workload);
        let runs = format!("`{workload}`, with pauses and kills of leaders for {} s", test.fault_s);
        add(test.suffix, runs, test.seconds());
    }
    for (probe, suffix) in SEARCHES {
        add(suffix, format!("The probe `{probe}`, through the library"), SEARCH_SECONDS);
    }
    lines.join("\n")
}

fn page() -> String {
    let (default, named): (Vec<_>, Vec<_>) =
        probes().partition(|probe| runs_on_tikv_by_default(probe));
    format!(
        "{INTRODUCTION}\n{}\n\n{ONLY_IF_NAMED}\n\n{}\n\n{OF_CLIENTS}\n{}\n",
        table(default),
        table(named),
        client_table()
    )
}

#[test]
fn the_manual_lists_the_current_probes() {
    assert_eq!(SUBJECTS.len(), probes().count(), "each probe has one entry in SUBJECTS");
    if std::env::var_os("BLESS_GOLDENS").is_some() {
        std::fs::write(PAGE, page()).expect("written");
    }
    assert!(
        std::fs::read_to_string(PAGE).is_ok_and(|stored| stored == page()),
        "generate it: BLESS_GOLDENS=1 cargo test -p campaigns current_probes"
    );
}
