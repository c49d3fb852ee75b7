//! String literals of EDN and JSON.

use std::borrow::Cow;

use super::EdnError;

/// The contents of the string whose opening quote is just before `text`, with its escapes.
pub(super) fn contents(text: &[u8]) -> Result<&[u8], EdnError> {
    let mut at = 0;
    loop {
        let rest = text.get(at..).ok_or(EdnError::Torn)?;
        at += memchr::memchr2(b'"', b'\\', rest).ok_or(EdnError::Torn)?;
        if text[at] == b'"' {
            return Ok(&text[..at]);
        }
        at += 2;
    }
}

/// Resolves the escapes in the contents of a string.
pub(super) fn unescaped(mut rest: &[u8]) -> Result<Cow<'_, [u8]>, EdnError> {
    if !rest.contains(&b'\\') {
        return Ok(Cow::Borrowed(rest));
    }
    let mut text = Vec::with_capacity(rest.len());
    loop {
        match rest {
            [] => return Ok(Cow::Owned(text)),
            [b'\\', b'u', ..] => {
                let character = unicode(&mut rest)?;
                text.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
            }
            [b'\\', escaped, after @ ..] => {
                text.push(match escaped {
                    b'n' => b'\n',
                    b't' => b'\t',
                    b'r' => b'\r',
                    b'b' => 0x08,
                    b'f' => 0x0c,
                    other => *other,
                });
                rest = after;
            }
            [byte, after @ ..] => {
                text.push(*byte);
                rest = after;
            }
        }
    }
}

/// Consumes `\uXXXX`, or two of them that are a surrogate pair.
fn unicode(rest: &mut &[u8]) -> Result<char, EdnError> {
    let first = code_unit(rest)?;
    let is_pair = (0xd800..0xdc00).contains(&first) && rest.starts_with(b"\\u");
    let second = if is_pair { Some(code_unit(rest)?) } else { None };
    let character = char::decode_utf16(std::iter::once(first).chain(second)).next();
    let unpaired = || EdnError::Unexpected(format!("an unpaired surrogate: \\u{first:04x}"));
    character.and_then(Result::ok).ok_or_else(unpaired)
}

fn code_unit(rest: &mut &[u8]) -> Result<u16, EdnError> {
    let (escape, after) = rest.split_at(rest.len().min(6));
    *rest = after;
    let digits = String::from_utf8_lossy(&escape[2..]);
    let unit = u16::from_str_radix(&digits, 16).ok().filter(|_| escape.len() == 6);
    unit.ok_or_else(|| EdnError::Unexpected(format!("an invalid escape: \\u{digits}")))
}
