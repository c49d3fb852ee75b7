//! Runs the checker on a history's operations.
//!
//! The first reading forgets the calls that are already decided, so that a long history fits into
//! memory. If the checker then needs some of them, they are read again.

use crate::{
    Calls, JudgeError,
    diagnosis::explaining::Gathered,
    input::{Input, Judging},
};
use checker::{Collector, Engine, HistoryVerdict, Options, ProofLine, ReadAgain};
use histories::Source;
use std::{collections::BTreeSet, path::Path};

/// The checker's result.
pub(super) struct Consistency {
    pub checked: HistoryVerdict,
    pub calls: Calls,
}

/// Returns the proof of each key's result, and of that of the transactions. It reads and checks the
/// history once more, and forgets nothing on the way.
pub fn prove(path: &Path, judging: &Judging) -> Result<Vec<ProofLine>, JudgeError> {
    let input = Input { path, judging };
    let source = input.open()?;
    let options = options(judging, &source);
    let history = input.collect(source, Collector::new())?;
    let checked = checker::check(&history, &options);
    Ok(checker::prove(&history, &checked, &options))
}

/// The checker's options for a source. Real time cannot be demanded of a file that has none.
pub(super) fn options(judging: &Judging, source: &Source) -> Options {
    Options { real_time: judging.options.real_time && !source.lacks_real_time(), ..judging.options }
}

/// The collector of the first reading. It forgets calls only if they can be read again, and if the
/// engine allows it.
pub(super) fn collector(input: Input<'_>, source: &mut Source) -> Collector {
    let judging = input.judging;
    let may_forget = input.can_reread() && judging.options.engine == Engine::Auto;
    let collector = match judging.initial.as_ref().and_then(|text| source.initial(text)) {
        Some(initial) => Collector::with_initial(initial),
        None if judging.only_key.is_some() => Collector::of_keys(judging.only_key.clone()),
        None if may_forget => Collector::settling(Collector::HELD_CALLS),
        None => Collector::new(),
    };
    input.prepare(collector.of_shard(judging.shard), source)
}

/// Checks the collected calls. A second reading also fills `gathered`, which saves a third.
pub(super) fn check(
    input: Input<'_>,
    options: &Options,
    collector: Collector,
    gathered: Option<&mut Gathered>,
) -> Result<Consistency, JudgeError> {
    let history = collector.finish();
    let checked = checker::check(&history, options);
    let Some(needed) = history.read_again(&checked, options) else {
        let calls = if history.is_whole() { Calls::of_all_keys(history) } else { Calls::Forgotten };
        return Ok(Consistency { checked, calls });
    };
    drop(history);
    match needed {
        ReadAgain::Keys(keys) => {
            let keys = BTreeSet::from_iter(keys);
            let has_all_invalid = gathered.is_some();
            let history = match gathered {
                Some(gathered) => gathered.read_with(input, &checked, keys.clone())?,
                None => input.collect(input.open()?, Collector::of_keys(keys.clone()))?,
            };
            let mut again = checker::check(&history, options);
            again.keys.retain(|result| keys.contains(&result.key.0));
            again.findings.retain(|finding| keys.contains(&finding.key.0));
            Ok(Consistency {
                checked: checked.with_keys_of(again, options),
                calls: if has_all_invalid {
                    Calls::OfInvalidKeys(history)
                } else {
                    Calls::Forgotten
                },
            })
        }
        ReadAgain::Everything => {
            let collector = Collector::new().of_shard(input.judging.shard);
            let history = input.collect(input.open()?, collector)?;
            let checked = checker::check(&history, options);
            Ok(Consistency { checked, calls: Calls::of_all_keys(history) })
        }
    }
}
