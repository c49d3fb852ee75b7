use super::*;
use crate::{
    ExitCodes,
    attempts::sought,
    ledger::{Build, Found, Record, Role, RunOutcome, Step, StepReason},
    nightly::{
        load,
        records::{
            clock, folders::name_of, header::NightHeader, nights::Nights, results::Results,
            summarize, summary::tests::row,
        },
        settings::NightSettings,
        steps::recorder,
        views::{card::Card, outputs},
    },
    statistics::{Comparison, Runs},
};
use findings::Severity;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

/// A folder of nights whose runs are on one target.
pub struct Folder {
    root: tempfile::TempDir,
    /// The version and the commit of the next night's TiKV.
    build: Build,
}

/// A run that showed a failure.
pub fn failed(identity: &str) -> Record {
    let severity = Some(Severity::WrongData);
    let found =
        Found { identity: identity.into(), title: identity.into(), severity, ..Found::default() };
    Record {
        findings: vec![found],
        ..row(identity, StepReason::Matrix, RunOutcome::Invalid, Some(1))
    }
}

/// A run that showed a failure which the known issue of this name excuses.
pub fn declared(issue: &str, identity: &str) -> Record {
    let mut row = Record { outcome: RunOutcome::Known, ..failed(issue) };
    row.findings[0].known = true;
    row.findings[0].covers = Some(identity.into());
    row
}

fn key(identity: &str) -> String {
    stem(&identity.into())
}

pub fn passed() -> Record {
    row("good", StepReason::Matrix, RunOutcome::Valid, Some(0))
}

/// Gives a result a new reproducer with these runs.
pub fn with_plan(result: Triaged, id: &str, runs: Runs) -> Triaged {
    let plan = StoredPlan {
        id: id.into(),
        plan: id.into(),
        rounds: BTreeMap::new(),
        sought: sought::tests::any(),
        trigger: BTreeSet::new(),
        search: String::new(),
    };
    let reproducer = Some(ReproducerReport { runs, ..ReproducerReport::default() });
    Triaged { plan: Some(plan), reproducer, recurred: true, finished: true, ..result }
}

const ALWAYS: Runs = Runs { valid: 0, failed: 3, unknown: 0 };

impl Folder {
    pub fn new() -> Self {
        Self {
            root: tempfile::tempdir().expect("a directory"),
            build: Build::reported("tikv", "8.5.7", "a"),
        }
    }

    pub fn path(&self) -> &Path {
        self.root.path()
    }

    pub fn bugs(&self) -> Bugs {
        load::stored(self.path()).expect("readable").store.bugs
    }

    pub fn on(&mut self, version: &str, commit: &str) -> &mut Self {
        self.build = Build::reported("tikv", version, commit);
        self
    }

    /// Runs a night to its end.
    pub fn night(&mut self, rows: Vec<Record>) -> Results {
        clock::tests::pass_a_day();
        let nights = Nights::open(self.path()).expect("opened");
        let stored = load::stored(self.path()).expect("readable");
        let (folder, journal) =
            nights.begin(NightHeader::now(7, NightSettings::default())).expect("begun");
        let mut results = Results::new(folder, journal, stored, ExitCodes::EXAMPLE);
        recorder::ended(
            &mut results,
            row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0)),
        )
        .expect("noted");
        for mut row in rows.into_iter().chain([passed()]) {
            row.step.target = "embedded-1".into();
            row.builds = vec![self.build.clone()];
            recorder::ended(&mut results, row).expect("noted");
        }
        results.close_quiet_bugs().expect("saved");
        results.journal.is_over().expect("noted");
        outputs::write(&results).expect("written");
        results
    }

    /// Runs a night with failures of these identities and a triage of the first bug, if any.
    /// Returns each bug's key and state, and the reasons why it is not fixed.
    fn states(&mut self, failures: &[&str], triage: Option<&dyn Fn(Triaged) -> Triaged>) -> String {
        let mut results = self.night(failures.iter().map(|it| failed(it)).collect());
        if let Some((triage, bug)) = triage.zip(results.store.bugs.0.values().next()) {
            let result = triage(Triaged {
                key: bug.key.clone(),
                identity: bug.shown.found.undeclared_identity().clone(),
                target: "embedded-1".into(),
                tested: TestedBuild::of(std::slice::from_ref(&self.build), ""),
                rechecked_plan: bug.plan().map(|plan| plan.id.clone()),
                ..Triaged::default()
            });
            recorder::triaged(&mut results, result).expect("noted");
        }
        let state = |bug: &BugView| {
            let key = bug.key.replace(&stem(&bug.found.identity), bug.found.identity.as_str());
            [format!("{key} {}", bug.state.word())]
                .iter()
                .chain(&bug.unproven)
                .cloned()
                .collect::<Vec<_>>()
                .join(": ")
        };
        summarize::summary(&results).bugs.iter().map(state).collect::<Vec<_>>().join(" | ")
    }

    /// Returns a folder with a bug whose reproducer always fails.
    fn with_bug(identity: &str) -> Self {
        let mut folder = Self::new();
        let state = folder.states(&[identity], Some(&|it| with_plan(it, "first", ALWAYS)));
        assert_eq!(state, format!("{identity} new"));
        folder
    }
}

