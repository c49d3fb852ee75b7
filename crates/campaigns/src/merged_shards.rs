//! Remembers the shards that were merged into a folder, so that merging one again counts nothing twice.
//!
//! `merged-shards.txt` has a line for each merge of a shard: its id, and the night that it went into.

use crate::CampaignError;
use run_directory::{
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use std::path::Path;

const FILE: &str = "merged-shards.txt";
/// The number of lines that are kept.
const LINES_MAX: usize = 10_000;

/// Notes that a shard goes into `out`, and into a night there if it is a night's. Returns the
/// night's name for each earlier time. `identity` is any text that only this shard has.
pub fn note(
    out: &Path,
    identity: &str,
    night: Option<&Path>,
) -> Result<Vec<String>, CampaignError> {
    let reversed: Vec<u8> = identity.bytes().rev().collect();
    let id =
        format!("{:08x}{:08x}", crc32fast::hash(identity.as_bytes()), crc32fast::hash(&reversed));
    let path = out.join(FILE);
    let text = match plain_file::read_to_string(&path, SMALL_BYTES_MAX) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
        read => read.map_err(|error| CampaignError::Unreadable(path.clone(), error))?,
    };
    let mut lines: Vec<&str> = text.lines().collect();
    let earlier = lines.iter().filter_map(|it| it.strip_prefix(&id));
    let earlier = earlier.map(|night| night.trim().to_owned()).collect();
    let line = format!("{id} {}", night.and_then(Path::file_name).unwrap_or_default().display());
    lines.push(&line);
    let kept = &lines[lines.len().saturating_sub(LINES_MAX)..];
    write_whole(&path, (kept.join("\n") + "\n").as_bytes())?;
    Ok(earlier)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shard_that_was_merged_before_names_the_night_that_it_went_into() {
        let out = tempfile::tempdir().expect("a directory");
        let earlier =
            |identity, night| note(out.path(), identity, Some(Path::new(night))).expect("noted");
        assert!(earlier("a", "1").is_empty() && earlier("b", "2").is_empty());
        assert_eq!(earlier("a", "3"), ["1"]);
    }
}
