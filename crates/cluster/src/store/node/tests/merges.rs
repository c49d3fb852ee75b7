//! Regions merge: on sound stores, with a store that missed it, against a change of the target, and
//! with a restart at every moment of it.

use super::*;
use proto::eraftpb::ConfChangeType::RemoveNode;

/// Three stores with two regions: up to `m`, and from there on. Returns the left one's id.
fn halves(defects: &[Defect]) -> (Stores, u64) {
    let mut stores = Stores::new(3, 3, defects);
    for key in ["a", "b", "c", "d", "x", "y"] {
        stores.put(REGION, key, "old");
    }
    let left = split_at(&mut stores, REGION, "m");
    stores.await_leader(left);
    stores.run_ms(1_000);
    (stores, left)
}

fn split_at(stores: &mut Stores, region: u64, key: &str) -> u64 {
    let keys = vec![key.as_bytes().to_vec()];
    let split = pdpb::SplitRegion { policy: pdpb::CheckPolicy::Usekey as i32, keys };
    let operator =
        pdpb::RegionHeartbeatResponse { split_region: Some(split), ..Default::default() };
    stores.operate(region, operator);
    stores.splits_done.last().expect("it was split")[0].id
}

fn merge(stores: &mut Stores, source: u64, target: u64) {
    let leader = stores.leader(target).expect("the target has a leader");
    let target = stores.nodes[&leader].peers[&target].region().clone();
    let merge = Some(pdpb::Merge { target: Some(target) });
    stores.operate(source, pdpb::RegionHeartbeatResponse { merge, ..Default::default() });
}

fn lead(stores: &mut Stores, region: u64, store: u64) {
    let leader = stores.leader(region).expect("it has one");
    let members = stores.nodes[&leader].peers[&region].region().peers.clone();
    let peer = members.into_iter().find(|peer| peer.store_id == store);
    let transfer_leader = Some(pdpb::TransferLeader { peer, peers: Vec::new() });
    let operator = pdpb::RegionHeartbeatResponse { transfer_leader, ..Default::default() };
    stores.operate(region, operator);
    assert_eq!(stores.leader(region), Some(store));
}

fn version(stores: &Stores, region: u64) -> u64 {
    let leader = stores.leader(region).expect("it has one");
    let epoch = stores.nodes[&leader].peers[&region].region().region_epoch;
    epoch.expect("it has one").version
}

fn regions_on(stores: &Stores, store: u64) -> Vec<u64> {
    stores.nodes[&store].peers.keys().copied().collect()
}

#[test]
fn either_neighbour_takes_the_other_in_with_all_its_keys() {
    for into_the_left in [true, false] {
        let (mut stores, left) = halves(&[]);
        let (source, target) = if into_the_left { (REGION, left) } else { (left, REGION) };
        let (gone, changed) = (stores.context(1, source), stores.context(1, target));
        let versions = version(&stores, source).max(version(&stores, target));
        merge(&mut stores, source, target);
        stores.run_ms(500);
        for store in 1..=3 {
            assert_eq!(regions_on(&stores, store), [target], "store {store}");
            let of_source = stores.disks[&store]
                .keys()
                .filter(|key| key[0] != 2 && key[1..9] == source.to_be_bytes());
            assert_eq!(of_source.count(), 0, "nothing of the source is left on disk");
        }
        // The source's version has grown by its preparation.
        assert_eq!(version(&stores, target), versions + 2);
        for key in ["a", "d", "x", "y"] {
            assert_eq!(stores.get(target, key).as_deref(), Some("old"), "{key}");
        }
        let leader = stores.leader(target).expect("it has one");
        for (context, error) in [(gone, "region not found"), (changed, "epoch not match")] {
            let peer = context.peer.map(|peer| Peer { store_id: leader, ..peer });
            let members = stores.region(target).peers;
            let id = members.iter().find(|member| member.store_id == leader).expect("it leads").id;
            let peer = peer.map(|peer| Peer { id, ..peer });
            let request = kv::RawGetRequest {
                context: Some(kv::Context { peer, ..context }),
                key: b"a".to_vec(),
                ..Default::default()
            };
            let id = stores.send(leader, request);
            stores.run_ms(50);
            assert_eq!(stores.reply(id).as_ref().and_then(error_of), Some(error));
        }
    }
}

/// A store misses the source's last writes and the merge, and leads afterwards.
fn value_on_a_store_that_was_away(defects: &[Defect]) -> Option<String> {
    let (mut stores, left) = halves(defects);
    for region in [REGION, left] {
        lead(&mut stores, region, 1);
    }
    for other in 1..=2 {
        stores.cut.extend([(3, other), (other, 3)]);
    }
    stores.put(left, "a", "new");
    merge(&mut stores, left, REGION);
    stores.run_ms(300);
    assert_eq!(regions_on(&stores, 1), [REGION]);
    assert_eq!(regions_on(&stores, 3), [REGION, left]);
    stores.cut.clear();
    stores.run_ms(3_000);
    assert_eq!(regions_on(&stores, 3), [REGION], "its source is taken in");
    lead(&mut stores, REGION, 3);
    stores.get(REGION, "a")
}

