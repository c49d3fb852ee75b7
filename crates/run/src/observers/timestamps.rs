//! Clients that ask for timestamps all the time while faults hurt PD.
//!
//! In: a client for each member of PD, so that one which wrongly takes itself for the leader is
//! asked too. Out: their answers in the history, a line about once a second. They decide nothing:
//! `judge` does, from the history. Whenever no member gives one, or a member starts, `pd_reads` also
//! calls PD's other read-only methods.

mod pd_reads;

use super::observer::{Observer, Step};
use crate::{recording::Recording, stage::session::Session};
use client::TimestampClient;
use cluster::simulation::Simulation;
use futures::FutureExt;
use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, GivenTimestamp},
};
use pd_reads::LastTimestamp;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{Instant, sleep},
};

/// The pause between two questions to one member.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The time between two lines in the history.
const NOTED_EVERY: Duration = Duration::from_secs(1);
/// The time in which a member of PD must answer whoever asks for timestamps all the time.
const TIMESTAMP_WITHIN: Duration = Duration::from_secs(1);

/// The clients of a real run, and the signal that stops them.
pub(super) struct Askers(JoinSet<()>, watch::Sender<bool>);

impl Askers {
    /// Asks each member of PD if the plan has faults that may confuse them.
    pub fn begin(session: &Session<'_>) -> Self {
        let (mut asking, stop, stage) = (JoinSet::new(), watch::Sender::new(false), session.stage);
        let last = LastTimestamp::default();
        for member in stage.cluster.pd_endpoints().iter().filter(|_| stage.plan.affects_pd()) {
            if let Some(polling) = pd_reads::poll(session, member, &last, stop.subscribe()) {
                asking.spawn(polling);
            }
            let client = TimestampClient::new(member, stage.cluster.security(), TIMESTAMP_WITHIN);
            let (recording, stop) = (Arc::clone(session.recording), stop.subscribe());
            let oracle = Oracle::Member(client.into(), last.clone());
            asking.spawn(async move { ask(&recording, stop, oracle).await });
        }
        Self(asking, stop)
    }
}

impl<'a> Observer<'a> for Askers {
    fn finish(self: Box<Self>) -> Step<'a> {
        self.1.send_replace(true);
        self.0.join_all().map(|_| Ok(())).boxed()
    }
}

/// The source of timestamps.
pub enum Oracle {
    /// A member of PD.
    Member(Box<TimestampClient>, LastTimestamp),
    /// A member of the simulated PD.
    Simulated(Simulation, u32),
}

impl Oracle {
    /// The next timestamp, its physical and its logical part; `None` if there is none now.
    async fn next(&mut self) -> Option<(i64, i64)> {
        match self {
            Self::Member(client, last) => client.next().await.inspect(|_| last.renew()),
            Self::Simulated(simulation, member) => simulation.timestamp(*member).await,
        }
    }
}

/// Asks one member until `stop_signal`, and notes what it gave.
pub async fn ask(
    recording: &Recording,
    mut stop_signal: watch::Receiver<bool>,
    mut oracle: Oracle,
) {
    let (mut given, mut noted) = (Vec::new(), Instant::now());
    while !*stop_signal.borrow_and_update() {
        let begun_ns = recording.now_ns();
        if let Some((physical, logical)) = oracle.next().await {
            given.push(GivenTimestamp(begun_ns, recording.now_ns(), physical, logical));
        }
        if noted.elapsed() >= NOTED_EVERY {
            note(recording, &mut given);
            noted = Instant::now();
        }
        sleep(POLL_INTERVAL).await;
    }
    note(recording, &mut given);
}

fn note(recording: &Recording, given: &mut Vec<GivenTimestamp>) {
    if given.is_empty() {
        return;
    }
    let begun = FaultEvent::new(FaultStep::Timestamps);
    let seen = begun.clone().with(field::TIMESTAMPS, std::mem::take(given));
    recording.nemesis(What::FaultInvoke(begun));
    recording.nemesis(What::FaultComplete(seen));
}
