//! A transaction with every choice of its client spelled out, so that it can be repeated exactly.
//!
//! Pure data, shared by those that generate transactions and the clients that execute them.

mod options;

use histories::{Key, Mode, Step};
pub use options::{Options, Release, TransactionOption};

/// A transaction and the way in which it is executed.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct Script {
    /// Optimistic, pessimistic, or a kind of read.
    pub mode: Mode,
    /// The options of the protocol.
    pub options: Options,
    /// The statements, in order.
    pub statements: Vec<Statement>,
    /// True if the transaction rolls back instead of committing.
    pub rolls_back: bool,
}

/// A step of a history, or something that a client does without changing what the history shows.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Statement {
    /// A read, write or lock.
    Step(Step),
    /// [`Step::Lock`] in shared mode. It is exclusive while the transaction has no primary key.
    SharedLock(Key),
    /// Locks a key if it has a value.
    LockIfExists(Key),
    /// A first attempt of the next locking statement, which locks these keys and is retried.
    Attempt(Vec<Key>),
    /// Writes the buffered changes of a pipelined transaction to the stores.
    Flush,
}
