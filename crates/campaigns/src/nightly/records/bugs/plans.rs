//! The plans that are kept with a bug between nightly runs: its reproducer, and the search for a
//! smaller one.
//!
//! Both are stored in the bug's record, which may come from an untrusted source. They therefore
//! cannot choose which programs are started.

use crate::{
    CampaignError, attempts::Sought, earlier_rounds::EarlierRounds, ledger::actions_of,
    shrink::SoughtWithClue,
};
use plan::Plan;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// A plan with more faults counts as not shrunk, so it does not tell which ones its bug needs.
pub(super) const TRIGGER_FAULTS_MAX: usize = 3;

/// A reproducer, with all that is needed to run it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct StoredPlan {
    /// A hash of the plan and its rounds, which distinguishes it from the bug's other plans.
    pub id: String,
    /// The plan, in the format of `plan.json`.
    pub plan: Value,
    /// The plans of the runs that must precede it on the same cluster, by round number.
    pub rounds: BTreeMap<u16, Value>,
    /// The failure that the plan reproduces.
    pub sought: Sought,
    /// The fault actions, such as kill or pause, that the bug needs. Empty if the plan has too many
    /// faults to tell.
    pub trigger: BTreeSet<String>,
    /// The folder of the search that found it.
    pub search: String,
}

/// The search for a bug's reproducer.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Search {
    /// The name of its folder in `failing-plans/triage/`.
    pub folder: String,
    /// The failure that `shrink` must preserve, and a clue to when it happened. A [`StoredPlan`]
    /// keeps only the failure.
    pub wanted: SoughtWithClue,
    /// True once there is no further step to try.
    pub is_over: bool,
}

impl StoredPlan {
    /// Returns the stored form of a plan that `search` has found, with the rounds before it.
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
        let parse = |value: &Value| Plan::parse(value.to_string().as_bytes()).map_err(damaged);
        let plan = parse(&self.plan)?;
        let rounds = self.rounds.iter().map(|(number, round)| Ok((*number, parse(round)?)));
        let rounds = rounds.collect::<Result<_, CampaignError>>()?;
        let earlier = EarlierRounds::of(rounds, &plan).map_err(damaged)?;
        Ok((plan, earlier))
    }

    /// Returns true if a run's fault `actions` include all that this reproducer needs.
    pub(crate) fn fits(&self, actions: &BTreeSet<String>) -> bool {
        self.trigger.is_subset(actions)
    }
}
