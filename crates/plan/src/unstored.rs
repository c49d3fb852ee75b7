//! The part of a plan that `plan.json` does not store, and its way to a subprocess.
//!
//! A file may come from anyone, so it grants no permission. A subprocess gets the file and, from its
//! parent, the [`Unstored`] rest. Together they are the parent's [`Plan`].

use crate::{Execution, Plan, PlanError, config::UserCommand};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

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
