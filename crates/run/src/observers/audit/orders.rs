//! PD acts on the orders of `--workload admin`: rules, `max-replicas` and an eviction.
//!
//! An unmet order counts against PD only while it has no reason to wait, and runs no operator.

use super::polling::{Failure, Look, Polled, poll};
use crate::{observers::liveness::with_starvation, recording::Recording};
use client::{PdHttp, pd_http::PdRegion};
use episodes::admin::{NotGiven, Order, OrderedStores};
use evidence::records::audit::{AuditRecord, Discrepancy, Flaw, Part, Report, Seen, Timers};
use futures::{FutureExt, future::BoxFuture};
use plan::Plan;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use targets::under_test::UnderTest;
use tokio::time::sleep;

const STOP_POLLED_EVERY: Duration = Duration::from_millis(200);

pub(crate) struct OrderAudit {
    target: Arc<UnderTest>,
    recording: Arc<Recording>,
    /// True if the user has given settings that may affect placement.
    has_own_settings: bool,
    timers: Option<Timers>,
}

struct Awaited<'a> {
    pd: &'a PdHttp,
    order: Order,
    stores: OrderedStores,
    has_own_settings: bool,
}

impl OrderAudit {
    pub fn new(plan: &Plan, target: Arc<UnderTest>, recording: Arc<Recording>) -> Self {
        let has_own_settings = plan.config.target.settings().iter().any(|it| {
            let text = it.to_string();
            ["pd:", "labels", "raftstore.capacity"].iter().any(|word| text.contains(word))
        });
        Self { target, recording, has_own_settings, timers: None }
    }

    /// Records the outcome of an order. Returns true if it was met.
    pub async fn audit(
        &mut self,
        order: Order,
        given: Result<OrderedStores, NotGiven>,
        stop: &AtomicBool,
    ) -> bool {
        let timers = self.timers().await;
        let (seen, doubt) = match given {
            Ok(stores) => {
                let (pd, has_own_settings) = (self.target.pd(), self.has_own_settings);
                let mut awaited = Awaited { pd, order, stores, has_own_settings };
                let stopped = async {
                    while !stop.load(Ordering::Relaxed) {
                        sleep(STOP_POLLED_EVERY).await;
                    }
                };
                with_starvation(&self.recording, poll(&mut awaited, &timers, stopped.boxed())).await
            }
            Err(NotGiven::Skipped(why)) => (Seen::Skipped(why), None),
            Err(NotGiven::Failed(why)) => (Seen::Unchecked(why), None),
        };
        let is_met = matches!(&seen, Seen::Polled { left, .. } if left.is_empty());
        let part = match order {
            Order::VoterRule => Part::VoterRule,
            Order::LearnerRule => Part::LearnerRule,
            Order::MaxReplicas => Part::MaxReplicas,
            Order::Eviction => Part::Eviction,
        };
        self.recording.note(&AuditRecord::Report(Report { part, seen, doubt }));
        is_met
    }

    async fn timers(&mut self) -> Timers {
        if let Some(timers) = &self.timers {
            return timers.clone();
        }
        let timers = Timers { timing: self.target.timing().await, stale_peer_ms: None };
        self.recording.note(&AuditRecord::Timers(timers.clone().into()));
        self.timers.insert(timers).clone()
    }
}

impl Polled for Awaited<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        async move {
            let regions = self.pd.regions().await?;
            if regions.is_empty() {
                return Err("PD lists no region".into());
            }
            let mut found = Vec::new();
            if let Some(unmet) = unmet(self.order, self.stores, &regions) {
                let (flaw, sentence) = match self.reason_to_wait(&regions).await? {
                    Some(reason) => (Flaw::IdlePd, format!("{unmet}; {reason}")),
                    None => (Flaw::IgnoredOrder, format!("{unmet}, and PD runs no operator")),
                };
                found.push(Discrepancy { flaw, region: None, store: None, sentence });
            }
            Ok(Look { count: regions.len(), found })
        }
        .boxed()
    }
}

impl Awaited<'_> {
    async fn reason_to_wait(&self, regions: &[PdRegion]) -> Result<Option<&'static str>, Failure> {
        let pd = self.pd;
        let is_unhealthy = |it: &PdRegion| it.leader.is_none() || !it.pending_peers.is_empty();
        Ok(if self.has_own_settings {
            Some("the given settings may forbid that work")
        } else if regions.iter().any(is_unhealthy) {
            Some("a region is not healthy")
        } else if pd.page("schedulers").await?[0].is_null() {
            Some("PD has not begun to schedule")
        } else if !pd.operators().await?.is_empty() {
            Some("an operator is running")
        } else if pd.stores().await?.iter().any(|it| it.state != "Up")
            || !pd.busy_stores().await?.is_empty()
        {
            Some("a store is busy or not up")
        } else {
            None
        })
    }
}

