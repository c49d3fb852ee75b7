//! The checks at the end of a record: the feed did not stall, it followed every written key, and
//! some subscription delivered each write.

use super::{Checker, shown};
use crate::change_feed::{
    REPEATS_OF_A_STALL,
    coverage::Keys,
    known,
    raw::Neighbours,
    result::{Checked, MISSED, Subject, Violation},
    subscription::Subscription,
};
use histories::{Key, Value, jsonl::Text};

impl Checker {
    /// Returns true if the open subscriptions have delivered every write, and wait for no commit.
    pub fn has_everything(&self) -> bool {
        let has_all = |it: &Subscription| {
            let mut due = self
                .writes
                .versions
                .keys()
                .filter(|(ts, key)| *ts > it.resolved && it.range.contains(key));
            it.is_initialized
                && it.open_prewrites().is_empty()
                && due.all(|version| it.delivered.contains(version))
        };
        !self.open.is_empty() && self.open.values().all(has_all)
    }

    /// Ends the check. It is incomplete unless subscriptions covered every write of the history.
    pub fn finish(mut self) -> Checked {
        let ended = self.settled.iter().flat_map(|ts| self.coverage.reaching(*ts));
        let followed: Keys = self.open.values().map(|it| &it.range).chain(ended).collect();
        let has_caught_up = match self.settled {
            Some(settled) => self.open.values().all(|it| it.resolved >= settled),
            None => self.has_everything(),
        };
        if has_caught_up && !followed.is_empty() {
            self.check_complete(&followed);
        } else if !self.check_stall() {
            self.checked.lacks(|| "the feed did not reach the end of the writes".into());
        }
        let outside: Vec<_> = self.writes.keys.iter().filter(|it| !followed.contains(it)).collect();
        if let Some(first) = outside.iter().min() {
            let (count, all, first) =
                (outside.len(), self.writes.keys.len(), Text((*first).clone()));
            self.checked.lacks(|| {
                format!(
                    "no subscription followed {count} of the {all} written keys to the end, \
                     such as {first}"
                )
            });
        }
        self.checked
    }

    /// Returns true if a subscription only repeated its resolved timestamp after the clients settled.
    fn check_stall(&mut self) -> bool {
        let is_stalled = |it: &&Subscription| {
            self.settled.is_some_and(|ts| it.resolved < ts) && it.repeats >= REPEATS_OF_A_STALL
        };
        let has_version =
            |key: &Key, ts: u64| self.versions.get(key).is_some_and(|all| all.contains_key(&ts));
        let cause_of = |stalled: &Subscription| known::overlapped_rollback(stalled, has_version);
        // A known bug must not stand in for the stall of another subscription.
        let stalled = self.open.values().filter(is_stalled);
        let Some(it) = stalled.min_by_key(|stalled| cause_of(stalled).is_some()) else {
            return false;
        };
        let known_cause = cause_of(it);
        if self.attached.is_some() && !self.has_own_resolved_ts {
            self.checked.lacks(|| {
                format!(
                    "{it} stays at {}, which another application's lock can cause on this version \
                     of TiKV",
                    it.last_sent
                )
            });
            return true;
        }
        let prewrite = it.open_prewrites().first().copied();
        let cause = prewrite.map(|(start_ts, key)| {
            format!("; it sent no commit or rollback of {key} by transaction {start_ts}")
        });
        let sentence = format!(
            "{it} stays at {}, although no key is locked{}",
            it.last_sent,
            cause.unwrap_or_default()
        );
        let begin_ns = self.writes.end_if_committed_after(it.resolved);
        let subject = Subject {
            key: prewrite.map(|it| it.1.0.clone()),
            start_ts: prewrite.map(|it| it.0),
            record: None,
            ..it.subject()
        };
        self.checked.stalled(subject, sentence, begin_ns, known_cause);
        true
    }

    /// The checks that need every version of a key.
    fn check_complete(&mut self, followed: &Keys) {
        let resolved = self.resolved_by_all();
        for subscription in std::mem::take(&mut self.open).into_values() {
            self.coverage.add(subscription);
        }
        self.check_untimed(followed);
        self.forget(u64::MAX);
        let torn = std::mem::take(&mut self.torn).into_iter().filter(|it| followed.contains(&it.0));
        let mut torn: Vec<_> = torn.map(|(key, ts)| (ts, key)).collect();
        torn.sort_unstable();
        for (ts, key) in torn {
            let write = format!("the write of {} at {ts}", Text(key.clone()));
            if self.coverage.subscribed(&key).includes(ts.saturating_sub(1), ts) {
                let sentence = format!("no subscription delivered {write}");
                return self.checked.violated(
                    MISSED,
                    Subject::default().version(&key, ts),
                    sentence,
                );
            }
            self.checked.lacks(|| format!("no subscription covered {write}"));
        }
        if self.writes.is_raw || self.checked.has(MISSED) {
            return;
        }
        let wrong = self.wrong_old_values.iter().filter(|it| followed.contains(it.0));
        let first =
            wrong.min_by_key(|(_, wrong)| (wrong.cause.is_some(), wrong.ts, &wrong.sentence));
        let Some((key, wrong)) = first else { return };
        // A version that no subscription covered may be the one that was replaced.
        if self.coverage.subscribed(key).includes(wrong.previous_ts, wrong.ts.min(resolved)) {
            let subject = Subject {
                subscription: Some(wrong.subscription),
                ..Subject::default().version(key, wrong.ts)
            };
            let mut violation = Violation::new("wrong old value", subject, wrong.sentence.clone());
            violation.cause.clone_from(&wrong.cause);
            self.checked.violations.push(violation);
        } else {
            let (key, ts) = (Text(key.clone()), wrong.ts);
            self.checked
                .lacks(|| format!("no subscription covered all writes of {key} before {ts}"));
        }
    }

    /// Checks the puts that have no known timestamp and were not delivered. The initial scan of raw
    /// keys sends only their newest versions, so it may have skipped one.
    fn check_untimed(&mut self, followed: &Keys) {
        let Self { writes, versions, coverage, checked, settled, attached, discarded, .. } = self;
        let puts: Vec<&(Key, Value)> = writes.untimed.iter().collect();
        for puts in puts.chunk_by(|a, b| a.0 == b.0).filter(|it| followed.contains(&it[0].0)) {
            let key = &puts[0].0;
            let (subscribed, live) = (coverage.subscribed(key), coverage.live(key));
            let delivered = versions.get(key).filter(|_| writes.is_raw).into_iter().flatten();
            let neighbours = Neighbours::new(delivered.filter_map(|(ts, version)| {
                Some((*ts, *writes.times.get(&(key.clone(), version.value.as_ref()?.0.clone()))?))
            }));
            for put in puts {
                let (after, until) = neighbours.window(writes.times[*put]);
                let after = after.max(attached.unwrap_or(0));
                let until = until.min(settled.unwrap_or(u64::MAX));
                let write =
                    || format!("{} of {}", shown(Some(&Text(put.1.clone()))), Text(key.clone()));
                if live.includes(after, until) {
                    let sentence = match discarded.get(*put) {
                        Some(how) => format!("{} arrived with too old a timestamp: {how}", write()),
                        None => format!("no subscription delivered {}", write()),
                    };
                    let (key, value) = (Some(key.clone()), Some(put.1.clone()));
                    let subject = Subject { key, value, ..Subject::default() };
                    return checked.violated(MISSED, subject, sentence);
                }
                if !subscribed.includes(after, until) {
                    checked.lacks(|| format!("no subscription covered the write {}", write()));
                }
            }
        }
    }
}
