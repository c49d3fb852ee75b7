//! A cluster that `tiup playground` starts, and which ends with it.
//!
//! In: the shape, and tiup. Out: PD's address, read from tiup's output, and the stores as on any
//! cluster that others started: named by PD, their processes found by their ports. At the end the
//! playground gets SIGINT and stops them all. Remaining processes are killed, tiup's data is
//! removed, and the logs are kept. The same happens if the start fails or is interrupted.

use super::{
    attached::{self, AttachedCluster, attached_logs::AttachedLog},
    deployment::{Deployment, EndedProcess, StorePlace},
};
use crate::{
    UnderTestError,
    process::{ProcessIdentity, listening},
    servers::{
        configuration_files,
        core_share::CoreShare,
        thread_limits,
        tiup::{
            self,
            process::{TiupProcess, last_line},
        },
    },
    undo::state::{OwnRecord, Started},
};
use client::PdHttp;
use nemesis::{ProcessState, StoreId};
use nix::sys::signal::Signal;
use plan::config::{AttachConfig, ClusterShape, PlaygroundConfig};
use run_directory::write_whole;
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

/// The time for tiup to start the cluster, with downloads.
const UP_WITHIN: Duration = Duration::from_mins(10);
const GONE_WITHIN: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(300);
const PD_PATIENCE: Duration = Duration::from_secs(2);

/// A running playground.
#[derive(Debug)]
pub struct Playground {
    /// `None` once it is terminated.
    instance: Option<Instance>,
    /// True once an unexpected exit of tiup was reported.
    exit_reported: bool,
    cluster: AttachedCluster,
    pd: Vec<ProcessIdentity>,
    pd_log: Option<AttachedLog>,
    output: PathBuf,
}

/// The processes and data of one tag. Dropping it stops the processes and removes the data.
#[derive(Debug)]
struct Instance {
    tiup: PathBuf,
    tag: String,
    process: TiupProcess,
    /// PD and the stores, once they are known.
    servers: Vec<ProcessIdentity>,
    logs: PathBuf,
    record: Arc<OwnRecord>,
}

impl Instance {
    /// Records the running processes for `heal`: tiup dies with the tester, but the others do not.
    fn note_running(&self) -> Result<(), UnderTestError> {
        let leader = |it| Started { leads_group: true, ..Started::new("tiup".into(), it) };
        let servers = self.servers.iter().filter(|it| it.state() != ProcessState::Gone);
        let running = servers.cloned().map(named).chain(self.process.identity().map(leader));
        self.record.note_started(running.collect())
    }
}

impl Drop for Instance {
    fn drop(&mut self) {
        self.process.stop();
        for process in self.servers.iter().filter(|it| it.state() != ProcessState::Gone) {
            // Our tiup started it and is gone: no other process will end it.
            if process.signal(Signal::SIGKILL).is_err() {
                tracing::error!(%process, "could not be killed");
            }
            process.await_state(|state| state == ProcessState::Gone, GONE_WITHIN);
        }
        if let Err(failure) = self.note_running() {
            tracing::warn!(%failure, "the record still lists processes that have exited");
        }
        keep_logs(&self.tag, &self.logs);
        if let Err(error) = tiup::run(&self.tiup, &["clean", &self.tag]) {
            tracing::warn!(%error, "cannot remove the playground's data");
        }
    }
}

impl Playground {
    /// Starts tiup, and waits until PD knows all stores and each one's process is found.
    pub async fn start(
        config: &PlaygroundConfig,
        shape: &ClusterShape,
        run_path: &Path,
        record: Arc<OwnRecord>,
    ) -> Result<Self, UnderTestError> {
        let folder = run_path.join("config");
        fs::create_dir_all(&folder).map_err(UnderTestError::Io)?;
        let (pd, kv) = (folder.join("pd.toml"), folder.join("tikv.toml"));
        write_whole(&pd, configuration_files::pd(shape.replicas, &[]).as_bytes())?;
        let size = config.region_split_size.as_deref();
        write_whole(&kv, configuration_files::tikv(shape, size, &[]).as_bytes())?;
        let tag = format!("jepsen-tikv-{}", std::process::id());
        let logs = run_path.join("logs");
        let output = logs.join("tiup.log");
        let arguments = arguments(config, shape, &tag, (&absolute(&pd)?, &absolute(&kv)?));
        let cores = CoreShare::of(shape.stores, &[]);
        thread_limits::warn_of_shortage(shape.stores, cores);
        let process = TiupProcess::spawn(&config.tiup, &arguments, Some(cores), &output, &output)?;
        let tiup = config.tiup.clone();
        let mut instance = Instance { tiup, tag, process, servers: Vec::new(), logs, record };
        instance.note_running()?;
        let (endpoint, cluster) = await_up(&mut instance.process, shape, &output).await?;
        let pd = endpoint.rsplit_once(':').and_then(|(host, port)| {
            listening::process(&attached::addresses(host), port.parse().ok()?).ok()
        });
        let stores = cluster.stores().into_values().filter_map(|place| place.process);
        instance.servers = stores.chain(pd.clone()).collect();
        instance.note_running()?;
        let pd_log = pd.as_ref().and_then(|pd| AttachedLog::of(0, pd));
        let pd = pd.into_iter().collect();
        Ok(Self { instance: Some(instance), exit_reported: false, cluster, pd, pd_log, output })
    }
}

