//! Requires every voter to apply a write that was made after healing.
//!
//! PD cannot show that. Its view is as old as the last heartbeat, and it calls a replica lagging
//! only once that needs a snapshot.
//!
//! Each look takes the regions and their voters from PD again, so they may split, merge and move
//! meanwhile. A region that PD lists for the first time gets a write of its own.

use super::look::{Look, from_pd};
use client::{
    DirectClient,
    direct::{Probe, ProbedRegion},
};
use futures::{FutureExt, StreamExt, stream};
use histories::Key;
use parking_lot::Mutex;
use proto::{keys::KeyMode, metapb::Region};
use std::{
    collections::BTreeMap,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};
use tokio::time::timeout;

const RESPONSE_WITHIN: Duration = Duration::from_secs(5);
const REGIONS_AT_ONCE: usize = 16;

pub(super) struct Voters<'a> {
    client: &'a DirectClient,
    mode: KeyMode,
    /// The timestamp of the next transactional probe.
    serial: &'a AtomicU64,
    /// By region id, the write that its voters must apply.
    writes: Mutex<BTreeMap<u64, Write>>,
    /// The regions whose voters all have, with their bounds at that time.
    caught_up: Mutex<Vec<Region>>,
}

#[derive(Debug, Clone, Copy)]
enum Write {
    /// A voter has it once it has applied this entry of the region's log.
    AtIndex(u64),
    /// The stores show no index, so they are embedded ones. A voter has it once it serves a replica
    /// read. Repeating such a read could crash real TiKV (tikv#20000).
    BeforeReplicaRead,
}

impl<'a> Voters<'a> {
    pub fn new(client: &'a DirectClient, mode: KeyMode, serial: &'a AtomicU64) -> Self {
        Self { client, mode, serial, writes: Mutex::default(), caught_up: Mutex::default() }
    }

    /// Describes the first voter of these key ranges that lacks its write. Any progress of that
    /// voter changes the description.
    pub async fn behind(&self, ranges: &[(Key, Key)]) -> Look {
        let mut regions = Vec::new();
        for (start, end) in ranges {
            let listed = self.client.probed_regions(self.mode, (start, end)).await;
            regions.extend(listed.map_err(from_pd)?);
        }
        regions.retain(|region| !self.has_caught_up(region.description()));
        let checks: Vec<_> = regions.iter().map(|region| self.check(region).boxed()).collect();
        let mut results = stream::iter(checks).buffered(REGIONS_AT_ONCE);
        while let Some(result) = results.next().await {
            if let Err(missing) = result {
                return Ok(Some(missing));
            }
        }
        Ok(None)
    }

    /// The parts of a region that has caught up count too, so that constant splits end the wait.
    fn has_caught_up(&self, region: &Region) -> bool {
        self.caught_up.lock().iter().any(|whole| contains(whole, region))
    }

    async fn check(&self, region: &ProbedRegion) -> Result<(), String> {
        let id = region.id();
        let known = self.writes.lock().get(&id).copied();
        let write = if let Some(write) = known {
            write
        } else {
            let write = self.write(region).await;
            let write = write.map_err(|why| format!("region {id} accepts no write: {why}"))?;
            self.writes.lock().insert(id, write);
            write
        };
        let [incoming, outgoing] = region.voters();
        for store in incoming.union(&outgoing) {
            self.confirm(region, *store, write).await.map_err(|why| {
                format!("the voter of region {id} on store-{store} lacks a write that was made after healing: {why}")
            })?;
        }
        self.caught_up.lock().push(region.description().clone());
        Ok(())
    }

    async fn write(&self, region: &ProbedRegion) -> Result<Write, String> {
        let leader = region.leader.ok_or("it has no leader")?;
        let before = self.applied_index(region, leader).await?;
        // Followers learn from the second write that the first is committed.
        for _ in 0..2 {
            let serial = self.serial.fetch_add(1, Ordering::Relaxed);
            self.probe(region, leader, Probe::Write(serial)).await?;
        }
        let Some(before) = before else { return Ok(Write::BeforeReplicaRead) };
        // No voter is asked for an entry that its leader does not show.
        if self.applied_index(region, leader).await? <= Some(before) {
            return Err(format!("its leader on store-{leader} stays at entry {before}"));
        }
        Ok(Write::AtIndex(before + 1))
    }

