//! Heals the leftovers of a killed tester: resumes paused processes, ends the tester's own
//! processes, and puts back clusters that somebody else started.
//!
//! In: the records in the user's state directory. Out: the actions, in sentences. It leaves alone
//! the processes of a living tester, and processes whose identity is not certain. Healing runs at
//! every start, but changes an attached cluster only if the command was given that cluster.
//! `jepsen-tikv heal` reaches all clusters, and also looks for files of earlier versions and of
//! others (`migrate`).

mod migrate;

use crate::{
    UnderTestError,
    faults::{cgroups, small_disks},
    process::{ProcessIdentity, Whereabouts, killed_store::KilledStore},
    remote::host_shell::{RecordedHost, THIS_MACHINE, in_parallel},
    undo::{
        changes::Undo,
        state::{LeftRecord, Started, StateDirectory, TesterRecord, warn_of_unreadable},
    },
};
use nemesis::ProcessState;
use nix::sys::signal::Signal;
use plan::config::{AttachConfig, TargetConfig};
use std::{
    path::{Path, PathBuf},
    sync::Once,
    time::Duration,
};

/// The time in which a killed process must be gone.
const GONE_WITHIN: Duration = Duration::from_secs(5);
/// The time in which PD must answer at all.
const PD_ANSWERS_WITHIN: Duration = Duration::from_secs(2);
/// The same if PD's hosts had faults until a moment ago.
const PD_ELECTS_WITHIN: Duration = Duration::from_secs(20);

/// The result of healing, in sentences.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Healed {
    /// Successful actions.
    pub done: Vec<String>,
    /// Failed actions.
    pub failed: Vec<String>,
    /// Things left alone since a tester uses them.
    pub in_use: Vec<String>,
    /// Things left alone since their identity is not certain.
    pub doubtful: Vec<String>,
    /// Attached clusters left alone since the command was not given them.
    pub(crate) out_of_reach: Vec<String>,
}

/// The attached clusters that healing may change.
#[derive(Debug, Clone, Copy)]
enum Reach<'a> {
    All,
    None,
    /// This one, with its id if its PD responds.
    Only(&'a AttachConfig, Option<u64>),
}

impl Reach<'_> {
    fn includes(self, record: &TesterRecord) -> bool {
        match self {
            Self::All => true,
            Self::None => false,
            Self::Only(attach, id) => {
                record.attached.as_ref().is_some_and(|undo| undo.is_of(attach, id))
            }
        }
    }
}

/// Carries out `jepsen-tikv heal`.
pub fn command(below: Option<&Path>) -> Result<Healed, UnderTestError> {
    let state = StateDirectory::find()?;
    let mut healed = match &state {
        Some(state) => heal(state, below)?,
        None => Healed::default(),
    };
    if let Some(state) = state.filter(|_| below.is_none()) {
        healed.failed.extend(state.unreadable());
    }
    if healed.in_use.is_empty() {
        healed.done.extend(crate::undo::undo_copy::heal()?);
    }
    healed.doubtful.extend(migrate::left_below(below.unwrap_or(Path::new("runs"))));
    for sentence in healed.done.iter().chain(&healed.in_use).chain(&healed.doubtful) {
        text::result(format_args!("{sentence}"));
    }
    if let Some(first) = healed.failed.first() {
        healed.failed[1..]
            .iter()
            .for_each(|sentence| text::note(format_args!("jepsen-tikv: {sentence}")));
        return Err(UnderTestError::NotUndone(first.clone()));
    }
    if healed.doubtful.is_empty() && healed.done.is_empty() {
        let place = below.map_or_else(String::new, |below| format!(" in {}", below.display()));
        text::result(format_args!("nothing to heal{place}"));
    }
    Ok(healed)
}

/// Heals this machine before something is started; prints only if something was left.
pub fn before_a_run() -> Result<(), UnderTestError> {
    static MENTIONED: Once = Once::new();
    let Some(state) = StateDirectory::find()? else { return Ok(()) };
    warn_of_unreadable(&state);
    let healed = heal_within(&state, None, Reach::None)?;
    healed.done.iter().chain(&healed.failed).for_each(text::note);
    MENTIONED.call_once(|| healed.out_of_reach.iter().for_each(text::note));
    Ok(())
}