/// The record of a process that tiup started.
fn named(process: ProcessIdentity) -> Started {
    Started::new(process.command.clone(), process)
}

fn absolute(path: &Path) -> Result<PathBuf, UnderTestError> {
    std::path::absolute(path).map_err(UnderTestError::System)
}

/// tiup's arguments.
fn arguments(
    config: &PlaygroundConfig,
    shape: &ClusterShape,
    tag: &str,
    (pd_config, kv_config): (&Path, &Path),
) -> Vec<String> {
    let mut arguments = vec!["playground".to_owned()];
    arguments.extend(config.version.clone());
    arguments.extend(["--mode", "tikv-slim", "--without-monitor"].map(str::to_owned));
    arguments.extend(["--tag".into(), tag.to_owned(), "--host".into(), "127.0.0.1".into()]);
    arguments.extend(["--pd".into(), "1".into(), "--kv".into(), shape.stores.to_string()]);
    arguments.extend(["--pd.config".into(), pd_config.display().to_string()]);
    arguments.extend(["--kv.config".into(), kv_config.display().to_string()]);
    if shape.pd_port != 0 {
        let offset = i32::from(shape.pd_port) - 2379;
        arguments.extend(["--port-offset".into(), offset.to_string()]);
    }
    arguments
}

async fn await_up(
    tiup: &mut TiupProcess,
    shape: &ClusterShape,
    output: &Path,
) -> Result<(String, AttachedCluster), UnderTestError> {
    let deadline = Instant::now() + UP_WITHIN;
    let said = || fs::read_to_string(output).unwrap_or_default();
    loop {
        let text = said();
        if let Some(endpoint) = endpoint(&text)
            && let Ok(pd) = PdHttp::new(&endpoint, PD_PATIENCE)
            && pd
                .stores()
                .await
                .is_ok_and(|stores| are_up(stores.iter().map(|it| it.state.as_str()), shape.stores))
        {
            let attach = AttachConfig::local(&endpoint);
            let cluster = AttachedCluster::find(&attach, None).await?;
            if cluster.unknown.is_empty() {
                return Ok((endpoint, cluster));
            }
        }
        let failure = if let Some(line) = exited_server(&text) {
            line
        } else if tiup.wait(Duration::ZERO).is_some() {
            last_line(&said())
        } else if Instant::now() >= deadline {
            format!("timed out after: {}", last_line(&text))
        } else {
            tokio::time::sleep(POLL).await;
            continue;
        };
        let place = output.display();
        return Err(UnderTestError::Process(format!(
            "tiup did not start a cluster: {failure} ({place})"
        )));
    }
}

/// Returns true if enough stores are `Up`. PD lists a new store as `Down` until its first
/// heartbeat, and a store that is found in that state would be taken for lost.
fn are_up<'a>(states: impl Iterator<Item = &'a str>, wanted: u32) -> bool {
    states.filter(|state| *state == "Up").count() >= wanted as usize
}

/// The line that reports the exit of a server: `tikv-0 quit: exit status 1`. The playground itself
/// keeps running as long as any other server does.
fn exited_server(text: &str) -> Option<String> {
    text.lines().map(without_colours).find(|line| {
        let name = line.split_once(" quit: ").and_then(|(name, _)| name.split('-').next());
        matches!(name, Some("tikv" | "pd"))
    })
}

