//! Decides which of the collected requests are proven violations, and how many tested the rule.

use super::{
    Access, MajorityCheck, NAME,
    report::{UNCERTAIN_MAX, describe_uncertain},
    trials::{Request, Served, Trial},
};
use crate::checks::{
    check::{Outcome, violation},
    facts::Facts,
};
use evidence::{
    outages::{Loss, Outage, has_majority},
    quoted,
};
use explain::words::moment;
use findings::{Finding, Requested, Status, Subject, Topic};
use std::collections::{BTreeMap, BTreeSet};
use text::words::counted;

/// The first of `all` violations of one kind.
struct First<'a> {
    trial: &'a Trial,
    served: &'a Served,
    all: Vec<&'a Served>,
}

impl MajorityCheck {
    /// Returns true if the outages that began in time for a request, and `last`, take the majority.
    pub(super) fn lacked_majority(
        &self,
        trial: &Trial,
        request: &Request,
        last: impl Fn(&Outage) -> bool,
    ) -> bool {
        let latest_ns = request.begin_ns.saturating_sub(self.lead_ns(request.access));
        let outages =
            self.outages.of(&trial.outages).filter(|it| it.begin_ns < latest_ns && last(it));
        !has_majority(&self.epochs.all[trial.epoch].members, trial.asked, &outages)
    }

    fn is_proven(&self, trial: &Trial, served: &Served) -> bool {
        let Request { mode, key, .. } = &served.request;
        self.epochs.lasted(trial.epoch, &mode.in_regions(self.api, &key.0), served.end_ns)
            && self.lacked_majority(trial, &served.request, |it| {
                it.end_ns.min(it.seen_until_ns) > served.end_ns
            })
    }

    /// Returns true if a trial's outages and epoch were confirmed, and left a replica to ask.
    fn could_fail(&self, trial: &Trial) -> bool {
        let epoch = &self.epochs.all[trial.epoch];
        let outages = self.outages.of(&trial.outages);
        let runs = |store| outages.clone().all(|it| it.store() != Some(store));
        epoch.confirmed_ns > trial.since_ns
            && epoch.members.stores().into_iter().any(runs)
            && !has_majority(
                &epoch.members,
                trial.asked,
                &outages.filter(|it| it.seen_until_ns > trial.since_ns),
            )
    }

