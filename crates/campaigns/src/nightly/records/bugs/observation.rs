//! [`Observation`]: what one run or one triage has shown about one bug. In: a nightly run. Pure.

use super::{KnownBuilds, Moment, TestedBuild, Triaged};
use crate::{
    known::Reproducer,
    ledger::{Found, Record, Role, RunOutcome},
    nightly::{records::header::NightHeader, settings::Origin},
};
use findings::BugId;
use plan::config::ServerSetting;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// A run has far fewer bugs, so each gets a number of its own.
const BUGS_PER_RUN_MAX: u64 = 1_000;

/// One fact about a bug.
#[derive(Debug, Clone)]
pub struct Observation {
    /// The list that has it, and its growing number there. They let it count only once.
    pub source: String,
    pub number: u64,
    pub at: Moment,
    pub(crate) origin: Origin,
    pub build: TestedBuild,
    /// The user's server settings of that build.
    pub settings: Vec<ServerSetting>,
    /// The builds of the nights before.
    pub known: Arc<KnownBuilds>,
    pub event: Event,
}

/// What was observed.
#[derive(Debug, Clone)]
pub enum Event {
    Shown(Box<Sighting>),
    /// The track record's plan for this known bug did not show it.
    RegisteredPlanPassed {
        identity: BugId,
    },
    /// The run of a saved plan, which has this label, showed nothing.
    SavedPlanPassed {
        label: String,
    },
    Triaged(Box<Triaged>),
}

/// A run that showed a bug.
#[derive(Debug, Clone, Default)]
pub struct Sighting {
    pub found: Found,
    pub label: String,
    /// The titles of the run's other bugs, by identity.
    pub beside: BTreeMap<BugId, String>,
    /// The actions of its faults.
    pub actions: BTreeSet<String>,
    pub archive: Option<String>,
    /// The name of the saved plan that repeats it.
    pub plan: Option<String>,
    /// The name of the saved plan that it ran.
    pub repeats: Option<String>,
    /// The key of the bug whose triage ran it.
    pub triaged: Option<String>,
    /// The known issue that it was started to show.
    pub issue: Option<String>,
    /// True if it had the track record's plan for this bug.
    pub is_registered_plan: bool,
}

impl Observation {
    /// Returns what the runs of a journal have shown. They count for the night of this name.
    pub(crate) fn of_runs(header: &NightHeader, rows: &[Record], night: &str) -> Vec<Self> {
        let mut all = Vec::new();
        for (place, row) in (0..).zip(rows).filter(|(_, row)| row.kind.is_run()) {
            for (number, event) in (place * BUGS_PER_RUN_MAX..).zip(events(row)) {
                let build = TestedBuild::name(&row.builds, &row.defects);
                let origin = Origin::named(&header.settings, &row.step.target);
                all.push(Self {
                    source: format!("runs of {}", header.identity()),
                    number,
                    at: Moment { night: night.into(), began: header.began.clone(), build },
                    settings: header.settings_of(origin.number),
                    known: Arc::default(),
                    origin,
                    build: TestedBuild::of(&row.builds, &row.defects),
                    event,
                });
            }
        }
        all
    }

    /// Returns what a triage has shown.
    pub(crate) fn of_triage(header: &NightHeader, result: &Triaged, night: &str) -> Self {
        let began = header.began.clone();
        let origin = Origin::named(&header.settings, &result.target);
        Self {
            source: format!("triage of {}", header.identity()),
            number: result.number,
            at: Moment { night: night.into(), began, build: result.build.clone() },
            settings: header.settings_of(origin.number),
            known: Arc::default(),
            origin,
            build: result.tested.clone(),
            event: Event::Triaged(Box::new(result.clone())),
        }
    }

    /// Places it after the nights that have tested these builds.
    #[must_use]
    pub(crate) fn after(self, known: &Arc<KnownBuilds>) -> Self {
        Self { known: Arc::clone(known), ..self }
    }
}

fn events(row: &Record) -> Vec<Event> {
    let registered = match &row.step.role {
        Role::Fix { bug: name } | Role::KnownIssue { name } => Some(name),
        _ => None,
    };
    let registered = registered.filter(|name| Reproducer::is_plan(name));
    if let Some(name) = registered
        && row.outcome == RunOutcome::Valid
        && row.findings.is_empty()
    {
        return vec![Event::RegisteredPlanPassed { identity: name.as_str().into() }];
    }
    let is_repeated = matches!(row.step.role, Role::EarlierFailure { .. });
    if is_repeated && row.outcome == RunOutcome::Valid && row.findings.is_empty() {
        return vec![Event::SavedPlanPassed { label: row.label.clone() }];
    }
    let sighting = |found: &Found| {
        let others = row.findings.iter().filter(|other| !other.known && *other != found);
        Event::Shown(Box::new(Sighting {
            found: found.clone(),
            label: row.label.clone(),
            beside: others.map(|other| (other.identity.clone(), other.title.clone())).collect(),
            actions: row.actions.clone(),
            archive: row.archive.clone(),
            plan: if found.known && !found.is_declared() { None } else { row.saved.clone() },
            repeats: if is_repeated { row.saved.clone() } else { None },
            triaged: row.step.triaged_key().map(Into::into),
            issue: row.step.reproduces().map(Into::into),
            is_registered_plan: registered.is_some_and(|name| name == found.identity.as_str()),
        }))
    };
    row.findings.iter().map(sighting).collect()
}
