//! The reading of a history that finds its evidence, and drafts its rows if they fit into memory.
//!
//! It is the reading of the check, unless the history's run has stored a verdict.

use super::{
    Selection,
    drafts::Drafts,
    evidence::{Evidence, InvalidKeys},
};
use checker::{Collector, History};
use explain::timeline::Recording;
use histories::{Attempt, EventRef, Process, ReadError, Source, jsonl::Position};
use judge::{Calls, Judging, Listener, diagnosis::explaining::run_of};
use std::path::Path;

/// The timeline learns the kind of keys, and regions that no log states, from this many operations.
const OPERATIONS_MAX: usize = 100_000;
/// The memory for drafts, which is enough for two million gets and puts.
const DRAFT_BYTES_MAX: u64 = 512 << 20;

struct FirstReading<'a> {
    position: Option<Position>,
    recording: Recording,
    drafts: Option<Drafts<'a>>,
    /// The calls that the check held, once the history has been read to its end.
    calls: Option<Calls>,
}

/// Returns the evidence, and the drafts unless they were too many or the history is malformed.
pub(super) fn read<'a>(
    history: &Path,
    judging: &Judging,
    selection: &Selection,
    drafts: Drafts<'a>,
) -> (Evidence, Option<Drafts<'a>>) {
    let run = run_of(history);
    let mut reading = FirstReading {
        position: None,
        recording: Recording::default(),
        drafts: Some(drafts),
        calls: None,
    };
    let judged = match run.as_ref().filter(|run| run.history() == history) {
        Some(run) => crate::html::assessed_with(run, &mut reading),
        None => judge::check_history_with(history, judging, &mut reading),
    };
    let judged = judged.ok();
    let invalid = judged.as_ref().map_or_default(|judged| InvalidKeys::of(judged, selection));
    let open = || judging.open(history).ok();
    let calls = if reading.position.is_none() {
        // The verdict was stored, so this reading is the only one.
        open().and_then(|source| {
            reading.begin(&source);
            let (calls, is_whole) = collect(source, &invalid, &mut reading);
            reading.calls = is_whole.then(Calls::default);
            calls
        })
    } else {
        let kept = reading.calls.as_mut().map_or_default(std::mem::take);
        if invalid.is_empty() {
            None
        } else {
            invalid.among(kept).or_else(|| collect(open()?, &invalid, &mut ()).0)
        }
    };
    let timeline = reading.recording.finish(run.as_ref());
    let evidence = Evidence::of(timeline, judged.as_ref(), (&invalid, calls.as_ref()), selection);
    (evidence, reading.drafts.filter(|_| reading.calls.is_some()))
}

/// Reads a history. Returns the calls on the invalid keys unless the checker rejects them, and
/// whether all lines were well formed. The listing reports a malformed one when it gets there.
fn collect(
    source: Source,
    invalid: &InvalidKeys<'_>,
    listener: &mut dyn Listener,
) -> (Option<History>, bool) {
    let mut collector = (!invalid.is_empty()).then(|| invalid.collector(&source));
    let visited = source.visit_with_attempts(|event, attempts| {
        listener.observe(event, attempts);
        collector.take_if(|collector| collector.observe(event).is_err());
        Ok::<(), ReadError>(())
    });
    (collector.filter(|_| visited.is_ok()).map(Collector::finish), visited.is_ok())
}

impl Listener for FirstReading<'_> {
    fn begin(&mut self, source: &Source) {
        self.position = Some(source.position.clone());
    }

    fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        if event.process == Process::Nemesis || self.recording.operation_count() < OPERATIONS_MAX {
            self.recording.observe(event, attempts);
        }
        let (Some(drafts), Some(position)) = (&mut self.drafts, &self.position) else { return };
        drafts.observe(event, attempts);
        let bytes = drafts.bytes() as u64;
        if bytes > DRAFT_BYTES_MAX
            || crate::projection::exceeds(bytes, DRAFT_BYTES_MAX, event, position)
        {
            self.drafts = None;
        }
    }

    fn end(&mut self, calls: Calls) {
        self.calls = Some(calls);
    }
}
