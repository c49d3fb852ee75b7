//! The options of transactions.

use super::{
    Evidence, Goal,
    declaration::{Declaration, Form, because, field, typed},
    goal,
    untested::Named,
};
use crate::{
    Plan, PlanError,
    config::{ClientName, Config, ReplicaRead, TransactionFeature, WorkloadName, value_name},
};
use findings::Topic;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::collections::BTreeSet;
use transactions::TransactionOption;

pub(super) const OPTIONS: &[Declaration] = &[
    field!("--txn-mode", config.workload.transactions.mode, goal::traffic)
        .not_searched("the default draws a mode for each transaction"),
    Declaration {
        moot: |plan| {
            because(
                matches!(plan.config.workload.name, WorkloadName::Bank | WorkloadName::Counter),
                "the transactions of this workload have a fixed length",
            )
        },
        ..field!("--max-txn-length", config.workload.transactions.length_max, goal::none)
    },
    Declaration {
        moot: |Plan { config, .. }| {
            let age_ms = u64::from(config.workload.transactions.read_staleness_ms);
            let why = "nearly every snapshot of that age is from before the run";
            because(age_ms * 10 >= config.time_ms * 9, why)
        },
        form: Form::Time,
        ..field!("--read-staleness", config.workload.transactions.read_staleness_ms, stale_reads)
    },
    field!("--async-commit", config.workload.transactions.async_commit, |it, plan| {
        commits(it, plan, "async-commit")
    }),
    field!("--1pc", config.workload.transactions.one_pc, |it, plan| commits(it, plan, "one-pc")),
    field!("--gc", config.workload.transactions.gc, goal::counted)
        .not_searched("real binaries only"),
    Declaration {
        set: |Plan { config: Config { target, workload, .. }, .. }, names| {
            let it = &mut workload.transactions;
            chosen(names, it.possible_features(target)).map(|all| it.features = all)
        },
        ..field!("--txn-features", config.workload.transactions.features, features)
            .not_searched("drawing them would change what existing seeds mean")
    },
    Declaration {
        set: |plan, names| {
            chosen(names, plan.all_txn_options()).map(|all| plan.config.workload.txn_options = all)
        },
        ..field!("--txn-options", config.workload.txn_options, protocol_options)
    },
    Declaration {
        set: |plan, names| {
            chosen(names, plan.all_read_paths()).map(|all| plan.config.workload.read_paths = all)
        },
        ..field!("--read-paths", config.workload.read_paths, read_paths)
    },
];

/// Returns the values with these names. `all` stands for those that fit.
fn chosen<T: DeserializeOwned + Ord>(
    names: &Value,
    fitting: impl IntoIterator<Item = T>,
) -> Result<BTreeSet<T>, PlanError> {
    let (all, single): (Vec<_>, Vec<_>) =
        names.as_array().into_iter().flatten().partition(|it| *it == "all");
    let fitting = fitting.into_iter().filter(|_| !all.is_empty()).map(Ok);
    single.into_iter().map(|it| typed("a list of names", it)).chain(fitting).collect()
}

fn stale_reads(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    // Both flags share one count.
    let is_alone = plan.config.workload.replica_read == ReplicaRead::Leader;
    let counted_as = if is_alone { option.flag } else { "--replica-read" };
    Goal::setting(option.flag, Evidence::Mode(counted_as.into())).only_if(option.is_set(plan))
}

fn commits(option: &Declaration, plan: &Plan, counted_as: &str) -> Vec<Goal> {
    // Other clients need not say which options they used.
    let is_direct = plan.config.workload.client == ClientName::Direct;
    let shown_by = if is_direct { Evidence::Option(counted_as.into()) } else { Evidence::Traffic };
    option.goal(plan, shown_by).required_if(true).only_if(option.is_set(plan))
}

fn features(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    let transactions = &plan.config.workload.transactions;
    // `all` stands for those that the stores turn out to have, and some lack fair locking.
    let are_named = transactions.features != transactions.possible_features(&plan.config.target);
    let goal = |feature: &TransactionFeature| {
        Goal::counted(format!("{} {}", option.flag, value_name(feature)))
            .required_if(are_named && *feature == TransactionFeature::FairLocking)
    };
    transactions.features.iter().map(goal).collect()
}

fn protocol_options(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    let goal = |name: &str| {
        Goal::setting(format!("{} {name}", option.flag), Evidence::Option(name.into()))
    };
    // Range deletes have a client of their own, whose check requires them.
    let drawn = plan
        .config
        .workload
        .txn_options
        .iter()
        .filter(|it| **it != TransactionOption::RangeDeletes);
    drawn.map(|it| goal(it.name()).required_if(is_named(*it, plan))).collect()
}

/// Returns the protocol options that were named one by one.
pub(super) fn named_options(plan: &Plan) -> impl Iterator<Item = Named> {
    plan.config.workload.txn_options.iter().filter(|option| is_named(**option, plan)).map(
        |option| Named {
            flag: format!("txn-options {}", option.name()),
            why_untested: plan.need_of(*option).map(|need| format!("it needs {need}")),
        },
    )
}

/// Returns false if `all` may have stood for the option.
fn is_named(option: TransactionOption, plan: &Plan) -> bool {
    // In the plans of earlier releases, `all` stood for fewer.
    let mut all = plan.all_txn_options().filter(|it| *it <= TransactionOption::ClientGo);
    option.is_load() || all.any(|it| !plan.config.workload.txn_options.contains(&it))
}

fn read_paths(_: &Declaration, plan: &Plan) -> Vec<Goal> {
    // `all` stands for those that the stores turn out to have.
    let are_named = plan.all_read_paths().any(|it| !plan.config.workload.read_paths.contains(&it));
    let goal = |name| Goal::new(Topic::ReadPath, name, Evidence::Answer).required_if(are_named);
    plan.config.workload.read_paths.iter().map(|it| goal(it.name())).collect()
}
