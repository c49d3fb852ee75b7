//! Finds the circumstances that most wrong reads share, and that correct reads lack.

use crate::{
    causes::circumstance::{Circumstance, Circumstances, Fact, REWRITES, Side, Weight, predicate},
    scene::{SECOND_NS, Scene, Sighting},
};
use std::collections::{BTreeMap, BTreeSet};
use text::words::{count, counted};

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
    /// The number of cases from which the reads were taken.
    total: usize,
    /// The number of wrong responses, if several can repeat one case.
    wrong_responses: Option<usize>,
    /// The operations of the reads. A scan or a batch reads many keys.
    responses: BTreeSet<u64>,
    with: BTreeMap<Circumstance, Occurrences>,
}

/// The reads that have one circumstance.
#[derive(Debug, Default)]
struct Occurrences {
    reads: usize,
    /// One scan reads many keys, and many reads follow one write. Neither is many coincidences.
    operations: BTreeSet<u64>,
    /// Nor are the reads that share an event or a leader's term: its store, and its second or term.
    occasions: BTreeSet<(Option<u64>, u64)>,
}

/// A circumstance that sets wrong reads apart.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Difference {
    pub circumstance: Circumstance,
    wrong: (usize, usize),
    correct: (usize, usize),
    total: usize,
    wrong_responses: Option<usize>,
    responses: usize,
    is_one_event: bool,
}

