//! Calls the read-only methods and pages of a member of PD while it starts, or PD has no leader.
//!
//! A handler that uses state before PD has built it crashes the member, or has its panic caught.
//! Such windows last for milliseconds. A member holds requests while it is about to serve, so those
//! that are sent then arrive in time. At all other times, a member gets one cheap request a tick.

use super::note;
use crate::{recording::Recording, stage::session::Session};
use client::pd_reader::{MemberState, PdReader};
use evidence::records::client::PdReads;
use findings::signature::caught_panic;
use futures::{
    FutureExt,
    future::{BoxFuture, join, select},
};
use histories::fault::field::GivenTimestamp;
use parking_lot::Mutex;
use plan::config::{Config, TargetConfig};
use std::{pin::pin, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};

/// No member restarts within this time.
const TICK: Duration = Duration::from_millis(200);
/// A member opens its port at least this long before it responds.
const ABSENT_TICK: Duration = Duration::from_millis(20);
/// A closed port rejects a connection within this time, unless the machine is busy.
const REJECTED_WITHIN: Duration = Duration::from_millis(30);
/// PD has no leader if no member has given a timestamp for this long.
const LEADERLESS_AFTER: Duration = Duration::from_millis(200);
/// The pause between two calls of all methods doubles from the first of these to the second, so
/// that a long start or outage costs little.
const PAUSE_MIN: Duration = Duration::from_millis(2);
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// The number of characters kept of a panic's response, which has the first frames of its stack.
const PANIC_MAX: usize = 2_000;

/// When any member last gave a timestamp.
#[derive(Clone, Default)]
pub struct LastTimestamp(Arc<Mutex<Option<Instant>>>);

impl LastTimestamp {
    pub(super) fn renew(&self) {
        *self.0.lock() = Some(Instant::now());
    }

    fn is_old(&self) -> bool {
        self.0.lock().is_some_and(|at| at.elapsed() > LEADERLESS_AFTER)
    }
}

/// What a member has done since it last ran.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    Running,
    Down,
    /// Its port seems to be open, but it has not responded yet.
    Opening,
    Starting,
    /// It exited as it started. The requests may be the cause, so its next start gets none.
    Spared,
}

impl Phase {
    fn after(self, state: MemberState) -> Self {
        match (self, state) {
            (_, MemberState::Running) | (Self::Running, MemberState::Silent) => Self::Running,
            (Self::Spared, _) | (Self::Starting, MemberState::Absent) => Self::Spared,
            (_, MemberState::Absent) => Self::Down,
            (Self::Starting, _) | (_, MemberState::Starting) => Self::Starting,
            (_, MemberState::Silent) => Self::Opening,
        }
    }
}

struct Poller {
    reader: PdReader,
    member: String,
    recording: Arc<Recording>,
    last: LastTimestamp,
}

/// Returns the task that polls a member until `stop`, if the plan asks for that. The requests can
/// crash a member, so only a real PD that the tester started gets them, whatever the plan says.
pub(super) fn poll(
    session: &Session<'_>,
    member: &str,
    last: &LastTimestamp,
    mut stop: watch::Receiver<bool>,
) -> Option<BoxFuture<'static, ()>> {
    let Config { target, nemesis, .. } = &session.stage.plan.config;
    let is_own = matches!(target, TargetConfig::Binaries(_) | TargetConfig::Playground(_));
    if !(nemesis.polls_pd && is_own) {
        return None;
    }
    let reader = PdReader::new(member).map_err(|why| session.progress.line(&why)).ok()?;
    let recording = Arc::clone(session.recording);
    let poller = Poller { reader, member: member.to_owned(), recording, last: last.clone() };
    let polling = async move {
        select(pin!(poller.run()), pin!(stop.changed())).await;
    };
    Some(polling.boxed())
}

impl Poller {
    async fn run(mut self) {
        let (mut phase, mut pause, mut swept) = (Phase::Running, PAUSE_MIN, Instant::now());
        loop {
            let patience = if phase == Phase::Running { PAUSE_MAX } else { REJECTED_WITHIN };
            phase = phase.after(self.reader.state(patience).await);
            match phase {
                // The pause comes first, so that the next look sees a crash before the restart.
                Phase::Opening | Phase::Starting => {
                    sleep(pause).await;
                    if self.sweep(true, &mut pause).await {
                        phase = Phase::Starting;
                    }
                }
                Phase::Running if self.last.is_old() => {
                    pause = pause.max(TICK);
                    if swept.elapsed() >= pause {
                        self.sweep(false, &mut pause).await;
                        swept = Instant::now();
                    }
                    sleep(TICK).await;
                }
                Phase::Running | Phase::Down | Phase::Spared => {
                    pause = PAUSE_MIN;
                    sleep(if phase == Phase::Down { ABSENT_TICK } else { TICK }).await;
                }
            }
        }
    }

    /// Requests every page once, and calls the methods until those requests have ended. Returns true
    /// if the member responded.
    async fn sweep(&self, is_starting: bool, pause: &mut Duration) -> bool {
        let mut reads = PdReads { member: self.member.clone(), is_starting, ..PdReads::default() };
        let (has_ended, mut ended) = watch::channel(false);
        let pages = self.reader.pages().inspect(|_| _ = has_ended.send_replace(true));
        let methods = async {
            loop {
                reads.responses += join(self.reader.methods(), self.min_ts()).await.0;
                *pause = PAUSE_MAX.min(*pause * 2);
                if timeout(*pause, ended.changed()).await.is_ok() {
                    break;
                }
            }
        };
        for page in join(pages, methods).await.0 {
            reads.responses += 1;
            if caught_panic(page.status, &page.body).is_some() {
                reads.panics.insert(page.path, format!("{:.PANIC_MAX$}", page.body));
            }
        }
        if reads.responses > 0 {
            self.recording.note(&reads);
        }
        reads.responses > 0
    }

    /// Without a separate service for them, this timestamp is ordered with all others.
    async fn min_ts(&self) {
        let begun_ns = self.recording.now_ns();
        if let Some((physical, logical)) = self.reader.min_ts().await {
            let given = GivenTimestamp(begun_ns, self.recording.now_ns(), physical, logical);
            note(&self.recording, &mut vec![given]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use MemberState::{Absent, Running, Silent, Starting};

    #[test]
    fn only_the_first_start_of_a_member_is_polled() {
        for (states, expected) in [
            (&[Silent][..], Phase::Running),
            (&[Absent, Absent], Phase::Down),
            (&[Absent, Silent], Phase::Opening),
            (&[Absent, Silent, Absent], Phase::Down),
            (&[Starting, Silent], Phase::Starting),
            (&[Absent, Starting, Absent, Silent, Starting], Phase::Spared),
            (&[Absent, Starting, Absent, Running, Absent, Starting], Phase::Starting),
        ] {
            let phase = states.iter().fold(Phase::Running, |phase, state| phase.after(*state));
            assert_eq!(phase, expected, "{states:?}");
        }
    }
}
