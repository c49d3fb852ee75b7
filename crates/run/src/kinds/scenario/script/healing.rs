//! The healing of a script's faults: in order at its end, or at once when the script is dropped.

use super::Script;
use nemesis::Cluster;
use std::sync::Arc;

impl Script {
    /// Heals the faults that the script left; none, if it reached its end. Returns the failures.
    pub(crate) async fn heal(&self) -> Vec<String> {
        let unhealed = self.faults.heal("resumed").await;
        self.parts.observer.in_force(&[]);
        unhealed
    }
}

impl Drop for Script {
    #[expect(clippy::disallowed_methods, reason = "scenarios are not simulated")]
    fn drop(&mut self) {
        if !self.faults.down().is_empty() {
            self.parts.target.resume_all_now();
        }
        if let Some((initial, _)) = self.faults.changed_replicas() {
            let target = Arc::clone(&self.parts.target);
            let set_back = move || {
                let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
                runtime.map(|runtime| runtime.block_on(target.set_max_replicas(initial)))
            };
            // A script may be dropped inside a runtime, so this needs its own thread.
            if !matches!(std::thread::spawn(set_back).join(), Ok(Ok(Ok(())))) {
                self.print(format_args!("cannot reset max-replicas to {initial}"));
            }
        }
    }
}
