//! `spec.json` in a cluster's directory: the options that it was started with.
//!
//! Version 1 is a [`Spec`] as JSON: `{"format":"jepsen-tikv cluster
//! spec","version":1,"tag":…,"keep-data":…,"shape":…,"host":…,
//! "started-at":…,"supervisor":{"pid":…},"pd":"HOST:PORT","dashboard":"http://…"}`. `pd` and
//! `dashboard` are absent until the cluster serves, and `supervisor` after it was shut down.
//! The processes and addresses are in `cluster.json` beside it
//! (`crates/targets/src/kinds/local_cluster/cluster_file.rs`). The cluster's life and its supervisor are
//! taken only from the user's state directory ([`targets::undo::state`]), because a directory may come
//! from somebody else.

use super::{directory::ClusterDirectory, migrate, options::ClusterOptions};
use crate::failure::Failure;
use plan::config::ClusterShape;
use run_directory::{
    plain_file::{self, CLUSTER_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use targets::{
    process::ProcessIdentity,
    undo::state::{self, LeftRecord},
};

const FORMAT: &str = "jepsen-tikv cluster spec";
const VERSION: u32 = 1;

/// The options that a cluster was started with.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Spec {
    format: String,
    version: u32,
    /// The cluster's tag.
    pub tag: String,
    /// True if the data outlives the cluster.
    pub keep_data: bool,
    /// The cluster's shape; its ports are in `cluster.json`.
    pub shape: ClusterShape,
    /// The address that every process listens on.
    pub host: IpAddr,
    /// The time of the last start, UTC.
    pub started_at: String,
    /// The running supervisor, for other programs. It is never read back.
    #[serde(skip_serializing_if = "Option::is_none", skip_deserializing)]
    pub supervisor: Option<ProcessIdentity>,
    /// PD's address, once the cluster serves; those of several PDs are separated by commas.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pd: Option<String>,
    /// The dashboard's address, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dashboard: Option<String>,
}

/// The life of a cluster: running or not.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Life {
    /// The supervisor runs.
    Up,
    /// The cluster was ended in order.
    Down,
    /// The supervisor was killed, and its processes with it.
    SupervisorGone,
    /// Somebody else started the cluster.
    #[default]
    Foreign,
}

impl Spec {
    /// The options of a cluster that starts now.
    #[expect(clippy::disallowed_methods, reason = "a date for people to read")]
    pub fn new(options: &ClusterOptions, shape: ClusterShape) -> Self {
        Self {
            format: FORMAT.into(),
            version: VERSION,
            tag: options.directory.tag().to_owned(),
            keep_data: options.keeps_data(),
            shape,
            host: options.flags.host,
            started_at: jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string(),
            supervisor: ProcessIdentity::own(),
            pd: None,
            dashboard: None,
        }
    }

    /// Reads the options of a directory; `None` if there are none.
    pub fn read(directory: &ClusterDirectory) -> Result<Option<Self>, Failure> {
        let path = directory.spec();
        let text = match plain_file::read(&path, CLUSTER_BYTES_MAX) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            Err(error) => {
                let sentence = format!("cannot read {}: {error}", path.display());
                return Err(Failure::target_or_disk(sentence));
            }
        };
        let foreign = |why: String| {
            Failure::target_or_disk(format!(
                "{} is not a cluster specification of this version ({why}); use the version that \
                 created it, or remove {}",
                path.display(),
                directory.path().display()
            ))
        };
        let spec: Self =
            serde_json::from_slice(&text).map_err(|error| foreign(error.to_string()))?;
        if spec.format != FORMAT || spec.version != VERSION {
            return Err(foreign(format!("{:?}, version {}", spec.format, spec.version)));
        }
        Ok(Some(spec))
    }

    /// Rewrites the file of a cluster that was shut down without its supervisor.
    pub fn remove_supervisor(directory: &ClusterDirectory) -> Result<(), Failure> {
        let spec = Self::read(directory)?;
        spec.map_or(Ok(()), |spec| Self { supervisor: None, ..spec }.write(directory))
    }

    /// Writes the whole file.
    pub fn write(&self, directory: &ClusterDirectory) -> Result<(), Failure> {
        let text = serde_json::to_vec_pretty(self).map_err(Failure::software)?;
        Ok(write_whole(&directory.spec(), &text)?)
    }
}

impl Life {
    /// Returns the life of the cluster in a directory, and its record. A cluster without a record
    /// in this user's state directory is somebody else's, unless it is stopped and can be adopted.
    pub fn of(directory: &ClusterDirectory) -> (Self, Option<LeftRecord>) {
        let record = state::of_directory(directory.path());
        let life = match &record {
            Some(record) if record.lives() => Self::Up,
            Some(record) if record.record.is_settled() => Self::Down,
            Some(_) => Self::SupervisorGone,
            None if migrate::predates_records(directory) && !directory.is_locked() => Self::Down,
            None if directory.spec().exists() => Self::Foreign,
            None => Self::Down,
        };
        (life, record)
    }

    /// Returns the word for this life.
    pub fn name(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Down => "down",
            Self::SupervisorGone => "supervisor-gone",
            Self::Foreign => "foreign",
        }
    }
}
