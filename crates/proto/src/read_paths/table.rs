//! A table in TiDB's encoding: an integer handle, one string column, and an index on that column.
//!
//! Transactions write the *named* keys. In an episode their handles end in a letter. They are all rows, or all
//! index entries. Everything else is constant: the other half of each named key, and the rows around
//! them. The column has a case-insensitive collation, so an index entry's value holds it too.

use crate::keys::encoded;
use crate::read_paths::{Error, wire::Range};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(crate) const INDEX_ID: i64 = 1;
pub(crate) const COLUMN_ID: u8 = 2;
/// The first handles of the named keys, and of the rows after them.
const NAMED: i64 = 1 << 16;
const AFTER: i64 = 2 << 16;
/// Row format 2 with one column that is not null. Two bytes with its length follow.
const ROW_HEADER: [u8; 7] = [128, 0, 1, 0, 0, 0, COLUMN_ID];
const ROWS_MAX: u16 = 2_000;
const VALUE_BYTES_MAX: u16 = 40_000;

/// A row or index entry: its handle, and its column if that was read.
pub(crate) type Row = (i64, Option<Vec<u8>>);
pub(crate) type Pair = (Vec<u8>, Vec<u8>);

/// The shape of a table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Layout {
    /// True if the keys that transactions write are index entries; otherwise they are rows.
    pub is_index: bool,
    /// The number of constant rows before those keys.
    pub rows_before: u16,
    /// The number of constant rows after them.
    pub rows_after: u16,
    /// The stored size of a long value; 0 for the default.
    pub long_bytes: u16,
}

/// One table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Table {
    pub(crate) id: i64,
    pub(crate) layout: Layout,
    /// The handles of the named keys, in order.
    handles: Vec<i64>,
}

impl Layout {
    /// Checks the bounds. The error says what is wrong.
    pub fn check(&self) -> Result<(), String> {
        if self.rows_before.max(self.rows_after) > ROWS_MAX {
            return Err(format!("rows-before and rows-after can be at most {ROWS_MAX}"));
        }
        if self.long_bytes > VALUE_BYTES_MAX {
            return Err(format!("long-bytes can be at most {VALUE_BYTES_MAX}"));
        }
        Ok(())
    }

    /// The stored value of a named key with this column.
    pub fn value(&self, column: &[u8]) -> Vec<u8> {
        let tail_length: &[u8] = if self.is_index { &[0] } else { &[] };
        [tail_length, &ROW_HEADER, &(column.len() as u16).to_le_bytes(), column].concat()
    }
}

/// The column in a stored value, if that is a well-formed row or index entry.
pub fn column(value: &[u8]) -> Option<&[u8]> {
    let row = value.strip_prefix(&[0]).unwrap_or(value).strip_prefix(&ROW_HEADER)?;
    let (length, column) = row.split_first_chunk()?;
    (usize::from(u16::from_le_bytes(*length)) == column.len()).then_some(column)
}

/// An integer as keys have it.
fn comparable(number: i64) -> [u8; 8] {
    (number ^ i64::MIN).to_be_bytes()
}

pub(crate) fn of_comparable(bytes: [u8; 8]) -> i64 {
    i64::from_be_bytes(bytes) ^ i64::MIN
}

impl Table {
    /// A table whose named keys end in these letters, which are in order.
    pub fn new(id: i64, layout: Layout, names: impl IntoIterator<Item = u8>) -> Self {
        Self { id, layout, handles: names.into_iter().map(Self::handle_of).collect() }
    }

    /// The table of these row keys, which are in order. `None` if they are not the rows of one.
    pub fn of_rows(keys: &[Vec<u8>]) -> Option<Self> {
        let id = of_comparable(*keys.first()?.get(1..)?.first_chunk()?);
        let handles = keys.iter().filter_map(|key| key.last_chunk().copied().map(of_comparable));
        let table = Self { id, layout: Layout::default(), handles: handles.collect() };
        table.named().map(|it| table.key(it)).eq(keys.iter().cloned()).then_some(table)
    }

    /// The handle of the named key that ends in a letter.
    pub fn handle_of(letter: u8) -> i64 {
        NAMED + i64::from(letter)
    }

    /// The id of a table whose keys begin with this prefix, which is `t` and four bytes.
    pub fn id_after(prefix: &[u8], number: u64) -> i64 {
        let mut id = number.to_be_bytes();
        id.iter_mut().zip(prefix.iter().skip(1)).for_each(|(byte, of_prefix)| *byte = *of_prefix);
        of_comparable(id)
    }

