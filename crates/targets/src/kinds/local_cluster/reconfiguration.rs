//! Starts the servers of a local cluster again with another configuration, with or without data.

use super::{
    LocalCluster,
    launcher::{start_pds, start_store},
};
use crate::{UnderTestError, servers::server_configuration::write_unchecked};
use histories::fault::{ExitDiagnosis, ExitKind};
use plan::config::{Config, TargetConfig};
use std::{os::unix::process::ExitStatusExt, process::ExitStatus};

/// Parts of the messages with which TiKV rejects settings that do not suit its data.
const REFUSALS: [&str; 4] = [
    "failed to adjust optional default configuration",
    "invalid configuration",
    "critical config check failed",
    "unable to switch `storage.api_version`",
];

impl LocalCluster {
    /// Kills all servers, deletes their data, and starts a new cluster at the same addresses. A store
    /// keeps its name and log, although PD may give it another id. Added stores do not come back.
    pub fn start_afresh(&mut self, config: &Config) -> Result<(), UnderTestError> {
        let mut ids = self.stores_as_started();
        for added in ids.split_off(ids.len() - self.extra_stores()) {
            self.retire_store(added)?;
        }
        self.kill(&ids, &(1..=self.pds.len() as u32).collect::<Vec<_>>())?;
        for slot in self.pds.iter().chain(self.stores.values()) {
            std::fs::remove_dir_all(&slot.data_dir).map_err(UnderTestError::Io)?;
        }
        self.configure(config)?;
        let (launcher, pds) = (&self.launcher, self.pds_inside());
        let started = start_pds(launcher, self.pds.iter_mut()).and_then(|()| {
            // The first store bootstraps the cluster.
            self.stores.values_mut().take(1).try_for_each(|it| start_store(launcher, &pds, it))
        });
        self.write_cluster_file()?;
        started?;
        self.start_side_by_side(&ids)
    }

    /// Kills the stores, and starts them with a new configuration. If they refuse it, they get the
    /// old one again, and their message is returned. Any other exit is reported as usual.
    pub fn restart_stores(
        &mut self,
        new: &Config,
        old: &Config,
    ) -> Result<Option<String>, UnderTestError> {
        let (ids, mut refusal) = (self.stores_as_started(), None);
        self.kill(&ids, &[])?;
        if self.stores.values().any(|it| !it.by_itself.is_empty()) {
            return Err(UnderTestError::Process("a store exited before its restart".into()));
        }
        if new != old {
            self.configure(new)?;
            let Err(error) = self.start_side_by_side(&ids) else { return Ok(None) };
            let mut ended = self.stores.values().flat_map(|it| &it.by_itself);
            if !ended.all(|it| {
                it.exit.as_ref().is_some_and(|exit| is_refusal(&it.status, &exit.diagnosis))
            }) {
                return Err(error);
            }
            let exits: Vec<_> =
                self.stores.values_mut().flat_map(|it| it.by_itself.drain(..)).collect();
            let exit = exits.into_iter().find_map(|it| it.exit).ok_or(error)?;
            refusal = Some(exit.diagnosis.message.unwrap_or_else(|| "the store exited".into()));
            self.kill(&ids, &[])?;
            self.configure(old)?;
        }
        self.start_side_by_side(&ids).map(|()| refusal)
    }

    /// Starts stores that have crashed, only so that their data can be read.
    pub(crate) fn start_for_inspection(&mut self, ids: &[u64]) -> Result<(), UnderTestError> {
        self.chosen(ids).for_each(|slot| slot.incarnation.is_inspected = true);
        self.start_killed_stores(ids)
    }

    fn configure(&mut self, Config { target, cluster, .. }: &Config) -> Result<(), UnderTestError> {
        let shape = &mut self.launcher.shape;
        (shape.api_version, shape.enable_ttl) = (cluster.api_version, cluster.enable_ttl);
        if let TargetConfig::Binaries(programs) = target {
            write_unchecked(programs, shape, &self.run_path)?;
            if let Some(foreign) = &mut self.launcher.foreign {
                foreign.programs.settings.clone_from(&programs.settings);
            }
        }
        Ok(())
    }
}

/// A refusing store often exits before its logger has written the reason. A panic is always logged.
fn is_refusal(status: &str, exit: &ExitDiagnosis) -> bool {
    status == ExitStatus::from_raw(1 << 8).to_string()
        && exit.kind != ExitKind::Machine
        && exit.message.as_ref().is_none_or(|it| REFUSALS.iter().any(|part| it.contains(part)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::exits::{Circumstances, IncarnationLog};

    #[test]
    fn a_panic_or_a_kill_after_a_change_of_settings_is_no_refusal() {
        let (failed, killed) = (1 << 8, 9);
        for (status, message, expected) in [
            (failed, Some("critical config check failed: can't disable ttl"), true),
            (failed, Some("failed to bootstrap: unable to switch `storage.api_version`"), true),
            (failed, None, true),
            (failed, Some("index out of bounds"), false),
            (failed, Some("invalid configuration: No space left on device"), false),
            (killed, None, false),
        ] {
            let log = tempfile::NamedTempFile::new().expect("a file");
            let line = message.map(|it| format!("[t] [FATAL] [a.rs:1] [\"{it}\"]\n"));
            std::fs::write(&log, line.unwrap_or_default()).expect("written");
            let at_start = Circumstances { at_start: true, ..Circumstances::default() };
            let exit = IncarnationLog::from_offset(log.path(), 0).diagnose(at_start);
            let (status, exit) = (ExitStatus::from_raw(status), exit.expect("no excuse"));
            assert_eq!(is_refusal(&status.to_string(), &exit.diagnosis), expected, "{message:?}");
        }
    }
}
