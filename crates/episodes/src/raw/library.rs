//! Draws sequences for a client library: a few calls on a few keys, some of which meet errors.
//!
//! They have only what the client protocol can express. Splits and merges between the calls outdate
//! the library's routes. Nothing here knows a bug.

use super::{Errors, Flag, Format, Sequence, Setup, Step, Verb};
use plan::episodes::{
    episode::Fate,
    errors::{RequestKind, StoreError},
};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

const KEYS_MAX: u32 = 6;
const CALLS_MAX: usize = 8;
const VALUE_BYTES: u32 = 8;

/// What a client library supports.
#[derive(Debug, Clone, Default)]
pub struct Library {
    /// Its name; empty if its program gave none.
    pub name: String,
    /// Its version; empty if its program gave none.
    pub version: String,
    /// Its calls. `get` and `put` are always among them.
    pub verbs: Vec<Verb>,
    /// The arguments of its scans.
    pub flags: Vec<Flag>,
}

pub(super) struct LibraryGenerator {
    random: ChaCha8Rng,
    library: Library,
    format: Format,
}

impl LibraryGenerator {
    pub fn new(seed: u64, library: Library, format: Format) -> Self {
        Self { random: ChaCha8Rng::seed_from_u64(seed), library, format }
    }

    pub fn sequence(&mut self) -> Sequence {
        let keys = self.random.random_range(1..=KEYS_MAX);
        let mut verbs = self.library.verbs.clone();
        verbs.retain(|_| self.random.random_bool(0.4));
        verbs.push(Verb::Put);
        let mut steps = self.for_all_keys(keys, Verb::BatchPut, Verb::Put);
        for _ in 0..self.random.random_range(1..=CALLS_MAX) {
            let verb = *verbs.choose(&mut self.random).unwrap_or(&Verb::Put);
            steps.push(self.call(verb, keys));
        }
        let share = *[0.0, 0.2, 0.4, 0.6].choose(&mut self.random).unwrap_or(&0.0);
        let is_atomic = steps.iter().any(|step| step.verb == Verb::Cas);
        for step in &mut steps {
            if self.random.random_bool(share) {
                step.errors = self.errors(step, is_atomic);
            }
        }
        // A change of regions takes as long as many calls.
        if keys > 1 && self.random.random_bool(0.3) {
            let at = self.random.random_range(0..steps.len());
            let key = self.random.random_range(1..keys);
            steps.insert(at, Step { key, ..Step::of(Verb::Split) });
            if self.random.random_bool(0.2) {
                steps.insert(self.random.random_range(at + 1..steps.len()), Step::of(Verb::Merge));
            }
        }
        steps.extend(self.for_all_keys(keys, Verb::BatchGet, Verb::Get));
        let setup = Setup { format: self.format, ..Setup::default() };
        Sequence { setup, steps, ..Sequence::default() }
    }

    /// One batch, or a call for each key if the library lacks that.
    fn for_all_keys(&self, keys: u32, batch: Verb, single: Verb) -> Vec<Step> {
        let step = |verb, key, count| {
            Step { key, count, bytes: VALUE_BYTES, ..Step::of(verb) }.normalized()
        };
        if self.library.verbs.contains(&batch) {
            vec![step(batch, 0, keys)]
        } else {
            (0..keys).map(|key| step(single, key, 1)).collect()
        }
    }

    fn call(&mut self, verb: Verb, keys: u32) -> Step {
        let random = &mut self.random;
        let key = if random.random_bool(0.5) { 0 } else { random.random_range(0..keys) };
        let count = keys - key;
        let count = if random.random_bool(0.6) { count } else { random.random_range(1..=count) };
        let limit = random.random_bool(0.3).then(|| random.random_range(1..=count));
        let flags = match verb {
            Verb::Scan => &self.library.flags[..],
            Verb::Cas => &[Flag::ExpectAbsent],
            _ => &[],
        };
        let flags = flags.iter().copied().filter(|_| random.random_bool(0.25)).collect();
        Step { key, count, limit, flags, bytes: VALUE_BYTES, ..Step::of(verb) }.normalized()
    }

    fn errors(&mut self, step: &Step, is_atomic: bool) -> Errors {
        let count = *[0, 1, 1, 1, 1, 2, 2].choose(&mut self.random).unwrap_or(&1);
        let mut fates: Vec<Fate> = Vec::new();
        for _ in 0..count {
            let is_executed = |fate: &Fate| matches!(fate, Fate::ResponseLost | Fate::FailsLate(_));
            // A CAS writes nothing if it finds another value, as its own retry does.
            let may_differ = step.has(Flag::ExpectAbsent) || fates.iter().any(is_executed);
            let request = if step.verb == Verb::Cas && may_differ {
                RequestKind::IdleWrite
            } else {
                RequestKind::of_raw(step.verb, is_atomic)
            };
            fates.push(self.fate(request));
        }
        let pd_refuses = count == 0 || self.random.random_bool(0.15);
        Errors { fates, pd_refuses, in_last_region: self.random.random_bool(0.5) }
    }

    /// Draws first the kind of fate, so that the many region errors do not crowd out the others.
    fn fate(&mut self, request: RequestKind) -> Fate {
        let fates = |fits: fn(StoreError) -> bool, with: fn(StoreError) -> Fate| -> Vec<Fate> {
            let errors = StoreError::ALL.iter().copied().filter(|error| fits(*error));
            errors.map(with).filter(|fate| fate.is_possible(request)).collect()
        };
        let mut kinds = vec![
            vec![Fate::Lost, Fate::ResponseLost],
            fates(|error| !error.is_region_error(), Fate::Fails),
            fates(StoreError::is_region_error, Fate::Fails),
            fates(|_| true, Fate::Refused),
            fates(|_| true, Fate::FailsLate),
        ];
        kinds.retain(|kind| !kind.is_empty());
        let kind = kinds.choose(&mut self.random).map_or(&[][..], Vec::as_slice);
        *kind.choose(&mut self.random).unwrap_or(&Fate::Lost)
    }
}
