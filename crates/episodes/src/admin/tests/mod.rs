mod allowances;
mod hostile;
mod orders;
mod stand_in;
mod stores;

use super::*;
use crate::admin::AdminObserver;
use crate::{FindingReport, Observer, Severity, Totals};
use serde_json::json;
use stand_in::{Flaw, StandIn};
use std::{collections::BTreeSet, time::Duration};

#[derive(Default)]
struct Reports(Vec<FindingReport>);

impl AdminObserver for Reports {
    fn found_admin(&mut self, finding: &AdminFinding, is_new: bool) {
        let stored: AdminFinding = serde_json::from_value(json!(finding)).expect("the same format");
        self.0.extend(stored.report().expect("well formed").filter(|_| !is_new));
    }
}

impl Observer for Reports {
    fn should_stop(&self) -> bool {
        false
    }
}

fn searched(flaw: Option<Flaw>) -> (Totals, Vec<FindingReport>, StandIn) {
    let (mut bed, mut reports) = (StandIn::with(flaw), Reports::default());
    let time = Duration::from_secs(if matches!(flaw, Some(Flaw::Hangs | Flaw::HangsOnce)) {
        400
    } else {
        150
    });
    (run(&Goal::Search { seed: 1, time }, &mut bed, &mut reports), reports.0, bed)
}

#[test]
fn correct_servers_pass_and_get_every_setting_but_the_reserved_ones() {
    for flaw in [None, Some(Flaw::DropsResponses), Some(Flaw::GarblesRules)] {
        let (totals, reports, bed) = searched(flaw);
        assert_eq!((reports, totals.stopped_by), (Vec::new(), None), "{flaw:?}");
        assert_eq!([totals.events["settings tried"], totals.events["settings accepted"]], [7, 6]);
        assert!(!bed.bodies.iter().any(|it| it.contains("data-dir") || it.contains("security")));
        let is_untested = |route: &str| totals.untested.contains(&route.into());
        assert!(is_untested("GET /stores") && is_untested("POST /schedulers"));
        assert_eq!(is_untested("GET /config/rules"), flaw == Some(Flaw::GarblesRules));
    }
}

#[test]
fn no_episode_counts_if_every_change_is_rejected() {
    assert_eq!(searched(Some(Flaw::RejectsAll)).0.episodes, 0);
}

#[test]
fn a_search_in_which_only_one_server_accepts_changes_does_not_pass() {
    for (flaw, server) in [(Flaw::StoreRejectsAll, "the store"), (Flaw::PdRejectsAll, "PD")] {
        let why = searched(Some(flaw)).0.stopped_by.expect("a gap");
        assert!(why.contains(&format!("{server} accepted no change")), "{why}");
    }
}

#[test]
fn a_silence_that_does_not_recur_is_no_finding() {
    let (totals, reports, _) = searched(Some(Flaw::HangsOnce));
    assert_eq!((reports, totals.abandoned, totals.stopped_by), (Vec::new(), 1, None));
}

#[test]
fn a_change_whose_write_timed_out_may_appear_after_an_election() {
    for (text, failures) in [("[PD:etcd:ErrEtcdKVPut]request timed out", 0), ("too large", 1)] {
        let step = Step::from(Change::new("pd.a", 2));
        let entries = json!([
            { "step": step, "replies": [{ "status": 400, "text": text }], "read": ["pd"] },
            { "step": Step::from(Fault::Election), "read": ["pd"], "changed": { "pd.a": 2 } }
        ]);
        let trace: Trace =
            serde_json::from_value(json!({ "first": {}, "entries": entries })).expect("a trace");
        assert_eq!(trace.reports().expect("well formed").1.len(), failures, "{text}");
    }
}

#[test]
fn each_flaw_is_found_and_shrunk_and_the_search_goes_on() {
    for (flaw, symptom, steps) in [
        (Flaw::Ignores, "ignored change of tikv.gc.batch-keys", 1),
        (Flaw::Forgets, "lost change of tikv.gc.batch-keys", 2),
        (Flaw::ForgetsRules, "lost change of rules", 2),
        (Flaw::ChangesAnother, "unrequested change of tikv.fixed", 1),
        (Flaw::KeepsDefaultRule, "conflicting views of pd.replication.max-replicas", 1),
        (Flaw::Crashes, "server crash", 1),
        (Flaw::CrashesLater, "server crash", 1),
        (Flaw::CannotRestart, "server crash", 2),
        (Flaw::Hangs, "unresponsive server", 1),
    ] {
        let (totals, mut reports, _) = searched(Some(flaw));
        // A restart of PD also loses the rules that are written during it, which is only a note.
        reports.retain(|it| flaw != Flaw::ForgetsRules || it.symptom != UNPROMISED_LOSS);
        let found: Vec<_> = reports.iter().map(|it| (&*it.symptom, it.sequence.len())).collect();
        assert_eq!((found, totals.stopped_by), (vec![(symptom, steps)], None), "{flaw:?}");
        assert_eq!(reports[0].known, None);
        assert!(reports[0].severity == Severity::WrongData || reports[0].episodes == 1, "avoided");
        assert!(!reports[0].commands.concat().contains("$(id)"));
    }
}

