//! The report of a run: a summary that fits a terminal, and a page.
//!
//! In: a [`judge::Verdict`], and the paths of its run's files. Out: lines for stdout (`terminal`),
//! a history as text ([`listing`]), and `report.html` ([`html`]), which is built from the parts in
//! [`pages`]. It decides nothing.

mod conclusion;
mod error;
pub mod html;
pub mod listing;
pub mod pages;
mod projection;
mod terminal;

pub use conclusion::{Output, conclude, print_summary};
pub use error::ReportError;
pub use terminal::{
    context::RunContext,
    details::verdict_lines,
    ending::{finding_lines, headline as headline_of, in_short as in_short_of, summary},
    failures::{example_lines, failure_lines},
    frame::Form,
    known::{bug_lines, command_lines},
    larger_budget::budget_flags,
    transactions::requests::request_lines,
};
