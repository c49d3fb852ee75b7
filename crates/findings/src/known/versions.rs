//! The builds that have a bug.
//!
//! A fix on master counts for every build of master that is not known to be older, so that the
//! return of a fixed bug is never excused.

use super::builds::{Build, TIKV_CLIENT_RELEASE, is_library, master_version};
use semver::Version;
use std::fmt;

/// A component and a range of its versions.
#[derive(Debug, Clone, Copy)]
pub struct Affected<'a> {
    /// `tikv` or `pd` as a history's header names them, or the name of a client library.
    pub(crate) component: &'a str,
    /// The first version that can have it; `None` if that is not known.
    pub(crate) since: Option<&'a str>,
    /// If the cause was backported, the first version that has it on each later release branch.
    /// Branches between these lack it, and branches after the last have it.
    pub(super) also_since: &'a [&'a str],
    /// The first and last version of each range in which another bug took its place.
    pub(super) except: &'a [[&'a str; 2]],
    /// The first version with the fix on each release branch that has it.
    pub(crate) fixed: &'a [&'a str],
    /// The fix on master, which all later branches have too.
    pub(super) master: Option<Merge<'a>>,
}

/// A commit on upstream's master.
#[derive(Debug, Clone, Copy)]
pub(super) struct Merge<'a> {
    /// The address of its pull request.
    #[cfg_attr(not(test), expect(dead_code, reason = "only the track record shows it"))]
    pub pull: &'a str,
    /// Its day in UTC, as `YYYY-MM-DD`.
    pub date: &'a str,
    /// For PD, the count in its `git describe`.
    pub commits_since_tag: Option<u32>,
}

/// Whether a build has a bug, the least likely first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Presence {
    /// Its version is from before the bug's cause.
    Absent,
    /// Its version has the fix.
    Fixed,
    /// Master has the fix, and nothing shows that the build is older.
    PresumedFixed,
    /// The registry lists its version, but was not checked against this build.
    Unconfirmed,
    /// It has the bug.
    Present,
}

impl Presence {
    /// Returns true if the bug can excuse a finding.
    pub fn is_expected(self) -> bool {
        self >= Self::Unconfirmed
    }

    /// Returns true if the build should have upstream's fix.
    pub fn has_fix(self) -> bool {
        matches!(self, Self::Fixed | Self::PresumedFixed)
    }

    /// Returns true if nothing rules the bug out, so that a user's cluster must be kept from it.
    pub fn is_possible(self) -> bool {
        self >= Self::PresumedFixed
    }
}

impl Affected<'_> {
    /// Every version of everything.
    pub(crate) const ALL: Self =
        Self { component: "", since: None, also_since: &[], except: &[], fixed: &[], master: None };

    /// Returns true if the bug is in a client library, and not in a server.
    pub fn is_client(&self) -> bool {
        is_library(self.component)
    }

    /// Returns true if a build is one of the bug's component.
    pub fn concerns(&self, build: &Build) -> bool {
        build.component == self.component
    }

    /// Returns the presence on the most affected of a run's builds. If none is of its component,
    /// as with the direct client or an imported history, nothing speaks against the bug.
    pub fn presence(&self, builds: &[Build]) -> Presence {
        let own = builds.iter().filter(|build| self.concerns(build));
        own.map(|build| self.presence_on(build)).max().unwrap_or(Presence::Present)
    }

    fn presence_on(&self, build: &Build) -> Presence {
        let tag = build.tag();
        if let Some(tag) = &tag {
            if !self.has_cause(tag) {
                return Presence::Absent;
            }
            if self.fixed.iter().filter_map(|first| parsed(first)).any(|first| follows(tag, &first))
            {
                return Presence::Fixed;
            }
        }
        if let Some(merge) = self.master {
            let master = parsed(master_version(self.component));
            // A program that does not state its library's version keeps the excuses of its name.
            let is_unstated = self.is_client() && build.version.is_empty();
            let may_be_master = tag == master || tag.is_none() && !is_unstated;
            if tag > master {
                return Presence::Fixed;
            }
            if may_be_master && !merge.comes_after(build) {
                return Presence::PresumedFixed;
            }
        }
        if build.is_checked() { Presence::Present } else { Presence::Unconfirmed }
    }

    fn has_cause(&self, tag: &Version) -> bool {
        // A build before a release, such as an alpha, may already have the release's code.
        let release = Version::new(tag.major, tag.minor, tag.patch);
        let firsts: Vec<Version> = self.first_versions().into_iter().filter_map(parsed).collect();
        let has_begun = firsts.iter().any(|first| follows(&release, first))
            || firsts.iter().max().is_none_or(|last| *last <= release);
        let is_within = |[first, last]: &[&str; 2]| {
            parsed(first)
                .zip(parsed(last))
                .is_some_and(|(first, last)| (first..=last).contains(tag))
        };
        has_begun && !self.except.iter().any(is_within)
    }

    pub(super) fn first_versions(&self) -> Vec<&str> {
        self.since.iter().chain(self.also_since).copied().collect()
    }
}

impl Merge<'_> {
    /// Returns true if a build is known to be older.
    fn comes_after(self, build: &Build) -> bool {
        let counts = build.commits_since_tag().zip(self.commits_since_tag);
        counts.is_some_and(|(own, of_fix)| own < of_fix)
            || build.date().is_some_and(|date| *date < *self.date)
    }
}

/// Returns true if a version is `first`, or a later one of its branch.
fn follows(version: &Version, first: &Version) -> bool {
    (version.major, version.minor) == (first.major, first.minor) && first <= version
}

fn parsed(version: &str) -> Option<Version> {
    Version::parse(version).ok()
}

impl fmt::Display for Affected<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.component {
            "tikv" => f.write_str("TiKV")?,
            "pd" => f.write_str("PD")?,
            "tikv-client" => write!(f, "tikv-client {TIKV_CLIENT_RELEASE}")?,
            other => f.write_str(other)?,
        }
        if self.since.is_some() {
            write!(f, " from {}", self.first_versions().join(", "))?;
        }
        for (at, [first, last]) in self.except.iter().enumerate() {
            write!(f, ", {}{first} to {last}", if at == 0 { "except " } else { "" })?;
        }
        let releases = (!self.fixed.is_empty()).then(|| format!("in {}", self.fixed.join(", ")));
        let master = self.master.map(|merge| format!("on master since {}", merge.date));
        let fixes: Vec<String> = releases.into_iter().chain(master).collect();
        if !fixes.is_empty() {
            write!(f, ", fixed {}", fixes.join(" and "))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
