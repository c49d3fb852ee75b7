//! Polls one part of the audit until it is at rest, or until more waiting would decide nothing.
//!
//! PD may balance for ever, so the whole cluster need not be at rest at one moment. A region or
//! store is done as soon as one poll finds nothing wrong with it.

use evidence::records::audit::{Discrepancy, Flaw, Lasting, Seen, Timers};
use futures::future::BoxFuture;
use nemesis::awake::Instant;
use std::{cmp::Reverse, error::Error, time::Duration};
use tokio::time::{sleep, timeout};

const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(2);
const LOOK_WITHIN: Duration = Duration::from_secs(20);
/// Discrepancies that keep changing, and requests that keep failing, get this many bounds.
const BOUNDS_MAX: u64 = 2;
/// The number of discrepancies or changes that a part records.
pub(super) const RECORDED_MAX: usize = 10;
/// The number of concurrent requests of a part.
pub(super) const REQUESTS_AT_ONCE: usize = 16;

/// Any failed request. The audit only records its message.
pub(super) type Failure = Box<dyn Error + Send + Sync>;

pub(super) struct Look {
    /// The number of things that the part has examined so far.
    pub count: usize,
    pub found: Vec<Discrepancy>,
}

/// A part of the audit that is polled.
pub(super) trait Polled: Send {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>>;
}

struct Open {
    lasting: Lasting,
    /// `None` after a failed poll, since whatever failed may also have held the cluster up.
    since: Option<Instant>,
}

/// Returns what the last poll showed, at the latest when `cut` completes.
pub(super) async fn poll(part: &mut dyn Polled, timers: &Timers, cut: BoxFuture<'_, ()>) -> Seen {
    let mut seen = Seen::Unchecked("the servers did not respond in time".into());
    tokio::select! {
        biased;
        () = until_decided(part, timers, &mut seen) => {}
        () = cut => {}
    }
    seen
}

async fn until_decided(part: &mut dyn Polled, timers: &Timers, seen: &mut Seen) {
    let (began, mut open) = (Instant::now(), None::<Vec<Open>>);
    let limit = |it: &Lasting| timers.limit(it.discrepancy.flaw);
    let is_overdue = |it: &Lasting| it.lasted_ms > limit(it).bound.ms;
    let fails = |it: &Lasting| is_overdue(it) && limit(it).is_guaranteed;
    let mut bound_ms = timers.limit(Flaw::IdlePd).bound.ms;
    loop {
        // A discrepancy is certain only from the end of one poll to the beginning of another.
        for it in open.iter_mut().flatten() {
            it.lasting.lasted_ms = it.since.map_or(0, |it| it.elapsed().as_millis() as u64);
        }
        match timeout(LOOK_WITHIN, part.look()).await.unwrap_or_else(|_| Err("no response".into()))
        {
            Ok(Look { count, found }) => {
                let now = still_open(open.as_deref(), found);
                let mut left: Vec<Lasting> = now.iter().map(|it| it.lasting.clone()).collect();
                let is_decided = left.iter().all(is_overdue) || left.iter().any(fails);
                bound_ms = left.iter().map(|it| limit(it).bound.ms).fold(bound_ms, u64::max);
                left.sort_by_cached_key(|it| Reverse((limit(it).is_guaranteed, it.lasted_ms)));
                left.truncate(RECORDED_MAX);
                (*seen, open) = (Seen::Polled { count: count as u64, left }, Some(now));
                if is_decided {
                    return;
                }
            }
            Err(failure) => {
                open.iter_mut().flatten().for_each(|it| it.since = None);
                *seen = Seen::Unchecked(failure.to_string());
            }
        }
        if began.elapsed() > Duration::from_millis(BOUNDS_MAX * bound_ms) {
            return;
        }
        sleep((began.elapsed() / 10).clamp(PAUSE_MIN, PAUSE_MAX)).await;
    }
}

/// Keeps the discrepancies whose place every earlier poll found fault with too.
fn still_open(earlier: Option<&[Open]>, found: Vec<Discrepancy>) -> Vec<Open> {
    let follow = |discrepancy: Discrepancy| {
        let (mut lasted_ms, mut since) = (0, None);
        if let Some(earlier) = earlier {
            let old =
                earlier.iter().find(|it| is_same_place(&it.lasting.discrepancy, &discrepancy))?;
            if old.lasting.discrepancy == discrepancy {
                (lasted_ms, since) = (old.lasting.lasted_ms, old.since);
            }
        }
        let since = since.or_else(|| Some(Instant::now()));
        Some(Open { lasting: Lasting { discrepancy, lasted_ms }, since })
    };
    found.into_iter().filter_map(follow).collect()
}

fn is_same_place(one: &Discrepancy, other: &Discrepancy) -> bool {
    one.region == other.region && one.store == other.store
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{FutureExt, future::ready};

    /// Gets the seconds since the start. Returns a region and its state, where 0 is at rest.
    type Script = fn(u64) -> Result<(u64, u64), &'static str>;

    struct Scripted(Instant, Script);

    impl Polled for Scripted {
        fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
            let look = self.1(self.0.elapsed().as_secs()).map(|(region, state)| {
                let (region, sentence) = (Some(region), state.to_string());
                let it = Discrepancy { flaw: Flaw::StrayReplica, region, store: None, sentence };
                Look { count: 1, found: Vec::from_iter((state > 0).then_some(it)) }
            });
            ready(look.map_err(Failure::from)).boxed()
        }
    }

    async fn polled(cut_s: u64, script: Script) -> &'static str {
        let timing = ::liveness::Timing::read(&[], &serde_json::Value::Null);
        let timers = Timers { timing, stale_peer_ms: Some(6_000) };
        let bound_ms = timers.limit(Flaw::StrayReplica).bound.ms;
        let cut = sleep(Duration::from_secs(cut_s)).boxed();
        match poll(&mut Scripted(Instant::now(), script), &timers, cut).await {
            Seen::Polled { left, .. } if left.is_empty() => "at rest",
            Seen::Polled { left, .. } if left[0].lasted_ms > bound_ms => "overdue",
            Seen::Polled { .. } => "undecided",
            _ => "unchecked",
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_the_same_discrepancy_in_every_poll_becomes_overdue() {
        assert_eq!(polled(999, |_| Ok((7, 1))).await, "overdue");
        assert_eq!(polled(3, |_| Ok((7, 1))).await, "undecided");
        assert_eq!(polled(999, |at| Ok((7, 1 + at / 60))).await, "undecided");
        assert_eq!(polled(999, |at| Ok((7, u64::from(at < 60)))).await, "at rest");
        assert_eq!(polled(3, |at| Ok((at, 1))).await, "at rest");
    }

    #[tokio::test(start_paused = true)]
    async fn a_failed_poll_neither_passes_nor_counts_towards_the_bound() {
        assert_eq!(polled(999, |_| Err("down")).await, "unchecked");
        let flaky = |at| if at % 100 < 5 { Err("down") } else { Ok((7, 1)) };
        assert_eq!(polled(999, flaky).await, "undecided");
    }
}
