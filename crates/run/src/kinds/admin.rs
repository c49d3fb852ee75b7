//! The driver of episodes of administration.

use super::{Driver, Driving};
use crate::{fail_fast::FailFast, session::Session};
use plan::Interleave;

pub(super) struct Admin(pub Interleave);

impl Driver for Admin {
    fn drive<'a>(&'a self, session: &'a Session<'a>, _: Option<FailFast>) -> Driving<'a> {
        let phase = "administering the cluster";
        Box::pin(session.run_scheduler(phase, self.0.clone(), crate::testbeds::run_admin))
    }
}
