//! A list of checks with their results: `doctor` checks this machine, `target-check` a target.
//!
//! In: the checks and their results. Out: a line for each check, and the failed ones.

use serde::Serialize;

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

    /// Prints the check as a line. The words stand for the results, from good to bad.
    pub fn print(&self, width: usize, [good, limits, bad]: [&str; 3]) {
        let (word, text) = match &self.result {
            CheckResult::Good(text) => (good, text),
            CheckResult::Limits(text) => (limits, text),
            CheckResult::Bad(text) => (bad, text),
        };
        let longest = good.len().max(limits.len()).max(bad.len());
        terminal::result(format_args!("{:width$}  {word:longest$}  {text}", self.what));
    }
}
