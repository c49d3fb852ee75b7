//! Each path on recorded responses: as they were, altered to violate a check, and damaged.

use crate::read_paths::{
    Error, Http, Layout, Query, ReadOption, Reader, Route, Seen, Server, Servers, Table, Via,
    table::of_comparable,
    wire::{BackupResponse, CheckpointResponse, Checksum, CopResponse, Range, Selected},
};
use crate::{
    kvrpcpb::{KvPair, LockInfo, RawBatchScanResponse, ScanResponse},
    metapb::{Peer, Region},
};
use prost::Message;
use std::collections::VecDeque;

/// Later than all recorded timestamps.
const NOW: u64 = u64::MAX - 1;

/// One region that gives these responses in turn.
#[derive(Clone)]
struct Recording {
    via: Via,
    responses: VecDeque<(&'static str, Vec<u8>)>,
    /// The table of the last scan, which is a restored one if there is any.
    last_table: i64,
    /// If set, this method fails with this error, and every other one returns nothing.
    failing: Option<(&'static str, &'static str)>,
}

impl Recording {
    fn of(via: Via) -> Self {
        let lines =
            include_str!("recorded.txt").lines().map(|it| it.split(' ').collect::<Vec<_>>());
        let response = |it: Vec<&'static str>| (it[1], hex::decode(it[2..].concat()).expect("hex"));
        let responses: VecDeque<_> = lines.filter(|it| it[0] == via.name()).map(response).collect();
        let last_table = responses.iter().rfind(|it| it.0 == "KvScan").map_or(0, |it| {
            let scan = ScanResponse::decode(&it.1[..]).expect("a scan");
            of_comparable(scan.pairs[0].key[1..9].try_into().expect("an id"))
        });
        Self { via, responses, last_table, failing: None }
    }

    /// Alters the last response of a method.
    fn with<M: Message + Default>(mut self, method: &str, alter: impl Fn(&mut M)) -> Self {
        edit(&mut self.responses.iter_mut().rfind(|it| it.0 == method).expect(method).1, alter);
        self
    }

    fn read_with(mut self, reader: &mut Reader, query: &Query) -> Result<Seen, Error> {
        let layout = Layout { rows_before: 2, rows_after: 1, ..Layout::default() };
        let (table, via) = (Table::new(Self::of(Via::KvScan).last_table, layout, *b"ab"), self.via);
        reader.read(&mut self, (&table, via), query)
    }

    fn read(self) -> Result<Seen, Error> {
        self.read_with(&mut Reader::default(), &Query::at(NOW))
    }

    fn next(&mut self, method: &str) -> Result<Vec<Vec<u8>>, Error> {
        let mut rest = std::iter::from_fn(|| self.responses.pop_front());
        let response = rest.find(|it| method.ends_with(it.0));
        response.map(|it| vec![it.1]).ok_or_else(|| Error::Unavailable(method.into()))
    }
}

impl Servers for Recording {
    fn cluster_id(&self) -> u64 {
        1
    }

    fn route(&mut self, _: &[u8]) -> Result<Route, Error> {
        let leader = Peer::default();
        Ok(Route { region: Region { peers: vec![leader], ..Region::default() }, leader })
    }

    fn timestamp(&mut self) -> Result<u64, Error> {
        Ok(NOW)
    }

    fn call(&mut self, _: Server, method: &str, _: Vec<u8>) -> Result<Vec<Vec<u8>>, Error> {
        match self.failing {
            Some((name, error)) if method.ends_with(name) => Err(Error::unavailable(error)),
            Some(_) => Ok(Vec::new()),
            None => self.next(method),
        }
    }

    fn http(&mut self, _: Server, _: Http, path: &str) -> Result<String, Error> {
        self.failing.map(|_| String::new()).ok_or_else(|| Error::Unavailable(path.into()))
    }

    fn pause(&mut self) {}

    fn new_table(&mut self) -> Result<i64, Error> {
        Ok(self.last_table)
    }

    fn new_directory(&mut self) -> Result<String, Error> {
        Ok(String::new())
    }

