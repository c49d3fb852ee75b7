//! Removes the padding of generated values before they are displayed.

/// The smallest number of dots at a value's end that count as padding.
const PADDING_MIN: usize = 4;

/// A value's text without the dots that pad it to its length.
pub(crate) fn unpadded(text: &str) -> &str {
    let trimmed = text.trim_end_matches('.');
    if trimmed.is_empty() || text.len() - trimmed.len() < PADDING_MIN { text } else { trimmed }
}
