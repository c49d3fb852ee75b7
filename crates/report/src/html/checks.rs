//! The table of a run's checks: what each requires, its result, and how much evidence it had.

use crate::pages::parts::{self, TableColumn::Prose};
use findings::{Coverage, Severity, Status, Topic, excuse::Effect};
use judge::Verdict;
use maud::{Html, html};
use text::words::count;

pub(super) fn html(judged: &Verdict) -> Html {
    let has_untested_bound =
        judged.requests.iter().any(|it| (it.topic, it.result) == (Topic::Bound, Status::NotTested));
    let row = |it: &Coverage| {
        let own = judged.findings.iter().filter(|own| own.check == it.check);
        let result = match own.map(|it| it.severity).min() {
            Some(worst) if worst.is_failure() => "violated",
            Some(Severity::Undecided) => "undecided",
            _ if it.covered.is_empty() => "not checked",
            _ if it.check == "liveness" && has_untested_bound => "held where tested; see Goals",
            _ => "held",
        };
        let covered = it.covered.iter().filter(|_| it.check != judge::checks::promises::END_CHECK);
        let covered = covered.map(|(name, number)| format!("{name}: {}", count(*number)));
        vec![
            it.check.clone(),
            requirement(it),
            result.into(),
            covered.collect::<Vec<_>>().join(", "),
        ]
    };
    let columns = ["Check", "Requirement", "Result", "Evidence, with the load"].map(Prose);
    html! { @if !judged.checks.is_empty() {
        h2 { "Checks" }
        (parts::cards("Checks", &columns, judged.checks.iter().map(row)))
    } (excuses(judged)) }
}

/// The table of the findings that count for less, each with its evidence.
fn excuses(judged: &Verdict) -> Html {
    let mut rows = Vec::new();
    for finding in judged.findings.iter().chain(&judged.excused) {
        for excuse in &finding.excuses {
            let effect = match excuse.effect {
                Effect::Explained => "explained",
                Effect::Doubted => "undecided",
                Effect::Dismissed => "not counted",
            };
            // Only a dismissed finding is not described elsewhere on the page.
            let what = if finding.is_dismissed() { &finding.sentence } else { &finding.name };
            rows.push(vec![
                finding.check.clone(),
                what.clone(),
                effect.into(),
                excuse.evidence.clone(),
            ]);
        }
    }
    let columns = ["Check", "Finding", "Result", "Evidence"].map(Prose);
    html! { @if !rows.is_empty() {
        h2 { "Excused findings" }
        (parts::cards("Excused findings", &columns, rows.into_iter()))
    } }
}

fn requirement(it: &Coverage) -> String {
    match &*it.check {
        "operations" => "Each key is linearizable, and transactions satisfy snapshot isolation.",
        "majority" => "A region without a majority serves no write, and no read after its lease.",
        "processes" => "No server exits unless a fault kills it.",
        "scenario" => "Each step of the scenario has its expected result.",
        "recovery" => "After healing, every region serves and has all its replicas.",
        "timestamps" => "PD's timestamps never repeat or go back.",
        "traffic" => "Enough reads and writes succeed for a verdict.",
        "faults" => "Faults take effect while clients send requests.",
        "key-count" => "All keys are scanned after healing, before and after one more put.",
        "paused-count" => "All keys are scanned during a pause, before and after one more put.",
        "transactions" => "The workload's invariant holds, and every written key is read again.",
        "modes" => "Each requested mode takes effect.",
        "replicas" => "All replicas of a region hold the same data.",
        "interleavings" => "Transactions stay atomic and isolated in each order of requests tried.",
        "raw-sequences" => "Every raw call agrees with a model, through all background work.",
        "admin" => "An operator's change reads back, stays, and changes nothing unrelated.",
        "workload-admin" => "Changes and servers survive restarts and elections in each episode.",
        "raft-faults" => "The stores' messages keep Raft's invariants.",
        "read-paths" => "Each read path returns the data that was committed at its timestamp.",
        "liveness" => "Regions with a majority fail over and recover within their bounds.",
        "audit" => "The healed cluster comes to rest, and keeps the data of earlier rounds.",
        "change-feed" => "The change feed delivers every committed change, and no other.",
        "requests" => "Each fault, operation and read path that was named takes effect.",
        "client" => "The client does not crash, and serves again after healing.",
        "expiry" => "No read returns a value well after its TTL ended.",
        "end" => "The run is not interrupted, and its history is complete.",
        _ => {
            return it
                .obliged
                .as_ref()
                .map_or_else(String::new, |it| format!("The run records {it}."));
        }
    }
    .to_owned()
}
