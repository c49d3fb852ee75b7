//! The leader transfer of `target-check`.
//!
//! PD may accept a transfer that never happens, because the follower lags or a scheduler moves the
//! region meanwhile. So the request is repeated a few times before the check fails.

use crate::commands::preflight::check_list::CheckResult::{self, Bad, Good, Limits};
use nemesis::{Region, RegionId, StoreId};
use std::{error::Error, time::Duration};
use tokio::time::{sleep, timeout};

const ATTEMPTS_MAX: u32 = 8;
/// The time after which a transfer is requested again.
const ATTEMPT_TIME: Duration = Duration::from_secs(15);
const POLL: Duration = Duration::from_millis(200);

/// PD's response to a transfer. An error has the reason for its rejection.
type Response = Result<(), String>;

/// Moves the leader of the region that `look` returns. An error of `request` ends the check.
pub async fn move_leader(
    look: impl AsyncFn() -> Result<(Region, StoreId), Box<dyn Error>>,
    request: impl AsyncFn(RegionId, StoreId) -> Result<Response, Box<dyn Error>>,
) -> Result<CheckResult, Box<dyn Error>> {
    let (mut accepted, mut last_error) = (None, String::new());
    for _ in 0..ATTEMPTS_MAX {
        let (region, from) = match look().await {
            Ok(led) => led,
            Err(error) => {
                last_error = error.to_string();
                sleep(ATTEMPT_TIME).await;
                continue;
            }
        };
        let Some(to) = region.voters.iter().copied().find(|store| *store != from) else {
            return Ok(Limits("the region has only one replica".into()));
        };
        let id = region.id;
        // PD rejects a transfer while the region has another operator, such as our earlier one.
        match request(id, to).await? {
            Ok(()) => accepted = Some((id, to)),
            Err(why) => last_error = why,
        }
        let has_moved = timeout(ATTEMPT_TIME, async {
            loop {
                match look().await {
                    Ok((now, _)) if now.id != id || !now.voters.contains(&to) => return false,
                    Ok((_, leader)) if leader == to => return true,
                    _ => sleep(POLL).await,
                }
            }
        });
        if has_moved.await == Ok(true) && accepted == Some((id, to)) {
            return Ok(Good(format!("region {id}: from store-{from} to store-{to}")));
        }
    }
    let why = accepted.map_or(last_error, |(id, to)| {
        format!("PD accepted the transfer, but store-{to} does not lead region {id}")
    });
    Ok(Bad(format!("{why} ({ATTEMPTS_MAX} attempts)")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    /// Checks a PD that responds to its nth request, and moves the leader or not. Returns the
    /// result and the number of requests.
    async fn check(respond: fn(u32) -> Response, moves: fn(u32) -> bool) -> (CheckResult, u32) {
        let (leader, requests) = (Cell::new(1), Cell::new(0));
        let region = Region { id: 7, voters: vec![1, 2, 3], ..Region::default() };
        let request = async |_, to| {
            requests.set(requests.get() + 1);
            if moves(requests.get()) {
                leader.set(to);
            }
            Ok(respond(requests.get()))
        };
        let result = move_leader(async || Ok((region.clone(), leader.get())), request).await;
        (result.expect("a result"), requests.get())
    }

    fn moved() -> CheckResult {
        Good("region 7: from store-1 to store-2".into())
    }

    #[tokio::test(start_paused = true)]
    async fn an_accepted_transfer_that_did_not_happen_is_repeated() {
        assert_eq!(check(|_| Ok(()), |nth| nth == 3).await, (moved(), 3));
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_transfer_counts_although_its_repetitions_are_rejected() {
        let respond = |nth| if nth == 1 { Ok(()) } else { Err("busy".into()) };
        assert_eq!(check(respond, |nth| nth == 3).await, (moved(), 3));
    }

    #[tokio::test(start_paused = true)]
    async fn a_leader_that_never_moves_fails_the_check() {
        let why = "PD accepted the transfer, but store-2 does not lead region 7 (8 attempts)";
        assert_eq!(check(|_| Ok(()), |_| false).await, (Bad(why.into()), ATTEMPTS_MAX));
    }

    #[tokio::test(start_paused = true)]
    async fn rejections_fail_the_check_even_if_the_leader_keeps_moving() {
        let result = check(|_| Err("busy".into()), |_| true).await;
        assert_eq!(result, (Bad("busy (8 attempts)".into()), ATTEMPTS_MAX));
    }
}
