//! Adds the findings and reports of one part to those of a long run.

use super::{FAULTS_MAX, REASONS_MAX};
use crate::{
    Verdict,
    measurements::region_service::{DETOUR_NS, Gap, RegionService},
    verdict::service::worst_gap,
};
use evidence::records::observers::ObserverReport;
use findings::Finding;
use liveness::Liveness;
use std::collections::BTreeMap;

/// Where a part stands in the whole run.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shift {
    pub part: u64,
    /// The time and the number of faults before it.
    pub ns: u64,
    pub faults: u64,
}

pub(super) fn add(whole: &mut Verdict, part: &Verdict, shift: Shift) {
    whole.excessive_drift = whole.excessive_drift.max(part.excessive_drift);
    whole.requested_faults.clone_from(&part.requested_faults);
    whole.audit.clone_from(&part.audit);
    whole.lock_waits.clone_from(&part.lock_waits);
    crate::checks::requests::add_part(&mut whole.requests, &part.requests, shift.part);
    if let Some(keys) = part.auxiliary_keys {
        whole.auxiliary_keys = Some(keys.and(whole.auxiliary_keys.unwrap_or_default()));
    }
    for (kind, counts) in &part.load {
        let sum = whole.load.entry(kind.clone()).or_default();
        *sum = [*sum, *counts].into_iter().sum();
    }
    add_findings(&mut whole.findings, &part.findings, shift);
    add_findings(&mut whole.excused, &part.excused, shift);
    for check in &part.checks {
        match whole.checks.iter_mut().find(|it| it.check == check.check) {
            Some(sum) => add_counts(&mut sum.covered, &check.covered),
            None => whole.checks.push(check.clone()),
        }
    }
    add_report(&mut whole.raft_faults, part.raft_faults.as_ref());
    add_report(&mut whole.read_paths, part.read_paths.as_ref());
    add_report(&mut whole.change_feed, part.change_feed.as_ref());
    if let Some(liveness) = &part.liveness {
        add_liveness(&mut whole.liveness, liveness, shift);
    }
}

/// Repetitions are limited, so that they cannot crowd out another finding.
fn add_findings(whole: &mut Vec<Finding>, part: &[Finding], shift: Shift) {
    let grounds = |it: &Finding| it.excuses.iter().map(|it| it.ground).collect::<Vec<_>>();
    for finding in part {
        let is_first = whole.iter().all(|it| {
            (&it.identity, it.severity, &it.known, grounds(it))
                != (&finding.identity, finding.severity, &finding.known, grounds(finding))
        });
        if is_first || whole.len() < REASONS_MAX {
            let mut finding = finding.clone().at(finding.at_ns.map(|it| it + shift.ns));
            finding.part = Some(shift.part);
            whole.push(finding);
        }
    }
}

fn add_counts(sum: &mut BTreeMap<String, u64>, counts: &BTreeMap<String, u64>) {
    for (name, count) in counts {
        let sum = sum.entry(name.clone()).or_default();
        *sum = sum.saturating_add(*count);
    }
}

fn add_report(whole: &mut Option<ObserverReport>, part: Option<&ObserverReport>) {
    let Some(part) = part else { return };
    let whole = whole.get_or_insert_default();
    add_counts(&mut whole.counts, &part.counts);
    whole.findings.extend_from_slice(&part.findings);
    whole.vacuous = whole.vacuous.take().or_else(|| part.vacuous.clone());
}

/// The checks after healing are those of the last part.
fn add_liveness(whole: &mut Option<Liveness>, part: &Liveness, shift: Shift) {
    let mut sum = part.clone();
    for times in &mut sum.faults {
        (times.fault, times.begin_ns) = (times.fault + shift.faults, times.begin_ns + shift.ns);
    }
    sum.service.iter_mut().for_each(|it| it.fault += shift.faults);
    sum.violations.iter_mut().for_each(|it| it.begin_ns += shift.ns);
    if let Some(earlier) = whole.take() {
        sum.faults.splice(..0, earlier.faults);
        sum.faults.truncate(FAULTS_MAX);
        sum.service.splice(..0, earlier.service);
        sum.service.truncate(FAULTS_MAX);
        sum.violations.extend(earlier.violations);
        sum.violations.sort_by_key(|it| (it.doubt.is_some(), it.begin_ns));
        sum.violations.truncate(REASONS_MAX);
    }
    *whole = Some(sum);
}

/// Adds a part of a long run, of which `kept` faults are numbered from `first`.
pub(super) fn add_service(
    whole: &mut Option<RegionService>,
    part: &Verdict,
    first: u64,
    kept: usize,
) {
    let Some(own) = &part.region_service else { return };
    let whole = whole.get_or_insert_default();
    whole.unserved_ms = whole.unserved_ms.saturating_add(own.unserved_ms);
    let faults = part.faults.iter().take(kept).zip(first..);
    let gaps = faults.map(|(it, fault)| Gap { fault, ..worst_gap(part, it) });
    whole.gaps.extend(gaps.filter(|it| it.length_ns > DETOUR_NS));
}
