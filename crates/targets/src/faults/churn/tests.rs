use super::*;
use client::pd_http::{Epoch, PdRegion};
use serde_json::json;
use std::collections::BTreeSet;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    net::TcpListener,
};

/// PD's schedulers and their settings. Any other request, such as one to cancel an operator, fails.
#[derive(Debug, Clone, PartialEq)]
struct Pd {
    settings: Value,
    stored: BTreeSet<String>,
    running: BTreeSet<String>,
    /// The number of requests until it has no leader.
    requests_left: usize,
}

impl Pd {
    fn respond(&mut self, request: &str, body: &Value) -> Result<Value, u16> {
        self.requests_left = self.requests_left.checked_sub(1).ok_or(503_u16)?;
        match request {
            "GET config/schedule" => {
                let kinds = self.stored.iter().map(|it| it.trim_end_matches("-scheduler"));
                let mut page = self.settings.clone();
                page["schedulers-v2"] = kinds.map(|it| json!({ "type": it })).collect();
                return Ok(page);
            }
            "GET schedulers" => return Ok(json!(self.running)),
            "GET regions" => return Ok(json!({ "regions": [] })),
            "GET operators" | "GET /metrics" => {}
            "POST config/schedule" => {
                self.settings.as_object_mut().unwrap().extend(body.as_object().unwrap().clone());
            }
            "POST schedulers" => {
                self.running.insert(body["name"].as_str().unwrap().into());
                self.stored.extend(self.running.clone());
            }
            other => {
                let name = other.strip_prefix("DELETE schedulers/").ok_or(400_u16)?;
                self.running.take(name).ok_or(404_u16)?;
                self.stored.remove(name);
            }
        }
        Ok(Value::Null)
    }
}

async fn serve(listener: TcpListener, pd: Arc<Mutex<Pd>>) {
    while let Ok((stream, _)) = listener.accept().await {
        let (mut stream, mut head) = (BufReader::new(stream), String::new());
        while stream.read_line(&mut head).await.unwrap() > 2 {}
        let length = head.lines().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        stream.read_exact(&mut body).await.unwrap();
        let request = head.split(" HTTP").next().unwrap().replace("/pd/api/v1/", "");
        let page = pd.lock().respond(&request, &serde_json::from_slice(&body).unwrap_or_default());
        let (status, page) = page.map_or_else(|status| (status, Value::Null), |it| (200, it));
        let response = format!("HTTP/1.1 {status} \r\nconnection: close\r\n\r\n{page}");
        stream.write_all(response.as_bytes()).await.unwrap();
    }
}

/// The user has added one of the random schedulers.
fn original() -> Pd {
    let running =
        BTreeSet::from(["balance-leader-scheduler", "shuffle-leader-scheduler"].map(String::from));
    let settings = json!({
        "leader-schedule-limit": 0, "region-schedule-limit": 2048, "merge-schedule-limit": 2,
        "hot-region-cache-hits-threshold": 3,
        "store-limit": { "1": { "add-peer": 15, "remove-peer": 7.5 } },
    });
    Pd { settings, stored: running.clone(), running, requests_left: usize::MAX }
}

async fn churning() -> (Churner, Arc<Mutex<Pd>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, pd) =
        (listener.local_addr().unwrap().to_string(), Arc::new(Mutex::new(original())));
    tokio::spawn(serve(listener, Arc::clone(&pd)));
    let client = PdHttp::new(&address, Duration::from_secs(30)).unwrap();
    let churner = Churner::new(client, vec![address]);
    churner.prepare().await.unwrap();
    churner.advance(&SplitPoints::new(&[], vec![1]), 0).await.unwrap();
    (churner, pd)
}

#[tokio::test]
async fn pd_churns_rests_and_is_restored() {
    let (churner, pd) = churning().await;
    assert_eq!(pd.lock().running.len(), 4);
    assert_eq!(pd.lock().settings["store-limit"]["1"]["remove-peer"], 6_000);
    assert_ne!(pd.lock().settings["merge-schedule-limit"], 0);
    assert!(churner.rest().await.unwrap());
    assert_eq!(pd.lock().settings["merge-schedule-limit"], 0);
    assert!(churner.restore().await.unwrap());
    assert_eq!(Pd { requests_left: usize::MAX, ..pd.lock().clone() }, original());
}

