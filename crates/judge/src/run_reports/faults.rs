//! [`NemesisReport`]: the faults of a run, and their effects on the service.
//!
//! A *gap* is a period without a successful operation, either for all clients or in one region. A
//! long run (`--rotate-keys`) is checked in consecutive *parts*, whose reports `merge` combines.

use crate::{
    coverage::RunCoverage,
    json_fields::{IsEmpty, Optional, Required, Unstored, json_fields},
    measurements::{
        clock_drift::ExcessiveDrift,
        fault_effect::FaultJudged,
        foreign_faults::NemesisOperation,
        leaders_under_faults::LeadersUnderFaults,
        region_service::{DETOUR_NS, Gap, RegionService},
    },
    report::{FAULTS_MAX, Report, RunPart},
};

json_fields! {
    /// What the nemesis did.
    #[derive(Debug, Clone, Default)]
    pub struct NemesisReport {
        /// The faults, in the plan's order.
        pub faults: Vec<FaultJudged> => Required("faults"),
        /// The stores that were leaders during these faults, and those that never were.
        pub leaders: LeadersUnderFaults => Optional("leaders"),
        /// The combinations of faults, operations and region states that the run exercised.
        pub coverage: RunCoverage => Optional("coverage"),
        /// The outages of single regions, if there were any.
        pub region_service: Option<RegionService> => Optional("region-service"),
        /// The drift of clocks, if it exceeded what leases tolerate.
        pub excessive_drift: Option<ExcessiveDrift> => Optional("excessive-drift"),
        /// For an imported history, the operations of the other tool's nemesis, in order of time.
        pub foreign: Vec<NemesisOperation> => Unstored,
    }
}

impl NemesisReport {
    /// The faults whose effect was observed.
    pub(crate) fn confirmed(&self) -> impl Iterator<Item = &FaultJudged> {
        self.faults.iter().filter(|fault| fault.seen.confirmed)
    }

    /// Returns the longest gap during a fault: that of its worst region, or that of all clients if
    /// it is at least as long. The result names the region only if its gap is 10% longer or more.
    pub fn worst_gap(&self, fault: &FaultJudged) -> Gap {
        let number = fault.seen.fault;
        let of_all = Gap { fault: number, region: None, length_ns: fault.longest_gap_ns };
        let Some(RegionService { gaps, .. }) = &self.region_service else { return of_all };
        let Ok(index) = gaps.binary_search_by_key(&number, |gap| gap.fault) else { return of_all };
        let of_region = gaps[index];
        match of_region.length_ns.saturating_sub(of_all.length_ns) {
            0 => of_all,
            // No region stands out if all clients waited nearly as long.
            excess_ns if excess_ns < of_all.length_ns / 10 => Gap { region: None, ..of_region },
            _ => of_region,
        }
    }
}

impl Report for NemesisReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        // Only imported histories have another tool's nemesis, and they have no parts.
        let Self { faults, leaders, coverage, region_service, excessive_drift, foreign: _ } = next;
        let room = FAULTS_MAX.saturating_sub(self.faults.len());
        let numbered = || faults.iter().take(room).zip(part.first_fault..);
        let kept = numbered().map(|(fault, number)| in_whole_run(fault, number, part.begin_ns));
        self.faults.extend(kept);
        self.leaders.merge(leaders);
        self.coverage.merge(coverage);
        self.excessive_drift = self.excessive_drift.max(*excessive_drift);
        if let Some(RegionService { unserved_ms, gaps: _ }) = region_service {
            let sum = self.region_service.get_or_insert_default();
            sum.unserved_ms = sum.unserved_ms.saturating_add(*unserved_ms);
            let gaps =
                numbered().map(|(fault, number)| Gap { fault: number, ..next.worst_gap(fault) });
            // A shorter gap may be only the time that a request takes to find a new leader.
            sum.gaps.extend(gaps.filter(|gap| gap.length_ns > DETOUR_NS));
        }
    }
}

/// Returns a part's fault with its number and times in the whole run. A run can last for days, so
/// to save space this drops the fault's effects, and all but the first of its leader moves.
fn in_whole_run(fault: &FaultJudged, number: u64, offset_ns: u64) -> FaultJudged {
    let mut fault = fault.clone();
    let seen = &mut fault.seen;
    seen.fault = number;
    seen.effects.clear();
    seen.leader_moves.truncate(1);

    let times = [&mut seen.begin_ns, &mut seen.end_ns]
        .into_iter()
        .chain(&mut seen.ran_alone_ns)
        .chain(&mut seen.last_resume_ns)
        .chain(seen.leader_moves.iter_mut().map(|change| &mut change.seen_ns))
        .chain(seen.steps.iter_mut().map(|step| &mut step.at_ns));
    for time_ns in times {
        *time_ns += offset_ns;
    }
    fault
}

impl IsEmpty for LeadersUnderFaults {
    fn is_empty(&self) -> bool {
        LeadersUnderFaults::is_empty(self)
    }
}

impl IsEmpty for RunCoverage {
    fn is_empty(&self) -> bool {
        RunCoverage::is_empty(self)
    }
}
