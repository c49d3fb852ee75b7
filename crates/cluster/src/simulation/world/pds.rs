//! The PDs of the simulated world: how their cores take up inputs, save their state, and, if there
//! are several, agree on it and on a leader.
//!
//! In: inputs of a core, and events. Out: effects, once the state that they depend on is saved.
//! Several PDs are the group that real ones are: the same members (`pd::group::member`) with a log
//! on a disk and messages on the network. A PD that is alone saves at once, unless its disk is
//! hurt.

use super::{
    super::{
        network::NetworkNode,
        placement::{PdEffect, PdInput, PdWrite, Placement},
        routing,
        store::SimulatedProcessState,
        wire::Broken,
    },
    Event, SYNC_US, World,
};
use crate::{
    pd::{
        core::{Refusal, saved::SavedRegions},
        group::member::{self, Outputs},
    },
    store::node::effects::Input,
};
use rand::RngExt;
use std::sync::Arc;
use tonic::Status;

/// The interval at which a leader tells the other members of the regions.
const REGIONS_SHARED_US: u64 = 1_000_000;
/// The time after which a store gives a question to PD up.
const ANSWERED_WITHIN_US: u64 = 3_000_000;
/// The pause until a store speaks to the next member.
const RETRY_PAUSE_US: u64 = 200_000;

/// An event of several PDs, or of a disk of one.
pub(super) enum PdEvent {
    /// A PD's disk has done its write.
    Written { member: u32, incarnation: u64 },
    /// A member's timer has ended.
    Wakes { member: u32, incarnation: u64 },
    /// A message has arrived at a member.
    Received { from: u32, to: u32, message: Box<PeerMessage> },
    /// Leaders tell the others of the regions.
    RegionsShared,
    /// A store learns that a member does not lead, or does not run.
    Refused { store: u64, member: u32 },
    /// A store has waited long enough for an answer.
    Silent { store: u64, question: u64 },
}

/// A message between members.
#[derive(Clone)]
pub(super) enum PeerMessage {
    Raft(raft::eraftpb::Message),
    Regions(Arc<SavedRegions>),
}

impl World {
    /// A PD, by its number.
    pub fn pd(&mut self, member: u32) -> &mut Placement {
        &mut self.pds[member as usize - 1]
    }

    /// The numbers of all PDs.
    pub(super) fn members(&self) -> std::ops::RangeInclusive<u32> {
        1..=self.pds.len() as u32
    }

    /// The PD whose core knows most: the one that leads, or the last that did.
    pub fn placement(&self) -> &Placement {
        &self.pds[self.last_leader as usize - 1]
    }

    /// The PD that leads now.
    pub fn leading_pd(&self) -> Option<u32> {
        let leads = |member: &u32| {
            let pd = &self.pds[*member as usize - 1];
            pd.state == SimulatedProcessState::Running && pd.leads(self.now_us)
        };
        self.members().find(leads)
    }

    /// Lets the first timers of several PDs run.
    pub(super) fn begin_group(&mut self) {
        if self.pds.len() > 1 {
            self.members().for_each(|member| self.step_member(member));
            self.plan_for_pds(REGIONS_SHARED_US, PdEvent::RegionsShared);
        }
    }

    fn plan_for_pds(&mut self, after_us: u64, event: PdEvent) {
        self.queue.plan(self.now_us + after_us, Event::OfPds(event));
    }

