//! Takes single steps of a replica change through PD, on a cluster that the tester started.

use super::until_accepted;
use crate::under_test::{UnderTest, failed};
use nemesis::{ChangeSteps, Pending, RegionId, StoreId};

const REPAIR_LIMIT: &str = "replica-schedule-limit";
/// The checkers that ignore that limit, and a pause that outlasts any fault.
const UNLIMITED_CHECKERS: [&str; 2] = ["joint-state", "learner"];
const CHECKER_PAUSE_S: u64 = 24 * 3_600;

impl ChangeSteps for UnderTest {
    fn repair_limit(&self) -> Pending<'_, u64> {
        Box::pin(async {
            let settings = self.pd.schedule().await.map_err(failed)?;
            let limit = settings[REPAIR_LIMIT].as_u64();
            limit.ok_or_else(|| failed(format!("PD does not show {REPAIR_LIMIT}")))
        })
    }

    fn limit_repairs(&self, limit: u64) -> Pending<'_, ()> {
        Box::pin(async move {
            let pause_s = if limit == 0 { CHECKER_PAUSE_S } else { 0 };
            for checker in UNLIMITED_CHECKERS {
                self.pd.pause_checker(checker, pause_s).await.map_err(failed)?;
            }
            self.pd.set_setting(REPAIR_LIMIT, &limit.into()).await.map_err(failed)
        })
    }

    fn add_replica(&self, region: RegionId, store: StoreId, votes: bool) -> Pending<'_, ()> {
        if votes {
            Box::pin(until_accepted(move || self.pd.add_peer(region, store)))
        } else {
            Box::pin(until_accepted(move || self.pd.add_learner(region, store)))
        }
    }

    fn set_roles(
        &self,
        region: RegionId,
        voters: Vec<StoreId>,
        learner: StoreId,
    ) -> Pending<'_, ()> {
        Box::pin(async move {
            until_accepted(|| self.pd.transfer_region(region, &voters, learner)).await
        })
    }
}
