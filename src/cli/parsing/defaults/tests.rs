use super::*;
use crate::cli::Command;

/// Returns the command line with these variables, and with a `--config` file if there is a text.
pub(in crate::cli) fn command_line(
    arguments: &[String],
    variables: &[(&str, &str)],
    text: &str,
) -> Result<CommandLine, Failure> {
    let mut typed: Vec<_> = arguments.iter().map(OsString::from).collect();
    typed.extend((!text.is_empty()).then(|| "--config=file".into()));
    let variables = variables.iter().map(|(name, value)| ((*name).into(), value.into())).collect();
    CommandLine::new(typed, &variables, |_| Ok(text.into()))
}

fn parsed_with(variables: &[(&str, &str)], text: &str, arguments: &[&str]) -> Result<Cli, Failure> {
    let arguments: Vec<_> =
        ["jepsen-tikv"].iter().chain(arguments).map(|it| (*it).into()).collect();
    let line = command_line(&arguments, variables, text)?;
    line.parse().map_err(|failure| line.explain(failure))
}

fn parsed(text: &str, arguments: &[&str]) -> Result<Cli, Failure> {
    parsed_with(&[], text, arguments)
}

#[test]
fn the_command_line_is_well_formed() {
    command().debug_assert();
}

#[test]
fn a_variable_that_is_meant_to_choose_the_test_is_read_or_refused() {
    for (name, command, refusal) in [
        ("JEPSEN_TIKV_CONFIG", "nightly", Some("pass --config")),
        ("JEPSEN_TIKV_CLIENT_COMMAND", "fuzz", Some("fuzz does not read that")),
        ("JEPSEN_TIKV_TARGET", "replay", Some("replay does not read that")),
        ("JEPSEN_TIKV_NEMESIS", "shrink", Some("shrink does not read that")),
        ("JEPSEN_TIKV_TIKV_SERVER", "bisect", Some("bisect does not read that")),
        ("JEPSEN_TIKV_TARGT", "replay", Some("did you mean JEPSEN_TIKV_TARGET?")),
        ("JEPSEN_TIKV_TARGT", "test", Some("did you mean JEPSEN_TIKV_TARGET?")),
        ("JEPSEN_TIKV_SERVER", "test", Some("did you mean JEPSEN_TIKV_TIKV_SERVER?")),
        ("JEPSEN_TIKV_TIME_LIMIT", "test", Some("JEPSEN_TIKV_TIME_LIMIT sets --time")),
        ("JEPSEN_TIKV_CLIENT_COMMAND", "self-test", None),
        ("JEPSEN_TIKV_CONFIG", "heal", None),
        ("JEPSEN_TIKV_IMAGE", "heal", None),
        ("JEPSEN_TIKV_JOBS", "test", None),
        ("JEPSEN_TIKV_BINARY", "test", None),
    ] {
        let sentence = parsed_with(&[(name, "a")], "", &[command]).err().map(|it| it.sentence);
        assert_eq!(sentence.is_some(), refusal.is_some(), "{name}: {sentence:?}");
        assert!(sentence.unwrap_or_default().contains(refusal.unwrap_or_default()), "{name}");
    }
}

#[test]
fn a_file_without_the_table_of_a_command_that_tests_is_refused() {
    let text = "[test]\ntarget = 'binaries'\n[simulate]";
    for (arguments, is_accepted) in [
        (&["fuzz"][..], false),
        (&["cluster", "up"], false),
        (&["simulate"], true),
        (&["heal"], true),
    ] {
        assert_eq!(parsed(text, arguments).is_ok(), is_accepted, "{arguments:?}");
    }
}

#[test]
fn a_file_gives_defaults_and_the_command_line_wins() {
    let text = "[test]\nstores = 3\nnemesis = [\"pause-leader\", \"kill-all\"]\nkeys = 7\n\
                [self-test]\nquick = true\n";
    let cli = parsed(text, &["test", "--keys", "9"]).expect("usable");
    let Command::Test(args) = cli.command else { panic!("not a test") };
    assert_eq!((args.shape.stores, args.keys), (3, Some(9)));
    assert_eq!(args.nemesis, ["pause-leader", "kill-all"]);
    let Command::SelfTest(args) = parsed(text, &["self-test"]).expect("usable").command else {
        panic!("not a self-test")
    };
    assert!(args.quick);
}

#[test]
fn a_file_ranks_above_what_a_kind_implies() {
    let text = "[test]\nstores = 9\nkeys = 77\n";
    let cli = parsed(text, &["test", "--raft-faults", "--regions", "2"]).expect("usable");
    let Command::Test(args) = cli.command else { panic!("not a test") };
    let it = args.config().expect("usable");
    assert_eq!((it.cluster.regions, it.cluster.stores, it.nemesis.faults.len()), (2, 9, 0));
    assert_eq!((it.workload.keys, it.workload.rate), (77, Some(16)));
}

#[test]
fn plan_draw_takes_the_table_of_test() {
    let cli = parsed("[test]\nstores = 7\n", &["plan", "draw"]).expect("usable");
    let Command::Plan(plan) = cli.command else { panic!("not a plan") };
    let crate::cli::commands::running::plan::PlanCommand::Draw(args) = plan.command else {
        panic!("no draw")
    };
    assert_eq!(args.shape.stores, 7);
}

#[test]
fn a_file_may_use_an_alias_and_a_boolean_for_on_or_off() {
    let shown = |text, arguments| format!("{:?}", parsed(text, arguments).expect("usable").command);
    let text = "[test]\ntime-limit = 9\natomic = true\nliveness = false";
    assert_eq!(
        shown(text, &["test"]),
        shown("", &["test", "--time=9", "--atomic=on", "--liveness=off"])
    );
}

#[test]
fn a_slip_in_the_file_is_named() {
    for (text, named) in [
        ("[tset]\nstores = 3", "[tset]"),
        ("stores = 3", "stores is outside any table"),
        ("[test]\nstore = 3", "--store"),
        ("[test]\nstores = \"many\"", "--stores"),
        ("[test]\nnemesis = []", "nemesis in [test] is empty"),
        ("[test]\nstress = 'much'", "--stress"),
        ("[internal-pd]\nname = \"x\"", "[internal-pd]"),
        ("[test]\nkeys = 5\n\n[test", ""),
    ] {
        let refused = parsed(text, &["test"]).expect_err("refused");
        let line = if named.starts_with('[') { 1 } else { text.lines().count() };
        assert!(refused.sentence.contains(&format!("line {line}")), "{text}: {refused}");
        assert_eq!(refused.exit, Exit::Usage);
        assert!(refused.sentence.contains(named), "{text}: {refused}");
    }
}
