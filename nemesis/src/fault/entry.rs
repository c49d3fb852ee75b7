//! A scheduled fault as an entry of `plan.json`.
//!
//! An entry has the fault's name for `--nemesis`, and then only what that name leaves to chance:
//!
//! ```json
//! {"begin-ms":1000,"fault":"kill@leader","length-ms":3000,"draw":7}
//! {"begin-ms":5000,"fault":"slow-disk","victim":"leader","with":{"times":40},"length-ms":900,"draw":8}
//! ```

use super::{Fault, Scheduled, Verb, Who};
use crate::{FaultSpec, FaultsError};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// One fault of the schedule.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) struct Entry {
    /// The start of the fault, in milliseconds since the start of the load.
    begin_ms: u64,
    /// The fault as `--nemesis` takes it, such as `pause-two` or `delay@leader=50ms`.
    fault: String,
    /// The victim, if it is another than the name's. A name with `@` always has its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    victim: Option<DrawnVictim>,
    /// The sizes that the name does not give.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    #[schemars(schema_with = "parameters_schema")]
    with: Map<String, Value>,
    /// The time until the fault is healed. A change that PD makes at its own pace has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    length_ms: Option<u64>,
    /// True if it may begin while earlier faults are active.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    overlaps: bool,
    /// True if the later faults are injected only if this one succeeds.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    required: bool,
    /// The seed for choosing its region and stores.
    #[serde(default)]
    draw: u32,
}

/// A victim by its role when the fault begins.
#[derive(Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum DrawnVictim {
    /// The leader of a region.
    Leader,
    /// One of its voters.
    Store,
    /// Two of its voters.
    TwoStores,
    /// Two of its followers.
    TwoFollowers,
    /// Every store.
    Stores,
    /// PD's leader.
    PdLeader,
    /// One member of PD.
    PdMember,
}

impl DrawnVictim {
    const ALL: [Self; 7] = [
        Self::Leader,
        Self::Store,
        Self::TwoStores,
        Self::TwoFollowers,
        Self::Stores,
        Self::PdLeader,
        Self::PdMember,
    ];

    fn who(self) -> Who {
        match self {
            Self::Leader => Who::Leader,
            Self::Store => Who::One,
            Self::TwoStores => Who::Two,
            Self::TwoFollowers => Who::TwoFollowers,
            Self::Stores => Who::All,
            Self::PdLeader => Who::PdLeader,
            Self::PdMember => Who::AnyMember,
        }
    }
}

impl From<Scheduled> for Entry {
    fn from(Scheduled { begin_ms, fault, overlaps, required, draw }: Scheduled) -> Self {
        let mut victim = DrawnVictim::ALL.into_iter().find(|victim| victim.who() == fault.victim);
        let mut with = fault.action.parameters();
        if let Some(spec) = FaultSpec::named(fault.name) {
            if spec.fault.victim == fault.victim {
                victim = None;
            }
            let of_name = spec.named_parameters();
            with.retain(|field, value| of_name.get(field) != Some(value));
        }
        let length_ms = (!fault.is_change_at_pd()).then_some(fault.length_ms);
        Self {
            begin_ms,
            fault: fault.name.into(),
            victim,
            with,
            length_ms,
            overlaps,
            required,
            draw,
        }
    }
}

impl TryFrom<Entry> for Scheduled {
    type Error = String;

    fn try_from(entry: Entry) -> Result<Self, String> {
        let Entry { begin_ms, fault: name, victim, with, length_ms, overlaps, required, draw } =
            entry;
        let Some(spec) = FaultSpec::named(&name).or_else(|| FaultSpec::aliased(&name)) else {
            if crate::Deck::parse(&[&name]).is_ok() {
                return Err(format!("{name} belongs in config.nemesis.faults: name one fault"));
            }
            return Err(FaultsError::Unknown(name).to_string());
        };
        let mut fault = spec.fault;
        let name = spec.name;
        let mut parameters = spec.named_parameters();
        parameters.extend(with);
        fault.action = fault
            .action
            .with_parameters(parameters)
            .map_err(|why| format!("the field `with` of {name}: {why}"))?;
        if let Some(victim) = victim {
            if !fault.may_hit(victim.who()) {
                return Err(format!(
                    "{name} cannot have the victim {}, because its name does not leave that to \
                     chance: remove `victim`, or name another fault, such as ACTION@VICTIM",
                    json!(victim)
                ));
            }
            fault.victim = victim.who();
        }
        fault.length_ms = match (length_ms, fault.is_change_at_pd()) {
            (Some(length_ms), false) => length_ms,
            (None, true) => 0,
            (None, false) => return Err(format!("{name} needs `length-ms`")),
            (Some(_), true) => return Err(format!("{name} has no length: remove `length-ms`")),
        };
        Ok(Self { begin_ms, fault, overlaps, required, draw })
    }
}

impl FaultSpec {
    /// The parameters that follow from a size in the name.
    fn named_parameters(&self) -> Map<String, Value> {
        if self.size.is_some() { self.fault.action.parameters() } else { Map::new() }
    }
}

impl Fault {
    /// Returns true if a fault of this name can have that victim without making the name untrue.
    pub fn may_hit(&self, victim: Who) -> bool {
        match self.action {
            _ if victim == self.victim => true,
            _ if self.has_aim() || self.victim == Who::Cluster => false,
            // These names give the victim, and at most leave its role to chance.
            Verb::Pause | Verb::Kill | Verb::Partition(_) => matches!(
                (self.victim, victim),
                (Who::One, Who::Leader)
                    | (Who::Two, Who::TwoFollowers)
                    | (Who::AnyMember, Who::PdLeader)
            ),
            _ if self.victim.is_pd() => false,
            Verb::SlowDisk { .. } | Verb::HungDisk | Verb::ClockJump { .. } => {
                victim != Who::AnyMember
            }
            Verb::Operate(_) => false,
            _ => !victim.is_pd(),
        }
    }
}

