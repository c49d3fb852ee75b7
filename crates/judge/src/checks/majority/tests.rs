//! Histories with correct, violating and missing evidence. Times are seconds. Stores fail at 210,
//! and return at 230; a lease lasts 5.

use crate::{
    Verdict,
    checks::tests::samples::{Run, nemesis, pair, put},
};
use findings::Status::{self, Failed, NotTested, Passed};
use serde_json::{Value, json};

const SECOND: u64 = 1_000_000_000;

fn record(at_s: u64, value: Value) -> Vec<Value> {
    nemesis(at_s, "membership", value)
}

fn with(mut object: Value, more: &Value) -> Value {
    let fields = object.as_object_mut().expect("an object");
    fields.extend(more.as_object().cloned().expect("an object"));
    object
}

fn down(step: &str, stores: &[u64], more: &Value) -> Vec<Value> {
    let (state, healing) = if step == "kill" { ("gone", "start") } else { ("stopped", "resume") };
    let all =
        |state| stores.iter().map(|id| json!({ "id": id, "state": state })).collect::<Value>();
    let value = |state| json!({ "fault": 7, "name": "pause-two", "stores": all(state) });
    [nemesis(210, step, with(value(state), more)), nemesis(230, healing, value("running"))].concat()
}

fn silent(at_s: u64, stores: &[u64]) -> Vec<Value> {
    record(at_s, json!({ "silent": { "stores": stores, "at-ns": at_s * SECOND } }))
}

fn confirmed(at_s: u64, conf_ver: u64) -> Vec<Value> {
    let epoch = json!({ "region": 9, "version": 1, "conf-ver": conf_ver, "at-ns": at_s * SECOND });
    record(at_s, json!({ "confirmed": epoch }))
}

fn get(at_s: u64) -> Vec<Value> {
    pair(at_s, &0.into(), "get", &"m".into(), [Value::Null, "v".into()])
}

fn rejected(mut events: Vec<Value>) -> Vec<Value> {
    events[1]["type"] = "fail".into();
    events
}

/// By default, a write succeeds while two of three voters are paused, and all evidence is there.
pub(crate) struct Case {
    members: Value,
    lease_ms: Option<u64>,
    settling: Vec<Value>,
    faults: Vec<Value>,
    silence: Vec<Value>,
    confirmation: Vec<Value>,
    requests: Vec<Value>,
}

impl Default for Case {
    fn default() -> Self {
        Self {
            members: json!({ "voters": [1, 2, 3] }),
            lease_ms: Some(5_000),
            settling: put(202, "m"),
            faults: down("pause", &[2, 3], &json!({})),
            silence: silent(229, &[1, 2, 3, 4]),
            confirmation: confirmed(235, 5),
            requests: put(220, "m"),
        }
    }
}

impl Case {
    pub fn events(self) -> Vec<Value> {
        let region = json!({ "region": 9, "version": 1, "conf-ver": 5, "start": "l", "end": "n" });
        [
            record(200, json!({ "setup": { "api-v2": false, "lease-ms": self.lease_ms } })),
            record(201, json!({ "reported": [with(region, &self.members)] })),
            self.settling,
            self.faults,
            self.silence,
            self.confirmation,
            self.requests,
        ]
        .concat()
    }

    fn result(self) -> Option<Status> {
        result(&Run::default().with(&self.events()).assess())
    }
}

fn result(run: &Verdict) -> Option<Status> {
    let result = run.requests.iter().find(|it| it.name == super::NAME).map(|it| it.result);
    assert_eq!(run.findings.iter().any(|it| it.check == super::NAME), result == Some(Failed));
    result
}

fn of_requests(requests: Vec<Value>) -> Option<Status> {
    Case { requests, ..Case::default() }.result()
}

#[test]
fn a_pass_counts_the_requests_that_could_have_failed_it() {
    let requests = [put(211, "m"), put(212, "m"), get(213), get(220), put(221, "z")];
    let case = Case { requests: requests.map(rejected).concat(), ..Case::default() };
    let run = Run::default().with(&case.events()).assess();
    assert_eq!(result(&run), Some(Passed));
    let check = run.checks.iter().find(|it| it.check == super::NAME).expect("covered");
    assert_eq!(json!(check.covered), json!({ "reads": 1, "writes": 2 }));
}

