//! Compares the JSON and metrics of a release with today's. Stored data keeps all its fields, and
//! new output those that the manual names.

use super::fixture::documents;
use serde_json::Value;
use std::{collections::BTreeSet, fs, path::Path, sync::LazyLock};

/// The fields by whose value a script selects an entry of a list: `doctor`'s, or a verdict's check.
const ENTRY_NAMES: [&str; 2] = ["[].what", ".checks[].check"];

/// The text of the manual's pages.
static MANUAL: LazyLock<String> = LazyLock::new(|| {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    let paths = fs::read_dir(folder).expect("the manual").flatten().map(|entry| entry.path());
    let pages = paths.filter(|path| path.extension().is_some_and(|it| it == "md"));
    pages.map(|page| fs::read_to_string(page).expect("text")).collect()
});

/// Asserts that every field of the old JSON or JSON Lines text is in the new one, with its type.
#[track_caller]
pub fn assert_fields_kept(what: &str, old: &str, new: &str) {
    assert!(!fields(old).is_empty(), "{what} has no fields");
    let lost = lost_fields(old, new);
    assert!(lost.is_empty(), "{what} lost these fields: {lost:#?}");
}

/// Asserts that the new JSON has every value of the old one, in the same place.
#[track_caller]
pub fn assert_values_kept(place: &str, old: &Value, new: &Value) {
    match old {
        Value::Object(members) => {
            for (name, member) in members {
                assert_values_kept(&format!("{place}.{name}"), member, &new[name]);
            }
        }
        Value::Array(items) => {
            assert_eq!(new.as_array().map(Vec::len), Some(items.len()), "{place}");
            for (index, item) in items.iter().enumerate() {
                assert_values_kept(&format!("{place}[{index}]"), item, &new[index]);
            }
        }
        Value::Number(number) if number.is_f64() => {
            let error = new.as_f64().zip(old.as_f64()).map(|(new, old)| (new - old).abs());
            assert!(error.is_some_and(|error| error < 1e-6), "{place}: {old} became {new}");
        }
        _ => assert_eq!(new, old, "{place}"),
    }
}

/// Like [`assert_fields_kept`], for the fields that the manual names. Paths that begin with one of
/// `ignored` are left out.
#[track_caller]
pub fn assert_documented_kept(what: &str, old: &str, new: &str, ignored: &[&str]) {
    assert!(!fields(old).is_empty(), "{what} has no fields");
    let mut lost = lost_fields(old, new);
    lost.retain(|field| is_documented(field) && !ignored.iter().any(|it| field.starts_with(it)));
    assert!(lost.is_empty(), "{what} lost these documented fields: {lost:#?}");
}

/// Returns true if the manual shows the last name of a path, as code or in JSON.
fn is_documented(field: &str) -> bool {
    let path = field.split([':', ' ']).next().unwrap_or_default().trim_end_matches("[]");
    let name = path.rsplit('.').next().unwrap_or_default();
    let spellings = [format!("`{name}`"), format!("`{name}[]"), format!("\"{name}\"")];
    spellings.iter().any(|spelling| MANUAL.contains(spelling))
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

#[test]
fn only_fields_of_the_manual_are_documented() {
    assert!(is_documented(".findings[]: object") && is_documented(".findings[].kind: string"));
    assert!(!is_documented(".findings[].no-such-field"));
}
