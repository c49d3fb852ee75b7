//! Verdicts of the shards of one history, put together: that of the whole.
//!
//! In: the files that `check --shard I/N --json` printed. Out: one [`Verdict`], equal to that of
//! all keys at once. Each shard read the whole history, so all say the same of traffic and faults,
//! and each has the verdicts on its own keys. A missing shard makes the whole unknown.

use crate::{
    JudgeError, Verdict,
    checks::{check::missing, operations, requests},
    verdict::{AnomalyEvidence, ImportNotes},
};
use checker::{HistoryVerdict, Options};
use findings::Finding;
use histories::Shard;
use std::{mem, path::PathBuf};

/// The name of the check that all shards are there.
pub const SHARDS: &str = "shards";

/// Reads the verdicts of shards and puts them together.
pub fn merge(files: &[PathBuf], options: &Options) -> Result<Verdict, JudgeError> {
    let read = |path: &PathBuf| match Verdict::read_named(path) {
        Err(JudgeError::MalformedVerdict(path, why)) => Err(JudgeError::MalformedShard(path, why)),
        read => read,
    };
    put_together(files.iter().map(read).collect::<Result<_, _>>()?, options)
}

fn put_together(mut shards: Vec<Verdict>, options: &Options) -> Result<Verdict, JudgeError> {
    shards.sort_by_key(|verdict| verdict.shard);
    for [one, other] in shards.array_windows() {
        ensure_same_history(one, other)?;
    }
    let given: Vec<Shard> = shards.iter().map(|verdict| verdict.shard).collect();
    let results = shards.iter_mut().map(|verdict| mem::take(&mut verdict.checked)).collect();
    let checked = HistoryVerdict::of_shards(results, options);
    let findings = findings(&shards, &checked);

    let Some(mut whole) = shards.into_iter().reduce(combined) else {
        return Err(JudgeError::Shards("there are no verdicts to merge".into()));
    };
    whole.findings = findings;
    for absent in whole.shard.all().filter(|shard| !given.contains(shard)) {
        let of = if absent.is_first() { "its keys and the transactions" } else { "its keys" };
        let mut finding = missing(format!("shard {absent} is missing: {of} were not checked"));
        finding.check = SHARDS.into();
        whole.findings.push(finding);
    }
    whole.requests = requests::of_shards(whole.requests.iter());
    whole.explanations = explain::of_shards(mem::take(&mut whole.explanations));
    whole.shard = Shard::default();
    whole.set_checked(checked);
    Ok(whole.concluded())
}

fn ensure_same_history(one: &Verdict, other: &Verdict) -> Result<(), JudgeError> {
    if one.shard == other.shard {
        return Err(JudgeError::Shards(format!("shard {} was given twice", one.shard)));
    }
    let is_same = one.shard.of == other.shard.of
        && one.setup.target == other.setup.target
        && one.workload.ended_ns == other.workload.ended_ns
        && one.checked.operations == other.checked.operations;
    if !is_same {
        return Err(JudgeError::Shards(format!(
            "shards {} and {} come from different histories",
            one.shard, other.shard
        )));
    }
    Ok(())
}

/// Adds what only the next shard knows, because it depends on that shard's keys.
fn combined(mut whole: Verdict, next: Verdict) -> Verdict {
    let Verdict {
        requests,
        explanations,
        auxiliary_keys,
        reports,
        evidence: AnomalyEvidence { servers, transactions, raft_episodes },
        import: ImportNotes { assumed, unchecked, places, lacks_times: _, unchecked_reads: _ },
        // Every shard has read all events, so these are the same in each.
        setup: _,
        workload: _,
        nemesis: _,
        cluster: _,
        excused: _,
        checks: _,
        warnings: _,
        parts: _,
        // `put_together` sets these.
        version: _,
        validity: _,
        reasons: _,
        vacuous: _,
        shard: _,
        findings: _,
        keys_judged: _,
        checked: _,
    } = next;
    whole.requests.extend(requests);
    whole.explanations.extend(explanations);
    if let Some(keys) = auxiliary_keys {
        whole.auxiliary_keys = Some(keys.and(whole.auxiliary_keys.unwrap_or_default()));
    }
    if whole.evidence.servers.is_empty() {
        whole.evidence.servers = servers;
    }
    whole.evidence.transactions.extend(transactions);
    // The reports are the same too, but a shard with an anomaly adds its episodes to this one.
    if whole.evidence.raft_episodes.is_empty() && !raft_episodes.is_empty() {
        whole.evidence.raft_episodes = raft_episodes;
        whole.reports.raft_faults = reports.raft_faults;
    }
    add_notes(&mut whole.import.assumed, assumed);
    add_notes(&mut whole.import.unchecked, unchecked);
    whole.import.places.extend(places);
    whole
}

