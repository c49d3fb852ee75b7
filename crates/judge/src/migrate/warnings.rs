//! Rebuilds the `warnings` of a `verdict.json` from an earlier release, which had no such list.
//!
//! Those releases stored the warnings of the lock wait check and of the audit only as text in each
//! check's report: `name: sentence`, or `name, 2 times; first, sentence` for repeated lock waits.
//! This module splits the name off again.

use crate::{
    Verdict,
    checks::{
        audit::Audit,
        lock_waits::{self, LockWaits},
    },
};
use evidence::records::audit;

/// Fills in `verdict.warnings` if it is empty. A text without a name gets that of its check.
pub(crate) fn restore_warnings(verdict: &mut Verdict) {
    if !verdict.warnings.is_empty() {
        return;
    }
    for text in verdict.reports.lock_waits.iter().flat_map(|report| &report.warnings) {
        let (name, rest) = text.split_once([':', ',']).unwrap_or((lock_waits::NAME, text));
        verdict.warnings.push(LockWaits::warning(name, rest.trim_start()));
    }
    for text in verdict.reports.audit.iter().flat_map(|report| &report.warnings) {
        let (name, sentence) = text.split_once(": ").unwrap_or((audit::NAME, text));
        verdict.warnings.push(Audit::warning(name, sentence));
    }
    verdict.derive_warnings();
}

#[cfg(test)]
mod tests {
    use super::*;

    fn restored(mut verdict: Verdict) -> Vec<String> {
        restore_warnings(&mut verdict);
        verdict.warnings.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_run_has_one_warning_for_each_part_of_its_audit() {
        let mut verdict = Verdict::default();
        verdict.reports.audit.get_or_insert_default().warnings =
            ["a: region 1: late", "a: region 2: late", "b: slow"].map(String::from).into();
        assert_eq!(restored(verdict), ["a: region 1: late", "b: slow"]);
    }

    #[test]
    fn a_run_has_one_warning_for_each_kind_of_doubtful_lock_wait() {
        let mut verdict = Verdict::default();
        verdict.reports.lock_waits.get_or_insert_default();
        assert_eq!(restored(verdict.clone()), [""; 0]);
        verdict.reports.lock_waits.get_or_insert_default().warnings =
            ["past: key a:1", "slept, 2 times; first, key a:1"].map(String::from).into();
        assert_eq!(restored(verdict), ["past: key a:1", "slept: 2 times; first, key a:1"]);
    }
}
