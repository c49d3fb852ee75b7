//! What the drivers of interleavings, raw sequences and administration share.
//!
//! The scheduler blocks, so it has a thread of its own. Meanwhile this watches for interrupts and
//! for servers that exit. Each finding goes into the history, and gets a plan that repeats it.

use crate::{
    RunError,
    observers::audit::orders::OrderAudit,
    recording::Recording,
    stage::session::{Session, save_finding},
    testbeds::{History, SearchObserver},
};
use checker::HistoryVerdict;
use episodes::{
    Finding, FindingReport, InterleavingObserver, Observer, SequenceRow, Totals,
    admin::{AdminFinding, AdminObserver, NotGiven, Order, OrderedStores, Trace},
    raw::{RawFinding, RawObserver},
};
use evidence::{
    Record,
    records::{ending::EndedEarly, searches::SearchEnded, tester::TesterFailed},
};
use histories::{What, fault::field::EarlyEnd};
use judge::pipeline::prefix::Prefix;
use plan::Plan;
use run_directory::RunDirectory;
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use targets::under_test::UnderTest;
use text::progress::Progress;
use tokio::{runtime::Handle, time::Instant};

/// Records and announces findings.
struct Findings {
    plan: Plan,
    run: RunDirectory,
    recording: Arc<Recording>,
    progress: Progress,
    stop: Arc<AtomicBool>,
    early_checks: Option<Prefix>,
    orders: OrderAudit,
    shrinks: bool,
    /// The steps that each finding had when it was last saved.
    steps: BTreeMap<u32, usize>,
}

/// Stops the scheduler however its caller ends.
struct StopOnDrop(Arc<AtomicBool>);

/// Runs the listed episodes or searches for some, and blocks until that is over.
type Scheduler<Listed> = fn(
    &Plan,
    Listed,
    (&Arc<UnderTest>, &Handle),
    &dyn History,
    &mut dyn SearchObserver,
) -> Result<Totals, String>;

impl Session<'_> {
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub(super) async fn run_scheduler<Listed: Send + 'static>(
        &self,
        phase: &str,
        listed: Listed,
        shrinks: bool,
        schedule: Scheduler<Listed>,
    ) -> Result<Vec<String>, RunError> {
        let (plan, target, recording) = (self.stage.plan, &self.stage.cluster, self.recording);
        let is_search = !(plan.traits().lists_episodes)(plan);
        let time = is_search.then(|| Duration::from_millis(plan.config.time_ms));
        self.progress.phase(phase, time);
        let stop = StopOnDrop(Arc::default());
        let mut findings = Findings {
            plan: plan.clone(),
            run: self.run.clone(),
            recording: Arc::clone(recording),
            progress: self.progress.clone(),
            stop: Arc::clone(&stop.0),
            early_checks: self
                .stage
                .plan
                .execution
                .fail_fast
                .then(|| Prefix::new(self.stage.header(0), &self.run.history(), false)),
            orders: OrderAudit::new(plan, Arc::clone(target), Arc::clone(recording)),
            shrinks,
            steps: BTreeMap::new(),
        };
        let (cluster, runtime) = (Arc::clone(target), Handle::current());
        let mut scheduler = tokio::task::spawn_blocking(move || {
            let (plan, history) = (findings.plan.clone(), Arc::clone(&findings.recording));
            schedule(&plan, listed, (&cluster, &runtime), &*history, &mut findings)
        });
        let began = Instant::now();
        let (ended, is_interrupted) = tokio::select! {
            ended = &mut scheduler => (ended, false),
            interrupted = self.watch(None) => {
                interrupted?;
                stop.0.store(true, Ordering::Relaxed);
                (scheduler.await, true)
            }
        };
        self.note_ended();
        let totals = match ended {
            Ok(totals) => totals,
            // The findings so far are in the history, and need a verdict to be seen.
            Err(panic) => {
                recording.note(&TesterFailed { reason: panic.to_string() });
                return Ok(Vec::new());
            }
        };
        let mut totals = totals.map_err(targets::UnderTestError::Unsuited)?;
        totals.client = self.tested_client();
        self.recording.note(&SearchEnded::from(totals));
        if stop.0.load(Ordering::Relaxed) {
            let why = if is_interrupted { EarlyEnd::Interrupted } else { EarlyEnd::BrokenPromise };
            recording.note(&EndedEarly::now(
                began.elapsed(),
                time.map(|it| it.as_millis() as u64),
                why,
            ));
        }
        Ok(Vec::new())
    }
}