#[test]
fn a_write_must_lie_wholly_within_the_outage_and_the_region() {
    let lasting = |from_s, to_s| vec![put(from_s, "m").remove(0), put(to_s, "m").remove(1)];
    assert_eq!(of_requests(lasting(211, 228)), Some(Failed));
    assert_eq!(of_requests(lasting(209, 228)), None);
    assert_eq!(of_requests(lasting(211, 231)), Some(Passed));
    assert_eq!(of_requests(put(220, "n")), None);
}

#[test]
fn a_scan_counts_for_the_region_in_which_it_begins() {
    let scan = |start: &str, end: &str, reverse: bool| {
        let range = json!({ "start": start, "end": end, "limit": 1, "reverse": reverse, "key_only": false });
        of_requests(pair(220, &0.into(), "scan", &Value::Null, [range, json!([["m", "v"]])]))
    };
    assert_eq!(scan("m", "z", false), Some(Failed));
    assert_eq!(scan("a", "m\0", true), Some(Failed));
    assert_eq!(scan("m", "z\0", true), None);
    assert_eq!(scan("m", "z", true), None);
}

#[test]
fn each_half_needs_a_majority_and_learners_do_not_count() {
    let paused = |members: &Value, stores: &[u64]| {
        let faults = down("pause", stores, &json!({}));
        Case { members: members.clone(), faults, ..Case::default() }.result()
    };
    let joint = json!({ "voters": [1, 2, 4], "outgoing": [1, 2, 3] });
    assert_eq!(paused(&joint, &[2, 3]), Some(Failed));
    assert_eq!(paused(&joint, &[2, 4]), Some(Failed));
    assert_eq!(paused(&joint, &[3, 4]), None);
    let with_learner = json!({ "voters": [1, 2, 3], "learners": [4] });
    assert_eq!(paused(&with_learner, &[2, 3]), Some(Failed));
    assert_eq!(paused(&with_learner, &[3, 4]), None);
    assert_eq!(paused(&json!({ "voters": [1, 2, 3, 4] }), &[3, 4]), Some(Failed));
    assert_eq!(paused(&json!({ "voters": [1, 2, 3, 4, 5] }), &[3, 4]), None);
}

#[test]
fn a_read_may_use_a_lease() {
    assert_eq!(of_requests(get(215)), Some(NotTested));
    assert_eq!(of_requests(get(216)), Some(Failed));
    assert_eq!(
        Case { requests: get(220), lease_ms: None, ..Case::default() }.result(),
        Some(NotTested)
    );
    let skew =
        [nemesis(205, "start-clock-skew", json!({})), nemesis(218, "stop-clock-skew", json!({}))];
    assert_eq!(of_requests([skew.concat(), get(220)].concat()), Some(NotTested));
    assert_eq!(of_requests([skew.concat(), get(225)].concat()), Some(Failed));
}

#[test]
fn a_lease_does_not_run_while_its_stores_clock_stands_still() {
    let read_after_resume = |at_s, clock_stopped_ms: Option<u64>| {
        let resume = json!({ "stores": [{ "id": 1 }], "clock_stopped_ms": clock_stopped_ms });
        of_requests([nemesis(218, "resume", resume), get(at_s)].concat())
    };
    assert_eq!(read_after_resume(220, Some(9_000)), Some(NotTested));
    assert_eq!(read_after_resume(225, Some(9_000)), Some(Failed));
    assert_eq!(read_after_resume(220, None), Some(Failed));
}

#[test]
fn kills_and_confirmed_partitions_take_a_majority_too() {
    let under = |faults| Case { faults, ..Case::default() }.result();
    assert_eq!(under(down("kill", &[2, 3], &json!({}))), Some(Failed));
    assert_eq!(under(down("kill", &[2, 3], &json!({ "name": "delete-pod@store" }))), None);
    assert_eq!(under(down("pause", &[2, 3], &json!({ "error": "no such process" }))), None);
    let partition = |cuts: Value, touched: Option<&str>| {
        let start = nemesis(211, "start-partition", json!({ "fault": 8, "cuts": cuts }));
        [start, nemesis(228, "stop-partition", json!({ "fault": 8, "touched": touched }))].concat()
    };
    assert_eq!(under(partition(json!([[1, 2], [2, 3], [3, 1]]), Some("held back"))), Some(Failed));
    assert_eq!(under(partition(json!([[1, 2], [2, 3], [3, 1]]), None)), Some(NotTested));
    let isolation = partition(json!([[1, 2], [1, 3]]), Some("held back"));
    assert_eq!(under(isolation.clone()), None);
    assert_eq!(under([isolation, down("pause", &[3], &json!({}))].concat()), Some(Failed));
}

