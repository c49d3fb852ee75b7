//! Finds a replica that keeps campaigning after healing, although PD no longer lists it.

use nemesis::awake::Instant;
use std::{collections::BTreeSet, time::Duration};
use tokio::time::sleep;

/// A removed replica that keeps campaigning for this long was abandoned. It should go within 10 s.
pub(super) const REMOVED_WITHIN: Duration = Duration::from_mins(1);
const LOOK_EVERY: Duration = Duration::from_millis(250);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Replica {
    pub region: u64,
    pub peer: u64,
    pub store: u64,
}

/// What PD and the proxy show at one moment.
pub(super) struct Peers {
    pub listed: BTreeSet<u64>,
    pub campaigning: Vec<Replica>,
}

/// Returns a replica that was unlisted and campaigning at every look for [`REMOVED_WITHIN`]. A look
/// that shows nothing ends the wait without a finding.
pub(super) async fn find<F: Future<Output = Option<Peers>>>(
    look: impl Fn() -> F,
) -> Option<Replica> {
    let (began, mut suspects) = (Instant::now(), None);
    loop {
        let Peers { listed, campaigning } = look().await?;
        let left: &mut Vec<Replica> = suspects.get_or_insert_with(|| campaigning.clone());
        left.retain(|it| campaigning.contains(it) && !listed.contains(&it.peer));
        let first = *left.first()?;
        if began.elapsed() > REMOVED_WITHIN {
            return Some(first);
        }
        sleep(LOOK_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// PD lists peer 1. The script gets the virtual seconds, and returns the peer that campaigns.
    async fn found(script: fn(u64) -> Option<u64>) -> Option<u64> {
        let began = Instant::now();
        let peers = |peer| Peers {
            listed: [1].into(),
            campaigning: vec![Replica { region: 7, peer, store: 3 }],
        };
        let look = || std::future::ready(script(began.elapsed().as_secs()).map(peers));
        find(look).await.map(|it| it.peer)
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_removed_replica_that_campaigns_throughout_is_abandoned() {
        assert_eq!(found(|_| Some(2)).await, Some(2));
        assert_eq!(found(|_| Some(1)).await, None, "it is a member");
        assert_eq!(found(|at| Some(if at < 59 { 2 } else { 1 })).await, None, "it stops in time");
        assert_eq!(found(|at| Some(2 + at / 40)).await, None, "each stops in time");
        assert_eq!(found(|at| (at < 30).then_some(2)).await, None, "PD does not respond");
    }
}
