//! `replay` of a round that had others before it on its cluster.
//!
//! The round runs alone, and then after more and more of them, until the failure recurs. Each
//! attempt has a new cluster. A shrunk plan is known to need its rounds, so it gets them at once.

use super::{Likeness, failure_of, note_other_failure, print_next};
use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, PlannedRun, Streak},
    bug_report::{self, SMALLEST_PLAN},
    coverage,
    earlier_rounds::{self, EarlierRounds},
    ledger::{Ledger, Policy, Record, Scope},
    next::Next,
};
use checker::Validity;
use findings::Failure;
use harness::OutputOptions;
use judge::{KeysListed, RunVerdict};
use plan::Plan;
use report::RunContext;
use run::preflight::consent;
use run_directory::{RunDirectory, shown, shown_path};
use std::path::Path;
use targets::{
    preflight::survey::{Survey, refuse_place},
    servers::reject_bad_settings,
};

struct Replay<'a> {
    plan: &'a Plan,
    options: OutputOptions,
    from: &'a Path,
    runs_dir: &'a Path,
    attempts: Attempts,
    original: Option<Failure>,
    /// Every attempt at the round, and the earlier rounds that failed on the way.
    ledger: Ledger,
    /// The one of those that says most.
    foremost: Option<(Relevance, Attempt)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Relevance {
    NoFailure,
    OtherFailure,
    Recurrence,
}

/// Replays a round with as many earlier ones as its failure takes. With `times`, each selection of
/// rounds runs that often and gets a failure rate.
pub fn after_rounds(
    plan: &Plan,
    options: OutputOptions,
    survey: &Survey,
    earlier: &EarlierRounds,
    from: &Path,
    times: Option<u32>,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    if options.json {
        text::results_to_stderr();
    }
    let plan = &consent::obtain(plan, survey)?;
    refuse_place(&plan.started(), runs_dir)?;
    reject_bad_settings(&plan.started())?;
    // The link `latest` may point to another run later.
    let from = std::fs::canonicalize(from).map_err(CampaignError::Io)?;
    let from = earlier_rounds::run_of(&from);
    let (attempts, original, ledger) = (Attempts::new()?, failure_of(from), Ledger::default());
    let mut replay =
        Replay { plan, options, from, runs_dir, attempts, original, ledger, foremost: None };
    // The archive of a reproducer is a run of its own smallest plan.
    let read = |file: &str| Plan::read(&from.join(file)).ok();
    let is_shrunk = from.ends_with(SMALLEST_PLAN)
        || read(SMALLEST_PLAN).is_some_and(|it| Some(it) == read("plan.json"));
    let mut rates = Vec::new();
    for rounds in earlier.growing().filter(|it| !is_shrunk || it.len() == earlier.len()) {
        let rate = replay.measure(&rounds, times)?;
        rates.extend(rate.filter(|_| times.is_some()).inspect(|it| text::result(it)));
        let has_ended = |(relevance, attempt): &(Relevance, Attempt)| {
            *relevance == Relevance::Recurrence || attempt.judged.is_err()
        };
        if replay.attempts.are_interrupted() || replay.foremost.as_ref().is_some_and(has_ended) {
            break;
        }
        text::result(format_args!("the failure did not recur {}", rounds.describe()));
    }
    if !rates.is_empty() {
        bug_report::note_rate(from, plan, &rates);
    }
    let tally = replay.ledger.tally(&Scope::default());
    if replay.attempts.are_interrupted() {
        tally.interrupted(None, "runs")?;
    }
    match replay.foremost.take() {
        Some((_, attempt)) if times.is_none() || attempt.judged.is_err() => {
            replay.summarize(attempt, is_shrunk)
        }
        Some((Relevance::Recurrence, attempt)) => {
            Next::default().check(attempt.run.path()).print();
            Ok(tally.verdict)
        }
        _ => {
            print_next(&replay.ledger, &tally);
            Ok(tally.verdict)
        }
    }
}

