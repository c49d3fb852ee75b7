//! Draws sequences with proptest.
//!
//! Each sequence first draws a *swarm*: the few verbs and arguments that it may use, and the order of
//! magnitude of its data. Every verb of a swarm is then equally likely. Nothing here knows a bug.

use super::{Cf, Flag, Format, KEYSPACE_MAX, KeyShape, Sequence, Setting, Setup, Step, Verb};
use proptest::{
    bool::weighted,
    collection::vec,
    option,
    prelude::{BoxedStrategy, Just, Strategy},
    prop_oneof,
    sample::{select, subsequence},
    strategy::ValueTree,
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};

/// The most keys and requests with which a sequence repeats its writes, and the most bytes of one
/// step. They bound the time of a wave.
const REPEATED_KEYS_MAX: u32 = 3_000;
const STEP_BYTES_MAX: u32 = 1 << 20;
const TIMES_MAX: u32 = 255;
/// The size of a read that lasts.
const LONG_READ_KEYS: u32 = 16_000;
const LONG_READ_BYTES: u32 = 8 << 20;
const KEYS_MAX: u32 = 1_023;
const VALUE_BYTES_MAX: u32 = 100_000;
const PADDING_MAX: u32 = 4_000;
const TTLS: [u64; 8] = [1, 1, 2, 5, 3_600, 1 << 32, 1 << 63, u64::MAX];
/// The extremes, and the bytes with which TiDB's and API V2's keys begin.
const FIRST_BYTES: [u8; 6] = [0, b'm', b'r', b't', b'x', 0xff];
/// The slower a shared step is, the rarer.
const SHARED: [(usize, Verb); 5] =
    [(5, Verb::Flush), (7, Verb::Compact), (2, Verb::Wait), (2, Verb::Gc), (1, Verb::Restart)];

pub(super) struct Generator {
    runner: TestRunner,
    is_tikv: bool,
}

/// What one sequence may use.
#[derive(Debug)]
struct Swarm {
    verbs: Vec<Verb>,
    flags: Vec<Flag>,
    cfs: Vec<Option<Cf>>,
    ttls: Vec<u64>,
    keys: u32,
    times: u32,
    bytes: u32,
    padding: u32,
    overlaps: bool,
}

impl Generator {
    pub fn new(seed: u64, stream: u64, is_tikv: bool) -> Self {
        let seed = [seed, stream, 0, 0].map(u64::to_le_bytes).concat();
        let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
        Self { runner: TestRunner::new_with_rng(Config::default(), rng), is_tikv }
    }

    fn draw<S: Strategy>(&mut self, strategy: S) -> S::Value {
        strategy.new_tree(&mut self.runner).expect("no strategy has a filter").current()
    }

    fn subset<T>(&mut self, all: impl IntoIterator<Item = T>, share: f64) -> Vec<T> {
        all.into_iter().filter(|_| self.draw(weighted(share))).collect()
    }

    fn setup(&mut self, format: Format) -> Setup {
        let all = self.subset(Setting::ALL, if self.is_tikv { 0.4 } else { 0.0 });
        Setup { format, settings: all.into_iter().filter(|it| it.applies_to(format)).collect() }
    }

    /// Draws what all sequences of one cluster have in common.
    pub fn cluster(&mut self, format: Format) -> Sequence {
        let first_byte = self.draw(option::weighted(0.9, select(&FIRST_BYTES[..])));
        let keys = KeyShape { first_byte, ..KeyShape::default() };
        Sequence { setup: self.setup(format), keys, ..Sequence::default() }
    }

