//! Workloads: seeded generators of the clients' operations.
//!
//! In: the workload's configuration, a seed, and the answers that a client read. Out: [`Request`]s:
//! single operations, or transactions. Every written value is unique (client id and sequence
//! number), which makes checking fast. Knows nothing of clients or time.

mod boundaries;
mod classes;
mod keys;
mod register;
mod selection;
pub mod transactions;
mod values;
pub mod ycsb;

pub use classes::RequestClass;

use boundaries::Boundaries;
use histories::{Answer, ClientId, Key, Operation, Value};
use keys::Chooser;
use plan::{
    config::{
        ApiVersion, ClientName, Config, TargetConfig, WorkloadConfig, WorkloadName,
        WorkloadName::{Append, Bank, Counter, Set, Table, TxnRegister},
    },
    workload::key_range::{CountedRange, ONE_MORE},
};
use proto::keys::KeyMode;
use rand::RngExt;
use rand_chacha::{ChaCha12Rng, rand_core::SeedableRng};
use register::Register;
use std::sync::Arc;
use transactions::{Draft, Transactions};
use values::Values;
use ycsb::YcsbA;

/// A workload: its keys, and generators for its clients.
#[derive(Debug, Clone)]
pub struct Workload {
    config: WorkloadConfig,
    api_version: ApiVersion,
    seed: u64,
    keys: Arc<[Key]>,
    /// True if scans go on to the end of the cluster's keys.
    has_wide_scans: bool,
    /// The bounds of a table, or of a part that [`Self::by_region`] made.
    part: Option<(Key, Key)>,
    has_boundary_values: bool,
    /// True if all readers tell an empty value from an absent one.
    allows_empty_values: bool,
    /// The operations and arguments that are left out because the client lacks them.
    withheld: Vec<&'static str>,
}

/// One worker's stream of operations.
#[derive(Debug)]
pub struct Generator {
    kind: Kind,
    values: Values,
    /// Random numbers that do not concern operations.
    random: ChaCha12Rng,
    boundaries: Option<Boundaries>,
    withheld: Vec<&'static str>,
}

/// The size of the sample of keys: they are hashed, so a sample shows the distribution of all.
const KEYS_SEEN: u64 = 10_000;

/// About one for each contending client, so that their operations often meet.
const CONTENDED_KEYS: u64 = 4;
/// So many that a deleted one stays absent for several seconds.
const SPARE_KEYS: u32 = 96;

/// The next thing that a client asks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Request {
    /// An operation of its own.
    Single(Operation),
    /// A transaction.
    Transaction(Draft),
}

#[derive(Debug)]
enum Kind {
    YcsbA(YcsbA),
    Register(Register),
    Transactions(Transactions),
}

impl Workload {
    /// The workload of a run.
    pub fn of(config: &Config) -> Self {
        Self::new(&config.workload, config.cluster.api_version, config.seed)
    }

    /// The workload of a plan, whose keys may be the rows of a table.
    pub fn of_plan(plan: &plan::Plan) -> Self {
        let mut workload =
            Self::of(&plan.config).with_boundary_values(plan.config.workload.boundary_values);
        workload.allows_empty_values &= !plan.config.workload.change_feed;
        if let Some(prefix) = plan.row_prefix() {
            let row = |number| format!("{prefix}{number:04}").into_bytes();
            workload.keys = (0..workload.config.keys).map(row).collect();
            workload.part = Some(Self::prefix_range(&prefix));
        }
        workload
    }

    /// The configuration of the standard test's contending clients. Their keys sort just before the
    /// counted range, in its region. Only they write these keys, so only they need atomic mode.
    pub fn contended(config: &Config) -> Config {
        let mut config = config.clone();
        let workload = &mut config.workload;
        (workload.name, workload.atomic) =
            (WorkloadName::Register, WorkloadName::Register.atomic());
        workload.keys = CONTENDED_KEYS;
        workload.prefix.push_str("usertable:");
        config
    }

