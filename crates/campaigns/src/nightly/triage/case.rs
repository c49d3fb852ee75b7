//! [`Case`]: one bug on one of tonight's targets, and the questions about it that are open. Pure.
//!
//! The questions follow from the bug's record and from tonight's steps, so a resumed or a later
//! nightly run goes on where the last one stopped. A *candidate* is a plan that may become the
//! bug's *reproducer*, which it does by failing twice. A *search* shrinks a failed plan.

use crate::{
    ledger::{Record, Role},
    nightly::{
        records::bugs::{Bug, OnBaseline, OnTarget, QuestionKind, Search, TestedBuild, Triaged},
        settings::Origin,
    },
    statistics::{Comparison, FAILURES, Runs},
};

/// The most steps of a reproducer on one build in one night.
const STEPS_MAX: u32 = 60;
/// The most of them that measure its rate, or wait for it to fail, where passes prove nothing.
const RATE_STEPS_MAX: u32 = 10;
/// The passes of candidates in a night that showed their bug, after which the search takes over.
const CANDIDATE_PASSES_MAX: usize = 6;
/// The further runs of candidates that may lack a verdict.
const CANDIDATE_RETRIES_MAX: usize = 2;
/// A search is taken to need so many more steps.
const SEARCH_STEPS: f64 = 3.0;

/// A bug that triage can work on.
#[derive(Debug, Clone)]
pub struct Case {
    pub bug: Bug,
    /// The target in tonight's settings, its name, and its build.
    pub origin: Origin,
    pub target: String,
    pub build: TestedBuild,
    /// The name of tonight's directory.
    pub night: String,
    /// Tonight's runs that showed the bug there, the quickest to show it first.
    pub rows: Vec<Record>,
    /// Tonight's steps on this case, in order.
    pub steps: Vec<Triaged>,
    /// True if the record's search still has its files.
    pub has_search_files: bool,
    /// True on the one target that asks the questions which concern the bug as a whole.
    pub is_main: bool,
}

/// An open question, and its next step.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Open {
    pub kind: QuestionKind,
    pub work: Work,
    /// The expected number of runs until it is answered. For a search, that of its steps.
    pub runs_left: f64,
}

/// What a step does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work {
    RunCandidate,
    RunReproducer,
    RunOnBaseline,
    Search,
}

impl Case {
    /// Returns the questions that can be advanced tonight. `baseline` has that build, and no runs.
    /// A smaller plan is a convenience, so it waits for all other answers.
    pub fn open(&self, baseline: Option<&OnBaseline>) -> Vec<Open> {
        let mut all = self.unanswered(baseline);
        all.retain(|open| !self.steps_of(open.kind).any(Triaged::ends_question));
        // The proof of a fix closes the bug, and the baseline's answer then matters no more.
        if all.iter().any(|open| open.kind == QuestionKind::IsFixed) {
            all.retain(|open| open.kind != QuestionKind::InBaseline);
        }
        if all.len() > 1 {
            all.retain(|open| open.kind != QuestionKind::CanBeSmaller);
        }
        all
    }

    /// Returns the questions that more time would advance.
    pub fn unanswered(&self, baseline: Option<&OnBaseline>) -> Vec<Open> {
        let Some(target) = self.bug.on(&self.origin).filter(|target| target.fixed.is_none()) else {
            return Vec::new();
        };
        if self.needs_plan() {
            return Vec::from_iter(self.find_plan(target));
        }
        let of_baseline = baseline.and_then(|baseline| self.ask_baseline(baseline));
        [self.rerun(target), of_baseline, self.shrink()].into_iter().flatten().collect()
    }

    /// Returns the initial result of a step, which names the bug and the target.
    pub fn first_result(&self, question: Option<QuestionKind>) -> Triaged {
        let bug = &self.bug;
        Triaged {
            label: self.label(),
            key: bug.key.clone(),
            target: self.target.clone(),
            identity: bug.shown.found.undeclared_identity().clone(),
            title: bug.shown.found.title.clone(),
            question,
            tested: self.build.clone(),
            rechecked_plan: self.plan_id().map(Into::into),
            ..Triaged::default()
        }
    }

