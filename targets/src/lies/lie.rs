//! The lies of a proxy, and when it tells them.
//!
//! In: the requests that pass, and the stores' true answers. Out: what becomes of each. The state
//! is one for all stores, because a client asks now this one and now that one for a key.

use cluster::store::{StoreRequest, StoreResponse};
use histories::Key;
use plan::config::Lie;
use proto::kvrpcpb::{RawGetResponse, RawPutRequest, RawPutResponse};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use std::{
    collections::HashMap,
    time::{Duration, Instant},
};
use tokio::sync::oneshot;

/// One of so many requests that could be lied about is.
const ONE_OF: u32 = 20;
/// The least age of a value before the one that it replaced is told again: by then whoever wrote it
/// knows that it is there.
const OLD_AFTER: Duration = Duration::from_millis(50);
/// The number of keys whose values are remembered; afterwards all are forgotten.
const KEYS_MAX: usize = 100_000;

/// Decides about the requests.
pub struct Liar {
    lie: Lie,
    random: StdRng,
    written: HashMap<Key, Written>,
    /// The read whose answer waits for another one to be exchanged for.
    held: Option<HeldRead>,
}

/// A read that was carried out, and is not answered yet.
pub struct HeldRead {
    /// The store's request.
    pub request: StoreRequest,
    /// The true answer.
    pub given: StoreResponse,
    /// The way to the client.
    pub answer: oneshot::Sender<StoreResponse>,
}

/// The last two acknowledged puts of a key.
struct Written {
    last: RawPutRequest,
    before: Option<RawPutRequest>,
    at: Instant,
}

/// The treatment of a request.
pub enum Treatment {
    /// The store gets it, and its answer passes.
    Pass,
    /// The store does not get it; this is the answer.
    Answer(StoreResponse),
    /// The store gets it, and the client this answer, if it was carried out.
    AnswerAfterwards(StoreResponse),
    /// The store gets it, and its answer is exchanged for that of another read.
    SwapAnswer,
    /// The store gets it, and the client no answer.
    LoseAnswer,
    /// The store gets it, and the client its answer later.
    DelayAnswer,
    /// The store gets this other request first.
    After(StoreRequest),
}

impl Treatment {
    /// Returns the lie in words; `None` if it is none.
    pub fn describe(&self) -> Option<String> {
        match self {
            Self::Pass => None,
            Self::Answer(answer) => Some(format!("answered without the store: {answer:?}")),
            Self::AnswerAfterwards(answer) => Some(format!("carried out, answered {answer:?}")),
            Self::SwapAnswer => Some("carried out, the answer exchanged for another".to_owned()),
            Self::DelayAnswer => Some("carried out, the answer held back".to_owned()),
            Self::LoseAnswer => Some("carried out, the answer lost".to_owned()),
            Self::After(first) => Some(format!("sent before it: {first:?}")),
        }
    }
}

impl Liar {
    /// A proxy's lies, drawn by the seed.
    pub fn new(lie: Lie, seed: u64) -> Self {
        Self { lie, random: StdRng::seed_from_u64(seed), written: HashMap::new(), held: None }
    }

    /// Decides what becomes of a request.
    pub fn treat(&mut self, request: &StoreRequest) -> Treatment {
        let treatment = match (self.lie, request) {
            (Lie::ForgetWrite, StoreRequest::Put(_)) => {
                Treatment::Answer(StoreResponse::Put(RawPutResponse::default()))
            }
            (Lie::DenyWrite, StoreRequest::Put(_) | StoreRequest::Delete(_)) => {
                Treatment::AnswerAfterwards(request.kind().refuse(busy()))
            }
            (Lie::StaleRead, StoreRequest::Get(get)) => match self.old(&get.key) {
                Some(old) => Treatment::Answer(StoreResponse::Get(RawGetResponse {
                    value: old.value,
                    ..RawGetResponse::default()
                })),
                None => return Treatment::Pass,
            },
            (Lie::RepeatWrite, StoreRequest::Get(get)) => match self.old(&get.key) {
                // It may have moved meanwhile: it goes where the read goes.
                Some(old) => Treatment::After(StoreRequest::Put(RawPutRequest {
                    context: get.context.clone(),
                    ..old
                })),
                None => return Treatment::Pass,
            },
            (Lie::SwapAnswers, StoreRequest::Get(_)) => Treatment::SwapAnswer,
            (Lie::LoseAnswer, _) => Treatment::LoseAnswer,
            (Lie::DelayAnswer, _) => Treatment::DelayAnswer,
            _ => return Treatment::Pass,
        };
        if self.random.random_ratio(1, ONE_OF) { treatment } else { Treatment::Pass }
    }

    /// Answers a read with the answer of the one that waits, and the other way round. The first one
    /// waits; two reads of one key get their own answers.
    pub fn swap(&mut self, read: HeldRead) {
        let key = |read: &HeldRead| match &read.request {
            StoreRequest::Get(get) => get.key.clone(),
            _ => Key::new(),
        };
        // A client that gave up meanwhile gets nothing.
        match self.held.take() {
            None => self.held = Some(read),
            Some(other) if key(&other) == key(&read) => {
                let _ = other.answer.send(other.given);
                let _ = read.answer.send(read.given);
            }
            Some(other) => {
                let _ = other.answer.send(read.given);
                let _ = read.answer.send(other.given);
            }
        }
    }

    /// Notes an answer that a client gets.
    pub fn observe(&mut self, request: StoreRequest, answer: &StoreResponse) {
        match (request, answer) {
            (StoreRequest::Put(put), StoreResponse::Put(done))
                if done.region_error.is_none() && done.error.is_empty() =>
            {
                if self.written.len() >= KEYS_MAX {
                    self.written.clear();
                }
                let before = self.written.remove(&put.key).map(|written| written.last);
                let written = Written { last: put.clone(), before, at: Instant::now() };
                self.written.insert(put.key, written);
            }
            (StoreRequest::Get(_) | StoreRequest::BatchGet(_) | StoreRequest::Scan(_), _) => {}
            // Other writes hide what was there before.
            (StoreRequest::Delete(delete), _) => drop(self.written.remove(&delete.key)),
            (StoreRequest::CompareAndSwap(cas), _) => drop(self.written.remove(&cas.key)),
            (StoreRequest::Put(put), _) => drop(self.written.remove(&put.key)),
            _ => self.written.clear(),
        }
    }

    /// Returns the put before the last one of a key, if its successor was acknowledged a while ago.
    fn old(&self, key: &[u8]) -> Option<RawPutRequest> {
        let written = self.written.get(key)?;
        written.before.clone().filter(|_| written.at.elapsed() >= OLD_AFTER)
    }
}

fn busy() -> Box<proto::errorpb::Error> {
    let server_is_busy = Some(proto::errorpb::ServerIsBusy::default());
    let message = "a proxy says so".to_owned();
    Box::new(proto::errorpb::Error { message, server_is_busy, ..Default::default() })
}
