//! How a known bug is told from other findings.

use super::{Build, Need};
use crate::{Finding, Kind, Severity, migrate};

/// The symptoms of a bug, of which one must fit, and the conditions that a user has declared.
#[derive(Debug, Clone, Copy)]
pub struct Matcher<'a> {
    /// Symptom: a finding whose check traced it to this bug's cause.
    pub traced: bool,
    /// Symptom: a part of a crash's signature or message.
    pub crash: Option<&'a str>,
    /// Symptom: a part of a stall's name and sentence.
    pub stall: Option<&'a str>,
    /// Symptom: a bug's name, kind, identity or cause, in any case and punctuation. If `crash` or
    /// `stall` is set, that alone decides about a crash or a stall.
    pub called: Option<&'a str>,
    /// Symptom: a finding of one of these kinds.
    pub kinds: &'a [Kind],
    /// Narrows `kinds` to the findings with this name.
    pub name: Option<&'a str>,
    /// Condition: the client, as `--client` names it.
    pub client: Option<&'a str>,
    /// Condition: a fault that began before the finding.
    pub fault: Option<&'a str>,
}

/// What matchers need to know of a run.
#[derive(Debug, Clone, Default)]
pub struct Circumstances {
    /// The servers and the client library under test.
    pub builds: Vec<Build>,
    /// The client, as `--client` names it.
    pub client: String,
    /// The name of each fault, and when it began.
    pub faults: Vec<(String, u64)>,
    /// When the first fault began that restarts PD or can make it elect.
    pub pd_fault_ns: Option<u64>,
    /// The needs that its header and its measurements show.
    pub had: Vec<Need<'static>>,
    /// The settings that known bugs need, and that were false on every store.
    pub switched_off: Vec<String>,
    /// The bug that the run was started to show.
    pub reproducer_of: Option<String>,
}

impl Circumstances {
    /// Returns the names of the faults that began before a finding.
    pub(super) fn faults_before(&self, finding: &Finding) -> impl Iterator<Item = &str> {
        let at_ns = finding.at_ns.unwrap_or(u64::MAX);
        let earlier = self.faults.iter().filter(move |(_, begin_ns)| *begin_ns <= at_ns);
        earlier.map(|(name, _)| &**name)
    }
}

impl Matcher<'_> {
    /// A matcher without symptoms or conditions. It matches nothing.
    pub const NOTHING: Self = Self {
        traced: false,
        crash: None,
        stall: None,
        called: None,
        kinds: &[],
        name: None,
        client: None,
        fault: None,
    };

    /// Returns true if a finding fits, whatever the bug needs and the run's builds are.
    pub(super) fn matches(&self, bug: &str, finding: &Finding, run: &Circumstances) -> bool {
        let began = |fault: &str| run.faults_before(finding).any(|name| name == fault);
        let had_symptom = |earlier| self.has_symptom(bug, &earlier);
        (self.has_symptom(bug, finding)
            || migrate::as_named_earlier(finding).is_some_and(had_symptom))
            && self.client.is_none_or(|client| client == run.client)
            && self.fault.is_none_or(began)
    }

    /// Says why a finding that fits is taken for the bug.
    pub(super) fn evidence(&self, bug: &str, finding: &Finding) -> String {
        let text = match finding.kind {
            Kind::Stall => self.stall,
            Kind::ReplicaDivergence => self.crash,
            _ => self.crash.filter(|_| finding.severity == Severity::Crash),
        };
        let symptom = match text {
            _ if finding.cause.as_deref() == Some(bug) => "the history shows its cause".into(),
            Some(text) => format!("the message contains `{text}`"),
            None => format!("{} is its symptom in such a run", finding.name),
        };
        let client = self.client.map(|it| format!(", with the client {it}"));
        let fault = self.fault.map(|it| format!(", after {it}"));
        [Some(symptom), client, fault].into_iter().flatten().collect()
    }

    fn has_symptom(&self, bug: &str, finding: &Finding) -> bool {
        let is_in = |part: Option<&str>, text: &str| {
            part.is_some_and(|part| !part.trim().is_empty() && text.contains(part))
        };
        if self.traced && finding.cause.as_deref() == Some(bug) {
            return true;
        }
        let is_called = self.called.is_some_and(|name| is_called(finding, name));
        if finding.severity == Severity::Crash || finding.kind == Kind::ReplicaDivergence {
            // The evidence of a crash is its message.
            let messages = finding.evidence.iter().map(String::as_str);
            return is_called && self.crash.is_none()
                || messages.chain(finding.detail()).any(|text| is_in(self.crash, text));
        }
        if finding.kind == Kind::Stall {
            return is_called && self.stall.is_none()
                || is_in(self.stall, &format!("{}: {}", finding.name, finding.sentence));
        }
        is_called
            || self.kinds.contains(&finding.kind)
                && self.name.is_none_or(|name| name == finding.name)
    }
}

