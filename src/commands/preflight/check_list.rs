//! A list of checks with their results: `doctor` checks this machine, `target-check` a target.
//!
//! In: the checks and their results. Out: a line for each check, and the failed ones.

use report::Form;
use serde::Serialize;
use std::io::IsTerminal;
use text::words::wrapped;

/// In a narrower space than this, wrapping makes a text harder to read.
const ROOM_MIN: usize = 40;

/// The result of one check, with the observation.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case", tag = "health", content = "said")]
pub enum CheckResult {
    /// Nothing is wrong.
    Good(String),
    /// Some runs suffer, or are impossible.
    Limits(String),
    /// The check failed.
    Bad(String),
}

/// A check that was made.
#[derive(Debug, Serialize)]
pub struct Check {
    /// The name of the thing checked.
    pub what: String,
    /// The result.
    #[serde(flatten)]
    pub result: CheckResult,
}

impl Check {
    /// Returns the name and the reason if the check failed.
    pub fn failed(&self) -> Option<(&str, &str)> {
        let CheckResult::Bad(why) = &self.result else { return None };
        Some((&self.what, why))
    }

    /// Prints the check, wrapped beside its name. The words stand for the results, from good to bad.
    pub fn print(&self, width: usize, [good, limits, bad]: [&str; 3]) {
        let (word, text) = match &self.result {
            CheckResult::Good(text) => (good, text),
            CheckResult::Limits(text) => (limits, text),
            CheckResult::Bad(text) => (bad, text),
        };
        let longest = good.len().max(limits.len()).max(bad.len());
        let mut margin = format!("{:width$}  {word:longest$}  ", self.what);
        let indent = margin.chars().count();
        let room = Form::of_stdout().width.saturating_sub(indent).max(ROOM_MIN);
        // A script reads one line for each check.
        let room = if std::io::stdout().is_terminal() { room } else { usize::MAX };
        for line in wrapped(text, room) {
            text::result(format_args!("{margin}{line}"));
            margin = " ".repeat(indent);
        }
    }
}
