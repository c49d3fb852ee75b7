//! `self-test`: shows that the tester catches every defect of the embedded cluster and accuses no
//! correct one. On any other target it shows the same with a lying proxy before it.
//!
//! In: flags. Out: a table on stdout, the same as `self-test/results.json` in the runs directory
//! (`table`), and an exit code: 1 if a defect escaped or a correct run was accused, 2 if a run of
//! the correct cluster could not be decided. `trials`
//! assigns a plan to each defect, and `evidence` the evidence that the plan must bring. Each run is
//! a process of its own, as a user would start it.

pub mod evidence;
mod table;
pub mod trials;

use crate::{
    CampaignError, CommandEnd,
    attempts::{Attempts, RunResult},
    executor::{self, Campaign, Executor, Work},
    ledger::{Ledger, Record},
};
use checker::Validity;
use cluster_settings::defects::Defect;
use evidence::Accepted;
use findings::Kind;
use judge::{RunVerdict, Verdict};
use plan::config::{Lie, value_name};
use run::interrupt;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, VecDeque},
    path::PathBuf,
    time::{Duration, Instant},
};
pub(crate) use table::{TaskRow, results};
use text::words::counted;
use trials::{DefectTrial, TrialPlan};

/// The longest run.
const RUN_MAX: Duration = Duration::from_mins(10);
/// The tries of a correct run of which too little was served.
const CORRECT_TRIES_MAX: u64 = 2;
/// The time within which a defect must be caught. It counts the plans' times on an idle machine,
/// so that a busy one has as many tries.
const BUDGET_S: u64 = 60;
/// The tries that a defect has in any case.
const TRIES_MIN: u64 = 3;
/// After a run that was too short for its faults or its clients, the next takes so many times its
/// time.
const LONGER: u64 = 2;

/// A task of the self-test, and its tries so far.
#[derive(Debug)]
struct Task {
    /// The beginning of its folders' names.
    name: String,
    plan: TrialPlan,
    /// The flag that switches a defect or a lie on, and the evidence that must show it. `None` for
    /// the correct cluster, which must be valid.
    flaw: Option<(String, Accepted)>,
    tries_max: u64,
    /// The next try takes so many times the plan's time.
    times: u64,
    began: Option<Instant>,
    row: TaskRow,
}

/// A self-test in progress. Tasks are known by their place in the table.
struct Tasks<'a> {
    options: &'a SelfTest,
    seed: u64,
    waiting: VecDeque<(usize, Task)>,
    rows: BTreeMap<usize, TaskRow>,
}

/// The outcome of a task, in order of weight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum TaskOutcome {
    /// The defect was caught.
    Caught,
    /// The correct cluster was valid.
    Acquitted,
    /// The run itself failed, so nothing is known.
    Failed,
    /// The correct cluster could not be judged: unknown, or vacuous.
    Undecided,
    /// A finding was made, but not of the kind that the defect causes.
    WrongEvidence,
    /// The defect was not caught.
    Escaped,
    /// The correct cluster was judged invalid.
    Accused,
}

impl TaskOutcome {
    /// All outcomes.
    const ALL: [Self; 7] = [
        Self::Caught,
        Self::Acquitted,
        Self::Failed,
        Self::Undecided,
        Self::WrongEvidence,
        Self::Escaped,
        Self::Accused,
    ];

    /// Returns the end of a self-test whose worst outcome this is.
    pub fn end(self) -> CommandEnd {
        match self {
            Self::Caught | Self::Acquitted => CommandEnd::Judged(RunVerdict::Valid),
            Self::Failed => CommandEnd::TargetFailed,
            Self::Undecided => CommandEnd::Judged(RunVerdict::Unknown),
            Self::WrongEvidence | Self::Escaped | Self::Accused => {
                CommandEnd::Judged(RunVerdict::Invalid)
            }
        }
    }
}

