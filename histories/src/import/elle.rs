//! Transactions as Elle has them: a list of micro-operations as the value.
//!
//! - *list-append*: `[:append k v]` and `[:r k [v …]]`. A read of `nil` saw an empty list.
//! - *rw-register*: `[:w k v]` and `[:r k v]`. A read of `nil` saw absence, a write of `nil` is a
//!   delete.
//!
//! `[:r k]` is `[:r k nil]`, and `:read` and `:write` may be spelled out.
//! Under `jepsen.independent` the value is `[key steps]`, and each such
//! key has registers of its own. A file with both kinds is rejected, because its reads would
//! have two meanings.

use super::spelling::Spelling;
use crate::edn::{Edn, Kind};
use crate::error::MalformedReason;
use crate::transaction::{Committed, Seen, Step, Transaction};

/// The name of a transaction.
pub(super) const TXN: &str = "txn";

/// Returns true if a value is a list of micro-operations, and not empty.
pub(super) fn is_transaction(value: Edn<'_>) -> bool {
    let steps = unwrapped(value).1.elements();
    steps.is_some_and(|mut steps| steps.len() > 0 && steps.all(|it| MicroOp::of(it).is_some()))
}

/// Converts transactions. It reuses the buffers of earlier ones, since lists have many elements.
#[derive(Debug, Default)]
pub(super) struct Transactions {
    keys: Spelling,
    pub(super) values: Spelling,
    has_lists: Option<bool>,
    /// True once a register was given a vector, so that a read of one is not a read of a list.
    writes_vectors: bool,
    /// True if a completed read had a result; `None` before the first.
    has_results: Option<bool>,
    spare_bytes: Vec<Vec<u8>>,
    spare_lists: Vec<Vec<Vec<u8>>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Function {
    Read,
    Write,
    Append,
}

#[derive(Clone, Copy)]
struct MicroOp<'a> {
    function: Function,
    key: Edn<'a>,
    value: Option<Edn<'a>>,
}

impl<'a> MicroOp<'a> {
    fn of(step: Edn<'a>) -> Option<Self> {
        let mut parts = step.elements()?;
        let function = match (parts.len(), parts.next()?.word()?) {
            (2 | 3, b"r" | b"read" | b"get") => Function::Read,
            (3, b"w" | b"write" | b"put") => Function::Write,
            (3, b"append") => Function::Append,
            _ => return None,
        };
        Some(Self { function, key: parts.next().filter(|key| !key.is_nil())?, value: parts.next() })
    }
}

impl Transactions {
    /// Replaces the steps of `request` with those in a value.
    pub(super) fn request(
        &mut self,
        value: Edn<'_>,
        request: &mut Transaction,
    ) -> Result<(), MalformedReason> {
        request.steps.drain(..).for_each(|step| self.recycle(step));
        let (outer, steps) = unwrapped(value);
        for text in steps.elements().ok_or_else(|| not_a_step(value))? {
            request.steps.push(self.step(outer, text)?.0);
        }
        Ok(())
    }

    /// Replaces the results in `committed` with those in the value of a request's completion.
    pub(super) fn response(
        &mut self,
        value: Edn<'_>,
        request: &Transaction,
        committed: &mut Committed,
    ) -> Result<(), MalformedReason> {
        for seen in committed.seen.drain(..) {
            match seen {
                Seen::Value(value) => self.spare_bytes.extend(value),
                Seen::List(mut list) => {
                    self.spare_bytes.append(&mut list);
                    self.spare_lists.push(list);
                }
                Seen::Pairs(_) => {}
            }
        }
        let other_steps = || {
            let reason = "a transaction completes with different steps than it was invoked with";
            MalformedReason::Shape(format!("{reason}: {value}"))
        };
        let (outer, steps) = unwrapped(value);
        let steps = steps.elements().ok_or_else(|| not_a_step(value))?;
        if steps.len() != request.steps.len() {
            return Err(other_steps());
        }
        for (text, requested) in steps.zip(&request.steps) {
            let (step, op) = self.step(outer, text)?;
            if step != *requested {
                return Err(other_steps());
            }
            self.recycle(step);
            if op.function == Function::Read {
                self.has_results = self.has_results.max(Some(op.value.is_some()));
                let seen = op.value.map_or(Some(Seen::Value(None)), |result| self.seen(result));
                committed.seen.push(seen.ok_or_else(|| not_a_step(text))?);
            }
        }
        Ok(())
    }