#[test]
fn a_loss_that_needs_two_restarts_shrinks_without_bisection() {
    let others =
        || (0..40).map(|it| Step::from(Change::new("tikv.gc.ratio", 1.0 + f64::from(it) / 40.0)));
    let mut steps = vec![Change::new("tikv.gc.batch-keys", 256).into()];
    for _ in 0..2 {
        steps.extend(others().chain([Fault::RestartStore.into()]));
    }
    let (mut bed, mut reports) = (StandIn::with(Some(Flaw::ForgetsLater)), Reports::default());
    // The stand-in takes two virtual seconds for each new cluster.
    let goal = Goal::Replay { episodes: vec![steps], shrink_for: Duration::from_secs(10) };
    run(&goal, &mut bed, &mut reports);
    assert_eq!(reports.0.iter().map(|it| it.sequence.len()).collect::<Vec<_>>(), [3]);
}

#[test]
fn a_loss_that_needs_a_setting_of_another_section_shrinks_in_a_few_attempts() {
    let others = (0..150).map(|it| Change::new("tikv.gc.ratio", 1.0 + f64::from(it) / 150.0));
    let mut steps: Vec<Step> = others.map(Step::from).collect();
    steps.insert(40, Change::new("tikv.gc.batch-keys", 256).into());
    steps.insert(100, Change::new("tikv.size", "512MiB").into());
    steps.insert(120, Change::new("pd.wait", "30s").into());
    steps.push(Fault::RestartStore.into());
    let (mut bed, mut reports) =
        (StandIn::with(Some(Flaw::ForgetsWithAnother)), Reports::default());
    let goal = Goal::Replay { episodes: vec![steps], shrink_for: Duration::from_hours(1) };
    let totals = run(&goal, &mut bed, &mut reports);
    assert_eq!(reports.0.iter().map(|it| it.sequence.len()).collect::<Vec<_>>(), [3]);
    assert!(totals.episodes <= 30, "{} attempts", totals.episodes);
}

#[test]
fn a_replay_that_is_refused_gives_the_servers_reason() {
    let (mut bed, change) = (StandIn::with(Some(Flaw::RejectsAll)), Change::new("pd.wait", "30s"));
    let goal = Goal::Replay { episodes: vec![vec![change.into()]], shrink_for: Duration::ZERO };
    let totals = run(&goal, &mut bed, &mut Reports::default());
    assert_eq!((totals.incomplete, totals.episodes), (1, 0));
    assert!(totals.trouble.expect("a reason").contains("that of pd.wait got 404"));
}

#[test]
fn a_crash_is_not_grouped_with_a_milder_form_of_its_bug() {
    let mut trace = recorded("titan-section-defaults").trace;
    let mode = "tikv.rocksdb.writecf.titan.blob-run-mode";
    let last = trace.entries.last_mut().expect("an entry");
    last.read.insert(Family::Tikv);
    last.changed.insert(mode.into(), "normal".into());
    let known: Vec<_> = trace.explained().map(|it| it.cause.map(|cause| cause.bug)).collect();
    assert_eq!(known, [Some("titan-section-defaults"); 2]);
    assert_eq!(trace.explained().map(|it| it.signature()).collect::<BTreeSet<_>>().len(), 2);
}

#[test]
fn the_loss_of_a_concurrent_change_in_pd_is_only_a_note() {
    let (_, reports, _) = searched(Some(Flaw::LosesConcurrent));
    assert_eq!(reports.iter().map(|it| it.severity).collect::<Vec<_>>(), [Severity::Leak]);
    assert_eq!(reports[0].severity_name(), "not guaranteed");
}

#[test]
fn a_plan_cannot_send_a_huge_value_or_an_unlisted_setting() {
    for change in [
        Change::new("tikv.gc.batch-keys", 1_000_000),
        Change::new("tikv.gc.batch-keys", "1000000"),
        Change::new("tikv.gc.batch-keys", -1),
        Change::new("pd.replication.max-replicas", -1_000_000),
        Change::new("tikv.size", "9T"),
        Change::new("tikv.hidden", 1),
        Change::new("option.label-scheduler.batch", 1_000_000),
        Change::new("rule.pd.default", json!({ "count": 1_000_000 })),
    ] {
        let (mut bed, episodes) = (StandIn::with(None), vec![vec![change.into()]]);
        let goal = Goal::Replay { episodes, shrink_for: Duration::ZERO };
        let totals = run(&goal, &mut bed, &mut Reports::default());
        assert_eq!((totals.incomplete, totals.episodes, bed.bodies.len()), (1, 0, 0));
    }
}

