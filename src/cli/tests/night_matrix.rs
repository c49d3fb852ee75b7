//! Tests the matrix of a night with the flags that a user can type.

use crate::cli::parsing::{
    night_settings,
    test_flags::{self, Use},
};
use campaigns::{
    CampaignError,
    nightly::{
        self, NightSettings,
        matrix::{Choice, Matrix, Tried},
        replay_flags,
    },
};
use plan::Plan;

/// Parses the settings and returns their tests, as `nightly` does.
pub fn combine(settings: &NightSettings, seed: u64) -> Result<Matrix, CampaignError> {
    nightly::combine(settings, seed, &night_settings::for_tests(settings, Use::Planning)?)
}

/// Returns the plan of a command line that begins with `test`.
pub fn plan_of_command(words: &[String]) -> Plan {
    let test = test_flags::parse(&words[1..], Use::Planning).expect("accepted");
    test.plan(test.config.seed).expect("a plan")
}

fn settings(lines: &str) -> NightSettings {
    toml::from_str(lines).expect("settings")
}

#[test]
fn what_no_run_would_use_is_rejected() {
    let real = "binaries --tikv-server /bin/false --pd-server /bin/false";
    for (lines, named) in [
        ("workloads = ['register --runs-dir=a']".to_owned(), "--runs-dir"),
        (
            "nemeses = ['none --failover-max 9', 'kill-one --failover-max 9']".into(),
            "--failover-max",
        ),
        ("targets = ['attach --pd 127.0.0.1:1 --config b']".into(), "--config"),
        ("[[known-issues]]\nname = 'a'\nshown-by = '--tui'".into(), "--tui"),
        ("targets = ['embedded --prefix a/b', 'embedded --prefix a.b']".into(), "both be called"),
        ("sweep = true\ntargets = ['embedded --client-command a']".into(), "--client-command"),
        (format!("sweep = true\ntargets = ['{real} --set storage.enable-ttl=true']"), "enable-ttl"),
    ] {
        let error = combine(&settings(&lines), 1).expect_err(&lines);
        assert!(error.to_string().contains(named), "{error}");
    }
}

#[test]
#[ignore = "long: builds the whole nightly matrix several times"]
fn the_default_matrix_is_possible_and_the_seed_decides_its_order() {
    let matrix = combine(&NightSettings::default(), 7).expect("possible");
    assert_eq!(matrix.cells.len(), 2 * NightSettings::default().nemeses.len() * 2 * 2 * 2);
    assert!(matrix.impossible.is_empty(), "{:?}", matrix.impossible);
    let again = combine(&NightSettings::default(), 7).expect("possible");
    assert_eq!(again.cells, matrix.cells);
    let other = combine(&NightSettings::default(), 8).expect("possible");
    let labels = |matrix: &Matrix| -> Vec<String> {
        matrix.cells.iter().map(|cell| cell.label.clone()).collect()
    };
    assert_ne!(labels(&other), labels(&matrix));
    assert_ne!(other.cells[0].seed, matrix.cells[0].seed);
}

#[test]
fn the_first_cells_already_use_every_value() {
    let cells = combine(&NightSettings::default(), 3).expect("possible").cells;
    let most = NightSettings::default().nemeses.len();
    for (axis, (flag, values)) in NightSettings::default().axes().into_iter().enumerate() {
        for (at, value) in values.iter().enumerate() {
            let early = cells[..most].iter().any(|cell| cell.place[axis] == at);
            assert!(early, "{flag} {value} comes late");
        }
    }
}

