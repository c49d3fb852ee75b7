//! The census: each store runs exactly the peers that PD lists, at PD's epochs.
//!
//! The stores' disks give the ids of all regions that ever existed. The status port shows the peer
//! that runs for an id, even an uninitialised one, which is on no disk.

use super::polling::{Failure, Look, Polled, REQUESTS_AT_ONCE};
use client::{
    DirectClient, PdHttp,
    pd_http::{Epoch, PdRegion, PdStore},
};
use evidence::records::audit::{Discrepancy, Flaw};
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    future::{BoxFuture, try_join_all},
    stream,
};
use reqwest::StatusCode;
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Census<'a> {
    pd: &'a PdHttp,
    client: &'a DirectClient,
    /// The regions that are not asked for, unless PD lists them.
    retired: &'a BTreeSet<u64>,
    /// The regions that have differed in every poll; `None` before the first.
    suspects: Option<BTreeSet<u64>>,
    replicas: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Replica {
    peer: u64,
    epoch: Epoch,
}

/// The stores that must respond. A store that a fault has removed for good need not.
pub(super) async fn live_stores(pd: &PdHttp) -> Result<Vec<PdStore>, Failure> {
    let mut stores = pd.tikv_stores().await?;
    stores.retain(|it| it.state == "Up" || it.regions > 0);
    if stores.is_empty() { Err("PD lists no store".into()) } else { Ok(stores) }
}

impl<'a> Census<'a> {
    pub fn new(pd: &'a PdHttp, client: &'a DirectClient, retired: &'a BTreeSet<u64>) -> Self {
        Self { pd, client, retired, suspects: None, replicas: 0 }
    }

    async fn take(&mut self) -> Result<Look, Failure> {
        let (stores, regions) = (live_stores(self.pd).await?, self.pd.regions().await?);
        let listed: BTreeMap<u64, &PdRegion> = regions.iter().map(|it| (it.id, it)).collect();
        let ids = if let Some(suspects) = &self.suspects {
            suspects.clone()
        } else {
            self.replicas = regions.iter().map(|it| it.peers.len()).sum();
            let on_disk = try_join_all(stores.iter().map(|it| self.client.stored_regions(it.id)));
            let on_disk = on_disk.await?.into_iter().flatten();
            on_disk.filter(|id| !self.retired.contains(id)).chain(listed.keys().copied()).collect()
        };
        let (http, mut requests) = (client::http_client(None).build()?, Vec::new());
        for id in ids {
            for store in &stores {
                let (http, listed) = (&http, listed.get(&id).copied());
                requests.push(
                    async move {
                        // A peer that is destroyed meanwhile drops the request.
                        let running = match running(http, store, id).await {
                            Ok(it) => it,
                            Err(_) => running(http, store, id).await?,
                        };
                        Ok::<_, Failure>(compare(id, store.id, listed, running))
                    }
                    .boxed(),
                );
            }
        }
        let found = stream::iter(requests).buffer_unordered(REQUESTS_AT_ONCE).try_collect().boxed();
        let found: Vec<Option<Discrepancy>> = found.await?;
        let found: Vec<Discrepancy> = found.into_iter().flatten().collect();
        self.suspects = Some(found.iter().filter_map(|it| it.region).collect());
        Ok(Look { count: self.replicas, found })
    }
}

impl Polled for Census<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        self.take().boxed()
    }
}

async fn running(
    http: &reqwest::Client,
    store: &PdStore,
    region: u64,
) -> Result<Option<Replica>, Failure> {
    let url = format!("http://{}/region/{region}", store.status_address);
    let response = http.get(&url).send().await?;
    let status = response.status();
    read(status, &response.text().await?).map_err(|why| format!("{url}: {why}").into())
}

fn read(status: StatusCode, page: &str) -> Result<Option<Replica>, String> {
    // An unknown route has this status too.
    if status == StatusCode::NOT_FOUND && page.starts_with("region(") {
        return Ok(None);
    }
    let page: serde_json::Value = serde_json::from_str(page).unwrap_or_default();
    let number = |path| {
        let number = page.pointer(path).and_then(serde_json::Value::as_u64);
        number.ok_or_else(|| format!("the response ({status}) shows no peer"))
    };
    let epoch = Epoch {
        conf_ver: number("/region_state/epoch/conf_ver")?,
        version: number("/region_state/epoch/version")?,
    };
    Ok(Some(Replica { peer: number("/raft_status/id")?, epoch }))
}

fn compare(
    region: u64,
    store: u64,
    listed: Option<&PdRegion>,
    running: Option<Replica>,
) -> Option<Discrepancy> {
    let wanted = listed.and_then(|region| {
        let peer = region.peers.iter().find(|it| it.store_id == store)?.id;
        Some(Replica { peer, epoch: region.epoch })
    });
    let (flaw, of_pd) = match (listed, wanted) {
        _ if wanted == running => return None,
        (None, _) => (Flaw::OrphanReplica, "no such region".into()),
        (_, None) => (Flaw::StrayReplica, "none there".into()),
        _ => (Flaw::WrongReplica, described(wanted)),
    };
    let sentence = format!(
        "store-{store} has {} of region {region}, but PD lists {of_pd}",
        described(running)
    );
    Some(Discrepancy { flaw, region: Some(region), store: Some(store), sentence })
}

fn described(replica: Option<Replica>) -> String {
    match replica {
        None => "no peer".into(),
        Some(Replica { peer, epoch }) if epoch.version == 0 => format!("uninitialised peer {peer}"),
        Some(Replica { peer, epoch: Epoch { conf_ver, version } }) => {
            format!("peer {peer} (version {version}, conf_ver {conf_ver})")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{super::fixtures::region, *};

    #[test]
    fn a_store_must_run_exactly_the_listed_peer() {
        let listed = region(7, &[1, 2, 3]);
        let right = Replica { peer: listed.peers[0].id, epoch: listed.epoch };
        let flaw = |store, listed, running| compare(7, store, listed, running).map(|it| it.flaw);
        assert_eq!(flaw(1, Some(&listed), Some(right)), None);
        assert_eq!([flaw(4, Some(&listed), None), flaw(4, None, None)], [None, None]);
        assert_eq!(flaw(4, Some(&listed), Some(right)), Some(Flaw::StrayReplica));
        assert_eq!(flaw(1, None, Some(right)), Some(Flaw::OrphanReplica));
        let behind = Replica { epoch: Epoch::default(), ..right };
        for wrong in [None, Some(behind), Some(Replica { peer: 9, ..right })] {
            assert_eq!(flaw(1, Some(&listed), wrong), Some(Flaw::WrongReplica));
        }
    }

    #[test]
    fn only_the_stores_own_word_shows_that_a_peer_is_absent() {
        assert_eq!(read(StatusCode::NOT_FOUND, "region(7) not found"), Ok(None));
        assert!(read(StatusCode::NOT_FOUND, "path not found").is_err());
        assert!(read(StatusCode::OK, "{}").is_err());
        let page =
            r#"{"raft_status":{"id":8},"region_state":{"epoch":{"conf_ver":2,"version":3}}}"#;
        let epoch = Epoch { conf_ver: 2, version: 3 };
        assert_eq!(read(StatusCode::OK, page), Ok(Some(Replica { peer: 8, epoch })));
    }
}
