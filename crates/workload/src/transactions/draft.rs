//! A transaction as a client begins it: steps, and writes that depend on what these read.
//!
//! Pure data.

use histories::{Key, Mode, Seen, Step, Value};
use plan::workload::numbered::{number_of, numbered};

/// A transaction that is not written to its end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Draft {
    /// The way in which conflicts are avoided.
    pub mode: Mode,
    /// The first steps.
    pub steps: Vec<Step>,
    then: Then,
}

/// The writes that follow the first steps.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Then {
    Nothing,
    /// The amount goes from the first key that was read to the second. The values make the new
    /// balances unique.
    Transfer(i64, [Value; 2]),
    /// The number that was read becomes one more.
    Increment(Value),
    /// The first steps again, which only read.
    Reread,
}

impl Draft {
    /// A transaction that is known to its end.
    pub fn new(mode: Mode, steps: Vec<Step>) -> Self {
        Self { mode, steps, then: Then::Nothing }
    }

    /// A look at these keys at one moment.
    pub fn reads(keys: impl IntoIterator<Item = Key>) -> Self {
        Self::new(Mode::Optimistic, keys.into_iter().map(Step::Read).collect())
    }

    /// Two reads of these keys in one snapshot.
    pub fn rereads(keys: impl IntoIterator<Item = Key>) -> Self {
        Self { then: Then::Reread, ..Self::reads(keys) }
    }

    /// This transaction; one that only reads may see the state of `ms` milliseconds before it
    /// begins.
    pub(crate) fn of_the_past(self, ms: u32) -> Self {
        let only_reads =
            self.steps.iter().all(|step| matches!(step, Step::Read(_) | Step::Scan(_)));
        let is_stale =
            ms > 0 && self.mode != Mode::Latest && only_reads && self.then == Then::Nothing;
        Self { mode: if is_stale { Mode::Stale(ms) } else { self.mode }, ..self }
    }

    pub(crate) fn only_reads(&self) -> bool {
        matches!(self.then, Then::Nothing | Then::Reread) && self.steps.iter().all(Step::is_read)
    }

    /// Its kind, for [`crate::Request::kind`].
    pub(crate) fn kind(&self) -> &'static str {
        match self.mode {
            Mode::Optimistic if self.only_reads() => "read-only transaction",
            Mode::Optimistic => "optimistic transaction",
            Mode::Pessimistic => "pessimistic transaction",
            Mode::Stale(_) => "stale read",
            Mode::Latest => "latest read",
        }
    }

    pub(super) fn transfer(mode: Mode, keys: [Key; 2], amount: i64, unique: [Value; 2]) -> Self {
        let steps = keys.map(|key| for_update(mode, key)).into();
        Self { mode, steps, then: Then::Transfer(amount, unique) }
    }

    pub(super) fn increment(mode: Mode, key: Key, unique: Value) -> Self {
        Self { mode, steps: vec![for_update(mode, key)], then: Then::Increment(unique) }
    }

    /// The writes that follow, for these answers to the reads. There are none if a balance is too
    /// low, or if something was read that is no number: the check of the answers reports that.
    pub fn writes(&self, seen: &[Seen]) -> Vec<Step> {
        let number = |at: usize| match seen.get(at)? {
            Seen::Value(Some(value)) => number_of(value),
            _ => None,
        };
        let write = |at: usize, number: i64, unique: &Value| {
            Step::Write(self.steps[at].key().clone(), numbered(number, unique))
        };
        match &self.then {
            Then::Nothing => Vec::new(),
            Then::Reread => self.steps.clone(),
            Then::Transfer(amount, unique) => match (number(0), number(1)) {
                (Some(from), Some(to)) if from >= *amount => {
                    vec![write(0, from - amount, &unique[0]), write(1, to + amount, &unique[1])]
                }
                _ => Vec::new(),
            },
            Then::Increment(unique) => {
                number(0).map(|number| write(0, number + 1, unique)).into_iter().collect()
            }
        }
    }
}

/// A read of a key that is written afterwards. An optimistic transaction fails if somebody else
/// writes it meanwhile, a pessimistic one needs a lock for that.
pub(super) fn for_update(mode: Mode, key: Key) -> Step {
    match mode {
        Mode::Pessimistic => Step::ReadLocked(key),
        Mode::Optimistic | Mode::Stale(_) | Mode::Latest => Step::Read(key),
    }
}
