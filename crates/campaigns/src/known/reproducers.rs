//! The run that shows each registered bug. The plans of `docs/plans` are compiled in, so that a
//! search can test a fix without a checkout.

use findings::known;

/// A run that shows a bug on a build that has it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reproducer {
    /// The text of a `plan.json`.
    Plan(&'static str),
    /// A probe of the sweep. It depends on timing, so one run may miss the bug.
    Probe(&'static str),
    /// The flags of a `test`, without those of the target.
    Flags(&'static str),
}

macro_rules! plans {
    ($($name:literal,)*) => {
        &[$(($name, include_str!(concat!("../../../../docs/plans/", $name, ".json")))),*]
    };
}

const PLANS: &[(&str, &str)] = plans![
    "api-switch-hides-keys",
    "api-switch-skips-keys",
    "cached-weak-read",
    "checkpoint-after-failed-upload",
    "checkpoint-after-pause",
    "client-go-commit-abort",
    "client-go-one-pc-timestamp",
    "client-go-pipelined-commit",
    "client-go-pipelined-rollback",
    "client-go-raw-batch-get",
    "client-go-raw-scan",
    "client-go-repeats-writes",
    "client-go-secondary-check",
    "client-go-split-prewrite",
    "client-go-stale-commit",
    "client-go-stale-prewrite",
    "deleted-key-ttl",
    "early-log-checkpoint",
    "feed-lock-panic",
    "feed-overlapped-rollback",
    "flashback-lock-panic",
    "flashback-stays-closed",
    "flashback-tears-commit",
    "flushed-lock-over-write",
    "flushed-lock-panic",
    "foreign-rollback",
    "gc-during-read",
    "gc-races-with-snapshot",
    "ingest-tears-batch",
    "key-ttl-panic",
    "leader-read-behind-follower",
    "lease-after-vm-pause",
    "log-backup-reuses-checkpoint",
    "lookup-lock-panic",
    "memory-engine-blocks-restart",
    "memory-lock-after-gc",
    "memory-lock-after-range-delete",
    "online-duration-truncated",
    "open-range-delete",
    "open-reverse-scan",
    "overlapped-rollback",
    "pd-drops-evictions",
    "pd-drops-unmatched-rule",
    "pd-forgets-store-limit",
    "pd-health-panic",
    "pd-negative-hot-history",
    "pd-power-failure",
    "pd-query-region-panic",
    "pd-raw-resource-group",
    "pd-resets-split-bucket",
    "pd-resource-page-panic",
    "pd-stale-controller-config",
    "pd-stale-default-rule",
    "pd-zero-interval-panic",
    "pool-resize-deadlock",
    "prewrite-after-commit",
    "prewrite-after-rollback",
    "profiling-sample-panic",
    "range-delete-drops-files",
    "range-delete-old-versions",
    "range-delete-stops-safe-ts",
    "raw-cf-panic",
    "reflushed-value",
    "repeated-shared-lock",
    "restored-gc-fence",
    "reverse-check-ts",
    "scan-mvcc-panic",
    "shared-lock-on-primary",
    "shared-locks-panic",
    "tikv-client-async-locks",
    "tikv-client-checked-key",
    "tikv-client-early-rollback",
    "tikv-client-failed-commit",
    "tikv-client-failed-prewrite",
    "tikv-client-gc-loses-commit",
    "tikv-client-gc-tears-commit",
    "tikv-client-memory-lock",
    "tikv-client-missing-primary",
    "tikv-client-one-pc-timestamp",
    "tikv-client-repeats-writes",
    "tikv-client-scan-error",
    "tikv-client-scans",
    "tikv-client-skips-writes",
    "tikv-client-unseen-insert",
    "tikv-client-unseen-write",
    "tikv-client-unsent-batch",
    "titan-section-defaults",
    "ttl-interval-panic",
    "unchecked-async-commit",
    "value-after-rollback",
    "waiter-on-free-key",
    "write-after-import",
    "zero-blocks-restart",
];

/// The bugs whose plans can pass on a build that has them: races, and `tikv-client-scans`, whose plan
/// shows only one of its forms.
const CAN_ESCAPE: &[&str] = &[
    "checkpoint-after-failed-upload",
    "checkpoint-after-pause",
    "flashback-stays-closed",
    "gc-races-with-snapshot",
    "ingest-tears-batch",
    "lease-after-vm-pause",
    "pd-health-panic",
    "pd-query-region-panic",
    "pd-resource-page-panic",
    "pool-resize-deadlock",
    "tikv-client-scans",
    "waiter-on-free-key",
];

/// Keys rotate while PD moves replicas.
const KEY_RACE: &str = "--nemesis churn --stores 4 --workload txn-register --keys 30 --rate 20 \
    --time 60 --set security.encryption.data-encryption-method=aes128-ctr \
    --set security.encryption.data-key-rotation-period=10ms";
/// Splits and merges end a region's subscriptions, while statements are retried on a few keys.
const STALE_OLD_VALUE: &str = "--nemesis split,merge --nemesis-interval 500ms --stores 1 \
    --replicas 1 --regions 3 --workload txn-register --keys 6 --concurrency 10 \
    --txn-mode pessimistic --txn-options statement-retries,short-waits --change-feed --time 120";

impl Reproducer {
    /// Returns the text of a bug's plan, if that fails on every build that has the bug.
    pub(crate) fn decisive_plan(bug: &str) -> Option<&'static str> {
        match Self::of(bug)? {
            Self::Plan(text) if !CAN_ESCAPE.contains(&bug) => Some(text),
            _ => None,
        }
    }

    /// Returns true if a stored plan shows the registered bug of this name.
    pub(crate) fn is_plan(bug: &str) -> bool {
        matches!(Self::of(bug), Some(Self::Plan(_)))
    }

    /// Returns the reproducer of a registered bug. Every bug that can excuse a finding has one, except
    /// `failed-snapshot-keeps-peer`: it needs a round in which a snapshot fails.
    pub fn of(bug: &str) -> Option<Self> {
        let plan = |file| PLANS.iter().find(|it| it.0 == file).map(|it| Self::Plan(it.1));
        let bug = known::named(bug)?;
        match bug.name {
            "merged-gets" => Some(Self::Probe("batched-async-reads")),
            "follower-read-index-panic" => Some(Self::Probe("raw-follower-reads")),
            "entry-cache-warm-up-panic" => Some(Self::Probe("raft-faults")),
            "lock-waiter-deadlock" => Some(Self::Probe("hot-key")),
            "busy-store-after-merge" => Some(Self::Probe("raft-api-v2")),
            "pd-heartbeat-reverts-store" => Some(Self::Probe("admin")),
            "destroy-races-with-split" | "start-during-pd-election" => Some(Self::Probe("rounds")),
            "data-key-race" => Some(Self::Flags(KEY_RACE)),
            "feed-stale-old-value" => Some(Self::Flags(STALE_OLD_VALUE)),
            "pd-leveldb-manifest" => plan("pd-power-failure"),
            name => plan(name).or(bug.shown_by.map(Self::Flags)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_bug_that_can_excuse_a_finding_has_a_reproducer() {
        for known::KnownBug { name, matcher, .. } in known::REGISTRY {
            let has_text = matcher.crash.or(matcher.stall).is_some();
            let can_excuse = matcher.traced || has_text || !matcher.kinds.is_empty();
            let can_be_shown = can_excuse && *name != "failed-snapshot-keeps-peer";
            assert_eq!(Reproducer::of(name).is_some(), can_be_shown, "{name}");
            if let Some(Reproducer::Probe(probe)) = Reproducer::of(name) {
                assert!(crate::fuzz::probe_names().any(|it| it == probe), "{name}");
            }
        }
        assert_eq!(Reproducer::of("pd-power-failure"), None);
    }

    /// Otherwise a run in which a fault had no effect would pass, and show that the bug is gone.
    #[test]
    fn a_bugs_plan_passes_only_if_each_of_its_faults_took_effect() {
        let mut faults = 0;
        for (name, text) in PLANS {
            let plan = plan::Plan::parse(text.as_bytes()).expect(name);
            for fault in plan.faults.iter().map(|scheduled| scheduled.fault.name) {
                let goals = plan.goals();
                let is_required = goals.iter().any(|goal| goal.name == fault && goal.required);
                assert!(is_required, "{name}: {fault}");
                faults += 1;
            }
        }
        assert!(faults > 0);
    }
}
