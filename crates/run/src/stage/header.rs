//! The header of a history: what the run is, and the evidence that it promises.

use super::{ClusterUnderTest, Stage};
use client::TikvClient;
use histories::{Header, jsonl::Text};
use judge::checks::{promises, requests};
use plan::{
    Plan,
    config::{AtomicMode, ClientName, ReplicaRead},
    workload::key_range::CountedRange,
};
use targets::servers::lacks::{Lack, Subject};
use text::words::counted;
use transactions::TransactionOption;
use workload::Workload;

/// The header of a plan's history, for any target.
pub fn header(plan: &Plan, plan_hash: &str, target: &str, range: &CountedRange) -> Header {
    let (config, kind) = (&plan.config, plan.traits());
    let faults = match plan.scenario() {
        Some(scenario) => serde_json::json!([scenario.name]),
        // An edited plan may have no faults left.
        None if plan.faults.is_empty() && !plan.loses_store() => serde_json::json!([]),
        None => serde_json::json!(config.nemesis.faults),
    };
    let value = serde_json::json!({
        "target": target,
        "client": config.workload.client,
        "atomic": config.workload.atomic,
        "workload": config.workload.name,
        "concurrency": config.workload.concurrency,
        "op-timeout-ms": config.workload.op_timeout_ms,
        "nemesis": faults,
        "keys": config.workload.keys,
        "seed": config.seed,
        "plan-hash": plan_hash,
        "tool-version": env!("CARGO_PKG_VERSION"),
        "planned": plan.planned(),
    });
    let splits = match config.cluster.regions {
        0 | 1 => Vec::new(),
        regions => Workload::of_plan(plan).split_keys(regions),
    };
    let mut fields = match value {
        serde_json::Value::Object(fields) => fields,
        _ => serde_json::Map::new(),
    };
    fields.extend(run_directory::tester::commit().map(|it| ("tool-commit".into(), it.into())));
    if !kind.runs_workload() {
        // Episodes have their own keys, clients and final reads.
        for name in ["workload", "concurrency", "op-timeout-ms", "keys", "atomic"] {
            fields.shift_remove(name);
        }
    } else if config.workload.name.is_transactional() {
        fields.insert("transactions".into(), serde_json::json!(config.workload.transactions));
    } else {
        fields.insert("key-count".into(), serde_json::json!(range));
    }
    let promised = [
        // An episode's subscriptions are checked with its trace.
        (plan.config.workload.change_feed && kind.runs_workload())
            .then_some(judge::records::observers::CHANGE_FEED),
        kind.flag,
        kind.own_workload.filter(|_| !kind.records_operations),
        plan.row_prefix().and(Some(judge::records::observers::READ_PATHS)),
        plan.checks_liveness().then_some("liveness"),
        compares_replicas(plan).then_some("replica-comparison"),
    ];
    fields.extend(promised.into_iter().flatten().map(|name| (name.replace(' ', "-"), true.into())));
    if let Some(tolerated_ppm) = plan.exceeded_drift_ppm() {
        fields.insert(judge::measurements::clock_drift::HEADER_FIELD.into(), tolerated_ppm.into());
    }
    if !splits.is_empty() {
        let splits: Vec<Text> = splits.into_iter().map(Text).collect();
        fields.insert("split-at".into(), serde_json::json!(splits));
    }
    if let Some(scenario) = plan.scenario() {
        fields.insert("scenario".into(), serde_json::json!(scenario));
    }
    Header { fields }
}

/// Returns true if a run of this plan ends with a comparison of its replicas.
pub(crate) fn compares_replicas(plan: &Plan) -> bool {
    let (target, shape) = (&plan.config.target, &plan.config.cluster);
    target.capabilities().real_tikv
        && plan.traits().runs_workload()
        && shape.stores.min(shape.replicas) > 1
        && !plan.execution.is_brief
}

/// Returns true if a run of this plan ends with an audit. Only a round promises its results.
pub(crate) fn is_audited(plan: &Plan) -> bool {
    plan.config.target.capabilities().controls_tikv()
        && plan.traits().runs_workload()
        && !plan.execution.is_brief
}

/// Returns true for a search of administration that gives orders, and so promises their audit.
fn gives_orders(plan: &Plan) -> bool {
    plan.traits().own_workload == Some(judge::checks::admin::NAME)
        && !(plan.traits().lists_episodes)(plan)
        && plan.config.cluster.stores > 1
        && u128::from(plan.config.time_ms) >= episodes::admin::ORDERS_FROM.as_millis()
}

