//! The merged verdict on all parts of a long run: `verdict.json` of its directory, of the same form
//! as that of any run.
//!
//! In: each part's assessment, in order. Out: one [`Verdict`], as bad as the worst part, with
//! [`PartsJudged`] in it. Operations are added up. Faults are numbered through, and their times are
//! shifted to their part's time. Each fault's changes and each key's verdict stay with the part, if
//! its files are kept: there may be millions.

pub mod kept;
mod sums;

use crate::{
    Verdict,
    checks::requests,
    measurements::{
        crashes, ended_early, ended_processes::EndedByItself, fault_effect::FaultJudged, modes,
    },
    verdict::PartsJudged,
};
use checker::Validity;
use evidence::{header::Ask, records::ending::EndedEarly};
use histories::fault::field::EarlyEnd;

/// The number of exits kept from parts, and of findings that repeat an earlier one.
const REASONS_MAX: usize = 100;
/// The number of faults kept: enough for days.
const FAULTS_MAX: usize = 20_000;

/// The parts so far.
#[derive(Debug, Default)]
pub struct Merged {
    parts: PartsJudged,
    whole: Verdict,
    /// True if any part was not vacuous.
    has_tested: bool,
    began_ns: u64,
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
        let (after_ms, why) = (self.worked_ms, EarlyEnd::Interrupted);
        self.early = (after_ms < of_ms).then_some(EndedEarly { after_ms, of_ms: Some(of_ms), why });
    }

    /// Adds a part that lasted `seconds` and should have worked for `time_ms`.
    pub fn add_part(&mut self, number: u64, part: &Verdict, seconds: f64, time_ms: u64) {
        self.worked_ms += part.ended_early.map_or(time_ms, |early| early.after_ms);
        match part.validity {
            Validity::Valid => self.parts.valid += 1,
            Validity::Unknown => self.parts.unknown += 1,
            Validity::Invalid => self.parts.invalid += 1,
        }
        self.has_tested |= !part.has_gap();
        let began_ns = self.began_ns;
        self.began_ns += (seconds * 1e9) as u64;
        let merged = &mut self.whole;
        merged.target.clone_from(&part.target);
        merged.versions.clone_from(&part.versions);
        if let Some(comparison) = &part.replica_comparison {
            merged.replica_comparison.get_or_insert_default().add(comparison.clone());
        }
        if let Some(activity) = &part.server_activity {
            merged.server_activity.get_or_insert_default().add(activity.clone());
        }
        for mode in &part.modes {
            modes::add(&mut merged.modes, mode.clone());
        }
        // These show the violation of the part that failed.
        if part.validity == Validity::Invalid {
            merged.timestamps.clone_from(&part.timestamps);
            merged.transactions.clone_from(&part.transactions);
        }
        for (kind, counts) in &part.operations {
            let sum = merged.operations.entry(kind.clone()).or_default();
            (sum.ok, sum.fail, sum.info) =
                (sum.ok + counts.ok, sum.fail + counts.fail, sum.info + counts.info);
        }
        merged.served = match (merged.served, part.served) {
            (Some(sum), Some(one)) => Some(sum.and(one)),
            (sum, one) => sum.or(one),
        };
        let shift = sums::Shift { part: number, ns: began_ns, faults: merged.faults.len() as u64 };
        sums::add(merged, part, shift);
        let room = FAULTS_MAX.saturating_sub(merged.faults.len());
        sums::add_service(&mut merged.region_service, part, shift.faults, room);
        for fault in part.faults.iter().take(room) {
            let fault = moved(fault, merged.faults.len() as u64, began_ns);
            merged.faults.push(fault);
        }
        for (kind, times) in &part.planned {
            *merged.planned.entry(kind.clone()).or_default() += times;
        }
        merged.ended_ns = Some(self.began_ns);
        let (sum, one) = (&mut merged.keys_judged, part.keys_judged);
        sum.total += one.total;
        sum.invalid += one.invalid;
        sum.unknown += one.unknown;
        sum.searched += one.searched;
        merged.leaders.merge(&part.leaders);
        merged.coverage.merge(&part.coverage);
        let room = REASONS_MAX.saturating_sub(merged.ended_by_themselves.len());
        let ended = part.ended_by_themselves.iter().take(room).cloned();
        let moved = |ended: EndedByItself| EndedByItself { at_ns: ended.at_ns + began_ns, ..ended };
        merged.ended_by_themselves.extend(ended.map(moved));
        let (sum, one) = (&mut merged.checked, &part.checked);
        sum.operations.ok += one.operations.ok;
        sum.operations.fail += one.operations.fail;
        sum.operations.info += one.operations.info;
        sum.validity = sum.validity.merge(one.validity);
        sum.explored += one.explored;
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
            self.whole.findings.retain(|it| it.kind != interrupted.kind);
            self.whole.findings.push(interrupted);
        } else if self.parts.invalid == 0 {
            self.whole.findings.extend(requests::unmet(&self.asks, &self.whole.requests));
        }
        let whole = Verdict {
            parts: Some(self.parts),
            ended_early: self.early,
            crashes: crashes::grouped(&self.whole.ended_by_themselves, &self.whole.faults),
            ..self.whole
        };
        Verdict { vacuous: !self.has_tested, ..whole.concluded() }
    }
}

