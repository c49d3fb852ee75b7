//! Reads the stores' status ports, and from them and PD the cluster's timers.

use client::{PdHttp, Security, pd_http::PdStore};
use futures::future::join_all;
use liveness::Timing;
use nemesis::StoreId;
use serde_json::Value;
use std::{collections::BTreeMap, error::Error, time::Duration};

/// A debug build takes a third of a second for its metrics.
const PAGE_WITHIN: Duration = Duration::from_secs(8);
/// The usual TTL of a pod's name. A new pod has a new address.
const DNS_CACHE_MS: u64 = 30_000;

/// A page of each store that responds.
pub(crate) async fn read(
    pd: &PdHttp,
    security: Option<&Security>,
    page: &str,
) -> BTreeMap<StoreId, String> {
    request(pd, security, page, None).await
}

/// Changes settings on each store that responds, until it exits. Its file stays as it is.
pub(crate) async fn configure(pd: &PdHttp, security: Option<&Security>, json: &'static str) {
    request(pd, security, "config?persist=false", Some(json)).await;
}

/// Changes settings on every store of a local cluster, and in their files. Stores can share a file,
/// so they rewrite it one at a time.
pub(crate) async fn configure_for_good(
    pd: &PdHttp,
    json: &'static str,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    let http = client::http_client(None).timeout(PAGE_WITHIN).build()?;
    for store in pd.tikv_stores().await? {
        let url = format!("http://{}/config", store.status_address);
        http.post(url).body(json).send().await?.error_for_status()?;
    }
    Ok(())
}

async fn request(
    pd: &PdHttp,
    security: Option<&Security>,
    page: &str,
    body: Option<&'static str>,
) -> BTreeMap<StoreId, String> {
    let scheme = if security.is_some() { "https" } else { "http" };
    let http = client::http_client(security).timeout(PAGE_WITHIN).build();
    let (Ok(http), Ok(stores)) = (http, pd.tikv_stores().await) else {
        return BTreeMap::new();
    };
    let read = |store: PdStore| {
        let url = format!("{scheme}://{}/{page}", store.status_address);
        let request = body.map_or_else(|| http.get(&url), |it| http.post(&url).body(it));
        async move {
            let response = request.send().await.ok()?.error_for_status().ok()?;
            Some((store.id, response.text().await.ok()?))
        }
    };
    let up = stores.into_iter().filter(|store| store.state == "Up");
    join_all(up.map(read)).await.into_iter().flatten().collect()
}

pub(crate) async fn timing(pd: &PdHttp, security: Option<&Security>) -> Timing {
    let stores = configurations(pd, security).await;
    let settings = pd.settings().await.unwrap_or_default();
    let mut timing = Timing::read(&stores, &settings);
    timing.dns_cache_ms = crate::remote::kubernetes::is_in_pod().then_some(DNS_CACHE_MS);
    if let Some(key) = site_label(&settings) {
        let site = |(store, labels): (StoreId, BTreeMap<String, String>)| {
            Some((store, labels.into_iter().find(|it| it.0.eq_ignore_ascii_case(key))?.1))
        };
        let labels = pd.store_labels().await.unwrap_or_default();
        timing.dr_sites = Some(labels.into_iter().filter_map(site).collect());
    }
    timing
}

/// The longest lease of any store, unless one does not show its configuration. A peer keeps the lease
/// of its creation, so if the setting `may_have_changed`, this is the longest that TiKV accepts.
pub(crate) async fn lease_ms(
    pd: &PdHttp,
    security: Option<&Security>,
    may_have_changed: bool,
) -> Option<u64> {
    let stores = configurations(pd, security).await;
    let timing = Timing::read(&stores, &Value::Null);
    let is_complete = stores.len() >= pd.tikv_stores().await.ok()?.len();
    let earlier = stores.iter().filter(|_| may_have_changed).map(longest_valid_lease_ms);
    (is_complete && !timing.is_assumed).then(|| earlier.fold(timing.lease_ms, u64::max))
}

