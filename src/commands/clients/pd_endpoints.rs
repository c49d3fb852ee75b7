//! The PD addresses and the client library of the commands for clients.
//!
//! In: flags and properties. Out: addresses of a PD that answers, or one sentence. Starts nothing.

use crate::{cli::PdFlags, commands::clusters, failure::Failure};
use client::{DirectClient, DirectOptions, PdHttp, RawKv, TikvClient, TikvClientOptions};
use plan::config::{ApiVersion, ClientName};
use std::{num::NonZeroU16, sync::Arc, time::Duration};

/// The default address of go-ycsb and tiup.
const DEFAULT: &str = "127.0.0.1:2379";
/// The time that PD may take to answer.
const PATIENCE: Duration = Duration::from_secs(5);

/// Returns the PD of a command that only reads: that of the flags, or of the cluster that runs here,
/// or the default.
pub fn for_reading(args: &PdFlags) -> Result<Vec<String>, Failure> {
    addresses(named(args, None)?.as_deref().unwrap_or(DEFAULT))
}

/// Returns the PD of a command that writes: that of the flags, of the property, or of the cluster
/// that runs here. It has no default, because any cluster may listen there.
pub fn for_writing(args: &PdFlags, property: Option<&str>) -> Result<Vec<String>, Failure> {
    let list = named(args, property)?.ok_or_else(|| {
        Failure::usage(format!(
            "this command writes to a cluster, and none of yours runs in {}: pass --pd HOST:PORT, \
             or start one with `jepsen-tikv cluster up`",
            args.runs_dir.display()
        ))
    })?;
    addresses(&list)
}

fn named(args: &PdFlags, property: Option<&str>) -> Result<Option<String>, Failure> {
    match (args.pd.as_slice(), property) {
        ([], Some(property)) if args.tag.is_none() => Ok(Some(property.to_owned())),
        ([], _) => clusters::running_pd(&args.runs_dir, args.tag.as_deref()),
        (flag, _) => Ok(Some(flag.join(","))),
    }
}

fn addresses(list: &str) -> Result<Vec<String>, Failure> {
    plan::config::reject_credentials("--pd", list)?;
    list.split(',').map(address).collect()
}

/// Returns `host:port` of an address that may be written as a URL.
fn address(text: &str) -> Result<String, Failure> {
    let bare = text.trim().trim_start_matches("http://").trim_end_matches('/');
    let (host, port) = bare.rsplit_once(':').unwrap_or_default();
    if !host.is_empty() && port.parse::<NonZeroU16>().is_ok() {
        return Ok(bare.to_owned());
    }
    Err(Failure::usage(format!("--pd {bare:?}: expected HOST:PORT, for example {DEFAULT}")))
}

/// Fails if no member of PD answers.
pub async fn require_answer(endpoints: &[String]) -> Result<(), Failure> {
    let pd = PdHttp::of_members(endpoints, PATIENCE, None).map_err(Failure::target_or_disk)?;
    match pd.members().await {
        Ok(_) => Ok(()),
        Err(error) => Err(Failure::target_or_disk(format!(
            "{error}; start a cluster (jepsen-tikv cluster up --kv 6) or pass --pd HOST:PORT"
        ))),
    }
}

/// Returns a client library with connections of its own.
pub fn library(
    name: ClientName,
    endpoints: &[String],
    api_version: ApiVersion,
    op_timeout: Duration,
) -> Arc<dyn RawKv> {
    match name {
        // Only a test has clients in other programs.
        ClientName::Direct | ClientName::Command => Arc::new(direct(endpoints, api_version)),
        ClientName::TikvClient | ClientName::TikvClientStock => {
            let as_shipped = name == ClientName::TikvClientStock;
            let options = TikvClientOptions {
                as_shipped,
                rpc_timeout: op_timeout,
                api_version: api_version.into(),
                ..TikvClientOptions::default()
            };
            Arc::new(TikvClient::new(endpoints.to_vec(), options))
        }
    }
}

/// Returns the direct client.
pub fn direct(endpoints: &[String], api_version: ApiVersion) -> DirectClient {
    let api_version = api_version.into();
    DirectClient::new(endpoints.to_vec(), DirectOptions { api_version, ..DirectOptions::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chosen(flag: &[&str], property: Option<&str>) -> Result<Vec<String>, Failure> {
        let pd = flag.iter().map(|it| (*it).to_owned()).collect();
        for_writing(&PdFlags { pd, tag: None, runs_dir: "no/such/runs".into() }, property)
    }

    #[test]
    fn the_flag_wins_over_the_property() {
        assert_eq!(chosen(&["a:1"], Some("b:2")).expect("usable"), ["a:1"]);
        assert_eq!(chosen(&[], Some("b:2, http://c:3/")).expect("usable"), ["b:2", "c:3"]);
    }

    #[test]
    fn only_a_command_that_reads_has_a_default_address() {
        let none = PdFlags { pd: Vec::new(), tag: None, runs_dir: "no/such/runs".into() };
        assert_eq!(for_reading(&none).expect("usable"), [DEFAULT]);
        let refusal = for_writing(&none, None).expect_err("refused");
        assert!(refusal.sentence.contains("pass --pd"), "{}", refusal.sentence);
    }

    #[test]
    fn what_is_no_address_is_refused() {
        for bad in ["nowhere", ":2379", "host:", "host:0", "host:99999"] {
            assert!(chosen(&[bad], None).expect_err("refused").sentence.contains("--pd"));
        }
    }
}
