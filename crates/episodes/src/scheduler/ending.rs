//! The end of every episode, which has no faults: the clients finish, leaders move back, delayed
//! requests arrive, and the locks that are left expire and are resolved. Then the keys are read.

use super::{Completion, Scheduler};
use crate::{
    episode::{Client, Fate, KeyName, Kind, LANES, Op, Statement, Step},
    testbed::Trouble,
    trace::{End, Event, Method, Record, Ts},
    transactions::Keys,
};
use std::collections::BTreeSet;
use transactions::TransactionOption;

/// All locks expire in this time, unless a heartbeat extends them.
const EXPIRY_MS: u32 = 60_000;
/// A client that sends the same request this often in a row of calls is waiting for another one.
const REPEATS_MAX: usize = 2;
/// A client is stuck if it has not finished after all locks have expired this often.
const EXPIRIES_MAX: usize = 6;
/// Time passes once the waits for locks have timed out this often, and no client has finished.
const TIMEOUTS_MAX: usize = 12;
/// Log backup and the in-memory engine scan whole regions, so those must stay small.
const TABLES_PER_REGION: u64 = 100;

impl Scheduler<'_> {
    pub(super) fn end(&mut self) -> Result<(), Trouble> {
        self.release()?;
        self.finish_clients()?;
        while let Some(key) = self.state.moved.first().copied() {
            self.change_cluster(&Step::Transfer { key })?;
        }
        while !self.state.delayed.is_empty() {
            self.arrive(0)?;
        }
        self.receive_all(true)?;

        let mut records = self.records()?;
        if let Some(delete) = self.range_delete() {
            return self.delete_range(delete, records);
        }
        // The records do not show the pessimistic locks in a leader's memory.
        let is_left = |event: &Event| match event {
            Event::Call(call) => {
                call.is_late || call.fate == Fate::ClientDies || call.fate.error().is_some()
            }
            _ => matches!(event, Event::AllDied | Event::PdRefused(..)),
        };
        if self.state.trace.events.iter().any(is_left)
            || records.values().flatten().any(Record::is_lock)
        {
            let kind = if self.episode.ends_with_gc { Kind::Gc } else { Kind::Pessimistic };
            let client = self.resolve_locks(kind)?;
            records = self.records()?;
            let is_done = matches!(self.state.trace.clients[client].end, End::Committed(_));
            if kind == Kind::Gc && (!is_done || records.values().flatten().any(Record::is_lock)) {
                for of_key in records.values_mut() {
                    of_key.retain(|record| is_done && record.is_lock());
                }
                self.state.trace.left_by_gc = records;
                self.resolve_locks(Kind::Pessimistic)?;
                records = self.records()?;
            }
        }
        let has_locks = records.values().flatten().any(Record::is_lock);
        self.state.trace.records = records;
        if !has_locks {
            let has_versions = self.state.trace.records.values().flatten().any(Record::is_version);
            if has_versions || self.is_thorough {
                self.run_alone("reader", Kind::Optimistic, Op::Read)?;
            }
            self.inspect_safe_ts()?;
            self.check_feed()?;
            self.finish_tables()?;
        } else if self.state.trace.is_resolver_stopped() {
            self.completion =
                Completion::Abandoned("its locks were not resolved, to avoid a crash".into());
        }
        Ok(())
    }

    /// Lets the clients take turns, and time pass whenever all of them wait.
    fn finish_clients(&mut self) -> Result<(), Trouble> {
        for (client, _) in self.episode.clients.iter().enumerate().filter(|(_, it)| it.is_spare) {
            if self.state.started.insert(client) {
                self.state.trace.clients[client].end = End::Died;
            }
        }
        let (mut expiries, mut timeouts) = (0, 0);
        loop {
            let running = |it: &Self| {
                let clients = it.state.trace.clients.iter();
                clients.filter(|client| client.end == End::Unfinished).count()
            };
            let before = running(self);
            for client in 0..self.jobs.len() {
                self.take_turn(client)?;
            }
            if running(self) == 0 && self.state.pending.is_empty() || expiries == EXPIRIES_MAX {
                break;
            }
            if running(self) < before {
                timeouts = 0;
                continue;
            }
            if !self.state.running.is_empty() {
                self.receive_all(true)?;
                timeouts += 1;
                if timeouts < TIMEOUTS_MAX {
                    continue;
                }
            }
            (expiries, timeouts) = (expiries + 1, 0);
            if running(self) > 0 {
                self.change_cluster(&Step::Wait { ms: EXPIRY_MS })?;
            }
        }
        for client in 0..self.jobs.len() {
            self.give_up(client);
        }
        Ok(())
    }

    /// Stops a client if it still runs, and leaves it in the trace as one that is stuck.
    fn give_up(&mut self, client: usize) {
        if self.state.is_running(client) {
            let events = &self.state.trace.events;
            let is_own =
                |at: &usize| matches!(&events[*at], Event::Call(it) if it.client == client);
            let waits = self.next_call(client).is_some() || self.state.running.values().any(is_own);
            self.kill(client);
            self.state.trace.clients[client].is_silent = !waits;
            self.state.trace.clients[client].end = End::Unfinished;
            self.state.stuck.insert(client);
        }
    }

    /// Runs a client until it has no calls, or repeats itself.
    pub(super) fn take_turn(&mut self, client: usize) -> Result<(), Trouble> {
        self.start(client)?;
        let mut sent = Vec::new();
        while let Some(at) = self.next_call(client) {
            if let Some(request) = &self.state.pending[at].request {
                let like = (request.method, request.keys.clone(), request.ts(Ts::Start));
                if sent.iter().filter(|it| **it == like).count() == REPEATS_MAX {
                    break;
                }
                sent.push(like);
            }
            self.deliver(at)?;
        }
        Ok(())
    }

    /// Lets all locks expire, and has GC or a transaction that locks every key resolve them.
    pub(super) fn resolve_locks(&mut self, kind: Kind) -> Result<usize, Trouble> {
        self.change_cluster(&Step::Wait { ms: EXPIRY_MS })?;
        self.run_alone(if kind == Kind::Gc { "GC" } else { "cleanup" }, kind, Op::Delete)
    }

    /// Runs a new client that applies one operation to every key.
    pub(super) fn run_alone(&mut self, name: &str, kind: Kind, op: Op) -> Result<usize, Trouble> {
        let mut options = self.episode.options();
        options.retain(|option| *option == TransactionOption::ClientGo);
        options.extend((kind == Kind::Pessimistic).then_some(TransactionOption::BatchLocks));
        let statements =
            self.episode.keys().map(|key| Statement { op, key, long: false }).collect();
        let client =
            Client { kind, options, statements, is_spare: false, rolls_back: op == Op::Delete };
        // It locks the index like any other key, and then rolls back.
        let index = self.episode.index.take();
        let client = self.add_client(name.into(), &client);
        self.episode.index = index;
        for _ in 0..EXPIRIES_MAX {
            self.take_turn(client)?;
            // A library may wait for a lock although it was not asked to.
            if !self.state.running.is_empty() {
                self.receive_all(true)?;
                self.take_turn(client)?;
            }
        }
        self.give_up(client);
        Ok(client)
    }

    /// Looks for regions whose resolved timestamp is held back although no key is locked.
    pub(super) fn inspect_safe_ts(&mut self) -> Result<(), Trouble> {
        if !self.bed.abilities().shows_safe_ts() {
            return Ok(());
        }
        let calls = self.state.trace.calls().map(|(_, call)| &call.request);
        let writes = calls.filter(|it| matches!(it.method, Method::Prewrite | Method::Flush));
        let keys = writes.flat_map(|request| &request.keys);
        let regions: BTreeSet<KeyName> = keys.map(|it| self.first_in_region(it.key)).collect();
        for key in regions {
            if self.bed.tracked_locks(&self.keys.key(key))?.is_some_and(|locks| locks > 0) {
                self.state.trace.tracked.insert(key, None);
            }
        }
        if self.is_thorough && !self.state.trace.tracked.is_empty() {
            self.state.trace.ended_ts = self.bed.timestamp(None)?;
            let safe_ts = self.bed.advance_safe_ts(&self.keys.all())?;
            for (key, reached) in &mut self.state.trace.tracked {
                *reached = safe_ts.get(key.index()).copied();
            }
        }
        Ok(())
    }

    /// Restores the cluster. A lane in which something is left gets a new region.
    pub(super) fn reset(&mut self, had_trouble: bool) -> Result<(), Trouble> {
        for client in 0..self.jobs.len() {
            if self.state.is_running(client) {
                self.kill(client);
            }
        }
        self.close_tables()?;
        let trace = &self.state.trace;
        let locked =
            trace.records.iter().filter(|(_, records)| records.iter().any(Record::is_lock));
        let keys = locked.map(|(key, _)| key).chain(trace.tracked.keys());
        let mut lanes: BTreeSet<u8> = keys.map(|key| self.episode.regions[key.index()]).collect();
        let is_full =
            !self.keys.tables().is_empty() && (self.number + 1).is_multiple_of(TABLES_PER_REGION);
        lanes.extend((0..LANES).filter(|_| had_trouble || is_full));
        let fresh = |lane| Keys::prefix(self.bed, lane, self.number + 1);
        self.bed.reset(&lanes.into_iter().map(fresh).collect::<Vec<_>>(), had_trouble)
    }
}
