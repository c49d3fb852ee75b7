//! The flags of `scenario`, and their conversion to a [`Request`].

use crate::{
    cli::{
        EndingArgs,
        flags::{shape::ShapeArgs, target::TargetArgs, watching::WatchingArgs},
        parse_ms,
        values::quantities,
    },
    failure::{Exit, Failure},
};
use clap::Args;
use plan::options::{Given, built_in};
use plan::{
    Plan, Request,
    config::{ClientName, Config},
    kind::scenario::{ScenarioConfig, ScenarioName},
};
use serde::Serialize;
use std::path::PathBuf;
use targets::{UnderTestError, preflight::survey::Survey};

/// The flags of `scenario`.
#[derive(Debug, Args, Serialize)]
#[serde(rename_all = "kebab-case")]
#[command(after_long_help = Exit::table())]
pub struct ScenarioArgs {
    /// The scenario
    #[arg(value_enum)]
    #[serde(skip)]
    pub scenario: ScenarioName,
    /// two-stores: pause the stores without waiting for the new replicas (a deliberate race)
    #[arg(long)]
    pub no_wait: bool,
    /// two-stores: longest allowed time without a successful operation
    ///
    /// In seconds, or with a unit. A longer gap is a violation if it is also far longer than
    /// without a fault.
    #[arg(long, value_name = "TIME", default_value = built_in("--gap-max"), value_parser = parse_ms)]
    pub gap_max: u64,
    /// one-store: percentage of the throughput that must recover
    #[arg(long, default_value = built_in("--ops-back"), value_parser = quantities::positive_percent)]
    #[arg(value_name = "PERCENT")]
    pub ops_back: u64,
    /// Duration of each throughput measurement (seconds, or with a unit)
    #[arg(long, value_name = "TIME", default_value = built_in("--window"), value_parser = parse_ms)]
    #[arg(hide_short_help = true)]
    pub window: u64,
    /// Timeout of one cluster step, such as a leader election [default: 60; attached or with profile
    /// tikv: 300]
    #[arg(long, value_name = "TIME", value_parser = parse_ms)]
    #[arg(hide_short_help = true)]
    pub patience: Option<u64>,
    /// Random seed [default: random, and printed]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Number of keys to load
    #[arg(long, value_name = "N", default_value = built_in("--keys"), help_heading = "Workload")]
    pub keys: u64,
    /// Value size, in bytes or with a unit
    #[arg(long, value_name = "BYTES", default_value = built_in("--value-bytes"), help_heading = "Workload")]
    #[arg(hide_short_help = true, value_parser = quantities::bytes::<usize>)]
    pub value_bytes: usize,
    /// The client
    #[arg(long, value_enum, default_value = built_in("--client"), help_heading = "Workload")]
    pub client: ClientName,
    /// Number of logical clients, a quarter of them mostly idle
    #[arg(long, value_name = "N", default_value = built_in("--concurrency"), help_heading = "Workload")]
    pub concurrency: u32,
    /// Operations per second across all clients [default: unlimited]
    #[arg(long, value_name = "N", help_heading = "Workload")]
    pub rate: Option<u64>,
    /// Timeout of one operation (seconds, or 500ms) [default: 2; 5 for a debug/tikv-server]
    #[arg(long, value_parser = parse_ms, help_heading = "Workload")]
    #[arg(value_name = "TIME", hide_short_help = true)]
    pub op_timeout: Option<u64>,
    /// The cluster under test
    #[command(flatten)]
    #[serde(skip)]
    pub target: TargetArgs,
    /// The cluster's shape
    #[command(flatten)]
    #[serde(flatten)]
    pub shape: ShapeArgs,
    /// The live page, the terminal screen and the metrics
    #[command(flatten)]
    #[serde(skip)]
    pub watching: WatchingArgs,
    /// The ending's form
    #[command(flatten)]
    #[serde(skip)]
    pub ending: EndingArgs,
    /// Directory for runs
    #[arg(long, value_name = "DIR", default_value = "runs", help_heading = "Output")]
    #[serde(skip)]
    pub runs_dir: PathBuf,
    /// The run's name [default: the scenario's]
    #[arg(long, help_heading = "Output", hide_short_help = true)]
    pub name: Option<String>,
}

