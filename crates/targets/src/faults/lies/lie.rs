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

/// The first request that can be lied about is, and then one of so many.
const ONE_OF: u32 = 20;
/// The least age of a value before the one that it replaced is told again: by then whoever wrote it
/// knows that it is there.
const OLD_AFTER: Duration = Duration::from_millis(50);
/// The time after which an overwritten value makes way for a more recent one.
const KEPT_FOR: Duration = Duration::from_millis(500);
/// The number of keys whose values are remembered; afterwards all are forgotten.
const KEYS_MAX: usize = 100_000;

/// Decides about the requests.
pub struct Liar {
    lie: Lie,
    random: StdRng,
    written: HashMap<Key, Written>,
    /// The read whose answer waits for another one to be exchanged for.
    held: Option<HeldRead>,
    /// The number of lies so far.
    pub count: u64,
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

/// Acknowledged puts of a key.
struct Written {
    last: RawPutRequest,
    acknowledged: Instant,
    /// A put that is certainly overwritten, and since when. Values are unique, so no later write
    /// of any kind makes it current again.
    overwritten: Option<(RawPutRequest, Instant)>,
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
            Self::Answer(answer) => Some(format!("not forwarded, responded with {answer:?}")),
            Self::AnswerAfterwards(answer) => Some(format!("executed, responded with {answer:?}")),
            Self::SwapAnswer => Some("executed, response swapped".to_owned()),
            Self::DelayAnswer => Some("executed, response delayed".to_owned()),
            Self::LoseAnswer => Some("executed, response dropped".to_owned()),
            Self::After(first) => Some(format!("preceded by: {first:?}")),
        }
    }
}

impl Liar {
    /// A proxy's lies, drawn by the seed.
    pub fn new(lie: Lie, seed: u64) -> Self {
        Self {
            lie,
            random: StdRng::seed_from_u64(seed),
            written: HashMap::new(),
            held: None,
            count: 0,
        }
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
        if self.count > 0 && !self.random.random_ratio(1, ONE_OF) {
            return Treatment::Pass;
        }
        // A swap counts when it has found its second read.
        self.count += u64::from(!matches!(treatment, Treatment::SwapAnswer));
        treatment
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
                self.count += 1;
                let _ = other.answer.send(read.given);
                let _ = read.answer.send(other.given);
            }
        }
    }

    /// Notes the answer to a request that arrived at `sent` and is answered `now`.
    pub fn observe(
        &mut self,
        request: StoreRequest,
        answer: &StoreResponse,
        (sent, now): (Instant, Instant),
    ) {
        let (StoreRequest::Put(put), StoreResponse::Put(done)) = (request, answer) else { return };
        if done.region_error.is_some() || !done.error.is_empty() {
            return;
        }
        if self.written.len() >= KEYS_MAX {
            self.written.clear();
        }
        let overwritten = self.written.remove(&put.key).and_then(|before| {
            let is_kept = before.overwritten.as_ref().is_some_and(|(_, at)| now < *at + KEPT_FOR);
            // Concurrent puts may have been applied in either order.
            let is_concurrent = before.acknowledged > sent;
            if is_kept || is_concurrent { before.overwritten } else { Some((before.last, now)) }
        });
        self.written.insert(put.key.clone(), Written { last: put, acknowledged: now, overwritten });
    }

    /// Returns a put of the key that was overwritten a while ago.
    fn old(&self, key: &[u8]) -> Option<RawPutRequest> {
        let (put, since) = self.written.get(key)?.overwritten.as_ref()?;
        (since.elapsed() >= OLD_AFTER).then(|| put.clone())
    }
}

fn busy() -> Box<proto::errorpb::Error> {
    let server_is_busy = Some(proto::errorpb::ServerIsBusy::default());
    let message = "injected by the proxy".to_owned();
    Box::new(proto::errorpb::Error { message, server_is_busy, ..Default::default() })
}
