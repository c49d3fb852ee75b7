//! Finds the panics that PD caught while it served read-only pages during a start or an election.
//!
//! A panic that ends a member is an exit, and the timestamps of `GetMinTS` are checked with all
//! others. The polling depends on the moments that the faults give it, so no header promises it.

use crate::checks::check::{Outcome, violation};
use evidence::{MalformedRecord, quoted, records::client::PdReads};
use findings::{Finding, Severity, signature::caught_panic};
use histories::EventRef;
use std::collections::BTreeMap;

const NIL: &str = "nil pointer dereference";
/// The known bugs, each with the start of its pages' paths and the parts of their response. All need
/// a member that starts. The resource manager panics before it has chosen a handler.
const KNOWN: [(&str, &str, &[&str]); 2] = [
    ("pd-health-panic", "/pd/api/v1/health", &[NIL, "cluster.GetMembers("]),
    ("pd-resource-page-panic", "/resource-manager/", &[]),
];

#[derive(Clone, Default)]
pub(super) struct CaughtPanics {
    during_starts: u64,
    during_elections: u64,
    /// The first panic of each known bug, and of each page that has another.
    panics: BTreeMap<String, Finding>,
}

impl CaughtPanics {
    pub fn observe(&mut self, event: EventRef<'_>) -> Result<(), MalformedRecord> {
        let Some(PdReads { member, is_starting, responses, panics }) = evidence::read(event)?
        else {
            return Ok(());
        };
        let (count, when) = if is_starting {
            (&mut self.during_starts, "as it started")
        } else {
            (&mut self.during_elections, "while PD had no leader")
        };
        *count = count.saturating_add(responses);
        for (page, response) in panics {
            let Some(message) = caught_panic(500, &response) else { continue };
            let known = KNOWN.iter().find(|(_, own, parts)| {
                is_starting
                    && page.starts_with(own)
                    && parts.iter().all(|part| response.contains(part))
            });
            let cause = known.map(|(bug, ..)| *bug);
            let [member, path, message] = [&member, &page, message].map(quoted);
            let sentence = format!("PD at {member} panicked in GET {path} {when}: {message}");
            let finding = violation(&format!("caught panic in {path}"), sentence);
            self.panics.entry(cause.map_or(page, str::to_owned)).or_insert(Finding {
                severity: Severity::Crash,
                cause: cause.map(str::to_owned),
                ..finding.at(Some(event.time_ns))
            });
        }
        Ok(())
    }

    pub fn finish(self) -> Outcome {
        Outcome::of(self.panics.into_values())
            .covering("reads during a start", self.during_starts)
            .covering("reads without a leader", self.during_elections)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::KNOWN;
    use crate::{
        RunVerdict::{Stuck, Valid},
        checks::tests::samples::{Run, nemesis, pause, traffic},
    };
    use serde_json::{Value, json};

    fn reads(is_starting: bool, panics: &Value) -> Vec<Value> {
        let reads = json!({ "is-starting": is_starting, "responses": 9, "panics": panics });
        nemesis(4, "pd-reads", reads)
    }

    pub(crate) fn known_panic(bug: &str) -> Vec<Value> {
        let (_, page, parts) = KNOWN.iter().find(|it| it.0 == bug).expect(bug);
        reads(true, &json!({ *page: format!("PANIC: {}\n{}", super::NIL, parts.join("\n")) }))
    }

    /// Returns the known bug of each finding of these events, after a fault of this name.
    fn known(fault: &str, events: &[Value]) -> Vec<Option<String>> {
        let mut fault_events = pause(2, 3);
        for event in &mut fault_events {
            event["value"]["name"] = fault.into();
        }
        let verdict = Run::default().with(&traffic()).with(&fault_events).with(events).assess();
        let own = verdict.findings.iter().filter(|it| it.check == "timestamps");
        let known: Vec<_> = own.map(|it| it.known.clone()).collect();
        assert_eq!(verdict.result() == Stuck, !known.is_empty());
        known
    }

    #[test]
    fn responses_without_a_panic_are_only_counted() {
        let verdict = Run::default().with(&traffic()).with(&reads(true, &json!({}))).assess();
        let check = verdict.checks.iter().find(|it| it.check == "timestamps").expect("the check");
        assert_eq!((verdict.result(), check.covered["reads during a start"]), (Valid, 9));
    }

    #[test]
    fn a_caught_panic_is_known_only_by_its_page_and_stack_in_a_start_after_a_fault_of_pd() {
        let (health, bug) = ("/pd/api/v1/health", "pd-health-panic");
        let stack = "PANIC: nil pointer dereference\ncluster.GetMembers(0x0)";
        assert_eq!(known("kill-pd", &known_panic(bug)), [Some(bug.into())]);
        assert_eq!(known("pause-one", &known_panic(bug)), [None]);
        for (is_starting, page, response) in [
            (false, health, stack),
            (true, "/pd/api/v1/members", stack),
            (true, health, "PANIC: nil pointer dereference\ncluster.CheckHealth(0x0)"),
            (true, health, ""),
            (false, "/resource-manager/api/v1/config/groups", ""),
        ] {
            let other = reads(is_starting, &json!({ page: response }));
            assert_eq!(known("kill-pd", &other), [None], "{page} {response}");
        }
    }
}
