//! The list of what a run was asked to test, with each result.
//!
//! The terminal names what passed, and explains the rest. `--details` and the page list everything.

use crate::{
    pages::parts::{self, TableColumn::Prose},
    terminal::{
        context::Extent,
        frame::{EndingRow, JOINT},
    },
};
use findings::{Finding, Requested, Status, Topic};
use judge::{RunVerdict, Verdict, checks::requests::REQUESTS};
use maud::{Html, html};
use text::words::listed;

/// The most names in a row, and the most reasons, unless everything is shown.
const NAMES_MAX: usize = 6;
const TESTED_MAX: usize = 12;
const REASONS_MAX: usize = 4;
const IN_USE: &str = "in use";

/// Returns the rows `passed`, `failed` and `untested`.
pub(crate) fn rows(judged: &Verdict, extent: Extent) -> Vec<EndingRow> {
    let requests = shown(judged);
    let with = |status| requests.iter().filter(move |it| it.result == status && !is_bystander(it));
    // The rows `faults` and `liveness` name these.
    let has_own_row = |it: &Requested| match it.topic {
        Topic::Fault => {
            judged.unscheduled_faults().is_none() && judged.reports.interleavings.is_none()
        }
        Topic::Bound => matches!(&*it.name, "failover" | "recovery"),
        _ => it.name == judge::checks::majority::NAME,
    };
    let mut rows = Vec::new();
    for (label, status) in
        [("passed", Status::Passed), ("failed", Status::Failed), ("untested", Status::NotTested)]
    {
        let mut lines = match status {
            _ if extent == Extent::Everything => with(status).map(line).collect(),
            Status::NotTested => by_reason(with(status).filter(|it| is_news(it, judged))),
            Status::Passed => named(with(status).filter(|it| !has_own_row(it))),
            Status::Failed => named(with(status)),
        };
        if status == Status::NotTested && judged.unscheduled_faults().is_none() {
            lines.extend(crate::terminal::faults::untested(judged));
        }
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        rows.extend(labels.zip(lines).map(|(label, line)| EndingRow::prose(label, line)));
    }
    let others = judged.requests.iter().filter(|it| is_bystander(it)).collect::<Vec<_>>();
    if extent == Extent::Everything && !others.is_empty() {
        rows.push(EndingRow::prose(IN_USE, names(&others, usize::MAX)));
    }
    rows
}

/// The requests, where a fault calls its store what all other output does.
fn shown(judged: &Verdict) -> Vec<Requested> {
    let mut all = judged.requests.clone();
    // An unknown verdict's reasons find a request by its name.
    for it in all.iter_mut().filter(|it| it.topic == Topic::Fault && is_news(it, judged)) {
        it.name = crate::terminal::faults::shown_name(judged, &it.name);
    }
    all
}

/// Returns false for an untested request that is among the reasons of an unknown verdict, and for a
/// bound that the user did not give. The row `liveness` has those.
fn is_news(it: &Requested, judged: &Verdict) -> bool {
    let is_reason = judged.result() == RunVerdict::Unknown
        && judged.findings.iter().any(|own| own.detail() == Some(&it.name));
    !is_reason && (it.topic != Topic::Bound || is_users_bound(it))
}

fn is_users_bound(it: &Requested) -> bool {
    it.topic == Topic::Bound && it.name.starts_with("--")
}

/// Returns true for what counts as failed only because the run failed with it.
fn is_bystander(it: &Requested) -> bool {
    it.result == Status::Failed
        && matches!(it.topic, Topic::Setting | Topic::ReadPath)
        && it.name != judge::checks::majority::NAME
}

/// How often a fault or an operation took effect is not the reason why it failed.
fn detail(it: &Requested) -> &str {
    match (it.result, it.topic) {
        (Status::Failed, Topic::Fault | Topic::Operation) => {
            "the evidence of a failure involves it"
        }
        _ => &it.detail,
    }
}

fn line(it: &Requested) -> String {
    let noun = if it.topic == Topic::Bound && !is_users_bound(it) { " bound" } else { "" };
    format!("{}{noun}: {}", it.name, detail(it))
}

