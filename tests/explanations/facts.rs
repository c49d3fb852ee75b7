//! What an explanation says about a history's operations is exact, or says that it is not.

use super::{explanations, step, text};
use crate::place::Place;
use serde_json::Value;

/// Explains operations such as `w1`, `r1` and `c12`, which follow each other. A suffix makes one
/// unknown (`?`) or failed (`!`), and each `+` keeps it running throughout another.
fn explained(script: &str) -> Value {
    let mut lines = Vec::new();
    for (at, word) in script.split(' ').enumerate() {
        let (f, value) = match &word[..1] {
            "w" => ("write", word[1..2].to_owned()),
            "r" => ("read", word[1..2].to_owned()),
            _ => ("cas", format!("[{} {}]", &word[1..2], &word[2..3])),
        };
        let outcome = match word.chars().last() {
            Some('?') => "info",
            Some('!') => "fail",
            _ => "ok",
        };
        for (ms, kind) in [(1, "invoke"), (5 + 101 * word.matches('+').count(), outcome)] {
            let ns = (100 * at + ms) * 1_000_000;
            lines.push((
                ns,
                at,
                format!("{{:time {ns} :process {at} :type :{kind} :f :{f} :value {value}}}\n"),
            ));
        }
    }
    lines.sort();
    let place = Place::new();
    let check = |is_kept: &dyn Fn(usize) -> bool| {
        let kept: String = lines.iter().filter(|it| is_kept(it.1)).map(|it| &*it.2).collect();
        std::fs::write(place.at("h.edn"), kept).expect("written");
        let output = place.command("check h.edn --json").output().expect("it runs");
        assert_eq!(output.status.code(), Some(1), "{script}");
        explanations(&String::from_utf8_lossy(&output.stdout)).remove(0)
    };
    let it = check(&|_| true);
    // The example is invalid by itself.
    check(&|at| it["example"].as_array().expect("steps").iter().any(|it| it["client"] == at));
    it
}

#[test]
fn a_name_and_a_source_need_their_evidence() {
    for (script, name, source) in [
        ("r6 w8 w6!", "garbage-read", None),
        ("w5 r6 w6", "future-read", Some(2)),
        ("w5 w6! r6 w8 w6!", "failed-write-applied", Some(1)),
        ("w5 w6 c95? r6 r5", "stale-read", Some(0)),
        ("w5 c56+ w7 r6 r7", "stale-read", Some(1)),
        ("w5 c56+ w7 r6 r6", "lost-update", Some(1)),
        ("w1+++ r1 w2 r2 r1", "repeated-write", Some(0)),
        ("w1 w2 r1 r1 w3 r3", "stale-read", Some(0)),
        ("w1 w2 r1 r1 r1", "lost-writes", Some(0)),
        ("w1 w2 r1 r2 w3? r3 r2 w4 w5? r5 r4", "non-monotonic-read", Some(1)),
    ] {
        let it = explained(script);
        let found = step(&it, "source").and_then(|it| it["client"].as_u64());
        assert_eq!((text(&it["name"]), found), (name, source), "{script}: {it:#}");
    }
}

#[test]
fn an_ambiguous_conflict_has_both_sides_and_the_write_that_decides_it() {
    let it = explained("w5? w5 w6 r5 r6");
    let clients =
        ["assumed", "other-side", "first-wrong"].map(|part| step(&it, part)?["client"].as_u64());
    assert_eq!((text(&it["name"]), clients), ("conflicting-reads", [0, 3, 4].map(Some)), "{it:#}");
    assert!(text(&it["sentence"]).contains("either may be the wrong one"), "{it:#}");
}

#[test]
fn a_certain_violation_is_the_example_even_if_an_ambiguous_one_came_first() {
    let it = explained("w5? w5 w6 r5 r6 w7 w8 r7");
    assert_eq!((text(&it["name"]), &it["times"]), ("stale-read", &1.into()), "{it:#}");
    assert_eq!(it["also"][0], "responses contradict each other on 1 key");
}
