//! The wall clock of a program that is not ours, bent by libfaketime.
//!
//! In: the offset and the rate of the clock. Out: the confirmation that the program has read them.
//! The program is started with the library preloaded, and reads a file of its own once a second.
//!
//! **Its monotonic clocks stay right**, also the one by which TiKV's leases count
//! (`CLOCK_MONOTONIC_RAW`). The library bends all of them or none. But threads wait until moments
//! of `CLOCK_MONOTONIC`, which the kernel compares with the true one, so that Rust's and C++'s
//! timed waits would never end. Programs that do without the C library, as PD does, take no notice.

use super::{ProcessClocks, course::Course, orders::Seen};
use crate::{UnderTestError, binaries::blocking};
use cluster::process_clock::Bend;
use nemesis::{BendableClocks, FaultKind, ProcessIdentity, ProcessState};
use plan::config::{Config, TargetConfig};
use run_directory::write_whole;
use rustix::fs::inotify;
use std::{
    cell::Cell,
    os::fd::OwnedFd,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant, SystemTime},
};

/// The time in which a running program reads its file: the library does so once a second, but only
/// when the program looks at its clock.
const READ_WITHIN: Duration = Duration::from_secs(10);
/// The time between two looks whether it did.
const POLL: Duration = Duration::from_millis(20);
/// The time before a full second at which a new rate is written.
const BEFORE_SECOND_US: i64 = 100_000;
/// The number of attempts to write it in time.
const WRITES_MAX: u32 = 5;
const SECOND_US: i64 = 1_000_000;
/// A program that does not print its version in this time has deadlocked in the library.
const STARTS_WITHIN: Duration = Duration::from_secs(10);

/// Returns the path of libfaketime for programs with threads, if it is installed.
pub fn find_library() -> Option<PathBuf> {
    let places = ["/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64"];
    let others = ["/usr/lib", "/usr/local/lib"];
    let files = places.into_iter().chain(others).map(|place| {
        let place = Path::new(place);
        place.join("faketime/libfaketimeMT.so.1")
    });
    files.into_iter().find(|file| file.is_file())
}

/// Refuses faults that bend the wall clocks of real programs where the library is missing.
pub fn refuse_without_library(config: &Config) -> Result<(), UnderTestError> {
    let is_named = |kind: &FaultKind| config.nemesis.faults.iter().any(|it| it == kind.name());
    let named = FaultKind::ALL.into_iter().filter(|kind| kind.hurts_clocks()).find(is_named);
    let by_library = config.target.offers().faults.clocks == BendableClocks::WallClocksOfStores;
    let is_needed = by_library && (config.cluster.wall_clocks || named.is_some());
    let name = named.unwrap_or(FaultKind::ClockJump).name();
    match &config.target {
        _ if !is_needed => return Ok(()),
        _ if find_library().is_none() => {}
        TargetConfig::Binaries(it) if hangs_with_library(&it.tikv_server) => {
            return Err(UnderTestError::NoMeans(format!(
                "{name} cannot be used here: tikv-server hangs with libfaketime, as programs with \
                 jemalloc do; build TiKV with SYSTEM_ALLOC=1, or use another --nemesis"
            )));
        }
        _ => return Ok(()),
    }
    Err(UnderTestError::NoMeans(format!(
        "{name} cannot be used here: skewing the wall clocks of real servers needs libfaketime, \
         which is not installed (Debian and Ubuntu: apt-get install faketime); install it, or use \
         another --nemesis"
    )))
}

/// Returns true if `program --version` does not end in time with the library preloaded.
fn hangs_with_library(program: &Path) -> bool {
    let attempt = async {
        let folder = tempfile::tempdir().ok()?;
        let preloaded = Preloaded::by(folder.path().join("clock")).ok()?;
        let words = preloaded.command();
        let mut command = tokio::process::Command::new(&words[0]);
        command.args(&words[1..]).arg(program).arg("--version").kill_on_drop(true);
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().ok()?;
        preloaded.born(child.id()?);
        let hangs = tokio::time::timeout(STARTS_WITHIN, child.wait()).await.is_err();
        let _ = child.kill().await;
        Some(hangs)
    };
    blocking(attempt) == Some(true)
}

