//! Gives each of the user's bounds on the service its own result.
//!
//! Throughput and latency are checked apart, so a bad baseline of one leaves the other tested.

use super::{
    bounds::{Experiment, times},
    faults::{Goal, Period, WINDOW},
    series::{Series, start_ns},
};
use crate::{
    bound_results::{ABSENT, of_violations, result},
    context::{Context, MAYBE_STOPPED},
    exceeded::Exceeded,
    gaps::Gap,
    service_level::{
        limits::{ServiceBounds, ServiceLimit},
        measured::Level,
    },
    times::{AFTERMATH_NS, NS_PER_MS},
};
use findings::{Requested, Status, excuse::Ground};
use text::words::seconds;

/// What the check of the bounds found.
#[derive(Default)]
pub(crate) struct Checked {
    pub exceeded: Vec<Exceeded>,
    pub gaps: Vec<Gap>,
    pub results: Vec<Requested>,
    pub limits: Vec<ServiceLimit>,
}

/// The check of one goal under all faults.
struct OfGoal<'a> {
    exceeded: Vec<Exceeded>,
    /// Why it was not tested, or not under every fault.
    flaw: Option<String>,
    /// The worst window, and the longest time until the goal stayed met, each with its fault. That
    /// time is `u64::MAX` if it never did.
    worst: Option<(Level, &'a str)>,
    slowest: Option<(u64, &'a str)>,
    limit: ServiceLimit,
}

/// `stopped_for` is the flaw of the baseline at which the run ended early.
pub(crate) fn check(
    (series, faults): (&Series, &[Period]),
    bounds: ServiceBounds,
    context: &Context,
    stopped_for: Option<&str>,
) -> Checked {
    let it = Experiment::new(series, bounds, faults.first().map_or(u64::MAX, |it| it.begin_ns));
    let (mut checked, mut recoveries) = (Checked::default(), Vec::new());
    for goal in it.goals() {
        let mut own = of_goal(&it, goal, faults, context);
        own.flaw = stopped_for.map(str::to_owned).or(own.flaw);
        let (flag, limit) = match goal {
            Goal::PerSecond(_) => {
                ("--throughput-min", bounds.throughput_min_percent.map(|it| format!("{it} %")))
            }
            Goal::P99Us(_) => ("--p99-max", bounds.p99_max_ms.map(|it| format!("{it} ms"))),
        };
        let name = if limit.is_some() { flag } else { "--recovery-max" };
        if let Some(why) = &own.flaw {
            let sentence = format!("{name} was not tested: {why}");
            checked.gaps.push(Gap { bound: Some(name), sentence });
        }
        let violations: Vec<_> = own.exceeded.iter().filter_map(Exceeded::reported).collect();
        let unmet =
            of_violations(violations.iter()).or(own.flaw.map(|why| (Status::NotTested, why)));
        let decided = |worst: String, fault: &str, limit: String| match &unmet {
            Some(untested @ (Status::NotTested, _)) => untested.clone(),
            _ => (
                if unmet.is_some() { Status::Failed } else { Status::Passed },
                format!("{worst} under {fault}, limit {limit}"),
            ),
        };
        let (worst, fault) = own.worst.unwrap_or_default();
        let found =
            limit.map(|limit| decided(format!("worst {}", it.figure(goal, worst)), fault, limit));
        checked.results.extend(found.map(|it| result(flag, it)));
        let (ms, fault) = own.slowest.unwrap_or_default();
        let worst = match ms {
            u64::MAX => format!("no recovery of {}", goal.check().name()),
            _ => format!("worst {} for {}", seconds(ms), goal.check().name()),
        };
        recoveries.extend(
            bounds.recovery_max_ms.map(|limit| (ms, decided(worst, fault, seconds(limit)))),
        );
        checked.exceeded.append(&mut own.exceeded);
        checked.limits.push(own.limit);
    }
    let recovery = recoveries.into_iter().max_by_key(|(ms, (status, _))| {
        (*status == Status::Failed, *status == Status::Passed, *ms)
    });
    checked.results.extend(recovery.map(|it| result("--recovery-max", it.1)));
    checked
}

fn of_goal<'a>(
    it: &Experiment<'_>,
    goal: Goal,
    faults: &'a [Period],
    context: &Context,
) -> OfGoal<'a> {
    let deadlines = faults.iter().filter_map(|fault| it.bounds.deadline_ns(fault));
    let limit = ServiceLimit {
        check: goal.check(),
        baseline: it.usual,
        deadlines_ns: deadlines.collect(),
        missed_ns: Vec::new(),
    };
    let flaw =
        if faults.is_empty() { Some("no fault began".into()) } else { it.flaw_of_baseline(goal) };
    let mut own = OfGoal { exceeded: Vec::new(), flaw, worst: None, slowest: None, limit };
    if own.flaw.is_some() {
        return own;
    }
    // A bound is about each fault, so another fault's effect cannot stand in for one.
    own.flaw = context.ineffective.first().map(|it| format!("{it} did not take effect as planned"));
    for fault in faults {
        if context.suspended_ms((fault.begin_ns, fault.next_ns.min(it.series.covered().1))) > 0 {
            own.flaw.get_or_insert(format!("the tester was suspended under {}", fault.shown_name));
            // A miss before the suspension still counts.
            let mut watched = fault.clone();
            let first = context.interruptions(fault.begin_ns..fault.next_ns).next();
            watched.next_ns = first.map_or(0, |it| it.start.saturating_sub(AFTERMATH_NS));
            let due = it.due(&watched, goal);
            if due.len() >= WINDOW as usize && !goal.misses(it.series, due).is_empty() {
                own.add(it, goal, &watched, &fault.name, context);
            }
            continue;
        }
        if !it.has_watched(fault, goal) {
            own.flaw
                .get_or_insert(format!("{} was watched for too short a time", fault.shown_name));
        }
        if it.due(fault, goal).len() >= WINDOW as usize {
            own.add(it, goal, fault, &fault.name, context);
        }
    }
    own
}

