//! What a run with `pause-two` showed while stores were paused, and what it could not show.

use crate::terminal::{figures::counted, frame::EndingRow};
use checker::Validity;
use judge::{Verdict, checks::promises::PAUSED_COUNT};
use plan::{Fault, Verb, Who};
use text::words::{count, listed};

/// Returns the counts of the keys after healing, and during a pause if the run has those.
pub(crate) fn key_counts(judged: &Verdict) -> Option<EndingRow> {
    let words =
        |(before, after)| format!("{}, then {} after one more put", count(before), count(after));
    let healed = judged.reports.key_counts.before.zip(judged.reports.key_counts.after);
    let check = judged.checks.iter().find(|it| it.check == PAUSED_COUNT);
    // The parts of a long run add up their figures.
    let figure = |name| check.filter(|_| judged.parts.is_none())?.covered.get(name).copied();
    let (Some(paused), Some(stores)) =
        (figure("keys-before").zip(figure("keys-after")), figure("paused-stores"))
    else {
        return Some(EndingRow::prose("keys", words(healed?)));
    };
    let later = match healed {
        Some(counts) if counts == paused => "; the same after healing".into(),
        Some((before, after)) => format!("; {} and {} after healing", count(before), count(after)),
        None => String::new(),
    };
    let text = format!("{}, with {} paused{later}", words(paused), counted(stores, "store"));
    Some(EndingRow::prose("keys", text))
}

/// Says how many requests met a region without a majority, if none of them succeeded.
pub(crate) fn majority(judged: &Verdict) -> Option<EndingRow> {
    let name = judge::checks::majority::NAME;
    let Some(check) = judged.checks.iter().find(|it| it.check == name) else {
        // The runs of earlier releases have no goal that would say so.
        let is_unlisted = judged.requests.iter().all(|it| it.name != name)
            && judged.validity == Validity::Valid
            && judged.confirmed_faults().any(|it| it.seen.leaves_majority() == Some(false));
        return is_unlisted
            .then(|| EndingRow::prose(name, "not tested, although a fault took a majority down"));
    };
    let summary = judge::checks::majority::summary(&check.covered)?;
    judged.findings.iter().all(|it| it.check != name).then(|| EndingRow::prose(name, summary))
}

/// Says which operations of a passing standard test met a paused leader that had been replaced.
pub(crate) fn former_leaders(judged: &Verdict) -> Option<EndingRow> {
    use judge::checks::former_leaders::{NAME, OPERATIONS};
    let check = judged.checks.iter().find(|it| it.check == NAME)?;
    let names = |were_sent| -> Vec<String> {
        let chosen =
            OPERATIONS.into_iter().filter(|it| check.covered.contains_key(*it) == were_sent);
        chosen.map(String::from).collect()
    };
    let requests = counted(check.covered.values().sum(), "request");
    let lacking = match names(false) {
        all_met if all_met.is_empty() => String::new(),
        others => format!("; not tested there: {}", others.join(", ")),
    };
    let text = format!("{requests} reached a former leader: {}{lacking}", names(true).join(", "));
    let is_standard_test = judged.checks.iter().any(|it| it.check == PAUSED_COUNT);
    (is_standard_test && judged.validity == Validity::Valid)
        .then(|| EndingRow::prose("deposed", text))
}

/// Names the parts of the standard test that a passing run with `pause-two` lacks.
pub(crate) fn limits(judged: &Verdict) -> Option<EndingRow> {
    let is_pair = |it: Fault| it.is(Verb::Pause, Who::TwoFollowers);
    let is_change = |it: Fault| matches!(it.action, Verb::MaxReplicas { .. } | Verb::MoveReplica);
    let faults = || judged.confirmed_faults().map(|it| &it.seen);
    let pairs = || faults().filter(|it| it.requested().is_some_and(is_pair));
    let is_requested =
        judged.setup.requested_faults.iter().any(|it| Fault::named(it).is_some_and(is_pair));
    if !is_requested || judged.validity != Validity::Valid {
        return None;
    }
    let parts = [
        ("service with two stores paused", pairs().any(|it| it.leaves_majority() != Some(false))),
        ("a paused leader", faults().any(|it| it.hit_leader)),
        ("replica changes", faults().any(|it| it.requested().is_some_and(is_change))),
    ];
    let lacking: Vec<String> = parts.iter().filter(|it| !it.1).map(|it| it.0.into()).collect();
    let text = format!(
        "this run could not show {}; `jepsen-tikv test --time 300` does on a cluster that it starts, \
         and `--nemesis replicas,pause-two,pause-leader` on any with two spare stores",
        listed(&lacking)
    );
    (!lacking.is_empty()).then(|| EndingRow::prose("note", text))
}
