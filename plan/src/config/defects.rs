//! Assigns defects to stores: `NAME[@STORE[+STORE]...]`, stores by their number in the order of
//! their start.
//!
//! In: specifications as the command line gives them. Out: the defects of one store, or one
//! sentence that says what is wrong with them. The number is that of the process's name, `store-3`:
//! PD assigns the ids, which are not known before.

use super::ClusterShape;
use crate::PlanError;
use cluster::{
    defects::{Defect, Defects},
    read_mode::ReadMode,
};
use nemesis::did_you_mean;

/// One defect, and the stores that have it.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Spec {
    defect: Defect,
    /// The stores' numbers from 1; empty = every store.
    stores: Vec<u32>,
}

impl Spec {
    fn parse(text: &str, stores: u32) -> Result<Self, PlanError> {
        let (name, numbers) = match text.split_once('@') {
            Some((name, numbers)) => (name, Some(numbers)),
            None => (text, None),
        };
        let defect = of_name(name)?;
        let number = |number: &str| match number.trim_start_matches("store-").parse::<u32>() {
            Ok(number) if (1..=stores).contains(&number) => Ok(number),
            _ => Err(PlanError::Config(format!(
                "--defect {text}: {number:?} is no store; write their numbers, 1 to {stores}, as in {name}@1+3"
            ))),
        };
        let stores = numbers.map_or(Ok(Vec::new()), |all| all.split('+').map(number).collect())?;
        Ok(Self { defect, stores })
    }
}

impl ClusterShape {
    fn specs(&self) -> Result<Vec<Spec>, PlanError> {
        self.defects.iter().map(|text| Spec::parse(text, self.stores)).collect()
    }

    pub(super) fn check_defects(&self) -> Result<(), PlanError> {
        let long_lease = |spec: &Spec| spec.defect == Defect::LongLease;
        if self.specs()?.iter().any(long_lease) && self.read != ReadMode::Lease {
            return Err(PlanError::Config(
                "--defect long-lease does nothing without leases: add --read lease".into(),
            ));
        }
        Ok(())
    }

    /// The defects of the store with this number, by name.
    pub fn defects_of(&self, number: u32) -> Result<Vec<String>, PlanError> {
        let has = |spec: &Spec| spec.stores.is_empty() || spec.stores.contains(&number);
        let specs = self.specs()?.into_iter().filter(has);
        Ok(specs.map(|spec| spec.defect.name().to_owned()).collect())
    }
}

/// The defect of this name.
pub fn of_name(name: &str) -> Result<Defect, PlanError> {
    Defect::from_name(name).ok_or_else(|| {
        let near = did_you_mean(name, &Defect::every().map(Defect::name).collect::<Vec<_>>());
        PlanError::Config(format!(
            "there is no defect {name:?}{near}; `jepsen-tikv defects` lists them all"
        ))
    })
}

/// The defects of these names, for one store.
pub fn named(names: &[String]) -> Result<Defects, PlanError> {
    names.iter().map(|name| Spec::parse(name, 0).map(|spec| spec.defect)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shape(defects: &[&str], read: ReadMode) -> ClusterShape {
        let defects = defects.iter().map(|text| (*text).to_owned()).collect();
        ClusterShape { read, defects, ..ClusterShape::default() }
    }

    #[test]
    fn a_defect_is_every_stores_or_that_of_those_named() {
        let shape = shape(&["stale-read@1+3", "cas-race"], ReadMode::ReadIndex);
        shape.check().expect("usable");
        assert_eq!(shape.defects_of(1).expect("known"), ["stale-read", "cas-race"]);
        assert_eq!(shape.defects_of(2).expect("known"), ["cas-race"]);
        assert_eq!(shape.defects_of(3).expect("known"), ["stale-read", "cas-race"]);
    }

    #[test]
    fn what_cannot_be_is_said_in_one_sentence() {
        let said = |defect, read| shape(&[defect], read).check().expect_err("refused").to_string();
        let unknown = said("stale-reed", ReadMode::ReadIndex);
        assert!(unknown.contains("(did you mean stale-read?); `jepsen-tikv defects`"), "{unknown}");
        for invalid in ["stale-read@", "stale-read@0", "stale-read@7", "stale-read@1-3"] {
            assert!(
                said(invalid, ReadMode::ReadIndex).contains("as in stale-read@1+3"),
                "{invalid}"
            );
        }
        assert!(said("long-lease", ReadMode::ReadIndex).contains("add --read lease"));
        shape(&["long-lease@3"], ReadMode::Lease).check().expect("usable");
    }
}
