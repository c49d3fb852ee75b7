//! The flags of `test`, and their conversion to a [`Request`].
//!
//! A field reaches the plan through the declaration of its name in [`plan::options`], unless serde
//! skips it.

use crate::{
    cli::{
        EndingArgs,
        flags::{
            cluster_needs::{Need, fill},
            liveness,
            server_settings::{of_run, warn},
            shape::ShapeArgs,
            switch::Switch,
            target::{TargetArgs, TargetName},
            transactions::TransactionArgs,
            watching::WatchingArgs,
            workload::Workload,
        },
        parse_ms,
        values::{implied, quantities, suggested::fault_parser},
    },
    failure::{Exit, Failure},
};
use clap::Args;
use harness::OutputOptions;
use plan::{
    Execution, Plan, PlanSource, Request,
    config::{
        ApiVersion, AtomicMode, ClientName, Config, Distribution, Lie, OperationName,
        OperationWeights, ReplicaRead, Transport, WorkloadName, parse_weight,
    },
    kind,
    options::{Given, Untested, built_in},
};
use run::HISTORY_SEGMENT_MIB;
use serde::Serialize;
use std::path::PathBuf;

/// Without `--seed`, this many seeds get the chance to schedule everything that was named.
const SEEDS_TRIED: u64 = 20;
/// Of a command's many runs, this many are drawn in advance, to see that some test each option.
pub const RUNS_TRIED: usize = 50;

