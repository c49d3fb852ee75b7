//! Simulated hosts and PD. They know what is really down, and note each fault that exceeds consent.

use crate::{kinds::outages::PdView, remote::host_shell::simulated::SimulatedHosts};
use client::pd_http::{MemberHealth, PdStore};
use nemesis::{Limits, NetworkPlace, ProcessState};
use parking_lot::Mutex;
use rand::{RngExt, rngs::StdRng};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::time::Instant;

/// The greatest age of what the gate knows: its slowest reading, and the reuse of that.
const NOTICED_WITHIN: Duration = Duration::from_secs(22);
/// The time by which PD's view of a server lags, in both directions.
const PD_LAG: Duration = Duration::from_secs(20);

/// A host with one server.
#[derive(Debug)]
pub struct Host {
    pub place: NetworkPlace,
    pub state: ProcessState,
    /// True while the server is down by our fault.
    pub is_ours: bool,
    /// True from an attempt to take it down until the healing, when its death cannot be noticed.
    is_victim: bool,
    changed_at: Instant,
    reported_up_at: Instant,
    pub dies_at: Option<Instant>,
    pub can_restart: bool,
    /// The faults that the host has recorded and not undone.
    pub faults: BTreeSet<String>,
}

#[derive(Debug)]
pub struct World {
    pub random: StdRng,
    pub hosts: BTreeMap<String, Host>,
    pub limits: Limits,
    /// The chance that a call fails, hangs or loses its response.
    pub failure_rate: f64,
    /// True if the only failures are single errors of calls that read or heal.
    pub is_calm: bool,
    pub has_just_failed: bool,
    /// From then on, nothing restarts a killed server.
    pub manager_stops_at: Option<Instant>,
    pub healing_failed_at: Option<Instant>,
    pub max_replicas: u32,
    /// The time that blocking calls have taken, and that tokio's clock has yet to advance by.
    pub owed: Duration,
    pub injections: u32,
    pub violations: BTreeSet<&'static str>,
}

impl Host {
    pub fn new(place: NetworkPlace) -> Self {
        let now = Instant::now();
        Self {
            place,
            state: ProcessState::Running,
            is_ours: false,
            is_victim: false,
            changed_at: now,
            reported_up_at: now,
            dies_at: None,
            can_restart: true,
            faults: BTreeSet::new(),
        }
    }

    fn is_store(&self) -> bool {
        matches!(self.place, NetworkPlace::Store(_))
    }

    fn set(&mut self, state: ProcessState) {
        (self.state, self.changed_at) = (state, Instant::now());
        self.is_ours = state != ProcessState::Running;
        self.reported_up_at = Instant::now() + PD_LAG;
    }

    fn undo(&mut self, fault: &str) {
        self.faults.remove(fault);
        match (fault, self.state) {
            ("pause", ProcessState::Paused) => self.set(ProcessState::Running),
            ("crash", ProcessState::Gone) if self.can_restart => self.set(ProcessState::Running),
            _ => {}
        }
        self.is_victim &= !["pause", "crash"].contains(&fault);
    }

    /// Imitates a function of the hosts' scripts.
    fn execute(&mut self, words: &[&str]) -> Result<String, String> {
        let is_gone = self.state == ProcessState::Gone;
        match words[0] {
            "crash" if is_gone => return Err("it is not running".into()),
            fault @ ("pause" | "crash") if !is_gone => {
                self.faults.insert(fault.into());
                self.set(if fault == "pause" { ProcessState::Paused } else { ProcessState::Gone });
            }
            "resume" | "undo" => self.undo("pause"),
            "restart" => self.undo("crash"),
            "filter" | "throttle" => _ = self.faults.insert(words[1].into()),
            "unfilter" | "unthrottle" => self.undo(words[1]),
            "undo_all" => self.faults.clone().iter().for_each(|it| self.undo(it)),
            "successor" if is_gone => return Ok("code 1\nstatus 1\n".into()),
            "successor" => return Ok("process 1 1\n".into()),
            "date" => return Ok("1.000000000\n".into()),
            "check" | "pause" => {}
            other => panic!("{other} is not simulated"),
        }
        Ok(self.state.name().into())
    }
}

