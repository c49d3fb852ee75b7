//! Tests: a deleted pod whose successor exits once and then serves, with a mock kubectl.

use super::{kubelet::Kubelet, pod_inspection, server::Server};
use crate::remote::kubernetes::tests::{cluster, pod};
use histories::fault::ExitKind;
use nemesis::NetworkPlace;
use serde_json::json;
use std::{
    fs,
    net::TcpListener,
    sync::{Arc, mpsc},
    time::Duration,
};

/// The new container prints only after the first look at its log.
const KUBECTL: &str = r#"case "$*" in
get*) if [ -s errors ]; then sed -i 1d errors; exit 1; fi; cat pods ;;
delete*) mv new-pods pods ;;
logs*--previous) [ -e new-pods ] || { [ -e asked ] && cat log; touch asked; } ;;
esac"#;
const DNS_TIMEOUT: &str = "waiting for pd cluster ready timeout";
const FATAL: &str = r#"[2026/01/01 00:00:00.000 +00:00] [FATAL] [main.go:1] ["bad data"]"#;

/// Returns whether the start succeeds, and the exits, if the first new container prints this.
fn restarted(output: &[&str]) -> (bool, Vec<ExitKind>) {
    restarted_despite(0, output)
}

fn restarted_despite(api_errors: usize, output: &[&str]) -> (bool, Vec<ExitKind>) {
    let directory = tempfile::tempdir().expect("a directory");
    let write = |name, text: String| fs::write(directory.path().join(name), text).expect("written");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");
    let old =
        pod("pd", "StatefulSet", &json!([{"name": "client", "containerPort": address.port()}]));
    let mut new = old.0.clone();
    new["metadata"]["uid"] = "second".into();
    new["status"] = json!({"podIPs": [{"ip": "127.0.0.1"}], "containerStatuses": [{
        "name": "pd", "containerID": "containerd://serving", "state": {"running": {}},
        "lastState": {"terminated": {"containerID": "containerd://failed", "exitCode": 1}}}]});
    write("pods", json!({"items": [old.0]}).to_string());
    write("new-pods", json!({"items": [new]}).to_string());
    write("log", output.iter().flat_map(|it| ["2026-01-01T00:00:00Z ", it, "\n"]).collect());

    let mut cluster = cluster(&format!("cd '{}' && {KUBECTL}", directory.path().display()));
    cluster.why_no_agents = Some("no agents".into());
    let cluster = Arc::new(cluster);
    let kubelet = Arc::new(Kubelet::new(Arc::clone(&cluster), &old));
    let mut inspected = pod_inspection::inspect(&cluster, &old, kubelet).expect("a server");
    inspected.instance.address = address.to_string();
    let server = Server::new((NetworkPlace::Member(1), "p-0".into()), inspected);
    server.keep_logs_in(directory.path(), &crate::redaction::tests::own_keys());
    server.delete_pod().expect("deleted");
    write("errors", "error\n".repeat(api_errors));
    cluster.forget_pods();
    if api_errors > 0 {
        // The first look at the log is among the calls that fail.
        write("asked", String::new());
    }

    let (sender, result) = mpsc::channel();
    let start = move || _ = sender.send((server.start().is_ok(), server.take_exits()));
    std::thread::Builder::new().spawn(start).expect("a thread");
    let (has_started, exits) = result.recv_timeout(Duration::from_mins(3)).expect("no deadlock");
    (
        has_started,
        exits.into_iter().map(|it| it.exit.expect("a diagnosis").diagnosis.kind).collect(),
    )
}

#[test]
fn a_server_that_exits_while_it_restarts_is_reported() {
    assert_eq!(restarted(&[FATAL]), (false, vec![ExitKind::FailedRestart]));
    assert_eq!(restarted(&[]), (false, vec![ExitKind::Unexplained]));
}

#[test]
fn the_exit_of_a_start_script_is_not_the_servers() {
    assert_eq!(restarted(&[DNS_TIMEOUT]), (true, vec![]));
    assert_eq!(restarted(&[DNS_TIMEOUT, FATAL]), (false, vec![ExitKind::FailedRestart]));
}

#[test]
fn a_brief_api_error_does_not_fail_a_restart() {
    assert_eq!(restarted_despite(3, &[DNS_TIMEOUT]), (true, vec![]));
}
