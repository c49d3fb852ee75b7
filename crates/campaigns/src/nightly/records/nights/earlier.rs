//! What earlier nightly runs did: the rows of the recent ones, when each step last ran, and whether
//! this binary has passed its self-test.
//!
//! Each summary has the [`TestHistory`] of the nights before it, so a nightly run reads only the
//! last few, however many there are.

use crate::{ledger::{Build, Record, Role, RunOutcome, SelfTested, StepReason}, nightly::{records::{bugs::{BugView, KnownBuilds, OnTarget}, journal::{NightHeader, NightJournal}, summary::{self, Summary}}, settings::{NightSettings, Origin, matrix::Tried}}};
use histories::Shard;
use plan::config::ServerSetting;
use serde::{Deserialize, Serialize};
use std::{collections::{BTreeMap, BTreeSet}, path::Path};
use super::{JOURNAL, newest_first};

/// The number of earlier nightly runs that are read and shown.
pub const RECENT_NIGHTS: usize = 30;
/// A test is forgotten once so many nights have not run it.
const REMEMBERED_NIGHTS: usize = 400;

/// An earlier nightly run, whether or not it came to its end.
#[derive(Debug, Clone, Default)]
pub struct PastNight {
    /// The name of its directory.
    pub name: String,
    pub began: String,
    pub seed: u64,
    pub shard: Shard,
    pub is_over: bool,
    pub outcome: RunOutcome,
    pub settings: NightSettings,
    pub server_settings: Vec<Vec<ServerSetting>>,
    pub rows: Vec<Record>,
    pub bugs: Vec<BugView>,
    /// The keys of the bugs that it has triaged.
    pub triaged: BTreeSet<String>,
    /// That of the nights before it, if its summary has one.
    pub history: Option<TestHistory>,
}

/// The tests of some nights, by label, and the builds that they had.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct TestHistory {
    nights: usize,
    tests: BTreeMap<String, TestRuns>,
    #[serde(default)]
    pub builds: KnownBuilds,
}

#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
struct TestRuns {
    /// The number of its runs as a new test.
    runs: u64,
    /// The number of the last night that ran it, and its outcome unless it is due again at once.
    night: usize,
    outcome: Option<RunOutcome>,
}

impl PastNight {
    /// Reads the recent nights of a folder, oldest first, and names the files that it had to skip.
    /// With `before`, the night of that name and later ones are left out.
    pub fn recent(nights: &Path, before: Option<&str>) -> (Vec<Self>, Vec<String>) {
        let (mut all, mut damaged) = (Vec::<Self>::new(), Vec::new());
        let is_earlier = |night: &Path| before.is_none_or(|before| *name_of(night) < *before);
        for folder in newest_first(nights).filter(|night| is_earlier(night)).take(REMEMBERED_NIGHTS)
        {
            if all.len() >= RECENT_NIGHTS && all.iter().any(|night| night.history.is_some()) {
                break;
            }
            let (summary, name) = (Summary::read(&folder), name_of(&folder));
            let is_damaged =
                summary.is_none() && folder.join(summary::FILE).symlink_metadata().is_ok();
            let night = Self::of(&folder, summary);
            if night.is_none() {
                damaged.push(format!("skipped the night {name}: its files are damaged or foreign"));
            } else if is_damaged {
                damaged
                    .push(format!("skipped {name}/{}, which is damaged or foreign", summary::FILE));
            }
            all.extend(night);
        }
        all.reverse();
        damaged.reverse();
        (all, damaged)
    }

    /// A killed job's summary can be behind its journal, and earlier releases then wrote none.
    fn of(folder: &Path, summary: Option<Summary>) -> Option<Self> {
        let stored = summary.map(|summary| summary.into_past(folder));
        if stored.as_ref().is_some_and(|night| night.is_over) {
            return stored;
        }
        let Some(journal) = NightJournal::open_quietly(&folder.join(JOURNAL)) else {
            return stored;
        };
        let rows = journal.rows_so_far();
        let outcome = rows.iter().map(|it| it.outcome).fold(RunOutcome::Unknown, Ord::max);
        let NightHeader { began, seed, shard, settings, server_settings, .. } = journal.header;
        let name = name_of(folder);
        Some(Self {
            name,
            began,
            seed,
            shard,
            outcome,
            settings,
            server_settings,
            rows,
            ..stored.unwrap_or_default()
        })
    }

    /// Returns its header, as far as its summary has it.
    pub fn header(&self) -> NightHeader {
        let mut header = NightHeader::now(self.seed, self.settings.clone());
        header.began.clone_from(&self.began);
        header.shard = self.shard;
        header.server_settings.clone_from(&self.server_settings);
        header
    }

