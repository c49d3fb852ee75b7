//! Reads the servers' pages into a view of items. A page that is missing or has another form leaves
//! its items unread, and is named as untested.

use super::{Change, Family, Reply, Request, Server, Servers, View, routes::EVICTIONS, values};
use episode_format::admin::KEPT_SCHEDULER;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The fields of a rule or group that an operator sets.
const RULE_FIELDS: &str =
    "role count index override start_key end_key label_constraints location_labels isolation_level";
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
    /// PD's id for the number of each store.
    pub ids: BTreeMap<usize, u64>,
    pub untested: BTreeSet<String>,
}

/// Why the pages cannot be read yet.
#[derive(Debug)]
pub(super) struct NotReady {
    pub why: String,
    /// True if there was no response at all.
    pub is_silent: bool,
}

impl Listing {
    pub fn read(servers: &mut dyn Servers, of: &[Server]) -> Result<Self, NotReady> {
        let mut it = Self::default();
        if of.contains(&Server::Pd) {
            it.stores(servers)?;
            it.schedulers(servers)?;
            it.rules(servers)?;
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
        let name = format!("GET /{}", request.path);
        let page = match status {
            200 => serde_json::from_str(&text).ok().filter(has_form),
            // Placement rules are switched off.
            412 => return Ok(None),
            201..500 => None,
            _ => {
                let why = format!("{name}: {:?}", format!("{:.200}", text.trim()));
                return Err(NotReady { why, is_silent: status == 0 });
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
        let page = self.page(servers, &Server::Pd.get("stores"), |it| it["stores"].is_array())?;
        let Some(page) = page else { return Ok(()) };
        let limits = self.page(servers, &Server::Pd.get("stores/limit"), Value::is_object)?;
        for (number, address) in (1..).zip(servers.stores()) {
            let own = list(&page["stores"]).find(|it| it["store"]["status_address"] == address);
            let Some((own, id)) = own.and_then(|it| Some((it, it["store"]["id"].as_u64()?))) else {
                self.items.insert(format!("state.{number}"), "removed".into());
                continue;
            };
            self.ids.insert(number, id);
            if own["store"]["state_name"] == "Offline" {
                self.items.insert(format!("state.{number}"), "removed".into());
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
            return Err(NotReady { why, is_silent: false });
        }
        self.read.extend([Family::Scheduler, Family::Option, Family::Eviction]);
        for name in list(&page).map(text) {
            let Some(request) = Request::reading(&format!("option.{name}.all")) else { continue };
            if name != EVICTIONS {
                self.items.insert(format!("scheduler.{name}"), true.into());
                if let Some(options) = self.page(servers, &request, Value::is_object)? {
                    self.flatten(format!("option.{name}"), options);
                }
                continue;
            }
            match self.page(servers, &request, |it| it["store-id-ranges"].is_object())? {
                Some(page) => {
                    let has = |id: &u64| page["store-id-ranges"].get(id.to_string()).is_some();
                    let evicted = self.ids.iter().filter(|(_, id)| has(id));
                    self.items
                        .extend(evicted.map(|it| (format!("eviction.{}", it.0), json!(true))));
                }
                None => _ = self.read.remove(&Family::Eviction),
            }
        }
        Ok(())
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