    /// Returns those of `rows` that are not attempts of this bug's own triage.
    pub fn failed_tests(&self) -> impl Iterator<Item = &Record> {
        let own = format!("triage.{}.", self.bug.key);
        self.rows.iter().filter(move |row| {
            let is_of_triage = matches!(row.step.role, Role::Triage { .. });
            !(is_of_triage && row.label.starts_with(&own))
        })
    }

    /// Returns the record's search if it has its files, and has not given the reproducer.
    pub fn search_for_plan(&self) -> Option<&Search> {
        let search = self.bug.search.as_ref().filter(|_| self.has_search_files)?;
        let gave_reproducer = self.bug.plan().is_some_and(|plan| plan.search == search.folder);
        (!gave_reproducer).then_some(search)
    }

    /// Returns the reproducer's runs on this baseline so far.
    pub fn on_baseline(&self, baseline: &OnBaseline) -> OnBaseline {
        let earlier = self.bug.on_baseline().filter(|earlier| earlier.has_build_of(baseline));
        earlier.unwrap_or(baseline).clone()
    }

    /// Returns true if the bug has no reproducer, or tests show it and the reproducer does not.
    pub fn needs_plan(&self) -> bool {
        if self.bug.plan().is_none() {
            return true;
        }
        let Some(target) = self.bug.on(&self.origin) else { return false };
        if self.failed_tests().next().is_none() || self.has_reproduced() {
            return false;
        }
        match self.bug.passes_until_stale(target) {
            Some(passes) => passes == 0 && target.reproduced_before(&self.build),
            None => self.reruns().valid > 0,
        }
    }

    pub fn steps_of(&self, kind: QuestionKind) -> impl DoubleEndedIterator<Item = &Triaged> {
        self.steps.iter().filter(move |step| step.question == Some(kind))
    }

    /// Returns the name of its steps, and of their folder.
    pub fn label(&self) -> String {
        if self.bug.targets.len() > 1 {
            format!("triage.{}.{}", self.bug.key, self.target)
        } else {
            format!("triage.{}", self.bug.key)
        }
    }

    fn plan_id(&self) -> Option<&str> {
        self.bug.plan().map(|plan| &*plan.id)
    }

    /// Returns tonight's steps that ran the current reproducer on tonight's build.
    fn rerun_steps(&self) -> impl Iterator<Item = &Triaged> {
        self.steps.iter().filter(|step| {
            step.rechecked_plan.as_deref() == self.plan_id() && step.rechecked.all() > 0
        })
    }

    fn reruns(&self) -> Runs {
        self.rerun_steps().map(|step| step.rechecked).fold(Runs::default(), Runs::merge)
    }

    /// Returns true if the current reproducer has failed tonight.
    fn has_reproduced(&self) -> bool {
        let mut found = self.steps.iter().filter_map(|step| step.plan.as_ref());
        self.reruns().failed > 0 || found.any(|plan| Some(&*plan.id) == self.plan_id())
    }

    fn has_shown_on_build(&self, target: &OnTarget) -> bool {
        !self.rows.is_empty() || target.has_shown_on(&self.build)
    }

    /// On a build that has not shown the bug, passes of unconfirmed plans prove nothing. So it gets
    /// one run of a candidate, and no search.
    fn find_plan(&self, target: &OnTarget) -> Option<Open> {
        let has_source = self.failed_tests().next().is_some() || self.search_for_plan().is_some();
        let is_left_to_main = self.bug.plan().is_none() && !self.is_main;
        if !has_source || is_left_to_main {
            return None;
        }
        let has_shown_tonight = self.bug.shown.last.night == self.night;
        let passes_max = if has_shown_tonight { CANDIDATE_PASSES_MAX } else { 1 };
        let tried = self.steps.iter().filter(|step| step.tries > 0 && !step.candidates.is_empty());
        let missed: Vec<_> = tried.filter(|step| !step.recurred).collect();
        let passes = missed.iter().filter(|step| step.undecided.is_none()).count();
        let kind = QuestionKind::Recurs;
        if passes < passes_max && missed.len() < passes_max + CANDIDATE_RETRIES_MAX {
            let runs_left = if has_shown_tonight { 2.0 + passes as f64 } else { 1.0 };
            return Some(Open { kind, work: Work::RunCandidate, runs_left });
        }
        let can_search = self.search_for_plan().is_some_and(|search| !search.is_over);
        let search = Open { kind, work: Work::Search, runs_left: SEARCH_STEPS };
        (can_search && self.has_shown_on_build(target)).then_some(search)
    }

