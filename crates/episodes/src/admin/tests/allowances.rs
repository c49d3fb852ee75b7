//! What the model allows covers no more than its reason.

use crate::admin::{Change, Fault, Step, Trace};
use serde_json::{Value, json};

const READ: [&str; 5] = ["tikv", "label", "weight", "state", "limit"];

/// An acknowledged change that reads back.
fn set(item: &str, value: impl Into<Value>) -> Value {
    let change = Change::new(item, value.into());
    let changed = json!({ item: change.value });
    let step = Step::from(change);
    json!({ "step": step, "replies": [{ "status": 200 }], "read": READ, "changed": changed })
}

fn fault(changed: &Value) -> Value {
    json!({ "step": Step::from(Fault::Election), "read": READ, "changed": changed })
}

fn symptoms(entries: &[Value]) -> Vec<String> {
    let first = json!({ "weight.2": { "leader": 1.0, "region": 1.0 }, "limit.2.add-peer": 15 });
    let trace: Trace =
        serde_json::from_value(json!({ "first": first, "entries": entries })).expect("a trace");
    trace.reports().expect("well formed").1.into_iter().map(|it| it.symptom).collect()
}

#[test]
fn a_removed_store_keeps_its_labels_and_weights_until_pd_no_longer_lists_it() {
    let after = |changed: Value| {
        symptoms(&[set("label.2.zone", "z"), set("state.2", "removed"), fault(&changed)])
    };
    assert_eq!(after(json!({})), [""; 0]);
    assert_eq!(after(json!({ "label.2.zone": null })), ["lost change of labels"]);
    let other = json!({ "weight.2": { "leader": 2.0, "region": 1.0 } });
    assert_eq!(after(other), ["unrequested change of weights"]);
    let tombstone = json!({ "label.2.zone": null, "weight.2": null, "limit.2.add-peer": null });
    assert_eq!(after(tombstone), [""; 0]);
}

#[test]
fn a_limit_that_is_set_after_a_cancelled_removal_must_stay() {
    let (limit, loss) = (set("limit.2.add-peer", 20), fault(&json!({ "limit.2.add-peer": 15 })));
    let removal = [set("state.2", "removed"), set("state.2", Value::Null)];
    let before = [std::slice::from_ref(&limit), &removal, std::slice::from_ref(&loss)].concat();
    assert_eq!(symptoms(&before), [""; 0]);
    assert_eq!(symptoms(&[&removal[..], &[limit, loss]].concat()), ["lost change of limits"]);
}

#[test]
fn a_limited_setting_follows_only_a_later_or_unclear_change_of_its_source() {
    let quota = "tikv.storage.memory-quota";
    let source = set("tikv.storage.scheduler-pending-write-threshold", "50MiB");
    let mut unclear = source.clone();
    unclear["replies"][0]["status"] = 0.into();
    let (own, loss) = (set(quota, "512MiB"), fault(&json!({ quota: "256MiB" })));
    for (changes, failures) in [([&source, &own], 1), ([&own, &source], 0), ([&unclear, &own], 0)] {
        let entries = [changes[0].clone(), changes[1].clone(), loss.clone()];
        assert_eq!(symptoms(&entries).len(), failures, "{changes:?}");
    }
}
