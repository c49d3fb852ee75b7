//! [`Machines`] for processes that the tester signals itself, with a journal of pauses.

use crate::{
    faults::pauses::{PausedProcesses, Signalled},
    kinds::{
        deployment::{Deployment, StorePlace},
        machines::{Control, Machines, Observed},
        parts::Parts,
    },
    process::ProcessIdentity,
};
use nemesis::{NetworkPlace, ProcessState, StoreId};
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc};

#[derive(Debug)]
pub(crate) struct OwnProcesses {
    pub cluster: Parts,
    pub paused: Arc<PausedProcesses>,
    /// These two are kept beside the cluster, so that a pause never waits for the start of a store.
    pub places: Arc<Mutex<BTreeMap<StoreId, StorePlace>>>,
    pub pds: Mutex<Vec<Option<ProcessIdentity>>>,
}

impl OwnProcesses {
    pub fn new(cluster: Parts, paused: PausedProcesses) -> Self {
        let places = Arc::new(Mutex::new(cluster.deployment.lock().stores()));
        let pds = Mutex::new(cluster.deployment.lock().pds());
        Self { cluster, paused: Arc::new(paused), places, pds }
    }

    /// Acts on a part of the cluster, and notes its new processes.
    pub fn change<C: Deployment + ?Sized, T>(
        &self,
        part: &Mutex<C>,
        act: impl FnOnce(&mut C) -> T,
    ) -> T {
        let mut cluster = part.lock();
        let result = act(&mut cluster);
        *self.places.lock() = cluster.stores();
        *self.pds.lock() = cluster.pds();
        result
    }

    pub fn process(&self, server: NetworkPlace) -> Result<ProcessIdentity, String> {
        let process = match server {
            NetworkPlace::Store(id) => self.places.lock().get(&id).map(|it| it.process.clone()),
            _ => member(server).and_then(|it| self.pds.lock().get(it as usize - 1).cloned()),
        };
        let process = process.ok_or_else(|| format!("there is no {server}"))?;
        process.ok_or_else(|| format!("{server} is not running"))
    }

    fn signal(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String> {
        let processes =
            servers.iter().map(|it| self.process(*it)).collect::<Result<Vec<_>, _>>()?;
        let signalled = match how {
            Control::Pause => self.pause(&processes)?,
            _ => self.resume(&processes)?,
        };
        let observed = |(process, it): (&ProcessIdentity, Signalled)| Observed {
            pid: Some(process.pid),
            state: it.state,
            signalled: Some(it.at),
        };
        Ok(processes.iter().zip(signalled).map(observed).collect())
    }

    fn pause(&self, processes: &[ProcessIdentity]) -> Result<Vec<Signalled>, String> {
        if let Some(timer) = &self.cluster.timer {
            timer.clone()?.arm(processes)?;
        }
        self.paused.pause(processes).map_err(|error| error.to_string())
    }

    fn resume(&self, processes: &[ProcessIdentity]) -> Result<Vec<Signalled>, String> {
        let signalled = self.paused.resume(processes).map_err(|error| error.to_string())?;
        if let Some(Ok(timer)) = &self.cluster.timer {
            timer.disarm(processes);
        }
        Ok(signalled)
    }

    fn kill_or_start(
        &self,
        how: Control,
        servers: &[NetworkPlace],
    ) -> Result<Vec<Observed>, String> {
        let store = |it: &NetworkPlace| nemesis::Server::new(*it).store();
        let stores: Vec<_> = servers.iter().filter_map(store).collect();
        let members: Vec<_> = servers.iter().copied().filter_map(member).collect();
        // The user's commands also work on stores whose processes are unknown.
        let knows_all = !self.pds.lock().is_empty();
        let processes = || -> Result<Vec<_>, String> {
            let all = servers.iter().map(|it| self.process(*it));
            all.map(|it| if knows_all { it.map(Some) } else { Ok(it.ok()) }).collect()
        };
        let killed = if how == Control::Kill { Some(processes()?) } else { None };
        let changed = match (&self.cluster.restarts, &self.cluster.local) {
            (Some(part), _) if members.is_empty() => self.change(part, |it| match how {
                Control::Kill => it.kill_stores(&stores),
                _ => it.start_stores(&stores),
            }),
            (_, Some(part)) => self.change(part, |it| match how {
                Control::Kill => it.kill(&stores, &members),
                _ => it.start_killed_pds(),
            }),
            _ if how == Control::Start && members.is_empty() => Ok(()),
            _ => {
                return Err("cannot kill or restart a server that jepsen-tikv did not start".into());
            }
        };
        changed.map_err(|it| it.to_string())?;
        let observed = |process: Option<ProcessIdentity>| Observed {
            pid: process.as_ref().map(|it| it.pid),
            state: process.map_or(how.intended(), |it| it.state()),
            signalled: None,
        };
        Ok(killed.map_or_else(processes, Ok)?.into_iter().map(observed).collect())
    }
}

fn member(server: NetworkPlace) -> Option<u32> {
    match server {
        NetworkPlace::Pd => Some(1),
        NetworkPlace::Member(member) => Some(member),
        _ => None,
    }
}

impl Machines for OwnProcesses {
    fn control(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String> {
        match how {
            Control::Pause | Control::Resume => self.signal(how, servers),
            Control::Kill | Control::Start => self.kill_or_start(how, servers),
            Control::DeletePod => Err("these servers have no pods".into()),
        }
    }

    fn check(&self, server: NetworkPlace) -> Result<ProcessState, String> {
        Ok(self.state(server))
    }

    /// A supervisor may have replaced a process that is gone, which the store's port then shows.
    fn probe(&self, server: NetworkPlace) -> Option<Result<ProcessState, String>> {
        Some(self.state(server)).filter(|it| *it != ProcessState::Gone).map(Ok)
    }

    fn state(&self, server: NetworkPlace) -> ProcessState {
        self.process(server).map_or(ProcessState::Gone, |it| it.state())
    }

    fn pid(&self, server: NetworkPlace) -> Option<u32> {
        Some(self.process(server).ok()?.pid)
    }

    fn undo_now(&self) {
        self.paused.resume_all();
    }
}
