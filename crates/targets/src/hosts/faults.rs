//! Injects and heals the disturbances of PD, the network and disks on hosts.
//!
//! In: a fault's disturbance, and its end. Out: the effect that the hosts measured. A fault is
//! noted before any host is called, so that a half-applied one is healed too.

use super::{
    Hosts, in_parallel,
    inventory::Ability,
    rules::{self, Peer},
    server::{Process, Server},
};
use crate::locks::lock;
use nemesis::{Disturbance, NetworkPlace, ProcessState};

/// The number of times that a throttled server's threads are sampled.
const SAMPLES: u64 = 20;
/// The samples with a blocked thread that confirm a slow disk, and a hung one.
const BLOCKED_MIN: (u64, u64) = (2, 16);
/// The lowest limit of a cgroup, in bytes per second. One page then takes half an hour.
const HUNG_BPS: u64 = 2;

impl Hosts {
    /// Returns true if a disturbance is injected on hosts, and not in the tester or through PD.
    pub fn injects(what: &Disturbance) -> bool {
        match what {
            Disturbance::Cut(cuts) => {
                cuts.iter().all(|cut| ![cut.0, cut.1].contains(&NetworkPlace::Client))
            }
            Disturbance::Lose { .. }
            | Disturbance::SlowNetwork { .. }
            | Disturbance::SlowDisk { .. }
            | Disturbance::HungDisk { .. }
            | Disturbance::PdPaused(_)
            | Disturbance::PdKilled(_) => true,
            _ => false,
        }
    }

    /// Returns true if a disturbance throttles a disk that another server uses too. The file
    /// system's journal can then make that one wait as well.
    pub fn hits_shared_disk(&self, what: &Disturbance) -> bool {
        let Some(victim) = disk_of(what).and_then(|it| self.server(it).ok()) else { return false };
        let shares = |it: &&Server| {
            it.host() == victim.host() && may_share(victim.fact("device"), it.fact("device"))
        };
        self.servers.iter().filter(shares).count() > 1
    }

    /// Returns true if a fault has a disturbance here.
    pub fn has(&self, fault: usize) -> bool {
        lock(&self.active).contains_key(&fault)
    }

    pub fn disturb(&self, fault: usize, what: &Disturbance) -> Result<(), String> {
        {
            let mut active = lock(&self.active);
            let is_taken =
                |place: &_| active.values().flatten().any(|other| disk_of(other) == Some(*place));
            if let Some(place) = disk_of(what).filter(is_taken) {
                active.insert(fault, None);
                return Err(format!("another fault has throttled the disk of {place}"));
            }
            active.insert(fault, Some(what.clone()));
        }
        let expect = |server: &Server, seen: ProcessState, wanted: ProcessState| {
            let differs = || format!("{} is {}, not {}", server.name, seen.name(), wanted.name());
            (seen == wanted).then_some(()).ok_or_else(differs)
        };
        match what {
            Disturbance::PdPaused(place) => {
                let server = self.server(*place)?;
                expect(server, server.pause()?, ProcessState::Paused)
            }
            Disturbance::PdKilled(place) => {
                let server = self.server(*place)?;
                expect(server, server.kill()?, ProcessState::Gone)
            }
            Disturbance::SlowDisk { place, times } => {
                throttle(self.server(*place)?, "iops", crate::groups::per_s(*times))
            }
            Disturbance::HungDisk { place } => throttle(self.server(*place)?, "bps", HUNG_BPS),
            _ => self.filter(fault, what),
        }
    }

    /// Heals a fault, and returns its effect in words; `None` if it had none. After an error the
    /// fault can be healed again.
    pub fn end(&self, fault: usize) -> Result<Option<String>, String> {
        let Some(what) = lock(&self.active).get(&fault).cloned().flatten() else {
            lock(&self.active).remove(&fault);
            return Ok(None);
        };
        let effect = match &what {
            Disturbance::PdPaused(place) => {
                let server = self.server(*place)?;
                let was_paused = server.check() == Ok(ProcessState::Paused);
                server.resume()?;
                was_paused.then(|| format!("{} on {} was paused", server.name, server.host()))
            }
            Disturbance::PdKilled(place) => {
                let server = self.server(*place)?;
                let was_down = server.state() == ProcessState::Gone;
                self.start(server)?;
                was_down.then(|| format!("{} on {} was down", server.name, server.host()))
            }
            Disturbance::SlowDisk { place, times } => {
                let limit = format!("limited to {} IOPS", crate::groups::per_s(*times));
                unthrottle(self.server(*place)?, BLOCKED_MIN.0, &limit)?
            }
            Disturbance::HungDisk { place } => {
                unthrottle(self.server(*place)?, BLOCKED_MIN.1, "without I/O")?
            }
            _ => self.unfilter(fault, &what)?,
        };
        lock(&self.active).remove(&fault);
        Ok(effect)
    }

    /// Starts a killed server. Its new cgroup gets the rules of the active network faults.
    pub fn start(&self, server: &Server) -> Result<ProcessState, String> {
        let is_new = server.is_killed() && !server.fact("sockets").is_empty();
        let state = server.start()?;
        let active = lock(&self.active).clone();
        for (fault, what) in active.iter().filter(|_| is_new) {
            let Some(what) = what else { continue };
            let [cgroup, rules] = self.rules(*fault, what, server);
            // This fails if the fault has ended meanwhile, since its table is gone.
            if !rules.is_empty()
                && let Err(error) = server.call(&["add_rules", &cgroup, &rules])
            {
                tracing::debug!(%error, server = server.name, "no rules after a restart");
            }
        }
        Ok(state)
    }

