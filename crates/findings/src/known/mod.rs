//! Known bugs: the [`REGISTRY`], and how a finding is matched with one.
//!
//! A bug excuses a finding that has its symptom, in a run that met its [`Need`]s, on a build on which
//! its [`Presence`] is expected.
//!
//! A match concerns one finding, and never changes the verdict of a run. Only searches and nightly
//! runs tolerate known bugs, by [`crate::standing`].

mod builds;
#[cfg(test)]
mod claims;
mod matcher;
mod needs;
mod registry;
#[cfg(test)]
mod track_record;
mod versions;

pub use builds::Build;
pub use matcher::{Circumstances, Matcher};
pub use needs::Need;
pub use registry::{REGISTRY, cause_of};
pub use versions::{Affected, Presence};

use crate::{Finding, Severity, excuse::Ground};

/// A bug that this tester has found, or an issue that a user declared.
#[derive(Debug, Clone, Copy)]
pub struct KnownBug<'a> {
    /// Its name in results.
    pub name: &'a str,
    /// What it means to an operator, in one line.
    pub meaning: &'a str,
    /// Why it happens.
    pub cause: &'a str,
    /// Its worst effect.
    pub severity: Severity,
    /// The component and the versions that have it.
    pub affected: Affected<'a>,
    /// The address of its upstream report.
    pub upstream: Option<&'a str>,
    /// How to avoid it.
    pub workaround: Option<&'a str>,
    /// The flags of a `test` that shows it, which nightly runs repeat.
    pub shown_by: Option<&'a str>,
    /// What a run must have had for it to occur.
    pub needs: &'a [Need<'a>],
    /// How it is recognised.
    pub matcher: Matcher<'a>,
}

impl<'a> KnownBug<'a> {
    /// An issue that a user declared. It applies to every version.
    pub const fn declared(name: &'a str, matcher: Matcher<'a>) -> Self {
        Self {
            name,
            meaning: "declared in the settings",
            cause: "",
            severity: Severity::WrongData,
            affected: Affected::ALL,
            upstream: None,
            workaround: None,
            shown_by: None,
            needs: &[],
            matcher,
        }
    }

    /// Returns the settings of TiKV that rule it out if they are false.
    pub fn settings(&self) -> impl Iterator<Item = &'a str> {
        self.needs.iter().filter_map(|need| match need {
            Need::Setting(key) => Some(*key),
            _ => None,
        })
    }
}

/// Returns a registered bug.
pub fn named(name: &str) -> Option<&'static KnownBug<'static>> {
    REGISTRY.iter().find(|bug| bug.name == name)
}