/// The options of a self-test.
#[derive(Debug)]
pub struct SelfTest {
    /// The defects to catch; empty = all.
    pub only: Vec<Defect>,
    /// True for the half of the defects that is quick to find.
    pub quick: bool,
    /// The flags of another target than the embedded cluster. It has no defects, so that lies of a
    /// proxy before it must be caught instead.
    pub target: Vec<String>,
    /// The seed of every run; `None` = drawn.
    pub seed: Option<u64>,
    /// The number of concurrent runs.
    pub jobs: usize,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// Runs the tasks and prints the table.
pub fn command(options: &SelfTest) -> Result<CommandEnd, CampaignError> {
    let tasks = if options.target.is_empty() {
        tasks(&options.only, options.quick)
    } else {
        Lie::LIES.into_iter().map(Task::lie).chain([Task::correct(trials::LIES)]).collect()
    };
    run(options, tasks)
}

/// Runs only the canary and a correct cluster, for a few seconds each.
pub fn short(options: &SelfTest) -> Result<CommandEnd, CampaignError> {
    let canary = Task { tries_max: TRIES_MIN, ..Task::defect(&trials::SHORT, "canary") };
    run(options, vec![canary, Task::correct(trials::SHORT.plan)])
}

fn run(options: &SelfTest, tasks: Vec<Task>) -> Result<CommandEnd, CampaignError> {
    let (seed, count) = (options.seed.unwrap_or_else(|| rand::random::<u32>().into()), tasks.len());
    let attempts = &Attempts::new()?;
    text::result(format_args!("seed {seed}, {}", counted(count, "task")));
    table::remove(&options.runs_dir);
    let waiting = tasks.into_iter().enumerate().collect();
    let mut tasks = Tasks { options, seed, waiting, rows: BTreeMap::new() };
    Executor { jobs: options.jobs, ..Executor::new(attempts) }
        .run(&mut tasks, &mut Ledger::default())?;
    let rows: Vec<TaskRow> = tasks.rows.into_values().collect();
    table::print(&rows);
    if attempts.are_interrupted() {
        let of = |outcome: TaskOutcome| {
            (rows.iter().filter(|row| row.outcome == outcome).count() as u64, outcome.name())
        };
        let outcomes = TaskOutcome::ALL.map(of);
        let said =
            interrupt::progress_summary(rows.len() as u64, Some(count as u64), "tasks", &outcomes);
        return Err(CampaignError::Interrupted(said));
    }
    table::write(&rows, &options.runs_dir)?;
    let worst = rows.iter().map(|row| row.outcome).max().unwrap_or(TaskOutcome::Acquitted);
    Ok(worst.end())
}

/// Returns the canary, the chosen defects, and the correct cluster under the same plans.
fn tasks(only: &[Defect], quick: bool) -> Vec<Task> {
    let chosen = Defect::every().filter(|defect| only.is_empty() || only.contains(defect));
    let trials: Vec<DefectTrial> = chosen
        .map(trials::of)
        // A defect named by the user is tried, quick or not.
        .filter(|trial| trial.quick || !quick || !only.is_empty())
        .collect();
    let mut plans: Vec<TrialPlan> = Vec::new();
    for trial in &trials {
        if !plans.contains(&trial.plan) {
            plans.push(trial.plan);
        }
    }
    let canary = Task { tries_max: 1, ..Task::defect(&trials::CANARY, "canary") };
    let catches = trials.iter().map(|trial| Task::defect(trial, trial.defect.name()));
    std::iter::once(canary).chain(catches).chain(plans.into_iter().map(Task::correct)).collect()
}

impl Campaign for Tasks<'_> {
    type Label = (usize, Task);