impl<C: ClusterUnderTest> Stage<'_, C> {
    /// The header of the history; judging needs nothing else.
    pub(crate) fn header(&self, modes: usize) -> Header {
        let shape = &self.plan.config.cluster;
        // The profile does not describe a cluster that somebody else configured.
        let is_shared = self.plan.config.target.capabilities().shared;
        let target = format!(
            "{} of {}, {}{}{}{}{}",
            self.cluster.kind(&self.plan.config),
            counted(shape.stores, "store"),
            counted(shape.replicas, "replica"),
            if is_shared { String::new() } else { format!(", profile {}", shape.profile.name()) },
            shape.describe_reads(),
            shape.defects_shown(),
            self.plan.config.workload.lie_shown()
        );
        let mut header = header(self.plan, self.plan_hash, &target, &self.counted_range());
        // Only a stage keeps these promises, so a program that records by itself does not make them.
        let config = &self.plan.config;
        let asks_followers =
            matches!(config.workload.replica_read, ReplicaRead::Follower | ReplicaRead::Any)
                && !self.workload.is_transactional();
        let options =
            crate::stage::transaction_features::options(self.plan, &self.cluster.server_builds());
        let has = |option| options.contains(&option) && self.plan.traits().runs_workload();
        for (field, is_promised) in [
            (judge::checks::lock_waits::NAME, has(TransactionOption::ShortWaits)),
            (judge::checks::range_deletes::NAME, has(TransactionOption::RangeDeletes)),
            (
                judge::excuses::known::FOLLOWER_READS,
                asks_followers && config.target.capabilities().real_tikv,
            ),
            (judge::records::audit::NAME, is_audited(self.plan) && self.plan.is_round()),
            (judge::records::audit::NAME, gives_orders(self.plan)),
            (judge::checks::admin::NAME, self.plan.is_administered_round()),
            (promises::END_FIELD, true),
            (judge::checks::client::FIELD, self.tests_client()),
            (
                promises::TIMESTAMPS_FIELD,
                self.plan.affects_pd() && self.plan.traits().runs_workload(),
            ),
            (promises::RECOVERY_FIELD, config.target.capabilities().virtual_time),
        ] {
            header.fields.extend(is_promised.then(|| (field.to_owned(), true.into())));
        }
        header.fields.extend((modes > 0).then(|| (promises::MODES_FIELD.to_owned(), modes.into())));
        if config.workload.has_ttl() && !is_shared {
            let grace_ms = promises::EXPIRY_GRACE.as_millis() as u64;
            header.fields.insert(promises::EXPIRY_FIELD.into(), grace_ms.into());
        }
        if self.plan.counted_pause().is_some() {
            let range = serde_json::json!(self.counted_range());
            header.fields.insert(promises::PAUSED_COUNT.into(), range);
        }
        let goals = goals(self.plan, self.cluster.build_lacks());
        // A replay of administration asks only for its steps, which its own check requires.
        if !goals.is_empty() {
            header.fields.insert(requests::REQUESTS.into(), serde_json::json!(goals));
        }
        if config.workload.client == ClientName::TikvClient
            && !self.workload.is_transactional()
            && self.plan.traits().runs_workload()
        {
            // The contended keys are written in atomic mode.
            let atomic = config.workload.atomic == AtomicMode::On || self.plan.has_contended_keys();
            let names = serde_json::json!(TikvClient::direct_operations(atomic));
            header.fields.insert(requests::SENT_DIRECTLY.into(), names);
        }
        header.fields.extend(judge::excuses::known::workarounds_field(config));
        let builds = self.cluster.server_builds();
        if !builds.is_empty() {
            header.fields.insert("versions".into(), serde_json::json!(builds));
        }
        header
    }
}

/// Returns the goals of a plan on a build with these lacks.
fn goals(plan: &Plan, lacks: Vec<Lack>) -> Vec<requests::Ask> {
    let mut asks = requests::of_plan(plan);
    for Lack { subject, why } in lacks {
        let topic = match subject {
            Subject::ReadPath(_) => findings::Topic::ReadPath,
            Subject::Churn => findings::Topic::Fault,
            _ => findings::Topic::Setting,
        };
        requests::Ask::note_lack(&mut asks, topic, &subject.name(), why);
    }
    asks
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_kind_promises_the_evidence_that_its_check_looks_for() {
        assert_eq!(
            plan::kind::INTERLEAVINGS.flag,
            Some(judge::checks::interleavings::HEADER_FIELD)
        );
        assert_eq!(
            plan::kind::RAW_SEQUENCES.own_workload,
            Some(judge::checks::interleavings::RAW_SEQUENCES)
        );
        assert_eq!(plan::kind::ADMIN.own_workload, Some(judge::checks::admin::NAME));
        assert_eq!(
            plan::kind::ADMIN.flag,
            Some(&*judge::checks::interleavings::ADMIN_SEARCH.replace('-', " "))
        );
        assert_eq!(plan::kind::RAFT_FAULTS.flag, Some(judge::records::observers::RAFT_FAULTS));
    }
}
