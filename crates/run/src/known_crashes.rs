//! Keeps the requests that are known to crash TiKV away from an attached cluster, unless the
//! user asks for them and accepts the risk.
//!
//! The registry of known bugs has the versions, and [`TRIGGERS`] the flags that lead to each crash.
//! A rare race between ordinary faults only gets a warning, since those faults have consent.
//! One affected store is enough, and an unknown version counts as affected. A cluster that the
//! tester started gets every request.

use crate::crash_risk;
use client::pd_http::ServerBuild;
use findings::known::{self, KnownBug};
use judge::known::{DESTROY_RACE, removes_replicas};
use nemesis::Verb;
use plan::{
    Plan,
    config::{ReplicaRead, TransactionFeature, WorkloadName},
};
use script::{Options, TransactionOption};
use targets::{UnderTestError, under_test::UnderTest};
use terminal::progress::Progress;

const FOLLOWER_PANIC: &str = "follower-read-index-panic";

/// What a run must not do if its cluster has a bug.
struct Trigger {
    bug: &'static str,
    /// The plans whose requests can reach the bug.
    applies: fn(&Plan) -> bool,
    /// The options that such a plan runs without, if it has others.
    options: &'static [TransactionOption],
    /// The flag for which such a plan needs consent, if it has one.
    flag: fn(&Plan) -> Option<&'static str>,
    /// What every such plan is warned of.
    warning: Option<&'static str>,
}

const TRIGGERS: [Trigger; 5] = [
    Trigger {
        bug: DESTROY_RACE,
        applies: |plan| {
            plan.has_fault(removes_replicas)
                && plan.has_fault(|it| {
                    matches!(it.action, Verb::Split | Verb::MergeRollback { .. } | Verb::Churn)
                })
        },
        options: &[],
        flag: |_| None,
        warning: Some("moving a replica soon after a split"),
    },
    Trigger {
        bug: "shared-locks-panic",
        applies: locks_without_writing,
        options: &[TransactionOption::SharedLocks],
        flag: |_| None,
        warning: None,
    },
    Trigger {
        bug: "flushed-lock-panic",
        applies: locks_without_writing,
        options: &[TransactionOption::Pipelined],
        flag: |_| None,
        warning: None,
    },
    // It needs a rollback that writes no record: a commit timestamp that a store calculated equals
    // the lock's start timestamp, or the lock came after its own rollback. Other applications' locks
    // cannot cause it, because subscribers stay out of their regions.
    Trigger {
        bug: "feed-lock-panic",
        applies: |plan| plan.change_feed && plan.config.workload.name.is_transactional(),
        options: &[TransactionOption::AsyncCommit, TransactionOption::OnePc],
        flag: |plan| match &plan.config.workload.transactions {
            it if it.async_commit => Some("--change-feed with --async-commit"),
            it if it.one_pc => Some("--change-feed with --1pc"),
            it if it.features.contains(&TransactionFeature::LateRequests) => {
                Some("--change-feed with --txn-features late-requests")
            }
            _ => None,
        },
        warning: None,
    },
    // A follower repeats the ReadIndex request of a transactional read instead.
    Trigger {
        bug: FOLLOWER_PANIC,
        applies: |plan| !plan.config.workload.name.is_transactional(),
        options: &[],
        flag: |plan| {
            matches!(plan.config.workload.replica_read, ReplicaRead::Follower | ReplicaRead::Any)
                .then_some("--replica-read with a raw workload")
        },
        warning: None,
    },
];

/// Requires consent to a plan's [`risks`], and prints the options that are left out.
pub(crate) async fn require_safe(
    plan: &Plan,
    target: &UnderTest,
    progress: &Progress,
) -> Result<(), UnderTestError> {
    if !plan.config.target.is_ours() {
        target.read_builds().await;
    }
    let builds = target.builds();
    for risk in risks(plan, &builds) {
        crash_risk::require_consent(plan, &risk, progress)?;
    }
    let used = used_options(plan, &builds);
    for (_, why) in risky_options(plan, &builds).filter(|(it, _)| !used.contains(it)) {
        progress.line(&format!("{why}, so it is not used"));
    }
    Ok(())
}

