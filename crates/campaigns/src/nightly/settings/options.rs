//! [`NightlyOptions`]: all that the command line and the settings file choose for a nightly run.

use super::NightSettings;
use crate::ExitCodes;
use histories::Shard;
use std::path::PathBuf;

/// The options of one nightly run (a *night*).
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct NightlyOptions {
    /// The settings of the runs.
    pub settings: NightSettings,
    /// The seed of all random choices, or `None` for a random seed.
    pub seed: Option<u64>,
    /// The folder of all nights.
    pub out: PathBuf,
    /// The folder whose `coverage.json` counts the night's runs.
    pub(crate) runs_dir: PathBuf,
    /// True to begin a new night even if the last one was interrupted.
    pub fresh: bool,
    /// This machine's share of the tests, if several machines divide the night.
    pub shard: Shard,
    /// True to also print failures as GitHub Actions annotations.
    pub github_annotations: bool,
    /// The program's exit codes.
    pub(crate) exit_codes: ExitCodes,
    /// The known bugs that were declared fixed.
    pub fixed: Vec<String>,
    /// True to list the runs instead of running them.
    pub dry_run: bool,
    /// The number of clusters that run at once; `None` for as many as fit on the machine.
    pub jobs: Option<usize>,
    /// True to search for a reproducer of each new failure, and to rerun reproducers to prove
    /// fixes.
    pub triage: bool,
    /// A target thought to be good. Each reproducer also runs on it, to detect regressions.
    pub baseline: Option<String>,
    /// The size of `out` in bytes above which old nights' runs and archives are deleted. `None`
    /// means no limit.
    pub disk_limit: Option<u64>,
}

impl NightlyOptions {
    /// Returns the options of a whole nightly run with a random seed.
    pub fn new(
        settings: NightSettings,
        out: PathBuf,
        runs_dir: PathBuf,
        exit_codes: ExitCodes,
    ) -> Self {
        Self {
            settings,
            seed: None,
            out,
            runs_dir,
            fresh: false,
            shard: Shard::default(),
            github_annotations: false,
            exit_codes,
            fixed: Vec::new(),
            dry_run: false,
            jobs: None,
            triage: true,
            baseline: None,
            disk_limit: None,
        }
    }
}
