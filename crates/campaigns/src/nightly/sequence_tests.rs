//! Sequences of nights with kills, changes of build, lost shards and undecided runs. The runs are
//! made up, and all that begins, resumes, records and merges a night is real.

use super::{
    MergeOptions, load,
    merge::{
        merged,
        shards::{ShardNight, Shards},
    },
    records::{
        clock,
        folders::{self, JOURNAL},
        header::NightHeader,
        journal::NightJournal,
        nights::{Nights, all_in},
        results::Results,
        summary::Summary,
    },
    scheduling::agenda_tests::agenda,
    settings::{NightSettings, NightlyOptions, matrix::Matrix},
    start,
    steps::{evidence::Evidence, recorder, self_test_try::SelfTest},
    views::outputs,
};
use crate::{
    CampaignError, CommandEnd, ExitCodes,
    agenda::{Group, Series, Test},
    ledger::{Builds, Record, Role, RunOutcome, Step, builds::tests::tikv, tests::record},
    markdown_text::tests::seeded,
};
use findings::{Finding, Kind};
use histories::Shard;
use judge::{KeysListed, Verdict};
use plan::{Plan, config::Config};
use proptest::{collection::vec, option::weighted, prelude::*, sample::select};
use run_directory::RunDirectory;
use std::{
    cell::RefCell,
    fs,
    path::{Path, PathBuf},
};

const CODES: ExitCodes = ExitCodes::EXAMPLE;
const TARGET: &str = "embedded";

#[derive(Debug, Clone, Copy, PartialEq)]
enum Run {
    Valid,
    TooShort,
    UndecidedAudit,
    Failed,
}

/// The moments of a step at which a job can be killed.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Moment {
    Running,
    HasVerdict,
    Archiving,
    CheckingAgain,
    Ended,
}

/// What happens on one machine in one night.
#[derive(Debug, Clone, Default)]
struct Job {
    is_lost: bool,
    has_other_build: bool,
    /// Later runs are valid.
    runs: Vec<Run>,
    kill: Option<(usize, Moment)>,
}

#[derive(Debug, Clone)]
struct Night {
    build: u8,
    jobs: Vec<Job>,
}

/// A run that really took place.
struct Fact {
    build: String,
    step: Step,
    run: Run,
    /// The folder of its nightly run.
    night: PathBuf,
    /// The identity of its failure, if it had one.
    bug: String,
}

struct World {
    folder: tempfile::TempDir,
    shards: u32,
    facts: Vec<Fact>,
}

fn any_night() -> impl Strategy<Value = Night> {
    use Moment::*;
    use Run::*;
    let run = prop_oneof![6 => Just(Valid), 3 => Just(TooShort), 2 => Just(UndecidedAudit), 1 => Just(Failed)];
    let kill = (0..7_usize, select(vec![Running, HasVerdict, Archiving, CheckingAgain, Ended]));
    let job = (
        prop::bool::weighted(0.15),
        prop::bool::weighted(0.1),
        vec(run, 0..8),
        weighted(0.4, kill),
        any::<bool>(),
    );
    let job = job.prop_map(|(is_lost, has_other_build, mut runs, kill, fails_then)| {
        if let Some(run) = kill.filter(|_| fails_then).and_then(|(at, _)| runs.get_mut(at)) {
            *run = Failed;
        }
        Job { is_lost, has_other_build, runs, kill }
    });
    (0..2_u8, vec(job, 2)).prop_map(|(build, jobs)| Night { build, jobs })
}

fn short_plan() -> Plan {
    let mut config = Config { time_ms: 1_000, ..Config::default() };
    config.nemesis.faults.clear();
    Plan::draw(config).expect("a plan")
}

fn parse(settings: &NightSettings) -> super::ParsedSettings {
    super::settings::fixtures::all_as(settings, &short_plan().config)
}

/// A standard test, two probes, and two groups of two rounds.
fn matrix() -> Matrix {
    let test = |label: String, role| Test::of_plan(label, Step::new(role, TARGET), short_plan());
    let probes = ["a", "b"].map(|it| test(it.into(), Role::Probe { name: it.into() }));
    let standard = test("standard".into(), Role::StandardTest);
    let mut matrix = Matrix::of_probes(probes.into_iter().chain([standard]).map(Ok));
    let round = |number| test(format!("round-{number}"), Role::Round { number });
    let waiting =
        (0..2).map(|place| Group { place, rounds: [1, 2].map(|it| round(2 * place + it)).into() });
    matrix.rounds = vec![Series { waiting: waiting.collect(), planner: None, next_place: 2 }];
    matrix
}

