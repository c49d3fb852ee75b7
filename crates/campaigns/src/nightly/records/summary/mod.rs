//! [`Summary`]: the contents of `summary.json`, format version 1, from which every view is made.
//!
//! docs/formats.md has its fields. Its `test-history` is only for the next nightly run.
//!
//! A *night* is one nightly run. A *row* is the stored result of one step, such as a test or the
//! self-test. A *label* is a step's name. *Triage* searches for a bug's reproducer (a small plan
//! that shows it), or reruns that to prove a fix. A *known issue* is a bug that the user has
//! declared in the settings, so that it does not fail the run.

pub mod found;
pub mod history;
pub mod lookup;
mod migrate;
pub mod probes;
pub mod time_spent;
pub mod times_shown;
pub mod trend;

use super::{
    bugs::{BugView, State, Triaged},
    migrate::take_secrets,
    trust,
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    ledger::{Build, Doubt, Record, Role, RunOutcome, Skip, Skipped, Tally},
    nightly::settings::NightSettings,
    warnings::Warnings,
};
use found::Group;
use histories::Shard;
use history::TestHistory;
use judge::{RunVerdict, coverage::Sometimes};
use lookup::Lookup;
use plan::config::ServerSetting;
use probes::ProbeCoverage;
use run_directory::plain_file::{self, VERDICT_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::OnceLock,
};
use text::words::counted;
use time_spent::TimeSpent;
use times_shown::TimesShown;
use trend::Trend;

/// The file's name.
pub const FILE: &str = "summary.json";
pub const FORMAT: &str = "jepsen-tikv night summary";
pub const VERSION: u32 = 1;

/// The result of one nightly run, which may still be in progress.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Summary {
    pub format: String,
    pub version: u32,
    pub tool_version: String,
    /// The night's seed.
    pub seed: u64,
    /// The time of the beginning.
    pub began: String,
    /// The time of the end, once the night is over.
    pub over: Option<String>,
    /// The outcome of the whole night, as `ending` derives it.
    pub outcome: RunOutcome,
    /// The exit code of the program.
    pub exit_code: u8,
    /// True if the self-test passed, which shows that the tester detects its injected defects.
    pub trusted: bool,
    /// The night's settings.
    pub settings: NightSettings,
    /// The user's server settings, indexed by target. Empty if no target has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub server_settings: Vec<Vec<ServerSetting>>,
    /// This machine's share of the tests, if several machines divide the night.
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
    pub fixed: Vec<String>,
    /// The programs of all rows.
    #[serde(default)]
    pub builds: Vec<Build>,
    /// Remarks that belong to no single row.
    #[serde(default)]
    pub notes: Vec<String>,
    /// The steps that did not run, each with its reason.
    #[serde(default)]
    pub skipped: Vec<Skipped>,
    /// The probes that the build of each target has had, also in earlier nights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub probes: Vec<ProbeCoverage>,
    /// The labels of the skipped steps that could have run.
    pub not_run: Vec<String>,
    /// Combinations that no run can have.
    pub impossible: Vec<Impossible>,
    /// Situations, such as a write at a paused leader, that no run of the night reached.
    #[serde(default)]
    pub never_reached: Vec<Sometimes>,
    /// Those of `never_reached` that the night's faults could have caused.
    #[serde(skip)]
    pub missed_within_reach: Vec<Sometimes>,
    /// Runs that an interruption cut short.
    pub interrupted: Vec<String>,
    /// Where the time of the rows and of triage went.
    #[serde(skip_deserializing)]
    pub time: TimeSpent,
    /// The last nights, oldest first, this one last.
    pub trend: Vec<Trend>,
    /// The number of times that each known issue was shown in the recent nights.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known_issues: Vec<TimesShown>,
    /// The labels of the tests that have not ended. Empty once the night is over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<String>,
    /// What the nights before this one have run.
    #[serde(default)]
    pub test_history: Option<TestHistory>,
    /// True if rounds (runs that share a long-lived cluster) were planned, even if none ran.
    #[serde(skip)]
    pub has_rounds: bool,
    /// The result, of which `outcome`, `exit_code` and `findings` are views.
    #[serde(skip)]
    pub tally: Tally,
    /// It is made when a view first needs it, so `rows`, `bugs` and `triage` must be complete by then.
    #[serde(skip)]
    pub lookup: OnceLock<Lookup>,
}

/// A combination that no run can have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Impossible {
    /// The run's name.
    pub label: String,
    /// The reason why no run can have it.
    pub reason: String,
}

