//! The disk of a simulated store: written batches, synced batches, and the part that survives a
//! crash.
//!
//! In: batches in their order, and the time at which each is done. Out: the data that a store finds
//! when it starts again. Invariants:
//! - a batch is there whole or not at all, as a checksummed journal entry is;
//! - batches covered by a sync survive every crash; of the later ones a crash leaves a random
//!   prefix;
//! - every pair has a checksum, as blocks of a storage engine have, and one that does not fit it is
//!   never read as data.
//!
//! It does not know time: the world decides when a write is done.

use crate::store::node::{
    disk::{Batch, Corrupt},
    effects::Persist,
};
use rand::RngExt;
use std::collections::{BTreeMap, VecDeque};

/// The changes of one batch; `None` deletes a key.
type Writes = Vec<(Vec<u8>, Option<Vec<u8>>)>;
/// A key and its value.
type Pair = (Vec<u8>, Vec<u8>);

/// The data that a store has written.
#[derive(Debug, Default)]
pub struct SimulatedDisk {
    /// Values with their checksums.
    durable: BTreeMap<Vec<u8>, (Vec<u8>, u32)>,
    /// Written batches that no sync has covered yet.
    written: Vec<Writes>,
    /// Batches on their way, in order.
    submitted: VecDeque<Persist>,
    /// The bit that is wrong in whatever is read, drawn by chance.
    flipped: Option<u64>,
    /// The number of times that the wrong bit was read.
    flips_read: u64,
    /// True if each read fails.
    unreadable: bool,
}

impl SimulatedDisk {
    /// Submits a batch to the disk.
    pub fn submit(&mut self, persist: Persist) {
        self.submitted.push_back(persist);
    }

    /// Completes the oldest batch on its way, and returns its number.
    pub fn finish_one(&mut self) -> Option<u64> {
        let Persist { seq, batch: Batch { writes, must_sync } } = self.submitted.pop_front()?;
        self.written.push(writes);
        if must_sync {
            self.sync();
        }
        Some(seq)
    }

    /// Simulates a power failure: a prefix of the unsynced batches is kept, the rest is gone. A
    /// batch in the middle of which it fails is torn, and dropped when the disk is read again.
    pub fn crash(&mut self, random: &mut impl RngExt) {
        let submitted = std::mem::take(&mut self.submitted).into_iter();
        self.written.extend(submitted.map(|persist| persist.batch.writes));
        let kept = random.random_range(0..=self.written.len());
        self.written.truncate(kept);
        self.sync();
    }

    /// Lets a bit be wrong in what is read from now on; `None` = all are right.
    pub fn flip(&mut self, bit: Option<u64>) {
        self.flipped = bit;
    }

    /// The number of times that a wrong bit was ever read.
    pub fn flips_read(&self) -> u64 {
        self.flips_read
    }

    /// Lets reads fail, or no longer.
    pub fn fail_reads(&mut self, fail: bool) {
        self.unreadable = fail;
    }

    /// Reads all pairs on the disk, and checks them.
    pub fn read(&mut self) -> Result<Vec<Pair>, Corrupt> {
        if self.unreadable {
            return Err(Corrupt("its disk cannot be read".into()));
        }
        let bits = self.durable.values().map(|(value, _)| value.len() as u64 * 8).sum::<u64>();
        let mut flipped = self.flipped.and_then(|bit| bit.checked_rem(bits));
        let mut read = |(key, (value, sum)): (&Vec<u8>, &(Vec<u8>, u32))| {
            let mut value = value.clone();
            let here = flipped.filter(|bit| *bit < value.len() as u64 * 8);
            flipped = flipped.filter(|_| here.is_none()).map(|bit| bit - value.len() as u64 * 8);
            if let Some(bit) = here {
                value[bit as usize / 8] ^= 1 << (bit % 8);
                self.flips_read += 1;
            }
            let is_right = crc32fast::hash(&value) == *sum;
            let corrupt = || Corrupt(format!("the checksum of key {key:02x?} is wrong"));
            if is_right { Ok((key.clone(), value)) } else { Err(corrupt()) }
        };
        self.durable.iter().map(&mut read).collect()
    }

    /// Writes and syncs at once, as a store does before it serves.
    pub fn write(&mut self, batch: Batch) {
        self.written.push(batch.writes);
        self.sync();
    }

    fn sync(&mut self) {
        for (key, value) in self.written.drain(..).flatten() {
            match value {
                Some(value) => {
                    let sum = crc32fast::hash(&value);
                    self.durable.insert(key, (value, sum))
                }
                None => self.durable.remove(&key),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_chacha::ChaCha8Rng;

    fn persist(seq: u64, must_sync: bool) -> Persist {
        let writes = vec![(b"k".to_vec(), Some(seq.to_string().into_bytes()))];
        Persist { seq, batch: Batch { writes, must_sync } }
    }

    fn value(disk: &mut SimulatedDisk) -> Option<String> {
        let (_, value) = disk.read().expect("all is right").pop()?;
        Some(String::from_utf8(value).expect("digits"))
    }

    #[test]
    fn a_crash_leaves_what_was_synced_and_a_beginning_of_the_rest() {
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..64 {
            let mut disk = SimulatedDisk::default();
            for seq in 1..=5 {
                disk.submit(persist(seq, seq == 2));
            }
            for seq in 1..=3 {
                assert_eq!(disk.finish_one(), Some(seq));
            }
            disk.crash(&mut ChaCha8Rng::seed_from_u64(seed));
            assert_eq!(disk.finish_one(), None);
            seen.insert(value(&mut disk));
        }
        let expected: Vec<_> = ["2", "3", "4", "5"].map(|value| Some(value.to_owned())).into();
        assert_eq!(seen.into_iter().collect::<Vec<_>>(), expected);
    }
    #[test]
    fn every_flipped_bit_is_noticed_and_the_data_stay_right() {
        let mut disk = SimulatedDisk::default();
        let writes = (0..3_u8).map(|key| (vec![key], Some(vec![key; 2]))).collect();
        disk.write(Batch { writes, must_sync: true });
        let right = disk.read().expect("all is right");
        for bit in 0..3 * 2 * 8 {
            disk.flip(Some(bit));
            let Corrupt(said) = disk.read().expect_err("one is wrong");
            assert_eq!(said, format!("the checksum of key [{:02x}] is wrong", bit / 16));
        }
        disk.flip(None);
        assert_eq!((disk.read(), disk.flips_read()), (Ok(right), 48));
    }
}
