//! What a look inside real TiKV showed: its stress settings and its internal work.

use evidence::quoted;
use histories::{
    EventRef, FaultStep,
    fault::{ServerActivity, field},
};

/// The number of names kept of a list: more than a run writes.
const NAMES_MAX: usize = 64;

/// Finds the observations in a history.
#[derive(Debug, Default)]
pub(crate) struct InternalsFinder {
    pub activity: Option<ServerActivity>,
}

impl InternalsFinder {
    pub fn observe(&mut self, event: EventRef<'_>) {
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
