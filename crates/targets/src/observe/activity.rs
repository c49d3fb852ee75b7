//! Counts TiKV's internal work, such as snapshots and compactions, across restarts of stores.
//!
//! In: PD, and the `/metrics` of its stores every few seconds. Out: a sum for each event. A store's
//! counters begin at zero in each process, so the sums add up the growth between two pages.

use super::metrics_page::metric_samples;
use client::{PdHttp, pd_http::PdStore};
use futures::future::join_all;
use histories::fault::ServerActivity;
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{task::JoinSet, time::Instant};

/// The deadline for a page. A busy store misses the sampler's, which is below a second.
const PATIENCE: Duration = Duration::from_secs(8);
/// The bounds of the time between two reads, and its ratio to the time that a read took. A page
/// costs a debug build a third of a second of CPU time.
const BETWEEN_READS: (Duration, Duration) = (Duration::from_secs(3), Duration::from_secs(15));
const REST_PER_READ: u32 = 20;
/// Tells one process of a store from the next.
const STARTED: &str = "process_start_time_seconds";

/// The name and the value of a label.
type Label = (&'static str, &'static str);

/// The way in which a series becomes a count.
#[derive(Debug, Clone, Copy)]
enum Counted {
    /// The sum of its increases.
    Growth,
    /// The number of its increases.
    Steps,
}

/// An event's name, its metric, the labels that a series must have, and how it is counted.
const EVENTS: [(&str, &str, &[Label], Counted); 17] = {
    use Counted::{Growth, Steps};
    const ADMIN: &str = "tikv_raftstore_admin_cmd_total";
    const ENGINE: &str = "tikv_engine_event_total";
    const KV: Label = ("db", "kv");
    const SUCCESS: Label = ("status", "success");
    [
        // TiKV's count of applied snapshots shows a burst only when the next snapshot comes.
        ("snapshots", "tikv_raftstore_raft_ready_handled_total", &[("type", "snapshot")], Growth),
        ("ingestions", ENGINE, &[KV, ("type", "ingestion")], Growth),
        ("flushes", ENGINE, &[KV, ("type", "flush")], Growth),
        ("compactions", ENGINE, &[KV, ("type", "compaction")], Growth),
        ("log-compactions", ADMIN, &[("type", "compact"), SUCCESS], Growth),
        ("log-rewrites", "raft_engine_background_rewrite_bytes_count", &[], Growth),
        ("splits", ADMIN, &[("type", "batch-split"), SUCCESS], Growth),
        ("load-splits", "tikv_load_base_split_event", &[("type", "ready_to_split")], Growth),
        ("merges", ADMIN, &[("type", "commit_merge"), SUCCESS], Growth),
        (
            "hibernations",
            "tikv_raftstore_hibernated_peer_state",
            &[("state", "hibernated")],
            Growth,
        ),
        ("blob-files", "tikv_engine_titandb_num_live_blob_file", &[], Growth),
        ("key-rotations", "tikv_encryption_data_key_storage_total", &[], Steps),
        ("lock-overflows", "tikv_in_memory_pessimistic_locking", &[("result", "full")], Growth),
        ("gc-rounds", "tikv_gcworker_autogc_safe_point", &[], Steps),
        // The compaction filter and the GC worker both report here.
        (ServerActivity::GC_VERSIONS, "tikv_storage_mvcc_gc_delete_versions_sum", &[], Growth),
        ("gc-versions-in-compactions", "tikv_gc_compaction_filtered", &[], Growth),
        (
            ServerActivity::CONSISTENCY_CHECKS,
            "tikv_raftstore_hash_total",
            &[("type", "verify"), ("result", "matched")],
            Growth,
        ),
    ]
};

/// Counts the work of one cluster's stores until it is finished or dropped.
#[derive(Debug)]
pub struct ActivityCounter {
    pd: PdHttp,
    counts: Arc<Mutex<Counts>>,
    polling: JoinSet<()>,
}

#[derive(Debug, Default)]
struct Counts {
    /// Each store's last page; `None` = it ran before the counting began, and has not responded.
    last: BTreeMap<u64, Option<Page>>,
    sums: BTreeMap<String, u64>,
}

#[derive(Debug, Default)]
struct Page {
    /// The bits of the time at which the process started.
    started: Option<u64>,
    values: BTreeMap<&'static str, f64>,
}

