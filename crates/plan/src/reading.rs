//! Reads a plan that a person may have edited. An error names the field's path and the reason.
//!
//! In: a file. Out: a [`Plan`] that can be carried out, or one sentence. Three things are checked
//! in turn. The text is a plan of this version. Every field is known and has a value of its type.
//! The values make sense together, like those of flags.

use super::{
    FORMAT, Plan, VERSION,
    faults::{fits, possible},
};
use crate::{
    PlanError,
    config::{ClientName, bounds::WEEK_MS},
};
use histories::json_numbers::quoted_as_written;
use nemesis::{Action, FAULTS_MAX};
use run_directory::plain_file::{self, PLAN_BYTES_MAX};
use serde::{Deserialize, de::IgnoredAny};
use serde_json::Value;
use std::{collections::BTreeMap, io, path::Path};

/// The flags and their fields in a plan, for sentences that name the flag.
const FIELDS: [(&str, &str); 31] = [
    ("--name", "config.name"),
    ("--time-ms", "config.time-ms"),
    ("--value-bytes", "config.workload.value-bytes"),
    ("--op-timeout-ms", "config.workload.op-timeout-ms"),
    ("--interval-ms", "config.nemesis.interval-ms"),
    ("--time", "config.time-ms"),
    ("--stores", "config.cluster.stores"),
    ("--replicas", "config.cluster.replicas"),
    ("--regions", "config.cluster.regions"),
    ("--network", "config.cluster.network"),
    ("--disk-faults", "config.cluster.disk-faults"),
    ("--read", "config.cluster.read"),
    ("--defect", "config.cluster.defects"),
    ("--profile", "config.cluster.profile"),
    ("--store-port", "config.cluster.store-port"),
    ("--keys", "config.workload.keys"),
    ("--concurrency", "config.workload.concurrency"),
    ("--idle-clients", "config.workload.idle-clients"),
    ("--rate", "config.workload.rate"),
    ("--op-timeout", "config.workload.op-timeout-ms"),
    ("--operations", "config.workload.operations"),
    ("--atomic", "config.workload.atomic"),
    ("--replica-read", "config.workload.replica-read"),
    ("--txn-mode", "config.workload.transactions"),
    ("--max-txn-length", "config.workload.transactions.length-max"),
    ("--read-staleness", "config.workload.transactions.read-staleness-ms"),
    ("--txn-features", "config.workload.transactions.features"),
    ("--gc", "config.workload.transactions.gc"),
    ("--pause-ms-min", "config.nemesis.pause-ms-min"),
    ("--pause-ms-max", "config.nemesis.pause-ms-max"),
    ("--region-max-keys", "config.cluster.region-max-keys"),
];

/// The largest drift: a clock that runs twice as fast, or stands still, is no clock.
const DRIFT_PPM_MAX: u32 = 900_000;

/// The fields of every version of the format.
#[derive(Debug, Deserialize)]
struct Kind {
    format: String,
    version: u32,
}

/// Reads a plan found in a run directory, and checks it as flags are checked.
pub fn read(path: &Path) -> Result<Plan, PlanError> {
    checked(path, plain_file::read(path, PLAN_BYTES_MAX)).map(|(plan, _)| plan)
}

/// Reads the plan at the path that the user gave: a run directory, or a file of any kind. Warns if
/// its schedule is changed.
pub fn named(path: &Path) -> Result<Plan, PlanError> {
    let (plan, change) = if path.is_dir() {
        let file = path.join("plan.json");
        checked(&file, plain_file::read(&file, PLAN_BYTES_MAX))?
    } else {
        checked(path, plain_file::read_named(path, PLAN_BYTES_MAX))?
    };
    if let Some(change) = change {
        text::note(format_args!("warning: {change}"));
    }
    Ok(plan)
}

fn checked(path: &Path, text: io::Result<Vec<u8>>) -> Result<(Plan, Option<String>), PlanError> {
    let text = text.map_err(|error| PlanError::Unreadable(path.into(), error))?;
    migrated(&text).map_err(|reason| PlanError::Malformed(path.into(), reason))
}

/// Parses a plan. The error says what is wrong with the text.
pub(super) fn parse(text: &[u8]) -> Result<Plan, String> {
    migrated(text).map(|(plan, _)| plan)
}

