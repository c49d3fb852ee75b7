//! Counts the clients' operations by kind and outcome, and finds times without a success.
//!
//! In: the events of a history. Out: counts, and the longest time without a success inside a
//! window. "Unavailable" and "wrong" are different findings; this is the first of the two.
//! Inside, all times are on a clock that stands still while the tester is suspended.

pub(crate) mod awake;
mod served;
mod successes;

pub(crate) use served::OUTAGE_NS;
pub use served::Served;

use awake::Suspensions;
use evidence::{Record, records::client::ClientReport};
use histories::{
    Answer, AnswerRef, EventRef, FaultStep, Format, OperationRef, OutcomeRef, Process, WhatRef,
    import::Assumed, import::INITIAL_CLIENT,
};
use rustc_hash::FxBuildHasher;
use serde::{Deserialize, Serialize};
use served::ServiceGaps;
use std::collections::{BTreeMap, HashMap};
use successes::Successes;

/// The outcomes of operations of one kind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OutcomeCounts {
    /// Operations that took effect.
    pub ok: u64,
    /// Operations that certainly took no effect.
    pub fail: u64,
    /// Operations of unknown outcome, including those never completed.
    pub info: u64,
}

impl OutcomeCounts {
    /// The number of all operations. The counts may be those of a foreign file.
    pub fn total(self) -> u64 {
        self.ok.saturating_add(self.fail).saturating_add(self.info)
    }
}

impl std::iter::Sum for OutcomeCounts {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), |sum, it| Self {
            ok: sum.ok.saturating_add(it.ok),
            fail: sum.fail.saturating_add(it.fail),
            info: sum.info.saturating_add(it.info),
        })
    }
}

/// A window of time, in nanoseconds since the run's start, both ends included.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Window {
    /// The begin.
    pub begin_ns: u64,
    /// The end.
    pub end_ns: u64,
}

/// The clients' operations, counted.
#[derive(Debug, Clone, Default)]
pub struct Traffic {
    /// The few kinds, in the order of their first invocation.
    by_kind: Vec<(&'static str, OutcomeCounts)>,
    /// Reads that succeeded and assert nothing, which only imported histories have.
    silent: u64,
    /// Responses that tell something about the data, unlike the acknowledgement of a write.
    observations: u64,
    /// Those of them that found a key absent.
    absences: u64,
    successes: Successes,
    /// The times of the operations that failed or have an unknown outcome.
    failures: Successes,
    /// The operations before the workload began; none until it has.
    load: Option<BTreeMap<&'static str, OutcomeCounts>>,
    /// The successes before the probe of the client's recovery; none until that began.
    before_probe: Option<u64>,
    work_period: WorkPeriod,
    service: ServiceGaps,
    suspensions: Suspensions,
    open: HashMap<u64, Open, FxBuildHasher>,
}

/// The time in which clients were asked to work; all of it if the history does not say so.
#[derive(Debug, Clone, Copy, Default)]
struct WorkPeriod {
    from_ns: u64,
    until_ns: Option<u64>,
}

impl WorkPeriod {
    fn window(self) -> Window {
        Window { begin_ns: self.from_ns, end_ns: self.until_ns.unwrap_or(u64::MAX) }
    }
}

/// A client's open operation: the kind's index, and the invocation time.
#[derive(Debug, Clone, Copy)]
struct Open {
    kind: usize,
    invoked_ns: u64,
}

impl Traffic {
    /// A counter whose memory does not grow with the operations. Only windows that begin and end
    /// with an event of the nemesis are answered exactly then.
    pub(crate) fn summed_up() -> Self {
        Self {
            successes: Successes::summed_up(),
            failures: Successes::summed_up(),
            ..Self::default()
        }
    }

