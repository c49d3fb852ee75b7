//! A shard: one of several equal parts of a whole that several machines share.
//!
//! In: `I/N` as a person writes it, the I-th of N parts. Out: the answer to the question whose an
//! item is, by its place in an order or by its name. The answer depends on nothing else, so that
//! machines that never speak with each other share every item, and none twice.

use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// One of several equal parts of a whole; the default is the whole itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    /// The number of parts.
    pub of: u32,
    /// The part's number, from 1 on.
    pub number: u32,
}

impl Default for Shard {
    fn default() -> Self {
        Self { of: 1, number: 1 }
    }
}

impl Shard {
    /// The largest number of parts.
    pub(crate) const OF_MAX: u32 = 100_000;

    /// Returns true if there is no other part.
    pub fn is_whole(&self) -> bool {
        self.of == 1
    }

    /// Returns true for the first part, which has all that cannot be shared.
    pub fn is_first(self) -> bool {
        self.number == 1
    }

    /// Returns true if the item at this place of an order belongs to the part.
    pub fn has_place(self, place: u64) -> bool {
        place % u64::from(self.of) == u64::from(self.number - 1)
    }

    /// Returns true if the item of this name, or this key, belongs to the part.
    pub fn has_name(self, name: &[u8]) -> bool {
        self.is_whole() || self.has_place(crc32fast::hash(name).into())
    }

    /// Returns all parts of the same whole.
    pub fn all(self) -> impl Iterator<Item = Self> {
        (1..=self.of).map(move |number| Self { number, ..self })
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split_once('/').and_then(|(number, of)| {
            Some(Self { number: number.parse().ok()?, of: of.parse().ok()? })
        });
        parts
            .filter(|it| (1..=it.of).contains(&it.number) && it.of <= Self::OF_MAX)
            .ok_or_else(|| format!("expected I/N with I from 1 to N and N up to {}", Self::OF_MAX))
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> Self {
        shard.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_item_is_in_one_part() {
        let shards: Vec<Shard> = "1/3".parse::<Shard>().expect("a shard").all().collect();
        for place in 0..100 {
            let name = format!("user{place}");
            for has in [
                |shard: &Shard, place: u64, _: &str| shard.has_place(place),
                |shard: &Shard, _: u64, name: &str| shard.has_name(name.as_bytes()),
            ] {
                assert_eq!(shards.iter().filter(|shard| has(shard, place, &name)).count(), 1);
            }
        }
        // Machines with different versions share the same keys.
        assert!("3/4".parse::<Shard>().expect("a shard").has_name(b"register:00001"));
    }

    #[test]
    fn a_part_is_written_as_it_is_read() {
        assert_eq!("3/3".parse::<Shard>().expect("a shard").to_string(), "3/3");
        for text in ["0/3", "4/3", "1/0", "1", "a/b", "1/3/3", "1/100001", "-1/3"] {
            assert!(text.parse::<Shard>().is_err(), "{text}");
        }
    }
}
