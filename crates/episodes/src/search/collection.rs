//! Lets one round of GC check many episodes.
//!
//! TiKV polls its safe point every ten seconds. So the search moves the safe point, goes on with
//! other episodes, and later compares the records of the earlier ones with those before GC.

use super::Runner;
use crate::{
    episode::Step,
    scheduler::Executed,
    testbed::{ClusterEvent, Trouble},
    trace::{Event, Records},
    wire,
};

/// The number of episodes between two rounds, and between a round's safe point and its compaction.
const PERIOD: u64 = 800;
const DELAY: u64 = 400;
/// The number of episodes that a round checks.
const CHECKED_MAX: usize = 150;

#[derive(Debug, Default)]
pub(super) struct Collection {
    episodes: u64,
    waiting: Vec<Executed>,
}

impl Collection {
    /// Counts an episode, which is given if it was valid. Returns the episodes that GC has just
    /// collected, each with GC as its last event.
    pub(super) fn advance(
        &mut self,
        runner: &mut Runner<'_>,
        valid: Option<Executed>,
    ) -> Result<Vec<Executed>, Trouble> {
        if !runner.bed.abilities().has_gc() {
            return Ok(Vec::new());
        }
        self.episodes += 1;
        let (phase, records) =
            (self.episodes % PERIOD, |it: &Executed| it.trace.records.values().flatten().count());
        if phase < PERIOD - DELAY {
            let valid = valid.filter(|it| it.trace.range_delete().is_none());
            self.waiting.extend(valid.filter(|it| records(it) > it.trace.records.len()));
        }
        let event = match phase {
            0 => ClusterEvent::Compact,
            _ if phase == PERIOD - DELAY => ClusterEvent::SafePoint,
            _ => return Ok(Vec::new()),
        };
        runner.bed.change(event)?;
        if phase != 0 {
            return Ok(Vec::new());
        }
        let mut collected = std::mem::take(&mut self.waiting);
        collected.sort_by_key(|it| std::cmp::Reverse(records(it)));
        collected.truncate(CHECKED_MAX);
        for Executed { episode, keys, trace, .. } in &mut collected {
            let records = runner.bed.records(&keys.all())?;
            let mut after: Records =
                episode.keys().zip(records.iter().map(wire::records)).collect();
            // The trace has its own timestamps. Values tell the versions apart.
            for (key, records) in &mut after {
                for record in records {
                    let old = trace.records[key].iter().find(|it| it.value == record.value);
                    record.start_ts = old.map_or(0, |it| it.start_ts);
                    record.commit_ts =
                        old.filter(|_| record.op.is_some()).map_or(0, |it| it.commit_ts);
                }
            }
            trace.events.push(Event::Collected(trace.records.clone(), after));
            super::totals::count_event(&mut runner.totals, &trace.events[trace.events.len() - 1]);
            episode.steps.push(Step::Collect);
        }
        Ok(collected)
    }
}
