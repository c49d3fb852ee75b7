//! Repeats the requests that mostly failed, to find out whether the client is the cause.
//!
//! Faults and conflicts explain many failures of a workload. A trial has neither: it sends one
//! request at a time to a healthy cluster, until the [rule](Attempts::progress) decides. After each
//! failure the tester's own client, the control, sends the same request with half the deadline.

use super::{Workers, progress::is_timeout, request};
use client::RawKv;
use findings::progress::{Attempts, Progress, Scope};
use histories::{ClientId, Key, Operation, Outcome};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{Instant, sleep};
use workload::Request;

const ATTEMPTS_MAX: u32 = 60;
/// Each failure corrects one outdated route, and a request can have several.
const WARM_UPS_MAX: u32 = 4;
/// No further attempt begins after this time.
const ALL_WITHIN: Duration = Duration::from_mins(2);
/// A failure that passes by itself, such as a leader transfer, must not use up a trial.
const AFTER_FAILURE: Duration = Duration::from_millis(200);

/// The trials of one run.
pub(crate) struct Trials<'a> {
    workers: &'a Workers,
    /// `None` if the plan's client is the tester's own.
    control: Option<&'a dyn RawKv>,
    until: Instant,
    /// The keys that transactions have written, which must be read again.
    pub written: BTreeSet<Key>,
}

impl<'a> Trials<'a> {
    pub fn new(workers: &'a Workers, control: Option<&'a dyn RawKv>) -> Self {
        Self { workers, control, until: Instant::now() + ALL_WITHIN, written: BTreeSet::new() }
    }

    /// Returns a trial of each suspect class, up to the first of its kind that fails.
    pub async fn of_suspects(&mut self) -> Vec<Attempts> {
        let Workers { workload, tally, .. } = self.workers;
        let served = tally.served();
        let mut trials: Vec<Attempts> = Vec::new();
        for (class, Attempts { request, scope, .. }) in tally.suspects() {
            // A transaction can abort by its own logic, as when it inserts a key that exists.
            let may_abort = workload.is_transactional() && served.contains(class.kind);
            let has_failed = |trial: &Attempts| {
                trial.request == request
                    && matches!(trial.progress(), Progress::ClientFails | Progress::Unserved)
            };
            if may_abort && self.control.is_none() || trials.iter().any(has_failed) {
                continue;
            }
            let draw = |number, client| workload.request_in(class, &tally.bounds, number, client);
            let busy = self.workers.busy_instances();
            trials.push(self.run(Attempts::new(request, scope), busy, may_abort, &draw).await);
        }
        trials
    }

    /// Returns a trial of the write that could not load a key.
    pub async fn of_load(&mut self, key: &Key) -> Attempts {
        let Workers { workload, libraries, .. } = self.workers;
        let load = |client| workload.generator(0).load(client, key.clone());
        let attempts = Attempts::new(load(0).kind(), Scope::Any);
        let busy = std::slice::from_ref(&libraries.busy);
        self.run(attempts, busy, false, &|_, client| Some(load(client))).await
    }

    async fn run(
        &mut self,
        mut attempts: Attempts,
        instances: &[std::sync::Arc<dyn RawKv>],
        may_abort: bool,
        draw: &(dyn Fn(u32, ClientId) -> Option<Request> + Sync),
    ) -> Attempts {
        let timeout = self.workers.op_timeout;
        for number in 0..ATTEMPTS_MAX {
            if attempts.progress() != Progress::Undecided || Instant::now() >= self.until {
                break;
            }
            let library = &*instances[number as usize % instances.len()];
            // The start of a process that replaces another is not part of a request.
            let prepared = library.prepare(1).await;
            let draw = |client| draw(number, client);
            let (result, elapsed) = match prepared {
                Ok(()) => self.attempt(library, &draw).await,
                Err(error) => (Some(Err(self.workers.recording.redacted(error))), Duration::ZERO),
            };
            let error = match result {
                None => break,
                Some(Ok(())) => {
                    attempts.ok += 1;
                    continue;
                }
                Some(Err(error)) => error,
            };
            attempts.timed_out |= is_timeout(elapsed, timeout);
            let was_servable = match self.control {
                Some(control) => self.send(control, &draw, timeout / 2).await == Some(Ok(())),
                None => false,
            };
            if was_servable || !may_abort {
                attempts.count_failure(&error, was_servable);
            }
            sleep(AFTER_FAILURE).await;
        }
        attempts
    }

    /// Sends a request until it succeeds, so that the instance learns the routes that splits and
    /// merges have changed. Returns the result of sending it once more, or of a timeout, and its time.
    async fn attempt(
        &mut self,
        library: &dyn RawKv,
        draw: &(dyn Fn(ClientId) -> Option<Request> + Sync),
    ) -> (Option<Result<(), String>>, Duration) {
        let timeout = self.workers.op_timeout;
        for _ in 0..WARM_UPS_MAX {
            let began = Instant::now();
            let result = self.send(library, draw, timeout).await;
            if !matches!(result, Some(Err(_))) {
                break;
            }
            if is_timeout(began.elapsed(), timeout) {
                return (result, began.elapsed());
            }
        }
        let began = Instant::now();
        let result = self.send(library, draw, timeout).await;
        (result, began.elapsed())
    }

    /// Returns `None` if no such request can be drawn.
    async fn send(
        &mut self,
        library: &dyn RawKv,
        draw: &(dyn Fn(ClientId) -> Option<Request> + Sync),
        timeout: Duration,
    ) -> Option<Result<(), String>> {
        let mut client = self.workers.recording.client();
        let next = draw(client.id())?;
        let (operation, outcome) = request(&mut client, library, None, next, timeout).await;
        self.written.extend(written_keys(&operation));
        Some(match outcome {
            Outcome::Ok(_) => Ok(()),
            Outcome::Fail | Outcome::Info => Err(client.error.unwrap_or_default()),
        })
    }
}

/// The keys that a transaction writes.
pub(super) fn written_keys(operation: &Operation) -> Vec<Key> {
    let Operation::Transaction(transaction) = operation else { return Vec::new() };
    let writes = transaction.steps.iter().filter(|step| !step.is_read());
    writes.map(|step| step.key().clone()).collect()
}