    /// The configured workload on a cluster that speaks this API; the same seed gives the same
    /// operations.
    pub fn new(config: &WorkloadConfig, api_version: ApiVersion, seed: u64) -> Self {
        let key = |number| match config.name {
            WorkloadName::YcsbA => ycsb::key(number),
            WorkloadName::Register => register::key(number),
            name @ (Bank | Append | TxnRegister | Counter | Set | Table) => {
                transactions::key(name, number)
            }
        };
        let prefixed = |number| [config.prefix.as_bytes(), &key(number)].concat();
        let keys = (0..config.keys).map(prefixed).collect();
        Self {
            config: config.clone(),
            api_version,
            seed,
            keys,
            has_wide_scans: false,
            part: None,
            has_boundary_values: false,
            allows_empty_values: config.client == ClientName::Direct,
            withheld: Vec::new(),
        }
    }

    /// This workload on a target. On a cluster of the run's own nothing lies behind its keys, so
    /// scans may go on to the end of all keys. There the crate as shipped fails.
    #[must_use]
    pub fn on(mut self, target: &TargetConfig) -> Self {
        let is_own = !target.capabilities().shared;
        self.has_wide_scans = is_own && self.config.client == ClientName::TikvClientStock;
        self
    }

    /// This workload, with some sizes, limits and TTLs at their boundaries if `is_wanted`.
    #[must_use]
    pub fn with_boundary_values(self, is_wanted: bool) -> Self {
        Self { has_boundary_values: is_wanted, ..self }
    }

    /// Every key of the workload.
    pub fn keys(&self) -> &[Key] {
        &self.keys
    }

    /// Returns true if every key is loaded before the faults begin. Otherwise the keys begin
    /// absent.
    pub fn loads(&self) -> bool {
        self.config.name.spec().loads
    }

    /// Returns true if the clients use transactions.
    pub fn is_transactional(&self) -> bool {
        self.config.name.is_transactional()
    }

    /// The range whose keys are counted at the end of a run.
    pub fn counted_range(&self) -> CountedRange {
        let text = |key: Key| String::from_utf8_lossy(&key).into_owned();
        let (start, end) = self.own_range();
        CountedRange { start: text(start), end: text(end), one_more: text(self.extra_key()) }
    }

    /// The range `[start, end)` of all of the workload's keys, as regions have them.
    pub fn range(&self) -> (Key, Key) {
        let (start, end) = self.own_range();
        (self.key_of_region(&start), self.key_of_region(&end))
    }

    /// The range `[start, end)` of all of the workload's keys, as clients have them.
    fn own_range(&self) -> (Key, Key) {
        if let Some(part) = &self.part {
            return part.clone();
        }
        let prefix = match self.config.name {
            WorkloadName::YcsbA => ycsb::PREFIX.to_vec(),
            WorkloadName::Register => register::PREFIX.to_vec(),
            name @ (Bank | Append | TxnRegister | Counter | Set | Table) => {
                transactions::prefix(name)
            }
        };
        let start = [self.config.prefix.as_bytes(), &prefix].concat();
        let mut end = start.clone();
        if let Some(last) = end.last_mut() {
            *last += 1;
        }
        (start, end)
    }

    /// The range `[start, end)` of all keys with the run's prefix, as regions have them.
    pub fn prefix_range_of_regions(config: &Config) -> (Key, Key) {
        let (start, end) = Self::prefix_range(&config.workload.prefix);
        let (mode, api) = (mode(config.workload.name), config.cluster.api_version);
        (mode.in_regions(api.into(), &start), mode.in_regions(api.into(), &end))
    }

    /// The range `[start, end)` of all keys with a prefix, as clients have them. The prefix is not
    /// empty, and plain ASCII.
    pub fn prefix_range(prefix: &str) -> (Key, Key) {
        let start = prefix.as_bytes().to_vec();
        let mut end = start.clone();
        if let Some(last) = end.last_mut() {
            *last += 1;
        }
        (start, end)
    }

    /// A key of the workload's range that no operation of it uses: the extra key after the faults.
    pub(crate) fn extra_key(&self) -> Key {
        let mut key = self.own_range().0;
        key.extend_from_slice(ONE_MORE);
        key
    }

