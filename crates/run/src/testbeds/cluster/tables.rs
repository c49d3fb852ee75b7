//! The cluster as read paths see it.

use super::{Cluster, other, regions::LANES};
use crate::testbeds::{HttpPorts, gate::Call, stores::POLL};
use episodes::Trouble;
use histories::Key;
use proto::read_paths::{Error, Http, Route, Scratch, Server, Servers, Table};
use targets::under_test::UnderTest;
use tonic::{Code, Status};

/// Restored tables lie beyond the control region.
pub(super) const LANE_OF_COPIES: u8 = LANES + 1;

pub(super) struct Tables {
    /// The first bytes of all table ids. Runs that share a cluster have different ones.
    run: [u8; 3],
    ports: HttpPorts,
    scratch: Scratch,
    /// The number of restored tables so far.
    copies: u64,
}

impl Tables {
    /// `timestamp` is a new one.
    pub(super) async fn new(target: &UnderTest, timestamp: u64) -> Result<Self, Trouble> {
        // Each run moves PD's clock by an hour.
        let [.., a, b, c] = (proto::keys::physical_ms(timestamp) / 3_600_000).to_be_bytes();
        Ok(Self {
            run: [a | 0x80, b, c],
            ports: HttpPorts::of(target).await.map_err(other)?,
            scratch: Scratch::new().map_err(other)?,
            copies: 0,
        })
    }

    pub(super) fn lane(&self, lane: u8) -> Key {
        [&b"t"[..], &self.run, &[lane + 1]].concat()
    }
}

impl Cluster {
    pub(crate) fn servers(&mut self) -> Option<&mut dyn Servers> {
        self.tables.is_some().then_some(self)
    }

    fn tables(&mut self) -> &mut Tables {
        self.tables.as_mut().expect("only a cluster with tables is given to read paths")
    }
}

impl Servers for Cluster {
    fn cluster_id(&self) -> u64 {
        self.stores.cluster_id()
    }

    fn route(&mut self, key: &[u8]) -> Result<Route, Error> {
        self.runtime.block_on(self.stores.route(key)).map_err(Error::unavailable)
    }

    fn timestamp(&mut self) -> Result<u64, Error> {
        self.last_ts =
            self.runtime.block_on(self.stores.timestamp(None)).map_err(Error::unavailable)?.1;
        Ok(self.last_ts)
    }

    fn call(&mut self, to: Server, method: &str, request: Vec<u8>) -> Result<Vec<Vec<u8>>, Error> {
        let address = match to {
            Server::Pd => self.target.pd_endpoints()[0].clone(),
            Server::Store(id) => self.stores.addresses().get(&id).cloned().unwrap_or_default(),
        };
        let call = Call { address, path: method.into(), message: request.into() };
        let responses = self.runtime.block_on(self.stores.stream(&call));
        tracing::trace!("{method} {:?} {responses:?}", &call.message[..]);
        responses.map_err(|status| classified(method, &status))
    }

    fn http(&mut self, to: Server, method: Http, path: &str) -> Result<String, Error> {
        let runtime = self.runtime.clone();
        runtime.block_on(self.tables().ports.send(to, method, path))
    }

    fn pause(&mut self) {
        std::thread::sleep(POLL);
        self.stores.forget(false);
    }

    fn new_table(&mut self) -> Result<i64, Error> {
        let tables = self.tables();
        tables.copies += 1;
        Ok(Table::id_after(&tables.lane(LANE_OF_COPIES), tables.copies))
    }

    fn new_directory(&mut self) -> Result<String, Error> {
        self.tables().scratch.new_directory()
    }

    fn files(&mut self, directory: &str, extension: &str) -> Result<Vec<Vec<u8>>, Error> {
        Scratch::files(directory, extension).inspect(|files| tracing::trace!("files {files:?}"))
    }
}

/// Only a rejection can become a finding. That of a diagnostic call never does, because a store
/// only has to survive those.
fn classified(method: &str, status: &Status) -> Error {
    let message = format!("{method}: {}", status.message());
    let is_diagnostic =
        ["/debugpb.", "/Mvcc", "/GetLockWaitInfo"].iter().any(|it| method.contains(it));
    match status.code() {
        Code::Unimplemented if !is_diagnostic => {
            Error::Unavailable(format!("{method}: Unimplemented"))
        }
        Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled => Error::Unavailable(message),
        // An error of the transport has a source.
        _ if std::error::Error::source(status).is_some() => Error::Unavailable(message),
        _ => Error::of_message(message),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_call_is_no_rejection() {
        let missing = Status::unimplemented("");
        assert!(matches!(classified("/a/B", &missing), Error::Unavailable(_)));
        assert!(matches!(classified("/a/B", &Status::unknown("no")), Error::Rejected(_)));
    }
}