impl Replay<'_> {
    /// Runs the round after these others. Returns its failure rate, unless no run came to its end.
    fn measure(
        &mut self,
        rounds: &EarlierRounds,
        times: Option<u32>,
    ) -> Result<Option<String>, CampaignError> {
        let mut wanted = times.unwrap_or(1);
        let (plan, selection) = (self.plan, rounds.describe());
        let load_ms: u64 = rounds.plans().chain([plan]).map(|it| it.config.time_ms).sum();
        let seconds = (load_ms * u64::from(wanted)).div_ceil(1_000);
        text::result(format_args!("running the round {selection}: {seconds} s of load"));
        let (mut ledger, mut likeness) = (Ledger::default(), Likeness::default());
        let mut streak = Streak::default();
        let mut number = 0;
        while wanted > 0 {
            number += 1;
            let Some(attempt) = self.attempt(rounds)? else { break };
            let run = shown(&attempt.run);
            text::result(format_args!("{number:>4}: {} ({run})", attempt.describe()));
            if let Ok(judged) = &attempt.judged {
                coverage::count(self.runs_dir, plan, &judged.nemesis.coverage);
            }
            if attempt.has_verdict() || times.is_none() {
                wanted -= 1;
            }
            if let Err(error) = streak.add(&attempt) {
                if self.ledger.first_failure().is_none() {
                    return Err(error);
                }
                text::failure(error);
                wanted = 0;
            }
            likeness.add(attempt.findings(), None)?;
            ledger.append(self.record(attempt, Some(plan)));
        }
        let tally = ledger.tally(&Scope::default());
        let rate = likeness.lines(&tally, self.original.as_ref()).concat();
        Ok((tally.runs() > 0).then(|| format!("{selection}: {rate}")))
    }

    /// Makes one attempt. Returns `None` if an interrupt cut it short.
    fn attempt(&mut self, rounds: &EarlierRounds) -> Result<Option<Attempt>, CampaignError> {
        if self.attempts.are_interrupted() {
            return Ok(None);
        }
        let run = RunDirectory::create_derived(self.runs_dir, &self.plan.config.name, self.from)?;
        let mut failed = Vec::new();
        let review = |number, earlier: Attempt| {
            let line = format!("      earlier round {number}: {}", earlier.describe());
            if earlier.validity() == Validity::Invalid || earlier.judged.is_err() {
                text::result(format_args!("{line} ({})", shown(&earlier.run)));
                // A known bug on the way is not what the user asked about.
                let is_new = earlier.findings().iter().any(findings::Finding::is_new_failure);
                failed.extend(is_new.then_some(earlier));
            } else {
                text::note(line);
                earlier.discard();
            }
        };
        let last = PlannedRun { options: self.options, ..PlannedRun::new(self.plan, run) };
        let attempt = self.attempts.repeat_after(rounds, last, self.runs_dir, review)?;
        for earlier in failed {
            self.record(earlier, None);
        }
        let counts = !self.attempts.are_interrupted() || attempt.validity() == Validity::Invalid;
        Ok(counts.then_some(attempt))
    }

    fn record(&mut self, attempt: Attempt, plan: Option<&Plan>) -> Record {
        let record = Record::of(&attempt, plan, attempt.findings().to_vec(), &Policy::default());
        self.ledger.append(record.clone());
        let relevance = match &self.original {
            _ if attempt.validity() != Validity::Invalid => Relevance::NoFailure,
            Some(original) if !attempt.shows(original) => Relevance::OtherFailure,
            _ => Relevance::Recurrence,
        };
        if relevance > Relevance::NoFailure {
            text::complain(bug_report::write(&attempt.run));
        }
        if self.foremost.as_ref().is_none_or(|it| it.0 <= relevance) {
            self.foremost = Some((relevance, attempt));
        }
        record
    }

    /// Ends as the replay of any other run does.
    fn summarize(&self, attempt: Attempt, is_shrunk: bool) -> Result<RunVerdict, CampaignError> {
        let (run, output) = (&attempt.run, self.options.summary(self.plan));
        let judged = &mut attempt.judged.map_err(CampaignError::NotCarriedOut)?;
        self.original.iter().for_each(|it| note_other_failure(it, run));
        if output.json {
            text::data(judged.json(KeysListed::None)?);
            return Ok(judged.result());
        }
        // Only a run that failed has kept the rounds before it.
        let has_failed = judged.failure().is_some();
        let again = self.plan.named_again(if has_failed { run.path() } else { self.from });
        let around = RunContext {
            run: Some(shown(run)),
            report: Some(shown_path(&run.html())),
            repeat: Some(format!("jepsen-tikv replay {again}")),
            ..RunContext::default()
        };
        report::print_summary(judged, &around, output);
        let next = Next::default().examine(run, judged);
        (if has_failed && !is_shrunk { next.shrink(run.path()) } else { next }).print();
        Ok(judged.result())
    }
}
