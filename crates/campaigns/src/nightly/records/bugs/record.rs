//! [`Bug`]: the record of one bug, and the function from a record and an observation to the next one.
//!
//! It is pure, and keeps these invariants:
//!
//! - The key never changes, and a reproducer is replaced only by a plan that has failed since.
//! - Any sign of the bug on a target ends the proof of a fix there.
//! - Only passes on builds that came after all which showed the bug count towards a fix.
//! - Each run of the reproducer counts once: for its rate, or else towards a fix.
//! - A run without a verdict changes nothing.

use super::{
    FollowUp, Moment, OnBaseline, OnTarget, ReproducerReport, Search, StoredPlan, TestedBuild,
    Triaged,
    causes::Kinship,
    duplicates::Duplicate,
    observation::{Event, Observation, Sighting},
    on_target::Fixed,
};
use crate::{
    ledger::Found,
    nightly::{records::failing_plans::label_of, settings::Origin},
    statistics::{Comparison, Runs},
};
use explain::{
    Cause,
    bug::{Diagnosis, Failures, Passes, Shrunk},
};
use findings::BugId;
use plan::config::ServerSetting;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The plans of the track record hardly ever miss their bugs, so few passes prove a fix.
const REGISTERED_PLAN_PASSES: u32 = 5;
/// Only the journals of the last nights can come again: after a kill, or in a repeated merge.
const COUNTED_NIGHTS_MAX: usize = 16;
/// The most builds and runs that a record remembers.
const REMEMBERED_MAX: usize = 64;

/// One bug over all nightly runs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Bug {
    /// A name that is safe in file names and titles.
    pub key: String,
    pub first: Moment,
    pub shown: Shown,
    /// The last night in which it showed after it was fixed or closed.
    pub returned: Option<String>,
    /// The other names of its failure, and the other bugs of its runs: titles by identity.
    pub symptoms: BTreeMap<BugId, String>,
    pub beside: BTreeMap<BugId, String>,
    /// How its wrong data comes about. `None` for other bugs, and from earlier releases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    /// The symptoms that are known to be this bug although their causes were undecided.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub settled: BTreeSet<BugId>,
    /// The records that were merged into it, by key.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub duplicates: BTreeMap<String, Duplicate>,
    /// The known issue that its first run was started to show, or under which its reproducer was found.
    pub issue: Option<String>,
    /// The names of the saved plans that repeat it. Without one, it is no longer looked for.
    pub plans: BTreeSet<String>,
    /// Each list of the user's server settings with which it has shown. Its plans have one of them.
    pub settings: Vec<Vec<ServerSetting>>,
    pub search: Option<Search>,
    pub reproducer: Option<Reproducer>,
    pub follow_up: FollowUp,
    /// The targets that have shown it.
    pub targets: Vec<OnTarget>,
    /// The number of the last observation from each source, for each of its last few nights.
    pub counted: VecDeque<(String, BTreeMap<String, u64>)>,
}

/// How a bug has shown so far.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Shown {
    /// Its most informative failure in the last night.
    pub found: Found,
    pub failures: Failures,
    pub last: Moment,
    /// The start of the night that showed it before that one.
    pub previous: Option<String>,
    pub nights: u32,
    pub runs: u32,
    /// The number of runs that showed it in the last night, and their labels, that of `found` first.
    pub last_runs: u32,
    pub last_labels: Vec<String>,
    pub evidence: Option<Evidence>,
}

/// The archive of a run that showed a bug.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Evidence {
    pub night: String,
    /// Its path in that night's directory.
    pub archive: String,
}

/// A plan that has failed on a fresh cluster.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Reproducer {
    /// `None` for the plan that the track record has for a known bug.
    pub plan: Option<StoredPlan>,
    /// Its recent runs on builds on which it has failed.
    pub runs: Runs,
    /// The last step of triage in which it failed, with the baseline's latest answer.
    pub triage: Option<Reproduced>,
    /// How the bug had shown until then. Later failures of its kind may be another bug's.
    pub shown: Shown,
}

/// A triage, and the name of its night.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Reproduced {
    pub night: String,
    #[serde(flatten)]
    pub result: Triaged,
}

