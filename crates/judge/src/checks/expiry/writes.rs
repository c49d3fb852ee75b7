//! The writes of one key that a read may still return, and when each expires at the latest.
//!
//! A TTL starts no later than the write's acknowledgement. A write of unknown outcome may land at
//! any time, so its TTL starts with the first read that no other write explains.

use super::clocks::Clocks;
use crate::measurements::traffic::Window;
use histories::ClientId;
use std::collections::BTreeMap;

/// The hash of a value. A collision only gives a read one more write that may explain it.
pub(super) type Digest = u64;

#[derive(Debug, Clone, Copy)]
pub(super) struct Write {
    pub client: ClientId,
    pub value: Digest,
    /// Zero for a value that never expires, as in TiKV.
    pub ttl_s: u64,
    pub invoked_ns: u64,
    /// The time by which it had taken effect.
    pub landed_ns: Option<u64>,
}

#[derive(Default)]
pub(super) struct Writes {
    /// The open writes, and those that landed and are not known to be replaced.
    current: Vec<Write>,
    unknown: BTreeMap<Digest, Write>,
    /// A read invoked until this time may return a write that is forgotten.
    forgot_ns: u64,
}

impl Write {
    pub fn expires_ns(&self) -> Option<u64> {
        let landed_ns = self.landed_ns.filter(|_| self.ttl_s > 0)?;
        landed_ns.checked_add(self.ttl_s.checked_mul(1_000_000_000)?)
    }

    fn is_expired(&self, read: Window, clocks: &Clocks) -> bool {
        let late_ns = self.expires_ns().and_then(|it| read.begin_ns.checked_sub(it));
        late_ns.is_some_and(|it| it > clocks.allowance_ns(self.invoked_ns, read.end_ns))
    }
}

impl Writes {
    pub fn begin(&mut self, write: Write) {
        self.current.reserve_exact(1);
        self.current.push(write);
    }

    /// Completes a client's write. `applied` is `None` if its outcome is unknown.
    pub fn complete(&mut self, client: ClientId, applied: Option<bool>, at_ns: u64) {
        let is_open = |it: &Write| it.client == client && it.landed_ns.is_none();
        let Some(position) = self.current.iter().position(is_open) else { return };
        let write = self.current.swap_remove(position);
        match applied {
            Some(true) => {
                self.replace(Window { begin_ns: write.invoked_ns, end_ns: at_ns });
                self.current.push(Write { landed_ns: Some(at_ns), ..write });
            }
            Some(false) => {}
            // No read shows that both of two equal writes have landed.
            None => {
                self.unknown.entry(write.value).and_modify(|it| it.ttl_s = 0).or_insert(write);
            }
        }
    }

    /// Forgets the writes that landed before a successful write or delete began.
    pub fn replace(&mut self, by: Window) {
        let before = self.current.len();
        self.current.retain(|it| it.landed_ns.is_none_or(|landed_ns| landed_ns >= by.begin_ns));
        if self.current.len() < before {
            self.forgot_ns = self.forgot_ns.max(by.end_ns);
        }
    }

    /// Returns true if only expiry keeps this read from returning a value.
    pub fn is_tested_by(&self, read: Window, clocks: &Clocks) -> bool {
        !self.current.is_empty() && self.current.iter().all(|it| it.is_expired(read, clocks))
    }

    /// Takes a read of a value, or of the key alone. If all writes that explain it had expired,
    /// returns the last of them.
    pub fn read(&mut self, value: Option<Digest>, read: Window, clocks: &Clocks) -> Option<Write> {
        if read.begin_ns <= self.forgot_ns || value.is_none() && !self.unknown.is_empty() {
            return None;
        }
        let mut sources =
            self.current.iter().filter(|it| value.is_none_or(|read| read == it.value));
        let last = sources.clone().max_by_key(|it| it.expires_ns()).copied();
        if !sources.all(|it| it.is_expired(read, clocks)) {
            return None;
        }
        let Some(&late) = value.and_then(|it| self.unknown.get(&it)) else { return last };
        if late.ttl_s > 0 {
            self.unknown.remove(&late.value);
            self.current.push(Write { landed_ns: Some(read.end_ns), ..late });
        }
        None
    }
}
