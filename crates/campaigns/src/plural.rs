//! Numbers with their nouns, for messages. Knows only regular plurals.

use std::fmt::Display;

/// Returns a number with its noun: "1 run", "2 runs".
pub fn counted(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}
