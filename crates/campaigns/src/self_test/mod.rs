//! `self-test`: shows that the tester catches every defect of the embedded cluster and accuses no
//! correct one. On any other target it shows the same with a lying proxy before it.
//!
//! In: flags. Out: a table on stdout, the same as `self-test/results.json` in the runs directory
//! (`table`), and an exit code: 1 if a defect escaped or a correct run was accused, 2 if a run of
//! the correct cluster could not be decided. `trials`
//! assigns a plan to each defect, and `evidence` the evidence that the plan must bring. Each run is
//! a process of its own (`attempt`), as a user would start it.

mod attempt;
pub mod evidence;
#[cfg(test)]
mod least;
mod table;
pub mod trials;

use crate::{CampaignError, CommandEnd, jobs::in_parallel, plural::counted};
use attempt::{Judged, JudgedTask, Runner, TaskRun};
use checker::Validity;
use cluster::defects::Defect;
use evidence::Accepted;
use judge::RunVerdict;
use plan::config::{Lie, value_name};
use run::interrupt::{self, SignalListener, Urgency};
use serde::{Deserialize, Serialize};
use std::{
    collections::VecDeque,
    path::PathBuf,
    sync::{Mutex, PoisonError},
    time::Instant,
};
pub use table::{TaskRow, results};
use trials::{DefectTrial, TrialPlan};

/// The time within which a defect must be caught. It counts the plans' times on an idle machine,
/// so that a busy one has as many tries.
const BUDGET_S: u64 = 60;
/// The tries that a defect has in any case.
const TRIES_MIN: u64 = 3;
/// After a run that was too short for its faults or its clients, the next takes so many times its
/// time.
const LONGER: u64 = 2;

/// A task of the self-test.
#[derive(Debug, Clone, Copy)]
enum Task {
    /// One run of the canary, which must be invalid.
    Canary,
    /// A defect must be caught.
    Catch(DefectTrial),
    /// A lie of a proxy before the target must be caught.
    CatchLie(Lie),
    /// The correct cluster must be valid.
    Acquit(TrialPlan),
}

/// The outcome of a task, in order of weight.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskOutcome {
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
        let lies = Lie::LIES.into_iter().map(Task::CatchLie);
        lies.chain([Task::Acquit(trials::LIES)]).collect()
    };
    let seed = options.seed.unwrap_or_else(|| u64::from(rand::random::<u32>()));
    let listener = SignalListener::start()?;
    let interrupt = listener.interrupt();
    let dir = options.runs_dir.join("self-test");
    let runner = Runner::new(dir, options.target.clone(), interrupt.clone())?;
    terminal::result(format_args!("seed {seed}, {}", counted(tasks.len(), "task")));
    let rows = side_by_side(&tasks, options.jobs, |task| task.carry_out(&runner, seed))?;
    table::print(&rows);
    if interrupt.urgency() != Urgency::None {
        let of = |outcome: TaskOutcome| {
            (rows.iter().filter(|row| row.outcome == outcome).count() as u64, outcome.name())
        };
        let outcomes = TaskOutcome::ALL.map(of);
        let of = Some(tasks.len() as u64);
        let said = interrupt::progress_summary(rows.len() as u64, of, "tasks", &outcomes);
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
    let catches = trials.into_iter().map(Task::Catch);
    std::iter::once(Task::Canary)
        .chain(catches)
        .chain(plans.into_iter().map(Task::Acquit))
        .collect()
}

/// Runs tasks, at most `jobs` at a time, and returns the rows in the order of the tasks.
fn side_by_side(
    tasks: &[Task],
    jobs: usize,
    carry_out: impl Fn(&Task) -> Result<Option<TaskRow>, CampaignError> + Sync,
) -> Result<Vec<TaskRow>, CampaignError> {
    let queue: Mutex<VecDeque<usize>> = Mutex::new((0..tasks.len()).collect());
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).pop_front();
    let work = |_| {
        let mut rows = Vec::new();
        while let Some(place) = next() {
            if let Some(row) = carry_out(&tasks[place])? {
                terminal::note(row.in_short());
                rows.push((place, row));
            }
        }
        Ok(rows)
    };
    let mut rows: Vec<_> = in_parallel(jobs, work)?.into_iter().flatten().collect();
    rows.sort_by_key(|(place, _)| *place);
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}

