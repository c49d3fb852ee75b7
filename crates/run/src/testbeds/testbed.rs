//! The scheduler's [`Testbed`]: keeps the calls that have reached the gate, and their responses.

use super::caller::History;
use crate::testbeds::{
    clients::Clients,
    cluster::{Cluster, other},
    gate::{Call, Caller, Gate, Notice, no_pd_leader},
    stores::{POLL, TSO},
};
use bytes::Bytes;
use episodes::{
    Abilities, CallId, ClusterEvent, Job, News, Patience, RangeRequest, Testbed, Trouble,
};
use histories::{Event, Key};
use plan::episodes::errors::PdCall;
use proto::kvrpcpb::MvccInfo;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        mpsc::{Receiver, Sender, channel},
    },
    time::Duration,
};
use tokio::{task::JoinHandle, time::timeout};
use tonic::Status;

/// A request that nothing blocks returns well within this time, unless the machine is busy.
const BRIEF: Duration = Duration::from_millis(15);

/// A call that has reached the gate.
struct Gated {
    client: u8,
    call: Call,
    /// `None` once its client no longer waits.
    caller: Option<Caller>,
    sent: Option<JoinHandle<Result<Bytes, Status>>>,
}

pub(crate) struct GatedTestbed<'a> {
    abilities: Abilities,
    cluster: Cluster,
    clients: Box<dyn Clients>,
    history: &'a dyn History,
    notices: (Sender<Notice>, Receiver<Notice>),
    calls: Vec<Gated>,
    /// The clients that have begun their job and not finished it, and those that were killed.
    working: BTreeSet<u8>,
    killed: BTreeMap<u8, Vec<Caller>>,
    /// The working clients that were waited for in vain, and have made no call since.
    silent: BTreeSet<u8>,
    /// The number of each client's calls that PD is still to refuse.
    refusals: BTreeMap<(u8, PdCall), u32>,
}

impl<'a> GatedTestbed<'a> {
    pub(crate) fn new(
        abilities: Abilities,
        cluster: Cluster,
        clients: Box<dyn Clients>,
        history: &'a dyn History,
    ) -> Self {
        let (calls, working, killed, silent, refusals) = Default::default();
        Self {
            abilities,
            cluster,
            clients,
            history,
            notices: channel(),
            calls,
            working,
            killed,
            silent,
            refusals,
        }
    }

    fn gated(&mut self, id: CallId) -> &mut Gated {
        &mut self.calls[id as usize]
    }

    /// Returns true if PD refuses this call, and counts it.
    fn refuses(&mut self, client: u8, call: PdCall, news: &mut Vec<News>) -> bool {
        let Some(left @ 1..) = self.refusals.get_mut(&(client, call)) else { return false };
        *left -= 1;
        news.push(News::Refused(client, call));
        true
    }

    /// Returns true if a timestamp that a client waited for was refused.
    fn refuse_timestamps(&mut self, news: &mut Vec<News>) -> bool {
        let mut has_refused = false;
        for id in 0..self.calls.len() as CallId {
            let Gated { client, ref call, ref caller, .. } = *self.gated(id);
            if call.path == TSO && caller.is_some() && self.refuses(client, PdCall::Timestamp, news)
            {
                if let Some(caller) = self.gated(id).caller.take() {
                    let _ = caller.send(Err(no_pd_leader()));
                }
                news.push(News::Cancelled(id));
                has_refused = true;
            }
        }
        has_refused
    }

    /// Takes what the clients did. Returns true if a call to PD was answered.
    fn take_notices(&mut self, news: &mut Vec<News>) -> bool {
        let mut has_answered = false;
        while let Ok(notice) = self.notices.1.try_recv() {
            match notice {
                Notice::Finished(client, outcome, error) => {
                    news.extend(
                        self.working
                            .remove(&client)
                            .then_some(News::Finished(client, outcome, error)),
                    );
                }
                // Background tasks of a killed client wait for ever.
                Notice::Call(client, _, caller) if self.killed.contains_key(&client) => {
                    self.killed.entry(client).or_default().push(caller);
                }
                Notice::Call(client, call, caller) => {
                    let id = self.calls.len() as CallId;
                    self.silent.remove(&client);
                    let is_route = call.asks_for_route();
                    if let Some(method) = call.path.strip_prefix("/tikvpb.Tikv/") {
                        let (method, message) = (method.to_owned(), call.message.clone());
                        news.push(News::Request { id, client, method, message });
                    } else if call.path == TSO {
                        news.push(News::Timestamp { id, client });
                    } else if is_route && self.refuses(client, PdCall::Route, news) {
                        let _ = caller.send(Err(no_pd_leader()));
                        has_answered = true;
                        continue;
                    } else {
                        let Cluster { runtime, stores, .. } = &self.cluster;
                        let _ = caller.send(runtime.block_on(stores.look_up(&call)));
                        has_answered = true;
                        continue;
                    }
                    self.calls.push(Gated { client, call, caller: Some(caller), sent: None });
                }
            }
        }
        self.refuse_timestamps(news) || has_answered
    }
}

