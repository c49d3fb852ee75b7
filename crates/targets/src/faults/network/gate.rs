//! A process's gate: the listener at which others call it.
//!
//! In: connections. Out: each connected to the process, or held while a cut is between both ends.
//! A process that cannot be reached resets the connection.

use super::{
    CLIENTS, ProcessNumber, Ways,
    callers::{Caller, Callers},
    is_pd,
    way::{Reset, Way, carry},
};
use crate::process::held_port::{HeldPort, held, listen};
use std::{collections::BTreeMap, io, net::SocketAddr, sync::Arc, time::Duration};
use tokio::{
    io::{Interest, Ready, copy_bidirectional_with_sizes},
    net::{
        TcpListener, TcpStream,
        tcp::{OwnedReadHalf, OwnedWriteHalf},
    },
    runtime::Handle,
    sync::watch,
    task::{AbortHandle, spawn_blocking},
    time::sleep,
};

/// The room for bytes that a process sends to itself, in each direction.
const CLIENT_BYTES: usize = 64 << 10;
/// The wait after a connection that could not be accepted, for want of descriptors.
const ACCEPT_AGAIN: Duration = Duration::from_millis(100);

/// The listener of a process.
#[derive(Debug)]
pub(super) struct Gate {
    addr: SocketAddr,
    /// Holds the port while nobody listens there.
    _held: HeldPort,
    listening: Option<AbortHandle>,
    /// The address of its process, once it was opened.
    pub behind: Option<SocketAddr>,
}

/// The settings of an open gate.
#[derive(Debug)]
pub(super) struct Serve {
    pub number: ProcessNumber,
    pub to: SocketAddr,
    pub callers: Arc<Callers>,
    pub ways: Arc<Ways>,
    pub detours: watch::Receiver<BTreeMap<SocketAddr, SocketAddr>>,
}

impl Gate {
    pub(super) fn reserve(addr: SocketAddr) -> io::Result<Self> {
        match held(addr) {
            (addr, Some(held)) => Ok(Self { addr, _held: held, listening: None, behind: None }),
            (addr, None) => {
                let in_use = io::ErrorKind::AddrInUse;
                Err(io::Error::new(in_use, format!("{addr} is already in use")))
            }
        }
    }

    pub(super) fn addr(&self) -> SocketAddr {
        self.addr
    }

    pub(super) fn open(&mut self, runtime: &Handle, serve: Serve) -> io::Result<()> {
        self.close();
        self.behind = Some(serve.to);
        // Both sockets on this port, this one and the one that holds it, may share it.
        let listener = listen(self.addr)?;
        listener.set_nonblocking(true)?;
        let _inside = runtime.enter();
        let listener = TcpListener::from_std(listener)?;
        self.listening = Some(runtime.spawn(accept(listener, Arc::new(serve))).abort_handle());
        Ok(())
    }

    pub(super) fn close(&mut self) {
        if let Some(listening) = self.listening.take() {
            listening.abort();
        }
    }
}

async fn accept(listener: TcpListener, serve: Arc<Serve>) {
    loop {
        match listener.accept().await {
            Ok((stream, from)) => {
                let serve = Arc::clone(&serve);
                tokio::spawn(async move { connect(stream, from, &serve).await });
            }
            Err(error) => {
                tracing::warn!(%error, "a connection could not be accepted");
                sleep(ACCEPT_AGAIN).await;
            }
        }
    }
}

async fn connect(mut stream: TcpStream, from: SocketAddr, serve: &Serve) {
    let Ok(gate) = stream.local_addr() else { return };
    let callers = Arc::clone(&serve.callers);
    let Ok(caller) = spawn_blocking(move || callers.who(from, gate)).await else { return };
    let pair = match caller {
        Caller::Gone => return,
        Caller::Process(number) if number != serve.number => {
            let (ways, own) = (&serve.ways, serve.number);
            Some((ways.between(number, own), ways.between(own, number)))
        }
        Caller::Process(_) => None,
        Caller::Client => {
            let (ways, own) = (&serve.ways, serve.number);
            Some((ways.between(CLIENTS, own), ways.between(own, CLIENTS)))
        }
    };
    if let Some((there, back)) = &pair {
        handshake(there, back).await;
        if is_closed(&stream).await {
            // The caller gave up; it never had a connection.
            return;
        }
    }
    let is_between_stores = pair.is_some()
        && !is_pd(serve.number)
        && matches!(caller, Caller::Process(it) if !is_pd(it));
    let mut detours = serve.detours.clone();
    let detour = detours.borrow_and_update().get(&serve.to).copied().filter(|_| is_between_stores);
    let Ok(mut target) = TcpStream::connect(detour.unwrap_or(serve.to)).await else {
        // As far as the caller can see, the process is gone. Without this it would be told of an
        // orderly end.
        let _ = stream.set_zero_linger();
        return;
    };
    // Neither can fail on a socket that is connected; if it did, bytes would only be slower.
    let _ = (stream.set_nodelay(true), target.set_nodelay(true));
    match pair {
        None => {
            let room = CLIENT_BYTES;
            // Either end may break the connection; both see it.
            let _ = copy_bidirectional_with_sizes(&mut stream, &mut target, room, room).await;
        }
        Some((there, back)) => {
            let reset = Arc::<Reset>::default();
            let ((calls, answers), (requests, replies)) =
                (stream.into_split(), target.into_split());
            // A task each: bytes in one direction wake nobody who waits for the other.
            tokio::spawn(carry_to_its_end(calls, replies, there, Arc::clone(&reset)));
            let diverted = tokio::spawn({
                let reset = Arc::clone(&reset);
                async move {
                    if is_between_stores && detours.changed().await.is_ok() {
                        reset.reset();
                    }
                }
            });
            carry_to_its_end(requests, answers, back, reset).await;
            diverted.abort();
        }
    }
}

async fn carry_to_its_end(
    from: OwnedReadHalf,
    to: OwnedWriteHalf,
    way: Arc<Way>,
    reset: Arc<Reset>,
) {
    if let Some((from, to)) = carry(from, to, &way, &reset).await {
        // Dropped with bytes unread and no time to linger, a socket sends RST.
        let _ = (from.as_ref().set_zero_linger(), to.as_ref().set_zero_linger());
    }
}

/// Waits until segments pass in both directions.
pub(super) async fn handshake(there: &Way, back: &Way) {
    let mut is_held = false;
    loop {
        let Some(cut) = [there, back].into_iter().find(|way| way.is_cut()) else { return };
        if !is_held {
            cut.note_held_connection();
            is_held = true;
        }
        cut.mended().await;
    }
}

/// Returns true if the peer has closed the connection.
async fn is_closed(stream: &TcpStream) -> bool {
    tokio::select! {
        biased;
        ready = stream.ready(Interest::READABLE) => ready.is_ok_and(Ready::is_read_closed),
        () = std::future::ready(()) => false,
    }
}
