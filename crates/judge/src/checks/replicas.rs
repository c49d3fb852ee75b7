//! Checks the comparisons of replicas: the one after healing, and those while the clients worked.
//!
//! Replicas that differ make a run invalid, and a replica or range that was not compared makes it
//! unknown at best.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, vacuous},
        claim::{Claim, Premise},
        facts::Facts,
    },
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord, Promise, Record, quoted, records::replicas::ReplicaWatch};
use findings::{Finding, Kind};
use histories::{
    Attempt, EventRef, FaultStep,
    fault::{ReplicaComparison, field},
};

const NAME: &str = "replicas";

/// The check of the comparison of replicas.
#[derive(Default)]
pub(crate) struct ReplicaCheck {
    comparison: Option<ReplicaComparison>,
    is_damaged: bool,
    watched: ReplicaWatch,
    was_watched: bool,
}

impl ReplicaCheck {
    /// The comparison after healing, with the keys that differed only before it.
    fn all_differences(&self) -> Option<ReplicaComparison> {
        let mut all = self.comparison.clone();
        for earlier in &self.watched.differences {
            let all = all.get_or_insert_default();
            if all.differences.iter().all(|it| it.key != earlier.key) {
                all.differing_keys = all.differing_keys.saturating_add(1);
                all.differences.push(earlier.clone());
            }
        }
        all
    }
}

impl EventReader for ReplicaCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(ReplicaWatch { replicas, differences }) = evidence::read(event)? {
            self.was_watched = true;
            self.watched.replicas = self.watched.replicas.saturating_add(replicas);
            self.watched.differences.extend(differences);
            self.watched.differences.truncate(ReplicaComparison::LISTED_MAX);
        }
        let Some(step) = event.observed(&FaultStep::ReplicaComparison) else { return Ok(()) };
        let Some(mut comparison) = step.get(field::COMPARISON) else {
            self.is_damaged = true;
            return Ok(());
        };
        for range in &mut comparison.not_compared {
            range.reason = quoted(&range.reason);
        }
        add(self.comparison.get_or_insert_default(), comparison);
        Ok(())
    }
}

impl Check for ReplicaCheck {
    type Report = Option<ReplicaComparison>;

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::REPLICA_COMPARISON, "the comparison of replicas")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Findings(self.all_differences().iter().filter_map(divergence).collect()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let comparison = self.all_differences();
        let mut outcome = comparison.as_ref().map_or_default(|compared| outcome(compared, facts));
        if self.comparison.is_some() {
            outcome = outcome.covering("replicas during the run", self.watched.replicas);
        }
        if facts.header.promises(ReplicaWatch::PROMISE) && self.watched.replicas == 0 {
            // Faults or a slow machine can use up each attempt's brief time. The comparison after
            // healing shows whether replicas can be read at all.
            let sentence = "no replicas were compared while the clients worked";
            let was_too_short = self.was_watched && self.comparison.is_some();
            let gap = if was_too_short { vacuous(sentence) } else { missing(sentence) };
            outcome.claims.push(Claim::new(gap, [Premise::FullLength]));
        }
        if self.is_damaged {
            let sentence = "a comparison of replicas is malformed";
            outcome.findings.push(Finding::new(
                Kind::MissingEvidence,
                "malformed record",
                sentence,
            ));
        }
        outcome.with_report(comparison)
    }
}

impl Report for ReplicaComparison {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        add(self, next.clone());
    }
}

fn add(whole: &mut ReplicaComparison, mut next: ReplicaComparison) {
    whole.before_catching_up.append(&mut next.before_catching_up);
    whole.before_catching_up.truncate(ReplicaComparison::BEFORE_CATCHING_UP_MAX);
    whole.add(next);
}

