//! Finds calls that the client under test does not end, although the cluster serves others.
//!
//! In: the history's header, the clients' events, and the faults. Out: [`EndlessCalls`] for each
//! kind of operation that the client could not do on a cluster at peace. A single late answer may
//! be the machine's fault, so a kind counts only if more of its calls were late at peace than
//! succeeded in the whole run. Only clients that are tested themselves are judged by this.

use evidence::Header;
use histories::{EventRef, Operation, OperationRef, OutcomeRef, Process, WhatRef, jsonl::Text};
use plan::config::ClientName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

use crate::measurements::{
    fault_effect::FaultJudged,
    traffic::{Window, awake::Suspensions},
};

/// The clients that are tested together with the cluster.
const TESTED: [ClientName; 2] = [ClientName::TikvClientStock, ClientName::Command];
/// The fewest late calls of a kind that count.
const CALLS_MIN: u64 = 3;
/// The fewest operations of others that succeed while a call is late.
const OTHERS_MIN: u64 = 20;
/// The time that a cluster needs after a fault, nanoseconds.
const RECOVERY_NS: u64 = 3_000_000_000;
/// The most late calls that are kept.
const KEPT_MAX: usize = 10_000;

/// The calls of a kind that did not end within their deadline on a cluster at peace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct EndlessCalls {
    /// The kind of operation; of a scan also its end.
    pub operation: String,
    /// True for any kind of scan. Verdicts do not store it.
    #[serde(skip)]
    pub(crate) is_scan: bool,
    /// The number of calls.
    pub calls: u64,
    /// The number of calls of the kind that succeeded in the whole run.
    pub succeeded: u64,
    /// The fewest operations of others that succeeded while one of the calls waited.
    pub others: u64,
    /// The deadline, milliseconds.
    pub(crate) deadline_ms: u64,
}

impl EndlessCalls {
    /// The finding in a sentence, as a reason of the verdict.
    pub fn reason(&self) -> String {
        let Self { operation, calls, succeeded, others, deadline_ms, .. } = self;
        format!(
            "liveness: {calls} calls of {operation} did not complete within {:.1} s, although no \
             fault was active and at least {others} other operations succeeded during each; \
             {succeeded} succeeded in the whole run",
            *deadline_ms as f64 / 1e3
        )
    }
}

/// A call that waited and did not succeed.
#[derive(Debug, Clone)]
struct LateCall {
    operation: String,
    is_scan: bool,
    begin_ns: u64,
    end_ns: u64,
    others: u64,
}

/// Finds such calls in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct EndlessFinder {
    deadline_ms: u64,
    /// The begin of each client's open call, and the number of successes until then.
    open: BTreeMap<u64, (u64, u64)>,
    successes: u64,
    succeeded: BTreeMap<String, u64>,
    late: Vec<LateCall>,
    suspensions: Suspensions,
}

impl EndlessFinder {
    /// A finder for a run whose client is tested itself; `None` for all others.
    pub fn of(header: &Header) -> Option<Self> {
        let client = header.client.get()?;
        let deadline_ms = *header.op_timeout_ms.get()?;
        TESTED.contains(client).then(|| Self { deadline_ms, ..Self::default() })
    }

    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        self.suspensions.observe(event);
        let Process::Client(client) = event.process else { return };
        match event.what {
            WhatRef::Invoke(_) => {
                self.open.insert(client, (event.time_ns, self.successes));
            }
            WhatRef::Complete(operation, outcome) => {
                let Some((begin_ns, before)) = self.open.remove(&client) else { return };
                let is_scan = matches!(operation, OperationRef::Other(Operation::Scan { .. }));
                let (operation, end_ns) = (kind(operation), event.time_ns);
                if matches!(outcome, OutcomeRef::Ok(_)) {
                    self.successes += 1;
                    *self.succeeded.entry(operation).or_default() += 1;
                } else if end_ns.saturating_sub(begin_ns)
                    >= self.deadline_ms.saturating_mul(1_000_000)
                    && self.late.len() < KEPT_MAX
                {
                    let others = self.successes - before;
                    self.late.push(LateCall { operation, is_scan, begin_ns, end_ns, others });
                }
            }
            WhatRef::FaultInvoke(_) | WhatRef::FaultComplete(_) => {}
        }
    }

    /// The findings, by kind of operation.
    pub fn finish(self, faults: &[FaultJudged]) -> Vec<EndlessCalls> {
        let at_peace = |call: &&LateCall| {
            let touches = |fault: &FaultJudged| {
                let recovered_ns = fault.seen.settled_ns().saturating_add(RECOVERY_NS);
                fault.seen.begin_ns <= call.end_ns && call.begin_ns <= recovered_ns
            };
            let begin_ns = call.begin_ns.saturating_sub(RECOVERY_NS);
            call.others >= OTHERS_MIN
                && !faults.iter().any(touches)
                && self.suspensions.within(Window { begin_ns, end_ns: call.end_ns }) == 0
        };
        let mut found: BTreeMap<&String, EndlessCalls> = BTreeMap::new();
        for call in self.late.iter().filter(at_peace) {
            let of_kind = found.entry(&call.operation).or_insert_with(|| EndlessCalls {
                operation: call.operation.clone(),
                is_scan: call.is_scan,
                calls: 0,
                succeeded: self.succeeded.get(&call.operation).copied().unwrap_or_default(),
                others: call.others,
                deadline_ms: self.deadline_ms,
            });
            of_kind.calls += 1;
            of_kind.others = of_kind.others.min(call.others);
        }
        let counts = |it: &EndlessCalls| it.calls >= CALLS_MIN && it.calls > it.succeeded;
        found.into_values().filter(counts).collect()
    }
}

