//! The flags of `self-test`.

use crate::{
    cli::{
        flags::target::TargetArgs,
        values::suggested::{Suggested, defect_names},
    },
    failure::{Exit, Failure},
};
use campaigns::self_test::SelfTest;
use clap::Args;
use plan::config::defect_named;
use std::{path::PathBuf, thread::available_parallelism};

/// The flags of `self-test`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct SelfTestArgs {
    /// The cluster before which a proxy lies; the embedded one has defects of its own instead
    #[command(flatten)]
    pub target: TargetArgs,
    /// Test only these defects (comma-separated), and the correct cluster with their plans
    #[arg(long, value_name = "DEFECTS", value_delimiter = ',')]
    #[arg(value_parser = Suggested(defect_names), hide_possible_values = true)]
    pub only: Vec<String>,
    /// Test only the defects that are detected fastest
    #[arg(long)]
    pub quick: bool,
    /// Test only one defect and a correct cluster, in a few seconds
    #[arg(long, conflicts_with_all = ["quick", "only", "target"])]
    pub short: bool,
    /// Seed of each defect's first attempt; later ones increment it [default: random, and printed]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Number of concurrent runs [default: one for every two cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Directory for runs; uses its subdirectory `self-test`
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

impl SelfTestArgs {
    /// Returns the options of the self-test.
    pub fn self_test(&self) -> Result<SelfTest, Failure> {
        let target = self.target.target()?;
        let has_defects = target.capabilities().defects;
        if !has_defects && (!self.only.is_empty() || self.quick) {
            return Err(Failure::usage(
                "--only and --quick choose defects, which only the embedded cluster has: leave them out with --target",
            ));
        }
        // They are quoted as for a shell.
        let words = target.flags().into_iter().flat_map(|it| shlex::split(&it).unwrap_or_default());
        let words = target
            .reveal_in(words.collect())
            .into_iter()
            .chain(self.target.shape_settings()?.words());
        Ok(SelfTest {
            target: if has_defects { Vec::new() } else { words.collect() },
            only: self.only.iter().map(|name| defect_named(name)).collect::<Result<_, _>>()?,
            quick: self.quick,
            seed: self.seed,
            jobs: if target.capabilities().shared { 1 } else { self.jobs() },
            runs_dir: self.runs_dir.clone(),
        })
    }

    /// Returns the number of concurrent runs.
    fn jobs(&self) -> usize {
        let cores = available_parallelism().map_or(1, usize::from);
        self.jobs.map_or((cores / 2).max(1), usize::from)
    }
}

#[cfg(test)]
mod tests {
    use crate::cli::{Command, parse_from};
    use campaigns::self_test::trials;
    use cluster_settings::defects::Defect;

    #[test]
    fn every_plan_is_one_that_a_user_can_type() {
        for defect in Defect::every() {
            let flags = trials::of(defect).plan.flags;
            let line = format!("jepsen-tikv test {flags} --seed 1 --defect {}", defect.name());
            let cli = parse_from(line.split(' ')).expect("it parses");
            let Command::Test(args) = cli.command else { panic!("{line}") };
            let config = args.config().expect("usable");
            // Each attempt has another seed.
            for seed in 0..20 {
                let plan =
                    args.plan(plan::config::Config { seed, ..config.clone() }).expect("drawn");
                assert_eq!(plan.untested(), [], "{flags} --seed {seed}");
            }
            let plan = plan::Plan::draw(config).expect("drawn");
            let has_no_faults = flags.contains("--nemesis none") || args.interleave;
            assert_eq!(plan.faults.is_empty(), has_no_faults, "{flags}");
            assert!(plan.config.time_ms <= 60_000 && trials::of(defect).plan.takes_s <= 60);
        }
    }
}
