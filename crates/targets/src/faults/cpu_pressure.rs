//! Pressure on the processor: a store that gets only a share of its time.
//!
//! In: a store's process and its share. Out: slices of time in which it stands still, and the
//! observed effect in words. As under a quota of a control group (`cpu.max`) a process runs for its
//! share of every period and then not at all. It is done by signals, so that every user can do it,
//! and no other process pays for it. Only processes that end with the tester are treated so: none
//! is left standing.

use crate::{
    faults::{disks::EndedDisturbance, pauses::PausedProcesses},
    process::ProcessIdentity,
};
use nemesis::ProcessState;
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        mpsc::{RecvTimeoutError, Sender, channel},
    },
    thread::JoinHandle,
    time::{Duration, Instant},
};

/// The period in which a process gets its share, as that of a quota.
const PERIOD: Duration = Duration::from_millis(100);

/// The faults that press stores.
#[derive(Debug, Default)]
pub struct ProcessorPressure(Mutex<BTreeMap<usize, Pressed>>);

#[derive(Debug)]
struct Pressed {
    begun: Instant,
    end: Sender<()>,
    thread: JoinHandle<StoodStill>,
}

/// The slices in which a process was seen to stand still.
#[derive(Debug, Default)]
struct StoodStill {
    times: u32,
    time: Duration,
}

impl ProcessorPressure {
    /// Leaves a process this share of the processor, until [`Self::restore`]. `process`
    /// finds it again after a restart.
    pub fn begin(
        &self,
        fault: usize,
        percent: u64,
        paused: Arc<PausedProcesses>,
        process: impl Fn() -> Option<ProcessIdentity> + Send + 'static,
    ) -> std::io::Result<()> {
        let runs = PERIOD * percent.clamp(1, 99) as u32 / 100;
        let stands = PERIOD.saturating_sub(runs);
        let (end, ended) = channel::<()>();
        let press = move || {
            let mut stood_still = StoodStill::default();
            let is_over = |wait| ended.recv_timeout(wait) != Err(RecvTimeoutError::Timeout);
            loop {
                let mut over = false;
                if let Some(process) = process() {
                    let since = Instant::now();
                    let is_paused = paused.slice(&process, false);
                    over = is_over(stands);
                    if is_paused && process.state() == ProcessState::Paused {
                        stood_still.times += 1;
                        stood_still.time += since.elapsed();
                    }
                    paused.slice(&process, true);
                }
                if over || is_over(runs) {
                    return stood_still;
                }
            }
        };
        let thread = std::thread::Builder::new().name("pressure".into()).spawn(press)?;
        self.0.lock().insert(fault, Pressed { begun: Instant::now(), end, thread });
        Ok(())
    }

    /// Ends a fault's pressure; the process runs when this returns. `None` = the fault pressed
    /// nobody.
    pub fn restore(&self, fault: usize) -> Option<EndedDisturbance> {
        let Pressed { begun, end, thread } = self.0.lock().remove(&fault)?;
        drop(end);
        let StoodStill { times, time } = thread.join().unwrap_or_default();
        let (time, of) = (time.as_secs_f64(), begun.elapsed().as_secs_f64());
        let stood_still = || format!("it was throttled ×{times}, for {time:.1} s of {of:.1} s");
        let touched = (times > 0).then(stood_still);
        Some(EndedDisturbance { touched, ..EndedDisturbance::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn a_pressed_process_stands_still_but_a_paused_one_stays_paused() {
        let dir = tempfile::tempdir().expect("a directory");
        let paused = PausedProcesses::create(&dir.path().join("journal")).expect("a journal");
        let paused = Arc::new(paused);
        let mut child = Command::new("sleep").arg("60").spawn().expect("it starts");
        let process = ProcessIdentity::of(child.id()).expect("it runs");
        let (found, pressure) = (process.clone(), ProcessorPressure::default());
        let find = move || Some(found.clone());
        pressure.begin(7, 5, Arc::clone(&paused), find).expect("begun");
        let is_paused = |state| state == ProcessState::Paused;
        assert!(is_paused(process.await_state(is_paused, Duration::from_mins(1))));
        paused.pause(std::slice::from_ref(&process)).expect("paused");
        std::thread::sleep(3 * PERIOD);
        assert!(is_paused(process.state()), "nobody but the fault that paused it resumes it");
        let touched = pressure.restore(7).and_then(|it| it.touched).expect("an effect");
        assert!(touched.starts_with("it was throttled "), "{touched}");
        assert!(is_paused(process.state()));
        paused.resume(std::slice::from_ref(&process)).expect("resumed");
        assert_eq!(process.state(), ProcessState::Running);
        assert!(pressure.restore(7).is_none());
        child.kill().expect("killed");
        child.wait().expect("reaped");
    }
}
