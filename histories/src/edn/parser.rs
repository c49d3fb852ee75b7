//! A recursive-descent parser over bytes. It knows neither files nor lines.
//!
//! Bytes that are not UTF-8 are kept as they are, so distinct values stay distinct.

use super::error::EdnError;
use super::numbers::plain_number;
use super::strings;
use super::value::{Kind, NodeId, Tape};
use crate::error::excerpt;
use crate::limits::{DEPTH_MAX, ELEMENTS_MAX, Limit};

/// The syntax of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialect {
    Edn,
    /// Colons are white space like commas, `null` is nil, and there are no symbols.
    Json,
}

/// Reads values one after another.
#[derive(Debug)]
pub(crate) struct Parser<'a> {
    text: &'a [u8],
    at: usize,
    dialect: Dialect,
    classes: &'static [Class; 256],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Class {
    Token,
    Space,
    Delimiter,
    /// The first byte of a character that may be Unicode white space.
    Wide,
}

static EDN: [Class; 256] = classes(Class::Token);
static JSON: [Class; 256] = classes(Class::Space);

const fn classes(colon: Class) -> [Class; 256] {
    let mut classes = [Class::Token; 256];
    let mut byte = 0;
    while byte < 256 {
        classes[byte] = match byte as u8 {
            b' ' | b',' | b'\t'..=b'\r' => Class::Space,
            b';' | b'[' | b']' | b'(' | b')' | b'{' | b'}' | b'"' => Class::Delimiter,
            0xc2 | 0xe1..=0xe3 => Class::Wide,
            b':' => colon,
            _ => Class::Token,
        };
        byte += 1;
    }
    classes
}

impl<'a> Parser<'a> {
    pub(crate) fn new(text: &'a [u8], dialect: Dialect) -> Self {
        let classes = if dialect == Dialect::Json { &JSON } else { &EDN };
        Self { text, at: 0, dialect, classes }
    }

    /// The number of bytes consumed.
    pub(crate) fn offset(&self) -> usize {
        self.at
    }

