//! PD still works: it replaces a removed replica, and moves all leaders off an evicted store.

use super::polling::{Failure, Look, Polled};
use client::{
    PdHttp, PdHttpError,
    pd_http::{PdPeer, PdRegion},
};
use evidence::records::audit::{Discrepancy, Flaw};
use futures::{FutureExt, future::BoxFuture};
use std::time::Duration;
use targets::observe::health::missing_of;
use tokio::time::sleep;

const UNDO_TRIES: u32 = 10;
const UNDO_EVERY: Duration = Duration::from_secs(1);

/// A part that changes the cluster.
pub(super) trait Exercise: Polled {
    /// The setting of PD that forbids the expected work if it is 0.
    fn limit(&self) -> &'static str;

    /// Asks PD once to undo whatever is left of the change.
    fn undo(&self) -> BoxFuture<'_, Result<(), PdHttpError>>;
}

pub(super) async fn undo(exercise: &mut dyn Exercise) -> Result<(), PdHttpError> {
    for _ in 1..UNDO_TRIES {
        if exercise.undo().await.is_ok() {
            return Ok(());
        }
        sleep(UNDO_EVERY).await;
    }
    exercise.undo().await
}

pub(super) struct Repair<'a> {
    pd: &'a PdHttp,
    seed: u64,
    removal: Option<Removal>,
}

#[derive(Clone, Copy)]
struct Removal {
    region: u64,
    peer: PdPeer,
    voters: u64,
}

impl<'a> Repair<'a> {
    pub fn new(pd: &'a PdHttp, seed: u64) -> Self {
        Self { pd, seed, removal: None }
    }

    /// Returns what PD has yet to do.
    async fn advance(&mut self) -> Result<Option<String>, Failure> {
        // A region that was merged meanwhile shows nothing, so another is chosen.
        if let Some(Removal { region, peer, voters }) = self.removal
            && let Some(now) = self.pd.region(region).await?
        {
            if now.peers.iter().any(|it| it.id == peer.id) {
                // A split cancels the operator. While it runs, PD rejects a second one.
                rejection(self.pd.remove_peer(region, peer.store_id).await)?;
                return Ok(Some(format!("PD does not remove peer {} of region {region}", peer.id)));
            }
            let missing = missing_of(&now, voters);
            self.removal.take_if(|_| missing.is_none());
            return Ok(missing.map(|it| format!("PD does not replace a removed replica: {it}")));
        }
        let voters = self.pd.max_replicas().await?;
        let removal = |it: &PdRegion| {
            let peer = *it.peers.iter().find(|peer| Some(peer.store_id) != it.leader_store())?;
            missing_of(it, voters).is_none().then_some(Removal { region: it.id, peer, voters })
        };
        let all: Vec<Removal> = self.pd.regions().await?.iter().filter_map(removal).collect();
        let at = (self.seed as usize).checked_rem(all.len()).ok_or("no region is healthy")?;
        let chosen = *self.removal.insert(all[at]);
        let rejected = rejection(self.pd.remove_peer(chosen.region, chosen.peer.store_id).await)?;
        self.removal.take_if(|_| rejected.is_some());
        Ok(rejected.or_else(|| Some("PD was asked to remove a replica".into())))
    }
}

impl Polled for Repair<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        async move { Ok(awaiting(1, self.advance().await?)) }.boxed()
    }
}

impl Exercise for Repair<'_> {
    fn limit(&self) -> &'static str {
        "replica-schedule-limit"
    }

    fn undo(&self) -> BoxFuture<'_, Result<(), PdHttpError>> {
        async move {
            let Some(Removal { region, peer, voters }) = self.removal else { return Ok(()) };
            self.pd.cancel_admin_operator(region).await?;
            if self.pd.region(region).await?.is_some_and(|it| (it.peers.len() as u64) < voters) {
                self.pd.add_peer(region, peer.store_id).await?;
            }
            Ok(())
        }
        .boxed()
    }
}

pub(super) struct Eviction<'a> {
    pd: &'a PdHttp,
    /// The store whose eviction PD has accepted.
    store: Option<u64>,
    leaders: usize,
}

