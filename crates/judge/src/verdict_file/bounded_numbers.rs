//! Refuses JSON whose integers no run can have counted: a verdict may be somebody else's, and what
//! is done with its numbers must not overflow.
//!
//! In: the bytes of a JSON text. Out: the same bytes, or an error at the first integer that is too
//! large. A time, in a field whose name ends with `-ns` or `_ns`, may be any that a history can
//! have: below 2^63, so two can still be added. So may the timestamp of a replica's lock. Other integers are counts, of which many are
//! added. Fractions and strings may be as long as they like.

use histories::order::TIME_NS_MAX;
use std::io::{self, Read};

/// The largest integer that is not a time.
const COUNT_MAX: u64 = 9_999_999_999_999_999;
/// The fields that map names from a history to counts, so a name in them cannot make a time.
const COUNTS_BY_NAME: [&[u8]; 4] = [b"planned", b"counts", b"cells", b"covered"];
/// The field with the start-ts of a lock that only some replicas hold.
const LOCK: &[u8] = b"locked";
/// The number of bytes that are kept of a string, enough for any field's name.
const NAME_BYTES_MAX: usize = 64;

/// A reader of JSON that refuses large integers.
pub struct BoundedNumbers<R> {
    source: R,
    place: Place,
    /// The beginning of the last string, which names the field of a number that follows.
    name: Vec<u8>,
    is_in_counts: bool,
}

/// The meaning of the next byte.
#[derive(Clone, Copy)]
enum Place {
    Between,
    /// Behind digits with this value.
    Integer(u64),
    /// In the fraction or exponent of a number.
    Fraction,
    String,
    /// Behind a backslash in a string.
    Escape,
}

impl<R> BoundedNumbers<R> {
    /// Bounds the numbers of this text.
    pub fn new(source: R) -> Self {
        Self { source, place: Place::Between, name: Vec::new(), is_in_counts: false }
    }

    fn after(&mut self, byte: u8) -> io::Result<Place> {
        Ok(match (self.place, byte) {
            (Place::String, b'"') => Place::Between,
            (place @ (Place::String | Place::Escape), _) => {
                if self.name.len() < NAME_BYTES_MAX {
                    self.name.push(byte);
                }
                let escapes = byte == b'\\' && matches!(place, Place::String);
                if escapes { Place::Escape } else { Place::String }
            }
            (_, b'"') => {
                self.name.clear();
                Place::String
            }
            (_, b'{' | b'}' | b'[') => {
                // An escape could spell any name.
                let is_counts = COUNTS_BY_NAME.contains(&&*self.name) || self.name.contains(&b'\\');
                self.is_in_counts = byte == b'{' && is_counts;
                self.name.clear();
                Place::Between
            }
            (Place::Between, b'0'..=b'9') => self.integer(0, byte)?,
            (Place::Integer(before), b'0'..=b'9') => self.integer(before, byte)?,
            (Place::Integer(_), b'.' | b'e' | b'E')
            | (Place::Fraction, b'0'..=b'9' | b'-' | b'+' | b'e' | b'E') => Place::Fraction,
            _ => Place::Between,
        })
    }

    /// Appends a digit to an integer.
    fn integer(&self, before: u64, digit: u8) -> io::Result<Place> {
        let value = before.saturating_mul(10).saturating_add(u64::from(digit - b'0'));
        let is_time = || {
            (matches!(self.name[..], [.., b'-' | b'_', b'n', b's']) || self.name == LOCK)
                && !self.is_in_counts
        };
        if value <= COUNT_MAX || value <= TIME_NS_MAX && is_time() {
            return Ok(Place::Integer(value));
        }
        let what =
            if is_time() { "a time of 2^63 ns or more" } else { "a number of more than 16 digits" };
        Err(io::Error::new(io::ErrorKind::InvalidData, format!("it has {what}")))
    }
}

impl<R: Read> Read for BoundedNumbers<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.source.read(buffer)?;
        for &byte in &buffer[..length] {
            self.place = self.after(byte)?;
        }
        Ok(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_fine(json: &str) -> bool {
        // A byte at a time, so that every state meets the end of a buffer.
        let bytes = json
            .as_bytes()
            .chunks(1)
            .fold(Box::new(io::empty()) as Box<dyn Read>, |before, byte| {
                Box::new(before.chain(byte))
            });
        let whole = io::read_to_string(BoundedNumbers::new(bytes));
        whole.is_ok_and(|read| read == json)
    }

    #[test]
    fn integers_are_bounded_and_nothing_else_is() {
        for fine in [
            r#"{"a":9999999999999999,"b":[1,-9999999999999999]}"#,
            r#"{"planned":{"a":1},"ended-ns":9223372036854775807,"b":{"at_ns":1700000000000000000}}"#,
            "[0.12345678901234567890123, 1.7976931348623157e308, 5e-3244444444444444444444]",
            r#"{"99999999999999999999":"99999999999999999999\"99999999999999999999\\"}"#,
        ] {
            assert!(is_fine(fine), "{fine}");
        }
        for invalid in [
            "[10000000000000000]",
            r#"{"a\\":10000000000000000}"#,
            r#"{"at_ns":9223372036854775808}"#,
            r#"{"at_ns":1,"transactions":10000000000000000}"#,
            r#"{"planned":{"a":1,"b_ns":10000000000000000}}"#,
            r#"{"pl\u0061nned":{"b_ns":10000000000000000}}"#,
            r#"{"operations":{"a_ns":[10000000000000000,0,0]}}"#,
            "-18446744073709551615",
            "[0.5,18446744073709551615]",
            "99999999999999999999.5",
        ] {
            assert!(!is_fine(invalid), "{invalid}");
        }
    }

    #[test]
    fn a_replica_may_hold_a_lock_with_a_real_timestamp() {
        let lock = histories::fault::ReplicaEntry::Locked(471_588_533_759_115_267);
        assert!(is_fine(&serde_json::to_string(&lock).expect("JSON")));
        assert!(!is_fine(r#"{"counts":{"locked":471588533759115267}}"#));
    }

    #[test]
    fn the_verdict_of_every_history_is_readable_with_the_largest_times() {
        let corpus =
            std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../histories/corpus");
        let late = tempfile::NamedTempFile::new().expect("a file");
        let mut checked = 0;
        for file in std::fs::read_dir(corpus).expect("a folder").flatten() {
            let text = std::fs::read_to_string(file.path()).expect("text");
            let lines: Result<Vec<serde_json::Value>, _> = text.lines().map(str::parse).collect();
            let Ok(mut lines) = lines else { continue };
            let Some(last) = lines.iter().filter_map(|it| it["time"].as_u64()).max() else {
                continue;
            };
            for time in lines.iter_mut().filter_map(|it| it.get_mut("time")) {
                *time = (TIME_NS_MAX - last + time.as_u64().expect("a time")).into();
            }
            let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
            std::fs::write(&late, lines.join("\n") + "\n").expect("written");
            let Ok(verdict) = crate::check_history(late.path(), &crate::Judging::default()) else {
                continue;
            };
            let json = serde_json::to_string(&verdict).expect("JSON");
            io::read_to_string(BoundedNumbers::new(json.as_bytes())).expect(&json);
            checked += usize::from(json.contains(&TIME_NS_MAX.to_string()));
        }
        assert!(checked > 150, "{checked}");
    }
}
