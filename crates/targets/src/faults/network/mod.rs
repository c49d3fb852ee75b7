//! The network between the processes of a cluster. Without privileges every process is reached
//! through a listener of the tester's, which forwards TCP and can hold it back. With privileges
//! (`namespaces`) each process has a network of its own; the rest of this text is about the former.
//!
//! In: the processes, by number, and disturbances by faults. Out: addresses to advertise, and the
//! observed effect of each disturbance. It knows no protocol: bytes pass as they are.
//!
//! **One gate a process.** A gate is a listener at which others call the process, which itself
//! listens elsewhere. Real programs have one address for all (`--advertise-addr`,
//! `--advertise-client-urls`), so their clients pass the gate as well. The embedded stores tell
//! each other the gate (a store's `peer_address` in PD) and clients their own address, so that
//! these pay nothing. Status ports have no gate: only the tester and people read them. PD reaches
//! no store, and itself through its own gate, which is never cut. Each of several PDs has a second
//! gate, at which the others call it.
//!
//! **Who calls is told from the calling socket.** Its port leads to an inode in `/proc/net/tcp`,
//! and that to a process in `/proc/PID/fd` (`callers`): one look for each connection, none for each
//! byte. The other way, an address of its own for each pair, needs PD's answers rewritten for each
//! asker: HTTP/2 and protobuf parsed and written on the way, for every version of PD, with each
//! process told of other addresses than people see. A socket that belongs to none of the processes
//! is a client's. Only aimed faults disturb those connections.
//!
//! **One client can be cut off** (`client`). It opens its connections through this network, on
//! every kind of target, so it needs no gate.
//!
//! **A cut holds bytes back; it resets and refuses nothing.** A network that is cut sends no RST:
//! segments are lost and sent again until it is mended, or until somebody's own timeout or
//! keepalive gives up. So a cut way passes no byte and no end of a stream; what was held back
//! arrives when it is mended. New connections wait too, in both directions even if only one is cut,
//! since a handshake needs both. One thing differs from a cable: the system completes the caller's
//! handshake with the gate, so a caller waits for an answer where it would have waited for a
//! connection. A reset would be another fault: the sender learns at once that nobody hears it.
//!
//! **Loss is late bytes and resets.** TCP hides a lost segment but for the time of sending it again
//! (200 ms, doubled each time it is lost again). A message comes twice where its sender lost the
//! connection without learning that it had arrived: the connection is reset after it did.
//!
//! **Nothing is left behind.** Listeners and connections are descriptors of the tester, which the
//! kernel closes however it ends; the processes end with it. There is nothing for `heal` to undo.
//!
//! `disturbances` turns faults into the condition of each way, for both kinds of network. `gate`
//! accepts and connects, `way` carries the bytes of one direction, `callers` tells who calls.

mod callers;
mod client;
mod disturbances;
mod gate;
mod namespaces;
mod socket_diagnosis;
#[cfg(test)]
mod tests;
mod way;

use callers::Callers;
use disturbances::InForce;
use gate::Gate;
use namespaces::Switch;
pub use namespaces::{Namespace, refuse_without_namespaces, why_no_namespaces};
use nemesis::{NetworkPlace, StoreId};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
};
use tokio::{
    runtime::Handle,
    sync::{oneshot, watch},
};
use way::Way;

/// A process of the cluster: 0 is PD, the stores are counted from 1. Further PDs have the largest
/// numbers.
pub type ProcessNumber = u32;

/// The number of the client that can be cut off.
const CLIENT: ProcessNumber = ProcessNumber::MAX;

/// The number of all clients that call a gate.
const CLIENTS: ProcessNumber = CLIENT / 2;

/// The number of a member of PD, counted from 1.
pub fn of_pd(member: u32) -> ProcessNumber {
    if member <= 1 { 0 } else { CLIENT - member }
}

/// The member of PD with this number.
fn member_of(number: ProcessNumber) -> u32 {
    if number == 0 { 1 } else { CLIENT - number }
}

/// Returns true for the numbers of PDs.
fn is_pd(number: ProcessNumber) -> bool {
    const PDS_MAX: ProcessNumber = 1_000;
    number == 0 || (CLIENT - PDS_MAX..CLIENT).contains(&number)
}

/// The role of a port on which a process listens.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PortRole {
    /// The port for clients and stores.
    Service,
    /// The port for the other PDs.
    Peers,
    /// A store's status port, for the tester and for people; it has no gate.
    Status,
}

/// The network of a cluster.
#[derive(Debug)]
pub struct Network {
    runtime: Handle,
    /// Connects the processes if they have namespaces of their own; then there are no gates.
    switch: Option<Switch>,
    callers: Arc<Callers>,
    ways: Arc<Ways>,
    gates: Mutex<BTreeMap<(ProcessNumber, PortRole), Gate>>,
    /// The address behind each store's gate, and that of a proxy which other stores reach instead.
    detours: watch::Sender<BTreeMap<SocketAddr, SocketAddr>>,
    stores: Mutex<BTreeMap<StoreId, ProcessNumber>>,
    /// The stores by the address at which clients call them.
    called: Mutex<BTreeMap<String, ProcessNumber>>,
    in_force: Mutex<BTreeMap<usize, InForce>>,
    /// Dropped last; its end ends the thread, and with it every connection.
    _alive: oneshot::Sender<()>,
}

/// The ways between processes, each in one direction.
#[derive(Debug, Default)]
struct Ways(Mutex<BTreeMap<(ProcessNumber, ProcessNumber), Arc<Way>>>);

