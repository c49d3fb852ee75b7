//! The settings of workloads whose clients use TiKV's transactions.
//!
//! In: values as the command line gives them. Out: [`TransactionConfig`], or one sentence that says
//! which flag to leave out, where a target or a client has no transactions.

use super::{ApiVersion, AtomicMode, ClientName, TargetConfig, WorkloadConfig, WorkloadName};
use crate::PlanError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The oldest snapshot to read on an attached cluster, well inside TiDB's shortest GC life time.
const ATTACHED_STALENESS_MS_MAX: u32 = 60_000;

/// Transaction settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct TransactionConfig {
    /// How write conflicts are handled.
    pub mode: TransactionMode,
    /// Transactions are committed as soon as all their locks are written.
    #[serde(default)]
    pub async_commit: bool,
    /// Transactions on one region are committed in one phase.
    #[serde(default)]
    pub one_pc: bool,
    /// The largest number of keys that a transaction of `append` or `txn-register` touches.
    pub length_max: u32,
    /// The staleness of read-only transactions, milliseconds; 0 = they read the latest state.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub read_staleness_ms: u32,
    /// Optional behaviour of the direct client.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub features: BTreeSet<TransactionFeature>,
    /// The tester advances the GC safe point, and long-running snapshots read across it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub gc: bool,
}

/// Optional behaviour of the direct client's transactions.
#[derive(
    Debug,
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionFeature {
    /// Pessimistic locks are granted despite newer versions
    FairLocking,
    /// Transactions outlast the TTL of their locks, and extend it
    Heartbeats,
    /// Async and one-phase commits fall back to two phases
    AsyncFallback,
    /// Clients stall until their locks expire, and then continue
    Stalls,
    /// Write requests arrive late, or twice
    LateRequests,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes it so")]
fn is_zero(ms: &u32) -> bool {
    *ms == 0
}

/// The mode of transactions.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionMode {
    /// Conflicts are detected at commit
    Optimistic,
    /// Keys are locked before they are written
    Pessimistic,
    /// Each transaction chooses a mode at random
    #[default]
    Both,
}

impl Default for TransactionConfig {
    fn default() -> Self {
        Self {
            mode: TransactionMode::default(),
            async_commit: false,
            one_pc: false,
            length_max: 4,
            read_staleness_ms: 0,
            features: BTreeSet::new(),
            gc: false,
        }
    }
}

