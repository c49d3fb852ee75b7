//! The goals of a run, as its header stores them.
//!
//! A *goal* is something that the run was asked to test, such as a kind of fault, an operation or a
//! setting. Each names the evidence that will show that it took effect, so that a run cannot pass
//! without testing a required goal. A stored goal is an `Ask`, in the header field `requests`.

use super::Header;
use findings::{Requested, Topic};
use plan::{
    Plan,
    options::{Evidence, Goal},
};
use serde::{Deserialize, Serialize};

/// The most goals that are accepted from a file. No plan has this many.
pub(crate) const GOALS_MAX: usize = 2_000;

/// A goal: one thing that a run is asked to test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Ask {
    /// The kind of thing to test, such as a fault or a setting.
    pub topic: Topic,
    /// Its name, which is unique within the topic.
    pub name: String,
    /// True if the run cannot pass without it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub required: bool,
    /// The evidence that shows its effect.
    pub shown_by: Evidence,
    /// True if the servers' build lacks a feature that the goal needs, so that it cannot be tested.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacking: bool,
}

/// Why the goals of a header cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum InvalidGoals {
    /// They have another shape.
    #[error(transparent)]
    Malformed(#[from] serde_json::Error),
    /// No plan has so many.
    #[error("there are more than {GOALS_MAX}")]
    TooMany,
}

impl Header {
    /// Returns the goals of the run. An imported history has none.
    pub fn goals(&self) -> Result<Vec<Ask>, InvalidGoals> {
        // A `Field` does not keep the error of a malformed value, so parse it again to get that.
        let goals = match (self.requests.get(), self.requests.stored()) {
            (Some(goals), _) => goals.clone(),
            (None, Some(malformed)) => Vec::deserialize(malformed)?,
            (None, None) => Vec::new(),
        };
        if goals.len() > GOALS_MAX { Err(InvalidGoals::TooMany) } else { Ok(goals) }
    }
}

impl Ask {
    /// A goal that is not required.
    pub fn new(topic: Topic, name: impl Into<String>, shown_by: Evidence) -> Self {
        Self { topic, name: name.into(), required: false, shown_by, lacking: false }
    }

    /// Returns a goal for each fault, kind of operation, read path (a way to read data, such as the
    /// coprocessor), bound and setting that a plan asks for.
    pub fn of_plan(plan: &Plan) -> Vec<Self> {
        let to_stored = |Goal { topic, name, required, shown_by }| {
            Self::new(topic, name, shown_by).required_if(required)
        };
        plan.goals().into_iter().map(to_stored).collect()
    }

    /// Marks a goal as untestable on the servers' build, and adds it if `goals` does not have it. A
    /// required goal stays required.
    pub fn note_lack(goals: &mut Vec<Self>, topic: Topic, name: &str, why: String) {
        let lack = Self { lacking: true, ..Self::new(topic, name, Evidence::Nothing(why)) };
        match goals.iter_mut().find(|goal| goal.topic == topic && goal.name == name) {
            Some(goal) => *goal = lack.required_if(goal.required),
            None => goals.push(lack),
        }
    }

    /// Sets whether the run can pass without it.
    #[must_use]
    pub fn required_if(self, required: bool) -> Self {
        Self { required, ..self }
    }

    /// Returns true if `result`, from a verdict, reports on this goal.
    pub fn is_answered_by(&self, result: &Requested) -> bool {
        self.topic == result.topic && self.name == result.name
    }

    /// Returns true if the fault with this name and this index in the plan counts for it.
    pub fn is_met_by_fault(&self, name: &str, index: u64) -> bool {
        match &self.shown_by {
            Evidence::Fault(wanted) => wanted == name,
            Evidence::Faults(indexes) => indexes.binary_search(&index).is_ok(),
            _ => false,
        }
    }
}
