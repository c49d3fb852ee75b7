//! Finds the circumstances that most wrong reads share, and that correct reads lack.

use crate::{
    circumstance::{Circumstance, Circumstances, Fact, REWRITES, Side, Weight, predicate},
    scene::{Scene, Sighting},
    words::count,
};
use std::collections::{BTreeMap, BTreeSet};

/// The share of wrong reads that must have a circumstance. Inferred stores are not always right.
const SHARED_MIN: f64 = 0.7;
/// A circumstance counts if chance would give it to so many reads at most this often.
const CHANCE_MAX: f64 = 0.02;
/// Fewer correct reads than this are no basis for a comparison.
const CORRECT_MIN: usize = 10;

/// How many of some reads have each circumstance.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub reads: usize,
    with: BTreeMap<Circumstance, usize>,
    /// One scan reads many keys, and many reads follow one write. Neither is many coincidences.
    operations: BTreeSet<(Side, u64)>,
}

/// A circumstance that sets wrong reads apart.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Difference {
    pub circumstance: Circumstance,
    wrong: (usize, usize),
    correct: (usize, usize),
}

impl Tally {
    pub fn of<'a>(scene: &Scene<'_>, sightings: impl Iterator<Item = Sighting<'a>>) -> Self {
        let mut tally = Self::default();
        for it in sightings {
            tally.reads += 1;
            tally.operations.insert((Side::Read, it.read.operation));
            tally.operations.extend(it.write.as_ref().map(|it| (Side::Write, it.operation)));
            for (circumstance, _) in Circumstances::of(scene, &it).0 {
                *tally.with.entry(circumstance).or_default() += 1;
            }
        }
        tally
    }

    pub fn share(&self, circumstance: Circumstance) -> f64 {
        self.with(circumstance) as f64 / self.reads.max(1) as f64
    }

    fn with(&self, circumstance: Circumstance) -> usize {
        self.with.get(&circumstance).copied().unwrap_or(0)
    }

    /// The kinds of event that rewrote the replica of nearly all these reads, since their writes.
    pub fn rewrites(&self) -> impl Iterator<Item = Circumstance> {
        let all = REWRITES.into_iter().map(|kind| (Fact::Since(kind), Side::Read));
        all.filter(|it| self.share(*it) > 0.9)
    }

    pub fn is_basis(&self) -> bool {
        self.reads >= CORRECT_MIN
    }

    /// The number of independent chances that these reads had of a circumstance.
    fn chances(&self, (fact, side): Circumstance) -> usize {
        let distinct = |side| self.operations.range((side, 0)..=(side, u64::MAX)).count();
        match (fact, side) {
            (
                Fact::Since(_)
                | Fact::Follower
                | Fact::Superseded
                | Fact::MissedWrite
                | Fact::SplitAtKey
                | Fact::LastKey
                | Fact::FirstKey,
                _,
            )
            | (_, Side::Write) => distinct(Side::Write),
            _ => distinct(Side::Read),
        }
    }

    /// What sets these reads apart, the most telling first.
    pub fn against(&self, correct: &Self) -> Vec<Difference> {
        let all = self.with.iter().map(|(&circumstance, &wrong)| Difference {
            circumstance,
            wrong: (wrong, self.reads),
            correct: (correct.with(circumstance), correct.reads),
        });
        let mut all: Vec<Difference> = all
            .filter(|it| {
                correct.is_basis() && self.share(it.circumstance) >= it.shared_min(correct)
            })
            .filter(|it| {
                // A replica without authority is worth naming even if it responded only once.
                it.circumstance.0.weight() == Weight::Authority && it.is_rare()
                    || it.surprise() * self.chances(it.circumstance) as f64 >= -CHANCE_MAX.ln()
            })
            .collect();
        // Among the facts about authority, each earlier one would explain the later ones.
        let rank = |it: &Difference| {
            let fact = it.circumstance.0;
            (fact.weight(), (fact.weight() == Weight::Authority).then_some(fact))
        };
        all.sort_by(|a, b| rank(a).cmp(&rank(b)).then(b.surprise().total_cmp(&a.surprise())));
        all
    }
}

impl Difference {
    /// Inference attributes many responses of a deposed leader to its successor, so a few suffice
    /// if correct responses hardly ever came from one.
    fn shared_min(&self, correct: &Tally) -> f64 {
        let is_deposed = self.circumstance.0 == Fact::Role(timeline::Role::StaleLeader);
        if is_deposed && correct.share(self.circumstance) < 0.02 { 0.2 } else { SHARED_MIN }
    }

    /// The Kullback-Leibler divergence of the two shares. By Chernoff's bound, `n` reads reach the
    /// wrong ones' share by chance with a probability of at most `exp(-n * surprise)`.
    fn surprise(&self) -> f64 {
        let wrong = self.wrong.0 as f64 / self.wrong.1 as f64;
        let correct = (self.correct.0 as f64 + 0.5) / (self.correct.1 as f64 + 0.5);
        let term = |a: f64, b: f64| if a > 0.0 { a * (a / b).ln() } else { 0.0 };
        if wrong > correct { term(wrong, correct) + term(1.0 - wrong, 1.0 - correct) } else { 0.0 }
    }

    /// Returns true if most correct reads lack it, or all should.
    pub fn is_rare(&self) -> bool {
        self.correct.0 * 2 < self.correct.1 || self.circumstance.0.is_forbidden()
    }

    /// The difference as a sentence. `nouns` are the wrong reads and their writes, in the singular.
    pub fn sentence(&self, [read, write]: [&str; 2]) -> String {
        let (noun, others) = match self.circumstance.1 {
            Side::Read => (read, "correct ones"),
            Side::Write => (write, "other writes"),
        };
        let subject = match self.wrong {
            (_, 1) => format!("the {noun}"),
            (some, all) if some == all => format!("all {noun}s"),
            (some, all) => format!("{} % of the {noun}s", some * 100 / all),
        };
        let share = match self.correct {
            (0, all) => format!("none of {}", count(all as u64)),
            (some, all) if some * 100 < all => "under 1 % of".to_owned(),
            (some, all) => format!("{} % of", some * 100 / all),
        };
        format!("{subject} {} ({share} {others})", predicate(self.circumstance))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FROM_STORE: Circumstance = (Fact::Store(4), Side::Read);

    fn tally(with: usize, reads: usize, operations: u64) -> Tally {
        let operations = (0..operations).map(|it| (Side::Read, it)).collect();
        Tally { reads, with: [(FROM_STORE, with)].into(), operations }
    }

    #[test]
    fn a_difference_is_shared_by_the_wrong_reads_and_is_no_coincidence() {
        let sentences = |wrong: Tally, correct: Tally| -> Vec<String> {
            wrong.against(&correct).iter().map(|it| it.sentence(["wrong read", ""])).collect()
        };
        let a_third = || tally(100, 300, 300);
        assert_eq!(
            sentences(tally(20, 20, 20), a_third()),
            ["all wrong reads came from store-4 (33 % of correct ones)"]
        );
        for (why, wrong, correct) in [
            ("one read", tally(1, 1, 1), a_third()),
            ("one scan", tally(20, 20, 1), a_third()),
            ("only half", tally(100, 200, 200), a_third()),
            ("the only store", tally(200, 200, 200), tally(20, 20, 20)),
            ("no basis", tally(20, 20, 20), tally(0, 3, 3)),
        ] {
            assert_eq!(sentences(wrong, correct), [""; 0], "{why}");
        }
    }
}
