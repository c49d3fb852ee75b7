//! Draws the sizes of a fault, and its victim where a name leaves that to chance.
//!
//! The order of draws is part of what a seed means.

use crate::{
    DiskErrors, Failpoint, Fault, FaultSpec, Operation, Pace, Verb, Who, fault::failpoint::Trigger,
};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The largest share of the CPU time that pressure leaves to a store.
const CPU_PERCENT_MAX: u64 = 20;
/// The highest bandwidth of a slow network: a few busy clients exhaust it.
const KIB_PER_S_MAX: u64 = 128;
/// The largest offset of a skewed wall clock.
const WALL_OFFSET_MS_MAX: i64 = 3_600_000;
/// A jump is drawn between two of these powers of two: 64 ms to 70 minutes.
const JUMP_BITS: std::ops::RangeInclusive<u32> = 6..=21;
/// A leader without followers steps down after an election timeout, so it is paused before.
const ALONE_MS_MAX: u64 = 500;
/// The delays at a failpoint: within a request, around a heartbeat, and beyond the fast profile's lease and
/// election timeout.
const DELAYS_MS: [u64; 5] = [10, 50, 300, 1_200, 2_500];

/// The context in which one fault of a schedule is drawn.
pub(crate) struct Draw<'a> {
    pub(crate) config: &'a Pace,
    pub(crate) random: &'a mut ChaCha8Rng,
    /// The length that the schedule has drawn for the fault.
    pub(crate) length_ms: u64,
    /// The seed plus the number of earlier faults of this kind, for forms that take turns.
    pub(crate) turn: u64,
    /// True if an earlier fault has raised the number of replicas and none has lowered it.
    pub(crate) replicas_raised: bool,
}

impl Draw<'_> {
    pub(crate) fn fault(&mut self, spec: &FaultSpec) -> Fault {
        let mut fault = spec.basis().fault.lasting(self.length_ms);
        self.fill(&mut fault);
        if spec.fault.has_aim() {
            // It takes the drawn sizes, unless it is a special form that has none of them.
            let sizes = fault.action.parameters();
            let action = spec.fault.action.with_parameters(sizes).unwrap_or(spec.fault.action);
            fault = Fault { action, length_ms: fault.length_ms, ..spec.fault };
        }
        spec.sized(fault)
    }

    fn fill(&mut self, Fault { action, victim, length_ms, .. }: &mut Fault) {
        let Pace { pause_ms_min, pause_ms_max, replicas, .. } = *self.config;
        let election_ms_max = (pause_ms_max * 2).max(10_000);
        match action {
            Verb::CpuPressure { percent } => {
                (*percent, *victim) = (self.between(1, CPU_PERCENT_MAX), self.leader_or_one());
            }
            Verb::Delay { ms } => *ms = self.between(10, pause_ms_max / 8),
            Verb::Loss { lost, twice, late, late_ms_max } => {
                *lost = self.between(10, 300) as u32;
                (*twice, *late) = (self.between(0, 200) as u32, self.between(0, 200) as u32);
                *late_ms_max = self.between(1, pause_ms_max / 4);
            }
            Verb::SlowNetwork { kib_per_s } => *kib_per_s = self.between(4, KIB_PER_S_MAX),
            Verb::SlowDisk { times } => {
                *times = self.between(10, 400);
                if !victim.is_pd() {
                    *victim = self.leader_or_one();
                }
            }
            Verb::Freeze | Verb::MemoryPressure | Verb::HungDisk | Verb::FlipBit
                if !victim.is_pd() =>
            {
                *victim = self.leader_or_one();
            }
            Verb::DiskFull { almost } => {
                (*almost, *victim) = (self.turn.is_multiple_of(2), self.leader_or_one());
            }
            Verb::DiskError(errors) => {
                *errors = DiskErrors::ALL[(self.turn % DiskErrors::ALL.len() as u64) as usize];
                *victim = self.leader_or_one();
            }
            Verb::PowerFailure => {
                *victim = if self.chance(0.5) { Who::All } else { self.leader_or_one() }
            }
            Verb::ClockSkew { drift_ppm, wall_offset_ms } => {
                let most_ppm = i64::from(self.config.drift_ppm_max);
                *victim = self.leader_or_one();
                *drift_ppm = self.random.random_range(-most_ppm..=most_ppm) as i32;
                *wall_offset_ms =
                    self.random.random_range(-WALL_OFFSET_MS_MAX..=WALL_OFFSET_MS_MAX);
            }
            Verb::ClockJump { ms } => {
                // Small jumps are as likely as large ones: leases and timestamps differ in scale.
                let least_ms = 1_u64 << self.random.random_range(JUMP_BITS);
                let size_ms = self.between(least_ms, 2 * least_ms) as i64;
                *ms = if self.chance(0.5) { -size_ms } else { size_ms };
                let of_pd = self.chance(0.3) && self.config.all_clocks;
                *victim = if of_pd { Who::PdLeader } else { self.leader_or_one() };
            }
            Verb::Failpoint { .. } => (*action, *victim) = self.failpoint(),
            Verb::Operate(Operation::Compact | Operation::Add | Operation::Decommission) => {
                *length_ms = 0;
            }
            Verb::MaxReplicas { to } => *to = replicas + if self.replicas_raised { 0 } else { 2 },
            Verb::MergeRollback { election_ms } => *election_ms = election_ms_max,
            Verb::PauseOverlap { election_ms, serve_ms } => {
                (*election_ms, *serve_ms) = (election_ms_max, pause_ms_max / 2);
            }
            Verb::KillFollowers { alone_ms, election_ms } => {
                (*alone_ms, *election_ms) = (pause_ms_min.min(ALONE_MS_MAX), election_ms_max);
            }
            Verb::KillLeaderLast { alone_ms } => *alone_ms = pause_ms_max / 2,
            _ => {}
        }
    }

    fn failpoint(&mut self) -> (Verb, Who) {
        let requests = self.config.requests;
        let reached: Vec<_> =
            Failpoint::ALL.iter().filter(|it| it.is_reached_by(requests)).collect();
        let point = *reached[self.between(0, reached.len() as u64 - 1) as usize];
        let crash = point.crashes && self.chance(0.4);
        let delay_ms = DELAYS_MS[self.between(0, DELAYS_MS.len() as u64 - 1) as usize];
        let whom = match point.trigger {
            Trigger::Load(Who::Leader) | Trigger::Transfer => Who::Leader,
            Trigger::Snapshot => Who::One,
            Trigger::Load(_) | Trigger::Split | Trigger::Merge => self.leader_or_one(),
        };
        let delay_ms = (!crash).then_some(delay_ms);
        (Verb::Failpoint { point, delay_ms }, whom)
    }

    /// Draws a number with both bounds included; `low` if the range is empty.
    pub(crate) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.random.random_range(low..=high.max(low))
    }

    pub(crate) fn chance(&mut self, probability: f64) -> bool {
        self.random.random_bool(probability)
    }

    /// Draws the leader half of the time, and any voter otherwise.
    pub(crate) fn leader_or_one(&mut self) -> Who {
        if self.chance(0.5) { Who::Leader } else { Who::One }
    }
}

