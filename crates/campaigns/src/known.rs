//! Known issues: violations that are expected on a target, and the plans that show them.
//!
//! In: the settings' `[[known-issues]]`, and the issues of TiKV and its clients that were found
//! with this program. Out: whether all that is wrong in a run is known.
//! A run with one violation that is not known stays invalid.

use checker::{Finding, FindingKind, Validity};
use judge::{
    Judgement,
    anomalies::{Anomalies, AnomalyClass},
    crashes::ServerCrash,
    experiment::Weight,
};
use plan::{
    Plan,
    config::{ClientName, TargetConfig, Transport},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A known issue.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct KnownIssue {
    /// The name in the night's results.
    pub name: String,
    /// The kind of finding; absent = any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<FindingKind>,
    /// A part of the signature or message of a server crash. An issue that has one explains
    /// crashes, and other findings only if it also names their kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crash: Option<String>,
    /// A part of the reason of a violated liveness bound, such as `busy store`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stuck: Option<String>,
    /// The client, as `--client` names it; absent = any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<ClientName>,
    /// A fault that began before it, as `--nemesis` names it; absent = any or none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<String>,
    /// Flags of `test` that show it. Every night runs them once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shown_by: Option<String>,
}

/// The name of the bug in docs/reports/batched-reads.md, and the clients that it takes to show it.
const MERGED_GETS: &str = "merged-gets";
const MERGING_CLIENTS_MIN: u32 = 64;

/// The beginning of the labels of runs that show a known issue.
const LABEL: &str = "known.";

impl KnownIssue {
    /// Returns the label of its own runs.
    pub fn label(&self) -> String {
        format!("{LABEL}{}", self.name)
    }

    /// Returns true if it is told by its findings. Otherwise only its own runs show it.
    fn has_marks(&self) -> bool {
        self.finding.is_some()
            || self.crash.is_some()
            || self.stuck.is_some()
            || self.client.is_some()
            || self.fault.is_some()
    }

    fn explains(&self, finding: &Finding, client: ClientName, judgement: &Judgement) -> bool {
        self.has_marks()
            && self
                .finding
                .map_or(self.crash.is_none() && self.stuck.is_none(), |kind| kind == finding.kind)
            && self.applies_at(finding.invoke_ns, client, judgement)
    }

    fn explains_crash(
        &self,
        crash: &ServerCrash,
        client: ClientName,
        judgement: &Judgement,
    ) -> bool {
        let message = crash.diagnosis.message.as_deref().unwrap_or_default();
        let part = self.crash.as_deref().filter(|part| !part.trim().is_empty());
        part.is_some_and(|part| crash.signature.contains(part) || message.contains(part))
            && self.applies_at(crash.at_ns, client, judgement)
    }

    fn explains_stall(&self, reason: &str, client: ClientName, judgement: &Judgement) -> bool {
        let part = self.stuck.as_deref().filter(|part| !part.trim().is_empty());
        part.is_some_and(|part| reason.contains(part))
            && self.applies_at(u64::MAX, client, judgement)
    }

    /// Returns true if the run has the issue's client, and its fault began by this time.
    fn applies_at(&self, at_ns: u64, client: ClientName, judgement: &Judgement) -> bool {
        let began = |name: &String| {
            judgement.faults.iter().any(|it| it.seen.name == *name && it.seen.begin_ns <= at_ns)
        };
        self.client.is_none_or(|name| name == client) && self.fault.as_ref().is_none_or(began)
    }
}

/// Returns the issues of TiKV and its clients that were found with this program;
/// docs/track-record.md has their evidence.
pub fn track_record() -> Vec<KnownIssue> {
    let shown = |name: &str, flags: &str| KnownIssue {
        name: name.to_owned(),
        shown_by: Some(flags.to_owned()),
        ..KnownIssue::default()
    };
    vec![
        shown(
            "tikv-client-repeats-writes",
            "--workload register --nemesis pause-leader --client tikv-client-stock --time 60",
        ),
        shown(
            "tikv-client-scans",
            "--workload register --nemesis none --client tikv-client-stock --regions 3 --time 20",
        ),
        shown(
            "cas-beside-plain-puts",
            "--workload register --nemesis none --atomic mixed --time 40",
        ),
        // It has no run of its own, since not every real target and machine can lose power.
        KnownIssue {
            name: "pd-leveldb-manifest".into(),
            crash: Some("ErrLevelDBOpen]leveldb: manifest corrupted".into()),
            fault: Some("power-failure".into()),
            ..KnownIssue::default()
        },
        // tikv/tikv#20000: a follower loses the response to a read index request.
        KnownIssue {
            name: "follower-read-index-panic".into(),
            crash: Some("assertion failed: read.read_index.is_some()".into()),
            ..KnownIssue::default()
        },
        // tikv/tikv#19048.
        KnownIssue {
            name: "feed-lock-panic".into(),
            crash: Some("left: MiniLock".into()),
            ..KnownIssue::default()
        },
        // A debug assertion, which release builds lack.
        KnownIssue {
            name: "entry-cache-warm-up-panic".into(),
            crash: Some("entries should not have been fetched".into()),
            ..KnownIssue::default()
        },
    ]
}

/// Returns true if a run was made to have TiKV merge gets beside async commits, and shows only
/// anomalies of transactions. A history cannot show which gets were merged, so other plans that
/// fail in this way are not explained.
fn misses_async_commits(plan: &Plan, judgement: &Judgement) -> bool {
    let (workload, how) = (&plan.config.workload, &plan.config.workload.transactions);
    let is_made_for_it = matches!(plan.config.target, TargetConfig::Binaries(_))
        && workload.transport == Transport::Batch
        && (how.async_commit || how.one_pc)
        && workload.concurrency >= MERGING_CLIENTS_MIN
        && plan.schedule.is_empty();
    is_made_for_it && Anomalies::of(judgement).classes.iter().eq([&AnomalyClass::Transactions])
}

/// Returns the names of the issues that explain all that is wrong in a run; `None` if something
/// else is wrong too. `label` is the run's.
pub fn explained(
    issues: &[KnownIssue],
    label: &str,
    plan: &Plan,
    judgement: &Judgement,
) -> Option<BTreeSet<String>> {
    if let Some(names) = judge::interleavings::only_known(judgement) {
        return Some(names.into_iter().map(str::to_owned).collect());
    } else if judge::interleavings::failures(judgement).next().is_some() {
        return None;
    }
    if misses_async_commits(plan, judgement) {
        return Some([MERGED_GETS.to_owned()].into());
    }
    // These runs restart a crashed store, so its crash does not explain a cluster that stays unhealthy.
    if plan.raft_faults.is_some() && judgement.not_whole.is_some() {
        return None;
    }
    let client = plan.config.workload.client;
    let issue_of_crash = |crash| {
        let issue = issues.iter().find(|issue| issue.explains_crash(crash, client, judgement))?;
        Some(issue.name.clone())
    };
    let stalls = judge::progress::failures(judgement).map(|(check, sentence)| {
        let reason = format!("{check}: {sentence}");
        Some(
            issues
                .iter()
                .find(|issue| issue.explains_stall(&reason, client, judgement))?
                .name
                .clone(),
        )
    });
    let crashes: Vec<_> = judgement.crashes.iter().map(issue_of_crash).chain(stalls).collect();
    let own = issues.iter().find(|issue| issue.label() == label);
    if let Some(own) = own.filter(|issue| !issue.has_marks()) {
        return crashes.into_iter().chain([Some(own.name.clone())]).collect();
    }
    let checked = &judgement.checked;
    let keys: BTreeSet<_> = checked.findings.iter().map(|finding| &finding.key).collect();
    let has_other_failures = !judgement.endless_calls.is_empty()
        || judgement.recovery.iter().any(|it| !it.reasons().is_empty())
        || judgement.transactions.iter().any(|it| it.broken().is_some())
        || checked.validity == Validity::Invalid && checked.findings.is_empty()
        || judgement.parts.is_some()
        || judgement.replicas_differ().is_some()
        || judgement.keys_judged().invalid > keys.len() as u64
        || checked.key_counts.iter().any(|it| !it.missing.is_empty() || !it.unexpected.is_empty())
        || !checked.contradictions.is_empty()
        || checked.transactions.as_ref().is_some_and(|it| it.validity == Validity::Invalid)
        || judgement.experiment.iter().any(|it| it.weight == Weight::Invalid)
        || judgement.timestamps.iter().any(|it| it.broken > 0);
    if has_other_failures || checked.findings.is_empty() && crashes.is_empty() {
        return None;
    }
    let issue_of = |finding| {
        let issue = issues.iter().find(|issue| issue.explains(finding, client, judgement))?;
        Some(issue.name.clone())
    };
    checked.findings.iter().map(issue_of).chain(crashes).collect()
}

/// Returns the names of the track record's crashes and bugs of interleavings, if they are all that
/// is wrong in a run.
pub fn known_crashes(plan: &Plan, judgement: &Judgement) -> Option<String> {
    let names = explained(&track_record(), "", plan, judgement);
    let is_tolerated = judgement.is_only_stuck()
        || plan.interleave.is_some()
        || misses_async_commits(plan, judgement);
    Some(Vec::from_iter(names.filter(|_| is_tolerated)?).join(", "))
}

/// Returns the issues of the track record that match any crash of a run.
pub(crate) fn issues_of_crashes(plan: &Plan, judgement: &Judgement) -> Vec<String> {
    let client = plan.config.workload.client;
    let is_shown = |issue: &KnownIssue| {
        judgement.crashes.iter().any(|crash| issue.explains_crash(crash, client, judgement))
    };
    track_record().into_iter().filter(is_shown).map(|issue| issue.name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn judged(findings: &[(&str, FindingKind)]) -> Judgement {
        let mut judgement = Judgement::of_nothing("a test");
        judgement.validity = Validity::Invalid;
        judgement.checked.validity = Validity::Invalid;
        judgement.checked.findings = findings
            .iter()
            .map(|(key, kind)| {
                serde_json::from_value(serde_json::json!({
                    "kind": kind, "key": key, "invoke_ns": 5, "sentence": "", "operations": [], "faults": []
                }))
                .expect("a finding")
            })
            .collect();
        judgement
    }

    #[test]
    fn a_known_issue_hides_no_other() {
        let issue = KnownIssue {
            name: "late".into(),
            finding: Some(FindingKind::StaleRead),
            client: Some(ClientName::Direct),
            ..KnownIssue::default()
        };
        let plan = |client: ClientName| {
            let mut plan = plan::Plan::draw(plan::config::Config::default()).expect("a plan");
            plan.config.workload.client = client;
            plan
        };
        let issues = std::slice::from_ref(&issue);
        let stale = judged(&[("a", FindingKind::StaleRead), ("b", FindingKind::StaleRead)]);
        let known = explained(issues, "x", &plan(ClientName::Direct), &stale);
        assert_eq!(known, Some(BTreeSet::from(["late".to_owned()])));
        assert_eq!(explained(issues, "x", &plan(ClientName::TikvClient), &stale), None);
        let more = judged(&[("a", FindingKind::StaleRead), ("b", FindingKind::Phantom)]);
        assert_eq!(explained(issues, "x", &plan(ClientName::Direct), &more), None);
        let under = KnownIssue { fault: Some("pause-one".into()), ..issue.clone() };
        assert_eq!(explained(&[under], "x", &plan(ClientName::Direct), &stale), None);
        let mut stuck = stale;
        stuck.checked.findings.clear();
        assert_eq!(explained(issues, "x", &plan(ClientName::Direct), &stuck), None);

        // An issue without marks explains its own runs alone.
        let own = KnownIssue { name: "own".into(), ..KnownIssue::default() };
        assert_eq!(
            explained(std::slice::from_ref(&own), "x", &plan(ClientName::Direct), &more),
            None
        );
        assert!(explained(&[own], "known.own", &plan(ClientName::Direct), &more).is_some());
    }

    #[test]
    fn a_known_crash_is_named_even_beside_a_new_one() {
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        let mut judgement = Judgement::of_nothing("");
        judgement.crashes = ["tikv a.rs: new", "tikv b.rs: entries should not have been fetched"]
            .map(|signature| ServerCrash { signature: signature.into(), ..ServerCrash::default() })
            .into();
        assert_eq!(issues_of_crashes(&plan, &judgement), ["entry-cache-warm-up-panic"]);
    }

    #[test]
    fn a_crash_is_known_only_by_its_signature_and_hides_nothing_else() {
        let plan = Plan::draw(plan::config::Config::default()).expect("a plan");
        let issue = KnownIssue {
            name: "pd".into(),
            crash: Some("manifest".into()),
            ..KnownIssue::default()
        };
        let issues = [issue, KnownIssue { name: "own".into(), ..KnownIssue::default() }];
        let is_known = |label: &str, signature: &str, mut judgement: Judgement| {
            judgement.crashes =
                vec![ServerCrash { signature: signature.into(), ..ServerCrash::default() }];
            explained(&issues, label, &plan, &judgement).is_some()
        };
        assert!(is_known("x", "pd: manifest N", Judgement::of_nothing("")));
        assert!(!is_known("x", "pd: nil pointer", Judgement::of_nothing("")));
        assert!(!is_known("known.own", "pd: nil pointer", Judgement::of_nothing("")));
        assert!(!is_known("x", "pd: manifest N", judged(&[("a", FindingKind::StaleRead)])));
    }
}
