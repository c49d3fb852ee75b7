//! [`FaultKind`]: the field `kind` of a stored plan, which names one of the table's first rows.

use crate::FaultSpec;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use std::borrow::Cow;

macro_rules! fault_kinds {
    ($($kind:ident)+) => {
        /// One kind of fault. [`FaultKind::spec`] describes each.
        #[expect(missing_docs, reason = "the specifications describe the variants")]
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(serde::Serialize, serde::Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum FaultKind {
            $($kind,)+
        }

        impl FaultKind {
            /// Every kind, in the order of the table.
            pub const ALL: [Self; [$(Self::$kind),+].len()] = [$(Self::$kind),+];

            /// Returns the definition of the fault.
            pub fn spec(self) -> &'static FaultSpec {
                &FaultSpec::all()[self as usize]
            }
        }
    };
}

// The list is released, so a new row of the table gets no kind.
fault_kinds! {
    PauseOne PauseTwo PauseTwoAny PauseLeader KillOne KillTwo KillAll TransferLeader Replicas
    MoveReplica Split PauseOverlap KillLeaderLast KillFollowers PartitionOne PartitionLeader
    PartitionHalves PartitionRing PartitionBridge PartitionOneWay DelayMessages LoseMessages
    SlowDisk DiskError ClockSkew PausePd KillPd PartitionPd SlowNetwork ClockJump PowerFailure
    HungDisk DiskFull Merge MergeLagging MergeRollback PartitionClient Freeze CpuPressure
    MemoryPressure PausePdLeader KillPdLeader PartitionPdLeader TransferPdLeader AbandonTransaction
    SlowPdDisk HungPdDisk FlipBit Failpoint RollingRestart Compact AddStore DecommissionStore
    ReplaceStore RollingUpgrade
}

impl JsonSchema for FaultKind {
    fn schema_name() -> Cow<'static, str> {
        "FaultKind".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let kinds = Self::ALL.map(Self::spec).map(|it| {
            json_schema!({ "description": it.description, "type": "string", "const": it.name })
        });
        json_schema!({ "description": "One kind of fault.", "oneOf": kinds.as_slice() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plans_and_the_command_line_use_the_same_name() {
        for kind in FaultKind::ALL {
            assert_eq!(serde_json::json!(kind), kind.name());
            assert_eq!(FaultKind::named(kind.name()), Some(kind));
        }
    }

    #[test]
    fn every_fault_can_be_found_by_a_search_and_counted_in_coverage() {
        for spec in FaultKind::ALL.map(FaultKind::spec) {
            assert!(spec.search.weight > 0 && spec.search.guided.1 > 0, "{}", spec.name);
            assert!(!spec.victims.roles().is_empty(), "{}", spec.name);
        }
    }
}
