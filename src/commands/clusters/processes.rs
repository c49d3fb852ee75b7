//! Kills, starts, pauses and resumes the processes of a running cluster on request.
//!
//! In: requests. Out: the actions done, in sentences. All the processes of a request are chosen
//! before any action: if one of them is unsuitable, nothing is done. A pause is in the journal
//! before the process is paused.

use crate::failure::Failure;
use nemesis::ProcessState;
use serde::{Deserialize, Serialize};
use targets::{
    Deployment,
    faults::pauses::{PausedProcesses, Signalled},
    kinds::local_cluster::LocalCluster,
    process::ProcessIdentity,
};

/// The action on processes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Act {
    /// SIGKILL.
    Kill,
    /// Start again.
    Start,
    /// SIGSTOP.
    Pause,
    /// SIGCONT.
    Resume,
}

/// A request to the supervisor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The action.
    pub act: Act,
    /// The stores it applies to, by id, name or address.
    pub stores: Vec<String>,
    /// True if it applies to PD too.
    pub pd: bool,
}

/// A store, or a member of PD.
struct Server {
    name: String,
    store: Option<u64>,
    member: Option<u32>,
    address: String,
    process: Option<ProcessIdentity>,
}

impl Request {
    /// Carries the request out, and returns a sentence for each process.
    pub fn carry_out(
        &self,
        cluster: &mut LocalCluster,
        paused: &PausedProcesses,
    ) -> Result<Vec<String>, Failure> {
        let mut chosen = self.chosen(cluster)?;
        let stores: Vec<u64> = chosen.iter().filter_map(|it| it.store).collect();
        let members: Vec<u32> = chosen.iter().filter_map(|it| it.member).collect();
        let done = match self.act {
            Act::Kill => {
                let processes = running(&chosen, "it cannot be killed")?;
                cluster.kill(&stores, &members)?;
                // A process that was paused is no longer.
                paused.resume(&processes).map_err(Failure::target_or_disk)?;
                "killed"
            }
            Act::Start => {
                if let Some(server) = chosen.iter().find(|it| it.process.is_some()) {
                    return Err(Failure::usage(format!("{} is already running", server.named())));
                }
                if !members.is_empty() {
                    cluster.start_killed_pds()?;
                } else if cluster.pds().iter().all(Option::is_none) {
                    return Err(Failure::usage(
                        "a store cannot start while PD is not running: start both with --pd",
                    ));
                }
                cluster.start_killed_stores(&stores)?;
                chosen = self.chosen(cluster)?;
                "started"
            }
            Act::Pause => {
                let seen = paused.pause(&running(&chosen, "it cannot be paused")?);
                confirm(&chosen, &seen.map_err(Failure::target_or_disk)?, ProcessState::Paused)?;
                "paused"
            }
            Act::Resume => {
                let seen = paused.resume(&running(&chosen, "it cannot be resumed; start it")?);
                confirm(&chosen, &seen.map_err(Failure::target_or_disk)?, ProcessState::Running)?;
                "resumed"
            }
        };
        Ok(chosen.iter().map(|server| format!("{done} {}", server.named())).collect())
    }

    /// Returns the servers that the request names, each once, PD first.
    fn chosen(&self, cluster: &LocalCluster) -> Result<Vec<Server>, Failure> {
        let mut all = Vec::new();
        for ((number, address), process) in (1..).zip(cluster.pd_endpoints()).zip(cluster.pds()) {
            let name = format!("pd{number}");
            all.push(Server { name, store: None, member: Some(number), address, process });
        }
        for (id, place) in cluster.stores() {
            let (name, address, process) = (cluster.store_name(id), place.address, place.process);
            all.push(Server { name, store: Some(id), member: None, address, process });
        }
        if let Some(name) = self.stores.iter().find(|name| !all.iter().any(|it| it.is(name))) {
            let listed =
                |it: &Server| it.store.map_or(it.name.clone(), |id| format!("{id} ({})", it.name));
            return Err(Failure::usage(format!(
                "there is no store {name:?}: pass the ID, name or address of one of {}",
                all.iter().map(listed).collect::<Vec<_>>().join(", ")
            )));
        }
        all.retain(|it| {
            self.pd && it.member.is_some() || self.stores.iter().any(|name| it.is(name))
        });
        Ok(all)
    }
}

impl Server {
    fn is(&self, name: &str) -> bool {
        self.name == name
            || self.address == name
            || self.store.is_some_and(|id| id.to_string() == name)
    }

    fn named(&self) -> String {
        let pid = self.process.as_ref().map(|process| format!(", PID {}", process.pid));
        format!("{} ({}{})", self.name, self.address, pid.unwrap_or_default())
    }
}

/// Returns the servers' processes; fails if one does not run.
fn running(chosen: &[Server], why: &str) -> Result<Vec<ProcessIdentity>, Failure> {
    let refusal =
        |server: &Server| Failure::usage(format!("{} is not running: {why}", server.name));
    chosen.iter().map(|server| server.process.clone().ok_or_else(|| refusal(server))).collect()
}

/// Fails unless every process was observed in the wanted state.
fn confirm(chosen: &[Server], seen: &[Signalled], wanted: ProcessState) -> Result<(), Failure> {
    let other = chosen.iter().zip(seen).find(|(_, seen)| seen.state != wanted);
    let Some((server, Signalled { state, .. })) = other else { return Ok(()) };
    let sentence = format!("{} is {}, expected {}", server.named(), state.name(), wanted.name());
    Err(Failure::target_or_disk(sentence))
}
