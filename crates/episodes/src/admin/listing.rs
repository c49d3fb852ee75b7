//! Reads the servers' pages into a view of items. A page that is missing or has another form leaves
//! its items unread, and is named as untested.

use super::{
    Change, Family, Reply, Request, Server,
    bed::Servers,
    routes::{EVICTIONS, RESOURCE_GROUPS},
    values,
    view::{FORGOTTEN, REMOVED, View},
};
use plan::episodes::admin::KEPT_SCHEDULER;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The fields of a rule or group that an operator sets.
const RULE_FIELDS: &str =
    "role count index override start_key end_key label_constraints location_labels isolation_level";
const EVICTED: &str = "store-id-ranges";
/// The page of a scheduler that has no settings.
const NO_OPTIONS: &str = "not implements";
/// The page of the stores' limits while `store-limit-version` is `v2`, which has none.
const NO_LIMITS: &str = "not support get limit";
const TOMBSTONES: &str = "stores?state=2";
/// Parts of PD's settings that are read as other families.
const READ_ELSEWHERE: [&str; 3] =
    ["pd.schedule.store-limit", "pd.schedule.schedulers-v2", "pd.schedule.schedulers-payload"];
/// These describe whichever member of PD leads.
const OF_MEMBER: &str =
    "pd.name pd.*-urls pd.data-dir pd.log.file.* pd.metric.job pd.initial-cluster*";

#[derive(Debug, Default, PartialEq)]
pub(super) struct Listing {
    pub items: View,
    /// The families of which `items` has every item.
    pub read: BTreeSet<Family>,
    /// PD's id for the number of each store, apart from tombstones.
    pub ids: BTreeMap<usize, u64>,
    pub untested: BTreeSet<String>,
}

/// Why the pages cannot be read yet.
#[derive(Debug)]
pub(super) struct NotReady {
    pub why: String,
    /// False if the server works, but may take minutes to load its state.
    pub is_outage: bool,
}

impl Listing {
    pub fn read(servers: &mut dyn Servers, of: &[Server]) -> Result<Self, NotReady> {
        let mut it = Self::default();
        if of.contains(&Server::Pd) {
            it.stores(servers)?;
            it.schedulers(servers)?;
            it.rules(servers)?;
            it.resource_groups(servers)?;
        }
        for server in of {
            let (family, name) =
                if *server == Server::Pd { (Family::Pd, "pd") } else { (Family::Tikv, "tikv") };
            if let Some(page) = it.page(servers, &server.get("config"), Value::is_object)? {
                it.flatten(name.into(), page);
                it.read.insert(family);
            }
        }
        Ok(it)
    }

    pub fn request(&self, change: &Change) -> Option<Request> {
        Request::changing(change, &|store| self.ids.get(&store).map(u64::to_string))
    }

    fn page(
        &mut self,
        servers: &mut dyn Servers,
        request: &Request,
        has_form: fn(&Value) -> bool,
    ) -> Result<Option<Value>, NotReady> {
        let Reply { status, text } = servers.send(request);
        let name = request.name();
        let page = match status {
            200 if text == NO_OPTIONS => return Ok(None),
            200 => serde_json::from_str(&text).ok().filter(has_form),
            // Placement rules are switched off.
            412 => return Ok(None),
            400 if text.contains(NO_LIMITS) => return Ok(None),
            201..500 => None,
            _ => {
                let why = format!("{name}: {:?}", format!("{:.200}", text.trim()));
                return Err(NotReady { why, is_outage: true });
            }
        };
        self.untested.extend(page.is_none().then_some(name));
        Ok(page)
    }

    fn flatten(&mut self, item: String, value: Value) {
        match value {
            _ if READ_ELSEWHERE.contains(&&*item) => {}
            _ if item.starts_with("pd.") && super::fits(OF_MEMBER, &item) => {}
            Value::Object(all) => {
                all.into_iter().for_each(|(key, it)| self.flatten(format!("{item}.{key}"), it));
            }
            value => drop(self.items.insert(item, value)),
        }
    }

