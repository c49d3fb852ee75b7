//! How far `clock-skew` lets a clock drift, and how much of that leader leases tolerate.
//!
//! TiKV counts both its lease and its Raft ticks by `CLOCK_MONOTONIC_RAW`. A follower rejects votes
//! for `raft-election-timeout-ticks` after it heard from the leader, and the first of these ticks
//! can come at once. So a slow leader's lease ends before a fast follower votes if
//!
//! ```text
//! lease / (1 - drift) <= (ticks - 1) * tick / (1 + drift)
//! ```
//!
//! TiKV's default lease is exactly `(ticks - 1) * tick`, which leaves no margin. A run with
//! `clock-skew` therefore shortens it by a tick, unless a setting chooses the lease.

use crate::{
    Plan, PlanError,
    config::times::parse_ms,
    config::{Config, ServerSetting, Servers},
};
use cluster_settings::read_mode::ReadMode;
use nemesis::Verb;

const LEASE: &str = "raftstore.raft-store-max-leader-lease";
const TICK: &str = "raftstore.raft-base-tick-interval";
const ELECTION_TICKS: &str = "raftstore.raft-election-timeout-ticks";

const PPM_PER_PERCENT: u32 = 10_000;
/// The drift of an ordinary quartz clock, which every configuration must tolerate.
const HARDWARE_PPM: u32 = 100;
/// The default on real stores. It stays safe if shrinking removes a setting with a shorter lease.
const REAL_PPM: u32 = 50_000;
/// The default if no read depends on a lease.
const WITHOUT_LEASES_PPM: u32 = 200_000;

impl Plan {
    /// Returns the drift that the leases tolerate, in parts per million, if the schedule has more.
    pub fn exceeded_drift_ppm(&self) -> Option<u32> {
        tolerated_ppm(&self.config).filter(|it| self.scheduled_drift_ppm() > *it)
    }

    pub(crate) fn clock_drift_warning(&self) -> Option<String> {
        let percent = f64::from(self.exceeded_drift_ppm()?) / f64::from(PPM_PER_PERCENT);
        Some(format!(
            "clocks will drift by more than the {percent:.2} % that leases tolerate, so a correct \
             cluster may serve stale reads"
        ))
    }

    /// Cuts the drift of real stores to what leases tolerate, unless the plan asks for more. Released
    /// plans have up to 20 %, which never reached the lease and would now fail a correct cluster.
    /// Returns a sentence about the cut, if there was one.
    pub(crate) fn limit_unrequested_drift(&mut self) -> Option<String> {
        let is_real = self.config.target.capabilities().controls_tikv();
        let most = self
            .exceeded_drift_ppm()
            .filter(|_| is_real && self.config.nemesis.clock_drift_percent.is_none());
        let (most, stored) = (most?.cast_signed(), self.scheduled_drift_ppm());
        for scheduled in &mut self.faults {
            if let Verb::ClockSkew { drift_ppm, .. } = &mut scheduled.fault.action {
                *drift_ppm = (*drift_ppm).clamp(-most, most);
            }
        }
        Some(format!(
            "the plan's drift-ppm of up to {stored} is cut to the {most} that leases tolerate; to \
             keep it, add \"clock-drift-percent\": {} to config.nemesis",
            stored.div_ceil(PPM_PER_PERCENT)
        ))
    }

    /// Rejects more drift than `--read lease` tolerates, unless the plan asks for it.
    pub(crate) fn clocks_fit(&self) -> Result<(), PlanError> {
        let is_checked = self.config.cluster.read == ReadMode::Lease
            && self.config.nemesis.clock_drift_percent.is_none();
        self.exceeded_drift_ppm().filter(|_| is_checked).map_or(Ok(()), |most_ppm| {
            Err(PlanError::Config(format!(
                "drift-ppm {} with lease reads: a lease is safe up to {most_ppm}; use less, or \
                 \"read\": \"read-index\"",
                self.scheduled_drift_ppm()
            )))
        })
    }

    fn scheduled_drift_ppm(&self) -> u32 {
        let drifts = self.faults.iter().copied().map(|it| match it.fault.action {
            Verb::ClockSkew { drift_ppm, .. } => drift_ppm.unsigned_abs(),
            _ => 0,
        });
        drifts.max().unwrap_or(0)
    }
}

/// The largest drift to draw.
pub(crate) fn drawn_ppm_max(config: &Config) -> u32 {
    match (config.nemesis.clock_drift_percent, tolerated_ppm(config)) {
        (Some(percent), _) => percent * PPM_PER_PERCENT,
        (None, Some(ppm)) if config.target.capabilities().controls_tikv() => ppm.min(REAL_PPM),
        (None, ppm) => ppm.unwrap_or(WITHOUT_LEASES_PPM),
    }
}

/// The setting that gives real stores a margin for drift, unless their lease is already chosen.
pub(crate) fn lease_setting(config: &Config) -> Option<ServerSetting> {
    if value(config, Servers::Stores, LEASE).is_some() {
        return None;
    }
    Some(ServerSetting::built_in(&format!("{LEASE}={}ms", shortened_lease_ms(config))))
}

fn shortened_lease_ms(config: &Config) -> u64 {
    let timing = config.cluster.profile.timing();
    timing.leader_lease_ms - timing.raft_tick_ms
}