/// A fault of a part that began at `began_ns`, with its number among all faults.
fn moved(fault: &FaultJudged, number: u64, began_ns: u64) -> FaultJudged {
    let mut fault = fault.clone();
    let seen = &mut fault.seen;
    (seen.fault, seen.begin_ns, seen.end_ns) =
        (number, seen.begin_ns + began_ns, seen.end_ns + began_ns);
    seen.ran_alone_ns = seen.ran_alone_ns.map(|ns| ns + began_ns);
    seen.last_resume_ns = seen.last_resume_ns.map(|ns| ns + began_ns);
    seen.effects.clear();
    // That a leader moved is kept, not each of a thousand moves.
    seen.leader_moves.truncate(1);
    seen.leader_moves.iter_mut().for_each(|it| it.seen_ns += began_ns);
    seen.steps.iter_mut().for_each(|step| step.at_ns += began_ns);
    fault.first_success_after_ns = fault.first_success_after_ns.map(|ns| ns + began_ns);
    fault
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measurements::{faults_seen::FaultSeen, traffic::OutcomeCounts};
    use checker::HistoryVerdict;

    fn part(validity: Validity, vacuous: bool) -> Verdict {
        let mut seen = FaultSeen::default();
        (seen.begin_ns, seen.end_ns) = (5, 7);
        let fault =
            FaultJudged { seen, ok_during: 1, longest_gap_ns: 2, first_success_after_ns: None };
        let checked = HistoryVerdict { validity, ..HistoryVerdict::default() };
        let mut findings = crate::checks::operations::findings(&checked);
        findings.extend(vacuous.then(|| crate::checks::check::missing("because")));
        Verdict {
            operations: [("get".to_owned(), OutcomeCounts { ok: 3, fail: 1, info: 0 })].into(),
            faults: vec![fault],
            checked,
            ..Verdict::of_findings(findings)
        }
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
        assert_eq!(all.operations["get"].ok, 6);
        assert_eq!(all.reasons, ["part 2: the operations were not decided", "part 2: because"]);
        let times: Vec<(u64, u64)> =
            all.faults.iter().map(|it| (it.seen.fault, it.seen.begin_ns)).collect();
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
        cut.ended_early =
            Some(EndedEarly { after_ms: 4_000, of_ms: Some(9_000), why: EarlyEnd::Interrupted });
        take(&mut merged, 2, &cut, 5.0);
        merged.interrupted(27_000);
        let said = merged.assessment().ended_early.expect("early").to_string();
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