/// Returns a sentence for each flag and used option that can crash the plan's cluster.
pub(crate) fn risks(plan: &Plan, builds: &[ServerBuild]) -> Vec<String> {
    let used = used_options(plan, builds);
    let flags = active(plan, builds).filter_map(|(it, bug)| Some(crashes((it.flag)(plan)?, bug)));
    let options = risky_options(plan, builds).filter(|(it, _)| used.contains(it));
    flags.chain(options.map(|(_, why)| why)).collect()
}

/// Returns a sentence for each crash that the plan's faults can cause, and that needs no consent.
pub(crate) fn warnings(plan: &Plan, builds: &[ServerBuild]) -> Vec<String> {
    active(plan, builds).filter_map(|(it, bug)| Some(crashes(it.warning?, bug))).collect()
}

/// Returns the plan's options without those that can crash its cluster, unless none would be left.
pub(crate) fn used_options(plan: &Plan, builds: &[ServerBuild]) -> Options {
    let safe = &plan.txn_options - &risky_options(plan, builds).map(|(it, _)| it).collect();
    if safe.is_empty() { plan.txn_options.clone() } else { safe }
}

fn risky_options(
    plan: &Plan,
    builds: &[ServerBuild],
) -> impl Iterator<Item = (TransactionOption, String)> {
    active(plan, builds).flat_map(move |(trigger, bug)| {
        let options = trigger.options.iter().filter(move |it| plan.txn_options.contains(it));
        options.map(move |it| (*it, crashes(&format!("--txn-options {}", it.name()), bug)))
    })
}

fn crashes(flag: &str, bug: &KnownBug<'_>) -> String {
    format!("{flag} can crash a store of this cluster ({}, {})", bug.name, bug.affected)
}

/// Returns true if a replica read of the workload's keys can crash a follower of this version.
pub(crate) fn forbids_replica_reads(plan: &Plan, builds: &[ServerBuild]) -> bool {
    of_versions(plan, builds).any(|(trigger, _)| trigger.bug == FOLLOWER_PANIC)
}

fn active(
    plan: &Plan,
    builds: &[ServerBuild],
) -> impl Iterator<Item = (&'static Trigger, &'static KnownBug<'static>)> {
    of_versions(plan, builds).filter(|_| !is_embedded(builds))
}

fn of_versions(
    plan: &Plan,
    builds: &[ServerBuild],
) -> impl Iterator<Item = (&'static Trigger, &'static KnownBug<'static>)> {
    let is_attached = plan.config.target.capabilities().shared;
    let versions: Vec<_> =
        builds.iter().map(|it| (it.component.to_owned(), it.version.clone())).collect();
    TRIGGERS
        .iter()
        .filter(move |it| is_attached && (it.applies)(plan))
        .filter_map(|it| Some((it, known::named(it.bug)?)))
        .filter(move |(_, bug)| bug.affected.includes_any(&versions))
}

/// Recognises the embedded cluster of any release. TiKV always reports a commit, if only as
/// "Unknown git hash".
pub(crate) fn is_embedded(builds: &[ServerBuild]) -> bool {
    let builds = builds.iter().map(|it| (it.component, &*it.version, &*it.commit));
    builds.eq([("tikv", "8.5.0", ""), ("pd", "v8.5.5", "None")])
}

