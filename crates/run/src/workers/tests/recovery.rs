//! The recovery probe, against clients and clusters that fail for a while or for good.

use super::*;
use client::RequestOutcome;
use evidence::records::client::Recovery;

const FOREVER_S: u64 = 1 << 20;

/// Fails one kind of operation until a time.
struct Failing(&'static str, Instant);

/// A client with several instances.
pub(super) struct Pool(pub Vec<Arc<dyn RawKv>>);

fn failing(kind: &'static str, for_s: u64) -> Arc<dyn RawKv> {
    Arc::new(Failing(kind, Instant::now() + Duration::from_secs(for_s)))
}

impl RawKv for Failing {
    fn execute<'a>(&'a self, operation: &'a Operation, _: Duration) -> BoxFuture<'a, Reply> {
        let outcome = if operation.name() == self.0 && Instant::now() < self.1 {
            RequestOutcome::NotApplied(ClientError { cause: Cause::Other, message: "no".into() })
        } else {
            RequestOutcome::Ok(if operation.is_read() { Answer::Got(None) } else { Answer::Done })
        };
        Box::pin(std::future::ready(Reply { outcome, attempts: Vec::new() }))
    }
}

impl RawKv for Pool {
    fn execute<'a>(&'a self, operation: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        self.0[0].execute(operation, timeout)
    }

    fn take_instances(&self) -> Vec<Arc<dyn RawKv>> {
        self.0.clone()
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_is_stuck_only_if_it_keeps_failing_what_the_cluster_serves() {
    let stuck = |request: &str, failing| Recovery::Failing {
        failing,
        instances: 3,
        request: request.into(),
        error: "no".into(),
        waited_s: 60,
    };
    for (kind, [busy_s, idle_s, cluster_s], expected) in [
        ("get", [0, 0, 0], Recovery::Served),
        ("get", [55, 55, 0], Recovery::Served),
        ("put", [100, 0, 50], Recovery::Served),
        ("delete", [FOREVER_S, 0, 0], Recovery::Served),
        ("put", [FOREVER_S, 0, FOREVER_S], Recovery::ClusterDown),
        ("put", [FOREVER_S, FOREVER_S, 0], stuck("put", 1)),
        ("get", [0, FOREVER_S, 0], stuck("get", 1)),
        ("get", [FOREVER_S, FOREVER_S, 30], stuck("get", 2)),
    ] {
        let busy = Pool(vec![failing(kind, 0), failing(kind, busy_s)]);
        let mut bench = bench(WorkloadName::Register, busy, Vec::new(), None);
        bench.workers.libraries.idle.push(failing(kind, idle_s));
        for kind in ["get", "put"] {
            let request = bench.workers.workload.request_of(kind, 0).expect(kind);
            bench.workers.tally.succeeded(bench.workers.tally.sending(&request, 0, 0, OP_TIMEOUT));
        }
        let control = failing(kind, cluster_s);
        let probe =
            RecoveryProbe::new(&bench.workers, &*control, OP_TIMEOUT, Duration::from_mins(1));
        assert_eq!(probe.await_recovery(1).await, expected, "{kind} {busy_s} {idle_s} {cluster_s}");
    }
}
