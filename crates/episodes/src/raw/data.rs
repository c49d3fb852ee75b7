//! The bytes of a sequence's keys and values. Traces have only their numbers.

use super::{Format, KEYS_MAX, Sequence};
use rand::{Rng, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde::{Deserialize, Serialize};
use std::sync::LazyLock;

/// Four binary keys share two bytes, and differ in these endings.
const ENDINGS: [&[u8]; 4] = [b"", b"\0", b"\0\0", b"\xff"];
/// The number of an execution in a text key, with its slash.
const NUMBER_BYTES: usize = 6;
const ID_BYTES: usize = 4;
const OFFSETS: usize = 1 << 20;
const REPLACED_BYTES: &[u8] = b"replaced in its own batch";

/// Values are slices of these bytes, so that they cost one copy and do not compress.
static NOISE: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let mut noise = vec![0; 2 * OFFSETS];
    ChaCha8Rng::seed_from_u64(0).fill_bytes(&mut noise);
    noise
});

/// The keys of one execution, as requests have them. They are in the order of their numbers.
#[derive(Debug, Clone)]
pub struct Keys {
    start: Vec<u8>,
    prefix: Vec<u8>,
    is_binary: bool,
}

impl Keys {
    /// Executions with different numbers have separate ranges.
    pub fn new(sequence: &Sequence, number: u16) -> Self {
        let (shape, mut start) = (sequence.keys, Vec::new());
        if sequence.setup.format == Format::V2 {
            start.extend((u32::from(b'r') << 24 | shape.keyspace).to_be_bytes());
        }
        start.push(shape.first_byte.unwrap_or(b'k'));
        if shape.binary {
            start.extend((number | 0x8000).to_be_bytes());
        } else {
            start.extend(format!("{number:05}/").bytes());
        }
        // The first byte of a padding stays below that of `end`.
        let padding =
            std::iter::once(b'-').chain(std::iter::repeat(if shape.binary { 0xff } else { b'-' }));
        let prefix = start.iter().copied().chain(padding.take(shape.padding as usize)).collect();
        Self { start, prefix, is_binary: shape.binary }
    }

    /// Short bounds of all its keys.
    pub fn bounds(&self) -> [Vec<u8>; 2] {
        [self.start.clone(), [&self.start[..], b"~"].concat()]
    }

    /// A key after those of every execution with text keys.
    pub fn end_of_all(&self) -> Vec<u8> {
        [&self.start[..self.start.len().saturating_sub(NUMBER_BYTES)], b"~"].concat()
    }

    /// The key with a number.
    pub fn key(&self, number: u32) -> Vec<u8> {
        let mut key = Vec::with_capacity(self.prefix.len() + 4);
        key.extend_from_slice(&self.prefix);
        if self.is_binary {
            key.extend_from_slice(&((number / 4) as u16).to_be_bytes());
            key.extend_from_slice(ENDINGS[number as usize % 4]);
        } else {
            let digit = |unit: u32| b'0' + (number / unit % 10) as u8;
            key.extend_from_slice(&[digit(1_000), digit(100), digit(10), digit(1)]);
        }
        key
    }

    /// The number of a key, if it is one of these.
    pub fn number(&self, key: &[u8]) -> Option<u32> {
        let number = match *key.strip_prefix(&self.prefix[..])? {
            [high, low, ref ending @ ..] if self.is_binary => {
                let ending = ENDINGS.iter().position(|it| *it == ending)?;
                u32::from(u16::from_be_bytes([high, low])) * 4 + ending as u32
            }
            ref digits @ [b'0'..=b'9', _, _, _] => str::from_utf8(digits).ok()?.parse().ok()?,
            _ => return None,
        };
        (number < KEYS_MAX).then_some(number)
    }
}

/// A value of some key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Value {
    /// The write that made it, as far as its length can tell. `None` if no write has these bytes.
    pub(super) id: Option<u32>,
    pub(super) bytes: u32,
}

impl Value {
    /// The first of the two values that a batch gives a repeated key. No read may return it.
    pub const REPLACED: Self = Self { id: Some(u32::MAX), bytes: REPLACED_BYTES.len() as u32 };

    /// The value that a write gives its keys.
    pub fn new(id: u32, bytes: u32) -> Self {
        let id = if (bytes as usize) < ID_BYTES { id % (1 << (8 * bytes)) } else { id };
        Self { id: Some(id), bytes }
    }

    /// Recognises what a store returned for a key.
    pub fn of(key: u32, bytes: &[u8]) -> Self {
        if bytes == REPLACED_BYTES {
            return Self::REPLACED;
        }
        let ((head, rest), mut id) = (bytes.split_at(bytes.len().min(ID_BYTES)), [0; ID_BYTES]);
        id[..head.len()].copy_from_slice(head);
        let id = u32::from_le_bytes(id);
        Self { id: noise(id, key).starts_with(rest).then_some(id), bytes: bytes.len() as u32 }
    }

    /// Its bytes, which differ from key to key.
    pub fn bytes_for(self, key: u32) -> Vec<u8> {
        if self == Self::REPLACED {
            return REPLACED_BYTES.into();
        }
        let (id, length) = (self.id.unwrap_or_default(), (self.bytes as usize).min(OFFSETS));
        let mut bytes = Vec::with_capacity(length);
        bytes.extend_from_slice(&id.to_le_bytes()[..length.min(ID_BYTES)]);
        bytes.extend_from_slice(&noise(id, key)[..length.saturating_sub(ID_BYTES)]);
        bytes
    }
}

fn noise(id: u32, key: u32) -> &'static [u8] {
    &NOISE[(id as usize * 104_729 + key as usize * 611_953) % OFFSETS..]
}
