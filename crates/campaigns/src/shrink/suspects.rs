//! Short plans with only the faults that a recorded failure points at.
//!
//! Halving a long schedule takes many long attempts. These plans are tried before that, and each
//! takes seconds. They keep the faults' draws and all other fields of the plan. Pure.

use super::{clue::Clue, leaps::LONG_MS};
use crate::triggers;
use explain::Trigger;
use nemesis::{Scheduled, Verb};
use plan::Plan;

/// A plan with at most this many faults is small.
pub const FEW: usize = 3;
/// A narrow race seldom shows at the first try, so one plan repeats it this often.
const RACES: usize = 5;
/// The time before the first fault, in which clients learn their routes.
const LEAD_IN_MS: u64 = 2_000;
/// The time between faults that do not overlap.
const GAP_MS: u64 = 1_500;
/// The time in which a restarted store begins to serve.
const RESTART_MS: u64 = 4_000;
/// The time for the failure to show, beyond what it took in the recorded run.
const TAIL_MS: u64 = 3_000;
/// The longest quiet time before a failure that is repeated.
const QUIET_MS_MAX: u64 = 10_000;

/// A plan and the clue of its run.
#[derive(Debug)]
pub struct Suspects<'a> {
    plan: &'a Plan,
    clue: &'a Clue,
    /// The faults that had begun before the failure.
    begun: Vec<Scheduled>,
}

impl<'a> Suspects<'a> {
    pub fn new(plan: &'a Plan, clue: &'a Clue) -> Self {
        let begun = plan.faults.iter().copied().take(clue.lengths_ms.len()).collect();
        Self { plan, clue, begun }
    }

    /// Returns the plan up to shortly after its failure.
    pub fn cut(&self) -> Plan {
        let last_ms = self.begun.last().map_or(0, |it| it.begin_ms);
        let time_ms = last_ms.max(self.clue.at_ms.into()) + TAIL_MS;
        self.derived(&self.begun, time_ms)
    }

    /// Returns the plan up to well after its failure, since real processes can take longer to fail.
    pub fn generous(&self) -> Plan {
        let at_ms = u64::from(self.clue.at_ms);
        let time_ms = self.cut().config.time_ms + at_ms.clamp(QUIET_MS_MAX / 2, QUIET_MS_MAX);
        let mut faults = self.plan.faults.clone();
        faults.retain(|it| it.begin_ms + TAIL_MS <= time_ms);
        self.derived(&faults, time_ms)
    }

    /// Returns the plan with only the fault that spans it, if it has one and others.
    pub fn background(&self) -> Option<Plan> {
        let mut it = self.begun.iter().copied().rfind(|it| it.fault.is_background())?;
        let time_ms = (2 * u64::from(self.clue.at_ms)).clamp(LONG_MS / 2, LONG_MS * 3 / 4);
        (it.begin_ms, it.fault.length_ms) = (0, time_ms);
        self.smaller([self.derived(&[it], time_ms)]).pop()
    }

    /// Returns a plan whose few faults cause this event, and as little else as possible.
    pub fn repeating(&self, trigger: Trigger) -> Option<Plan> {
        let fault = triggers::plain_fault(trigger)?;
        let rest_ms = if trigger == Trigger::Restart { RESTART_MS } else { GAP_MS };
        let step_ms = fault.expected_ms() + rest_ms;
        let time_ms = (LEAD_IN_MS + FEW as u64 * step_ms + TAIL_MS).min(self.plan.config.time_ms);
        let begins = (0..FEW as u32).map(|turn| (turn, LEAD_IN_MS + u64::from(turn) * step_ms));
        let schedule: Vec<_> = begins
            .filter(|(_, begin_ms)| begin_ms + step_ms <= time_ms)
            .map(|(turn, begin_ms)| Scheduled::new(begin_ms, fault, turn))
            .collect();
        let is_caused = triggers::of_plan(self.plan).contains(&trigger);
        if schedule.is_empty() || !is_caused {
            return None;
        }
        self.smaller([self.derived(&schedule, time_ms)]).pop()
    }

    /// Returns the plan with the last fault that caused this event, and those that it overlapped.
    pub fn last_cause(&self, trigger: Trigger) -> Option<Plan> {
        let last = self.begun.iter().rposition(|scheduled| {
            !scheduled.fault.is_background() && triggers::of_fault(&scheduled.fault) == [trigger]
        })?;
        let mut plan = self.moved_to_start(&self.overlapping(last));
        plan.faults.retain(|scheduled| !scheduled.fault.is_background());
        plan.name_its_faults();
        self.smaller([plan]).pop()
    }

