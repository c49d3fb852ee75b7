//! A search as a campaign: takes plans from a [`Source`] until its deadline, and reports each result.
//!
//! It counts the runs, names known bugs, appends to the regressions file and chooses the runs to keep.

use super::{Fix, Fuzzing, Space, printing, regressions::Regressions, sweep::Summary};
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, RunResult, time_max},
    bug_report,
    coverage::RunsCounted,
    executor::{Campaign, Executor, Task, Work},
    gaps::request_name,
    seed_shards::SeedRecord,
};
use checker::Validity;
use findings::{Standing, Topic, known_names, standing};
use judge::{Assessment, RunVerdict};
use nemesis::FaultSpec;
use plan::{
    Plan,
    config::{ClientName, ReplicaRead, value_name},
};
use run::{consent, interrupt};
use run_directory::shown;
use std::{
    collections::BTreeSet,
    path::Path,
    time::{Duration, Instant},
};
use targets::heal;

/// The number of plans in a row that cannot be executed before a search gives up.
const NOT_CARRIED_OUT_MAX: u64 = 10;
/// A probe that would be cut shorter than this by `--for` is not begun.
const SHORTEST_PROBE: Duration = Duration::from_secs(4);

/// A plan and where it comes from.
pub(super) struct Candidate {
    pub label: Label,
    pub seed: u64,
    pub plan: Plan,
}

