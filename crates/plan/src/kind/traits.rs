//! [`Traits`]: what a kind of run needs and allows.

use crate::{Plan, PlanError, RunKind, config::Config};
use run_directory::RunDirectory;

/// What a kind of run needs and allows.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Traits {
    /// Its flag of `test`, with any value. This also names the header field that promises its evidence.
    pub flag: Option<&'static str>,
    /// The values that its flag gives to other flags.
    pub implies: &'static [(&'static str, &'static str)],
    /// The name of what it runs instead of the configured workload, with its own keys and clients.
    pub own_workload: Option<&'static str>,
    /// True if its faults are those of the plan's schedule.
    pub has_schedule: bool,
    /// True if it chooses each step of a transaction, and so can test flashbacks and any client.
    pub schedules_transactions: bool,
    /// True if the history has its operations. If not, `own_workload` names the header field that
    /// promises other evidence of them.
    pub records_operations: bool,
    /// True if its failures are independent, so that campaigns and replays continue after one.
    pub continues_after_failure: bool,
    /// True if another run can use its cluster afterwards.
    pub leaves_cluster_reusable: bool,
    /// True if regions and timestamps may change in the background, as they do under `--stress`.
    pub tolerates_stress: bool,
    /// What to expect of repeated runs on real processes.
    pub repetition: &'static str,
    /// How a failing plan becomes smaller.
    pub reduction: Reduction,
    /// Returns true if a plan has episodes, which no flags give.
    pub lists_episodes: fn(&Plan) -> bool,
    /// True if it injects faults even without a schedule, and if these need a proxy between stores.
    pub(crate) is_destructive: bool,
    pub(crate) needs_proxy: bool,
    pub(crate) allows_liveness: bool,
    pub(crate) allows_read_paths: bool,
    /// Why it cannot run in virtual time.
    pub(crate) not_simulated: Option<&'static str>,
    /// The default name of its runs, if the workload and the faults do not give one.
    pub(crate) run_name: Option<&'static str>,
    /// True if each region has keys and clients of its own.
    pub(crate) has_clients_per_region: bool,
    pub(crate) prefers_direct_client: bool,
    /// False if it reads and writes no keys, and so tests no client.
    pub(crate) uses_keys: bool,
    /// Returns the kind as its flag asks for it, without stored episodes.
    pub requested: fn() -> RunKind,
    /// Says why a plan does not fit it.
    pub(crate) check: fn(&Plan) -> Result<(), String>,
    /// The settings of TiKV that it needs.
    pub(crate) settings: fn(&Config) -> Vec<&'static str>,
    pub(crate) describe: fn(&Plan) -> String,
    /// The plan that repeats what a run found, if that is another than its own.
    pub(crate) found: fn(&Plan, &RunDirectory) -> Found,
}

pub(super) type Found = Result<Option<Plan>, PlanError>;

/// How a failing plan becomes smaller.
#[derive(Debug, Clone, Copy)]
pub enum Reduction {
    /// It does not, for this reason.
    Never(&'static str),
    /// Each attempt is a run with a smaller schedule or configuration.
    OfSchedule,
    /// The same with smaller episodes. The function returns the plans that are one edit simpler.
    OfEpisodes(fn(&Plan) -> Vec<Plan>),
    /// A search shrinks its own findings. The function makes a plan shrink its episodes further.
    WithinRun(fn(&mut Plan)),
}

impl Traits {
    /// Returns true if concurrent clients run the configured workload, which observers can follow.
    pub fn runs_workload(&self) -> bool {
        self.own_workload.is_none()
    }
}
