//! [`Assessment`]: all of `verdict.json`.
//!
//! A field added to [`Judgement`] would break programs that name all its fields, so later results
//! are here. Each also contributes to the judgement's validity and reasons.

use crate::{
    JudgeError, Judgement, KeysListed, bounded_numbers::BoundedNumbers,
    interleavings::Interleavings, observers::ObserverReport,
};
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
    write_whole,
};
use serde::{Deserialize, Serialize};
use std::{
    io::{BufReader, Read},
    ops::Deref,
    path::Path,
};

/// A judgement and the details that it has no field for.
#[derive(Debug, Serialize)]
#[non_exhaustive]
pub struct Assessment {
    /// The verdict.
    #[serde(flatten)]
    pub judgement: Judgement,
    /// The details.
    #[serde(flatten)]
    pub details: Details,
}

/// The further fields of `verdict.json`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Details {
    /// The findings of scheduled interleavings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interleavings: Option<Interleavings>,
    /// The times to failover and recovery, and the bounds that were exceeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub liveness: Option<liveness::Liveness>,
    /// What the proxy of Raft messages did and found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub raft_faults: Option<ObserverReport>,
    /// The steps of the episodes of Raft faults around the first anomaly.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub raft_episodes: Vec<Vec<serde_json::Value>>,
    /// What the subscribers of the change feed received, and its violations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change_feed: Option<ObserverReport>,
    /// What was inferred about an imported file, each with the flag that overrides it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed: Vec<String>,
    /// The operations of another tool's nemesis, in the order of time. Not part of the file.
    #[serde(skip)]
    pub nemesis: Vec<crate::foreign_faults::NemesisOperation>,
}

impl Details {
    /// Reads the details of a run's verdict; there are none if it cannot be read.
    pub fn read(run: &RunDirectory) -> Self {
        let read = |file: std::fs::File| {
            serde_json::from_reader(BufReader::new(BoundedNumbers::new(
                file.take(VERDICT_BYTES_MAX),
            )))
            .ok()
        };
        plain_file::open(&run.verdict()).ok().and_then(read).unwrap_or_default()
    }
}

impl Assessment {
    /// The text of verdict.json, or of its head.
    pub fn json(&mut self, listed: KeysListed) -> Result<String, JudgeError> {
        let details = serde_json::to_value(&self.details)?;
        let Some(details) = details.as_object().filter(|fields| !fields.is_empty()) else {
            return self.judgement.json(listed);
        };
        let mut all: serde_json::Map<_, _> = serde_json::from_str(&self.judgement.json(listed)?)?;
        // Readers that need only the head stop at `checked`.
        let checked = all.shift_remove_entry("checked");
        all.extend(details.clone().into_iter().chain(checked));
        Ok(serde_json::to_string_pretty(&all)?)
    }

    /// Writes verdict.json.
    pub fn write(&mut self, path: &Path, listed: KeysListed) -> Result<(), JudgeError> {
        Ok(write_whole(path, self.json(listed)?.as_bytes())?)
    }
}

impl From<Judgement> for Assessment {
    fn from(judgement: Judgement) -> Self {
        Self { judgement, details: Details::default() }
    }
}

impl Deref for Assessment {
    type Target = Judgement;

    fn deref(&self) -> &Judgement {
        &self.judgement
    }
}
