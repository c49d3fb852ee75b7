//! The simulated wire between clients and processes: the same gRPC calls, carried by the world
//! instead of sockets.
//!
//! It has the addresses, and the calls and their results as values. A connection to a dead process
//! is refused; a paused one answers when it runs again. Missing methods answer `UNIMPLEMENTED`.

use crate::store::node::requests::{RequestKind, StoreRequest};
use bytes::Bytes;
use tonic::{Code, Status};

/// The address of a member of PD in every simulation.
pub fn pd_address(member: u32) -> String {
    format!("pd{member}.simulated:2379")
}

/// A store's address in every simulation.
pub fn store_address(store_id: u64) -> String {
    format!("store-{store_id}.simulated:20160")
}

/// A call on its way.
#[derive(Debug)]
pub struct SimulatedCall {
    /// The method, as in `/tikvpb.Tikv/RawGet`.
    pub path: String,
    /// The message, encoded.
    pub message: Bytes,
}

/// The result of a call.
pub type CallResult = Result<Bytes, Broken>;

/// The reason that a call has no answer.
#[derive(Debug, Clone)]
pub enum Broken {
    /// Nothing listens at the address.
    Refused,
    /// The process died while it had the call.
    Reset,
    /// The process answered with an error.
    Status(Status),
}

/// The status for a message that cannot be decoded.
pub fn unreadable(error: &prost::DecodeError) -> Status {
    Status::new(Code::Internal, error.to_string())
}

/// Converts a store's call to the node's request.
pub fn store_request(call: &SimulatedCall) -> Result<StoreRequest, Status> {
    let kind = RequestKind::of_path(&call.path)
        .ok_or_else(|| Status::unimplemented(format!("{} is not simulated", call.path)))?;
    kind.request(call.message.clone()).map_err(|error| unreadable(&error))
}
