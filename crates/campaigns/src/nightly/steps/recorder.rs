//! Records the steps of a nightly run as they happen.
//!
//! Each function appends to the journal, updates the records of bugs where the step is final, and
//! rewrites the summaries. So whenever the process is killed, its files have all that it had found.
//!
//! A *row* is the stored result of one step, such as a test or the self-test. *Triage* searches for
//! a bug's reproducer (a small plan that shows it), or reruns that to prove a fix.

use crate::{
    CampaignError,
    ledger::Record,
    nightly::{
        records::{
            bugs::{Observation, Triaged},
            failing_plans::FailingPlans,
            folders,
            results::Results,
            trust,
        },
        views::outputs,
    },
};

/// Records that a step begins.
pub fn begun(results: &mut Results, row: &Record) -> Result<(), CampaignError> {
    if row.kind.is_run() {
        results.journal.so_far(row.clone())?;
    }
    results.journal.begun(&row.label)?;
    outputs::write(results)?;
    Ok(())
}

/// Records the failure of a run whose row is not final yet.
pub fn found(results: &mut Results, row: &Record) -> Result<(), CampaignError> {
    results.journal.so_far(row.clone())?;
    outputs::write(results)?;
    Ok(())
}

/// Records and returns the result of a step. A valid result becomes unknown unless the self-test
/// has passed.
pub fn ended(results: &mut Results, row: Record) -> Result<Record, CampaignError> {
    let mut row = trust::believed(row, trust::trusted(&results.journal.rows));
    if row.saved.is_none() {
        row.saved = save_plan_of_declared_bug(results, &row)?;
    }
    results.journal.ended(row.clone())?;
    results.count_bugs()?;
    outputs::write(results)?;
    Ok(row)
}

/// Records the result of a bug's triage. Returns it with `fixed` and `is_another_bug` set from the
/// bug's updated record.
pub fn triaged(results: &mut Results, mut result: Triaged) -> Result<Triaged, CampaignError> {
    let night = folders::name_of(&results.folder);
    let observation = Observation::of_triage(&results.journal.header, &result, &night);
    if let Some(bug) = results.store.bugs.0.get(&result.key) {
        let updated = bug.clone().next(&observation);
        result.is_another_bug = updated.is_mistaken_for(&result, &observation.origin);
        result.fixed = updated.fixed().is_some();
    }
    results.journal.note_triaged(result.clone())?;
    results.count_bugs()?;
    outputs::write(results)?;
    Ok(result)
}

/// Saves a run's plan if it showed one of the user's known issues that has no plan yet. Such a bug
/// may show in many runs of every night, and one plan is enough.
fn save_plan_of_declared_bug(
    results: &Results,
    row: &Record,
) -> Result<Option<String>, CampaignError> {
    let mut declared = row.findings.iter().filter(|found| found.is_declared());
    if declared.all(|found| results.store.bugs.have_plan_for(found)) {
        return Ok(None);
    }
    let run = row.run.as_ref().and_then(|run| folders::inside(&results.folder, run));
    let plan = run.map(|run| run.join("plan.json")).filter(|plan| plan.is_file());
    let failing = FailingPlans::of(results.nights());
    plan.map(|plan| failing.keep(&plan, &row.plan_name(), row.outcome)).transpose()
}
