//! The request and the response of each raw call.

use super::client::{Client, Part, STALE, Task};
use crate::testbeds::stores::region_error;
use bytes::Bytes;
use episodes::raw::{Checksum, Pairs, Response, Value};
use plan::episodes::raw::{Cf, Flag, Step, Verb};
use prost::Message;
use proto::read_paths::{Error, wire};
use proto::{
    errorpb,
    kvrpcpb::{self as kv, ApiVersion, Context, KeyRange, KvPair},
};
use std::ops::Range;

/// The largest limit that TiKV's clients allow. No sequence has so many keys.
pub(super) const LIMIT_MAX: u32 = 10_240;

/// The response to a batch get or a scan. It can have thousands of pairs, so they are small, and
/// share the buffer of their message.
#[derive(Message)]
struct PairsResponse {
    #[prost(message, repeated, tag = "2")]
    kvs: Vec<SharedPair>,
}

#[derive(Message)]
struct SharedPair {
    #[prost(message, optional, boxed, tag = "1")]
    error: Option<Box<kv::KeyError>>,
    #[prost(bytes = "bytes", tag = "2")]
    key: Bytes,
    #[prost(bytes = "bytes", tag = "3")]
    value: Bytes,
}

impl Client<'_> {
    pub fn context(&self, Part { route, .. }: &Part) -> Context {
        Context {
            region_id: route.region.id,
            region_epoch: route.region.region_epoch,
            peer: Some(route.leader),
            api_version: if self.is_v2() { ApiVersion::V2 } else { ApiVersion::V1 }.into(),
            ..Context::default()
        }
    }

    fn ask<R: Message + Default>(
        &self,
        part: &Part,
        verb: Verb,
        request: &impl Message,
    ) -> Result<R, Error> {
        let method = format!("/tikvpb.Tikv/{}", verb.name());
        let response =
            self.link.call(part.route.leader.store_id, &method, vec![request.encode_to_vec()])?;
        // That field comes first, so a long response is not decoded twice.
        let error =
            response.first().filter(|it| it.first() == Some(&0x0a)).and_then(|it| region_error(it));
        served(error).and_then(|()| only(response))
    }

    /// Sends a call other than CAS. `id` is that of its values.
    pub fn send(&self, step: &Step, part: &Part, id: u32) -> Result<Response, Error> {
        if step.verb.is_read() {
            return self.read(step, part);
        }
        let (context, cf, key) =
            (Some(self.context(part)), cf(step), self.keys.key(part.keys.start));
        let (for_cas, verb, value) =
            (self.sequence.is_atomic(), step.verb, Value::new(id, step.bytes));
        // All writes have the same response.
        let response: kv::RawPutResponse = match verb {
            Verb::Put => {
                let (value, ttl) = (value.bytes_for(step.key), step.ttl);
                self.ask(part, verb, &kv::RawPutRequest { context, key, value, cf, ttl, for_cas })
            }
            Verb::BatchPut => {
                let batch = step.batch_of(&part.keys);
                let pair = |it: &u32| KvPair {
                    key: self.keys.key(*it),
                    value: value.bytes_for(*it),
                    ..KvPair::default()
                };
                let mut pairs: Vec<_> = batch.iter().map(pair).collect();
                if step.has(Flag::Repeat) {
                    pairs[0].value = Value::REPLACED.bytes_for(batch[0]);
                }
                let ttls = match step.ttl {
                    _ if step.has(Flag::EachTtl) => {
                        batch.iter().map(|it| step.ttl_of(*it)).collect()
                    }
                    0 => Vec::new(),
                    ttl => vec![ttl],
                };
                self.ask(
                    part,
                    verb,
                    &kv::RawBatchPutRequest { context, pairs, cf, ttl: 0, for_cas, ttls },
                )
            }
            Verb::Delete => {
                self.ask(part, verb, &kv::RawDeleteRequest { context, key, cf, for_cas })
            }
            Verb::BatchDelete => {
                let keys = self.batch(step, part);
                self.ask(part, verb, &kv::RawBatchDeleteRequest { context, keys, cf, for_cas })
            }
            _ => {
                let end_key = self.end(part, part.keys.end);
                self.ask(
                    part,
                    verb,
                    &kv::RawDeleteRangeRequest { context, start_key: key, end_key, cf },
                )
            }
        }?;
        accepted(response.error).map(|()| Response::Done)
    }

    fn read(&self, step: &Step, part: &Part) -> Result<Response, Error> {
        let (context, cf, verb) = (Some(self.context(part)), cf(step), step.verb);
        let (key_only, reverse) = (step.has(Flag::KeyOnly), step.has(Flag::Reverse));
        let limit = step.limit.unwrap_or(LIMIT_MAX);
        let response: PairsResponse = match verb {
            Verb::Get => return self.get(step, part).map(|it| single(step.key, it.as_deref())),
            Verb::GetTtl => {
                let request = kv::RawGetKeyTtlRequest { context, key: self.keys.key(step.key), cf };
                let it: kv::RawGetKeyTtlResponse = self.ask(part, verb, &request)?;
                return accepted(it.error)
                    .map(|()| Response::Ttl((!it.not_found).then_some(it.ttl)));
            }
            Verb::Checksum => {
                let request = wire::RawChecksumRequest { context, ranges: self.ranges(step, part) };
                let wire::RawChecksumResponse { error, crc, pairs, bytes } =
                    self.ask(part, verb, &request)?;
                return accepted(error)
                    .map(|()| Response::Checksum(Checksum { crc, pairs, bytes }));
            }
            Verb::BatchGet => self.ask(
                part,
                verb,
                &kv::RawBatchGetRequest { context, keys: self.batch(step, part), cf },
            ),
            Verb::Scan => {
                let KeyRange { start_key, end_key } = self.ranges(step, part).remove(0);
                self.ask(
                    part,
                    verb,
                    &kv::RawScanRequest {
                        context,
                        start_key,
                        limit,
                        key_only,
                        cf,
                        reverse,
                        end_key,
                    },
                )
            }
            _ => {
                let (ranges, each_limit) = (self.ranges(step, part), limit);
                self.ask(
                    part,
                    verb,
                    &kv::RawBatchScanRequest { context, ranges, each_limit, key_only, cf, reverse },
                )
            }
        }?;
        let mut pairs = Pairs::default();
        for SharedPair { error, key, value } in &response.kvs {
            match (error, self.keys.number(key)) {
                (Some(error), _) => {
                    return Err(Error::Rejected(format!("{}{}", error.abort, error.retryable)));
                }
                (_, Some(key)) => pairs.push(key, Value::of(key, value)),
                (_, None) => return Ok(Response::Foreign(key.escape_ascii().to_string())),
            }
        }
        Ok(Response::Pairs(pairs))
    }

    fn get(&self, step: &Step, part: &Part) -> Result<Option<Vec<u8>>, Error> {
        let request = kv::RawGetRequest {
            context: Some(self.context(part)),
            key: self.keys.key(step.key),
            cf: cf(step),
        };
        let it: kv::RawGetResponse = self.ask(part, Verb::Get, &request)?;
        accepted(it.error).map(|()| (!it.not_found).then_some(it.value))
    }

    /// Sends a CAS. Unless its flags say what it expects, a get comes first.
    pub(crate) fn swap(&self, task: Task<'_>, id: u32) -> Result<(), Error> {
        let step = task.step;
        let mut expected = step.has(Flag::ExpectEmpty).then(Vec::new);
        if step.flags.is_empty() {
            self.in_regions(Task { step: &Step::of(Verb::Get), ..task }, step.keys(), 0, |part| {
                expected = self.get(step, part)?;
                Ok(single(step.key, expected.as_deref()))
            })?;
        }
        let send = |part: &Part| {
            let request = kv::RawCasRequest {
                context: Some(self.context(part)),
                key: self.keys.key(step.key),
                value: Value::new(id, step.bytes).bytes_for(step.key),
                previous_not_exist: expected.is_none(),
                previous_value: expected.clone().unwrap_or_default(),
                cf: cf(step),
                ttl: step.ttl,
            };
            let it: kv::RawCasResponse = self.ask(part, Verb::Cas, &request)?;
            let previous =
                (!it.previous_not_exist).then(|| Value::of(step.key, &it.previous_value));
            let expected = expected.as_ref().map(|it| Value::of(step.key, it));
            accepted(it.error).map(|()| Response::Swap { expected, previous, swapped: it.succeed })
        };
        self.in_regions(task, step.keys(), id, send).map(drop)
    }

    fn batch(&self, step: &Step, part: &Part) -> Vec<Vec<u8>> {
        step.batch_of(&part.keys).into_iter().map(|it| self.keys.key(it)).collect()
    }

    /// The ranges of a request. The last one ends with the step's, so the store has to cut it off.
    fn ranges(&self, step: &Step, part: &Part) -> Vec<KeyRange> {
        let (all, is_open, is_reverse) =
            (step.keys(), step.has(Flag::Open), step.has(Flag::Reverse));
        let range = |it: Range<u32>| {
            let (start_key, end, is_last, last) = if is_reverse {
                (self.end(part, it.end), it.start, it.start == part.keys.start, all.start)
            } else {
                (self.keys.key(it.start), it.end, it.end == part.keys.end, all.end)
            };
            // Under API V2, clients replace a missing bound by that of the keyspace.
            let keyspace =
                (u32::from(b'r') << 24) + self.sequence.keys.keyspace + u32::from(!is_reverse);
            let end_key = match (is_open, self.is_v2()) {
                (true, true) if is_last => keyspace.to_be_bytes().into(),
                (true, false) if is_last || step.verb == Verb::BatchScan => Vec::new(),
                _ => self.keys.key(if is_last { last } else { end }),
            };
            KeyRange { start_key, end_key }
        };
        step.ranges_of(&part.keys).into_iter().map(range).collect()
    }
}

