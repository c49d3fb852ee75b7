//! The cluster as read paths see it.

use super::{Cluster, other, regions::LANES};
use crate::{
    gate::Call,
    stores::{POLL, RESPONSE_WITHIN},
};
use episodes::Trouble;
use histories::Key;
use read_paths::{Error, Http, Route, Scratch, Server, Servers, Table};
use std::collections::BTreeMap;
use targets::under_test::UnderTest;
use tonic::Code;

/// Restored tables lie beyond the control region.
pub(super) const LANE_OF_COPIES: u8 = LANES + 1;

pub(super) struct Tables {
    /// The first bytes of all table ids. Runs that share a cluster have different ones.
    run: [u8; 3],
    status_addresses: BTreeMap<u64, String>,
    http: reqwest::Client,
    scratch: Scratch,
    /// The number of restored tables so far.
    copies: u64,
}

impl Tables {
    /// `timestamp` is a new one.
    pub(super) async fn new(target: &UnderTest, timestamp: u64) -> Result<Self, Trouble> {
        let stores = target.pd().stores().await.map_err(other)?;
        // Each run moves PD's clock by an hour.
        let [.., a, b, c] = (proto::keys::physical_ms(timestamp) / 3_600_000).to_be_bytes();
        Ok(Self {
            run: [a | 0x80, b, c],
            status_addresses: stores.into_iter().map(|it| (it.id, it.status_address)).collect(),
            http: client::http_client(None).timeout(RESPONSE_WITHIN).build().map_err(other)?,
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
        responses.map_err(|status| {
            // An error of the transport has a source.
            let is_of_server = std::error::Error::source(&status).is_none()
                && !matches!(
                    status.code(),
                    Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled
                );
            let message = format!("{method}: {}", status.message());
            if is_of_server { Error::of_message(message) } else { Error::Unavailable(message) }
        })
    }

    fn http(&mut self, to: Server, method: Http, path: &str) -> Result<String, Error> {
        let root = match to {
            Server::Pd => format!("{}/pd/api/v1", self.target.pd_endpoints()[0]),
            Server::Store(id) => {
                self.tables().status_addresses.get(&id).cloned().unwrap_or_default()
            }
        };
        let (url, http) = (format!("http://{root}/{path}"), &self.tables().http);
        let request = match method {
            Http::Get => http.get(url),
            Http::Post(body) => http.post(url).body(body),
            Http::Delete => http.delete(url),
        };
        self.runtime
            .block_on(async { request.send().await?.text().await })
            .map_err(Error::unavailable)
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
