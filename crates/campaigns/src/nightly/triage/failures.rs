//! Gives a row to each failure that a triage meets on tonight's build, so that it counts like that
//! of any test. A triage repeats one failure dozens of times, so only the first of each bug gets one.

use crate::{
    CampaignError, CommandEnd,
    attempts::Attempt,
    ledger::{Found, Record, Role, RunOutcome},
    nightly::{
        records::{folders, results::Results},
        steps::{evidence::Evidence, issues::Issues, recorder},
    },
    shrink::AttemptObserver,
};
use findings::{RunVerdict, Severity};
use parking_lot::Mutex;
use plan::Plan;
use run_directory::RunDirectory;
use std::sync::Arc;

/// The failures of one bug's triage.
#[derive(Debug)]
pub struct Failures {
    results: Arc<Mutex<Results>>,
    /// What their rows have in common.
    first: Record,
    /// True once this bug has shown tonight as wrong data. A smaller plan can show that under
    /// another name, which is no reason to report another bug.
    has_wrong_data: bool,
}

impl Failures {
    /// `shown_by` is the test that has shown the bug tonight.
    pub fn new(results: Arc<Mutex<Results>>, first: Record, shown_by: Option<&Record>) -> Self {
        let has_wrong_data = shown_by.is_some_and(|row| row.findings.iter().any(is_wrong_data));
        Self { results, first, has_wrong_data }
    }

    /// Returns true if these rows lack a failure of the record.
    fn is_news(&self, record: &Record, rows: &[Record]) -> bool {
        let failed = || rows.iter().filter(|row| row.outcome == RunOutcome::Invalid);
        let is_reported = |bug: &Found| {
            self.has_wrong_data && is_wrong_data(bug)
                || failed().flat_map(|row| &row.findings).any(|other| other.is_same_bug(bug))
        };
        let mut bugs = record.findings.iter().filter(|bug| !bug.known);
        record.outcome == RunOutcome::Invalid
            && (failed().next().is_none() || bugs.any(|bug| !is_reported(bug)))
    }
}

impl AttemptObserver for Failures {
    fn observe(&mut self, plan: &Plan, attempt: &Attempt) -> Result<(), CampaignError> {
        let Ok(judged) = &attempt.judged else { return Ok(()) };
        let mut results = self.results.lock();
        let night = results.folder.clone();
        let header = &results.journal.header;
        let issues = Issues::of(&header.settings, night.parent().unwrap_or(&night));
        let findings = issues.with_bugs(&results.store.bugs).marked(&self.first.step, plan, judged);
        let record = Record::of(attempt, Some(plan), findings, &header.policy());
        let rows = results.journal.rows_so_far();
        if !self.is_news(&record, &rows) {
            return Ok(());
        }
        self.has_wrong_data |= record.findings.iter().any(is_wrong_data);

        let earlier = rows.iter().filter(|row| matches!(row.step.role, Role::Triage { .. }));
        let label = format!("{}.{}", self.first.label, earlier.count() + 1);
        let run = RunDirectory::at(night.join("runs").join(run_directory::file_name::of(&label)));
        let verdict = if record.is_stuck { RunVerdict::Stuck } else { RunVerdict::Invalid };
        let row = Record {
            label,
            outcome: RunOutcome::Invalid,
            exit_code: Some(results.codes.of(CommandEnd::Judged(verdict)).into()),
            replay_flags: Some(plan.config.named_words()),
            ..self.first.clone()
        };
        let mut row = row.of_run(plan, &run);
        row.add_verdict(record, plan);
        // It counts even if its files cannot be kept.
        recorder::found(&mut results, &row)?;
        let folder = folders::run(&night, &row.label)?;
        folders::copy_tree(attempt.run.path(), &folder)?;
        Evidence::of(&night, &results.journal).keep(&run, &mut row, |_| Ok(()))?;
        recorder::ended(&mut results, row).map(drop)
    }
}

fn is_wrong_data(bug: &Found) -> bool {
    !bug.known && bug.severity == Some(Severity::WrongData)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ExitCodes,
        ledger::StepReason,
        nightly::{
            load,
            records::{
                header::NightHeader,
                journal::NightJournal,
                summary::{Summary, tests::row},
            },
            settings::NightSettings,
            views::outputs,
        },
    };
    use findings::{Finding, Kind};
    use judge::{KeysListed, Verdict};
    use std::fs;

    /// Returns the summary and the JUnit file of a night whose tests pass, and whose triage has an
    /// attempt with each of these findings.
    fn night(settings: &str, attempts: &[Option<Kind>]) -> (Summary, String) {
        let nights = tempfile::tempdir().expect("a directory");
        let folder = nights.path().join("1");
        fs::create_dir(&folder).expect("created");
        let header = NightHeader::now(7, NightSettings::parse(settings).expect("settings"));
        let mut journal = NightJournal::create(&folder.join("j"), header).expect("begun");
        for kind in [StepReason::SelfTest, StepReason::Matrix] {
            journal.ended(row("a", kind, RunOutcome::Valid, Some(0))).expect("noted");
        }
        let stored = load::stored(nights.path()).expect("readable");
        let results = Results::new(folder.clone(), journal, stored, ExitCodes::EXAMPLE);
        let results = Arc::new(Mutex::new(results));
        let first = Record::new("triage.a".into(), Role::Triage { issue: None, key: None }.into());
        let mut failures = Failures::new(Arc::clone(&results), first, None);
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        for kind in attempts {
            let run = RunDirectory::create_apart(nights.path(), "attempt").expect("created");
            let mut judged = Verdict::of_nothing("");
            judged.findings = kind.iter().map(|it| Finding::new(*it, it.id(), "")).collect();
            judged.write(&run.verdict(), KeysListed::Remarkable).expect("written");
            fs::write(run.plan(), plan.to_json().expect("JSON")).expect("written");
            let attempt = Attempt { run, judged: Ok(judged), troubles: Vec::new() };
            failures.observe(&plan, &attempt).expect("recorded");
            attempt.discard();
        }
        let mut results = results.lock();
        results.journal.is_over().expect("noted");
        let summary = outputs::write(&results).expect("written");
        for row in summary.rows.iter().filter(|row| row.outcome == RunOutcome::Invalid) {
            assert!(folder.join(row.archive.as_ref().expect("an archive")).is_file());
            assert!(nights.path().join("failing-plans").is_dir());
        }
        (summary, fs::read_to_string(folder.join("junit.xml")).expect("JUnit"))
    }

    #[test]
    fn each_bug_that_a_triage_meets_fails_the_night_once() {
        use Kind::{Crash, NoOrder, OldValue, Vacuous};
        for (attempts, code, failed) in [
            (&[None, Some(Vacuous)][..], 0, 0),
            (&[None, Some(OldValue), Some(OldValue), Some(NoOrder)], 1, 1),
            (&[Some(Crash), Some(Crash)], 3, 1),
            (&[Some(Crash), Some(OldValue)], 1, 2),
        ] {
            let (summary, junit) = night("", attempts);
            assert_eq!((summary.exit_code, summary.bugs.len()), (code, failed), "{attempts:?}");
            assert_eq!(junit.matches("<failure").count(), failed, "{junit}");
        }
    }

    #[test]
    fn a_known_issue_does_not() {
        let issue = "[[known-issues]]\nname = 'a'\nfinding = 'old-value'";
        assert_eq!(night(issue, &[Some(Kind::OldValue)]).0.exit_code, 0);
    }
}
