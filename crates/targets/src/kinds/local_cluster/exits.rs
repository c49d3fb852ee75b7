//! Tracks the incarnation of a process, so that its exit is attributed to the right cause.
//!
//! An injected error excuses only the incarnation that met it. That one may exit long after the
//! fault was healed; it is then a late exit, and has to be restarted.

use super::{
    incarnation::Incarnation,
    launcher::{ENDED_ON_ITS_DISK, STARTED_AGAIN, Slot},
};
use crate::{
    faults::{
        failpoints::{FAULT_MARKER, USER_MARKER},
        fuse::DiskCondition,
    },
    kinds::deployment::EndedProcess,
    observe::exits::{Circumstances, IncarnationLog},
};
use histories::fault::ExitKind;
use nix::sys::signal::Signal;
use std::{
    net::TcpStream,
    os::unix::process::ExitStatusExt,
    process::ExitStatus,
    time::{Duration, Instant},
};

/// The number of consecutive starts that fail without a record before the server is blamed. TiKV
/// often exits from a start-up error before its asynchronous logger has written the FATAL record.
const SILENT_FAILURES_MIN: u32 = 3;
/// The time in which another program that took a server's port accepts a connection.
const CONNECT_WITHIN: Duration = Duration::from_millis(200);

/// The end of a process that panicked because the user's failpoint told it to.
const ENDED_AT_OWN_FAILPOINT: &str = "crashed at a failpoint of --failpoint";

impl Slot {
    /// Begins an incarnation, just before the process is started.
    pub fn begin_incarnation(&mut self) {
        let (log, disk_errors) = (IncarnationLog::from_now(&self.log), self.disk_errors());
        let silent_failures =
            if self.incarnation.has_served { 0 } else { self.incarnation.silent_failures };
        self.incarnation = Incarnation {
            log,
            disk_errors,
            silent_failures,
            disk_stalls: self.disk_stalls(),
            is_inspected: self.incarnation.is_inspected,
            ..Incarnation::default()
        };
    }

    /// Notes the injected errors that the process met since the last call.
    pub fn note_injected_errors(&mut self) {
        let disk_errors = self.disk_errors();
        if disk_errors > self.incarnation.disk_errors || self.is_starved() {
            self.incarnation.met_error = Some(Instant::now());
        }
        self.incarnation.disk_errors = disk_errors;
    }

    /// Returns true if the store chose to exit, as TiKV does, on a disk that a fault has stalled.
    pub fn gave_up_on_disk(&self) -> bool {
        let message = || self.incarnation.log.record().and_then(|(record, _)| record.message);
        self.disk_stalls() > self.incarnation.disk_stalls
            && message().is_some_and(|it| it.contains("fail-fast:"))
    }

    pub fn disk_stalls(&self) -> u64 {
        self.disk.as_ref().map_or(0, |disk| disk.counts().hung + disk.counts().slowed)
    }

    /// Notes that the process exited though the tester did not kill it.
    pub fn died(&mut self, status: ExitStatus) {
        let earlier = self.by_itself.len();
        self.diagnose(status.to_string(), status.signal().and_then(|it| it.try_into().ok()));
        // The tester's own failures to execute a server have other exit codes.
        let is_own =
            !self.incarnation.has_served && status.code() == Some(1) && !self.is_port_taken();
        let exit = self.by_itself.get_mut(earlier).and_then(|it| it.exit.as_mut());
        // A server that logged nothing at all may be on a full disk.
        let silent =
            exit.filter(|it| is_own && it.recorded_in.is_none() && !it.log_tail.is_empty());
        let failures = &mut self.incarnation.silent_failures;
        *failures = if silent.is_some() { *failures + 1 } else { 0 };
        if let Some(exit) = silent.filter(|_| *failures >= SILENT_FAILURES_MIN) {
            exit.diagnosis.kind = ExitKind::FailedRestart;
            exit.diagnosis.message = Some("exits at every start without a FATAL record".into());
        }
    }

    /// Notes that the tester killed the process. A real server may have been exiting from a panic.
    pub fn killed(&mut self) {
        self.ended = Some("killed".into());
        if self.is_foreign && self.incarnation.log.record().is_some() {
            self.diagnose("killed while it was exiting".into(), None);
        }
        if self.ended.as_deref() == Some(ENDED_AT_OWN_FAILPOINT) {
            // The fault that killed it decides when it runs again.
            self.ended = Some("killed".into());
        }
    }

