//! The tally and the trials, against clients and clusters that fail some requests.

use super::{recovery::Pool, *};
use client::RequestOutcome;
use findings::progress::{Progress, Scope};

type Picks = dyn Fn(&Operation, u64) -> bool + Send + Sync;

/// Fails the requests that a function picks by their number.
struct Flawed {
    fails: Box<Picks>,
    calls: AtomicU64,
}

fn flawed(fails: impl Fn(&Operation, u64) -> bool + Send + Sync + 'static) -> Flawed {
    Flawed { fails: Box::new(fails), calls: AtomicU64::new(0) }
}

impl RawKv for Flawed {
    fn execute<'a>(&'a self, operation: &'a Operation, _: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(async move {
            tokio::time::sleep(Duration::from_millis(10)).await;
            let outcome = if (self.fails)(operation, self.calls.fetch_add(1, Ordering::Relaxed)) {
                RequestOutcome::NotApplied(ClientError {
                    cause: Cause::Other,
                    message: "no".into(),
                })
            } else {
                RequestOutcome::Ok(Library::default().apply(operation))
            };
            Reply { outcome, attempts: Vec::new() }
        })
    }
}

/// Lets the workers work for ten seconds on two regions.
async fn work_on(mut bench: Bench) -> Bench {
    bench.workers.tally = Arc::new(Tally::new(bench.workers.workload.region_bounds(2)));
    bench.workers.tally.keep_streaks(Duration::from_secs(5));
    let (switch, stop) = watch::channel(false);
    let end = async {
        tokio::time::sleep(Duration::from_secs(10)).await;
        switch.send_replace(true);
    };
    tokio::join!(bench.workers.work(&stop), end);
    bench
}

async fn tried(busy: Flawed, control: Flawed) -> Vec<(String, Scope, Progress)> {
    let bench = work_on(bench(WorkloadName::Register, busy, Vec::new(), None)).await;
    let trials = Trials::new(&bench.workers, Some(&control)).of_suspects().await;
    trials.into_iter().map(|trial| (trial.request.clone(), trial.scope, trial.progress())).collect()
}

fn is_upper(key: &Key) -> bool {
    key[..] >= b"register:00010"[..]
}

#[tokio::test(start_paused = true)]
async fn a_client_is_blamed_for_the_kind_and_the_regions_that_only_it_fails() {
    let never = || flawed(|_, _| false);
    let wide_batches = || {
        flawed(|operation, _| {
            matches!(operation, Operation::BatchPut { pairs }
                if pairs.iter().any(|(key, _)| is_upper(key) != is_upper(&pairs[0].0)))
        })
    };
    let across = |progress| [("batch-put".to_owned(), Scope::Across, progress)];
    assert_eq!(tried(wide_batches(), never()).await, across(Progress::ClientFails));
    assert_eq!(tried(wide_batches(), wide_batches()).await, across(Progress::Unserved));

    let most_deletes = flawed(|operation, number| {
        matches!(operation, Operation::Delete { key } if is_upper(key)) && number % 4 > 0
    });
    let expected = ("delete".to_owned(), Scope::Part(2), Progress::ClientFails);
    assert_eq!(tried(most_deletes, never()).await, [expected]);
}

#[tokio::test(start_paused = true)]
async fn neither_an_outage_nor_occasional_failures_are_held_against_a_client() {
    assert_eq!(tried(flawed(|_, number| number % 9 == 0), flawed(|_, _| false)).await, []);
    let healed = Instant::now() + Duration::from_millis(9_900);
    let trials = tried(flawed(move |_, _| Instant::now() < healed), flawed(|_, _| false)).await;
    assert!(!trials.is_empty() && trials.iter().all(|trial| trial.2 == Progress::Succeeds));
}

#[tokio::test(start_paused = true)]
async fn outdated_routes_are_not_held_against_a_client() {
    let healed = Instant::now() + Duration::from_millis(10_100);
    // Afterwards it fails the first request for each key, as if the key's region had been merged.
    let routed = parking_lot::Mutex::new(std::collections::BTreeSet::new());
    let stale = flawed(move |operation, _| match operation {
        Operation::Get { key } => Instant::now() < healed || routed.lock().insert(key.clone()),
        _ => false,
    });
    let bench = work_on(bench(WorkloadName::Register, stale, Vec::new(), None)).await;
    tokio::time::sleep_until(healed).await;
    let trials = Trials::new(&bench.workers, None).of_suspects().await;
    assert!(!trials.is_empty());
    assert!(trials.iter().all(|trial| trial.failures() == 0), "{trials:?}");
}

#[tokio::test(start_paused = true)]
async fn instances_that_work_do_not_hide_one_that_keeps_failing_in_a_region() {
    let stuck = flawed(|operation, _| matches!(operation, Operation::Get { key } if is_upper(key)));
    let only_gets = |mut bench: Bench| {
        bench.workers.workload = bench.workers.workload.limited_to(|name| name == "get");
        bench
    };
    let pool = Pool(vec![Arc::new(flawed(|_, _| false)), Arc::new(stuck)]);
    let bench = work_on(only_gets(bench(WorkloadName::Register, pool, Vec::new(), None))).await;
    let streaks = bench.workers.tally.take_streaks();
    let streaks: Vec<_> = streaks.iter().map(|streak| &streak.failures).collect();
    let [streak] = streaks[..] else { panic!("{streaks:?}") };
    assert_eq!((streak.scope, streak.is_write, &*streak.error), (Scope::Part(2), false, "no"));
    assert!((10..=21).contains(&streak.sent_ns.len()), "{streak:?}");
}

#[tokio::test(start_paused = true)]
async fn a_failed_load_is_blamed_on_the_client_only_if_the_control_loads_the_key() {
    for (cluster_fails, expected) in [(false, Progress::ClientFails), (true, Progress::Unserved)] {
        let bench = bench(WorkloadName::YcsbA, flawed(|_, _| true), Vec::new(), None);
        let control = flawed(move |_, _| cluster_fails);
        let key = &bench.workers.workload.keys()[0];
        let trial = Trials::new(&bench.workers, Some(&control)).of_load(key).await;
        assert_eq!((&*trial.request, trial.progress()), ("put", expected));
    }
}