impl Summary {
    /// Reads the summary of a night, if it has one of this version.
    pub fn read(night: &Path) -> Option<Self> {
        // A slice is parsed several times as fast as a reader.
        let text = plain_file::read(&night.join(FILE), VERDICT_BYTES_MAX).ok()?;
        let mut summary: Self = serde_json::from_slice(&text).ok()?;
        take_secrets(&mut summary.settings).hide_in_record(&mut summary);
        migrate::complete_summary(&mut summary);
        summary.time = TimeSpent::of(&summary.rows, &summary.triage);
        (summary.format == FORMAT && summary.version == VERSION).then_some(summary)
    }

    /// Returns the file's contents.
    pub fn to_json(&self) -> Result<Vec<u8>, CampaignError> {
        let mut text = serde_json::to_vec_pretty(self)?;
        text.push(b'\n');
        Ok(text)
    }

    /// Returns how the command ends, which determines its exit code.
    pub fn end(&self, codes: ExitCodes) -> CommandEnd {
        ending(&self.rows, &self.tally, codes).1
    }

    /// Returns what was found, in one line.
    pub fn answer(&self) -> String {
        let (known, others): (Vec<&BugView>, Vec<_>) = self
            .bugs
            .iter()
            .filter(|bug| bug.is_news_of(&self.name))
            .partition(|bug| bug.found.known);
        let count = |state| others.iter().filter(|bug| bug.state == state).count();
        let mut parts = Vec::new();
        if matches!(self.outcome, RunOutcome::Unknown | RunOutcome::Crash) {
            parts.push("not everything could be tested".into());
        }
        let names = [
            (State::New, "new bug"),
            (State::Back, "returned bug"),
            (State::Ongoing, "ongoing bug"),
        ];
        for (state, name) in names.into_iter().filter(|(state, _)| count(*state) > 0) {
            parts.push(counted(count(state), name));
        }
        if parts.is_empty() {
            parts.push("no new bug".into());
        }
        let declared = known.iter().filter(|bug| bug.found.is_declared());
        let declared_fixed = declared.filter(|bug| bug.state == State::Fixed).count();
        let fixed = count(State::Fixed) + declared_fixed;
        if fixed > 0 {
            parts.push(format!("{fixed} fixed"));
        }
        if count(State::Closed) > 0 {
            parts.push(format!("{} closed", count(State::Closed)));
        }
        let not_seen =
            self.bugs.iter().filter(|bug| bug.is_open() && !bug.state.has_shown()).count();
        if not_seen > 0 {
            parts.push(format!("{not_seen} not seen but still open"));
        }
        let known_shown = known.iter().filter(|bug| bug.state.has_shown()).count();
        if known_shown > 0 {
            parts.push(counted(known_shown, "known bug"));
        }
        let warnings = self.warnings(Path::new("")).0.len();
        if warnings > 0 {
            parts.push(counted(warnings, "warning"));
        }
        parts.join(", ")
    }

    /// Returns the number of runs with each outcome, and of the steps that were left out.
    pub fn counts(&self) -> String {
        let runs = || self.rows.iter().filter(|row| row.kind.is_run());
        let count = |outcome| runs().filter(|row| row.outcome == outcome).count();
        let shown = RunOutcome::ALL
            .into_iter()
            .filter(|outcome| *outcome == RunOutcome::Valid || count(*outcome) > 0);
        let outcomes: Vec<_> =
            shown.map(|outcome| format!("{} {outcome}", count(outcome))).collect();
        format!("{}: {}{}", counted(runs().count(), "run"), outcomes.join(", "), self.left_out())
    }

    /// Returns the suffix of `counts`: the number of skipped steps for each reason. Unusable and
    /// impossible steps are omitted, because each is reported on a line of its own.
    pub fn left_out(&self) -> String {
        let skipped = self.skipped_by_reason().into_iter();
        let plain = skipped
            .filter(|(reason, _)| !matches!(reason, Skip::Unusable(_) | Skip::Impossible(_)));
        plain
            .map(|(reason, labels)| format!("; {} {reason}", labels.len()))
            .collect::<Vec<_>>()
            .concat()
    }

    /// Returns the known bugs that showed tonight, or were proved fixed.
    pub fn known(&self) -> impl Iterator<Item = &BugView> {
        self.bugs.iter().filter(|bug| bug.found.known && bug.is_news_of(&self.name))
    }

    /// Names the embedded cluster with the defects that its runs had.
    pub fn embedded_cluster(&self) -> String {
        let defects: BTreeSet<&str> = self.rows.iter().map(|row| &*row.defects).collect();
        format!("the embedded cluster, which is not TiKV{}", String::from_iter(defects))
    }

    pub fn is_embedded(&self) -> bool {
        self.settings.targets.iter().all(|target| target.starts_with("embedded"))
    }

