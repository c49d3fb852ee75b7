//! `record.json`: the processes and changes of one tester. Version 1, a [`TesterRecord`] as JSON.
//!
//! It is written atomically whenever something was started, ended or changed. It is trusted only
//! because it lies in the state directory.

use super::directory::{self, StateDirectory};
use crate::{
    UnderTestError,
    process::{Machine, ProcessIdentity, Whereabouts, killed_store::KilledStore},
    remote::host_shell::RecordedHost,
    undo::changes::Undo,
};
use nemesis::ProcessState;
use run_directory::plain_file::{self, CLUSTER_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, File, OpenOptions, TryLockError},
    io::{self, Write},
    path::{Path, PathBuf},
};
use tempfile::NamedTempFile;

const FORMAT: &str = "jepsen-tikv record";
const VERSION: u32 = 1;
const FILE: &str = "record.json";
pub(super) const LOCK: &str = "lock";

/// The processes and changes of one tester.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct TesterRecord {
    format: String,
    version: u32,
    /// The user that the tester ran as.
    pub uid: u32,
    /// The machine that the tester ran on.
    pub machine: Machine,
    /// The tester, or a cluster's supervisor.
    pub tester: ProcessIdentity,
    /// The directory of the run or the cluster.
    pub directory: PathBuf,
    /// The tester's working directory, on which the user's commands may depend. Earlier releases
    /// did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    working_directory: Option<PathBuf>,
    /// True if the record stays as long as the directory, also without processes.
    pub keeps: bool,
    /// The tester's started processes that have not ended as far as it knows.
    pub started: Vec<Started>,
    /// The changes to undo on a cluster that somebody else started.
    pub attached: Option<Undo>,
    /// The stores of such a cluster that are killed, or about to be.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub killed: Vec<KilledStore>,
    /// The directories of the control groups of processes that the tester started.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<PathBuf>,
    /// The directories over which the tester mounted small disks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<PathBuf>,
    /// The hosts on which faults may be active.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) hosts: Vec<RecordedHost>,
}

/// A process that a tester started.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Started {
    /// The process's name: `pd1`, `store-1`.
    pub name: String,
    /// The process's identity.
    pub process: ProcessIdentity,
    /// True if the process's children are in its process group and do not end with it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub leads_group: bool,
}

impl Started {
    /// A process that starts no others.
    pub fn new(name: String, process: ProcessIdentity) -> Self {
        Self { name, process, leads_group: false }
    }
}

/// A record in the state directory, of a living or a dead tester.
#[derive(Debug)]
pub struct LeftRecord {
    /// The folder of the record.
    pub folder: PathBuf,
    /// The record's content.
    pub record: TesterRecord,
}

impl TesterRecord {
    pub(super) fn begin(directory: &Path, keeps: bool) -> Result<Self, UnderTestError> {
        let no_proc = || UnderTestError::Unexpected("/proc has no entry for this process".into());
        Ok(Self {
            format: FORMAT.into(),
            version: VERSION,
            uid: nix::unistd::geteuid().as_raw(),
            machine: Machine::this(),
            tester: crate::process::own_program::identity().ok_or_else(no_proc)?,
            directory: fs::canonicalize(directory).map_err(UnderTestError::Io)?,
            // JSON has no place for a path that is not UTF-8.
            working_directory: std::env::current_dir().ok().filter(|path| path.to_str().is_some()),
            keeps,
            started: Vec::new(),
            attached: None,
            killed: Vec::new(),
            groups: Vec::new(),
            mounts: Vec::new(),
            hosts: Vec::new(),
        })
    }

    /// Returns true if the record is about this directory.
    pub(crate) fn is_of(&self, directory: &Path) -> bool {
        self.directory == directory
            || fs::canonicalize(directory).is_ok_and(|whole| self.directory == whole)
    }

    /// The directory in which the record's commands run; `None` = the current one. If it has been
    /// removed, relative paths must not find another program.
    pub(crate) fn commands_directory(&self) -> Option<&Path> {
        let directory = self.working_directory.as_deref()?;
        Some(if directory.is_dir() { directory } else { Path::new("/") })
    }

    /// Returns true if nothing is left to end or to undo.
    pub fn is_settled(&self) -> bool {
        let Self { started, attached, killed, groups, mounts, hosts, .. } = self;
        let is_undone = attached.is_none() && groups.is_empty() && mounts.is_empty();
        is_undone && started.is_empty() && killed.is_empty() && hosts.is_empty()
    }

    /// Writes the record into its folder atomically.
    pub fn write(&self, folder: &Path) -> Result<(), UnderTestError> {
        let text = serde_json::to_vec_pretty(self)?;
        let write = || {
            // Temporary files are readable by their owner alone.
            let mut file = NamedTempFile::with_prefix_in(".", folder)?;
            file.write_all(&text)?;
            file.as_file().sync_all()?;
            file.persist(folder.join(FILE)).map_err(|error| error.error)?;
            File::open(folder)?.sync_all()
        };
        write().map_err(|error: io::Error| UnderTestError::NotNoted(folder.into(), error))
    }
}

impl LeftRecord {
    /// Reads the record in a folder; `None` if it holds no record of this version.
    pub(super) fn read(folder: &Path) -> Option<Self> {
        Self::read_or_why(folder).ok()
    }

