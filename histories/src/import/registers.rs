//! The requests and outcomes of single operations: read, write, delete and CAS.

use super::independent::Keyed;
use super::raw::{EventType, RawEvent, Reading};
use super::spelling::Spelling;
use super::{REGISTER, workloads};
use crate::borrowed::{AnswerRef, OperationRef, OutcomeRef};
use crate::edn::Edn;
use crate::error::{MalformedReason, excerpt};
use crate::operation::Answer;

/// A history has no operation that removes a key if it has a value.
const CAS_TO_NIL: &str = "a CAS to nil is not supported: replace nil with another value in the file, and pass that \
     value with --initial";

/// Converts single operations into buffers that the next event reuses.
#[derive(Debug, Default)]
pub(super) struct Registers {
    keys: Spelling,
    pub(super) values: Spelling,
    /// True once a read of a collection is plausible for a register: one was written, or some read
    /// returned a single value.
    pub(super) is_confirmed: bool,
    /// True once a read returned `nil`.
    pub(super) has_read_nil: bool,
    /// True once a failed CAS was taken to have found another value.
    pub(super) has_mismatch: bool,
    key: Vec<u8>,
    expected: Vec<u8>,
    value: Vec<u8>,
}

impl Registers {
    #[inline]
    pub(super) fn request(
        &mut self,
        raw: &RawEvent,
        Keyed { key, value, pair }: Keyed<'_>,
    ) -> Result<OperationRef<'_>, MalformedReason> {
        let shape = |reason: &str| MalformedReason::Shape(format!("{reason}: {value}"));
        let has_key = key.is_some_and(|key| self.keys.write(key, &mut self.key));
        let key = if has_key { self.key.as_slice() } else { REGISTER.as_bytes() };
        Ok(match &*raw.f {
            "read" | "get" => OperationRef::Get { key },
            "write" | "put" if self.values.write(value, &mut self.value) => {
                self.is_confirmed |= value.is_collection();
                OperationRef::Put { key, value: &self.value }
            }
            "write" | "put" | "delete" => OperationRef::Delete { key },
            "cas" => {
                let [expected, new] = pair.ok_or_else(|| shape("a cas needs [expected new]"))?;
                self.is_confirmed |= new.is_collection();
                let has_expected = self.values.write(expected, &mut self.expected);
                if !self.values.write(new, &mut self.value) {
                    return Err(shape(CAS_TO_NIL));
                }
                let expected = has_expected.then_some(self.expected.as_slice());
                OperationRef::Cas { key, expected, new: &self.value }
            }
            _ => return Err(workloads::of_operation(raw, None)),
        })
    }

    /// The outcome of the open operation. An acknowledgement without a key or value is about the
    /// requested ones.
    #[inline]
    pub(super) fn outcome<'a>(
        &'a mut self,
        reading: Reading,
        open: OperationRef<'a>,
        raw: &RawEvent,
        Keyed { key, value, pair }: Keyed<'_>,
    ) -> Result<OutcomeRef<'a>, MalformedReason> {
        if raw.kind != EventType::Ok {
            // An error may stand in the place of the arguments.
            let has_compared = reading.failed_cas_observes
                && !raw.has_error
                && pair.is_some_and(|pair| self.repeats_cas(open, pair));
            return Ok(match raw.kind {
                EventType::Fail if has_compared => {
                    self.has_mismatch = true;
                    OutcomeRef::Ok(AnswerRef::Other(&Answer::CasFailed))
                }
                EventType::Fail => OutcomeRef::Fail,
                _ => OutcomeRef::Info,
            });
        }
        if let (Some(key), Some(requested)) = (key, open.key())
            && self.keys.write(key, &mut self.key)
            && self.key != requested
        {
            let (f, requested) = (&raw.f, excerpt(requested));
            let reason = format!("a {f} of key {requested} is answered for key {key}");
            return Err(MalformedReason::Shape(reason));
        }
        let (is_as_requested, answer) = match open {
            OperationRef::Get { .. } => return self.read(reading, value).map(OutcomeRef::Ok),
            OperationRef::Put { value: requested, .. } => {
                let has_value = self.values.write(value, &mut self.value);
                (!has_value || self.value == requested, AnswerRef::Done)
            }
            OperationRef::Cas { .. } if raw.is_denied || pair.is_none() && !is_assent(value) => {
                let said = if raw.is_denied { "false".to_owned() } else { value.to_string() };
                return Err(MalformedReason::Shape(format!(
                    "a cas completes as :ok with {said}, so it may not have swapped: record one \
                     that did not as :fail, and one that did as :ok with [expected new]"
                )));
            }
            OperationRef::Cas { expected, .. } => (
                pair.is_none_or(|pair| self.repeats_cas(open, pair)),
                AnswerRef::Cas { swapped: true, previous: expected },
            ),
            _ => (value.is_nil() || raw.f == "delete", AnswerRef::Done),
        };
        if !is_as_requested {
            let remedy = if value.to_string().contains("version") {
                "; versioned registers are not supported: replace each with its plain value"
            } else {
                ""
            };
            return Err(MalformedReason::Shape(format!(
                "a {} is acknowledged with a different value than it was invoked with: {value}{remedy}",
                raw.f
            )));
        }
        Ok(OutcomeRef::Ok(answer))
    }

    fn read(&mut self, reading: Reading, value: Edn<'_>) -> Result<AnswerRef<'_>, MalformedReason> {
        if value.is_nil() {
            self.has_read_nil = true;
            return Ok(if reading.nil_is_absence { AnswerRef::Got(None) } else { AnswerRef::Done });
        }
        if value.is_collection() && !self.is_confirmed {
            return Err(workloads::of_read(value));
        }
        self.is_confirmed = true;
        let is_present = self.values.write(value, &mut self.value);
        Ok(AnswerRef::Got(is_present.then_some(&self.value)))
    }

    fn repeats_cas(&mut self, open: OperationRef<'_>, [from, to]: [Edn<'_>; 2]) -> bool {
        let OperationRef::Cas { expected, new, .. } = open else { return false };
        let from = self.values.write(from, &mut self.expected).then_some(self.expected.as_slice());
        from == expected && self.values.write(to, &mut self.value) && self.value == new
    }
}

/// Returns true for a result that only confirms success.
fn is_assent(value: Edn<'_>) -> bool {
    value.is_nil() || value.atom() == b"true" || value.atom().eq_ignore_ascii_case(b"ok")
}
