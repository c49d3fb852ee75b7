//! The connections of the one client that can be cut off.
//!
//! In: addresses as PD tells them. Out: byte streams to the processes, which a cut holds back as it
//! does between processes. It needs neither gates nor rights, since the client is the tester's own.

use super::{
    CLIENT, Network,
    gate::handshake,
    way::{Reset, carry},
};
use client::direct::Dial;
use futures::future::BoxFuture;
use nemesis::StoreId;
use std::io;
use tokio::{
    io::{DuplexStream, duplex, split},
    net::TcpStream,
};

/// The room for bytes between the client and this network.
const ROOM_BYTES: usize = 64 << 10;

impl Network {
    /// Notes the address at which clients call a store.
    pub(crate) fn note_called(&self, store: StoreId, address: &str) {
        let mut stores = self.stores.lock();
        let next = stores.values().max().map_or(1, |last| last + 1);
        let number = *stores.entry(store).or_insert(next);
        self.called.lock().insert(address.to_owned(), number);
    }
}

impl Dial for Network {
    fn dial(&self, address: String) -> BoxFuture<'static, io::Result<DuplexStream>> {
        // An address of no store is one of PD, from which no client is ever cut off.
        let number = self.called.lock().get(&address).copied().unwrap_or(0);
        let there = self.ways.between(CLIENT, number);
        let back = self.ways.between(number, CLIENT);
        let runtime = self.runtime.clone();
        let opened = async move {
            handshake(&there, &back).await;
            let target = TcpStream::connect(&address).await?;
            target.set_nodelay(true)?;
            let (inside, outside) = duplex(ROOM_BYTES);
            tokio::spawn(async move {
                let ((answers, requests), (calls, replies)) = (target.into_split(), split(outside));
                let reset = Reset::default();
                tokio::join!(
                    carry(calls, requests, &there, &reset),
                    carry(answers, replies, &back, &reset)
                );
            });
            Ok(inside)
        };
        Box::pin(async move { runtime.spawn(opened).await.map_err(io::Error::other)? })
    }
}
