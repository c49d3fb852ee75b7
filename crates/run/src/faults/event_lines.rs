//! Readable lines for the begin, the effect and the healing of a fault.
//!
//! In: the nemesis's events as they are recorded. Out: lines with the time since the run's start,
//! as in its history: `16.1 s  paused store-4 (leader of region 13)`. It decides nothing.

use histories::{
    FaultEvent, FaultStep, StepKind, What,
    cluster_sample::ProcessWord,
    fault::field::{self, Cut, NetworkPlace, StoreRole, StoreSaid},
};
use nemesis::{BackupFault, clock_off, clock_pace};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use text::words::seconds;

/// Formats the lines.
#[derive(Debug, Default)]
pub struct EventLines {
    /// Steps that began, by fault and step.
    begun: Mutex<BTreeMap<(Option<u64>, FaultStep), Begun>>,
    /// The stores that a fault affects, by fault: its last step does not name them.
    affected: Mutex<BTreeMap<Option<u64>, String>>,
}

/// A step that began, with its time.
type Begun = (u64, FaultEvent);

impl EventLines {
    /// Returns the line for an event, or None if the event has no line.
    pub fn observe(&self, at_ns: u64, what: &What) -> Option<String> {
        let mut begun = self.begun.lock();
        match what {
            What::FaultInvoke(invoked) => {
                let fault = invoked.get(field::FAULT);
                if !invoked.stores().is_empty() {
                    self.affected.lock().insert(fault, names(invoked));
                }
                begun.insert((fault, invoked.step.clone()), (at_ns, invoked.clone()));
                None
            }
            What::FaultComplete(seen) => {
                let step = (seen.get(field::FAULT), seen.step.clone());
                let (begun_ns, invoked) = begun.remove(&step)?;
                let stores = seen.stores();
                let signalled = stores.iter().filter_map(|store| store.signalled_ns);
                let signal_ns = if has_begin(&seen.step) { begun_ns } else { at_ns };
                let at_ns = signalled.min().unwrap_or(signal_ns);
                let affected = self.affected.lock().get(&step.0).cloned().unwrap_or_default();
                let line = sentence(&invoked, seen, &affected)?;
                Some(format!("{:.1} s  {line}", at_ns as f64 / 1e9))
            }
            _ => None,
        }
    }
}

/// Returns true for steps whose line has the time of their begin rather than of their end. A
/// process that is started again runs from the end on.
fn has_begin(step: &FaultStep) -> bool {
    let kind = step.kind();
    kind.is_on_stores() && *step != FaultStep::Start
        || kind == StepKind::Disturbs
        || *step == FaultStep::ResumePd
}

/// Returns the line for a disk that is filled.
fn full_disk(invoked: &FaultEvent) -> String {
    let almost = if invoked.get(field::ALMOST) == Some(true) { "almost " } else { "" };
    format!("the disk of {} is {almost}full", hurt(invoked))
}

/// Returns the line for a failpoint that is set.
fn failpoint(invoked: &FaultEvent) -> Option<String> {
    let delay = invoked.get(field::DELAY_MS_MAX);
    let effect = delay.map_or_else(|| "crash".to_owned(), |ms| format!("wait {ms} ms"));
    Some(format!("set {} to {effect} at {}", hurt(invoked), invoked.get(field::FAILPOINT)?))
}

/// Returns the line for an operation that begins.
fn operation(invoked: &FaultEvent) -> Option<String> {
    let store = if invoked.stores().is_empty() { "a store".to_owned() } else { names(invoked) };
    Some(format!("began to {} {store}", invoked.get(field::OPERATION)?))
}

/// Returns the line for a fault of the log backup that begins.
fn backup_fault(action: nemesis::Verb) -> Option<&'static str> {
    let nemesis::Verb::LogBackup(fault) = action else { return None };
    Some(match fault {
        BackupFault::StorageError => "the storage of the log backup fails",
        BackupFault::StorageHang => "the storage of the log backup hangs",
        BackupFault::Pause => "paused the log backup",
        BackupFault::Restart => "stopped the log backup",
    })
}

