//! A subscriber of TiKV's change feed, which follows TiCDC's protocol.
//!
//! It follows a key range as spans, each within one region and with a gRPC stream of its own. After
//! an error a span is subscribed again from its last resolved timestamp, and divided if its region
//! was split. Spans are never joined, so a merged region has several subscriptions.

use super::{ANSWER_BYTES_MAX, DirectClient, Route};
use crate::ClientError;
use crate::logs::relocks::RelockLog;
use futures::{
    FutureExt, StreamExt,
    future::BoxFuture,
    stream::{self, FuturesUnordered},
};
use histories::{Key, jsonl::Text};
use http::uri::PathAndQuery;
use parking_lot::{Mutex, MutexGuard};
use proto::{
    cdcpb::{self, ChangeDataEvent, ChangeDataRequest},
    keys::{KeyMode, decoded_bound},
    kvrpcpb::ApiVersion,
    metapb::Region,
};
use std::{
    collections::BTreeMap,
    convert::Infallible,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};
use tokio::time::{sleep, timeout};
use tonic::{Request, client::Grpc};
use tonic_prost::ProstCodec;
use transactions::change_feed::{Record, Row, RowKind};

/// From this version on, TiKV sends resolved timestamps in batches and checks the cluster's id.
const TICDC_VERSION: &str = "8.5.0";
const RETRY_AFTER: Duration = Duration::from_millis(50);
const SPLIT_POLL: Duration = Duration::from_secs(1);
/// A store sends a resolved timestamp far more often than this.
const SILENCE_MAX: Duration = Duration::from_secs(30);

/// Subscribes to the change feed, and passes all that it receives to a sink.
pub struct ChangeFeed {
    client: DirectClient,
    mode: KeyMode,
    sink: Box<dyn Fn(Record) + Send + Sync>,
    subscriptions: AtomicU64,
    /// The range that a region must lie within to be subscribed to, as regions have keys.
    confines: Option<(Key, Key)>,
}

/// How far a subscriber has come in each part of its range. It can continue from there.
#[derive(Debug, Default)]
pub struct FeedProgress(Mutex<BTreeMap<Key, Span>>);

#[derive(Debug, Clone)]
struct Span {
    end: Key,
    resolved: u64,
    /// The number of resolved timestamps in a row that did not advance it.
    repeats: u32,
}

/// Records the end of a subscription, however it comes.
struct Open<'a> {
    feed: &'a ChangeFeed,
    id: u64,
    why: String,
}

impl FeedProgress {
    /// A subscriber of these ranges that has everything up to the checkpoint.
    pub fn new(ranges: impl IntoIterator<Item = (Key, Key)>, checkpoint: u64) -> Self {
        let span = |(start, end)| (start, Span { end, resolved: checkpoint, repeats: 0 });
        Self(Mutex::new(ranges.into_iter().map(span).collect()))
    }

    fn spans(&self) -> MutexGuard<'_, BTreeMap<Key, Span>> {
        self.0.lock()
    }

    /// Begins a new count for [`Self::behind`].
    pub fn forget_repeats(&self) {
        self.spans().values_mut().for_each(|span| span.repeats = 0);
    }

    /// Returns `None` if all spans have reached a timestamp. Otherwise returns the smallest number
    /// of times that a lagging span's resolved timestamp was repeated.
    pub fn behind(&self, ts: u64) -> Option<u32> {
        self.spans().values().filter(|span| span.resolved < ts).map(|span| span.repeats).min()
    }
}

impl RelockLog for ChangeFeed {
    fn record_relock(&self, key: &[u8], start_ts: u64, locked_ts: u64) {
        self.record(Record::Relocked { key: Text(self.stripped(key)), start_ts, locked_ts });
    }
}

impl ChangeFeed {
    /// Raw keys need API v2.
    pub fn new(
        client: DirectClient,
        mode: KeyMode,
        sink: impl Fn(Record) + Send + Sync + 'static,
    ) -> Self {
        Self {
            client,
            mode,
            sink: Box::new(sink),
            subscriptions: AtomicU64::new(1),
            confines: None,
        }
    }

    /// Subscribes only to regions that have no keys outside this range, and waits for others to be
    /// split. A store tracks the locks of a subscription's whole region, and may send all its rows.
    #[must_use]
    pub fn confined_to(self, (start, end): (&[u8], &[u8])) -> Self {
        Self { confines: Some((self.in_regions(start), self.in_regions(end))), ..self }
    }

