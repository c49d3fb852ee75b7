//! One server on a host: pauses, kills and starts it, and diagnoses the exits that no fault caused.
//!
//! Calls block. No lock on the server's state is held during a call to its host.

use super::{
    inventory::{Ability, Inspected},
    logs::LogCopy,
};
use crate::{
    cluster_processes::EndedProcess,
    exits::{Circumstances, IncarnationLog},
    host_shell::{Reply, SERVES_WITHIN},
    locks::lock,
};
use nemesis::{NetworkPlace, ProcessState, StoreId};
use nix::sys::signal::Signal;
use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Mutex,
    time::Instant,
};

/// `ExecMainCode` of a process that was killed by a signal, without and with a core dump.
const SIGNALLED: [u64; 2] = [2, 3];

/// A process on a host.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Process {
    pub pid: String,
    pub start: String,
}

/// A store or a PD member.
#[derive(Debug)]
pub struct Server {
    /// `store-4` or `pd1`.
    pub name: String,
    pub place: NetworkPlace,
    /// The name or address by which PD knows it.
    pub known_as: String,
    /// The addresses that other servers call.
    pub addresses: Vec<SocketAddr>,
    pub zone: Option<String>,
    pub inspected: Inspected,
    life: Mutex<Life>,
    logs: Mutex<Logs>,
}

#[derive(Debug)]
struct Life {
    process: Option<Process>,
    state: ProcessState,
    /// True from before a fault kills the server until it serves again.
    is_killed: bool,
    exits: Vec<EndedProcess>,
}

#[derive(Debug, Default)]
struct Logs {
    path: PathBuf,
    copies: Vec<LogCopy>,
    /// The part of the copies that the current process wrote.
    incarnation: IncarnationLog,
}

impl Process {
    fn of(reply: &Reply) -> Option<Self> {
        let (pid, start) = reply.get("process")?.split_once(' ')?;
        Some(Self { pid: pid.parse::<u32>().ok()?.to_string(), start: start.into() })
    }
}

/// Parses a state as the scripts print it.
pub fn state_named(word: &str) -> Option<ProcessState> {
    let all = [ProcessState::Running, ProcessState::Paused, ProcessState::Gone];
    all.into_iter().find(|state| state.name() == word)
}

impl Server {
    pub fn new(
        (place, known_as): (NetworkPlace, String),
        inspected: Inspected,
        addresses: Vec<SocketAddr>,
        zone: Option<String>,
    ) -> Self {
        let (process, state) = (Process::of(&inspected.facts), ProcessState::Running);
        let life = Mutex::new(Life { process, state, is_killed: false, exits: Vec::new() });
        let name = place.to_string();
        Self { name, place, known_as, addresses, zone, inspected, life, logs: Mutex::default() }
    }

    pub fn store(&self) -> Option<StoreId> {
        if let NetworkPlace::Store(store) = self.place { Some(store) } else { None }
    }

    pub fn host(&self) -> &str {
        &self.inspected.shell.login.host
    }

    pub fn call(&self, words: &[&str]) -> Result<Reply, String> {
        self.inspected.shell.call(words)
    }

    /// Returns a fact from the inspection; empty if there is none.
    pub fn fact(&self, key: &str) -> &str {
        self.inspected.facts.get(key).unwrap_or_default()
    }

    /// Fails with the reason if the server lacks an ability.
    pub fn require(&self, ability: Ability) -> Result<(), String> {
        let reason = |why| Err(format!("{} on {}: {why}", self.name, self.host()));
        self.inspected.lacks(ability).map_or(Ok(()), reason)
    }

    pub fn process(&self) -> Result<Process, String> {
        lock(&self.life).process.clone().ok_or_else(|| format!("{} is not running", self.name))
    }

    pub fn pid(&self) -> Option<u32> {
        self.process().ok()?.pid.parse().ok()
    }

    /// The state as last seen.
    pub fn state(&self) -> ProcessState {
        lock(&self.life).state
    }

    pub fn is_killed(&self) -> bool {
        lock(&self.life).is_killed
    }

    /// The exits since the last call.
    pub fn take_exits(&self) -> Vec<EndedProcess> {
        std::mem::take(&mut lock(&self.life).exits)
    }

    pub fn pause(&self) -> Result<ProcessState, String> {
        self.act("pause", &[])
    }

    pub fn resume(&self) -> Result<ProcessState, String> {
        // Its exit is reported by itself, and systemd restarts it.
        if self.process().is_err() {
            self.call(&["undo", &format!("pause-{}", self.name)])?;
            return Ok(ProcessState::Gone);
        }
        self.act("resume", &[])
    }

    /// Asks the host for the state.
    pub fn check(&self) -> Result<ProcessState, String> {
        self.act("check", &[])
    }

    /// Kills the process, and keeps systemd from restarting it.
    pub fn kill(&self) -> Result<ProcessState, String> {
        self.require(Ability::Kill)?;
        self.process()?;
        lock(&self.life).is_killed = true;
        let state = self.act("crash", &[self.fact("unit"), self.fact("owner")])?;
        lock(&self.life).process = None;
        Ok(state)
    }

