//! Shortens a program's output for an error message.

/// The most characters that are kept of a program's error.
const EXCERPT_CHARS_MAX: usize = 1_000;

/// The beginning of a program's text, which can be of any length.
pub(crate) fn excerpt(text: &str) -> String {
    match text.char_indices().nth(EXCERPT_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
