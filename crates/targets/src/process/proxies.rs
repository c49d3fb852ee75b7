//! Keeps the traffic of a started program to the cluster away from the user's HTTP proxy.
//!
//! gRPC's C core, which TiKV uses, sends even loopback traffic to the first that is set of
//! `grpc_proxy`, `https_proxy` and `http_proxy`. An empty `grpc_proxy` turns that off. Other
//! libraries read their exceptions from `no_proxy` or `NO_PROXY`.

#![expect(clippy::disallowed_methods, reason = "real processes are not simulated")]

use std::process::Command;

const PROXIES: [&str; 4] = ["http_proxy", "https_proxy", "all_proxy", "grpc_proxy"];
/// Loopback, and the addresses of our network namespaces.
const LOCAL: [&str; 4] = ["127.0.0.1", "localhost", "::1", "198.19.0.0/16"];

/// Exempts this machine and these `host:port` addresses. The program, or a wrapper around it, can
/// still download through the proxy.
pub fn bypass(command: &mut Command, addresses: &[String]) {
    command.envs(exemptions(|name| std::env::var(name).ok(), addresses));
}

/// Removes every proxy, for a network namespace, from which only the cluster can be reached.
pub fn remove(command: &mut Command) {
    for name in names() {
        command.env_remove(name);
    }
}

fn names() -> impl Iterator<Item = String> {
    PROXIES.into_iter().flat_map(|name| [name.to_owned(), name.to_uppercase()])
}

fn exemptions(
    environment: impl Fn(&str) -> Option<String>,
    addresses: &[String],
) -> Vec<(&'static str, String)> {
    let value = |name: &str| environment(name).filter(|it| !it.is_empty());
    if names().all(|name| value(&name).is_none()) {
        return Vec::new();
    }
    let mut hosts = LOCAL.to_vec();
    for address in addresses {
        let bare = address.rsplit_once("://").map_or(&**address, |it| it.1);
        let host = bare.rsplit_once(':').map_or(bare, |it| it.0).trim_matches(['[', ']']);
        if !hosts.contains(&host) {
            hosts.push(host);
        }
    }
    let list = |name, other| match value(name).or_else(|| value(other)) {
        // Some libraries accept the wildcard only on its own.
        Some(given) if given == "*" => (name, given),
        Some(given) => (name, format!("{given},{}", hosts.join(","))),
        None => (name, hosts.join(",")),
    };
    vec![("grpc_proxy", String::new()), list("no_proxy", "NO_PROXY"), list("NO_PROXY", "no_proxy")]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_proxy_adds_the_cluster_to_the_users_exceptions() {
        assert_eq!(exemptions(|_| None, &[]), []);
        let addresses = ["https://pd:2379", "[fd00::1]:20160", "pd:20160"].map(str::to_owned);
        let list = format!("corp,{},pd,fd00::1", LOCAL.join(","));
        for proxy in names() {
            let given = |name: &str| [&proxy, "NO_PROXY"].contains(&name).then(|| "corp".into());
            let expected = [("grpc_proxy", ""), ("no_proxy", &list), ("NO_PROXY", &list)];
            assert_eq!(exemptions(given, &addresses), expected.map(|it| (it.0, it.1.to_owned())));
        }
    }
}
