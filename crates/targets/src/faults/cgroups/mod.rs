//! Control groups: one for each store, in which faults freeze it and keep it short of memory.
//!
//! In: a process at its birth, and disturbances by faults. Out: the state of its group, and the
//! observed effect in words. `hierarchy` finds where groups can be made, and says what is missing.
//!
//! **Both versions.** Version 2 freezes by `cgroup.freeze` and presses by `memory.high`; version 1
//! freezes by `freezer.state` and presses by `memory.limit_in_bytes`, with its killer switched off.
//! In both a store that is pressed waits for memory, and is not killed. In version 1 its system
//! calls can also fail with ENOMEM, on which it may exit. Disks are slowed down by
//! `io.max` and by `blkio.throttle`, where no file system of the tester's can do it.
//!
//! **A group has its process from birth on:** memory is counted where it was first used.
//!
//! **Nothing is left behind.** The directories of the groups are noted for `heal` before they are
//! made. A frozen process of version 1 heeds no SIGKILL, so whoever ends one thaws it first.

pub mod hierarchy;

use crate::{UnderTestError, faults::disks::EndedDisturbance};
use hierarchy::{Control, Place};
use nemesis::{Capability, Disturbance, NetworkPlace, StoreId, polling::poll_until_blocking};
use parking_lot::Mutex;
use plan::config::{Config, DiskMode, GroupsNeeded};
use std::{
    collections::BTreeMap,
    fs, io,
    ops::ControlFlow::{Break, Continue},
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

/// The time in which a group must be frozen, or gone once its processes are.
const WITHIN: Duration = Duration::from_secs(5);
/// The time after a memory limit in which a store may exit because of it.
const AFTERMATH: Duration = Duration::from_secs(2);
/// The time between two looks at a group.
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// The least room that a pressed group has beyond the memory that it cannot give back, bytes.
const ROOM_BYTES: u64 = 64 << 10;
/// The number of limits tried, each with twice the room: version 1 takes none that is below what is
/// in use, and some of that is the kernel's own.
const LIMITS_TRIED_MAX: u32 = 20;

/// The operations a second of a disk that is not slow, as far as faults count: a disk that is so
/// many times as slow does so many less.
const USUAL_PER_S: u64 = 1_000;
/// The fewest operations a second of a slow disk.
const PER_S_MIN: u64 = 2;

/// The control group of one process, with a directory for each control.
#[derive(Debug)]
pub struct Group {
    controls: Vec<(Control, Place)>,
    /// The device below the process's data, if disks can be slowed.
    device: Option<String>,
    limited: Mutex<Option<Limited>>,
}

/// The latest time in which a group of version 1 had a memory limit.
#[derive(Debug, Clone, Copy)]
struct Limited {
    refused_before: u64,
    /// `None` while the limit is active.
    until: Option<Instant>,
}

/// The places for the groups of a run.
#[derive(Debug, Clone, Default)]
pub struct Places {
    controls: Vec<(Control, Place)>,
    device: Option<String>,
}

impl Places {
    /// Finds places for groups with these controls. The error says which has none, and why.
    pub fn find(needed: GroupsNeeded) -> Result<Self, String> {
        let wanted = [
            (needed.freezer, Control::Freezer, "freeze"),
            (needed.memory, Control::Memory, "memory-pressure"),
            (needed.disk, Control::Disk, "slow-disk"),
        ];
        let wanted = wanted.into_iter().filter(|(is_needed, ..)| *is_needed);
        let place = |(_, control, fault): (bool, Control, &str)| {
            let place = control.place();
            place
                .map(|place| (control, place))
                .map_err(|why| format!("{fault} cannot be used here: {why}"))
        };
        let controls = wanted.map(place).collect::<Result<_, _>>()?;
        Ok(Self { controls, device: None })
    }

    /// These places, for processes with their data below a path. The error says why no disk there
    /// can be slowed, if one has to be.
    pub fn with_data_in(mut self, path: &Path) -> Result<Self, String> {
        if self.controls.iter().all(|(control, _)| *control != Control::Disk) {
            return Ok(self);
        }
        let said = |why| format!("slow-disk cannot be used here: {why}");
        self.device = Some(hierarchy::device_of(path).map_err(said)?);
        let name = format!("jepsen-tikv-probe-{}", std::process::id());
        let probe = self.group(&name).ok_or("there are no control groups")?;
        let slowed = probe.make().map_err(|error| error.to_string());
        let slowed = slowed.and_then(|()| probe.slow_disk(USUAL_PER_S));
        probe.remove().map_err(|error| error.to_string())?;
        slowed.map_err(said).map(|()| self)
    }

    /// The group of this name, which is not made yet; `None` = no control is needed.
    pub fn group(&self, name: &str) -> Option<Group> {
        let inside = |(control, place): &(Control, Place)| {
            (*control, Place { parent: place.parent.join(name), ..place.clone() })
        };
        let controls: Vec<_> = self.controls.iter().map(inside).collect();
        let device = self.device.clone();
        (!controls.is_empty()).then_some(Group { controls, device, limited: Mutex::default() })
    }
}

/// Refuses faults that need control groups where none can be made, or where they cannot slow the
/// disk below the path `data`.
pub fn refuse_without_groups(config: &Config, data: Option<&Path>) -> Result<(), UnderTestError> {
    if !config.target.is_started_here() {
        return Ok(());
    }
    let names = |capability| plan::names_fault_requiring(&config.nemesis.faults, capability);
    let GroupsNeeded { freezer, memory, disk } = config.cluster.groups;
    let of_system = config.cluster.disk_faults == DiskMode::System;
    let needed = GroupsNeeded {
        freezer: freezer || names(Capability::Freezer),
        memory: memory || names(Capability::Memory),
        disk: disk || of_system && names(Capability::SlowDisks),
    };
    let found = Places::find(needed).and_then(|places| match data {
        Some(data) => places.with_data_in(data),
        None => Ok(places),
    });
    found.map(drop).map_err(UnderTestError::MissingPrerequisite)
}

impl Group {
    /// The directories of the group.
    pub fn directories(&self) -> Vec<PathBuf> {
        let mut all: Vec<_> = self.controls.iter().map(|(_, it)| it.parent.clone()).collect();
        all.dedup();
        all
    }

    /// Makes the group.
    pub fn make(&self) -> io::Result<()> {
        self.directories().iter().try_for_each(fs::create_dir)
    }

    /// Takes a process that was just born.
    pub fn join(&self, pid: u32) -> io::Result<()> {
        let join = |directory: &PathBuf| fs::write(directory.join("cgroup.procs"), pid.to_string());
        self.directories().iter().try_for_each(join)
    }

    /// Lets the group's processes run, with all the memory that they want.
    pub fn release(&self) {
        for directory in self.directories() {
            release(&directory);
        }
        if let Some(limited) = self.limited.lock().as_mut() {
            limited.until.get_or_insert_with(Instant::now);
        }
    }

    /// Returns true if a process that exits now may do so because a system call got no memory.
    pub fn may_end_process(&self) -> bool {
        self.limited.lock().is_some_and(|Limited { refused_before, until }| {
            self.refused() > refused_before && until.is_none_or(|it| it.elapsed() < AFTERMATH)
        })
    }

    /// Removes the group, whose processes are gone.
    pub fn remove(&self) -> io::Result<()> {
        self.directories().iter().try_for_each(|directory| remove(directory))
    }

    fn place(&self, wanted: Control) -> Result<&Place, String> {
        let found = self.controls.iter().find(|(control, _)| *control == wanted);
        found.map(|(_, place)| place).ok_or_else(|| "the store has no such control group".into())
    }

    /// Freezes the group, and waits until the kernel says so.
    fn freeze(&self) -> Result<(), String> {
        let Place { parent, unified } = self.place(Control::Freezer)?;
        let (file, word) =
            if *unified { ("cgroup.freeze", "1") } else { ("freezer.state", "FROZEN") };
        fs::write(parent.join(file), word).map_err(|error| format!("cannot freeze: {error}"))?;
        if !poll_until_blocking(WITHIN, LOOK_EVERY, || self.is_frozen()) {
            return Err("it is not frozen yet".into());
        }
        Ok(())
    }

    /// Returns true if the kernel calls the group frozen.
    fn is_frozen(&self) -> bool {
        let Ok(Place { parent, unified }) = self.place(Control::Freezer) else { return false };
        if *unified {
            return number(&parent.join("cgroup.events"), "frozen") == Some(1);
        }
        fs::read_to_string(parent.join("freezer.state")).is_ok_and(|it| it.trim() == "FROZEN")
    }

    /// Leaves the group the memory that it cannot give back, and little more.
    fn press(&self) -> Result<(), String> {
        let Place { parent, unified } = self.place(Control::Memory)?;
        let said = |error: io::Error| format!("cannot limit its memory: {error}");
        let stat = parent.join("memory.stat");
        let held = number(&stat, if *unified { "anon" } else { "rss" }).unwrap_or_default();
        if *unified {
            let limit = held + ROOM_BYTES;
            return fs::write(parent.join("memory.high"), limit.to_string()).map_err(said);
        }
        fs::write(parent.join("memory.oom_control"), "1").map_err(said)?;
        let file = parent.join("memory.limit_in_bytes");
        *self.limited.lock() = Some(Limited { refused_before: self.refused(), until: None });
        // The kernel rejects this limit, but only after it has reclaimed all it can. What is then
        // in use includes its own memory, such as the stacks of TiKV's many threads. A limit that
        // guessed at that amount would leave megabytes free, and never be reached.
        let _ = fs::write(&file, held.to_string());
        for doubled in 0..LIMITS_TRIED_MAX {
            let used = sole_number(&parent.join("memory.usage_in_bytes")).unwrap_or(held);
            let limit = used + (ROOM_BYTES << doubled);
            match fs::write(&file, limit.to_string()) {
                Err(error) if error.kind() == io::ErrorKind::ResourceBusy => {}
                done => return done.map_err(said),
            }
        }
        Err("cannot limit its memory: usage grows too fast".into())
    }

    /// Lets the disk do no more than so many operations a second for the group.
    fn slow_disk(&self, per_s: u64) -> Result<(), String> {
        let Place { parent, unified } = self.place(Control::Disk)?;
        let device =
            self.device.as_ref().ok_or("the block device that holds its data is unknown")?;
        let limits = if *unified {
            vec![("io.max", format!("{device} riops={per_s} wiops={per_s}"))]
        } else {
            let limit = format!("{device} {per_s}");
            vec![(READS_PER_S, limit.clone()), (WRITES_PER_S, limit)]
        };
        for (file, limit) in limits {
            fs::write(parent.join(file), limit)
                .map_err(|error| format!("cannot throttle the disk {device}: {error}"))?;
        }
        Ok(())
    }

    /// The number of writes that the disk ever did for the group.
    fn written(&self) -> u64 {
        let (Ok(Place { parent, unified }), Some(device)) =
            (self.place(Control::Disk), &self.device)
        else {
            return 0;
        };
        if !*unified {
            let done =
                number(&parent.join("blkio.throttle.io_serviced"), &format!("{device} Write"));
            return done.unwrap_or_default();
        }
        let text = fs::read_to_string(parent.join("io.stat")).unwrap_or_default();
        let line = text.lines().find_map(|line| line.strip_prefix(&**device));
        let done = line.and_then(|line| line.split(' ').find_map(|it| it.strip_prefix("wios=")));
        done.and_then(|it| it.parse().ok()).unwrap_or_default()
    }

    /// Puts a disturbance into force.
    fn hurt(&self, what: &Disturbance) -> Result<(), String> {
        match what {
            Disturbance::Frozen { .. } => self.freeze(),
            Disturbance::SlowDisk { times, .. } => self.slow_disk(per_s(*times)),
            _ => self.press(),
        }
    }

    /// The count by which the effect of a disturbance is told.
    fn met(&self, what: &Disturbance) -> u64 {
        if matches!(what, Disturbance::SlowDisk { .. }) { self.written() } else { self.refused() }
    }

    /// The number of times that the group ever asked for more memory than it was left.
    fn refused(&self) -> u64 {
        let Ok(Place { parent, unified }) = self.place(Control::Memory) else { return 0 };
        if *unified {
            return number(&parent.join("memory.events"), "high").unwrap_or_default();
        }
        sole_number(&parent.join("memory.failcnt")).unwrap_or_default()
    }
}

/// The files of version 1 that limit a disk.
const READS_PER_S: &str = "blkio.throttle.read_iops_device";
const WRITES_PER_S: &str = "blkio.throttle.write_iops_device";

/// The operations a second of a disk that is so many times as slow as usual.
pub fn per_s(times: u64) -> u64 {
    (USUAL_PER_S / times.max(1)).max(PER_S_MIN)
}

/// The number in a file that holds nothing else.
fn sole_number(file: &Path) -> Option<u64> {
    fs::read_to_string(file).ok()?.trim().parse().ok()
}

/// The number behind a name in a file of such lines.
fn number(file: &Path, name: &str) -> Option<u64> {
    let text = fs::read_to_string(file).ok()?;
    let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?;
    value.trim().parse().ok()
}

/// Thaws the group in a directory, and lifts its limits.
pub fn release(directory: &Path) {
    for (file, word) in [
        ("cgroup.freeze", "0"),
        ("freezer.state", "THAWED"),
        ("memory.high", "max"),
        ("memory.limit_in_bytes", "-1"),
    ] {
        let file = directory.join(file);
        if file.exists()
            && let Err(error) = fs::write(&file, word)
        {
            tracing::warn!(%error, file = %file.display(), "cannot reset a control group");
        }
    }
    // Each line begins with a device that is limited.
    for (file, word) in [("io.max", "riops=max wiops=max"), (READS_PER_S, "0"), (WRITES_PER_S, "0")]
    {
        let file = directory.join(file);
        let limits = fs::read_to_string(&file).unwrap_or_default();
        for device in limits.lines().filter_map(|line| line.split(' ').next()) {
            if let Err(error) = fs::write(&file, format!("{device} {word}")) {
                tracing::warn!(%error, file = %file.display(), "cannot remove a disk throttle");
            }
        }
    }
}

/// Removes the group in a directory. Its last process may need a moment to be gone.
pub fn remove(directory: &Path) -> io::Result<()> {
    let attempt = || match fs::remove_dir(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Break(Ok(())),
        Err(error) if error.kind() == io::ErrorKind::ResourceBusy => Continue(Err(error)),
        done => Break(done),
    };
    let (Break(removed) | Continue(removed)) = poll_until_blocking(WITHIN, LOOK_EVERY, attempt);
    removed
}

/// The groups of a cluster's stores.
#[derive(Debug, Default)]
pub struct Groups {
    groups: Mutex<BTreeMap<StoreId, Arc<Group>>>,
    in_force: Mutex<BTreeMap<usize, InForce>>,
}

/// A disturbance in force.
#[derive(Debug)]
struct InForce {
    what: Disturbance,
    store: StoreId,
    begun: Instant,
    /// The count of `met` before it began.
    before: u64,
}

impl Groups {
    /// The groups by store.
    pub fn of(groups: BTreeMap<StoreId, Arc<Group>>) -> Self {
        Self { groups: Mutex::new(groups), in_force: Mutex::default() }
    }

    /// Adds the groups of new stores.
    pub fn extend(&self, groups: BTreeMap<StoreId, Arc<Group>>) {
        self.groups.lock().extend(groups);
    }

    /// Returns true if these groups carry such a disturbance out.
    pub fn can(&self, what: &Disturbance) -> bool {
        match what {
            Disturbance::Frozen { .. } | Disturbance::MemoryPressure { .. } => true,
            Disturbance::SlowDisk { .. } => {
                self.groups.lock().values().any(|group| group.device.is_some())
            }
            _ => false,
        }
    }

    /// Begins a fault's disturbance. Blocks until it is in force.
    pub fn disturb(&self, fault: usize, what: &Disturbance) -> Result<(), String> {
        let (Disturbance::Frozen { store }
        | Disturbance::MemoryPressure { store }
        | Disturbance::SlowDisk { place: NetworkPlace::Store(store), .. }) = *what
        else {
            return Err("not a control group fault".into());
        };
        let group =
            self.groups.lock().get(&store).cloned().ok_or("the store has no control group")?;
        let (begun, before) = (Instant::now(), group.met(what));
        // The fault is noted first, so that a half-applied one is undone too.
        self.in_force.lock().insert(fault, InForce { what: what.clone(), store, begun, before });
        group.hurt(what)
    }

    /// Ends a fault's disturbance; `None` = it was none of these groups.
    pub fn restore(&self, fault: usize) -> Option<EndedDisturbance> {
        let mut in_force = self.in_force.lock();
        let it = in_force.remove(&fault)?;
        let group = self.groups.lock().get(&it.store)?.clone();
        let met = group.met(&it.what) - it.before;
        let touched = match it.what {
            Disturbance::Frozen { .. } => {
                group.is_frozen().then(|| format!("store-{} was frozen", it.store))
            }
            Disturbance::SlowDisk { times, .. } => {
                // A disk that did far less was not asked for more.
                let most = it.begun.elapsed().as_millis() as u64 * per_s(times) / 1_000;
                let was_met = met > 0 && 2 * met >= most;
                was_met
                    .then(|| format!("{met} writes were throttled to {} per second", per_s(times)))
            }
            _ => (met > 0).then(|| format!("{met} allocations hit the memory limit")),
        };
        group.release();
        // Another fault may have hurt the same store meanwhile.
        for other in in_force.values().filter(|other| other.store == it.store) {
            if let Err(reason) = group.hurt(&other.what) {
                tracing::warn!(store = it.store, reason, "a fault ended early");
            }
        }
        let to_revive = group.may_end_process().then_some(it.store);
        Some(EndedDisturbance { touched, to_revive, ..EndedDisturbance::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    /// The kernel's files of version 2, whose memory controller not every machine has.
    #[test]
    fn version_2_is_pressed_and_released_by_its_files() {
        let parent = tempfile::tempdir().expect("a directory");
        let place = Place { parent: parent.path().to_owned(), unified: true };
        let controls = [Control::Freezer, Control::Memory, Control::Disk];
        let controls = controls.map(|control| (control, place.clone())).into();
        let places = Places { controls, device: Some("8:0".into()) };
        let group = places.group("store-1").expect("a group");
        assert_eq!(group.directories(), [parent.path().join("store-1")], "one for both controls");
        group.make().expect("made");
        let file = |name: &str| parent.path().join("store-1").join(name);
        fs::write(file("memory.stat"), "anon 5000\nfile 70000\n").expect("written");
        fs::write(file("memory.events"), "low 0\nhigh 3\nmax 0\n").expect("written");
        fs::write(file("cgroup.events"), "populated 1\nfrozen 1\n").expect("written");
        fs::write(file("cgroup.freeze"), "0").expect("written");
        let groups = Groups::of(BTreeMap::from([(1, Arc::new(group))]));
        groups.disturb(0, &Disturbance::MemoryPressure { store: 1 }).expect("pressed");
        groups.disturb(1, &Disturbance::Frozen { store: 1 }).expect("frozen");
        let read = |name: &str| fs::read_to_string(file(name)).expect("there");
        assert_eq!((read("memory.high"), read("cgroup.freeze")), ("70536".into(), "1".into()));
        fs::write(file("memory.events"), "low 0\nhigh 10\nmax 0\n").expect("written");
        let restore = |fault| groups.restore(fault).and_then(|restored| restored.touched);
        assert_eq!(restore(0).as_deref(), Some("7 allocations hit the memory limit"));
        assert_eq!((read("memory.high"), read("cgroup.freeze")), ("max".into(), "1".into()));
        assert_eq!(restore(1).as_deref(), Some("store-1 was frozen"));
        assert_eq!((read("cgroup.freeze"), restore(1)), ("0".into(), None));

        fs::write(file("io.stat"), "8:0 rbytes=1 wbytes=9 rios=1 wios=30\n").expect("written");
        let slow = Disturbance::SlowDisk { place: NetworkPlace::Store(1), times: 50 };
        assert!(groups.can(&slow));
        groups.disturb(2, &slow).expect("slowed");
        assert_eq!(read("io.max"), "8:0 riops=20 wiops=20");
        fs::write(file("io.stat"), "8:0 rbytes=1 wbytes=9 rios=1 wios=37\n").expect("written");
        assert_eq!(restore(2).as_deref(), Some("7 writes were throttled to 20 per second"));
        assert_eq!(read("io.max"), "8:0 riops=max wiops=max");
    }

    #[test]
    fn version_1_is_limited_to_its_usage_and_excuses_an_exit_only_after_a_refusal() {
        let parent = tempfile::tempdir().expect("a directory");
        let place = Place { parent: parent.path().to_owned(), unified: false };
        let places = Places { controls: vec![(Control::Memory, place)], device: None };
        let group = Arc::new(places.group("store-1").expect("a group"));
        group.make().expect("made");
        let file = |name: &str| parent.path().join(format!("store-1/memory.{name}"));
        for (name, text) in [("stat", "rss 5000"), ("usage_in_bytes", "900000"), ("failcnt", "3")] {
            fs::write(file(name), text).expect("written");
        }
        let groups = Groups::of(BTreeMap::from([(1, Arc::clone(&group))]));
        groups.disturb(0, &Disturbance::MemoryPressure { store: 1 }).expect("pressed");
        assert_eq!(sole_number(&file("limit_in_bytes")), Some(900_000 + ROOM_BYTES));
        assert!(!group.may_end_process());
        fs::write(file("failcnt"), "5").expect("written");
        assert!(group.may_end_process());
        assert_eq!(groups.restore(0).expect("active").to_revive, Some(1));
    }

    /// Each controller is tested in every cgroup version that has it, and at least one must.
    #[test]
    #[ignore = "needs root and cgroups"]
    fn a_frozen_process_can_be_released_and_its_group_removed() {
        let (mut tried, mut unusable) = (Vec::new(), Vec::new());
        let all = [Control::Freezer, Control::Memory, Control::Disk];
        let device = hierarchy::device_of(&std::env::temp_dir());
        let places = all.into_iter().flat_map(|it| it.places().into_iter().map(move |at| (it, at)));
        for (control, place) in places {
            let tried_out = place.try_out(control).map_err(|error| error.to_string());
            let has_disk = if control == Control::Disk { device.clone().map(drop) } else { Ok(()) };
            if let Err(why) = tried_out.and(has_disk) {
                unusable.push(format!("{}: {why}", place.parent.display()));
                continue;
            }
            tried.push(control);
            let name = format!("jepsen-tikv-test-{}-{}", std::process::id(), tried.len());
            let places = Places { controls: vec![(control, place)], device: device.clone().ok() };
            let group = places.group(&name).expect("a group");
            group.make().expect("made");
            let mut child = Command::new("sleep").arg("60").spawn().expect("it starts");
            group.join(child.id()).expect("it joins");
            match control {
                Control::Freezer => group.freeze().expect("frozen"),
                Control::Memory => group.press().expect("pressed"),
                Control::Disk => group.slow_disk(5).expect("slowed"),
            }
            assert_eq!(group.is_frozen(), control == Control::Freezer);
            group.release();
            assert!(!group.is_frozen());
            child.kill().expect("it runs");
            child.wait().expect("it ended");
            group.remove().expect("removed");
            assert!(group.directories().iter().all(|it| !it.exists()));
        }
        assert!(all.iter().all(|control| tried.contains(control)), "{unusable:#?}");
    }
}