fn passes(valid: u32) -> impl Fn(Triaged) -> Triaged {
    move |result| Triaged { rechecked: Runs { valid, failed: 0, unknown: 9 }, ..result }
}

#[test]
fn passes_add_up_over_nights_and_a_fixed_bug_can_come_back() {
    let mut folder = Folder::with_bug("a");
    assert_eq!(folder.states(&["a"], None), "a ongoing");
    let state = folder.on("8.5.7", "b").states(&[], Some(&passes(9)));
    assert!(state.starts_with("a not seen: its reproducer has 9 of the 10 passes"), "{state}");
    assert_eq!(folder.on("8.5.8", "c").states(&[], Some(&passes(1))), "a fixed");
    assert_eq!(folder.states(&[], None), "a fixed");
    assert_eq!(folder.on("8.5.8", "d").states(&["a"], Some(&passes(1))), "a back");
    let bug = &folder.bugs().0[&key("a")];
    assert!(!bug.is_stale_on(&bug.targets[0].origin), "the old proof's passes count no more");
    assert_eq!(folder.states(&["a"], None), "a ongoing");
}

#[test]
fn a_bug_that_never_recurs_is_closed_but_not_fixed_and_reopens() {
    let mut folder = Folder::new();
    let plan = folder.path().join("failing-plans/long.plan.json");
    fs::create_dir(folder.path().join("failing-plans")).expect("created");
    fs::write(&plan, "").expect("written");
    folder.night(vec![Record { saved: Some("long".into()), ..failed("a") }]);
    folder.on("8.5.7", "b");
    for _ in 0..20 {
        clock::tests::pass_a_day();
    }
    for _ in 0..9 {
        let state = folder.states(&[], None);
        assert!(
            state.ends_with("closed once it has not shown for 30 days and 10 nightly runs"),
            "{state}"
        );
    }
    let results = folder.night(Vec::new());
    let summary = outputs::publish(&results, false).expect("written");
    assert_eq!((summary.answer(), summary.exit_code), ("no new bug, 1 closed".into(), 0));
    assert!(summary.bugs[0].fixed.is_none() && !plan.exists());
    let issue = results.folder.join(format!("issues/{}.md", key("a")));
    assert!(fs::read_to_string(issue).expect("an issue").contains("This bug is **closed**"));
    assert_eq!(folder.states(&[], None), "a closed");
    assert_eq!(folder.states(&["a"], None), "a back");
}

#[test]
fn a_test_that_runs_the_reproducer_counts_once_for_the_rate_or_the_fix() {
    let mut folder = Folder::with_bug("a");
    let again = |row| Record {
        label: format!("again.{}", key("a")),
        step: Role::EarlierFailure { issue: None }.into(),
        ..row
    };
    folder.night(vec![again(Record { saved: Some(key("a")), ..failed("a") })]);
    assert_eq!(folder.bugs().0[&key("a")].rate(), Runs { failed: 4, ..ALWAYS });
    folder.on("8.5.7", "b").night(vec![again(passed())]);
    folder.night(vec![again(Record { outcome: RunOutcome::Unknown, ..passed() })]);
    let state = folder.states(&[], Some(&passes(6)));
    assert!(state.contains("7 of the 8 passes"), "{state}");
}

#[test]
fn the_baselines_answer_outlasts_a_reproducer_but_its_undecided_runs_do_not() {
    for (valid, expected) in [(7, Some(Comparison::Regression)), (6, None)] {
        let mut folder = Folder::with_bug("a");
        let baseline = OnBaseline::default().with_runs(Runs { valid, ..Runs::default() }, ALWAYS);
        folder.states(&[], Some(&|step| Triaged { baseline: Some(baseline.clone()), ..step }));
        assert_eq!(folder.bugs().0[&key("a")].on_baseline(), Some(&baseline));
        folder.states(&[], Some(&|step| with_plan(step, "smaller", ALWAYS)));
        let bugs = folder.bugs();
        assert_eq!(bugs.0[&key("a")].on_baseline().map(|baseline| baseline.answer), expected);
    }
}

