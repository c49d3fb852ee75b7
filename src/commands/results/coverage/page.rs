//! The page of `coverage`: the overview, and every fault in full below it.

use super::{
    Shown,
    tables::{self, NEVER, Table},
};
use judge::coverage::{OperationFate, RegionState, VictimRole};
use maud::{Html, html};
use report::pages::{Page, THEME_ONLY, parts};
use std::collections::BTreeSet;

/// Returns the page's whole HTML.
pub fn html(shown: &Shown) -> String {
    let faults: BTreeSet<&str> =
        shown.possible.iter().chain(shown.runs.cells.keys()).map(|cell| &*cell.fault).collect();
    let body = html! {
        main {
            (parts::header("Coverage", &html! {}))
            p { (shown.headline()) "." }
            p.dim {
                "A combination is an operation in flight while a fault was active on its region, "
                "and its outcome. The columns are the region's state before the fault."
            }
            (table(&tables::overview(shown), "All faults"))
            h2 { "Events in the stores' logs" }
            (table(&tables::server_events(shown, None), "Events"))
            h2 { "Situations" }
            ul { @for line in shown.situations().iter().skip(1) { li { (line) } } }
            h2 { "Each fault" }
            @for fault in faults {
                details { summary { (fault) } (table(&tables::of_fault(shown, fault), fault)) }
            }
            h2 { "Legend" }
            dl { (legend()) }
        }
    };
    Page { title: "Coverage", body: &body, draws: false, script: THEME_ONLY, data: None }.html()
}

fn table(table: &Table, label: &str) -> Html {
    let class = |column: usize, text: &str| {
        (column >= table.text_columns).then_some(if text == NEVER { "n word-unknown" } else { "n" })
    };
    let table = html! {
        table {
            thead { tr {
                @for (at, text) in table.heads.iter().enumerate() { th class=[class(at, text)] { (text) } }
            } }
            tbody { @for row in &table.rows {
                tr { @for (at, text) in row.iter().enumerate() { td class=[class(at, text)] { (text) } } }
            } }
        }
    };
    parts::scrolling(label, &table)
}

/// The meaning of every word in the tables.
fn legend() -> Html {
    let victims = VictimRole::ALL.iter().map(|it| (it.name(), it.description()));
    let regions = RegionState::ALL.iter().map(|it| (it.name(), it.description()));
    let fates = OperationFate::ALL.iter().map(|it| (it.name(), it.description()));
    let all: BTreeSet<_> = victims.chain(regions).chain(fates).collect();
    html! { @for (word, definition) in all { dt { (word) } dd { (definition) } } }
}
