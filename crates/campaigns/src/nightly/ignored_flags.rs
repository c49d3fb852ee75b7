//! The flags of `test` that a cell accepts and ignores, because they are no part of its plan.

use super::{matrix::words, settings::NightSettings};
use plan::Plan;

/// A cell on an attached cluster runs as a command, which reads this file. It may have the prefix
/// or the certificates, so it is kept there.
const CONFIG: &str = "--config";
/// Each flag, and whether it takes a value.
const IGNORED: [(&str, bool); 3] = [("--runs-dir", true), ("--tui", false), (CONFIG, true)];

/// Returns a warning for each such flag in the settings. A sweep has its own for its targets.
pub(super) fn warnings(settings: &NightSettings) -> Vec<String> {
    let axes = settings.axes().into_iter().filter(|_| settings.sweep != Some(true));
    let of_issues = settings.known_issues.iter().filter_map(|it| it.shown_by.as_ref());
    let mut warnings = Vec::new();
    for value in axes.flat_map(|(_, values)| values).chain(of_issues) {
        for (flag, _) in words(value).unwrap_or_default().iter().filter_map(|it| ignored(it)) {
            let except = if flag == CONFIG { ", except on an attached cluster" } else { "" };
            warnings.push(format!("warning: a nightly run ignores {flag} in {value:?}{except}"));
        }
    }
    warnings
}

/// Removes them from the arguments that gave a plan.
pub(super) fn remove(arguments: &mut Vec<String>, plan: &Plan) {
    let mut is_value = false;
    arguments.retain(|word| {
        if std::mem::take(&mut is_value) {
            return false;
        }
        let found = ignored(word).filter(|it| it.0 != CONFIG || plan.config.target.is_ours());
        is_value = found.is_some_and(|(flag, takes_value)| takes_value && flag == word);
        found.is_none()
    });
}

fn ignored(word: &str) -> Option<(&'static str, bool)> {
    IGNORED.into_iter().find(|(flag, _)| word.split('=').next() == Some(flag))
}
