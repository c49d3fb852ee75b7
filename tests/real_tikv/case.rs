//! One case of the suite, and its plan.
//!
//! In: flags and a list of faults. Out: `plan.json` with exactly these faults in this order, and
//! one more that marks the end. The run is interrupted at the marker, so a slow machine gets to
//! every fault and a fast one does not idle.

use crate::place::Place;
use nemesis::{Deck, Pace, Scheduled};
use plan::Plan;
use serde_json::{Value, json};

/// The flags of a case that does not give them itself.
const DEFAULTS: [(&str, &str); 5] = [
    ("--stores", "3"),
    ("--keys", "20"),
    ("--rate", "60"),
    ("--concurrency", "8"),
    ("--seed", "1"),
];
/// The length of a fault: longer than an election of the fast profile.
const LENGTH_MS: u64 = 3_000;
/// The time between two faults.
const GAP_MS: u64 = 2_000;
/// The time in which a run must reach its marker.
const TIME_MS_MAX: u64 = 600_000;

/// A fault: its name, `field=value` pairs that override its entry or its sizes, and a text that one of its
/// effects must contain.
pub type Fault = (&'static str, &'static str, &'static str);

/// A run on a cluster of its own.
pub struct Case {
    pub name: &'static str,
    /// Flags of `test`.
    pub flags: &'static str,
    pub faults: &'static [Fault],
}

impl Case {
    /// Writes `plan.json` for a target, and returns it as `replay` will read it.
    pub fn write_plan(&self, place: &Place, target: &str) -> Plan {
        let given = |flag: &str| self.flags.split(' ').any(|word| word == flag);
        let defaults = DEFAULTS.iter().filter(|(flag, _)| !given(flag));
        let defaults: Vec<&str> = defaults.flat_map(|(flag, value)| [*flag, *value]).collect();
        let mut kinds: Vec<&str> = self.faults.iter().map(|(kind, ..)| *kind).collect();
        // Named with others, it would mean five replicas for the whole run.
        kinds.retain(|kind| *kind != "replicas");
        kinds.sort_unstable();
        kinds.dedup();
        let nemesis = if kinds.is_empty() { "none".to_owned() } else { kinds.join(",") };
        // The drawn schedule, which is replaced, must have room for every kind.
        let time = if kinds.is_empty() || given("--time") { "" } else { "--time 600" };
        let flags = format!("{} {} {time} --nemesis {nemesis}", self.flags, defaults.join(" "));
        let (code, drawn) = place.run(&format!("--quiet plan draw {target} {flags}"));
        assert_eq!(code, Some(0), "{}: {drawn}", self.name);
        let mut plan: Value = serde_json::from_str(&drawn).expect("a plan");
        if !self.faults.is_empty() {
            plan["faults"] = json!(self.schedule());
            plan["config"]["time-ms"] = json!(TIME_MS_MAX);
        }
        let path = place.0.path().join("plan.json");
        std::fs::write(&path, plan.to_string()).expect("written");
        Plan::read(&path).unwrap_or_else(|error| panic!("{}: {error}", self.name))
    }

    fn schedule(&self) -> Vec<Scheduled> {
        let marker = ("pause-one", "length-ms=1", "");
        let mut begin_ms = GAP_MS;
        let next = |(kind, overrides, _): &Fault| {
            let fault = Scheduled { begin_ms, ..planned(kind, overrides) };
            begin_ms += fault.fault.expected_ms() + GAP_MS;
            fault
        };
        self.faults.iter().chain([&marker]).map(next).collect()
    }
}

/// A fault as the nemesis draws it from a fixed seed, with these overrides.
fn planned(name: &str, overrides: &str) -> Scheduled {
    let pace = Pace {
        replicas: 3,
        interval_ms: GAP_MS,
        pause_ms_min: LENGTH_MS,
        pause_ms_max: LENGTH_MS,
        drift_ppm_max: 200_000,
        duration_ms: TIME_MS_MAX,
        seed: 1,
        ..Pace::default()
    };
    let mut entry = json!(Deck::parse(&[name]).expect(name).deal(&pace)[0]);
    for pair in overrides.split_whitespace() {
        let (field, value) = pair.split_once('=').expect("field=value");
        let is_size = !matches!(field, "victim" | "length-ms");
        let owner = if is_size { &mut entry["with"] } else { &mut entry };
        owner[field] = serde_json::from_str(value).unwrap_or_else(|_| json!(value));
    }
    serde_json::from_value(entry).expect(overrides)
}
