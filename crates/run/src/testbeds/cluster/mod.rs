//! The cluster of a run's episodes: its lanes, its clock, and what happens when a call fails.
//!
//! `regions` splits, merges and moves them, and `inspection` reads what the stores hold.

mod exits;
mod feed;
mod inspection;
mod range_delete;
mod regions;
mod tables;

pub(crate) use exits::Exits;

use crate::testbeds::stores::Stores;
use bytes::Bytes;
use client::PdHttp;
use episodes::{ClusterEvent, Trouble};
use histories::Key;
use nemesis::{Cluster as _, awake::Instant, polling::poll_until};
use plan::Plan;
use proto::{
    keys::{KeyMode, physical_ms},
    kvrpcpb::ApiVersion,
};
use std::{
    fmt::Display,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use tokio::runtime::Handle;
use transactions::Support;

/// PD's clock starts this far ahead, so that the wall clock does not move it.
const CLOCK_LEAD: Duration = Duration::from_hours(1);
const LOGICAL_BITS: u32 = 18;
pub(crate) const HEALTHY_WITHIN: Duration = Duration::from_mins(2);
/// A connection breaks a moment before its process is seen to have ended.
const EXIT_WITHIN: Duration = Duration::from_secs(5);

pub(crate) struct Cluster {
    pub(crate) runtime: Handle,
    pub(crate) stores: Arc<Stores>,
    target: Arc<UnderTest>,
    prefix: String,
    api_version: ApiVersion,
    last_ts: u64,
    /// The failpoint that holds a request, if one is set.
    held_at: Option<String>,
    /// When the GC safe point last moved.
    safe_point_at: Option<Instant>,
    /// True if leaders may be away from their usual stores, or unused regions may be left.
    needs_tidying: bool,
    /// The transfers away from a usual store, less those back to it.
    leaders_away: i32,
    exits: exits::Exits,
    /// True if a call has failed with a crash since the stores were last started.
    has_reported_crash: AtomicBool,
    subscriptions: feed::Subscriptions,
    /// Set if the plan has read paths.
    tables: Option<tables::Tables>,
}

pub(crate) fn other(error: impl Display) -> Trouble {
    Trouble::Other(error.to_string())
}

impl Cluster {
    /// Makes the lanes, and stops PD's clock and balancing.
    pub(crate) fn prepare(
        plan: &Plan,
        target: &Arc<UnderTest>,
        runtime: &Handle,
    ) -> Result<Self, Trouble> {
        runtime.block_on(async {
            let pd = target.pd();
            for limit in PdHttp::BALANCING_LIMITS {
                pd.set_setting(limit, &0.into()).await.map_err(other)?;
            }
            let addresses =
                pd.stores().await.map_err(other)?.into_iter().map(|it| (it.id, it.address));
            let (address, cluster_id) =
                (target.pd_endpoints()[0].clone(), pd.cluster_id().await.map_err(other)?);
            let mut cluster = Self {
                runtime: runtime.clone(),
                stores: Arc::new(Stores::new(address, cluster_id, addresses.collect())),
                target: Arc::clone(target),
                prefix: plan.config.workload.prefix.clone(),
                api_version: plan.config.cluster.api_version.into(),
                last_ts: 0,
                held_at: None,
                safe_point_at: None,
                needs_tidying: true,
                leaders_away: 0,
                tables: None,
                exits: exits::Exits::default(),
                has_reported_crash: AtomicBool::new(false),
                subscriptions: feed::Subscriptions::new(
                    target.pd_endpoints().to_vec(),
                    plan.config.cluster.api_version.into(),
                    support(target),
                ),
            };
            cluster.timestamp(None).await?;
            cluster.advance_clock(CLOCK_LEAD).await?;
            if !plan.config.workload.read_paths.is_empty() {
                cluster.tables = Some(tables::Tables::new(target, cluster.last_ts).await?);
                cluster.split(&cluster.lane(tables::LANE_OF_COPIES)).await?;
            }
            cluster.make_lanes().await?;
            Ok(cluster)
        })
    }

    pub(crate) fn lane(&self, lane: u8) -> Key {
        match &self.tables {
            Some(tables) => tables.lane(lane),
            None => format!("{}episode:{lane}/", self.prefix).into_bytes(),
        }
    }

    /// A key as stores take it.
    fn stored(&self, key: &[u8]) -> Key {
        match self.api_version {
            ApiVersion::V2 => KeyMode::Transactional.prefixed(key),
            ApiVersion::V1 | ApiVersion::V1ttl => key.to_vec(),
        }
    }

    pub(crate) async fn timestamp(
        &mut self,
        request: Option<Bytes>,
    ) -> Result<(Bytes, u64), Trouble> {
        let taken = self.stores.timestamp(request).await;
        let (response, timestamp) = self.checked(taken).await?;
        self.last_ts = timestamp;
        Ok((response, timestamp))
    }

    async fn advance_clock(&mut self, time: Duration) -> Result<(), Trouble> {
        self.last_ts = (physical_ms(self.last_ts) + time.as_millis() as u64) << LOGICAL_BITS;
        let reset = self.target.pd().reset_ts(self.last_ts).await;
        self.checked(reset).await
    }

    pub(crate) async fn change(&mut self, event: ClusterEvent) -> Result<(), Trouble> {
        match event {
            ClusterEvent::Wait(time) => self.advance_clock(time).await,
            ClusterEvent::Split(key) => self.split(&key).await,
            ClusterEvent::Merge(key) => self.merge(&key).await,
            ClusterEvent::Transfer(key) => self.transfer(&key).await,
            ClusterEvent::Restart(key) => {
                let store = self.route(&key).await?.leader.store_id;
                self.target.kill(vec![store]).await.map_err(other)?;
                self.start_stores().await?;
                self.recover().await
            }
            ClusterEvent::Hold(point) => {
                let point = self.held_at.insert(point).clone();
                self.checked(self.target.set_failpoint_everywhere(&point, Some("1*pause")).await)
                    .await
            }
            ClusterEvent::Release => match self.held_at.take() {
                Some(point) => {
                    self.checked(self.target.set_failpoint_everywhere(&point, None).await).await
                }
                None => Ok(()),
            },
            ClusterEvent::Subscribe(ranges, is_held) => self.subscribe(ranges, is_held).await,
            ClusterEvent::SafePoint => self.advance_safe_point().await,
            ClusterEvent::Compact => self.compact().await,
        }
    }

    /// Restores the cluster after an episode.
    pub(crate) fn reset(&mut self, fresh: &[Key], had_trouble: bool) -> Result<(), Trouble> {
        let runtime = self.runtime.clone();
        runtime.block_on(self.end_subscriptions());
        if !self.has_reported_crash.load(Ordering::Relaxed)
            && let Some(crash @ Trouble::Crash(_)) = self.new_exit()
        {
            return Err(crash);
        }
        if had_trouble {
            if let Some(point) = self.held_at.take() {
                // A store that has crashed has lost it.
                let _ = runtime.block_on(self.target.set_failpoint_everywhere(&point, None));
            }
            runtime.block_on(self.start_stores())?;
            let (start, end) = (self.lane(0), self.lane(regions::LANES));
            if let Some(servers) = self.servers() {
                let reopened = proto::read_paths::abandon_flashbacks(servers, start, end);
                runtime.block_on(self.checked(reopened))?;
            }
            runtime.block_on(self.recover())?;
        }
        for key in fresh {
            runtime.block_on(self.split(key))?;
        }
        runtime.block_on(self.tidy())
    }

    /// Starts the stores that do not run.
    async fn start_stores(&mut self) -> Result<(), Trouble> {
        let lost = self.target.lost_processes();
        self.exits.note_restart(lost.iter().map(|it| it.store));
        self.has_reported_crash.store(false, Ordering::Relaxed);
        let stores = self.stores.addresses().keys().copied().collect();
        let started = self.target.start(stores).await;
        self.checked(started).await?;
        self.stores.forget(true);
        self.checked(self.target.await_healthy(HEALTHY_WITHIN).await).await
    }

    /// Waits until the lanes serve, on their usual stores.
    async fn recover(&mut self) -> Result<(), Trouble> {
        self.needs_tidying = true;
        self.await_lanes().await?;
        self.tidy().await
    }

    /// Turns the failure of a call into a crash if a server has crashed.
    pub(crate) async fn checked<T>(&self, result: Result<T, impl Display>) -> Result<T, Trouble> {
        match result.map_err(|error| error.to_string()) {
            Ok(value) => Ok(value),
            Err(error) => Err(self.diagnose(error).await),
        }
    }

    pub(crate) async fn diagnose(&self, error: String) -> Trouble {
        let exit = poll_until(EXIT_WITHIN, Duration::from_millis(50), || async { self.new_exit() });
        exit.await.unwrap_or(Trouble::Other(error))
    }

    /// The last exit of a server that has not been restarted since.
    fn new_exit(&self) -> Option<Trouble> {
        let exit = self.exits.trouble(&self.target)?;
        self.has_reported_crash.fetch_or(matches!(exit, Trouble::Crash(_)), Ordering::Relaxed);
        Some(exit)
    }
}

pub(super) fn support(target: &UnderTest) -> Support {
    Support::of(target.builds().iter().map(|it| (it.component, &*it.version)))
}
