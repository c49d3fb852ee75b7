//! Stands in for the program's parser in tests: every text gives the same test.

use super::{NightSettings, ParsedCommand, ParsedSettings, ParsedTarget, TargetPlan};
use crate::{RequestedTest, fuzz::fixtures};
use harness::OutputOptions;
use plan::{
    Plan, Request,
    config::{BinariesConfig, Config},
};
use std::collections::BTreeMap;

/// A stand-in parser, such as `on_embedded` or `on_binaries`.
pub type Parse = fn(&NightSettings) -> ParsedSettings;

pub fn on_embedded(settings: &NightSettings) -> ParsedSettings {
    all_as(settings, &Config::default())
}

pub fn on_binaries(settings: &NightSettings) -> ParsedSettings {
    all_as(settings, &binaries())
}

/// The configuration of [`on_binaries`].
pub fn binaries() -> Config {
    Config { target: fixtures::real(BinariesConfig::default()).target, ..Config::default() }
}

/// Returns parsed settings in which every test and target has `config`.
pub fn all_as(settings: &NightSettings, config: &Config) -> ParsedSettings {
    let request = Request { is_literal: true, ..Request::default() };
    let test = RequestedTest { request, config: config.clone(), options: OutputOptions::default() };
    let command = Ok(ParsedCommand { test, own_flags: Vec::new(), default_flags: Vec::new() });
    let cells = settings.combinations().map_or(0, |all| all.len());
    ParsedSettings {
        cells: vec![command.clone(); cells],
        targets: settings.targets.iter().map(|_text| target(config.clone())).collect(),
        issues: vec![command; settings.issue_runs().len()],
        ..ParsedSettings::default()
    }
}

pub fn target(config: Config) -> ParsedTarget {
    let plan = Plan::draw(config).expect("a plan");
    ParsedTarget {
        config: Some(plan.config.clone()),
        without_faults: Ok(TargetPlan { plan, options: OutputOptions::default() }),
        reproducers: BTreeMap::new(),
    }
}
