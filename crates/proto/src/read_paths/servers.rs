//! What read paths need from a cluster, and calls that follow its regions.

use crate::read_paths::wire::Range;
use crate::{
    errorpb,
    keys::decoded_bound,
    kvrpcpb::{Context, KeyError, LockInfo},
    metapb::{Peer, Region},
};
use prost::Message;

/// With a pause before each, these retries outlast an election.
const RETRIES_MAX: u32 = 3_000;
/// An error with one of these words is the machine's fault.
const OF_THE_MACHINE: [&str; 4] = ["os error", "Os {", "IO error", "space"];

/// PD, or the store with an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Server {
    /// PD.
    Pd,
    /// A store.
    Store(u64),
}

/// An HTTP method.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Http {
    /// GET.
    Get,
    /// POST, with this body.
    Post(String),
    /// DELETE.
    Delete,
}

/// A region and its leader.
#[derive(Debug, Clone)]
pub struct Route {
    /// The region.
    pub region: Region,
    /// Its leader.
    pub leader: Peer,
}

/// Why a path returned no rows.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    /// A lock is in the way, which is no failure.
    #[error("a key is locked")]
    Locked(Box<LockInfo>),
    /// A read that checks its timestamp met a newer version, which is no failure.
    #[error("a key has a newer version")]
    Conflict,
    /// The region has changed or is not ready, so the request must be repeated.
    #[error("a region did not serve: {0}")]
    NotServed(String),
    /// A response or a file is malformed, or contradicts another.
    #[error("{0}")]
    Wrong(String),
    /// A server rejected a legal request.
    #[error("{0}")]
    Rejected(String),
    /// A server did not respond, or the machine failed.
    #[error("{0}")]
    Unavailable(String),
}

/// A cluster, and a directory that its stores can write to. Every method blocks.
pub trait Servers {
    /// The cluster's id.
    fn cluster_id(&self) -> u64;
    /// The region of an unencoded key. It may come from a cache.
    fn route(&mut self, key: &[u8]) -> Result<Route, Error>;
    /// A new timestamp.
    fn timestamp(&mut self) -> Result<u64, Error>;
    /// Calls a gRPC method, and returns all messages of its response.
    fn call(&mut self, to: Server, method: &str, request: Vec<u8>) -> Result<Vec<Vec<u8>>, Error>;
    /// Sends a request to PD's API or a store's status port, and returns the response's body.
    fn http(&mut self, to: Server, method: Http, path: &str) -> Result<String, Error>;
    /// Waits a few milliseconds, and empties the cache of routes.
    fn pause(&mut self);
    /// The id of a new, empty table that lies in one region.
    fn new_table(&mut self) -> Result<i64, Error>;
    /// The path of a new, empty directory.
    fn new_directory(&mut self) -> Result<String, Error>;
    /// The contents of the files in a directory whose names have this extension.
    fn files(&mut self, directory: &str, extension: &str) -> Result<Vec<Vec<u8>>, Error>;
}

impl dyn Servers + '_ {
    /// Makes a unary call.
    pub(crate) fn ask<R: Message + Default>(
        &mut self,
        to: Peer,
        method: &str,
        request: &impl Message,
    ) -> Result<R, Error> {
        match &self.call(Server::Store(to.store_id), method, request.encode_to_vec())?[..] {
            [response] => decoded(response),
            other => Err(Error::Wrong(format!("{method} gave {} responses", other.len()))),
        }
    }

    /// Repeats an attempt while its region does not serve it.
    pub(crate) fn retry<T>(
        &mut self,
        mut attempt: impl FnMut(&mut Self) -> Result<T, Error>,
    ) -> Result<T, Error> {
        for _ in 0..RETRIES_MAX {
            match attempt(self) {
                Err(Error::NotServed(_)) => self.pause(),
                result => return result,
            }
        }
        attempt(self)
    }

    /// Divides a range at the bounds of regions.
    pub(crate) fn regions(&mut self, range: &Range) -> Result<Vec<(Route, Range)>, Error> {
        let (mut start, mut parts) = (range.start.clone(), Vec::new());
        while start < range.end {
            let route = self.route(&start)?;
            let end = match &route.region.end_key[..] {
                [] => range.end.clone(),
                end => decoded_bound(end).min(range.end.clone()),
            };
            if end <= start {
                return Err(Error::NotServed("it ends before its key".into()));
            }
            parts.push((route, Range { start: std::mem::replace(&mut start, end.clone()), end }));
        }
        Ok(parts)
    }
}

impl Route {
    pub(crate) fn context(&self) -> Context {
        Context {
            region_id: self.region.id,
            region_epoch: self.region.region_epoch,
            peer: Some(self.leader),
            ..Context::default()
        }
    }
}

impl Error {
    /// The error for a failure that says nothing about the data.
    pub fn unavailable(error: impl std::fmt::Display) -> Self {
        Self::Unavailable(error.to_string())
    }

    /// The error for a server's message.
    pub fn of_message(message: String) -> Self {
        if OF_THE_MACHINE.iter().any(|it| message.contains(it)) {
            Self::Unavailable(message)
        } else if message.contains("DefaultNotFound") || message.contains("default not found") {
            Self::Wrong("a committed row has lost its value".into())
        } else {
            Self::Rejected(message)
        }
    }

    pub(crate) fn of_key(error: KeyError) -> Self {
        match error.locked {
            Some(lock) => Self::Locked(Box::new(lock)),
            None if error.abort.is_empty() => Self::of_message(format!("{error:?}")),
            None => Self::of_message(error.abort),
        }
    }
}

pub(crate) fn decoded<T: Message + Default>(message: &[u8]) -> Result<T, Error> {
    T::decode(message).map_err(|error| Error::Wrong(format!("a message is malformed: {error}")))
}

pub(crate) fn served(region_error: Option<errorpb::Error>) -> Result<(), Error> {
    region_error.map_or(Ok(()), |error| Err(Error::NotServed(error.message)))
}