impl Testbed for GatedTestbed<'_> {
    fn abilities(&self) -> &Abilities {
        &self.abilities
    }

    fn lane(&self, lane: u8) -> Key {
        self.cluster.lane(lane)
    }

    fn now_ns(&self) -> u64 {
        self.history.now_ns()
    }

    fn record(&mut self, events: Vec<Event>) {
        self.history.record(events);
    }

    fn start(&mut self, client: u8, job: Job) -> Result<(), Trouble> {
        self.working.insert(client);
        self.clients.start(Gate { client, notices: self.notices.0.clone() }, job)
    }

    fn settle(&mut self) -> Vec<News> {
        let (mut news, mut idle) = (Vec::new(), 0);
        loop {
            let may_wait = self.clients.run(idle);
            if self.take_notices(&mut news) {
                idle = 0;
                continue;
            }
            for (id, gated) in (0..).zip(&mut self.calls) {
                news.extend(gated.caller.take_if(|it| it.is_closed()).map(|_| News::Cancelled(id)));
            }
            let has_call = |client: &u8| {
                self.calls.iter().any(|it| it.client == *client && it.caller.is_some())
            };
            let awaited = self.working.difference(&self.silent).copied();
            let awaited: Vec<u8> = awaited.filter(|client| !has_call(client)).collect();
            if awaited.is_empty() || !may_wait {
                self.silent.extend(awaited);
                let crashes = self.clients.crashes().into_iter();
                news.extend(crashes.map(|(client, status)| News::Crashed(client, status)));
                return news;
            }
            idle += 1;
        }
    }

    fn kill(&mut self, client: u8) {
        self.working.remove(&client);
        self.clients.kill(client);
        let own = self.calls.iter_mut().filter(|gated| gated.client == client);
        self.killed.entry(client).or_default().extend(own.filter_map(|gated| gated.caller.take()));
    }

    fn respond(&mut self, id: CallId, message: Option<Bytes>) {
        if let Some(caller) = self.gated(id).caller.take() {
            let _ = caller.send(message.ok_or_else(|| Status::deadline_exceeded("timed out")));
        }
    }

    fn refuse(&mut self, client: u8, call: PdCall, times: u32) {
        self.refusals.insert((client, call), times);
    }

    fn timestamp(&mut self, id: Option<CallId>) -> Result<u64, Trouble> {
        let request = id.map(|id| self.gated(id).call.message.clone());
        let runtime = self.cluster.runtime.clone();
        let (response, timestamp) = runtime.block_on(self.cluster.timestamp(request))?;
        if let Some(id) = id {
            self.respond(id, Some(response.clone()));
        }
        Ok(timestamp)
    }

    fn send(&mut self, id: CallId) {
        let call = self.gated(id).call.clone().with_short_wait();
        let stores = Arc::clone(&self.cluster.stores);
        let sent = self.cluster.runtime.spawn(async move {
            match stores.forward(&call).await {
                // Older stores lack it, and clients ignore its response.
                Err(_) if call.path.ends_with("/BroadcastTxnStatus") => Ok(Bytes::new()),
                response => response,
            }
        });
        self.gated(id).sent = Some(sent);
    }

    fn receive(&mut self, id: CallId, patience: Patience) -> Result<Option<Bytes>, Trouble> {
        let (cluster, Gated { call, sent, .. }) = (&self.cluster, &mut self.calls[id as usize]);
        let sent = sent.as_mut().ok_or_else(|| other("a request was not sent"))?;
        cluster.runtime.block_on(async {
            let returned = match patience {
                Patience::Brief => timeout(BRIEF, sent).await.ok(),
                Patience::UntilQueued(start_ts) => loop {
                    let is_queued = cluster.is_queued(&call.address, start_ts).await;
                    // A deadlock is detected just after the request was queued.
                    match timeout(POLL, &mut *sent).await {
                        Err(_) if !is_queued => {}
                        returned => break returned.ok(),
                    }
                },
                Patience::Full => Some(sent.await),
            };
            match returned {
                Some(returned) => cluster.checked(returned.map_err(other)?).await.map(Some),
                None => Ok(None),
            }
        })
    }

    fn change(&mut self, event: ClusterEvent) -> Result<(), Trouble> {
        if let ClusterEvent::Wait(time) = event {
            self.clients.advance(time);
        }
        self.cluster.runtime.clone().block_on(self.cluster.change(event))
    }

    fn records(&mut self, keys: &[Key]) -> Result<Vec<MvccInfo>, Trouble> {
        self.cluster.runtime.block_on(self.cluster.records(keys))
    }

    fn delete_range(&mut self, request: RangeRequest) -> Result<Option<String>, Trouble> {
        self.cluster.runtime.clone().block_on(self.cluster.delete_range(request))
    }

    fn tracked_locks(&mut self, key: &Key) -> Result<Option<u64>, Trouble> {
        self.cluster.runtime.block_on(self.cluster.tracked_locks(key))
    }

    fn advance_safe_ts(&mut self, keys: &[Key]) -> Result<Vec<u64>, Trouble> {
        self.cluster.runtime.clone().block_on(self.cluster.advance_safe_ts(keys))
    }

    fn check_feed(
        &mut self,
        keys: &[Key],
        awaits_resolved: bool,
    ) -> Result<Vec<transactions::change_feed::Violation>, Trouble> {
        self.cluster.runtime.clone().block_on(self.cluster.check_feed(keys, awaits_resolved))
    }

    fn feed_gap(&self) -> Option<String> {
        self.cluster.feed_gap()
    }

    fn servers(&mut self) -> Option<&mut dyn proto::read_paths::Servers> {
        self.cluster.servers()
    }

    fn diagnose(&mut self, failure: String) -> Trouble {
        self.cluster.runtime.block_on(self.cluster.diagnose(failure))
    }

    fn reset(&mut self, fresh: &[Key], had_trouble: bool) -> Result<(), Trouble> {
        self.clients.reset();
        self.calls.drain(..).filter_map(|gated| gated.sent).for_each(|sent| sent.abort());
        (self.working, self.killed, self.notices) = (BTreeSet::new(), BTreeMap::new(), channel());
        self.silent.clear();
        self.refusals.clear();
        self.cluster.reset(fresh, had_trouble)
    }
}
