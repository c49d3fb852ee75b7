//! A PD and a store with a few settings and rules, in virtual time, and with switchable flaws.

use super::stores::Stores;
use crate::{
    Trouble,
    admin::{
        Fault, Reply, Request, Server,
        bed::{Bed, Servers},
    },
};
use serde_json::{Value, json};
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flaw {
    Ignores,
    Forgets,
    /// A restart of the store damages what it has stored, so the next one loses it.
    ForgetsLater,
    /// A restart loses the setting only if one of another section was changed.
    ForgetsWithAnother,
    ForgetsRules,
    ChangesAnother,
    KeepsDefaultRule,
    Crashes,
    CannotRestart,
    Hangs,
    LosesConcurrent,
    KeepsTombstones,
    /// These two show at PD's first fault after it has forgotten a store.
    ForgetsEvictions,
    FailsWithoutStore,
    /// A fault of PD damages its stored evictions, unless a request comes before the next fault.
    ForgetsEvictionsLater,
    /// Each start of PD forgets the limit of future stores.
    ForgetsLimit,
    /// Only the first stores get a limit of all.
    IgnoresLimit,
    /// A negative duration ends PD a few seconds later.
    CrashesLater,
    PanicsOnRawMode,
    /// These are no bugs.
    NeverEmptiesStores,
    DropsResponses,
    GarblesRules,
    RejectsAll,
    StoreRejectsAll,
    PdRejectsAll,
    /// Only the first cluster that is triggered hangs, as on a starved machine.
    HangsOnce,
}

#[derive(Default)]
pub struct StandIn {
    flaw: Option<Flaw>,
    now: Duration,
    pub state: Value,
    /// When PD has loaded its schedulers.
    loaded_at: Duration,
    pub bodies: Vec<String>,
    pub takes_orders: bool,
    pub stores: Option<Stores>,
    has_failed: bool,
    crashes_at: Option<Duration>,
    /// What the last fault has damaged.
    damaged: Value,
}

impl StandIn {
    pub fn with(flaw: Option<Flaw>) -> Self {
        let mut it = Self { flaw, ..Self::default() };
        it.renew().expect("it cannot fail");
        it
    }

    fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }

    /// Most flaws concern this setting.
    fn is_triggered(&self, flaw: Flaw) -> bool {
        self.has(flaw) && self.state["tikv"]["gc"]["batch-keys"] != 512
    }

    fn set(&mut self, server: &str, body: &Value) -> Option<Value> {
        let (key, value) = body.as_object()?.iter().next()?;
        match &**key {
            "gc.batch-keys" if self.has(Flaw::Ignores) => return Some(Value::Null),
            "gc.batch-keys" if self.has(Flaw::ChangesAnother) => {
                self.state["tikv"]["fixed"] = 2.into();
            }
            "replication.max-replicas" if !self.has(Flaw::KeepsDefaultRule) => {
                self.state["rules"]["pd/default"]["count"] = value.clone();
            }
            "wait" if self.has(Flaw::CrashesLater) && value.as_str()?.starts_with('-') => {
                self.crashes_at = Some(self.now + Duration::from_secs(3));
            }
            "fixed" => return None,
            _ => {}
        }
        *self.state[server].pointer_mut(&format!("/{}", key.replace('.', "/")))? = value.clone();
        Some(Value::Null)
    }

    fn respond(&mut self, request: &Request) -> Option<Value> {
        let Request { server, method, path, body } = request;
        if let Some(page) =
            self.stores.as_mut().and_then(|it| it.respond(request, self.now, self.flaw))
        {
            return Some(page);
        }
        let name = if *server == Server::Pd { "pd" } else { "tikv" };
        let body: Value = body.as_deref().unwrap_or("null").parse().expect("JSON");
        Some(match (*method, &**path) {
            ("GET", "config") => self.state[name].clone(),
            ("GET", "config/rules") if self.has(Flaw::GarblesRules) => "<html>".into(),
            ("GET", "config/rules") => self.state["rules"].as_object()?.values().cloned().collect(),
            ("GET", "schedulers") if self.now < self.loaded_at => Value::Null,
            ("GET", "schedulers") if self.state["evicts"] == true => {
                json!(["balance-region-scheduler", "evict-leader-scheduler"])
            }
            ("GET", "schedulers") => json!(["balance-region-scheduler"]),
            _ if self.has(Flaw::RejectsAll) => return None,
            _ if self.has(Flaw::StoreRejectsAll) && *server == Server::Store => return None,
            _ if self.has(Flaw::PdRejectsAll) && *server == Server::Pd => return None,
            ("POST", "config") => self.set(name, &body)?,
            ("POST", "schedulers" | "store/11/label" | "store/12/label") if self.takes_orders => {
                self.state["evicts"] = (path == "schedulers").into();
                Value::Null
            }
            ("POST", "config/rule") if body["id"] != "default" || self.takes_orders => {
                if body["id"] == "default" {
                    self.state["pd"]["replication"]["max-replicas"] = body["count"].clone();
                }
                let id = format!("{}/{}", body["group_id"].as_str()?, body["id"].as_str()?);
                std::mem::replace(&mut self.state["rules"][id], body)
            }
            _ => self.state["rules"].as_object_mut()?.remove(path.strip_prefix("config/rule/")?)?,
        })
    }
}

