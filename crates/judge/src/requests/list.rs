//! The list of what a plan asks a run to test.

use super::ask::{Ask, Evidence};
use crate::observers::CHANGE_FEED;
use findings::Topic;
use plan::{
    Plan,
    config::{
        ClientName, Config, OperationWeights, ReplicaRead, TargetConfig, Transport, value_name,
    },
};
use std::collections::BTreeSet;

/// The standard test requires a kind of fault that it plans this often. A single one may be dropped
/// when the schedule runs late.
const STANDARD_FAULTS_MIN: u64 = 3;

/// Returns each fault, kind of operation, read path, bound and setting that a plan asks for.
pub fn of_plan(plan: &Plan) -> Vec<Ask> {
    let mut all = [faults, operations, read_paths, bounds, cluster, clients, transactions]
        .map(|part| part(plan))
        .concat();
    for (flag, why) in plan.moot_flags() {
        match all.iter_mut().find(|it| it.name.split(' ').next() == Some(flag)) {
            Some(ask) => (ask.required, ask.shown_by) = (false, Evidence::Nothing(why)),
            None if plan.strict => all.push(setting(flag, Evidence::Nothing(why))),
            None => {}
        }
    }
    // Stored episodes use only a part of what their search was asked for.
    let is_strict = plan.strict && !(plan.kind().lists_episodes)(plan);
    let mut seen = BTreeSet::new();
    all.retain_mut(|it| {
        it.required &= is_strict;
        seen.insert((it.topic, it.name.clone()))
    });
    all
}

fn setting(name: impl Into<String>, shown_by: Evidence) -> Ask {
    Ask::new(Topic::Setting, name, shown_by)
}

fn mode(name: String) -> Ask {
    setting(name.clone(), Evidence::Mode(name))
}

/// Returns the settings that are on, of those that apply to all operations.
fn in_force<const N: usize>(all: [(bool, String); N]) -> Vec<Ask> {
    all.into_iter().filter(|it| it.0).map(|it| setting(it.1, Evidence::Traffic)).collect()
}

fn faults(plan: &Plan) -> Vec<Ask> {
    let (schedule, mut others, mut all) = (plan.faults(), plan.planned(), Vec::new());
    for (spec, is_named) in plan.requested_faults() {
        let recorded = spec.fault.recorded_name();
        let alike = (0..).zip(&schedule).filter(|it| it.1.fault.recorded_name() == recorded);
        let (own, namesakes): (Vec<_>, Vec<_>) = alike.partition(|it| it.1.fault.name == spec.name);
        let why = is_named.then(|| plan.why_unscheduled(&spec)).flatten();
        // The name of the standard test stands for all its pauses, of which the last may be dropped.
        let is_due = |begin_ms| !plan.is_standard_test() || begin_ms < plan.config.time_ms / 2;
        let required = is_named && (why.is_some() || own.iter().any(|it| is_due(it.1.begin_ms)));
        let shown_by = if own.is_empty() {
            Evidence::Nothing(why.unwrap_or_else(|| "not in the schedule".into()))
        } else {
            others.remove(recorded);
            if namesakes.is_empty() {
                Evidence::Fault(recorded.into())
            } else {
                Evidence::Faults(own.iter().map(|it| it.0).collect())
            }
        };
        all.push(Ask::new(Topic::Fault, spec.name, shown_by).required_if(required));
    }
    all.extend(others.into_iter().map(|(name, times)| {
        Ask::new(Topic::Fault, name, Evidence::Fault(name.into()))
            .required_if(!plan.is_standard_test() || times >= STANDARD_FAULTS_MIN)
    }));
    all
}

/// The check adds the operations that a workload has by default.
fn operations(plan: &Plan) -> Vec<Ask> {
    let weights = plan.config.workload.operations.iter().flat_map(OperationWeights::weights);
    let named = weights.filter(|it| it.1 > 0).map(|it| it.0.name());
    named.map(|it| Ask::new(Topic::Operation, it, Evidence::Operation).required_if(true)).collect()
}

fn read_paths(plan: &Plan) -> Vec<Ask> {
    // `all` stands for those that the stores turn out to have.
    let are_named = plan.all_read_paths().any(|it| !plan.read_paths.contains(&it));
    let ask = |name| Ask::new(Topic::ReadPath, name, Evidence::Answer).required_if(are_named);
    plan.read_paths.iter().map(|it| ask(it.name())).collect()
}

