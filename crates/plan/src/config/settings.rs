//! Settings for real TiKV and PD, which are merged over the tester's own.
//!
//! In: `[WHO:]KEY=VALUE` from a flag or a plan, or a server's configuration file. Out: a
//! [`ServerSetting`], or the reason why there can be none. A plan may come from someone else, so no
//! setting can name a path, an address or a command: keys for those are reserved, and text values
//! must be plain words, quantities or labels. Whether a key exists is for the server to say.

use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};
use toml::{Table, Value};

/// Keys that a flag sets, because the clients and the nemesis must know the value too.
const SET_BY_FLAGS: [(&str, &str); 3] = [
    ("storage.api-version", "--api-version"),
    ("storage.enable-ttl", "--enable-ttl"),
    ("replication.max-replicas", "--replicas"),
];
/// Beginnings of keys that connect a server to other systems or change the logs that we read.
const RESERVED_BEGINNINGS: [&str; 10] = [
    "log",
    "security",
    "metric",
    "dashboard",
    "pd.endpoints",
    "backup.hadoop",
    "initial-cluster",
    "force-new-cluster",
    "join",
    "name",
];
/// Keys under those beginnings that name nothing outside the data directory.
const NOT_RESERVED: [&str; 6] = [
    "log-backup",
    "security.encryption.data-encryption-method",
    "security.encryption.data-key-rotation-period",
    "security.encryption.enable-file-dictionary-log",
    "security.encryption.file-dictionary-rewrite-threshold",
    "security.redact-info-log",
];
/// Endings of keys whose value is a path, an address or a command.
const RESERVED_ENDINGS: [&str; 14] = [
    "path",
    "dir",
    "dirname",
    "directory",
    "filename",
    "log-file",
    "addr",
    "address",
    "url",
    "urls",
    "endpoint",
    "endpoints",
    "metric-storage",
    "command",
];

/// The sections whose keys are the names of labels, which may contain dots.
const LABEL_SECTIONS: [&str; 2] = ["server.labels.", "labels."];
/// Beginnings of PD's keys whose values are the names or values of labels.
const ABOUT_LABELS: [&str; 4] = [
    "replication.location-labels",
    "replication.isolation-level",
    "replication-mode.dr-auto-sync.",
    "label-property.",
];

/// The servers that a setting applies to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Servers {
    /// Every store.
    Stores,
    /// One store: its id in a plan that has `store-ids`, and otherwise its place in the order of
    /// starting, from 1.
    Store(u32),
    /// Every PD member.
    Pd,
}

/// One setting, written `[WHO:]KEY=VALUE`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct ServerSetting {
    servers: Servers,
    key: String,
    /// The value in TOML.
    value: String,
}

/// The reason why a text is no setting.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettingError {
    /// The text does not have the form of a setting.
    #[error("expected KEY=VALUE for all stores, N:KEY=VALUE for store-N, or pd:KEY=VALUE")]
    Form,
    /// A flag sets this key.
    #[error("{0} is set by {1}")]
    SetByFlag(String, &'static str),
    /// The tester sets this key itself, or leaves it unset.
    #[error("{0} is reserved: the tester chooses all paths, addresses, certificates and logging")]
    Reserved(String),
    /// The value is text that could name a path, an address or a command.
    #[error("the value of {0} must be a number, a size, a duration or a plain word")]
    Value(String),
}

impl ServerSetting {
    /// Returns the setting of a dotted key.
    pub fn new(servers: Servers, key: &str, value: &Value) -> Result<Self, SettingError> {
        check(key, value)?;
        Ok(Self { servers, key: key.to_owned(), value: value.to_string() })
    }

    /// Parses one of the tester's own settings.
    ///
    /// # Panics
    /// If it is malformed, because a run without it would not test what its plan says.
    pub(crate) fn built_in(text: &str) -> Self {
        text.parse().unwrap_or_else(|error| panic!("the built-in setting {text} is wrong: {error}"))
    }

    /// Returns the dotted key and the value of each setting in a file, unchecked.
    pub fn entries(file: &Table) -> Vec<(String, &Value)> {
        leaves("", file)
    }

    /// Splits `[WHO:]KEY=VALUE` into its unchecked parts.
    pub fn split(text: &str) -> Result<(Servers, String, Value), SettingError> {
        let (servers, rest) = Servers::split(text);
        let (key, value) = rest.split_once('=').ok_or(SettingError::Form)?;
        // TOML needs quotes around a label's name that has dots.
        Ok((servers, key.trim().replace(['"', '\''], ""), parse_value(value.trim())))
    }

