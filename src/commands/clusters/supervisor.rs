//! A cluster's supervisor: the parent of all its processes, from their start to their end.
//!
//! In: the checked options, and requests through the control socket. Out: a cluster that serves, in
//! a directory that says so. The supervisor ends in order on Ctrl-C, SIGTERM and SIGHUP, and at
//! once on a second one. However it ends, the kernel ends its processes with it. Data is kept if
//! the cluster has a tag, otherwise removed at the end, as `tiup playground` does.

use super::{control, migrate, options::ClusterOptions, ports, spec::Spec};
use crate::{
    commands::block_on,
    failure::{Exit, Failure},
    watch::live::{self, Live, PageSubject},
};
use plan::config::{ClusterShape, TargetConfig};
use run::interrupt::{Interrupt, Urgency};
use std::{fs, path::Path, sync::Arc, time::Duration};
use targets::{
    Deployment,
    kinds::local_cluster::{Addresses, ClusterFile, LocalCluster, ProcessEntry},
    observe::observed_cluster::ObservedCluster,
    process::ProcessIdentity,
    under_test::UnderTest,
    undo::state::OwnRecord,
};
use text::words::counted;

/// The time that the cluster may take until it is whole.
const WHOLE_WITHIN: Duration = Duration::from_mins(5);
/// The interval at which the supervisor checks for processes that ended by themselves.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// The number of times that other ports are chosen because some were taken meanwhile.
const PORT_TRIES_MAX: u32 = 20;
/// The longest pause before other ports are chosen. Its length is random, since the process that
/// took the ports may be another starting cluster.
const PORT_PAUSE_MS_MAX: u64 = 1_000;

/// The call that is made once the cluster serves; its failure ends the cluster.
type OnServing<'a> = &'a dyn Fn() -> Result<(), Failure>;

/// Starts a cluster in its directory, and keeps it until it is asked to end.
pub fn run(options: &ClusterOptions, on_serving: OnServing<'_>) -> Result<Exit, Failure> {
    // A search for `tikv` among the processes finds stores only.
    cluster::process::take_name(c"jepsen-cluster").map_err(Failure::software)?;
    let directory = &options.directory;
    directory.make()?;
    let tag = directory.tag();
    let Some(lock) = directory.lock()? else {
        return Err(Failure::usage(format!(
            "a cluster tagged {tag} is already running: stop it with jepsen-tikv cluster down \
             --tag {tag}, or use another --tag"
        )));
    };
    let mut earlier = Spec::read(directory)?;
    if let Some(spec) = earlier.as_mut().filter(|_| migrate::predates_records(directory)) {
        spec.shape = migrate::migrated(&spec.shape);
        text::result(format_args!("Adopting the cluster {tag} of an earlier release"));
    }
    if earlier.is_none() && directory.data().exists() {
        return Err(Failure::usage(format!(
            "{} contains files that do not belong to a cluster: use another --tag",
            directory.path().display()
        )));
    }
    let ended = options.shape(earlier.as_ref().map(|spec| &spec.shape)).and_then(|shape| {
        block_on(Supervisor { options, is_new: earlier.is_none(), shape, on_serving }.live())
    });
    let _ = fs::remove_file(directory.path().join("control.sock"));
    // The message of a failed start names its logs; a start that did not even begin left none.
    let keeps = directory.data().exists() && (ended.is_err() || options.keeps_data());
    let removed = if keeps { Spec::remove_supervisor(directory) } else { directory.remove(&lock) };
    // The reason of the end comes first, failures to tidy up after it.
    ended.and(removed)?;
    if options.keeps_data() {
        text::result(format_args!(
            "The data of {tag} is kept: jepsen-tikv cluster up --tag {tag} starts it again, cluster clean --tag \
             {tag} removes it."
        ));
    } else {
        text::result("Its data was removed; pass --tag to keep it.");
    }
    Ok(Exit::Valid)
}

struct Supervisor<'a> {
    options: &'a ClusterOptions,
    is_new: bool,
    shape: ClusterShape,
    on_serving: OnServing<'a>,
}

