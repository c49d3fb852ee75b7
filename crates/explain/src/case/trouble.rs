//! A finding of any check but that of the operations, with the evidence that its check collected.

use crate::{Cause, Component, Detail, Step, Trigger, timeline::Repetition};
use findings::Finding;
use histories::{fault::ExitDiagnosis, jsonl::Text};

/// A finding, and what is known about it.
#[derive(Debug)]
pub struct Trouble<'a> {
    /// The finding.
    pub finding: &'a Finding,
    /// What a user would call it, such as `no failover`.
    pub plain_name: String,
    /// What happened, if that is more than the finding's sentence.
    pub sentence: Option<String>,
    /// The region that it is about, if any.
    pub region: Option<u64>,
    /// What its check reports besides.
    pub details: Vec<Detail>,
    /// The component at fault, if its check knows that.
    pub component: Option<Component>,
    /// The events that it followed, if its check knows them better than the timeline does.
    pub preceded_by: Vec<Trigger>,
    /// How its wrong data came about, if its check knows that.
    pub cause: Option<Cause>,
    /// The evidence from which its cause is deduced.
    pub evidence: Evidence<'a>,
}

/// The ways to find a cause. Each has a module.
#[derive(Debug)]
pub enum Evidence<'a> {
    /// Something did not happen in time.
    Stall(Stall),
    /// A server crashed.
    Exit(Exit<'a>),
    /// A request succeeded without a majority.
    Served(&'a Served),
    /// The change feed broke a guarantee.
    Feed(&'a FeedEvidence),
    /// PD's timestamps went back.
    Timestamps {
        /// The time of the last correct one.
        correct_ns: u64,
        /// The time of the first wrong one.
        wrong_ns: u64,
    },
    /// Its check saw this store break a guarantee by itself.
    Store(u64),
    /// The client under test failed by itself.
    Client,
    /// The requests of an episode show the cause.
    Episode {
        /// The component that broke the rule, if they show it.
        component: Option<crate::Component>,
        /// Who broke it and how, or that they do not show it.
        blame: String,
    },
    /// The finding has nothing but its time, if that.
    None,
}

/// A time without progress.
#[derive(Debug)]
pub struct Stall {
    /// What had to make progress.
    pub awaited: Awaited,
    /// The stores that the check waited for, if it knows them.
    pub stores: Vec<u64>,
    /// When progress stopped.
    pub since_ns: u64,
    /// When it resumed, or the run gave up.
    pub until_ns: u64,
    /// What the servers kept logging meanwhile.
    pub repeated: Vec<Repetition>,
}

/// What had to make progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Awaited {
    /// A region had to serve.
    Region,
    /// A replica had to follow its leader.
    Replica,
    /// A store had to do something by itself.
    Store,
    /// PD had to respond.
    Pd,
    /// Any server may be the cause.
    Cluster,
}

/// A server's crash.
#[derive(Debug)]
pub struct Exit<'a> {
    /// The name of its process.
    pub process: &'a str,
    /// Its store, unless it is a PD.
    pub store: Option<u64>,
    /// When it was noticed.
    pub at_ns: u64,
    /// The server's own record.
    pub diagnosis: &'a ExitDiagnosis,
    /// The other stores that crashed in the same way.
    pub others: Vec<u64>,
}

/// The first request that succeeded although its region had no majority.
#[derive(Debug, Clone)]
pub struct Served {
    /// The identity of its finding.
    pub identity: String,
    /// The client that sent it.
    pub client: i64,
    /// Its key.
    pub key: Text,
    /// When it was invoked.
    pub begin_ns: u64,
    /// When it succeeded.
    pub end_ns: u64,
    /// When the region lost its majority.
    pub since_ns: u64,
    /// The stores of the region's voters.
    pub voters: Vec<u64>,
    /// The voters that were paused or dead throughout the request.
    pub down: Vec<u64>,
    /// This request, and the later ones of its finding.
    pub all: Vec<ServedRequest>,
}

/// What finds a request in the history.
#[derive(Debug, Clone)]
pub struct ServedRequest {
    /// The client that sent it.
    pub client: i64,
    /// Its key.
    pub key: Text,
    /// When it was invoked.
    pub begin_ns: u64,
}

/// The evidence for one violation. Its texts have full timestamps.
#[derive(Debug, Clone, Default)]
pub struct FeedEvidence {
    /// The name of its finding.
    pub name: String,
    /// The key that it is about.
    pub key: Option<Text>,
    /// The subscription's region.
    pub region: Option<u64>,
    /// The client's write, if the history has it.
    pub write: Option<Step>,
    /// What the subscription did, up to the violation.
    pub steps: Vec<String>,
    /// The timestamps in the texts, each with its meaning.
    pub timestamps: Vec<(u64, String)>,
}
