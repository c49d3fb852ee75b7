//! The kind and text of the event for each step of a fault.

use crate::timeline::{Kind, units::cut};
use histories::{FaultEvent, FaultStep as Step, StepKind, fault::field};

/// Returns a predicate if the event has a store, and otherwise a whole clause.
pub(super) fn of_step(line: &FaultEvent, has_store: bool) -> (Kind, String) {
    let plain = |kind, text: &str| (kind, text.to_owned());
    let member = line.get(field::MEMBER);
    let pd = |verb| (Kind::Pd, format!("{} was {verb}", member.as_deref().map_or("PD", cut)));
    let (kind, text) = match (&line.step, line.step.kind()) {
        (Step::Pause, _) => plain(Kind::Paused, "was paused"),
        (Step::Resume, _) if line.get(field::CLOCK_STOPPED_MS).is_some() => {
            plain(Kind::Resumed, "was resumed, and its clock had stood still")
        }
        (Step::Resume, _) => plain(Kind::Resumed, "was resumed"),
        (Step::StartFreeze, _) if has_store => plain(Kind::Paused, "was frozen"),
        (Step::StopFreeze, _) if has_store => plain(Kind::Resumed, "was thawed"),
        (Step::Kill, _) => plain(Kind::Killed, "was killed"),
        (Step::DiskError, _) => plain(Kind::Killed, "exited on a disk error"),
        (Step::PowerFailure, _) => plain(Kind::Killed, "lost power"),
        (Step::Start, _) => plain(Kind::Restarted, "was restarted"),
        (Step::PausePd, _) => pd("paused"),
        (Step::ResumePd, _) => pd("resumed"),
        (Step::KillPd, _) => pd("killed"),
        (Step::StartPd, _) => pd("restarted"),
        (Step::StartAbandoning, _) => plain(Kind::Disturbed, "clients began to abandon commits"),
        (Step::StopAbandoning, _) => plain(Kind::Restored, "clients finished their commits again"),
        (Step::StartBackupFault, _) => plain(Kind::Disturbed, "the log backup was interrupted"),
        (Step::StopBackupFault, _) => plain(Kind::Restored, "the fault of the log backup ended"),
        (Step::StartChurn, _) => plain(Kind::Disturbed, "PD began to shuffle regions"),
        (Step::StopChurn, _) => plain(Kind::Restored, "PD stopped shuffling regions"),
        (_, StepKind::AsksPd) => {
            let request = request(line).unwrap_or_else(|| format!("run {}", line.step.name()));
            (Kind::Requested, format!("PD was asked to {request}"))
        }
        (_, kind) => {
            let kind = if kind == StepKind::Restores { Kind::Restored } else { Kind::Disturbed };
            let subject = if has_store { "" } else { "the cluster " };
            (kind, format!("{subject}{}", disturbance(line)))
        }
    };
    match line.get(field::NAME).filter(|it| it != "stall") {
        Some(name) => (kind, format!("{text} ({})", cut(&line.shown_name(name)))),
        None => (kind, text),
    }
}

fn request(line: &FaultEvent) -> Option<String> {
    let (region, from, to) = (line.get(field::REGION), line.get(field::FROM), line.get(field::TO));
    Some(match line.step {
        Step::TransferLeader => format!("make store-{} leader", to?),
        Step::MoveReplica if from.is_none() => format!("add a replica on store-{}", to?),
        Step::MoveReplica if from == to => format!("remove the replica on store-{}", from?),
        Step::MoveReplica => format!("move a replica from store-{} to store-{}", from?, to?),
        Step::MaxReplicas => format!("go from {} to {} replicas", from?, to?),
        Step::Split => format!("split region {}", region?),
        Step::Merge => format!("merge region {} into region {}", region?, line.get(field::INTO)?),
        Step::TransferPdLeader => "change its own leader".to_owned(),
        _ => return None,
    })
}

fn disturbance(line: &FaultEvent) -> String {
    if let Some(failpoint) = line.get(field::FAILPOINT) {
        return format!("had the failpoint {} set", cut(&failpoint));
    }
    if let Some(pool) = line.value()["pool"].as_str() {
        let verb = if line.step.kind() == StepKind::Restores { "released" } else { "stalled" };
        return format!("had its {} threads {verb}", cut(pool));
    }
    if let Some(operation) = line.get(field::OPERATION) {
        return format!("began the operation {}", cut(&operation));
    }
    let text = match line.step {
        Step::StartPartition => "was partitioned",
        Step::StopPartition => "was reconnected",
        Step::StartDelay => "had messages delayed",
        Step::StartLoss => "began to lose messages",
        Step::StartSlowNetwork => "had its bandwidth limited",
        Step::StopDelay | Step::StopLoss | Step::StopSlowNetwork => "had its network restored",
        Step::StartSlowDisk => "had a disk slowed",
        Step::StartHungDisk => "had a disk hang",
        Step::StartDiskFull => "had a disk filled",
        Step::StartFlipBit => "had a bit flipped in its disk reads",
        Step::StopSlowDisk | Step::StopHungDisk | Step::StopDiskFull | Step::StopFlipBit => {
            "had its disk restored"
        }
        Step::StartClockSkew => "had a clock skewed",
        Step::StartClockJump => "had a wall clock jump",
        Step::StopClockSkew | Step::StopClockJump => "had its clock restored",
        Step::StartCpuPressure => "had its CPU time limited",
        Step::StartMemoryPressure => "had its memory limited",
        Step::StopCpuPressure | Step::StopMemoryPressure => "had its limit removed",
        Step::StopFailpoint => "had its failpoint removed",
        Step::StopOperation => "was completing the operation",
        _ => return format!("underwent {}", line.step.name()),
    };
    text.to_owned()
}
