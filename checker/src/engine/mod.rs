//! The engines: each decides whether the calls on one key are linearizable.
//!
//! In: calls in the order of invocation and a budget. Out: a [`KeyResult`]. An engine knows nothing
//! of keys, clients or operations.

mod apart;
mod greedy;
pub(crate) mod porcupine;
mod relaxed;
pub(crate) mod replaced;
mod result;
pub(crate) mod search;
mod simplify;
mod stretches;
pub(crate) mod unique;

use crate::call::{Call, IMPOSSIBLE};
use crate::options::{Budget, Engine};
use crate::verdict::{DecidedBy, Undecided};
pub(crate) use result::{Decision, KeyResult};

/// Decides one key with the given engine.
pub(crate) fn judge(calls: &[Call], engine: Engine, budget: &Budget) -> KeyResult {
    let contradicted = calls.iter().any(|call| call.expects == IMPOSSIBLE);
    match engine {
        Engine::Porcupine => porcupine::judge(calls, budget),
        Engine::Search => search::judge(calls, budget),
        _ if contradicted => {
            KeyResult::new(Decision::NotLinearizable, DecidedBy::NearLinear, calls.len() as u64)
        }
        Engine::Auto if let Some(found) = greedy::judge(calls, budget) => found,
        Engine::Auto => near_linear(calls).unwrap_or_else(|simple| {
            if replaced::seen_by(&simple).is_some() {
                let looked_at = simple.len() as u64;
                return KeyResult::new(Decision::NotLinearizable, DecidedBy::NearLinear, looked_at);
            }
            let refuted = unique::judge(&relaxed::relaxed(&simple))
                .filter(|judgement| judgement.decision == Decision::NotLinearizable);
            refuted.unwrap_or_else(|| stretches::judge(&simple, budget))
        }),
        Engine::NearLinear => near_linear(calls).unwrap_or_else(|_| {
            KeyResult::new(Decision::Unknown(Undecided::NearLinear), DecidedBy::NearLinear, 0)
        }),
    }
}

/// Runs the near-linear check on the calls, or else on the simplified calls. The error holds the
/// simplified calls, which need a search.
fn near_linear(calls: &[Call]) -> Result<KeyResult, Vec<Call>> {
    unique::judge(calls).map_or_else(
        || {
            let simple = apart::distinguished(simplify::simplified(calls));
            unique::judge(&simple).ok_or(simple)
        },
        Ok,
    )
}

#[cfg(test)]
pub(crate) mod amount;
#[cfg(test)]
mod metamorphic;
#[cfg(test)]
pub(crate) mod tests;