impl Bug {
    /// Returns the record after an observation.
    #[must_use]
    pub fn next(mut self, observation: &Observation) -> Self {
        match &observation.event {
            Event::Shown(sighting) => self.add_sighting(sighting, observation),
            Event::RegisteredPlanPassed { .. } => self.add_runs(Runs::ONE_PASS, observation),
            Event::SavedPlanPassed { label } => {
                self.note_pass(observation);
                if *label == label_of(&self.key) && self.has_saved_reproducer() {
                    self.add_runs(Runs::ONE_PASS, observation);
                }
            }
            Event::Triaged(result) => self.add_triage(result, observation),
        }
        self.note_counted(observation);
        self
    }

    /// Remembers an observation, so that it does not count again.
    pub fn note_counted(&mut self, Observation { source, number, at, .. }: &Observation) {
        self.sources_of(&at.night).insert(source.clone(), *number);
    }

    /// Returns what it has counted of a night, which from now on is among the counted ones.
    pub(crate) fn sources_of(&mut self, night: &str) -> &mut BTreeMap<String, u64> {
        let known = self.counted.iter().position(|(name, _)| name == night);
        let place = known.unwrap_or_else(|| {
            if self.counted.len() >= COUNTED_NIGHTS_MAX {
                self.counted.pop_front();
            }
            let place = self.counted.partition_point(|(name, _)| **name < *night);
            self.counted.insert(place, (night.into(), BTreeMap::new()));
            place
        });
        &mut self.counted[place].1
    }

    /// Returns the last proof of a fix, if every target has one.
    pub(crate) fn fixed(&self) -> Option<&Fixed> {
        let proofs: Option<Vec<_>> = self.targets.iter().map(|it| it.fixed.as_ref()).collect();
        proofs?.into_iter().max_by_key(|proof| &proof.on.began)
    }

    /// Returns the night that closed it, unless it has been proved fixed.
    pub(crate) fn closed(&self) -> Option<&Moment> {
        self.follow_up.closed.as_ref().filter(|_| self.fixed().is_none())
    }

    /// Returns true if it is fixed or closed.
    pub(crate) fn is_resolved(&self) -> bool {
        self.fixed().is_some() || self.closed().is_some()
    }

    /// Counts a nightly run that has tested something, unless it showed the bug. A bug that this
    /// closes keeps only its reproducer among the saved plans.
    pub(super) fn end_night(&mut self, night: &Moment) {
        let last = &self.shown.last;
        let is_quiet = last.night != night.night && last.began < night.began;
        if !self.is_followed() || !is_quiet {
            return;
        }
        self.follow_up.add_quiet_night(night, &self.shown.last);
        if self.closed().is_some() {
            self.plans.retain(|name| *name == self.key);
            self.sources_of(&night.night);
        }
    }

    /// Returns true if it is neither resolved nor excused.
    pub(crate) fn is_open(&self) -> bool {
        !self.shown.found.known && !self.is_resolved()
    }

    /// Returns true if its plans run and its triage goes on: it is open, or would be if the user had
    /// not declared it.
    pub(crate) fn is_followed(&self) -> bool {
        self.is_open() || self.shown.found.is_declared() && !self.is_resolved()
    }

    /// Returns the user's known issue that excuses it.
    pub(crate) fn declared_as(&self) -> Option<String> {
        self.shown.found.is_declared().then(|| self.shown.found.identity.to_string())
    }

    /// Returns true if a failure has its identity or is one of its symptoms, and has no other cause.
    pub(crate) fn goes_by(&self, found: &Found) -> bool {
        let has_symptom =
            self.shown.found.has_identity_of(found) || self.symptoms.contains_key(&found.identity);
        has_symptom && self.kinship(found) != Kinship::Different
    }

    pub fn plan(&self) -> Option<&StoredPlan> {
        self.reproducer.as_ref()?.plan.as_ref()
    }

    /// Returns true if the saved plan of its key is its reproducer. A saved plan runs without the
    /// earlier rounds that a reproducer may need.
    fn has_saved_reproducer(&self) -> bool {
        self.plan().is_some_and(|plan| plan.rounds.is_empty())
    }

    /// Returns the runs of its reproducer on builds that have the bug.
    pub(crate) fn rate(&self) -> Runs {
        self.reproducer.as_ref().map_or_default(|reproducer| reproducer.runs)
    }

    /// Returns the runs of its reproducer on the last baseline that it has met.
    pub(crate) fn on_baseline(&self) -> Option<&OnBaseline> {
        self.reproducer.as_ref()?.triage.as_ref()?.result.baseline.as_ref()
    }

    /// Returns what the search for its reproducer has shown.
    pub(crate) fn shrunk(&self) -> Option<&Shrunk> {
        self.last_reproduced()?.shrunk.as_ref()
    }