    /// Returns short plans, the most promising first. All but the last ones have few faults.
    pub fn short(&self) -> Vec<Plan> {
        let Some(last) = self.begun.iter().rposition(|it| !it.fault.is_background()) else {
            return self.smaller([self.cut()]);
        };
        let active = self.overlapping(last);
        let written = self.clue.after_write.filter(|it| *it < last);
        let changes_members = |it: &Scheduled| {
            matches!(it.fault.action, Verb::MaxReplicas { .. } | Verb::MoveReplica)
        };
        let change = self.begun[..active[0]].iter().rposition(changes_members);
        let choices = [
            Some(self.with_replicas(active.clone())),
            written.map(|it| self.with_replicas(self.overlapping(it))),
            // Each repetition is another chance, often with another victim, for one cluster start.
            Some(active.repeat(FEW / active.len())),
            change.map(|it| self.with_replicas([&[it], &active[..]].concat())),
            change.map(|it| vec![it, last, last]),
            written.map(|it| vec![it, last]),
            Some(self.with_replicas(self.latest(2))),
            Some(self.latest(FEW)),
        ];
        let few =
            choices.into_iter().flatten().map(|it| it[it.len().saturating_sub(FEW)..].to_vec());
        let first = self.begun.iter().rposition(|it| !it.overlaps).unwrap_or(0);
        let races =
            self.plan.provokes_races().then(|| (first..=last).collect::<Vec<_>>().repeat(RACES));
        let all = few.chain(races).chain([self.with_replicas(self.latest(2 * FEW))]);
        self.smaller(all.map(|it| self.moved_to_start(&it)))
    }

    /// Returns plans with ever more of the faults before the failure.
    pub fn long(&self) -> Vec<Plan> {
        let counts = std::iter::successors(Some(4 * FEW), |it| Some(it * 2));
        let counts = counts.take_while(|it| *it < self.begun.len());
        self.smaller(counts.map(|it| self.moved_to_start(&self.with_replicas(self.latest(it)))))
    }

    /// Keeps the distinct plans that have fewer faults, or as many in less time.
    fn smaller(&self, plans: impl IntoIterator<Item = Plan>) -> Vec<Plan> {
        let size = |it: &Plan| (it.faults.len(), it.config.time_ms);
        let mut kept = Vec::new();
        for plan in plans {
            if size(&plan) < size(self.plan) && plan.check().is_ok() && !kept.contains(&plan) {
                kept.push(plan);
            }
        }
        kept
    }

    fn latest(&self, count: usize) -> Vec<usize> {
        (self.begun.len().saturating_sub(count)..self.begun.len()).collect()
    }

    /// Returns a fault, after the few that it overlaps.
    fn overlapping(&self, fault: usize) -> Vec<usize> {
        let first = self.begun[..=fault].iter().rposition(|it| !it.overlaps).unwrap_or(0);
        let mut all: Vec<_> = (first..=fault).collect();
        // One of a race's simultaneous changes stands for all.
        all.dedup_by_key(|it| (self.begun[*it].begin_ms, self.begun[*it].fault.name));
        all.split_off(all.len().saturating_sub(FEW))
    }

    /// Puts the change of replicas that was in force at the first fault before it.
    fn with_replicas(&self, mut faults: Vec<usize>) -> Vec<usize> {
        let before = &self.begun[..faults[0]];
        let change =
            before.iter().rposition(|it| matches!(it.fault.action, Verb::MaxReplicas { .. }));
        let usual = Verb::MaxReplicas { to: self.plan.config.cluster.replicas };
        faults.splice(0..0, change.filter(|it| before[*it].fault.action != usual));
        faults
    }

    /// Returns a plan of only these faults, and of those in the background. Neighbours keep their
    /// overlaps and short gaps.
    fn moved_to_start(&self, faults: &[usize]) -> Plan {
        let (mut schedule, mut end_ms) = (Vec::<Scheduled>::new(), 0);
        for (place, &index) in faults.iter().enumerate() {
            let mut fault = self.begun[index];
            if fault.fault.is_background() {
                continue;
            }
            let previous = faults[place.saturating_sub(1)];
            let since_ms = self.begun[previous].begin_ms;
            let follows = previous < index && self.begun[index - 1].begin_ms == since_ms;
            fault.overlaps &= follows;
            fault.begin_ms = match schedule.last() {
                None => LEAD_IN_MS.min(fault.begin_ms),
                Some(before) if follows => {
                    let distance_ms = fault.begin_ms - since_ms;
                    (before.begin_ms + distance_ms).min(end_ms + GAP_MS)
                }
                Some(_) => end_ms + GAP_MS,
            };
            // The nemesis waits for the faults before, and for clients to be served again.
            let earliest_ms = if fault.overlaps { 0 } else { end_ms + GAP_MS };
            let length_ms = fault.fault.expected_ms().max(self.clue.lengths_ms[index].into());
            end_ms = end_ms.max(fault.begin_ms.max(earliest_ms) + length_ms);
            schedule.push(fault);
        }
        let time_ms = end_ms + QUIET_MS_MAX.min(self.clue.quiet_ms.into()) + TAIL_MS;
        if let Some(mut it) = self.begun.iter().copied().rfind(|it| it.fault.is_background()) {
            (it.begin_ms, it.fault.length_ms) = (0, time_ms);
            schedule.insert(0, it);
        }
        self.derived(&schedule, time_ms)
    }

