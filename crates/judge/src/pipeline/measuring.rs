//! Measures what the workload, the nemesis and the cluster did.
//!
//! `Measuring` passes the events of a history to the *finders*, each of which collects one kind of
//! measurement. The result is a [`Verdict`] that has the four `run_reports` but no findings yet.
//! The checks add those in `conclusion`.

use crate::{
    Verdict,
    coverage::{CoverageFinder, RunCoverage},
    measurements::{
        clock_drift::DriftFinder,
        crashes,
        ended_early::EarlyFinder,
        ended_processes::EndedFinder,
        experiment::ExperimentFinder,
        fault_effect,
        faults_seen::FaultFinder,
        foreign_faults::NemesisFinder,
        internals::InternalsFinder,
        leaders_under_faults::LeadersUnderFaults,
        modes,
        not_whole::NotWholeFinder,
        region_service::OutageFinder,
        traffic::{Served, Traffic},
    },
    reading::EventReader,
    run_reports::{ClusterReport, NemesisReport, Setup, WorkloadReport},
    verdict::ImportNotes,
};
use evidence::{Header, MalformedRecord};
use histories::{
    Attempt, EventRef, FaultStep, Format, Process,
    fault::{ModeEffect, field},
    import::Assumed,
};
use std::collections::BTreeSet;

/// The measurements of one history so far.
#[derive(Default)]
pub(super) struct Measuring {
    // For the workload's report.
    traffic: Traffic,
    idle_clients: BTreeSet<u64>,
    early_end: EarlyFinder,
    ended_ns: Option<u64>,
    // For the nemesis's report.
    faults: FaultFinder,
    leaders: LeadersUnderFaults,
    coverage: CoverageFinder,
    outages: OutageFinder,
    drift: DriftFinder,
    foreign_faults: NemesisFinder,
    // For the cluster's report.
    exits: EndedFinder,
    unhealthy: NotWholeFinder,
    modes: Vec<ModeEffect>,
    internals: InternalsFinder,
}

impl EventReader for Measuring {
    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        self.ended_ns = self.ended_ns.max(Some(event.time_ns));
        let invoked_ns = self.traffic.observe(event);
        self.coverage.observe(event, invoked_ns);
        self.outages.observe(event, attempts);
        // The remaining finders need only the nemesis's events, which include observers' records.
        if event.process != Process::Nemesis {
            return Ok(());
        }
        if let Some(step) = event.observed(&FaultStep::IdleClients) {
            self.idle_clients.extend(step.get(field::CLIENTS).into_iter().flatten());
        }
        self.early_end.observe(event);
        self.faults.observe(event);
        self.leaders.observe(event);
        self.drift.observe(event);
        self.foreign_faults.observe(event);
        self.exits.observe(event);
        self.unhealthy.observe(event);
        modes::observe(&mut self.modes, event);
        self.internals.observe(event);
        Ok(())
    }
}

impl Measuring {
    pub fn of(header: &Header, coverage: CoverageFinder) -> Self {
        // Successes are normally summed between the nemesis's events, to bound memory. A scenario
        // (a predefined experiment) measures other time windows too, so it needs every success. It
        // is short enough for that.
        let keeps_each_success = ExperimentFinder::of(header).is_some();
        Self {
            traffic: if keeps_each_success { Traffic::default() } else { Traffic::summed_up() },
            coverage,
            drift: DriftFinder::of(header),
            foreign_faults: NemesisFinder::of(header),
            ..Self::default()
        }
    }

    /// A copy of the measurements that can prove or excuse a failure before the run has ended.
    pub fn so_far(&self) -> Self {
        Self {
            ended_ns: self.ended_ns,
            traffic: self.traffic.clone(),
            faults: self.faults.clone(),
            exits: self.exits.clone(),
            ..Self::default()
        }
    }

    /// Corrects the counts for an imported history, whose format and assumptions decide which
    /// responses observed a value.
    pub fn interpret(&mut self, format: Format, assumed: &Assumed) {
        self.traffic.interpret(format, assumed);
    }

    /// Returns a verdict with only the measurements, and the traffic for the checks to query.
    pub fn finish(self, header: &Header) -> (Verdict, Traffic) {
        let traffic = self.traffic.finish();
        // Only this tester's headers have `concurrency`. In another tool's history, it is unknown
        // how long clients waited to be served.
        let served = if header.concurrency.is_present() { traffic.served() } else { None };
        let operations = traffic.by_kind().into_iter();
        let workload = WorkloadReport {
            operations: operations.map(|(kind, counts)| (kind.into(), counts)).collect(),
            load: traffic.load(),
            idle_clients: self.idle_clients,
            served,
            served_percent: served.map(Served::percent),
            ended_early: self.early_end.finish(),
            ended_ns: self.ended_ns,
        };

        let faults = self.faults.finish().into_iter();
        let faults: Vec<_> = faults.map(|fault| fault_effect::judged(fault, &traffic)).collect();
        // Coverage needs the times at which faults were active, which only this tester records.
        let is_ours = header.nemesis.is_present();
        let nemesis = NemesisReport {
            leaders: self.leaders,
            coverage: if is_ours { self.coverage.finish(&faults) } else { RunCoverage::default() },
            region_service: self.outages.finish(&faults),
            excessive_drift: self.drift.finish(),
            foreign: self.foreign_faults.finish(),
            faults,
        };

        let exits = self.exits.finish();
        let cluster = ClusterReport {
            crashes: crashes::grouped(&exits, &nemesis.faults),
            exits,
            unhealthy: self.unhealthy.finish(),
            modes: self.modes,
            server_activity: self.internals.activity,
        };

        let unchecked_reads = Some(traffic.unchecked_reads()).filter(|reads| *reads > 0);
        let import = ImportNotes { unchecked_reads, ..ImportNotes::default() };
        let setup = Setup::of(header);
        (Verdict { setup, workload, nemesis, cluster, import, ..Verdict::default() }, traffic)
    }
}
