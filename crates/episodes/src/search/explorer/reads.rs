//! Chooses the moments for steps on tables: rare states of locks, and rare histories of a key.

use super::Explorer;
use crate::{
    episode::{AFTERWARDS_MAX, KeyName, Step},
    path_read::{Moment, PathRead},
    scheduler::State,
    search::{
        coverage::{self, Situation},
        tables::{self, Focus},
    },
    trace::Trace,
};
use rand::RngExt;

const TURNS_MAX: u32 = 3;
/// A history of a key is rare if one in so many episodes has it. Every path then reads it, before
/// and after its newest version.
const RARE_ONE_IN: u32 = 400;
const ANY_HISTORY: Situation = 0;

/// What a step on tables meets. After a crash, the search avoids these situations.
pub(in crate::search) fn risks(trace: &Trace, focus: Focus, is_large: bool) -> Vec<Situation> {
    let mut locks: Vec<Situation> = coverage::of_lock_types(trace, usize::MAX).collect();
    locks.extend(locks.is_empty().then_some(0));
    locks.into_iter().map(|it| coverage::hash(("crash", focus, is_large, it))).collect()
}

impl Explorer<'_> {
    /// The next step on the tables, now and then.
    pub(super) fn step_on_tables(&mut self, state: &State) -> Option<Step> {
        let (focus, is_large) = self.style.as_ref().map(|it| (it.focus, it.is_large))?;
        if self.table_steps.is_empty() && self.turns < TURNS_MAX {
            self.table_steps =
                self.reads_of_new_lock(&state.trace).into_iter().map(Step::Read).collect();
        }
        if self.table_steps.is_empty() && self.turns < TURNS_MAX {
            let any = KeyName::at(self.rng.random_range(0..self.keys));
            let key = self.moment(state, (focus, is_large), 0.2);
            let key = key.or_else(|| self.rng.random_bool(0.04).then_some(any))?;
            if self.has_crashed(&state.trace, focus) {
                return None;
            }
            self.turns += 1;
            self.table_steps = self.style.as_mut()?.steps(&state.trace, key, self.rng).into();
        }
        self.table_steps.pop_front()
    }

    /// Every path reads a key whose lock is in a state that none has met.
    fn reads_of_new_lock(&mut self, trace: &Trace) -> Vec<PathRead> {
        let new =
            coverage::of_lock_states(trace).into_iter().find(|it| self.moments.count(it.1) == 0);
        let Some(((key, state), style)) = new.zip(self.style.as_ref()) else { return Vec::new() };
        self.moments.add([state]);
        self.turns += 1;
        let mut reads = style.sweep(trace, key, Moment::Now, self.rng);
        reads.retain(|it| !self.has_crashed(trace, Focus::Read(it.via)));
        reads
    }

    /// The reads of an episode that has no locks left.
    pub(super) fn final_reads(&mut self, trace: &Trace) -> Vec<PathRead> {
        let Some(style) = &self.style else { return Vec::new() };
        let mut reads = Vec::new();
        let histories = coverage::of_histories(trace);
        let rarest = histories.iter().copied().min_by_key(|it| self.moments.count(it.1));
        let Some((key, history)) = rarest else { return reads };
        if self.moments.count(history) <= 1 + self.moments.count(ANY_HISTORY) / RARE_ONE_IN {
            let newest =
                trace.records[&key].iter().find(|it| it.is_version()).map_or(0, |it| it.commit_ts);
            let before =
                tables::moments(trace).into_iter().filter(|it| it.1 < newest).max_by_key(|it| it.1);
            for at in before.map(|it| it.0).into_iter().chain([Moment::Now]) {
                reads.extend(style.sweep(trace, key, at, self.rng));
            }
        } else if let Focus::Read(via) = style.focus {
            reads = style.reads(trace, (via, key), self.rng);
        }
        self.moments.add(histories.into_iter().map(|it| it.1).chain([ANY_HISTORY]));
        reads.retain(|it| !self.has_crashed(trace, Focus::Read(it.via)));
        reads.truncate(AFTERWARDS_MAX);
        reads
    }

    fn has_crashed(&self, trace: &Trace, focus: Focus) -> bool {
        let is_large = self.style.as_ref().is_some_and(|it| it.is_large);
        risks(trace, focus, is_large).into_iter().any(|it| self.moments.count(it) > 0)
    }
}
