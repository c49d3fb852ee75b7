use super::*;
use crate::timeline::{Role, visit_fatal_lines, visit_logs};
use std::os::unix::fs::symlink;

/// Returns a line with fields in either of TiKV's formats.
pub(super) fn line(is_json: bool, ms: u64, message: &str, fields: &Value) -> String {
    let text = format_line(START_MS + ms, message, None);
    if is_json {
        let mut all = fields.clone();
        (all["time"], all["level"], all["message"]) =
            (json!(text[1..31]), json!("INFO"), json!(message));
        return format!("{all}\n");
    }
    let fields = fields.as_object().expect("fields").iter().map(|(name, value)| {
        if name.contains(' ') {
            format!(" [{name:?}={value}]")
        } else {
            format!(" [{name}={value}]")
        }
    });
    format!("{}{}\n", text.trim_end(), fields.collect::<String>())
}

fn region(head: &str, (conf_ver, version): (u64, u64), role_of_third: &str) -> String {
    format!(
        "id: {head} region_epoch {{ conf_ver: {conf_ver} version: {version} }} peers {{ id: 21 \
         store_id: 1 }} peers {{ id: 22 store_id: 2 }} peers {{ id: 23 store_id: 3 {role_of_third}}}"
    )
}

#[test]
fn a_replicas_life_is_read_from_tikvs_text_and_json() {
    let (learner, voter) = (region("8", (2, 1), "role: Learner "), region("8", (3, 1), ""));
    let part = region("9 end_key: 6D", (3, 2), "");
    for (is_json, gap) in [(false, "_"), (false, " "), (true, "_")] {
        let (before, after) = (format!("original{gap}region"), format!("current{gap}region"));
        let operator =
            "\"admin-add-peer {add peer: store [3]} (kind:admin,region, region:8(1, 1))\"";
        let run = Run::new();
        for (server, ms, message, mut fields) in [
            ("pd1", 5, "add operator", json!({ "operator": operator })),
            ("store-3", 10, "replicate peer", json!({})),
            ("store-3", 20, "begin to apply snapshot", json!({})),
            ("store-3", 20, "apply snapshot with state ok", json!({ "region": learner })),
            ("store-2", 21, "sent snapshot", json!({})),
            ("store-3", 30, "conf change successfully", json!({ before: learner, after: voter })),
            ("store-3", 40, "split region", json!({ "region": voter })),
            ("store-3", 41, "insert new region", json!({ "region_id": 9, "region": part })),
            (
                "store-3",
                50,
                "execute admin command",
                json!({ "command": "cmd_type: RollbackMerge" }),
            ),
            ("store-3", 60, "execute CommitMerge", json!({ "source_region": part })),
            ("store-3", 61, "peer destroy itself", json!({ "region_id": 9 })),
            // A lagging replica does not undo the merge.
            ("store-2", 70, "insert new region", json!({ "region_id": 9, "region": part })),
            ("store-3", 80, "peer destroy itself", json!({})),
        ] {
            fields.as_object_mut().expect("fields").entry("region_id").or_insert(json!(REGION));
            run.append(&format!("logs/{server}.log"), &line(is_json, ms, message, &fields));
        }
        let timeline = run.timeline();
        let expected = [
            "5 PD began admin-add-peer {add peer: store [3]}",
            "10 store-3 created an empty replica",
            "20 store-3 applied a snapshot from store-2",
            "30 store-3 became a voter",
            "40 store-3 split region 8",
            "41 store-3 split off region 9 from region 8",
            "50 store-3 rolled a merge back",
            "60 store-3 merged region 9 into region 8",
            "61 store-3 handed region 9 over to region 8",
            "70 store-2 split off region 9",
            "80 store-3 destroyed its replica",
        ];
        assert_eq!(told(&timeline), expected);
        let regions = |key| [35, 45, 75].map(|ms| timeline.region_of(key, ms * MS).expect("known"));
        assert_eq!([regions(b"a"), regions(b"m")], [[8, 9, 8], [8, 8, 8]]);
        assert_eq!([25, 35].map(|ms| timeline.voters(REGION, ms * MS).len()), [2, 3]);
        assert_eq!(timeline.role(3, REGION, 25 * MS), Some((Role::Learner, None)));
        assert_eq!(timeline.gaps(), ["logs/store-1.log is missing"]);
    }
}

#[test]
fn rotated_linked_and_copied_logs_are_read_once_and_in_order() {
    let run = Run::new();
    let path = |name: &str| run.folder.path().join("logs").join(name);
    // TiKV rotates the name that it was started with, which by then is a link.
    run.log("store-1", 10, "first");
    symlink("store-1.log", path("tikv-7-2027-01-15T08-00-00.000.log")).expect("linked");
    run.log("tikv-7-2027-01-15T08-00-01.000", 20, "second");
    run.log("tikv-7", 30, "third");
    let start = line(false, 0, "start raft store thread", &json!({ "store_id": 2 }));
    run.append("logs/store-2.log", &start);
    run.append("logs/tikv-8.log", &start);
    run.log("../outside", 0, "behind a link");
    symlink("../outside.log", path("store-3.log")).expect("linked");
    let mut lines = Vec::new();
    visit_logs(&run.files(), |it| lines.push(format!("{} {:.6}", it.server, it.message)));
    assert_eq!(lines, ["store-1 first", "store-1 second", "store-1 third", "store-2 start "]);
}

