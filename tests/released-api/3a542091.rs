// Written by generate.py. Never edit it to make it compile: keep the released item instead.

// campaigns
const _: () = { fn f(it: &::campaigns::CommandEnd) { match it {
    ::campaigns::CommandEnd::Judged { 0: a0 } => { let _: &::findings::RunVerdict = a0; }
    ::campaigns::CommandEnd::TargetFailed {  } => {  }
    ::campaigns::CommandEnd::TesterFailed {  } => {  }
} } };
const _: () = { fn f(it: &::campaigns::attempts::RunOptions) { match it {
    ::campaigns::attempts::RunOptions { settings: a0, output: a1, .. } => { let _: &::run::RunSettings = a0; let _: &::report::Output = a1; }
} } };
const _: () = { fn f(a0: &::plan::Plan) -> ::campaigns::attempts::RunOptions { <::campaigns::attempts::RunOptions>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::RunOptions) -> ::judge::Judging { <::campaigns::attempts::RunOptions>::judging(a0) } };
const _: () = { fn f() where ::campaigns::attempts::RunOptions: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(a0: &::plan::Plan, a1: &[::campaigns::bisect::Version], a2: u32, a3: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::bisect::command(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::plan::Plan, a1: Option<&::judge::anomalies::Anomalies>, a2: &[::campaigns::bisect::Version], a3: u32, a4: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::bisect::command_for(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::plan::Plan, a1: Option<::findings::Failure>, a2: &[::campaigns::bisect::Version], a3: u32, a4: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::bisect::search(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::command(a0) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: u64) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::compare(a0, a1) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: u32, a2: &[String]) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::run_sweep(a0, a1, a2) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: &::campaigns::fuzz::SweepOptions) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::sweep(a0, a1) } };
const _: () = { fn f(it: &::campaigns::nightly::MergeOptions) { match it {
    ::campaigns::nightly::MergeOptions { shards: a0, out: a1, github_annotations: a2, exit_codes: a3, .. } => { let _: &Vec<::std::path::PathBuf> = a0; let _: &::std::path::PathBuf = a1; let _: &bool = a2; let _: &::campaigns::ExitCodes = a3; }
} } };
const _: () = { fn f(a0: Vec<::std::path::PathBuf>, a1: ::std::path::PathBuf, a2: ::campaigns::ExitCodes) -> ::campaigns::nightly::MergeOptions { <::campaigns::nightly::MergeOptions>::new(a0, a1, a2) } };
const _: () = { fn f() where ::campaigns::nightly::MergeOptions: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::NightlyOptions) { match it {
    ::campaigns::nightly::NightlyOptions { settings: a0, has_chosen: a1, seed: a2, out: a3, runs_dir: a4, fresh: a5, shard: a6, github_annotations: a7, exit_codes: a8, .. } => { let _: &::campaigns::nightly::NightSettings = a0; let _: &bool = a1; let _: &Option<u64> = a2; let _: &::std::path::PathBuf = a3; let _: &::std::path::PathBuf = a4; let _: &bool = a5; let _: &::histories::Shard = a6; let _: &bool = a7; let _: &::campaigns::ExitCodes = a8; }
} } };
const _: () = { fn f(a0: ::campaigns::nightly::NightSettings, a1: ::std::path::PathBuf, a2: ::std::path::PathBuf, a3: ::campaigns::ExitCodes) -> ::campaigns::nightly::NightlyOptions { <::campaigns::nightly::NightlyOptions>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::campaigns::nightly::NightlyOptions: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: &::campaigns::nightly::MergeOptions, a1: ::campaigns::nightly::matrix::ReadPlan<'_>) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::nightly::merge_shards(a0, a1) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightlyOptions, a1: ::campaigns::nightly::matrix::ReadPlan<'_>) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::nightly::run(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan, a1: u64) -> impl ::std::iter::Iterator<Item = ::std::result::Result<::plan::Plan, ::plan::PlanError>> { ::campaigns::parts::plans(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan, a1: u64, a2: &::std::path::Path, a3: ::run::pace::Free) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::parts::test(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::replay::Rate) -> ::findings::RunVerdict { <::campaigns::replay::Rate>::verdict(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::findings::Failure> { ::campaigns::replay::failure_of(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: &::std::path::Path, a2: u32, a3: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::replay::many(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::findings::Failure, a1: &::run_directory::RunDirectory) { ::campaigns::replay::note_other_failure(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan, a1: bool, a2: u64, a3: ::histories::Shard, a4: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::replay::seeds(a0, a1, a2, a3, a4) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::seed_shards::SeedRecord) -> ::findings::RunVerdict { <::campaigns::seed_shards::SeedRecord>::verdict(a0) } };
const _: () = { fn f(a0: Vec<::campaigns::seed_shards::SeedRecord>, a1: &::std::path::Path) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::seed_shards::merge(a0, a1) } };
const _: () = { fn f(a0: &::campaigns::shrink::Shrinking) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::shrink::command(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::std::path::PathBuf, ::campaigns::CampaignError> { ::campaigns::shrink::folder(a0) } };
const _: () = { fn f(a0: &::campaigns::when::Search) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::when::command(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: fn(::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError>, &::run_directory::RunDirectory) -> u8) -> ::std::result::Result<(), ::campaigns::CampaignError> { ::campaigns::attempts::held::serve(a0, a1) } };
const _: () = { use ::campaigns::nightly::matrix::ReadPlan; };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: u64, a2: ::campaigns::nightly::matrix::ReadPlan<'_>) -> ::std::result::Result<::campaigns::nightly::matrix::Matrix, ::campaigns::CampaignError> { ::campaigns::nightly::matrix::combine(a0, a1, a2) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings) -> Vec<(&str, Vec<String>)> { ::campaigns::nightly::matrix::ignored_by_sweep(a0) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: u64, a2: ::campaigns::nightly::matrix::ReadPlan<'_>) -> ::std::result::Result<Vec<::campaigns::nightly::matrix::Cell>, ::campaigns::CampaignError> { ::campaigns::nightly::matrix::known_cells(a0, a1, a2) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: &::plan::config::Config, a2: ::campaigns::nightly::matrix::ReadPlan<'_>) -> Option<Vec<String>> { ::campaigns::nightly::matrix::replay_flags(a0, a1, a2) } };

// change_feed
const _: () = { fn f(a0: ::change_feed::Checker, a1: &::script::Support) -> ::change_feed::Checker { <::change_feed::Checker>::on(a0, a1) } };
const _: () = { fn f(it: &::change_feed::Record) { match it {
    ::change_feed::Record::Subscribed { id: a0, region: a1, start: a2, end: a3, checkpoint: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::histories::jsonl::Text = a2; let _: &::histories::jsonl::Text = a3; let _: &u64 = a4; }
    ::change_feed::Record::Row { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &::change_feed::Row = a1; }
    ::change_feed::Record::Initialized { 0: a0 } => { let _: &u64 = a0; }
    ::change_feed::Record::Resolved { id: a0, ts: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::change_feed::Record::Ended { id: a0, why: a1 } => { let _: &u64 = a0; let _: &String = a1; }
    ::change_feed::Record::Settled { 0: a0 } => { let _: &u64 = a0; }
    ::change_feed::Record::End {  } => {  }
    ::change_feed::Record::Attached { 0: a0 } => { let _: &u64 = a0; }
    _ => {  }
} } };
const _: () = { use ::change_feed::Support; };
const _: () = { fn f<'this>(a0: &'this ::change_feed::Violation) -> Option<u64> { <::change_feed::Violation>::begin_ns(a0) } };
const _: () = { fn f<'this>(a0: &'this ::change_feed::Violation) -> Option<&'this str> { <::change_feed::Violation>::key(a0) } };
const _: () = { fn f<'this>(a0: &'this ::change_feed::Violation) -> bool { <::change_feed::Violation>::needs_whole_history(a0) } };
const _: () = { fn f<R: ::std::io::BufRead>(a0: &::script::Support, a1: impl ::std::iter::Iterator<Item = ::histories::Event>, a2: impl ::std::ops::Fn() -> ::std::io::Result<R>) -> ::std::result::Result<::change_feed::Checked, String> { ::change_feed::check_on::<R>(a0, a1, a2) } };

// checker
const _: () = { fn f(a0: ::checker::Collector, a1: &[::histories::import::ImpossibleResponse]) -> ::checker::Collector { <::checker::Collector>::with_impossible(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::checker::Participant) -> bool { <::checker::Participant>::is_initial(a0) } };

// client
const _: () = { fn f<'this>(a0: &'this ::client::DirectTransactions) -> ::futures::future::BoxFuture<'this, ::std::result::Result<u64, ::client::ClientError>> { <::client::DirectTransactions>::cluster_id(a0) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectTransactions, a1: &'a [u8]) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(::proto::metapb::Region, ::proto::metapb::Peer), ::client::ClientError>> { <::client::DirectTransactions>::locate(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectTransactions) { <::client::DirectTransactions>::forget_routes(a0) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectTransactions, a1: Option<u64>, a2: &'a str, a3: Vec<u8>) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<Vec<u8>>, ::client::ClientError>> { <::client::DirectTransactions>::relay(a0, a1, a2, a3) } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &str) -> ::std::result::Result<::serde_json::Value, ::client::PdHttpError> { <::client::PdHttp>::page(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: &str, a3: &str) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::label_store(a0, a1, a2, a3).await } };
const _: () = { fn f(a0: ::client::direct::ChangeFeed, a1: (&[u8], &[u8])) -> ::client::direct::ChangeFeed { <::client::direct::ChangeFeed>::confined_to(a0, a1) } };
const _: () = { fn f(it: &::client::direct::Probe) { match it {
    ::client::direct::Probe::Write { 0: a0 } => { let _: &u64 = a0; }
    ::client::direct::Probe::Read {  } => {  }
    ::client::direct::Probe::FollowerRead {  } => {  }
    ::client::direct::Probe::StaleRead { 0: a0 } => { let _: &u64 = a0; }
    ::client::direct::Probe::Control {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(it: &::client::direct::ProbeFailure) { match it {
    ::client::direct::ProbeFailure { message: a0, is_response: a1, leader: a2, is_merging: a3, safe_ts: a4, current: a5, .. } => { let _: &String = a0; let _: &bool = a1; let _: &Option<u64> = a2; let _: &bool = a3; let _: &Option<u64> = a4; let _: &Option<Box<::client::direct::ProbedRegion>> = a5; }
} } };
const _: () = { use ::client::direct::encoded; };
const _: () = { use ::client::direct::frames; };
const _: () = { fn f(it: &::client::direct::encoded::Encoded) { match it {
    ::client::direct::encoded::Encoded {  } => {  }
} } };
const _: () = { fn f() where ::client::direct::encoded::Encoded: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(a0: ::client::direct::Connection, a1: &str, a2: ::bytes::Bytes) -> ::futures::future::BoxFuture<'_, ::std::result::Result<Vec<Vec<u8>>, ::tonic::Status>> { ::client::direct::encoded::call(a0, a1, a2) } };
const _: () = { fn f() { let _: &usize = &::client::direct::frames::HEADER_BYTES; } };
const _: () = { fn f(a0: &[u8]) -> ::bytes::Bytes { ::client::direct::frames::framed(a0) } };
const _: () = { use ::client::direct::frames::messages; };

// disk
const _: () = { fn f<'this>(a0: &'this ::disk::Disk, a1: ::std::time::Duration) { <::disk::Disk>::set_delay(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) -> (u64, ::std::time::Duration) { <::disk::Disk>::delayed(a0) } };

// episodes
const _: () = { fn f(it: &::episodes::Abilities) { match it {
    ::episodes::Abilities { options: a0, has_followers: a1, has_failpoints: a2, has_change_feed: a3, is_tikv: a4, read_paths: a5, has_index_lookups: a6, .. } => { let _: &::script::Options = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &::std::collections::BTreeSet<::read_paths::ReadPath> = a5; let _: &bool = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode, a1: &::episodes::Abilities) -> Option<String> { <::episodes::Episode>::lacking_read_path(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Finding) -> ::std::result::Result<Vec<::episodes::FindingReport>, String> { <::episodes::Finding>::reports(a0) } };
const _: () = { fn f(it: &::episodes::FindingReport) { match it {
    ::episodes::FindingReport { number: a0, severity: a1, symptom: a2, guarantee: a3, sentence: a4, known: a5, cause: a6, crash: a7, episodes: a8, first_after_ms: a9, regions: a10, sequence: a11, records: a12, .. } => { let _: &u32 = a0; let _: &::episodes::Severity = a1; let _: &String = a2; let _: &String = a3; let _: &String = a4; let _: &Option<String> = a5; let _: &Option<String> = a6; let _: &Option<String> = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &::std::collections::BTreeMap<String, u8> = a10; let _: &Vec<::episodes::SequenceRow> = a11; let _: &::std::collections::BTreeMap<String, String> = a12; }
} } };
const _: () = { fn f(it: &::episodes::Totals) { match it {
    ::episodes::Totals { episodes: a0, elapsed_ms: a1, requests: a2, situations: a3, events: a4, incomplete: a5, trouble: a6, crashed: a7, abandoned: a8, abandoned_because: a9, stopped_by: a10, untested: a11, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &::std::collections::BTreeMap<String, u64> = a4; let _: &u64 = a5; let _: &Option<String> = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &Option<String> = a9; let _: &Option<String> = a10; let _: &Vec<String> = a11; }
} } };
const _: () = { fn f(it: &::episodes::Trouble) { match it {
    ::episodes::Trouble::Crash { 0: a0 } => { let _: &String = a0; }
    ::episodes::Trouble::Abandoned { 0: a0 } => { let _: &String = a0; }
    ::episodes::Trouble::Other { 0: a0 } => { let _: &String = a0; }
    _ => {  }
} } };

// findings
const _: () = { fn f(it: &::findings::Coverage) { match it {
    ::findings::Coverage { check: a0, obliged: a1, covered: a2, .. } => { let _: &String = a0; let _: &Option<String> = a1; let _: &::std::collections::BTreeMap<String, u64> = a2; }
} } };
const _: () = { fn f(a0: &str, a1: Option<&str>, a2: ::std::collections::BTreeMap<String, u64>) -> ::findings::Coverage { <::findings::Coverage>::new(a0, a1, a2) } };
const _: () = { fn f() where ::findings::Coverage: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Failure) { match it {
    ::findings::Failure { .. } => {  }
} } };
const _: () = { fn f(a0: &[::findings::Finding]) -> Option<::findings::Failure> { <::findings::Failure>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::findings::Failure, a1: &[::findings::Finding]) -> bool { <::findings::Failure>::recurs_in(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::findings::Failure) -> ::findings::RunVerdict { <::findings::Failure>::verdict(a0) } };
const _: () = { fn f() where ::findings::Failure: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Finding) { match it {
    ::findings::Finding { check: a0, kind: a1, severity: a2, name: a3, identity: a4, subject: a5, sentence: a6, evidence: a7, at_ns: a8, cause: a9, known: a10, part: a11, .. } => { let _: &String = a0; let _: &::findings::Kind = a1; let _: &::findings::Severity = a2; let _: &String = a3; let _: &String = a4; let _: &Option<::findings::Subject> = a5; let _: &String = a6; let _: &Vec<String> = a7; let _: &Option<u64> = a8; let _: &Option<String> = a9; let _: &Option<String> = a10; let _: &Option<u64> = a11; }
} } };
const _: () = { fn f(a0: ::findings::Kind, a1: impl ::std::convert::Into<String>, a2: impl ::std::convert::Into<String>) -> ::findings::Finding { <::findings::Finding>::new(a0, a1, a2) } };
const _: () = { fn f(a0: ::findings::Finding, a1: &str) -> ::findings::Finding { <::findings::Finding>::distinguished_by(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::findings::Finding) -> Option<&'this str> { <::findings::Finding>::detail(a0) } };
const _: () = { fn f(a0: ::findings::Finding, a1: Option<::findings::Subject>) -> ::findings::Finding { <::findings::Finding>::about(a0, a1) } };
const _: () = { fn f(a0: ::findings::Finding, a1: Option<u64>) -> ::findings::Finding { <::findings::Finding>::at(a0, a1) } };
const _: () = { fn f(a0: ::findings::Finding, a1: Vec<String>) -> ::findings::Finding { <::findings::Finding>::shown_by(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::findings::Finding) -> bool { <::findings::Finding>::is_new_failure(a0) } };
const _: () = { fn f<'this>(a0: &'this ::findings::Finding) -> String { <::findings::Finding>::reason(a0) } };
const _: () = { fn f() where ::findings::Finding: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Kind) { match it {
    ::findings::Kind::PhantomValue {  } => {  }
    ::findings::Kind::FailedWriteObserved {  } => {  }
    ::findings::Kind::OldValue {  } => {  }
    ::findings::Kind::LostUpdate {  } => {  }
    ::findings::Kind::MissingKey {  } => {  }
    ::findings::Kind::UnexpectedKey {  } => {  }
    ::findings::Kind::NoOrder {  } => {  }
    ::findings::Kind::Contradiction {  } => {  }
    ::findings::Kind::Isolation {  } => {  }
    ::findings::Kind::Invariant {  } => {  }
    ::findings::Kind::Timestamps {  } => {  }
    ::findings::Kind::Scenario {  } => {  }
    ::findings::Kind::ReplicaDivergence {  } => {  }
    ::findings::Kind::Violation {  } => {  }
    ::findings::Kind::Episode {  } => {  }
    ::findings::Kind::Crash {  } => {  }
    ::findings::Kind::Stall {  } => {  }
    ::findings::Kind::NotRecovered {  } => {  }
    ::findings::Kind::EndlessCalls {  } => {  }
    ::findings::Kind::DoubtfulStall {  } => {  }
    ::findings::Kind::Inconclusive {  } => {  }
    ::findings::Kind::Vacuous {  } => {  }
    ::findings::Kind::MissingEvidence {  } => {  }
    ::findings::Kind::Exit {  } => {  }
    ::findings::Kind::AfterExit {  } => {  }
    ::findings::Kind::Unhealthy {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::findings::Kind) -> ::findings::Severity { <::findings::Kind>::severity(a0) } };
const _: () = { fn f(a0: ::findings::Kind) -> String { <::findings::Kind>::id(a0) } };
const _: () = { fn f() where ::findings::Kind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::RunVerdict) { match it {
    ::findings::RunVerdict::Valid {  } => {  }
    ::findings::RunVerdict::Invalid {  } => {  }
    ::findings::RunVerdict::Unknown {  } => {  }
    ::findings::RunVerdict::Stuck {  } => {  }
} } };
const _: () = { fn f() where ::findings::RunVerdict: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Severity) { match it {
    ::findings::Severity::WrongData {  } => {  }
    ::findings::Severity::Crash {  } => {  }
    ::findings::Severity::Stall {  } => {  }
    ::findings::Severity::Undecided {  } => {  }
    ::findings::Severity::Leak {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::findings::Severity) -> bool { <::findings::Severity>::is_failure(a0) } };
const _: () = { fn f(a0: ::findings::Severity) -> &'static str { <::findings::Severity>::name(a0) } };
const _: () = { fn f() where ::findings::Severity: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Standing) { match it {
    ::findings::Standing::Valid {  } => {  }
    ::findings::Standing::Known {  } => {  }
    ::findings::Standing::Undecided {  } => {  }
    ::findings::Standing::Failed {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::findings::Standing: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Subject) { match it {
    ::findings::Subject::Key { 0: a0 } => { let _: &String = a0; }
    ::findings::Subject::Region { 0: a0 } => { let _: &u64 = a0; }
    ::findings::Subject::Process { 0: a0 } => { let _: &String = a0; }
    ::findings::Subject::Episode { 0: a0 } => { let _: &u32 = a0; }
    _ => {  }
} } };
const _: () = { fn f() where ::findings::Subject: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &[::findings::Finding]) -> impl ::std::iter::Iterator<Item = &::findings::Finding> { ::findings::bugs(a0) } };
const _: () = { use ::findings::known; };
const _: () = { fn f(a0: &[::findings::Finding]) -> ::std::collections::BTreeSet<&str> { ::findings::known_names(a0) } };
const _: () = { fn f(a0: &[::findings::Finding]) -> Vec<&::findings::Finding> { ::findings::ranked(a0) } };
const _: () = { fn f(a0: &[::findings::Finding]) -> ::findings::Standing { ::findings::standing(a0) } };
const _: () = { fn f(a0: &[::findings::Finding]) -> ::findings::RunVerdict { ::findings::verdict(a0) } };
const _: () = { fn f<'a>(it: &::findings::known::Affected<'a>) { match it {
    ::findings::known::Affected { component: a0, since: a1, fixed: a2, .. } => { let _: &&'a str = a0; let _: &Option<&'a str> = a1; let _: &&'a [&'a str] = a2; }
} } };
const _: () = { fn f() { let _: &::findings::known::Affected<'_> = &<::findings::known::Affected<'_>>::ALL; } };
const _: () = { fn f<'this>(a0: &'this ::findings::known::Affected<'_>, a1: &[(String, String)]) -> bool { <::findings::known::Affected<'_>>::includes_any(a0, a1) } };
const _: () = { fn f(it: &::findings::known::Circumstances) { match it {
    ::findings::known::Circumstances { versions: a0, client: a1, faults: a2, merges_gets: a3, reproducer_of: a4, .. } => { let _: &Vec<(String, String)> = a0; let _: &String = a1; let _: &Vec<(String, u64)> = a2; let _: &bool = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f() where ::findings::known::Circumstances: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f<'a>(it: &::findings::known::KnownBug<'a>) { match it {
    ::findings::known::KnownBug { name: a0, meaning: a1, cause: a2, severity: a3, affected: a4, upstream: a5, workaround: a6, shown_by: a7, matcher: a8, .. } => { let _: &&'a str = a0; let _: &&'a str = a1; let _: &&'a str = a2; let _: &::findings::Severity = a3; let _: &::findings::known::Affected<'a> = a4; let _: &Option<&'a str> = a5; let _: &Option<&'a str> = a6; let _: &Option<&'a str> = a7; let _: &::findings::known::Matcher<'a> = a8; }
} } };
const _: () = { const fn f<'a>(a0: &'a str, a1: ::findings::known::Matcher<'a>) -> ::findings::known::KnownBug<'a> { <::findings::known::KnownBug<'a>>::declared(a0, a1) } };
const _: () = { fn f<'a>(it: &::findings::known::Matcher<'a>) { match it {
    ::findings::known::Matcher { traced: a0, crash: a1, stall: a2, kinds: a3, name: a4, client: a5, fault: a6, .. } => { let _: &bool = a0; let _: &Option<&'a str> = a1; let _: &Option<&'a str> = a2; let _: &&'a [::findings::Kind] = a3; let _: &Option<&'a str> = a4; let _: &Option<&'a str> = a5; let _: &Option<&'a str> = a6; }
} } };
const _: () = { fn f() { let _: &::findings::known::Matcher<'_> = &<::findings::known::Matcher<'_>>::NOTHING; } };
const _: () = { fn f() { let _: &&[::findings::known::KnownBug<'static>] = &::findings::known::REGISTRY; } };
const _: () = { const fn f(a0: &str) -> &'static str { ::findings::known::cause_of(a0) } };
const _: () = { fn f(a0: &mut [::findings::Finding], a1: &[::findings::known::KnownBug<'_>], a2: &::findings::known::Circumstances) { ::findings::known::mark(a0, a1, a2) } };
const _: () = { fn f(a0: &str) -> Option<&'static ::findings::known::KnownBug<'static>> { ::findings::known::named(a0) } };

// histories
const _: () = { fn f<'this>(a0: &'this ::histories::Source) -> &'this [::histories::import::ImpossibleResponse] { <::histories::Source>::impossible_responses(a0) } };
const _: () = { fn f(it: &::histories::import::Assumed) { match it {
    ::histories::import::Assumed { notes: a0, notes_if_invalid: a1, doubt: a2, doubt_of_absence: a3, doubt_of_ties: a4, lacks_order: a5, client_names: a6, .. } => { let _: &Vec<String> = a0; let _: &Vec<String> = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; let _: &Option<String> = a4; let _: &bool = a5; let _: &::std::collections::BTreeMap<i64, String> = a6; }
} } };
const _: () = { fn f() { let _: &::histories::ClientId = &::histories::import::INITIAL_CLIENT; } };
const _: () = { fn f(it: &::histories::import::ImpossibleResponse) { match it {
    ::histories::import::ImpossibleResponse { event: a0, client: a1, finish_ns: a2, sentence: a3, .. } => { let _: &u64 = a0; let _: &i64 = a1; let _: &u64 = a2; let _: &String = a3; }
} } };
const _: () = { fn f() where ::histories::import::ImpossibleResponse: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };

// judge
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> Option<::judge::Assessment> { <::judge::Assessment>::read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::findings::RunVerdict { <::judge::Assessment>::verdict(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::findings::Finding] { <::judge::Assessment>::findings(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<::findings::Failure> { <::judge::Assessment>::failure(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::findings::known::Circumstances { <::judge::Assessment>::circumstances(a0) } };
const _: () = { fn f(it: &::judge::Details) { match it {
    ::judge::Details { findings: a0, checks: a1, interleavings: a2, liveness: a3, read_paths: a4, raft_faults: a5, raft_episodes: a6, change_feed: a7, excessive_drift: a8, assumed: a9, unchecked: a10, nemesis: a11, .. } => { let _: &Vec<::findings::Finding> = a0; let _: &Vec<::findings::Coverage> = a1; let _: &Option<::judge::interleavings::Interleavings> = a2; let _: &Option<::liveness::Liveness> = a3; let _: &Option<::judge::observers::ObserverReport> = a4; let _: &Option<::judge::observers::ObserverReport> = a5; let _: &Vec<Vec<::serde_json::Value>> = a6; let _: &Option<::judge::observers::ObserverReport> = a7; let _: &Option<::judge::clock_drift::ExcessiveDrift> = a8; let _: &Vec<String> = a9; let _: &Vec<String> = a10; let _: &Vec<::judge::foreign_faults::NemesisOperation> = a11; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details, a1: &::judge::Judgement) -> ::std::borrow::Cow<'this, ::judge::Details> { <::judge::Details>::of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> ::findings::RunVerdict { <::judge::Details>::verdict(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details, a1: ::findings::Kind) -> impl ::std::iter::Iterator<Item = &'this ::findings::Finding> { <::judge::Details>::of_kind(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> Option<::findings::Severity> { <::judge::Details>::severity(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> String { <::judge::Details>::failures_in_short(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> ::findings::RunVerdict { <::judge::Judgement>::verdict(a0) } };
const _: () = { fn f() { let _: &&str = &::judge::OPERATIONS; } };
const _: () = { use ::judge::RunVerdict; };
const _: () = { fn f() { let _: &&str = &::judge::UNREADABLE_FEED; } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::judge::assess_file(a0, a1) } };
const _: () = { use ::judge::clock_drift; };
const _: () = { fn f(a0: &[::findings::Finding]) -> ::std::collections::BTreeSet<String> { ::judge::failure_names(a0) } };
const _: () = { fn f(a0: &::checker::Verdict) -> Vec<::findings::Finding> { ::judge::findings_of_operations(a0) } };
const _: () = { fn f(a0: ::checker::FindingKind) -> ::findings::Kind { ::judge::kind_of(a0) } };
const _: () = { use ::judge::known; };
const _: () = { use ::judge::promises; };
const _: () = { fn f<'this>(a0: &'this ::judge::anomalies::Anomalies) -> Option<::findings::Failure> { <::judge::anomalies::Anomalies>::failure(a0) } };
const _: () = { fn f(it: &::judge::clock_drift::ExcessiveDrift) { match it {
    ::judge::clock_drift::ExcessiveDrift { drift_ppm: a0, tolerated_ppm: a1, .. } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::judge::clock_drift::ExcessiveDrift: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::clock_drift::HEADER_FIELD; } };
const _: () = { fn f() { let _: &&str = &::judge::interleavings::INTERLEAVINGS; } };
const _: () = { fn f(it: &::judge::observers::ObserverFinding) { match it {
    ::judge::observers::ObserverFinding { kind: a0, name: a1, sentence: a2, evidence: a3, at_ns: a4, .. } => { let _: &::judge::observers::ObserverFindingKind = a0; let _: &String = a1; let _: &String = a2; let _: &Vec<String> = a3; let _: &Option<u64> = a4; }
} } };
const _: () = { fn f() { let _: &&str = &::judge::observers::READ_PATHS; } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::parts::Merged, a1: u64, a2: (&::judge::Judgement, &::judge::Details), a3: f64, a4: u64) { <::judge::parts::Merged>::add(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: ::judge::parts::Merged) -> ::judge::Assessment { <::judge::parts::Merged>::assessment(a0) } };
const _: () = { fn f() { let _: &&str = &::judge::progress::LIVENESS; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::END_CHECK; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::END_FIELD; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::MODES_FIELD; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::RECOVERY_FIELD; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::TIMESTAMPS_FIELD; } };
const _: () = { fn f() -> [::histories::What; 2] { ::judge::promises::end_events() } };
const _: () = { fn f() { let _: &&str = &::judge::shards::SHARDS; } };
const _: () = { fn f(a0: &[::std::path::PathBuf], a1: &::checker::Options) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::judge::shards::merge(a0, a1) } };

// liveness
const _: () = { fn f(it: &::liveness::Check) { match it {
    ::liveness::Check::Failover {  } => {  }
    ::liveness::Check::Isolation {  } => {  }
    ::liveness::Check::Service {  } => {  }
    ::liveness::Check::Replicas {  } => {  }
    ::liveness::Check::Operators {  } => {  }
    ::liveness::Check::Busy {  } => {  }
    ::liveness::Check::SelfRepair {  } => {  }
    ::liveness::Check::Timestamps {  } => {  }
    ::liveness::Check::Locks {  } => {  }
    ::liveness::Check::SafeTs {  } => {  }
    ::liveness::Check::Gc {  } => {  }
    ::liveness::Check::PdFailover {  } => {  }
    ::liveness::Check::Requests {  } => {  }
    ::liveness::Check::CatchUp {  } => {  }
    ::liveness::Check::Throughput {  } => {  }
    ::liveness::Check::Latency {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::liveness::Check) -> bool { <::liveness::Check>::is_of_service(a0) } };
const _: () = { fn f(it: &::liveness::Eviction) { match it {
    ::liveness::Eviction { store: a0, scheduler: a1, recovery_s: a2, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: u64, a1: String, a2: u64) -> ::liveness::Eviction { <::liveness::Eviction>::new(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Eviction) -> String { <::liveness::Eviction>::describe(a0) } };
const _: () = { fn f() where ::liveness::Eviction: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::FaultService) { match it {
    ::liveness::FaultService { fault: a0, name: a1, before: a2, during: a3, after: a4, throughput_back_ms: a5, p99_back_ms: a6, memory_mib: a7, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &::liveness::Level = a2; let _: &::liveness::Level = a3; let _: &::liveness::Level = a4; let _: &Option<u64> = a5; let _: &Option<u64> = a6; let _: &::std::collections::BTreeMap<u64, [Option<u64>; 3]> = a7; }
} } };
const _: () = { fn f() where ::liveness::FaultService: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Level) { match it {
    ::liveness::Level { length_ms: a0, successes: a1, p99_us: a2, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: ::liveness::Level) -> f64 { <::liveness::Level>::per_s(a0) } };
const _: () = { fn f() where ::liveness::Level: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Liveness) { match it {
    ::liveness::Liveness { timing: a0, failover_bound: a1, recovery_bound: a2, faults: a3, served_regions: a4, passed: a5, violations: a6, no_failover: a7, is_vacuous: a8, gaps: a9, skipped: a10, evictions: a11, service: a12, service_bounds: a13, .. } => { let _: &::liveness::Timing = a0; let _: &::liveness::Bound = a1; let _: &::liveness::Bound = a2; let _: &Vec<::liveness::FaultTimes> = a3; let _: &u64 = a4; let _: &Vec<(::liveness::Check, u64)> = a5; let _: &Vec<::liveness::Violation> = a6; let _: &Option<String> = a7; let _: &bool = a8; let _: &Vec<String> = a9; let _: &Vec<::liveness::Unchecked> = a10; let _: &Vec<::liveness::Eviction> = a11; let _: &Vec<::liveness::FaultService> = a12; let _: &Option<::liveness::ServiceBounds> = a13; }
} } };
const _: () = { fn f(it: &::liveness::Observation) { match it {
    ::liveness::Observation::Setup { 0: a0 } => { let _: &::liveness::Setup = a0; }
    ::liveness::Observation::Outage { 0: a0 } => { let _: &Box<::liveness::Outage> = a0; }
    ::liveness::Observation::Degraded { 0: a0 } => { let _: &::liveness::Degraded = a0; }
    ::liveness::Observation::Wait { 0: a0 } => { let _: &::liveness::Wait = a0; }
    ::liveness::Observation::Served { 0: a0 } => { let _: &u64 = a0; }
    ::liveness::Observation::Unchecked { 0: a0 } => { let _: &::liveness::Unchecked = a0; }
    ::liveness::Observation::Skipped { 0: a0 } => { let _: &::liveness::Unchecked = a0; }
    ::liveness::Observation::Evicted { 0: a0 } => { let _: &::liveness::Eviction = a0; }
    ::liveness::Observation::Service { 0: a0 } => { let _: &Box<::liveness::Sample> = a0; }
    _ => {  }
} } };
const _: () = { fn f(it: &::liveness::Sample) { match it {
    ::liveness::Sample { window_ns: a0, conditions: a1, memory_mib: a2, .. } => { let _: &(u64, u64) = a0; let _: &::liveness::Conditions = a1; let _: &::std::collections::BTreeMap<u64, u64> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::Sample, a1: u64) { <::liveness::Sample>::succeeded(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::Sample, a1: (u64, u64), a2: u64) { <::liveness::Sample>::waited(a0, a1, a2) } };
const _: () = { fn f() where ::liveness::Sample: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Series) { match it {
    ::liveness::Series { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::Series, a1: ::histories::EventRef<'_>) { <::liveness::Series>::observe(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Series, a1: usize) -> Vec<(u64, ::liveness::Level)> { <::liveness::Series>::levels(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Series, a1: (u64, u64)) -> ::std::collections::BTreeMap<u64, Vec<(u64, u64)>> { <::liveness::Series>::memory_mib(a0, a1) } };
const _: () = { fn f() where ::liveness::Series: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::liveness::ServiceBounds) { match it {
    ::liveness::ServiceBounds { throughput_min_percent: a0, p99_max_ms: a1, recovery_max_ms: a2, .. } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &Option<u64> = a2; }
} } };
const _: () = { fn f(a0: ::liveness::ServiceBounds) -> String { <::liveness::ServiceBounds>::describe(a0) } };
const _: () = { fn f() where ::liveness::ServiceBounds: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Setup) { match it {
    ::liveness::Setup { timing: a0, failover_max_ms: a1, chose_lengths: a2, required: a3, pd_members: a4, service_bounds: a5, .. } => { let _: &::liveness::Timing = a0; let _: &Option<u64> = a1; let _: &bool = a2; let _: &Option<Vec<::liveness::Check>> = a3; let _: &Option<u32> = a4; let _: &Option<::liveness::ServiceBounds> = a5; }
} } };
const _: () = { fn f(it: &::liveness::Timing) { match it {
    ::liveness::Timing { election_min_ms: a0, election_max_ms: a1, lease_ms: a2, wake_ms: a3, region_heartbeat_ms: a4, store_heartbeat_ms: a5, advance_ts_ms: a6, peer_down_ms: a7, store_down_ms: a8, pd_lease_ms: a9, pd_election_ms: a10, is_assumed: a11, election_median_ms: a12, disk_hang_ms: a13, dr_sites: a14, dns_cache_ms: a15, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &Option<u64> = a10; let _: &bool = a11; let _: &Option<u64> = a12; let _: &Option<u64> = a13; let _: &Option<Vec<(u64, String)>> = a14; let _: &Option<u64> = a15; }
} } };
const _: () = { fn f(it: &::liveness::Unchecked) { match it {
    ::liveness::Unchecked { check: a0, cause: a1, .. } => { let _: &::liveness::Check = a0; let _: &String = a1; }
} } };
const _: () = { fn f(a0: ::liveness::Check, a1: String) -> ::liveness::Unchecked { <::liveness::Unchecked>::new(a0, a1) } };
const _: () = { fn f() where ::liveness::Unchecked: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Violation) { match it {
    ::liveness::Violation { check: a0, region: a1, voters: a2, begin_ns: a3, length_ms: a4, sentence: a5, bound: a6, faults: a7, reports: a8, doubt: a9, .. } => { let _: &::liveness::Check = a0; let _: &Option<u64> = a1; let _: &Vec<u64> = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &String = a5; let _: &::liveness::Bound = a6; let _: &Vec<String> = a7; let _: &Vec<String> = a8; let _: &Option<String> = a9; }
} } };

// nemesis
const _: () = { fn f(it: &::nemesis::AimedFault) { match it {
    ::nemesis::AimedFault { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault, a1: &[::nemesis::Server]) -> ::std::result::Result<u32, String> { <::nemesis::AimedFault>::check(a0, a1) } };
const _: () = { fn f() { let _: &&str = &<::nemesis::AimedFault>::VICTIMS; } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = (&'static str, &'static [&'static str])> { <::nemesis::AimedFault>::actions() } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> &'this str { <::nemesis::AimedFault>::text(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> &'static str { <::nemesis::AimedFault>::name(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> ::nemesis::FaultKind { <::nemesis::AimedFault>::kind(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> Option<::nemesis::FaultKind> { <::nemesis::AimedFault>::kind_on_pd(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> bool { <::nemesis::AimedFault>::deletes_pods(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> bool { <::nemesis::AimedFault>::cuts_clients(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault) -> Option<u64> { <::nemesis::AimedFault>::disk_delay_ms(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::AimedFault, a1: ::nemesis::Action) -> ::nemesis::Action { <::nemesis::AimedFault>::sized(a0, a1) } };
const _: () = { fn f() where ::nemesis::AimedFault: ::std::fmt::Debug + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Aims) -> &::std::collections::BTreeMap<usize, ::nemesis::AimedFault> { it } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Disturbance, a1: ::histories::fault::field::NetworkPlace) -> ::nemesis::Disturbance { <::nemesis::Disturbance>::at(a0, a1) } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Faults>::DELETE_POD; } };
const _: () = { fn f() { let _: &&[&str] = &<::nemesis::Faults>::SHORTHANDS; } };
const _: () = { fn f(it: &::nemesis::Limits) { match it {
    ::nemesis::Limits { fault_ms: a0, stores_down: a1, stores_killed: a2, .. } => { let _: &u64 = a0; let _: &u32 = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f(a0: &[::nemesis::PlannedFault], a1: (u32, u32), a2: &dyn ::std::ops::Fn(usize) -> u32) -> ::nemesis::Limits { <::nemesis::Limits>::of(a0, a1, a2) } };
const _: () = { fn f(a0: ::nemesis::Limits, a1: ::nemesis::Limits) -> ::nemesis::Limits { <::nemesis::Limits>::union(a0, a1) } };
const _: () = { fn f() where ::nemesis::Limits: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Scope) { match it {
    ::nemesis::Scope { victims: a0, others: a1, reaches_clients: a2, disk_delay_ms: a3, deletes_pods: a4, .. } => { let _: &Vec<::histories::fault::field::NetworkPlace> = a0; let _: &Vec<::histories::fault::field::NetworkPlace> = a1; let _: &bool = a2; let _: &Option<u64> = a3; let _: &bool = a4; }
} } };
const _: () = { fn f() where ::nemesis::Scope: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Server) { match it {
    ::nemesis::Server { place: a0, number: a1, host: a2, zone: a3, .. } => { let _: &::histories::fault::field::NetworkPlace = a0; let _: &u64 = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; }
} } };
const _: () = { fn f(a0: ::histories::fault::field::NetworkPlace) -> ::nemesis::Server { <::nemesis::Server>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Server) -> Option<::nemesis::StoreId> { <::nemesis::Server>::store(a0) } };
const _: () = { fn f() where ::nemesis::Server: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::Target for User<T> where Self: Send + Sync {
    fn capabilities(self: &Self) -> ::nemesis::Capabilities { loop {} }
    fn stores(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Store>> { loop {} }
    fn regions(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Region>> { loop {} }
    fn pause(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn resume(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn kill(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn delete_pods(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn failure_domain(self: &Self, _: usize, _: ::nemesis::StoreId) -> Option<::nemesis::FailureDomain> { loop {} }
    fn start(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn transfer_leader(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn move_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn remove_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn max_replicas(self: &Self) -> ::nemesis::Pending<'_, u32> { loop {} }
    fn set_max_replicas(self: &Self, _: u32) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn split(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn merge(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn cancel_operator(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn withdraw_request(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn pds(self: &Self) -> ::nemesis::Pending<'_, ::nemesis::Pds> { loop {} }
    fn transfer_pd_leader(self: &Self) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
    fn fail_disks(self: &Self, _: Vec<::nemesis::StoreId>, _: ::nemesis::DiskErrors) -> ::nemesis::Pending<'_, (Vec<::nemesis::SeenProcess>, Option<String>)> { loop {} }
    fn cut_power(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, (Vec<::nemesis::SeenProcess>, Option<String>)> { loop {} }
    fn disturb(self: &Self, _: usize, _: ::nemesis::Disturbance) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn servers(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Server>> { loop {} }
    fn disturb_within(self: &Self, _: usize, _: ::nemesis::Disturbance, _: ::nemesis::Scope) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn hits_shared_disk(self: &Self, _: &::nemesis::Disturbance) -> bool { loop {} }
    fn may_operate(self: &Self, _: ::nemesis::Operation, _: Option<::nemesis::StoreId>) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn has_taken_effect(self: &Self, _: usize) -> ::nemesis::Pending<'_, bool> { loop {} }
    fn end_disturbance(self: &Self, _: usize) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
    fn resume_all_now(self: &Self) { loop {} }
} };
const _: () = { fn f(a0: &[::nemesis::PlannedFault], a1: ::nemesis::Aims, a2: Option<::nemesis::Limits>, a3: ::std::sync::Arc<dyn ::nemesis::Target>, a4: ::std::sync::Arc<dyn ::nemesis::Observer>, a5: ::tokio::sync::watch::Receiver<bool>) -> ::futures::future::BoxFuture<'_, ::nemesis::NemesisReport> { ::nemesis::run_within(a0, a1, a2, a3, a4, a5) } };
const _: () = { use ::nemesis::shell; };
const _: () = { fn f(a0: &[String], a1: &[&str]) -> ::std::process::Command { ::nemesis::shell::command(a0, a1) } };
const _: () = { fn f(a0: ::std::process::Command, a1: &[u8], a2: ::std::time::Duration) -> ::std::io::Result<Vec<u8>> { ::nemesis::shell::output(a0, a1, a2) } };
const _: () = { fn f(a0: &[String], a1: &str) -> Vec<String> { ::nemesis::shell::ssh(a0, a1) } };

// plan
const _: () = { fn f(it: &::plan::Execution) { match it {
    ::plan::Execution { fail_fast: a0, free_interval: a1, free_pause_max: a2, history_segment_mib: a3, counterexamples_max: a4, details: a5, json: a6, per_key: a7, live: a8, metrics: a9, tui: a10, limits: a11, .. } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &Option<u64> = a3; let _: &Option<u32> = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &Option<::std::net::SocketAddr> = a8; let _: &Option<::std::net::SocketAddr> = a9; let _: &bool = a10; let _: &Option<::nemesis::Limits> = a11; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::Execution) -> bool { <::plan::Execution>::is_watched(a0) } };
const _: () = { fn f() where ::plan::Execution: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::plan::Unstored: From<::plan::Execution> {} };
const _: () = { fn f(it: &::plan::LivenessConfig) { match it {
    ::plan::LivenessConfig { checks: a0, failover_max_ms: a1, throughput_min_percent: a2, p99_max_ms: a3, recovery_max_ms: a4, idle_regions: a5, keep_operators: a6, .. } => { let _: &Option<bool> = a0; let _: &Option<u64> = a1; let _: &Option<u64> = a2; let _: &Option<u64> = a3; let _: &Option<u64> = a4; let _: &u32 = a5; let _: &bool = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::LivenessConfig) -> bool { <::plan::LivenessConfig>::has_service_bounds(a0) } };
const _: () = { fn f(it: &::plan::Plan) { match it {
    ::plan::Plan { config: a0, schedule: a1, zones: a2, scenario: a3, branch: a4, interleave: a5, raft_faults: a6, change_feed: a7, boundary_values: a8, txn_options: a9, read_paths: a10, liveness: a11, execution: a12, .. } => { let _: &::plan::config::Config = a0; let _: &Vec<::nemesis::PlannedFault> = a1; let _: &u32 = a2; let _: &Option<::plan::scenario::ScenarioConfig> = a3; let _: &Option<::plan::Branch> = a4; let _: &Option<::plan::Interleave> = a5; let _: &Option<::plan::raft::RaftFaults> = a6; let _: &bool = a7; let _: &bool = a8; let _: &::script::Options = a9; let _: &::std::collections::BTreeSet<::read_paths::ReadPath> = a10; let _: &::plan::LivenessConfig = a11; let _: &::plan::Execution = a12; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::nemesis::Aims { <::plan::Plan>::aims(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::affects_pd(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<::nemesis::Server> { <::plan::Plan>::own_servers(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::confines_change_feed(a0) } };
const _: () = { fn f(a0: ::plan::Plan, a1: u32) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::with_clock_drift(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Option<u32> { <::plan::Plan>::exceeded_drift_ppm(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::plan::Unstored { <::plan::Plan>::unstored(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::plan::Unstored) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::read_whole(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::runs_episodes(a0) } };
const _: () = { fn f(a0: ::plan::Plan, a1: Option<u64>, a2: Option<u64>) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::into_experiment(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::measures_service(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_read_paths(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> impl ::std::iter::Iterator<Item = ::read_paths::ReadPath> { <::plan::Plan>::all_read_paths(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Option<String> { <::plan::Plan>::row_prefix(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_options(a0) } };
const _: () = { fn f(it: &::plan::Unstored) { match it {
    ::plan::Unstored { .. } => {  }
} } };
const _: () = { fn f() where ::plan::Unstored: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + From<::plan::Execution> + PartialEq + Send + Sync {} };
const _: () = { use ::plan::read_paths; };
const _: () = { fn f<'this>(a0: &'this ::plan::config::AttachConfig) -> String { <::plan::config::AttachConfig>::location(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::AttachConfig, a1: &[String]) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::AttachConfig>::set_destinations(a0, a1) } };
const _: () = { fn f(it: &::plan::config::TargetCapabilities) { match it {
    ::plan::config::TargetCapabilities { virtual_time: a0, shared: a1, real_tikv: a2, own_processes: a3, proxied_clients: a4, server_settings: a5, failpoints: a6, upgrades: a7, defects: a8, .. } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &bool = a8; }
} } };
const _: () = { fn f(a0: ::plan::config::TargetCapabilities) -> bool { <::plan::config::TargetCapabilities>::controls_tikv(a0) } };
const _: () = { fn f(a0: ::plan::config::TargetCapabilities) -> bool { <::plan::config::TargetCapabilities>::has_dedicated_tikv(a0) } };
const _: () = { fn f(a0: ::plan::config::TargetCapabilities) -> bool { <::plan::config::TargetCapabilities>::build_lacks_failpoints(a0) } };
const _: () = { fn f() where ::plan::config::TargetCapabilities: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> ::plan::config::TargetCapabilities { <::plan::config::TargetConfig>::capabilities(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::TargetConfig) -> Option<&'this mut ::plan::stress::Stress> { <::plan::config::TargetConfig>::stress_mut(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::TargetConfig) { <::plan::config::TargetConfig>::remove_stress(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::TargetConfig) -> Option<&'this mut Vec<::plan::config::ServerSetting>> { <::plan::config::TargetConfig>::settings_mut(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::TargetConfig) -> Option<&'this mut Vec<::plan::config::OwnFailpoint>> { <::plan::config::TargetConfig>::failpoints_mut(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Option<&'this ::std::path::Path> { <::plan::config::TargetConfig>::tikv_server(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::allows_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::TargetConfig) { <::plan::config::TargetConfig>::revoke_permissions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig, a1: &::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::has_access_of(a0, a1) } };
const _: () = { fn f(it: &::plan::config::TopologySource) { match it {
    ::plan::config::TopologySource::TiupCluster { 0: a0 } => { let _: &String = a0; }
    ::plan::config::TopologySource::File { 0: a0 } => { let _: &::std::path::PathBuf = a0; }
    ::plan::config::TopologySource::Kubernetes { cluster: a0, image: a1 } => { let _: &String = a0; let _: &Option<String> = a1; }
    _ => {  }
} } };
const _: () = { fn f() where ::plan::config::TopologySource: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::plan::config::shell_word; };
const _: () = { fn f(it: &::plan::raft::RaftFaults) { match it {
    ::plan::raft::RaftFaults { episodes: a0, corpus: a1, unguided: a2, without_holds: a3, .. } => { let _: &Vec<Vec<::plan::raft::RaftStep>> = a0; let _: &Vec<Vec<::plan::raft::RaftStep>> = a1; let _: &bool = a2; let _: &bool = a3; }
} } };
const _: () = { fn f(it: &::plan::raft::RaftStep) { match it {
    ::plan::raft::RaftStep::Filter { 0: a0 } => { let _: &::plan::raft::MessageFilter = a0; }
    ::plan::raft::RaftStep::Heal {  } => {  }
    ::plan::raft::RaftStep::Split {  } => {  }
    ::plan::raft::RaftStep::MergeAway {  } => {  }
    ::plan::raft::RaftStep::MergeIn {  } => {  }
    ::plan::raft::RaftStep::Transfer { 0: a0 } => { let _: &::plan::raft::Role = a0; }
    ::plan::raft::RaftStep::Add { 0: a0 } => { let _: &::plan::raft::Role = a0; }
    ::plan::raft::RaftStep::Remove { 0: a0 } => { let _: &::plan::raft::Role = a0; }
    ::plan::raft::RaftStep::Move { 0: a0, 1: a1 } => { let _: &::plan::raft::Role = a0; let _: &::plan::raft::Role = a1; }
    ::plan::raft::RaftStep::Idle {  } => {  }
    ::plan::raft::RaftStep::Work {  } => {  }
    ::plan::raft::RaftStep::Wait { 0: a0 } => { let _: &u32 = a0; }
    ::plan::raft::RaftStep::Burst { 0: a0 } => { let _: &u32 = a0; }
    ::plan::raft::RaftStep::Await { 0: a0 } => { let _: &::plan::raft::MessageTag = a0; }
    ::plan::raft::RaftStep::Delay { 0: a0, 1: a1 } => { let _: &String = a0; let _: &u32 = a1; }
    ::plan::raft::RaftStep::Kill { 0: a0 } => { let _: &::plan::raft::Role = a0; }
    ::plan::raft::RaftStep::Stop { 0: a0 } => { let _: &::plan::raft::Role = a0; }
    ::plan::raft::RaftStep::HoldThreads { 0: a0, 1: a1 } => { let _: &String = a0; let _: &::plan::raft::Role = a1; }
    ::plan::raft::RaftStep::AwaitHold {  } => {  }
    ::plan::raft::RaftStep::ReleaseThreads {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&str = &::plan::read_paths::ATTACHED_TABLE; } };
const _: () = { use ::plan::read_paths::ReadPath; };
const _: () = { fn f(a0: ::read_paths::ReadPath, a1: &::script::Support) -> Option<::script::Feature> { ::plan::read_paths::lacking(a0, a1) } };

// read_paths
const _: () = { fn f(it: &::read_paths::Error) { match it {
    ::read_paths::Error::Locked { 0: a0 } => {  }
    ::read_paths::Error::Conflict {  } => {  }
    ::read_paths::Error::NotServed { 0: a0 } => { let _: &String = a0; }
    ::read_paths::Error::Wrong { 0: a0 } => { let _: &String = a0; }
    ::read_paths::Error::Rejected { 0: a0 } => { let _: &String = a0; }
    ::read_paths::Error::Unavailable { 0: a0 } => { let _: &String = a0; }
    _ => {  }
} } };
const _: () = { fn f(a0: impl ::std::fmt::Display) -> ::read_paths::Error { <::read_paths::Error>::unavailable(a0) } };
const _: () = { fn f(a0: String) -> ::read_paths::Error { <::read_paths::Error>::of_message(a0) } };
const _: () = { fn f() where ::read_paths::Error: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::FlashedBack) { match it {
    ::read_paths::FlashedBack { start_ts: a0, commit_ts: a1, left_closed: a2, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::read_paths::FlashedBack: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Http) { match it {
    ::read_paths::Http::Get {  } => {  }
    ::read_paths::Http::Post { 0: a0 } => { let _: &String = a0; }
    ::read_paths::Http::Delete {  } => {  }
} } };
const _: () = { fn f() where ::read_paths::Http: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Layout) { match it {
    ::read_paths::Layout { is_index: a0, rows_before: a1, rows_after: a2, long_bytes: a3, .. } => { let _: &bool = a0; let _: &u16 = a1; let _: &u16 = a2; let _: &u16 = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Layout) -> ::std::result::Result<(), String> { <::read_paths::Layout>::check(a0) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Layout, a1: &[u8]) -> Vec<u8> { <::read_paths::Layout>::value(a0, a1) } };
const _: () = { fn f() where ::read_paths::Layout: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Query) { match it {
    ::read_paths::Query { ts: a0, since: a1, options: a2, resolved_locks: a3, committed_locks: a4, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::std::collections::BTreeSet<::read_paths::ReadOption> = a2; let _: &Vec<u64> = a3; let _: &Vec<u64> = a4; }
} } };
const _: () = { fn f(a0: u64) -> ::read_paths::Query { <::read_paths::Query>::at(a0) } };
const _: () = { fn f() where ::read_paths::Query: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::ReadOption) { match it {
    ::read_paths::ReadOption::Reverse {  } => {  }
    ::read_paths::ReadOption::Paged {  } => {  }
    ::read_paths::ReadOption::Points {  } => {  }
    ::read_paths::ReadOption::KeysOnly {  } => {  }
    ::read_paths::ReadOption::Cached {  } => {  }
    ::read_paths::ReadOption::ReadCommitted {  } => {  }
    ::read_paths::ReadOption::CheckTs {  } => {  }
    ::read_paths::ReadOption::Follower {  } => {  }
    ::read_paths::ReadOption::KnownLocks {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&[::read_paths::ReadOption] = &<::read_paths::ReadOption>::ALL; } };
const _: () = { fn f(a0: ::read_paths::ReadOption) -> &'static str { <::read_paths::ReadOption>::name(a0) } };
const _: () = { fn f(a0: ::read_paths::ReadOption) -> &'static str { <::read_paths::ReadOption>::help(a0) } };
const _: () = { fn f(a0: ::read_paths::ReadOption, a1: &::std::collections::BTreeSet<::read_paths::ReadOption>) -> bool { <::read_paths::ReadOption>::fits(a0, a1) } };
const _: () = { fn f() where ::read_paths::ReadOption: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::ReadPath) { match it {
    ::read_paths::ReadPath::Coprocessor {  } => {  }
    ::read_paths::ReadPath::Backup {  } => {  }
    ::read_paths::ReadPath::LogBackup {  } => {  }
    ::read_paths::ReadPath::Flashback {  } => {  }
    ::read_paths::ReadPath::MemoryEngine {  } => {  }
    ::read_paths::ReadPath::Diagnostics {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&[::read_paths::ReadPath] = &<::read_paths::ReadPath>::ALL; } };
const _: () = { fn f(a0: ::read_paths::ReadPath) -> &'static str { <::read_paths::ReadPath>::name(a0) } };
const _: () = { fn f(a0: ::read_paths::ReadPath) -> &'static str { <::read_paths::ReadPath>::help(a0) } };
const _: () = { fn f() where ::read_paths::ReadPath: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Reader) { match it {
    ::read_paths::Reader { .. } => {  }
} } };
const _: () = { fn f(a0: &mut dyn ::read_paths::Servers, a1: Vec<::read_paths::Table>) -> ::std::result::Result<::read_paths::Reader, ::read_paths::Error> { <::read_paths::Reader>::create(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Reader) -> ::read_paths::Reader { <::read_paths::Reader>::concurrent(a0) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Reader) -> &'this [::read_paths::Table] { <::read_paths::Reader>::tables(a0) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Reader) -> u64 { <::read_paths::Reader>::filled_ts(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::read_paths::Reader, a1: &mut dyn ::read_paths::Servers, a2: (&::read_paths::Table, ::read_paths::Via), a3: &::read_paths::Query) -> ::std::result::Result<::read_paths::Seen, ::read_paths::Error> { <::read_paths::Reader>::read(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this mut ::read_paths::Reader, a1: &mut dyn ::read_paths::Servers) -> ::std::result::Result<bool, ::read_paths::Error> { <::read_paths::Reader>::load_into_memory(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::read_paths::Reader, a1: &mut dyn ::read_paths::Servers) -> ::std::result::Result<(), ::read_paths::Error> { <::read_paths::Reader>::close(a0, a1) } };
const _: () = { fn f() where ::read_paths::Reader: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Route) { match it {
    ::read_paths::Route { region: a0, leader: a1 } => { let _: &::proto::metapb::Region = a0; let _: &::proto::metapb::Peer = a1; }
} } };
const _: () = { fn f() where ::read_paths::Route: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Scratch) { match it {
    ::read_paths::Scratch { .. } => {  }
} } };
const _: () = { fn f() -> ::std::result::Result<::read_paths::Scratch, ::read_paths::Error> { <::read_paths::Scratch>::new() } };
const _: () = { fn f<'this>(a0: &'this mut ::read_paths::Scratch) -> ::std::result::Result<String, ::read_paths::Error> { <::read_paths::Scratch>::new_directory(a0) } };
const _: () = { fn f(a0: &str, a1: &str) -> ::std::result::Result<Vec<Vec<u8>>, ::read_paths::Error> { <::read_paths::Scratch>::files(a0, a1) } };
const _: () = { fn f() where ::read_paths::Scratch: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Seen) { match it {
    ::read_paths::Seen { rows: a0, ts: a1, cached_at: a2, is_in_memory: a3, .. } => { let _: &::std::collections::BTreeMap<i64, Option<Vec<u8>>> = a0; let _: &u64 = a1; let _: &Option<u64> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::read_paths::Seen: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Server) { match it {
    ::read_paths::Server::Pd {  } => {  }
    ::read_paths::Server::Store { 0: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::read_paths::Server: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::read_paths::Servers for User<T> where Self:  {
    fn cluster_id(self: &Self) -> u64 { loop {} }
    fn route(self: &mut Self, _: &[u8]) -> ::std::result::Result<::read_paths::Route, ::read_paths::Error> { loop {} }
    fn timestamp(self: &mut Self) -> ::std::result::Result<u64, ::read_paths::Error> { loop {} }
    fn call(self: &mut Self, _: ::read_paths::Server, _: &str, _: Vec<u8>) -> ::std::result::Result<Vec<Vec<u8>>, ::read_paths::Error> { loop {} }
    fn http(self: &mut Self, _: ::read_paths::Server, _: ::read_paths::Http, _: &str) -> ::std::result::Result<String, ::read_paths::Error> { loop {} }
    fn pause(self: &mut Self) { loop {} }
    fn new_table(self: &mut Self) -> ::std::result::Result<i64, ::read_paths::Error> { loop {} }
    fn new_directory(self: &mut Self) -> ::std::result::Result<String, ::read_paths::Error> { loop {} }
    fn files(self: &mut Self, _: &str, _: &str) -> ::std::result::Result<Vec<Vec<u8>>, ::read_paths::Error> { loop {} }
} };
const _: () = { fn f(it: &::read_paths::Table) { match it {
    ::read_paths::Table { .. } => {  }
} } };
const _: () = { fn f(a0: i64, a1: ::read_paths::Layout, a2: impl ::std::iter::IntoIterator<Item = u8>) -> ::read_paths::Table { <::read_paths::Table>::new(a0, a1, a2) } };
const _: () = { fn f(a0: &[Vec<u8>]) -> Option<::read_paths::Table> { <::read_paths::Table>::of_rows(a0) } };
const _: () = { fn f(a0: u8) -> i64 { <::read_paths::Table>::handle_of(a0) } };
const _: () = { fn f(a0: &[u8], a1: u64) -> i64 { <::read_paths::Table>::id_after(a0, a1) } };
const _: () = { fn f(a0: i64) -> Vec<u8> { <::read_paths::Table>::prefix_of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Table) -> Vec<u8> { <::read_paths::Table>::prefix_of_named(a0) } };
const _: () = { fn f<'this>(a0: &'this ::read_paths::Table) -> impl ::std::iter::Iterator<Item = i64> { <::read_paths::Table>::named(a0) } };
const _: () = { fn f() where ::read_paths::Table: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::read_paths::Via) { match it {
    ::read_paths::Via::KvScan {  } => {  }
    ::read_paths::Via::Scan {  } => {  }
    ::read_paths::Via::Lookup {  } => {  }
    ::read_paths::Via::Checksum {  } => {  }
    ::read_paths::Via::Backup {  } => {  }
    ::read_paths::Via::LogBackup {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&[::read_paths::Via] = &<::read_paths::Via>::ALL; } };
const _: () = { fn f(a0: ::read_paths::Via) -> &'static str { <::read_paths::Via>::name(a0) } };
const _: () = { fn f(a0: ::read_paths::Via) -> &'static str { <::read_paths::Via>::help(a0) } };
const _: () = { fn f(a0: ::read_paths::Via) -> Option<::read_paths::ReadPath> { <::read_paths::Via>::path(a0) } };
const _: () = { fn f(a0: ::read_paths::Via) -> &'static [::read_paths::ReadOption] { <::read_paths::Via>::options(a0) } };
const _: () = { fn f() where ::read_paths::Via: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &mut dyn ::read_paths::Servers, a1: Vec<u8>, a2: Vec<u8>) -> ::std::result::Result<(), ::read_paths::Error> { ::read_paths::abandon_flashbacks(a0, a1, a2) } };
const _: () = { fn f(a0: &[u8]) -> Option<&[u8]> { ::read_paths::column(a0) } };
const _: () = { fn f(a0: &mut dyn ::read_paths::Servers, a1: &::read_paths::Table) -> ::std::result::Result<(), ::read_paths::Error> { ::read_paths::compact(a0, a1) } };
const _: () = { fn f(a0: &mut dyn ::read_paths::Servers, a1: &[::read_paths::Table], a2: u64, a3: bool) -> ::std::result::Result<::read_paths::FlashedBack, ::read_paths::Error> { ::read_paths::flash_back(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &mut dyn ::read_paths::Servers, a1: &::read_paths::Table, a2: u64) -> ::std::result::Result<(), ::read_paths::Error> { ::read_paths::inspect(a0, a1, a2) } };

// report
const _: () = { fn f(a0: (&'static str, &str), a1: Option<&str>, a2: &str, a3: ::report::Form) -> Vec<String> { ::report::bug_lines(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &'static str, a1: &str, a2: ::report::Form) -> Vec<String> { ::report::command_lines(a0, a1, a2) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<::judge::Judgement, ::judge::JudgeError>, a2: &[String], a3: &str, a4: ::report::Output) -> ::std::result::Result<::findings::RunVerdict, ::report::ReportError> { ::report::conclude(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<::judge::Assessment, ::judge::JudgeError>, a2: &[String], a3: &str, a4: ::report::Output) -> ::std::result::Result<::findings::RunVerdict, ::report::ReportError> { ::report::conclude_with(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::judge::Details) -> String { ::report::headline_with(a0, a1) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::judge::Details) -> String { ::report::in_short_with(a0, a1) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::judge::Details) -> Vec<String> { ::report::verdict_with(a0, a1) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::report::html::assessed(a0) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<&::judge::Assessment, &::judge::JudgeError>) -> ::std::result::Result<::std::path::PathBuf, ::report::ReportError> { ::report::html::write_report(a0, a1) } };

// run
const _: () = { fn f(a0: &::plan::Plan) -> ::std::result::Result<::plan::Plan, ::run::RunError> { ::run::pace::before_consent(a0) } };

// run_directory
const _: () = { use ::run_directory::file_name; };
const _: () = { fn f(a0: &str) -> String { ::run_directory::file_name::of(a0) } };
const _: () = { fn f(a0: &str) -> String { ::run_directory::file_name::readable(a0) } };

// script
const _: () = { fn f(it: &::script::Feature) { match it {
    ::script::Feature::Transactions { 0: a0 } => { let _: &::script::TransactionOption = a0; }
    ::script::Feature::FeedRanges {  } => {  }
    ::script::Feature::FeedOwnResolvedTs {  } => {  }
    ::script::Feature::IndexLookups {  } => {  }
    ::script::Feature::LogBackupFlush {  } => {  }
    ::script::Feature::Flashback {  } => {  }
    ::script::Feature::MemoryEnginePage {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::script::Feature) -> &'static [&'static str] { <::script::Feature>::first_versions(a0) } };
const _: () = { fn f() where ::script::Feature: ::std::fmt::Debug + Clone + Copy + Eq + From<::script::TransactionOption> + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::script::Support) { match it {
    ::script::Support { .. } => {  }
} } };
const _: () = { fn f<'a>(a0: impl ::std::iter::IntoIterator<Item = (&'a str, &'a str)>) -> ::script::Support { <::script::Support>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::script::Support, a1: &str) { <::script::Support>::add(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::script::Support, a1: impl ::std::convert::Into<::script::Feature>) -> bool { <::script::Support>::has(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::script::Support, a1: impl ::std::convert::Into<::script::Feature>) -> bool { <::script::Support>::lacks(a0, a1) } };
const _: () = { fn f() where ::script::Support: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f() where ::script::Feature: From<::script::TransactionOption> {} };

// targets
const _: () = { fn f() where ::targets::UnderTestError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::client::PdHttpError> + From<::client::SecurityError> + From<::plan::PlanError> + From<::run_directory::RunDirectoryError> + From<::serde_json::Error> + From<::server_checks::wall_clock::Before1970> + From<::targets::hosts::TopologyError> + From<::tokio::task::JoinError> + Send + Sync {} };
const _: () = { use ::targets::kubernetes; };
const _: () = { fn f() -> ::std::result::Result<::targets::clocks::Preloaded, ::targets::UnderTestError> { <::targets::clocks::Preloaded>::new() } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Preloaded, a1: ::cluster::process_clock::Bend) -> ::std::io::Result<()> { <::targets::clocks::Preloaded>::set(a0, a1) } };
const _: () = { fn f() where ::targets::clocks::Preloaded: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: &::plan::Plan) -> ::std::result::Result<::plan::Plan, ::targets::UnderTestError> { ::targets::consent::obtain(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: &mut dyn ::std::iter::Iterator<Item = ::std::result::Result<::plan::Plan, ::plan::PlanError>>) -> ::std::result::Result<::plan::Plan, ::targets::UnderTestError> { ::targets::consent::obtain_for_parts(a0, a1) } };
const _: () = { fn f(it: &::targets::hosts::TopologyError) { match it {
    ::targets::hosts::TopologyError { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::hosts::TopologyError) -> bool { <::targets::hosts::TopologyError>::exceeds_limit(a0) } };
const _: () = { fn f() where ::targets::hosts::TopologyError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::targets::UnderTestError: From<::targets::hosts::TopologyError> {} };
const _: () = { fn f(a0: &mut ::plan::config::AttachConfig, a1: &::plan::config::TopologySource) -> ::std::result::Result<(), ::targets::hosts::TopologyError> { ::targets::hosts::apply_topology(a0, a1) } };
const _: () = { fn f(it: &::targets::kubernetes::Launcher) { match it {
    ::targets::kubernetes::Launcher { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::kubernetes::Launcher, a1: impl ::std::ops::FnOnce(&str) -> ::std::result::Result<bool, ::targets::UnderTestError>) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::announce(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::kubernetes::Launcher, a1: &::std::path::Path) -> ::std::result::Result<bool, ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::heal(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::kubernetes::Launcher) -> ::std::result::Result<bool, ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::undo_lost_run(a0) } };
const _: () = { fn f(a0: &str, a1: Option<&str>) -> ::std::result::Result<::targets::kubernetes::Launcher, ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::kubernetes::Launcher, a1: &::targets::kubernetes::Task, a2: &(dyn ::std::ops::Fn() -> u8 + Sync)) -> ::std::result::Result<u8, ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::run(a0, a1, a2) } };
const _: () = { fn f() where ::targets::kubernetes::Launcher: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::targets::kubernetes::Task) { match it {
    ::targets::kubernetes::Task { arguments: a0, variables: a1, inputs: a2, outputs: a3, .. } => { let _: &Vec<::std::ffi::OsString> = a0; let _: &Vec<::std::ffi::OsString> = a1; let _: &Vec<(::std::path::PathBuf, Vec<u8>)> = a2; let _: &Vec<(::std::path::PathBuf, ::std::path::PathBuf)> = a3; }
} } };
const _: () = { fn f() where ::targets::kubernetes::Task: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f() -> bool { ::targets::kubernetes::is_in_pod() } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<Option<::liveness::Timing>, ::targets::UnderTestError> { ::targets::survey::timing(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: &::plan::Plan) -> ::std::result::Result<Vec<::nemesis::Server>, ::targets::UnderTestError> { <::targets::under_test::UnderTest>::name_servers(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: &::plan::Plan) -> Option<::nemesis::Limits> { <::targets::under_test::UnderTest>::limits(a0, a1) } };
const _: () = { fn f<'a>(a0: &'a ::targets::under_test::UnderTest, a1: ::nemesis::StoreId, a2: &'a str) -> ::futures::future::BoxFuture<'a, Option<::futures::future::BoxFuture<'static, ()>>> { <::targets::under_test::UnderTest>::pause_at_failpoint(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::targets::under_test::UnderTest, a1: ::nemesis::StoreId, a2: &'a str) -> ::futures::future::BoxFuture<'a, ()> { <::targets::under_test::UnderTest>::release_failpoint(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Vec<::liveness::Eviction> { <::targets::under_test::UnderTest>::evictions(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: bool) -> ::std::collections::BTreeMap<::nemesis::StoreId, u64> { <::targets::under_test::UnderTest>::memory_mib(a0, a1).await } };

// terminal
const _: () = { use ::terminal::shell; };
const _: () = { fn f<W: ::std::convert::AsRef<str>>(a0: impl ::std::iter::IntoIterator<Item = W>) -> String { ::terminal::shell::shell_command::<W>(a0) } };
const _: () = { fn f(a0: &str) -> String { ::terminal::shell::shell_word(a0) } };

// workload
const _: () = { fn f(a0: &::plan::Plan) -> ::workload::Workload { <::workload::Workload>::of_plan(a0) } };
