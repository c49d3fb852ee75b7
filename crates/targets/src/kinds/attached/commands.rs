//! Kills and starts attached stores with the user's commands. These run on the tester's machine, so
//! its record undoes a kill, and no host can.

use super::AttachedCluster;
use crate::{
    UnderTestError,
    kinds::deployment::Restarts,
    process::user_commands::{self, KilledStore},
    remote::host_shell::{SERVES_WITHIN, in_parallel},
};
use nemesis::{ProcessState, StoreId};
use std::time::Duration;

/// The time in which a killed store must be gone.
const GONE_WITHIN: Duration = Duration::from_secs(30);

impl AttachedCluster {
    /// The commands for these stores: one that kills, and one that starts it again.
    fn commands_for(
        &self,
        stores: &[StoreId],
    ) -> Result<Vec<(KilledStore, Vec<String>)>, UnderTestError> {
        let no_command = "attached stores can only be killed and restarted with your own \
                          commands: pass --kill-command and --start-command";
        let [kill, start] =
            self.commands.as_ref().ok_or_else(|| UnderTestError::Unsuited(no_command.into()))?;
        let of = |store: &StoreId| {
            let address = self.stores.get(store).map(|place| place.address.clone());
            let address = address.ok_or_else(|| format!("there is no store-{store}"))?;
            let filled = |words| user_commands::filled(words, *store, &address);
            let (kill, start) = (filled(kill)?, filled(start)?);
            Ok((KilledStore { store: *store, address, start }, kill))
        };
        let all: Result<_, String> = stores.iter().map(of).collect();
        all.map_err(UnderTestError::Process)
    }

    /// Goes by the store's process where that is known, or else by its listener.
    fn runs(&self, it: &KilledStore) -> bool {
        let state = self.state(it.store);
        state.map_or_else(|| user_commands::serves(&it.address), |it| it != ProcessState::Gone)
    }
}

/// Does something for each store at the same time. The first error counts.
fn side_by_side<T: Sync>(
    all: &[T],
    act: impl Fn(&T) -> Result<(), String> + Sync,
) -> Result<(), UnderTestError> {
    in_parallel(all, act).into_iter().try_for_each(|it| it.map_err(UnderTestError::Process))
}

impl Restarts for AttachedCluster {
    fn kill_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let commands = self.commands_for(stores)?;
        if let Some((it, _)) = commands.iter().find(|(it, _)| !self.runs(it)) {
            let (store, address) = (it.store, &it.address);
            return Err(UnderTestError::Process(format!(
                "store-{store} is not serving at {address}, so it was not killed"
            )));
        }
        // The fault is noted first, so that a half-applied one is undone too.
        if let Some(record) = &self.record {
            record.note_killing(commands.iter().map(|(it, _)| it.clone()).collect())?;
        }
        for store in stores {
            let is_known = self.stores[store].process.is_some() || self.ssh.get(*store).is_some();
            self.killed.insert(*store, is_known);
        }
        side_by_side(&commands, |(_, kill)| user_commands::carry_out(kill))?;
        side_by_side(&commands, |(it, _)| {
            let seconds = GONE_WITHIN.as_secs();
            user_commands::within(GONE_WITHIN, || !self.runs(it)).then_some(()).ok_or_else(|| {
                format!("store-{} is still running {seconds} s after --kill-command", it.store)
            })
        })?;
        for store in stores {
            self.stores.entry(*store).and_modify(|place| place.process = None);
        }
        Ok(())
    }

    fn start_stores(&mut self, stores: &[StoreId]) -> Result<(), UnderTestError> {
        let killed: Vec<StoreId> =
            stores.iter().copied().filter(|store| self.killed.contains_key(store)).collect();
        if killed.is_empty() {
            return Ok(());
        }
        let commands = self.commands_for(&killed)?;
        side_by_side(&commands, |(it, _)| {
            // A store that was not killed after all need not be started.
            let runs = || user_commands::serves(&it.address);
            user_commands::carry_out(&it.start).or_else(|why| runs().then_some(()).ok_or(why))?;
            let serves = user_commands::await_serving(&it.address, true, SERVES_WITHIN);
            serves.then_some(()).ok_or_else(|| {
                let (store, address) = (it.store, &it.address);
                format!("store-{store} is not serving at {address} after --start-command")
            })
        })?;
        for (it, _) in commands {
            if self.killed.get(&it.store) == Some(&true) {
                let process =
                    self.find_process(it.store, &it.address).map_err(UnderTestError::Process)?;
                self.stores.entry(it.store).and_modify(|place| place.process = process);
            }
            if let Some(record) = &self.record {
                record.note_runs_again(it.store)?;
            }
            self.killed.remove(&it.store);
        }
        Ok(())
    }
}
