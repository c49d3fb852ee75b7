//! A report's text and tables, as HTML.
//!
//! In: the assessment, the facts, and the errors by kind. Out: the page's body. It is readable
//! without scripts; the explorer and the panels need one.
//! All that comes from a run is escaped.

use super::{
    errors::ErrorKind,
    explorer,
    facts::{Facts, OperationEnd},
    failures, transactions,
};
use crate::{
    pages::parts::{
        self,
        TableColumn::{Numbers, Prose},
    },
    terminal::{
        context::RunContext,
        faults::{effects, shown_name},
    },
};
use checker::Validity;
use judge::{
    Verdict,
    measurements::{fault_effect::FaultJudged, traffic::OutcomeCounts},
};
use maud::{Html, html};
use text::words::count;

/// The maximal number of rows shown of a table.
const ROWS_MAX: usize = 200;

/// Everything that the page shows.
pub struct PageContent<'a> {
    /// The run's name and time.
    pub title: &'a str,
    /// The assessment of the run.
    pub judged: &'a Verdict,
    /// The reason why the history was refused, if it was.
    pub refused: Option<&'a str>,
    /// The facts of the history.
    pub facts: &'a Facts,
    /// What the explorer holds, if that is not the whole history.
    pub excerpt: Option<&'a str>,
    /// The run or history, as a command names it.
    pub path: &'a str,
    /// The panels that are left out because they would be empty in this run, in words.
    pub left_out: &'a [String],
    /// The command that repeats the run.
    pub repeat: Option<&'a str>,
    /// Files beside the report.
    pub files: &'a [String],
}

/// Returns the page's body.
pub fn body(page: &PageContent<'_>) -> Html {
    let judged = page.judged;
    let findings = html! {
        @if let Some(it) = &judged.reports.interleavings { (super::episodes::html(it)) }
        (transactions::html(judged))
    };
    let goals = html! { (crate::terminal::requests::html(judged)) (super::checks::html(judged)) };
    let mut tabs = vec![
        ("explorer", "Explorer", history(page)),
        ("findings", "Findings", findings),
        ("charts", "Charts", charts(page)),
        ("faults", "Faults", faults_and_errors(page)),
        ("goals", "Goals", goals),
        ("settings", "Settings", html! { (tried(page)) (files(page.files)) }),
    ];
    tabs.retain(|(_, _, content)| !content.clone().into_string().is_empty());
    html! {
        style { (Html::from_already_escaped_const(include_str!("report.css"))) }
        main.report {
            (parts::header(page.title, &html! {
                "jepsen-tikv report"
                @if !judged.setup.target.is_empty() { " · " (&judged.setup.target) }
            }))
            nav id="tabs" aria-label="Sections" {
                @for (id, name, _) in &tabs { a href={ "#tab-" (id) } data-tab=(id) { (name) } }
            }
            (verdict(page))
            @for (id, _, content) in &tabs { div id={ "tab-" (id) } { (content) } }
        }
    }
}

fn history(page: &PageContent<'_>) -> Html {
    html! {
        h2.hidden { "Explorer" }
        @if let Some(sentence) = page.excerpt {
            p.banner id="left-out-operations" {
                (sentence) " For another selection, run "
                code {
                    "jepsen-tikv report " (text::shell::shell_word(page.path))
                    " --key KEY --during FROM..TO --open"
                }
            }
        }
        (explorer::html(page.judged))
    }
}

fn charts(page: &PageContent<'_>) -> Html {
    html! {
        h2.hidden id="over-time" { "Over time" }
        p.dim {
            "Pink bands: active faults. Red lines: the beginning of each failure."
            @if page.facts.loaded_ns.is_some() { " The charts start after the keys were loaded." }
        }
        (parts::cursor("Hover over a panel to read its values; drag to zoom, double-click to reset."))
        div id="panels" {}
        noscript { p { "The charts need JavaScript." } }
        @if !page.left_out.is_empty() {
            p.dim id="left-out" {
                "Panels omitted because nothing changed: " (page.left_out.join("; ")) "."
            }
        }
    }
}

