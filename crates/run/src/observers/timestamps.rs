//! Clients that ask for timestamps all the time while faults hurt PD.
//!
//! In: a client for each member of PD, so that one which wrongly takes itself for the leader is
//! asked too. Out: their answers in the history, a line about once a second. They decide nothing:
//! `judge` does, from the history.

use crate::recording::Recording;
use client::TimestampClient;
use cluster::simulation::Simulation;
use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, GivenTimestamp},
};
use std::time::Duration;
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

/// The pause between two questions to one member.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The time between two lines in the history.
const NOTED_EVERY: Duration = Duration::from_secs(1);

/// The source of timestamps.
pub enum Oracle {
    /// A member of PD.
    Member(Box<TimestampClient>),
    /// A member of the simulated PD.
    Simulated(Simulation, u32),
}

impl Oracle {
    /// The next timestamp, its physical and its logical part; `None` if there is none now.
    async fn next(&mut self) -> Option<(i64, i64)> {
        match self {
            Self::Member(client) => client.next().await,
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
