//! Regions, and a PD that never changes, for the audit's tests.

use client::{
    PdHttp,
    pd_http::{Epoch, PdPeer, PdRegion, PeerRole},
};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::TcpListener,
};

/// A region of all keys with voters on these stores, of which the first leads.
pub(super) fn region(id: u64, stores: &[u64]) -> PdRegion {
    let peer = |store: &u64| PdPeer { id: 100 + store, store_id: *store, role: PeerRole::Voter };
    PdRegion {
        id,
        start_key: Vec::new(),
        end_key: None,
        epoch: Epoch { conf_ver: 5, version: 2 },
        peers: stores.iter().map(peer).collect(),
        leader: stores.first().map(peer),
        pending_peers: Vec::new(),
        keys: 0,
    }
}

/// PD's page of region 7, with the peers of [`region`].
pub(super) fn region_page(stores: &[u64]) -> Value {
    let peers: Vec<_> = stores.iter().map(|it| json!({ "id": 100 + it, "store_id": it })).collect();
    json!({ "id": 7, "leader": peers[0], "peers": peers })
}

/// A PD with fixed responses to requests such as `GET regions`. It rejects all others.
pub(super) async fn fixed_pd(responses: Value) -> PdHttp {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a loopback port");
    let address = listener.local_addr().expect("an address").to_string();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let (mut stream, mut line) = (BufReader::new(stream), String::new());
            stream.read_line(&mut line).await.expect("a request");
            let request = line.replace("/pd/api/v1/", "").replace(" HTTP/1.1\r\n", "");
            let (status, body) = match responses.get(&request) {
                Some(page) => ("200 OK", page.to_string()),
                None => ("400 Bad Request", "\"no\"".into()),
            };
            let head = format!("content-length: {}\r\nconnection: close", body.len());
            let response = format!("HTTP/1.1 {status}\r\n{head}\r\n\r\n{body}");
            stream.write_all(response.as_bytes()).await.expect("a response");
            // Closing with an unread body would reset the connection.
            let _ = tokio::io::copy(&mut stream, &mut tokio::io::sink()).await;
        }
    });
    PdHttp::new(&address, Duration::from_mins(1)).expect("a client")
}
