//! Thousands of nights on a made-up TiKV whose bugs are known. The runs and the triage are made up,
//! and the records, their rules and their files are real.
//!
//! A build differs from the last in its TiKV, its settings or its client's library. Some nights test
//! an earlier build again, and the user declares bugs and takes that back. `folder_model_tests` adds
//! what can happen to the files of whole nights.

use super::{
    tests::{declared, failed, passed, with_plan},
    *,
};
use crate::{
    known::KnownIssue,
    ledger::{Build, Program, Record, Step},
    nightly::{
        load,
        records::header::NightHeader,
        settings::{NightSettings, Origin},
    },
    statistics::{Comparison, FAILURES, Runs},
};
use checker::Validity;
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::Arc,
};

/// Ten minutes of triage, at half a minute for each run.
const RUNS_PER_NIGHT: u32 = 20;
const NIGHTS: u32 = 25;

/// A bug of the made-up TiKV. The times are numbers of commits.
struct TrueBug {
    identity: &'static str,
    rate: f64,
    introduced: u32,
    /// From here on it is half as frequent.
    partly_repaired: u32,
    /// On each of the two targets.
    repaired: [u32; 2],
    rate_in_baseline: f64,
}

pub struct World {
    pub random: StdRng,
    bugs: Vec<TrueBug>,
    /// For each commit, the numbers of its TiKV, its settings and its client's library.
    commits: Vec<[u32; 3]>,
    /// Tonight's commit, which may not be the last.
    commit: u32,
    /// The builds of the nights so far, and for each bug and target the last commit that had been
    /// tested when it first showed.
    known: KnownBuilds,
    first_shown_after: BTreeMap<(usize, usize), u32>,
    /// The identity that the user has declared as a known issue.
    declared: Option<&'static str>,
    /// Tonight's troubles.
    is_old_release: bool,
    is_disk_full: bool,
    /// The bugs, targets and commits on which a run has failed.
    shown: BTreeSet<(usize, usize, u32)>,
    /// The right and the wrong answers.
    fixes: [u32; 2],
    regressions: [u32; 2],
    /// The fixes of declared bugs among them.
    declared_fixes: u32,
}

/// What a night has recorded, and what that says about bugs.
pub struct Journal {
    pub rows: Vec<Record>,
    pub triaged: Vec<Triaged>,
    observations: Vec<Observation>,
}

