//! For any combination of flags, the printed command draws the same plan.
//!
//! The flags come from clap, so a new one takes part without a change here.
//! `FLAG_COMBINATIONS=10000` tries more combinations.

use crate::cli::{Cli, Command, applicable, running::Running};
use clap::{Arg, CommandFactory, FromArgMatches};
use plan::Plan;
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

const KINDS: [&str; 13] = [
    "test",
    "test --nemesis mix",
    "test --workload bank",
    "test --workload register --nemesis clock-skew",
    "test --nemesis kill@leader --recovery-max 5 --time 300",
    "test --interleave",
    "test --interleave --workload register",
    "test --raft-faults",
    "simulate",
    "simulate --nemesis mix",
    "simulate --workload append",
    "scenario one-store",
    "scenario two-stores",
];

const TARGETS: [&str; 3] = [
    "",
    "--target binaries --tikv-server /bin/false --pd-server /bin/false",
    "--target attach --pd 127.0.0.1:1 --allow-faults",
];

/// These look for a program or a cluster, or are not about one plan.
const LEFT_OUT: &str = "target version kubernetes tiup-cluster topology rotate-keys runs name";

/// The values of each flag include all its defaults.
const VALUES: [(&str, &str); 32] = [
    ("client-command", "worker"),
    ("concurrency", "16 8 3"),
    ("failover-max", "1500ms 10 900"),
    ("failpoint", "on_handle_apply=5%sleep(100)"),
    ("fault-length", "100ms 4 300ms..4s 4s..30s 20"),
    ("gap-max", "1 1500ms"),
    ("idle-clients", "0 2 4"),
    ("keys", "10000 10 4 20 16 192 3"),
    ("max-txn-length", "4 9"),
    ("nemesis", "none pause-two mix kill-one,split pause@follower clock-skew rolling-upgrade"),
    ("nemesis-interval", "3 15 700ms"),
    ("op-timeout", "2 700ms"),
    ("operations", "get=3,put=2 get=1,put=1,cas=1"),
    ("p99-max", "200ms 900s"),
    ("patience", "60 300"),
    ("pause-ms-max", "4000 30000 200"),
    ("pause-ms-min", "300 4000 9000 100"),
    ("pd-count", "1 3"),
    ("prefix", "jepsen-tikv/ t-jepsen- -p;q"),
    ("rate", "200 96 8"),
    ("read-staleness", "0 1500ms 90"),
    ("region-max-keys", "90 50000"),
    ("region-split-size", "1MB"),
    ("regions", "1 4 12"),
    ("replicas", "1 3 5"),
    ("set", "raftstore.apply-pool-size=1 storage.enable-ttl=true pd:replication.max-replicas=5"),
    ("stores", "1 2 4 6"),
    ("time", "60 8 1500ms 120"),
    ("upgrade-to", "/bin/true"),
    ("value-bytes", "100 32"),
    ("window", "10 2"),
    ("zones", "0 3"),
];

/// Returns the ways to give a flag, as far as clap knows them. The last is no flag's default.
pub(super) fn spellings(arg: &Arg) -> Vec<String> {
    let flag = format!("--{}", arg.get_long().unwrap_or_default());
    let mut values: Vec<_> =
        arg.get_possible_values().iter().map(|it| it.get_name().to_owned()).collect();
    values.sort_by_key(|it| arg.get_default_values().iter().all(|default| default != it.as_str()));
    match &values[..] {
        _ if !arg.get_action().takes_values() => vec![flag],
        [] => vec![format!("{flag}=7")],
        _ => values.iter().map(|it| format!("{flag}={it}")).collect(),
    }
}

fn choices(arg: &Arg) -> Option<Vec<String>> {
    let name = arg.get_long().filter(|name| LEFT_OUT.split(' ').all(|it| it != *name))?;
    if arg.get_help_heading().is_some_and(|it| it == "Output") {
        return None;
    }
    Some(match VALUES.iter().find(|it| it.0 == name) {
        Some((_, values)) => values.split(' ').map(|it| format!("--{name}={it}")).collect(),
        None => spellings(arg),
    })
}

fn plan(parser: &mut clap::Command, words: &[String]) -> Option<Plan> {
    let matches = parser.try_get_matches_from_mut(words).ok()?;
    applicable::refuse_others(&Running::of(parser, &matches)).ok()?;
    match Cli::from_arg_matches(&matches).ok()?.command {
        Command::Test(args) => {
            let alone = |plan: &Plan| Ok(vec![plan.clone()]);
            args.tested_plan(&args.request().ok()?, &args.config().ok()?, alone).ok()
        }
        Command::Simulate(args) => args.plan().ok(),
        Command::Scenario(args) => args
            .plan(|config| Ok((config, targets::preflight::survey::Survey::default())))
            .map(|(plan, _)| plan)
            .ok(),
        _ => None,
    }
}

/// Adds random flags to a kind of run, and keeps each that is accepted.
fn combination(parser: &mut clap::Command, seed: u64) -> Option<(Vec<String>, Plan)> {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let (kind, target) = (KINDS.choose(random)?, TARGETS.choose(random)?);
    let mut words = shlex::split(&format!("jepsen-tikv {kind} {target} --seed {seed}"))?;
    let mut drawn = plan(parser, &words)?;
    let flags: Vec<_> =
        parser.find_subcommand(&words[1])?.get_arguments().filter_map(choices).collect();
    for _ in 0..random.random_range(1..16) {
        words.push(flags.choose(random)?.choose(random)?.clone());
        match plan(parser, &words) {
            Some(plan) => drawn = plan,
            None => drop(words.pop()),
        }
    }
    Some((words, drawn))
}

#[test]
fn the_printed_command_draws_the_same_plan() {
    let count = std::env::var("FLAG_COMBINATIONS").map_or(300, |it| it.parse().expect("a number"));
    let (mut parser, mut again, mut wrong) = (Cli::command(), Cli::command(), Vec::new());
    let all = (0..3 * count).filter_map(|seed| combination(&mut parser, seed as u64));
    let mut tried = 0;
    for (words, drawn) in all.take(count) {
        let printed = drawn.command_line().expect("a command");
        let repeated = plan(&mut again, &shlex::split(&printed).expect("closed quotes"));
        if repeated.and_then(|it| it.to_json().ok()) != drawn.to_json().ok() {
            wrong.push(format!("{}\n  prints {printed}", words.join(" ")));
        }
        tried += 1;
    }
    assert_eq!(tried, count);
    wrong.sort_by_key(String::len);
    assert!(
        wrong.is_empty(),
        "{} differ:\n{}",
        wrong.len(),
        wrong[..wrong.len().min(12)].join("\n")
    );
}