#[test]
fn damaged_logs_cost_only_their_own_facts() {
    let run = Run::new();
    run.log("store-1", 100, "became leader at term 6");
    run.append("logs/store-1.log", "[]]]\n{\"time\":\"é\n[2027/01/15 08:0");
    run.log("store-2", 200, "became follower at term 6");
    run.sample(9_000, 2);
    run.log("store-3", 4_000, "replicate peer");
    let huge = File::options().write(true).open(run.folder.path().join("logs/store-3.log"));
    huge.expect("opened").set_len(1 << 30).expect("extended");
    let expected = [
        "logs/store-1.log is cut at 0.1 s",
        "logs/store-3.log was read only up to 16 MB (4 s)",
        "logs/store-3.log begins at 4 s",
        "logs/store-2.log lacks an election that PD saw at 9 s",
    ];
    let timeline = run.timeline();
    assert_eq!(timeline.gaps(), expected);
    assert_eq!(told(&timeline)[2..], ["9000 store-2 was elected?", "9000 store-1 stepped down?"]);
}

#[test]
fn the_lines_of_a_skewed_clock_are_moved_back() {
    let mut run = Run::new();
    let jump = json!({ "fault": 0, "stores": [{ "id": 1 }], "wall_offset_ms": 60_000 });
    run.step(1_000, "start-clock-jump", jump);
    run.step(3_000, "stop-clock-jump", json!({ "fault": 0 }));
    run.log("store-1", 62_000, "became leader at term 6");
    run.log("store-1", 4_000, "became follower at term 7");
    let expected = [
        "1000 store-1 had a wall clock jump",
        "2000 store-1 was elected in term 6?",
        "3000 store-1 had its clock restored",
        "4000 store-1 stepped down in term 7",
    ];
    assert_eq!(told(&run.timeline()), expected);
}

#[test]
fn a_crash_in_both_the_log_and_the_history_is_one_event() {
    for is_json in [false, true] {
        let mut run = Run::new();
        let fatal = line(is_json, 100, "out of range", &json!({})).replace("INFO", "FATAL");
        run.append("logs/store-1.log", &fatal);
        run.step(300, "ended-by-itself", json!({ "process": "store-1" }));
        assert_eq!(told(&run.timeline()), ["100 store-1 crashed"]);
        let mut quoted = Vec::new();
        visit_fatal_lines(&run.files(), &mut |file, line| quoted.push(format!("{file} {line}\n")));
        assert_eq!(quoted, [format!("store-1.log {fatal}")]);
    }
}

#[test]
fn an_election_says_what_began_it_if_the_log_does() {
    let run = Run::new();
    for message in [
        "became pre-candidate at term 5",
        "became leader at term 6",
        "[term 6] received MsgTimeoutNow from 135 and starts an election to get leadership.",
        "became leader at term 7",
        "[term 7] received MsgTimeoutNow from 135 and starts an election to get leadership.",
        "became pre-candidate at term 8",
        "became leader at term 9",
        "became leader at term 10",
    ] {
        run.log("store-1", 10, message);
    }
    let expected = ["6", "7 by transfer", "9 after a timeout", "10"];
    let expected = expected.map(|it| format!("10 store-1 was elected in term {it}"));
    let mut elections = told(&run.timeline());
    elections.retain(|it| it.contains("elected"));
    assert_eq!(elections, expected);
}

#[test]
fn a_second_vote_in_a_term_is_noticed_but_no_pre_vote_or_repetition() {
    let run = Run::new();
    for (store, peer, kind) in
        [(1, 21, "Vote"), (1, 22, "Vote"), (2, 21, "Vote"), (2, 21, "Vote"), (2, 22, "PreVote")]
    {
        let text = format!("[logterm: 6, index: 9, vote: 0] cast vote for {peer} [] at term 7");
        let fields = json!({ "msg type": format!("MsgRequest{kind}"), "region_id": REGION });
        run.append(&format!("logs/store-{store}.log"), &line(false, 10, &text, &fields));
    }
    assert_eq!(run.timeline().double_voters(REGION, 7).collect::<Vec<_>>(), [1]);
}

#[test]
fn a_vote_is_unsafe_only_if_the_log_shows_that_the_candidate_was_behind() {
    let run = Run::new();
    let candidates = [
        "logterm: 6, index: 8",
        "logterm: 5, index: 20",
        "logterm: 6, index: 9",
        "logterm: 7, index: 3",
        "",
    ];
    for (store, last) in (1..).zip(candidates) {
        let text = format!("[logterm: 6, index: 9, vote: 0] cast vote for 21 [{last}] at term 8");
        let fields = json!({ "msg type": "MsgRequestVote", "region_id": REGION });
        run.append(&format!("logs/store-{store}.log"), &line(false, 10, &text, &fields));
    }
    assert_eq!(run.timeline().unsafe_voters(REGION, 8).collect::<Vec<_>>(), [1, 2]);
}

#[test]
fn only_a_message_that_is_new_and_lasts_counts_as_repeated() {
    let run = Run::new();
    for ms in (0..60_000).step_by(500) {
        for (message, from_ms, to_ms) in [
            ("routine", 0, 60_000),
            ("refused", 18_000, 60_000),
            ("brief", 21_000, 26_000),
            ("earlier", 2_000, 19_000),
        ] {
            if (from_ms..to_ms).contains(&ms) {
                run.log("store-2", ms, &format!("{message} at index {ms}"));
            }
        }
    }
    let found = crate::timeline::repetitions(&run.files(), &(20_000 * MS..=60_000 * MS));
    let [it] = &found[..] else { panic!("{found:?}") };
    assert_eq!((it.store, it.region, it.times), (Some(2), Some(REGION), 84));
    assert_eq!((it.since_ns, &*it.log.text), (18_000 * MS, "refused at index 18000"));
}
