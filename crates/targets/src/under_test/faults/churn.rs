//! Gives the nemesis the churn of a real cluster that the tester started.

use crate::{
    faults::churn::SplitPoints,
    under_test::{UnderTest, failed},
};
use futures::{FutureExt, TryFutureExt, future::BoxFuture};
use nemesis::{Churn, ChurnCounts, Pending};

impl Churn for UnderTest {
    fn prepare(&self) -> Pending<'_, ()> {
        self.churner.prepare().map_err(failed).boxed()
    }

    fn advance(&self, seed: u64) -> Pending<'_, ()> {
        let points = SplitPoints::new(&self.keys.lock(), self.range().1);
        Box::pin(async move { self.churner.advance(&points, seed).await.map_err(failed) })
    }

    fn rest(&self) -> Pending<'_, bool> {
        self.churner.rest().map_err(failed).boxed()
    }

    fn count(&self) -> BoxFuture<'_, ChurnCounts> {
        self.churner.count().boxed()
    }

    fn restore(&self) -> Pending<'_, ()> {
        Box::pin(async {
            let is_restored = self.churner.restore().await.map_err(failed)?;
            is_restored.then_some(()).ok_or_else(|| failed("PD keeps its schedulers or settings"))
        })
    }
}
