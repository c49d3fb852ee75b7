//! `report --list`: a history and its timeline as text, selected by key, client, store and time.
//!
//! A row needs the verdict and the timeline, which are known only after the last event. So the rows
//! are drafted while the history is checked, and completed afterwards. If the drafts do not fit into
//! memory, the history is read again and printed on the way, so it may have any size. A pipe is
//! printed on the way too, without a verdict or a timeline.

mod cluster;
mod drafts;
mod evidence;
mod first_reading;
mod keys;
mod objections;
mod printer;
mod row;
mod selection;
mod words;

pub use keys::visit as visit_keys;
pub use selection::Selection;

use drafts::Drafts;
use evidence::Evidence;
use histories::{ReadError, Source};
use judge::Judging;
use printer::Printer;
use row::{Row, Rows};
use std::path::Path;

/// The drafts that are collected before they are printed, if that is done on the way.
const BATCH_BYTES: usize = 1 << 18;

/// Prints the names of the columns.
pub fn print_heading(source: &Source) {
    let time = if source.lacks_times() { "event" } else { "time (s)" };
    let mut rows = Rows::new();
    rows.add(
        0,
        Row { time, process: "process", kind: "type", text: "operation", ..Row::default() },
    );
    rows.flush();
}

/// Prints the selected events of a history that has just been opened, up to a malformed one.
pub fn print(
    source: Source,
    history: &Path,
    judging: &Judging,
    selection: &Selection,
) -> Result<(), ReadError> {
    let has_times = !source.lacks_times();
    let new_drafts = || Drafts::new(selection, has_times);
    let (evidence, drafts) = if selection.has_only_faults() {
        (Evidence::default(), None)
    } else if judge::can_reread(history) {
        first_reading::read(history, judging, selection, new_drafts())
    } else {
        (Evidence::of_pipe(), None)
    };
    let mut printer = Printer::begin(selection, has_times, evidence);
    let mut visited = Ok(());
    let mut drafts = drafts.unwrap_or_else(|| {
        let mut drafts = new_drafts();
        let read = source.visit_with_attempts(|event, attempts| {
            drafts.observe(event, attempts);
            if drafts.bytes() >= BATCH_BYTES {
                printer.print(&mut drafts);
            }
            Ok(())
        });
        visited = read.map(drop);
        drafts
    });
    printer.print(&mut drafts);
    printer.finish(visited.is_ok());
    visited
}
