//! Puts an example into words: its transactions, and the facts that prove its breach.

use super::{
    rules::{Breach, Rule, issued_ts},
    versions::{Source, Versions},
};
use crate::{
    BrokenRule, Timestamps,
    case::transaction_log::{ABSENT, Read, Txn, Via},
    words::length,
};
use histories::{Mode, jsonl::Text};

/// The bits of a timestamp below its milliseconds.
const LOGICAL_BITS: u32 = 18;
const STEPS_MAX: usize = 4;

pub(super) struct Account<'a> {
    versions: &'a Versions<'a>,
    /// T1, T2 and so on.
    pub shown: Vec<usize>,
    pub timestamps: Timestamps,
}

impl<'a> Account<'a> {
    pub fn of(versions: &'a Versions<'a>, shown: Vec<usize>) -> Self {
        let all = shown.iter().zip(1..).flat_map(|(txn, number)| {
            let own = timestamps(&versions.log.all[*txn]);
            own.map(move |(name, ts)| (ts, format!("T{number}'s {name}-ts")))
        });
        Self { versions, timestamps: Timestamps::of(all), shown }
    }

    pub fn name(&self, txn: usize) -> String {
        format!("T{}", self.shown.iter().take_while(|it| **it != txn).count() + 1)
    }

    /// A transaction with its timestamps: `T2: start ts3, commit ts4`.
    pub fn label(&self, number: usize) -> String {
        let txn = &self.versions.log.all[number];
        let note = match txn.mode {
            _ if txn.has_failed => " (failed)",
            _ if txn.acknowledged_ns.is_none() => " (unknown)",
            Mode::Pessimistic if txn.for_update_ts.is_none() => " (pessimistic)",
            Mode::Stale(_) => " (historical)",
            Mode::Latest => " (maximum timestamp)",
            _ => "",
        };
        let all: Vec<_> =
            timestamps(txn).map(|(name, ts)| format!("{name} {}", self.ts(Some(ts)))).collect();
        let colon = if all.is_empty() { "" } else { ": " };
        format!("{}{note}{colon}{}", self.name(number), all.join(", "))
    }

    /// A transaction's reads of what the others wrote, and its steps on the example's key.
    pub fn steps(&self, number: usize, key: Option<usize>) -> String {
        let txn = &self.versions.log.all[number];
        let reads = txn.reads.iter().filter_map(|it| {
            let source = self.versions.source(it.state).and_then(Source::txn);
            let found = match source.filter(|it| self.shown.contains(it)) {
                Some(source) => format!("{}'s version", self.name(source)),
                None if Some(it.state.key) != key => return None,
                None if it.state.value == ABSENT => "nothing".into(),
                None => "another version".into(),
            };
            Some(format!("read {} → {found}", self.key(it.state.key)))
        });
        let is_shared = |key: usize| {
            let others = self.shown.iter().filter(|it| **it != number);
            let mut reads = others.flat_map(|it| &self.versions.log.all[*it].reads);
            reads.any(|it| txn.written(key).is_some_and(|own| own.state == it.state))
        };
        let writes = txn
            .writes
            .iter()
            .map(|it| it.state.key)
            .filter(|it| Some(*it) == key || is_shared(*it));
        let all: Vec<String> = reads
            .chain(writes.map(|it| format!("write {}", self.key(it))))
            .take(STEPS_MAX)
            .collect();
        let steps = if all.is_empty() { "other keys".into() } else { all.join(" · ") };
        if txn.has_failed { steps + " (failed)" } else { steps }
    }

    pub fn rule(&self, breach: &Breach) -> BrokenRule {
        let [name, statement] = breach.rule.words().map(String::from);
        let evidence = match &breach.read {
            Some(read) => self.of_read(breach, read),
            None => self.of_commits(breach),
        };
        BrokenRule { name, statement, evidence }
    }

    fn ts(&self, ts: Option<u64>) -> String {
        ts.map_or_else(|| "an unknown timestamp".into(), |it| self.timestamps.name(it))
    }

    pub fn key(&self, key: usize) -> String {
        Text(self.versions.keys[key].name.to_vec()).to_string()
    }

    fn of_commits(&self, it: &Breach) -> String {
        let log = self.versions.log;
        let (mut own, mut other) = (it.wrong, it.other);
        if it.rule == Rule::WriteConflict && log.all[own].commit_ts < log.all[other].commit_ts {
            (own, other) = (other, own);
        }
        let [name, others] = [own, other].map(|it| self.name(it));
        let (own, other) = (&log.all[own], &log.all[other]);
        let [start, commit, earlier] =
            [own.start_ts, own.commit_ts, other.commit_ts].map(|it| self.ts(it));
        let key = it.key.map_or_default(|it| self.key(it));
        match it.rule {
            Rule::TimestampsWentBack => {
                let issued = issued_ts(other, log.is_two_phase);
                let [from_ms, to_ms] =
                    [issued, own.start_ts].map(|it| it.unwrap_or(0) >> LOGICAL_BITS);
                let by = match from_ms - to_ms {
                    0 => String::new(),
                    ms => format!("{} ", length(ms.saturating_mul(1_000_000))),
                };
                format!(
                    "{others} got {} and was acknowledged before {name} began, yet {name} got {start}, which is {by}lower",
                    self.ts(issued)
                )
            }
            Rule::CommitBeforeStart => {
                format!("{name} started at {start} and committed at {commit}")
            }
            Rule::StartBelowCommit => format!(
                "{others} committed at {earlier} and was acknowledged before {name} began, yet {name} started at {start}"
            ),
            _ if commit == earlier => format!("{others} and {name} both wrote {key} at {commit}"),
            _ => format!(
                "{others} committed {key} at {earlier}, after the optimistic {name} had started at {start}, yet {name} committed it at {commit}"
            ),
        }
    }

