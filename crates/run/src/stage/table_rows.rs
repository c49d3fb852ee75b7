//! A client that stores the workload's values as TiDB's rows. The history has the plain values.

use client::{OpenTransaction, RawKv, ReplicaReads, Reply, RequestOutcome, TransactionEffect};
use futures::{FutureExt, future::BoxFuture};
use histories::{Answer, Mode, Operation, Seen, Step};
use plan::Plan;
use proto::read_paths::{Layout, column};
use std::{sync::Arc, time::Duration};
use transactions::Options;

struct Rows(Arc<dyn RawKv>);

struct Open {
    inner: Box<dyn OpenTransaction>,
    seen: Vec<Seen>,
}

/// Wraps a client if the plan's keys are rows.
pub(crate) fn as_rows(plan: &Plan, client: Arc<dyn RawKv>) -> Arc<dyn RawKv> {
    if plan.row_prefix().is_some() { Arc::new(Rows(client)) } else { client }
}

fn encoded(steps: &[Step]) -> Vec<Step> {
    let encode = |step: &Step| match step {
        Step::Write(key, value) => Step::Write(key.clone(), Layout::default().value(value)),
        other => other.clone(),
    };
    steps.iter().map(encode).collect()
}

/// A malformed row stays as it is, so the checker finds a value that nobody wrote.
fn decoded(seen: &[Seen]) -> Vec<Seen> {
    let decode = |seen: &Seen| match seen {
        Seen::Value(Some(row)) => Seen::Value(Some(column(row).unwrap_or(row).to_vec())),
        other => other.clone(),
    };
    seen.iter().map(decode).collect()
}

fn decoded_reply(mut reply: Reply) -> Reply {
    if let RequestOutcome::Ok(Answer::Committed(committed)) = &mut reply.outcome {
        committed.seen = decoded(&committed.seen);
    }
    reply
}

impl RawKv for Rows {
    fn execute<'a>(&'a self, operation: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        let mut operation = operation.clone();
        if let Operation::Transaction(transaction) = &mut operation {
            transaction.steps = encoded(&transaction.steps);
        }
        Box::pin(async move { decoded_reply(self.0.execute(&operation, timeout).await) })
    }

    fn replica_reads(&self) -> ReplicaReads {
        self.0.replica_reads()
    }

    fn transaction_effects(&self, effect: TransactionEffect) -> u64 {
        self.0.transaction_effects(effect)
    }

    fn use_options(&self, options: &Options) {
        self.0.use_options(options);
    }

    fn log_waits(&self, log: &Arc<client::WaitLog>) {
        self.0.log_waits(log);
    }

    fn log_requests(&self, log: &Arc<client::RequestLog>) {
        self.0.log_requests(log);
    }

    fn begin<'a>(
        &'a self,
        mode: Mode,
        steps: &'a [Step],
        timeout: Duration,
    ) -> BoxFuture<'a, Result<Box<dyn OpenTransaction>, Reply>> {
        Box::pin(async move {
            let inner = self.0.begin(mode, &encoded(steps), timeout).await?;
            Ok(Box::new(Open { seen: decoded(inner.seen()), inner }) as Box<dyn OpenTransaction>)
        })
    }
}

impl OpenTransaction for Open {
    fn seen(&self) -> &[Seen] {
        &self.seen
    }

    fn commit(self: Box<Self>, writes: Vec<Step>) -> BoxFuture<'static, Reply> {
        self.inner.commit(encoded(&writes)).map(decoded_reply).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_row_is_read_as_the_written_value() {
        let steps = encoded(&[Step::Write(b"k".into(), b"1-1".into())]);
        let Step::Write(_, row) = &steps[0] else { panic!("{steps:?}") };
        let seen = |value: &[u8]| Seen::Value(Some(value.into()));
        let cut = &row[..row.len() - 1];
        assert_eq!(
            decoded(&[seen(row), seen(cut), Seen::Value(None)]),
            [seen(b"1-1"), seen(cut), Seen::Value(None)]
        );
    }
}