impl World {
    pub fn new(seed: u64) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let mut bug = |identity| {
            let rate = *[0.15, 0.3, 0.5, 0.8, 1.0].choose(&mut random).expect("a rate");
            let introduced = random.random_range(0..8);
            let repaired = introduced + random.random_range(1..10);
            TrueBug {
                identity,
                rate,
                introduced,
                partly_repaired: introduced + random.random_range(1..20),
                repaired: [repaired, repaired + random.random_range(0..3)],
                rate_in_baseline: rate * [0.0, 0.0, 0.5, 1.0].choose(&mut random).expect("a share"),
            }
        };
        let bugs = ["old-value", "old-value", "crash/a"].map(&mut bug).into();
        let (shown, fixes, regressions) = Default::default();
        Self {
            random,
            bugs,
            commits: vec![[0; 3]],
            commit: 0,
            known: KnownBuilds::default(),
            first_shown_after: BTreeMap::new(),
            declared: None,
            is_old_release: false,
            is_disk_full: false,
            shown,
            fixes,
            regressions,
            declared_fixes: 0,
        }
    }

    fn builds(&self) -> Vec<Build> {
        let version = if self.is_old_release { "7.5.0" } else { "8.5.7" };
        let [tikv, settings, library] =
            self.commits[self.commit as usize].map(|own| own.to_string());
        let part = |program, sha256| Build { program, sha256, ..Build::default() };
        vec![
            Build::reported("tikv", version, &tikv),
            part(Program::Settings, settings),
            part(Program::Libraries, library),
        ]
    }

    /// Changes one part of the build.
    fn change(&mut self, part: usize) {
        let mut parts = self.commits[self.commits.len() - 1];
        parts[part] += 1;
        self.commit = self.commits.len() as u32;
        self.commits.push(parts);
    }

    /// Chooses the next night's build and known issues.
    pub fn pass_a_day(&mut self) {
        let last = self.commits.len() as u32 - 1;
        match self.random.random_range(0..10) {
            _ if self.known.is_empty() => {}
            0 => self.commit = self.random.random_range(0..=last),
            1 => self.commit = last,
            2 => self.change(1),
            3 => self.change(2),
            _ => self.change(0),
        }
        if self.random.random_bool(0.1) {
            let choices = [None, Some("old-value"), Some("crash/a")];
            self.declared = *choices.choose(&mut self.random).expect("a choice");
        }
    }

    pub fn known_issues(&self) -> Vec<KnownIssue> {
        let issue = |identity| KnownIssue { name: issue_name(identity), ..KnownIssue::default() };
        self.declared.map(issue).into_iter().collect()
    }

    fn has(&self, bug: usize, target: usize) -> bool {
        (self.bugs[bug].introduced..self.bugs[bug].repaired[target]).contains(&self.commit)
    }

    /// Runs a plan that can show one bug.
    fn run(&mut self, bug: usize, target: usize) -> Validity {
        let TrueBug { rate, partly_repaired, .. } = self.bugs[bug];
        let rate = if self.commit >= partly_repaired { rate / 2.0 } else { rate };
        if self.is_disk_full || self.random.random_bool(0.05) {
            Validity::Unknown
        } else if self.has(bug, target) && !self.is_old_release && self.random.random_bool(rate) {
            self.shown.insert((bug, target, self.commit));
            Validity::Invalid
        } else {
            Validity::Valid
        }
    }

    /// Returns the failed tests of a night, each with its bug and its target.
    fn tests(&mut self, settings: &NightSettings) -> Vec<(Record, usize, usize)> {
        let mut rows = Vec::new();
        for (bug, target) in (0..self.bugs.len()).flat_map(|bug| [(bug, 0), (bug, 1)]) {
            if target < settings.targets.len() && self.run(bug, target) == Validity::Invalid {
                let identity = self.bugs[bug].identity;
                let row = match self.declared {
                    Some(own) if own == identity => declared(&issue_name(identity), identity),
                    _ => failed(identity),
                };
                self.first_shown_after
                    .entry((bug, target))
                    .or_insert(self.commits.len() as u32 - 1);
                let step = Step { target: settings.target_name(target), ..row.step.clone() };
                let label = format!("{bug}.{target}");
                rows.push((Record { label, step, builds: self.builds(), ..row }, bug, target));
            }
        }
        rows
    }

    /// Follows the course of a triage. `tonight` is the bug of a test that counts as the record's.
    fn triage(
        &mut self,
        bug: &Bug,
        origin: &Origin,
        tonight: Option<usize>,
        mut runs_left: u32,
    ) -> Triaged {
        let tested = TestedBuild::of(&self.builds(), "");
        let wanted = bug.passes_wanted(origin, &tested);
        let mut result = Triaged {
            key: bug.key.clone(),
            identity: bug.shown.found.undeclared_identity().clone(),
            rechecked_plan: bug.plan().map(|plan| plan.id.clone()),
            tested,
            ..Triaged::default()
        };
        let mut measure = |world: &mut Self, truth, passes_max: u32| {
            let mut runs = Runs::default();
            let goes_on = |runs: Runs| match runs.failed {
                0 => runs.valid < passes_max,
                failed => failed < FAILURES && runs.all() < 10,
            };
            while runs_left > 0 && goes_on(runs) {
                runs.add(world.run(truth, origin.number));
                runs_left -= 1;
            }
            runs
        };
        if let Some(truth) = truth_of(bug) {
            result.rechecked = measure(self, truth, wanted);
            result.recurred = result.rechecked.failed > 0;
            if result.recurred || !bug.needs_new_plan(origin, &result) {
                return result;
            }
        }
        let Some(truth) = tonight else { return result };
        let runs = measure(self, truth, 10);
        if runs.failed == 0 {
            return result;
        }
        self.ask_baseline(truth, runs);
        let mut result = with_plan(result, &truth.to_string(), runs);
        result.plan.as_mut().expect("a plan").plan = json!({"config": {"seed": truth}});
        result
    }

    fn ask_baseline(&mut self, bug: usize, own: Runs) {
        let (rate, mut runs) = (self.bugs[bug].rate_in_baseline, Runs::default());
        while own.compare(runs, 40).is_none() {
            runs.add(if self.random.random_bool(rate) {
                Validity::Invalid
            } else {
                Validity::Valid
            });
        }
        if own.compare(runs, 40) == Some(Comparison::Regression) {
            self.regressions[usize::from(rate > 0.0)] += 1;
        }
    }

    /// Runs a night on a shard's copy of the records, and returns what its journal has.
    pub fn night(
        &mut self,
        mut bugs: Bugs,
        (header, name): (&NightHeader, &str),
        is_killed: bool,
    ) -> Journal {
        let tests = self.tests(&header.settings);
        let mut rows: Vec<_> = tests.iter().map(|(row, ..)| row.clone()).collect();
        rows.push(Record { builds: self.builds(), ..passed() });
        let known = Arc::new(self.known.clone());
        self.known.add_runs(&rows);
        let of_runs = Observation::of_runs(header, &rows, name).into_iter();
        let observations: Vec<_> = of_runs.map(|own| own.after(&known)).collect();
        bugs.count(observations.clone());
        let mut journal = Journal { rows, triaged: Vec::new(), observations };
        let mut due = Vec::new();
        for bug in bugs.0.values().filter(|bug| bug.is_followed() && !is_killed) {
            for target in bug.targets.iter().filter(|target| target.fixed.is_none()) {
                let is_own = |row: &Record| {
                    bug.shown.last.night == name && bug.shown.last_labels.contains(&row.label)
                };
                let test = tests
                    .iter()
                    .find(|(row, _, number)| is_own(row) && *number == target.origin.number);
                let is_later = target.showed_before(&TestedBuild::of(&self.builds(), ""));
                if test.is_some() || is_later && bug.plan().is_some() {
                    due.push((
                        bug.key.clone(),
                        target.origin.clone(),
                        test.map(|(_, truth, _)| *truth),
                    ));
                }
            }
        }
        for (number, (key, origin, tonight)) in (1..).zip(&due) {
            let runs = (RUNS_PER_NIGHT / due.len() as u32).max(8);
            let result = self.triage(&bugs.0[key], origin, *tonight, runs);
            let target = header.settings.target_name(origin.number);
            let result = Triaged { label: format!("triage.{number}"), number, target, ..result };
            let observation = Observation::of_triage(header, &result, name).after(&known);
            bugs.count([observation.clone()]);
            journal.observations.push(observation);
            journal.triaged.push(result);
        }
        journal
    }

    /// Runs a night on a folder, checks the invariants, and returns the records.
    fn checked_night(&mut self, folder: &Path, header: &NightHeader, has_troubles: bool) -> Bugs {
        let mut happens = |chance| has_troubles && self.random.random_bool(chance);
        let [is_killed, is_merged_twice, is_cache_lost] = [0.1, 0.3, 0.02].map(&mut happens);
        (self.is_old_release, self.is_disk_full) = (happens(0.05), happens(0.05));
        if is_cache_lost {
            let _ = std::fs::remove_dir_all(folder.join("failing-plans"));
            self.first_shown_after.clear();
        }
        let issues = self.known_issues();
        let read = || {
            let mut store = load::bug_store(folder, &[]).expect("readable");
            store.bugs.keep_declared(&issues);
            store
        };
        let mut store = read();
        let before = store.bugs.clone();
        let journal = self.night(before.clone(), (header, &header.began), is_killed).observations;
        store.bugs.count(journal.clone());
        store.save().expect("saved");
        if is_merged_twice || is_killed {
            let mut again = read().bugs;
            again.count(journal);
            assert_eq!(again, store.bugs, "a journal counts once");
        }
        self.check(&before, &store.bugs, &header.began);
        store.bugs
    }

    pub fn check(&mut self, before: &Bugs, after: &Bugs, night: &str) {
        for (key, old) in &before.0 {
            let new = &after.0[key];
            let identities = [new, old].map(|bug| bug.shown.found.undeclared_identity());
            assert_eq!((&new.key, identities[0]), (key, identities[1]));
            assert!(old.plan().is_none() || new.plan().is_some(), "{key} has lost its reproducer");
        }
        let mut issues = BTreeSet::new();
        for bug in after.0.values().filter(|bug| bug.is_open()) {
            assert!(
                issues.insert((&bug.shown.found.identity, truth_of(bug))),
                "a second issue: {after:#?}"
            );
        }
        for bug in after.0.values().filter(|bug| bug.fixed().is_some_and(|it| it.on.night == night))
        {
            let truth = truth_of(bug).expect("a reproducer");
            let proved = bug
                .targets
                .iter()
                .filter(|it| it.fixed.as_ref().is_some_and(|it| it.on.night == night));
            let targets: Vec<usize> = proved.map(|target| target.origin.number).collect();
            assert!(!self.is_old_release);
            assert!(
                targets.iter().all(|target| !self.shown.contains(&(truth, *target, self.commit))),
                "{bug:#?}"
            );
            for target in &targets {
                let last_before = self.first_shown_after.get(&(truth, *target));
                assert!(last_before.is_none_or(|last| self.commit > *last), "too early: {bug:#?}");
            }
            self.declared_fixes += u32::from(bug.shown.found.is_declared());
            let is_wrong = bug.targets.iter().any(|target| self.has(truth, target.origin.number));
            self.fixes[usize::from(is_wrong)] += 1;
        }
    }
}

