//! One server on a host: pauses, kills and starts it, and diagnoses the exits that no fault caused.
//!
//! Calls block. No lock on the server's state is held during a call to its host.

use super::{
    inventory::Ability,
    life::Life,
    life_cycle::{Ending, Inspected, Successor},
};
use crate::{
    kinds::deployment::EndedProcess,
    observe::exits::{Circumstances, IncarnationLog},
    process::user_commands::SERVES_WITHIN,
    redaction::OwnKeys,
    remote::host_shell::{
        Process, Reply,
        waiting::{now, retried, sleep},
    },
};
use nemesis::{NetworkPlace, ProcessState, StoreId};
use parking_lot::Mutex;
use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

const POLL: Duration = Duration::from_millis(300);

/// A store or a PD member.
#[derive(Debug)]
pub struct Server {
    /// `store-4` or `pd1`.
    pub name: String,
    pub place: NetworkPlace,
    /// The name or address by which PD knows it.
    pub known_as: String,
    pub zone: Option<String>,
    life: Life,
    logs: Mutex<Logs>,
    /// The host whose clock was last measured for it.
    measured_on: Mutex<String>,
}

#[derive(Debug, Clone, Default)]
struct Logs {
    path: PathBuf,
    /// The part of the copies that the current process wrote.
    incarnation: IncarnationLog,
}

impl Server {
    pub fn new((place, known_as): (NetworkPlace, String), inspected: Inspected) -> Self {
        let life = Life::new(inspected);
        Self {
            name: place.to_string(),
            place,
            known_as,
            zone: None,
            life,
            logs: Mutex::default(),
            measured_on: Mutex::default(),
        }
    }

    pub(crate) fn inspected(&self) -> Arc<Inspected> {
        self.life.current().inspected
    }

    pub fn store(&self) -> Option<StoreId> {
        if let NetworkPlace::Store(store) = self.place { Some(store) } else { None }
    }

    pub fn host(&self) -> String {
        self.inspected().shell.login.host.clone()
    }

    pub(crate) fn describe(&self) -> String {
        match self.inspected().facts.get("pod") {
            Some(pod) => format!("{} in {pod}", self.name),
            None => format!("{} on {}", self.name, self.host()),
        }
    }

    pub fn call(&self, words: &[&str]) -> Result<Reply, String> {
        self.inspected().shell.call(words)
    }

    /// Returns a fact from the inspection; empty if there is none.
    pub(crate) fn fact(&self, key: &str) -> String {
        self.inspected().fact(key).into()
    }

    /// Fails with the reason if the server lacks an ability.
    pub(crate) fn require(&self, ability: Ability) -> Result<(), String> {
        self.inspected()
            .lacks(ability)
            .map_or(Ok(()), |why| Err(format!("{}: {why}", self.describe())))
    }

    pub fn process(&self) -> Result<Process, String> {
        self.life.current().process.ok_or_else(|| format!("{} is not running", self.name))
    }

    pub(crate) fn pid(&self) -> Option<u32> {
        // Without a shell it is unknown, and 0.
        self.process().ok()?.pid.parse().ok().filter(|pid| *pid != 0)
    }

    /// The state as last seen.
    pub fn state(&self) -> ProcessState {
        self.life.current().state
    }

    pub(crate) fn is_killed(&self) -> bool {
        self.life.current().is_killed
    }

    /// The exits since the last call.
    pub(crate) fn take_exits(&self) -> Vec<EndedProcess> {
        self.life.take_exits()
    }

    pub fn pause(&self) -> Result<ProcessState, String> {
        self.act("pause")
    }

    pub(crate) fn resume(&self) -> Result<ProcessState, String> {
        // Its exit is reported by itself, and its supervisor restarts it.
        if self.process().is_err() {
            self.call(&["undo", &format!("pause-{}", self.name)])?;
            return Ok(ProcessState::Gone);
        }
        self.act("resume")
    }

    /// Asks the host for the state.
    pub fn check(&self) -> Result<ProcessState, String> {
        if self.process().is_ok() { self.act("check") } else { Ok(ProcessState::Gone) }
    }

    /// Like [`Self::check`], but notes nothing, so that it can run concurrently with a fault.
    pub(crate) fn probe(&self) -> Result<ProcessState, String> {
        let Ok(Process { pid, start }) = self.process() else { return Ok(ProcessState::Gone) };
        if !self.inspected().shell.exists() {
            return Ok(self.state());
        }
        self.state_in(&self.call(&["check", &self.name, &pid, &start])?)
    }

    /// Kills the process, and keeps the server down.
    pub fn kill(&self) -> Result<ProcessState, String> {
        self.require(Ability::Kill)?;
        let (process, at) = (self.process()?, self.inspected());
        self.life.expect_kill();
        let state = self.note_state(&at.life_cycle.kill(&self.name, &at, &process)?)?;
        self.life.killed(state);
        Ok(state)
    }

    pub(crate) fn delete_pod(&self) -> Result<ProcessState, String> {
        self.require(Ability::DeletePod)?;
        self.copy_logs();
        let (_, at) = (self.process()?, self.inspected());
        self.life.expect_kill();
        at.life_cycle.delete_pod(&at)?;
        self.life.killed(ProcessState::Gone);
        Ok(ProcessState::Gone)
    }

