//! The flags that repeat a configuration, without those at their defaults.
//!
//! In: a configuration, and the one without any flags. Out: a command line as a person would type
//! it, which gives the same configuration again (tests in `src/cli` hold both to it).

use super::{ATTACHED_PREFIX, Config, NemesisConfig, TransactionConfig};
pub use terminal::shell::shell_word;

impl Config {
    /// The command line that repeats this run, without flags at their defaults.
    pub fn command_line(&self, defaults: &Self) -> String {
        let command = if self.target.capabilities().virtual_time { "simulate" } else { "test" };
        format!("jepsen-tikv {command} {}", self.flags(defaults).join(" "))
    }

    /// The flags that `replay` and `shrink` need again, as words: a file may not choose them.
    pub fn named_words(&self) -> Vec<String> {
        let command = self.workload.client_command.iter();
        let command = command.flat_map(|it| ["--client-command".to_owned(), it.clone()]);
        self.target.named_words().into_iter().chain(command).collect()
    }

    /// The flags that repeat this run, one string each, without those at their defaults.
    pub fn flags(&self, defaults: &Self) -> Vec<String> {
        let mut flags = Vec::new();
        let mut flag = |name: &str, mine: String, default: String| {
            if mine != default {
                flags.push(format!("--{name} {}", shell_word(&mine)));
            }
        };
        let (shape, other) = (&self.cluster, &defaults.cluster);
        let faults = |config: &NemesisConfig| {
            if config.faults.is_empty() { "none".to_owned() } else { config.faults.join(",") }
        };
        flag("nemesis", faults(&self.nemesis), String::new());
        flag("time", seconds(self.time_ms), String::new());
        flag("seed", self.seed.to_string(), String::new());
        flag("stores", shape.stores.to_string(), other.stores.to_string());
        flag("replicas", shape.replicas.to_string(), other.replicas.to_string());
        if !self.target.capabilities().inventory {
            flag("pd", shape.pds.to_string(), other.pds.to_string());
        }
        flag("regions", shape.regions.to_string(), other.regions.to_string());
        flag("region-max-keys", optional(shape.region_max_keys), optional(other.region_max_keys));
        flag("api-version", value_name(&shape.api_version), value_name(&other.api_version));
        flag("profile", shape.profile.name().to_owned(), other.profile.name().to_owned());
        flag("pd-port", shape.pd_port.to_string(), other.pd_port.to_string());
        flag("store-port", shape.store_port.to_string(), other.store_port.to_string());
        flag("network", value_name(&shape.network), value_name(&other.network));
        flag("disk-faults", value_name(&shape.disk_faults), value_name(&other.disk_faults));
        flag("read", shape.read.name().to_owned(), other.read.name().to_owned());
        flag("defect", shape.defects_joined(","), other.defects_joined(","));
        let (work, other) = (&self.workload, &defaults.workload);
        flag("workload", value_name(&work.name), value_name(&other.name));
        let operations = work.operations.as_ref().map(ToString::to_string);
        flag("operations", operations.unwrap_or_default(), String::new());
        flag("keys", work.keys.to_string(), other.keys.to_string());
        flag("distribution", value_name(&work.distribution), value_name(&other.distribution));
        flag("value-bytes", work.value_bytes.to_string(), other.value_bytes.to_string());
        if let Some(command) = &work.client_command {
            flag("client-command", command.clone(), String::new());
        } else {
            // With transactions another client is the default, so it is always said.
            let is_said = work.name.is_transactional();
            let default = if is_said { String::new() } else { value_name(&other.client) };
            flag("client", value_name(&work.client), default);
        }
        flag("lie", work.lie.as_ref().map(value_name).unwrap_or_default(), String::new());
        flag("atomic", value_name(&work.atomic), value_name(&work.name.atomic()));
        flag("replica-read", value_name(&work.replica_read), value_name(&other.replica_read));
        flag("transport", value_name(&work.transport), value_name(&other.transport));
        let (mine, default) = (&work.transactions, &other.transactions);
        flag("txn-mode", value_name(&mine.mode), value_name(&default.mode));
        flag("max-txn-length", mine.length_max.to_string(), default.length_max.to_string());
        let staleness = |of: &TransactionConfig| seconds(of.read_staleness_ms.into());
        flag("read-staleness", staleness(mine), staleness(default));
        let features: Vec<_> = mine.features.iter().map(value_name).collect();
        flag("txn-features", features.join(","), String::new());
        let prefix = if self.target.capabilities().shared { ATTACHED_PREFIX } else { "" };
        flag("prefix", work.prefix.clone(), prefix.to_owned());
        flag("concurrency", work.concurrency.to_string(), other.concurrency.to_string());
        flag("idle-clients", work.idle_clients.to_string(), other.idle_clients.to_string());
        flag("rate", optional(work.rate), optional(other.rate));
        flag("op-timeout", seconds(work.op_timeout_ms), seconds(other.op_timeout_ms));
        let (nemesis, other) = (&self.nemesis, &defaults.nemesis);
        flag("nemesis-interval", seconds(nemesis.interval_ms), seconds(other.interval_ms));
        flag("pause-ms-min", nemesis.pause_ms_min.to_string(), other.pause_ms_min.to_string());
        flag("pause-ms-max", nemesis.pause_ms_max.to_string(), other.pause_ms_max.to_string());
        flags.extend(self.cluster.enable_ttl.then(|| "--enable-ttl".to_owned()));
        flags.extend(work.transactions.async_commit.then(|| "--async-commit".to_owned()));
        flags.extend(work.transactions.one_pc.then(|| "--1pc".to_owned()));
        flags.extend(work.transactions.gc.then(|| "--gc".to_owned()));
        flags.extend(self.target.flags());
        flags
    }
}

fn optional(value: Option<u64>) -> String {
    value.map_or_else(String::new, |value| value.to_string())
}

/// Returns the name of a flag's value.
pub fn value_name(value: &impl clap::ValueEnum) -> String {
    value.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
}

/// Milliseconds in the flags' format: `60` (seconds) or `1500ms`.
fn seconds(time_ms: u64) -> String {
    if time_ms.is_multiple_of(1000) { (time_ms / 1000).to_string() } else { format!("{time_ms}ms") }
}
