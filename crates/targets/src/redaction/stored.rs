//! Redacts the JSON of a history's events and of the cluster's samples.
//!
//! It goes by the names of fields, so the same rule serves a run that is being recorded and the
//! files of an earlier release. The keys and values of operations are for `responses`.

use super::{OwnKeys, REDACTED, Redaction};
use histories::jsonl::Text;
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// The fields that may quote the error of a server or a client library.
const ERRORS: [&str; 8] =
    ["cause", "doubt", "error", "missing", "pd_error", "reason", "stuck", "why"];
/// The fields that quote a client program.
const OF_CLIENTS: [&str; 2] = ["malformed", "stderr"];

impl Redaction {
    /// Redacts an event's line or its value, or a sample.
    pub fn json(&self, value: &mut Value) {
        self.nested_json(value, false);
    }

    /// `is_of_client` is true within an operation, or the report on a client.
    fn nested_json(&self, value: &mut Value, mut is_of_client: bool) {
        let fields = match value {
            Value::Array(items) => {
                return items.iter_mut().for_each(|item| self.nested_json(item, is_of_client));
            }
            Value::Object(fields) => fields,
            _ => return,
        };
        is_of_client |=
            fields.contains_key("client") || fields.get("process").is_some_and(Value::is_u64);
        if let Some(keys) = &self.keys {
            hide_foreign_difference(keys, fields);
        }
        let is_region = fields.contains_key("region") || fields.contains_key("voters");
        let has_epoch = fields.contains_key("version");
        for (name, field) in fields {
            self.nested_json(field, is_of_client);
            if OF_CLIENTS.contains(&&**name) || name == "error" && is_of_client && !self.is_direct {
                replace_strings(field, &|text| self.client_text(text));
                continue;
            }
            if name == "error" {
                replace_strings(field, &|text| self.without_arguments(text));
            }
            let Some(keys) = &self.keys else { continue };
            match (name.as_str(), field) {
                ("start" | "end", bound) if has_epoch => clamp(keys, bound),
                ("bounds" | "range", Value::Array(bounds)) if is_region => {
                    for bound in bounds {
                        clamp(keys, bound);
                    }
                }
                // The first releases described the bounds in each sample.
                ("range", Value::String(described)) if is_region => described.clear(),
                ("last_words", lines) => replace_strings(lines, &|text| keys.redact_log(text)),
                ("diagnosis", Value::Object(diagnosis)) => {
                    if let Some(message) = diagnosis.get_mut("message") {
                        replace_strings(message, &|text| keys.redact_log(text));
                    }
                }
                (name, error) if ERRORS.contains(&name) => {
                    replace_strings(error, &|text| keys.redact_error(text));
                }
                _ => {}
            }
        }
    }
}

/// Replaces a foreign key on which replicas differ, and its values. Only a faulty scan returns one.
fn hide_foreign_difference(keys: &OwnKeys, fields: &mut Map<String, Value>) {
    let Some(Ok(Text(key))) = fields.get("key").map(Text::deserialize) else { return };
    let Some(Value::Array(replicas)) = fields.get_mut("replicas") else { return };
    if keys.contains(&key) {
        return;
    }
    for value in replicas.iter_mut().filter_map(|replica| replica.pointer_mut("/1/value")) {
        *value = REDACTED.into();
    }
    fields.insert("key".into(), json!(Text(keys.placeholder(&key, 0))));
}

fn clamp(keys: &OwnKeys, bound: &mut Value) {
    if let Ok(Text(mut key)) = Text::deserialize(&*bound) {
        keys.clamp(&mut key);
        *bound = json!(Text(key));
    }
}

/// Replaces a string, or each string of a list.
fn replace_strings(value: &mut Value, replace: &dyn Fn(&str) -> String) {
    match value {
        Value::String(text) => *text = replace(text),
        Value::Array(items) => items.iter_mut().for_each(|item| replace_strings(item, replace)),
        _ => {}
    }
}
