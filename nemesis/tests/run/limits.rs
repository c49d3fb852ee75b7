//! A schedule stays within its limits, whatever the cluster does.

use super::{Fake, Notes, pause, planned, sized};
use nemesis::{Deck, FaultRecord, Limits, Options, Pace, Scheduled, Verb, Who, run_with};
use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};

fn needed(faults: &[Scheduled]) -> Limits {
    Limits::of_faults(faults, (6, 3), &|_| 1)
}

fn overlapping(fault: Scheduled) -> Scheduled {
    Scheduled { overlaps: true, ..fault }
}

/// Also returns the most stores that the cluster had down at once.
async fn run(fake: Fake, faults: &[Scheduled], limits: Limits) -> (Vec<FaultRecord>, usize) {
    let (fake, (_switch, stop)) = (Arc::new(fake), watch::channel(false));
    let notes = Arc::new(Notes::new());
    let mut run = run_with(
        faults,
        Options { limits: Some(limits), ..Options::default() },
        Arc::clone(&fake) as _,
        notes,
        stop,
    );
    let mut most = 0;
    loop {
        tokio::select! {
            biased;
            report = &mut run => {
                assert!(report.unhealed.is_empty() && fake.now().down.is_empty());
                return (report.records, most);
            }
            () = sleep(Duration::from_millis(10)) => most = most.max(fake.now().down.len()),
        }
    }
}

fn length_ms(record: &FaultRecord) -> u64 {
    (record.ended_ns.expect("ended") - record.begun_ns.expect("begun")) / 1_000_000
}

#[test]
fn overlapping_faults_and_failure_domains_add_up() {
    let (one, two) = (planned(0, "kill-one", 30_000), pause(0, Who::Two, 500));
    assert_eq!((needed(&[one, two]).stores_down, needed(&[one, two]).fault_ms), (2, 32_000));
    assert_eq!(needed(&[one, overlapping(two), one]).stores_down, 3);
    assert_eq!(Limits::of_faults(&[one, overlapping(two)], (6, 3), &|_| 5).stores_down, 6);
    assert_eq!(needed(&[planned(0, "split", 0)]), Limits::default());
}

#[tokio::test(start_paused = true)]
async fn its_own_limits_take_nothing_from_a_schedule() {
    for (name, action) in [
        ("kill-all", Verb::Kill),
        ("pause-overlap", Verb::PauseOverlap { election_ms: 10_000, serve_ms: 1_000 }),
        ("kill-leader-last", Verb::KillLeaderLast { alone_ms: 1_000 }),
        ("hung-disk", Verb::HungDisk),
    ] {
        let faults = [sized(0, name, action, 3_000)];
        let unlimited = super::run_one(&Arc::new(Fake::of_six()), faults[0]).await;
        assert_eq!(run(Fake::of_six(), &faults, needed(&faults)).await.0, [unlimited]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_longer_fault_is_healed_at_the_limit_and_the_next_one_follows() {
    let faults = [pause(0, Who::One, 90_000), planned(0, "hung-disk", 90_000)];
    let (records, _) = run(Fake::of_six(), &faults, needed(&[pause(0, Who::One, 1_000)])).await;
    assert_eq!(records.iter().map(length_ms).collect::<Vec<_>>(), [3_000, 3_000]);
}

#[tokio::test(start_paused = true)]
async fn a_slow_pd_does_not_delay_the_healing() {
    let (fake, faults) = (Fake::of_six(), [pause(0, Who::One, 1_000)]);
    fake.now().pd_delay = Duration::from_secs(14);
    let (records, _) = run(fake, &faults, needed(&faults)).await;
    assert_eq!((length_ms(&records[0]), records[0].confirmed()), (3_000, true));
}

#[tokio::test(start_paused = true)]
async fn a_region_with_more_voters_than_announced_takes_no_more_stores_down() {
    let faults = [sized(0, "kill-leader-last", Verb::KillLeaderLast { alone_ms: 500 }, 500)];
    let of_two_voters = Limits::of_faults(&faults, (6, 2), &|_| 1);
    assert_eq!(run(Fake::of_six(), &faults, needed(&faults)).await.1, 3);
    assert_eq!(run(Fake::of_six(), &faults, of_two_voters).await.1, 2);
}

#[tokio::test(start_paused = true)]
async fn a_kill_of_a_zone_above_the_limit_kills_no_store() {
    let pace = Pace { pause_ms_min: 1_000, duration_ms: 10_000, ..Pace::default() };
    let faults = [Deck::parse(&["kill-zone"]).expect("known").deal(&pace)[0]];
    let mut limits = Limits::of_faults(&faults, (6, 3), &|_| 6);
    for (allowed, killed) in [(6, 6), (5, 0)] {
        limits.stores_killed = allowed;
        assert_eq!(run(Fake::of_six(), &faults, limits).await.1, killed);
    }
}
