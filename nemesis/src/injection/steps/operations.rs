//! Operations that people perform on a running cluster.
//!
//! The target executes each [`Operation`] on one store and reports its result. This file chooses
//! the stores, and afterwards lets them lead, so that clients read what the operation left there.

use crate::{
    Operation, Who,
    disturbance::Disturbance,
    injection::{Ended, Injection, select::choose},
    view::StoreId,
};
use rand::seq::SliceRandom;
use std::time::Duration;

/// The longest wait for a cluster that can afford to lose a disk.
const SAFE_WITHIN: Duration = Duration::from_secs(30);

impl Injection {
    pub(super) async fn operate(
        &mut self,
        operation: Operation,
        length_ms: u64,
    ) -> Result<(), Ended> {
        match operation {
            Operation::Restart | Operation::Upgrade => self.roll(operation, length_ms).await,
            Operation::Compact | Operation::Decommission => self.on_voter(length_ms).await,
            Operation::Add => self.add_store().await,
            Operation::Replace => {
                self.await_safety(operation).await?;
                self.on_voter(length_ms).await
            }
        }
    }

    /// Executes an operation on every store in turn, with this time between two stores.
    async fn roll(&mut self, operation: Operation, between_ms: u64) -> Result<(), Ended> {
        let mut stores = match self.fault.victim {
            // A store that is down now may be back when its turn comes.
            Who::All => self.store_ids().await?,
            _ => self.choose(None).await?.scope.stores(),
        };
        stores.shuffle(&mut self.random);
        let (mut obstacle, last) = (None, stores.last().copied());
        for store in stores {
            if let Err(error) = self.shared.target.may_operate(operation, Some(store)).await {
                obstacle = Some(error);
                continue;
            }
            if self.record.begun_ns.is_some() {
                self.hold(between_ms).await?;
            }
            let found = self.find(|shared, regions, random| {
                let down = shared.down();
                choose(Who::Leader, regions, &down, random).filter(|_| !down.contains(&store))
            });
            let (region, what) =
                (found.await?.0, Disturbance::Operation { operation, store: Some(store) });
            self.begin_resolved(&region, &[store], (what, None), 0).await?;
            self.end_disturbance().await?;
            // A store can lead only once it has caught up, so this also waits for that.
            if Some(store) != last || !self.is_churning() {
                self.let_lead(store).await?;
            }
        }
        obstacle.filter(|_| self.record.begun_ns.is_none()).map_or(Ok(()), |it| Err(it.into()))
    }

    /// Executes an operation on one voter, with this time between its beginning and completion.
    async fn on_voter(&mut self, length_ms: u64) -> Result<(), Ended> {
        let before = self.store_ids().await?;
        let stores = self.begin_disturbance(length_ms).await?;
        self.hold(length_ms).await?;
        self.end_disturbance().await?;
        if self.is_churning() {
            return Ok(());
        }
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
        self.begin_disturbance(0).await?;
        let Some(new) = self.store_since(&before).await? else { return Ok(()) };
        // PD does not balance regions that are as small as the workload's.
        let (region, from) = self
            .find(|shared, regions, random| choose(Who::One, regions, &shared.down(), random))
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
}
