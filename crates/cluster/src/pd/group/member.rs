//! One member of a group of PDs: its part in Raft, sans-IO.
//!
//! In: the time, other members' messages, states to save, requests to move the leadership. Out: the
//! log to put on disk, and then messages and decisions. Invariants:
//! - nothing of a step leaves before its log is on disk (the driver's duty);
//! - a state counts as saved once a majority has it;
//! - a member leads only under a lease: no other can be elected before it ends. The lease counts
//!   from the moment before a majority was asked, and lasts less than an election timeout. A member
//!   that restarts votes for nobody until one is over. A leader that hands over has no lease again
//!   in that term.

use super::log::{Log, SavedLog, written};
use crate::{pd::core::saved::Saved, store::node::peer::mix};
use raft::{
    CAMPAIGN_TRANSFER, Config, INVALID_ID, RawNode, StateRole,
    eraftpb::{Entry, Message, MessageType},
};
use std::collections::BTreeMap;

/// The ticks without a leader until a member stands for election, at least and (exclusive) at most.
const ELECTION_TICKS: std::ops::Range<usize> = 11..20;
/// The ticks of a lease. A tick may come right after a leader's message, so eleven ticks may be ten
/// intervals, and clocks drift.
const LEASE_TICKS: u64 = 9;

/// An input.
#[derive(Debug)]
pub enum Input {
    /// Another member's message.
    Message(Message),
    /// A state to save, if this member leads in `term`.
    Save { ticket: u64, term: u64, state: Box<Saved> },
    /// Another member shall lead: the named one, or any.
    HandOver { to: Option<u64> },
}

/// The results of a step, in the order in which they take effect.
#[derive(Debug, Default)]
pub struct Outputs {
    /// The log, if it must be on disk before anything else happens.
    pub log: Option<SavedLog>,
    /// Messages for other members.
    pub(crate) messages: Vec<Message>,
    /// The tickets of states that are saved (`true`), or may be lost.
    pub(crate) decided: Vec<(u64, bool)>,
}

/// The leadership as this member knows it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Leadership {
    /// The leader; `None` = unknown.
    pub leader: Option<u64>,
    /// The term in which this member leads.
    pub term: u64,
    /// The time until which this member certainly leads.
    pub until_ms: u64,
}

/// A member.
pub struct Member {
    raw: RawNode<Log>,
    tick_ms: u64,
    seed: u64,
    next_tick_ms: u64,
    elections: u64,
    /// Before that it votes for nobody.
    mute_until_ms: u64,
    lease_term: u64,
    lease_until_ms: u64,
    handed_over_in: u64,
    /// The states on their way, by their place in the log: their terms and tickets.
    saving: BTreeMap<u64, (u64, u64)>,
    /// True if the log has changed since the last one that was given out.
    unsaved: bool,
}

impl Member {
    /// Begins or continues a member; `voters` are all members of the group.
    pub fn new(
        id: u64,
        voters: Vec<u64>,
        saved: Option<SavedLog>,
        (now_ms, tick_ms, seed): (u64, u64, u64),
    ) -> Self {
        let promised = saved.is_some();
        let log = Log::new(voters, saved);
        let config = Config {
            id,
            applied: log.applied(),
            election_tick: ELECTION_TICKS.start,
            min_election_tick: ELECTION_TICKS.start,
            max_election_tick: ELECTION_TICKS.end,
            heartbeat_tick: 2,
            check_quorum: true,
            pre_vote: true,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, log, &logger)
            .expect("the configuration is ours and the log was checked when it was loaded");
        let mute_ms = if promised { ELECTION_TICKS.start as u64 * tick_ms } else { 0 };
        let mut member = Self {
            raw,
            tick_ms,
            seed,
            next_tick_ms: now_ms + tick_ms,
            elections: 0,
            mute_until_ms: now_ms + mute_ms,
            lease_term: 0,
            lease_until_ms: 0,
            handed_over_in: 0,
            saving: BTreeMap::new(),
            unsaved: false,
        };
        member.draw_election_timeout();
        member
    }

    /// The time of the next tick.
    pub fn wakes_at_ms(&self) -> u64 {
        self.next_tick_ms
    }

    /// PD's newest state, if it changed since the last call.
    pub fn take_new_state(&mut self) -> Option<Saved> {
        self.raw.mut_store().take_new_state()
    }

    /// The leadership as this member knows it.
    pub fn leadership(&self) -> Leadership {
        let raft = &self.raw.raft;
        let leader = Some(raft.leader_id).filter(|id| *id != INVALID_ID);
        let holds =
            self.leads() && self.lease_term == raft.term && self.handed_over_in != raft.term;
        let until_ms = if holds { self.lease_until_ms } else { 0 };
        Leadership { leader, term: raft.term, until_ms }
    }