impl Servers for StandIn {
    fn elapsed(&self) -> Duration {
        self.now
    }

    fn sleep(&mut self, time: Duration) {
        self.now += time;
    }

    fn stores(&self) -> Vec<String> {
        self.stores.iter().flat_map(|it| it.limits.keys().cloned()).collect()
    }

    fn send(&mut self, request: &Request) -> Reply {
        self.now += Duration::from_millis(20);
        self.bodies.extend(request.body.clone());
        let is_dropped = request.body.is_some() && self.bodies.len().is_multiple_of(50);
        let is_raw = request.body.as_ref().is_some_and(|it| it.contains(r#""mode":2"#));
        match self.respond(request) {
            _ if is_raw && self.has(Flaw::PanicsOnRawMode) => {
                Reply { status: 500, text: String::new() }
            }
            _ if self.is_triggered(Flaw::Hangs) || self.is_triggered(Flaw::HangsOnce) => {
                Reply::default()
            }
            _ if self.has_failed => Reply { status: 500, text: "not bootstrapped".into() },
            _ if self.has(Flaw::DropsResponses) && is_dropped => Reply::default(),
            Some(page) => Reply { status: 200, text: page.to_string() },
            None => Reply { status: 404, text: "404 page not found\n`$(id)`".into() },
        }
    }
}

impl Bed for StandIn {
    fn servers(&mut self) -> &mut dyn Servers {
        self
    }

    fn now(&self) -> Duration {
        self.now
    }

    fn has_elections(&self) -> bool {
        true
    }

    fn renew(&mut self) -> Result<(), Trouble> {
        self.now += Duration::from_secs(2);
        self.flaw =
            self.flaw.filter(|_| self.state.is_null() || !self.is_triggered(Flaw::HangsOnce));
        (self.has_failed, self.crashes_at, self.damaged) = (false, None, Value::Null);
        self.stores = self.stores.take().map(|_| Stores::default());
        self.state = json!({
            "pd": { "replication": { "max-replicas": 3 }, "wait": "1m0s", "on": "true" },
            "tikv": {
                "gc": { "batch-keys": 512, "ratio": 1.1 }, "size": "1GiB", "fixed": 1,
                "data-dir": "data", "security": { "redact": false }
            },
            "rules": { "pd/default": { "group_id": "pd", "id": "default", "count": 3 } }
        });
        if self.takes_orders || self.stores.is_some() {
            self.state["pd"]["schedule"] =
                json!({ "replica-schedule-limit": 64, "leader-schedule-limit": 4 });
        }
        Ok(())
    }

    fn perform(
        &mut self,
        all: &[Request],
        fault: Option<Fault>,
    ) -> (Vec<Reply>, Result<(), Trouble>) {
        let before = self.state["pd"].clone();
        let replies = all.iter().map(|it| self.send(it)).collect();
        if let Some((stores, fault)) = self.stores.as_mut().zip(fault) {
            stores.undergo(fault, self.flaw);
        }
        if let Some(stores) = self.stores.as_mut().filter(|it| it.is_forgotten)
            && matches!(fault, Some(Fault::RestartPd | Fault::Election))
        {
            stores.evicted.retain(|_, _| self.flaw != Some(Flaw::ForgetsEvictions));
            self.has_failed = self.flaw == Some(Flaw::FailsWithoutStore);
        }
        if let Some(stores) = &mut self.stores
            && self.flaw == Some(Flaw::ForgetsEvictionsLater)
        {
            let is_of_pd = matches!(fault, Some(Fault::RestartPd | Fault::Election));
            let is_damaged = std::mem::replace(&mut self.damaged, is_of_pd.into()) == true;
            stores.evicted.retain(|_, _| !(is_of_pd && is_damaged));
        }
        match fault {
            _ if all.len() > 1 && self.has(Flaw::LosesConcurrent) => self.state["pd"] = before,
            Some(Fault::RestartStore) if self.is_triggered(Flaw::CannotRestart) => {
                return (replies, Err(Trouble::Crash("invalid configuration".into())));
            }
            Some(Fault::RestartStore)
                if self.has(Flaw::Forgets)
                    || self.has(Flaw::ForgetsWithAnother)
                        && self.state["tikv"]["size"] != "1GiB" =>
            {
                self.state["tikv"]["gc"]["batch-keys"] = 512.into();
            }
            Some(Fault::RestartStore) if self.has(Flaw::ForgetsLater) => {
                let value = &mut self.state["tikv"]["gc"]["batch-keys"];
                if std::mem::replace(&mut self.damaged, value.clone()) == *value {
                    *value = 512.into();
                }
            }
            Some(Fault::RestartPd) if self.has(Flaw::ForgetsRules) => {
                self.state["rules"]
                    .as_object_mut()
                    .expect("rules")
                    .retain(|id, _| id == "pd/default");
            }
            Some(_) => self.loaded_at = self.now + Duration::from_secs(3),
            None => {}
        }
        (replies, Ok(()))
    }

    fn check_exits(&mut self, _: bool) -> Result<(), Trouble> {
        if self.is_triggered(Flaw::Crashes) || self.crashes_at.is_some_and(|at| at <= self.now) {
            Err(Trouble::Crash("`$(id)`".into()))
        } else {
            Ok(())
        }
    }
}