/// Compares the peers themselves, and does not use PD's opinion on whether a region fits.
fn unmet(order: Order, stores: OrderedStores, regions: &[PdRegion]) -> Option<String> {
    let OrderedStores { home, other } = stores;
    // Without a leader, the region is as a restarted PD had stored it, which may be long ago.
    let fits = |it: &PdRegion| {
        let (voters, learners) = (it.voter_stores(), it.learner_stores());
        it.leader_store().is_some_and(|leader| match order {
            Order::VoterRule => voters == [home] && learners.is_empty(),
            Order::LearnerRule => voters == [home] && learners == [other],
            Order::MaxReplicas => voters.len() == 2 && learners.is_empty(),
            Order::Eviction => leader != home,
        })
    };
    let accepted = match order {
        Order::VoterRule => format!("a rule for a single voter on store-{home}"),
        Order::LearnerRule => format!("a rule for a learner on store-{other}"),
        Order::MaxReplicas => "max-replicas = 2".into(),
        Order::Eviction => format!("the eviction of store-{home}"),
    };
    let (left, all) = (regions.iter().filter(|it| !fits(it)).count(), regions.len());
    (left > 0).then(|| format!("PD accepted {accepted}, but {left} of {all} regions do not fit"))
}

#[cfg(test)]
mod tests {
    use super::{
        super::fixtures::{fixed_pd, region, region_page},
        *,
    };
    use client::pd_http::PeerRole;
    use serde_json::json;

    #[tokio::test]
    async fn an_unmet_order_counts_against_pd_only_if_it_has_no_reason_to_wait() {
        let store = |state: &str, is_busy: bool| {
            let store = json!({ "id": 1, "state_name": state });
            json!({ "stores": [{ "store": store, "status": { "is_busy": is_busy } }] })
        };
        let regions = |region| json!({ "regions": [region] });
        for (request, page, has_own_settings, flaw) in [
            ("GET regions", regions(region_page(&[2])), false, None),
            ("GET operators", json!([]), false, Some(Flaw::IgnoredOrder)),
            ("GET operators", json!([]), true, Some(Flaw::IdlePd)),
            ("GET operators", json!(["move-peer"]), false, Some(Flaw::IdlePd)),
            ("GET regions", regions(json!({ "id": 7 })), false, Some(Flaw::IdlePd)),
            ("GET schedulers", json!(null), false, Some(Flaw::IdlePd)),
            ("GET stores", store("Down", false), false, Some(Flaw::IdlePd)),
            ("GET stores", store("Up", true), false, Some(Flaw::IdlePd)),
        ] {
            let mut responses = json!({
                "GET regions": regions(region_page(&[1])), "GET schedulers": ["label-scheduler"],
                "GET operators": [], "GET stores": store("Up", false),
            });
            responses[request] = page.clone();
            let (pd, stores) = (&fixed_pd(responses).await, OrderedStores { home: 2, other: 1 });
            let mut awaited = Awaited { pd, order: Order::VoterRule, stores, has_own_settings };
            let found = awaited.look().await.expect("PD responds").found;
            assert_eq!(found.first().map(|it| it.flaw), flaw, "{request}: {page}");
        }
    }

    #[test]
    fn an_order_is_met_by_its_own_placement_but_not_by_the_one_before_or_without_a_leader() {
        let stores = OrderedStores { home: 2, other: 1 };
        let mut learner = region(7, &[2, 1]);
        learner.peers[1].role = PeerRole::Learner;
        let placements =
            [region(7, &[1]), region(7, &[2]), learner, region(7, &[2, 1]), region(7, &[1, 2])];
        for (at, order) in Order::ALL.into_iter().enumerate() {
            let both = &placements[at..at + 2];
            assert_eq!(unmet(order, stores, &both[1..]), None);
            assert!(unmet(order, stores, both).expect("unmet").contains(" 1 of 2 "), "{order:?}");
            let leaderless = PdRegion { leader: None, ..both[1].clone() };
            assert!(unmet(order, stores, &[leaderless]).is_some(), "{order:?}");
        }
    }
}
