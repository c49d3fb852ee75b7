//! Values of `jepsen.independent`: pairs `[key value]`, a register for each key.
//!
//! A file does not state this, so it is inferred from the requests at its beginning, and a later
//! request that contradicts them is rejected:
//!
//! - Every read is invoked with `[key nil]`: the values are pairs of a key and a value. A CAS is
//!   `[key [expected new]]`, or `[key expected new]`.
//! - Every read is invoked with `nil` or a plain value: there is one register, even if it holds
//!   pairs.
//! - Nothing is read, and every CAS has three elements, or is `[key [expected new]]` with a key
//!   that is no pair itself: the values are pairs of a key and a value. Otherwise there is one
//!   register.
//! - Anything else is ambiguous and refused, unless the user says which of the two it is.

use super::raw::{EventType, RawEvent};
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

/// Returns true if the values of these requests are pairs of a key and a value.
pub(super) fn infer(requests: &[&RawEvent]) -> Result<bool, ReadError> {
    let named = |names: &'static [&str]| requests.iter().filter(|raw| names.contains(&&*raw.f));
    let reads = || named(&["read", "get"]);
    // A completion that stands for its invocation has a value in place of the nil.
    let keyed = |raw: &RawEvent| {
        raw.kind == EventType::Invoke
            && raw.value().tuple().is_some_and(|[key, value]| !key.is_nil() && value.is_nil())
    };
    if let Some(first) = reads().find(|raw| keyed(raw)) {
        return match reads().find(|raw| !keyed(raw)) {
            None => Ok(true),
            Some(other) => Err(ambiguous(first, other)),
        };
    }
    reads().try_for_each(|raw| check_plain_read(raw).map_err(|reason| raw.malformed(reason)))?;
    let three = |raw: &RawEvent| raw.value().tuple::<3>().is_some();
    let cas = || named(&["cas"]);
    if let Some(read) = reads().next() {
        return cas().find(|raw| three(raw)).map_or(Ok(false), |cas| Err(ambiguous(cas, read)));
    }
    let names_key = |raw: &RawEvent| match raw.value().tuple() {
        Some([key, pair]) => {
            !key.is_nil() && key.elements().is_none() && pair.tuple::<2>().is_some()
        }
        None => three(raw),
    };
    Ok(cas().next().is_some()
        && cas().all(|raw| names_key(raw))
        && named(&["write", "put"]).all(|raw| raw.value().tuple::<2>().is_some()))
}

/// Rejects a read that may name a key, in a file that seems to have one register.
pub(super) fn check_plain_read(raw: &RawEvent) -> Result<(), MalformedReason> {
    let value = raw.value();
    let may_name_key = match raw.kind {
        EventType::Invoke => value.elements().is_some(),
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
