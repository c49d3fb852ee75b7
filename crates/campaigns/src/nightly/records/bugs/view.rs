//! [`BugView`]: a record as one nightly run sees it, which is an entry of `bugs` in `summary.json`.
//! Every report is made from these. Pure.

use super::{
    Bug, Bugs, Index, Moment, OnTarget, QUIET_DAYS, Reproduced, SeeAlso, TestedBuild, Triaged,
    duplicates::Duplicate, follow_up::QUIET_NIGHTS, on_target::Fixed, record::Evidence,
};
use crate::{
    ledger::{Found, Record, RunOutcome},
    nightly::settings::{NightSettings, Origin},
    statistics::Runs,
};
use explain::{
    Cause,
    bug::{Diagnosis, Passes},
};
use findings::BugId;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

/// The most bugs without news that a summary lists.
const QUIET_MAX: usize = 50;

/// What a night says about a bug, the most urgent first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    #[default]
    New,
    /// It showed after it was fixed or closed.
    Back,
    Ongoing,
    /// It did not show, which proves nothing.
    NotSeen,
    /// It has not shown for so long that it is no longer looked for. Nothing has proved a fix.
    Closed,
    /// Its reproducer passed so often on later builds that its rate would have shown.
    Fixed,
}

/// One bug in a summary. [`Bug`] explains the fields that it shares.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct BugView {
    pub key: String,
    #[serde(flatten)]
    pub found: Found,
    pub diagnosis: Diagnosis,
    pub symptoms: BTreeMap<BugId, String>,
    pub beside: BTreeMap<BugId, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub see_also: Vec<SeeAlso>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub duplicates: BTreeMap<String, Duplicate>,
    pub state: State,
    pub first: Moment,
    pub last: Moment,
    pub nights: u32,
    pub runs: u32,
    pub last_runs: u32,
    pub last_labels: Vec<String>,
    pub evidence: Option<Evidence>,
    pub triage: Option<Reproduced>,
    pub plans: BTreeSet<String>,
    /// Its files in the folder of nights, if it did not show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub links: Option<Links>,
    /// The runs of its reproducer on builds that had the bug.
    pub rate: Option<Runs>,
    pub fixed: Option<Fixed>,
    /// The night that closed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<Moment>,
    /// Why a bug that did not show is not fixed, and what happens next.
    pub unproven: Vec<String>,
}

/// What the folder of nights has of a bug. The paths are relative to that folder.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Links {
    /// The archives of its reproducer and of its last run, as far as they exist.
    pub archives: Vec<PathBuf>,
    /// A saved plan, and the flags with which `replay` runs it.
    pub plan: Option<PathBuf>,
    pub replay_flags: Vec<String>,
}

/// What a view needs to know of its nightly run.
pub struct Tonight<'a> {
    /// The names of its directory, and of those of the recent nights.
    pub name: &'a str,
    pub recent: BTreeSet<&'a str>,
    pub settings: &'a NightSettings,
    pub rows: &'a [Record],
    pub triage: &'a [Triaged],
}

impl State {
    pub fn word(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Back => "back",
            Self::Ongoing => "ongoing",
            Self::NotSeen => "not seen",
            Self::Closed => "closed",
            Self::Fixed => "fixed",
        }
    }

    /// Returns true if the bug showed in the night.
    pub(crate) fn has_shown(self) -> bool {
        self < Self::NotSeen
    }
}

impl Bug {
    /// Returns its state in the night of this name.
    pub fn state(&self, night: &str) -> State {
        if self.fixed().is_some() {
            State::Fixed
        } else if self.closed().is_some() {
            State::Closed
        } else if self.shown.last.night != night {
            State::NotSeen
        } else if self.first.night == night {
            State::New
        } else if self.returned.as_deref() == Some(night) {
            State::Back
        } else {
            State::Ongoing
        }
    }
}

