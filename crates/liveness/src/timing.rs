//! The servers' timers, and the bounds that follow from them.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use text::words::seconds;

/// Added to every bound, for scheduling, disks and connections.
const MARGIN_MS: u64 = 5_000;
/// Votes can be split, so an election can take several rounds.
const ELECTION_ROUNDS: u64 = 3;
/// The time for sending and applying a snapshot, which no setting bounds.
const CATCH_UP_MS: u64 = 60_000;
/// TiKV polls PD for the GC safe point at this interval.
const SAFE_POINT_POLL_MS: u64 = 10_000;
/// A store's connection to another is retried this often at least (`raft-client-max-backoff`).
const RECONNECT_MS: u64 = 5_000;
/// Longer timers are cut to this, so that sums cannot overflow.
const TIMER_MS_MAX: u64 = 30 * 24 * 3_600_000;

/// The timers of a cluster. Where stores differ, the longest counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Timing {
    /// The earliest time at which any follower stands for election.
    pub election_min_ms: u64,
    /// The latest such time.
    pub election_max_ms: u64,
    /// The leader's lease.
    pub lease_ms: u64,
    /// The time until hibernating followers notice a silent leader; 0 without hibernation.
    pub wake_ms: u64,
    /// The interval of a region's heartbeats to PD.
    pub region_heartbeat_ms: u64,
    /// The interval of a store's heartbeats to PD.
    pub store_heartbeat_ms: u64,
    /// The interval at which safe-ts advances; 0 if it does not.
    pub advance_ts_ms: u64,
    /// The time until a leader reports a silent peer to PD.
    pub peer_down_ms: u64,
    /// The time until PD replaces the replicas of a silent store.
    pub store_down_ms: u64,
    /// The lease of PD's leader.
    pub pd_lease_ms: u64,
    /// The earliest time at which a PD member stands for election, if PD shows it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pd_election_ms: Option<u64>,
    /// True if the stores did not show their Raft ticks, so that these are TiKV's defaults.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_assumed: bool,
    /// The latest time at which the median store stands for election, if some are slower.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub election_median_ms: Option<u64>,
    /// The shortest hang of its disk after which a store exits on purpose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk_hang_ms: Option<u64>,
    /// Under DR auto-sync, each store with its site. A write must then reach two sites.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dr_sites: Option<Vec<(u64, String)>>,
    /// How long a restarted server's name can resolve to its old address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dns_cache_ms: Option<u64>,
    /// The address of the store with the longest lease, if that outlasts an election timeout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub long_lease_at: Option<String>,
}

/// A promise about progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Check {
    /// A region with a majority gets a new leader.
    Failover,
    /// A fault that spares a region's leader and majority causes no gap.
    Isolation,
    /// A region serves writes and reads while no fault affects it.
    Service,
    /// All stores are up, and all replicas catch up.
    Replicas,
    /// PD's operators end.
    Operators,
    /// No store keeps reporting that it is busy.
    Busy,
    /// PD replaces the replicas of a lost store.
    SelfRepair,
    /// PD issues timestamps.
    Timestamps,
    /// All locks can be resolved.
    Locks,
    /// Every replica's safe-ts advances.
    SafeTs,
    /// Every store learns the GC safe point.
    Gc,
    /// A majority of PD's members issues timestamps again.
    PdFailover,
    /// After healing, every single request gets a response.
    Requests,
    /// Replicas catch up while clients write.
    CatchUp,
    /// Throughput is within the user's bound.
    Throughput,
    /// Latency is within the user's bound.
    Latency,
}

/// A time limit and its derivation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bound {
    /// The limit.
    pub ms: u64,
    /// Its terms, in words.
    pub derivation: String,
}

impl Check {
    /// Returns true if its bound is the user's, and no timer implies one.
    pub fn is_of_service(self) -> bool {
        matches!(self, Self::Throughput | Self::Latency)
    }

    /// The name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Failover => "failover",
            Self::Isolation => "isolation",
            Self::Service => "service",
            Self::Replicas => "replicas",
            Self::Operators => "operators",
            Self::Busy => "busy store",
            Self::SelfRepair => "self-repair",
            Self::Timestamps => "timestamps",
            Self::Locks => "lock resolution",
            Self::SafeTs => "safe-ts",
            Self::Gc => "GC",
            Self::PdFailover => "PD failover",
            Self::Requests => "requests",
            Self::CatchUp => "catch-up",
            Self::Throughput => "throughput",
            Self::Latency => "latency",
        }
    }

    /// What a user would call its failure.
    pub fn failure_name(self) -> &'static str {
        match self {
            Self::Failover => "no failover",
            Self::Isolation => "outage of an unaffected region",
            Self::Service => "region does not serve",
            Self::Replicas => "replicas do not recover",
            Self::Operators => "operator does not end",
            Self::Busy => "store stays busy",
            Self::SelfRepair => "lost replicas are not replaced",
            Self::Timestamps => "PD issues no timestamps",
            Self::Locks => "locks are not resolved",
            Self::SafeTs => "safe-ts stays behind",
            Self::Gc => "GC safe point stays behind",
            Self::PdFailover => "no failover of PD",
            Self::Requests => "request gets no response",
            Self::CatchUp => "replica stays behind",
            Self::Throughput => "throughput too low",
            Self::Latency => "latency too high",
        }
    }
}

