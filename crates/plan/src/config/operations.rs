//! The weights of a workload's operations: `get=8,put=5`.
//!
//! In: weights as the command line or a plan gives them. Out: checked [`OperationWeights`]. An
//! operation that is not named is not drawn.

use super::{AtomicMode, WorkloadName};
use crate::PlanError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// An operation that the workload can generate.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum OperationName {
    /// A read of one key.
    Get,
    /// A write of one key.
    Put,
    /// A write of one key that expires a few seconds later (TTL).
    PutTtl,
    /// A compare-and-swap.
    Cas,
    /// A delete of one key.
    Delete,
    /// A scan over all keys.
    Scan,
    /// A read of several keys, not atomic across keys.
    BatchGet,
    /// A write of several keys, not atomic across keys.
    BatchPut,
    /// A delete of several keys, not atomic across keys.
    BatchDelete,
    /// A delete of a key range, not atomic across keys.
    DeleteRange,
}

/// Relative weights of operations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct OperationWeights(BTreeMap<OperationName, u32>);

/// The largest weight; the sum of such weights does not overflow.
const WEIGHT_MAX: u32 = 1_000_000;

impl OperationName {
    /// Every operation.
    pub const ALL: [Self; 10] = [
        Self::Get,
        Self::Put,
        Self::PutTtl,
        Self::Cas,
        Self::Delete,
        Self::Scan,
        Self::BatchGet,
        Self::BatchPut,
        Self::BatchDelete,
        Self::DeleteRange,
    ];
    /// The operations that read; a workload without any of them tests nothing.
    pub const READS: [Self; 3] = [Self::Get, Self::Scan, Self::BatchGet];
    /// The operations that write values; a workload without any of them tests nothing.
    pub const WRITES: [Self; 4] = [Self::Put, Self::PutTtl, Self::Cas, Self::BatchPut];

    /// The operation's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Get => "get",
            Self::Put => "put",
            Self::PutTtl => "put-ttl",
            Self::Cas => "cas",
            Self::Delete => "delete",
            Self::Scan => "scan",
            Self::BatchGet => "batch-get",
            Self::BatchPut => "batch-put",
            Self::BatchDelete => "batch-delete",
            Self::DeleteRange => "delete-range",
        }
    }

    /// Returns true if the operation is linearizable where writes are made in this mode. TiKV
    /// accepts it in any mode.
    pub fn is_possible(self, atomic: AtomicMode) -> bool {
        match self {
            Self::Cas => atomic != AtomicMode::Off,
            Self::DeleteRange => atomic == AtomicMode::Off,
            _ => true,
        }
    }

    /// The reading effort for a person. A put and a get stand alone; a chain of CAS must be read
    /// whole.
    fn effort(self) -> u32 {
        match self {
            Self::Get | Self::Put => 1,
            Self::PutTtl | Self::Delete | Self::Scan => 2,
            Self::BatchGet | Self::BatchPut | Self::BatchDelete | Self::DeleteRange => 3,
            Self::Cas => 4,
        }
    }
}

impl OperationWeights {
    /// Operations with these weights.
    pub fn new(weights: impl IntoIterator<Item = (OperationName, u32)>) -> Self {
        Self(weights.into_iter().collect())
    }

    /// The weights as the command line gives them; none = the workload's own.
    pub fn given(weights: &[(OperationName, u32)]) -> Option<Self> {
        (!weights.is_empty()).then(|| Self::new(weights.iter().copied()))
    }

    /// Every operation that can be drawn, with its weight.
    pub fn weights(&self) -> Vec<(OperationName, u32)> {
        self.0.iter().map(|(name, weight)| (*name, *weight)).collect()
    }

    /// Returns true if values may be written that are gone a few seconds later.
    pub(crate) fn has_ttl(&self) -> bool {
        self.has(OperationName::PutTtl)
    }

    fn has(&self, name: OperationName) -> bool {
        self.0.get(&name).is_some_and(|weight| *weight > 0)
    }

    /// The reading effort of a history, for shrinking: operations that depend on others, or on
    /// several keys, are harder.
    fn effort(&self) -> u32 {
        self.0.keys().map(|name| name.effort()).sum()
    }

    /// Weights that are easier to read than `now` or a workload's own, the easiest first. All of
    /// them still test something.
    pub fn simpler(now: Option<&Self>) -> Vec<Self> {
        let is_drawn = |name: &OperationName| now.is_none_or(|it| it.0.contains_key(name));
        let plain = [OperationName::Get, OperationName::Put];
        let plain_and = |more: Option<OperationName>| {
            Self::new(plain.into_iter().chain(more).map(|name| (name, 1)))
        };
        let others = OperationName::ALL.into_iter().filter(is_drawn).map(Some);
        let one_fewer = now.into_iter().flat_map(|now| {
            now.0.keys().map(|name| {
                let mut fewer = now.clone();
                fewer.0.remove(name);
                fewer
            })
        });
        let all = std::iter::once(None).chain(others).map(plain_and).chain(one_fewer);
        let effort_now = now.map_or(u32::MAX, Self::effort);
        let mut simpler: Vec<Self> = all
            .filter(|it| it.effort() < effort_now)
            .filter(|it| it.check_by_itself(WorkloadName::Register).is_ok())
            .collect();
        simpler.sort_by_key(Self::effort);
        simpler.dedup();
        simpler
    }

