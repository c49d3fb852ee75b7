//! The stores' own logs in a counterexample's picture and below it.
//!
//! In: the part of the servers in the findings. Out: marks on the lanes of stores that became
//! leader, and a table of their lines.

use super::scale::Scale;
use judge::servers::{Elected, Servers};
use maud::{Markup, html};
use pages::parts::{self, TableColumn::Prose};

/// The maximal number of elections in a picture.
const MARKS_MAX: usize = 20;

/// Returns the elections within a picture.
pub fn elected(servers: &Servers, (from, to): (u64, u64)) -> Vec<&Elected> {
    let within = servers.elected.iter().filter(|it| (from..=to).contains(&it.at_ns));
    within.take(MARKS_MAX).collect()
}

/// Draws the flag of an election on its winner's lane, whose upper edge is `y`.
pub fn flag(scale: &Scale, y: f64, elected: &Elected) -> Markup {
    let Elected { store, region, term, at_ns, .. } = elected;
    let label = format!(
        "store-{store} became leader of region {region} in term {term} at {:.3} s, according to \
         its log",
        *at_ns as f64 / 1e9
    );
    let outline = format!("M{:.1} {:.1}v-17l9 4l-9 4", scale.x(*at_ns), y + 14.0);
    html! {
        g tabindex="0" role="img" data-bar="" aria-label=(label) {
            title { (label) }
            path d=(outline) fill="var(--ink)" stroke="var(--ink)" {}
        }
    }
}

/// Returns the lines of the stores' logs as a table, folded.
pub fn table(servers: &Servers) -> Markup {
    let lines = &servers.lines;
    let rows = html! { @for line in lines {
        @let at = format!("{:.3}", line.at_ns as f64 / 1e9);
        tr { td { (at) } td { "store-" (line.store) } td { (line.region) } td { (line.text) } }
    } };
    html! { @if !lines.is_empty() {
        details {
            summary { "Store logs for the affected regions (" (lines.len()) " lines)" }
            (parts::table("Store logs", &["s", "Store", "Region", "Line"].map(Prose), &rows))
        }
    } }
}
