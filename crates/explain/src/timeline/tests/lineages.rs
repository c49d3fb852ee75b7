use super::{logs::line, *};
use proto::{keys::KeyMode, kvrpcpb::ApiVersion};

/// A region's id, version, first key and end.
type Region = (u64, u64, &'static str, &'static str);

/// A run whose logs have TiKV's lines, with keys of one kind.
struct Churned {
    run: Run,
    mode: KeyMode,
    api: ApiVersion,
}

impl Churned {
    fn new(mode: KeyMode, api: ApiVersion) -> Self {
        let mut run = Run::new();
        let version = if api == ApiVersion::V2 { "2" } else { "1" };
        let plan = json!({ "config": { "cluster": { "api-version": version } } });
        run.append("plan.json", &plan.to_string());
        if mode == KeyMode::Transactional {
            let transaction = histories::Operation::Transaction(Box::default());
            let (what, process) =
                (WhatRef::Invoke(histories::OperationRef::Other(&transaction)), Process::Client(0));
            run.recording
                .observe(EventRef { index: 0, time_ns: 0, process, what, error: None }, &[]);
        }
        Self { run, mode, api }
    }

    fn text(&self, (id, version, start, end): Region) -> String {
        let field = |name, key: &str| match key.as_bytes() {
            [] => String::new(),
            key => format!(" {name}: {}", hex::encode_upper(self.mode.in_regions(self.api, key))),
        };
        let keys = field("start_key", start) + &field("end_key", end);
        format!("id: {id}{keys} region_epoch {{ conf_ver: 1 version: {version} }}")
    }

    fn log(&self, store: u64, ms: u64, message: &str, region: Region) {
        let fields = json!({ "region_id": region.0, "region": self.text(region) });
        self.run.append(&format!("logs/store-{store}.log"), &line(false, ms, message, &fields));
    }

    fn split(&self, store: u64, ms: u64, whole: Region, part: Region) {
        self.log(store, ms, "split region", whole);
        self.log(store, ms + 1, "insert new region", part);
    }

    fn merge(&self, store: u64, ms: u64, source: Region, target: u64) {
        let fields = json!({ "region_id": target, "source_region": self.text(source) });
        let line = line(false, ms, "execute CommitMerge", &fields);
        self.run.append(&format!("logs/store-{store}.log"), &line);
    }

    fn sample(&self, ms: u64, (id, version, start, end): Region) {
        let sample = json!({ "at_ms": START_MS + ms, "run_ns": ms * MS, "regions": [],
            "bounds": [{ "id": id, "version": version, "start": start, "end": end }] });
        self.run.append("cluster-samples.jsonl", &format!("{sample}\n"));
    }
}

fn changes(timeline: &Timeline, key: &str) -> Vec<String> {
    let all = timeline.lineage(key.as_bytes()).expect("bounds").changes(&(0..=u64::MAX));
    all.iter().map(|it| format!("{} {}", it.at_ns / MS, it.text)).collect()
}

#[test]
fn a_key_is_followed_in_every_encoding_and_on_a_lagging_store() {
    for mode in [KeyMode::Raw, KeyMode::Transactional] {
        for api in [ApiVersion::V1, ApiVersion::V2] {
            let it = Churned::new(mode, api);
            for (store, lag) in [(1, 0), (2, 1_000)] {
                it.split(store, lag + 10, (8, 1, "", ""), (9, 2, "", "m"));
                it.split(store, lag + 20, (8, 2, "m", ""), (10, 3, "m", "t"));
                it.split(store, lag + 30, (9, 2, "", "m"), (11, 3, "", "f"));
                it.merge(store, lag + 40, (10, 4, "m", "t"), 8);
                it.merge(store, lag + 50, (11, 4, "", "f"), 9);
                it.merge(store, lag + 60, (9, 6, "", "m"), 8);
            }
            for (ms, region) in [(2_000, (9, 2, "", "m")), (2_010, (8, 2, "m", ""))] {
                it.run.append(
                    "logs/store-2.log",
                    &format_line(START_MS + ms, "begin to apply snapshot", Some(region.0)),
                );
                it.log(2, ms, "apply snapshot with state ok", region);
            }
            let timeline = it.run.timeline();
            let expected = [
                "11 a split moved the key from region 8 to 9",
                "30 region 9 was split",
                "50 region 9 absorbed region 11",
                "60 a merge moved the key from region 9 to 8",
            ];
            assert_eq!(changes(&timeline, "f"), expected, "{mode:?} {api:?}");
            let lineage = timeline.lineage(b"f").expect("bounds");
            let own =
                timeline.events().iter().filter(|it| it.store == Some(2) && lineage.concerns(it));
            let times: Vec<_> = own.map(|it| it.at_ns / MS).collect();
            assert_eq!(times, [1_010, 1_011, 1_030, 1_050, 1_060, 2_000]);
        }
    }
}

#[test]
fn a_slow_sample_hides_no_region_and_dates_no_change() {
    let it = Churned::new(KeyMode::Raw, ApiVersion::V1);
    it.sample(100, (10, 3, "", "f"));
    it.split(1, 200, (8, 1, "", ""), (9, 2, "", "m"));
    it.split(1, 300, (9, 2, "", "m"), (10, 3, "", "f"));
    let timeline = it.run.timeline();
    assert_eq!([150, 250, 350].map(|ms| timeline.region_of(b"a", ms * MS)), [8, 9, 10].map(Some));
}

#[test]
fn no_split_is_named_without_its_line_or_from_before_the_run() {
    let it = Churned::new(KeyMode::Raw, ApiVersion::V1);
    it.log(1, 0, "split region", (8, 1, "", ""));
    it.sample(100, (10, 7, "", "f"));
    let timeline = it.run.timeline();
    assert_eq!(
        changes(&timeline, "a"),
        ["100 the key had moved from region 8 to 10; no log shows how"]
    );
    assert_eq!(changes(&timeline, "z"), [""; 0]);
    assert!(Recording::default().finish(None).lineage(b"a").is_none());
}
