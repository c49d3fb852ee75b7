//! An episode of administration as plans store it.
//!
//! Everything that an operator can change is an *item* with a dotted name, such as
//! `pd.replication.max-replicas` or `label.2.zone`. Stores count from 1. A plan names no route, and
//! its texts are plain words, so it can neither reach another host nor break out of a shell's quotes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// PD has loaded its schedulers once it lists this one, so no episode may remove it.
pub const KEPT_SCHEDULER: &str = "scheduler.balance-region-scheduler";
/// The largest number of steps in an episode.
pub const STEPS_MAX: usize = 5_000;
const CLIENTS_MAX: usize = 8;
const TEXT_BYTES_MAX: usize = 120;
/// Words in the names of paths, addresses, security settings, and the tester's source of evidence.
const RESERVED: &str = "addr address dashboard dir directory dirname encryption endpoint endpoints \
                        filename hadoop join metric path security url urls";
const RESERVED_STARTS: [&str; 4] =
    ["tikv.slow-log-file", "tikv.log.", "pd.cluster-version", "pd.initial-cluster"];

/// The first part of an item's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Family {
    /// `tikv.KEY`, a setting of the first store.
    Tikv,
    /// `pd.KEY`
    Pd,
    /// `rule.GROUP.ID`
    Rule,
    /// `group.ID`
    Group,
    /// `scheduler.NAME`
    Scheduler,
    /// `option.SCHEDULER.KEY`
    Option,
    /// `eviction.STORE`
    Eviction,
    /// `label.STORE.KEY`
    Label,
    /// `weight.STORE`
    Weight,
    /// `limit.STORE.TYPE`, or `limit.all.TYPE` for all present and future stores
    Limit,
    /// `state.STORE`
    State,
    /// `resource.NAME`, a resource group
    Resource,
}

/// One request of an operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "AdminChange")]
pub struct Change {
    /// What it changes, such as `pd.replication.max-replicas`.
    pub item: String,
    /// The new value. Null deletes the item.
    pub value: Value,
}

/// What every acknowledged change must survive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "AdminFault")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Fault {
    RestartStore,
    RestartPd,
    Election,
    AddStore,
}

/// Changes that several clients send concurrently, during the fault if there is one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "AdminStep")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Step {
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<Change>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<Fault>,
}

impl Family {
    /// Returns `None` if this is not the name of an item.
    pub fn of(item: &str) -> Option<Self> {
        let is_plain = |it: u8| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let parts: Vec<&str> = item.split('.').collect();
        let is_word = |it: &&str| !it.is_empty() && it.bytes().all(is_plain);
        if item.len() > TEXT_BYTES_MAX || !parts.iter().all(is_word) {
            return None;
        }
        Some(match parts[..] {
            ["tikv", _, ..] => Self::Tikv,
            ["pd", _, ..] => Self::Pd,
            ["rule", _, _] => Self::Rule,
            ["group", _] => Self::Group,
            ["scheduler", _] => Self::Scheduler,
            ["option", _, _] => Self::Option,
            ["resource", _] => Self::Resource,
            ["limit", "all", _] => Self::Limit,
            [_, store, ..] if store.parse::<u8>().is_err() => return None,
            ["eviction", _] => Self::Eviction,
            ["label", _, _] => Self::Label,
            ["weight", _] => Self::Weight,
            ["limit", _, _] => Self::Limit,
            ["state", _] => Self::State,
            _ => return None,
        })
    }

    /// Returns true if the servers' listings give its items and their types.
    pub fn is_setting(self) -> bool {
        matches!(self, Self::Tikv | Self::Pd | Self::Option)
    }
}

/// Returns true if the item is never written.
pub fn is_reserved(item: &str) -> bool {
    item == KEPT_SCHEDULER
        || RESERVED_STARTS.iter().any(|it| item.starts_with(it))
        || item.split(['.', '-']).any(|word| RESERVED.split(' ').any(|it| it == word))
}

fn is_plain(value: &Value) -> bool {
    let is_text = |text: &str| {
        text.len() <= TEXT_BYTES_MAX
            && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.,".contains(&it))
    };
    match value {
        Value::String(text) => is_text(text),
        Value::Array(all) => all.iter().all(is_plain),
        Value::Object(all) => all.iter().all(|(key, it)| is_text(key) && is_plain(it)),
        _ => true,
    }
}

impl Change {
    /// Returns the change that sets an item to a value.
    pub fn new(item: impl Into<String>, value: impl Into<Value>) -> Self {
        Self { item: item.into(), value: value.into() }
    }

    /// Rejects an unknown or reserved item, and a value that is unsafe to write.
    pub fn check(&self) -> Result<(), String> {
        let Self { item, value } = self;
        let why = match Family::of(item) {
            None => "is not the name of an item",
            _ if is_reserved(item) => "is never written, like all paths, addresses and secrets",
            _ if !is_plain(value) => "takes only letters, digits and -_., in its texts",
            Some(it) if it.is_setting() && (value.is_object() || value.is_null()) => {
                "takes a single value"
            }
            _ => return Ok(()),
        };
        Err(format!("{item:?} {why}"))
    }
}

impl Step {
    /// Returns true if a change overlaps another one, or a fault.
    pub fn is_race(&self) -> bool {
        self.changes.len() + usize::from(self.fault.is_some()) > 1
    }

    /// Rejects a step with too many changes, a repeated item or an illegal change.
    pub fn check(&self) -> Result<(), String> {
        let repeats = |it: &Change| self.changes.iter().filter(|x| x.item == it.item).count() > 1;
        if self.changes.len() > CLIENTS_MAX || self.changes.iter().any(repeats) {
            return Err(format!("a step changes at most {CLIENTS_MAX} items, each once"));
        }
        self.changes.iter().try_for_each(Change::check)
    }
}

impl From<Change> for Step {
    fn from(change: Change) -> Self {
        Self { changes: vec![change], fault: None }
    }
}

impl From<Fault> for Step {
    fn from(fault: Fault) -> Self {
        Self { changes: Vec::new(), fault: Some(fault) }
    }
}
