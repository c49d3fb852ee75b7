//! Restarts the servers that have crashed, so that the next round can use their cluster.

use super::UnderTest;
use futures::{FutureExt, future::BoxFuture};
use nemesis::TargetError;

impl UnderTest {
    /// Starts every server that is down, with its data, and forgets the exits that were reported.
    pub fn restart_crashed(&self) -> BoxFuture<'_, Result<(), TargetError>> {
        async move {
            self.look_for_ended();
            if self.ended.lock().all.is_empty() {
                return Ok(());
            }
            let stores: Vec<_> = self.places.lock().keys().copied().collect();
            self.on_local(move |cluster| {
                cluster.start_killed_pds()?;
                cluster.start_killed_stores(&stores)
            })
            .await?;
            let mut ended = self.ended.lock();
            let reported = std::mem::take(&mut ended.reported);
            ended.all.drain(..reported);
            Ok(())
        }
        .boxed()
    }

    /// Describes a server that has exited since the last run ended. The next run still records it.
    pub fn unreported_exit(&self) -> Option<String> {
        self.look_for_ended();
        let ended = self.ended.lock();
        ended.all.get(ended.reported).map(ToString::to_string)
    }
}
