//! Polls until a condition holds or a time is over.
//!
//! The order is always the same: look, test the result, test the time, sleep. So there is at least
//! one look, and the last one may begin after the time is over. A look is never cancelled, so it
//! needs a deadline of its own. The time is that of [`awake`](crate::awake), which leaves out
//! suspensions of the tester, and is virtual in a simulation.

use crate::awake::Instant;
use std::{ops::ControlFlow, time::Duration};

/// The result of one look, which may end the polling.
pub trait Polled {
    /// Returns true if no further look is needed.
    fn is_final(&self) -> bool;
}

/// Calls `look` at an interval until its result is final or `within` has passed. Returns the last
/// result.
pub async fn poll_until<T: Polled, F: Future<Output = T>>(
    within: Duration,
    interval: Duration,
    mut look: impl FnMut() -> F,
) -> T {
    let began = Instant::now();
    loop {
        {
            // The result is dropped before the sleep, so it need not be `Send`.
            let result = look().await;
            if result.is_final() || began.elapsed() >= within {
                return result;
            }
        }
        tokio::time::sleep(interval).await;
    }
}

/// [`poll_until`] for a thread that may block.
pub fn poll_until_blocking<T: Polled>(
    within: Duration,
    interval: Duration,
    mut look: impl FnMut() -> T,
) -> T {
    let began = Instant::now();
    // A paused clock does not advance while a thread sleeps, so the sleeps are added up as well.
    let mut slept = Duration::ZERO;
    loop {
        let result = look();
        if result.is_final() || began.elapsed().max(slept) >= within {
            return result;
        }
        std::thread::sleep(interval);
        slept += interval;
    }
}

/// `true` is final.
impl Polled for bool {
    fn is_final(&self) -> bool {
        *self
    }
}

/// `Some` is final.
impl<T> Polled for Option<T> {
    fn is_final(&self) -> bool {
        self.is_some()
    }
}

/// `Ok` is final, so every error is retried.
impl<T, E> Polled for Result<T, E> {
    fn is_final(&self) -> bool {
        self.is_ok()
    }
}

/// `Break` is final. Use it if only some errors are retried.
impl<B, C> Polled for ControlFlow<B, C> {
    fn is_final(&self) -> bool {
        self.is_break()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::ready;

    const SECOND: Duration = Duration::from_secs(1);

    #[tokio::test(start_paused = true)]
    async fn the_first_final_result_is_returned_without_a_further_sleep() {
        let began = Instant::now();
        let mut results = [Err(1), Err(2), Ok(3), Ok(4)].into_iter();
        let look = || ready(results.next().expect("a result"));
        assert_eq!(poll_until(10 * SECOND, SECOND, look).await, Ok(3));
        assert_eq!(began.elapsed(), 2 * SECOND);
    }

    #[tokio::test(start_paused = true)]
    async fn the_last_look_is_the_first_that_ends_at_or_after_the_deadline() {
        for (within_s, last_look_s) in [(0, 0), (3, 4), (4, 4)] {
            let began = Instant::now();
            let look = || ready(Err::<(), _>(began.elapsed()));
            let last = poll_until(within_s * SECOND, 2 * SECOND, look).await;
            assert_eq!(last, Err(last_look_s * SECOND));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn blocking_polls_end_even_if_the_clock_is_paused() {
        let interval = Duration::from_millis(1);
        let mut looks = 0;
        let look = || {
            looks += 1;
            false
        };
        assert!(!poll_until_blocking(3 * interval, interval, look));
        assert_eq!(looks, 4);
    }
}
