//! Executes an episode: one step at a time, with every client waiting at the gate in between.
//!
//! `requests` moves requests and responses, `errors` injects errors, `cluster` changes the cluster,
//! and `ending` lets the clients finish and inspects what they left.

mod cluster;
mod ending;
mod errors;
mod feed;
mod known_locks;
mod range_delete;
mod requests;
mod tables;

use crate::{
    episode::{Client, Episode, KeyName, Step},
    limits,
    path_read::PathRead,
    testbed::{CallId, Job, News, Testbed, Trouble},
    trace::{ClientRecord, End, Event, Request, Trace},
    transactions::{self, Keys},
    wire,
};
use bytes::Bytes;
use histories::{Answer, Operation, Outcome, Process, What};
use std::collections::{BTreeMap, BTreeSet};

/// A step is skipped if its request has not come after this many others of its client.
const CALLS_PER_STEP_MAX: usize = 12;
/// An episode with more calls, including those for timestamps, would never end.
const CALLS_MAX: usize = 5_000;
/// More than the clients of an episode and those that end it.
const PROCESSES_PER_EPISODE: u64 = 64;

/// Chooses the steps that follow those of the episode.
pub(crate) trait Chooser {
    /// Returns the next step, or `None` to end the episode.
    fn next(&mut self, state: &State) -> Option<Step>;

    /// Returns false if a request must not be sent. Its client then dies.
    fn allows(&mut self, _state: &State, _request: &Request) -> bool {
        true
    }

    /// Returns further reads for the end, when no key is locked.
    fn afterwards(&mut self, _trace: &Trace) -> Vec<PathRead> {
        Vec::new()
    }
}

/// Adds no steps.
pub(crate) struct AsWritten;

impl Chooser for AsWritten {
    fn next(&mut self, _: &State) -> Option<Step> {
        None
    }
}

/// A call that waits at the gate or in the network.
#[derive(Debug, Clone)]
pub(crate) struct Waiting {
    pub(crate) id: CallId,
    pub(crate) client: usize,
    /// `None` for a timestamp.
    pub(crate) request: Option<Request>,
}

/// An episode in progress.
#[derive(Debug, Default)]
pub(crate) struct State {
    pub(crate) trace: Trace,
    /// The calls at the gate, oldest first.
    pub(crate) pending: Vec<Waiting>,
    /// The requests that are delayed in the network.
    pub(crate) delayed: Vec<Waiting>,
    pub(crate) started: BTreeSet<usize>,
    /// The clients that were stopped because they did not finish. Their end stays `Unfinished`.
    stuck: BTreeSet<usize>,
    delivered: usize,
    /// The requests that are inside a store, with their events.
    pub(crate) running: BTreeMap<CallId, usize>,
    /// The number of events at the time when a request was held, if one is.
    pub(crate) held_since: Option<usize>,
    pub(crate) splits: BTreeSet<KeyName>,
    /// One key of each region whose leader is not on its usual store.
    pub(crate) moved: BTreeSet<KeyName>,
}

/// How far an episode was checked.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Completion {
    #[default]
    Checked,
    Crashed,
    /// The tester gave it up, or left out a check.
    Abandoned(String),
    /// The cluster or the machine kept it from ending, or from being checked.
    Incomplete(String),
}

/// The result of an execution.
#[derive(Debug, Clone)]
pub(crate) struct Executed {
    /// The episode with the chosen steps.
    pub(crate) episode: Episode,
    pub(crate) keys: Keys,
    pub(crate) trace: Trace,
    /// For each step, the number of events before it.
    pub(crate) positions: Vec<usize>,
    pub(crate) history: Vec<histories::Event>,
    pub(crate) completion: Completion,
}

