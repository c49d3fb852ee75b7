//! Runs episodes of administration until a goal is met, each on a new cluster.

use super::{
    AdminFinding, AdminObserver, Fault, Server, Step, Trace,
    bed::Bed,
    execution::Execution,
    finding::rows,
    generate::{Draw, Generator},
    model::{Model, Symptom},
    orders::{self, NotGiven, Order},
    shrink::{Episode, Failure, NEW_SECONDS},
    trace::End,
};
use crate::searching::{Bench, Failure as _, Failures, Findings, Group};
use crate::{Totals, Trouble};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// New findings are still shrunk for this long after the time is over.
const OVERTIME: Duration = Duration::from_mins(1);
/// A shorter search would spend too much of its time on the orders.
pub const ORDERS_FROM: Duration = Duration::from_mins(2);
/// More untested settings than this are only counted.
const NAMED_MAX: usize = 3;
const STORE_RESTARTS: &str = "store restarts";
const PD_RESTARTS: &str = "PD restarts";
const ELECTIONS: &str = "PD elections";

/// What to run.
#[derive(Debug, Clone)]
#[expect(missing_docs, reason = "the names of the variants and their fields explain them")]
pub enum Goal {
    Search { seed: u64, time: Duration },
    Replay { episodes: Vec<Vec<Step>>, shrink_for: Duration },
}

struct Runner<'a> {
    bed: &'a mut dyn Bed,
    observer: &'a mut dyn AdminObserver,
    totals: Totals,
    untested: BTreeSet<String>,
    /// The items whose change has ended a server.
    culprits: BTreeSet<String>,
    /// The time that each finding would like for shrinking.
    wanted: BTreeMap<u32, Duration>,
    deadline: Duration,
}

/// Runs episodes on a cluster.
pub fn run(goal: &Goal, bed: &mut dyn Bed, observer: &mut dyn AdminObserver) -> Totals {
    let (totals, untested, culprits, wanted) = Default::default();
    let deadline = Duration::MAX;
    let mut findings =
        Findings::on(Runner { bed, observer, totals, untested, culprits, wanted, deadline });
    let result = match goal {
        Goal::Search { seed, time } => search(&mut findings, *seed, *time),
        Goal::Replay { episodes, shrink_for } => replay(&mut findings, episodes, *shrink_for),
    };
    let Runner { bed, totals, untested, .. } = findings.finish();
    Totals {
        elapsed_ms: bed.now().as_millis() as u64,
        stopped_by: result.err().map(|it| it.to_string()),
        untested: untested.into_iter().collect(),
        ..totals
    }
}

/// A finding's plan ends with its failure, so only that one is shrunk, and not those on the way.
fn replay(
    findings: &mut Findings<Runner<'_>>,
    episodes: &[Vec<Step>],
    shrink_for: Duration,
) -> Result<(), Trouble> {
    let mut wanted = BTreeSet::new();
    for steps in episodes {
        let mut failures = findings.bench.replay(&steps.clone().into())?;
        failures.sort_by_key(|it| Reverse(it.episode.steps.len()));
        let last = failures.chunk_by(|a, b| a.episode.steps.len() == b.episode.steps.len()).next();
        wanted.extend(last.into_iter().flatten().map(|it| it.explained.signature()));
        findings.add(failures, false)?;
    }
    let time = Some(shrink_for).filter(|it| !it.is_zero());
    findings.shrink_all(|it| time.filter(|_| wanted.contains(&it.explained.signature())))
}