impl Findings {
    /// Writes the plan of a finding, and says what `shrink` has made of it.
    fn save(&mut self, number: u32, plan: &Plan, steps: usize) {
        save_finding(&self.run, number, plan);
        if let Some(before) = self.steps.insert(number, steps)
            && self.shrinks
        {
            self.progress.line(&format!("shrunk finding {number}: steps {before} → {steps}"));
        }
    }

    fn announce(&self, report: &FindingReport) {
        let known = report.known.as_ref().map_or_default(|name| format!(" (known: {name})"));
        let at_s = self.recording.now_ns() as f64 / 1e9;
        self.progress.line(&format!(
            "{at_s:.1} s  {}: {}{known}",
            report.severity_name(),
            report.symptom
        ));
    }

    /// Records a finding. Under `--fail-fast`, one that nothing excuses ends the run.
    fn record(&mut self, events: [What; 2]) {
        self.recording.nemesis_all(events.clone());
        if let Some(checks) = &mut self.early_checks
            && checks
                .failure(HistoryVerdict::default(), events.into(), self.recording.now_ns())
                .is_some()
        {
            self.stop.store(true, Ordering::Relaxed);
        }
    }
}

impl InterleavingObserver for Findings {
    fn found(&mut self, finding: &Finding, is_new: bool) {
        self.record(finding.events());
        let plan = self.plan.with_episodes(vec![finding.episode().clone()]);
        self.save(finding.number(), &plan, finding.episode().steps.len());
        let Some(report) = finding.report().ok().flatten().filter(|_| is_new) else { return };
        self.announce(&report);
    }
}

impl RawObserver for Findings {
    fn found_raw(&mut self, finding: &RawFinding, is_new: bool) {
        self.record(finding.events());
        let plan = self.plan.with_sequences(vec![finding.sequence().clone()]);
        self.save(finding.number(), &plan, finding.sequence().steps.len());
        if is_new && let Some(report) = finding.reports().unwrap_or_default().first() {
            self.announce(report);
        }
    }
}

impl AdminObserver for Findings {
    fn found_admin(&mut self, finding: &AdminFinding, is_new: bool) {
        self.record(finding.events());
        let steps = finding.trace.steps();
        self.save(finding.number, &self.plan.with_admin_episodes(vec![steps.clone()]), steps.len());
        if is_new && let Ok(Some(report)) = finding.report() {
            self.announce(&report);
        }
    }

    fn administered(&mut self, trace: &Trace) {
        self.recording.note(trace);
    }

    fn audit(&mut self, order: Order, given: Result<OrderedStores, NotGiven>) -> bool {
        Handle::current().block_on(self.orders.audit(order, given, &self.stop))
    }
}

impl Observer for Findings {
    fn replayed(&mut self, sequence: &[SequenceRow]) {
        for (number, row) in (1..).zip(sequence).filter(|_| text::is_verbose()) {
            self.progress.line(&format!("{number:>2} {:<7} {}", row.client, row.text()));
        }
    }

    fn has_seen(&self, bug: &str) -> bool {
        self.plan.seen_bugs.contains(bug)
    }

    fn should_stop(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }
}

impl History for Recording {
    fn now_ns(&self) -> u64 {
        Self::now_ns(self)
    }

    fn count(&self, operations: u64) {
        self.count_unrecorded(operations);
    }

    fn record(&self, events: Vec<histories::Event>) {
        for event in events {
            self.client_event(event);
        }
    }
}

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}
