//! Watches the replicas between faults, while the clients keep writing.

use super::{Monitor, prober::PD_EVERY};
use crate::stage::ClusterUnderTest;
use ::liveness::{Check, Degraded, Observation, Wait};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{Instant, sleep};

/// PD learns of a lagging replica within this time after healing, if at all.
const AFTERMATH: Duration = Duration::from_secs(3);

/// What has been missing since the last fault. Anything new is progress.
#[derive(Default)]
struct Lag {
    seen: BTreeSet<String>,
    progress_ns: u64,
}

impl Lag {
    /// Returns a failed wait once there was no progress for the bound, and then starts anew.
    fn observe(&mut self, missing: Option<String>, at_ns: u64, bound_ms: u64) -> Option<Wait> {
        let Some(missing) = missing else {
            self.seen.clear();
            return None;
        };
        if self.seen.insert(missing.clone()) {
            self.progress_ns = at_ns;
        }
        let ms = Some((at_ns - self.progress_ns) / 1_000_000).filter(|ms| *ms > bound_ms)?;
        self.seen.clear();
        let mut wait = Wait::new(Check::CatchUp);
        (wait.missing, wait.stalled_ms, wait.waited_ms) =
            (Some(format!("{missing} while clients write")), ms, ms);
        Some(wait)
    }
}

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// After each healing, times how long PD shows the cluster as unhealthy.
    pub(crate) async fn time_repairs(&self) {
        let (mut activity, mut heals) = (self.activity.subscribe(), 0);
        while let Ok(seen) =
            activity.wait_for(|it| it.heals > heals || it.is_over).await.map(|it| *it)
        {
            let (healed, mut degraded) = (Instant::now(), None::<Degraded>);
            heals = seen.heals;
            let (mut lag, bound) = (Lag::default(), self.timing().bound(Check::CatchUp, false));
            while degraded.is_some() || healed.elapsed() < AFTERMATH {
                let at_ns = self.recording.now_ns();
                let missing = self.cluster.missing().await;
                let (is_whole, is_calm) = (missing.is_none(), !activity.borrow().has_faults);
                if let Some(mut wait) = lag.observe(missing.filter(|_| is_calm), at_ns, bound.ms) {
                    wait.conditions = self.machine.since(lag.progress_ns);
                    self.record(&Observation::Wait(wait));
                }
                let is_over = activity.borrow().is_over;
                if !is_whole && !is_over {
                    degraded
                        .get_or_insert_with(|| Degraded { begin_ns: at_ns, ..Degraded::default() });
                } else if let Some(mut degraded) = degraded.take() {
                    degraded.end_ns = at_ns;
                    self.record(&Observation::Degraded(degraded));
                }
                if is_over {
                    return;
                }
                sleep(PD_EVERY).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unbroken_time_without_progress_exceeds_the_bound() {
        let fails_at = |looks: &str| {
            let mut lag = Lag::default();
            (0..).zip(looks.chars()).position(|(at_s, look): (u64, char)| {
                lag.observe((look != '.').then(|| look.into()), at_s * 1_000_000_000, 3_000)
                    .is_some()
            })
        };
        let found = ["aaaaa", "aaa.aaa", "aaabbbccc", "ababab"].map(fails_at);
        assert_eq!(found, [Some(4), None, None, Some(5)]);
    }
}