    fn next(
        &mut self,
        _job: usize,
        _: &Ledger,
    ) -> Result<Option<executor::Task<Self::Label>>, CampaignError> {
        let Some((place, mut task)) = self.waiting.pop_front() else { return Ok(None) };
        task.began.get_or_insert_with(Instant::now);
        let mut arguments = task.arguments(self.seed.wrapping_add(task.row.tries));
        if self.options.target.starts_with(&["--target".into(), "attach".into()])
            && let Some(at) = arguments.iter().position(|word| word == "--stores")
        {
            // That cluster has its own number of stores.
            arguments.drain(at..at + 2);
        }
        arguments.extend(self.options.target.iter().cloned());
        // Some evidence depends on the list of existing keys.
        arguments.push("--per-key".into());
        let name = match (&task.flaw, task.row.tries) {
            (None, 0) => task.name.clone(),
            (_, tries) => format!("{}-{}", task.name, tries + 1),
        };
        Ok(Some(executor::Task {
            label: (place, task),
            work: Work::Command(arguments),
            folder: self.options.runs_dir.join("self-test").join(name),
            time_max: RUN_MAX,
        }))
    }

    /// These runs are meant to fail, so they get a table of their own instead of records.
    fn review(
        &mut self,
        (place, mut task): Self::Label,
        result: RunResult,
        _: Record,
    ) -> Result<Option<Record>, CampaignError> {
        if result.ended.is_none() {
            return Ok(None);
        }
        let elapsed = task.began.map_or_default(|it| it.elapsed());
        task.row.count_try(self.seed.wrapping_add(task.row.tries), elapsed);
        if task.judge(result.attempt.judged) && task.row.tries < task.tries_max {
            self.waiting.push_front((place, task));
        } else {
            text::note(task.row.in_short());
            self.rows.insert(place, task.row);
        }
        Ok(None)
    }
}

impl Task {
    fn correct(plan: TrialPlan) -> Self {
        Self {
            name: run_directory::file_name::of(&format!("correct-{}", plan.label())),
            plan,
            flaw: None,
            tries_max: CORRECT_TRIES_MAX,
            times: 1,
            began: None,
            row: TaskRow::new("correct cluster", plan, 0),
        }
    }

    fn flawed(name: &str, plan: TrialPlan, flaw: (String, Accepted)) -> Self {
        let (row, tries_max) =
            (TaskRow::new(name, plan, 0), TRIES_MIN.max(BUDGET_S / plan.takes_s));
        Self { name: name.to_owned(), flaw: Some(flaw), tries_max, row, ..Self::correct(plan) }
    }

    fn defect(trial: &DefectTrial, name: &str) -> Self {
        Self::flawed(name, trial.plan, (trial.flag(), evidence::of(trial.defect)))
    }

    fn lie(lie: Lie) -> Self {
        let name = value_name(&lie);
        Self::flawed(&name, trials::LIES, (format!("--lie={name}"), evidence::of_lie(lie)))
    }

    /// Returns the arguments that a user would type for the next try.
    fn arguments(&self, seed: u64) -> Vec<String> {
        let mut arguments = vec!["test".to_owned()];
        for flag in self.plan.flags.split(' ') {
            let seconds =
                flag.parse().ok().filter(|_: &u64| arguments.ends_with(&["--time".into()]));
            arguments.push(seconds.map_or(flag.to_owned(), |it| (it * self.times).to_string()));
        }
        arguments.push(format!("--seed={seed}"));
        arguments.extend(self.flaw.iter().map(|(flag, _)| flag.clone()));
        arguments
    }

    /// Sets the outcome from a try. Returns true if another try may improve it.
    fn judge(&mut self, judged: Result<Verdict, String>) -> bool {
        let judged = match judged {
            Ok(judged) => judged,
            Err(last_line) => {
                (self.row.outcome, self.row.says) = (TaskOutcome::Failed, last_line);
                return self.flaw.is_some();
            }
        };
        let mut says = judged.reasons.first().cloned().unwrap_or_default();
        let outcome = match (&self.flaw, judged.validity) {
            (None, Validity::Valid) => TaskOutcome::Acquitted,
            (None, Validity::Unknown) => TaskOutcome::Undecided,
            (None, Validity::Invalid) => TaskOutcome::Accused,
            (Some((_, accepted)), Validity::Invalid) => match accepted.in_run(&judged) {
                Some(shown) => {
                    says = shown;
                    TaskOutcome::Caught
                }
                None => TaskOutcome::WrongEvidence,
            },
            (Some((_, accepted)), Validity::Unknown) if accepted.may_be_undecided() => {
                accepted.in_run(&judged).map_or(TaskOutcome::Escaped, |shown| {
                    says = shown;
                    TaskOutcome::Caught
                })
            }
            (Some(_), _) => TaskOutcome::Escaped,
        };
        (self.row.outcome, self.row.says) = (outcome, says);
        if self.flaw.is_none() || lacks_faults(&judged) {
            self.times *= LONGER;
        }
        if self.flaw.is_some() {
            outcome != TaskOutcome::Caught
        } else {
            is_only_too_little(&judged)
        }
    }
}

