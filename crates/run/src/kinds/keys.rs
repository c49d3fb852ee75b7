//! The workload's keys before and after the faults: the load, and the final count or reads.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

use super::activity::Worked;
use crate::{
    RunError,
    observers::{liveness::Monitor, mvcc_dump},
    stage::{COUNT_AFTER_LOSS_WITHIN, COUNT_WITHIN, session::Session},
};
use evidence::records::ending::Unhealthy;
use histories::jsonl::Text;
use nemesis::awake::Instant;
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use tokio::sync::watch;

impl Session<'_> {
    /// Loads the keys. Returns the result of the work if it cannot begin, because the client failed
    /// or a process of the cluster exited or hung. The history will show that, and not be valid.
    pub(super) async fn load(
        &self,
        stop_signal: &watch::Receiver<bool>,
        announces: bool,
    ) -> Result<Option<Worked>, RunError> {
        let keys = self.stage.plan.config.workload.keys;
        self.progress.phase_of_operations("loading the keys", keys);
        let load_started = Instant::now();
        let missing = tokio::select! {
            missing = self.workers.load(stop_signal) => missing,
            () = self.lost() => Vec::new(),
            ended = self.watch(None) => {
                ended?;
                return Err(RunError::Interrupted);
            }
        };
        self.lines(load_started);
        if self.stage.cluster.lost().is_some() {
            return Ok(Some(Worked::default()));
        }
        let Some((key, error)) = missing.first() else {
            if announces {
                self.announce(&format!("loaded the keys ({keys}), starting clients"));
            }
            return Ok(None);
        };
        let failure = format!("cannot load the keys, including {}", Text(key.clone()));
        if !self.stage.cluster.paused().await.is_empty() {
            self.note_not_whole(failure).await;
            return Ok(Some(Worked::default()));
        }
        if let Some(trial) = self.try_load(key).await {
            return Ok(Some(Worked { failed_load: Some(trial), ..Worked::default() }));
        }
        Err(RunError::Loading(format!(
            "{failure} ({error:.300}); check whether the disk is full, and see the logs in {}",
            self.run.path().display()
        )))
    }

    /// Waits until the cluster is whole, and counts the keys. Returns true if it is whole.
    pub(super) async fn settle(
        &self,
        one_more_is_put: bool,
        monitor: Option<&Monitor<'_, UnderTest>>,
        serves: bool,
    ) -> bool {
        let (target, began) = (&self.stage.cluster, Instant::now());
        let failure = match monitor {
            Some(monitor) => {
                let health = if serves { monitor.await_health().await } else { Err(None) };
                match health {
                    Ok(()) => None,
                    Err(behind) => {
                        let missing = target.missing().await.or(behind);
                        let not_whole =
                            |missing: String| target.describe_unhealthy(began.elapsed(), &missing);
                        target.lost().or(missing.map(not_whole))
                    }
                }
            }
            None => {
                target.await_healthy(self.stage.whole_within()).await.err().map(|it| it.to_string())
            }
        };
        if let Some(failure) = &failure {
            let missing = format!("after the faults {failure}");
            self.progress.line(&missing);
            // The end of a process is in the history by itself, and a hurried run hardly waited.
            if target.lost().is_none() && !self.is_hurried() {
                self.note_not_whole(missing).await;
            }
        }
        let is_read_again = self.stage.workload.is_transactional();
        let phase = if is_read_again { "reading the keys again" } else { "counting the keys" };
        self.progress.phase(phase, None);
        // Without PD, or without most of the stores, waiting longer would not help.
        let is_patient = target.lost().is_none() && serves;
        let within = if is_patient { COUNT_WITHIN } else { COUNT_AFTER_LOSS_WITHIN };
        let within = self.patience(within);
        self.stage.count(self.recording, one_more_is_put, within).await;
        if is_read_again && self.stage.plan.config.target.capabilities().real_tikv {
            self.progress.phase("saving MVCC records", None);
            let (client, keys) = (self.stage.direct_library(), self.recording.written_keys());
            mvcc_dump::save(&client, keys, &self.run.mvcc(), self.patience(mvcc_dump::WITHIN))
                .await;
        }
        serves && failure.is_none()
    }

    /// Records that the cluster is not whole, and which of its processes hang.
    async fn note_not_whole(&self, missing: String) {
        self.recording.note(&Unhealthy { missing, paused: self.stage.cluster.paused().await });
    }
}