    pub fn first_target(&self) -> OnTarget {
        OnTarget { origin: Origin::named(&self.settings, ""), ..OnTarget::default() }
    }
}

/// Returns the name of a night's directory.
pub fn name_of(night: &Path) -> String {
    night.file_name().unwrap_or_default().display().to_string()
}

/// The steps of earlier nightly runs.
#[derive(Debug, Default)]
pub struct Earlier {
    /// The number of runs of each cell.
    pub tried: Tried,
    pub history: TestHistory,
    self_tests: Vec<Record>,
}

impl TestHistory {
    fn add(&mut self, night: &PastNight) {
        self.nights = self.nights.saturating_add(1);
        self.builds.add_runs(&night.rows);
        let is_test =
            |row: &&Record| row.kind.is_run() && !matches!(row.step.role, Role::Triage { .. });
        for row in night.rows.iter().filter(is_test) {
            let test = self.tests.entry(row.label.clone()).or_default();
            test.runs = test.runs.saturating_add((row.kind == StepReason::Matrix).into());
            // A run that never started says nothing about its plan.
            if !row.never_started {
                let may_hide_failure = row.outcome == RunOutcome::Unknown && !row.is_tolerated();
                test.night = self.nights;
                test.outcome = (!may_hide_failure).then_some(row.outcome);
            }
        }
        self.tests.retain(|_, test| self.nights.saturating_sub(test.night) < REMEMBERED_NIGHTS);
    }
}

impl Earlier {
    pub fn of(nights: &[PastNight]) -> Self {
        let last = nights.iter().rposition(|night| night.history.is_some());
        let mut history = last.and_then(|place| nights[place].history.clone()).unwrap_or_default();
        let (summed_up, later) = nights.split_at(last.unwrap_or_default());
        // Earlier releases did not hand the builds on.
        if history.builds.is_empty() {
            for night in summed_up {
                history.builds.add_runs(&night.rows);
            }
        }
        for night in later {
            history.add(night);
        }
        let tried = history.tests.iter().filter(|(_, test)| test.runs > 0);
        let tried = tried.map(|(label, test)| (label.clone(), test.runs)).collect();
        let rows = nights.iter().flat_map(|night| &night.rows);
        let self_tests = rows.filter(|row| row.kind == StepReason::SelfTest).cloned().collect();
        Self { tried, history, self_tests }
    }

    /// Returns the number of the last nightly run that had this step.
    pub fn last_run(&self, label: &str) -> Option<usize> {
        self.history.tests.get(label).filter(|test| test.outcome.is_some()).map(|test| test.night)
    }

    /// Returns the same, if the step passed there.
    pub fn last_pass(&self, label: &str) -> Option<usize> {
        let test = self.history.tests.get(label)?;
        (test.outcome? <= RunOutcome::Known).then_some(test.night)
    }

    /// Returns a row that stands for the wanted self-test, if the same binary has passed one that is
    /// at least as thorough, and none has failed since.
    pub fn reusable(&self, wanted: &SelfTested) -> Option<Record> {
        let all = self.self_tests.iter().rev();
        let (row, _) = all
            .filter_map(|row| Some((row, row.self_tested.as_ref()?)))
            .filter(|(_, tested)| tested.binary == wanted.binary)
            .take_while(|(row, _)| row.outcome == RunOutcome::Valid)
            .find(|(_, tested)| tested.extent >= wanted.extent)?;
        let reasons = vec!["this binary passed it in an earlier nightly run".into()];
        Some(Record {
            label: "self-test-1".into(),
            seconds: 0.0,
            ended_after_s: None,
            reasons,
            builds: vec![Build::of_tester()],
            ..row.clone()
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::{ledger::SelfTestExtent::{Quick, Short, Whole}, nightly::records::summary::tests::row};
    use super::*;

    #[test]
    fn only_a_sufficient_and_undisputed_self_test_of_the_same_binary_is_reused() {
        let tested = |binary: &str, extent| SelfTested { binary: binary.into(), extent };
        let night = |outcome| {
            let row = row("self-test-1", StepReason::SelfTest, outcome, None);
            let rows = vec![Record { self_tested: Some(tested("a", Quick)), ..row }];
            PastNight { rows, ..PastNight::default() }
        };
        let passed = Earlier::of(&[night(RunOutcome::Valid)]);
        let wanted = [("a", Short), ("a", Quick), ("a", Whole), ("b", Short)];
        let reused = wanted.map(|it| passed.reusable(&tested(it.0, it.1)).is_some());
        assert_eq!(reused, [true, true, false, false]);
        let disputed = Earlier::of(&[RunOutcome::Valid, RunOutcome::Unknown].map(night));
        assert_eq!(disputed.reusable(&tested("a", Short)), None);
    }
}