/// Returns true if a run is unknown only because it had too little traffic, as on a busy machine.
fn is_only_too_little(judged: &Verdict) -> bool {
    judged.validity == Validity::Unknown
        && judged.has_gap()
        && !judged.is_unhealthy()
        && judged.findings.iter().all(|it| it.check != judge::OPERATIONS && it.kind != Kind::Exit)
}

/// Returns true if a run was over before all of its faults had happened, as on a busy machine.
fn lacks_faults(judged: &Verdict) -> bool {
    let planned = judged.setup.planned.values().fold(0, |sum: u64, it| sum.saturating_add(*it));
    planned > judged.nemesis.faults.len() as u64
}

#[cfg(test)]
mod tests {

    use super::*;
    use TaskOutcome::*;
    use checker::{CallKind, Finding, HistoryVerdict};

    fn judgement(validity: Validity, findings: Vec<Finding>) -> Verdict {
        Verdict {
            validity,
            checked: HistoryVerdict { findings, ..HistoryVerdict::default() },
            ..Verdict::default()
        }
    }

    /// Returns the outcome of a try, and whether it is worth another.
    fn tried(mut task: Task, judged: Result<Verdict, String>) -> (TaskOutcome, bool) {
        let is_repeated = task.judge(judged);
        (task.row.outcome, is_repeated)
    }

    #[test]
    fn a_defect_is_caught_by_its_own_evidence() {
        let task = || Task::defect(&trials::of(Defect::FailedCasWrites), "a");
        let of = |validity, findings| tried(task(), Ok(judgement(validity, findings)));
        let dirty = |failed| vec![evidence::tests::dirty(failed)];
        assert_eq!(of(Validity::Invalid, dirty(CallKind::Cas)), (Caught, false));
        assert_eq!(of(Validity::Invalid, dirty(CallKind::Put)), (WrongEvidence, true));
        assert_eq!(of(Validity::Invalid, Vec::new()), (WrongEvidence, true));
        assert_eq!(of(Validity::Valid, Vec::new()), (Escaped, true));
        assert_eq!(of(Validity::Unknown, Vec::new()), (Escaped, true));
    }

    #[test]
    fn defects_of_majorities_and_failover_must_not_show_as_other_wrong_data() {
        use Defect::{CommitWithoutMajority, NoFailover};
        let found = |check: &str, kind, name: &str| {
            let mut finding = findings::Finding::new(kind, name, "").distinguished_by(name);
            finding.check = check.into();
            finding
        };
        let of = |defect, findings: &[&findings::Finding]| {
            let mut task = Task::defect(&trials::of(defect), "a");
            task.judge(Ok(Verdict::of_findings(findings.iter().copied().cloned().collect())));
            task.row.outcome
        };
        let stale = found(judge::OPERATIONS, Kind::OldValue, "stale read");
        let write = found("majority", Kind::Violation, "write without a majority");
        let read = found("majority", Kind::Violation, "read without a majority");
        assert_eq!(of(CommitWithoutMajority, &[&read, &write]), Caught);
        assert_eq!(of(CommitWithoutMajority, &[&read]), WrongEvidence);
        assert_eq!(of(CommitWithoutMajority, &[&write, &stale]), WrongEvidence);
        for (kind, otherwise) in [(Kind::Stall, WrongEvidence), (Kind::DoubtfulStall, Escaped)] {
            let failover = found("liveness", kind, "failover");
            assert_eq!(of(NoFailover, &[&failover]), Caught);
            assert_eq!(of(NoFailover, &[&failover, &stale]), WrongEvidence);
            assert_eq!(of(NoFailover, &[&found("liveness", kind, "isolation")]), otherwise);
        }
    }