impl Supervisor<'_> {
    async fn live(&self) -> Result<(), Failure> {
        let interrupt = Interrupt::listen().map_err(Failure::software)?;
        tokio::select! {
            lived = self.live_in_order(&interrupt) => lived,
            () = interrupt.at_least(Urgency::Now) => {
                Err(Failure::new(Exit::Interrupted, "interrupted twice: killing every process"))
            }
        }
    }

    async fn live_in_order(&self, interrupt: &Interrupt) -> Result<(), Failure> {
        let directory = &self.options.directory;
        let cluster = Arc::new(self.start().await?);
        let lived = tokio::select! {
            never = control::serve(control::listen(directory)?, &cluster) => match never {},
            lived = self.serve(&cluster) => lived,
            () = interrupt.at_least(Urgency::Early) => Ok(()),
        };
        let count = cluster.with_local(|all, _| all.running().len()).await;
        let processes = counted(count.ok().flatten().unwrap_or_default(), "process");
        text::result(format_args!("Stopping {processes} of {} ...", directory.tag()));
        cluster.terminate().await;
        text::result("All processes have exited.");
        lived
    }

    /// Starts every process; if a port is taken meanwhile, starts again with other ports.
    async fn start(&self) -> Result<UnderTest, Failure> {
        let (ClusterOptions { flags, directory, ports }, shape) = (self.options, &self.shape);
        let defects_note = shape.defects_shown();
        text::result(format_args!(
            "Starting the embedded cluster {}: {}{}, {}, profile {}{defects_note}",
            directory.tag(),
            if shape.pds > 1 { format!("{} PDs, ", shape.pds) } else { String::new() },
            counted(shape.stores, "store"),
            counted(shape.replicas, "replica"),
            shape.profile.name()
        ));
        let earlier = ClusterFile::read(&directory.cluster());
        let mut tries = 0;
        loop {
            tries += 1;
            let counts = (shape.pds, shape.stores);
            let chosen = ports::choose(flags.host, *ports, counts, earlier.as_ref())?;
            chosen.taken.iter().for_each(text::result);
            Spec::new(self.options, shape.clone()).write(directory)?;
            match self.start_at(chosen.addresses).await {
                Err(failure) if tries < PORT_TRIES_MAX && lost_a_port(&failure) => {
                    text::result(format_args!("{failure}; trying again"));
                    let pause_ms = rand::random_range(0..PORT_PAUSE_MS_MAX);
                    tokio::time::sleep(Duration::from_millis(pause_ms)).await;
                    if self.is_new {
                        // The remains of the first try only contain the addresses that are taken.
                        let _ = fs::remove_dir_all(directory.data());
                    }
                }
                started => return started,
            }
        }
    }

    async fn start_at(&self, addresses: Addresses) -> Result<UnderTest, Failure> {
        let (shape, path) = (self.shape.clone(), self.options.directory.path().to_owned());
        let record = OwnRecord::of_cluster(&path)?;
        let own = Arc::clone(&record);
        let start = move || LocalCluster::start_at(&shape, (&path, own), &addresses, &print_start);
        let no_keys = (Vec::new(), Vec::new());
        Ok(UnderTest::of_local(&TargetConfig::Embedded, record, no_keys, start).await?)
    }

    /// Waits until the cluster is whole, says so, and watches its processes forever.
    async fn serve(&self, cluster: &Arc<UnderTest>) -> Result<(), Failure> {
        let directory = &self.options.directory;
        let logs = directory.logs();
        let with_logs =
            |why| Failure::target_or_disk(format!("{why}; its logs are in {}", logs.display()));
        cluster.await_healthy(WHOLE_WITHIN).await.map_err(with_logs)?;
        if self.is_new && self.shape.regions > 1 {
            let keys = workload::split_keys_of_table(self.shape.regions, self.shape.api_version);
            text::result(format!("Splitting the table's keys into {} regions", keys.len() + 1));
            cluster.split_at(&keys, WHOLE_WITHIN).await?;
            cluster.await_healthy(WHOLE_WITHIN).await.map_err(with_logs)?;
        }
        // The dashboard is served as long as this value lives.
        let live = self.dashboard(cluster).await?;
        let (pd, dashboard) = (cluster.pd_endpoints().join(","), live.as_ref().map(Live::url));
        if let Some(mut spec) = Spec::read(directory)? {
            (spec.pd, spec.dashboard) = (Some(pd.clone()), dashboard.clone());
            spec.supervisor = ProcessIdentity::own();
            spec.write(directory)?;
        }
        self.print_addresses(&pd, dashboard.as_deref().unwrap_or("none (--without-monitor)"));
        (self.on_serving)()?;
        loop {
            tokio::time::sleep(LOOK_EVERY).await;
            cluster.newly_ended().iter().for_each(text::result);
        }
    }

    async fn dashboard(&self, cluster: &Arc<UnderTest>) -> Result<Option<Live>, Failure> {
        let ClusterOptions { flags, directory, ports } = self.options;
        if flags.without_monitor {
            return Ok(None);
        }
        let source = PageSubject {
            title: format!("cluster {}, {}", directory.tag(), counted(self.shape.stores, "store")),
            pd_endpoints: cluster.pd_endpoints().to_vec(),
            security: None,
            processes: Some(cluster.clone()),
            tester: None,
        };
        live::serve(source, ports::choose_dashboard(ports.dashboard)?).await.map(Some)
    }

    /// Prints how to connect to the cluster, and how to end it.
    fn print_addresses(&self, pd_endpoints: &str, dashboard: &str) {
        let ClusterOptions { flags, directory, .. } = self.options;
        let tag = directory.tag();
        let runs_dir = directory.runs_dir().filter(|_| flags.runs_dir != Path::new("runs"));
        let runs_dir = runs_dir.map_or(String::new(), |it| {
            format!(" --runs-dir {}", text::shell::shell_word(&it.to_string_lossy()))
        });
        let end = if flags.detach { "" } else { "Ctrl-C, or " };
        let lines = [
            String::new(),
            format!("The cluster {tag} is started, enjoy."),
            String::new(),
            format!("PD client endpoints: [{pd_endpoints}]"),
            format!("Dashboard:           {dashboard}"),
            format!("Status:              jepsen-tikv cluster status --tag {tag}{runs_dir}"),
            format!("Stop it:             {end}jepsen-tikv cluster down --tag {tag}{runs_dir}"),
            format!("Directory:           {}", directory.path().display()),
        ];
        lines.iter().for_each(text::result);
    }
}

fn print_start(entry: &ProcessEntry) {
    let ProcessEntry { name, addr, .. } = entry;
    let pid = entry.process.as_ref().map_or(0, |process| process.pid);
    let kind = if entry.store_id.is_some() { "tikv" } else { "pd" };
    let status = entry.status_addr.map_or_else(String::new, |addr| format!(" (status {addr})"));
    text::result(format_args!("Start {kind} instance: {name} at {addr}{status}, PID {pid}"));
}

/// Returns true if a start failed because another process took the port between our choice and our
/// listening.
fn lost_a_port(failure: &Failure) -> bool {
    failure.sentence.contains(nix::errno::Errno::EADDRINUSE.desc())
}
