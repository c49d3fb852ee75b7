//! A simulated PD: the core that the real PD runs, alone or with a member's part in a group, and
//! what it has on disk.
//!
//! In: heartbeats and requests of stores, clients and administrators, one after the other. Out:
//! effects, which the world lets out once the state that they depend on is saved: by this PD's
//! disk, or by a majority of the group. It restarts from what it had saved. It knows neither
//! network nor the duration of a write.

use super::{
    store::SimulatedProcessState,
    wire::{Broken, SimulatedCall},
};
use crate::{
    pd::{
        core::{
            Core, Message, Now, Refusal,
            saved::{Saved, SavedRegions},
        },
        group::{
            SavedLog,
            member::{self, Leadership, Member},
        },
    },
    store::node::effects::Input,
};
use bytes::Bytes;
use cluster_settings::profile::Timing;
use proto::{
    metapb::{Peer, Region, RegionEpoch, Store},
    pdpb,
};
use std::{collections::VecDeque, time::Duration};
use tokio::sync::oneshot;

/// The wall-clock time at which every simulation begins.
const BEGINNING: Duration = Duration::from_secs(1_700_000_000);

/// A store's message to PD.
pub enum PdMessage {
    Region(pdpb::RegionHeartbeatRequest),
    Store(pdpb::StoreStats),
    AskSplit(Region, Vec<Vec<u8>>),
    AskRegion(u64),
    AskTimestamp(u64),
}

/// An administrator's order.
pub type PdOrder = Box<dyn FnOnce(&mut Core, Now) -> Result<(), Refusal> + Send>;

/// An input of PD's core.
pub enum PdInput {
    /// A store's message, and the number by which the store knows an answer; 0 = it awaits none.
    FromStore { store: u64, message: Box<PdMessage>, question: u64 },
    /// A client's call.
    Called { id: u64, call: SimulatedCall },
    /// An administrator's order.
    Ordered { order: PdOrder, answer: oneshot::Sender<Result<(), Refusal>> },
    /// Somebody asks for a timestamp and checks it.
    Checked { answer: oneshot::Sender<(i64, i64)> },
}

/// An effect of an input, which waits until the core's state is saved.
pub enum PdEffect {
    /// An answer to a client's call.
    Answer { id: u64, answer: Result<Bytes, Broken> },
    /// An input of a store.
    ToStore { store: u64, input: Box<Input> },
    /// An answer to a store's question.
    Acknowledged { store: u64, question: u64 },
    /// An answer to an administrator.
    Obeyed { answer: oneshot::Sender<Result<(), Refusal>>, how: Result<(), Refusal> },
    /// A timestamp for its checker.
    Given { answer: oneshot::Sender<(i64, i64)>, timestamp: (i64, i64) },
}

/// A write on its way to PD's disk.
pub enum PdWrite {
    /// The state of a PD that is alone.
    State(Box<Saved>),
    /// The log of a member, and what may follow once it is written.
    Log(member::Outputs),
}

/// The settings that a core begins with.
#[derive(Clone, Copy)]
pub struct CoreSettings {
    pub timing: Timing,
    pub max_replicas: u32,
    /// The defect timestamps-go-back.
    pub forgets_timestamps: bool,
}

/// A PD's part in a group of several.
pub struct GroupPart {
    pub member: Member,
    /// Inputs that it has not taken up.
    pub inbox: Vec<member::Input>,
    /// The leadership, once the log that it rests on is on disk.
    pub leadership: Leadership,
    /// The newest state that a majority has.
    pub state: Option<Saved>,
    /// The newest regions from a leader.
    pub regions: Option<SavedRegions>,
    /// The time of the timer that is set.
    pub timer_ms: u64,
    /// The number of the last state that was to be saved.
    pub ticket: u64,
}

