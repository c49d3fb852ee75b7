//! The settings of a night: `nightly.toml`, read and checked.
//!
//! In: a file, or nothing. Out: [`NightSettings`], every field of which has a default. A value of
//! an axis is what a user would type after the axis' flag: a name, and perhaps further flags of
//! `test` that belong to it (`"playground --version nightly"`). Knows nothing of their use:
//! [`super::cells`] does.

use super::given_target::GivenTarget;
use crate::{
    CampaignError,
    jobs::JOBS_MAX,
    known::{KnownIssue, track_record},
    ledger::{Record, Role, SelfTestExtent},
};
use judge::coverage::Sometimes;
use plan::{Plan, config::times::parse_ms};
use run_directory::plain_file::read_text;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The name of the standard test in labels.
pub const STANDARD_TEST: &str = "standard-test";

/// The shortest time limits that have the quick and the whole self-test. An hour needs its time for
/// the probes.
const QUICK_SELF_TEST_FROM_MS: u64 = 2 * 3_600_000;
const WHOLE_SELF_TEST_FROM_MS: u64 = 3 * 3_600_000;
/// The key of the bugs that were declared fixed. A journal has them beside the settings.
const FIXED: &str = "fixed";
/// The key of the number of jobs, which may differ between shards and after an interruption.
const JOBS: &str = "jobs";
/// The keys of the triage, which changes no verdict and so may differ too.
const TRIAGE: &str = "triage";
const BASELINE: &str = "baseline";
const DISK_LIMIT: &str = "disk-limit";

/// Every cell, and every probe of every target, has its plan before the first one runs.
const CELLS_MAX: usize = 5_000;
const SWEPT_TARGETS_MAX: usize = 32;
const KNOWN_ISSUES_MAX: usize = 1_000;

/// The settings that only a matrix has.
const MATRIX_KEYS: [&str; 5] = ["time", "workloads", "nemeses", "profiles", "clients"];
/// The targets on which a sweep can start its clusters.
const SWEPT: [&str; 2] = ["embedded", "binaries"];

/// A duration, as flags take it: `90`, `"90s"`, `"10m"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "WrittenSpan", into = "String")]
pub struct Span {
    /// Milliseconds.
    pub ms: u64,
}

/// A duration as a file has it.
#[derive(Deserialize)]
#[serde(untagged, expecting = "expected a number of seconds, or a duration such as \"10m\"")]
enum WrittenSpan {
    Seconds(f64),
    Text(String),
}

impl TryFrom<WrittenSpan> for Span {
    type Error = String;

    fn try_from(written: WrittenSpan) -> Result<Self, String> {
        let text = match written {
            WrittenSpan::Seconds(seconds) => seconds.to_string(),
            WrittenSpan::Text(text) => text,
        };
        parse_ms(&text).map(|ms| Self { ms })
    }
}

impl From<Span> for String {
    fn from(span: Span) -> Self {
        if span.ms.is_multiple_of(1000) {
            (span.ms / 1000).to_string()
        } else {
            format!("{}ms", span.ms)
        }
    }
}

/// The runs whose histories, logs and reports are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Keep {
    /// Runs that were not valid; of the others only plan and verdict.
    Failing,
    /// All runs.
    All,
}

/// The settings of a night.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct NightSettings {
    /// The time that the night may take, self-test included.
    #[serde(alias = "time-limit")]
    pub budget: Span,
    /// The time that clients and faults run side by side, unless an axis sets it with `--time`.
    pub time: Span,
    /// The part of the self-test that is run first.
    pub self_test: SelfTestExtent,
    /// The runs whose files are kept.
    pub keep: Keep,
    /// `--workload …`
    pub workloads: Vec<String>,
    /// `--nemesis …`
    pub nemeses: Vec<String>,
    /// `--target …`
    pub targets: Vec<String>,
    /// `--profile …`
    pub profiles: Vec<String>,
    /// `--client …`
    pub clients: Vec<String>,
    /// A client program that the sweep tests on each target.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_command: Option<String>,
    /// Violations that are expected.
    pub known_issues: Vec<KnownIssue>,
    /// The situations without which the night is unknown; `None` = those that its faults are for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub must_reach: Option<Vec<Sometimes>>,
    /// True to run the sweep of `fuzz` on each target in place of the matrix. `None` in a journal
    /// means the matrix; for the user's settings see [`Self::chosen`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sweep: Option<bool>,
}