impl TransactionConfig {
    /// The flags that are not at their defaults, apart from `--gc`.
    fn given_flags(&self) -> Vec<&'static str> {
        let usual = Self::default();
        let flags = [
            ("--txn-mode", self.mode != usual.mode),
            ("--async-commit", self.async_commit),
            ("--1pc", self.one_pc),
            ("--max-txn-length", self.length_max != usual.length_max),
            ("--read-staleness", self.read_staleness_ms > 0),
            ("--txn-features", !self.features.is_empty()),
        ];
        flags.into_iter().filter_map(|(flag, is_given)| is_given.then_some(flag)).collect()
    }

    /// Returns the features that can take effect with the other settings on this target.
    pub fn possible_features(&self, target: &TargetConfig) -> BTreeSet<TransactionFeature> {
        let all = <TransactionFeature as clap::ValueEnum>::value_variants().iter().copied();
        all.filter(|feature| self.obstacle(*feature, target).is_none()).collect()
    }

    /// Returns what keeps a feature from taking effect, and the remedy.
    fn obstacle(&self, feature: TransactionFeature, target: &TargetConfig) -> Option<&'static str> {
        let is_embedded = !target.capabilities().real_tikv;
        match feature {
            TransactionFeature::FairLocking if is_embedded => {
                Some("the embedded cluster has no fair-locking: use it with real TiKV")
            }
            TransactionFeature::FairLocking if self.mode == TransactionMode::Optimistic => Some(
                "fair-locking needs pessimistic transactions: use --txn-mode pessimistic or both",
            ),
            TransactionFeature::AsyncFallback if !self.async_commit && !self.one_pc => {
                Some("async-fallback needs --async-commit or --1pc")
            }
            _ => None,
        }
    }

    /// Returns true if nothing was chosen.
    pub(super) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl WorkloadConfig {
    /// Refuses settings that do not go together with transactions, or without them.
    pub(super) fn check_transactions(
        &self,
        target: &TargetConfig,
        api_version: ApiVersion,
    ) -> Result<(), PlanError> {
        let name = self.name.name();
        let refuse = |sentence: String| Err(PlanError::Config(sentence));
        if self.transactions.gc
            && let Some(obstacle) = self.gc_obstacle(target, api_version)
        {
            return refuse(obstacle.into());
        }
        if !self.name.is_transactional() {
            let without_gc = TransactionConfig { gc: false, ..self.transactions.clone() };
            return if without_gc.is_default() {
                self.name.check_keys(self.keys)
            } else {
                let names: Vec<_> = WorkloadName::transactional().map(WorkloadName::name).collect();
                let flags = without_gc.given_flags();
                let apply = if flags.len() == 1 { "applies" } else { "apply" };
                refuse(format!(
                    "{} {apply} to transactions, and workload {name} has none: use one of --workload {}",
                    flags.join(" and "),
                    names.join(", ")
                ))
            };
        }
        let transactions = &self.transactions;
        let obstacle =
            transactions.features.iter().find_map(|it| transactions.obstacle(*it, target));
        let is_direct = self.client == ClientName::Direct;
        // A program reports in its handshake what it supports.
        let may_have_all_steps = is_direct || self.client == ClientName::Command;
        let capabilities = target.capabilities();
        let instead = match () {
            () if capabilities.shared
                && self.transactions.read_staleness_ms > ATTACHED_STALENESS_MS_MAX =>
            {
                "an attached cluster's GC may remove old versions: use --read-staleness up to 60"
            }
            () if self.client == ClientName::TikvClientStock => {
                "only --client tikv-client and direct, and --client-command, support them: use one of these clients"
            }
            () if self.transactions.read_staleness_ms > 0 && !may_have_all_steps => {
                "tikv-client has no historical reads for --read-staleness: use --client direct"
            }
            () if self.lie.is_some() => "--lie applies only to raw operations: omit it",
            () if self.name.spec().needs_direct_client && !may_have_all_steps => {
                "only --client direct and --client-command support all of their steps"
            }
            () if !transactions.features.is_empty() && !is_direct => {
                "--txn-features needs --client direct"
            }
            () if self.atomic != AtomicMode::Off => {
                "--atomic applies only to raw operations: omit it"
            }
            () if self.transactions.length_max == 0 => "--max-txn-length is 0: use 1 or more",
            () => match obstacle {
                Some(obstacle) => obstacle,
                None => return self.name.check_keys(self.keys),
            },
        };
        refuse(format!("--workload {name} uses transactions, and {instead}"))
    }

    /// Returns what keeps `--gc` from taking effect, and the remedy.
    fn gc_obstacle(&self, target: &TargetConfig, api_version: ApiVersion) -> Option<&'static str> {
        let capabilities = target.capabilities();
        Some(match () {
            () if capabilities.shared => {
                "--gc moves the safe point of the whole cluster, so it is not allowed on an attached one"
            }
            () if !capabilities.real_tikv => {
                "the embedded cluster has no GC: use --gc with --target binaries"
            }
            () if !self.name.is_transactional() && api_version != ApiVersion::V2 => {
                "--gc removes old versions, which raw keys have only under API v2: add --api-version 2"
            }
            () => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_attached_cluster_gets_no_gc_of_raw_keys() {
        let mut workload = WorkloadConfig::default();
        workload.transactions.gc = true;
        let checked = workload.check_transactions(&crate::fixtures::attached(), ApiVersion::V2);
        assert!(checked.expect_err("rejected").to_string().contains("not allowed on an attached"));
    }
}
