//! Parses the flags of `test` that a nightly run's settings contain as text, before the run begins.
//!
//! In: the settings and the options. Out: [`ParsedSettings`], which has a value or a rejection for
//! each text. `campaigns`, which knows no flags, decides which rejections matter.
//!
//! A nightly run is either a *sweep*, the default search of real TiKV, or a *matrix*. The matrix
//! has an *axis* for each of five flags, such as `--workload`, and a *cell* for each combination of
//! their values. A cell is parsed as a whole, because a flag on one axis can depend on, imply or
//! conflict with a flag on another.

use super::test_flags::{self, Use, words};
use campaigns::{
    CampaignError, Rejection,
    nightly::{
        self, IssueRun, NightSettings, NightlyOptions, ParsedCommand, ParsedSettings, ParsedTarget,
        TargetPlan,
    },
};
use plan::config::Config;
use std::{collections::BTreeMap, path::Path};
use text::shell::shell_word;

/// The axes, ordered so that whether a value is allowed depends on the axes before it.
const AXIS_ORDER: [&str; 5] = ["target", "workload", "profile", "client", "nemesis"];
const TARGET_KINDS: [&str; 5] = ["embedded", "binaries", "playground", "attach", "simulated"];

/// Parses all that a nightly run on this machine needs.
pub fn for_run(options: &NightlyOptions) -> Result<ParsedSettings, CampaignError> {
    let settings = &options.settings;
    let mut parsed = for_tests(settings, Use::Running)?;
    // An interrupted run of a matrix is resumed as one, even if the settings now ask for a sweep.
    if settings.sweep == Some(true) && nightly::may_resume_matrix(&options.out) {
        parse_matrix(settings, Use::Running, &mut parsed)?;
    }
    parsed.issues = settings.issue_runs().iter().map(|run| parse_issue(settings, run)).collect();
    // Each bug that `--fixed` declares fixed is tested with its reproducer on every target.
    for target in &mut parsed.targets {
        let Ok(TargetPlan { plan, .. }) = &target.without_faults else { continue };
        for bug in &options.fixed {
            if let Some(test) = test_flags::reproducer(bug, &plan.config.target) {
                target.reproducers.insert(bug.clone(), test);
            }
        }
    }
    // The baseline is the build with which triage compares a failure. Parsing a release installs
    // it, so that is parsed only if it will be used.
    let baseline = options.baseline.as_deref().filter(|_| options.triage);
    let baseline = baseline.filter(|text| !(options.dry_run && needs_tiup(text)));
    parsed.baseline = baseline.map(parse_baseline);
    Ok(parsed)
}

/// Parses what the matrix or the sweep of some settings needs.
pub fn for_tests(settings: &NightSettings, used_for: Use) -> Result<ParsedSettings, CampaignError> {
    settings.check_size()?;
    let mut parsed = ParsedSettings {
        targets: settings.targets.iter().map(|text| parse_target(text, used_for)).collect(),
        ..ParsedSettings::default()
    };
    if let Some(command) = &settings.client_command {
        let flags = ["--nemesis=none", "--client-command", command].map(str::to_owned);
        parsed.client_program = parse_and_draw(&flags, used_for).err();
    }
    if settings.sweep != Some(true) {
        parse_matrix(settings, used_for, &mut parsed)?;
    }
    Ok(parsed)
}

fn parse_matrix(
    settings: &NightSettings,
    used_for: Use,
    parsed: &mut ParsedSettings,
) -> Result<(), CampaignError> {
    let combinations = settings.combinations()?;
    for combination in &combinations {
        let flags = flags_of(&combination.values);
        parsed.cells.push(flags.and_then(|flags| parse_command(flags, settings, used_for)));
    }
    parsed.culprit = combinations.first().and_then(|first| culprit_axis(&first.values, used_for));
    Ok(())
}

/// Returns the words for some values, each of which comes with the flag of its axis.
fn flags_of(values: &[(&str, &str)]) -> Result<Vec<String>, Rejection> {
    let mut flags = Vec::new();
    for (axis, value) in values {
        // A value that is a flag itself stands alone, as `--client-command` does.
        if !value.starts_with("--") {
            flags.push(format!("--{axis}"));
        }
        flags.extend(words(value)?);
    }
    Ok(flags)
}

/// Parses the flags of one run, which gets the settings' time unless it has its own.
fn parse_command(
    own_flags: Vec<String>,
    settings: &NightSettings,
    used_for: Use,
) -> Result<ParsedCommand, Rejection> {
    let has_time = own_flags.iter().any(|word| word == "--time" || word.starts_with("--time="));
    let default_flags =
        if has_time { Vec::new() } else { vec!["--time".to_owned(), settings.time.into()] };
    // The nightly run chooses the seed, so a second one must be rejected.
    let seed = ["--seed".to_owned(), "0".to_owned()];
    let test = test_flags::parse(&[&own_flags, &default_flags, &seed[..]].concat(), used_for)?;
    Ok(ParsedCommand { test, own_flags, default_flags })
}

