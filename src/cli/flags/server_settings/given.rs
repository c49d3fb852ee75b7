//! Merges the user's files and `--set` into the settings for the servers and those for the plan.

use super::ShapeSettings;
use plan::{
    config::{Config, ServerSetting, Servers, SettingError},
    options::Untested,
};
use toml::Value;

const LEASE: &str = "raftstore.raft-store-max-leader-lease";
const TICK: &str = "raftstore.raft-base-tick-interval";
const ELECTION_TICKS: &str = "raftstore.raft-election-timeout-ticks";
const SPLIT_SIZE: &str = "coprocessor.region-split-size";

/// The settings so far, of which the last one for a key counts.
#[derive(Debug, Clone, Default)]
pub struct Given {
    pub settings: Vec<ServerSetting>,
    pub shape: ShapeSettings,
    /// A sentence for each setting that does not apply as it was written.
    pub notes: Vec<String>,
}

impl Given {
    /// Adds a setting. `source` is its file or flag.
    pub fn add(
        &mut self,
        source: &str,
        servers: Servers,
        (key, value): (&str, &Value),
    ) -> Result<(), SettingError> {
        let earlier = match ServerSetting::new(servers, key, value) {
            Ok(setting) => {
                let earlier = self.value(servers, key).filter(|it| it != value);
                self.settings.push(setting);
                earlier.map(|it| it.to_string())
            }
            Err(error @ SettingError::SetByFlag(_, flag)) => {
                let is_of_set = source == "--set";
                if is_of_set && matches!(servers, Servers::Store(_)) {
                    return Err(error);
                }
                let earlier =
                    self.shape.set(servers, flag, value, is_of_set).map_err(|()| error)?;
                if matches!(servers, Servers::Store(_)) {
                    self.notes.push(format!("{source}: {key} = {value} applies to all stores"));
                }
                earlier
            }
            Err(error) => return Err(error),
        };
        self.notes
            .extend(earlier.map(|it| format!("{source} overrides {key} = {it} with {value}")));
        Ok(())
    }

    /// Adds a file's settings. Its paths, addresses and logging get only a note, so that a
    /// production file works.
    pub fn add_file(
        &mut self,
        name: &str,
        servers: Servers,
        file: &toml::Table,
    ) -> Result<(), SettingError> {
        let entries = ServerSetting::entries(file);
        self.notes.extend(entries.is_empty().then(|| format!("{name} has no settings")));
        for (key, value) in entries {
            match self.add(name, servers, (&key, value)) {
                Err(SettingError::Reserved(_)) => {
                    self.notes.push(format!("{name}: the tester chooses {key} itself"));
                }
                Err(SettingError::Form) => return Err(SettingError::Value(format!("{key:?}"))),
                added => added?,
            }
        }
        Ok(())
    }

    /// Removes the settings that `--region-split-size` overrides.
    pub fn override_split_size(&mut self, size: &str) {
        let removed = self.settings.extract_if(.., |it| it.key() == SPLIT_SIZE);
        self.notes.extend(removed.map(|it| format!("--region-split-size {size} overrides {it}")));
    }

    /// Refuses `--region-split-size` if `--set` gives all stores another size.
    pub fn refuse_second_split_size(&self) -> Result<(), Untested> {
        if self.value(Servers::Stores, SPLIT_SIZE).is_some() {
            let reason = format!("--set {SPLIT_SIZE} overrides it; omit one of them");
            return Err(Untested::new("region-split-size", reason));
        }
        Ok(())
    }

    /// Restores TiKV's own tick for a lease that TiKV would reject with the tester's shorter one.
    pub fn fit_tick_to_lease(&mut self) {
        let lease = self.value(Servers::Stores, LEASE);
        let Some(lease) = lease.as_ref().and_then(Value::as_str) else { return };
        let fast = Config::default().cluster.profile.timing();
        let ticks = self.settings.iter().filter(|it| it.key() == ELECTION_TICKS);
        let ticks = ticks.filter_map(|it| u64::try_from(it.value().as_integer()?).ok()).max();
        let ticks = ticks.unwrap_or(fast.election_ticks_min as u64).saturating_sub(1);
        let most_ms = u128::from(ticks) * u128::from(fast.raft_tick_ms);
        if text::units::duration(lease).is_some_and(|it| it.as_millis() > most_ms)
            && self.settings.iter().all(|it| it.key() != TICK)
        {
            self.settings.extend(ServerSetting::new(Servers::Stores, TICK, &"1s".into()));
            self.notes
                .push(format!("a leader lease of {lease} needs TiKV's own tick: using {TICK}=1s"));
        }
    }

    fn value(&self, servers: Servers, key: &str) -> Option<Value> {
        let mut all = self.settings.iter();
        all.rfind(|it| it.servers() == servers && it.key() == key).map(ServerSetting::value)
    }
}
