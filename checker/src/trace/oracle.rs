//! Asks the engines about a key as it was known when a response arrived.
//!
//! That *view* has the responses that came earlier, and the pending writes with unknown outcomes. It
//! lacks the claims of earlier wrong responses: a wrong read is left out, and a wrong CAS and its
//! rival are puts. In a view, a call's `event` is its index among the key's calls.

use super::key_trace::Wrong;
use crate::{
    Budget, Engine,
    call::{ANYTHING, Call, IMPOSSIBLE, NEVER},
    engine::{self, Decision},
};
use std::cell::Cell;

/// The number of calls and configurations that may still be looked at.
pub(super) struct Work(Cell<u64>);

impl Work {
    pub fn of(amount: u64) -> Self {
        Self(Cell::new(amount))
    }

    pub fn add(&self, amount: u64) {
        self.0.set(self.0.get() + amount);
    }

    pub fn left(&self) -> u64 {
        self.0.get()
    }

    pub fn limit(&self, amount: u64) {
        self.0.set(self.0.get().min(amount));
    }

    /// Spends nothing if less is left.
    pub fn spend(&self, amount: usize) -> Option<()> {
        self.0.get().checked_sub(amount as u64).map(|left| self.0.set(left))
    }

    /// `None` if the work is used up first.
    pub fn is_valid(&self, calls: &[Call]) -> Option<bool> {
        self.spend(calls.len())?;
        let budget = Budget { configurations: self.0.get(), ..Budget::default() };
        let result = engine::judge(calls, Engine::Auto, &budget);
        let searched = result.explored.saturating_sub(calls.len() as u64);
        self.0.set(self.0.get().saturating_sub(searched));
        match result.decision {
            Decision::Unknown(_) => None,
            decision => Some(decision == Decision::Linearizable),
        }
    }
}

/// Orders responses: by time, and then by index.
pub(super) type Arrival = (u64, usize);

pub(super) struct Views<'a> {
    pub calls: &'a [Call],
    /// For each call, the first wrong response after which its claim no longer counts.
    pub dismissed: Vec<Option<Arrival>>,
}

impl<'a> Views<'a> {
    pub fn of<'w>(calls: &'a [Call], wrong: impl Iterator<Item = (usize, &'w Wrong)>) -> Self {
        let mut views = Self { calls, dismissed: vec![None; calls.len()] };
        for (at, wrong) in wrong {
            let arrival = views.arrival(at);
            for index in wrong.rival.into_iter().chain([at]) {
                let first = views.dismissed[index].get_or_insert(arrival);
                *first = arrival.min(*first);
            }
        }
        views
    }

    pub fn arrival(&self, at: usize) -> Arrival {
        (self.calls[at].finish, at)
    }

    /// One call in the view of the response `at`.
    pub fn call(&self, index: usize, at: usize) -> Option<Call> {
        let (mut call, now) = (Call { event: index as u32, ..self.calls[index] }, self.arrival(at));
        if self.arrival(index) > now {
            call.finish = NEVER;
        }
        if self.dismissed[index].is_some_and(|it| it < now)
            || call.expects == IMPOSSIBLE && index != at
        {
            call.expects = ANYTHING;
        }
        let is_silent = call.is_read() && (call.is_unknown() || call.expects == ANYTHING);
        (call.invoke <= now.0 && !is_silent).then_some(call)
    }

    /// The view of a response, including that response.
    pub fn whole(&self, at: usize, work: &Work) -> Option<Vec<Call>> {
        let begun = self.calls.partition_point(|it| it.invoke <= self.calls[at].finish);
        work.spend(begun)?;
        Some((0..begun).filter_map(|index| self.call(index, at)).collect())
    }
}
