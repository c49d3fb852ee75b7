//! Decides what a nightly run does next.
//!
//! There are two sources of work: `agenda` lists the tests, and `questions` lists what triage can
//! still find out. *Triage* searches for a bug's reproducer (a small plan that shows it), runs that
//! on the baseline, or reruns it to prove a fix.
//!
//! [`crate::agenda`] chooses among both by one rule. `night` follows it until the time limit, and
//! `forecast` predicts the order of the tests without running them.

pub mod agenda;
#[cfg(test)]
pub mod agenda_tests;
pub mod client_tests;
pub mod forecast;
pub mod known_bugs;
#[cfg(test)]
mod model_tests;
pub mod night;
pub mod open_bugs;
pub mod preparation;
mod questions;
pub mod rotation;
mod triggers;
