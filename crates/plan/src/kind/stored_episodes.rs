//! What the kinds of run that store episodes have in common.

use crate::{
    Plan, PlanError,
    run_kind::{Admin, Interleavings, RawSequences, RunKind},
};
use run_directory::RunDirectory;

/// The most episodes in a plan.
pub(super) const EPISODES_MAX: usize = 1_000;

/// Makes a plan shrink the episodes that it lists.
pub(super) fn shrink_within_run(plan: &mut Plan) {
    if let RunKind::Interleavings(Interleavings { shrink, .. })
    | RunKind::RawSequences(RawSequences { shrink, .. })
    | RunKind::Admin(Admin { shrink, .. }) = &mut plan.kind
    {
        *shrink = true;
    }
}

/// Returns the episodes of the plans that a run saved for its findings.
pub(super) fn saved<E: Clone>(
    run: &RunDirectory,
    listed: fn(&Plan) -> &[E],
) -> Result<Vec<E>, PlanError> {
    let mut episodes = Vec::new();
    for file in (1..).map(|number| run.episode(number)).take_while(|file| file.exists()) {
        episodes.extend_from_slice(listed(&Plan::read(&file)?));
        if episodes.len() > EPISODES_MAX {
            break;
        }
    }
    Ok(episodes)
}
