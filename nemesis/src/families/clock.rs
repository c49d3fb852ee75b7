//! Faults of the clocks of stores and PD: a wrong rate, or a jump of the wall clock.

use crate::{
    action::{Action, Whom},
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::Disturbance,
    draw::Draw,
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
};
use rand::RngExt;

/// The largest offset of a skewed wall clock.
const WALL_OFFSET_MS_MAX: i64 = 3_600_000;
/// A jump is drawn between two of these powers of two: 64 ms to 70 minutes.
const JUMP_BITS: std::ops::RangeInclusive<u32> = 6..=21;

pub(super) const CLOCK_SKEW: FaultSpec = FaultSpec {
    name: "clock-skew",
    description: "Runs the clock of one store fast or slow, and offsets its wall clock.",
    family: Family::Clock,
    requires: &[Capability::Clocks],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Ambient, 1), nightly: true },
    confirmed_by: Confirmation::Measured("the process's clock reading"),
    draw: draw_skew,
};

pub(super) const CLOCK_JUMP: FaultSpec = FaultSpec {
    name: "clock-jump",
    description: "Sets the wall clock of one store or PD forward or back by 64 ms to 70 minutes.",
    family: Family::Clock,
    requires: &[Capability::Clocks],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower, Victim::Pd]),
    search: Search { weight: 1, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("the process's clock reading"),
    draw: draw_jump,
};

fn draw_skew(draw: &mut Draw<'_>) -> Action {
    let most_ppm = i64::from(draw.config.drift_ppm_max);
    let whom = draw.leader_or_one();
    let drift_ppm = draw.random.random_range(-most_ppm..=most_ppm) as i32;
    let wall_offset_ms = draw.random.random_range(-WALL_OFFSET_MS_MAX..=WALL_OFFSET_MS_MAX);
    Action::ClockSkew { whom, drift_ppm, wall_offset_ms, length_ms: draw.length_ms }
}

fn draw_jump(draw: &mut Draw<'_>) -> Action {
    // Small jumps are as likely as large ones: leases and timestamps react to different sizes.
    let least_ms = 1_u64 << draw.random.random_range(JUMP_BITS);
    let size_ms = draw.between(least_ms, 2 * least_ms) as i64;
    let back = draw.chance(0.5);
    let of_pd = draw.chance(0.3) && draw.config.all_clocks;
    Action::ClockJump {
        whom: (!of_pd).then(|| draw.leader_or_one()),
        wall_offset_ms: if back { -size_ms } else { size_ms },
        length_ms: draw.length_ms,
    }
}

pub(super) fn skew(whom: Whom, drift_ppm: i32, wall_offset_ms: i64) -> Disturbing {
    Disturbing::new(Aim::Store(whom), move |site| {
        Some(Disturbance::Clock {
            store: site.store()?,
            only_wall: false,
            drift_ppm,
            wall_offset_ms,
        })
    })
}

pub(super) fn jump(whom: Option<Whom>, offset_ms: i64) -> Disturbing {
    Disturbing::new(Aim::store_or_pd(whom), move |site| {
        Some(Disturbance::WallClock { place: site.owner()?, offset_ms })
    })
}
