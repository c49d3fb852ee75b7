//! What aimed faults need of a cluster: its servers by name, zones, and one disturbance of several
//! servers.

use crate::{
    UnderTestError,
    kinds::machines::Control,
    under_test::{UnderTest, failed},
};
use client::pd_http::PdHttpError;
use futures::future::join_all;
use nemesis::{
    Disturbance, FAULTS_MAX, NetworkPlace, Scope, Server, StoreId, TargetError, polling::poll_until,
};
use plan::{Plan, config::Config};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::task::spawn_blocking;

/// The mechanisms know one server for each fault. So each further victim gets a number of its own,
/// this far from the previous one.
pub(crate) const NEXT_VICTIM: usize = 2 * FAULTS_MAX;
const SPREAD_WITHIN: Duration = Duration::from_mins(3);
const LOOK_EVERY: Duration = Duration::from_millis(300);

impl UnderTest {
    /// Returns the ids of the stores, in the order of starting if the tester started each.
    pub async fn store_ids(&self) -> Vec<StoreId> {
        let started = self.on_local(|cluster| Ok(cluster.stores_as_started())).await;
        started.unwrap_or_else(|_| self.places.lock().keys().copied().collect())
    }

    /// Restarts the stores if a setting must move. A store's id is known only once it runs.
    pub async fn reconfigure_stores(&self, new: Config, old: Config) -> Result<(), UnderTestError> {
        if new == old {
            return Ok(());
        }
        let restarted = self.with_local(move |cluster, _| cluster.restart_stores(&new, &old));
        match restarted.await?.transpose()?.flatten() {
            Some(refusal) => Err(UnderTestError::Unsuited(format!(
                "a store rejected its own settings when it was restarted with them: {refusal}"
            ))),
            None => Ok(()),
        }
    }

    /// Finds the servers that a plan's aimed faults name, and returns them. With zones, it labels
    /// the stores and spreads every region's replicas over the zones.
    pub async fn name_servers(&self, plan: &Plan) -> Result<Vec<Server>, UnderTestError> {
        let ids = self.store_ids().await;
        let servers = match self.machines.victims() {
            Some(servers) => servers,
            None if self.attachment.is_some() => {
                ids.into_iter().map(|id| Server::new(NetworkPlace::Store(id))).collect()
            }
            None => {
                let mut servers = plan.own_servers();
                for (server, id) in servers.iter_mut().filter(|it| it.store().is_some()).zip(ids) {
                    server.place = NetworkPlace::Store(id);
                }
                servers
            }
        };
        self.servers.lock().clone_from(&servers);
        if plan.config.cluster.zones > 0 {
            let zones = servers.iter().filter_map(|it| Some((it.store()?, it.zone.clone()?)));
            self.make_zones(&zones.collect()).await?;
        }
        Ok(servers)
    }

    async fn make_zones(&self, zones: &BTreeMap<StoreId, String>) -> Result<(), UnderTestError> {
        if self.is_embedded() {
            // The embedded PD knows no labels, so its balancing would undo the spread.
            self.pd.set_setting("region-schedule-limit", &0.into()).await?;
        } else {
            for (store, zone) in zones {
                self.pd.label_store(*store, "zone", zone).await?;
            }
            // The user's labels stay, because PD's `isolation-level` must be one of them.
            let settings = self.pd.settings().await?;
            let given = settings["replication"]["location-labels"].as_str().unwrap_or_default();
            if given.split(',').all(|it| it != "zone") {
                let labels = format!("zone,{given}");
                self.pd
                    .set_setting("location-labels", &labels.trim_end_matches(',').into())
                    .await?;
            }
        }
        let look = || async {
            match self.spread(zones).await {
                Ok(false) => None,
                spread => Some(spread),
            }
        };
        let Some(spread) = poll_until(SPREAD_WITHIN, LOOK_EVERY, look).await else {
            let why = "PD did not spread the replicas over the zones within 3 minutes";
            return Err(UnderTestError::Process(why.into()));
        };
        spread?;
        Ok(())
    }

    /// Asks for one move in each region that needs one. Returns true if none does.
    async fn spread(&self, zones: &BTreeMap<StoreId, String>) -> Result<bool, PdHttpError> {
        // It may have begun a move before its balancing was stopped.
        let mut is_spread = !self.is_embedded() || self.pd.operators().await?.is_empty();
        for region in self.pd.regions().await? {
            let voters = region.voter_stores();
            let mates =
                |id: &&u64| voters.iter().filter(|it| zones.get(it) == zones.get(id)).count();
            let from =
                voters.iter().max_by_key(|id| (mates(id), region.leader_store() != Some(**id)));
            let to = zones.keys().filter(|id| !voters.contains(id)).min_by_key(mates);
            if let Some((from, to)) = from.zip(to).filter(|(from, to)| mates(from) > mates(to) + 1)
            {
                is_spread = false;
                // PD rejects this while the region has an operator.
                let _ = self.pd.transfer_peer(region.id, *from, *to).await;
            }
        }
        Ok(is_spread)
    }

    pub(crate) async fn begin_aimed(
        &self,
        fault: usize,
        what: Disturbance,
        scope: Scope,
    ) -> Result<(), TargetError> {
        use Disturbance::{Cut, Delay, Lose, SlowNetwork};
        match what {
            Cut(_) if !scope.reaches_clients => return self.begin_disturbance(fault, what).await,
            Lose { .. } | SlowNetwork { .. } if self.machines.injects(&what) => {
                return self.on_machines(move |it| it.disturb(fault, what, Some(scope))).await;
            }
            Cut(_) | Delay { .. } | Lose { .. } | SlowNetwork { .. } => {
                let network = Arc::clone(&self.network);
                let begin = move || network.disturb_within(fault, &what, Some(scope));
                return spawn_blocking(begin).await.map_err(failed)?.map(drop).map_err(failed);
            }
            _ => {}
        }
        self.disturbances.victims.lock().insert(fault, scope.victims.clone());
        // The first victim waits for PD's turn on behalf of all.
        for (number, place) in (fault..).step_by(NEXT_VICTIM).zip(&scope.victims) {
            if scope.deletes_pods {
                self.take_pd_down(number, *place, Control::DeletePod).await?;
            } else {
                self.begin_disturbance(number, what.at(*place)).await?;
            }
            if let Some(ms) = scope.disk_delay_ms {
                self.disks.delay(number, Duration::from_millis(ms));
            }
        }
        Ok(())
    }

    /// Heals all victims of a fault. It has had an effect only if each of them saw one.
    pub(crate) async fn end_aimed(&self, fault: usize) -> Result<Option<String>, TargetError> {
        let victims = self.disturbances.victims.lock().get(&fault).cloned().unwrap_or_default();
        let numbers = (fault..).step_by(NEXT_VICTIM).take(victims.len().max(1));
        let ended = join_all(numbers.map(|number| self.end_disturbance(number))).await;
        let effects: Vec<_> = ended.into_iter().collect::<Result<_, _>>()?;
        self.disturbances.victims.lock().remove(&fault);
        let named = effects.into_iter().enumerate().map(|(at, effect)| {
            let (effect, victim) = (effect?, victims.get(at).map(ToString::to_string));
            Some(match victim.filter(|it| victims.len() > 1 && !effect.starts_with(it)) {
                Some(victim) => format!("on {victim} {effect}"),
                None => effect,
            })
        });
        Ok(named.collect::<Option<Vec<_>>>().map(|it| it.join("; ")))
    }
}
