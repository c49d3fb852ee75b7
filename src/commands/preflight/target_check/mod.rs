//! `target-check`: tries each capability of a target once; the first thing to run on a real
//! cluster.
//!
//! In: a target. Out: a table of the capabilities that work, are not offered or failed (with the
//! reason), and the exit code: 0 if nothing failed. Judges no history; it only finds out if a test
//! can run here at all. Every change is undone, and all keys begin with the prefix.

mod apis;
mod hosts;
mod transactions;
mod transfer;

use super::check_list::{
    Check,
    CheckResult::{self, Bad, Good, Limits},
};
use crate::{
    cli::{TargetCheckArgs, flags::cluster_needs::survey_adapting},
    failure::{Exit, Failure},
};
use apis::SkippedApis;
use client::{Cause, RawKv, RequestOutcome, TikvClientOptions};
use cluster_settings::api_version::ApiVersion;
use histories::{Answer, Operation};
use nemesis::{
    Cluster, NetworkPlace, ProcessState, Region, StoreId,
    gate::{self, Harm},
    polling::poll_until,
};
use plan::{
    Plan,
    config::{AtomicMode, ClientName, Config, TargetConfig, WorkloadName},
};
use run::{
    interrupt::{Interrupt, Urgency},
    preflight::consent,
    stage::ClusterUnderTest,
};
use run_directory::RunDirectory;
use std::{error::Error, time::Duration};
use targets::{
    observe::observed_cluster::ObservedCluster, redaction::OwnKeys, shared::KeyMode,
    under_test::UnderTest, undo::heal,
};
use tokio::time::Instant;

/// The time that the cluster may take until it is whole.
const WHOLE_WITHIN: Duration = Duration::from_mins(5);
/// The deadline of one operation.
const OP_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of attempts for an operation.
const TRIES: u32 = 5;
/// The number of attempts while a region has no leader that takes writes: an election, or a
/// transfer of leadership that nobody takes up, lasts seconds.
const TRIES_WITHOUT_LEADER: u32 = 100;
/// The time that PD may take to carry out a request.
const PD_TIMEOUT: Duration = Duration::from_mins(2);
const POLL: Duration = Duration::from_millis(200);
/// The width of the table's first column.
const NAME_WIDTH: usize = 32;

/// The result of trying a capability: it works, or is not offered. An error says why it failed.
type Tried<T = CheckResult> = Result<T, Box<dyn Error>>;

/// The results so far.
struct Table {
    rows: Vec<Check>,
    /// The only keys that a failure may quote, if the cluster has others.
    keys: Option<OwnKeys>,
}

impl Table {
    fn add(&mut self, what: impl Into<String>, tried: Tried) {
        let mut result = tried.unwrap_or_else(|why| Bad(why.to_string()));
        if let (Bad(why), Some(keys)) = (&mut result, &self.keys) {
            *why = keys.redact_error(why);
        }
        let row = Check { what: what.into(), result };
        row.print(NAME_WIDTH, ["works", "not supported", "FAILED"]);
        self.rows.push(row);
    }
}

/// Tries every capability and prints the results.
pub fn command(args: &mut TargetCheckArgs) -> Result<Exit, Failure> {
    let config = args.config()?;
    heal::on_cluster_of(&config.target)?;
    heal::before_a_run()?;
    let can_kill = hosts::print(&config.target)?;
    let (config, survey, skipped) =
        survey_adapting(config, apis::survey, |need| args.adapt_to(need))?;
    args.shape.refuse_another_shape(&config)?;
    let plan = Plan::draw(config)?;
    let limits = consent::obtain_for_check(&plan, skipped.transactions.is_none(), &survey)?;
    let mut config = plan.config;
    if config.target.capabilities().shared {
        run::interrupt::heal_at_ctrl_z();
    }
    let run = RunDirectory::create(&args.runs_dir, &config.name)?;
    let runtime = tokio::runtime::Runtime::new().map_err(Failure::software)?;
    let table = runtime.block_on(async {
        let interrupt = Interrupt::listen().map_err(Failure::software)?;
        let mut target = UnderTest::start(&config, &run).await?;
        target.confine(&mut config);
        if skipped.raw.is_none() && skipped.transactions.is_none() {
            target.will_write(KeyMode::Transactional).await?;
        }
        target.gate().agree(limits);
        let keys = config.target.capabilities().shared.then(|| OwnKeys::of(&config));
        let mut table = Table { rows: Vec::new(), keys };
        let checked = tokio::select! {
            checked = check(&config, (&skipped, can_kill), &target, &mut table) => checked,
            () = interrupt.at_least(Urgency::Early) => {
                Err(Failure::new(Exit::Interrupted, "interrupted; the cluster is unchanged"))
            }
        };
        target.gate().advice().await.iter().for_each(text::note);
        target.terminate().await;
        checked.map(|()| table)
    })?;
    let failed: Vec<&str> = table.rows.iter().filter_map(|row| Some(row.failed()?.0)).collect();
    if failed.is_empty() {
        text::result("everything that this target supports works");
        return Ok(Exit::Valid);
    }
    Err(Failure::target_or_disk(format!(
        "{} of {} failed: {}; see {}",
        failed.len(),
        table.rows.len(),
        failed.join(", "),
        run.path().display()
    )))
}