    /// Keys on both sides of the range of `ycsb-a`, and so in its first and last region, in order.
    pub fn spare_keys(&self) -> Vec<Key> {
        let prefix = &self.config.prefix;
        let keys = |word| {
            (0..SPARE_KEYS / 2)
                .map(move |it| format!("{prefix}usertable:{word}{it:02}").into_bytes())
        };
        keys("scratch").chain(keys("volatile")).collect()
    }

    /// Every key as regions have it, in order.
    pub fn keys_of_regions(&self) -> Vec<Key> {
        let mut keys: Vec<Key> = self.keys.iter().map(|key| self.key_of_region(key)).collect();
        keys.sort();
        keys
    }

    /// A key as regions have it.
    pub fn key_of_region(&self, key: &Key) -> Key {
        mode(self.config.name).in_regions(self.api_version.into(), key)
    }

    /// The keys that split the workload's range into `regions` parts with about as many keys each,
    /// as regions have them.
    pub fn split_keys(&self, regions: u32) -> Vec<Key> {
        let keys = split_evenly(self.keys.to_vec(), regions);
        keys.iter().map(|key| self.key_of_region(key)).collect()
    }

    /// Returns a workload for each of the regions that [`Self::split_keys`] gives. Each stays within
    /// its region.
    pub fn by_region(&self, regions: u32) -> Vec<Self> {
        let (start, end) = self.own_range();
        let bounds = [vec![start], split_evenly(self.keys.to_vec(), regions), vec![end]].concat();
        let part = |bounds: &[Key]| {
            let keys = self.keys.iter().filter(|key| (&bounds[0]..&bounds[1]).contains(key));
            let part = Some((bounds[0].clone(), bounds[1].clone()));
            Self { keys: keys.cloned().collect(), part, has_wide_scans: false, ..self.clone() }
        };
        bounds.windows(2).map(part).collect()
    }

    /// The generator for one worker.
    pub fn generator(&self, worker: u32) -> Generator {
        let mut rng = ChaCha12Rng::seed_from_u64(self.seed);
        rng.set_stream(u64::from(worker) + 1);
        let chooser = Chooser::new(self.config.distribution, Arc::clone(&self.keys));
        let kind = match self.config.name {
            WorkloadName::YcsbA => Kind::YcsbA(YcsbA::new(rng, chooser)),
            WorkloadName::Register => {
                let operations = self.config.operations.as_ref();
                Kind::Register(Register::new(
                    rng,
                    chooser,
                    self.own_range(),
                    operations,
                    self.config.atomic,
                    self.has_wide_scans,
                ))
            }
            name @ (Bank | Append | TxnRegister | Counter | Set | Table) => {
                Kind::Transactions(Transactions::new(
                    name,
                    self.config.transactions.clone(),
                    rng,
                    chooser,
                    self.keys.to_vec(),
                ))
            }
        };
        // A list is read as a whole, so its elements are short.
        let is_list = self.config.name.spec().lists;
        let length = if is_list { 0 } else { self.config.value_bytes };
        let values = Values { client: 0, sequence: 0, length };
        let mut random = ChaCha12Rng::seed_from_u64(!self.seed);
        random.set_stream(u64::from(worker) + 1);
        let boundaries = self.has_boundary_values.then(|| Boundaries {
            random: ChaCha12Rng::from_rng(&mut random),
            keys: Arc::clone(&self.keys),
            allows_empty_values: self.allows_empty_values,
            emptied_by: None,
        });
        Generator { kind, values, random, boundaries, withheld: self.withheld.clone() }
    }
}

fn mode(workload: WorkloadName) -> KeyMode {
    if workload.is_transactional() { KeyMode::Transactional } else { KeyMode::Raw }
}

/// The keys that split go-ycsb's table into `regions` parts with about as many keys each, for any
/// number of keys, as regions have them.
pub fn split_keys_of_table(regions: u32, api_version: ApiVersion) -> Vec<Key> {
    let keys = split_evenly((0..KEYS_SEEN).map(ycsb::key).collect(), regions);
    keys.iter().map(|key| KeyMode::Raw.in_regions(api_version.into(), key)).collect()
}

