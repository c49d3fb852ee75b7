//! Decides what a nightly run does next, and for how long.

pub mod agenda;
#[cfg(test)]
pub mod agenda_tests;
pub mod client_tests;
pub mod dry_run;
pub mod known_bugs;
pub mod night;
pub mod open_bugs;
pub mod repeats;
pub mod rotation;