/// A program that is started with the library preloaded. When this is dropped, the shared memory is
/// removed that the library makes for children of the program, and leaves behind if it is killed.
#[derive(Debug)]
pub struct Preloaded {
    library: PathBuf,
    /// The file that the library reads.
    file: PathBuf,
    requested_us: i64,
    pid: Cell<Option<u32>>,
}

/// The wall clock of one process.
#[derive(Debug)]
pub struct WallClock {
    file: PathBuf,
    course: Course,
    process: ProcessIdentity,
    read_within: Duration,
}

impl Preloaded {
    /// A program whose wall clock this file will bend. The clock is right at first.
    pub fn by(file: PathBuf) -> Result<Self, UnderTestError> {
        let library = find_library()
            .ok_or_else(|| UnderTestError::NoMeans("libfaketime is no longer installed".into()))?;
        let requested_us = now_us();
        write_whole(&file, Course::right(requested_us).line().as_bytes())?;
        Ok(Self { library, file, requested_us, pid: Cell::new(None) })
    }

    /// The beginning of the command line that starts the program. The times of files stay right.
    pub fn command(&self) -> Vec<String> {
        vec![
            "/usr/bin/env".into(),
            format!("LD_PRELOAD={}", self.library.display()),
            format!("FAKETIME_TIMESTAMP_FILE={}", self.file.display()),
            "FAKETIME_CACHE_DURATION=0".into(),
            "FAKETIME_DONT_FAKE_MONOTONIC=1".into(),
            "NO_FAKE_STAT=1".into(),
            "FAKE_UTIME=0".into(),
        ]
    }

    /// Learns the PID of the program.
    pub fn born(&self, pid: u32) {
        self.pid.set(Some(pid));
    }

    /// The wall clock of the program, once it serves.
    pub fn clock(&self, process: ProcessIdentity) -> WallClock {
        // The library makes its shared memory and takes the time in the same moment. An older one
        // was left by a process of that PID before.
        let [memory, ..] = shared_memory(process.pid);
        let made = std::fs::metadata(memory).and_then(|it| it.modified());
        let start_us =
            made.map_or(self.requested_us, |it| since_epoch_us(it).max(self.requested_us));
        WallClock::of(self.file.clone(), Course::right(start_us), process)
    }
}

impl Drop for Preloaded {
    fn drop(&mut self) {
        for file in self.pid.get().into_iter().flat_map(shared_memory) {
            let _ = std::fs::remove_file(file);
        }
    }
}

/// The files of the library's shared memory and of its lock, whose name depends on the version.
fn shared_memory(pid: u32) -> [PathBuf; 3] {
    ["faketime_shm", "sem.faketime_sem", "faketime_lock"]
        .map(|name| Path::new("/dev/shm").join(format!("{name}_{pid}")))
}

#[expect(clippy::disallowed_methods, reason = "the clock that faults skew")]
fn now_us() -> i64 {
    since_epoch_us(SystemTime::now())
}

fn since_epoch_us(time: SystemTime) -> i64 {
    time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_micros() as i64
}

impl WallClock {
    fn of(file: PathBuf, course: Course, process: ProcessIdentity) -> Self {
        Self { file, course, process, read_within: READ_WITHIN }
    }

    /// Writes the file anew. Returns a descriptor from which something can be read once somebody
    /// has opened it.
    ///
    /// The library reads it at the first look at the clock in a new second. So a new rate begins
    /// with a second, and is written just before: each look before it shows the old rate, and each
    /// one after it the new one.
    fn write(&mut self, clock: Bend) -> std::io::Result<OwnedFd> {
        let is_new_rate = clock.drift_ppm != 0 && clock.drift_ppm != self.course.bend().drift_ppm;
        let mut writes = 0;
        loop {
            writes += 1;
            let now_us = now_us();
            let second_us = (now_us + BEFORE_SECOND_US) / SECOND_US * SECOND_US + SECOND_US;
            let from_us = if is_new_rate { second_us } else { now_us };
            let course = self.course.bent(clock, from_us);
            let next = self.file.with_extension("next");
            std::fs::write(&next, course.line())?;
            // A watch follows its file when that gets another name.
            let opened = watch(&next)?;
            let wait_us = from_us - BEFORE_SECOND_US - now_us;
            std::thread::sleep(Duration::from_micros(wait_us.try_into().unwrap_or(0)));
            std::fs::rename(&next, &self.file)?;
            if !is_new_rate || self::now_us() < from_us || writes == WRITES_MAX {
                self.course = course;
                return Ok(opened);
            }
        }
    }
}

