//! The pages of `serve`. In: rows of runs and lines of comparisons. Out: HTML. Reads no file.

use super::{comparison::Line, row::RunRow};
use maud::html;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, PercentEncode, utf8_percent_encode};
use report::pages::{
    Page, THEME_ONLY,
    parts::{
        self,
        TableColumn::{Numbers, Prose},
    },
};
use run_directory::run_files::RunFile;
use std::path::Path;

/// Returns the page of all runs, whose table `runs.js` fills.
pub fn list(root: &Path, has_nights: bool) -> String {
    let status = html! {
        @if has_nights { a href="/" { "Latest night" } " · " }
        code { (root.display()) } " · " span id="count" {} " · " span id="link" { "connecting" }
    };
    let body = html! {
        a.skip href="#runs" { "Skip to the list" }
        main.wide {
            (parts::header("Runs", &status))
            form.filter id="filter" role="search" aria-label="Filter the runs" {
                label { "Contains " input type="search" id="words" autocomplete="off"
                    placeholder="name, target, fault, seed"; }
                label { "Verdict " select id="state" {
                    option value="" { "all" }
                    @for it in ["invalid", "crashed", "stuck", "unknown", "valid", "running"] { option value=(it) { (it) } }
                    option value="unjudged refused" { "without a verdict" }
                } }
                button type="button" id="compare" disabled { "Compare two" }
                span.dim id="chosen" role="status" {}
            }
            (parts::scrolling("Runs", &html! { table.cards id="runs" role="table" {
                thead role="rowgroup" { tr role="row" id="heads" {} }
                tbody role="rowgroup" {}
            } }))
            p.dim {
                "A run's name opens its report. Gap: the longest time without service of any region "
                "during a fault. The operations exclude the load. Select two runs to compare them."
            }
            p.dim id="nothing" hidden {
                "No matching runs. " code { "jepsen-tikv test" }
                " starts one, which appears here automatically."
            }
        }
    };
    let script = include_str!("runs.js");
    Page { title: "Runs", body: &body, draws: false, script, data: None }.html()
}

/// Returns the page of one run: its verdict and its files.
pub fn run(row: &RunRow, files: &[RunFile], has_report: bool) -> String {
    let files = html! { @for file in files {
        tr { td { a href=(encoded(&file.name)) { (file.name) } } td.n { (file.bytes) } }
    } };
    let below = html! { a href="/runs/" { "All runs" } " · started " (row.began) " UTC" };
    let body = html! {
        main {
            (parts::header(&row.id, &below))
            section class={ "verdict " (row.state) } aria-label="Verdict" {
                strong.run-state { (row.state) } " " (row.reason)
                @if row.says != row.reason { p { (row.says) } }
            }
            p {
                @if has_report { a href="report.html" { "Report" } }
                @else { "This run has no history, and so no report" }
                " · "
                a href={ "/archive/" (encoded(&row.id)) } { "All files as a .zip" }
            }
            h2 { "Files" }
            (parts::table("Files", &[Prose("File"), Numbers("Bytes")], &files))
            p.dim { "The stores' own data (" code { "data/" } ") is left out, here and in the archive." }
        }
    };
    Page { title: &row.id, body: &body, draws: false, script: THEME_ONLY, data: None }.html()
}

/// Returns the page of two runs side by side, whose panels `compare.js` draws.
pub fn comparison(ids: [&str; 2], lines: &[Line]) -> String {
    let link =
        |id: &str, file: &str| html! { a href={ "/runs/" (encoded(id)) "/" (file) } { (id) } };
    let table = html! { table.comparison {
        thead { tr { th scope="col" { "What" } @for id in ids { th scope="col" { (link(id, "")) } } } }
        tbody { @for line in lines {
            tr class=[line.differs().then_some("differs")] {
                th scope="row" { (line.what) } @for value in &line.values { td { (value) } }
            }
        } }
    } };
    let body = html! {
        a.skip href="#over-time" { "Skip to the charts" }
        main.wide {
            (parts::header("Two runs", &html! { a href="/runs/" { "All runs" } }))
            (parts::scrolling("Differences", &table))
            p.dim { "Differences are highlighted. Settings that both plans share are omitted." }
            h2 id="over-time" { "Over time" }
            (parts::cursor(""))
            div.two { @for (at, label) in ["First run", "Second run"].iter().enumerate() {
                section aria-label=(label) {
                    h3 { (link(ids[at], "report.html")) }
                    p id={ "wait-" (at) } role="status" { "drawing" }
                    div id={ "panels-" (at) } {}
                }
            } }
        }
    };
    let (script, data) = (include_str!("compare.js"), serde_json::json!(ids).to_string());
    Page { title: "Two runs", body: &body, draws: true, script, data: Some(&data) }.html()
}

/// Percent-encodes a path for an address: all but slashes and unreserved characters.
pub fn encoded(path: &str) -> PercentEncode<'_> {
    const SET: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'/');
    utf8_percent_encode(path, SET)
}
