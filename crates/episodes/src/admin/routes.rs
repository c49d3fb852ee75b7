//! The HTTP request that changes or reads an item, and the same as a `curl` command.

use super::view::FORGOTTEN;
use super::{Change, Family};
use serde_json::{Value, json};

pub(super) const EVICTIONS: &str = "evict-leader-scheduler";
pub(super) const RESOURCE_GROUPS: &str = "/resource-manager/api/v1/config/groups";
const RESOURCE_GROUP: &str = "/resource-manager/api/v1/config/group";

/// The server that receives a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Server {
    /// Any member.
    Pd,
    /// The status port of the first store.
    Store,
}

/// An HTTP request to a server.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Request {
    pub server: Server,
    pub method: &'static str,
    pub path: String,
    pub body: Option<String>,
}

impl Server {
    pub(super) fn of(item: &str) -> Self {
        if item.starts_with("tikv.") { Self::Store } else { Self::Pd }
    }

    /// Returns a GET request for this path.
    pub fn get(self, path: impl Into<String>) -> Request {
        Request { server: self, method: "GET", path: path.into(), body: None }
    }
}

impl Request {
    /// Returns `None` if `id_of` does not know the number of its store.
    pub(super) fn changing(
        Change { item, value }: &Change,
        id_of: &dyn Fn(usize) -> Option<String>,
    ) -> Option<Self> {
        let (_, name) = item.split_once('.')?;
        let (head, key) = name.split_once('.').unwrap_or((name, ""));
        let id = || id_of(head.parse().ok()?);
        let send = |method, path, body| Self { server: Server::of(item), method, path, body };
        let post = |path: &str, body: Value| send("POST", path.into(), Some(body.to_string()));
        let delete = |path| send("DELETE", path, None);
        let with = |mut names: Value| {
            for (key, it) in value.as_object()? {
                names.as_object_mut()?.entry(key).or_insert_with(|| it.clone());
            }
            Some(names)
        };
        Some(match (Family::of(item)?, value.is_null()) {
            (Family::Tikv | Family::Pd, _) => post("config", json!({ name: value })),
            (Family::Rule, true) => delete(format!("config/rule/{head}/{key}")),
            (Family::Rule, _) => post("config/rule", with(json!({ "group_id": head, "id": key }))?),
            (Family::Group, true) => delete(format!("config/rule_group/{name}")),
            (Family::Group, _) => post("config/rule_group", with(json!({ "id": name }))?),
            (Family::Scheduler, true) => delete(format!("schedulers/{name}")),
            (Family::Scheduler, _) => post("schedulers", json!({ "name": name })),
            (Family::Option, _) => {
                post(&format!("scheduler-config/{head}/config"), json!({ key: value }))
            }
            (Family::Eviction, true) => delete(format!("schedulers/{EVICTIONS}-{}", id()?)),
            (Family::Eviction, _) => {
                let body = format!(r#"{{"name":"{EVICTIONS}","store_id":{}}}"#, id()?);
                send("POST", "schedulers".into(), Some(body))
            }
            (Family::Label, true) => {
                send("DELETE", format!("store/{}/label", id()?), Some(json!(key).to_string()))
            }
            (Family::Label, _) => post(&format!("store/{}/label", id()?), json!({ key: value })),
            (Family::Weight, _) => post(&format!("store/{}/weight", id()?), value.clone()),
            (Family::Limit, _) => {
                let stores =
                    if head == "all" { "stores".into() } else { format!("store/{}", id()?) };
                post(&format!("{stores}/limit"), json!({ "type": key, "rate": value }))
            }
            (Family::Resource, true) => delete(format!("{RESOURCE_GROUP}/{name}")),
            (Family::Resource, _) => post(RESOURCE_GROUP, with(json!({ "name": name }))?),
            (Family::State, true) => send("POST", format!("store/{}/state?state=Up", id()?), None),
            (Family::State, _) if value == FORGOTTEN => delete("stores/remove-tombstone".into()),
            (Family::State, _) => delete(format!("store/{}", id()?)),
        })
    }

    pub(super) fn reading(item: &str) -> Option<Self> {
        let options = |name| format!("scheduler-config/{name}/list");
        Some(Server::of(item).get(match Family::of(item)? {
            Family::Tikv | Family::Pd => "config".into(),
            Family::Rule => "config/rules".into(),
            Family::Group => "config/rule_groups".into(),
            Family::Scheduler => "schedulers".into(),
            Family::Option => options(item.split('.').nth(1)?),
            Family::Eviction => options(EVICTIONS),
            Family::Limit => "stores/limit".into(),
            Family::Resource => RESOURCE_GROUPS.into(),
            Family::Label | Family::Weight | Family::State => "stores".into(),
        }))
    }

    /// Its path on the server. Those of PD that are relative are under `/pd/api/v1`.
    pub fn full_path(&self) -> String {
        format!("{}/{}", self.prefix(), self.path.trim_start_matches('/'))
    }

    fn prefix(&self) -> &'static str {
        if self.server == Server::Pd && !self.path.starts_with('/') { "/pd/api/v1" } else { "" }
    }

    /// Names it among the untested routes.
    pub(super) fn name(&self) -> String {
        format!("{} /{}", self.method, self.path.trim_start_matches('/'))
    }

    /// A checked change has no quote, so only the variable of a store's id leaves these.
    pub(super) fn curl(&self) -> String {
        let Self { server, method, path, body } = self;
        let host = if *server == Server::Pd { "$PD" } else { "$TIKV" };
        let (prefix, path) = (self.prefix(), path.trim_start_matches('/'));
        let method = if *method == "GET" { String::new() } else { format!(" -X {method}") };
        let body = body.as_ref().map_or_default(|it| format!(" -d '{it}'"));
        format!("curl{method} {host}{prefix}'/{path}'{body}").replace("''", "")
    }
}

/// The command that makes a change on a cluster whose stores have the ids `$STORE1` and so on.
pub(super) fn curl(change: &Change) -> Option<String> {
    Request::changing(change, &|store| Some(format!("'$STORE{store}'"))).map(|it| it.curl())
}
