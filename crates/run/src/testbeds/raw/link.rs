//! What the client of a raw sequence needs from a cluster. Every method blocks.

use crate::testbeds::{
    cluster::other,
    stores::{Route, Stores},
};
use ::client::PdHttp;
use episodes::Trouble;
use nemesis::awake::Instant;
use parking_lot::Mutex;
use proto::read_paths::{Error, Scratch};
use std::{sync::Arc, time::Duration};
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use tokio::runtime::Handle;
use tonic::Code;

/// The time in which a region serves or changes, even on a starved machine.
pub(super) const DONE_WITHIN: Duration = Duration::from_secs(75);
const PAUSE: Duration = Duration::from_millis(20);
/// The refusal of one of these counts as unreadable data, which a missing call does not show.
const PLAIN_READS: [&str; 3] = ["/RawGet", "/RawBatchGet", "/RawScan"];

/// Its keys are in the form of regions' bounds.
pub(super) trait Link: Sync {
    fn route(&self, key: &[u8]) -> Result<Route, Error>;
    /// Sends the messages of one gRPC request to a store, and returns those of its response.
    fn call(&self, store: u64, method: &str, request: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Error>;
    fn timestamp(&self) -> Result<u64, Error>;
    /// A directory that the stores can write to.
    fn new_directory(&self) -> Result<String, Error>;
    /// Waits a moment, and forgets the routes.
    fn pause(&self);
    fn split(&self, keys: &[Vec<u8>]) -> Result<(), Error>;
    /// Merges the region of a key with the next one.
    fn merge(&self, key: &[u8]) -> Result<(), Error>;
}

/// The link to running servers.
pub(super) struct Live {
    pub target: Arc<UnderTest>,
    pub runtime: Handle,
    pub stores: Arc<Stores>,
    pub status_addresses: Vec<String>,
    scratch: Mutex<Scratch>,
}

impl Live {
    /// Finds the stores, and stops PD's own changes of regions.
    pub fn connect(target: &Arc<UnderTest>, runtime: &Handle) -> Result<Self, Trouble> {
        runtime.block_on(async {
            let pd = target.pd();
            for limit in PdHttp::BALANCING_LIMITS.into_iter().chain(["merge-schedule-limit"]) {
                pd.set_setting(limit, &0.into()).await.map_err(other)?;
            }
            let (all, id) =
                (pd.stores().await.map_err(other)?, pd.cluster_id().await.map_err(other)?);
            let addresses = all.iter().map(|it| (it.id, it.address.clone())).collect();
            Ok(Self {
                target: Arc::clone(target),
                runtime: runtime.clone(),
                stores: Arc::new(Stores::new(target.pd_endpoints()[0].clone(), id, addresses)),
                status_addresses: all.into_iter().map(|it| it.status_address).collect(),
                scratch: Mutex::new(Scratch::new().map_err(other)?),
            })
        })
    }

    /// Gives up on PD as soon as a server has exited.
    fn while_up<T>(&self, work: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
        let exit = async {
            loop {
                tokio::time::sleep(PAUSE * 10).await;
                if let Some(why) = self.target.lost() {
                    return Err(Error::Unavailable(why));
                }
            }
        };
        self.runtime.block_on(async {
            tokio::select! { biased; it = work => it, it = exit => it }
        })
    }

    /// Repeats a request to PD until the region of a key shows its effect.
    fn until(
        &self,
        key: &[u8],
        is_done: impl Fn(&Route) -> bool,
        ask: impl AsyncFn(Route) -> bool,
    ) -> Result<(), Error> {
        let (deadline, mut asked) = (Instant::now() + DONE_WITHIN, None::<Instant>);
        while Instant::now() < deadline && self.target.lost_processes().is_empty() {
            let route = self.route(key)?;
            if is_done(&route) {
                return Ok(());
            }
            if asked.is_none_or(|it| it.elapsed() > PAUSE * 100) {
                // An operator that came too late never finishes, and blocks the next one.
                let _ =
                    self.runtime.block_on(self.target.pd().cancel_admin_operator(route.region.id));
                asked = self.runtime.block_on(ask(route)).then(Instant::now);
            }
            self.pause();
        }
        Err(Error::unavailable("PD did not change a region as asked"))
    }
}

impl Link for Live {
    fn route(&self, key: &[u8]) -> Result<Route, Error> {
        self.while_up(async { self.stores.route_at(key).await.map_err(Error::unavailable) })
    }

    fn call(&self, store: u64, method: &str, request: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Error> {
        // glibc keeps freed memory for each thread, so only the runtime's few get the large buffers.
        let (stores, path) = (Arc::clone(&self.stores), method.to_owned());
        let task = self.runtime.spawn(async move { stores.exchange(store, &path, request).await });
        let response = self.runtime.block_on(task).map_err(Error::unavailable)?;
        tracing::trace!("{method} → {response:?}");
        response.map_err(|status| {
            // An error of the transport has a source.
            let is_refusal = std::error::Error::source(&status).is_none()
                && match status.code() {
                    Code::Unimplemented => !PLAIN_READS.iter().any(|it| method.ends_with(it)),
                    code => matches!(code, Code::Unknown | Code::InvalidArgument),
                };
            if is_refusal {
                Error::Rejected(status.message().into())
            } else {
                Error::Unavailable(format!("{method}: {}", status.message()))
            }
        })
    }

    fn timestamp(&self) -> Result<u64, Error> {
        Ok(self.runtime.block_on(self.stores.timestamp(None)).map_err(Error::unavailable)?.1)
    }

    fn new_directory(&self) -> Result<String, Error> {
        self.scratch.lock().new_directory()
    }

    fn pause(&self) {
        std::thread::sleep(PAUSE);
        self.stores.forget(false);
    }

    fn split(&self, keys: &[Vec<u8>]) -> Result<(), Error> {
        let ask = async |Route { region, .. }: Route| {
            let is_inside = |it: &&Vec<u8>| {
                region.start_key < **it && (region.end_key.is_empty() || **it < region.end_key)
            };
            let inside: Vec<_> = keys.iter().filter(is_inside).cloned().collect();
            self.target.pd().split_region(region.id, &inside).await.is_ok()
        };
        keys.iter().try_for_each(|key| self.until(key, |it| it.region.start_key == *key, ask))
    }

    fn merge(&self, key: &[u8]) -> Result<(), Error> {
        let bound = self.route(key)?.region.end_key;
        let right = self.route(&bound)?.region.id;
        let ask =
            async |left: Route| self.target.pd().merge_regions(left.region.id, right).await.is_ok();
        self.until(key, |it| it.region.end_key != bound, ask)
    }
}
