//! File names for text that a user or another machine chose: labels, test names, keys.
//!
//! In: any text. Out: one component of a path, so that it stays in the directory that it is joined
//! to. It is short enough to take a prefix and an extension within a file system's 255 bytes.

/// The longest text that is its own file name.
const PLAIN_BYTES_MAX: usize = 200;
/// The number of characters that remain readable in any other name.
const READABLE_CHARS_MAX: usize = 100;

/// Returns the file name for a text.
///
/// A text of letters, digits, `-`, `_` and `.` that is short and does not begin with `.` is
/// unchanged, and so is every result. Any other text gives its [`readable`] part and a hash of
/// the whole, so that similar texts get different names.
pub fn of(text: &str) -> String {
    let fits = (1..=PLAIN_BYTES_MAX).contains(&text.len());
    if fits && !text.starts_with('.') && text.chars().all(is_plain) {
        return text.to_owned();
    }
    let hash = crc32fast::hash(text.as_bytes());
    format!("{}-{hash:08x}", readable(text.trim_start_matches('.')))
}

/// Returns the beginning of a text with `_` for special characters. This is only part of a name:
/// the caller adds a prefix and makes it unique.
pub fn readable(text: &str) -> String {
    let shown = text.chars().map(|it| if is_plain(it) { it } else { '_' });
    let name: String = shown.take(READABLE_CHARS_MAX).collect();
    if name.is_empty() { "empty".to_owned() } else { name }
}

fn is_plain(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '-' | '_' | '.')
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn a_plain_label_keeps_the_name_that_earlier_releases_gave_it() {
        let label = "again.crash.register.pause-leader.embedded.fast.direct-7";
        assert_eq!(of(label), label);
        assert!(of("known.tikv/tikv#20000").starts_with("known.tikv_tikv_20000-"));
    }

    #[test]
    fn every_text_gets_its_own_visible_entry_of_the_directory() {
        let long = "x".repeat(PLAIN_BYTES_MAX - 1);
        let pieces = ["", ".", "..", "/", "\\", "\0", "\n", "a", "_", "#", "漢", &long];
        let mut texts = BTreeSet::new();
        for a in pieces {
            for b in pieces {
                texts.extend(pieces.map(|c| [a, b, c].concat()));
            }
        }
        let directory = tempfile::tempdir().expect("a directory");
        for text in &texts {
            let name = of(text);
            assert!(crate::run_files::is_plain(&name), "{text:?}: {name}");
            assert_eq!(of(&name), name);
            let path = directory.path().join(format!("{name}.with-a-long-extension.json"));
            std::fs::File::create_new(path).expect("a new name");
        }
        assert_eq!(std::fs::read_dir(&directory).expect("readable").count(), texts.len());
    }
}
