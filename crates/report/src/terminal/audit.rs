//! The audit's row of the summary. Its failures have the rows of any finding.

use crate::terminal::{
    figures::counted,
    frame::{EndingRow, labelled},
};
use judge::checks::audit::Audit;
use text::words::seconds;

pub(crate) fn rows(audit: &Audit) -> Vec<EndingRow> {
    let passed = audit.passed.iter().filter(|(_, count)| **count > 0);
    let passed =
        passed.map(|(it, count)| format!("{} of {}", it.name(), counted(*count, it.unit())));
    let passed = passed.reduce(|all, next| format!("{all} · {next}"));
    let passed = passed.map(|it| format!("took {}; passed: {it}", seconds(audit.took_ms)));
    let lines = passed.into_iter().chain(audit.notes.iter().cloned()).collect();
    labelled("audit", lines).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::records::audit::Part;

    #[test]
    fn a_part_that_examined_nothing_is_not_listed_as_passed() {
        let audit = Audit {
            took_ms: 2_100,
            passed: [(Part::Census, 9), (Part::EarlierData, 0)].into(),
            ..Audit::default()
        };
        let rows = rows(&audit);
        assert_eq!(rows[0].text(), "took 2.1 s; passed: census of 9\u{a0}replicas");
    }

    #[test]
    fn a_run_of_episodes_shows_what_its_audit_did_not_test() {
        let mut judged = judge::Verdict::of_nothing("");
        judged.reports.interleavings.get_or_insert_default();
        judged.reports.audit.get_or_insert_default().notes = vec!["eviction not tested".into()];
        let form = crate::Form { width: 100, colour: false };
        let text = crate::summary(&judged, &crate::terminal::context::RunContext::default(), form)
            .join("\n");
        assert!(
            text.contains("episodes 0") && text.contains("audit    eviction not tested"),
            "{text}"
        );
    }
}
