//! The values of `test --workload`.

use clap::{ValueEnum, builder::PossibleValue};
use plan::config::WorkloadName;
use serde::Serialize;
use std::sync::LazyLock;

/// A workload of keys, or the kind of run that has none, which sets no option of the plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Workload {
    Data(WorkloadName),
    Admin,
}

impl ValueEnum for Workload {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<Workload>> = LazyLock::new(|| {
            let data = WorkloadName::value_variants().iter().copied().map(Workload::Data);
            data.chain([Workload::Admin]).collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::Data(name) => name.to_possible_value(),
            Self::Admin => Some(PossibleValue::new("admin").help(
                "Changes of settings, rules, schedulers and stores, through restarts and elections",
            )),
        }
    }
}
