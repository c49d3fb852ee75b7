//! The cluster on which episodes of administration run: its HTTP ports, and its faults.

#[cfg(test)]
mod tests;

use super::caller::{History, SearchObserver};
use crate::testbeds::cluster::{Exits, HEALTHY_WITHIN, other};
use client::PdHttp;
use episodes::{
    Totals, Trouble,
    admin::{self, Bed, Goal, Reply, Request, Server, Servers},
};
use futures::future::{join, join_all};
use histories::fault::ExitKind;
use nemesis::{
    awake::Instant,
    polling::{poll_until, poll_until_blocking},
};
use plan::{Plan, episodes::admin::Fault, kind};
use std::{sync::Arc, time::Duration};
use targets::{
    UnderTestError,
    kinds::local_cluster::{LocalCluster, ProcessEntry},
    observe::observed_cluster::ObservedCluster,
    under_test::UnderTest,
};
use tokio::{runtime::Handle, time::sleep};

const RESPONSE_WITHIN: Duration = Duration::from_secs(5);
const ELECTION_WITHIN: Duration = Duration::from_secs(30);
/// During a fault, each client waits this much longer than the one before.
const STAGGER: Duration = Duration::from_millis(300);
/// A store that refuses its settings often exits before it has logged the reason.
const STARTS_MAX: usize = 20;

/// The HTTP ports of servers that the tester has started. Its methods block.
pub struct Ports {
    runtime: Handle,
    http: reqwest::Client,
    pd: PdHttp,
    pds: Vec<String>,
    /// The index of the member that led when PD's settings were last read.
    leader: usize,
    stores: Vec<ProcessEntry>,
    began: Instant,
}

struct AdminCluster<'a> {
    plan: &'a Plan,
    target: &'a UnderTest,
    history: &'a dyn History,
    ports: Ports,
    is_used: bool,
}

/// Runs a plan's episodes of administration. The error says why it could not begin.
pub fn run(
    plan: &Plan,
    kind::Admin { episodes, shrink }: kind::Admin,
    (target, runtime): (&Arc<UnderTest>, &Handle),
    history: &dyn History,
    observer: &mut dyn SearchObserver,
) -> Result<Totals, String> {
    let time = Duration::from_millis(plan.config.time_ms);
    let goal = if episodes.is_empty() {
        Goal::Search { seed: plan.config.seed, time }
    } else {
        Goal::Replay { episodes, shrink_for: time * u32::from(shrink) }
    };
    let ports = Ports::of(target, runtime)?;
    let mut cluster = AdminCluster { plan, target, history, ports, is_used: false };
    Ok(admin::run(&goal, &mut cluster, observer))
}

/// Returns the stores in the order of their first start.
fn stores_of(target: &UnderTest, runtime: &Handle) -> Option<Vec<ProcessEntry>> {
    let mut stores = runtime.block_on(target.with_local(|it, _| it.describe())).ok()??.stores;
    stores.sort_by_key(|it| (it.data_dir.as_os_str().len(), it.data_dir.clone()));
    Some(stores)
}

impl Ports {
    pub fn of(target: &UnderTest, runtime: &Handle) -> Result<Self, String> {
        let stores = stores_of(target, runtime).ok_or("the tester did not start these servers")?;
        Self::new(target.pd().clone(), target.pd_endpoints().to_vec(), stores, runtime)
    }

    fn new(
        pd: PdHttp,
        pds: Vec<String>,
        stores: Vec<ProcessEntry>,
        runtime: &Handle,
    ) -> Result<Self, String> {
        // A connection from before a restart would leave the outcome of a request unknown.
        let http = client::http_client(None).timeout(RESPONSE_WITHIN).pool_max_idle_per_host(0);
        let http = http.redirect(reqwest::redirect::Policy::none()).build();
        let http = http.map_err(|it| it.to_string())?;
        Ok(Self {
            runtime: runtime.clone(),
            http,
            pd,
            pds,
            leader: 0,
            stores,
            began: Instant::now(),
        })
    }

    /// Each client has its own member of PD, which forwards to the leader.
    async fn call(&self, client: usize, request: &Request) -> Reply {
        let host = match request.server {
            Server::Pd => self.pds[(self.leader + client) % self.pds.len()].clone(),
            Server::Store => self.stores().swap_remove(0),
        };
        let method = request.method.parse().unwrap_or_default();
        let call = self.http.request(method, format!("http://{host}{}", request.full_path()));
        let reply = async {
            let response = call.body(request.body.clone().unwrap_or_default()).send().await?;
            Ok(Reply { status: response.status().as_u16(), text: response.text().await? })
        };
        let failed = |it: reqwest::Error| Reply { status: 0, text: it.without_url().to_string() };
        reply.await.unwrap_or_else(failed)
    }

    async fn leader_name(&self) -> Option<String> {
        self.pd.pd_leader().await.ok().flatten().filter(|it| !it.is_empty())
    }

    async fn elect(&self) -> Result<(), Trouble> {
        let (old, began) = (self.leader_name().await, Instant::now());
        self.call(0, &Request { method: "POST", ..Server::Pd.get("leader/resign") }).await;
        let has_changed = || async { self.leader_name().await.is_some_and(|new| Some(new) != old) };
        let within = ELECTION_WITHIN.saturating_sub(began.elapsed());
        if old.is_some() && poll_until(within, STAGGER, has_changed).await {
            return Ok(());
        }
        Err(other("PD's leader did not change"))
    }
}