/// Names the requests, in a line for each topic. The user's bounds keep their figures.
fn named<'a>(all: impl Iterator<Item = &'a Requested>) -> Vec<String> {
    let (bounds, mut others): (Vec<_>, Vec<_>) = all.partition(|it| is_users_bound(it));
    others.sort_by_key(|it| it.topic);
    let topics = others.chunk_by(|a, b| a.topic == b.topic).map(|it| names(it, TESTED_MAX));
    bounds.into_iter().map(line).chain(topics).collect()
}

fn by_reason<'a>(all: impl Iterator<Item = &'a Requested>) -> Vec<String> {
    let mut all: Vec<_> = all.collect();
    all.sort_by_key(|it| (it.topic == Topic::Fault, &it.detail));
    let mut groups = all.chunk_by(|a, b| a.detail == b.detail);
    let first = groups.by_ref().take(REASONS_MAX);
    let mut lines: Vec<_> =
        first.map(|it| format!("{}: {}", names(it, NAMES_MAX), it[0].detail)).collect();
    let more = groups.flatten().count();
    lines.extend((more > 0).then(|| format!("and {more} more, with --details")));
    lines
}

fn names(all: &[&Requested], most: usize) -> String {
    let name = |it: &&Requested| match it.topic {
        Topic::Bound if !is_users_bound(it) => format!("the {} bound", it.name),
        Topic::Setting if it.name == judge::checks::majority::NAME => "the majority check".into(),
        Topic::Setting if it.name == "client" => "client recovery".into(),
        _ => it.name.replacen(' ', &JOINT.to_string(), 1),
    };
    some_of(all.iter().map(name).collect(), most)
}

fn some_of(mut names: Vec<String>, most: usize) -> String {
    // The parts of a long run repeat names.
    let mut seen = std::collections::BTreeSet::new();
    names.retain(|it| seen.insert(it.clone()));
    if names.len() > most {
        let more = names.drain(most - 1..).count();
        names.push(format!("{more} more"));
    }
    listed(&names)
}

fn unmet(judged: &Verdict) -> impl Iterator<Item = &str> {
    judged.findings.iter().filter(|it| it.check == REQUESTS).filter_map(Finding::detail)
}

/// Returns the headline and the next step, if untested requests are all that a run lacks.
pub(crate) fn shortfall(judged: &Verdict) -> Option<(String, &'static str)> {
    let names: Vec<String> = unmet(judged).map(str::to_owned).collect();
    let first = judged.requests.iter().find(|it| names.first() == Some(&it.name))?;
    let remedy = match first.topic {
        Topic::Operation => "read the client's errors in the report; if it has none, raise --time",
        Topic::Fault => "run it longer (--time), or read the fault's errors with --details",
        _ => "run it longer (--time), or leave out what this target or workload lacks",
    };
    (names.len() == judged.findings.len())
        .then(|| (format!("the run did not test {}", some_of(names, NAMES_MAX)), remedy))
}

/// Returns the table of all requests, the worst first.
pub(crate) fn html(judged: &Verdict) -> Html {
    let mut all = Vec::from_iter(&judged.requests);
    all.sort_by_key(|it| it.result);
    let row = |it: &Requested| {
        let result = if is_bystander(it) { IN_USE } else { it.result.name() };
        let name = crate::terminal::faults::shown_name(judged, &it.name);
        [&name, it.topic.name(), result, detail(it)].map(str::to_owned).to_vec()
    };
    let columns = ["Goal", "Kind", "Result", "Figure or reason"].map(Prose);
    html! { @if !all.is_empty() {
        h2 { "Goals" }
        (parts::cards("Goals", &columns, all.into_iter().map(row)))
    } }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_name_their_requests_and_no_setting_is_blamed() {
        let mut judged = Verdict::of_nothing("");
        for (result, lines) in [
            (Status::Passed, ["cas and get", "the pd-failover bound", "--1pc"]),
            (Status::Failed, ["pause-two", "cas and get", "the pd-failover bound"]),
        ] {
            let all = [
                (Topic::Fault, "pause-two"),
                (Topic::Operation, "cas"),
                (Topic::Operation, "get"),
                (Topic::Bound, "pd-failover"),
                (Topic::Setting, "--1pc"),
            ];
            judged.requests =
                all.map(|(topic, name)| Requested::new(topic, name, result, "2 of 2")).into();
            let rows = rows(&judged, Extent::Brief);
            assert_eq!(rows.iter().map(EndingRow::text).collect::<Vec<_>>(), lines);
        }
    }
}
