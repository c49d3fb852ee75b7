//! The flags of `fuzz`.

use crate::{
    cli::{
        flags::target::TargetArgs,
        parse_ms,
        values::suggested::{self, Suggested, defect_names},
    },
    failure::{Exit, Failure},
};
use campaigns::fuzz::{FuzzProfile, Fuzzing, Space, probe_names};
use clap::Args;
use cluster_settings::read_mode::ReadMode;
use histories::Shard;
use nemesis::Deck;
use plan::config::{ApiVersion, ClientName, Config, DefectSpec, TargetConfig, WorkloadName};
use plan::options::Untested;
use std::{path::PathBuf, time::Duration};
use targets::{preflight::survey::surveyed, servers::reject_bad_settings};

/// The flags of `fuzz`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct FuzzArgs {
    /// Simulate in virtual time, in this process: thousands of simulated seconds per minute
    #[arg(long, conflicts_with = "target")]
    pub simulate: bool,
    /// Maximum number of runs [default: 100, or no limit with --for]
    #[arg(long, alias = "test-count", value_name = "N")]
    pub runs: Option<u64>,
    /// Time limit (seconds, or with a unit: 30m)
    #[arg(long = "for", alias = "time-limit", value_name = "TIME", value_parser = parse_ms)]
    pub for_ms: Option<u64>,
    /// Random seed of the plans [default: random, and printed]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Run the I-th of N equal parts of the seeds (docs/many-machines.md)
    #[arg(long, value_name = "I/N", requires = "seed")]
    pub shard: Option<Shard>,
    /// Use the coverage of earlier plans to choose the next ones
    #[arg(long)]
    pub guided: bool,
    /// Measure on this many seeds how much sooner guided fuzzing finds each --defect
    #[arg(long, value_name = "SEEDS", hide = true, requires = "defect")]
    pub compare_guided: Option<u64>,
    /// Run only these probes of the sweep, separated by commas: once, or repeatedly with --for;
    /// `rounds` tests one long-lived cluster (--target binaries)
    #[arg(long, value_delimiter = ',', value_name = "NAME", hide_short_help = true)]
    #[arg(value_parser = clap::builder::PossibleValuesParser::new(probe_names()))]
    pub probe: Vec<String>,
    /// Number of clusters that run at once; allow two cores for each (--target binaries) [default: as
    /// many as fit]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=64))]
    pub jobs: Option<u32>,
    /// Known bugs that this build fixes, separated by commas: run their plans first, and fail if one
    /// appears (docs/track-record.md)
    #[arg(long, value_name = "BUGS", value_delimiter = ',', hide_short_help = true)]
    pub fixed: Vec<String>,
    /// Continue after a failure
    #[arg(long)]
    pub keep_going: bool,
    /// Also keep the directories of valid runs
    #[arg(long)]
    pub keep_runs: bool,
    /// Fuzz profile: a file that restricts the generated plans (docs/fuzzing.md)
    #[arg(long = "fuzz-profile", value_name = "FILE")]
    pub profile: Option<PathBuf>,
    /// Faults to use, separated by commas [default: the fuzz profile's, or all]
    #[arg(long, value_name = "FAULTS", value_delimiter = ',')]
    #[arg(value_parser = suggested::fault_parser(), hide_possible_values = true)]
    pub nemesis: Vec<String>,
    /// Clients to use, separated by commas [default: the fuzz profile's, or tikv-client,direct]
    #[arg(long, value_enum, value_delimiter = ',', conflicts_with = "simulate")]
    #[arg(value_name = "CLIENTS")]
    pub client: Vec<ClientName>,
    /// Maximum duration of one run, in cluster time (seconds, or with a unit) [default: the fuzz
    /// profile's, or 30]
    #[arg(long, value_name = "TIME", value_parser = parse_ms)]
    #[arg(hide_short_help = true)]
    pub time_max: Option<u64>,
    /// How a leader confirms its leadership before a read [default: random]
    #[arg(long, value_name = "MODE", value_enum)]
    #[arg(hide_short_help = true)]
    pub read: Option<ReadMode>,
    /// TiKV API version of stores and clients [default: random; 1 with --target attach]
    #[arg(long, value_name = "VERSION", value_enum)]
    #[arg(hide_short_help = true)]
    pub api_version: Option<ApiVersion>,
    /// Inject a bug into the cluster (see `jepsen-tikv defects`)
    #[arg(long, value_name = "DEFECTS", value_delimiter = ',')]
    #[arg(value_parser = Suggested(defect_names), hide_possible_values = true)]
    pub defect: Vec<String>,
    /// The cluster under test
    #[command(flatten)]
    pub target: TargetArgs,
    /// Directory for runs and the regressions file
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

impl FuzzArgs {
    /// Returns the checked options of the fuzzing.
    pub fn fuzzing(&self) -> Result<Fuzzing, Failure> {
        const RUNS_DEFAULT: u64 = 100;
        if self.runs == Some(0) {
            return Err(Failure::usage("--runs is 0: use 1 or more"));
        }
        let endless = if self.for_ms.is_some() { u64::MAX } else { RUNS_DEFAULT };
        Ok(Fuzzing {
            seed: self.seed.unwrap_or_else(|| u64::from(rand::random::<u32>())),
            shard: self.shard.unwrap_or_default(),
            runs_max: self.runs.unwrap_or(endless),
            time_max: self.for_ms.map(Duration::from_millis),
            keep_going: self.keep_going,
            guided: self.guided,
            keep_runs: self.keep_runs,
            space: self.space()?,
            runs_dir: self.runs_dir.clone(),
        })
    }