    fn act(&self, function: &str, more: &[&str]) -> Result<ProcessState, String> {
        let Process { pid, start } = self.process()?;
        let reply = self.call(&[&[function, &self.name, &pid, &start], more].concat())?;
        let state = reply.0.lines().rev().find_map(state_named);
        let state = state.ok_or_else(|| format!("{} reported no state", self.host()))?;
        lock(&self.life).state = state;
        Ok(state)
    }

    /// Starts a killed server, and waits until it listens.
    pub fn start(&self) -> Result<ProcessState, String> {
        if !self.is_killed() {
            return Ok(self.state());
        }
        self.copy_logs();
        if lock(&self.logs).incarnation.record().is_some() {
            self.diagnose("killed while it was exiting".into(), Circumstances::default());
        }
        self.begin_incarnation();
        let (unit, owner) = (self.fact("unit"), self.fact("owner"));
        self.call(&["restart", &self.name, unit, owner])?;
        let (port, began) = (self.inspected.instance.port.to_string(), Instant::now());
        let mut reply = Reply::default();
        while reply.get("code").is_none() && began.elapsed() < SERVES_WITHIN {
            reply = self.call(&["await_start", &port, unit, owner])?;
            if let Some(process) = Process::of(&reply) {
                let mut life = lock(&self.life);
                (life.process, life.state) = (Some(process), ProcessState::Running);
                life.is_killed = false;
                return Ok(life.state);
            }
        }
        self.copy_logs();
        let has_exited = reply.get("code").is_some();
        if has_exited || lock(&self.logs).incarnation.record().is_some() {
            self.exited(&reply, true);
            // From here on it is systemd's to restart.
            let mut life = lock(&self.life);
            (life.process, life.is_killed) = (None, false);
            return Err(format!("{} exited while it started on {}", self.name, self.host()));
        }
        let seconds = SERVES_WITHIN.as_secs();
        Err(format!("{} does not listen {seconds} s after its start on {}", self.name, self.host()))
    }

    /// Takes note of a state that the host reported for a process.
    pub fn observe(&self, process: &Process, state: ProcessState) {
        {
            let mut life = lock(&self.life);
            if life.is_killed || life.process.as_ref() != Some(process) {
                return;
            }
            life.state = state;
            if state != ProcessState::Gone {
                return;
            }
            life.process = None;
        }
        let ended = self.call(&["ended", self.fact("unit"), self.fact("owner")]);
        self.copy_logs();
        self.exited(&ended.unwrap_or_default(), false);
    }

    /// Looks for the process that systemd has started in place of a crashed one.
    pub fn find_successor(&self) {
        let is_awaited = |life: &Life| life.process.is_none() && !life.is_killed;
        if !is_awaited(&lock(&self.life)) {
            return;
        }
        let reply = self.call(&["serving", &self.inspected.instance.port.to_string()]);
        let mut life = lock(&self.life);
        if let Some(process) = reply.ok().as_ref().and_then(Process::of)
            && is_awaited(&life)
        {
            (life.process, life.state) = (Some(process), ProcessState::Running);
        }
    }

    fn exited(&self, ended: &Reply, at_start: bool) {
        let is_signal = ended.number("code").is_some_and(|code| SIGNALLED.contains(&code));
        let number = ended.number("status");
        let signal = number.filter(|_| is_signal).and_then(|it| Signal::try_from(it as i32).ok());
        let status = match (signal, number) {
            (Some(signal), _) => signal.to_string(),
            (None, Some(number)) => format!("exit status {number}"),
            (None, None) => "gone".into(),
        };
        self.diagnose(status, Circumstances { signal, at_start, since_injected_error: None });
        self.begin_incarnation();
    }

    fn diagnose(&self, status: String, circumstances: Circumstances) {
        let logs = lock(&self.logs);
        let exit = logs.incarnation.diagnose(circumstances);
        let log = exit.as_ref().and_then(|it| it.recorded_in.clone());
        let log = log.or_else(|| logs.path.exists().then(|| logs.path.clone()));
        let (name, status) = (self.name.clone(), status + " on " + self.host());
        lock(&self.life).exits.push(EndedProcess { name, store: self.store(), status, log, exit });
    }

    fn begin_incarnation(&self) {
        let mut logs = lock(&self.logs);
        logs.incarnation = IncarnationLog::from_now(&logs.path);
    }

    /// Copies the logs into this directory from now on.
    pub fn keep_logs_in(&self, directory: &Path) {
        let path = directory.join(format!("{}.log", self.name));
        let files = [("log", path.clone()), ("output", path.with_extension("output.log"))];
        let copy = |(key, local)| LogCopy::from_mark(self.inspected.facts.get(key)?, local);
        let copies = files.into_iter().filter_map(copy).collect();
        *lock(&self.logs) = Logs { copies, incarnation: IncarnationLog::from_now(&path), path };
    }

    /// Brings the copies up to date. A run goes on without them.
    pub fn copy_logs(&self) {
        for copy in &mut lock(&self.logs).copies {
            if let Err(error) = copy.update(&self.inspected.shell) {
                tracing::warn!(%error, server = self.name, "cannot copy a log");
            }
        }
    }
}