/// Returns the line for a restart. The lack of an error does not show that a store runs: the final
/// healing has none for a store that has already failed to start.
fn restart(servers: &str, seen: &FaultEvent) -> String {
    let all_run = seen.stores().iter().all(|it| it.state == Some(ProcessWord::Running));
    match seen.get(field::ERROR) {
        Some(error) => format!("could not restart {servers}: {error}"),
        None if all_run => format!("restarted {servers}"),
        None => format!("tried to restart {servers}"),
    }
}

/// Returns a step in words. `affected` names the stores of its fault.
#[expect(clippy::too_many_lines, reason = "one arm for each step")]
fn sentence(invoked: &FaultEvent, seen: &FaultEvent, affected: &str) -> Option<String> {
    let affected = if affected.is_empty() { "PD" } else { affected };
    let region = invoked.get(field::REGION);
    let aimed = crate::faults::aimed_lines::sentence(invoked);
    let fault = invoked.get(field::NAME).and_then(|it| nemesis::Fault::named(&it));
    let deletes_pods = fault.is_some_and(|it| it.action == nemesis::Verb::DeletePod);
    let stalled = invoked.value()["pool"].as_str();
    let said = match invoked.step {
        _ if aimed.is_some() => aimed?,
        FaultStep::Pause => format!("paused {}", hurt(invoked)),
        FaultStep::Kill if deletes_pods => format!("deleted the pod of {}", hurt(invoked)),
        FaultStep::KillPd if deletes_pods => format!("deleted the pod of {}", of(invoked)),
        FaultStep::Kill => format!("killed {}", hurt(invoked)),
        FaultStep::DiskError => {
            let errors = seen.get(field::CHANGED).map_or_else(String::new, |it| format!(": {it}"));
            format!("injected disk errors on {}{errors}", hurt(invoked))
        }
        FaultStep::PowerFailure => {
            let lost = seen.get(field::CHANGED);
            let lost = lost.unwrap_or_else(|| "everything was synced".to_owned());
            format!("cut the power of {}: {lost}", hurt(invoked))
        }
        FaultStep::Resume if let Some(ms) = seen.get(field::CLOCK_STOPPED_MS) => {
            format!("resumed {}, whose clock stood still for {}", names(invoked), seconds(ms))
        }
        FaultStep::Resume => format!("resumed {}", names(invoked)),
        FaultStep::Start => return Some(restart(&names(invoked), seen)),
        FaultStep::PausePd => format!("paused {}", of(invoked)),
        FaultStep::ResumePd => "resumed PD".to_owned(),
        FaultStep::KillPd => format!("killed {}", of(invoked)),
        FaultStep::StartPd => return Some(restart("PD", seen)),
        FaultStep::StartPartition => cuts(invoked),
        FaultStep::StopPartition => ended("healed the network", seen) + &new_leaders(seen),
        FaultStep::StartDelay => {
            let ms_max = invoked.get(field::DELAY_MS_MAX)?;
            format!("delayed messages between stores by up to {ms_max} ms")
        }
        FaultStep::StopDelay => ended("messages are no longer delayed", seen),
        FaultStep::StartLoss => {
            let percent = invoked.get(field::LOST_PER_MILLE)? as f64 / 10.0;
            format!("dropping {percent:.1} % of the messages between stores")
        }
        FaultStep::StopLoss => ended("messages are no longer dropped", seen),
        FaultStep::StartSlowNetwork => {
            format!(
                "limited the bandwidth between stores to {} KiB/s",
                invoked.get(field::KIB_PER_S)?
            )
        }
        FaultStep::StopSlowNetwork => ended("the network is fast again", seen),
        FaultStep::StartSlowDisk => {
            let times = invoked.get(field::TIMES)?;
            format!("slowed the disk of {} by a factor of {times}", of(invoked))
        }
        FaultStep::StopSlowDisk => ended(&format!("the disk of {affected} is fast again"), seen),
        FaultStep::StartHungDisk => format!("the disk of {} hangs", of(invoked)),
        FaultStep::StopHungDisk => ended(&format!("the disk of {affected} responds again"), seen),
        FaultStep::StartDiskFull => full_disk(invoked),
        FaultStep::StopDiskFull => ended(&format!("the disk of {affected} has space again"), seen),
        FaultStep::StartFlipBit => format!("flipped a bit in the disk reads of {}", hurt(invoked)),
        FaultStep::StopFlipBit => {
            ended(&format!("the disk reads of {affected} are correct again"), seen)
        }
        FaultStep::StartFreeze => format!("froze {}", hurt(invoked)),
        FaultStep::StopFreeze => ended("thawed the store", seen),
        FaultStep::StartCpuPressure if let Some(pool) = stalled => {
            format!("stalled {pool} on {} for {} ms", hurt(invoked), invoked.get(field::LENGTH_MS)?)
        }
        FaultStep::StopCpuPressure if stalled.is_some() => match seen.get(field::TOUCHED) {
            Some(_) => return None,
            None => format!("the stall of {affected} had no effect"),
        },
        FaultStep::StartCpuPressure => {
            let percent = invoked.get(field::PERCENT)?;
            format!("set a CPU limit of {percent} % on {}", hurt(invoked))
        }
        FaultStep::StopCpuPressure => ended("removed the CPU limit", seen),
        FaultStep::StartMemoryPressure => format!("limited the memory of {}", hurt(invoked)),
        FaultStep::StartFailpoint => failpoint(invoked)?,
        FaultStep::StopFailpoint => ended("removed the failpoint", seen),
        FaultStep::StartOperation => operation(invoked)?,
        FaultStep::StopOperation => {
            seen.get(field::TOUCHED).unwrap_or_else(|| "the operation had no effect".to_owned())
        }
        FaultStep::StartBackupFault => backup_fault(fault?.action)?.to_owned(),
        FaultStep::StopBackupFault => ended("ended the fault of the log backup", seen),
        FaultStep::StartAbandoning => "clients stop between the phases of a commit".to_owned(),
        FaultStep::StopAbandoning => ended("clients finish their commits again", seen),
        FaultStep::StopMemoryPressure => ended("removed the memory limit", seen),
        FaultStep::StartClockSkew => {
            let (hurt, off_ms) = (hurt(invoked), invoked.get(field::WALL_OFFSET_MS)?);
            if let Some(drift_ppm) = invoked.get(field::WALL_DRIFT_PPM) {
                let pace = clock_pace(drift_ppm);
                let off = if off_ms == 0 { String::new() } else { clock_off(off_ms) + " and " };
                format!("the wall clock of {hurt} is {off}{pace}, its monotonic clocks are correct")
            } else {
                let pace = clock_pace(invoked.get(field::DRIFT_PPM)?);
                format!("the clock of {hurt} runs {pace}, wall clock {}", clock_off(off_ms))
            }
        }
        FaultStep::StopClockSkew => ended("restored the clock", seen),
        FaultStep::StartClockJump => {
            let offset_ms = invoked.get(field::WALL_OFFSET_MS)?;
            format!("set the wall clock of {} {}", of(invoked), clock_off(offset_ms))
        }
        FaultStep::StopClockJump => ended("restored the wall clock", seen),
        FaultStep::LeaderMoved => {
            let regions = seen.regions();
            format!("store-{} leads region {}", regions.first()?.leader_after?, region?)
        }
        FaultStep::TransferLeader
        | FaultStep::TransferPdLeader
        | FaultStep::MoveReplica
        | FaultStep::Split
        | FaultStep::Merge
        | FaultStep::MaxReplicas => change_by_pd(invoked, seen)?,
        FaultStep::StartChurn => "began churn: regions move, merge and split at random".to_owned(),
        FaultStep::StopChurn => ended("ended churn", seen),
        _ => match invoked.step.kind() {
            StepKind::Disturbs => format!("{} on {}", invoked.step.name(), of(invoked)),
            StepKind::Restores => ended(invoked.step.name(), seen),
            // Observations print their own lines.
            _ => return None,
        },
    };
    Some(match seen.get(field::ERROR) {
        Some(error) => format!("{said}: failed: {error}"),
        None => said,
    })
}

