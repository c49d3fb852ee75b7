//! The violations of a run, by cause: an example of each in full, and a list of the other keys;
//! then the keys that scans missed or unexpectedly returned. A failing report opens on it.
//!
//! In: the judgement and the facts. Out: HTML that is readable without scripts, empty for a run
//! without violations. All that comes from a run is escaped.

use super::{
    body::PageContent,
    explanation::{self, OrderStep},
    facts::{Facts, KeyLast},
    sentences::{self, ShownClash},
    spacetime::{self, Picture},
    stores_said,
};
use crate::{cause, figures, frame::JOINT};
use checker::{Counterexample, Finding, KeyCount, KeyVerdict, Validity};
use histories::jsonl::Text;
use judge::{Judgement, counterexamples::size_note};
use pages::escaped;
use serde_json::{Value, json};
use std::{collections::BTreeSet, fmt::Write};

/// The maximal number of causes shown, each with one picture, and of wrong scans.
const SHOWN_MAX: usize = 5;
/// The legend of the pictures, shown once.
const HOW_TO_READ: &str = "<p class=\"dim\">A lane for each client; blue bars read, orange bars write; ✗ marks the operations that clash. \
     Pink behind: faults in force. Below: what the processes of the stores concerned did; a flag is an election that the store won. Time is to scale \
     between two marks, and cut at the double strokes. The numbers are the longest order that can be explained.</p>\n";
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
pub fn causes(judgement: &Judgement) -> Vec<ViolationCause<'_>> {
    let keys = &judgement.checked.keys;
    let of = |key: &Text| keys.iter().find(|it| it.key == *key);
    let groups = cause::groups(judgement);
    let explained: BTreeSet<&Text> =
        groups.iter().flat_map(|group| &group.findings).map(|finding| &finding.key).collect();
    let named = groups.iter().filter_map(|group| {
        let example = cause::example(judgement, group);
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
    let mut untold: Vec<&KeyVerdict> = keys
        .iter()
        .filter(|key| key.validity == Validity::Invalid && !explained.contains(&key.key))
        .collect();
    untold.sort_by_key(|key| key.counterexample.is_none());
    let rest = untold.split_first().and_then(|(key, others)| {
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
    named.chain(rest).take(SHOWN_MAX).collect()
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
pub fn html(page: &PageContent<'_>) -> String {
    let causes = page.causes;
    let invalid = page.judgement.keys_judged().invalid;
    let mut html = String::new();
    for (place, cause) in causes.iter().enumerate() {
        html += &of_cause(page, cause, place);
    }
    let shown: u64 = causes.iter().map(|cause| 1 + cause.alike.len() as u64).sum();
    if invalid > shown {
        let more = invalid - shown;
        // Writing into a string cannot fail, here and below.
        let _ = writeln!(html, "<p>{more} more keys are invalid; they are in verdict.json.</p>");
    }
    html + &key_counts(page)
}

fn of_cause(page: &PageContent<'_>, cause: &ViolationCause<'_>, place: usize) -> String {
    let (facts, judgement, found) = (page.facts, page.judgement, cause.found);
    let (steps, clash) = cause.clash(facts);
    let keys = cause.alike.len() as u64 + 1;
    let mut html = format!(
        "<section><h2>What went wrong: {} on {}</h2>\n<p class=\"dim\">Key <code>{}</code>{}</p><p class=\"paragraph\">{}</p>",
        escaped(if cause.finding.is_some() { &cause.title } else { &clash.kind }),
        figures::counted(keys, "key").replace(JOINT, " "),
        escaped(&cause.key.key.to_string()),
        match keys {
            1 => String::new(),
            2 => ", and 1 more key like it".to_owned(),
            _ => format!(", and {} more keys like it", figures::count(keys - 1)),
        },
        escaped(&sentences::paragraph(facts, judgement, found, cause.finding, &clash))
    );
    html += &spacetime::draw(&Picture {
        facts,
        judgement,
        operations: &found.operations,
        clash: &clash.operations,
        steps: &steps,
    });
    if place == 0 {
        html += HOW_TO_READ;
        html += &stores_said::table(&judgement.servers);
    }
    html += &explanation::html(facts, found, &steps);
    html += &whole_key(page, cause, &clash, place);
    html += &alike(cause);
    let _ = writeln!(
        html,
        "<details><summary>The checker's own words, and the drawing as text</summary><p>{}</p>{}<pre tabindex=\"0\">{}</pre></details></section>",
        escaped(&found.sentence),
        size_note(found).map_or_else(String::new, |note| format!("<p>{}</p>", escaped(note))),
        escaped(&found.drawing.join("\n"))
    );
    html
}

/// Returns every operation on the key: a chart, which needs scripts, and a table.
fn whole_key(
    page: &PageContent<'_>,
    cause: &ViolationCause<'_>,
    clash: &ShownClash<'_>,
    place: usize,
) -> String {
    let Some(whole) = page.facts.whole.get(cause.key()) else { return String::new() };
    let kept = figures::count(whole.operations.len() as u64);
    let left_out = match whole.left_out {
        0 => String::new(),
        more => format!(
            "<p>{} more operations are in history.jsonl: these are the ones around the clash.</p>",
            figures::count(more)
        ),
    };
    format!(
        "<details class=\"whole\"><summary>Every operation on this key ({kept})</summary>{left_out}\
         <div class=\"bar\"><output class=\"dim\">Point at the chart to read; drag to zoom, double-click for all.</output><span class=\"zoom\"></span></div>\
         <div class=\"key-panels\" data-cause=\"{place}\"></div>{}</details>\n",
        whole.table(&clash.operations, &cause.found.operations)
    )
}

/// Returns the list of the other keys with the same cause.
fn alike(cause: &ViolationCause<'_>) -> String {
    let all = cause.alike.len();
    if all == 0 {
        return String::new();
    }
    let keys = if all == 1 { "key" } else { "keys" };
    let mut html = format!(
        "<details class=\"alike\"><summary>and {} more {keys} like it</summary><ul>",
        figures::count(all as u64)
    );
    for (key, sentence) in cause.alike.iter().take(ALIKE_MAX) {
        let sentence = sentence.map_or_else(String::new, |it| format!(": {}", escaped(it)));
        let _ = write!(html, "<li><code>{}</code>{sentence}</li>", escaped(&key.to_string()));
    }
    if all > ALIKE_MAX {
        let _ = write!(html, "<li>{} more are in verdict.json</li>", all - ALIKE_MAX);
    }
    html + "</ul></details>\n"
}

/// Returns the scans that missed a key or returned one too many, each with the key's last writer
/// and last reader.
fn key_counts(page: &PageContent<'_>) -> String {
    let wrong = page.judgement.checked.key_counts.iter();
    let wrong: Vec<&KeyCount> =
        wrong.filter(|count| !count.missing.is_empty() || !count.unexpected.is_empty()).collect();
    if wrong.is_empty() {
        return String::new();
    }
    let mut html = String::from("<section><h2>What went wrong: keys missing or too many</h2>\n");
    for count in wrong.iter().take(SHOWN_MAX) {
        let _ = write!(
            html,
            "<h3>The scan from {:.3} to {:.3} s returned {} keys; {} to {} had to be there</h3>",
            count.invoke_ns as f64 / 1e9,
            count.finish_ns as f64 / 1e9,
            count.count,
            count.certainly_present,
            count.possibly_present
        );
        html += &table(page, count);
    }
    if wrong.len() > SHOWN_MAX {
        let more = wrong.len() - SHOWN_MAX;
        let _ = writeln!(html, "<p>{more} more scans are wrong; they are in verdict.json.</p>");
    }
    html + "</section>\n"
}

fn table(page: &PageContent<'_>, count: &KeyCount) -> String {
    let mut html = String::from(
        "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Keys missing or too many\"><table><thead><tr>\
         <th scope=\"col\">Key</th><th scope=\"col\">Is</th><th scope=\"col\">Last acknowledged write</th>\
         <th scope=\"col\">Last read</th></tr></thead><tbody>",
    );
    let missing = count.missing.iter().map(|key| ("missing", key));
    let all = missing.chain(count.unexpected.iter().map(|key| ("too many", key)));
    for (word, key) in all.take(NAMED_MAX) {
        let nothing = KeyLast::default();
        let last = page.facts.keys.get(&key.0).unwrap_or(&nothing);
        let written = last.written.as_ref().map_or_else(
            || "none".to_owned(),
            |(client, sentences, at)| {
                format!("client {client}: {sentences}, at {:.3} s", *at as f64 / 1e9)
            },
        );
        let seen = last.seen.map_or_else(
            || "never".to_owned(),
            |(client, at)| format!("client {client}, at {:.3} s", at as f64 / 1e9),
        );
        let _ = write!(
            html,
            "<tr><td><code>{}</code></td><td>{word}</td><td>{}</td><td>{}</td></tr>",
            escaped(&key.to_string()),
            escaped(&written),
            escaped(&seen)
        );
    }
    html += "</tbody></table></div>\n";
    let total = count.missing.len() + count.unexpected.len();
    if total > NAMED_MAX {
        let _ = writeln!(html, "<p>{} more are in verdict.json.</p>", total - NAMED_MAX);
    }
    html
}
