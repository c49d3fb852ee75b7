//! Confirms the size of a delay.

use std::time::Duration;

/// Timers of a busy machine fire this late.
const SLACK: Duration = Duration::from_millis(10);

/// Describes `count` delays that took `total`. Returns `None` if their mean is not the wanted one.
pub(crate) fn confirmed(
    what: &str,
    count: u64,
    total: Duration,
    wanted: Duration,
) -> Option<String> {
    let mean = (count > 0).then(|| total.div_f64(count as f64))?;
    let seen = format!("{count} {what} took {:.1} ms longer on average", mean.as_secs_f64() * 1e3);
    if (wanted * 9 / 10..=wanted * 3 / 2 + SLACK).contains(&mean) {
        return Some(seen);
    }
    tracing::warn!("{seen} instead of {} ms, so the fault does not count", wanted.as_millis());
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_delay_of_about_the_wanted_size_counts() {
        let ms = Duration::from_millis;
        let seen = |count, total| confirmed("messages", count, ms(total), ms(50));
        assert_eq!(seen(10, 512).as_deref(), Some("10 messages took 51.2 ms longer on average"));
        assert_eq!([seen(0, 0), seen(10, 400), seen(10, 900)], [None, None, None]);
    }
}
