//! An operator who makes harmless changes during a round, and undoes them before the audit.

use super::observer::{Client, Observer, Step};
use crate::{stage::session::Session, testbeds::Ports};
use episodes::admin::Round;
use futures::{FutureExt, future::BoxFuture};
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use tokio::{runtime::Handle, sync::watch, time::sleep};

const BETWEEN_CHANGES: Duration = Duration::from_millis(700);

pub(super) struct Operator<'a> {
    session: &'a Session<'a>,
    /// Empty if the servers could not be read, which leaves the history without its evidence.
    state: Arc<Mutex<Option<(Round, Ports)>>>,
}

impl<'a> Operator<'a> {
    pub async fn begin(session: &'a Session<'a>) -> Option<Self> {
        let (plan, target) = (session.stage.plan, Arc::clone(&session.stage.cluster));
        let seed = plan.is_administered_round().then_some(plan.config.seed)?;
        let begun = blocking(move || {
            let mut ports = Ports::of(&target, &Handle::current())?;
            Round::begin(&mut ports, seed).map(|round| (round, ports))
        });
        let warn = |why| session.progress.line(&format!("cannot administer the cluster: {why}"));
        Some(Self { session, state: Arc::new(Mutex::new(begun.await?.map_err(warn).ok())) })
    }
}

impl<'a> Observer<'a> for Operator<'a> {
    fn client(&self, stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        let state = Arc::clone(&self.state);
        let client = async move {
            while !*stop.borrow() {
                let state = Arc::clone(&state);
                blocking(move || state.lock().as_mut().map(|(it, ports)| it.change(ports))).await;
                sleep(BETWEEN_CHANGES).await;
            }
        };
        futures::future::ok(Some(client.boxed())).boxed()
    }

    fn settled(&self, _is_whole: bool) -> BoxFuture<'_, ()> {
        let state = self.state.lock().take();
        async move {
            let concluded = blocking(|| state.map(|(it, mut ports)| it.conclude(&mut ports)));
            let Some((trace, left)) = concluded.await.flatten() else { return };
            self.session.recording.note(&trace);
            // They are harmless, and the next round begins from whatever it reads.
            if !left.is_empty() {
                let items = Vec::from_iter(left).join(", ");
                self.session.progress.line(&format!("warning: cannot restore {items}"));
            }
        }
        .boxed()
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    tokio::task::spawn_blocking(work).await.ok()
}