impl Tally {
    pub fn of<'a>(scene: &Scene<'_>, sightings: impl Iterator<Item = Sighting<'a>>) -> Self {
        let mut tally = Self::default();
        for it in sightings {
            tally.reads += 1;
            tally.responses.insert(it.read.operation);
            for (circumstance @ (fact, side), event) in Circumstances::of(scene, &it).0 {
                let write = it.write.as_ref().unwrap_or(&it.read);
                let request = if side == Side::Read { &it.read } else { write };
                let operation = if fact.lasts() { write.operation } else { request.operation };
                let occasion = match (event, fact.weight()) {
                    (Some(event), _) => (event.store, event.at_ns / SECOND_NS),
                    (None, Weight::Detail) => (None, operation),
                    (None, _) => (request.store(), request.by.and_then(|it| it.term).unwrap_or(0)),
                };
                let own = tally.with.entry(circumstance).or_default();
                own.reads += 1;
                own.operations.insert(operation);
                own.occasions.insert(occasion);
            }
        }
        tally
    }

    /// Notes that the reads are a sample of this many cases.
    pub fn among(self, total: usize) -> Self {
        Self { total, ..self }
    }

    /// Notes how many responses show the cases. As on the page, each key of a batch or scan is one.
    pub fn shown_by(self, responses: usize) -> Self {
        Self { wrong_responses: Some(responses), ..self }
    }

    pub fn share(&self, circumstance: Circumstance) -> f64 {
        self.with(circumstance) as f64 / self.reads.max(1) as f64
    }

    fn with(&self, circumstance: Circumstance) -> usize {
        self.with.get(&circumstance).map_or(0, |it| it.reads)
    }

    /// The number of reads that could have had a circumstance. One that overlapped its write did
    /// not begin after it, soon or late.
    fn comparable(&self, (fact, side): Circumstance) -> usize {
        self.reads - if fact == Fact::Prompt { self.with((Fact::Concurrent, side)) } else { 0 }
    }

    /// The kinds of event that rewrote the replica of nearly all these reads, since their writes.
    pub fn rewrites(&self) -> impl Iterator<Item = Circumstance> {
        let all = REWRITES.into_iter().map(|kind| (Fact::Since(kind), Side::Read));
        all.filter(|it| self.share(*it) > 0.9)
    }

    /// Returns true if nearly all these reads have a circumstance, and chance does not explain that
    /// even if every read is a trial of its own.
    pub fn is_set_apart(&self, circumstance: Circumstance, correct: &Self) -> bool {
        let chance = correct.share(circumstance).powf(self.responses.len() as f64);
        correct.is_basis() && self.share(circumstance) > 0.9 && chance <= CHANCE_MAX
    }

    /// Returns true if most of these reads have a circumstance.
    pub fn is_typical(&self, circumstance: Circumstance) -> bool {
        self.share(circumstance) >= SHARED_MIN
    }

    pub fn is_basis(&self) -> bool {
        self.reads >= CORRECT_MIN
    }

    /// The number of independent chances that these reads had of a circumstance.
    fn chances(&self, circumstance: Circumstance) -> f64 {
        let own = &self.with[&circumstance];
        let independent = own.operations.len().min(own.occasions.len()).min(self.responses.len());
        independent as f64 / self.share(circumstance)
    }

    /// What sets these reads apart, the most telling first.
    pub fn against(&self, correct: &Self) -> Vec<Difference> {
        let all = self.with.iter().map(|(&circumstance, own)| Difference {
            circumstance,
            wrong: (own.reads, self.reads),
            total: self.total,
            wrong_responses: self.wrong_responses,
            responses: self.responses.len(),
            is_one_event: circumstance.0.weight() == Weight::Event && own.occasions.len() == 1,
            correct: (correct.with(circumstance), correct.comparable(circumstance)),
        });
        let mut all: Vec<Difference> = all
            .filter(|it| {
                correct.is_basis() && self.share(it.circumstance) >= it.shared_min(correct)
            })
            .filter(|it| {
                // A replica without authority is worth naming even if it responded only once.
                it.circumstance.0.weight() == Weight::Authority && it.is_rare()
                    || it.surprise() * self.chances(it.circumstance) >= -CHANCE_MAX.ln()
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
        let is_deposed = self.circumstance.0 == Fact::Role(crate::timeline::Role::StaleLeader);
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
        let [some, all, total] =
            [self.wrong.0, self.wrong.1, self.total].map(|it| count(it as u64));
        let part = if some == all { format!("all {all}") } else { format!("{some} of {all}") };
        let cases = match self.wrong.1 {
            2.. if self.wrong_responses.is_some() => {
                let all = self.wrong_responses.unwrap_or_default();
                let shared = if self.is_one_event { ", which share one event" } else { "" };
                format!("in {part} cases among {}{shared}, ", counted(all, "wrong response"))
            }
            sampled if sampled < self.total => format!("in {part} cases sampled from {total}, "),
            1 => String::new(),
            _ if self.is_one_event => format!("in {part} cases, which share one event, "),
            _ if self.responses == 1 => format!("in {part} cases, which share one response, "),
            cases if self.responses < cases => {
                format!("in {part} cases, which share {} responses, ", count(self.responses as u64))
            }
            _ => format!("in {part} cases, "),
        };
        let share = match self.correct {
            (0, _) => "none".to_owned(),
            (some, _) => count(some as u64),
        };
        let (predicate, compared) = (predicate(self.circumstance), count(self.correct.1 as u64));
        format!("{cases}the {noun} {predicate} ({share} of {compared} {others})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FROM_STORE: Circumstance = (Fact::Store(4), Side::Read);

    fn tally(with: usize, reads: usize, occasions: u64) -> Tally {
        let occasions = (0..occasions).map(|it| (None, it)).collect();
        let with = Occurrences { reads: with, operations: (0..with as u64).collect(), occasions };
        let responses = (0..reads as u64).collect();
        Tally { reads, responses, with: [(FROM_STORE, with)].into(), ..Tally::default() }
    }

    #[test]
    fn a_difference_is_shared_by_the_wrong_reads_and_is_no_coincidence() {
        let sentences = |wrong: Tally, correct: Tally| -> Vec<String> {
            wrong.against(&correct).iter().map(|it| it.sentence(["wrong read", ""])).collect()
        };
        let a_third = || tally(100, 300, 300);
        assert_eq!(
            sentences(tally(20, 20, 20), a_third()),
            ["in all 20 cases, the wrong read came from store-4 (100 of 300 correct ones)"]
        );
        let sampled = sentences(tally(18, 20, 18).among(32), a_third());
        assert!(sampled[0].starts_with("in 18 of 20 cases sampled from 32, "), "{sampled:?}");
        let batches =
            |responses| Tally { responses: (0..responses).collect(), ..tally(20, 20, 20) };
        let shared = sentences(batches(5), a_third());
        assert!(shared[0].starts_with("in all 20 cases, which share 5 responses, "), "{shared:?}");
        for (why, wrong, correct) in [
            ("one response", batches(1), a_third()),
            ("one read", tally(1, 1, 1), a_third()),
            ("one event", tally(20, 20, 1), a_third()),
            ("only half", tally(100, 200, 200), a_third()),
            ("the only store", tally(200, 200, 200), tally(20, 20, 20)),
            ("no basis", tally(20, 20, 20), tally(0, 3, 3)),
        ] {
            assert_eq!(sentences(wrong, correct), [""; 0], "{why}");
        }
    }

    #[test]
    fn reads_that_overlap_their_writes_do_not_make_prompt_ones_look_rare() {
        let [prompt, concurrent] = [Fact::Prompt, Fact::Concurrent].map(|it| (it, Side::Read));
        let of = |all: &[(Circumstance, usize)], reads| {
            let own = |with: usize| tally(with, reads, with as u64).with.remove(&FROM_STORE);
            let with = all.iter().filter_map(|(it, with)| Some((*it, own(*with)?))).collect();
            Tally { reads, responses: (0..reads as u64).collect(), with, ..Tally::default() }
        };
        let wrong = of(&[(prompt, 200)], 200);
        assert!(wrong.against(&of(&[(prompt, 160), (concurrent, 240)], 400)).is_empty());
        let found = wrong.against(&of(&[(prompt, 10), (concurrent, 240)], 400));
        assert!(found[0].sentence(["read", ""]).ends_with("(10 of 160 correct ones)"));
    }
}
