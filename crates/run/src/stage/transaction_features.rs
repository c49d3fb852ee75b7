//! Maps a plan's features of transactions to the direct client's, and their effects to the history.

use crate::{preflight::known_crashes, workers::Libraries};
use client::{TransactionEffect, direct::TransactionFeatures, pd_http::ServerBuild};
use evidence::records::transactions::OptionsUsed;
use histories::fault::ModeEffect;
use plan::{
    Plan,
    config::{Config, TransactionFeature, value_name},
};
use transactions::{Options, Support, TransactionOption, TransactionOption::RangeDeletes};

/// Returns the plan's options that no store lacks, and that may be sent.
pub(crate) fn options(plan: &Plan, builds: &[ServerBuild]) -> Options {
    let (mut options, stores) = (known_crashes::used_options(plan, builds), support(builds));
    options.retain(|option| !stores.lacks(*option));
    &options - &ignored_options(plan, builds)
}

/// Returns the plan's options that an attached embedded cluster lacks, despite the version that it
/// reports. It would ignore their fields, and so give responses that are wrong for TiKV.
pub(crate) fn ignored_options(plan: &Plan, builds: &[ServerBuild]) -> Options {
    let is_stand_in = is_stand_in(&plan.config, builds);
    plan.config
        .workload
        .txn_options
        .iter()
        .copied()
        .filter(|it| is_stand_in && !it.is_embedded())
        .collect()
}

fn is_stand_in(config: &Config, builds: &[ServerBuild]) -> bool {
    config.target.capabilities().shared && known_crashes::is_embedded(builds)
}

fn lacks_fair_locking(config: &Config, builds: &[ServerBuild]) -> bool {
    is_stand_in(config, builds) || support(builds).lacks(TransactionOption::FairLocking)
}

/// Returns the features of the plan's transactions.
pub(crate) fn of(config: &Config, builds: &[ServerBuild]) -> TransactionFeatures {
    let has = |feature| config.workload.transactions.features.contains(&feature);
    TransactionFeatures {
        fair_locking: has(TransactionFeature::FairLocking) && !lacks_fair_locking(config, builds),
        heartbeats: has(TransactionFeature::Heartbeats),
        async_fallback: has(TransactionFeature::AsyncFallback),
        stalls: has(TransactionFeature::Stalls),
        late_requests: has(TransactionFeature::LateRequests),
        seed: config.seed,
    }
}

/// Returns how often each feature of the plan took effect. Those that the stores lack
/// are left out, unless the run then has none.
pub(crate) fn effects(
    plan: &Plan,
    builds: &[ServerBuild],
    count: impl Fn(TransactionEffect) -> u64,
) -> Vec<ModeEffect> {
    let (features, mut effects) = (&plan.config.workload.transactions.features, Vec::new());
    for feature in features {
        let is_fair = *feature == TransactionFeature::FairLocking;
        if is_fair && features.len() > 1 && lacks_fair_locking(&plan.config, builds) {
            continue;
        }
        let times = count(match feature {
            TransactionFeature::FairLocking => TransactionEffect::LockedWithConflict,
            TransactionFeature::Heartbeats => TransactionEffect::Heartbeat,
            TransactionFeature::AsyncFallback => TransactionEffect::Fallback,
            TransactionFeature::Stalls => TransactionEffect::Stall,
            TransactionFeature::LateRequests => TransactionEffect::LateRequest,
        });
        let name = format!("--txn-features {}", value_name(feature));
        effects.push(ModeEffect { name, times, tries: None });
        // It needs contention, which not every workload has, so a run may go without it.
        let times = count(TransactionEffect::RolledBackByOther);
        if *feature == TransactionFeature::Stalls && times > 0 {
            let name = "the rollback of a running transaction".into();
            effects.push(ModeEffect { name, times, tries: None });
        }
    }
    // Which options apply depends on the workload, so they count together.
    if plan.config.workload.txn_options.iter().any(|it| *it != RangeDeletes)
        && plan.traits().runs_workload()
    {
        let times = |option: &TransactionOption| count(TransactionEffect::Used(*option));
        let used: Vec<&str> = plan
            .config
            .workload
            .txn_options
            .iter()
            .filter(|it| times(it) > 0)
            .map(|it| it.name())
            .collect();
        let asked = || plan.config.workload.txn_options.iter().map(|it| it.name()).collect();
        let named = if used.is_empty() { asked() } else { used };
        let name = format!("--txn-options {}", named.join(","));
        effects.push(ModeEffect {
            name,
            times: plan.config.workload.txn_options.iter().map(times).sum(),
            tries: None,
        });
    }
    effects
}

