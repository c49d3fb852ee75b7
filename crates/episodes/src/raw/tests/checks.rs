//! Each check, with a response that is right, one that is wrong, and one that is missing.

use super::{
    super::check::{Symptom, violations},
    *,
};
use Response::{Done, Lost};
use std::ops::Range;

/// The pairs of keys and the steps that wrote them, counted from 1.
fn pairs(all: &[(u32, u32)]) -> Response {
    let mut pairs = Pairs::default();
    for (key, id) in all {
        pairs.push(*key, Value::new(*id, if *id == 0 { 0 } else { 8 }));
    }
    Response::Pairs(pairs)
}

fn call(
    sequence: &Sequence,
    step: usize,
    during: bool,
    ms: Range<u64>,
    response: Response,
) -> Call {
    let own = &sequence.steps[step];
    let own = own.during.as_deref().filter(|_| during).unwrap_or(own);
    let (verb, keys, id, time_us) =
        (own.verb, own.keys(), step as u32 + 1, ms.start * 1_000..ms.end * 1_000);
    Call {
        step,
        client: during.into(),
        verb,
        keys,
        id,
        time_us,
        response,
        errors: Errors::default(),
    }
}

fn symptom(sequence: &Sequence, calls: Vec<Call>) -> Option<Symptom> {
    violations(sequence, &Trace { calls, ..Trace::default() }).first().map(|it| it.symptom)
}

/// Checks the response to a read when k0 = v1, k1 = v2 for 5 s, k2 is deleted, and k3 = v1.
fn after_writes(read: &serde_json::Value, at_ms: u64, response: Response) -> Option<Symptom> {
    let steps = json!([
        {"step": "batch-put", "count": 4, "bytes": 8},
        {"step": "put", "key": 1, "bytes": 8, "ttl": 5},
        {"step": "delete", "key": 2},
        read,
    ]);
    let it = sequence("v1-ttl", steps);
    let writes = (0..3).map(|at| call(&it, at as usize, false, 2 * at..2 * at + 1, Done));
    symptom(&it, writes.chain([call(&it, 3, false, at_ms..at_ms + 1, response)]).collect())
}

#[test]
fn a_wrong_checksum_names_the_split_during_an_acknowledged_write() {
    let steps = json!([
        {"step": "split", "during": {"step": "batch-put", "count": 2, "bytes": 8}},
        {"step": "checksum", "count": 2},
    ]);
    let sequence = sequence("v1", steps);
    let refused = Response::Refused("an old epoch".into());
    let calls = vec![
        call(&sequence, 0, false, 0..9, Done),
        call(&sequence, 0, true, 1..3, Done),
        Call { id: 2, ..call(&sequence, 0, true, 4..5, refused) },
        call(&sequence, 1, false, 10..11, Response::Checksum(Checksum::default())),
    ];
    let stored = json!({
        "number": 1, "episodes": 1, "first-after-ms": 0, "symptom": "wrong-checksum",
        "sequence": sequence, "trace": Trace { calls, ..Trace::default() },
    });
    let finding: RawFinding = serde_json::from_value(stored).expect("its format");
    let report = finding.reports().expect("well formed").remove(0);
    assert_eq!(report.steps_during_write, [crate::ClusterStep::Split].into());
    assert_eq!(report.sequence[1].response, "ok 1 time, then refused: an old epoch");
}

#[test]
fn every_kind_of_read_meets_the_same_model() {
    use Symptom::{Malformed, MissingValue, OldValue, PhantomValue, Unreadable, WrongTtl};
    let all = || pairs(&[(0, 1), (1, 2), (3, 1)]);
    let swap = |previous: u32, swapped| Response::Swap {
        expected: Some(Value::new(2, 8)),
        previous: Some(Value::new(previous, 8)),
        swapped,
    };
    for (read, right, wrong, expected) in [
        (json!({"step": "get", "key": 1}), pairs(&[(1, 2)]), pairs(&[(1, 1)]), OldValue),
        (json!({"step": "get", "key": 2}), pairs(&[]), pairs(&[(2, 0)]), PhantomValue),
        (json!({"step": "get", "cf": "lock"}), pairs(&[]), pairs(&[(0, 1)]), PhantomValue),
        (json!({"step": "get", "cf": "default"}), pairs(&[(0, 1)]), pairs(&[]), MissingValue),
        (json!({"step": "get"}), pairs(&[(0, 1)]), Response::Refused("no".into()), Unreadable),
        (json!({"step": "scan", "count": 9}), all(), pairs(&[(0, 1), (1, 2)]), MissingValue),
        (json!({"step": "scan", "count": 3}), pairs(&[(0, 1), (1, 2)]), all(), Malformed),
        (json!({"step": "scan", "count": 4, "limit": 0}), pairs(&[]), all(), Malformed),
        (json!({"step": "scan", "flags": ["open"]}), all(), pairs(&[(0, 1)]), MissingValue),
        (
            json!({"step": "scan", "count": 4, "limit": 2, "flags": ["reverse", "key-only"]}),
            pairs(&[(3, 0), (1, 0)]),
            pairs(&[(3, 0), (2, 0)]),
            OldValue,
        ),
        (
            json!({"step": "batch-scan", "count": 4, "ranges": 2, "limit": 1}),
            pairs(&[(0, 1), (3, 1)]),
            pairs(&[(0, 1)]),
            MissingValue,
        ),
        (
            json!({"step": "batch-get", "flags": ["repeat"]}),
            pairs(&[(0, 1), (0, 1)]),
            pairs(&[(0, 1)]),
            MissingValue,
        ),
        (json!({"step": "get-ttl"}), Response::Ttl(Some(0)), Response::Ttl(Some(5)), WrongTtl),
        (
            json!({"step": "get-ttl", "key": 1}),
            Response::Ttl(Some(4)),
            Response::Ttl(Some(3)),
            WrongTtl,
        ),
        (json!({"step": "cas", "key": 1}), swap(2, true), swap(1, false), OldValue),
        (json!({"step": "cas", "key": 1}), swap(2, true), swap(2, false), Malformed),
    ] {
        assert_eq!(after_writes(&read, 9, right), None, "{read}");
        assert_eq!(after_writes(&read, 9, wrong), Some(expected), "{read}");
        assert_eq!(after_writes(&read, 9, Lost), None, "{read}");
    }
}

