//! Runs one loop on several threads, for `--jobs`.

use crate::CampaignError;
use std::panic::resume_unwind;

/// Runs `job` on so many threads, one of which is the caller's, and returns all results.
pub(crate) fn in_parallel<T: Send>(
    jobs: usize,
    job: impl Fn(usize) -> Result<T, CampaignError> + Sync,
) -> Result<Vec<T>, CampaignError> {
    std::thread::scope(|scope| {
        let job = &job;
        let others: Vec<_> = (1..jobs).map(|number| scope.spawn(move || job(number))).collect();
        let first = job(0);
        let others = others.into_iter().map(|it| it.join().unwrap_or_else(|it| resume_unwind(it)));
        std::iter::once(first).chain(others).collect()
    })
}
