//! Judges a whole history: every key, every scan, and merges what it finds.
//!
//! In: a [`History`] and [`Options`]. Out: a [`HistoryVerdict`]. Keys are independent, so they are judged
//! in parallel on rayon's current pool; the order of the result is that of the keys.

use histories::{Key, jsonl::Text};
use rayon::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

use crate::engine::{Decision, KeyResult};
use crate::history::History;
use crate::key_count::key_counts;
use crate::key_history::KeyHistory;
use crate::options::Options;
use crate::verdict::{
    Contradiction, HistoryVerdict, KeyCount, KeyVerdict, TransactionsVerdict, Validity,
};
use crate::{counterexample, engine, findings, transactions};

/// Judges a history.
pub fn check(history: &History, options: &Options) -> HistoryVerdict {
    let mut keys: Vec<KeyVerdict> =
        history.keys.par_iter().map(|key| judge_key(key, options)).collect();
    let invalid: Vec<(&KeyHistory, &mut KeyVerdict)> = history
        .keys
        .iter()
        .zip(&mut keys)
        .filter(|(_, verdict)| verdict.validity == Validity::Invalid)
        .take(options.named_max())
        .collect();
    let explained = invalid.into_par_iter().enumerate().flat_map_iter(|(place, (key, verdict))| {
        if place < options.counterexamples_max as usize {
            let found = counterexample::find(history, key, &options.budget, verdict.explored);
            verdict.reason = Some(found.sentence.clone());
            verdict.counterexample = Some(found);
        }
        let named = findings::findings(history, key);
        match &verdict.counterexample {
            Some(found) if named.is_empty() => findings::stale_reads_in(history, key, found),
            _ => named,
        }
    });
    let findings = explained.collect();
    let counted = history.counted.iter().cloned().chain(key_counts(&history.keys, &history.scans));
    let verdict = HistoryVerdict {
        operations: history.operations,
        keys,
        findings,
        key_counts: counted.collect(),
        contradictions: history.contradictions.clone(),
        transactions: transactions::judge(&history.transactions, options),
        ..HistoryVerdict::default()
    };
    verdict.concluded()
}

/// The part of a settled history that must be read again, without settling, before the verdict can
/// be given in full.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReadAgain {
    /// Keys that are invalid, and whose explanation may have been forgotten by settling.
    Keys(Vec<Key>),
    /// Everything, without settling: an event was recorded too late for it, or the transactions are
    /// not certainly valid.
    Everything,
}

impl History {
    /// Returns the part that must be read again, or `None` if the verdict stands as it is.
    pub fn read_again(&self, verdict: &HistoryVerdict, options: &Options) -> Option<ReadAgain> {
        let transactions = verdict.transactions.as_ref().map(|it| it.validity);
        let is_doubtful = transactions.is_some_and(|validity| validity != Validity::Valid);
        if self.is_late || self.transactions.is_settled() && is_doubtful {
            return Some(ReadAgain::Everything);
        }
        let keys = self.keys.iter().zip(&verdict.keys);
        let invalid = keys.filter(|(_, verdict)| verdict.validity == Validity::Invalid);
        let again = invalid
            .take(options.named_max())
            .filter(|(key, _)| key.settled.altered || self.ranges_until > 0);
        let again: Vec<Key> = again.map(|(key, _)| key.key.clone()).collect();
        (!again.is_empty()).then_some(ReadAgain::Keys(again))
    }
}

impl HistoryVerdict {
    /// Replaces the verdicts on the keys that a second reading judged by those of that reading.
    #[must_use]
    pub fn with_keys_of(mut self, again: Self, options: &Options) -> Self {
        let place = |key: &Text| again.keys.binary_search_by(|other| other.key.0.cmp(&key.0));
        self.findings.retain(|finding| place(&finding.key).is_err());
        self.findings.extend(again.findings);
        // The findings of one key keep their order; keys are in the order of their bytes.
        self.findings.sort_by(|a, b| a.key.0.cmp(&b.key.0));
        for key in again.keys {
            if let Ok(place) = self.keys.binary_search_by(|other| other.key.0.cmp(&key.key.0)) {
                self.keys[place] = key;
            }
        }
        // The second reading knew fewer invalid keys, so that others were among the first of them.
        self.explain_at_most(options);
        self.concluded()
    }

    /// Puts the verdicts on the shards of one history's keys together: the verdict on all of them,
    /// as if one reading had judged them. Operations, scans and contradictions are in every shard.
    #[must_use]
    pub fn of_shards(shards: Vec<Self>, options: &Options) -> Self {
        let mut shards = shards.into_iter();
        let Some(mut whole) = shards.next() else { return Self::default() };
        for shard in shards {
            whole.keys.extend(shard.keys);
            whole.findings.extend(shard.findings);
            whole.transactions = whole.transactions.or(shard.transactions);
            let of_scans: BTreeMap<u64, KeyCount> =
                shard.key_counts.into_iter().map(|count| (count.event, count)).collect();
            for count in &mut whole.key_counts {
                let Some(other) = of_scans.get(&count.event) else { continue };
                count.certainly_present += other.certainly_present;
                count.possibly_present += other.possibly_present;
                count.more_missing += other.more_missing;
                count.missing.extend_from_slice(&other.missing);
                count.unexpected.extend_from_slice(&other.unexpected);
            }
        }
        whole.keys.sort_by(|a, b| a.key.0.cmp(&b.key.0));
        for count in &mut whole.key_counts {
            count.missing.sort_by(|a, b| a.0.cmp(&b.0));
            count.unexpected.sort_by(|a, b| a.0.cmp(&b.0));
        }
        // Each shard named the first of its own invalid keys, and so more than the first of all.
        let invalid = whole.keys.iter().filter(|key| key.validity == Validity::Invalid);
        let named: BTreeSet<&[u8]> =
            invalid.take(options.named_max()).map(|key| &*key.key.0).collect();
        whole.findings.retain(|finding| named.contains(&*finding.key.0));
        whole.findings.sort_by(|a, b| a.key.0.cmp(&b.key.0));
        whole.explain_at_most(options);
        whole.concluded()
    }

