//! The types of settings, as their values show them: equality across spellings, and other values.

use super::fits;
use super::view::View;
use serde_json::{Value, json};

const MIB: f64 = 1_048_576.0;
/// Words that no listing reveals.
const WORDS: [(&str, &[&str]); 8] = [
    ("*.location-labels", &["zone", "zone,host"]),
    ("*.isolation-level", &["zone", "host"]),
    ("*.leader-schedule-policy", &["count", "size"]),
    ("*.key-type", &["table", "raw", "txn"]),
    ("*.log.level", &["info", "warn"]),
    ("*-version", &["v1", "v2"]),
    ("*-compression", &["lz4", "zstd", "no"]),
    ("*.blob-run-mode", &["normal", "read-only", "fallback"]),
];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Unit {
    Number,
    Bytes,
    Microseconds,
}

fn quantity(value: &Value) -> Option<(Unit, f64)> {
    match value {
        Value::String(it) if it.ends_with('B') => {
            Some((Unit::Bytes, text::units::size_bytes(it)? as f64))
        }
        Value::String(it) if it.ends_with(char::is_alphabetic) => {
            let (sign, length) = it.strip_prefix('-').map_or((1.0, &**it), |rest| (-1.0, rest));
            Some((Unit::Microseconds, sign * text::units::duration(length)?.as_micros() as f64))
        }
        Value::String(it) => Some((Unit::Number, it.parse().ok()?)),
        _ => Some((Unit::Number, value.as_f64()?)),
    }
}

/// Writes an amount with the type of another value.
fn written(amount: f64, unit: Unit, like: &Value) -> Value {
    // No operator adds microseconds to milliseconds.
    let step = if unit == Unit::Microseconds && amount > 1e3 { 1_000 } else { 1 };
    let whole = amount as u64 / step * step;
    let with = |units: [(u64, &str); 3]| {
        let exact = units.into_iter().find(|it| whole.is_multiple_of(it.0));
        exact.map(|(size, name)| format!("{}{name}", whole / size)).into()
    };
    match unit {
        Unit::Bytes => with([(1 << 20, "MiB"), (1 << 10, "KiB"), (1, "B")]),
        Unit::Microseconds => with([(1_000_000, "s"), (1_000, "ms"), (1, "us")]),
        Unit::Number if like.is_f64() => json!((amount * 1e4).round() / 1e4),
        Unit::Number if like.is_string() => whole.to_string().into(),
        Unit::Number => whole.into(),
    }
}

/// Returns true for the values that Go's encoder may leave out.
pub(super) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::Array(all) => all.is_empty(),
        Value::Object(all) => all.is_empty(),
        _ => value == "" || value == "false" || is_zero(value),
    }
}

pub(super) fn is_zero(value: &Value) -> bool {
    quantity(value).is_some_and(|it| it.1 == 0.0)
}

pub(super) fn is_negative(value: &Value) -> bool {
    quantity(value).is_some_and(|it| it.1 < 0.0)
}

pub(super) fn same(one: &Value, other: &Value) -> bool {
    if let (Some(left), Some(right)) = (one.as_object(), other.as_object()) {
        return left.keys().chain(right.keys()).all(|key| same(&one[key], &other[key]));
    }
    match (quantity(one), quantity(other)) {
        // Some settings have single precision.
        (Some((_, a)), Some((_, b))) if one.is_f64() => (a - b).abs() <= a.abs() * 1e-6,
        (Some(a), Some(b)) => a == b,
        _ => one == other || is_empty(one) && is_empty(other),
    }
}

/// Values that an operator might choose for a setting of this view. Larger ones come first.
pub(super) fn nearby(item: &str, view: &View) -> Vec<Value> {
    let value = view.get(item).unwrap_or(&Value::Null);
    let mut all = match (value, quantity(value)) {
        (_, Some((unit, amount))) => {
            amounts(unit, amount, value.is_f64()).map(|it| written(it, unit, value)).into()
        }
        (Value::Bool(it), _) => vec![json!(!it)],
        (Value::String(it), _) if let Ok(it) = it.parse::<bool>() => vec![json!((!it).to_string())],
        (Value::String(_), _) => words(item, view),
        (Value::Array(all), _) => vec![all.iter().rev().cloned().collect()],
        // An unset value has no type. The server rejects a wrong guess.
        _ if fits("*-size *-size-base *-limit *.capacity *-threshold", item) => {
            vec![json!("128MiB"), json!("64MiB")]
        }
        _ => vec![json!("3600s"), json!(true)],
    };
    all.retain(|it| !is_zero(it) && !same(it, value));
    all
}

fn amounts(unit: Unit, it: f64, is_fraction: bool) -> [f64; 4] {
    match unit {
        // Zero and huge values mean "unlimited" or "off".
        Unit::Bytes if it == 0.0 || it > 1e15 => [512.0, 256.0, 128.0, 64.0].map(|it| it * MIB),
        Unit::Microseconds if it == 0.0 => [600e6, 60e6, 10e6, 1e6],
        Unit::Number if is_fraction && it == 0.0 => [0.8, 0.5, 0.2, 0.1],
        Unit::Number if it <= 0.0 || it > 1e15 => [8.0, 4.0, 2.0, 1.0],
        Unit::Number if is_fraction => [it * 1.1, it * 1.05, it * 0.9, it / 2.0],
        Unit::Number if it < 10.0 => [it + 2.0, it + 1.0, it - 1.0, it / 2.0],
        _ => [it * 2.0, it * 1.5, it * 0.75, it / 2.0],
    }
}

/// Settings whose names end alike, such as priorities, tend to take each other's words.
fn words(item: &str, view: &View) -> Vec<Value> {
    if let Some((_, words)) = WORDS.iter().find(|it| fits(it.0, item)) {
        return words.iter().map(|it| json!(it)).collect();
    }
    let (Some((section, _)), Some((_, end))) = (item.rsplit_once('.'), item.rsplit_once('-'))
    else {
        return Vec::new();
    };
    let alike = view.iter().filter(|(name, _)| name.starts_with(section) && name.ends_with(end));
    alike.map(|(_, it)| it.clone()).filter(Value::is_string).collect()
}

/// The lower boundary of a quantity. An upper one could exhaust the machine.
pub(super) fn zero(like: &Value) -> Option<Value> {
    quantity(like).map(|(unit, _)| written(0.0, unit, like))
}

/// A number or a duration with a minus sign, as a slip of an operator or a script may give it.
pub(super) fn negative(like: &Value) -> Option<Value> {
    let (unit, amount) = quantity(like).filter(|it| it.0 != Unit::Bytes)?;
    let least = if unit == Unit::Microseconds { 1e6 } else { 1.0 };
    match written(if amount > 0.0 { amount } else { least }, unit, like) {
        Value::String(it) => Some(format!("-{it}").into()),
        number => format!("-{number}").parse().ok(),
    }
}

/// Returns false if a value, which a plan may have given, is far larger than the server's own.
pub(super) fn is_moderate(value: &Value, listed: &Value) -> bool {
    // TiKV also reads `9G` as a size.
    let size = || Some((Unit::Bytes, text::units::size_bytes(value.as_str()?)? as f64));
    let most = quantity(listed).map_or(0.0, |it| it.1 * 4.0);
    match quantity(value).or_else(size) {
        Some((Unit::Number, it)) => it.abs() <= most.max(100.0) || value == listed,
        Some((Unit::Bytes, it)) => it <= most.max(512.0 * MIB),
        _ => true,
    }
}