#[cfg(test)]
mod tests {
    use crate::{Deck, Failpoint, Pace, Requests, Verb};
    use std::collections::BTreeSet;

    fn drawn(requests: Requests) -> BTreeSet<(&'static str, bool)> {
        let pace = Pace {
            replicas: 3,
            interval_ms: 100,
            pause_ms_min: 100,
            pause_ms_max: 100,
            drift_ppm_max: 0,
            all_clocks: false,
            requests,
            duration_ms: 300_000,
            seed: 1,
        };
        let point = |action| match action {
            Verb::Failpoint { point, delay_ms } => (point.name(), delay_ms.is_none()),
            other => panic!("{other:?}"),
        };
        let schedule = Deck::parse(&["failpoint"]).expect("known").deal(&pace);
        schedule.into_iter().map(|scheduled| point(scheduled.fault.action)).collect()
    }

    #[test]
    fn only_points_that_the_workload_reaches_are_drawn() {
        let all = drawn(Requests {
            compare_and_swap: true,
            transactions: true,
            async_commit: true,
            pessimistic_locks: true,
        });
        for point in Failpoint::ALL {
            assert!(all.contains(&(point.name(), false)), "{point:?}");
            assert_eq!(all.contains(&(point.name(), true)), point.crashes, "{point:?}");
        }
        let raw = drawn(Requests::default());
        assert!(raw.contains(&("apply_before_split", true)));
        assert!(!raw.contains(&("before-set-lock-in-memory", false)));
    }

    #[test]
    fn a_plan_cannot_name_another_point() {
        assert!(serde_json::from_str::<Failpoint>("\"destroy_peer\"").is_ok());
        assert!(serde_json::from_str::<Failpoint>("\"../config\"").is_err());
    }
}
