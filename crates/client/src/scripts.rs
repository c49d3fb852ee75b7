//! The trait of clients that a scheduler can drive.

use crate::{ClientError, Reply};
use futures::future::BoxFuture;
use histories::Key;
use transactions::{Options, Script};

/// A client that executes scripts. It has no deadline: the caller drops the future.
pub trait ScriptClient: Send + Sync {
    /// Executes a transaction.
    fn run<'a>(&'a self, script: &'a Script) -> BoxFuture<'a, Reply>;

    /// Resolves all locks in these ranges up to a new timestamp, as the first phase of GC does.
    fn resolve_for_gc<'a>(
        &'a self,
        ranges: &'a [(Key, Key)],
        options: &'a Options,
    ) -> BoxFuture<'a, Result<(), ClientError>>;
}
