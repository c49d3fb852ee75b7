//! Faults that take processes down: pauses, kills, and the failures of disks that end a store.

use crate::{
    disturbance::{Disturbance, down::Down},
    gate::Step,
    injection::{Ended, Injection, choice::Choice},
};

impl Injection {
    pub(super) async fn down(&mut self, how: Down) -> Result<(), Ended> {
        let Choice { region, scope, domain, .. } = self.choose(Some(how)).await?;
        let length_ms = self.fault.length_ms;
        self.domain = domain.filter(|_| how == Down::Killed);
        let whole =
            Step { fault: self.record.fault, harm: how.harm(), victims: scope.victims.clone() };
        // A host's stores are spared if its PD member has to be.
        if whole.hits_pd() && !scope.stores().is_empty() {
            self.await_admissible(whole).await?;
        }
        self.hurt(how, &region, &scope.stores(), length_ms).await?;
        if let Some(members) = scope.of_pd() {
            let what = match how {
                Down::Paused => Disturbance::PdPaused(members.victims[0]),
                _ => Disturbance::PdKilled(members.victims[0]),
            };
            self.begin_resolved(&region, &[], (what, Some(members)), length_ms).await?;
        }
        self.hold(length_ms).await
    }
}
