//! Completes what the sweep deduced about each wrong response, by asking the engines.
//!
//! A question that exceeds the budget stays open, and the [`Wrong`] says so.

use super::{
    Transition,
    key_trace::{Blame, Wrong},
    oracle::{Views, Work},
    state,
    sweep::{Candidates, Sweep},
    witness::Witness,
};
use crate::call::{ABSENT, ANYTHING, Call, NOTHING, UNLIKE, ValueId};

/// The work that each wrong response adds for its allowed states, so that late ones get some too.
const WORK_PER_RESPONSE: u64 = 300;

struct Inquiry<'a> {
    sweep: &'a Sweep<'a>,
    views: &'a Views<'a>,
    witness: Option<&'a Witness>,
    /// The wrong response.
    at: usize,
}

/// Decides the blame within one budget, and the allowed states within the other if there is one.
pub(super) fn complete(
    sweep: &mut Sweep<'_>,
    order: Option<&[Transition]>,
    for_blame: &Work,
    for_allowed: Option<&Work>,
) {
    let views = Views::of(sweep.calls, sweep.marked());
    let witness = order.map(|it| Witness::of(it, &views));
    let marked: Vec<usize> = sweep.marked().map(|it| it.0).collect();
    let unsettled = sweep.arrivals.get(sweep.settled).map(|at| views.arrival(*at));
    for at in marked {
        let Some(mut wrong) = sweep.wrong[at].take() else { continue };
        let mut source = sweep.sources[at];
        let witness =
            witness.as_ref().filter(|_| unsettled.is_none_or(|it| views.arrival(at) < it));
        let inquiry = Inquiry { sweep, views: &views, witness, at };
        if wrong.blame == Blame::Undecided {
            (source, wrong.last_write) = inquiry.writes(for_blame).unwrap_or_default();
            wrong.blame = inquiry.blame(source, for_blame).unwrap_or_default();
        }
        if let Some(work) = for_allowed {
            work.add(WORK_PER_RESPONSE);
            inquiry.add_allowed(&mut wrong, work);
        }
        (sweep.sources[at], sweep.wrong[at]) = (source, Some(wrong));
    }
}

impl Inquiry<'_> {
    /// In the witness, the last write of the state that was found, and the last write of all.
    fn writes(&self, work: &Work) -> Option<(Option<usize>, Option<usize>)> {
        let (calls, witness) = (self.sweep.calls, self.witness?);
        let fits = |write: usize| calls[self.at].step(calls[write].writes).is_some();
        let last = witness.last_write(calls, self.at).filter(|it| !fits(*it))?;
        let mut source = (calls[self.at].writes != UNLIKE).then_some(last);
        while let Some(write) = source.filter(|it| !fits(*it)) {
            work.spend(1)?;
            source = witness.write_before(write);
        }
        Some((source, Some(last)))
    }

    /// Looks for earlier reads that may be stale, and without which the response is correct.
    fn blame(&self, source: Option<usize>, work: &Work) -> Option<Blame> {
        let doubtful = |view: &[Call]| -> Vec<usize> {
            let reads = view.iter().filter(|it| it.is_read() && self.sweep.may_be_stale(it));
            reads.map(|it| it.event as usize).filter(|it| *it != self.at).collect()
        };
        let is_resolved = |view: &[Call]| work.is_valid(&without(view, &doubtful(view)));
        let end =
            self.witness.and_then(|it| it.end_of_view((self.views, work), self.at, source, &[]));
        let view = if let Some(end) = end.filter(|it| is_resolved(it) == Some(true)) {
            end
        } else {
            let whole = self.views.whole(self.at, work)?;
            if !is_resolved(&whole)? {
                // Otherwise the conflict may be one of other responses.
                let others = self.finding(&without(&whole, &doubtful(&whole)), ANYTHING);
                return work.is_valid(&others)?.then_some(Blame::Certain);
            }
            whole
        };
        let reads = conflicting(&view, &doubtful(&view), work)?;
        let first = *reads.first()?;
        let seen = self.witness.and_then(|it| it.write_before(first));
        Some(Blame::Either { reads, assumed: seen.filter(|it| self.sweep.calls[*it].is_unknown()) })
    }

    fn add_allowed(&self, wrong: &mut Wrong, work: &Work) {
        let calls = self.sweep.calls;
        let Some(Candidates { mut states, are_all }) = self.sweep.candidates(self.at, work) else {
            return;
        };
        let last = wrong.last_write.map(|it| calls[it].writes);
        states.sort_by_key(|(value, _)| Some(*value) != last);
        wrong.is_allowed_exact = are_all;
        for (value, writers) in states {
            match self.allows(value, &writers, work) {
                Some(is_allowed) => wrong.allowed.extend(is_allowed.then_some(state(value))),
                None => wrong.is_allowed_exact = false,
            }
        }
        // Nothing is allowed if the view has another conflict.
        wrong.is_allowed_exact &= !wrong.allowed.is_empty();
    }

    fn allows(&self, value: ValueId, writers: &[usize], work: &Work) -> Option<bool> {
        let is_valid = |view: Vec<Call>| work.is_valid(&self.finding(&view, value));
        let latest = writers.first().copied().filter(|_| value != ABSENT);
        let shortened = |earlier| {
            let end = self.witness?.end_of_view((self.views, work), self.at, earlier, writers);
            end.and_then(is_valid).filter(|it| *it)
        };
        let found = shortened(None).or_else(|| shortened(Some(latest?)));
        found.or_else(|| is_valid(self.views.whole(self.at, work)?))
    }

    /// A view in which the response found another state, or [`ANYTHING`].
    fn finding(&self, view: &[Call], expects: ValueId) -> Vec<Call> {
        let changed = |it: &Call| match (it.event as usize == self.at, it.is_read()) {
            (false, _) => Some(*it),
            (true, false) => Some(Call { expects, ..*it }),
            (true, true) => {
                (expects != ANYTHING).then_some(Call { expects, writes: NOTHING, ..*it })
            }
        };
        view.iter().filter_map(changed).collect()
    }
}

/// Returns those of the doubtful reads that a view cannot have. They are put back for as long as it
/// stays valid, the oldest first.
fn conflicting(view: &[Call], doubtful: &[usize], work: &Work) -> Option<Vec<usize>> {
    let index_at = |place: &usize| view[*place].event as usize;
    let (all, mut kept): (Vec<usize>, Vec<usize>) =
        (0..view.len()).partition(|place| doubtful.binary_search(&index_at(place)).is_ok());
    let mut reads = Vec::new();
    let mut open = vec![&all[..]];
    while let Some(added) = open.pop() {
        let mut places = [&kept[..], added].concat();
        places.sort_unstable();
        let calls: Vec<Call> = places.iter().map(|place| view[*place]).collect();
        if work.is_valid(&calls)? {
            kept = places;
        } else if added.len() <= 1 {
            reads.extend(added.iter().map(index_at));
        } else {
            let (older, newer) = added.split_at(added.len() / 2);
            open.extend([newer, older]);
        }
    }
    Some(reads)
}

/// The indexes are sorted.
fn without(view: &[Call], indexes: &[usize]) -> Vec<Call> {
    view.iter().filter(|it| indexes.binary_search(&(it.event as usize)).is_err()).copied().collect()
}