struct Scheduler<'a> {
    bed: &'a mut dyn Testbed,
    chooser: &'a mut dyn Chooser,
    episode: Episode,
    number: u64,
    keys: Keys,
    jobs: Vec<Job>,
    state: State,
    history: Vec<histories::Event>,
    is_thorough: bool,
    tables: tables::Tables,
    /// The gRPC method and the message of each request.
    encoded: BTreeMap<CallId, (String, Bytes)>,
    outages: Vec<errors::Outage>,
    completion: Completion,
}

/// Executes an episode on the keys of this number. With `is_thorough` the stores must really
/// advance safe-ts wherever their count of locks is wrong, which takes seconds. The second result
/// says whether the cluster was restored.
pub(crate) fn execute(
    bed: &mut dyn Testbed,
    (episode, number): (&Episode, u64),
    chooser: &mut dyn Chooser,
    is_thorough: bool,
) -> (Executed, Result<(), Trouble>) {
    let keys = Keys::new(bed, episode, number);
    let (jobs, state, history, tables, completion) = Default::default();
    let mut scheduler = Scheduler {
        bed,
        chooser,
        episode: episode.clone(),
        number,
        keys,
        jobs,
        state,
        history,
        is_thorough,
        tables,
        encoded: BTreeMap::new(),
        outages: Vec::new(),
        completion,
    };
    for (client, number) in episode.clients.iter().zip(1..) {
        scheduler.add_client(format!("T{number}"), client);
    }
    let mut positions = Vec::new();
    let ended = scheduler.create_tables().and_then(|()| scheduler.run_earlier());
    let ended = ended.and_then(|()| scheduler.take_steps(&mut positions));
    let ended = ended.and_then(|()| scheduler.end());
    let has_ended = ended.map_err(|trouble| scheduler.note_trouble(trouble)).is_ok();
    let restored = scheduler.restore(has_ended);
    if let Err(why) = limits::check(&scheduler.state.trace) {
        scheduler.note_trouble(Trouble::Other(format!("an episode is too long: {why}")));
    }
    scheduler.state.trace.library.clone_from(&scheduler.bed.abilities().library);
    scheduler.state.trace.forgets_commits = scheduler.bed.abilities().forgets_commits;
    let Scheduler { episode, keys, state: State { mut trace, .. }, history, completion, .. } =
        scheduler;
    trace.shorten_timestamps();
    (Executed { episode, keys, trace, positions, history, completion }, restored)
}

/// The client that invoked the operation with this index in an episode's history.
pub(crate) fn client_of(history: &[histories::Event], operation: u64) -> Option<usize> {
    let Process::Client(process) = history.get(operation as usize)?.process else { return None };
    Some((process % PROCESSES_PER_EPISODE) as usize)
}

impl State {
    pub(crate) fn is_running(&self, client: usize) -> bool {
        self.started.contains(&client)
            && !self.stuck.contains(&client)
            && self.trace.clients[client].end == End::Unfinished
    }

    /// Returns true if no client or request is under way.
    pub(crate) fn is_quiet(&self) -> bool {
        self.pending.is_empty()
            && self.delayed.is_empty()
            && self.running.is_empty()
            && !self.started.iter().any(|client| self.is_running(*client))
    }
}

