//! Describes the background work that a healed cluster has not finished.
//!
//! Each function is one look of a wait, and gives `None` once nothing is left. A new description
//! counts as progress, so the same state must always get the same words.

use super::look::{Look, from_pd};
use client::PdHttp;
use std::{collections::BTreeMap, time::Duration};
use tokio::time::timeout;

pub(super) async fn busy_store(pd: &PdHttp) -> Look {
    let stores = pd.busy_stores().await.map_err(from_pd)?;
    Ok(stores.first().map(|it| format!("store-{it} still reports to PD that it is busy")))
}

/// Describes those of the `first` operators that PD still runs `now`.
pub(super) fn operators(first: &[String], mut now: Vec<String>) -> Option<String> {
    // The text ends with the current step.
    let name = |it: &str| it.split("currentStep").next().map(str::to_owned);
    now.retain(|it| first.iter().any(|old| name(old) == name(it)));
    now.sort();
    now.first().map(|it| format!("PD still runs {} operators, among them {it}", now.len()))
}

/// Describes an attempt to resolve all locks, if it fails or hangs.
pub(super) async fn locks(
    within: Duration,
    attempt: impl Future<Output = Result<(), String>>,
) -> Option<String> {
    match timeout(within, attempt).await {
        Ok(resolved) => resolved.err().map(|it| format!("the old locks cannot be resolved: {it}")),
        Err(_) => Some("the old locks are not resolved".into()),
    }
}

/// Compares the stores' GC safe points with PD's. Each store that is `up` must show one.
pub(super) fn safe_point(wanted: u64, up: &[u64], known: &BTreeMap<u64, f64>) -> Look {
    // The metric is a floating-point number.
    let behind = known.iter().find(|it| *it.1 < wanted as f64 * (1.0 - 1e-12));
    match (behind, up.iter().find(|id| !known.contains_key(id))) {
        (Some((id, _)), _) => Ok(Some(format!("store-{id} has not learned PD's GC safe point"))),
        (None, Some(id)) => Err(format!("store-{id} shows no GC safe point")),
        (None, None) => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::{pending, ready};

    #[test]
    fn an_operator_is_unfinished_at_any_step_and_later_ones_do_not_count() {
        let at =
            |region: u64, step: u64| vec![format!("move (region:{region}, currentStep:{step})")];
        let first = at(7, 0);
        let [stuck, advanced] = [0, 1].map(|step| operators(&first, at(7, step)).expect("left"));
        assert_ne!(stuck, advanced, "a step is progress");
        assert_eq!(operators(&first, [at(6, 0), at(7, 0)].concat()), Some(stuck));
        assert_eq!(operators(&first, at(8, 0)), None);
    }

    #[tokio::test(start_paused = true)]
    async fn locks_are_left_if_their_resolution_fails_or_hangs() {
        let within = Duration::from_secs(20);
        assert_eq!(locks(within, ready(Ok(()))).await, None);
        let failed = locks(within, ready(Err("PrimaryMismatch".into()))).await;
        assert!(failed.expect("left").ends_with("PrimaryMismatch"));
        assert!(locks(within, pending()).await.is_some());
    }

    #[test]
    fn every_store_must_show_the_safe_point() {
        let wanted = (1_800_000_000_000_u64 << 18) + 1;
        let second_earlier = wanted - (1_000 << 18);
        let look = |shown: &[u64]| {
            safe_point(wanted, &[1, 2], &(1..).zip(shown.iter().map(|it| *it as f64)).collect())
        };
        assert_eq!(look(&[wanted, wanted]), Ok(None));
        assert!(matches!(look(&[wanted, second_earlier]), Ok(Some(it)) if it.contains("store-2")));
        assert!(matches!(look(&[wanted]), Err(it) if it.contains("store-2")));
    }
}
