//! Assigns defects to stores: `NAME[@STORE[+STORE]...]`, stores by their number in the order of
//! their start.
//!
//! In: specifications as the command line gives them. Out: the defects of one store, or one
//! sentence that says what is wrong with them. The number is that of the process's name, `store-3`:
//! PD assigns the ids, which are not known before.
//!
//! [`DefectSpec`] and the types that hold it were released without room for a [`LaterDefect`]. So in
//! memory such a defect is a placeholder, and a first store number that no cluster has. Only this
//! module knows that: flags and files have the defect's own name.

use super::ClusterShape;
use crate::PlanError;
use cluster_settings::{
    defects::Defect,
    later_defects::{AnyDefect, LaterDefect},
    read_mode::ReadMode,
};
use nemesis::did_you_mean;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// The field `defect` of a later defect. It needs neither leases nor transactions.
const PLACEHOLDER: Defect = Defect::AckBeforeCommit;

/// One defect, and the stores that have it. Flags and files write it as `stale-read@1+3`.
///
/// If [`Defect`] has no variant for the defect, the fields are opaque: use the text form.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct DefectSpec {
    /// The defect.
    pub defect: Defect,
    /// The stores' numbers from 1; empty = every store.
    pub stores: Vec<u32>,
}

impl DefectSpec {
    /// Parses the values of `--defect`.
    pub fn parse_all(texts: &[impl AsRef<str>]) -> Result<Vec<Self>, PlanError> {
        texts.iter().map(|text| text.as_ref().parse()).collect()
    }

    fn new(defect: AnyDefect, stores: Vec<u32>) -> Self {
        match defect {
            AnyDefect::Released(defect) => Self { defect, stores },
            AnyDefect::Later(later) => {
                Self { defect: PLACEHOLDER, stores: [vec![marker(later)], stores].concat() }
            }
        }
    }

    fn later(&self) -> Option<LaterDefect> {
        let first = self.stores.first().filter(|_| self.defect == PLACEHOLDER)?;
        marked_by(*first)
    }

    fn name(&self) -> &'static str {
        self.later().map_or(self.defect.name(), LaterDefect::name)
    }

    fn numbers(&self) -> &[u32] {
        &self.stores[usize::from(self.later().is_some())..]
    }

    fn is_on(&self, number: u32) -> bool {
        self.numbers().is_empty() || self.numbers().contains(&number)
    }
}

fn marker(defect: LaterDefect) -> u32 {
    u32::MAX - defect as u32
}

fn marked_by(number: u32) -> Option<LaterDefect> {
    LaterDefect::every().find(|defect| marker(*defect) == number)
}

impl FromStr for DefectSpec {
    type Err = PlanError;

    fn from_str(text: &str) -> Result<Self, PlanError> {
        let (name, numbers) = text.split_once('@').unzip();
        let defect = any_defect_named(name.unwrap_or(text))?;
        let stores = numbers.into_iter().flat_map(|all| all.split('+')).map(|number| {
            let parsed = number.trim_start_matches("store-").parse().ok();
            let parsed = parsed.filter(|it| marked_by(*it).is_none());
            parsed.ok_or_else(|| no_store(text, number, "from 1", defect.name()))
        });
        Ok(Self::new(defect, stores.collect::<Result<_, _>>()?))
    }
}

impl fmt::Display for DefectSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        let mut stores = self.numbers().iter().enumerate();
        stores.try_for_each(|(at, store)| write!(f, "{}{store}", if at == 0 { '@' } else { '+' }))
    }
}

impl TryFrom<String> for DefectSpec {
    type Error = PlanError;

    fn try_from(text: String) -> Result<Self, PlanError> {
        text.parse()
    }
}

impl From<DefectSpec> for String {
    fn from(spec: DefectSpec) -> Self {
        spec.to_string()
    }
}

fn no_store(text: &str, number: &str, range: &str, name: &str) -> PlanError {
    PlanError::Config(format!(
        "--defect {text}: {number:?} is not a valid store; use store numbers, {range}, as in {name}@1+3"
    ))
}

impl ClusterShape {
    pub(super) fn check_defects(&self) -> Result<(), PlanError> {
        for spec in &self.defects {
            if let Some(number) = spec.numbers().iter().find(|it| !(1..=self.stores).contains(it)) {
                let range = format!("1 to {}", self.stores);
                return Err(no_store(&spec.to_string(), &number.to_string(), &range, spec.name()));
            }
            if spec.defect == Defect::LongLease && self.read != ReadMode::Lease {
                return Err(PlanError::Config(
                    "--defect long-lease has no effect without leases: add --read lease".into(),
                ));
            }
        }
        Ok(())
    }