#[test]
fn a_value_may_expire_a_second_early_and_never_late() {
    let get = json!({"step": "get", "key": 1});
    let both = |ms| [pairs(&[(1, 2)]), pairs(&[])].map(|it| after_writes(&get, ms, it));
    assert_eq!(both(3_500), [None, Some(Symptom::MissingValue)]);
    assert_eq!([both(4_000), both(5_000)], [[None; 2]; 2]);
    assert_eq!(both(5_500), [Some(Symptom::ExpiredValue), None]);
}

#[test]
fn a_checksum_covers_exactly_the_pairs_that_exist() {
    let of = |key: u32, id| {
        Checksum::of(
            &[format!("k00000/000{key}").into_bytes(), Value::new(id, 8).bytes_for(key)].concat(),
        )
    };
    let check = |ms, sum| {
        after_writes(
            &json!({"step": "checksum", "key": 1, "count": 2}),
            ms,
            Response::Checksum(sum),
        )
    };
    let (none, wrong) = (Checksum::default(), Some(Symptom::WrongChecksum));
    assert_eq!([check(9, of(1, 2)), check(9, of(1, 1)), check(9, none)], [None, wrong, wrong]);
    assert_eq!(
        [check(4_500, of(1, 2)), check(4_500, none), check(9_000, of(1, 2))],
        [None, None, wrong]
    );
}

#[test]
fn overlapping_reads_need_one_order_and_whole_batches() {
    let (both, one, none) = (&[(0, 1), (1, 1)][..], &[(1, 1)][..], &[][..]);
    for (write, response, first, second, second_ms, expected) in [
        ("batch-delete", Done, both, none, 30, None),
        ("batch-delete", Done, none, both, 21, None),
        ("batch-delete", Done, none, both, 30, Some(Symptom::NoOrder)),
        ("batch-delete", Done, one, none, 30, Some(Symptom::TornBatch)),
        ("delete-range", Done, one, none, 30, None),
        ("delete-range", Done, both, both, 60, Some(Symptom::OldValue)),
        ("delete-range", Lost, both, both, 60, None),
        ("delete-range", Lost, none, both, 21, None),
        (
            "delete-range",
            Response::Refused("no".into()),
            both,
            none,
            60,
            Some(Symptom::MissingValue),
        ),
    ] {
        let steps = json!([
            {"step": "batch-put", "count": 2, "bytes": 8},
            {"step": write, "count": 2, "during": {"step": "scan", "count": 2}},
        ]);
        let it = sequence("v1", steps);
        let calls = vec![
            call(&it, 0, false, 0..1, Done),
            call(&it, 1, false, 10..50, response),
            call(&it, 1, true, 20..25, pairs(first)),
            call(&it, 1, true, second_ms..second_ms + 5, pairs(second)),
        ];
        assert_eq!(symptom(&it, calls), expected, "{write} {first:?} {second:?} {second_ms}");
    }
}

#[test]
fn an_ingestion_by_another_sequence_explains_only_the_first_key_of_a_batch() {
    let write = json!({"step": "batch-put", "count": 3, "bytes": 8, "during": {"step": "scan", "count": 3}});
    let [it, other] = [write, json!({"step": "import"})].map(|it| sequence("v1", json!([it])));
    for (import_ms, seen, is_known) in [
        (5..22, &[(0, 1)][..], true),
        (5..22, &[(1, 1)], false),
        (5..22, &[(0, 1), (1, 1)], false),
        (5..9, &[(0, 1)], false),
        (26..40, &[(0, 1)], false),
    ] {
        let own = vec![call(&it, 0, false, 10..50, Done), call(&it, 0, true, 20..25, pairs(seen))];
        let import = vec![call(&other, 0, false, import_ms, Done)];
        let mut wave = [own, import].map(|calls| Trace { calls, ..Trace::default() });
        Trace::note_ingestions(&mut wave);
        let found: Vec<_> =
            violations(&it, &wave[0]).iter().map(|it| (it.symptom, it.known)).collect();
        assert_eq!(
            found,
            [(Symptom::TornBatch, is_known.then_some("ingest-tears-batch"))],
            "{seen:?}"
        );
    }
}
