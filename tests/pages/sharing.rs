//! A run as an archive for somebody else.

use crate::place::Place;
use std::fs;

#[test]
fn an_exported_run_has_the_commit_and_opens_elsewhere() {
    let (here, there) = (Place::new(), Place::new());
    let flags = "--workload register --keys 1 --nemesis none --time 2 --seed 1 --fail-fast";
    here.expect(&format!("simulate --defect cas-race {flags}"), 1);
    here.expect("export runs/latest --out shared/run.zip", 0);
    fs::copy(here.at("shared/run.zip"), there.at("run.zip")).expect("an archive");
    there.expect("check run.zip", 1);
    let said = there.expect("report run.zip", 0);
    let page = there.at(said.lines().find(|it| it.contains("report.html")).expect("a path"));
    let version = here.expect("--version", 0);
    let commit = version.split(['(', ')']).nth(1);
    for (name, before) in [
        ("history.jsonl", "\"tool-commit\":\""),
        ("report.html", "<dt>Commit</dt><dd>"),
        ("bug-report.md", "jepsen-tikv commit "),
    ] {
        let text = fs::read_to_string(page.with_file_name(name)).expect(name);
        let recorded = text.split_once(before).and_then(|it| it.1.split(['"', '<', '\n']).next());
        assert_eq!(recorded, commit, "{name}");
    }
}