    /// Returns true for the sweep, and false if plans are drawn at random instead.
    pub fn is_sweep(&self, fuzzing: &Fuzzing) -> Result<bool, Failure> {
        if fuzzing.space.target.capabilities().controls_tikv() && !self.is_narrowed() {
            return Ok(true);
        }
        if self.jobs.is_some() || !self.probe.is_empty() {
            return Err(Failure::usage(
                "--jobs and --probe need the sweep: --target binaries, without --fuzz-profile, \
                 --nemesis, --client, --time-max or --guided",
            ));
        }
        Ok(false)
    }

    /// Returns true if a flag chooses the plans, or the way in which they are drawn.
    fn is_narrowed(&self) -> bool {
        self.guided
            || self.profile.is_some()
            || self.time_max.is_some()
            || !self.nemesis.is_empty()
            || !self.client.is_empty()
    }

    /// Returns the space that plans are drawn from.
    fn space(&self) -> Result<Space, Failure> {
        let mut profile = match &self.profile {
            Some(path) if !path.exists() && matches!(path.to_str(), Some("fast" | "tikv")) => {
                let why = "--profile of fuzz names a file (docs/fuzzing.md), and there is none of \
                           this name; the Raft timing is --profile of test and simulate";
                let exit = Exit::of_unread(&std::io::ErrorKind::NotFound.into());
                return Err(Failure::new(exit, why));
            }
            Some(path) => FuzzProfile::read(path)?,
            None => FuzzProfile::default(),
        };
        let config = self.shared(&profile)?;
        // A running cluster takes either raw or transactional keys, and tikv-client's transactions
        // have known bugs.
        let is_attached = config.target.capabilities().shared;
        if self.profile.is_none() && self.client.is_empty() && !is_attached {
            profile = FuzzProfile::broad();
        }
        if !self.nemesis.is_empty() {
            Deck::parse(&self.nemesis).map_err(Failure::usage)?;
            profile.faults.clear();
        }
        if !self.client.is_empty() {
            profile.libraries.clone_from(&self.client);
        }
        if self.simulate
            && profile.libraries != FuzzProfile::default().libraries
            && profile.libraries.iter().any(|it| *it != ClientName::Direct)
        {
            let reason =
                "only its client direct can be simulated; remove the others, or --simulate";
            return Err(Untested::new("fuzz-profile", reason).into());
        }
        if let Some(time_max) = self.time_max {
            let alone = FuzzProfile { time_ms: (time_max, time_max), ..FuzzProfile::default() };
            alone
                .check(&config.target)
                .map_err(|why| Failure::usage(format!("--time-max: {why}")))?;
            profile.time_ms = (profile.time_ms.0.min(time_max), time_max);
        }
        if is_attached {
            if !config.target.allows_faults() {
                return Err(Failure::usage(
                    "fuzz repeatedly injects faults into the attached cluster: pass \
                     --allow-faults to confirm",
                ));
            }
            // The shape of an existing cluster is given.
            profile.stores = (config.cluster.stores.into(), config.cluster.stores.into());
            profile.replicas = (config.cluster.replicas.into(), config.cluster.replicas.into());
            profile.regions = (1, 1);
        }
        profile.check(&config.target).map_err(|reason| match &self.profile {
            Some(path) => {
                let sentence = format!("{} is not a valid fuzz profile: {reason}", path.display());
                Failure::new(Exit::Malformed, sentence)
            }
            None => Failure::usage(reason),
        })?;
        // They come after the check of the file, so that it is not blamed for them.
        if !self.nemesis.is_empty() {
            profile.faults.clone_from(&self.nemesis);
            profile
                .check_faults(&config.target)
                .map_err(|why| Failure::usage(format!("--nemesis: {why}")))?;
        }
        let mut space = Space {
            read: self.read(&config),
            api_version: self.api_version,
            target: config.target,
            prefix: config.workload.prefix,
            defects: config.cluster.defects,
            profile,
        };
        let draws_replicas = self.is_narrowed() && self.profile.is_none();
        self.target.shape_settings()?.narrow(&mut space, draws_replicas)?;
        Ok(space)
    }

    /// Returns the checked common part of all plans: the target, as it was found, and its defects.
    fn shared(&self, profile: &FuzzProfile) -> Result<Config, Failure> {
        let mut config = Config::default();
        config.nemesis.faults = Vec::new();
        config.target =
            if self.simulate { TargetConfig::Simulated } else { self.target.target()? };
        config.workload.prefix = self.target.prefix()?;
        config.cluster.defects = DefectSpec::parse_all(&self.defect)?;
        config.cluster.api_version = self.api_version.unwrap_or_default();
        let read = self.read(&config).or(Space::read_needed_by(&config.cluster.defects));
        config.cluster.read = read.unwrap_or_default();
        config.check()?;
        if config.target.capabilities().shared {
            // The cluster must suit each API that plans may use.
            let uses =
                |it: bool| profile.workloads.iter().any(|name| name.is_transactional() == it);
            if uses(true) {
                if uses(false) {
                    surveyed(config.clone())?;
                }
                config.workload.name = WorkloadName::TxnRegister;
            }
        }
        reject_bad_settings(&config)?;
        Ok(surveyed(config)?)
    }

    /// Returns the read mode; `None` = drawn. It can be chosen only for the embedded cluster.
    fn read(&self, config: &Config) -> Option<ReadMode> {
        self.read.or_else(|| config.target.capabilities().real_tikv.then(ReadMode::default))
    }
}
