//! go-ycsb's workload A: half reads, half updates, with go-ycsb's key names.

use super::keys::Chooser;
use crate::values::Values;
use histories::{Key, Operation};
use rand::RngExt;
use rand_chacha::ChaCha12Rng;

/// The prefix of every key: go-ycsb's table and its key prefix.
pub(crate) const PREFIX: &[u8] = plan::workload::key_range::RECORDS;

/// Draws half reads, half updates.
#[derive(Debug)]
pub(crate) struct YcsbA {
    rng: ChaCha12Rng,
    chooser: Chooser,
}

impl YcsbA {
    pub fn new(rng: ChaCha12Rng, chooser: Chooser) -> Self {
        Self { rng, chooser }
    }

    pub fn choose(&mut self) -> Key {
        self.chooser.choose(&mut self.rng)
    }

    pub fn next(&mut self, values: &mut Values) -> Operation {
        let key = self.choose();
        if self.rng.random() {
            Operation::Get { key }
        } else {
            Operation::Put { key, value: values.fresh(), ttl_s: None }
        }
    }
}

/// Returns the name of a numbered key.
pub fn key(number: u64) -> Key {
    [PREFIX, hash(number).to_string().as_bytes()].concat()
}

/// Returns a number's hash, so that neighbours are far apart: as in YCSB, a signed number without
/// its sign.
pub fn hash(number: u64) -> u64 {
    fnv64(&number.to_be_bytes()).cast_signed().unsigned_abs()
}

/// 64-bit FNV-1a.
pub fn fnv64(bytes: &[u8]) -> u64 {
    const OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
    const PRIME: u64 = 0x0100_0000_01b3;
    bytes.iter().fold(OFFSET_BASIS, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(PRIME))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_are_go_ycsbs() {
        let expected: [(u64, u64); 5] = [
            (0, 6_284_781_860_667_377_211),
            (1, 6_284_782_960_179_005_422),
            (2, 6_284_784_059_690_633_633),
            (9_999, 6_318_276_283_390_946_029),
            (1_000_000, 2_740_105_236_383_194_386),
        ];
        for (number, hashed) in expected {
            assert_eq!(hash(number), hashed, "{number}");
        }
    }
}