    fn act(&self, function: &str) -> Result<ProcessState, String> {
        let Process { pid, start } = self.process()?;
        self.note_state(&self.call(&[function, &self.name, &pid, &start])?)
    }

    fn state_in(&self, reply: &Reply) -> Result<ProcessState, String> {
        reply.states().pop().ok_or_else(|| format!("{} reported no state", self.host()))
    }

    fn note_state(&self, reply: &Reply) -> Result<ProcessState, String> {
        let state = self.state_in(reply)?;
        self.life.set_state(state);
        Ok(state)
    }

    /// Starts a killed server, and waits until it listens.
    pub fn start(&self) -> Result<ProcessState, String> {
        if !self.is_killed() {
            return Ok(self.state());
        }
        self.copy_logs();
        if self.logs().incarnation.record().is_some() {
            self.diagnose("killed while it was exiting".into(), Circumstances::default());
        }
        self.begin_incarnation();
        let at = self.inspected();
        retried(|| at.life_cycle.restart(&self.name, &at))?;
        let (began, mut ending) = (now(), None);
        while ending.is_none() && now() - began < SERVES_WITHIN {
            match retried(|| at.life_cycle.successor(&at))? {
                Successor::Listens(new) => {
                    self.life.started(*new);
                    return Ok(ProcessState::Running);
                }
                Successor::Ended(how) => {
                    // Only the log tells a start script's exit from the server's.
                    let _ = retried(|| at.life_cycle.copy_logs(&at));
                    if at.life_cycle.ended_before_server(how, &self.logs().incarnation) {
                        self.begin_incarnation();
                    } else {
                        ending = Some(how);
                    }
                }
                Successor::Awaited => sleep(POLL),
            }
        }
        self.copy_logs();
        if ending.is_some() || self.logs().incarnation.record().is_some() {
            self.exited(ending.unwrap_or(Ending::Unknown), true);
            self.life.failed_to_start();
            return Err(format!("{} exited while it started on {}", self.name, self.host()));
        }
        let seconds = SERVES_WITHIN.as_secs();
        Err(format!("{} does not listen {seconds} s after its start on {}", self.name, self.host()))
    }

    /// Takes note of a state that the host reported for a process.
    pub fn observe(&self, process: &Process, state: ProcessState) {
        if !self.life.observe(process, state) {
            return;
        }
        let at = self.inspected();
        let ending = at.life_cycle.ending(&at);
        self.copy_logs();
        self.exited(ending, false);
    }

    /// Looks for the process that the supervisor has started in place of a crashed one.
    pub(crate) fn find_successor(&self) {
        if !self.life.current().has_crashed() {
            return;
        }
        let at = self.inspected();
        if let Ok(Successor::Listens(new)) = at.life_cycle.successor(&at) {
            self.life.recovered(*new);
        }
    }

    fn exited(&self, ending: Ending, at_start: bool) {
        let (signal, status) = match ending {
            Ending::Signal(signal) => (Some(signal), signal.to_string()),
            Ending::Status(number) => (None, format!("exit status {number}")),
            Ending::Unknown => (None, "gone".into()),
        };
        self.diagnose(status, Circumstances { signal, at_start, since_injected_error: None });
        self.begin_incarnation();
    }

    fn diagnose(&self, status: String, circumstances: Circumstances) {
        let logs = self.logs();
        let exit = logs.incarnation.diagnose(circumstances);
        let log = exit.as_ref().and_then(|it| it.recorded_in.clone());
        let log = log.or_else(|| logs.path.exists().then(|| logs.path.clone()));
        let (name, status) = (self.name.clone(), status + " on " + &self.host());
        self.life.add_exit(EndedProcess { name, store: self.store(), status, log, exit });
    }

    fn logs(&self) -> Logs {
        self.logs.lock().clone()
    }

    fn begin_incarnation(&self) {
        let mut logs = self.logs.lock();
        logs.incarnation = IncarnationLog::from_now(&logs.path);
    }

    /// Copies the logs into this directory from now on.
    pub(crate) fn keep_logs_in(&self, directory: &Path, keys: &OwnKeys) {
        let path = directory.join(format!("{}.log", self.name));
        let at = self.inspected();
        at.life_cycle.follow_logs(&at, &path, keys);
        *self.logs.lock() = Logs { incarnation: IncarnationLog::from_now(&path), path };
    }

    /// Returns true if it is on another host than at the previous call.
    pub(crate) fn has_moved(&self) -> bool {
        let host = self.host();
        std::mem::replace(&mut *self.measured_on.lock(), host.clone()) != host
    }

    /// The run that keeps its logs.
    pub fn run(&self) -> Option<run_directory::RunDirectory> {
        Some(run_directory::RunDirectory::at(self.logs().path.parent()?.parent()?.into()))
    }

    /// Brings the copies up to date. A run goes on without them.
    pub(crate) fn copy_logs(&self) {
        let at = self.inspected();
        if let Err(error) = at.life_cycle.copy_logs(&at) {
            tracing::warn!(%error, server = self.name, "cannot copy a log");
        }
    }
}
