//! One order of a key's correct responses, which keeps questions about a long history short.
//!
//! A beginning of the order can be replaced by a put of the state that it leaves. If the rest of a
//! [view](super::oracle) is linearizable after that put, so is the view. The converse does not hold.

use super::{
    Transition,
    oracle::{Arrival, Views, Work},
};
use crate::call::{ABSENT, ANYTHING, Call, ValueId};

/// The number of earlier calls that may be reordered. Tests have short histories.
const MARGIN: usize = if cfg!(test) { 2 } else { 32 };

pub(super) struct Witness {
    steps: Vec<Step>,
    /// The position of each call among the steps.
    positions: Vec<Option<usize>>,
}

#[derive(Clone, Copy, Default)]
struct Step {
    call: usize,
    /// The latest invocation so far.
    time: u64,
    /// The last write so far, and the state that it left.
    write: Option<usize>,
    state: ValueId,
    /// The order so far holds only after this response, since it takes a CAS as a put.
    holds_after: Option<Arrival>,
}

impl Witness {
    pub fn of(order: &[Transition], views: &Views<'_>) -> Self {
        let (mut steps, mut positions) = (Vec::new(), vec![None; views.calls.len()]);
        let mut step = Step::default();
        for it in order {
            let call = &views.calls[it.access];
            (step.call, step.time) = (it.access, step.time.max(call.invoke));
            if call.step(step.state).is_none() {
                step.holds_after = step.holds_after.max(views.dismissed[it.access]);
            }
            if !call.is_read() {
                (step.write, step.state) = (Some(it.access), call.writes);
            }
            positions[it.access] = Some(steps.len());
            steps.push(step);
        }
        Self { steps, positions }
    }

    /// The write that precedes a call.
    pub(crate) fn write_before(&self, at: usize) -> Option<usize> {
        self.steps[self.positions[at]?.checked_sub(1)?].write
    }

    /// The last write that this order needs before a request.
    pub fn last_write(&self, calls: &[Call], at: usize) -> Option<usize> {
        let invoke = calls[at].invoke;
        let begun = &self.steps[..self.steps.partition_point(|it| it.time < invoke)];
        begun.iter().rfind(|it| calls[it.call].finish < invoke)?.write
    }

    /// The end of the view of a response, from before the `earlier` call on. Of the pending writes
    /// that the order does not need by then, it has only the `spare` ones. `None` if that saves nothing.
    pub(crate) fn end_of_view(
        &self,
        (views, work): (&Views<'_>, &Work),
        at: usize,
        earlier: Option<usize>,
        spare: &[usize],
    ) -> Option<Vec<Call>> {
        let call = &views.calls[at];
        let end = self.steps.partition_point(|it| it.time <= call.finish);
        let invoked = self.steps.partition_point(|it| it.time < call.invoke);
        let from = earlier.and_then(|it| self.positions[it]).map_or(invoked, |it| it.min(invoked));
        let (cut, rest) = self.steps[from.checked_sub(MARGIN + 1)?..end].split_first()?;
        if cut.holds_after >= Some(views.arrival(at)) {
            return None;
        }
        work.spend(rest.len())?;
        let spare =
            spare.iter().copied().filter(|it| self.positions[*it].is_none_or(|it| it >= end));
        let mut kept: Vec<usize> = rest.iter().map(|it| it.call).chain(spare).chain([at]).collect();
        kept.sort_unstable();
        kept.dedup();
        let (writes, event) = (cut.state, u32::MAX);
        let put = Call { invoke: 0, finish: 0, expects: ANYTHING, writes, event, client: 0 };
        let kept = kept.into_iter().filter_map(|it| views.call(it, at));
        Some((writes != ABSENT).then_some(put).into_iter().chain(kept).collect())
    }
}
