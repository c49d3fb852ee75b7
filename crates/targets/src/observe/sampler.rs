//! Samples a cluster: PD's stores and regions, every store's `/metrics`, every process's state.
//!
//! In: PD's addresses, and an observer of the processes. Out: a [`Sample`] for each request. Every
//! wait is bounded: a paused store still accepts connections, so only a deadline detects it. Parts
//! that do not answer keep their last known values, and are marked so.
//!
//! On a shared cluster it samples only our regions and the stores of their voters, reads the large
//! `/metrics` less often, and backs off after failures.

use super::{backoff::Backoff, prometheus, rates::Rates};
use crate::redaction::OwnKeys;
use client::{
    Security,
    pd_http::{PdHttp, PdHttpError, PdRegion},
};
use futures::future::try_join_all;
use histories::{
    Key,
    cluster_sample::{ProcessSeen, RegionSeen, Sample, StoreSeen},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use tokio::task::JoinSet;

/// The deadline of PD and of a store's status port.
const PATIENCE: Duration = Duration::from_millis(800);
/// A cluster with more regions is asked for all of them only at the longer interval below.
const REGIONS_MANY: usize = 1_000;
const MANY_REGIONS_EVERY: Duration = Duration::from_secs(10);
/// The limits of one sample of a shared cluster.
const SHARED_REGIONS_MAX: u32 = 256;
const SHARED_STORES_MAX: usize = 16;
const SHARED_METRICS_EVERY: Duration = Duration::from_secs(10);
/// Real TiKV's page costs a debug build much CPU time, so reads are spaced by the time they take.
const LARGE_PAGE_BYTES: usize = 32 << 10;
const REST_PER_READ: u32 = 100;
const REST_MAX: Duration = Duration::from_secs(30);

/// An observer of the stores' processes.
pub trait Processes: Send + Sync {
    /// The current state of each process. Stores without a known process are left out.
    fn look(&self) -> Vec<ProcessSeen>;

    /// Our key range, if others use the rest of the cluster.
    fn shared_range(&self) -> Option<(Key, Key)> {
        None
    }

    /// The keys that a sample may show, if others use the rest of the cluster.
    fn own_keys(&self) -> Option<&OwnKeys> {
        None
    }
}

impl<F: Fn() -> Vec<ProcessSeen> + Send + Sync> Processes for F {
    fn look(&self) -> Vec<ProcessSeen> {
        self()
    }
}

/// A store, the time of its response, and the body.
type Page = (u64, Instant, String);

/// Samples one cluster.
pub struct Sampler {
    pds: Vec<PdHttp>,
    http: reqwest::Client,
    /// The scheme of the status ports: with TLS, TiKV serves them over TLS too.
    scheme: &'static str,
    processes: Option<Arc<dyn Processes>>,
    rates: Rates,
    last: Sample,
    regions: Vec<PdRegion>,
    regions_at: Option<Instant>,
    pd_backoff: Backoff,
    metrics_round: Backoff,
    has_large_pages: bool,
    metrics_backoff: BTreeMap<u64, Backoff>,
}

impl Sampler {
    /// A sampler of the cluster with these PD members (`host:port` each). Does not connect yet.
    pub fn new(
        pd_endpoints: &[String],
        security: Option<&Security>,
        processes: Option<Arc<dyn Processes>>,
    ) -> Result<Self, PdHttpError> {
        let one = |pd: &String| PdHttp::of_members(std::slice::from_ref(pd), PATIENCE, security);
        let http = client::http_client(security).timeout(PATIENCE).build();
        let http = http.map_err(|error| PdHttpError::Unreachable {
            url: pd_endpoints.join(","),
            reason: error.to_string(),
        })?;
        Ok(Self {
            pds: pd_endpoints.iter().map(one).collect::<Result<_, _>>()?,
            http,
            scheme: if security.is_some() { "https" } else { "http" },
            processes,
            rates: Rates::default(),
            last: Sample::default(),
            regions: Vec::new(),
            regions_at: None,
            pd_backoff: Backoff::default(),
            metrics_round: Backoff::default(),
            has_large_pages: false,
            metrics_backoff: BTreeMap::new(),
        })
    }

    /// Takes one sample, within about two seconds.
    pub async fn look(&mut self) -> Sample {
        let mut sample = Sample { at_ms: unix_ms(), ..Sample::default() };
        match self.ask_pd_if_due().await {
            Ok((stores, regions)) => (sample.stores, sample.regions) = (stores, regions),
            Err(error) => {
                sample.pd_error = Some(error);
                sample.stores.clone_from(&self.last.stores);
                sample.regions.clone_from(&self.last.regions);
                for store in &mut sample.stores {
                    "unknown".clone_into(&mut store.state);
                }
            }
        }
        let is_shared = self.shared_range().is_some();
        let began = Instant::now();
        let has_metrics = !is_shared && self.metrics_round.is_due(began);
        let pages =
            self.ask_stores(&sample.stores, if has_metrics { "metrics" } else { "status" }).await;
        let large = pages.iter().filter(|(_, _, page)| page.len() > LARGE_PAGE_BYTES);
        let took = large.map(|(_, at, _)| *at - began).min();
        self.has_large_pages |= took.is_some();
        // A store renders the page even if it misses the deadline, and asking again makes that worse.
        if has_metrics && self.has_large_pages {
            let rest = took.unwrap_or(PATIENCE) * REST_PER_READ;
            self.metrics_round.record(true, began, rest.min(REST_MAX));
        } else if has_metrics && pages.is_empty() && began.elapsed() >= PATIENCE {
            self.metrics_round.record(false, began, Duration::ZERO);
        }
        for store in &mut sample.stores {
            store.answers = pages.iter().any(|(id, ..)| *id == store.id);
        }
        let metrics = if is_shared {
            self.metrics_if_due(&sample.stores).await
        } else {
            has_metrics.then_some(pages)
        };
        sample.operations = match metrics {
            Some(pages) => {
                let parse = |(id, at, page): Page| (id, at, prometheus::grpc_durations(&page));
                self.rates.since_last(pages.into_iter().map(parse).collect())
            }
            None => self.last.operations.clone(),
        };
        let processes = self.processes.as_ref().map(|processes| processes.look());
        for process in processes.into_iter().flatten() {
            if let Some(store) = sample.stores.iter_mut().find(|store| store.id == process.store) {
                (store.process, store.pid) = (Some(process.state), process.pid);
            }
        }
        self.last = sample.clone();
        sample
    }

    /// The regions in PD's last response. On a shared cluster, their bounds are clamped.
    pub fn regions(&self) -> &[PdRegion] {
        &self.regions
    }

    fn shared_range(&self) -> Option<(Key, Key)> {
        self.processes.as_ref()?.shared_range()
    }

    async fn ask_pd_if_due(&mut self) -> Result<(Vec<StoreSeen>, Vec<RegionSeen>), String> {
        // On a cluster of our own PD fails on purpose, and the report shows when it came back.
        if self.shared_range().is_some() && !self.pd_backoff.is_due(Instant::now()) {
            return Err(self.last.pd_error.clone().unwrap_or_default());
        }
        let response = self.ask_pd().await;
        self.pd_backoff.record(response.is_ok(), Instant::now(), Duration::ZERO);
        let keys = self.processes.as_ref().and_then(|processes| processes.own_keys());
        response.map_err(|error| match keys {
            Some(keys) => keys.redact_error(&error.to_string()),
            None => error.to_string(),
        })
    }

    /// Reads the stores' metrics in one round, so that their rates add up.
    async fn metrics_if_due(&mut self, stores: &[StoreSeen]) -> Option<Vec<Page>> {
        let now = Instant::now();
        if !self.metrics_round.is_due(now) {
            return None;
        }
        self.metrics_round.record(true, now, SHARED_METRICS_EVERY);
        let mut due = stores.to_vec();
        due.retain(|it| it.answers && self.metrics_backoff.entry(it.id).or_default().is_due(now));
        let pages = self.ask_stores(&due, "metrics").await;
        for store in due {
            let succeeded = pages.iter().any(|(id, ..)| *id == store.id);
            let backoff = self.metrics_backoff.entry(store.id).or_default();
            backoff.record(succeeded, now, SHARED_METRICS_EVERY);
        }
        Some(pages)
    }

    /// The answer of the first PD member that gives one.
    async fn ask_pd(&mut self) -> Result<(Vec<StoreSeen>, Vec<RegionSeen>), PdHttpError> {
        let mut last_error = PdHttpError::Unreachable {
            url: String::new(),
            reason: "no PD address was given".to_owned(),
        };
        for number in 0..self.pds.len() {
            // The member that answered last is asked first next time.
            let pd = self.pds[0].clone();
            match self.ask_one(&pd).await {
                Ok(answer) => return Ok(answer),
                Err(error) if number == 0 => last_error = error,
                Err(_) => {}
            }
            self.pds.rotate_left(1);
        }
        Err(last_error)
    }

    async fn ask_one(
        &mut self,
        pd: &PdHttp,
    ) -> Result<(Vec<StoreSeen>, Vec<RegionSeen>), PdHttpError> {
        if let Some((start, end)) = self.shared_range() {
            self.regions = pd.first_regions(&start, Some(&end), SHARED_REGIONS_MAX).await?;
            if let Some(keys) = self.processes.as_ref().and_then(|processes| processes.own_keys()) {
                for region in &mut self.regions {
                    keys.clamp(&mut region.start_key);
                    region.end_key.iter_mut().for_each(|end| keys.clamp(end));
                }
            }
            let regions: Vec<RegionSeen> = self.regions.iter().map(region_seen).collect();
            let ids: BTreeSet<u64> = regions.iter().flat_map(|it| it.voters.clone()).collect();
            let requests = ids.into_iter().take(SHARED_STORES_MAX).map(|id| pd.store(id));
            let stores = try_join_all(requests).await?;
            return Ok((stores.into_iter().map(store_seen).collect(), regions));
        }
        let stores = pd.stores().await?.into_iter().map(store_seen).collect();
        let known = &self.last.regions;
        let recent = self.regions_at.is_some_and(|at| at.elapsed() < MANY_REGIONS_EVERY);
        if known.len() > REGIONS_MANY && recent {
            return Ok((stores, known.clone()));
        }
        self.regions = pd.regions().await?;
        let regions = self.regions.iter().map(region_seen).collect();
        self.regions_at = Some(Instant::now());
        Ok((stores, regions))
    }

    /// A page of every store that answers; all are asked at once.
    async fn ask_stores(&self, stores: &[StoreSeen], page: &str) -> Vec<Page> {
        let mut requests = JoinSet::new();
        for store in stores.iter().filter(|store| !store.status_address.is_empty()) {
            let request =
                self.http.get(format!("{}://{}/{page}", self.scheme, store.status_address));
            let id = store.id;
            requests.spawn(async move {
                let page = request.send().await.ok()?.error_for_status().ok()?.text().await.ok()?;
                Some((id, Instant::now(), page))
            });
        }
        requests.join_all().await.into_iter().flatten().collect()
    }
}

fn store_seen(store: client::pd_http::PdStore) -> StoreSeen {
    StoreSeen {
        id: store.id,
        address: store.address,
        status_address: store.status_address,
        state: store.state,
        leaders: store.leaders,
        regions: store.regions,
        answers: false,
        process: None,
        pid: None,
    }
}

fn region_seen(region: &PdRegion) -> RegionSeen {
    RegionSeen {
        id: region.id,
        leader: region.leader_store(),
        voters: region.voter_stores(),
        learners: region.learner_stores(),
        waits_for_snapshot: Some(!region.pending_peers.is_empty()),
        range: super::range(&region.start_key, region.end_key.as_deref()),
        keys: Some(region.keys),
    }
}

/// The time now, in milliseconds since 1970.
#[expect(clippy::disallowed_methods, reason = "a date for people to read")]
fn unix_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    since.map_or(0, |since| since.as_millis() as u64)
}
