//! Communication in the simulated world: messages between stores, calls of clients, messages to and
//! from PD.
//!
//! In: a message. Out: its arrival, planned, if the network carries it.

use super::{
    super::{
        network::NetworkNode,
        placement::{PdEffect, PdInput, PdMessage},
        routing,
        store::SimulatedProcessState,
        wire::{Broken, CallResult, SimulatedCall, store_request},
    },
    Event, World,
};
use crate::{
    pd::core::Message,
    store::node::{
        command::SplitPart,
        effects::{Input, Outgoing},
        transactions::keys,
    },
};
use bytes::Bytes;
use prost::Message as _;
use proto::pdpb;
use tonic::Status;

/// The delay until the sender of a snapshot notices that its receiver is dead or cut off.
const SNAPSHOT_LOST_US: u64 = 1_000_000;

impl World {
    pub(super) fn send(&mut self, from: u64, Outgoing { message, snapshot }: Outgoing) {
        let Some(peer) = message.to_peer else { return };
        let to = peer.store_id;
        let reachable = self.network.carries(NetworkNode::Store(from), NetworkNode::Store(to));
        let state = self.stores.get(&to).map_or(SimulatedProcessState::Dead, |store| store.state);
        let now_us = self.now_us;
        if state == SimulatedProcessState::Dead && reachable {
            let way = (NetworkNode::Store(to), NetworkNode::Store(from));
            let at_us = now_us + self.network.call_delay_us(way, &mut self.random);
            let input = Box::new(Input::Unreachable { store_id: to });
            self.queue
                .plan(at_us, Event::Arrived { from: NetworkNode::Store(to), store: from, input });
        }
        let arrives = reachable && state != SimulatedProcessState::Dead;
        if snapshot.is_some() {
            let after_us = if arrives { 2_000 } else { SNAPSHOT_LOST_US };
            let input = Box::new(Input::SnapshotSent {
                region_id: message.region_id,
                peer_id: peer.id,
                ok: arrives && state == SimulatedProcessState::Running,
            });
            // Our own driver reports this, whatever the network does.
            let event = Event::Arrived { from: NetworkNode::Clients, store: from, input };
            self.queue.plan(now_us + after_us, event);
        }
        if !arrives {
            return;
        }
        let bytes = message.encoded_len() + snapshot.as_ref().map_or(0, Vec::len);
        let way = (NetworkNode::Store(from), NetworkNode::Store(to));
        let Some(wait_us) = self.network.queue(way, now_us, bytes as u64) else { return };
        for delay_us in self.network.deliveries(way, &mut self.random) {
            let (message, snapshot) = (message.clone(), snapshot.clone());
            let input = Box::new(Input::Raft { message, snapshot });
            let event = Event::Arrived { from: NetworkNode::Store(from), store: to, input };
            self.queue.plan(now_us + wait_us + delay_us, event);
        }
    }

    pub(super) fn serve(&mut self, id: u64, call_id: u64, call: &SimulatedCall) {
        let Some(store) =
            self.stores.get_mut(&id).filter(|it| it.state != SimulatedProcessState::Dead)
        else {
            self.answer(call_id, NetworkNode::Store(id), Err(Broken::Refused));
            return;
        };
        match store_request(call) {
            Ok(request) => {
                store.open_calls.insert(call_id);
                store.put_in(Input::Request { id: call_id, request });
                self.wake(id);
            }
            Err(status) => {
                self.answer(call_id, NetworkNode::Store(id), Err(Broken::Status(status)));
            }
        }
    }

    pub(super) fn answer(&mut self, id: u64, from: NetworkNode, answer: CallResult) {
        let Some((caller, _)) = self.calls.get(&id) else { return };
        if self.network.carries(from, *caller) {
            let way = (from, *caller);
            let at_us = self.now_us + self.network.call_delay_us(way, &mut self.random);
            self.queue.plan(at_us, Event::Answered { id, answer });
        }
    }

    pub(super) fn send_to_pd(&mut self, store: u64, message: PdMessage) {
        // Heartbeats of regions are a stream, and nobody waits for their answers.
        let is_question = !matches!(message, PdMessage::Region(_));
        let question = if is_question { self.await_answer(store) } else { 0 };
        let member = self.store(store).pd;
        if self.network.carries(NetworkNode::Store(store), NetworkNode::Pd(member)) {
            let way = (NetworkNode::Store(store), NetworkNode::Pd(member));
            let at_us = self.now_us + self.network.call_delay_us(way, &mut self.random);
            let input = PdInput::FromStore { store, message: Box::new(message), question };
            self.queue.plan(at_us, Event::ForPd { member, input });
        }
    }

