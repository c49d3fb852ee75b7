//! The plans of a bug that last from night to night: its reproducer, and the search for a smaller one.
//!
//! Both are parts of the bug's record, which may be somebody else's. So they choose no program.

use crate::{
    CampaignError, attempts::Sought, earlier_rounds::EarlierRounds, ledger::actions_of,
    shrink::Wanted,
};
use plan::Plan;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// A plan with more faults has not been shrunk, so it does not tell which ones its bug needs.
const TRIGGER_FAULTS_MAX: usize = 3;

/// A reproducer, with all that is needed to run it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct StoredPlan {
    /// A hash that tells it from the bug's other plans.
    pub id: String,
    /// As in `plan.json`, and the earlier rounds by their numbers.
    pub plan: Value,
    pub rounds: BTreeMap<u16, Value>,
    pub sought: Sought,
    /// The actions of the faults that it needs.
    pub trigger: BTreeSet<String>,
    /// The folder of the search that found it.
    pub search: String,
}

/// The search for a bug's reproducer.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Search {
    pub folder: String,
    pub wanted: Wanted,
    /// True once there is no further step to try.
    pub is_over: bool,
}

impl StoredPlan {
    pub fn of(
        plan: &Plan,
        earlier: &EarlierRounds,
        search: &Search,
    ) -> Result<Self, CampaignError> {
        let mut rounds = BTreeMap::new();
        for round in earlier.before(plan)? {
            rounds.insert(round.number, serde_json::to_value(round.plan)?);
        }
        let is_small = plan.faults.len() <= TRIGGER_FAULTS_MAX;
        Ok(Self {
            id: plan::hash(&serde_json::to_vec(&(plan, &rounds))?),
            plan: serde_json::to_value(plan)?,
            rounds,
            sought: search.wanted.sought.clone(),
            trigger: if is_small { actions_of(plan) } else { BTreeSet::new() },
            search: search.folder.clone(),
        })
    }

    /// Returns its plan, and the rounds that run before that.
    pub(crate) fn parsed(&self) -> Result<(Plan, EarlierRounds), CampaignError> {
        let damaged = |why| CampaignError::Malformed(format!("its reproducer is damaged: {why}"));
        let parsed = |value: &Value| Plan::parse(value.to_string().as_bytes()).map_err(damaged);
        let plan = parsed(&self.plan)?;
        let rounds = self.rounds.iter().map(|(number, round)| Ok((*number, parsed(round)?)));
        let rounds = rounds.collect::<Result<_, CampaignError>>()?;
        let earlier = EarlierRounds::of(rounds, &plan).map_err(damaged)?;
        Ok((plan, earlier))
    }

    /// Returns true if a run with faults of these actions had all that it needs.
    pub(crate) fn fits(&self, actions: &BTreeSet<String>) -> bool {
        self.trigger.is_subset(actions)
    }
}