    pub(super) fn happen_to_pds(&mut self, event: PdEvent) {
        match event {
            PdEvent::Written { member, incarnation } => {
                if self.disk_faults.waits(NetworkNode::Pd(member), incarnation) {
                    return;
                }
                if self.pd(member).incarnation == incarnation {
                    self.pd(member).finish_write();
                    self.go_on(member);
                }
            }
            PdEvent::Wakes { member, incarnation } => {
                if self.pd(member).incarnation == incarnation {
                    self.step_member(member);
                }
            }
            PdEvent::Received { from, to, message } => self.receive_from_member(from, to, *message),
            PdEvent::RegionsShared => {
                self.plan_for_pds(REGIONS_SHARED_US, PdEvent::RegionsShared);
                if let Some(leader) = self.leading_pd() {
                    let regions = Arc::new(SavedRegions::from(self.pd(leader).core().regions()));
                    for to in self.members().filter(|to| *to != leader) {
                        self.send_to_member(leader, to, PeerMessage::Regions(Arc::clone(&regions)));
                    }
                }
            }
            PdEvent::Refused { store, member } => {
                let count = self.pds.len() as u32;
                let it = self.store(store);
                if it.pd == member {
                    it.pd = member % count + 1;
                    it.unanswered.clear();
                    // Our own driver reports this, whatever the network does.
                    let (from, input) = (NetworkNode::Clients, Box::new(Input::PdConnected));
                    let event = Event::Arrived { from, store, input };
                    self.queue.plan(self.now_us + RETRY_PAUSE_US, event);
                }
            }
            PdEvent::Silent { store, question } => {
                let it = self.store(store);
                if it.unanswered.contains(&question) {
                    let member = it.pd;
                    self.happen_to_pds(PdEvent::Refused { store, member });
                }
            }
        }
    }

    /// Lets the cores of the PDs look after their regions, and those that were deposed turn their
    /// stores away.
    pub(super) fn tick_pds(&mut self) {
        for member in self.members() {
            let now_us = self.now_us;
            let pd = self.pd(member);
            if pd.state != SimulatedProcessState::Running || pd.held.is_some() {
                continue;
            }
            if pd.is_deposed(now_us) {
                for store in self.store_ids() {
                    self.refuse_store(store, member);
                }
            } else if self.leads_now(member) {
                let ticked = |core: &mut crate::pd::core::Core, now| {
                    core.tick(now);
                    Ok(())
                };
                let (_, messages) = self.pd(member).act(now_us, ticked);
                self.save_then(member, super::pd_messages::steps(messages));
            }
        }
    }

    pub(super) fn arrive_from_pd(&mut self, member: u32, store: u64, input: Input) {
        let way = (NetworkNode::Pd(member), NetworkNode::Store(store));
        let at_us = self.now_us + self.network.call_delay_us(way, &mut self.random);
        let (from, input) = (NetworkNode::Pd(member), Box::new(input));
        self.queue.plan(at_us, Event::Arrived { from, store, input });
    }

    pub(super) fn store_ids(&self) -> Vec<u64> {
        self.stores.keys().copied().collect()
    }

    /// Returns true if a PD leads; a new leader begins with the state that the group has.
    fn leads_now(&mut self, member: u32) -> bool {
        let now_us = self.now_us;
        if self.pd(member).begins_to_lead(now_us) {
            self.last_leader = member;
            self.notes.push((now_us, 0, None, format!("pd{member} leads")));
        }
        self.pd(member).leads(now_us)
    }

    /// Puts an input in a PD's queue; a dead one refuses it.
    pub fn put_in_pd(&mut self, member: u32, input: PdInput) {
        if self.pd(member).state != SimulatedProcessState::Dead {
            self.pd(member).inbox.push_back(input);
            self.work(member);
            return;
        }
        match input {
            PdInput::Called { id, .. } => {
                self.answer(id, NetworkNode::Pd(member), Err(Broken::Refused));
            }
            PdInput::FromStore { store, .. } => self.refuse_store(store, member),
            // The caller gets no answer.
            PdInput::Ordered { .. } | PdInput::Checked { .. } => {}
        }
    }

    /// Lets a core take up its inputs, one after the other, until one has to wait for a disk.
    fn work(&mut self, member: u32) {
        loop {
            let pd = self.pd(member);
            if pd.state != SimulatedProcessState::Running || pd.held.is_some() {
                return;
            }
            let Some(input) = pd.inbox.pop_front() else { return };
            if self.leads_now(member) {
                let effects = self.take_up(member, input);
                self.save_then(member, effects);
            } else {
                self.turn_away(member, input);
            }
        }
    }