/// Returns the plan, and a sentence if its schedule is not the stored one.
fn migrated(text: &[u8]) -> Result<(Plan, Option<String>), String> {
    let text = plain_file::decode(text).map_err(|error| error.to_string())?;
    let text = text.as_bytes();
    crate::limits::check_elements(text)?;
    let kind: Kind = serde_json::from_slice(text)
        .map_err(|error| quoted_as_written(&error.to_string(), text))?;
    if kind.format != FORMAT {
        return Err(format!("format is {:?}, not {FORMAT:?}", kind.format));
    }
    if kind.version != VERSION {
        return Err(format!(
            "version is {}, but this program supports {VERSION}: use the program that wrote it",
            kind.version
        ));
    }
    let mut reader = serde_json::Deserializer::from_slice(text);
    let mut plan: Plan = serde_path_to_error::deserialize(&mut reader)
        .map_err(|error| format!("{}: {}", error.path(), error.inner()))
        .map_err(|error| quoted_as_written(&error, text))?;
    reader.end().map_err(|error| error.to_string())?;
    let target = serde_json::to_value(&plan.config.target).map_err(|error| error.to_string())?;
    if target.as_object().is_some_and(|fields| fields.keys().eq(["kind"])) {
        no_stray_field_of_target(text)?;
    }
    plan.schema = None;
    if std::mem::take(&mut plan.config.workload.client_retries) {
        plan.config.workload.client = ClientName::TikvClientStock;
    }
    plan.deal_aims();
    makes_sense(&plan)?;
    let change = plan.limit_unrequested_drift();
    Ok((plan, change))
}

/// Refuses stray fields of a target without settings, which serde accepts.
fn no_stray_field_of_target(text: &[u8]) -> Result<(), String> {
    #[derive(Deserialize)]
    struct File {
        config: Config,
    }
    #[derive(Deserialize)]
    #[expect(clippy::zero_sized_map_values, reason = "it reads an object's names")]
    struct Config {
        #[serde(default)]
        target: BTreeMap<String, IgnoredAny>,
    }
    let file: File = serde_json::from_slice(text).map_err(|it| it.to_string())?;
    match file.config.target.keys().find(|name| *name != "kind") {
        Some(stray) => Err(format!("config.target.{stray}: this kind of target has no such field")),
        None => Ok(()),
    }
}

/// Checks that the values make sense together.
pub(super) fn makes_sense(plan: &Plan) -> Result<(), String> {
    let in_field = |failure: PlanError| match field_of(&failure.to_string()) {
        Some(field) => format!("{field}: {failure}"),
        None => failure.to_string(),
    };
    plan.config.check().map_err(in_field)?;
    plan.configured_faults().map_err(|failure| format!("config.nemesis.faults: {failure}"))?;
    if let Some(scenario) = &plan.scenario {
        fits(&plan.config, scenario).map_err(|failure| format!("scenario: {failure}"))?;
    }
    plan.clocks_fit().map_err(|failure| format!("schedule: {failure}"))?;
    plan.check_options().map_err(|failure| failure.to_string())?;
    numbers_are_bounded(plan)?;
    plan.check_named_faults()?;
    let mut begin_ms_before = 0;
    for (place, fault) in plan.schedule.iter().enumerate() {
        let refuse =
            |field: &str, reason: String| Err(format!("schedule[{place}].{field}: {reason}"));
        if fault.begin_ms < begin_ms_before {
            return refuse(
                "begin-ms",
                format!("{} is before the start of the previous fault", fault.begin_ms),
            );
        }
        begin_ms_before = fault.begin_ms;
        if fault.begin_ms >= plan.config.time_ms {
            return refuse(
                "begin-ms",
                format!(
                    "{} is not before the run's end, config.time-ms {}",
                    fault.begin_ms, plan.config.time_ms
                ),
            );
        }
        let stores = plan.config.cluster.stores;
        if let Action::MaxReplicas { to } = fault.what
            && !(1..=stores).contains(&to)
        {
            return refuse(
                "what.to",
                format!("{to} replicas are not possible with a store count of {stores}"),
            );
        }
        // `mix` leaves out faults that do not fit; a schedule must not contain them.
        let fit = crate::faults::fit(
            &[fault.kind.spec().name],
            &plan.config.target,
            &possible(&plan.config),
        );
        if let Err(error) = fit
            && !is_made_possible_by_replicas(plan)
        {
            return refuse("kind", error.to_string());
        }
    }
    Ok(())
}

