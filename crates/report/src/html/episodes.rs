//! The findings of interleavings, each with its smallest episode as links into the explorer.

use crate::terminal::interleavings::regions;
use judge::checks::search_report::Interleavings;
use maud::{Html, html};

pub fn html(interleavings: &Interleavings) -> Html {
    html! { @for (episode, finding) in (1_usize..).zip(&interleavings.findings) {
        h2 { (finding.number) ". " (finding.symptom) " (" (finding.severity_name()) ")" }
        p { (finding.sentence) ". Violated: " (finding.guarantee) "." }
        @if let (Some(name), Some(cause)) = (&finding.known, &finding.cause) {
            p { "Known as " code { (name) } ". " (cause) "." }
        }
        ol.edges { @for (step, row) in (1_usize..).zip(&finding.sequence) {
            li.own[row.is_marked] {
                a.jump href={ "#episode=" (episode) "&op=" (step) } {
                    @if row.is_marked { "✗ " } (row.client) " " (row.text())
                }
            }
        } }
        @if !finding.commands.is_empty() {
            p.dim { "bug-report.md has these steps as curl commands." }
        } @else if let Some(setup) = &finding.setup {
            p.dim { (setup) ". Keys are numbered in their order, and values by their writes." }
        } @else {
            p.dim {
                "Keys: " (regions(finding))
                ". Timestamps are ranks: small numbers in the order of the real ones."
            }
        }
        @if !finding.records.is_empty() {
            p { "MVCC records at the end, newest first:" }
            ul { @for (key, records) in &finding.records { li { code { (key) ": " (records) } } } }
        }
    } }
}
