//! Reads what the stores hold and track, and makes their background work happen now.

use super::{Cluster, regions::LANES};
use crate::testbeds::{
    gate::Call,
    stores::{POLL, Route, decoded, region_error},
};
use client::direct::SafePoint;
use episodes::Trouble;
use futures::future::try_join_all;
use histories::Key;
use nemesis::awake::Instant;
use prost::Message;
use proto::{
    debugpb::{
        BottommostLevelCompaction, CompactRequest, CompactResponse, Db,
        GetRegionReadProgressRequest, GetRegionReadProgressResponse,
    },
    kvrpcpb::{
        Context, GetLockWaitInfoRequest, GetLockWaitInfoResponse, GetRequest, GetResponse,
        MvccGetByKeyRequest, MvccGetByKeyResponse, MvccInfo,
    },
};
use std::time::Duration;
use tokio::time::sleep;
use tonic::Status;

const SERVES_WITHIN: Duration = Duration::from_secs(30);
/// TiKV polls the GC safe point every 10 s, and advances resolved timestamps every 5 s at most.
const SAFE_POINT_KNOWN_AFTER: Duration = Duration::from_millis(10_500);
const ADVANCES_WITHIN: Duration = Duration::from_secs(15);
/// A stale read asks for an advance only if safe-ts is more than 200 ms behind it.
const STALE_READ_LEAD: Duration = Duration::from_millis(250);
/// The time for the other regions to follow the control region.
const FOLLOW_WITHIN: Duration = Duration::from_millis(200);

impl Cluster {
    pub(super) fn context(&self, route: &Route) -> Context {
        Context {
            region_id: route.region.id,
            region_epoch: route.region.region_epoch,
            peer: Some(route.leader),
            api_version: self.api_version.into(),
            ..Context::default()
        }
    }

    /// Waits until every lane's leader serves.
    pub(super) async fn await_lanes(&self) -> Result<(), Trouble> {
        let ends: Vec<_> = (0..LANES).map(|lane| self.end_of_lane(lane)).collect();
        self.records(&ends).await.map(drop)
    }

    pub(crate) async fn records(&self, keys: &[Key]) -> Result<Vec<MvccInfo>, Trouble> {
        self.checked(try_join_all(keys.iter().map(|key| self.records_of(key))).await).await
    }

    async fn records_of(&self, key: &[u8]) -> Result<MvccInfo, Status> {
        let (key, deadline) = (self.stored(key), Instant::now() + SERVES_WITHIN);
        loop {
            let route = self.stores.route(&key).await?;
            let request =
                MvccGetByKeyRequest { context: Some(self.context(&route)), key: key.clone() };
            let (address, path) =
                (self.stores.address(&route).into(), "/tikvpb.Tikv/MvccGetByKey".into());
            let call = Call { address, path, message: request.encode_to_vec().into() };
            let response = self.stores.forward(&call).await?;
            let region_error = region_error(&response).map(|error| error.message);
            let response: MvccGetByKeyResponse = decoded(response)?;
            match region_error {
                None if response.error.is_empty() => return Ok(response.info.unwrap_or_default()),
                Some(_) if Instant::now() < deadline => sleep(POLL).await,
                error => return Err(Status::unavailable(error.unwrap_or(response.error))),
            }
        }
    }

    async fn read_progress(&self, key: &[u8]) -> Result<GetRegionReadProgressResponse, Status> {
        let route = self.stores.route(&self.stored(key)).await?;
        let request = GetRegionReadProgressRequest { region_id: route.region.id };
        self.stores
            .call(self.stores.address(&route), "/debugpb.Debug/GetRegionReadProgress", request)
            .await
    }

    pub(crate) async fn tracked_locks(&self, key: &[u8]) -> Result<Option<u64>, Trouble> {
        let mut progress = self.read_progress(key).await;
        // The resolver follows the applied writes through a queue.
        let is_behind =
            |it: &GetRegionReadProgressResponse| it.resolver_tracked_index < it.applied_index;
        if progress.as_ref().is_ok_and(|it| it.num_locks > 0 && is_behind(it)) {
            sleep(POLL * 10).await;
            progress = self.read_progress(key).await;
        }
        let progress = self.checked(progress).await?;
        Ok(progress.resolver_exist.then_some(progress.num_locks))
    }

    /// Has the stores advance their resolved timestamps, by stale reads that they cannot serve yet.
    pub(crate) async fn advance_safe_ts(&mut self, keys: &[Key]) -> Result<Vec<u64>, Trouble> {
        self.advance_clock(STALE_READ_LEAD).await?;
        let (_, now) = self.timestamp(None).await?;
        let all = [keys, &[self.lane(LANES)]].concat();
        let mut deadline = Instant::now() + ADVANCES_WITHIN;
        let advance = async {
            loop {
                let progress = try_join_all(all.iter().map(|key| self.read_progress(key))).await?;
                let mut safe_ts: Vec<u64> = progress.iter().map(|it| it.safe_ts).collect();
                let control = safe_ts.pop().unwrap_or_default();
                if control >= now {
                    deadline = deadline.min(Instant::now() + FOLLOW_WITHIN);
                    if safe_ts.iter().all(|ts| *ts >= now) || Instant::now() >= deadline {
                        return Ok(safe_ts);
                    }
                } else if Instant::now() >= deadline {
                    return Err(Status::deadline_exceeded("safe-ts did not advance in any region"));
                } else {
                    try_join_all(all.iter().map(|key| self.read_stale(key, now))).await?;
                }
                sleep(POLL * 10).await;
            }
        };
        let advanced = advance.await;
        self.checked(advanced).await
    }

    async fn read_stale(&self, key: &[u8], version: u64) -> Result<GetResponse, Status> {
        let key = self.stored(key);
        let route = self.stores.route(&key).await?;
        let context = Some(Context { stale_read: true, ..self.context(&route) });
        let request = GetRequest { context, key, version, need_commit_ts: false };
        self.stores.call(self.stores.address(&route), "/tikvpb.Tikv/KvGet", request).await
    }

    /// Returns true if a store lists a transaction as waiting for a lock.
    pub(crate) async fn is_queued(&self, address: &str, start_ts: u64) -> bool {
        let (path, request) = ("/tikvpb.Tikv/GetLockWaitInfo", GetLockWaitInfoRequest::default());
        let response = self.stores.call::<_, GetLockWaitInfoResponse>(address, path, request).await;
        response.is_ok_and(|it| it.entries.iter().any(|entry| entry.txn == start_ts))
    }

    pub(super) async fn advance_safe_point(&mut self) -> Result<(), Trouble> {
        let (_, now) = self.timestamp(None).await?;
        if let SafePoint::Refused(why) = self.checked(self.stores.set_safe_point(now).await).await?
        {
            return Err(Trouble::Other(format!("the GC safe point was refused: {why}")));
        }
        self.safe_point_at = Some(Instant::now());
        Ok(())
    }

    pub(super) async fn compact(&self) -> Result<(), Trouble> {
        if let Some(moved) = self.safe_point_at {
            sleep(moved + SAFE_POINT_KNOWN_AFTER - Instant::now()).await;
        }
        let compact = |address| {
            let request = CompactRequest {
                db: Db::Kv.into(),
                cf: "write".into(),
                threads: 1,
                bottommost_level_compaction: BottommostLevelCompaction::Force.into(),
            };
            self.stores.call::<_, CompactResponse>(address, "/debugpb.Debug/Compact", request)
        };
        let addresses = self.stores.addresses().values().map(String::as_str);
        self.checked(try_join_all(addresses.map(compact)).await).await.map(drop)
    }
}
