//! Proposes smaller episodes, as a value tree of proptest.
//!
//! `simplify` accepts the last proposal and `complicate` rejects it; both then make the next one.
//! The edits are tried in a cycle, large ones first, until a whole cycle has changed nothing.

use proptest::strategy::ValueTree;
use std::{fmt::Debug, ops::Range};

/// Shrinks an episode, or a plan of episodes.
#[derive(Debug, Clone)]
pub struct Shrinker<E> {
    smaller: fn(&E) -> Vec<E>,
    accepted: E,
    proposed: E,
    /// The position in the cycle, and the number of proposals since one was accepted.
    position: usize,
    rejected: usize,
}

impl<E: Clone> Shrinker<E> {
    /// `smaller` returns all values that are one edit simpler.
    pub fn new(episode: E, smaller: fn(&E) -> Vec<E>) -> Self {
        Self { smaller, accepted: episode.clone(), proposed: episode, position: 0, rejected: 0 }
    }

    /// The current proposal, and those that follow while each is rejected.
    pub fn upcoming(&self) -> Vec<E> {
        let edits = (self.smaller)(&self.accepted);
        let left = edits.len().saturating_sub(self.rejected);
        edits.iter().cycle().skip(self.position).take(left).cloned().collect()
    }

    fn propose(&mut self) -> bool {
        let mut edits = (self.smaller)(&self.accepted);
        let has_more = self.rejected < edits.len();
        if self.position >= edits.len() {
            self.position = 0;
        }
        self.proposed =
            if has_more { edits.swap_remove(self.position) } else { self.accepted.clone() };
        has_more
    }
}

impl<E: Clone + Debug> ValueTree for Shrinker<E> {
    type Value = E;

    fn current(&self) -> E {
        self.proposed.clone()
    }

    fn simplify(&mut self) -> bool {
        (self.accepted, self.rejected) = (self.proposed.clone(), 0);
        self.propose()
    }

    fn complicate(&mut self) -> bool {
        (self.position, self.rejected) = (self.position + 1, self.rejected + 1);
        self.propose()
    }
}

/// Returns the list without some of its episodes, then without some steps of each of the last few.
pub fn fewer_steps<S: Clone>(episodes: &[Vec<S>]) -> Vec<Vec<Vec<S>>> {
    let mut smaller: Vec<_> = shorter(episodes).collect();
    for (at, steps) in episodes.iter().enumerate().filter(|_| episodes.len() <= 2) {
        let with = |steps| [&episodes[..at], &[steps], &episodes[at + 1..]].concat();
        smaller.extend(shorter(steps).map(with));
    }
    smaller
}

fn shorter<T: Clone>(all: &[T]) -> impl Iterator<Item = Vec<T>> {
    runs(all.len()).skip(1).map(|run| [&all[..run.start], &all[run.end..]].concat())
}

/// Returns all of a list, then each half, each quarter, and so on down to single items.
pub fn runs(count: usize) -> impl Iterator<Item = Range<usize>> {
    let lengths = std::iter::successors(Some(count), |length| Some(length / 2));
    lengths.take_while(|length| *length > 0).flat_map(move |length| {
        (0..count).step_by(length).map(move |start| start..count.min(start + length))
    })
}
