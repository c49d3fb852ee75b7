//! `plan.json`: writes a plan, and reads one that a person may have edited.
//!
//! Reading checks three things in turn: the text is a plan of a known version, every field is known
//! and has a value of its type, and the values make sense together (`validation`). An error names
//! the field's path and the reason. `docs/plan.schema.json` specifies the fields.

#[cfg(test)]
mod tests;
mod validation;

use crate::{
    Plan, PlanError,
    definition::{FORMAT, VERSION},
    limits, migrate,
};
use histories::json_numbers::quoted_as_written;
use run_directory::{
    RunDirectory,
    plain_file::{self, PLAN_BYTES_MAX},
};
use serde::{Deserialize, de::IgnoredAny};
use std::{collections::BTreeMap, io, path::Path};

/// The fields of every version of the format.
#[derive(Debug, Deserialize)]
struct Header {
    format: String,
    version: u32,
}

/// A plan that was read, and a warning if its faults are not the stored ones.
struct Parsed {
    plan: Plan,
    warning: Option<String>,
}

impl Plan {
    /// Reads the plan of a run directory's file, and checks it as flags are checked.
    pub fn read(path: &Path) -> Result<Self, PlanError> {
        Ok(checked(path, plain_file::read(path, PLAN_BYTES_MAX))?.plan)
    }

    /// Reads the plan at the path that the user gave: a run directory or a file. A run of
    /// episodes stands for its findings.
    pub fn named(path: &Path) -> Result<Self, PlanError> {
        let path = &run_directory::latest::follow(path);
        let run = RunDirectory::at(path.to_owned());
        let Parsed { plan, warning } = if path.is_dir() {
            checked(&run.plan(), plain_file::read(&run.plan(), PLAN_BYTES_MAX))?
        } else {
            checked(path, plain_file::read_named(path, PLAN_BYTES_MAX))?
        };
        if let Some(warning) = warning {
            text::note(format_args!("warning: {warning}"));
        }
        plan.check_raw_fates().map_err(|why| PlanError::Malformed(path.into(), why))?;
        let found = if path.is_dir() { (plan.traits().found)(&plan, &run)? } else { None };
        let Some(found) = found else { return Ok(plan) };
        let malformed = |why| format!("with the episodes of its findings: {why}");
        found.check().map_err(|why| PlanError::Malformed(path.into(), malformed(why)))?;
        Ok(found)
    }

    /// Parses a plan of any version. The error says what is wrong with the text.
    pub fn parse(text: &[u8]) -> Result<Self, String> {
        Ok(parse(text)?.plan)
    }

    /// Returns the contents of `plan.json`, with one line for each fault.
    pub fn to_json(&self) -> Result<Vec<u8>, PlanError> {
        let mut rest = self.clone();
        let faults = std::mem::take(&mut rest.faults);
        let lines = faults.iter().map(serde_json::to_string).collect::<Result<Vec<_>, _>>()?;
        let mut text = serde_json::to_string_pretty(&rest)? + "\n";
        if !lines.is_empty() {
            let list = format!("\n  \"faults\": [\n    {}\n  ]", lines.join(",\n    "));
            text = text.replacen("\n  \"faults\": []", &list, 1);
        }
        Ok(text.into_bytes())
    }

    /// Returns the format as a JSON Schema, which is kept in `docs/plan.schema.json`.
    pub fn json_schema() -> Result<String, PlanError> {
        Ok(serde_json::to_string_pretty(&schemars::schema_for!(Self))? + "\n")
    }
}

fn checked(path: &Path, text: io::Result<Vec<u8>>) -> Result<Parsed, PlanError> {
    let text = text.map_err(|error| PlanError::Unreadable(path.into(), error))?;
    parse(&text).map_err(|reason| PlanError::Malformed(path.into(), reason))
}

fn parse(text: &[u8]) -> Result<Parsed, String> {
    let text = plain_file::decode(text).map_err(|error| error.to_string())?;
    let text = text.as_bytes();
    limits::check_elements(text)?;
    let header: Header = serde_json::from_slice(text)
        .map_err(|error| quoted_as_written(&error.to_string(), text))?;
    if header.format != FORMAT {
        return Err(format!("format is {:?}, not {FORMAT:?}", header.format));
    }
    let plan = match header.version {
        1 => migrate::from_version_1(text),
        VERSION => deserialize(text),
        other => Err(format!(
            "version is {other}, but this program reads 1 to {VERSION}: use the program that wrote it"
        )),
    };
    let mut plan = plan.map_err(|error| quoted_as_written(&error, text))?;
    let target = serde_json::to_value(&plan.config.target).map_err(|error| error.to_string())?;
    if target.as_object().is_some_and(|fields| fields.keys().eq(["kind"])) {
        no_stray_field_of_target(text)?;
    }
    plan.schema = None;
    plan.request_listed_faults();
    plan.check()?;
    let warning = plan.limit_unrequested_drift();
    Ok(Parsed { plan, warning })
}

fn deserialize(text: &[u8]) -> Result<Plan, String> {
    let mut reader = serde_json::Deserializer::from_slice(text);
    serde_path_to_error::deserialize(&mut reader)
        .map_err(|error| format!("{}: {}", error.path(), error.inner()))
}

/// Rejects stray fields of a target without settings, which serde accepts.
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
    let file: File = serde_json::from_slice(text).map_err(|error| error.to_string())?;
    match file.config.target.keys().find(|name| *name != "kind") {
        Some(stray) => Err(format!("config.target.{stray}: this kind of target has no such field")),
        None => Ok(()),
    }
}
