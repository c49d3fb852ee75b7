//! Values that are unique and hold a number: a balance, or a count.
//!
//! Workloads write them, and the judge reads them in the history: the number, a space, and what
//! makes the value unique.

use histories::Value;

/// The money in each account of a bank at the beginning.
pub const BALANCE: i64 = 100;

/// A unique value with a number.
pub fn numbered(number: i64, unique: &Value) -> Value {
    [number.to_string().as_bytes(), b" ", unique].concat()
}

/// The number of a value; `None` if there is none.
pub fn number_of(value: &Value) -> Option<i64> {
    let digits = value.split(|byte| *byte == b' ').next()?;
    std::str::from_utf8(digits).ok()?.parse().ok()
}