impl Ways {
    fn between(&self, from: ProcessNumber, to: ProcessNumber) -> Arc<Way> {
        Arc::clone(self.0.lock().entry((from, to)).or_default())
    }
}

impl Network {
    /// Starts a network without processes, on a thread of its own.
    pub fn start() -> io::Result<Arc<Self>> {
        Self::start_over(None)
    }

    /// Starts a network whose processes will have network namespaces of their own.
    pub(crate) fn start_with_namespaces() -> io::Result<Arc<Self>> {
        Self::start_over(Some(Switch::new()?))
    }

    fn start_over(switch: Option<Switch>) -> io::Result<Arc<Self>> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let handle = runtime.handle().clone();
        let (alive, ended) = oneshot::channel::<()>();
        std::thread::Builder::new().name("network".into()).spawn(move || {
            // Ends when the sender is dropped, which is all that ever happens to it.
            let _ = runtime.block_on(ended);
            runtime.shutdown_background();
        })?;
        Ok(Arc::new(Self {
            runtime: handle,
            switch,
            callers: Arc::default(),
            ways: Arc::default(),
            gates: Mutex::default(),
            detours: watch::Sender::default(),
            stores: Mutex::default(),
            called: Mutex::default(),
            in_force: Mutex::default(),
            _alive: alive,
        }))
    }

    /// Returns the address on which a process listens in its own namespace, which is made for it;
    /// `None` = it has none. If `port` is 0 it is TiKV's usual port.
    pub(crate) fn connect(
        &self,
        (number, role): (ProcessNumber, PortRole),
        port: u16,
    ) -> io::Result<Option<SocketAddr>> {
        let Some(switch) = &self.switch else { return Ok(None) };
        let usual = match role {
            PortRole::Service if is_pd(number) => 2379,
            PortRole::Peers => 2380,
            PortRole::Service => 20160,
            PortRole::Status => 20180,
        };
        let port = if port == 0 { usual } else { port };
        Ok(Some(SocketAddr::new(IpAddr::V4(switch.connect(number)?), port)))
    }

    /// The namespace in which a process is started, if it has one.
    pub(crate) fn namespace(&self, number: ProcessNumber) -> Option<Arc<Namespace>> {
        self.switch.as_ref()?.namespace(number)
    }

    /// Reserves the address of a process's gate (port 0 = pick one), and returns it. Nobody listens
    /// there yet.
    pub(crate) fn admit(
        &self,
        number: ProcessNumber,
        role: PortRole,
        at: SocketAddr,
    ) -> io::Result<SocketAddr> {
        let gate = Gate::reserve(at)?;
        let addr = gate.addr();
        self.gates.lock().insert((number, role), gate);
        Ok(addr)
    }

    /// Opens a process's gate: connections are forwarded to `to`.
    pub fn open(&self, number: ProcessNumber, role: PortRole, to: SocketAddr) -> io::Result<()> {
        let serve = gate::Serve {
            number,
            to,
            callers: Arc::clone(&self.callers),
            ways: Arc::clone(&self.ways),
            detours: self.detours.subscribe(),
        };
        match self.gates.lock().get_mut(&(number, role)) {
            Some(gate) => gate.open(&self.runtime, serve),
            None => Err(io::Error::other("the process has no proxy")),
        }
    }

    /// Closes a process's gate, since the process ended: connections are refused as they would be
    /// without a gate.
    pub fn close(&self, number: ProcessNumber) {
        self.callers.forget(number);
        for role in [PortRole::Service, PortRole::Peers] {
            if let Some(gate) = self.gates.lock().get_mut(&(number, role)) {
                gate.close();
            }
        }
    }

    /// The address at which each store listens behind its gate.
    pub(crate) fn stores_behind_gates(&self) -> Vec<(StoreId, SocketAddr)> {
        let (stores, gates) = (self.stores.lock().clone(), self.gates.lock());
        let behind =
            |(store, number)| Some((store, gates.get(&(number, PortRole::Service))?.behind?));
        stores.into_iter().filter_map(behind).collect()
    }

    /// Replaces the detours of calls between stores, and resets their connections.
    pub(crate) fn divert(&self, detours: BTreeMap<SocketAddr, SocketAddr>) {
        self.detours.send_replace(detours);
    }

    /// Notes a process that was just started, before it can call anybody.
    pub(crate) fn born(&self, number: ProcessNumber, pid: u32) {
        self.callers.born(number, pid);
    }

    /// Notes the id that PD gave a store.
    pub fn name(&self, number: ProcessNumber, store: StoreId) {
        self.stores.lock().insert(store, number);
    }

    /// The numbers of the processes at a place: several for PD with several members.
    fn numbers(&self, place: NetworkPlace) -> Vec<ProcessNumber> {
        match place {
            NetworkPlace::Pd => {
                self.processes().into_iter().filter(|number| is_pd(*number)).collect()
            }
            NetworkPlace::Member(member) => vec![of_pd(member)],
            NetworkPlace::Store(id) => self.stores.lock().get(&id).copied().into_iter().collect(),
            NetworkPlace::Client => vec![CLIENT],
        }
    }

    /// The processes between which the network can be disturbed.
    fn processes(&self) -> BTreeSet<ProcessNumber> {
        match &self.switch {
            Some(switch) => switch.processes().into_iter().collect(),
            None => self.gates.lock().keys().map(|(number, _)| *number).collect(),
        }
    }
}
