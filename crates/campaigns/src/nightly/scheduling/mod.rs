//! Decides what a nightly run does next, and for how long.
//!
//! There are two sources of work. The `agenda` has the tests, and the `triage_queue` has the bugs.
//! `night` takes from both until the time is over, and `forecast` follows the agenda without running
//! anything. The shares of the time limit are in these files and in [`crate::agenda`].

pub mod agenda;
#[cfg(test)]
pub mod agenda_tests;
pub mod client_tests;
pub mod forecast;
pub mod known_bugs;
pub mod night;
pub mod open_bugs;
pub mod preparation;
mod repeats;
pub mod rotation;
pub mod triage_queue;
