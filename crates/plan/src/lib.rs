//! The plan: everything that determines a run except the outside world's timing.
//!
//! In: a [`Config`] and the target's capabilities. Out: `plan.json`, version 1: a JSON object with
//! `format` ("jepsen-tikv plan"), `version`, `tool-version`, `config` (the flags, units in the
//! names) and `schedule` (the faults in the order of their begins), or a `scenario`. Its hash
//! stands in the history's header. People may edit it: the schedule is carried out as written
//! (`reading` refuses plans that make no sense). `docs/plan.schema.json` is its schema.
//!
//! Decisions: every number has an upper bound in one table, `config/bounds.rs`, whether it comes
//! from a flag, a plan or go-ycsb's properties. A plan that needs something its target does not
//! offer is refused before anything starts.

#![expect(clippy::disallowed_fields, reason = "this crate stores the kinds and tells them apart")]

mod aims;
mod change_feed;
mod clock_drift;
pub mod config;
pub mod episodes;
mod error;
mod execution;
mod experiment;
mod faults;
#[cfg(test)]
mod fixtures;
pub mod key_range;
pub mod kind;
mod limits;
mod liveness;
mod named_faults;
pub mod numbered;
pub mod options;
pub mod raft;
pub mod read_paths;
mod reading;
mod request;
mod round;
pub mod scenario;
mod standard;
mod store_ids;
pub mod times;
mod txn_options;

pub use config::stress;
pub use error::PlanError;
pub use execution::{Execution, Unstored};
pub use faults::{
    can_suffer, fits_clients, fits_clients_or_is_named, fits_cluster, names_disk_faults,
    names_fault_requiring,
};
pub use kind::Interleave;
pub use liveness::LivenessConfig;
pub use nemesis::Pool;
pub use nemesis::{Confirmation, Family, Fault, FaultKind, Verb, Who};
pub use request::Request;

use crate::{
    config::{
        ClusterShape, Config, OperationName, OperationWeights, TargetConfig, WorkloadConfig,
        shell_word,
    },
    scenario::ScenarioConfig,
};
use nemesis::PlannedFault;
use run_directory::RunDirectory;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, path::Path};
use text::words::counted;

/// The format's name.
const FORMAT: &str = "jepsen-tikv plan";
/// The format's version.
const VERSION: u32 = 1;

/// The complete plan of a run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Plan {
    /// The location of this schema, for editors. It is ignored.
    #[serde(rename = "$schema", default, skip_serializing_if = "Option::is_none")]
    schema: Option<String>,
    format: String,
    version: u32,
    tool_version: String,
    /// The flags.
    pub config: Config,
    /// The faults, ordered by start time.
    pub schedule: Vec<PlannedFault>,
    /// The victims and sizes of the schedule's aimed faults. Without a list, the faults take those
    /// of `config.nemesis.faults` in turn.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    aims: Vec<aims::ListedAim>,
    /// The ids by which `aims` names the stores that the tester starts, in the order of starting. If
    /// the list is empty, the run fills it with PD's ids. Without a list, they are 1, 2, 3 and so on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    store_ids: Option<Vec<u64>>,
    /// The faults whose actions `schedule` does not have, ordered by start time. Each comes before
    /// the entries of `schedule` that begin at the same time or later.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    named_faults: Vec<named_faults::NamedFault>,
    /// The additions of the standard test.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    standard_test: Option<standard::StandardTest>,
    /// The number of zones of a cluster that the tester starts.
    #[serde(default, skip_serializing_if = "liveness::is_default")]
    pub zones: u32,
    /// The scenario that replaces a schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<ScenarioConfig>,
    /// The point at which a simulated run continues with another seed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub branch: Option<Branch>,
    /// The interleavings that replace the workload and the faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interleave: Option<Interleave>,
    /// The faults on Raft messages that replace the schedule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub raft_faults: Option<raft::RaftFaults>,
    /// True if subscribers follow the change feed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub change_feed: bool,
    /// True if some sizes, limits and TTLs of the workload are at their boundaries.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub boundary_values: bool,
    /// The largest drift that `clock-skew` draws, instead of what leases tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    clock_drift_percent: Option<u32>,
    /// The options from which transactions draw. Interleavings draw from all if none is given.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub txn_options: transactions::Options,
    /// The ways of reading besides get and scan.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub read_paths: BTreeSet<read_paths::ReadPath>,
    /// The liveness checks.
    #[serde(default, skip_serializing_if = "liveness::is_default")]
    pub liveness: LivenessConfig,
    /// True if the run is unknown unless each named fault, operation and read path takes effect.
    /// Flags give such plans. A search draws its own names, and does not need each in every run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub strict: bool,
    /// Present if the plan is one round on a long-lived cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    round: Option<round::Round>,
    /// The choices for this execution, which are never in a file.
    #[serde(skip)]
    pub execution: Execution,
    /// The known bugs that earlier runs of the same search have shown. They are never in a file.
    #[serde(skip)]
    pub seen_bugs: BTreeSet<String>,
}

