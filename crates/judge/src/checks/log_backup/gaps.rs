//! Finds the commits that the storage of a log backup lacked when a checkpoint first passed them.

use crate::reading::EventReader;
use evidence::{
    MalformedRecord,
    records::log_backup::{Checkpoint, LogFlush},
};
use histories::{
    Answer, AnswerRef, Attempt, Committed, EventRef, Key, Operation, OperationRef, OutcomeRef,
    Process, Step, Transaction, WhatRef,
};
use std::collections::{BTreeMap, BTreeSet};

/// An acknowledged write.
#[derive(Debug, Clone)]
pub(crate) struct Commit {
    pub key: Key,
    pub start_ts: Option<u64>,
    pub ts: u64,
}

/// A checkpoint, with the circumstances of its flush.
#[derive(Debug, Clone)]
pub(crate) struct Reported {
    pub checkpoint: Checkpoint,
    /// When it was recorded. The storage was read between the report and this time.
    pub at_ns: u64,
    /// The number of its task.
    task: usize,
    /// True if its store may have repeated an upload that had failed.
    pub follows_outage: bool,
    /// True if it was resolved before the task was last started or resumed.
    pub precedes_resumption: bool,
    /// The keys of its region that pipelined transactions still locked, with their start timestamps.
    pub flushed_locks: Vec<(Key, u64)>,
}

/// A commit that was not in the storage when it had to be.
#[derive(Debug, Clone)]
pub(crate) struct Gap {
    pub commit: Commit,
    pub passed_by: Reported,
    /// True if an earlier task had got as far as this commit.
    pub was_reached_before: bool,
}

/// The commits, checkpoints and uploads of a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct Gaps {
    pub all: Vec<Gap>,
    /// The number of commits that a checkpoint has passed.
    pub passed: u64,
    pub checkpoints: Vec<Reported>,
    /// The number of checkpoints when each client's open transaction was invoked.
    invoked_after: BTreeMap<Process, usize>,
    /// The commits of each key that no checkpoint has passed yet.
    ahead: BTreeMap<Key, Vec<Commit>>,
    /// The other commits, which a new task has to back up again.
    behind: Vec<Commit>,
    /// The highest timestamp of any checkpoint or stored commit.
    reached_ts: u64,
    /// That timestamp when each task started.
    reached_before_task: Vec<u64>,
    /// When each commit was first found among the uploads of a task, by the task's number.
    stored_ns: BTreeMap<(usize, Key, u64), u64>,
    /// When each store's uploads were found.
    uploads_ns: BTreeMap<u64, Vec<u64>>,
    /// The stores that have uploaded since the last outage of the storage; `None` before the first.
    recovered: Option<BTreeSet<u64>>,
}

impl Gaps {
    /// Returns when the task of a checkpoint stored a commit.
    pub fn stored_ns(&self, commit: &Commit, reported: &Reported) -> Option<u64> {
        self.stored_ns.get(&(reported.task, commit.key.clone(), commit.ts)).copied()
    }

    /// Returns true if no task at all had stored the commit of a gap. A restore reads the files of all.
    pub fn is_in_no_file(&self, Gap { commit, passed_by, .. }: &Gap) -> bool {
        let stored_ns = |task| self.stored_ns.get(&(task, commit.key.clone(), commit.ts));
        (0..=passed_by.task).filter_map(stored_ns).all(|ns| *ns > passed_by.at_ns)
    }

    /// Returns when the store of a checkpoint next uploaded.
    pub fn next_upload_ns(&self, after: &Reported) -> Option<u64> {
        let uploads = self.uploads_ns.get(&after.checkpoint.store)?;
        uploads.get(uploads.partition_point(|ns| *ns <= after.at_ns)).copied()
    }

