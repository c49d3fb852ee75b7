//! A run's hold on its hosts: records them for `heal`, renews their leases, and undoes their faults
//! when it is dropped.

use crate::{
    UnderTestError,
    remote::host_shell::{RecordedHost, Shell, in_parallel},
    undo::state::OwnRecord,
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError, Sender},
    },
    thread::JoinHandle,
    time::Duration,
};

/// The time between two renewals of a lease, each of which also looks at the servers.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Servers on other machines.
pub trait Leased: Send + Sync + std::fmt::Debug {
    /// Each host, with the addresses of the servers that are on it now, by name.
    fn hosts(&self) -> Vec<(Arc<Shell>, BTreeMap<String, String>)>;

    /// Calls [`Shell::look`], and notes the states of the host's servers.
    fn look(&self, host: &Shell) -> Result<(), String>;

    fn copy_logs(&self, _host: &Shell) {}

    /// Undoes all faults, without waiting for servers.
    fn undo_all(&self) {
        in_parallel(&self.hosts(), |(shell, _)| shell.call(&["undo_all"]));
    }
}

#[derive(Debug)]
pub struct Leases {
    servers: Arc<dyn Leased>,
    record: Arc<OwnRecord>,
    /// A thread for each server, since pods move. That of a host's first server watches the host.
    /// It ends when its sender is dropped.
    watchers: Vec<(Sender<()>, JoinHandle<()>)>,
}

impl Leases {
    /// Records the hosts and begins to watch them.
    pub fn begin(servers: Arc<dyn Leased>, record: Arc<OwnRecord>) -> Result<Self, UnderTestError> {
        let hosts = servers.hosts();
        record.note_hosts(hosts.iter().map(recorded).collect())?;
        let watch = |name: String| {
            let (servers, (stop, stopped)) = (Arc::clone(&servers), mpsc::channel());
            let thread = std::thread::Builder::new().spawn(move || {
                let mut was_reached = true;
                while stopped.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
                    let hosts = servers.hosts();
                    let host = hosts.iter().find(|(_, it)| it.keys().next() == Some(&name));
                    let error = host.and_then(|(shell, _)| servers.look(shell).err());
                    if let Some(error) = error.as_ref().filter(|_| was_reached) {
                        tracing::warn!(%error, "cannot reach a host");
                    }
                    was_reached = error.is_none();
                }
            });
            Ok((stop, thread.map_err(UnderTestError::System)?))
        };
        let names = hosts.into_iter().flat_map(|(_, it)| it.into_keys());
        let watchers = names.map(watch).collect::<Result<_, UnderTestError>>()?;
        Ok(Self { servers, record, watchers })
    }
}

fn recorded((shell, servers): &(Arc<Shell>, BTreeMap<String, String>)) -> RecordedHost {
    RecordedHost::new(shell.login.clone(), servers.clone())
}

impl Drop for Leases {
    fn drop(&mut self) {
        let threads: Vec<_> = self.watchers.drain(..).map(|(_stop, thread)| thread).collect();
        let left = in_parallel(&self.servers.hosts(), |host @ (shell, _)| {
            let host = recorded(host);
            let undone = host.undo_through(shell).and_then(|undone| {
                undone.iter().for_each(text::note);
                self.servers.copy_logs(shell);
                host.await_servers(&undone)
            });
            let why = undone.err()?;
            text::note(format_args!("{why}; run `jepsen-tikv heal` to retry"));
            Some(host)
        });
        for thread in threads {
            drop(thread.join());
        }
        text::complain(self.record.note_hosts(left.into_iter().flatten().collect()));
    }
}
