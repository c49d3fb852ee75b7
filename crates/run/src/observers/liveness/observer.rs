//! The liveness checks of a real run.

use super::{Monitor, required_checks};
use crate::{observers::observer::Observer, stage::session::Session};
use ::liveness::{Eviction, ServiceBounds};
use futures::{FutureExt, future::BoxFuture};
use std::{convert::Infallible, sync::Arc};
use targets::under_test::UnderTest;

pub(crate) struct Liveness<'a> {
    session: &'a Session<'a>,
    pub monitor: Arc<Monitor<'a, UnderTest>>,
    /// The stores that PD evicted before the run.
    evicted: Vec<Eviction>,
}

impl<'a> Liveness<'a> {
    /// Begins the checks, if the plan has them.
    pub async fn begin(session: &'a Session<'a>) -> Option<Self> {
        let (plan, target) = (session.stage.plan, &session.stage.cluster);
        target.keep_operators(plan.config.liveness.keep_operators);
        if !plan.checks_liveness() {
            return None;
        }
        let mut setup = ::liveness::Setup::new(target.timing().await);
        setup.failover_max_ms = plan.config.liveness.failover_max_ms;
        setup.pd_members = plan.affects_pd().then_some(target.pd_endpoints().len() as u32);
        if plan.config.liveness.has_service_bounds() {
            let (bounds, given) =
                (setup.service_bounds.insert(ServiceBounds::default()), &plan.config.liveness);
            bounds.throughput_min_percent = given.throughput_min_percent;
            (bounds.p99_max_ms, bounds.recovery_max_ms) = (given.p99_max_ms, given.recovery_max_ms);
        }
        setup.chose_lengths = plan.execution.free_pause_max;
        setup.required = Some(required_checks(session.stage, &setup.timing));
        let monitor = Arc::new(Monitor::begin(session.stage, session.recording, setup));
        Some(Self { session, monitor, evicted: target.evictions().await })
    }
}

impl Observer<'_> for Liveness<'_> {
    fn background(&self) -> BoxFuture<'_, Infallible> {
        self.monitor.watch_machine().boxed()
    }

    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if self.session.stage.plan.execution.is_brief {
                self.monitor.skip_background("the run only repeats a failure of another kind");
            } else if self.session.is_hurried() {
                self.monitor.skip_background("the run had already failed");
            } else if is_whole {
                self.session.progress.phase("waiting for background work", None);
                self.monitor.await_background(self.session.stage).await;
                self.monitor.record_evictions(&self.evicted).await;
            }
        })
    }
}
