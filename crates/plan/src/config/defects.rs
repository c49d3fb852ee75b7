//! Assigns defects to stores: `NAME[@STORE[+STORE]...]`, stores by their number in the order of
//! their start.
//!
//! In: specifications as the command line gives them. Out: the defects of one store, or one
//! sentence that says what is wrong with them. The number is that of the process's name, `store-3`:
//! PD assigns the ids, which are not known before.

use super::ClusterShape;
use crate::PlanError;
use cluster_settings::{defects::Defect, read_mode::ReadMode};
use nemesis::did_you_mean;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// One defect, and the stores that have it. Flags and files write it as `stale-read@1+3`.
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

    fn is_on(&self, number: u32) -> bool {
        self.stores.is_empty() || self.stores.contains(&number)
    }
}

impl FromStr for DefectSpec {
    type Err = PlanError;

    fn from_str(text: &str) -> Result<Self, PlanError> {
        let Some((name, numbers)) = text.split_once('@') else {
            return Ok(Self { defect: defect_named(text)?, stores: Vec::new() });
        };
        let defect = defect_named(name)?;
        let stores = numbers.split('+').map(|number| {
            let digits = number.trim_start_matches("store-");
            digits.parse().map_err(|_| no_store(text, number, "from 1", name))
        });
        Ok(Self { defect, stores: stores.collect::<Result<_, _>>()? })
    }
}

impl fmt::Display for DefectSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.defect.name())?;
        for (index, store) in self.stores.iter().enumerate() {
            let separator = if index == 0 { '@' } else { '+' };
            write!(f, "{separator}{store}")?;
        }
        Ok(())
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
            if let Some(number) = spec.stores.iter().find(|it| !(1..=self.stores).contains(it)) {
                let range = format!("1 to {}", self.stores);
                return Err(no_store(
                    &spec.to_string(),
                    &number.to_string(),
                    &range,
                    spec.defect.name(),
                ));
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
        self.defects.iter().filter(|spec| spec.is_on(number)).map(|spec| spec.defect).collect()
    }

    /// Returns the defects as one text.
    pub(super) fn defects_joined(&self, separator: &str) -> String {
        self.defects.iter().map(ToString::to_string).collect::<Vec<_>>().join(separator)
    }
}

/// The defect of this name.
pub fn defect_named(name: &str) -> Result<Defect, PlanError> {
    Defect::every().find(|defect| defect.name() == name).ok_or_else(|| {
        let near = did_you_mean(name, &Defect::every().map(Defect::name).collect::<Vec<_>>());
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
    fn what_cannot_be_is_said_in_one_sentence() {
        let said = |defect, read| shape(&[defect], read).expect_err("refused").to_string();
        let unknown = said("stale-reed", ReadMode::ReadIndex);
        assert!(unknown.contains("(did you mean stale-read?); `jepsen-tikv defects`"), "{unknown}");
        for invalid in [
            "stale-read@",
            "stale-read@0",
            "stale-read@4294967295",
            "stale-read@7",
            "stale-read@1-3",
        ] {
            assert!(
                said(invalid, ReadMode::ReadIndex).contains("as in stale-read@1+3"),
                "{invalid}"
            );
        }
        assert!(said("long-lease", ReadMode::ReadIndex).contains("add --read lease"));
        shape(&["long-lease@3"], ReadMode::Lease).expect("usable");
    }
}