/// TiKV rejects a lease above its election timeout, which cannot change while it runs.
fn longest_valid_lease_ms(config: &Value) -> u64 {
    let section = &config["raftstore"];
    let tick = section["raft-base-tick-interval"].as_str().and_then(text::units::duration);
    let ticks = section["raft-election-timeout-ticks"].as_u64().unwrap_or(10);
    tick.map_or(1_000, |it| it.as_millis() as u64).saturating_mul(ticks)
}

/// The longest time until a peer without a leader asks PD whether it was removed, unless a store
/// does not show its configuration.
pub(crate) async fn stale_peer_ms(pd: &PdHttp, security: Option<&Security>) -> Option<u64> {
    let of_store = |config: &Value| {
        let timer = |name| text::units::duration(config["raftstore"].get(name)?.as_str()?);
        timer("max-leader-missing-duration")?.checked_add(timer("peer-stale-state-check-interval")?)
    };
    let all: Vec<_> = configurations(pd, security).await.iter().filter_map(of_store).collect();
    let up = pd.tikv_stores().await.ok()?.iter().filter(|it| it.state == "Up").count();
    all.iter().max().filter(|_| all.len() >= up).map(|it| it.as_millis() as u64)
}

async fn configurations(pd: &PdHttp, security: Option<&Security>) -> Vec<Value> {
    // Without `full`, TiKV leaves out its Raft ticks.
    let pages = read(pd, security, "config?full=true").await.into_values();
    pages.filter_map(|page| serde_json::from_str(&page).ok()).collect()
}

/// The label that tells the two sites apart, if DR auto-sync is on.
fn site_label(settings: &Value) -> Option<&str> {
    let section = &settings["replication-mode"];
    let mode = section["replication-mode"].as_str()?.to_lowercase().replace('_', "-");
    (mode == "dr-auto-sync").then(|| section["dr-auto-sync"]["label-key"].as_str().unwrap_or(""))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shared::mock_pd::MockPd;
    use serde_json::json;

    #[tokio::test]
    async fn a_lasting_change_fails_unless_every_store_takes_it() {
        let (pd, broken) = (MockPd::start(1, 2).await, MockPd::start(1, 1).await);
        configure_for_good(&pd.client(), "{}").await.expect("both take it");
        assert_eq!(pd.traffic.lock().iter().filter(|it| it.0 == "/config").count(), 2);

        *broken.failure.lock() = Some((500, "no"));
        let store = json!({"id": 1, "status_address": broken.address, "state_name": "Down"});
        pd.pages.lock().insert("stores".into(), json!({"stores": [{"store": store}]}));
        let error = configure_for_good(&pd.client(), "{}").await.expect_err("it rejects it");
        assert!(error.to_string().contains(&broken.address), "{error}");
    }

    #[test]
    fn a_lease_that_was_shortened_can_still_last_for_an_election_timeout() {
        let config = json!({"raftstore": {
            "raft-base-tick-interval": "500ms", "raft-election-timeout-ticks": 20,
            "raft-min-election-timeout-ticks": 30, "raft-store-max-leader-lease": "2s"
        }});
        assert_eq!(longest_valid_lease_ms(&config), 10_000);
    }

    #[tokio::test]
    async fn stores_have_sites_only_under_dr_auto_sync() {
        let mock = MockPd::start(1, 1).await;
        for (mode, sites) in [("majority", None), ("DR_auto_sync", Some([(1, "tikv".into())]))] {
            let mode = json!({"replication-mode": mode, "dr-auto-sync": {"label-key": "Engine"}});
            let stale = json!({"replication-mode": {"replication-mode": "majority"}});
            mock.pages.lock().insert("config".into(), stale);
            mock.pages.lock().insert("config/replication-mode".into(), mode);
            assert_eq!(timing(&mock.client(), None).await.dr_sites, sites.map(Vec::from));
        }
    }
}
