//! Lays out explanations, with a link into the explorer for each operation and event.
//!
//! All that it says comes from [`Explanation`], and is readable without scripts.

use super::link;
use crate::terminal::{failures::mark, times::Times};
use explain::{
    Explanation, Happening, Step,
    timeline::LogRef,
    words::{moment, repetition},
};
use judge::Verdict;
use maud::{Html, html};
use text::words::counted;

/// The number of failures that are shown.
const SHOWN_MAX: usize = 20;
/// More splits and merges than this are folded.
const UNFOLDED_MAX: usize = 5;

/// Returns true if the first explanation says all that the summary would.
pub fn replace_summary(judged: &Verdict) -> bool {
    judged.reports.interleavings.is_none() && judged.explained().first().is_some_and(has_evidence)
}

fn has_evidence(it: &Explanation) -> bool {
    !it.example.is_empty() || !it.events.is_empty()
}

/// What went wrong first, and why.
pub fn first(judged: &Verdict) -> Html {
    let episode = judged.reports.interleavings.as_ref().and_then(|it| it.findings.first());
    html! {
        @if let Some(it) = episode { p { b { "Finding " (it.number) ": " } (it.sentence) "." } }
        @else if let Some(it) = judged.explained().first() { (gist(it)) }
    }
}

/// The other failures with an example or events, each in a fold.
pub fn others(judged: &Verdict) -> Html {
    let all = judged.explained();
    let others = all.iter().skip(replace_summary(judged).into()).take(SHOWN_MAX);
    html! { @for it in others.filter(|it| has_evidence(it)) {
        details { summary { "Evidence: " (it.headline) } (gist(it)) (failure(judged, it)) }
    } }
}

fn gist(it: &Explanation) -> Html {
    html! { div.failure {
        @if !it.headline.contains(&it.sentence) { p { b { "What went wrong: " } (it.sentence) "." } }
        @if !it.conclusion.is_empty() { p {
            b { "Why: " } @if let Some(rule) = &it.protocol.rule { (rule.statement) "; " } (it.conclusion) "."
        } }
        @if let Some(line) = it.component_line() { p { b { "Where: " } (line) "." } }
    } }
}

/// The example and the events of a failure.
pub fn failure(judged: &Verdict, it: &Explanation) -> Html {
    let key = it.key.as_ref().map(|key| super::explorer::key_name(&key.0));
    let linked = Linked {
        key: key.as_deref().filter(|_| !it.is_of_transactions()),
        judged,
        times: Times::of(judged, it),
    };
    html! { div.failure {
        div {
            @if let Some(key) = &key {
                p { "Key " code { (key) } @if let Some(id) = it.region { ", region " (id) } }
            }
            ol.example { @for step in &it.example { (linked.step(step, mark(it, step))) } }
            @for all in it.details.chunk_by(|a, b| a.kind == b.kind) { p {
                b { (capitalized(all[0].kind.label())) ": " }
                @for (at, detail) in all.iter().enumerate() { @if at > 0 { br; } (detail.text) }
            } }
            (super::protocol::html(&it.protocol))
            @if !it.region_changes.is_empty() { (region_changes(it, &linked)) }
            @if !it.also.is_empty() { p { b { "Also: " } (it.also.join("; ")) "." } }
            @if !it.pattern.is_empty() { p { b { "Pattern: " } (it.pattern.join("; ")) "." } }
        }
        div {
            ol.happenings { @for event in &it.events { (linked.event(event)) } }
            @if it.more_events > 0 { p { "and " (counted(it.more_events, "more event")) } }
            @for line in &it.repeated {
                p { b { "Log: " } (repetition(line)) " " (linked.log_line(&line.log, line.since_ns)) }
            }
            @if !it.gaps.is_empty() { p { b { "Missing: " } (it.gaps.join("; ")) "." } }
        }
    } }
}

fn capitalized(label: &str) -> String {
    label[..1].to_uppercase() + &label[1..]
}

fn region_changes(it: &Explanation, linked: &Linked<'_>) -> Html {
    html! { details open[it.region_changes.len() <= UNFOLDED_MAX] {
        summary { "Splits and merges of the key's region" }
        ol { @for change in &it.region_changes { li {
            span { (moment(change.at_ns)) " " }
            span {
                (change.text) " "
                @if let Some(log) = &change.log { (linked.log_line(log, change.at_ns)) }
            }
        } } }
        @if it.earlier_region_changes > 0 {
            p { "and " (counted(it.earlier_region_changes, "earlier change")) }
        }
    } }
}

/// Makes the lines of one failure.
struct Linked<'a> {
    judged: &'a Verdict,
    key: Option<&'a str>,
    times: Times,
}

impl Linked<'_> {
    fn url(&self, fields: &[(&str, String)]) -> String {
        let key = self.key.map(|key| ("key", key.to_owned()));
        link::in_run(self.judged, &[key.as_slice(), fields].concat())
    }

    fn step(&self, it: &Step, mark: Option<char>) -> Html {
        html! { li.marked[mark.is_some()] {
            @if self.judged.has_clock() && it.client.is_some() { span { (self.times.span(it)) " " } }
            span { @if let Some(client) = it.client { "client " (client) " " } @else { "initially " } }
            span {
                a.jump href=(self.url(&[("op", it.operation.to_string())])) {
                    @if let Some(mark) = mark { (mark) " " } (it.text)
                }
                @if let Some(server) = it.server { span.dim { " " (server) } }
            }
        } }
    }

    fn log_line(&self, log: &LogRef, at_ns: u64) -> Html {
        let place = format!("{}:{}", log.file, log.line);
        let url = self.url(&[("event", place.clone()), ("at", link::seconds(at_ns))]);
        html! { a.jump href=(url) { code { (place) } } }
    }

    fn event(&self, it: &Happening) -> Html {
        let line = it.log.as_ref().map(|log| format!("{}:{}", log.file, log.line));
        let at =
            if self.judged.has_clock() { link::seconds(it.at_ns) } else { it.at_ns.to_string() };
        let url = self.url(&[("event", link::event(it)), ("at", at)]);
        html! { li.marked[it.is_trigger] {
            span { @if self.judged.has_clock() { (self.times.seconds(it.at_ns)) " s " } }
            span {
                a.jump href=(url) { @if it.is_trigger { "▸ " } (it.text) } " "
                @if let Some((line, log)) = line.zip(it.log.as_ref()) {
                    code.dim { (line) @if it.is_trigger { ": " (log.text) } }
                } @else if it.inferred { "(inferred)" }
            }
        } }
    }
}