/// The largest safe drift of all stores at once; `None` if no read depends on a lease.
fn tolerated_ppm(config: &Config) -> Option<u32> {
    if config.target.capabilities().server_settings {
        return Some(margin_ppm(config).unwrap_or(0).max(HARDWARE_PPM));
    }
    let timing = config.cluster.profile.timing();
    (config.cluster.read == ReadMode::Lease).then(|| timing.lease_drift_ppm_max())
}

/// Solves the inequality for the longest lease and the earliest vote of any store. `None` if it has
/// no solution or a setting is not understood.
fn margin_ppm(config: &Config) -> Option<u32> {
    let timing = config.cluster.profile.timing();
    let (mut lease_ms, mut vote_ms) = (0, u64::MAX);
    // A store that a fault adds has only the shared settings.
    let named = config.target.settings().iter().map(ServerSetting::servers);
    for store in named.filter(|servers| *servers != Servers::Pd).chain([Servers::Stores]) {
        let number = |key, default| match value(config, store, key)
            .or_else(|| value(config, Servers::Stores, key))
        {
            None => Some(default),
            Some(toml::Value::String(time)) => parse_ms(&time).ok(),
            Some(other) => u64::try_from(other.as_integer()?).ok(),
        };
        let ticks = number(ELECTION_TICKS, timing.election_ticks_min as u64)?.checked_sub(1)?;
        vote_ms = vote_ms.min(ticks.checked_mul(number(TICK, timing.raft_tick_ms)?)?);
        lease_ms = lease_ms.max(number(LEASE, shortened_lease_ms(config))?);
    }
    let margin = vote_ms.checked_sub(lease_ms)?.checked_mul(1_000_000)?;
    margin.checked_div(vote_ms.checked_add(lease_ms)?).map(|ppm| ppm as u32)
}

/// The value of a key for exactly these servers. The user's settings override those of `--stress`.
fn value(config: &Config, servers: Servers, key: &str) -> Option<toml::Value> {
    let drawn = config.target.stress_groups().iter().flat_map(|group| &group.settings);
    let mut all = drawn.chain(config.target.settings());
    all.rfind(|it| it.servers() == servers && it.key() == key).map(ServerSetting::value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::binaries;

    fn plan(fault: &str, settings: &str) -> Plan {
        let target = binaries(&settings.split_whitespace().collect::<Vec<_>>(), None);
        let mut config = Config { target, time_ms: 600_000, ..Config::default() };
        config.nemesis.faults = vec![fault.into()];
        Plan::draw(config).expect("a plan")
    }

    fn with_drift(fault: &str, percent: u32) -> Result<Plan, PlanError> {
        let mut request = crate::Request::default();
        request.given.set("clock-drift", percent);
        request.plan(request.config(plan(fault, "").config)?)
    }

    #[test]
    fn the_default_drift_fits_the_settings_of_every_store() {
        for (settings, expected_ppm) in [
            (String::new(), 58_823),
            (format!("{LEASE}=900ms"), HARDWARE_PPM),
            (format!("{LEASE}=300ms"), 500_000),
            (format!("2:{LEASE}=600ms {LEASE}=300ms"), 200_000),
            (format!("3:{TICK}=90ms"), 6_211),
            (format!("1:{ELECTION_TICKS}=100 1:{LEASE}=9s"), HARDWARE_PPM),
            (format!("{LEASE}=soon"), HARDWARE_PPM),
        ] {
            let plan = plan("clock-skew", &settings);
            assert_eq!(tolerated_ppm(&plan.config), Some(expected_ppm), "{settings}");
            assert!((1..=expected_ppm.min(REAL_PPM)).contains(&plan.scheduled_drift_ppm()));
            assert_eq!(plan.clock_drift_warning(), None);
        }
    }

    #[test]
    fn the_lease_is_shortened_only_for_drift_and_only_if_it_is_not_set() {
        let lease =
            |fault, settings| value(&plan(fault, settings).started(), Servers::Stores, LEASE);
        assert_eq!(lease("clock-skew", ""), Some("800ms".into()));
        assert_eq!(lease("clock-jump", ""), None);
        assert_eq!(lease("clock-skew", &format!("{LEASE}=850ms")), Some("850ms".into()));
    }

    #[test]
    fn a_stored_plan_breaks_leases_only_if_it_asks_to() {
        let read = |plan: &Plan| Plan::parse(&plan.to_json().expect("JSON")).expect("a plan");
        let mut stored = with_drift("clock-skew", 20).expect("a plan");
        assert_eq!(read(&stored).faults, stored.faults);
        stored.config.nemesis.clock_drift_percent = None;
        assert_eq!(read(&stored).scheduled_drift_ppm(), 58_823);
    }

    #[test]
    fn more_drift_is_drawn_on_request_with_a_warning() {
        let asked = with_drift("clock-skew", 50).expect("a plan");
        assert!((400_000..=500_000).contains(&asked.scheduled_drift_ppm()));
        assert!(asked.warnings().expect("known faults").concat().contains("the 5.88 % that"));
        let repeat = asked.repeated_by("plan.json".as_ref()).expect("a command");
        assert!(repeat.contains("--clock-drift 50"), "{repeat}");
        with_drift("clock-skew", 91).expect_err("too much");
        with_drift("clock-jump", 50).expect_err("nothing drifts");
    }
}
