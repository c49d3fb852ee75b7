//! Redacts the lines of a server's log, in the text or the JSON format.
//!
//! A field keeps its value only if that is a number or a key of ours, or if the field is known to
//! describe an error or a region. Those fields and the message are redacted word by word. No line
//! is dropped, so an explanation can cite the same line in the server's own log.

use super::{
    OwnKeys,
    text::{Expected, Origin, REDACTED, looks_like_data},
};
use histories::log_fields::{group, unquoted};
use serde_json::{Map, Value};

/// The last words of the names of fields that describe something.
const DESCRIPTIONS: [&str; 27] = [
    "addr",
    "address",
    "backtrace",
    "caller",
    "changes",
    "code",
    "command",
    "epoch",
    "err",
    "error",
    "leader",
    "level",
    "location",
    "message",
    "name",
    "operator",
    "peer",
    "peers",
    "reason",
    "recover",
    "region",
    "regions",
    "role",
    "stack",
    "state",
    "type",
    "version",
];
/// The last words of the names of fields whose numbers can be long.
const LONG_NUMBERS: [&str; 4] = ["id", "index", "term", "ts"];

impl OwnKeys {
    /// Returns the lines of a log without the keys and values of others.
    pub fn redact_log(&self, lines: &str) -> String {
        let lines = lines.split('\n').map(|line| {
            let formatted = self.text_line(line).or_else(|| self.json_line(line));
            formatted.unwrap_or_else(|| self.redact(line, Origin::Log, 0))
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    fn text_line(&self, mut line: &str) -> Option<String> {
        let time = group(&mut line).filter(|time| is_time(time))?;
        let mut kept = format!("[{time}]");
        let mut heads = ["level", "caller", "message"].into_iter();
        while let Some(field) = group(&mut line) {
            let (name, written) = match (heads.next(), field.split_once('=')) {
                (None, Some((name, value))) => (name.trim_matches('"'), value),
                (head, _) => (head.unwrap_or_default(), field),
            };
            kept.extend([" [", &field[..field.len() - written.len()]]);
            let value = unquoted(written);
            match self.field(name, &value) {
                redacted if redacted == value => kept.push_str(written),
                redacted if redacted == REDACTED => kept.push_str(REDACTED),
                redacted => kept.push_str(&Value::from(redacted).to_string()),
            }
            kept.push(']');
        }
        // The rest is a field that was cut, perhaps in a key.
        if !line.trim().is_empty() {
            kept.extend([" ", REDACTED]);
        }
        Some(kept)
    }

    fn json_line(&self, line: &str) -> Option<String> {
        let mut fields: Map<String, Value> = serde_json::from_str(line).ok()?;
        fields.get("time")?.as_str().filter(|time| is_time(time))?;
        for (name, value) in fields.iter_mut().filter(|(name, _)| *name != "time") {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            let redacted = self.field(name, &text);
            if redacted != text {
                *value = redacted.into();
            }
        }
        Some(Value::from(fields).to_string())
    }

    fn field(&self, name: &str, value: &str) -> String {
        let last_word = name.rsplit(['_', '-', ' ']).next().unwrap_or_default();
        let is_data = Expected::after_label(name).may_be_data();
        if !is_data && DESCRIPTIONS.contains(&last_word) && !is_quantity(value) {
            return self.redact(value, Origin::Log, 0);
        }
        let is_numbered = LONG_NUMBERS.contains(&last_word) || DESCRIPTIONS.contains(&last_word);
        let expected = if is_numbered { Expected::Number } else { Expected::Anything };
        let is_kept = ["", "true", "false"].contains(&value)
            || self.is_written_as(value) && !value.contains(' ')
            || !is_data && is_quantity(value) && !looks_like_data(value, expected);
        if is_kept { value } else { REDACTED }.to_owned()
    }
}

fn is_time(text: &str) -> bool {
    text.contains(':')
        && text.chars().all(|next| next.is_ascii_digit() || "/-+:. TZ".contains(next))
}

/// Returns true for a number, perhaps with a unit.
fn is_quantity(text: &str) -> bool {
    let unit = text.trim_start_matches(|next: char| next.is_ascii_digit() || next == '.');
    unit.len() < text.len() && ["", "ns", "µs", "ms", "s", "KiB", "MiB", "GiB"].contains(&unit)
}
