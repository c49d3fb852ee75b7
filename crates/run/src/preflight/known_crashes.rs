//! Keeps the requests that are known to crash TiKV away from an attached cluster, unless the user
//! accepts the crash by name.
//!
//! The registry of known bugs has the versions, and [`TRIGGERS`] what leads to each crash. What the
//! tester chose is left out, and what the user named is a risk that needs consent.
//! One affected store is enough, and a build of unknown age counts as affected. A cluster that
//! the tester started gets every request.

use super::risk::Risk;
use client::pd_http::ServerBuild;
use evidence::known_bugs::{DESTROY_RACE, removes_replicas};
use findings::known::{self, Build, KnownBug};
use nemesis::{Fault, Verb};
use plan::{
    Plan,
    config::{ReplicaRead, TransactionFeature, WorkloadName},
};
use transactions::{Options, TransactionOption};

const FOLLOWER_PANIC: &str = "follower-read-index-panic";

/// What a run must not do if its cluster has a bug.
struct Trigger {
    bug: &'static str,
    /// The plans whose requests can reach the bug.
    applies: fn(&Plan) -> bool,
    /// The options that such a plan runs without.
    options: &'static [TransactionOption],
    /// The flag that leads to the crash, if the plan has it.
    flag: fn(&Plan) -> Option<&'static str>,
    /// Takes that flag's effect from a plan, unless the user has named it.
    leave_out: fn(&mut Plan),
}

const TRIGGERS: [Trigger; 5] = [
    Trigger {
        bug: DESTROY_RACE,
        applies: |plan| plan.has_fault(removes_replicas) && plan.has_fault(splits),
        options: &[],
        flag: |_| Some("--nemesis with both splits and replica moves"),
        leave_out: leave_out_splits_or_moves,
    },
    Trigger {
        bug: "shared-locks-panic",
        applies: locks_without_writing,
        options: &[TransactionOption::SharedLocks],
        flag: |_| None,
        leave_out: |_| {},
    },
    Trigger {
        bug: "flushed-lock-panic",
        applies: locks_without_writing,
        options: &[TransactionOption::Pipelined],
        flag: |_| None,
        leave_out: |_| {},
    },
    // It needs a rollback that writes no record: a commit timestamp that a store calculated equals
    // the lock's start timestamp, or the lock came after its own rollback. Other applications' locks
    // cannot cause it, because subscribers stay out of their regions.
    Trigger {
        bug: "feed-lock-panic",
        applies: |plan| {
            plan.config.workload.change_feed && plan.config.workload.name.is_transactional()
        },
        options: &[TransactionOption::AsyncCommit, TransactionOption::OnePc],
        flag: |plan| match &plan.config.workload.transactions {
            it if it.async_commit => Some("--change-feed with --async-commit"),
            it if it.one_pc => Some("--change-feed with --1pc"),
            it if it.features.contains(&TransactionFeature::LateRequests) => {
                Some("--change-feed with --txn-features late-requests")
            }
            _ => None,
        },
        leave_out: |plan| plan.config.workload.change_feed &= plan.strict,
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
        leave_out: |plan| {
            if !plan.strict {
                plan.config.workload.replica_read = ReplicaRead::Leader;
            }
        },
    },
];

/// Returns a line for each of the plan's options that is not used, because it can crash a store.
pub(crate) fn left_out_options(plan: &Plan, builds: &[ServerBuild]) -> Vec<String> {
    let used = used_options(plan, builds);
    let unused = risky_options(plan, builds).filter(|(option, _)| !used.contains(option));
    unused.map(|(_, risk)| risk.left_out_line()).collect()
}

/// Returns the names of the bugs whose crashes the tester can cause on an attached cluster.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    TRIGGERS.iter().map(|trigger| trigger.bug)
}

/// Returns true if the plan could crash some version of its cluster.
pub(crate) fn may_apply(plan: &Plan) -> bool {
    // An unknown version has every bug.
    risky_flags(plan, &[]).next().is_some() || risky_options(plan, &[]).next().is_some()
}

