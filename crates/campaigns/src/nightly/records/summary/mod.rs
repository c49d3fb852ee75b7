//! Writes `summary.json`: a night for machines, format version 1.
//!
//! docs/formats.md has its fields. Its `test-history` is only for the next nightly run.
//!
//! In: the [`Results`]. Out: the file, and the data for the other outputs.

pub mod found;

use crate::{CampaignError, CommandEnd, ExitCodes, ledger::{Build, Doubt, Record, Role, RunOutcome, Scope, Skip, Skipped, StepReason, Tally}, nightly::{migrate, settings::NightSettings, steps::issues::{self, TimesShown}, triage::Triaged}, warnings::Warnings};
use found::Group;
use histories::Shard;
use judge::{RunVerdict, coverage::Sometimes};
use liveness::Spread;
use plan::config::ServerSetting;
use run_directory::plain_file::{self, VERDICT_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{borrow::Cow, collections::{BTreeMap, BTreeSet}, path::Path};
use super::{bugs::{BugView, Card, State, Tonight}, nights::earlier::{Earlier, PastNight, RECENT_NIGHTS, TestHistory, name_of}, results::Results, self_tests, summarize::{goals, situations}};
use text::words::counted;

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
    /// The user's server settings of each target, unless none has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    server_settings: Vec<Vec<ServerSetting>>,
    /// The part of the night that this is.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// Every run in order.
    pub rows: Vec<Record>,
    /// The distinct bugs of all rows.
    #[serde(default)]
    pub findings: Vec<Group>,
    /// The name of its directory, by which the bugs refer to it.
    #[serde(default)]
    pub name: String,
    /// The bugs that are open, or had news in a recent night.
    #[serde(default)]
    pub bugs: Vec<BugView>,
    /// The bugs that were triaged, among them those that only earlier nights showed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub triage: Vec<Triaged>,
    /// The known bugs that were declared fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    fixed: Vec<String>,
    /// The programs of all rows.
    #[serde(default)]
    pub builds: Vec<Build>,
    #[serde(default)]
    pub notes: Vec<String>,
    /// The steps that did not run, each with its reason.
    #[serde(default)]
    pub skipped: Vec<Skipped>,
    /// The labels of those that were possible.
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
    /// The number of times that each known issue was shown in the recent nights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known_issues: Vec<TimesShown>,
    /// The tests that have not ended, while the night has not.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<String>,
    /// What the nights before this one have run. Earlier releases did not store it.
    #[serde(default)]
    pub test_history: Option<TestHistory>,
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
    pub fn of(results: &Results) -> Self {
        let Results { journal, matrix, codes, .. } = results;
        let (header, is_over) = (&journal.header, journal.over.is_some());
        let mut skipped: Vec<_> = results.skipped.iter().cloned().chain(matrix.skipped()).collect();
        // A resumed run divides its time anew.
        skipped.retain(|it| is_over || !matches!(it.reason, Skip::NoTime | Skip::NoShare));
        let mut rows = [journal.rows_so_far(), situations::missed(journal, matrix)].concat();
        let (ledger, required) = goals::ledger(header, &rows, &skipped);
        let scope =
            Scope { required, is_incomplete: !is_over, needs_new_tests: true, is_shard: false };
        let tally = ledger.tally(&scope);
        rows.extend(goals::untested_rows(&tally, &skipped).filter(|_| is_over));
        let (outcome, end) = ending(&rows, &tally, *codes);
        let crowding =
            results.crowding.clone().filter(|_| is_over && outcome == RunOutcome::Unknown);
        let possible = skipped.iter().filter(|it| !it.reason.is_impossible());
        let impossible = skipped.iter().filter_map(|it| match &it.reason {
            Skip::Impossible(why) => {
                Some(Impossible { label: it.label.clone(), reason: why.clone() })
            }
            _ => None,
        });
        let mut summary = Self {
            format: FORMAT.into(),
            version: VERSION,
            tool_version: header.tool_version.clone(),
            seed: header.seed,
            began: header.began.clone(),
            over: journal.over.clone(),
            outcome,
            exit_code: codes.of(end),
            trusted: self_tests::trusted(&journal.rows),
            settings: header.settings.clone(),
            server_settings: header.server_settings.clone(),
            shard: header.shard,
            rows,
            findings: Vec::new(),
            name: name_of(&results.folder),
            bugs: Vec::new(),
            triage: journal.triaged.iter().map(Triaged::without_plan).collect(),
            fixed: header.fixed.clone(),
            builds: journal.builds().listed(),
            notes: results.notes.iter().cloned().chain(crowding).collect(),
            not_run: possible.map(|it| it.label.clone()).collect(),
            impossible: impossible.collect(),
            skipped,
            never_reached: situations::never_reached(&journal.rows),
            missed_within_reach: situations::missed_within_reach(&journal.rows, matrix),
            interrupted: journal.interrupted.iter().cloned().collect(),
            trend: Vec::new(),
            known_issues: Vec::new(),
            pending: if is_over { Vec::new() } else { pending(results) },
            test_history: Some(Earlier::of(&results.past).history),
            has_rounds: !matrix.rounds.is_empty(),
            tally,
        };
        summary.add_bugs(results);
        summary.add_earlier_nights(&results.past);
        summary
    }

    /// The records lack the failures of the runs that have not ended.
    fn add_bugs(&mut self, Results { folder, journal, store, past, .. }: &Results) {
        let mut bugs = Cow::Borrowed(&store.bugs);
        if journal.open.values().any(|row| !row.findings.is_empty()) {
            bugs.to_mut().count(journal.observations(&journal.rows_so_far(), &self.name));
        }
        self.findings = found::dated(&self.tally.bugs, &bugs, &self.name);
        let left_out;
        (self.bugs, left_out) = bugs.views(&self.tonight(past));
        for bug in self.bugs.iter_mut().filter(|bug| bug.state == State::NotSeen) {
            bug.find_files(folder.parent().unwrap_or(folder), &self.rows);
        }
        if left_out > 0 {
            self.notes.push(format!(
                "{left_out} more open bugs did not show; failing-plans/bugs has them"
            ));
        }
    }

    /// Returns what the views of its bugs need to know of it.
    pub fn tonight<'a>(&'a self, past: &'a [PastNight]) -> Tonight<'a> {
        let recent = past.iter().rev().take(RECENT_NIGHTS).map(|night| &*night.name).collect();
        let Self { name, settings, rows, triage, .. } = self;
        Tonight { name, recent, settings, rows, triage }
    }

    fn add_earlier_nights(&mut self, past: &[PastNight]) {
        let earlier = past.iter().filter(|night| night.began < self.began);
        let earlier = earlier.map(|night| (&*night.began, night.outcome, &night.rows[..]));
        let nights: Vec<_> =
            earlier.chain([(&*self.began, self.outcome, &self.rows[..])]).collect();
        let rows: Vec<_> = nights.iter().map(|(began, _, rows)| (*began, *rows)).collect();
        self.known_issues = issues::counted(&self.settings, &rows);
        let recent = &nights[nights.len().saturating_sub(TREND_NIGHTS)..];
        self.trend =
            recent.iter().map(|(began, outcome, rows)| Trend::of(began, *outcome, rows)).collect();
    }

    /// Returns it as later nights see it.
    pub fn into_past(self, folder: &Path) -> PastNight {
        let Self { began, seed, shard, outcome, settings, mut rows, bugs, .. } = self;
        // They are most of a row's memory, and only their own night reports them.
        for row in &mut rows {
            row.requests = Vec::new();
        }
        let (name, is_over, history) = (name_of(folder), self.over.is_some(), self.test_history);
        PastNight {
            name,
            began,
            seed,
            shard,
            is_over,
            outcome,
            settings,
            server_settings: self.server_settings,
            rows,
            bugs,
            triaged: self.triage.into_iter().map(|result| result.key).collect(),
            history,
        }
    }

    /// Reads the summary of a night, if it has one of this version.
    pub fn read(night: &Path) -> Option<Self> {
        // A slice is parsed several times as fast as a reader.
        let text = plain_file::read(&night.join(FILE), VERDICT_BYTES_MAX).ok()?;
        let mut it: Self = serde_json::from_slice(&text).ok()?;
        migrate::take_secrets(&mut it.settings).hide_in_record(&mut it);
        migrate::complete_summary(&mut it);
        (it.format == FORMAT && it.version == VERSION).then_some(it)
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

    /// Returns what was found, in one line.
    pub fn answer(&self) -> String {
        let (known, others): (Vec<&BugView>, Vec<_>) =
            self.bugs.iter().filter(|it| it.is_news_of(&self.name)).partition(|it| it.found.known);
        let count = |state| others.iter().filter(|it| it.state == state).count();
        let mut parts = Vec::new();
        if matches!(self.outcome, RunOutcome::Unknown | RunOutcome::Crash) {
            parts.push("not everything could be tested".into());
        }
        let names = [
            (State::New, "new bug"),
            (State::Back, "returned bug"),
            (State::Ongoing, "ongoing bug"),
        ];
        parts.extend(
            names.into_iter().filter(|it| count(it.0) > 0).map(|it| counted(count(it.0), it.1)),
        );
        if parts.is_empty() {
            parts.push("no new bug".into());
        }
        let declared = known.iter().filter(|bug| bug.found.is_declared());
        let fixed = count(State::Fixed) + declared.filter(|bug| bug.state == State::Fixed).count();
        parts.extend((fixed > 0).then(|| format!("{fixed} fixed")));
        let known = known.iter().filter(|bug| bug.state.has_shown()).count();
        parts.extend((known > 0).then(|| counted(known, "known bug")));
        let warnings = self.warnings(Path::new("")).0.len();
        parts.extend((warnings > 0).then(|| counted(warnings, "warning")));
        parts.join(", ")
    }

    /// Returns the number of runs with each outcome, and of the steps that were left out.
    pub fn counts(&self) -> String {
        let runs = || self.rows.iter().filter(|it| it.kind.is_run());
        let count = |outcome| runs().filter(|it| it.outcome == outcome).count();
        let shown =
            RunOutcome::ALL.into_iter().filter(|it| *it == RunOutcome::Valid || count(*it) > 0);
        let outcomes: Vec<_> = shown.map(|it| format!("{} {it}", count(it))).collect();
        format!("{}: {}{}", counted(runs().count(), "run"), outcomes.join(", "), self.left_out())
    }

    /// Returns the end of that line. The other reasons have text of their own, and a line each.
    pub fn left_out(&self) -> String {
        let skipped = self.skipped_by_reason().into_iter();
        let plain = skipped.filter(|it| !matches!(it.0, Skip::Unusable(_) | Skip::Impossible(_)));
        plain
            .map(|(reason, labels)| format!("; {} {reason}", labels.len()))
            .collect::<Vec<_>>()
            .concat()
    }

    /// Returns the known bugs that showed tonight, or were proved fixed.
    pub fn known(&self) -> impl Iterator<Item = &BugView> {
        self.bugs.iter().filter(|it| it.found.known && it.is_news_of(&self.name))
    }

    /// Names the embedded cluster with the defects that its runs had.
    pub fn embedded_cluster(&self) -> String {
        let defects: BTreeSet<&str> = self.rows.iter().map(|row| &*row.defects).collect();
        format!("the embedded cluster, which is not TiKV{}", String::from_iter(defects))
    }

    pub fn is_embedded(&self) -> bool {
        self.settings.targets.iter().all(|it| it.starts_with("embedded"))
    }

    /// Returns the bugs that are open, or that this night has proved fixed.
    pub fn cards<'a>(&'a self, night: &'a Path) -> impl Iterator<Item = Card<'a>> {
        let has_card =
            |bug: &&BugView| !bug.found.known && (bug.is_open() || bug.is_news_of(&self.name));
        self.bugs.iter().filter(has_card).map(|bug| Card::of(bug, self, night))
    }

    /// Returns the distinct warnings, each with an archive in the folder `night`.
    pub fn warnings(&self, night: &Path) -> Warnings {
        let (mut all, mut rows) = (Warnings::default(), Vec::from_iter(&self.rows));
        rows.sort_by_key(|row| row.archive.is_none());
        for row in rows {
            let archive = row.archive.as_ref().map(|it| night.join(it).display().to_string());
            // A round that has failed is not audited.
            let is_news = |it: &Doubt| {
                row.outcome != RunOutcome::Invalid || !matches!(it, Doubt::UndecidedAudit(_))
            };
            let (kept, others): (Vec<_>, Vec<_>) =
                row.doubts().into_iter().filter(is_news).partition(Doubt::needs_files);
            all.add(&kept, archive.as_ref().unwrap_or(&row.label));
            all.add(&others, &row.label);
        }
        all
    }

    /// Returns true if the steps took longer than the nightly run, because some ran at once.
    pub fn has_overlaps(&self) -> bool {
        let lasted = self.rows.iter().filter_map(|row| row.ended_after_s).max_by(f64::total_cmp);
        lasted.is_some_and(|it| self.rows.iter().map(|row| row.seconds).sum::<f64>() > it + 1.0)
    }

    /// Returns the labels of the skipped steps, by their reason.
    pub fn skipped_by_reason(&self) -> BTreeMap<&Skip, Vec<&str>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for it in &self.skipped {
            all.entry(&it.reason).or_default().push(&*it.label);
        }
        all
    }

    /// Returns how much of the matrix was run, if some of it was not.
    pub fn cells_ran(&self) -> Option<String> {
        let new = || self.rows.iter().filter(|row| row.step.is_new_test());
        let rounds = new().filter(|row| row.step.is_round()).count();
        let ran = new().count() - rounds;
        let rounds =
            if rounds > 0 { format!("{} and ", counted(rounds, "round")) } else { String::new() };
        let left = self
            .skipped
            .iter()
            .filter(|it| it.step.is_new_test() && !it.reason.is_impossible())
            .count();
        (left > 0).then(|| format!("{rounds}{ran} of {} plans ran", ran + left))
    }

    /// Returns the rows that keep the night from passing or need explaining, apart from its bugs.
    pub fn undecided(&self) -> impl Iterator<Item = &Record> {
        self.rows
            .iter()
            .filter(|it| !it.outcome.is_verdict() && !self_tests::was_retried(it, &self.rows))
    }

    /// Returns the best command that repeats a row's failure, where `night` is the folder of the files.
    pub fn reproducer(&self, row: &Record, night: &Path) -> String {
        let own = |bug: &&BugView| {
            bug.is_open() && bug.state.has_shown() && bug.last_labels.contains(&row.label)
        };
        let best = self.bugs.iter().find(own).and_then(|bug| {
            bug.triage.as_ref().filter(|triage| triage.night == self.name)?.result.command(night)
        });
        best.filter(|_| row.outcome == RunOutcome::Invalid).unwrap_or_else(|| row.reproducer(night))
    }

    pub fn row(&self, label: &str) -> Option<&Record> {
        self.rows.iter().find(|row| row.label == label)
    }

    /// Returns a run's label for people.
    pub fn short_label(&self, label: &str) -> String {
        self.row(label).map_or_else(|| label.into(), |row| self.settings.short_label(row))
    }
}

