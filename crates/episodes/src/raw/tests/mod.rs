mod checks;
mod hostile;
mod known;
mod library;
mod overlap;
mod search;

use super::*;
use serde_json::json;

fn sequence(format: &str, steps: serde_json::Value) -> Sequence {
    let mut text = json!({"setup": {"format": format}});
    text["steps"] = steps;
    let sequence: Sequence = serde_json::from_value(text).expect("a sequence");
    assert_eq!(sequence.check(), Ok(()));
    sequence
}

#[test]
fn keys_keep_the_order_of_their_numbers_within_their_own_bounds() {
    for (binary, padding) in [(false, 0), (false, 9), (true, 0), (true, 9)] {
        let shape = KeyShape { binary, padding, first_byte: Some(0xff), ..KeyShape::default() };
        let sequence = Sequence { keys: shape, ..Sequence::default() };
        let [keys, next] = [255, 256].map(|it| Keys::new(&sequence, it));
        let [start, end] = keys.bounds();
        let all = [start].into_iter().chain((0..=KEYS_MAX).map(|it| keys.key(it)));
        assert!(all.chain([end]).chain(next.bounds()).is_sorted_by(|one, other| one < other));
        assert!((0..KEYS_MAX).all(|it| keys.number(&keys.key(it)) == Some(it)));
        assert_eq!(keys.number(&next.key(0)), None);
    }
}

#[test]
fn a_value_is_recognised_only_whole_and_at_its_own_key() {
    for bytes in [0, 1, 3, 4, 12, 1 << 20] {
        let value = Value::new(70_000, bytes);
        let mut stored = value.bytes_for(7);
        assert_eq!(Value::of(7, &stored), value);
        assert_eq!(Value::of(8, &stored) == value, bytes <= 4);
        if let Some(last) = stored.pop() {
            assert_ne!(Value::of(7, &stored), value);
            stored.push(!last);
            assert_ne!(Value::of(7, &stored), value);
        }
    }
}

#[test]
fn a_step_that_cannot_run_is_rejected_with_its_reason() {
    for (step, reason) in [
        (json!({"step": "get", "ttl": 1}), "RawGet does not take"),
        (json!({"step": "scan", "key": 8_000, "count": 200}), "count must be 1 to 192"),
        (json!({"step": "get", "key": u32::MAX}), "key must be"),
        (json!({"step": "restore"}), "earlier backup"),
        (json!({"step": "cas", "during": {"step": "delete-range"}}), "cannot run during"),
        (json!({"step": "backup", "during": {"step": "put"}}), "cannot run during"),
        (json!({"step": "batch-put", "count": 100, "bytes": 1_000_000}), "64 MiB"),
    ] {
        let steps = vec![serde_json::from_value(step).expect("a step")];
        let error = Sequence { steps, ..Sequence::default() }.check().expect_err(reason);
        assert!(error.contains(reason), "{error}");
    }
}