fn search(findings: &mut Findings<Runner<'_>>, seed: u64, time: Duration) -> Result<(), Trouble> {
    let (mut generator, mut signatures) = (Generator::new(seed), BTreeSet::new());
    findings.bench.deadline = time + OVERTIME;
    let failures = findings.bench.give_orders(seed, time)?;
    findings.add(failures, false)?;
    while !findings.bench.should_stop() {
        let until = time.saturating_sub((time / 4).min(findings.bench.wanted.values().sum()));
        if findings.bench.elapsed() >= until && findings.bench.has_tested_faults() {
            break;
        }
        for failure in findings.bench.explore(&mut generator, until)? {
            // Only shrinking tells which request has ended a server.
            let shrinks = failure.is_fatal()
                && failure.explained.cause.is_none()
                && signatures.insert(failure.explained.signature());
            generator.avoid(failure.culprits().into_iter().filter(|_| !shrinks));
            findings.add(vec![failure], shrinks)?;
        }
        generator.avoid(std::mem::take(&mut findings.bench.culprits));
    }
    let concluded = findings.bench.conclude(&generator);
    let is_new = |it: &Failure| it.explained.cause.is_none();
    let Runner { wanted, deadline, .. } = &findings.bench;
    let count = wanted.values().filter(|it| it.as_secs() == NEW_SECONDS).count().max(1);
    let share = deadline.saturating_sub(findings.bench.elapsed()) / count as u32;
    findings
        .shrink_all(|it| (is_new(it) && !it.is_fatal()).then(|| it.shrink_time().min(share)))?;
    findings.bench.deadline = time;
    findings.shrink_all(|it| (!is_new(it)).then(|| it.shrink_time())).and(concluded)
}

impl Runner<'_> {
    fn give_orders(&mut self, seed: u64, time: Duration) -> Failures<Self> {
        if time < ORDERS_FROM {
            let why = format!("--time is under {} s", ORDERS_FROM.as_secs());
            for order in Order::ALL {
                self.observer.audit(order, Err(NotGiven::Skipped(why.clone())));
            }
            return Ok(Vec::new());
        }
        let mut faults = vec![Fault::RestartPd];
        faults.extend(self.bed.has_elections().then_some(Fault::Election));
        faults.rotate_left(usize::from(seed.is_multiple_of(2)));
        let mut run = Execution::begin(self.bed)?;
        orders::give_all(&mut run, &faults, self.observer);
        self.untested.append(&mut run.untested);
        let trace = run.finish();
        Ok(self.record(&trace))
    }

    fn explore(&mut self, generator: &mut Generator, until: Duration) -> Failures<Self> {
        let draws = generator.episode(self.bed.has_elections());
        let mut run = Execution::begin(self.bed)?;
        generator.list(&run.first.items);
        for draw in draws {
            let goes_on = generator.step(draw, &run).is_none_or(|step| run.take(step));
            let ends_burst = matches!(draw, Draw::Fault(Fault::RestartPd | Fault::Election));
            if !goes_on || self.observer.should_stop() || ends_burst && run.elapsed() >= until {
                break;
            }
        }
        self.untested.append(&mut run.untested);
        let trace = run.finish();
        generator.learn(&trace);
        Ok(self.record(&trace))
    }

    fn execute(&mut self, episode: &Episode, is_attempt: bool) -> Result<Trace, Trouble> {
        let mut run = Execution::begin(self.bed)?;
        _ = episode.steps.iter().all(|it| !self.observer.should_stop() && run.take(it.clone()));
        // An attempt may lack the step that adds a scheduler, and so also that scheduler's routes.
        if !is_attempt {
            self.untested.append(&mut run.untested);
        }
        Ok(run.finish())
    }

    fn record(&mut self, trace: &Trace) -> Vec<Failure> {
        self.record_as(trace, trace.why_unfinished())
    }

    fn record_as(&mut self, trace: &Trace, why_unfinished: Option<&str>) -> Vec<Failure> {
        self.observer.administered(trace);
        let compared = Model::of(trace).compared;
        if let Some(why) = why_unfinished {
            self.totals.abandoned += 1;
            self.totals.abandoned_because.get_or_insert_with(|| why.into());
        } else {
            self.totals.episodes += u64::from(compared > 0 || trace.end.is_some());
            self.totals.crashed += u64::from(matches!(trace.end, Some(End::Crash(_))));
        }
        self.count("changes read back", compared);
        for entry in &trace.entries {
            self.totals.requests += entry.replies.len() as u64;
            match entry.step.fault.filter(|_| !entry.read.is_empty()) {
                Some(Fault::RestartStore) => self.count(STORE_RESTARTS, 1),
                Some(Fault::RestartPd) => self.count(PD_RESTARTS, 1),
                Some(Fault::Election) => self.count(ELECTIONS, 1),
                Some(Fault::AddStore) => self.count("stores added", 1),
                None => {}
            }
        }
        trace.explained().map(|it| Failure::new(trace.clone(), it)).collect()
    }

    fn count(&mut self, event: &str, times: u64) {
        *self.totals.events.entry(event.into()).or_default() += times;
    }

    fn has_tested_faults(&self) -> bool {
        let has = |event| self.totals.events.contains_key(event);
        has(STORE_RESTARTS) && (has(PD_RESTARTS) || has(ELECTIONS))
    }

    /// Says what the search has left out, and fails if that is too much.
    fn conclude(&mut self, generator: &Generator) -> Result<(), Trouble> {
        let Generator { listed, sent, accepted, .. } = generator;
        self.count("settings tried", sent.len() as u64);
        self.count("settings accepted", accepted.len() as u64);
        let left: Vec<_> = listed.keys().filter(|it| !sent.contains(*it)).cloned().collect();
        if left.len() <= NAMED_MAX {
            self.untested.extend(left);
        } else {
            self.untested.insert(format!("{} of {} settings", left.len(), listed.len()));
        }
        self.untested.extend((!self.bed.has_elections()).then(|| ELECTIONS.into()));
        let has_accepted = |server| accepted.iter().any(|it| Server::of(it) == server);
        match &self.totals.abandoned_because {
            Some(why) if self.totals.abandoned > self.totals.episodes => {
                Err(Trouble::Other(format!("most episodes did not end: {why}")))
            }
            _ if self.observer.should_stop() => Ok(()),
            _ if !has_accepted(Server::Store) => {
                Err(Trouble::Other("the store accepted no change of a setting".into()))
            }
            _ if !has_accepted(Server::Pd) => {
                Err(Trouble::Other("PD accepted no change of a setting".into()))
            }
            _ if self.has_tested_faults() => Ok(()),
            _ => Err(Trouble::Other("no change was read after faults of a store and PD".into())),
        }
    }
}

