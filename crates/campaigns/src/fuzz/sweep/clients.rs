//! The tests of client libraries: raw operations and transactions, each under faults and in a search.
//!
//! It plans all of them, and does not know which a program supports.

use super::{
    Impossible, Sweep,
    loads::{self, Load},
    plans::{self, Step},
    probes::{SMALL, Setup, probe},
};
use crate::{CampaignError, agenda::Test, ledger::Role};
use plan::{
    Plan,
    config::{ClientName, UserCommand, WorkloadName},
};

/// The probes whose episodes a client library can run, and the ends of their names with one.
pub(super) const SEARCHES: [(&str, &str); 2] =
    [("interleavings", "transactions"), ("raw-sequences", "raw")];
/// The shortest and longest time of a program's search.
pub(super) const SEARCH_SECONDS: (u64, u64) = (20, 120);
/// Each fault outlasts the failover bound, or a client that stays with a dead store would pass.
/// Transactions may also have to wait for the locks that the fault has left.
pub(super) const UNDER_FAULTS: [UnderFaults; 2] = [
    UnderFaults { suffix: "raw-faults", load: RAW, fault_s: 20 },
    UnderFaults { suffix: "transactions-faults", load: TRANSACTIONS, fault_s: 40 },
];

const FAULTS: &str = "pause-leader,kill@leader";
/// The time that a run needs besides one pause and one kill.
const BETWEEN_FAULTS_S: u64 = 15;
const UNDER_FAULTS_S_MAX: u64 = 180;
/// A client is also compared with the cluster while nothing is wrong.
const INTERVAL_MS: u64 = 3_000;

/// Each client is a process, perhaps a virtual machine, so there are few.
const RAW: Load = Load {
    keys: 24,
    regions: 3,
    busy_clients: 4,
    idle_clients: 1,
    rate: Some(100),
    batch: false,
    ..loads::RAW_CONTENDED
};
/// This workload needs the fewest statements.
const TRANSACTIONS: Load = Load { workload: WorkloadName::TxnRegister, rate: Some(40), ..RAW };

/// A workload that runs while leaders are paused and killed.
pub(super) struct UnderFaults {
    /// The end of its test's name.
    pub suffix: &'static str,
    pub load: Load,
    /// The length of each fault.
    pub fault_s: u64,
}

impl UnderFaults {
    /// Its shortest and longest time.
    pub fn seconds(&self) -> (u64, u64) {
        (2 * self.fault_s + BETWEEN_FAULTS_S, UNDER_FAULTS_S_MAX)
    }
}

type Tests = Result<Vec<Result<Test, Impossible>>, CampaignError>;

impl Sweep {
    /// Returns the tests of the user's client program, which share this time as far as they can.
    pub fn of_client_program(&self, command: &UserCommand, share_s: u64) -> Tests {
        let each_s = share_s / (SEARCHES.len() + UNDER_FAULTS.len()) as u64;
        let mut steps = Vec::new();
        for test in UNDER_FAULTS {
            let (least_s, most_s) = test.seconds();
            let probe = probe(test.suffix, each_s.clamp(least_s, most_s), test.load, FAULTS);
            let cluster = Setup { stress: &[], fault_ms: Some(test.fault_s * 1_000), ..SMALL };
            steps.push((test.suffix, Step::alone(probe, cluster, self.seed, &self.space)));
        }
        for (suffix, mut step) in self.searches() {
            step.probe.seconds = each_s.clamp(SEARCH_SECONDS.0, SEARCH_SECONDS.1);
            steps.push((suffix, step));
        }
        let mut tests = Vec::new();
        for (suffix, step) in steps {
            let name = format!("client-{suffix}");
            let mut plan = self.with_client(&step, ClientName::Command, Some(command))?;
            // The run is then unknown unless it has had both faults, and every declared operation.
            if let Ok(plan) = &mut plan {
                plan.strict = plan.traits().has_schedule;
            }
            tests.push(self.test(&name, Role::ClientTest { name: name.clone() }, plan));
        }
        Ok(tests)
    }

    /// Returns the searches with tikv-client, which take turns with the other probes.
    pub fn of_tikv_client(&self) -> Tests {
        let mut tests = Vec::new();
        for (suffix, step) in self.searches() {
            let name = format!("tikv-client-{suffix}");
            let plan = self.with_client(&step, ClientName::TikvClient, None)?;
            tests.push(self.test(&name, Role::Probe { name: name.clone() }, plan));
        }
        Ok(tests)
    }

    fn searches(&self) -> Vec<(&'static str, Step)> {
        let mut searches = Vec::new();
        for (probe, suffix) in SEARCHES {
            let names = [probe.to_owned()];
            let steps = plans::chosen_steps(self.seed, &self.space, &names);
            searches.extend(steps.map(|step| (suffix, step)));
        }
        searches
    }

    /// Returns a step's plan with another client, or the reason why there is none.
    fn with_client(
        &self,
        step: &Step,
        client: ClientName,
        command: Option<&UserCommand>,
    ) -> Result<Result<Plan, String>, CampaignError> {
        let mut config = step.config(&self.space)?;
        config.workload.client = client;
        config.workload.client_command = command.cloned();
        if !config.nemesis.faults.is_empty() {
            config.nemesis.interval_ms = INTERVAL_MS;
        }
        Ok(step.plan(config).map_err(|error| error.to_string()))
    }
}
