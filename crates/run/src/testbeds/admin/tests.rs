//! The HTTP layer, against a stand-in on loopback: two members of PD and a store.

use super::*;
use episodes::admin::Round;
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::net::SocketAddr;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    net::{TcpListener, TcpStream},
    runtime::Runtime,
};

const STORE: usize = 3;
const HEADERS: &str = "connection: close\r\nlocation: /config";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Flaw {
    Ignores,
    CutsResponses,
    Redirects,
    HasNoLeader,
}

struct StandIn {
    flaw: Option<Flaw>,
    /// Members count from 1.
    leader: usize,
    batch_keys: Value,
}

impl StandIn {
    fn respond(&mut self, server: usize, request: &str, body: &[u8]) -> String {
        let has = |flaw| self.flaw == Some(flaw);
        let is_cut = has(Flaw::CutsResponses) && !body.is_empty();
        let (status, page) = match (request, server == STORE) {
            ("GET /config", true) => (200, json!({ "gc": { "batch-keys": self.batch_keys } })),
            ("POST /config", true) if has(Flaw::Redirects) => (302, Value::Null),
            ("POST /config", true) if has(Flaw::Ignores) || is_cut => (200, Value::Null),
            ("POST /config", true) => {
                let change: Value = serde_json::from_slice(body).expect("JSON");
                self.batch_keys = change["gc.batch-keys"].clone();
                (200, Value::Null)
            }
            ("GET /pd/api/v1/config", false) => (200, json!({ "member": server })),
            ("GET /pd/api/v1/leader", false) if has(Flaw::HasNoLeader) => (200, Value::Null),
            ("GET /pd/api/v1/leader", false) => {
                (200, json!({ "name": format!("pd{}", self.leader), "member_id": self.leader }))
            }
            ("POST /pd/api/v1/leader/resign", false) => {
                self.leader = self.leader % 2 + 1;
                (200, Value::Null)
            }
            _ => (404, Value::Null),
        };
        let length = page.to_string().len() + usize::from(is_cut);
        format!("HTTP/1.1 {status} X\r\n{HEADERS}\r\ncontent-length: {length}\r\n\r\n{page}")
    }
}

async fn serve(stream: TcpStream, server: usize, state: &Mutex<StandIn>) -> std::io::Result<()> {
    let (mut stream, mut head) = (BufReader::new(stream), String::new());
    while stream.read_line(&mut head).await? > "\r\n".len() {}
    let length = head.lines().find_map(|it| it.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).await?;
    let request = head.split(" HTTP/").next().unwrap_or_default();
    let response = state.lock().respond(server, request, &body);
    stream.write_all(response.as_bytes()).await
}

/// The servers end with the runtime.
fn stand_in(runtime: &Runtime, flaw: Option<Flaw>) -> Ports {
    let state = Arc::new(Mutex::new(StandIn { flaw, leader: 2, batch_keys: 512.into() }));
    let [first, second, store]: [SocketAddr; 3] = [1, 2, STORE].map(|server| {
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("a port");
        let (address, state) = (listener.local_addr().expect("an address"), Arc::clone(&state));
        runtime.spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                serve(stream, server, &state).await.expect("served");
            }
        });
        address
    });
    let store =
        json!({ "name": "", "addr": first, "status-addr": store, "data-dir": "", "log": "" });
    let stores = vec![serde_json::from_value(store).expect("an entry")];
    let members = vec![first.to_string(), second.to_string()];
    let pd = PdHttp::of_members(&members, RESPONSE_WITHIN, None).expect("a client");
    Ports::new(pd, members, stores, runtime.handle()).expect("ports")
}

#[test]
fn only_a_change_with_a_complete_acknowledgement_must_read_back() {
    let runtime = Runtime::new().expect("a runtime");
    for (flaw, compared, failures) in [
        (None, 1, 0),
        (Some(Flaw::Ignores), 1, 1),
        (Some(Flaw::CutsResponses), 0, 0),
        (Some(Flaw::Redirects), 0, 0),
    ] {
        let mut ports = stand_in(&runtime, flaw);
        let mut round = Round::begin(&mut ports, 1).expect("readable");
        round.change(&mut ports);
        let (count, reports) = round.conclude(&mut ports).0.reports().expect("well formed");
        assert_eq!((count, reports.len()), (compared, failures), "{flaw:?}");
        assert!(ports.send(&Server::Store.get("config")).text.contains("512"), "{flaw:?}");
    }
}

#[test]
fn settings_come_only_from_the_leader_and_an_election_needs_one() {
    let (runtime, config) = (Runtime::new().expect("a runtime"), Server::Pd.get("config"));
    let mut ports = stand_in(&runtime, None);
    assert_eq!(ports.send(&config).text, r#"{"member":2}"#);
    runtime.block_on(ports.elect()).expect("another leader");
    assert_eq!(ports.send(&config).text, r#"{"member":1}"#);

    let mut ports = stand_in(&runtime, Some(Flaw::HasNoLeader));
    assert_eq!(ports.send(&config).status, 503);
    assert!(runtime.block_on(ports.elect()).is_err());
}