/// PD's address in tiup's output: `PD client endpoints: [127.0.0.1:2379]`, or in newer versions `PD
/// Endpoints: …`.
fn endpoint(text: &str) -> Option<String> {
    let line = text.lines().find(|line| {
        let lower = line.to_lowercase();
        lower.contains("pd") && lower.contains("endpoints:")
    })?;
    let (_, list) = line.rsplit_once("ndpoints:")?;
    let list = without_colours(list);
    let plain = |c: char| c.is_ascii_alphanumeric() || ".:-".contains(c);
    // The address stands in brackets.
    let candidates = list.split(|c| !plain(c)).map(|it| it.trim_start_matches("http://"));
    candidates
        .filter(|it| {
            it.rsplit_once(':')
                .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
        })
        .map(str::to_owned)
        .next()
}

/// The text without terminal sequences, which begin with ESC and here end with `m`.
fn without_colours(text: &str) -> String {
    let mut is_sequence = false;
    let mut shown = |c: &char| {
        let was_sequence = is_sequence;
        is_sequence = *c == '\u{1b}' || (is_sequence && *c != 'm');
        !was_sequence && !is_sequence
    };
    text.chars().filter(|c| shown(c)).collect()
}

impl Deployment for Playground {
    fn pd_endpoints(&self) -> Vec<String> {
        self.cluster.pd_endpoints()
    }

    fn stores(&self) -> BTreeMap<StoreId, StorePlace> {
        self.cluster.stores()
    }

    fn running(&self) -> Vec<(String, ProcessIdentity)> {
        let pd = self.pd.iter().map(|pd| ("pd".to_owned(), pd.clone()));
        pd.chain(self.cluster.running()).collect()
    }

    fn ended_by_themselves(&mut self) -> Vec<EndedProcess> {
        let mut ended = self.cluster.ended_by_themselves();
        let mut say = |name: &str, status, exit| {
            let (name, log) = (name.to_owned(), Some(self.output.clone()));
            ended.push(EndedProcess { name, store: None, status, log, exit });
        };
        self.pd.retain(|pd| {
            let is_gone = pd.state() == ProcessState::Gone;
            if is_gone {
                say(
                    "pd",
                    format!("{pd} is gone"),
                    self.pd_log.as_ref().and_then(AttachedLog::exit),
                );
            }
            !is_gone
        });
        let instance = self.instance.as_mut().filter(|_| !self.exit_reported);
        if let Some(status) = instance.and_then(|it| it.process.wait(Duration::ZERO)) {
            self.exit_reported = true;
            say("tiup", status.to_string(), None);
        }
        ended
    }

    fn terminate(&mut self) {
        self.instance = None;
    }
}

/// Copies the logs out of tiup's data before it is removed.
fn keep_logs(tag: &str, logs: &Path) {
    let data = crate::servers::tiup::home().join("data").join(tag);
    for instance in fs::read_dir(&data).into_iter().flatten().flatten() {
        let files = fs::read_dir(instance.path()).into_iter().flatten().flatten();
        for log in files.filter(|it| it.path().extension().is_some_and(|end| end == "log")) {
            let name = format!("{}.log", instance.file_name().to_string_lossy());
            if let Err(error) = fs::copy(log.path(), logs.join(name)) {
                tracing::warn!(%error, "cannot save a log");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_that_has_only_registered_is_waited_for() {
        assert!(!are_up(["Up", "Down", "Up"].into_iter(), 3));
        assert!(are_up(["Up"; 3].into_iter(), 3));
    }

    #[test]
    fn pds_address_is_read_from_what_tiup_prints() {
        for (text, address) in [
            ("PD client endpoints: [127.0.0.1:2379]\n", Some("127.0.0.1:2379")),
            ("x\nPD Endpoints:   \u{1b}[96;1m127.0.0.1:12379\u{1b}[0m\n", Some("127.0.0.1:12379")),
            ("Start pd instance:v8.5.4\n", None),
            ("PD client endpoints: []\n", None),
        ] {
            assert_eq!(endpoint(text).as_deref(), address, "{text:?}");
        }
    }

    #[test]
    fn tiup_is_called_with_its_own_flags() {
        let config = PlaygroundConfig {
            tiup: "/bin/tiup".into(),
            version: Some("v8.5.4".into()),
            region_split_size: None,
        };
        let shape = ClusterShape { pd_port: 12_379, ..ClusterShape::default() };
        let line = arguments(&config, &shape, "t", (Path::new("/p"), Path::new("/k"))).join(" ");
        assert_eq!(
            line,
            "playground v8.5.4 --mode tikv-slim --without-monitor --tag t --host 127.0.0.1 --pd 1 --kv 6 \
             --pd.config /p --kv.config /k --port-offset 10000"
        );
    }
}
