//! Removes the keys and values of other applications from an error or a log message.
//!
//! Each becomes `?`, as in TiKV's own redaction. A bound in a region's description is clamped
//! instead, so that the timeline still finds the regions of our keys. Redacting twice changes
//! nothing more.

use super::{
    OwnKeys,
    tokens::{self, Token, hex_bytes, listed_bytes, unescaped},
};
use client::pd_http::to_hex;

/// What stands for a key or a value of another application.
pub const REDACTED: &str = "?";
/// Endings of the labels of a key or a value.
const DATA: [&str; 7] = ["key", "value", "primary", "primary_lock", "prefix", "hex", "_val"];
/// Endings of the labels that data, a number or a sentence may follow.
const PERHAPS_DATA: [&str; 8] =
    ["keys", "values", "secondaries", "range", "ranges", "bound", "bounds", "data"];
/// Labels of a string that is a sentence.
const SENTENCES: [&str; 9] =
    ["cause", "desc", "details", "err", "error", "message", "msg", "reason", "state"];
/// Words that a number follows.
const NUMBERED: [&str; 6] = ["index", "peer", "region", "store", "term", "ts"];
/// Words with a slash on which the diagnosis of an exit depends.
const WITH_SLASH: [&str; 2] = ["input/output", "i/o"];
/// Deeper strings are redacted whole, which bounds the recursion.
const DEPTH_MAX: usize = 4;

/// Where a text comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// The response to a request of ours. Only what looks like data is removed.
    Error,
    /// A server's log or a client's text, which may quote any key. Only plain words and numbers
    /// are kept.
    Log,
}

/// What a label says about the token that follows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Expected {
    Anything,
    Number,
    Sentence,
    PerhapsData,
    Data,
    Bound,
}

impl Expected {
    /// Reads a label that has a colon or an equals sign.
    pub(super) fn after_label(label: &str) -> Self {
        let label = label.to_ascii_lowercase();
        let ends_with = |endings: &[&str]| endings.iter().any(|ending| label.ends_with(ending));
        match label.as_str() {
            "start_key" | "end_key" => Self::Bound,
            _ if ends_with(&DATA) => Self::Data,
            "start" | "end" => Self::PerhapsData,
            _ if ends_with(&PERHAPS_DATA) => Self::PerhapsData,
            label if SENTENCES.contains(&label) => Self::Sentence,
            _ => Self::Number,
        }
    }

    /// Reads a word of a sentence.
    fn after_word(word: &str) -> Self {
        match Self::after_label(word) {
            _ if NUMBERED.contains(&word) => Self::Number,
            _ if word == "start" || word == "end" => Self::Anything,
            Self::Bound | Self::Data | Self::PerhapsData => Self::PerhapsData,
            _ => Self::Anything,
        }
    }

    pub(super) fn may_be_data(self) -> bool {
        matches!(self, Self::PerhapsData | Self::Data | Self::Bound)
    }
}

/// The state between two tokens.
struct Scanner<'a> {
    keys: &'a OwnKeys,
    origin: Origin,
    /// The number of strings around the text.
    depth: usize,
    expected: Expected,
    /// The number of open brackets since a label of data.
    data_brackets: usize,
    /// The length of `kept` after the last bracket that closed data.
    data_end: Option<usize>,
    kept: String,
}

impl OwnKeys {
    /// Returns an error of a server or a client library without the keys of others.
    pub fn redact_error(&self, error: &str) -> String {
        self.redact(error, Origin::Error, 0)
    }

    pub(super) fn redact(&self, mut text: &str, origin: Origin, depth: usize) -> String {
        let mut scanner = Scanner {
            keys: self,
            origin,
            depth,
            expected: Expected::Anything,
            data_brackets: 0,
            data_end: None,
            kept: String::with_capacity(text.len()),
        };
        while let Some((token, rest)) = tokens::first(text) {
            text = match token {
                Token::Word(word) => &text[scanner.word(word, rest)..],
                Token::Quoted { quote, inner } => scanner.quoted(quote, inner, rest),
                Token::Bytes(items) => {
                    scanner.bytes(items);
                    rest
                }
                Token::Separator(character) => {
                    scanner.separator(character);
                    rest
                }
            };
        }
        scanner.kept
    }