    /// Takes one event of the history, in order. Returns the begin of the operation that it ends.
    pub fn observe(&mut self, event: EventRef<'_>) -> Option<u64> {
        self.suspensions.observe(event);
        let recorded_ns = event.time_ns;
        let event = EventRef { time_ns: self.suspensions.awake_ns(recorded_ns), ..event };
        let Process::Client(client) = event.process else {
            self.successes.mark(event.time_ns);
            self.failures.mark(event.time_ns);
            self.observe_work(event);
            return None;
        };
        match event.what {
            _ if client == INITIAL_CLIENT => None,
            WhatRef::Invoke(operation) => {
                let kind = self.kind(operation.name());
                self.by_kind[kind].1.info += 1;
                self.open.insert(client, Open { kind, invoked_ns: recorded_ns });
                self.service.requested(event.time_ns);
                None
            }
            WhatRef::Complete(operation, outcome) => {
                let Open { kind, invoked_ns } = self.open.remove(&client)?;
                let awake_ns = self.suspensions.awake_ns(invoked_ns);
                let is_success = matches!(outcome, OutcomeRef::Ok(_));
                self.service.answered(event.time_ns, is_success);
                if !is_success {
                    self.failures.push(awake_ns, event.time_ns);
                }
                if let OutcomeRef::Ok(answer) = outcome {
                    self.observations += u64::from(answer != AnswerRef::Done);
                    self.absences += u64::from(answer == AnswerRef::Got(None));
                }
                let counts = &mut self.by_kind[kind].1;
                match outcome {
                    // The file has such a CAS as failed, although it observed a value.
                    OutcomeRef::Fail | OutcomeRef::Ok(AnswerRef::Other(Answer::CasFailed)) => {
                        counts.info -= 1;
                        counts.fail += 1;
                    }
                    OutcomeRef::Ok(answer) => {
                        counts.info -= 1;
                        counts.ok += 1;
                        let is_read = matches!(operation, OperationRef::Get { .. });
                        self.silent += u64::from(is_read && answer == AnswerRef::Done);
                        self.successes.push(awake_ns, event.time_ns);
                    }
                    OutcomeRef::Info => {}
                }
                Some(invoked_ns)
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => None,
        }
    }

    fn observe_work(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::FaultInvoke(seen) if seen.step == FaultStep::ClientsWork => {
                self.work_period.from_ns = event.time_ns;
                self.service = ServiceGaps::beginning(event.time_ns);
                self.load = self.load.take().or_else(|| Some(self.by_kind()));
            }
            WhatRef::FaultComplete(seen) if seen.step == FaultStep::ClientsWork => {
                self.work_period.until_ns = Some(event.time_ns);
                self.service.stop(event.time_ns);
            }
            WhatRef::FaultInvoke(seen) if ClientReport::is_step(seen) => {
                self.before_probe = Some(self.total().ok);
            }
            _ => {}
        }
    }

    fn kind(&mut self, name: &'static str) -> usize {
        let known = self.by_kind.iter().position(|(kind, _)| *kind == name);
        known.unwrap_or_else(|| {
            self.by_kind.push((name, OutcomeCounts::default()));
            self.by_kind.len() - 1
        })
    }

    /// Ends the input: completions are sorted by time, which recording need not have kept.
    #[must_use]
    pub fn finish(mut self) -> Self {
        self.successes.finish();
        self.open.clear();
        self
    }

    /// The outcomes of each kind of operation.
    pub(crate) fn by_kind(&self) -> BTreeMap<&'static str, OutcomeCounts> {
        self.by_kind.iter().copied().collect()
    }

    /// Corrects the number of observations for what the responses of an imported file mean.
    pub(crate) fn interpret(&mut self, format: Format, assumed: &Assumed) {
        if format == Format::Etcd {
            // Even the acknowledgement of a write has a revision, which is checked.
            self.observations = self.total().ok;
        } else if assumed.doubt_of_absence.is_some() && self.observations == self.absences {
            // Each of these reads may mean an unknown result.
            self.silent += self.absences;
            self.observations = 0;
        }
    }

    /// Returns true if some response could have been wrong.
    pub(crate) fn has_observations(&self) -> bool {
        self.observations > 0
    }

    /// The number of successful reads that assert nothing.
    pub(crate) fn unchecked_reads(&self) -> u64 {
        self.silent
    }

    /// The outcomes of all operations.
    pub(crate) fn total(&self) -> OutcomeCounts {
        self.by_kind.iter().map(|(_, counts)| *counts).sum()
    }

    /// The successes without the probe of the client's recovery, which even the shortest run has.
    pub(crate) fn ok_before_probe(&self) -> u64 {
        self.before_probe.unwrap_or(self.total().ok)
    }

    /// The operations that loaded the keys, by kind.
    pub(crate) fn load(&self) -> BTreeMap<String, OutcomeCounts> {
        self.load.iter().flatten().map(|(kind, counts)| ((*kind).to_owned(), *counts)).collect()
    }

    /// Returns true if the workload began, and none of its operations succeeded.
    pub(crate) fn has_fruitless_workload(&self) -> bool {
        self.load.is_some() && self.successes.first_invoked_in(self.work_period.window()).is_none()
    }

    /// Returns true if an operation was open in a window, and one succeeded in it or after it.
    pub(crate) fn exercises(&self, window: Window) -> bool {
        self.ok_during(window) > 0
            || self.failures.during(self.suspensions.awake(window)) > 0
                && self.completed_ok_in(Window { end_ns: u64::MAX, ..window }) > 0
    }

    /// The part of the time in which clients were served; none if there were no operations.
    pub fn served(&self) -> Option<Served> {
        self.service.served()
    }

    /// The number of successful operations of these kinds.
    pub(crate) fn ok_of(&self, kinds: &[&str]) -> u64 {
        self.by_kind
            .iter()
            .filter(|(kind, _)| kinds.contains(kind))
            .map(|(_, counts)| counts.ok)
            .sum()
    }

    /// The number of successful operations that were at least partly inside a window.
    pub(crate) fn ok_during(&self, window: Window) -> u64 {
        self.successes.during(self.suspensions.awake(window))
    }

    /// The number of operations that completed with success inside a window.
    pub(crate) fn completed_ok_in(&self, window: Window) -> usize {
        self.successes.completed_in(self.suspensions.awake(window))
    }

