//! The versions that have a bug.

use semver::Version;
use std::fmt;

/// A component and a range of its versions.
#[derive(Debug, Clone, Copy)]
pub struct Affected<'a> {
    /// `tikv` or `pd` as a history's header names them, or the name of a client.
    pub(crate) component: &'a str,
    /// The first version that can have it; `None` if that is not known.
    pub(crate) since: Option<&'a str>,
    /// If the cause was backported, the first version that has it on each later release branch.
    /// Branches between these lack it, and branches after the last have it.
    pub(super) also_since: &'a [&'a str],
    /// The first and last version of each range in which another bug took its place.
    pub(super) except: &'a [[&'a str; 2]],
    /// The first version with the fix on each release branch. Branches after the last have it too.
    pub(crate) fixed: &'a [&'a str],
}

impl Affected<'_> {
    /// Every version of everything.
    pub(crate) const ALL: Self =
        Self { component: "", since: None, also_since: &[], except: &[], fixed: &[] };

    /// Returns true if the bug is in a client library, and not in a server.
    pub fn is_client(&self) -> bool {
        ["client-go", "tikv-client"].iter().any(|name| self.component.starts_with(name))
    }

    /// Returns true if one of a run's builds, each a component and a version, can have the bug. So
    /// can a component whose version is not recorded or not understood.
    pub fn includes_any(&self, builds: &[(String, String)]) -> bool {
        self.any(builds, |it| self.includes(it))
    }

    /// Says why the bug is not expected in a run's builds.
    pub(super) fn excludes(&self, builds: &[(String, String)]) -> Option<String> {
        (!self.includes_any(builds)).then(|| format!("affects {self}"))
    }

    fn any(&self, builds: &[(String, String)], is_it: impl Fn(&Version) -> bool) -> bool {
        let mut own = builds.iter().filter(|(name, _)| name == self.component).peekable();
        own.peek().is_none() || own.any(|(_, it)| parsed(it).is_none_or(|it| is_it(&it)))
    }

    fn includes(&self, version: &Version) -> bool {
        let has_cause = self.since.and_then(parsed).is_none()
            || has_change(&release(version), &self.first_versions());
        let is_within = |[first, last]: &[&str; 2]| {
            parsed(first).zip(parsed(last)).is_some_and(|it| (&it.0..=&it.1).contains(&version))
        };
        has_cause && !has_change(version, self.fixed) && !self.except.iter().any(is_within)
    }

    pub(super) fn first_versions(&self) -> Vec<&str> {
        self.since.iter().chain(self.also_since).copied().collect()
    }
}

/// Returns true if a version has a change, given the change's first version on each branch.
fn has_change(version: &Version, firsts: &[&str]) -> bool {
    let firsts = || firsts.iter().filter_map(|it| parsed(it));
    let branch = |it: &Version| (it.major, it.minor);
    firsts().any(|first| branch(&first) == branch(version) && first <= *version)
        || firsts().max().is_some_and(|last| last <= *version)
}

/// A build before a release, such as an alpha, may already have the release's code.
fn release(version: &Version) -> Version {
    Version::new(version.major, version.minor, version.patch)
}

fn parsed(version: &str) -> Option<Version> {
    Version::parse(version.trim_start_matches('v')).ok()
}

impl fmt::Display for Affected<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.component {
            "tikv" => "TiKV",
            "pd" => "PD",
            other => other,
        })?;
        if self.since.is_some() {
            write!(f, " from {}", self.first_versions().join(", "))?;
        }
        for (at, [first, last]) in self.except.iter().enumerate() {
            write!(f, ", {}{first} to {last}", if at == 0 { "except " } else { "" })?;
        }
        if !self.fixed.is_empty() {
            write!(f, ", fixed in {}", self.fixed.join(", "))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BUG: Affected<'_> = Affected {
        component: "tikv",
        since: Some("7.1.0"),
        fixed: &["7.5.4", "8.5.1"],
        ..Affected::ALL
    };

    fn includes(builds: &[(&str, &str)]) -> bool {
        BUG.includes_any(&builds.iter().map(|it| (it.0.into(), it.1.into())).collect::<Vec<_>>())
    }

    #[test]
    fn each_branch_has_the_bug_until_its_fix() {
        for version in ["7.1.0-alpha", "7.1.0", "v7.5.3", "8.1.2", "8.5.0", "8.5.1-beta.1", "?"] {
            assert!(includes(&[("tikv", version)]), "{version}");
        }
        for version in ["6.5.12", "7.5.4", "v7.5.7", "8.5.1", "9.0.0-beta.2"] {
            assert!(!includes(&[("tikv", version), ("pd", "8.1.0")]), "{version}");
        }
        assert_eq!(BUG.to_string(), "TiKV from 7.1.0, fixed in 7.5.4, 8.5.1");
    }

    #[test]
    fn a_bug_is_expected_only_on_the_branches_that_have_its_cause() {
        for (bug, with, without) in [
            ("ingest-tears-batch", "7.5.7 8.5.3 8.5.7", "7.5.6 8.1.2 8.5.2 8.5.8 9.0.0-beta.2"),
            ("follower-read-index-panic", "6.5.12 7.5.5 8.1.2 9.0.0-beta.2", "7.1.6 7.5.4 8.4.0"),
            ("feed-overlapped-rollback", "8.5.0 9.0.0-beta.2", "7.5.7 8.4.0"),
            ("online-duration-truncated", "7.5.7 8.5.7 9.0.0-beta.1", "9.0.0-beta.2 9.0.0"),
            ("pd-resets-split-bucket", "v8.5.7 v9.0.0-beta.1", "v9.0.0-beta.2.pre-9-ga186e0cc"),
            (
                "pd-drops-unmatched-rule",
                "v7.1.6 v7.5.7 v8.1.3 v8.5.4 v8.5.7 v9.0.0-beta.2",
                "v8.1.0 v8.1.2 v8.5.0 v8.5.3 v9.0.0-beta.1",
            ),
        ] {
            let affected = crate::known::named(bug).expect(bug).affected;
            let is_expected =
                |it: &str| affected.excludes(&[(affected.component.into(), it.into())]).is_none();
            assert!(with.split(' ').all(is_expected), "{bug}");
            assert!(!without.split(' ').any(is_expected), "{bug}");
        }
    }

    #[test]
    fn one_affected_or_unknown_build_is_enough() {
        assert!(includes(&[("tikv", "8.5.1"), ("tikv", "8.5.0")]));
        assert!(includes(&[("pd", "8.5.7")]) && includes(&[]));
    }
}
