//! The client under test must not crash, and must serve again after healing.
//!
//! A run whose header has [`FIELD`] records one nemesis event of that name, whose value is a
//! [`ClientReport`].

use crate::{
    checks::check::{Check, Facts, Outcome, announced, missing, vacuous},
    excuses::{Claim, Premise},
};
use findings::{Finding, Kind, Requested, Severity, Status, Topic};
use histories::{EventRef, FaultEvent, Header, What, WhatRef};
use serde::{Deserialize, Serialize};

/// The name of the check and of its result.
pub const NAME: &str = "client";
/// The header field that promises the report, and the name of its event.
pub const FIELD: &str = crate::measurements::traffic::PROBE;

/// What a run saw of its client.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ClientReport {
    /// The client, such as `tikv-client`.
    pub client: String,
    /// How it did after healing.
    pub recovery: Recovery,
    /// The unrequested exits of its processes.
    #[serde(default)]
    pub exits: Vec<ClientExit>,
    /// The operations and arguments that were left out because the client does not declare them.
    #[serde(default)]
    pub lacking: Vec<String>,
    /// What was wrong with the first response that broke the protocol.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub malformed: Option<String>,
}

/// How a client did after healing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
pub enum Recovery {
    /// The cluster did not serve the tester's own client either.
    #[default]
    ClusterDown,
    /// No request had succeeded before.
    NeverServed,
    /// Every instance completed every kind of request that had succeeded before.
    Served,
    /// Some instances kept failing a request that the tester's own client completed.
    Failing {
        /// Their number.
        failing: usize,
        /// The number of all instances.
        instances: usize,
        /// The kind of request that the first of them failed.
        request: String,
        /// Its last error.
        error: String,
        /// For how long it failed.
        waited_s: u64,
    },
    /// Some processes never responded to a request.
    Hanging {
        /// Their number.
        processes: usize,
        /// For how long the cluster served meanwhile.
        waited_s: u64,
    },
}

/// The processes of a client program that exited with one status.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ClientExit {
    /// The status, such as `exit status: 1`.
    pub status: String,
    /// True if it is that of a signal from outside, such as the OOM killer's.
    pub killed: bool,
    /// The number of processes.
    pub count: u64,
    /// The time of the first exit.
    pub at_ns: u64,
    /// The end of the program's stderr at that time.
    pub stderr: Vec<String>,
}

impl ClientReport {
    /// The event that precedes the requests of the probe.
    pub fn invocation() -> What {
        What::FaultInvoke(FaultEvent::read(FIELD.to_owned(), serde_json::json!({})))
    }

    /// The event that records it.
    pub fn completion(&self) -> What {
        let value = serde_json::to_value(self).unwrap_or_default();
        What::FaultComplete(FaultEvent::read(FIELD.to_owned(), value))
    }

    fn of_exit(&self, exit: &ClientExit) -> Finding {
        let (client, ClientExit { status, count, .. }) = (&self.client, exit);
        let (kind, name, verb) = if exit.killed {
            (Kind::Inconclusive, "killed client", "was killed from outside")
        } else {
            (Kind::Crash, "client crash", "crashed")
        };
        let times = if *count == 1 { "once".to_owned() } else { format!("{count} times") };
        Finding::new(kind, name, format!("{client} {verb} {times} ({status})"))
            .distinguished_by(&format!("client program: {status}"))
            .at(Some(exit.at_ns))
            .shown_by(exit.stderr.clone())
    }

    fn stall(&self, recorded_ns: u64) -> Option<Claim> {
        let (what, waited_s, error) = match &self.recovery {
            Recovery::Failing { failing, instances, request, error, waited_s } => {
                let what = format!("{failing} of {instances} instances failed every {request}");
                (what, waited_s, Some(format!("last error: {error}")))
            }
            Recovery::Hanging { processes, waited_s } => {
                (format!("{processes} of its processes did not respond"), waited_s, None)
            }
            _ => return None,
        };
        let sentence = format!("{} did not serve again after healing", self.client);
        let what = format!("{what} for {waited_s} s, while the tester's own client was served");
        let evidence = [what].into_iter().chain(error).collect();
        let finding =
            Finding::new(Kind::Stall, NAME, sentence).distinguished_by(NAME).shown_by(evidence);
        Some(Claim::new(
            finding,
            [Premise::waited(waited_s.saturating_mul(1_000_000_000), recorded_ns)],
        ))
    }
}

/// Finds the report, and turns it into findings.
#[derive(Clone, Default)]
pub(crate) struct ClientCheck {
    report: Option<ClientReport>,
    recorded_ns: u64,
}

