//! The driver of transactions whose every step is scheduled.

use super::{Driver, Driving};
use crate::{recording::fail_fast::FailFast, stage::session::Session};
use plan::kind::Interleavings;

impl Driver for Interleavings {
    fn drive<'a>(&'a self, session: &'a Session<'a>, _: Option<FailFast>) -> Driving<'a> {
        let phase = "interleaving transactions";
        Box::pin(session.run_scheduler(
            phase,
            self.clone(),
            self.shrink,
            crate::testbeds::run_transactions,
        ))
    }
}
