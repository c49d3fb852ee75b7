//! The seeds that failed once, which the next fuzzing tries first.
//!
//! The file `fuzz-regressions.jsonl` in the runs directory, a [`crate::journal`] of version 2:
//! a header line
//! `{"format":"jepsen-tikv fuzz regressions","version":2}`, then a line for each failure:
//! `{"seed":…,"generator":…,"space":{…}}`: the plan's seed, the version of the generator, and the
//! space that the plan was drawn from. A line is appended when a run fails; none is ever removed. A
//! file of another version is refused, not overwritten. Seeds of another generator would give other
//! plans, so they are kept but not tried, and a note says so.

use super::{generate::GENERATOR, space::Space};
use crate::{
    CampaignError,
    journal::{Format, Journal, Kind},
};
use run_directory::plain_file::SMALL_BYTES_MAX;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, marker::PhantomData, path::Path};
use text::words::counted;

const FILE: &str = "fuzz-regressions.jsonl";
pub const FORMAT: Format<Kind, Failed> = Format {
    name: "jepsen-tikv fuzz regressions",
    version: 2,
    oldest_version: 2,
    bytes_max: SMALL_BYTES_MAX,
    noun: "regressions file",
    advice: "move it away to start over",
    types: PhantomData,
};

/// The failures of earlier fuzzings.
#[derive(Debug)]
pub struct Regressions {
    file: Journal<Failed>,
    failures: Vec<Failed>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Failed {
    seed: u64,
    generator: u32,
    space: Space,
}

impl Regressions {
    /// Reads the file; a missing file counts as empty.
    pub fn open(runs_dir: &Path) -> Result<Self, CampaignError> {
        let path = runs_dir.join(FILE);
        let failures = FORMAT.read(&path)?.map_or_default(|it| it.records);
        let header = Kind { format: FORMAT.name.into(), version: FORMAT.version };
        Ok(Self { file: Journal::at(&path, &header)?, failures })
    }

    /// Returns the seeds that failed under the flags of this space, each with the space that gives
    /// its plan.
    pub fn failed_in(&self, space: &Space) -> Vec<(u64, Space)> {
        let spaces = meanings(space);
        let with_space = |failed: &Failed| {
            let space = spaces.iter().find(|it| remembered(it) == failed.space)?;
            (failed.generator == GENERATOR).then(|| (failed.seed, space.clone()))
        };
        self.failures.iter().filter_map(with_space).collect()
    }

    /// Returns a sentence about the seeds that are left out, if there are any.
    pub fn note(&self, space: &Space) -> Option<String> {
        let spaces = meanings(space).map(|it| remembered(&it));
        let other = |it: &&Failed| spaces.contains(&it.space) && it.generator != GENERATOR;
        let others: Vec<u32> =
            self.failures.iter().filter(other).map(|failed| failed.generator).collect();
        let generators: BTreeSet<String> = others.iter().map(ToString::to_string).collect();
        (!others.is_empty()).then(|| {
            format!(
                "skipped {} from another generator version ({}, this is {GENERATOR}), whose seeds \
                 would give different plans; kept in {}",
                counted(others.len(), "regression"),
                Vec::from_iter(generators).join(", "),
                self.file.path().display()
            )
        })
    }

    /// Appends a seed that failed, unless it is already there.
    pub fn add(&mut self, seed: u64, space: &Space) -> Result<(), CampaignError> {
        let failed = Failed { seed, generator: GENERATOR, space: remembered(space) };
        if self.failures.contains(&failed) {
            return Ok(());
        }
        let cannot = |error| CampaignError::File("write", self.file.path().into(), error);
        self.file.append(&failed).map_err(cannot)?;
        self.failures.push(failed);
        Ok(())
    }
}

/// Returns a space, and the one that its flags stood for when searches were fitted to defects.
fn meanings(space: &Space) -> [Space; 2] {
    let mut older = space.clone();
    if older.profile.is_broad() {
        (older.profile.workloads, older.profile.replica_reads) = (Vec::new(), Vec::new());
    }
    [space.clone(), older.fitted_to_defects()]
}

/// Returns a space as the file stores it: permissions are not stored.
fn remembered(space: &Space) -> Space {
    let mut space = space.clone();
    space.target.revoke_permissions();
    space
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fuzz::FuzzProfile;
    use crate::fuzz::fixtures::simulated;

    const HEADER: &str = r#"{"format":"jepsen-tikv fuzz regressions","version":2}"#;

    fn space(defects: &[&str]) -> Space {
        let defects = defects.iter().map(|it| it.parse().expect("a defect")).collect();
        Space { defects, ..simulated() }
    }

    impl Regressions {
        fn seeds(&self, space: &Space) -> Vec<u64> {
            self.failed_in(space).into_iter().map(|(seed, _)| seed).collect()
        }
    }

    #[test]
    fn a_seed_of_a_search_that_was_fitted_to_its_defect_keeps_its_space() {
        let directory = tempfile::tempdir().expect("a directory");
        let mut regressions = Regressions::open(directory.path()).expect("none yet");
        let fitted = space(&["read-skips-lock"]).fitted_to_defects();
        regressions.add(3, &fitted).expect("noted");
        let broad = Space { profile: FuzzProfile::broad(), ..space(&["read-skips-lock"]) };
        assert_eq!(regressions.failed_in(&broad), [(3, fitted)]);
    }

    #[test]
    fn a_failure_is_remembered_for_its_space_and_another_version_is_refused() {
        let directory = tempfile::tempdir().expect("a directory");
        let mut regressions = Regressions::open(directory.path()).expect("none yet");
        for seed in [3, 5, 3] {
            regressions.add(seed, &space(&["stale-read"])).expect("noted");
        }
        let again = Regressions::open(directory.path()).expect("readable");
        assert_eq!(again.seeds(&space(&["stale-read"])), [3, 5]);
        assert!(again.seeds(&space(&[])).is_empty());
        assert!(again.note(&space(&["stale-read"])).is_none());

        let path = directory.path().join(FILE);
        let text = std::fs::read_to_string(&path).expect("there");
        assert_eq!(text.lines().next(), Some(HEADER), "earlier releases compare these bytes");
        let current = format!("\"generator\":{GENERATOR}");
        std::fs::write(&path, text.replacen(&current, "\"generator\":0", 1)).expect("written");
        let mixed = Regressions::open(directory.path()).expect("readable");
        assert_eq!(mixed.seeds(&space(&["stale-read"])), [5]);
        assert!(
            mixed.note(&space(&["stale-read"])).expect("said").starts_with("skipped 1 regression ")
        );

        for text in ["{\"version\":3}\n", &format!("{HEADER}\n{{\"seed\":1}}\n")] {
            std::fs::write(&path, text).expect("written");
            let refused = Regressions::open(directory.path()).expect_err("refused");
            assert!(matches!(refused, CampaignError::Malformed(..)));
            assert_eq!(std::fs::read_to_string(&path).expect("still there"), text);
        }
    }
}
