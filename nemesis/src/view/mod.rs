//! What a [`Cluster`](crate::Cluster) reports to a nemesis: its stores, regions and processes.
//!
//! Stores are named by id everywhere. The answer to a fault is the *observed* state of the process,
//! not the fact that a signal was sent.

#![expect(clippy::disallowed_types, reason = "the time of a signal to a real process")]

pub(crate) mod membership;

use serde::{Deserialize, Serialize};
use std::{pin::Pin, time::Instant};
use thiserror::Error;

/// A store's id, given by PD.
pub type StoreId = u64;

/// A region's id.
pub type RegionId = u64;

/// A future of an answer.
pub type Pending<'a, T> = Pin<Box<dyn Future<Output = Result<T, TargetError>> + Send + 'a>>;

/// A store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Store {
    /// The store's id.
    pub id: StoreId,
    /// The store's address, `host:port`.
    pub address: String,
    /// The PID of the store's process, if that runs on this machine and is alive.
    pub pid: Option<u32>,
}

/// One of the workload's regions, as PD knows it now.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Region {
    /// The region's id.
    pub id: RegionId,
    /// The region's first key.
    #[serde(skip)]
    pub start_key: Vec<u8>,
    /// The key after the region's last one; empty = none.
    #[serde(skip)]
    pub end_key: Vec<u8>,
    /// The version of its epoch: it grows with every change of the bounds.
    #[serde(skip)]
    pub version: u64,
    /// The store of its leader; `None` = PD knows of none.
    pub leader: Option<StoreId>,
    /// The stores of its voters, the leader's among them.
    pub voters: Vec<StoreId>,
    /// The stores of its learners.
    pub learners: Vec<StoreId>,
}

/// The members of PD.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pds {
    /// The number of members.
    pub count: u32,
    /// The leader, counted from 1; `None` = nobody leads now.
    pub leader: Option<u32>,
}

/// The observed state of a store's process after an action on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct SeenProcess {
    /// The store.
    pub store: StoreId,
    /// The PID of the store's process, if it has one.
    pub pid: Option<u32>,
    /// The state of the process.
    pub state: ProcessState,
    /// The time of the signal that led to this state, if it was noted.
    #[serde(skip)]
    pub signalled: Option<Instant>,
}

/// The reason that a target did not carry out a request.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum TargetError {
    /// This kind of target cannot do it at all.
    #[error("this target cannot {0}")]
    Unsupported(&'static str),
    /// The target has no such store.
    #[error("there is no store-{0}")]
    NoSuchStore(StoreId),
    /// Another user of the cluster has changed the setting, so it was left alone.
    #[error("{0}")]
    ChangedByOthers(String),
    /// The target tried, and failed.
    #[error("{0}")]
    Failed(String),
}

/// The state of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProcessState {
    /// At least one of its threads runs.
    Running,
    /// All of its threads are stopped (`T`).
    #[serde(rename = "stopped")]
    Paused,
    /// The process is gone, or dead and not yet reaped.
    Gone,
}

impl ProcessState {
    /// The state's name in a history.
    pub fn name(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Paused => "stopped",
            Self::Gone => "gone",
        }
    }
}

impl From<ProcessState> for histories::cluster_sample::ProcessWord {
    fn from(state: ProcessState) -> Self {
        match state {
            ProcessState::Running => Self::Running,
            ProcessState::Paused => Self::Paused,
            ProcessState::Gone => Self::Gone,
        }
    }
}