/// The flags of `test`.
#[derive(Debug, Args, Serialize)]
#[serde(rename_all = "kebab-case")]
#[command(after_long_help = Exit::table())]
#[command(mut_args(implied::with_implied))]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct TestArgs {
    /// The cluster under test
    #[command(flatten)]
    #[serde(skip)]
    pub target: TargetArgs,
    /// The cluster's shape
    #[command(flatten)]
    #[serde(flatten)]
    pub shape: ShapeArgs,
    /// Faults, as listed by `jepsen-tikv nemeses`
    ///
    /// `pause-two` on its own is the standard test: pauses, stalls, and changes of leaders and
    /// replicas (docs/standard-test.md).
    ///
    /// Separate several with commas. `none` injects no faults; `mix` injects most that the target
    /// supports, overlapping. `ACTION@VICTIM[=SIZE]` aims a fault, as in `kill@leader` or
    /// `slow-disk@pd-leader=50ms`.
    #[arg(long, default_value = built_in("--nemesis"), value_delimiter = ',', help_heading = "Faults")]
    #[arg(value_parser = fault_parser(), hide_possible_values = true)]
    #[arg(value_name = "FAULTS")]
    pub nemesis: Vec<String>,
    /// Spread the stores, PD members and each region's replicas over zones a, b, c and so on
    #[arg(long, value_name = "N", help_heading = "Faults", hide_short_help = true)]
    pub zones: Option<u16>,
    /// Drop, hold, reorder and replay Raft messages while regions split, merge and move
    ///
    /// Each of --regions is a key range with its own clients and episodes of faults. Raft's
    /// invariants are checked on the wire. The defaults become 4 stores, 12 regions of 16 keys,
    /// the workload register and 8 operations a second per region.
    #[arg(long, help_heading = "Faults", hide_short_help = true)]
    #[arg(conflicts_with_all = ["interleave", "rotate_keys"])]
    pub raft_faults: bool,
    /// Approximate time between faults [default: set by --profile]
    ///
    /// In seconds, or with a unit. The default adapts to the servers' election timeout.
    #[arg(long, value_name = "TIME", value_parser = parse_ms, help_heading = "Faults")]
    #[arg(hide_short_help = true)]
    pub nemesis_interval: Option<u64>,
    /// Length of each fault: a time such as 30s, or a range such as 500ms..10s
    #[arg(long, value_name = "TIME", value_parser = quantities::range_ms, help_heading = "Faults")]
    #[arg(hide_short_help = true, conflicts_with_all = ["pause_ms_min", "pause_ms_max"])]
    pub fault_length: Option<(u64, u64)>,
    /// Shortest fault, in milliseconds or with a unit [default: below the profile's lease]
    #[arg(long, value_name = "MS", help_heading = "Faults", hide_short_help = true)]
    #[arg(value_parser = quantities::milliseconds)]
    pub pause_ms_min: Option<u64>,
    /// Longest fault, in milliseconds or with a unit [default: above the servers' election timeout]
    #[arg(long, value_name = "MS", help_heading = "Faults", hide_short_help = true)]
    #[arg(value_parser = quantities::milliseconds)]
    pub pause_ms_max: Option<u64>,
    /// Largest drift of clock-skew in percent [default: within what leases tolerate]
    ///
    /// With more, a correct cluster can serve stale reads, and the summary says so.
    #[arg(long, value_name = "PERCENT", help_heading = "Faults", hide_short_help = true)]
    #[arg(value_parser = quantities::percent::<u32>)]
    pub clock_drift: Option<u32>,
    /// The workload [default: ycsb-a; bank on a cluster with transactional data]
    ///
    /// With ycsb-a, the standard test adds CAS, deletes, scans and batches on a few more keys.
    #[arg(long, value_enum, help_heading = "Workload")]
    #[arg(value_name = "NAME")]
    pub workload: Option<Workload>,
    /// Run short episodes of a few transactions, with every request scheduled from the seed
    ///
    /// They replace the workload and the faults, and failures are shrunk to a few requests. The
    /// cluster has one store unless --stores says otherwise, and a replica on every store.
    ///
    /// With --workload register, the episodes are sequences of raw calls and background work. They
    /// run under API V1, V1 with TTL and V2, unless --api-version or --enable-ttl selects one.
    #[arg(long, help_heading = "Workload", hide_short_help = true)]
    #[arg(conflicts_with = "rotate_keys")]
    pub interleave: bool,
    /// Subscribe to TiKV's change feed (CDC), and check it against the history
    ///
    /// It needs real TiKV, and a transactional workload, --interleave or --api-version 2.
    #[arg(long, help_heading = "Workload", hide_short_help = true, conflicts_with = "rotate_keys")]
    pub change_feed: bool,
    /// Mix in extreme value sizes, batch sizes, scan bounds, scan limits and TTLs
    ///
    /// It is on by default for the workload register with real TiKV or a client program, unless
    /// the run has a service bound or --lie.
    #[arg(long, help_heading = "Workload", hide_short_help = true, conflicts_with = "interleave")]
    #[arg(value_enum, value_name = "on|off", num_args = 0..=1, default_missing_value = "on")]
    pub boundary_values: Option<Switch>,
    /// Number of keys [default: 10000; workload counter: 4, table: 20, others: 10]
    #[arg(long, value_name = "N", help_heading = "Workload")]
    pub keys: Option<u64>,
    /// Operation weights of the register workload [default:
    /// get=8,put=5,cas=4,delete=2,scan=1,batch-get=1,batch-put=1,batch-delete=1]
    #[arg(long, value_name = "NAME=N", value_delimiter = ',', value_parser = parse_weight)]
    #[arg(help_heading = "Workload", hide_short_help = true)]
    #[serde(skip)]
    pub operations: Vec<(OperationName, u32)>,
    /// Distribution of the keys
    #[arg(long, value_enum, default_value = built_in("--distribution"), help_heading = "Workload")]
    #[arg(hide_short_help = true)]
    pub distribution: Distribution,
    /// Value size, in bytes or with a unit
    #[arg(long, default_value = built_in("--value-bytes"), help_heading = "Workload", hide_short_help = true)]
    #[arg(value_name = "BYTES", value_parser = quantities::bytes::<usize>)]
    pub value_bytes: usize,
    /// The client [default: tikv-client; direct for transactions and follower reads]
    ///
    /// --replica-read, --read-staleness and --transport batch need --client direct.
    #[arg(long, value_enum, help_heading = "Workload")]
    pub client: Option<ClientName>,
    /// Keep tikv-client's own retries; `on` is the same as --client tikv-client-stock
    #[arg(long, value_enum, default_value = built_in("--client-retries"), help_heading = "Workload")]
    #[arg(value_name = "on|off", hide_short_help = true)]
    pub client_retries: Switch,
    /// External program, in any language, that executes the operations (docs/clients.md)
    #[arg(long, value_name = "COMMAND", help_heading = "Workload", conflicts_with = "client")]
    #[arg(hide_short_help = true)]
    pub client_command: Option<String>,
    /// Put a lying proxy between clients and cluster, to show on any target that the tester detects
    /// wrong responses
    #[arg(long, value_name = "KIND", value_enum, help_heading = "Workload")]
    #[arg(hide_short_help = true)]
    pub lie: Option<Lie>,
    /// TiKV's atomic mode for writes [default: on if the workload uses CAS, otherwise off]
    #[arg(long, value_name = "MODE", value_enum, help_heading = "Workload")]
    #[arg(hide_short_help = true)]
    pub atomic: Option<AtomicMode>,
    /// Replicas that serve reads; a follower asks the leader first, so reads must be linearizable
    #[arg(long, value_enum, default_value = built_in("--replica-read"), help_heading = "Workload")]
    #[arg(value_name = "REPLICAS", hide_short_help = true)]
    pub replica_read: ReplicaRead,
    /// The direct client's gRPC transport; `batch` exercises the code path that client-go uses
    #[arg(long, value_enum, default_value = built_in("--transport"), help_heading = "Workload")]
    #[arg(hide_short_help = true)]
    pub transport: Transport,
    /// Transactions
    #[command(flatten)]
    #[serde(flatten)]
    pub transactions: TransactionArgs,
    /// Liveness
    #[command(flatten)]
    #[serde(flatten)]
    pub liveness: liveness::LivenessArgs,
    /// Number of logical clients
    #[arg(long, value_name = "N", default_value = built_in("--concurrency"), help_heading = "Workload")]
    pub concurrency: u32,
    /// Number of clients that are mostly idle and keep stale region caches [default: a quarter]
    #[arg(long, value_name = "N", help_heading = "Workload", hide_short_help = true)]
    pub idle_clients: Option<u32>,
    /// Operations per second across all clients [default: unlimited; 200 in a simulated standard test]
    #[arg(long, value_name = "N", help_heading = "Workload", hide_short_help = true)]
    pub rate: Option<u64>,
    /// Timeout of one operation (seconds, or 500ms) [default: 2; 5 for a debug/tikv-server]
    #[arg(long, value_parser = parse_ms, help_heading = "Workload")]
    #[arg(value_name = "TIME", hide_short_help = true)]
    pub op_timeout: Option<u64>,
    /// Duration of the workload and faults (seconds, or 90s, 5m)
    ///
    /// --time-limit is another name for it.
    #[arg(long, default_value = built_in("--time"), value_parser = parse_ms, help_heading = "Time")]
    #[arg(alias = "time-limit")]
    pub time: u64,
    /// Random seed [default: random, and printed]
    #[arg(long, help_heading = "Time")]
    pub seed: Option<u64>,
    /// Stop the run at its first failure: wrong data, a crash or an exceeded bound
    #[arg(long, help_heading = "Time", hide_short_help = true)]
    #[serde(skip)]
    pub fail_fast: bool,
    /// Switch to new keys at this interval, then check and discard the history of the old ones (for
    /// runs of hours or days)
    #[arg(long, value_name = "TIME", value_parser = parse_ms, conflicts_with_all = ["live", "metrics", "tui"])]
    #[arg(help_heading = "Time", hide_short_help = true)]
    #[serde(skip)]
    pub rotate_keys: Option<u64>,
    /// Directory for runs
    #[arg(long, default_value = "runs", help_heading = "Output", hide_short_help = true)]
    #[arg(value_name = "DIR")]
    #[serde(skip)]
    pub runs_dir: PathBuf,
    /// The test's name [default: workload and faults]
    #[arg(long, help_heading = "Output", hide_short_help = true)]
    pub name: Option<String>,
    /// The ending's form
    #[command(flatten)]
    #[serde(skip)]
    pub ending: EndingArgs,
    /// The live page, the terminal screen and the metrics
    #[command(flatten)]
    #[serde(skip)]
    pub watching: WatchingArgs,
    /// Compress the history during the run in segments of this many MiB; 0 keeps one uncompressed
    /// file
    #[arg(long, value_name = "MIB", default_value_t = HISTORY_SEGMENT_MIB)]
    #[arg(help_heading = "Output", hide_short_help = true, value_parser = quantities::mebibytes)]
    #[serde(skip)]
    pub history_segment: u64,
    /// Maximum number of invalid keys that get a counterexample
    #[arg(long, value_name = "N", default_value_t = checker::Options::default().counterexamples_max)]
    #[arg(help_heading = "Output", hide_short_help = true)]
    #[serde(skip)]
    pub counterexamples_max: u32,
}