impl Task {
    /// Runs the task; `None` if it was interrupted.
    fn carry_out(&self, runner: &Runner, seed: u64) -> Result<Option<TaskRow>, CampaignError> {
        match self {
            Self::Canary => {
                let trial = trials::CANARY;
                let sought = Sought { tries_max: 1, ..Sought::of(&trial, "canary") };
                catch(&sought, runner, seed)
            }
            Self::Catch(trial) => catch(&Sought::of(trial, trial.defect.name()), runner, seed),
            Self::CatchLie(lie) => {
                let name = value_name(lie);
                let sought = Sought {
                    flaw: format!("--lie={name}"),
                    what: name,
                    plan: trials::LIES,
                    accepted: evidence::of_lie(*lie),
                    tries_max: u64::MAX,
                };
                catch(&sought, runner, seed)
            }
            Self::Acquit(plan) => acquit(*plan, runner, seed),
        }
    }
}

/// A defect or a lie to catch.
struct Sought {
    what: String,
    /// The flag that switches it on.
    flaw: String,
    plan: TrialPlan,
    accepted: Accepted,
    tries_max: u64,
}

impl Sought {
    fn of(trial: &DefectTrial, what: &str) -> Self {
        Self {
            what: what.to_owned(),
            flaw: trial.flag(),
            plan: trial.plan,
            accepted: evidence::of(trial.defect),
            tries_max: u64::MAX,
        }
    }
}

/// Tries until it is caught or its time is over.
fn catch(sought: &Sought, runner: &Runner, seed: u64) -> Result<Option<TaskRow>, CampaignError> {
    let begun = Instant::now();
    let mut row = TaskRow::new(&sought.what, sought.plan, seed);
    let mut times = 1;
    loop {
        let attempt = TaskRun {
            label: format!("{}-{}", sought.what, row.tries + 1),
            plan: sought.plan,
            flaw: Some(sought.flaw.clone()),
            seed: seed.wrapping_add(row.tries),
            times,
        };
        let Some(judged) = runner.run(&attempt)? else { return Ok(None) };
        row.note(&attempt, &judged, begun.elapsed());
        (row.outcome, row.says) = verdict_on_flaw(&judged, &sought.accepted);
        let is_caught = row.outcome == TaskOutcome::Caught;
        let is_over = row.tries >= TRIES_MIN && (row.tries + 1) * sought.plan.takes_s > BUDGET_S;
        if is_caught || is_over || row.tries >= sought.tries_max {
            return Ok(Some(row));
        }
        if judged.judgement.is_some_and(|it| it.lacks_faults()) {
            times *= LONGER;
        }
    }
}

fn verdict_on_flaw(judged: &Judged, accepted: &Accepted) -> (TaskOutcome, String) {
    let Some(judgement) = &judged.judgement else {
        return (TaskOutcome::Failed, judged.last_line.clone());
    };
    if judgement.validity != Validity::Invalid {
        return (TaskOutcome::Escaped, judgement.reasons.first().cloned().unwrap_or_default());
    }
    let shown = accepted.in_judgement(judgement);
    match shown {
        Some(shown) => (TaskOutcome::Caught, shown),
        None => {
            (TaskOutcome::WrongEvidence, judgement.reasons.first().cloned().unwrap_or_default())
        }
    }
}

/// The tries of a correct run of which too little was served.
const CORRECT_TRIES_MAX: u64 = 2;

/// Runs the correct cluster: once, and once more if too little was served to judge it.
fn acquit(plan: TrialPlan, runner: &Runner, seed: u64) -> Result<Option<TaskRow>, CampaignError> {
    let begun = Instant::now();
    let mut row = TaskRow::new("correct cluster", plan, seed);
    let mut times = 1;
    loop {
        let label = match row.tries {
            0 => format!("correct-{}", plan.label()),
            tries => format!("correct-{}-{}", plan.label(), tries + 1),
        };
        let seed = seed.wrapping_add(row.tries);
        let attempt = TaskRun { label, plan, flaw: None, seed, times };
        let Some(judged) = runner.run(&attempt)? else { return Ok(None) };
        row.note(&attempt, &judged, begun.elapsed());
        (row.outcome, row.says) = verdict_on_correct(&judged);
        if row.tries >= CORRECT_TRIES_MAX || !is_worth_another_try(&judged) {
            return Ok(Some(row));
        }
        times *= LONGER;
    }
}

fn verdict_on_correct(judged: &Judged) -> (TaskOutcome, String) {
    let Some(judgement) = &judged.judgement else {
        return (TaskOutcome::Failed, judged.last_line.clone());
    };
    let outcome = match judgement.validity {
        Validity::Valid => TaskOutcome::Acquitted,
        Validity::Unknown => TaskOutcome::Undecided,
        Validity::Invalid => TaskOutcome::Accused,
    };
    (outcome, judgement.reasons.first().cloned().unwrap_or_default())
}

