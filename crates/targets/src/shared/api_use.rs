//! Keeps raw and transactional data apart on API v1 clusters.
//!
//! API v1 stores raw keys as they are, and transactional keys encoded, in one key space. A region
//! boundary at a raw key is unreadable for transactional clients, and TiKV may split at any key
//! that exists or is requested. So we only write through the API that the cluster already uses.
//!
//! The evidence is a sample: a small cluster is read completely, and a large one shows its use in
//! nearly every boundary. Deleted transactional keys leave MVCC records, so under the tester's own
//! prefixes only live keys count.

use super::{KeyMode, SharedCluster, retry};
use crate::UnderTestError;
use client::pd_http::PdRegion;
use futures::{FutureExt, future::BoxFuture};
use histories::Key;
use plan::config::{ATTACHED_PREFIX, ApiVersion};
use proto::keys::{decode_first, encoded, without_timestamp};
use workload::Workload;

/// The number of regions sampled from the start of the key space.
const FIRST_REGIONS: u32 = 32;
/// The number sampled at TiDB's prefixes and at ours.
const NEARBY_REGIONS: u32 = 4;
/// The number of keys read from a region's column family.
const KEYS: u32 = 64;

impl SharedCluster {
    /// Fails if writing through this API could harm data that was written through the other.
    pub fn reject_mixed_apis<'a>(
        &'a self,
        mode: KeyMode,
        prefix: &'a str,
    ) -> BoxFuture<'a, Result<(), UnderTestError>> {
        async move {
            let Some(evidence) = self.conflict(mode, prefix).await? else { return Ok(()) };
            let (other, problem, workload) = match mode {
                KeyMode::Raw => (
                    KeyMode::Transactional,
                    format!("holds transactional data ({evidence}), which raw keys can make unreadable"),
                    "bank",
                ),
                KeyMode::Transactional => (
                    KeyMode::Raw,
                    format!("holds raw data ({evidence}), whose scans would return our MVCC records"),
                    "register",
                ),
            };
            let advice = match self.conflict(other, prefix).await? {
                None => format!(
                    "Use its API: `jepsen-tikv test --target attach --pd {} --workload {workload} \
                     --nemesis none`. `monitor` takes --workload too, and `fuzz` and `nightly` \
                     take workloads = [\"{workload}\"] in their settings",
                    text::shell::shell_word(&self.pd_endpoints.join(","))
                ),
                Some(evidence) => format!(
                    "It already mixes both APIs ({evidence}); docs/attach.md explains the repair"
                ),
            };
            let sentence = format!(
                "this API v1 cluster {problem}. Nothing was written. {advice}. --allow-mixed-apis skips this check"
            );
            Err(match mode {
                KeyMode::Raw => UnderTestError::HasTransactions(sentence),
                KeyMode::Transactional => UnderTestError::Unsuited(sentence),
            })
        }
        .boxed()
    }

    /// Describes the first sign that the cluster is used through the other API. Only reads.
    pub fn conflict<'a>(
        &'a self,
        mode: KeyMode,
        prefix: &'a str,
    ) -> BoxFuture<'a, Result<Option<String>, UnderTestError>> {
        async move {
            if self.api_version == ApiVersion::V2 {
                return Ok(None);
            }
            let regions = self.sample_regions(prefix).await?;
            // A cluster with API v2 rejects this request, and so is not mistaken for one with v1.
            retry(|| self.raw.scan_family("lock", &[], 1)).await?;
            match mode {
                KeyMode::Raw => self.transactional_use(&regions, prefix).await,
                KeyMode::Transactional => self.raw_use(&regions).await,
            }
        }
        .boxed()
    }

    async fn sample_regions(&self, prefix: &str) -> Result<Vec<PdRegion>, UnderTestError> {
        let mut regions = self.pd.first_regions(&[], None, FIRST_REGIONS).await?;
        if regions.last().is_none_or(|last| last.end_key.is_some()) {
            for start in ["m", "t", prefix] {
                regions
                    .extend(self.pd.first_regions(start.as_bytes(), None, NEARBY_REGIONS).await?);
            }
        }
        regions.sort_by(|a, b| a.start_key.cmp(&b.start_key));
        regions.dedup_by_key(|region| region.id);
        Ok(regions)
    }

    async fn transactional_use(
        &self,
        regions: &[PdRegion],
        prefix: &str,
    ) -> Result<Option<String>, UnderTestError> {
        if retry(|| self.raw.gc_safe_point()).await? > 0 {
            return Ok(Some("it has a GC safe point".into()));
        }
        // A search may have appended to the user's prefix.
        let own = [
            ATTACHED_PREFIX,
            plan::workload::read_paths::ATTACHED_TABLE,
            prefix.split_inclusive('/').next().unwrap_or(ATTACHED_PREFIX),
        ];
        for region in regions {
            if let Some((key, _)) = decode_first(&region.start_key)
                && !is_keyspace_boundary(&key)
                && !own.iter().any(|prefix| key.starts_with(prefix.as_bytes()))
            {
                return Ok(Some(format!("region {} starts at an encoded key", region.id)));
            }
            for family in ["write", "lock"] {
                if self.mvcc_key(region, family, own).await?.is_some() {
                    return Ok(Some(format!("region {} has MVCC records", region.id)));
                }
            }
        }
        Ok(None)
    }

    /// The region's first key with a record in this family that is not a leftover of ours.
    async fn mvcc_key(
        &self,
        region: &PdRegion,
        family: &str,
        own: [&str; 3],
    ) -> Result<Option<Key>, UnderTestError> {
        let mut start = region.start_key.clone();
        // Each round but the last skips one of our prefixes.
        for _ in 0..=own.len() {
            let stored = retry(|| self.raw.scan_family(family, &start, KEYS)).await?;
            let Some((key, _)) = stored.iter().find_map(|key| decode_first(key)) else { break };
            let Some(prefix) = own.iter().find(|it| key.starts_with(it.as_bytes())) else {
                return Ok(Some(key));
            };
            if let Some(live) = self.first_key(KeyMode::Transactional, prefix).await? {
                return Ok(Some(live));
            }
            start = encoded(&Workload::prefix_range(prefix).1);
        }
        Ok(None)
    }

    async fn raw_use(&self, regions: &[PdRegion]) -> Result<Option<String>, UnderTestError> {
        for PdRegion { id, start_key, .. } in regions {
            if !start_key.is_empty() && decode_first(start_key).is_none() {
                return Ok(Some(format!("region {id} starts at a raw key")));
            }
            // Transactions keep long values in this family too, under keys with a timestamp.
            let stored = retry(|| self.raw.scan_family("default", start_key, KEYS)).await?;
            if stored.iter().any(|key| without_timestamp(key).len() == key.len()) {
                return Ok(Some(format!("region {id} has raw keys")));
            }
        }
        Ok(None)
    }
}

/// PD splits at the bounds of API v2's keyspaces whatever API the stores use.
fn is_keyspace_boundary(key: &[u8]) -> bool {
    matches!(key, [b'r' | b'x', _, _, _] | [b'r' | b's' | b'x' | b'y'])
}
