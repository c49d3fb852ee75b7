//! `nightly`: runs tests within a time limit, for CI and for machines that are idle at night.
//!
//! In: flags, `nightly.toml`, and the results of earlier nights. Out: a table, one exit code, and in
//! the night's folder `index.html`, `summary.json`, `summary.md`, `junit.xml` and an archive of every
//! run that was not valid.
//!
//! Start with `flow.rs`. Each folder imports only those below it in this list:
//!
//! | Folder | Job |
//! |---|---|
//! | `scheduling` | What runs next, and for how long |
//! | `triage` | The work on one bug: its reproducer, the baseline, the proof of its fix |
//! | `steps` | One test or self-test, from its task to its recorded row |
//! | `views` | The table, `summary.md`, JUnit, the annotations, the issues and the page |
//! | `migrate` | Folders that earlier releases have left |
//! | `records` | Journals, summaries, saved plans and the records of bugs |
//! | `settings` | What the user has asked for |

mod clean_up;
mod dry_run;
mod flow;
pub(crate) mod fuzzed;
#[cfg(test)]
mod ledger_tests;
mod load;
mod merge;
mod migrate;
pub(crate) mod records;
mod request;
mod scheduling;
#[cfg(test)]
mod sequence_tests;
mod settings;
mod start;
mod steps;
mod triage;
mod views;

pub use flow::run;
pub use merge::{Merge, MergeOptions, NightlyShards, SeedShards};
pub use migrate::{has_old_secrets, may_resume_matrix};
pub use settings::{
    ChosenSettings, GivenTarget, NightSettings, NightlyOptions, ParsedCommand, ParsedSettings,
    ParsedTarget, Span, TargetPlan,
    cells::{Combination, IssueRun, combine},
    matrix,
    targets::replay_flags,
};
pub use views::page::{is_artifact, night_at, served_page, write_page};
