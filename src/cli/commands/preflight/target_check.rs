//! The flags of `target-check`.

use crate::{
    cli::flags::{
        cluster_needs::{Need, fill},
        shape::ShapeArgs,
        target::TargetArgs,
    },
    failure::{Exit, Failure},
};
use clap::Args;
use plan::{
    Plan,
    config::{ApiVersion, Config},
};
use std::path::PathBuf;

/// The flags of `target-check`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct TargetCheckArgs {
    /// The cluster under test
    #[command(flatten)]
    pub target: TargetArgs,
    /// The cluster's shape
    #[command(flatten)]
    pub shape: ShapeArgs,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

impl TargetCheckArgs {
    /// Returns a checked configuration; of its workload only the prefix matters.
    pub fn config(&self) -> Result<Config, Failure> {
        let mut config = Config { name: "target-check".into(), ..self.shape.on(&self.target)? };
        if config.workload.prefix.is_empty() {
            config.workload.prefix = "target-check/".into();
        }
        self.shape
            .apply_settings(&self.target, &mut config, |it| Ok(it.check().map(|()| it)?))?;
        config.check()?;
        // The check mounts the disks and kills a store without a schedule.
        let is_tried =
            |flag: &str| matches!(flag, "disk-faults" | "kill-command" | "start-command");
        let plan = Plan::draw(config.clone())?;
        plan.check_store_settings()?;
        match plan.untested().into_iter().find(|option| !is_tried(&option.flag)) {
            Some(option) => Err(option.into()),
            None => Ok(config),
        }
    }

    /// Sets the API version of an attached cluster, unless the user has. Returns the new
    /// configuration. The check itself chooses between raw and transactional keys.
    pub fn adapt_to(&mut self, need: Need) -> Option<Config> {
        match need {
            Need::ApiV2 => fill(&mut self.shape.api_version, ApiVersion::V2)?,
            Need::Transactions => return None,
        }
        self.config().ok()
    }
}