impl Servers for Ports {
    fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    fn sleep(&mut self, time: Duration) {
        std::thread::sleep(time);
    }

    fn stores(&self) -> Vec<String> {
        self.stores.iter().map(|it| it.status_addr.unwrap_or(it.addr).to_string()).collect()
    }

    fn send(&mut self, request: &Request) -> Reply {
        // A follower forwards other requests, but answers this one mostly from its own old copy.
        if self.pds.len() > 1 && *request == Server::Pd.get("config") {
            let name = self.runtime.block_on(self.leader_name());
            match (0..self.pds.len()).find(|at| name == Some(format!("pd{}", at + 1))) {
                Some(at) => self.leader = at,
                None => return Reply { status: 503, text: "PD has no leader".into() },
            }
        }
        self.runtime.block_on(self.call(0, request))
    }
}

impl Bed for AdminCluster<'_> {
    fn servers(&mut self) -> &mut dyn Servers {
        &mut self.ports
    }

    fn now(&self) -> Duration {
        self.ports.elapsed()
    }

    fn has_elections(&self) -> bool {
        self.ports.pds.len() > 1
    }

    fn renew(&mut self) -> Result<(), Trouble> {
        if !std::mem::replace(&mut self.is_used, true) {
            return Ok(());
        }
        let (config, runtime) = (self.plan.started(), &self.ports.runtime);
        runtime.block_on(self.change(move |it| it.start_afresh(&config).map_err(other)))?;
        // The exits of the old cluster are forgotten once the run has recorded them.
        poll_until_blocking(RESPONSE_WITHIN, STAGGER, || self.target.unreported_exit().is_none());
        runtime.block_on(self.target.restart_crashed()).map_err(other)?;
        runtime.block_on(self.target.await_healthy(HEALTHY_WITHIN)).map_err(other)?;
        self.note_stores();
        Ok(())
    }

    fn perform(
        &mut self,
        all: &[Request],
        fault: Option<Fault>,
    ) -> (Vec<Reply>, Result<(), Trouble>) {
        let (ports, stagger) = (&self.ports, STAGGER * u32::from(fault.is_some()));
        let calls = all.iter().enumerate().map(|(client, request)| async move {
            sleep(stagger * client as u32).await;
            ports.call(client, request).await
        });
        self.history.count(all.len() as u64);
        let performed = ports.runtime.block_on(join(join_all(calls), self.inject(fault)));
        if fault == Some(Fault::AddStore) {
            self.note_stores();
        }
        performed
    }

    fn check_exits(&mut self, is_patient: bool) -> Result<(), Trouble> {
        if is_patient {
            self.ports.runtime.block_on(self.target.await_panics());
        }
        Exits::default().trouble(self.target).map_or(Ok(()), Err)
    }
}

impl AdminCluster<'_> {
    fn note_stores(&mut self) {
        if let Some(stores) = stores_of(self.target, &self.ports.runtime) {
            self.ports.stores = stores;
        }
    }

    async fn inject(&self, fault: Option<Fault>) -> Result<(), Trouble> {
        let (stores, pds) = match fault {
            None => return Ok(()),
            Some(Fault::Election) => return self.ports.elect().await,
            Some(Fault::AddStore) => {
                return self.change(|it| it.add_store(None).map(drop).map_err(other)).await;
            }
            Some(Fault::RestartStore) => {
                (Vec::from_iter(self.ports.stores[0].store_id), Vec::new())
            }
            Some(Fault::RestartPd) => (Vec::new(), (1..=self.ports.pds.len() as u32).collect()),
        };
        self.change(move |cluster| {
            cluster.kill(&stores, &pds).map_err(other)?;
            start(cluster, |it| {
                it.start_killed_pds_within(admin::READY_WITHIN)?;
                it.start_killed_stores(&stores)
            })
        })
        .await
    }

    async fn change(
        &self,
        act: impl FnOnce(&mut LocalCluster) -> Result<(), Trouble> + Send + 'static,
    ) -> Result<(), Trouble> {
        let done = self.target.with_local(|cluster, _| act(cluster)).await.map_err(other)?;
        done.unwrap_or_else(|| Err(other("the tester did not start these servers")))
    }
}

/// Starts the killed servers. An exit meanwhile is the episode's to report.
fn start(
    cluster: &mut LocalCluster,
    act: impl Fn(&mut LocalCluster) -> Result<(), UnderTestError>,
) -> Result<(), Trouble> {
    let mut result = Ok(());
    for left in (0..STARTS_MAX).rev() {
        result = act(cluster).map_err(other);
        let ended = cluster.ended_by_themselves();
        let exits = ended.iter().filter_map(|it| it.exit.as_ref());
        let mut own = exits.filter(|it| {
            it.diagnosis.kind != ExitKind::Machine && (it.recorded_in.is_some() || left == 0)
        });
        if let Some(quote) = own.find_map(|it| it.diagnosis.quote()) {
            return Err(Trouble::Crash(quote));
        }
        if result.is_ok() || ended.is_empty() {
            return ended.first().map_or(result, |it| Err(other(it)));
        }
    }
    result
}
