//! Several PDs that are one: a Raft group that keeps the state of [`super::core`], of which one
//! member leads.
//!
//! In: states to save, and the addresses of the members. Out: which member leads, and the newest
//! state. As in real PD, whose members keep their state in etcd, only the leader decides, and it
//! begins with the state that a majority has. The regions, which are a cache, go from the leader to
//! the others beside the log.
//!
//! `member` is a member's part in Raft, `log` its log, `driver` brings clock, disk and sockets.

mod driver;
mod log;
pub(crate) mod member;
#[cfg(test)]
mod tests;

use super::core::{
    Refusal,
    saved::{Saved, SavedRegions},
};
use crate::process_clock::ProcessClock;
pub use log::SavedLog;
use member::{Input, Leadership};
use parking_lot::{Mutex, MutexGuard};
use std::{
    collections::BTreeMap,
    fmt, io,
    net::SocketAddr,
    path::Path,
    str::FromStr,
    sync::{Arc, mpsc::sync_channel},
    time::Duration,
};
use tokio::sync::{mpsc, oneshot};

/// The longest wait for a majority. A leader without one steps down well before.
const SAVED_WITHIN: Duration = Duration::from_secs(20);

/// A member of a group of PDs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberPlace {
    /// The member's name (`pd1`).
    pub name: String,
    /// The address at which the other members call it.
    pub peer: SocketAddr,
}

impl MemberPlace {
    /// The member's id, which follows from its name.
    pub fn id(&self) -> u64 {
        u64::from(crc32fast::hash(self.name.as_bytes())) + 1
    }
}

impl FromStr for MemberPlace {
    type Err = String;

    /// Reads a part of PD's `--initial-cluster`: `pd1=http://127.0.0.1:2380`.
    fn from_str(text: &str) -> Result<Self, String> {
        let place = || {
            let (name, url) = text.split_once('=')?;
            let peer = url.trim_start_matches("http://").parse().ok()?;
            Some(Self { name: name.to_owned(), peer })
        };
        place().ok_or_else(|| format!("{text} is not of the form NAME=http://HOST:PORT"))
    }
}

impl fmt::Display for MemberPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}=http://{}", self.name, self.peer)
    }
}

/// The members of a group, and this one's place among them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupConfig {
    /// The address on which this member listens for the others.
    pub peer_addr: SocketAddr,
    /// All members.
    pub members: Vec<MemberPlace>,
}

/// The group as one member sees it.
#[derive(Debug)]
pub struct Group {
    seen: Arc<Mutex<Seen>>,
    orders: mpsc::UnboundedSender<Order>,
    clock: ProcessClock,
    /// Its end ends the thread.
    _alive: oneshot::Sender<()>,
}

/// The newest facts from the driver.
#[derive(Debug, Default)]
struct Seen {
    leadership: Leadership,
    state: Option<Saved>,
    regions: Option<SavedRegions>,
    /// The URLs at which clients reach the members that were heard.
    client_urls: BTreeMap<u64, String>,
}

/// A request to the driver.
#[derive(Debug)]
enum Order {
    Step(Input),
    /// Save a state, and say when a majority has it.
    Save {
        term: u64,
        state: Box<Saved>,
        saved: std::sync::mpsc::SyncSender<bool>,
    },
    /// Tell the other members of the regions.
    Regions(Vec<u8>),
}

impl Group {
    /// Joins the group, on a thread of its own.
    pub fn join(
        (own, client_url): (&str, &str),
        config: &GroupConfig,
        (dir, tick_ms): (&Path, u64),
        clock: &ProcessClock,
    ) -> io::Result<Self> {
        let seen = Arc::<Mutex<Seen>>::default();
        let (orders, queue) = mpsc::unbounded_channel();
        let clock = clock.clone();
        let place = driver::Place { own, client_url, config, dir, tick_ms };
        let (alive, ended) = oneshot::channel();
        driver::start(&place, &clock, Arc::clone(&seen), (orders.clone(), queue), ended)?;
        Ok(Self { seen, orders, clock, _alive: alive })
    }

    /// The term in which this member leads now, if it certainly does.
    pub fn leads_in(&self) -> Option<u64> {
        let Leadership { term, until_ms, .. } = self.seen().leadership;
        (self.clock.monotonic().as_millis() < u128::from(until_ms)).then_some(term)
    }

    /// The leader's id, as far as it is known.
    pub fn leader(&self) -> Option<u64> {
        self.seen().leadership.leader
    }

    /// The URL at which clients reach a member, if that was heard.
    pub fn client_url(&self, member: u64) -> Option<String> {
        self.seen().client_urls.get(&member).cloned()
    }

    /// The newest state that a majority has.
    pub fn state(&self) -> Option<Saved> {
        self.seen().state.clone()
    }

    /// The newest regions from a leader, perhaps from this one.
    pub fn regions(&self) -> Option<SavedRegions> {
        self.seen().regions.clone()
    }

    /// Saves a state of the leader's. A majority has it when this returns.
    pub fn save(&self, term: u64, state: Saved) -> Result<(), Refusal> {
        let (saved, answer) = sync_channel(1);
        let order = Order::Save { term, state: Box::new(state), saved };
        let sent = self.orders.send(order).is_ok();
        let is_saved = sent && answer.recv_timeout(SAVED_WITHIN).unwrap_or(false);
        if is_saved { Ok(()) } else { Err(Refusal::NotLeader) }
    }

    /// Tells the other members of the regions.
    pub fn share_regions(&self, regions: SavedRegions) {
        let written = serde_json::to_vec(&regions).unwrap_or_default();
        self.seen().regions = Some(regions);
        let _ = self.orders.send(Order::Regions(written));
    }

    /// Lets another member lead: the named one, or any.
    pub fn hand_over(&self, to: Option<u64>) {
        let _ = self.orders.send(Order::Step(Input::HandOver { to }));
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock()
    }
}
