//! The episode that tests whether PD acts on what it has accepted.
//!
//! Random rules can rarely be met, and random settings can forbid the work. So these orders are
//! fixed: two stores can meet each, and none is met by the placement that the one before leaves.
//! Scheduling is held from before an order until after a fault, so only PD's next leader can act.

use super::{AdminObserver, Change, Fault, Step, execution::Execution, trace::End};
use serde_json::{Value, json};

/// The numbers of the two stores. A new cluster has its data on the first.
const HOME: usize = 2;
const OTHER: usize = 1;
/// A change without a clear response is sent this often.
const TRIES: usize = 3;

/// An instruction to PD about where replicas and leaders belong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    /// Each region has only a voter, on the home store.
    VoterRule,
    /// It also has a learner, on the other store.
    LearnerRule,
    /// It has two voters instead.
    MaxReplicas,
    /// The home store leads no region.
    Eviction,
}

/// PD's ids of the stores that orders name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct OrderedStores {
    pub home: u64,
    pub other: u64,
}

/// Why PD need not act on an order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotGiven {
    /// It does not apply to this run.
    Skipped(String),
    /// The tester could not give it.
    Failed(String),
}

impl Order {
    /// Every order.
    pub const ALL: [Self; 4] =
        [Self::VoterRule, Self::LearnerRule, Self::MaxReplicas, Self::Eviction];

    fn changes(self) -> Vec<Change> {
        let pinned = |item: &str, role: &str, store: usize| {
            let constraint = json!({ "key": "role", "op": "in", "values": [role] });
            let rule = json!({ "role": role, "count": 1, "label_constraints": [constraint] });
            vec![Change::new(format!("label.{store}.role"), role), Change::new(item, rule)]
        };
        match self {
            Self::VoterRule => pinned("rule.pd.default", "voter", HOME),
            Self::LearnerRule => pinned("rule.pd.learner", "learner", OTHER),
            Self::MaxReplicas => vec![
                Change::new("rule.pd.learner", Value::Null),
                Change::new("rule.pd.default", json!({ "role": "voter", "count": 1 })),
                Change::new("pd.replication.max-replicas", 2),
            ],
            Self::Eviction => vec![Change::new(format!("eviction.{HOME}"), true)],
        }
    }
}

/// Gives the orders on a new cluster, with these faults in turn. The observer hears of every order.
pub(super) fn give_all(
    run: &mut Execution<'_>,
    faults: &[Fault],
    observer: &mut dyn AdminObserver,
) {
    let mut given = prepare(run);
    for (order, fault) in Order::ALL.into_iter().zip(faults.iter().cycle()) {
        if observer.should_stop() {
            given = Err(NotGiven::Skipped("the run was interrupted".into()));
        }
        given = given.and_then(|stores| give(run, order, *fault).map(|()| stores));
        if !observer.audit(order, given.clone()) && given.is_ok() {
            given = Err(NotGiven::Skipped("an earlier order was not met".into()));
        }
    }
}

/// Removes what could delay an order, or meet it by chance.
fn prepare(run: &mut Execution<'_>) -> Result<OrderedStores, NotGiven> {
    let [Some(home), Some(other)] = [HOME, OTHER].map(|it| run.first.ids.get(&it).copied()) else {
        return Err(NotGiven::Skipped("PD does not list two stores".into()));
    };
    let mut changes = vec![
        Change::new("scheduler.balance-leader-scheduler", Value::Null),
        Change::new("scheduler.evict-slow-store-scheduler", Value::Null),
        Change::new("pd.schedule.region-schedule-limit", 0),
        Change::new("pd.schedule.low-space-ratio", 0.99),
    ];
    changes.retain(|it| run.first.items.contains_key(&it.item));
    let limits = run.first.items.keys().filter(|it| it.starts_with("limit."));
    changes.extend(limits.map(|it| Change::new(it, 600)));
    changes.into_iter().try_for_each(|it| take(run, &it.into()))?;
    Ok(OrderedStores { home, other })
}

fn give(run: &mut Execution<'_>, order: Order, fault: Fault) -> Result<(), NotGiven> {
    let kind = if order == Order::Eviction { "leader" } else { "replica" };
    let limit = |it: u32| Step::from(Change::new(format!("pd.schedule.{kind}-schedule-limit"), it));
    take(run, &limit(0))?;
    order.changes().into_iter().try_for_each(|it| take(run, &it.into()))?;
    take(run, &fault.into())?;
    take(run, &limit(64))
}

/// Succeeds if PD has acknowledged the step's change, and shows all changes so far.
fn take(run: &mut Execution<'_>, step: &Step) -> Result<(), NotGiven> {
    for _ in 0..TRIES {
        run.take(step.clone());
        if let Some(End::Crash(why) | End::Silence(why) | End::Abandoned(why)) = &run.trace.end {
            return Err(NotGiven::Failed(why.clone()));
        } else if !run.model.violations.is_empty() {
            return Err(NotGiven::Skipped("PD does not show what it has accepted".into()));
        }
        let reply = run.trace.entries.last().and_then(|it| it.replies.first());
        match step.changes.first().zip(reply.filter(|it| !it.is_ok())) {
            None => return Ok(()),
            Some((_, reply)) if reply.is_unclear() => {}
            Some((Change { item, .. }, reply)) => {
                return Err(NotGiven::Skipped(format!("PD rejects {item}: {:?}", reply.text)));
            }
        }
    }
    Err(NotGiven::Failed("PD gave no clear response to a change".into()))
}
