//! Tells the known bugs of restores from other wrong reads of a concurrent run.
//!
//! - `restored-gc-fence`: the copy has a row, but hides it behind a fence that points at the
//!   source's next version.
//! - `early-log-checkpoint`: the copy lacks the write of a pipelined transaction that still locked
//!   the row.
//! - `checkpoint-after-failed-upload`: the copy lacks commits that were not in the storage when a
//!   checkpoint passed them, after an outage of that storage.
//! - `checkpoint-after-pause`: the same, with a checkpoint from before the task was resumed.
//!
//! The reader records the first two signs, and the log backup's owner the others. A bug is the cause
//! only if the history is valid without the rows that it explains.

use super::gets::{self, Version, calls, missed, versions};
use crate::{
    checks::log_backup::{
        AFTER_PAUSE, EARLY_CHECKPOINT, FAILED_UPLOAD,
        gaps::{Gaps, Reported},
    },
    measurements::transactions::PromiseFinder,
    reading::EventReader,
};
use checker::{Options, Validity};
use evidence::{
    Header, Record,
    records::{log_backup::LogFlush, observers::Restore},
};
use histories::{Event, Key, Process, Value, What, jsonl::Text};
use std::collections::{BTreeMap, BTreeSet};

const GC_FENCE: &str = "restored-gc-fence";
const EVIDENCE_MAX: usize = 5;

/// A bug that explains some rows, and the validity of the history without them.
pub(crate) struct Explained {
    pub bug: &'static str,
    pub evidence: Vec<String>,
    pub rest: Validity,
}

/// A bug that makes a log backup report some checkpoints too early.
struct EarlyCheckpoints {
    bug: &'static str,
    /// What keeps commits from the storage.
    obstacle: &'static str,
    may_affect: fn(&Reported) -> bool,
}

const EARLY: [EarlyCheckpoints; 2] = [
    EarlyCheckpoints {
        bug: FAILED_UPLOAD,
        obstacle: "a failed upload",
        may_affect: |reported| reported.follows_outage,
    },
    EarlyCheckpoints {
        bug: AFTER_PAUSE,
        obstacle: "a pause of the task",
        may_affect: |reported| reported.precedes_resumption,
    },
];

/// What such a bug can have kept from a restore.
struct Delayed<'a> {
    by: EarlyCheckpoints,
    gaps: &'a Gaps,
    /// The key and timestamp of each commit that the storage lacked at one of its checkpoints.
    commits: BTreeSet<(&'a Key, u64)>,
}

impl<'a> Delayed<'a> {
    fn of(by: EarlyCheckpoints, gaps: &'a Gaps) -> Self {
        let delayed = gaps
            .all
            .iter()
            .filter(|gap| (by.may_affect)(&gap.passed_by) && gaps.is_in_no_file(gap));
        let commits = delayed.map(|gap| (&gap.commit.key, gap.commit.ts)).collect();
        Self { by, gaps, commits }
    }

    /// Nothing looks for a write of unknown outcome in the storage, so any later such checkpoint will do.
    fn includes(&self, key: &Key, version: &Version<'_>) -> bool {
        if let Some(commit_ts) = version.committed.and_then(|it| it.commit_ts) {
            return self.commits.contains(&(key, commit_ts));
        }
        let later = self.gaps.checkpoints.iter().filter(|it| it.at_ns >= version.invoked_ns);
        let mut affected = later.filter(|reported| (self.by.may_affect)(reported));
        affected.any(|reported| reported.checkpoint.covers(key))
    }

