//! Words advice for someone who runs a plan, and so has its fields instead of the flags of `test`.
//!
//! It replaces flags wherever they stand, and knows nothing of the sentences around them.

use super::place_of;
use crate::config::times::parse_ms;

/// These flags only shape the schedule that is drawn, so their own fields change no listed fault.
const OF_SCHEDULE: [(&str, &str); 4] = [
    ("--fault-length", "faults[].length-ms"),
    ("--pause-ms-min", "faults[].length-ms"),
    ("--pause-ms-max", "faults[].length-ms"),
    ("--nemesis-interval", "faults[].begin-ms"),
];
/// The parts of a plan that no flag of `replay` sets. Bounds are left out, because results are
/// named after their flags.
const ONLY_IN_PLAN: [&str; 5] =
    ["config.time-ms", "config.seed", "config.cluster.", "config.workload.", "config.nemesis."];

/// Replaces each flag of `test` in a text by the path of the field that has its effect in a plan.
pub fn in_plan_terms(text: &str) -> String {
    let text = text.replace("--nemesis none", "no faults");
    let is_in_word = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
    let mut worded = String::new();
    let mut follows_time = false;
    for piece in text.split_inclusive(|letter| !is_in_word(letter)) {
        let word = piece.trim_end_matches(|letter| !is_in_word(letter));
        let rest = &piece[word.len()..];
        // The flag takes seconds, and the field milliseconds.
        let replacement = if follows_time && let Ok(ms) = parse_ms(word) {
            Some(ms.to_string())
        } else {
            field_of(word)
        };
        worded.push_str(replacement.as_deref().unwrap_or(word));
        worded.push_str(rest);
        follows_time = piece == "--time ";
    }
    worded
}

fn field_of(flag: &str) -> Option<String> {
    if let Some((_, field)) = OF_SCHEDULE.iter().find(|(own, _)| *own == flag) {
        return Some((*field).to_owned());
    }
    let field = place_of(flag)?;
    let is_only_in_plan = ONLY_IN_PLAN.iter().any(|start| field.starts_with(start));
    (is_only_in_plan && flag != "--client-command").then_some(field)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_flags_that_replay_lacks_become_fields() {
        for (advice, expected) in [
            ("run it longer (--time), or", "run it longer (config.time-ms), or"),
            ("use --time 40 or more", "use config.time-ms 40000 or more"),
            ("with a lower --rate", "with a lower config.workload.rate"),
            ("use --pause-ms-max 9000", "use faults[].length-ms 9000"),
            ("if it recurs with --nemesis none on", "if it recurs with no faults on"),
        ] {
            assert_eq!(in_plan_terms(advice), expected);
        }
        let kept = "see --details, --client-command, --tikv-server or --time-limit for kéy--time";
        assert_eq!(in_plan_terms(kept), kept);
    }
}
