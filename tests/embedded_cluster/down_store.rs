//! A store that stays away too long: PD calls it Disconnected, then Down, and moves its replicas to
//! a healthy store. When it comes back, its old peers learn that they were removed, and destroy
//! themselves.

use super::durability::{OP_TIMEOUT, client, lost, put_of};
use crate::place::{cluster::Cluster, until};
use ::client::{PdHttp, RawKv, RequestOutcome, pd_http::PdRegion};
use std::{
    collections::BTreeSet,
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};
use tokio::runtime::Runtime;

const STORES: u32 = 4;
const AWAY: &str = "store-2";
/// Shorter than the profile's minutes, longer than the two seconds until Disconnected.
const MAX_STORE_DOWN_TIME: &str = "6s";
/// The maximal number of tries of a write during an election.
const TRIES_MAX: u32 = 100;
const BETWEEN_TRIES: Duration = Duration::from_millis(200);

/// Sends `pd-ctl config set NAME VALUE`, as pd-ctl does.
fn set_config(pd: &str, name: &str, value: &str) {
    let body = format!("{{\"{name}\":\"{value}\"}}");
    let mut stream = TcpStream::connect(pd).expect("PD serves");
    let length = body.len();
    write!(
        stream,
        "POST /pd/api/v1/config HTTP/1.1\r\nHost: {pd}\r\nContent-Type: application/json\r\n\
         Content-Length: {length}\r\nConnection: close\r\n\r\n{body}"
    )
    .expect("PD listens");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("PD answers");
    assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
}

/// Returns the store that is not Up, with PD's word for its state.
fn not_up(runtime: &Runtime, pd: &PdHttp) -> Option<(u64, String)> {
    let stores = runtime.block_on(pd.stores()).ok()?;
    let away = stores.into_iter().find(|store| store.state != "Up")?;
    Some((away.id, away.state))
}

/// Returns the regions, if each has three voters and no other peers, all on other stores than
/// `away`.
fn whole_without(runtime: &Runtime, pd: &PdHttp, away: u64) -> Option<Vec<PdRegion>> {
    let regions = runtime.block_on(pd.regions()).ok()?;
    let whole = |region: &PdRegion| {
        let voters = region.voter_stores();
        region.peers.len() == 3 && voters.len() == 3 && !voters.contains(&away)
    };
    regions.iter().all(whole).then_some(regions)
}

async fn write(pd: &str, keys: &BTreeSet<String>) {
    let client = client(pd);
    for key in keys {
        let mut tries = 0;
        // A leader that a busy machine starved is replaced by another.
        while let failed @ (RequestOutcome::NotApplied(_) | RequestOutcome::Unknown(_)) =
            client.execute(&put_of(key), OP_TIMEOUT).await.outcome
        {
            tries += 1;
            assert!(tries < TRIES_MAX, "{key}: {failed:?}");
            tokio::time::sleep(BETWEEN_TRIES).await;
        }
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn replicas_of_a_store_that_is_down_move_away_and_its_old_peers_end_when_told() {
    let runtime = Runtime::new().expect("a runtime");
    let cluster = Cluster::up(&format!("--kv {STORES} --enable-ttl"));
    let pd = PdHttp::new(&cluster.pd, OP_TIMEOUT).expect("an address");
    let keys: BTreeSet<String> =
        (0..30).map(|n| format!("{}{n}", ["a", "s", "z"][n % 3])).collect();
    runtime.block_on(write(&cluster.pd, &keys));
    set_config(&cluster.pd, "max-store-down-time", MAX_STORE_DOWN_TIME);

    cluster.act("kill", &[AWAY]);
    let mut seen = Vec::new();
    let away = loop {
        let (id, state) = until("a store is not Up", || not_up(&runtime, &pd));
        let down = state == "Down";
        if seen.last() != Some(&state) {
            seen.push(state);
        }
        if down {
            break id;
        }
    };
    assert_eq!(seen, ["Disconnected", "Down"]);
    let regions = until("three voters elsewhere", || whole_without(&runtime, &pd, away));
    assert_eq!(regions.len(), 5);
    let lost = |cluster: &Cluster| runtime.block_on(lost(&cluster.pd, &keys));
    assert_eq!(lost(&cluster), Vec::<String>::new());

    // Balancing may have taken peers from the store while the cluster grew. The store is dead now,
    // so the number in its log does not grow before it starts again.
    let destroyed =
        || cluster.log_of(AWAY).lines().filter(|line| line.contains("is destroyed")).count();
    let before = destroyed();
    cluster.act("start", &[AWAY]);
    until("an old peer is destroyed", || (destroyed() > before).then_some(()));
    until("it is Up again", || not_up(&runtime, &pd).is_none().then_some(()));
    assert_eq!(lost(&cluster), Vec::<String>::new());
}
