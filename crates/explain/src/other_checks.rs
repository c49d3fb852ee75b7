//! Explains the failures that have no wrong read to compare: crashes, stalls and other violations.

use crate::{
    Exit, Explanation,
    scene::{SECOND_NS, Scene},
    spans::{before, blame_pd},
    words::counted,
};
use checker::Validity;
use findings::{Finding, Kind, Subject};
use std::collections::BTreeSet;

/// The events of this much time before a finding are listed.
const BEFORE_NS: u64 = 30 * SECOND_NS;
/// The most failures that are explained. `findings` has all.
const FAILURES_MAX: usize = 50;

/// Explains the findings that the `explained` failures do not cover.
pub(crate) fn explain(scene: &Scene<'_>, explained: &[Explanation]) -> Vec<Explanation> {
    let mut seen: BTreeSet<&String> = explained.iter().flat_map(|it| &it.findings).collect();
    let findings = scene.case.others.iter().filter(|it| seen.insert(&it.identity));
    findings.take(FAILURES_MAX).map(|it| of_finding(scene, it)).collect()
}

/// Explains impossible responses, and invalid keys in which no response could be singled out.
pub(crate) fn unnamed_anomalies(scene: &Scene<'_>, explained: &[Explanation]) -> Vec<Explanation> {
    let (checked, mut all) = (scene.case.checked, Vec::new());
    let of = |kind| scene.case.anomalies.iter().find(move |it| it.kind == kind);
    if let (Some(finding), Some(first)) = (of(Kind::Contradiction), checked.contradictions.first())
    {
        let number = checked.contradictions.len();
        let are = if number == 1 { "is" } else { "are" };
        all.push(Explanation {
            headline: format!("{} {are} impossible", counted(number, "response")),
            sentence: format!("client {}: {}", first.client, first.sentence),
            operations: scene
                .case
                .timeline
                .operation(first.event)
                .map(|it| it.name.into())
                .into_iter()
                .collect(),
            ..of_finding(scene, finding)
        });
    }
    let is_covered = |kind: Kind| explained.iter().any(|it| it.findings.contains(&kind.id()));
    let rest = scene.case.anomalies.iter().filter(|it| match it.kind {
        Kind::Isolation | Kind::Contradiction => it.part.is_some(),
        _ => !is_covered(Kind::NoOrder) && explained.iter().all(Explanation::is_of_transactions),
    });
    let rest: Vec<_> = rest.collect();
    if let Some(finding) = rest.first().filter(|_| all.is_empty()) {
        let invalid = || checked.keys.iter().filter(|it| it.validity == Validity::Invalid);
        let key = invalid().min_by_key(|it| it.counterexample.is_none());
        let mut it = of_finding(scene, finding);
        it.findings = rest.iter().map(|it| it.identity.clone()).collect();
        if let Some(key) = key {
            let symptom = crate::symptom::Symptom::Unordered;
            it.keys = invalid().count();
            (it.name, it.headline) =
                (symptom.name().into(), symptom.headline(invalid().count(), 1));
            (it.key, it.sentence) =
                (Some(key.key.clone()), key.reason.clone().unwrap_or(it.sentence));
        }
        all.push(it);
    }
    all
}

fn of_finding(scene: &Scene<'_>, finding: &Finding) -> Explanation {
    let Finding { kind, name, sentence, .. } = finding;
    let is_own = |it: &&Exit<'_>| *kind == Kind::Crash && Some(it.at_ns) == finding.at_ns;
    let exit = scene.case.exits.iter().find(is_own);
    let headline = match (kind, exit) {
        (_, Some(it)) => format!("{} {}", it.process, it.diagnosis.kind.predicate()),
        (Kind::Crash, None) if finding.check == "client" => "the client program crashed".into(),
        (Kind::Violation | Kind::Episode, _) => format!("{name}: {sentence}"),
        (Kind::Scenario, _) => "the scenario violated a guarantee".into(),
        (Kind::Timestamps, _) => "timestamps from PD went backwards or repeated".into(),
        (Kind::EndlessCalls, _) => format!("{} calls hang", finding.detail().unwrap_or("some")),
        (Kind::NotRecovered, _) => {
            "the cluster did not recover after the faults were healed".into()
        }
        (Kind::Stall, _) => sentence.clone(),
        _ => name.clone(),
    };
    let mut explanation = Explanation {
        name: kind.id(),
        severity: finding.severity,
        headline,
        findings: [finding.identity.clone()].into(),
        sentence: sentence.clone(),
        region: match finding.subject {
            Some(Subject::Region(id)) => Some(id),
            _ => exit.and_then(Exit::region),
        },
        ..Explanation::default()
    };
    if let (Kind::Timestamps, Some((correct_ns, wrong_ns))) = (kind, scene.case.wrong_timestamp_ns)
    {
        explanation.name = "timestamps-went-back".into();
        blame_pd(scene, &mut explanation, correct_ns..=wrong_ns);
    } else if let Some(at_ns) = finding.at_ns.filter(|_| *kind != Kind::Episode) {
        before(
            scene,
            &mut explanation,
            exit.and_then(|it| it.store),
            at_ns.saturating_sub(BEFORE_NS)..=at_ns,
        );
    }
    if finding.check == "majority" {
        crate::blame::without_majority(scene, &mut explanation);
    }
    let mut feeds = scene.case.feeds.iter().filter(|_| finding.check == "change-feed");
    if let Some(it) = feeds.find(|it| it.name == *name) {
        crate::feed::add(scene, &mut explanation, it);
    }
    explanation
}

impl Exit<'_> {
    /// The region in TiKV's tag of a peer, as in `[region 6] 7 hash at 533 not correct`.
    pub(crate) fn region(&self) -> Option<u64> {
        self.diagnosis.message.as_ref()?.split_once("[region ")?.1.split_once(']')?.0.parse().ok()
    }
}