    /// The longest time between two successes that touches a window, in nanoseconds. It counts from
    /// the window's begin if nothing succeeded before it, and to its end if nothing did after it.
    /// Time in which clients were not asked to work does not count.
    pub(crate) fn longest_gap_ns(&self, window: Window) -> u64 {
        self.successes.longest_gap_ns(self.suspensions.awake(window), self.work_period.window())
    }

    /// The time when the first operation succeeded that was invoked after a moment, while clients
    /// were asked to work. Suspensions of the tester since that moment are taken off.
    pub(crate) fn first_success_invoked_after(&self, moment_ns: u64) -> Option<u64> {
        let end_ns = self.work_period.window().end_ns;
        let begin_ns = self.suspensions.awake_ns(moment_ns);
        let first_ns = self.successes.first_invoked_in(Window { begin_ns, end_ns })?;
        Some(first_ns.saturating_add(moment_ns - begin_ns))
    }

    pub(crate) fn suspensions(&self) -> &Suspensions {
        &self.suspensions
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::{Answer, Event, FaultEvent, Operation, Outcome, What};

    fn operation() -> Operation {
        Operation::Get { key: b"a".to_vec() }
    }

    fn event(client: u64, time_ns: u64, what: What) -> Event {
        let process = Process::Client(client);
        Event { index: 0, time_ns, process, what, error: None, attempts: vec![] }
    }

    /// One operation for each client: invocation time, completion time (0 = never), true if
    /// successful.
    fn traffic(operations: &[(u64, u64, bool)]) -> Traffic {
        let mut traffic = Traffic::default();
        for (client, (invoked, completed, ok)) in (0..).zip(operations) {
            traffic.observe(event(client, *invoked, What::Invoke(operation())).borrowed());
            let outcome = if *ok { Outcome::Ok(Answer::Got(None)) } else { Outcome::Fail };
            if *completed > 0 {
                let complete = What::Complete(operation(), outcome);
                traffic.observe(event(client, *completed, complete).borrowed());
            }
        }
        traffic.finish()
    }

    #[test]
    fn an_operation_that_never_completes_is_unknown() {
        let traffic = traffic(&[(1, 2, true), (1, 3, false), (1, 0, true)]);
        assert_eq!(traffic.total(), OutcomeCounts { ok: 1, fail: 1, info: 1 });
        assert_eq!(traffic.ok_of(&["get"]), 1);
        assert_eq!(traffic.ok_of(&["put"]), 0);
    }

    #[test]
    fn the_gap_reaches_over_the_windows_edges() {
        let traffic = traffic(&[(0, 10, true), (0, 20, true), (0, 90, true), (0, 100, true)]);
        assert_eq!(traffic.longest_gap_ns(Window { begin_ns: 30, end_ns: 40 }), 70);
        assert_eq!(traffic.longest_gap_ns(Window { begin_ns: 12, end_ns: 15 }), 10);
        assert_eq!(traffic.longest_gap_ns(Window { begin_ns: 95, end_ns: 150 }), 50);
        assert_eq!(traffic.longest_gap_ns(Window { begin_ns: 0, end_ns: 10 }), 10);
    }

    #[test]
    fn time_in_which_clients_were_not_asked_to_work_is_in_no_gap() {
        let mut traffic = Traffic::summed_up();
        let work_period = || FaultEvent::new(FaultStep::ClientsWork);
        let nemesis =
            |time_ns, what| Event { process: Process::Nemesis, ..event(0, time_ns, what) };
        let succeed = |traffic: &mut Traffic, invoked, completed| {
            traffic.observe(event(1, invoked, What::Invoke(operation())).borrowed());
            let got = What::Complete(operation(), Outcome::Ok(Answer::Got(None)));
            traffic.observe(event(1, completed, got).borrowed());
        };
        // The load, the work, and the count after a minute of waiting.
        succeed(&mut traffic, 1, 2);
        traffic.observe(nemesis(10, What::FaultInvoke(work_period())).borrowed());
        succeed(&mut traffic, 11, 13);
        succeed(&mut traffic, 14, 18);
        traffic.observe(nemesis(20, What::FaultComplete(work_period())).borrowed());
        succeed(&mut traffic, 80, 81);
        let traffic = traffic.finish();
        let gap_ns = |begin_ns, end_ns| traffic.longest_gap_ns(Window { begin_ns, end_ns });
        assert_eq!(gap_ns(12, 15), 5);
        assert_eq!(gap_ns(5, 11), 3, "from the beginning of the work to the first success");
        assert_eq!(gap_ns(19, 70), 2, "from the last success to the end of the work");
        assert_eq!(gap_ns(30, 70), 0);
        assert_eq!(traffic.first_success_invoked_after(14), Some(18));
        assert_eq!(traffic.first_success_invoked_after(19), None);
    }

    #[test]
    fn an_operation_counts_as_during_a_window_if_it_touches_it() {
        let traffic = traffic(&[(0, 10, true), (5, 30, true), (41, 50, true)]);
        let window = Window { begin_ns: 20, end_ns: 40 };
        assert_eq!(traffic.ok_during(window), 1);
        assert_eq!(traffic.first_success_invoked_after(5), Some(30));
        assert_eq!(traffic.first_success_invoked_after(42), None);
    }
}