/// The seed of a made-up reproducer is the number of the bug that it shows.
pub fn truth_of(bug: &Bug) -> Option<usize> {
    Some(bug.plan()?.plan["config"]["seed"].as_u64()? as usize)
}

fn issue_name(identity: &str) -> String {
    format!("our {identity}")
}

pub fn header(night: u32, targets: usize) -> NightHeader {
    let targets = (0..targets).map(|number| format!("binaries --tikv-server {number}")).collect();
    let mut header = NightHeader::now(7, NightSettings { targets, ..NightSettings::default() });
    header.began = format!("{night:03}");
    header
}

/// Each record is synced when it is written.
pub fn folder() -> tempfile::TempDir {
    tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).expect("a folder")
}

#[test]
fn records_last_and_few_answers_are_wrong() {
    let (mut fixes, mut regressions) = ([0; 2], [0; 2]);
    let mut declared_fixes = 0;
    for seed in 0..160 {
        let (mut world, folder) = (World::new(seed), folder());
        for night in 0..NIGHTS {
            world.pass_a_day();
            world.checked_night(folder.path(), &header(night, 1 + seed as usize % 2), true);
        }
        declared_fixes += world.declared_fixes;
        for answer in 0..2 {
            fixes[answer] += world.fixes[answer];
            regressions[answer] += world.regressions[answer];
        }
    }
    println!("right and wrong fixes: {fixes:?}, regressions: {regressions:?}");
    assert!(declared_fixes > 10, "{declared_fixes}");
    assert!(fixes[0] > 100 && 50 * fixes[1] < fixes[0] + fixes[1], "{fixes:?}");
    assert!(
        regressions[0] > 50 && 20 * regressions[1] < regressions[0] + regressions[1],
        "{regressions:?}"
    );
}

#[test]
fn a_repaired_bug_that_failed_in_half_of_its_runs_is_fixed_within_five_nights() {
    let mut nights_needed = Vec::new();
    for seed in 0..100 {
        let (mut world, folder) = (World::new(seed), folder());
        let bug = world.bugs.remove(0);
        world.bugs = vec![TrueBug {
            rate: 0.5,
            introduced: 0,
            partly_repaired: 99,
            repaired: [1; 2],
            ..bug
        }];
        let mut nights = (0..).map(|night| header(night, 1));
        let mut bugs = |world: &mut World| {
            world.checked_night(folder.path(), &nights.next().expect("a night"), false).0
        };
        let has_rate =
            |bug: &Bug| bug.reproducer.as_ref().is_some_and(|it| it.runs.failed >= FAILURES);
        while !bugs(&mut world).values().any(has_rate) {}
        world.change(0);
        nights_needed
            .push((1..=5).find(|_| bugs(&mut world).values().all(|bug| bug.fixed().is_some())));
    }
    assert!(nights_needed.iter().all(Option::is_some), "{nights_needed:?}");
}