#[test]
fn no_build_that_showed_a_bug_and_no_older_one_proves_a_fix() {
    let mut folder = Folder::with_bug("a");
    folder.on("8.5.8", "b").states(&["a"], None);
    for (version, commit, why) in [
        ("8.5.8", "b", "this very build"),
        ("8.5.7", "a", "this very build"),
        ("8.1.2", "c", "a later version"),
    ] {
        let state = folder.on(version, commit).states(&[], Some(&passes(14)));
        assert!(state.starts_with(&format!("a not seen: {why}")), "{state}");
    }
}

#[test]
fn a_kind_that_needs_another_plan_is_another_bug_but_a_crash_is_not() {
    let another = |result| with_plan(passes(15)(result), "second", ALWAYS);
    for (identity, expected) in [("a", "a-2 new | a fixed"), ("crash/a", "crash/a ongoing")] {
        let mut folder = Folder::with_bug(identity);
        assert_eq!(
            folder.on("8.5.8", "b").states(&[identity], Some(&passes(15))),
            format!("{identity} ongoing")
        );
        assert_eq!(folder.states(&[identity], Some(&another)), expected);
        let open: Vec<_> = folder.bugs().0.into_values().filter(Bug::is_open).collect();
        assert_eq!(
            open.iter().map(|bug| &*bug.plan().expect("a plan").id).collect::<Vec<_>>(),
            ["second"]
        );
    }
}

#[test]
fn the_bugs_of_one_run_only_link_to_each_other() {
    let mut folder = Folder::new();
    let findings = [failed("a").findings, failed("crash/b").findings].concat();
    folder.night(vec![Record { findings, ..failed("both") }]);
    let state = folder.states(&["crash/b"], None);
    assert!(state.starts_with("crash/b ongoing | a not seen"), "{state}");
    assert!(folder.bugs().0.values().all(|bug| bug.beside.len() == 1 && bug.symptoms.is_empty()));
}

#[test]
fn a_crash_is_one_bug_whether_an_episode_or_another_run_shows_it() {
    let crashed = |identity| {
        let mut row = failed(identity);
        row.findings[0].severity = Some(Severity::Crash);
        row
    };
    let mut folder = Folder::new();
    folder.night(
        ["crash/tikv a.rs: x", "episode/tikv a.rs: x", "episode/tikv b.rs: x"].map(crashed).into(),
    );
    assert_eq!(folder.bugs().0.values().map(|bug| bug.shown.runs).collect::<Vec<_>>(), [2, 1]);
}

#[test]
fn another_anomaly_is_the_same_bug_only_in_a_run_with_its_trigger() {
    let mut folder = Folder::new();
    let needs_kill = |result| {
        let mut result = with_plan(result, "first", ALWAYS);
        result.plan.as_mut().expect("a plan").trigger.insert("kill".into());
        result
    };
    folder.states(&["isolation/a"], Some(&needs_kill));
    folder.night(vec![Record { actions: ["kill".into()].into(), ..failed("isolation/b") }]);
    assert_eq!(folder.bugs().0.len(), 1);
    assert!(
        folder.states(&["isolation/c"], None).starts_with("isolation/c new | isolation/a not seen")
    );
}

#[test]
fn a_bug_that_is_declared_as_an_issue_keeps_its_record() {
    let mut folder = Folder::with_bug("a");
    folder.night(vec![declared("ours", "a")]);
    let bugs = folder.bugs().0;
    assert!(bugs.len() == 1 && bugs[&key("a")].shown.found.known, "{bugs:?}");
    let mut undeclared = folder.bugs();
    undeclared.keep_declared(&[]);
    assert!(
        undeclared.0.values().all(|bug| bug.is_open() && bug.shown.found.identity.as_str() == "a")
    );
    let state = folder.on("8.5.7", "b").states(&[], Some(&passes(15)));
    assert_eq!(state, format!("{} fixed", key("a")));
}