#[test]
fn a_round_notices_a_loss_and_restores_what_it_changed() {
    for (flaw, failures) in [(None, 0), (Some(Flaw::Forgets), 1)] {
        let mut bed = StandIn::with(flaw);
        let mut round = Round::begin(&mut bed, 1).expect("readable");
        (0..9).for_each(|_| round.change(&mut bed));
        bed.perform(&[], Some(Fault::RestartStore)).1.expect("restarted");
        let (trace, left) = round.conclude(&mut bed);
        let (compared, reports) = trace.reports().expect("well formed");
        assert_eq!((compared, reports.len(), left.len()), (1, failures, 0));
        assert_eq!(bed.state, StandIn::with(None).state);
    }
}

fn recorded(bug: &str) -> AdminFinding {
    let path = format!("{}/recorded-admin/{bug}.json", env!("CARGO_MANIFEST_DIR"));
    serde_json::from_str(&std::fs::read_to_string(path).expect(bug)).expect(bug)
}

#[test]
fn each_known_bug_is_recognised_in_its_trace_from_real_servers_and_only_by_its_cause() {
    let known = |it: &AdminFinding| it.report().expect("well formed").expect("a failure").known;
    for bug in known_bugs() {
        let mut finding = recorded(bug);
        assert_eq!(known(&finding).as_deref(), Some(bug));
        if let Some(end) = &mut finding.trace.end {
            *end = trace::End::Crash("another panic".into());
            assert_eq!(known(&finding), None, "{bug}");
        }
    }
    let mut official = recorded("profiling-sample-panic");
    let panic = r#"`Err` value: JemallocError("failed to set prof sample: `newlen` is invalid")"#;
    official.trace.end = Some(trace::End::Crash(panic.into()));
    assert_eq!(known(&official).as_deref(), Some("profiling-sample-panic"));
    let mut positive = recorded("pd-negative-hot-history");
    for change in positive.trace.entries.iter_mut().flat_map(|it| &mut it.step.changes) {
        change.value = "1s".into();
    }
    assert_eq!(known(&positive), None);
    let mut still_matched = recorded("pd-drops-unmatched-rule");
    still_matched.trace.entries.remove(2);
    assert_eq!(known(&still_matched), None);
    let mut after_one_restart = recorded("pd-resets-split-bucket");
    after_one_restart.trace.entries.remove(2);
    assert_eq!(known(&after_one_restart), None);
    let mut altered = recorded("pd-stale-controller-config");
    altered.trace.entries[0].changed.insert(altered.item.clone(), "another value".into());
    assert_eq!(known(&altered), None);
    let mut hang = recorded("pool-resize-deadlock");
    assert_eq!(hang.trace.why_unfinished(), None);
    for change in hang.trace.entries.iter_mut().flat_map(|it| &mut it.step.changes) {
        change.value = 1.into();
    }
    assert!(known(&hang).is_none() && hang.trace.why_unfinished().is_some());
}

#[test]
fn a_witness_rule_is_known_only_if_pd_has_dropped_all_rules() {
    let mut trace = recorded("pd-adds-witness-rule").trace;
    let known = |trace: &Trace| -> Vec<_> {
        let all = model::Model::of(trace).violations;
        all.iter().map(|it| known::cause(trace, it).map(|cause| cause.bug)).collect()
    };
    assert_eq!(known(&trace), [Some("pd-drops-unmatched-rule"); 3]);
    trace.first.insert("rule.pd.a".into(), json!({ "role": "learner", "count": 1 }));
    assert_eq!(known(&trace), [None; 3]);
}

#[test]
fn a_loss_or_an_outage_of_pd_is_known_only_with_the_change_that_causes_it() {
    for (file, bug, cause) in [
        ("pd-drops-evictions", "pd-drops-evictions", "eviction.2"),
        ("pd-drops-default-rule", "pd-drops-unmatched-rule", "rule.pd.default"),
        ("pd-drops-last-voter-rule", "pd-drops-unmatched-rule", "rule.pd.a"),
        ("pd-drops-remaining-rules", "pd-drops-unmatched-rule", "rule.pd.default"),
    ] {
        let mut trace = recorded(file).trace;
        let known = |it: &Trace| -> Vec<_> {
            it.explained().map(|it| it.cause.map(|cause| cause.bug)).collect()
        };
        assert_eq!(known(&trace), [Some(bug)]);
        let is_cause = |it: &&mut trace::Entry| it.step.changes.iter().any(|it| it.item == cause);
        let entry = trace.entries.iter_mut().find(is_cause).expect(cause);
        let value = if cause == "eviction.2" {
            json!(null)
        } else {
            json!({ "role": "voter", "count": 1, "index": 5 })
        };
        entry.changed.insert(cause.into(), value.clone());
        entry.step.changes[0].value = value;
        assert_eq!(known(&trace), [None], "{file}");
    }
}

