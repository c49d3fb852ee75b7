//! Remembers the shards that were merged into a folder, so that merging one again counts nothing twice.
//!
//! `merged-shards.txt` has a line for each merge of a shard: its id, and the night that it went into.

use crate::CampaignError;
use run_directory::{
    plain_file::{self, SMALL_BYTES_MAX},
    write_whole,
};
use std::{io::ErrorKind, path::Path};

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
    let (earlier, mut lines) = (nights_of(out, identity)?, lines(out)?);
    lines.push(format!(
        "{} {}",
        id(identity),
        night.and_then(Path::file_name).unwrap_or_default().display()
    ));
    let kept = &lines[lines.len().saturating_sub(LINES_MAX)..];
    write_whole(&out.join(FILE), (kept.join("\n") + "\n").as_bytes())?;
    Ok(earlier)
}

/// Returns the night's name for each time that a shard went into `out`.
pub fn nights_of(out: &Path, identity: &str) -> Result<Vec<String>, CampaignError> {
    let id = id(identity);
    Ok(lines(out)?.iter().filter_map(|it| Some(it.strip_prefix(&id)?.trim().to_owned())).collect())
}

/// Returns the number of shards that went into a night.
pub fn count_in(out: &Path, night: &str) -> Result<usize, CampaignError> {
    Ok(lines(out)?.iter().filter(|it| it.split_once(' ').is_some_and(|it| it.1 == night)).count())
}

fn id(identity: &str) -> String {
    let reversed: Vec<u8> = identity.bytes().rev().collect();
    format!("{:08x}{:08x}", crc32fast::hash(identity.as_bytes()), crc32fast::hash(&reversed))
}

fn lines(out: &Path) -> Result<Vec<String>, CampaignError> {
    let path = out.join(FILE);
    match plain_file::read_to_string(&path, SMALL_BYTES_MAX) {
        Ok(text) => Ok(text.lines().map(Into::into).collect()),
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Ok(Vec::new())
        }
        Err(error) => Err(CampaignError::Unreadable(path, error)),
    }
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