impl TestArgs {
    fn fault_ms_max(&self) -> Option<u64> {
        self.fault_length.map(|(_, most)| most).or(self.pause_ms_max)
    }

    /// Returns the choices of the test that a plan's file does not store.
    pub fn execution(&self) -> Execution {
        Execution {
            source: PlanSource::Flags,
            fail_fast: self.fail_fast,
            free_interval: self.nemesis_interval.is_none(),
            free_pause_max: self.fault_ms_max().is_none(),
            ..Execution::default()
        }
    }

    /// Returns the options of the run's output.
    pub fn output_options(&self) -> OutputOptions {
        OutputOptions {
            history_segment_mib: Some(self.history_segment),
            counterexamples_max: Some(self.counterexamples_max),
            ..self.watching.output_options(self.ending)
        }
    }

    fn given(&self) -> Result<Given, Failure> {
        let mut given = Given::of(self)?;
        given.set("prefix", &self.target.prefix);
        given.set("operations", OperationWeights::given(&self.operations));
        if let Some((least, most)) = self.fault_length {
            given.set("pause-ms-min", least);
            given.set("pause-ms-max", most);
        }
        if self.rotate_keys.is_some() {
            given.set("regions", self.shape.regions.unwrap_or(1));
        }
        Ok(given)
    }

