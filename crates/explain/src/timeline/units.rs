//! The units of time and the limit on foreign text that all parts of the timeline share.

/// A millisecond in nanoseconds, which is also the resolution of the times in logs.
pub(super) const MS: u64 = 1_000_000;

pub(super) const SECOND: u64 = 1_000 * MS;

const CHARS_MAX: usize = 300;

/// Returns a server's message as an explanation quotes it.
pub(super) fn quoted(message: &str) -> String {
    if message.len() <= CHARS_MAX {
        message.into()
    } else {
        text::words::shortened(message, CHARS_MAX)
    }
}

/// Returns the beginning of a text from outside, which may have any length.
pub(super) fn cut(text: &str) -> &str {
    if text.len() <= CHARS_MAX {
        return text;
    }
    text.char_indices().nth(CHARS_MAX).map_or(text, |(at, _)| &text[..at])
}