    /// The answer of a member that does not lead.
    fn turn_away(&mut self, member: u32, input: PdInput) {
        let effect = match input {
            PdInput::Called { id, call } if call.path == routing::GET_MEMBERS => {
                PdEffect::Answer { id, answer: Ok(self.answer_members(member)) }
            }
            PdInput::Called { id, .. } => PdEffect::Answer { id, answer: Err(not_leader()) },
            PdInput::FromStore { store, .. } => return self.refuse_store(store, member),
            PdInput::Ordered { answer, .. } => {
                PdEffect::Obeyed { answer, how: Err(Refusal::NotLeader) }
            }
            PdInput::Checked { .. } => return,
        };
        self.let_out(member, vec![effect]);
    }

    /// Says who leads, as a member knows it.
    pub(super) fn answer_members(&mut self, member: u32) -> bytes::Bytes {
        let count = self.pds.len() as u32;
        let pd = self.pd(member);
        let leader = pd.part.as_ref().map_or(Some(1), |part| part.leadership.leader);
        routing::members(pd.core(), count, leader.map(|leader| leader as u32))
    }

    /// Tells a store that it has to look for another member.
    pub(super) fn refuse_store(&mut self, store: u64, member: u32) {
        if self.pds.len() > 1
            && self.store(store).pd == member
            && self.network.carries(NetworkNode::Pd(member), NetworkNode::Store(store))
        {
            let way = (NetworkNode::Pd(member), NetworkNode::Store(store));
            let after_us = self.network.call_delay_us(way, &mut self.random);
            self.plan_for_pds(after_us, PdEvent::Refused { store, member });
        }
    }

    /// Awaits an answer of PD to a store, if there are several. Returns the question's number.
    pub(super) fn await_answer(&mut self, store: u64) -> u64 {
        if self.pds.len() == 1 {
            return 0;
        }
        self.questions += 1;
        let question = self.questions;
        self.store(store).unanswered.insert(question);
        self.plan_for_pds(ANSWERED_WITHIN_US, PdEvent::Silent { store, question });
        question
    }

    /// Lets effects out once the core's state is saved.
    fn save_then(&mut self, member: u32, effects: Vec<PdEffect>) {
        let Some(unsaved) = self.pd(member).unsaved() else {
            return self.let_out(member, effects);
        };
        if self.pd(member).part.is_none() {
            if !self.disk_faults.hurts(NetworkNode::Pd(member)) {
                self.pd(member).save(unsaved);
                return self.let_out(member, effects);
            }
            self.pd(member).held = Some(effects);
            self.write(member, PdWrite::State(Box::new(unsaved)));
            return;
        }
        match self.pd(member).proposal(unsaved) {
            Some(proposal) => {
                self.pd(member).held = Some(effects);
                self.put_in_member(member, proposal);
            }
            None => self.take_back(member, effects),
        }
    }

    /// Gives a write to a PD's disk.
    fn write(&mut self, member: u32, write: PdWrite) {
        let usual_us = self.random.random_range(SYNC_US);
        let takes_us = self.disk_faults.write(NetworkNode::Pd(member), usual_us);
        let pd = self.pd(member);
        pd.writing = Some((write, false));
        let incarnation = pd.incarnation;
        let takes_us = takes_us.expect("no fault fills or fails a PD's disk");
        self.plan_for_pds(takes_us, PdEvent::Written { member, incarnation });
    }

    /// Lets a PD go on after a write, or after it was paused.
    pub(super) fn go_on(&mut self, member: u32) {
        let pd = self.pd(member);
        if pd.state != SimulatedProcessState::Running {
            return;
        }
        match pd.writing.take_if(|(_, is_done)| *is_done) {
            Some((PdWrite::State(_), _)) => self.end_save(member, true),
            Some((PdWrite::Log(outputs), _)) => self.carry_out_member(member, outputs),
            None => {}
        }
        self.step_member(member);
        self.work(member);
    }

    /// Lets the effects out that waited for a state, or takes them back if it may be lost.
    fn end_save(&mut self, member: u32, is_saved: bool) {
        let effects = self.pd(member).held.take().unwrap_or_default();
        if is_saved {
            self.pd(member).note_saved();
            self.let_out(member, effects);
        } else {
            self.pd(member).forget_term();
            self.take_back(member, effects);
        }
        self.work(member);
    }

