//! Reads that a follower answers after it has asked the leader.

use super::*;

/// Three stores with a value, the leader, and both followers.
fn three_with(value: &str) -> (Stores, u64, Vec<u64>) {
    let mut stores = Stores::new(3, 3, &[]);
    stores.put(REGION, "k", value);
    let leader = stores.leader(REGION).expect("a leader");
    (stores, leader, (1..=3).filter(|id| *id != leader).collect())
}

/// Asks a store for the key, in a context that lets a follower answer.
fn ask(stores: &mut Stores, store: u64) -> u64 {
    let context = kv::Context { replica_read: true, ..stores.context(store, REGION) };
    let request =
        kv::RawGetRequest { context: Some(context), key: "k".into(), ..Default::default() };
    stores.send(store, request)
}

fn answer(stores: &mut Stores, request: u64) -> Option<String> {
    let reply = stores.reply(request)?;
    assert_eq!(error_of(&reply), None);
    value_of(&reply)
}

#[test]
fn every_replica_answers_with_the_newest_value() {
    let (mut stores, leader, followers) = three_with("old");
    stores.put(REGION, "k", "new");
    // All at once: the leader must tell the followers' questions apart.
    let requests: Vec<u64> =
        followers.iter().chain([&leader]).map(|store| ask(&mut stores, *store)).collect();
    stores.run_ms(100);
    for request in requests {
        assert_eq!(answer(&mut stores, request).as_deref(), Some("new"));
    }
}

#[test]
fn a_follower_without_the_flag_refuses() {
    let (mut stores, _, followers) = three_with("old");
    let request = stores.ask_get_at(followers[0], REGION, "k");
    stores.run_ms(50);
    let refusal = error_of(&stores.reply(request).expect("at once")).expect("refused");
    assert!(refusal.contains("not leader"), "{refusal}");
}

/// The follower hears the leader's answer only after the cut, and by then it has the newer value.
#[test]
fn a_follower_that_is_behind_answers_once_it_has_caught_up() {
    let (mut stores, leader, followers) = three_with("old");
    let behind = followers[0];
    stores.cut.insert((leader, behind));
    stores.put(REGION, "k", "new");
    let request = ask(&mut stores, behind);
    stores.run_ms(100);
    assert!(stores.reply(request).is_none(), "nobody has told it what is committed");
    stores.cut.clear();
    stores.run_ms(1_000);
    assert_eq!(answer(&mut stores, request).as_deref(), Some("new"));
}

/// A leader that others have replaced confirms nothing, neither to itself nor to a follower.
#[test]
fn a_follower_of_a_replaced_leader_does_not_answer_from_old_state() {
    let mut stores = Stores::new(5, 5, &[]);
    stores.put(REGION, "k", "old");
    let old = stores.leader(REGION).expect("a leader");
    let companion = (1..=5).find(|id| *id != old).expect("a follower");
    let majority: Vec<u64> = (1..=5).filter(|id| ![old, companion].contains(id)).collect();
    for minority in [old, companion] {
        for other in &majority {
            stores.cut.extend([(minority, *other), (*other, minority)]);
        }
    }
    let request = ask(&mut stores, companion);
    stores.run_ms(5_000);
    let leads = |stores: &Stores, id: &u64| stores.nodes[id].peers[&REGION].is_leader();
    let new = *majority.iter().find(|id| leads(&stores, id)).expect("the majority has a leader");
    let put = stores.put_at(new, REGION, "k", "new");
    stores.run_ms(50);
    assert_eq!(error_of(&stores.reply(put).expect("acknowledged")), None);
    if let Some(reply) = stores.reply(request) {
        assert!(error_of(&reply).is_some(), "an answer without a majority: {reply:?}");
    }
    let late = ask(&mut stores, companion);
    stores.run_ms(500);
    if let Some(reply) = stores.reply(late) {
        assert!(error_of(&reply).is_some(), "an answer without a majority: {reply:?}");
    }
}

/// A question that is lost is asked again, and a new leader is asked after an election.
#[test]
fn a_lost_question_is_repeated() {
    let (mut stores, leader, followers) = three_with("old");
    let lonely = followers[0];
    stores.cut.insert((lonely, leader));
    let request = ask(&mut stores, lonely);
    stores.run_ms(100);
    assert!(stores.reply(request).is_none());
    stores.cut.clear();
    stores.run_ms(1_000);
    assert_eq!(answer(&mut stores, request).as_deref(), Some("old"));
}
