//! What the user names is tested, or refused: every option of `test`, from each source, and for each
//! command that takes it. `options_kept` does the same for the words of a nightly run's settings.
//!
//! Nothing here looks at a running cluster.

use super::options_kept::{ATTACH, INTERLEAVED, Kept, REAL, Sample, all_samples, plan_of_test};
use crate::{
    cli::{
        Cli, ClusterCommand, Command,
        applicable::{is_about_execution, is_about_output},
        commands::running::{plan::PlanCommand, replay::stored, test::TestArgs},
        parse_from,
        parsing::defaults::{self, environment::variable, tests::command_line},
    },
    commands::clusters::options::ClusterOptions,
    failure::{Exit, Failure},
};
use clap::Arg;
use plan::{Plan, config::Config};
use std::{collections::BTreeMap, fs, path::Path};

/// Each command that takes some option of `test`, and its arguments. `PLAN` is a stored plan.
const COMMANDS: [(&str, &str); 15] = [
    ("test", ""),
    ("plan draw", ""),
    ("simulate", ""),
    ("simulate", "PLAN"),
    ("scenario", "one-store"),
    ("target-check", ""),
    ("monitor", ""),
    ("self-test", ""),
    ("fuzz", ""),
    ("fuzz", "--simulate"),
    ("nightly", ""),
    ("replay", "PLAN"),
    ("shrink", "PLAN"),
    ("when", "PLAN"),
    ("cluster up", ""),
];

fn words(line: &str) -> Vec<String> {
    shlex::split(line).expect("closed quotes")
}

fn tested_plan(args: &TestArgs) -> Result<Plan, Failure> {
    args.tested_plan(&args.request()?, &args.config()?, |plan| Ok(vec![plan.clone()]))
}

/// Describes what a command would run or write.
fn effect(command: Command) -> Result<String, Failure> {
    let of_plan = |plan: Plan| format!("{plan:?}");
    Ok(match command {
        Command::Test(args) => {
            format!(
                "{:?}",
                (tested_plan(&args)?, args.output_options(), args.rotate_keys, &args.runs_dir)
            )
        }
        Command::Plan(args) => {
            let PlanCommand::Draw(args) = args.command else { panic!("not plan draw") };
            String::from_utf8(tested_plan(&args)?.to_json()?).expect("UTF-8")
        }
        Command::Simulate(args) => of_plan(args.plan()?),
        Command::Scenario(args) => of_plan(
            args.plan(|config| Ok((config, targets::preflight::survey::Survey::default())))
                .map(|(plan, _)| plan)?,
        ),
        Command::TargetCheck(args) => format!("{:?}", Config { seed: 0, ..args.config()? }),
        Command::Monitor(args) => format!("{:?}", args.config()?),
        Command::SelfTest(args) => format!("{:?}", args.self_test()?),
        Command::Fuzz(args) => format!("{:?}", args.fuzzing()?),
        Command::Nightly(args) => format!("{:?}", (args.target, args.seed, args.client_command)),
        Command::Replay(args) => {
            format!("{:?}", (stored(&args.run, false, &args.named)?, args.fail_fast))
        }
        Command::Shrink(args) => of_plan(args.shrinking()?.plan),
        Command::When(args) => of_plan(args.search()?.plan),
        Command::Cluster(args) => {
            let ClusterCommand::Up(args) = args.command else { panic!("not cluster up") };
            format!("{:?}", ClusterOptions::checked(&args)?.shape(None)?)
        }
        other => panic!("{other:?}"),
    })
}

fn effect_of(line: &[String]) -> Result<String, Failure> {
    effect(parse_from(line)?.command)
}

/// A sample as the command lines of one command.
struct Case {
    /// The command line without the sample's flag.
    others: Vec<String>,
    value: Option<String>,
    with: Vec<String>,
    without: Vec<String>,
}

impl Case {
    /// Leaves the flags that the command lacks to its stored plan.
    fn new(start: &str, flags: &BTreeMap<String, &Arg>, sample: &Sample, plan: &Path) -> Self {
        let line = |own: &[String]| {
            let mut line = words(&start.replace("PLAN", &plan.to_string_lossy()));
            for flag in own.chunk_by(|_, next| !next.starts_with("--")) {
                line.extend(flag.iter().filter(|_| flags.contains_key(&flag[0])).cloned());
            }
            if flags.contains_key("--seed") && !line.iter().any(|word| word == "--seed") {
                line.extend(words("--seed 1"));
            }
            let has_target = line.iter().any(|word| word == "--target" || word == "--pd");
            if start.contains("monitor") && !has_target {
                line.extend(words(ATTACH));
            }
            line
        };
        let with = line(&sample.with);
        let mut others = with.clone();
        let at = with.iter().position(|word| word == sample.flag).expect(sample.flag);
        others.remove(at);
        let has_value = others.get(at).is_some_and(|word| !word.starts_with("--"));
        let value = has_value.then(|| others.remove(at));
        Self { others, value, with, without: line(&sample.without) }
    }

