//! The requests that read the workload's keys from single replicas, page by page.

use crate::stage::Stage;
use client::direct::ReplicaScan;
use histories::Key;
use std::time::Duration;
use targets::under_test::UnderTest;

/// The intended size of a page's values.
const PAGE_BYTES: usize = 4 << 20;
/// The most keys in a page, however small the values are.
const PAGE_KEYS_MAX: usize = 1024;
const WITHIN: Duration = Duration::from_secs(5);
const BRIEFLY_WITHIN: Duration = Duration::from_millis(700);

/// Returns a function from a page's first key to the request for that page. No page passes `end`.
pub(crate) fn scans(
    stage: &Stage<'_, UnderTest>,
    end: Key,
) -> impl Fn(Key) -> ReplicaScan + Sync + use<> {
    let workload = &stage.plan.config.workload;
    let is_transactional = workload.name.is_transactional();
    let limit = (PAGE_BYTES / workload.value_bytes.max(1)).clamp(1, PAGE_KEYS_MAX) as u32;
    move |start| ReplicaScan { is_transactional, start, end: end.clone(), limit, within: WITHIN }
}

/// The same during faults, when a silent replica must not hold up the reads of the others.
pub(crate) fn brief_scans(
    stage: &Stage<'_, UnderTest>,
    end: Key,
) -> impl Fn(Key) -> ReplicaScan + Sync + use<> {
    let scan = scans(stage, end);
    move |start| ReplicaScan { within: BRIEFLY_WITHIN, ..scan(start) }
}
