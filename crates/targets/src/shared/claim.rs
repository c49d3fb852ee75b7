//! [`Claim`]: the part of the prefix that one run owns on a shared cluster.
//!
//! A part is random and follows whatever prefix a plan has, so no two runs have the same, even with
//! one seed. It is `PREFIXrun-0123456789/`, or a table of its own if the keys are rows. A run
//! writes, quotes and deletes only the keys of its part.

use histories::Key;
use plan::{config::Config, workload::read_paths::TABLE_BYTES};
use rand::distr::{Alphanumeric, SampleString};
use workload::Workload;

/// What a part begins with. No workload's keys do.
const MARK: &str = "run-";
const DIGITS: usize = 10;

/// The part of a prefix that belongs to one run.
#[derive(Debug, Clone)]
pub(crate) struct Claim {
    /// The user's prefix, and what the run has added to it.
    prefix: String,
}

impl Claim {
    /// Draws a part of the configured prefix.
    #[expect(clippy::disallowed_methods, reason = "runs with the same seed must differ")]
    pub fn draw(config: &Config) -> Self {
        let given = &config.workload.prefix;
        let part = if config.workload.read_paths.is_empty() {
            let number = rand::random::<u64>() % 10_u64.pow(DIGITS as u32);
            format!("{MARK}{number:0DIGITS$}/")
        } else {
            Alphanumeric.sample_string(&mut rand::rng(), TABLE_BYTES.saturating_sub(given.len()))
        };
        Self { prefix: format!("{given}{part}") }
    }

    /// Moves the keys of a configuration into the part, unless they are within it already.
    pub fn confine(&self, config: &mut Config) {
        if !config.workload.prefix.starts_with(&self.prefix) {
            config.workload.prefix.clone_from(&self.prefix);
        }
    }
}

/// If a key under the prefix is in some run's part, returns the first key after that part.
pub(super) fn after_part(prefix: &str, key: &[u8]) -> Option<Key> {
    let is_part = |window: &[u8]| match window.strip_prefix(MARK.as_bytes()) {
        Some([digits @ .., b'/']) => digits.iter().all(u8::is_ascii_digit),
        _ => false,
    };
    let part_bytes = MARK.len() + DIGITS + 1;
    let below_prefix = key.strip_prefix(prefix.as_bytes())?;
    let length = match below_prefix.windows(part_bytes).position(is_part) {
        Some(offset) => prefix.len() + offset + part_bytes,
        None if is_of_table(key) => TABLE_BYTES,
        None => return None,
    };
    Some(Workload::prefix_range(str::from_utf8(&key[..length]).ok()?).1)
}

/// Returns true for a row or an index entry of a table with an ASCII id, which TiDB's never have.
fn is_of_table(key: &[u8]) -> bool {
    key.split_at_checked(TABLE_BYTES).is_some_and(|(table, rest)| {
        table.starts_with(b"t") && table.is_ascii() && matches!(rest, [b'_', b'r' | b'i', ..])
    })
}

/// The ranges of a prefix before and after the parts that runs claim in it.
pub(super) fn around_parts(prefix: &str) -> [(Key, Key); 2] {
    let (start, end) = Workload::prefix_range(prefix);
    let (parts_start, parts_end) = Workload::prefix_range(&format!("{prefix}{MARK}"));
    [(start, parts_start), (parts_end, end)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::workload::read_paths::{ATTACHED_TABLE, ReadPath};

    fn config(prefix: &str) -> Config {
        let mut config = Config::default();
        config.workload.prefix = prefix.into();
        config
    }

    fn claimed(mut config: Config) -> String {
        Claim::draw(&config).confine(&mut config);
        config.workload.prefix
    }

    #[test]
    fn runs_of_one_configuration_get_disjoint_parts_of_its_prefix() {
        let mut of_table = config(ATTACHED_TABLE);
        of_table.workload.read_paths.insert(ReadPath::Coprocessor);
        for (config, rest) in [(config("p/"), "register:1"), (of_table, "_rrow:0001")] {
            let [one, other] = [(); 2].map(|()| claimed(config.clone()));
            assert!(one.starts_with(&config.workload.prefix), "{one}");
            assert!(one != other && one.len() == other.len(), "{one}");
            let key = format!("{one}{rest}");
            let end = Workload::prefix_range(&one).1;
            assert_eq!(after_part(&config.workload.prefix, key.as_bytes()), Some(end));
        }
    }

    #[test]
    fn the_parts_of_a_long_run_lie_within_its_claim() {
        let claim = Claim::draw(&config("p/"));
        let mut config = config("p/");
        claim.confine(&mut config);
        config.workload.prefix += "000001/";
        let first = config.workload.prefix.clone();
        claim.confine(&mut config);
        assert!(config.workload.prefix == first && first.starts_with("p/run-"), "{first}");
    }

    #[test]
    fn an_applications_key_is_in_no_part() {
        for key in [&b"t/user1"[..], b"t/run-away/home/1", b"t\x80\0\0\0\0\0\0\x01_r1", b"t"] {
            assert_eq!(after_part("t", key), None, "{key:?}");
        }
    }

    #[test]
    fn deleting_a_prefix_spares_the_parts_in_it() {
        let is_deleted = |prefix: &str, key: &str| {
            let key = Key::from(key);
            around_parts(prefix).iter().any(|(start, end)| (start..end).contains(&&key))
        };
        let part = claimed(config("p/"));
        for own in ["bank:1", "register:1", "usertable:user1", "~idle:0001"] {
            assert!(is_deleted("p/", &format!("p/{own}")));
            assert!(is_deleted(&part, &format!("{part}{own}")));
            assert!(!is_deleted("p/", &format!("{part}{own}")));
            assert!(!is_deleted(&part, &format!("p/{own}")));
        }
    }
}
