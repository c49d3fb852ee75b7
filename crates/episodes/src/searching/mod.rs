//! Search, replay and shrinking for any kind of episode. It does not know what an episode holds.
//!
//! A kind whose episodes are checked one by one implements `Bench` and [`Failure`], and
//! `Findings` does the rest. A kind whose failures show only in a whole run needs just the
//! [`plan::episodes::Shrinker`], with a run for each attempt.

mod findings;
#[cfg(test)]
mod tests;

pub(crate) use findings::{Findings, Group};
use std::{fmt::Debug, time::Duration};

/// One way in which an episode failed.
pub trait Failure: Clone {
    /// What a bench executes.
    type Episode: Clone + Debug;
    /// The episode that failed.
    fn episode(&self) -> &Self::Episode;
    /// All episodes that are one edit simpler, large edits first.
    fn smaller(episode: &Self::Episode) -> Vec<Self::Episode>;
    /// Returns true if both have the same signature, such as a known bug or a symptom.
    fn is_like(&self, other: &Self) -> bool;
    /// Returns true if shrinking may continue from it instead of from a like failure.
    fn can_replace(&self, like: &Self) -> bool;
    /// Returns true if it is worth a report when it appears while `wanted` is shrunk.
    fn matters_beside(&self, wanted: &Self) -> bool;
    /// Returns the index of the like failure that it repeats, and may take that one's place.
    fn merge_into(&self, like: &mut [&mut Self]) -> Option<usize>;
    /// The time for shrinking it as soon as a search finds it.
    fn shrink_time(&self) -> Duration;
}

/// Executes and checks episodes, each on fresh keys.
pub(crate) trait Bench {
    /// The result of a check.
    type Failure: Failure;
    /// Why no more episodes can run.
    type Trouble;
    /// The time since the run began.
    fn elapsed(&self) -> Duration;
    /// Returns true if the run should end now.
    fn should_stop(&self) -> bool;
    /// Returns true if an earlier run has an example of a failure, so that it needs no shrinking.
    fn has_example(&self, _failure: &Self::Failure) -> bool {
        false
    }
    /// Executes an episode of the plan.
    fn replay(&mut self, episode: &EpisodeOf<Self>) -> Failures<Self>;
    /// Announces the next attempts to shrink a failure, so that slow ones can run together.
    fn foresee(&mut self, _failure: &Self::Failure, _attempts: &dyn Fn() -> Vec<EpisodeOf<Self>>) {}
    /// Executes an attempt of shrinking.
    fn attempt(&mut self, episode: &EpisodeOf<Self>) -> Failures<Self>;
    /// Returns false if a failure does not stand a closer look, whose failures it adds to `seen`.
    fn confirm(
        &mut self,
        failure: &mut Self::Failure,
        seen: &mut Vec<Self::Failure>,
    ) -> Result<bool, Self::Trouble>;
    /// Reports a group that is new, or that has its final episode and count.
    fn found(&mut self, group: &Group<Self::Failure>, is_new: bool);
}

/// The episodes of a bench.
pub(crate) type EpisodeOf<B> = <<B as Bench>::Failure as Failure>::Episode;
/// The result of one execution.
pub(crate) type Failures<B> = Result<Vec<<B as Bench>::Failure>, <B as Bench>::Trouble>;