/// The origin of a plan.
#[derive(Debug, Clone, Copy)]
pub(super) enum Label {
    /// The seed and the space give the plan, so a failure can be kept as a regression.
    Random { run: u64 },
    /// The plan depends on earlier runs.
    Guided { run: u64 },
    /// A step of the sweep.
    Probe(&'static str),
    /// The plan of a bug that was declared fixed.
    Fix(&'static str),
}

/// What a source has next.
pub(super) enum Next {
    Run(Box<Candidate>),
    /// A probe that the machine or the build cannot run, and the reason.
    Skip(&'static str, String),
    End,
}

/// Yields the plans of a search.
pub(super) trait Source: Send {
    /// Returns the next plan of a job. It should not last longer than `time_left`.
    fn next(&mut self, job: usize, time_left: Duration) -> Result<Next, CampaignError>;

    /// Takes the result of a plan. Returns a sentence to print if the plan failed.
    fn learn(&mut self, _candidate: &Candidate, _judgement: &Assessment) -> Option<String> {
        None
    }

    /// Prints what the search has tested and found. `elapsed` is the sum over all jobs.
    fn conclude(&self, _summary: &Summary, _elapsed: Duration, _runs_dir: &Path) {}
}

/// The failures that do not fail a search.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Tolerated {
    Nothing,
    KnownBugs,
    /// Those that a function of a released caller names.
    Named(crate::compat::KnownByCaller),
}

impl Tolerated {
    /// Returns the known bugs of a run in a few words, if it has no other failure.
    fn names(self, plan: &Plan, attempt: &Attempt) -> Option<String> {
        let names = Vec::from_iter(known_names(attempt.findings()));
        match self {
            Self::Named(known) => known.names(plan, attempt.judged.as_ref().ok()?),
            Self::Nothing => None,
            _ if attempt.validity() != Validity::Invalid => None,
            _ if standing(attempt.findings()) == Standing::Failed => None,
            _ if names.len() > 1 => Some(format!("{} bugs", names.len())),
            Self::KnownBugs => Some(names.concat()),
        }
    }
}

struct Search<'a, S> {
    fuzzing: &'a Fuzzing,
    jobs: u32,
    tolerated: Tolerated,
    attempts: &'a Attempts,
    source: S,
    /// The bugs that were declared fixed, and those whose plans have not begun.
    fixed: Vec<String>,
    fixes: std::slice::Iter<'a, Fix>,
    started: Instant,
    seeds: SeedRecord,
    regressions: Regressions,
    coverage: RunsCounted,
    summary: Summary,
    /// The clusters' working time, by their own clocks.
    worked: Duration,
    not_carried_out_in_a_row: u64,
}

/// Runs a search. `source` gets the seeds that failed earlier, each with the space that gives its plan.
pub(super) fn run<S: Source>(
    fuzzing: &Fuzzing,
    jobs: u32,
    tolerated: Tolerated,
    fixes: &[Fix],
    probes: &[String],
    source: impl FnOnce(Vec<(u64, Space)>) -> S,
) -> Result<RunVerdict, CampaignError> {
    let Fuzzing { seed, runs_max, guided, space, shard, runs_dir, .. } = fuzzing;
    let regressions = Regressions::open(runs_dir)?;
    printing::beginning(fuzzing, &regressions);
    crate::compat::note_unused_corpus(runs_dir);
    heal::before_a_run()?;
    fixes.iter().filter_map(Fix::warning).for_each(terminal::note);
    let bugs: Vec<String> = fixes.iter().map(|it| it.bug.to_owned()).collect();
    let mut shared =
        serde_json::json!({ "seed": seed, "runs": runs_max, "guided": guided, "space": space });
    if !bugs.is_empty() {
        shared["fixed"] = bugs.clone().into();
    }
    let attempts = &Attempts::new()?;
    let mut search = Search {
        fuzzing,
        jobs,
        tolerated,
        attempts,
        fixed: bugs,
        fixes: fixes.iter(),
        started: Instant::now(),
        source: source(regressions.failed_in(space)),
        seeds: SeedRecord::begin(&shared, *shard, runs_dir),
        regressions,
        coverage: RunsCounted::new(runs_dir),
        summary: Summary::default(),
        worked: Duration::ZERO,
        not_carried_out_in_a_row: 0,
    };
    search.seeds.gaps.not_tested = named(space, fixes, probes);
    // A run on real TiKV is too dear to continue after a violation.
    let (jobs, fail_fast) = (jobs as usize, search.is_real());
    Executor { attempts, jobs, fail_fast }.run(&mut search)?;
    search.conclude()
}

/// Returns what the user named, and some run must therefore test.
fn named(space: &Space, fixes: &[Fix], probes: &[String]) -> BTreeSet<String> {
    let Space { profile, target, .. } = space;
    let faults = profile.faults.iter().filter_map(|it| FaultSpec::named(it));
    // The default of a search without a profile names nothing.
    let workloads = profile.workloads.iter().filter(|_| !profile.is_broad());
    let read_modes = profile.replica_reads.iter().filter(|_| !profile.is_broad());
    // A simulation has only the direct client.
    let clients = profile.libraries.iter().filter(|_| !target.capabilities().virtual_time);
    faults
        .map(|it| request_name(Topic::Fault, it.name))
        .chain(profile.operations.iter().map(|it| request_name(Topic::Operation, it.name())))
        .chain(
            workloads.map(|it| request_name(Topic::Setting, &format!("--workload {}", it.name()))),
        )
        .chain(read_modes.map(|it| read_mode_name(*it)))
        .chain(clients.map(|it| client_name(*it)))
        .chain(fixes.iter().map(|it| Fix::name(it.bug)))
        .chain(probes.iter().map(|it| probe_name(it)))
        .collect()
}

fn read_mode_name(mode: ReplicaRead) -> String {
    format!("the read mode {}", value_name(&mode))
}

fn client_name(client: ClientName) -> String {
    format!("the client {}", value_name(&client))
}

/// Returns what a run with a verdict has tested by its plan alone.
fn tested_by(plan: &Plan) -> impl Iterator<Item = String> {
    let it = &plan.config.workload;
    // The crate's transactions are always as shipped.
    let is_stock = it.client == ClientName::TikvClient && it.name.is_transactional();
    let stock = is_stock.then(|| client_name(ClientName::TikvClientStock));
    [read_mode_name(it.replica_read), client_name(it.client)].into_iter().chain(stock)
}

fn probe_name(probe: &str) -> String {
    format!("the probe {probe}")
}

impl<S: Source> Campaign for Search<'_, S> {
    type Label = (Box<Candidate>, Instant);

