//! The driver of a member: a thread with the clock, the log's file, and the other members' sockets.
//!
//! In: requests of this PD, and messages of the others. Out: messages to them, and the newest
//! leadership and state. The thread waits for the disk, and for nothing else: a member whose disk
//! is slow does not lead. An error of the disk ends the process, since nobody knows then what it
//! has promised.

use super::{
    GroupConfig, MemberPlace, Order, Seen,
    log::FORMAT,
    member::{Input, Member, Outputs},
};
use crate::{pd::disk::Disk, process_clock::ProcessClock};
use parking_lot::Mutex;
use proto::pd_peer::{
    Ack, Batch,
    peer_client::PeerClient,
    peer_server::{Peer, PeerServer},
};
use protobuf::Message as _;
use raft::eraftpb::Message;
use std::{
    collections::BTreeMap,
    io,
    path::Path,
    sync::{Arc, mpsc::SyncSender},
    time::Duration,
};
use tokio::{
    net::TcpListener,
    sync::{mpsc, oneshot},
    time,
};
use tonic::{
    Request, Response, Status,
    transport::{Endpoint, Server, server::TcpIncoming},
};

/// The longest wait for a member's answer; later messages say the same anew.
const SEND_TIMEOUT: Duration = Duration::from_secs(1);
/// The longest silence between two members.
const GREETED_EVERY: Duration = Duration::from_millis(500);
/// The most messages that wait for one member.
const MESSAGES_WAITING_MAX: usize = 256;
const BYTES_MAX: usize = 64 << 20;

/// A member's place.
pub(super) struct Place<'a> {
    pub own: &'a str,
    /// The URL at which clients reach it.
    pub client_url: &'a str,
    pub config: &'a GroupConfig,
    pub dir: &'a Path,
    pub tick_ms: u64,
}

type Orders = (mpsc::UnboundedSender<Order>, mpsc::UnboundedReceiver<Order>);

