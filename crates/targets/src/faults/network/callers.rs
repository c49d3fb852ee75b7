//! The process behind a connection, told from the calling socket.
//!
//! In: both addresses of an accepted connection. Out: the number of the calling process, or that it
//! is none of the cluster's. Linux's `/proc` says which socket has an address, and which process
//! has a socket. A process that was started this moment may call before it is noted, so a caller
//! that is nobody's is looked for again before it is taken for a client.
//!
//! Processes open their connections at the same time, and a look at the descriptors of all takes
//! some milliseconds. So it serves everybody who waits when it begins.

use super::{ProcessNumber, socket_diagnosis};
use crate::process::listening::socket_inodes;
use parking_lot::Mutex;
use procfs::process::{Process, all_processes};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::Arc,
    thread::sleep,
    time::{Duration, Instant},
};

/// Looks for the owner of a socket.
const LOOKS: u32 = 5;
/// The time between two looks.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// The origin of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Caller {
    /// A process of the cluster.
    Process(ProcessNumber),
    /// The caller is a client or another unknown process.
    Client,
    /// The socket is closed already.
    Gone,
}

/// The owners of sockets, by inode: processes of the cluster, and this one.
type Owners = BTreeMap<u64, Caller>;

/// The last look at all sockets, and the time at which it began.
#[derive(Debug, Default)]
struct LastLook(Mutex<Option<(Instant, Arc<Owners>)>>);

impl LastLook {
    /// Returns the result of a look that began after this moment; looks unless another has done so.
    fn begun_after(&self, requested_at: Instant, look: impl FnOnce() -> Owners) -> Arc<Owners> {
        let mut last = self.0.lock();
        if let Some((begun, found)) = &*last
            && *begun > requested_at
        {
            return Arc::clone(found);
        }
        let begun = Instant::now();
        let found = Arc::new(look());
        *last = Some((begun, Arc::clone(&found)));
        found
    }
}

/// The processes of the cluster.
#[derive(Debug, Default)]
pub(super) struct Callers {
    pids: Mutex<BTreeMap<u32, ProcessNumber>>,
    last_look: LastLook,
}

impl Callers {
    pub(super) fn born(&self, number: ProcessNumber, pid: u32) {
        self.pids.lock().insert(pid, number);
    }

    pub(super) fn forget(&self, number: ProcessNumber) {
        self.pids.lock().retain(|_, known| *known != number);
    }

    /// Finds the caller of a connection from `caller` to `gate`. Blocks, a tenth of a second at
    /// most.
    pub(super) fn who(&self, caller: SocketAddr, gate: SocketAddr) -> Caller {
        for _ in 0..LOOKS {
            let requested_at = Instant::now();
            let Some(inode) = socket(caller, gate) else { return Caller::Gone };
            let owners = self.last_look.begun_after(requested_at, || self.owners());
            if let Some(owner) = owners.get(&inode) {
                return *owner;
            }
            // A program may be started by a script, whose children are of its process group.
            let pids = self.pids.lock().clone();
            let in_group = |(pid, group): (u32, u32)| {
                let number = pids.get(&group)?;
                socket_inodes(pid).any(|its| its == inode).then_some(*number)
            };
            if let Some(number) = processes().find_map(in_group) {
                return Caller::Process(number);
            }
            sleep(LOOK_EVERY);
        }
        Caller::Client
    }

    fn owners(&self) -> Owners {
        let own = socket_inodes(std::process::id()).map(|inode| (inode, Caller::Client));
        let pids = self.pids.lock().clone();
        let of =
            |(pid, number)| socket_inodes(pid).map(move |inode| (inode, Caller::Process(number)));
        own.chain(pids.into_iter().flat_map(of)).collect()
    }
}

/// The inode of the socket with these addresses of its own and of its peer.
fn socket(own: SocketAddr, peer: SocketAddr) -> Option<u64> {
    let inode = socket_diagnosis::inode(own, peer).ok().or_else(|| in_tables(own, peer));
    // A closed socket lingers without an owner.
    inode.filter(|inode| *inode != 0)
}

/// Finds the socket's inode in the kernel's tables, which every kernel has.
fn in_tables(own: SocketAddr, peer: SocketAddr) -> Option<u64> {
    // An IPv6 socket may speak IPv4: its addresses are then mapped ones.
    let canonical = |address: SocketAddr| (address.ip().to_canonical(), address.port());
    let wanted = [own, peer].map(canonical);
    let this = Process::myself().ok()?;
    let tables = [Process::tcp, Process::tcp6].into_iter().filter_map(|table| table(&this).ok());
    let entry = tables
        .flatten()
        .find(|entry| [entry.local_address, entry.remote_address].map(canonical) == wanted)?;
    Some(entry.inode)
}

/// All processes with their process groups.
fn processes() -> impl Iterator<Item = (u32, u32)> {
    let stats = all_processes().into_iter().flatten().flatten().filter_map(|it| it.stat().ok());
    stats.map(|stat| (stat.pid.cast_unsigned(), stat.pgrp.cast_unsigned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::{Ipv4Addr, TcpListener, TcpStream};

    #[test]
    fn a_connection_is_its_processs_and_a_closed_one_nobodys() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a listener");
        let gate = listener.local_addr().expect("an address");
        let stream = TcpStream::connect(gate).expect("a connection");
        let caller = stream.local_addr().expect("an address");
        let callers = Callers::default();
        assert_eq!(callers.who(caller, gate), Caller::Client);
        assert_eq!(socket(caller, gate), in_tables(caller, gate));
        callers.born(3, std::process::id());
        assert_eq!(callers.who(caller, gate), Caller::Process(3));
        callers.forget(3);
        assert_eq!(callers.who(caller, gate), Caller::Client);
        drop(stream);
        assert_eq!(callers.who(caller, gate), Caller::Gone);
    }

    #[test]
    fn a_look_serves_those_who_asked_before_it_began() {
        let look = LastLook::default();
        let owned = |inode| move || Owners::from([(inode, Caller::Client)]);
        let early = Instant::now().checked_sub(LOOK_EVERY).expect("the machine runs for longer");
        assert_eq!(*look.begun_after(early, owned(1)), owned(1)());
        assert_eq!(*look.begun_after(early, owned(2)), owned(1)());
        let later = Instant::now() + LOOK_EVERY;
        assert_eq!(*look.begun_after(later, owned(3)), owned(3)());
    }

    #[test]
    fn a_child_of_a_script_counts_as_the_script() {
        let this = std::process::id();
        let group = processes().find(|(pid, _)| *pid == this).expect("this process").1;
        assert_eq!(group, nix::unistd::getpgrp().as_raw() as u32);
    }
}
