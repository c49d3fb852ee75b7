//! The plan: everything that determines a run except the outside world's timing.
//!
//! A [`Request`] merges the [`options`] that were given into a [`Config`], and draws the faults.
//! The resulting [`Plan`] is stored as `plan.json`, whose hash is in the history's header. People
//! may edit that file: its faults run as they are written.
//!
//! Every number has an upper bound in one table, `config/bounds.rs`, whether it comes from a flag, a
//! plan or go-ycsb's properties. A plan that needs something its target does not offer is rejected
//! before anything starts.

mod cluster;
pub mod config;
mod definition;
pub mod episodes;
mod error;
mod execution;
mod faults;
mod file;
#[cfg(test)]
mod fixtures;
mod ineffective_faults;
pub mod kind;
mod limits;
mod liveness;
pub mod migrate;
pub mod options;
mod request;
mod run_kind;
mod unstored;
pub mod workload;

pub use config::stress;
pub use definition::{Branch, Plan, hash};
pub use error::PlanError;
pub use execution::{Execution, PlanSource};
pub use faults::{
    can_suffer, fits_clients, fits_clients_or_is_named, fits_cluster, names_disk_faults,
    names_fault_requiring,
};
pub use kind::RunKind;
pub use nemesis::Pool;
pub use nemesis::{Confirmation, Family, Fault, Verb, Who};
pub use request::Request;
pub use unstored::Unstored;

use crate::config::{Config, shell_word};
use std::path::Path;

impl Plan {
    /// Draws a plan. Refuses faults that are unknown or that the target does not support.
    pub fn draw(config: Config) -> Result<Self, PlanError> {
        let mut plan = Self::blank(config);
        plan.draw_faults()?;
        Ok(plan)
    }

    /// Rejects options that do not fit the rest of the plan, whether flags or a file gave them.
    pub(crate) fn check_options(&self) -> Result<(), PlanError> {
        self.check_round()?;
        self.check_change_feed_fits()?;
        self.check_read_paths()?;
        self.check_backup_faults()?;
        self.check_txn_options()?;
        (self.traits().check)(self).map_err(PlanError::Config)?;
        self.check_aims()?;
        self.check_store_settings()?;
        self.check_experiment()?;
        self.check_liveness()
    }

    /// The command that repeats the plan, or, if no flags draw its schedule, the one that replays
    /// the file.
    pub fn repeated_by(&self, file: &Path) -> Result<String, PlanError> {
        let is_edited = || -> Result<bool, PlanError> {
            if self.is_standard_test()
                && !(self.config.allows_standard_test() && self.provokes_races())
            {
                return Ok(true);
            }
            let drawn = self.redrawn(self.config.clone())?;
            Ok(drawn.faults != self.faults || stress::is_edited(&self.config)?)
        };
        let kind = self.traits();
        if (kind.lists_episodes)(self)
            || self.searches_without_stalls()
            || self.names_started_store() && !self.awaits_store_ids()
            || self.branch.is_some()
            || self.is_round()
            || self.config.nemesis.polls_pd
            || self.differs_from_its_flags()
            || self.scenario().is_none() && is_edited()?
        {
            return Ok(format!("jepsen-tikv replay {}", self.named_again(file)));
        }
        self.command_line()
    }

    /// The file's path with the flags for settings that a file may not choose.
    pub fn named_again(&self, file: &Path) -> String {
        let file = run_directory::shown_path(file);
        // It must not be taken for a flag.
        let file = if file.starts_with('-') { format!("./{file}") } else { file };
        let words = std::iter::once(file).chain(self.config.named_words());
        words.map(|word| shell_word(&word)).collect::<Vec<_>>().join(" ")
    }

    /// The plan with its configuration updated by `survey`, which looks at the target.
    pub fn on<E: From<PlanError>>(
        mut self,
        survey: impl FnOnce(&Config) -> Result<Config, E>,
    ) -> Result<Self, E> {
        self.config = survey(&self.config)?;
        self.configured_faults()?;
        self.narrow_aims();
        Ok(self)
    }

    /// The plan's size in words, for people who compare plans.
    pub fn describe(&self) -> String {
        (self.traits().describe)(self)
    }

    /// Returns true if the plan injects faults or changes the cluster beyond its own keys.
    pub fn is_destructive(&self) -> bool {
        self.traits().is_destructive
            || !self.faults.is_empty()
            || self.config.cluster.regions > 1
            || self.confines_change_feed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn drawn(seed: u64) -> Plan {
        let mut config = Config { seed, ..Config::default() };
        config.nemesis.faults = vec!["mix".into()];
        Plan::draw(config).expect("can be drawn")
    }

    #[test]
    fn a_printed_command_has_the_words_of_the_plan_whatever_they_contain() {
        for text in ["/opt/x;echo${IFS}mk", "it's a b", "$(id)`id`", "a\nb", "*", "~", "a\\"] {
            let mut plan = drawn(1);
            let (tikv_server, pd_server) = (text.into(), "pd".into());
            let binaries = config::BinariesConfig { tikv_server, pd_server, ..Default::default() };
            plan.config.target = config::TargetConfig::Binaries(binaries);
            let script = format!("printf '%s\\0' {}", plan.named_again(Path::new(text)));
            let printed = std::process::Command::new("sh").args(["-c", &script]).output();
            let words = [text, "--tikv-server", text, "--pd-server", "pd", ""].join("\0");
            assert_eq!(String::from_utf8_lossy(&printed.expect("sh runs").stdout), words);
        }
        assert_eq!(drawn(1).named_again(Path::new("--version")), "./--version");
    }

    #[test]
    fn the_seed_determines_the_plan() {
        assert_eq!(drawn(1), drawn(1));
        assert_ne!(drawn(1).faults, drawn(2).faults);
        assert!(!drawn(1).faults.is_empty());
    }
}
