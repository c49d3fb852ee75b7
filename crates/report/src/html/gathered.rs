//! Gathers what a page needs of a history while that is checked, so that it is read only once.
//!
//! The verdict decides which part of a long history a page holds. So a history that turns out not to
//! fit whole is read again, as is one that was rejected.

use super::{
    explorer::{Excerpt, Reading},
    facts::Facts,
};
use histories::{Attempt, EventRef, Source, jsonl::Position};
use judge::{Calls, JudgeError, Listener};
use std::fmt;

/// A page's part of the reading that checks a history. The default has not read anything.
#[derive(Default)]
pub struct Gathered {
    position: Position,
    contents: Option<(Facts, Reading)>,
    has_ended: bool,
}

impl Gathered {
    /// Returns the facts and the operations of an excerpt. It opens the history only if it has to.
    pub(super) fn finish(
        self,
        excerpt: Excerpt,
        open: impl FnOnce() -> Result<Source, JudgeError>,
    ) -> (Result<Facts, JudgeError>, Reading) {
        let is_enough = self.has_ended && excerpt.is_whole();
        if let Some((facts, reading)) = self.contents.filter(|_| is_enough) {
            return (Ok(facts), reading.with_excerpt(excerpt));
        }
        let mut reading = Reading::of(excerpt);
        let mut observe =
            |event: EventRef<'_>, attempts: &[Attempt]| reading.observe(event, attempts);
        (open().map(|source| Facts::of(source, &mut observe)), reading)
    }
}

impl Listener for Gathered {
    fn begin(&mut self, source: &Source) {
        self.position = source.position.clone();
        self.contents = Some((Facts::new(source), Reading::beside_check()));
    }

    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        let Some((facts, reading)) = &mut self.contents else { return };
        facts.observe(event);
        reading.observe(event, attempts);
        if reading.overflows(event, &self.position) {
            self.contents = None;
        }
    }

    fn needs_calls(&self) -> bool {
        self.contents.is_some()
    }

    fn end(&mut self, calls: Calls) {
        if let (Some((facts, reading)), Calls::All(history)) = (&mut self.contents, calls) {
            facts.finish();
            reading.take_calls(history);
            self.has_ended = true;
        }
    }
}

impl fmt::Debug for Gathered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Gathered").field("has_ended", &self.has_ended).finish_non_exhaustive()
    }
}