impl Bugs {
    /// Returns the bugs that are still looked for or had news in a recent night, the most urgent
    /// first, and the number of those that had to be left out.
    pub fn views(&self, tonight: &Tonight<'_>) -> (Vec<BugView>, usize) {
        let news_in = |bug: &'_ Bug| {
            let resolved = bug.fixed().map(|proof| &proof.on).or(bug.closed());
            resolved.unwrap_or(&bug.shown.last).clone()
        };
        let is_listed = |bug: &&Bug| {
            let night = news_in(bug).night;
            let is_recent = night == tonight.name || tonight.recent.contains(&*night);
            is_recent || bug.is_followed() && !bug.plans.is_empty()
        };
        let (news, mut quiet): (Vec<_>, Vec<_>) =
            self.0.values().filter(is_listed).partition(|bug| news_in(bug).night == tonight.name);
        quiet.sort_by_cached_key(|bug| {
            std::cmp::Reverse((!bug.shown.found.known, news_in(bug).began))
        });
        let left_out = quiet.iter().skip(QUIET_MAX).filter(|bug| bug.is_open()).count();
        quiet.truncate(QUIET_MAX);
        let open = Index::of(self.0.values().filter(|bug| bug.is_open()));
        let passes = tonight.passes();
        let view =
            |bug| BugView { see_also: self.see_also(bug, &open), ..tonight.view(bug, &passes) };
        let mut all: Vec<_> = news.into_iter().chain(quiet).map(view).collect();
        all.sort_by_key(|view| (view.found.known, view.state, view.found.severity));
        (all, left_out)
    }
}

impl BugView {
    /// Returns true if it is neither fixed, closed nor excused.
    pub fn is_open(&self) -> bool {
        !self.found.known && self.state < State::Closed
    }

    /// Returns its key, and then those of the records that were merged into it.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.key).chain(self.duplicates.keys()).map(String::as_str)
    }

    /// Returns the titles of its other symptoms. Two symptoms can have one title.
    pub fn other_titles(&self) -> Vec<String> {
        let mut titles = BTreeSet::from_iter(self.symptoms.values().cloned());
        titles.remove(&self.found.title);
        Vec::from_iter(titles)
    }

    /// Returns true if it showed in this night, or was fixed or closed in it.
    pub fn is_news_of(&self, night: &str) -> bool {
        let resolved = self.fixed.as_ref().map(|proof| &proof.on).or(self.closed.as_ref());
        self.state.has_shown() || resolved.is_some_and(|resolved| resolved.night == night)
    }
}

