//! Calls `tester.sh` in the tester's pod, and copies files from there.

use super::manifests::TESTER;
use crate::remote::{kubernetes::Cluster, shell};
use std::{
    fs, io,
    path::{Component, Path},
    process::{Command, Stdio},
};

pub struct TesterPod<'a> {
    pub cluster: &'a Cluster,
    pub name: String,
}

impl TesterPod<'_> {
    /// The arguments of kubectl that call a function. `mode` is a flag such as `-it`.
    pub fn exec<'b>(&'b self, mode: &'b str, words: &[&'b str]) -> Vec<&'b str> {
        [&["exec", mode, &self.name, "-ctester", "--", "sh", "-c", TESTER, "sh"], words].concat()
    }

    pub fn call(&self, words: &[&str]) -> Result<String, String> {
        Ok(self.cluster.run(&self.exec("-q", words))?.trim().into())
    }

    /// Calls a function that reads its input.
    pub fn feed(&self, words: &[&str], bytes: &[u8]) -> Result<(), String> {
        self.cluster.feed(&self.exec("-i", words), bytes).map(drop)
    }

    /// Adds the contents of a directory in the pod to a local one.
    pub fn fetch(&self, remote: &Path, local: &Path) -> Result<(), String> {
        let fetch = || {
            fs::create_dir_all(local)?;
            let unpacked = tempfile::TempDir::with_prefix_in(".from-pod-", local)?;
            let remote = remote.to_string_lossy();
            let mut send =
                shell::command(&self.cluster.kubectl, &self.exec("-q", &["send", &remote]));
            let mut sender = send.stdin(Stdio::null()).stdout(Stdio::piped()).spawn()?;
            let archive = sender.stdout.take().map_or_else(Stdio::null, Stdio::from);
            let unpack = ["-xzmf", "-", "--no-same-owner", "--no-same-permissions", "-C"];
            let status =
                Command::new("tar").args(unpack).arg(unpacked.path()).stdin(archive).status();
            if !sender.wait()?.success() | !status?.success() {
                return Err(io::Error::other("the transfer failed"));
            }
            merge(unpacked.path(), local)
        };
        let fetched = fetch().or_else(|_| fetch());
        fetched.map_err(|why| format!("cannot copy the results to {}: {why}", local.display()))
    }
}

/// Moves files and directories, and links that stay below their own directory.
fn merge(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (source, target, kind) = (entry.path(), to.join(entry.file_name()), entry.file_type()?);
        let is_inner = fs::read_link(&source)
            .is_ok_and(|it| it.components().all(|part| matches!(part, Component::Normal(_))));
        // The local file counts earlier runs too.
        let is_summary = entry.file_name() == "coverage.json" && target.exists();
        if kind.is_dir() {
            merge(&source, &target)?;
        } else if is_inner || kind.is_file() && !is_summary {
            fs::rename(source, target)?;
        }
    }
    Ok(())
}
