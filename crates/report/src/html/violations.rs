//! The violations of a run, by cause: an example of each in full, and a list of the other keys;
//! then the keys that scans missed or unexpectedly returned. A failing report opens on it.
//!
//! In: the assessment and the facts. Out: HTML that is readable without scripts, empty for a run
//! without violations. All that comes from a run is escaped.

use super::{
    body::PageContent,
    explanation::{self, OrderStep},
    facts::Facts,
    sentences::{self, ShownClash},
    spacetime::{self, Picture},
    stores_said,
};
use crate::{cause, figures, frame::JOINT};
use checker::{Counterexample, Finding, KeyCount, KeyVerdict, Validity};
use histories::jsonl::Text;
use judge::{Assessment, counterexamples::size_note};
use maud::{Markup, html};
use pages::parts::{self, TableColumn::Prose};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The maximal number of wrong scans shown.
const SHOWN_MAX: usize = 5;
/// The legend of the pictures, shown once.
const HOW_TO_READ: &str = "One lane per client; blue bars are reads, orange bars are writes; ✗ marks the conflicting \
     operations. Pink background: active faults. Below: the process state of the affected stores; \
     a flag marks an election that the store won. Time is to scale between two marks, and cut at \
     the double strokes. The numbers give the longest linearizable prefix.";
/// The maximal number of keys named for a wrong scan.
const NAMED_MAX: usize = 20;

/// The maximal number of other keys listed for a cause.
const ALIKE_MAX: usize = 100;

/// The keys with the same cause. One of them is shown in full.
pub struct ViolationCause<'a> {
    /// The cause's name, for this number of keys.
    title: String,
    /// The key that is drawn.
    key: &'a KeyVerdict,
    /// The smallest part of the key's operations that is still not linearizable.
    pub found: &'a Counterexample,
    finding: Option<&'a Finding>,
    /// The other keys, each with a sentence.
    alike: Vec<(&'a Text, Option<&'a str>)>,
}

impl ViolationCause<'_> {
    /// The bytes of the key that is drawn.
    pub fn key(&self) -> &[u8] {
        &self.key.key.0
    }

    /// Returns the longest order of the operations, and the operations that clash.
    fn clash(&self, facts: &Facts) -> (Vec<OrderStep>, ShownClash<'_>) {
        let steps = explanation::steps(facts, self.found);
        let clash = sentences::clash(facts, self.finding, self.found, &steps);
        (steps, clash)
    }

    /// Returns the event of the operation that shows the violation.
    pub fn event(&self) -> u64 {
        let shows = self.finding.map_or(&self.found.operations, |finding| &finding.operations);
        shows.last().copied().unwrap_or_default()
    }
}

/// Returns the causes of an invalid verdict that can be drawn, those of most keys first.
pub fn causes(judged: &Assessment) -> Vec<ViolationCause<'_>> {
    let keys = &judged.checked().keys;
    let of = |key: &Text| keys.iter().find(|it| it.key == *key);
    let groups = cause::groups(judged);
    let explained: BTreeSet<&Text> =
        groups.iter().flat_map(|group| &group.findings).map(|finding| &finding.key).collect();
    let named = groups.iter().filter_map(|group| {
        let example = cause::example(judged, group);
        let key = of(&example.key)?;
        let others = group.findings.iter().filter(|finding| finding.key != example.key);
        Some(ViolationCause {
            title: cause::plural(group.kind, group.findings.len()),
            key,
            found: key.counterexample.as_ref()?,
            finding: Some(example),
            alike: others.map(|it| (&it.key, Some(it.sentence.as_str()))).collect(),
        })
    });
    let mut unexplained: Vec<&KeyVerdict> = keys
        .iter()
        .filter(|key| key.validity == Validity::Invalid && !explained.contains(&key.key))
        .collect();
    unexplained.sort_by_key(|key| key.counterexample.is_none());
    let rest = unexplained.split_first().and_then(|(key, others)| {
        Some(ViolationCause {
            title: "not linearizable".to_owned(),
            key,
            found: key.counterexample.as_ref()?,
            finding: None,
            alike: others
                .iter()
                .map(|it| (&it.key, it.counterexample.as_ref().map(|it| it.sentence.as_str())))
                .collect(),
        })
    });
    named.chain(rest).collect()
}

/// Returns the counterexample that the summary and the page show first.
pub fn example(judged: &Assessment) -> Option<&Counterexample> {
    let of_transactions = || {
        let first = *judged.checked().transactions.as_ref()?.ranked().first()?;
        Some(&first.counterexample)
    };
    causes(judged).first().map(|it| it.found).or_else(of_transactions)
}

