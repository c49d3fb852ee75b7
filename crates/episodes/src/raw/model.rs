//! The model of a raw store: a key holds the value of its last write, until that value's TTL ends.
//!
//! A sequence has one writer at a time, so each key has a list of writes, and a read must return
//! the last one that had ended or one that it overlaps. Background work changes nothing.

use super::{Call, Cf, Sequence, Trace, Value, Verb};
use std::ops::RangeInclusive;

const SECOND_US: u64 = 1_000_000;
/// The stores' wall clock may run this far from the tester's monotonic one during a sequence.
const CLOCK_SLACK_US: u64 = 250_000;
/// A store may cut a longer TTL down to what its clock can express.
const TTL_EXACT_MAX: u64 = 1 << 62;

/// What a response says about one key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Seen {
    Absent,
    /// A key without its value.
    Present,
    Value(Value),
    Ttl(u64),
}

/// The state of a key after a write.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Version<'a> {
    /// `None` before the first write.
    pub write: Option<&'a Call>,
    /// The write that made the value. It is an earlier one after a restore.
    pub origin: Option<&'a Call>,
    pub value: Option<Value>,
    pub ttl: u64,
}

/// The versions of every key, the oldest first.
pub(super) struct Model<'a> {
    pub sequence: &'a Sequence,
    pub trace: &'a Trace,
    maps: [Vec<Vec<Version<'a>>>; 3],
}

impl<'a> Model<'a> {
    pub fn of(sequence: &'a Sequence, trace: &'a Trace) -> Self {
        let mut model = Self { sequence, trace, maps: Default::default() };
        for call in trace.calls.iter().filter(|it| it.writes()) {
            let (step, cf, backup) =
                (call.arguments(sequence), model.cf(call), model.backup_of(call));
            let (write, length) =
                (Some(call), model.maps[cf as usize].len().max(call.keys.end as usize));
            model.maps[cf as usize].resize(length, vec![Version::default()]);
            for key in call.keys.clone() {
                let version = match (call.verb, backup) {
                    (_, Some(backup)) => Version { write, ..model.visible(backup, key)[0] },
                    (Verb::Put | Verb::BatchPut | Verb::Cas | Verb::Import, _) => {
                        let value = Some(Value::new(call.id, step.bytes));
                        Version { write, origin: write, value, ttl: step.ttl_of(key) }
                    }
                    _ => Version { write, ..Version::default() },
                };
                model.maps[cf as usize][key as usize].push(version);
            }
        }
        model
    }

    pub fn cf(&self, call: &Call) -> Cf {
        call.arguments(self.sequence).cf.unwrap_or(Cf::Default)
    }

    /// The backup that a call restores.
    pub(crate) fn backup_of(&self, call: &Call) -> Option<&'a Call> {
        let earlier =
            |it: &&Call| call.verb == Verb::Restore && it.time_us.start < call.time_us.start;
        self.trace.calls.iter().take_while(earlier).find(|it| {
            it.verb == Verb::Backup && it.id == call.id && it.keys.contains(&call.keys.start)
        })
    }

    /// No key from this number on was written in the column family of a call.
    pub fn end(&self, call: &Call) -> u32 {
        self.maps[self.cf(call) as usize].len() as u32
    }

    /// The versions of a key up to the last that a read may see.
    pub fn until(&self, read: &Call, key: u32) -> &[Version<'a>] {
        const NEVER_WRITTEN: &[Version<'_>] =
            &[Version { write: None, origin: None, value: None, ttl: 0 }];
        let Some(all) = self.maps[self.cf(read) as usize].get(key as usize) else {
            return NEVER_WRITTEN;
        };
        // A CAS reads before it writes.
        let end_us = if read.verb == Verb::Cas { read.time_us.start } else { read.time_us.end };
        &all[..all.partition_point(|it| it.write.is_none_or(|it| it.time_us.start < end_us))]
    }

    /// The versions that a read may see. There is at least one.
    pub fn visible(&self, read: &Call, key: u32) -> &[Version<'a>] {
        let all = self.until(read, key);
        let mut first = all.len() - 1;
        while all[first]
            .write
            .is_some_and(|it| it.end_us() > read.time_us.start || it.is_uncertain())
        {
            first -= 1;
        }
        &all[first..]
    }
}

impl Version<'_> {
    /// Returns true if a read of this version can give such a response.
    pub fn admits(&self, read: &Call, seen: Seen) -> bool {
        let Some(value) = self.value else { return seen == Seen::Absent };
        let left = self.seconds_left(read);
        match seen {
            Seen::Absent => left.is_some_and(|it| *it.start() == 0),
            _ if left.as_ref().is_some_and(|it| *it.end() == 0) => false,
            Seen::Present => true,
            Seen::Value(seen) => seen == value,
            Seen::Ttl(seen) => left.map_or(seen == 0, |it| seen > 0 && it.contains(&seen)),
        }
    }

    /// The bounds of its remaining TTL. A store counts the whole seconds that its clock has begun.
    pub(crate) fn seconds_left(&self, read: &Call) -> Option<RangeInclusive<u64>> {
        let origin = self.origin.filter(|_| self.ttl > 0)?;
        let least_us =
            read.time_us.start.saturating_sub(origin.end_us()).saturating_sub(CLOCK_SLACK_US);
        let most_us =
            read.time_us.end.saturating_sub(origin.time_us.start).saturating_add(CLOCK_SLACK_US);
        let least = self.ttl.min(TTL_EXACT_MAX).saturating_sub(most_us.div_ceil(SECOND_US));
        Some(least..=self.ttl.saturating_sub(least_us / SECOND_US))
    }

    pub(crate) fn is_by(&self, verb: Verb) -> bool {
        self.write.is_some_and(|it| it.verb == verb)
    }
}
