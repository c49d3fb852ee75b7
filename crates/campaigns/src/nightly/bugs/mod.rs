//! The life of each bug: one record that follows it from night to night.
//!
//! In: the stored nights, oldest first. Out: a [`Life`] for each bug. Nothing else is stored, so
//! the nights of earlier releases count like any other. Pure.
//!
//! A finding's identity is only its kind. Triage corrects that in both directions: failures that
//! one reproducer shows together are one bug, and a failure that the old reproducer no longer shows
//! is another.

mod card;
#[cfg(test)]
pub mod tests;

pub use card::Card;

use super::{
    earlier::PastNight,
    outcome::{Found, NightRow, RunOutcome},
    triage::{self, Triaged},
};
use crate::{ledger::Program, statistics::Runs};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What the last night says about a bug, the most urgent first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    #[default]
    New,
    /// It showed after it was fixed.
    Back,
    Ongoing,
    /// It did not show, which proves nothing.
    NotSeen,
    /// Its reproducer passed so often on a later build that its rate would have shown.
    Fixed,
}

/// A night and a build.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Moment {
    /// The name of the night's directory.
    pub night: String,
    pub began: String,
    pub build: String,
}

/// One bug over all nights.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Life {
    /// A name that is safe in file names and titles, and stays the same.
    pub key: String,
    /// As it last showed.
    #[serde(flatten)]
    pub found: Found,
    /// The titles of other failures that its reproducer shows, by their identities.
    pub symptoms: BTreeMap<String, String>,
    pub state: State,
    pub first: Moment,
    pub last: Moment,
    /// The number of nights and of runs that showed it.
    pub nights: u32,
    pub runs: u32,
    /// The last run that kept files of it.
    pub evidence: Option<Evidence>,
    /// Its last triage that had a reproducer.
    pub triage: Option<Reproduced>,
    pub fixed: Option<Fixed>,
}

/// A run that showed a bug.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Evidence {
    pub night: String,
    /// Its archive, relative to that night's directory.
    pub archive: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Reproduced {
    pub night: String,
    #[serde(flatten)]
    pub result: Triaged,
}

/// The proof of a fix.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Fixed {
    #[serde(flatten)]
    pub on: Moment,
    /// The runs of the reproducer there.
    pub runs: Runs,
}

impl State {
    pub fn word(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Back => "back",
            Self::Ongoing => "ongoing",
            Self::NotSeen => "not seen",
            Self::Fixed => "fixed",
        }
    }

    /// Returns true if the bug showed in the last night.
    pub fn has_shown(self) -> bool {
        self < Self::NotSeen
    }
}

impl Life {
    /// Returns true if a failure is this bug, or one of its symptoms.
    pub fn has(&self, bug: &Found) -> bool {
        self.found.is_same_bug(bug) || !bug.known && self.symptoms.contains_key(&bug.identity)
    }

    /// Returns true if it is not known to be fixed, and not excused.
    pub fn is_open(&self) -> bool {
        !self.found.known && self.state != State::Fixed
    }

    /// Returns true if this night has something to say about it.
    pub fn is_news_of(&self, night: &str) -> bool {
        self.state.has_shown() || self.fixed.as_ref().is_some_and(|it| it.on.night == night)
    }

    fn showed(&mut self, at: &Moment, is_first_tonight: bool) {
        if is_first_tonight {
            self.nights += 1;
            self.state = match self.fixed.take() {
                _ if self.nights == 1 => State::New,
                Some(_) => State::Back,
                None => State::Ongoing,
            };
            self.last = at.clone();
        }
    }
}

/// Returns the bugs of these nights, the most urgent first.
pub fn of<'a>(nights: impl IntoIterator<Item = &'a PastNight>) -> Vec<Life> {
    let mut lives = Lives::default();
    for night in nights {
        lives.add(night);
    }
    let mut all = lives.all;
    all.retain(|it| it.nights > 0);
    let rank = |it: &Life| (it.found.known, it.state, it.found.severity);
    all.sort_by(|a, b| rank(a).cmp(&rank(b)).then_with(|| b.last.began.cmp(&a.last.began)));
    all
}

#[derive(Default)]
struct Lives {
    all: Vec<Life>,
    /// The life to which a failure would now belong, by its identity and whether it is excused.
    places: BTreeMap<(String, bool), usize>,
    /// The lives that showed in the last night.
    shown: Vec<usize>,
}