/// Heals what dead testers left on an attached cluster. Does nothing for other targets.
pub fn on_cluster_of(target: &TargetConfig) -> Result<(), UnderTestError> {
    let TargetConfig::Attach(attach) = target else { return Ok(()) };
    let Some(state) = StateDirectory::find()? else { return Ok(()) };
    if state.records()?.iter().all(|left| left.record.attached.is_none() || left.lives()) {
        return Ok(());
    }
    let security = crate::security(target)?;
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let cluster_id = runtime.block_on(async {
        let pd = client::PdHttp::of_members(&attach.pd, PD_ANSWERS_WITHIN, security.as_ref());
        pd.ok()?.cluster_id().await.ok()
    });
    let healed = heal_within(&state, None, Reach::Only(attach, cluster_id))?;
    healed.done.iter().chain(&healed.failed).for_each(text::note);
    Ok(())
}

/// Heals this machine's leftovers in a directory and below it. Prints the actions and returns the
/// result.
pub fn left_in(directory: &Path) -> Result<Healed, UnderTestError> {
    let Some(state) = StateDirectory::find()? else { return Ok(Healed::default()) };
    let healed = heal_within(&state, Some(directory), Reach::None)?;
    healed.done.iter().for_each(text::note);
    Ok(healed)
}

/// Heals the leftovers of every dead tester, or only those below a directory, on all clusters.
pub(crate) fn heal(state: &StateDirectory, below: Option<&Path>) -> Result<Healed, UnderTestError> {
    heal_within(state, below, Reach::All)
}

fn heal_within(
    state: &StateDirectory,
    below: Option<&Path>,
    reach: Reach<'_>,
) -> Result<Healed, UnderTestError> {
    let below = below.map(|below| std::fs::canonicalize(below).unwrap_or(below.to_owned()));
    let mut healed = Healed::default();
    state.tidy();
    for left in state.records()? {
        if below.as_ref().is_none_or(|below| left.record.directory.starts_with(below)) {
            healed.heal(&left, reach);
        }
    }
    Ok(healed)
}

/// Heals the leftovers of one tester, if it is dead.
pub fn heal_record(left: &LeftRecord) -> Healed {
    let mut healed = Healed::default();
    healed.heal(left, Reach::None);
    healed
}

impl Healed {
    /// Everything that is not healed, in sentences.
    pub fn troubles(&self) -> impl Iterator<Item = &String> {
        self.failed.iter().chain(&self.in_use).chain(&self.doubtful)
    }

    fn heal(&mut self, seen: &LeftRecord, reach: Reach<'_>) {
        let lock = match seen.take() {
            Ok(Some(lock)) => lock,
            Ok(None) => {
                self.in_use.push(in_use(&seen.record));
                // It may stay suspended for long, and will find its stores up when it resumes.
                if reach.includes(&seen.record) && is_suspended(&seen.record) {
                    self.start_stores(seen, Whereabouts::Here);
                }
                return;
            }
            Err(failure) => return self.failed.push(failure.to_string()),
        };
        // The tester may have settled the record since it was read.
        let Some(left) = &seen.again() else { return };
        let record = &left.record;
        let place = record.directory.display();
        let whereabouts = record.machine.whereabouts();
        let is_other_user = record.uid != nix::unistd::geteuid().as_raw();
        if whereabouts == Whereabouts::Elsewhere || is_other_user {
            self.doubtful.push(format!(
                "skipped {place}: {} was written on another machine or by another user; run heal \
                 there, or remove that directory",
                left.folder.display()
            ));
            return;
        }
        let before = (self.failed.len(), self.doubtful.len());
        self.resume(left);
        let mut changed = record.clone();
        // A frozen process heeds no signal.
        record.groups.iter().for_each(|group| cgroups::release(group));
        changed.started.retain(|started| self.is_left(started, whereabouts, left));
        changed.groups = self.remove_groups(left);
        changed.mounts = self.unmount(left);
        if reach.includes(record) {
            self.heal_attached(left, whereabouts, &mut changed);
        } else if record.attached.is_some() || !record.killed.is_empty() || !record.hosts.is_empty()
        {
            self.out_of_reach.push(format!(
                "the run of {place} left changes on an attached cluster: the next run on it undoes \
                 them, as does `jepsen-tikv heal`"
            ));
        }
        let noted = match (changed.is_settled()
            && before == (self.failed.len(), self.doubtful.len()))
            && !(record.keeps && record.directory.exists())
        {
            true => left.remove(&lock),
            false if changed == *record => Ok(()),
            false => changed.write(&left.folder),
        };
        self.failed.extend(noted.err().map(|failure| failure.to_string()));
    }