/// The kind of an operation. Clients treat scans differently by their ends.
fn kind(operation: OperationRef<'_>) -> String {
    match operation {
        OperationRef::Other(Operation::Scan { end: Some(end), .. }) => {
            format!("scan up to {}", Text(end.clone()))
        }
        OperationRef::Other(Operation::Scan { end: None, .. }) => "unbounded scan".to_owned(),
        operation => operation.name().to_owned(),
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use crate::{Judging, RunVerdict, Verdict, check_history};
    use std::fmt::Write;

    /// Judges a run in which client 0 scans and each scan ends after its deadline of a second,
    /// while client 1 puts all the time. `faults` are the first lines.
    pub fn judged(client: &str, scans: u64, faults: &[&str]) -> Verdict {
        let mut text = format!(
            r#"{{"format":"jepsen-tikv history","version":1,"client":"{client}","op-timeout-ms":1000}}"#
        );
        for fault in faults {
            text.push('\n');
            text.push_str(fault);
        }
        let mut index = faults.len();
        let mut line = |time: u64, process: u64, rest: &str| {
            let _ = write!(
                text,
                "\n{{\"index\":{index},\"time\":{time},\"process\":{process},{rest}}}"
            );
            index += 1;
        };
        let scan = r#""f":"scan","key":null,"value":{"start":"","end":null,"limit":9,"reverse":false,"key_only":false}"#;
        for number in 0..scans {
            let begin = number * 2_000_000_000;
            line(begin, 0, &format!(r#""type":"invoke",{scan}"#));
            for put in 0..30 {
                let at = begin + put * 1_000_000 + 1;
                let value = format!(r#""f":"put","key":"a","value":"{number}-{put}""#);
                line(at, 1, &format!(r#""type":"invoke",{value}"#));
                line(at + 1, 1, &format!(r#""type":"ok",{value}"#));
            }
            for kind in ["invoke", "ok"] {
                let get = format!(r#""type":"{kind}","f":"get","key":"b","value":null"#);
                line(begin + 500_000_000, 1, &get);
            }
            line(begin + 1_000_000_000, 0, &format!(r#""type":"fail",{scan}"#));
        }
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(file.path(), text + "\n").expect("written");
        check_history(file.path(), &Judging::default()).expect("well formed")
    }

    #[test]
    fn a_client_that_does_not_end_its_scans_is_stuck_and_a_late_one_is_not() {
        let stuck = judged("tikv-client-stock", 3, &[]);
        assert_eq!(stuck.result(), RunVerdict::Stuck, "{:?}", stuck.reasons);
        assert!(
            stuck.reasons[0].contains("3 calls of unbounded scan did not complete within 1.0 s"),
            "{:?}",
            stuck.reasons
        );
        assert_eq!(judged("tikv-client-stock", 2, &[]).result(), RunVerdict::Valid);
        assert_eq!(judged("direct", 3, &[]).result(), RunVerdict::Valid);
    }

    #[test]
    fn a_call_that_waits_for_a_paused_store_is_nobodys_fault() {
        let pause = [
            r#"{"index":0,"time":0,"process":"nemesis","type":"invoke","f":"pause","value":{"region":1,"stores":[{"id":1,"address":"a:1","pid":1,"role":"leader"}],"length_ms":9000,"fault":0,"name":"pause-one"}}"#,
            r#"{"index":1,"time":0,"process":"nemesis","type":"info","f":"pause","value":{"stores":[{"id":1,"pid":1,"state":"stopped"}],"fault":0}}"#,
        ];
        assert_eq!(judged("tikv-client-stock", 3, &pause).result(), RunVerdict::Valid);
    }
}
