use super::*;
use crate::{
    ChurnCounts, Cluster, Deck, Fault, NemesisReport, Observer, Options, Pace, Pending,
    ProcessState, Region, Scheduled, SeenProcess, Server, Store, StoreId, run_with,
};
use futures::future::BoxFuture;
use parking_lot::Mutex;
use std::ops::Range;
use tokio::{sync::watch, time::Instant};

/// One region, whose operators take two seconds. It is its own observer.
struct Fake {
    start: Instant,
    pd_down_s: Range<u64>,
    counts: ChurnCounts,
    /// The calls that succeeded, each with its second.
    calls: Mutex<Vec<(&'static str, u64)>>,
}

impl Fake {
    fn call<T: Send + 'static>(&self, name: &'static str, response: T) -> Pending<'_, T> {
        let now_s = self.start.elapsed().as_secs();
        if self.pd_down_s.contains(&now_s) {
            return Box::pin(async { Err(TargetError::Failed("PD is down".into())) });
        }
        self.calls.lock().push((name, now_s));
        Box::pin(async { Ok(response) })
    }

    fn seconds_of(&self, name: &str) -> Vec<u64> {
        self.calls.lock().iter().filter(|it| it.0 == name).map(|it| it.1).collect()
    }
}

impl Cluster for Fake {
    fn stores(&self) -> Pending<'_, Vec<Store>> {
        self.call("stores", Vec::new())
    }

    fn regions(&self) -> Pending<'_, Vec<Region>> {
        let region = Region { leader: Some(1), voters: vec![1, 2, 3], ..Region::default() };
        self.call("regions", vec![region])
    }

    fn servers(&self) -> Pending<'_, Vec<Server>> {
        self.call("servers", Server::all(1, 1..=3))
    }

    fn resume_all_now(&self) {}

    fn churn(&self) -> Result<&dyn Churn, TargetError> {
        Ok(self)
    }

    fn pause(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.call("pause", seen(stores, ProcessState::Paused))
    }

    fn resume(&self, stores: Vec<StoreId>) -> Pending<'_, Vec<SeenProcess>> {
        self.call("resume", seen(stores, ProcessState::Running))
    }
}

fn seen(stores: Vec<StoreId>, state: ProcessState) -> Vec<SeenProcess> {
    stores
        .into_iter()
        .map(|store| SeenProcess { store, pid: None, state, signalled: None })
        .collect()
}

impl Churn for Fake {
    fn prepare(&self) -> Pending<'_, ()> {
        self.call("prepare", ())
    }

    fn advance(&self, _: u64) -> Pending<'_, ()> {
        self.call("advance", ())
    }

    fn rest(&self) -> Pending<'_, bool> {
        let now_s = self.start.elapsed().as_secs();
        self.call("rest", self.seconds_of("advance").iter().all(|it| it + 2 <= now_s))
    }

    fn count(&self) -> BoxFuture<'_, ChurnCounts> {
        Box::pin(async { self.counts })
    }

    fn restore(&self) -> Pending<'_, ()> {
        self.call("restore", ())
    }
}

impl Observer for Fake {
    fn record(&self, _: What) -> u64 {
        self.start.elapsed().as_nanos() as u64
    }

    fn acknowledged_writes(&self) -> u64 {
        0
    }

    fn waiting_writes(&self, _: Duration) -> u64 {
        0
    }
}

/// Runs churn for 20 s, and other faults from 5.5 s on.
async fn run(merges: u64, pd_down_s: Range<u64>, others: &[&str]) -> (Arc<Fake>, NemesisReport) {
    let counts = ChurnCounts { merges, splits: 5, leader_transfers: 9, replica_moves: 0 };
    let fake = Arc::new(Fake { start: Instant::now(), pd_down_s, counts, calls: Mutex::default() });
    let at = |ms, name: &str, length_ms| {
        Scheduled::new(ms, Fault::named(name).unwrap().lasting(length_ms), 1)
    };
    let mut schedule = vec![Scheduled { overlaps: true, ..at(0, "churn", 20_000) }];
    schedule.extend(others.iter().map(|name| at(5_500, name, 3_000)));
    let (_switch, stop) = watch::channel(false);
    let report = run_with(&schedule, Options::default(), fake.clone(), fake.clone(), stop).await;
    (fake, report)
}

#[tokio::test(start_paused = true)]
async fn it_goes_on_during_a_pause_and_rests_for_a_change_of_a_region() {
    let (fake, report) = run(1, 0..0, &["pause-leader"]).await;
    assert!(report.records.iter().all(crate::FaultRecord::confirmed), "{report:?}");
    assert_eq!((fake.seconds_of("pause"), fake.seconds_of("rest")[0]), (vec![5], 20));

    let (fake, _) = run(1, 0..0, &["split"]).await;
    assert_eq!(fake.seconds_of("regions")[0], 7);
    assert_eq!([5, 6, 8].map(|it| fake.seconds_of("advance").contains(&it)), [true, false, true]);
}

#[tokio::test(start_paused = true)]
async fn only_a_move_or_a_merge_confirms_it() {
    assert!(!run(0, 0..0, &[]).await.1.records[0].confirmed());
    let effect = run(1, 3..9, &[]).await.1.records[0].effects.join(", ");
    assert_eq!(effect, "0 replica moves, 1 merge, 5 splits, 9 leader transfers");
}

#[tokio::test(start_paused = true)]
async fn healing_outlasts_an_outage_of_pd_or_reports_its_failure() {
    for back_s in [50, 100] {
        let (fake, report) = run(1, 15..back_s, &[]).await;
        assert_eq!((fake.seconds_of("restore")[0], report.unhealed.len()), (back_s, 0));
    }
    let (_, report) = run(1, 15..u64::MAX, &[]).await;
    assert!(report.unhealed[0].starts_with("churn could not be stopped"), "{report:?}");
}

#[test]
fn it_changes_no_other_fault_of_a_seed_and_is_not_part_of_mix() {
    let pace = Pace { replicas: 3, pause_ms_max: 4_000, duration_ms: 60_000, ..Pace::default() };
    for other in ["none", "mix", "pause-one", "replicas", "pause-overlap", "kill@leader"] {
        let deal = |names: &[&str]| Deck::parse(names).unwrap().deal(&pace);
        let with = deal(&["churn", other]);
        assert_eq!((with[0].fault.name, &with[1..]), ("churn", &deal(&[other])[..]));
    }
}
