//! Converts a `verdict.json` without a version into today's [`Verdict`], once, when it is read.
//!
//! Releases up to 4468dfc0 wrote such files. They differ from version 1 in these ways:
//!
//! - `experiment` also has a copy of each violation that an observer or an episode found.
//! - Crashes have coarser signatures (`signatures`).
//! - The earliest list every key, and have no `keys-judged`.
//! - The early ones have no `findings`, but only sentences (`sentences`).
//! - The first `explanations` have no `plain-name` and no `details`.
//!
//! The first files of version 1 also lack `warnings`.

mod sentences;
mod signatures;
#[cfg(test)]
mod tests;
mod warnings;

pub(crate) use warnings::restore_warnings;

use crate::{
    measurements::experiment::Weight,
    verdict::{FormatVersion, KeysJudged, Verdict},
};
use findings::{Finding, Kind, Severity};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// Returns the verdict with these fields. The error names the field that cannot be read.
pub(crate) fn unversioned(mut fields: Map<String, Value>) -> Result<Verdict, String> {
    let has_key_counts = fields.contains_key("keys-judged");
    fields.insert("version".into(), json!(FormatVersion::default()));
    fields.entry("keys-judged").or_insert(json!(KeysJudged::default()));
    fields.entry("findings").or_insert(json!([]));
    let mut verdict: Verdict = serde_path_to_error::deserialize(Value::Object(fields))
        .map_err(|error| error.to_string())?;
    if !has_key_counts {
        verdict.keys_judged = KeysJudged::of(&verdict.checked);
    }
    remove_copied_violations(&mut verdict);
    signatures::update_signatures(
        &mut verdict.cluster.crashes,
        &mut verdict.findings,
        &mut verdict.explanations,
    );
    if verdict.findings.is_empty() && verdict.checks.is_empty() {
        verdict.findings = sentences::findings_of(&verdict);
    }
    complete_explanations(&mut verdict);
    restore_warnings(&mut verdict);
    Ok(verdict.reconciled())
}

fn remove_copied_violations(verdict: &mut Verdict) {
    let is_violation = |finding: &&Finding| {
        finding.severity == Severity::WrongData
            && matches!(finding.kind, Kind::Violation | Kind::Episode)
    };
    let copies: BTreeSet<String> =
        verdict.findings.iter().filter(is_violation).map(Finding::reason).collect();
    verdict.reports.scenario.retain(|result| {
        result.weight != Weight::Invalid
            || !copies.contains(&result.said) && !sentences::has_label(&result.said)
    });
}

/// A check's own evidence was only in its findings.
fn complete_explanations(verdict: &mut Verdict) {
    if verdict.explanations.iter().all(|stored| !stored.plain_name.is_empty()) {
        return;
    }
    let of_findings = verdict.explain_findings();
    for stored in &mut verdict.explanations {
        let same = of_findings
            .iter()
            .find(|fresh| fresh.name == stored.name && fresh.findings == stored.findings);
        let plain_name = stored.title().or(same.map(|fresh| fresh.plain_name.clone()));
        stored.plain_name = plain_name.unwrap_or_else(|| stored.name.replace('-', " "));
        stored.details = same.map_or_default(|fresh| fresh.details.clone());
    }
}