    /// Returns the servers that it applies to.
    pub fn servers(&self) -> Servers {
        self.servers
    }

    pub(crate) fn move_to(&mut self, servers: Servers) {
        self.servers = servers;
    }

    /// Returns the dotted key.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Returns the value.
    pub fn value(&self) -> Value {
        parse_value(&self.value)
    }
}

impl Servers {
    /// Splits a leading `pd:` or `N:` off a text. Without one, it applies to all stores.
    pub fn split(text: &str) -> (Self, &str) {
        match text.split_once(':') {
            Some(("pd", rest)) => (Self::Pd, rest),
            Some((number, rest)) if let Ok(number) = number.parse() => (Self::Store(number), rest),
            _ => (Self::Stores, text),
        }
    }
}

/// Returns the dotted key and the value of everything in a table that is not a section.
fn leaves<'a>(section: &str, table: &'a Table) -> Vec<(String, &'a Value)> {
    let mut found = Vec::new();
    for (name, value) in table {
        let key = if section.is_empty() { name.clone() } else { format!("{section}.{name}") };
        match value {
            Value::Table(inner) => found.extend(leaves(&key, inner)),
            value => found.push((key, value)),
        }
    }
    found
}

/// Parses a TOML value. Anything else is text, so that `1s` and `64KB` need no quotes.
fn parse_value(text: &str) -> Value {
    text.parse().unwrap_or_else(|_| text.into())
}

fn is_word(text: &str) -> bool {
    text.chars().all(|it| it.is_ascii_alphanumeric() || matches!(it, '-' | '_'))
}

/// Returns true if TiKV and PD allow these characters in a label.
fn is_label_text(text: &str) -> bool {
    text.strip_prefix('$').unwrap_or(text).split(['.', '/']).all(is_word)
}

/// Returns true for a size, a duration, a share, or a time of day such as `03:00 +0800`.
fn is_quantity(key: &str, text: &str) -> bool {
    let is_of_time = |it: char| it.is_ascii_digit() || ": +-".contains(it);
    !text.contains(|it: char| it != ' ' && it.is_whitespace())
        && (text::units::size_bytes(text).or(text::units::share_ppm(text)).is_some()
            || text::units::duration(text).is_some()
            || key.ends_with("-times") && text.chars().all(is_of_time))
}

fn check(key: &str, value: &Value) -> Result<(), SettingError> {
    let label = LABEL_SECTIONS.iter().find_map(|section| key.strip_prefix(section));
    let is_name = label.map_or_else(|| key.split('.').all(is_word), is_label_text);
    if !is_name || key.split('.').any(str::is_empty) {
        return Err(SettingError::Form);
    }
    // PD matches keys without regard to case.
    let plain = key.to_ascii_lowercase().replace('_', "-");
    if let Some((_, flag)) = SET_BY_FLAGS.iter().find(|(name, _)| *name == plain) {
        return Err(SettingError::SetByFlag(key.to_owned(), flag));
    }
    let begins = |names: &[&str]| names.iter().any(|name| plain.starts_with(name));
    let is_label = begins(&LABEL_SECTIONS) || begins(&ABOUT_LABELS);
    // A number is no address, as in `forward-max-connections-per-address`.
    let may_name = !is_label && !value.is_integer();
    if begins(&RESERVED_BEGINNINGS) && !begins(&NOT_RESERVED)
        || may_name && RESERVED_ENDINGS.iter().any(|name| plain.ends_with(name))
    {
        return Err(SettingError::Reserved(key.to_owned()));
    }
    match value {
        Value::Array(items) => items.iter().try_for_each(|item| check(key, item)),
        Value::Table(table) => leaves(key, table).into_iter().try_for_each(|it| check(&it.0, it.1)),
        Value::String(text) => {
            let is_version =
                text.starts_with(|it: char| it.is_ascii_digit()) && text.split('.').all(is_word);
            let is_plain = is_word(text)
                || is_version
                || is_quantity(&plain, text)
                || is_label && is_label_text(text);
            is_plain.then_some(()).ok_or_else(|| SettingError::Value(key.to_owned()))
        }
        Value::Integer(_) | Value::Float(_) | Value::Boolean(_) => Ok(()),
        Value::Datetime(_) => Err(SettingError::Value(key.to_owned())),
    }
}

