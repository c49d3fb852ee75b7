//! Programs in memory and in virtual time: what they declare, and how they exit or hang.

use std::path::PathBuf;

use super::*;
use crate::ChildProcess;
use crate::process::launch::Program;
use proto::kvrpcpb::ApiVersion;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, duplex},
    sync::watch,
    time::sleep,
};

const SECOND: Duration = Duration::from_secs(1);
const PLAIN: &str = r#"{"protocol":1}"#;

/// Tells a program whether it may run.
struct Child(watch::Sender<bool>);

impl ChildProcess for Child {
    fn id(&self) -> u32 {
        0
    }

    fn status(&self) -> Option<std::process::ExitStatus> {
        None
    }

    fn pause(&self) {
        self.0.send_replace(false);
    }

    fn resume(&self) {
        self.0.send_replace(true);
    }
}

/// A program that does what the key of each request says.
fn program(handshake: &'static str) -> ProgramClient {
    let start = move || {
        let ((requests, stdin), (mut stdout, replies)) = (duplex(4096), duplex(4096));
        let (child, mut runs) = watch::channel(true);
        tokio::spawn(async move {
            let mut lines = BufReader::new(stdin).lines();
            while let Ok(Some(line)) = lines.next_line().await {
                let request: serde_json::Value = serde_json::from_str(&line).expect("JSON");
                match request["key"].as_str() {
                    Some("exit") => return,
                    Some("hang") => std::future::pending().await,
                    Some("slow") => sleep(SECOND * 9).await,
                    _ => {}
                }
                _ = runs.wait_for(|runs| *runs).await;
                let response =
                    if request["f"].is_null() { handshake } else { r#"{"type":"fail"}"# };
                _ = stdout.write_all(format!("{response}\n").as_bytes()).await;
            }
        });
        Ok(Program {
            requests: Box::new(requests),
            replies: Box::new(replies),
            process: Box::new(Box::new(Child(child)) as Box<dyn ChildProcess>),
        })
    };
    let options = ProgramOptions {
        pd_endpoints: Vec::new(),
        atomic: false,
        op_timeout: SECOND,
        security: None,
        api_version: ApiVersion::V1,
        log: PathBuf::new(),
    };
    ProgramClient::new(Arc::new(start), &options)
}

#[tokio::test(start_paused = true)]
async fn a_program_supports_what_it_declares() {
    let declaring =
        r#"{"protocol":1,"operations":["get","put","scan","x"],"arguments":["reverse"]}"#;
    for (handshake, expected) in
        [(PLAIN, [true, true, false, false]), (declaring, [true, false, true, false])]
    {
        let client = program(handshake);
        client.prepare(3).await.expect("it starts");
        assert_eq!(
            ["scan", "put-ttl", "reverse", "key_only"].map(|it| client.supports(it)),
            expected
        );
        assert_eq!(client.take_instances().len(), 3);
    }
    for unusable in [r#"{"protocol":1,"operations":["get"]}"#, r#"{"protocol":1,"arguments":7}"#] {
        program(unusable).prepare(1).await.expect_err(unusable);
    }
}

#[tokio::test(start_paused = true)]
async fn exits_and_hangs_are_noticed_but_late_responses_and_our_kills_are_not() {
    let get = |key: &str| Operation::Get { key: key.into() };
    let delete = |key: &str| Operation::Delete { key: key.into() };
    // The overdue processes are counted before and after the paused ones are resumed.
    for (operations, exits, overdue) in [
        (vec![get("exit"), delete("exit")], 2, [0, 0]),
        (vec![get("slow"), delete("slow")], 0, [1, 0]),
        (vec![get("hang"); 9], 0, [8, 8]),
        (vec![delete("hang")], 0, [1, 1]),
        (vec![get("fail"), delete("slow")], 0, [0, 0]),
        (vec![get("fail"), delete("hang")], 0, [1, 1]),
    ] {
        let client = program(PLAIN);
        for operation in &operations {
            client.execute(operation, SECOND).await;
        }
        sleep(SECOND * 20).await;
        let supervisor = client.supervisor().expect("a program has one");
        let paused = supervisor.overdue().len();
        supervisor.resume_overdue();
        sleep(SECOND).await;
        assert_eq!([paused, supervisor.overdue().len()], overdue, "{operations:?}");
        supervisor.kill_overdue();
        sleep(SECOND * 20).await;
        let counted: u64 = supervisor.exits().iter().map(|it| it.count).sum();
        assert_eq!((counted, supervisor.overdue().len()), (exits, 0), "{operations:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_refusal_is_shortened() {
    let refusal = format!(r#"{{"error":"{}"}}"#, "é".repeat(100_000));
    let error = program(refusal.leak()).prepare(1).await.expect_err("it refuses");
    assert!(error.contains("éé…") && error.chars().count() < 1_200, "{}", error.len());
}
