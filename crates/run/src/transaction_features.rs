//! Maps a plan's features of transactions to the direct client's, and their effects to the history.

use client::direct::{TransactionEffect, TransactionFeatures};
use histories::fault::ModeEffect;
use plan::config::{Config, TransactionFeature, value_name};

/// Returns the features of the plan's transactions.
pub(crate) fn of(config: &Config) -> TransactionFeatures {
    let has = |feature| config.workload.transactions.features.contains(&feature);
    TransactionFeatures {
        fair_locking: has(TransactionFeature::FairLocking),
        heartbeats: has(TransactionFeature::Heartbeats),
        async_fallback: has(TransactionFeature::AsyncFallback),
        stalls: has(TransactionFeature::Stalls),
        late_requests: has(TransactionFeature::LateRequests),
        seed: config.seed,
    }
}

/// Returns how often each feature of the plan took effect.
pub(crate) fn effects(
    config: &Config,
    count: impl Fn(TransactionEffect) -> u64,
) -> Vec<ModeEffect> {
    let mut effects = Vec::new();
    for feature in &config.workload.transactions.features {
        let times = count(match feature {
            TransactionFeature::FairLocking => TransactionEffect::LockedWithConflict,
            TransactionFeature::Heartbeats => TransactionEffect::Heartbeat,
            TransactionFeature::AsyncFallback => TransactionEffect::Fallback,
            TransactionFeature::Stalls => TransactionEffect::Stall,
            TransactionFeature::LateRequests => TransactionEffect::LateRequest,
        });
        let name = format!("--txn-features {}", value_name(feature));
        effects.push(ModeEffect { name, times, tries: None });
        // It needs contention, which not every workload has, so a run may go without it.
        let times = count(TransactionEffect::RolledBackByOther);
        if *feature == TransactionFeature::Stalls && times > 0 {
            let name = "the rollback of a running transaction".into();
            effects.push(ModeEffect { name, times, tries: None });
        }
    }
    effects
}
