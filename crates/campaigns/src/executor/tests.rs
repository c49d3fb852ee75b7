//! What goes on while a run is inspected.

use super::*;
use plan::config::{ClientName, Config, TargetConfig};
use std::sync::mpsc::{Sender, channel};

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

    fn overlaps_next(_: &u32) -> bool {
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
