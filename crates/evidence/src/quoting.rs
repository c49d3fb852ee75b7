//! Makes the text of a history safe to put into a sentence. A history may be another person's file.

/// The number of characters quoted from the end of a text.
const QUOTED_MAX: usize = 800;

/// Returns the end of a text as one line. Control characters, and those that change the reading
/// direction, are escaped.
pub fn quoted(text: &str) -> String {
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    let line = lines.join(" | ");
    let length = line.chars().count();
    let mut quoted = String::new();
    if length > QUOTED_MAX {
        quoted.push('…');
    }
    for character in line.chars().skip(length.saturating_sub(QUOTED_MAX)) {
        if character.is_control() || changes_layout(character) {
            quoted.extend(character.escape_unicode());
        } else {
            quoted.push(character);
        }
    }
    quoted
}

/// Returns true for Unicode's bidirectional controls, and its separators of lines and paragraphs.
fn changes_layout(character: char) -> bool {
    matches!(
        character,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    )
}
