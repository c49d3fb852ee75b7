//! Executes the steps of one sequence as a client does: one request for each region, repeated while
//! the region does not serve it. It records each request, and checks nothing.

use super::link::{DONE_WITHIN, Link};
use crate::testbeds::stores::Route;
use episodes::raw::{Call, Keys, Response, Trace};
use parking_lot::Mutex;
use plan::episodes::raw::{Argument, Errors, Flag, Format, Sequence, Step, Verb};
use proto::keys::{decode_first, decoded_bound, encoded};
use proto::read_paths::{Error, wire};
use std::{
    ops::Range,
    sync::atomic::{AtomicBool, AtomicU32, Ordering},
    time::Instant,
};

/// The error of a request that its region dropped when it changed. A write may still take effect.
pub(super) const STALE: &str = "stale command";
/// After an error with one of these words, a write may have taken effect or the machine is at fault.
const UNDETERMINED: [&str; 6] =
    [STALE, "ndetermined", "eadline", "Timeout", "No space", "Too many open files"];

/// The backup of one region.
#[derive(Clone)]
pub(super) struct Backup {
    pub id: u32,
    pub keys: Range<u32>,
    pub storage: Option<wire::Storage>,
    pub files: Vec<wire::File>,
}

pub(super) struct Client<'a> {
    pub link: &'a dyn Link,
    pub sequence: &'a Sequence,
    pub keys: Keys,
    pub backups: Mutex<Vec<Backup>>,
    record: &'a Record,
    is_abandoned: AtomicBool,
}

/// The calls of one execution so far.
pub(super) struct Record {
    trace: Mutex<Trace>,
    began: Instant,
    last_us: Mutex<u64>,
    values: AtomicU32,
}

/// A step, and its place in the sequence.
#[derive(Clone, Copy)]
pub(super) struct Task<'a> {
    pub at: usize,
    pub client: usize,
    pub step: &'a Step,
}

/// Those of a step's keys that lie in one region.
pub(super) struct Part {
    pub route: Route,
    pub keys: Range<u32>,
}

impl Record {
    pub fn new(number: u16) -> Self {
        let (trace, (last_us, values)) =
            (Mutex::new(Trace { number, ..Trace::default() }), Default::default());
        Self { trace, began: Instant::now(), last_us, values }
    }

    /// Never returns the same time twice.
    pub fn now_us(&self) -> u64 {
        let mut last = self.last_us.lock();
        *last = (self.began.elapsed().as_micros() as u64).max(*last + 1);
        *last
    }

    /// Adds a call that ends now. Returns the error of one whose outcome is unknown.
    pub fn add(
        &self,
        task: Task<'_>,
        call: (Range<u32>, u32, u64),
        result: Result<Response, Error>,
    ) -> Result<Response, Error> {
        let result = match result {
            Err(Error::Rejected(why)) if !UNDETERMINED.iter().any(|it| why.contains(it)) => {
                Ok(Response::Refused(format!("{why:.400}")))
            }
            other => other,
        };
        self.push(task, call, result.clone().unwrap_or(Response::Lost), Errors::default());
        result
    }

    /// Adds a call that ends now, with the errors that it was given.
    pub fn push(
        &self,
        task: Task<'_>,
        (keys, id, start_us): (Range<u32>, u32, u64),
        response: Response,
        errors: Errors,
    ) {
        let time_us = start_us..self.now_us();
        let Task { at: step, client, step: Step { verb, .. } } = task;
        self.trace.lock().calls.push(Call {
            step,
            client,
            verb: *verb,
            keys,
            id,
            time_us,
            response,
            errors,
        });
    }

    /// A new id for the values of a call, or 0 if it writes none.
    pub fn value_id(&self, verb: Verb) -> u32 {
        if verb.takes(Argument::Value) {
            self.values.fetch_add(1, Ordering::Relaxed) + 1
        } else {
            0
        }
    }

    pub fn finish(&self) -> Trace {
        let mut trace = std::mem::take(&mut *self.trace.lock());
        trace.calls.sort_by_key(|it| it.time_us.start);
        trace
    }
}

impl<'a> Client<'a> {
    pub fn new(link: &'a dyn Link, sequence: &'a Sequence, record: &'a Record) -> Self {
        let keys = Keys::new(sequence, record.trace.lock().number);
        Self { link, sequence, keys, backups: Mutex::default(), record, is_abandoned: false.into() }
    }

    /// Returns true after a write of unknown outcome. The order of later ones would be unknown too.
    fn is_abandoned(&self) -> bool {
        self.is_abandoned.load(Ordering::Relaxed)
    }

    pub(crate) fn is_v2(&self) -> bool {
        self.sequence.setup.format == Format::V2
    }

