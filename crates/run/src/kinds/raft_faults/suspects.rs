//! The recent episodes of each range, which are saved as a plan when something fails.

use crate::stage::session::save_finding;
use evidence::records::{observers::ObserverFinding, raft_episode::described};
use plan::{Plan, episodes::raft::RaftStep};
use run_directory::RunDirectory;
use std::collections::{BTreeMap, VecDeque};

/// A failure can show an episode later than its cause.
const REMEMBERED: usize = 2;
const FINDINGS_PER_NAME_MAX: usize = 3;
/// A store that crashes more often than this stays down.
const RESTARTS_MAX: u32 = 5;

#[derive(Debug)]
pub(super) struct Suspects {
    episodes: Vec<VecDeque<Vec<RaftStep>>>,
    restarts: BTreeMap<u64, u32>,
    pub findings: Vec<ObserverFinding>,
}

impl Suspects {
    pub fn new(ranges: usize) -> Self {
        Self {
            episodes: vec![VecDeque::new(); ranges],
            restarts: BTreeMap::new(),
            findings: Vec::new(),
        }
    }

    pub fn begin(&mut self, range: usize, episode: &[RaftStep]) {
        let recent = &mut self.episodes[range];
        recent.drain(..recent.len().saturating_sub(REMEMBERED - 1));
        recent.push_back(episode.to_vec());
    }

    pub fn has_room_for(&self, name: &str) -> bool {
        self.findings.iter().filter(|it| it.name == name).count() < FINDINGS_PER_NAME_MAX
    }

    pub fn may_restart(&self, store: u64) -> bool {
        self.restarts.get(&store).is_none_or(|times| *times < RESTARTS_MAX)
    }

    pub fn note_restart(&mut self, store: u64, has_started: bool) {
        *self.restarts.entry(store).or_default() += if has_started { 1 } else { RESTARTS_MAX };
    }

    /// Writes the plan of the next finding. Returns lines about it.
    pub fn save(&self, range: Option<usize>, plan: &Plan, run: &RunDirectory) -> Vec<String> {
        let ranges = range.map_or(&self.episodes[..], |range| &self.episodes[range..=range]);
        let mut episodes: Vec<Vec<RaftStep>> = Vec::new();
        for episode in ranges.iter().flatten() {
            episodes.extend((!episodes.contains(episode)).then(|| episode.clone()));
        }
        let number = self.findings.len() as u32 + 1;
        let path = run.episode(number);
        let name = path.file_name().unwrap_or_default().display();
        let mut lines = vec![match range {
            Some(_) => {
                format!("{name} repeats the range's last episodes. The last one, and its messages:")
            }
            None => format!("{name} repeats the last episodes of all ranges"),
        }];
        lines.extend(episodes.last().filter(|_| range.is_some()).map(|it| described(it)));
        save_finding(run, number, &plan.with_raft_episodes(episodes));
        lines
    }
}

/// The region that a store's last words name.
pub(super) fn region_in(message: &str) -> Option<u64> {
    message.split("region").skip(1).find_map(|rest| {
        let rest = rest.trim_start_matches("_id").trim_start_matches([' ', ':', '=']);
        rest.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_names_its_region_in_several_ways() {
        assert_eq!(region_in("[region 14] 15 failed to get snapshot"), Some(14));
        assert_eq!(region_in("bad region meta, region_id: 7, peer 9"), Some(7));
        assert_eq!(region_in("region is gone"), None);
    }
}
