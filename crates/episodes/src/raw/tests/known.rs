//! Each known bug on findings that TiKV 8.5.7 gave, and on altered copies.

use super::*;

fn recorded() -> Vec<(String, RawFinding)> {
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/recorded-raw"));
    let read = |file: std::fs::DirEntry| {
        let name = file.path().file_prefix().expect("a name").display().to_string();
        let finding =
            serde_json::from_slice(&std::fs::read(file.path()).expect(&name)).expect(&name);
        (name, finding)
    };
    let all: Vec<_> = files.expect("a directory").flatten().map(read).collect();
    assert_eq!(all.len(), 20);
    all
}

fn causes(finding: &RawFinding) -> Vec<Option<String>> {
    finding.reports().expect("reports").into_iter().map(|it| it.known).collect()
}

#[test]
fn each_recorded_finding_is_its_registered_bug_and_nothing_else() {
    for (name, finding) in recorded() {
        assert!(findings::known::named(&name).is_some(), "{name}");
        assert_eq!(causes(&finding), [Some(name)]);
    }
}

#[test]
fn another_violation_by_the_same_calls_is_new() {
    for (name, mut finding) in recorded() {
        finding.trace.crash = finding.trace.crash.map(|_| "oops (src/server.rs:1)".into());
        for call in finding.trace.calls.iter_mut().filter(|it| it.verb.is_read()) {
            let never_written = (call.keys.start, call.keys.start, Value::new(9_999, 8));
            call.response = Response::Pairs(Pairs(vec![never_written]));
        }
        assert!(causes(&finding).contains(&None), "{name}");
    }
}

#[test]
fn the_same_violation_without_its_cause_is_new() {
    for (name, mut finding) in recorded() {
        let RawFinding { sequence, trace, .. } = &mut finding;
        let mut replace = |verb, by| {
            trace.calls.iter_mut().filter(|it| it.verb == verb).for_each(|it| it.verb = by);
        };
        match &*name {
            "write-after-import" => replace(Verb::Import, Verb::BatchPut),
            "gc-during-read" => replace(Verb::Gc, Verb::Compact),
            "range-delete-old-versions" | "range-delete-drops-files" => {
                replace(Verb::DeleteRange, Verb::BatchDelete);
            }
            "deleted-key-ttl" | "key-ttl-panic" => sequence.setup.format = Format::V1Ttl,
            "ingest-tears-batch" => trace.ingestions_us.clear(),
            "raw-cf-panic" => sequence.setup.settings.extend([Setting::NoResolvedTs]),
            "tikv-client-scans" => replace(Verb::Split, Verb::Compact),
            _ if trace.library.is_some() => {
                trace.calls.iter_mut().for_each(|call| call.errors = Errors::default());
            }
            _ => sequence.keys.first_byte = Some(b'a'),
        }
        assert_eq!(causes(&finding), [None], "{name}");
    }
}

#[test]
fn a_bug_of_a_library_is_new_in_another_client() {
    for (name, mut finding) in recorded() {
        if finding.trace.library.replace("another".into()).is_some() {
            assert_eq!(causes(&finding), [None], "{name}");
        }
    }
}

#[test]
fn dropped_files_explain_an_old_value_only_after_flushes_and_in_the_order_of_the_delete() {
    let name = "range-delete-drops-files";
    let (_, recorded) = recorded().into_iter().find(|it| it.0 == name).expect("recorded");
    // Both versions are in one file, or the newer one is in none.
    for flush in [1, 3] {
        let mut finding = recorded.clone();
        finding.trace.calls[flush].verb = Verb::Wait;
        assert_eq!(causes(&finding), [None], "without call {flush}");
        finding.sequence.setup.settings.extend([Setting::SmallFiles]);
        assert_eq!(causes(&finding), [Some(name.into())], "small memtables flush by themselves");
    }
    // The newer value returns, or the old one follows the key's absence.
    let response = |call: usize| recorded.trace.calls[call].response.clone();
    for (call, response) in [(11, response(4)), (6, response(12))] {
        let mut finding = recorded.clone();
        finding.trace.calls[call].response = response;
        assert!(causes(&finding).contains(&None), "call {call}");
    }
}

#[test]
fn a_write_long_after_an_import_must_be_visible() {
    let (_, mut finding) = recorded()
        .into_iter()
        .find(|it| it.0 == "write-after-import" && it.1.trace.calls[0].verb == Verb::Import)
        .expect("recorded");
    for Call { time_us, .. } in &mut finding.trace.calls[1..] {
        *time_us = time_us.start + 20_000_000..time_us.end + 20_000_000;
    }
    assert_eq!(causes(&finding), [None]);
}

#[test]
fn a_trace_that_does_not_fit_its_sequence_is_rejected() {
    let edits: [fn(&mut Call); 3] =
        [|it| it.step = 500, |it| it.keys.end = u32::MAX, |it| it.time_us.start = u64::MAX];
    for (edit, (name, mut finding)) in edits.iter().cycle().zip(recorded()) {
        edit(&mut finding.trace.calls[0]);
        assert!(finding.reports().is_err(), "{name}");
    }
}
