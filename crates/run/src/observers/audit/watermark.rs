//! The watermark: every store's safe-ts passes a timestamp that was taken after healing.
//!
//! That takes one request for each store. Only if a store stays behind does a round resolve all
//! locks, and look for the replica that holds it back.

use super::{
    census::live_stores,
    clients::Clients,
    polling::{Failure, Look, Polled},
};
use crate::stage::{session::Session, transaction_features};
use client::{
    ScriptClient,
    direct::mvcc::{MvccInfo, Op, is_unsupported},
    pd_http::PdRegion,
};
use evidence::records::audit::{Discrepancy, Flaw};
use futures::{
    FutureExt,
    future::{BoxFuture, try_join_all},
};
use nemesis::awake::Instant;
use plan::config::WorkloadConfig;
use std::time::Duration;
use transactions::TransactionOption::{AsyncCommit, OnePc};

const DIAGNOSE_AFTER: Duration = Duration::from_secs(3);
const MVCC_WITHIN: Duration = Duration::from_secs(5);
const TRACED_KEYS_MAX: usize = 1_000;

pub(super) struct Watermark<'a> {
    session: &'a Session<'a>,
    clients: &'a Clients,
    began: Instant,
    wanted: Option<u64>,
}

impl<'a> Watermark<'a> {
    pub fn new(session: &'a Session<'a>, clients: &'a Clients) -> Self {
        Self { session, clients, began: Instant::now(), wanted: None }
    }

    async fn read(&mut self) -> Result<Look, Failure> {
        let (stage, client) = (self.session.stage, &self.clients.direct);
        let wanted = match self.wanted {
            Some(it) => it,
            None => *self.wanted.insert(client.probe_timestamp().await?),
        };
        let diagnoses = stage.plan.is_round() && self.began.elapsed() > DIAGNOSE_AFTER;
        if diagnoses && let Some(transactions) = &self.clients.transactions {
            let all_keys = [(vec![0], vec![0xff])];
            transactions.resolve_for_gc(&all_keys, &transactions::Options::new()).await?;
        }
        let (mut stores, mut found) = (live_stores(stage.cluster.pd()).await?, Vec::new());
        stores.retain(|it| it.regions > 0);
        for store in stores.iter().map(|it| it.id) {
            let safe_ts = client.store_safe_ts(store).await?;
            if safe_ts >= wanted {
                continue;
            }
            let sentence = format!("the safe-ts of store-{store} is still {safe_ts}");
            let mut it = Discrepancy {
                flaw: Flaw::LaggingStore,
                region: None,
                store: Some(store),
                sentence,
            };
            if diagnoses && let Some(region) = self.holder(store, safe_ts).await? {
                let cause;
                (it.flaw, cause) = self.cause(&region, safe_ts).await?;
                it.sentence = format!("{} in region {}, {cause}", it.sentence, region.id);
            }
            found.push(it);
        }
        Ok(Look { count: stores.len(), found })
    }

    /// The listed replica that has the store's safe-ts. A stray replica is left to the census.
    async fn holder(&self, store: u64, safe_ts: u64) -> Result<Option<PdRegion>, Failure> {
        let mut regions = self.session.stage.cluster.pd().regions().await?;
        regions.retain(|it| it.voter_stores().contains(&store));
        let requests = regions.iter().map(|it| self.clients.direct.read_progress(store, it.id));
        let all = match try_join_all(requests).await {
            Err(error) if is_unsupported(&error) => return Ok(None),
            all => all?,
        };
        Ok(all.iter().position(|it| it.safe_ts == safe_ts).map(|at| regions.swap_remove(at)))
    }

    /// Tells a new stall from `overlapped-rollback`, in which a leader tracks a lock that is gone.
    async fn cause(
        &self,
        region: &PdRegion,
        safe_ts: u64,
    ) -> Result<(Flaw, &'static str), Failure> {
        let client = &self.clients.direct;
        let Some(leader) = region.leader_store() else {
            return Ok((Flaw::LaggingStore, "which has no leader"));
        };
        if client.read_progress(leader, region.id).await?.num_locks == 0 {
            return Ok((Flaw::StoppedReplica, "although no key is locked"));
        }
        let Session { stage, recording, .. } = *self.session;
        let mut keys = recording.written_keys();
        keys.retain(|key| {
            let key = stage.workload.key_of_region(key);
            stage.workload.is_transactional()
                && region.start_key <= key
                && region.end_key.as_ref().is_none_or(|end| key < *end)
        });
        for key in keys.iter().take(TRACED_KEYS_MAX) {
            if hides_rollback(&client.mvcc(key, MVCC_WITHIN).await?.info, safe_ts) {
                return Ok((
                    Flaw::OverlappedRollback,
                    "whose leader missed an overlapped rollback",
                ));
            }
        }
        let drawn = transaction_features::options(stage.plan, &stage.cluster.builds());
        let flaw = of_untraced_lock(&stage.plan.config.workload, &drawn, keys.len());
        Ok((flaw, "whose leader tracks a lock that is gone"))
    }
}

impl Polled for Watermark<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        self.read().boxed()
    }
}

/// `overlapped-rollback` leaves no sign if GC has removed the record, or safe-ts had already passed
/// it. So it is ruled out only if this round wrote keys in the region, all with two-phase commits.
fn of_untraced_lock(workload: &WorkloadConfig, drawn: &transactions::Options, keys: usize) -> Flaw {
    let always = &workload.transactions;
    let is_two_phase = !(always.async_commit || always.one_pc)
        && [AsyncCommit, OnePc].iter().all(|it| !drawn.contains(it));
    if is_two_phase && keys > 0 { Flaw::StoppedReplica } else { Flaw::LaggingStore }
}

/// Returns true if a key was committed exactly at the start of the lock that stops safe-ts. TiKV
/// does not show the record's flag for an overlapped rollback.
fn hides_rollback(records: &MvccInfo, safe_ts: u64) -> bool {
    records.writes.iter().any(|it| it.commit_ts == safe_ts && it.r#type() != Op::Rollback)
}

#[cfg(test)]
mod tests {
    use super::*;
    use client::direct::mvcc::MvccWrite;

    #[test]
    fn an_untraced_lock_is_a_failure_only_if_the_known_bug_is_ruled_out() {
        let (mut workload, none) =
            (plan::config::Config::default().workload, transactions::Options::new());
        assert_eq!(of_untraced_lock(&workload, &none, 1), Flaw::StoppedReplica);
        assert_eq!(of_untraced_lock(&workload, &none, 0), Flaw::LaggingStore);
        assert_eq!(of_untraced_lock(&workload, &[OnePc].into(), 1), Flaw::LaggingStore);
        workload.transactions.async_commit = true;
        assert_eq!(of_untraced_lock(&workload, &none, 1), Flaw::LaggingStore);
    }

    #[test]
    fn only_a_commit_at_the_stopped_timestamp_explains_it() {
        let explains = |commit_ts, op: Op| {
            let write = MvccWrite { commit_ts, r#type: op.into(), ..MvccWrite::default() };
            hides_rollback(&MvccInfo { writes: vec![write], ..MvccInfo::default() }, 100)
        };
        assert_eq!([99, 100, 101].map(|it| explains(it, Op::Put)), [false, true, false]);
        assert!(!explains(100, Op::Rollback));
    }
}
