//! What a run owes a cluster that somebody else started: keys of its own, limits on its faults,
//! undoing its own changes, and a report of all others.

use super::{PD_PATIENCE, UnderTest, failed};
use crate::{
    UnderTestError,
    kinds::running::RunningCluster,
    preflight::impact::Impact,
    redaction::OwnKeys,
    shared::{KeyMode, SharedCluster, claim::Claim, key_mode, pd_state::PdState},
    undo::{changes::Undo, heal, state::OwnRecord, undo_copy},
};
use client::PdHttp;
use nemesis::{Limits, TargetError};
use parking_lot::Mutex;
use plan::{
    Plan,
    config::{AttachConfig, Config, check_prefix},
};
use run_directory::{RunDirectory, write_whole};
use std::{sync::Arc, time::Duration};
use tokio::task::spawn_blocking;
use workload::Workload;

/// The time in which PD must answer at all when everything is put back.
const UNDO_PATIENCE: Duration = Duration::from_mins(1);

#[derive(Debug)]
pub(super) struct Attachment {
    /// The run that describes the changes.
    run: RunDirectory,
    undo: Mutex<Undo>,
    before: PdState,
    claim: Claim,
    pub(super) keys: OwnKeys,
}

impl UnderTest {
    /// Finds a running cluster, claims a part of the prefix, and notes the changes to undo. Every
    /// run on such a cluster passes here, also one whose plan no survey has seen.
    pub(super) async fn attach(
        attach: &AttachConfig,
        given: &Config,
        run: &RunDirectory,
    ) -> Result<Self, UnderTestError> {
        check_prefix(&given.workload.prefix, true)?;
        let target = given.target.clone();
        spawn_blocking(move || heal::on_cluster_of(&target)).await??;
        let security = crate::security(&given.target)?;
        let cluster = RunningCluster::find(attach, security.as_ref()).await?;
        let mode = key_mode(given.workload.name);
        let api_version = given.cluster.api_version;
        let shared = SharedCluster::new(&cluster.pd_endpoints(), security.as_ref(), api_version)?;
        if !attach.allow_mixed_apis {
            shared.reject_mixed_apis(mode, &given.workload.prefix).await?;
        }

        let claim = Claim::draw(given);
        let mut config = given.clone();
        claim.confine(&mut config);
        let prefix = config.workload.prefix.as_str();
        // A table's prefix may leave too few characters for a part that no other run has had.
        if shared.first_key(mode, prefix).await?.is_some() {
            return Err(UnderTestError::Unsuited(format!(
                "the cluster already has keys under {prefix}: choose a shorter or another --prefix"
            )));
        }
        if !config.workload.read_paths.is_empty() {
            // Stale reads must not see the values that such a run has just deleted.
            let staleness_ms = config.workload.transactions.read_staleness_ms;
            tokio::time::sleep(Duration::from_millis(staleness_ms.into())).await;
        }

        let record = OwnRecord::of_run(run.path())?;
        let keys = OwnKeys::of(&config);
        let join = {
            let record = Arc::clone(&record);
            let keys = keys.clone();
            Box::new(move || cluster.join(record, &keys))
        };
        let range = Workload::prefix_range_of_regions(&config);
        let mut found = Self::around(&config.target, record, range, join).await?;
        found.pd = PdHttp::of_members(&found.pd_endpoints, PD_PATIENCE, security.as_ref())?;
        found.security = security;
        let pd = (&found.pd, found.pd_endpoints.as_slice());
        let undo = Mutex::new(Undo::begin(attach, pd, (prefix, api_version)).await?);
        let before = PdState::read(&found.pd).await;
        found.attachment = Some(Attachment { run: run.clone(), undo, before, claim, keys });
        found.will_write(mode).await?;
        Ok(found)
    }

    /// Moves a configuration's keys into the part of the prefix that this run has claimed. On a
    /// cluster that was started here, every key is the run's.
    pub fn confine(&self, config: &mut Config) {
        if let Some(attachment) = &self.attachment {
            attachment.claim.confine(config);
        }
    }