impl Timing {
    /// Returns false if no election fits between two times. A new leader that serves so soon has
    /// led before, or got the region by a transfer. The limit is low, as timers may be assumed.
    pub(crate) fn allows_election(&self, from_ns: u64, to_ns: u64) -> bool {
        to_ns.saturating_sub(from_ns) / 1_000_000 >= (self.election_min_ms / 2).min(1_000)
    }

    /// Reads the pages `/config` of the stores and of PD. Absent settings have TiKV's defaults.
    pub fn read(stores: &[Value], pd: &Value) -> Self {
        let defaults = [Value::Null];
        let all = if stores.is_empty() { &defaults } else { stores };
        let each = |read: &dyn Fn(&Value) -> u64| all.iter().map(read).collect::<Vec<_>>();
        let longest = |read: &dyn Fn(&Value) -> u64| each(read).into_iter().max().unwrap_or(0);
        let timer = |config: &Value, path: &str, default: u64| {
            config.pointer(path).and_then(Value::as_str).and_then(duration_ms).unwrap_or(default)
        };
        let number = |config: &Value, path: &str| config.pointer(path)?.as_u64().filter(|n| *n > 0);
        let is_on = |config: &Value, path: &str| config.pointer(path) != Some(&Value::Bool(false));
        let election = |config: &Value, path: &str, factor: u64| {
            let usual = number(config, "/raftstore/raft-election-timeout-ticks").unwrap_or(10);
            let ticks = number(config, path).unwrap_or(usual.saturating_mul(factor));
            let tick_ms = timer(config, "/raftstore/raft-base-tick-interval", 1_000);
            ticks.saturating_mul(tick_ms).min(TIMER_MS_MAX)
        };
        let earliest = |it: &Value| election(it, "/raftstore/raft-min-election-timeout-ticks", 1);
        let lease =
            |it: &Value| timer(it, "/raftstore/raft-store-max-leader-lease", earliest(it) / 10 * 9);
        let wake = |it: &Value| {
            let keepalive = timer(it, "/server/grpc-keepalive-time", 10_000)
                + timer(it, "/server/grpc-keepalive-timeout", 3_000);
            if is_on(it, "/raftstore/hibernate-regions") { keepalive } else { 0 }
        };
        let advance = |it: &Value| {
            let interval = timer(it, "/resolved-ts/advance-ts-interval", 20_000);
            if is_on(it, "/resolved-ts/enable") { interval } else { 0 }
        };
        let of_stores = |path: &str, default: u64| longest(&|it| timer(it, path, default));
        let mut latest = each(&|it| election(it, "/raftstore/raft-max-election-timeout-ticks", 2));
        latest.sort_unstable();
        let (median, election_max_ms) = (latest[(latest.len() - 1) / 2], latest[latest.len() - 1]);
        let hangs = each(&|it| timer(it, "/raftstore/disk-hang-timeout", 0));
        let shown =
            all.iter().filter(|it| it.pointer("/raftstore/raft-base-tick-interval").is_some());
        let outlasts = |it: &&Value| shown.clone().any(|other| lease(it) > earliest(other));
        let address = |it: &Value| {
            let names = ["advertise-addr", "addr"].map(|name| it["server"][name].as_str());
            names.into_iter().flatten().find(|it| !it.is_empty()).unwrap_or("?").to_owned()
        };
        Self {
            long_lease_at: shown.clone().max_by_key(|it| lease(it)).filter(outlasts).map(address),
            election_min_ms: each(&earliest).into_iter().min().unwrap_or(0),
            election_max_ms,
            election_median_ms: (median < election_max_ms).then_some(median),
            disk_hang_ms: hangs.into_iter().filter(|ms| *ms > 0).min(),
            dr_sites: None,
            dns_cache_ms: None,
            lease_ms: longest(&lease),
            wake_ms: longest(&wake),
            region_heartbeat_ms: of_stores("/raftstore/pd-heartbeat-tick-interval", 60_000),
            store_heartbeat_ms: of_stores("/raftstore/pd-store-heartbeat-tick-interval", 10_000),
            advance_ts_ms: if each(&advance).contains(&0) { 0 } else { longest(&advance) },
            peer_down_ms: of_stores("/raftstore/max-peer-down-duration", 600_000),
            store_down_ms: timer(pd, "/schedule/max-store-down-time", 1_800_000),
            pd_lease_ms: number(pd, "/lease").unwrap_or(5).saturating_mul(1_000).min(TIMER_MS_MAX),
            pd_election_ms: Some(timer(pd, "/election-interval", 0)).filter(|ms| *ms > 0),
            is_assumed: all
                .iter()
                .any(|it| it.pointer("/raftstore/raft-base-tick-interval").is_none()),
        }
    }

