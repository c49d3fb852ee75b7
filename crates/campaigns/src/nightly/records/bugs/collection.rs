//! [`Bugs`]: all records of a folder. Pure.

use super::{Bug, Moment};
use crate::{known::KnownIssue, ledger::Found};
use std::collections::BTreeMap;

/// All records, by key.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Bugs(pub BTreeMap<String, Bug>);

impl Bugs {
    /// Returns the bugs that each saved plan has shown, by the plan's name.
    pub fn by_plan(&self) -> BTreeMap<&str, Vec<&Bug>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for bug in self.0.values() {
            for name in &bug.plans {
                all.entry(name.as_str()).or_default().push(bug);
            }
        }
        all
    }

    /// Counts a nightly run that has tested something, and closes the bugs that have long been quiet.
    pub fn end_night(&mut self, night: &Moment) {
        for bug in self.0.values_mut() {
            bug.end_night(night);
        }
    }

    /// Returns true if a saved plan repeats the bug of a declared failure.
    pub fn have_plan_for(&self, found: &Found) -> bool {
        let names = [&found.identity, found.undeclared_identity()];
        self.0
            .values()
            .any(|bug| !bug.plans.is_empty() && names.contains(&&bug.shown.found.identity))
    }

    /// Lets the bugs count again that a user had declared as known issues, and no longer does.
    pub fn keep_declared(&mut self, issues: &[KnownIssue]) {
        for bug in self.0.values_mut() {
            let reproduced = bug.reproducer.as_mut().map(|own| &mut own.shown.found);
            for found in reproduced.into_iter().chain([&mut bug.shown.found]) {
                if issues.iter().all(|issue| issue.name != found.identity.as_str())
                    && let Some(identity) = found.covers.take()
                {
                    found.identity = identity;
                    found.known = false;
                }
            }
        }
    }

    /// Lets the facts of one night count for another, which has replaced it.
    pub fn rename_night(&mut self, old: &str, new: &str) {
        for bug in self.0.values_mut() {
            if bug.counted.iter().any(|(night, _)| night == old) {
                bug.sources_of(new);
            }
            let mut names = vec![&mut bug.first.night, &mut bug.shown.last.night];
            names.extend(&mut bug.returned);
            names.extend(bug.follow_up.closed.as_mut().map(|closed| &mut closed.night));
            names.extend(bug.shown.evidence.as_mut().map(|evidence| &mut evidence.night));
            let triage = bug.reproducer.as_mut().and_then(|reproducer| reproducer.triage.as_mut());
            names.extend(triage.map(|triage| &mut triage.night));
            let proofs = bug.targets.iter_mut().filter_map(|target| target.fixed.as_mut());
            names.extend(proofs.map(|proof| &mut proof.on.night));
            for name in names.into_iter().filter(|name| *name == old) {
                new.clone_into(name);
            }
        }
    }
}
