//! The part of a run's description that `plan.json` does not store, and its way to a subprocess.
//!
//! A file may be somebody else's, so it grants no permission. A subprocess gets
//! the file and, from its parent, the [`Unstored`] rest. Together they are the parent's [`Plan`].

use crate::{Plan, PlanError, config::UserCommand};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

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
