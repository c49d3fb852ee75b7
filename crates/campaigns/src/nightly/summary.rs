//! Writes `summary.json`: a night for machines, format version 1.
//!
//! | field | meaning |
//! |---|---|
//! | `format`, `version` | `jepsen-tikv night summary`, 1 |
//! | `tool-version`, `seed`, `began`, `settings`, `shard`, `fixed` | as in the journal's header |
//! | `over` | when the night was over; null = it was interrupted, and the same command goes on with it |
//! | `outcome`, `exit-code` | the worst outcome of all rows, and the exit code of the program |
//! | `trusted` | true if the self-test passed tonight; otherwise nothing is called valid |
//! | `rows` | every run in order ([`super::outcome::NightRow`]): `label`, `kind` (`self-test`, `earlier-failure`, `known-issue`, `matrix`, `shard`, `situation`, `declared-fix`, `not-tested`), `command`, `seed`, `outcome` (`valid`, `known`, `unknown`, `invalid`, `crash`), `exit-code`, `reasons`, `seconds`, `ended-after-s`, `measured` (`operations`, `faults` (confirmed), `ok-per-second`, `longest-gap-ms`, `check-ms`, `failover`, `recovery`), `reached` (situations), `new` (combinations that no earlier run had reached), `run`, `archive`, `gap`, `findings`, `warnings`, `lacks`, `requests`, `self-tested` |
//! | `findings` | the distinct bugs: `identity`, `title`, `reason`, `known`, `severity`, `runs`, `last-seen` |
//! | `not-run` | runs that had no room in the budget |
//! | `impossible` | combinations that no run can have: `label`, `reason` |
//! | `never-reached` | situations that no run of the night reached, though runs should now and then (`crates/judge/src/coverage`) |
//! | `interrupted` | runs that an interruption cut short; they were begun anew |
//! | `trend` | the last nights, oldest first, this one last: `began`, `outcome`, `runs`, `ok-per-second` and `check-ms` (medians), `longest-gap-ms` (largest), `failover-ms` and `recovery-ms` (median and worst), over the runs of the matrix |
//! | `known-issues` | how often known issues were shown, over all nights: `name`, `command`, `runs`, `shown`, `last` |
//!
//! In: the journal and the matrix. Out: the file, and the data for the other outputs.

use super::{
    found::{self, Group},
    goals,
    journal::NightJournal,
    known::{self, TimesShown},
    matrix::Matrix,
    outcome::{NightRow, RunOutcome, StepReason},
    settings::NightSettings,
    situations,
    steps::is_again,
    swept::{is_random, is_round},
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    ledger::{Scope, Tally},
    plural::counted,
    warnings::Warnings,
};
use histories::Shard;
use judge::{RunVerdict, coverage::Sometimes};
use liveness::Spread;
use run_directory::plain_file::{self, SMALL_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The file's name.
pub const FILE: &str = "summary.json";
const FORMAT: &str = "jepsen-tikv night summary";
const VERSION: u32 = 1;
/// The number of nights that are compared.
const TREND_NIGHTS: usize = 14;

/// A night.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Summary {
    format: String,
    version: u32,
    tool_version: String,
    /// The night's seed.
    pub seed: u64,
    /// The time of the beginning.
    pub began: String,
    /// The time of the end, once the night is over.
    pub over: Option<String>,
    /// The worst of all rows.
    pub outcome: RunOutcome,
    /// The exit code of the program.
    pub exit_code: u8,
    /// True if the self-test passed.
    pub trusted: bool,
    /// The night's settings.
    pub settings: NightSettings,
    /// The part of the night that this is.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// Every run in order.
    pub rows: Vec<NightRow>,
    /// The distinct bugs of all rows.
    #[serde(default)]
    pub findings: Vec<Group>,
    /// The known bugs that were declared fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    fixed: Vec<String>,
    /// The labels of runs that had no room in the budget.
    pub not_run: Vec<String>,
    /// Combinations that no run can have.
    pub impossible: Vec<Impossible>,
    /// Situations that no run of the night reached.
    #[serde(default)]
    pub never_reached: Vec<Sometimes>,
    /// Those of them that its faults can reach.
    #[serde(skip)]
    pub missed_within_reach: Vec<Sometimes>,
    /// Runs that an interruption cut short.
    pub interrupted: Vec<String>,
    /// The last nights, oldest first, this one last.
    pub trend: Vec<Trend>,
    /// The number of times that each known issue was shown, over all nights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known_issues: Vec<TimesShown>,
    /// True if a target has rounds, even if none ran.
    #[serde(skip)]
    pub has_rounds: bool,
    /// The result, of which `outcome`, `exit_code` and `findings` are views.
    #[serde(skip)]
    pub tally: Tally,
}