    /// Undoes the faults and changes on an attached cluster, and removes them from `changed`.
    fn heal_attached(
        &mut self,
        left: &LeftRecord,
        whereabouts: Whereabouts,
        changed: &mut TesterRecord,
    ) {
        changed.hosts = self.undo_on_hosts(left);
        changed.killed = self.start_stores(left, whereabouts);
        let mut reached = left.record.hosts.iter().filter(|host| !changed.hosts.contains(host));
        let had_faults = reached.any(|host| host.login.host != THIS_MACHINE);
        if let Some(undo) = &left.record.attached
            && self.put_back(undo, left, had_faults)
        {
            changed.attached = None;
        }
    }

    /// Undoes the faults that the hosts' timers have not undone yet. Returns the hosts that are left.
    fn undo_on_hosts(&mut self, left: &LeftRecord) -> Vec<RecordedHost> {
        let (hosts, place) = (&left.record.hosts, left.record.directory.display());
        let mut kept = Vec::new();
        let directory = left.record.commands_directory();
        for (host, undone) in hosts.iter().zip(in_parallel(hosts, |host| host.undo(directory))) {
            match undone {
                Ok(done) => self
                    .done
                    .extend(done.into_iter().map(|it| format!("{it}, left by the run of {place}"))),
                Err(why) => {
                    self.failed.push(format!(
                        "could not undo the faults on {why}; if that host no longer exists, remove {}",
                        left.folder.display()
                    ));
                    kept.push(host.clone());
                }
            }
        }
        kept
    }

    /// Removes the control groups of ended processes. Returns those that are left.
    fn remove_groups(&mut self, left: &LeftRecord) -> Vec<PathBuf> {
        let there = left.record.groups.iter().filter(|group| group.exists());
        let (removed, kept): (Vec<_>, Vec<_>) = there
            .map(|group| (group, cgroups::remove(group)))
            .partition(|(_, removed)| removed.is_ok());
        if !removed.is_empty() {
            let (count, place) = (removed.len(), left.record.directory.display());
            let noun = if count == 1 { "group" } else { "groups" };
            self.done.push(format!("removed {count} control {noun}, left by the run of {place}"));
        }
        for (group, why) in kept.iter().filter_map(|(group, it)| Some((group, it.as_ref().err()?)))
        {
            let group = group.display();
            self.failed.push(format!("could not remove the control group {group}: {why}"));
        }
        kept.into_iter().map(|(group, _)| group.clone()).collect()
    }

    /// Unmounts the small disks of ended stores. Returns those that are left.
    fn unmount(&mut self, left: &LeftRecord) -> Vec<PathBuf> {
        let (mut kept, place) = (Vec::new(), left.record.directory.display());
        for directory in left.record.mounts.iter().filter(|it| small_disks::is_mounted(it)) {
            let shown = directory.display();
            match small_disks::unmount(directory) {
                Ok(()) => self.done.push(format!("unmounted {shown}, left by the run of {place}")),
                Err(why) => {
                    self.failed.push(format!("could not unmount {shown}: {why}"));
                    kept.push(directory.clone());
                }
            }
        }
        kept
    }

    fn resume(&mut self, left: &LeftRecord) {
        let (journal, place) = (left.journal(), left.record.directory.display());
        if !journal.exists() {
            return;
        }
        let report =
            match crate::faults::pauses::journal::heal(&journal, Some(&left.record.machine)) {
                Ok(report) => report,
                Err(error) => return self.failed.push(error.to_string()),
            };
        let resumed = report.resumed.iter();
        self.done
            .extend(resumed.map(|it| format!("resumed {it}, left paused by the run of {place}")));
        let failed = report.failed.iter();
        self.failed.extend(failed.map(|(it, why)| format!("could not resume {it}: {why}")));
        self.failed.extend(report.malformed.into_iter().map(|line| {
            format!("{line}; the readable entries were processed; inspect the file, then remove it")
        }));
        self.doubtful.extend(report.doubtful.iter().map(|(it, why)| {
            let pid = it.pid;
            format!(
                "{it} was not resumed, since {why}; if it is the one that the run of {place} paused: kill -CONT {pid}"
            )
        }));
        if report.tester_lives.is_some() {
            self.in_use.push(in_use(&left.record));
        }
    }