    /// Adds a record of the caller's.
    pub fn record(&self, record: Record) {
        (self.sink)(record);
    }

    /// Follows all spans until it is dropped, and rests for `pause` after each message.
    pub fn follow<'a>(
        &'a self,
        progress: &'a FeedProgress,
        pause: Duration,
    ) -> BoxFuture<'a, Infallible> {
        async move {
            let attempt = |start, wait| self.attempt(progress, start, wait, pause);
            let starts: Vec<Key> = progress.spans().keys().cloned().collect();
            let mut running: FuturesUnordered<_> =
                starts.into_iter().map(|it| attempt(it, Duration::ZERO)).collect();
            while let Some((starts, wait)) = running.next().await {
                running.extend(starts.into_iter().map(|start| attempt(start, wait)));
            }
            std::future::pending().await
        }
        .boxed()
    }

    /// Subscribes to one span, or divides it. Returns the spans to try next, and the wait before that.
    async fn attempt(
        &self,
        progress: &FeedProgress,
        start: Key,
        wait: Duration,
        pause: Duration,
    ) -> (Vec<Key>, Duration) {
        sleep(wait).await;
        let Ok(route) = self.client.pd.region(&self.in_regions(&start)).await else {
            return (vec![start], RETRY_AFTER);
        };
        // The store rejects the request's epoch if the region has grown since.
        if !self.may_subscribe(&route.region) {
            return (vec![start], SPLIT_POLL);
        }
        let span = progress.spans()[&start].clone();
        if let Some(bound) = route.end().filter(|bound| **bound < *self.in_regions(&span.end)) {
            let middle = self.stripped(&decoded_bound(bound));
            if !(start < middle && middle < span.end) {
                return (vec![start], RETRY_AFTER);
            }
            let left = Span { end: middle.clone(), ..span.clone() };
            progress.spans().extend([(start.clone(), left), (middle.clone(), span)]);
            return (vec![start, middle], Duration::ZERO);
        }
        let id = self.subscriptions.fetch_add(1, Ordering::Relaxed);
        let (region, checkpoint) = (route.region.id, span.resolved);
        self.record(Record::Subscribed {
            id,
            region,
            start: Text(start.clone()),
            end: Text(span.end.clone()),
            checkpoint,
        });
        let mut open = Open { feed: self, id, why: "left".into() };
        let Err(why) = self.receive((progress, &start, &span), (id, &route), pause).await;
        open.why = why;
        (vec![start], RETRY_AFTER)
    }

    async fn receive(
        &self,
        (progress, start, span): (&FeedProgress, &Key, &Span),
        (id, route): (u64, &Route),
        pause: Duration,
    ) -> Result<Infallible, String> {
        let message = |error: ClientError| error.message;
        let cluster_id = self.client.pd.cluster_id().await.map_err(message)?;
        let request = ChangeDataRequest {
            header: Some(cdcpb::Header { cluster_id, ticdc_version: TICDC_VERSION.into() }),
            region_id: route.region.id,
            region_epoch: route.region.region_epoch,
            checkpoint_ts: span.resolved,
            start_key: self.in_regions(start),
            end_key: self.in_regions(&span.end),
            request_id: id,
            // With old values.
            extra_op: 1,
            kv_api: u32::from(self.mode == KeyMode::Raw),
        };
        let connection = self.client.store(route.leader.store_id).await.map_err(message)?;
        let mut grpc = Grpc::new(connection).max_decoding_message_size(ANSWER_BYTES_MAX);
        // The requests must last as long as the subscription, and no longer.
        let (_subscribed, ended) = futures::channel::oneshot::channel::<ChangeDataRequest>();
        let events = async {
            grpc.ready().await.map_err(|error| error.to_string())?;
            let requests = Request::new(
                stream::iter([request])
                    .chain(stream::once(ended).filter_map(|it| std::future::ready(it.ok()))),
            );
            let path = PathAndQuery::from_static("/cdcpb.ChangeData/EventFeed");
            let codec = ProstCodec::<_, ChangeDataEvent>::default();
            grpc.streaming(requests, path, codec).await.map_err(|it| it.message().to_owned())
        };
        let silent = |_| "no response".to_owned();
        let mut events = timeout(SILENCE_MAX, events).await.map_err(silent)??.into_inner();
        let mut is_initialized = false;
        loop {
            let next = timeout(SILENCE_MAX, events.message()).await.map_err(silent)?;
            let next = next.map_err(|it| it.message().to_owned())?.ok_or("closed by the store")?;
            for event in next.events {
                if let Some(error) = event.error {
                    return Err(name_of(error).to_owned());
                }
                for row in event.entries.into_iter().flat_map(|it| it.entries) {
                    is_initialized |= row.r#type() == cdcpb::LogType::Initialized;
                    self.record_row(id, row);
                }
            }
            if let Some(resolved) =
                next.resolved_ts.filter(|it| it.regions.contains(&route.region.id))
            {
                self.record(Record::Resolved { id, ts: resolved.ts });
                if let Some(span) = progress.spans().get_mut(start).filter(|_| is_initialized) {
                    span.repeats = if resolved.ts > span.resolved { 0 } else { span.repeats + 1 };
                    span.resolved = span.resolved.max(resolved.ts);
                }
            }
            if !pause.is_zero() {
                sleep(pause).await;
            }
        }
    }

    fn record_row(&self, id: u64, row: cdcpb::Row) {
        let kind = match row.r#type() {
            cdcpb::LogType::Initialized => return self.record(Record::Initialized(id)),
            cdcpb::LogType::Prewrite => RowKind::Prewrite,
            cdcpb::LogType::Commit => RowKind::Commit,
            cdcpb::LogType::Rollback => RowKind::Rollback,
            cdcpb::LogType::Committed => RowKind::Committed,
            // A store sends empty rows for records that change no value.
            cdcpb::LogType::Unknown => return,
        };
        let mut change = Row::new(kind, Text(self.stripped(&row.key)), row.start_ts, row.commit_ts);
        let has_value = row.op_type == 1 && matches!(kind, RowKind::Prewrite | RowKind::Committed);
        change.value = has_value.then_some(Text(row.value));
        change.old_value = (!row.old_value.is_empty()).then_some(Text(row.old_value));
        self.record(Record::Row(id, change));
    }

    fn may_subscribe(&self, region: &Region) -> bool {
        self.confines.as_ref().is_none_or(|(start, end)| {
            *start <= region.start_key && !region.end_key.is_empty() && region.end_key <= *end
        })
    }

    fn in_regions(&self, key: &[u8]) -> Key {
        self.mode.in_regions(self.client.options.api_version, key)
    }

    fn stripped(&self, key: &[u8]) -> Key {
        let is_prefixed = self.client.options.api_version == ApiVersion::V2;
        key.strip_prefix(&self.mode.prefix()).filter(|_| is_prefixed).unwrap_or(key).to_vec()
    }
}

