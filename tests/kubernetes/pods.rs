//! Our pods on ordinary clusters: other images, full nodes, and the user's overrides.

use super::{Mock, TEST};
use serde_json::{Value, json};

#[test]
fn an_image_of_another_version_gets_a_warning() {
    let mock = Mock::new("echo ran");
    mock.assert_run(TEST, 0, "ran");
    assert!(!mock.0.said().contains("warning"), "{}", mock.0.said());
    mock.write("version", "jepsen-tikv 0.1.0\n");
    mock.assert_run(TEST, 0, "the image jepsen-tikv has jepsen-tikv 0.1.0, but this is ");
}

#[test]
fn a_pod_that_does_not_start_is_explained_by_its_log() {
    let mock = Mock::new("");
    mock.write("container", r#""state": {"terminated": {"reason": "Error"}}"#);
    for (log, words) in [
        ("exec /usr/bin/sh: exec format error", "is for another CPU than the node node"),
        ("one\ntwo", "did not start: Error; its log ends with: one; two"),
    ] {
        mock.write("log", log);
        mock.assert_run(TEST, 74, words);
    }
}

#[test]
fn an_agent_for_which_its_node_has_no_room_returns_without_requests() {
    let mock = Mock::new("echo ran");
    mock.write("full", "");
    mock.assert_run(&format!("{TEST} --allow-faults"), 0, "ran");
    assert!(mock.read("applied").contains(r#""cpu":"0""#), "{}", mock.read("applied"));
}

#[test]
fn overrides_reach_the_testers_pod_and_their_labels_the_agents() {
    let mock = Mock::new("cp ../job ../seen");
    let overrides = json!({"metadata": {"labels": {"team": "db", "jepsen-tikv/cluster": "x"}},
                           "spec": {"nodeSelector": {"pool": "tools"}}});
    mock.assert_run(&format!("{TEST} --allow-faults --pod-overrides {overrides}"), 0, "");
    let [job, agents] =
        ["seen", "applied"].map(|it| serde_json::from_str::<Value>(&mock.read(it)).expect(it));
    let pods = [&job["spec"]["template"], &agents["items"][0]];
    let labels = json!({"jepsen-tikv/cluster": "basic", "team": "db"});
    assert_eq!(pods.map(|it| &it["metadata"]["labels"]), [&labels; 2]);
    assert_eq!(pods.map(|it| it["spec"]["nodeSelector"]["pool"].as_str()), [Some("tools"), None]);
    mock.assert_run(&format!("{TEST} --pod-overrides pool=tools"), 64, "use JSON such as");
}
