//! Derives a bug's key, its stable ID, from its cause or its identity (a known bug's name, or a
//! symptom).
//!
//! Keys appear in file names and in users' issue trackers, so they must never change.

use crate::ledger::Found;
use findings::BugId;
use run_directory::file_name;

/// The characters of a key before its hash, and those of the hash.
const NAME_MAX: usize = 40;
const HASH_LENGTH: usize = 8;

/// Returns the key of the first bug with this identity; later ones add a number to it. It depends
/// only on the identity, so a bug gets the same key again if the records are lost.
pub fn stem(identity: &BugId) -> String {
    let identity = identity.as_str();
    let is_plain = |letter: &char| letter.is_ascii_alphanumeric() || *letter == '-';
    let kind: String = identity.chars().take_while(is_plain).take(NAME_MAX).collect();
    file_name::of(&format!("{kind}-{}", plan::hash(identity.as_bytes())))
}

/// Like [`stem`], for a failure that may have a cause. Its key then begins with its title, so that
/// the file of its issue is easy to find, and a decided cause replaces the identity in the hash.
pub(super) fn stem_of(found: &Found) -> String {
    if found.known || found.cause().is_none() {
        return stem(&found.identity);
    }
    let title = found.title.to_ascii_lowercase();
    let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
    let mut name = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-");
    name.truncate(NAME_MAX);
    let hashed = found.mechanism().map_or(found.identity.as_str(), |cause| cause.name());
    file_name::of(&format!("{name}-{}", plan::hash(hashed.as_bytes())))
}

/// Returns the hash in a key, which two shards agree on even if their titles differ.
pub(super) fn hash_in(key: &str) -> Option<&str> {
    key.rsplit('-').find(|part| part.len() == HASH_LENGTH)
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

    #[test]
    fn the_key_of_wrong_data_has_its_title_and_a_hash_of_its_cause() {
        use explain::{Cause, Mechanism, bug::Lead};
        let cause = Some(Cause::Decided(Mechanism::WriteDuringSplit));
        let lead = Some(Lead { cause, ..Lead::default() });
        let key = stem_of(&Found { title: "lost writes".into(), lead, ..Found::default() });
        let hash = plan::hash(b"write-during-split");
        assert_eq!(key, format!("lost-writes-{hash}"));
        assert_eq!(hash_in(&format!("{key}-2")), Some(&*hash));
    }
}
