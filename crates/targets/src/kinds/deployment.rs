//! The processes of a cluster, as [`crate::under_test`] needs them, by capability.
//!
//! In: stores by id. Out: the address and the process of each; processes killed, started again, and
//! terminated. Calls block, and are made off the runtime. It knows nothing of PD's view, of
//! workloads, or of the order of faults.

use crate::{
    UnderTestError,
    observe::exits::{IncarnationLog, ProcessExit},
    process::ProcessIdentity,
};
use histories::{
    FaultEvent, FaultStep,
    fault::{ExitDiagnosis, field},
};
use nemesis::{ProcessState, StoreId};
use std::{
    collections::BTreeMap,
    fmt,
    net::SocketAddr,
    path::{Path, PathBuf},
};

/// The address and the process of a store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StorePlace {
    /// The address for clients, `host:port`.
    pub address: String,
    /// The status port, if the store was started here.
    pub status: Option<SocketAddr>,
    /// The store's process, if it is known, on this machine, and was not killed.
    pub process: Option<ProcessIdentity>,
}

/// What every cluster can do: list its servers, notice their exits, and end the run.
pub trait Deployment: Send + fmt::Debug {
    /// The addresses of PD's members, `host:port`.
    fn pd_endpoints(&self) -> Vec<String>;

    /// The stores by id.
    fn stores(&self) -> BTreeMap<StoreId, StorePlace>;

    /// The members of PD that faults reach, each with its process if that runs on this machine.
    fn pds(&self) -> Vec<Option<ProcessIdentity>> {
        Vec::new()
    }

    /// The processes known to run here, with their names: stores, and PD where it is known.
    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let named =
            |(id, place): (StoreId, StorePlace)| Some((format!("store-{id}"), place.process?));
        self.stores().into_iter().filter_map(named).collect()
    }

    /// The names of the processes that a signal has stopped.
    fn paused(&self) -> Vec<String> {
        let running = self.running().into_iter();
        running.filter(|(_, it)| it.state() == ProcessState::Paused).map(|(name, _)| name).collect()
    }

    /// The processes that ended though nobody here killed them; each is returned once.
    fn ended_by_themselves(&mut self) -> Vec<EndedProcess>;

    /// Terminates the processes started here, and undoes the faults of others.
    fn terminate(&mut self);
}

/// A cluster whose stores are killed and started from this machine.
pub(crate) trait Restarts: Deployment {
    /// Kills stores in the same instant; they are gone when this returns.
    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError>;

    /// Starts killed stores again: same address, same data. Stores that run are left as they are.
    fn start_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError>;
}

/// A process that ended though nobody here killed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EndedProcess {
    /// The process's name: `store-2`, `pd1`.
    pub name: String,
    /// The id that PD gave the store, if the process is a store.
    pub store: Option<StoreId>,
    /// The exit status.
    pub status: String,
    /// The path of the process's log, if known.
    pub(crate) log: Option<PathBuf>,
    /// The diagnosis, if the process is a server whose log is known.
    pub exit: Option<ProcessExit>,
}

impl fmt::Display for EndedProcess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let diagnosis = self.exit.as_ref().map(|exit| &exit.diagnosis);
        match diagnosis.filter(|it| it.kind.is_finding()) {
            Some(finding) => write!(f, "{} {}", self.name, finding.kind.predicate())?,
            None => write!(f, "{} exited unexpectedly ({})", self.name, self.status)?,
        }
        if let Some(record) = diagnosis.and_then(ExitDiagnosis::quote) {
            write!(f, ": {record}")?;
        }
        self.log.iter().try_for_each(|log| write!(f, "; see {}", log.display()))
    }
}

impl EndedProcess {
    /// Returns true if the process was repaired and started again.
    pub(crate) fn is_repaired(&self) -> bool {
        self.exit.as_ref().is_some_and(|exit| exit.diagnosis.repair.is_some())
    }

    /// The process's end in a sentence, with the end of its log.
    pub(crate) fn in_full(&self) -> String {
        let has_record = self.exit.as_ref().is_some_and(|exit| exit.recorded_in.is_some());
        let tail = self.log_tail().filter(|_| !has_record).unwrap_or_default();
        let lines: Vec<&str> = tail.lines().collect();
        match lines.as_slice() {
            [] => self.to_string(),
            lines => format!("{self}; last log lines: {}", lines.join(" | ")),
        }
    }

    /// The process's end as a history describes it.
    pub fn to_event(&self) -> FaultEvent {
        // A history is read elsewhere, where the parent folders differ.
        let short = |log: &PathBuf| {
            let name = log.file_name().unwrap_or_default();
            Path::new("logs").join(name).display().to_string()
        };
        let mut event = FaultEvent::new(FaultStep::EndedByItself)
            .with(field::PROCESS, self.name.clone())
            .with(field::STORE, self.store)
            .with(field::STATUS, self.status.clone())
            .with(field::LOG, self.log.as_ref().map(short))
            .with(field::LOG_TAIL, self.log_tail());
        if let Some(exit) = &self.exit {
            event.set(field::DIAGNOSIS, exit.diagnosis.clone());
            event.set(field::AGO_MS, exit.detected.elapsed().as_millis() as u64);
        }
        event
    }

    fn log_tail(&self) -> Option<String> {
        match &self.exit {
            Some(exit) => Some(exit.log_tail.clone()),
            None => self.log.as_ref().map(|log| IncarnationLog::from_offset(log, 0).tail()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_its_log_and_of_what_it_printed_goes_with_it() {
        let dir = tempfile::tempdir().expect("a directory");
        let log = dir.path().join("store-2.log");
        let lines: Vec<String> = (0..2_000).map(|line| format!("line {line}\n\n")).collect();
        std::fs::write(&log, lines.concat()).expect("written");
        std::fs::write(dir.path().join("store-2.output.log"), "panicked: no leader\n")
            .expect("written");
        let ended = EndedProcess {
            name: "store-2".into(),
            store: Some(4),
            status: "signal: 6 (SIGABRT)".into(),
            log: Some(log),
            exit: None,
        };
        let said = ended.to_event();
        assert_eq!(said.get(field::LOG).as_deref(), Some("logs/store-2.log"));
        let tail = said.get(field::LOG_TAIL).expect("words");
        assert!(tail.starts_with("line 1995\n"), "{tail}");
        assert!(tail.ends_with("line 1999\npanicked: no leader\n"), "{tail}");
    }
}
