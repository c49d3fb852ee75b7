//! The name of a fault as people read it.
//!
//! `kill@store-4` aims at the fourth store that was started, and PD may have given that the id 6.
//! All output calls a store by its id, so there the fault is `kill store-6`.

use super::FaultEvent;

const AIM: &str = "@store-";

/// Returns the name with the id of its store, if that is among the `victims` and has another number.
pub fn shown_name(name: &str, victims: impl IntoIterator<Item = u64>) -> String {
    let victims = Vec::from_iter(victims);
    match (aim(name), &victims[..]) {
        (Some((action, number, rest)), [id]) if *id != number => {
            format!("{action} store-{id}{rest}")
        }
        // Of two ends, the history does not say which is which.
        (Some((action, ..)), [_, _, ..]) if !victims.iter().all(|id| has_number(name, *id)) => {
            action.to_owned()
        }
        _ => name.to_owned(),
    }
}

/// Returns the name for a cluster in which its store's id is unknown: `kill the 4th store`.
pub fn name_by_order(name: &str) -> String {
    let Some((action, number, rest)) = aim(name) else { return name.to_owned() };
    let rest = match aim(&rest.replacen('/', "@", 1)) {
        Some(("", other, rest)) => format!(" and the {} store{rest}", ordinal(other)),
        _ => rest.to_owned(),
    };
    format!("{action} the {} store{rest}", ordinal(number))
}

fn ordinal(number: u64) -> String {
    let suffix = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}

fn aim(name: &str) -> Option<(&str, u64, &str)> {
    let (action, victim) = name.split_once(AIM)?;
    let rest = victim.trim_start_matches(|it: char| it.is_ascii_digit());
    Some((action, victim[..victim.len() - rest.len()].parse().ok()?, rest))
}

fn has_number(name: &str, id: u64) -> bool {
    name.split(['@', '/', '=']).any(|it| it.strip_prefix("store-") == Some(&id.to_string()))
}

impl FaultEvent {
    /// [`shown_name`] with the stores of this step.
    pub fn shown_name(&self, name: impl AsRef<str>) -> String {
        shown_name(name.as_ref(), self.stores().into_iter().filter_map(|it| it.id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_never_has_another_number_than_its_store() {
        for (name, victims, expected) in [
            ("kill@store-4", &[6][..], "kill store-6"),
            ("kill@store-4", &[4], "kill@store-4"),
            ("delay@store-2=50ms", &[4], "delay store-4=50ms"),
            ("partition@store-1/store-2", &[1, 2], "partition@store-1/store-2"),
            ("partition@store-1/store-2", &[1, 4], "partition"),
            ("kill@leader", &[6], "kill@leader"),
        ] {
            assert_eq!(shown_name(name, victims.iter().copied()), expected);
        }
        assert_eq!(name_by_order("kill@store-2"), "kill the 2nd store");
        let both = name_by_order("partition@store-1/store-3");
        assert_eq!(both, "partition the 1st store and the 3rd store");
    }
}
