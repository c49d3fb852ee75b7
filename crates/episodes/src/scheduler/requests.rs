//! Moves requests to the stores and responses to the clients, as a step says.
//!
//! A request normally returns before the next step. One that waits for a lock, or that a failpoint
//! holds or blocks, stays *running*, and is checked again after each later request.

use super::{CALLS_MAX, Scheduler, Waiting, errors::kind_after};
use crate::{
    episode::Fate,
    testbed::{CallId, ClusterEvent, Patience, Trouble},
    trace::{Call, Event, Flag, Request, Ts},
    wire,
};

/// A request is held for this many events at most, because each blocked one costs real time.
const HELD_EVENTS_MAX: usize = 4;

impl Scheduler<'_> {
    /// Answers a call at the gate without a fault.
    pub(super) fn deliver(&mut self, at: usize) -> Result<(), Trouble> {
        self.state.delivered += 1;
        if self.state.delivered > CALLS_MAX {
            return Err(Trouble::Other(format!("an episode did not end after {CALLS_MAX} calls")));
        }
        if self.state.pending[at].request.is_some() {
            return self.send(at, Fate::Delivered);
        }
        let Waiting { id, client, .. } = self.state.pending.remove(at);
        let timestamp = self.bed.timestamp(Some(id))?;
        let start_ts = &mut self.state.trace.clients[client].start_ts;
        if *start_ts == 0 {
            *start_ts = timestamp;
        }
        self.settle()
    }

    /// Lets a request at the gate meet its fate.
    pub(super) fn send(&mut self, at: usize, mut fate: Fate) -> Result<(), Trouble> {
        let call = self.state.pending.remove(at);
        let Some(request) = call.request.clone() else { return Ok(()) };
        if !self.chooser.allows(&self.state, &request) {
            fate = Fate::ClientDies;
        }
        let can_hold = self.bed.abilities().has_failpoints && self.state.held_since.is_none();
        if matches!(fate, Fate::Held(_)) && !can_hold {
            fate = Fate::Delivered;
        }
        if !fate.is_possible(kind_after(&self.state.trace, &request)) {
            fate = Fate::Delivered;
        }
        let event = self.add_call(call.client, request.clone(), fate, false);
        match fate {
            Fate::ClientDies => self.kill(call.client),
            Fate::Lost => self.bed.respond(call.id, None),
            Fate::Delayed => {
                self.bed.respond(call.id, None);
                self.state.delayed.push(call);
            }
            Fate::Held(point) => {
                self.bed.change(ClusterEvent::Hold(point.failpoint().into()))?;
                self.state.held_since = Some(event);
                self.execute(call.id, event)?;
                // It did not pass the failpoint, so the next request would.
                if !self.state.running.contains_key(&call.id) {
                    self.release()?;
                }
            }
            Fate::Fails(error) => self.respond_with(call.id, error)?,
            Fate::Refused(error) => {
                self.begin_outage(call.client, request, error);
                self.respond_with(call.id, error)?;
            }
            Fate::Delivered | Fate::ResponseLost | Fate::FailsLate(_) => {
                self.execute(call.id, event)?;
            }
        }
        self.settle()
    }

    /// Lets a delayed request reach its store.
    pub(super) fn arrive(&mut self, at: usize) -> Result<(), Trouble> {
        let Waiting { id, client, request } = self.state.delayed.remove(at);
        let Some(request) = request.filter(|it| self.chooser.allows(&self.state, it)) else {
            return Ok(());
        };
        let event = self.add_call(client, request, Fate::Delivered, true);
        self.execute(id, event)?;
        self.settle()
    }

    pub(super) fn add_call(
        &mut self,
        client: usize,
        request: Request,
        fate: Fate,
        is_late: bool,
    ) -> usize {
        let events = &mut self.state.trace.events;
        events.push(Event::Call(Box::new(Call { client, request, fate, is_late, response: None })));
        events.len() - 1
    }

    fn execute(&mut self, id: CallId, event: usize) -> Result<(), Trouble> {
        self.bed.send(id);
        self.state.running.insert(id, event);
        self.receive(id, false)?;
        if self.state.held_since.is_some_and(|since| event >= since + HELD_EVENTS_MAX) {
            return self.release();
        }
        // It may have woken requests that waited for a lock.
        let others: Vec<CallId> =
            self.state.running.keys().copied().filter(|it| *it != id).collect();
        if self.state.held_since.is_none() {
            others.into_iter().try_for_each(|other| self.receive(other, false))?;
        }
        Ok(())
    }

    /// Lets the held request, and those that it blocked, continue.
    pub(super) fn release(&mut self) -> Result<(), Trouble> {
        if self.state.held_since.take().is_some() {
            self.bed.change(ClusterEvent::Release)?;
            self.receive_all(false)?;
        }
        Ok(())
    }

    /// Collects the responses of running requests. With `is_final`, lock waits time out.
    pub(super) fn receive_all(&mut self, is_final: bool) -> Result<(), Trouble> {
        let running: Vec<CallId> = self.state.running.keys().copied().collect();
        running.into_iter().try_for_each(|id| self.receive(id, is_final))?;
        self.settle()
    }

    fn receive(&mut self, id: CallId, is_final: bool) -> Result<(), Trouble> {
        let (event, events) = (self.state.running[&id], &mut self.state.trace.events);
        let is_last = event + 1 == events.len();
        let Event::Call(call) = &mut events[event] else { unreachable!("only calls run") };
        let patience = if self.state.held_since.is_some() {
            Patience::Brief
        } else if call.request.has(Flag::Waits) && !is_final {
            Patience::UntilQueued(call.request.ts(Ts::Start))
        } else {
            Patience::Full
        };
        let Some(message) = self.bed.receive(id, patience)? else { return Ok(()) };
        self.state.running.remove(&id);
        let response = wire::response(&call.request, &message, &self.keys);
        call.response =
            Some(response.ok_or_else(|| Trouble::Other("a malformed response".into()))?);
        let (fate, is_late) = (call.fate, call.is_late);
        if !is_last {
            events.push(Event::Returned(event));
        }
        match fate {
            _ if is_late => {}
            Fate::FailsLate(error) => self.respond_with(id, error)?,
            Fate::ResponseLost => self.bed.respond(id, None),
            _ => self.bed.respond(id, Some(message)),
        }
        Ok(())
    }
}
