//! Merges away the region boundaries that appeared under our prefix during a run.
//!
//! The undo record lists the boundaries that existed before, not each split. So it is complete
//! before the first write, and also covers the splits that TiKV made by size or load.

use crate::UnderTestError;
use client::{
    PdHttp, PdHttpError,
    pd_http::{PdRegion, to_hex},
};
use histories::Key;
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{Instant, sleep};

const POLL: Duration = Duration::from_millis(500);
/// The largest number of merges requested at once.
const MERGES_MAX: usize = 8;

/// The boundaries in `[start, end)`, in hexadecimal.
pub async fn existing(pd: &PdHttp, (start, end): &(Key, Key)) -> Result<Vec<String>, PdHttpError> {
    let regions = pd.regions_of_range(start, Some(end)).await?;
    Ok(regions.iter().filter(|it| it.start_key >= *start).map(|it| to_hex(&it.start_key)).collect())
}

/// Cancels the operators that a run may have left on the regions of a range.
pub async fn cancel_operators(pd: &PdHttp, (start, end): &(Key, Key)) -> Result<(), PdHttpError> {
    for region in pd.regions_of_range(start, Some(end)).await? {
        pd.cancel_admin_operator(region.id).await?;
    }
    Ok(())
}

/// Merges regions until the range has no boundary but those of `before`. Returns the number
/// removed. Fails, naming the regions that remain, if there is no progress for `timeout`.
pub async fn restore(
    pd: &PdHttp,
    range: &(Key, Key),
    before: &[String],
    timeout: Duration,
) -> Result<usize, UnderTestError> {
    let (mut most, mut fewest) = (0, usize::MAX);
    let (mut deadline, mut requested) = (Instant::now() + timeout, BTreeSet::new());
    let mut cause = "the merges did not finish in time".to_owned();
    loop {
        let regions = pd.regions_of_range(&range.0, Some(&range.1)).await?;
        let is_new = |pair: &&[PdRegion]| !before.contains(&to_hex(&pair[1].start_key));
        let pairs: Vec<&[PdRegion]> = regions.windows(2).filter(is_new).collect();
        // Right after a split PD may know only one of the halves.
        if pairs.is_empty() && super::health::uncovered(&regions, range).is_none() {
            return Ok(most);
        }
        most = most.max(pairs.len());
        if pairs.len() < fewest {
            (fewest, deadline) = (pairs.len(), Instant::now() + timeout);
        }
        if Instant::now() >= deadline {
            for region in requested {
                pd.cancel_admin_operator(region).await?;
            }
            return Err(remaining(&pairs, &cause));
        }
        // Every second pair, so that no region takes part in two merges.
        for pair in pairs.iter().step_by(2).take(MERGES_MAX) {
            // PD moves the source's replicas to the target's stores, so the smaller one moves.
            let smaller = usize::from(pair[1].keys < pair[0].keys);
            let (source, target) = (pair[smaller].id, pair[1 - smaller].id);
            match pd.merge_regions(source, target).await {
                Ok(()) => requested.extend([source, target]),
                // PD rejects a repeated request while the first one runs.
                Err(_) if requested.contains(&source) => {}
                Err(error) => cause = error.to_string(),
            }
        }
        sleep(POLL).await;
    }
}

fn remaining(pairs: &[&[PdRegion]], cause: &str) -> UnderTestError {
    let named = pairs.iter().take(MERGES_MAX).map(|it| format!("{} and {}", it[0].id, it[1].id));
    UnderTestError::NotUndone(format!(
        "region boundaries of this run remain ({} in all; between regions {}): {cause}",
        pairs.len(),
        named.collect::<Vec<_>>().join(", ")
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shared::mock_pd::{MockPd, key};

    #[tokio::test]
    async fn only_new_boundaries_are_merged_and_those_that_remain_are_named() {
        let mock = MockPd::start(10, 3).await;
        let (pd, range) = (mock.client(), (key(4), key(7)));
        let before = existing(&pd, &range).await.expect("boundaries");
        assert_eq!(restore(&pd, &range, &before, Duration::ZERO).await.expect("unchanged"), 0);
        let error = restore(&pd, &range, &before[..2], Duration::ZERO).await.expect_err("remains");
        assert!(error.to_string().contains("1 in all; between regions 6 and 7"), "{error}");
    }
}