fn shows(night: &Path, bug: &str) -> bool {
    let listed = Summary::read(night)
        .is_some_and(|it| it.findings.iter().any(|it| it.found.identity.as_str() == bug));
    listed && fs::read_to_string(night.join("junit.xml")).is_ok_and(|it| it.contains("<failure"))
}

impl World {
    fn out(&self, shard: Shard) -> PathBuf {
        self.folder.path().join(shard.number.to_string())
    }

    /// Returns the night's summary, unless no command came to its end.
    fn night(&mut self, night: &Night) -> Option<Summary> {
        clock::tests::pass_a_day();
        let all: Vec<Shard> = Shard { number: 1, of: self.shards }.all().collect();
        let mut last = None;
        for (shard, job) in all.iter().zip(&night.jobs).filter(|(_, job)| !job.is_lost) {
            // A shard can be alone with its build, but the first has the night's.
            let suffix = if job.has_other_build && shard.number > 1 { "+" } else { "" };
            last = self.job(*shard, &format!("{}{suffix}", night.build), job);
        }
        if self.shards == 1 {
            return last;
        }
        let args = MergeOptions::new(Vec::new(), self.folder.path().join("merged"), CODES);
        let open = |folder: PathBuf| {
            let journal =
                NightJournal::open(&folder.join(JOURNAL)).expect("readable").expect("begun");
            ShardNight::new(folder, journal, &args.out).expect("readable")
        };
        let shards = all.iter().filter_map(|it| all_in(&self.out(*it)).pop()).map(open).collect();
        let now = clock::now();
        let shards = Shards::of(shards, &args.out, now);
        match shards.and_then(|shards| merged(shards, &args, now, &|_| Ok(matrix()))) {
            Err(CampaignError::NoShards) => None,
            results => Some(outputs::write(&results.expect("merged")).expect("written")),
        }
    }

    fn job(&mut self, shard: Shard, build: &str, job: &Job) -> Option<Summary> {
        let settings = NightSettings {
            targets: vec![TARGET.into()],
            sweep: Some(true),
            ..NightSettings::default()
        };
        let mut args = NightlyOptions::new(settings, self.out(shard), PathBuf::new(), CODES);
        args.shard = shard;
        let (nights, builds) =
            (Nights::open(&args.out).expect("opened"), vec![tikv(TARGET, build)]);
        let stored = load::stored(&args.out).expect("readable");
        let mut results =
            start::begin(&args, &nights, NightHeader::of_options(&args, 7), stored, || {
                Ok(Builds::of(&builds))
            })
            .expect("begun");
        results.matrix = matrix();
        results.matrix.keep(shard);
        if let Some(it) = SelfTest::next(&results.journal.header, &results.journal.rows) {
            let row = Record { outcome: RunOutcome::Valid, builds: builds.clone(), ..it.row() };
            recorder::ended(&mut results, row).expect("recorded");
        }
        let Results { journal, matrix, past, folder, .. } = &results;
        let mut agenda = agenda((&journal.header, &journal.rows), matrix, (past, &args.out), parse);
        let (evidence, results) = (Evidence::of(folder, journal), RefCell::new(results));
        for number in 0.. {
            let Some(test) = agenda.next(0, 0).expect("planned") else { break };
            let run = job.runs.get(number).copied().unwrap_or(Run::Valid);
            let kill = job.kill.filter(|(at, _)| *at == number).map(|(_, moment)| moment);
            let first = Record { builds: builds.clone(), ..Record::of_test(&test) };
            let row = self.step((&results, &evidence), first, (run, build), kill)?;
            agenda.learn(row.ended(), Some(&test.cell));
        }
        let mut results = results.into_inner();
        results.journal.is_over().expect("recorded");
        Some(outputs::write(&results).expect("written"))
    }

