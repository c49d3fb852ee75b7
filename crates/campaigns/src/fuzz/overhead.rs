//! The time that runs take beyond the work of their clients, which a search reserves for its next run.

use std::time::Duration;

const FIRST_MAX: Duration = Duration::from_mins(1);

/// Those times, in ascending order.
#[derive(Debug, Default)]
pub(super) struct Overheads(Vec<Duration>);

impl Overheads {
    pub fn add(&mut self, overhead: Duration) {
        self.0.insert(self.0.partition_point(|it| *it < overhead), overhead);
    }

    /// Returns the median, because one stalled cluster takes minutes. A single time may be such a one.
    pub fn usual(&self) -> Duration {
        let median = self.0.get(self.0.len().saturating_sub(1) / 2).copied().unwrap_or_default();
        if self.0.len() == 1 { median.min(FIRST_MAX) } else { median }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stalled_run_does_not_raise_the_time_reserved_for_the_next() {
        let (mut overheads, seconds) = (Overheads::default(), Duration::from_secs);
        assert_eq!(overheads.usual(), Duration::ZERO);
        for (overhead, usual) in [(10, 10), (300, 10), (15, 15), (12, 12)] {
            overheads.add(seconds(overhead));
            assert_eq!(overheads.usual(), seconds(usual));
        }
        assert_eq!(Overheads(vec![seconds(300)]).usual(), FIRST_MAX);
    }
}
