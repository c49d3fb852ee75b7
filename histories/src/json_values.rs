//! A sequence of JSON values, on a line each or over several, or as one array.
//!
//! In: a source. Out: each value's text and the line that it begins on. The meaning of the values
//! is left to the caller.

use serde::Deserialize;

use crate::edn::{Dialect, Forms};
use crate::error::ReadError;
use crate::json_numbers::quoted_as_written;
use crate::limits::{Limit, has_too_many_elements};
use crate::window::Window;

/// A value as it is written, and the line that it begins on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct JsonValue<'a> {
    pub(crate) text: &'a [u8],
    pub(crate) line: u64,
}

impl<'a> JsonValue<'a> {
    /// Parses the value; `what` names it in the error.
    pub(crate) fn parse<T: Deserialize<'a>>(self, what: &str) -> Result<T, ReadError> {
        if has_too_many_elements(self.text) {
            return Err(Limit::Elements.at(self.line));
        }
        serde_json::from_slice(self.text).map_err(|error| {
            let line = self.line + (error.line() as u64).saturating_sub(1);
            let reason = quoted_as_written(&error.to_string(), self.text);
            let reason = reason.split(" at line ").next().unwrap_or_default();
            ReadError::shape(line, format!("{what}: {reason}"))
        })
    }
}

/// Streams the values of a source.
pub(crate) struct JsonValues<'a>(pub(crate) Forms<'a>);

impl<'a> JsonValues<'a> {
    pub(crate) fn new(window: Window<'a>) -> Self {
        Self(Forms::new(window, Dialect::Json))
    }

    /// Passes the next value to a function; `None` at the end.
    pub(crate) fn next<T>(
        &mut self,
        mut take: impl FnMut(JsonValue<'_>) -> Result<T, ReadError>,
    ) -> Result<Option<T>, ReadError> {
        self.0.next(|parser, line| Ok(take(JsonValue { text: parser.skip()?, line })))?.transpose()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn json_values(text: &str) -> (Vec<(u64, &str)>, Option<ReadError>) {
        let mut source = JsonValues::new(Window::new(text.as_bytes()));
        let mut values = Vec::new();
        loop {
            let next = source.next(|value| {
                let start = memchr::memmem::find(text.as_bytes(), value.text).expect("its text");
                Ok((value.line, &text[start..start + value.text.len()]))
            });
            match next {
                Ok(Some(value)) => values.push(value),
                end => return (values, end.err()),
            }
        }
    }

    fn lines(text: &str) -> Vec<(u64, &str)> {
        let (values, first_error) = json_values(text);
        assert!(first_error.is_none(), "{first_error:?}");
        values
    }

    #[test]
    fn values_are_found_however_they_are_laid_out() {
        let expected = [(1, "{\"a\":1}"), (2, "{\"b\":2}")];
        assert_eq!(lines("{\"a\":1}\n{\"b\":2}\n\n"), expected);
        assert_eq!(lines("[{\"a\":1},\n{\"b\":2}]\n"), expected);
        assert_eq!(lines("{\"a\":1}{\"b\":2}").len(), 2);
        assert_eq!(lines("\n{\n\"a\":1\n}\n{}"), [(2, "{\n\"a\":1\n}"), (5, "{}")]);
        assert_eq!(lines(" [ ] "), []);
    }

    #[test]
    fn torn_and_wrong_texts_are_refused_with_their_line() {
        for torn in ["{}\n{\"a\":", "{}\n{", "[{},\n{}", "[{},\n"] {
            let (_, first_error) = json_values(torn);
            assert!(
                matches!(first_error, Some(ReadError::TornTail { line: 2 })),
                "{torn}: {first_error:?}"
            );
        }
        for malformed in ["{}\n}", "[{}]\n{}", "{}\n{1}"] {
            let (_, refused) = json_values(malformed);
            assert!(
                matches!(refused, Some(ReadError::Malformed { line: 2, .. })),
                "{malformed}: {refused:?}"
            );
        }
        let deep = "[".repeat(1_000_000);
        assert!(json_values(&deep).1.is_some());
        let deep = format!("{{\"a\":{}", "[".repeat(1_000_000));
        assert!(json_values(&deep).1.is_some());
    }
}
