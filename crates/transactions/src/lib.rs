//! A transaction with every choice of its client spelled out, so that it can be repeated exactly.
//!
//! Pure data, shared by those that generate transactions and the clients that execute them.

pub mod change_feed;
pub mod evidence;
mod options;
pub mod requests;
mod support;

use histories::{Key, Mode, Step};
pub use options::{Options, Release, TransactionOption};
pub use support::{Feature, Support};

/// A transaction and the way in which it is executed.
#[derive(Debug, Clone, Default)]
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

/// Turns a workload's steps into statements, as the options allow. `tosses` is a fair coin.
pub fn statements(
    steps: &[Step],
    (mode, options): (Mode, &Options),
    mut tosses: impl FnMut() -> bool,
) -> Vec<Statement> {
    let mut draws = |option| options.contains(&option) && tosses();
    let mut statements = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let (so_far, later) = steps.split_at(index + 1);
        // An extra lock on a key that is written later changes nothing that a history shows.
        let written = later.iter().find(|it| matches!(it, Step::Write(..) | Step::Delete(_)));
        let is_new = |it: &&Step| so_far.iter().all(|step| step.key() != it.key());
        if let Some(other) = written.filter(is_new).filter(|_| mode == Mode::Pessimistic) {
            if draws(TransactionOption::StatementRetries) {
                statements.push(Statement::Attempt(vec![other.key().clone()]));
            } else if draws(TransactionOption::LockIfExists) {
                statements.push(Statement::LockIfExists(other.key().clone()));
            }
        }
        statements.push(match step {
            // A shared lock cannot be upgraded.
            Step::Lock(key)
                if options.contains(&TransactionOption::SharedLocks)
                    && later.iter().all(|it| it.key() != key) =>
            {
                Statement::SharedLock(key.clone())
            }
            step => Statement::Step(step.clone()),
        });
        if step.is_write() && draws(TransactionOption::Pipelined) {
            statements.push(Statement::Flush);
        }
    }
    statements
}