    fn derived(&self, schedule: &[Scheduled], time_ms: u64) -> Plan {
        let mut plan = self.plan.clone();
        plan.config.time_ms = time_ms.next_multiple_of(500).min(plan.config.time_ms);
        if schedule != plan.faults {
            plan.faults = schedule.to_vec();
            plan.name_its_faults();
        }
        plan
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    fn long_plan() -> Plan {
        let mut config = Config { seed: 3, time_ms: 300_000, ..Config::default() };
        config.nemesis.faults = ["replicas", "pause-one", "pause-leader"].map(Into::into).into();
        Plan::draw(config).expect("a plan")
    }

    fn during(plan: &Plan, fault: usize) -> Clue {
        let at_ms = plan.faults[fault].begin_ms as u32 + 100;
        Clue { at_ms, lengths_ms: vec![2_000; fault + 1], ..Clue::default() }
    }

    /// Returns the places that the faults of a derived plan have in the original.
    fn places(derived: &Plan, plan: &Plan) -> Vec<usize> {
        let place = |it: &Scheduled| plan.faults.iter().position(|own| own.draw == it.draw);
        derived.faults.iter().filter_map(place).collect()
    }

    #[test]
    fn the_first_plans_have_the_faults_at_the_read_and_at_the_write_with_their_replicas() {
        let plan = long_plan();
        let clue = Clue { after_write: Some(12), ..during(&plan, 30) };
        let short = Suspects::new(&plan, &clue).short();
        assert_eq!(places(&short[0], &plan), [0, 30]);
        assert_eq!(places(&short[1], &plan), [0, 12]);
        assert!(short[0].config.time_ms <= 15_000, "{}", short[0].describe());
        assert!(short.iter().rev().skip(1).all(|it| it.faults.len() <= FEW));
    }

    #[test]
    fn overlapping_faults_keep_their_distance() {
        let mut plan = long_plan();
        plan.faults[30].overlaps = true;
        plan.faults[30].begin_ms = plan.faults[29].begin_ms + 300;
        let first = &Suspects::new(&plan, &during(&plan, 30)).short()[0];
        assert_eq!(places(first, &plan), [0, 29, 30]);
        assert!(first.faults[2].overlaps);
        assert_eq!(first.faults[2].begin_ms - first.faults[1].begin_ms, 300);
    }

    #[test]
    fn one_plan_repeats_the_race_of_the_failure_and_keeps_the_repetitions_apart() {
        let config = Config { seed: 3, time_ms: 300_000, ..Config::default() };
        let plan = plan::Request::default().plan(config).expect("a plan");
        let last = plan.faults.iter().rposition(|it| it.overlaps).expect("a race");
        let first = plan.faults[..last].iter().rposition(|it| !it.overlaps).expect("its start");
        let shape = |all: &[Scheduled]| -> Vec<_> {
            all.iter().map(|it| (it.fault.name, it.draw, it.overlaps)).collect()
        };
        let expected = shape(&plan.faults[first..=last]).repeat(RACES);
        let short = Suspects::new(&plan, &during(&plan, last)).short();
        assert!(short.iter().any(|it| shape(&it.faults) == expected), "{expected:?}");
    }

    #[test]
    fn a_failure_before_the_first_fault_needs_none() {
        let (plan, clue) = (long_plan(), Clue { at_ms: 400, ..Clue::default() });
        let short = Suspects::new(&plan, &clue).short();
        assert_eq!((short.len(), short[0].faults.len(), short[0].config.time_ms), (1, 0, 3_500));
    }

    #[test]
    fn a_clue_of_another_plan_gives_valid_plans() {
        let (plan, most) = (long_plan(), u32::MAX);
        let clue = Clue {
            at_ms: most,
            lengths_ms: vec![most; 999],
            quiet_ms: most,
            after_write: Some(998),
            ..Clue::default()
        };
        let suspects = Suspects::new(&plan, &clue);
        assert_eq!(suspects.cut(), plan);
        assert!(suspects.short().iter().chain(&suspects.long()).all(|it| it.check().is_ok()));
    }
}
