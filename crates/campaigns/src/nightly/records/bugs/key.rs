//! The keys of bugs. They name files and the issues of users, so they must never change.

use run_directory::file_name;

/// Returns the key of the first bug with an identity. So a folder that has lost its records gives
/// a bug the same key again.
pub fn stem(identity: &str) -> String {
    let is_plain = |letter: &char| letter.is_ascii_alphanumeric() || *letter == '-';
    let kind: String = identity.chars().take_while(is_plain).take(40).collect();
    file_name::of(&format!("{kind}-{}", plan::hash(identity.as_bytes())))
}
