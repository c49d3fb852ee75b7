//! The fault `lose-store`: a leader's store dies for good, and PD must replace its replicas unaided.

use super::{Monitor, look::from_pd};
use ::liveness::{Check, Observation};
use histories::{
    FaultEvent, FaultStep, What,
    cluster_sample::ProcessWord,
    fault::field::{self, StoreRole, StoreSaid},
};
use nemesis::{Cluster, Deck, Observer, TargetError};
use std::time::Duration;
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};

/// Clients write for this long before the loss.
const LOSE_AFTER: Duration = Duration::from_secs(2);

impl Monitor<'_, UnderTest> {
    /// Injects the fault with this number, and waits for the repair.
    pub(crate) async fn lose_store(
        &self,
        fault: u64,
        observer: &dyn Observer,
    ) -> Result<(), TargetError> {
        tokio::time::sleep(LOSE_AFTER).await;
        let regions = self.cluster.regions().await?;
        let led = regions.iter().find_map(|region| Some((region, region.leader?)));
        let (region, store) =
            led.ok_or_else(|| TargetError::Failed("no region has a leader".into()))?;
        let earlier = self.cluster.shorten_down_time().await?;
        let timing = self.cluster.timing().await;
        let setup = {
            let mut setup = self.setup.lock();
            setup.timing.store_down_ms = timing.store_down_ms;
            setup.clone()
        };
        self.record(&Observation::Setup(setup));

        let step = FaultEvent::new(FaultStep::Kill).with(field::FAULT, fault);
        let victim = StoreSaid { role: Some(StoreRole::Leader), ..StoreSaid::id(store) };
        let begun = step
            .clone()
            .with(field::NAME, Deck::LOSE_STORE.to_owned())
            .with(field::REGION, region.id);
        let begun =
            begun.with(field::STORES, vec![victim]).with(field::VOTERS, region.voters.clone());
        observer.in_force(&[Deck::LOSE_STORE]);
        observer.record(What::FaultInvoke(begun.with(field::LEADER, store)));
        let lost = self.cluster.lose_store(store).await;
        let state = lost.is_ok().then_some(ProcessWord::Gone);
        let ended = step.with(field::STORES, vec![StoreSaid { state, ..StoreSaid::id(store) }]);
        observer.record(What::FaultComplete(
            ended.with(field::ERROR, lost.as_ref().err().map(ToString::to_string)),
        ));

        let left = || async {
            let regions = self.cluster.pd().regions().await.map_err(from_pd)?;
            let has_it =
                |it: &client::pd_http::PdRegion| it.peers.iter().any(|peer| peer.store_id == store);
            Ok(match regions.into_iter().filter(has_it).count() {
                0 => self.cluster.missing().await,
                count => {
                    Some(format!("{count} regions still have a replica on the lost store-{store}"))
                }
            })
        };
        if lost.is_ok() && self.wait(Check::SelfRepair, left).await {
            let said = format!("PD replaced every replica of store-{store}");
            let repaired = FaultEvent::new(Check::SelfRepair.name().to_owned().into())
                .with(field::FAULT, fault);
            for what in repaired.with(field::CHANGED, said).pair() {
                observer.record(what);
            }
        }
        observer.in_force(&[]);
        self.cluster.restore_down_time(&earlier).await.and(lost)
    }
}
