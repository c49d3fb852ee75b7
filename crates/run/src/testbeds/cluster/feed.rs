//! The subscriptions of one episode to the change feed, and their check against the MVCC records.

use super::{Cluster, other};
use client::{
    DirectClient, DirectOptions,
    direct::{ChangeFeed, FeedProgress},
};
use episodes::Trouble;
use histories::Key;
use nemesis::{awake::Instant, polling::poll_until};
use parking_lot::Mutex;
use proto::{
    keys::KeyMode,
    kvrpcpb::{MvccInfo, Op},
};
use std::{sync::Arc, time::Duration};
use tokio::{task::JoinSet, time::sleep};
use transactions::change_feed::{
    Checked, Checker, REPEATS_OF_A_STALL, Record, Support, Violation, Writes,
};

use crate::testbeds::stores::POLL;

/// A subscription has read the region's locks here, and the store has not merged them yet.
const AFTER_LOCK_SCAN: &str = "before_schedule_resolver_ready";
/// A held subscription sends nothing to wait for. It has its snapshot well within this time.
const SNAPSHOT_WITHIN: Duration = Duration::from_millis(25);
/// A store's first subscription also opens a connection and starts its scan workers.
const FIRST_SNAPSHOT_WITHIN: Duration = Duration::from_millis(400);
const INITIALIZED_WITHIN: Duration = Duration::from_secs(1);
const DELIVERED_WITHIN: Duration = Duration::from_millis(100);
const CATCHES_UP_WITHIN: Duration = Duration::from_secs(20);

pub(super) struct Subscriptions {
    feed: Arc<ChangeFeed>,
    stores: Support,
    records: Arc<Mutex<Vec<Record>>>,
    progress: Vec<Arc<FeedProgress>>,
    /// The ranges of all subscriptions. An episode need not subscribe to all its keys.
    ranges: Vec<(Key, Key)>,
    /// Why the last check did not compare all writes.
    gap: Option<String>,
    tasks: JoinSet<()>,
    is_held: bool,
    is_first: bool,
}

impl Subscriptions {
    pub(super) fn new(
        pd: Vec<String>,
        api_version: proto::kvrpcpb::ApiVersion,
        stores: Support,
    ) -> Self {
        let client =
            DirectClient::new(pd, DirectOptions { api_version, ..DirectOptions::default() });
        let records = Arc::new(Mutex::new(Vec::new()));
        let sink = Arc::clone(&records);
        let feed = ChangeFeed::new(client, KeyMode::Transactional, move |it| sink.lock().push(it));
        Self {
            feed: Arc::new(feed),
            stores,
            records,
            progress: Vec::new(),
            ranges: Vec::new(),
            gap: None,
            tasks: JoinSet::new(),
            is_held: false,
            is_first: true,
        }
    }

