//! Compares each subscription with the writes. Each stands alone: it must deliver every version of
//! its range between its checkpoint and its resolved timestamp.

mod ending;

use crate::change_feed::{
    coverage::Coverage,
    known::{Cause, LockCache},
    record::{Record, Row},
    result::{Checked, MISSED, PHANTOM, Subject},
    subscription::Subscription,
    writes::{Content, Fate, Writes},
};
use crate::{Feature, Support};
use histories::{Key, Value, jsonl::Text};
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The liveness checks delete such keys, which no history has.
const PROBE: &[u8] = b"\0probe";
const VALUE_CHARS_MAX: usize = 24;

/// Checks the records of one feed.
#[derive(Debug)]
pub struct Checker {
    writes: Writes,
    open: BTreeMap<u64, Subscription>,
    /// The value of every version that was delivered, by key and commit timestamp.
    versions: HashMap<Key, BTreeMap<u64, Version>>,
    /// The versions up to this timestamp are forgotten, except the last one of each key.
    horizon: u64,
    /// Of the forgotten versions of each key: the first that was never delivered, and the first with a wrong old value.
    torn: HashMap<Key, u64>,
    wrong_old_values: HashMap<Key, WrongOldValue>,
    lock_cache: LockCache,
    /// The undelivered puts that arrived with a timestamp that their subscriber had already passed.
    discarded: HashMap<(Key, Value), String>,
    /// Of the subscriptions that have ended.
    coverage: Coverage,
    pub(crate) settled: Option<u64>,
    /// The timestamp of [`Record::Attached`].
    attached: Option<u64>,
    has_ranges: bool,
    has_own_resolved_ts: bool,
    pub(crate) checked: Checked,
}

#[derive(Debug)]
struct Version {
    start_ts: u64,
    value: Option<Text>,
    /// The subscriptions that received it outside their initial scan.
    live: Vec<u64>,
    /// Each old value that came with it, and the first subscription that sent it.
    old_values: Vec<(Option<Text>, u64)>,
}

#[derive(Debug)]
struct WrongOldValue {
    ts: u64,
    /// The timestamp of the delivered version before it, or of the run's beginning.
    previous_ts: u64,
    subscription: u64,
    sentence: String,
    cause: Option<Cause>,
}

impl Checker {
    /// A check against these writes.
    pub fn new(mut writes: Writes) -> Self {
        writes.close();
        let (open, versions, horizon, torn, wrong_old_values, coverage, checked) =
            Default::default();
        Self {
            writes,
            open,
            versions,
            horizon,
            torn,
            wrong_old_values,
            lock_cache: LockCache::default(),
            discarded: HashMap::new(),
            coverage,
            settled: None,
            attached: None,
            has_ranges: true,
            has_own_resolved_ts: true,
            checked,
        }
    }

    /// Demands only what these stores guarantee.
    #[must_use]
    pub fn on(self, stores: &Support) -> Self {
        Self {
            has_ranges: !stores.lacks(Feature::FeedRanges),
            has_own_resolved_ts: !stores.lacks(Feature::FeedOwnResolvedTs),
            ..self
        }
    }

    pub(crate) fn writes(&mut self) -> &mut Writes {
        &mut self.writes
    }

    /// Returns the lowest resolved timestamp of the open subscriptions.
    pub(crate) fn resolved_by_all(&self) -> u64 {
        self.open.values().map(|it| it.resolved).min().unwrap_or(u64::MAX)
    }

    /// Drops the versions up to a timestamp, after the checks that need all versions of a key.
    pub(crate) fn forget(&mut self, horizon: u64) {
        self.lock_cache.forget(self.horizon);
        self.horizon = horizon;
        let mut keys = BTreeSet::new();
        for ((ts, key), content) in self.writes.forget(horizon) {
            // An undecided transaction may have been decided after a subscription passed its other keys.
            let is_delivered = self.versions.get(&key).is_some_and(|all| all.contains_key(&ts));
            if !is_delivered && content != Content::DeletedOrNothing {
                self.torn.entry(key.clone()).or_insert(ts);
            }
            keys.insert(key);
        }
        if horizon == u64::MAX {
            keys.extend(self.versions.keys().cloned());
        }
        for key in keys {
            let Some(mut versions) = self.versions.remove(&key) else { continue };
            let mut last: Option<(u64, Version)> = None;
            while let Some(first) = versions.first_entry().filter(|it| *it.key() <= horizon) {
                let (ts, version) = first.remove_entry();
                self.check_old_values(&key, ts, &version, last.as_ref());
                last = Some((ts, Version { old_values: Vec::new(), ..version }));
            }
            versions.extend(last);
            self.versions.insert(key, versions);
        }
    }

