//! Adds the verdict of one part to that of a long run. Each report merges itself.

use crate::{
    Verdict, Warning,
    checks::requests,
    coverage::add_counts,
    report::{CASES_MAX, Report, RunPart},
    verdict::KeysJudged,
};
use checker::HistoryVerdict;
use findings::{Coverage, Finding};

impl Report for Verdict {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        let Self {
            setup,
            workload,
            nemesis,
            cluster,
            reports,
            findings,
            excused,
            checks,
            requests,
            keys_judged,
            auxiliary_keys,
            checked,
            // These are set once all parts are merged. The checks' own warnings are added below.
            version: _,
            validity: _,
            reasons: _,
            warnings: _,
            vacuous: _,
            parts: _,
            // These refer to the events of a failed part, whose files are kept.
            explanations: _,
            evidence: _,
            // A part is neither imported nor checked in shards.
            import: _,
            shard: _,
        } = next;
        self.setup.merge(setup, part);
        self.workload.merge(workload, part);
        self.nemesis.merge(nemesis, part);
        self.cluster.merge(cluster, part);
        self.reports.merge(reports, part);

        add_findings(&mut self.findings, findings, part);
        add_findings(&mut self.excused, excused, part);
        for warning in next.returned_warnings() {
            add_warning(&mut self.warnings, warning, part);
        }
        for coverage in checks {
            add_coverage(&mut self.checks, coverage);
        }
        requests::add_part(&mut self.requests, requests, part.number);

        self.keys_judged.merge(keys_judged, part);
        if let Some(keys) = auxiliary_keys {
            self.auxiliary_keys = Some(keys.and(self.auxiliary_keys.unwrap_or_default()));
        }
        self.checked.merge(checked, part);
    }
}

impl Report for KeysJudged {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        let Self { total, invalid, unknown, searched } = next;
        self.total += total;
        self.invalid += invalid;
        self.unknown += unknown;
        self.searched += searched;
    }
}

/// Only the totals are added. The results of single keys stay with the part: there may be millions.
impl Report for HistoryVerdict {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        let Self {
            validity,
            operations,
            explored,
            reasons: _,
            keys: _,
            findings: _,
            key_counts: _,
            contradictions: _,
            transactions: _,
        } = next;
        self.validity = self.validity.merge(*validity);
        self.operations.ok += operations.ok;
        self.operations.fail += operations.fail;
        self.operations.info += operations.info;
        self.explored += explored;
    }
}

/// Repetitions are limited, so that they cannot crowd out another finding.
fn add_findings(whole: &mut Vec<Finding>, findings: &[Finding], part: &RunPart) {
    for finding in findings {
        if whole.len() < CASES_MAX || !whole.iter().any(|earlier| repeats(finding, earlier)) {
            let at_ns = finding.at_ns.map(|at_ns| at_ns + part.begin_ns);
            whole.push(Finding { at_ns, part: Some(part.number), ..finding.clone() });
        }
    }
}

fn repeats(finding: &Finding, earlier: &Finding) -> bool {
    let grounds = finding.excuses.iter().map(|excuse| excuse.ground);
    finding.identity == earlier.identity
        && finding.severity == earlier.severity
        && finding.known == earlier.known
        && grounds.eq(earlier.excuses.iter().map(|excuse| excuse.ground))
}

fn add_warning(whole: &mut Vec<Warning>, warning: &Warning, part: &RunPart) {
    let mut labelled = warning.clone();
    for case in labelled.further.iter_mut().chain([&mut labelled.sentence]) {
        *case = part.label(case);
    }
    labelled.add_to(whole);
    for merged in whole {
        merged.further.truncate(CASES_MAX);
    }
}

fn add_coverage(whole: &mut Vec<Coverage>, coverage: &Coverage) {
    match whole.iter_mut().find(|sum| sum.check == coverage.check) {
        Some(sum) => add_counts(&mut sum.covered, &coverage.covered),
        None => whole.push(coverage.clone()),
    }
}