/// Returns the sentence about a change that PD was asked for.
fn change_by_pd(invoked: &FaultEvent, seen: &FaultEvent) -> Option<String> {
    let region = invoked.get(field::REGION);
    let said = match invoked.step {
        FaultStep::TransferLeader => {
            let regions = seen.regions();
            let change = regions.iter().find(|it| it.region == region);
            let destination = (invoked.get(field::TO), region);
            match (destination, change.and_then(|it| it.leader_after)) {
                ((Some(to), Some(region)), Some(after)) if after != to => {
                    format!(
                        "leader transfer of region {region} to store-{to} had no effect: store-{after} still leads"
                    )
                }
                ((Some(to), Some(region)), None) if seen.get(field::ERROR).is_some() => {
                    format!("leader transfer of region {region} to store-{to}")
                }
                ((Some(to), Some(region)), _) => {
                    format!("store-{to} leads region {region}, as requested")
                }
                _ => return None,
            }
        }
        FaultStep::TransferPdLeader => match seen.get(field::CHANGED) {
            Some(changed) => changed,
            None => "PD leader transfer had no effect".to_owned(),
        },
        FaultStep::MoveReplica => match seen.get(field::CHANGED) {
            Some(changed) => changed,
            None => format!("replica move in region {} had no effect", region?),
        },
        FaultStep::Merge => match seen.get(field::CHANGED) {
            Some(changed) => changed,
            None => format!(
                "merge of region {} into region {} had no effect",
                region?,
                invoked.get(field::INTO)?
            ),
        },
        FaultStep::Split => {
            let before = seen.get(field::COUNT_BEFORE)?;
            let after = seen.get(field::COUNT_AFTER)?;
            if after > before {
                format!("split region {}: {after} regions now", region?)
            } else {
                format!("split of region {} had no effect", region?)
            }
        }
        FaultStep::MaxReplicas => {
            let (from, to) = (invoked.get(field::FROM)?, invoked.get(field::TO)?);
            format!("changed replicas per region from {from} to {to}")
        }
        _ => return None,
    };
    Some(said)
}