    /// A key in the form of regions' bounds.
    pub(crate) fn bound(&self, key: Vec<u8>) -> Vec<u8> {
        if self.is_v2() { encoded(&key) } else { key }
    }

    /// The bounds of all its keys in that form.
    pub(crate) fn bounds(&self) -> [Vec<u8>; 2] {
        self.keys.bounds().map(|it| self.bound(it))
    }

    /// The key with a number, or the region's end if that comes first.
    pub fn end(&self, Part { route, .. }: &Part, key: u32) -> Vec<u8> {
        match &route.region.end_key[..] {
            [] => self.keys.key(key),
            end if self.is_v2() => self.keys.key(key).min(decoded_bound(end)),
            end => self.keys.key(key).min(end.to_vec()),
        }
    }

    /// Executes a step that is not shared.
    pub(crate) fn execute(&self, task: Task<'_>) -> Result<(), Error> {
        let (step, start_us) = (task.step, self.record.now_us());
        let whole = |result| self.record.add(task, (step.keys(), 0, start_us), result).map(drop);
        let requests = if step.verb.is_write() { step.times } else { 1 };
        (0..requests).take_while(|_| !self.is_abandoned()).try_for_each(|_| {
            let id = self.record.value_id(step.verb);
            match step.verb {
                Verb::Split => whole(self.split(step.key)),
                Verb::Merge => whole(self.merge()),
                Verb::Backup => self.back_up(task),
                Verb::Restore => self.restore(task),
                Verb::Cas => self.swap(task, id),
                Verb::Import => {
                    self.in_regions(task, step.keys(), id, |it| self.import(step, it, id)).map(drop)
                }
                _ => self.in_regions(task, step.keys(), id, |it| self.send(step, it, id)).map(drop),
            }
        })
    }

    /// Sends one request to each region of some keys. Returns false if one was refused.
    pub(crate) fn in_regions(
        &self,
        task: Task<'_>,
        mut rest: Range<u32>,
        id: u32,
        mut send: impl FnMut(&Part) -> Result<Response, Error>,
    ) -> Result<bool, Error> {
        let (deadline, mut is_accepted) = (Instant::now() + DONE_WITHIN, true);
        while !rest.is_empty() && !self.is_abandoned() {
            let part = self.first_part(&rest)?;
            let start_us = self.record.now_us();
            match send(&part) {
                Err(Error::NotServed(why)) if task.step.verb.is_write() && why == STALE => {
                    self.is_abandoned.store(true, Ordering::Relaxed);
                    self.record.add(task, (part.keys, id, start_us), Ok(Response::Lost))?;
                }
                Err(Error::NotServed(why)) if Instant::now() < deadline => {
                    tracing::trace!(why, "not served");
                    self.link.pause();
                }
                result => {
                    rest.start = part.keys.end;
                    let response = self.record.add(task, (part.keys, id, start_us), result)?;
                    is_accepted &= !matches!(response, Response::Refused(_));
                }
            }
        }
        Ok(is_accepted)
    }

    fn first_part(&self, keys: &Range<u32>) -> Result<Part, Error> {
        let route = self.link.route(&self.bound(self.keys.key(keys.start)))?;
        let end = &route.region.end_key;
        let is_inside = |key: &u32| end.is_empty() || self.bound(self.keys.key(*key)) < *end;
        let inside = if is_inside(&(keys.end - 1)) {
            keys.len()
        } else {
            keys.clone().collect::<Vec<_>>().partition_point(is_inside)
        };
        Ok(Part { route, keys: keys.start..keys.start + inside as u32 })
    }

    fn split(&self, key: u32) -> Result<Response, Error> {
        let key = self.bound(self.keys.key(key));
        // API V1 would cut such a key short, as if it ended with a timestamp.
        let looks_encoded = !self.is_v2() && decode_first(&key).is_some();
        if looks_encoded || self.link.route(&key)?.region.start_key == key {
            return Ok(Response::Idle);
        }
        self.link.split(&[key]).map(|()| Response::Done)
    }

    /// Merges its first two regions.
    fn merge(&self) -> Result<Response, Error> {
        let [start, end] = self.bounds();
        self.link.pause();
        let bound = self.link.route(&start)?.region.end_key;
        if bound.is_empty() || bound >= end {
            return Ok(Response::Idle);
        }
        self.link.merge(&start).map(|()| Response::Done)
    }

    /// Returns true if its keys must not share a region with another sequence's.
    pub(crate) fn needs_region(&self) -> bool {
        let needs = |it: &Step| {
            it.has(Flag::Open) || matches!(it.verb, Verb::Split | Verb::Merge | Verb::Import)
        };
        self.sequence.all_steps().any(needs)
    }
}
