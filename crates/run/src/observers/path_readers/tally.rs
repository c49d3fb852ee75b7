//! What the client of each read path did, and the report that the history gets.

use evidence::records::observers::{
    ObserverFinding, ObserverFindingKind, ObserverReport, PathEnd, PathReport,
};
use histories::ClientId;
use proto::read_paths::{Error, ReadPath};
use std::collections::BTreeSet;

/// What one client did.
pub(super) struct Tally {
    pub path: ReadPath,
    pub client: ClientId,
    pub reads: u64,
    pub failures: u64,
    pub end: PathEnd,
    /// The path's calls that the build lacks.
    pub lacking: BTreeSet<String>,
    pub first_flaw: Option<String>,
    pub last_error: Option<String>,
    pub unclosed: Option<Error>,
}

impl Tally {
    pub(super) fn new(path: ReadPath) -> Self {
        Self {
            path,
            client: 0,
            reads: 0,
            failures: 0,
            end: PathEnd::NotRead,
            lacking: BTreeSet::new(),
            first_flaw: None,
            last_error: None,
            unclosed: None,
        }
    }

    /// Under faults a store may reject anything, so only wrong data is a finding.
    pub(super) fn failed(&mut self, what: &str, error: &Error) {
        if matches!(error, Error::Wrong(_)) {
            self.first_flaw
                .get_or_insert(format!("in a {what} by client {}, {error}", self.client));
        }
        self.failures += 1;
        self.last_error = Some(error.to_string());
    }
}

pub(super) fn report(tallies: &[Tally]) -> ObserverReport {
    let (mut report, mut clients) = (ObserverReport::default(), Vec::new());
    for Tally { path, client, reads, failures, first_flaw, last_error, end, lacking, .. } in tallies
    {
        let path = path.name();
        report.counts.insert(path.into(), *reads);
        let mut ended = PathReport::new(Some(*client), end.clone());
        ended.lacking.clone_from(lacking);
        ended.failures = (*reads == 0).then_some(*failures);
        report.paths.insert(path.into(), ended);
        clients.push(format!("client {client} used {path}"));
        report.findings.extend(first_flaw.clone().map(|flaw| {
            let name = PathReport::wrong_rows(path);
            ObserverFinding::new(ObserverFindingKind::Violation, &name, flaw, Vec::new())
        }));
        if *reads == 0 {
            let why = last_error.as_ref().map_or_default(|it| format!(" (last error: {it})"));
            let sentence = format!("--read-paths {path} served no read{why}");
            // The check lists the paths by name, and gives this reason for the first.
            report.vacuous = report.vacuous.take().into_iter().chain([sentence]).min();
        }
    }
    let context = ObserverFindingKind::Context;
    report.findings.push(ObserverFinding::new(
        context,
        "read paths",
        clients.join(", "),
        Vec::new(),
    ));
    report
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_wrong_data_is_a_violation_and_every_path_must_have_served() {
        for (reads, error, expected) in [
            (1, Error::Rejected("busy".into()), (false, false)),
            (1, Error::Wrong("a row is repeated".into()), (true, false)),
            (0, Error::unavailable("no response"), (false, true)),
        ] {
            let mut tally = Tally { reads, ..Tally::new(ReadPath::Backup) };
            tally.failed("backup", &error);
            let report = report(&[tally, Tally { reads: 5, ..Tally::new(ReadPath::Coprocessor) }]);
            let is_violated =
                report.findings.iter().any(|it| it.kind == ObserverFindingKind::Violation);
            assert_eq!((is_violated, report.vacuous.is_some()), expected, "{error}");
        }
    }
}