fn names(invoked: &FaultEvent) -> String {
    enumerated(&named(invoked.stores().into_iter().filter_map(|store| store.id).collect()))
}

/// Returns the names of stores; three and more in a row are a range, as in `stores 1–6`.
fn named(ids: BTreeSet<u64>) -> Vec<String> {
    let ids: Vec<u64> = ids.into_iter().collect();
    let in_a_row = ids.chunk_by(|one, next| next - one == 1);
    let names = in_a_row.flat_map(|row| match row {
        [first, _, .., last] if row.len() > 2 => vec![format!("stores {first}–{last}")],
        few => few.iter().map(|id| format!("store-{id}")).collect(),
    });
    names.collect()
}

/// The process of a step, with its role in the region: a step without stores is of PD.
fn of(invoked: &FaultEvent) -> String {
    let pd = || invoked.get(field::MEMBER).unwrap_or_else(|| "PD".to_owned());
    if invoked.stores().is_empty() { pd() } else { hurt(invoked) }
}

fn enumerated(names: &[String]) -> String {
    match names {
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        names => names.concat(),
    }
}

/// The end of a disturbance with its effect. The report has its details, as the ways that were cut.
fn ended(said: &str, seen: &FaultEvent) -> String {
    match seen.get(field::TOUCHED) {
        Some(touched) => {
            let brief = touched.split(": ").next().and_then(|it| it.split(", its ").next());
            format!("{said}: {}", brief.unwrap_or_default())
        }
        None if seen.get(field::ERROR).is_some() => said.to_owned(),
        None => format!("{said}; it had no effect"),
    }
}

