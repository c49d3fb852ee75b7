//! [`Report`]: what a check or a measurement adds to a verdict besides findings.
//!
//! A *long run* (`--rotate-keys`) is a sequence of *parts*. Each part has its own keys, history and
//! clock, and is checked separately. The parts' reports are merged into one verdict, and most parts
//! are then deleted. Whatever a report's `merge` leaves out is therefore lost.

/// The number of exits, warnings or repeated findings that a long run keeps.
pub(crate) const CASES_MAX: usize = 100;
/// The number of faults that a long run keeps: enough for days.
pub(crate) const FAULTS_MAX: usize = 20_000;

/// A typed piece of a verdict. Its default is the report of a run that recorded nothing.
pub(crate) trait Report: Default {
    /// Adds the report of the next part of a long run. The first part is added to the default.
    ///
    /// Destructure `next` without `..`, so that a new field does not compile until it is merged.
    fn merge(&mut self, next: &Self, part: &RunPart);
}

/// The place of one part in a long run.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RunPart {
    /// Its number, from 1.
    pub number: u64,
    /// Its start on the clock of the whole run. Add this to each of its times.
    pub begin_ns: u64,
    /// Its end on that clock.
    pub end_ns: u64,
    /// The number of faults before it. Add this to each of its fault numbers.
    pub first_fault: u64,
    /// True if it is invalid, which makes it the last part.
    pub has_failed: bool,
}

impl RunPart {
    /// Prefixes a sentence with `part N: `, because the times in it count from the start of this
    /// part.
    pub fn label(&self, sentence: &str) -> String {
        format!("part {}: {sentence}", self.number)
    }
}

/// The report of a check that has only findings and coverage.
impl Report for () {
    fn merge(&mut self, (): &Self, _: &RunPart) {}
}

/// A report that only some runs have.
impl<R: Report> Report for Option<R> {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        if let Some(next) = next {
            self.get_or_insert_default().merge(next, part);
        }
    }
}

/// Appends items until the list has `limit` of them.
pub(crate) fn extend_up_to<T>(list: &mut Vec<T>, limit: usize, items: impl IntoIterator<Item = T>) {
    let room = limit.saturating_sub(list.len());
    list.extend(items.into_iter().take(room));
}