impl Bench for Runner<'_> {
    type Failure = Failure;
    type Trouble = Trouble;

    fn elapsed(&self) -> Duration {
        self.bed.now()
    }

    fn should_stop(&self) -> bool {
        self.observer.should_stop() || self.elapsed() >= self.deadline
    }

    fn has_example(&self, failure: &Failure) -> bool {
        failure.explained.cause.is_some_and(|it| self.observer.has_seen(it.bug))
    }

    fn replay(&mut self, episode: &Episode) -> Failures<Self> {
        let trace = self.execute(episode, false)?;
        self.observer.replayed(&trace.entries.iter().flat_map(rows).collect::<Vec<_>>());
        let failures = self.record(&trace);
        let refusal = trace.refusal().filter(|_| failures.is_empty());
        if let Some(why) = trace.why_unfinished().map(str::to_owned).or(refusal) {
            self.totals.incomplete += 1;
            self.totals.trouble.get_or_insert(why);
        }
        Ok(failures)
    }

    fn attempt(&mut self, episode: &Episode) -> Failures<Self> {
        let trace = self.execute(episode, true)?;
        self.count("episodes that shrink or confirm a finding", 1);
        // A silence that comes again is a result.
        let is_silent = matches!(trace.end, Some(End::Silence(_)));
        Ok(self.record_as(&trace, trace.why_unfinished().filter(|_| !is_silent)))
    }

    /// A starved machine can also cause a silence, so that must happen twice, unless it has the
    /// signs of a known race.
    fn confirm(&mut self, failure: &mut Failure, seen: &mut Vec<Failure>) -> Result<bool, Trouble> {
        if failure.symptom() != Symptom::Silence || failure.explained.cause.is_some() {
            return Ok(true);
        }
        *seen = self.attempt(&failure.episode)?;
        Ok(seen.iter().any(|it| it.is_like(failure)))
    }

    fn found(&mut self, group: &Group<Failure>, is_new: bool) {
        let Group { number, episodes, first_after, ref failure, .. } = *group;
        self.culprits.extend(failure.culprits());
        self.wanted.extend((!self.has_example(failure)).then(|| (number, failure.shrink_time())));
        let (item, trace) = (failure.explained.violation.item.clone(), failure.trace.clone());
        let first_after_ms = first_after.as_millis() as u64;
        let finding = AdminFinding { number, episodes, first_after_ms, item, trace };
        self.observer.found_admin(&finding, is_new);
    }
}