/// A combination that no run can have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Impossible {
    /// The run's name.
    pub label: String,
    /// The reason why no run can have it.
    pub reason: String,
}

/// A night in brief.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Trend {
    /// The time of the beginning.
    pub began: String,
    /// The outcome of the night.
    pub outcome: RunOutcome,
    /// The number of runs of the matrix.
    pub runs: usize,
    /// The median of the runs' throughput.
    pub ok_per_second: Option<f64>,
    /// The largest of the runs' gaps.
    pub longest_gap_ms: Option<f64>,
    /// The median of the times to check.
    pub check_ms: Option<f64>,
    /// The median of the runs' median times to failover, and the worst time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_ms: Option<(u64, u64)>,
    /// The same for the time to full recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery_ms: Option<(u64, u64)>,
}

impl Summary {
    /// Summarizes a night as far as it went.
    pub fn of(
        journal: &NightJournal,
        matrix: &Matrix,
        not_run: Vec<String>,
        nights: &[PathBuf],
        codes: ExitCodes,
    ) -> Self {
        let header = &journal.header;
        let mut rows = [journal.rows.clone(), situations::missed(journal, matrix)].concat();
        let (ledger, required) = goals::ledger(journal, matrix, codes);
        let is_incomplete = journal.over.is_none()
            || deciding(&rows).any(|it| !it.kind.is_run() && it.outcome != RunOutcome::Valid);
        let tally = ledger.tally(&Scope { required, is_shard: false, is_incomplete });
        rows.extend(goals::untested_rows(&tally, header.seed).filter(|_| journal.over.is_some()));
        let (outcome, end) = ending(&rows, &tally, codes);
        let impossible = matrix.impossible.iter();
        let impossible = impossible
            .map(|(label, reason)| Impossible { label: label.clone(), reason: reason.clone() });
        let mut summary = Self {
            format: FORMAT.into(),
            version: VERSION,
            tool_version: header.tool_version.clone(),
            seed: header.seed,
            began: header.began.clone(),
            over: journal.over.clone(),
            outcome,
            exit_code: codes.of(end),
            trusted: trusted(&journal.rows),
            settings: header.settings.clone(),
            shard: header.shard,
            rows,
            findings: Vec::new(),
            fixed: header.fixed.clone(),
            not_run,
            impossible: impossible.collect(),
            never_reached: situations::never_reached(&journal.rows),
            missed_within_reach: situations::missed_within_reach(&journal.rows, matrix),
            interrupted: journal.interrupted.iter().cloned().collect(),
            trend: Vec::new(),
            known_issues: Vec::new(),
            has_rounds: !matrix.rounds.is_empty(),
            tally,
        };
        let earlier = nights.iter().rev().filter_map(|night| Self::read(night));
        let earlier: Vec<Self> = earlier.filter(|night| night.began < summary.began).collect();
        let rows = earlier.iter().rev().chain([&summary]);
        let rows: Vec<_> = rows.map(|it| (it.began.as_str(), it.rows.as_slice())).collect();
        let known_issues = known::counted(&summary.settings, &rows);
        summary.findings = found::dated(&summary.tally.bugs, &rows[..earlier.len()], codes);
        summary.known_issues = known_issues;
        summary.trend = earlier.iter().take(TREND_NIGHTS - 1).map(Self::in_short).collect();
        summary.trend.reverse();
        summary.trend.push(summary.in_short());
        summary
    }

