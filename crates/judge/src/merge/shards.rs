//! Verdicts of the shards of one history, put together: that of the whole.
//!
//! In: the files that `check --shard I/N --json` printed. Out: one [`Verdict`], equal to that of
//! all keys at once. Each shard read the whole history, so all say the same of traffic and faults,
//! and each has the verdicts on its own keys. A missing shard makes the whole unknown.

use crate::{
    JudgeError, Verdict,
    checks::{check::missing, operations},
    verdict::AuxiliaryKeys,
};
use checker::{HistoryVerdict, Options};
use findings::Finding;
use histories::Shard;
use std::path::PathBuf;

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
    for pair in shards.windows(2) {
        let [one, other] = [&pair[0], &pair[1]];
        if one.shard == other.shard {
            return Err(JudgeError::Shards(format!("shard {} was given twice", one.shard)));
        }
        let of_history = |it: &Verdict| (it.shard.of, it.ended_ns, it.checked.operations);
        if of_history(one) != of_history(other) || one.target != other.target {
            return Err(JudgeError::Shards(format!(
                "shards {} and {} come from different histories",
                one.shard, other.shard
            )));
        }
    }
    let given: Vec<Shard> = shards.iter().map(|verdict| verdict.shard).collect();
    let places = shards.iter().flat_map(|it| it.places.clone()).collect();
    let verdicts = shards.iter_mut().map(|it| std::mem::take(&mut it.checked)).collect();
    let checked = HistoryVerdict::of_shards(verdicts, options);
    let explanations = shards.iter().flat_map(|it| it.explanations.clone()).collect();
    let findings = findings(&shards, &checked);
    let requests = crate::checks::requests::of_shards(shards.iter().flat_map(|it| &it.requests));
    let auxiliary_keys =
        shards.iter().filter_map(|it| it.auxiliary_keys).reduce(AuxiliaryKeys::and);
    let Some(first) = shards.first().cloned() else {
        return Err(JudgeError::Shards("there are no verdicts to merge".into()));
    };
    let mut whole = Verdict { places, findings, requests, auxiliary_keys, ..first };
    // Only a shard with an anomaly has traced it to episodes.
    if let Some(traced) = shards.into_iter().find(|shard| !shard.raft_episodes.is_empty()) {
        whole.raft_episodes = traced.raft_episodes;
        whole.raft_faults = traced.raft_faults;
    }
    for absent in whole.shard.all().filter(|shard| !given.contains(shard)) {
        let of = if absent.is_first() { "its keys and the transactions" } else { "its keys" };
        let mut finding = missing(format!("shard {absent} is missing: {of} were not checked"));
        finding.check = SHARDS.into();
        whole.findings.push(finding);
    }
    whole.explanations = explain::of_shards(explanations);
    whole.shard = Shard::default();
    whole.set_checked(checked);
    Ok(whole.concluded())
}

/// Returns the findings of the operations on all keys, and every other finding of any shard once.
fn findings(shards: &[Verdict], checked: &HistoryVerdict) -> Vec<Finding> {
    let of_shards = || shards.iter().flat_map(|verdict| &verdict.findings);
    let mut findings = operations::findings(checked);
    for finding in &mut findings {
        let same =
            of_shards().filter(|it| it.identity == finding.identity && it.name == finding.name);
        // It stands for those of all shards, so it is known only if each of them is.
        if let Some(worst) = same.min_by_key(|it| it.known.is_some()) {
            finding.known.clone_from(&worst.known);
            finding.excuses.clone_from(&worst.excuses);
        }
    }
    let mut others: Vec<&Finding> = Vec::new();
    for shard in shards {
        let is_new = |it: &&Finding| it.check != crate::OPERATIONS && !others.contains(it);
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