fn add_notes(whole: &mut Vec<String>, notes: Vec<String>) {
    for note in notes {
        if !whole.contains(&note) {
            whole.push(note);
        }
    }
}

/// Returns the findings of the operations on all keys, and every other finding of any shard once.
fn findings(shards: &[Verdict], checked: &HistoryVerdict) -> Vec<Finding> {
    let of_shards = || shards.iter().flat_map(|verdict| &verdict.findings);
    let mut findings = operations::findings(checked);
    for finding in &mut findings {
        let same = of_shards()
            .filter(|other| other.identity == finding.identity && other.name == finding.name);
        // It stands for those of all shards, so it is known only if each of them is.
        if let Some(worst) = same.min_by_key(|other| other.known.is_some()) {
            finding.known.clone_from(&worst.known);
            finding.excuses.clone_from(&worst.excuses);
        }
    }
    let mut others: Vec<&Finding> = Vec::new();
    for shard in shards {
        let is_new = |finding: &&Finding| {
            finding.check != operations::OPERATIONS && !others.contains(finding)
        };
        others.extend(shard.findings.iter().filter(is_new).collect::<Vec<_>>());
    }
    findings.extend(others.into_iter().cloned());
    findings
}

#[cfg(test)]
mod tests {

    use super::*;

    use crate::{Judging, check_history};
    use checker::Validity;
    use std::path::Path;

    /// Judges a part of a history's keys, with little patience for hard ones.
    fn of_shard(history: &Path, shard: Shard) -> Result<Verdict, JudgeError> {
        let budget = checker::Budget { configurations: 2_000, ..checker::Budget::default() };
        let options = Options { budget, ..Options::default() };
        check_history(history, &Judging { options, shard, ..Judging::default() })
    }

    #[test]
    fn shards_together_say_the_same_as_the_whole() {
        let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../histories/corpus");
        let files = std::fs::read_dir(corpus).expect("a folder").flatten().map(|it| it.path());
        let histories: Vec<PathBuf> =
            files.filter(|it| it.extension().is_some_and(|it| it == "jsonl")).collect();
        assert!(histories.len() > 10, "{histories:?}");
        for history in histories {
            let Ok(whole) = of_shard(&history, Shard::default()) else { continue };
            let shards = "1/3".parse::<Shard>().expect("a shard").all();
            let shards = shards.map(|it| of_shard(&history, it).expect("readable")).collect();
            let merged = put_together(shards, &Options::default()).expect("of one history");
            let json = |it: &Verdict| serde_json::to_string_pretty(it).expect("JSON");
            assert_eq!(json(&merged), json(&whole), "{}", history.display());
        }
    }

    #[test]
    fn a_missing_shard_leaves_the_whole_unknown() {
        let judgement =
            |text: &str| Verdict { shard: text.parse().expect("a shard"), ..Verdict::default() };
        let merged = |shards: &[&str]| {
            put_together(shards.iter().map(|it| judgement(it)).collect(), &Options::default())
        };
        assert_eq!(merged(&["2/2", "1/2"]).expect("whole").validity, Validity::Valid);
        let unknown = merged(&["2/2"]).expect("a part");
        assert_eq!(unknown.validity, Validity::Unknown);
        assert_eq!(
            unknown.reasons,
            ["shard 1/2 is missing: its keys and the transactions were not checked"]
        );
        for invalid in [["1/2", "1/2"], ["1/2", "1/3"]] {
            assert!(matches!(merged(&invalid).expect_err("refused"), JudgeError::Shards(..)));
        }
    }
}