fn is_called(finding: &Finding, name: &str) -> bool {
    let plain = |it: &str| it.to_lowercase().replace(|it: char| !it.is_alphanumeric(), "");
    let (kind, name) = (finding.kind.id(), plain(name));
    let mut names = [&finding.name, &kind, &finding.identity].into_iter().chain(&finding.cause);
    finding.severity != Severity::Undecided && !name.is_empty() && names.any(|it| plain(it) == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOTHING: Matcher<'_> = Matcher::NOTHING;

    #[test]
    fn each_symptom_matches_its_own_findings_alone() {
        let mut traced = Finding::new(Kind::Episode, "torn commit", "oops");
        traced.cause = Some("bug".into());
        let findings = [
            Finding { cause: Some("another".into()), ..traced.clone() },
            traced,
            Finding::new(Kind::Crash, "", "").distinguished_by("tikv a.rs: oops"),
            Finding::new(Kind::Crash, "", "").shown_by(vec!["an oops".into()]),
            Finding::new(Kind::ReplicaDivergence, "", "").shown_by(vec!["hash".into()]),
            Finding::new(Kind::Stall, "busy store", "oops"),
            Finding::new(Kind::OldValue, "stale read", "oops"),
            Finding::new(Kind::OldValue, "lost write", "oops"),
            Finding::new(Kind::MissingEvidence, "stale read", "oops"),
        ];
        let called = |name| Matcher { called: Some(name), ..NOTHING };
        let old_value = Matcher { kinds: &[Kind::OldValue], ..NOTHING };
        for (matcher, expected) in [
            (NOTHING, &[][..]),
            (Matcher { traced: true, ..NOTHING }, &[1]),
            (Matcher { crash: Some("oops"), ..NOTHING }, &[2, 3]),
            (Matcher { crash: Some("hash"), ..NOTHING }, &[4]),
            (Matcher { crash: Some("crash"), ..NOTHING }, &[]),
            (Matcher { crash: Some(" "), stall: Some(""), ..NOTHING }, &[]),
            (Matcher { stall: Some("store: oops"), ..NOTHING }, &[5]),
            (old_value, &[6, 7]),
            (called("Stale-Read"), &[6]),
            (called("old-value"), &[6, 7]),
            (called("torn commit"), &[0, 1]),
            (called("another"), &[0]),
            (called("crash/tikv a.rs: oops"), &[2]),
            (called("busy store"), &[5]),
            (called("stale"), &[]),
            (called("-"), &[]),
            (called("missing-evidence"), &[]),
            (Matcher { crash: Some("an oops"), ..called("crash") }, &[3]),
            (Matcher { stall: Some("other"), ..called("busy store") }, &[]),
            (Matcher { name: Some("stale read"), ..old_value }, &[6]),
        ] {
            let is_match =
                |at: &usize| matcher.matches("bug", &findings[*at], &Circumstances::default());
            assert_eq!(
                (0..findings.len()).filter(is_match).collect::<Vec<_>>(),
                expected,
                "{matcher:?}"
            );
        }
    }

    #[test]
    fn every_condition_must_hold() {
        let run = Circumstances {
            client: "direct".into(),
            faults: vec![("pause-one".into(), 5)],
            ..Circumstances::default()
        };
        let any = Matcher { kinds: &[Kind::OldValue], ..NOTHING };
        for (matcher, at_ns, expected) in [
            (Matcher { client: Some("direct"), ..any }, None, true),
            (Matcher { client: Some("command"), ..any }, None, false),
            (Matcher { fault: Some("pause-one"), ..any }, None, true),
            (Matcher { fault: Some("pause-one"), ..any }, Some(5), true),
            (Matcher { fault: Some("pause-one"), ..any }, Some(4), false),
            (Matcher { fault: Some("kill-one"), ..any }, Some(9), false),
        ] {
            let finding = Finding::new(Kind::OldValue, "", "").at(at_ns);
            assert_eq!(matcher.matches("bug", &finding, &run), expected, "{matcher:?} {at_ns:?}");
        }
    }
}
