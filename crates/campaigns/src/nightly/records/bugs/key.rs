//! The keys of bugs. They name files and the issues of users, so they must never change.

use findings::BugId;
use run_directory::file_name;

/// Returns the key of the first bug with an identity. So a folder that has lost its records gives
/// a bug the same key again.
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
