//! The experiment of TiKV's guide: while stores are paused, the keys are counted, one more is put,
//! and they are counted again.
//!
//! This check demands that it happened. A wrong count is found by the check of the operations.

use crate::{
    checks::{
        check::{Check, Outcome, vacuous},
        facts::Facts,
    },
    measurements::key_count::CountFinder,
    reading::EventReader,
};
use evidence::{Header, MalformedRecord, records::key_counts::KeyCounts};
use histories::{Attempt, EventRef, FaultStep, WhatRef, cluster_sample::ProcessWord};
use plan::workload::key_range::CountedRange;

/// The name of the check.
pub const NAME: &str = "paused-count";

/// Looks for both counts within one confirmed pause.
#[derive(Debug)]
pub(crate) struct PausedCount {
    range: Option<CountedRange>,
    paused_stores: u64,
    during_pause: Option<CountFinder>,
    counts: Option<(u64, u64)>,
}

impl PausedCount {
    pub fn of(header: &Header) -> Self {
        let range = header.paused_count.get().cloned();
        Self { range, paused_stores: 0, during_pause: None, counts: None }
    }
}

impl EventReader for PausedCount {
    fn reads_operations(&self) -> bool {
        self.range.is_some()
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        let (Some(range), None) = (&self.range, self.counts) else { return Ok(()) };
        match event.what {
            WhatRef::FaultComplete(it) if it.step == FaultStep::Pause => {
                let stores = it.stores();
                let is_confirmed = !stores.is_empty()
                    && stores.iter().all(|it| it.state == Some(ProcessWord::Paused));
                self.paused_stores = stores.len() as u64;
                self.during_pause = is_confirmed.then(|| CountFinder::new(range.clone()));
            }
            WhatRef::FaultInvoke(it) if it.step == FaultStep::Resume => self.during_pause = None,
            _ => {}
        }
        if let Some(finder) = &mut self.during_pause {
            finder.observe(event);
            let KeyCounts { before, after } = finder.counts();
            self.counts = before.zip(after);
        }
        Ok(())
    }
}

impl Check for PausedCount {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.paused_count.is_present().then_some("both counts of the keys during a pause")
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let Some((before, after)) = self.counts else {
            let uncounted = |_| vacuous("the keys were not counted while stores were paused");
            return Outcome::of(self.obliged(facts.header).map(uncounted));
        };
        Outcome::default()
            .covering("paused-stores", self.paused_stores)
            .covering("keys-before", before)
            .covering("keys-after", after)
    }
}