/// Refuses too many faults, and numbers in them that are beyond any time or rate.
fn numbers_are_bounded(plan: &Plan) -> Result<(), String> {
    if plan.fault_count() > FAULTS_MAX {
        return Err(format!("schedule: more than {FAULTS_MAX} faults"));
    }
    let is_beyond = |value: &Value| value.as_f64().is_some_and(|it| it.abs() > WEEK_MS as f64);
    let beyond = |fields: serde_json::Result<Value>| -> Result<Option<(String, Value)>, String> {
        let fields = fields.map_err(|error| error.to_string())?;
        let mut fields = fields.as_object().into_iter().flatten();
        let found = fields.find(|(_, value)| is_beyond(value));
        Ok(found.map(|(name, value)| (name.clone(), value.clone())))
    };
    let refuse = |path: String, value: &Value| {
        Err(format!("{path}: {value} exceeds {WEEK_MS}, a week in milliseconds"))
    };
    if let Some((name, value)) = beyond(serde_json::to_value(&plan.scenario))? {
        return refuse(format!("scenario.{name}"), &value);
    }
    for (place, fault) in plan.schedule.iter().enumerate() {
        if let Some((name, value)) = beyond(serde_json::to_value(fault.what))? {
            return refuse(format!("schedule[{place}].what.{name}"), &value);
        }
        match fault.what {
            Action::ClockSkew { drift_ppm, .. } if drift_ppm.unsigned_abs() > DRIFT_PPM_MAX => {
                return Err(format!(
                    "schedule[{place}].what.drift-ppm: {drift_ppm} exceeds the maximum drift of {DRIFT_PPM_MAX}"
                ));
            }
            Action::LoseMessages { lost_per_mille, twice_per_mille, late_per_mille, .. }
                if [lost_per_mille, twice_per_mille, late_per_mille]
                    .iter()
                    .any(|it| *it > 1_000) =>
            {
                return Err(format!("schedule[{place}].what: a per-mille rate exceeds 1000"));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns true if the faults set more replicas, with which some other faults fit.
fn is_made_possible_by_replicas(plan: &Plan) -> bool {
    let replicas = plan.config.cluster.replicas;
    plan.schedule.iter().any(|it| matches!(it.what, Action::MaxReplicas { to } if to > replicas))
}

fn field_of(sentence: &str) -> Option<&'static str> {
    let first = sentence.split([' ', ',', ':']).next()?;
    FIELDS.iter().find(|(flag, _)| *flag == first).map(|(_, field)| *field)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;
    use serde_json::json;

    fn plan() -> Value {
        let mut config = Config { seed: 7, ..Config::default() };
        config.nemesis.faults = vec!["mix".into()];
        let plan = Plan::draw(config).expect("can be drawn");
        serde_json::from_slice(&plan.to_json().expect("written")).expect("JSON")
    }

    fn refused(pointer: &str, value: Value) -> String {
        let mut edited = plan();
        let (parent, name) = pointer.rsplit_once('/').expect("a pointer");
        match edited.pointer_mut(parent).expect("it is there") {
            Value::Object(fields) => {
                fields.insert(name.to_owned(), value);
            }
            other => other[name.parse::<usize>().expect("a place")] = value,
        }
        parse(&serde_json::to_vec(&edited).expect("written")).expect_err("refused")
    }

    #[test]
    fn a_schema_and_the_encoding_are_ignored() {
        let mut edited = plan();
        edited["$schema"] = json!("plan.schema.json");
        let expected = parse(plan().to_string().as_bytes()).expect("usable");
        assert_eq!(parse(format!("\u{feff}{edited}").as_bytes()), Ok(expected.clone()));
        let wide = format!("\u{feff}{edited}");
        let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(parse(&wide), Ok(expected));
    }

    #[test]
    fn a_wrong_field_is_refused_with_its_path_and_the_reason() {
        for (pointer, value, path) in [
            ("/config/cluster/stores", json!("six"), "config.cluster.stores: invalid type"),
            ("/config/cluster/stores", json!(0), "config.cluster.stores: --stores is 0"),
            ("/config/cluster/stoers", json!(6), "config.cluster.stoers: unknown field"),
            ("/config/workload/keys", json!(-1), "config.workload.keys: invalid value"),
            ("/config/workload/name", json!("chess"), "config.workload.name: unknown variant"),
            ("/config/nemesis/faults", json!(["quake"]), "config.nemesis.faults: "),
            ("/config/time-ms", json!(0), "config.time-ms: --time is 0"),
            ("/config/target/pd", json!("x"), "config.target.pd: "),
            ("/schedule/0/begin-ms", json!(59_000), "schedule[1].begin-ms: "),
            ("/schedule/0/kind", json!("quake"), "schedule[0].kind: unknown variant"),
            ("/schedule/0/lenght", json!(1), "schedule[0].lenght: unknown field"),
            ("/schedule/0/what", json!({"action": "pause", "whom": "leader"}), "schedule[0].what"),
            ("/shedule", json!([]), "shedule: unknown field"),
            ("/version", json!(2), "version is 2, but this program supports 1"),
            ("/format", json!("jepsen-tikv history"), "format is \"jepsen-tikv history\""),
        ] {
            let reason = refused(pointer, value);
            assert!(reason.starts_with(path), "{pointer}: {reason}");
        }
        let mut older = plan();
        older["config"]["workload"]["client-retries"] = json!(true);
        let older = parse(&serde_json::to_vec(&older).expect("written")).expect("usable");
        assert_eq!(older.config.workload.client, ClientName::TikvClientStock);
        let mut late = plan();
        late["config"]["time-ms"] = json!(2_000);
        let reason = parse(&serde_json::to_vec(&late).expect("written")).expect_err("refused");
        assert!(reason.contains("is not before the run's end"), "{reason}");
    }
}
