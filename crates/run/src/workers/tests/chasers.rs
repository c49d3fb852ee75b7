//! Chasers on two stores, during a fault of one second.

use super::{
    super::{chase_requests::ChaseRequests, chasers::Addressee},
    *,
};
use nemesis::Region;

const FAULT: Duration = Duration::from_secs(1);

fn store(answer_after: Duration) -> Arc<Library> {
    Arc::new(Library { answer_after, ..Library::default() })
}

fn region(start_key: Key, end_key: Key) -> Region {
    let (voters, learners) = Default::default();
    Region { id: 1, start_key, end_key, version: 1, leader: Some(1), voters, learners }
}

/// The first store is the leader. The run goes on for as long again after the fault.
async fn chased(stores: [&Arc<Library>; 2]) -> Vec<Event> {
    let bench = bench(WorkloadName::YcsbA, Library::default(), vec![], None);
    let stores = stores.map(Arc::clone);
    let connect = move |to: Addressee| Arc::clone(&stores[usize::from(to.store == Some(2))]) as _;
    let chasers = Chasers::with(&bench.workers, Box::new(connect));
    chasers.begin(0, &region(vec![], vec![]), &[1, 2]);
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
    let cannot_write = |it: &Operation| match it {
        Operation::Cas { expected, .. } => expected.as_deref() == Some(b"never written"),
        other => other.is_read(),
    };
    assert!(invoked(&events).count() > 20 && invoked(&events).all(cannot_write));
}

/// Returns each turn's write, whether it is atomic, and the read after it, on a correct store.
fn turns(workload: &Workload, region: &Region) -> Vec<(Operation, bool, Operation)> {
    let (mut requests, store) = (ChaseRequests::new(workload), Library::default());
    let mut values = workload.generator(0);
    let turn = |turn| {
        let write = requests.write(region).expect("the region has keys");
        let operation = write.operation(|| values.fresh_value(1));
        let answer = store.apply(&operation);
        assert!(!matches!(answer, Answer::Cas { swapped: false, .. }), "{operation:?}");
        requests.wrote(&write, &operation, &Outcome::Ok(answer));
        (operation, write.is_atomic(), requests.read(region, turn).expect("a read"))
    };
    (0..600).map(turn).collect()
}

fn keys_of(operation: &Operation) -> Vec<Key> {
    match operation.clone() {
        Operation::Get { key }
        | Operation::Put { key, .. }
        | Operation::Delete { key }
        | Operation::Cas { key, .. } => vec![key],
        Operation::BatchGet { keys } | Operation::BatchDelete { keys } => keys,
        Operation::BatchPut { pairs } => pairs.into_iter().map(|(key, _)| key).collect(),
        Operation::Scan { start, end, .. } => {
            vec![start, end.expect("a bound").strip_suffix(&[0]).expect("a last key").to_vec()]
        }
        other => panic!("{other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn every_raw_operation_is_sent_and_none_changes_the_count_or_mixes_modes() {
    let workload = bench(WorkloadName::YcsbA, Library::default(), vec![], None).workers.workload;
    let (mut kinds, mut modes) = (BTreeSet::new(), BTreeMap::new());
    for (write, is_atomic, read) in turns(&workload, &region(vec![], vec![])) {
        let is_put = matches!(write, Operation::Put { .. } | Operation::BatchPut { .. });
        for key in keys_of(&write) {
            assert!(!workload.keys().contains(&key) || is_put && !is_atomic, "{write:?}");
            assert_eq!(*modes.entry(key).or_insert(is_atomic), is_atomic, "{write:?}");
        }
        assert!(is_atomic || !matches!(write, Operation::Cas { .. }));
        assert!(keys_of(&read).contains(&keys_of(&write).pop().expect("a key")), "{read:?}");
        if let [start, last] = &keys_of(&read)[..]
            && matches!(read, Operation::Scan { .. })
        {
            let covered = workload.keys().iter().filter(|it| (start..=last).contains(it));
            assert!(covered.count() <= 6, "{read:?}");
        }
        let is_reverse = matches!(read, Operation::Scan { reverse: true, .. });
        kinds.insert(format!("write {} {is_atomic}", write.name()));
        kinds.insert(format!("read {} {is_reverse}", read.name()));
    }
    // Four writes in both modes, a CAS that swaps, and five reads.
    assert_eq!(kinds.len(), 14, "{kinds:?}");
}

#[tokio::test(start_paused = true)]
async fn requests_stay_within_their_region() {
    let workload = bench(WorkloadName::YcsbA, Library::default(), vec![], None).workers.workload;
    let bounds = [vec![vec![]], workload.split_keys(4), vec![b"z".to_vec()]].concat();
    for pair in bounds.windows(2) {
        for (write, _, read) in turns(&workload, &region(pair[0].clone(), pair[1].clone())) {
            let keys = [keys_of(&write), keys_of(&read)].concat();
            assert!(keys.iter().all(|it| (&pair[0]..&pair[1]).contains(&it)), "{keys:?}");
        }
    }
}