    /// Starts the stores that the user's command has killed. Returns those that are left.
    fn start_stores(&mut self, left: &LeftRecord, whereabouts: Whereabouts) -> Vec<KilledStore> {
        let stores = &left.record.killed;
        let place = left.record.directory.display();
        if whereabouts == Whereabouts::OtherContainer {
            self.doubtful.extend(stores.iter().map(|KilledStore { store, .. }| {
                format!(
                    "store-{store} was not restarted, since the run of {place} was in another \
                     container: its start command is in {}",
                    left.folder.join("record.json").display()
                )
            }));
            return stores.clone();
        }
        let directory = left.record.commands_directory();
        let results = in_parallel(stores, |killed| killed.start(directory));
        let mut kept = Vec::new();
        for (killed, started) in stores.iter().zip(results) {
            let store = killed.store;
            match started {
                Ok(true) => self
                    .done
                    .push(format!("restarted store-{store}, left killed by the run of {place}")),
                Ok(false) => {}
                Err(why) => {
                    self.failed.push(format!("could not restart store-{store}: {why}"));
                    kept.push(KilledStore { pending: None, ..killed.clone() });
                }
            }
        }
        kept
    }

    /// Undoes the changes of a killed tester to a cluster that somebody else started. Returns true
    /// on success.
    fn put_back(&mut self, undo: &Undo, left: &LeftRecord, had_faults: bool) -> bool {
        let place = left.record.directory.display();
        let patience = if had_faults { PD_ELECTS_WITHIN } else { PD_ANSWERS_WITHIN };
        let carried_out = tokio::runtime::Runtime::new()
            .map_err(UnderTestError::System)
            .and_then(|runtime| runtime.block_on(undo.carry_out(patience)));
        match carried_out {
            Ok(done) => {
                self.done
                    .extend(done.into_iter().map(|it| format!("{it}, left by the run of {place}")));
                true
            }
            Err(failure) => {
                self.failed.push(format!(
                    "{failure}; if that cluster no longer exists, remove {}",
                    left.folder.display()
                ));
                false
            }
        }
    }

    /// Ends a process that a tester left running. Returns true if something of it is left.
    fn is_left(&mut self, started: &Started, whereabouts: Whereabouts, left: &LeftRecord) -> bool {
        let place = left.record.directory.display();
        if whereabouts == Whereabouts::EarlierBoot {
            return false;
        }
        let mut found = if started.leads_group { started.process.group() } else { Vec::new() };
        if started.process.state() != ProcessState::Gone && !found.contains(&started.process) {
            found.push(started.process.clone());
        }
        found.retain(|process| process.state() != ProcessState::Gone);
        let mut any_left = false;
        for process in found {
            let name = &started.name;
            let doubt = match whereabouts {
                Whereabouts::Here => doubt(&process, started),
                _ => Some("it ran in another container".into()),
            };
            if let Some(doubt) = doubt {
                // A process that is ending with its tester has no program any more.
                let is_gone = |state| state == ProcessState::Gone;
                if process.doubt().is_some() && is_gone(process.await_state(is_gone, GONE_WITHIN)) {
                    continue;
                }
                let pid = process.pid;
                self.doubtful.push(format!(
                    "{name} ({process}) was not killed, since {doubt}; if it is the one that the \
                     run of {place} started: kill -KILL {pid}"
                ));
                any_left = true;
                continue;
            }
            let sent = process.signal(Signal::SIGKILL);
            let state = process.await_state(|state| state == ProcessState::Gone, GONE_WITHIN);
            if state == ProcessState::Gone {
                self.done
                    .push(format!("killed {name} ({process}), left running by the run of {place}"));
            } else {
                self.failed.push(format!("could not kill {name} ({process}): {sent:?}"));
                any_left = true;
            }
        }
        any_left
    }
}

/// Returns true if a signal has stopped the record's tester, which is this user's on this machine.
fn is_suspended(record: &TesterRecord) -> bool {
    record.machine.whereabouts() == Whereabouts::Here
        && record.uid == nix::unistd::geteuid().as_raw()
        && record.tester.state() == ProcessState::Paused
}

/// The sentence about a record whose writer lives: a tester, or the supervisor of a cluster.
fn in_use(record: &TesterRecord) -> String {
    let (directory, process) = (&record.directory, &record.tester);
    let place = directory.display();
    if !record.keeps {
        return format!("skipped {place}: its tester, {process}, is running");
    }
    let tag = directory.file_name().unwrap_or_default().to_string_lossy();
    format!("skipped {place}: the supervisor of the cluster {tag}, {process}, is running")
}

/// The reason to doubt that a tester of this user started the process, or None.
fn doubt(process: &ProcessIdentity, started: &Started) -> Option<String> {
    let us = nix::unistd::geteuid().as_raw();
    match process.owner() {
        Some(owner) if owner == us => {}
        Some(owner) => return Some(format!("it belongs to user {owner}, not {us}")),
        None => return Some("its owner cannot be determined".into()),
    }
    // Other members of a process group are known by their group.
    if process.pid == started.process.pid { started.process.doubt() } else { None }
}
