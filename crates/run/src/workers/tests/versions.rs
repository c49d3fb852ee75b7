//! A store of versions with snapshot isolation, as a client library of transactions.

use client::{Cause, ClientError, OpenTransaction, RawKv, Reply, RequestOutcome};
use futures::future::BoxFuture;
use histories::{Answer, Committed, Key, Mode, Operation, Seen, Step, Value};
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc, time::Duration};

const ANSWER_AFTER: Duration = Duration::from_millis(2);

/// A store of versions. Some commits have an unknown outcome.
#[derive(Clone)]
pub struct VersionedLibrary {
    state: Arc<Mutex<State>>,
    loses_updates: bool,
}

#[derive(Default)]
struct State {
    timestamp: u64,
    commits: u64,
    versions: BTreeMap<Key, Vec<(u64, Value)>>,
    /// The last commit that locked each key. As in TiKV, it conflicts like a write.
    lock_commits: BTreeMap<Key, u64>,
}

struct Open {
    library: VersionedLibrary,
    start_ts: u64,
    seen: Vec<Seen>,
    writes: BTreeMap<Key, Value>,
    locked: Vec<Key>,
}

impl VersionedLibrary {
    /// An empty store, which forgets to look for conflicts if it loses updates.
    pub fn new(loses_updates: bool) -> Self {
        Self { state: Arc::default(), loses_updates }
    }
}

impl Open {
    fn carry_out(&mut self, steps: &[Step]) {
        for step in steps {
            let key = step.key();
            let newest = |state: &State| {
                let versions = state.versions.get(key).into_iter().flatten();
                let mut before = versions.filter(|(commit_ts, _)| *commit_ts <= self.start_ts);
                before.next_back().map(|(_, value)| value.clone())
            };
            let value =
                self.writes.get(key).cloned().or_else(|| newest(&self.library.state.lock()));
            match step {
                Step::Read(_) => self.seen.push(Seen::Value(value)),
                Step::ReadLocked(_) => {
                    self.seen.push(Seen::Value(value));
                    self.locked.push(key.clone());
                }
                Step::Write(_, new) => _ = self.writes.insert(key.clone(), new.clone()),
                _ => panic!("no workload of these tests has it"),
            }
        }
    }

    fn outcome(self) -> RequestOutcome {
        let mut state = self.library.state.lock();
        state.timestamp += 1;
        state.commits += 1;
        let (commit_ts, number) = (state.timestamp, state.commits);
        let error = || ClientError { cause: Cause::Other, message: "mishap".into() };
        let is_newer = |key: &Key| {
            let last = state.versions.get(key).and_then(|versions| versions.last());
            last.is_some_and(|(commit_ts, _)| *commit_ts > self.start_ts)
                || state.lock_commits.get(key).is_some_and(|commit_ts| *commit_ts > self.start_ts)
        };
        let has_conflict = self.writes.keys().chain(&self.locked).any(is_newer);
        if has_conflict && !self.library.loses_updates {
            return RequestOutcome::NotApplied(error());
        }
        let is_unknown = !self.writes.is_empty() && number.is_multiple_of(7);
        if !is_unknown || number.is_multiple_of(2) {
            state.lock_commits.extend(self.locked.iter().map(|key| (key.clone(), commit_ts)));
            for (key, value) in self.writes.clone() {
                state.versions.entry(key).or_default().push((commit_ts, value));
            }
        }
        if is_unknown {
            return RequestOutcome::Unknown(error());
        }
        let commits = !self.writes.is_empty() || !self.locked.is_empty();
        let commit_ts = commits.then_some(commit_ts);
        let committed = Committed {
            start_ts: Some(self.start_ts),
            commit_ts,
            for_update_ts: None,
            seen: self.seen,
        };
        RequestOutcome::Ok(Answer::Committed(Box::new(committed)))
    }
}

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(mut self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        Box::pin(async move {
            self.carry_out(&writes);
            tokio::time::sleep(ANSWER_AFTER).await;
            let outcome = self.outcome();
            tokio::time::sleep(ANSWER_AFTER).await;
            Reply { outcome, attempts: Vec::new() }
        })
    }
}

impl RawKv for VersionedLibrary {
    fn execute<'a>(&'a self, request: &'a Operation, _: Duration) -> BoxFuture<'a, Reply> {
        panic!("a workload of transactions asks {request:?}")
    }

    fn begin<'a>(
        &'a self,
        // Without locks that others wait for, a pessimistic transaction is an optimistic one.
        _mode: Mode,
        steps: &'a [Step],
        _: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn OpenTransaction>, Reply>> {
        Box::pin(async move {
            let start_ts = {
                let mut state = self.state.lock();
                state.timestamp += 1;
                state.timestamp
            };
            tokio::time::sleep(ANSWER_AFTER).await;
            let mut open = Open {
                library: self.clone(),
                start_ts,
                seen: Vec::new(),
                writes: BTreeMap::new(),
                locked: Vec::new(),
            };
            open.carry_out(steps);
            Ok(Box::new(open) as Box<dyn OpenTransaction>)
        })
    }
}
