use super::*;
use histories::jsonl::Reader;

/// A history of one key: a put of 1, a put of 2 at the same time, and two reads behind both.
fn calls(first: &str, second: &str) -> Calls {
    let line = |index: u64, process: u64, kind: &str, f: &str, value: &str| {
        format!(
            r#"{{"index":{index},"time":{index},"process":{process},"type":"{kind}","f":"{f}","key":"k","value":{value}}}"#
        )
    };
    let lines = [
        r#"{"format":"jepsen-tikv history","version":1}"#.to_owned(),
        line(0, 0, "invoke", "put", r#""1""#),
        line(1, 1, "invoke", "put", r#""2""#),
        line(2, 0, "ok", "put", r#""1""#),
        line(3, 1, "ok", "put", r#""2""#),
        line(4, 0, "invoke", "get", "null"),
        line(5, 0, "ok", "get", first),
        line(6, 0, "invoke", "get", "null"),
        line(7, 0, "ok", "get", second),
    ];
    let text = lines.join("\n") + "\n";
    let mut calls = Calls::default();
    for event in Reader::new(text.as_bytes()).expect("a header") {
        calls.push(event.expect("an event").borrowed());
    }
    calls
}

fn said(calls: Calls, proof: &str) -> Result<Proved, String> {
    verify(calls, [Ok(proof.to_owned())].into_iter()).map_err(|error| error.to_string())
}

#[test]
fn an_order_proves_a_valid_key_and_no_other_order_does() {
    let good = || calls(r#""1""#, r#""1""#);
    let proved = Proved { valid: 1, ..Proved::default() };
    assert_eq!(said(good(), r#"{"key":"k","order":[1,0,4,6]}"#), Ok(proved));
    for (invalid, why) in [
        (r#"{"key":"k","order":[0,1,4,6]}"#, "a different result"),
        (r#"{"key":"k","order":[1,0,6,4]}"#, "completed before"),
        (r#"{"key":"k","order":[1,0,4]}"#, "missing from the order"),
        (r#"{"key":"k","order":[1,0,4,4]}"#, "appears twice"),
        (r#"{"key":"k","no-order":[0,1,4,6]}"#, "have a valid order"),
        (r#"{"key":"j","order":[]}"#, "nothing to prove"),
        (r#"{"key":"k"}"#, "malformed"),
    ] {
        let refused = said(good(), invalid).expect_err(invalid);
        assert!(refused.contains(why), "{invalid}: {refused}");
    }
    assert!(
        verify(good(), std::iter::empty())
            .expect_err("nothing")
            .to_string()
            .contains("not in the proof")
    );
}

#[test]
fn operations_without_an_order_prove_an_invalid_key_if_they_stand_alone() {
    let bad = || calls(r#""1""#, r#""2""#);
    let proved = Proved { invalid: 1, ..Proved::default() };
    assert_eq!(said(bad(), r#"{"key":"k","no-order":[0,1,4,6]}"#), Ok(proved));
    let refused = said(bad(), r#"{"key":"k","no-order":[1,4,6]}"#).expect_err("a write is missing");
    assert!(refused.contains("may have seen what event 0 wrote"), "{refused}");
}

#[test]
fn a_scan_that_contradicts_its_request_is_wrong_without_its_keys() {
    let scan = |returned: &str| {
        let line = |index: u64, kind: &str, value: &str| {
            format!(
                r#"{{"index":{index},"time":{index},"process":0,"type":"{kind}","f":"scan","key":null,"value":{value}}}"#
            )
        };
        let request = r#"{"start":"a","end":"c","limit":9,"reverse":false,"key_only":false}"#;
        let header = r#"{"format":"jepsen-tikv history","version":1}"#.to_owned();
        let text = [header, line(0, "invoke", request), line(1, "ok", returned)].join("\n") + "\n";
        let mut calls = Calls::default();
        for event in Reader::new(text.as_bytes()).expect("a header") {
            calls.push(event.expect("an event").borrowed());
        }
        calls
    };
    let (outside, inside) = (r#"[["d","1"]]"#, "[]");
    let proof = r#"{"contradiction":0}"#;
    let proved = Proved { contradiction: Some(0), ..Proved::default() };
    assert_eq!(said(scan(outside), proof), Ok(proved));
    assert!(said(scan(inside), proof).expect_err("it fits").contains("does not contradict"));
    let nothing = verify(scan(outside), std::iter::empty());
    assert!(nothing.expect_err("it is not proved").to_string().contains("contradicts its request"));
}
