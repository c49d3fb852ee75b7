//! Any bytes as a change-feed.jsonl: checking it against a transactional and a raw history ends
//! without a panic, and fails exactly if reading it does.
#![no_main]

use histories::jsonl::Reader;
use libfuzzer_sys::fuzz_target;

const TRANSACTIONS: &str = r#"{"format":"jepsen-tikv history","version":2}
{"index":0,"time":1,"process":0,"type":"invoke","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["w","a","x"]]}}
{"index":1,"time":2,"process":0,"type":"ok","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["w","a","x"]],"start_ts":1,"commit_ts":2}}
{"index":2,"time":3,"process":0,"type":"invoke","f":"txn","key":null,"value":{"mode":"optimistic","isolation":"snapshot","steps":[["w","a","y"],["w","b","y"]]}}
"#;
const RAW: &str = r#"{"format":"jepsen-tikv history","version":2}
{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"x"}
{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"x"}
{"index":2,"time":3,"process":0,"type":"invoke","f":"put","key":"a","value":"y"}
{"index":3,"time":4,"process":0,"type":"ok","f":"put","key":"a","value":"y"}
"#;

fuzz_target!(|bytes: &[u8]| {
    let is_readable = transactions::change_feed::read(bytes, drop).is_ok();
    for history in [TRANSACTIONS, RAW] {
        let events = Reader::new(history.as_bytes()).expect("a history");
        let checked = transactions::change_feed::check(events.map(|it| it.expect("an event")), || Ok(bytes));
        assert_eq!(checked.is_ok(), is_readable);
    }
});
