//! Shows an attached cluster's present state to the [gate](nemesis::gate).

use crate::{
    kinds::outages::{self, PdView},
    under_test::UnderTest,
};
use futures::future::BoxFuture;
use nemesis::{
    NetworkPlace, Pending,
    gate::{Evidence, Gate, Guarded, Ledger, Outage, Step},
};

impl UnderTest {
    /// The gate that every fault must pass. It admits everything if the tester started the cluster.
    pub fn gate(&self) -> Gate<'_> {
        Gate::of(self)
    }

    pub(crate) async fn outages_given(&self, view: Result<PdView, String>) -> Vec<Outage> {
        let members = (1..=self.own.pds.lock().len() as u32).map(NetworkPlace::Member);
        let known: Vec<_> =
            members.chain(self.places.lock().keys().copied().map(NetworkPlace::Store)).collect();
        let found = self.on_machines(move |it| Ok(outages::during_run(view, it, &known))).await;
        found.unwrap_or_else(|why| {
            vec![Outage::new(NetworkPlace::Pd, Evidence::Missing, why.to_string())]
        })
    }
}

impl Guarded for UnderTest {
    fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    fn outages(&self) -> BoxFuture<'_, Vec<Outage>> {
        Box::pin(async { self.outages_given(PdView::read(&self.pd).await).await })
    }

    fn check_return<'a>(&'a self, step: &'a Step) -> Pending<'a, ()> {
        let step = step.clone();
        Box::pin(self.on_machines(move |it| it.check_return(&step)))
    }
}
