//! Rows and keys in go-ycsb's format in TiKV, so that either program reads the other's data.
//!
//! A key is `<table>:<prefix><number>`. The number is the record's own (insertorder=ordered) or its
//! 64-bit FNV-1a hash without sign (hashed), padded with zeros. A row is a sequence of columns,
//! each `08 <id> 02 <length> <bytes>`, id and length as zigzag varints; a row without columns is
//! one zero byte. Columns are `field0`, `field1`, … with their number as id. Pure.

use prost::encoding::{decode_varint, encode_varint};
use std::collections::BTreeMap;
use workload::ycsb::fnv64;

/// The tag of an integer.
const VARINT: u8 = 8;
/// The tag of bytes with their length in front.
const COMPACT_BYTES: u8 = 2;

/// A row: column number to value.
pub type Columns = BTreeMap<u32, Vec<u8>>;

/// Returns the value that go-ycsb writes with dataintegrity=true: it can be computed again from key
/// and column.
pub fn deterministic_value(key_name: &str, column: u32, length: usize) -> Vec<u8> {
    let mut value = format!("{key_name}:field{column}").into_bytes();
    while value.len() < length {
        value.push(b':');
        let hash = fnv64(&value);
        value.extend_from_slice(hash.to_string().as_bytes());
    }
    value.truncate(length);
    value
}

/// Encodes a row.
pub fn encode(row: &Columns) -> Vec<u8> {
    if row.is_empty() {
        return vec![0];
    }
    let mut bytes = Vec::with_capacity(row.values().map(|value| value.len() + 8).sum());
    for (column, value) in row {
        for (mark, number) in [(VARINT, u64::from(*column)), (COMPACT_BYTES, value.len() as u64)] {
            bytes.push(mark);
            // Zigzag of a number that is not negative.
            encode_varint(number << 1, &mut bytes);
        }
        bytes.extend_from_slice(value);
    }
    bytes
}

/// Decodes a row; the error says what is wrong with the bytes.
pub fn decode(mut bytes: &[u8]) -> Result<Columns, String> {
    let mut row = Columns::new();
    if bytes == [0] {
        return Ok(row);
    }
    while !bytes.is_empty() {
        let column = marked(&mut bytes, VARINT)?;
        let length = marked(&mut bytes, COMPACT_BYTES)?;
        let column = u32::try_from(column).map_err(|_| format!("there is no column {column}"))?;
        let value = usize::try_from(length).ok().and_then(|length| bytes.split_off(..length));
        row.insert(column, value.ok_or("a value is truncated")?.to_vec());
    }
    Ok(row)
}

fn marked(bytes: &mut &[u8], mark: u8) -> Result<u64, String> {
    let first = *bytes.split_off_first().ok_or("it is truncated")?;
    if first != mark {
        return Err(format!("expected {mark}, found {first}: this is not a go-ycsb row"));
    }
    let zigzag = decode_varint(bytes).map_err(|_| "a number is truncated or too long")?;
    if zigzag & 1 == 0 { Ok(zigzag >> 1) } else { Err("a number is negative".into()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_has_go_ycsbs_bytes() {
        let row = Columns::from([(0, b"ab".to_vec()), (1, vec![b'x'; 100])]);
        let mut expected = vec![8, 0, 2, 4, b'a', b'b', 8, 2, 2, 0xc8, 0x01];
        expected.extend_from_slice(&[b'x'; 100]);
        assert_eq!(encode(&row), expected);
        assert_eq!(decode(&expected), Ok(row));
        assert_eq!(encode(&Columns::new()), [0]);
        assert_eq!(decode(&[0]), Ok(Columns::new()));
    }

    #[test]
    fn what_is_no_row_is_refused() {
        for bytes in [&b"hello"[..], &[8], &[8, 0, 2], &[8, 0, 2, 200, 1, 1], &[8, 1, 2, 0]] {
            assert!(decode(bytes).is_err(), "{bytes:?}");
        }
    }

    #[test]
    fn a_deterministic_value_is_go_ycsbs() {
        let value = deterministic_value("user6284781860667377211", 3, 100);
        assert_eq!(
            String::from_utf8(value).as_deref(),
            Ok(
                "user6284781860667377211:field3:8983794272464662513:11421574635005530411:16160898291369552389:1830796"
            )
        );
        assert_eq!(deterministic_value("user1", 0, 4), b"user");
    }
}
