//! `--boundary-values`: now and then a size, limit or TTL is one at which implementations change
//! their code path or overflow. The draws have their own random stream.

use histories::{ClientId, Key, Operation, Value};
use rand::{RngExt, SeedableRng, distr::Alphanumeric, seq::IndexedRandom};
use rand_chacha::ChaCha12Rng;
use std::sync::Arc;

use crate::values::Values;

/// Values are at a boundary less often than other arguments, because large ones slow a run down.
const VALUES_ONE_IN: u32 = 16;
const OPERATIONS_ONE_IN: u32 = 3;
/// The shortest unique value, TiKV's largest inline value and its neighbours, more than a page,
/// and more than a block.
const VALUE_BYTES: [usize; 8] = [0, 254, 255, 255, 256, 256, 4_097, 32_769];
const TTLS_S: [u64; 5] = [i32::MAX as u64, u32::MAX as u64 + 1, i64::MAX as u64, 1 << 63, u64::MAX];
const BATCH_KEYS: [usize; 5] = [1, 10, 11, 33, 129];

#[derive(Debug)]
pub(crate) struct Boundaries {
    pub random: ChaCha12Rng,
    pub keys: Arc<[Key]>,
    pub allows_empty_values: bool,
    /// The last client that wrote its empty value.
    pub emptied_by: Option<ClientId>,
}

impl Boundaries {
    /// Returns the length of the next request's values.
    pub fn value_bytes(&mut self, usual: usize) -> usize {
        // The elements of lists stay short.
        if usual > 0 && self.random.random_ratio(1, VALUES_ONE_IN) {
            self.one(&VALUE_BYTES)
        } else {
            usual
        }
    }

    /// Moves an argument of the operation to a boundary, or leaves it as it is.
    pub fn alter(&mut self, operation: &mut Operation, values: &mut Values) {
        if !self.random.random_ratio(1, OPERATIONS_ONE_IN) {
            return;
        }
        match operation {
            Operation::Put { ttl_s: Some(ttl_s), .. } => *ttl_s = self.one(&TTLS_S),
            Operation::Put { key, value, .. } => {
                if let Some(own) = self.key_to_empty(values.client) {
                    (*key, *value) = (own, Value::new());
                }
            }
            Operation::BatchGet { keys } | Operation::BatchDelete { keys } => *keys = self.batch(),
            Operation::BatchPut { pairs } => {
                values.length = values.length.min(256);
                *pairs = self.batch().into_iter().map(|key| (key, values.fresh())).collect();
            }
            Operation::Scan { start, end, limit, key_only, .. } => {
                // Regions are split at these keys, so such bounds also meet theirs.
                let mut bounds = [self.bound(), self.bound()];
                bounds.sort();
                if bounds[0] < bounds[1] {
                    [*start, *end.insert(Key::new())] = bounds;
                }
                let all = u32::try_from(self.keys.len()).unwrap_or(*limit).min(*limit);
                *limit = self.one(&[1, 2, all.div_ceil(2), all, *limit]);
                *key_only = self.random.random_ratio(1, 4);
            }
            _ => {}
        }
    }

    /// Client n empties key n, once. A key's values so stay unique, as the fast check needs.
    fn key_to_empty(&mut self, client: ClientId) -> Option<Key> {
        let key = self.keys.get(usize::try_from(client).ok()?)?;
        let is_first = self.emptied_by.replace(client) != Some(client);
        (self.allows_empty_values && is_first).then(|| key.clone())
    }

    fn one<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.random_range(0..choices.len())]
    }

    fn batch(&mut self) -> Vec<Key> {
        let count = self.one(&BATCH_KEYS);
        self.keys.sample(&mut self.random, count).cloned().collect()
    }

    /// A key, or the smallest key after it.
    fn bound(&mut self) -> Key {
        let mut key = self.keys.choose(&mut self.random).cloned().unwrap_or_default();
        key.extend(self.random.random_bool(0.5).then_some(0));
        key
    }
}

/// Replaces the padding of new values after its first dot, so that they stay large on disk.
/// Letters and digits defeat LZ4, and need no escapes in a history.
pub(crate) fn pad_with_noise(operation: &mut Operation, values: &Values) {
    let mut random = ChaCha12Rng::seed_from_u64(values.sequence);
    random.set_stream(values.client);
    let mut pad = |value: &mut Value| {
        for byte in value.iter_mut().skip_while(|byte| **byte != b'.').skip(1) {
            *byte = random.sample(Alphanumeric);
        }
    };
    match operation {
        Operation::Put { value, .. } | Operation::Cas { new: value, .. } => pad(value),
        Operation::BatchPut { pairs } => pairs.iter_mut().for_each(|(_, value)| pad(value)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use crate::{Request, Workload};
    use histories::Operation;
    use plan::config::{
        ApiVersion,
        OperationName::{BatchPut, PutTtl, Scan},
        OperationWeights, WorkloadConfig, WorkloadName,
    };
    use std::collections::BTreeSet;

    #[test]
    fn boundaries_are_reached_with_unique_values_and_within_the_range() {
        let operations = Some(OperationWeights::new(vec![(PutTtl, 2), (BatchPut, 1), (Scan, 1)]));
        let name = WorkloadName::Register;
        let config = WorkloadConfig { name, keys: 40, operations, ..WorkloadConfig::default() };
        let workload = Workload::new(&config, ApiVersion::V1, 1).with_boundary_values(true);
        let (mut generator, (first, last)) = (workload.generator(0), workload.own_range());
        let (mut values, mut reached) = (BTreeSet::new(), BTreeSet::new());
        for _ in 0..2_000 {
            match generator.next(0) {
                Request::Single(Operation::Put { value, ttl_s, .. }) => {
                    reached.insert(("bytes", value.len() as u64));
                    reached.extend(ttl_s.map(|it| ("ttl", it)));
                    assert!(values.insert(value));
                }
                Request::Single(Operation::BatchPut { pairs }) => {
                    let keys: BTreeSet<_> = pairs.iter().map(|it| &it.0).collect();
                    assert_eq!(keys.len(), pairs.len());
                    reached.insert(("batch", pairs.len() as u64));
                    assert!(pairs.into_iter().all(|it| values.insert(it.1)));
                }
                Request::Single(Operation::Scan { start, end: Some(end), limit, .. }) => {
                    assert!(first <= start && start < end && end <= last);
                    reached.insert(("limit", limit.into()));
                }
                other => panic!("{other:?}"),
            }
        }
        for it in [("bytes", 255), ("bytes", 256), ("ttl", u64::MAX), ("batch", 40), ("limit", 1)] {
            assert!(reached.contains(&it), "{it:?}");
        }
    }
}
