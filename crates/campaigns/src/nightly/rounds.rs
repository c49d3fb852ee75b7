//! Hands out the rounds of a nightly run, and divides their time among the targets.
//!
//! The sweep plans rounds in groups that share a cluster, so jobs and shards take whole groups.
//! A job that changes its target loses its cluster. So it does that only if there are fewer jobs
//! than targets, and once its target has had an equal share.

use super::{
    earlier::Earlier,
    matrix::Cell,
    swept::{Group, SweptTarget},
    usage::{Share, Usage},
};
use crate::CampaignError;
use histories::Shard;
use std::collections::{BTreeMap, VecDeque};

/// A round is not cut shorter than this.
pub const ROUND_MS_MIN: u64 = 20_000;

/// The rounds of one target.
#[derive(Debug, Clone)]
pub struct Series {
    pub target: SweptTarget,
    pub waiting: VecDeque<Group>,
}

/// The rounds that are left.
pub struct Rounds {
    all: Vec<Series>,
    shard: Shard,
    /// For each job that has begun rounds, the index of its series.
    of_job: BTreeMap<usize, usize>,
    /// The rest of each job's group.
    taken: BTreeMap<usize, VecDeque<Cell>>,
}

impl Series {
    pub fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.waiting.iter().flat_map(|it| &it.rounds)
    }

    fn has(&self, label: &str) -> bool {
        label.split_once('.').is_some_and(|it| it.1 == self.target.name)
    }

    /// Takes this shard's next group, without the rounds that ran before an interruption.
    fn take(&mut self, shard: Shard, usage: &Usage<'_>) -> Result<VecDeque<Cell>, CampaignError> {
        loop {
            // Many jobs or shards outlast the first groups.
            if self.waiting.is_empty() {
                self.waiting = self.target.more_rounds()?;
            }
            let Some(Group { place, mut rounds }) = self.waiting.pop_front() else {
                return Ok(VecDeque::new());
            };
            rounds.retain(|cell| usage.rows.iter().all(|it| it.label != cell.label));
            if shard.has_place(place) && !rounds.is_empty() {
                return Ok(rounds);
            }
        }
    }
}

impl Rounds {
    /// Groups differ in their kind of cluster, and a short limit reaches only one. So the targets
    /// and groups that have waited longest come first.
    pub fn new(mut all: Vec<Series>, shard: Shard, earlier: &Earlier) -> Self {
        let last_run =
            |it: &Group| it.rounds.iter().filter_map(|it| earlier.last_run(&it.label)).max();
        for series in &mut all {
            series.waiting.make_contiguous().sort_by_cached_key(last_run);
        }
        all.sort_by_cached_key(|it| it.waiting.back().and_then(last_run));
        Self { all, shard, of_job: BTreeMap::new(), taken: BTreeMap::new() }
    }

    /// Returns the time that the shortest round takes, or `None` if there is none that fits.
    pub fn shortest_ms(&self, usage: &Usage<'_>) -> Option<u64> {
        let shortest_ms = ROUND_MS_MIN + usage.overhead_ms(Share::Rounds);
        (!self.all.is_empty() && shortest_ms <= usage.left_ms).then_some(shortest_ms)
    }

    /// Returns a job's next round, cut to the time that it has.
    pub fn next(&mut self, job: usize, usage: &Usage<'_>) -> Result<Option<Cell>, CampaignError> {
        let Some(shortest_ms) = self.shortest_ms(usage) else { return Ok(None) };
        let targets = self.all.len() as u64;
        let share_ms = usage.free_ms().saturating_add(usage.spent_ms(Share::Rounds)) / targets;
        let spent_ms = |at: usize| usage.spent_on_ms(Share::Rounds, |it| self.all[at].has(it));
        let owed_ms = |at: usize| {
            let owed_ms = share_ms.max(shortest_ms).saturating_sub(spent_ms(at));
            (usage.jobs < targets && owed_ms >= shortest_ms).then_some(owed_ms)
        };
        let chosen = (0..self.all.len()).min_by_key(|at| {
            let jobs = self.of_job.values().filter(|it| *it == at).count();
            (owed_ms(*at).is_none(), self.of_job.get(&job) != Some(at), jobs, spent_ms(*at))
        });
        let Some(at) = chosen else { return Ok(None) };
        // The last target also gets what the others have left over.
        let others_wait = (0..self.all.len()).any(|it| it != at && owed_ms(it).is_some());
        let room_ms = owed_ms(at).filter(|_| others_wait).unwrap_or(u64::MAX).min(usage.left_ms);
        let time_ms = (room_ms - usage.overhead_ms(Share::Rounds)) / 1_000 * 1_000;
        let taken = self.taken.entry(job).or_default();
        if self.of_job.insert(job, at) != Some(at) || taken.is_empty() {
            *taken = self.all[at].take(self.shard, usage)?;
        }
        let Some(mut cell) = taken.pop_front() else { return Ok(None) };
        cell.plan.shorten_round(time_ms);
        cell.time_ms = cell.plan.config.time_ms;
        Ok(Some(cell))
    }
}
