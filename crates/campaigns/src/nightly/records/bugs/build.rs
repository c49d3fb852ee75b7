//! [`TestedBuild`]: the programs and settings of a run, as far as they can have a bug or its fix. Pure.

use super::version::ServerVersion;
use crate::ledger::{Build, Program};
use serde::{Deserialize, Serialize};
use std::{cmp::Ordering, collections::BTreeMap};

/// The parts of a build that are no programs.
const DEFECTS: &str = "defects";
const SETTINGS: &str = "settings";
const TESTER: &str = "jepsen-tikv";

/// A build in short.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TestedBuild {
    /// A hash of each program, by its role.
    programs: BTreeMap<String, String>,
    /// The versions of TiKV and PD, their commits, and the times of their compilation.
    versions: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    commits: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    built: BTreeMap<String, String>,
}

impl TestedBuild {
    /// Without TiKV, the tester and the defects of its embedded cluster are the build.
    pub fn of(builds: &[Build], defects: &str) -> Self {
        let is_real = builds.iter().any(|build| build.program == Program::Tikv);
        let mut tested = Self::default();
        if !is_real {
            tested.programs.insert(DEFECTS.into(), defects.into());
        }
        for build in builds {
            let role = match build.program {
                Program::Tester if is_real => continue,
                Program::Tikv => "tikv".into(),
                Program::Pd => "pd".into(),
                Program::Upgrade => "upgrade".into(),
                // Its path may change from night to night.
                Program::Client => "client".into(),
                Program::Libraries => "libraries".into(),
                Program::Settings => SETTINGS.into(),
                Program::Tester => TESTER.into(),
                Program::Wrapped => build.name(),
            };
            if matches!(build.program, Program::Tikv | Program::Pd) {
                tested.versions.insert(role.clone(), build.version.clone());
                for (all, own) in
                    [(&mut tested.commits, &build.commit), (&mut tested.built, &build.built)]
                {
                    all.extend((!own.is_empty()).then(|| (role.clone(), own.clone())));
                }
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

    /// Returns true if one of its servers has a lower version, or the same and was compiled earlier.
    pub(crate) fn is_older_than(&self, other: &Self) -> bool {
        self.versions.keys().any(|role| {
            let version = |build: &Self| ServerVersion::parse(build.versions.get(role)?);
            let versions = version(self).zip(version(other));
            match versions.and_then(|(own, theirs)| own.partial_cmp(&theirs)) {
                Some(Ordering::Less) => true,
                Some(Ordering::Greater) => false,
                Some(Ordering::Equal) | None => {
                    let times = self.built.get(role).zip(other.built.get(role));
                    times.is_some_and(|(own, theirs)| own < theirs)
                }
            }
        })
    }

    /// Returns true if it differs from each of these, and reports nothing that makes it older. Only
    /// a folder of nights knows more about their order ([`super::KnownBuilds`]).
    pub(crate) fn is_later_than<'a>(&self, others: impl IntoIterator<Item = &'a Self>) -> bool {
        others.into_iter().all(|other| !self.is_same(other) && !self.is_older_than(other))
    }

    /// Returns the roles and hashes by which its parts are recognised in another build.
    ///
    /// A commit that is compiled again gives another file, so it has a hash of its own. Settings can
    /// be taken back for good, so they are recognised only with the same servers.
    pub(super) fn parts(&self) -> Vec<(&str, String)> {
        let servers = ["tikv", "pd", TESTER].iter().filter_map(|role| self.programs.get(*role));
        let servers: String = servers.cloned().collect();
        let mut all = Vec::new();
        for (role, hash) in &self.programs {
            all.push(match &**role {
                DEFECTS | SETTINGS => (&**role, plan::hash(format!("{servers}{hash}").as_bytes())),
                // The role of a wrapped program ends with its path, which may change.
                _ => (role.split(' ').next().unwrap_or(role), hash.clone()),
            });
        }
        all.extend(self.commits.iter().map(|(role, own)| (&**role, plan::hash(own.as_bytes()))));
        all
    }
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
    fn the_builds_of_master_are_ordered_by_their_times_and_by_the_commits_of_pd() {
        let build = |built: &str, commits: u32| {
            let tikv =
                Build { built: built.into(), ..Build::reported("tikv", "9.0.0-beta.2", built) };
            let version = format!("v9.0.0-beta.2.pre-{commits}-gabcdef12");
            TestedBuild::of(&[tikv, Build::reported("pd", &version, "")], "")
        };
        let failed = [build("2026-12-15 02:00:00", 300)];
        assert!(build("2026-12-16 02:00:00", 300).is_later_than(&failed));
        assert!(build("", 301).is_later_than(&failed));
        assert!(!build("2026-12-14 02:00:00", 300).is_later_than(&failed));
        assert!(!build("2026-12-16 02:00:00", 299).is_later_than(&failed));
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
