//! The memory that the tester shares with `preload.c` in one store.
//!
//! In: clock settings. Out: evidence of what the store has read. A setting is written to an unused
//! slot and then published with one byte, so the store never sees part of one and never waits for
//! the tester. The layout, in native byte order:
//!
//! | Offset | Type | Writer | Contents |
//! |---|---|---|---|
//! | 0 | `u64` | tester | [`MAGIC`] |
//! | 8 | `i64` | store | the lead of its last raw reading over the true clock, milliseconds |
//! | 16 | `u8` | tester | the current slot |
//! | 17 | `u8` | store | 1 once the library is loaded |
//! | 24 | `i64` | tester | the total of the pauses that the raw clock misses, nanoseconds |
//! | 32 | `i64` | store | that total at its last raw reading |
//! | 40 + 16 n | `i64`, `i32` | tester | the wall offset (ms) and drift (ppm) of slot n |
//! | 52 + 16 n | `u8` | store | 1 once it has read the wall clock with that offset |

use cluster::process_clock::Bend;
use rustix::fs::{MemfdFlags, memfd_create};
use std::{
    fs::File,
    io,
    os::{fd::OwnedFd, unix::fs::FileExt},
    time::Duration,
};

const MAGIC: u64 = 0x6a74_636c_6f63_6b31;
const LEAD: u64 = 8;
const CURRENT: u64 = 16;
const IS_LOADED: u64 = 17;
const STOPPED: u64 = 24;
const MISSED: u64 = 32;
const SLOTS: u64 = 40;
const SLOT_BYTES: u64 = 16;
const WAS_READ_IN_SLOT: u64 = 12;
/// A slower clock would stand still or run backwards.
const DRIFT_PPM_MIN: i32 = -999_999;

/// The tester's end of the memory.
#[derive(Debug)]
pub(super) struct Control(File);

impl Control {
    /// Creates the memory, with correct clocks.
    pub fn new() -> io::Result<Self> {
        let file = File::from(memfd_create("clock-control", MemfdFlags::CLOEXEC)?);
        file.set_len(slot_at(u8::MAX) + SLOT_BYTES)?;
        file.write_all_at(&MAGIC.to_ne_bytes(), 0)?;
        Ok(Self(file))
    }

    /// Returns a descriptor that child processes inherit.
    pub fn inheritable(&self) -> io::Result<OwnedFd> {
        Ok(rustix::io::dup(&self.0)?)
    }

    /// Changes the clocks, from the store's next reading on.
    pub fn set(&self, clock: Bend) -> io::Result<()> {
        self.0.write_all_at(&[self.prepare(clock)?], CURRENT)
    }

    /// Writes a setting without publishing it, and returns its slot.
    pub fn prepare(&self, clock: Bend) -> io::Result<u8> {
        let slot = self.current()?.wrapping_add(1);
        let drift = clock.drift_ppm.max(DRIFT_PPM_MIN).to_ne_bytes();
        let bytes = [&clock.wall_offset_ms.to_ne_bytes()[..], &drift, &[0]].concat();
        self.0.write_all_at(&bytes, slot_at(slot))?;
        Ok(slot)
    }

    /// Makes the raw clock miss this much of a pause. The store must still be paused, because the
    /// write need not be atomic.
    pub fn subtract_pause(&self, length: Duration) -> io::Result<()> {
        let total_ns = i64::from_ne_bytes(self.read(STOPPED)?) + length.as_nanos() as i64;
        self.0.write_all_at(&total_ns.to_ne_bytes(), STOPPED)
    }

    /// Returns true if the store has read its raw clock since the last pause was subtracted.
    pub fn has_missed_pause(&self) -> io::Result<bool> {
        Ok(self.read::<8>(MISSED)? == self.read(STOPPED)?)
    }

    pub fn is_loaded(&self) -> io::Result<bool> {
        Ok(self.read(IS_LOADED)? == [1])
    }

    /// Returns true if the store has read its wall clock under the current setting.
    pub fn was_read(&self) -> io::Result<bool> {
        Ok(self.read(slot_at(self.current()?) + WAS_READ_IN_SLOT)? == [1])
    }

    /// Returns the lead of the raw clock when the store last read it.
    pub fn lead_ms(&self) -> io::Result<i64> {
        // The kernel need not copy the number atomically, so this takes the median.
        let mut all =
            [self.read(LEAD)?, self.read(LEAD)?, self.read(LEAD)?].map(i64::from_ne_bytes);
        all.sort_unstable();
        Ok(all[1])
    }

    fn current(&self) -> io::Result<u8> {
        self.read(CURRENT).map(u8::from_ne_bytes)
    }

    fn read<const N: usize>(&self, at: u64) -> io::Result<[u8; N]> {
        let mut bytes = [0; N];
        self.0.read_exact_at(&mut bytes, at)?;
        Ok(bytes)
    }
}

fn slot_at(slot: u8) -> u64 {
    SLOTS + u64::from(slot) * SLOT_BYTES
}
