//! Crashes in the summary. A server has its time, message and source location,
//! and a client program the end of its stderr.
//!
//! In: an assessment. Out: rows. Decides nothing.

use super::{
    figures::{about, counted, listed},
    frame::{EndingRow, cut},
};
use findings::{Finding, Kind};
use judge::{Assessment, crashes::ServerCrash};

/// The maximal number of signatures shown.
const SHOWN_MAX: usize = 3;
/// The maximal number of characters shown of a message.
const MESSAGE_MAX: usize = 260;

/// Returns the rows of each signature.
pub fn rows(judged: &Assessment) -> Vec<EndingRow> {
    let shown = judged.crashes().iter().take(SHOWN_MAX);
    let mut rows: Vec<_> = shown.flat_map(of_crash).collect();
    if let Some(more @ 1..) = judged.crashes().len().checked_sub(SHOWN_MAX) {
        rows.push(EndingRow::prose("crash", format!("and {more} more, in verdict.json")));
    }
    for crash in of_client(judged).take(SHOWN_MAX) {
        let first = crash.at_ns.map(|it| format!(", first at {}", about(it))).unwrap_or_default();
        rows.push(EndingRow::prose("crash", format!("{}{first}", crash.sentence)));
        let labels = std::iter::once("stderr").chain(std::iter::repeat(""));
        let lines = labels.zip(&crash.evidence);
        rows.extend(lines.map(|(label, line)| EndingRow::prose(label, cut(line, MESSAGE_MAX))));
    }
    rows
}

fn of_client(judged: &Assessment) -> impl Iterator<Item = &Finding> {
    judged.details.of_kind(Kind::Crash).filter(|it| it.check == judge::client::NAME)
}

fn of_crash(crash: &ServerCrash) -> Vec<EndingRow> {
    let ServerCrash { process, diagnosis, .. } = crash;
    let message = cut(diagnosis.message.as_deref().unwrap_or_default(), MESSAGE_MAX);
    let first = format!("{process} at {}: {message}", about(crash.at_ns));
    let mut rows = vec![EndingRow::prose("crash", first)];
    let places = [&diagnosis.location, &crash.log, &diagnosis.logged_at];
    let places: Vec<&str> = places.into_iter().filter_map(Option::as_deref).collect();
    if !places.is_empty() {
        rows.push(EndingRow::prose("source", places.join(" · ")));
    }
    if crash.count > 1 {
        let processes = listed(&crash.processes.iter().cloned().collect::<Vec<_>>());
        let text = format!("{} in total, on {processes}", counted(crash.count, "time"));
        rows.push(EndingRow::prose("again", cut(&text, MESSAGE_MAX)));
    }
    rows.extend(diagnosis.repair.as_ref().map(|repair| EndingRow::prose("repair", repair)));
    rows
}
