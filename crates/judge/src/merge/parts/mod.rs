//! The verdict of a long run, merged from those of its parts. It has the form of any run's verdict.
//!
//! In: each part's verdict, in order. Out: one [`Verdict`], as bad as the worst part, with
//! [`PartsJudged`] in it. Faults are numbered through, and times are on the clock of the whole run.

pub mod kept;
mod sums;

use crate::{
    Verdict,
    checks::requests,
    measurements::{crashes, ended_early},
    report::{Report, RunPart},
    verdict::PartsJudged,
};
use checker::Validity;
use evidence::{header::Ask, records::ending::EndedEarly};
use histories::fault::field::EarlyEnd;

/// The parts so far.
#[derive(Debug, Default)]
pub struct Merged {
    parts: PartsJudged,
    whole: Verdict,
    /// True if any part was not vacuous.
    has_tested: bool,
    /// The end of the last part, on the clock of the whole run.
    end_ns: u64,
    /// The time that clients and faults worked, in milliseconds.
    worked_ms: u64,
    /// The early end, if the parts did not last as planned.
    early: Option<EndedEarly>,
    asks: Vec<Ask>,
}

impl Merged {
    /// Sets the requests of the whole run. It is enough if one part tests each.
    pub fn require(&mut self, asks: Vec<Ask>) {
        self.asks = asks;
    }

    /// Notes an interrupt, perhaps before the end of all parts, which should take `of_ms`.
    pub fn interrupted(&mut self, of_ms: u64) {
        let early =
            EndedEarly { after_ms: self.worked_ms, of_ms: Some(of_ms), why: EarlyEnd::Interrupted };
        self.early = (self.worked_ms < of_ms).then_some(early);
    }

    /// Adds a part that lasted `seconds` and should have worked for `time_ms`.
    pub fn add_part(&mut self, number: u64, part: &Verdict, seconds: f64, time_ms: u64) {
        self.worked_ms += part.workload.ended_early.map_or(time_ms, |early| early.after_ms);
        match part.validity {
            Validity::Valid => self.parts.valid += 1,
            Validity::Unknown => self.parts.unknown += 1,
            Validity::Invalid => self.parts.invalid += 1,
        }
        self.has_tested |= !part.has_gap();
        let begin_ns = self.end_ns;
        self.end_ns += (seconds * 1e9) as u64;
        let place = RunPart {
            number,
            begin_ns,
            end_ns: self.end_ns,
            first_fault: self.whole.nemesis.faults.len() as u64,
            has_failed: part.validity == Validity::Invalid,
        };
        self.whole.merge(part, &place);
    }

    /// The verdict on all parts.
    pub fn assessment(mut self) -> Verdict {
        if self.parts.total() == 0 {
            return Verdict {
                parts: Some(self.parts),
                ..Verdict::of_nothing("no part was checked")
            };
        }
        if let Some(interrupted) = self.early.and_then(ended_early::finding) {
            // The last part's own finding has only that part's times.
            self.whole.findings.retain(|finding| finding.kind != interrupted.kind);
            self.whole.findings.push(interrupted);
        } else if self.parts.invalid == 0 {
            self.whole.findings.extend(requests::unmet(&self.asks, &self.whole.requests));
        }
        let mut whole = self.whole;
        whole.parts = Some(self.parts);
        whole.workload.ended_early = self.early;
        whole.cluster.crashes = crashes::grouped(&whole.cluster.exits, &whole.nemesis.faults);
        Verdict { vacuous: !self.has_tested, ..whole.concluded() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measurements::{
        fault_effect::FaultJudged, faults_seen::FaultSeen, traffic::OutcomeCounts,
    };
    use checker::HistoryVerdict;

    fn part(validity: Validity, vacuous: bool) -> Verdict {
        let mut seen = FaultSeen::default();
        (seen.begin_ns, seen.end_ns) = (5, 7);
        let fault =
            FaultJudged { seen, ok_during: 1, longest_gap_ns: 2, first_success_after_ns: None };
        let checked = HistoryVerdict { validity, ..HistoryVerdict::default() };
        let mut findings = crate::checks::operations::findings(&checked);
        findings.extend(vacuous.then(|| crate::checks::check::missing("because")));
        let mut verdict = Verdict { checked, ..Verdict::of_findings(findings) };
        verdict.workload.operations.insert("get".into(), OutcomeCounts { ok: 3, fail: 1, info: 0 });
        verdict.nemesis.faults.push(fault);
        verdict
    }

    fn take(merged: &mut Merged, number: u64, part: &Verdict, seconds: f64) {
        merged.add_part(number, part, seconds, 9_000);
    }

    fn merged(parts: &[Verdict]) -> Verdict {
        let mut merged = Merged::default();
        (1..).zip(parts).for_each(|(number, part)| take(&mut merged, number, part, 10.0));
        merged.assessment()
    }

    #[test]
    fn the_whole_is_as_bad_as_its_worst_part_and_adds_up() {
        use Validity::{Invalid, Unknown, Valid};
        let all = merged(&[part(Valid, false), part(Unknown, true)]);
        assert_eq!((all.validity, all.vacuous), (Unknown, false));
        assert_eq!(all.parts, Some(PartsJudged { valid: 1, unknown: 1, invalid: 0 }));
        assert_eq!(all.workload.operations["get"].ok, 6);
        assert_eq!(all.reasons, ["part 2: the operations were not decided", "part 2: because"]);
        let times: Vec<(u64, u64)> =
            all.nemesis.faults.iter().map(|it| (it.seen.fault, it.seen.begin_ns)).collect();
        assert_eq!(times, [(0, 5), (1, 10_000_000_005)]);
        let broken = merged(&[part(Valid, false), part(Invalid, false)]);
        assert_eq!(broken.result(), crate::RunVerdict::Invalid);
        assert_eq!(merged(&[part(Valid, false)]).result(), crate::RunVerdict::Valid);
    }

    #[test]
    fn what_is_missing_of_the_time_is_that_of_all_parts() {
        let mut merged = Merged::default();
        take(&mut merged, 1, &part(Validity::Valid, false), 10.0);
        let mut cut = part(Validity::Valid, false);
        cut.workload.ended_early =
            Some(EndedEarly { after_ms: 4_000, of_ms: Some(9_000), why: EarlyEnd::Interrupted });
        take(&mut merged, 2, &cut, 5.0);
        merged.interrupted(27_000);
        let said = merged.assessment().workload.ended_early.expect("early").to_string();
        assert_eq!(said, "ended early: 13 of 27 s");
    }

    #[test]
    fn no_part_at_all_is_unknown() {
        let nothing = merged(&[]);
        assert_eq!(
            (nothing.validity, nothing.parts),
            (Validity::Unknown, Some(PartsJudged::default()))
        );
        let vacuous = merged(&[part(Validity::Unknown, true)]);
        assert!(vacuous.vacuous);
    }
}
