//! Gives each request its result.

use super::{
    REQUESTS,
    operations::{Count, Operations},
    substitutes,
};
use crate::{
    checks::{
        check::{Check, Outcome, missing, vacuous},
        claim::{Claim, Premise},
        client,
        end::NAME as END_CHECK,
        facts::Facts,
    },
    measurements::faults_seen::FaultSeen,
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{
    Header, MalformedRecord,
    header::{Ask, TestedVersion},
    quoted,
    records::transactions::OptionsUsed,
};
use findings::{Finding, Kind, Requested, Severity, Status};
use histories::{Attempt, EventRef};
use plan::options::Evidence;
use std::collections::BTreeMap;
use transactions::{Feature, Support, TransactionOption};

/// The figure of a request that took effect, or the reason why it did not.
type Effect = Result<String, String>;

const UNRECORDED: &str = "the history has no evidence of it";

/// The last check, since it reads the results of the others.
#[derive(Debug, Default)]
pub(crate) struct RequestCheck {
    operations: Operations,
    options: BTreeMap<String, u64>,
}

impl EventReader for RequestCheck {
    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.operations.observe(event);
        if let Some(OptionsUsed(counts)) = evidence::read(event)? {
            self.options = counts;
        }
        Ok(())
    }
}

impl Check for RequestCheck {
    type Report = Vec<Requested>;

    fn name(&self) -> &'static str {
        REQUESTS
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.requests.is_present().then_some("the effect of what was requested")
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let mut asks = match facts.header.goals() {
            Ok(asks) => asks,
            Err(why) => {
                let why = quoted(&why.to_string());
                let gap = missing(format!("the header's requests are invalid: {why}"));
                return Outcome::of([gap]).with_report(Vec::new());
            }
        };
        // Only the tester's own histories have a workload that was asked for.
        if facts.header.concurrency.is_present() {
            asks.extend(self.operations.asks());
        }
        substitutes::note_untested(&mut asks, facts.header, &self.operations);
        let mut results = facts.goals.to_vec();
        let mut lacks = Vec::new();
        // A setting applies to the whole run. Faults and operations are marked once it is explained.
        let has_failed = facts.findings.iter().any(|it| it.severity.is_failure());
        let fails = |it: &Ask| {
            has_failed && !matches!(it.topic, findings::Topic::Fault | findings::Topic::Operation)
        };
        for ask in &mut asks {
            ask.name = quoted(&ask.name);
            if let Some(at) = results.iter().position(|it| ask.is_answered_by(it)) {
                // A bound that cannot be exceeded has not passed, whatever was measured.
                let is_moot = matches!(ask.shown_by, Evidence::Nothing(_));
                if !is_moot || results[at].result == Status::Failed {
                    continue;
                }
                results.remove(at);
            }
            let (status, detail) = match self.effect(ask, facts) {
                Ok(figure) if fails(ask) => (Status::Failed, figure),
                Ok(figure) => (Status::Passed, figure),
                Err(why) => (Status::NotTested, why),
            };
            let result = Requested::new(ask.topic, &ask.name, status, quoted(&detail));
            lacks.extend(ask.lacking.then(|| result.clone()));
            results.push(result);
        }
        results.sort_by_key(|it| it.topic);
        let tested = results.iter().filter(|it| it.result != Status::NotTested).count();

        // A run that was cut short or broke down cannot pass, and has a better reason.
        let explains = |it: &Finding| it.check == END_CHECK || it.kind == Kind::Crash;
        let claim = |it| {
            Claim::new(it, [Premise::FullLength, Premise::Healthy, Premise::NoFinding(explains)])
        };
        let mut unmet = unmet(&asks, &results);
        unmet.retain(|it| facts.findings.iter().all(|own| own.detail() != it.detail()));
        // The trials cover only the plan's client, and a history may have none.
        let is_explained = facts.findings.iter().any(|own| own.check == client::NAME);
        if facts.header.concurrency.is_present() && !is_explained {
            unmet.extend(self.operations.fruitless());
        }
        let outcome = Outcome::claiming(unmet.into_iter().map(claim));
        Outcome { corrected_goals: Some(results), ..outcome }
            .covering(REQUESTS, tested as u64)
            .with_report(lacks)
    }
}

/// The requests that the servers' build ruled out. A long run lists each once.
impl Report for Vec<Requested> {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        for lack in next {
            if !self.contains(lack) {
                self.push(lack.clone());
            }
        }
    }
}

/// Returns a finding for each required request that was not tested.
pub(crate) fn unmet(asks: &[Ask], results: &[Requested]) -> Vec<Finding> {
    let untested = results.iter().filter(|it| it.result == Status::NotTested);
    let unmet = untested.filter(|it| asks.iter().any(|ask| ask.required && ask.is_answered_by(it)));
    let finding = |it: &Requested| {
        let sentence = format!("{} was not tested: {}", it.name, it.detail);
        let mut finding = vacuous(sentence).distinguished_by(&it.name);
        finding.check = REQUESTS.into();
        finding
    };
    unmet.map(finding).collect()
}

