//! Finds what an earlier run left in the cluster, and removes it unless its launcher lives.

use super::{Launcher, OWNED, REMOVED_WITHIN, Task, startup::STARTS_WITHIN, tester_pod::TesterPod};
use crate::{
    UnderTestError::{self, NotUndone, Process, Unsuited},
    remote::kubernetes::pod::{items, text},
};
use jiff::Timestamp;
use nemesis::polling::poll_until_blocking;
use serde_json::Value;
use std::{path::Path, thread::sleep, time::Duration};

/// A launcher that has not renewed its lease for this many seconds is dead.
const SILENCE_S: u64 = 25;

impl Launcher {
    /// Removes what a dead launcher left, after copying its results into `saved_in`. Returns true
    /// if there was anything.
    pub fn heal(&mut self, saved_in: &Path) -> Result<bool, UnderTestError> {
        let left = self.cluster.list(OWNED, &self.cluster.own_selector()).map_err(Process)?;
        if left.is_empty() {
            self.cluster.servers().map_err(Unsuited)?;
        } else {
            if let Some(pod) = self.abandoned_pod()? {
                pod.call(&["interrupt"]).map_err(NotUndone)?;
                poll_until_blocking(REMOVED_WITHIN, Duration::from_secs(1), || {
                    pod.call(&["is_running"]).is_err()
                });
                pod.fetch(Path::new("."), saved_in).map_err(NotUndone)?;
                text::note(format_args!(
                    "saved an abandoned run's files in {}",
                    saved_in.display()
                ));
            } else if left.iter().any(is_starting) {
                let job = self.cluster.own_name();
                return Err(Unsuited(format!(
                    "another tester is starting; if not, delete the Job {job}"
                )));
            }
            self.remove().map_err(NotUndone)?;
            text::note(format_args!("removed an earlier run's objects beside {}", self.cluster));
        }
        Ok(self.undo_lost_run()? || !left.is_empty())
    }

    /// Returns true if an earlier run has left objects under the cluster's present name.
    pub(super) fn has_leftovers(&self) -> Result<bool, String> {
        let copy = self.cluster.get(&["configmap", &self.cluster.own_name()])?;
        Ok(!copy.is_null() || !self.cluster.list(OWNED, &self.cluster.own_selector())?.is_empty())
    }

    /// Undoes the changes of a tester that died, from a new pod. Returns true if there were any.
    pub fn undo_lost_run(&mut self) -> Result<bool, UnderTestError> {
        let copy = self.cluster.get(&["configmap", &self.cluster.own_name()]).map_err(Process)?;
        // With a Job, the record is that of a tester that has started meanwhile.
        if copy.is_null()
            || !self.cluster.get(&["job", &self.cluster.own_name()]).map_err(Process)?.is_null()
        {
            return Ok(false);
        }
        text::note("a run left changes in the cluster: starting a pod to undo them");
        let why_no_agents =
            self.cluster.why_no_agents.take_if(|_| copy["data"]["agents"] == "true");
        let task = Task { arguments: vec!["heal".into()], is_aside: true, ..Task::default() };
        let code = self.run(&task, &|| 0);
        self.cluster.why_no_agents = why_no_agents.or(self.cluster.why_no_agents.take());
        let again =
            || NotUndone(format!("not everything was undone: run `{}`", self.heal_command()));
        (code? == 0).then_some(true).ok_or_else(again)
    }

    pub(super) fn heal_command(&self) -> String {
        let cluster = self.cluster.to_string();
        let mut words =
            vec!["jepsen-tikv", "heal", "--kubernetes", &cluster, "--image", &self.image];
        let overrides = self.overrides.to_string();
        if !self.overrides.is_null() {
            words.extend(["--pod-overrides", &overrides]);
        }
        text::shell::shell_command(words)
    }

    /// The running pod of a dead launcher. Fails if that launcher lives.
    fn abandoned_pod(&self) -> Result<Option<TesterPod<'_>>, UnderTestError> {
        let Some(pod) = self.tester_pod().map_err(Process)? else { return Ok(None) };
        let mut last = 0;
        while last < SILENCE_S {
            let age = pod.call(&["lease_age"]).map_err(Process)?.parse().unwrap_or(SILENCE_S);
            if age < last {
                let why =
                    format!("another tester is using {}, in the pod {}", self.cluster, pod.name);
                return Err(Unsuited(why));
            }
            last = age;
            sleep(Duration::from_secs(1));
        }
        Ok(Some(pod))
    }
}

/// Returns true for an unfinished Job whose launcher may still wait for its pod.
#[expect(clippy::disallowed_methods, reason = "Kubernetes records dates")]
fn is_starting(object: &Value) -> bool {
    let created = text(&object["metadata"]["creationTimestamp"]).parse::<Timestamp>();
    object["kind"] == "Job"
        && items(&object["status"]["conditions"]).is_empty()
        && created.is_ok_and(|it| Timestamp::now() < it + STARTS_WITHIN)
}