impl<'a> Eviction<'a> {
    pub fn new(pd: &'a PdHttp) -> Self {
        Self { pd, store: None, leaders: 0 }
    }

    /// Returns what PD has yet to do.
    async fn advance(&mut self) -> Result<Option<String>, Failure> {
        let leaders: Vec<u64> =
            self.pd.regions().await?.iter().filter_map(PdRegion::leader_store).collect();
        let led_by = |store: &u64| leaders.iter().filter(|it| *it == store).count();
        if let Some(store) = self.store {
            let left = Some(led_by(&store)).filter(|it| *it > 0);
            return Ok(
                left.map(|it| format!("store-{store} is evicted, but leads {it} of the regions"))
            );
        }
        // The store with the fewest leaders takes the least time.
        let store = leaders.iter().copied().min_by_key(led_by).ok_or("no region has a leader")?;
        let rejected = rejection(self.pd.evict_leaders(store).await)?;
        (self.store, self.leaders) = (rejected.is_none().then_some(store), led_by(&store));
        Ok(rejected.or_else(|| Some(format!("PD was asked to evict store-{store}"))))
    }
}

impl Polled for Eviction<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        async move { self.advance().await.map(|it| awaiting(self.leaders, it)) }.boxed()
    }
}

impl Exercise for Eviction<'_> {
    fn limit(&self) -> &'static str {
        "leader-schedule-limit"
    }

    /// Even a request that failed may have taken effect.
    fn undo(&self) -> BoxFuture<'_, Result<(), PdHttpError>> {
        self.pd.end_evictions().boxed()
    }
}

/// A PD that rejects a request is not working, which differs from one that cannot be asked.
fn rejection(response: Result<(), PdHttpError>) -> Result<Option<String>, PdHttpError> {
    match response {
        Err(error) if error.is_lack() => Err(error),
        Err(PdHttpError::Refused { message, .. }) => {
            Ok(Some(format!("PD rejects the request: {message}")))
        }
        other => other.map(|()| None),
    }
}

fn awaiting(count: usize, sentence: Option<String>) -> Look {
    let found = |sentence| Discrepancy { flaw: Flaw::IdlePd, region: None, store: None, sentence };
    Look { count, found: Vec::from_iter(sentence.map(found)) }
}

#[cfg(test)]
mod tests {
    use super::{
        super::fixtures::{fixed_pd, region_page},
        *,
    };
    use serde_json::json;

    /// A PD that lists three voters. Afterwards it shows the region on these stores.
    async fn pd(accepts: bool, stores: &[u64]) -> PdHttp {
        let mut responses = json!({
            "GET regions": { "regions": [region_page(&[1, 2, 3])] },
            "GET config/replicate": { "max-replicas": 3 },
            "GET region/id/7": region_page(stores),
        });
        if accepts {
            responses["POST operators"] = "ok".into();
            responses["POST schedulers"] = "ok".into();
        }
        fixed_pd(responses).await
    }

    /// Returns what is left after the exercise has sent its request.
    async fn left(mut exercise: impl Exercise) -> String {
        assert_eq!(exercise.look().await.expect("PD responds").found.len(), 1);
        let found = exercise.look().await.expect("PD responds").found;
        found.into_iter().map(|it| it.sentence).collect()
    }

    #[tokio::test]
    async fn a_repair_ends_only_when_pd_has_replaced_the_replica() {
        for (accepts, stores, expected) in [
            (true, &[1, 3, 4][..], ""),
            (true, &[1, 2, 3], "PD does not remove peer 102 of region 7"),
            (true, &[1, 3], "PD does not replace a removed replica: region 7 has 2 of 3 voters"),
            (false, &[1, 2, 3], "PD rejects the request: no"),
        ] {
            assert_eq!(left(Repair::new(&pd(accepts, stores).await, 0)).await, expected);
        }
    }

    #[tokio::test]
    async fn an_eviction_does_not_end_while_the_store_leads() {
        for (accepts, expected) in [
            (true, "store-1 is evicted, but leads 1 of the regions"),
            (false, "PD rejects the request: no"),
        ] {
            assert_eq!(left(Eviction::new(&pd(accepts, &[1, 2, 3]).await)).await, expected);
        }
    }
}
