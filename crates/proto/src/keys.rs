//! Keys and timestamps as TiKV has them.
//!
//! The encoding of keys keeps their order when timestamps follow them.
//!
//! In: a client's key. Out: the key in groups of eight bytes, each with a marker that counts its
//! padding. So no encoded key is the beginning of another one. A version has its timestamp behind
//! the key, inverted, and thus the newest comes first. Regions' bounds are encoded keys too, except
//! for the raw keys of API V1, which are stored as they are. API V2 puts a prefix before each key,
//! so that raw and transactional ones can share a cluster; ours lie in its keyspace `DEFAULT`.

use crate::{kvrpcpb::ApiVersion, pdpb};

/// The bits of a timestamp below its milliseconds.
const LOGICAL_BITS: u32 = 18;
const GROUP_BYTES: usize = 8;
const TIMESTAMP_BYTES: usize = 8;
/// The marker of a group without padding.
const FULL: u8 = 0xff;

/// The name of the keyspace that PD makes by itself.
pub const DEFAULT_KEYSPACE: &str = "DEFAULT";
/// The id of that keyspace.
pub const DEFAULT_KEYSPACE_ID: u32 = 0;

/// The two kinds of keys, which API V2 tells apart by their first byte.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyMode {
    /// Keys of single operations.
    Raw,
    /// Keys of transactions.
    Transactional,
}

impl KeyMode {
    /// The first byte of such keys.
    pub fn first_byte(self) -> u8 {
        match self {
            Self::Raw => b'r',
            Self::Transactional => b'x',
        }
    }

    /// The prefix of such keys in the keyspace `DEFAULT`: the first byte, and three of the id.
    pub fn prefix(self) -> [u8; 4] {
        let [_, high, middle, low] = DEFAULT_KEYSPACE_ID.to_be_bytes();
        [self.first_byte(), high, middle, low]
    }

    /// The first key after all such keys in the keyspace `DEFAULT`.
    pub fn end(self) -> [u8; 4] {
        let [_, high, middle, low] = (DEFAULT_KEYSPACE_ID + 1).to_be_bytes();
        [self.first_byte(), high, middle, low]
    }

    /// A client's key under API V2.
    pub fn prefixed(self, key: &[u8]) -> Vec<u8> {
        [&self.prefix()[..], key].concat()
    }

    /// A client's key as the bounds of regions have it.
    pub fn in_regions(self, api: ApiVersion, key: &[u8]) -> Vec<u8> {
        match (api, self) {
            (ApiVersion::V2, _) => encoded(&self.prefixed(key)),
            (_, Self::Transactional) => encoded(key),
            (_, Self::Raw) => key.to_vec(),
        }
    }
}

/// Encodes a client's key.
pub fn encoded(key: &[u8]) -> Vec<u8> {
    let mut encoded = Vec::with_capacity((key.len() / GROUP_BYTES + 1) * (GROUP_BYTES + 1));
    let mut rest = key;
    loop {
        let (group, after) = rest.split_at(rest.len().min(GROUP_BYTES));
        let padding = GROUP_BYTES - group.len();
        encoded.extend_from_slice(group);
        encoded.resize(encoded.len() + padding, 0);
        encoded.push(FULL - padding as u8);
        if padding > 0 {
            return encoded;
        }
        rest = after;
    }
}

/// Decodes the encoded key at the beginning of some bytes. Returns it with the bytes behind it;
/// `None` if there is none.
pub fn decode_first(bytes: &[u8]) -> Option<(Vec<u8>, &[u8])> {
    let (mut key, mut rest) = (Vec::new(), bytes);
    loop {
        let (group, after) = rest.split_first_chunk::<{ GROUP_BYTES + 1 }>()?;
        let padding = usize::from(FULL - group[GROUP_BYTES]);
        let (kept, padded) = group[..GROUP_BYTES].split_at(GROUP_BYTES.checked_sub(padding)?);
        if padded.iter().any(|byte| *byte != 0) {
            return None;
        }
        key.extend_from_slice(kept);
        rest = after;
        if padding > 0 {
            return Some((key, rest));
        }
    }
}