/// A point at which a simulated run continues with another seed: delays, losses and disk latencies
/// differ from then on. The workload and the faults stay the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Branch {
    /// The moment, microseconds since the run's start.
    pub at_us: u64,
    /// The other seed.
    pub seed: u64,
}

/// Even a lone PD waits for up to one election interval before it serves.
const PROMPT_PD: [&str; 2] = ["pd:tick-interval=20ms", "pd:election-interval=200ms"];

/// Settings with which TiKV removes old versions as soon as it has a new safe point. By default it
/// waits for a compaction, which a short run never has. `--stress` draws its own.
const PROMPT_GC: [&str; 2] = ["gc.enable-compaction-filter=false", "gc.ratio-threshold=0.9"];

/// Returns true if replicas hold the same bytes at the same log index, as TiKV's consistency check
/// assumes. Each replica drops expired values and old versions when it compacts, and deleting a
/// range removes files from under the snapshot that is being hashed.
fn replicas_stay_identical(workload: &WorkloadConfig, options: &transactions::Options) -> bool {
    let mut weights = workload.operations.iter().flat_map(OperationWeights::weights);
    !workload.has_ttl()
        && !workload.transactions.gc
        && !options.contains(&transactions::TransactionOption::RangeDeletes)
        && !weights.any(|(name, weight)| name == OperationName::DeleteRange && weight > 0)
}

impl Plan {
    /// Draws a plan. Refuses faults that are unknown or that the target does not support.
    pub fn draw(config: Config) -> Result<Self, PlanError> {
        Self::draw_with(config, None)
    }

    fn draw_with(mut config: Config, clock_drift_percent: Option<u32>) -> Result<Self, PlanError> {
        stress::resolve(&mut config)?;
        let mut plan = Self { clock_drift_percent, ..Self::blank(config) };
        plan.deal_faults()?;
        Ok(plan)
    }

    /// A plan without faults, whose options outside `config` have their built-in defaults.
    fn blank(config: Config) -> Self {
        Self {
            format: FORMAT.into(),
            version: VERSION,
            schema: None,
            tool_version: env!("CARGO_PKG_VERSION").into(),
            config,
            schedule: Vec::new(),
            aims: Vec::new(),
            store_ids: None,
            named_faults: Vec::new(),
            standard_test: None,
            zones: 0,
            scenario: None,
            branch: None,
            interleave: None,
            raft_faults: None,
            change_feed: false,
            boundary_values: false,
            clock_drift_percent: None,
            txn_options: BTreeSet::new(),
            read_paths: BTreeSet::new(),
            liveness: LivenessConfig::default(),
            strict: false,
            round: None,
            execution: Execution::default(),
            seen_bugs: BTreeSet::new(),
        }
    }