#[test]
fn a_store_that_was_away_gets_the_sources_last_writes_with_the_merge() {
    assert_eq!(value_on_a_store_that_was_away(&[]).as_deref(), Some("new"));
    let defects = [Defect::MergeBeforeCatchUp];
    assert_eq!(value_on_a_store_that_was_away(&defects).as_deref(), Some("old"));
}

#[test]
fn a_snapshot_brings_the_merge_to_a_store_that_was_away_for_long() {
    let (mut stores, left) = halves(&[]);
    stores.paused.insert(3);
    stores.put(left, "a", "new");
    merge(&mut stores, left, REGION);
    for round in 0..4 * LOG_ENTRIES_KEPT {
        stores.put(REGION, "b", &round.to_string());
    }
    stores.inputs.get_mut(&3).expect("it exists").clear();
    stores.restart(3);
    stores.run_ms(8_000);
    assert_eq!(regions_on(&stores, 3), [REGION]);
    assert_eq!(stores.copy(3, REGION, "a").as_deref(), Some("new"));
    assert_eq!(stores.copy(3, REGION, "b"), Some((4 * LOG_ENTRIES_KEPT - 1).to_string()));
}

#[test]
fn what_is_left_of_a_merged_region_goes_with_the_target() {
    let (mut stores, left) = halves(&[]);
    for region in [REGION, left] {
        lead(&mut stores, region, 1);
    }
    stores.paused.insert(3);
    merge(&mut stores, left, REGION);
    stores.run_ms(2_500);
    let member = stores.region(REGION).peers.iter().find(|it| it.store_id == 3).copied();
    stores.change(REGION, RemoveNode, member.expect("it is a member"));
    stores.inputs.get_mut(&3).expect("it exists").clear();
    stores.restart(3);
    stores.run_ms(10_000);
    assert!(regions_on(&stores, 3).is_empty());
}

/// The target changes after the source was prepared. Returns the number of the source's keys
/// afterwards.
fn keys_after_a_rollback(defects: &[Defect]) -> usize {
    let (mut stores, left) = halves(defects);
    lead(&mut stores, left, 1);
    lead(&mut stores, REGION, 2);
    let before = version(&stores, left);
    // Store 2 leads the target and does not hear that the source is prepared.
    stores.cut.extend([(1, 2), (2, 1)]);
    merge(&mut stores, left, REGION);
    assert_eq!(version(&stores, left), before + 1);
    let id = stores.put_at(1, left, "a", "new");
    stores.run_ms(50);
    assert_eq!(stores.reply(id).as_ref().and_then(error_of), Some("merging"));
    split_at(&mut stores, REGION, "t");
    stores.cut.clear();
    stores.run_ms(1_500);
    assert_eq!(version(&stores, left), before + 2);
    let leader = stores.await_leader(left);
    let keys = stores.nodes[&leader].peers[&left].raw.store().data.len();
    stores.put(left, "a", "new");
    assert_eq!(stores.get(left, "a").as_deref(), Some("new"));
    keys
}

#[test]
fn a_source_goes_on_if_its_target_has_changed() {
    assert_eq!(keys_after_a_rollback(&[]), 4);
    assert_eq!(keys_after_a_rollback(&[Defect::ForgetfulRollback]), 2);
}

#[test]
fn a_restart_at_any_moment_leaves_a_merge_whole() {
    for moment in 0..60 {
        let (mut stores, left) = halves(&[]);
        stores.weather = Some(Dice(moment));
        let leader = stores.leader(REGION).expect("it has one");
        let target = stores.nodes[&leader].peers[&REGION].region().clone();
        let source = stores.leader(left).expect("it has one");
        let operator = pdpb::RegionHeartbeatResponse {
            region_id: left,
            region_epoch: stores.nodes[&source].peers[&left].region().region_epoch,
            merge: Some(pdpb::Merge { target: Some(target) }),
            ..Default::default()
        };
        stores.put_in(source, Input::Operator(Box::new(operator)));
        stores.run_ms(moment * 5);
        for store in 1..=3 {
            if moment % 4 == 0 || store == moment % 4 {
                stores.restart(store);
            }
        }
        stores.run_ms(6_000);
        stores.weather = None;
        stores.run_ms(3_000);
        let there = regions_on(&stores, 1);
        assert!(there == [REGION] || there == [REGION, left], "moment {moment}: {there:?}");
        for store in 2..=3 {
            assert_eq!(regions_on(&stores, store), there, "moment {moment}");
        }
        let region = if there.len() == 1 { REGION } else { left };
        stores.await_leader(region);
        assert_eq!(stores.get(region, "a").as_deref(), Some("old"), "moment {moment}");
    }
}
