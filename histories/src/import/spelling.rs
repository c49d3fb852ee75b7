//! Maps typed values to the bytes that the checker compares, keeping different types apart.
//!
//! A string is its contents and any other value its canonical EDN, so that ordinary keys and values
//! read as they do in the file. Where two values would share bytes, one is marked:
//!
//! | value | bytes |
//! |---|---|
//! | `"a"`, `:a`, `[1 2]` | `a`, `:a`, `[1 2]` |
//! | a string that looks like another type: `":a"`, `"true"` | quoted |
//! | the symbol `a` | `'a` |
//! | `5` and `"5"`, if the file's first such value is a number | `5` and `"5"` |
//! | `5` and `"5"`, if it is a string | `#number 5` and `5` |
//!
//! The literal spelling, for display, is the canonical EDN of every value.

use crate::edn::{Edn, Kind, plain_number};

/// The spelling of a file's keys, or of its values.
#[derive(Debug, Default)]
pub(crate) struct Spelling {
    /// The type that owns the bare spelling of numbers.
    owner: Option<Kind>,
    pub(super) is_literal: bool,
    /// True if `""` stands for absence.
    pub(super) empty_is_nil: bool,
}

impl Spelling {
    /// Replaces `out` with the bytes of a value. Returns false for nil.
    #[inline]
    pub(crate) fn write(&mut self, value: Edn<'_>, out: &mut Vec<u8>) -> bool {
        out.clear();
        let (kind, atom) = (value.kind(), value.atom());
        match kind {
            Kind::Nil => return false,
            Kind::Text if self.empty_is_nil && atom.is_empty() => return false,
            _ if self.is_literal => value.write(out),
            Kind::Number => {
                if !self.owns_numbers(kind) {
                    out.extend_from_slice(b"#number ");
                }
                out.extend_from_slice(atom);
            }
            Kind::Text if !self.needs_quotes(atom) => out.extend_from_slice(atom),
            Kind::Symbol => {
                out.push(b'\'');
                out.extend_from_slice(atom);
            }
            _ => value.write(out),
        }
        true
    }

    fn owns_numbers(&mut self, kind: Kind) -> bool {
        *self.owner.get_or_insert(kind) == kind
    }

    fn needs_quotes(&mut self, text: &[u8]) -> bool {
        match text {
            [b':' | b'[' | b'{' | b'#' | b'"' | b'\\' | b'\'', ..]
            | b"true"
            | b"false"
            | b"nil" => true,
            [b'0'..=b'9' | b'-', ..] => is_number(text) && !self.owns_numbers(Kind::Text),
            _ => false,
        }
    }
}

/// Returns true if a text is the canonical spelling of a number.
fn is_number(text: &[u8]) -> bool {
    if text.iter().all(u8::is_ascii_digit) {
        return text == b"0" || text[0] != b'0';
    }
    let number = std::str::from_utf8(text).ok().and_then(plain_number);
    number.is_some_and(|number| number.as_bytes() == text)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::edn::{Dialect, Parser, Tape};

    #[test]
    fn different_values_get_different_bytes_whichever_comes_first() {
        let values = r###"5 "5" "05" "\"5\"" "#number 5" -1.5 "-1.5" 1/2 "1/2" a "a" :a ":a" "'a" 'a true
            "true" "nil" [5] ["5"] "[5]" #{5} "#{5}" \a "\\a" "" 08 "08" ##Inf "##Inf" "###;
        let (mut parser, mut tape) =
            (Parser::new(values.as_bytes(), Dialect::Edn), Tape::default());
        let ids: Vec<_> = std::iter::from_fn(|| parser.value(&mut tape).ok()).collect();
        assert_eq!(ids.len(), 30);
        for first in &ids {
            let mut spelling = Spelling::default();
            let spelled = std::iter::once(first).chain(&ids).map(|id| {
                let mut bytes = Vec::new();
                assert!(spelling.write(tape.get(*id), &mut bytes));
                bytes
            });
            assert_eq!(spelled.collect::<BTreeSet<_>>().len(), ids.len());
        }
    }
}
