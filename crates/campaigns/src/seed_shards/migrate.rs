//! Reads the records of shards that earlier releases stored, or only counted.

use super::{FailedSeed, SeedRecord, UnknownRun};
use crate::ledger::{Record, RunOutcome, migrate::add_missing_bug};
use serde::{Deserialize, Deserializer, de::Error};
use serde_json::{Map, Value, json};

/// Reads the field `records` of any release.
pub(super) fn records<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Record>, D::Error> {
    let converted = |record| serde_json::from_value(with_todays_fields(record).into());
    let stored = Vec::<Map<String, Value>>::deserialize(from)?;
    stored.into_iter().map(converted).collect::<Result<_, _>>().map_err(D::Error::custom)
}

fn with_todays_fields(mut record: Map<String, Value>) -> Map<String, Value> {
    let Some(bugs) = record.remove("bugs") else { return record };
    let doubts = record.remove("doubts").unwrap_or_default();
    let all = |kind: &str| -> Vec<Value> {
        doubts
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|doubt| doubt.get(kind))
            .cloned()
            .collect()
    };
    let reason = record.remove("reason").filter(|reason| *reason != "");
    let fields = [
        ("kind", json!("matrix")),
        ("command", json!("")),
        ("seconds", json!(0)),
        ("reasons", json!(Vec::from_iter(reason))),
        ("findings", bugs),
        ("warnings", json!(all("warning"))),
        ("lacks", json!(all("lack"))),
        ("undecided-audit", json!(all("undecided-audit").first())),
    ];
    record.extend(fields.map(|(name, value)| (name.to_owned(), value)));
    record
}

impl SeedRecord {
    /// Returns a record for each run, also if its release only counted them.
    pub(super) fn all_records(&self) -> Vec<Record> {
        let recorded = self.records.iter().map(|record| record.runs).fold(0, u64::saturating_add);
        if recorded == self.runs() { self.records.clone() } else { self.of_numbers() }
    }

    /// Returns records for a file that has only numbers. It tolerated any run without a verdict.
    fn of_numbers(&self) -> Vec<Record> {
        let many = |runs, outcome| Record { runs, outcome, ..Record::default() };
        let failed = |FailedSeed { seed, what, is_invalid, run }| {
            let mut record = Record {
                label: what.clone(),
                seed: Some(seed),
                run: Some(run),
                is_stuck: !is_invalid,
                reasons: vec![what.clone()],
                ..many(1, RunOutcome::Invalid)
            };
            add_missing_bug(&mut record, &what);
            record
        };
        let unknown = |UnknownRun { gap, reason, run }| Record {
            gap: Some(gap),
            reasons: vec![reason],
            run: Some(run),
            ..many(1, RunOutcome::Unknown)
        };
        let listed = self.gaps.unknown_runs.iter().cloned().map(unknown);
        let unlisted = self.unknown.saturating_sub(self.known).saturating_sub(listed.len() as u64);
        let counted = [
            many(self.valid, RunOutcome::Valid),
            many(self.known, RunOutcome::Known),
            many(unlisted, RunOutcome::Unknown),
        ];
        let counted = counted.into_iter().filter(|record| record.runs > 0);
        counted.chain(listed).chain(self.failed.iter().cloned().map(failed)).collect()
    }
}