#[tokio::test]
async fn an_election_at_any_step_of_healing_leaves_no_scheduler_to_load_later() {
    for requests_left in 0..7 {
        let (churner, pd) = churning().await;
        pd.lock().requests_left = requests_left;
        churner.restore().await.expect_err("PD has no leader");
        pd.lock().running.clear();
        pd.lock().requests_left = usize::MAX;
        // The next run must not take what is left for PD's own settings.
        churner.prepare().await.unwrap();
        assert!(churner.restore().await.unwrap());
        let Pd { settings, stored, .. } = pd.lock().clone();
        assert_eq!((settings, stored), (original().settings, original().stored));
    }
}

/// The regions with these bounds. Each has its first byte for an id.
fn regions(bounds: impl IntoIterator<Item = u8>) -> Vec<PdRegion> {
    let starts: Vec<Key> =
        [vec![]].into_iter().chain(bounds.into_iter().map(|it| vec![it])).collect();
    let region = |(index, start): (usize, &Key)| PdRegion {
        id: start.first().copied().unwrap_or(0).into(),
        start_key: start.clone(),
        end_key: starts.get(index + 1).cloned(),
        epoch: Epoch::default(),
        peers: Vec::new(),
        leader: None,
        pending_peers: Vec::new(),
        keys: 0,
    };
    starts.iter().enumerate().map(region).collect()
}

#[test]
fn splits_stay_in_the_workload_are_bounded_and_mostly_spare_merges() {
    let keys: Vec<Key> = (100..200).map(|it| vec![it]).collect();
    let (points, mut bounds) = (SplitPoints::new(&keys, vec![200]), BTreeSet::from([7]));
    for seed in 0..100 {
        let chosen = points.choose(&regions(bounds.clone()), &[], seed);
        assert!(chosen.iter().all(|it| (100..=200).contains(&it[0]) && bounds.insert(it[0])));
    }
    assert_eq!(bounds.len(), 17);
    let merge = ["random-merge {merge: region 0 to 7} (kind:merge, region:7(2, 5)".to_owned()];
    let spoilt = (0..100).flat_map(|seed| points.choose(&regions([7]), &merge, seed)).count();
    assert!((1..30).contains(&spoilt), "{spoilt}");
}

fn page(started_s: u64, kind: &str, count: u64) -> String {
    format!(
        "pd_schedule_operators_count{{event=\"create\",type=\"{kind}\"}} 999\n\
         pd_schedule_operators_count{{event=\"finish\",type=\"{kind}\"}} {count}\n\
         process_start_time_seconds {started_s}\n"
    )
}

#[test]
fn counts_leave_out_earlier_runs_and_survive_restarts() {
    let mut counter = Counter::default();
    for (pages, moves) in [
        ([Some((10, 50)), None], 0),
        ([Some((10, 53)), Some((10, 70))], 3),
        ([None, Some((10, 74))], 7),
        ([Some((40, 60)), Some((10, 74))], 67),
    ] {
        let text = |(started_s, count)| page(started_s, "shuffle-region-scheduler", count);
        counter.observe_metrics(&pages.map(|it| it.map(text)));
        assert_eq!(counter.counts().replica_moves, moves);
    }
}

#[test]
fn a_merge_counts_only_if_a_region_is_gone() {
    let mut counter = Counter::default();
    for count in [0, 5] {
        counter.observe_metrics(&[Some(page(1, "random-merge", count))]);
    }
    counter.observe_regions(&regions([1, 2]));
    counter.observe_regions(&regions([1, 2])[1..]);
    assert_eq!(counter.counts().merges, 0);
    counter.observe_regions(&regions([2]));
    assert_eq!(counter.counts().merges, 1);
}