/// Parses the flags of the run that reproduces a known issue, which the user has declared.
fn parse_issue(settings: &NightSettings, run: &IssueRun) -> Result<ParsedCommand, Rejection> {
    let mut flags = Vec::new();
    if let Some(number) = run.target {
        flags.push("--target".to_owned());
        flags.extend(words(&settings.targets[number])?);
    }
    flags.extend(words(&run.flags)?);
    parse_command(flags, settings, Use::Running)
}

/// Parses one target of the settings on its own, without faults.
fn parse_target(text: &str, used_for: Use) -> ParsedTarget {
    let parse_with = |more_flags: &[&str]| {
        let mut flags = ["--nemesis", "none", "--target"].map(str::to_owned).to_vec();
        flags.extend(words(text)?);
        flags.extend(more_flags.iter().copied().map(str::to_owned));
        parse_and_draw(&flags, used_for)
    };
    let without_faults = parse_with(&[]);
    // Some flags after a target fit only a workload with transactions.
    let usable = without_faults.clone().or_else(|_rejection| parse_with(&["--workload", "bank"]));
    let config = usable.ok().map(|usable| usable.plan.config);
    ParsedTarget { without_faults, config, reproducers: BTreeMap::new() }
}

/// Parses a baseline. It is a target as in the settings, or a version as `bisect` takes it: a
/// directory of programs, or a release for tiup. A file or `--client-command` names an older client
/// program instead.
fn parse_baseline(text: &str) -> Result<Config, Rejection> {
    let text = text.trim();
    let path = Path::new(text);
    let first_word = text.split_whitespace().next().unwrap_or_default();
    let target = if TARGET_KINDS.contains(&first_word) {
        words(text)?
    } else if text.starts_with("--client-command") {
        [vec!["embedded".into()], words(text)?].concat()
    } else if path.is_file() && path.ends_with("tikv-server") {
        return Err(Rejection::because("name the directory that has tikv-server and pd-server"));
    } else if path.is_file() {
        vec!["embedded".into(), "--client-command".into(), shell_word(text)]
    } else if path.is_dir() {
        let program = |name| format!("--{name}={}", path.join(name).display());
        vec!["binaries".into(), program("tikv-server"), program("pd-server")]
    } else if is_release(text) {
        vec!["binaries".into(), format!("--version={text}")]
    } else {
        return Err(Rejection::because(
            "it is neither a target, an existing directory nor a release such as v8.5.7",
        ));
    };
    let flags = [vec!["--nemesis=none".into(), "--target".into()], target].concat();
    Ok(parse_and_draw(&flags, Use::Running)?.plan.config)
}

fn is_release(text: &str) -> bool {
    text.strip_prefix('v').is_some_and(|rest| rest.starts_with(char::is_numeric))
}

/// Returns true if tiup supplies the programs of a baseline.
fn needs_tiup(baseline: &str) -> bool {
    let text = baseline.trim();
    let has_version = text.split_whitespace().any(|word| word.starts_with("--version"));
    (is_release(text) || has_version) && !Path::new(text).exists()
}

/// Finds the value that makes a combination impossible, and returns the number of its axis. The
/// values are added one by one, until the whole combination's rejection appears.
fn culprit_axis(values: &[(&str, &str)], used_for: Use) -> Option<usize> {
    let rejection_of = |axes: &[&str]| {
        let mut chosen = values.to_vec();
        chosen.retain(|(axis, _value)| axes.contains(axis));
        if !axes.contains(&"nemesis") {
            chosen.push(("nemesis", "none"));
        }
        flags_of(&chosen).and_then(|flags| parse_and_draw(&flags, used_for)).err()
    };
    let whole_rejection = rejection_of(&AXIS_ORDER)?;
    let last = (0..AXIS_ORDER.len())
        .find(|last| rejection_of(&AXIS_ORDER[..=*last]).as_ref() == Some(&whole_rejection))?;
    values.iter().position(|(axis, _value)| *axis == AXIS_ORDER[last])
}

/// Parses flags whose seed does not matter, and draws their plan.
fn parse_and_draw(flags: &[String], used_for: Use) -> Result<TargetPlan, Rejection> {
    let test = test_flags::parse(flags, used_for)?;
    let plan = test.plan(test.config.seed).map_err(Rejection::because)?;
    Ok(TargetPlan { plan, options: test.options })
}
