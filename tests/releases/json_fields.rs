//! Compares the output of a release with today's: fields and metrics may only be added.

use super::fixture::documents;
use serde_json::Value;
use std::collections::BTreeSet;

/// The fields by whose value a script selects an entry of a list: `doctor`'s, or a verdict's check.
const ENTRY_NAMES: [&str; 2] = ["[].what", ".checks[].check"];

/// Asserts that every field of the old JSON or JSON Lines text is in the new one, with its type.
#[track_caller]
pub fn assert_fields_kept(what: &str, old: &str, new: &str) {
    assert_fields_kept_except(what, old, new, &[]);
}

/// Like [`assert_fields_kept`], but ignores the paths that begin with one of these.
#[track_caller]
pub fn assert_fields_kept_except(what: &str, old: &str, new: &str, ignored: &[&str]) {
    assert!(!fields(old).is_empty(), "{what} has no fields");
    let mut lost = lost_fields(old, new);
    lost.retain(|field| !ignored.iter().any(|path| field.starts_with(path)));
    assert!(lost.is_empty(), "{what} lost these fields: {lost:#?}");
}

/// Asserts that every metric of the old Prometheus text is in the new one, with its type.
#[track_caller]
pub fn assert_metrics_kept(what: &str, old: &str, new: &str) {
    let [old, new] = [old, new].map(|text| {
        text.lines().filter_map(|line| line.strip_prefix("# TYPE ")).collect::<BTreeSet<_>>()
    });
    assert!(!old.is_empty(), "{what} has no metrics");
    let lost: Vec<_> = old.difference(&new).collect();
    assert!(lost.is_empty(), "{what} lost these metrics: {lost:#?}");
}

fn lost_fields(old: &str, new: &str) -> Vec<String> {
    fields(old).difference(&fields(new)).cloned().collect()
}

/// Returns `.path` for every field, `.path: type` for every value that is not null, and
/// `.path = name` for every named entry.
fn fields(text: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let mut pending: Vec<_> = documents(text).into_iter().map(|it| (String::new(), it)).collect();
    while let Some((path, value)) = pending.pop() {
        let kind = match value {
            Value::Null => continue,
            Value::Bool(_) => "boolean",
            Value::Number(_) => "number",
            Value::String(text) => {
                if ENTRY_NAMES.contains(&&*path) {
                    found.insert(format!("{path} = {text}"));
                }
                "string"
            }
            Value::Array(items) => {
                pending.extend(items.into_iter().map(|item| (format!("{path}[]"), item)));
                "array"
            }
            Value::Object(members) => {
                for (name, member) in members {
                    found.insert(format!("{path}.{name}"));
                    pending.push((format!("{path}.{name}"), member));
                }
                "object"
            }
        };
        found.insert(format!("{path}: {kind}"));
    }
    found
}

#[test]
fn a_lost_entry_is_noticed() {
    let (old, new) = (r#"[{"what": "a"}, {"what": "b"}]"#, r#"[{"what": "c"}, {"what": "a"}]"#);
    assert_eq!(lost_fields(old, new), ["[].what = b"]);
}

#[test]
fn only_additions_pass() {
    let old = r#"{"a": [{"b": 1}], "c": null}"#;
    let lost = |new| lost_fields(old, new);
    assert_eq!(lost(r#"{"a": [{"b": 2, "x": 1}], "c": "set", "y": 1}"#), [""; 0]);
    assert_eq!(lost(r#"{"a": [{"b": 1}]}"#), [".c"]);
    assert_eq!(lost(r#"{"a": [{"b": "1"}], "c": null}"#), [".a[].b: number"]);
    assert_eq!(lost(r#"{"a": [{"renamed": 1}], "c": null}"#), [".a[].b", ".a[].b: number"]);
}
