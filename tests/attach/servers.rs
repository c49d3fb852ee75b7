//! A cluster that the tester did not start: one PD and its stores on loopback.

use crate::place::Place;
use client::PdHttp;
use std::{
    path::Path,
    process::{Child, Command, Stdio},
    time::Duration,
};
use tokio::{net::TcpSocket, runtime::Runtime};

const TIKV_CONFIG: &str = r#"
memory-usage-limit = "1GB"
storage = { reserve-space = "0KB", reserve-raft-space = "0KB", block-cache.capacity = "64MB" }
rocksdb.max-open-files = 256
raftdb.max-open-files = 256
[raftstore]
capacity = "4GB"
raft-base-tick-interval = "100ms"
raft-store-max-leader-lease = "900ms"
hibernate-regions = false
pd-heartbeat-tick-interval = "2s"
pd-store-heartbeat-tick-interval = "1s"
"#;

/// The processes, which are killed when this is dropped.
pub struct Servers {
    pub pd: String,
    pub runtime: Runtime,
    children: Vec<Child>,
    /// Bound without listening, so that the system gives the servers' ports to no other test.
    ports: Vec<TcpSocket>,
    place: Place,
}

impl Servers {
    pub fn stand_ins() -> Self {
        Self::stand_ins_with(3)
    }

    /// PD wants three replicas, however many stores there are.
    pub fn stand_ins_with(stores: usize) -> Self {
        let place = Place::new();
        place.programs();
        let [tikv, pd] = ["tikv-server", "pd-server"].map(|name| place.0.path().join(name));
        Self::start(place, &tikv, &pd, stores)
    }

    pub fn real() -> Self {
        Self::real_with(3)
    }

    pub fn real_with(stores: usize) -> Self {
        let path = |name| std::fs::canonicalize(std::env::var(name).expect(name)).expect(name);
        Self::start(Place::new(), &path("TIKV_SERVER"), &path("PD_SERVER"), stores)
    }

    fn start(place: Place, tikv_server: &Path, pd_server: &Path, stores: usize) -> Self {
        std::fs::write(place.0.path().join("tikv.toml"), TIKV_CONFIG).expect("written");
        let runtime = Runtime::new().expect("a runtime");
        let mut ports = Vec::new();
        let [pd, peer] = reserve_addresses(&mut ports);
        let mut servers = Self { pd: pd.clone(), runtime, children: Vec::new(), ports, place };
        let urls = format!("--client-urls=http://{pd} --peer-urls=http://{peer}");
        servers.spawn(pd_server, &format!("--name=pd1 --data-dir=pd --log-file=pd.log {urls}"));
        let http = servers.http();
        servers.place.await_that("PD", || servers.runtime.block_on(http.max_replicas()).is_ok());
        for store in 1..=stores {
            let [address, status] = reserve_addresses(&mut servers.ports);
            let files = format!("--config=tikv.toml --data-dir={store} --log-file={store}.log");
            let flags = format!("--pd={pd} --addr={address} --status-addr={status} {files}");
            servers.spawn(tikv_server, &flags);
            // The first store bootstraps the cluster before the others start.
            servers.place.await_that("a region", || {
                servers.runtime.block_on(http.regions()).is_ok_and(|regions| !regions.is_empty())
            });
        }
        servers.place.await_that("a replica on each store", || {
            for child in &mut servers.children {
                assert_eq!(child.try_wait().expect("a child"), None, "a server exited");
            }
            let regions = servers.runtime.block_on(http.regions()).unwrap_or_default();
            !regions.is_empty() && regions.iter().all(|it| it.voter_stores().len() == stores)
        });
        servers
    }

    fn spawn(&mut self, program: &Path, flags: &str) {
        let mut command = Command::new(program);
        command.args(flags.split(' ')).current_dir(self.place.0.path());
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::inherit());
        self.children.push(command.spawn().expect("a server"));
    }

    pub fn kill_last_store(&mut self) {
        let mut store = self.children.pop().expect("a store");
        store.kill().expect("killed");
        store.wait().expect("a status");
    }

    pub fn log_of_first_store(&self) -> std::path::PathBuf {
        self.place.at("1.log")
    }

    pub fn http(&self) -> PdHttp {
        PdHttp::new(&self.pd, Duration::from_secs(10)).expect("a client")
    }

    /// The region boundaries, without those that PD makes for keyspaces.
    pub fn boundaries(&self) -> Vec<Vec<u8>> {
        let regions = self.runtime.block_on(self.http().regions()).expect("regions");
        let starts = regions.into_iter().map(|region| region.start_key);
        starts.filter(|key| !matches!(key[..], [] | [b'r' | b'x', 0, ..])).collect()
    }
}

impl Drop for Servers {
    fn drop(&mut self) {
        for child in &mut self.children {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

fn reserve_addresses(ports: &mut Vec<TcpSocket>) -> [String; 2] {
    [(); 2].map(|()| {
        let socket = ports.push_mut(TcpSocket::new_v4().expect("a socket"));
        socket.set_reuseaddr(true).expect("an option");
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
        socket.local_addr().expect("an address").to_string()
    })
}
