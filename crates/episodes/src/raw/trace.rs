//! What one execution of a sequence sent and received.

use super::{Errors, KEYS_MAX, Sequence, Step, Value, Verb};
use crate::episode::is_default;
use crc::{CRC_64_XZ, Crc, Table};
use serde::{Deserialize, Serialize};
use std::ops::Range;

static CRC: Crc<u64, Table<16>> = Crc::<u64, Table<16>>::new(&CRC_64_XZ);
/// The most keys that all calls of a stored trace may cover.
const COVERED_KEYS_MAX: usize = 50_000_000;

/// One execution of a sequence.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Trace {
    /// The number of its [keys](super::Keys).
    pub number: u16,
    /// The calls, in the order in which they began.
    pub calls: Vec<Call>,
    /// The message of a store that this sequence crashed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub crash: Option<String>,
    /// The times at which other sequences of its wave had the stores ingest a file.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ingestions_us: Vec<Range<u64>>,
    /// The library of the client program, which is empty if it gave no name. `None` without one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub library: Option<String>,
}

/// One request to one region, one call of a client library, or one piece of background work.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Call {
    /// The index of its step, which has its arguments.
    pub step: usize,
    /// 0 for the step itself, and from 1 on for the calls that run during it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub client: usize,
    /// That of its step, except for the get before a CAS and the range delete before a restore.
    pub verb: Verb,
    /// Those of the step's keys that lie in the region.
    pub keys: Range<u32>,
    /// The id of the values that it writes, or of the backup that it takes or restores.
    #[serde(default, skip_serializing_if = "is_default")]
    pub id: u32,
    /// Microseconds from the start of the wave to its start and its end.
    pub time_us: Range<u64>,
    /// The response.
    pub response: Response,
    /// Those of its step's errors that took effect.
    #[serde(default, skip_serializing_if = "is_default")]
    pub errors: Errors,
}

/// The outcome of a call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the variants and their fields explain them")]
pub enum Response {
    /// It took effect.
    Done,
    /// Background work had nothing to do.
    Idle,
    /// The store or the library rejected it with this message.
    Refused(String),
    /// There was no response, so the sequence ended here.
    Lost,
    /// A library reported this error for a write. Each key may have been written, but not later.
    Unknown(String),
    /// A library never returned, so the sequence ended here.
    Hung,
    /// The client program exited, so the sequence ended here.
    Crashed(String),
    /// The pairs of a read.
    Pairs(Pairs),
    /// A read returned this key, which is not of the sequence.
    Foreign(String),
    /// The seconds that a key has left, if it exists.
    Ttl(Option<u64>),
    /// The checksum of a range or of its backup.
    Checksum(Checksum),
    /// The expectation of a CAS, and its response.
    Swap { expected: Option<Value>, previous: Option<Value>, swapped: bool },
}

/// Pairs in the order of their response, as runs of adjacent keys with the values of one write.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pairs(pub(super) Vec<(u32, u32, Value)>);

/// The count, the size and the XOR of the CRC-64 of some pairs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Checksum {
    pub crc: u64,
    pub pairs: u64,
    pub bytes: u64,
}

impl Pairs {
    /// Appends a pair.
    pub fn push(&mut self, key: u32, value: Value) {
        match self.0.last_mut() {
            Some((first, last, same))
                if *same == value
                    && last.abs_diff(key) == 1
                    && first.abs_diff(key) > first.abs_diff(*last) =>
            {
                *last = key;
            }
            _ => self.0.push((key, key, value)),
        }
    }

    pub(super) fn listed(&self) -> Vec<(u32, Value)> {
        let mut all = Vec::new();
        for &(first, last, value) in &self.0 {
            let key = |at| if first < last { first + at } else { first - at };
            all.extend((0..=first.abs_diff(last)).map(|at| (key(at), value)));
        }
        all
    }
}

impl Checksum {
    /// Adds that of other pairs.
    pub fn add(&mut self, other: Self) {
        self.crc ^= other.crc;
        self.pairs = self.pairs.wrapping_add(other.pairs);
        self.bytes = self.bytes.wrapping_add(other.bytes);
    }

    /// That of one key, followed by its value.
    pub(super) fn of(pair: &[u8]) -> Self {
        Self { crc: CRC.checksum(pair), pairs: 1, bytes: pair.len() as u64 }
    }
}

impl Call {
    pub(super) fn arguments<'a>(&self, sequence: &'a Sequence) -> &'a Step {
        let step = &sequence.steps[self.step];
        step.chain().nth(self.client).unwrap_or(step)
    }

    /// Returns true if it has changed its keys, or may have.
    pub(super) fn writes(&self) -> bool {
        self.verb.is_write()
            && matches!(
                self.response,
                Response::Done
                    | Response::Lost
                    | Response::Unknown(_)
                    | Response::Swap { swapped: true, .. }
            )
    }

    /// Returns true if it has ended, and may have left any of its keys as it was.
    pub(super) fn is_uncertain(&self) -> bool {
        matches!(self.response, Response::Unknown(_))
    }

    /// Returns true if it writes its keys atomically.
    pub(super) fn is_batch(&self) -> bool {
        matches!(self.verb, Verb::BatchPut | Verb::BatchDelete)
    }

    /// The time by which it had taken effect.
    pub(super) fn end_us(&self) -> u64 {
        if matches!(self.response, Response::Lost) { u64::MAX } else { self.time_us.end }
    }

    pub(super) fn overlaps(&self, other: &Self) -> bool {
        self.time_us.start <= other.end_us() && other.time_us.start <= self.end_us()
    }
}

impl Trace {
    /// Tells each trace of a wave of the others' ingestions that overlap one of its batches, or
    /// precede the end of one of its range deletes.
    pub(super) fn note_ingestions(wave: &mut [Self]) {
        let ingests = |it: &&Call| matches!(it.verb, Verb::Import | Verb::Restore) && it.writes();
        let all: Vec<Call> =
            wave.iter().flat_map(|it| &it.calls).filter(ingests).cloned().collect();
        for Self { calls, ingestions_us, .. } in wave {
            let matters = |it: &&Call| {
                calls.iter().any(|own| {
                    own.is_batch() && own.overlaps(it)
                        || own.verb == Verb::DeleteRange && it.time_us.start <= own.end_us()
                })
            };
            *ingestions_us = all.iter().filter(matters).map(|it| it.time_us.clone()).collect();
        }
    }

    /// Says why a stored trace cannot be of a sequence.
    pub(super) fn check(&self, sequence: &Sequence) -> Result<(), String> {
        let mut covered = 0;
        for call in &self.calls {
            let runs = if let Response::Pairs(it) = &call.response { &it.0[..] } else { &[] };
            covered +=
                call.keys.len() + runs.iter().map(|it| it.0.abs_diff(it.1) as usize).sum::<usize>();
            if call.step >= sequence.steps.len()
                || call.verb == Verb::BatchGet
                    && call.keys.len() > call.arguments(sequence).count as usize
                || call.keys.is_empty()
                || call.keys.end > KEYS_MAX
                || call.time_us.start > call.time_us.end
                || runs.iter().any(|it| it.0.max(it.1) >= KEYS_MAX)
                || covered > COVERED_KEYS_MAX
            {
                return Err("a call does not fit its sequence".into());
            }
        }
        let is_sorted = self.calls.is_sorted_by_key(|it| it.time_us.start);
        if is_sorted { Ok(()) } else { Err("the calls are not in the order of time".into()) }
    }
}