    /// A check of the records so far against what the stores hold.
    fn checker(&self, keys: &[Key], stored: &[MvccInfo]) -> Checker {
        let mut writes = Writes::default();
        let is_followed =
            |key: &Key| self.ranges.iter().any(|(start, end)| (start..end).contains(&key));
        for (key, info) in keys.iter().zip(stored).filter(|(key, _)| is_followed(key)) {
            for write in info.writes.iter().filter(|it| matches!(it.r#type(), Op::Put | Op::Del)) {
                let long = info.values.iter().find(|it| it.start_ts == write.start_ts);
                // An earlier flush of the transaction may have left a long value behind.
                let long = long.filter(|_| write.short_value.is_empty());
                let value = long.map_or(&write.short_value, |it| &it.value);
                writes.add_version(
                    key.clone(),
                    write.commit_ts,
                    (write.r#type() == Op::Put).then(|| value.clone()),
                );
            }
        }
        let mut checker = Checker::new(writes).on(&self.stores);
        self.records.lock().iter().cloned().for_each(|record| checker.observe(record));
        checker
    }

    fn conclude(&mut self, checked: Checked) -> Vec<Violation> {
        self.gap = checked.incomplete;
        checked.violations
    }

    fn initialized(&self) -> usize {
        self.records.lock().iter().filter(|it| matches!(it, Record::Initialized(_))).count()
    }
}

impl Cluster {
    pub(super) async fn subscribe(
        &mut self,
        ranges: Vec<(Key, Key)>,
        is_held: bool,
    ) -> Result<(), Trouble> {
        if is_held {
            self.subscriptions.is_held = true;
            self.checked(
                self.target.set_failpoint_everywhere(AFTER_LOCK_SCAN, Some("pause")).await,
            )
            .await?;
        }
        let own = &mut self.subscriptions;
        let wanted = own.initialized() + ranges.len();
        own.ranges.extend(ranges.iter().cloned());
        let (feed, progress) = (Arc::clone(&own.feed), Arc::new(FeedProgress::new(ranges, 0)));
        own.progress.push(Arc::clone(&progress));
        own.tasks.spawn(async move { match feed.follow(&progress, Duration::ZERO).await {} });
        let within = match (own.is_held, std::mem::take(&mut own.is_first)) {
            (true, true) => FIRST_SNAPSHOT_WITHIN,
            (true, false) => SNAPSHOT_WITHIN,
            (false, _) => INITIALIZED_WITHIN,
        };
        poll_until(within, POLL, || std::future::ready(own.initialized() >= wanted)).await;
        Ok(())
    }

    async fn release_subscriptions(&mut self) -> Result<(), Trouble> {
        if std::mem::take(&mut self.subscriptions.is_held) {
            self.target.set_failpoint_everywhere(AFTER_LOCK_SCAN, None).await.map_err(other)?;
        }
        Ok(())
    }

    /// Lets the subscriptions catch up, and compares them with these keys. None may be locked.
    /// Resolved timestamps come slowly, so they are awaited only if asked for or if rows are missing.
    pub(crate) async fn check_feed(
        &mut self,
        keys: &[Key],
        awaits_resolved: bool,
    ) -> Result<Vec<Violation>, Trouble> {
        let released = self.release_subscriptions().await;
        self.checked(released).await?;
        let (stored, began) = (self.records(keys).await?, Instant::now());
        while !awaits_resolved && began.elapsed() < DELIVERED_WITHIN {
            let checker = self.subscriptions.checker(keys, &stored);
            let result = checker.has_everything().then(|| checker.finish());
            if let Some(result) = result.filter(|it| it.incomplete.is_none()) {
                return Ok(self.subscriptions.conclude(result));
            }
            sleep(POLL).await;
        }
        let (_, now) = self.timestamp(None).await?;
        let own = &self.subscriptions;
        own.feed.record(Record::Settled(now));
        own.progress.iter().for_each(|it| it.forget_repeats());
        let is_waited_for =
            |it: &Arc<FeedProgress>| it.behind(now).is_some_and(|n| n <= REPEATS_OF_A_STALL);
        loop {
            let is_late = began.elapsed() > CATCHES_UP_WITHIN;
            // A subscription that was just renewed is behind again, so a gap may still close.
            let checked = (!own.progress.iter().any(is_waited_for))
                .then(|| own.checker(keys, &stored).finish())
                .filter(|it| it.incomplete.is_none() || is_late);
            if let Some(checked) = checked {
                return Ok(self.subscriptions.conclude(checked));
            }
            if is_late || !self.target.lost_processes().is_empty() {
                return self.checked(Err("the change feed did not catch up")).await;
            }
            sleep(POLL).await;
        }
    }

    pub(crate) fn feed_gap(&self) -> Option<String> {
        self.subscriptions.gap.clone()
    }

    pub(super) async fn end_subscriptions(&mut self) {
        // A store that has crashed has lost the failpoint.
        let _ = self.release_subscriptions().await;
        let own = &mut self.subscriptions;
        own.tasks.shutdown().await;
        own.progress.clear();
        own.ranges.clear();
        own.records.lock().clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::jsonl::Text;
    use proto::kvrpcpb::MvccWrite;

    /// Checks a subscription to key a that has delivered nothing, while this key has a version.
    fn check(written: &[u8], records: Vec<Record>) -> (Vec<&'static str>, bool) {
        let mut own = Subscriptions::new(
            vec!["pd".into()],
            proto::kvrpcpb::ApiVersion::V1,
            Support::default(),
        );
        own.ranges.push((b"a".to_vec(), b"a0".to_vec()));
        *own.records.lock() = records;
        let write = MvccWrite {
            start_ts: 1,
            commit_ts: 2,
            short_value: b"x".to_vec(),
            ..MvccWrite::default()
        };
        let stored = MvccInfo { writes: vec![write], ..MvccInfo::default() };
        let violations = own.conclude(own.checker(&[written.to_vec()], &[stored]).finish());
        (violations.iter().map(|it| it.name).collect(), own.gap.is_some())
    }

    fn resolved_to(ts: u64) -> Vec<Record> {
        let (start, end) = (Text(b"a".to_vec()), Text(b"a0".to_vec()));
        vec![
            Record::Subscribed { id: 1, region: 1, start, end, checkpoint: 0 },
            Record::Initialized(1),
            Record::Settled(5),
            Record::Resolved { id: 1, ts },
        ]
    }

    #[test]
    fn only_subscribed_keys_must_be_delivered() {
        assert_eq!(check(b"a", resolved_to(5)), (vec!["missed change"], false));
        assert_eq!(check(b"b", resolved_to(5)), (vec![], false));
    }

    #[test]
    fn a_feed_that_is_behind_or_closed_leaves_a_gap() {
        assert_eq!(check(b"a", resolved_to(1)), (vec![], true));
        assert_eq!(check(b"a", Vec::new()), (vec![], true));
    }
}
