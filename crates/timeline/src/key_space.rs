//! Finds the region of a key at a time.
//!
//! The bounds that were ever reported divide the keys into intervals, each with its regions over
//! time. A key's region gets a higher version with every split and merge, so the late report of a
//! lagging replica changes nothing. Runs that recorded no versions rely on the client's attempts.

use crate::{fact::Fact, series::Series};
use proto::{
    keys::{KeyMode, decode_first},
    kvrpcpb::ApiVersion,
};
use run_directory::{RunDirectory, plain_file};
use serde::Deserialize;
use std::collections::BTreeSet;

/// The limit on updates of intervals, whose number can be quadratic in the number of regions.
const UPDATES_MAX: usize = 10_000_000;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct KeySpace {
    /// None if no bounds are known.
    encoding: Option<(KeyMode, ApiVersion)>,
    intervals: Vec<Interval>,
    /// The regions that served a client's keys, in order of the keys.
    served: Vec<(Vec<u8>, Series<u64>)>,
    /// The region that served all of them, if there is one.
    only_region: Option<u64>,
}

#[derive(Debug, Clone, Default, PartialEq)]
struct Interval {
    start: Vec<u8>,
    version: u64,
    regions: Series<u64>,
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
        let reports = || facts.iter().filter_map(|it| Some((it.run_ns(), it.bounds()?)));
        let keys: BTreeSet<_> = reports().flat_map(|(_, it)| [&it.start.0, &it.end.0]).collect();
        let is_prefixed = |key: &&Vec<u8>| {
            decode_first(key).is_some_and(|it| it.0.len() > 4 && it.0.starts_with(&mode.prefix()))
        };
        let is_v2 = run.and_then(plans_v2).unwrap_or_else(|| keys.iter().any(is_prefixed));
        let interval = |key: &Vec<u8>| Interval { start: key.clone(), ..Interval::default() };
        let mut intervals: Vec<_> = keys.into_iter().map(interval).collect();
        let (mut updates, mut known) = (0, BTreeSet::new());
        for (at_ns, bounds) in reports() {
            let place = |key: &Vec<u8>| intervals.partition_point(|it| it.start < *key);
            let from = place(&bounds.start.0);
            let to = if bounds.end.0.is_empty() { intervals.len() } else { place(&bounds.end.0) };
            if from >= to || bounds.version > 0 && !known.insert((bounds.version, from, to)) {
                continue;
            }
            updates += to - from;
            if updates > UPDATES_MAX {
                return false;
            }
            for interval in &mut intervals[from..to] {
                if bounds.version > interval.version || interval.version == 0 {
                    interval.version = bounds.version;
                    interval.regions.set(at_ns, bounds.id);
                }
            }
        }
        let api = if is_v2 { ApiVersion::V2 } else { ApiVersion::V1 };
        (self.encoding, self.intervals) = ((updates > 0).then_some((mode, api)), intervals);
        true
    }

    pub fn region_of(&self, key: &[u8], at_ns: u64) -> Option<u64> {
        let interval = self.encoding.and_then(|(mode, api)| {
            let key = mode.in_regions(api, key);
            self.intervals[..self.intervals.partition_point(|it| it.start <= key)].last()
        });
        let exact = interval.filter(|it| it.version > 0).and_then(|it| it.regions.at(at_ns));
        exact
            .or_else(|| self.served_by(key, at_ns))
            .or_else(|| interval?.regions.at_or_first(at_ns))
            .copied()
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
