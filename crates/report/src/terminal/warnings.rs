//! The rows of a run's warnings: what was seen, further cases, and what to do.

use crate::terminal::{
    context::Extent,
    frame::{EndingRow, labelled},
};
use judge::Warning;

/// The number of further cases that are listed without `--details`.
const FURTHER_MAX: usize = 2;

pub(crate) fn rows(warnings: &[Warning], extent: Extent) -> Vec<EndingRow> {
    let most = if extent == Extent::Everything { usize::MAX } else { FURTHER_MAX };
    let mut rows = Vec::new();
    for warning in warnings {
        let mut lines = vec![warning.to_string()];
        lines.extend(warning.further.iter().take(most).cloned());
        if let more @ 1.. = warning.further.len().saturating_sub(most) {
            lines.push(format!("and {more} more, which check --details lists"));
        }
        lines.push(warning.advice.clone());
        rows.extend(labelled("warning", lines));
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_warning_names_its_cases_and_ends_with_advice() {
        let late = |region| format!("region {region} is late");
        let first = Warning::new("audit", "repair", &late(1), "wait");
        let warnings = [Warning { further: (2..=4).map(late).collect(), ..first }];
        let texts = |extent| -> Vec<String> {
            rows(&warnings, extent).iter().map(|row| row.text().to_string()).collect()
        };
        let brief = texts(Extent::Brief);
        assert_eq!(brief[..2], ["repair: region 1 is late", "region 2 is late"]);
        assert_eq!(brief[3..], ["and 1 more, which check --details lists", &warnings[0].advice]);
        assert_eq!(texts(Extent::Everything)[3], "region 4 is late");
    }
}
