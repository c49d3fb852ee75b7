//! The systems under test.
//!
//! [`under_test`] is a run's view of any target. It puts one of the [`kinds`] of target together with
//! the mechanisms of [`faults`], and writes to [`undo`] what must not outlast the run.

#![allow(clippy::disallowed_types, reason = "a simulation runs only `observed_cluster`")]

mod error;
pub mod faults;
pub mod kinds;
pub mod observe;
pub mod preflight;
pub mod process;
pub mod redaction;
pub mod remote;
pub mod servers;
pub mod shared;
pub mod under_test;
pub mod undo;

pub use error::{SpokenApi, UnderTestError};
pub use kinds::deployment::Deployment;
pub use under_test::client_programs::client_process_id;

use client::Security;
use plan::config::{AttachConfig, TargetConfig};

/// Reads the certificates of a target with TLS; None for targets without.
pub fn security(target: &TargetConfig) -> Result<Option<Security>, UnderTestError> {
    let TargetConfig::Attach(AttachConfig { security: Some(files), .. }) = target else {
        return Ok(None);
    };
    Security::load(&files.ca, &files.cert, &files.key)
        .map(Some)
        .map_err(UnderTestError::Certificates)
}

/// Blocks until the answer, on a thread of its own that has no runtime.
pub(crate) fn blocking<T: Send>(question: impl Future<Output = Option<T>> + Send) -> Option<T> {
    std::thread::scope(|scope| {
        let ask = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.ok()?.block_on(question)
        };
        scope.spawn(ask).join().ok().flatten()
    })
}
