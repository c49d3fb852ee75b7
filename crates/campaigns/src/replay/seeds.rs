//! `simulate --runs`: one plan with consecutive seeds.

use crate::{
    CampaignError,
    attempts::{Attempts, RunResult, time_max},
    coverage::RunsCounted,
    executor::{Campaign, Executor, Task, Work},
    ledger::{Ledger, Record, RunOutcome, Scope},
    seed_shards::SeedRecord,
};
use histories::Shard;
use judge::RunVerdict;
use plan::Plan;
use run_directory::shown;
use std::{ops::Range, path::Path};

struct Seeds<'a> {
    plan: &'a Plan,
    is_drawn: bool,
    shard: Shard,
    places: Range<u64>,
    runs_dir: &'a Path,
    attempts: &'a Attempts,
    coverage: RunsCounted,
    file: SeedRecord,
}

/// Executes a plan with a shard's part of the seeds from its own on, and reports how many runs
/// failed. Runs that are valid leave nothing behind. If the plan was drawn from flags, its faults
/// are drawn again from each seed.
pub fn seeds(
    plan: &Plan,
    is_drawn: bool,
    runs: u64,
    shard: Shard,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    let attempts = &Attempts::new()?;
    let options = serde_json::json!({ "plan": plan, "drawn": is_drawn, "runs": runs });
    let (coverage, file) =
        (RunsCounted::new(runs_dir), SeedRecord::begin(&options, shard, runs_dir));
    let mut seeds =
        Seeds { plan, is_drawn, shard, places: 0..runs, runs_dir, attempts, coverage, file };
    let mut ledger = Ledger::default();
    Executor::new(attempts).run(&mut seeds, &mut ledger)?;
    let scope = Scope { is_incomplete: attempts.are_interrupted(), ..Scope::default() };
    seeds.file.store(&ledger, &scope);
    let tally = ledger.tally(&scope);
    tally.print_any_bugs();
    text::result(tally.rate());
    super::print_next(&ledger, &tally);
    if scope.is_incomplete { tally.interrupted(Some(runs), "runs") } else { Ok(tally.verdict) }
}

impl Campaign for Seeds<'_> {
    type Label = Box<Plan>;

    fn next(
        &mut self,
        _job: usize,
        ledger: &Ledger,
    ) -> Result<Option<Task<Self::Label>>, CampaignError> {
        self.file.keep_up(ledger, &Scope::default());
        let Some(place) = self.places.find(|it| self.shard.has_place(*it)) else { return Ok(None) };
        let mut plan = Box::new(self.plan.clone());
        plan.config.seed = plan.config.seed.wrapping_add(place);
        if self.is_drawn {
            *plan = plan.redrawn(plan.config.clone())?;
        }
        let (work, folder) = (Work::Plan(plan.clone()), self.runs_dir.into());
        Ok(Some(Task { work, folder, time_max: time_max(&plan), label: plan }))
    }

    fn review(
        &mut self,
        plan: Self::Label,
        RunResult { attempt, .. }: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        if self.attempts.are_interrupted() && record.outcome != RunOutcome::Invalid {
            attempt.discard();
            return Ok(None);
        }
        text::result(format_args!("seed {}: {}", plan.config.seed, attempt.describe()));
        if let Ok(judged) = &attempt.judged {
            self.coverage.count(&plan, &judged.nemesis.coverage);
            self.file.coverage.count(&plan, &judged.nemesis.coverage);
        }
        if record.outcome == RunOutcome::Valid {
            attempt.discard();
        } else {
            attempt.keep(self.runs_dir);
            text::result(format_args!("    {}", shown(&attempt.run)));
        }
        Ok(Some(record))
    }
}