    fn next(&mut self, job: usize) -> Result<Option<Task<Self::Label>>, CampaignError> {
        loop {
            match self.next_plan(job)? {
                Next::End => break,
                Next::Skip(probe, reason) => self.summary.skip(probe, &reason),
                Next::Run(candidate) => {
                    printing::start(&candidate, self.started.elapsed());
                    consent::risks(&candidate.plan).iter().for_each(terminal::result);
                    return Ok(Some(Task {
                        work: Work::Plan(Box::new(candidate.plan.clone())),
                        folder: self.fuzzing.runs_dir.clone(),
                        time_max: time_max(&candidate.plan),
                        label: (candidate, Instant::now()),
                    }));
                }
            }
        }
        Ok(None)
    }

    fn record(
        &mut self,
        (candidate, began): Self::Label,
        RunResult { mut attempt, .. }: RunResult,
    ) -> Result<(), CampaignError> {
        let (Candidate { label, seed, plan }, fuzzing) = (&*candidate, self.fuzzing);
        attempt.judged = attempt.judged.map(|it| it.with_fixed(&self.fixed));
        let is_unfixed = self.unfixed(&attempt).is_some();
        let is_invalid = attempt.validity() == Validity::Invalid || is_unfixed;
        if self.attempts.are_interrupted() && !is_invalid {
            // The judgement covers only a part of the plan.
            self.discard(attempt);
            return Ok(());
        }
        let judgement = attempt.judged.as_ref().ok().filter(|_| !matches!(label, Label::Fix(_)));
        let remark = judgement.and_then(|it| self.source.learn(&candidate, it));
        let known = self.tolerated.names(plan, &attempt).filter(|_| !is_unfixed);
        self.count(&candidate, &attempt, known.is_some(), began.elapsed())?;
        let after = self.started.elapsed();
        if !is_invalid || known.is_some() || matches!(label, Label::Probe(_) | Label::Fix(_)) {
            printing::note(&printing::line(&candidate, &attempt, known.as_deref(), after));
        }
        self.summary.bugs.add(plan, &attempt, after);
        // A leak leaves a run valid, but the summary has the command that replays it.
        let has_leak = attempt.findings().iter().any(|it| it.severity == findings::Severity::Leak);
        if !is_invalid && !has_leak {
            // An unknown run keeps its directory.
            if attempt.validity() == Validity::Valid || fuzzing.keep_runs {
                self.discard(attempt);
            }
            return Ok(());
        }
        attempt.keep(&fuzzing.runs_dir);
        terminal::complain(bug_report::write(&attempt.run));
        if is_invalid && known.is_none() {
            let earlier = self.regressions.failed_in(&fuzzing.space);
            if matches!(label, Label::Random { .. }) && earlier.iter().all(|it| it.0 != *seed) {
                self.regressions.add(*seed, &fuzzing.space)?;
            }
            // The summary of a run with only a leak would call it valid.
            if attempt.validity() == Validity::Invalid {
                printing::failure(&candidate, &attempt, after)?;
            }
            remark.into_iter().chain(self.unfixed(&attempt)).for_each(terminal::result);
        }
        Ok(())
    }
}