    /// Takes inputs, and lets time pass.
    pub fn step(&mut self, now_ms: u64, inputs: Vec<Input>) -> Outputs {
        let mut out = Outputs::default();
        for input in inputs {
            match input {
                Input::Message(message) => self.receive(now_ms, message),
                Input::Save { ticket, term, state } => {
                    let is_ours = self.leads() && self.raw.raft.term == term;
                    let data = written(&state);
                    if is_ours && self.raw.propose(Vec::new(), data).is_ok() {
                        let index = self.raw.raft.raft_log.last_index();
                        self.saving.insert(index, (term, ticket));
                    } else {
                        out.decided.push((ticket, false));
                    }
                }
                Input::HandOver { to } => self.hand_over(to),
            }
            self.draw_election_timeout();
        }
        if now_ms >= self.next_tick_ms {
            // Ticks that were slept through are not made up for.
            self.next_tick_ms = now_ms + self.tick_ms;
            self.tick(now_ms);
        }
        while self.raw.has_ready() {
            self.handle_ready(&mut out);
        }
        if std::mem::take(&mut self.unsaved) {
            out.log = Some(self.raw.store().saved());
        }
        if !self.leads() {
            out.decided
                .extend(std::mem::take(&mut self.saving).into_values().map(|it| (it.1, false)));
        }
        out
    }

    fn leads(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    fn receive(&mut self, now_ms: u64, message: Message) {
        let asks_for_vote = matches!(
            message.get_msg_type(),
            MessageType::MsgRequestVote | MessageType::MsgRequestPreVote
        );
        let is_forced = message.context == CAMPAIGN_TRANSFER;
        if asks_for_vote && !is_forced && now_ms < self.mute_until_ms {
            return;
        }
        // A message of a member that is not known is refused, and nothing else can be wrong.
        let _ = self.raw.step(message);
    }

    fn tick(&mut self, now_ms: u64) {
        let was_candidate = self.is_candidate();
        self.raw.tick();
        if self.is_candidate() && !was_candidate {
            self.elections += 1;
        }
        self.draw_election_timeout();
        if !self.leads() {
            return;
        }
        let term = self.raw.raft.term;
        if self.handed_over_in == term && self.raw.raft.lead_transferee.is_none() {
            // Nobody took over in time. Without a lease it is no use as a leader, and a new term
            // makes a late attempt of the other one harmless.
            self.raw.raft.become_follower(term, INVALID_ID);
            return;
        }
        // The answer comes after a majority has confirmed this leader.
        self.raw.read_index(now_ms.to_be_bytes().to_vec());
    }

    fn is_candidate(&self) -> bool {
        matches!(self.raw.raft.state, StateRole::Candidate | StateRole::PreCandidate)
    }

    fn hand_over(&mut self, to: Option<u64>) {
        if !self.leads() {
            return;
        }
        let progress = self.raw.raft.prs().iter();
        let others = progress.filter(|(id, it)| **id != self.raw.raft.id && it.recent_active);
        let next = others.max_by_key(|(id, it)| (it.matched, **id)).map(|(id, _)| *id);
        if let Some(to) = to.or(next) {
            self.handed_over_in = self.raw.raft.term;
            self.raw.transfer_leader(to);
        }
    }

    fn handle_ready(&mut self, out: &mut Outputs) {
        let mut ready = self.raw.ready();
        let must_sync = ready.must_sync() || ready.snapshot().get_metadata().index != 0;
        if ready.snapshot().get_metadata().index != 0 {
            let snapshot = ready.snapshot().clone();
            self.raw.mut_store().restore(&snapshot);
        }
        self.raw.mut_store().append(ready.take_entries());
        if let Some(state) = ready.hs() {
            let state = state.clone();
            self.raw.mut_store().set_hard_state(state);
        }
        out.messages.extend(ready.take_messages());
        out.messages.extend(ready.take_persisted_messages());
        let committed = ready.take_committed_entries();
        for read in ready.take_read_states() {
            let requested_ms = read.request_ctx.try_into().map_or(0, u64::from_be_bytes);
            let until_ms = requested_ms + LEASE_TICKS * self.tick_ms;
            if self.lease_term != self.raw.raft.term || self.lease_until_ms < until_ms {
                (self.lease_term, self.lease_until_ms) = (self.raw.raft.term, until_ms);
            }
        }
        self.apply(committed, out);
        let mut rest = self.raw.advance(ready);
        if let Some(commit) = rest.commit_index() {
            self.raw.mut_store().set_commit(commit);
        }
        out.messages.extend(rest.take_messages());
        self.apply(rest.take_committed_entries(), out);
        self.raw.advance_apply();
        self.unsaved |= must_sync;
    }

    fn apply(&mut self, entries: Vec<Entry>, out: &mut Outputs) {
        for entry in entries {
            self.raw.mut_store().apply(&entry);
            if let Some((term, ticket)) = self.saving.remove(&entry.index) {
                out.decided.push((ticket, term == entry.term));
            }
        }
    }

    /// Raft draws its election timeouts from the thread's random numbers. This replaces them by
    /// timeouts that follow from the seed.
    fn draw_election_timeout(&mut self) {
        let parts = [self.raw.raft.id, self.raw.raft.term, self.elections];
        let draw = parts.into_iter().fold(self.seed, |state, part| mix(state ^ part));
        let ticks = ELECTION_TICKS.start + draw as usize % ELECTION_TICKS.len();
        self.raw.raft.set_randomized_election_timeout(ticks);
    }
}