    /// A server's cgroup if the rules need it, and its rules.
    fn rules(&self, fault: usize, what: &Disturbance, server: &Server) -> [String; 2] {
        let peers = self.servers.iter();
        let peers: Vec<_> =
            peers.map(|it| Peer { place: it.place, addresses: &it.addresses }).collect();
        let sockets = server.fact("sockets");
        let rules =
            rules::of_server((&table(server, fault), what), (server.place, sockets), &peers);
        [if sockets.is_empty() { "" } else { server.fact("cgroup") }.into(), rules]
    }

    fn filter(&self, fault: usize, what: &Disturbance) -> Result<(), String> {
        self.servers.iter().try_for_each(|server| server.require(Ability::Network))?;
        let filter = |servers: &Vec<&Server>| {
            let rules = servers.iter().map(|it| self.rules(fault, what, it));
            let rules: Vec<String> =
                rules.filter(|[_, rules]| !rules.is_empty()).flatten().collect();
            if rules.is_empty() {
                return Ok(());
            }
            let (table, fault) = (table(servers[0], fault), fault.to_string());
            let definition = rules::definition(&table);
            let mut words = vec!["filter", &fault, &table, &definition];
            words.extend(rules.iter().map(String::as_str));
            servers[0].call(&words).map(drop)
        };
        in_parallel(&self.by_host(), filter).into_iter().collect()
    }

    fn unfilter(&self, fault: usize, what: &Disturbance) -> Result<Option<String>, String> {
        let unfilter = |servers: &Vec<&Server>| {
            let reply =
                servers[0].call(&["unfilter", &fault.to_string(), &table(servers[0], fault)]);
            reply.map(|reply| reply.number("packets").unwrap_or(0))
        };
        let mut counts = in_parallel(&self.by_host(), unfilter).into_iter();
        let (packets, hosts) = counts.try_fold((0, 0), |(packets, hosts), count| {
            count.map(|count| (packets + count, hosts + u64::from(count > 0)))
        })?;
        let limit = match what {
            Disturbance::SlowNetwork { kib_per_s } => format!(" above {kib_per_s} KiB/s"),
            _ => String::new(),
        };
        let plural = |count| if count == 1 { "" } else { "s" };
        Ok((packets > 0).then(|| {
            format!(
                "dropped {packets} packet{}{limit} on {hosts} host{}",
                plural(packets),
                plural(hosts)
            )
        }))
    }
}

/// Compares two lists of devices. An unknown device may be the same one.
fn may_share(throttled: &str, other: &str) -> bool {
    other.split(' ').any(|it| it.is_empty() || throttled.split(' ').any(|hit| hit == it))
}

fn table(server: &Server, fault: usize) -> String {
    format!("jepsen_tikv_{}_{fault}", server.inspected.shell.login.run)
}

fn disk_of(what: &Disturbance) -> Option<NetworkPlace> {
    match what {
        Disturbance::SlowDisk { place, .. } | Disturbance::HungDisk { place } => Some(*place),
        _ => None,
    }
}

fn throttle(server: &Server, unit: &str, limit: u64) -> Result<(), String> {
    server.require(Ability::Disk)?;
    let (Process { pid, start }, limit) = (server.process()?, limit.to_string());
    let (cgroup, device) = (server.fact("cgroup"), server.fact("device"));
    server.call(&["throttle", &server.name, &pid, &start, cgroup, device, unit, &limit]).map(drop)
}

fn unthrottle(server: &Server, blocked_min: u64, limit: &str) -> Result<Option<String>, String> {
    let pid = server.process().map_or_else(|_| "none".into(), |it| it.pid);
    let reply = server.call(&["unthrottle", &server.name, &pid, &SAMPLES.to_string()])?;
    let (name, host) = (&server.name, server.host());
    let blocked = reply.number("blocked").filter(|blocked| *blocked >= blocked_min);
    Ok(blocked
        .map(|it| format!("{name} on {host}, {limit}, was blocked in {it} of {SAMPLES} samples")))
}

#[cfg(test)]
mod tests {
    use crate::host_shell::Shell;
    use std::fs;

    #[test]
    fn servers_share_a_disk_if_any_of_their_devices_may_be_the_same() {
        let shared = ["8:0", "8:1 8:16", "", "8:1"].map(|it| super::may_share("8:0 8:16", it));
        assert_eq!(shared, [true, true, true, false]);
    }

    /// A plain file stands in for `io.max`, which a machine with cgroup v1 does not have.
    #[test]
    fn a_limit_of_cgroup_v2_is_set_and_restored() {
        let (group, shell) = (tempfile::tempdir().expect("a directory"), Shell::local());
        let (file, before) =
            (group.path().join("io.max"), "8:0 rbps=max wbps=9 riops=max wiops=7\n");
        fs::write(&file, before).expect("written");
        let throttle = format!(
            "blkio_root() {{ :; }}; identify $$; throttle s $$ $start '/../../..{}' 8:0 iops 5",
            group.path().display()
        );
        shell.call(&["eval", &throttle]).expect("throttled");
        assert_eq!(fs::read_to_string(&file).expect("read"), "8:0 riops=5 wiops=5\n");
        assert_eq!(shell.call(&["undo_all"]).expect("undone").0, "disk-s\n");
        assert_eq!(fs::read_to_string(&file).expect("read"), before);
    }
}
