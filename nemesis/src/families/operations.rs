//! Operations that people perform on a running cluster.
//!
//! The target executes each [`Operation`] on one store and reports its result. This file chooses
//! the stores, and afterwards lets them lead, so that clients read what the operation left there.

use crate::{
    action::{Action, Whom},
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::Disturbance,
    injection::{Ended, Injection},
    select::choose,
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
    target::StoreId,
};
use rand::seq::SliceRandom;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// The longest wait for a cluster that can afford to lose a disk.
const SAFE_WITHIN: Duration = Duration::from_secs(30);

/// An operation on one store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Operation {
    /// Terminate the store with SIGTERM, and start it again.
    Restart,
    /// Compact the store's column families.
    Compact,
    /// Start a new store.
    Add,
    /// Let PD move all replicas off the store, and terminate it.
    Decommission,
    /// Lose the store's disk, delete the store in PD, and start an empty one.
    Replace,
    /// Terminate the store with SIGTERM, and start the second binary on its data.
    Upgrade,
}

impl Operation {
    /// Returns the verb for a history.
    pub fn name(self) -> &'static str {
        match self {
            Self::Restart => "restart",
            Self::Compact => "compact",
            Self::Add => "add",
            Self::Decommission => "decommission",
            Self::Replace => "replace",
            Self::Upgrade => "upgrade",
        }
    }

    /// Returns true if the cluster afterwards differs from the one that its plan describes.
    pub fn is_lasting(self) -> bool {
        !matches!(self, Self::Restart | Self::Compact)
    }

    /// Returns true if the store is out of service meanwhile, so that other faults must avoid it.
    pub(crate) fn takes_store(self) -> bool {
        !matches!(self, Self::Compact | Self::Add)
    }
}

pub(super) const ROLLING_RESTART: FaultSpec = FaultSpec {
    name: "rolling-restart",
    description: "Terminates each store in turn with SIGTERM, and restarts it.",
    family: Family::Operation,
    requires: &[Capability::Binaries],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("a clean exit and a new process"),
    draw: |draw| Action::Operate { operation: Operation::Restart, length_ms: draw.length_ms },
};

pub(super) const COMPACT: FaultSpec = FaultSpec {
    name: "compact",
    description: "Flushes and compacts all data of one store, as `tikv-ctl compact` does.",
    family: Family::Operation,
    requires: &[Capability::Binaries],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Ambient, 2), nightly: false },
    confirmed_by: Confirmation::Measured("new SST files for the workload's regions"),
    draw: |_| Action::Operate { operation: Operation::Compact, length_ms: 0 },
};

pub(super) const ADD_STORE: FaultSpec = FaultSpec {
    name: "add-store",
    description: "Starts a new store, and moves a replica and its leadership there.",
    family: Family::Operation,
    requires: &[Capability::Binaries],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Nobody]),
    search: Search { weight: 2, guided: (Layer::Change, 1), nightly: false },
    confirmed_by: Confirmation::Measured("a voter on the new store, reported by PD"),
    draw: |_| Action::Operate { operation: Operation::Add, length_ms: 0 },
};

pub(super) const DECOMMISSION_STORE: FaultSpec = FaultSpec {
    name: "decommission-store",
    description: "Deletes a store in PD, waits until its replicas have moved, and terminates it. \
                  Adds a store first if the cluster would shrink below `--stores`.",
    family: Family::Operation,
    requires: &[Capability::Binaries],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Change, 1), nightly: false },
    confirmed_by: Confirmation::Measured("the Tombstone state, reported by PD"),
    draw: |_| Action::Operate { operation: Operation::Decommission, length_ms: 0 },
};

pub(super) const REPLACE_STORE: FaultSpec = FaultSpec {
    name: "replace-store",
    description: "Kills a store and destroys its data, deletes it in PD, and starts an empty one. \
                  Begins only while the cluster is healthy.",
    family: Family::Operation,
    requires: &[Capability::Binaries],
    topology: Topology::replicas(3),
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("no replica left on the old store, reported by PD"),
    draw: |draw| Action::Operate { operation: Operation::Replace, length_ms: draw.length_ms },
};

pub(super) const ROLLING_UPGRADE: FaultSpec = FaultSpec {
    name: "rolling-upgrade",
    description: "Terminates each store in turn, and restarts it with the binary of `--upgrade-to`.",
    family: Family::Operation,
    requires: &[Capability::Binaries, Capability::SecondBinary],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("a new process running the other binary"),
    draw: |draw| Action::Operate { operation: Operation::Upgrade, length_ms: draw.length_ms },
};