impl<'a> OfGoal<'a> {
    fn add(
        &mut self,
        it: &Experiment<'_>,
        goal: Goal,
        fault: &Period,
        name: &'a str,
        context: &Context,
    ) {
        let (all, due) = (goal.slices(it.series, fault), it.due(fault, goal));
        let levels = (due.start..=due.end - WINDOW).map(|at| it.series.level(at..at + WINDOW));
        let levels = levels.map(|level| (level, name)).chain(self.worst);
        self.worst = levels.max_by_key(|it| goal.badness(it.0));
        let back = goal.met_from(it.series, all.clone());
        let back_ms = match back {
            Some(at) if at == all.start => 0,
            Some(at) => start_ns(at).saturating_sub(fault.begin_ns) / NS_PER_MS,
            None => u64::MAX,
        };
        self.slowest = self.slowest.max(Some((back_ms, name)));
        let Some((mut violation, missed)) = it.violation(fault, goal) else { return };
        for (from, to) in missed.iter().map(times) {
            match self.limit.missed_ns.last_mut() {
                Some(last) if last.1 >= from => last.1 = to,
                _ => self.limit.missed_ns.push((from, to)),
            }
        }
        if context.confirmed_ns.as_ref().is_some_and(|it| !it.contains(&fault.begin_ns)) {
            violation.doubt.get_or_insert("the fault did not take effect as planned".into());
        }
        // The loss of any server can cost throughput, but only from then on.
        let (missed_ns, lasts) = (times(&missed[0]).1, back.is_none() && fault.next_ns == u64::MAX);
        let mut excuse = violation.doubt.take().map(|it| Ground::Conditions.doubts(it));
        if context.absences.iter().any(|it| it.covers(missed_ns).unwrap_or(lasts)) {
            self.flaw.get_or_insert(ABSENT.into());
            excuse = Some(Ground::Exit.dismisses(ABSENT));
        } else if context.absences.iter().any(|it| it.covers(missed_ns).is_none()) {
            excuse.get_or_insert(Ground::Exit.doubts(MAYBE_STOPPED));
        }
        self.exceeded.push(Exceeded { violation, excuse });
    }
}
