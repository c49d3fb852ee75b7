//! One Job: starts its pod and the agents, runs a command there, and fetches the results.

use super::{Launcher, Task, manifests::Manifests, tester_pod::TesterPod};
use crate::remote::{host_shell::waiting::retried, kubernetes::Pod};
use parking_lot::Mutex;
use std::{
    collections::BTreeSet,
    path::Path,
    sync::mpsc::{self, RecvTimeoutError},
    time::Duration,
};

const RENEW_EVERY: Duration = Duration::from_secs(5);
/// The longest outage of the API that the launcher waits out.
pub const RECONNECT_WITHIN: Duration = Duration::from_mins(2);
const FETCH_ATTEMPTS: u32 = 3;

pub struct Session<'a> {
    pub launcher: &'a Launcher,
    pub servers: Vec<Pod>,
    /// The Job's UID.
    pub job: String,
    /// The number of times that the user has interrupted.
    pub signals: &'a (dyn Fn() -> u8 + Sync),
    /// The nodes that had no room for an agent's requests. It is locked while agents are replaced.
    pub full_nodes: Mutex<BTreeSet<String>>,
}

/// Why a session has no result.
pub enum Broken {
    /// Nothing is left in the pod.
    Empty(String),
    /// The pod may still have results.
    Unfetched(String),
}

impl Session<'_> {
    pub fn manifests(&self) -> Manifests<'_> {
        self.launcher.manifests(&self.servers, Some(&self.job))
    }

    /// Returns the command's exit code.
    pub fn run(&self, task: &Task) -> Result<u8, Broken> {
        let pod = self.start().map_err(Broken::Empty)?;
        std::thread::scope(|scope| {
            // A slow call for the agents must not delay the lease.
            let _stops = [true, false].map(|is_lease| {
                let ((stop, stopped), pod) = (mpsc::channel::<()>(), &pod);
                scope.spawn(move || {
                    while stopped.recv_timeout(RENEW_EVERY) == Err(RecvTimeoutError::Timeout) {
                        let done = if is_lease {
                            pod.call(&["renew"]).map(drop)
                        } else {
                            self.add_agents()
                        };
                        let _ = done.inspect_err(|error| tracing::debug!(%error, "will try again"));
                    }
                });
                stop
            });
            self.prepare(&pod, task).map_err(Broken::Empty)?;
            let ended = self.execute(&pod, task)?;
            for (remote, local) in &task.outputs {
                self.fetch(&pod, remote, local)?;
            }
            ended
                .flaw
                .filter(|_| ended.code == 0)
                .map_or(Ok(ended.code), |it| Err(Broken::Empty(it)))
        })
    }

    fn prepare(&self, pod: &TesterPod<'_>, task: &Task) -> Result<(), String> {
        let image = &self.launcher.image;
        if let Some(program) = retried(|| pod.call(&["lacking"]))?.lines().next() {
            return Err(format!("the image {image} lacks {program}: build it from the Dockerfile"));
        }
        if let Some(own) = &task.version {
            let printed = retried(|| pod.call(&["jepsen-tikv", "--version"]))
                .map_err(|why| format!("the tester in the image {image} does not run: {why}"))?;
            if printed != format!("jepsen-tikv {own}") {
                text::note(format_args!(
                    "warning: the image {image} has {printed}, but this is {own}; the test runs \
                     with the image's version"
                ));
            }
        }
        if self.launcher.cluster.why_no_agents.is_none() {
            self.await_pods("agent")?;
        }
        for (file, bytes) in &task.inputs {
            retried(|| pod.feed(&["receive", &file.to_string_lossy()], bytes))?;
        }
        if (self.signals)() > 0 { Err("interrupted".into()) } else { Ok(()) }
    }

    fn fetch(&self, pod: &TesterPod<'_>, remote: &Path, local: &Path) -> Result<(), Broken> {
        let mut fetched = pod.fetch(remote, local);
        for _ in 1..FETCH_ATTEMPTS {
            if fetched.is_err() {
                self.reconnect(pod, &["renew"])?;
                fetched = pod.fetch(remote, local);
            }
        }
        fetched.map_err(Broken::Unfetched)
    }
}
