//! Proofs of verdicts, on the built binary: those of a valid run and of an invalid one hold, and
//! none of another history does.

use crate::place::Place;

#[test]
#[ignore = "long: many simulations"]
fn what_check_proves_verify_confirms() {
    let place = Place::new();
    let line = "simulate --workload register --keys 8 --nemesis pause-leader --stores 3 --time 12 --rate 100";
    for (more, code) in [("--seed 1", 0), ("--seed 2 --defect failed-cas-writes", 1)] {
        let (ended, said) = place.run(&format!("{line} {more}"));
        assert_eq!(ended, Some(code), "{said}");
        let (ended, said) = place.run("check runs/latest --proof proof.jsonl");
        assert_eq!(ended, Some(code), "{said}");
        let (ended, said) = place.run("verify proof.jsonl runs/latest");
        assert!(ended == Some(0) && said.starts_with("yes: "), "{said}");
    }
    let (ended, said) = place.run(&format!("{line} --seed 3"));
    assert_eq!(ended, Some(0), "{said}");
    let (ended, said) = place.run("verify proof.jsonl runs/latest");
    assert!(ended == Some(1) && said.starts_with("no: "), "{said}");
}

#[test]
#[ignore = "long: many simulations"]
fn transactions_are_proved_too_and_their_counterexamples_are_histories() {
    let place = Place::new();
    let line =
        "simulate --workload bank --nemesis none --stores 3 --concurrency 8 --rate 200 --time 5";
    for (more, code, says) in [
        ("--seed 1", 0, "yes: the transactions have an order"),
        ("--seed 1 --defect read-skips-lock", 1, "yes: the transactions provably have no order"),
    ] {
        let (ended, said) = place.run(&format!("{line} {more}"));
        assert_eq!(ended, Some(code), "{said}");
        let (ended, said) = place.run("check runs/latest --proof proof.jsonl");
        assert_eq!(ended, Some(code), "{said}");
        let (ended, said) = place.run("verify proof.jsonl runs/latest");
        assert!(ended == Some(0) && said.starts_with(says), "{said}");
    }
    let run = place.latest();
    let names = std::fs::read_dir(&run).expect("a run").filter_map(Result::ok);
    let names = names.map(|file| file.file_name().to_string_lossy().into_owned());
    let found: Vec<String> = names.filter(|name| name.starts_with("counterexample-")).collect();
    assert!(!found.is_empty());
    for name in found {
        let (ended, said) = place.run(&format!("-q check --json runs/latest/{name}"));
        assert_eq!(ended, Some(1), "{name}: {said}");
        let verdict: serde_json::Value = serde_json::from_str(&said).expect("JSON");
        assert_eq!(verdict["validity"], "invalid", "{name}");
    }
    // The pictures are there whether or not the verdict is.
    let pictures = || {
        let page = std::fs::read_to_string(run.join("report.html")).expect("a report");
        page.matches("<pre").count()
    };
    let before = pictures();
    let (ended, said) = place.run("report runs/latest");
    assert_eq!(ended, Some(0), "{said}");
    assert!(before > 0 && pictures() == before, "{before} pictures, then {}", pictures());
}
