//! Compares the builds that runs had. Only runs of the same builds add up to one result.

use std::collections::{BTreeMap, BTreeSet};
pub use targets::preflight::builds::{Build, Program};

/// The builds of the runs so far, by the name of their program. The stores of an attached cluster
/// can have several at once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Builds(BTreeMap<String, BTreeSet<Build>>);

impl Builds {
    /// Returns the builds of one run. A client's libraries are left out, because their hash includes
    /// whatever else a machine has installed.
    pub fn of<'a>(builds: impl IntoIterator<Item = &'a Build>) -> Self {
        let mut all = Self::default();
        for build in builds.into_iter().filter(|build| build.program != Program::Libraries) {
            all.0.entry(build.name()).or_default().insert(build.clone());
        }
        all
    }

    /// Says how a program that both have differs in the later ones, if any does.
    pub fn change_in(&self, later: &Self) -> Option<String> {
        let [name, old, new] = self.difference(later)?;
        Some(format!("{name} was first {old}, and then {new}"))
    }

    /// Returns the name of a program, and its builds here and in the other.
    fn difference(&self, other: &Self) -> Option<[String; 3]> {
        let differs = |it: &(&String, _)| other.0.get(it.0).is_some_and(|theirs| theirs != it.1);
        let (name, own) = self.0.iter().find(differs)?;
        let listed =
            |it: &BTreeSet<Build>| it.iter().map(Build::identity).collect::<Vec<_>>().join(" and ");
        Some([name.clone(), listed(own), listed(&other.0[name])])
    }

    /// Returns the name of a program that the other does not have.
    pub fn absent_from(&self, other: &Self) -> Option<&str> {
        self.0.keys().find(|it| !other.0.contains_key(*it)).map(String::as_str)
    }

    pub fn add(&mut self, other: &Self) {
        for (name, builds) in &other.0 {
            self.0.entry(name.clone()).or_default().extend(builds.iter().cloned());
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Lists the servers of each target, and then the other programs.
    pub fn listed(&self) -> Vec<Build> {
        let mut all: Vec<Build> = self.0.values().flatten().cloned().collect();
        all.retain(|build| build.program != Program::Settings || !build.sha256.is_empty());
        all.sort_by_cached_key(|it| (it.program.max(Program::Upgrade), it.clone()));
        all
    }

    /// Returns for each of several sets how it differs from those that most agree with. Among equally
    /// many, the last wins.
    pub fn dissenters(all: &[Self]) -> Vec<Option<String>> {
        let change = |one: &Self, other: &Self| {
            one.difference(other)
                .map(|[name, own, theirs]| format!("{name} was {own}, instead of {theirs}"))
                .or_else(|| super::migrate::unrecorded_builds(one, other))
        };
        let agreeing =
            |one: &&Self| all.iter().filter(|other| change(one, other).is_none()).count();
        let mut agreed = all.iter().max_by_key(agreeing).cloned().unwrap_or_default();
        let judge = |own: &Self| {
            let change = change(own, &agreed);
            if change.is_none() {
                agreed.add(own);
            }
            change
        };
        all.iter().map(judge).collect()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub fn tikv(target: &str, sha256: &str) -> Build {
        Build { of: target.into(), sha256: sha256.into(), ..Build::reported("tikv", "8.5.7", "") }
    }

    #[test]
    fn only_the_same_program_of_the_same_target_can_differ() {
        let of = |target, sha256| Builds::of([&tikv(target, sha256)]);
        assert_eq!(of("a", "1").change_in(&of("b", "2")), None);
        assert_eq!(
            of("a", "1").change_in(&of("a", "2")).as_deref(),
            Some("TiKV of a was first 8.5.7, SHA-256 1, and then 8.5.7, SHA-256 2")
        );
        let dissent = |all: &[Builds]| {
            Builds::dissenters(all).iter().map(Option::is_some).collect::<Vec<_>>()
        };
        assert_eq!(dissent(&[of("a", "1"), of("a", "1"), of("a", "2")]), [false, false, true]);
        assert_eq!(dissent(&[of("a", "1"), of("a", "2")]), [true, false]);
        assert_eq!(dissent(&[Builds::default(), of("a", "1")]), [true, false]);
        assert_eq!(dissent(&[of("a", "1"), of("a", "2"), of("b", "3")]), [false, true, false]);
    }
}
