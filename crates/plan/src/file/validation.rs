//! Checks that the values of a plan make sense together. An error begins with the field's path.

use crate::{
    Plan, PlanError,
    config::bounds::WEEK_MS,
    faults::{fit, possible},
    kind::scenario::fits,
    options,
};
use nemesis::{FAULTS_MAX, FaultsError, Scheduled, Verb};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The largest drift: a clock that runs twice as fast, or stands still, is no clock.
const DRIFT_PPM_MAX: u32 = 900_000;

impl Plan {
    /// Checks that the plan makes sense. The error names the field's path.
    pub fn check(&self) -> Result<(), String> {
        self.config.check().map_err(|failure| in_its_field(&failure))?;
        self.configured_faults().map_err(|failure| format!("config.nemesis.faults: {failure}"))?;
        if let Some(scenario) = self.scenario() {
            fits(&self.config, scenario).map_err(|failure| format!("kind.scenario: {failure}"))?;
            check_numbers(&json!(scenario)).map_err(|why| format!("kind.scenario.{why}"))?;
        }
        self.clocks_fit().map_err(|failure| format!("faults: {failure}"))?;
        self.check_options().map_err(|failure| failure.to_string())?;
        if self.faults.len() > FAULTS_MAX {
            return Err(format!("faults: more than {FAULTS_MAX} faults"));
        }
        let mut previous_ms = 0;
        let mut names = BTreeSet::new();
        for (index, scheduled) in self.faults.iter().enumerate() {
            let in_entry = |why| format!("faults[{index}].{why}");
            self.check_times(scheduled, previous_ms).map_err(in_entry)?;
            self.check_sizes(scheduled.fault.action).map_err(in_entry)?;
            if names.insert(scheduled.fault.name) {
                self.check_support(scheduled).map_err(in_entry)?;
            }
            previous_ms = scheduled.begin_ms;
        }
        Ok(())
    }

    fn check_times(&self, scheduled: &Scheduled, previous_ms: u64) -> Result<(), String> {
        let begin_ms = scheduled.begin_ms;
        let time_ms = self.config.time_ms;
        if begin_ms < previous_ms {
            return Err(format!("begin-ms: {begin_ms} is before the start of the previous fault"));
        }
        if begin_ms >= time_ms {
            return Err(format!(
                "begin-ms: {begin_ms} is not before the run's end, config.time-ms {time_ms}"
            ));
        }
        check_numbers(&json!({ "length-ms": scheduled.fault.length_ms }))
    }

    fn check_sizes(&self, action: Verb) -> Result<(), String> {
        check_numbers(&Value::Object(action.parameters())).map_err(|why| format!("with.{why}"))?;
        let stores = self.config.cluster.stores;
        match action {
            Verb::MaxReplicas { to } if !(1..=stores).contains(&to) => Err(format!(
                "with.to: {to} replicas are not possible with a store count of {stores}"
            )),
            Verb::ClockSkew { drift_ppm, .. } if drift_ppm.unsigned_abs() > DRIFT_PPM_MAX => Err(
                format!("with.drift-ppm: {drift_ppm} exceeds the maximum drift of {DRIFT_PPM_MAX}"),
            ),
            Verb::Loss { lost, twice, late, .. } if lost.max(twice).max(late) > 1_000 => {
                Err("with: a per-mille rate exceeds 1000".into())
            }
            _ => Ok(()),
        }
    }

    /// `mix` leaves out the faults that a cluster cannot have, but the list must not contain them.
    fn check_support(&self, scheduled: &Scheduled) -> Result<(), String> {
        let basis = scheduled.fault.spec().basis().name;
        let replicas = self.config.cluster.replicas;
        let adds_replicas = || {
            self.has_fault(
                |fault| matches!(fault.action, Verb::MaxReplicas { to } if to > replicas),
            )
        };
        match fit(&[basis], &self.config.target, &possible(&self.config)) {
            Ok(_) => Ok(()),
            Err(PlanError::Faults(FaultsError::TooSmall { .. })) if adds_replicas() => Ok(()),
            Err(error) => Err(format!("fault: {error}")),
        }
    }
}

/// Rejects an object with a number that is beyond any time or rate.
fn check_numbers(object: &Value) -> Result<(), String> {
    for (name, value) in object.as_object().into_iter().flatten() {
        if value.as_f64().is_some_and(|number| number.abs() > WEEK_MS as f64) {
            return Err(format!("{name}: {value} exceeds {WEEK_MS}, a week in milliseconds"));
        }
    }
    Ok(())
}

/// Puts the field's path before a sentence that begins with a flag.
fn in_its_field(failure: &PlanError) -> String {
    let sentence = failure.to_string();
    let flag = sentence.split([' ', ',', ':']).next().unwrap_or_default();
    match options::place_of(flag) {
        Some(place) => format!("{place}: {sentence}"),
        None => sentence,
    }
}