impl ProcessClocks for WallClock {
    fn bend(&mut self, clock: Bend) -> Result<Option<Seen>, String> {
        let before = self.course;
        let opened = self.write(clock).map_err(|error| error.to_string())?;
        let until = Instant::now() + self.read_within;
        while rustix::io::read(&opened, &mut [0_u8; 1_024]).is_err() {
            // Pressure on the processor pauses a process for a moment, again and again.
            match self.process.state() {
                ProcessState::Gone => return Ok(None),
                _ if Instant::now() < until => std::thread::sleep(POLL),
                ProcessState::Paused => return Ok(None),
                ProcessState::Running => {
                    let process = &self.process;
                    return Err(format!(
                        "{process} does not read its wall clock through libfaketime"
                    ));
                }
            }
        }
        Ok(Some(Seen {
            lead_us: before.lead_us(now_us()),
            wall_off_before_us: before.bend().wall_offset_ms * 1_000,
            wall_off_us: clock.wall_offset_ms * 1_000,
            doubt_us: 0,
        }))
    }
}

/// A descriptor from which something can be read once somebody has opened the file.
fn watch(file: &Path) -> rustix::io::Result<OwnedFd> {
    let opened = inotify::init(inotify::CreateFlags::NONBLOCK | inotify::CreateFlags::CLOEXEC)?;
    inotify::add_watch(&opened, file, inotify::WatchFlags::OPEN)?;
    Ok(opened)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::{Command, Stdio};

    /// A loop reads the file again and again, as the library does, and `sleep` never does.
    #[test]
    fn a_clock_is_set_once_its_process_has_read_that() {
        let dir = tempfile::tempdir().expect("a directory");
        let file = dir.path().join("store-1.clock");
        let read = format!("while sleep 0.05; do cat '{}'; done", file.display());
        for (program, reads) in [(read.as_str(), true), ("exec sleep 100", false)] {
            let course = Course::right(now_us());
            std::fs::write(&file, course.line()).expect("written");
            let mut command = Command::new("sh");
            command.args(["-c", program]).stdout(Stdio::null()).stderr(Stdio::null());
            let mut child = command.spawn().expect("it starts");
            let process = ProcessIdentity::of(child.id()).expect("it runs");
            let mut clock = WallClock::of(file.clone(), course, process);
            if reads {
                let seen = clock.bend(Bend { drift_ppm: 0, wall_offset_ms: -64 });
                let seen = seen.expect("set").expect("it runs");
                assert_eq!((seen.jumped_us(), seen.wall_off_us), (-64_000, -64_000));
                let back = clock.bend(Bend { drift_ppm: 0, wall_offset_ms: 0 });
                assert_eq!(back.expect("set").expect("it runs").jumped_us(), 64_000);
                let fast = Bend { drift_ppm: 500_000, wall_offset_ms: 0 };
                assert_eq!(clock.bend(fast).expect("bent").expect("it runs").lead_us, 0);
                std::thread::sleep(Duration::from_millis(300));
                let gained = clock.bend(Bend::default()).expect("right").expect("it runs");
                assert!(gained.lead_us > 0 && gained.jumped_us() == 0, "{gained:?}");
            } else {
                clock.read_within = Duration::from_millis(200);
                let silent =
                    clock.bend(Bend { drift_ppm: 0, wall_offset_ms: 1 }).expect_err("not read");
                assert!(silent.contains("libfaketime"), "{silent}");
            }
            child.kill().expect("it runs");
            child.wait().expect("it ends");
            // The last reader of a loop may outlive it.
            if !reads {
                let gone = clock.bend(Bend { drift_ppm: 0, wall_offset_ms: 3 });
                assert!(gone.expect("written for the next process").is_none());
            }
        }
    }
}
