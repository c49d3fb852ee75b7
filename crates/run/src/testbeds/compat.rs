//! The released entry point for both kinds of episodes.

use crate::testbeds::{History, run_raw_sequences, run_transactions};
use episodes::{Observer, Totals};
use plan::Plan;
use std::sync::Arc;
use targets::{lacks::Subject, under_test::UnderTest};
use tokio::runtime::Handle;

/// Runs a plan's episodes on a healthy cluster. It must not be called on a thread of the runtime.
/// The error says why it could not begin.
#[expect(clippy::disallowed_fields, reason = "a caller may pass a plan of any kind")]
pub fn run(
    plan: &Plan,
    cluster: (&Arc<UnderTest>, &Handle),
    history: &dyn History,
    observer: &mut dyn Observer,
) -> Result<Totals, String> {
    let is_transactional = plan.config.workload.name.is_transactional();
    let (target, runtime) = cluster;
    runtime.block_on(target.find_lacks(&plan.config, vec![Subject::SafeTs]));
    let run = if is_transactional { run_transactions } else { run_raw_sequences };
    let mut totals =
        run(plan, plan.interleave.clone().unwrap_or_default(), cluster, history, observer)?;
    totals.untested.extend(target.lacks().iter().map(|it| it.subject.name()));
    Ok(totals)
}
