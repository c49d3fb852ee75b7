//! Carries episodes of Raft faults that reached new coverage from one run to the next.
//!
//! A run leaves them in `raft-corpus.json`, which is a plan. The last one is kept in the folder of
//! a search, and only its episodes are ever read.

use plan::Plan;
use run_directory::{
    RunDirectory,
    plain_file::{self, PLAN_BYTES_MAX},
    write_whole,
};
use std::path::{Path, PathBuf};

/// The corpus of a folder.
#[derive(Debug)]
pub(crate) struct Corpus(PathBuf);

impl Corpus {
    pub fn of(folder: &Path) -> Self {
        Self(RunDirectory::at(folder.to_owned()).raft_corpus())
    }

    /// Returns the plan, with the corpus if it searches with Raft faults. A file that cannot be read
    /// is left out with a note, because a search needs none.
    pub fn added_to(&self, plan: &Plan) -> Plan {
        let mut plan = plan.clone();
        if let Some(search) = plan.raft_faults.as_mut().filter(|it| it.episodes.is_empty())
            && self.0.exists()
            && let Some(kept) = terminal::complain(Plan::read(&self.0))
        {
            search.corpus = kept.raft_faults.unwrap_or_default().episodes;
        }
        plan
    }

    /// Replaces the corpus by the one that a run has left, if any.
    pub fn take_from(&self, run: &RunDirectory) {
        if let Ok(json) = plain_file::read(&run.raft_corpus(), PLAN_BYTES_MAX) {
            terminal::complain(write_whole(&self.0, &json));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::{config::Config, raft::RaftStep};

    #[test]
    fn the_next_search_gets_the_episodes_of_the_last_and_a_replay_does_not() {
        let folder = tempfile::tempdir().expect("a directory");
        let (corpus, mut config) = (Corpus::of(folder.path()), Config::default());
        config.nemesis.faults.clear();
        let search = Plan::draw(config).expect("a plan").with_raft_episodes(Vec::new());
        assert_eq!(corpus.added_to(&search), search);

        let run = RunDirectory::create(folder.path(), "run").expect("a run");
        let kept = search.with_raft_episodes(vec![vec![RaftStep::Split]]);
        write_whole(&run.raft_corpus(), &kept.to_json().expect("JSON")).expect("written");
        corpus.take_from(&run);
        let next = corpus.added_to(&search).raft_faults.expect("Raft faults");
        assert_eq!((next.corpus, next.episodes), (vec![vec![RaftStep::Split]], Vec::new()));
        assert_eq!(corpus.added_to(&kept), kept);

        std::fs::write(&corpus.0, "{").expect("written");
        assert_eq!(corpus.added_to(&search), search);
    }
}
