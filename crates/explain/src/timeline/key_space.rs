//! Finds the region of a key at a time.
//!
//! It encodes a client's key as the regions' bounds have it, and looks up its interval. Runs that
//! recorded no versions rely on the client's attempts.

use crate::timeline::{Lineage, fact::Fact, intervals::Intervals, series::Series};
use proto::{
    keys::{KeyMode, decode_first},
    kvrpcpb::ApiVersion,
};
use run_directory::{RunDirectory, plain_file};
use serde::Deserialize;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct KeySpace {
    /// None if no bounds are known.
    encoding: Option<(KeyMode, ApiVersion)>,
    intervals: Intervals,
    /// The regions that served a client's keys, in order of the keys.
    served: Vec<(Vec<u8>, Series<u64>)>,
    /// The region that served all of them, if there is one.
    only_region: Option<u64>,
}

impl KeySpace {
    pub fn of_attempts(mut served: Vec<(Vec<u8>, Series<u64>)>) -> Self {
        served.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        let mut regions = served.iter().flat_map(|it| it.1.until(u64::MAX)).map(|it| it.1);
        let only_region = regions.next().filter(|first| regions.all(|it| it == *first));
        Self { served, only_region, ..Self::default() }
    }

    /// Adds the bounds among facts that are in order of time. Returns false if there are too many.
    pub fn add_bounds(
        &mut self,
        facts: &[Fact],
        mode: KeyMode,
        run: Option<&RunDirectory>,
    ) -> bool {
        let Some(intervals) = Intervals::of(facts) else { return false };
        let mut keys = intervals.all.iter().filter_map(|it| decode_first(&it.start));
        let is_prefixed = |key: &[u8]| key.len() > 4 && key.starts_with(&mode.prefix());
        let is_v2 = run.and_then(plans_v2).unwrap_or_else(|| keys.any(|it| is_prefixed(&it.0)));
        let api = if is_v2 { ApiVersion::V2 } else { ApiVersion::V1 };
        self.encoding = (!intervals.all.is_empty()).then_some((mode, api));
        self.intervals = intervals;
        true
    }

    /// Returns true if the region of some key is known.
    pub fn has_regions(&self) -> bool {
        self.encoding.is_some() || !self.served.is_empty()
    }

    pub fn lineage(&self, key: &[u8]) -> Option<Lineage<'_>> {
        let ((mode, api), Intervals { all, reports }) = (self.encoding?, &self.intervals);
        let key = mode.in_regions(api, key);
        let number = all.partition_point(|it| it.start <= key).checked_sub(1)?;
        Some(Lineage { number, interval: &all[number], reports })
    }

    pub fn region_of(&self, key: &[u8], at_ns: u64) -> Option<u64> {
        let interval = self.lineage(key).map(|it| it.interval);
        interval
            .and_then(|it| it.reported(at_ns))
            .or_else(|| self.served_by(key, at_ns).copied())
            .or_else(|| interval?.initial())
            .or_else(|| interval?.unversioned.at_or_first(at_ns).copied())
            .or(self.only_region)
    }

    /// The region that last served this key, or else both of its neighbours.
    fn served_by(&self, key: &[u8], at_ns: u64) -> Option<&u64> {
        let region = |at: usize| self.served.get(at)?.1.at_or_first(at_ns);
        match self.served.binary_search_by(|it| it.0[..].cmp(key)) {
            Ok(at) => region(at),
            Err(at) => region(at.checked_sub(1)?).filter(|it| region(at) == Some(it)),
        }
    }
}

/// Returns whether the run's plan has API V2. No other field of the plan is read.
fn plans_v2(run: &RunDirectory) -> Option<bool> {
    #[derive(Deserialize)]
    struct Plan {
        config: Config,
    }
    #[derive(Deserialize)]
    struct Config {
        cluster: Cluster,
    }
    #[derive(Deserialize)]
    #[serde(rename_all = "kebab-case")]
    struct Cluster {
        api_version: Option<String>,
    }
    let text = plain_file::read(&run.plan(), plain_file::PLAN_BYTES_MAX).ok()?;
    let plan: Plan = serde_json::from_slice(&text).ok()?;
    Some(plan.config.cluster.api_version.is_some_and(|it| it == "2"))
}