fn split_evenly(mut keys: Vec<Key>, regions: u32) -> Vec<Key> {
    keys.sort_unstable();
    keys.dedup();
    let parts = (regions as usize).min(keys.len());
    (1..parts).map(|part| keys[part * keys.len() / parts].clone()).collect()
}

impl Generator {
    /// The next request of this client.
    pub fn next(&mut self, client: ClientId) -> Request {
        let Self { kind, values, boundaries, .. } = self;
        values.serve(client);
        let usual = values.length;
        values.length = boundaries.as_mut().map_or(usual, |it| it.value_bytes(usual));
        let mut request = match kind {
            Kind::YcsbA(workload) => Request::Single(workload.next(values)),
            Kind::Register(workload) => Request::Single(workload.next(values)),
            Kind::Transactions(workload) => Request::Transaction(workload.next(values)),
        };
        if let (Some(boundaries), Request::Single(operation)) = (boundaries, &mut request) {
            let is_unusual = values.length != usual;
            boundaries.alter(operation, values);
            if is_unusual {
                boundaries::pad_with_noise(operation, values);
            }
        }
        values.length = usual;
        request.clear_arguments(&self.withheld);
        request
    }

    /// A read, for a client that is mostly idle: of this key, or of any.
    pub fn next_read(&mut self, key: Option<Key>) -> Request {
        let key = match (&mut self.kind, key) {
            (Kind::Transactions(_), Some(key)) => {
                return Request::Transaction(Draft::reads([key]));
            }
            (Kind::Transactions(workload), None) => return Request::Transaction(workload.read()),
            (_, Some(key)) => key,
            (Kind::YcsbA(workload), None) => workload.choose(),
            (Kind::Register(workload), None) => workload.choose(),
        };
        Request::Single(Operation::Get { key })
    }

    /// A number between `least` and `most`, both included: the idle time of a client.
    pub fn between(&mut self, least: u64, most: u64) -> u64 {
        self.random.random_range(least..=most)
    }

    /// A value that no other request writes.
    pub fn fresh_value(&mut self, client: ClientId) -> Value {
        self.values.serve(client);
        self.values.fresh()
    }

    /// The first write of a key, for the load.
    pub fn load(&mut self, client: ClientId, key: Key) -> Request {
        self.values.serve(client);
        if let Kind::Transactions(workload) = &self.kind {
            return Request::Transaction(workload.load(key, &mut self.values));
        }
        Request::Single(Operation::Put { key, value: self.values.fresh(), ttl_s: None })
    }

    /// The first write of several raw keys, for the load.
    pub fn load_batch(&mut self, client: ClientId, keys: &[Key]) -> Request {
        self.values.serve(client);
        let pairs = keys.iter().map(|key| (key.clone(), self.values.fresh())).collect();
        Request::Single(Operation::BatchPut { pairs })
    }

