//! The faults of a log backup need a run that has one.

use crate::{Plan, PlanError, workload::read_paths::ReadPath};
use nemesis::Family;

impl Plan {
    /// Rejects a fault of a log backup, named or listed, unless a task runs alongside the clients.
    pub(crate) fn check_backup_faults(&self) -> Result<(), PlanError> {
        let has_task = self.config.workload.read_paths.contains(&ReadPath::LogBackup)
            && self.traits().runs_workload();
        let named = self.configured_specs().into_iter().map(|spec| spec.fault);
        let mut faults = named.chain(self.faults.iter().map(|scheduled| scheduled.fault));
        match faults.find(|fault| fault.family() == Family::LogBackup) {
            Some(fault) if !has_task => Err(PlanError::Config(format!(
                "--nemesis {} needs a log backup alongside the clients: use --read-paths \
                 log-backup --workload bank --client direct",
                fault.name
            ))),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        config::{ClientName, Config, DiskMode, TargetConfig, WorkloadName},
        fixtures::{attached_with_permissions, binaries},
    };

    const FAULTS: [&str; 4] =
        ["backup-storage-error", "hung-backup-storage", "pause-log-backup", "restart-log-backup"];

    fn drawn(target: TargetConfig, fault: &str) -> Result<Plan, PlanError> {
        let mut config = Config { target, ..Config::default() };
        config.nemesis.faults = vec![fault.into()];
        config.workload.name = WorkloadName::Bank;
        config.workload.client = ClientName::Direct;
        config.workload.keys = 10;
        config.workload.read_paths = [ReadPath::LogBackup].into();
        Plan::draw(config)
    }

    #[test]
    fn each_fault_needs_the_read_path_and_no_file_system_under_the_stores() {
        for fault in FAULTS {
            let mut plan = drawn(binaries(&[], None), fault).expect(fault);
            assert_eq!(plan.check(), Ok(()));
            assert!(plan.has_fault(|it| it.name == fault));
            assert_eq!(plan.started().cluster.disk_faults, DiskMode::Off);

            plan.config.workload.read_paths = [ReadPath::Backup].into();
            for names in [vec![fault.into()], Vec::new()] {
                plan.config.nemesis.faults = names;
                let error = plan.check().expect_err(fault);
                assert!(error.contains(&format!("{fault} needs a log backup")), "{error}");
            }
        }
    }

    #[test]
    fn only_real_stores_that_the_tester_starts_have_these_faults() {
        for target in [TargetConfig::Embedded, attached_with_permissions()] {
            let error = drawn(target, FAULTS[0]).expect_err("rejected").to_string();
            assert!(error.contains("--target binaries"), "{error}");
        }
    }
}