/// Only this workload has plain lock steps, or locking reads in optimistic transactions.
fn locks_without_writing(plan: &Plan) -> bool {
    plan.config.workload.name == WorkloadName::Table
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;
    use TransactionOption::{AsyncCommit, Pipelined, SharedLocks};
    use plan::config::Config;
    use std::collections::BTreeSet;

    fn attached(workload: WorkloadName) -> Plan {
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.target = fixtures::attached();
        plan.config.workload.name = workload;
        plan
    }

    fn stores(versions: &str) -> Vec<ServerBuild> {
        let build =
            |it: &str| ServerBuild { component: "tikv", version: it.into(), commit: String::new() };
        versions.split_whitespace().map(build).collect()
    }

    #[test]
    fn every_known_crash_has_a_trigger() {
        // They need a debug build, or a fault or request that no attached cluster gets.
        let exempt = [
            "entry-cache-warm-up-panic",
            "pd-leveldb-manifest",
            "lookup-lock-panic",
            "scan-mvcc-panic",
            "flashback-lock-panic",
            "key-ttl-panic",
            "raw-cf-panic",
            "ttl-interval-panic",
            "titan-section-defaults",
            "profiling-sample-panic",
            "memory-engine-blocks-restart",
            "zero-blocks-restart",
            "pd-zero-interval-panic",
        ];
        let crashes = known::REGISTRY.iter().filter(|it| it.severity == findings::Severity::Crash);
        assert_eq!(
            crashes.map(|it| it.name).collect::<BTreeSet<_>>(),
            TRIGGERS.iter().map(|it| it.bug).chain(exempt).collect()
        );
    }

    #[test]
    fn an_option_is_left_out_if_any_store_may_have_its_bug() {
        let mut plan = attached(WorkloadName::Table);
        plan.txn_options = [AsyncCommit, SharedLocks, Pipelined].into();
        for (versions, left) in [
            ("7.5.7", &[AsyncCommit, SharedLocks, Pipelined][..]),
            ("8.5.5", &[AsyncCommit, SharedLocks]),
            ("7.5.7 8.5.7", &[AsyncCommit]),
            ("9.0.0-beta.1", &[AsyncCommit]),
            ("7.5.7 unknown", &[AsyncCommit]),
            ("", &[AsyncCommit]),
        ] {
            assert!(used_options(&plan, &stores(versions)).iter().eq(left), "{versions}");
            assert_eq!(risks(&plan, &stores(versions)), [""; 0]);
        }
        plan.config.target = fixtures::binaries();
        assert_eq!(used_options(&plan, &stores("8.5.7")), plan.txn_options);
    }

    #[test]
    fn splits_with_replica_moves_on_master_get_a_warning_and_need_no_further_consent() {
        let with = |names: &[&str]| {
            let mut config = Config::default();
            config.cluster.stores = 4;
            config.nemesis.faults = names.iter().map(ToString::to_string).collect();
            let mut plan = Plan::draw(config).expect("a plan");
            plan.config.target = fixtures::attached();
            plan
        };
        let (mut both, master) = (with(&["split", "move-replica"]), stores("9.0.0-beta.2"));
        assert!(warnings(&both, &master).concat().contains(DESTROY_RACE));
        assert_eq!(risks(&both, &master), [""; 0]);
        assert_eq!(warnings(&both, &stores("8.5.7")), [""; 0]);
        for one in ["split", "move-replica"] {
            assert_eq!(warnings(&with(&[one]), &master), [""; 0], "{one}");
        }
        both.config.target = fixtures::binaries();
        assert_eq!(warnings(&both, &master), [""; 0]);
    }

    #[test]
    fn the_only_option_is_used_as_a_risk() {
        let mut plan = attached(WorkloadName::Table);
        plan.txn_options = [Pipelined].into();
        assert_eq!(used_options(&plan, &stores("8.5.7")), plan.txn_options);
        assert!(risks(&plan, &stores("8.5.7")).concat().contains("flushed-lock-panic"));
    }

    #[test]
    fn tikv_is_not_taken_for_the_embedded_cluster_of_its_version() {
        let mut builds = stores("8.5.0");
        builds.push(ServerBuild {
            component: "pd",
            version: "v8.5.5".into(),
            commit: "None".into(),
        });
        assert!(is_embedded(&builds));
        builds[0].commit = "Unknown git hash".into();
        assert!(!is_embedded(&builds));
    }

    #[test]
    fn a_flag_is_a_risk_only_where_it_can_crash_a_store() {
        let (mut raw, mut feed) = (attached(WorkloadName::Register), attached(WorkloadName::Bank));
        (feed.change_feed, feed.config.workload.replica_read) = (true, ReplicaRead::Any);
        for (plan, is_raw) in [(&raw, true), (&feed, false)] {
            assert_eq!(risks(plan, &stores("8.5.7")), [""; 0]);
            assert_eq!(forbids_replica_reads(plan, &stores("8.5.7")), is_raw);
        }
        raw.config.workload.replica_read = ReplicaRead::Follower;
        feed.config.workload.transactions.one_pc = true;
        for (plan, bug, safe) in [(raw, FOLLOWER_PANIC, "6.5.11"), (feed, "feed-lock", "8.1.2")] {
            assert!(risks(&plan, &stores("8.5.7")).concat().contains(bug));
            assert_eq!(risks(&plan, &stores(safe)), [""; 0]);
        }
    }
}
