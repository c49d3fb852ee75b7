//! Splits, merges and leader transfers, through PD's operators.
//!
//! Each lane's keys grow upwards, so only its last region is in use, and the others are merged in
//! the background. That region's leader has a usual store, so that an episode always starts alike.

use super::{Cluster, other};
use crate::testbeds::stores::{POLL, Route};
use client::PdHttpError;
use episodes::Trouble;
use histories::Key;
use nemesis::awake::Instant;
use proto::keys::encoded;
use std::time::Duration;
use tokio::time::sleep;

pub(super) const LANES: u8 = 3;
/// A change takes milliseconds. One that misses this bound makes the run unknown, so the bound
/// leaves room for a starved machine and for a region heartbeat at TiKV's default interval.
const DONE_WITHIN: Duration = Duration::from_secs(75);
/// An operator can be rejected or lost.
const ASK_AGAIN: Duration = Duration::from_millis(300);
/// A repeated split that came too late never finishes, and blocks its region's next operator.
const CANCEL_AFTER: Duration = Duration::from_secs(2);

impl Cluster {
    pub(super) async fn route(&self, key: &[u8]) -> Result<Route, Trouble> {
        self.checked(self.stores.route(&self.stored(key)).await).await
    }

    /// A key in the region of a lane's next episodes.
    pub(super) fn end_of_lane(&self, lane: u8) -> Key {
        [self.lane(lane), b"~".to_vec()].concat()
    }

    pub(super) async fn make_lanes(&mut self) -> Result<(), Trouble> {
        // The region after the last lane never has a lock, and serves as a control.
        for lane in 0..=LANES {
            self.split(&self.lane(lane)).await?;
        }
        self.tidy().await?;
        self.await_lanes().await
    }

    pub(super) async fn split(&mut self, key: &[u8]) -> Result<(), Trouble> {
        self.needs_tidying = true;
        let bound = [encoded(&self.stored(key))];
        let ask = async |route: Route| self.target.pd().split_region(route.region.id, &bound).await;
        self.until(key, |route| route.region.start_key == bound[0], ask).await?;
        self.until(&before(key), |route| route.region.end_key == bound[0], async |_| Ok(())).await
    }

    pub(super) async fn merge(&mut self, key: &[u8]) -> Result<(), Trouble> {
        let (bound, left) = (encoded(&self.stored(key)), self.route(&before(key)).await?.region.id);
        // Either half can be the one that ends.
        let is_leftwards = key.last().is_some_and(|name| name % 2 == 0);
        let ask = async |route: Route| {
            let right = route.region.id;
            let (source, target) = if is_leftwards { (right, left) } else { (left, right) };
            self.target.pd().merge_regions(source, target).await
        };
        self.until(key, |route| route.region.start_key < bound, ask).await
    }

    pub(super) async fn transfer(&mut self, key: &[u8]) -> Result<(), Trouble> {
        let had_to_tidy = std::mem::replace(&mut self.needs_tidying, true);
        let lane = (0..LANES).find(|lane| key.starts_with(&self.lane(*lane))).unwrap_or_default();
        let is_away = self.route(key).await?.leader.store_id != self.store_of(lane, 0);
        self.lead(key, self.store_of(lane, usize::from(!is_away))).await?;
        self.leaders_away += if is_away { -1 } else { 1 };
        self.needs_tidying = had_to_tidy;
        // A request that arrives before the new leader serves would get a stale command.
        self.records(&[key.to_vec()]).await.map(drop)
    }

    /// The usual store of a lane, or one that follows it. The last lane has another than the others.
    fn store_of(&self, lane: u8, offset: usize) -> u64 {
        let stores = self.stores.addresses().keys().cycle();
        stores.copied().nth(usize::from(lane == LANES - 1) + offset).unwrap_or_default()
    }

    async fn lead(&self, key: &[u8], store: u64) -> Result<(), Trouble> {
        let ask =
            async |route: Route| self.target.pd().transfer_leader(route.region.id, store).await;
        self.until(key, |route| route.leader.store_id == store, ask).await
    }

    /// Moves the leaders back, and asks for the merge of unused regions.
    pub(super) async fn tidy(&mut self) -> Result<(), Trouble> {
        for lane in (0..LANES).filter(|_| self.needs_tidying || self.leaders_away != 0) {
            let end = self.end_of_lane(lane);
            self.lead(&end, self.store_of(lane, 0)).await?;
            let [start, end] = [self.lane(lane), end].map(|key| encoded(&self.stored(&key)));
            let regions =
                self.target.pd().regions_of_range(&start, Some(&end)).await.map_err(other)?;
            let unused = &regions[..regions.len().saturating_sub(1)];
            for pair in unused.as_chunks::<2>().0.iter().filter(|_| unused.len() > 3) {
                // If PD refuses, the next episode with a split asks again.
                let _ = self.target.pd().merge_regions(pair[1].id, pair[0].id).await;
            }
        }
        (self.needs_tidying, self.leaders_away) = (false, 0);
        Ok(())
    }

    /// Asks PD for something until the route of a key shows it.
    async fn until(
        &self,
        key: &[u8],
        is_done: impl Fn(&Route) -> bool,
        ask: impl AsyncFn(Route) -> Result<(), PdHttpError>,
    ) -> Result<(), Trouble> {
        let (deadline, mut next_ask) = (Instant::now() + DONE_WITHIN, Instant::now());
        let (mut refusal, mut next_cancel) = (String::new(), Instant::now() + CANCEL_AFTER);
        while Instant::now() < deadline && self.target.lost_processes().is_empty() {
            self.stores.forget(false);
            let route = self.route(key).await?;
            if is_done(&route) {
                return Ok(());
            }
            if Instant::now() >= next_cancel {
                let _ = self.target.pd().cancel_admin_operator(route.region.id).await;
                next_cancel = Instant::now() + CANCEL_AFTER;
            }
            if Instant::now() >= next_ask {
                refusal = ask(route).await.err().map_or_default(|it| format!(": {it}"));
                next_ask = Instant::now() + if refusal.is_empty() { ASK_AGAIN } else { POLL * 5 };
            }
            sleep(POLL).await;
        }
        let name = String::from_utf8_lossy(key);
        let why = format!("PD did not change the region of {name} as asked{refusal}");
        if !self.target.lost_processes().is_empty() {
            return self.checked(Err(why)).await;
        }
        // The same happens if a store hangs, which is no reason to go on.
        self.checked(self.stores.await_responses().await).await?;
        self.records(&[key.to_vec()]).await?;
        Err(Trouble::Abandoned(why))
    }
}

/// A key just below one of ours.
fn before(key: &[u8]) -> Key {
    let mut before = key.to_vec();
    before.last_mut().into_iter().for_each(|last| *last -= 1);
    [before, b"~".to_vec()].concat()
}