    /// Compares the old values that came with a version with the version before it.
    fn check_old_values(
        &mut self,
        key: &Key,
        ts: u64,
        version: &Version,
        before: Option<&(u64, Version)>,
    ) {
        let previous_ts = before.map_or(self.attached.unwrap_or(0), |(ts, _)| *ts);
        let previous = before.and_then(|(_, before)| before.value.as_ref());
        self.lock_cache.add_value(key, previous_ts..ts, previous);
        // The writer's last lock lies between the two versions, and replaces the cached value if
        // the region has a subscriber.
        let had_subscriber = before
            .is_some_and(|(_, before)| before.live.iter().any(|id| version.live.contains(id)));
        for (old, id) in version.old_values.iter().filter(|(old, _)| old.as_ref() != previous) {
            let cause = if had_subscriber {
                None
            } else {
                self.lock_cache.explain(key, version.start_ts, old.as_ref())
            };
            // A known bug must not stand in for a new one on the same key.
            let is_kept = |first: &WrongOldValue| first.cause.is_none() || cause.is_some();
            if self.wrong_old_values.get(key).is_some_and(is_kept) {
                continue;
            }
            let sentence = format!(
                "subscription {id} says that the write of {} at {ts} replaced {}, but it replaced {}",
                Text(key.clone()),
                shown(old.as_ref()),
                shown(previous)
            );
            let wrong = WrongOldValue { ts, previous_ts, subscription: *id, sentence, cause };
            self.wrong_old_values.insert(key.clone(), wrong);
        }
    }

    /// Takes the next record.
    pub fn observe(&mut self, record: Record) {
        let id = match record {
            Record::Subscribed { id, region, start, end, checkpoint } => {
                self.checked.count("subscriptions");
                self.open.insert(id, Subscription::new(id, region, start.0..end.0, checkpoint));
                return;
            }
            Record::Settled(ts) => {
                self.settled = Some(ts);
                return self.open.values_mut().for_each(|it| it.repeats = 0);
            }
            Record::Attached(ts) => {
                self.attached = Some(ts);
                return;
            }
            Record::Relocked { key, start_ts, locked_ts } => {
                return self.lock_cache.add_lock(key.0, locked_ts, start_ts);
            }
            Record::End => return,
            Record::Ended { id, .. } => {
                return self.open.remove(&id).into_iter().for_each(|it| self.coverage.add(it));
            }
            Record::Row(id, _) | Record::Initialized(id) | Record::Resolved { id, .. } => id,
        };
        let Some(mut subscription) = self.open.remove(&id) else {
            self.checked.incomplete =
                Some(format!("subscription {id} has events, but is not open"));
            return;
        };
        subscription.records += 1;
        match record {
            Record::Row(_, row) if row.key.0.ends_with(PROBE) => {}
            Record::Row(_, row) if !self.has_ranges && !subscription.range.contains(&row.key.0) => {}
            Record::Row(_, row) => match subscription.assemble(row) {
                Ok(version) => version.into_iter().for_each(|it| self.deliver(&mut subscription, it)),
                Err(Row { key, start_ts, commit_ts, .. }) => self.checked.violated(
                    "commit without prewrite",
                    Subject { start_ts: Some(start_ts), ..subscription.subject().version(&key.0, commit_ts) },
                    format!("{subscription} sent the commit of {key} by transaction {start_ts}, but not its prewrite"),
                ),
            },
            // TiCDC ignores a resolved timestamp before the initial scan ends.
            Record::Resolved { ts, .. } if subscription.is_initialized => self.resolve(&mut subscription, ts),
            Record::Initialized(_) => {
                for version in subscription.initialize() {
                    self.deliver(&mut subscription, version);
                }
            }
            _ => {}
        }
        self.open.insert(id, subscription);
    }

