//! The runs that the shards of a nightly run left out, for its merge.
//!
//! In: the shards' summaries, and the matrix of the merging machine. Out: the runs that did not
//! start, and the impossible ones. Which probes are possible depends on a machine's privileges and
//! programs, so the local matrix only stands in for shards without a summary.

use super::{matrix::Matrix, outcome::NightRow, summary::Summary};
use histories::Shard;
use std::collections::BTreeSet;

/// What any shard left out. A label may repeat, and another shard may have run it.
#[derive(Debug)]
pub struct LeftOut {
    not_run: Vec<String>,
    impossible: Vec<(String, String)>,
}

impl LeftOut {
    /// Reads the summaries of finished shards. The matrix must still be in the seed's order.
    pub fn of(summaries: Vec<Summary>, matrix: &Matrix) -> Self {
        let shards: Vec<Shard> = summaries.iter().map(|it| it.shard).collect();
        let mut not_run = matrix.labels_outside(&shards);
        let mut impossible = if shards.is_empty() { matrix.impossible.clone() } else { Vec::new() };
        for summary in summaries {
            not_run.extend(summary.not_run);
            impossible.extend(summary.impossible.into_iter().map(|it| (it.label, it.reason)));
        }
        Self { not_run, impossible }
    }

    /// Replaces the matrix's impossible runs, and returns those that did not start, in its order.
    /// Each label counts once: as a row, else as not started, else as impossible.
    pub fn apply(mut self, rows: &[NightRow], matrix: &mut Matrix) -> Vec<String> {
        let mut counted: BTreeSet<String> = rows.iter().map(|row| row.label.clone()).collect();
        self.not_run.retain(|label| counted.insert(label.clone()));
        self.impossible.retain(|(label, _)| counted.insert(label.clone()));
        matrix.impossible = self.impossible;
        let place = |label: &String| matrix.cells.iter().position(|cell| cell.label == *label);
        self.not_run.sort_by_cached_key(place);
        self.not_run
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::{
        matrix::Cell,
        outcome::{RunOutcome, StepReason},
        summary::{
            Impossible,
            tests::{row, summary},
        },
    };
    use plan::{Plan, config::Config};

    /// A sweep of the probes a to f, on a machine that can run some of them.
    fn sweep(possible: &str) -> Matrix {
        let plan = Plan::draw(Config::default()).expect("a plan");
        let cell = |label: char| Cell {
            label: label.to_string(),
            arguments: Vec::new(),
            seed: 1,
            plan: plan.clone(),
            time_ms: 1,
            place: Vec::new(),
        };
        let probes = ('a'..='f').map(|it| possible.contains(it).then(|| cell(it)));
        let impossible = ('a'..='f').filter(|it| !possible.contains(*it));
        Matrix::of_probes(probes, impossible.map(|it| (it.to_string(), String::new())).collect())
    }

    /// The summary of a shard that ran nothing.
    fn shard(name: &str, possible: &str) -> Summary {
        let (mut night, mut matrix) = (summary(Vec::new()), sweep(possible));
        night.shard = name.parse().expect("a shard");
        matrix.keep(night.shard);
        night.not_run = matrix.cells.into_iter().map(|cell| cell.label).collect();
        let impossible = matrix.impossible.into_iter();
        night.impossible = impossible.map(|(label, reason)| Impossible { label, reason }).collect();
        night
    }

    /// Returns the labels that did not start, and the impossible ones.
    fn merged(shards: Vec<Summary>, rows: &[NightRow], possible: &str) -> [String; 2] {
        let mut matrix = sweep(possible);
        let mut not_run = LeftOut::of(shards, &matrix).apply(rows, &mut matrix);
        not_run.sort();
        [not_run.concat(), matrix.impossible.into_iter().map(|(label, _)| label).collect()]
    }

    #[test]
    fn the_counts_do_not_depend_on_the_merging_machine() {
        for possible in ["abcdef", "adef", "a"] {
            let shards = vec![shard("1/2", "adef"), shard("2/2", "adef")];
            assert_eq!(merged(shards, &[], possible), ["adef", "bc"], "{possible}");
        }
    }

    #[test]
    fn unequal_machines_neither_repeat_nor_lose_a_probe() {
        let (one, two) = (shard("1/2", "abcdef"), shard("2/2", "bcdef"));
        assert_eq!([one.not_run.concat(), two.not_run.concat()], ["ace", "bdf"]);
        assert_eq!(merged(vec![one, two], &[], "abcdef"), ["abcdef", ""]);
    }

    #[test]
    fn the_local_matrix_stands_in_for_a_shard_without_a_summary() {
        let rows = [row("b", StepReason::Matrix, RunOutcome::Valid, Some(0))];
        assert_eq!(merged(vec![shard("1/2", "abef")], &rows, "abcdef"), ["adef", "c"]);
        assert_eq!(merged(Vec::new(), &rows, "abcde"), ["acde", "f"]);
    }
}