#[test]
fn a_bug_that_was_declared_before_it_showed_gets_one_saved_plan() {
    let mut folder = Folder::new();
    let mut results = folder.night(Vec::new());
    for label in ["first", "second"] {
        let run = results.folder.join(label);
        fs::create_dir(&run).expect("created");
        fs::write(run.join("plan.json"), label).expect("written");
        let row = Record { label: label.into(), run: Some(label.into()), ..declared("ours", "a") };
        recorder::ended(&mut results, row).expect("noted");
    }
    let bug = &folder.bugs().0[&key("ours")];
    assert!(bug.is_followed() && bug.plans.iter().eq(["first-7"]), "{bug:?}");
}

#[test]
fn a_build_from_before_the_bug_proves_no_fix_even_if_it_is_compiled_again() {
    let mut folder = Folder::new();
    folder.on("8.5.7", "monday").night(Vec::new());
    folder.on("8.5.7", "tuesday").states(&["a"], Some(&|it| with_plan(it, "first", ALWAYS)));
    let record = folder.path().join(format!("failing-plans/bugs/{}.json", key("a")));
    for (sha256, is_of_earlier_release) in [("", false), ("again", false), ("", true)] {
        if is_of_earlier_release {
            let text = fs::read_to_string(&record).expect("a record");
            fs::write(&record, text.replace("\"earlier\"", "\"unknown\"")).expect("written");
        }
        folder.on("8.5.7", "monday").build.sha256 = sha256.into();
        let state = folder.states(&[], Some(&passes(15)));
        assert!(state.contains("was tested before the bug showed"), "{state}");
    }
    // A patch that is not committed changes only the file.
    folder.on("8.5.7", "tuesday").build.sha256 = "patched".into();
    assert_eq!(folder.states(&[], Some(&passes(15))), "a fixed");

    assert_eq!(folder.on("8.5.7", "friday").states(&["a"], None), "a back");
    folder.on("8.5.7", "tuesday").build.sha256 = "patched".into();
    assert!(folder.states(&[], Some(&passes(15))).starts_with("a not seen"));
}

#[test]
fn an_older_record_does_not_undo_a_return() {
    for has_later_night in [false, true] {
        let mut folder = Folder::with_bug("a");
        assert_eq!(folder.on("8.5.8", "b").states(&[], Some(&passes(15))), "a fixed");
        let record = folder.path().join(format!("failing-plans/bugs/{}.json", key("a")));
        let mut cached = folder.bugs();
        assert_eq!(folder.on("8.5.9", "c").states(&["a"], None), "a back");
        let mut bug = cached.0.remove(&key("a")).expect("a record");
        if has_later_night {
            bug.sources_of(&name_of(&folder.night(Vec::new()).folder));
        }
        let file = serde_json::json!({"format": "jepsen-tikv bug", "version": 1, "bug": bug});
        fs::write(record, file.to_string()).expect("written");
        let state = folder.states(&[], None);
        assert!(state.starts_with("a not seen: this very build"), "{state}");
        assert_eq!(folder.bugs().0[&key("a")].shown.runs, 2);
    }
}

#[test]
fn a_reproducer_that_a_cache_lacks_is_restored_from_its_journal() {
    let mut folder = Folder::with_bug("a");
    folder.night(vec![failed("crash/b")]);
    let plan = folder.path().join(format!("failing-plans/{}.plan.json", key("a")));
    fs::remove_file(&plan).expect("removed");
    fs::remove_file(folder.path().join(format!("failing-plans/bugs/{}.json", key("a"))))
        .expect("removed");
    folder.night(Vec::new());
    assert_eq!(folder.bugs().0[&key("a")].plan().expect("a reproducer").id, "first");

    fs::remove_file(&plan).expect("it was saved again");
    folder.night(Vec::new());
    assert!(!plan.exists(), "the user has deleted it");
}

#[test]
fn a_bug_that_was_not_seen_leads_to_its_archives_or_else_to_its_saved_plan() {
    let mut folder = Folder::new();
    let with_archive = |result| {
        let mut result = with_plan(result, "first", ALWAYS);
        result.reproducer.as_mut().expect("a reproducer").archive = "failing/small.zip".into();
        Triaged { replay_flags: vec!["--fail-fast".into()], ..result }
    };
    folder.states(&["a"], Some(&with_archive));
    let first = folder.bugs().0[&key("a")].first.night.clone();
    let archives = folder.path().join(&first).join("failing");
    fs::create_dir(&archives).expect("created");
    for name in ["small.zip", "a.zip"] {
        fs::write(archives.join(name), "").expect("written");
    }
    let mut links = || {
        let summary = summarize::summary(&folder.night(Vec::new()));
        let card = Card::of(&summary.bugs[0], &summary, Path::new("nights/tonight"));
        let text = [card.files, Vec::from_iter(card.command)].concat().join("\n");
        text.replace(&first, "FIRST").replace(&key("a"), "KEY")
    };
    assert_eq!(
        links(),
        "nights/FIRST/failing/small.zip\nnights/FIRST/failing/a.zip\n\
         jepsen-tikv replay nights/FIRST/failing/small.zip --fail-fast"
    );
    fs::remove_dir_all(archives).expect("removed");
    assert_eq!(
        links(),
        "failing/small.zip in the results of the nightly run FIRST\n\
         failing/a.zip in the results of the nightly run FIRST\n\
         jepsen-tikv replay nights/failing-plans/KEY.plan.json --fail-fast"
    );
}