/// All that a user's file chooses.
#[derive(Debug)]
pub struct ChosenSettings {
    /// What decides the runs.
    pub settings: NightSettings,
    /// The bugs that it declares fixed.
    pub fixed: Vec<String>,
    /// The number of clusters that run at once.
    pub jobs: Option<usize>,
    /// False to skip the triage.
    pub triage: Option<bool>,
    /// The build on which each reproducer also runs.
    pub baseline: Option<String>,
    /// In bytes.
    pub disk_limit: Option<u64>,
}

impl Default for NightSettings {
    fn default() -> Self {
        let owned = |values: &[&str]| values.iter().map(|value| (*value).to_owned()).collect();
        let alone = nemesis::FaultSpec::by_family().into_iter().filter(|it| it.search.nightly);
        let alone: Vec<&str> = alone.map(|it| it.name).collect();
        Self {
            budget: Span { ms: 3_600_000 },
            time: Span { ms: 20_000 },
            self_test: SelfTestExtent::Auto,
            keep: Keep::Failing,
            workloads: owned(&["ycsb-a --keys 1000", "register"]),
            nemeses: owned(&[&["none"], &*alone, &["mix"]].concat()),
            targets: owned(&["embedded", "embedded --read lease"]),
            profiles: owned(&["fast", "tikv --time 90"]),
            clients: owned(&["tikv-client", "direct"]),
            client_command: None,
            known_issues: Vec::new(),
            must_reach: None,
            sweep: None,
        }
    }
}

impl NightSettings {
    /// Reads a file.
    pub fn read(path: &Path) -> Result<Self, CampaignError> {
        Ok(Self::with_text(path)?.0)
    }

    fn with_text(path: &Path) -> Result<(Self, String), CampaignError> {
        let text = read_text(path)
            .map_err(|error| CampaignError::UnreadableSettings("settings", path.into(), error))?;
        let settings = Self::parse(&text).map_err(|reason| {
            let place = path.display();
            CampaignError::Settings(format!(
                "{place}{reason}; docs/nightly-reference.md lists the settings"
            ))
        })?;
        Ok((settings, text))
    }

    /// Returns the settings of a user's file, or of none, on the target that flags and variables
    /// give. They sweep unless the file says otherwise, describes a matrix, or names a target that is
    /// not started here.
    pub fn chosen(
        path: Option<&Path>,
        target: &GivenTarget,
    ) -> Result<ChosenSettings, CampaignError> {
        let (mut settings, text) = path.map(Self::with_text).transpose()?.unwrap_or_default();
        let mut file: toml::Table = text.parse().unwrap_or_default();
        let of_file = file.contains_key("targets").then_some(&settings.targets[..]);
        if let Some(targets) = target.applied_to(of_file)? {
            settings.targets = targets;
        }
        let fixed = file.remove(FIXED).and_then(|it| it.try_into().ok()).unwrap_or_default();
        let has_matrix = MATRIX_KEYS.iter().any(|key| file.contains_key(*key));
        let can_sweep =
            settings.targets.iter().all(|it| SWEPT.iter().any(|kind| it.starts_with(kind)));
        match settings.sweep {
            None if can_sweep && !has_matrix => settings.sweep = Some(true),
            Some(true) if has_matrix || !can_sweep => {
                return Err(CampaignError::Settings(format!(
                    "{}: sweep = true supports only the targets {}, and none of the keys {}",
                    path.unwrap_or(Path::new("")).display(),
                    SWEPT.join(" and "),
                    MATRIX_KEYS.join(", ")
                )));
            }
            _ => {}
        }
        Ok(ChosenSettings {
            settings,
            fixed,
            jobs: file.remove(JOBS).and_then(|it| it.try_into().ok()),
            disk_limit: file
                .remove(DISK_LIMIT)
                .and_then(|it| text::units::size_bytes(it.as_str()?)),
            triage: file.remove(TRIAGE).and_then(|it| it.try_into().ok()),
            baseline: file.remove(BASELINE).and_then(|it| it.try_into().ok()),
        })
    }