/// Counts the uses of each option that the plan asks for.
pub(crate) fn options_used(plan: &Plan, libraries: &Libraries) -> Option<OptionsUsed> {
    let (mut options, it) =
        (plan.config.workload.txn_options.clone(), &plan.config.workload.transactions);
    options.remove(&RangeDeletes);
    options.extend(it.async_commit.then_some(TransactionOption::AsyncCommit));
    options.extend(it.one_pc.then_some(TransactionOption::OnePc));
    if options.is_empty() || !plan.traits().runs_workload() {
        return None;
    }
    let count = |option: TransactionOption| (option.name().to_owned(), libraries.uses(option));
    Some(OptionsUsed(options.into_iter().map(count).collect()))
}

pub(crate) fn support(builds: &[ServerBuild]) -> Support {
    Support::of(builds.iter().map(|it| (it.component, &*it.version)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use TransactionOption::{Pipelined, SharedLocks};

    #[test]
    fn a_feature_or_option_without_effect_is_recorded_as_such() {
        use TransactionFeature::{AsyncFallback, FairLocking, Heartbeats, LateRequests, Stalls};
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.workload.transactions.features =
            [FairLocking, Heartbeats, AsyncFallback, Stalls, LateRequests].into();
        plan.config.workload.txn_options = [Pipelined].into();
        let count = |effect| u64::from(effect == TransactionEffect::Heartbeat);
        let times: Vec<_> = effects(&plan, &[], count).iter().map(|it| it.times).collect();
        assert_eq!((times.len(), times.iter().sum::<u64>()), (6, 1));
    }

    #[test]
    fn clients_get_only_the_options_that_every_store_has() {
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.workload.txn_options = [Pipelined, SharedLocks].into();
        let builds = ["8.5.7", "9.0.0-beta.1"].map(|it| ServerBuild {
            component: "tikv",
            version: it.into(),
            commit: String::new(),
        });
        assert_eq!(options(&plan, &builds[..1]), plan.config.workload.txn_options);
        assert_eq!(options(&plan, &builds), [Pipelined].into());
    }

    #[test]
    fn an_attached_embedded_cluster_gets_only_the_options_that_it_implements() {
        use TransactionOption::{BatchLocks, CheckTsReads};
        let mut plan = Plan::draw(Config::default()).expect("a plan");
        plan.config.target = crate::preflight::fixtures::attached();
        plan.config.workload.txn_options = [BatchLocks, CheckTsReads].into();
        let builds = |commit: &str| {
            [
                ServerBuild { component: "tikv", version: "8.5.0".into(), commit: commit.into() },
                ServerBuild { component: "pd", version: "v8.5.5".into(), commit: "None".into() },
            ]
        };
        assert_eq!(options(&plan, &builds("")), [BatchLocks].into());
        assert_eq!(options(&plan, &builds("3f446cfa")), plan.config.workload.txn_options);

        plan.config.workload.txn_options.clear();
        plan.config.workload.transactions.features =
            [TransactionFeature::FairLocking, TransactionFeature::Heartbeats].into();
        for (commit, has_fair_locking) in [("", false), ("3f446cfa", true)] {
            assert_eq!(of(&plan.config, &builds(commit)).fair_locking, has_fair_locking);
            let counted = effects(&plan, &builds(commit), |_| 1);
            assert_eq!(counted.len(), 1 + usize::from(has_fair_locking));
        }
    }
}