#[test]
fn a_known_bug_is_fixed_only_if_its_plan_always_failed() {
    let step = Step::from(Role::KnownIssue { name: "cached-weak-read".into() });
    let mut shown =
        Record { step: step.clone(), outcome: RunOutcome::Known, ..failed("cached-weak-read") };
    shown.findings[0].known = true;
    let missed = Record { step, ..passed() };
    for (first, is_fixed) in
        [(vec![shown.clone()], true), (vec![shown.clone(), missed.clone()], false)]
    {
        let mut folder = Folder::new();
        folder.night(first);
        folder.on("9.0.1", "b").night(vec![missed.clone(); 5]);
        folder.on("8.5.7", "a").night(vec![shown.clone()]);
        assert!(folder.bugs().0.values().map(|bug| bug.fixed().is_some()).eq([is_fixed]));
    }
}

#[test]
fn a_reproducer_replaces_the_saved_plans_and_a_lost_record_keeps_its_key() {
    let mut folder = Folder::new();
    let plans = folder.path().join("failing-plans");
    fs::create_dir(&plans).expect("created");
    fs::write(plans.join("long.plan.json"), "").expect("written");
    folder.night(vec![Record { saved: Some("long".into()), ..failed("a") }]);
    folder.states(&["a"], Some(&|it| with_plan(it, "first", ALWAYS)));
    let saved =
        ["long".into(), key("a")].map(|name| plans.join(format!("{name}.plan.json")).exists());
    assert_eq!(saved, [false, true]);

    let record = plans.join(format!("bugs/{}.json", key("a")));
    fs::write(&record, "{").expect("damaged");
    assert_eq!(folder.states(&["a"], None), "a ongoing");
    assert_eq!(folder.bugs().0[&key("a")].shown.nights, 3);
    assert!(record.with_extension("damaged").is_file());
    fs::write(&record, r#"{"format": "jepsen-tikv bug", "version": 2}"#).expect("written");
    assert!(
        load::stored(folder.path()).expect_err("refused").to_string().contains("a later release")
    );
}

#[test]
fn an_issue_has_the_best_run_and_the_shared_trigger_but_no_event_that_the_reproducer_lacks() {
    use explain::{
        Trigger::Restart,
        bug::{Lead, Shrunk},
    };
    let after_restart = |label: &str, has_key| {
        let mut run = Record { label: label.into(), ..failed("diverged") };
        let found = &mut run.findings[0];
        found.lead = Some(Lead {
            has_key,
            store: Some(4),
            blamed: Some(Restart),
            component: None,
            preceded_by: vec![Restart],
            cause: None,
        });
        found.why = Some(format!("the restart in {label}"));
        found.example = vec![format!("the example of {label}")];
        run
    };
    let issue = |results: &Results| {
        let summary = summarize::summary(results);
        crate::nightly::views::issue::text(&summary.bugs[0], &summary)
    };
    let runs = vec![after_restart("a", false), after_restart("b", true), after_restart("c", true)];
    let mut folder = Folder::new();
    let mut results = folder.night(runs);
    let text = issue(&results);
    assert!(text.starts_with("# Diverged after a restart\n"), "{text}");
    for words in [
        "3 of 3 failures followed a restart",
        "The restart in b.",
        "first is recovery.",
        "\n    the example of b\n",
    ] {
        assert!(text.contains(words), "{words}: {text}");
    }

    let first = Triaged { key: key("diverged"), target: "embedded-1".into(), ..Triaged::default() };
    let mut calm = with_plan(first, "calm", ALWAYS);
    calm.reproducer.as_mut().expect("a reproducer").shrunk = Some(Shrunk::default());
    recorder::triaged(&mut results, calm).expect("noted");
    let text = issue(&results);
    assert!(
        text.contains("It needs no trigger. Its reproducer has no faults.")
            && !text.contains("restart"),
        "{text}"
    );
}
