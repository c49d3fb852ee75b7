//! The transfer of PD's leadership.

use crate::injection::{Ended, Injection};
use histories::{FaultEvent, FaultStep, fault::field};

impl Injection {
    pub(super) async fn transfer_pd_leader(&mut self) -> Result<(), Ended> {
        self.before = self.shared.target.regions().await?;
        self.admit_request().await?;
        let step = FaultEvent::new(FaultStep::TransferPdLeader);
        self.begin(step.clone());
        let moved = self.shared.target.transfer_pd_leader().await;
        let mut ended = step;
        match &moved {
            Ok(Some(change)) => {
                ended.set(field::CHANGED, change.clone());
                self.record.effects.push(change.clone());
            }
            // A leadership that did not move in time had no effect.
            Ok(None) => {}
            Err(error) => ended.set(field::ERROR, error.to_string()),
        }
        self.complete(ended);
        Ok(moved.map(|_| ())?)
    }
}
