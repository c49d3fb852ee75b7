//! The releases' nightly runs with triage: one bug was fixed, and another is still open.

use super::{WITH_BUGS, fixture::Fixture};
use crate::place::BINARY;
use serde_json::Value;
use std::fs;

const SUMMARY: &str = "nights/latest/summary.json";

fn bugs(summary: &Value) -> impl Iterator<Item = &Value> {
    summary["bugs"].as_array().expect("bugs").iter()
}

#[test]
#[ignore = "long: runs real clusters"]
fn the_next_nightly_run_keeps_the_keys_states_and_triage_of_old_bugs() {
    for release in WITH_BUGS {
        let fixture = Fixture::of(release, "bugs");
        for server in ["servers/tikv-server", "servers/pd-server"] {
            let recorded = "/tmp/jepsen-tikv-release/bin/jepsen-tikv";
            let script = fixture.text(server).replace(recorded, BINARY);
            fs::write(fixture.at(server), script).expect("written");
        }
        let old = fixture.json(SUMMARY);
        let [open, fixed] = ["new", "fixed"]
            .map(|state| bugs(&old).find(|bug| bug["state"] == state).expect(state));
        let journals = fixture.files(|name| name == "journal.jsonl");
        let old_journals: Vec<_> = journals.iter().map(|path| fixture.text(path)).collect();

        fixture.run("nightly --config nightly.toml --seed 7 --time-limit 1m", 1);

        let new = fixture.json(SUMMARY);
        let tonight = |bug: &Value| bugs(&new).find(|it| it["key"] == bug["key"]).expect("its key");
        assert_eq!(tonight(open)["state"], "ongoing", "{release}");
        assert_eq!(tonight(open)["first"], open["first"]);
        assert_eq!(tonight(fixed)["state"], "fixed", "{release}");
        assert_eq!(tonight(fixed)["fixed"], fixed["fixed"]);
        assert_eq!(tonight(fixed)["triage"]["reproducer"], fixed["triage"]["reproducer"]);
        for bug in [open, fixed] {
            let key = bug["key"].as_str().expect("a key");
            let record = fixture.json(format!("nights/failing-plans/bugs/{key}.json"));
            assert!(bug == open || record["bug"]["reproducer"]["plan"].is_object(), "{key}");
        }
        for (path, old) in journals.iter().zip(&old_journals) {
            assert!(fixture.text(path).starts_with(old), "{}", path.display());
        }
    }
}