#[test]
fn a_store_that_is_cut_off_serves_nothing_although_the_others_do() {
    let served_by = |store: u64, cuts: Value| {
        let mut requests = put(220, "m");
        let at_ns = 220 * SECOND;
        requests[1]["attempts"] = json!([{ "store": store, "region": 9, "begin": at_ns, "end": at_ns + 1, "error": null }]);
        let faults = [
            nemesis(211, "start-partition", json!({ "fault": 8, "cuts": cuts })),
            nemesis(228, "stop-partition", json!({ "fault": 8, "touched": "held back" })),
        ];
        Case { requests, faults: faults.concat(), ..Case::default() }.result()
    };
    assert_eq!(served_by(1, json!([[1, 2], [1, 3]])), Some(Failed));
    assert_eq!(served_by(1, json!([[2, 1], [3, 1]])), Some(Failed));
    assert_eq!(served_by(2, json!([[1, 2], [1, 3]])), None);
    // Its entry can reach store 3, and store 2 can later tell it of the commit.
    assert_eq!(served_by(1, json!([[1, 2], [3, 1]])), None);
}

#[test]
fn missing_evidence_neither_fails_nor_passes() {
    let complete = Case::default;
    assert_eq!(complete().result(), Some(Failed));
    for (lack, case) in [
        ("PD's view may be late", Case { confirmation: Vec::new(), ..complete() }),
        (
            "the region may have changed since",
            Case { confirmation: confirmed(215, 5), ..complete() },
        ),
        ("the region had changed", Case { confirmation: confirmed(235, 6), ..complete() }),
        ("a store may have returned", Case { silence: silent(215, &[2, 3]), ..complete() }),
        ("a store responded", Case { silence: silent(229, &[2]), ..complete() }),
    ] {
        assert_eq!(case.result(), Some(NotTested), "{lack}");
    }
    assert_eq!(Case { settling: Vec::new(), ..complete() }.result(), None);
}

#[test]
fn a_warning_names_each_uncertain_request_and_the_evidence_that_it_lacks() {
    let warnings = |case: Case| Run::default().with(&case.events()).assess().warnings;
    assert_eq!(warnings(Case::default()), [], "a proven violation is a finding");
    for (lack, case) in [
        ("may have changed by then", Case { confirmation: confirmed(215, 5), ..Case::default() }),
        ("not seen to last", Case { silence: silent(215, &[2, 3]), ..Case::default() }),
    ] {
        let requests = [put(220, "m"), put(222, "m")].concat();
        let [warning] = &warnings(Case { requests, ..case })[..] else { panic!("{lack}") };
        assert!(warning.sentence.starts_with("2 requests succeeded"), "{warning:?}");
        for (text, time) in [(&warning.sentence, "from 220"), (&warning.further[0], "from 222")] {
            assert!(["put of", time, lack].iter().all(|part| text.contains(part)), "{text}");
        }
    }
}

#[test]
fn only_the_steps_of_a_transaction_that_need_raft_count() {
    use super::access::{Access, visit};
    use histories::{Mode, Operation, Step, Transaction};
    let accesses = |mode, steps: &[Step]| {
        let transaction = Transaction { mode, steps: steps.to_vec(), ..Transaction::default() };
        let mut all = Vec::new();
        visit(Operation::Transaction(transaction.into()).borrowed(), |_, access| all.push(access));
        all
    };
    let key = || b"m".to_vec();
    let update = [Step::Read(key()), Step::Write(key(), key())];
    assert_eq!(accesses(Mode::Optimistic, &update), [Access::Read, Access::Write]);
    assert_eq!(accesses(Mode::Stale(5_000), &[Step::Read(key())]), []);
    assert_eq!(accesses(Mode::Pessimistic, &[Step::ReadLocked(key()), Step::Lock(key())]), []);
    assert_eq!(accesses(Mode::Optimistic, &[Step::Insert(key(), key()), Step::Delete(key())]), []);
}

