//! No read may return a value well after its TTL ended.
//!
//! The linearizability check finds values that vanish early or come back, and lets them expire
//! arbitrarily late. This check adds the upper bound, which depends on the stores' clocks.

mod accesses;
mod clocks;
#[cfg(test)]
mod tests;
mod writes;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, vacuous, violation},
        claim::{Claim, Premise},
        facts::Facts,
    },
    measurements::traffic::Window,
    reading::EventReader,
};
use accesses::{for_each_write, returned};
use clocks::Clocks;
use evidence::{Header, MalformedRecord};
use findings::{Finding, Requested, Status, Topic};
use histories::{
    Answer, AnswerRef, Attempt, ClientId, EventRef, FaultStep, Key, Operation, OperationRef,
    OutcomeRef, Process, WhatRef, jsonl::Text,
};
use plan::config::WorkloadName;
use rustc_hash::{FxBuildHasher, FxHashMap};
use std::{
    collections::{BTreeMap, BTreeSet},
    hash::BuildHasher,
};
use writes::{Digest, Write, Writes};

pub(crate) const NAME: &str = "expiry";

pub(crate) struct ExpiryCheck {
    /// False for workloads without TTLs, which may have millions of keys.
    is_needed: bool,
    /// Until the workload is over, a gap in the evidence is not that of a short run.
    has_worked: bool,
    clocks: Clocks,
    keys: FxHashMap<Key, Writes>,
    keys_with_ttl: BTreeSet<Key>,
    invoked_ns: FxHashMap<ClientId, u64>,
    /// The number of reads that could have returned an expired value.
    tests: u64,
    /// The first read of each key that did.
    late: BTreeMap<Key, LateRead>,
}

struct LateRead {
    operation: &'static str,
    value: Option<Digest>,
    time: Window,
    write: Write,
}

impl LateRead {
    fn late_ns(&self) -> Option<u64> {
        self.time.begin_ns.checked_sub(self.write.expires_ns()?)
    }
}

impl ExpiryCheck {
    pub fn of(header: &Header) -> Self {
        Self {
            is_needed: header.workload.get() != Some(&WorkloadName::YcsbA),
            has_worked: false,
            clocks: Clocks::of(header),
            keys: FxHashMap::default(),
            keys_with_ttl: BTreeSet::new(),
            invoked_ns: FxHashMap::default(),
            tests: 0,
            late: BTreeMap::new(),
        }
    }

    fn invoke(&mut self, client: ClientId, operation: OperationRef<'_>, invoked_ns: u64) {
        for_each_write(operation, |key, value, ttl_s| {
            let value = FxBuildHasher.hash_one(value);
            let write = Write { client, value, ttl_s, invoked_ns, landed_ns: None };
            match self.keys.get_mut(key) {
                Some(writes) => writes.begin(write),
                None => self.keys.entry(key.to_vec()).or_default().begin(write),
            }
            self.keys_with_ttl.extend((ttl_s > 0).then(|| key.to_vec()));
            // The lines of a file need not be in the order of time.
            let explains = |it: &LateRead| {
                invoked_ns <= it.time.end_ns && it.value.is_none_or(|it| it == value)
            };
            if self.late.get(key).is_some_and(explains) {
                self.late.remove(key);
            }
        });
        if !self.keys_with_ttl.is_empty() {
            self.invoked_ns.insert(client, invoked_ns);
        }
    }

    fn complete(
        &mut self,
        client: ClientId,
        operation: OperationRef<'_>,
        outcome: OutcomeRef<'_>,
        end_ns: u64,
    ) {
        if let (Some(begin_ns), OutcomeRef::Ok(answer)) = (self.invoked_ns.remove(&client), outcome)
        {
            self.read_or_delete(operation, answer, Window { begin_ns, end_ns });
        }
        let applied = match outcome {
            OutcomeRef::Ok(AnswerRef::Cas { swapped, .. }) => Some(swapped),
            OutcomeRef::Fail | OutcomeRef::Ok(AnswerRef::Other(Answer::CasFailed)) => Some(false),
            OutcomeRef::Ok(_) => Some(true),
            OutcomeRef::Info => None,
        };
        for_each_write(operation, |key, _, _| {
            if let Some(writes) = self.keys.get_mut(key) {
                writes.complete(client, applied, end_ns);
            }
        });
    }