    /// Rejects options that do not fit the rest of the plan, whether flags or a file gave them.
    pub fn check_options(&self) -> Result<(), PlanError> {
        self.check_round()?;
        self.check_change_feed_fits()?;
        self.check_clock_drift()?;
        self.check_read_paths()?;
        self.check_txn_options()?;
        (self.kind().check)(self).map_err(PlanError::Config)?;
        self.check_aims()?;
        self.check_experiment()?;
        self.check_liveness()
    }

    /// The plan of a scenario, which has a script instead of a schedule. Refuses a scenario that
    /// the target does not support.
    pub fn of_scenario(config: Config, scenario: ScenarioConfig) -> Result<Self, PlanError> {
        if config.target.stress().is_some() {
            return Err(PlanError::Config(
                "--stress changes the timing and the regions that a scenario relies on: use it with test"
                    .into(),
            ));
        }
        faults::fits(&config, &scenario)?;
        Ok(Self { scenario: Some(scenario), ..Self::draw(config)? })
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
            Ok(drawn.faults() != self.faults() || stress::is_edited(&self.config)?)
        };
        let kind = self.kind();
        if (kind.lists_episodes)(self)
            || self.searches_without_stalls()
            || self.names_started_store() && !self.awaits_store_ids()
            || self.branch.is_some()
            || self.is_round()
            || self.differs_from_its_flags()
            || self.scenario.is_none() && is_edited()?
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

    /// Checks that the plan makes sense. The error names the field's path.
    pub fn check(&self) -> Result<(), String> {
        reading::makes_sense(self)
    }

    /// The plan's size in words, for people who compare plans.
    pub fn describe(&self) -> String {
        (self.kind().describe)(self)
    }

    /// Returns true if the plan injects faults or changes the cluster beyond its own keys.
    pub fn is_destructive(&self) -> bool {
        self.kind().is_destructive
            || self.fault_count() > 0
            || self.config.cluster.regions > 1
            || self.confines_change_feed()
    }

    /// The configuration with which the cluster is started: with the plan's faults, `auto` becomes
    /// a proxy or none, and a file system of the tester's or none.
    pub fn started(&self) -> Config {
        let mut config = self.config.clone();
        if !config.target.is_started_here() {
            return config;
        }
        self.equip(&mut config, self.kind().needs_proxy);
        if let TargetConfig::Binaries(binaries) = &mut config.target {
            // The settings of a long-lived cluster must suit all of its rounds.
            let hastens_feed = self.change_feed && !self.is_round();
            binaries.consistency_check = self.kind().runs_workload()
                && self.liveness.idle_regions == 0
                && (self.is_round()
                    || replicas_stay_identical(&config.workload, &self.txn_options));
            // The bounds of liveness follow from PD's timers, and the user's may conflict with these.
            let hastens_pd = !self.kind().allows_liveness
                && config.cluster.pds == 1
                && binaries.settings.iter().all(|it| it.servers() != config::Servers::Pd);
            let own: Vec<&str> = (self.kind().settings)(&self.config)
                .into_iter()
                .chain(PROMPT_PD.into_iter().filter(|_| hastens_pd))
                .chain(self.is_round().then_some(kind::admin::OWN_FILE))
                .chain(self.read_path_settings())
                .chain(self.liveness_settings())
                .chain(hastens_feed.then_some(change_feed::SETTING))
                .collect();
            binaries.settings.splice(0..0, own.iter().filter_map(|it| it.parse().ok()));
            binaries.settings.splice(0..0, self.standard_settings());
            if self.skews_clocks() {
                binaries.settings.splice(0..0, clock_drift::lease_setting(&self.config));
            }
            // Only compactions remove raw versions, and the run forces those.
            let is_transactional = config.workload.name.is_transactional();
            if config.workload.transactions.gc && is_transactional && binaries.stress.is_none() {
                // They come first, so that the user's settings win.
                binaries.settings.splice(0..0, PROMPT_GC.iter().filter_map(|it| it.parse().ok()));
            }
        }
        config
    }

