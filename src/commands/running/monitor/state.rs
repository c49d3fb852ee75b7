//! A monitor's folder: its numbers, on disk after every part, and the runs that it keeps.
//!
//! `monitor.json`, format version 1: `{"format":"jepsen-tikv monitor","version":1,"seed":…,
//! "cluster-id":…,"parts":…,"verdicts":{"valid":…,"unknown":…,"invalid":…,"failed":…},"crashed":…}`.
//! `part/` is the run directory of the part in progress, `findings/NUMBER/` those of the first
//! invalid parts. One monitor at a time holds `lock`.

use crate::failure::{Exit, Failure};
use run_directory::{
    RunDirectory,
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    fs::{File, OpenOptions, TryLockError},
    io::ErrorKind,
    path::{Path, PathBuf},
};

const FORMAT: &str = "jepsen-tikv monitor";
const VERSION: u32 = 1;
/// The number of invalid parts whose files stay, so that a cluster that stays broken does not fill
/// the disk. The first ones say most.
const FINDINGS_MAX: usize = 20;

/// The numbers that outlive a restart.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct MonitorState {
    format: String,
    version: u32,
    /// The seed of the first part; each further part has the next one.
    pub seed: u64,
    /// PD's id of the cluster that the numbers describe, once a monitor has reached it.
    #[serde(default)]
    cluster_id: Option<u64>,
    /// The number of parts that were begun.
    pub parts: u64,
    /// The number of parts by verdict.
    pub verdicts: BTreeMap<String, u64>,
    /// The number of invalid parts whose only finding was a server crash.
    #[serde(default)]
    pub crashed: u64,
}

/// A monitor's folder, held by this process alone.
#[derive(Debug)]
pub struct MonitorFolder {
    path: PathBuf,
    /// The numbers so far.
    pub state: MonitorState,
    /// Released by the kernel, however this process ends.
    lock: File,
}

impl Drop for MonitorFolder {
    fn drop(&mut self) {
        // Closing is not enough while a child that another thread has forked holds a copy.
        let _ = self.lock.unlock();
    }
}

