//! The script that keeps an issue for each bug, against a mock of `gh` that fails and pages.

use super::runner::{Runner, source};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::{Value, json};

const A: &str = "old-value-0000000a";
const B: &str = "crash-0000000b";

/// A repository, and the job of the target `tikv`.
struct Repository(Runner);

fn bug(key: &str, state: &str) -> Value {
    json!({ "key": key, "state": state, "title": "$(a)\nbug", "known": false })
}

fn issue(state: &str, key: &str) -> String {
    format!("{state}\t$(a) bug [tikv {key}]")
}

impl Repository {
    fn with(issues: &[String]) -> Self {
        let mut runner = Runner::new();
        runner.mock("gh", "exec bash gh.sh \"$@\"");
        runner.write("gh.sh", &source("tests/stand_ins/gh"));
        runner.write("issues", &issues.iter().flat_map(|line| [line, "\n"]).collect::<String>());
        Self(runner)
    }

    /// Runs the script after a night with this exit code. Returns whether it succeeded.
    fn night(&mut self, bugs: &[Value], code: &str, failures: &str) -> bool {
        let runner = &mut self.0;
        runner.write("calls", "");
        runner.write("failures", failures);
        runner.write("nights/latest/summary.json", &json!({ "bugs": bugs }).to_string());
        for key in bugs.iter().filter_map(|bug| bug["key"].as_str()) {
            runner.write(&format!("nights/latest/issues/{key}.md"), &"text ".repeat(20_000));
        }
        let variables = [("TARGET", "tikv"), ("CODE", code), ("RUN", "artifacts")];
        let variables = variables.map(|(name, value)| (name, value.to_owned()));
        runner.shell(".github/keep-issues.sh", &variables) == 0
    }

    /// Returns the changes that a night without failures makes.
    fn calls(&mut self, bugs: &[Value], code: &str) -> String {
        assert!(self.night(bugs, code, ""), "{}", self.0.log);
        self.0.read("calls").lines().collect::<Vec<_>>().join(", ")
    }

    fn issues(&self) -> Vec<String> {
        self.0.read("issues").lines().map(str::to_owned).collect()
    }
}

#[test]
fn an_issue_follows_its_bug_and_is_closed_once() {
    let mut repository = Repository::with(&[]);
    for (state, code, calls) in [
        ("new", "1", "create 1"),
        ("ongoing", "1", "edit 1"),
        ("not-seen", "0", ""),
        ("fixed", "0", "edit 1, close 1"),
        ("fixed", "0", ""),
        ("back", "3", "edit 1, reopen 1"),
        ("closed", "0", "edit 1, close 1"),
        ("back", "1", "edit 1, reopen 1"),
    ] {
        assert_eq!(repository.calls(&[bug(A, state)], code), calls, "{state}");
    }
    assert_eq!(repository.issues(), [issue("OPEN", A)]);
    assert!((62_000..65_536).contains(&repository.0.read("body-1").len()));
}

#[test]
fn the_issue_of_a_merged_record_is_closed_once_the_bug_has_its_own() {
    let mut repository = Repository::with(&[issue("OPEN", B)]);
    let mut merged = [bug(A, "ongoing")];
    merged[0]["duplicates"] = json!({ B: { "title": "another" } });
    assert!(!repository.night(&merged, "1", "create"));
    assert_eq!(repository.issues(), [issue("OPEN", B)]);
    assert_eq!(repository.calls(&merged, "1"), "create 2, close 1");
    assert_eq!(repository.calls(&merged, "1"), "edit 2");
    assert_eq!(repository.issues(), [issue("CLOSED", B), issue("OPEN", A)]);
}

#[test]
fn a_known_bug_gets_no_issue_and_explains_no_failure() {
    let known = [json!({ "key": A, "state": "new", "title": "known", "known": true })];
    let mut repository = Repository::with(&[]);
    assert_eq!(repository.calls(&known, "0"), "");
    assert_eq!(repository.calls(&known, "1"), "create 1");
    assert_eq!(repository.calls(&known, "0"), "edit 1, close 1");
    assert_eq!(repository.issues(), ["CLOSED\tThe nightly job has no verdict [tikv job]"]);
}