    /// The cluster that a run of the plan needs. Plans that need equal ones can share it.
    pub fn cluster_needed(&self) -> (TargetConfig, ClusterShape) {
        let Config { mut target, cluster, .. } = self.started();
        // Each run sets and removes its own failpoints.
        if let Some(failpoints) = target.failpoints_mut() {
            failpoints.clear();
        }
        // Each run splits its own keys.
        (target, ClusterShape { regions: 1, ..cluster })
    }

    /// Reads a plan again, and checks it as flags are checked.
    pub fn read(path: &Path) -> Result<Self, PlanError> {
        reading::read(path)
    }

    /// Reads the plan at the path that the user gave: a run directory or a file. A run of
    /// episodes stands for its findings.
    pub fn named(path: &Path) -> Result<Self, PlanError> {
        let path = &run_directory::latest::follow(path);
        let plan = reading::named(path)?;
        let run = RunDirectory::at(path.to_owned());
        let found = if path.is_dir() { (plan.kind().found)(&plan, &run)? } else { None };
        let Some(found) = found else { return Ok(plan) };
        let malformed = |why| format!("with the episodes of its findings: {why}");
        found.check().map_err(|why| PlanError::Malformed(path.into(), malformed(why)))?;
        Ok(found)
    }

    /// Parses a plan. The error says what is wrong with the text.
    pub fn parse(text: &[u8]) -> Result<Self, String> {
        reading::parse(text)
    }

    /// The format as a JSON Schema, kept in `docs/plan.schema.json`.
    pub fn json_schema() -> Result<String, PlanError> {
        let schema = schemars::schema_for!(Self);
        let text = serde_json::to_string_pretty(&schema)?;
        Ok(text + "\n")
    }

    /// The contents of plan.json.
    pub fn to_json(&self) -> Result<Vec<u8>, PlanError> {
        let mut text = serde_json::to_vec_pretty(self)?;
        text.push(b'\n');
        Ok(text)
    }
}

/// A short name for a file's contents: equal plans have equal hashes.
pub fn hash(contents: &[u8]) -> String {
    format!("{:08x}", crc32fast::hash(contents))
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
    fn a_plan_is_the_same_after_it_was_written_and_read() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        let plan = drawn(7);
        std::fs::write(file.path(), plan.to_json().expect("written")).expect("written");
        assert_eq!(Plan::read(file.path()).expect("read"), plan);
    }

    #[test]
    fn a_printed_command_has_the_words_of_the_plan_whatever_they_contain() {
        for text in ["/opt/x;echo${IFS}mk", "it's a b", "$(id)`id`", "a\nb", "*", "~", "a\\"] {
            let mut plan = drawn(1);
            let (tikv_server, pd_server) = (text.into(), "pd".into());
            let binaries = config::BinariesConfig { tikv_server, pd_server, ..Default::default() };
            plan.config.target = TargetConfig::Binaries(binaries);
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
        assert_ne!(drawn(1).schedule, drawn(2).schedule);
        assert!(!drawn(1).schedule.is_empty());
    }

    #[test]
    fn the_schema_in_the_documentation_is_that_of_this_version() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/plan.schema.json");
        let written = std::fs::read_to_string(&path).unwrap_or_default();
        let schema = Plan::json_schema().expect("written");
        assert!(
            written == schema,
            "write it again: jepsen-tikv plan schema > docs/plan.schema.json"
        );
    }

    #[test]
    fn what_is_no_plan_is_refused() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        for text in ["", "{}", "[1]", r#"{"format":"jepsen-tikv history","version":1}"#] {
            std::fs::write(file.path(), text).expect("written");
            assert!(matches!(
                Plan::read(file.path()).expect_err("refused"),
                PlanError::Malformed(..)
            ));
        }
        let absent = Plan::read(Path::new("/no/such/plan.json")).expect_err("refused");
        assert!(matches!(absent, PlanError::Unreadable(..)));
    }
}