async fn check(
    config: &Config,
    (skipped, can_kill): (&SkippedApis, bool),
    target: &UnderTest,
    table: &mut Table,
) -> Result<(), Failure> {
    target.await_healthy(WHOLE_WITHIN).await?;
    let stores = target.stores().await.map_err(Failure::target_or_disk)?;
    let processes = stores.iter().filter(|store| store.pid.is_some()).count();
    table.add("stores", Ok(Good(format!("{} up, {processes} processes known", stores.len()))));
    for (name, client) in [("direct", ClientName::Direct), ("tikv-client", ClientName::TikvClient)]
    {
        let mut config = config.clone();
        config.workload.client = client;
        match &skipped.raw {
            Some(reason) => {
                table.add(format!("{name}: raw operations"), Ok(Limits(reason.clone())));
            }
            None => clients(config.clone(), target, name, table).await,
        }
        let transacted = match &skipped.transactions {
            Some(reason) => Ok(Limits(reason.clone())),
            None => transact(config, target, name).await,
        };
        table.add(format!("{name}: transactions"), transacted);
    }
    table.add("regions and leaders", regions(target).await);
    table.add("split", split(config, target).await);
    table.add("transfer a leader", transfer(target).await);
    table.add("max-replicas up and down", replicas(config, target, stores.len()).await);
    table.add("stop and resume a store", pause(config, target).await);
    table.add("kill and start a store", kill(target, can_kill).await);
    pages(target, table).await;
    Ok(())
}

/// Tries every operation through one client.
async fn clients(mut config: Config, target: &UnderTest, name: &str, table: &mut Table) {
    let [plain, atomic] = [AtomicMode::Off, AtomicMode::On].map(|mode| {
        config.workload.atomic = mode;
        target.library(&config, TikvClientOptions::default().rpc_timeout)
    });
    let key = |end: &str| format!("{}{name}/{end}", config.workload.prefix).into_bytes();
    for (what, is_atomic, request, wanted) in operations(&key) {
        let client = if is_atomic { &atomic } else { &plain };
        let tried = match ask(client.as_ref(), &request).await {
            Ok(got) if got == wanted => Ok(Good(String::new())),
            Ok(got) => Ok(Bad(format!("returned {got:?}, expected {wanted:?}"))),
            Err(why) if what == "put with TTL" && why.to_lowercase().contains("ttl") => {
                Ok(Limits(why))
            }
            Err(why) => Ok(Bad(why)),
        };
        table.add(format!("{name}: {what}"), tried);
    }
}

/// Tries transactions through one client.
async fn transact(mut config: Config, target: &UnderTest, name: &str) -> Tried {
    if config.cluster.enable_ttl && config.cluster.api_version == ApiVersion::V1 {
        return Ok(Limits("with TTL enabled, TiKV accepts them only with --api-version 2".into()));
    }
    config.workload.name = WorkloadName::TxnRegister;
    let library = target.library(&config, OP_TIMEOUT);
    let prefix = format!("{}{name}/transactions", config.workload.prefix);
    Ok(Good(transactions::check(library.as_ref(), &prefix).await?))
}