    /// Answers that this PD does not lead, instead of letting effects out.
    fn take_back(&mut self, member: u32, effects: Vec<PdEffect>) {
        for effect in effects {
            match effect {
                PdEffect::Answer { id, .. } => {
                    self.answer(id, NetworkNode::Pd(member), Err(not_leader()));
                }
                PdEffect::Acknowledged { store, .. } => self.refuse_store(store, member),
                PdEffect::Obeyed { answer, .. } => _ = answer.send(Err(Refusal::NotLeader)),
                PdEffect::ToStore { .. } | PdEffect::Given { .. } => {}
            }
        }
    }

    fn let_out(&mut self, member: u32, effects: Vec<PdEffect>) {
        let own = NetworkNode::Pd(member);
        for effect in effects {
            match effect {
                PdEffect::Answer { id, answer } => self.answer(id, own, answer),
                PdEffect::ToStore { store, input } => self.arrive_from_pd(member, store, *input),
                PdEffect::Acknowledged { question: 0, .. } => {}
                PdEffect::Acknowledged { store, question } => {
                    if self.network.carries(own, NetworkNode::Store(store)) {
                        self.store(store).unanswered.remove(&question);
                    }
                }
                // The caller may have given up.
                PdEffect::Obeyed { answer, how } => _ = answer.send(how),
                PdEffect::Given { answer, timestamp } => _ = answer.send(timestamp),
            }
        }
    }

    /// Gives a member of the group an input.
    pub fn put_in_member(&mut self, member: u32, input: member::Input) {
        if let Some(part) = &mut self.pd(member).part {
            part.inbox.push(input);
            self.step_member(member);
        }
    }

    /// Lets a member take up its inputs and the time, unless it waits for its disk.
    fn step_member(&mut self, member: u32) {
        let now_ms = self.now_us / 1_000;
        let pd = self.pd(member);
        if pd.state != SimulatedProcessState::Running || pd.writing.is_some() {
            return;
        }
        let Some(part) = &mut pd.part else { return };
        let outputs = part.member.step(now_ms, std::mem::take(&mut part.inbox));
        let wakes_at_ms = part.member.wakes_at_ms();
        let incarnation = pd.incarnation;
        if std::mem::replace(&mut part.timer_ms, wakes_at_ms) != wakes_at_ms {
            let event = Event::OfPds(PdEvent::Wakes { member, incarnation });
            self.queue.plan(wakes_at_ms * 1_000, event);
        }
        if outputs.log.is_some() {
            self.write(member, PdWrite::Log(outputs));
        } else {
            self.carry_out_member(member, outputs);
        }
    }

    fn carry_out_member(&mut self, member: u32, outputs: Outputs) {
        for message in outputs.messages {
            self.send_to_member(member, message.to as u32, PeerMessage::Raft(message));
        }
        let Some(part) = &mut self.pd(member).part else { return };
        part.leadership = part.member.leadership();
        if let Some(state) = part.member.take_new_state() {
            part.state = Some(state);
        }
        let ticket = part.ticket;
        for (_, is_saved) in outputs.decided.into_iter().filter(|(decided, _)| *decided == ticket) {
            self.end_save(member, is_saved);
        }
    }

    fn send_to_member(&mut self, from: u32, to: u32, message: PeerMessage) {
        if self.network.carries(NetworkNode::Pd(from), NetworkNode::Pd(to)) {
            let way = (NetworkNode::Pd(from), NetworkNode::Pd(to));
            let after_us = self.network.call_delay_us(way, &mut self.random);
            self.plan_for_pds(after_us, PdEvent::Received { from, to, message: Box::new(message) });
        }
    }

    fn receive_from_member(&mut self, from: u32, to: u32, received: PeerMessage) {
        let pd = self.pd(to);
        let is_dead = pd.state == SimulatedProcessState::Dead;
        let Some(part) = pd.part.as_mut().filter(|_| !is_dead) else { return };
        match received {
            PeerMessage::Raft(message) => {
                if self.network.carries(NetworkNode::Pd(from), NetworkNode::Pd(to)) {
                    self.put_in_member(to, member::Input::Message(message));
                }
            }
            PeerMessage::Regions(regions) => part.regions = Some((*regions).clone()),
        }
    }
}

fn not_leader() -> Broken {
    Broken::Status(Status::unavailable(Refusal::NotLeader.to_string()))
}
