//! PD's admin API over HTTP (`/pd/api/v1/`): the state of the cluster, and requests to change it.
//!
//! In: a member's address. Out: typed answers, keys as plain bytes. Every call ends within the
//! timeout, and its error is one line. It does not know the purpose of a call.

mod answers;
mod eviction;
pub mod fuzz_entry_points;
mod routes;
mod scheduling;

pub use answers::{
    Epoch, MemberHealth, PdMember, PdPeer, PdRegion, PdStore, PeerRole, PlacementRule, ServerBuild,
    to_hex,
};

use crate::{Security, http_client};
use answers::{MembersAnswer, RegionsAnswer, ReplicationAnswer, StoreAnswer, StoresAnswer};
use futures::{FutureExt, future::BoxFuture};
use serde::de::DeserializeOwned;
use serde_json::json;
use std::{
    collections::BTreeMap,
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

/// The most regions of a range in one answer of PD.
const REGIONS_MAX: u32 = 10_240;

/// The reason why a request to PD failed.
#[derive(Debug, thiserror::Error)]
pub enum PdHttpError {
    /// No answer, or none in time.
    #[error("PD is not responding at {url}: {reason}")]
    Unreachable {
        /// The requested URL.
        url: String,
        /// The transport's words.
        reason: String,
    },
    /// PD refused.
    #[error("PD rejected {url} with HTTP {status}: {message}")]
    Refused {
        /// The requested URL.
        url: String,
        /// The HTTP status.
        status: u16,
        /// PD's words.
        message: String,
    },
    /// PD's answer is not what it should be.
    #[error("cannot read PD's response to {url}: {reason}")]
    Unreadable {
        /// The requested URL.
        url: String,
        /// The defect of the answer.
        reason: String,
    },
}

/// A client of PD's admin API. It speaks to one member until that member fails, and then to the
/// next: a follower forwards requests to PD's leader, and a leader may move or end.
#[derive(Debug, Clone)]
pub struct PdHttp {
    http: reqwest::Client,
    bases: Arc<[String]>,
    /// The index of the member that answered last.
    current: Arc<AtomicUsize>,
}

impl PdHttp {
    /// A client for the PD at an address (`host:port`, with or without `http://`). Does not connect
    /// yet.
    pub fn new(address: &str, timeout: Duration) -> Result<Self, PdHttpError> {
        Self::of_members(&[address.to_owned()], timeout, None)
    }

    /// A client for a PD of several members. `timeout` limits one request to one member.
    pub fn of_members(
        addresses: &[String],
        timeout: Duration,
        security: Option<&Security>,
    ) -> Result<Self, PdHttpError> {
        let scheme = if security.is_some() { "https" } else { "http" };
        let base = |address: &String| {
            let bare = address.rsplit_once("://").map_or(address.as_str(), |(_, bare)| bare);
            format!("{scheme}://{}/pd/api/v1", bare.trim_end_matches('/'))
        };
        let bases: Arc<[String]> = addresses.iter().map(base).collect();
        let unusable = |reason: String| PdHttpError::Unreachable {
            url: bases.first().cloned().unwrap_or_default(),
            reason,
        };
        if bases.is_empty() {
            return Err(unusable("no address was given".into()));
        }
        let http = http_client(security).timeout(timeout).build();
        let http = http.map_err(|error| unusable(reason(&error)))?;
        Ok(Self { http, bases, current: Arc::default() })
    }

    /// PD's list of stores, read as any type.
    pub async fn store_listing<T: DeserializeOwned>(&self) -> Result<T, PdHttpError> {
        self.get("stores").await
    }

    /// All stores that are not tombstones, by id.
    pub async fn stores(&self) -> Result<Vec<PdStore>, PdHttpError> {
        let answer: StoresAnswer = self.store_listing().await?;
        let mut stores: Vec<PdStore> = answer.stores.into_iter().map(PdStore::from).collect();
        stores.sort_by_key(|store| store.id);
        Ok(stores)
    }

    /// All TiKV stores that are not tombstones, by id. TiFlash nodes are left out.
    pub async fn tikv_stores(&self) -> Result<Vec<PdStore>, PdHttpError> {
        let answer: StoresAnswer = self.store_listing().await?;
        let tikv = answer.stores.into_iter().filter(StoreAnswer::is_tikv);
        let mut stores: Vec<PdStore> = tikv.map(PdStore::from).collect();
        stores.sort_by_key(|store| store.id);
        Ok(stores)
    }

    /// The labels of each store.
    pub async fn store_labels(
        &self,
    ) -> Result<BTreeMap<u64, BTreeMap<String, String>>, PdHttpError> {
        let answer: StoresAnswer = self.store_listing().await?;
        Ok(answer.stores.into_iter().map(StoreAnswer::labels).collect())
    }

    /// The stores that are up and report that they are busy.
    pub async fn busy_stores(&self) -> Result<Vec<u64>, PdHttpError> {
        let answer: serde_json::Value = self.store_listing().await?;
        let stores = answer["stores"].as_array().into_iter().flatten();
        let busy = stores
            .filter(|it| it["status"]["is_busy"] == true && it["store"]["state_name"] == "Up");
        let mut ids: Vec<u64> = busy.filter_map(|it| it["store"]["id"].as_u64()).collect();
        ids.sort_unstable();
        Ok(ids)
    }

    /// The running operators, as PD describes them.
    pub async fn operators(&self) -> Result<Vec<String>, PdHttpError> {
        Ok(self.get::<Option<_>>("operators").await?.unwrap_or_default())
    }

    /// A store by id.
    pub async fn store(&self, id: u64) -> Result<PdStore, PdHttpError> {
        self.get::<StoreAnswer>(&format!("store/{id}")).await.map(PdStore::from)
    }

    /// Sets the number of peers per minute that PD adds to a store, and removes from it.
    pub async fn set_store_limit(&self, id: u64, per_minute: u32) -> Result<(), PdHttpError> {
        self.post(&format!("store/{id}/limit"), &json!({ "rate": per_minute })).await
    }

    /// Takes a store offline: PD moves its peers away, then makes it a tombstone. A store whose data
    /// `is_lost` cannot come back, and gives up its address at once.
    pub async fn delete_store(&self, id: u64, is_lost: bool) -> Result<(), PdHttpError> {
        let force = if is_lost { "?force=true" } else { "" };
        self.ask(&format!("store/{id}{force}"), &Ask::Delete).await.map(|_| ())
    }

    /// Brings a store back that is offline but not yet a tombstone.
    pub async fn cancel_store_deletion(&self, id: u64) -> Result<(), PdHttpError> {
        self.post(&format!("store/{id}/state?state=Up"), &json!({})).await
    }

    /// The distinct builds of TiKV in the cluster, followed by PD's.
    pub async fn builds(&self) -> Result<Vec<ServerBuild>, PdHttpError> {
        let answer: StoresAnswer = self.store_listing().await?;
        let tikv = answer.stores.into_iter().filter(StoreAnswer::is_tikv);
        let tikv: BTreeSet<ServerBuild> = tikv.map(StoreAnswer::build).collect();
        let answers::StatusAnswer { version, git_hash } = self.get("status").await?;
        let pd = ServerBuild { component: "pd", version, commit: git_hash };
        Ok(tikv.into_iter().chain([pd]).collect())
    }

    /// All regions, by lower bound.
    pub async fn regions(&self) -> Result<Vec<PdRegion>, PdHttpError> {
        let answer: RegionsAnswer = self.get("regions").await?;
        let mut regions = Self::decoded("regions", answer.regions)?;
        regions.sort_by(|a, b| a.start_key.cmp(&b.start_key));
        Ok(regions)
    }

    /// The regions that hold keys of `[start, end)` (`None` = no bound), by lower bound; at most
    /// 10,240.
    pub async fn regions_of_range(
        &self,
        start: &[u8],
        end: Option<&[u8]>,
    ) -> Result<Vec<PdRegion>, PdHttpError> {
        self.first_regions(start, end, REGIONS_MAX).await
    }

    /// The first `limit` regions that hold keys of `[start, end)`, by lower bound.
    pub async fn first_regions(
        &self,
        start: &[u8],
        end: Option<&[u8]>,
        limit: u32,
    ) -> Result<Vec<PdRegion>, PdHttpError> {
        let (key, end_key) = (percent_encoded(start), percent_encoded(end.unwrap_or_default()));
        let path = format!("regions/key?key={key}&end_key={end_key}&limit={limit}");
        let answer: RegionsAnswer = self.get(&path).await?;
        let mut regions = Self::decoded(&path, answer.regions)?;
        regions.sort_by(|a, b| a.start_key.cmp(&b.start_key));
        regions.retain(|region| region.overlaps(start, end));
        Ok(regions)
    }

    /// A region by id, if PD knows it.
    pub async fn region(&self, id: u64) -> Result<Option<PdRegion>, PdHttpError> {
        self.one_region(&format!("region/id/{id}")).await
    }

    /// The region that holds a key, if PD knows one.
    pub async fn region_of_key(&self, key: &[u8]) -> Result<Option<PdRegion>, PdHttpError> {
        self.one_region(&format!("region/key/{}", percent_encoded(key))).await
    }

    /// Returns the number of replicas that PD wants for each region (`max-replicas`).
    pub async fn max_replicas(&self) -> Result<u64, PdHttpError> {
        let answer: ReplicationAnswer = self.get("config/replicate").await?;
        Ok(answer.max_replicas)
    }

    /// Tells PD how many replicas a region shall have. It takes PD some time to get there.
    pub async fn set_max_replicas(&self, replicas: u64) -> Result<(), PdHttpError> {
        self.post("config", &json!({"max-replicas": replicas})).await
    }

    /// All settings, as PD has them.
    pub async fn settings(&self) -> Result<serde_json::Value, PdHttpError> {
        let mut all: serde_json::Value = self.get("config").await?;
        // A follower's copy of this section can be stale. The section's own page is the leader's.
        if let Some(section) = all.get_mut("replication-mode")
            && let own @ serde_json::Value::Object(_) = self.page("config/replication-mode").await?
        {
            *section = own;
        }
        Ok(all)
    }

    /// Any page under `/pd/api/v1/`; null if this version or configuration does not have it.
    pub async fn page(&self, path: &str) -> Result<serde_json::Value, PdHttpError> {
        match self.ask(path, &Ask::Get).await {
            // A scheduler without settings responds with a sentence.
            Ok((_, text)) => Ok(serde_json::from_str(&text).unwrap_or_else(|_| text.into())),
            Err(PdHttpError::Refused { status: 404 | 406 | 412, .. }) => Ok(json!(null)),
            Err(error) => Err(error),
        }
    }

    /// Changes one setting, whose name PD looks for in all sections.
    pub async fn set_setting(
        &self,
        name: &str,
        value: &serde_json::Value,
    ) -> Result<(), PdHttpError> {
        self.post("config", &json!({ name: value })).await
    }

    /// Gives a store a label.
    pub async fn label_store(&self, store: u64, key: &str, value: &str) -> Result<(), PdHttpError> {
        self.post(&format!("store/{store}/label"), &json!({ key: value })).await
    }

    /// Moves PD's timestamps forward to this one.
    pub async fn reset_ts(&self, timestamp: u64) -> Result<(), PdHttpError> {
        self.post("admin/reset-ts", &json!({ "tso": timestamp.to_string() })).await
    }

    /// Asks PD to move a region's leader to another store. It may happen later, or not at all.
    pub async fn transfer_leader(&self, region: u64, to_store: u64) -> Result<(), PdHttpError> {
        let operator =
            json!({"name": "transfer-leader", "region_id": region, "to_store_id": to_store});
        self.post("operators", &operator).await
    }

    /// Asks PD to move a region's peer from one store to another. It happens later, or not at all.
    pub async fn transfer_peer(
        &self,
        region: u64,
        from_store: u64,
        to_store: u64,
    ) -> Result<(), PdHttpError> {
        let operator = json!({
            "name": "transfer-peer", "region_id": region,
            "from_store_id": from_store, "to_store_id": to_store,
        });
        self.post("operators", &operator).await
    }

    /// Asks PD to add a voter to a region. It happens later, or not at all.
    pub async fn add_peer(&self, region: u64, store: u64) -> Result<(), PdHttpError> {
        let operator = json!({"name": "add-peer", "region_id": region, "store_id": store});
        self.post("operators", &operator).await
    }

    /// Asks PD to add a learner to a region. It happens later, or not at all.
    pub async fn add_learner(&self, region: u64, store: u64) -> Result<(), PdHttpError> {
        let operator = json!({"name": "add-learner", "region_id": region, "store_id": store});
        self.post("operators", &operator).await
    }

    /// Asks PD to give a region exactly these replicas. It happens later, or not at all.
    pub async fn transfer_region(
        &self,
        region: u64,
        voters: &[u64],
        learner: u64,
    ) -> Result<(), PdHttpError> {
        let voters = voters.iter().map(|store| (*store, "voter"));
        let (stores, roles): (Vec<_>, Vec<_>) = voters.chain([(learner, "learner")]).unzip();
        let operator = json!({
            "name": "transfer-region", "region_id": region,
            "to_store_ids": stores, "peer_roles": roles,
        });
        self.post("operators", &operator).await
    }

    /// Pauses one of PD's checkers, if it has checkers. A pause of 0 s resumes it.
    pub async fn pause_checker(&self, name: &str, seconds: u64) -> Result<(), PdHttpError> {
        match self.post(&format!("checker/{name}"), &json!({ "delay": seconds })).await {
            Err(PdHttpError::Refused { status: 404, .. }) => Ok(()),
            response => response,
        }
    }

    /// Asks PD to remove a region's peer from a store. It happens later, or not at all.
    pub async fn remove_peer(&self, region: u64, store: u64) -> Result<(), PdHttpError> {
        let operator = json!({"name": "remove-peer", "region_id": region, "store_id": store});
        self.post("operators", &operator).await
    }

    /// Asks PD to split a region at keys inside it. It happens later, or not at all.
    pub async fn split_region(&self, region: u64, keys: &[Vec<u8>]) -> Result<(), PdHttpError> {
        let keys: Vec<String> = keys.iter().map(|key| answers::to_hex(key)).collect();
        let operator = json!({
            "name": "split-region", "region_id": region, "policy": "usekey", "keys": keys,
        });
        self.post("operators", &operator).await
    }

    /// Asks PD to merge a region into a neighbour. It happens later, or not at all.
    pub async fn merge_regions(&self, source: u64, target: u64) -> Result<(), PdHttpError> {
        let operator = json!({
            "name": "merge-region", "source_region_id": source, "target_region_id": target,
        });
        self.post("operators", &operator).await
    }

    /// Removes a scheduler, if PD runs it.
    pub async fn remove_scheduler(&self, name: &str) -> Result<(), PdHttpError> {
        match self.ask(&format!("schedulers/{name}"), &Ask::Delete).await {
            Err(PdHttpError::Refused { status: 404, .. }) => Ok(()),
            answer => answer.map(|_| ()),
        }
    }

    /// Cancels the running operator of a region. A region without one stays as it is.
    pub async fn cancel_operator(&self, region: u64) -> Result<(), PdHttpError> {
        match self.ask(&format!("operators/{region}"), &Ask::Delete).await {
            Err(PdHttpError::Refused { .. }) => Ok(()),
            answer => answer.map(|_| ()),
        }
    }

    /// Cancels a region's operator if it was requested through this API. Operators of PD's own
    /// schedulers keep running.
    pub async fn cancel_admin_operator(&self, region: u64) -> Result<(), PdHttpError> {
        match self.ask(&format!("operators/{region}"), &Ask::Get).await {
            Ok((_, operator)) if operator.contains("admin-") => self.cancel_operator(region).await,
            Ok(_) | Err(PdHttpError::Refused { .. }) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// The number of voters that PD wants for a region: by the placement rules that apply to it,
    /// or by `max-replicas` if rules are disabled.
    pub async fn voters_wanted(&self, region: u64) -> Result<u64, PdHttpError> {
        let path = format!("config/rules/region/{region}");
        // No rule applies to a region that PD has yet to split at a rule's boundary.
        match self.get::<Option<Vec<PlacementRule>>>(&path).await {
            Ok(Some(rules)) if !rules.is_empty() => {
                Ok(rules.iter().filter(|rule| rule.role != "learner").map(|rule| rule.count).sum())
            }
            Ok(_) | Err(PdHttpError::Refused { status: 404 | 412, .. }) => {
                self.max_replicas().await
            }
            Err(error) => Err(error),
        }
    }

    /// The placement rules. PD without them (`enable-placement-rules = false`) has none to answer.
    pub async fn placement_rules(&self) -> Result<Vec<PlacementRule>, PdHttpError> {
        match self.get("config/rules").await {
            Err(PdHttpError::Refused { status: 412, .. }) => Ok(Vec::new()),
            answer => answer,
        }
    }

    /// The cluster's id: no two clusters have the same.
    pub async fn cluster_id(&self) -> Result<u64, PdHttpError> {
        let answer: answers::ClusterAnswer = self.get("cluster").await?;
        Ok(answer.id)
    }

    /// PD's members.
    pub async fn members(&self) -> Result<Vec<PdMember>, PdHttpError> {
        let answer: MembersAnswer = self.get("members").await?;
        Ok(answer.members)
    }

    /// The health of PD's members.
    pub async fn health(&self) -> Result<Vec<MemberHealth>, PdHttpError> {
        self.get("health").await
    }

    /// The name of the leader among PD's members; `None` = nobody leads now.
    pub async fn pd_leader(&self) -> Result<Option<String>, PdHttpError> {
        let leader: Option<answers::LeaderAnswer> = self.get("leader").await?;
        Ok(leader.map(|leader| leader.name))
    }

    /// Asks PD's leader to let another member lead: the named one. It happens later, or not at all.
    pub async fn transfer_pd_leader(&self, to: &str) -> Result<(), PdHttpError> {
        self.post(&format!("leader/transfer/{to}"), &json!({})).await
    }

    async fn one_region(&self, path: &str) -> Result<Option<PdRegion>, PdHttpError> {
        let answer: Option<answers::RegionAnswer> = match self.get(path).await {
            Err(PdHttpError::Refused { status: 404, .. }) => return Ok(None),
            answer => answer?,
        };
        // Up to version 8.5, PD responds with region 0 instead of 404, and 7.1 with `null`.
        let Some(answer) = answer.filter(|it| it.id != 0) else { return Ok(None) };
        Ok(Self::decoded(path, vec![answer])?.pop())
    }

    fn decoded(
        path: &str,
        regions: Vec<answers::RegionAnswer>,
    ) -> Result<Vec<PdRegion>, PdHttpError> {
        regions
            .into_iter()
            .map(PdRegion::try_from)
            .collect::<Result<_, _>>()
            .map_err(|reason| PdHttpError::Unreadable { url: path.to_owned(), reason })
    }

    async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, PdHttpError> {
        let (url, text) = self.ask(path, &Ask::Get).await?;
        serde_json::from_str(&text)
            .map_err(|error| PdHttpError::Unreadable { url, reason: error.to_string() })
    }

    async fn post(&self, path: &str, body: &serde_json::Value) -> Result<(), PdHttpError> {
        self.ask(path, &Ask::Post(body)).await.map(|_| ())
    }

    /// Asks one member after the other, starting with the one that answered last, until one
    /// answers. Every request that is posted may be repeated without harm.
    fn ask<'a>(
        &'a self,
        path: &'a str,
        what: &'a Ask<'_>,
    ) -> BoxFuture<'a, Result<(String, String), PdHttpError>> {
        async move {
            let first = self.current.load(Ordering::Relaxed);
            let mut tried = 0;
            loop {
                let member = (first + tried) % self.bases.len();
                let url = format!("{}/{path}", self.bases[member]);
                let request = match what {
                    Ask::Get => self.http.get(&url),
                    Ask::Post(body) => self.http.post(&url).json(body),
                    Ask::Text(method, body) => {
                        self.http.request(method.clone(), &url).body((*body).to_owned())
                    }
                    Ask::Delete => self.http.delete(&url),
                };
                tried += 1;
                match text(&url, request).await {
                    Err(error) if error.is_of_the_member() && tried < self.bases.len() => {
                        tracing::debug!(%error, "asking the next member");
                    }
                    Err(error) => return Err(error),
                    Ok(text) => {
                        self.current.store(member, Ordering::Relaxed);
                        return Ok((url, text));
                    }
                }
            }
        }
        .boxed()
    }
}

/// A request to PD.
enum Ask<'a> {
    Get,
    Post(&'a serde_json::Value),
    Text(reqwest::Method, &'a str),
    Delete,
}

impl PdHttpError {
    /// Returns true if another member may answer: this one is unreachable or has no leader.
    fn is_of_the_member(&self) -> bool {
        match self {
            // 503: no leader, or still starting; 502 and 504: a proxy cannot reach the member.
            Self::Unreachable { .. } | Self::Refused { status: 502..=504, .. } => true,
            // The leader has just changed, or the member cannot reach it.
            Self::Refused { status: 500, message, .. } => {
                message.contains("redirect to not leader") || message.contains("redirect failed")
            }
            Self::Refused { .. } | Self::Unreadable { .. } => false,
        }
    }
}

async fn text(url: &str, request: reqwest::RequestBuilder) -> Result<String, PdHttpError> {
    let unreachable = |error: reqwest::Error| PdHttpError::Unreachable {
        url: url.to_owned(),
        reason: reason(&error),
    };
    let response = request.send().await.map_err(unreachable)?;
    let status = response.status();
    let text = response.text().await.map_err(unreachable)?;
    if status.is_success() {
        return Ok(text);
    }
    let message = text.trim().trim_matches('"').to_owned();
    Err(PdHttpError::Refused { url: url.to_owned(), status: status.as_u16(), message })
}

/// The innermost reason, which is the operating system's; the outer ones only repeat the URL.
fn reason(error: &reqwest::Error) -> String {
    if error.is_timeout() {
        return "timed out".into();
    }
    let mut innermost: &dyn std::error::Error = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}

/// A key as a segment of a path. PD decodes it once, so every byte that is not plain is written in
/// hex.
fn percent_encoded(key: &[u8]) -> String {
    percent_encoding::percent_encode(key, percent_encoding::NON_ALPHANUMERIC).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_survives_the_path() {
        assert_eq!(percent_encoded(b"user:1/ \xff"), "user%3A1%2F%20%FF");
    }
}
