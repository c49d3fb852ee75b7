//! Compares every response of a trace with the model.
//!
//! Each kind of read is first reduced to what it says about each key, so all ways to read a key meet
//! the same test. The check goes on after a violation, so a known bug hides no other.

use super::{
    Call, Checksum, Flag, Format, Keys, Response, Sequence, Trace, Value, Verb, known,
    model::{Model, Seen},
    order,
};
use crate::Severity;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The prefix of the default keyspace, into which a backup converts V1's keys.
const CONVERTED_PREFIX: &[u8] = b"r\0\0\0";

/// How a response is wrong, the most telling first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Symptom {
    OldValue,
    MissingValue,
    PhantomValue,
    ExpiredValue,
    WrongTtl,
    WrongChecksum,
    Malformed,
    TornBatch,
    NoOrder,
    Unreadable,
    StuckClient,
    ClientCrash,
    Crash,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Violation {
    pub symptom: Symptom,
    /// The index of the call that shows it. A crash may have none.
    pub call: Option<usize>,
    pub key: Option<(u32, Seen)>,
    pub known: Option<&'static str>,
}

impl Symptom {
    /// Its name, and the guarantee that it violates.
    pub fn words(self) -> (&'static str, &'static str) {
        let last_write = "a read returns the last acknowledged write, or one that it overlaps";
        match self {
            Self::OldValue => ("old value", last_write),
            Self::MissingValue => ("missing value", last_write),
            Self::PhantomValue => {
                ("phantom value", "a read returns only what was written to its key")
            }
            Self::ExpiredValue => ("expired value", "a value is absent once its TTL has ended"),
            Self::WrongTtl => ("wrong TTL", "RawGetKeyTTL agrees with the key's last write"),
            Self::WrongChecksum => {
                ("wrong checksum", "a checksum covers the pairs that a scan returns")
            }
            Self::Malformed => ("malformed response", "a response fits its request"),
            Self::TornBatch => ("torn batch", "a batch is atomic within one region"),
            Self::NoOrder => ("no order", "the operations on a key are linearizable"),
            Self::Unreadable => {
                ("unreadable data", "a store that runs serves the data that it has accepted")
            }
            Self::StuckClient => ("stuck client", "a call of a client library returns"),
            Self::ClientCrash => ("client crash", "no response crashes a client program"),
            Self::Crash => ("server crash", "no request or setting crashes a store"),
        }
    }

    pub fn severity(self) -> Severity {
        match self {
            Self::Crash | Self::ClientCrash => Severity::Crash,
            Self::Unreadable | Self::StuckClient => Severity::LostProgress,
            _ => Severity::WrongData,
        }
    }
}

/// Returns the first violation of each known bug, the first that none explains, and any crash.
pub(super) fn violations(sequence: &Sequence, trace: &Trace) -> Vec<Violation> {
    let (model, mut found) = (Model::of(sequence, trace), Vec::<Violation>::new());
    let mut add = |mut it: Violation| {
        it.known = known::cause(&model, &it);
        if found.iter().all(|other| other.known != it.known) {
            found.push(it);
        }
    };
    let mut overlaps = order::Overlaps::default();
    for (at, call) in trace.calls.iter().enumerate() {
        let violation = |symptom, key| Violation { symptom, call: Some(at), key, known: None };
        let all_seen = seen_by(&model, call).unwrap_or_else(|symptom| {
            add(violation(symptom, None));
            Vec::new()
        });
        for (key, seen) in all_seen {
            let visible = model.visible(call, key);
            if !visible.iter().any(|it| it.admits(call, seen)) {
                add(violation(symptom(&model, call, key, seen), Some((key, seen))));
            } else if visible.len() > 1 {
                overlaps.note(&model, at, key, seen);
            }
        }
    }
    overlaps.violations(&model).into_iter().for_each(&mut add);
    found.extend(trace.crash.as_ref().map(|_| crash(sequence, trace)));
    found
}

/// The violation of a trace that ends with a crash.
pub(super) fn crash(sequence: &Sequence, trace: &Trace) -> Violation {
    let call = trace.calls.iter().position(|it| it.response == Response::Lost);
    Violation {
        symptom: Symptom::Crash,
        call,
        key: None,
        known: known::cause_of_crash(sequence, trace),
    }
}

fn symptom(model: &Model<'_>, read: &Call, key: u32, seen: Seen) -> Symptom {
    let is_it = |value: Value| seen == Seen::Present || seen == Seen::Value(value);
    match seen {
        Seen::Absent => Symptom::MissingValue,
        Seen::Ttl(_) => Symptom::WrongTtl,
        _ if model.visible(read, key).iter().any(|it| it.value.is_some_and(is_it)) => {
            Symptom::ExpiredValue
        }
        _ if model.until(read, key).iter().any(|it| it.value.is_some_and(is_it)) => {
            Symptom::OldValue
        }
        _ => Symptom::PhantomValue,
    }
}

