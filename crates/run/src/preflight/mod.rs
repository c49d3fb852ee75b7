//! What is decided before a run: its risks, the lengths of its faults, and the user's consent.
//!
//! Each decision is a pure function of the plan and a [`Survey`] of the target:
//!
//! | Function | Decides |
//! |---|---|
//! | [`pace::fit_lengths`] | how long faults last, from the servers' timers |
//! | `risks` | how the plan can crash a store of an attached cluster |
//! | `Announcement::of` | what the user is told, and whether they must confirm it |
//! | `fit` | the plan that runs on the started target |
//!
//! A run surveys its target again when it starts, and takes no risk that the user has not accepted
//! by name.

mod announcement;
pub mod consent;
#[cfg(test)]
pub(crate) mod fixtures;
pub(crate) mod known_crashes;
pub mod open_files;
pub mod pace;
mod risk;

use crate::RunError;
use nemesis::Verb;
use plan::Plan;
use risk::Risk;
use targets::preflight::survey::{self, Survey};

/// A plan as it will run.
#[derive(Debug)]
pub(crate) struct Fitted {
    pub plan: Plan,
    /// The lines that tell the user what was changed or left out.
    pub lines: Vec<String>,
}

/// Fits a plan to its running target. Leaves out the risks that the tester chose, and fails if one
/// remains that the user has not accepted.
pub(crate) fn fit(mut plan: Plan, survey: &Survey) -> Result<Fitted, RunError> {
    let mut lines = known_crashes::leave_out(&mut plan, &survey.builds);
    let crashes = known_crashes::risks(&plan, &survey.builds);
    if let Some(risk) = crashes.iter().find(|risk| !risk.is_accepted(&plan.config.target)) {
        return Err(risk.refusal().into());
    }
    lines.extend(known_crashes::left_out_options(&plan, &survey.builds));

    let Some(timing) = survey.timing.as_ref() else { return Ok(Fitted { plan, lines }) };
    if !pace::applies_to(&plan) {
        return Ok(Fitted { plan, lines });
    }
    let paced = pace::fit_lengths(&plan, survey)?;
    let mut paced = pace::with_possible_stalls(paced, survey, &mut lines)?;
    if let Some(risk) = pace::fatal_hang(&paced, timing)
        && !plan.config.target.is_ours()
        && !risk.is_accepted(&plan.config.target)
    {
        if plan.strict {
            return Err(risk.refusal().into());
        }
        paced = paced.without_faults(|fault| fault.action == Verb::HungDisk);
        lines.push(risk.left_out_line());
    }
    lines.extend(pace::describe(&plan, &paced, timing));
    Ok(Fitted { plan: paced, lines })
}

/// Returns the ways in which a plan can crash a store of an attached cluster.
fn risks(plan: &Plan, survey: &Survey) -> Vec<Risk> {
    let mut risks = known_crashes::risks(plan, &survey.builds);
    risks.extend(survey.timing.as_ref().and_then(|timing| pace::fatal_hang(plan, timing)));
    risks
}

/// Fits a search's next plan to the builds that an attached cluster has now, so that the search
/// counts only what it can test. Returns the lines that announce what was left out, and the risks
/// that were accepted.
pub fn fit_to_cluster(plan: &mut Plan) -> Vec<String> {
    if !known_crashes::may_apply(plan) {
        return Vec::new();
    }
    // A run that cannot connect reports why.
    let Ok(builds) = survey::builds(&plan.config) else { return Vec::new() };
    let mut lines = known_crashes::leave_out(plan, &builds);
    let risks = known_crashes::risks(plan, &builds);
    lines.extend(risks.iter().filter(|risk| risk.is_accepted(&plan.config.target)).map(Risk::line));
    lines
}

/// Returns the names that `--allow-crash` takes.
pub fn crash_names() -> Vec<&'static str> {
    known_crashes::names().chain([pace::FATAL_HANG]).collect()
}

#[cfg(test)]
mod tests;
