//! The calls, routes, settings and thread pools that each subject needs.

use super::Subject;
use crate::faults::churn::scheduling::needed_settings;
use nemesis::Pool;
use plan::workload::read_paths::ReadPath;

/// One thing that a build may lack. Asking for it changes no data.
#[derive(Debug, Clone, Copy)]
pub(super) enum Need {
    /// A store's call that only reads, and so can be made with an empty request.
    Query(&'static str),
    /// Another call of a store, whose request is one message.
    Call(&'static str),
    StatusPage(&'static str),
    PdCall(&'static str),
    PdPage(&'static str),
    /// A key of the section `schedule`.
    PdSetting(&'static str),
    Operator(&'static str),
    /// A scheduler that PD does not add without arguments.
    Scheduler(&'static str),
    /// PD accepts this GC safe point, or has a later one. 0 only tries the call. 1 also shows that
    /// it advances, but switches on the stores' compaction filters.
    SafePoint(u64),
    Threads(Pool),
}

use Need::{
    Call, Operator, PdCall, PdPage, PdSetting, Query, SafePoint, Scheduler, StatusPage, Threads,
};

const COMPACT: Need = Call("/debugpb.Debug/Compact");
const BACKUP: [Need; 3] = [
    Call("/backup.Backup/backup"),
    Call("/import_sstpb.ImportSST/Download"),
    Call("/import_sstpb.ImportSST/MultiIngest"),
];

pub(super) fn of(subject: &Subject) -> Vec<Need> {
    match subject {
        Subject::Gc => vec![SafePoint(0)],
        Subject::EpisodeGc => vec![SafePoint(1), COMPACT],
        Subject::SafeTs => vec![Query("/debugpb.Debug/GetRegionReadProgress")],
        Subject::RawSteps => {
            [BACKUP, [SafePoint(0), COMPACT, Call("/import_sstpb.ImportSST/Compact")]].concat()
        }
        Subject::Audit | Subject::AuditedCensus => {
            vec![Query("/debugpb.Debug/GetAllRegionsInStore"), StatusPage("region/0")]
        }
        Subject::AuditedWatermark => vec![Query("/tikvpb.Tikv/GetStoreSafeTS")],
        Subject::AuditedRepair => vec![Operator("remove-peer"), Operator("add-peer")],
        Subject::AuditedEviction => vec![Scheduler("evict-leader-scheduler")],
        Subject::Churn => needed_settings().map(PdSetting).collect(),
        Subject::RegionChanges => vec![
            Operator("transfer-leader"),
            Operator("transfer-peer"),
            Operator("transfer-region"),
            Operator("add-peer"),
            Operator("add-learner"),
            Operator("remove-peer"),
            Operator("split-region"),
            Operator("merge-region"),
            PdPage("checker/joint-state"),
            PdSetting("replica-schedule-limit"),
        ],
        Subject::ReadPath(path) => of_path(*path),
        Subject::Stalls(pool) => vec![Threads(*pool)],
        // The program lists its keys, so no server is asked.
        Subject::Setting(_) | Subject::StressGroup(_) => Vec::new(),
    }
}

fn of_path(path: ReadPath) -> Vec<Need> {
    match path {
        ReadPath::Backup => BACKUP.into(),
        ReadPath::LogBackup => vec![
            Call("/logbackup.LogBackup/FlushNow"),
            Call("/logbackup.LogBackup/GetLastFlushTSOfRegion"),
            Call("/import_sstpb.ImportSST/Apply"),
            PdCall("/meta_storagepb.MetaStorage/Put"),
        ],
        ReadPath::Flashback => vec![
            Call("/tikvpb.Tikv/KvPrepareFlashbackToVersion"),
            Call("/tikvpb.Tikv/KvFlashbackToVersion"),
        ],
        // The list of cached regions is not asked for here, because it can crash a store.
        ReadPath::MemoryEngine => vec![PdPage("config/region-label/rules")],
        ReadPath::Diagnostics => vec![
            Call("/debugpb.Debug/ScanMvcc"),
            Call("/debugpb.Debug/RegionInfo"),
            Call("/debugpb.Debug/RegionSize"),
            Call("/debugpb.Debug/GetRegionProperties"),
            Call("/tikvpb.Tikv/MvccGetByStartTs"),
        ],
        ReadPath::Coprocessor => vec![Call("/tikvpb.Tikv/Coprocessor")],
    }
}
