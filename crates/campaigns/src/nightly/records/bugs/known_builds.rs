//! [`KnownBuilds`]: the builds that a folder has tested, which orders those of one version. Pure.
//!
//! When a bug shows on another build, its record takes all that the folder knows by then. None of
//! those came after the bug, so none can prove its fix.

use super::TestedBuild;
use crate::ledger::Record;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The most hashes for one role. A server has two for each build.
const HASHES_MAX: usize = 256;

/// The hashes of the parts of builds by their roles, the most recently tested last.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownBuilds(BTreeMap<String, VecDeque<String>>);

impl KnownBuilds {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the builds of a night's runs.
    pub fn add_runs(&mut self, rows: &[Record]) {
        for build in distinct_builds(rows) {
            for (role, hash) in build.parts() {
                self.add(role, hash);
            }
        }
    }

    fn add(&mut self, role: &str, hash: String) {
        let hashes = self.0.entry(role.into()).or_default();
        hashes.retain(|own| *own != hash);
        hashes.push_back(hash);
        if hashes.len() > HASHES_MAX {
            hashes.pop_front();
        }
    }

    /// Adds what `known` has for the roles of a build.
    pub fn add_rivals_of(&mut self, build: &TestedBuild, known: &Self) {
        let roles: BTreeSet<&str> = build.parts().into_iter().map(|(role, _)| role).collect();
        for role in roles {
            for hash in known.0.get(role).into_iter().flatten() {
                self.add(role, hash.clone());
            }
        }
    }

    pub fn remove(&mut self, build: &TestedBuild) {
        for (role, hash) in build.parts() {
            if let Some(hashes) = self.0.get_mut(role) {
                hashes.retain(|own| *own != hash);
            }
        }
    }

    /// A part that one of the `failed` builds had too is not why a run passes.
    pub(super) fn has_part_of(&self, build: &TestedBuild, failed: &VecDeque<TestedBuild>) -> bool {
        let is_known = |(role, hash): &(&str, String)| {
            self.0.get(*role).is_some_and(|hashes| hashes.contains(hash))
        };
        let mut known = build.parts().into_iter().filter(is_known);
        known.any(|part| failed.iter().all(|other| !other.parts().contains(&part)))
    }
}

/// Returns the builds of these runs, each once.
pub fn distinct_builds(rows: &[Record]) -> Vec<TestedBuild> {
    let runs = rows.iter().filter(|row| row.kind.is_run() && !row.builds.is_empty());
    let distinct: BTreeSet<_> = runs.map(|row| (&row.builds, &row.defects)).collect();
    distinct.into_iter().map(|(builds, defects)| TestedBuild::of(builds, defects)).collect()
}
