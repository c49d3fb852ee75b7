//! The driver of episodes of administration.

use super::{Driver, Driving};
use crate::{recording::fail_fast::FailFast, stage::session::Session};
use plan::kind::Admin;

impl Driver for Admin {
    fn drive<'a>(&'a self, session: &'a Session<'a>, _: Option<FailFast>) -> Driving<'a> {
        let phase = "administering the cluster";
        Box::pin(session.run_scheduler(
            phase,
            self.clone(),
            self.shrink,
            crate::testbeds::run_admin,
        ))
    }
}
