use super::*;

use explain::timeline::Line;

/// Lines as real TiKV writes them.
const BEGUN: &str = r#"[2024/07/23 14:56:00.000 +00:00] [INFO] [node.rs:386] ["start raft store thread"] [store_id=7]"#;
const LED: &str = r#"[2024/07/23 16:56:04.610 +02:00] [INFO] [raft.rs:1228] ["became leader at term 6"] [term=6] [raft_id=49] [region_id=48]"#;
const SPLIT: &str = r#"[2024/07/23 14:56:05.000 +00:00] [INFO] [apply.rs:1] ["a \"word\" with ] in it"] [keys="[\"a\"]"] [region_id=48]"#;

#[test]
fn lines_of_tikv_are_read() {
    let led = Line::parse(LED).expect("a line");
    assert_eq!((led.at_ms(), led.region()), (Some(1_721_746_564_610), Some(48)));
    assert_eq!(led.message(), "became leader at term 6");
    let split = Line::parse(SPLIT).expect("a line");
    assert_eq!((split.message(), split.region()), (r#"a "word" with ] in it"#, Some(48)));
    assert_eq!(Line::parse(BEGUN).and_then(|line| line.own_store()), Some(7));
    for other in ["", "[", "[2024/07/23 14:56:00.000 +00:00]", "thread panicked at ["] {
        assert_eq!(Line::parse(other).and_then(|line| line.at_ms()), None);
    }
}

/// A stale read at 5 s; PD's word on the leaders is in the fault.
const HISTORY: &str = r#"{"format":"jepsen-tikv history","version":1}
{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}
{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"1"}
{"index":2,"time":3,"process":0,"type":"invoke","f":"put","key":"a","value":"2"}
{"index":3,"time":4,"process":0,"type":"ok","f":"put","key":"a","value":"2"}
{"index":4,"time":5000000000,"process":1,"type":"invoke","f":"get","key":"a","value":null}
{"index":5,"time":5000000009,"process":1,"type":"ok","f":"get","key":"a","value":"1","attempts":[{"store":4,"region":48,"begin":5000000001,"end":5000000008,"error":null}]}
"#;

#[test]
fn a_finding_gets_the_store_that_answered_and_the_elections_before_it() {
    let runs = tempfile::tempdir().expect("a folder");
    let run = RunDirectory::create(runs.path(), "a").expect("a run");
    std::fs::write(run.history(), HISTORY).expect("written");
    let sample =
        r#"{"at_ms":1721746564000,"run_ns":1000000000,"stores":[],"regions":[],"operations":{}}"#;
    std::fs::write(run.samples(), format!("{sample}\n")).expect("written");
    // Its own log gives the id of a store that a file's name does not tell.
    let log = |name: &str, lines: &[&str]| {
        std::fs::write(run.path().join("logs").join(name), lines.join("\n") + "\n")
            .expect("written");
    };
    log("tikv-1.log", &[BEGUN, "noise", LED, SPLIT]);
    log("store-4.log", &[&LED.replace("16:56:04.610", "16:56:03.500").replace("term 6", "term 5")]);

    let judgement = crate::check_recorded(&run, &crate::Judging::default()).expect("judged");
    let servers = &judgement.evidence.servers;
    let answered = Answered { client: 1, finish_ns: 5_000_000_009, store: 4, region: 48 };
    assert_eq!(servers.answered, [answered]);
    let old = Elected { region: 48, store: 4, term: 5, at_ns: 500_000_000 };
    let new = Elected { region: 48, store: 7, term: 6, at_ns: 1_610_000_000 };
    assert_eq!(servers.elected, [old, new]);
    assert_eq!(servers.lines.len(), 3);
}
