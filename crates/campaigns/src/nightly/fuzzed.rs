//! What the fuzz target of journals does with one that `nightly` accepts.

use super::{
    records::{journal::NightJournal, nights::stored::Stored, results::Results, summarize},
    views::{annotations, junit, markdown, table},
};
use crate::ExitCodes;

/// Renders every output of a journal, then appends to it and reads it again.
pub fn summarize_and_resume(bytes: &[u8]) {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), bytes).expect("written");
    let open = || NightJournal::open(file.path()).expect("accepted").expect("begun");
    let mut results = Results::new(file.path().into(), open(), Stored::default(), ExitCodes(|_| 0));
    results.count_bugs().expect("nothing is saved");
    let (summary, mut journal) = (summarize::summary(&results), results.journal);
    summary.to_json().expect("JSON");
    junit::xml(&summary).expect("XML");
    drop((
        markdown::text(&summary),
        table::lines(&summary, file.path(), report::Form::of_stdout()),
        annotations::lines(&summary),
    ));
    journal.begun("next").expect("appended");
    let again = open();
    assert_eq!((again.rows, again.interrupted), (journal.rows, journal.interrupted));
}