fn name_of(error: cdcpb::Error) -> &'static str {
    let names = [
        (&error.not_leader, "not leader"),
        (&error.region_not_found, "region not found"),
        (&error.epoch_not_match, "epoch not match"),
        (&error.compatibility, "incompatible"),
        (&error.server_is_busy, "server is busy"),
        (&error.congested, "congested"),
    ];
    names.into_iter().find(|(field, _)| field.is_some()).map_or("error", |(_, name)| name)
}

impl Drop for Open<'_> {
    fn drop(&mut self) {
        self.feed.record(Record::Ended { id: self.id, why: std::mem::take(&mut self.why) });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::DirectOptions;

    #[test]
    fn a_confined_feed_avoids_every_region_with_other_keys() {
        let client = DirectClient::new(vec!["pd".into()], DirectOptions::default());
        let feed = ChangeFeed::new(client, KeyMode::Transactional, drop);
        assert!(feed.may_subscribe(&Region::default()));
        let feed = feed.confined_to((b"b", b"d"));
        let bound =
            |it: &str| if it.is_empty() { Key::new() } else { feed.in_regions(it.as_bytes()) };
        let allows = |(start, end)| {
            feed.may_subscribe(&Region {
                start_key: bound(start),
                end_key: bound(end),
                ..Region::default()
            })
        };
        assert!([("b", "d"), ("b", "c"), ("c", "d")].into_iter().all(allows));
        assert!(![("", "c"), ("a", "d"), ("b", "e"), ("c", "")].into_iter().any(allows));
    }
}