    /// Returns true for a key of ours in hexadecimal or with escapes.
    pub(super) fn is_written_as(&self, text: &str) -> bool {
        hex_bytes(text).is_some_and(|key| self.contains(&key)) || self.contains(&unescaped(text))
    }
}

impl Scanner<'_> {
    fn take_expected(&mut self) -> Expected {
        let expected = std::mem::replace(&mut self.expected, Expected::Anything);
        if self.data_brackets > 0 { Expected::Data } else { expected }
    }

    /// Returns true if a bracket here would hold the second bound of `KeyRange[start]:[end]`.
    fn continues_range(&self) -> bool {
        self.data_end.is_some_and(|end| matches!(self.kept[end..].trim(), ":" | "-" | "," | ".."))
    }

    fn separator(&mut self, character: char) {
        match character {
            '[' | '(' | '{' => {
                let opens_data = match self.take_expected() {
                    Expected::Data | Expected::Bound => true,
                    Expected::PerhapsData => character == '[' || !self.kept.ends_with(' '),
                    _ => character == '[' && self.continues_range(),
                };
                self.data_brackets += usize::from(opens_data);
            }
            ']' | ')' | '}' => {
                self.expected = Expected::Anything;
                self.data_end = (self.data_brackets > 0).then_some(self.kept.len() + 1);
                self.data_brackets = self.data_brackets.saturating_sub(1);
            }
            ',' | ';' | '\n' => self.expected = Expected::Anything,
            _ => {}
        }
        self.kept.push(character);
    }

    fn bytes(&mut self, items: &str) {
        let readings = listed_bytes(items);
        // A list of stores or peers has small numbers.
        let looks_like_data = readings[0].len() > 2 && readings[0].iter().any(|byte| *byte >= b' ');
        let is_data =
            self.take_expected().may_be_data() || looks_like_data || self.continues_range();
        let is_kept = !is_data || readings.iter().any(|key| self.keys.contains(key));
        self.kept.extend(["[", if is_kept { items } else { REDACTED }, "]"]);
        self.data_end = is_data.then_some(self.kept.len());
    }

    /// Returns the text that is left.
    fn quoted<'t>(&mut self, quote: &str, inner: &str, rest: &'t str) -> &'t str {
        let expected = self.take_expected();
        if self.data_brackets == 0
            && is_name(inner)
            && !expected.may_be_data()
            && let Some(rest) = rest.strip_prefix(':')
            && (self.origin == Origin::Error || self.kept.ends_with(['{', ',']))
        {
            self.expected = Expected::after_label(inner);
            self.kept.extend([quote, inner, quote, ":"]);
            return rest;
        }
        // Rust prints an error as `Other("a sentence")`, and PD an operator as one string.
        let is_in_error = self.kept.ends_with('(') && !self.kept.ends_with("Some(");
        let is_sentence = self.origin == Origin::Error
            || expected == Expected::Sentence
            || inner.contains(' ') && (is_in_error || self.kept.is_empty() && rest.is_empty());
        let inner = if inner.is_empty() || self.keys.is_written_as(inner) && !inner.contains(' ') {
            inner.to_owned()
        } else if is_sentence && !expected.may_be_data() && self.depth < DEPTH_MAX {
            self.keys.redact(inner, self.origin, self.depth + 1)
        } else {
            REDACTED.to_owned()
        };
        self.kept.extend([quote, &inner, quote]);
        rest
    }

    /// Returns the number of bytes that it took: only the label, if the word begins with one.
    fn word(&mut self, word: &str, rest: &str) -> usize {
        let expected = self.take_expected();
        let is_data = matches!(expected, Expected::Data | Expected::Bound);
        if self.keys.is_written_as(word) {
            self.kept.push_str(word);
        } else if let Some((label, value)) = word.split_once(':')
            && is_name(label)
            && !looks_like_data(label, expected)
            && (!is_data || value.is_empty() && self.data_brackets > 0)
            && (value.is_empty() || Expected::after_label(label).may_be_data())
            && !value.starts_with(':')
        {
            // `unwrap` panics with "on an `Err` value: ".
            if !self.kept.ends_with("`Err` ") {
                self.expected = Expected::after_label(label);
            }
            self.kept.extend([label, ":"]);
            return label.len() + 1;
        } else if is_data && is_wrapper(word, rest) {
            self.expected = Expected::Data;
            self.kept.push_str(word);
        } else if expected == Expected::Bound
            && let Some(mut bound) = hex_bytes(word)
        {
            self.keys.clamp(&mut bound);
            self.kept.push_str(&to_hex(&bound).to_ascii_uppercase());
        } else if is_data && !["None", "nil", "null"].contains(&word)
            || looks_like_data(word, expected)
            || self.origin == Origin::Log && !is_plain(word)
        {
            self.kept.push_str(REDACTED);
        } else {
            let is_label = rest.trim_start().starts_with('=');
            self.expected =
                if is_label { Expected::after_label(word) } else { Expected::after_word(word) };
            self.kept.push_str(word);
        }
        word.len()
    }
}

fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text
            .chars()
            .all(|character| character.is_ascii_alphanumeric() || "_-".contains(character))
}

/// Returns true for the beginning of `Some(…)`, `Lock { … }` or `b"…"`.
fn is_wrapper(word: &str, rest: &str) -> bool {
    let is_type = is_name(word) && word.starts_with(|first: char| first.is_ascii_uppercase());
    is_type && (rest.starts_with('(') || rest.starts_with(" {"))
        || word == "b" && rest.starts_with(['"', '\'', '\\'])
}

/// Returns true for a word that has escapes, or a part in hexadecimal.
pub(super) fn looks_like_data(word: &str, expected: Expected) -> bool {
    let is_escape =
        |part: &str| part.starts_with(|first: char| first == 'x' || first.is_ascii_digit());
    let is_hex = |part: &str| {
        let digits = part.strip_prefix("0x").filter(|digits| digits.len() > 12).unwrap_or(part);
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            let is_all_hex = digits.bytes().all(|byte| byte.is_ascii_hexdigit());
            return is_all_hex && digits.len() > 7
                || digits.len() > 3 && hex_bytes(digits).is_some();
        }
        // The hexadecimal form of many ASCII keys has no letter.
        let is_ascii =
            |key: Vec<u8>| key.len() > 2 && key.iter().all(|byte| *byte >= b' ' && byte.is_ascii());
        digits.len() > u64::MAX.ilog10() as usize + 1
            || expected != Expected::Number
                && part == word
                && hex_bytes(digits).is_some_and(is_ascii)
    };
    word.split('\\').skip(1).any(is_escape)
        || expected == Expected::PerhapsData
            && hex_bytes(word.trim_end_matches(['.', ':'])).is_some()
        || word.split(|character: char| !character.is_ascii_alphanumeric()).any(is_hex)
}

/// Returns true for a word of a sentence, a number, an address, a place in the source, or the path
/// of the clients' log.
fn is_plain(word: &str) -> bool {
    let word = word.trim_end_matches(':');
    let is_source = [".rs", ".go", ".cc", ".h"]
        .iter()
        .any(|extension| word.split_once(':').is_some_and(|(file, _)| file.ends_with(extension)));
    let is_log = word.ends_with("/logs/clients.log");
    if is_source || is_log || WITH_SLASH.iter().any(|known| word.eq_ignore_ascii_case(known)) {
        return true;
    }
    let word = word.trim_start_matches("http://").trim_start_matches("https://");
    let is_numbered = |part: &str| part.starts_with(|first: char| first.is_ascii_digit());
    let has_plain_colons = word.contains("::")
        || ["PD:", "kind:", "role:"].iter().any(|label| word.starts_with(label))
        || word.split(':').skip(1).all(is_numbered);
    let is_ordinary =
        |character: char| character.is_ascii_alphanumeric() || "_-+.:!?#*µ%|".contains(character);
    has_plain_colons && word.chars().all(is_ordinary)
}