    /// Rejects what `--workload admin` cannot have, before any target is looked at.
    pub fn check_admin(&self) -> Result<(), Failure> {
        Err(Failure::usage(match () {
            () if self.workload != Some(Workload::Admin) => return Ok(()),
            () if self.target.target != TargetName::Binaries => kind::ADMIN_NEEDS_BINARIES,
            () if self.raft_faults || self.keys.or(self.rate).or(self.rotate_keys).is_some() => {
                "--workload admin has no keys: omit --keys, --rate, --rotate-keys and --raft-faults"
            }
            () => return Ok(()),
        }))
    }

    /// Returns what the flags ask for, apart from the target.
    pub fn request(&self) -> Result<Request, Failure> {
        self.check_admin()?;
        let traits = match (self.interleave, self.raft_faults) {
            (true, true) => return Err(Failure::usage("omit --interleave or --raft-faults")),
            (true, _) => match self.workload {
                Some(Workload::Data(WorkloadName::Register)) => &kind::RAW_SEQUENCES,
                Some(Workload::Data(WorkloadName::TxnRegister)) | None => &kind::INTERLEAVINGS,
                Some(_) => {
                    return Err(Failure::usage(
                        "--interleave takes --workload register or txn-register",
                    ));
                }
            },
            _ if self.workload == Some(Workload::Admin) => &kind::ADMIN,
            (_, true) => &kind::RAFT_FAULTS,
            _ => &kind::SCHEDULE,
        };
        if !self.transactions.read_paths.is_empty() && self.rotate_keys.is_some() {
            return Err(Failure::usage("--read-paths cannot be combined with --rotate-keys"));
        }
        Ok(Request {
            given: self.given()?,
            kind: (traits.requested)(),
            execution: self.execution(),
            strict: true,
            ..Request::default()
        })
    }

    /// Returns the checked configuration, with a seed drawn if none was given.
    pub fn config(&self) -> Result<Config, Failure> {
        let request = self.request()?;
        let mut config = self.given()?.applied_to(self.shape.on(&self.target)?)?;
        self.apply_server_settings(&request, &mut config)?;
        Ok(request.config(config)?)
    }

