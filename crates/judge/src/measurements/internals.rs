//! What a look inside real TiKV showed: the comparison of its replicas, and its internal work.

use evidence::quoted;
use histories::{
    EventRef, FaultStep,
    fault::{ReplicaComparison, ServerActivity, field},
};

/// The number of names kept of a list: more than a run writes.
const NAMES_MAX: usize = 64;

/// Finds the observations in a history.
#[derive(Debug, Default)]
pub(crate) struct InternalsFinder {
    pub comparison: Option<ReplicaComparison>,
    pub activity: Option<ServerActivity>,
}

impl InternalsFinder {
    pub fn observe(&mut self, event: EventRef<'_>) {
        let comparison = event.observed(&FaultStep::ReplicaComparison);
        if let Some(mut comparison) = comparison.and_then(|it| it.get(field::COMPARISON)) {
            comparison.not_compared.iter_mut().for_each(|it| it.reason = quoted(&it.reason));
            let whole = self.comparison.get_or_insert_default();
            whole.before_catching_up.append(&mut comparison.before_catching_up);
            whole.before_catching_up.truncate(ReplicaComparison::BEFORE_CATCHING_UP_MAX);
            whole.add(comparison);
        }
        let activity = event.observed(&FaultStep::ServerActivity);
        if let Some(ServerActivity { stress, counts }) =
            activity.and_then(|it| it.get(field::ACTIVITY))
        {
            self.activity = Some(ServerActivity {
                stress: stress.iter().take(NAMES_MAX).map(|name| quoted(name)).collect(),
                counts: counts.iter().take(NAMES_MAX).map(|(name, n)| (quoted(name), *n)).collect(),
            });
        }
    }
}