    /// The first proven violation among the writes, and among the reads.
    fn firsts(&self) -> impl Iterator<Item = First<'_>> {
        Access::ALL.into_iter().filter_map(|access| {
            let all =
                self.trials.iter().flat_map(|trial| trial.served.iter().map(move |it| (trial, it)));
            let proven =
                all.filter(|(trial, it)| it.request.access == access && self.is_proven(trial, it));
            let (trial, served) = proven.clone().min_by_key(|(_, it)| it.end_ns)?;
            Some(First { trial, served, all: proven.map(|it| it.1).collect() })
        })
    }

    /// One finding for all writes, and one for all reads.
    pub(super) fn findings(&self) -> Vec<Finding> {
        self.firsts().map(|it| self.finding(it.trial, it.served, it.all.len())).collect()
    }

    /// The first request of each finding.
    pub(super) fn examples(&self) -> Vec<explain::Served> {
        let request = |it: &Served| explain::ServedRequest {
            client: histories::number_in_file(it.client),
            key: it.request.key.clone(),
            begin_ns: it.request.begin_ns,
        };
        let example = |First { trial, served, all }: First<'_>| {
            let Served { request: Request { key, begin_ns, .. }, client, end_ns, .. } = served;
            let members = &self.epochs.all[trial.epoch].members;
            let voters: BTreeSet<u64> = members.halves().flatten().copied().collect();
            let outages = self.outages.of(&trial.outages);
            let down = outages.filter(|it| it.begin_ns < *begin_ns && it.end_ns > *end_ns);
            explain::Served {
                identity: self.finding(trial, served, all.len()).identity,
                client: histories::number_in_file(*client),
                key: key.clone(),
                begin_ns: *begin_ns,
                end_ns: *end_ns,
                since_ns: trial.since_ns,
                voters: voters.into_iter().collect(),
                down: down.filter_map(Outage::store).collect(),
                all: all.into_iter().map(request).collect(),
            }
        };
        self.firsts().map(example).collect()
    }

    /// Describes the first requests that succeeded, each with the evidence that was missing.
    pub(super) fn uncertain_requests(&self) -> Vec<String> {
        let all =
            self.trials.iter().flat_map(|trial| trial.served.iter().map(move |it| (trial, it)));
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|(_, served)| served.end_ns);
        let describe = |(trial, served): (&Trial, &Served)| {
            let Request { mode, key, begin_ns, .. } = &served.request;
            let region = self.epochs.all[trial.epoch].members.region;
            let encoded = mode.in_regions(self.api, &key.0);
            let missing = if self.epochs.lasted(trial.epoch, &encoded, served.end_ns) {
                "the faults were not seen to last that long".to_owned()
            } else {
                format!("region {region} may have changed by then")
            };
            format!(
                "client {}'s {} of {} from {} to {}: {missing}",
                histories::number_in_file(served.client),
                served.operation,
                quoted(&key.to_string()),
                moment(*begin_ns),
                moment(served.end_ns)
            )
        };
        all.into_iter().take(UNCERTAIN_MAX).map(describe).collect()
    }

    fn finding(&self, trial: &Trial, first: &Served, count: usize) -> Finding {
        let Served { request: Request { key, access, begin_ns, .. }, client, operation, end_ns } =
            first;
        let (members, noun) = (&self.epochs.all[trial.epoch].members, access.name());
        let condition = match access {
            Access::Write => "that no majority can have stored",
            Access::Read => "after every lease had ended",
        };
        let mut evidence = vec![
            format!(
                "first: client {client} sent a {operation} with the key {} at {}, which succeeded at {}",
                quoted(&key.to_string()),
                moment(*begin_ns),
                moment(*end_ns)
            ),
            format!("region {} had {}", members.region, members.describe()),
        ];
        evidence.extend(
            trial
                .asked
                .map(|it| format!("store-{it} responded, and was cut off from the majority")),
        );
        let is_relevant = |it: &&Outage| {
            it.end_ns.min(it.seen_until_ns) > *end_ns
                && members.halves().flatten().any(|store| it.affects(*store))
        };
        evidence.extend(self.outages.of(&trial.outages).filter(is_relevant).map(describe));
        let lease_ms = self.lease_ms.filter(|_| *access == Access::Read);
        evidence.extend(lease_ms.map(|ms| format!("a lease lasts {}", text::words::seconds(ms))));
        let sentence = format!("{} succeeded {condition}", counted(count, noun));
        violation(&format!("{noun} without a majority"), sentence)
            .about(Some(Subject::Region(members.region)))
            .at(Some(*end_ns))
            .shown_by(evidence)
    }

    pub(super) fn outcome(&self, facts: &Facts<'_>) -> Outcome {
        let findings = self.findings();
        let is_decided =
            |it: &&Trial| self.could_fail(it) && (it.served.is_empty() || !findings.is_empty());
        let [writes, reads] = Access::ALL.map(|access| {
            self.trials.iter().filter(is_decided).map(|it| it.sent[access as usize]).sum::<u64>()
        });
        let served = self.trials.iter().map(|it| it.served.len() as u64).sum();
        let undecided = if findings.is_empty() { served } else { 0 };
        let was_lost = !self.trials.is_empty()
            || facts.nemesis.confirmed().any(|it| it.seen.leaves_majority() == Some(false));
        let result =
            |status, detail: &str| Some(Requested::new(Topic::Setting, NAME, status, detail));
        let failure = findings.first().and_then(|it| result(Status::Failed, &it.sentence));
        let mut outcome = Outcome::of(findings);
        if writes + reads > 0 {
            outcome = outcome
                .covering("writes", writes)
                .covering("reads", reads)
                .covering("undecided", undecided);
        }
        let result = match summary(&outcome.covered) {
            _ if failure.is_some() => failure,
            None if undecided > 0 => result(Status::NotTested, &describe_uncertain(undecided)),
            // A run that recorded no memberships did not have this goal.
            _ if self.inference.is_some() => None,
            Some(summary) => result(Status::Passed, &summary),
            None if was_lost => result(
                Status::NotTested,
                "no write, and no read after the lease, was sent to a confirmed minority",
            ),
            None => None,
        };
        outcome.goals.extend(result);
        outcome
    }
}

/// Describes what a check without findings has covered, if anything.
pub fn summary(covered: &BTreeMap<String, u64>) -> Option<String> {
    let sent = Access::ALL.iter().filter_map(|it| {
        Some(counted(*covered.get(&format!("{}s", it.name()))? as usize, it.name()))
    });
    let sent = sent.reduce(|writes, reads| format!("{writes} and {reads}"))?;
    let mut parts = vec![format!("replicas without a majority served none of {sent}")];
    let untested = ["writes", "reads"].into_iter().filter(|it| !covered.contains_key(*it));
    parts.extend(untested.map(|it| format!("{it} were not tested")));
    parts.extend(
        covered.get("undecided").map(|it| format!("besides those, {}", describe_uncertain(*it))),
    );
    Some(parts.join("; "))
}

fn describe(outage: &Outage) -> String {
    let what = match outage.loss {
        Loss::Paused(store) => format!("store-{store} was paused"),
        Loss::Killed(store) => format!("store-{store} was down"),
        Loss::Links(_) => "a partition separated voters".to_owned(),
    };
    match outage.end_ns {
        u64::MAX => format!("{what} from {} on", moment(outage.begin_ns)),
        end_ns => format!("{what} from {} to {}", moment(outage.begin_ns), moment(end_ns)),
    }
}