    pub(super) fn store_heartbeat(&mut self, id: u64) {
        let every_us = self.config.profile.timing().store_heartbeat_ms * 1_000;
        self.queue.plan(self.now_us + every_us, Event::StoreHeartbeat { store: id });
        let store = self.store(id);
        if store.state == SimulatedProcessState::Running {
            const ROOM_BYTES: u64 = 1 << 36;
            let stats = pdpb::StoreStats {
                store_id: id,
                capacity: ROOM_BYTES,
                available: ROOM_BYTES,
                region_count: store.region_count() as u32,
                ..Default::default()
            };
            self.send_to_pd(id, PdMessage::Store(stats));
        }
    }

    /// Gives PD's core an input. Returns the effects.
    pub(super) fn take_up(&mut self, member: u32, input: PdInput) -> Vec<PdEffect> {
        let now_us = self.now_us;
        match input {
            PdInput::FromStore { store, message, question } => {
                let mut effects = self.receive_from_store(member, store, *message);
                effects.push(PdEffect::Acknowledged { store, question });
                effects
            }
            PdInput::Called { id, call } => {
                let answer = match call.path.as_str() {
                    // A stream with one question, and one answer.
                    "/pdpb.PD/Tso" => self.give_timestamp(member),
                    routing::GET_MEMBERS => Ok(self.answer_members(member)),
                    _ => routing::answer(self.pd(member).core(), &call),
                };
                vec![PdEffect::Answer { id, answer: answer.map_err(Broken::Status) }]
            }
            PdInput::Ordered { order, answer } => {
                let (how, messages) = self.pd(member).act(now_us, order);
                let obeyed = PdEffect::Obeyed { answer, how };
                steps(messages).into_iter().chain([obeyed]).collect()
            }
            PdInput::Checked { answer } => {
                let given = self.pd(member).timestamp(now_us);
                let timestamp = given.map(|given| (given.physical, given.logical));
                let given = |timestamp| PdEffect::Given { answer, timestamp };
                timestamp.map(given).into_iter().collect()
            }
        }
    }

    fn receive_from_store(&mut self, member: u32, store: u64, message: PdMessage) -> Vec<PdEffect> {
        let now_us = self.now_us;
        let is_of_store = matches!(message, PdMessage::Store(_));
        let pd = self.pd(member);
        let to_store = |input| PdEffect::ToStore { store, input: Box::new(input) };
        let (accepted, messages) = match message {
            PdMessage::Region(beat) => pd.act(now_us, |core, now| core.region_heartbeat(now, beat)),
            PdMessage::Store(stats) => pd.act(now_us, |core, now| core.store_heartbeat(now, stats)),
            PdMessage::AskSplit(region, keys) => {
                let count = keys.len() as u32;
                let (ids, messages) = pd.act(now_us, |core, _| core.split_ids(&region, count));
                let mut effects = steps(messages);
                if let Ok(ids) = ids {
                    let parts = keys.into_iter().zip(ids).map(|(end, ids)| SplitPart {
                        end,
                        region_id: ids.new_region_id,
                        peer_ids: ids.new_peer_ids,
                    });
                    effects.push(to_store(Input::SplitIds { region, parts: parts.collect() }));
                }
                return effects;
            }
            PdMessage::AskTimestamp(question) => {
                let given = pd.timestamp(now_us);
                let input = |given| Input::Timestamp { question, ts: keys::composed(&given) };
                return given.map(|given| to_store(input(given))).into_iter().collect();
            }
            PdMessage::AskRegion(id) => {
                let region = pd.core().regions().get(id).map(|region| region.meta.clone());
                let input = |region| Input::RegionFromPd { region };
                return region.map(|region| to_store(input(region))).into_iter().collect();
            }
        };
        let safe_point = pd.core().gc_safe_point();
        if let Err(refusal) = accepted {
            self.notes.push((now_us, store, None, format!("heartbeat refused: {refusal}")));
        }
        let mut effects = steps(messages);
        if is_of_store && safe_point != 0 {
            effects.push(to_store(Input::SafePoint(safe_point)));
        }
        effects
    }

    fn give_timestamp(&mut self, member: u32) -> Result<Bytes, Status> {
        let now_us = self.now_us;
        let given = self.pd(member).timestamp(now_us);
        let timestamp = given.ok_or_else(|| Status::unavailable("no timestamp"))?;
        let cluster_id = self.pd(member).core().cluster_id();
        let response = pdpb::TsoResponse {
            header: Some(pdpb::ResponseHeader { cluster_id, error: None }),
            count: 1,
            timestamp: Some(timestamp),
        };
        Ok(response.encode_to_vec().into())
    }
}

/// PD's steps for leaders, as effects.
pub(super) fn steps(messages: Vec<Message>) -> Vec<PdEffect> {
    let to_store = |Message { store, step }| {
        let input = Box::new(Input::Operator(Box::new(step)));
        PdEffect::ToStore { store, input }
    };
    messages.into_iter().map(to_store).collect()
}