impl Verb {
    /// Returns its sizes by their names in a plan.
    pub fn parameters(self) -> Map<String, Value> {
        self.tagged().map_or_default(|(_, fields)| fields)
    }

    /// Returns the same action with these sizes. The error names one that is missing or wrong.
    pub fn with_parameters(self, parameters: Map<String, Value>) -> Result<Self, String> {
        match self.tagged() {
            Some((tag, _)) => {
                let tagged = Map::from_iter([(tag, Value::Object(parameters))]);
                Self::deserialize(Value::Object(tagged)).map_err(|error| error.to_string())
            }
            None if parameters.is_empty() => Ok(self),
            None => Err("this fault has no sizes".into()),
        }
    }

    /// The name and the fields of an action that has sizes.
    fn tagged(self) -> Option<(String, Map<String, Value>)> {
        let Ok(Value::Object(tagged)) = serde_json::to_value(self) else { return None };
        let (tag, Value::Object(fields)) = tagged.into_iter().next()? else { return None };
        Some((tag, fields))
    }
}

/// The schema of `with`: the fields of any one action.
fn parameters_schema(generator: &mut SchemaGenerator) -> Schema {
    let actions = Verb::json_schema(generator);
    let mut alternatives = Vec::new();
    for action in actions.get("oneOf").and_then(Value::as_array).into_iter().flatten() {
        for (name, fields) in action["properties"].as_object().into_iter().flatten() {
            let mut fields = fields.clone();
            fields["title"] = json!(name);
            // The name of the fault may give some of them.
            if let Some(fields) = fields.as_object_mut() {
                fields.shift_remove("required");
            }
            alternatives.push(fields);
        }
    }
    json_schema!({ "anyOf": alternatives })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(mut entry: Value) -> Result<Fault, String> {
        entry["begin-ms"] = json!(0);
        Scheduled::deserialize(entry).map(|read| read.fault).map_err(|error| error.to_string())
    }

    #[test]
    fn a_name_gives_what_an_entry_leaves_out() {
        let delay = read(json!({"fault": "delay@leader=50ms", "length-ms": 9})).expect("a fault");
        assert!(delay.is(Verb::Delay { ms: 50 }, Who::Leader) && delay.length_ms == 9);
        let written = json!(Scheduled::new(1, delay, 2));
        let expected =
            json!({"begin-ms": 1, "fault": "delay@leader=50ms", "length-ms": 9, "draw": 2});
        assert_eq!(written, expected);
        let drawn =
            json!({"fault": "slow-disk", "victim": "leader", "with": {"times": 4}, "length-ms": 9});
        assert!(read(drawn).expect("a fault").is(Verb::SlowDisk { times: 4 }, Who::Leader));
    }

    #[test]
    fn an_alias_is_read_as_the_aimed_fault_unless_a_row_has_that_name() {
        for (written, name) in [
            ("kill-leader", "kill@leader"),
            ("kill-store-2", "kill@store-2"),
            ("pause-leader", "pause-leader"),
        ] {
            assert_eq!(read(json!({"fault": written, "length-ms": 9})).expect(written).name, name);
        }
    }

    #[test]
    fn a_victim_must_not_contradict_the_name() {
        let with = |name, victim| read(json!({"fault": name, "victim": victim, "length-ms": 9}));
        for (name, victim) in [
            ("pause-leader", "two-followers"),
            ("kill-one", "stores"),
            ("kill-one", "pd-leader"),
            ("partition-leader", "store"),
            ("hung-pd-disk", "leader"),
        ] {
            let error = with(name, victim).expect_err(name);
            assert!(error.contains("does not leave that to chance"), "{error}");
        }
        assert_eq!(with("kill-one", "leader").expect("one store").victim, Who::Leader);
    }

    #[test]
    fn every_drawn_fault_is_read_as_it_was_written() {
        let pace = crate::Pace {
            replicas: 3,
            interval_ms: 1_000,
            pause_ms_min: 100,
            pause_ms_max: 1_000,
            all_clocks: true,
            duration_ms: 60_000,
            ..crate::Pace::default()
        };
        for spec in FaultSpec::all() {
            for scheduled in crate::Deck::parse(&[spec.name]).expect("known").deal(&pace) {
                assert_eq!(read(json!(scheduled)), Ok(scheduled.fault));
            }
        }
    }

    #[test]
    fn a_wrong_entry_is_rejected_with_the_reason() {
        for (entry, reason) in [
            (json!({"fault": "pause-too"}), "did you mean pause-two"),
            (json!({"fault": "kill@boss"}), "the victims are leader,"),
            (json!({"fault": "mix"}), "belongs in config.nemesis.faults"),
            (json!({"fault": "kill-one"}), "needs `length-ms`"),
            (json!({"fault": "split", "length-ms": 1}), "has no length"),
            (json!({"fault": "slow-disk"}), "missing field `times`"),
            (json!({"fault": "slow-disk", "with": {"tims": 2}}), "unknown field `tims`"),
            (json!({"fault": "kill-one", "with": {"times": 2}}), "has no sizes"),
            (json!({"fault": "kill@leader", "victim": "stores"}), "cannot have the victim"),
            (json!({"fault": "freeze", "victim": "pd-leader"}), "cannot have the victim"),
            (json!({"fault": "split", "victim": "leader"}), "cannot have the victim"),
        ] {
            let error = read(entry).expect_err(reason);
            assert!(error.contains(reason), "{error}");
        }
    }
}
