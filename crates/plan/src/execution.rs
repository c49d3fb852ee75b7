//! [`Execution`]: the choices of a test that `plan.json` does not store.

use serde::{Deserialize, Serialize};

/// The choices that change what one execution of a plan tests. A replay makes its own.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct Execution {
    /// Where the plan comes from.
    pub source: PlanSource,
    /// True to end the run at its first failure.
    pub fail_fast: bool,
    /// True if a known bug counts as one, because the run is meant to repeat it.
    pub stops_at_known: bool,
    /// True to end the run once a server has crashed, even of a known bug. It is meant to repeat
    /// another failure, and a new cluster is then more likely to show that.
    pub stops_at_crash: bool,
    /// True to skip the comparison of replicas, the audit and the waits for background work, because
    /// the run is meant to repeat a failure that they cannot show.
    pub is_brief: bool,
    /// True if the time between faults may follow the target's timers.
    pub free_interval: bool,
    /// True if the longest pause may follow the target's timers.
    pub free_pause_max: bool,
    /// The limits that the user has consented to. The schedule is then final.
    pub limits: Option<nemesis::Limits>,
}

/// Where a plan comes from.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PlanSource {
    /// The tester drew it or read it on its own, for example in a search.
    #[default]
    Tester,
    /// The flags of `test`.
    Flags,
    /// A file that the user named. Advice then names the plan's fields instead of flags.
    Replay,
}
