//! The spelling of labels, which name runs and their folders.

/// Returns a text without characters that a folder's name cannot have.
pub(crate) fn label_part(text: &str) -> String {
    let words = text.split(|c: char| !(c.is_ascii_alphanumeric() || matches!(c, '-' | '_')));
    let words = words.map(|word| word.trim_matches('-')).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-")
}