fn faults_and_errors(page: &PageContent<'_>) -> Html {
    let experiment = &page.judged.reports.scenario;
    html! {
        (faults(page.judged))
        @if let Some(it) = &page.judged.reports.liveness {
            (super::progress::html(it, page.judged))
        }
        @if !experiment.is_empty() {
            h2 { "Scenario results" }
            ul { @for finding in experiment { li { (crate::terminal::details::experiment(finding)) } } }
        }
        (errors(&page.facts.errors.by_kind()))
    }
}

fn files(names: &[String]) -> Html {
    html! { @if !names.is_empty() { section #run-files {
        h2 { "Files of this run" }
        ul.edges { @for file in names { li { a href=(file) { (file) } } } }
        p.dim {
            "On this directory, " code { "jepsen-tikv check" } " checks the history again, and "
            code { "jepsen-tikv export --out run.zip" } " packs all files for sharing."
        }
    } } }
}

/// Returns a report for a place outside its run, where the links to the run's files would be dead.
pub fn without_links_to_files(report: &str) -> String {
    let parts = report.split_once("<section id=\"run-files\">");
    let kept = parts.and_then(|(before, rest)| Some([before, rest.split_once("</section>")?.1]));
    kept.map_or_else(|| report.to_owned(), |kept| kept.concat())
}

fn verdict(page: &PageContent<'_>) -> Html {
    let judged = page.judged;
    let class = judged.validity.to_string();
    let around = RunContext { repeat: page.repeat.map(str::to_owned), ..RunContext::default() };
    html! {
        section class={ "verdict " (class) } aria-label="Verdict" {
            @if let Some(why) = page.refused {
                strong { "REFUSED" } " this history cannot be checked. " (why)
            } @else {
                @let (reason, ending) = crate::terminal::ending::html(judged, &around);
                strong { (crate::terminal::ending::word(judged)) } " " (reason)
                (failures::first(judged))
                @let is_folded = failures::replace_summary(judged);
                div.folds {
                    details.yielding[!needs_summary(judged)] open {
                        @if is_folded {
                            summary { "Example and events" }
                            (failures::failure(judged, &judged.explained()[0]))
                        } @else {
                            summary { "Summary of the run" } (ending)
                        }
                    }
                    (failures::others(judged))
                    @if is_folded { details { summary { "Summary of the run" } (ending) } }
                    @let reasons = crate::terminal::details::listed_reasons(judged);
                    @if !reasons.is_empty() {
                        details {
                            summary { "The checker's reasons" }
                            ul { @for reason in &reasons { li { (reason) } } }
                        }
                    }
                }
            }
            @if let Some(torn) = &page.facts.torn {
                p { "The history is truncated: " (torn) ". The charts show the events up to that point." }
            }
        }
    }
}

/// Returns true if the summary has reasons or warnings that must not give way to the explorer.
fn needs_summary(judged: &Verdict) -> bool {
    match judged.validity {
        Validity::Valid => !judged.warnings.is_empty(),
        Validity::Unknown => true,
        Validity::Invalid => false,
    }
}