    pub(crate) fn last_reproduced(&self) -> Option<&ReproducerReport> {
        self.reproducer.as_ref()?.triage.as_ref()?.result.reproducer.as_ref()
    }

    /// Compares its failures with its reproducer, and with the triggers of runs that passed.
    pub(crate) fn diagnosis(&self, passed: &Passes) -> Diagnosis {
        let mut failures = self.shown.failures.clone();
        if let Some(lead) = self.last_reproduced().and_then(|own| own.found.as_ref()?.lead.as_ref())
        {
            failures.add(lead);
        }
        Diagnosis::of(failures, passed, self.shrunk())
    }

    /// Returns the event that its failures share, if the evidence decides that.
    pub(crate) fn trigger(&self) -> Option<explain::Trigger> {
        self.diagnosis(&Passes::default()).trigger
    }

    /// Returns true if the explanation of a failure blames an event that the reproducer lacks.
    pub(crate) fn contradicts(&self, found: &Found) -> bool {
        let blamed = found.lead.as_ref().and_then(|lead| lead.blamed);
        blamed.zip(self.shrunk()).is_some_and(|(trigger, shrunk)| !shrunk.has(trigger))
    }

    /// Returns a rank that is higher for a failure that helps a reader more.
    pub(crate) fn worth_of(&self, found: &Found) -> impl Ord + use<> {
        (!self.contradicts(found), found.detail())
    }

    /// Returns what a target, or the one that it has replaced, has shown.
    pub fn on(&self, target: &Origin) -> Option<&OnTarget> {
        Some(&self.targets[self.place_of(target)?])
    }

    /// Returns the number of passes that prove a fix on a target, if any number does.
    pub(crate) fn passes_needed(&self, target: &OnTarget) -> Option<u32> {
        let Reproducer { plan, runs, .. } = self.reproducer.as_ref()?;
        // After a partial repair, passes on builds that still had the bug show its new rate.
        let missed = target.streak.saturating_sub(target.passes);
        let runs = Runs { valid: runs.valid.saturating_add(missed), ..*runs };
        match plan {
            Some(_) => runs.passes_for_fix(),
            None => (runs.valid == 0).then_some(REGISTERED_PLAN_PASSES),
        }
    }

    /// Returns how many more passes show that the reproducer no longer fails on a target.
    pub(crate) fn passes_until_stale(&self, target: &OnTarget) -> Option<u32> {
        Some(self.reproducer.as_ref()?.runs.passes_for_stale()?.saturating_sub(target.streak))
    }

    /// Returns true if tests show the bug on a target, and its reproducer no longer does.
    pub(crate) fn is_stale_on(&self, target: &Origin) -> bool {
        let own = self.on(target).filter(|own| own.fixed.is_none());
        own.is_some_and(|own| self.passes_until_stale(own) == Some(0))
    }

    /// Returns true if a triage has found a reproducer of another bug with the same symptom.
    /// `self` has counted that triage. An identity that names a cause is always one bug.
    pub(crate) fn is_mistaken_for(&self, result: &Triaged, target: &Origin) -> bool {
        self.is_stale_on(target) && !self.shown.found.names_cause() && result.has_reliable_plan()
    }

    /// Takes out the failures on a target since the reproducer last failed, as a bug with this key.
    pub(crate) fn split_off(&mut self, key: String, observation: &Observation) -> Self {
        let at = &observation.at;
        let own = self.reproducer.as_ref().map_or_default(|it| it.shown.clone());
        let shown = std::mem::replace(&mut self.shown, own);
        let runs = shown.runs.saturating_sub(self.shown.runs);
        let mut plans = std::mem::take(&mut self.plans);
        self.plans.extend(plans.take(&self.key));
        self.search = None;
        self.follow_up.candidates.clear();
        if let Some(place) = self.place_of(&observation.origin) {
            let target = &mut self.targets[place];
            target.shown_on.clone_from(&target.reproduced_on);
            target.passes = target.streak;
            let runs = Runs { valid: target.streak, ..Runs::default() };
            target.fixed = Some(Fixed { on: at.clone(), runs });
        }
        let failures = shown.failures.since(&self.shown.failures);
        let shown = Shown { previous: None, nights: 1, runs, failures, ..shown };
        let issue = self.issue.clone();
        let settings = self.settings.clone();
        Self { key, first: at.clone(), shown, issue, plans, settings, ..Self::default() }
    }

