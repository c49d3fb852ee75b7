//! Runs episodes, groups their failures, and shrinks the first of each group.

use crate::searching::{Bench, EpisodeOf, Failure};
use plan::episodes::Shrinker;
use proptest::strategy::ValueTree;
use std::time::Duration;

/// The episodes that failed in the same way.
#[derive(Debug)]
pub struct Group<F> {
    /// Groups count from 1.
    pub number: u32,
    /// The number of episodes.
    pub episodes: u64,
    /// The time until the first one.
    pub first_after: Duration,
    /// The failure of the smallest one.
    pub failure: F,
}

/// A bench, and what has failed on it.
pub struct Findings<B: Bench> {
    /// Executes the episodes.
    pub bench: B,
    groups: Vec<Group<B::Failure>>,
    /// The other failures that attempts of shrinking have met, the first of each signature.
    strays: Vec<B::Failure>,
}

type Done<B> = Result<(), <B as Bench>::Trouble>;

impl<B: Bench> Findings<B> {
    /// Begins without findings.
    pub fn on(bench: B) -> Self {
        Self { bench, groups: Vec::new(), strays: Vec::new() }
    }

    /// Calls `explore` until the time is over. It executes new episodes and adds their failures.
    pub fn search(
        &mut self,
        time: Duration,
        mut explore: impl FnMut(&mut Self) -> Done<B>,
    ) -> Done<B> {
        while self.has_time(time) {
            explore(self)?;
        }
        Ok(())
    }

    /// Executes these episodes once each, and then shrinks each finding for a time.
    pub fn replay(&mut self, episodes: &[EpisodeOf<B>], shrink_for: Duration) -> Done<B> {
        for episode in episodes {
            let failures = self.bench.replay(episode)?;
            self.add(failures, false)?;
        }
        self.shrink_all(|_| Some(shrink_for).filter(|it| !it.is_zero()))
    }

    /// Counts the failures of an episode, and reports the new ones.
    pub fn add(&mut self, failures: Vec<B::Failure>, shrinks: bool) -> Done<B> {
        let added = failures.into_iter().try_for_each(|it| self.add_one(it, shrinks));
        self.add_strays(added)
    }

    /// Shrinks the findings that get a time.
    pub(crate) fn shrink_all(&mut self, time: impl Fn(&B::Failure) -> Option<Duration>) -> Done<B> {
        let shrunk = (0..self.groups.len()).try_for_each(|at| {
            let mut smaller = self.groups[at].failure.clone();
            let Some(time) = time(&smaller) else { return Ok(()) };
            let shrunk = self.shrink(&mut smaller, time);
            if self.confirm(&mut smaller)? {
                self.groups[at].failure = smaller;
            }
            shrunk
        });
        self.add_strays(shrunk)
    }

    /// Reports every finding in its final form.
    pub fn finish(mut self) -> B {
        self.groups.iter().for_each(|group| self.bench.found(group, false));
        self.bench
    }

    fn has_time(&self, until: Duration) -> bool {
        self.bench.elapsed() < until && !self.bench.should_stop()
    }

    fn add_one(&mut self, mut failure: B::Failure, shrinks: bool) -> Done<B> {
        let (number, first_after) = (self.groups.len() as u32 + 1, self.bench.elapsed());
        if self.merge(&failure) {
            return Ok(());
        }
        let time = if shrinks { failure.shrink_time() } else { Duration::ZERO };
        let shrunk = self.shrink(&mut failure, time);
        if !self.merge(&failure) && self.confirm(&mut failure)? {
            let group = Group { number, episodes: 1, first_after, failure };
            self.bench.found(&group, true);
            self.groups.push(group);
        }
        shrunk
    }

    /// Adds the strays that no finding stands for, even if the work that met them has failed.
    fn add_strays(&mut self, mut result: Done<B>) -> Done<B> {
        // Confirming one may meet more. Those wait for the next call.
        for stray in std::mem::take(&mut self.strays) {
            if !self.groups.iter().any(|it| it.failure.is_like(&stray)) {
                result = result.and(self.add_one(stray, false));
            }
        }
        result
    }

    /// Counts a failure for the finding that it repeats. Returns false if it is new.
    fn merge(&mut self, new: &B::Failure) -> bool {
        let like = self.groups.iter_mut().filter(|it| it.failure.is_like(new));
        let (mut counts, mut like): (Vec<_>, Vec<_>) =
            like.map(|it| (&mut it.episodes, &mut it.failure)).unzip();
        new.merge_into(&mut like).inspect(|at| *counts[*at] += 1).is_some()
    }

    /// Replaces a failure by that of the smallest episode that fails in the same way.
    fn shrink(&mut self, failure: &mut B::Failure, time: Duration) -> Done<B> {
        let until = self.bench.elapsed() + time;
        let mut tree = Shrinker::new(failure.episode().clone(), B::Failure::smaller);
        let mut has_more = !self.bench.has_example(failure) && tree.simplify();
        while has_more && self.has_time(until) {
            self.bench.foresee(failure, &|| tree.upcoming());
            let seen = self.bench.attempt(&tree.current())?;
            self.note_strays(failure, &seen);
            let same = seen.into_iter().find(|it| it.is_like(failure) && it.can_replace(failure));
            has_more = if let Some(same) = same {
                *failure = same;
                tree.simplify()
            } else {
                tree.complicate()
            };
        }
        Ok(())
    }

    fn confirm(&mut self, failure: &mut B::Failure) -> Result<bool, B::Trouble> {
        let mut seen = Vec::new();
        let stands = self.bench.confirm(failure, &mut seen)?;
        self.note_strays(failure, &seen);
        Ok(stands)
    }

    fn note_strays(&mut self, wanted: &B::Failure, seen: &[B::Failure]) {
        for stray in seen.iter().filter(|it| it.matters_beside(wanted)) {
            if !self.strays.iter().chain([wanted]).any(|it| it.is_like(stray)) {
                self.strays.push(stray.clone());
            }
        }
    }
}
