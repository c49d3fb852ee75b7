//! A client that deletes keys of its own for good, and keeps asking every replica for them.
//!
//! The workload writes a deleted key again long before GC could remove the delete. These keys follow
//! the workload's, and so share its last region and that region's snapshots.

use super::{
    observer::{Client, Observer, Step},
    replica_scans::brief_scans,
    replica_watch,
};
use crate::stage::{session::Session, transactional_options};
use client::{
    DirectTransactions, RawKv, RequestOutcome, TransactionalOptions, direct::ReplicaPages,
};
use evidence::records::replicas::{DeletedKeys, ReturnedKey};
use futures::{
    FutureExt,
    future::{BoxFuture, ok},
};
use histories::{Answer, Key, Mode, Operation, Transaction, fault::ReplicaEntry, jsonl::Text};
use parking_lot::Mutex;
use plan::{Plan, config::TargetConfig};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::{
    sync::watch,
    task::JoinSet,
    time::{sleep, timeout},
};

const BETWEEN_KEYS: Duration = Duration::from_millis(500);
const BETWEEN_READS: Duration = Duration::from_millis(700);
/// Only the newest keys are read, so that a long run's reads stay cheap.
const KEYS_MAX: usize = 300;
/// The number of returned keys that are recorded, both of those that GC could reach and of others.
const RECORDED_MAX: usize = 10;
/// On a healed cluster, the last delete has ended by then and left no lock.
const ENDS_WITHIN: Duration = Duration::from_mins(1);
const GC_RATE_LIMIT: &str = "gc.max-write-bytes-per-sec";

/// The commit timestamp of each key's delete.
type Deletes = BTreeMap<Key, u64>;

pub(super) struct Deleter<'a> {
    session: &'a Session<'a>,
    writer: Arc<Mutex<JoinSet<()>>>,
}

/// Returns true if a run of this plan has such keys.
pub(super) fn are_needed(plan: &Plan) -> bool {
    plan.config.workload.transactions.gc && replica_watch::is_needed(plan)
}

/// Returns true if the plan lets a store's GC wait between reading a key and writing.
pub(super) fn has_slow_gc(plan: &Plan) -> bool {
    let target = &plan.config.target;
    let TargetConfig::Binaries(binaries) = target else { return false };
    let drawn = targets::servers::stress_in_force(binaries).flat_map(|group| &group.settings);
    target.settings().iter().chain(drawn).any(|setting| setting.key() == GC_RATE_LIMIT)
        || plan.has_fault(|it| it.action == nemesis::Verb::Stall(Some(nemesis::Pool::Gc)))
}

impl<'a> Deleter<'a> {
    pub fn new(session: &'a Session<'a>) -> Option<Self> {
        are_needed(session.stage.plan).then(|| Self { session, writer: Arc::default() })
    }
}

impl<'a> Observer<'a> for Deleter<'a> {
    fn client(&self, mut stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        let (session, writer) = (self.session, Arc::clone(&self.writer));
        let (stage, within) = (session.stage, session.stage.op_timeout());
        // Only its own client can then commit a transaction.
        let options = TransactionalOptions {
            async_commit: false,
            one_phase: false,
            lists: false,
            ..transactional_options(&stage.plan.config, within)
        };
        let client = DirectTransactions::new(stage.direct_library(), options, Arc::default());
        let deletes = Arc::<Mutex<Deletes>>::default();
        let prefix = format!("{}deleted/", stage.counted_range().end);
        let deleting = {
            let (client, deletes, stop) = (Arc::clone(&client), Arc::clone(&deletes), stop.clone());
            async move {
                for number in (0_u64..).take_while(|_| !*stop.borrow()) {
                    let key = format!("{prefix}{number:06}").into_bytes();
                    let deleted_ts = write_and_delete(&client, &key, within).await;
                    deletes.lock().extend(deleted_ts.map(|ts| (key, ts)));
                    sleep(BETWEEN_KEYS).await;
                }
            }
        };
        let reading = async move {
            // It outlasts the other clients, because it may have to wait until the faults are healed.
            writer.lock().spawn(deleting);
            let mut reader = Reader { session, client, reads: 0, recorded: BTreeMap::new() };
            tokio::select! {
                biased;
                _ = stop.wait_for(|stop| *stop) => {}
                () = reader.keep_reading(&deletes) => {}
            }
            session.recording.note(&DeletedKeys { reads: reader.reads, returned: Vec::new() });
        };
        ok(Some(reading.boxed())).boxed()
    }

    fn settled(&self, _is_whole: bool) -> BoxFuture<'_, ()> {
        let writer = std::mem::take(&mut *self.writer.lock());
        timeout(self.session.patience(ENDS_WITHIN), writer.join_all()).map(drop).boxed()
    }
}

