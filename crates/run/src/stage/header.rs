//! Fills in the header of a history: what the run is, and the evidence that it promises.
//!
//! - A *promise* is a field of the history's header which declares that the run will record some
//!   evidence. A history that lacks promised evidence is never valid.
//! - A *goal* is something that the run was asked to test, such as a kind of fault.
//! - A *mode* is a way to send requests, such as a read mode, whose effect the clients count.

use super::{ClusterUnderTest, Stage};
use crate::workers::expiry::EXPIRY_GRACE;
use client::TikvClient;
use evidence::{
    Field, Header, Promise, Record,
    header::{Ask, TestedVersion},
    known_bugs,
    records::{client::ClientReport, ending::RunEnded},
};
use findings::Topic;
use histories::jsonl::Text;
use plan::{
    Plan,
    config::{AtomicMode, ClientName, ReplicaRead},
};
use std::collections::BTreeMap;
use targets::servers::lacks::{Lack, Subject};
use text::words::counted;
use workload::Workload;

impl<C: ClusterUnderTest> Stage<'_, C> {
    /// The header of the history. `modes` is the number of modes whose effect the run will record.
    pub(crate) fn header(&self, modes: usize) -> Header {
        let plan = self.plan;
        let config = &plan.config;
        let mut header = Header::default();
        header.target = self.target_in_words().into();
        header.client = config.workload.client.into();
        header.seed = config.seed.into();
        header.plan_hash = self.plan_hash.to_owned().into();
        header.tool_version = env!("CARGO_PKG_VERSION").to_owned().into();
        if let Some(commit) = run_directory::tester::commit() {
            header.tool_commit = commit.to_owned().into();
        }
        header.split_at = unless_empty(split_keys(plan));
        // The goals are what the run is asked to test. The stored field is named `requests`.
        header.requests = unless_empty(goals(plan, self.cluster.build_lacks()));
        header.switched_off = unless_empty(known_bugs::switched_off(config));
        header.versions = unless_empty(self.tested_versions());
        // A search of episodes (short, generated test cases) has its own keys, clients and final
        // reads, so the workload's settings do not describe it.
        if plan.traits().runs_workload() {
            self.describe_workload(&mut header);
        }
        describe_faults(plan, &mut header);
        self.add_promises(modes, &mut header);
        header
    }

    /// Describes the cluster for people. `evidence::migrate` also parses this text for a leading
    /// `attached` and for `1 replica`, so those words must stay.
    fn target_in_words(&self) -> String {
        let config = &self.plan.config;
        let shape = &config.cluster;
        // The profile does not describe a cluster that the tester did not configure.
        let profile = if config.target.capabilities().shared {
            String::new()
        } else {
            format!(", profile {}", shape.profile.name())
        };
        format!(
            "{} of {}, {}{profile}{}{}{}",
            self.cluster.kind(config),
            counted(shape.stores, "store"),
            counted(shape.replicas, "replica"),
            shape.describe_reads(),
            shape.defects_shown(),
            config.workload.lie_shown()
        )
    }

    fn tested_versions(&self) -> Vec<TestedVersion> {
        let builds = self.cluster.server_builds().into_iter();
        let versions = builds.map(|build| TestedVersion {
            component: build.component.to_owned(),
            version: build.version,
            commit: build.commit,
        });
        versions.collect()
    }

    fn describe_workload(&self, header: &mut Header) {
        let workload = &self.plan.config.workload;
        header.atomic = workload.atomic.into();
        header.workload = workload.name.into();
        header.concurrency = u64::from(workload.concurrency).into();
        header.op_timeout_ms = workload.op_timeout_ms.into();
        header.keys = workload.keys.into();
        if workload.name.is_transactional() {
            header.transactions = workload.transactions.clone().into();
        } else {
            header.key_count = self.counted_range().into();
        }
        if workload.client == ClientName::TikvClient && !self.workload.is_transactional() {
            // The contended keys are written in atomic mode.
            let is_atomic = workload.atomic == AtomicMode::On || self.plan.has_contended_keys();
            let names = TikvClient::direct_operations(is_atomic).iter();
            header.sent_directly = names.map(|&name| name.to_owned()).collect::<Vec<_>>().into();
        }
    }

    fn add_promises(&self, modes: usize, header: &mut Header) {
        let plan = self.plan;
        let workload = &plan.config.workload;
        let capabilities = plan.config.target.capabilities();
        let has_raw_follower_reads =
            matches!(workload.replica_read, ReplicaRead::Follower | ReplicaRead::Any)
                && !self.workload.is_transactional();
        header.promise_kind(plan.traits());
        for promise in (self.observer_promises)(plan, &self.cluster.server_builds()) {
            header.promise(promise);
        }
        for (promise, is_made) in [
            (Promise::FOLLOWER_READS, has_raw_follower_reads && capabilities.real_tikv),
            (ClientReport::PROMISE, self.tests_client()),
            (Promise::RECOVERY, capabilities.virtual_time),
            (RunEnded::PROMISE, true),
        ] {
            if is_made {
                header.promise(promise);
            }
        }
        // These promises carry a value that their checks need, so they are typed fields.
        if modes > 0 {
            header.modes = (modes as u64).into();
        }
        if workload.has_ttl() && !capabilities.shared {
            header.expiry_grace_ms = (EXPIRY_GRACE.as_millis() as u64).into();
        }
        if plan.counted_pause().is_some() {
            header.paused_count = self.counted_range().into();
        }
    }
}

fn describe_faults(plan: &Plan, header: &mut Header) {
    let named = match plan.scenario() {
        Some(scenario) => vec![scenario.name.name().to_owned()],
        // An edited plan may have no faults left.
        None if plan.faults.is_empty() && !plan.loses_store() => Vec::new(),
        None => plan.config.nemesis.faults.clone(),
    };
    header.nemesis = named.into();
    let planned = plan.planned().into_iter().map(|(name, count)| (name.to_owned(), count));
    header.planned = planned.collect::<BTreeMap<_, _>>().into();
    if let Some(tolerated_ppm) = plan.exceeded_drift_ppm() {
        header.tolerated_drift_ppm = u64::from(tolerated_ppm).into();
    }
    if let Some(scenario) = plan.scenario() {
        header.scenario = scenario.clone().into();
    }
}

/// The keys at which the regions are split before the load.
fn split_keys(plan: &Plan) -> Vec<Text> {
    match plan.config.cluster.regions {
        0 | 1 => Vec::new(),
        regions => Workload::of_plan(plan).split_keys(regions).into_iter().map(Text).collect(),
    }
}

/// Returns the goals of a plan, and marks those that need a feature which the servers' build lacks.
fn goals(plan: &Plan, lacks: Vec<Lack>) -> Vec<Ask> {
    let mut goals = Ask::of_plan(plan);
    for Lack { subject, why } in lacks {
        let topic = match subject {
            Subject::ReadPath(_) => Topic::ReadPath,
            Subject::Churn => Topic::Fault,
            _ => Topic::Setting,
        };
        Ask::note_lack(&mut goals, topic, &subject.name(), why);
    }
    goals
}

/// An empty list is left out of the header.
fn unless_empty<T>(list: Vec<T>) -> Field<Vec<T>>
where
    Field<Vec<T>>: From<Vec<T>>,
{
    if list.is_empty() { Field::default() } else { list.into() }
}
