//! Remembers the shards that were merged into a folder, so that merging one again counts nothing twice.
//!
//! `merged-shards.txt` has a line for each merge of a shard: its id, and the night that it went into.

use super::nights::JOURNAL;
use crate::CampaignError;
use run_directory::{
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use std::path::Path;

const FILE: &str = "merged-shards.txt";
/// The journal of a night that a later merge has replaced. Trends and counts leave that night out.
const REPLACED_JOURNAL: &str = "journal-replaced.jsonl";
/// The number of lines that are kept.
const LINES_MAX: usize = 10_000;

/// Notes that a shard goes into `out`, and into a night there if it is a night's. Returns true if
/// that is the first time. `identity` is any text that only this shard has.
pub fn note(out: &Path, identity: &str, night: Option<&Path>) -> Result<bool, CampaignError> {
    let reversed: Vec<u8> = identity.bytes().rev().collect();
    let id =
        format!("{:08x}{:08x}", crc32fast::hash(identity.as_bytes()), crc32fast::hash(&reversed));
    let path = out.join(FILE);
    let text = match plain_file::read_to_string(&path, SMALL_BYTES_MAX) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
        read => read.map_err(|error| CampaignError::Unreadable(path.clone(), error))?,
    };
    let mut lines: Vec<&str> = text.lines().collect();
    let earlier: Vec<&str> =
        lines.iter().filter_map(|it| it.strip_prefix(&id)).map(str::trim).collect();
    // Only names that the folder lists are followed.
    for entry in std::fs::read_dir(out).into_iter().flatten().flatten() {
        let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
        let (folder, journal) = (entry.path(), entry.path().join(JOURNAL));
        if is_folder && earlier.iter().any(|it| entry.file_name() == *it) && journal.is_file() {
            std::fs::rename(&journal, folder.join(REPLACED_JOURNAL))
                .map_err(|error| CampaignError::File("rename", journal, error))?;
        }
    }
    let line = format!("{id} {}", night.and_then(Path::file_name).unwrap_or_default().display());
    lines.push(&line);
    let kept = &lines[lines.len().saturating_sub(LINES_MAX)..];
    write_whole(&path, (kept.join("\n") + "\n").as_bytes())?;
    Ok(earlier.is_empty())
}

#[cfg(test)]
mod tests {
    use super::{super::nights::Nights, *};

    #[test]
    fn a_night_with_a_shard_that_was_merged_before_replaces_the_earlier_night() {
        let out = tempfile::tempdir().expect("a directory");
        let [first, second, third] = ["1", "2", "3"].map(|name| {
            let night = out.path().join(name);
            std::fs::create_dir(&night).expect("made");
            std::fs::write(night.join(JOURNAL), "").expect("written");
            night
        });
        let is_new =
            |identity, night: &Path| note(out.path(), identity, Some(night)).expect("noted");
        assert!(is_new("a", &first) && is_new("b", &second) && !is_new("a", &third));
        assert_eq!(Nights::open(out.path()).expect("opened").all(), [second, third]);
        assert!(first.join(REPLACED_JOURNAL).is_file());
    }
}
