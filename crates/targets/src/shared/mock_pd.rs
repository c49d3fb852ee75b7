//! PD's HTTP API for a TiDB cluster of any size, which counts its traffic.
//!
//! Every region has voters on stores 1 to 3, by custom placement rules, and a pending learner on
//! the TiFlash store 4. Store 3 is being removed, and store 5 is down. The same address serves the
//! stores' status ports.

use client::{PdHttp, pd_http::to_hex};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::TcpListener,
};

/// The server. It runs until the test's runtime ends.
#[derive(Clone)]
pub struct MockPd {
    pub address: String,
    /// The path and the size of each response so far.
    pub traffic: Arc<Mutex<Vec<(String, usize)>>>,
    /// While set, every request fails with this HTTP status and message.
    pub failure: Arc<Mutex<Option<(u16, &'static str)>>>,
    /// Responses that replace the usual ones, by path.
    pub pages: Arc<Mutex<BTreeMap<String, Value>>>,
    regions: u64,
    stores: u64,
}

/// The first key of the region with id `number + 1`.
pub fn key(number: u64) -> Vec<u8> {
    format!("{number:06}").into_bytes()
}

impl MockPd {
    pub async fn start(regions: u64, stores: u64) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address").to_string();
        let mock = Self {
            address,
            traffic: Arc::default(),
            failure: Arc::default(),
            pages: Arc::default(),
            regions,
            stores,
        };
        tokio::spawn(mock.clone().serve(listener));
        mock
    }

    pub fn client(&self) -> PdHttp {
        PdHttp::new(&self.address, Duration::from_secs(30)).expect("a client")
    }

    async fn serve(self, listener: TcpListener) {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut line = String::new();
            let _ = BufReader::new(&mut stream).read_line(&mut line).await;
            let path = line.split(' ').nth(1).unwrap_or_default();
            let (status, body) = match *self.failure.lock() {
                Some((status, message)) => (status, message.to_owned()),
                None => (200, self.response(path.trim_start_matches("/pd/api/v1/")).to_string()),
            };
            self.traffic.lock().push((path.to_owned(), body.len()));
            let response = format!("HTTP/1.1 {status} \r\nconnection: close\r\n\r\n{body}");
            let _ = stream.write_all(response.as_bytes()).await;
        }
    }

    fn response(&self, path: &str) -> Value {
        let number =
            |name: &str| path.split(['?', '&']).find_map(|it| it.strip_prefix(name)?.parse().ok());
        if let Some(page) = self.pages.lock().get(path) {
            page.clone()
        } else if let Some(id) = number("store/") {
            self.store(id)
        } else if path == "stores" {
            json!({"stores": (1..=self.stores).map(|id| self.store(id)).collect::<Value>()})
        } else if path.starts_with("regions") {
            let range = number("key=").unwrap_or(0)..number("end_key=").unwrap_or(self.regions);
            let limit = number("limit=").unwrap_or(self.regions) as usize;
            json!({"regions": range.take(limit).map(region).collect::<Value>()})
        } else if path.starts_with("config/rules") {
            json!([{"role": "leader", "count": 1}, {"role": "follower", "count": 2},
                   {"role": "learner", "count": 1}])
        } else {
            json!({"max-replicas": 5})
        }
    }

    fn store(&self, id: u64) -> Value {
        let state = match id {
            3 => "Offline",
            5 => "Down",
            _ => "Up",
        };
        let engine = if id == 4 { "tiflash" } else { "tikv" };
        json!({"store": {"id": id, "status_address": self.address, "state_name": state,
                         "labels": [{"key": "engine", "value": engine}]}})
    }
}

fn region(number: u64) -> Value {
    let voter = |store: u64| json!({"store_id": store, "role_name": "Voter"});
    let learner = json!({"store_id": 4, "role_name": "Learner"});
    json!({
        "id": number + 1, "start_key": to_hex(&key(number)), "end_key": to_hex(&key(number + 1)),
        "peers": [voter(1), voter(2), voter(3), learner], "leader": voter(1),
        "pending_peers": [learner],
    })
}