    async fn confirm(&self, region: &ProbedRegion, store: u64, write: Write) -> Result<(), String> {
        if let Write::AtIndex(index) = write
            && let Some(applied) = self.applied_index(region, store).await?
        {
            if applied < index {
                return Err(format!("it has applied entry {applied}, and needs {index}"));
            }
            return Ok(());
        }
        self.probe(region, store, Probe::FollowerRead).await
    }

    async fn applied_index(
        &self,
        region: &ProbedRegion,
        store: u64,
    ) -> Result<Option<u64>, String> {
        let response =
            timeout(RESPONSE_WITHIN, self.client.applied_index(store, region.id())).await;
        response.map_err(|_| "no response")?.map_err(|error| error.message)
    }

    async fn probe(&self, region: &ProbedRegion, store: u64, probe: Probe) -> Result<(), String> {
        let response = timeout(RESPONSE_WITHIN, self.client.probe(region, store, probe)).await;
        response.map_err(|_| "no response")?.map_err(|failure| failure.message)
    }
}

/// An empty end is no limit.
fn contains(whole: &Region, part: &Region) -> bool {
    whole.start_key <= part.start_key
        && (whole.end_key.is_empty() || !part.end_key.is_empty() && part.end_key <= whole.end_key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulate;
    use cluster::simulation::NetworkNode::Store;
    use plan::{
        Plan,
        config::{ClientName, Config},
    };
    use targets::observe::observed_cluster::ObservedCluster;
    use tokio::time::sleep;

    /// Returns the last of a few looks, or the first that finds nothing missing.
    async fn settled(voters: &Voters<'_>, ranges: &[(Key, Key)]) -> Look {
        for _ in 0..10 {
            if voters.behind(ranges).await == Ok(None) {
                break;
            }
            sleep(Duration::from_millis(500)).await;
        }
        voters.behind(ranges).await
    }

    #[tokio::test(start_paused = true)]
    async fn a_voter_that_gets_no_appends_is_behind_until_it_does_even_if_its_region_splits() {
        let mut config = Config::default();
        config.workload.client = ClientName::Direct;
        let plan = Plan::draw(config).expect("a plan");
        let stage = simulate::stage(&plan, "");
        let simulation = stage.cluster.simulation();
        let run = async {
            stage.prepare().await.expect("a healthy cluster");
            let (client, serial) = (stage.direct_library(), AtomicU64::new(1));
            let range = stage.counted_range();
            let ranges = [(range.start.into_bytes(), range.end.into_bytes())];
            let regions = client.probed_regions(KeyMode::Raw, (&ranges[0].0, &ranges[0].1)).await;
            let region = &regions.expect("regions")[0];
            let leader = region.leader.expect("a leader");
            let follower = region.stores().into_iter().rfind(|it| *it != leader).expect("a voter");

            simulation.cut(Store(leader), Store(follower));
            assert_eq!(stage.cluster.missing().await, None, "PD sees nothing");
            let voters = Voters::new(&client, KeyMode::Raw, &serial);
            let missing = voters.behind(&ranges).await.expect("a look").expect("a voter");
            assert!(missing.contains(&format!("on store-{follower} lacks a write")), "{missing}");

            simulation.undo_cut(Store(leader), Store(follower));
            let splits = stage.workload.split_keys(3);
            stage.cluster.split_at(&splits, Duration::from_mins(1)).await.expect("splits");
            assert_eq!(settled(&voters, &ranges).await, Ok(None));
        };
        tokio::select! {
            biased;
            () = run => {}
            () = simulation.run() => panic!("the simulation ended"),
        }
    }

    #[test]
    fn a_region_contains_its_parts_and_not_what_it_has_absorbed() {
        let region = |start: &str, end: &str| Region {
            start_key: start.into(),
            end_key: end.into(),
            ..Region::default()
        };
        let whole = region("b", "d");
        assert!(contains(&whole, &whole) && contains(&whole, &region("c", "d")));
        assert!(!contains(&whole, &region("a", "d")) && !contains(&whole, &region("b", "")));
        assert!(contains(&region("b", ""), &region("c", "")));
    }
}