    fn read_or_delete(&mut self, operation: OperationRef<'_>, answer: AnswerRef<'_>, time: Window) {
        let found = returned(operation, answer);
        let range = |start: &Key, end: &Option<Key>| {
            let keys = self.keys_with_ttl.range(start.clone()..);
            keys.take_while(|key| end.as_ref().is_none_or(|end| *key < end))
                .map(Vec::as_slice)
                .collect()
        };
        let covered: Vec<&[u8]> = match operation {
            OperationRef::Get { key } | OperationRef::Delete { key } => vec![key],
            OperationRef::Other(Operation::BatchGet { keys } | Operation::BatchDelete { keys }) => {
                keys.iter().map(Vec::as_slice).collect()
            }
            OperationRef::Other(Operation::DeleteRange { start, end }) => range(start, end),
            OperationRef::Other(Operation::Scan { start, end, limit, .. })
                if found.len() < *limit as usize =>
            {
                range(start, end)
            }
            _ => Vec::new(),
        };
        for key in covered {
            match self.keys.get_mut(key) {
                Some(writes) if operation.is_read() => {
                    self.tests += u64::from(writes.is_tested_by(time, &self.clocks));
                }
                Some(writes) => writes.replace(time),
                None => {}
            }
        }
        for (key, value) in found {
            let value = value.map(|it| FxBuildHasher.hash_one(it));
            if let Some(write) =
                self.keys.get_mut(key).and_then(|it| it.read(value, time, &self.clocks))
            {
                let read = LateRead { operation: operation.name(), value, time, write };
                self.late.entry(key.to_vec()).or_insert(read);
            }
        }
    }

    fn finding(&self) -> Option<Finding> {
        let (key, read @ LateRead { operation, time, write, .. }) =
            self.late.iter().max_by_key(|it| it.1.late_ns())?;
        let (key, seconds) = (Text(key.clone()), |ns: u64| format!("{:.1} s", ns as f64 / 1e9));
        let late = seconds(read.late_ns()?);
        let sentence = format!("a {operation} returned {key} {late} after its TTL ended");
        let evidence = format!(
            "written by {} with a TTL of {} s, and read at {}; clocks explain at most {}",
            seconds(write.landed_ns?),
            write.ttl_s,
            seconds(time.begin_ns),
            seconds(self.clocks.allowance_ns(write.invoked_ns, time.end_ns)),
        );
        let finding = violation("expired value", sentence).shown_by(vec![evidence]);
        Some(finding.at(Some(time.begin_ns)))
    }
}

impl EventReader for ExpiryCheck {
    fn reads_operations(&self) -> bool {
        self.is_needed
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.has_worked |= event.observed(&FaultStep::ClientsWork).is_some();
        match (event.process, event.what) {
            _ if !self.is_needed => {}
            (Process::Client(client), WhatRef::Invoke(it)) => {
                self.invoke(client, it, event.time_ns);
            }
            (Process::Client(client), WhatRef::Complete(it, outcome)) => {
                self.complete(client, it, outcome, event.time_ns);
            }
            _ => self.clocks.observe(event),
        }
        Ok(())
    }
}

impl Check for ExpiryCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.expiry_grace_ms.is_present().then_some("a read after the end of a TTL")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Findings(Vec::from_iter(self.finding())))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let is_promised = self.obliged(facts.header).is_some();
        let mut outcome = Outcome::of(self.finding()).covering("reads of expired keys", self.tests);
        let (status, detail) = match (self.late.len(), self.tests, self.keys_with_ttl.len()) {
            (0, _, 0) if !is_promised => return outcome,
            (0, _, 0) => (Status::NotTested, "no value was written with a TTL".into()),
            (0, 0, _) => (Status::NotTested, "no key was read well after its TTL ended".into()),
            (0, tests, _) => (Status::Passed, format!("reads of expired keys: {tests}")),
            (late, _, keys) => {
                (Status::Failed, format!("values outlived their TTL on {late} of {keys} keys"))
            }
        };
        if status == Status::NotTested && is_promised && self.has_worked {
            let untested = vacuous(format!("expiry was not tested: {detail}"));
            outcome.claims.push(Claim::new(untested, [Premise::Healthy]));
        }
        outcome.goals.push(Requested::new(Topic::Setting, NAME, status, detail));
        outcome
    }
}
