//! Takes the measurements of a history, with one finder for each topic.
//!
//! In: events. Out: a [`Verdict`] without findings, for the checks to decide on.

use crate::{
    Verdict,
    coverage::{CoverageFinder, RunCoverage},
    measurements::{
        crashes, ended_early::EarlyFinder, ended_processes::EndedFinder,
        endless_calls::EndlessFinder, experiment::ExperimentFinder, fault_effect::judged,
        faults_seen::FaultFinder, internals::InternalsFinder, key_count::CountFinder, modes,
        not_whole::NotWholeFinder, recovery::RecoveryFinder, timestamps::TimestampFinder,
        traffic::Traffic, transactions::PromiseFinder,
    },
};

use evidence::Header;
use histories::{EventRef, FaultStep, Format, Process, fault::field, import::Assumed};

/// The finders of one history.
#[derive(Default)]
pub(crate) struct Finders {
    /// The measurements that need no finder.
    direct: Verdict,
    traffic: Traffic,
    coverage: CoverageFinder,
    faults: FaultFinder,
    recovery: RecoveryFinder,
    exits: EndedFinder,
    early: EarlyFinder,
    not_whole: NotWholeFinder,
    timestamps: TimestampFinder,
    internals: InternalsFinder,
    transactions: Option<PromiseFinder>,
    endless: Option<EndlessFinder>,
    scenario: Option<ExperimentFinder>,
    counts: Option<CountFinder>,
}

impl Finders {
    pub fn of(header: &Header, coverage: CoverageFinder, lacks_times: bool) -> Self {
        let scenario = ExperimentFinder::of(header);
        Self {
            direct: Verdict { lacks_times, ..Verdict::default() },
            // A scenario is short, and asks for times that are no marks.
            traffic: if scenario.is_some() { Traffic::default() } else { Traffic::summed_up() },
            coverage,
            transactions: PromiseFinder::of(header),
            endless: EndlessFinder::of(header),
            scenario,
            counts: header.key_count.get().cloned().map(CountFinder::new),
            ..Self::default()
        }
    }

    pub fn observe(&mut self, event: EventRef<'_>) {
        self.direct.ended_ns = self.direct.ended_ns.max(Some(event.time_ns));
        self.coverage.observe(event, self.traffic.observe(event));
        self.transactions.iter_mut().for_each(|it| it.observe(event));
        self.endless.iter_mut().for_each(|it| it.observe(event));
        self.scenario.iter_mut().for_each(|it| it.observe(event));
        self.counts.iter_mut().for_each(|it| it.observe(event));
        if event.process == Process::Nemesis {
            self.observe_nemesis(event);
        }
    }

    fn observe_nemesis(&mut self, event: EventRef<'_>) {
        self.direct.leaders.observe(event);
        modes::observe(&mut self.direct.modes, event);
        let idle = event.observed(&FaultStep::IdleClients).and_then(|it| it.get(field::CLIENTS));
        self.direct.idle_clients.extend(idle.into_iter().flatten());
        self.faults.observe(event);
        self.recovery.observe(event);
        self.exits.observe(event);
        self.early.observe(event);
        self.not_whole.observe(event);
        self.timestamps.observe(event);
        self.internals.observe(event);
    }

    /// Like [`Self::observe`], but keeps only what [`Self::so_far`] needs.
    pub fn observe_prefix(&mut self, event: EventRef<'_>) {
        match event.process {
            Process::Nemesis => self.observe(event),
            Process::Client(_) => self.transactions.iter_mut().for_each(|it| it.observe(event)),
        }
    }

    /// A copy of the finders that can prove a failure before the run has ended.
    pub fn so_far(&self) -> Self {
        Self {
            direct: Verdict { ended_ns: self.direct.ended_ns, ..Verdict::default() },
            traffic: self.traffic.clone(),
            faults: self.faults.clone(),
            exits: self.exits.clone(),
            timestamps: self.timestamps.clone(),
            transactions: self.transactions.as_ref().map(PromiseFinder::so_far),
            ..Self::default()
        }
    }

    /// Takes into account what the responses of an imported file mean.
    pub fn interpret(&mut self, format: Format, assumed: &Assumed) {
        self.traffic.interpret(format, assumed);
    }

    pub fn finish(self, header: &Header) -> (Verdict, Traffic) {
        let (traffic, exits) = (self.traffic.finish(), self.exits.finish());
        let faults: Vec<_> =
            self.faults.finish().into_iter().map(|it| judged(it, &traffic)).collect();
        // Only a run of ours says when its faults struck.
        let is_ours = header.nemesis.is_present();
        let verdict = Verdict {
            target: header.target.get().cloned().unwrap_or_default(),
            versions: header.tested_versions(),
            planned: header.planned.counts(),
            split_at: header.split_at.items(),
            operations: traffic.by_kind().into_iter().map(|(kind, n)| (kind.into(), n)).collect(),
            unchecked_reads: Some(traffic.unchecked_reads()).filter(|reads| *reads > 0),
            // The waiting times of other programs' histories are unknown.
            served: if header.concurrency.is_present() { traffic.served() } else { None },
            coverage: if is_ours { self.coverage.finish(&faults) } else { RunCoverage::default() },
            crashes: crashes::grouped(&exits, &faults),
            endless_calls: self.endless.map_or_default(|it| it.finish(&faults)),
            faults,
            ended_by_themselves: exits,
            replica_comparison: self.internals.comparison,
            server_activity: self.internals.activity,
            recovery: self.recovery.finish(),
            not_whole: self.not_whole.finish(),
            timestamps: self.timestamps.finish(),
            transactions: self.transactions.map(PromiseFinder::finish),
            ended_early: self.early.finish(),
            key_counts: self.counts.map_or_default(|it| it.counts()),
            scenario: self.scenario.map_or_default(|finder| finder.finish(&traffic)),
            load: traffic.load(),
            requested_faults: header.nemesis.get().cloned().unwrap_or_default(),
            ..self.direct
        };
        (verdict, traffic)
    }
}
