//! Each plan of `docs/plans` shows its bug, on the builds on which the registry expects it.
//! It passes on those that have upstream's fix, so a build of master must be a recent one.

use super::execution::{kept_on_failure, programs};
use crate::{embedded_cluster::stock_clients::go_worker, place::Place};
use findings::{Severity, known};
use std::{collections::BTreeSet, fs};

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/plans");
/// The plans that `failpoints` and `cases` replay.
const ELSEWHERE: [&str; 4] =
    ["feed-lock-panic", "flashback-stays-closed", "lease-after-vm-pause", "lease-drift"];
/// One run misses these races too often for a test to expect them.
const RARE: [&str; 6] = [
    "checkpoint-after-pause",
    "gc-races-with-snapshot",
    "pd-health-panic",
    "pd-query-region-panic",
    "pool-resize-deadlock",
    "waiter-on-free-key",
];
/// A PD without these bugs lacks the scheduler or the setting, so their plans test nothing there.
const UNSUPPORTED: [&str; 2] = ["pd-resets-split-bucket", "pd-stale-controller-config"];
/// These plans show only the form of their bugs in which a store rejects the scan.
const REJECTED: [&str; 2] = ["open-reverse-scan", "tikv-client-scans"];

/// Defines `HERE`, and a test for each plan.
macro_rules! plans {
    ($($name:ident)*) => {
        const HERE: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            #[ignore = "needs real binaries in TIKV_SERVER and PD_SERVER: see docs/real-tikv.md"]
            fn $name() {
                replay(&stringify!($name).replace('_', "-"), |_| ());
            }
        )*
    };
}

plans! {
    api_switch_hides_keys
    api_switch_skips_keys
    cached_weak_read
    checkpoint_after_failed_upload
    client_go_commit_abort
    client_go_one_pc_timestamp
    client_go_pipelined_commit
    client_go_pipelined_rollback
    client_go_raw_batch_get
    client_go_raw_scan
    client_go_repeats_writes
    client_go_secondary_check
    client_go_split_prewrite
    client_go_stale_commit
    client_go_stale_prewrite
    deleted_key_ttl
    early_log_checkpoint
    feed_overlapped_rollback
    flashback_lock_panic
    flashback_tears_commit
    flushed_lock_over_write
    flushed_lock_panic
    foreign_rollback
    gc_during_read
    ingest_tears_batch
    key_ttl_panic
    leader_read_behind_follower
    log_backup_reuses_checkpoint
    lookup_lock_panic
    memory_engine_blocks_restart
    memory_lock_after_gc
    memory_lock_after_range_delete
    online_duration_truncated
    open_range_delete
    open_reverse_scan
    overlapped_rollback
    pd_drops_evictions
    pd_drops_unmatched_rule
    pd_forgets_store_limit
    pd_negative_hot_history
    pd_power_failure
    pd_raw_resource_group
    pd_resets_split_bucket
    pd_resource_page_panic
    pd_stale_controller_config
    pd_stale_default_rule
    pd_zero_interval_panic
    prewrite_after_commit
    prewrite_after_rollback
    profiling_sample_panic
    range_delete_drops_files
    range_delete_old_versions
    range_delete_stops_safe_ts
    raw_cf_panic
    reflushed_value
    repeated_shared_lock
    restored_gc_fence
    reverse_check_ts
    scan_mvcc_panic
    shared_lock_on_primary
    shared_locks_panic
    tikv_client_async_locks
    tikv_client_checked_key
    tikv_client_early_rollback
    tikv_client_failed_commit
    tikv_client_failed_prewrite
    tikv_client_gc_loses_commit
    tikv_client_gc_tears_commit
    tikv_client_memory_lock
    tikv_client_missing_primary
    tikv_client_one_pc_timestamp
    tikv_client_repeats_writes
    tikv_client_scan_error
    tikv_client_scans
    tikv_client_skips_writes
    tikv_client_unseen_insert
    tikv_client_unseen_write
    tikv_client_unsent_batch
    titan_section_defaults
    ttl_interval_panic
    unchecked_async_commit
    value_after_rollback
    write_after_import
    zero_blocks_restart
}

fn bug_of(plan: &str) -> &'static known::KnownBug<'static> {
    let name = if plan == "pd-power-failure" { "pd-leveldb-manifest" } else { plan };
    known::named(name).unwrap_or_else(|| panic!("{name} is not in the registry"))
}

/// Nothing holds the race of an import inside the store, so its sequence runs several times, as it
/// does under `--fixed`.
fn text_of(plan: &str) -> String {
    let text = fs::read_to_string(format!("{DIRECTORY}/{plan}.json")).expect(plan);
    if plan != "ingest-tears-batch" {
        return text;
    }
    let mut plan: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let sequences = &mut plan["kind"]["raw-sequences"]["sequences"];
    *sequences = vec![sequences[0].clone(); 5].into();
    plan.to_string()
}

/// Replays a plan, calls `meanwhile` once the tester runs, and asserts the result.
pub fn replay(plan: &str, meanwhile: impl FnOnce(&Place)) {
    kept_on_failure(|place| {
        fs::write(place.0.path().join("plan.json"), text_of(plan)).expect(plan);
        let mut command = place.command(&format!("replay plan.json {}", programs()));
        if plan.starts_with("client-go") {
            command.args(["--client-command", go_worker()]);
        }
        // It can switch on the heap profiler, and with that no store has `profiling-sample-panic`.
        let mut tester = place.spawn(command.env_remove("MALLOC_CONF"));
        meanwhile(place);
        let code = tester.wait().expect("it exits").code();
        println!("{}", place.said());

        let (bug, verdict) = (bug_of(plan), place.judgement());
        let is_affected = bug.affected.presence(&verdict.circumstances().builds).is_expected();
        let findings = &verdict.findings;
        let mut names = findings.iter().flat_map(|it| [&it.known, &it.cause]).flatten();
        assert_eq!(names.any(|it| it == bug.name), is_affected, "registered for {}", bug.affected);
        assert_eq!(findings.iter().find(|it| it.is_new_failure()), None);
        let expected = match bug.severity {
            _ if REJECTED.contains(&plan) => 3,
            Severity::WrongData if is_affected => 1,
            Severity::Crash | Severity::Stall if is_affected => 3,
            _ if UNSUPPORTED.contains(&plan) => 2,
            _ => 0,
        };
        assert_eq!(code, Some(expected));
    });
}

#[test]
fn every_published_plan_is_readable_and_has_a_test() {
    let mut published = BTreeSet::new();
    for entry in fs::read_dir(DIRECTORY).expect("a directory") {
        let path = entry.expect("an entry").path();
        plan::Plan::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        published.insert(path.file_stem().expect("a name").display().to_string());
    }
    let here = HERE.iter().map(|it| it.replace('_', "-")).inspect(|it| _ = bug_of(it));
    let others = ELSEWHERE.into_iter().chain(RARE).map(String::from);
    assert_eq!(published, here.chain(others).collect());
}