/// Takes from a plan the risks that the user has neither named nor accepted. Returns a line for each.
pub(crate) fn leave_out(plan: &mut Plan, builds: &[ServerBuild]) -> Vec<String> {
    let mut lines = Vec::new();
    for (trigger, risk) in risky_flags(plan, builds).collect::<Vec<_>>() {
        if risk.is_accepted(&plan.config.target) {
            continue;
        }
        (trigger.leave_out)(plan);
        if !(trigger.applies)(plan) || (trigger.flag)(plan).is_none() {
            lines.push(risk.left_out_line());
        }
    }
    lines
}

/// Returns the risks of a plan whose flags all count as named, as those of a replay or a monitor do.
pub(crate) fn risks(plan: &Plan, builds: &[ServerBuild]) -> Vec<Risk> {
    let used = used_options(plan, builds);
    let mut plan = plan.clone();
    plan.strict = true;
    leave_out(&mut plan, builds);
    let options = risky_options(&plan, builds).filter(|(option, _)| used.contains(option));
    let flags = risky_flags(&plan, builds).map(|(_, risk)| risk);
    flags.chain(options.map(|(_, risk)| risk)).collect()
}

/// Returns the plan's options without those that can crash its cluster, unless the user has named
/// them or accepted the crash.
pub(crate) fn used_options(plan: &Plan, builds: &[ServerBuild]) -> Options {
    let is_all =
        plan.all_txn_options().all(|option| plan.config.workload.txn_options.contains(&option));
    let mut used = plan.config.workload.txn_options.clone();
    if plan.strict && !is_all {
        return used;
    }
    for (option, risk) in risky_options(plan, builds) {
        if !risk.is_accepted(&plan.config.target) {
            used.remove(&option);
        }
    }
    used
}

fn risky_flags(
    plan: &Plan,
    builds: &[ServerBuild],
) -> impl Iterator<Item = (&'static Trigger, Risk)> {
    active(plan, builds)
        .filter_map(move |(trigger, bug)| Some((trigger, risk((trigger.flag)(plan)?, bug))))
}

fn risky_options(
    plan: &Plan,
    builds: &[ServerBuild],
) -> impl Iterator<Item = (TransactionOption, Risk)> {
    active(plan, builds).flat_map(move |(trigger, bug)| {
        let options =
            trigger.options.iter().filter(move |it| plan.config.workload.txn_options.contains(it));
        options.map(move |it| (*it, risk(&format!("--txn-options {}", it.name()), bug)))
    })
}

fn risk(flag: &str, bug: &KnownBug<'static>) -> Risk {
    let sentence =
        format!("{flag} can crash a store of this cluster ({}, {})", bug.name, bug.affected);
    Risk { name: bug.name, sentence }
}

fn splits(fault: &Fault) -> bool {
    matches!(fault.action, Verb::Split | Verb::MergeRollback { .. } | Verb::Churn)
}

