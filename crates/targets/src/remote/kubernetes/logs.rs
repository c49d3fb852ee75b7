//! Copies a container's output into the run directory, across restarts and new pods.

use super::{Cluster, Pod};
use crate::redaction::OwnKeys;
use jiff::Timestamp;
use std::{
    fs::OpenOptions,
    io::Write,
    path::{Path, PathBuf},
};

#[derive(Debug)]
pub struct ContainerLog {
    container: String,
    /// The node's time of the last line that was copied or skipped.
    until: Timestamp,
    copy: PathBuf,
    keys: OwnKeys,
}

/// Splits the lines of `kubectl logs --timestamps`.
fn stamped(text: &str) -> impl Iterator<Item = (Timestamp, &str)> {
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines.filter_map(|(time, line)| Some((time.parse().ok()?, line)))
}

impl ContainerLog {
    pub fn from_now(
        cluster: &Cluster,
        pod: &str,
        container: &str,
        copy: &Path,
        keys: &OwnKeys,
    ) -> Result<Self, String> {
        let last = cluster.run(&["logs", pod, "-c", container, "--timestamps", "--tail=1"])?;
        let until = stamped(&last).next().map_or(Timestamp::UNIX_EPOCH, |it| it.0);
        Ok(Self { container: container.into(), until, copy: copy.into(), keys: keys.clone() })
    }

    /// Leaves the lines of a running successor of the container `id` for later, so that they are
    /// not taken for its last ones.
    pub fn update(&mut self, cluster: &Cluster, pod: &Pod, id: &str) -> Result<(), String> {
        let (since, container) =
            (format!("--since-time={:.0}", self.until), self.container.clone());
        let read = |which| {
            cluster.run(&["logs", pod.name(), "-c", &container, "--timestamps", &since, which])
        };
        // In this order, a restart between the two calls loses no line.
        let (current, previous) = (read("--previous=false"), read("--previous"));
        let is_wanted = pod.running().is_none_or(|it| it == id);
        for text in previous.iter().chain(current.iter().filter(|_| is_wanted)) {
            self.append(text).map_err(|why| format!("{}: {why}", self.copy.display()))?;
        }
        // A container that has not started has no log.
        if pod.running().is_some() && !pod.is_deleted() { current.map(drop) } else { Ok(()) }
    }

    fn append(&mut self, text: &str) -> std::io::Result<()> {
        let (mut new, copied) = (String::new(), self.until);
        for (time, line) in stamped(text).filter(|it| it.0 > copied) {
            new.extend([&self.keys.redact_log(line), "\n"]);
            self.until = self.until.max(time);
        }
        OpenOptions::new().create(true).append(true).open(&self.copy)?.write_all(new.as_bytes())
    }
}
