//! The rules of an episode, such as "delay half of the prewrites".

use super::pick;
use crate::{episode::Fate, search::error_aims::Mishap, testbed::Abilities, trace::Method};
use rand::RngExt;
use rand_chacha::ChaCha8Rng;

/// The requests that rules are about, as often as they should be.
const METHODS: [Method; 16] = {
    use Method::{
        BatchRollback, CheckSecondaryLocks, CheckTxnStatus, Commit, Flush, Get, PessimisticLock,
        PessimisticRollback, Prewrite, ResolveLock,
    };
    [
        Prewrite,
        Prewrite,
        Prewrite,
        Prewrite,
        Prewrite,
        Commit,
        Commit,
        Commit,
        PessimisticLock,
        PessimisticRollback,
        BatchRollback,
        ResolveLock,
        CheckTxnStatus,
        CheckSecondaryLocks,
        Flush,
        Get,
    ]
};

/// What happens to the requests of one kind.
#[derive(Debug, Clone, Copy)]
pub(super) struct Rule {
    pub(super) method: Method,
    pub(super) chance: f64,
    /// `None` if the request only stays at the gate while others pass it.
    pub(super) fate: Option<Fate>,
}

pub(super) fn rule(abilities: &Abilities, rng: &mut ChaCha8Rng) -> Rule {
    use Fate::{ClientDies, Delayed, Lost, ResponseLost};
    let fates = [
        None,
        None,
        None,
        None,
        Some(Delayed),
        Some(Delayed),
        Some(ClientDies),
        Some(ClientDies),
        Some(ResponseLost),
        Some(Lost),
    ];
    let method = pick(rng, &METHODS);
    let fate = if rng.random_bool(if abilities.has_client_program { 0.2 } else { 0.06 }) {
        use Mishap::{GeneralFailure, LateError, RegionError};
        pick(rng, &[GeneralFailure, LateError, RegionError]).draw(method, rng)
    } else {
        pick(rng, &fates)
    };
    Rule { method, chance: pick(rng, &[0.3, 0.5, 0.9]), fate }
}