impl Check for ClientCheck {
    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, FIELD, "the client's recovery after healing")
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        if let WhatRef::FaultComplete(it) = event.what
            && it.step.name() == FIELD
        {
            let report = ClientReport::deserialize(it.value());
            self.recorded_ns = event.time_ns;
            self.report =
                Some(report.map_err(|it| format!("event {}: {FIELD}: {it}", event.index))?);
        }
        Ok(())
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(self.clone()))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let result = |status, detail: &str| Requested::new(Topic::Setting, NAME, status, detail);
        let Some(report) = &self.report else {
            let absent = |_| result(Status::NotTested, "its recovery was not recorded");
            let results = Vec::from_iter(self.obliged(facts.header).map(absent));
            return Outcome { results, ..Outcome::default() };
        };
        let exits = report.exits.iter().map(|it| Claim::from(report.of_exit(it)));
        let mut outcome =
            Outcome::claiming(exits.chain(report.stall(self.recorded_ns))).covering("clients", 1);
        let worst = outcome.claims.iter().map(|it| &it.finding).min_by_key(|it| it.severity);
        let own = match (worst.map(|it| it.kind), &report.recovery) {
            (Some(Kind::Crash), _) => result(Status::Failed, "crashed"),
            (Some(Kind::Stall), _) => result(Status::Failed, "did not serve again after healing"),
            (Some(_), _) => result(Status::NotTested, "it was killed from outside"),
            (None, Recovery::Served) => result(Status::Passed, "served again after healing"),
            (None, Recovery::NeverServed) => {
                result(Status::NotTested, "none of its requests succeeded")
            }
            (None, _) => result(Status::NotTested, "the cluster did not serve after healing"),
        };
        if own.result == Status::NotTested && worst.is_none() {
            let sentence = format!("{} was not tested: {}", report.client, own.detail);
            // Usually an earlier check has found the cause.
            outcome.claims.push(match report.recovery {
                Recovery::NeverServed => Claim::new(
                    vacuous(sentence),
                    [Premise::NoFinding(|it| it.severity != Severity::Leak)],
                ),
                _ => Claim::new(
                    Finding::new(Kind::Inconclusive, "untested client", sentence),
                    [Premise::NoFinding(can_stop_service)],
                ),
            });
        }
        // Such a response may have been a wrong one.
        outcome.findings.extend(
            report
                .malformed
                .iter()
                .map(|why| missing(format!("{} broke the protocol: {why}", report.client))),
        );
        outcome.results.push(own);
        outcome.results.extend(report.lacking.iter().map(|name| {
            let reason = "the client program does not support it";
            Requested::new(Topic::Operation, name, Status::NotTested, reason)
        }));
        outcome
    }
}

/// A wrong response is no reason for a cluster not to serve, but a store that diverges exits.
fn can_stop_service(it: &Finding) -> bool {
    match it.severity {
        Severity::WrongData | Severity::Leak => it.check == super::exits::NAME,
        _ => it.kind != Kind::Vacuous,
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        RunVerdict::{Stuck, Unknown, Valid},
        checks::tests::samples::{Run, nemesis, traffic},
    };
    use findings::Status::{Failed, NotTested, Passed};
    use serde_json::json;

    #[test]
    fn only_a_client_that_served_and_never_exited_passes() {
        let failing =
            json!({ "failing": 1, "instances": 4, "request": "put", "error": "", "waited-s": 60 });
        for (recovery, exits, expected) in [
            (json!("served"), json!([]), (Valid, Passed)),
            (json!("served"), json!([{ "count": 2 }]), (Stuck, Failed)),
            (json!("served"), json!([{ "killed": true }]), (Unknown, NotTested)),
            (json!("cluster-down"), json!([]), (Unknown, NotTested)),
            (json!("cluster-down"), json!([{ "count": 1 }]), (Stuck, Failed)),
            (json!("never-served"), json!([]), (Unknown, NotTested)),
            (json!({ "failing": failing }), json!([{ "killed": true }]), (Stuck, Failed)),
        ] {
            let report = json!({ "client": "c", "recovery": recovery, "exits": exits });
            let events = nemesis(9, super::FIELD, report.clone());
            let assessed = Run::new(json!({}), &[&traffic(), &events]).assess();
            let own = assessed.requests.iter().find(|it| it.name == super::NAME);
            assert_eq!((assessed.result(), own.expect("a result").result), expected, "{report}");
        }
    }
}
