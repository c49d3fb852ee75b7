//! Explains the failures that have no wrong read to compare, each in the way that its evidence allows.

mod checksum;
mod copies;
mod crash;
pub(crate) mod divergence;
pub(crate) mod feed;
mod majority;
mod stall;

use crate::{
    Explanation,
    case::trouble::{Evidence, Trouble},
    scene::Scene,
    spans::{BEFORE_NS, before, blame_pd},
};
use checker::Validity;
use findings::{Finding, Kind};
use std::collections::BTreeSet;
use text::words::counted;

/// The most failures that are explained. `findings` has all.
const FAILURES_MAX: usize = 50;
/// The most findings of the same bug that a failure names besides its example.
const ALIKE_MAX: usize = 2;

/// Explains the findings that the `explained` failures do not cover.
pub(crate) fn explain(scene: &Scene<'_>, explained: &[Explanation]) -> Vec<Explanation> {
    let mut seen: BTreeSet<&String> = explained.iter().flat_map(|it| &it.findings).collect();
    let all = &scene.case.troubles;
    let first = all.iter().filter(|it| seen.insert(&it.finding.identity));
    let with_alike = |trouble: &Trouble<'_>| {
        let mut it = of_trouble(scene, trouble);
        // Several probes can see one outage of a region.
        let alike = all.iter().filter(|it| it.region.is_none() || it.region != trouble.region);
        let alike = alike.map(|it| it.finding).filter(|it| {
            it.identity == trouble.finding.identity && it.sentence != trouble.finding.sentence
        });
        it.also.extend(alike.take(ALIKE_MAX).map(|it| it.sentence.clone()));
        it
    };
    first.take(FAILURES_MAX).map(with_alike).collect()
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
    let trouble = Trouble {
        finding,
        plain_name: finding.name.clone(),
        sentence: None,
        region: None,
        details: Vec::new(),
        component: None,
        preceded_by: Vec::new(),
        cause: None,
        evidence: Evidence::None,
    };
    of_trouble(scene, &trouble)
}

fn of_trouble(scene: &Scene<'_>, trouble: &Trouble<'_>) -> Explanation {
    let finding = trouble.finding;
    let mut it = Explanation {
        name: finding.kind.id(),
        plain_name: trouble.plain_name.clone(),
        severity: finding.severity,
        headline: headline(trouble),
        findings: [finding.identity.clone()].into(),
        sentence: trouble.sentence.as_ref().unwrap_or(&finding.sentence).clone(),
        region: trouble.region,
        at_ns: finding.at_ns.filter(|_| finding.kind != Kind::Episode),
        details: trouble.details.clone(),
        component: trouble.component,
        preceded_by: trouble.preceded_by.clone(),
        cause: trouble.cause.clone(),
        ..Explanation::default()
    };
    match &trouble.evidence {
        Evidence::Stall(stall) => stall::add(scene, &mut it, stall),
        Evidence::Exit(exit) => crash::add(scene, &mut it, exit),
        Evidence::Served(served) => majority::add(scene, &mut it, served),
        Evidence::Feed(feed) => feed::add(scene, &mut it, feed),
        Evidence::Timestamps { correct_ns, wrong_ns } => {
            it.name = "timestamps-went-back".into();
            blame_pd(scene, &mut it, *correct_ns..=*wrong_ns);
        }
        Evidence::Store(store) => {
            let at_ns = finding.at_ns.unwrap_or_default();
            before(scene, &mut it, Some(*store), at_ns.saturating_sub(BEFORE_NS)..=at_ns);
            it.conclusion =
                format!("the evidence points to store-{store}, whose own response was wrong");
        }
        Evidence::Client => {
            add_last_events(scene, &mut it);
            it.conclusion = "the evidence points to the client under test, not to a server".into();
        }
        Evidence::Episode { component, blame } => {
            it.component = *component;
            it.conclusion.clone_from(blame);
        }
        Evidence::None if finding.kind == Kind::Episode => {
            it.conclusion = "the episode's requests show the cause".into();
        }
        Evidence::None => add_last_events(scene, &mut it),
    }
    it
}

fn add_last_events(scene: &Scene<'_>, to: &mut Explanation) {
    if let Some(at_ns) = to.at_ns {
        before(scene, to, None, at_ns.saturating_sub(BEFORE_NS)..=at_ns);
    }
}

fn headline(Trouble { finding, evidence, .. }: &Trouble<'_>) -> String {
    let Finding { kind, name, sentence, .. } = finding;
    match (kind, evidence) {
        (_, Evidence::Exit(it)) => format!("{} {}", it.process, it.diagnosis.kind.predicate()),
        (Kind::Crash, Evidence::Client) => "the client program crashed".into(),
        (Kind::Violation | Kind::Episode, _) => format!("{name}: {sentence}"),
        (Kind::Scenario, _) => "the scenario violated a guarantee".into(),
        (Kind::Timestamps, _) => "timestamps from PD went backwards or repeated".into(),
        (Kind::EndlessCalls, _) => format!("{} calls hang", finding.detail().unwrap_or("some")),
        (Kind::NotRecovered, _) => {
            "the cluster did not recover after the faults were healed".into()
        }
        (Kind::Stall, _) => sentence.clone(),
        _ => name.clone(),
    }
}
