//! Every request and field in our `.proto` files is varied by a generator, or has a reason here.
//!
//! The workloads and raw sequences run against `servers` that respond at random, so that the
//! clients take all their paths. A field is varied once it has had two values, and an enum once it
//! has had all.

mod servers;
mod traffic;

use protox::prost_reflect::{DynamicMessage, Kind, MessageDescriptor, ReflectMessage, Value};
use std::collections::{BTreeMap, BTreeSet};

/// Files, messages, fields and values that no generator varies, with the reason.
const CONSTANT: &[(&str, &str)] = &[
    ("pdpb cdcpb debugpb keyspacepb grpc", "They serve the tester, and have no generator."),
    ("BatchCommandsRequest", "It only wraps other requests."),
    (
        "BatchCommandsEmptyRequest CleanupRequest",
        "Only the embedded cluster has them, for old clients.",
    ),
    ("MvccGetByKeyRequest GetLockWaitInfoRequest", "They gather evidence, and change nothing."),
    ("UnsafeDestroyRangeRequest", "Only the testbed of interleavings sends it, to real stores."),
    ("BroadcastTxnStatusRequest.context KvPair.commit_ts KvPair.error Mutation.op=Rollback", "No client sends them."),
    (
        "CheckTxnStatusRequest.verify_is_primary ScanLockRequest.limit Context.term Context.sync_log
         PrewriteRequest.skip_constraint_check RawBatchPutRequest.ttl",
        "client-go has one value for each, or a newer field in its place.",
    ),
    (
        "TxnHeartBeatRequest.min_commit_ts TxnStatus.min_commit_ts",
        "Only the heartbeats of a pipelined transaction have them, and none here lasts that long.",
    ),
    ("Context.api_version=V1TTL", "Stores with TTLs take requests of API V1."),
    ("Context.keyspace_id", "Only the default keyspace is tested."),
    (
        "Context.priority=High Context.priority=Low Context.not_fill_cache Context.request_source",
        "They steer scheduling, caches and metrics, and no result.",
    ),
    ("FlushRequest.assertion_level=Fast PrewriteRequest.assertion_level=Fast", "Strict checks the same, and more."),
    (
        "Context.isolation_level=RC ScanRequest.key_only ScanRequest.sample_step",
        "A transaction's history cannot express their results.",
    ),
];

/// The values that each field has had, by `Message.field`.
#[derive(Default)]
struct Seen(BTreeMap<String, BTreeSet<String>>);

impl Seen {
    fn add(&mut self, message: &DynamicMessage) {
        for field in message.descriptor().fields() {
            let (value, name) = (
                message.get_field(&field),
                format!("{}.{}", message.descriptor().name(), field.name()),
            );
            let items = value.as_list().unwrap_or(std::slice::from_ref(&*value));
            for item in
                items.iter().filter(|_| message.has_field(&field)).filter_map(Value::as_message)
            {
                self.add(item);
            }
            let values = self.0.entry(name).or_default();
            if let Kind::Enum(all) = field.kind() {
                let named = items.iter().filter_map(|it| all.get_value(it.as_enum_number()?));
                values.extend(named.map(|it| it.name().to_owned()));
            } else if values.len() < 2 {
                values.insert(format!("{value:?}"));
            }
        }
    }

    /// Adds what was not varied in a message, and in those of its package that it contains.
    fn constant(&self, message: &MessageDescriptor, found: &mut BTreeSet<String>) {
        for field in message.fields() {
            let name = format!("{}.{}", message.name(), field.name());
            let Some(values) = self.0.get(&name) else {
                found.insert(message.name().into());
                return;
            };
            match field.kind() {
                Kind::Enum(all) => {
                    let unused = all.values().filter(|it| !values.contains(it.name()));
                    found.extend(unused.map(|it| format!("{name}={}", it.name())));
                }
                _ if values.len() < 2 => _ = found.insert(name),
                Kind::Message(inner) if inner.package_name() == message.package_name() => {
                    self.constant(&inner, found);
                }
                _ => {}
            }
        }
    }
}

#[test]
fn every_request_and_field_is_varied_or_has_a_reason() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../proto/proto");
    let files = std::fs::read_dir(folder).expect(folder).map(|it| it.expect("a file").file_name());
    let mut compiler = protox::Compiler::new([folder]).expect(folder);
    let pool = compiler.open_files(files).expect("valid files").descriptor_pool();

    let mut seen = Seen::default();
    for call in traffic::of_workloads().into_iter().chain(traffic::of_raw_sequences()) {
        let Some(method) = call.path.strip_prefix("/tikvpb.Tikv/") else { continue };
        let name = format!("kvrpcpb.{}Request", servers::request_of(method));
        // Other files declare the messages of imports and backups.
        if let Some(message) = pool.get_message_by_name(&name) {
            seen.add(&DynamicMessage::decode(message, call.message).expect(method));
        }
    }
    let mut constant = BTreeSet::new();
    for request in pool.all_messages().filter(|it| it.name().ends_with("Request")) {
        match request.package_name().split('.').next() {
            Some("kvrpcpb" | "tikvpb") if request.parent_message().is_some() => {}
            Some("kvrpcpb" | "tikvpb") => seen.constant(&request, &mut constant),
            package => constant.extend(package.map(str::to_owned)),
        }
    }
    let excused: BTreeSet<String> =
        CONSTANT.iter().flat_map(|it| it.0.split_whitespace()).map(str::to_owned).collect();
    let (unexcused, outdated) = (&constant - &excused, &excused - &constant);
    assert!(unexcused.is_empty(), "vary these, or give their reason in CONSTANT: {unexcused:?}");
    assert!(outdated.is_empty(), "remove these from CONSTANT: {outdated:?}");
}
