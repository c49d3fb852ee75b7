//! The driver of sequences of raw calls and background work.

use super::{Driver, Driving};
use crate::{recording::fail_fast::FailFast, stage::session::Session};
use plan::kind::RawSequences;

impl Driver for RawSequences {
    fn drive<'a>(&'a self, session: &'a Session<'a>, _: Option<FailFast>) -> Driving<'a> {
        let phase = "running raw sequences";
        Box::pin(session.run_scheduler(
            phase,
            self.clone(),
            self.shrink,
            crate::testbeds::run_raw_sequences,
        ))
    }
}
