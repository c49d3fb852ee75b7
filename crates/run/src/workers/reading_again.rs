//! Reads every key again that transactions wrote, after the faults.
//!
//! In: the keys, and a client. Out: transactions in the history, each a look at many keys at one
//! moment. [`judge::measurements::transactions`] says if a key was left out, and the checker if something is
//! lost.

use crate::recording::{Client, WAIT_AFTER_FAILURE};
use client::RawKv;
use histories::{Key, Outcome};
use nemesis::awake::Instant;
use std::time::Duration;
use tokio::time::sleep;
use workload::transactions::Draft;

/// The most keys that one transaction reads. All accounts of a bank are among them.
const KEYS_AT_ONCE: usize = 1_000;

/// Reads the keys, as far as that succeeds in time.
pub async fn read_again(
    keys: &[Key],
    library: &dyn RawKv,
    client: &mut Client,
    op_timeout: Duration,
    patience: Duration,
) {
    let until = Instant::now() + patience;
    for keys in keys.chunks(KEYS_AT_ONCE) {
        let look = Draft::reads(keys.to_vec());
        while Instant::now() < until {
            let (_, outcome) = client.transact(library, "TXN", &look, op_timeout).await;
            if matches!(outcome, Outcome::Ok(_)) {
                break;
            }
            sleep(WAIT_AFTER_FAILURE).await;
        }
    }
}
