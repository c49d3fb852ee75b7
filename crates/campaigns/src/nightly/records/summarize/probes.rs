//! Finds out which probes a build has had. Pure.
//!
//! A *probe* is a short test of one mechanism. A build *has had* one if a run of it came to a verdict
//! on exactly these servers and server settings, tonight or in a recent nightly run. A *row* is the
//! stored result of a run.

use crate::{
    ledger::{Build, Program, Record, Role, Skipped, Step},
    nightly::records::{
        failing_plans::FailingPlan, nights::past::PastNight, results::Results,
        summary::probes::ProbeCoverage,
    },
};
use std::collections::{BTreeMap, BTreeSet};

/// The parts of a build on which the result of a probe depends.
#[derive(Debug, Default)]
pub struct ProbedBuild {
    /// The identity of each program, and of the server settings.
    programs: BTreeSet<(Program, String)>,
    /// Those of the programs behind wrapper scripts, which are known only once they have run.
    wrapped: BTreeSet<String>,
    defects: String,
}

impl ProbedBuild {
    /// Without TiKV, the tester and the defects of its embedded cluster are the build.
    pub fn of<'a>(builds: impl IntoIterator<Item = &'a Build>, defects: &str) -> Self {
        let mut own = Self { defects: defects.into(), ..Self::default() };
        for build in builds {
            match build.program {
                Program::Client | Program::Libraries => {}
                Program::Wrapped => _ = own.wrapped.insert(build.identity()),
                program => _ = own.programs.insert((program, build.identity())),
            }
        }
        if own.programs.iter().any(|(program, _)| *program == Program::Tikv) {
            own.programs.retain(|(program, _)| *program != Program::Tester);
        }
        own
    }

    /// Returns the labels of the probes that it has had in these rows of a target.
    pub fn probes_had<'a>(
        &self,
        target: &str,
        rows: impl Iterator<Item = &'a Record>,
    ) -> BTreeSet<String> {
        let is_decided_probe = |row: &&Record| {
            row.step.target == target && name_of(&row.step).is_some() && row.outcome.is_verdict()
        };
        let own = rows.filter(is_decided_probe).filter(|row| self.has_run(row));
        own.map(|row| row.label.clone()).collect()
    }

    /// A row without recorded builds may have had any.
    fn has_run(&self, row: &Record) -> bool {
        let theirs = Self::of(&row.builds, &row.defects);
        let is_same = theirs.programs == self.programs && theirs.defects == self.defects;
        is_same && !theirs.programs.is_empty() && theirs.wrapped.is_subset(&self.wrapped)
    }
}

pub fn earlier_rows(past: &[PastNight]) -> impl Iterator<Item = &Record> {
    past.iter().flat_map(|night| &night.rows)
}

/// Returns the coverage of each target that has probes. A shard knows only its own part of them, so
/// it leaves that to the merge.
pub(super) fn coverage(results: &Results, skipped: &[Skipped]) -> Vec<ProbeCoverage> {
    let Results { journal, matrix, past, .. } = results;
    if !journal.header.shard.is_whole() {
        return Vec::new();
    }
    // The label and the name of each probe, by target. The machine of a merge may know fewer.
    let mut probes = BTreeMap::<String, BTreeMap<String, String>>::new();
    let planned = matrix.cells.iter().map(|cell| (&cell.label, matrix.step_of(&cell.label)));
    let ran = journal.rows.iter().map(|row| (&row.label, row.step.clone()));
    let left_out = skipped.iter().map(|step| (&step.label, step.step.clone()));
    for (label, step) in planned.chain(ran).chain(left_out) {
        if let Some(name) = name_of(&step) {
            probes.entry(step.target.clone()).or_default().insert(label.clone(), name.into());
        }
    }
    let is_impossible =
        |label: &str| skipped.iter().any(|step| step.label == label && step.reason.is_impossible());
    let of_target = |(target, names): (String, BTreeMap<String, String>)| {
        let rows = earlier_rows(past).chain(&journal.rows);
        let had = tonights_build(&journal.rows, &target).probes_had(&target, rows);
        let mut coverage = ProbeCoverage { target, ..ProbeCoverage::default() };
        for (label, name) in names {
            if had.contains(&label) {
                coverage.had.insert(name);
            } else if is_impossible(&label) {
                coverage.impossible.insert(name);
            } else {
                coverage.lacks.insert(name);
            }
        }
        coverage
    };
    probes.into_iter().map(of_target).collect()
}