    fn of_read(&self, it: &Breach, read: &Read) -> String {
        let is_late = it.rule == Rule::CommitBelowRead;
        let (reader, writer) = if is_late { (it.other, it.wrong) } else { (it.wrong, it.other) };
        let [name, other] = [reader, writer].map(|it| self.name(it));
        let [own_commit, commit] =
            [reader, writer].map(|it| self.ts(self.versions.log.all[it].commit_ts));
        let found = match it.source {
            Some(source) => format!("{}'s version", self.name(source)),
            None if read.state.value == ABSENT => "no value".into(),
            None if it.rule == Rule::AbortedRead || it.rule == Rule::FutureRead => "a value".into(),
            None => "another value".into(),
        };
        let saw = format!("{} found {found}", self.read(reader, read));
        let missed = format!("{saw}, although {other} committed the key at {commit}");
        let later = self.later_reads(reader, writer, read.state.key);
        match it.rule {
            Rule::CommitBelowRead => format!(
                "{saw} before {other} sent its prewrite, yet {other} committed the key at {commit}"
            ),
            Rule::MissedCommit if self.versions.precedes(writer, reader) => {
                format!("{missed} and was acknowledged before {name} began{later}")
            }
            Rule::PassedLock => format!(
                "{missed}. A two-phase commit takes that timestamp after its prewrite, so the key had been locked before the read{later}"
            ),
            Rule::ReadOrCommit => format!(
                "{missed}. Either the read passed {other}'s lock, or it came first and {other}'s commit-ts is too low"
            ),
            Rule::BrokenLock => format!("{missed}, and {name} still committed at {own_commit}"),
            Rule::FutureRead => format!("{saw}, which {other} committed only at {commit}"),
            Rule::MissedAcknowledged => format!(
                "{saw}, although {other} had replaced that and was acknowledged before {name} began{later}"
            ),
            Rule::AbortedRead => format!(
                "{saw} that only {other} wrote. Either it was never committed, or {other} was wrongly reported as failed"
            ),
            Rule::PartialCommit => {
                let witness = self.name(it.witness.unwrap_or(reader));
                let partial = format!(
                    "{saw} instead of {other}'s, although {witness} saw a write of {other} at that timestamp or a lower one"
                );
                if self.versions.log.has_missing_commit(writer) {
                    return partial;
                }
                format!(
                    "{partial}. Either this write was lost or missed, or {other} never committed"
                )
            }
            Rule::UnplacedWrite => format!(
                "{saw}, but {other}'s write of {} has no place: from before {other} began until after that timestamp, each writer of that key read the previous one's version. Either {other} never committed, or that write was lost or missed",
                it.unplaced_key.map_or_default(|it| self.key(it))
            ),
            _ => missed + later,
        }
    }

    /// `T3's scan of x at ts4`.
    fn read(&self, reader: usize, read: &Read) -> String {
        let txn = &self.versions.log.all[reader];
        let how = match read.via {
            Via::Get if read.is_locking => "locking read of",
            Via::Get if txn.is_historical() => "historical read of",
            Via::Get => "read of",
            Via::Scan => "scan over",
            Via::AbsenceCheck => "existence check of",
            Via::Append(_) => "append to",
        };
        let at = txn
            .start_ts
            .filter(|_| !read.is_locking)
            .map(|it| format!(" at {}", self.ts(Some(it))));
        format!(
            "{}'s {how} {}{}",
            self.name(reader),
            self.key(read.state.key),
            at.unwrap_or_default()
        )
    }

    /// Says whether a missed version survived, if its value identifies it.
    fn later_reads(&self, reader: usize, writer: usize, key: usize) -> &'static str {
        let Versions { log, .. } = self.versions;
        let write = log.all[writer].written(key).filter(|it| !it.is_append && !log.is_cut);
        let Some(write) = write.filter(|it| self.versions.source(it.state).is_some()) else {
            return "";
        };
        let saw = |it: &usize| log.all[*it].reads.iter().any(|it| it.state == write.state);
        match (0..log.all.len()).rfind(saw) {
            Some(last) if self.versions.precedes(reader, last) => {
                "; a later read returned that write"
            }
            Some(_) => "; another read returned that write",
            None => "; no read returned that write",
        }
    }
}

fn timestamps(txn: &Txn) -> impl Iterator<Item = (&'static str, u64)> {
    let all =
        [("start", txn.start_ts), ("for-update", txn.for_update_ts), ("commit", txn.commit_ts)];
    all.into_iter().filter_map(|(name, ts)| Some((name, ts?)))
}
