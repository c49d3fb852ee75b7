//! Values of `jepsen.independent`: pairs `[key value]`, a register for each key.
//!
//! A file does not state this, so it is inferred from the requests at its beginning, and a later
//! request that contradicts them is rejected:
//!
//! - Every read is invoked with `[key nil]`: the values are pairs of a key and a value. A CAS is
//!   `[key [expected new]]`, or `[key expected new]`.
//! - No read is invoked with a key, and all writes and results are pairs: the values are pairs of a
//!   key and a value if a CAS names a key, or if a read returns a `[key nil]` that no write
//!   explains. With a CAS of pairs there is one register. Otherwise the file is read as one
//!   register, which is the stricter reading.
//! - Other values are those of one register.
//! - Anything else is ambiguous and refused, unless the user says which of the two it is.

use super::raw::{EventType, RawEvent};
use super::survey::Operations;
use crate::edn::Edn;
use crate::error::{MalformedReason, ReadError};

const ADVICE: &str = "pass --independent if values are [key value], or --independent=false if they are values of \
                      one register";

/// The key and the arguments of an event.
#[derive(Clone, Copy)]
pub(super) struct Keyed<'a> {
    pub(super) key: Option<Edn<'a>>,
    pub(super) value: Edn<'a>,
    /// The value as the two arguments of a CAS.
    pub(super) pair: Option<[Edn<'a>; 2]>,
}

/// Infers the meaning of values from requests, and from the results of reads that are not nil.
pub(super) fn infer(requests: &[&RawEvent], results: &[Edn<'_>]) -> Result<Operations, ReadError> {
    let named = |names: &'static [&str]| requests.iter().filter(|raw| names.contains(&&*raw.f));
    let reads = || named(&["read", "get"]);
    // A completion that stands for its invocation has a value in place of the nil.
    let keyed = |raw: &RawEvent| {
        raw.kind == EventType::Invoke
            && raw.value().tuple().is_some_and(|[key, value]| !key.is_nil() && value.is_nil())
    };
    if let Some(first) = reads().find(|raw| keyed(raw)) {
        return match reads().find(|raw| !keyed(raw)) {
            None => Ok(Operations::Independent),
            Some(other) => Err(ambiguous(first, other)),
        };
    }
    reads().try_for_each(|raw| check_plain_read(raw).map_err(|reason| raw.malformed(reason)))?;
    let three = |raw: &RawEvent| raw.value().tuple::<3>().is_some();
    let cas = || named(&["cas"]);
    let names_key = |raw: &RawEvent| match raw.value().tuple() {
        Some([key, pair]) => {
            !key.is_nil() && key.elements().is_none() && pair.tuple::<2>().is_some()
        }
        None => three(raw),
    };
    let written = || named(&["write", "put"]).map(|raw| raw.value());
    let is_pair = |value: Edn<'_>| value.tuple::<2>().is_some();
    let are_pairs = written().all(is_pair) && results.iter().copied().all(is_pair);
    let is_absence = |value: Edn<'_>| value.tuple().is_some_and(|[_, value]| value.is_nil());
    let has_keys = match cas().next() {
        Some(_) => cas().all(|raw| names_key(raw)),
        None => results.iter().copied().any(is_absence) && !written().any(is_absence),
    };
    if are_pairs && has_keys {
        return Ok(Operations::Independent);
    }
    if let Some((cas, read)) = cas().find(|raw| three(raw)).zip(reads().next()) {
        return Err(ambiguous(cas, read));
    }
    let is_open = are_pairs && cas().next().is_none() && written().next().is_some();
    Ok(if is_open { Operations::PerhapsIndependent } else { Operations::SeeminglyPlain })
}

/// The reason against an invalid verdict on one register of pairs.
pub(super) fn doubt() -> String {
    format!("every value is a pair, and no read is invoked with a key: {ADVICE}")
}

/// Returns true for a read whose value names no key.
pub(super) fn is_keyless_read(raw: &RawEvent) -> bool {
    let is_empty = |[key, value]: [Edn<'_>; 2]| key.is_nil() && value.is_nil();
    raw.is_read() && (raw.value().is_nil() || raw.value().tuple().is_some_and(is_empty))
}

/// Rejects a read that may name a key, in a file that seems to have one register.
pub(super) fn check_plain_read(raw: &RawEvent) -> Result<(), MalformedReason> {
    let value = raw.value();
    let may_name_key = match raw.kind {
        EventType::Invoke => value.elements().is_some() && !is_keyless_read(raw),
        _ => value.tuple::<2>().is_some(),
    };
    if may_name_key {
        return Err(MalformedReason::Shape(format!("a read has the argument {value}: {ADVICE}")));
    }
    Ok(())
}

/// Separates an event's key from its value.
#[inline]
pub(super) fn split(raw: &RawEvent, is_independent: bool) -> Result<Keyed<'_>, MalformedReason> {
    let (whole, is_cas) = (raw.value(), raw.f == "cas");
    let keyed =
        |key, value: _| Keyed { key, value, pair: is_cas.then(|| Edn::tuple(value)).flatten() };
    if !is_independent {
        return Ok(keyed(raw.key(), whole));
    }
    if let Some([key, value]) = whole.tuple().filter(|[key, _]| !key.is_nil()) {
        return Ok(keyed(Some(key), value));
    }
    if let Some([key, expected, new]) = whole.tuple().filter(|[key, _, _]| is_cas && !key.is_nil())
    {
        return Ok(Keyed { key: Some(key), value: whole, pair: Some([expected, new]) });
    }
    // A completion may have an error in place of its value.
    if raw.kind == EventType::Invoke || raw.kind == EventType::Ok && raw.is_read() {
        let reason = format!("values are [key value] here, and this one is not: {whole}");
        return Err(MalformedReason::Shape(reason));
    }
    Ok(keyed(None, whole))
}

fn ambiguous(keyed: &RawEvent, plain: &RawEvent) -> ReadError {
    let (with, without, line) = (keyed.value(), plain.value(), plain.line);
    let reason =
        format!("the value {with} names a key, but {without} on line {line} does not: {ADVICE}");
    ReadError::shape(keyed.line, reason)
}
