//! Checks the traces of administration (docs/admin.md), each of which is a nemesis event `admin`.
//!
//! A search also records its shrunk findings, which `interleavings` reports. This check adds any
//! failure that none of them stands for, and any loss that PD does not rule out, as a warning.

use crate::{
    checks::{
        check::{Check, Outcome, announced},
        facts::Facts,
        interleavings,
    },
    reading::EventReader,
};
use episodes::{FindingReport, Severity, admin::Trace};
use evidence::{Header, MalformedRecord, Record};
use findings::Finding;
use histories::{Attempt, EventRef};
use std::collections::BTreeMap;

/// The name of the check.
pub const NAME: &str = "admin";

#[derive(Default)]
pub(crate) struct AdminCheck {
    is_expected: bool,
    compared: u64,
    /// The first failure of each identity.
    failures: BTreeMap<String, Finding>,
}

impl AdminCheck {
    pub fn of(header: &Header) -> Self {
        Self { is_expected: header.promises(Trace::PROMISE), ..Self::default() }
    }
}

impl EventReader for AdminCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if !self.is_expected {
            return Ok(());
        }
        let Some(trace) = evidence::read::<Trace>(event)? else {
            return Ok(());
        };
        let (compared, reports) =
            trace.reports().map_err(|why| MalformedRecord::new::<Trace>(event, why))?;
        // A change that ends its server cannot be read back.
        self.compared += compared + reports.iter().filter(|it| it.crash.is_some()).count() as u64;
        for report in reports {
            self.failures
                .entry(identity(&report))
                .or_insert_with(|| finding(report, event.time_ns));
        }
        Ok(())
    }
}

impl Check for AdminCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Trace::PROMISE, "a change of the cluster that was read back")
    }

    fn finish(mut self, facts: &Facts<'_>) -> Outcome {
        for report in facts.interleavings.iter().flat_map(|it| &it.findings) {
            self.failures.remove(&identity(report));
        }
        let losses = self.failures.values().filter(|it| !it.severity.is_failure()).count();
        Outcome::of(self.failures.into_values())
            .covering("changes", self.compared)
            .covering("rounds with a lost concurrent change", losses as u64)
    }
}

fn identity(report: &FindingReport) -> String {
    interleavings::finding(report).identity
}

fn finding(report: FindingReport, at_ns: u64) -> Finding {
    if report.severity == Severity::Leak {
        return interleavings::finding(&report).about(None).at(Some(at_ns));
    }
    let mut finding =
        crate::checks::check::violation(&report.symptom, report.sentence).at(Some(at_ns));
    if report.severity != Severity::WrongData {
        finding.severity = interleavings::severity(report.severity);
    }
    finding.cause = report.known;
    finding
}

#[cfg(test)]
mod tests {
    use crate::{
        RunVerdict::{Invalid, Unknown, Valid},
        checks::tests::samples::{Run, nemesis, traffic},
    };
    use episodes::admin::UNPROMISED_LOSS;
    use serde_json::json;

    #[test]
    fn a_change_that_a_round_loses_is_a_finding() {
        for (item, read, is_kept, verdict, name) in [
            ("label.1.rack", "label", true, Valid, None),
            ("label.1.rack", "label", false, Valid, Some(UNPROMISED_LOSS)),
            ("tikv.a", "tikv", false, Invalid, Some("lost change of tikv.a")),
            ("label.1.rack", "tikv", false, Unknown, Some("missing evidence")),
        ] {
            let changed = if is_kept { json!({ item: "r7" }) } else { json!({}) };
            let step = json!({ "changes": [{ "item": item, "value": "r7" }] });
            let entries = json!([
                { "step": step, "replies": [{ "status": 200 }] },
                { "read": [read], "changed": changed }
            ]);
            let trace = json!({ "first": {}, "entries": entries, "amid-faults": true });
            let events = [traffic(), nemesis(9, "admin", trace)].concat();
            let run = Run::new(json!({ "admin": true }), &[&events]).assess();
            let names: Vec<_> = run.findings.iter().map(|it| &*it.name).collect();
            assert_eq!((run.result(), names), (verdict, Vec::from_iter(name)), "{item} {read}");
        }
    }
}