    /// Parses the settings; the error says where the text is wrong, and how.
    pub fn parse(text: &str) -> Result<Self, String> {
        let parse = || {
            let mut file = toml::de::DeTable::parse(text)?;
            if let Some(fixed) = file.get_mut().remove(FIXED) {
                Vec::<String>::deserialize(toml::de::ValueDeserializer::from(fixed))?;
            }
            if let Some(triage) = file.get_mut().remove(TRIAGE) {
                bool::deserialize(toml::de::ValueDeserializer::from(triage))?;
            }
            if let Some(baseline) = file.get_mut().remove(BASELINE) {
                String::deserialize(toml::de::ValueDeserializer::from(baseline))?;
            }
            if let Some(size) = file.get_mut().remove(DISK_LIMIT) {
                let size = String::deserialize(toml::de::ValueDeserializer::from(size))?;
                if text::units::is_bare(&size) || text::units::size_bytes(&size).is_none() {
                    let reason = format!("disk-limit is {size:?}: use a size such as \"20GiB\"");
                    return Err(<toml::de::Error as serde::de::Error>::custom(reason));
                }
            }
            if let Some(jobs) = file.get_mut().remove(JOBS) {
                let jobs = i64::deserialize(toml::de::ValueDeserializer::from(jobs))?;
                if !usize::try_from(jobs).is_ok_and(|it| (1..=JOBS_MAX).contains(&it)) {
                    let reason = format!("jobs is {jobs}: use 1 to {JOBS_MAX}");
                    return Err(<toml::de::Error as serde::de::Error>::custom(reason));
                }
            }
            Self::deserialize(toml::Deserializer::from(file))
        };
        parse().map_err(|error| {
            let line = error.span().map_or_else(String::new, |span| {
                format!(" line {}", text[..span.start].matches('\n').count() + 1)
            });
            // The derived list of keys ends with `sweep`, and lacks those that were removed above.
            let message = error.message();
            let others = message.ends_with(", `sweep`").then(|| {
                format!(", `{FIXED}`, `{JOBS}`, `{TRIAGE}`, `{BASELINE}`, `{DISK_LIMIT}`")
            });
            format!("{line}: {message}{}", others.unwrap_or_default())
        })
    }

    /// Refuses settings that leave nothing to do.
    pub fn check(&self) -> Result<(), CampaignError> {
        self.check_size()?;
        if self.client_command.is_some() && self.sweep != Some(true) {
            return Err(CampaignError::Settings(
                "only the built-in tests use client-command: in a matrix, add \"--client-command \
                 COMMAND\" to clients"
                    .into(),
            ));
        }
        if self.budget.ms == 0 || self.time.ms == 0 {
            return Err(CampaignError::Settings(
                "time-limit and time must be greater than zero".into(),
            ));
        }
        if self.must_reach.iter().flatten().any(|it| *it == Sometimes::Other) {
            let names: Vec<&str> = Sometimes::looked_for().map(Sometimes::name).collect();
            let names = names.join(", ");
            return Err(CampaignError::Settings(format!(
                "must-reach names an unknown situation: choose from {names}"
            )));
        }
        match self.axes().iter().find(|(_, values)| values.is_empty()) {
            Some((axis, _)) => Err(CampaignError::Settings(format!(
                "the settings list no {axis}: add at least one, or omit the line to use the default"
            ))),
            None => Ok(()),
        }
    }

