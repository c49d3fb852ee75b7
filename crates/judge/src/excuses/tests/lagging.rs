//! A model of a leader that applies its log late. All that it can do is the known bug.

use super::{
    passes,
    runs::{call, lagging_leader},
};
use proptest::{collection::vec, prelude::*, test_runner::RngSeed};

struct Entry {
    key: u8,
    value: u64,
    committed_ms: u64,
    applied_ms: u64,
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(105),
        failure_persistence: None,
        ..ProptestConfig::with_cases(100)
    })]

    #[test]
    fn every_history_of_a_lagging_leader_is_known(
        steps in vec((0..4_u64, 0..2_u8, 1..90_u64, 1..40_u64), 10..40),
    ) {
        let (mut run, mut log) = (lagging_leader(), Vec::<Entry>::new());
        for ((reader, key, lag_ms, return_ms), turn) in steps.into_iter().zip(10..) {
            let now_ms = turn * 10;
            if reader == 0 {
                let applied_ms = log.last().map_or(0, |it| it.applied_ms).max(now_ms + lag_ms);
                log.push(Entry { key, value: turn, committed_ms: now_ms, applied_ms });
                run = run.with(&call(&format!("put {key}={turn}"), now_ms..applied_ms + return_ms, 1));
                continue;
            }
            let visible_ms = |it: &Entry| if reader == 1 { it.applied_ms } else { it.committed_ms };
            if let Some(seen) = log.iter().rfind(|it| it.key == key && visible_ms(it) <= now_ms) {
                let text = format!("get {key}={}", seen.value);
                run = run.with(&call(&text, now_ms..now_ms + return_ms, reader));
            }
        }
        prop_assert!(passes(&run.assess().findings));
    }
}