#[test]
#[ignore = "long: builds the whole nightly matrix several times"]
fn cells_that_earlier_nights_ran_come_last_and_the_seed_decides_between_equals() {
    let mut matrix = combine(&NightSettings::default(), 3).expect("possible");
    let drawn = matrix.cells.clone();
    matrix.least_tried_first(3, &Tried::new());
    assert_eq!(matrix.cells, drawn, "nothing was tried yet");
    // Five nights of 60 cells, and then one that has room for the rest.
    let mut tried = Tried::new();
    for seed in 0..6 {
        let mut night = combine(&NightSettings::default(), seed).expect("possible");
        night.least_tried_first(seed, &tried);
        for cell in &night.cells[..drawn.len().min(60)] {
            *tried.entry(cell.label.clone()).or_default() += 1;
        }
    }
    assert_eq!(tried.len(), drawn.len(), "every cell ran");
    assert!(tried.values().all(|times| *times <= 2), "{tried:?}");
}

#[test]
fn a_value_whose_runs_still_gain_something_comes_again_sooner() {
    let settings = NightSettings::default();
    let matrix = combine(&settings, 3).expect("possible");
    let nemeses = &settings.nemeses;
    let split = nemeses.iter().position(|name| name == "split").expect("a nemesis");
    let times_of_split = |gain: f64| {
        let mut choice = Choice::after(matrix.cells.clone(), &Tried::new(), std::iter::empty());
        let mut next = || {
            let cell = choice.take_next().expect("more cells");
            let is_split = cell.place[1] == split;
            choice.learn(&cell, if is_split { gain } else { 0.0 });
            is_split
        };
        (0..60).filter(|_| next()).count()
    };
    assert_eq!(times_of_split(0.0), 60 / nemeses.len());
    assert!(times_of_split(1.0) > 10);
}

#[test]
fn a_value_may_bring_flags_of_its_own() {
    let settings = settings(
        "workloads = [\"register --keys 3\"]\nnemeses = [\"none\"]\ntargets = [\"embedded --defect cas-race\"]\n\
         profiles = [\"tikv --time 90\"]\nclients = [\"direct\"]",
    );
    let cells = combine(&settings, 1).expect("possible").cells;
    assert_eq!(cells.len(), 1);
    assert_eq!(cells[0].label, "register-keys-3.none.embedded-defect-cas-race.tikv-time-90.direct");
    assert_eq!(cells[0].time_ms, 90_000);
}

#[test]
fn a_cell_leaves_out_the_flags_that_only_others_can_use() {
    let settings = settings(
        "workloads = ['register --failover-max 9 --keys 3']\nnemeses = ['none', 'kill-one']\n\
         targets = ['embedded']\nprofiles = ['fast']\nclients = ['direct']",
    );
    for cell in combine(&settings, 1).expect("possible").cells {
        let command = cell.arguments.join(" ");
        assert_eq!(command.contains("--failover-max 9"), command.contains("kill-one"), "{command}");
        assert_eq!(plan_of_command(&cell.arguments).untested(), []);
    }
}

#[test]
fn a_sweep_has_the_upgrade_that_its_target_names() {
    let target = "binaries --tikv-server /bin/false --pd-server /bin/false --upgrade-to /bin/true";
    let settings = settings(&format!("sweep = true\ntargets = ['{target}']"));
    let cells = combine(&settings, 1).expect("possible").cells;
    let upgrade = cells.iter().find(|cell| cell.plan.config.nemesis.faults == ["rolling-upgrade"]);
    assert!(!upgrade.expect("a probe").plan.faults.is_empty());
}

#[test]
fn a_client_may_be_a_program() {
    let settings = settings(
        "nemeses = [\"none\"]\nclients = [\"direct\", \"--client-command 'python3 worker.py it'\"]",
    );
    let cells = combine(&settings, 1).expect("possible").cells;
    let command = "python3 worker.py it".to_owned();
    let with_it = cells.iter().filter(|cell| cell.arguments.contains(&command)).count();
    assert_eq!(with_it * 2, cells.len());
}

