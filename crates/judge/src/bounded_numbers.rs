//! Refuses JSON whose integers no run can have counted: a verdict may be somebody else's, and what
//! is done with its numbers must not overflow.
//!
//! In: the bytes of a JSON text. Out: the same bytes, or an error at the first integer of more than
//! [`DIGITS_MAX`] digits. Fractions and strings may be as long as they like.

use std::io::{self, Read};

/// The number of digits of the largest integers: nanoseconds of a hundred days.
const DIGITS_MAX: u32 = 16;

/// A reader of JSON that refuses large integers.
pub struct BoundedNumbers<R> {
    source: R,
    place: Place,
}

/// The meaning of the next byte.
#[derive(Clone, Copy)]
enum Place {
    /// Behind so many digits of an integer; 0 between values.
    Integer(u32),
    /// In the fraction or exponent of a number.
    Fraction,
    String,
    /// Behind a backslash in a string.
    Escape,
}

impl<R> BoundedNumbers<R> {
    /// Bounds the numbers of this text.
    pub fn new(source: R) -> Self {
        Self { source, place: Place::Integer(0) }
    }
}

impl<R: Read> Read for BoundedNumbers<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.source.read(buffer)?;
        for byte in &buffer[..length] {
            self.place = match (self.place, byte) {
                (Place::String, b'\\') => Place::Escape,
                (Place::String, b'"') => Place::Integer(0),
                (Place::Escape | Place::String, _) | (_, b'"') => Place::String,
                (Place::Integer(digits), b'0'..=b'9') if digits < DIGITS_MAX => {
                    Place::Integer(digits + 1)
                }
                (Place::Integer(_), b'0'..=b'9') => {
                    let why = format!("it has a number of more than {DIGITS_MAX} digits");
                    return Err(io::Error::new(io::ErrorKind::InvalidData, why));
                }
                (Place::Integer(1..), b'.' | b'e' | b'E')
                | (Place::Fraction, b'0'..=b'9' | b'-' | b'+' | b'e' | b'E') => Place::Fraction,
                _ => Place::Integer(0),
            };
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
            "[0.12345678901234567890123, 1.7976931348623157e308, 5e-3244444444444444444444]",
            r#"{"99999999999999999999":"99999999999999999999\"99999999999999999999\\"}"#,
        ] {
            assert!(is_fine(fine), "{fine}");
        }
        for invalid in [
            "[10000000000000000]",
            r#"{"a\\":10000000000000000}"#,
            "-18446744073709551615",
            "[0.5,18446744073709551615]",
            "99999999999999999999.5",
        ] {
            assert!(!is_fine(invalid), "{invalid}");
        }
    }
}
