//! [`Machines`] for a cluster of which some or all stores are behind `--ssh`.

use super::ssh::{SshStore, SshStores};
use crate::{
    faults::pauses::PauseError,
    kinds::machines::{Control, Machines, Observed},
    remote::host_shell::{in_parallel, waiting::retried},
    undo::leases::Leased,
};
use nemesis::{NetworkPlace, ProcessState, Server};
use std::{collections::BTreeMap, sync::Arc, time::Instant};

#[derive(Debug)]
pub struct SshMachines {
    pub stores: Arc<SshStores>,
    /// Signals the stores on this machine, and runs the user's commands for all.
    pub here: Arc<dyn Machines>,
}

impl SshMachines {
    fn remote(&self, server: NetworkPlace) -> Option<SshStore> {
        self.stores.get(Server::new(server).store()?)
    }

    /// Tries every machine, also if one fails.
    fn signal(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String> {
        let ids: Vec<_> = servers.iter().filter_map(|it| Some(self.remote(*it)?.id)).collect();
        let local: Vec<_> =
            servers.iter().copied().filter(|it| self.remote(*it).is_none()).collect();
        let here = if local.is_empty() { Ok(Vec::new()) } else { self.here.control(how, &local) };
        let function = if how == Control::Pause { "pause" } else { "resume" };
        let (hosts, signalled) = (self.stores.hosts(), Some(Instant::now()));
        let replies = in_parallel(&hosts, |(host, _)| self.stores.signal(host, function, &ids));
        let mut seen: BTreeMap<_, _> = local.into_iter().zip(here?).collect();
        for (id, state) in replies.into_iter().collect::<Result<Vec<_>, _>>()?.concat() {
            let place = NetworkPlace::Store(id);
            seen.insert(place, Observed { pid: self.pid(place), state, signalled });
        }
        let of = |it| seen.get(it).copied().ok_or_else(|| format!("{it} reported no state"));
        servers.iter().map(of).collect()
    }
}

impl Machines for SshMachines {
    fn control(&self, how: Control, servers: &[NetworkPlace]) -> Result<Vec<Observed>, String> {
        match how {
            Control::Pause => {
                let is_closed = self.stores.is_closed.lock();
                if *is_closed {
                    return Err(PauseError::Closed.to_string());
                }
                // If one fails, none stays paused.
                self.signal(how, servers).inspect_err(|_| _ = self.signal(Control::Resume, servers))
            }
            Control::Resume => retried(|| self.signal(how, servers)),
            Control::Kill | Control::Start | Control::DeletePod => {
                let before: Vec<_> = servers.iter().map(|it| self.pid(*it)).collect();
                let mut seen = self.here.control(how, servers)?;
                for ((seen, server), before) in seen.iter_mut().zip(servers).zip(before) {
                    seen.pid = self.pid(*server).or(before);
                }
                Ok(seen)
            }
        }
    }

    fn check(&self, server: NetworkPlace) -> Result<ProcessState, String> {
        self.remote(server).map_or(Ok(()), |it| self.stores.look(&it.shell))?;
        Ok(self.state(server))
    }

    /// Each look would be a new login. So a pause is known from the last look, and an exit by the port.
    fn probe(&self, server: NetworkPlace) -> Option<Result<ProcessState, String>> {
        match self.remote(server) {
            Some(it) => (it.state == ProcessState::Paused).then_some(Ok(it.state)),
            None => self.here.probe(server),
        }
    }

    fn state(&self, server: NetworkPlace) -> ProcessState {
        self.remote(server).map_or_else(|| self.here.state(server), |it| it.state)
    }

    fn pid(&self, server: NetworkPlace) -> Option<u32> {
        let Some(it) = self.remote(server) else { return self.here.pid(server) };
        it.process.pid.parse().ok().filter(|_| it.state != ProcessState::Gone)
    }

    fn undo_now(&self) {
        self.here.undo_now();
        *self.stores.is_closed.lock() = true;
        self.stores.undo_all();
    }
}