impl RequestCheck {
    fn effect(&self, ask: &Ask, facts: &Facts<'_>) -> Effect {
        let episodes = facts.interleavings.map(|it| &it.totals);
        let of = |counts: Option<&BTreeMap<String, u64>>, name: &str| {
            let count = counts.ok_or(UNRECORDED)?.get(name).copied().unwrap_or(0);
            seen(count, format!("{name}: {count}"), format!("there were no {name}"))
        };
        match (&ask.shown_by, episodes) {
            (Evidence::Fault(_) | Evidence::Faults(_), _) => of_faults(ask, facts),
            (Evidence::Operation, _) => match self.operations.of(&ask.name) {
                Count { all: 0, .. } => Err("none took effect".into()),
                Count { ok, all } => {
                    seen(ok, format!("{ok} of {all} succeeded"), format!("none of {all} succeeded"))
                }
            },
            (Evidence::Mode(name), _) => {
                let (name, modes) = (quoted(name), facts.cluster.modes.iter());
                let own =
                    modes.filter(|it| it.name == name || it.name.split(' ').next() == Some(&name));
                took_effect(own.map(|it| it.times).min().ok_or(UNRECORDED)?)
            }
            (Evidence::Option(name), Some(totals)) if totals.untested.contains(name) => {
                Err(needed_release(name, &facts.setup.versions)
                    .unwrap_or_else(|| "the stores or the client lack it".into()))
            }
            (Evidence::Option(_) | Evidence::Traffic, Some(totals)) => {
                let count = totals.episodes;
                seen(count, format!("enabled; episodes: {count}"), "no episode was checked")
            }
            (Evidence::Option(name), None) => {
                took_effect(self.options.get(name).copied().ok_or(UNRECORDED)?)
                    .map_err(|why| needed_release(name, &facts.setup.versions).unwrap_or(why))
            }
            (Evidence::Traffic, None) => {
                let ok = self.operations.successes();
                seen(ok, format!("enabled; successful operations: {ok}"), "no operation succeeded")
            }
            (Evidence::Activity(name), _) => {
                of(facts.cluster.server_activity.as_ref().map(|it| &it.counts), name)
            }
            (Evidence::Episodes(name), _) => of(episodes.map(|it| &it.events), name),
            (Evidence::Check(name), _) => of_check(name, facts),
            (Evidence::Answer, _) => Err(UNRECORDED.into()),
            (Evidence::Nothing(why), _) => Err(why.clone()),
        }
    }
}

/// Returns true if a finding says that a protocol option was not tested, and a store lacks it.
pub(crate) fn needs_newer_release(finding: &Finding, versions: &[TestedVersion]) -> bool {
    let is_its_goal = |option: &str| finding.detail() == Some(&format!("--txn-options {option}"));
    let mut options = TransactionOption::ALL.iter().map(|option| option.name());
    finding.kind == Kind::Vacuous
        && options.any(|option| is_its_goal(option) && needed_release(option, versions).is_some())
}

/// Names the releases that have a protocol option, if a store of the run is older.
fn needed_release(option: &str, versions: &[TestedVersion]) -> Option<String> {
    let feature = Feature::from(*TransactionOption::ALL.iter().find(|it| it.name() == option)?);
    let stores = Support::of(versions.iter().map(|it| (&*it.component, &*it.version)));
    stores
        .lacks(feature)
        .then(|| format!("it needs TiKV {}", feature.first_versions().join(" or ")))
}

fn seen(count: u64, figure: String, otherwise: impl Into<String>) -> Effect {
    if count > 0 { Ok(figure) } else { Err(otherwise.into()) }
}

fn took_effect(times: u64) -> Effect {
    let figure = if times == 1 { "once".to_owned() } else { format!("{times} times") };
    seen(times, format!("took effect {figure}"), "it never took effect")
}

fn of_faults(ask: &Ask, facts: &Facts<'_>) -> Effect {
    let own: Vec<&FaultSeen> = facts
        .nemesis
        .faults
        .iter()
        .map(|it| &it.seen)
        .filter(|it| ask.is_met_by_fault(&it.name, it.fault))
        .collect();
    let first = own.first().ok_or("it was never injected")?;
    let lacks_election = facts.liveness.is_some_and(|it| it.is_vacuous);
    // Each of these faults ends with a failover or a stall, unless the end of the run cuts it short.
    let lacks_failover = first.requested().is_some_and(|it| it.awaits_service())
        && own.iter().all(|it| !it.has_replaced_leader())
        && facts.findings.iter().all(|it| !it.severity.is_failure());
    match (own.iter().filter(|it| it.confirmed).count(), own.len()) {
        (0, all) => {
            let error = own.iter().find_map(|it| it.errors.first());
            let error = error.map_or_default(|it| format!(" ({it:.150})"));
            Err(format!("0 of {all} took effect{error}"))
        }
        _ if lacks_election && first.requested().is_some_and(|it| it.deposes_leader()) => {
            Err("it caused no election".into())
        }
        _ if lacks_failover => {
            Err("the run ended before its failover or the bound for that".into())
        }
        (confirmed, all) => Ok(format!("{confirmed} of {all} took effect")),
    }
}

fn of_check(name: &str, facts: &Facts<'_>) -> Effect {
    let worst = facts.findings.iter().filter(|it| it.check == name).min_by_key(|it| it.severity);
    if let Some(gap) = worst.filter(|it| it.severity == Severity::Undecided) {
        return Err(gap.sentence.clone());
    }
    let covered = facts.coverage.iter().filter(|it| it.check == name).flat_map(|it| &it.covered);
    let (what, count) = covered.max_by_key(|it| it.1).ok_or(UNRECORDED)?;
    seen(*count, format!("{what}: {count}"), UNRECORDED)
}