/// Returns the panels of the whole keys, a set for each cause, in the order of the page.
pub fn whole_keys(causes: &[ViolationCause<'_>], facts: &Facts) -> Vec<Value> {
    let panels = causes.iter().map(|cause| {
        let Some(whole) = facts.whole.get(cause.key()) else { return Value::Null };
        let (_, clash) = cause.clash(facts);
        let drawn = &cause.found.operations;
        let panel = whole.panel(&clash.operations, drawn, facts.end_ns);
        json!({ "panel": panel, "view": whole.view(drawn), "name": cause.key.key.to_string() })
    });
    panels.collect()
}

/// Returns the section of violations.
pub fn html(page: &PageContent<'_>) -> Markup {
    let shown: u64 = page.causes.iter().map(|cause| 1 + cause.alike.len() as u64).sum();
    let more = page.judged.keys_judged().invalid.saturating_sub(shown);
    html! {
        @for (place, cause) in page.causes.iter().enumerate() { (of_cause(page, cause, place)) }
        @if more > 0 { p { (more) " more keys are invalid; they are in verdict.json." } }
        (key_counts(page))
    }
}

fn of_cause(page: &PageContent<'_>, cause: &ViolationCause<'_>, place: usize) -> Markup {
    let (facts, judged, found) = (page.facts, page.judged, cause.found);
    let (steps, clash) = cause.clash(facts);
    let title = if cause.finding.is_some() { &cause.title } else { &clash.kind };
    let others = cause.alike.len() as u64;
    let keys = figures::counted(others + 1, "key").replace(JOINT, " ");
    let noun = if others == 1 { "key" } else { "keys" };
    let more = format!("and {} similar {noun}", figures::count(others));
    let operations = &found.operations;
    let picture = Picture { facts, judged, operations, clash: &clash.operations, steps: &steps };
    html! {
        section {
            h2 { "What went wrong: " (title) " on " (keys) }
            p.dim { "Key " code { (cause.key.key) } @if others > 0 { ", " (more) } }
            p.paragraph { (sentences::paragraph(facts, judged, found, cause.finding, &clash)) }
            (spacetime::draw(&picture))
            @if place == 0 { p.dim { (HOW_TO_READ) } (stores_said::table(judged.servers())) }
            (explanation::html(facts, found, &steps))
            (whole_key(page, cause, &clash, place))
            @if others > 0 { details.alike { summary { (more) } ul { (alike(cause)) } } }
            details {
                summary { "The checker's explanation, and the diagram as text" }
                p { (found.sentence) }
                @if let Some(note) = size_note(found) { p { (note) } }
                pre tabindex="0" { (found.drawing.join("\n")) }
            }
        }
    }
}

/// Returns every operation on the key: a chart, which needs scripts, and a table.
fn whole_key(
    page: &PageContent<'_>,
    cause: &ViolationCause<'_>,
    clash: &ShownClash<'_>,
    place: usize,
) -> Markup {
    let Some(whole) = page.facts.whole.get(cause.key()) else { return html! {} };
    let [kept, more] = [whole.operations.len() as u64, whole.left_out].map(figures::count);
    html! {
        details.whole {
            summary { "Every operation on this key (" (kept) ")" }
            @if whole.left_out > 0 {
                p { (more) " more operations are in history.jsonl; only those around the violation are \
                     shown." }
            }
            div.bar {
                output.dim { "Hover over the chart to read values; drag to zoom, double-click to reset." }
                span.zoom {}
            }
            div.key-panels data-cause=(place) {}
            (whole.table(&clash.operations, &cause.found.operations))
        }
    }
}

/// Returns the other keys with the same cause, as items of a list.
fn alike(cause: &ViolationCause<'_>) -> Markup {
    let more = cause.alike.len().saturating_sub(ALIKE_MAX);
    html! {
        @for (key, sentence) in cause.alike.iter().take(ALIKE_MAX) {
            li { code { (key) } @if let Some(sentence) = sentence { ": " (sentence) } }
        }
        @if more > 0 { li { (more) " more are in verdict.json" } }
    }
}

/// Returns the scans that missed a key or returned one too many.
fn key_counts(page: &PageContent<'_>) -> Markup {
    let violations = page.judged.checked().key_counts.iter();
    let violations: Vec<&KeyCount> = violations
        .filter(|count| !count.missing.is_empty() || !count.unexpected.is_empty())
        .collect();
    let more = violations.len().saturating_sub(SHOWN_MAX);
    html! { @if !violations.is_empty() {
        section {
            h2 { "What went wrong: keys missing or unexpected" }
            @for count in violations.iter().take(SHOWN_MAX) { (scan(page.facts, count)) }
            @if more > 0 { p { (more) " more scans are wrong; they are in verdict.json." } }
        }
    } }
}

/// Returns a scan's wrong keys, each with its last writer and last reader.
fn scan(facts: &Facts, count: &KeyCount) -> Markup {
    let seconds = |ns: u64| format!("{:.3}", ns as f64 / 1e9);
    let missing = count.missing.iter().map(|key| ("missing", key));
    let all = missing.chain(count.unexpected.iter().map(|key| ("unexpected", key)));
    let more = all.clone().count().saturating_sub(NAMED_MAX);
    let columns = ["Key", "Problem", "Last acknowledged write", "Last read"].map(Prose);
    let rows = html! { @for (word, key) in all.take(NAMED_MAX) {
        @let last = facts.keys.get(&key.0);
        tr {
            td { code { (key) } }
            td { (word) }
            @if let Some((client, write, at)) = last.and_then(|it| it.written.as_ref()) {
                td { "client " (client) ": " (write) ", at " (seconds(*at)) " s" }
            } @else { td { "none" } }
            @if let Some((client, at)) = last.and_then(|it| it.seen) {
                td { "client " (client) ", at " (seconds(at)) " s" }
            } @else { td { "never" } }
        }
    } };
    html! {
        h3 {
            "The scan from " (seconds(count.invoke_ns)) " to " (seconds(count.finish_ns))
            " s returned " (count.count) " keys; " (count.certainly_present) " to "
            (count.possibly_present) " were expected"
        }
        (parts::table("Keys missing or unexpected", &columns, &rows))
        @if more > 0 { p { (more) " more are in verdict.json." } }
    }
}