impl Lives {
    fn add(&mut self, night: &PastNight) {
        for at in std::mem::take(&mut self.shown) {
            self.all[at].state = State::NotSeen;
        }
        for result in night.triage.iter().filter(|it| it.is_another_bug) {
            self.places.remove(&(result.identity.clone(), false));
        }
        night.triage.iter().for_each(|it| self.join_symptoms(it, night));
        for row in &night.rows {
            let mut counted = Vec::new();
            for bug in row.bugs() {
                let at = self.place(&bug, night);
                if !counted.contains(&at) {
                    self.count(at, bug, row, night);
                    counted.push(at);
                }
            }
        }
        night.triage.iter().for_each(|it| self.add_triage(it, night));
    }

    fn place(&mut self, bug: &Found, night: &PastNight) -> usize {
        *self.places.entry((bug.identity.clone(), bug.known)).or_insert_with(|| {
            let key =
                format!("{}-{}", triage::key(&bug.identity), plan::hash(night.began.as_bytes()));
            self.all.push(Life { key, found: bug.clone(), ..Life::default() });
            self.all.len() - 1
        })
    }

    fn mark_shown(&mut self, at: usize, moment: &Moment) -> bool {
        let is_first = !self.shown.contains(&at);
        self.shown.extend(is_first.then_some(at));
        let life = &mut self.all[at];
        if life.nights == 0 {
            life.first = moment.clone();
        }
        life.showed(moment, is_first);
        is_first
    }

    fn count(&mut self, at: usize, bug: Found, row: &NightRow, night: &PastNight) {
        let is_first = self.mark_shown(at, &moment(night, build_of(row, night)));
        let life = &mut self.all[at];
        life.runs += 1;
        if let Some(archive) = row.archive.clone()
            && life.evidence.as_ref().is_none_or(|it| it.night != night.name)
        {
            life.evidence = Some(Evidence { night: night.name.clone(), archive });
        }
        if bug.identity != life.found.identity {
            life.symptoms.insert(bug.identity, bug.title);
        } else if is_first {
            life.found = bug;
        }
    }

    /// Makes one life of the failures that a reproducer has shown together.
    fn join_symptoms(&mut self, result: &Triaged, night: &PastNight) {
        let others = result.symptoms.iter().filter(|it| **it != result.identity);
        for symptom in others.map(|it| (it.clone(), false)) {
            let (identity, title) = (result.identity.clone(), result.title.clone());
            let own = self.place(&Found { identity, title, ..Found::default() }, night);
            let Some(other) = self.places.insert(symptom, own).filter(|it| *it != own) else {
                continue;
            };
            // The older of two lives goes on, so that its name stays.
            let (older, younger) = (own.min(other), own.max(other));
            self.places.values_mut().filter(|it| **it == younger).for_each(|it| *it = older);
            let Life { found, symptoms, nights, runs, last, .. } =
                std::mem::take(&mut self.all[younger]);
            let life = &mut self.all[older];
            life.symptoms.extend(symptoms.into_iter().chain([(found.identity, found.title)]));
            (life.nights, life.runs) = (life.nights.max(nights), life.runs + runs);
            if last.began > life.last.began {
                life.last = last;
            }
        }
    }

    fn add_triage(&mut self, result: &Triaged, night: &PastNight) {
        let Some(&at) = self.places.get(&(result.identity.clone(), false)) else { return };
        let on = moment(night, result.build.clone());
        if result.reproducer.is_some() {
            self.mark_shown(at, &on);
            let (night, result) = (night.name.clone(), result.clone());
            self.all[at].triage = Some(Reproduced { night, result });
        } else if let Some(runs) =
            result.passed.filter(|_| result.fixed && !self.shown.contains(&at))
        {
            (self.all[at].state, self.all[at].fixed) = (State::Fixed, Some(Fixed { on, runs }));
        }
    }
}

fn moment(night: &PastNight, build: String) -> Moment {
    Moment { night: night.name.clone(), began: night.began.clone(), build }
}

/// Names the build of a run. Earlier releases stored only its target.
fn build_of(row: &NightRow, night: &PastNight) -> String {
    let settings = &night.settings;
    let tikv = row.builds.iter().find(|it| it.program == Program::Tikv);
    let is_own =
        |it: &usize| settings.targets.len() == 1 || settings.target_name(*it) == row.step.target;
    let target = || Some(settings.targets[(0..settings.targets.len()).find(is_own)?].clone());
    tikv.map(|it| format!("TiKV {}", it.identity())).or_else(target).unwrap_or_default()
}

impl NightRow {
    /// Returns its bugs. A failed run of a release that stored none has one of its own.
    fn bugs(&self) -> Vec<Found> {
        let mut all = self.findings.clone();
        if self.kind.is_run()
            && self.outcome == RunOutcome::Invalid
            && all.iter().all(|it| it.known)
        {
            all.push(Found::unnamed(&self.label, "failed run", self.reason()));
        }
        all
    }
}
