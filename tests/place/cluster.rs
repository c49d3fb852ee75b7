//! An embedded cluster that a test owns: started by `cluster up`, disturbed by its other commands,
//! ended with the test. To a tester in another place, it is somebody else's cluster.

use super::{Place, end_by};
use nix::sys::signal::Signal;
use std::{
    cell::RefCell,
    net::TcpListener,
    path::{Path, PathBuf},
    process::Child,
};

const TAG: &str = "test";
/// The port below that of a cluster's first store.
const CLAIM_PORT: u16 = 20_159;

thread_local! {
    static CLAIMS: RefCell<Vec<TcpListener>> = const { RefCell::new(Vec::new()) };
}

pub struct Cluster {
    /// PD's address.
    pub pd: String,
    /// Where the servers run.
    pub place: Place,
    supervisor: Child,
    runs: PathBuf,
    up: String,
}

impl Cluster {
    /// Starts a cluster with these flags of `cluster up`.
    pub fn up(flags: &str) -> Self {
        Self::up_in(Path::new("runs"), flags)
    }

    /// Like [`Self::up`], with the data in that folder.
    pub fn up_in(runs: &Path, flags: &str) -> Self {
        let (place, offset) = (Place::new(), port_offset());
        let runs = place.path().join(runs);
        let up = format!(
            "cluster up --without-monitor --port-offset {offset} --tag {TAG} --runs-dir {} {flags}",
            runs.display()
        );
        let (supervisor, pd) = start(&place, &up);
        Self { pd, place, supervisor, runs, up }
    }

    /// Returns the flags that name this cluster in the commands of its place.
    pub fn flags(&self) -> String {
        format!("--tag {TAG} --runs-dir {}", self.runs.display())
    }

    /// Returns the whole log of a process, over all its restarts.
    pub fn log_of(&self, name: &str) -> String {
        let log = self.runs.join("clusters").join(TAG).join("logs").join(format!("{name}.log"));
        std::fs::read_to_string(log).unwrap_or_default()
    }

    /// Runs `cluster kill`, `start`, `pause` or `resume`.
    pub fn act(&self, verb: &str, whom: &[&str]) {
        self.place.expect(&format!("cluster {verb} {} {}", self.flags(), whom.join(" ")), 0);
    }

    /// Kills the supervisor with SIGKILL. The kernel then kills every process of the cluster.
    pub fn kill_everything(&mut self) {
        end_by(Signal::SIGKILL, &mut self.supervisor);
    }

    /// Starts the cluster again on its data.
    pub fn start_again(&mut self) {
        (self.supervisor, self.pd) = start(&self.place, &self.up);
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // After SIGTERM the supervisor ends its stores itself.
        if let Ok(None) = self.supervisor.try_wait() {
            end_by(Signal::SIGTERM, &mut self.supervisor);
        }
    }
}

/// Returns a `--port-offset` that no other test gets, in any process, until this test ends. Its
/// ports are below those that the kernel hands out, so a killed store finds its own port free.
pub fn port_offset() -> u16 {
    let claim =
        |offset| Some((offset, TcpListener::bind(("127.0.0.1", CLAIM_PORT + offset)).ok()?));
    let (offset, claim) = (5_000..12_000).step_by(100).find_map(claim).expect("a free offset");
    CLAIMS.with_borrow_mut(|claims| claims.push(claim));
    offset
}

/// Returns PD's address from the output of `cluster up`.
pub fn pd_address(output: &str) -> Option<String> {
    Some(output.split_once("PD client endpoints: [")?.1.split_once(']')?.0.to_owned())
}

fn start(place: &Place, up: &str) -> (Child, String) {
    let mut supervisor = place.start(up);
    place.await_during(&mut supervisor, "PD's address", || pd_address(&place.said()).is_some());
    (supervisor, pd_address(&place.said()).expect("it was printed"))
}
