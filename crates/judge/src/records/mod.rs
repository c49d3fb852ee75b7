//! What a run records for the checks besides operations and faults, in the form in which it is
//! written and read. README.md specifies the events. `migrate` reads those of earlier releases.

pub mod audit;
pub mod membership;
pub(crate) mod migrate;
pub mod mvcc;
pub(crate) mod named;
pub mod observers;

use histories::{FaultEvent, What};
use serde::Serialize;

/// The pair of nemesis events that records a value under a name.
pub(crate) fn events(name: &str, value: &impl Serialize) -> [What; 2] {
    let value = serde_json::to_value(value).unwrap_or_default();
    [
        What::FaultInvoke(FaultEvent::read(name.to_owned(), serde_json::json!({}))),
        What::FaultComplete(FaultEvent::read(name.to_owned(), value)),
    ]
}

/// The number of characters quoted from the end of a text.
const QUOTED_MAX: usize = 800;

/// The end of a text as one line. Characters that a terminal obeys, or that change the reading
/// direction, are escaped.
pub(crate) fn quoted(text: &str) -> String {
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    let line = lines.join(" | ");
    let length = line.chars().count();
    let mut quoted = String::new();
    if length > QUOTED_MAX {
        quoted.push('…');
    }
    for c in line.chars().skip(length.saturating_sub(QUOTED_MAX)) {
        let turns = matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if c.is_control() || turns {
            quoted.extend(c.escape_unicode());
        } else {
            quoted.push(c);
        }
    }
    quoted
}