    /// The limits on a plan's faults: those that the user consented to or, in a campaign that was
    /// allowed as a whole, the plan's own. Clusters that were started here have none.
    pub fn limits(&self, plan: &Plan) -> Option<Limits> {
        self.attachment.as_ref()?;
        plan.execution.limits.or_else(|| {
            let mut impact = Impact::default();
            impact.add(plan, &self.servers.lock());
            Some(impact.limits)
        })
    }

    /// Records for an attached cluster that keys are about to be written through this API.
    pub async fn will_write(&mut self, mode: KeyMode) -> Result<(), UnderTestError> {
        let Some(attachment) = &self.attachment else { return Ok(()) };
        let mut extended = attachment.undo.lock().clone();
        extended.add_range(&self.pd, mode).await?;
        self.change_undo(|undo| *undo = extended)
    }

    /// Notes that the run changes nothing but its own keys, so that nothing else is put back.
    pub fn change_keys_only(&mut self) -> Result<(), UnderTestError> {
        self.change_undo(|undo| *undo = undo.clone().of_keys_only())
    }

    /// Sets `max-replicas`, unless another user of an attached cluster has set it during the run.
    pub(super) async fn change_max_replicas(&self, to: u64) -> Result<(), TargetError> {
        if let Some(attachment) = &self.attachment {
            let now = self.pd.max_replicas().await.map_err(failed)?;
            if !attachment.undo.lock().expects_replicas(now) {
                self.change_undo(|undo| undo.note_replicas(&[])).map_err(failed)?;
                return Err(TargetError::ChangedByOthers(format!(
                    "another user has set max-replicas to {now}, so it is left alone"
                )));
            }
            self.change_undo(|undo| undo.note_replicas(&[now, to])).map_err(failed)?;
            self.heal_after_death().await;
        }
        self.pd.set_max_replicas(to).await.map_err(failed)?;
        self.change_undo(|undo| undo.note_replicas(&[to])).map_err(failed)
    }

    /// Lets this machine's undo timer run `heal` if the tester dies. Without one, the user does.
    async fn heal_after_death(&self) {
        let Some(Ok(timer)) = self.own.cluster.timer.clone() else { return };
        let directory = self.record.directory();
        if let Ok(Err(error)) = spawn_blocking(move || timer.arm_heal(&directory)).await {
            tracing::warn!(%error, "only `heal` can restore max-replicas if the tester dies");
        }
    }

    fn change_undo(&self, change: impl FnOnce(&mut Undo)) -> Result<(), UnderTestError> {
        let Some(Attachment { run, undo, .. }) = &self.attachment else { return Ok(()) };
        let mut undo = undo.lock();
        change(&mut undo);
        self.record.note_undo(Some(undo.clone()))?;
        undo_copy::write(Some(&undo))?;
        undo.describe(run, &self.record.id(), false)
    }

    pub(super) async fn detach(&self) {
        let Some(Attachment { run, undo, before, keys, .. }) = &self.attachment else { return };
        let undo = undo.lock().clone();
        let undone = async {
            let done = undo.carry_out(UNDO_PATIENCE).await?;
            self.record.note_undo(None)?;
            undo_copy::write(None)?;
            undo.describe(run, &self.record.id(), true)?;
            Ok::<_, UnderTestError>(done)
        };
        match undone.await {
            Ok(done) => done.iter().for_each(text::note),
            Err(failure) => text::note(format_args!(
                "{}; run `jepsen-tikv heal` to retry once this process has exited",
                keys.redact_error(&failure.to_string())
            )),
        }
        let changes = PdState::read(&self.pd).await.changes_since(before);
        if changes.is_empty() {
            return text::note("PD's settings, schedulers, rules and stores are as before");
        }
        changes.iter().for_each(text::note);
        let text: String = changes.iter().map(|it| text::escaped(it) + "\n").collect();
        text::complain(write_whole(&run.path().join("pd-changes.txt"), text.as_bytes()));
    }
}
