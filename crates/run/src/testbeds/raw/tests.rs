//! The steps that the embedded cluster lacks, on responses that TiKV gave.

use super::{
    client::{Client, Record, Task},
    link::Link,
    wave::run_own_steps,
};
use crate::testbeds::{gate::Call, stores::Route};
use episodes::raw::{RawFinding, Response, Trace};
use parking_lot::Mutex;
use plan::episodes::raw::{Sequence, Step, Verb};
use prost::Message;
use proto::read_paths::{Error, wire};
use proto::{
    errorpb,
    keys::encoded,
    metapb::{Peer, Region},
};
use serde_json::json;
use std::collections::VecDeque;

type Responses = VecDeque<(&'static str, Vec<u8>)>;
const NOW: u64 = 77;

struct Recorded {
    /// Without any, every response is empty.
    responses: Option<Mutex<Responses>>,
    /// The last message of each request.
    requests: Mutex<Vec<Call>>,
}

impl Link for Recorded {
    fn route(&self, _: &[u8]) -> Result<Route, Error> {
        Ok(Route {
            region: Region { peers: vec![Peer::default()], ..Region::default() },
            leader: Peer::default(),
        })
    }

    fn call(&self, _: u64, method: &str, mut request: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Error> {
        let mut response = Vec::new();
        if let Some(responses) = &self.responses {
            let name;
            (name, response) = responses.lock().pop_front().ok_or(Error::unavailable("silence"))?;
            assert_eq!(method.rsplit('/').next(), Some(name));
        }
        let call = |message: Vec<u8>| Call {
            address: String::new(),
            path: method.into(),
            message: message.into(),
        };
        self.requests.lock().extend(request.pop().map(call));
        Ok(vec![response])
    }

    fn timestamp(&self) -> Result<u64, Error> {
        Ok(NOW)
    }

    fn new_directory(&self) -> Result<String, Error> {
        Ok("backup".into())
    }

    fn pause(&self) {}

    fn split(&self, _: &[Vec<u8>]) -> Result<(), Error> {
        Ok(())
    }

    fn merge(&self, _: &[u8]) -> Result<(), Error> {
        Ok(())
    }
}

/// The requests of a sequence's plain calls, if the stores have no data.
pub(crate) fn requests_of(sequence: &Sequence) -> Vec<Call> {
    let (link, record) = (Recorded { responses: None, requests: Mutex::default() }, Record::new(0));
    let client = Client::new(&link, sequence, &record);
    let is_plain = |verb: Verb| {
        !verb.is_shared() && !matches!(verb, Verb::Import | Verb::Backup | Verb::Restore)
    };
    for (at, step) in sequence.steps.iter().enumerate().filter(|it| is_plain(it.1.verb)) {
        let step = &Step { times: 1, ..step.clone() };
        let _ = client.execute(Task { at, client: 0, step });
    }
    std::mem::take(&mut link.requests.lock())
}

struct Outcome {
    result: Result<(), Error>,
    trace: Trace,
    symptoms: Vec<String>,
    requests: Vec<Vec<u8>>,
}

fn execute(edit: impl FnOnce(&mut Responses)) -> Outcome {
    let sequence = json!({"setup": {"format": "v2"}, "steps": [
        {"step": "import", "count": 3, "bytes": 8, "ttl": 3_600},
        {"step": "checksum", "count": 4, "ranges": 2},
        {"step": "backup", "key": 1, "count": 2},
        {"step": "delete-range", "count": 2},
        {"step": "restore"},
        {"step": "scan", "count": 4},
    ]});
    let sequence: Sequence = serde_json::from_value(sequence).expect("a sequence");
    let lines = include_str!("recorded.txt").lines().filter(|it| !it.starts_with('#'));
    let lines = lines.map(|it| it.split_once(' ').unwrap_or((it, "")));
    let mut responses = lines.map(|(name, it)| (name, hex::decode(it).expect(name))).collect();
    edit(&mut responses);
    let (link, record) = (
        Recorded { responses: Some(Mutex::new(responses)), requests: Mutex::default() },
        Record::new(0),
    );
    let result = run_own_steps(&mut [(&Client::new(&link, &sequence, &record), 0)]);
    let trace = record.finish();
    let finding = json!({
        "number": 1, "episodes": 1, "first-after-ms": 0, "symptom": "old-value",
        "sequence": sequence, "trace": trace,
    });
    let reports = serde_json::from_value::<RawFinding>(finding).expect("a finding").reports();
    let symptoms = reports.expect("reports").into_iter().map(|it| it.symptom).collect();
    Outcome {
        result,
        trace,
        symptoms,
        requests: link.requests.lock().iter().map(|it| it.message.to_vec()).collect(),
    }
}

#[test]
fn import_checksum_backup_and_restore_agree_with_the_model() {
    let Outcome { result, trace, symptoms, requests } = execute(|_| ());
    assert_eq!((result, trace.calls.len(), symptoms), (Ok(()), 7, vec![]));
    let batch =
        wire::RawWriteRequest::decode(&*requests[0]).expect("a write").batch.expect("a batch");
    assert_eq!((batch.ts, batch.ttl, batch.pairs.len()), (NOW, 3_600, 3));
    let backup = wire::BackupRequest::decode(&*requests[3]).expect("a backup");
    assert_eq!((backup.is_raw_kv, &*backup.cf, backup.dst_api_version), (true, "default", 2));
    let download = wire::DownloadRequest::decode(&*requests[6]).expect("a download");
    let range = wire::Range { start: encoded(&backup.start_key), end: encoded(&backup.end_key) };
    assert_eq!((download.rewrite, download.sst.and_then(|it| it.range)), (None, Some(range)));
}

#[test]
fn a_wrong_checksum_and_an_empty_restore_are_found() {
    assert_eq!(execute(|it| it[2].1[1] ^= 1).symptoms, ["wrong checksum"]);
    assert_eq!(execute(|it| it[8].1.clear()).symptoms, ["missing value"]);
}

#[test]
fn a_write_is_repeated_only_if_it_certainly_failed() {
    let failing = |error| {
        let response = wire::IngestResponse { region_error: Some(error) }.encode_to_vec();
        execute(|it| it.insert(4, ("RawDeleteRange", response)))
    };
    let moved = failing(errorpb::Error {
        not_leader: Some(errorpb::NotLeader::default()),
        ..Default::default()
    });
    assert_eq!((moved.result, moved.trace.calls.len(), moved.requests.len()), (Ok(()), 7, 10));
    let stale = failing(errorpb::Error {
        stale_command: Some(errorpb::StaleCommand {}),
        ..Default::default()
    });
    let silent = execute(|it| it.truncate(4));
    assert!(stale.result.is_ok() && silent.result.is_err());
    for Outcome { trace, symptoms, .. } in [stale, silent] {
        assert_eq!(
            (trace.calls.len(), &trace.calls[3].response, symptoms),
            (4, &Response::Lost, vec![])
        );
    }
}
