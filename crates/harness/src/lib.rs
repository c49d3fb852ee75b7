//! The one way to run a plan: [`run()`] records its history, checks it, and reports the verdict.
//!
//! In: a fitted plan and its cluster, from `run::Runner` or `run::Cluster::simulated`. Out: the
//! files of the run directory, the summary on the terminal, and the verdict. It knows no flags, and
//! does not choose plans or ask for consent.
//!
//! A *fitted* plan has been adjusted to the timers and builds of its running cluster. A *campaign*
//! runs many plans, as `nightly` and `fuzz` do. A *part* is one of the consecutive runs into which
//! a long run is divided.
//!
//! Each command or campaign is a [`Caller`], which acts between the steps:
//!
//! | Caller | Cluster | Between the steps | Reports |
//! |---|---|---|---|
//! | `test`, `replay`, `scenario`, `simulate` | new or simulated | closes the live views, counts the coverage | always |
//! | `monitor` | attached anew for each part | counts the verdict, keeps or deletes the files | a failure |
//! | `test --rotate-keys` | kept | – | [later](report_later) |
//! | a campaign on real processes | kept while it is healthy | copies the logs, keeps or ends the cluster | always |
//! | a campaign in simulation | simulated | – | [later](report_later) |

mod caller;
mod checks;
mod options;
mod reporting;
#[cfg(test)]
mod tests;

pub use caller::{Caller, Unreported};
pub use checks::Checks;
pub use options::OutputOptions;
pub use reporting::{Report, report_later};

use judge::{JudgeError, Listener, Verdict};
use report::{ReportError, html::Gathered};
use run::{Cluster, FittedPlan, RunError};

/// Runs a plan on its cluster, checks the history, and reports the verdict.
pub fn run<C: Caller>(
    plan: &FittedPlan,
    cluster: Cluster,
    checks: Checks,
    caller: &mut C,
) -> Result<Outcome, HarnessError<C::Error>> {
    let directory = plan.directory().clone();

    // Writes history.jsonl.
    let troubles = cluster.record(plan).map_err(HarnessError::Record)?;
    caller.recorded().map_err(HarnessError::Caller)?;

    // Reads the history back from disk, so that the verdict is about the file that users share.
    let expects_page = caller.expects_page();
    let (hand_over, for_page) = std::sync::mpsc::channel();
    let check = move || {
        let mut gathered = Gathered::default();
        let listener: &mut dyn Listener = if expects_page { &mut gathered } else { &mut () };
        let checked = checks.run(&directory, listener);
        // A caller that was interrupted no longer waits.
        let _ = hand_over.send(gathered);
        checked
    };
    let mut checked = caller.await_checks(check).map_err(HarnessError::Caller)?;
    let report = caller.checked(&mut checked, &troubles).map_err(HarnessError::Caller)?;

    // Writes verdict.json and report.html, and prints the summary.
    let gathered = for_page.try_recv().unwrap_or_default();
    let verdict = match report {
        Some(report) => {
            report.publish_with(checked, &troubles, gathered).map_err(HarnessError::Report)?
        }
        None => checked.map_err(HarnessError::Check)?,
    };
    Ok(Outcome { verdict, troubles })
}

/// The result of a run that has a verdict.
#[derive(Debug)]
pub struct Outcome {
    /// What the checks found.
    pub verdict: Verdict,
    /// The servers that exited after the history ended, and the faults that could not be healed.
    pub troubles: Vec<String>,
}

/// The step at which a run failed.
#[derive(Debug, thiserror::Error)]
pub enum HarnessError<E> {
    /// The history is missing or incomplete.
    #[error(transparent)]
    Record(RunError),
    /// The history could not be checked, and the caller wanted no report of that.
    #[error(transparent)]
    Check(JudgeError),
    /// Reporting failed: for example, there is no verdict, or the run is valid but has `troubles`
    /// (see `Outcome`).
    #[error(transparent)]
    Report(ReportError),
    /// The caller failed between two steps.
    #[error(transparent)]
    Caller(E),
}

impl<E: From<RunError> + From<JudgeError> + From<ReportError>> HarnessError<E> {
    /// Converts it to the caller's own error, for a caller that treats all steps alike.
    pub fn into_inner(self) -> E {
        match self {
            Self::Record(error) => error.into(),
            Self::Check(error) => error.into(),
            Self::Report(error) => error.into(),
            Self::Caller(error) => error,
        }
    }
}
