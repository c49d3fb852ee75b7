//! Notes clock drift beyond what leader leases tolerate.
//!
//! In: the tolerated drift in the header, and the skews that began. Out: [`ExcessiveDrift`]. It
//! explains stale reads, but does not change the verdict.

use evidence::Header;
use histories::{EventRef, WhatRef, fault::field};
use serde::{Deserialize, Serialize};

/// A drift under which a correct cluster can serve stale reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ExcessiveDrift {
    /// The largest drift of the run, fast or slow, in parts per million.
    pub drift_ppm: u64,
    /// The largest that the leases tolerate.
    pub tolerated_ppm: u64,
}

#[derive(Default)]
pub(crate) struct DriftFinder {
    drift_ppm: u64,
    tolerated_ppm: Option<u64>,
}

impl DriftFinder {
    pub fn of(header: &Header) -> Self {
        let tolerated_ppm = header.tolerated_drift_ppm.get().copied();
        Self { drift_ppm: 0, tolerated_ppm }
    }

    pub fn observe(&mut self, event: EventRef<'_>) {
        if let WhatRef::FaultInvoke(step) = event.what
            && let Some(drift_ppm) = step.get(field::DRIFT_PPM)
        {
            self.drift_ppm = self.drift_ppm.max(drift_ppm.unsigned_abs());
        }
    }

    pub fn finish(self) -> Option<ExcessiveDrift> {
        let drift =
            ExcessiveDrift { drift_ppm: self.drift_ppm, tolerated_ppm: self.tolerated_ppm? };
        (drift.drift_ppm > drift.tolerated_ppm).then_some(drift)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn only_drift_beyond_a_stated_tolerance_is_noted() {
        for (tolerated_ppm, drift_ppm, expected) in
            [(Some(50), -51, Some(51)), (Some(50), 50, None), (None, 900_000, None)]
        {
            let header = json!({"format": "jepsen-tikv history", "version": 2, "tolerated-drift-ppm": tolerated_ppm});
            let skew = json!({"index": 0, "time": 1, "process": "nemesis", "type": "invoke",
                              "f": "start-clock-skew", "value": {"drift_ppm": drift_ppm}});
            let file = tempfile::NamedTempFile::new().expect("a file");
            std::fs::write(file.path(), format!("{header}\n{skew}\n")).expect("written");
            let assessed = crate::check_history(file.path(), &crate::Judging::default());
            let noted = assessed.expect("well formed").nemesis.excessive_drift;
            assert_eq!(noted.map(|it| it.drift_ppm), expected);
        }
    }
}
