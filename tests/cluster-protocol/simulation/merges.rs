//! Regions merge by PD's order, also after leaders have moved and merges were rolled back.

use super::*;

/// The region that begins with a key.
fn from(simulation: &Simulation, key: &[u8]) -> Option<SimulatedRegion> {
    simulation.regions().into_iter().find(|it| it.region.start_key == key)
}

async fn split(simulation: &Simulation, region: u64, key: &[u8]) {
    simulation.split(region, vec![key.to_vec()]).await.expect("a split");
    eventually("a split", async || from(simulation, key).is_some()).await;
}

fn version(region: &SimulatedRegion) -> u64 {
    region.region.region_epoch.expect("it has one").version
}

/// Begins a merge while the target has no leader, and splits the target.
async fn roll_back(simulation: &Simulation, source: &SimulatedRegion, target: &SimulatedRegion) {
    let (source_id, target_id) = (source.region.id, target.region.id);
    let followers = target.region.peers.iter().map(|peer| peer.store_id);
    let to = followers.clone().find(|store| Some(*store) != source.leader).expect("another store");
    if target.leader != Some(to) {
        simulation.transfer_leader(target_id, to).await.expect("a transfer");
        let start = &target.region.start_key;
        let there = async || from(simulation, start).and_then(|it| it.leader) == Some(to);
        eventually("the move", there).await;
    }
    simulation.pause(&[to]);
    simulation.merge(source_id, target_id).await.expect("an accepted merge");
    sleep(Duration::from_millis(200)).await;
    simulation.cancel_operator(source_id).await;
    let key = [&target.region.start_key[..], b"m"].concat();
    split(simulation, target_id, &key).await;
    eventually("the source goes on", async || {
        from(simulation, b"u").is_some_and(|it| version(&it) >= version(source) + 2)
    })
    .await;
    simulation.resume(&[to]);
}

#[test]
fn regions_merge_after_leaders_moved_and_merges_were_rolled_back() {
    // With three stores all regions are on the same ones.
    simulated_as(SimulationConfig { stores: 3, ..config(5) }, async |simulation| {
        whole(simulation).await;
        let regions = simulation.regions();
        let region = regions.iter().rfind(|it| it.region.start_key.as_slice() <= &b"u"[..]);
        let region = region.expect("it covers the key").region.id;
        split(simulation, region, b"u").await;
        split(simulation, region, b"v").await;
        for round in 0..4_u64 {
            let value = round.to_string();
            eventually("a put", async || put(simulation, "uk", &value).await).await;
            sleep(Duration::from_secs(3)).await;
            let source = from(simulation, b"u").expect("it is there");
            let target = from(simulation, &source.region.end_key).expect("it is there");
            roll_back(simulation, &source, &target).await;
            let there = async || get(simulation, "uk").await.as_ref() == Some(&value);
            eventually("the source's key is read", there).await;

            sleep(Duration::from_secs(3)).await;
            let target = from(simulation, &source.region.end_key).expect("it is there");
            simulation.merge(source.region.id, target.region.id).await.expect("an accepted merge");
            let gone = async || from(simulation, &source.region.end_key).is_none();
            eventually("the merge", gone).await;
            assert_eq!(from(simulation, b"u").map(|it| it.region.id), Some(target.region.id));
            let there = async || get(simulation, "uk").await.as_ref() == Some(&value);
            eventually("the source's key is read", there).await;
        }
    });
}
