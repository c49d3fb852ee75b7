//! The kinds of run, and what each needs and allows. Other code reads a [`Kind`]'s fields, and never
//! asks which one it is. The crate `run` has the driver of each.

pub(crate) mod admin;
mod compat;
mod concurrent;
mod interleave;
mod raft;
mod raw;
#[cfg(test)]
mod tests;

pub use admin::{ADMIN, NEEDS_BINARIES as ADMIN_NEEDS_BINARIES};
pub use concurrent::{SCENARIO, SCHEDULE};
pub use interleave::{INTERLEAVINGS, Interleave};
pub use raft::RAFT_FAULTS;
pub use raw::RAW_SEQUENCES;

use crate::episodes::{Episode, raw::Sequence};
use crate::{
    Plan, PlanError,
    config::{Config, WorkloadName},
    raft::RaftFaults,
    scenario::ScenarioConfig,
};
use run_directory::RunDirectory;

/// The most episodes in a plan.
const EPISODES_MAX: usize = 1_000;

/// The kinds that were released with this list, whose length is a part of its type.
pub const ALL: [&Kind; 5] = [&SCHEDULE, &SCENARIO, &INTERLEAVINGS, &RAW_SEQUENCES, &RAFT_FAULTS];

/// All kinds.
pub fn all() -> impl Iterator<Item = &'static Kind> {
    ALL.into_iter().chain([&ADMIN])
}

/// A kind of run.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Kind {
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
    /// Makes a drawn plan one of this kind.
    pub(crate) adopt: fn(&mut Plan),
    /// Says why a plan does not fit it.
    pub(crate) check: fn(&Plan) -> Result<(), String>,
    /// The settings of TiKV that it needs.
    pub(crate) settings: fn(&Config) -> Vec<&'static str>,
    pub(crate) describe: fn(&Plan) -> String,
    /// The plan that repeats what a run found, if that is another than its own.
    pub(crate) found: fn(&Plan, &RunDirectory) -> Found,
}

type Found = Result<Option<Plan>, PlanError>;

/// What a plan has for the driver of its kind.
#[derive(Debug, Clone, Copy)]
pub enum Contents<'a> {
    Schedule,
    Scenario(&'a ScenarioConfig),
    Interleavings(&'a Interleave),
    RawSequences(&'a Interleave),
    RaftFaults(&'a RaftFaults),
    Admin(&'a Interleave),
}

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

impl Kind {
    /// Returns true if concurrent clients run the configured workload, which observers can follow.
    pub fn runs_workload(&self) -> bool {
        self.own_workload.is_none()
    }
}

impl Plan {
    /// Its kind of run. If it has the fields of several, the check of this one rejects it.
    pub fn kind(&self) -> &'static Kind {
        match self.contents() {
            Contents::Schedule => &SCHEDULE,
            Contents::Scenario(_) => &SCENARIO,
            Contents::Interleavings(_) => &INTERLEAVINGS,
            Contents::RawSequences(_) => &RAW_SEQUENCES,
            Contents::RaftFaults(_) => &RAFT_FAULTS,
            Contents::Admin(_) => &ADMIN,
        }
    }

    /// A plan of the size that each of its findings is saved in.
    #[must_use]
    pub fn with_one_episode(&self) -> Self {
        match self.contents() {
            Contents::RawSequences(_) => self.with_sequences(vec![Sequence::default()]),
            Contents::Admin(_) => self.with_admin_episodes(vec![Vec::new()]),
            _ => self.with_episodes(vec![Episode::default()]),
        }
    }

    pub fn contents(&self) -> Contents<'_> {
        match (&self.raft_faults, &self.interleave, &self.scenario) {
            (Some(it), ..) => Contents::RaftFaults(it),
            (_, Some(it), _) if it.admin.is_some() => Contents::Admin(it),
            (_, Some(it), _) if self.config.workload.name == WorkloadName::Register => {
                Contents::RawSequences(it)
            }
            (_, Some(it), _) => Contents::Interleavings(it),
            (.., Some(it)) => Contents::Scenario(it),
            _ => Contents::Schedule,
        }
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