    fn flushed(&mut self, flush: LogFlush, at_ns: u64) {
        let LogFlush {
            new_task,
            resumed_ts,
            after_outage,
            flushed_locks,
            checkpoints,
            uploaders,
            commits,
        } = flush;
        if new_task || self.reached_before_task.is_empty() {
            self.begin_task();
        }
        let task = self.reached_before_task.len() - 1;
        for (key, ts) in commits {
            self.stored_ns.entry((task, key.0, ts)).or_insert(at_ns);
            self.reached_ts = self.reached_ts.max(ts);
        }
        if after_outage {
            self.recovered = Some(BTreeSet::new());
        }
        for checkpoint in checkpoints {
            let locks = flushed_locks.iter().filter(|(key, _)| checkpoint.covers(&key.0));
            self.pass(Reported {
                follows_outage: (self.recovered.as_ref())
                    .is_some_and(|stores| !stores.contains(&checkpoint.store)),
                precedes_resumption: checkpoint.ts < resumed_ts,
                flushed_locks: locks.map(|(key, start_ts)| (key.0.clone(), *start_ts)).collect(),
                checkpoint,
                at_ns,
                task,
            });
        }
        for store in uploaders {
            self.uploads_ns.entry(store).or_default().push(at_ns);
            // An upload that overlaps an outage may have been followed by one that failed.
            if let Some(recovered) = self.recovered.as_mut().filter(|_| !after_outage) {
                recovered.insert(store);
            }
        }
    }

    fn begin_task(&mut self) {
        self.reached_before_task.push(self.reached_ts);
        for commit in self.behind.drain(..) {
            self.ahead.entry(commit.key.clone()).or_default().push(commit);
        }
    }

    fn pass(&mut self, reported: Reported) {
        let Checkpoint { start, end, ts, .. } = &reported.checkpoint;
        self.reached_ts = self.reached_ts.max(*ts);
        let keys = self.ahead.range_mut(start.0.clone()..).take_while(|(key, _)| **key < end.0);
        let passed: Vec<Commit> =
            keys.flat_map(|(_, commits)| commits.extract_if(.., |it| it.ts < *ts)).collect();
        self.checkpoints.push(reported);
        for commit in passed {
            self.look_up(commit, self.checkpoints.len() - 1);
        }
    }

    /// A checkpoint can pass a commit before its client has recorded the acknowledgement.
    fn acknowledged(&mut self, since: usize, transaction: &Transaction, committed: &Committed) {
        let Some(ts) = committed.commit_ts else { return };
        let writes = transaction.steps.iter().filter(|step| step.is_write());
        let last: BTreeMap<&Key, &Step> = writes.map(|step| (step.key(), step)).collect();
        // The delete of a key that the transaction has inserted leaves no record.
        for (key, _) in last.into_iter().filter(|(_, step)| step.value().is_some()) {
            let commit = Commit { key: key.clone(), start_ts: committed.start_ts, ts };
            let passes = |it: &Reported| ts < it.checkpoint.ts && it.checkpoint.covers(key);
            match self.checkpoints[since..].iter().position(passes) {
                Some(later) => self.look_up(commit, since + later),
                None => self.ahead.entry(key.clone()).or_default().push(commit),
            }
        }
    }

    fn look_up(&mut self, commit: Commit, checkpoint: usize) {
        self.passed += 1;
        let reported = &self.checkpoints[checkpoint];
        if self.stored_ns(&commit, reported).is_none_or(|ns| ns > reported.at_ns) {
            self.all.push(Gap {
                commit: commit.clone(),
                passed_by: reported.clone(),
                was_reached_before: commit.ts <= self.reached_before_task[reported.task],
            });
        }
        self.behind.push(commit);
    }
}

impl EventReader for Gaps {
    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        match event.what {
            WhatRef::Invoke(_) => {
                self.invoked_after.insert(event.process, self.checkpoints.len());
            }
            WhatRef::Complete(operation, outcome) => {
                if let Some(since) = self.invoked_after.remove(&event.process)
                    && let OperationRef::Other(Operation::Transaction(transaction)) = operation
                    && let OutcomeRef::Ok(AnswerRef::Other(Answer::Committed(committed))) = outcome
                {
                    self.acknowledged(since, transaction, committed);
                }
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {
                if let Some(flush) = evidence::read(event)? {
                    self.flushed(flush, event.time_ns);
                }
            }
        }
        Ok(())
    }
}