    pub(crate) fn rest(&self) -> &'a [u8] {
        &self.text[self.at..]
    }

    /// The next significant byte; `None` at the end.
    pub(crate) fn peek(&mut self) -> Result<Option<u8>, EdnError> {
        self.peek_at(0)
    }

    /// Consumes the bracket that [`Self::peek`] returned.
    pub(crate) fn bracket(&mut self) {
        self.at += 1;
    }

    /// Appends the next value to a tape.
    #[inline]
    pub(crate) fn value(&mut self, tape: &mut Tape) -> Result<NodeId, EdnError> {
        if let Some(b'0'..=b'9' | b':') = self.peek_at(0)? {
            let token = self.token();
            return self.atom(token, tape);
        }
        self.parse(0, Some(tape))
    }

    /// Consumes the next value without storing it, and returns its text.
    pub(crate) fn skip(&mut self) -> Result<&'a [u8], EdnError> {
        self.peek()?;
        let start = self.at;
        self.parse(0, None)?;
        Ok(&self.text[start..self.at])
    }

    /// Enters the next value if it is a map, which may have a tag.
    pub(crate) fn enter_map(&mut self) -> Result<bool, EdnError> {
        if self.peek()? == Some(b'#') && self.rest().get(1).is_some_and(u8::is_ascii_alphabetic) {
            self.token();
        }
        let is_map = self.peek()?.ok_or(EdnError::Torn)? == b'{';
        self.at += usize::from(is_map);
        Ok(is_map)
    }

    /// The name of the next field of the entered map, whose value the caller must consume; `None`
    /// at the end of the map. The name is empty if the key is not a keyword (in JSON, a string).
    #[inline]
    pub(crate) fn field(&mut self) -> Result<Option<&'a [u8]>, EdnError> {
        let next = self.peek_at(0)?.ok_or(EdnError::Torn)?;
        let start = self.at;
        let name = match (next, self.dialect) {
            (b'}', _) => {
                self.at += 1;
                return Ok(None);
            }
            (b':', _) => &self.token()[1..],
            (b'"', Dialect::Json) => self.string()?,
            _ => &self.skip()?[..0],
        };
        let key = &self.text[start..self.at];
        if self.peek_at(0)? == Some(b'}') {
            return Err(key_without_value(key));
        }
        Ok(Some(name))
    }

    #[inline]
    fn peek_at(&mut self, depth: usize) -> Result<Option<u8>, EdnError> {
        let mut at = self.at;
        while let Some(&byte) = self.text.get(at) {
            match self.classes[usize::from(byte)] {
                Class::Space => at += 1,
                class => {
                    self.at = at;
                    let is_plain = class != Class::Wide && byte != b';' && byte != b'#';
                    return if is_plain { Ok(Some(byte)) } else { self.peek_past_comments(depth) };
                }
            }
        }
        self.at = at;
        Ok(None)
    }

    #[cold]
    fn peek_past_comments(&mut self, depth: usize) -> Result<Option<u8>, EdnError> {
        loop {
            let rest = self.rest();
            match rest {
                [] => return Ok(None),
                [b';', ..] => self.at += memchr::memchr2(b'\n', b'\r', rest).unwrap_or(rest.len()),
                [b'#', b'_', ..] => {
                    self.at += 2;
                    self.parse(depth + 1, None)?;
                }
                [byte, ..] => match self.classes[usize::from(*byte)] {
                    Class::Space => self.at += 1,
                    Class::Wide if wide_space(rest) > 0 => self.at += wide_space(rest),
                    _ => return Ok(Some(*byte)),
                },
            }
        }
    }

    fn parse(&mut self, depth: usize, tape: Option<&mut Tape>) -> Result<NodeId, EdnError> {
        if depth > DEPTH_MAX {
            return Err(EdnError::Exceeds(Limit::Depth));
        }
        match self.peek_at(depth)?.ok_or(EdnError::Torn)? {
            b'[' => self.collection(Kind::Sequence, b']', depth, tape),
            b'(' => self.collection(Kind::Sequence, b')', depth, tape),
            b'{' => self.collection(Kind::Map, b'}', depth, tape),
            b'"' => {
                let contents = self.string()?;
                let Some(tape) = tape else { return Ok(NodeId::default()) };
                Ok(tape.atom(Kind::Text, &strings::unescaped(contents)?))
            }
            b'#' if !self.rest().starts_with(b"##") => self.dispatch(depth, tape),
            closing @ (b']' | b')' | b'}') => {
                Err(EdnError::Unexpected(format!("unexpected {}", char::from(closing))))
            }
            _ => {
                let token = self.token();
                tape.map_or(Ok(NodeId::default()), |tape| self.atom(token, tape))
            }
        }
    }

    /// A value that begins with `#`: a set, a namespaced map or a tagged value.
    fn dispatch(&mut self, depth: usize, mut tape: Option<&mut Tape>) -> Result<NodeId, EdnError> {
        if self.rest().starts_with(b"#{") {
            self.at += 1;
            return self.collection(Kind::Set, b'}', depth, tape);
        }
        let tag = self.token();
        let value = self.parse(depth + 1, tape.as_deref_mut())?;
        if let (Some(namespace), Some(tape)) = (tag.strip_prefix(b"#:"), tape)
            && tape.get(value).kind() == Kind::Map
        {
            tape.qualify(value, namespace);
        }
        Ok(value)
    }

    fn collection(
        &mut self,
        kind: Kind,
        closing: u8,
        depth: usize,
        mut tape: Option<&mut Tape>,
    ) -> Result<NodeId, EdnError> {
        self.at += 1;
        let id = tape.as_mut().map_or_default(|tape| tape.open(kind));
        let (mut elements, mut last) = (0, self.at);
        loop {
            match (self.peek_at(depth)?.ok_or(EdnError::Torn)?, tape.as_deref_mut()) {
                (next, _) if next == closing => break,
                // Most elements are numbers and keywords, which need no recursion.
                (b'0'..=b'9' | b':', Some(tape)) => {
                    last = self.at;
                    let token = self.token();
                    self.atom(token, tape)?
                }
                (_, tape) => {
                    last = self.at;
                    self.parse(depth + 1, tape)?
                }
            };
            elements += 1;
            if tape.as_ref().is_some_and(|tape| tape.len() > ELEMENTS_MAX) {
                return Err(EdnError::Exceeds(Limit::Elements));
            }
        }
        if kind == Kind::Map && elements % 2 == 1 {
            return Err(key_without_value(self.text[last..self.at].trim_ascii_end()));
        }
        self.at += 1;
        if let Some(tape) = tape {
            tape.close(id, elements);
        }
        Ok(id)
    }

    fn string(&mut self) -> Result<&'a [u8], EdnError> {
        let contents = strings::contents(&self.rest()[1..])?;
        self.at += contents.len() + 2;
        Ok(contents)
    }

    #[inline(always)]
    #[expect(clippy::inline_always, reason = "a call costs as much as a short token")]
    fn token(&mut self) -> &'a [u8] {
        let rest = self.rest();
        // A character literal may be a delimiter or a space.
        let mut end = if rest[0] == b'\\' { rest.len().min(2) } else { 1 };
        while let Some(&byte) = rest.get(end) {
            let class = self.classes[usize::from(byte)];
            if class != Class::Token && (class != Class::Wide || wide_space(&rest[end..]) > 0) {
                break;
            }
            end += 1;
        }
        self.at += end;
        &rest[..end]
    }

    #[inline(always)]
    #[expect(clippy::inline_always, reason = "a call costs as much as a short token")]
    fn atom(&self, token: &[u8], tape: &mut Tape) -> Result<NodeId, EdnError> {
        let (kind, bytes) = match (token, self.dialect) {
            ([b'1'..=b'9', digits @ ..], _) if digits.iter().all(u8::is_ascii_digit) => {
                (Kind::Number, token)
            }
            (b"0", _) => (Kind::Number, token),
            ([b':', name @ ..], _) => (Kind::Keyword, name),
            (b"nil", Dialect::Edn) | (b"null", Dialect::Json) => (Kind::Nil, &token[..0]),
            (b"true" | b"false", _) | ([b'\\' | b'#', ..], Dialect::Edn) => (Kind::Literal, token),
            _ => return self.number_or_symbol(token, tape),
        };
        Ok(tape.atom(kind, bytes))
    }

    fn number_or_symbol(&self, token: &[u8], tape: &mut Tape) -> Result<NodeId, EdnError> {
        match std::str::from_utf8(token).ok().and_then(plain_number) {
            Some(number) => Ok(tape.atom(Kind::Number, number.as_bytes())),
            None if self.dialect == Dialect::Edn => Ok(tape.atom(Kind::Symbol, token)),
            None if self.rest().is_empty() => Err(EdnError::Torn),
            None => Err(EdnError::Unexpected(format!("{} is not a JSON value", excerpt(token)))),
        }
    }
}

/// The length of the Unicode white space that a text begins with, or 0.
#[cold]
fn wide_space(text: &[u8]) -> usize {
    let first = text[..text.len().min(3)].utf8_chunks().next();
    let first = first.and_then(|chunk| chunk.valid().chars().next());
    first.filter(|character| character.is_whitespace()).map_or(0, char::len_utf8)
}

fn key_without_value(key: &[u8]) -> EdnError {
    EdnError::Unexpected(format!("a map with the key {} and no value for it", excerpt(key)))
}