    /// Sets the flag that an attached cluster needs, and returns the new configuration. There is
    /// none if the user has chosen another value, or if other flags rule this one out.
    pub fn adapt_to(&mut self, need: Need) -> Option<Config> {
        match need {
            Need::ApiV2 => fill(&mut self.shape.api_version, ApiVersion::V2)?,
            Need::Transactions => fill(&mut self.workload, Workload::Data(WorkloadName::Bank))?,
        }
        self.config().ok()
    }

    fn apply_server_settings(&self, request: &Request, config: &mut Config) -> Result<(), Failure> {
        let drawn = |config| request.plan(request.config(config)?);
        let replicas = config.cluster.replicas;
        self.shape.apply_settings(&self.target, config, |it| Ok(drawn(it)?.config))?;
        if config.cluster.replicas != replicas && config.allows_standard_test() {
            let cause = format!("max-replicas={}", config.cluster.replicas);
            let is_other = drawn(config.clone()).is_ok_and(|it| !it.is_standard_test());
            warn(is_other.then(|| single_fault_warning(&cause)));
        }
        if self.zones.is_some_and(|it| it > 0) {
            of_run::refuse_own_zones(config)?;
        }
        if !config.target.settings().is_empty()
            && let Ok(plan) = drawn(config.clone())
        {
            warn(of_run::warnings(&plan));
        }
        Ok(())
    }

    /// Returns the checked plan of a configuration from `config`.
    pub fn plan(&self, config: Config) -> Result<Plan, Failure> {
        Ok(self.request()?.plan(config)?)
    }

    /// Returns a plan that tests everything that was named, or refuses the first thing that it would
    /// not. `runs` returns the plans that the command executes for a drawn one.
    pub fn tested_plan(
        &self,
        request: &Request,
        config: &Config,
        runs: impl Fn(&Plan) -> Result<Vec<Plan>, Failure>,
    ) -> Result<Plan, Failure> {
        self.shape.refuse_another_shape(config)?;
        let draw = |seed| -> Result<Result<Plan, Untested>, Failure> {
            let plan = request.plan(Config { seed, ..config.clone() })?;
            // A plan does not say which flag gave the lengths, or whether the servers' timers did.
            let is_given = |untested: &Untested| match &*untested.flag {
                "fault-length" => self.fault_length.is_some(),
                "pause-ms-min" => self.pause_ms_min.is_some(),
                "pause-ms-max" => self.pause_ms_max.is_some(),
                _ => true,
            };
            Ok(Untested::by_all(&runs(&plan)?).into_iter().find(is_given).map_or(Ok(plan), Err))
        };
        let mut drawn = draw(config.seed)?;
        for offset in 1..SEEDS_TRIED {
            // A random seed must not decide whether a command is accepted.
            if drawn.is_err() && self.seed.is_none() {
                drawn = draw(config.seed.wrapping_add(offset))?;
            }
        }
        Ok(drawn?)
    }

    /// Warns if a flag has turned the standard test into a single fault.
    pub fn warn_of_single_fault(&self, plan: &Plan) {
        warn(self.flag_against_standard_test(plan).map(single_fault_warning));
    }

    fn flag_against_standard_test(&self, plan: &Plan) -> Option<&'static str> {
        if plan.is_standard_test() || !plan.config.allows_standard_test() {
            return None;
        }
        let usual_replicas = Config::default().cluster.replicas;
        let flags = [
            self.shape.replicas.filter(|it| *it != usual_replicas).and(Some("--replicas")),
            plan.config.liveness.throughput_min_percent.and(Some("--throughput-min")),
            plan.config.liveness.p99_max_ms.and(Some("--p99-max")),
            plan.config.liveness.recovery_max_ms.and(Some("--recovery-max")),
        ];
        flags.into_iter().flatten().next()
    }
}