/// The leaders that changed meanwhile, behind the end of a disturbance; empty if none did.
fn new_leaders(seen: &FaultEvent) -> String {
    let changes = seen.regions().into_iter();
    let moved = changes.filter(|it| it.leader_before != it.leader_after);
    let moved = moved.filter_map(|it| Some((it.leader_after?, it.region?)));
    let said = moved.map(|(store, region)| format!("; store-{store} leads region {region}"));
    said.collect::<Vec<_>>().concat()
}

/// The number that stands for PD among those of stores; its members are just below.
const PD: u64 = u64::MAX;

/// The cut connections: two sides where there are two, otherwise pair by pair.
fn cuts(invoked: &FaultEvent) -> String {
    // Senders with the same unreachable receivers are on one side.
    let mut unreachable: BTreeMap<u64, BTreeSet<u64>> = BTreeMap::new();
    // PDs are last in a list, and no store has the number 0.
    let number = |place| match place {
        NetworkPlace::Client => 0,
        NetworkPlace::Store(id) => id,
        NetworkPlace::Member(member) => PD - u64::from(member),
        NetworkPlace::Pd => PD,
    };
    let mut pairs = BTreeSet::new();
    for Cut(from, to) in invoked.get(field::CUTS).into_iter().flatten() {
        let (from, to) = (number(from), number(to));
        unreachable.entry(from).or_default().insert(to);
        pairs.insert((from, to));
    }
    let mut sides: BTreeMap<BTreeSet<u64>, BTreeSet<u64>> = BTreeMap::new();
    for (from, to) in unreachable {
        sides.entry(to).or_default().insert(from);
    }
    let named = |places: &BTreeSet<u64>| {
        let first_pd = PD - u64::from(u32::MAX);
        let client = places.contains(&0).then(|| "one client".to_owned());
        let stores = named(places.range(1..first_pd).copied().collect());
        let pds = places.range(first_pd..).rev().map(|place| match PD - place {
            0 => "PD".to_owned(),
            member => format!("pd{member}"),
        });
        enumerated(&client.into_iter().chain(stores).chain(pds).collect::<Vec<_>>())
    };
    match sides.iter().collect::<Vec<_>>().as_slice() {
        [(to, from)] => format!("blocked traffic from {} to {}", named(from), named(to)),
        [(to, from), (back, _)] if *from == *back => {
            let (few, many) = if from.len() <= to.len() { (from, to) } else { (to, from) };
            let is_cut = |store: &StoreSaid| few.iter().eq(store.id.iter());
            let leads = invoked.stores().iter().any(|it| is_leader(it) && is_cut(it));
            let region = invoked.get(field::REGION).filter(|_| leads);
            let role = region.map_or_else(String::new, |id| format!(" (leader of region {id})"));
            format!("cut {}{role} off from {}", named(few), named(many))
        }
        _ => {
            let both = pairs.iter().filter(|(a, b)| a < b && pairs.contains(&(*b, *a)));
            let both = both.map(|(a, b)| named(&[*a, *b].into()));
            let one = pairs.iter().filter(|(a, b)| !pairs.contains(&(*b, *a)));
            let one =
                one.map(|(a, b)| format!("{} to {}", named(&[*a].into()), named(&[*b].into())));
            format!("cut {}", both.chain(one).collect::<Vec<_>>().join(", "))
        }
    }
}

/// The stores that a step affects, with their role in the step's region.
fn hurt(invoked: &FaultEvent) -> String {
    let Some(region) = invoked.get(field::REGION) else { return names(invoked) };
    let stores = invoked.stores();
    let leader = stores.iter().find(|store| is_leader(store)).and_then(|store| store.id);
    match (leader, stores.len()) {
        (Some(_), 1) => format!("{} (leader of region {region})", names(invoked)),
        (Some(leader), _) => {
            format!("{} (store-{leader} is the leader of region {region})", names(invoked))
        }
        (None, _) if stores.iter().any(|it| it.role.is_none()) => names(invoked),
        (None, 1) => format!("{} (follower of region {region})", names(invoked)),
        (None, _) => format!("{} (followers of region {region})", names(invoked)),
    }
}

