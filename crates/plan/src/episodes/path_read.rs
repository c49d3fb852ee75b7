//! A read through one of TiKV's other paths, as plans hold it.

use crate::episodes::{
    Abilities,
    episode::{Episode, KeyName, Step, is_default},
};
use proto::read_paths::{ReadOption, ReadPath, Via};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A read of the table that has a key. It resolves no locks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct PathRead {
    pub via: Via,
    pub key: KeyName,
    #[serde(default, skip_serializing_if = "is_default")]
    pub at: Moment,
    /// For an incremental backup, the moment of the full one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub since: Option<Moment>,
    /// Those that do not apply are ignored.
    #[serde(default, skip_serializing_if = "is_default")]
    pub options: BTreeSet<ReadOption>,
}

/// A timestamp. One that does not exist yet stands for now.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "EpisodeMoment")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Moment {
    #[default]
    Now,
    /// The start timestamp of the earlier client with this number.
    Earlier(u8),
    /// The start timestamp of the client with this number.
    Start(u8),
    /// The commit timestamp that the client with this number was told.
    Commit(u8),
}

impl PathRead {
    /// The options that TiDB or BR would send together.
    pub fn legal_options(&self, has_followers: bool) -> BTreeSet<ReadOption> {
        let is_legal = |it: &&ReadOption| {
            it.fits(&self.options) && (has_followers || **it != ReadOption::Follower)
        };
        let asked = self.via.options().iter().filter(|it| self.options.contains(it));
        asked.filter(is_legal).copied().collect()
    }
}

impl Episode {
    /// The reads through other paths: those among the steps, then those at the end.
    pub fn reads_mut(&mut self) -> impl Iterator<Item = &mut PathRead> {
        let steps = self.steps.iter_mut();
        let reads =
            steps.filter_map(|step| if let Step::Read(it) = step { Some(it) } else { None });
        reads.chain(&mut self.afterwards)
    }

    /// Visits every moment that a read or a flashback names.
    pub fn each_moment(&mut self, mut visit: impl FnMut(&mut Moment)) {
        self.reads_mut()
            .flat_map(|it| it.since.iter_mut().chain([&mut it.at]))
            .for_each(&mut visit);
        for step in &mut self.steps {
            if let Step::Flashback { to, .. } = step {
                visit(to);
            }
        }
    }

    /// Names what the episode's steps on tables need, if a testbed lacks it.
    pub fn lacking_read_path(&self, abilities: &Abilities) -> Option<String> {
        let steps = self.steps.iter().filter(|it| it.is_on_tables()).cloned();
        steps.chain(self.afterwards.iter().cloned().map(Step::Read)).find_map(|step| {
            let path = match step {
                _ if abilities.read_paths.is_empty() => return Some("\"read-paths\"".into()),
                Step::Read(read) if read.via == Via::Lookup && !abilities.has_index_lookups => {
                    return Some("a TiKV with index lookups".into());
                }
                Step::Read(read) => read.via.path()?,
                Step::Flashback { .. } => ReadPath::Flashback,
                Step::Inspect { .. } => ReadPath::Diagnostics,
                Step::LoadIntoMemory => ReadPath::MemoryEngine,
                _ => return None,
            };
            (!abilities.read_paths.contains(&path))
                .then(|| format!("{} in \"read-paths\"", path.name()))
        })
    }
}