    fn place_of(&self, target: &Origin) -> Option<usize> {
        self.targets.iter().position(|own| own.origin.is_now(target))
    }

    /// Notes that the bug has shown, and returns its target's part of the record.
    fn showed(&mut self, observation: &Observation) -> &mut OnTarget {
        let Observation { at, origin, build, .. } = observation;
        let resolved = self.fixed().map(|proof| &proof.on).or(self.closed());
        if resolved.is_some_and(|resolved| resolved.night != at.night) {
            self.returned = Some(at.night.clone());
        }
        self.follow_up.showed();
        self.note_settings(&observation.settings);
        let shown = &mut self.shown;
        if shown.nights == 0 {
            self.first = at.clone();
        }
        if shown.nights == 0 || shown.last.night != at.night {
            shown.previous = (shown.nights > 0).then(|| shown.last.began.clone());
            shown.nights = shown.nights.saturating_add(1);
            shown.last = at.clone();
            shown.last_runs = 0;
            shown.last_labels.clear();
        }
        let place = self.place_of(origin).unwrap_or_else(|| {
            self.targets.push(OnTarget::default());
            self.targets.len() - 1
        });
        let target = &mut self.targets[place];
        target.origin = origin.clone();
        target.note_earlier(build, &observation.known);
        remember(&mut target.shown_on, build.clone());
        target.passes = 0;
        // The passes of an earlier night's proof say nothing about the build that has the bug again.
        if target.fixed.take().is_some_and(|proof| proof.on.night != at.night) {
            target.streak = 0;
        }
        target
    }

    pub(super) fn note_settings(&mut self, settings: &[ServerSetting]) {
        if !self.settings.iter().any(|known| known == settings) {
            // The first list stays, because the oldest plan has it.
            self.settings.truncate(REMEMBERED_MAX - 1);
            self.settings.push(settings.to_vec());
        }
    }

    fn add_sighting(&mut self, sighting: &Sighting, observation: &Observation) {
        let Sighting { found, label, .. } = sighting;
        let showed_on = self.targets.iter().flat_map(|target| &target.shown_on);
        let is_old_build = !observation.build.is_later_than(showed_on);
        if found.known && found.covers.is_none() && self.fixed().is_some() && is_old_build {
            // A known bug stays fixed if an old build is tested again.
            return;
        }
        let is_reproducer =
            sighting.repeats.as_ref() == Some(&self.key) && self.has_saved_reproducer();
        self.showed(observation);
        if is_reproducer {
            self.add_runs(Runs::ONE_FAILURE, observation);
        }
        let is_better = sighting.archive.is_some()
            && found.known == self.shown.found.known
            && self.worth_of(found) > self.worth_of(&self.shown.found);
        // The key of a bug with a cause has its first title.
        let has_fixed_title = self.cause.is_some() && !self.shown.found.is_other_name(found);
        let keeps_title = has_fixed_title && found.known == self.shown.found.known;
        if let Some(cause) = found.cause() {
            self.note_cause(found.undeclared_identity(), cause);
        }
        let shown = &mut self.shown;
        if let Some(lead) = &found.lead {
            shown.failures.add(lead);
        }
        let is_other_name = shown.runs > 0 && shown.found.is_other_name(found);
        if is_other_name {
            self.symptoms.insert(found.identity.clone(), found.title.clone());
        }
        if shown.last_runs == 0 || is_better || shown.found.known && !found.known {
            let name = if is_other_name || keeps_title { &shown.found } else { found };
            shown.found = Found {
                identity: name.identity.clone(),
                title: name.title.clone(),
                ..found.clone()
            };
        }
        if shown.runs == 0 {
            self.issue.clone_from(&sighting.issue);
        }
        shown.runs = shown.runs.saturating_add(1);
        shown.last_runs = shown.last_runs.saturating_add(1);
        let place = if is_better { 0 } else { shown.last_labels.len() };
        shown.last_labels.insert(place, label.clone());
        shown.last_labels.truncate(REMEMBERED_MAX);
        let night = &observation.at.night;
        if let Some(archive) = sighting.archive.clone()
            && (is_better || shown.evidence.as_ref().is_none_or(|last| last.night != *night))
        {
            shown.evidence = Some(Evidence { night: night.clone(), archive });
        }
        self.beside.extend(sighting.beside.clone());
        self.plans.extend(sighting.plan.clone());
        if sighting.is_registered_plan && self.plan().is_none() {
            self.reproducer.get_or_insert_default();
            self.add_runs(Runs::ONE_FAILURE, observation);
        }
    }

