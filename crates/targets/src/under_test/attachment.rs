//! What a run owes a cluster that somebody else started: limits on its faults, undoing its own
//! changes, and a report of all others.

use super::{UnderTest, faults::failed};
use crate::{
    UnderTestError,
    preflight::impact::Impact,
    redaction::OwnKeys,
    shared::{KeyMode, pd_state::PdState},
    undo::{changes::Undo, undo_copy},
};
use nemesis::{Limits, TargetError};
use parking_lot::Mutex;
use plan::Plan;
use run_directory::{RunDirectory, write_whole};
use std::time::Duration;

/// The time in which PD must answer at all when everything is put back.
const UNDO_PATIENCE: Duration = Duration::from_mins(1);

#[derive(Debug)]
pub(super) struct Attachment {
    /// The run that describes the changes.
    pub(super) run: RunDirectory,
    pub(super) undo: Mutex<Undo>,
    pub(super) before: PdState,
    pub(super) keys: OwnKeys,
}

impl UnderTest {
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
        }
        self.pd.set_max_replicas(to).await.map_err(failed)?;
        self.change_undo(|undo| undo.note_replicas(&[to])).map_err(failed)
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
        let Some(Attachment { run, undo, before, keys }) = &self.attachment else { return };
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