    /// Warns if a store can still hold its lease after others have elected a new leader.
    pub fn lease_warning(&self) -> Option<String> {
        Some(format!(
            "warning: the store at {} can serve stale reads, because its lease of {} outlasts \
             another store's election timeout of {}: lower its raftstore.raft-store-max-leader-lease",
            self.long_lease_at.as_ref()?.escape_debug(),
            seconds(self.lease_ms),
            seconds(self.election_min_ms)
        ))
    }

    /// The timers that decide a failover, in words.
    pub fn describe(&self) -> String {
        format!(
            "elections after {}–{}, lease {}, hibernation {}{}{}",
            seconds(self.election_min_ms).trim_end_matches(" s"),
            seconds(self.election_max_ms),
            seconds(self.lease_ms),
            if self.wake_ms > 0 { "on" } else { "off" },
            if self.dr_sites.is_some() { ", DR auto-sync" } else { "" },
            if self.is_assumed {
                " (assumed: the stores did not show their configuration)"
            } else {
                ""
            }
        )
    }

    /// The length of a fault on a leader that lets one round of an election succeed. Operators give
    /// a few stores a huge timeout to keep leaders off them, so the median store counts.
    pub fn outlasts_election_ms(&self) -> u64 {
        let timeout_ms = self.election_median_ms.unwrap_or(self.election_max_ms);
        timeout_ms.saturating_add(timeout_ms / 2)
    }

    /// The bound of a check. With `needs_snapshot`, a replica must catch up first.
    pub fn bound(&self, check: Check, needs_snapshot: bool) -> Bound {
        let failover = [
            (ELECTION_ROUNDS, self.election_max_ms, "election timeout"),
            (1, self.lease_ms, "lease"),
            (1, self.wake_ms, "to wake hibernating peers"),
        ];
        let catch_up = (1, CATCH_UP_MS, "to catch up");
        let heartbeats = (2, self.region_heartbeat_ms, "region heartbeat");
        let mut terms = match check {
            Check::Failover => failover.to_vec(),
            // A leader transfer that fails blocks writes for one election timeout.
            Check::Isolation => vec![(1, self.election_max_ms, "election timeout")],
            Check::Service => [&failover[..], &[(1, RECONNECT_MS, "to reconnect")]].concat(),
            Check::Replicas | Check::Operators | Check::CatchUp => {
                [&failover[..], &[heartbeats, catch_up]].concat()
            }
            // A round takes up to two intervals, and the winner extends the old lease by one.
            Check::PdFailover => vec![
                (
                    2 * ELECTION_ROUNDS + 1,
                    self.pd_election_ms.unwrap_or(3_000),
                    "PD's election interval",
                ),
                (2, self.pd_lease_ms, "PD's lease"),
            ],
            Check::Throughput | Check::Latency => Vec::new(),
            Check::Locks | Check::Requests => [&failover[..], &[catch_up]].concat(),
            Check::Busy => vec![(2, self.store_heartbeat_ms, "store heartbeat"), catch_up],
            Check::SelfRepair => {
                let down = (1, self.store_down_ms.max(self.peer_down_ms), "until a store is down");
                [&failover[..], &[down, heartbeats, catch_up]].concat()
            }
            Check::Timestamps => vec![(ELECTION_ROUNDS, self.pd_lease_ms, "PD's lease")],
            Check::SafeTs => {
                [&failover[..], &[(3, self.advance_ts_ms, "advance interval"), catch_up]].concat()
            }
            Check::Gc => vec![(3, SAFE_POINT_POLL_MS, "poll of the safe point")],
        };
        terms.extend(needs_snapshot.then_some(catch_up));
        terms.extend(self.dns_cache_ms.map(|ms| (1, ms, "for DNS caches")));
        terms.push((1, MARGIN_MS, "margin"));
        terms.retain(|(_, ms, _)| *ms > 0);
        let words = terms.iter().map(|(times, ms, name)| match times {
            1 => format!("{} {name}", seconds(*ms)),
            _ => format!("{times} × {} {name}", seconds(*ms)),
        });
        Bound {
            ms: terms.iter().map(|(times, ms, _)| times * ms.min(&TIMER_MS_MAX)).sum(),
            derivation: words.collect::<Vec<_>>().join(" + "),
        }
    }
}

/// Parses a duration of TiKV or PD, such as `1m30s`.
fn duration_ms(text: &str) -> Option<u64> {
    Some((text::units::duration(text)?.as_millis() as u64).min(TIMER_MS_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_lease_that_was_seen_to_outlast_an_election_timeout_is_warned_of() {
        let store = |addr: &str, ticks: u64, lease: &str| {
            serde_json::json!({ "server": { "addr": addr }, "raftstore": {
                "raft-base-tick-interval": "100ms",
                "raft-election-timeout-ticks": ticks,
                "raft-store-max-leader-lease": lease,
            }})
        };
        let beside =
            |other| Timing::read(&[store("a:1", 10, "900ms"), other], &Value::Null).lease_warning();
        let warning = beside(store("b:2", 100, "9s")).expect("a warning");
        assert!(["b:2", "lease of 9 s", "timeout of 1 s"].iter().all(|it| warning.contains(it)));
        assert_eq!(beside(store("b:2", 100, "900ms")), None);
        assert_eq!(beside(Value::Null), None);
    }
}