impl ScenarioArgs {
    /// Returns the scenario's checked options.
    fn scenario(&self, config: &Config) -> Result<ScenarioConfig, Failure> {
        if self.window == 0 {
            return Err(Failure::usage(
                "--window is 0: measure for at least a second, e.g. --window 10",
            ));
        }
        let patience_ms = ScenarioConfig::usual_patience_ms(config);
        Ok(ScenarioConfig {
            name: self.scenario,
            window_ms: self.window,
            wait: !self.no_wait,
            gap_max_ms: self.gap_max,
            ops_back_percent: self.ops_back,
            patience_ms: self.patience.unwrap_or(patience_ms),
        })
    }

    /// Returns the checked plan: workload A, and no drawn faults. `survey` looks at the target.
    pub fn plan(
        &self,
        survey: fn(Config) -> Result<(Config, Survey), UnderTestError>,
    ) -> Result<(Plan, Survey), Failure> {
        let mut given = Given::of(self)?;
        given.set("prefix", &self.target.prefix);
        let mut config = self.shape.on(&self.target)?;
        let it = Request {
            given,
            kind: plan::RunKind::Scenario(self.scenario(&config)?),
            ..Request::default()
        };
        let complete = |config| Ok(it.plan(it.config(config)?)?.config);
        self.shape.apply_settings(&self.target, &mut config, complete)?;
        let (config, survey) = survey(it.config(config)?)?;
        self.shape.refuse_another_shape(&config)?;
        let plan = it.plan(config)?;
        plan.untested()
            .into_iter()
            .next()
            .map_or(Ok((plan, survey)), |untested| Err(untested.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::{Cli, Command};
    use clap::Parser;

    fn plan(line: &str) -> Result<Plan, Failure> {
        let Command::Scenario(args) =
            Cli::try_parse_from(line.split_whitespace()).expect(line).command
        else {
            panic!("not a scenario")
        };
        args.plan(|config| Ok((config, Survey::default()))).map(|(plan, _)| plan)
    }

    #[test]
    fn without_flags_it_is_the_default_scenario() {
        for name in [ScenarioName::OneStore, ScenarioName::TwoStores] {
            let plan = plan(&format!("jepsen-tikv scenario {}", name.name())).expect("usable");
            assert_eq!(plan.scenario(), Some(&ScenarioConfig::of(name)));
            let seed = plan.config.seed;
            assert_eq!(plan.config, Config { seed, ..Config::of_scenario(name) });
        }
    }

    #[test]
    fn an_attached_cluster_gets_the_time_for_slow_elections() {
        let plan = plan("jepsen-tikv scenario one-store --target attach --pd 127.0.0.1:1");
        assert_eq!(plan.expect("usable").scenario().map(|it| it.patience_ms), Some(300_000));
    }

    #[test]
    fn the_command_that_repeats_a_scenario_gives_the_same_plan() {
        for flags in [
            "one-store --window 2 --seed 5",
            "two-stores --no-wait --gap-max 1500ms --keys 100 --replicas 4 --stores 7 --seed 9 --patience 20",
        ] {
            let first = plan(&format!("jepsen-tikv scenario {flags}")).expect("usable");
            let line = first.command_line().expect("a line");
            assert!(line.starts_with("jepsen-tikv scenario "), "{line}");
            assert_eq!(plan(&line).expect("usable"), first, "{line}");
        }
    }

    #[test]
    fn what_cannot_be_played_is_refused() {
        for (flags, named) in [
            ("two-stores --stores 4", "stores"),
            ("one-store --window 0", "--window"),
            ("one-store --keys 0", "--keys"),
        ] {
            let failure = plan(&format!("jepsen-tikv scenario {flags}")).expect_err(named);
            assert!(failure.sentence.contains(named), "{failure}");
        }
    }
}