fn outcome(comparison: &ReplicaComparison, facts: &Facts<'_>) -> Outcome {
    let mut stores = std::collections::BTreeSet::new();
    let unread = comparison.not_compared.iter().filter(|it| stores.insert(it.store));
    let claim = |sentence: String, store: Option<u64>| {
        // A store's exit is a finding already, even if PD has not noticed it by the end of the run.
        let own = store.map(|store| Premise::StoreUp { store });
        let is_first = Premise::NoFinding(|it| it.check == NAME);
        let premises = [Premise::Healthy, is_first];
        Claim::new(missing(sentence), own.into_iter().chain(premises))
    };
    let skipped = unread.map(|it| match it.store {
        Some(store) => {
            claim(format!("a replica on store-{store} could not be read after healing"), it.store)
        }
        None => claim(format!("the replicas were not all compared: {}", it.reason), None),
    });
    let nothing =
        (comparison.regions == 0).then(|| claim("no region's replicas were compared".into(), None));
    // With one replica of each region, only an unreadable store is a gap.
    let is_required = !facts.header.cluster.is_unreplicated
        || comparison.not_compared.iter().any(|range| range.store.is_some());
    let claims = skipped.chain(nothing).filter(|_| is_required).collect();
    Outcome { claims, ..Outcome::of(divergence(comparison)) }
        .covering("replicas", comparison.replicas)
        .covering("keys", comparison.keys)
}

pub(crate) fn divergence(comparison: &ReplicaComparison) -> Option<Finding> {
    let sentence = match comparison.differing_keys {
        0 => return None,
        1 => "replicas differ on 1 key".into(),
        keys => format!("replicas differ on {keys} keys"),
    };
    Some(Finding::new(Kind::ReplicaDivergence, "replica divergence", sentence))
}

#[cfg(test)]
mod tests {
    use crate::{
        RunVerdict::{Invalid, Unknown, Valid},
        checks::tests::samples::{Run, nemesis, traffic},
        pipeline::prefix::tests::stop,
    };
    use findings::Gap;
    use serde_json::json;

    #[test]
    fn a_watch_that_finished_no_comparison_was_too_short_if_the_last_one_succeeds() {
        let agreed = json!({ "comparison": { "regions": 1, "replicas": 3, "keys": 1 } });
        let watch = nemesis(8, "replica-watch", json!({ "replicas": 0 }));
        let end = nemesis(9, "replica-comparison", agreed);
        for (events, gap) in [
            ([&watch[..], &end].concat(), Gap::TooShort),
            (end, Gap::Unexplained),
            (watch, Gap::Unexplained),
        ] {
            let header = json!({ "replica-comparison": true, "replica-watch": true });
            let verdict = Run::new(header, &[&traffic(), &events]).assess();
            assert_eq!((verdict.result(), Gap::of(&verdict.findings).0), (Unknown, gap));
        }
    }

    #[test]
    fn replicas_must_have_agreed_during_the_run_even_if_they_do_at_its_end() {
        let agreed = json!({ "comparison": { "regions": 1, "replicas": 3, "keys": 1 } });
        let (counted, end) = (
            nemesis(8, "replica-watch", json!({ "replicas": 6 })),
            nemesis(9, "replica-comparison", agreed),
        );
        let replicas = json!([[1, "absent"], [4, { "value": "v" }]]);
        let difference =
            json!({ "region": 2, "key": "a", "leader": 1, "replicas": replicas, "at-ns": 5 });
        let differed = nemesis(2, "replica-watch", json!({ "differences": [difference] }));
        for (events, verdict) in [
            ([&counted[..], &end].concat(), Valid),
            ([&differed[..], &counted, &end].concat(), Invalid),
            (end, Unknown),
            (counted, Unknown),
        ] {
            let header = json!({ "replica-comparison": true, "replica-watch": true });
            let run = Run::new(header, &[&traffic(), &events]);
            assert_eq!(run.assess().result(), verdict, "{events:?}");
            assert_eq!(stop(&run, 0, false).is_some(), verdict == Invalid, "{events:?}");
        }
    }
}
