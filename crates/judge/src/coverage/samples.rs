//! The samples of a cluster beside a history, read along with its events.
//!
//! In: `cluster-samples.jsonl`, if the run has it, and times that grow. Out: the state of a region
//! as the last sample before that time shows it. Only two samples are in memory.

use super::RegionState;
use histories::cluster_sample::{RegionSeen, Sample};
use run_directory::plain_file;
use std::{
    collections::BTreeSet,
    fs::File,
    io::{BufRead, BufReader, Read},
    path::Path,
};

/// The age at which a sample says nothing any more: they come once a second.
const AGE_NS_MAX: u64 = 1_500_000_000;
/// The longest line: a sample of a few thousand regions.
const LINE_BYTES_MAX: u64 = 16 << 20;

/// The samples up to the moment that was asked for last.
#[derive(Debug, Default)]
pub struct ClusterSamples {
    lines: Option<BufReader<File>>,
    now: Option<Sample>,
    /// True if a replica waits for a snapshot in the sample of now.
    snapshot_waits: Option<bool>,
    next: Option<Sample>,
}

impl ClusterSamples {
    /// Opens the samples of a run; a run without them has none.
    pub fn open(path: &Path) -> Self {
        let lines = plain_file::open(path).ok().map(BufReader::new);
        let mut samples = Self { lines, ..Self::default() };
        samples.next = samples.read();
        samples
    }

    /// All samples that have not been asked for.
    pub(crate) fn all(mut self) -> impl Iterator<Item = Sample> {
        std::iter::successors(self.next.take(), move |_| self.read())
    }

    /// Reads the next sample with a time of the run. A line that is torn or malformed is the last.
    fn read(&mut self) -> Option<Sample> {
        let lines = self.lines.as_mut()?;
        loop {
            let mut line = Vec::new();
            lines.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut line).ok()?;
            let sample: Sample = serde_json::from_slice(&line).ok()?;
            if sample.run_ns.is_some() {
                return Some(sample);
            }
        }
    }

    /// The last sample before a time, if it is fresh and PD had answered.
    fn at(&mut self, at_ns: u64) -> Option<&Sample> {
        while self.next.as_ref().is_some_and(|next| next.run_ns <= Some(at_ns)) {
            self.now = self.next.take();
            let regions = self.now.iter().flat_map(|sample| &sample.regions);
            let wait = regions.filter_map(|region| region.waits_for_snapshot);
            self.snapshot_waits = wait.reduce(|a, b| a || b);
            self.next = self.read();
        }
        let is_fresh = |it: &&Sample| at_ns <= it.run_ns.unwrap_or_default() + AGE_NS_MAX;
        self.now.as_ref().filter(|sample| sample.pd_error.is_none()).filter(is_fresh)
    }

    /// Returns true if a replica waits for a snapshot; `None` if that is not known.
    pub fn snapshot_waits(&mut self, at_ns: u64) -> Option<bool> {
        self.at(at_ns).is_some().then_some(self.snapshot_waits).flatten()
    }

    /// The state of a region; without one, the state that all regions share. The history knows
    /// better which stores are `away`, and perhaps who leads.
    pub fn state(
        &mut self,
        at_ns: u64,
        region: Option<u64>,
        leader: Option<u64>,
        away: &BTreeSet<u64>,
    ) -> RegionState {
        let Some(sample) = self.at(at_ns) else { return RegionState::NotKnown };
        let is_selected = |it: &&RegionSeen| region.is_none_or(|id| id == it.id);
        let mut states = sample
            .regions
            .iter()
            .filter(is_selected)
            .map(|it| state(it, leader.or(it.leader), away));
        let first = states.next().unwrap_or(RegionState::NotKnown);
        if states.all(|other| other == first) { first } else { RegionState::NotKnown }
    }
}

fn state(region: &RegionSeen, leader: Option<u64>, away: &BTreeSet<u64>) -> RegionState {
    let lost = region.voters.iter().filter(|store| away.contains(store)).count();
    if leader.is_none_or(|leader| away.contains(&leader)) || lost * 2 >= region.voters.len() {
        return RegionState::Electing;
    }
    match region.waits_for_snapshot {
        // PD also calls the replica on a store that is away pending.
        Some(true) if lost == 0 => RegionState::Snapshot,
        _ if !region.learners.is_empty() => RegionState::Members,
        Some(false) => RegionState::Idle,
        // A sample does not have to say whether a snapshot is awaited.
        Some(true) | None => RegionState::NotKnown,
    }
}
