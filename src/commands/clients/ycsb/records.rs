//! Chooses the next record and the next operation, like go-ycsb's choosers.
//!
//! In: [`YcsbSettings`] and a source of randomness. Out: record numbers and operations. Only
//! existing records are drawn: a new one can be drawn once its insert, and those of all before it,
//! have ended. YCSB does the same; newer versions of go-ycsb also draw records that were never
//! inserted. Zipf's law comes from a library.

use super::settings::{Lengths, Proportions, RecordOperation, Requests, YcsbSettings};
use rand::{Rng, RngExt, seq::IndexedRandom};
use rand_distr::{Distribution as _, Zipf};
use std::collections::BTreeSet;
use workload::ycsb::hash;

/// YCSB's exponent of Zipf's law.
const ZIPF_EXPONENT: f64 = 0.99;
/// The number of items that YCSB draws from, and spreads over the records by a hash.
const SCRAMBLED_ITEMS: u64 = 10_000_000_000;

/// The existing records.
#[derive(Debug)]
pub struct Records {
    requests: Requests,
    first: u64,
    span: u64,
    drawn: u64,
    next_new: u64,
    /// All records below this number exist.
    known: u64,
    /// New records whose inserts ended before an earlier record's.
    early: BTreeSet<u64>,
}

impl Records {
    /// The records that exist before the run.
    pub fn of(settings: &YcsbSettings) -> Self {
        Self {
            requests: settings.requests,
            first: settings.insert_start,
            span: settings.last_record() - settings.insert_start + 1,
            drawn: 0,
            next_new: settings.record_count,
            known: settings.record_count,
            early: BTreeSet::new(),
        }
    }

    /// Draws an existing record.
    pub fn draw(&mut self, random: &mut impl Rng) -> u64 {
        let Self { first, span, known, .. } = *self;
        self.drawn += 1;
        loop {
            let record = match self.requests {
                Requests::Uniform => first + random.random_range(0..span),
                Requests::Sequential => first + (self.drawn - 1) % span,
                Requests::Zipfian => first + hash(zipf(SCRAMBLED_ITEMS, random)) % span,
                Requests::Latest => known - 1 - zipf(known, random),
                Requests::Hotspot { data, operations } => {
                    first + self.hot(data, operations, random)
                }
            };
            if record < known {
                return record;
            }
        }
    }

    fn hot(&self, data: f64, operations: f64, random: &mut impl Rng) -> u64 {
        let hot = ((self.span as f64 * data) as u64).clamp(1, self.span);
        if hot == self.span || random.random::<f64>() < operations {
            random.random_range(0..hot)
        } else {
            random.random_range(hot..self.span)
        }
    }

    /// Returns the number of a new record.
    pub fn new_record(&mut self) -> u64 {
        self.next_new += 1;
        self.next_new - 1
    }

    /// Notes that the insert of a new record ended.
    pub fn inserted(&mut self, record: u64) {
        self.early.insert(record);
        while self.early.remove(&self.known) {
            self.known += 1;
        }
    }
}

/// Draws a rank from 0 on; the lowest is the most likely, and the only one without items.
fn zipf(items: u64, random: &mut impl Rng) -> u64 {
    Zipf::new(items as f64, ZIPF_EXPONENT).map_or(0, |it| (it.sample(random) as u64).min(items) - 1)
}

/// Draws a length between the two bounds.
pub fn length(lengths: Lengths, least: u64, most: u64, random: &mut impl Rng) -> u64 {
    match lengths {
        Lengths::Constant => most,
        Lengths::Uniform => random.random_range(least..=most),
        Lengths::Zipfian => least + zipf(most - least + 1, random),
    }
}

/// Draws an operation by its share.
pub fn step(proportions: &Proportions, random: &mut impl Rng) -> RecordOperation {
    // An eighth of each share, so that the sum of any five is finite.
    let drawn = proportions.choose_weighted(random, |(_, share)| share / 8.0);
    drawn.map_or(RecordOperation::Read, |(operation, _)| *operation)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::clients::ycsb::properties::Properties;
    use rand_chacha::{ChaCha8Rng, rand_core::SeedableRng};

    fn settings(distribution: &str) -> YcsbSettings {
        let pairs = [
            "recordcount=100".to_owned(),
            "operationcount=1000".into(),
            "insertproportion=0.05".into(),
            format!("requestdistribution={distribution}"),
        ];
        YcsbSettings::of(&Properties::gather(&[], &pairs).expect("pairs"), false).expect("usable")
    }

    fn draws(distribution: &str) -> Vec<usize> {
        let mut records = Records::of(&settings(distribution));
        let mut random = ChaCha8Rng::seed_from_u64(1);
        let mut counts = vec![0; 101];
        for _ in 0..10_000 {
            counts[records.draw(&mut random) as usize] += 1;
        }
        counts
    }

    #[test]
    fn only_records_that_are_there_are_drawn() {
        for distribution in ["uniform", "zipfian", "latest", "sequential", "hotspot"] {
            let counts = draws(distribution);
            assert_eq!(counts[100], 0, "{distribution}");
            assert_eq!(counts.iter().sum::<usize>(), 10_000);
        }
    }

    #[test]
    fn distributions_have_their_shape() {
        assert!(draws("uniform").iter().take(100).all(|count| (50..=160).contains(count)));
        assert!(draws("sequential").iter().take(100).all(|count| *count == 100));
        let latest = draws("latest");
        assert!(latest[99] > latest[50] * 5 && latest[99] > 1000, "{latest:?}");
        let hot: usize = draws("hotspot").iter().take(20).sum();
        assert!((7_700..=8_300).contains(&hot), "{hot}");
        let zipfian = draws("zipfian");
        assert!(zipfian.iter().max() > Some(&300), "{zipfian:?}");
    }

    #[test]
    fn a_new_record_is_drawn_once_all_before_it_are_there() {
        let mut records = Records::of(&settings("latest"));
        assert_eq!((records.new_record(), records.new_record()), (100, 101));
        records.inserted(101);
        assert_eq!(records.known, 100);
        records.inserted(100);
        assert_eq!(records.known, 102);
    }

    #[test]
    fn steps_have_their_shares() {
        let proportions = [
            (RecordOperation::Read, 0.5),
            (RecordOperation::Update, 0.3),
            (RecordOperation::Insert, 0.0),
            (RecordOperation::Scan, 0.2),
            (RecordOperation::ReadModifyWrite, 0.0),
        ];
        let mut random = ChaCha8Rng::seed_from_u64(2);
        let steps: Vec<RecordOperation> =
            (0..10_000).map(|_| step(&proportions, &mut random)).collect();
        let share = |wanted| steps.iter().filter(|step| **step == wanted).count();
        assert!((4_800..=5_200).contains(&share(RecordOperation::Read)));
        assert!((2_800..=3_200).contains(&share(RecordOperation::Update)));
        assert_eq!(share(RecordOperation::Insert) + share(RecordOperation::ReadModifyWrite), 0);
    }
}
