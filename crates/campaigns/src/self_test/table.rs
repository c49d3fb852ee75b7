//! The self-test's table: each task with its plan, its outcome and the evidence.
//!
//! In: a row for each defect and each plan of the correct cluster. Out: lines on stdout, and
//! `self-test/results.json`, a list of [`TaskRow`]s for programs. Decides nothing.

use super::{TaskOutcome, trials::TrialPlan};
use crate::CampaignError;
use run_directory::{
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use text::words::counted;

/// The longest sentence; a longer one is cut here, and whole in the run's verdict.json.
const SAYS_MAX: usize = 160;

/// One task and its result.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TaskRow {
    /// The name of the defect, or of the correct cluster.
    what: String,
    /// The flags of the plan.
    flags: String,
    /// The seed of the last try; earlier tries have the numbers before it.
    seed: u64,
    /// The number of tries.
    pub tries: u64,
    seconds: f64,
    /// The outcome.
    pub outcome: TaskOutcome,
    /// The sentence that shows it.
    pub says: String,
}

impl TaskRow {
    /// The row of a task that was not tried yet.
    pub fn new(what: &str, plan: TrialPlan, seed: u64) -> Self {
        let (tries, seconds, outcome, says) = (0, 0.0, TaskOutcome::Failed, String::new());
        Self {
            what: what.to_owned(),
            flags: plan.flags.to_owned(),
            seed,
            tries,
            seconds,
            outcome,
            says,
        }
    }

    /// Records one more try, which ended at `elapsed` after the beginning of the first one.
    pub(super) fn count_try(&mut self, seed: u64, elapsed: Duration) {
        self.tries += 1;
        self.seed = seed;
        self.seconds = elapsed.as_secs_f64();
    }

    /// Returns the line that is printed while other tasks still run.
    pub fn in_short(&self) -> String {
        let (what, outcome) = (&self.what, self.outcome.name());
        format!(
            "{what}: {outcome} after {:.0} s ({})",
            self.seconds,
            counted(self.tries, "attempt")
        )
    }

    fn cells(&self) -> [String; 5] {
        [
            self.what.clone(),
            self.outcome.name().to_owned(),
            format!("{:.0}", self.seconds),
            self.tries.to_string(),
            self.seed.to_string(),
        ]
    }
}

impl TaskOutcome {
    /// Returns the word for this outcome.
    pub fn name(self) -> &'static str {
        match self {
            Self::Caught => "caught",
            Self::Acquitted => "valid",
            Self::Failed => "FAILED TO RUN",
            Self::Undecided => "UNDECIDED",
            Self::WrongEvidence => "WRONG EVIDENCE",
            Self::Escaped => "ESCAPED",
            Self::Accused => "ACCUSED",
        }
    }
}

fn file(runs_dir: &Path) -> PathBuf {
    runs_dir.join("self-test").join("results.json")
}

/// Removes the rows of an earlier self-test, which would stand for this one if it is interrupted.
pub fn remove(runs_dir: &Path) {
    let _ = std::fs::remove_file(file(runs_dir));
}

/// Writes the rows for programs.
pub fn write(rows: &[TaskRow], runs_dir: &Path) -> Result<(), CampaignError> {
    Ok(write_whole(&file(runs_dir), &serde_json::to_vec_pretty(rows)?)?)
}

/// Returns the rows of the self-test in a runs directory; none if it did not end.
pub fn results(runs_dir: &Path) -> Vec<TaskRow> {
    plain_file::json(&file(runs_dir), SMALL_BYTES_MAX).unwrap_or_default()
}

/// Prints the rows, and one sentence about all of them.
pub fn print(rows: &[TaskRow]) {
    for line in lines(rows) {
        text::result(line);
    }
}

fn lines(rows: &[TaskRow]) -> Vec<String> {
    let head = ["defect", "verdict", "seconds", "tries", "seed"].map(str::to_owned);
    let cells: Vec<[String; 5]> =
        std::iter::once(head).chain(rows.iter().map(TaskRow::cells)).collect();
    let width = |column: usize| cells.iter().map(|row| row[column].chars().count()).max();
    let widths: Vec<usize> = (0..5).map(|column| width(column).unwrap_or_default()).collect();
    let line = |row: &[String; 5]| {
        let padded = row.iter().zip(&widths).map(|(cell, &width)| format!("{cell:width$}"));
        padded.collect::<Vec<_>>().join("  ")
    };
    let mut lines = vec![format!("{}  plan", line(&cells[0]))];
    for (row, cells) in rows.iter().zip(&cells[1..]) {
        lines.push(format!("{}  {}", line(cells), row.flags));
        if !row.says.is_empty() {
            lines.push(format!("    {}", cut(&row.says)));
        }
    }
    lines.push(sum(rows));
    lines
}

fn cut(says: &str) -> String {
    if says.chars().count() <= SAYS_MAX {
        return says.to_owned();
    }
    let kept: String = says.chars().take(SAYS_MAX).collect();
    format!("{kept}…")
}

fn sum(rows: &[TaskRow]) -> String {
    let count = |outcome| rows.iter().filter(|row| row.outcome == outcome).count();
    let said = TaskOutcome::ALL.into_iter().filter(|outcome| count(*outcome) > 0);
    let parts: Vec<String> =
        said.map(|outcome| format!("{} {}", count(outcome), outcome.name())).collect();
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::self_test::trials;
    use cluster_settings::defects::Defect;

    #[test]
    fn a_row_has_what_was_tried_and_what_shows_it() {
        let plan = trials::of(Defect::CasRace).plan;
        let mut row = TaskRow::new("cas-race", plan, 7);
        row.outcome = TaskOutcome::Escaped;
        row.says = "x".repeat(SAYS_MAX + 1);
        let said = lines(&[row]);
        assert!(
            said[1].starts_with("cas-race  ESCAPED  0        0      7     --workload register")
        );
        assert!(said[2].ends_with("x…") && said[3] == "1 ESCAPED", "{said:?}");
    }
}
