//! The nftables rules of a network fault. Pure.
//!
//! Every rule names the address and port of a server, so ssh and other services never match. Where
//! the host supports it, a rule also names the cgroup of the socket, so that it applies to one
//! server and not to its neighbours or to clients on the same host. Only a socket's own host knows
//! its cgroup, so a connection is always filtered on the host that opened it.

use nemesis::{Disturbance, NetworkPlace, Scope};
use std::net::SocketAddr;

/// A fault in force.
#[derive(Debug, Clone)]
pub struct Active {
    pub what: Disturbance,
    /// The links of an aimed fault.
    pub scope: Option<Scope>,
}

/// A server, as rules see it.
#[derive(Debug, Clone, Copy)]
pub struct Peer<'a> {
    pub place: NetworkPlace,
    pub addresses: &'a [SocketAddr],
}

/// The table of one fault, without rules.
pub fn definition(table: &str) -> String {
    let chain = |hook| format!("chain {hook} {{ type filter hook {hook} priority -10; }}");
    let (input, output) = (chain("input"), chain("output"));
    format!("table inet {table} {{\ncounter dropped {{ packets 0 bytes 0 }}\n{input}\n{output}\n}}")
}

/// The rules for the connections that the server at `own` opens. `sockets` matches its sockets, or
/// is empty.
pub fn of_server(
    (table, Active { what, scope }): (&str, &Active),
    (own, sockets): (NetworkPlace, &str),
    peers: &[Peer<'_>],
) -> String {
    let condition = match what {
        Disturbance::Lose { lost_per_mille, .. } => {
            format!("numgen random mod 1000 < {lost_per_mille}")
        }
        Disturbance::SlowNetwork { kib_per_s } => {
            format!("limit rate over {kib_per_s} kbytes/second")
        }
        _ => String::new(),
    };
    let has = |places: &[NetworkPlace], server| places.iter().any(|it| covers(*it, server));
    let is_hit = |from, to| match (what, scope) {
        (Disturbance::Cut(cuts), _) => cuts.iter().any(|it| covers(it.0, from) && covers(it.1, to)),
        // The victim filters all of its connections, also those that others opened.
        (_, Some(it)) if it.reaches_clients => has(&it.victims, own),
        (_, Some(it)) => {
            from != to
                && [(from, to), (to, from)]
                    .iter()
                    .any(|(a, b)| has(&it.victims, *a) && has(&it.others, *b))
        }
        (_, None) => {
            to != own && matches!((from, to), (NetworkPlace::Store(_), NetworkPlace::Store(_)))
        }
    };
    let mut rules = Vec::new();
    for peer in peers.iter().filter(|it| it.place != own || scope.is_some()) {
        let is_own = peer.place == own;
        let ways = [("output", own, peer.place), ("input", peer.place, own)];
        for (chain, ..) in ways.into_iter().filter(|(_, from, to)| is_hit(*from, *to)) {
            let end = if (chain == "output") == is_own { 's' } else { 'd' };
            rules.extend(peer.addresses.iter().map(|address| {
                let (ip, port) = (address.ip(), address.port());
                let family = if ip.is_ipv4() { "ip" } else { "ip6" };
                let words: [&str; _] = [
                    &format!("add rule inet {table} {chain}"),
                    &format!("{family} {end}addr {ip} tcp {end}port {port}"),
                    if is_own { "" } else { sockets },
                    &condition,
                    "counter name dropped drop",
                ];
                words.into_iter().filter(|it| !it.is_empty()).collect::<Vec<_>>().join(" ")
            }));
        }
    }
    rules.join("\n")
}

/// Returns true if a place of a fault stands for a server. `Pd` stands for every member.
pub fn covers(place: NetworkPlace, server: NetworkPlace) -> bool {
    place == server || place == NetworkPlace::Pd && matches!(server, NetworkPlace::Member(_))
}

#[cfg(test)]
mod tests {
    use super::*;
    use NetworkPlace::{Member, Pd, Store};

    fn rules(what: &Disturbance, own: NetworkPlace) -> String {
        aimed(&Active { what: what.clone(), scope: None }, own)
    }

    fn aimed(what: &Active, own: NetworkPlace) -> String {
        let addresses = ["10.0.0.1:2379", "10.0.0.1:20160", "[fd00::2]:20161"];
        let addresses = addresses.map(|it| [it.parse().expect("an address")]);
        let peers = [Member(1), Store(1), Store(2)].into_iter().zip(&addresses);
        let peers: Vec<_> = peers.map(|(place, addresses)| Peer { place, addresses }).collect();
        of_server(("t", what), (own, "OWN"), &peers)
            .replace("add rule inet t ", "")
            .replace(" counter name dropped drop", "")
    }

    #[test]
    fn a_cut_is_filtered_in_one_direction_where_each_connection_was_opened() {
        let cut = Disturbance::Cut(vec![(Store(1), Pd)]);
        assert_eq!(rules(&cut, Store(1)), "output ip daddr 10.0.0.1 tcp dport 2379 OWN");
        assert_eq!(rules(&cut, Member(1)), "input ip saddr 10.0.0.1 tcp sport 20160 OWN");
        assert_eq!(rules(&cut, Store(2)), "");
    }

    #[test]
    fn an_aimed_fault_filters_each_direction_of_its_connections_once() {
        let mut scope = nemesis::Scope::default();
        (scope.victims, scope.others) = (vec![Store(1)], vec![Pd]);
        for (reaches_clients, expected) in [(false, [2, 2, 0]), (true, [0, 6, 0])] {
            scope.reaches_clients = reaches_clients;
            let slow = Active {
                what: Disturbance::SlowNetwork { kib_per_s: 8 },
                scope: Some(scope.clone()),
            };
            let rules = [Member(1), Store(1), Store(2)].map(|it| aimed(&slow, it));
            assert_eq!(
                rules[1].contains("input ip daddr 10.0.0.1 tcp dport 20160 limit"),
                reaches_clients
            );
            assert_eq!(rules.map(|it| it.lines().count()), expected);
        }
    }

    #[test]
    fn only_links_between_stores_are_slow() {
        let slow = Disturbance::SlowNetwork { kib_per_s: 8 };
        let rule = "output ip6 daddr fd00::2 tcp dport 20161 OWN limit rate over 8 kbytes/second";
        assert_eq!((&*rules(&slow, Store(1)), &*rules(&slow, Member(1))), (rule, ""));
    }
}