fn bounds(plan: &Plan) -> Vec<Ask> {
    let it = &plan.liveness;
    let given = [
        it.failover_max_ms.and(Some("--failover-max")),
        it.recovery_max_ms.and(Some("--recovery-max")),
        it.p99_max_ms.and(Some("--p99-max")),
        it.throughput_min_percent.and(Some("--throughput-min")),
    ];
    given
        .into_iter()
        .flatten()
        .map(|it| Ask::new(Topic::Bound, it, Evidence::Answer).required_if(true))
        .collect()
}

fn cluster(plan: &Plan) -> Vec<Ask> {
    let (Config { target, cluster: it, .. }, usual) = (&plan.config, Config::default().cluster);
    let idle_regions = plan.liveness.idle_regions;
    let settings = if let TargetConfig::Binaries(it) = target { it.settings.len() } else { 0 };
    let mut all = in_force([
        (
            it.api_version != usual.api_version,
            format!("--api-version {}", value_name(&it.api_version)),
        ),
        (it.enable_ttl, "--enable-ttl".into()),
        (it.read != usual.read, format!("--read {}", it.read.name())),
        (it.regions > 1, format!("--regions {}", it.regions)),
        (plan.zones > 0, format!("--zones {}", plan.zones)),
        (idle_regions > 0, format!("--idle-regions {idle_regions}")),
        (target.stress().is_some(), "--stress".into()),
        (settings > 0, format!("server settings ({settings})")),
    ]);
    let splits = [
        it.region_max_keys.map(|keys| format!("--region-max-keys {keys}")),
        target.region_split_size().map(|size| format!("--region-split-size {size}")),
    ];
    let are_counted = target.capabilities().has_dedicated_tikv() && plan.kind().runs_workload();
    let shown_by =
        if are_counted { Evidence::Activity("splits".into()) } else { Evidence::Traffic };
    all.extend(splits.into_iter().flatten().map(|name| setting(name, shown_by.clone())));
    all.extend(target.failpoints().iter().map(|it| mode(format!("--failpoint {it}"))));
    all
}

fn clients(plan: &Plan) -> Vec<Ask> {
    let (it, kind) = (&plan.config.workload, plan.kind());
    let client = match it.client {
        ClientName::Command => "--client-command".into(),
        other => format!("--client {}", value_name(&other)),
    };
    let mut all = in_force([
        (kind.runs_workload(), format!("--workload {}", it.name.name())),
        (true, client),
        (it.atomic != it.name.atomic(), format!("--atomic {}", value_name(&it.atomic))),
        (plan.boundary_values, "--boundary-values".into()),
    ]);
    let check = |name: &str| Evidence::Check(name.into());
    let feed = if kind.runs_workload() {
        check(CHANGE_FEED)
    } else {
        Evidence::Episodes("subscriptions".into())
    };
    let others = [
        kind.flag.map(|it| setting(format!("--{it}"), check(kind.own_workload.unwrap_or(it)))),
        plan.change_feed.then(|| setting("--change-feed", feed).required_if(true)),
        it.lie.map(|lie| mode(format!("--lie {}", value_name(&lie)))),
        (it.replica_read != ReplicaRead::Leader).then(|| mode("--replica-read".into())),
        (it.transport == Transport::Batch).then(|| mode("--transport batch".into())),
    ];
    all.extend(others.into_iter().flatten());
    all
}

fn transactions(plan: &Plan) -> Vec<Ask> {
    let (workload, usual) = (&plan.config.workload, Config::default().workload.transactions);
    let it = &workload.transactions;
    let mut all =
        in_force([(it.mode != usual.mode, format!("--txn-mode {}", value_name(&it.mode)))]);
    // Other clients need not say which options they used.
    let is_direct = workload.client == ClientName::Direct;
    let commits =
        [(it.async_commit, "--async-commit", "async-commit"), (it.one_pc, "--1pc", "one-pc")];
    all.extend(commits.into_iter().filter(|it| it.0).map(|(_, flag, option)| {
        let shown_by = if is_direct { Evidence::Option(option.into()) } else { Evidence::Traffic };
        setting(flag, shown_by).required_if(true)
    }));
    let are_named = plan.all_txn_options().any(|it| !plan.txn_options.contains(&it));
    all.extend(plan.txn_options.iter().map(|it| {
        setting(format!("--txn-options {}", it.name()), Evidence::Option(it.name().into()))
            .required_if(are_named)
    }));
    all.extend(it.features.iter().map(|it| mode(format!("--txn-features {}", value_name(it)))));
    all.extend(it.gc.then(|| mode("--gc".into())));
    if it.read_staleness_ms > 0 {
        // Both flags share one count.
        let is_alone = workload.replica_read == ReplicaRead::Leader;
        let counted_as = if is_alone { "--read-staleness" } else { "--replica-read" };
        all.push(setting("--read-staleness", Evidence::Mode(counted_as.into())));
    }
    all
}
