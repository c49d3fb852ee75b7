//! Every shipped client program correctly executes each operation and argument that it declares.

use super::stock_clients::shipped_programs;
use crate::place::{cluster::Cluster, until};
use serde_json::{Value, json};
use std::{
    io::{BufRead, BufReader, Write},
    process::{Child, Command, Stdio},
};

struct Program<'a> {
    command: &'a str,
    process: Child,
    declared: Value,
}

impl<'a> Program<'a> {
    fn start(command: &'a str, pd: &str, atomic: bool) -> Self {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("exec {command}")]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut program =
            Self { command, process: shell.spawn().expect("a shell"), declared: Value::Null };
        program.declared = program.ask(&json!({
            "protocol": 1, "pd": [pd], "atomic": atomic, "timeout_ms": 30_000, "tls": null,
            "api_version": 1, "keyspace": null,
        }));
        assert!(program.has("operations", "get"), "{command}: {}", program.declared);
        program
    }

    fn has(&self, list: &str, name: &str) -> bool {
        self.declared[list].as_array().is_some_and(|it| it.contains(&name.into()))
    }

    fn ask(&mut self, request: &Value) -> Value {
        writeln!(self.process.stdin.as_mut().expect("piped"), "{request}").expect(self.command);
        let line = BufReader::new(self.process.stdout.as_mut().expect("piped")).lines().next();
        serde_json::from_str(&line.and_then(Result::ok).expect(self.command)).expect(self.command)
    }

    fn call(&mut self, f: &str, key: Option<&str>, value: &Value) -> Value {
        let response = self.ask(&json!({ "type": "invoke", "f": f, "key": key, "value": value }));
        assert_eq!(response["type"], "ok", "{}: {f} {value}: {response}", self.command);
        response["value"].clone()
    }

    fn expect(&mut self, f: &str, key: Option<&str>, value: &Value, expected: &Value) {
        assert_eq!(self.call(f, key, value), *expected, "{}: {f} {value}", self.command);
    }

    /// Scans `[b, e)` in every declared way. Each value equals its key.
    fn expect_scans(&mut self, present: &[&str]) {
        for choice in 0..8 {
            let [reverse, key_only, is_short] = [1, 2, 4].map(|bit| choice & bit != 0);
            if reverse && !self.has("arguments", "reverse")
                || key_only && !self.has("arguments", "key_only")
            {
                continue;
            }
            let (mut keys, limit) = (present.to_vec(), if is_short { 2 } else { 10_240 });
            if reverse {
                keys.reverse();
            }
            let found = keys
                .iter()
                .take(limit)
                .map(|it| if key_only { json!(it) } else { json!([it, it]) });
            let scan = json!({
                "start": "b", "end": "e", "limit": limit, "reverse": reverse, "key_only": key_only,
            });
            self.expect("scan", None, &scan, &found.collect());
        }
    }
}

impl Drop for Program<'_> {
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

#[test]
#[ignore = "needs Python, Go, Java and their registries"]
fn shipped_programs_do_what_they_declare() {
    let (commands, null) = (shipped_programs(), &Value::Null);
    let cluster = Cluster::up("--kv 3 --enable-ttl");
    for command in &commands {
        let mut it = Program::start(command, &cluster.pd, false);
        it.call("put", Some("a"), &json!("a"));
        it.expect("get", Some("a"), null, &json!("a"));
        it.call("batch-put", None, &json!(["b", "c", "d", "e"].map(|key| [key, key])));
        it.expect_scans(&["b", "c", "d"]);
        it.call("delete", Some("b"), null);
        it.call("batch-delete", None, &json!(["a", "c"]));
        it.call("delete-range", None, &json!({ "start": "d", "end": "e" }));
        it.expect_scans(&[]);
        it.expect("batch-get", None, &json!(["a", "e"]), &json!([["a", null], ["e", "e"]]));
        if it.has("operations", "put-ttl") {
            it.call("put", Some("d"), &json!({ "put": "d", "ttl_s": 1_u64 << 63 }));
            it.call("put", Some("e"), &json!({ "put": "e", "ttl_s": 1 }));
            let it = std::cell::RefCell::new(&mut it);
            until("the value expires", || it.borrow_mut().call("get", Some("e"), null).as_null());
            it.borrow_mut().expect("get", Some("d"), null, &json!("d"));
        }
        if it.has("operations", "cas") {
            let mut it = Program::start(command, &cluster.pd, true);
            for (expected, previous) in [(None, None), (None, Some("1")), (Some("1"), Some("1"))] {
                let response = json!({ "swapped": expected == previous, "previous": previous });
                it.expect(
                    "cas",
                    Some("a"),
                    &json!({ "expected": expected, "new": "1" }),
                    &response,
                );
            }
        }
    }
}
