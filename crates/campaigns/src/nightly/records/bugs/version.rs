//! [`ServerVersion`]: the order of the versions that TiKV and PD report. Pure.
//!
//! TiKV reports its next or current release. PD reports what `git describe` prints: a tag, which may
//! be a hotfix of a release, and the number of commits since.

use semver::Version;
use std::cmp::Ordering;

/// The parts of a version such as `v8.5.7-20261116-aa146c1-3-gabcdef12-dirty`.
#[derive(Debug, PartialEq, Eq)]
pub struct ServerVersion {
    release: Version,
    /// The date of a hotfix, as its digits read.
    hotfix: Option<u32>,
    commits: u32,
}

impl ServerVersion {
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim_start_matches('v').trim_end_matches("-dirty");
        let described = split_last_two(text).filter(|(_, _, hash)| hash.starts_with('g'));
        let (tag, commits) = described.map_or((text, 0), |(tag, commits, _)| (tag, commits));
        let (release, hotfix) = match split_last_two(tag) {
            Some((release, date @ 10_000_000.., _)) => (release, Some(date)),
            _ => (tag, None),
        };
        Some(Self { release: Version::parse(release).ok()?, hotfix, commits })
    }
}

/// Splits `REST-NUMBER-HASH`.
fn split_last_two(text: &str) -> Option<(&str, u32, &str)> {
    let (rest, hash) = text.rsplit_once('-')?;
    let (rest, number) = rest.rsplit_once('-')?;
    Some((rest, number.parse().ok()?, hash))
}

/// A hotfix and the later commits of its release are on different branches, so they have no order.
impl PartialOrd for ServerVersion {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        let is_on_branch = |version: &Self| version.hotfix.is_none() && version.commits > 0;
        let diverges = |one: &Self, two: &Self| one.hotfix.is_some() && is_on_branch(two);
        match self.release.cmp(&other.release) {
            Ordering::Equal if diverges(self, other) || diverges(other, self) => None,
            Ordering::Equal => {
                Some((self.hotfix, self.commits).cmp(&(other.hotfix, other.commits)))
            }
            order => Some(order),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hotfixes_and_commits_come_after_their_release() {
        let version = |text| ServerVersion::parse(text).expect(text);
        for (older, newer) in [
            ("8.5.7", "v8.5.10"),
            ("v8.5.7", "v8.5.7-20261116-aa146c1"),
            ("v8.5.7-20261116-aa146c1", "v8.5.7-20261201-0123456"),
            ("v8.5.7-20261116-aa146c1", "v8.5.7-20261116-aa146c1-2-gabcdef12"),
            ("v8.5.7-20261116-aa146c1", "v8.5.8"),
            ("v8.5.7", "v8.5.7-3-gabcdef12-dirty"),
            ("v9.0.0-beta.2.pre-99-gabcdef12", "v9.0.0-beta.2.pre-100-g01234567"),
            ("9.0.0-beta.2", "9.0.0"),
        ] {
            assert!(version(older) < version(newer), "{older} and {newer}");
        }
        let hotfix = version("v8.5.7-20261116-aa146c1");
        assert_eq!(hotfix.partial_cmp(&version("v8.5.7-30-gabcdef12")), None);
    }
}
