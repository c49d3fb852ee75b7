//! The start of a search: a failed plan that fails again.
//!
//! A smaller plan that passes says nothing unless the plan that it came from can fail. So the plans
//! of tonight's failed runs run once more, cut after their failures. The first that recurs is the
//! search's start, and the reproducer until a smaller one is found.

use super::{
    course::{Best, Course},
    searches,
};
use crate::{
    earlier_rounds::EarlierRounds,
    nightly::records::bugs::Search,
    shrink::{self, Stop},
};
use plan::{Plan, kind::Reduction};
use std::time::Duration;

/// The most plans that are run again.
const PLANS_MAX: usize = 3;
/// They leave at least three quarters of the time to the search.
const TIME_DIVISOR: u32 = 4;

impl Course<'_> {
    /// Returns the search to work on, and its plan if that has failed again.
    pub(super) fn start(&mut self) -> Result<(Option<Search>, Option<Best>), Stop> {
        let (due, night) = (self.due, self.night);
        let earlier = due.earlier_search(night);
        if earlier.as_ref().is_some_and(|search| searches::has_begun(search, night)) {
            return Ok((earlier, None));
        }
        let tonight = due.rows.iter().map(|row| due.search_from(row, night));
        let time = self.runner.deadline.left().unwrap_or_default();
        let spare = time.saturating_sub(time / TIME_DIVISOR);
        let mut first = None;
        for search in earlier.map(Ok).into_iter().chain(tonight).take(PLANS_MAX) {
            let search = search?;
            if let Some(best) = self.rerun(&search, spare)? {
                return Ok((Some(search), Some(best)));
            }
            first.get_or_insert(search);
        }
        Ok((first, None))
    }

    /// Runs the plan of a search on a fresh cluster, if that leaves the time `spare`.
    fn rerun(&mut self, search: &Search, spare: Duration) -> Result<Option<Best>, Stop> {
        let Some(folder) = searches::folder(search, self.night) else { return Ok(None) };
        let plan = Plan::read(&folder.join("plan.json"))?;
        if !matches!(plan.traits().reduction, Reduction::OfSchedule) {
            return Ok(None);
        }
        (self.use_build)(&plan.config, self.runner, self.result)?;
        let cut = shrink::cut(&plan, search.wanted.clue.as_ref());
        let mut best = Best::new(cut, EarlierRounds::default(), search.wanted.sought.clone());
        match self.run_once(&mut best, spare) {
            Ok(()) if best.evidence.is_some() => Ok(Some(best)),
            Ok(()) | Err(Stop::TimeIsOver) => Ok(None),
            Err(stop) => Err(stop),
        }
    }
}
