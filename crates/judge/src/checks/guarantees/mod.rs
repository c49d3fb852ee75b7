//! Small checks that each turn one of the `measurements` into findings, and return it as their report.

pub(crate) mod client_calls;
pub(crate) mod invariants;
pub(crate) mod recovery;
pub(crate) mod scenario;
pub(crate) mod timestamps;

pub(super) use client_calls::ClientCallCheck;
pub(super) use invariants::TransactionCheck;
pub(super) use recovery::RecoveryCheck;
pub(super) use scenario::ScenarioCheck;
pub(super) use timestamps::TimestampCheck;