    /// Returns true if the process exited from a fault that is healed or at the user's failpoint,
    /// and can be restarted now.
    pub fn is_late_exit(&self) -> bool {
        if self.ended.as_deref() == Some(ENDED_AT_OWN_FAILPOINT) {
            return true;
        }
        if !self.incarnation.outlived_fault || self.ended.as_deref() != Some(ENDED_ON_ITS_DISK) {
            return false;
        }
        let mut is_healthy = !self.is_starved();
        if let Some(disk) = &self.disk {
            disk.change(|it| is_healthy &= *it == DiskCondition::HEALTHY);
        }
        is_healthy
    }

    fn diagnose(&mut self, status: String, signal: Option<Signal>) {
        if self.incarnation.is_inspected {
            self.ended = Some(status);
            return;
        }
        self.note_injected_errors();
        let Incarnation { log, has_served, met_error, .. } = &self.incarnation;
        let message = log.record().and_then(|(record, _)| record.message).unwrap_or_default();
        if message.contains(FAULT_MARKER) {
            self.ended = Some("crashed at a fault's failpoint".into());
            return;
        }
        if message.contains(USER_MARKER) {
            self.ended = Some(ENDED_AT_OWN_FAILPOINT.into());
            return;
        }
        let since_injected_error = met_error.map(|at| at.elapsed());
        let circumstances = Circumstances { signal, at_start: !has_served, since_injected_error };
        let Some(mut exit) = log.diagnose(circumstances).filter(|_| !self.gave_up_on_disk()) else {
            self.ended = Some(ENDED_ON_ITS_DISK.into());
            return;
        };
        if self.incarnation.was_launched_without_pd && !has_served {
            // Its fault starts it again in either case, once PD is back.
            if exit.diagnosis.kind == ExitKind::Unexplained {
                self.ended = Some("gave up waiting for PD".into());
                return;
            }
            exit.diagnosis.repair = Some(STARTED_AGAIN.into());
        }
        self.ended = Some(status.clone());
        let log = exit.recorded_in.clone().or_else(|| Some(self.log.clone()));
        let name = self.name.clone();
        self.by_itself.push(EndedProcess { name, store: None, status, log, exit: Some(exit) });
    }

    fn is_port_taken(&self) -> bool {
        let mut own =
            std::iter::once(self.addr).chain(self.status_addr).filter(|it| it.port() != 0);
        own.any(|addr| TcpStream::connect_timeout(&addr, CONNECT_WITHIN).is_ok())
    }

    fn disk_errors(&self) -> u64 {
        self.disk.as_ref().map_or(0, |disk| disk.counts().errors())
    }

    /// Returns true while a fault withholds a resource whose errors the tester cannot count.
    fn is_starved(&self) -> bool {
        self.small_disk.as_ref().is_some_and(|disk| disk.may_end_process())
            || self.group.as_ref().is_some_and(|group| group.may_end_process())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kinds::local_cluster::addresses::loopback;
    use std::path::PathBuf;

    #[test]
    fn an_injected_error_excuses_a_slow_exit_but_not_the_next_incarnation() {
        let mut slot = Slot {
            name: "store-4".into(),
            number: 3,
            addr: loopback(0),
            gate: None,
            is_foreign: true,
            status_addr: None,
            peer_addr: None,
            data_dir: PathBuf::new(),
            log: PathBuf::new(),
            disk: None,
            group: None,
            small_disk: None,
            process: None,
            ended: None,
            incarnation: Incarnation::default(),
            by_itself: Vec::new(),
            held: Vec::new(),
        };
        let failure = ExitStatus::from_raw(1 << 8);
        slot.incarnation.met_error = Instant::now().checked_sub(Duration::from_secs(5));
        slot.died(failure);
        assert!(slot.by_itself.is_empty() && !slot.is_late_exit(), "its fault restarts it");
        slot.incarnation.outlived_fault = true;
        assert!(slot.is_late_exit());
        slot.begin_incarnation();
        slot.died(failure);
        assert!(slot.by_itself.len() == 1 && !slot.is_late_exit());

        let log = tempfile::NamedTempFile::new().expect("a file");
        slot.log = log.path().to_owned();
        for (marker, is_restarted) in [(FAULT_MARKER, false), (USER_MARKER, true)] {
            std::fs::write(&log, "").expect("written");
            slot.begin_incarnation();
            std::fs::write(&log, format!("[t] [FATAL] [a.rs:1] [\"{marker} 1.\"]\n"))
                .expect("written");
            slot.died(failure);
            assert_eq!((slot.by_itself.len(), slot.is_late_exit()), (1, is_restarted), "{marker}");
        }
    }
}
