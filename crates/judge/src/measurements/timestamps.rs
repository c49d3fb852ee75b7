//! Judges PD's timestamps: none is given twice, and none is smaller than one that was given before
//! it was asked for.
//!
//! In: the events `timestamps`. Their value has one list for each timestamp: when it was asked for,
//! when it came, and its physical and logical part. They come from clients that ask each member of
//! PD all the time. Out: a [`TimestampsJudged`]. Transactions are ordered by these timestamps, so a
//! broken promise makes a run invalid. Two timestamps whose questions overlapped may come in either
//! order.

use histories::{
    EventRef, FaultStep,
    fault::field::{self, GivenTimestamp},
};
use serde::{Deserialize, Serialize};

/// The number of broken promises kept; there may be thousands.
const BROKEN_MAX: usize = 20;

/// The judgement of PD's timestamps.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct TimestampsJudged {
    /// The number of timestamps given.
    pub given: u64,
    /// The number of timestamps that break a promise.
    pub broken: u64,
    /// The first of them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub examples: Vec<BrokenTimestamp>,
}

/// A timestamp that breaks a promise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct BrokenTimestamp {
    /// The timestamp.
    pub given: GivenTimestamp,
    /// An earlier one that is not smaller.
    pub earlier: GivenTimestamp,
}

impl BrokenTimestamp {
    /// The broken promise in a sentence.
    pub(crate) fn sentence(&self) -> String {
        let GivenTimestamp(_, at_ns, physical, logical) = self.given;
        let GivenTimestamp(_, before_ns, earlier, earlier_logical) = self.earlier;
        let seconds = |ns: u64| ns as f64 / 1e9;
        let (at, before) = (seconds(at_ns), seconds(before_ns));
        if (physical, logical) == (earlier, earlier_logical) {
            return format!(
                "PD issued the timestamp {physical}.{logical} twice, at {before:.3} and at {at:.3} \
                 s"
            );
        }
        format!(
            "PD's timestamps went backwards by {} ms: {earlier}.{earlier_logical} was issued at \
             {before:.3} s, and {physical}.{logical} at {at:.3} s",
            earlier.saturating_sub(physical),
        )
    }
}

impl TimestampsJudged {
    /// The broken promises in a sentence, as a reason of the verdict; `None` if all were kept.
    pub fn reason(&self) -> Option<String> {
        let first = self.examples.first()?.sentence();
        let more = match self.broken.saturating_sub(1) {
            0 => String::new(),
            more => format!(", and {more} more such timestamps"),
        };
        Some(first + &more)
    }
}

/// Collects timestamps from a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct TimestampFinder {
    given: Vec<GivenTimestamp>,
}

impl TimestampFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let Some(seen) = event.observed(&FaultStep::Timestamps) {
            self.given.extend(seen.get(field::TIMESTAMPS).into_iter().flatten());
        }
    }

    /// The judgement; `None` if nobody asked for timestamps.
    pub fn finish(self) -> Option<TimestampsJudged> {
        (!self.given.is_empty()).then(|| judged(self.given))
    }
}

fn judged(mut given: Vec<GivenTimestamp>) -> TimestampsJudged {
    let stamp = |it: &GivenTimestamp| (it.2, it.3);
    let mut by_answer = given.clone();
    by_answer.sort_by_key(|it| it.1);
    given.sort_by_key(|it| it.0);
    let mut result = TimestampsJudged { given: given.len() as u64, ..Default::default() };
    let mut breaks = |given, earlier| {
        result.broken += 1;
        if result.examples.len() < BROKEN_MAX {
            result.examples.push(BrokenTimestamp { given, earlier });
        }
    };
    // The largest timestamp that had been given before a question.
    let (mut answered, mut largest) = (by_answer.iter().peekable(), None::<GivenTimestamp>);
    for later in &given {
        while let Some(earlier) = answered.next_if(|earlier| earlier.1 < later.0) {
            if largest.is_none_or(|largest| stamp(&largest) < stamp(earlier)) {
                largest = Some(*earlier);
            }
        }
        if let Some(earlier) = largest.filter(|earlier| stamp(earlier) >= stamp(later)) {
            breaks(*later, earlier);
        }
    }
    // Those whose questions overlapped must differ all the same.
    given.sort_by_key(|it| (stamp(it), it.0));
    for pair in given.windows(2) {
        if stamp(&pair[0]) == stamp(&pair[1]) && pair[0].1 >= pair[1].0 {
            breaks(pair[1], pair[0]);
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(given: &[(u64, u64, i64, i64)]) -> TimestampsJudged {
        judged(given.iter().map(|it| GivenTimestamp(it.0, it.1, it.2, it.3)).collect())
    }

    #[test]
    fn timestamps_that_increase_or_overlap_are_right() {
        let right = of(&[(0, 10, 5, 1), (11, 20, 5, 2), (12, 30, 9, 1), (15, 40, 7, 1)]);
        assert_eq!((right.given, right.broken, right.reason()), (4, 0, None));
        assert_eq!(of(&[(0, 9, 7, 1), (9, 12, 6, 1)]).broken, 0, "asked as the other came");
    }

    #[test]
    fn one_that_goes_back_is_found_however_much_lies_between() {
        let back = of(&[(0, 10, 5, 1), (11, 20, 900, 2), (21, 30, 901, 0), (40, 50, 700, 1)]);
        assert_eq!(back.broken, 1);
        let said = back.reason().expect("a reason");
        assert!(said.contains("went backwards by 201 ms: 901.0 was issued"), "{said}");
    }

    #[test]
    fn one_that_is_given_twice_is_found_once() {
        for twice in [[(0, 10, 5, 1), (11, 20, 5, 1)], [(0, 10, 5, 1), (5, 20, 5, 1)]] {
            let twice = of(&twice);
            assert_eq!(twice.broken, 1);
            assert!(twice.reason().expect("a reason").contains("5.1 twice"), "{twice:?}");
        }
    }
}
