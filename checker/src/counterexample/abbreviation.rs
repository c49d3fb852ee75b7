//! Abbreviates long values so that different values still look different.

/// The length beyond which a value is abbreviated.
const CHARACTERS_MAX: usize = 40;
/// The characters kept of a beginning that another value shares, at each of its ends.
const CONTEXT: usize = 10;

/// Returns the beginning of a value. If one of `others` begins alike, most of the shared part is
/// left out instead.
pub(super) fn of(value: &str, others: impl Iterator<Item = String>) -> String {
    let length = value.chars().count();
    if length <= CHARACTERS_MAX {
        return value.to_owned();
    }
    let shared = |other: &str| value.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
    let others = others.filter(|other| crate::padding::unpadded(other) != value);
    let shared = others.map(|other| shared(&other)).max().unwrap_or(0);
    let part = |from: usize, count: usize| {
        let more = if from + count < length { "…" } else { "" };
        format!("{}{more}", value.chars().skip(from).take(count).collect::<String>())
    };
    if shared < CHARACTERS_MAX {
        return part(0, CHARACTERS_MAX);
    }
    part(0, CONTEXT) + &part(shared - CONTEXT, CHARACTERS_MAX - CONTEXT - 1)
}

#[cfg(test)]
mod tests {
    use super::of;

    #[test]
    fn values_with_a_long_common_beginning_show_their_difference() {
        let values = ["1", "2", ""].map(|end| format!("{}{end}", "ä".repeat(60)));
        let shown = values.each_ref().map(|value| of(value, values.iter().cloned()));
        let ten = "ä".repeat(10);
        assert_eq!(shown, ["1", "2", ""].map(|end| format!("{ten}…{ten}{end}")));
        assert_eq!(of(&values[0], ["b".to_owned()].into_iter()), "ä".repeat(40) + "…");
        assert_eq!(of("short", values.iter().cloned()), "short");
    }
}