    /// Refuses weights that cannot be drawn in this mode, or that would test nothing.
    pub(super) fn check(
        &self,
        workload: WorkloadName,
        atomic: AtomicMode,
    ) -> Result<(), PlanError> {
        self.check_by_itself(workload)?;
        let drawn = self.0.iter().filter(|(_, weight)| **weight > 0).map(|(name, _)| *name);
        match drawn.into_iter().find(|name| !name.is_possible(atomic)) {
            Some(OperationName::Cas) => Err(PlanError::Config(
                "--atomic off does not support CAS: remove cas from --operations, or use --atomic on".into(),
            )),
            Some(_) => Err(PlanError::Config(
                "--operations delete-range needs --atomic off: it takes no latch, so a concurrent CAS can survive it".into(),
            )),
            None => Ok(()),
        }
    }

    fn check_by_itself(&self, workload: WorkloadName) -> Result<(), PlanError> {
        if !workload.spec().weighted_operations {
            return Err(PlanError::Config(
                "--operations applies only to workload register: the others have fixed operations"
                    .into(),
            ));
        }
        if let Some((name, weight)) = self.0.iter().find(|(_, weight)| **weight > WEIGHT_MAX) {
            let name = name.name();
            return Err(PlanError::Config(format!(
                "--operations {name}={weight} is too large: use weights up to {WEIGHT_MAX}"
            )));
        }
        let any = |names: &[OperationName]| names.iter().any(|name| self.has(*name));
        if !any(&OperationName::READS) {
            return Err(PlanError::Config(
                "--operations reads nothing: add get, scan or batch-get".into(),
            ));
        }
        if !any(&OperationName::WRITES) {
            return Err(PlanError::Config(
                "--operations writes nothing: add put, cas or batch-put".into(),
            ));
        }
        Ok(())
    }
}

impl fmt::Display for OperationWeights {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pairs: Vec<String> =
            self.0.iter().map(|(name, weight)| format!("{}={weight}", name.name())).collect();
        f.write_str(&pairs.join(","))
    }
}

/// Parses `get=8`.
pub fn parse_weight(text: &str) -> Result<(OperationName, u32), String> {
    let (name, weight) = text.split_once('=').unwrap_or((text, "1"));
    let known = || OperationName::ALL.map(OperationName::name).join(", ");
    let name = OperationName::ALL
        .into_iter()
        .find(|it| it.name() == name)
        .ok_or_else(|| format!("unknown operation {name:?}; choose from {}", known()))?;
    let weight = weight
        .parse()
        .map_err(|_| format!("{weight:?} is not a valid weight; use the form get=8,put=5"))?;
    Ok((name, weight))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weights_are_read_and_what_tests_nothing_is_refused() {
        let given = |text: &str| {
            let weights: Result<Vec<_>, _> = text.split(',').map(parse_weight).collect();
            weights.map(OperationWeights::new)
        };
        let check_in =
            |text: &str, atomic| given(text).expect("parses").check(WorkloadName::Register, atomic);
        let check = |text: &str| check_in(text, AtomicMode::On);
        assert_eq!(given("put=5,get").expect("parses").to_string(), "get=1,put=5");
        check("put=5,get").expect("usable");
        check("batch-put=2,batch-get").expect("usable");
        for (text, named) in [("put=5", "reads nothing"), ("get=1,put=0", "writes nothing")] {
            let refused = check(text).expect_err(text);
            assert!(refused.to_string().contains(named), "{refused}");
        }
        for (text, atomic, other, named) in [
            ("get,cas", AtomicMode::Off, AtomicMode::Mixed, "does not support CAS"),
            ("get,put,delete-range", AtomicMode::Mixed, AtomicMode::Off, "needs --atomic off"),
        ] {
            let refused = check_in(text, atomic).expect_err(text);
            assert!(refused.to_string().contains(named), "{refused}");
            check_in(text, other).expect("usable");
        }
        check("get,put-ttl,cas").expect("usable");
        assert!(given("pet=1").expect_err("unknown").contains("choose from get, put"));
        assert!(given("get=x").expect_err("no number").contains("not a valid weight"));
    }

    #[test]
    fn simpler_operations_are_ever_easier_to_read_and_test_something() {
        let describe = |now: Option<&str>| {
            let now = now.map(|text| OperationWeights::new(text.split(',').flat_map(parse_weight)));
            let simpler = OperationWeights::simpler(now.as_ref());
            simpler.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        assert!(describe(Some("get=3,put=1")).is_empty());
        assert_eq!(
            describe(Some("get=2,delete=2,cas=9"))[..2],
            ["get=1,put=1", "get=1,put=1,delete=1"]
        );
        assert_eq!(
            describe(Some("get=3,put=5,scan=2")),
            ["get=1,put=1", "get=3,put=5", "put=5,scan=2"]
        );
        assert_eq!(describe(None)[0], "get=1,put=1");
    }
}
