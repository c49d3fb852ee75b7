//! [`FaultKind`]: the macro that defines it from the registry in `families`, and the properties
//! that follow from a fault's specification.

use crate::{
    capability::Capability,
    families::FaultKind,
    spec::{Family, Victim, Victims, VotersLost},
};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use std::borrow::Cow;

/// Defines [`FaultKind`], its list and its specifications from lines of `Variant = SPEC,`.
macro_rules! fault_kinds {
    ($($kind:ident = $spec:path,)+) => {
        /// One kind of fault. [`FaultKind::spec`] describes each.
        #[expect(missing_docs, reason = "the specifications describe the variants")]
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(serde::Serialize, serde::Deserialize)]
        #[serde(rename_all = "kebab-case")]
        pub enum FaultKind {
            $($kind,)+
        }

        impl FaultKind {
            /// Every kind, in the order of the registry.
            pub const ALL: [Self; [$(Self::$kind),+].len()] = [$(Self::$kind),+];

            /// Returns the definition of the fault.
            pub fn spec(self) -> &'static $crate::spec::FaultSpec {
                match self {
                    $(Self::$kind => &$spec,)+
                }
            }
        }
    };
}
pub(crate) use fault_kinds;

impl FaultKind {
    /// Returns the kind with this name, or the one that injects an aimed fault.
    pub fn named(name: &str) -> Option<Self> {
        if name.contains('@') {
            return name.parse().ok().as_ref().map(crate::AimedFault::kind);
        }
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }

    /// Returns every kind, by family. Within a family, those that kill stores come last.
    pub fn by_family() -> Vec<Self> {
        let mut kinds = Self::ALL.to_vec();
        kinds.sort_by_key(|kind| (kind.spec().family, kind.kills()));
        kinds
    }

    /// Returns the name on the command line and in a history.
    pub fn name(self) -> &'static str {
        self.spec().name
    }

    /// Returns the effect on a cluster, as one sentence.
    pub fn effect(self) -> &'static str {
        self.spec().description
    }

    /// Returns the cluster size or workload that it needs, in words; `None` = any.
    pub fn needs(self) -> Option<String> {
        self.spec().needs()
    }

    /// Returns true if the target must have this capability.
    pub fn requires(self, capability: Capability) -> bool {
        self.spec().requires.contains(&capability)
    }

    /// Returns true if it kills stores and restarts them.
    pub fn kills(self) -> bool {
        self.requires(Capability::Kill)
    }

    /// Returns true if it affects PD, and so may disturb the order of timestamps.
    pub fn hurts_timestamps(self) -> bool {
        let spec = self.spec();
        spec.victims.roles().contains(&Victim::Pd) || spec.voters_lost == VotersLost::AllAndPd
    }

    /// Returns true if it needs several PD members.
    pub fn needs_pds(self) -> bool {
        self.spec().topology.pds > 1
    }

    /// Returns true if it changes the clocks of processes.
    pub fn hurts_clocks(self) -> bool {
        self.requires(Capability::Clocks)
    }

    /// Returns true if it is a disk fault.
    pub fn hurts_disks(self) -> bool {
        self.spec().family == Family::Disk
    }

    /// Returns true if stores need cgroups for it, which few users may create.
    pub fn needs_groups(self) -> bool {
        self.requires(Capability::Freezer) || self.requires(Capability::Memory)
    }

    /// Returns true if it affects the connections between stores and PD.
    pub fn hurts_network(self) -> bool {
        self.requires(Capability::Network)
    }

    /// Returns true if it transfers leadership itself, so that each store is hit as a leader.
    pub fn is_choreography(self) -> bool {
        matches!(self.spec().victims, Victims::EachLeader(_))
    }
}

impl JsonSchema for FaultKind {
    fn schema_name() -> Cow<'static, str> {
        "FaultKind".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let kinds = Self::ALL.map(|kind| {
            json_schema!({ "description": kind.effect(), "type": "string", "const": kind.name() })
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