    /// Adds what those of one wave have in common. Only a cluster's last wave changes its settings.
    pub fn wave(&mut self, cluster: &Sequence, is_last: bool) -> Sequence {
        let count = self.draw(select(if is_last { &[0, 1][..] } else { &[0, 0, 0, 1, 1, 2, 3] }));
        let verbs = SHARED.iter().flat_map(|&(weight, verb)| vec![verb; weight]);
        let mut verbs = self.draw(vec(select(verbs.collect::<Vec<_>>()), count));
        verbs.retain(|it| self.is_tikv || it.is_embedded());
        let mut wave = cluster.clone();
        for verb in verbs {
            let flags = self.subset(verb.flags().iter().copied(), 0.25).into_iter().collect();
            wave.steps.push(Step { flags, ..Step::of(verb) });
        }
        let formats = subsequence(&Format::ALL[..], if is_last { 2 } else { 0 });
        for format in self.draw(formats) {
            let at = self.draw(0..=wave.steps.len());
            let setup = self.is_tikv.then(|| self.setup(format));
            wave.steps.insert(at, Step { setup, ..Step::of(Verb::Restart) });
        }
        if wave.setup.format == Format::V2 {
            wave.keys.keyspace =
                self.draw(prop_oneof![Just(0), Just(KEYSPACE_MAX), size(KEYSPACE_MAX)]);
        }
        wave
    }

    /// Draws calls around the shared steps of a wave.
    pub fn sequence(&mut self, wave: &Sequence) -> Sequence {
        let swarm = self.swarm(wave.setup.format);
        // Most sequences first age all their keys with as many versions as the swarm has.
        let mut steps = vec![self.draw(swarm.call(vec![Verb::BatchPut]))];
        if self.draw(weighted(0.7)) {
            let most = STEP_BYTES_MAX / (swarm.bytes + swarm.padding) / swarm.keys;
            (steps[0].key, steps[0].count, steps[0].times) =
                (0, swarm.keys, swarm.times.min(most).max(1));
        }
        for shared in wave.steps.iter().map(Some).chain([None]) {
            steps.extend(
                self.draw(vec(
                    swarm.call(swarm.verbs.clone()),
                    1..=10 / (wave.steps.len() + 1) + 2,
                )),
            );
            steps.extend(shared.cloned());
        }
        for step in steps.iter_mut().skip(1).filter(|_| swarm.overlaps) {
            step.during = self.overlap(&swarm, step.verb, step.verb.is_shared());
        }
        let (mut keys_left, mut requests_left) = (REPEATED_KEYS_MAX, swarm.times);
        for step in &mut steps {
            let repeats = (step.times - 1).min(requests_left).min(keys_left / step.count);
            (keys_left, requests_left) =
                (keys_left - repeats * step.count, requests_left - repeats);
            step.times = repeats + 1;
        }
        let mut has_backup = false;
        steps.retain(|it| {
            has_backup |= it.is_restorable();
            has_backup || it.verb != Verb::Restore
        });
        // Whatever the swarm reads, the final state is read in full.
        for &cf in &swarm.cfs {
            let verb = self.draw(select(&[Verb::Scan, Verb::BatchGet][..]));
            steps.push(Step { count: swarm.keys, cf, ..Step::of(verb) });
        }
        let (binary, for_cas) = self.draw((weighted(0.4), weighted(0.2)));
        let keys = KeyShape { binary, padding: swarm.padding, ..wave.keys };
        Sequence { setup: wave.setup.clone(), keys, for_cas, steps }
    }

    /// Draws a call that runs during a step. During the stores' own work, a write may have a read
    /// during it in turn, and that read is long enough to outlast both.
    fn overlap(&mut self, swarm: &Swarm, step: Verb, is_shared: bool) -> Option<Box<Step>> {
        let mut verbs = swarm.verbs.clone();
        verbs.retain(|it| step.allows_during(*it) && !(step.is_read() && it.is_read()));
        if verbs.is_empty() || self.draw(weighted(0.3)) {
            return None;
        }
        let mut call = Step { times: 1, ..self.draw(swarm.call(verbs)) };
        if is_shared && call.verb.is_write() {
            call.during = self.overlap(swarm, call.verb, true);
        } else if is_shared && step.is_write() {
            let keys = LONG_READ_KEYS.min(LONG_READ_BYTES / (swarm.bytes + swarm.padding));
            call.times = (keys / call.count).max(1);
        }
        Some(Box::new(call.normalized()))
    }

