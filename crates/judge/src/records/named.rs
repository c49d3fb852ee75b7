//! Reads what a wait was for. A history has that only in the sentence that says what was missing.

/// The first region and the stores of such a sentence.
pub(crate) struct Named {
    pub region: Option<u64>,
    pub stores: Vec<u64>,
}

impl Named {
    pub fn of(sentence: &str) -> Self {
        let after = |mark: &'static str| {
            sentence.split(mark).skip(1).filter_map(|rest| {
                let end = rest.find(|it: char| !it.is_ascii_digit()).unwrap_or(rest.len());
                rest[..end].parse::<u64>().ok()
            })
        };
        Self {
            region: after("region ").chain(after("region:")).next(),
            stores: after("store-").collect(),
        }
    }
}
