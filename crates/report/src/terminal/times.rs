//! Times with enough digits to show the order of a failure's operations.

use explain::{Explanation, Step};
use judge::Verdict;

/// A request that follows a response within this time may be shown with the same time.
const INSTANT_NS: u64 = 1_000;

/// The format of one failure's times.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Times {
    decimals: u32,
}

impl Times {
    pub fn of(judged: &Verdict, failure: &Explanation) -> Self {
        let is_short = judged.workload.ended_ns.is_some_and(|ns| ns < 1_000_000_000);
        let steps = failure.example.iter().filter(|it| it.client.is_some());
        let mut steps: Vec<&Step> = steps.collect();
        steps.sort_by_key(|it| it.invoke_ns);
        let orders = steps.iter().filter_map(|it| {
            let end_ns = it.finish_ns?;
            let next = steps.get(steps.partition_point(|it| it.invoke_ns <= end_ns))?;
            // The operations of one client never overlap.
            let is_plain = next.client == it.client || next.invoke_ns - end_ns < INSTANT_NS;
            Some([if is_plain { it.invoke_ns } else { end_ns }, next.invoke_ns])
        });
        Self::separating(if is_short { 6 } else { 3 }, &orders.collect::<Vec<_>>())
    }

    fn separating(decimals: u32, pairs: &[[u64; 2]]) -> Self {
        let mut all = (decimals..9).step_by(3).map(|decimals| Self { decimals });
        let found = all.find(|it| pairs.iter().all(|[a, b]| it.seconds(*a) != it.seconds(*b)));
        found.unwrap_or(Self { decimals: 9 })
    }

    pub fn seconds(self, ns: u64) -> String {
        text::words::decimal_seconds(ns, self.decimals)
    }

    /// From the request to the response.
    pub fn span(self, step: &Step) -> String {
        let end = step.finish_ns.map_or_else(|| "?".into(), |ns| self.seconds(ns));
        format!("{}–{end} s", self.seconds(step.invoke_ns))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_added_until_the_order_shows() {
        let ns = 1_767_225_600_000_140_000;
        for (later_ns, decimals) in [(1_000_000, "001"), (60_000, "000200"), (1, "000140001")] {
            let times = Times::separating(3, &[[ns, ns + later_ns]]);
            assert_eq!(times.seconds(ns + later_ns), format!("1767225600.{decimals}"));
        }
    }
}