    fn note_pass(&mut self, observation: &Observation) {
        self.follow_up.has_passed |= self.shown.last.night != observation.at.night;
    }

    /// Counts runs of the reproducer. They tell its rate if their build has the bug.
    fn add_runs(&mut self, runs: Runs, observation: &Observation) {
        let Observation { at, origin, build, .. } = observation;
        let place = self.place_of(origin);
        let mut measured = runs.as_rate();
        if runs.failed > 0 {
            let target = self.showed(observation);
            remember(&mut target.reproduced_on, build.clone());
            measured.valid = measured.valid.saturating_add(std::mem::take(&mut target.streak));
        } else {
            let Some(place) = place else { return };
            let target = &mut self.targets[place];
            target.passed_on = Some(build.clone());
            if !target.reproduced_on.iter().any(|failed| build.is_same(failed)) {
                return self.add_passes(place, runs.valid, at, build);
            }
        }
        self.add_to_rate(measured);
    }

    fn add_to_rate(&mut self, runs: Runs) {
        if let Some(reproducer) = &mut self.reproducer {
            reproducer.runs = reproducer.runs.followed_by(runs);
        }
    }

    fn add_passes(&mut self, place: usize, passes: u32, at: &Moment, build: &TestedBuild) {
        let target = &mut self.targets[place];
        if passes == 0 || !target.reproduced_before(build) {
            return;
        }
        target.streak = target.streak.saturating_add(passes);
        if !target.showed_before(build) {
            return;
        }
        target.passes = target.passes.saturating_add(passes);
        let needed = self.passes_needed(&self.targets[place]);
        let target = &mut self.targets[place];
        if needed.is_some_and(|needed| target.passes >= needed) {
            let runs = Runs { valid: target.passes, ..Runs::default() };
            target.fixed.get_or_insert(Fixed { on: at.clone(), runs });
        }
    }

    fn add_triage(&mut self, result: &Triaged, observation: &Observation) {
        // Shards work side by side, so the record may have got another reproducer meanwhile.
        let own_id = self.plan().map(|plan| &plan.id);
        let is_current = own_id.is_none() || own_id == result.rechecked_plan.as_ref();
        if is_current && own_id.is_some() {
            self.add_runs(result.rechecked, observation);
        }
        if result.has_pass() {
            self.note_pass(observation);
        }
        let is_stale = self.is_stale_on(&observation.origin);
        if result.recurred && !is_stale {
            self.showed(observation);
        }
        if !is_current {
            return;
        }
        self.search = result.search.clone().or(self.search.take());
        self.follow_up.add_candidates(&result.candidates);
        let is_successor = self.shown.found.names_cause() && result.has_reliable_plan();
        let is_of_another_bug = result.plan.is_some() && is_stale && !is_successor;
        if is_of_another_bug {
            return;
        }
        // An answer is about the bug, but the runs that lead to one are those of a single plan.
        let mut baseline = self.on_baseline().cloned();
        if let Some((plan, report)) = result.plan.as_ref().zip(result.reproducer.as_ref()) {
            baseline.take_if(|baseline| baseline.answer == Comparison::Undecided);
            self.replace_reproducer(plan, report.runs, observation);
        }
        let Some(reproducer) = &mut self.reproducer else { return };
        if result.reproducer.is_some() {
            let night = observation.at.night.clone();
            reproducer.triage = Some(Reproduced { night, result: result.without_plan() });
            reproducer.shown = self.shown.clone();
            self.plans = BTreeSet::from([self.key.clone()]);
        }
        if let Some(reproduced) = &mut reproducer.triage {
            reproduced.result.baseline = result.baseline.clone().or(baseline);
        }
    }

    fn replace_reproducer(&mut self, plan: &StoredPlan, runs: Runs, observation: &Observation) {
        self.reproducer = Some(Reproducer { plan: Some(plan.clone()), ..Reproducer::default() });
        self.follow_up.candidates.clear();
        self.issue = self.declared_as().or(self.issue.take());
        for target in &mut self.targets {
            target.reproduced_on.clear();
            target.streak = 0;
            target.passes = 0;
        }
        self.add_runs(runs, observation);
    }
}

fn remember<T: PartialEq>(recent: &mut VecDeque<T>, item: T) {
    recent.retain(|earlier| *earlier != item);
    recent.push_back(item);
    if recent.len() > REMEMBERED_MAX {
        recent.pop_front();
    }
}
