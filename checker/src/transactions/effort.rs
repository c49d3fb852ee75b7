//! Bounds on the work of the searches for an order.

use std::cell::Cell;

use super::recorded::Recorded;
use crate::options::Options;

/// The most transactions of a history that is made smaller as a whole.
pub(super) const WHOLE_MAX: usize = 300;

/// The number of edges of graphs that may be followed.
#[derive(Debug, Clone)]
pub(super) struct Effort {
    /// In one search for an order.
    pub(super) each: u64,
    /// In all searches together.
    pub(super) left: Cell<u64>,
}

impl Effort {
    /// The edges that count as one configuration of the budget.
    pub(super) const EDGES: u64 = 8;

    /// The transactions that one budget is for. A longer history gets more in proportion.
    const TRANSACTIONS: usize = 100_000;

    /// The edges for a search that only names an anomaly: a fixed number, and some for each step.
    const NAMING_MIN: u64 = 1 << 20;
    const NAMING_PER_STEP: u64 = 128;

    /// For a whole history.
    pub(super) fn whole(recorded: &Recorded, options: &Options) -> Self {
        let budgets = (recorded.all.len() / Self::TRANSACTIONS).max(1) as u64;
        let each = options.budget.configurations.saturating_mul(Self::EDGES * budgets);
        Self { each, left: Cell::new(u64::MAX) }
    }

    /// For the parts of a history that explain one anomaly: there are many, and they are small.
    pub(super) fn parts(options: &Options) -> Self {
        let all = options.budget.configurations.saturating_mul(Self::EDGES) / 10;
        Self { each: all / 10, left: Cell::new(all) }
    }

    pub(super) fn is_spent(&self) -> bool {
        self.left.get() == 0
    }

    /// Counts work other than a search, in edges.
    pub(super) fn spend(&self, edges: u64) {
        self.left.set(self.left.get().saturating_sub(edges));
    }

    /// Lends a share that grows with the history to searches that cannot change its verdict.
    pub(super) fn for_naming<T>(&self, recorded: &Recorded, search: impl FnOnce(&Self) -> T) -> T {
        let share = Self::NAMING_MIN + Self::NAMING_PER_STEP * recorded.acts.len() as u64;
        let effort = Self { each: self.each.min(share), left: self.left.clone() };
        let answer = search(&effort);
        self.left.set(effort.left.get());
        answer
    }

    /// Lets a search follow edges, and counts them.
    pub(super) fn lend<T>(&self, search: impl FnOnce(&Cell<u64>) -> T) -> T {
        let lent = self.each.min(self.left.get());
        let budget = Cell::new(lent);
        let answer = search(&budget);
        self.left.set(self.left.get() - (lent - budget.get()));
        answer
    }
}