/// Returns what a response says about each key, or how it is wrong as a whole.
pub(super) fn seen_by(model: &Model<'_>, call: &Call) -> Result<Vec<(u32, Seen)>, Symptom> {
    let only = |seen: Option<Seen>| Ok(vec![(call.keys.start, seen.unwrap_or(Seen::Absent))]);
    match &call.response {
        Response::Pairs(pairs) => in_pairs(model, call, &pairs.listed()).ok_or(Symptom::Malformed),
        Response::Ttl(ttl) => only(ttl.map(Seen::Ttl)),
        Response::Swap { expected, previous, swapped }
            if *swapped == (expected == previous) || previous.is_some_and(|it| it.id.is_none()) =>
        {
            only(previous.map(Seen::Value))
        }
        Response::Swap { .. } | Response::Foreign(_) => Err(Symptom::Malformed),
        Response::Checksum(sum) if !fits(model, call, *sum) => Err(Symptom::WrongChecksum),
        Response::Hung => Err(Symptom::StuckClient),
        Response::Crashed(_) => Err(Symptom::ClientCrash),
        Response::Refused(_) if call.errors.is_empty() && hides_data(model, call) => {
            Err(Symptom::Unreadable)
        }
        _ => Ok(Vec::new()),
    }
}

/// Walks the keys of a request in its order. Returns `None` if the response has other pairs.
fn in_pairs(model: &Model<'_>, call: &Call, pairs: &[(u32, Value)]) -> Option<Vec<(u32, Seen)>> {
    let step = call.arguments(model.sequence);
    let lists = if matches!(call.verb, Verb::Scan | Verb::BatchScan) {
        let end = pairs.iter().map(|it| it.0 + 1).fold(model.end(call), u32::max);
        let list = |it: Range<u32>| step.batch_of(&(it.start..it.end.min(end)));
        step.ranges_of(&call.keys).into_iter().map(list).collect()
    } else {
        vec![step.batch_of(&call.keys)]
    };
    let (mut rest, mut all, is_key_only) = (pairs, Vec::new(), step.has(Flag::KeyOnly));
    for list in lists {
        let mut room = step.limit.unwrap_or(u32::MAX);
        for key in list {
            match rest {
                _ if room == 0 => break,
                [(next, value), others @ ..] if *next == key => {
                    let is_bare = is_key_only && value.bytes == 0;
                    all.push((key, if is_bare { Seen::Present } else { Seen::Value(*value) }));
                    (rest, room) = (others, room - 1);
                }
                _ => all.push((key, Seen::Absent)),
            }
        }
    }
    rest.is_empty().then_some(all)
}

/// The keys of a call that were ever written.
pub(super) fn written_keys(model: &Model<'_>, call: &Call) -> Range<u32> {
    call.keys.start..call.keys.end.min(model.end(call))
}

/// Returns the checksum of the pairs that a call certainly covers, and the number of uncertain keys.
pub(super) fn expected_sum(model: &Model<'_>, call: &Call) -> (Checksum, u64) {
    let keys = Keys::new(model.sequence, model.trace.number);
    let converts =
        call.arguments(model.sequence).has(Flag::ToV2) && model.sequence.setup.format != Format::V2;
    let prefix = if converts { CONVERTED_PREFIX } else { b"" };
    let (mut sum, mut uncertain) = (Checksum::default(), 0);
    for key in written_keys(model, call) {
        match model.visible(call, key) {
            [only] if !only.admits(call, Seen::Absent) => {
                let value = only.value.map_or_default(|it| it.bytes_for(key));
                sum.add(Checksum::of(&[prefix, &keys.key(key), &value].concat()));
            }
            all => uncertain += u64::from(all.iter().any(|it| it.admits(call, Seen::Present))),
        }
    }
    (sum, uncertain)
}

fn fits(model: &Model<'_>, call: &Call, seen: Checksum) -> bool {
    let (sum, uncertain) = expected_sum(model, call);
    seen == sum || (sum.pairs + 1..=sum.pairs + uncertain).contains(&seen.pairs)
}

/// A store may refuse any request, except a plain read of a value that nothing is changing.
fn hides_data(model: &Model<'_>, call: &Call) -> bool {
    let is_stored = |key| model.visible(call, key).iter().all(|it| !it.admits(call, Seen::Absent));
    let step = call.arguments(model.sequence);
    matches!(call.verb, Verb::Get | Verb::BatchGet | Verb::Scan)
        && (model.sequence.setup.format != Format::V2 || step.cf.is_none() && !step.has(Flag::Open))
        && !model.trace.calls.iter().any(|it| it.writes() && it.overlaps(call))
        && written_keys(model, call).any(is_stored)
}