/// Gives each finding the name of the first bug that excuses it, unless it has one already. If a
/// finding only looks like a bug, its sentence says what speaks against that.
pub fn mark(findings: &mut [Finding], bugs: &[KnownBug<'_>], run: &Circumstances) {
    for finding in findings {
        for KnownBug { name, affected, needs, matcher, .. } in bugs {
            if finding.known.is_some() || !matcher.matches(name, finding, run) {
                continue;
            }
            match needs.iter().find(|need| !need.is_met(name, finding, run)) {
                Some(Need::Setting(key)) => {
                    finding.note(&format!("like {name}, which {key} = false rules out"));
                    finding.cause = None;
                }
                // Other symptoms than a message are too common to be worth a remark.
                Some(need) if matcher.crash.is_some() && finding.cause.is_none() => {
                    finding.note(&format!("like {name}, which needs {need}"));
                }
                Some(_) => {}
                None if affected.presence(&run.builds).is_expected() => {
                    finding.excuse_as(name, &matcher.evidence(name, finding));
                }
                None => {
                    finding.note(&format!("like {name}, which affects {affected}"));
                    finding.cause = Some((*name).to_owned());
                }
            }
        }
    }
}

/// Returns true if a registered bug is expected on builds against which the registry was not checked.
pub fn is_unconfirmed(bug: &str, builds: &[Build]) -> bool {
    named(bug).is_some_and(|bug| bug.affected.presence(builds) == Presence::Unconfirmed)
}

/// Why a bug excuses nothing, although the registry expects it.
#[derive(Debug, Clone, Copy)]
pub enum Withdrawal {
    /// The user, or the records of nightly runs, say that it is fixed.
    Declared,
    /// Its own plan passes on the build.
    PlanPasses,
}

/// Makes the findings of these bugs count as new. Each keeps its bug as its cause.
pub fn withdraw(findings: &mut [Finding], bugs: &[String], why: Withdrawal) {
    for finding in findings {
        if let Some(bug) = finding.known.take_if(|bug| bugs.contains(bug)) {
            finding.note(&match why {
                Withdrawal::Declared => format!("this is {bug}, which was declared fixed"),
                Withdrawal::PlanPasses => format!("like {bug}, whose plan passes on this build"),
            });
            finding.cause = Some(bug);
            finding.excuses.retain(|it| it.ground != Ground::KnownBug);
        }
    }
}

impl Finding {
    /// Makes it a finding of a known bug.
    pub fn excuse_as(&mut self, bug: &str, evidence: &str) {
        self.known = Some(bug.to_owned());
        Ground::KnownBug.explains(format!("{bug}: {evidence}")).apply(self);
    }

    /// Adds the reason why a bug does not excuse it, once.
    fn note(&mut self, reason: &str) {
        if !self.sentence.contains(reason) {
            self.sentence = format!("{} ({reason})", self.sentence);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;

    #[test]
    fn a_symptom_on_a_version_with_the_fix_is_new() {
        let affected = Affected { component: "tikv", fixed: &["8.5.3"], ..Affected::ALL };
        let matcher = Matcher { crash: Some("oops"), ..Matcher::NOTHING };
        let bugs = [KnownBug { affected, ..KnownBug::declared("old", matcher) }];
        for (version, expected) in [("8.5.2", Some("old")), ("8.5.3", None)] {
            let mut findings = ["oops", "other"]
                .map(|signature| Finding::new(Kind::Crash, "", "").distinguished_by(signature));
            let builds = vec![Build::new("tikv", version, "")];
            mark(&mut findings, &bugs, &Circumstances { builds, ..Circumstances::default() });
            assert_eq!(findings.each_ref().map(|it| it.known.as_deref()), [expected, None]);
            // A later list of bugs takes nothing back.
            mark(&mut findings, &[], &Circumstances::default());
            assert_eq!(findings[0].known.as_deref(), expected);
        }
    }

    fn traced(bug: &str) -> Finding {
        Finding { cause: Some(bug.into()), ..Finding::new(Kind::Episode, "", "oops") }
    }

    #[test]
    fn a_bug_without_a_fix_stays_known_on_later_versions() {
        let unfixed = REGISTRY.iter().filter(|it| it.affected.master.is_none());
        for bug in unfixed.filter(|it| it.affected.component == "tikv" && it.matcher.traced) {
            let is_released = bug.affected.since != Some("9.0.0");
            for (version, is_known) in [
                ("8.5.7", is_released),
                ("8.5.9", is_released),
                ("9.0.0", true),
                ("9.0.1", true),
                ("12.0.0", true),
            ] {
                let builds = vec![Build::new("tikv", version, "")];
                let run =
                    Circumstances { builds, had: vec![Need::MergedGets], ..Default::default() };
                let mut findings = [traced(bug.name)];
                mark(&mut findings, REGISTRY, &run);
                mark(&mut findings, REGISTRY, &run);
                let notes = findings[0].sentence.matches("which affects").count();
                assert_eq!(
                    (findings[0].known.is_some(), notes),
                    (is_known, usize::from(!is_known))
                );
            }
        }
    }

    #[test]
    fn no_bug_is_expected_if_a_setting_of_its_workaround_is_made() {
        for bug in REGISTRY {
            let advised = bug.workaround.and_then(|it| it.strip_prefix("Set ")?.split(' ').next());
            assert!(advised.is_none_or(|it| bug.settings().any(|key| key == it)), "{}", bug.name);
            for setting in bug.settings() {
                let usual = Circumstances { had: vec![Need::MergedGets], ..Default::default() };
                let run = Circumstances { switched_off: vec![setting.into()], ..usual.clone() };
                let mut findings = [traced(bug.name)];
                mark(&mut findings, REGISTRY, &run);
                // A nightly run matches again, without the history's header.
                mark(&mut findings, REGISTRY, &usual);
                assert!(findings[0].is_new_failure() && findings[0].sentence.contains(setting));
            }
        }
    }

    #[test]
    fn a_bug_that_is_declared_fixed_excuses_nothing() {
        let of = |bug: &str| Finding {
            known: Some(bug.into()),
            ..Finding::new(Kind::Crash, "", "oops")
        };
        let mut findings = [of("a"), of("b")];
        withdraw(&mut findings, &["a".into()], Withdrawal::Declared);
        assert!(findings[0].is_new_failure());
        assert_eq!(findings[0].cause.as_deref(), Some("a"));
        assert_eq!(findings[0].sentence, "oops (this is a, which was declared fixed)");
        assert_eq!(findings[1], of("b"));
    }

    #[test]
    fn a_bug_with_common_symptoms_needs_its_own_kind_of_run() {
        let known = |finding: Finding, run: &Circumstances| {
            let mut findings = [finding];
            mark(&mut findings, REGISTRY, run);
            findings[0].known.clone()
        };
        let found = |kind, name| Finding::new(kind, name, "");
        let ordinary = Circumstances { client: "tikv-client-stock".into(), ..Default::default() };
        let merging = Circumstances { had: vec![Need::MergedGets], ..ordinary.clone() };
        let own = |bug: &str| Circumstances { reproducer_of: Some(bug.into()), ..ordinary.clone() };
        let (missed, stale) = (traced("merged-gets"), found(Kind::OldValue, ""));
        for (finding, run, expected) in [
            (&missed, &merging, Some("merged-gets")),
            (&missed, &ordinary, None),
            (&found(Kind::Isolation, "wrong timestamp"), &merging, None),
            (&found(Kind::Isolation, "aborted read (G1a)"), &merging, None),
            (&stale, &ordinary, None),
            (&stale, &own("cas-beside-plain-puts"), Some("cas-beside-plain-puts")),
            (&stale, &own("tikv-client-repeats-writes"), Some("tikv-client-repeats-writes")),
            (&stale, &own("tikv-client-scans"), None),
            (&found(Kind::PhantomValue, ""), &own("cas-beside-plain-puts"), None),
            (&found(Kind::MissingKey, ""), &own("tikv-client-scans"), Some("tikv-client-scans")),
            (&found(Kind::EndlessCalls, ""), &own("tikv-client-scans"), None),
            (&found(Kind::Contradiction, ""), &own("tikv-client-scans"), None),
            (&found(Kind::MissingKey, ""), &ordinary, None),
        ] {
            assert_eq!(known(finding.clone(), run).as_deref(), expected, "{finding:?} {run:?}");
        }
    }

    #[test]
    fn every_registered_bug_is_complete_and_fits_a_line() {
        for bug in REGISTRY {
            assert!(named(bug.name).is_some_and(|it| std::ptr::eq(it, bug)), "{}", bug.name);
            assert_eq!(cause_of(bug.name), bug.cause);
            assert!((10..=91).contains(&bug.meaning.len()), "{}", bug.name);
            assert!(bug.workaround.is_none_or(|it| it.len() <= 79), "{}", bug.name);
            assert!(bug.affected.fixed.is_empty() || bug.affected.master.is_some(), "{}", bug.name);
            let firsts = bug.affected.first_versions();
            let others = bug.affected.except.as_flattened().iter();
            for version in bug.affected.fixed.iter().chain(&firsts).chain(others) {
                assert!(semver::Version::parse(version).is_ok(), "{}", bug.name);
            }
        }
    }
}
