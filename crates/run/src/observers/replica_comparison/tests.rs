//! The comparison against scripted replicas, in virtual time.

use super::*;
use futures::FutureExt;
use std::sync::atomic::{AtomicU32, Ordering};

/// Compares two regions with one key each, `a` and `m`. The script gets the number of the read and
/// a store, and returns that store's value: empty for none, `None` if it does not respond.
async fn compared(script: fn(u32, u64) -> Option<String>) -> ReplicaComparison {
    let reads = AtomicU32::new(0);
    let read = |start: Key| {
        let number = reads.fetch_add(1, Ordering::Relaxed);
        let page = |store| {
            let value = script(number, store).ok_or_else(|| "no response".to_owned())?;
            let entry = (start.clone(), ReplicaEntry::Value(Text(value.clone().into())));
            Ok([entry].into_iter().filter(|_| !value.is_empty()).collect())
        };
        let (region, until) = if start == b"a" { (10, b"m") } else { (20, b"z") };
        let pages = (1..=3).map(|store| (store, page(store))).collect();
        std::future::ready(Ok(ReplicaPages { region, leader: 1, until: until.to_vec(), pages }))
            .boxed()
    };
    compare(&read, (b"a".to_vec(), b"z".to_vec()), &|| Duration::from_secs(10)).await
}

fn equal() -> ReplicaComparison {
    ReplicaComparison { regions: 2, replicas: 6, keys: 2, ..ReplicaComparison::default() }
}

#[tokio::test(start_paused = true)]
async fn a_follower_that_lacks_a_key_is_found() {
    let found = compared(|_, store| Some(if store == 3 { "" } else { "v" }.into())).await;
    let value = || ReplicaEntry::Value(Text(b"v".to_vec()));
    assert_eq!(found.differing_keys, 2);
    assert_eq!(
        found.differences[0].replicas,
        [(1, value()), (2, value()), (3, ReplicaEntry::Absent)]
    );
}

#[tokio::test(start_paused = true)]
async fn late_writes_and_passing_errors_are_no_difference() {
    // Writes land between the replicas' reads in each of the first four rounds.
    let late = |read: u32, store| Some((read + u32::from(store == 3)).min(4).to_string());
    assert_eq!(compared(late).await, equal());
    assert_eq!(compared(|read, store| (read > 4 || store != 2).then(|| "v".into())).await, equal());
}

#[tokio::test(start_paused = true)]
async fn what_cannot_be_read_is_not_compared() {
    let places = |found: &ReplicaComparison| -> Vec<_> {
        found.not_compared.iter().map(|it| (it.region, it.store)).collect()
    };
    let down = compared(|_, store| (store != 2).then(|| "v".into())).await;
    assert_eq!((down.replicas, down.differing_keys), (4, 0));
    assert_eq!(places(&down), [(Some(10), Some(2)), (Some(20), Some(2))]);

    let alone = compared(|_, store| (store == 1).then(|| "v".into())).await;
    assert_eq!((alone.regions, alone.replicas, alone.keys), (0, 0, 0));

    let changing = compared(|read, store| Some(format!("{read}-{store}"))).await;
    assert_eq!((changing.replicas, changing.differing_keys), (0, 0));
    assert_eq!(places(&changing), [(Some(10), None), (Some(20), None)]);
}

#[tokio::test(start_paused = true)]
async fn many_broken_regions_share_the_time_for_retries() {
    let read = |start: Key| {
        let pages = [(start[0].into(), Err("no response".into()))].into();
        let page = ReplicaPages { region: 10, leader: 1, until: vec![start[0] + 1], pages };
        std::future::ready(Ok(page)).boxed()
    };
    let (began, time) = (Instant::now(), Duration::from_secs(5));
    let found = compare_within(&read, (vec![0], vec![20]), &|| time, time * 2).await;
    assert!(began.elapsed() < time * 3);
    assert_eq!(found.not_compared.last().map(|it| it.region), Some(None), "the rest is named");
}

/// Compares 200 pages that each take a second and have no keys, until PD fails at one of them.
async fn slowly(fails_at: u8) -> ReplicaComparison {
    let read = move |start: Key| {
        async move {
            sleep(Duration::from_secs(1)).await;
            let pages = (1..=3).map(|store| (store, Ok(BTreeMap::new()))).collect();
            let page = ReplicaPages { region: 10, leader: 1, until: vec![start[0] + 1], pages };
            if start[0] == fails_at { Err("PD did not respond".into()) } else { Ok(page) }
        }
        .boxed()
    };
    compare(&read, (vec![0], vec![200]), &|| Duration::from_secs(10)).await
}

#[tokio::test(start_paused = true)]
async fn a_long_range_is_compared_to_its_end() {
    let expected = ReplicaComparison { regions: 1, replicas: 3, ..ReplicaComparison::default() };
    assert_eq!(slowly(u8::MAX).await, expected);
}

#[tokio::test(start_paused = true)]
async fn an_error_of_pd_is_recorded_wherever_it_ends_the_comparison() {
    for at in [0, 100, 199] {
        let found = slowly(at).await;
        let [rest] = &found.not_compared[..] else { panic!("{found:?}") };
        assert_eq!((rest.region, rest.store), (None, None));
        assert!(rest.reason.ends_with("PD did not respond"), "{}", rest.reason);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lagging_follower_differs_only_if_it_does_not_catch_up_in_a_healthy_cluster() {
    for (lag_s, is_healthy, expected) in
        [(9, true, (1, 0)), (99, true, (1, 1)), (99, false, (0, 0))]
    {
        let began = Instant::now();
        let read = |start: Key| {
            let page = |store| {
                let entry = (start.clone(), ReplicaEntry::Value(Text(b"v".to_vec())));
                let has_applied = store == 1 || began.elapsed().as_secs() >= lag_s;
                (store, Ok(has_applied.then_some(entry).into_iter().collect()))
            };
            let (until, pages) = (b"z".to_vec(), [1, 2].map(page).into());
            std::future::ready(Ok(ReplicaPages { region: 1, leader: 1, until, pages })).boxed()
        };
        let range = (b"a".to_vec(), b"z".to_vec());
        let found = compare_lagging(&read, range, &|| Duration::from_secs(10), is_healthy).await;
        assert_eq!((found.keys, found.differing_keys), expected);
        assert_eq!(found.not_compared.is_empty(), is_healthy);
    }
}
