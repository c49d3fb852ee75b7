//! Limits that apply to JSON before or while it is parsed, so that its size bounds memory and time.

use serde::{
    Deserialize, Deserializer,
    de::{Error, SeqAccess, Visitor},
};
use std::{fmt, marker::PhantomData};

/// The most elements in a plan. The longest schedule has about half as many.
const ELEMENTS_MAX: usize = 4_000_000;

/// Rejects JSON with too many elements.
pub(crate) fn check_elements(json: &[u8]) -> Result<(), String> {
    let (mut is_in_string, mut is_escaped) = (false, false);
    let is_separator = |byte: &&u8| {
        is_in_string ^= **byte == b'"' && !is_escaped;
        is_escaped = **byte == b'\\' && !is_escaped;
        matches!(**byte, b',' | b'[') && !is_in_string
    };
    match json.iter().filter(is_separator).nth(ELEMENTS_MAX) {
        Some(_) => Err(format!("it has more than {ELEMENTS_MAX} elements (the element limit)")),
        None => Ok(()),
    }
}

/// A list whose parsing stops at the first item beyond `MAX`.
pub(crate) struct AtMost<T, const MAX: usize>(pub Vec<T>);

impl<'de, T: Deserialize<'de>, const MAX: usize> Deserialize<'de> for AtMost<T, MAX> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(Items::<T, MAX>(PhantomData)).map(Self)
    }
}

struct Items<T, const MAX: usize>(PhantomData<T>);

impl<'de, T: Deserialize<'de>, const MAX: usize> Visitor<'de> for Items<T, MAX> {
    type Value = Vec<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Vec<T>, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element()? {
            if items.len() == MAX {
                return Err(A::Error::custom(format!("the list exceeds the limit of {MAX} items")));
            }
            items.push(item);
        }
        Ok(items)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Plan, config::Config};

    #[test]
    fn elements_are_counted_before_parsing_and_outside_strings() {
        let many = "0,".repeat(ELEMENTS_MAX);
        let reason = Plan::parse(format!("[{many}").as_bytes()).expect_err("rejected");
        assert_eq!(reason, "it has more than 4000000 elements (the element limit)");
        assert_eq!(check_elements(format!("[\"\\\"{many}\"]").as_bytes()), Ok(()));
    }

    #[test]
    fn the_longest_schedule_of_any_fault_is_within_the_limit() {
        let mut config = Config { time_ms: 3_600_000, ..Config::default() };
        config.nemesis.faults = vec!["mix".into()];
        for fault in Plan::draw(config).expect("a plan").faults {
            let commas = serde_json::to_string(&fault).expect("JSON").matches(',').count();
            // One more separates the faults.
            assert!((commas + 1) * nemesis::FAULTS_MAX < ELEMENTS_MAX, "{fault:?}");
        }
    }
}