    fn deliver(&mut self, subscription: &mut Subscription, version: Row) {
        let Row { key, start_ts, commit_ts, value, old_value, .. } = version;
        if commit_ts <= subscription.checkpoint {
            let put = value.map(|it| (key.0, it.0));
            if let Some(put) = put.filter(|it| self.writes.untimed.contains(it)) {
                let checkpoint = subscription.checkpoint;
                let how =
                    format!("{subscription} got it at {commit_ts}, but began after {checkpoint}");
                self.discarded.insert(put, how);
            }
            return;
        }
        if self.writes.is_raw && !subscription.is_initialized {
            // TiKV scans the raw keys of the whole region, and leaves the filtering to the subscriber.
            if !subscription.range.contains(&key.0) {
                return;
            }
            let newest = subscription.scanned.entry(key.0.clone()).or_default();
            *newest = commit_ts.max(*newest);
        }
        self.checked.count("versions");
        let subject = || Subject {
            value: value.clone().map(|it| it.0),
            ..subscription.subject().version(&key.0, commit_ts)
        };
        let what = || {
            format!("{subscription} delivered {} of {key} at {commit_ts}", shown(value.as_ref()))
        };
        if !subscription.range.contains(&key.0) {
            let sentence = format!("{}, outside its range", what());
            return self.checked.violated("key out of range", subject(), sentence);
        }
        if commit_ts <= self.horizon {
            let why = format!("{}, too long after its resolved timestamp to compare it", what());
            self.checked.incomplete.get_or_insert(why);
            return;
        }
        if let Err((name, why)) = self.is_written(&key.0, commit_ts, value.as_ref().map(|it| &it.0))
        {
            self.checked.violated(name, subject(), format!("{}, but {why}", what()));
        }
        let of_key = self.versions.entry(key.0.clone()).or_default();
        // A late prewrite can repeat a version, below the resolved timestamp and with another old value.
        let is_late = commit_ts <= subscription.resolved;
        if let Some(value) = value.as_ref().filter(|_| !self.writes.untimed.is_empty()) {
            self.writes.untimed.remove(&(key.0.clone(), value.0.clone()));
        }
        if is_late && !of_key.contains_key(&commit_ts) {
            let sentence =
                format!("{}, although it had already resolved {}", what(), subscription.resolved);
            let subject = Subject { resolved_ts: Some(subscription.resolved), ..subject() };
            return self.checked.violated("late change", subject, sentence);
        }
        let version = Version { start_ts, value, live: Vec::new(), old_values: Vec::new() };
        let known = of_key.entry(commit_ts).or_insert(version);
        if !is_late && subscription.is_initialized {
            known.live.push(subscription.id);
        }
        if !is_late
            && subscription.delivered.insert((commit_ts, key.0))
            && known.old_values.iter().all(|it| it.0 != old_value)
        {
            known.old_values.push((old_value, subscription.id));
        }
    }

    /// Checks that a client may have written a version.
    fn is_written(
        &mut self,
        key: &Key,
        commit_ts: u64,
        value: Option<&Value>,
    ) -> Result<(), (&'static str, String)> {
        let fate = value.and_then(|it| self.writes.fates.get(&(key.clone(), it.clone())));
        match (self.writes.versions.get(&(commit_ts, key.clone())), fate.copied()) {
            (Some(Content::Put(written)), _) if Some(written) != value => {
                Err(("wrong value", format!("{} was written", shown(Some(&Text(written.clone()))))))
            }
            (Some(Content::Deleted | Content::DeletedOrNothing), _) if value.is_some() => {
                Err(("wrong value", "the key was deleted".into()))
            }
            (Some(_), _) | (None, Some(Fate::Acknowledged(None))) => Ok(()),
            (None, Some(Fate::Undecided(transaction))) => {
                self.writes.decide(transaction, commit_ts);
                Ok(())
            }
            (None, Some(Fate::Failed)) => Err(("aborted change", "that write failed".into())),
            (None, Some(Fate::Acknowledged(Some(ts)))) => {
                Err(("wrong timestamp", format!("its transaction committed at {ts}")))
            }
            (None, None) if self.writes.vague.contains(key) => Ok(()),
            (None, None) => Err((PHANTOM, "nobody wrote that".into())),
        }
    }

    fn resolve(&mut self, subscription: &mut Subscription, ts: u64) {
        self.checked.count("resolved timestamps");
        let before = std::mem::replace(&mut subscription.last_sent, ts);
        subscription.repeats = if ts == before { subscription.repeats + 1 } else { 0 };
        if ts < before && self.has_own_resolved_ts {
            self.checked.violated(
                "resolved-ts went back",
                subscription.subject(),
                format!("{subscription} went from {before} to {ts}"),
            );
        }
        if ts <= subscription.resolved {
            return;
        }
        let after = |ts: u64| (ts.saturating_add(1), Key::new());
        let later = subscription.delivered.split_off(&after(ts));
        let delivered = std::mem::replace(&mut subscription.delivered, later);
        let mut due = self.writes.versions.range(after(subscription.resolved)..after(ts));
        let missing = due.find(|(version, content)| {
            subscription.range.contains(&version.1)
                && **content != Content::DeletedOrNothing
                && !delivered.contains(version)
        });
        if let Some(((commit_ts, key), content)) = missing {
            let value = if let Content::Put(value) = content { Some(value.clone()) } else { None };
            let subject = Subject { value, ..subscription.subject().version(key, *commit_ts) };
            let key = Text(key.clone());
            let sentence =
                format!("{subscription} resolved {ts} without the write of {key} at {commit_ts}");
            self.checked.violated(MISSED, subject, sentence);
        }
        subscription.resolved = ts;
    }
}

fn shown(value: Option<&Text>) -> String {
    let Some(value) = value else { return "no value".into() };
    format!(
        "{:?}",
        value.to_string().trim_end_matches('.').chars().take(VALUE_CHARS_MAX).collect::<String>()
    )
}