impl Scheduler<'_> {
    fn note_trouble(&mut self, trouble: Trouble) {
        let (trace, message) = (&mut self.state.trace, trouble.to_string());
        self.completion = match trouble {
            Trouble::Crash(_) => Completion::Crashed,
            Trouble::Abandoned(why) | Trouble::Other(why) => Completion::Incomplete(why),
        };
        let has_crashed = self.completion == Completion::Crashed;
        (trace.crash, trace.trouble) =
            if has_crashed { (Some(message), None) } else { (None, Some(message)) };
    }

    /// Resets the testbed, and tries once more after a crash or a region change that PD dropped.
    fn restore(&mut self, has_ended: bool) -> Result<(), Trouble> {
        match self.reset(!has_ended) {
            // A store can take longer to exit than the rest of the episode, or than a timeout.
            Err(crash @ Trouble::Crash(_)) if self.state.trace.crash.is_none() => {
                self.note_trouble(crash);
                self.state.trace.has_ended_before_crash = has_ended;
                self.reset(true)
            }
            Err(Trouble::Abandoned(_)) => self.reset(true),
            result => result,
        }
    }

    fn add_client(&mut self, name: String, client: &Client) -> usize {
        let job = transactions::job(&self.episode, client, &name, &self.keys);
        let writes = match &job {
            Job::Transaction(script) => {
                transactions::writes(&transactions::in_history(script), &self.keys)
            }
            Job::Gc(..) => BTreeMap::new(),
        };
        let end = End::Unfinished;
        self.state.trace.clients.push(ClientRecord {
            name,
            kind: client.kind,
            start_ts: 0,
            writes,
            end,
            is_silent: false,
            crash: None,
        });
        self.jobs.push(job);
        self.jobs.len() - 1
    }

    fn run_earlier(&mut self) -> Result<(), Trouble> {
        for (client, number) in self.episode.earlier.clone().iter().zip(1..) {
            let client = self.add_client(format!("S{number}"), client);
            self.take_turn(client)?;
        }
        Ok(())
    }

    fn take_steps(&mut self, positions: &mut Vec<usize>) -> Result<(), Trouble> {
        loop {
            if positions.len() == self.episode.steps.len() {
                let Some(step) = self.chooser.next(&self.state) else { return Ok(()) };
                self.episode.steps.push(step);
            }
            let step = self.episode.steps[positions.len()].clone();
            positions.push(self.state.trace.events.len());
            self.take(&step)?;
        }
    }

    fn take(&mut self, step: &Step) -> Result<(), Trouble> {
        let index = |client: u8| usize::from(client) - 1;
        let find = |calls: &[Waiting], client: u8, method, key| {
            let is_like = |it: &Waiting, any_key: bool| {
                let request = it.request.as_ref().filter(|_| it.client == index(client));
                request.is_some_and(|it| it.method == method && (any_key || it.first_key() == key))
            };
            let exact = calls.iter().position(|it| is_like(it, false));
            exact.or_else(|| calls.iter().position(|it| is_like(it, true)))
        };
        match *step {
            Step::Timestamp { client } => {
                self.start(index(client))?;
                let wants = |it: &Waiting| it.client == index(client) && it.request.is_none();
                self.state.pending.iter().position(wants).map_or(Ok(()), |at| self.deliver(at))
            }
            Step::Send { client, request, key, fate } => {
                self.start(index(client))?;
                for _ in 0..CALLS_PER_STEP_MAX {
                    if let Some(at) = find(&self.state.pending, client, request, key) {
                        return self.send(at, fate);
                    }
                    let Some(at) = self.next_call(index(client)) else { break };
                    self.deliver(at)?;
                }
                Ok(())
            }
            Step::Arrive { client, request, key } => {
                find(&self.state.delayed, client, request, key).map_or(Ok(()), |at| self.arrive(at))
            }
            Step::PdRefuses { client, call, retries } => {
                self.refuse_at_pd(index(client), call, retries)
            }
            Step::AllDie => {
                self.release()?;
                self.receive_all(true)?;
                self.state.trace.events.push(Event::AllDied);
                for client in 0..self.jobs.len() {
                    self.kill(client);
                    if self.state.started.insert(client) {
                        self.state.trace.clients[client].end = End::Died;
                    }
                }
                Ok(())
            }
            _ if step.is_on_tables() && !self.keys.tables().is_empty() => self.use_tables(step),
            _ => self.change_cluster(step),
        }
    }

    /// The position of a client's oldest call at the gate.
    fn next_call(&self, client: usize) -> Option<usize> {
        self.state.pending.iter().position(|call| call.client == client)
    }

    fn start(&mut self, client: usize) -> Result<(), Trouble> {
        if self.state.started.insert(client) {
            self.record(client, What::Invoke, None);
            self.bed.start(client as u8, self.jobs[client].clone())?;
            self.settle()?;
        }
        Ok(())
    }

    /// Lets the clients run until they wait, and notes what they did.
    fn settle(&mut self) -> Result<(), Trouble> {
        self.take_news()?;
        while self.refuse_retries()? {
            self.take_news()?;
        }
        Ok(())
    }

    fn take_news(&mut self) -> Result<(), Trouble> {
        let known = self.state.pending.len();
        let mut cancelled = Vec::new();
        for news in self.bed.settle() {
            match news {
                News::Timestamp { id, client } => {
                    self.state.pending.push(Waiting { id, client: client.into(), request: None });
                }
                News::Request { id, client, method, message } => {
                    let request = wire::request(&method, &message, &self.keys);
                    let unknown = || Trouble::Other(format!("a client sent an unknown {method}"));
                    let request = Some(request.ok_or_else(unknown)?);
                    self.encoded.insert(id, (method, message));
                    self.state.pending.push(Waiting { id, client: client.into(), request });
                }
                News::Cancelled(id) => cancelled.push(id),
                News::Refused(client, call) => {
                    let event = Event::PdRefused(client.into(), call);
                    if self.state.trace.events.last() != Some(&event) {
                        self.state.trace.events.push(event);
                    }
                }
                News::Crashed(client, status) => {
                    self.state.trace.clients[usize::from(client)].crash = Some(status);
                }
                News::Finished(client, outcome, error) => {
                    self.finish(client.into(), outcome, error);
                }
            }
        }
        // Concurrent calls of a real client come in any order.
        let order = |it: &Waiting| it.request.as_ref().map(|it| (it.method, it.first_key()));
        self.state.pending[known..].sort_by_key(order);
        for call in self.state.pending.extract_if(.., |it| cancelled.contains(&it.id)) {
            // The request was on its way when its client gave up.
            if call.request.as_ref().is_some_and(|it| !it.method.is_read()) {
                self.state.delayed.push(call);
            }
        }
        Ok(())
    }

    fn finish(&mut self, client: usize, outcome: Outcome, error: Option<String>) {
        // An operation completes once, even if a testbed reports the end of a killed client.
        if !self.state.is_running(client) {
            return;
        }
        // The message has the episode's real keys and timestamps.
        let why = || error.clone().unwrap_or_default();
        self.state.trace.clients[client].end = match &outcome {
            Outcome::Ok(Answer::Committed(it)) => End::Committed(it.commit_ts.unwrap_or_default()),
            Outcome::Ok(_) => End::Committed(0),
            Outcome::Fail => End::Failed(why()),
            Outcome::Info => End::Unknown(why()),
        };
        self.state.trace.events.push(Event::Ended(client));
        self.record(client, |operation| What::Complete(operation, outcome), error);
    }

    fn kill(&mut self, client: usize) {
        self.bed.kill(client as u8);
        self.state.pending.retain(|call| call.client != client);
        if self.state.is_running(client) {
            self.state.trace.clients[client].end = End::Died;
            let complete = |operation| What::Complete(operation, Outcome::Info);
            self.record(client, complete, Some("the client died".into()));
        }
    }

    /// Adds an event to the history if the client is a transaction.
    fn record(
        &mut self,
        client: usize,
        what: impl FnOnce(Operation) -> What,
        error: Option<String>,
    ) {
        let Job::Transaction(script) = &self.jobs[client] else { return };
        if self.tables.is_flashed_back {
            return;
        }
        self.history.push(histories::Event {
            index: self.history.len() as u64,
            time_ns: self.bed.now_ns(),
            process: Process::Client(self.number * PROCESSES_PER_EPISODE + client as u64),
            what: what(Operation::Transaction(Box::new(transactions::in_history(script)))),
            error,
            attempts: Vec::new(),
        });
    }
}
