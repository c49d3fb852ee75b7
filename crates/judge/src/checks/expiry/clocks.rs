//! How much longer than its TTL a value may live on a correct cluster.
//!
//! TiKV stores the writing store's wall clock plus the TTL, in whole seconds rounded down, and
//! compares that with the reading store's wall clock. Only wrong clocks can therefore delay expiry.

use evidence::Header;
use histories::{EventRef, FaultStep, WhatRef, fault::field};

/// The allowance if the history does not say how well the stores' clocks agree.
const UNKNOWN_GRACE_MS: u64 = 30_000;
const MILLION: u64 = 1_000_000;

pub(super) struct Clocks {
    grace_ms: u64,
    faults: Vec<ClockFault>,
}

struct ClockFault {
    number: Option<u64>,
    begin_ns: u64,
    end_ns: u64,
    offset_ms: u64,
    drift_ppm: u64,
}

impl Clocks {
    pub fn of(header: &Header) -> Self {
        let given = header.expiry_grace_ms.get().copied();
        Self { grace_ms: given.unwrap_or(UNKNOWN_GRACE_MS), faults: Vec::new() }
    }

    pub fn observe(&mut self, event: EventRef<'_>) {
        let heals =
            |step: &FaultStep| matches!(step, FaultStep::StopClockSkew | FaultStep::StopClockJump);
        match event.what {
            WhatRef::FaultInvoke(it) if it.step.name().contains("clock") && !heals(&it.step) => {
                let drift_ppm = it.get(field::DRIFT_PPM).or(it.get(field::WALL_DRIFT_PPM));
                self.faults.push(ClockFault {
                    number: it.get(field::FAULT),
                    begin_ns: event.time_ns,
                    end_ns: u64::MAX,
                    offset_ms: it.get(field::WALL_OFFSET_MS).map_or(u64::MAX, i64::unsigned_abs),
                    drift_ppm: drift_ppm.map_or(0, i64::unsigned_abs),
                });
            }
            WhatRef::FaultComplete(it) if heals(&it.step) && it.get(field::ERROR).is_none() => {
                let number = it.get(field::FAULT);
                if let Some(fault) = self.faults.iter_mut().rfind(|it| it.number == number) {
                    fault.end_ns = event.time_ns;
                }
            }
            _ => {}
        }
    }

    /// The allowance for a write invoked at `from_ns` and a read completed at `to_ns`.
    pub fn allowance_ns(&self, from_ns: u64, to_ns: u64) -> u64 {
        let active = self.faults.iter().filter(|it| it.begin_ns <= to_ns && from_ns <= it.end_ns);
        let errors_ms = active.map(|it| {
            let lasted_ms = it.end_ns.min(to_ns).saturating_sub(it.begin_ns) / MILLION;
            it.offset_ms.saturating_add(lasted_ms.saturating_mul(it.drift_ppm) / MILLION)
        });
        errors_ms.fold(self.grace_ms, u64::saturating_add).saturating_mul(MILLION)
    }
}