#[test]
fn what_some_combinations_cannot_is_said_and_what_none_can_is_refused() {
    let mut some = NightSettings { profiles: vec!["fast".into()], ..NightSettings::default() };
    some.targets = vec!["embedded".into(), "embedded --stores 3 --replicas 3".into()];
    let matrix = combine(&some, 1).expect("possible");
    assert!(!matrix.impossible.is_empty(), "raising the replicas needs five stores");
    assert!(matrix.impossible.iter().all(|(label, _)| label.contains("stores-3")));
    for (lines, named) in [
        ("nemeses = [\"earthquake\"]", "earthquake"),
        ("workloads = [\"ycsb-a --no-such-flag\"]", "--no-such-flag"),
    ] {
        let refused = combine(&settings(lines), 1).expect_err("refused");
        assert!(refused.to_string().contains(named), "{refused}");
    }
}

#[test]
fn a_plan_is_left_out_unless_the_settings_name_its_program_hosts_and_commands() {
    let night = |settings: &str, test: &str| {
        let words = shlex::split(test).expect("closed quotes");
        let config = plan_of_command(&words).config;
        let settings = self::settings(settings);
        let parsed = night_settings::for_tests(&settings, Use::Planning).expect("small settings");
        replay_flags(&settings, &config, &parsed)
    };
    let attach = "attach --pd 127.0.0.1:1 --allow-faults";
    let killing = "--kill-command 'kill {store}' --start-command 'start {store}'";
    let has_all = format!("targets = [\"{attach} {killing} --ssh me@host\"]");
    let names = |words: &Option<Vec<String>>, word: &str| {
        words.as_ref().is_some_and(|words| words.iter().any(|it| it == word))
    };
    for (flags, word) in [(killing, "kill {store}"), ("--ssh me@host", "me@host")] {
        let test = format!("test --nemesis none --target {attach} {flags}");
        assert_eq!(night(&format!("targets = [\"{attach}\"]"), &test), None, "{flags}");
        assert_eq!(night("targets = [\"embedded\"]", &test), None, "{flags}");
        assert!(names(&night(&has_all, &test), word), "{flags}");
    }
    let test = "test --nemesis none --client-command 'python3 worker.py'";
    assert_eq!(night("clients = [\"direct\"]", test), None);
    let of_night = night("clients = [\"--client-command 'python3 worker.py'\"]", test);
    assert!(names(&of_night, "python3 worker.py"), "{of_night:?}");
    // The settings' own commands take the place of a plan's.
    let other =
        format!("test --nemesis none --target {attach} {}", killing.replace("'kill ", "'rm "));
    assert!(names(&night(&has_all, &other), "kill {store}"));
}

#[test]
fn the_value_at_fault_is_blamed_in_one_line() {
    for (key, flag, value) in [
        ("nemeses", "nemesis", "kill@leader, pause@follower"),
        ("nemeses", "nemesis", "kill@store-9"),
        ("nemeses", "nemesis", "none --prefix \"a"),
        ("workloads", "workload", "register --keys 0"),
        ("targets", "target", "attach"),
        ("profiles", "profile", "slow"),
        ("clients", "client", "direct --no-such-flag"),
    ] {
        let mut file: toml::Table = "nemeses = ['none']".parse().expect("TOML");
        file.insert(key.into(), vec![value].into());
        let error = combine(&settings(&file.to_string()), 1).expect_err(value).to_string();
        assert!(
            error.starts_with(&format!("the {flag} {value:?} ")) && !error.contains('\n'),
            "{error}"
        );
    }
}

#[test]
fn a_value_with_an_unexpected_word_is_shown_only_up_to_its_command() {
    for value in ["--client-command env secret", "--client-command worker --token=secret"] {
        let settings = settings(&format!("nemeses = ['none']\nclients = ['{value}']"));
        let error = combine(&settings, 1).expect_err(value).to_string();
        assert!(error.starts_with("the client \"--client-command…\" "), "{error}");
        assert!(!error.contains("secret"), "{error}");
    }
}

#[test]
fn settings_beyond_a_limit_are_rejected_before_anything_is_parsed() {
    // Parsing this value would print the help and end the process.
    let values = |count| vec!["--help".to_owned(); count];
    let settings =
        NightSettings { workloads: values(500), clients: values(400), ..Default::default() };
    assert!(matches!(combine(&settings, 1), Err(CampaignError::Malformed(_))));
}