impl World {
    /// Carries a call, which may fail before or after its effect, at once or by a timeout.
    pub fn transport<T>(
        &mut self,
        (injects, timeout_s): (bool, u64),
        effect: impl FnOnce(&mut Self) -> Result<T, String>,
    ) -> Result<T, String> {
        for host in self.hosts.values_mut() {
            if let Some(at) = host.dies_at.take_if(|at| *at <= Instant::now()) {
                host.is_ours &= host.state == ProcessState::Gone;
                (host.state, host.changed_at) = (ProcessState::Gone, at);
            }
        }
        let is_spared = self.is_calm && (injects || self.has_just_failed);
        self.has_just_failed = !is_spared && self.random.random_bool(self.failure_rate);
        let arrives = !self.has_just_failed || self.random.random();
        let result = arrives.then(|| effect(self));
        if injects {
            self.check_injection();
        }
        if self.has_just_failed && !self.is_calm && self.random.random_bool(0.3) {
            self.owed += Duration::from_secs(timeout_s);
        }
        result.filter(|_| !self.has_just_failed).unwrap_or_else(|| Err("no response".into()))
    }

    pub fn require(&mut self, holds: bool, otherwise: &'static str) {
        self.violations.extend((!holds).then_some(otherwise));
    }

    pub fn check_injection(&mut self) {
        self.injections += 1;
        let count = |is_it: fn(&Host) -> bool| {
            let among = |stores| {
                self.hosts.values().filter(|it| it.is_store() == stores && is_it(it)).count() as u32
            };
            (among(true), among(false))
        };
        let (ours, limits) = (count(|it| it.is_ours), self.limits);
        let (killed, _) = count(|it| it.is_ours && it.state == ProcessState::Gone);
        let dead = count(|it| {
            it.state == ProcessState::Gone
                && !it.is_ours
                && !it.is_victim
                && it.changed_at.elapsed() > NOTICED_WITHIN
        });
        self.require(
            ours.0 <= limits.stores_down && killed <= limits.stores_killed,
            "too many stores down",
        );
        self.require(ours.1 <= limits.members_down, "too many PD members down");
        let is_accepted =
            dead.0 <= limits.stores_down_before && dead.1 <= limits.members_down_before;
        self.require(is_accepted, "a fault during an outage");
        let is_too_late = self.healing_failed_at.is_some_and(|at| at < Instant::now());
        self.require(!is_too_late, "a fault after a failed healing");
    }

    /// The first member that runs, if a majority does.
    pub fn pd_leader(&self) -> Result<u32, String> {
        let runs = |it: &u32| self.hosts[&format!("pd{it}")].state == ProcessState::Running;
        let running: Vec<_> = (1..=3).filter(runs).collect();
        if running.len() >= 2 { Ok(running[0]) } else { Err("PD has no majority".into()) }
    }

    pub fn pd_view(&self) -> PdView {
        let mut view = PdView::default();
        for (name, host) in &self.hosts {
            let health = match host.state {
                ProcessState::Running => host.reported_up_at <= Instant::now(),
                _ => host.changed_at.elapsed() < PD_LAG,
            };
            if let NetworkPlace::Store(id) = host.place {
                let state = if health { "Up" } else { "Disconnected" }.into();
                let (address, status_address) = Default::default();
                view.stores.push(PdStore {
                    id,
                    address,
                    status_address,
                    state,
                    leaders: 0,
                    regions: 9,
                });
            } else {
                view.members.push(MemberHealth { name: name.clone(), member_id: 0, health });
            }
        }
        view
    }
}

impl SimulatedHosts for Mutex<World> {
    fn call(&self, name: &str, words: &[&str]) -> Result<String, String> {
        let mut world = self.lock();
        let unmanaged_for = world.manager_stops_at.map_or_default(|at| at.elapsed());
        let Some(host) = world.hosts.get_mut(name) else {
            let restarts = unmanaged_for.is_zero().then(String::new);
            return world
                .transport((false, 60), |_| restarts.ok_or("the manager is paused".into()));
        };
        host.can_restart &= unmanaged_for.is_zero();
        host.is_victim |= ["pause", "crash"].contains(&words[0]);
        // Network faults are checked where they begin, since a restart installs their rules again.
        let injects = ["pause", "crash", "throttle"].contains(&words[0]);
        let paused_ms = (host.state == ProcessState::Paused)
            .then(|| host.changed_at.elapsed().as_millis() as u64);
        let is_late = world.is_calm && paused_ms > Some(world.limits.fault_ms + 2_000);
        world.require(!is_late, "a pause that is too long");
        world.require(
            words[0] != "crash" || unmanaged_for <= NOTICED_WITHIN,
            "a kill without return",
        );
        // A calm world spares these too.
        world.has_just_failed |= words[0] == "filter";
        world.transport((injects, 60), |it| it.hosts.get_mut(name).expect("a host").execute(words))
    }

    fn now(&self) -> std::time::Instant {
        (Instant::now() + self.lock().owed).into_std()
    }

    fn sleep(&self, length: Duration) {
        self.lock().owed += length;
    }
}
