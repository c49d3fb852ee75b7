//! A disk that returns one bit flipped, always the same one, while the file itself stays right.
//!
//! In: bytes read from a file. Out: the same bytes, or all but one bit of them. The bit lies where
//! the first read of such a file happens to look, so that the fault is met. It lies in the file's
//! first half: sorted files of a storage engine begin with their data and end with indexes.

use crate::faults::fuse::{State, entries::Answer, unsynced::Inode};
use fuser::INodeNo;
use rand::RngExt;
use std::{fs::File, os::unix::fs::MetadataExt};

/// A bit of a file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FlippedBit {
    inode: Inode,
    offset: u64,
    mask: u8,
}

impl State {
    /// Flips the wrong bit, if these bytes of a file hold it.
    #[expect(clippy::disallowed_methods, reason = "real disks are not simulated")]
    pub(crate) fn flip(
        &mut self,
        node: INodeNo,
        file: &File,
        (from, bytes): (u64, &mut [u8]),
    ) -> Answer<()> {
        let path = self.path(node)?.to_string_lossy();
        if !self.condition.flips_in.iter().any(|word| path.contains(word)) {
            return Ok(());
        }
        let known = file.metadata()?;
        let data = from..(from + bytes.len() as u64).min(known.len() / 2);
        if self.flipped.is_none() && !data.is_empty() {
            let mut random = rand::rng();
            let (offset, mask) = (random.random_range(data), 1 << random.random_range(0..8));
            self.flipped = Some(FlippedBit { inode: known.ino(), offset, mask });
        }
        let Some(bit) = self.flipped.filter(|bit| bit.inode == known.ino()) else { return Ok(()) };
        let place = bit.offset.checked_sub(from).and_then(|place| bytes.get_mut(place as usize));
        if let Some(byte) = place {
            *byte ^= bit.mask;
            self.counts.flipped += 1;
        }
        Ok(())
    }
}