fn tried(page: &PageContent<'_>) -> Html {
    let header = &page.facts.header;
    let text = |field: Option<&serde_json::Value>| match field {
        Some(serde_json::Value::String(text)) => text.clone(),
        Some(serde_json::Value::Array(several)) => {
            let names = several.iter().take(ROWS_MAX).filter_map(|it| it.as_str());
            names.map(|name| shown_name(page.judged, name)).collect::<Vec<_>>().join(", ")
        }
        Some(other) => other.to_string(),
        None => String::new(),
    };
    let kinds = page.judged.after_load();
    let sum: OutcomeCounts = kinds.values().copied().sum();
    let [ok, fail, info] = [sum.ok, sum.fail, sum.info].map(count);
    let load = Some(page.judged.load_total().total()).filter(|it| *it > 0);
    let keys = page.judged.reports.key_counts;
    let keys = match (keys.before, keys.after, page.judged.reports.transactions.as_ref()) {
        (.., Some(seen)) => {
            format!(
                "{} written, {} not read again at the end",
                count(seen.keys),
                count(seen.unread)
            )
        }
        (Some(before), Some(after), None) => {
            format!("{}, then {} after one more put", count(before), count(after))
        }
        _ if page.judged.reports.interleavings.is_some() => String::new(),
        _ => "count incomplete".to_owned(),
    };
    let confirmed = page.judged.confirmed_faults().count();
    let kinds: Vec<String> =
        kinds.iter().map(|(kind, n)| format!("{kind} {}", count(n.total()))).collect();
    let facts = [
        ("Target", page.judged.setup.target.clone()),
        ("Workload", text(header.workload.stored())),
        ("Client library", text(header.client.stored())),
        ("Concurrent clients", text(header.concurrency.stored())),
        ("Faults requested", text(header.nemesis.stored())),
        ("Faults confirmed", format!("{confirmed} of {}", page.judged.nemesis.faults.len())),
        (
            "Never led when a fault began",
            page.judged.nemesis.leaders.describe().unwrap_or_default(),
        ),
        ("Seed", text(header.seed.stored())),
        ("Duration", format!("{:.1} s", page.facts.end_s())),
        match &page.judged.reports.interleavings {
            Some(it) if sum.total() == 0 => ("Requests", count(it.totals.requests)),
            _ => ("Operations", format!("{ok} ok, {fail} failed, {info} unknown")),
        },
        ("By kind", kinds.join(", ")),
        ("Operations of the load", load.map_or_default(count)),
        ("Keys", keys),
        ("Version", text(header.tool_version.stored())),
        ("Commit", text(header.tool_commit.stored())),
    ];
    html! {
        h2 { "What was tested" }
        dl.facts { @for (name, value) in facts.iter().filter(|(_, value)| !value.is_empty()) {
            div class=[(*name == "Target").then_some("wide")] { dt { (name) } dd { (value) } }
        } }
        @if page.judged.workload.served.is_some() {
            details {
                summary { "All measurements" }
                (crate::terminal::ending::measurements_html(page.judged))
            }
        }
        @if let Some(repeat) = page.repeat { p { "Run it again: " code { (repeat) } } }
    }
}

/// The maximal number of kinds of errors shown.
const ERRORS_MAX: usize = 40;

fn faults(judged: &Verdict) -> Html {
    let faults = &judged.nemesis.faults;
    if faults.is_empty() {
        return html! { h2 { "Faults" } p { "None." } };
    }
    let columns = [
        Numbers("#"),
        Prose("Fault"),
        Prose("Stores"),
        Numbers("Start (s)"),
        Numbers("Duration (s)"),
        Prose("Effect"),
        Numbers("First success after (ms)"),
        Numbers("Longest gap (ms)"),
        Numbers("Successes during"),
    ];
    html! {
        h2 { "Faults" }
        (parts::cards("Faults", &columns, faults.iter().take(ROWS_MAX).map(|it| fault_row(judged, it))))
        @if faults.len() > ROWS_MAX { p { (faults.len() - ROWS_MAX) " more are in verdict.json." } }
    }
}

fn fault_row(judged: &Verdict, fault: &FaultJudged) -> Vec<String> {
    let seen = &fault.seen;
    let stores = seen.store_names().join(", ");
    let first = fault
        .first_success_after_ns
        .map_or_else(|| "–".to_owned(), |ns| format!("{:.0}", ns as f64 / 1e6));
    vec![
        seen.fault.to_string(),
        seen.shown_name(),
        stores,
        format!("{:.2}", seen.begin_ns as f64 / 1e9),
        format!("{:.2}", seen.end_ns.saturating_sub(seen.begin_ns) as f64 / 1e9),
        effects(judged, fault).join("; "),
        first,
        format!("{:.0}", judged.nemesis.worst_gap(fault).length_ns as f64 / 1e6),
        fault.ok_during.to_string(),
    ]
}

fn errors(errors: &[(&ErrorKind, u64)]) -> Html {
    if errors.is_empty() {
        return html! { h2 { "Errors" } p { "None." } };
    }
    let rows = errors.iter().take(ERRORS_MAX).map(|(kind, times)| {
        let fate = match kind.fate {
            OperationEnd::Fail => "fail: definitely not applied",
            _ => "info: unknown whether it was applied",
        };
        let text = if kind.text.is_empty() { "no text" } else { &kind.text };
        vec![times.to_string(), kind.operation.to_owned(), fate.to_owned(), text.to_owned()]
    });
    let columns =
        [Numbers("Count"), Prose("Operation"), Prose("Outcome"), Prose("Error (numbers as #)")];
    html! { h2 { "Errors, and how each was classified" } (parts::cards("Errors", &columns, rows)) }
}
