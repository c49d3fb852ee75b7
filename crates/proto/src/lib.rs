//! TiKV's and PD's wire: our own subset of their messages and services, and the code generated from
//! it.
//!
//! The `.proto` files under `crates/proto/proto` keep TiKV's message names and field numbers, so that
//! stock clients understand us and we understand a real cluster. Anything outside the subset is
//! skipped when read (fields) or answered with `UNIMPLEMENTED` (calls). Beside them are [`keys`] as
//! transactions and regions have them, and the [`read_paths`] of TiDB and BR. This crate knows
//! nothing of who speaks the wire.

pub mod keys;
pub mod read_paths;

macro_rules! generated {
    ($($module:ident = $package:literal: $doc:literal;)*) => {
        $(#[doc = $doc]
        #[allow(missing_docs, clippy::all, clippy::pedantic, rustdoc::all, reason = "generated code")]
        pub mod $module {
            tonic::include_proto!($package);
        })*
    };
}

generated! {
    metapb = "metapb": "Stores, regions, peers.";
    errorpb = "errorpb": "Region errors.";
    kvrpcpb = "kvrpcpb": "Key-value requests and answers, transactional and raw.";
    eraftpb = "eraftpb": "The kind of a membership change.";
    raft_serverpb = "raft_serverpb": "What stores send each other.";
    tikvpb = "tikvpb": "A store's service.";
    cdcpb = "cdcpb": "A store's change feed.";
    debugpb = "debugpb": "A store's debug service.";
    pdpb = "pdpb": "PD's service.";
    keyspacepb = "keyspacepb": "PD's service for keyspaces.";
    pd_peer = "pd_peer": "What the PDs of an embedded cluster tell each other.";
    health = "grpc.health.v1": "The standard gRPC health service.";
}