    /// Reads the record in a folder. The error says what is there instead.
    fn read_or_why(folder: &Path) -> Result<Self, String> {
        let file = folder.join(FILE);
        let text = match plain_file::read(&file, CLUSTER_BYTES_MAX) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let place = folder.display();
                return Err(format!(
                    "{place} is not a record: it has no {FILE}; inspect it, then remove it"
                ));
            }
            Err(error) => {
                let file = file.display();
                return Err(format!(
                    "{file} cannot be read as a record: {error}; fix it, or remove its directory"
                ));
            }
        };
        let place = folder.display();
        if let Err(error) = serde_json::from_slice::<serde::de::IgnoredAny>(&text) {
            return Err(format!(
                "{place} is a damaged record ({error}), so its run cannot be cleaned up: kill any \
                 remaining processes, then remove that directory"
            ));
        }
        let record = serde_json::from_slice::<TesterRecord>(&text).ok();
        let record = record.filter(|it| it.format == FORMAT && it.version == VERSION);
        let mut record = record.ok_or_else(|| {
            format!(
                "{place} is not a record of this version: run heal with the version that wrote \
                 it, or remove that directory"
            )
        })?;
        record.attached = record.attached.map(Undo::migrated);
        Ok(Self { folder: folder.to_owned(), record })
    }

    /// The path of the journal of paused processes.
    pub fn journal(&self) -> PathBuf {
        self.folder.join("nemesis.journal")
    }

    /// Returns true if the record's tester lives.
    pub fn lives(&self) -> bool {
        match self.record.machine.whereabouts() {
            Whereabouts::Here => self.record.tester.state() != ProcessState::Gone,
            Whereabouts::EarlierBoot => false,
            Whereabouts::OtherContainer | Whereabouts::Elsewhere => {
                !matches!(self.take(), Ok(Some(_)))
            }
        }
    }

    /// Reads the record again; `None` if it was removed. Reliable only while its lock is held.
    pub fn again(&self) -> Option<Self> {
        Self::read(&self.folder)
    }

    /// Takes the record's lock; `None` if its tester lives, or somebody else heals or removed it.
    pub fn take(&self) -> Result<Option<File>, UnderTestError> {
        let cannot = |error: io::Error| UnderTestError::State("lock", self.folder.clone(), error);
        let path = self.folder.join(LOCK);
        let opened = plain_file::open_with(&path, OpenOptions::new().append(true));
        let lock = match opened {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                // The record was removed, or only its lock was, which a dead tester does not need.
                let is_left = self.record.machine.whereabouts() == Whereabouts::Here
                    && self.record.tester.state() == ProcessState::Gone
                    && self.folder.join(FILE).exists();
                if !is_left {
                    return Ok(None);
                }
                let mut create = OpenOptions::new();
                plain_file::open_with(&path, create.append(true).create(true)).map_err(cannot)?
            }
            opened => opened.map_err(cannot)?,
        };
        match lock.try_lock() {
            Ok(()) => Ok(Some(lock)),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(cannot(error)),
        }
    }

    /// Removes the record.
    pub(crate) fn remove(&self, _held: &File) -> Result<(), UnderTestError> {
        remove(&self.folder)
    }
}

/// Removes a record's folder after renaming it, so that half a record is not taken for one.
pub(super) fn remove(folder: &Path) -> Result<(), UnderTestError> {
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    let hidden = folder.with_file_name(format!(".{name}.gone"));
    let state = folder.parent().unwrap_or(folder);
    let remove = || {
        let _changing = directory::changing(state)?;
        fs::rename(folder, &hidden)?;
        fs::remove_dir_all(&hidden)
    };
    remove().map_err(|error: io::Error| UnderTestError::State("remove", folder.into(), error))
}

impl StateDirectory {
    /// The records of all testers, living or dead, the oldest first.
    pub fn records(&self) -> Result<Vec<LeftRecord>, UnderTestError> {
        let cannot = |error| UnderTestError::State("read", self.path().to_owned(), error);
        let entries = fs::read_dir(self.path()).map_err(cannot)?.flatten();
        // A record whose name begins with a dot is unfinished, and nothing was started yet.
        let is_record = |entry: &fs::DirEntry| {
            let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
            is_folder && !entry.file_name().to_string_lossy().starts_with('.')
        };
        let mut folders: Vec<PathBuf> =
            entries.filter(is_record).map(|entry| entry.path()).collect();
        folders.sort();
        // `unreadable` is about the others.
        Ok(folders.iter().filter_map(|folder| LeftRecord::read(folder)).collect())
    }

    /// The folders that do not hold a record of this version, each in a sentence.
    pub fn unreadable(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path()).into_iter().flatten().flatten();
        let folders = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
        let is_hidden = |entry: &fs::DirEntry| entry.file_name().to_string_lossy().starts_with('.');
        let why = |folder: PathBuf| {
            let why = LeftRecord::read_or_why(&folder).err()?;
            // It may have been removed meanwhile.
            folder.exists().then_some(why)
        };
        folders.filter(|entry| !is_hidden(entry)).filter_map(|entry| why(entry.path())).collect()
    }
}
