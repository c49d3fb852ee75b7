//! Numbers and times for the summary, in which no line breaks before a unit.

use super::frame::JOINT;

/// Returns a number with its noun: "1 fault", "2 faults".
pub fn counted(number: u64, thing: &str) -> String {
    joined(&text::words::counted(number, thing))
}

/// Returns a moment of a fault, in tenths of a second.
pub fn about(ns: u64) -> String {
    format!("{:.1}{JOINT}s", ns as f64 / 1e9)
}

/// Returns a length of time in words.
pub fn length(ns: u64) -> String {
    joined(&explain::words::length(ns))
}

fn joined(figure: &str) -> String {
    figure.replacen(' ', &JOINT.to_string(), 1)
}
