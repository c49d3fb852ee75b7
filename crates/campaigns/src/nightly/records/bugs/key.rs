//! Derives a bug's key, its stable ID, from its identity (a known bug's name, or a symptom).
//!
//! Keys appear in file names and in users' issue trackers, so they must never change.

use findings::BugId;
use run_directory::file_name;

/// Returns the key of the first bug with this identity; later ones add a number to it. It depends
/// only on the identity, so a bug gets the same key again if the records are lost.
pub fn stem(identity: &BugId) -> String {
    let identity = identity.as_str();
    let is_plain = |letter: &char| letter.is_ascii_alphanumeric() || *letter == '-';
    let kind: String = identity.chars().take_while(is_plain).take(40).collect();
    file_name::of(&format!("{kind}-{}", plan::hash(identity.as_bytes())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_the_kind_and_a_hash_of_the_whole_text() {
        for (identity, kind) in [("old-value", "old-value"), ("crash/tikv a/b.rs: c", "crash")] {
            let key = format!("{kind}-{}", plan::hash(identity.as_bytes()));
            assert_eq!(stem(&identity.into()), key);
        }
    }
}
