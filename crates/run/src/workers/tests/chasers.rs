//! Chasers on two stores, during a fault of one second.

use super::*;
use nemesis::Region;

const FAULT: Duration = Duration::from_secs(1);

fn store(answer_after: Duration) -> Arc<Library> {
    Arc::new(Library { answer_after, ..Library::default() })
}

/// The first store is the leader. The run goes on for as long again after the fault.
async fn chased(stores: [&Arc<Library>; 2]) -> Vec<Event> {
    let bench = bench(WorkloadName::YcsbA, Library::default(), vec![], None);
    let stores = stores.map(Arc::clone);
    let connect = move |id: Option<u64>| Arc::clone(&stores[usize::from(id == Some(2))]) as _;
    let chasers = Chasers::with(&bench.workers, Box::new(connect));
    let (start_key, end_key, voters, learners) = Default::default();
    let region =
        Region { id: 1, start_key, end_key, version: 1, leader: Some(1), voters, learners };
    chasers.begin(0, &region, &[1, 2]);
    tokio::time::sleep(FAULT).await;
    chasers.healed(0);
    tokio::time::sleep(FAULT).await;
    chasers.finish().await;
    bench.events()
}

#[tokio::test(start_paused = true)]
async fn a_store_that_misses_the_others_writes_is_found() {
    let [leader, former] = [Duration::from_millis(4); 2].map(store);
    assert!(!is_valid(&chased([&leader, &former]).await));
}

#[tokio::test(start_paused = true)]
async fn stores_that_agree_are_valid_and_left_alone_soon_after_the_fault() {
    let both = store(Duration::from_millis(4));
    let events = chased([&both, &both]).await;
    assert!(is_valid(&events) && invoked(&events).count() > 40);
    let last = events.iter().rfind(|it| matches!(it.what, What::Invoke(_))).expect("a request");
    assert!((FAULT..FAULT * 3 / 2).contains(&Duration::from_nanos(last.time_ns)));
}

#[tokio::test(start_paused = true)]
async fn late_responses_are_awaited_while_further_requests_are_sent() {
    let paused = store(OP_TIMEOUT * 2);
    let events = chased([&paused, &paused]).await;
    let is_ok = |it: &Event| matches!(it.what, What::Complete(_, Outcome::Ok(_)));
    let first = events.iter().position(is_ok).expect("a response");
    assert!(invoked(&events[..first]).count() > 8);
    assert_eq!(events.iter().filter(|it| is_ok(it)).count(), invoked(&events).count());
    assert!(is_valid(&events));
}

#[tokio::test(start_paused = true)]
async fn a_store_that_rejects_reads_gets_no_writes() {
    let follower = Arc::new(Library { not_applied_every: Some(1), ..Library::default() });
    let events = chased([&follower, &follower]).await;
    assert!(invoked(&events).count() > 20 && invoked(&events).all(Operation::is_read));
}
