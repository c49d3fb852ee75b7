//! Hands out the rounds of a search.
//!
//! A *round* is one of the runs that share a long-lived cluster. The sweep plans them in *groups* of
//! one kind of cluster, so jobs and shards take whole groups. A job that returns to a target after
//! other work continues its group on a new cluster.

use super::{test::Test, usage::Usage};
use crate::CampaignError;
use histories::Shard;
use std::{
    collections::{BTreeMap, VecDeque},
    fmt::Debug,
    sync::Arc,
};

/// The rounds of one target.
#[derive(Debug, Clone)]
pub struct Series {
    pub waiting: VecDeque<Group>,
    /// What plans further groups, until there are no more.
    pub planner: Option<Arc<dyn Planner>>,
    /// The place of the first group that is not planned yet.
    pub next_place: u64,
}

/// Plans the rounds of a target.
pub trait Planner: Debug + Send + Sync {
    /// Returns the rounds of the group at a place, each with its test or the reason why it has none.
    fn group(&self, place: u64) -> Result<Vec<Result<Test, String>>, CampaignError>;
}

/// The rounds of one long-lived cluster.
#[derive(Debug, Clone)]
pub struct Group {
    /// Its place among the groups of its target, which decides its shard.
    pub place: u64,
    pub rounds: VecDeque<Test>,
}

/// The rounds that are left. A series is known by its index.
pub(super) struct Rounds {
    all: Vec<Series>,
    shard: Shard,
    /// The rest of the groups that have begun, by job and series. None is empty.
    taken: BTreeMap<(usize, usize), VecDeque<Test>>,
}

impl Series {
    pub fn planned(&self) -> impl Iterator<Item = &Test> {
        self.waiting.iter().flat_map(|group| &group.rounds)
    }

    /// Plans a shard's next group. Returns why it has no round, if it has none for a reason.
    pub fn plan_more(&mut self, shard: Shard) -> Result<Option<String>, CampaignError> {
        let Some(planner) = &self.planner else { return Ok(None) };
        let mut places = self.next_place..u64::MAX;
        let place = places.find(|place| shard.has_place(*place)).unwrap_or_default();
        let group = planner.group(place)?;
        let rounds: VecDeque<Test> = group.iter().flatten().cloned().collect();
        self.next_place = place + 1;
        if rounds.is_empty() {
            self.planner = None;
            return Ok(group.into_iter().find_map(Result::err));
        }
        self.waiting.push_back(Group { place, rounds });
        Ok(None)
    }

    /// Brings this shard's next group to the front, without the rounds that ran before an
    /// interruption.
    fn prepare(&mut self, shard: Shard, usage: &Usage) -> Result<(), CampaignError> {
        loop {
            // Many jobs or shards outlast the first groups.
            if self.waiting.is_empty() {
                self.plan_more(shard)?;
            }
            let Some(Group { place, rounds }) = self.waiting.front_mut() else { return Ok(()) };
            rounds.retain(|round| !usage.has_begun(&round.cell.label));
            if shard.has_place(*place) && !rounds.is_empty() {
                return Ok(());
            }
            self.waiting.pop_front();
        }
    }
}

impl Rounds {
    pub fn new(all: Vec<Series>, shard: Shard) -> Self {
        Self { all, shard, taken: BTreeMap::new() }
    }

    pub fn planned(&self) -> impl Iterator<Item = &Test> {
        self.all.iter().flat_map(Series::planned)
    }

    /// Plans what [`Self::upcoming`] needs for a job.
    pub fn prepare(&mut self, job: usize, usage: &Usage) -> Result<(), CampaignError> {
        for (index, series) in self.all.iter_mut().enumerate() {
            if !self.taken.contains_key(&(job, index)) {
                series.prepare(self.shard, usage)?;
            }
        }
        Ok(())
    }

    /// Returns a job's next round of each series that has one.
    pub fn upcoming(&self, job: usize) -> impl Iterator<Item = (usize, &Test)> {
        self.all.iter().enumerate().filter_map(move |(index, series)| {
            let next_group = series.waiting.front().map(|group| &group.rounds);
            Some((index, self.taken.get(&(job, index)).or(next_group)?.front()?))
        })
    }

    /// Takes a job's next round of a series.
    pub fn take(&mut self, job: usize, index: usize) -> Option<Test> {
        let mut rounds = match self.taken.remove(&(job, index)) {
            Some(rounds) => rounds,
            None => self.all[index].waiting.pop_front()?.rounds,
        };
        let round = rounds.pop_front();
        if !rounds.is_empty() {
            self.taken.insert((job, index), rounds);
        }
        round
    }
}