fn single_fault_warning(cause: &str) -> String {
    format!("with {cause}, this is not the standard test: pause-two only pauses two followers")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::{Cli, Command};
    use clap::Parser;
    use cluster_settings::profile::Profile;
    use plan::config::FaultTimes;

    fn config(arguments: &[&str]) -> Result<Config, Failure> {
        let all = ["jepsen-tikv", "test"].iter().chain(arguments).copied();
        let Command::Test(args) = Cli::try_parse_from(all).expect("parses").command else {
            panic!("not a test command")
        };
        args.config()
    }

    fn repeating(config: &Config) -> String {
        Plan::draw(config.clone()).and_then(|plan| plan.command_line()).expect("a command")
    }

    #[test]
    fn the_command_that_repeats_a_run_gives_the_same_configuration() {
        let flags = "--nemesis kill-one,replicas --time 1500ms --seed 7 --stores 7 --replicas 5 \
                     --regions 3 --profile tikv --defect stale-read --workload register --keys 4 \
                     --distribution zipfian --client direct --concurrency 9 --idle-clients 1 --rate 50 \
                     --op-timeout 700ms --nemesis-interval 4 --pause-ms-min 5 --pause-ms-max 9 \
                     --operations get=3,put=2 --region-max-keys 90 --value-bytes 12 --pd-port 4000 --store-port 5000 --atomic mixed --prefix t/";
        let flags: Vec<&str> = flags.split_whitespace().collect();
        let first = config(&flags).expect("usable");
        let line = repeating(&first);
        let again: Vec<&str> = line.split_whitespace().skip(2).collect();
        assert_eq!(config(&again).expect("usable"), first);
    }

    #[test]
    fn the_command_that_repeats_episodes_gives_the_same_plan() {
        let plan = |line: &str| {
            let parsed = Cli::try_parse_from(line.split_whitespace()).expect(line);
            let Command::Test(args) = parsed.command else { panic!("not a test command") };
            args.plan(args.config().expect(line)).expect(line)
        };
        for flags in [
            "--raft-faults",
            "--raft-faults --workload table --regions 5",
            "--interleave",
            "--interleave --workload register",
            "--interleave --workload register --api-version 1",
            "--interleave --workload register --enable-ttl --stores 3",
        ] {
            let first = plan(&format!("jepsen-tikv test {flags}"));
            assert_eq!(plan(&first.command_line().expect("a command")), first);
        }
    }

    #[test]
    fn a_run_with_transactions_is_repeated_with_its_flags_and_refused_where_there_are_none() {
        let flags = "--workload append --txn-mode pessimistic --async-commit --1pc --max-txn-length 9 --read-staleness 1500ms";
        let flags: Vec<&str> = flags.split_whitespace().collect();
        let first = config(&flags).expect("usable");
        let line = repeating(&first);
        let again: Vec<&str> = line.split_whitespace().skip(2).collect();
        assert_eq!(config(&again).expect("usable"), first);
        config(&["--workload", "set", "--target", "attach", "--pd", "127.0.0.1:1"])
            .expect("attached clusters take transactions");
        for (flags, named) in [
            ("--1pc", "workload ycsb-a"),
            ("--workload bank --client tikv-client-stock", "--client tikv-client and direct"),
            ("--workload bank --atomic on", "--atomic"),
            ("--read-staleness 1", "workload ycsb-a"),
            ("--workload bank --client tikv-client --read-staleness 1", "--client direct"),
            ("--workload bank --lie stale-read", "--lie"),
            ("--workload bank --keys 1", "--keys 2"),
            ("--workload bank --keys 1001", "--keys up to 1000"),
            ("--workload set --max-txn-length 0", "--max-txn-length"),
            ("--workload set --operations get=1,put=1", "--operations"),
        ] {
            let flags: Vec<&str> = flags.split_whitespace().collect();
            let failure = config(&flags).expect_err(named);
            assert!(failure.sentence.contains(named), "{named}: {failure}");
        }
    }

    #[test]
    fn pause_two_is_the_standard_test_unless_another_flag_rules_that_out() {
        let plan = |line: &str| {
            let parsed = Cli::try_parse_from(line.split_whitespace()).expect(line);
            let Command::Test(args) = parsed.command else { panic!("not a test command") };
            args.plan(args.config().expect(line)).expect(line)
        };
        for (flags, is_standard, is_contended) in [
            ("", true, true),
            ("--nemesis pause-two --time 300", true, true),
            ("--stores 1 --time 1", true, true),
            ("--workload ycsb-a", true, true),
            ("--workload bank", true, false),
            ("--client-command worker", true, false),
            ("--replicas 3", true, true),
            ("--replicas 5", false, false),
            ("--nemesis pause-two,kill-one", false, false),
            ("--p99-max 1s", false, false),
            ("--target attach --pd 127.0.0.1:1", false, false),
        ] {
            let first = plan(&format!("jepsen-tikv test {flags}"));
            let repeated = plan(&first.command_line().expect("a command"));
            assert_eq!(repeated.to_json().ok(), first.to_json().ok(), "{flags}");
            let meaning = (first.is_standard_test(), first.has_contended_keys());
            assert_eq!(meaning, (is_standard, is_contended), "{flags}");
        }
    }

    #[test]
    fn the_flag_that_turns_the_standard_test_off_is_named() {
        for (flags, named) in [
            ("--replicas 5", Some("--replicas")),
            ("--replicas 3", None),
            ("--nemesis pause-two --throughput-min 80%", Some("--throughput-min")),
            ("--p99-max 1s", Some("--p99-max")),
            ("--recovery-max 10s", Some("--recovery-max")),
            ("--stores 3", None),
            ("--replicas 5 --nemesis kill-one", None),
            ("--replicas 3 --raft-faults", None),
        ] {
            let parsed = Cli::try_parse_from(format!("jepsen-tikv test {flags}").split(' '));
            let Command::Test(args) = parsed.expect(flags).command else { panic!("{flags}") };
            let plan = args.plan(args.config().expect(flags)).expect(flags);
            assert_eq!(args.flag_against_standard_test(&plan), named, "{flags}");
        }
    }

    #[test]
    fn a_fault_length_sets_both_bounds() {
        for (length, bounds) in [("2", (2_000, 2_000)), ("500ms..1m", (500, 60_000))] {
            let nemesis = config(&["--fault-length", length]).expect("usable").nemesis;
            assert_eq!((nemesis.pause_ms_min, nemesis.pause_ms_max), bounds);
        }
    }

    #[test]
    fn client_retries_select_the_stock_client() {
        let client = |flags: &[&str]| config(flags).map(|it| it.workload.client).ok();
        assert_eq!(client(&["--client-retries", "on"]), Some(ClientName::TikvClientStock));
        assert_eq!(client(&["--client-retries", "off"]), Some(ClientName::TikvClient));
        let direct = |switch| client(&["--client", "direct", "--client-retries", switch]);
        assert_eq!((direct("off"), direct("on")), (Some(ClientName::Direct), None));
    }

    #[test]
    fn without_flags_it_is_the_default_configuration() {
        let drawn = config(&[]).expect("usable");
        assert_eq!(drawn, Config { seed: drawn.seed, ..Config::default() });
        let tikv = config(&["--profile", "tikv"]).expect("usable").nemesis;
        let times = FaultTimes::of_profile(Profile::Tikv);
        assert_eq!((tikv.pause_ms_max, tikv.interval_ms), (times.pause_ms_max, times.interval_ms));
    }

    #[test]
    fn what_cannot_be_run_is_refused_with_its_flag_named() {
        for (flags, named) in [
            (vec!["--time", "0"], "--time"),
            (vec!["--stores", "0"], "--stores"),
            (vec!["--stores", "2", "--nemesis", "kill-one"], "--replicas"),
            (vec!["--replicas", "0"], "--replicas"),
            (vec!["--keys", "0"], "--keys"),
            (vec!["--concurrency", "0"], "--concurrency"),
            (vec!["--concurrency", "2", "--idle-clients", "2"], "--idle-clients"),
            (vec!["--rate", "0"], "--rate"),
            (vec!["--prefix", &"x".repeat(1025)], "--prefix has 1025 bytes"),
            (vec!["--operations", "get=1,put=1"], "--operations"),
            (vec!["--pause-ms-min", "9", "--pause-ms-max", "8"], "--pause-ms-min"),
            (vec!["--name", "../up"], "--name"),
        ] {
            let failure = config(&flags).expect_err(named);
            assert_eq!(failure.exit, Exit::Usage);
            assert!(failure.sentence.contains(named), "{named}: {failure}");
        }
    }
}
