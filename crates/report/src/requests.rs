//! The list of what a run was asked to test, with each result.
//!
//! The terminal counts what passed, and explains the rest. `--details` and the page list everything.

use crate::{
    ending::Extent,
    figures::{counted, listed},
    frame::{EndingRow, JOINT},
};
use findings::{Finding, Requested, Status, Topic};
use judge::{Assessment, Details, RunVerdict, requests::REQUESTS};
use maud::{Markup, html};
use pages::parts::{self, TableColumn::Prose};

/// The most names in a row, and the most reasons, unless everything is shown.
const NAMES_MAX: usize = 6;
const REASONS_MAX: usize = 4;

/// Returns the rows `passed`, `failed` and `untested`.
pub(crate) fn rows(judged: &Assessment, extent: Extent) -> Vec<EndingRow> {
    let details = &judged.details;
    let with = |status| details.requests.iter().filter(move |it| it.result == status);
    let mut rows = Vec::new();
    for (label, status) in
        [("passed", Status::Passed), ("failed", Status::Failed), ("untested", Status::NotTested)]
    {
        let mut lines = match status {
            _ if extent == Extent::Everything => with(status).map(line).collect(),
            Status::NotTested => by_reason(with(status).filter(|it| is_news(it, details))),
            _ => collapsed(with(status)),
        };
        if status == Status::NotTested && details.unscheduled_faults().is_none() {
            lines.extend(crate::faults::untested(judged));
        }
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        rows.extend(labels.zip(lines).map(|(label, line)| EndingRow::prose(label, line)));
    }
    rows
}

/// Returns false for an untested request that is among the reasons of an unknown verdict, and for a
/// bound that the user did not give.
fn is_news(it: &Requested, details: &Details) -> bool {
    let is_reason = details.verdict() == RunVerdict::Unknown
        && details.findings.iter().any(|own| own.detail() == Some(&it.name));
    !is_reason && (it.topic != Topic::Bound || is_users_bound(it))
}

fn is_users_bound(it: &Requested) -> bool {
    it.topic == Topic::Bound && it.name.starts_with("--")
}

fn line(it: &Requested) -> String {
    format!("{}: {}", it.name, it.detail)
}

/// Counts the requests of each topic. The user's bounds keep their figures, and failed requests other
/// than operations their names.
fn collapsed<'a>(all: impl Iterator<Item = &'a Requested>) -> Vec<String> {
    let (bounds, mut others): (Vec<_>, Vec<_>) = all.partition(|it| is_users_bound(it));
    others.sort_by_key(|it| it.topic);
    let part = |of: &[&Requested]| match (of[0].result, of[0].topic) {
        (Status::Failed, topic) if topic != Topic::Operation => names(of),
        (_, topic @ (Topic::Fault | Topic::Operation)) => {
            format!("{} of {}", counted(of.len() as u64, "kind"), topic.name())
                .replace(' ', &JOINT.to_string())
        }
        (_, topic) => counted(of.len() as u64, topic.name()),
    };
    let parts: Vec<String> = others.chunk_by(|a, b| a.topic == b.topic).map(part).collect();
    let counts = (!parts.is_empty()).then(|| parts.join(" · "));
    bounds.into_iter().map(line).chain(counts).collect()
}

fn by_reason<'a>(all: impl Iterator<Item = &'a Requested>) -> Vec<String> {
    let mut all: Vec<_> = all.collect();
    all.sort_by_key(|it| (it.topic == Topic::Fault, &it.detail));
    let mut groups = all.chunk_by(|a, b| a.detail == b.detail);
    let first = groups.by_ref().take(REASONS_MAX);
    let mut lines: Vec<_> = first.map(|it| format!("{}: {}", names(it), it[0].detail)).collect();
    let more = groups.flatten().count();
    lines.extend((more > 0).then(|| format!("and {more} more, with --details")));
    lines
}

fn names(all: &[&Requested]) -> String {
    some_of(all.iter().map(|it| it.name.clone()).collect())
}

fn some_of(mut names: Vec<String>) -> String {
    // The parts of a long run repeat names.
    let mut seen = std::collections::BTreeSet::new();
    names.retain(|it| seen.insert(it.clone()));
    if names.len() > NAMES_MAX {
        let more = names.drain(NAMES_MAX - 1..).count();
        names.push(format!("{more} more"));
    }
    listed(&names)
}

fn unmet(details: &Details) -> impl Iterator<Item = &str> {
    details.findings.iter().filter(|it| it.check == REQUESTS).filter_map(Finding::detail)
}

/// Returns the headline and the next step, if untested requests are all that a run lacks.
pub(crate) fn shortfall(details: &Details) -> Option<(String, &'static str)> {
    let names: Vec<String> = unmet(details).map(str::to_owned).collect();
    let first = details.requests.iter().find(|it| names.first() == Some(&it.name))?;
    let remedy = match first.topic {
        Topic::Operation => "read the client's errors in the report; if it has none, raise --time",
        Topic::Fault => "run it longer (--time), or read the fault's errors with --details",
        _ => "run it longer (--time), or leave out what this target or workload lacks",
    };
    (names.len() == details.findings.len())
        .then(|| (format!("the run did not test {}", some_of(names)), remedy))
}

/// Returns the table of all requests, the worst first.
pub(crate) fn html(details: &Details) -> Markup {
    let mut all = Vec::from_iter(&details.requests);
    all.sort_by_key(|it| it.result);
    let row = |it: &Requested| {
        [&it.name, it.topic.name(), it.result.name(), &it.detail].map(str::to_owned).to_vec()
    };
    let columns = ["Goal", "Kind", "Result", "Figure or reason"].map(Prose);
    html! { @if !all.is_empty() {
        h2 { "Goals" }
        (parts::cards("Goals", &columns, all.into_iter().map(row)))
    } }
}