    /// Returns `None` if the job is killed.
    fn step(
        &mut self,
        (results, evidence): (&RefCell<Results>, &Evidence),
        mut row: Record,
        (run, build): (Run, &str),
        kill: Option<Moment>,
    ) -> Option<Record> {
        let survives = |moment| (kill != Some(moment)).then_some(());
        let folder = folders::run(&evidence.night, &row.label).expect("a folder");
        let _ = fs::remove_dir_all(&folder);
        recorder::begun(&mut results.borrow_mut(), &row).expect("recorded");
        let files = RunDirectory::create(&folder, "run").expect("created");
        fs::write(files.plan(), short_plan().to_json().expect("JSON")).expect("written");
        survives(Moment::Running)?;

        let mut judged = Verdict::of_nothing("");
        let finding = match run {
            Run::Failed => Some(
                Finding::new(Kind::Episode, "", "").distinguished_by(&self.facts.len().to_string()),
            ),
            Run::TooShort => Some(Finding::new(Kind::Vacuous, "", "")),
            Run::Valid | Run::UndecidedAudit => None,
        };
        let bug = finding.iter().map(|it| it.identity.clone()).collect::<String>();
        judged.findings = Vec::from_iter(finding);
        judged.write(&files.verdict(), KeysListed::Remarkable).expect("written");
        let (step, night) = (row.step.clone(), evidence.night.clone());
        self.facts.push(Fact { build: build.into(), step, run, night, bug: bug.clone() });
        survives(Moment::HasVerdict)?;

        row.exit_code = Some(CODES.of(CommandEnd::Judged(judged.result())).into());
        row.outcome = RunOutcome::of_code(row.exit_code, CODES);
        let mut record = record(judged.findings.clone());
        let is_undecided = run == Run::UndecidedAudit && row.step.is_round();
        record.undecided_audit = is_undecided.then(|| "why".into());
        row.add_verdict(record, &short_plan());
        let kept = evidence.keep(&files, &mut row, |row| {
            if run == Run::Failed {
                recorder::found(&mut results.borrow_mut(), row)?;
            }
            survives(Moment::Archiving).ok_or(CampaignError::NoShards)
        });
        assert!(run != Run::Failed || shows(&evidence.night, &bug), "{bug} is recorded at once");
        kept.ok().and(survives(Moment::CheckingAgain))?;
        let row = recorder::ended(&mut results.borrow_mut(), row).expect("recorded");
        survives(Moment::Ended).map(|()| row)
    }

    /// Asserts that runs of this build, and only those, have tested what a pass stands for.
    fn assert_tested(&self, summary: &Summary, build: &str) {
        assert_eq!(summary.builds, [tikv(TARGET, build)]);
        let last = Shard { number: 1, of: self.shards }.all().map(|it| all_in(&self.out(it)).pop());
        let last: Vec<PathBuf> = last.map(|it| it.expect("every shard ran")).collect();
        let own: Vec<&Fact> = self.facts.iter().filter(|it| last.contains(&it.night)).collect();
        assert!(own.iter().all(|it| it.run != Run::Failed));
        let decided = || own.iter().filter(|it| it.build == build && it.run != Run::TooShort);
        assert!(decided().any(|it| it.step.role == Role::StandardTest));
        let rounds = || decided().filter(|it| it.step.is_round());
        assert!(
            rounds().count() >= 2
                && own
                    .iter()
                    .filter(|it| it.step.is_round() && it.run != Run::UndecidedAudit)
                    .count()
                    >= 2
        );
    }

    fn assert_nothing_lost(&self) {
        for Fact { night, bug, .. } in self.facts.iter().filter(|it| it.run == Run::Failed) {
            assert!(shows(night, bug), "{bug}");
            let rows = Summary::read(night).expect("a summary").rows;
            let row =
                rows.iter().find(|it| it.findings.iter().any(|it| it.identity.as_str() == bug));
            assert!(
                row.and_then(|it| it.archive.as_ref()).is_some_and(|it| night.join(it).is_file())
            );
            assert!(
                fs::read_dir(night.with_file_name("failing-plans")).is_ok_and(|it| it.count() > 0)
            );
        }
    }
}

proptest! {
    #![proptest_config(seeded(48))]

    #[test]
    fn no_night_passes_without_testing_its_build_and_no_failure_is_lost(
        nights in vec(any_night(), 1..5),
        shards in 1..3_u32,
    ) {
        // Each step syncs several files.
        let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
        let mut world = World { folder: folder.expect("a folder"), shards, facts: Vec::new() };
        for night in &nights {
            if let Some(summary) = world.night(night).filter(|it| it.exit_code == 0) {
                prop_assert!(night.jobs[..shards as usize].iter().all(|it| !it.is_lost));
                world.assert_tested(&summary, &night.build.to_string());
            }
        }
        // Whatever came before, a good night on a new build passes.
        let good = world.night(&Night { build: 9, jobs: vec![Job::default(); 2] }).expect("a summary");
        prop_assert_eq!(good.exit_code, 0);
        world.assert_tested(&good, "9");
        world.assert_nothing_lost();
    }
}
