//! The part of `target-check` that tries transactions.
//!
//! In: a client of transactions, and a prefix. Out: what was seen, or the step that failed. It
//! leaves no key behind.

use client::{RawKv, RequestOutcome};
use histories::{Answer, Committed, Mode, Operation, Seen, Step, Transaction};
use std::time::Duration;

/// The deadline of one transaction.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The number of attempts for a transaction: a region may have no leader for seconds.
const TRIES: u32 = 30;
const POLL: Duration = Duration::from_millis(500);

/// Commits on two keys, looks at both, lets two transactions meet, and removes the keys.
pub async fn check(client: &dyn RawKv, prefix: &str) -> Result<String, String> {
    let [a, b] = ["a", "b"].map(|end| format!("{prefix}/{end}").into_bytes());
    let write = |key: &[u8], text: &str| Step::Write(key.to_vec(), text.into());
    let value = |text: &str| Seen::Value(Some(text.into()));
    let look = || vec![Step::Read(a.clone()), Step::Read(b.clone())];
    let expect = |what: &str, seen: &[Seen], wanted: &[Seen]| {
        let is_wanted = seen == wanted;
        is_wanted.then_some(()).ok_or_else(|| format!("{what}: read {seen:?}, expected {wanted:?}"))
    };
    committed(client, Mode::Optimistic, vec![write(&a, "1"), write(&b, "2")]).await?;
    let seen = committed(client, Mode::Optimistic, look()).await?.seen;
    expect("after a commit of two keys", &seen, &[value("1"), value("2")])?;
    let locked = vec![Step::ReadLocked(a.clone()), write(&a, "3")];
    let seen = committed(client, Mode::Pessimistic, locked).await?.seen;
    expect("a locking read", &seen, &[value("1")])?;

    // Of two optimistic transactions that read and write one key, the second one must fail.
    let read = [Step::Read(a.clone())];
    let early = client.begin(Mode::Optimistic, &read, TIMEOUT).await.map_err(|reply| {
        format!("a transaction cannot begin: {}", why(reply.outcome).unwrap_or_default())
    })?;
    expect("at the start", early.seen(), &[value("3")])?;
    committed(client, Mode::Optimistic, vec![write(&a, "4")]).await?;
    if let RequestOutcome::Ok(_) = early.commit(vec![write(&a, "5")]).await.outcome {
        return Err("a transaction committed despite a write conflict".to_owned());
    }
    let seen = committed(client, Mode::Optimistic, look()).await?.seen;
    expect("after a conflict", &seen, &[value("4"), value("2")])?;
    committed(client, Mode::Optimistic, vec![Step::Delete(a.clone()), Step::Delete(b.clone())])
        .await?;
    Ok("optimistic, pessimistic, and a conflict was rejected".to_owned())
}

/// Repeats a transaction until it is committed: its steps may take effect twice.
async fn committed(client: &dyn RawKv, mode: Mode, steps: Vec<Step>) -> Result<Committed, String> {
    let transaction = Transaction { mode, steps, ..Transaction::default() };
    let request = Operation::Transaction(Box::new(transaction));
    let mut tries = 0;
    loop {
        let outcome = client.execute(&request, TIMEOUT).await.outcome;
        if let RequestOutcome::Ok(Answer::Committed(answer)) = outcome {
            return Ok(*answer);
        }
        tries += 1;
        if tries == TRIES {
            return Err(
                why(outcome).unwrap_or_else(|| "a response to a different request".to_owned())
            );
        }
        tokio::time::sleep(POLL).await;
    }
}

fn why(outcome: RequestOutcome) -> Option<String> {
    match outcome {
        RequestOutcome::Ok(_) => None,
        RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => Some(error.message),
    }
}
