//! Checks the times in each store's log against the history.
//!
//! A store logs nothing while it is paused, and it led at some time during each write that it
//! acknowledged. A log that contradicts this is moved by the least time that resolves all
//! contradictions, if there is one. Its true offset may be larger, and other logs may share it
//! unnoticed, so all logs then count as uncertain by that much.

use crate::timeline::{
    Role,
    fact::{Fact, What},
    operation::StoreAttempt,
    units::MS,
};
use std::{collections::BTreeMap, ops::Range};
use text::words::seconds;

/// Rounding and the queue of TiKV's logging thread explain this much.
const TOLERANCE_NS: i64 = 5 * MS as i64;
/// The number of shifts that are tried in each direction.
const SHIFTS_MAX: usize = 16;

/// A time during which a store was certainly paused.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Silence {
    pub store: u64,
    pub during: Range<u64>,
}

/// One store's log, and what the history says about that store.
#[derive(Default)]
struct Record<'a> {
    /// The times of its lines, in order.
    lines: Vec<i64>,
    /// When it may have led each region, in order.
    tenures: BTreeMap<u64, Vec<Range<i64>>>,
    silences: Vec<&'a Range<u64>>,
    writes: Vec<&'a StoreAttempt>,
}

#[derive(Clone, Copy)]
struct Contradiction {
    at_ns: u64,
    claim: &'static str,
    /// How much earlier, and how much later, the log must be to resolve it.
    remedies_ns: [Option<i64>; 2],
}

/// Moves the facts of logs that contradict the history. Returns the uncertainty of all logs, which
/// is at least the measured one. Only logs for which `is_checked` holds are examined.
pub(crate) fn align<'a>(
    facts: &mut [Fact],
    (silences, writes): (&'a [Silence], impl Iterator<Item = &'a StoreAttempt>),
    is_checked: impl Fn(u64) -> bool,
    measured_ns: u64,
    gaps: &mut Vec<String>,
) -> u64 {
    let mut records: BTreeMap<u64, Record<'_>> = BTreeMap::new();
    for fact in facts.iter().filter(|it| it.log.is_some()) {
        if let Some(store) = fact.store.filter(|it| is_checked(*it)) {
            records.entry(store).or_default().add(fact);
        }
    }
    for it in silences {
        records.entry(it.store).and_modify(|own| own.silences.push(&it.during));
    }
    for it in writes {
        records.entry(it.store).and_modify(|own| own.writes.push(it));
    }
    let mut uncertainty_ns = measured_ns;
    for (store, mut record) in records {
        record.lines.sort_unstable();
        let Some(worst) = record.contradictions(0).max_by_key(Contradiction::size_ns) else {
            continue;
        };
        let shift_ns = [false, true].into_iter().filter_map(|it| record.least_shift(it));
        let shift_ns = shift_ns.min_by_key(|it| it.unsigned_abs());
        let error_ns = shift_ns.or(worst.size_ns()).unwrap_or(0).unsigned_abs();
        if let Some(shift_ns) = shift_ns {
            for fact in facts.iter_mut().filter(|it| it.log.is_some() && it.store == Some(store)) {
                (fact.at_ns, fact.inferred) = (fact.at_ns.saturating_add(shift_ns), true);
            }
        }
        if error_ns > measured_ns {
            gaps.push(format!(
                "by its log, store-{store} {} at {}: its clock or its logging may be off by {} ms",
                worst.claim,
                seconds(worst.at_ns / 1_000_000),
                error_ns / MS
            ));
        }
        uncertainty_ns = uncertainty_ns.max(error_ns.saturating_add(measured_ns));
    }
    uncertainty_ns
}

impl Contradiction {
    fn size_ns(&self) -> Option<i64> {
        self.remedies_ns.into_iter().flatten().min()
    }
}

impl Record<'_> {
    fn add(&mut self, fact: &Fact) {
        self.lines.push(fact.at_ns);
        let (What::Became(role, _), Some(region)) = (&fact.what, fact.region) else { return };
        // A log may begin while its store leads.
        let earlier = || Vec::from_iter((*role == Role::Follower).then_some(i64::MIN..i64::MAX));
        let tenures = self.tenures.entry(region).or_insert_with(earlier);
        if let Some(open) = tenures.last_mut().filter(|it| it.end == i64::MAX) {
            open.end = fact.at_ns;
        }
        tenures.extend((*role == Role::Leader).then_some(fact.at_ns..i64::MAX));
    }

    fn least_shift(&self, is_later: bool) -> Option<i64> {
        let mut shift_ns = 0_i64;
        for _ in 0..SHIFTS_MAX {
            let step_ns = self.contradictions(shift_ns).try_fold(0, |most: i64, it| {
                Some(most.max(it.remedies_ns[usize::from(is_later)]?))
            })?;
            if step_ns == 0 {
                return Some(shift_ns);
            }
            shift_ns = shift_ns.saturating_add(if is_later { step_ns } else { -step_ns });
        }
        None
    }

    /// The contradictions that remain if the log is moved by this much.
    fn contradictions(&self, shift_ns: i64) -> impl Iterator<Item = Contradiction> {
        let logged = move |ns: u64| i64::try_from(ns).unwrap_or(i64::MAX).saturating_sub(shift_ns);
        let lines = self.silences.iter().filter_map(move |pause| {
            let (from, to) = (logged(pause.start), logged(pause.end));
            let place = |ns| self.lines.partition_point(|it| *it <= ns);
            let inner = [from.saturating_add(TOLERANCE_NS), to.saturating_sub(TOLERANCE_NS)];
            let within = self.lines.get(place(inner[0])..place(inner[1]))?;
            let (first, last) = (*within.first()?, *within.last()?);
            let remedies_ns = [last.saturating_sub(from), to.saturating_sub(first)].map(Some);
            let (at_ns, claim) = (first.max(0) as u64, "acted during its pause");
            Some(Contradiction { at_ns, claim, remedies_ns })
        });
        let writes = self.writes.iter().filter_map(move |write| {
            let (from, to) = (logged(write.begin_ns), logged(write.end_ns));
            let tenures = self.tenures.get(&write.region?)?;
            let (ended, rest) = tenures.split_at(tenures.partition_point(|it| it.end < from));
            let remedies_ns = [
                rest.first().map(|it| it.start.saturating_sub(to)),
                ended.last().map(|it| from.saturating_sub(it.end)),
            ];
            let claim = "did not lead when it acknowledged a write";
            let found = Contradiction { at_ns: write.end_ns, claim, remedies_ns };
            (found.size_ns() > Some(TOLERANCE_NS)).then_some(found)
        });
        lines.chain(writes)
    }
}
