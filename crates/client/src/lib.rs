//! Raw KV clients behind one trait, PD's admin API, and the fate of every error.
//!
//! In: an `Operation` and how long it may take. Out: a [`Reply`] with every attempt and the
//! outcome: the answer, *not applied* for certain, or *unknown* (`fate` decides, in one table).
//! Three clients implement [`RawKv`]: [`TikvClient`] drives the crate that users use,
//! [`DirectClient`] sends one RPC an operation and pages its own scans, and [`ProgramClient`] hands
//! operations to a program in any language. [`TransactionalClient`] carries out transactions over
//! the crate that users use, [`DirectTransactions`] over the protocol itself. [`PdHttp`] is PD's
//! admin API, for whoever hurts or watches the cluster, and [`TimestampClient`] asks for
//! timestamps. Operations and answers are the types of `histories`; this crate knows nothing of
//! events, faults or verdicts.
//!
//! A decision: *region not found* is unknown, not *not applied*. TiKV also says it of commands that
//! a peer proposed before it was removed.

mod attempts;
mod cause;
pub mod direct;
mod fate;
mod keyspace;
mod logs;
pub mod pd_http;
pub mod pd_reader;
mod process;
mod program;
mod reply;
mod request;
mod scripts;
mod security;
mod shared_client;
mod tikv;
mod tikv_program;
mod timestamps;
mod transaction_steps;
mod transactions;

pub use attempts::RpcAttempt;
pub use cause::{Cause, RegionErrorKind};
pub use direct::{Abandoning, DirectClient, DirectOptions, DirectTransactions, ReadFrom};
pub use keyspace::spoken_api;
pub use logs::{
    effects::TransactionEffect,
    relocks::RelockLog,
    requests::{RequestLog, called_by},
    waits::WaitLog,
};
pub use pd_http::{PdHttp, PdHttpError};
pub use process::{
    abilities::ProgramNeeds,
    launch::{ChildProcess, Program, ProgramOptions, StartProgram},
    protocol::HandshakeError,
    supervisor::{ProgramExit, Supervisor},
};
pub use program::{
    ProgramClient, ProgramFailure, ProgramTransactions, ProgramUse, ScheduledApi, ScheduledProgram,
};
pub use reply::{ClientError, Reply, RequestOutcome};
pub use request::{OpenTransaction, RawKv, ReplicaReads};
pub use scripts::ScriptClient;
pub use security::{Security, SecurityError, http_client};
pub use tikv::{TikvClient, TikvClientOptions};
pub use tikv_program::serve_tikv_client;
pub use timestamps::TimestampClient;
pub use transaction_steps::TransactionalOptions;
pub use transactions::TransactionalClient;