    fn files(&mut self, _: &str, _: &str) -> Result<Vec<Vec<u8>>, Error> {
        self.next("files")
    }
}

fn edit<M: Message + Default>(bytes: &mut Vec<u8>, alter: impl Fn(&mut M)) {
    let mut message = M::decode(&bytes[..]).expect("a message");
    alter(&mut message);
    *bytes = message.encode_to_vec();
}

#[track_caller]
fn assert_wrong(result: &Result<Seen, Error>, words: &str) {
    assert!(matches!(result, Err(Error::Wrong(it)) if it.contains(words)), "{result:?}");
}

fn with_option(option: ReadOption) -> Query {
    Query { options: [option].into(), ..Query::at(NOW) }
}

#[test]
fn every_path_returns_the_committed_rows_and_none_without_its_last_response() {
    for via in Via::ALL {
        let mut recording = Recording::of(*via);
        let rows = recording.clone().read().map(|it| Vec::from_iter(it.rows));
        assert_eq!(rows, Ok(vec![(0x1_0061, Some(b"T1.1".to_vec()))]), "{via:?}");
        recording.responses.pop_back();
        assert!(matches!(recording.read(), Err(Error::Unavailable(_))), "{via:?}");
    }
}

#[test]
fn a_concurrent_restore_reports_the_fence_only_of_a_rows_newest_version() {
    let fenced = [&b"P\x05RF"[..], &9_u64.to_be_bytes()].concat();
    let (rollback, delete) = (b"R\x07".to_vec(), b"D\x07".to_vec());
    let absent = Table::handle_of(b'b');
    for (records, expected) in [
        (vec![fenced.clone()], vec![(absent, 9)]),
        (vec![rollback, fenced.clone()], vec![(absent, 9)]),
        (vec![delete, fenced], vec![]),
        (vec![], vec![]),
    ] {
        let mut recording = Recording::of(Via::Backup);
        let copy = Table::new(recording.last_table, Layout::default(), *b"ab");
        let key = crate::keys::version(&crate::keys::encoded(&copy.key(absent)), 6);
        let pair = |value| KvPair { key: key.clone(), value, ..KvPair::default() };
        let kvs = records.into_iter().map(pair).collect();
        let response = RawBatchScanResponse { kvs, region_error: None };
        recording.responses.push_back(("RawBatchScan", response.encode_to_vec()));
        let seen = recording.read_with(&mut Reader::default().concurrent(), &Query::at(NOW));
        assert_eq!(Vec::from_iter(seen.expect("rows").gc_fences), expected);
    }
}

#[test]
fn a_restored_table_must_have_exactly_the_constant_rows() {
    for via in [Via::KvScan, Via::Backup, Via::LogBackup] {
        let read = |alter: fn(&mut ScanResponse)| Recording::of(via).with("KvScan", alter).read();
        assert_wrong(&read(|it| _ = it.pairs.pop()), "missing");
        assert_wrong(&read(|it| it.pairs.swap(0, 1)), "order");
        assert_wrong(&read(|it| it.pairs[0].value[9] ^= 1), "another value");
        assert_wrong(&read(|it| it.pairs[2].key[18] = b'c'), "never written");
        assert_wrong(&read(|it| _ = it.pairs[2].value.pop()), "malformed");
    }
}

#[test]
fn the_coprocessor_must_return_each_row_once_and_in_order() {
    for via in [Via::Scan, Via::Lookup] {
        let read = |alter: fn(&mut Selected)| {
            Recording::of(via)
                .with("Coprocessor", |it: &mut CopResponse| edit(&mut it.data, alter))
                .read()
        };
        assert_wrong(&read(|it| it.chunks.clear()), "missing");
        assert_wrong(&read(|it| it.chunks.extend_from_within(..)), "repeated");
        assert_wrong(&read(|it| _ = it.chunks[0].rows_data.pop()), "malformed");
    }
    let reverse = with_option(ReadOption::Reverse);
    assert_wrong(&Recording::of(Via::Scan).read_with(&mut Reader::default(), &reverse), "order");

    let mut endless = Recording::of(Via::Scan)
        .with("Coprocessor", |it: &mut CopResponse| it.range = Some(Range::default()));
    endless.responses.resize(1_000, endless.responses[0].clone());
    assert_wrong(
        &endless.read_with(&mut Reader::default(), &with_option(ReadOption::Paged)),
        "pages",
    );
}

#[test]
fn a_checksum_must_be_that_of_the_rows() {
    let flip = |it: &mut CopResponse| edit(&mut it.data, |it: &mut Checksum| it.crc ^= 1);
    assert_wrong(&Recording::of(Via::Checksum).with("Coprocessor", flip).read(), "checksum");
    let flip = |it: &mut BackupResponse| it.files[0].crc ^= 1;
    assert_wrong(&Recording::of(Via::Backup).with("backup", flip).read(), "checksum");
}

#[test]
fn the_cache_serves_no_earlier_timestamp() {
    let scan = |alter: fn(&mut CopResponse)| Recording::of(Via::Scan).with("Coprocessor", alter);
    let hit = scan(|it| *it = CopResponse { is_cache_hit: true, ..CopResponse::default() });
    let (mut reader, query) = (Reader::default(), with_option(ReadOption::Cached));
    let first = scan(|it| (it.can_be_cached, it.cache_last_version) = (true, 7));
    let first = first.read_with(&mut reader, &query).expect("rows");
    assert_eq!(
        hit.clone().read_with(&mut reader, &query),
        Ok(Seen { cached_at: Some(NOW), ..first })
    );
    assert_wrong(&hit.read_with(&mut reader, &Query { ts: 1, ..query }), "not offered");
}

#[test]
fn errors_are_told_apart() {
    let read =
        |alter: fn(&mut CopResponse)| Recording::of(Via::Scan).with("Coprocessor", alter).read();
    assert!(matches!(read(|it| it.locked = Some(LockInfo::default())), Err(Error::Locked(_))));
    assert!(matches!(read(|it| it.other_error = "write conflict".into()), Err(Error::Rejected(_))));
    assert!(matches!(read(|it| it.other_error = "os error 28".into()), Err(Error::Unavailable(_))));
    assert_wrong(&read(|it| it.other_error = "default not found".into()), "lost its value");
}

#[test]
fn a_log_backup_ends_at_its_checkpoint() {
    let lag = |it: &mut CheckpointResponse| it.checkpoints[0].ts = 5;
    let seen = Recording::of(Via::LogBackup).with("GetLastFlushTSOfRegion", lag).read();
    assert_eq!(seen.map(|it| it.ts), Ok(5));
}

#[test]
fn a_flashback_must_not_leave_a_region_closed() {
    use crate::errorpb::{self, FlashbackInProgress, FlashbackNotPrepared};
    use crate::read_paths::wire::FlashbackResponse;
    // A get has its region error in the same field.
    let response = |error| {
        FlashbackResponse { region_error: Some(error), ..Default::default() }.encode_to_vec()
    };
    let [prepared, finished] =
        ["KvPrepareFlashbackToVersion", "KvFlashbackToVersion"].map(|it| (it, Vec::new()));
    let flashback_not_prepared = Some(FlashbackNotPrepared::default());
    let unprepared =
        (finished.0, response(errorpb::Error { flashback_not_prepared, ..Default::default() }));
    let flashback_in_progress = Some(FlashbackInProgress::default());
    let closed =
        ("KvGet", response(errorpb::Error { flashback_in_progress, ..Default::default() }));
    let open = ("KvGet", Vec::new());
    for (repeats, responses, left_closed) in [
        (true, vec![&prepared, &prepared, &finished, &unprepared], Some(false)),
        (false, vec![&prepared, &unprepared, &open, &closed, &prepared, &finished], Some(true)),
        (false, vec![&prepared, &unprepared], None),
    ] {
        let responses = responses.into_iter().cloned().collect();
        let mut servers = Recording { via: Via::KvScan, responses, last_table: 0, failing: None };
        let tables = [Table::new(1, Layout::default(), *b"a")];
        let result = crate::read_paths::flash_back(&mut servers, &tables, 1, repeats);
        assert_eq!(result.ok().map(|it| it.left_closed), left_closed);
    }

    let mut endless = [&prepared, &unprepared, &closed]
        .repeat(crate::read_paths::flashback::PREPARATIONS_MAX + 1);
    endless.extend([&closed, &finished]);
    let responses = endless.into_iter().cloned().collect();
    let mut servers = Recording { via: Via::KvScan, responses, last_table: 0, failing: None };
    let result = crate::read_paths::flash_back(
        &mut servers,
        &[Table::new(1, Layout::default(), *b"a")],
        1,
        false,
    );
    assert!(matches!(result, Err(Error::Rejected(_))), "{result:?}");
    assert!(servers.responses.is_empty(), "the region is reopened");
}

#[test]
fn damaged_responses_and_files_are_errors_and_never_panics() {
    for recording in Via::ALL.iter().copied().map(Recording::of) {
        let mut errors = 0;
        for (index, (_, response)) in recording.responses.iter().enumerate() {
            for at in 0..response.len() {
                let (mut flipped, mut cut) = (recording.clone(), recording.clone());
                flipped.responses[index].1[at] ^= 0xff;
                cut.responses[index].1.truncate(at);
                errors += [flipped.read(), cut.read()].iter().filter(|it| it.is_err()).count();
            }
        }
        assert!(errors > 100, "{:?}: {errors}", recording.via);
    }
}

#[test]
fn diagnostics_name_the_calls_that_an_old_store_lacks_and_excuse_no_other_error() {
    let inspect = |method, error| {
        let mut store = Recording { failing: Some((method, error)), ..Recording::of(Via::KvScan) };
        let table = Table::new(store.last_table, Layout::default(), *b"ab");
        crate::read_paths::inspect_supported(&mut store, &table, 1).map(Vec::from_iter)
    };
    for method in ["GetRangeProperties", "GetRegionReadProgress"] {
        assert_eq!(inspect(method, "Unimplemented"), Ok(vec![method]));
        assert_eq!(inspect(method, "reset"), Err(Error::unavailable("reset")));
    }
    assert_eq!(inspect("ScanMvcc", "Unimplemented"), Err(Error::unavailable("Unimplemented")));
    assert_eq!(inspect("Compact", "Unimplemented"), Ok(Vec::new()));
}