    /// Asserts that the variable and the key in a file are parsed as the flag is.
    fn assert_sources_agree(&self, path: &str, flag: &str, typed: Option<&Cli>) {
        let name = flag.trim_start_matches('-');
        let value = self.value.as_deref().unwrap_or("true");
        let table = if path == "plan draw" { "test" } else { path };
        let variable = variable(name);
        let mut lines = vec![(command_line(&self.others, &[(&variable, value)], ""), &*variable)];
        // These two take no file of flags.
        if !["nightly", "cluster up"].contains(&path) {
            let file = format!("[{table}]\n{name} = '{value}'");
            lines.push((command_line(&self.others, &[], &file), "line 2 of file"));
        }
        let typed = typed.map(|cli| format!("{:?}", cli.command));
        for (line, source) in lines {
            let line = line.expect(source);
            let parsed = line.parse().map(|cli| format!("{:?}", cli.command));
            assert_eq!(parsed.ok(), typed, "{source}: {:?}", self.with);
            let named = line.explain(Failure::usage(flag)).sentence;
            assert!(named.contains(source), "{named}");
        }
    }
}

#[test]
fn every_option_from_every_source_changes_what_a_command_does_or_is_refused() {
    let (samples, dir) = all_samples();
    let (root, plan) = (defaults::command(), dir.path().join("plan.json"));
    let mut dropped = Vec::new();
    for (path, arguments) in COMMANDS {
        let command = path.split(' ').fold(&root, |it, name| it.find_subcommand(name).expect(name));
        let named = command.get_arguments().filter_map(|arg| Some((arg.get_long()?, arg)));
        let flags: BTreeMap<_, _> = named.map(|(long, arg)| (format!("--{long}"), arg)).collect();
        let start = format!("jepsen-tikv --quiet {path} {arguments}");
        let mut effects = BTreeMap::new();
        for sample in samples.iter().filter(|sample| flags.contains_key(sample.flag)) {
            let (flag, arg) = (sample.flag, flags[sample.flag]);
            let case = Case::new(&start, &flags, sample, &plan);
            if arguments == "PLAN" {
                let needed = if path == "simulate" { &[][..] } else { &sample.without };
                fs::write(&plan, plan_of_test(needed, 2).to_json().expect("JSON"))
                    .expect("written");
                effects.clear();
            }
            let parsed = parse_from(&case.with);
            case.assert_sources_agree(path, flag, parsed.as_ref().ok());
            let is_exempt = match path {
                "test" => false,
                // A plan's file has no permission, and `test` divides the plan into parts.
                "plan draw" => is_about_execution(arg) || sample.kept != Kept::InFile,
                "fuzz" if case.with.contains(&"attach".into()) && arguments.is_empty() => true,
                _ => is_about_output(arg) || ["--runs-dir", "--metrics"].contains(&flag),
            };
            match (!is_exempt).then(|| effect(parsed?.command)) {
                None => {}
                Some(Ok(with)) => {
                    let without =
                        effects.entry(case.without).or_insert_with_key(|it| effect_of(it).ok());
                    dropped.extend((*without == Some(with)).then(|| format!("{start} {flag}")));
                }
                Some(Err(failure)) => {
                    assert!(matches!(failure.exit, Exit::Usage | Exit::NoInput), "{failure}");
                    assert!(path != "test" || sample.kept == Kept::Untried, "{flag}: {failure}");
                }
            }
        }
    }
    assert_eq!(dropped, [""; 0]);
}

#[test]
fn an_option_at_its_default_gives_the_same_test() {
    let root = defaults::command();
    let args = root.find_subcommand("test").expect("a command").get_arguments();
    let of_clap = args.filter(|arg| arg.get_action().takes_values()).filter_map(|arg| {
        Some(format!("--{} {}", arg.get_long()?, arg.get_default_values().first()?.to_str()?))
    });
    let derived = "--replicas 3, --workload ycsb-a, --keys 10000, --idle-clients 4, --atomic off, \
                   --api-version 1, --pd-count 1, --regions 4, --zones 0, --nemesis-interval 3, \
                   --fault-length 300ms..4s, --op-timeout 2, --boundary-values off";
    let stored = |line: &str| {
        let parsed = parse_from(words(&format!("jepsen-tikv {line} --seed 1")));
        let plan = match parsed.expect(line).command {
            Command::Simulate(args) => args.plan(),
            Command::Test(args) => tested_plan(&args),
            other => panic!("{other:?}"),
        };
        String::from_utf8(plan.expect(line).to_json().expect("JSON")).expect("UTF-8")
    };
    let all: Vec<_> = of_clap.chain(derived.split(", ").map(str::to_owned)).collect();
    for (command, own) in [
        ("test", &all[..]),
        ("simulate", &all[..]),
        ("test", &["--client tikv-client".into()]),
        ("simulate", &["--client direct".into(), "--rate 200".into()]),
        ("test --interleave", &["--concurrency 16".into(), "--replicas 1".into()]),
    ] {
        let usual = stored(command);
        for flag in own {
            assert_eq!(stored(&format!("{command} {flag}")), usual, "{command} {flag}");
        }
    }
}

