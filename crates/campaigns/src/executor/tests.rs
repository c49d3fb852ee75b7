//! What goes on while a run is inspected, or a job is on an errand.

use super::*;
use plan::config::{ClientName, Config, TargetConfig};
use std::sync::mpsc::{Receiver, Sender, channel};

/// Tiny simulations. It reports when it hands out the last, whose number is 0.
struct Countdown<const OVERLAPS: bool> {
    left: u32,
    folder: PathBuf,
    last_began: Sender<()>,
}

impl<const OVERLAPS: bool> Campaign for Countdown<OVERLAPS> {
    type Label = u32;

    fn next(&mut self, _: usize, _: &Ledger) -> Result<Option<Task<u32>>, CampaignError> {
        let Some(label) = self.left.checked_sub(1) else { return Ok(None) };
        self.left = label;
        if label == 0 {
            self.last_began.send(()).expect("sent");
        }
        let mut config =
            Config { target: TargetConfig::Simulated, time_ms: 100, ..Config::default() };
        (config.cluster.stores, config.nemesis.faults) = (3, Vec::new());
        (config.workload.keys, config.workload.client) = (10, ClientName::Direct);
        let (work, folder) = (Work::Plan(Box::new(Plan::draw(config)?)), self.folder.clone());
        Ok(Some(Task { label, work, folder, time_max: Duration::MAX }))
    }

    fn overlaps_next(_: &u32, _: &Attempt) -> bool {
        OVERLAPS
    }

    fn review(
        &mut self,
        _: u32,
        _: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        Ok(Some(record))
    }
}

/// The inspection of the first run lasts until the last run begins. Returns the recorded runs.
fn recorded<const OVERLAPS: bool>(jobs: usize, runs: u32) -> u64 {
    let (folder, (last_began, heard)) = (tempfile::tempdir().expect("a folder"), channel());
    let mut campaign =
        Countdown::<OVERLAPS> { left: runs, folder: folder.path().into(), last_began };
    let (attempts, heard) = (Attempts::new().expect("prepared"), Mutex::new(heard));
    let inspect = |number: &mut u32, _: &RunResult, _: &Record| {
        if *number + 1 == runs {
            heard.lock().recv_timeout(Duration::from_mins(2)).expect("no deadlock");
        }
        Ok(())
    };
    let (executor, mut ledger) = (Executor { jobs, ..Executor::new(&attempts) }, Ledger::default());
    executor.run_inspecting(&mut campaign, &mut ledger, inspect).expect("executed");
    ledger.records().iter().map(|it| it.runs).sum()
}

#[test]
fn an_inspection_holds_up_no_other_job() {
    assert_eq!(recorded::<false>(2, 4), 4);
}

#[test]
fn a_job_can_go_on_during_its_own_inspection() {
    assert_eq!(recorded::<true>(1, 2), 2);
}

/// Has one errand, which lasts until the last of the simulations begins.
struct WithErrand {
    runs: Countdown<false>,
    heard: Option<Receiver<()>>,
}

impl Campaign for WithErrand {
    type Label = u32;

    fn next(&mut self, job: usize, ledger: &Ledger) -> Result<Option<Task<u32>>, CampaignError> {
        if job == 0 { Ok(None) } else { self.runs.next(job, ledger) }
    }

    fn errand<'e>(&mut self, job: usize) -> Option<Errand<'e>> {
        let heard = self.heard.take_if(|_| job == 0)?;
        Some(Box::new(move || {
            heard.recv_timeout(Duration::from_mins(2)).expect("no deadlock");
            Ok(())
        }))
    }

    fn review(
        &mut self,
        label: u32,
        result: RunResult,
        record: Record,
    ) -> Result<Option<Record>, CampaignError> {
        self.runs.review(label, result, record)
    }
}

#[test]
fn an_errand_holds_up_no_other_job() {
    let folder = tempfile::tempdir().expect("a folder");
    let (last_began, heard) = channel();
    let runs = Countdown { left: 2, folder: folder.path().into(), last_began };
    let mut campaign = WithErrand { runs, heard: Some(heard) };
    let attempts = Attempts::new().expect("prepared");
    let mut ledger = Ledger::default();
    let executor = Executor { jobs: 2, ..Executor::new(&attempts) };
    executor.run(&mut campaign, &mut ledger).expect("executed");
    assert!(campaign.heard.is_none());
    assert_eq!(ledger.records().iter().map(|record| record.runs).sum::<u64>(), 2);
}