#[test]
fn a_bug_adopts_only_an_open_issue_of_its_target_and_stem_that_no_bug_has() {
    let [taken, lost, new] = ["11111111", "22222222", "3"].map(|suffix| format!("{A}-{suffix}"));
    let others = [
        format!("OPEN\tbug [tikv-nightly {lost}]"),
        issue("OPEN", &taken),
        issue("OPEN", B),
        issue("CLOSED", A),
    ];
    let mut repository = Repository::with(&[&others[..], &[issue("OPEN", &lost)]].concat());
    let bugs = [bug(A, "new"), bug(&new, "new"), bug(&taken, "not-seen")];
    assert_eq!(repository.calls(&bugs, "1"), "edit 5, create 6");
    assert_eq!(
        repository.issues(),
        [&others[..], &[issue("OPEN", A), issue("OPEN", &new)]].concat()
    );
}

#[test]
fn an_issue_is_found_behind_thousands_of_others_or_nothing_changes() {
    let mut issues = vec![issue("OPEN", A)];
    issues.extend((0..1_200).map(|number| issue("OPEN", &format!("job-{number:08x}"))));
    let mut repository = Repository::with(&issues);
    assert!(!repository.night(&[bug(A, "ongoing"), bug(B, "new")], "1", "page 13"));
    assert_eq!(repository.issues(), issues);
    assert_eq!(repository.calls(&[bug(A, "ongoing")], "1"), "edit 1");
}

#[test]
fn a_failed_call_fails_the_step_and_spares_the_other_bugs() {
    let mut repository = Repository::with(&[issue("OPEN", &format!("{A}-1"))]);
    assert!(!repository.night(&[bug(A, "new"), bug(B, "new")], "1", "edit 1"));
    assert_eq!(repository.0.read("calls"), "create 2\n");
}

#[test]
fn no_bug_gets_a_second_open_issue_whatever_is_lost_or_fails() {
    const FAILURES: [&str; 7] = ["list", "page 1", "create", "response", "edit", "close", "reopen"];
    let mut random = StdRng::seed_from_u64(1);
    let mut repository = Repository::with(&[]);
    // What the cache remembers of each bug.
    let mut cache: [Option<(String, &str)>; 2] = [None, None];
    for night in 0..50 {
        if random.random_bool(0.2) {
            cache = [None, None];
        }
        for (stem, record) in [A, B].into_iter().zip(&mut cache) {
            let shows = random.random_bool(0.5);
            let suffix = if random.random() { format!("-{night:08x}") } else { String::new() };
            *record = match record.take() {
                None => shows.then(|| (format!("{stem}{suffix}"), "new")),
                Some((key, "fixed")) => Some((key, if shows { "back" } else { "fixed" })),
                Some((key, _)) if shows => Some((key, "ongoing")),
                Some((key, _)) => Some((key, if random.random() { "fixed" } else { "not-seen" })),
            };
        }
        let bugs: Vec<Value> = cache.iter().flatten().map(|(key, state)| bug(key, state)).collect();
        let failure = FAILURES.get(random.random_range(0..14)).copied().unwrap_or_default();
        let has_succeeded = repository.night(&bugs, "0", failure);
        assert!(has_succeeded || !failure.is_empty(), "{}", repository.0.log);
        let issues = repository.issues();
        for (stem, record) in [A, B].into_iter().zip(&cache) {
            let is_open = |line: &&String| line.starts_with("OPEN") && line.contains(stem);
            let open: Vec<String> = issues.iter().filter(is_open).cloned().collect();
            assert!(open.len() <= 1, "night {night}: {issues:?}");
            match record {
                _ if !has_succeeded => {}
                None | Some((_, "not-seen")) => {}
                Some((key, "fixed")) => assert!(!open.contains(&issue("OPEN", key)), "{night}"),
                Some((key, _)) => assert_eq!(open, [issue("OPEN", key)], "night {night}"),
            }
        }
    }
}