impl Trend {
    pub fn of(began: &str, outcome: RunOutcome, all: &[Record]) -> Self {
        let rows = all.iter().filter(|row| row.kind == StepReason::Matrix);
        let measured: Vec<_> = rows.clone().filter_map(|row| row.measured).collect();
        let of_all_runs = || all.iter().filter_map(|row| row.measured);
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
        // Some episodes record no operations.
        let with_operations = measured.iter().filter(|it| it.operations > 0);
        Self {
            failover_ms: over_runs(of_all_runs().filter_map(|it| it.failover).collect()),
            recovery_ms: over_runs(of_all_runs().filter_map(|it| it.recovery).collect()),
            began: began.into(),
            outcome,
            runs: rows.count(),
            ok_per_second: median(with_operations.map(|it| it.ok_per_second).collect()),
            longest_gap_ms: measured.iter().map(|it| it.longest_gap_ms).max_by(f64::total_cmp),
            check_ms: median(measured.iter().map(|it| it.check_ms).collect()),
        }
    }
}

/// Returns the labels of the tests without a row. Random plans only fill the time.
fn pending(Results { journal, matrix, .. }: &Results) -> Vec<String> {
    let ended: BTreeSet<&String> = journal.rows.iter().map(|row| &row.label).collect();
    let labels = matrix.cells.iter().map(|cell| &cell.label).filter(|label| !ended.contains(label));
    labels.filter(|label| matrix.step_of(label).role != Role::Random).cloned().collect()
}

