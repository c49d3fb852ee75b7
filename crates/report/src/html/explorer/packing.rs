//! The form in which a page holds a history. `scripts/unpack.js` reads it.
//!
//! A pack is the Base64 of a zlib stream. That holds one line of JSON, and then each column in turn.
//! A column is its length and its numbers, all as zigzag LEB128. The reader is in the same file as
//! the data, so the form has no version.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use flate2::{Compression, write::ZlibEncoder};
use rustc_hash::FxBuildHasher;
use std::{collections::HashMap, hash::Hash, io::Write};

/// Numbers that are encoded as they arrive.
#[derive(Debug, Default)]
pub struct Column {
    bytes: Vec<u8>,
    length: i64,
    last: i64,
}

impl Column {
    pub fn push(&mut self, number: i64) {
        let mut bits = ((number << 1) ^ (number >> 63)) as u64;
        while bits >= 0x80 {
            self.bytes.push(bits as u8 | 0x80);
            bits >>= 7;
        }
        self.bytes.push(bits as u8);
        self.length += 1;
    }

    /// Stores the difference from the previous number.
    pub fn push_delta(&mut self, number: i64) {
        self.push(number.wrapping_sub(self.last));
        self.last = number;
    }
}

/// The items of a JSON array, encoded as they arrive. As `serde_json` values, they would take many
/// times the memory.
#[derive(Debug, Default)]
pub struct JsonList(Vec<u8>);

impl JsonList {
    pub fn push(&mut self, item: &impl serde::Serialize) {
        if !self.0.is_empty() {
            self.0.push(b',');
        }
        serde_json::to_writer(&mut self.0, item).expect("memory takes all bytes");
    }
}

/// Numbers the distinct items of a column.
#[derive(Debug)]
pub struct Dictionary<T>(HashMap<T, i64, FxBuildHasher>);

impl<T> Default for Dictionary<T> {
    fn default() -> Self {
        Self(HashMap::default())
    }
}

impl<T: Eq + Hash> Dictionary<T> {
    pub fn number(&mut self, item: T) -> i64 {
        let next = self.0.len() as i64;
        *self.0.entry(item).or_insert(next)
    }

    /// The items by their numbers.
    pub fn items(self) -> Vec<T> {
        let mut all: Vec<_> = self.0.into_iter().collect();
        all.sort_unstable_by_key(|it| it.1);
        all.into_iter().map(|it| it.0).collect()
    }
}

/// `head` is an object with some fields, to which the lists are added.
pub fn pack(
    head: &serde_json::Value,
    lists: &[(&str, JsonList)],
    columns: impl Iterator<Item = Column>,
) -> String {
    let mut stream = ZlibEncoder::new(Vec::new(), Compression::fast());
    let mut write = |bytes: &[u8]| stream.write_all(bytes).expect("memory takes all bytes");
    write(head.to_string().strip_suffix('}').expect("an object").as_bytes());
    for (name, list) in lists {
        write(format!(",\"{name}\":[").as_bytes());
        write(&list.0);
        write(b"]");
    }
    write(b"}\n");
    for column in columns {
        let mut length = Column::default();
        length.push(column.length);
        write(&length.bytes);
        write(&column.bytes);
    }
    STANDARD.encode(stream.finish().expect("memory takes all bytes"))
}
