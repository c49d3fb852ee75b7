//! Finds the earlier rounds that a round's failure needs.
//!
//! It adds the latest rounds until the failure recurs, and then leaves out halves, quarters and
//! single ones of those (delta debugging). The caller runs them, so equal results give equal steps.

use crate::earlier_rounds::EarlierRounds;

/// Calls `fails` with selections of the rounds. The last one that fails is the smallest. Returns
/// false if none does.
pub fn search<E>(
    all: &EarlierRounds,
    mut fails: impl FnMut(&EarlierRounds) -> Result<bool, E>,
) -> Result<bool, E> {
    for rounds in all.growing() {
        if fails(&rounds)? {
            return reduce(rounds, fails).map(|()| true);
        }
    }
    Ok(false)
}

fn reduce<E>(
    mut needed: EarlierRounds,
    mut fails: impl FnMut(&EarlierRounds) -> Result<bool, E>,
) -> Result<(), E> {
    let mut size = needed.len();
    while size > 1 {
        size = size.div_ceil(2);
        let mut from = 0;
        while from < needed.len() {
            let fewer = needed.without(from..from + size);
            if !fewer.is_empty() && fails(&fewer)? {
                needed = fewer;
            } else {
                from += size;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::earlier_rounds::tests::rounds;

    #[test]
    fn exactly_the_needed_rounds_remain() {
        let all = rounds(7);
        let prefixes = |it: &EarlierRounds| -> Vec<String> {
            it.plans().map(|it| it.config.workload.prefix.clone()).collect()
        };
        for subset in 0..1 << 7 {
            let needed = prefixes(&all).into_iter().enumerate();
            let needed: Vec<_> =
                needed.filter(|it| subset & (1 << it.0) != 0).map(|it| it.1).collect();
            let mut smallest = None;
            let found = search(&all, |tried| {
                let tried = prefixes(tried);
                let fails = needed.iter().all(|it| tried.contains(it));
                smallest = fails.then_some(tried).or(smallest.take());
                Ok::<_, ()>(fails)
            });
            assert_eq!((found, smallest), (Ok(true), Some(needed)));
        }
        assert_eq!(search(&all, |_| Ok::<_, ()>(false)), Ok(false));
    }
}
