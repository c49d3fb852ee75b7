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
use std::{fmt, path::Path};

/// The checker is likely to keep all calls of a plain file up to this size, and to hand them over.
const SHORT_BYTES: u64 = 32 << 20;

/// A page's part of the reading that checks a history. The default has not read anything.
#[derive(Default)]
pub struct Gathered {
    is_compressed: bool,
    position: Position,
    contents: Option<(Facts, Reading)>,
    has_ended: bool,
}

impl Gathered {
    /// Returns the listener for the check of a history.
    pub fn of(history: &Path) -> Self {
        let is_compressed = history.extension().is_some_and(|it| it == "gz" || it == "zst");
        Self { is_compressed, ..Self::default() }
    }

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
        let is_short = source.position.length().is_some_and(|bytes| bytes <= SHORT_BYTES);
        let reading = Reading::of(Excerpt::whole());
        let reading =
            if is_short && !self.is_compressed { reading.without_calls() } else { reading };
        self.position = source.position.clone();
        self.contents = Some((Facts::new(source), reading));
    }

    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        let Some((facts, reading)) = &mut self.contents else { return };
        facts.observe(event);
        reading.observe(event, attempts);
        if reading.overflows(event, &self.position) {
            self.contents = None;
        }
    }

    fn end(&mut self, calls: Calls) {
        let Some((facts, reading)) = &mut self.contents else { return };
        facts.finish();
        if let Calls::All(history) = calls {
            reading.take_calls(history);
        }
        self.has_ended = reading.has_calls();
    }
}

impl fmt::Debug for Gathered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Gathered").field("has_ended", &self.has_ended).finish_non_exhaustive()
    }
}
