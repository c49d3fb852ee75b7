//! Kills and starts attached stores with the user's commands. These run on the tester's machine, so
//! its record undoes a kill, and its own undo timer runs `heal` if the tester dies.

use super::AttachedCluster;
use crate::{
    UnderTestError,
    kinds::deployment::Restarts,
    process::{
        killed_store::{GONE_WITHIN, KilledStore, PendingCommand},
        programs, user_commands,
    },
    remote::host_shell::in_parallel,
};
use nemesis::{ProcessState, StoreId, polling::poll_until_blocking};
use std::path::Path;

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
            let kill = filled(kill)?;
            let mut start = filled(start)?;
            // `heal` may run with another PATH.
            if let Some(program) = start.first_mut()
                && let Some(found) = programs::on_path(Path::new(program))
            {
                *program = found.display().to_string();
            }
            Ok((KilledStore { store: *store, address, start, pending: None }, kill))
        };
        let all: Result<_, String> = stores.iter().map(of).collect();
        all.map_err(UnderTestError::Process)
    }

    /// Records which command is running for a killed store, if any.
    fn note(&self, store: &KilledStore, pending: Option<PendingCommand>) -> Result<(), String> {
        let Some(record) = &self.record else { return Ok(()) };
        let noted = record.note_killed(KilledStore { pending, ..store.clone() });
        noted.map_err(|error| error.to_string())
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
            let armed = self.timer().and_then(|timer| timer.arm_heal(&record.directory()));
            armed.map_err(UnderTestError::Process)?;
        }
        side_by_side(&commands, |(store, _)| self.note(store, Some(PendingCommand::Kill)))?;
        for store in stores {
            let is_known = self.stores[store].process.is_some() || self.ssh.get(*store).is_some();
            self.killed.insert(*store, is_known);
        }
        side_by_side(&commands, |(_, kill)| user_commands::carry_out(kill, None))?;
        side_by_side(&commands, |(it, _)| {
            let seconds = GONE_WITHIN.as_secs();
            poll_until_blocking(GONE_WITHIN, user_commands::POLL, || !self.runs(it))
                .then_some(())
                .ok_or_else(|| {
                    format!("store-{} is still running {seconds} s after --kill-command", it.store)
                })?;
            self.note(it, None)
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
        side_by_side(&commands, |(store, _)| {
            self.note(store, Some(PendingCommand::Start))?;
            // `heal` need not wait for the effect of a command that has failed.
            store.start(None).map(drop).or_else(|why| self.note(store, None).and(Err(why)))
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