    /// The start of all keys of the table with this id.
    pub fn prefix_of(id: i64) -> Vec<u8> {
        [&b"t"[..], &comparable(id), b"_"].concat()
    }

    /// A named key without its letter.
    pub fn prefix_of_named(&self) -> Vec<u8> {
        let mut key = self.key(NAMED);
        key.pop();
        key
    }

    /// The table's index, or its rows.
    pub(crate) fn half(&self, is_index: bool) -> Self {
        Self { layout: Layout { is_index, ..self.layout }, ..self.clone() }
    }

    pub(crate) fn copy(&self, id: i64) -> Self {
        Self { id, ..self.clone() }
    }

    /// The key of a row or index entry.
    pub fn key(&self, handle: i64) -> Vec<u8> {
        // All entries have the same sort key, so they are in the order of their handles.
        let of_index = || [&b"i"[..], &comparable(INDEX_ID), &[1], &encoded(b"k"), &[3]].concat();
        let kind = if self.layout.is_index { of_index() } else { b"r".to_vec() };
        [Self::prefix_of(self.id), kind, comparable(handle).to_vec()].concat()
    }

    pub(crate) fn between(&self, start: i64, end: i64) -> Range {
        Range { start: self.key(start), end: self.key(end) }
    }

    /// The range of the half that has the named keys.
    pub(crate) fn range(&self) -> Range {
        self.between(self.named().fold(0, i64::min), i64::MAX)
    }

    /// The same keys, with a range for each named one.
    pub(crate) fn points(&self) -> Vec<Range> {
        let named = self.named().map(|handle| (handle, handle + 1));
        let mut all: Vec<_> = named.chain([(0, NAMED), (AFTER, i64::MAX)]).collect();
        all.sort_unstable();
        all.into_iter().map(|(start, end)| self.between(start, end)).collect()
    }

    /// The handles of the named keys.
    pub fn named(&self) -> impl Iterator<Item = i64> {
        self.handles.iter().copied()
    }

    pub(crate) fn constant(&self) -> impl Iterator<Item = i64> + use<> {
        let Layout { rows_before, rows_after, .. } = self.layout;
        (1..=i64::from(rows_before)).chain(AFTER..AFTER + i64::from(rows_after))
    }

    pub(crate) fn constant_pair(&self, handle: i64) -> Pair {
        (self.key(handle), self.layout.value(&constant_column(handle)))
    }

    /// Decodes stored pairs.
    pub(crate) fn rows(&self, pairs: &[Pair]) -> Result<Vec<Row>, Error> {
        let row = |(key, value): &Pair| {
            let handle = of_comparable(*key.last_chunk()?);
            (*key == self.key(handle)).then_some((handle, Some(column(value)?.to_vec())))
        };
        let rows: Option<Vec<Row>> = pairs.iter().map(row).collect();
        rows.ok_or_else(|| Error::Wrong("a row is malformed".into()))
    }

    /// Checks the order and the constant rows, and returns the named ones.
    pub(crate) fn check(&self, rows: Vec<Row>) -> Result<BTreeMap<i64, Option<Vec<u8>>>, Error> {
        let wrong = |what: &str, handle: i64| Err(Error::Wrong(format!("{what}: handle {handle}")));
        if let Some(pair) = rows.windows(2).find(|pair| pair[0].0 >= pair[1].0) {
            return wrong("a row is repeated or out of order", pair[1].0);
        }
        let mut rows = BTreeMap::from_iter(rows);
        for handle in self.constant() {
            match rows.remove(&handle) {
                None => return wrong("a constant row is missing", handle),
                Some(Some(column)) if column != constant_column(handle) => {
                    return wrong("a constant row has another value", handle);
                }
                Some(_) => {}
            }
        }
        let named = self.named().filter_map(|it| Some((it, rows.remove(&it)?))).collect();
        rows.keys().next().map_or(Ok(named), |handle| wrong("a row was never written", *handle))
    }
}

/// Every seventh is too long to be stored in its commit record.
pub(crate) fn constant_column(handle: i64) -> Vec<u8> {
    format!("{handle:.<width$}", width = if handle % 7 == 0 { 260 } else { 0 }).into_bytes()
}
