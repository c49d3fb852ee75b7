//! What becomes of an excused failure after its bug's plan has failed, passed or had no verdict.

use super::*;
use findings::{Gap, Standing, standing};
use plan::config::Config;
use serde_json::json;

const BUG: &str = "key-ttl-panic";
const RELEASE: &str = "3f446cfa9eb1";
const PRIVATE: &str = "1111aaaa";

fn finding_of(bug: &str) -> Finding {
    Finding { known: Some(bug.into()), ..Finding::new(Kind::Crash, "", "a panic") }
}

fn excused(bug: &str, commit: &str) -> Verdict {
    let mut judged = Verdict::of_nothing("");
    let versions = json!([{ "component": "tikv", "version": "8.5.7", "commit": commit }]);
    judged.setup.versions = serde_json::from_value(versions).expect("versions");
    judged.findings = vec![finding_of(bug)];
    judged
}

fn on_binaries(tikv_server: &str) -> Plan {
    let mut plan = Plan::draw(Config::default()).expect("a plan");
    plan.config.target = TargetConfig::Binaries(BinariesConfig {
        tikv_server: tikv_server.into(),
        settings: serde_json::from_value(json!(["gc.batch-keys=8"])).expect("settings"),
        ..BinariesConfig::default()
    });
    plan
}

/// Returns the run's findings after its bug's plan has had these results: `f` shows the bug, `p`
/// passes, and `?` has no verdict. Exactly these runs must be made.
fn after(all: &Confirmations, judged: &Verdict, plan: &Plan, results: &str) -> Vec<Finding> {
    let mut results = results.chars();
    let unconfirmed = all.answered_by(judged, plan, |_| {
        Ok(match results.next().expect("no further run") {
            'f' => Ok(judged.findings.clone()),
            'p' => Ok(Vec::new()),
            _ => Err("starved".into()),
        })
    });
    assert_eq!(results.next(), None);
    let mut findings = judged.findings.clone();
    unconfirmed.expect("no error").apply(&mut findings);
    findings
}

#[test]
fn on_an_unchecked_build_a_bug_excuses_a_failure_only_if_its_plan_fails() {
    for (results, expected) in [
        ("f", Standing::Known),
        ("p?f", Standing::Known),
        ("pp", Standing::Failed),
        ("?p?p", Standing::Failed),
        ("??p?", Standing::Undecided),
    ] {
        let judged = excused(BUG, PRIVATE);
        let findings = after(&Confirmations::default(), &judged, &on_binaries("a"), results);
        assert_eq!(standing(&findings), expected, "{results}");
        assert!(expected != Standing::Undecided || !Gap::of(&findings).0.is_tolerated());
    }
}

#[test]
fn an_answer_holds_for_its_build_alone() {
    let all = Confirmations::default();
    let judged = excused(BUG, PRIVATE);
    for (tikv_server, results, expected) in
        [("a", "pp", Standing::Failed), ("b", "f", Standing::Known), ("a", "", Standing::Failed)]
    {
        assert_eq!(standing(&after(&all, &judged, &on_binaries(tikv_server), results)), expected);
    }
}

#[test]
fn no_plan_runs_on_a_release_for_a_race_or_on_a_cluster_of_the_user() {
    let elsewhere = Plan::draw(Config::default()).expect("a plan");
    let local = on_binaries("a");
    for (bug, build, plan) in [
        (BUG, RELEASE, &local),
        ("pool-resize-deadlock", PRIVATE, &local),
        ("a declared issue", PRIVATE, &local),
        (BUG, PRIVATE, &elsewhere),
    ] {
        let judged = excused(bug, build);
        assert_eq!(after(&Confirmations::default(), &judged, plan, ""), judged.findings);
    }
}

#[test]
fn the_plan_takes_the_programs_of_the_run_but_not_its_settings() {
    let mut found_by = on_binaries("own");
    found_by.config.workload.client_command = Some("worker --flag".into());
    let own = |bug| own_plan(bug, &found_by, Path::new("own"), Path::new("pd")).expect(bug).config;
    let TargetConfig::Binaries(programs) = own(BUG).target else { panic!("binaries") };
    assert_eq!(programs.tikv_server, Path::new("own"));
    assert!(programs.settings.iter().all(|setting| setting.key() != "gc.batch-keys"));
    assert!(own(BUG).workload.client_words().is_empty());
    for bug in ["client-go-raw-scan", "tikv-client-scan-error", "unchecked-async-commit"] {
        assert_eq!(own(bug).workload.client_words(), ["worker", "--flag"], "{bug}");
    }
}
