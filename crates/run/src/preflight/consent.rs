//! Prints what a run will do to a cluster that somebody else started, and asks for confirmation.
//!
//! In: a plan and a survey. Out: the lines of its announcement on stdout, and the plan with what
//! the user agreed to, by a flag or at the terminal. The tester's own clusters need no consent.

use super::{announcement::Announcement, pace, risk::Risk};
use crate::{RunError, interrupt::protect_cluster_of};
use nemesis::Limits;
use plan::{Plan, PlanError, config::TargetConfig};
use std::io::{BufRead, IsTerminal};
use targets::{UnderTestError, preflight::survey::Survey};

/// Announces a plan's changes and risks, and asks for confirmation if needed. Returns the plan with
/// the accepted risks and the announced limits, which its runs then enforce.
///
/// The user must see the faults as they will be, so their lengths are fitted to an attached
/// cluster's timers here, and never afterwards.
pub fn obtain(drawn: &Plan, survey: &Survey) -> Result<Plan, RunError> {
    obtain_for_parts(drawn, |plan| std::iter::once(Ok(plan.clone())), survey)
}

/// Like [`obtain`], for a plan that runs as parts in turn. `parts_of` draws them.
pub fn obtain_for_parts<Parts: Iterator<Item = Result<Plan, PlanError>>>(
    drawn: &Plan,
    parts_of: impl FnOnce(&Plan) -> Parts,
    survey: &Survey,
) -> Result<Plan, RunError> {
    let TargetConfig::Attach(attach) = &drawn.config.target else { return Ok(drawn.clone()) };
    let mut agreed = pace::fit_lengths(drawn, survey)?;
    let announcement = Announcement::of(&agreed, attach, &mut parts_of(&agreed), survey)?;
    announcement.lines.iter().for_each(text::result);
    for risk in &announcement.unaccepted_risks {
        // A command with `--allow-faults` expects no question.
        if attach.allow_faults {
            return Err(risk.refusal().into());
        }
        ask_for_risk(risk, &mut agreed.config.target)?;
    }
    if announcement.needs_confirmation {
        ask_for_faults()?;
    }
    agreed.execution.limits = Some(announcement.limits);
    protect_cluster_of(&agreed);
    Ok(agreed)
}

/// Announces the faults of `target-check`, which may leave `transactions` out, and asks for
/// confirmation if needed. Returns the announced limits.
pub fn obtain_for_check(
    plan: &Plan,
    transactions: bool,
    survey: &Survey,
) -> Result<Option<Limits>, UnderTestError> {
    let TargetConfig::Attach(attach) = &plan.config.target else { return Ok(None) };
    let announcement = Announcement::of_check(plan, attach, transactions, survey);
    announcement.lines.iter().for_each(text::result);
    if announcement.needs_confirmation {
        ask_for_faults()?;
    }
    Ok(Some(announcement.limits))
}

/// Announces `what` and asks for confirmation at the terminal. Returns false if it is refused or
/// there is no terminal.
pub fn is_given(what: &str, for_what: &str) -> Result<bool, UnderTestError> {
    if !std::io::stdin().is_terminal() {
        return Ok(false);
    }
    text::result(format_args!("{what}. Type yes {for_what}:"));
    let mut answer = String::new();
    std::io::stdin().lock().read_line(&mut answer).map_err(UnderTestError::System)?;
    Ok(answer.trim() == "yes")
}

fn ask_for_faults() -> Result<(), UnderTestError> {
    if is_given("faults and splits affect every user of this cluster", "to continue")? {
        return Ok(());
    }
    Err(UnderTestError::NoConsent)
}

fn ask_for_risk(risk: &Risk, agreed: &mut TargetConfig) -> Result<(), UnderTestError> {
    // Several flags can lead to the same crash.
    if risk.is_accepted(agreed) {
        return Ok(());
    }
    let what = "a store that crashes affects every user of this cluster";
    if !is_given(what, &format!("to accept {}", risk.name))? {
        return Err(risk.refusal());
    }
    agreed.accept_crashes([agreed.accepted_crashes(), &[risk.name.to_owned()]].concat());
    Ok(())
}
