//! The keys for which an operation needs a majority.

use histories::{Mode, Operation, OperationRef, Step, Transaction};

/// What an operation needs of a key's region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Access {
    /// A majority must store it.
    Write,
    /// A majority must confirm the leader, or must have done so within a lease.
    Read,
}

impl Access {
    pub const ALL: [Self; 2] = [Self::Write, Self::Read];

    pub fn name(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Read => "read",
        }
    }
}

/// Visits the keys whose regions an operation must reach to succeed. Of a range, that is the key
/// at which it begins. A CAS counts as a write, although it only reads if it does not swap.
pub(super) fn visit(operation: OperationRef<'_>, mut visit: impl FnMut(&[u8], Access)) {
    let other = match operation {
        OperationRef::Get { key } => return visit(key, Access::Read),
        OperationRef::Put { key, .. }
        | OperationRef::Delete { key }
        | OperationRef::Cas { key, .. } => {
            return visit(key, Access::Write);
        }
        OperationRef::Other(other) => other,
    };
    let access = if other.is_read() { Access::Read } else { Access::Write };
    match other {
        Operation::Get { key }
        | Operation::Put { key, .. }
        | Operation::Delete { key }
        | Operation::Cas { key, .. } => visit(key, access),
        Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
            for key in keys {
                visit(key, access);
            }
        }
        Operation::BatchPut { pairs } => pairs.iter().for_each(|(key, _)| visit(key, access)),
        Operation::Scan { limit: 0, .. } => {}
        // Other ranges have no last key, and the limit may end the scan before it reaches the start.
        Operation::Scan { reverse: true, start, end, .. } => {
            let last = end.as_ref().and_then(|it| it.strip_suffix(&[0]));
            if let Some(last) = last.filter(|it| *it >= &start[..]) {
                visit(last, access);
            }
        }
        Operation::Scan { start, end, .. } | Operation::DeleteRange { start, end } => {
            if end.as_ref().is_none_or(|end| start < end) {
                visit(start, access);
            }
        }
        Operation::Transaction(transaction) => visit_steps(transaction, visit),
    }
}

fn visit_steps(transaction: &Transaction, mut visit: impl FnMut(&[u8], Access)) {
    if matches!(transaction.mode, Mode::Stale(_)) {
        return;
    }
    // A client sends no write for a key that the transaction inserts and deletes again.
    let has = |is_it: fn(&Step) -> bool| transaction.steps.iter().any(is_it);
    if has(|it| matches!(it, Step::Insert(..))) && has(|it| matches!(it, Step::Delete(_))) {
        return;
    }
    for step in &transaction.steps {
        match step {
            Step::Read(key) => visit(key, Access::Read),
            _ if step.is_write() => visit(step.key(), Access::Write),
            // A leader may keep locks in memory, and a scan may end within the client's buffer.
            _ => {}
        }
    }
}