impl Tonight<'_> {
    fn view(&self, bug: &Bug, passes: &[(Origin, Passes)]) -> BugView {
        let state = bug.state(self.name);
        let shown = bug.shown.clone();
        let unproven = if state == State::NotSeen { self.unproven(bug) } else { Vec::new() };
        BugView {
            key: bug.key.clone(),
            found: self.best_failure(bug),
            diagnosis: self.diagnosis(bug, passes),
            symptoms: bug.symptoms.clone(),
            beside: bug.beside.clone(),
            cause: bug.cause.clone(),
            see_also: Vec::new(),
            duplicates: bug.duplicates_without_plans(),
            state,
            first: bug.first.clone(),
            last: shown.last,
            nights: shown.nights,
            runs: shown.runs,
            last_runs: shown.last_runs,
            last_labels: shown.last_labels,
            evidence: shown.evidence,
            triage: bug.reproducer.as_ref().and_then(|reproducer| reproducer.triage.clone()),
            plans: bug.plans.clone(),
            links: None,
            rate: bug.reproducer.as_ref().map(|reproducer| reproducer.runs),
            fixed: bug.fixed().cloned(),
            closed: bug.closed().cloned(),
            unproven,
        }
    }

    /// Returns the bug's failure in the words of its most informative run, which may be a run of
    /// tonight's reproducer.
    fn best_failure(&self, bug: &Bug) -> Found {
        let mut found = bug.shown.found.clone();
        let triage = bug.reproducer.as_ref().and_then(|reproducer| reproducer.triage.as_ref());
        if let Some(Reproduced { night, result }) = triage
            && night == self.name
            && let Some(own) = result.reproducer.as_ref().and_then(|own| own.found.clone())
            && bug.worth_of(&own) >= bug.worth_of(&found)
        {
            let Found { reason, what, why, example, lead, .. } = own;
            found = Found { reason, what, why, example, lead, ..found };
        }
        if bug.contradicts(&found) {
            found.reason = found.what.clone().unwrap_or(found.reason);
            found.why = None;
            found.example.clear();
        }
        found
    }

    /// Returns the runs that have passed on each target.
    fn passes(&self) -> Vec<(Origin, Passes)> {
        let mut by_target = BTreeMap::<&str, Passes>::new();
        for row in self.rows {
            if matches!(row.outcome, RunOutcome::Valid | RunOutcome::Known)
                && let Some(triggers) = &row.triggers
            {
                by_target.entry(&row.step.target).or_default().add(triggers);
            }
        }
        let with_origin = |(name, passes)| (Origin::named(self.settings, name), passes);
        by_target.into_iter().map(with_origin).collect()
    }

    /// Only a night that shows a bug has passing runs to compare with.
    fn diagnosis(&self, bug: &Bug, passes: &[(Origin, Passes)]) -> Diagnosis {
        let mut own = Passes::default();
        for (target, passes) in passes {
            if bug.state(self.name).has_shown() && bug.on(target).is_some() {
                own.merge(passes);
            }
        }
        bug.diagnosis(&own)
    }

    fn unproven(&self, bug: &Bug) -> Vec<String> {
        if bug.shown.found.known && !bug.shown.found.is_declared() {
            let has_rate = bug.targets.iter().all(|target| bug.passes_needed(target).is_some());
            let why = "no plan has always shown it here; once you have fixed it, pass --fixed";
            return Vec::from_iter((!has_rate).then(|| why.into()));
        }
        let closing = format!(
            "it is closed once it has not shown for {QUIET_DAYS} days and {QUIET_NIGHTS} nightly runs"
        );
        if bug.plans.is_empty() {
            return vec![format!("no saved plan repeats it; {closing}")];
        }
        if bug.plan().is_none() {
            return vec![format!("no plan has shown it twice, so passes prove nothing; {closing}")];
        }
        let sentence = |target: &OnTarget| {
            let why = self.lack_of_proof(bug, target, &closing);
            if bug.targets.len() > 1 { format!("{}: {why}", target.origin.text()) } else { why }
        };
        bug.targets.iter().filter(|target| target.fixed.is_none()).map(sentence).collect()
    }

    fn lack_of_proof(&self, bug: &Bug, target: &OnTarget, closing: &str) -> String {
        let Some(number) = target.origin.successor(&self.settings.targets) else {
            return format!("the target that showed it is not in the settings; {closing}");
        };
        let name = self.settings.target_name(number);
        let triage = self.triage.iter().rfind(|it| it.key == bug.key && it.target == name);
        let row = self.rows.iter().rfind(|row| row.kind.is_run() && row.step.target == name);
        let of_row = row.map(|row| TestedBuild::of(&row.builds, &row.defects));
        if let Some(build) = triage.map(|result| result.tested.clone()).or(of_row) {
            if target.has_shown_on(&build) {
                return "this very build has shown it, so only a later one can prove a fix".into();
            }
            if !build.is_later_than(&target.shown_on) {
                return format!(
                    "a later version has shown it, so this one cannot prove a fix; {closing}"
                );
            }
            if !target.showed_before(&build) {
                return format!(
                    "this build, or a part of it, was tested before the bug showed, so it cannot prove a fix; {closing}"
                );
            }
        }
        let Some(needed) = bug.passes_needed(target) else {
            return format!("its reproducer fails too rarely to prove a fix; {closing}");
        };
        let rest = match triage {
            Some(Triaged { undecided: Some(why), .. }) => format!("a run decided nothing: {why}"),
            _ => "later nightly runs add the rest".into(),
        };
        format!(
            "its reproducer has {} of the {needed} passes that prove a fix; {rest}",
            target.passes
        )
    }
}