impl<S: Source> Search<'_, S> {
    fn is_real(&self) -> bool {
        self.fuzzing.space.target.capabilities().controls_tikv()
    }

    /// Every fix is tested, whatever the limits are.
    fn next_plan(&mut self, job: usize) -> Result<Next, CampaignError> {
        if let Some((bug, plan)) = self.fixes.find_map(|it| Some((it.bug, it.plan.clone().ok()?))) {
            return Ok(Next::Run(Box::new(Candidate {
                label: Label::Fix(bug),
                seed: plan.config.seed,
                plan,
            })));
        }
        self.time_left().map_or(Ok(Next::End), |left| self.source.next(job, left))
    }

    /// Returns a sentence if a run shows a bug that was declared fixed.
    fn unfixed(&self, attempt: &Attempt) -> Option<String> {
        let finding = attempt.findings().iter().find(|it| Fix::is_refuted_by(&self.fixed, it))?;
        Some(format!("{} was declared fixed, but appeared", finding.cause.as_ref()?))
    }

    /// Returns the time that the next plan may take, or `None` if the search is over.
    fn time_left(&self) -> Option<Duration> {
        let has_failed = !self.seeds.failed.is_empty() && !self.fuzzing.keep_going;
        let (overhead, shortest) = if self.is_real() {
            (self.summary.usual_overhead(), SHORTEST_PROBE)
        } else {
            (Duration::ZERO, Duration::from_nanos(1))
        };
        let time_max = self.fuzzing.time_max.unwrap_or(Duration::MAX);
        let left = time_max.saturating_sub(self.started.elapsed() + overhead);
        (!has_failed && (left >= shortest || self.seeds.runs() == 0)).then_some(left.max(shortest))
    }

    fn count(
        &mut self,
        Candidate { label, seed, plan }: &Candidate,
        attempt: &Attempt,
        is_known: bool,
        took: Duration,
    ) -> Result<(), CampaignError> {
        let name = if let Label::Probe(name) = label { name } else { "random" };
        let is_fix = matches!(label, Label::Fix(_));
        if !is_fix {
            self.summary.count(name, plan, attempt, took);
            self.worked += Duration::from_millis(plan.config.time_ms);
        }
        let is_unknown =
            attempt.judged.is_err() || standing(attempt.findings()) == Standing::Undecided;
        match self.unfixed(attempt) {
            Some(what) => self.seeds.add_failed(*seed, plan, attempt, what),
            None if !is_known => self.seeds.add(*seed, plan, attempt),
            None if is_unknown => self.seeds.add_unknown(plan, attempt),
            None => self.seeds.add_known(),
        }
        if is_unknown {
            self.summary.unexplained += u64::from(!attempt.gap().0.is_tolerated());
        } else {
            let tested =
                if let Label::Fix(bug) = label { Fix::name(bug) } else { probe_name(name) };
            for it in tested_by(plan).chain([tested]) {
                self.seeds.gaps.not_tested.remove(&it);
            }
        }
        let reason = match &attempt.judged {
            Ok(judgement) => {
                self.seeds.gaps.note_tested(&judgement.details.requests);
                self.coverage.count(plan, judgement.coverage());
                self.not_carried_out_in_a_row = 0;
                return Ok(());
            }
            Err(reason) => reason,
        };
        self.not_carried_out_in_a_row += 1;
        if self.not_carried_out_in_a_row < NOT_CARRIED_OUT_MAX {
            return Ok(());
        }
        Err(CampaignError::NotCarriedOut(format!(
            "{NOT_CARRIED_OUT_MAX} consecutive plans failed to run; the last one, {}: {reason}",
            shown(&attempt.run)
        )))
    }

    fn discard(&self, attempt: Attempt) {
        if self.fuzzing.keep_runs {
            attempt.keep(&self.fuzzing.runs_dir);
        } else {
            attempt.discard();
        }
    }

    /// Prints the totals, and returns the verdict on all runs.
    fn conclude(mut self) -> Result<RunVerdict, CampaignError> {
        let (is_interrupted, seeds) = (self.attempts.are_interrupted(), &mut self.seeds);
        self.source.conclude(
            &self.summary,
            self.started.elapsed() * self.jobs,
            &self.fuzzing.runs_dir,
        );
        seeds.end(is_interrupted);
        printing::totals(seeds, self.worked, self.started.elapsed());
        if is_interrupted {
            let failed = seeds.failed.len() as u64;
            let outcomes = [(seeds.valid, "valid"), (seeds.unknown, "unknown"), (failed, "failed")];
            let of = Some(self.fuzzing.runs_max).filter(|runs_max| *runs_max < u64::MAX);
            let said = interrupt::progress_summary(seeds.runs(), of, "plans", &outcomes);
            if failed == 0 {
                return Err(CampaignError::Interrupted(said));
            }
            terminal::note(said);
        }
        Ok(seeds.verdict())
    }
}