/// Decodes a key that [`encoded`] made.
pub fn decoded(encoded: &[u8]) -> Vec<u8> {
    decode_first(encoded).expect("only encoded keys are in the families lock and write").0
}

/// Decodes a region's bound. One that is not encoded stays as it is, and so does an empty one,
/// which is none.
pub fn decoded_bound(bound: &[u8]) -> Vec<u8> {
    decode_first(bound).map_or_else(|| bound.to_vec(), |(key, _)| key)
}

/// One version of an encoded key.
pub fn version(encoded: &[u8], ts: u64) -> Vec<u8> {
    [encoded, &(!ts).to_be_bytes()].concat()
}

/// The timestamp of a version.
pub fn timestamp(version: &[u8]) -> u64 {
    !version.last_chunk().map_or(0, |ts| u64::from_be_bytes(*ts))
}

/// PD's timestamp as the one number that stores and transactions have.
pub fn composed(timestamp: &pdpb::Timestamp) -> u64 {
    ((timestamp.physical << LOGICAL_BITS) + timestamp.logical) as u64
}

/// The milliseconds of a timestamp.
pub fn physical_ms(ts: u64) -> u64 {
    ts >> LOGICAL_BITS
}

/// The encoded key of a version; any other key as it is. Raw keys may lie beside the encoded ones.
pub fn without_timestamp(key: &[u8]) -> &[u8] {
    match decode_first(key) {
        Some((_, rest)) if rest.len() == TIMESTAMP_BYTES => &key[..key.len() - TIMESTAMP_BYTES],
        _ => key,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_keys_come_back_and_keep_their_order_before_any_timestamp() {
        let keys: [&[u8]; 8] =
            [b"", b"\0", b"a", b"a\0", b"abcdefg", b"abcdefgh", b"abcdefgh\0", b"abcdefghi"];
        assert_eq!(encoded(b""), b"\0\0\0\0\0\0\0\0\xf7");
        assert_eq!(encoded(b"abc"), b"abc\0\0\0\0\0\xfa");
        assert_eq!(encoded(b"abcdefgh"), b"abcdefgh\xff\0\0\0\0\0\0\0\0\xf7");
        for (place, key) in keys.iter().enumerate() {
            assert_eq!(decoded(&encoded(key)), *key);
            let newest = version(&encoded(key), u64::MAX);
            assert!(newest < version(&encoded(key), 7));
            assert_eq!(
                (without_timestamp(&newest), timestamp(&newest)),
                (&encoded(key)[..], u64::MAX)
            );
            if let Some(next) = keys.get(place + 1) {
                assert!(version(&encoded(key), 0) < version(&encoded(next), u64::MAX), "{key:?}");
            }
        }
        assert_eq!(without_timestamp(b"raw"), b"raw");
    }

    #[test]
    fn api_v2_has_a_prefix_before_every_key_and_encodes_raw_keys_in_bounds_too() {
        assert_eq!(KeyMode::Raw.prefixed(b"k"), b"r\0\0\0k");
        assert_eq!(KeyMode::Transactional.prefixed(b"k"), b"x\0\0\0k");
        assert_eq!(KeyMode::Raw.end(), *b"r\0\0\x01");
        for (mode, api, wanted) in [
            (KeyMode::Raw, ApiVersion::V1, &b"k"[..]),
            (KeyMode::Transactional, ApiVersion::V1, b"k\0\0\0\0\0\0\0\xf8"),
            (KeyMode::Raw, ApiVersion::V2, b"r\0\0\0k\0\0\0\xfc"),
            (KeyMode::Transactional, ApiVersion::V2, b"x\0\0\0k\0\0\0\xfc"),
        ] {
            assert_eq!(mode.in_regions(api, b"k"), wanted);
        }
        assert_eq!(decoded_bound(b"r\0\0\0k\0\0\0\xfc"), b"r\0\0\0k");
        assert_eq!((decoded_bound(b""), decoded_bound(b"k")), (vec![], b"k".to_vec()));
    }
}
