//! Brings records up to date that an older cache has overwritten.
//!
//! A night's summary names the bugs that it has changed. The record of such a bug that has not
//! counted that night counts its journal now. No other record changes.

use super::{earlier::Earlier, migrate, past::PastNight};
use crate::nightly::records::{
    bugs::{Bug, BugView, Bugs, Observation, Shown},
    folders::JOURNAL,
    journal::NightJournal,
};
use std::{collections::BTreeSet, path::Path, sync::Arc};

/// Returns the keys of the records that were behind.
pub fn all(bugs: &mut Bugs, nights: &Path, past: &[PastNight]) -> BTreeSet<String> {
    let mut changed = BTreeSet::new();
    for (place, night) in past.iter().enumerate().filter(|(_, night)| migrate::had_records(night)) {
        let is_news =
            |view: &&BugView| view.is_news_of(&night.name) || night.triaged.contains(&view.key);
        let views = night.bugs.iter().filter(is_news);
        let records = views.filter_map(|view| Some((view, bugs.0.get(&view.key)?)));
        let (behind, current): (Vec<_>, Vec<_>) =
            records.partition(|(view, bug)| is_behind(bug, view, &night.name));
        if behind.is_empty() {
            continue;
        }
        // The night's other bugs are there only to take their own observations.
        let others = current.iter().map(|(_, bug)| Bug { counted: [].into(), ..(*bug).clone() });
        let copies = behind.iter().map(|(_, bug)| (*bug).clone()).chain(others);
        let mut counted = Bugs(copies.map(|bug| (bug.key.clone(), bug)).collect());
        counted.keep_declared(&night.settings.known_issues);
        let known = Arc::new(Earlier::of(&past[..place]).history.builds);
        counted.count(observations(nights, night).into_iter().map(|own| own.after(&known)));
        let updated: Vec<Bug> = behind
            .into_iter()
            .filter_map(|(view, old)| Some(in_order(old, counted.0.remove(&view.key)?, view)))
            .collect();
        for mut bug in updated {
            if bugs.0[&bug.key].counted != bug.counted {
                changed.insert(bug.key.clone());
            }
            bug.sources_of(&night.name);
            bugs.0.insert(bug.key.clone(), bug);
        }
    }
    changed
}

/// A record forgets the nights before its last few. Its copy in a cache may also be from the middle
/// of a night.
fn is_behind(bug: &Bug, view: &BugView, night: &str) -> bool {
    if bug.shown.last.night == night {
        return view.last.night == night && view.runs > bug.shown.runs;
    }
    let mut counted = bug.counted.iter().map(|(name, _)| &**name);
    let is_forgotten = *bug.first.night <= *night && counted.clone().all(|name| night < name);
    let is_proof = bug.fixed().is_some_and(|proof| proof.on.night == night);
    !is_forgotten && !is_proof && !counted.any(|name| name == night)
}

fn observations(nights: &Path, night: &PastNight) -> Vec<Observation> {
    match NightJournal::open_quietly(&nights.join(&night.name).join(JOURNAL)) {
        Some(journal) => journal.observations(&journal.rows, &night.name),
        None => Observation::of_runs(&night.header(), &night.rows, &night.name),
    }
}

/// A cache from another machine can have later nights, and lack an earlier one.
fn in_order(old: &Bug, mut new: Bug, view: &BugView) -> Bug {
    if old.shown.last.night > new.shown.last.night {
        new.shown = Shown { nights: new.shown.nights, runs: new.shown.runs, ..old.shown.clone() };
    }
    if view.first.night < new.first.night {
        new.first.clone_from(&view.first);
    }
    new
}
