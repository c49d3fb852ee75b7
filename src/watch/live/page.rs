//! The live page. In: a title, and PD's address. Out: HTML with empty places that `live.js` fills.

use maud::html;
use report::pages::{
    Page,
    parts::{
        self,
        TableColumn::{self, Numbers, Prose},
    },
};

const STORES: &[TableColumn<'_>] = &[
    Prose("Store"),
    Prose("Process"),
    Prose("PD state"),
    Numbers("Leaders"),
    Numbers("Regions"),
    Prose("Address"),
    Prose("Status port"),
    Numbers("PID"),
];
const REGIONS: &[TableColumn<'_>] = &[
    Numbers("Region"),
    Prose("Leader"),
    Numbers("Keys (approx.)"),
    Prose("Key range (end exclusive)"),
    Prose("Replicas"),
];
const OPERATIONS: &[TableColumn<'_>] = &[
    Prose("Operation"),
    Numbers("Ops/s"),
    Numbers("Mean ms"),
    Numbers("Median ms"),
    Numbers("p99 ms"),
    Numbers("Failed or unknown/s"),
];

/// Returns the page's whole HTML.
pub fn html(title: &str, pd: &str) -> String {
    let table = |id: &str, class: Option<&str>, columns| {
        html! { table class=[class] { thead { tr { (parts::heads(columns)) } } tbody id=(id) {} } }
    };
    let body = html! {
        a.skip href="#stores" { "Skip to the stores" }
        main {
            header.bar {
                div {
                    h1 { (title) }
                    div.dim {
                        "PD " code { (pd) } " · " span id="pd" {} " · " span id="regions" {} " · "
                        span id="link" { "connecting" }
                    }
                }
                div {
                    button type="button" id="pause" aria-pressed="false" { "Pause charts" } " "
                    button type="button" id="theme" { "Dark" }
                }
            }
            section.verdict.running id="end" aria-label="Verdict" hidden { strong {} " " span {} p {} }
            p.banner id="banner" role="status" {}
            p id="progress" aria-live="polite" {}
            h2 data-ended="Stores, as last seen" { "Stores" }
            (parts::scrolling("Stores", &table("stores", Some("names-first"), STORES)))
            h2 data-ended="Regions, as last seen" { "Regions" }
            (parts::scrolling("Regions", &table("ranges", Some("names-last"), REGIONS)))
            p.dim id="more-regions" {}
            h2 { "Over time" }
            (parts::cursor(""))
            div id="panels" {}
            p.dim {
                "Drag over the panels to zoom, double-click to reset. Shaded: a fault was active, "
                "or a store's process was paused or gone; the Faults panel names them. Store "
                "latencies come from the stores' own histograms, so they exclude the time "
                "that requests waited for a paused store."
            }
            h2 data-ended="Operations, last second of the run" { "Operations, last second" }
            (parts::scrolling("Operations", &table("operations", None, OPERATIONS)))
            h2 { "Recent events" }
            ul.events id="events" tabindex="0" aria-label="Recent events" {}
        }
    };
    Page { title, body: &body, draws: true, script: include_str!("live.js"), data: None }.html()
}