    /// Leaves counterexamples only to the first invalid keys.
    fn explain_at_most(&mut self, options: &Options) {
        let invalid = self.keys.iter_mut().filter(|key| key.validity == Validity::Invalid);
        for key in invalid.skip(options.counterexamples_max as usize) {
            key.counterexample = None;
            key.reason = Some(NOT_EXPLAINED.to_owned());
        }
    }

    /// Says how many invalid keys there are beside those with a counterexample, if there are any.
    pub(crate) fn more_invalid_keys(&self) -> Option<String> {
        let invalid = self.keys.iter().filter(|key| key.validity == Validity::Invalid);
        let (explained, more): (Vec<_>, Vec<_>) = invalid.partition(|key| key.is_explained());
        let and = if explained.is_empty() { "" } else { "and " };
        let more_word = if explained.is_empty() { "" } else { "more " };
        let keys = if more.len() == 1 { "key" } else { "keys" };
        let count = grouped(more.len());
        (!more.is_empty()).then(|| format!("{and}{count} {more_word}invalid {keys}"))
    }

    /// Sets the validity and the reasons that follow from the verdict's parts.
    fn concluded(mut self) -> Self {
        // Missing and surplus keys come first, because there may be many invalid keys.
        let mut reasons: Vec<String> =
            self.key_counts.iter().filter_map(KeyCount::reason).collect();
        for wanted in [Validity::Invalid, Validity::Unknown] {
            let keys = self.keys.iter().filter(|key| key.validity == wanted);
            let explained = keys.filter(|key| wanted != Validity::Invalid || key.is_explained());
            reasons.extend(explained.map(|key| {
                format!("key {}: {}", key.key, key.reason.as_deref().unwrap_or("no reason given"))
            }));
            if wanted == Validity::Invalid {
                reasons.extend(self.more_invalid_keys());
                reasons.extend(self.contradictions.iter().map(Contradiction::reason));
            }
        }
        let transactions = self.transactions.as_ref();
        reasons.extend(transactions.into_iter().flat_map(TransactionsVerdict::reasons));
        let invalid_answers =
            !self.contradictions.is_empty() || self.key_counts.iter().any(KeyCount::is_violated);
        self.validity = self
            .keys
            .iter()
            .map(|key| key.validity)
            .fold(Validity::Valid, Validity::merge)
            .merge(if invalid_answers { Validity::Invalid } else { Validity::Valid })
            .merge(transactions.map_or(Validity::Valid, |transactions| transactions.validity));
        self.explored = self.keys.iter().map(|key| key.explored).sum();
        self.reasons = reasons;
        self
    }
}

/// The reason of an invalid key without a counterexample.
const NOT_EXPLAINED: &str = "no order of its operations is consistent with their results";

fn judge_key(key: &KeyHistory, options: &Options) -> KeyVerdict {
    let KeyResult { decision, decided_by, explored, searched } =
        engine::judge(&key.calls, options.engine, &options.budget);
    let (validity, undecided, reason) = match decision {
        Decision::Linearizable => (Validity::Valid, None, None),
        Decision::NotLinearizable => (Validity::Invalid, None, Some(NOT_EXPLAINED.to_owned())),
        Decision::Unknown(why) => (Validity::Unknown, Some(why), Some(why.to_string())),
    };
    KeyVerdict {
        key: Text(key.key.clone()),
        validity,
        decided_by,
        explored: explored + key.settled.calls,
        calls: key.calls.len() as u64 + key.settled.calls,
        searched,
        undecided,
        reason,
        counterexample: None,
    }
}

impl KeyVerdict {
    fn is_explained(&self) -> bool {
        self.counterexample.is_some()
    }
}

/// A number with a comma before every three digits.
fn grouped(number: usize) -> String {
    let digits = number.to_string();
    let groups = digits.as_bytes().rchunks(3).rev();
    let groups = groups.map(|group| String::from_utf8_lossy(group).into_owned());
    groups.collect::<Vec<_>>().join(",")
}

impl Contradiction {
    fn reason(&self) -> String {
        format!("event {} by client {}: {}", self.event, self.client, self.sentence)
    }
}

impl KeyCount {
    /// Returns true if a key is missing or unexpected.
    pub(crate) fn is_violated(&self) -> bool {
        !self.missing.is_empty() || !self.unexpected.is_empty()
    }

    /// The number of missing keys, named or not.
    pub fn missing_count(&self) -> u64 {
        self.missing.len() as u64 + self.more_missing
    }

    fn reason(&self) -> Option<String> {
        if !self.is_violated() {
            return None;
        }
        let mut parts = Vec::new();
        for (names, count, word) in [
            (&self.missing, self.missing_count(), "missing"),
            (&self.unexpected, self.unexpected.len() as u64, "unexpected"),
        ] {
            let shown: Vec<String> = names.iter().take(3).map(Text::to_string).collect();
            let more = if names.len() > shown.len() { ", …" } else { "" };
            if !names.is_empty() {
                parts.push(format!("{count} {word} ({}{more})", shown.join(", ")));
            }
        }
        Some(format!(
            "scan at event {}: key count {}, expected {} to {}: {}",
            self.event,
            self.count,
            self.certainly_present,
            self.possibly_present,
            parts.join(", ")
        ))
    }
}