#[test]
fn defaults_follow_the_workload_and_the_build_and_a_flag_overrides_them() {
    let dir = tempfile::tempdir().expect("a directory");
    let server = dir.path().join("debug/tikv-server");
    fs::create_dir(dir.path().join("debug")).expect("a directory");
    std::os::unix::fs::symlink("/bin/false", &server).expect("a link");
    let debug =
        format!("--target binaries --tikv-server {} --pd-server /bin/false", server.display());
    // The flags, and then the boundary values, the timeout and the regions that they give.
    for (target, flags, expected) in [
        (REAL, "--workload register", (true, 2_000, 1)),
        (REAL, "--workload register --boundary-values off", (false, 2_000, 1)),
        (REAL, "--workload register --p99-max 1s", (false, 2_000, 1)),
        (REAL, "--workload bank", (false, 2_000, 1)),
        ("", "--workload register", (false, 2_000, 1)),
        ("", "--workload register --client-command worker", (true, 2_000, 1)),
        (&debug, "", (false, 5_000, 4)),
        (&debug, "--op-timeout 2", (false, 2_000, 4)),
        ("", "--workload table", (false, 2_000, 3)),
        ("", "--workload table --regions 1", (false, 2_000, 1)),
        (ATTACH, "--workload table", (false, 2_000, 1)),
    ] {
        let plan = plan_of_test(&words(&format!("{target} {flags}")), 1);
        let Config { workload, cluster, .. } = &plan.config;
        let chosen = (workload.boundary_values, workload.op_timeout_ms, cluster.regions);
        assert_eq!(chosen, expected, "{target} {flags}");
        let printed = words(&plan.command_line().expect("a command"));
        assert_eq!(plan_of_test(&printed[2..], 0).config, plan.config, "{target} {flags}");
    }
}

#[test]
fn an_option_that_the_run_cannot_use_is_refused() {
    let effect = |line: &str| effect_of(&words(&format!("jepsen-tikv {line}")));
    let [real, attach, episodes] = [REAL, ATTACH, INTERLEAVED].map(|it| format!("test {it}"));
    let upgrade = format!("{real} --nemesis rolling-upgrade");
    let kills = format!("{attach} --nemesis kill-one");
    // An option, a command that cannot test it, and one that can.
    for (option, futile, useful) in [
        ("--upgrade-to /bin/true", &*real, &*upgrade),
        ("--kill-command a{store} --start-command b{store}", &attach, &kills),
        ("--client-command worker", "simulate", "test"),
        ("--client tikv-client", "simulate", "test"),
        ("--network proxy", "simulate", "test"),
        ("--nemesis kill-one,pause@leader,split", "test --time 4", "test"),
        ("--nemesis stall@leader=apply", "simulate", &real),
        ("--lie stale-read", "test --workload register --operations get=1,cas=1", "test"),
        ("--disk-faults fuse", "test", "test --nemesis slow-disk"),
        ("--nemesis-interval 7", "test --nemesis none", "test"),
        ("--fault-length 7s", "test --raft-faults", "test"),
        ("--pause-ms-max 900", "test --nemesis none", "test"),
        ("--fault-length 7s", "test --nemesis split", "test --nemesis split,pause-one"),
        ("--pause-ms-min 900", "simulate --nemesis transfer-leader", "simulate"),
        ("--nemesis none", "test --nemesis kill-one", "test"),
        ("--ssh-command other", &attach, &format!("{attach} --ssh me@host")),
        ("--keep-operators", "test --nemesis none", "test"),
        ("--failover-max 1ms", "simulate --nemesis none", "simulate --nemesis kill@leader"),
        ("--failover-max 90", "test", "test --nemesis kill@leader --time 600"),
        ("--value-bytes 50", "test --workload append", "test"),
        ("--keys 50", "test --interleave", "test"),
        ("--idle-clients 2", "test --raft-faults", "test"),
        ("--failpoint a=sleep(1)", &episodes, &real),
        ("--set pd:schedule.leader-schedule-limit=4", &episodes, &real),
        ("--set pd:replication.max-replicas=5", &episodes, &real),
        ("--max-txn-length 9", "test --workload bank", "test --workload append"),
        ("--read-staleness 90", "test --workload bank", "test --workload bank --time 300"),
        ("--txn-options lazy-inserts", "test --workload bank", "test --workload table"),
        ("--txn-options causal", "test --workload bank", "test --workload bank --1pc"),
        (
            "--txn-options new-lock-ts",
            "test --workload set --txn-mode optimistic",
            "test --interleave",
        ),
        ("--replica-read follower", "test --stores 1", "test"),
        ("--region-max-keys 500", "test --keys 50", "test"),
        ("--region-max-keys 500", &real, "test"),
        ("--read lease", &real, "test"),
        ("--store-port 5000", &attach, &real),
        ("--gap-max 5", "scenario one-store", "scenario two-stores"),
        ("--ops-back 50", "scenario two-stores", "scenario one-store"),
    ] {
        let flag = option.split(' ').next().expect("a flag");
        let Err(failure) = effect(&format!("{futile} {option}")) else {
            panic!("{futile} {option}")
        };
        let is_named = failure.sentence.starts_with(flag) && failure.exit == Exit::Usage;
        assert!(
            is_named && failure.sentence.contains("would not be tested"),
            "{option}: {failure}"
        );
        effect(&format!("{useful} {option}")).expect(option);
    }
}

