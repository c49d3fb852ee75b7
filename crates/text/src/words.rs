//! Numbers, times, lists and paragraphs as people read them.

use crate::escaped;
use std::{borrow::Cow, fmt::Display, ops::Range};
use textwrap::{Options, WordSplitter};

/// Returns a whole number in groups of three digits: "12,345".
pub fn count(number: impl Display) -> String {
    let digits = number.to_string();
    let groups = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(",")
}

/// Returns a whole number with its noun, whose plural must be regular: "1 key", "2,000 processes".
pub fn counted(number: impl Display, noun: &str) -> String {
    let number = count(number);
    let ending = match number.as_str() {
        "1" => "",
        _ if noun.ends_with('s') => "es",
        _ => "s",
    };
    format!("{number} {noun}{ending}")
}

/// Returns "a", "a and b", or "a, b and c".
pub fn listed(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// Returns a duration to a tenth of a second: "1.5 s", "2 s".
pub fn seconds(ms: u64) -> String {
    let number = format!("{:.1}", ms as f64 / 1e3);
    format!("{} s", number.trim_end_matches(".0"))
}

/// Returns a time in seconds without a unit, rounded to between one and nine decimals. It uses no
/// float, which would lose the last digits of a time since 1970.
pub fn decimal_seconds(ns: u64, decimals: u32) -> String {
    let unit_ns = 10_u64.pow(9 - decimals);
    let units_per_second = 10_u64.pow(decimals);
    let units = ns.saturating_add(unit_ns / 2) / unit_ns;
    let width = decimals as usize;
    format!("{}.{:0width$}", units / units_per_second, units % units_per_second)
}

/// Breaks a text at its spaces into lines of at most `columns`. A longer word stands alone. The text
/// is [`escaped`] first, so that it cannot begin a line of its own.
pub fn wrapped(text: &str, columns: usize) -> Vec<String> {
    let options =
        Options::new(columns).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    textwrap::wrap(&escaped(text), options).into_iter().map(Cow::into_owned).collect()
}

/// Shortens a key or a message to at most `most` characters, with `…` for what is left out.
///
/// Keys and messages mostly differ at their ends. So padding goes first, and otherwise the middle,
/// in whole words if the text has several.
pub fn shortened(text: &str, most: usize) -> String {
    let characters: Vec<char> = text.chars().collect();
    if characters.len() <= most {
        return text.to_owned();
    }
    let excess = characters.len() + 1 - most.max(1);
    let gap = padding(&characters, excess).unwrap_or_else(|| middle(&characters, excess));
    characters[..gap.start].iter().chain(&['…']).chain(&characters[gap.end..]).collect()
}

/// The first run of one character that has at least this length.
fn padding(characters: &[char], length: usize) -> Option<Range<usize>> {
    const PADDING_MIN: usize = 4;
    let mut start = 0;
    for run in characters.chunk_by(|a, b| a == b) {
        if run.len() >= length.max(PADDING_MIN) {
            return Some(start..start + run.len());
        }
        start += run.len();
    }
    None
}

/// At least `length` characters in the middle, up to the next spaces if that leaves a word.
fn middle(characters: &[char], length: usize) -> Range<usize> {
    let kept = characters.len() - length;
    let start = if characters.contains(&' ') { kept / 2 } else { kept / 3 };
    let end = start + length;
    let before = characters[..start].iter().rposition(|character| *character == ' ');
    let after = characters[end..].iter().position(|character| *character == ' ');
    before.map_or(start, |space| space + 1)..after.map_or(end, |space| end + space)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_times() {
        assert_eq!([0, 1, 12_345].map(|n| counted(n, "key")), ["0 keys", "1 key", "12,345 keys"]);
        assert_eq!(counted(2, "process"), "2 processes");
        assert_eq!([1_500, 10_000].map(seconds), ["1.5 s", "10 s"]);
        assert_eq!(decimal_seconds(1_999_500_000, 3), "2.000");
        assert_eq!(decimal_seconds(1_795_461_767_471_455_057, 9), "1795461767.471455057");
    }

    #[test]
    fn a_shortened_text_keeps_the_places_where_such_texts_differ() {
        assert_eq!(shortened("short", 5), "short");
        assert_eq!(shortened("kept/______0025/set:00011", 20), "kept/…0025/set:00011");
        assert_eq!(shortened("usertable:user6298361928784762122", 16), "usert…8784762122");
        assert_eq!(shortened(&format!("key7{}", "\0".repeat(99)), 16), "key7…");
        let message = "region 7 failed to apply an entry of its log: no such key";
        assert_eq!(shortened(message, 36), "region 7 failed … log: no such key");
        for most in 1..message.len() {
            assert!(shortened(message, most).chars().count() <= most, "{most}");
        }
    }

    #[test]
    fn lines_break_only_at_spaces_and_wide_characters_take_two_columns() {
        assert_eq!(wrapped("a pause-leader b  c", 6), ["a", "pause-leader", "b  c"]);
        assert_eq!(wrapped("漢字 漢字", 8), ["漢字", "漢字"]);
        assert_eq!(wrapped("k\nVALID", 80), ["k\\nVALID"]);
    }
}
