//! The explorer's controls and empty panes, and the script that fills them.

use judge::Verdict;
use maud::{Html, html};

/// The modules, each after those whose constants it needs at once.
const MODULES: [&str; 22] = [
    include_str!("scripts/dom.js"),
    include_str!("scripts/search.js"),
    include_str!("scripts/unpack.js"),
    include_str!("scripts/run.js"),
    include_str!("scripts/cluster.js"),
    include_str!("scripts/words.js"),
    include_str!("scripts/view.js"),
    include_str!("scripts/selection.js"),
    include_str!("scripts/scene.js"),
    include_str!("scripts/moves.js"),
    include_str!("scripts/layout.js"),
    include_str!("scripts/labels.js"),
    include_str!("scripts/plot.js"),
    include_str!("scripts/stores.js"),
    include_str!("scripts/overview.js"),
    include_str!("scripts/lanes.js"),
    include_str!("scripts/step.js"),
    include_str!("scripts/lists.js"),
    include_str!("scripts/controls.js"),
    include_str!("scripts/pointer.js"),
    include_str!("scripts/tabs.js"),
    include_str!("scripts/main.js"),
];

/// The name of each field in the URL, its label, and its placeholder.
const FIELDS: [[&str; 3]; 6] = [
    ["key", "Key", "all"],
    ["client", "Client", "all"],
    ["store", "Store", "all"],
    ["region", "Region", "all"],
    ["value", "Value", "search"],
    ["at", "Time", "go to"],
];

/// What a step goes by, and the keys for back and forward.
const MOVES: [[&str; 3]; 5] = [
    ["operation", "←", "→"],
    ["violation", "Shift+V", "V"],
    ["fault", "Shift+F", "F"],
    ["election", "Shift+E", "E"],
    ["event", "Shift+C", "C"],
];

/// Joins the modules in one block. An import takes one line, and top-level names are unique.
pub fn script() -> String {
    let lines = MODULES.iter().flat_map(|it| it.lines()).filter(|it| !it.starts_with("import "));
    let lines: Vec<&str> = lines.map(|it| it.strip_prefix("export ").unwrap_or(it)).collect();
    format!("\"use strict\";{{\n{}\n}}", lines.join("\n"))
}

pub fn html(judged: &Verdict) -> Html {
    html! {
        noscript { p {
            "The explorer needs JavaScript. " code { "jepsen-tikv report --list" }
            " prints the same history."
        } }
        p id="notice" .banner role="status" {}
        div id="explorer" hidden {
            p id="linked-bug" .banner {}
            (filters(judged))
            canvas id="overview" role="img" aria-label="The whole run: faults, leaders and violations" {}
            (buttons())
            (panes())
            p.dim.keys {
                kbd { "[" } " " kbd { "]" } " follow the checker's order · "
                kbd { "W" } " the write that a read saw · "
                kbd { "K" } " only this key, or all · " kbd { "/" } " search · "
                kbd { "+" } " " kbd { "−" } " " kbd { "0" } " zoom · "
                kbd { "Shift" } " with a letter steps back, and with an arrow pans"
            }
            p id="gaps" .dim {}
        }
    }
}

fn panes() -> Html {
    html! { div id="panes" {
        div.column {
            div.lanes {
                canvas id="lanes" role="img"
                    aria-label="Clients and stores over time. The tables have the same as text." {}
                p id="hover" .dim {}
            }
            section id="log" aria-label="Log lines" {}
        }
        section id="step" tabindex="0" aria-label="This step" aria-live="polite" {}
    }
    div.tables {
        section id="operations" aria-label="Selected operations" {}
        section id="replicas" aria-label="Replicas" {}
    } }
}

fn filters(judged: &Verdict) -> Html {
    let episodes = judged.reports.interleavings.as_ref().map_or(&[][..], |it| &it.findings);
    html! { div.filters {
        @if !episodes.is_empty() {
            label { "History" select id="episode" {
                @for (number, it) in (1_usize..).zip(episodes) {
                    option value=(number) { "Episode " (it.number) ": " (it.symptom) }
                }
                option value="0" { "The run" }
            } }
        }
        @for [name, label, hint] in FIELDS {
            label class={ "by-" (name) } {
                (label)
                input type="search" id={ "by-" (name) } list={ "all-" (name) } placeholder=(hint)
                    autocomplete="off" spellcheck="false";
            }
            datalist id={ "all-" (name) } {}
        }
        button type="button" data-move="clear" { "Select all" }
    } }
}

fn buttons() -> Html {
    html! { div.moves {
        @for [name, back, forward] in MOVES {
            span.pair {
                button type="button" data-move=(name) data-by="-1" aria-label={ "Previous " (name) }
                    title={ "Previous " (name) " (" (back) ")" } { "‹" }
                span { (name) " " kbd { (forward) } }
                button type="button" data-move=(name) aria-label={ "Next " (name) }
                    title={ "Next " (name) " (" (forward) ")" } { "›" }
            }
        }
        span.pair {
            button type="button" data-move="zoom" data-by="-1" aria-label="Zoom out" { "−" }
            button.whole type="button" data-move="whole" title="Show the whole run (0)" { "whole" }
            button type="button" data-move="zoom" aria-label="Zoom in" { "+" }
        }
    } }
}
