//! A region's keys and values in memory, in TiKV's three column families, and TiKV's rules for
//! reading them: expiry, scan direction, bounds.
//!
//! In: mutations in log order, and the wall clock with every read. Out: values. It deliberately
//! does not know logs, disks or leaders. Of the raw requests, only a scan can name a family.

use super::{command::ColumnFamily, transactions::keys};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound::{Excluded, Included, Unbounded},
};

use proto::metapb::Region;

/// A value with its expiry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The value.
    pub value: Vec<u8>,
    /// The time of expiry in seconds since the epoch; 0 = never.
    pub expires_unix_s: u64,
}

impl Record {
    /// Returns true if the value has not expired at that time. TiKV counts the second of the expiry
    /// as expired.
    pub(crate) fn alive(&self, unix_s: u64) -> bool {
        self.expires_unix_s == 0 || self.expires_unix_s > unix_s
    }
}

/// The keys of one region, by column family.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RegionData([BTreeMap<Vec<u8>, Record>; 3]);

/// The parameters of a scan.
#[derive(Debug, Clone, Copy)]
pub struct Scan<'a> {
    /// Lower bound, inclusive; empty = none.
    pub lower: &'a [u8],
    /// Upper bound, exclusive; empty = none.
    pub upper: &'a [u8],
    /// The largest number of keys.
    pub limit: usize,
    /// True if the scan goes from the upper bound down.
    pub reverse: bool,
}

impl RegionData {
    /// The value of a key, unless it has expired.
    pub fn get(&self, key: &[u8], unix_s: u64) -> Option<&Record> {
        self.family(ColumnFamily::Default).get(key).filter(|record| record.alive(unix_s))
    }

    /// All keys of a family.
    pub(crate) fn family(&self, family: ColumnFamily) -> &BTreeMap<Vec<u8>, Record> {
        &self.0[family as usize]
    }

    /// Puts a value.
    pub fn put(&mut self, family: ColumnFamily, key: Vec<u8>, record: Record) {
        self.0[family as usize].insert(key, record);
    }

    /// Deletes a key.
    pub fn delete(&mut self, family: ColumnFamily, key: &[u8]) {
        self.0[family as usize].remove(key);
    }

    /// Deletes all keys of a family.
    pub(crate) fn clear(&mut self, family: ColumnFamily) {
        self.0[family as usize].clear();
    }

    /// The keys of a range, expired ones included.
    pub(crate) fn keys_in(&self, lower: &[u8], upper: &[u8]) -> Vec<Vec<u8>> {
        self.range(ColumnFamily::Default, lower, upper).map(|(key, _)| key.clone()).collect()
    }

    /// The unexpired keys of a range, in the requested order and number.
    pub fn scan(
        &self,
        family: ColumnFamily,
        scan: Scan<'_>,
        unix_s: u64,
    ) -> Vec<(&Vec<u8>, &Record)> {
        let alive =
            self.range(family, scan.lower, scan.upper).filter(|(_, record)| record.alive(unix_s));
        if scan.reverse {
            alive.rev().take(scan.limit).collect()
        } else {
            alive.take(scan.limit).collect()
        }
    }

    /// Removes and returns the part left of a key.
    pub(crate) fn split_off_left(&mut self, end: &[u8]) -> Self {
        Self(self.0.each_mut().map(|keys| {
            let right = keys.split_off(end);
            std::mem::replace(keys, right)
        }))
    }

    /// Takes in the keys of another region.
    pub fn append(&mut self, other: Self) {
        for (keys, mut others) in self.0.iter_mut().zip(other.0) {
            keys.append(&mut others);
        }
    }

    /// Every key with its family and record.
    pub fn iter(&self) -> impl Iterator<Item = (ColumnFamily, &Vec<u8>, &Record)> {
        let families = ColumnFamily::ALL.into_iter().zip(&self.0);
        families.flat_map(|(family, keys)| keys.iter().map(move |(key, it)| (family, key, it)))
    }

    /// The number of keys, expired ones and each version of a transactional one included.
    pub fn len(&self) -> usize {
        self.family(ColumnFamily::Default).len() + self.family(ColumnFamily::Write).len()
    }

    /// The keys at which the region can be split, in order.
    pub(crate) fn bounds(&self) -> BTreeSet<Vec<u8>> {
        let raw = self.family(ColumnFamily::Default).keys();
        let all = raw.chain(self.family(ColumnFamily::Write).keys());
        all.map(|key| keys::without_timestamp(key).to_vec()).collect()
    }

    fn range(
        &self,
        family: ColumnFamily,
        lower: &[u8],
        upper: &[u8],
    ) -> impl DoubleEndedIterator<Item = (&Vec<u8>, &Record)> {
        // An inverted range would make `BTreeMap::range` panic; to a client it is simply empty.
        let empty = !upper.is_empty() && lower >= upper;
        let upper = if upper.is_empty() { Unbounded } else { Excluded(upper) };
        let range =
            if empty { (Included(&b""[..]), Excluded(&b""[..])) } else { (Included(lower), upper) };
        self.family(family).range::<[u8], _>(range)
    }
}

/// Returns true if a key lies in a region.
pub fn data_range_contains(region: &Region, key: &[u8]) -> bool {
    region.start_key.as_slice() <= key
        && (region.end_key.is_empty() || key < region.end_key.as_slice())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn data(keys: &[&str]) -> RegionData {
        let mut data = RegionData::default();
        for key in keys {
            let family = ColumnFamily::Default;
            data.put(
                family,
                key.as_bytes().to_vec(),
                Record { value: b"v".to_vec(), expires_unix_s: 0 },
            );
        }
        data
    }

    fn scan(data: &RegionData, lower: &str, upper: &str, limit: usize, reverse: bool) -> String {
        let (lower, upper) = (lower.as_bytes(), upper.as_bytes());
        let found = data.scan(ColumnFamily::Default, Scan { lower, upper, limit, reverse }, 0);
        found.iter().map(|(key, _)| String::from_utf8_lossy(key)).collect()
    }

    #[test]
    fn scans_keep_to_their_bounds_in_both_directions() {
        let data = data(&["a", "b", "c", "d"]);
        for (lower, upper, limit, reverse, want) in [
            ("", "", 9, false, "abcd"),
            ("b", "d", 9, false, "bc"),
            ("b", "d", 9, true, "cb"),
            ("", "", 2, true, "dc"),
            ("b", "", 1, false, "b"),
            ("d", "b", 9, false, ""),
            ("b", "b", 9, true, ""),
        ] {
            assert_eq!(scan(&data, lower, upper, limit, reverse), want, "{lower}..{upper}");
        }
    }

    #[test]
    fn a_value_is_gone_in_the_second_of_its_expiry() {
        let mut data = data(&["b"]);
        let record = Record { value: b"v".to_vec(), expires_unix_s: 10 };
        data.put(ColumnFamily::Default, b"a".to_vec(), record);
        assert!(data.get(b"a", 9).is_some());
        assert!(data.get(b"a", 10).is_none());
        let all = Scan { lower: b"", upper: b"", limit: 1, reverse: false };
        assert_eq!(
            data.scan(ColumnFamily::Default, all, 10)[0].0,
            b"b",
            "an expired key does not count for the limit"
        );
    }

    #[test]
    fn a_split_takes_what_lies_left_of_the_key() {
        let mut right = data(&["a", "b", "c"]);
        let left = right.split_off_left(b"b");
        assert_eq!((left.len(), right.len()), (1, 2));
        assert!(right.get(b"b", 0).is_some());
    }
}