/// The simulated PD.
pub struct Placement {
    pub state: SimulatedProcessState,
    /// Grows with every start, so that events meant for an earlier process are recognised.
    pub incarnation: u64,
    /// The offset of the wall clock, by which PD gives timestamps.
    pub wall_offset_ms: i64,
    /// Inputs that the core has not taken up.
    pub inbox: VecDeque<PdInput>,
    /// The effects that wait for the core's state to be saved; the core stands still meanwhile.
    pub held: Option<Vec<PdEffect>>,
    /// The write on its way to the disk, and whether it is done.
    pub writing: Option<(PdWrite, bool)>,
    /// Its part in the group, if it is not alone.
    pub part: Option<GroupPart>,
    core: Core,
    /// The term in which the core leads the group; `None` = it has to begin anew.
    term: Option<u64>,
    /// True if it led at its last look.
    has_led: bool,
    settings: CoreSettings,
    saved: Option<Saved>,
    saved_log: Option<SavedLog>,
}

/// The first store's first region, for its disk.
pub struct FirstRegion {
    pub region: Region,
    pub peer_id: u64,
}

impl Placement {
    /// Creates a PD whose stores have the ids from 1 on, and the first of them the first region.
    pub fn new(stores: u64, entropy: u64, settings: CoreSettings) -> (Self, FirstRegion) {
        let now = at(0);
        let mut core = Core::create(now, entropy, settings.timing, settings.max_replicas);
        let (region_id, peer_id) = (core.alloc_ids(1), core.alloc_ids(1));
        let region = Region {
            id: region_id,
            region_epoch: Some(RegionEpoch { conf_ver: 1, version: 1 }),
            peers: vec![Peer { id: peer_id, store_id: 1, ..Default::default() }],
            ..Default::default()
        };
        let ours = "a new cluster takes its first store, region and other stores";
        core.bootstrap(now, Some(about(1)), Some(region.clone())).expect(ours);
        for id in 2..=stores {
            core.put_store(now, about(id)).expect(ours);
        }
        let saved = core.unsaved();
        core.saved();
        (Self::of(core, settings, saved), FirstRegion { region, peer_id })
    }

    fn of(core: Core, settings: CoreSettings, saved: Option<Saved>) -> Self {
        Self {
            state: SimulatedProcessState::Running,
            incarnation: 0,
            wall_offset_ms: 0,
            inbox: VecDeque::new(),
            held: None,
            writing: None,
            part: None,
            core,
            term: None,
            has_led: false,
            settings,
            saved,
            saved_log: None,
        }
    }

    /// Creates the members of a group that has this PD's state on all their disks.
    pub fn grouped(self, count: u32, mut seed: impl FnMut() -> u64) -> Vec<Self> {
        let saved = self.saved.expect("a new cluster's state was saved");
        let log = SavedLog::begun((1..=u64::from(count)).collect(), &saved);
        let member = |id: u64| {
            let core = begin(at(0), &self.settings, saved.clone(), None);
            let mut it = Self::of(core, self.settings, None);
            it.saved_log = Some(log.clone());
            it.join(id, 0, seed());
            it
        };
        (1..=u64::from(count)).map(member).collect()
    }

    /// Begins or continues a member on its log.
    fn join(&mut self, id: u64, world_us: u64, seed: u64) {
        let log = self.saved_log.clone();
        let voters = log.as_ref().map_or_default(|log| log.voters.clone());
        let moment = (world_us / 1_000, self.settings.timing.pd_tick_ms, seed);
        let mut member = Member::new(id, voters, log, moment);
        self.part = Some(GroupPart {
            state: member.take_new_state(),
            member,
            inbox: Vec::new(),
            leadership: Leadership::default(),
            regions: None,
            timer_ms: 0,
            ticket: 0,
        });
    }

    /// Gives the core an input at this moment. Returns its answer and the resulting steps for
    /// leaders.
    pub fn act<T>(
        &mut self,
        world_us: u64,
        input: impl FnOnce(&mut Core, Now) -> Result<T, Refusal>,
    ) -> (Result<T, Refusal>, Vec<Message>) {
        let answer = input(&mut self.core, at(world_us));
        (answer, self.core.take_messages())
    }

    /// Gives a timestamp by the wall clock.
    pub fn timestamp(&mut self, world_us: u64) -> Option<pdpb::Timestamp> {
        let off = Duration::from_millis(self.wall_offset_ms.unsigned_abs());
        let right = at(world_us);
        let wall = if self.wall_offset_ms < 0 { right.saturating_sub(off) } else { right + off };
        self.core.timestamp(wall, 1).ok()
    }

    /// The core.
    pub fn core(&self) -> &Core {
        &self.core
    }

