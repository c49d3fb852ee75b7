//! Counts what the plan's client achieves during the workload.
//!
//! In: the outcome of each request. Out: the classes of requests that mostly failed, which `trials`
//! then repeats, and the long streaks of failures, which the liveness checks compare with the test
//! writes. Nothing here knows why a request failed.

use findings::progress::{Attempts, Scope};
use histories::Key;
use liveness::FailureStreak;
use parking_lot::Mutex;
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use workload::{Request, RequestClass};

/// A class with fewer failures is repeated only if its whole kind mostly failed.
const FAILURES_MIN: u64 = 3;
const SUSPECTS_MAX: usize = 16;
const STREAKS_MAX: usize = 1_000;
/// The failures that a streak lists are at least this far apart, or this fraction of its length.
const LISTED_EVERY_NS: u64 = 500_000_000;
const LISTED_FRACTION: u64 = 32;

/// The outcomes of all workers' requests.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    /// The keys at which the run split its workload.
    pub bounds: Vec<Key>,
    state: Mutex<State>,
}

/// What the tally needs to know of a request.
#[derive(Debug, Clone, Copy)]
pub(super) struct Sent {
    class: RequestClass,
    is_write: bool,
    is_transactional: bool,
    instance: u32,
    at_ns: u64,
    timeout: Duration,
}

/// A streak, and whether one of its requests timed out.
#[derive(Debug, Default)]
pub(crate) struct Streak {
    pub failures: FailureStreak,
    pub timed_out: bool,
}

#[derive(Debug, Default)]
struct State {
    classes: BTreeMap<RequestClass, Attempts>,
    /// The streaks that no success has ended, by instance, region and whether they write.
    open: BTreeMap<(u32, Option<u32>, bool), Streak>,
    ended: Vec<Streak>,
    /// The length from which streaks are kept; `None` if none are.
    streak_min: Option<Duration>,
}

/// Returns true if a failure came so late that the library's share of the deadline had run out.
pub(super) fn is_timeout(elapsed: Duration, timeout: Duration) -> bool {
    elapsed >= timeout * 3 / 4
}

impl Tally {
    pub fn new(bounds: Vec<Key>) -> Self {
        Self { bounds, state: Mutex::default() }
    }

    /// From now on keeps the streaks that last at least this long.
    pub fn keep_streaks(&self, length: Duration) {
        self.state.lock().streak_min = Some(length);
    }

    pub(super) fn sending(
        &self,
        request: &Request,
        instance: u32,
        at_ns: u64,
        timeout: Duration,
    ) -> Sent {
        Sent {
            class: request.class(&self.bounds),
            is_write: !request.is_read(),
            is_transactional: matches!(request, Request::Transaction(_)),
            instance,
            at_ns,
            timeout,
        }
    }

    pub(super) fn succeeded(&self, sent: Sent) {
        let mut state = self.state.lock();
        self.attempts(&mut state, sent.class).ok += 1;
        if let Some(streak) = state.open.remove(&(sent.instance, sent.class.region, sent.is_write))
        {
            state.end(streak);
        }
    }

    pub(super) fn failed(&self, sent: Sent, error: &str, now_ns: u64) {
        let elapsed = Duration::from_nanos(now_ns.saturating_sub(sent.at_ns));
        let timed_out = is_timeout(elapsed, sent.timeout);
        let mut state = self.state.lock();
        let attempts = self.attempts(&mut state, sent.class);
        attempts.count_failure(error, false);
        attempts.timed_out |= timed_out;
        let error = attempts.error.clone();
        // Conflicts can abort any number of writing transactions in a row.
        if state.streak_min.is_none() || sent.is_transactional && sent.is_write {
            return;
        }
        let streak =
            state.open.entry((sent.instance, sent.class.region, sent.is_write)).or_default();
        streak.timed_out |= timed_out;
        let failures = &mut streak.failures;
        failures.scope = self.scope(sent.class);
        failures.is_write = sent.is_write;
        failures.is_transactional = sent.is_transactional;
        failures.timeout_ms = sent.timeout.as_millis() as u64;
        failures.error = error;
        let spacing_ns = LISTED_EVERY_NS.max(length_ns(failures) / LISTED_FRACTION);
        if failures.sent_ns.last().is_none_or(|last_ns| sent.at_ns >= last_ns + spacing_ns) {
            failures.sent_ns.push(sent.at_ns);
        }
    }

    /// The kinds of requests that have succeeded.
    pub fn served(&self) -> BTreeSet<&'static str> {
        let state = self.state.lock();
        state.classes.iter().filter(|(_, own)| own.ok > 0).map(|(class, _)| class.kind).collect()
    }

    /// The classes of which most requests failed, those with the most failures first.
    pub fn suspects(&self) -> Vec<(RequestClass, Attempts)> {
        let state = self.state.lock();
        let mut kinds = BTreeMap::<_, (u64, u64)>::new();
        for (class, attempts) in &state.classes {
            let (ok, failures) = kinds.entry((class.kind, class.variant)).or_default();
            *ok += attempts.ok;
            *failures += attempts.failures();
        }
        let is_suspect = |(class, attempts): &(RequestClass, Attempts)| {
            let (kind_ok, kind_failures) = kinds[&(class.kind, class.variant)];
            attempts.failures() > attempts.ok
                && (attempts.failures() >= FAILURES_MIN || kind_failures > kind_ok)
        };
        let mut suspects: Vec<_> = state.classes.clone().into_iter().filter(is_suspect).collect();
        suspects.sort_by_key(|(_, attempts)| Reverse(attempts.failures()));
        suspects.truncate(SUSPECTS_MAX);
        suspects
    }

    /// Ends the open streaks, and returns all that were long enough.
    pub fn take_streaks(&self) -> Vec<Streak> {
        let mut state = self.state.lock();
        for streak in std::mem::take(&mut state.open).into_values() {
            state.end(streak);
        }
        std::mem::take(&mut state.ended)
    }

    fn attempts<'a>(&self, state: &'a mut State, class: RequestClass) -> &'a mut Attempts {
        state.classes.entry(class).or_insert_with(|| Attempts::new(class.name(), self.scope(class)))
    }

    fn scope(&self, class: RequestClass) -> Scope {
        match class.region {
            _ if self.bounds.is_empty() => Scope::Any,
            Some(index) => Scope::Part(index + 1),
            None => Scope::Across,
        }
    }
}

impl State {
    fn end(&mut self, streak: Streak) {
        let length = Duration::from_nanos(length_ns(&streak.failures));
        if self.streak_min.is_some_and(|least| length >= least) && self.ended.len() < STREAKS_MAX {
            self.ended.push(streak);
        }
    }
}

fn length_ns(streak: &FailureStreak) -> u64 {
    streak.sent_ns.last().map_or(0, |last_ns| last_ns - streak.sent_ns[0])
}
