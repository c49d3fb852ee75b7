//! Decides whether a store of an attached cluster is still down. Someone else may have brought it
//! back, and it may be far away, so a late or failed response alone proves nothing.
//!
//! - No store is silent unless it has responded while it ran, and now takes far longer.
//! - No store is silent while none of the running ones responds either.
//! - No error counts but two failures of the connection in a row.

use futures::future::{join, join_all};
use nemesis::StoreId;
use parking_lot::{Mutex, MutexGuard};
use std::{collections::BTreeMap, time::Duration};
use tokio::time::{Instant, timeout};

const PATIENCE_MIN: Duration = Duration::from_millis(400);
const MEASURED_WITHIN: Duration = Duration::from_secs(5);
/// A store gets this many times what its first response took. That one included connecting.
const PATIENCE_FACTOR: u32 = 10;

/// The outcome of one probe.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Heard {
    Response,
    Silence,
    /// The probe failed for a reason that says nothing about the store.
    Unclear,
}

/// How long each store is awaited.
#[derive(Default)]
pub(super) struct Patience(Mutex<BTreeMap<StoreId, Duration>>);

impl Patience {
    /// Times those of the running stores that have not responded yet.
    pub async fn measure<F: Future<Output = Heard>>(
        &self,
        running: &[StoreId],
        probe: impl Fn(StoreId) -> F,
    ) {
        let new: Vec<_> = running.iter().filter(|it| !self.all().contains_key(it)).collect();
        let probe = &probe;
        join_all(new.into_iter().map(|store| async move {
            let began = Instant::now();
            if timeout(MEASURED_WITHIN, probe(*store)).await == Ok(Heard::Response) {
                self.all().insert(*store, PATIENCE_MIN.max(began.elapsed() * PATIENCE_FACTOR));
            }
        }))
        .await;
    }

    /// Returns what was heard of each store that is `down`.
    pub async fn listen<F: Future<Output = Heard>>(
        &self,
        down: &[StoreId],
        running: &[StoreId],
        probe: impl Fn(StoreId) -> F,
    ) -> Vec<Heard> {
        let hear = |store: &StoreId| {
            let (store, patience, probe) = (*store, self.all().get(store).copied(), &probe);
            async move {
                let Some(patience) = patience else { return Heard::Unclear };
                match timeout(patience, probe(store)).await {
                    // The connection may be one to the process before a restart.
                    Ok(Heard::Silence) => timeout(patience, probe(store)).await,
                    other => other,
                }
                .unwrap_or(Heard::Silence)
            }
        };
        let (mut heard, others) =
            join(join_all(down.iter().map(&hear)), join_all(running.iter().map(&hear))).await;
        if !others.is_empty() && !others.contains(&Heard::Response) {
            heard
                .iter_mut()
                .filter(|it| **it == Heard::Silence)
                .for_each(|it| *it = Heard::Unclear);
        }
        heard
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<StoreId, Duration>> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use super::{
        Heard::{Response, Silence, Unclear},
        *,
    };
    use std::cell::Cell;

    const NEVER: u64 = 1_000_000;

    async fn after(ms: u64, heard: Heard) -> Heard {
        tokio::time::sleep(Duration::from_millis(ms)).await;
        heard
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_store_that_is_slower_than_ever_while_others_respond_is_silent() {
        for (case, usual_ms, (ms, now), other_ms, expected) in [
            ("paused", 5, (NEVER, Response), 5, Silence),
            ("killed", 5, (1, Silence), 5, Silence),
            ("distant and paused", 600, (NEVER, Response), 5, Silence),
            ("restarted", 5, (5, Response), 5, Response),
            ("distant and restarted", 600, (900, Response), 5, Response),
            ("it has never responded", NEVER, (NEVER, Response), 5, Unclear),
            ("PD does not tell its address", 5, (1, Unclear), 5, Unclear),
            ("the tester is cut off", 5, (NEVER, Response), NEVER, Unclear),
        ] {
            let patience = Patience::default();
            patience
                .measure(&[1, 2], |it| after(if it == 1 { usual_ms } else { 5 }, Response))
                .await;
            let probe = |it| if it == 1 { after(ms, now) } else { after(other_ms, Response) };
            assert_eq!(patience.listen(&[1], &[2], probe).await, [expected], "{case}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn one_broken_connection_proves_nothing() {
        let (patience, next) = (Patience::default(), Cell::new(Silence));
        patience.measure(&[1], |_| after(5, Response)).await;
        assert_eq!(
            patience.listen(&[1], &[], |_| after(1, next.replace(Response))).await,
            [Response]
        );
    }
}
