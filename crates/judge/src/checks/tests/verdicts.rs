//! Verdicts on small histories.

use crate::{Judging, RunVerdict, Verdict, check_history};
use histories::fault::ModeEffect;

/// Judges a history of these lines behind a header with these fields.
fn judge_lines(fields: &str, lines: &[&str]) -> Verdict {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let header = format!(r#"{{"format":"jepsen-tikv history","version":1{fields}}}"#);
    let text = [&[header.as_str()], lines].concat().join("\n") + "\n";
    std::fs::write(file.path(), text).expect("written");
    check_history(file.path(), &Judging::default()).expect("well formed")
}

const PUT: [&str; 2] = [
    r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}"#,
    r#"{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"1"}"#,
];

const GET: [&str; 2] = [
    r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
    r#"{"index":1,"time":2,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
];

#[test]
fn a_short_history_of_no_run_is_just_judged() {
    assert_eq!(judge_lines("", &GET).result(), RunVerdict::Valid);
    assert_eq!(judge_lines("", &PUT).result(), RunVerdict::Unknown, "nothing was read");
}

#[test]
fn a_run_that_did_next_to_nothing_is_vacuous_not_valid() {
    let judgement = judge_lines(r#","concurrency":16,"nemesis":["pause-one"]"#, &PUT);
    assert_eq!(judgement.result(), RunVerdict::Unknown);
    assert!(judgement.has_gap());
    let said = judgement.reasons.join("\n");
    assert!(said.contains("only 1 operation succeeded"), "{said}");
    assert!(said.contains("nothing was read"), "{said}");
    assert!(said.contains("no fault"), "{said}");
}

#[test]
fn a_cluster_that_does_not_recover_is_stuck_which_is_not_a_wrong_answer() {
    let recovery = |stuck: &str| {
        let value = format!(
            r#"{{"serves_after_ms":120000,"whole_after_ms":120000,"stuck":[{stuck}],"missing":null}}"#
        );
        format!(
            r#"{{"index":2,"time":3,"process":"nemesis","type":"info","f":"recovery","value":{value}}}"#
        )
    };
    let recovered = recovery("");
    let judgement = judge_lines("", &[GET[0], GET[1], &recovered]);
    assert_eq!(judgement.result(), RunVerdict::Valid, "{:?}", judgement.reasons);
    let stuck = recovery(r#""region 7, without a leader as far as PD knows""#);
    let judgement = judge_lines("", &[GET[0], GET[1], &stuck]);
    assert_eq!(judgement.result(), RunVerdict::Stuck);
    let said = judgement.reasons.join("\n");
    assert!(said.contains("liveness: 120 s") && said.contains("region 7"), "{said}");
}

#[test]
fn a_mode_that_never_took_effect_makes_a_run_vacuous() {
    for (times, verdict) in [(0, RunVerdict::Unknown), (1, RunVerdict::Valid)] {
        let record = format!(
            r#"{{"index":2,"time":3,"process":"nemesis","type":"info","f":"mode-effect","value":{{"name":"--lie x","times":{times},"tries":9}}}}"#
        );
        let judgement = judge_lines("", &[GET[0], GET[1], &record]);
        assert_eq!((judgement.result(), judgement.has_gap()), (verdict, times == 0));
        assert_eq!(
            judgement.cluster.modes,
            [ModeEffect { name: "--lie x".into(), times, tries: Some(9) }]
        );
    }
}

#[test]
fn versions_come_from_the_header() {
    let header = r#","versions":[{"component":"tikv","version":"9.0","commit":"8e964719abc"},7,{"component":"pd","version":"8.5","commit":"None"}]"#;
    let versions = judge_lines(header, &PUT).setup.versions.clone();
    let shown: Vec<String> = versions.iter().map(ToString::to_string).collect();
    assert_eq!(shown, ["TiKV 9.0 (8e964719)", "PD 8.5"]);
}

#[test]
fn an_invalid_run_stays_invalid_even_if_it_is_vacuous() {
    let stale = [
        PUT[0],
        PUT[1],
        r#"{"index":2,"time":3,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
        r#"{"index":3,"time":4,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
    ];
    let judgement = judge_lines(r#","concurrency":16"#, &stale);
    assert_eq!(judgement.result(), RunVerdict::Invalid);
}