    fn stores(&mut self, servers: &mut dyn Servers) -> Result<(), NotReady> {
        let has_stores = |it: &Value| it["stores"].is_array();
        let Some(page) = self.page(servers, &Server::Pd.get("stores"), has_stores)? else {
            return Ok(());
        };
        let limits = self.page(servers, &Server::Pd.get("stores/limit"), Value::is_object)?;
        for (number, address) in (1..).zip(servers.stores()) {
            let is_own = |it: &&Value| it["store"]["status_address"] == address;
            let own = list(&page["stores"]).find(is_own);
            let Some((own, id)) = own.and_then(|it| Some((it, it["store"]["id"].as_u64()?))) else {
                let tombstones = self.page(servers, &Server::Pd.get(TOMBSTONES), has_stores)?;
                let Some(tombstones) = tombstones else { return Ok(()) };
                let state = list(&tombstones["stores"]).find(is_own).map_or(FORGOTTEN, |_| REMOVED);
                self.items.insert(format!("state.{number}"), state.into());
                continue;
            };
            self.ids.insert(number, id);
            if own["store"]["state_name"] == "Offline" {
                self.items.insert(format!("state.{number}"), REMOVED.into());
            }
            for it in list(&own["store"]["labels"]) {
                self.flatten(format!("label.{number}.{}", text(&it["key"])), it["value"].clone());
            }
            let [leader, region] = ["leader_weight", "region_weight"].map(|it| &own["status"][it]);
            self.items
                .insert(format!("weight.{number}"), json!({ "leader": leader, "region": region }));
            if let Some(limit) = limits.as_ref().and_then(|it| it.get(id.to_string())) {
                self.flatten(format!("limit.{number}"), limit.clone());
            }
        }
        self.read.extend([Family::State, Family::Label, Family::Weight]);
        self.read.extend(limits.map(|_| Family::Limit));
        Ok(())
    }

    fn schedulers(&mut self, servers: &mut dyn Servers) -> Result<(), NotReady> {
        let Some(page) = self.page(servers, &Server::Pd.get("schedulers"), is_list)? else {
            return Ok(());
        };
        if !list(&page).any(|it| KEPT_SCHEDULER == format!("scheduler.{}", text(it))) {
            let why = "PD has not loaded its schedulers".into();
            return Err(NotReady { why, is_outage: false });
        }
        self.read.extend([Family::Scheduler, Family::Option, Family::Eviction]);
        for name in list(&page).map(text) {
            let Some(request) = Request::reading(&format!("option.{name}.all")) else { continue };
            self.items.insert(format!("scheduler.{name}"), true.into());
            // One scheduler has a list of roles instead, with a route of its own.
            let options = self.page(servers, &request, |it| it.is_object() || it.is_array())?;
            let mut options = options.filter(Value::is_object);
            if name == EVICTIONS {
                let stores = options.as_mut().and_then(|it| it.as_object_mut()?.remove(EVICTED));
                self.evictions(stores.unwrap_or_default(), &request);
            }
            if let Some(options) = options {
                self.flatten(format!("option.{name}"), options);
            }
        }
        Ok(())
    }

    fn evictions(&mut self, stores: Value, request: &Request) {
        if let Value::Object(stores) = stores {
            let evicted = self.ids.iter().filter(|(_, id)| stores.contains_key(&id.to_string()));
            self.items.extend(evicted.map(|it| (format!("eviction.{}", it.0), json!(true))));
        } else {
            self.read.remove(&Family::Eviction);
            self.untested.insert(request.name());
        }
    }

    fn rules(&mut self, servers: &mut dyn Servers) -> Result<(), NotReady> {
        for (family, path) in
            [(Family::Rule, "config/rules"), (Family::Group, "config/rule_groups")]
        {
            let Some(page) = self.page(servers, &Server::Pd.get(path), is_list)? else { continue };
            for it in list(&page) {
                let item = match family {
                    Family::Rule => format!("rule.{}.{}", text(&it["group_id"]), text(&it["id"])),
                    _ => format!("group.{}", text(&it["id"])),
                };
                let set = RULE_FIELDS.split(' ').filter(|key| !values::is_empty(&it[*key]));
                let fields: Value = set.map(|key| (key, it[key].clone())).collect();
                self.items.extend((!values::is_empty(&fields)).then_some((item, fields)));
            }
            self.read.insert(family);
        }
        Ok(())
    }

    fn resource_groups(&mut self, servers: &mut dyn Servers) -> Result<(), NotReady> {
        let Some(page) = self.page(servers, &Server::Pd.get(RESOURCE_GROUPS), is_list)? else {
            return Ok(());
        };
        for it in list(&page) {
            let rate = &it["r_u_settings"]["r_u"]["settings"]["fill_rate"];
            let group = resource_group(&it["mode"], &it["priority"], rate);
            self.items.insert(format!("resource.{}", text(&it["name"])), group);
        }
        self.read.insert(Family::Resource);
        Ok(())
    }
}

/// The fields of a resource group that an operator sets.
pub(super) fn resource_group(mode: &Value, priority: &Value, rate: &Value) -> Value {
    let units = json!({ "r_u": { "settings": { "fill_rate": rate } } });
    json!({ "mode": mode, "priority": priority, "r_u_settings": units })
}

/// Go writes an empty list as null.
fn is_list(value: &Value) -> bool {
    value.is_array() || value.is_null()
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
