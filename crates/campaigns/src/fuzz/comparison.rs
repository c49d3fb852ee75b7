//! Compares guided fuzzing with drawing by chance: the clusters' time until a defect is found.
//!
//! In: defects, and seeds, of which each is used both ways. Out: a row of a Markdown table for
//! each defect. A run counts from its history's first event to its last, so loading, healing and
//! counting cost time too. The failing run counts with its plan's time: the wait for a broken
//! cluster is no part of a search. Operations are counted too, since a second holds few or many.

use super::{Fuzzing, guide::Plans};
use crate::{CampaignError, attempts::Attempts};
use checker::Validity;
use judge::RunVerdict;
use std::time::Instant;

/// The clusters' time after which a search gives up.
const GIVES_UP_AFTER_MS: u64 = 900_000;

/// The cost of a search, the failing run included.
#[derive(Debug, Clone, Copy, Default)]
struct Cost {
    ms: u64,
    operations: u64,
    /// True if nothing was found, so that the cost is a lower bound.
    gave_up: bool,
}

/// Searches for each defect by itself, with `seeds` seeds at most, and prints the rows. The time
/// limit of the fuzzing is shared by the defects.
pub fn compare(fuzzing: &Fuzzing, seeds: u64) -> Result<RunVerdict, CampaignError> {
    let attempts = Attempts::new()?;
    text::result("| `--defect` | random | guided | ratio | guided first | ratio of operations |");
    text::result("|---|---|---|---|---|---|");
    let defects = &fuzzing.space.defects;
    let share = fuzzing.time_max.map(|time_max| time_max / (defects.len() as u32).max(1));
    for defect in defects {
        let mut one = fuzzing.clone();
        one.space.defects = vec![defect.clone()];
        let (began, mut pairs) = (Instant::now(), Vec::new());
        for seed in fuzzing.seed..fuzzing.seed.saturating_add(seeds) {
            if share.is_some_and(|share| began.elapsed() >= share) {
                break;
            }
            let [by_chance, guided] = [false, true].map(|it| one.until_found(seed, it, &attempts));
            if attempts.are_interrupted() {
                return Err(run::RunError::Interrupted.into());
            }
            pairs.push([by_chance?, guided?]);
        }
        text::result(row(&defect.to_string(), &pairs));
    }
    Ok(RunVerdict::Valid)
}

impl Fuzzing {
    /// Runs plans until one fails.
    fn until_found(
        &self,
        seed: u64,
        guided: bool,
        attempts: &Attempts,
    ) -> Result<Cost, CampaignError> {
        let fuzzing = Self { seed, runs_max: u64::MAX, ..self.clone() };
        let mut plans = Plans::new(&self.space, fuzzing.seeds(Vec::new()), Vec::new(), guided);
        let mut cost = Cost { gave_up: true, ..Cost::default() };
        while cost.gave_up && cost.ms < GIVES_UP_AFTER_MS && !attempts.are_interrupted() {
            let Some((_, seed, plan)) = plans.take_next()? else { break };
            let attempt = attempts.run_apart(&plan, &self.runs_dir)?;
            let ended_ns =
                attempt.judged.as_ref().ok().and_then(|verdict| verdict.workload.ended_ns);
            cost.operations += attempt.operations();
            cost.gave_up = attempt.validity() != Validity::Invalid;
            cost.ms +=
                ended_ns.filter(|_| cost.gave_up).map_or(plan.config.time_ms, |ns| ns / 1_000_000);
            if let Ok(judgement) = &attempt.judged {
                plans.learn(seed, &plan, judgement);
            }
            attempt.discard();
        }
        Ok(cost)
    }
}

/// The row of a defect: the medians, and how often the guided search was the faster one of a pair.
fn row(defect: &str, pairs: &[[Cost; 2]]) -> String {
    let medians = |of: fn(&Cost) -> u64| {
        [0, 1].map(|way| {
            let mut all: Vec<_> = pairs.iter().map(|it| (it[way].gave_up, of(&it[way]))).collect();
            all.sort_unstable();
            let middle = [all.len().saturating_sub(1) / 2, all.len() / 2];
            let [low, high] = middle.map(|place| all.get(place).copied().unwrap_or((true, 0)));
            (if high.0 { "over " } else { "" }, low.1.midpoint(high.1) as f64)
        })
    };
    let ratio = |[(over, by_chance), guided]: [(&str, f64); 2]| match guided {
        ("", guided) => format!("{over}{:.1}", by_chance / guided),
        _ => "–".to_owned(),
    };
    let times = medians(|it| it.ms);
    let [by_chance, guided] = times.map(|(over, ms)| format!("{over}{:.0} s", ms / 1e3));
    let first = pairs.iter().filter(|[chance, guided]| !guided.gave_up && guided.ms < chance.ms);
    format!(
        "| `{defect}` | {by_chance} | {guided} | {} | {} of {} | {} |",
        ratio(times),
        first.count(),
        pairs.len(),
        ratio(medians(|it| it.operations))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_without_success_is_longer_than_any_other() {
        let found = |s: u64| Cost { ms: s * 1_000, operations: s * s, gave_up: false };
        let never = Cost { gave_up: true, ..found(900) };
        let pairs = [[found(90), found(30)], [never, found(45)], [found(30), found(60)]];
        assert_eq!(row("a", &pairs), "| `a` | 90 s | 45 s | 2.0 | 2 of 3 | 4.0 |");
        let bounded = "| `a` | over 900 s | 90 s | over 10.0 | 1 of 1 | over 100.0 |";
        assert_eq!(row("a", &[[never, found(90)]]), bounded);
        assert_eq!(row("a", &[[found(9), never]]), "| `a` | 9 s | over 900 s | – | 0 of 1 | – |");
    }
}
