//! Streams the top-level values of a file: one after another, or the elements of one vector or list.
//!
//! A value that reaches the end of the window is parsed again once the window has doubled. Lines
//! between values that begin with `#` or `//`, and banners such as `=== end ===`, are comments.

use super::{Dialect, EdnError, Parser};
use crate::error::ReadError;
use crate::window::Window;

/// An error this close to the end of the window may come from a character that is cut in two.
const CHARACTER_BYTES_MAX: usize = 4;

pub(crate) struct Forms<'a> {
    pub(crate) window: Window<'a>,
    dialect: Dialect,
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Beginning,
    /// Among values that nothing encloses.
    Bare,
    /// Before this closing bracket.
    Enclosed(u8),
    Closed,
}

impl<'a> Forms<'a> {
    pub(crate) fn new(window: Window<'a>, dialect: Dialect) -> Self {
        Self { window, dialect, state: State::Beginning }
    }

    /// Calls `parse` at the next value, with its line; `None` at the end. `parse` must consume the
    /// value, and is called again if the window did not hold all of it.
    pub(crate) fn next<T>(
        &mut self,
        mut parse: impl FnMut(&mut Parser<'_>, u64) -> Result<T, EdnError>,
    ) -> Result<Option<T>, ReadError> {
        loop {
            let mut parser = Parser::new(self.window.rest(), self.dialect);
            let next = parser.peek();
            let line = self.window.line_at(parser.offset());
            let is_at_end = next == Ok(None);
            let error = match (next, self.state) {
                (Err(error), _) => error,
                (Ok(None), _) => EdnError::Torn,
                (Ok(Some(byte)), state) if after_bracket(state, byte).is_some() => {
                    self.state = after_bracket(state, byte).unwrap_or(state);
                    self.window.consume(parser.offset() + 1);
                    continue;
                }
                (Ok(Some(_)), _) if is_comment(parser.rest(), self.dialect) => {
                    let (start, rest) = (parser.offset(), parser.rest().len());
                    match memchr::memchr2(b'\n', b'\r', parser.rest()) {
                        Some(length) => self.window.consume(start + length),
                        None if self.window.extend()? => {}
                        // Extending dropped only what was consumed.
                        None => self.window.consume(start + rest),
                    }
                    continue;
                }
                (Ok(Some(_)), State::Closed) => {
                    EdnError::Unexpected("unexpected data after the end of the history".to_owned())
                }
                (Ok(Some(_)), state) => match parse(&mut parser, line) {
                    Ok(value) => {
                        self.state = if state == State::Beginning { State::Bare } else { state };
                        self.window.consume(parser.offset());
                        return Ok(Some(value));
                    }
                    Err(error) => error,
                },
            };
            let may_be_cut = error == EdnError::Torn || parser.rest().len() < CHARACTER_BYTES_MAX;
            if may_be_cut && self.window.extend()? {
                continue;
            }
            return match error {
                _ if is_at_end && !matches!(self.state, State::Enclosed(_)) => Ok(None),
                EdnError::Torn => Err(ReadError::TornTail { line }),
                EdnError::Exceeds(limit) => Err(limit.at(line)),
                EdnError::Unexpected(reason) => Err(ReadError::shape(line, reason)),
            };
        }
    }
}

/// Returns true if a text begins with a comment as other languages write it. In EDN, `#` before a
/// letter or a brace begins a value.
pub(crate) fn is_comment(text: &[u8], dialect: Dialect) -> bool {
    match text {
        [first @ (b'/' | b'=' | b'-' | b'*'), second, ..] => first == second,
        [b'#', b' ' | b'\t' | b'\r' | b'\n' | b'#' | b'!' | b'-' | b'=', ..] => true,
        [b'#', ..] => dialect == Dialect::Json,
        _ => false,
    }
}

/// The next state, if the byte opens or closes the collection that holds the history.
fn after_bracket(state: State, byte: u8) -> Option<State> {
    match (state, byte) {
        (State::Beginning, b'[') => Some(State::Enclosed(b']')),
        (State::Beginning, b'(') => Some(State::Enclosed(b')')),
        (State::Enclosed(closing), _) if byte == closing => Some(State::Closed),
        _ => None,
    }
}