/// Returns the night's outcome and its end. An error of the settings, the target or the tester has
/// an exit code of its own, which comes before the verdict.
fn ending(rows: &[Record], tally: &Tally, codes: ExitCodes) -> (RunOutcome, CommandEnd) {
    let runs = rows.iter().filter(|it| it.step.role != Role::SelfTest);
    let errors = runs.chain(self_tests::last(rows)).filter(|row| row.outcome == RunOutcome::Crash);
    let end_of = |row: &Record| {
        let mut of_others = [CommandEnd::Refused, CommandEnd::TargetFailed].into_iter();
        of_others.find(|end| codes.means(row.exit_code, *end)).unwrap_or(CommandEnd::TesterFailed)
    };
    let ends: Vec<_> = errors.map(end_of).collect();
    let gravest_first = [CommandEnd::TesterFailed, CommandEnd::Refused, CommandEnd::TargetFailed];
    if let Some(end) = gravest_first.into_iter().find(|end| ends.contains(end)) {
        return (RunOutcome::Crash, end);
    }
    let outcome = match tally.verdict {
        RunVerdict::Valid if tally.count(RunOutcome::Known) > 0 => RunOutcome::Known,
        RunVerdict::Valid => RunOutcome::Valid,
        RunVerdict::Unknown => RunOutcome::Unknown,
        RunVerdict::Invalid | RunVerdict::Stuck => RunOutcome::Invalid,
    };
    (outcome, CommandEnd::Judged(tally.verdict))
}

#[cfg(test)]
pub mod tests;