fn is_leader(store: &StoreSaid) -> bool {
    store.role == Some(StoreRole::Leader)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn line(f: &str, invoked: Value, seen: Value) -> Option<String> {
        let lines = EventLines::default();
        let (invoked, seen) = (
            What::FaultInvoke(FaultEvent::read(f, invoked)),
            What::FaultComplete(FaultEvent::read(f, seen)),
        );
        assert_eq!(lines.observe(16_080_000_000, &invoked), None);
        lines.observe(16_250_000_000, &seen)
    }

    #[test]
    fn each_step_is_a_line() {
        let leader = json!({ "fault": 0, "region": 13, "stores": [{ "id": 4, "role": "leader" }] });
        let two = json!({ "fault": 0, "region": 13, "stores": [{ "id": 1, "role": "follower" },
            { "id": 2, "role": "follower" }] });
        let done =
            json!({ "fault": 0, "stores": [{ "id": 4, "signalled_ns": 16_120_000_000_u64 }] });
        let moved = json!({ "fault": 0, "regions": [{ "region": 13, "leader_before": 4,
            "leader_after": 7 }] });
        for (f, invoked, seen, said) in [
            ("pause", &leader, &done, "16.1 s  paused store-4 (leader of region 13)"),
            ("resume", &leader, &done, "16.1 s  resumed store-4"),
            (
                "kill",
                &two,
                &json!({ "fault": 0 }),
                "16.1 s  killed store-1 and store-2 (followers of region 13)",
            ),
            ("pause-pd", &json!({}), &json!({}), "16.1 s  paused PD"),
            (
                "disk-error",
                &json!({ "stores": [{ "id": 2 }] }),
                &json!({ "changed": "3 reads failed" }),
                "16.1 s  injected disk errors on store-2: 3 reads failed",
            ),
            (
                "start-partition",
                &json!({ "cuts": [[2, 1], [1, 2], [2, "pd"], ["pd", 2]] }),
                &json!({}),
                "16.1 s  cut store-2 off from store-1 and PD",
            ),
            (
                "start-partition",
                &json!({ "cuts": [["pd1", 1], [1, "pd1"], ["pd1", 2], [2, "pd1"], ["pd1", 3],
                    [3, "pd1"], ["pd1", "pd2"], ["pd2", "pd1"], ["pd1", "pd3"], ["pd3", "pd1"]] }),
                &json!({}),
                "16.1 s  cut pd1 off from stores 1–3, pd2 and pd3",
            ),
            (
                "start-partition",
                &json!({ "cuts": [[4, 1], [1, 4], [4, "pd"], ["pd", 4]], "region": 13,
                    "stores": [{ "id": 4, "role": "leader" }] }),
                &json!({}),
                "16.1 s  cut store-4 (leader of region 13) off from store-1 and PD",
            ),
            (
                "start-partition",
                &json!({ "cuts": [["client", 4], [4, "client"]], "region": 13,
                    "stores": [{ "id": 4, "role": "leader" }] }),
                &json!({}),
                "16.1 s  cut store-4 (leader of region 13) off from one client",
            ),
            ("start-freeze", &leader, &done, "16.1 s  froze store-4 (leader of region 13)"),
            (
                "stop-partition",
                &json!({}),
                &json!({ "touched": "held back 7 bytes", "regions": [{ "region": 13,
                    "leader_before": 4, "leader_after": 7 }] }),
                "16.2 s  healed the network: held back 7 bytes; store-7 leads region 13",
            ),
            (
                "start-partition",
                &json!({ "cuts": [[2, 1], [2, 3], [2, "pd"]] }),
                &json!({}),
                "16.1 s  blocked traffic from store-2 to store-1, store-3 and PD",
            ),
            (
                "kill",
                &json!({ "stores": [{ "id": 3 }, { "id": 1 }, { "id": 2 }, { "id": 6 }] }),
                &json!({}),
                "16.1 s  killed stores 1–3 and store-6",
            ),
            (
                "start-partition",
                &json!({ "cuts": [[1, 3], [3, 1], [2, 4], [4, 2]] }),
                &json!({}),
                "16.1 s  cut store-1 and store-3, store-2 and store-4",
            ),
            (
                "stop-partition",
                &json!({}),
                &json!({ "touched": "held back 7 bytes" }),
                "16.2 s  healed the network: held back 7 bytes",
            ),
            (
                "stop-partition",
                &json!({}),
                &json!({}),
                "16.2 s  healed the network; it had no effect",
            ),
            ("leader-moved", &leader, &moved, "16.2 s  store-7 leads region 13"),
            (
                "start",
                &two,
                &json!({ "fault": 0, "error": "no" }),
                "16.2 s  could not restart store-1 and store-2: no",
            ),
        ] {
            assert_eq!(line(f, invoked.clone(), seen.clone()).as_deref(), Some(said));
        }
        assert_eq!(line("quiet", json!({}), json!({})), None);
    }

    #[test]
    fn a_line_tells_of_a_stopped_clock_and_of_a_backups_storage() {
        let (store, stopped) =
            (json!({ "stores": [{ "id": 4 }] }), json!({ "clock_stopped_ms": 3_200 }));
        assert_eq!(
            line("resume", store, stopped).as_deref(),
            Some("16.1 s  resumed store-4, whose clock stood still for 3.2 s")
        );
        let hang = json!({ "name": "hung-backup-storage" });
        assert_eq!(
            line("start-backup-fault", hang, json!({})).as_deref(),
            Some("16.1 s  the storage of the log backup hangs")
        );
    }

    #[test]
    fn a_store_is_restarted_only_if_it_was_seen_running() {
        let asked = json!({ "stores": [{ "id": 3 }] });
        let in_state = |state: &str| json!({ "stores": [{ "id": 3, "state": state }] });
        for (seen, said) in [
            (in_state("running"), "16.2 s  restarted store-3"),
            (in_state("gone"), "16.2 s  tried to restart store-3"),
            (asked.clone(), "16.2 s  tried to restart store-3"),
        ] {
            assert_eq!(line("start", asked.clone(), seen).as_deref(), Some(said));
        }
    }

    #[test]
    fn a_rejected_transfer_names_no_new_leader() {
        let (asked, seen) = (json!({ "region": 13, "to": 1 }), json!({ "error": "no" }));
        let said = line("transfer-leader", asked, seen).expect("a line");
        assert!(said.ends_with("leader transfer of region 13 to store-1: failed: no"), "{said}");
    }

    #[test]
    fn the_end_of_a_fault_names_its_stores_and_no_long_list() {
        let lines = EventLines::default();
        let line_of = |f: &str, invoked: Value, seen: Value| {
            lines.observe(0, &What::FaultInvoke(FaultEvent::read(f, invoked)));
            lines.observe(0, &What::FaultComplete(FaultEvent::read(f, seen)))
        };
        let disk = json!({ "fault": 3, "times": 40, "stores": [{ "id": 2 }] });
        assert_eq!(
            line_of("start-slow-disk", disk, json!({ "fault": 3 })).as_deref(),
            Some("0.0 s  slowed the disk of store-2 by a factor of 40")
        );
        let seen = json!({ "fault": 3, "touched": "6 operations took 40 times as long: fsync" });
        assert_eq!(
            line_of("stop-slow-disk", json!({ "fault": 3 }), seen).as_deref(),
            Some("0.0 s  the disk of store-2 is fast again: 6 operations took 40 times as long")
        );
    }
}
