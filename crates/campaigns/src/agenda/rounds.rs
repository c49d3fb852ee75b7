//! Hands out the rounds of a search, and divides their time among the targets.
//!
//! The sweep plans rounds in groups that share a cluster, so jobs and shards take whole groups.
//! A job that changes its target loses its cluster. So it does that only if there are fewer jobs
//! than targets, and once its target has had an equal share.

use super::{
    Test,
    usage::{Share, Usage},
};
use crate::{
    CampaignError,
    ledger::{RunOutcome, Step},
};
use histories::Shard;
use std::{
    collections::{BTreeMap, VecDeque},
    fmt::Debug,
    sync::Arc,
};

/// A round is not cut shorter than this.
pub const ROUND_MS_MIN: u64 = 20_000;
/// The most rounds that begin after the time limit.
const OVERTIME_MAX: u32 = 2;

/// The rounds of one target.
#[derive(Debug, Clone)]
pub struct Series {
    pub target: String,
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

/// The rounds that are left.
pub(super) struct Rounds {
    all: Vec<Series>,
    shard: Shard,
    /// For each job that has begun rounds, the index of its series.
    of_job: BTreeMap<usize, usize>,
    /// The rest of each job's group.
    taken: BTreeMap<usize, VecDeque<Test>>,
    /// The number of rounds that began after the limit.
    overtime: u32,
}

impl Series {
    pub fn planned(&self) -> impl Iterator<Item = &Test> {
        self.waiting.iter().flat_map(|it| &it.rounds)
    }

    /// Plans a shard's next group. Returns why it has no round, if it has none for a reason.
    pub fn plan_more(&mut self, shard: Shard) -> Result<Option<String>, CampaignError> {
        let Some(planner) = &self.planner else { return Ok(None) };
        let place = (self.next_place..u64::MAX).find(|it| shard.has_place(*it)).unwrap_or_default();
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

    /// Takes this shard's next group, without the rounds that ran before an interruption.
    fn take(&mut self, shard: Shard, usage: &Usage<'_>) -> Result<VecDeque<Test>, CampaignError> {
        loop {
            // Many jobs or shards outlast the first groups.
            if self.waiting.is_empty() {
                self.plan_more(shard)?;
            }
            let Some(Group { place, mut rounds }) = self.waiting.pop_front() else {
                return Ok(VecDeque::new());
            };
            rounds.retain(|it| !usage.has_begun(&it.cell.label));
            if shard.has_place(place) && !rounds.is_empty() {
                return Ok(rounds);
            }
        }
    }
}

impl Rounds {
    pub fn new(all: Vec<Series>, shard: Shard) -> Self {
        Self { all, shard, of_job: BTreeMap::new(), taken: BTreeMap::new(), overtime: 0 }
    }

    pub fn planned(&self) -> impl Iterator<Item = &Test> {
        self.all.iter().flat_map(Series::planned)
    }

    /// Returns the time that the shortest round takes, or `None` if there is none that fits.
    pub fn shortest_ms(&self, usage: &Usage<'_>) -> Option<u64> {
        let shortest_ms = ROUND_MS_MIN + usage.overhead_ms(Share::Rounds);
        (!self.open(usage).is_empty() && shortest_ms <= usage.left_ms).then_some(shortest_ms)
    }

    /// Returns a job's next round, cut to the time that it has.
    pub fn next(&mut self, job: usize, usage: &Usage<'_>) -> Result<Option<Test>, CampaignError> {
        let Some(shortest_ms) = self.shortest_ms(usage) else { return Ok(None) };
        let open = self.open(usage);
        let targets = open.len() as u64;
        let share_ms = usage.free_ms().saturating_add(usage.spent_ms(Share::Rounds)) / targets;
        let spent_ms =
            |at: usize| usage.spent_on_ms(|it| it.is_round() && it.target == self.all[at].target);
        let owed_ms = |at: usize| {
            let owed_ms = share_ms.max(shortest_ms).saturating_sub(spent_ms(at));
            (usage.jobs < targets && owed_ms >= shortest_ms).then_some(owed_ms)
        };
        let chosen = open.iter().copied().min_by_key(|at| {
            let jobs = self.of_job.values().filter(|it| *it == at).count();
            (owed_ms(*at).is_none(), self.of_job.get(&job) != Some(at), jobs, spent_ms(*at))
        });
        let Some(at) = chosen else { return Ok(None) };
        // The last target also gets what the others have left over.
        let others_wait = open.iter().any(|it| *it != at && owed_ms(*it).is_some());
        let room_ms = owed_ms(at).filter(|_| others_wait).unwrap_or(u64::MAX).min(usage.left_ms);
        let Some(mut test) = self.take(job, at, usage)? else { return Ok(None) };
        test.cell.shorten(room_ms - usage.overhead_ms(Share::Rounds));
        Ok(Some(test))
    }

    /// Returns a whole round beyond the limit, for a target on which most rounds were only unlucky.
    /// A short search has one or two, and would otherwise not pass for a single busy minute.
    pub fn overtime(
        &mut self,
        job: usize,
        usage: &Usage<'_>,
    ) -> Result<Option<Test>, CampaignError> {
        let is_due = |at: &usize| {
            let is_own = |it: &Step| it.is_round() && it.target == self.all[*at].target;
            let ended = || usage.ended.iter().filter(|it| is_own(&it.step));
            let all = ended().count() + usage.running.iter().filter(|it| is_own(&it.step)).count();
            ended().filter(|it| it.is_tolerated).count() > all / 2
        };
        let has_failed = usage.ended.iter().any(|it| it.outcome >= RunOutcome::Invalid);
        let due = self.open(usage).into_iter().find(is_due);
        let Some(at) = due.filter(|_| !has_failed && self.overtime < OVERTIME_MAX) else {
            return Ok(None);
        };
        self.overtime += 1;
        self.take(job, at, usage)
    }

    /// Returns a job's next round of a series.
    fn take(
        &mut self,
        job: usize,
        at: usize,
        usage: &Usage<'_>,
    ) -> Result<Option<Test>, CampaignError> {
        let taken = self.taken.entry(job).or_default();
        if self.of_job.insert(job, at) != Some(at) || taken.is_empty() {
            *taken = self.all[at].take(self.shard, usage)?;
        }
        Ok(taken.pop_front())
    }

    /// Returns the indexes of the series whose targets still work.
    fn open(&self, usage: &Usage<'_>) -> Vec<usize> {
        (0..self.all.len()).filter(|at| !usage.has_given_up(&self.all[*at].target)).collect()
    }
}