    /// Runs the reproducer on tonight's build, for as long as its runs can tell something.
    fn rerun(&self, target: &OnTarget) -> Option<Open> {
        let rate = self.bug.rate();
        let tonight = self.reruns();
        let steps = self.rerun_steps().count() as u32;
        let open = |kind, runs_left| Open { kind, work: Work::RunReproducer, runs_left };
        let recurs = |runs_left| open(QuestionKind::Recurs, runs_left);
        if steps >= STEPS_MAX || tonight.cannot_be_judged(STEPS_MAX) {
            return None;
        }
        if self.has_reproduced() {
            let missing = FAILURES.saturating_sub(rate.failed);
            let is_measured = missing == 0 || steps >= RATE_STEPS_MAX;
            return (!is_measured).then(|| recurs(f64::from(missing) * rate.per_failure()));
        }
        if tonight.valid == 0 {
            return Some(recurs(1.0));
        }
        if target.showed_before(&self.build) {
            let passes = self.bug.passes_needed(target)?.saturating_sub(target.passes);
            return Some(open(QuestionKind::IsFixed, passes.max(1).into()));
        }
        if !self.has_shown_on_build(target) {
            return None;
        }
        // Passes show that the tests have met another bug, or one that needs another plan.
        let can_turn_stale = target.reproduced_before(&self.build)
            && self.bug.passes_until_stale(target).is_some_and(|passes| passes > 0);
        // Three times the expected runs show it with a probability of 95 %.
        let is_overdue = f64::from(tonight.valid) >= 3.0 * rate.per_failure();
        let has_had_its_chances = is_overdue || steps >= RATE_STEPS_MAX;
        (can_turn_stale || !has_had_its_chances).then(|| recurs(rate.per_failure()))
    }

    fn ask_baseline(&self, baseline: &OnBaseline) -> Option<Open> {
        let has_report = self.bug.reproducer.as_ref()?.triage.is_some();
        let so_far = self.on_baseline(baseline);
        let is_answered = so_far.answer != Comparison::Undecided || so_far.is_final;
        if !has_report || !self.is_main || is_answered {
            return None;
        }
        let tonight = || self.steps_of(QuestionKind::InBaseline);
        let undecided = tonight().filter(|step| step.undecided.is_some()).count() as u32;
        let steps = tonight().count() as u32;
        let runs = Runs { valid: steps - undecided, failed: 0, unknown: undecided };
        if steps >= STEPS_MAX || runs.cannot_be_judged(STEPS_MAX) {
            return None;
        }
        let rate = self.bug.rate();
        let runs_left = match rate.passes_for_regression() {
            Some(needed) => needed.saturating_sub(so_far.runs.valid).max(1),
            // Only a failure there can decide, so it gets as many chances as the bad build had.
            None => rate.all().max(FAILURES).saturating_sub(so_far.runs.valid),
        };
        let open = Open {
            kind: QuestionKind::InBaseline,
            work: Work::RunOnBaseline,
            runs_left: runs_left.into(),
        };
        (runs_left > 0).then_some(open)
    }

    /// A smaller plan that passes says nothing unless the reproducer fails on the same build.
    fn shrink(&self) -> Option<Open> {
        let search = self.bug.search.as_ref().filter(|_| self.has_search_files)?;
        let can_go_on = !search.is_over && search.folder == self.bug.plan()?.search;
        let open =
            Open { kind: QuestionKind::CanBeSmaller, work: Work::Search, runs_left: SEARCH_STEPS };
        (can_go_on && self.is_main && self.has_reproduced()).then_some(open)
    }
}
