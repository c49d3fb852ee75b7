//! Finds the region and the stores in a sentence of a record.
//!
//! Two kinds of record say what was missing only in a sentence, such as "store-3 lacks a peer of
//! region 8": the waits of the liveness checks, and the *audit*, which compares PD's metadata with
//! the stores at the end of a run.

/// The first region and all stores that a sentence names.
#[derive(Debug)]
pub struct Named {
    /// The region's ID.
    pub region: Option<u64>,
    /// The stores' IDs, in the order of the sentence.
    pub stores: Vec<u64>,
}

impl Named {
    /// Reads a sentence.
    pub fn of(sentence: &str) -> Self {
        let region = numbers_after("region ", sentence).next();
        Self {
            region: region.or_else(|| numbers_after("region:", sentence).next()),
            stores: numbers_after("store-", sentence).collect(),
        }
    }
}

fn numbers_after(prefix: &str, sentence: &str) -> impl Iterator<Item = u64> {
    sentence.split(prefix).skip(1).filter_map(|rest| {
        let digits = rest.split(|character: char| !character.is_ascii_digit()).next()?;
        digits.parse().ok()
    })
}