/// Starts the thread, which lasts until `ended` is closed. It listens for the other members when
/// this returns.
pub(super) fn start(
    place: &Place,
    clock: &ProcessClock,
    seen: Arc<Mutex<Seen>>,
    (orders, queue): Orders,
    mut ended: oneshot::Receiver<()>,
) -> io::Result<()> {
    let members = &place.config.members;
    let own = members.iter().find(|member| member.name == place.own);
    let own = own.ok_or_else(|| io::Error::other("it is not among the members of its group"))?.id();
    let voters = members.iter().map(MemberPlace::id).collect();
    let disk = Disk::open(place.dir)?;
    let saved = disk.load_log()?;
    if saved.as_ref().is_some_and(|saved| saved.format != FORMAT || saved.voters != voters) {
        let said =
            "its data belongs to a PD with different members: start it with those, or without data";
        return Err(io::Error::other(said));
    }
    let now_ms = now_ms(clock);
    // Election timeouts must differ between members, not be secret.
    let random_seed = clock.wall().as_nanos() as u64;
    let mut member = Member::new(own, voters, saved, (now_ms, place.tick_ms, random_seed));
    seen.lock().state = member.take_new_state();
    seen.lock().client_urls.insert(own, place.client_url.to_owned());
    let listen = || {
        let listener = std::net::TcpListener::bind(place.config.peer_addr)?;
        listener.set_nonblocking(true)?;
        Ok(listener)
    };
    let listener = listen().map_err(|error: io::Error| {
        let addr = place.config.peer_addr;
        io::Error::new(error.kind(), format!("cannot listen for other PDs on {addr}: {error}"))
    })?;
    let others: Vec<MemberPlace> = members.iter().filter(|it| it.id() != own).cloned().collect();
    let clock = clock.clone();
    let hello = Batch { from: own, client_url: place.client_url.into(), ..Batch::default() };
    let serve = async move {
        let listener = match TcpListener::from_std(listener) {
            Ok(listener) => listener,
            Err(error) => return tracing::error!(%error, "cannot listen for other PDs"),
        };
        let service = PeerServer::new(Ears { orders, seen: Arc::clone(&seen) });
        let server = Server::builder()
            .add_service(service.max_decoding_message_size(BYTES_MAX))
            .serve_with_incoming(TcpIncoming::from(listener).with_nodelay(Some(true)));
        let queues = others.iter().map(|other| (other.id(), spawn_sender(other, &hello))).collect();
        let driver = Driver { member, disk, clock, seen, queues, waiting: BTreeMap::new() };
        tokio::select! {
            _ = &mut ended => {}
            broken = server => tracing::error!(?broken, "the PD peer server stopped"),
            error = driver.run(queue) => {
                // Whoever has ended this member may have removed its data.
                if ended.try_recv() == Err(oneshot::error::TryRecvError::Empty) {
                    tracing::error!(%error, "cannot persist the Raft state; exiting");
                    std::process::exit(1);
                }
            }
        }
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    std::thread::Builder::new().name("members".into()).spawn(move || runtime.block_on(serve))?;
    Ok(())
}

fn now_ms(clock: &ProcessClock) -> u64 {
    clock.monotonic().as_millis() as u64
}

struct Driver {
    member: Member,
    disk: Disk,
    clock: ProcessClock,
    seen: Arc<Mutex<Seen>>,
    queues: BTreeMap<u64, mpsc::Sender<Batch>>,
    waiting: BTreeMap<u64, SyncSender<bool>>,
}

impl Driver {
    /// Runs until the disk fails.
    async fn run(mut self, mut queue: mpsc::UnboundedReceiver<Order>) -> io::Error {
        let (mut tickets, mut orders) = (0, Vec::new());
        loop {
            let sleep_ms = self.member.wakes_at_ms().saturating_sub(now_ms(&self.clock));
            let sleep = self.clock.until_advanced_by(Duration::from_millis(sleep_ms));
            tokio::select! {
                _ = queue.recv_many(&mut orders, MESSAGES_WAITING_MAX) => {}
                () = time::sleep(sleep) => {}
            }
            let mut inputs = Vec::new();
            for order in orders.drain(..) {
                match order {
                    Order::Step(input) => inputs.push(input),
                    Order::Save { term, state, saved } => {
                        tickets += 1;
                        self.waiting.insert(tickets, saved);
                        inputs.push(Input::Save { ticket: tickets, term, state });
                    }
                    Order::Regions(regions) => {
                        let batch = Batch { regions, ..Batch::default() };
                        for queue in self.queues.values() {
                            let _ = queue.try_send(batch.clone());
                        }
                    }
                }
            }
            let outputs = self.member.step(now_ms(&self.clock), inputs);
            if let Err(error) = self.carry_out(outputs) {
                return error;
            }
        }
    }

    fn carry_out(&mut self, outputs: Outputs) -> io::Result<()> {
        if let Some(log) = &outputs.log {
            self.disk.save_log(log)?;
        }
        for message in outputs.messages {
            let Some(queue) = self.queues.get(&message.to) else { continue };
            let written = message.write_to_bytes().map_err(io::Error::other)?;
            // Raft tolerates loss.
            let _ = queue.try_send(Batch { raft: vec![written], ..Batch::default() });
        }
        let leadership = self.member.leadership();
        let mut seen = self.seen.lock();
        if seen.leadership.leader != leadership.leader {
            tracing::info!(leader = leadership.leader, term = leadership.term, "PD's leader");
        }
        seen.leadership = leadership;
        if let Some(state) = self.member.take_new_state() {
            seen.state = Some(state);
        }
        drop(seen);
        for (ticket, is_saved) in outputs.decided {
            if let Some(waiting) = self.waiting.remove(&ticket) {
                // The caller may have given up.
                let _ = waiting.try_send(is_saved);
            }
        }
        Ok(())
    }
}

/// Sends one member's messages, for ever, each with a greeting. Returns their queue.
fn spawn_sender(other: &MemberPlace, hello: &Batch) -> mpsc::Sender<Batch> {
    let (queue, mut queued) = mpsc::channel::<Batch>(MESSAGES_WAITING_MAX);
    let endpoint = Endpoint::from_shared(format!("http://{}", other.peer))
        .expect("a socket's address makes a URL")
        .connect_timeout(SEND_TIMEOUT)
        .timeout(SEND_TIMEOUT)
        .tcp_nodelay(true);
    let hello = hello.clone();
    tokio::spawn(async move {
        let mut client =
            PeerClient::new(endpoint.connect_lazy()).max_encoding_message_size(BYTES_MAX);
        let mut together = Vec::new();
        // Members that do not lead have nothing to say to each other, but greet.
        loop {
            let received = queued.recv_many(&mut together, MESSAGES_WAITING_MAX);
            if let Ok(0) = time::timeout(GREETED_EVERY, received).await {
                return;
            }
            let regions = together.iter_mut().rev().find(|batch| !batch.regions.is_empty());
            let regions = regions.map(|batch| std::mem::take(&mut batch.regions));
            let raft = together.drain(..).flat_map(|batch| batch.raft).collect();
            let regions = regions.unwrap_or_default();
            let batch = Batch { raft, regions, ..hello.clone() };
            if let Err(error) = client.tell(batch).await {
                tracing::debug!(%error, "cannot reach another PD");
            }
        }
    });
    queue
}

/// Hears the other members.
struct Ears {
    orders: mpsc::UnboundedSender<Order>,
    seen: Arc<Mutex<Seen>>,
}

#[tonic::async_trait]
impl Peer for Ears {
    async fn tell(&self, request: Request<Batch>) -> Result<Response<Ack>, Status> {
        let Batch { raft, regions, from, client_url } = request.into_inner();
        self.seen.lock().client_urls.insert(from, client_url);
        for bytes in raft {
            let message = Message::parse_from_bytes(&bytes);
            let message = message.map_err(|error| Status::invalid_argument(error.to_string()))?;
            let _ = self.orders.send(Order::Step(Input::Message(message)));
        }
        if !regions.is_empty() {
            let regions = serde_json::from_slice(&regions);
            let regions = regions.map_err(|error| Status::invalid_argument(error.to_string()))?;
            self.seen.lock().regions = Some(regions);
        }
        Ok(Response::new(Ack {}))
    }
}
