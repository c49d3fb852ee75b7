//! Rejects the flags in the settings that no run would use.

use super::{
    NightSettings, ParsedSettings, ParsedTarget,
    flag_text::flag_names,
    matrix::{Cell, Matrix},
};
use crate::CampaignError;
use plan::{config::ApiVersion, options::Untested};

/// The flags of `test` that are no part of a plan.
const OF_COMMAND: [&str; 3] = ["--config", "--runs-dir", "--tui"];
/// The flags that choose a build.
const OF_BUILD: [&str; 5] =
    ["--defect", "--pd-server", "--tikv-server", "--upgrade-to", "--version"];
/// The other flags after a target that its probes take. Each probe chooses the rest itself.
const OF_PROBES: [&str; 17] = [
    "--api-version",
    "--counterexamples-max",
    "--details",
    "--fail-fast",
    "--failpoint",
    "--history-segment",
    "--json",
    "--live",
    "--metrics",
    "--pd-config",
    "--per-key",
    "--prefix",
    "--read",
    "--region-split-size",
    "--set",
    "--stress",
    "--tikv-config",
];

pub fn reject_in_settings(
    settings: &NightSettings,
    parsed: &ParsedSettings,
) -> Result<(), CampaignError> {
    let mut flags = settings.flag_texts().flat_map(|text| flag_names(text));
    if let Some(flag) = flags.find(|flag| OF_COMMAND.contains(&flag.as_str())) {
        return Err(CampaignError::Settings(format!(
            "the runs of nightly do not take {flag}: remove it from the settings"
        )));
    }
    if settings.sweep == Some(true) {
        for (number, target) in settings.targets.iter().enumerate() {
            if let Some(what) = chosen_by_probes(target, &parsed.targets[number]) {
                return Err(CampaignError::Settings(format!(
                    "the built-in tests would not use {what} of the target {}: remove that, or \
                     choose the tests yourself with sweep = false",
                    settings.target_name(number)
                )));
            }
        }
    }
    Ok(())
}

/// Names a part of a target that every probe would replace.
fn chosen_by_probes(target: &str, parsed: &ParsedTarget) -> Option<String> {
    // A word that is no flag of `test` gets the parser's own message, when the target is planned.
    if parsed.without_faults.as_ref().is_err_and(|rejection| rejection.has_unexpected_word) {
        return None;
    }
    let is_taken = |flag: &str| OF_BUILD.contains(&flag) || OF_PROBES.contains(&flag);
    if let Some(flag) = flag_names(target).into_iter().find(|flag| !is_taken(flag)) {
        return Some(flag);
    }
    let cluster = &parsed.without_faults.as_ref().ok()?.plan.config.cluster;
    if cluster.replicas != 3 {
        return Some("the setting replication.max-replicas".into());
    }
    let has_ttl = cluster.enable_ttl && cluster.api_version != ApiVersion::V2;
    has_ttl.then(|| "the setting storage.enable-ttl".into())
}

/// Rejects an option that none of the runs which it is named for would test.
pub fn reject_untested(settings: &NightSettings, matrix: &Matrix) -> Result<(), CampaignError> {
    let is_sweep = settings.sweep == Some(true);
    let rejected =
        |untested: Untested| CampaignError::Settings(format!("in the settings, {untested}"));
    for (axis, (flag, values)) in settings.axes().into_iter().enumerate() {
        for (number, value) in values.iter().enumerate() {
            let has_value = |cell: &&Cell| {
                if is_sweep {
                    flag == "target"
                        && matrix.step_of(&cell.label).target == settings.target_name(number)
                } else {
                    cell.place[axis] == number
                }
            };
            let names = flag_names(value);
            if names.is_empty() {
                continue;
            }
            let untested =
                Untested::by_all(matrix.cells.iter().filter(has_value).map(|cell| &cell.plan));
            if let Some(own) =
                untested.into_iter().find(|it| names.contains(&format!("--{}", it.flag)))
            {
                return Err(rejected(own));
            }
        }
    }
    if is_sweep {
        return Ok(());
    }
    // Single values of a flag, such as faults. Nobody has named the default ones.
    let has_own_faults = settings.nemeses != NightSettings::default().nemeses;
    let is_named =
        |it: &Untested| !it.is_whole_flag() && (has_own_faults || !it.flag.starts_with("nemesis "));
    let untested = Untested::by_all(matrix.cells.iter().map(|cell| &cell.plan));
    untested.into_iter().find(is_named).map_or(Ok(()), |value| Err(rejected(value)))
}

/// Removes from a cell's command the flags that only other cells can use, since `test` rejects them.
pub fn remove_untested(cell: &mut Cell) {
    let untested = cell.plan.untested();
    let mut is_removed = false;
    cell.arguments.retain(|word| {
        // Any other word is the value of the last flag.
        if let Some(flag) = word.strip_prefix("--") {
            is_removed = untested.iter().any(|it| flag.split('=').next() == Some(&it.flag));
        }
        !is_removed
    });
}

/// A reproducer keeps its own settings on the baseline.
pub fn reject_in_baseline(baseline: &str) -> Result<(), CampaignError> {
    if baseline.trim_start().starts_with("--client-command") && flag_names(baseline).len() == 1 {
        return Ok(());
    }
    match flag_names(baseline).into_iter().find(|flag| !OF_BUILD.contains(&flag.as_str())) {
        Some(flag) => Err(CampaignError::Settings(format!(
            "only the programs of the baseline are used, since a reproducer keeps its settings: \
             remove {flag} from it"
        ))),
        None => Ok(()),
    }
}
