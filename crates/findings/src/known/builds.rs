//! What a build reveals of its age, and whether the registry was checked against it.
//!
//! A version alone says little. Every build of TiKV's master calls itself 9.0.0-beta.2, and a
//! private build keeps the version of the release that it began with.

use semver::Version;

/// The commits of the releases 7.1.0 to 7.1.6, 7.5.0 to 7.5.8, 8.1.0 to 8.1.2 and 8.5.0 to 8.5.8.
const TIKV_RELEASES: &str = "\
    0c34464e a9676d14 8632b395 cd2c94fa d18dba76 829028b5 3a9f24b7 bd8a0aab b963d766 568b414e \
    7b111327 b4bddeeb 7a8c4c7c 77e5c58a 7f1d4fd7 69667e5b ba73b0d9 7793f1d5 c2351ea4 a2c58c94 \
    25897b73 a150e456 13b9af5c 4855bdcc a0234aad 74a92daa 3f446cfa a1fdd6a5";
const PD_RELEASES: &str = "\
    1ff614d9 f8bf1d73 462a0560 b48df9be 03296dcd c3253117 d347eedb ef6ba855 d71a1a34 358de104 \
    fcb34c90 3f8217cc 17f3ae36 d30b54ff 48eca84b c8d0077c fca469ca f3dd0b62 c1ee9cf2 d190c0e9 \
    5036cc27 4cd009c4 65e429d2 ab1848b1 9c9a8c8a 21bd0a37 6dce4a68 4ecadf2f";
/// The commit of client-go on which its bugs were confirmed.
const CLIENT_GO_COMMIT: &str = "c3b50791";
/// The release of tikv-client on which its bugs were confirmed.
pub(super) const TIKV_CLIENT_RELEASE: &str = "0.4.0";
/// The one commit of TiKV's master that was run, and its date.
const TIKV_MASTER: (&str, &str) = ("8e964719", "2026-08-21");

/// A server or a client library, as it describes itself.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Build {
    /// `tikv`, `pd`, or the name of a library.
    pub component: String,
    /// Its version; empty if it reports none.
    pub version: String,
    /// Its commit; empty if it reports none.
    pub commit: String,
}

impl Build {
    /// Returns the build with this description.
    pub fn new(component: &str, version: &str, commit: &str) -> Self {
        Self { component: component.into(), version: version.into(), commit: commit.into() }
    }

    /// Returns true if the registry was checked against its source. Uncommitted changes show only
    /// in PD's version.
    pub fn is_checked(&self) -> bool {
        let is_among = |commits: &str| commits.split(' ').any(|own| self.commit.starts_with(own));
        match &*self.component {
            "tikv" => is_among(TIKV_RELEASES),
            "pd" => is_among(PD_RELEASES) && !self.version.ends_with("-dirty"),
            "client-go" => self
                .pseudo_version()
                .is_some_and(|(_, commit)| commit.starts_with(CLIENT_GO_COMMIT)),
            "tikv-client" => self.version == TIKV_CLIENT_RELEASE,
            _ => false,
        }
    }

    /// Returns the tag that it is based on, as `v8.5.7-3-gabcdef12` and the hotfix
    /// `v8.5.7-20261116-aa146c1` are on 8.5.7. A library between releases has none.
    pub(super) fn tag(&self) -> Option<Version> {
        let mut parts = self.version.trim_start_matches('v').split('-');
        let release = parts.next()?;
        let tag = match parts.next() {
            Some(_) if is_library(&self.component) => return None,
            Some(stage) if ["alpha", "beta", "rc"].iter().any(|name| stage.starts_with(name)) => {
                format!("{release}-{}", stage.trim_end_matches(".pre"))
            }
            _ => release.to_owned(),
        };
        Version::parse(&tag).ok()
    }

    /// Returns the day of its commit as `YYYY-MM-DD`, if that is known.
    pub(super) fn date(&self) -> Option<String> {
        let (commit, date) = TIKV_MASTER;
        if self.component == "tikv" && self.commit.starts_with(commit) {
            return Some(date.to_owned());
        }
        let (time, _) = self.pseudo_version()?;
        Some(format!("{}-{}-{}", &time[..4], &time[4..6], &time[6..8]))
    }

    /// Returns the number of commits since its tag, which `git describe` puts into PD's version.
    pub(super) fn commits_since_tag(&self) -> Option<u32> {
        let (rest, hash) = self.version.trim_end_matches("-dirty").rsplit_once('-')?;
        let (_, count) = rest.rsplit_once('-')?;
        if hash.starts_with('g') { count.parse().ok() } else { None }
    }

    /// Returns the time and the commit in a Go version such as `v2.0.8-0.20260803075849-c3b50791b9fb`.
    fn pseudo_version(&self) -> Option<(&str, &str)> {
        let (rest, commit) = self.version.rsplit_once('-')?;
        let time = rest.rsplit(['.', '-']).next()?;
        let is_time = time.len() == 14 && time.bytes().all(|byte| byte.is_ascii_digit());
        is_time.then_some((time, commit))
    }
}

pub(super) fn is_library(component: &str) -> bool {
    ["client-go", "tikv-client"].contains(&component)
}

/// Returns a version for the builds of a component's master, which is above all its releases.
pub(super) fn master_version(component: &str) -> &'static str {
    match component {
        "client-go" => "2.0.8-0",
        "tikv-client" => "0.4.1-0",
        _ => "9.0.0-beta.2",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_releases_and_confirmed_commits_are_checked() {
        for (component, version, commit, is_checked) in [
            ("tikv", "8.5.7", "3f446cfa9eb1d5c653031d261e185911495d0359", true),
            ("tikv", "8.5.7", "1111aaaa", false),
            ("tikv", "8.5.7", "", false),
            ("tikv", "9.0.0-beta.2", "53f21a71e3", false),
            ("pd", "v8.5.7", "6dce4a68e3", true),
            ("pd", "v8.5.7-dirty", "6dce4a68e3", false),
            ("client-go", "v2.0.8-0.20260803075849-c3b50791b9fb", "", true),
            ("client-go", "v2.0.8-0.20261217194019-390a48ea0000", "", false),
            ("client-go", "", "", false),
            ("tikv-client", "0.4.0", "", true),
            ("tikv-client", "0.4.0-git", "", false),
        ] {
            let build = Build::new(component, version, commit);
            assert_eq!(build.is_checked(), is_checked, "{build:?}");
        }
    }

    #[test]
    fn a_described_commit_or_a_hotfix_has_the_code_of_its_tag() {
        for (version, tag, commits) in [
            ("v8.5.8-3-gabcdef12-dirty", Some("8.5.8"), Some(3)),
            ("v8.5.7-20261116-aa146c1", Some("8.5.7"), None),
            ("v9.0.0-beta.2.pre-483-ga186e0cc", Some("9.0.0-beta.2"), Some(483)),
            ("v9.0.0-beta.1", Some("9.0.0-beta.1"), None),
            ("None", None, None),
            ("é-é-é", None, None),
        ] {
            let build = Build::new("pd", version, "");
            assert_eq!(build.tag().map(|tag| tag.to_string()).as_deref(), tag, "{version}");
            assert_eq!(build.commits_since_tag(), commits, "{version}");
        }
    }

    #[test]
    fn the_built_in_library_is_the_one_that_was_checked() {
        let lock = concat!(env!("CARGO_MANIFEST_DIR"), "/../../Cargo.lock");
        let lock = std::fs::read_to_string(lock).expect("the lock file");
        assert!(lock.contains(&format!("\"tikv-client\"\nversion = \"{TIKV_CLIENT_RELEASE}\"")));
    }
}
