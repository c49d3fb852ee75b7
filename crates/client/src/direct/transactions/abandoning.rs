//! The fault of clients that stop between the two phases of a commit, as if they had died there.
//!
//! In: the begin and the end of faults. Out: for every other commit meanwhile, the order to stop:
//! before the primary key is committed, or right after it. The locks stay, and whoever meets them
//! must find out what became of their transaction.

use parking_lot::Mutex;
use std::collections::BTreeMap;

/// A switch that all clients of a run share.
#[derive(Debug, Default)]
pub struct Abandoning {
    state: Mutex<State>,
}

/// The place where a commit stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stop {
    /// All keys are locked, and none is committed.
    BeforePrimary,
    /// The primary key is committed, and the others are still locked.
    AfterPrimary,
}

#[derive(Debug, Default)]
struct State {
    /// The faults in force, each with the number of commits that were abandoned before it.
    in_force: BTreeMap<usize, u64>,
    commits: u64,
    abandoned: u64,
}

impl Abandoning {
    /// Begins a fault.
    pub fn begin(&self, fault: usize) {
        let mut state = self.state.lock();
        let before = state.abandoned;
        state.in_force.insert(fault, before);
    }

    /// Returns true if this fault is in force.
    pub fn has(&self, fault: usize) -> bool {
        self.state.lock().in_force.contains_key(&fault)
    }

    /// Ends a fault. Returns its effect in words, or `None` if there was none.
    pub fn end(&self, fault: usize) -> Option<String> {
        let mut state = self.state.lock();
        let before = state.in_force.remove(&fault)?;
        match state.abandoned - before {
            0 => None,
            1 => Some("1 transaction was abandoned mid-commit".into()),
            number => Some(format!("{number} transactions were abandoned mid-commit")),
        }
    }

    /// Returns the place where the commit that comes to its second phase now stops, if it does.
    pub(super) fn stop_next(&self) -> Option<Stop> {
        let mut state = self.state.lock();
        if state.in_force.is_empty() {
            return None;
        }
        state.commits += 1;
        let stop = match state.commits % 4 {
            1 => Stop::BeforePrimary,
            3 => Stop::AfterPrimary,
            _ => return None,
        };
        state.abandoned += 1;
        Some(stop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_other_commit_stops_while_a_fault_is_in_force() {
        let abandoning = Abandoning::default();
        let abandoned = || (0..10).filter_map(|_| abandoning.stop_next()).count();
        assert_eq!(abandoned(), 0);
        abandoning.begin(3);
        assert_eq!(abandoned(), 5);
        abandoning.begin(4);
        assert!(abandoning.has(3) && !abandoning.has(2));
        let effect = abandoning.end(3).expect("it had one");
        assert_eq!(effect, "5 transactions were abandoned mid-commit");
        assert_eq!(abandoning.end(4), None, "nobody committed meanwhile");
        assert_eq!(abandoned(), 0);
    }
}