    /// Returns the distinct warnings. Each names its run by the label, or by the archive in the
    /// folder `night` if it needs the run's files and they were archived.
    pub fn warnings(&self, night: &Path) -> Warnings {
        let mut all = Warnings::default();
        let mut rows = Vec::from_iter(&self.rows);
        // Rows with an archive come first.
        rows.sort_by_key(|row| row.archive.is_none());
        for row in rows {
            let archive = row.archive.as_ref().map(|file| night.join(file).display().to_string());
            // A failed round is not audited, so its undecided audit is no reason for a warning.
            let has_failed = row.outcome == RunOutcome::Invalid;
            let is_expected =
                |doubt: &Doubt| has_failed && matches!(doubt, Doubt::UndecidedAudit(_));
            let doubts = row.doubts().into_iter().filter(|doubt| !is_expected(doubt));
            let (needing_files, others): (Vec<_>, Vec<_>) = doubts.partition(Doubt::needs_files);
            all.add(&needing_files, archive.as_ref().unwrap_or(&row.label));
            all.add(&others, &row.label);
        }
        all
    }

    /// Returns true if the steps took longer than the nightly run, because some ran at once.
    pub fn has_overlaps(&self) -> bool {
        let lasted = self.rows.iter().filter_map(|row| row.ended_after_s).max_by(f64::total_cmp);
        lasted.is_some_and(|lasted| {
            self.rows.iter().map(|row| row.seconds).sum::<f64>() > lasted + 1.0
        })
    }

    /// Returns the labels of the skipped steps, by their reason.
    pub fn skipped_by_reason(&self) -> BTreeMap<&Skip, Vec<&str>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for skipped in &self.skipped {
            all.entry(&skipped.reason).or_default().push(&*skipped.label);
        }
        all
    }

    /// Returns a sentence on how many of the planned tests ran, or `None` if all possible ones did.
    pub fn cells_ran(&self) -> Option<String> {
        let new_tests = || self.rows.iter().filter(|row| row.step.is_new_test());
        let rounds = new_tests().filter(|row| row.step.is_round()).count();
        let ran = new_tests().count() - rounds;
        let rounds =
            if rounds > 0 { format!("{} and ", counted(rounds, "round")) } else { String::new() };
        let left = self
            .skipped
            .iter()
            .filter(|skipped| skipped.step.is_new_test() && !skipped.reason.is_impossible())
            .count();
        (left > 0).then(|| format!("{rounds}{ran} of {} plans ran", ran + left))
    }

    /// Names the build of a target at the start of a sentence.
    pub fn build_of(&self, target: &str) -> String {
        match self.settings.targets.len() {
            1 => "This build".into(),
            _ => format!("The build of {target}"),
        }
    }

    /// Returns the rows that have no verdict, except those that were retried.
    pub fn undecided(&self) -> impl Iterator<Item = &Record> {
        self.rows
            .iter()
            .filter(|row| !row.outcome.is_verdict() && !trust::was_retried(row, &self.rows))
    }

    /// Returns the best command that repeats a row's failure, where `night` is the folder of the files.
    pub fn reproducer(&self, row: &Record, night: &Path) -> String {
        let bug = self.lookup().open_bug(&row.label).and_then(|place| self.bugs.get(place));
        let from_triage = bug.and_then(|bug| {
            bug.triage.as_ref().filter(|triage| triage.night == self.name)?.result.command(night)
        });
        match from_triage {
            Some(command) if row.outcome == RunOutcome::Invalid => command,
            _ => row.reproducer(night),
        }
    }

    pub fn row(&self, label: &str) -> Option<&Record> {
        self.rows.get(self.lookup().row(label)?)
    }

    /// Returns the total of tonight's triage of the bug with this key.
    pub fn triage_of(&self, key: &str) -> Option<&Triaged> {
        self.triage.get(self.lookup().triage(key)?)
    }

    fn lookup(&self) -> &Lookup {
        self.lookup.get_or_init(|| Lookup::of(&self.rows, &self.bugs, &self.triage))
    }

    /// Returns a run's label for people.
    pub fn short_label(&self, label: &str) -> String {
        self.row(label).map_or_else(|| label.into(), |row| self.settings.short_label(row))
    }
}

/// Returns the night's outcome, and how the command ends. An error in the settings, the target or
/// the tester has its own exit code, which takes priority over the verdict.
pub fn ending(rows: &[Record], tally: &Tally, codes: ExitCodes) -> (RunOutcome, CommandEnd) {
    let runs = rows.iter().filter(|row| row.step.role != Role::SelfTest);
    // Of the self-test's tries, only the last counts.
    let errors = runs.chain(trust::last(rows)).filter(|row| row.outcome == RunOutcome::Crash);
    let end_of = |row: &Record| {
        let mut external = [CommandEnd::Refused, CommandEnd::TargetFailed].into_iter();
        external.find(|end| codes.means(row.exit_code, *end)).unwrap_or(CommandEnd::TesterFailed)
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
