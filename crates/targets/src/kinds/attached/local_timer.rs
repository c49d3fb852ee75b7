//! The hosts' undo timer, on the tester's own machine.
//!
//! The tester sends its signals itself, because a shell would blur their times. The timer is a
//! process in a session of its own. When the tester stops renewing its lease, the timer resumes the
//! stores here, and runs `heal` for what only the undo record knows.

use super::SshStores;
use crate::{
    process::{ProcessIdentity, own_program},
    remote::{
        host_shell::{Login, Process, Shell, THIS_MACHINE, Transport},
        shell::new_run,
    },
    undo::leases::Leased,
};
use std::{
    collections::BTreeMap,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

#[derive(Debug)]
pub struct LocalTimer {
    shell: Arc<Shell>,
    boot_id: String,
    /// True from the first fault on. Before that, there is no lease to renew.
    is_started: AtomicBool,
}

impl LocalTimer {
    /// Starts nothing yet. The error says why this machine can have no timer.
    pub fn new() -> Result<Self, String> {
        let host = THIS_MACHINE.into();
        let shell =
            Shell::new(Login { host, transport: Transport::Local, sudo: false, run: new_run() })?;
        if let Some(why) = shell.why_no_timer()? {
            return Err(why);
        }
        let boot_id = std::fs::read_to_string("/proc/sys/kernel/random/boot_id")
            .map_err(|error| format!("cannot read the boot ID: {error}"))?;
        let boot_id = boot_id.trim().to_owned();
        Ok(Self { shell: Arc::new(shell), boot_id, is_started: AtomicBool::new(false) })
    }

    /// Makes the timer responsible for processes that are about to be paused.
    pub fn arm(&self, processes: &[ProcessIdentity]) -> Result<(), String> {
        self.is_started.store(true, Ordering::Relaxed);
        self.call_for_each("arm_resume", processes)
    }

    /// Makes the timer heal the run in this directory, if the tester is lost before the run's end.
    pub fn arm_heal(&self, run: &Path) -> Result<(), String> {
        self.is_started.store(true, Ordering::Relaxed);
        let paths = [
            std::env::current_dir().unwrap_or_default(),
            own_program::installed_path(),
            run.into(),
        ];
        let [directory, program, run] = paths.map(|path| path.display().to_string());
        self.shell.call(&["here", "arm_heal", &directory, &program, &run]).map(drop)
    }

    /// Releases the timer from processes that run again.
    pub fn disarm(&self, processes: &[ProcessIdentity]) {
        if let Err(error) = self.call_for_each("disarm_resume", processes) {
            tracing::warn!(%error, "the undo timer may resume running stores once more");
        }
    }

    fn call_for_each(&self, function: &str, processes: &[ProcessIdentity]) -> Result<(), String> {
        let in_script = |identity: &ProcessIdentity| Process {
            pid: identity.pid.to_string(),
            start: format!("{}/{}", self.boot_id, identity.start_ticks),
        };
        let processes: Vec<Process> = processes.iter().map(in_script).collect();
        let mut words = vec!["here", "each", function];
        for Process { pid, start } in &processes {
            // The PID also serves as the fault's name.
            words.extend([pid.as_str(), pid, start]);
        }
        self.shell.call(&words).map(drop)
    }
}

/// All machines with an undo timer: those behind `--ssh`, and the tester's own.
#[derive(Debug)]
pub struct TimedHosts {
    pub ssh: Arc<SshStores>,
    /// The timer here, and the addresses of its stores by name.
    pub local: Option<(Arc<LocalTimer>, BTreeMap<String, String>)>,
}

impl Leased for TimedHosts {
    fn hosts(&self) -> Vec<(Arc<Shell>, BTreeMap<String, String>)> {
        let mut hosts = self.ssh.hosts();
        if let Some((timer, stores)) = &self.local {
            hosts.push((Arc::clone(&timer.shell), stores.clone()));
        }
        hosts
    }

    fn look(&self, host: &Shell) -> Result<(), String> {
        match &self.local {
            Some((timer, _)) if timer.shell.login == host.login => {
                if timer.is_started.load(Ordering::Relaxed) {
                    host.call(&["look"])?;
                }
                Ok(())
            }
            _ => self.ssh.look(host),
        }
    }
}
