//! Judgements of the shards of one history, put together: the judgement of the whole.
//!
//! In: the files that `check --shard I/N --json` printed. Out: one [`Judgement`], equal to that of
//! all keys at once. Each shard read the whole history, so all say the same of traffic and faults,
//! and each has the verdicts on its own keys. A missing shard makes the whole unknown.

use crate::{JudgeError, Judgement, KeysJudged, judgement::read_judgement};
use checker::{Options, Validity, Verdict};
use histories::Shard;
use std::{fs::File, path::PathBuf};

/// Reads the judgements of shards and puts them together.
pub fn merged(files: &[PathBuf], options: &Options) -> Result<Judgement, JudgeError> {
    let read = |path: &PathBuf| {
        let file =
            File::open(path).map_err(|error| JudgeError::UnreadableShard(path.clone(), error))?;
        read_judgement(file).map_err(|error| JudgeError::MalformedShard(path.clone(), error))
    };
    put_together(files.iter().map(read).collect::<Result<_, _>>()?, options)
}

fn put_together(mut shards: Vec<Judgement>, options: &Options) -> Result<Judgement, JudgeError> {
    shards.sort_by_key(|it| it.shard);
    for pair in shards.windows(2) {
        let [one, other] = [&pair[0], &pair[1]];
        if one.shard == other.shard {
            return Err(JudgeError::Shards(format!("shard {} was given twice", one.shard)));
        }
        let of_history = |it: &Judgement| (it.shard.of, it.ended_ns, it.checked.operations);
        if of_history(one) != of_history(other) || one.target != other.target {
            return Err(JudgeError::Shards(format!(
                "shards {} and {} come from different histories",
                one.shard, other.shard
            )));
        }
    }
    let given: Vec<Shard> = shards.iter().map(|it| it.shard).collect();
    let worst = shards.iter().map(|it| it.validity).fold(Validity::Valid, Validity::merge);
    let reasons_of_keys = shards.first().map_or(0, |first| first.checked.reasons.len());
    let places = shards.iter_mut().flat_map(|it| std::mem::take(&mut it.places)).collect();
    let verdicts = shards.iter_mut().map(|it| std::mem::take(&mut it.checked)).collect();
    let Some(first) = shards.into_iter().next() else {
        return Err(JudgeError::Shards("there are no verdicts to merge".into()));
    };
    let checked = Verdict::of_shards(verdicts, options);
    let other_reasons = first.reasons.iter().skip(reasons_of_keys);
    let mut whole = Judgement {
        validity: worst,
        reasons: checked.reasons.iter().chain(other_reasons).cloned().collect(),
        shard: Shard::default(),
        keys_judged: Some(KeysJudged::of(&checked)),
        places,
        checked,
        ..first
    };
    for missing in first.shard.all().filter(|shard| !given.contains(shard)) {
        whole.validity = whole.validity.merge(Validity::Unknown);
        let of = if missing.is_first() { "its keys and the transactions" } else { "its keys" };
        whole.reasons.push(format!("shard {missing} is missing: {of} were not checked"));
    }
    Ok(whole)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Judging, judge};
    use std::path::Path;

    /// Judges a part of a history's keys, with little patience for hard ones.
    fn of_shard(history: &Path, shard: Shard) -> Result<Judgement, JudgeError> {
        let budget = checker::Budget { configurations: 2_000, ..checker::Budget::default() };
        let options = Options { budget, ..Options::default() };
        judge(history, &Judging { options, shard, ..Judging::default() })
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
            let json = |it: &Judgement| serde_json::to_string_pretty(it).expect("JSON");
            assert_eq!(json(&merged), json(&whole), "{}", history.display());
        }
    }

    #[test]
    fn a_missing_shard_leaves_the_whole_unknown() {
        let judgement = |text: &str| Judgement {
            validity: Validity::Valid,
            shard: text.parse().expect("a shard"),
            reasons: Vec::new(),
            ..Judgement::of_nothing("")
        };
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