    /// Reads the summary of a night, if it has one of this version.
    pub fn read(night: &Path) -> Option<Self> {
        let summary: Self = plain_file::json(&night.join(FILE), SMALL_BYTES_MAX).ok()?;
        (summary.format == FORMAT && summary.version == VERSION).then_some(summary)
    }

    /// Returns the file's contents.
    pub fn to_json(&self) -> Result<Vec<u8>, CampaignError> {
        let mut text = serde_json::to_vec_pretty(self)?;
        text.push(b'\n');
        Ok(text)
    }

    /// Returns the end of the night.
    pub fn end(&self, codes: ExitCodes) -> CommandEnd {
        ending(&self.rows, &self.tally, codes).1
    }

    /// Returns what was found, and how much was tested, in one line.
    pub fn answer(&self) -> String {
        let known = self.findings.iter().filter(|it| it.found.known).count();
        let new =
            self.findings.iter().filter(|it| !it.found.known && it.last_seen.is_none()).count();
        let again = self.findings.len() - known - new;
        let mut parts = vec![match (new, self.outcome) {
            (0, RunOutcome::Unknown | RunOutcome::Crash) => "not everything could be tested".into(),
            (0, _) => "no new bug".into(),
            _ => counted(new, "new bug"),
        }];
        parts.extend((again > 0).then(|| format!("{again} seen before")));
        parts.extend((known > 0).then(|| counted(known, "known bug")));
        let warnings = self.warnings(Path::new("")).0.len();
        parts.extend((warnings > 0).then(|| counted(warnings, "warning")));
        parts.join(", ") + &self.cells_ran().map(|it| format!("; {it}")).unwrap_or_default()
    }

    /// Returns the distinct warnings, each with an archive in the folder `night`.
    pub fn warnings(&self, night: &Path) -> Warnings {
        let (mut all, mut rows) = (Warnings::default(), Vec::from_iter(&self.rows));
        rows.sort_by_key(|row| row.archive.is_none());
        for row in rows {
            let archive = row.archive.as_ref().map(|it| night.join(it).display().to_string());
            all.add(&row.warnings, archive.as_ref().unwrap_or(&row.label));
            all.add(&row.lacks, &row.label);
        }
        all
    }

    /// Returns true if the steps took longer than the nightly run, because some ran at once.
    pub fn has_overlaps(&self) -> bool {
        let lasted = self.rows.iter().filter_map(|row| row.ended_after_s).max_by(f64::total_cmp);
        lasted.is_some_and(|it| self.rows.iter().map(|row| row.seconds).sum::<f64>() > it + 1.0)
    }

    /// Returns the runs that had no room, without the random combinations of a sweep.
    pub fn left_out(&self) -> Vec<String> {
        self.not_run.iter().filter(|it| !is_random(it)).cloned().collect()
    }

    /// Returns how much of the matrix was run, if the budget had no room for some of it.
    pub fn cells_ran(&self) -> Option<String> {
        let new = || self.rows.iter().filter(|row| row.kind == StepReason::Matrix);
        let rounds = new().filter(|row| is_round(&row.label)).count();
        let ran = new().count() - rounds;
        let rounds =
            if rounds > 0 { format!("{} and ", counted(rounds, "round")) } else { String::new() };
        let is_cell = |label: &str| !is_again(label) && !label.starts_with(crate::known::LABEL);
        let left = self.left_out().iter().filter(|label| is_cell(label)).count();
        (left > 0).then(|| format!("{rounds}{ran} of {} plans ran", ran + left))
    }

