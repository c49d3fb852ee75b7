use super::*;
use crate::config::Config;
use serde_json::{Value, json};

fn drawn() -> Plan {
    let mut config = Config { seed: 7, ..Config::default() };
    config.nemesis.faults = vec!["mix".into()];
    Plan::draw(config).expect("can be drawn")
}

/// Parses the drawn plan with one value replaced or added.
fn edited(pointer: &str, value: Value) -> Result<Plan, String> {
    let mut file = json!(drawn());
    let (parent, name) = pointer.rsplit_once('/').expect("a pointer");
    file.pointer_mut(parent).expect("it is there")[name] = value;
    Plan::parse(file.to_string().as_bytes())
}

#[test]
fn a_plan_is_the_same_after_it_was_written_and_read_and_has_a_line_for_each_fault() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let plan = drawn();
    let text = String::from_utf8(plan.to_json().expect("JSON")).expect("UTF-8");
    std::fs::write(file.path(), &text).expect("written");
    assert_eq!(Plan::read(file.path()).expect("read"), plan);
    let lines = text.lines().filter(|line| line.starts_with("    {\"begin-ms\":"));
    assert_eq!(lines.count(), plan.faults.len());
}

#[test]
fn a_command_for_another_client_is_blamed_on_the_field_client() {
    let error = edited("/config/workload/client-command", json!("python3 worker.py"));
    assert!(error.expect_err("unused").starts_with("config.workload.client: "));
    let error = edited("/config/workload/client", json!("command")).expect_err("no command");
    assert!(error.contains("--client-command is missing"), "{error}");
}

#[test]
fn a_plan_with_an_impossible_raw_error_opens_but_cannot_be_run() {
    let stored = include_bytes!("../../../../docs/plans/tikv-client-repeats-writes.json");
    let mut plan: Value = serde_json::from_slice(stored).expect("JSON");
    plan["kind"]["raw-sequences"]["sequences"][0]["steps"] =
        json!([{"step": "put", "bytes": 8, "errors": {"fates": [{"fails-late": "not-leader"}]}}]);
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), plan.to_string()).expect("written");
    Plan::read(file.path()).expect("its run must open");
    let error = Plan::named(file.path()).expect_err("impossible").to_string();
    assert!(error.contains("steps[0]: no correct store gives a RawPut"), "{error}");
}

/// To change what a flag defaults to, edit `config/defaults.rs`. Stored plans rely on these values.
#[test]
fn an_omitted_field_keeps_its_meaning() {
    let published = include_bytes!("../../../../docs/plans/foreign-rollback.json");
    let Config { cluster, workload, .. } = Plan::parse(published).expect("a plan").config;
    let of_cluster =
        json!([cluster.pds, cluster.api_version, cluster.network, cluster.disk_faults]);
    assert_eq!(of_cluster, json!([1, crate::config::ApiVersion::V1, "auto", "auto"]));
    assert_eq!(json!([workload.replica_read, workload.transport]), json!(["leader", "unary"]));
    let transactions =
        json!({"mode": "both", "async-commit": false, "one-pc": false, "length-max": 4});
    assert_eq!(json!(workload.transactions), transactions);
}

#[test]
fn the_schema_in_the_documentation_is_that_of_this_version() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/plan.schema.json");
    let written = std::fs::read_to_string(&path).unwrap_or_default();
    let schema = Plan::json_schema().expect("written");
    assert!(written == schema, "write it again: jepsen-tikv plan schema > docs/plan.schema.json");
}

#[test]
fn what_is_no_plan_is_rejected() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    for text in ["", "{}", "[1]", r#"{"format":"jepsen-tikv history","version":1}"#] {
        std::fs::write(file.path(), text).expect("written");
        let error = Plan::read(file.path()).expect_err("rejected");
        assert!(matches!(error, PlanError::Malformed(..)));
    }
    let absent = Plan::read(Path::new("/no/such/plan.json")).expect_err("rejected");
    assert!(matches!(absent, PlanError::Unreadable(..)));
}

#[test]
fn a_schema_and_a_byte_order_mark_are_ignored() {
    assert_eq!(edited("/$schema", json!("plan.schema.json")), Ok(drawn()));
    let marked = format!("\u{feff}{}", json!(drawn()));
    assert_eq!(Plan::parse(marked.as_bytes()), Ok(drawn()));
    let wide: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(Plan::parse(&wide), Ok(drawn()));
}

#[test]
fn a_wrong_field_is_rejected_with_its_path_and_the_reason() {
    let only = |mut fault: Value| {
        fault["begin-ms"] = json!(0);
        json!([fault])
    };
    for (pointer, value, expected) in [
        ("/config/cluster/stores", json!("six"), "config.cluster.stores: invalid type"),
        ("/config/cluster/stores", json!(0), "config.cluster.stores: --stores is 0"),
        ("/config/cluster/stoers", json!(6), "config.cluster.stoers: unknown field"),
        ("/config/workload/keys", json!(-1), "config.workload.keys: invalid value"),
        ("/config/workload/name", json!("chess"), "config.workload.name: unknown variant"),
        ("/config/nemesis/faults", json!(["quake"]), "config.nemesis.faults: "),
        ("/config/time-ms", json!(0), "config.time-ms: --time is 0"),
        ("/config/time-ms", json!(u64::MAX), "config.time-ms: --time-ms "),
        ("/config/time-ms", json!(1), "faults[0].begin-ms: 1500 is not before the run's end"),
        ("/config/target/pd", json!("x"), "config.target.pd: "),
        ("/kind", json!("chess"), "kind: unknown variant"),
        ("/kind", json!({"raft-faults": {"episode": []}}), "kind.raft-faults.episode: unknown"),
        ("/faults/0/begin-ms", json!(59_000), "faults[1].begin-ms: "),
        ("/faults/0/fault", json!("quake"), "faults[0]: unknown nemesis \"quake\""),
        ("/faults/0/lenght", json!(1), "faults[0].lenght: unknown field"),
        (
            "/faults",
            only(json!({"fault": "kill-one", "length-ms": u64::MAX})),
            "faults[0].length-ms",
        ),
        ("/faults", only(json!({"fault": "replicas", "with": {"to": 7}})), "faults[0].with.to: "),
        ("/faults", only(json!({"fault": "churn", "length-ms": 1})), "faults[0].fault: "),
        ("/schedule", json!([]), "schedule: unknown field"),
        ("/version", json!(3), "version is 3, but this program reads 1 to 2"),
        ("/format", json!("jepsen-tikv history"), "format is \"jepsen-tikv history\""),
    ] {
        let reason = edited(pointer, value).expect_err(expected);
        assert!(reason.starts_with(expected), "{pointer}: {reason}");
    }
}

#[test]
fn an_aimed_fault_of_the_list_is_requested_and_checked_like_one_of_the_flags() {
    let only = |name| json!([{"begin-ms": 0, "fault": name, "length-ms": 1}]);
    let plan = edited("/faults", only("kill@store-2")).expect("a plan");
    assert_eq!(plan.config.nemesis.faults, ["mix", "kill@store-2"]);
    let absent = edited("/faults", only("kill@store-7")).expect_err("six stores");
    assert!(absent.contains("kill@store-7 cannot be used here"), "{absent}");
}
