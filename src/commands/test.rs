//! `test`, and every other command that carries one plan out: `scenario`, `simulate`, `replay`.
//!
//! The whole flow: flags → configuration → plan.json → history.jsonl → verdict.json → what a person
//! reads. Each stage gets the values and files of the one before, and asks nobody else.

use super::run_steps::{begin_judging, create_directory, record, repeated_by};
use crate::{
    cli::{RUNS_TRIED, TestArgs, watching},
    failure::{Exit, Failure, ending},
    watch::ended_page::Conclusion,
};
use campaigns::{attempts::RunOptions, coverage, next::Next, parts, replay, shrink::SMALLEST_PLAN};
use judge::{RunVerdict, Verdict};
use plan::Plan;
use run::{consent, pace};
use run_directory::RunDirectory;
use std::path::Path;
use targets::survey::{reject_bad_settings, surveyed};

/// One run, or one part of a long run after another.
pub fn command(args: &TestArgs) -> Result<Exit, Failure> {
    let request = args.request()?;
    let mut config = args.config()?;
    if let Some(part_ms) = args.rotate_keys {
        parts::prepare(&mut config, part_ms)?;
        let plan = args.tested_plan(&request, &surveyed(config)?, |plan| {
            let paced = pace::before_consent(plan)?;
            Ok(parts::plans(&paced, part_ms).take(RUNS_TRIED).collect::<Result<_, _>>()?)
        })?;
        let plan = pace::before_consent(&plan)?;
        args.warn_of_single_fault(&plan);
        let plan = consent::obtain_for_parts(&plan, &mut parts::plans(&plan, part_ms))?;
        reject_bad_settings(&plan.started())?;
        plan.warn_of_aims();
        let free = RunOptions::of(&plan).settings.free;
        return ending(parts::test(&plan, part_ms, &args.runs_dir, free));
    }
    let paced = |plan: &Plan| Ok(vec![pace::before_consent(plan)?]);
    let plan = args.tested_plan(&request, &surveyed(config)?, paced)?;
    args.warn_of_single_fault(&plan);
    carry_out(&plan, None, &args.runs_dir)
}

/// Carries a plan out in a run directory of its own, and judges it. Asks first before faults on a
/// cluster that somebody else started. Notes if it fails otherwise than the run that it is `from`.
pub fn carry_out(plan: &Plan, from: Option<&Path>, runs_dir: &Path) -> Result<Exit, Failure> {
    let original = from.and_then(replay::failure_of);
    watching::check(&plan.execution)?;
    if plan.execution.json {
        text::results_to_stderr();
    }
    let plan = consent::obtain(&pace::before_consent(plan)?)?;
    let files = create_directory(&plan, from, runs_dir)?; // → plan.json
    let exit = carry_out_in(&plan, &files, Some(runs_dir))?;
    original.inspect(|original| replay::note_other_failure(original, &files));
    if matches!(exit, Exit::Invalid | Exit::Stuck)
        && !plan.execution.json
        && let Some(judged) = text::complain(Verdict::read(&files)).flatten()
    {
        let next = Next::default().examine(&files, &judged);
        let is_shrunk = from.is_some_and(|it| it.ends_with(SMALLEST_PLAN));
        (if is_shrunk { next } else { next.shrink(files.path()) }).print();
    }
    Ok(exit)
}

/// Carries a plan out in a run directory that has it already, and judges it. The run is counted in
/// the coverage of `counted_in`.
pub fn carry_out_in(
    plan: &Plan,
    files: &RunDirectory,
    counted_in: Option<&Path>,
) -> Result<Exit, Failure> {
    let options = RunOptions::of(plan);
    let (troubles, mut page) = record(plan, files)?; // → history.jsonl
    let quits = begin_judging(files, &page)?;
    let judged = judge::check_recorded(files, &options.judging());
    if let (Some(runs_dir), Ok(judgement)) = (counted_in, &judged) {
        coverage::count(runs_dir, plan, &judgement.coverage);
    }
    let conclusion = Conclusion::of(&judged);
    let own_fault = judged.as_ref().ok().and_then(Verdict::internal_error).map(Failure::software);
    // → verdict.json, report.html, the terminal
    let verdict =
        report::conclude_with(files, judged, &troubles, &repeated_by(plan, files), options.output);
    if matches!(verdict, Ok(RunVerdict::Invalid | RunVerdict::Stuck)) {
        text::complain(campaigns::bug_report::write(files));
    }
    drop(quits);
    page.end(conclusion, files);
    own_fault.map_or_else(|| ending(verdict), Err)
}
