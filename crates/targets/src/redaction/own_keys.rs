//! [`OwnKeys`]: tells the keys under our prefix from those of other applications.

use histories::Key;
use plan::config::Config;
use proto::keys::{KeyMode, decode_first};
use workload::Workload;

/// The byte that TiKV puts before each key in its engine.
const DATA_PREFIX: &[u8] = b"z";

/// The keys under the prefix of a run on a shared cluster.
#[derive(Debug, Clone)]
pub struct OwnKeys {
    /// The prefix and the first key after it, as clients have them.
    range: (Key, Key),
    /// The same as regions have them.
    bounds: (Key, Key),
}

impl OwnKeys {
    /// The keys of a run with this configuration.
    pub fn of(config: &Config) -> Self {
        Self {
            range: Workload::prefix_range(&config.workload.prefix),
            bounds: Workload::prefix_range_of_regions(config),
        }
    }

    /// Returns true for a key of ours in any form: plain or encoded, with or without the prefixes
    /// of API V2 and of the engine, and with or without a timestamp.
    pub fn contains(&self, key: &[u8]) -> bool {
        let is_own = |key: &[u8]| key.starts_with(&self.range.0) || key == self.range.1;
        let is_own_in_any_api = |key: &[u8]| {
            let in_keyspace = |mode: KeyMode| key.strip_prefix(&mode.prefix()).is_some_and(is_own);
            is_own(key) || in_keyspace(KeyMode::Raw) || in_keyspace(KeyMode::Transactional)
        };
        [key, key.strip_prefix(DATA_PREFIX).unwrap_or(key)].into_iter().any(|key| {
            is_own_in_any_api(key)
                || decode_first(key).is_some_and(|(decoded, _)| is_own_in_any_api(&decoded))
        })
    }

    /// Returns what is recorded in place of a foreign key. It is under the prefix, but outside the
    /// range of every request, on the same side as that key.
    pub fn placeholder(&self, foreign: &[u8], number: usize) -> Key {
        let prefix = self.range.0.as_slice();
        let side = if foreign < prefix { '!' } else { '~' };
        [prefix, format!("{side}foreign-{number:05}").as_bytes()].concat()
    }

    /// Moves a region's bound to the nearer end of the prefix, unless it is ours or empty. The
    /// region then has the same keys of ours as before.
    pub(crate) fn clamp(&self, bound: &mut Key) {
        if !bound.is_empty() && !self.contains(bound) {
            let (start, end) = &self.bounds;
            bound.clone_from(if *bound < *start { start } else { end });
        }
    }
}