    /// PD's time for a moment of the world.
    pub fn now(world_us: u64) -> Now {
        at(world_us)
    }

    /// Returns true if it certainly leads, as a PD that is alone does.
    pub fn leads(&self, world_us: u64) -> bool {
        self.part.as_ref().is_none_or(|part| world_us / 1_000 < part.leadership.until_ms)
    }

    /// Returns true if its core leads since this call. It begins with the state that the group has.
    pub fn begins_to_lead(&mut self, world_us: u64) -> bool {
        let Some(part) = &self.part else { return false };
        let term = Some(part.leadership.term);
        if !self.leads(world_us) || self.term == term {
            return false;
        }
        let saved = part.state.clone().expect("the group began with a state");
        self.core = begin(at(world_us), &self.settings, saved, part.regions.clone());
        self.term = term;
        true
    }

    /// Returns true if it led at its last look, and does not now.
    pub fn is_deposed(&mut self, world_us: u64) -> bool {
        let leads = self.leads(world_us);
        std::mem::replace(&mut self.has_led, leads) && !leads
    }

    /// Lets the core begin anew before it leads again: its newest state may be lost.
    pub fn forget_term(&mut self) {
        self.term = None;
    }

    /// The input by which a group saves the core's state; `None` = this core does not lead it.
    pub fn proposal(&mut self, state: Saved) -> Option<member::Input> {
        let (part, term) = (self.part.as_mut()?, self.term?);
        part.ticket += 1;
        Some(member::Input::Save { ticket: part.ticket, term, state: Box::new(state) })
    }

    /// The core's state, if it has to be saved.
    pub fn unsaved(&self) -> Option<Saved> {
        self.core.unsaved()
    }

    /// Notes that the core's state is saved.
    pub fn note_saved(&mut self) {
        self.core.saved();
    }

    /// Puts a state on the disk at once.
    pub fn save(&mut self, state: Saved) {
        self.saved = Some(state);
        self.core.saved();
    }

    /// Puts on the disk what was on its way there.
    pub fn finish_write(&mut self) {
        let Some((write, is_done)) = &mut self.writing else { return };
        match write {
            PdWrite::State(state) => self.saved = Some((**state).clone()),
            PdWrite::Log(outputs) => self.saved_log.clone_from(&outputs.log),
        }
        *is_done = true;
    }

    /// Ends the process, and returns the calls of clients that it leaves without an answer.
    pub fn die(&mut self) -> Vec<u64> {
        self.state = SimulatedProcessState::Dead;
        self.incarnation += 1;
        self.writing = None;
        let held = self.held.take().into_iter().flatten().filter_map(|effect| match effect {
            PdEffect::Answer { id, .. } => Some(id),
            _ => None,
        });
        let late = self.inbox.drain(..).filter_map(|input| match input {
            PdInput::Called { id, .. } => Some(id),
            _ => None,
        });
        held.chain(late).collect()
    }

    /// Starts a new process on the saved state of the last one. The region cache is not saved here:
    /// leaders report it anew.
    pub fn restart(&mut self, member: u32, world_us: u64, seed: impl FnOnce() -> u64) {
        if self.part.is_some() {
            (self.term, self.has_led) = (None, false);
            self.join(member.into(), world_us, seed());
        } else if let Some(saved) = self.saved.clone() {
            self.core = begin(at(world_us), &self.settings, saved, None);
        }
        self.state = SimulatedProcessState::Running;
    }
}

/// Begins with a saved state.
fn begin(now: Now, settings: &CoreSettings, saved: Saved, regions: Option<SavedRegions>) -> Core {
    // The first leader of a group has nothing to forget.
    let has_given = saved.timestamp_bound_ms > 0;
    let restored = Core::restore(now, settings.timing, settings.max_replicas, saved, regions);
    let mut core = restored.expect("a core takes what a core has saved");
    if settings.forgets_timestamps && has_given {
        core.forget_timestamps();
    }
    core
}

fn at(world_us: u64) -> Now {
    BEGINNING + Duration::from_micros(world_us)
}

fn about(store_id: u64) -> Store {
    let address = super::wire::store_address(store_id);
    Store {
        id: store_id,
        peer_address: address.clone(),
        address,
        version: crate::pd::CLUSTER_VERSION.into(),
        ..Default::default()
    }
}