/// If the build changed during the night, the result matches no row.
fn tonights_build(rows: &[Record], target: &str) -> ProbedBuild {
    let is_own = |row: &&Record| {
        row.step.target == target && row.step.is_new_test() && !FailingPlan::is_label(&row.label)
    };
    let own = || rows.iter().filter(is_own);
    let defects = own().map(|row| &*row.defects).next().unwrap_or_default();
    ProbedBuild::of(own().flat_map(|row| &row.builds), defects)
}

/// Returns the name of a probe of the sweep. The plan of a fixed bug has the same role.
fn name_of(step: &Step) -> Option<&str> {
    match &step.role {
        Role::Probe { name } if !FailingPlan::is_label(name) => Some(name),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{RunOutcome, Skip, builds::tests::tikv},
        nightly::records::summary::{probes::joined, tests::results_of},
    };

    fn probe(name: &str, outcome: RunOutcome, builds: &[Build]) -> Record {
        let step = Step::new(Role::Probe { name: name.into() }, "binaries");
        Record { outcome, builds: builds.into(), ..Record::new(format!("{name}.binaries"), step) }
    }

    /// Tonight, `a` passes on these builds, `b` does not fit, and `c` is impossible.
    fn covered(earlier: Record, tonight: &[Build]) -> ProbeCoverage {
        let (_folder, mut results) = results_of(vec![probe("a", RunOutcome::Valid, tonight)]);
        results.past = vec![PastNight { rows: vec![earlier], ..PastNight::default() }];
        let reasons = [("b", Skip::NoTime), ("c", Skip::Impossible(String::new()))];
        let skipped = reasons.map(|(name, reason)| {
            let Record { label, step, .. } = probe(name, RunOutcome::Unknown, &[]);
            Skipped { label, step, reason }
        });
        coverage(&results, &skipped).remove(0)
    }

    #[test]
    fn only_a_verdict_on_exactly_this_build_counts() {
        use RunOutcome::{Crash, Invalid, Unknown, Valid};
        let part = |program, hash| Build { program, ..tikv("binaries", hash) };
        let build = |server, wrapped, settings, tester| {
            use Program::{Settings, Tester, Tikv, Wrapped};
            let parts =
                [(Tikv, server), (Wrapped, wrapped), (Settings, settings), (Tester, tester)];
            parts.map(|(program, hash)| part(program, hash)).to_vec()
        };
        let tonight = build("1", "1", "1", "1");
        for (outcome, earlier, had) in [
            (Valid, tonight.clone(), "a, b"),
            (Invalid, build("1", "1", "1", "2"), "a, b"),
            (Unknown, tonight.clone(), "a"),
            (Crash, tonight.clone(), "a"),
            (Valid, build("2", "1", "1", "1"), "a"),
            (Valid, build("1", "2", "1", "1"), "a"),
            (Valid, build("1", "1", "2", "1"), "a"),
            (Valid, Vec::new(), "a"),
        ] {
            let coverage = covered(probe("b", outcome, &earlier), &tonight);
            assert_eq!(joined(&coverage.had), had, "{outcome} {earlier:?}");
        }
    }

    #[test]
    fn the_sentence_says_when_a_build_has_had_all() {
        let build = [tikv("binaries", "1")];
        let counts = |earlier| covered(probe(earlier, RunOutcome::Valid, &build), &build).counts();
        assert_eq!(counts("a"), "has had 1 of 2 probes that can run here; 1 more cannot");
        assert_eq!(counts("b"), "has had all 2 probes that can run here; 1 more cannot");
    }
}