impl ActivityCounter {
    /// Begins to count. The work that stores have done until now is left out.
    pub async fn begin(pd: &PdHttp) -> Self {
        let stores = pd.tikv_stores().await.unwrap_or_default();
        let last = stores.iter().map(|store| (store.id, None)).collect();
        let counts = Arc::new(Mutex::new(Counts { last, sums: BTreeMap::new() }));
        let mut took = read_all(pd, &counts).await;
        let mut polling = JoinSet::new();
        let (polled, polled_counts) = (pd.clone(), Arc::clone(&counts));
        polling.spawn(async move {
            loop {
                let rest = (took * REST_PER_READ).clamp(BETWEEN_READS.0, BETWEEN_READS.1);
                tokio::time::sleep(rest).await;
                took = took.min(read_all(&polled, &polled_counts).await);
            }
        });
        Self { pd: pd.clone(), counts, polling }
    }

    /// Reads nothing until the end, which is enough if no store restarts.
    pub fn stop_polling(&mut self) {
        self.polling.abort_all();
    }

    /// Reads every store once more, and returns the counts.
    pub async fn finish(mut self) -> BTreeMap<String, u64> {
        self.polling.shutdown().await;
        read_all(&self.pd, &self.counts).await;
        self.counts.lock().sums.clone()
    }
}

/// Reads every store's page, and returns the time that it took.
async fn read_all(pd: &PdHttp, counts: &Mutex<Counts>) -> Duration {
    let begun = Instant::now();
    let Ok(http) = client::http_client(None).timeout(PATIENCE).build() else { return PATIENCE };
    let stores = pd.tikv_stores().await.unwrap_or_default();
    let read = |store: PdStore| {
        let request = http.get(format!("http://{}/metrics", store.status_address));
        async move {
            let text = request.send().await.ok()?.error_for_status().ok()?.text().await.ok()?;
            counts.lock().observe(store.id, &text);
            Some(())
        }
    };
    join_all(stores.into_iter().map(read)).await;
    begun.elapsed()
}

impl Counts {
    /// Takes the next page of a store.
    fn observe(&mut self, store: u64, text: &str) {
        let (page, Self { last, sums }) = (Page::parse(text), self);
        let new_process = Page::default();
        let before = match last.get(&store) {
            Some(None) => &page,
            Some(Some(before)) if before.started == page.started => before,
            _ => &new_process,
        };
        for (event, _, _, counted) in EVENTS {
            let Some(now) = page.values.get(event) else { continue };
            let growth = (now - before.values.get(event).unwrap_or(&0.0)).max(0.0);
            *sums.entry(event.to_owned()).or_default() += match counted {
                Counted::Growth => growth as u64,
                // A new process only finds the value that the last one had.
                Counted::Steps => u64::from(growth > 0.0 && before.started == page.started),
            };
        }
        last.insert(store, Some(page));
    }
}

impl Page {
    fn parse(text: &str) -> Self {
        let mut page = Self::default();
        let mut wanted = EVENTS.map(|(_, metric, ..)| metric).to_vec();
        wanted.push(STARTED);
        for sample in metric_samples(text, &wanted) {
            if sample.name == STARTED {
                page.started = Some(sample.value.to_bits());
            }
            for (event, metric, labels, _) in EVENTS {
                if sample.is_of(metric, labels) {
                    *page.values.entry(event).or_default() += sample.value;
                }
            }
        }
        page
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(started: u32, flushes: u32, safe_point: u32) -> String {
        format!(
            "{STARTED} {started}\n\
             tikv_engine_event_total{{cf=\"default\",db=\"kv\",type=\"flush\"}} {flushes}\n\
             tikv_engine_event_total{{cf=\"write\",db=\"kv\",type=\"flush\"}} 1\n\
             tikv_engine_event_total{{cf=\"default\",db=\"raft\",type=\"flush\"}} {flushes}\n\
             tikv_gcworker_autogc_safe_point {safe_point}\n"
        )
    }

    #[test]
    fn counts_begin_with_the_run_and_go_on_across_restarts() {
        let mut counter = Counts::default();
        counter.last.insert(1, None);
        for (started, flushes, safe_point) in
            [(7, 100, 0), (7, 103, 50), (9, 200, 50), (9, 201, 90)]
        {
            counter.observe(1, &page(started, flushes, safe_point));
        }
        // A store that was added later counts from zero.
        counter.observe(2, &page(8, 4, 90));
        let expected = [("flushes".to_owned(), 3 + 201 + 1 + 5), ("gc-rounds".to_owned(), 2)];
        assert_eq!(counter.sums, expected.into());
    }
}
