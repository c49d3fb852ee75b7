//! Runs one measurement as a process of its own, within bounds of time and memory. The bound on
//! time is on processor time, so that other programs on the machine do not exhaust it.
//!
//! In: a command that prints one line of JSON. Out: its measurements, or the bound that it broke.

use std::fmt;
use std::io::Read;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike;

use crate::engine::{Measured, peak_bytes, resident_bytes, ticked_seconds};
use crate::error::AnyError;

/// The end of a measurement.
#[derive(Debug)]
pub enum Ended {
    /// It ended by itself, with this result.
    Well(Measured),
    /// It took longer than the bound, seconds.
    TooSlow(u64),
    /// It took more memory than the bound, gigabytes.
    TooBig(u64),
}

/// The bounds of a measurement.
#[derive(Debug, Clone, Copy)]
pub struct Bounds {
    /// Seconds.
    pub seconds_max: u64,
    /// Gigabytes.
    pub gigabytes_max: u64,
}

const LOOK_EVERY: Duration = Duration::from_millis(5);

/// Runs a command, and ends it when it breaks a bound.
pub fn run(command: &mut Command, bounds: Bounds) -> Result<Ended, AnyError> {
    let mut child = command.stdout(Stdio::piped()).spawn()?;
    let mut output = child.stdout.take().ok_or("no standard output")?;
    let id = child.id().to_string();
    let broken = loop {
        if child.try_wait()?.is_some() {
            break None;
        }
        if ticked_seconds(&id) >= bounds.seconds_max as f64 {
            break Some(Ended::TooSlow(bounds.seconds_max));
        }
        if resident_bytes(&id) > bounds.gigabytes_max << 30 {
            break Some(Ended::TooBig(bounds.gigabytes_max));
        }
        thread::sleep(LOOK_EVERY);
    };
    if let Some(broken) = broken {
        child.kill()?;
        child.wait()?;
        return Ok(broken);
    }
    let status = child.wait()?;
    let mut text = String::new();
    output.read_to_string(&mut text)?;
    if !status.success() {
        return Err(format!("{} failed with {status}", command.get_program().display()).into());
    }
    Ok(Ended::Well(serde_json::from_str(&text)?))
}

/// The cost of a whole command.
#[derive(Debug, Clone, Copy)]
pub struct Whole {
    /// Wall-clock seconds.
    pub seconds: f64,
    /// Seconds on all processors together.
    pub processor_seconds: f64,
    /// The largest memory observed, bytes, sampled at intervals.
    pub peak_bytes: u64,
}

/// Runs a command to its end. Its output is thrown away.
pub fn whole(command: &mut Command) -> Result<Whole, AnyError> {
    whole_with_codes(command, &[0])
}

/// Like [`whole`], for a command that must exit with one of these codes.
pub fn whole_with_codes(command: &mut Command, codes: &[i32]) -> Result<Whole, AnyError> {
    let used = seconds_of_children()?;
    let begun = Instant::now();
    let mut child = command.stdout(Stdio::null()).spawn()?;
    let id = child.id().to_string();
    let mut peak = 0;
    let status = loop {
        peak = peak_bytes(&id).max(peak);
        if let Some(status) = child.try_wait()? {
            break status;
        }
        thread::sleep(LOOK_EVERY);
    };
    let seconds = begun.elapsed().as_secs_f64();
    if !status.code().is_some_and(|code| codes.contains(&code)) {
        return Err(format!("{} failed with {status}", command.get_program().display()).into());
    }
    let processor_seconds = seconds_of_children()? - used;
    Ok(Whole { seconds, processor_seconds, peak_bytes: peak })
}

/// Returns the CPU time of all children that have exited.
fn seconds_of_children() -> Result<f64, AnyError> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    Ok((usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6)
}

/// Returns the median.
pub fn median(mut numbers: Vec<f64>) -> Option<f64> {
    numbers.sort_by(f64::total_cmp);
    numbers.get(numbers.len() / 2).copied()
}

impl Measured {
    /// Returns the median of the processor seconds, or of the wall-clock seconds if the processor
    /// seconds are too few to be counted well.
    fn least_disturbed(&self) -> f64 {
        const COUNTED_WELL: f64 = 0.005;
        let processor = median(self.processor_seconds.clone()).unwrap_or_default();
        let wall = median(self.seconds.clone()).unwrap_or_default();
        if processor < COUNTED_WELL { wall } else { processor }
    }
}

impl Ended {
    /// Returns the least time that the measurement takes, even if it was ended early.
    pub fn at_least(&self) -> Option<f64> {
        match self {
            Self::Well(measured) => Some(measured.least_disturbed()),
            Self::TooSlow(seconds) => Some(*seconds as f64),
            Self::TooBig(_) => None,
        }
    }
}

impl fmt::Display for Ended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Well(measured) => {
                let wall = median(measured.seconds.clone()).unwrap_or_default();
                let megabytes = measured.peak_bytes as f64 / 1e6;
                let gave_up = if measured.verdict == "unknown" { "gives up after " } else { "" };
                let least = format!("{gave_up}{}", time(measured.least_disturbed()));
                write!(f, "{least} ({}), {megabytes:.0} MB", time(wall))
            }
            Self::TooSlow(seconds) => write!(f, "> {seconds} s"),
            Self::TooBig(gigabytes) => write!(f, "> {gigabytes} GB"),
        }
    }
}

/// Returns seconds in words, with a suitable unit.
pub fn time(seconds: f64) -> String {
    if seconds < 0.001 {
        format!("{:.0} µs", seconds * 1e6)
    } else if seconds < 1.0 {
        format!("{:.1} ms", seconds * 1e3)
    } else {
        format!("{seconds:.2} s")
    }
}