/// Returns the commit timestamp of the delete, if the write before it was acknowledged too. The
/// delete is repeated until it succeeds, so no lock is left.
async fn write_and_delete(
    client: &Arc<DirectTransactions>,
    key: &Key,
    within: Duration,
) -> Option<u64> {
    let commit = async |step| {
        let steps = vec![step];
        let transaction = Transaction { mode: Mode::Optimistic, steps, ..Transaction::default() };
        match client.execute(&Operation::Transaction(transaction.into()), within).await.outcome {
            RequestOutcome::Ok(Answer::Committed(committed)) => committed.commit_ts,
            _ => None,
        }
    };
    let written_ts = commit(histories::Step::Write(key.clone(), b"deleted".into())).await;
    loop {
        if let Some(deleted_ts) = commit(histories::Step::Delete(key.clone())).await {
            return written_ts.and(Some(deleted_ts));
        }
        sleep(BETWEEN_KEYS).await;
    }
}

struct Reader<'a> {
    session: &'a Session<'a>,
    client: Arc<DirectTransactions>,
    reads: u64,
    /// The keys that were recorded, by whether GC could reach them.
    recorded: BTreeMap<bool, BTreeSet<Key>>,
}

impl Reader<'_> {
    async fn keep_reading(&mut self, deletes: &Mutex<Deletes>) {
        let direct = self.session.stage.direct_library();
        loop {
            sleep(BETWEEN_READS).await;
            // These deletes were acknowledged before the reads take their timestamps.
            let due = newest(&mut deletes.lock());
            let (Some(first), Some(last)) = (due.keys().next(), due.keys().next_back()) else {
                continue;
            };
            let (mut start, end) = (first.clone(), [&last[..], &[0]].concat());
            let scan = brief_scans(self.session.stage, end.clone());
            while start < end
                && let Ok(pages) = direct.scan_replicas(scan(start.clone())).await
            {
                let asked = due.range(start..pages.until.clone()).count();
                self.reads += (asked * pages.pages.values().flatten().count()) as u64;
                self.record(returned(&pages, &due)).await;
                start = pages.until;
            }
        }
    }

    /// Without PD's response, the keys are left to the next read.
    async fn record(&mut self, mut returned: Vec<ReturnedKey>) {
        if returned.is_empty() {
            return;
        }
        let Ok(safe_point) = self.client.gc_safe_point().await else { return };
        returned.retain_mut(|it| {
            it.safe_point = safe_point;
            let alike = self.recorded.entry(it.is_collectable()).or_default();
            alike.len() < RECORDED_MAX && alike.insert(it.key.0.clone())
        });
        if !returned.is_empty() {
            self.session.recording.note(&DeletedKeys { reads: 0, returned });
        }
    }
}

/// Forgets the oldest deletes, and returns the others.
fn newest(deletes: &mut Deletes) -> Deletes {
    while deletes.len() > KEYS_MAX {
        deletes.pop_first();
    }
    deletes.clone()
}

/// Returns the values of deleted keys in the pages, without their safe point.
fn returned(pages: &ReplicaPages, deletes: &Deletes) -> Vec<ReturnedKey> {
    let responses =
        || pages.pages.iter().filter_map(|(store, it)| Some((*store, it.as_ref().ok()?)));
    let mut all = Vec::new();
    for (store, page) in responses() {
        for (key, entry) in page {
            if let (ReplicaEntry::Value(_), Some(&deleted_ts)) = (entry, deletes.get(key)) {
                let lacking = responses().filter(|(_, other)| !other.contains_key(key));
                all.push(ReturnedKey {
                    key: Text(key.clone()),
                    store,
                    region: pages.region,
                    absent_on: lacking.map(|(store, _)| store).collect(),
                    deleted_ts,
                    safe_point: 0,
                });
            }
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_value_of_a_key_whose_delete_was_acknowledged_has_returned() {
        let value = || ReplicaEntry::Value(Text(b"v".into()));
        let page = |entries: &[(&str, ReplicaEntry)]| {
            Ok(entries.iter().map(|(key, it)| (key.as_bytes().to_vec(), it.clone())).collect())
        };
        let pages = [
            (1, page(&[("a", value()), ("open", value())])),
            (2, page(&[("b", ReplicaEntry::Locked(3))])),
            (3, Err("no response".into())),
        ];
        let pages = ReplicaPages { region: 7, leader: 2, until: b"z".into(), pages: pages.into() };
        let deletes = [(b"a".into(), 5), (b"b".into(), 6)].into();
        let [only] = returned(&pages, &deletes).try_into().expect("one key");
        assert_eq!((&*only.key.0, only.store, only.deleted_ts), (&b"a"[..], 1, 5));
        assert_eq!(only.absent_on, [2]);
    }
}
