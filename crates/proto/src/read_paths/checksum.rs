//! The checksum with which TiDB and BR compare tables: the XOR of each pair's CRC-64.

use crate::read_paths::{Error, table::Pair, wire::Checksum};
use crc::{CRC_64_XZ, Crc};

static CRC: Crc<u64> = Crc::<u64>::new(&CRC_64_XZ);

impl Checksum {
    pub(crate) fn add(&mut self, other: Self) {
        self.crc ^= other.crc;
        self.pairs = self.pairs.wrapping_add(other.pairs);
        self.bytes = self.bytes.wrapping_add(other.bytes);
    }

    /// Fails unless it is the checksum of these pairs.
    pub(crate) fn check(self, pairs: &[Pair]) -> Result<(), Error> {
        let mut expected = Self::default();
        for pair in pairs.iter().map(|(key, value)| [&key[..], value].concat()) {
            expected.add(Self { crc: CRC.checksum(&pair), pairs: 1, bytes: pair.len() as u64 });
        }
        if self == expected {
            return Ok(());
        }
        Err(Error::Wrong(format!(
            "the checksum differs from a scan's: {} rows of {} bytes, against {} of {}",
            self.pairs, self.bytes, expected.pairs, expected.bytes
        )))
    }
}