impl MonitorFolder {
    /// Opens the folder to go on where the last monitor left off, or makes it.
    pub fn open(path: &Path) -> Result<Self, Failure> {
        let cannot = |error: std::io::Error| {
            Failure::target_or_disk(format!(
                "cannot create {}: {error}; pass a writable --dir",
                path.display()
            ))
        };
        std::fs::create_dir_all(path).map_err(cannot)?;
        let path = std::path::absolute(path).map_err(cannot)?;
        // A monitor writes its state before any part, and deletes `part` without asking.
        if path.join("part").exists() && !path.join("monitor.json").exists() {
            return Err(Failure::usage(format!(
                "{} is not a monitor's folder, and has an entry named part: choose another --dir",
                path.display()
            )));
        }
        let mut options = OpenOptions::new();
        let lock = plain_file::open_with(&path.join("lock"), options.create(true).append(true));
        let lock = lock.map_err(cannot)?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                return Err(Failure::target_or_disk(format!(
                    "another monitor is using {}: choose another --dir",
                    path.display()
                )));
            }
            Err(TryLockError::Error(error)) => return Err(cannot(error)),
        }
        let state = Self::read(&path.join("monitor.json"))?;
        Ok(Self { path, state, lock })
    }

    fn read(file: &Path) -> Result<MonitorState, Failure> {
        let refused = |reason: &str| {
            let sentence = format!("{}: {reason}; choose another --dir", file.display());
            Failure::new(Exit::Malformed, sentence)
        };
        match plain_file::json::<MonitorState>(file, SMALL_BYTES_MAX) {
            Ok(state) if state.format == FORMAT && state.version == VERSION => Ok(state),
            Ok(_) => Err(refused("not a monitor state file of this version")),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(MonitorState {
                format: FORMAT.into(),
                version: VERSION,
                seed: u64::from(rand::random::<u32>()),
                cluster_id: None,
                parts: 0,
                verdicts: BTreeMap::new(),
                crashed: 0,
            }),
            Err(error) => Err(refused(&error.to_string())),
        }
    }

    /// Ties the folder to a cluster. Fails if it already belongs to another.
    pub fn tie_to(&mut self, cluster_id: u64) -> Result<(), Failure> {
        match self.state.cluster_id {
            Some(own) if own == cluster_id => Ok(()),
            Some(own) => Err(Failure::usage(format!(
                "{} has the results of cluster {own}, but PD is that of cluster {cluster_id}: \
                 choose another --dir",
                self.path.display()
            ))),
            None => {
                self.state.cluster_id = Some(cluster_id);
                self.write()
            }
        }
    }

    /// The run directory of the part in progress, if there is one: behind a restart, it is of a
    /// part that nobody judged.
    pub fn part(&self) -> Option<RunDirectory> {
        let path = self.path.join("part");
        path.is_dir().then(|| RunDirectory::at(path))
    }

    /// Begins the next part, in an empty run directory.
    pub fn begin(&mut self) -> Result<RunDirectory, Failure> {
        self.drop_part()?;
        self.state.parts += 1;
        self.write()?;
        let path = self.path.join("part");
        std::fs::create_dir(&path).map_err(Failure::target_or_disk)?;
        Ok(RunDirectory::at(path))
    }

    /// Counts the end of a part.
    pub fn count(&mut self, verdict: &str) -> Result<(), Failure> {
        *self.state.verdicts.entry(verdict.to_owned()).or_default() += 1;
        self.write()
    }

    /// Removes the files of the part.
    pub fn drop_part(&self) -> Result<(), Failure> {
        match std::fs::remove_dir_all(self.path.join("part")) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(Failure::target_or_disk(error))
            }
            _ => Ok(()),
        }
    }

    /// Keeps the part as a finding, if there is room; otherwise its files are removed.
    pub fn keep_part(&self) -> Result<Option<RunDirectory>, Failure> {
        let findings = self.path.join("findings");
        std::fs::create_dir_all(&findings).map_err(Failure::target_or_disk)?;
        let kept = std::fs::read_dir(&findings).map_err(Failure::target_or_disk)?.count();
        if kept >= FINDINGS_MAX {
            return self.drop_part().map(|()| None);
        }
        let finding = findings.join(format!("{:06}", self.state.parts));
        std::fs::rename(self.path.join("part"), &finding).map_err(Failure::target_or_disk)?;
        Ok(Some(RunDirectory::at(finding)))
    }

    fn write(&self) -> Result<(), Failure> {
        let text = serde_json::to_vec_pretty(&self.state).map_err(Failure::software)?;
        Ok(write_whole(&self.path.join("monitor.json"), &text)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_monitor_goes_on_where_it_left_off_and_keeps_a_bounded_number_of_findings() {
        let directory = tempfile::tempdir().expect("a directory");
        let mut folder = MonitorFolder::open(directory.path()).expect("opened");
        let refused = MonitorFolder::open(directory.path()).expect_err("held");
        assert!(refused.sentence.contains("another monitor"), "{refused}");
        for number in 0..=FINDINGS_MAX {
            let part = folder.begin().expect("begun");
            std::fs::write(part.history(), "").expect("written");
            folder.count("invalid").expect("counted");
            let kept = folder.keep_part().expect("kept or dropped");
            assert_eq!(kept.is_some(), number < FINDINGS_MAX);
            assert!(folder.part().is_none());
        }
        folder.begin().expect("begun");
        let state = folder.state.clone();
        drop(folder);

        let folder = MonitorFolder::open(directory.path()).expect("opened");
        assert_eq!(folder.state, state);
        assert_eq!((state.parts, state.verdicts["invalid"]), (22, 21));
        assert!(folder.part().is_some(), "nobody judged it yet");
    }

    #[test]
    fn a_folder_belongs_to_its_first_cluster() {
        let directory = tempfile::tempdir().expect("a directory");
        let open = || MonitorFolder::open(directory.path()).expect("opened");
        open().tie_to(7).expect("the first");
        open().tie_to(7).expect("the same");
        assert_eq!(open().tie_to(8).expect_err("another").exit, Exit::Usage);
    }

    #[test]
    fn a_part_that_no_monitor_wrote_is_left_alone() {
        let directory = tempfile::tempdir().expect("a directory");
        std::fs::create_dir(directory.path().join("part")).expect("created");
        assert_eq!(MonitorFolder::open(directory.path()).expect_err("foreign").exit, Exit::Usage);
    }
}
