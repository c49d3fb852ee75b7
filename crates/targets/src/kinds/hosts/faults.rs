//! Injects and heals the disturbances of the network and disks on hosts.
//!
//! In: a fault's disturbance, and its end. Out: the effect that the hosts measured. A fault is
//! noted before any host is called, so that a half-applied one is healed too.

use super::{Hosts, inventory::Ability, rules::Active, server::Server};
use crate::remote::host_shell::{Process, waiting::retried};
use nemesis::{Disturbance, NetworkPlace};

/// The number of times that a throttled server's threads are sampled.
const SAMPLES: u64 = 20;
/// The samples with a blocked thread that confirm a slow disk, and a hung one.
const BLOCKED_MIN: (u64, u64) = (2, 16);
/// The lowest limit of a cgroup, in bytes per second. One page then takes half an hour.
const HUNG_BPS: u64 = 2;

impl Hosts {
    /// Returns true if a disturbance throttles a disk that another server uses too. The file
    /// system's journal can then make that one wait as well.
    pub(super) fn shares_disk(&self, what: &Disturbance) -> bool {
        let Some(victim) = disk_of(what).and_then(|it| self.server(it).ok()) else { return false };
        let shares = |it: &&Server| {
            it.host() == victim.host() && may_share(&victim.fact("device"), &it.fact("device"))
        };
        self.servers.iter().filter(shares).count() > 1
    }

    pub(super) fn inject(&self, fault: usize, new: &Active) -> Result<(), String> {
        let what = &new.what;
        {
            let mut active = self.active.lock();
            let is_taken = |place: &_| {
                active.values().flatten().any(|other| disk_of(&other.what) == Some(*place))
            };
            if let Some(place) = disk_of(what).filter(is_taken) {
                active.insert(fault, None);
                return Err(format!("another fault has throttled the disk of {place}"));
            }
            active.insert(fault, Some(new.clone()));
        }
        match what {
            Disturbance::SlowDisk { place, times } => {
                throttle(self.server(*place)?, "iops", crate::faults::cgroups::per_s(*times))
            }
            Disturbance::HungDisk { place } => throttle(self.server(*place)?, "bps", HUNG_BPS),
            _ => self.filter(fault, new),
        }
    }

    /// Heals a fault, and returns its effect in words; `None` if it had none. After an error the
    /// fault can be healed again.
    pub(super) fn heal(&self, fault: usize) -> Result<Option<String>, String> {
        let Some(Active { what, .. }) = self.active.lock().get(&fault).cloned().flatten() else {
            self.active.lock().remove(&fault);
            return Ok(None);
        };
        let effect = match &what {
            Disturbance::SlowDisk { place, times } => {
                let limit = format!("limited to {} IOPS", crate::faults::cgroups::per_s(*times));
                unthrottle(self.server(*place)?, BLOCKED_MIN.0, &limit)?
            }
            Disturbance::HungDisk { place } => {
                unthrottle(self.server(*place)?, BLOCKED_MIN.1, "without I/O")?
            }
            _ => self.unfilter(fault, &what)?,
        };
        self.active.lock().remove(&fault);
        Ok(effect)
    }
}

/// Compares two lists of devices. An unknown device may be the same one.
fn may_share(throttled: &str, other: &str) -> bool {
    other.split(' ').any(|it| it.is_empty() || throttled.split(' ').any(|hit| hit == it))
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
    server.call(&["throttle", &server.name, &pid, &start, &cgroup, &device, unit, &limit]).map(drop)
}

fn unthrottle(server: &Server, blocked_min: u64, limit: &str) -> Result<Option<String>, String> {
    let pid = server.process().map_or_else(|_| "none".into(), |it| it.pid);
    let reply = retried(|| server.call(&["unthrottle", &server.name, &pid, &SAMPLES.to_string()]))?;
    let (name, host) = (&server.name, server.host());
    let blocked = reply.number("blocked").filter(|blocked| *blocked >= blocked_min);
    Ok(blocked
        .map(|it| format!("{name} on {host}, {limit}, was blocked in {it} of {SAMPLES} samples")))
}

#[cfg(test)]
mod tests {
    use crate::remote::host_shell::Shell;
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
