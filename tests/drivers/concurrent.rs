//! Clients read through the coprocessor while a workload writes the table.
//!
//! No recording fits a live workload, so a mock answers from ordinary scans of the store.

use super::front::{Call, Front};
use crate::place::{Place, tested::is_tested};
use client::direct::unary;
use evidence::records::observers::ObserverReport;
use futures::{FutureExt, StreamExt};
use judge::Verdict;
use prost::{Message, bytes::Bytes, encoding};
use proto::kvrpcpb::{Context, KvPair, LockInfo, ScanRequest, ScanResponse};
use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering::Relaxed},
};
use tonic::Status;

const DAG: i64 = 103;

#[derive(Message)]
struct CopRequest {
    #[prost(message, tag = "1")]
    context: Option<Context>,
    #[prost(int64, tag = "2")]
    tp: i64,
    #[prost(message, required, tag = "3")]
    dag: Dag,
    #[prost(message, repeated, tag = "4")]
    ranges: Vec<Range>,
    #[prost(uint64, tag = "7")]
    start_ts: u64,
}

#[derive(Message)]
struct Dag {
    #[prost(message, required, tag = "2")]
    executor: Executor,
}

#[derive(Message)]
struct Executor {
    #[prost(message, required, tag = "2")]
    scan: TableScan,
}

#[derive(Message)]
struct TableScan {
    #[prost(bool, tag = "3")]
    desc: bool,
}

#[derive(Message)]
struct Range {
    #[prost(bytes, tag = "1")]
    start: Vec<u8>,
    #[prost(bytes, tag = "2")]
    end: Vec<u8>,
}

/// A coprocessor that scans tables, and rejects checksums.
struct Mock {
    /// Changes the rows of each scan that has any.
    alter: fn(&mut Vec<KvPair>),
    altered: AtomicU64,
    /// The timestamp of the last scan that met a lock.
    locked_ts: AtomicU64,
    /// The number of such scans that were repeated, and then got their rows.
    unlocked: AtomicU64,
}

impl Mock {
    fn start(place: &Place, alter: fn(&mut Vec<KvPair>)) -> (Arc<Self>, Front) {
        let (altered, locked_ts, unlocked) = Default::default();
        let mock = Arc::new(Self { alter, altered, locked_ts, unlocked });
        let serving = Arc::clone(&mock);
        let answer = move |call| Arc::clone(&serving).answer(call).into_stream().boxed();
        (mock, Front::new(place, &["Coprocessor"], answer))
    }

    async fn answer(self: Arc<Self>, call: Call) -> Result<Bytes, Status> {
        let CopRequest { context, tp, dag, ranges, start_ts: version } =
            CopRequest::decode(call.request).expect("a request");
        if tp != DAG {
            return Err(Status::unavailable("no checksums"));
        }
        // The embedded store has no `RcCheckTs`, and would ignore locks at that level.
        let context = context.map(|it| Context { isolation_level: 0, ..it });
        let mut pairs = Vec::new();
        for Range { start: start_key, end: end_key } in ranges {
            let (context, limit) = (context.clone(), u32::MAX);
            let scan =
                ScanRequest { context, start_key, end_key, limit, version, ..Default::default() };
            let scanned: ScanResponse =
                unary::call(call.store.clone(), "/tikvpb.Tikv/KvScan", scan).await?;
            if let Some(error) = &scanned.region_error {
                return Ok(field(2, error.encode_to_vec()).into());
            }
            if let Some(lock) = lock_in(&scanned) {
                self.locked_ts.store(version, Relaxed);
                return Ok(field(3, lock.encode_to_vec()).into());
            }
            pairs.extend(scanned.pairs);
        }
        self.unlocked.fetch_add((self.locked_ts.load(Relaxed) == version).into(), Relaxed);
        if !pairs.is_empty() {
            (self.alter)(&mut pairs);
            self.altered.fetch_add(1, Relaxed);
        }
        if dag.executor.scan.desc {
            pairs.reverse();
        }
        // The response's data, its chunk, and that chunk's rows.
        Ok(field(1, field(3, field(3, pairs.iter().flat_map(datums).collect()))).into())
    }
}

fn lock_in(scanned: &ScanResponse) -> Option<&LockInfo> {
    let of_pairs = scanned.pairs.iter().filter_map(|it| it.error.as_ref());
    scanned.error.iter().chain(of_pairs).next().map(|it| it.locked.as_ref().expect("a lock"))
}

/// A message with one field of bytes.
fn field(tag: u32, bytes: Vec<u8>) -> Vec<u8> {
    let mut message = Vec::new();
    encoding::bytes::encode(tag, &Bytes::from(bytes), &mut message);
    message
}

/// A row as the coprocessor returns it: its handle, and its column.
fn datums(pair: &KvPair) -> Vec<u8> {
    let column = proto::read_paths::column(&pair.value).expect("a row");
    let mut row = [&[3], &pair.key[pair.key.len() - 8..], &[2]].concat();
    encoding::encode_varint(column.len() as u64 * 2, &mut row);
    [&row, column].concat()
}

/// Runs until `holds`, and asserts the exit code.
fn run(
    (place, front): (&Place, &Front),
    paths: &str,
    holds: impl Fn(&Verdict) -> bool,
    code: i32,
) -> ObserverReport {
    let test = format!(
        "test {} --read-paths {paths} --workload txn-register --keys 8 --nemesis none \
         --concurrency 2 --rate 40 --seed 1",
        front.target()
    );
    let (found, said) = place.run_until(&test, holds);
    assert_eq!(found, Some(code), "{said}");
    println!("{said}");
    place.judgement().reports.read_paths.expect("a report")
}

#[test]
fn correct_rows_are_valid_also_behind_a_lock() {
    let place = Place::new();
    let (mock, front) = Mock::start(&place, |_| ());
    let holds = |it: &Verdict| is_tested(it) && mock.unlocked.load(Relaxed) > 0;
    let report = run((&place, &front), "coprocessor", holds, 0);
    assert!(report.counts["coprocessor"] >= mock.altered.load(Relaxed), "{report:?}");
    assert_eq!(report.paths["coprocessor"].end, evidence::records::observers::PathEnd::Served);
}

#[test]
fn a_missing_row_is_an_anomaly_of_the_history() {
    let place = Place::new();
    let (mock, front) = Mock::start(&place, |rows| _ = rows.pop());
    run((&place, &front), "coprocessor", |_| mock.altered.load(Relaxed) > 3, 1);
    assert_eq!(place.judgement().findings[0].kind, findings::Kind::Isolation);
}

#[test]
fn a_repeated_row_is_a_violation_of_its_path() {
    let place = Place::new();
    let (mock, front) = Mock::start(&place, |rows| rows.extend_from_within(..1));
    let report = run((&place, &front), "coprocessor", |_| mock.altered.load(Relaxed) > 0, 1);
    assert_eq!(report.findings[0].name, "wrong rows from coprocessor");
}

#[test]
fn a_path_that_never_serves_is_unknown() {
    let place = Place::new();
    let (_, front) = Mock::start(&place, |_| ());
    let why = run((&place, &front), "backup", is_tested, 2).vacuous.expect("a reason");
    assert!(why.starts_with("--read-paths backup served no read"), "{why}");
}