/// Returns true if nothing but too little traffic keeps a correct run from being valid.
fn is_worth_another_try(judged: &Judged) -> bool {
    judged.judgement.as_ref().is_some_and(JudgedTask::is_only_too_little)
}

#[cfg(test)]
mod tests {
    use super::*;
    use checker::{CallKind, Finding, Verdict};
    use serde::de::IgnoredAny;

    fn outcome(defect: Defect, validity: Validity, findings: Vec<Finding>) -> TaskOutcome {
        let checked = Verdict { findings, ..Verdict::default() };
        let judged = Judged::of(validity, Vec::new(), checked);
        verdict_on_flaw(&judged, &evidence::of(defect)).0
    }

    fn dirty(failed: CallKind) -> Vec<Finding> {
        vec![evidence::tests::dirty(failed)]
    }

    #[test]
    fn a_defect_is_caught_by_its_own_evidence() {
        let defect = Defect::FailedCasWrites;
        let of = |validity, findings| outcome(defect, validity, findings);
        assert_eq!(of(Validity::Invalid, dirty(CallKind::Cas)), TaskOutcome::Caught);
        assert_eq!(of(Validity::Invalid, dirty(CallKind::Put)), TaskOutcome::WrongEvidence);
        assert_eq!(of(Validity::Invalid, Vec::new()), TaskOutcome::WrongEvidence);
        assert_eq!(of(Validity::Valid, Vec::new()), TaskOutcome::Escaped);
        assert_eq!(of(Validity::Unknown, Vec::new()), TaskOutcome::Escaped);
    }

    #[test]
    fn a_correct_run_is_tried_again_only_if_too_little_was_served() {
        use TaskOutcome::{Accused, Acquitted, Undecided};
        let reported = |change: &dyn Fn(&mut JudgedTask)| {
            let mut judged = Judged::of(Validity::Unknown, Vec::new(), Verdict::default());
            let judgement = judged.judgement.as_mut().expect("a judgement");
            judgement.vacuous = true;
            change(judgement);
            (verdict_on_correct(&judged).0, is_worth_another_try(&judged))
        };
        assert_eq!(reported(&|_| {}), (Undecided, true));
        assert_eq!(reported(&|it| it.vacuous = false), (Undecided, false));
        assert_eq!(reported(&|it| it.checked.validity = Validity::Unknown), (Undecided, false));
        assert_eq!(reported(&|it| it.not_whole = Some(IgnoredAny)), (Undecided, false));
        assert_eq!(reported(&|it| it.ended_by_themselves.push(IgnoredAny)), (Undecided, false));
        assert_eq!(reported(&|it| it.validity = Validity::Invalid), (Accused, false));
        assert_eq!(reported(&|it| it.validity = Validity::Valid), (Acquitted, false));
        let failed = Judged { judgement: None, last_line: "no disk".into() };
        assert!(!is_worth_another_try(&failed));
    }

    #[test]
    fn the_worst_outcome_decides_how_the_program_ends() {
        use TaskOutcome::*;
        let worst = |outcomes: &[TaskOutcome]| outcomes.iter().max().expect("some").end();
        assert_eq!(worst(&[Caught, Acquitted]), CommandEnd::Judged(RunVerdict::Valid));
        assert_eq!(worst(&[Caught, Undecided, Failed]), CommandEnd::Judged(RunVerdict::Unknown));
        assert_eq!(worst(&[Undecided, Escaped]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(worst(&[Accused, Undecided]), CommandEnd::Judged(RunVerdict::Invalid));
        assert_eq!(worst(&[Caught, Failed]), CommandEnd::TargetFailed);
    }

    #[test]
    fn the_canary_comes_first_and_every_plan_is_also_run_correct() {
        let all = tasks(&[], false);
        assert!(matches!(all[0], Task::Canary));
        let catches = all.iter().filter(|task| matches!(task, Task::Catch(_))).count();
        assert_eq!(catches, Defect::every().count());
        for task in &all {
            if let Task::Catch(trial) = task {
                let acquitted = |it: &Task| matches!(it, Task::Acquit(plan) if *plan == trial.plan);
                assert!(all.iter().any(acquitted));
            }
        }
        let one = tasks(&[Defect::LongLease], true);
        assert_eq!(one.len(), 3, "the canary, the defect and the correct cluster: {one:?}");
    }
}