#[test]
fn a_refusal_names_only_the_flags_that_were_given() {
    for (flags, start) in [
        ("--async-commit", "--async-commit applies to"),
        ("--async-commit --1pc", "--async-commit and --1pc apply to"),
        ("--p99-max 1s", "--p99-max needs"),
    ] {
        let line = words(&format!("jepsen-tikv test --nemesis none {flags}"));
        let failure = effect_of(&line).expect_err(flags);
        assert!(failure.sentence.starts_with(start), "{failure}");
    }
}

#[test]
fn a_replay_refuses_commands_that_its_plan_neither_has_nor_uses() {
    let dir = tempfile::tempdir().expect("a directory");
    let file = dir.path().join("plan.json");
    for flags in ["--kill-command a{store} --start-command b{store}", "--ssh-command other"] {
        for (planned, is_accepted) in [("", false), (flags, true)] {
            // Earlier releases stored commands that a plan did not use.
            let hosts = if planned.contains("--ssh") { "--ssh me@host" } else { "" };
            let test = words(&format!("{ATTACH} --nemesis none {planned} {hosts}"));
            fs::write(&file, plan_of_test(&test, 1).to_json().expect("JSON")).expect("written");
            let replay = format!("jepsen-tikv replay {} --pd 127.0.0.1:1", file.display());
            let result = effect_of(&words(&format!("{replay} {flags} {hosts}")));
            assert_eq!(result.is_ok(), is_accepted, "{flags}: {result:?}");
        }
    }
}

#[test]
fn a_random_seed_schedules_what_was_named_and_a_search_needs_it_in_some_run() {
    let line = "jepsen-tikv simulate --nemesis kill-one,pause-one,split --time 14";
    let is_accepted = |flags: &str| effect_of(&words(&format!("{line} {flags}"))).is_ok();
    let unlucky = (0..50).find(|seed| !is_accepted(&format!("--seed {seed}"))).expect("a seed");
    assert!(is_accepted(&format!("--seed {unlucky} --runs 20")));
    assert!((0..10).all(|_| is_accepted("")));
}

#[test]
fn a_plan_that_no_flags_give_is_repeated_from_its_file() {
    for (flags, is_replayed) in [
        ("--nemesis kill-one,pause@leader,split --time 4", true),
        ("--nemesis mix --clock-drift 30 --time 1", true),
        ("--nemesis none --nemesis-interval 7 --failover-max 1", false),
    ] {
        let repeat = plan_of_test(&words(flags), 1).repeated_by("plan.json".as_ref()).expect(flags);
        assert_eq!(repeat == "jepsen-tikv replay plan.json", is_replayed, "{repeat}");
        assert!(is_replayed || effect_of(&words(&repeat)).is_ok(), "{repeat}");
    }
}

#[test]
fn an_attached_cluster_must_have_the_stores_and_replicas_that_were_named() {
    for (flags, is_accepted) in
        [("", true), ("--stores 4", true), ("--stores 5", false), ("--replicas 1", false)]
    {
        let parsed = parse_from(words(&format!("jepsen-tikv test {ATTACH} {flags}")));
        let Command::Test(args) = parsed.expect(flags).command else { panic!("{flags}") };
        let mut surveyed = args.config().expect(flags);
        surveyed.cluster.stores = 4;
        surveyed.cluster.replicas = 3;
        assert_eq!(args.shape.refuse_another_shape(&surveyed).is_ok(), is_accepted, "{flags}");
    }
}
