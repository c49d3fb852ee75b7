//! A line of the nemesis: one step of a fault, or an observation beside the faults.
//!
//! In: steps as nemesis, scenarios and runs take them, or the `f` and `value` of a line that was
//! read. Out: the same line, byte for byte, and its facts as types. This is the only place that
//! knows the names in such lines: writers and readers use [`FaultStep`] and [`field`].
//!
//! A value is a JSON object whose fields keep the order in which they were set. Every reader takes
//! the fields that it knows and passes on the others, since a line may come from an older or newer
//! version, or from another project. Therefore a value is not a structure per step: nothing that a
//! line says is lost, and a field of an unexpected shape reads as absent.

mod diagnosis;
pub mod field;
mod mode_effect;
mod replica_comparison;
mod server_activity;
mod shown_name;
mod step;

pub use diagnosis::{ExitDiagnosis, ExitKind};
pub use mode_effect::ModeEffect;
pub use replica_comparison::{NotCompared, ReplicaComparison, ReplicaDifference, ReplicaEntry};
pub use server_activity::ServerActivity;
pub use shown_name::{name_by_order, shown_name};
pub use step::{FaultStep, StepKind};

use field::Field;
use serde_json::{Map, Value as Json};

/// One line of the nemesis, without its index, time and type.
#[derive(Debug, Clone, PartialEq)]
pub struct FaultEvent {
    /// The line's `f`.
    pub step: FaultStep,
    /// The line's `value`.
    value: Json,
}

impl FaultEvent {
    /// A step of which nothing is said yet.
    pub fn new(step: FaultStep) -> Self {
        Self { step, value: Json::Object(Map::new()) }
    }

    /// A line as it was read: any `f`, any `value`.
    pub fn read(f: impl Into<FaultStep>, value: Json) -> Self {
        Self { step: f.into(), value }
    }

    /// Sets a field; `None` is written as null.
    pub fn set<T: Into<Json>>(&mut self, field: Field<T>, value: impl Into<Option<T>>) {
        let value: Option<T> = value.into();
        self.value[field.name] = value.map_or(Json::Null, Into::into);
    }

    /// Sets a field, as [`FaultEvent::set`] does.
    #[must_use]
    pub fn with<T: Into<Json>>(mut self, field: Field<T>, value: impl Into<Option<T>>) -> Self {
        self.set(field, value);
        self
    }

    /// The value of a field; `None` if it is absent, null, or of another shape.
    pub fn get<T>(&self, field: Field<T>) -> Option<T> {
        (field.read)(self.value.get(field.name)?)
    }

    /// The stores that the line names; empty if it names none.
    pub fn stores(&self) -> Vec<field::StoreSaid> {
        self.get(field::STORES).unwrap_or_default()
    }

    /// The regions whose leaders or voters the line compares; empty if there are none.
    pub fn regions(&self) -> Vec<field::RegionChange> {
        self.get(field::REGIONS).unwrap_or_default()
    }

    /// The line's `value`.
    pub fn value(&self) -> &Json {
        &self.value
    }
}

#[cfg(test)]
mod tests;
