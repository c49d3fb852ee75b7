use super::*;
use futures::future::{BoxFuture, ok, pending, ready};
use parking_lot::Mutex;
use std::convert::Infallible;

/// Logs its steps, and that it is dropped.
struct Logging<'a>(char, &'a Mutex<Vec<String>>);

impl Logging<'_> {
    fn log(&self, step: &str) {
        self.1.lock().push(format!("{step} {}", self.0));
    }
}

impl Drop for Logging<'_> {
    fn drop(&mut self) {
        self.log("drop");
    }
}

impl<'a> Observer<'a> for Logging<'a> {
    /// It has the capital letter.
    fn background(&self) -> BoxFuture<'_, Infallible> {
        let task = Logging(self.0.to_ascii_uppercase(), self.1);
        pending().inspect(move |_| drop(task)).boxed()
    }

    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        self.log(&format!("settle({is_whole})"));
        tokio::task::yield_now().map(|()| self.log("settled")).boxed()
    }

    fn stop(&self) {
        self.log("stop");
    }

    fn finish(self: Box<Self>) -> Step<'a> {
        self.log("finish");
        ok(()).boxed()
    }
}

async fn steps(work: Result<((), bool), RunError>) -> String {
    let log = Mutex::default();
    {
        let observers =
            Observers::default().with(Some(Logging('a', &log))).with(Some(Logging('b', &log)));
        if observers.follow(ready(work).boxed()).await.is_ok() {
            observers.finish().await.expect("finished");
        }
    }
    log.into_inner().join(", ")
}

#[tokio::test]
async fn observers_settle_in_turn_and_stop_before_their_background_work_is_dropped() {
    assert_eq!(
        steps(Ok(((), false))).await,
        "settle(false) a, settled a, settle(false) b, settled b, stop a, stop b, drop A, drop B, \
         finish a, drop a, finish b, drop b"
    );
}

#[tokio::test]
async fn after_an_error_no_evidence_is_completed() {
    assert_eq!(steps(Err(RunError::Interrupted)).await, "drop A, drop B, drop a, drop b");
}
