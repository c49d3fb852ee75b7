//! The kinds of run. A [`RunKind`] has what a plan stores for its kind, and its [`Traits`] say what the
//! kind needs and allows. Other code reads those instead of asking which kind it is. The crate `run`
//! has the driver of each.

pub(crate) mod admin;
mod concurrent;
mod interleave;
mod raft;
mod raw;
pub(crate) mod round;
pub mod scenario;
mod standard;
#[cfg(test)]
mod tests;

pub use admin::{ADMIN, Admin, NEEDS_BINARIES as ADMIN_NEEDS_BINARIES};
pub(crate) use concurrent::SCENARIO;
pub use concurrent::SCHEDULE;
pub use interleave::{INTERLEAVINGS, Interleavings};
pub use raft::RAFT_FAULTS;
pub use raw::{RAW_SEQUENCES, RawSequences};
pub use standard::StandardTest;

use crate::{
    Plan, PlanError,
    config::Config,
    episodes::raft::RaftFaults,
    episodes::{Episode, raw::Sequence},
    kind::scenario::ScenarioConfig,
};
use run_directory::RunDirectory;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most episodes in a plan.
const EPISODES_MAX: usize = 1_000;

/// The traits of all kinds.
pub const ALL: [&Traits; 6] =
    [&SCHEDULE, &SCENARIO, &INTERLEAVINGS, &RAW_SEQUENCES, &RAFT_FAULTS, &ADMIN];

/// A kind of run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RunKind {
    /// Concurrent clients run the configured workload under the plan's faults.
    #[default]
    Workload,
    /// The same, with the additions of the standard test.
    StandardTest(StandardTest),
    /// The workload runs under a script instead of listed faults.
    Scenario(ScenarioConfig),
    /// The workload runs under faults on Raft messages.
    RaftFaults(RaftFaults),
    /// A scheduler interleaves a few transactions.
    Interleavings(Interleavings),
    /// Sequences of raw calls and background work run on their own keys.
    RawSequences(RawSequences),
    /// Clients administer the cluster.
    Admin(Admin),
}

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

type Found = Result<Option<Plan>, PlanError>;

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

impl Plan {
    /// What its kind of run needs and allows.
    pub fn traits(&self) -> &'static Traits {
        match self.kind {
            RunKind::Workload | RunKind::StandardTest(_) => &SCHEDULE,
            RunKind::Scenario(_) => &SCENARIO,
            RunKind::RaftFaults(_) => &RAFT_FAULTS,
            RunKind::Interleavings(_) => &INTERLEAVINGS,
            RunKind::RawSequences(_) => &RAW_SEQUENCES,
            RunKind::Admin(_) => &ADMIN,
        }
    }

    /// Its scenario, if it runs one.
    pub fn scenario(&self) -> Option<&ScenarioConfig> {
        if let RunKind::Scenario(scenario) = &self.kind { Some(scenario) } else { None }
    }

    /// A plan of the size that each of its findings is saved in.
    #[must_use]
    pub fn with_one_episode(&self) -> Self {
        match self.kind {
            RunKind::RawSequences(_) => self.with_sequences(vec![Sequence::default()]),
            RunKind::Admin(_) => self.with_admin_episodes(vec![Vec::new()]),
            _ => self.with_episodes(vec![Episode::default()]),
        }
    }
}

/// Makes a plan shrink the episodes that it lists.
fn shrink_within_run(plan: &mut Plan) {
    if let RunKind::Interleavings(Interleavings { shrink, .. })
    | RunKind::RawSequences(RawSequences { shrink, .. })
    | RunKind::Admin(Admin { shrink, .. }) = &mut plan.kind
    {
        *shrink = true;
    }
}

/// Returns the episodes of the plans that a run saved for its findings.
fn saved<E: Clone>(run: &RunDirectory, listed: fn(&Plan) -> &[E]) -> Result<Vec<E>, PlanError> {
    let mut episodes = Vec::new();
    for file in (1..).map(|number| run.episode(number)).take_while(|file| file.exists()) {
        episodes.extend_from_slice(listed(&Plan::read(&file)?));
        if episodes.len() > EPISODES_MAX {
            break;
        }
    }
    Ok(episodes)
}