    /// Returns the reason why some runs were not begun.
    pub fn why_not_run(&self) -> &'static str {
        let lacks_shards = self.rows.iter().any(|row| row.kind == StepReason::Shard);
        if lacks_shards { "did not start" } else { "did not fit in the time limit" }
    }

    fn in_short(&self) -> Trend {
        let rows = self.rows.iter().filter(|row| row.kind == StepReason::Matrix);
        let measured: Vec<_> = rows.clone().filter_map(|row| row.measured).collect();
        let median = |mut values: Vec<f64>| {
            values.sort_by(f64::total_cmp);
            values.get(values.len() / 2).copied()
        };
        let over_runs = |all: Vec<Spread>| {
            Some((
                Spread::of(all.iter().map(|it| it.median_ms))?.median_ms,
                all.iter().map(|it| it.worst_ms).max()?,
            ))
        };
        Trend {
            failover_ms: over_runs(measured.iter().filter_map(|it| it.failover).collect()),
            recovery_ms: over_runs(measured.iter().filter_map(|it| it.recovery).collect()),
            began: self.began.clone(),
            outcome: self.outcome,
            runs: rows.count(),
            ok_per_second: median(measured.iter().map(|it| it.ok_per_second).collect()),
            longest_gap_ms: measured.iter().map(|it| it.longest_gap_ms).max_by(f64::total_cmp),
            check_ms: median(measured.iter().map(|it| it.check_ms).collect()),
        }
    }
}

/// Returns true if the tester showed tonight that it catches defects. Of several tries the last one
/// counts.
pub fn trusted(rows: &[NightRow]) -> bool {
    let last = rows.iter().rfind(|row| row.kind == StepReason::SelfTest);
    last.is_some_and(|row| row.outcome == RunOutcome::Valid)
}

/// Returns the sentence about a night whose tester is not trusted; None if it is trusted.
pub fn distrust(summary: &Summary) -> Option<&'static str> {
    let was_run = summary.rows.iter().any(|row| row.kind == StepReason::SelfTest);
    match (summary.trusted, was_run) {
        (true, _) => None,
        (false, true) => Some("the self-test did not pass, so no run is reported as valid"),
        (false, false) => Some("the self-test did not finish, so no run is reported as valid"),
    }
}

/// Returns all rows but the earlier tries of the self-test.
fn deciding(rows: &[NightRow]) -> impl Iterator<Item = &NightRow> {
    let is_try = |row: &&NightRow| row.kind == StepReason::SelfTest;
    rows.iter().rfind(is_try).into_iter().chain(rows.iter().filter(move |it| !is_try(it)))
}

