//! Divides the time of `fuzz` between its probes and its long-lived clusters. Pure.

use std::time::Duration;

/// Probes get one part in so many of the time.
const DIVISOR: u32 = 3;
/// A long search starts its first long-lived cluster after this time.
const FIRST_TURN_MAX: Duration = Duration::from_mins(15);
/// A search of episodes is not cut shorter than this.
const SEARCH_MIN: Duration = Duration::from_secs(20);

/// The time that one job has spent.
#[derive(Debug, Clone, Copy, Default)]
pub struct Spent {
    pub on_probes: Duration,
    pub on_rounds: Duration,
}

impl Spent {
    /// Returns true if probes are due, in a search with this time limit.
    pub fn owes_probes(self, limit: Option<Duration>) -> bool {
        self.on_probes < first_turn(limit).max((self.on_probes + self.on_rounds) / DIVISOR)
    }
}

/// The time of a probe that generates episodes without end, so that others fit in its turn.
pub fn search_max(limit: Option<Duration>) -> Duration {
    (first_turn(limit) / 5).max(SEARCH_MIN)
}

fn first_turn(limit: Option<Duration>) -> Duration {
    limit.map_or(FIRST_TURN_MAX, |it| (it / DIVISOR).min(FIRST_TURN_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounds_get_most_of_any_search_and_probes_some() {
        for minutes in [5, 15, 45, 60, 180] {
            let (limit, mut spent) = (Duration::from_mins(minutes), Spent::default());
            while let left = limit.saturating_sub(spent.on_probes + spent.on_rounds)
                && !left.is_zero()
            {
                if spent.owes_probes(Some(limit)) {
                    spent.on_probes += search_max(Some(limit)).min(left);
                } else {
                    spent.on_rounds += Duration::from_mins(30).min(left);
                }
            }
            assert!(spent.on_rounds > limit * 3 / 5 && spent.on_probes > limit / 5, "{spent:?}");
        }
    }
}