impl Injection {
    pub(super) async fn operate(
        &mut self,
        operation: Operation,
        length_ms: u64,
    ) -> Result<(), Ended> {
        match operation {
            Operation::Restart | Operation::Upgrade => self.roll(operation, length_ms).await,
            Operation::Compact | Operation::Decommission => {
                self.on_voter(operation, length_ms).await
            }
            Operation::Add => self.add_store().await,
            Operation::Replace => {
                self.await_safety(operation).await?;
                self.on_voter(operation, length_ms).await
            }
        }
    }

    /// Executes an operation on every store in turn, with this time between two stores.
    async fn roll(&mut self, operation: Operation, between_ms: u64) -> Result<(), Ended> {
        let mut stores = match self.aim.take() {
            Some(aim) => self.take_aim(&aim, None).await?.1.stores(),
            None => self.store_ids().await?,
        };
        stores.shuffle(&mut self.random);
        let mut obstacle = None;
        for store in stores {
            if let Err(error) = self.shared.target.may_operate(operation, Some(store)).await {
                obstacle = Some(error);
                continue;
            }
            if self.record.begun_ns.is_some() {
                self.hold(between_ms).await?;
            }
            let shared = Arc::clone(&self.shared);
            let on_store = Disturbing::new(Aim::Cluster, move |site| {
                site.victims = vec![store];
                let is_free = !shared.down().contains(&store);
                is_free.then_some(Disturbance::Operation { operation, store: Some(store) })
            });
            self.begin_disturbance(on_store, 0).await?;
            self.end_disturbance().await?;
            // A store can lead only once it has caught up, so this also waits for that.
            self.let_lead(store).await?;
        }
        obstacle.filter(|_| self.record.begun_ns.is_none()).map_or(Ok(()), |it| Err(it.into()))
    }

    /// Executes an operation on one voter, with this time between its beginning and completion.
    async fn on_voter(&mut self, operation: Operation, length_ms: u64) -> Result<(), Ended> {
        let shared = Arc::clone(&self.shared);
        let on_voter = Disturbing::new(Aim::Store(Whom::One), move |site| {
            // Another fault may be about to remove a replica.
            if operation == Operation::Replace && !shared.down().is_empty() {
                return None;
            }
            Some(Disturbance::Operation { operation, store: Some(site.store()?) })
        });
        let before = self.store_ids().await?;
        let stores = self.begin_disturbance(on_voter, length_ms).await?;
        self.hold(length_ms).await?;
        self.end_disturbance().await?;
        for store in stores.into_iter().chain(self.store_since(&before).await?) {
            self.let_lead(store).await?;
        }
        Ok(())
    }

    /// Waits until no other fault has taken a store, and the target allows the operation.
    async fn await_safety(&self, operation: Operation) -> Result<(), Ended> {
        let shared = &self.shared;
        let is_safe = || async move {
            shared.down().is_empty().then_some(())?;
            shared.target.may_operate(operation, None).await.ok()
        };
        if shared.until(SAFE_WITHIN, is_safe).await?.is_none() {
            shared.target.may_operate(operation, None).await?;
        }
        Ok(())
    }

    async fn add_store(&mut self) -> Result<(), Ended> {
        let operation = Operation::Add;
        self.shared.target.may_operate(operation, None).await?;
        let before = self.store_ids().await?;
        let add = Disturbing::everywhere(Disturbance::Operation { operation, store: None });
        self.begin_disturbance(add, 0).await?;
        let Some(new) = self.store_since(&before).await? else { return Ok(()) };
        // PD does not balance regions that are as small as the workload's.
        let (region, from) = self
            .find(|shared, regions, random| choose(Whom::One, regions, &shared.down(), random))
            .await?;
        if !region.voters.contains(&new) {
            self.move_peer(&region, from[0], new).await?;
        }
        self.end_disturbance().await?;
        self.let_lead(new).await
    }

    /// Returns the newest store, unless it is one of these.
    async fn store_since(&self, before: &[StoreId]) -> Result<Option<StoreId>, Ended> {
        Ok(self.store_ids().await?.into_iter().max().filter(|store| !before.contains(store)))
    }

    async fn store_ids(&self) -> Result<Vec<StoreId>, Ended> {
        Ok(self.shared.target.stores().await?.iter().map(|store| store.id).collect())
    }
}