    /// Takes a client's answer, so that a CAS can expect the present value.
    pub fn observe(&mut self, operation: &Operation, answer: &Answer) {
        match &mut self.kind {
            Kind::YcsbA(_) => {}
            Kind::Register(workload) => workload.observe(operation, answer),
            Kind::Transactions(workload) => workload.observe(operation, answer),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::{
        AtomicMode, ClientName, Distribution, OperationName, OperationWeights, parse_weight,
    };
    use std::collections::BTreeSet;

    fn config(name: WorkloadName, distribution: Distribution) -> WorkloadConfig {
        WorkloadConfig {
            name,
            keys: 50,
            distribution,
            value_bytes: 20,
            client: ClientName::Direct,
            atomic: name.atomic(),
            concurrency: 4,
            idle_clients: 1,
            rate: None,
            op_timeout_ms: 1000,
            ..WorkloadConfig::default()
        }
    }

    /// The next operation of a workload without transactions.
    fn next(generator: &mut Generator, client: ClientId) -> Operation {
        match generator.next(client) {
            Request::Single(operation) => operation,
            Request::Transaction(draft) => panic!("{draft:?}"),
        }
    }

    fn written(operation: &Operation) -> Vec<Value> {
        match operation {
            Operation::Put { value, .. } => vec![value.clone()],
            Operation::Cas { new, .. } => vec![new.clone()],
            Operation::BatchPut { pairs } => pairs.iter().map(|(_, value)| value.clone()).collect(),
            _ => Vec::new(),
        }
    }

    #[test]
    fn no_value_is_written_twice_also_over_renewed_clients() {
        for name in [WorkloadName::YcsbA, WorkloadName::Register] {
            let workload = Workload::new(&config(name, Distribution::Zipfian), ApiVersion::V1, 3);
            let mut seen = BTreeSet::new();
            for worker in 0..4_u32 {
                let mut generator = workload.generator(worker);
                for step in 0..400_u64 {
                    let client = u64::from(worker) + 4 * (step / 100);
                    for value in written(&next(&mut generator, client)) {
                        assert!(seen.insert(value));
                    }
                }
            }
            assert!(seen.len() > 400, "{} writes of 1600 operations", seen.len());
        }
    }

    #[test]
    fn a_cas_never_expects_a_value_that_may_expire() {
        let mut config = config(WorkloadName::Register, Distribution::Zipfian);
        let given = ["put-ttl", "cas"].map(parse_weight);
        config.operations = Some(OperationWeights::new(given.into_iter().flatten()));
        config.keys = 1;
        let mut generator = Workload::new(&config, ApiVersion::V2, 3).generator(0);
        let mut expectations = BTreeSet::new();
        for _ in 0..50 {
            match next(&mut generator, 1) {
                Operation::Cas { expected, .. } => drop(expectations.insert(expected)),
                put => generator.observe(&put, &Answer::Done),
            }
        }
        assert_eq!(expectations, BTreeSet::from([None]));
    }

    #[test]
    fn batches_have_one_to_four_different_keys_and_a_cas_expects_what_they_showed() {
        let mut config = config(WorkloadName::Register, Distribution::Zipfian);
        let given = ["batch-get", "batch-put", "batch-delete"].map(parse_weight);
        config.operations = Some(OperationWeights::new(given.into_iter().flatten()));
        let mut generator = Workload::new(&config, ApiVersion::V1, 3).generator(0);
        let mut lengths = BTreeSet::new();
        for _ in 0..400 {
            let keys = match next(&mut generator, 1) {
                Operation::BatchGet { keys } | Operation::BatchDelete { keys } => keys,
                Operation::BatchPut { pairs } => pairs.into_iter().map(|(key, _)| key).collect(),
                other => panic!("not asked for: {other:?}"),
            };
            assert_eq!(keys.iter().collect::<BTreeSet<_>>().len(), keys.len());
            lengths.insert(keys.len());
        }
        assert_eq!(lengths, BTreeSet::from([1, 2, 3, 4]));

        config.operations = Some(OperationWeights::new([(OperationName::Cas, 1)]));
        config.keys = 1;
        let workload = Workload::new(&config, ApiVersion::V1, 3);
        let mut generator = workload.generator(0);
        let (key, value) = (workload.keys()[0].clone(), b"seen".to_vec());
        let read = Operation::BatchGet { keys: vec![key.clone()] };
        generator.observe(&read, &Answer::GotBatch(vec![(key, Some(value.clone()))]));
        let Operation::Cas { expected, .. } = next(&mut generator, 1) else { panic!("only CAS") };
        assert_eq!(expected, Some(value));
    }

    #[test]
    fn without_atomic_mode_ranges_are_deleted_instead_of_cas() {
        let mut config = config(WorkloadName::Register, Distribution::Uniform);
        let drawn = |config: &WorkloadConfig| {
            let mut generator = Workload::new(config, ApiVersion::V1, 3).generator(0);
            (0..400).map(|_| next(&mut generator, 1)).collect::<Vec<_>>()
        };
        let is_range = |it: &Operation| matches!(it, Operation::DeleteRange { .. });
        let is_cas = |it: &Operation| matches!(it, Operation::Cas { .. });
        let atomic = drawn(&config);
        assert!(atomic.iter().any(is_cas) && !atomic.iter().any(is_range));

        config.atomic = AtomicMode::Off;
        let plain = drawn(&config);
        assert!(plain.iter().any(is_range) && !plain.iter().any(is_cas));
        let (first, last) = Workload::new(&config, ApiVersion::V1, 3).range();
        for operation in plain {
            if let Operation::DeleteRange { start, end: Some(end) } = operation {
                assert!(first <= start && start < end && end < last);
            }
        }
    }

    #[test]
    fn the_same_seed_gives_the_same_operations_and_another_seed_others() {
        let operations = |seed| {
            let config = config(WorkloadName::Register, Distribution::Uniform);
            let mut generator = Workload::new(&config, ApiVersion::V1, seed).generator(2);
            (0..50).map(|_| next(&mut generator, 7)).collect::<Vec<_>>()
        };
        assert_eq!(operations(1), operations(1));
        assert_ne!(operations(1), operations(2));
    }

    #[test]
    fn every_key_lies_in_the_range_and_the_extra_key_is_none_of_them() {
        for name in [WorkloadName::YcsbA, WorkloadName::Register] {
            let workload = Workload::new(&config(name, Distribution::Uniform), ApiVersion::V1, 1);
            let (start, end) = workload.range();
            let distinct: BTreeSet<&Key> = workload.keys().iter().collect();
            assert_eq!(distinct.len(), 50);
            assert!(workload.keys().iter().all(|key| *key >= start && *key < end));
            let extra = workload.extra_key();
            assert!(extra >= start && extra < end && !distinct.contains(&extra));
        }
    }

    #[test]
    fn splits_part_the_keys_evenly() {
        let workload =
            Workload::new(&config(WorkloadName::YcsbA, Distribution::Uniform), ApiVersion::V1, 1);
        let splits = workload.split_keys(5);
        assert_eq!(splits.len(), 4);
        let mut bounds = vec![workload.range().0];
        bounds.extend(splits);
        bounds.push(workload.range().1);
        for pair in bounds.windows(2) {
            let inside = workload.keys().iter().filter(|key| **key >= pair[0] && **key < pair[1]);
            assert_eq!(inside.count(), 10);
        }
        assert!(workload.split_keys(1).is_empty());
        assert_eq!(workload.split_keys(1000).len(), 49, "never more parts than keys");
    }

    #[test]
    fn half_of_ycsb_a_are_reads() {
        let workload =
            Workload::new(&config(WorkloadName::YcsbA, Distribution::Uniform), ApiVersion::V1, 1);
        let mut generator = workload.generator(0);
        let reads = (0..2000)
            .filter(|_| matches!(generator.next(1), Request::Single(Operation::Get { .. })))
            .count();
        assert!((850..=1150).contains(&reads), "{reads} of 2000");
    }

    #[test]
    fn scans_of_the_shipped_crate_leave_the_workload_only_on_a_cluster_of_its_own() {
        let stock = WorkloadConfig {
            client: ClientName::TikvClientStock,
            ..config(WorkloadName::Register, Distribution::Uniform)
        };
        let ends = |workload: Workload| {
            let mut generator = workload.generator(0);
            let requests = (0..500).map(|_| generator.next(1));
            let end = |request| match request {
                Request::Single(Operation::Scan { end, .. }) => Some(end),
                _ => None,
            };
            requests.filter_map(end).collect::<std::collections::BTreeSet<_>>()
        };
        let own = Workload::new(&stock, ApiVersion::V1, 3).on(&TargetConfig::Embedded);
        assert_eq!(ends(own).len(), 3);
        let others = TargetConfig::Attach(plan::config::AttachConfig::local("127.0.0.1:2379"));
        assert_eq!(ends(Workload::new(&stock, ApiVersion::V1, 3).on(&others)).len(), 1);
    }
}