    /// The reason to doubt that `[:r k]` read nothing, if there is one.
    pub(super) fn doubt(&self) -> Option<String> {
        (self.has_results == Some(false)).then(|| {
            "every read completes without a result: record the results, or pass --nil-reads absent \
             if all of them found nothing"
                .to_owned()
        })
    }

    fn step<'a>(
        &mut self,
        outer: Option<Edn<'_>>,
        text: Edn<'a>,
    ) -> Result<(Step, MicroOp<'a>), MalformedReason> {
        let op = MicroOp::of(text).ok_or_else(|| not_a_step(text))?;
        self.writes_vectors |= op.function == Function::Write
            && op.value.is_some_and(|it| it.kind() == Kind::Sequence);
        let is_list = match op.function {
            Function::Read if self.writes_vectors => None,
            Function::Read => op.value.filter(|it| it.kind() == Kind::Sequence).map(|_| true),
            function => Some(function == Function::Append),
        };
        if is_list.is_some_and(|is_list| *self.has_lists.get_or_insert(is_list) != is_list) {
            return Err(MalformedReason::Shape(format!(
                "{text} in a file that has both lists (append) and single values (w): its reads \
                 would be ambiguous"
            )));
        }
        let mut key = self.spare_bytes.pop().unwrap_or_default();
        self.keys.write(op.key, &mut key);
        if let Some(outer) = outer {
            key = [b"[".as_slice(), &outer.text(), b" ", &op.key.text(), b"]"].concat();
        }
        let written = op.value.filter(|_| op.function != Function::Read);
        let step = match (op.function, written.and_then(|value| self.value(value))) {
            (Function::Read, _) => Step::Read(key),
            (Function::Write, None) => Step::Delete(key),
            (Function::Write, Some(value)) => Step::Write(key, value),
            (Function::Append, Some(value)) => Step::Append(key, value),
            (Function::Append, None) => return Err(not_a_step(text)),
        };
        Ok((step, op))
    }

    /// The result of a read; `None` for a list that contains nil.
    fn seen(&mut self, result: Edn<'_>) -> Option<Seen> {
        let Some(elements) = result.elements().filter(|_| !self.writes_vectors) else {
            return Some(Seen::Value(self.value(result)));
        };
        let mut list = self.spare_lists.pop().unwrap_or_default();
        for element in elements {
            list.push(self.value(element)?);
        }
        Some(Seen::List(list))
    }

    #[inline]
    fn value(&mut self, value: Edn<'_>) -> Option<Vec<u8>> {
        (!value.is_nil()).then(|| {
            let mut bytes = self.spare_bytes.pop().unwrap_or_default();
            self.values.write(value, &mut bytes);
            bytes
        })
    }

    fn recycle(&mut self, step: Step) {
        match step {
            Step::Write(key, value) | Step::Append(key, value) => {
                self.spare_bytes.extend([key, value]);
            }
            Step::Read(key) | Step::Delete(key) => self.spare_bytes.push(key),
            _ => {}
        }
    }
}

/// The key of `jepsen.independent`, if a value has one, and the steps.
fn unwrapped(value: Edn<'_>) -> (Option<Edn<'_>>, Edn<'_>) {
    match value.tuple() {
        Some([key, steps]) if !key.is_collection() && steps.is_collection() => (Some(key), steps),
        _ => (None, value),
    }
}

fn not_a_step(step: Edn<'_>) -> MalformedReason {
    MalformedReason::Shape(format!(
        "a transaction is a list of [:r key value], [:w key value] and [:append key value], and {step} is none of them"
    ))
}
