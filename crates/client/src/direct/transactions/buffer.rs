//! The changes and locks of a transaction before its commit, and the mutations that they become.

use histories::{Key, Value};
use proto::kvrpcpb::{Assertion, Mutation, Op, prewrite_request::PessimisticAction};
use std::collections::BTreeMap;

/// What a transaction has done to each key.
pub(super) type Buffer = BTreeMap<Key, Entry>;

/// What a transaction has done to one key.
#[derive(Debug, Clone, Default)]
pub(super) struct Entry {
    pub(super) change: Option<Change>,
    pub(super) lock: Option<Lock>,
    /// The transaction commits only if the key had no value.
    pub(super) must_be_absent: bool,
    /// Whether the key had a value, if a lock or an optimistic read showed that.
    pub(super) exists: Option<bool>,
    /// The `for_update_ts` of a fair lock, which the prewrite must find.
    pub(super) locked_at: Option<u64>,
}

#[derive(Debug, Clone)]
pub(super) enum Change {
    Put(Value),
    Delete,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lock {
    Exclusive,
    Shared,
}

impl Change {
    pub(super) fn value(&self) -> Option<&Value> {
        match self {
            Self::Put(value) => Some(value),
            Self::Delete => None,
        }
    }
}

impl Entry {
    /// The operation of the prewrite; `None` if the key needs none.
    pub(super) fn op(&self) -> Option<Op> {
        Some(match (&self.change, self.lock) {
            (Some(Change::Put(_)), _) if self.must_be_absent => Op::Insert,
            (Some(Change::Put(_)), _) => Op::Put,
            (Some(Change::Delete), _) => Op::Del,
            (None, _) if self.must_be_absent => Op::CheckNotExists,
            (None, Some(Lock::Exclusive)) => Op::Lock,
            (None, Some(Lock::Shared)) => Op::SharedLock,
            (None, None) => return None,
        })
    }

    /// Returns true if the prewrite leaves a lock that the commit must remove.
    pub(super) fn is_committed(&self) -> bool {
        self.op().is_some_and(|op| op != Op::CheckNotExists)
    }

    pub(super) fn mutation(&self, key: &Key, asserts: bool) -> Mutation {
        let exists = if self.must_be_absent { Some(false) } else { self.exists };
        let assertion = match exists.filter(|_| asserts && self.change.is_some()) {
            Some(true) => Assertion::Exist,
            Some(false) => Assertion::NotExist,
            None => Assertion::None,
        };
        Mutation {
            op: self.op().unwrap_or(Op::Lock).into(),
            key: key.clone(),
            value: self.change.as_ref().and_then(Change::value).cloned().unwrap_or_default(),
            assertion: assertion.into(),
        }
    }

    /// What the prewrite of a pessimistic transaction checks.
    pub(super) fn pessimistic_action(&self) -> PessimisticAction {
        match self.lock {
            Some(_) => PessimisticAction::DoPessimisticCheck,
            None if self.must_be_absent => PessimisticAction::DoConstraintCheck,
            None => PessimisticAction::SkipPessimisticCheck,
        }
    }
}
