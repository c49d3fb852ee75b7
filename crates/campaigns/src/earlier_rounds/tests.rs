use super::*;
use plan::config::{BinariesConfig, ClientName, Config, TargetConfig};

fn round(number: u16) -> Plan {
    let mut config = Config::default();
    config.workload.prefix = format!("r/{number}/");
    let mut plan = Plan::draw(config).expect("a plan");
    plan.make_round("r/".into());
    plan
}

pub(crate) fn rounds(count: u16) -> EarlierRounds {
    EarlierRounds((1..=count).map(|number| EarlierRound { number, plan: round(number) }).collect())
}

fn run_after(earlier: &Plan) -> tempfile::TempDir {
    let run = tempfile::tempdir().expect("a directory");
    let files = round_in(&run.path().join("rounds"), 1);
    std::fs::create_dir_all(files.path()).expect("made");
    write_whole(&files.plan(), &earlier.to_json().expect("JSON")).expect("written");
    run
}

#[test]
fn the_latest_rounds_are_added_first() {
    let tried = |count| rounds(count).growing().map(|it| it.describe()).collect::<Vec<_>>();
    assert_eq!(tried(0), ["alone"]);
    assert_eq!(
        tried(5).join("; ").replace("after earlier ", ""),
        "alone; round 5; rounds 4-5; rounds 2-5; rounds 1-5"
    );
}

#[test]
fn an_earlier_round_names_no_program() {
    let with = |number, name: &str| {
        let mut plan = round(number);
        let (tikv_server, pd_server) = (name.into(), name.into());
        plan.config.target =
            TargetConfig::Binaries(BinariesConfig { tikv_server, pd_server, ..Default::default() });
        plan.config.workload.client = ClientName::Command;
        plan.config.workload.client_command = Some(name.into());
        plan
    };
    let run = run_after(&with(1, "stored"));
    let read = EarlierRounds::read(run.path(), &with(2, "named")).expect("read");
    assert_eq!(read.plans().collect::<Vec<_>>(), [&with(1, "named")]);
    let error = EarlierRounds::read(run.path(), &round(2)).expect_err("no client was named");
    assert!(error.to_string().contains("0001: its client program is not taken"), "{error}");
}

#[test]
fn a_plan_that_cannot_share_the_cluster_is_rejected() {
    let ordinary = Plan::draw(Config::default()).expect("a plan");
    for (earlier, why) in [(ordinary, "not a round"), (round(2), "has the keys")] {
        let error = EarlierRounds::read(run_after(&earlier).path(), &round(2)).expect_err(why);
        assert!(error.to_string().contains(why), "{error}");
    }
}

#[test]
fn a_shrunk_plan_has_rounds_of_its_own() {
    let (run, last) = (run_after(&round(1)), round(9));
    let read = |name| EarlierRounds::read(&run.path().join(name), &last).expect("read").describe();
    rounds(4).without(1..2).write_smallest(run.path(), &last).expect("written");
    assert_eq!(
        ["plan.json", SMALLEST_PLAN, "other.json"].map(read),
        ["after earlier round 1", "after earlier rounds 1, 3-4", "alone"]
    );
    rounds(0).write_smallest(run.path(), &last).expect("written");
    assert_eq!(read(SMALLEST_PLAN), "alone");
}