impl FromStr for ServerSetting {
    type Err = SettingError;

    fn from_str(text: &str) -> Result<Self, SettingError> {
        let (servers, key, value) = Self::split(text)?;
        Self::new(servers, &key, &value)
    }
}

impl fmt::Display for ServerSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.servers {
            Servers::Stores => {}
            Servers::Store(number) => write!(f, "{number}:")?,
            Servers::Pd => f.write_str("pd:")?,
        }
        // Quotes are needed only where the text would read as another type.
        let value = self.value();
        let bare = value.as_str().filter(|text| parse_value(text) == value);
        write!(f, "{}={}", self.key, bare.unwrap_or(&self.value))
    }
}

impl TryFrom<String> for ServerSetting {
    type Error = SettingError;

    fn try_from(text: String) -> Result<Self, SettingError> {
        text.parse()
    }
}

impl From<ServerSetting> for String {
    fn from(setting: ServerSetting) -> Self {
        setting.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_keeps_its_servers_and_its_type() {
        for (text, servers, value) in [
            ("raftstore.raft-log-gc-count-limit=20", Servers::Stores, Value::from(20)),
            ("2:raftstore.raft-base-tick-interval=1s", Servers::Store(2), "1s".into()),
            ("pd:schedule.enable-joint-consensus=false", Servers::Pd, false.into()),
            ("server.forward-max-connections-per-address=2", Servers::Stores, 2.into()),
            ("storage.block-cache.capacity=512 MiB", Servers::Stores, "512 MiB".into()),
            ("storage.block-cache.capacity=45%", Servers::Stores, "45%".into()),
            ("raftstore.snap-gc-timeout=1h 30m", Servers::Stores, "1h 30m".into()),
            ("a.start-times=[\"03:00 +0800\"]", Servers::Stores, vec!["03:00 +0800"].into()),
            ("server.labels.k8s.io/zone=eu/a", Servers::Stores, "eu/a".into()),
            ("server.labels.$mode=a", Servers::Stores, "a".into()),
            ("pd:replication.isolation-level=k8s.io/zone", Servers::Pd, "k8s.io/zone".into()),
            ("gc.ratio-threshold=0.9", Servers::Stores, 0.9.into()),
            ("memory-usage-limit=1.5GB", Servers::Stores, "1.5GB".into()),
            ("server.labels.rack=\"7\"", Servers::Stores, "7".into()),
            ("server.labels.host=tikv-1.eu", Servers::Stores, "tikv-1.eu".into()),
            ("pd:replication.location-labels=[\"zone\"]", Servers::Pd, vec!["zone"].into()),
            (
                "security.encryption.data-encryption-method=sm4-ctr",
                Servers::Stores,
                "sm4-ctr".into(),
            ),
        ] {
            let setting: ServerSetting = text.parse().expect(text);
            assert_eq!((setting.servers(), setting.value()), (servers, value));
            assert_eq!(setting.to_string(), text);
        }
    }

    #[test]
    fn no_setting_names_a_path_or_an_address() {
        for text in [
            "storage.data-dir=x",
            "rocksdb.wal_dir=x",
            "rocksdb.titan.dirname=x",
            "log-backup.temp-path=x",
            "log.file.filename=x",
            "slow-log-file=x",
            "server.status-addr=a",
            "pd.endpoints=[\"a\"]",
            "security.encryption.master-key.type=kms",
            "pd:JOIN=a",
            "pd:pd-server.metric-storage=a",
            "raft-engine={ dir = \"x\" }",
            "pd={ endpoints = [\"a\"] }",
            "a=[{ path = \"x\" }]",
        ] {
            let error = text.parse::<ServerSetting>().expect_err(text);
            assert!(matches!(error, SettingError::Reserved(_)), "{text}: {error}");
        }
        for value in [
            "/tmp/x",
            "..",
            "a.toml",
            "a:1",
            "a b",
            "1\u{a0}GB",
            "1\nGB",
            "[\"1/x\"]",
            "1\nb = 2",
            "\u{1b}[2J",
        ] {
            let error = format!("future.key={value}").parse::<ServerSetting>().expect_err(value);
            assert_eq!(error, SettingError::Value("future.key".into()));
        }
        for text in ["", "a", "=1", "a..b=1", "tikv:a=1"] {
            assert_eq!(text.parse::<ServerSetting>(), Err(SettingError::Form), "{text}");
        }
    }
}