/// Removes the faults of one side of the race, unless the user has named one of each.
fn leave_out_splits_or_moves(plan: &mut Plan) {
    let requested = plan.requested_faults();
    let sides: [fn(&Fault) -> bool; 2] = [splits, removes_replicas];
    let is_named = |side: fn(&Fault) -> bool| {
        plan.strict && requested.iter().any(|(spec, is_named)| *is_named && side(&spec.fault))
    };
    if let Some(side) = sides.into_iter().find(|side| !is_named(*side)) {
        *plan = plan.without_faults(side);
    }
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
    let builds: Vec<Build> =
        builds.iter().map(|own| Build::new(own.component, &own.version, &own.commit)).collect();
    TRIGGERS
        .iter()
        .filter(move |it| is_attached && (it.applies)(plan))
        .filter_map(|it| Some((it, known::named(it.bug)?)))
        .filter(move |(_, bug)| bug.affected.presence(&builds).is_possible())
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
    use crate::preflight::fixtures;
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
            "pd-negative-hot-history",
            "pd-raw-resource-group",
            "pd-health-panic",
            "pd-query-region-panic",
            "pd-resource-page-panic",
            "start-during-pd-election",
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
        plan.config.workload.txn_options = [AsyncCommit, SharedLocks, Pipelined].into();
        for (versions, left) in [
            ("7.5.7", &[AsyncCommit, SharedLocks, Pipelined][..]),
            ("8.5.5", &[AsyncCommit, SharedLocks]),
            ("7.5.7 8.5.7", &[AsyncCommit]),
            ("9.0.0-beta.1", &[AsyncCommit]),
            ("7.5.7 unknown", &[AsyncCommit]),
            ("", &[AsyncCommit]),
        ] {
            assert!(used_options(&plan, &stores(versions)).iter().eq(left), "{versions}");
            assert_eq!(risks(&plan, &stores(versions)), []);
        }
        plan.config.target = fixtures::binaries();
        assert_eq!(used_options(&plan, &stores("8.5.7")), plan.config.workload.txn_options);
    }

    fn risk_names(plan: &Plan, versions: &str) -> Vec<&'static str> {
        risks(plan, &stores(versions)).iter().map(|risk| risk.name).collect()
    }

    #[test]
    fn splits_with_replica_moves_on_master_are_left_out_unless_both_are_named_or_accepted() {
        let with = |names: &[&str]| {
            let mut config = Config { time_ms: 600_000, ..Config::default() };
            config.cluster.stores = 5;
            config.nemesis.faults = names.iter().map(ToString::to_string).collect();
            config.target = fixtures::attached();
            let mut plan = Plan::draw(config).expect("a plan");
            plan.strict = true;
            plan
        };
        let master = "9.0.0-beta.2";
        let both = with(&["split", "move-replica"]);
        assert_eq!(risk_names(&both, master), [DESTROY_RACE]);
        assert!(risk_names(&both, "8.5.7").is_empty());
        assert!(risk_names(&with(&["split"]), master).is_empty());

        let mut mix = with(&["mix"]);
        let mut accepted = mix.clone();
        accepted.config.target.accept_crashes(vec![DESTROY_RACE.into()]);
        assert!(leave_out(&mut accepted, &stores(master)).is_empty() && accepted.has_fault(splits));
        assert_eq!(leave_out(&mut mix, &stores(master)).len(), 1);
        assert!(!mix.has_fault(splits) && mix.has_fault(removes_replicas));
    }

    #[test]
    fn a_named_option_is_a_risk_and_one_of_all_is_left_out_unless_its_crash_is_accepted() {
        let mut plan = attached(WorkloadName::Table);
        plan.strict = true;
        plan.config.workload.txn_options = [AsyncCommit, Pipelined].into();
        assert_eq!(risk_names(&plan, "8.5.7"), ["flushed-lock-panic"]);
        plan.config.workload.txn_options = plan.all_txn_options().collect();
        assert!(risk_names(&plan, "8.5.7").is_empty());
        plan.config.target.accept_crashes(vec!["flushed-lock-panic".into()]);
        let used = used_options(&plan, &stores("8.5.7"));
        assert!(used.contains(&Pipelined) && !used.contains(&SharedLocks));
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
        (feed.config.workload.change_feed, feed.config.workload.replica_read) =
            (true, ReplicaRead::Any);
        for (plan, is_raw) in [(&raw, true), (&feed, false)] {
            assert_eq!(risks(plan, &stores("8.5.7")), []);
            assert_eq!(forbids_replica_reads(plan, &stores("8.5.7")), is_raw);
        }
        raw.config.workload.replica_read = ReplicaRead::Follower;
        feed.config.workload.transactions.one_pc = true;
        for (plan, bug, safe) in
            [(raw, FOLLOWER_PANIC, "6.5.11"), (feed, "feed-lock-panic", "8.1.2")]
        {
            assert_eq!(leave_out(&mut plan.clone(), &stores("8.5.7")).len(), 1, "a search's plan");
            assert_eq!(risk_names(&plan, "8.5.7"), [bug]);
            assert!(risk_names(&plan, safe).is_empty());
        }
    }
}
