//! Thousands of nights on a made-up TiKV whose bugs are known. The runs are made up. Triage's
//! questions, the records, their rules and their files are real.
//!
//! A build differs from the last in its TiKV, its settings or its client's library. Some nights test
//! an earlier build again, and the user declares bugs and takes that back. `folder_model_tests` adds
//! what can happen to the files of whole nights.

use super::{
    tests::{declared, failed, passed, with_plan},
    *,
};
use crate::{
    attempts::sought,
    known::KnownIssue,
    ledger::{Build, Program, Record, Step},
    nightly::{
        load,
        records::header::NightHeader,
        settings::NightSettings,
        triage::{Case, Open, Work},
    },
    shrink::SoughtWithClue,
    statistics::{CONFIRMING_FAILURES, Comparison, FAILURES, Runs},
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
    /// For each answer and each rate in percent, the passes that it took.
    passes: BTreeMap<(&'static str, u32), Vec<u32>>,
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
            passes: BTreeMap::new(),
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
            self.first_shown_after.entry((bug, target)).or_insert(self.commits.len() as u32 - 1);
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
                let step = Step { target: settings.target_name(target), ..row.step.clone() };
                let label = format!("{bug}.{target}");
                rows.push((Record { label, step, builds: self.builds(), ..row }, bug, target));
            }
        }
        rows
    }

    /// Makes a step of triage. `tonight` is the bug of a test that counts as the record's.
    fn step(&mut self, case: &Case, open: Open, tonight: Option<usize>) -> Triaged {
        let mut result = case.first_result(Some(open.kind));
        let mut runs = Runs::default();
        match open.work {
            Work::RunCandidate => return self.run_candidate(case, tonight, result),
            Work::RunReproducer => {
                runs.add(self.run(truth_of(&case.bug).expect("a plan"), case.origin.number));
                result.rechecked = runs;
                result.recurred = runs.failed > 0;
            }
            Work::RunOnBaseline => {
                let truth = truth_of(&case.bug).expect("a plan");
                let rate = self.bugs[truth].rate_in_baseline;
                let has_failed = self.random.random_bool(rate);
                runs.add(if has_failed { Validity::Invalid } else { Validity::Valid });
                let so_far = case.on_baseline(&OnBaseline::default());
                let compared = so_far.with_runs(runs, case.bug.rate());
                if compared.answer == Comparison::Regression {
                    self.regressions[usize::from(rate > 0.0)] += 1;
                    self.note_passes("regression", truth, compared.runs.valid);
                }
                result.baseline = Some(compared);
            }
            Work::Search => unreachable!("every search is over"),
        }
        result
    }

    /// The folder of a made-up search begins with the number of the bug that its plan shows.
    fn run_candidate(
        &mut self,
        case: &Case,
        tonight: Option<usize>,
        mut result: Triaged,
    ) -> Triaged {
        let known = &case.bug.follow_up.candidates;
        let new = tonight.map(|truth| Candidate {
            search: Search {
                folder: format!("{truth}.{}.{}", case.night, case.origin.number),
                wanted: SoughtWithClue { sought: sought::tests::any(), clue: None },
                is_over: true,
            },
            source: String::new(),
            form: CandidateForm::Cut,
            runs: Runs::ONE_FAILURE,
            seconds: 30.0,
        });
        let new = new.filter(|new| known.iter().all(|own| !own.is_same_plan(new)));
        let best = known.iter().chain(&new).min_by_key(|own| own.seconds_per_failure() as u64);
        let Some(best) = best.cloned() else {
            return Triaged { error: Some("its plan is gone".into()), ..result };
        };
        let truth: usize = best.search.folder[..1].parse().expect("a number");
        let mut runs = Runs::default();
        runs.add(self.run(truth, case.origin.number));
        result.tries = 1;
        result.undecided = (runs.unknown > 0).then(String::new);
        result.search = Some(best.search.clone());
        result.candidates = new.into_iter().chain([Candidate { runs, ..best.clone() }]).collect();
        let rate = best.runs.merge(runs).as_rate();
        if runs.failed == 0 || rate.failed < CONFIRMING_FAILURES {
            return result;
        }
        let mut result = with_plan(result, &best.search.folder, rate);
        let plan = result.plan.as_mut().expect("a plan");
        plan.plan = json!({"config": {"seed": truth}});
        plan.search = best.search.folder;
        result
    }

    fn note_passes(&mut self, answer: &'static str, bug: usize, passes: u32) {
        let percent = (self.bugs[bug].rate * 100.0) as u32;
        self.passes.entry((answer, percent)).or_default().push(passes);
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
            let is_own = |row: &Record| {
                bug.shown.last.night == name && bug.shown.last_labels.contains(&row.label)
            };
            let unfixed = bug.targets.iter().filter(|target| target.fixed.is_none());
            for (place, target) in unfixed.enumerate() {
                let number = target.origin.number;
                let test = tests.iter().find(|(row, _, on)| is_own(row) && *on == number);
                let case = Case {
                    bug: bug.clone(),
                    origin: target.origin.clone(),
                    target: header.settings.target_name(number),
                    build: TestedBuild::of(&self.builds(), ""),
                    night: name.into(),
                    rows: test.iter().map(|(row, ..)| row.clone()).collect(),
                    steps: Vec::new(),
                    has_search_files: true,
                    is_main: place == 0,
                };
                due.push((case, test.map(|(_, truth, _)| *truth)));
            }
        }
        let steps_max = (RUNS_PER_NIGHT / due.len().max(1) as u32).max(8);
        for (mut case, tonight) in due {
            for _ in 0..steps_max {
                case.bug = bugs.0[&case.bug.key].clone();
                let Some(&open) = case.open(Some(&OnBaseline::default())).first() else { break };
                let number = journal.triaged.len() as u64 + 1;
                let result = Triaged { number, ..self.step(&case, open, tonight) };
                let observation = Observation::of_triage(header, &result, name).after(&known);
                bugs.count([observation.clone()]);
                journal.observations.push(observation);
                case.steps.push(result.clone());
                journal.triaged.push(result);
            }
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
            self.note_passes("fixed", truth, bug.fixed().map_or(0, |proof| proof.runs.valid));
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
    let mut passes: BTreeMap<_, Vec<u32>> = BTreeMap::new();
    for seed in 0..160 {
        let (mut world, folder) = (World::new(seed), folder());
        for night in 0..NIGHTS {
            world.pass_a_day();
            world.checked_night(folder.path(), &header(night, 1 + seed as usize % 2), true);
        }
        declared_fixes += world.declared_fixes;
        for (answer, own) in &world.passes {
            passes.entry(*answer).or_default().extend(own);
        }
        for answer in 0..2 {
            fixes[answer] += world.fixes[answer];
            regressions[answer] += world.regressions[answer];
        }
    }
    println!("right and wrong fixes: {fixes:?}, regressions: {regressions:?}");
    for ((answer, percent), mut all) in passes {
        all.sort_unstable();
        println!(
            "{answer}, rate {percent} %: median {} passes in {}",
            all[all.len() / 2],
            all.len()
        );
    }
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