    #[test]
    fn a_correct_run_is_tried_again_only_if_too_little_was_served() {
        let of = |kinds: &[(&str, Kind)]| {
            let finding = |(check, kind): &(&str, Kind)| findings::Finding {
                check: (*check).into(),
                ..findings::Finding::new(*kind, "", "")
            };
            let verdict = Verdict::of_findings(kinds.iter().map(finding).collect());
            tried(Task::correct(trials::LIES), Ok(verdict))
        };
        let vacuous = ("traffic", Kind::Vacuous);
        assert_eq!(of(&[vacuous]), (Undecided, true));
        assert_eq!(of(&[("traffic", Kind::Inconclusive)]), (Undecided, false));
        assert_eq!(of(&[vacuous, (judge::OPERATIONS, Kind::Inconclusive)]), (Undecided, false));
        assert_eq!(of(&[vacuous, ("processes", Kind::Unhealthy)]), (Undecided, false));
        assert_eq!(of(&[vacuous, ("processes", Kind::Exit)]), (Undecided, false));
        assert_eq!(of(&[vacuous, ("recovery", Kind::NotRecovered)]), (Accused, false));
        assert_eq!(of(&[]), (Acquitted, false));
        assert_eq!(tried(Task::correct(trials::LIES), Err("no disk".into())), (Failed, false));
    }

    #[test]
    fn the_next_try_is_longer_only_if_faults_were_left_out() {
        let trial = trials::of(Defect::ForgetfulSnapshot);
        let (mut task, mut escaped) =
            (Task::defect(&trial, "a"), judgement(Validity::Valid, Vec::new()));
        let first = format!("test {} --seed=7 --defect=forgetful-snapshot", trial.plan.flags);
        task.judge(Ok(judgement(Validity::Valid, Vec::new())));
        assert_eq!(task.arguments(7).join(" "), first);
        escaped.setup.planned.insert("replicas".into(), 1);
        task.judge(Ok(escaped));
        assert!(first.contains("--time 12"));
        assert_eq!(task.arguments(7).join(" "), first.replace("--time 12", "--time 24"));
    }

    #[test]
    fn the_worst_outcome_decides_how_the_program_ends() {
        let worst = |outcomes: &[TaskOutcome]| outcomes.iter().max().expect("some").end();
        assert_eq!(worst(&[Caught, Acquitted]), CommandEnd::Judged(RunVerdict::Valid));
        assert_eq!(worst(&[Caught, Undecided, Failed]), CommandEnd::Judged(RunVerdict::Unknown));
        assert_eq!(worst(&[Undecided, Escaped]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(worst(&[Accused, Undecided]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(worst(&[Caught, Failed]), CommandEnd::TargetFailed);
    }

    #[test]
    fn every_task_can_have_a_directory_of_its_own() {
        let runs = tempfile::tempdir().expect("a directory");
        for Task { name, tries_max, .. } in tasks(&[], false) {
            std::fs::create_dir(runs.path().join(format!("{name}-{tries_max}"))).expect(&name);
        }
    }

    #[test]
    fn the_canary_comes_first_and_every_plan_is_also_run_correct() {
        let all = tasks(&[], false);
        assert_eq!((&*all[0].name, all[0].tries_max), ("canary", 1));
        let (flawed, correct): (Vec<_>, Vec<_>) = all[1..].iter().partition(|it| it.flaw.is_some());
        assert_eq!(flawed.len(), Defect::every().count());
        assert!(flawed.iter().all(|task| correct.iter().any(|it| it.plan == task.plan)));
        let one = tasks(&[Defect::LongLease], true);
        assert_eq!(one.len(), 3, "the canary, the defect and the correct cluster: {one:?}");
    }
}
