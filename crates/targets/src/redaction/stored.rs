//! Redacts the JSON of a history's events and of the cluster's samples.
//!
//! It goes by the names of fields, so the same rule serves a run that is being recorded and the
//! files of an earlier release. It never touches the keys and values of operations.

use super::{OwnKeys, Redaction};
use histories::jsonl::Text;
use serde::Deserialize;
use serde_json::{Value, json};

/// The fields that may quote the error of a server or a client library.
const ERRORS: [&str; 8] =
    ["cause", "doubt", "error", "missing", "pd_error", "reason", "stuck", "why"];
/// The fields that quote a client program.
const OF_CLIENTS: [&str; 3] = ["error", "malformed", "stderr"];

impl Redaction {
    /// Redacts an event's line or its value, or a sample.
    pub fn json(&self, value: &mut Value) {
        let fields = match value {
            Value::Array(items) => return items.iter_mut().for_each(|item| self.json(item)),
            Value::Object(fields) => fields,
            _ => return,
        };
        let is_region = fields.contains_key("region") || fields.contains_key("voters");
        let has_epoch = fields.contains_key("version");
        for (name, field) in fields {
            self.json(field);
            if let Some(client) = self.client.as_ref().filter(|_| OF_CLIENTS.contains(&&**name)) {
                replace_strings(field, &|text| client.hide_in(text));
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
                (name, error) if ERRORS.contains(&name) || OF_CLIENTS.contains(&name) => {
                    replace_strings(error, &|text| keys.redact_error(text));
                }
                _ => {}
            }
        }
    }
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