    /// Returns the defects of the store with this number.
    pub fn defects_of(&self, number: u32) -> Vec<Defect> {
        let has = |spec: &&DefectSpec| spec.later().is_none() && spec.is_on(number);
        self.defects.iter().filter(has).map(|spec| spec.defect).collect()
    }

    /// Returns the later defects of the store with this number.
    pub fn later_defects_of(&self, number: u32) -> Vec<LaterDefect> {
        self.defects
            .iter()
            .filter(|spec| spec.is_on(number))
            .filter_map(DefectSpec::later)
            .collect()
    }

    /// Returns the defects as one text.
    pub(super) fn defects_joined(&self, separator: &str) -> String {
        self.defects.iter().map(ToString::to_string).collect::<Vec<_>>().join(separator)
    }
}

/// The defect of this name.
pub fn of_name(name: &str) -> Result<Defect, PlanError> {
    match any_defect_named(name)? {
        AnyDefect::Released(defect) => Ok(defect),
        AnyDefect::Later(_) => Err(PlanError::Config(format!(
            "`Defect` has no variant for {name}: parse it as a `DefectSpec`"
        ))),
    }
}

/// The released or later defect of this name.
pub fn any_defect_named(name: &str) -> Result<AnyDefect, PlanError> {
    AnyDefect::every().find(|defect| defect.name() == name).ok_or_else(|| {
        let near = did_you_mean(name, &AnyDefect::every().map(AnyDefect::name).collect::<Vec<_>>());
        PlanError::Config(format!(
            "unknown defect {name:?}{near}; `jepsen-tikv defects` lists them all"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shape(defects: &[&str], read: ReadMode) -> Result<ClusterShape, PlanError> {
        let defects = DefectSpec::parse_all(defects)?;
        let shape = ClusterShape { read, defects, ..ClusterShape::default() };
        shape.check().map(|()| shape)
    }

    #[test]
    fn a_defect_is_every_stores_or_that_of_those_named() {
        let texts = ["stale-read@1+3", "cas-race"];
        let shape = shape(&texts, ReadMode::ReadIndex).expect("usable");
        assert_eq!(shape.defects_of(1), [Defect::StaleRead, Defect::CasRace]);
        assert_eq!(shape.defects_of(2), [Defect::CasRace]);
        assert_eq!(shape.defects_of(3), [Defect::StaleRead, Defect::CasRace]);
        assert_eq!(serde_json::json!(shape.defects), serde_json::json!(texts));
    }

    #[test]
    fn a_later_defect_keeps_its_name_and_does_not_switch_its_placeholder_on() {
        use LaterDefect::{CommitWithoutMajority, NoFailover};
        let texts = ["no-failover@1+3", "commit-without-majority", "ack-before-commit@2"];
        let usable = shape(&texts, ReadMode::ReadIndex).expect("usable");
        assert_eq!(usable.later_defects_of(1), [NoFailover, CommitWithoutMajority]);
        assert_eq!(usable.later_defects_of(2), [CommitWithoutMajority]);
        assert_eq!(usable.defects_of(1), []);
        assert_eq!(usable.defects_of(2), [PLACEHOLDER]);
        assert_eq!(serde_json::json!(usable.defects), serde_json::json!(texts));
        for invalid in ["no-failover@7", "ack-before-commit@4294967295"] {
            shape(&[invalid], ReadMode::ReadIndex).expect_err(invalid);
        }
    }

    #[test]
    fn what_cannot_be_is_said_in_one_sentence() {
        let said = |defect, read| shape(&[defect], read).expect_err("refused").to_string();
        let unknown = said("stale-reed", ReadMode::ReadIndex);
        assert!(unknown.contains("(did you mean stale-read?); `jepsen-tikv defects`"), "{unknown}");
        for invalid in ["stale-read@", "stale-read@0", "stale-read@7", "stale-read@1-3"] {
            assert!(
                said(invalid, ReadMode::ReadIndex).contains("as in stale-read@1+3"),
                "{invalid}"
            );
        }
        assert!(said("long-lease", ReadMode::ReadIndex).contains("add --read lease"));
        shape(&["long-lease@3"], ReadMode::Lease).expect("usable");
    }
}
