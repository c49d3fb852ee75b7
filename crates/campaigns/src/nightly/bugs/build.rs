//! [`TestedBuild`]: the programs of a run, as far as they can have a bug or its fix. Pure.

use crate::ledger::{Build, Program};
use semver::Version;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A build in short.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TestedBuild {
    /// A hash of each program, by its role.
    programs: BTreeMap<String, String>,
    /// The versions of TiKV and PD.
    versions: BTreeMap<String, String>,
}

impl TestedBuild {
    /// Without TiKV, the tester and the defects of its embedded cluster are the build.
    pub fn of(builds: &[Build], defects: &str) -> Self {
        let is_real = builds.iter().any(|build| build.program == Program::Tikv);
        let mut tested = Self::default();
        if !is_real {
            tested.programs.insert("defects".into(), defects.into());
        }
        for build in builds {
            let role = match build.program {
                Program::Tester if is_real => continue,
                Program::Tikv => "tikv".into(),
                Program::Pd => "pd".into(),
                Program::Upgrade => "upgrade".into(),
                // Its path may change from night to night.
                Program::Client => "client".into(),
                Program::Wrapped | Program::Tester => build.name(),
            };
            if matches!(build.program, Program::Tikv | Program::Pd) {
                tested.versions.insert(role.clone(), build.version.clone());
            }
            *tested.programs.entry(role).or_default() += &plan::hash(build.identity().as_bytes());
        }
        tested
    }

    /// Names a build for people.
    pub fn name(builds: &[Build], defects: &str) -> String {
        match builds.iter().find(|build| build.program == Program::Tikv) {
            Some(tikv) => format!("TiKV {}", tikv.identity()),
            None => format!("the embedded cluster{defects}"),
        }
    }

    /// Some programs are known only once they have run, so only those that both have can differ.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        let agrees = |(role, hash)| other.programs.get(role).is_none_or(|theirs| theirs == hash);
        self.programs.iter().all(agrees)
    }

    /// Returns true if one of its servers has a lower version.
    pub(crate) fn is_older_than(&self, other: &Self) -> bool {
        self.versions.iter().any(|(role, version)| {
            let theirs = other.versions.get(role).and_then(|theirs| release(theirs));
            release(version).zip(theirs).is_some_and(|(own, theirs)| own < theirs)
        })
    }

    /// Commits have no order that a program could tell, so any other build of a version is later.
    pub(crate) fn is_later_than<'a>(&self, others: impl IntoIterator<Item = &'a Self>) -> bool {
        others.into_iter().all(|other| !self.is_same(other) && !self.is_older_than(other))
    }
}

/// Returns a version without what `git describe` appends, as in `v8.5.7-3-gabcdef12-dirty`.
fn release(version: &str) -> Option<Version> {
    let version = version.trim_start_matches('v').trim_end_matches("-dirty");
    let tag = match version.rsplitn(3, '-').collect::<Vec<_>>()[..] {
        [hash, commits, tag] if hash.starts_with('g') && commits.parse::<u32>().is_ok() => tag,
        _ => version,
    };
    Version::parse(tag).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_client_program_is_a_later_build_wherever_it_lies() {
        let build = |path: &str, commit| {
            let client = Build {
                program: Program::Client,
                of: path.into(),
                ..Build::reported("tikv", "", commit)
            };
            TestedBuild::of(&[Build::reported("tikv", "8.5.7", "a"), client], "")
        };
        assert!(build("today/worker", "b").is_later_than([&build("worker", "a")]));
        assert!(!build("today/worker", "a").is_later_than([&build("worker", "a")]));
    }

    #[test]
    fn a_later_build_has_another_program_and_no_lower_version() {
        let tikv = |version, commit| Build::reported("tikv", version, commit);
        let failed = [TestedBuild::of(&[tikv("8.5.7", "a"), Build::default()], "")];
        let wrapped = Build { program: Program::Wrapped, ..tikv("", "w") };
        let tester = Build { version: "2".into(), ..Build::default() };
        for (builds, is_later) in [
            (vec![tikv("8.5.7", "b")], true),
            (vec![tikv("v8.5.10", "b")], true),
            (vec![tikv("9.0.0-beta.2", "b")], true),
            (vec![tikv("v8.5.7-3-gabcdef12-dirty", "b")], true),
            (vec![tikv("8.1.2", "b")], false),
            (vec![tikv("8.5.7", "a"), wrapped, tester], false),
            (vec![], false),
        ] {
            assert_eq!(TestedBuild::of(&builds, "").is_later_than(&failed), is_later, "{builds:?}");
        }
    }
}
