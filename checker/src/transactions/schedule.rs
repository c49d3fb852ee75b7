//! An order of all starts and commits, as a position for each.

/// The position of a transaction that did not commit.
pub(super) const NOWHERE: u64 = u64::MAX;

/// The positions of each transaction's start and commit.
#[derive(Debug)]
pub(super) struct Schedule {
    pub(super) starts: Vec<u64>,
    pub(super) commits: Vec<u64>,
}

impl Schedule {
    /// Takes [nodes](super::precedence) in their order, from a history of so many transactions.
    pub(super) fn of(count: usize, nodes: impl IntoIterator<Item = u32>) -> Self {
        let mut schedule = Self { starts: vec![NOWHERE; count], commits: vec![NOWHERE; count] };
        for (position, node) in (0..).zip(nodes) {
            let is_start = node.is_multiple_of(2);
            let positions = if is_start { &mut schedule.starts } else { &mut schedule.commits };
            positions[node as usize / 2] = position;
        }
        schedule
    }
}
