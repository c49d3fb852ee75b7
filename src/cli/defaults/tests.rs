use super::{super::Command, *};

fn parsed(text: &str, arguments: &[&str]) -> Result<Cli, Failure> {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), text).expect("written");
    let arguments: Vec<_> = ["jepsen-tikv"].iter().chain(arguments).map(OsString::from).collect();
    let given = Cli::command().try_get_matches_from(&arguments).expect("usable");
    with_file(&Cli::command(), file.path(), &arguments, &given)
}

#[test]
fn the_command_line_is_well_formed_with_its_variables() {
    command().debug_assert();
    let command = command();
    let test = command.find_subcommand("test").expect("test");
    let of = |flag| test.get_arguments().find(|arg| arg.get_long() == Some(flag));
    let name = of("pause-ms-min").and_then(Arg::get_env).expect("a variable");
    assert_eq!(name, "JEPSEN_TIKV_PAUSE_MS_MIN");
    let store = command.find_subcommand("internal-store").expect("there");
    assert!(store.get_arguments().all(|arg| arg.get_env().is_none()));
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
fn a_file_ranks_above_what_a_kind_implies_where_it_fits() {
    let text = "[test]\nstores = 9\nnemesis = 'kill-one'\nkeys = 77\n";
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
    let super::super::plan::PlanCommand::Draw(args) = plan.command else { panic!("no draw") };
    assert_eq!(args.shape.stores, 7);
}

#[test]
fn a_flag_and_its_alias_are_interchangeable() {
    for (command, names, value) in [
        ("test", ["pd", "pd-count"], "3"),
        ("fuzz", ["profile", "fuzz-profile"], "small.toml"),
        ("nightly", ["budget", "time-limit"], "10m"),
    ] {
        let shown = |text: &str, arguments: &[&str]| {
            format!("{:?}", parsed(text, arguments).expect("usable"))
        };
        let expected = shown("", &[command, &format!("--{}={value}", names[0])]);
        assert_ne!(shown("", &[command]), expected);
        for name in names {
            assert_eq!(shown("", &[command, &format!("--{name}={value}")]), expected);
            let text = format!("[{command}]\n{name} = \"{value}\"");
            assert_eq!(shown(&text, &[command]), expected);
        }
    }
}

#[test]
fn a_slip_in_the_file_is_named() {
    for (text, named) in [
        ("[tset]\nstores = 3", "[tset]"),
        ("stores = 3", "stores is outside any table"),
        ("[test]\nstore = 3", "--store"),
        ("[test]\nstores = \"many\"", "--stores"),
        ("[internal-pd]\nname = \"x\"", "[internal-pd]"),
        ("[test]\nkeys = 5\n\n[test", ""),
    ] {
        let refused = parsed(text, &["test"]).expect_err("refused");
        let line = if named.starts_with('[') { 1 } else { text.lines().count() };
        assert!(refused.sentence.contains(&format!("line {line}: ")), "{text}: {refused}");
        assert_eq!(refused.exit, Exit::Usage);
        assert!(refused.sentence.contains(named), "{text}: {refused}");
    }
}

#[test]
fn every_switch_and_choice_in_a_file_equals_its_flag() {
    let root = Cli::command();
    for name in ["test", "fuzz", "monitor"] {
        let flags = root.find_subcommand(name).expect(name).get_arguments();
        for arg in flags.filter(|it| is_settable(it)) {
            let long = arg.get_long().expect("a flag");
            let (flag, value) = match (arg.get_action(), arg.get_possible_values().last()) {
                (ArgAction::SetTrue, _) => (format!("--{long}"), "true".to_owned()),
                _ if has_optional_value(arg) => (format!("--{long}"), "true".to_owned()),
                (_, Some(it)) => {
                    (format!("--{long}={}", it.get_name()), format!("'{}'", it.get_name()))
                }
                _ => continue,
            };
            let of_flag = super::super::parse_from(["jepsen-tikv", name, &flag]).expect(long);
            let of_file = parsed(&format!("[{name}]\n{long} = {value}"), &[name]).expect(long);
            assert_eq!(format!("{of_file:?}"), format!("{of_flag:?}"));
        }
    }
}