    /// Rejects settings that describe too many runs.
    pub fn check_size(&self) -> Result<(), CampaignError> {
        let cells =
            self.axes().iter().map(|(_, values)| values.len()).fold(1, usize::saturating_mul);
        let runs = match self.sweep {
            Some(true) => (self.targets.len(), SWEPT_TARGETS_MAX, "targets of a sweep"),
            _ => (cells, CELLS_MAX, "cells in the matrix"),
        };
        let counts = [runs, (self.known_issues.len(), KNOWN_ISSUES_MAX, "known issues")];
        match counts.into_iter().find(|(count, max, _)| count > max) {
            Some((count, max, what)) => Err(CampaignError::Malformed(format!(
                "the settings exceed the limit of {max} {what}: they have {count}"
            ))),
            None => Ok(()),
        }
    }

    /// Returns true if a cell or probe ends at its first violation. A declared issue would then end
    /// it before another violation shows.
    pub(crate) fn fails_fast(&self, plan: &Plan) -> bool {
        self.known_issues.is_empty() && !plan.traits().continues_after_failure
    }

    /// Returns the known issues: those of the settings and, for a night on real TiKV, those that
    /// were found on it before.
    pub(crate) fn issues(&self) -> Vec<KnownIssue> {
        let found = if self.real_target().is_some() { track_record() } else { Vec::new() };
        self.known_issues.iter().cloned().chain(found).collect()
    }

    /// Returns the first target that starts real TiKV.
    pub(crate) fn real_target(&self) -> Option<&String> {
        self.targets.iter().find(|it| it.starts_with("binaries") || it.starts_with("playground"))
    }

    /// Returns every text that has flags of `test`: the axes' values and the issues' reproducers.
    pub(crate) fn flag_texts(&self) -> impl Iterator<Item = &String> {
        let of_issues = self.known_issues.iter().filter_map(|issue| issue.shown_by.as_ref());
        self.axes().into_iter().flat_map(|(_, values)| values).chain(of_issues)
    }

    /// Returns the axes of the matrix: the flag of each, and its values.
    pub fn axes(&self) -> [(&'static str, &[String]); 5] {
        [
            ("workload", &self.workloads),
            ("nemesis", &self.nemeses),
            ("target", &self.targets),
            ("profile", &self.profiles),
            ("client", &self.clients),
        ]
    }

    pub(crate) fn self_test_extent(&self) -> SelfTestExtent {
        // A small matrix ends long before the limit.
        let tests_ms = match self.sweep {
            Some(true) => u64::MAX,
            _ => self
                .axes()
                .iter()
                .map(|it| it.1.len() as u64)
                .fold(self.time.ms, u64::saturating_mul),
        };
        match (self.self_test, self.budget.ms.min(tests_ms)) {
            (SelfTestExtent::Auto, WHOLE_SELF_TEST_FROM_MS..) => SelfTestExtent::Whole,
            (SelfTestExtent::Auto, QUICK_SELF_TEST_FROM_MS..) => SelfTestExtent::Quick,
            (SelfTestExtent::Auto, _) => SelfTestExtent::Short,
            (chosen, _) => chosen,
        }
    }

    /// Names a target by its kind, and by its place in the settings if there are several.
    pub(crate) fn target_name(&self, number: usize) -> String {
        let kind = self.targets[number].split_whitespace().next().unwrap_or_default();
        if self.targets.len() == 1 { kind.to_owned() } else { format!("{kind}-{}", number + 1) }
    }

    /// Returns a run's label for people: without the axes that have only one value.
    pub(crate) fn short_label(&self, Record { label, step, .. }: &Record) -> String {
        let name = match &step.role {
            Role::Cell { values } if values.len() == self.axes().len() => {
                let varying = values.iter().zip(self.axes()).filter(|(_, axis)| axis.1.len() > 1);
                let name = varying.map(|(value, _)| &**value).collect::<Vec<_>>().join(".");
                // A matrix of one test is named by its workload and its faults.
                return if name.is_empty() { values[..2].join(".") } else { name };
            }
            Role::StandardTest => STANDARD_TEST.into(),
            Role::Probe { name } | Role::ClientTest { name } => name.clone(),
            Role::Round { number } => format!("round-{number}"),
            _ => return label.clone(),
        };
        // The second try of a test keeps its whole label.
        let is_plain = self.targets.len() == 1 && *label == format!("{name}.{}", step.target);
        if is_plain { name } else { label.clone() }
    }
}
