//! The page of `coverage`: the overview, and every fault in full below it.

use super::{
    Shown,
    tables::{self, NEVER, Table},
};
use judge::coverage::{OperationFate, RegionState, VictimRole};
use pages::{Page, escaped};
use std::collections::BTreeSet;

/// Returns the page's whole HTML.
pub fn html(shown: &Shown) -> String {
    let faults: BTreeSet<&str> =
        shown.possible.iter().chain(shown.runs.cells.keys()).map(|cell| &*cell.fault).collect();
    let of_faults: Vec<String> = faults
        .iter()
        .map(|fault| {
            let table = table(&tables::of_fault(shown, fault), fault);
            format!("<details><summary>{}</summary>{table}</details>\n", escaped(fault))
        })
        .collect();
    let situations = shown.situations();
    let situations = situations.iter().skip(1).map(|it| format!("<li>{}</li>", escaped(it)));
    let body = format!(
        "<main><header class=\"bar\"><h1>Coverage</h1><button type=\"button\" id=\"theme\">Dark</button></header>\n\
         <p>{}.</p>\n\
         <p class=\"dim\">A combination is an operation in flight while a fault was in force on its region, and its \
         fate. The columns are the region's state before the fault.</p>\n\
         {}\n<h2>Events in the stores' logs</h2>{}\n\
         <h2>Situations</h2><ul>{}</ul>\n<h2>Each fault</h2>\n{}\
         <h2>Words</h2><dl>{}</dl></main>\n",
        escaped(&shown.headline()),
        table(&tables::overview(shown), "All faults"),
        table(&tables::server_events(shown, None), "Events"),
        situations.collect::<Vec<_>>().concat(),
        of_faults.concat(),
        words()
    );
    Page { title: "Coverage", body: &body, draws: false, script: "", data: None }.html()
}

fn table(table: &Table, label: &str) -> String {
    let cell = |tag: &str, column: usize, text: &str| {
        let class = match (column >= table.words, text == NEVER) {
            (true, true) => " class=\"n word-unknown\"",
            (true, false) => " class=\"n\"",
            _ => "",
        };
        format!("<{tag}{class}>{}</{tag}>", escaped(text))
    };
    let row = |tag: &str, cells: &mut dyn Iterator<Item = &str>| {
        let cells: String = cells.enumerate().map(|(at, text)| cell(tag, at, text)).collect();
        format!("<tr>{cells}</tr>")
    };
    let rows = table.rows.iter().map(|it| row("td", &mut it.iter().map(String::as_str)));
    format!(
        "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"{}\"><table><thead>{}</thead><tbody>{}\
         </tbody></table></div>",
        escaped(label),
        row("th", &mut table.heads.iter().copied()),
        rows.collect::<String>()
    )
}

/// The meaning of every word in the tables.
fn words() -> String {
    let victims = VictimRole::ALL.iter().map(|it| (it.name(), it.meaning()));
    let regions = RegionState::ALL.iter().map(|it| (it.name(), it.meaning()));
    let fates = OperationFate::ALL.iter().map(|it| (it.name(), it.meaning()));
    let all: BTreeSet<_> = victims.chain(regions).chain(fates).collect();
    let all = all.into_iter();
    all.map(|(word, meaning)| format!("<dt>{word}</dt><dd>{meaning}</dd>"))
        .collect::<Vec<_>>()
        .concat()
}
