//! Another application on the cluster, which uses the stock client and must never notice us.

#![expect(clippy::result_large_err, reason = "the error is tikv-client's")]

use super::servers::Servers;
use crate::place::Place;
use client::{DirectClient, DirectOptions};
use std::time::Duration;
use tikv_client::{CheckLevel, RawClient, TransactionClient, TransactionOptions};

/// Keys on both sides of the tester's prefix, in its region. `mDBs` is TiDB's.
const KEYS: [&str; 3] = ["app", "jepsen-tikv0", "mDBs"];

pub struct Bystander {
    pub servers: Servers,
    pub place: Place,
    transactional: bool,
}

/// Long enough to be stored in the default column family by both APIs.
fn value(key: &str) -> Vec<u8> {
    key.repeat(100).into_bytes()
}

impl Bystander {
    /// Writes the application's data.
    pub fn new(servers: Servers, transactional: bool) -> Self {
        let bystander = Self { servers, place: Place::new(), transactional };
        bystander.retry(async || bystander.write().await);
        bystander
    }

    /// Expands `ATTACH` and `PD` in a command line.
    pub fn expand(&self, line: &str) -> String {
        line.replace("ATTACH", "--target attach PD --allow-faults")
            .replace("PD", &format!("--pd {}", self.servers.pd))
    }

    /// Runs the tester, and checks the data meanwhile and the whole cluster afterwards.
    #[track_caller]
    pub fn run(&self, line: &str, exit_code: i32) -> String {
        let mut tester = self.place.start(&self.expand(line));
        self.place.await_that(line, || {
            self.assert_data();
            tester.try_wait().expect("a status").is_some()
        });
        let (code, output) = (tester.wait().expect("a status").code(), self.place.said());
        assert_eq!(code, Some(exit_code), "{line}: {output}");
        self.assert_data();
        assert_eq!(self.servers.boundaries(), Vec::<Vec<u8>>::new(), "{line}\n{output}");
        let direct = DirectClient::new(vec![self.servers.pd.clone()], DirectOptions::default());
        assert_eq!(self.retry(async || direct.gc_safe_point().await), 0);
        assert!(self.retry(async || direct.scan_family("lock", b"", 1).await).is_empty(), "{line}");
        assert_eq!(self.retry(async || self.count().await), KEYS.len(), "{line}\n{output}");
        output
    }

    fn assert_data(&self) {
        assert_eq!(self.retry(async || self.read().await), KEYS.map(|key| Some(value(key))));
    }

    /// Splits, merges and elections fail requests for a moment; damage fails them for good.
    fn retry<T, E: std::fmt::Debug>(&self, request: impl AsyncFn() -> Result<T, E>) -> T {
        for _ in 0..40 {
            if let Ok(response) = self.servers.runtime.block_on(request()) {
                return response;
            }
            std::thread::sleep(Duration::from_millis(250));
        }
        self.servers.runtime.block_on(request()).expect("the bystander's request")
    }

    /// Each request has a new client, so that no region cache hides a boundary.
    async fn raw(&self) -> tikv_client::Result<RawClient> {
        RawClient::new(vec![&self.servers.pd]).await
    }

    async fn begin(&self) -> tikv_client::Result<tikv_client::Transaction> {
        let options = TransactionOptions::new_optimistic().drop_check(CheckLevel::None);
        TransactionClient::new(vec![&self.servers.pd]).await?.begin_with_options(options).await
    }

    async fn write(&self) -> tikv_client::Result<()> {
        for key in KEYS {
            if self.transactional {
                let mut transaction = self.begin().await?;
                transaction.put(key.to_owned(), value(key)).await?;
                transaction.commit().await?;
            } else {
                self.raw().await?.put(key.to_owned(), value(key)).await?;
            }
        }
        Ok(())
    }

    async fn read(&self) -> tikv_client::Result<Vec<Option<Vec<u8>>>> {
        let mut values = Vec::new();
        if self.transactional {
            let mut transaction = self.begin().await?;
            for key in KEYS {
                values.push(transaction.get(key.to_owned()).await?);
            }
        } else {
            let client = self.raw().await?;
            for key in KEYS {
                values.push(client.get(key.to_owned()).await?);
            }
        }
        Ok(values)
    }

    async fn count(&self) -> tikv_client::Result<usize> {
        let range = "a".to_owned().."q".to_owned();
        if self.transactional {
            return Ok(self.begin().await?.scan_keys(range, 100).await?.count());
        }
        Ok(self.raw().await?.scan_keys(range, 100).await?.len())
    }
}
