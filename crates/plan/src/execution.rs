//! The part of a run's description that `plan.json` does not store, and its way to a subprocess.
//!
//! A file may be somebody else's, so it grants no permission and opens no port. A subprocess gets
//! the file and, from its parent, the [`Unstored`] rest. Together they are the parent's [`Plan`].

use crate::{Plan, PlanError, config::UserCommand};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    path::{Path, PathBuf},
};

/// How one execution of a plan is paced, watched and reported. A replay chooses its own.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct Execution {
    /// True to end the run at its first failure.
    pub fail_fast: bool,
    /// True if a known bug counts as one, because the run is meant to repeat it.
    #[serde(default)]
    pub stops_at_known: bool,
    /// True to skip the comparison of replicas, the audit and the waits for background work, because
    /// the run is meant to repeat a failure that they cannot show.
    #[serde(default)]
    pub is_brief: bool,
    /// True if the user gave a plan instead of flags, so that advice names its fields.
    #[serde(default)]
    pub is_replay: bool,
    /// True if the time between faults may follow the target's timers.
    pub free_interval: bool,
    /// True if the longest pause may follow the target's timers.
    pub free_pause_max: bool,
    /// The size of the history's compressed segments; 0 = one plain file, `None` = the default.
    pub history_segment_mib: Option<u64>,
    /// The number of invalid keys that get a counterexample; `None` = the default.
    pub counterexamples_max: Option<u32>,
    /// True to print the results of all checks.
    pub details: bool,
    /// True to print the verdict as JSON.
    pub json: bool,
    /// True to list every key in the verdict.
    pub per_key: bool,
    /// The address of the live page.
    pub live: Option<SocketAddr>,
    /// The address of the tester's metrics.
    pub metrics: Option<SocketAddr>,
    /// True to show a dashboard in the terminal.
    pub tui: bool,
    /// The limits that the user has consented to. The schedule is then final.
    pub limits: Option<nemesis::Limits>,
}

impl Execution {
    /// Returns true if the run has a live page, metrics or a dashboard.
    pub fn is_watched(&self) -> bool {
        self.live.is_some() || self.metrics.is_some() || self.tui
    }
}

/// Everything in a plan that its file leaves out.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unstored {
    execution: Execution,
    upgrade_to: Option<PathBuf>,
    allow_faults: bool,
    allow_mixed_apis: bool,
    #[serde(default)]
    allow_crash: Vec<String>,
    #[serde(default)]
    seen_bugs: BTreeSet<String>,
    /// The user's commands with their arguments, by flag.
    #[serde(default)]
    commands: BTreeMap<String, String>,
}

impl From<Execution> for Unstored {
    fn from(execution: Execution) -> Self {
        Self { execution, ..Self::default() }
    }
}

impl Plan {
    /// Returns what [`Self::to_json`] leaves out.
    pub fn unstored(&self) -> Unstored {
        let target = &self.config.target;
        let (allow_faults, allow_mixed_apis) = target.granted();
        let commands = self.config.user_commands().into_iter();
        Unstored {
            commands: commands
                .map(|(flag, command)| (flag.into(), command.reveal().into()))
                .collect(),
            execution: self.execution,
            upgrade_to: target.upgrade_to().map(Path::to_owned),
            allow_faults,
            allow_mixed_apis,
            allow_crash: target.accepted_crashes().to_vec(),
            seen_bugs: self.seen_bugs.clone(),
        }
    }

    /// Reads a plan that the parent process has written, and completes it.
    pub fn read_whole(path: &Path, unstored: Unstored) -> Result<Self, PlanError> {
        let Unstored {
            execution,
            upgrade_to,
            allow_faults,
            allow_mixed_apis,
            allow_crash,
            seen_bugs,
            commands,
        } = unstored;
        let mut plan = Self { execution, seen_bugs, ..Self::read(path)? };
        plan.config.target.set_upgrade_to(upgrade_to);
        plan.config.target.grant((allow_faults, allow_mixed_apis));
        plan.config.target.accept_crashes(allow_crash);
        for (flag, text) in commands {
            plan.config.restore_commands(&[(&flag, &UserCommand::from(text))]);
        }
        Ok(plan)
    }
}
