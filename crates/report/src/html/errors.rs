//! The errors of the clients, by kind, with the fate that each error was given.
//!
//! Texts that differ only in numbers are the same kind.

use super::facts::OperationEnd;
use std::{cmp::Reverse, collections::BTreeMap};

/// The maximal length of a text that is compared and shown.
const SHOWN_MAX: usize = 160;

/// One kind of error.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ErrorKind {
    /// `fail` or `info`.
    pub fate: OperationEnd,
    /// The operation.
    pub operation: &'static str,
    /// The text, its numbers replaced.
    pub text: String,
}

/// The number of errors of each kind.
#[derive(Debug, Default)]
pub struct Errors(BTreeMap<ErrorKind, u64>);

impl Errors {
    /// Counts a completion, unless it is a success.
    pub fn count(&mut self, operation: &'static str, fate: OperationEnd, error: &str) {
        if fate != OperationEnd::Ok {
            let kind = ErrorKind { fate, operation, text: without_numbers(error) };
            *self.0.entry(kind).or_default() += 1;
        }
    }

    /// Returns the kinds with their counts, the most frequent first.
    pub fn by_kind(&self) -> Vec<(&ErrorKind, u64)> {
        let mut counts: Vec<_> = self.0.iter().map(|(kind, count)| (kind, *count)).collect();
        counts.sort_by_key(|it| Reverse(it.1));
        counts
    }
}

/// Replaces every number by `#`.
fn without_numbers(text: &str) -> String {
    let mut plain = String::new();
    for character in text.chars() {
        match character {
            '0'..='9' if plain.ends_with('#') => {}
            '0'..='9' => plain.push('#'),
            other => plain.push(other),
        }
    }
    let cut: String = plain.chars().take(SHOWN_MAX).collect();
    if cut.len() < plain.len() { format!("{cut}…") } else { cut }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_that_differ_in_numbers_are_one_kind() {
        use OperationEnd::{Fail, Info};
        let mut errors = Errors::default();
        errors.count("put", Info, "no answer in 2000 ms");
        errors.count("put", Fail, "not leader of region 12");
        errors.count("put", Fail, "not leader of region 7");
        errors.count("put", OperationEnd::Ok, "");
        let counted: Vec<_> =
            errors.by_kind().into_iter().map(|(kind, n)| (kind.fate, &*kind.text, n)).collect();
        assert_eq!(counted, [(Fail, "not leader of region #", 2), (Info, "no answer in # ms", 1)]);
    }
}
