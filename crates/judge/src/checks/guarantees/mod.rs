//! Small checks of one guarantee each. A check feeds the events to a finder from `measurements`,
//! turns the finder's result into findings, and returns that result as its report.

pub(crate) mod client_calls;
pub(crate) mod invariants;
pub(crate) mod pd_reads;
pub(crate) mod recovery;
pub(crate) mod scenario;
pub(crate) mod timestamps;

pub(super) use client_calls::ClientCallCheck;
pub(super) use invariants::TransactionCheck;
pub(super) use recovery::RecoveryCheck;
pub(super) use scenario::ScenarioCheck;
pub(super) use timestamps::TimestampCheck;
