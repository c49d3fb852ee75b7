//! Turns a step into an operation of the client protocol, and its answer into a response.
//!
//! A library adds the prefix of its keyspace itself. Values are written in hex, so that a program
//! needs to handle only text.

use super::{calls::LIMIT_MAX, client::Client};
use episodes::raw::{Pairs, Response, Value};
use histories::{Answer, Key, Operation};
use plan::episodes::raw::{Flag, Step, Verb};
use proto::keys::KeyMode;

impl Client<'_> {
    /// `id` is that of the step's values, and `expected` the value that a CAS expects.
    pub(super) fn operation(&self, step: &Step, id: u32, expected: Option<Value>) -> Operation {
        let key = self.plain_key(step.key);
        let numbers = step.batch_of(&step.keys());
        let keys = numbers.iter().map(|number| self.plain_key(*number)).collect();
        let end = Some(self.plain_key(step.keys().end));
        let value = |number| stored(number, Value::new(id, step.bytes));
        match step.verb {
            Verb::Put => Operation::Put { key, value: value(step.key), ttl_s: None },
            Verb::Delete => Operation::Delete { key },
            Verb::Cas => {
                let expected = expected.map(|expected| stored(step.key, expected));
                Operation::Cas { key, expected, new: value(step.key) }
            }
            Verb::BatchGet => Operation::BatchGet { keys },
            Verb::BatchDelete => Operation::BatchDelete { keys },
            Verb::BatchPut => {
                let pair = |number: &u32| (self.plain_key(*number), value(*number));
                Operation::BatchPut { pairs: numbers.iter().map(pair).collect() }
            }
            Verb::DeleteRange => Operation::DeleteRange { start: key, end },
            Verb::Scan => Operation::Scan {
                start: key,
                end,
                limit: step.limit.unwrap_or(LIMIT_MAX),
                reverse: step.has(Flag::Reverse),
                key_only: step.has(Flag::KeyOnly),
            },
            _ => Operation::Get { key },
        }
    }

    pub(super) fn response(
        &self,
        step: &Step,
        expected: Option<Value>,
        answer: Answer,
    ) -> Response {
        let found: Vec<(Key, Option<Vec<u8>>)> = match answer {
            Answer::Got(value) => vec![(self.plain_key(step.key), value)],
            Answer::GotBatch(pairs) => pairs,
            Answer::Scanned(pairs) => {
                pairs.into_iter().map(|(key, value)| (key, Some(value))).collect()
            }
            Answer::ScannedKeys(keys) => {
                keys.into_iter().map(|key| (key, Some(Vec::new()))).collect()
            }
            Answer::Cas { swapped, previous } => {
                let previous = previous.map(|previous| recognised(step.key, &previous));
                return Response::Swap { expected, previous, swapped };
            }
            Answer::CasFailed => return Response::Refused("not swapped".into()),
            _ => return Response::Done,
        };
        let mut pairs = Pairs::default();
        for (key, value) in found {
            let Some(number) = self.keys.number(&[&self.keyspace()[..], &key].concat()) else {
                return Response::Foreign(key.escape_ascii().to_string());
            };
            if let Some(value) = value {
                pairs.push(number, recognised(number, &value));
            }
        }
        Response::Pairs(pairs)
    }

    fn keyspace(&self) -> Vec<u8> {
        if self.is_v2() { KeyMode::Raw.prefix().into() } else { Vec::new() }
    }

    fn plain_key(&self, number: u32) -> Key {
        self.keys.key(number).split_off(self.keyspace().len())
    }
}

fn stored(key: u32, value: Value) -> Vec<u8> {
    hex::encode(value.bytes_for(key)).into_bytes()
}

/// The inverse of [`stored`].
pub(super) fn recognised(key: u32, text: &[u8]) -> Value {
    Value::of(key, &hex::decode(text).unwrap_or_else(|_| text.to_vec()))
}