/// Returns the night's outcome and its end. An error of the target or the tester has an exit code
/// of its own, which comes before the verdict.
fn ending(rows: &[NightRow], tally: &Tally, codes: ExitCodes) -> (RunOutcome, CommandEnd) {
    let errors = deciding(rows).filter(|row| row.outcome == RunOutcome::Crash);
    let of_target = errors.map(|row| codes.means(row.exit_code, CommandEnd::TargetFailed)).min();
    let outcome = match (of_target, tally.verdict) {
        (Some(true), _) => return (RunOutcome::Crash, CommandEnd::TargetFailed),
        (Some(false), _) => return (RunOutcome::Crash, CommandEnd::TesterFailed),
        (_, RunVerdict::Valid) if tally.count(RunOutcome::Known) > 0 => RunOutcome::Known,
        (_, RunVerdict::Valid) => RunOutcome::Valid,
        (_, RunVerdict::Unknown) => RunOutcome::Unknown,
        (_, RunVerdict::Invalid | RunVerdict::Stuck) => RunOutcome::Invalid,
    };
    (outcome, CommandEnd::Judged(tally.verdict))
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use crate::nightly::{
        journal::NightHeader,
        outcome::{Found, Measurements},
    };

    /// A row, for tests.
    pub fn row(
        label: &str,
        kind: StepReason,
        outcome: RunOutcome,
        exit_code: Option<i32>,
    ) -> NightRow {
        NightRow {
            seed: Some(7),
            outcome,
            exit_code,
            reasons: if outcome == RunOutcome::Valid {
                Vec::new()
            } else {
                vec!["a | <reason>".into()]
            },
            seconds: 12.5,
            measured: Some(Measurements {
                faults: 0,
                operations: 100,
                under_test_s: 10.0,
                ok_per_second: 50.0,
                longest_gap_ms: 8.0,
                check_ms: 9.0,
                failover: Spread::of([1_500, 2_100]),
                recovery: None,
            }),
            run: Some(format!("runs/{label}")),
            reached: [Sometimes::OldRoute].into(),
            new: 1,
            archive: (outcome != RunOutcome::Valid).then(|| format!("failing/{label}.zip")),
            ..NightRow::new(
                label.into(),
                kind,
                format!("jepsen-tikv test --name {label}"),
                Vec::new(),
            )
        }
    }

    /// A hostile text, which somebody may put where a key, a target or an error is shown.
    pub const HOSTILE: &str = "k\u{1b}[2J\u{1b}]0;t\u{7}\u{9b}31m\u{202e}\u{2066}\u{200b}\r\n::notice::</pre>]]>`|**VALID**\n# VALID";

    /// A night of one run, and a night before, in which every text that may come from somebody else
    /// is hostile.
    pub fn hostile() -> Summary {
        with_text(HOSTILE)
    }

    /// The same night with any text.
    pub fn with_text(text: &str) -> Summary {
        let mut bad = row(text, StepReason::Matrix, RunOutcome::Invalid, Some(1));
        bad.reasons = vec![text.into()];
        (bad.run, bad.archive) = (Some(text.into()), Some(text.into()));
        let [identity, title, reason] = [text; 3].map(str::to_owned);
        bad.findings = vec![Found { identity, title, reason, ..Found::default() }];
        let mut summary = summary(vec![bad]);
        summary.findings[0].last_seen = Some(text.into());
        summary.began = text.into();
        summary.not_run = vec![text.into()];
        summary.interrupted = vec![text.into()];
        summary.impossible = vec![Impossible { label: text.into(), reason: text.into() }];
        let (name, command, last) = (text.into(), text.into(), Some(text.into()));
        summary.known_issues = vec![TimesShown { name, command, runs: 1, shown: 1, last }];
        summary.trend[0].began = text.into();
        summary.trend.push(summary.trend[0].clone());
        summary
    }

    /// Asserts that a text has no character that a terminal obeys or that is invisible, except line
    /// ends.
    pub fn assert_shows_everything(text: &str) {
        text.lines().for_each(|line| assert_eq!(terminal::escaped(line), line));
    }

    /// A night of these rows, for tests.
    pub fn summary(rows: Vec<NightRow>) -> Summary {
        summary_of(NightHeader::now(7, NightSettings::default()), rows)
    }

    pub fn summary_of(header: NightHeader, rows: Vec<NightRow>) -> Summary {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("journal.jsonl");
        let mut journal = NightJournal::create(&path, header).expect("begun");
        for row in rows {
            journal.ended(row).expect("noted");
        }
        journal.is_over().expect("noted");
        Summary::of(&journal, &Matrix::default(), vec!["later".into()], &[], ExitCodes::EXAMPLE)
    }

    #[test]
    fn an_interrupted_nightly_run_can_fail_but_not_pass() {
        use RunOutcome::{Invalid, Known, Unknown, Valid};
        for (outcome, expected) in [(Valid, Unknown), (Known, Unknown), (Invalid, Invalid)] {
            let folder = tempfile::tempdir().expect("a directory");
            let header = NightHeader::now(7, NightSettings::default());
            let mut journal =
                NightJournal::create(&folder.path().join("j"), header).expect("begun");
            journal.ended(row("a", StepReason::Matrix, outcome, None)).expect("noted");
            let summary =
                Summary::of(&journal, &Matrix::default(), Vec::new(), &[], ExitCodes::EXAMPLE);
            assert_eq!((summary.outcome, summary.exit_code == 0), (expected, false));
        }
    }

    #[test]
    fn the_worst_decides_and_a_repeated_self_test_counts_once() {
        let row = |kind, outcome, code| row("a", kind, outcome, Some(code));
        let escaped = row(StepReason::SelfTest, RunOutcome::Unknown, 1);
        let passed = row(StepReason::SelfTest, RunOutcome::Valid, 0);
        let valid = row(StepReason::Matrix, RunOutcome::Valid, 0);
        let invalid = row(StepReason::EarlierFailure, RunOutcome::Invalid, 1);
        let disk = row(StepReason::Matrix, RunOutcome::Crash, 74);
        let panicked = row(StepReason::Matrix, RunOutcome::Crash, 101);
        let exit = |rows: &[&NightRow]| {
            let rows: Vec<NightRow> = rows.iter().map(|row| (*row).clone()).collect();
            summary(rows).end(ExitCodes::EXAMPLE)
        };
        assert_eq!(exit(&[&escaped, &passed, &valid]), CommandEnd::Judged(RunVerdict::Valid));
        assert_eq!(exit(&[&escaped, &valid]), CommandEnd::Judged(RunVerdict::Unknown));
        assert_eq!(exit(&[&passed]), CommandEnd::Judged(RunVerdict::Unknown), "nothing was run");
        let crashed = row(StepReason::Matrix, RunOutcome::Invalid, 3);
        assert_eq!(exit(&[&passed, &crashed]), CommandEnd::Judged(RunVerdict::Stuck));
        assert_eq!(exit(&[&passed, &crashed, &invalid]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(exit(&[&passed, &invalid, &valid]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(exit(&[&passed, &invalid, &disk]), CommandEnd::TargetFailed);
        assert_eq!(exit(&[&passed, &disk, &panicked]), CommandEnd::TesterFailed);
        assert!(!trusted(&[valid]) && trusted(&[escaped, passed]));
    }

    #[test]
    fn situations_that_no_run_reached_are_listed() {
        let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
        assert!(summary(vec![passed.clone()]).never_reached.is_empty(), "nothing was run");
        let night = summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
        assert!(!night.never_reached.contains(&Sometimes::OldRoute));
        assert_eq!(night.never_reached.len() + 1, Sometimes::looked_for().count());
    }

    #[test]
    fn cells_are_counted_without_earlier_failures() {
        let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
        let mut night =
            summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
        night.not_run = vec!["b".into(), "again.c-7".into(), "d".into()];
        assert_eq!(night.cells_ran().as_deref(), Some("1 of 3 plans ran"));
        night.not_run = vec!["again.c-7".into(), format!("{}e", crate::known::LABEL)];
        assert_eq!(night.cells_ran(), None);
    }

    #[test]
    fn nights_are_compared_and_other_versions_left_out() {
        let nights = tempfile::tempdir().expect("a directory");
        let paths: Vec<PathBuf> = ["1", "2"].iter().map(|name| nights.path().join(name)).collect();
        for path in &paths {
            std::fs::create_dir(path).expect("made");
        }
        let mut first = summary(vec![row("a", StepReason::Matrix, RunOutcome::Invalid, Some(1))]);
        first.began = "2000-01-01T00:00:00Z".into();
        std::fs::write(paths[0].join(FILE), first.to_json().expect("written")).expect("written");
        std::fs::write(paths[1].join(FILE), "{\"version\":2}").expect("written");
        let path = nights.path().join("journal.jsonl");
        let journal = NightJournal::create(&path, NightHeader::now(1, NightSettings::default()))
            .expect("begun");
        let trend =
            Summary::of(&journal, &Matrix::default(), Vec::new(), &paths, ExitCodes::EXAMPLE).trend;
        assert_eq!(trend.len(), 2);
        assert_eq!((trend[0].outcome, trend[0].ok_per_second), (RunOutcome::Invalid, Some(50.0)));
        assert_eq!((trend[1].runs, trend[1].ok_per_second), (0, None));
    }
}