fn cf(step: &Step) -> String {
    step.cf.map_or("", Cf::name).into()
}

fn single(key: u32, value: Option<&[u8]>) -> Response {
    let mut pairs = Pairs::default();
    if let Some(value) = value {
        pairs.push(key, Value::of(key, value));
    }
    Response::Pairs(pairs)
}

fn accepted(error: String) -> Result<(), Error> {
    if error.is_empty() { Ok(()) } else { Err(Error::Rejected(error)) }
}

pub(super) fn served(error: Option<errorpb::Error>) -> Result<(), Error> {
    match error {
        None => Ok(()),
        Some(it) if it.raft_entry_too_large.is_some() => Err(Error::Rejected(it.message)),
        Some(it) if it.stale_command.is_some() || it.undetermined_result.is_some() => {
            Err(Error::NotServed(STALE.into()))
        }
        Some(it) => Err(Error::NotServed(it.message)),
    }
}

/// Decodes a response that has one message.
pub(super) fn only<R: Message + Default>(response: Vec<Vec<u8>>) -> Result<R, Error> {
    match <[_; 1]>::try_from(response) {
        Ok([only]) => R::decode(Bytes::from(only)).map_err(Error::unavailable),
        Err(all) => Err(Error::Unavailable(format!("a response has {} messages", all.len()))),
    }
}
