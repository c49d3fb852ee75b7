//! The cluster as a concurrent reader sees it: through the direct client, within a deadline.

use crate::stage::{Stage, transactional_options};
use crate::testbeds::HttpPorts;
use client::{ClientError, DirectTransactions};
use futures::FutureExt;
use proto::kvrpcpb::LockInfo;
use proto::read_paths::{Error, Http, Query, Route, Scratch, Server, Servers};
use std::{fmt::Display, sync::Arc, time::Duration};
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use tokio::{
    runtime::Handle,
    sync::watch,
    time::{Instant, timeout_at},
};

/// The time for one read. It outlasts an election with short timers, and an abandoned lock.
const WITHIN: Duration = Duration::from_secs(8);
/// PD may still be restarting if the cluster is unhealthy.
const UNDO_WITHIN: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(30);

pub(super) struct Cluster {
    client: Arc<DirectTransactions>,
    runtime: Handle,
    deadline: Instant,
    /// The time for one read.
    pub(super) within: Duration,
    /// Closed when the run is abandoned. A timer would then panic, because the runtime shuts down.
    is_running: watch::Receiver<()>,
    id: u64,
    ports: HttpPorts,
    target: Arc<UnderTest>,
    scratch: Option<Scratch>,
}

impl Cluster {
    pub(super) async fn new(
        stage: &Stage<'_, UnderTest>,
        running: &watch::Sender<()>,
    ) -> Result<Self, Error> {
        let options = transactional_options(&stage.plan.config, stage.op_timeout());
        let client = DirectTransactions::new(stage.direct_library(), options, Arc::default());
        let ports = HttpPorts::of(&stage.cluster).await?;
        let id = client.cluster_id().await.map_err(Error::unavailable)?;
        Ok(Self {
            client,
            runtime: Handle::current(),
            deadline: Instant::now() + WITHIN,
            within: WITHIN,
            is_running: running.subscribe(),
            id,
            ports,
            target: Arc::clone(&stage.cluster),
            scratch: None,
        })
    }

    pub(super) fn renew_deadline(&mut self) {
        self.deadline = Instant::now() + self.within;
    }

    pub(super) fn is_abandoned(&self) -> bool {
        self.is_running.has_changed().is_err()
    }

    /// Repeats a step that undoes a change, until it succeeds. A run that is abandoned terminates
    /// its cluster, which undoes everything.
    pub(super) fn insist(
        &mut self,
        mut undo: impl FnMut(&mut Self) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let (until, mut result) = (Instant::now() + UNDO_WITHIN, Ok(()));
        while !self.is_abandoned() && Instant::now() < until {
            self.renew_deadline();
            result = undo(self);
            if result.is_ok() {
                break;
            }
            self.pause();
        }
        result
    }

    pub(super) fn has_lost_server(&self) -> bool {
        self.target.lost().is_some()
    }

    /// Keeps all tables out of the last region. A store panics if it lists that one as in memory.
    pub(super) fn split_after_tables(&mut self) -> Result<(), Error> {
        loop {
            let region = self.route(b"t\xff")?.region;
            if !region.end_key.is_empty() {
                return Ok(());
            }
            // PD rejects the request while an earlier one is running.
            let _ =
                self.wait(self.target.pd().split_region(region.id, &[proto::keys::encoded(b"u")]));
            (0..10).for_each(|_| self.pause());
        }
    }

    /// Lets the query pass a lock, or waits a moment for its transaction.
    pub(super) fn resolve(&mut self, lock: LockInfo, query: &mut Query) -> Result<(), Error> {
        let is_known = [&query.resolved_locks, &query.committed_locks]
            .iter()
            .any(|it| it.contains(&lock.lock_version));
        let [invisible, visible] = self.wait(self.client.resolve_for_read(lock, query.ts))?;
        if is_known || invisible.is_empty() && visible.is_empty() {
            self.pause();
        } else {
            query.resolved_locks.extend(invisible);
            query.committed_locks.extend(visible);
        }
        Ok(())
    }

    /// Blocks until the work is done, the deadline has passed, or the run is abandoned.
    pub(super) fn wait<T, E: Display>(
        &self,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, Error> {
        let late = || Error::unavailable(format!("no result in {} s", self.within.as_secs()));
        if Instant::now() > self.deadline {
            return Err(late());
        }
        let mut is_running = self.is_running.clone();
        self.runtime.block_on(async {
            tokio::select! {
                biased;
                _ = is_running.changed() => Err(Error::unavailable("the run was abandoned")),
                result = timeout_at(self.deadline, work) => result.map_err(|_| late())?.map_err(Error::unavailable),
            }
        })
    }
}

impl Servers for Cluster {
    fn cluster_id(&self) -> u64 {
        self.id
    }

    fn route(&mut self, key: &[u8]) -> Result<Route, Error> {
        self.wait(self.client.locate(key)).map(|(region, leader)| Route { region, leader })
    }

    fn timestamp(&mut self) -> Result<u64, Error> {
        self.wait(async { Ok::<_, Error>(self.client.current_timestamp().await) })
    }

    fn call(&mut self, to: Server, method: &str, request: Vec<u8>) -> Result<Vec<Vec<u8>>, Error> {
        let store = if let Server::Store(id) = to { Some(id) } else { None };
        let call = self.client.relay(store, method, request);
        self.wait(call.map(Ok::<_, Error>))?
            .map_err(|it| classified(method, &it.error, it.is_rejection))
    }

    fn http(&mut self, to: Server, method: Http, path: &str) -> Result<String, Error> {
        self.wait(self.ports.send(to, method, path))
    }

    fn pause(&mut self) {
        std::thread::sleep(PAUSE);
        self.client.forget_routes();
    }

    /// A timestamp is unique among the readers and runs that share the cluster.
    fn new_table(&mut self) -> Result<i64, Error> {
        self.timestamp().map(u64::cast_signed)
    }

    fn new_directory(&mut self) -> Result<String, Error> {
        let scratch = self.scratch.take().map_or_else(Scratch::new, Ok)?;
        self.scratch.insert(scratch).new_directory()
    }

    fn files(&mut self, directory: &str, extension: &str) -> Result<Vec<Vec<u8>>, Error> {
        Scratch::files(directory, extension)
    }
}

/// A healthy store may reject a diagnostic call for good, for example about a region without SST
/// files. That is a response, and no outage.
fn classified(method: &str, error: &ClientError, is_rejection: bool) -> Error {
    if method.starts_with("/debugpb.") && is_rejection {
        Error::Rejected(error.to_string())
    } else {
        Error::unavailable(error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rejected_diagnostic_call_is_no_outage() {
        let is_outage = |method, is_rejection| {
            let error = ClientError { cause: client::Cause::StoreMessage, message: "no".into() };
            matches!(classified(method, &error, is_rejection), Error::Unavailable(_))
        };
        assert!(!is_outage("/debugpb.Debug/GetRegionProperties", true));
        assert!(is_outage("/debugpb.Debug/GetRegionProperties", false));
        assert!(is_outage("/backup.Backup/backup", true));
    }
}
