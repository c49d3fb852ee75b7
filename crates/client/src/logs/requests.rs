//! Keeps the latest transactional requests of all direct clients of a run, in memory.
//!
//! A request is kept when its future ends or is dropped, so one that outlives its transaction is
//! kept with its real response.

use parking_lot::Mutex;
use std::{collections::VecDeque, fmt, sync::Arc};
use tokio::time::Instant;
use transactions::requests::{Caller, Header, Request, VERSION};

/// The number of requests that are kept, and the bytes of their keys.
const REQUESTS_MAX: usize = 200_000;
const KEY_BYTES_MAX: usize = 16 << 20;

tokio::task_local! {
    static CALLER: Caller;
}

/// Attributes to an operation the requests of some work, and of the background tasks that it starts.
pub fn called_by<F: Future>(caller: Caller, work: F) -> impl Future<Output = F::Output> {
    CALLER.scope(caller, work)
}

pub(crate) fn caller() -> Option<Caller> {
    CALLER.try_with(|caller| *caller).ok()
}

/// The latest requests of a run.
#[derive(Default)]
pub struct RequestLog(Mutex<State>);

#[derive(Default)]
struct State {
    entries: VecDeque<Entry>,
    key_bytes: usize,
    dropped_until: Option<Instant>,
}

/// A request whose times are not yet on the history's clock, which starts after the clients.
struct Entry {
    request: Request,
    pub(crate) sent: Instant,
    ended: Instant,
}

impl fmt::Debug for RequestLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RequestLog")
    }
}

impl RequestLog {
    /// Takes the requests that have ended. `at_ns` converts a time to the history's clock.
    pub fn take(&self, at_ns: impl Fn(Instant) -> u64) -> (Header, Vec<Request>) {
        let state = std::mem::take(&mut *self.0.lock());
        let header = Header { version: VERSION, dropped_until_ns: state.dropped_until.map(&at_ns) };
        let dated = |entry: Entry| Request {
            sent_ns: at_ns(entry.sent),
            ended_ns: at_ns(entry.ended),
            ..entry.request
        };
        (header, state.entries.into_iter().map(dated).collect())
    }

    fn add(&self, request: Request, sent: Instant) {
        let mut state = self.0.lock();
        state.key_bytes += key_bytes(&request);
        state.entries.push_back(Entry { request, sent, ended: Instant::now() });
        while (state.entries.len() > REQUESTS_MAX || state.key_bytes > KEY_BYTES_MAX)
            && let Some(oldest) = state.entries.pop_front()
        {
            state.key_bytes -= key_bytes(&oldest.request);
            state.dropped_until = Some(oldest.ended);
        }
    }
}

fn key_bytes(request: &Request) -> usize {
    request.keys.iter().map(|key| key.0.len()).sum()
}

/// An RPC that was sent. It has several requests if it resolves several transactions.
pub(crate) struct InFlight {
    pub(crate) log: Arc<RequestLog>,
    pub(crate) requests: Vec<Request>,
    pub(crate) sent: Instant,
}

impl Drop for InFlight {
    fn drop(&mut self) {
        for request in self.requests.drain(..) {
            self.log.add(request, self.sent);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::jsonl::Text;
    use std::time::Duration;
    use transactions::requests::{Action, Response};

    #[tokio::test(start_paused = true)]
    async fn the_oldest_requests_are_dropped_and_the_header_says_until_when() {
        let log = Arc::new(RequestLog::default());
        let start = Instant::now();
        for start_ts in 1..=3 {
            let request = Request {
                action: Action::Prewrite,
                start_ts,
                keys: vec![Text(vec![0; KEY_BYTES_MAX / 2])],
                store: 1,
                region: 2,
                sent_ns: 0,
                ended_ns: 0,
                caller: None,
                response: Response::Missing,
            };
            let in_flight =
                InFlight { log: Arc::clone(&log), requests: vec![request], sent: Instant::now() };
            tokio::time::advance(Duration::from_secs(1)).await;
            drop(in_flight);
        }
        let (header, requests) = log.take(|at| (at - start).as_secs());
        assert_eq!(header.dropped_until_ns, Some(1));
        let kept: Vec<_> =
            requests.iter().map(|it| (it.start_ts, it.sent_ns, it.ended_ns)).collect();
        assert_eq!(kept, [(2, 1, 2), (3, 2, 3)]);
    }
}