#[test]
fn a_reverted_store_is_known_only_soon_after_a_fault_of_pd() {
    let mut finding = recorded("pd-heartbeat-reverts-store");
    for (minutes, entry) in (0..).zip(&mut finding.trace.entries) {
        entry.at_ms = minutes * 60_000;
    }
    assert_eq!(finding.report().expect("well formed").expect("a failure").known, None);
}

#[test]
fn a_setting_of_pd_that_is_switched_off_with_zero_must_stay_off() {
    for (key, failures) in [("leader-schedule-limit", 1), ("max-movable-hot-peer-size", 0)] {
        let item = format!("pd.schedule.{key}");
        let step = Step::from(Change::new(&item, 0));
        let entries = json!([
            { "step": step, "replies": [{ "status": 200 }], "read": ["pd"], "changed": { &item: 0 } },
            { "step": Step::from(Fault::RestartPd), "read": ["pd"], "changed": { &item: 4 } }
        ]);
        let trace: Trace =
            serde_json::from_value(json!({ "first": {}, "entries": entries })).expect("a trace");
        assert_eq!(trace.reports().expect("well formed").1.len(), failures, "{key}");
    }
}

#[test]
fn a_default_may_follow_its_source_only_until_it_is_set() {
    let [size, keys] = ["size", "keys"].map(|it| format!("pd.schedule.max-merge-region-{it}"));
    let entry = |item: &str, changed| {
        let step = Step::from(Change::new(item, 2));
        json!({ "step": step, "replies": [{ "status": 200 }], "read": ["pd"], "changed": changed })
    };
    let both = entry(&size, json!({ &size: 2, &keys: 9 }));
    let set = entry(&keys, json!({ &keys: 2 }));
    for (entries, failures) in [(json!([both]), 0), (json!([set, both]), 1)] {
        let trace: Trace =
            serde_json::from_value(json!({ "first": {}, "entries": entries })).expect("a trace");
        assert_eq!(trace.reports().expect("well formed").1.len(), failures);
    }
}

#[test]
fn a_caught_panic_is_a_failure_and_known_only_in_raw_mode() {
    let (_, reports, _) = searched(Some(Flaw::PanicsOnRawMode));
    let found: Vec<_> = reports.iter().map(|it| (it.severity, it.known.as_deref())).collect();
    assert_eq!(found, [(Severity::Crash, Some("pd-raw-resource-group"))]);
    let mut trace = recorded("pd-raw-resource-group").trace;
    let last = trace.entries.len() - 1;
    trace.entries[last].step.changes[0].value["mode"] = 1.into();
    assert_eq!(trace.explained().map(|it| it.cause.is_some()).collect::<Vec<_>>(), [false]);
    trace.entries[last].replies[0].text = "only RU mode is supported".into();
    assert_eq!(trace.explained().count(), 0);
}

#[test]
fn a_negative_value_has_the_type_of_its_setting() {
    for (like, negative) in [
        (json!("5m0s"), json!("-300s")),
        (json!("0s"), json!("-1s")),
        (json!(0.5), json!(-0.5)),
        (json!(0), json!(-1)),
        (json!("7"), json!("-7")),
    ] {
        assert!(values::is_negative(&negative) && values::is_moderate(&negative, &like));
        assert_eq!(values::negative(&like), Some(negative));
    }
    assert!(["1MiB", "true"].iter().all(|it| values::negative(&json!(it)).is_none()));
}

#[test]
fn values_are_compared_across_spellings() {
    let same = |a: &str, b: &str| values::same(&a.into(), &b.into());
    assert!(same("90s", "1m30s") && same("1024MiB", "1GiB"));
    assert!(!same("1m", "1MiB") && !same("1500us", "1ms") && !same("true", "false"));
}

#[test]
fn a_command_leaves_its_quotes_only_for_the_id_of_a_store() {
    let curl = |item, value| routes::curl(&Change::new(item, value)).expect("a route");
    assert_eq!(curl("state.2", json!("removed")), "curl -X DELETE $PD/pd/api/v1'/store/'$STORE2");
    assert!(curl("eviction.1", json!(true)).ends_with(r#""store_id":'$STORE1'}'"#));
}