    fn swarm(&mut self, format: Format) -> Swarm {
        let own = Verb::ALL.into_iter().filter(|it| !it.is_shared());
        let own: Vec<_> = own.filter(|it| self.is_tikv || it.is_embedded()).collect();
        let mut verbs = self.subset(own, 0.4);
        let needed = [(Verb::Restore, Verb::Backup), (Verb::Merge, Verb::Split)];
        verbs.extend(
            needed.iter().filter(|it| verbs.contains(&it.0)).map(|it| it.1).collect::<Vec<_>>(),
        );
        let keys = self.draw(size(KEYS_MAX));
        // Only a batch can fill many keys.
        verbs.push(if keys > 4 { Verb::BatchPut } else { Verb::Put });
        let mut flags: Vec<_> = Verb::ALL.iter().flat_map(|it| it.flags()).copied().collect();
        flags.sort();
        flags.dedup();
        // Arguments that a format must refuse are rarer.
        let (has_cfs, has_ttls) = self.draw((
            weighted(if format == Format::V2 { 0.03 } else { 0.2 }),
            weighted(if format == Format::V1 { 0.05 } else { 0.4 }),
        ));
        let cfs =
            subsequence(Cf::ALL.map(Some).into_iter().chain([None]).collect::<Vec<_>>(), 1..=2);
        let room = STEP_BYTES_MAX / keys / 2;
        Swarm {
            verbs,
            flags: self.subset(flags, 0.35),
            cfs: if has_cfs && self.is_tikv { self.draw(cfs) } else { vec![None] },
            ttls: [vec![0], self.subset(TTLS, if has_ttls { 0.3 } else { 0.0 })].concat(),
            keys,
            times: self.draw(size(TIMES_MAX)),
            bytes: self.draw(size(room.min(VALUE_BYTES_MAX))) + 3,
            padding: self.draw(prop_oneof![3 => Just(0), 1 => size(room.min(PADDING_MAX))]),
            overlaps: self.draw(weighted(0.8)),
        }
    }
}

impl Swarm {
    fn call(&self, verbs: Vec<Verb>) -> BoxedStrategy<Step> {
        let &Self { keys, bytes, padding, .. } = self;
        let usual = bytes;
        let part = (0..keys, size(keys)).prop_map(move |(key, count)| (key, count.min(keys - key)));
        let arguments = (
            select(verbs),
            prop_oneof![3 => Just((0, keys)), 2 => part],
            prop_oneof![6 => Just(1), 3 => size(self.times), 1 => Just(self.times)],
            prop_oneof![8 => Just(bytes), 3 => size(bytes), 1 => Just(0)],
            select(self.ttls.clone()),
            option::weighted(0.3, size(keys + 2).prop_map(|it| it - 1)),
            size(keys.min(64)),
            select(self.cfs.clone()),
            subsequence(self.flags.clone(), 0..=self.flags.len()),
        );
        arguments
            .prop_map(move |(verb, (key, count), times, bytes, ttl, limit, ranges, cf, flags)| {
                let flags = flags.into_iter().collect();
                let step = Step {
                    key,
                    count,
                    times,
                    bytes,
                    ttl,
                    limit,
                    ranges,
                    cf,
                    flags,
                    ..Step::of(verb)
                };
                let step = step.normalized();
                let most = STEP_BYTES_MAX / (usual + padding) / step.count;
                Step { times: step.times.min(most).max(1), ..step }
            })
            .boxed()
    }
}

/// A number from 1 to `most`, of which every order of magnitude is equally likely.
fn size(most: u32) -> BoxedStrategy<u32> {
    (0..=most.ilog2()).prop_flat_map(move |bits| 1u32 << bits..=most.min((2 << bits) - 1)).boxed()
}
