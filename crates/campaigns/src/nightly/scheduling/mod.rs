//! Decides what a nightly run does next, and for how long.
//!
//! There are two sources of work: `agenda` lists the tests, and `triage_queue` lists the bugs that
//! need triage. *Triage* searches for a bug's reproducer (a small plan that shows it), or reruns
//! that to prove a fix.
//!
//! `night` takes work from both until the time limit, and `forecast` predicts the order of the
//! tests without running them. These modules and [`crate::agenda`] define each activity's share of
//! the time.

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
