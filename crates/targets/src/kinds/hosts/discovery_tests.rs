//! Tests: hosts, zones and offline stores are found through a mock ssh and a mock PD.

use super::{Hosts, apply_access, check};
use plan::config::{Access, AttachConfig};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::TcpListener,
};

/// `a.example` is another name of the host `a`, `gone` is unreachable, and port 9 has no server.
const SSH: &str = r#"
until [ "$1" = -- ]; do shift; done
[ "$2" != gone ] && [ "$3" = sh ] || exit 255
case $(grep '^main ') in
*host_identity) echo "host ${2%.example}" ;;
*'inspect 9 '*) exit 1 ;;
esac"#;

/// A target from the fields of its servers, which all have their addresses on loopback.
fn target(pd: &str, stores: &[&str]) -> (TempDir, AttachConfig) {
    let server = |fields: &&str| format!("- {{host: 127.0.0.1, {fields}}}\n");
    let stores: String = stores.iter().map(server).collect();
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("topology.yaml");
    std::fs::write(&file, format!("pd_servers:\n{}tikv_servers:\n{stores}", server(&pd)))
        .expect("written");
    let ssh = directory.path().join("ssh");
    std::fs::write(&ssh, SSH).expect("written");
    let ssh_command = format!("sh {}", ssh.display()).into();
    let mut attach = AttachConfig { ssh_command, ..AttachConfig::local("") };
    apply_access(&mut attach, Access::Topology(file)).expect("valid");
    (directory, attach)
}

/// Starts a PD that has one response for its members, stores and settings. Returns its port.
async fn mock_pd(stores: Vec<Value>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("an address");
    let member = json!({"name": "pd", "member_id": 1, "client_urls": [address]});
    let body = json!({"header": {"cluster_id": 1}, "members": [member], "stores": stores,
                      "replication": {"location-labels": "site,host"}});
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let _ = BufReader::new(&mut stream).read_line(&mut String::new()).await;
            let response = format!("HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n{body}");
            let _ = stream.write_all(response.as_bytes()).await;
        }
    });
    address.port()
}

fn store(port: u16, state: &str, site: &str) -> Value {
    json!({"store": {"id": port, "address": format!("127.0.0.1:{port}"), "state_name": state,
                     "labels": [{"key": "SITE", "value": site}]},
           "status": {"region_count": 1}})
}

/// The hosts that `target-check` lists, each with its number of failures.
fn checked(stores: &[&str]) -> String {
    let (_directory, attach) = target("manage_host: a", stores);
    let hosts = check(&attach).expect("checked").into_iter();
    hosts.map(|it| format!("{}:{}", it.host, it.failures.len())).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_host_with_two_names_counts_once() {
    assert_eq!(checked(&["port: 1, manage_host: a.example", "port: 2, manage_host: b"]), "a:0 b:0");
}

#[test]
fn a_missing_store_fails_the_check_unless_it_is_marked_offline() {
    for (store, hosts) in [
        ("manage_host: gone", "a:0 gone:1"),
        ("manage_host: gone, offline: true", "a:0"),
        ("manage_host: a, port: 9", "a:1"),
        ("manage_host: a, port: 9, offline: true", "a:0"),
        ("manage_host: b, offline: true", "a:0 b:0"),
    ] {
        assert_eq!(checked(&[store]), hosts, "{store}");
    }
}

#[tokio::test]
async fn pd_on_a_host_of_its_own_is_in_the_zone_of_its_label() {
    let port = mock_pd(vec![store(1, "Up", "East"), store(2, "Up", "west")]).await;
    let (_directory, attach) = target(
        &format!("manage_host: p, client_port: {port}, config: {{labels: {{site: east}}}}"),
        &["manage_host: a, port: 1", "manage_host: b, port: 2, config: {server.labels.site: old}"],
    );
    let hosts = Hosts::find(&attach, None).await.expect("found");
    let zones: Vec<_> = hosts.servers.iter().map(|it| it.zone.as_deref()).collect();
    assert_eq!(zones, ["east", "east", "west"].map(Some));
}

#[tokio::test]
async fn the_host_of_a_leaving_store_is_needed_only_while_the_store_runs() {
    let socket = tokio::net::TcpSocket::new_v4().expect("a socket");
    socket.bind(([127, 0, 0, 1], 0).into()).expect("a port");
    let leaving = socket.local_addr().expect("an address").port();
    let port = mock_pd(vec![store(1, "Up", "a"), store(leaving, "Offline", "b")]).await;
    let (_directory, attach) = target(
        &format!("manage_host: a, client_port: {port}"),
        &["manage_host: a, port: 1", &format!("manage_host: gone, port: {leaving}, offline: true")],
    );
    assert_eq!(Hosts::find(&attach, None).await.expect("found").servers.len(), 2);
    let _listener = socket.listen(1).expect("it listens");
    let error = Hosts::find(&attach, None).await.expect_err("unreachable").to_string();
    assert!(error.contains("gone: "), "{error}");
}