type Step = (&'static str, bool, Operation, Answer);

/// Returns the operations in an order that makes each answer known: name, atomic mode, request,
/// answer.
fn operations(key: &dyn Fn(&str) -> Vec<u8>) -> Vec<Step> {
    let (a, b, c, d) = (key("a"), key("b"), key("c"), key("d"));
    let value = |text: &str| text.as_bytes().to_vec();
    let put = |key: &[u8], text: &str, ttl_s| Operation::Put {
        key: key.to_vec(),
        value: value(text),
        ttl_s,
    };
    let scan = |reverse| Operation::Scan {
        start: key(""),
        end: Some(key("~")),
        limit: 10,
        reverse,
        key_only: false,
    };
    let three = vec![(a.clone(), value("1")), (b.clone(), value("2")), (c.clone(), value("3"))];
    let reversed = three.iter().rev().cloned().collect();
    let cas = |expected: Option<&str>, new: &str| Operation::Cas {
        key: d.clone(),
        expected: expected.map(value),
        new: value(new),
    };
    let got = |pairs: &[(&[u8], Option<&str>)]| {
        Answer::GotBatch(pairs.iter().map(|(key, it)| (key.to_vec(), it.map(value))).collect())
    };
    let (two, both) = (three[1..].to_vec(), vec![a.clone(), c.clone()]);
    vec![
        ("put", false, put(&a, "1", None), Answer::Done),
        ("get", false, Operation::Get { key: a.clone() }, Answer::Got(Some(value("1")))),
        ("batch put", false, Operation::BatchPut { pairs: two }, Answer::Done),
        (
            "batch get",
            false,
            Operation::BatchGet { keys: both.clone() },
            got(&[(&a, Some("1")), (&c, Some("3"))]),
        ),
        ("scan", false, scan(false), Answer::Scanned(three)),
        ("reverse scan", false, scan(true), Answer::Scanned(reversed)),
        ("delete", false, Operation::Delete { key: b.clone() }, Answer::Done),
        ("get after delete", false, Operation::Get { key: b.clone() }, Answer::Got(None)),
        ("batch delete", false, Operation::BatchDelete { keys: both }, Answer::Done),
        ("put with TTL", false, put(&b, "4", Some(600)), Answer::Done),
        (
            "delete range",
            false,
            Operation::DeleteRange { start: key(""), end: Some(key("~")) },
            Answer::Done,
        ),
        ("empty scan", false, scan(false), Answer::Scanned(Vec::new())),
        ("CAS of a new key", true, cas(None, "5"), Answer::Cas { swapped: true, previous: None }),
        (
            "mismatched CAS",
            true,
            cas(Some("x"), "6"),
            Answer::Cas { swapped: false, previous: Some(value("5")) },
        ),
        ("atomic delete", true, Operation::Delete { key: d.clone() }, Answer::Done),
    ]
}

/// Repeats a request until it is answered. These are steps of a check, not of a history, so each
/// may be sent twice.
async fn ask(client: &dyn RawKv, request: &Operation) -> Result<Answer, String> {
    let mut tries = 0;
    loop {
        tries += 1;
        let (error, is_unknown) = match client.execute(request, OP_TIMEOUT).await.outcome {
            RequestOutcome::Ok(response) => return Ok(response),
            RequestOutcome::NotApplied(error) => (error, false),
            RequestOutcome::Unknown(error) => (error, true),
        };
        // A CAS of an absent key that may have been applied gets another answer the next time.
        if is_unknown && let Operation::Cas { key, expected: None, .. } = request {
            client.execute(&Operation::Delete { key: key.clone() }, OP_TIMEOUT).await;
        }
        let has_no_leader = matches!(error.cause, Cause::Region(_));
        let tries_max = if has_no_leader { TRIES_WITHOUT_LEADER } else { TRIES };
        if tries >= tries_max {
            return Err(error.message);
        }
        tokio::time::sleep(POLL).await;
    }
}

async fn led(target: &UnderTest) -> Tried<(Region, StoreId)> {
    let regions = Cluster::regions(target).await?;
    let region = regions.into_iter().next().ok_or("PD has no region for the keys")?;
    let leader = region.leader.ok_or_else(|| format!("region {} has no leader", region.id))?;
    Ok((region, leader))
}

/// Returns a follower of the first region, or its leader if it has none.
async fn follower(target: &UnderTest) -> Tried<StoreId> {
    let (region, leader) = led(target).await?;
    Ok(region.voters.into_iter().find(|it| *it != leader).unwrap_or(leader))
}

async fn regions(target: &UnderTest) -> Tried {
    let (region, leader) = led(target).await?;
    let voters = region.voters.len();
    Ok(Good(format!("region {} has {voters} voters, led by store-{leader}", region.id)))
}

async fn split(config: &Config, target: &UnderTest) -> Tried {
    if matches!(config.target, TargetConfig::Attach(_)) {
        return Ok(Limits("not tried on an attached cluster: use test --regions 2".into()));
    }
    let key = format!("{}m", config.workload.prefix).into_bytes();
    let key = KeyMode::Raw.in_regions(config.cluster.api_version.into(), &key);
    target.split_at(&[key], PD_TIMEOUT).await?;
    target.await_healthy(WHOLE_WITHIN).await?;
    Ok(Good("one region became two".into()))
}

async fn transfer(target: &UnderTest) -> Tried {
    let request = async |region, to| {
        target.gate().admit(gate::Step::request(0)).await?;
        Ok(target.transfer_leader(region, to).await.map_err(|error| error.to_string()))
    };
    transfer::move_leader(async || led(target).await, request).await
}

async fn replicas(config: &Config, target: &UnderTest, stores: usize) -> Tried {
    let (from, to) = (config.cluster.replicas, config.cluster.replicas + 2);
    if (stores as u32) < to {
        return Ok(Limits(format!("{to} replicas need {to} stores, there are {stores}")));
    }
    if !target.supports(nemesis::Capability::MaxReplicas) {
        return Ok(Limits("PD's placement rules are customised".into()));
    }
    target.gate().admit(gate::Step::request(0)).await?;
    let begun = Instant::now();
    for wanted in [to, from] {
        target.set_max_replicas(wanted).await?;
        let there = || async {
            led(target).await.is_ok_and(|(now, _)| now.voters.len() == wanted as usize)
        };
        if !poll_until(PD_TIMEOUT, POLL, there).await {
            // The number of replicas is put back even if a step failed.
            target.set_max_replicas(from).await?;
            return Ok(Bad(format!("the region did not reach {wanted} voters")));
        }
    }
    let took = begun.elapsed().as_secs_f64();
    Ok(Good(format!("{from}, {to}, {from} voters in {took:.1} s")))
}

async fn pause(config: &Config, target: &UnderTest) -> Tried {
    if !target.supports(nemesis::Capability::Pause) {
        let TargetConfig::Attach(attach) = &config.target else {
            return Ok(Limits(String::new()));
        };
        let why_not = attach.found.as_ref().and_then(|found| found.why_not.clone());
        return Ok(Limits(why_not.unwrap_or_default()));
    }
    let store = follower(target).await?;
    target.gate().admit(gate::Step::on_stores(0, Harm::Paused, &[store])).await?;
    let paused = target.pause(vec![store]).await;
    let resumed =
        target.gate().heal(0, &[NetworkPlace::Store(store)], target.resume(vec![store])).await?;
    match (paused?.as_slice(), resumed.as_slice()) {
        ([while_paused], [runs])
            if while_paused.state == ProcessState::Paused
                && runs.state == ProcessState::Running =>
        {
            let pid = runs.pid.unwrap_or_default();
            Ok(Good(format!("store-{store}: process {pid} seen stopped, then running")))
        }
        seen => Ok(Bad(format!("store-{store}: seen {seen:?}"))),
    }
}

async fn kill(target: &UnderTest, can_kill: bool) -> Tried {
    if !target.supports(nemesis::Capability::Kill) || !can_kill {
        return Ok(Limits("the tester cannot restart stores that it did not start".into()));
    }
    let store = follower(target).await?;
    target.gate().admit(gate::Step::on_stores(0, Harm::Killed, &[store])).await?;
    let killed = target.kill(vec![store]).await?;
    let started =
        target.gate().heal(0, &[NetworkPlace::Store(store)], target.start(vec![store])).await?;
    target.await_healthy(WHOLE_WITHIN).await?;
    match (killed.as_slice(), started.as_slice()) {
        ([gone], [runs])
            if gone.state == ProcessState::Gone && runs.state == ProcessState::Running =>
        {
            Ok(Good(format!("store-{store}: killed, restarted with its data, healthy again")))
        }
        seen => Ok(Bad(format!("store-{store}: seen {seen:?}"))),
    }
}

/// Reads the pages that dashboards read: a store's status and metrics.
async fn pages(target: &UnderTest, table: &mut Table) {
    let scheme = if target.security().is_some() { "https" } else { "http" };
    let http = client::http_client(target.security()).timeout(OP_TIMEOUT).build();
    let stores = target.pd().tikv_stores().await.map_err(|error| error.to_string());
    for page in ["status", "metrics"] {
        let tried = async {
            let stores = stores.as_ref().map_err(Clone::clone)?;
            let store = stores.iter().find(|it| it.state == "Up").ok_or("no store is up")?;
            let http = http.as_ref().map_err(ToString::to_string)?;
            let url = format!("{scheme}://{}/{page}", store.status_address);
            // A store that was just restarted opens its status port last.
            poll_until(PD_TIMEOUT, POLL, || async { http.get(&url).send().await.is_ok() }).await;
            let answer = http.get(&url).send().await.map_err(|error| format!("{url}: {error}"))?;
            if answer.status().is_success() {
                Ok(Good(url))
            } else {
                Ok(Bad(format!("{url}: HTTP {}", answer.status())))
            }
        };
        table.add(format!("a store's /{page}"), tried.await);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_operation_fits_the_first_column() {
        for (what, ..) in operations(&|key: &str| key.as_bytes().to_vec()) {
            assert!("tikv-client: ".len() + what.len() <= NAME_WIDTH, "{what}");
        }
    }
}
