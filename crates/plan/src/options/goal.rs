//! What an option asks a run to test, and the evidence that will show its effect.

use super::declaration::Declaration;
use crate::Plan;
use findings::Topic;
use serde::{Deserialize, Serialize};

/// One thing that a run is asked to test.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Goal {
    pub topic: Topic,
    /// It is unique within the topic.
    pub name: String,
    /// True if the run cannot pass without it.
    pub required: bool,
    pub shown_by: Evidence,
}

/// What shows that a request took effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Evidence {
    /// A confirmed fault that the history calls so.
    Fault(String),
    /// A confirmed fault with one of these indexes, where two requests have one name in the history.
    Faults(Vec<u64>),
    /// A successful operation of the workload with the request's name.
    Operation,
    /// Every mode effect whose name is this, or begins with this word.
    Mode(String),
    /// A request to a store with this option of transactions.
    Option(String),
    /// This count of TiKV's internal work.
    Activity(String),
    /// This kind of event in episodes.
    Episodes(String),
    /// The evidence that this check covered.
    Check(String),
    /// Any success, because the setting applies to all operations.
    Traffic,
    /// The result that another check gives under the request's name.
    Answer,
    /// Nothing can, for this reason.
    Nothing(String),
}

impl Goal {
    pub(super) fn new(topic: Topic, name: impl Into<String>, shown_by: Evidence) -> Self {
        Self { topic, name: name.into(), required: false, shown_by }
    }

    pub(super) fn setting(name: impl Into<String>, shown_by: Evidence) -> Self {
        Self::new(Topic::Setting, name, shown_by)
    }

    /// A setting whose effects the run counts under its name.
    pub(super) fn counted(name: String) -> Self {
        Self::setting(name.clone(), Evidence::Mode(name))
    }

    pub(super) fn required_if(self, required: bool) -> Self {
        Self { required, ..self }
    }

    pub(super) fn only_if(self, condition: bool) -> Vec<Self> {
        condition.then_some(self).into_iter().collect()
    }
}

impl Declaration {
    /// The goal that is named like the flag with its value.
    pub(super) fn goal(&self, plan: &Plan, shown_by: Evidence) -> Goal {
        Goal::setting(self.words(plan).join(" "), shown_by)
    }
}

/// For an option that only sizes something with a goal of its own, or without whose effect the
/// run does not begin.
pub(super) fn none(_: &Declaration, _: &Plan) -> Vec<Goal> {
    Vec::new()
}

/// For an option that applies to all operations, so that any success tests it.
pub(super) fn traffic(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    option.goal(plan, Evidence::Traffic).only_if(option.is_set(plan))
}

/// For an option whose effects the run counts.
pub(super) fn counted(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    Goal::counted(option.words(plan).join(" ")).only_if(option.is_set(plan))
}

/// For an option that makes regions split.
pub(super) fn splits(option: &Declaration, plan: &Plan) -> Vec<Goal> {
    let are_counted =
        plan.config.target.capabilities().has_dedicated_tikv() && plan.traits().runs_workload();
    let shown_by =
        if are_counted { Evidence::Activity("splits".into()) } else { Evidence::Traffic };
    option.goal(plan, shown_by).only_if(option.is_set(plan))
}