    /// Returns true if a restore to `ts` can have returned this value for lack of such commits.
    fn explains(
        &self,
        key: &Key,
        ts: u64,
        value: Option<&Value>,
        versions: &[Version<'_>],
    ) -> bool {
        match missed(versions, ts, value) {
            None => false,
            // Only the transaction's other rows may show that it has committed.
            Some([]) => versions.iter().any(|it| it.committed.is_none() && self.includes(key, it)),
            Some(missed) => missed.iter().all(|it| self.includes(key, it)),
        }
    }
}

/// Returns the bug that explains a row with this value, and its evidence.
fn explain(
    restore: &Restore,
    key: &Key,
    value: Option<&Value>,
    versions: &[Version<'_>],
    delayed: &[Delayed<'_>],
) -> Option<(&'static str, String)> {
    let of_key = |signs: &[(Text, u64)]| {
        signs.iter().find(|(signed, _)| signed.0 == *key).map(|(_, ts)| *ts)
    };
    let sentence = |sign: String| {
        format!(
            "client {} restored {} at {}, {sign}",
            restore.client,
            Text(key.clone()),
            restore.ts
        )
    };
    if let Some(fence) = of_key(&restore.gc_fences)
        && value.is_none()
        && is_next_version(versions, restore.ts, fence)
    {
        return Some((GC_FENCE, sentence(format!("with a GC fence at its next version, {fence}"))));
    }
    if restore.is_from_log
        && let Some(Delayed { by, .. }) =
            delayed.iter().find(|delay| delay.explains(key, restore.ts, value, versions))
    {
        let sign = format!("without a commit that {} had kept from the storage", by.obstacle);
        return Some((by.bug, sentence(sign)));
    }
    let start_ts = of_key(&restore.flushed_locks).filter(|start_ts| *start_ts < restore.ts)?;
    let is_of_lock = match missed(versions, restore.ts, value)? {
        [only] => only.committed.is_none_or(|committed| committed.start_ts == Some(start_ts)),
        // Only the transaction's other rows may show that it has committed.
        [] => has_unknown_write(versions),
        _ => false,
    };
    let sign = format!("while the pipelined transaction {start_ts} still locked it");
    is_of_lock.then(|| (EARLY_CHECKPOINT, sentence(sign)))
}

/// Returns true for the events of the records that have these signs.
pub(crate) fn has_signs(event: &Event) -> bool {
    matches!(&event.what, What::FaultInvoke(step) | What::FaultComplete(step) if Restore::is_step(step) || LogFlush::is_step(step))
}

/// Checks a history without the rows that the bugs explain. `None` if they explain none.
pub(crate) fn check_rest(
    mut events: Vec<Event>,
    header: &Header,
    options: &Options,
) -> Option<Explained> {
    let restores =
        events.iter().filter_map(|event| evidence::read::<Restore>(event.borrowed()).ok()?);
    let restores: BTreeMap<_, _> =
        restores.map(|restore| ((Process::Client(restore.client), restore.ts), restore)).collect();
    let mut gaps = Gaps::default();
    events.iter().try_for_each(|event| gaps.observe(event.borrowed(), &[])).ok()?;
    let delayed = EARLY.map(|bug| Delayed::of(bug, &gaps));
    let calls = calls(&events);
    let versions = versions(&calls);
    let mut rows = Vec::new();
    let mut signs = Vec::new();
    for call in &calls {
        let client = events[call.events[0]].process;
        for (step, key, ts, value) in call.gets() {
            let Some(restore) = restores.get(&(client, ts)) else { break };
            let of_key = versions.get(key).map_or(&[][..], Vec::as_slice);
            if let Some(sign) = explain(restore, key, value, of_key, &delayed) {
                rows.extend(call.events.map(|event| (event, step)));
                signs.push(sign);
            }
        }
    }
    // A row behind a fence is always wrong, while a locked one may be right.
    signs.sort_by_key(|(bug, _)| *bug != GC_FENCE);
    let (bug, _) = *signs.first()?;
    let evidence = signs.into_iter().take(EVIDENCE_MAX).map(|(_, sentence)| sentence).collect();
    gets::remove(&mut events, rows);
    let rest = if violates_invariant(&events, header) {
        Validity::Invalid
    } else {
        gets::check(&events, options)?.validity
    };
    Some(Explained { bug, evidence, rest })
}

/// Returns true if a key's first version after `ts` can have been committed at `commit_ts`.
fn is_next_version(versions: &[Version<'_>], ts: u64, commit_ts: u64) -> bool {
    let acknowledged = versions.iter().filter_map(|version| version.committed?.commit_ts);
    let next = acknowledged.filter(|later| *later > ts).min().unwrap_or(u64::MAX);
    next == commit_ts || ts < commit_ts && commit_ts < next && has_unknown_write(versions)
}

fn has_unknown_write(versions: &[Version<'_>]) -> bool {
    versions.iter().any(|version| version.committed.and_then(|known| known.commit_ts).is_none())
}

fn violates_invariant(events: &[Event], header: &Header) -> bool {
    let Some(mut finder) = PromiseFinder::of(header) else { return false };
    for event in events {
        finder.observe(event.borrowed());
    }
    finder.finish().broken().is_some()
}

#[cfg(test)]
pub(crate) mod tests;
