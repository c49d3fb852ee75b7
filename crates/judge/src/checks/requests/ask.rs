//! [`Ask`]: one request, as a history's header stores it.

use crate::{measurements::faults_seen::FaultSeen, records};
use findings::{Requested, Topic};
use histories::{Header, What};
pub(super) use plan::options::Evidence;
use plan::{Plan, options::Goal};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The name of the header's field, and of the check.
pub const REQUESTS: &str = "requests";
/// The event that counts the uses of each option of transactions.
pub(super) const OPTIONS_USED: &str = "txn-options-used";
/// More requests than any plan has.
const ASKS_MAX: usize = 2_000;

/// One thing that a run is asked to test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Ask {
    /// Its kind.
    pub topic: Topic,
    /// Its name, which is unique within the topic.
    pub name: String,
    /// True if the run cannot pass without it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub required: bool,
    pub(super) shown_by: Evidence,
    /// True if the servers' build lacks what it needs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) lacking: bool,
}

/// Returns each fault, kind of operation, read path, bound and setting that a plan asks for.
pub fn of_plan(plan: &Plan) -> Vec<Ask> {
    let ask = |Goal { topic, name, required, shown_by }| {
        Ask::new(topic, name, shown_by).required_if(required)
    };
    plan.goals().into_iter().map(ask).collect()
}

impl Ask {
    pub(super) fn new(topic: Topic, name: impl Into<String>, shown_by: Evidence) -> Self {
        Self { topic, name: name.into(), required: false, shown_by, lacking: false }
    }

    /// Adds or marks a request that the servers' build rules out. A required one stays required.
    pub fn note_lack(all: &mut Vec<Self>, topic: Topic, name: &str, why: String) {
        let lack = Self { lacking: true, ..Self::new(topic, name, Evidence::Nothing(why)) };
        match all.iter_mut().find(|it| it.topic == topic && it.name == name) {
            Some(asked) => *asked = lack.required_if(asked.required),
            None => all.push(lack),
        }
    }

    pub(super) fn required_if(self, required: bool) -> Self {
        Self { required, ..self }
    }

    pub(super) fn is_answered_by(&self, result: &Requested) -> bool {
        (self.topic, &self.name) == (result.topic, &result.name)
    }

    pub(super) fn is_of(&self, fault: &FaultSeen) -> bool {
        match &self.shown_by {
            Evidence::Fault(name) => *name == fault.name,
            Evidence::Faults(indexes) => indexes.binary_search(&fault.fault).is_ok(),
            _ => false,
        }
    }

    /// Reads the list. Earlier releases recorded only which faults were named and planned.
    pub(super) fn of_header(header: &Header) -> Result<Vec<Self>, String> {
        let Some(listed) = header.fields.get(REQUESTS) else {
            let named = header.fields.get("nemesis").and_then(|it| it.as_array());
            let planned = header.fields.get("planned").and_then(|it| it.as_object());
            let ask = |name: &String| {
                Self::new(Topic::Fault, name, Evidence::Fault(name.clone()))
                    .required_if(named.is_some_and(|all| all.iter().any(|it| it == name)))
            };
            return Ok(planned.iter().flat_map(|it| it.keys()).take(ASKS_MAX).map(ask).collect());
        };
        let all = Vec::<Self>::deserialize(listed).map_err(|error| error.to_string())?;
        if all.len() > ASKS_MAX { Err(format!("there are more than {ASKS_MAX}")) } else { Ok(all) }
    }
}

/// The events that record how many requests used each option of transactions.
pub fn option_events(counts: &BTreeMap<&str, u64>) -> [What; 2] {
    records::events(OPTIONS_USED, counts)
}