#[test]
fn an_earlier_run_needs_a_later_view_that_agrees() {
    let view = |voters: [u64; 3]| json!({ "region": 9, "bounds": ["l", "n"], "voters": voters });
    let run = |more: &[Vec<Value>]| {
        Run::default()
            .with(&down("pause", &[2, 3], &view([1, 2, 3])))
            .with(&put(220, "m"))
            .with(&more.concat())
    };
    let of = |more: &[Vec<Value>]| result(&run(more).assess());
    let later = |voters| nemesis(240, "transfer-leader", view(voters));
    assert_eq!(of(&[later([3, 2, 1])]), Some(Failed));
    assert_eq!(of(&[]), Some(NotTested));
    assert_eq!(of(&[later([1, 2, 4])]), Some(NotTested));
    assert_eq!(of(&[nemesis(209, "move-replica", json!({})), later([1, 2, 3])]), Some(NotTested));
    assert_eq!(of(&[nemesis(205, "pause-pd", json!({})), later([1, 2, 3])]), Some(NotTested));

    let sampled = |learners: &[u64], answers: bool| {
        let folder = run(&[]).write();
        let sample = json!({
            "at_ms": 0, "run_ns": 225 * SECOND, "operations": {},
            "regions": [{ "id": 9, "voters": [1, 2, 3], "learners": learners }],
            "stores": [{
                "id": 2, "address": "", "status_address": "", "state": "Up", "leaders": 0,
                "regions": 1, "answers": answers
            }]
        });
        std::fs::write(folder.path().join("cluster-samples.jsonl"), format!("{sample}\n"))
            .expect("written");
        let history = folder.path().join("history.jsonl");
        result(&crate::check_history(&history, &crate::Judging::default()).expect("well formed"))
    };
    assert_eq!(sampled(&[], false), Some(Failed));
    assert_eq!(sampled(&[4], false), Some(NotTested));
    assert_eq!(sampled(&[], true), Some(NotTested));
}

/// A region with the voters of [`Case`], and these keys.
fn part(region: u64, version: u64, conf_ver: u64, [start, end]: [&str; 2]) -> Value {
    json!({
        "region": region, "version": version, "conf-ver": conf_ver, "start": start, "end": end,
        "voters": [1, 2, 3]
    })
}

fn confirmed_part(part: &Value) -> Vec<Value> {
    record(235, json!({ "confirmed": with(part.clone(), &json!({ "at-ns": 235 * SECOND })) }))
}

#[test]
fn a_later_epoch_confirms_the_keys_whose_voters_cannot_have_changed() {
    let (left, right) = (["l", "lz"], ["lz", "n"]);
    for (case, parts, expected) in [
        ("the key stays", vec![part(9, 2, 5, right), part(12, 2, 5, left)], Failed),
        ("it is split off", vec![part(12, 2, 5, right), part(9, 2, 5, left)], Failed),
        ("a neighbour is merged in", vec![part(9, 3, 5, ["a", "n"])], Failed),
        (
            "only the other part is confirmed",
            vec![part(9, 2, 5, left), part(12, 2, 5, right)],
            NotTested,
        ),
        ("its part has moved", vec![part(12, 2, 7, right), part(9, 2, 5, left)], NotTested),
        ("it is merged away", vec![part(12, 3, 5, ["a", "n"])], NotTested),
        ("it may have left and returned", vec![part(9, 4, 5, ["l", "n"])], NotTested),
    ] {
        let confirmation = [record(231, json!({ "reported": parts })), confirmed_part(&parts[0])];
        let run = Case { confirmation: confirmation.concat(), ..Case::default() };
        assert_eq!(run.result(), Some(expected), "{case}");
    }
}

#[test]
fn a_split_just_before_or_during_the_outage_needs_no_further_write_to_settle() {
    for (at_s, conf_ver, is_served, expected) in [
        (209, 5, true, Some(Failed)),
        (215, 5, true, Some(Failed)),
        (215, 5, false, Some(Passed)),
        (215, 7, true, None),
    ] {
        let parts = [part(9, 2, 5, ["l", "lz"]), part(12, 2, conf_ver, ["lz", "n"])];
        let confirmation =
            [record(at_s, json!({ "reported": parts })), confirmed_part(&parts[1])].concat();
        let requests = if is_served { put(220, "m") } else { rejected(put(220, "m")) };
        assert_eq!(Case { confirmation, requests, ..Case::default() }.result(), expected, "{at_s}");
    }
}
