//! The requests that read the workload's keys from single replicas, page by page.

use crate::stage::Stage;
use client::direct::ReplicaScan;
use histories::Key;
use targets::under_test::UnderTest;

/// The intended size of a page, and its largest number of keys.
const PAGE_BYTES: usize = 4 << 20;
const PAGE_KEYS_MAX: usize = 1024;

/// Returns the function that gives the request for the page that begins at a key.
pub(crate) fn scans(
    stage: &Stage<'_, UnderTest>,
    end: Key,
) -> impl Fn(Key) -> ReplicaScan + Sync + use<> {
    let workload = &stage.plan.config.workload;
    let is_transactional = workload.name.is_transactional();
    let limit = (PAGE_BYTES / workload.value_bytes.max(1)).clamp(1, PAGE_KEYS_MAX) as u32;
    move |start| ReplicaScan { is_transactional, start, end: end.clone(), limit }
}
