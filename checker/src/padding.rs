//! Prepares generated values for display: removes their padding, and sets their tag apart.

/// The smallest number of dots at a value's end that count as padding.
const PADDING_MIN: usize = 4;

/// A value's text without the dots that pad it to its length.
pub(crate) fn unpadded(text: &str) -> &str {
    let trimmed = text.trim_end_matches('.');
    if trimmed.is_empty() || text.len() - trimmed.len() < PADDING_MIN { text } else { trimmed }
}

/// Splits a balance or a count, such as `129 18-51`, into the number and the tag that makes the
/// value unique: its writer's client and a sequence number. Other values have no tag.
pub fn split_tag(value: &str) -> (&str, Option<&str>) {
    let is_tag = |tag: &str| {
        tag.split_once('-').is_some_and(|(a, b)| a.parse::<u64>().and(b.parse::<u64>()).is_ok())
    };
    match value.split_once(' ') {
        Some((number, tag)) if number.parse::<i64>().is_ok() && is_tag(tag) => (number, Some(tag)),
        _ => (value, None),
    }
}

/// A value for a sentence: `129 (tag 18-51)` for `129 18-51`, and any other as it is.
pub fn with_tag_apart(value: &str) -> String {
    match split_tag(value) {
        (number, Some(tag)) => format!("{number} (tag {tag})"),
        (value, None) => value.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_number_has_a_tag() {
        assert_eq!(split_tag("-129 18-51"), ("-129", Some("18-51")));
        for other in ["18-51", "1-2 3-4", "129 x", "129 18-51 3-4", ""] {
            assert_eq!(split_tag(other), (other, None));
        }
    }
}
