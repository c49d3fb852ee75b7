// Written by generate.py. Never edit it to make it compile: keep the released item instead.

// campaigns
const _: () = { fn f(it: &::campaigns::CampaignError) { match it {
    ::campaigns::CampaignError::Interrupted { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::Settings { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::Unsuited { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::OtherCampaign { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::NoShards {  } => {  }
    ::campaigns::CampaignError::NotReproduced { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::NotCarriedOut { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::InUse { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::Unreadable { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::campaigns::CampaignError::UnreadableSettings { 0: a0, 1: a1, 2: a2 } => { let _: &&'static str = a0; let _: &::std::path::PathBuf = a1; let _: &::std::io::Error = a2; }
    ::campaigns::CampaignError::Malformed { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::File { 0: a0, 1: a1, 2: a2 } => { let _: &&'static str = a0; let _: &::std::path::PathBuf = a1; let _: &::std::io::Error = a2; }
    ::campaigns::CampaignError::NightsFolder { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::campaigns::CampaignError::NightJournal { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::campaigns::CampaignError::Io { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::campaigns::CampaignError::Unexpected { 0: a0 } => { let _: &String = a0; }
    ::campaigns::CampaignError::InParts { 0: a0, 1: a1 } => { let _: &::run_directory::RunDirectory = a0; let _: &Box<::campaigns::CampaignError> = a1; }
    ::campaigns::CampaignError::System { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::campaigns::CampaignError::Task { 0: a0 } => { let _: &::tokio::task::JoinError = a0; }
    ::campaigns::CampaignError::Json { 0: a0 } => { let _: &::serde_json::Error = a0; }
    ::campaigns::CampaignError::Plan { 0: a0 } => { let _: &::plan::PlanError = a0; }
    ::campaigns::CampaignError::UnderTest { 0: a0 } => { let _: &::targets::UnderTestError = a0; }
    ::campaigns::CampaignError::Run { 0: a0 } => { let _: &::run::RunError = a0; }
    ::campaigns::CampaignError::Judge { 0: a0 } => { let _: &::judge::JudgeError = a0; }
    ::campaigns::CampaignError::Report { 0: a0 } => { let _: &::report::ReportError = a0; }
    ::campaigns::CampaignError::RunDirectory { 0: a0 } => { let _: &::run_directory::RunDirectoryError = a0; }
} } };
const _: () = { fn f() where ::campaigns::CampaignError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::judge::JudgeError> + From<::plan::PlanError> + From<::report::ReportError> + From<::run::RunError> + From<::run_directory::RunDirectoryError> + From<::serde_json::Error> + From<::targets::UnderTestError> + From<::tokio::task::JoinError> + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::CommandEnd) { match it {
    ::campaigns::CommandEnd::Judged { 0: a0 } => { let _: &::judge::RunVerdict = a0; }
    ::campaigns::CommandEnd::TargetFailed {  } => {  }
    ::campaigns::CommandEnd::TesterFailed {  } => {  }
} } };
const _: () = { fn f() where ::campaigns::CommandEnd: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::ExitCodes) { match it {
    ::campaigns::ExitCodes { 0: a0 } => { let _: &fn(::campaigns::CommandEnd) -> u8 = a0; }
} } };
const _: () = { fn f() where ::campaigns::ExitCodes: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { use ::campaigns::attempts; };
const _: () = { use ::campaigns::bisect; };
const _: () = { use ::campaigns::bug_report; };
const _: () = { use ::campaigns::coverage; };
const _: () = { use ::campaigns::fuzz; };
const _: () = { use ::campaigns::nightly; };
const _: () = { use ::campaigns::parts; };
const _: () = { use ::campaigns::replay; };
const _: () = { use ::campaigns::seed_shards; };
const _: () = { use ::campaigns::self_test; };
const _: () = { use ::campaigns::shrink; };
const _: () = { use ::campaigns::when; };
const _: () = { fn f(it: &::campaigns::attempts::Attempts) { match it {
    ::campaigns::attempts::Attempts { .. } => {  }
} } };
const _: () = { fn f() -> ::std::result::Result<::campaigns::attempts::Attempts, ::campaigns::CampaignError> { <::campaigns::attempts::Attempts>::new() } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::Attempts) -> bool { <::campaigns::attempts::Attempts>::are_interrupted(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::Attempts, a1: &::plan::Plan, a2: &::std::path::Path) -> ::std::result::Result<::campaigns::attempts::PlanAttempt, ::campaigns::CampaignError> { <::campaigns::attempts::Attempts>::make(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::Attempts, a1: &mut ::campaigns::attempts::held::HeldCluster, a2: &::plan::Plan, a3: &::std::path::Path) -> ::std::result::Result<::campaigns::attempts::PlanAttempt, ::campaigns::CampaignError> { <::campaigns::attempts::Attempts>::make_held(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::Attempts, a1: &::plan::Plan, a2: &::std::path::Path) -> ::std::result::Result<::campaigns::attempts::PlanAttempt, ::campaigns::CampaignError> { <::campaigns::attempts::Attempts>::make_apart(a0, a1, a2) } };
const _: () = { fn f() where ::campaigns::attempts::Attempts: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::attempts::PlanAttempt) { match it {
    ::campaigns::attempts::PlanAttempt { run: a0, judged: a1, troubles: a2 } => { let _: &::run_directory::RunDirectory = a0; let _: &::std::result::Result<::judge::Judgement, String> = a1; let _: &Vec<String> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::PlanAttempt) -> ::checker::Validity { <::campaigns::attempts::PlanAttempt>::validity(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::PlanAttempt) -> u64 { <::campaigns::attempts::PlanAttempt>::operations(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::PlanAttempt) -> ::judge::anomalies::Anomalies { <::campaigns::attempts::PlanAttempt>::anomalies(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::PlanAttempt) -> String { <::campaigns::attempts::PlanAttempt>::describe(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::PlanAttempt, a1: &::std::path::Path) { <::campaigns::attempts::PlanAttempt>::keep(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::attempts::PlanAttempt) { <::campaigns::attempts::PlanAttempt>::discard(a0) } };
const _: () = { fn f() where ::campaigns::attempts::PlanAttempt: ::std::fmt::Debug + Send + Sync {} };
const _: () = { use ::campaigns::attempts::children; };
const _: () = { use ::campaigns::attempts::held; };
const _: () = { fn f(it: &::campaigns::bisect::Version) { match it {
    ::campaigns::bisect::Version { name: a0, target: a1, defects: a2 } => { let _: &String = a0; let _: &::plan::config::TargetConfig = a1; let _: &Vec<::plan::config::DefectSpec> = a2; }
} } };
const _: () = { fn f() where ::campaigns::bisect::Version: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &::plan::Plan, a1: &[::campaigns::bisect::Version], a2: u32, a3: &::std::path::Path) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::bisect::command(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::plan::Plan, a1: Option<&::judge::anomalies::Anomalies>, a2: &[::campaigns::bisect::Version], a3: u32, a4: &::std::path::Path) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::bisect::command_for(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::std::result::Result<(), ::campaigns::CampaignError> { ::campaigns::bug_report::write(a0) } };
const _: () = { fn f(it: &::campaigns::coverage::CoverageMap) { match it {
    ::campaigns::coverage::CoverageMap { targets: a0, .. } => { let _: &::std::collections::BTreeMap<String, ::campaigns::coverage::TargetCoverage> = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::CoverageMap, a1: &::plan::Plan, a2: &::judge::coverage::RunCoverage) { <::campaigns::coverage::CoverageMap>::count(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::CoverageMap, a1: &::campaigns::coverage::CoverageMap) { <::campaigns::coverage::CoverageMap>::add(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<Option<::campaigns::coverage::CoverageMap>, ::campaigns::CampaignError> { <::campaigns::coverage::CoverageMap>::read(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::CoverageMap, a1: &::std::path::Path) -> ::std::result::Result<u64, ::campaigns::CampaignError> { <::campaigns::coverage::CoverageMap>::save(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::coverage::CoverageMap, a1: &::std::path::Path, a2: &::std::path::Path) -> u64 { <::campaigns::coverage::CoverageMap>::save_in_both(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::coverage::CoverageMap, a1: Option<&str>) -> ::campaigns::coverage::TargetCoverage { <::campaigns::coverage::CoverageMap>::of(a0, a1) } };
const _: () = { fn f() where ::campaigns::coverage::CoverageMap: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::coverage::RunsCounted) { match it {
    ::campaigns::coverage::RunsCounted { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::campaigns::coverage::RunsCounted { <::campaigns::coverage::RunsCounted>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::RunsCounted, a1: &::plan::Plan, a2: &::judge::coverage::RunCoverage) { <::campaigns::coverage::RunsCounted>::count(a0, a1, a2) } };
const _: () = { fn f() where ::campaigns::coverage::RunsCounted: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::coverage::TargetCoverage) { match it {
    ::campaigns::coverage::TargetCoverage { runs: a0, cells: a1, sometimes: a2, server_events: a3 } => { let _: &u64 = a0; let _: &::std::collections::BTreeMap<::judge::coverage::CoverageCell, u64> = a1; let _: &::std::collections::BTreeMap<::judge::coverage::Sometimes, u64> = a2; let _: &::judge::coverage::ServerEventCounts = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::TargetCoverage, a1: &::judge::coverage::RunCoverage) -> usize { <::campaigns::coverage::TargetCoverage>::count(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::coverage::TargetCoverage, a1: &::campaigns::coverage::TargetCoverage) { <::campaigns::coverage::TargetCoverage>::add(a0, a1) } };
const _: () = { fn f() where ::campaigns::coverage::TargetCoverage: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path, a1: &::plan::Plan, a2: &::judge::coverage::RunCoverage) { ::campaigns::coverage::count(a0, a1, a2) } };
const _: () = { fn f(a0: &::plan::config::TargetConfig) -> impl ::std::iter::Iterator<Item = ::judge::coverage::CoverageCell> { ::campaigns::coverage::possible(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::campaigns::coverage::CoverageMap { ::campaigns::coverage::take(a0) } };
const _: () = { fn f(it: &::campaigns::fuzz::FuzzProfile) { match it {
    ::campaigns::fuzz::FuzzProfile { stores: a0, replicas: a1, regions: a2, clients: a3, libraries: a4, idle_clients: a5, keys: a6, value_bytes: a7, rate: a8, time_ms: a9, interval_ms: a10, pause_ms: a11, faults: a12, workloads: a13, operations: a14, replica_reads: a15 } => { let _: &(u64, u64) = a0; let _: &(u64, u64) = a1; let _: &(u64, u64) = a2; let _: &(u64, u64) = a3; let _: &Vec<::plan::config::ClientName> = a4; let _: &(u64, u64) = a5; let _: &(u64, u64) = a6; let _: &(u64, u64) = a7; let _: &(u64, u64) = a8; let _: &(u64, u64) = a9; let _: &(u64, u64) = a10; let _: &(u64, u64) = a11; let _: &Vec<String> = a12; let _: &Vec<::plan::config::WorkloadName> = a13; let _: &Vec<::plan::config::OperationName> = a14; let _: &Vec<::plan::config::ReplicaRead> = a15; }
} } };
const _: () = { fn f() -> ::campaigns::fuzz::FuzzProfile { <::campaigns::fuzz::FuzzProfile>::broad() } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::campaigns::fuzz::FuzzProfile, ::campaigns::CampaignError> { <::campaigns::fuzz::FuzzProfile>::read(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<::campaigns::fuzz::FuzzProfile, String> { <::campaigns::fuzz::FuzzProfile>::parse(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::fuzz::FuzzProfile, a1: &::plan::config::TargetConfig) -> ::std::result::Result<(), String> { <::campaigns::fuzz::FuzzProfile>::check(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::fuzz::FuzzProfile) -> Vec<u32> { <::campaigns::fuzz::FuzzProfile>::odd_replicas(a0) } };
const _: () = { fn f() where ::campaigns::fuzz::FuzzProfile: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::fuzz::Fuzzing) { match it {
    ::campaigns::fuzz::Fuzzing { seed: a0, shard: a1, runs_max: a2, time_max: a3, keep_going: a4, keep_runs: a5, guided: a6, space: a7, runs_dir: a8 } => { let _: &u64 = a0; let _: &::histories::Shard = a1; let _: &u64 = a2; let _: &Option<::std::time::Duration> = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &::campaigns::fuzz::Space = a7; let _: &::std::path::PathBuf = a8; }
} } };
const _: () = { fn f() where ::campaigns::fuzz::Fuzzing: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::fuzz::Space) { match it {
    ::campaigns::fuzz::Space { target: a0, prefix: a1, defects: a2, read: a3, api_version: a4, profile: a5 } => { let _: &::plan::config::TargetConfig = a0; let _: &String = a1; let _: &Vec<::plan::config::DefectSpec> = a2; let _: &Option<::cluster_settings::read_mode::ReadMode> = a3; let _: &Option<::cluster_settings::api_version::ApiVersion> = a4; let _: &::campaigns::fuzz::FuzzProfile = a5; }
} } };
const _: () = { fn f(a0: ::campaigns::fuzz::Space) -> ::campaigns::fuzz::Space { <::campaigns::fuzz::Space>::fitted_to_defects(a0) } };
const _: () = { fn f(a0: &[::plan::config::DefectSpec]) -> Option<::cluster_settings::read_mode::ReadMode> { <::campaigns::fuzz::Space>::read_needed_by(a0) } };
const _: () = { fn f() where ::campaigns::fuzz::Space: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::fuzz::SweepOptions) { match it {
    ::campaigns::fuzz::SweepOptions { jobs: a0, probes: a1, known: a2 } => { let _: &u32 = a0; let _: &Vec<String> = a1; let _: &fn(&::plan::Plan, &::judge::Judgement) -> Option<String> = a2; }
} } };
const _: () = { fn f() where ::campaigns::fuzz::SweepOptions: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::command(a0) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: u64) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::compare(a0, a1) } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = &'static str> { ::campaigns::fuzz::probe_names() } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: &::campaigns::fuzz::SweepOptions) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::sweep(a0, a1) } };
const _: () = { fn f(it: &::campaigns::nightly::Merging) { match it {
    ::campaigns::nightly::Merging { shards: a0, out: a1, github_annotations: a2, read_flags: a3, exit_codes: a4 } => { let _: &Vec<::std::path::PathBuf> = a0; let _: &::std::path::PathBuf = a1; let _: &bool = a2; let _: &::campaigns::nightly::matrix::ReadFlags = a3; let _: &::campaigns::ExitCodes = a4; }
} } };
const _: () = { fn f() where ::campaigns::nightly::Merging: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::NightSettings) { match it {
    ::campaigns::nightly::NightSettings { budget: a0, time: a1, self_test: a2, keep: a3, workloads: a4, nemeses: a5, targets: a6, profiles: a7, clients: a8, known_issues: a9, must_reach: a10, sweep: a11 } => { let _: &::campaigns::nightly::Span = a0; let _: &::campaigns::nightly::Span = a1; let _: &Vec<String> = a4; let _: &Vec<String> = a5; let _: &Vec<String> = a6; let _: &Vec<String> = a7; let _: &Vec<String> = a8; let _: &Option<Vec<::judge::coverage::Sometimes>> = a10; let _: &Option<bool> = a11; }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::campaigns::nightly::NightSettings, ::campaigns::CampaignError> { <::campaigns::nightly::NightSettings>::read(a0) } };
const _: () = { fn f(a0: Option<&::std::path::Path>) -> ::std::result::Result<::campaigns::nightly::NightSettings, ::campaigns::CampaignError> { <::campaigns::nightly::NightSettings>::chosen(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<::campaigns::nightly::NightSettings, String> { <::campaigns::nightly::NightSettings>::parse(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::nightly::NightSettings) -> ::std::result::Result<(), ::campaigns::CampaignError> { <::campaigns::nightly::NightSettings>::check(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::nightly::NightSettings) -> Option<&'this String> { <::campaigns::nightly::NightSettings>::real_target(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::nightly::NightSettings) -> [(&'static str, &'this [String]); 5] { <::campaigns::nightly::NightSettings>::axes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::nightly::NightSettings) -> bool { <::campaigns::nightly::NightSettings>::quick_self_test(a0) } };
const _: () = { fn f() where ::campaigns::nightly::NightSettings: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::Nightly) { match it {
    ::campaigns::nightly::Nightly { settings: a0, has_chosen: a1, seed: a2, out: a3, runs_dir: a4, fresh: a5, shard: a6, github_annotations: a7, read_flags: a8, exit_codes: a9 } => { let _: &::campaigns::nightly::NightSettings = a0; let _: &bool = a1; let _: &Option<u64> = a2; let _: &::std::path::PathBuf = a3; let _: &::std::path::PathBuf = a4; let _: &bool = a5; let _: &::histories::Shard = a6; let _: &bool = a7; let _: &::campaigns::nightly::matrix::ReadFlags = a8; let _: &::campaigns::ExitCodes = a9; }
} } };
const _: () = { fn f() where ::campaigns::nightly::Nightly: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::Span) { match it {
    ::campaigns::nightly::Span { ms: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::campaigns::nightly::Span: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::campaigns::nightly::Span> {} };
const _: () = { fn f(a0: &::campaigns::nightly::Nightly) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::nightly::command(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: &::judge::Judgement) -> Option<String> { ::campaigns::nightly::known_crashes(a0, a1) } };
const _: () = { use ::campaigns::nightly::matrix; };
const _: () = { fn f(a0: &::campaigns::nightly::Merging) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::nightly::merge(a0) } };
const _: () = { async fn f(a0: &::plan::config::Config, a1: &::targets::under_test::UnderTest, a2: &::terminal::progress::Progress) { ::campaigns::parts::delete_keys(a0, a1, a2).await } };
const _: () = { fn f(a0: &mut ::plan::config::Config, a1: u64) -> ::std::result::Result<(), ::campaigns::CampaignError> { ::campaigns::parts::prepare(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan, a1: u64, a2: &::std::path::Path, a3: ::run::pace::Free) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::parts::test(a0, a1, a2, a3) } };
const _: () = { fn f(it: &::campaigns::replay::Rate) { match it {
    ::campaigns::replay::Rate { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::replay::Rate, a1: &::campaigns::attempts::PlanAttempt, a2: bool) -> ::std::result::Result<(), ::campaigns::CampaignError> { <::campaigns::replay::Rate>::count(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::replay::Rate) -> ::judge::RunVerdict { <::campaigns::replay::Rate>::verdict(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::replay::Rate, a1: Option<&::judge::anomalies::Anomalies>) -> Vec<String> { <::campaigns::replay::Rate>::describe(a0, a1) } };
const _: () = { fn f() where ::campaigns::replay::Rate: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(a0: &::plan::Plan, a1: &::std::path::Path, a2: u32, a3: &::std::path::Path) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::replay::many(a0, a1, a2, a3) } };
const _: () = { fn f(a0: u32) -> String { ::campaigns::replay::runs(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: bool, a2: u64, a3: ::histories::Shard, a4: &::std::path::Path) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::replay::seeds(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::judge::anomalies::Anomalies> { ::campaigns::replay::shown_by(a0) } };
const _: () = { fn f(it: &::campaigns::seed_shards::FailedSeed) { match it {
    ::campaigns::seed_shards::FailedSeed { seed: a0, .. } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::campaigns::seed_shards::FailedSeed: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::seed_shards::SeedRecord) { match it {
    ::campaigns::seed_shards::SeedRecord { valid: a0, unknown: a1, failed: a2, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<::campaigns::seed_shards::FailedSeed> = a2; }
} } };
const _: () = { fn f(a0: &::serde_json::Value, a1: ::histories::Shard, a2: &::std::path::Path) -> ::campaigns::seed_shards::SeedRecord { <::campaigns::seed_shards::SeedRecord>::begin(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::seed_shards::SeedRecord, a1: u64, a2: &::plan::Plan, a3: &::campaigns::attempts::PlanAttempt) { <::campaigns::seed_shards::SeedRecord>::count(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::seed_shards::SeedRecord, a1: bool) { <::campaigns::seed_shards::SeedRecord>::end(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::seed_shards::SeedRecord) -> u64 { <::campaigns::seed_shards::SeedRecord>::runs(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::seed_shards::SeedRecord) -> String { <::campaigns::seed_shards::SeedRecord>::describe(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::seed_shards::SeedRecord) -> ::judge::RunVerdict { <::campaigns::seed_shards::SeedRecord>::verdict(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> Vec<::campaigns::seed_shards::SeedRecord> { <::campaigns::seed_shards::SeedRecord>::all_in(a0) } };
const _: () = { fn f() where ::campaigns::seed_shards::SeedRecord: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: Vec<::campaigns::seed_shards::SeedRecord>, a1: &::std::path::Path) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::seed_shards::merge(a0, a1) } };
const _: () = { fn f(it: &::campaigns::self_test::SelfTest) { match it {
    ::campaigns::self_test::SelfTest { only: a0, quick: a1, target: a2, seed: a3, jobs: a4, runs_dir: a5 } => { let _: &Vec<::cluster_settings::defects::Defect> = a0; let _: &bool = a1; let _: &Vec<String> = a2; let _: &Option<u64> = a3; let _: &usize = a4; let _: &::std::path::PathBuf = a5; }
} } };
const _: () = { fn f() where ::campaigns::self_test::SelfTest: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::self_test::TaskOutcome) { match it {
    ::campaigns::self_test::TaskOutcome::Caught {  } => {  }
    ::campaigns::self_test::TaskOutcome::Acquitted {  } => {  }
    ::campaigns::self_test::TaskOutcome::Failed {  } => {  }
    ::campaigns::self_test::TaskOutcome::Undecided {  } => {  }
    ::campaigns::self_test::TaskOutcome::WrongEvidence {  } => {  }
    ::campaigns::self_test::TaskOutcome::Escaped {  } => {  }
    ::campaigns::self_test::TaskOutcome::Accused {  } => {  }
} } };
const _: () = { fn f(a0: ::campaigns::self_test::TaskOutcome) -> &'static str { <::campaigns::self_test::TaskOutcome>::name(a0) } };
const _: () = { fn f(a0: ::campaigns::self_test::TaskOutcome) -> ::campaigns::CommandEnd { <::campaigns::self_test::TaskOutcome>::end(a0) } };
const _: () = { fn f() where ::campaigns::self_test::TaskOutcome: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::self_test::TaskRow) { match it {
    ::campaigns::self_test::TaskRow { tries: a0, outcome: a1, says: a2, .. } => { let _: &u64 = a0; let _: &::campaigns::self_test::TaskOutcome = a1; let _: &String = a2; }
} } };
const _: () = { fn f(a0: &str, a1: ::campaigns::self_test::trials::TrialPlan, a2: u64) -> ::campaigns::self_test::TaskRow { <::campaigns::self_test::TaskRow>::new(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::self_test::TaskRow) -> String { <::campaigns::self_test::TaskRow>::in_short(a0) } };
const _: () = { fn f() where ::campaigns::self_test::TaskRow: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &::campaigns::self_test::SelfTest) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::self_test::command(a0) } };
const _: () = { use ::campaigns::self_test::evidence; };
const _: () = { fn f(a0: &::std::path::Path) -> Vec<::campaigns::self_test::TaskRow> { ::campaigns::self_test::results(a0) } };
const _: () = { use ::campaigns::self_test::trials; };
const _: () = { fn f(it: &::campaigns::shrink::Shrinking) { match it {
    ::campaigns::shrink::Shrinking { run: a0, plan: a1, attempts_per_step: a2, time: a3, times: a4, runs_dir: a5 } => { let _: &::std::path::PathBuf = a0; let _: &::plan::Plan = a1; let _: &u32 = a2; let _: &Option<::std::time::Duration> = a3; let _: &u32 = a4; let _: &::std::path::PathBuf = a5; }
} } };
const _: () = { fn f() where ::campaigns::shrink::Shrinking: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: &::campaigns::shrink::Shrinking) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::shrink::command(a0) } };
const _: () = { fn f(it: &::campaigns::when::Search) { match it {
    ::campaigns::when::Search { run: a0, plan: a1, branches: a2, moments: a3, runs_dir: a4 } => { let _: &::std::path::PathBuf = a0; let _: &::plan::Plan = a1; let _: &u32 = a2; let _: &u32 = a3; let _: &::std::path::PathBuf = a4; }
} } };
const _: () = { fn f() where ::campaigns::when::Search: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &::campaigns::when::Search) -> ::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError> { ::campaigns::when::command(a0) } };
const _: () = { fn f(it: &::campaigns::attempts::children::ChildEnd) { match it {
    ::campaigns::attempts::children::ChildEnd { code: a0, took: a1, took_too_long: a2 } => { let _: &Option<i32> = a0; let _: &::std::time::Duration = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::campaigns::attempts::children::ChildEnd: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::attempts::children::Children) { match it {
    ::campaigns::attempts::children::Children { .. } => {  }
} } };
const _: () = { fn f(a0: ::run::interrupt::Interrupt) -> ::std::result::Result<::campaigns::attempts::children::Children, ::campaigns::CampaignError> { <::campaigns::attempts::children::Children>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::children::Children) -> bool { <::campaigns::attempts::children::Children>::are_interrupted(a0) } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::attempts::children::Children, a1: &[String], a2: &::std::path::Path, a3: ::std::time::Duration) -> ::std::result::Result<Option<::campaigns::attempts::children::ChildEnd>, ::campaigns::CampaignError> { <::campaigns::attempts::children::Children>::run(a0, a1, a2, a3) } };
const _: () = { fn f() where ::campaigns::attempts::children::Children: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::campaigns::attempts::children::SETTINGS_PREFIX; } };
const _: () = { fn f(a0: &str) -> &str { ::campaigns::attempts::children::last_line(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> String { ::campaigns::attempts::children::last_output_line(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> String { ::campaigns::attempts::children::output_text(a0) } };
const _: () = { fn f(a0: &mut ::std::process::Command) -> &mut ::std::process::Command { ::campaigns::attempts::children::without_settings(a0) } };
const _: () = { fn f(it: &::campaigns::attempts::held::HeldCluster) { match it {
    ::campaigns::attempts::held::HeldCluster { .. } => {  }
} } };
const _: () = { fn f() -> ::campaigns::attempts::held::HeldCluster { <::campaigns::attempts::held::HeldCluster>::failing_fast() } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::attempts::held::HeldCluster, a1: &::plan::Plan) -> ::plan::Plan { <::campaigns::attempts::held::HeldCluster>::with_own_keys(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::attempts::held::HeldCluster, a1: &::campaigns::attempts::children::Children, a2: &::campaigns::attempts::held::Order, a3: ::std::time::Duration) -> ::std::result::Result<Option<::campaigns::attempts::children::ChildEnd>, ::campaigns::CampaignError> { <::campaigns::attempts::held::HeldCluster>::run(a0, a1, a2, a3) } };
const _: () = { fn f() where ::campaigns::attempts::held::HeldCluster: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::attempts::held::Order) { match it {
    ::campaigns::attempts::held::Order { run: a0, output: a1, fail_fast: a2, free_interval: a3, free_pause_max: a4 } => { let _: &::std::path::PathBuf = a0; let _: &::std::path::PathBuf = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; }
} } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::path::PathBuf) -> ::campaigns::attempts::held::Order { <::campaigns::attempts::held::Order>::of(a0, a1) } };
const _: () = { fn f() where ::campaigns::attempts::held::Order: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path, a1: fn(::std::result::Result<::judge::RunVerdict, ::campaigns::CampaignError>, &::run_directory::RunDirectory) -> u8) -> ::std::result::Result<(), ::campaigns::CampaignError> { ::campaigns::attempts::held::serve(a0, a1) } };
const _: () = { fn f(it: &::campaigns::nightly::matrix::Cell) { match it {
    ::campaigns::nightly::matrix::Cell { label: a0, arguments: a1, seed: a2, plan: a3, time_ms: a4, place: a5 } => { let _: &String = a0; let _: &Vec<String> = a1; let _: &u64 = a2; let _: &::plan::Plan = a3; let _: &u64 = a4; let _: &Vec<usize> = a5; }
} } };
const _: () = { fn f() where ::campaigns::nightly::matrix::Cell: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::matrix::Choice) { match it {
    ::campaigns::nightly::matrix::Choice { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::nightly::matrix::Choice, a1: usize, a2: impl ::std::ops::Fn(&::campaigns::nightly::matrix::Cell) -> bool) -> Option<::campaigns::nightly::matrix::Cell> { <::campaigns::nightly::matrix::Choice>::take_next(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::nightly::matrix::Choice, a1: &::campaigns::nightly::matrix::Cell, a2: f64) { <::campaigns::nightly::matrix::Choice>::learn(a0, a1, a2) } };
const _: () = { fn f() where ::campaigns::nightly::matrix::Choice: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::matrix::Matrix) { match it {
    ::campaigns::nightly::matrix::Matrix { cells: a0, impossible: a1, .. } => { let _: &Vec<::campaigns::nightly::matrix::Cell> = a0; let _: &Vec<(String, String)> = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::nightly::matrix::Matrix, a1: ::histories::Shard) { <::campaigns::nightly::matrix::Matrix>::keep(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::campaigns::nightly::matrix::Matrix, a1: u64, a2: &::campaigns::nightly::matrix::Tried) { <::campaigns::nightly::matrix::Matrix>::least_tried_first(a0, a1, a2) } };
const _: () = { fn f<'this, 'a>(a0: &'this ::campaigns::nightly::matrix::Matrix, a1: impl ::std::iter::Iterator<Item = (&'a str, f64)>) -> ::campaigns::nightly::matrix::Choice { <::campaigns::nightly::matrix::Matrix>::choice(a0, a1) } };
const _: () = { fn f() where ::campaigns::nightly::matrix::Matrix: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::campaigns::nightly::matrix::ReadFlags) -> &fn(&[String]) -> ::std::result::Result<::plan::config::Config, String> { it } };
const _: () = { fn f(it: &::campaigns::nightly::matrix::Tried) -> &::std::collections::BTreeMap<String, u64> { it } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: &::plan::config::Config, a2: ::campaigns::nightly::matrix::ReadFlags) -> Option<Vec<String>> { ::campaigns::nightly::matrix::named_words(a0, a1, a2) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: u64, a2: ::campaigns::nightly::matrix::ReadFlags) -> ::std::result::Result<::campaigns::nightly::matrix::Matrix, ::campaigns::CampaignError> { ::campaigns::nightly::matrix::of(a0, a1, a2) } };
const _: () = { fn f(a0: &::campaigns::nightly::NightSettings, a1: u64, a2: ::campaigns::nightly::matrix::ReadFlags) -> ::std::result::Result<Vec<::campaigns::nightly::matrix::Cell>, ::campaigns::CampaignError> { ::campaigns::nightly::matrix::of_known(a0, a1, a2) } };
const _: () = { fn f(it: &::campaigns::self_test::evidence::Accepted) { match it {
    ::campaigns::self_test::evidence::Accepted { evidence: a0, reason: a1, .. } => { let _: &&'static str = a0; let _: &&'static str = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::self_test::evidence::Accepted, a1: &::judge::Judgement) -> Option<String> { <::campaigns::self_test::evidence::Accepted>::in_judgement(a0, a1) } };
const _: () = { fn f() where ::campaigns::self_test::evidence::Accepted: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(a0: ::cluster_settings::defects::Defect) -> ::campaigns::self_test::evidence::Accepted { ::campaigns::self_test::evidence::of(a0) } };
const _: () = { fn f(a0: ::plan::config::Lie) -> ::campaigns::self_test::evidence::Accepted { ::campaigns::self_test::evidence::of_lie(a0) } };
const _: () = { fn f() { let _: &::campaigns::self_test::trials::DefectTrial = &::campaigns::self_test::trials::CANARY; } };
const _: () = { fn f(it: &::campaigns::self_test::trials::DefectTrial) { match it {
    ::campaigns::self_test::trials::DefectTrial { defect: a0, plan: a1, quick: a2 } => { let _: &::cluster_settings::defects::Defect = a0; let _: &::campaigns::self_test::trials::TrialPlan = a1; let _: &bool = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::self_test::trials::DefectTrial) -> String { <::campaigns::self_test::trials::DefectTrial>::flag(a0) } };
const _: () = { fn f() where ::campaigns::self_test::trials::DefectTrial: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f() { let _: &::campaigns::self_test::trials::TrialPlan = &::campaigns::self_test::trials::LIES; } };
const _: () = { fn f(it: &::campaigns::self_test::trials::TrialPlan) { match it {
    ::campaigns::self_test::trials::TrialPlan { flags: a0, takes_s: a1 } => { let _: &&'static str = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::campaigns::self_test::trials::TrialPlan) -> String { <::campaigns::self_test::trials::TrialPlan>::label(a0) } };
const _: () = { fn f() where ::campaigns::self_test::trials::TrialPlan: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: ::cluster_settings::defects::Defect) -> ::campaigns::self_test::trials::DefectTrial { ::campaigns::self_test::trials::of(a0) } };

// change_feed
const _: () = { fn f(it: &::change_feed::Checked) { match it {
    ::change_feed::Checked { violations: a0, counts: a1, incomplete: a2, .. } => { let _: &Vec<::change_feed::Violation> = a0; let _: &::std::collections::BTreeMap<&'static str, u64> = a1; let _: &Option<String> = a2; }
} } };
const _: () = { fn f() where ::change_feed::Checked: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::change_feed::Checker) { match it {
    ::change_feed::Checker { .. } => {  }
} } };
const _: () = { fn f(a0: ::change_feed::Writes) -> ::change_feed::Checker { <::change_feed::Checker>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::change_feed::Checker, a1: ::change_feed::Record) { <::change_feed::Checker>::observe(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::change_feed::Checker) -> bool { <::change_feed::Checker>::has_everything(a0) } };
const _: () = { fn f(a0: ::change_feed::Checker) -> ::change_feed::Checked { <::change_feed::Checker>::finish(a0) } };
const _: () = { fn f() where ::change_feed::Checker: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::change_feed::HEADER; } };
const _: () = { fn f() { let _: &u32 = &::change_feed::REPEATS_OF_A_STALL; } };
const _: () = { fn f(it: &::change_feed::Record) { match it {
    ::change_feed::Record::Subscribed { id: a0, region: a1, start: a2, end: a3, checkpoint: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::histories::jsonl::Text = a2; let _: &::histories::jsonl::Text = a3; let _: &u64 = a4; }
    ::change_feed::Record::Row { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &::change_feed::Row = a1; }
    ::change_feed::Record::Initialized { 0: a0 } => { let _: &u64 = a0; }
    ::change_feed::Record::Resolved { id: a0, ts: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::change_feed::Record::Ended { id: a0, why: a1 } => { let _: &u64 = a0; let _: &String = a1; }
    ::change_feed::Record::Settled { 0: a0 } => { let _: &u64 = a0; }
    ::change_feed::Record::End {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::change_feed::Record: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::change_feed::Row) { match it {
    ::change_feed::Row { kind: a0, key: a1, start_ts: a2, commit_ts: a3, value: a4, old_value: a5, .. } => { let _: &::change_feed::RowKind = a0; let _: &::histories::jsonl::Text = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Option<::histories::jsonl::Text> = a4; let _: &Option<::histories::jsonl::Text> = a5; }
} } };
const _: () = { fn f(a0: ::change_feed::RowKind, a1: ::histories::jsonl::Text, a2: u64, a3: u64) -> ::change_feed::Row { <::change_feed::Row>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::change_feed::Row: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::change_feed::RowKind) { match it {
    ::change_feed::RowKind::Prewrite {  } => {  }
    ::change_feed::RowKind::Commit {  } => {  }
    ::change_feed::RowKind::Rollback {  } => {  }
    ::change_feed::RowKind::Committed {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::change_feed::RowKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::change_feed::Violation) { match it {
    ::change_feed::Violation { name: a0, sentence: a1, is_stall: a2, .. } => { let _: &&'static str = a0; let _: &String = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::change_feed::Violation: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::change_feed::Writes) { match it {
    ::change_feed::Writes { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::change_feed::Writes, a1: ::histories::Event) { <::change_feed::Writes>::observe(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::change_feed::Writes, a1: ::histories::Key, a2: u64, a3: Option<::histories::Value>) { <::change_feed::Writes>::add_version(a0, a1, a2, a3) } };
const _: () = { fn f() where ::change_feed::Writes: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f<R: ::std::io::BufRead>(a0: impl ::std::iter::Iterator<Item = ::histories::Event>, a1: impl ::std::ops::Fn() -> ::std::io::Result<R>) -> ::std::result::Result<::change_feed::Checked, String> { ::change_feed::check::<R>(a0, a1) } };
const _: () = { fn f(a0: impl ::std::io::BufRead, a1: impl ::std::ops::FnMut(::change_feed::Record)) -> ::std::result::Result<(), String> { ::change_feed::read(a0, a1) } };

// checker
const _: () = { fn f(it: &::checker::Anomalous) { match it {
    ::checker::Anomalous { kind: a0, counterexample: a1, cycle: a2 } => { let _: &::checker::AnomalyKind = a0; let _: &::checker::Counterexample = a1; let _: &Vec<::checker::Dependency> = a2; }
} } };
const _: () = { fn f() where ::checker::Anomalous: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::AnomalyKind) { match it {
    ::checker::AnomalyKind::Internal {  } => {  }
    ::checker::AnomalyKind::MalformedScan {  } => {  }
    ::checker::AnomalyKind::Phantom {  } => {  }
    ::checker::AnomalyKind::AbortedRead {  } => {  }
    ::checker::AnomalyKind::IntermediateRead {  } => {  }
    ::checker::AnomalyKind::Duplicate {  } => {  }
    ::checker::AnomalyKind::IncompatibleOrder {  } => {  }
    ::checker::AnomalyKind::TornWrite {  } => {  }
    ::checker::AnomalyKind::BrokenLock {  } => {  }
    ::checker::AnomalyKind::LostUpdate {  } => {  }
    ::checker::AnomalyKind::DirtyWrite {  } => {  }
    ::checker::AnomalyKind::CircularFlow {  } => {  }
    ::checker::AnomalyKind::ReadSkew {  } => {  }
    ::checker::AnomalyKind::LongFork {  } => {  }
    ::checker::AnomalyKind::StaleRead {  } => {  }
    ::checker::AnomalyKind::RealTime {  } => {  }
    ::checker::AnomalyKind::PhantomRead {  } => {  }
    ::checker::AnomalyKind::DuplicateKey {  } => {  }
    ::checker::AnomalyKind::NoOrder {  } => {  }
    ::checker::AnomalyKind::Timestamps {  } => {  }
    ::checker::AnomalyKind::WriteSkew {  } => {  }
} } };
const _: () = { fn f() { let _: &[::checker::AnomalyKind; _] = &<::checker::AnomalyKind>::ALL; } };
const _: () = { fn f(a0: ::checker::AnomalyKind) -> String { <::checker::AnomalyKind>::name(a0) } };
const _: () = { fn f() where ::checker::AnomalyKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Budget) { match it {
    ::checker::Budget { configurations: a0, bytes: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::checker::Budget: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::CallKind) { match it {
    ::checker::CallKind::Get {  } => {  }
    ::checker::CallKind::ScanKeys {  } => {  }
    ::checker::CallKind::Put {  } => {  }
    ::checker::CallKind::Delete {  } => {  }
    ::checker::CallKind::Cas {  } => {  }
    ::checker::CallKind::Expiry {  } => {  }
} } };
const _: () = { fn f() where ::checker::CallKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Collector) { match it {
    ::checker::Collector { .. } => {  }
} } };
const _: () = { fn f() { let _: &usize = &<::checker::Collector>::HELD_CALLS; } };
const _: () = { fn f() -> ::checker::Collector { <::checker::Collector>::new() } };
const _: () = { fn f(a0: ::histories::Value) -> ::checker::Collector { <::checker::Collector>::with_initial(a0) } };
const _: () = { fn f(a0: ::checker::Collector, a1: bool) -> ::checker::Collector { <::checker::Collector>::lacking_times(a0, a1) } };
const _: () = { fn f(a0: ::checker::Collector, a1: bool) -> ::checker::Collector { <::checker::Collector>::with_literal_values(a0, a1) } };
const _: () = { fn f(a0: ::checker::Collector, a1: bool) -> ::checker::Collector { <::checker::Collector>::ignoring_sessions(a0, a1) } };
const _: () = { fn f(a0: usize) -> ::checker::Collector { <::checker::Collector>::settling(a0) } };
const _: () = { fn f(a0: ::checker::Collector) -> ::checker::Collector { <::checker::Collector>::holding_transactions(a0) } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = ::histories::Key>) -> ::checker::Collector { <::checker::Collector>::of_keys(a0) } };
const _: () = { fn f(a0: ::checker::Collector, a1: ::histories::Shard) -> ::checker::Collector { <::checker::Collector>::of_shard(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::checker::Collector) -> bool { <::checker::Collector>::is_late(a0) } };
const _: () = { fn f<'this>(a0: &'this ::checker::Collector) -> usize { <::checker::Collector>::held(a0) } };
const _: () = { fn f<'this>(a0: &'this ::checker::Collector) -> usize { <::checker::Collector>::held_steps(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::checker::Collector, a1: ::histories::Event) -> ::std::result::Result<(), ::histories::MalformedReason> { <::checker::Collector>::push(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::checker::Collector, a1: ::histories::EventRef<'_>) -> ::std::result::Result<(), ::histories::MalformedReason> { <::checker::Collector>::observe(a0, a1) } };
const _: () = { fn f(a0: ::checker::Collector) -> ::checker::History { <::checker::Collector>::finish(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::checker::Collector, a1: ::histories::EventRef<'_>) -> ::std::result::Result<(), ::histories::MalformedReason> { <::checker::Collector>::hear(a0, a1) } };
const _: () = { fn f() where ::checker::Collector: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::checker::Content) { match it {
    ::checker::Content::Nothing {  } => {  }
    ::checker::Content::Something {  } => {  }
    ::checker::Content::Value { 0: a0 } => { let _: &::histories::jsonl::Text = a0; }
} } };
const _: () = { fn f() where ::checker::Content: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Contradiction) { match it {
    ::checker::Contradiction { event: a0, client: a1, finish_ns: a2, sentence: a3 } => { let _: &u64 = a0; let _: &i64 = a1; let _: &u64 = a2; let _: &String = a3; }
} } };
const _: () = { fn f() where ::checker::Contradiction: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Counterexample) { match it {
    ::checker::Counterexample { sentence: a0, about: a1, operations: a2, may_be_smaller: a3, drawing: a4, explained: a5, events: a6 } => { let _: &String = a0; let _: &Option<u64> = a1; let _: &Vec<u64> = a2; let _: &bool = a3; let _: &Vec<String> = a4; let _: &Vec<::checker::Explained> = a5; let _: &Vec<::histories::Event> = a6; }
} } };
const _: () = { fn f() where ::checker::Counterexample: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::DecidedBy) { match it {
    ::checker::DecidedBy::NearLinear {  } => {  }
    ::checker::DecidedBy::Search {  } => {  }
    ::checker::DecidedBy::Porcupine {  } => {  }
} } };
const _: () = { fn f() where ::checker::DecidedBy: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Dependency) { match it {
    ::checker::Dependency { from: a0, to: a1, kind: a2, key: a3 } => { let _: &usize = a0; let _: &usize = a1; let _: &::checker::DependencyKind = a2; let _: &Option<::histories::jsonl::Text> = a3; }
} } };
const _: () = { fn f() where ::checker::Dependency: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::DependencyKind) { match it {
    ::checker::DependencyKind::Ww {  } => {  }
    ::checker::DependencyKind::Wr {  } => {  }
    ::checker::DependencyKind::Rw {  } => {  }
    ::checker::DependencyKind::RealTime {  } => {  }
    ::checker::DependencyKind::Timestamp {  } => {  }
} } };
const _: () = { fn f() where ::checker::DependencyKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Engine) { match it {
    ::checker::Engine::Auto {  } => {  }
    ::checker::Engine::NearLinear {  } => {  }
    ::checker::Engine::Search {  } => {  }
    ::checker::Engine::Porcupine {  } => {  }
} } };
const _: () = { fn f() where ::checker::Engine: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Explained) { match it {
    ::checker::Explained { operation: a0, label: a1, state: a2 } => { let _: &u64 = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::checker::Explained: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Finding) { match it {
    ::checker::Finding { kind: a0, key: a1, invoke_ns: a2, stale_by_ns: a3, older_state: a4, sentence: a5, operations: a6, participants: a7, faults: a8 } => { let _: &::checker::FindingKind = a0; let _: &::histories::jsonl::Text = a1; let _: &u64 = a2; let _: &Option<u64> = a3; let _: &Option<::checker::OlderState> = a4; let _: &String = a5; let _: &Vec<u64> = a6; let _: &Vec<::checker::Participant> = a7; let _: &Vec<String> = a8; }
} } };
const _: () = { fn f<'this>(a0: &'this ::checker::Finding, a1: ::checker::FindingRole) -> Option<&'this ::checker::Participant> { <::checker::Finding>::participant(a0, a1) } };
const _: () = { fn f() where ::checker::Finding: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::FindingKind) { match it {
    ::checker::FindingKind::Phantom {  } => {  }
    ::checker::FindingKind::Dirty {  } => {  }
    ::checker::FindingKind::LostUpdate {  } => {  }
    ::checker::FindingKind::LostWrite {  } => {  }
    ::checker::FindingKind::Resurrected {  } => {  }
    ::checker::FindingKind::StaleRead {  } => {  }
    ::checker::FindingKind::NonMonotonicRead {  } => {  }
} } };
const _: () = { fn f() { let _: &::checker::FindingKind = &<::checker::FindingKind>::PhantomValue; } };
const _: () = { fn f() { let _: &::checker::FindingKind = &<::checker::FindingKind>::FailedWriteObserved; } };
const _: () = { fn f() { let _: &::checker::FindingKind = &<::checker::FindingKind>::BackwardsForOneClient; } };
const _: () = { fn f() { let _: &[::checker::FindingKind; _] = &<::checker::FindingKind>::ALL; } };
const _: () = { fn f() where ::checker::FindingKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::FindingRole) { match it {
    ::checker::FindingRole::Observer {  } => {  }
    ::checker::FindingRole::OlderWrite {  } => {  }
    ::checker::FindingRole::NewerWrite {  } => {  }
    ::checker::FindingRole::SawNewerBefore {  } => {  }
    ::checker::FindingRole::SawNewerAfterwards {  } => {  }
    ::checker::FindingRole::SawOlderToo {  } => {  }
    ::checker::FindingRole::FailedWrite {  } => {  }
    ::checker::FindingRole::OtherCas {  } => {  }
} } };
const _: () = { fn f() where ::checker::FindingRole: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::History) { match it {
    ::checker::History { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::checker::History, a1: &::checker::Verdict, a2: &::checker::Options) -> Option<::checker::ReadAgain> { <::checker::History>::read_again(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::checker::History) -> usize { <::checker::History>::key_count(a0) } };
const _: () = { fn f<'this>(a0: &'this ::checker::History, a1: u32) -> i64 { <::checker::History>::client(a0, a1) } };
const _: () = { fn f() where ::checker::History: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::checker::KeyCount) { match it {
    ::checker::KeyCount { event: a0, invoke_ns: a1, finish_ns: a2, count: a3, certainly_present: a4, possibly_present: a5, missing: a6, unexpected: a7 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &Vec<::histories::jsonl::Text> = a6; let _: &Vec<::histories::jsonl::Text> = a7; }
} } };
const _: () = { fn f<'this>(a0: &'this ::checker::KeyCount) -> bool { <::checker::KeyCount>::is_violated(a0) } };
const _: () = { fn f<'this>(a0: &'this ::checker::KeyCount) -> bool { <::checker::KeyCount>::is_wrong(a0) } };
const _: () = { fn f() where ::checker::KeyCount: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::KeyProof) { match it {
    ::checker::KeyProof { key: a0, proof: a1 } => { let _: &::histories::jsonl::Text = a0; let _: &::checker::Proof = a1; }
} } };
const _: () = { fn f() where ::checker::KeyProof: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::KeyVerdict) { match it {
    ::checker::KeyVerdict { key: a0, validity: a1, decided_by: a2, explored: a3, calls: a4, searched: a5, undecided: a6, reason: a7, counterexample: a8 } => { let _: &::histories::jsonl::Text = a0; let _: &::checker::Validity = a1; let _: &::checker::DecidedBy = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &Option<::checker::Searched> = a5; let _: &Option<::checker::Undecided> = a6; let _: &Option<String> = a7; let _: &Option<::checker::Counterexample> = a8; }
} } };
const _: () = { fn f() where ::checker::KeyVerdict: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Model) { match it {
    ::checker::Model::Register {  } => {  }
    ::checker::Model::CasRegister {  } => {  }
    ::checker::Model::Kv {  } => {  }
} } };
const _: () = { fn f(a0: ::checker::Model, a1: ::histories::OperationRef<'_>) -> bool { <::checker::Model>::admits(a0, a1) } };
const _: () = { fn f() where ::checker::Model: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::OlderState) { match it {
    ::checker::OlderState { newer_seen_before: a0, newer_seen_afterwards: a1, stayed: a2 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::checker::OlderState: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::OperationCounts) { match it {
    ::checker::OperationCounts { ok: a0, fail: a1, info: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::checker::OperationCounts: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Operations) -> &::checker::OperationCounts { it } };
const _: () = { fn f(it: &::checker::Options) { match it {
    ::checker::Options { engine: a0, budget: a1, counterexamples_max: a2, real_time: a3 } => { let _: &::checker::Engine = a0; let _: &::checker::Budget = a1; let _: &u32 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::checker::Options: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Participant) { match it {
    ::checker::Participant { role: a0, operation: a1, client: a2, call: a3, invoke_ns: a4, finish_ns: a5, found: a6, wrote: a7 } => { let _: &::checker::FindingRole = a0; let _: &u64 = a1; let _: &i64 = a2; let _: &::checker::CallKind = a3; let _: &u64 = a4; let _: &Option<u64> = a5; let _: &Option<::checker::Content> = a6; let _: &Option<::checker::Content> = a7; }
} } };
const _: () = { fn f() where ::checker::Participant: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Proof) { match it {
    ::checker::Proof::Order { 0: a0 } => { let _: &Vec<u32> = a0; }
    ::checker::Proof::NoOrder { 0: a0 } => { let _: &Vec<u64> = a0; }
    ::checker::Proof::Unproved { 0: a0 } => { let _: &::checker::Validity = a0; }
} } };
const _: () = { fn f() where ::checker::Proof: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::ProofLine) { match it {
    ::checker::ProofLine::Key { 0: a0 } => { let _: &::checker::KeyProof = a0; }
    ::checker::ProofLine::Transactions { transactions: a0 } => { let _: &::checker::TransactionsProof = a0; }
    ::checker::ProofLine::Contradiction { contradiction: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::checker::ProofLine: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::ReadAgain) { match it {
    ::checker::ReadAgain::Keys { 0: a0 } => { let _: &Vec<::histories::Key> = a0; }
    ::checker::ReadAgain::Everything {  } => {  }
} } };
const _: () = { fn f() where ::checker::ReadAgain: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Searched) { match it {
    ::checker::Searched { stretches: a0, calls: a1, hardest: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::checker::Stretch = a2; }
} } };
const _: () = { fn f() where ::checker::Searched: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Stretch) { match it {
    ::checker::Stretch { from_ns: a0, to_ns: a1, calls: a2, explored: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::checker::Stretch: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Timestamps) { match it {
    ::checker::Timestamps::Absent {  } => {  }
    ::checker::Timestamps::Right {  } => {  }
    ::checker::Timestamps::Violated {  } => {  }
    ::checker::Timestamps::Unused {  } => {  }
} } };
const _: () = { fn f() where ::checker::Timestamps: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::TransactionsProof) { match it {
    ::checker::TransactionsProof::Order { 0: a0 } => { let _: &Vec<u64> = a0; }
    ::checker::TransactionsProof::OrderWithoutRealTime { 0: a0 } => { let _: &Vec<u64> = a0; }
    ::checker::TransactionsProof::NoOrder { 0: a0 } => { let _: &Vec<u64> = a0; }
    ::checker::TransactionsProof::NotInTimestampOrder { 0: a0 } => { let _: &Vec<u64> = a0; }
    ::checker::TransactionsProof::UnexplainedRead { 0: a0 } => { let _: &u64 = a0; }
    ::checker::TransactionsProof::Unproved { 0: a0 } => { let _: &::checker::Validity = a0; }
} } };
const _: () = { fn f() where ::checker::TransactionsProof: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::TransactionsVerdict) { match it {
    ::checker::TransactionsVerdict { validity: a0, committed: a1, keys: a2, real_time: a3, timestamps: a4, anomalies: a5, more: a6, allowed: a7, undecided: a8, limit: a9 } => { let _: &::checker::Validity = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &bool = a3; let _: &::checker::Timestamps = a4; let _: &Vec<::checker::Anomalous> = a5; let _: &u64 = a6; let _: &Vec<::checker::Anomalous> = a7; let _: &Option<String> = a8; let _: &Option<::checker::Undecided> = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::checker::TransactionsVerdict) -> Vec<&'this ::checker::Anomalous> { <::checker::TransactionsVerdict>::ranked(a0) } };
const _: () = { fn f<'this>(a0: &'this ::checker::TransactionsVerdict, a1: ::checker::AnomalyKind) -> String { <::checker::TransactionsVerdict>::title(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::checker::TransactionsVerdict) -> Vec<String> { <::checker::TransactionsVerdict>::reasons(a0) } };
const _: () = { fn f() where ::checker::TransactionsVerdict: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Undecided) { match it {
    ::checker::Undecided::Steps { 0: a0 } => { let _: &u64 = a0; }
    ::checker::Undecided::Bytes { 0: a0 } => { let _: &u64 = a0; }
    ::checker::Undecided::Overlap { 0: a0 } => { let _: &u64 = a0; }
    ::checker::Undecided::NearLinear {  } => {  }
} } };
const _: () = { fn f() where ::checker::Undecided: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Validity) { match it {
    ::checker::Validity::Valid {  } => {  }
    ::checker::Validity::Unknown {  } => {  }
    ::checker::Validity::Invalid {  } => {  }
} } };
const _: () = { fn f(a0: ::checker::Validity, a1: ::checker::Validity) -> ::checker::Validity { <::checker::Validity>::merge(a0, a1) } };
const _: () = { fn f() where ::checker::Validity: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::checker::Verdict) { match it {
    ::checker::Verdict { validity: a0, reasons: a1, operations: a2, explored: a3, keys: a4, findings: a5, key_counts: a6, contradictions: a7, transactions: a8 } => { let _: &::checker::Validity = a0; let _: &Vec<String> = a1; let _: &::checker::OperationCounts = a2; let _: &u64 = a3; let _: &Vec<::checker::KeyVerdict> = a4; let _: &Vec<::checker::Finding> = a5; let _: &Vec<::checker::KeyCount> = a6; let _: &Vec<::checker::Contradiction> = a7; let _: &Option<::checker::TransactionsVerdict> = a8; }
} } };
const _: () = { fn f(a0: ::checker::Verdict, a1: ::checker::Verdict, a2: &::checker::Options) -> ::checker::Verdict { <::checker::Verdict>::with_keys_of(a0, a1, a2) } };
const _: () = { fn f(a0: Vec<::checker::Verdict>, a1: &::checker::Options) -> ::checker::Verdict { <::checker::Verdict>::of_shards(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::checker::Verdict) -> Option<String> { <::checker::Verdict>::more_invalid_keys(a0) } };
const _: () = { fn f() where ::checker::Verdict: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::checker::History, a1: &::checker::Options) -> ::checker::Verdict { ::checker::check(a0, a1) } };
const _: () = { fn f(a0: &::checker::History, a1: &::checker::Verdict, a2: &::checker::Options) -> Vec<::checker::ProofLine> { ::checker::prove(a0, a1, a2) } };
const _: () = { fn f(a0: &str) -> (&str, Option<&str>) { ::checker::split_tag(a0) } };
const _: () = { fn f(a0: &str) -> String { ::checker::with_tag_apart(a0) } };

// client
const _: () = { fn f(it: &::client::Abandoning) { match it {
    ::client::Abandoning { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::Abandoning, a1: usize) { <::client::Abandoning>::begin(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::Abandoning, a1: usize) -> bool { <::client::Abandoning>::has(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::Abandoning, a1: usize) -> Option<String> { <::client::Abandoning>::end(a0, a1) } };
const _: () = { fn f() where ::client::Abandoning: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { use ::client::Answer; };
const _: () = { use ::client::ApiVersion; };
const _: () = { fn f(it: &::client::Attempt) -> &::client::RpcAttempt { it } };
const _: () = { fn f(it: &::client::Cause) { match it {
    ::client::Cause::Region { 0: a0 } => { let _: &::client::RegionErrorKind = a0; }
    ::client::Cause::Grpc { 0: a0 } => { let _: &::tonic::Code = a0; }
    ::client::Cause::ConnectionRefused {  } => {  }
    ::client::Cause::NotConnected {  } => {  }
    ::client::Cause::NoRoute {  } => {  }
    ::client::Cause::RefusedByClient {  } => {  }
    ::client::Cause::DeadlineBeforeSending {  } => {  }
    ::client::Cause::Deadline {  } => {  }
    ::client::Cause::StoreMessage {  } => {  }
    ::client::Cause::Undetermined {  } => {  }
    ::client::Cause::Several {  } => {  }
    ::client::Cause::Other {  } => {  }
} } };
const _: () = { fn f() where ::client::Cause: ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::ClientError) { match it {
    ::client::ClientError { cause: a0, message: a1 } => { let _: &::client::Cause = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::client::ClientError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::DirectClient) { match it {
    ::client::DirectClient { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectClient) -> ::futures::future::BoxFuture<'this, ::std::result::Result<u64, ::client::ClientError>> { <::client::DirectClient>::gc_safe_point(a0) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectClient, a1: &'a str, a2: &'a [u8], a3: u32) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<::histories::Key>, ::client::ClientError>> { <::client::DirectClient>::scan_family(a0, a1, a2, a3) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectClient, a1: &'a [u8], a2: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::std::result::Result<::client::direct::mvcc::MvccResponse, ::client::ClientError>> { <::client::DirectClient>::mvcc(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectClient, a1: ::proto::keys::KeyMode, a2: (&'a [u8], &'a [u8])) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<::client::direct::ProbedRegion>, ::client::ClientError>> { <::client::DirectClient>::probed_regions(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectClient, a1: &'a ::client::direct::ProbedRegion) -> ::futures::future::BoxFuture<'a, ::std::result::Result<::client::direct::ProbedRegion, ::client::ClientError>> { <::client::DirectClient>::probed_again(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectClient) -> ::futures::future::BoxFuture<'this, ::std::result::Result<u64, ::client::ClientError>> { <::client::DirectClient>::probe_timestamp(a0) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectClient, a1: &'a ::client::direct::ProbedRegion, a2: u64, a3: ::client::direct::Probe) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(), Box<::client::direct::ProbeFailure>>> { <::client::DirectClient>::probe(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectClient, a1: ::client::direct::ReplicaScan) -> ::futures::future::BoxFuture<'this, ::std::result::Result<::client::direct::ReplicaPages, ::client::ClientError>> { <::client::DirectClient>::scan_replicas(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectClient, a1: ::client::direct::ReplicaScan) -> ::futures::future::BoxFuture<'this, ::std::result::Result<::client::direct::ReplicaPages, ::client::ClientError>> { <::client::DirectClient>::scan_replicas_locally(a0, a1) } };
const _: () = { fn f(a0: Vec<String>, a1: ::client::DirectOptions) -> ::client::DirectClient { <::client::DirectClient>::new(a0, a1) } };
const _: () = { fn f() where ::client::DirectClient: ::client::RawKv + ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::client::DirectOptions) { match it {
    ::client::DirectOptions { atomic: a0, replica_read: a1, api_version: a2, pd_timeout: a3, connect_timeout: a4, connector: a5 } => { let _: &bool = a0; let _: &::client::ReadFrom = a1; let _: &::proto::kvrpcpb::ApiVersion = a2; let _: &::std::time::Duration = a3; let _: &::std::time::Duration = a4; let _: &::std::sync::Arc<dyn ::client::direct::Connector> = a5; }
} } };
const _: () = { fn f(a0: ::client::DirectOptions, a1: Option<&::client::Security>) -> ::client::DirectOptions { <::client::DirectOptions>::with_security(a0, a1) } };
const _: () = { fn f() where ::client::DirectOptions: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::DirectTransactions) { match it {
    ::client::DirectTransactions { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::DirectTransactions) -> ::futures::future::BoxFuture<'this, u64> { <::client::DirectTransactions>::current_timestamp(a0) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectTransactions, a1: (&'a [u8], &'a [u8]), a2: u64) -> ::futures::future::BoxFuture<'a, ::std::result::Result<u64, ::client::ClientError>> { <::client::DirectTransactions>::collect_garbage(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::client::DirectTransactions, a1: &'a [u8], a2: &'a [u8]) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<::histories::Key>, ::client::ClientError>> { <::client::DirectTransactions>::first_keys(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::std::sync::Arc<::client::DirectTransactions>, a1: &'a [u8], a2: &'a [u8]) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Option<::histories::Key>, ::client::ClientError>> { <::client::DirectTransactions>::delete_batch(a0, a1, a2) } };
const _: () = { fn f(a0: ::client::DirectClient, a1: ::client::TransactionalOptions, a2: ::std::sync::Arc<::client::Abandoning>) -> ::std::sync::Arc<::client::DirectTransactions> { <::client::DirectTransactions>::new(a0, a1, a2) } };
const _: () = { fn f(a0: ::client::DirectClient, a1: ::client::TransactionalOptions, a2: ::std::sync::Arc<::client::Abandoning>, a3: ::client::direct::TransactionFeatures) -> ::std::sync::Arc<::client::DirectTransactions> { <::client::DirectTransactions>::with_features(a0, a1, a2, a3) } };
const _: () = { fn f() where ::client::DirectTransactions: ::std::fmt::Debug + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::client::OpenTransaction for User<T> where Self: Send {
    fn seen(self: &Self) -> &[::histories::Seen] { loop {} }
    fn commit(self: Box<Self>, _: Vec<::histories::Step>) -> ::futures::future::BoxFuture<'static, ::client::Reply> { loop {} }
} };
const _: () = { use ::client::Operation; };
const _: () = { fn f(it: &::client::Outcome) -> &::client::RequestOutcome { it } };
const _: () = { fn f(it: &::client::PdHttp) { match it {
    ::client::PdHttp { .. } => {  }
} } };
const _: () = { fn f(a0: &str, a1: ::std::time::Duration) -> ::std::result::Result<::client::PdHttp, ::client::PdHttpError> { <::client::PdHttp>::new(a0, a1) } };
const _: () = { fn f(a0: &[String], a1: ::std::time::Duration, a2: Option<&::client::Security>) -> ::std::result::Result<::client::PdHttp, ::client::PdHttpError> { <::client::PdHttp>::of_members(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::PdStore>, ::client::PdHttpError> { <::client::PdHttp>::stores(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::PdStore>, ::client::PdHttpError> { <::client::PdHttp>::tikv_stores(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<::std::collections::BTreeMap<u64, ::std::collections::BTreeMap<String, String>>, ::client::PdHttpError> { <::client::PdHttp>::store_labels(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<u64>, ::client::PdHttpError> { <::client::PdHttp>::busy_stores(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<String>, ::client::PdHttpError> { <::client::PdHttp>::operators(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<::client::pd_http::PdStore, ::client::PdHttpError> { <::client::PdHttp>::store(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u32) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::set_store_limit(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: bool) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::delete_store(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::cancel_store_deletion(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::ServerBuild>, ::client::PdHttpError> { <::client::PdHttp>::builds(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::PdRegion>, ::client::PdHttpError> { <::client::PdHttp>::regions(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &[u8], a2: Option<&[u8]>) -> ::std::result::Result<Vec<::client::pd_http::PdRegion>, ::client::PdHttpError> { <::client::PdHttp>::regions_of_range(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &[u8], a2: Option<&[u8]>, a3: u32) -> ::std::result::Result<Vec<::client::pd_http::PdRegion>, ::client::PdHttpError> { <::client::PdHttp>::first_regions(a0, a1, a2, a3).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<Option<::client::pd_http::PdRegion>, ::client::PdHttpError> { <::client::PdHttp>::region(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &[u8]) -> ::std::result::Result<Option<::client::pd_http::PdRegion>, ::client::PdHttpError> { <::client::PdHttp>::region_of_key(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<u64, ::client::PdHttpError> { <::client::PdHttp>::max_replicas(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::set_max_replicas(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<::serde_json::Value, ::client::PdHttpError> { <::client::PdHttp>::settings(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &str, a2: &::serde_json::Value) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::set_setting(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::reset_ts(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::transfer_leader(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u64, a3: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::transfer_peer(a0, a1, a2, a3).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::add_peer(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::remove_peer(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: &[Vec<u8>]) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::split_region(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64, a2: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::merge_regions(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::cancel_operator(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::cancel_admin_operator(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<u64, ::client::PdHttpError> { <::client::PdHttp>::voters_wanted(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::PlacementRule>, ::client::PdHttpError> { <::client::PdHttp>::placement_rules(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: u64) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::split_region_in_the_middle(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<u64, ::client::PdHttpError> { <::client::PdHttp>::cluster_id(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::PdMember>, ::client::PdHttpError> { <::client::PdHttp>::members(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Vec<::client::pd_http::MemberHealth>, ::client::PdHttpError> { <::client::PdHttp>::health(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp) -> ::std::result::Result<Option<String>, ::client::PdHttpError> { <::client::PdHttp>::pd_leader(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &str) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::transfer_pd_leader(a0, a1).await } };
const _: () = { fn f() where ::client::PdHttp: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::PdHttpError) { match it {
    ::client::PdHttpError::Unreachable { url: a0, reason: a1 } => { let _: &String = a0; let _: &String = a1; }
    ::client::PdHttpError::Refused { url: a0, status: a1, message: a2 } => { let _: &String = a0; let _: &u16 = a1; let _: &String = a2; }
    ::client::PdHttpError::Unreadable { url: a0, reason: a1 } => { let _: &String = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::client::PdHttpError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Send + Sync {} };
const _: () = { fn f(it: &::client::Program) { match it {
    ::client::Program { requests: a0, replies: a1, process: a2 } => { let _: &Box<dyn ::std::any::Any + Send> = a2; }
} } };
const _: () = { fn f() where ::client::Program: Send {} };
const _: () = { fn f(it: &::client::ProgramClient) { match it {
    ::client::ProgramClient { .. } => {  }
} } };
const _: () = { fn f(a0: ::client::StartProgram, a1: &::client::ProgramOptions) -> ::client::ProgramClient { <::client::ProgramClient>::new(a0, a1) } };
const _: () = { fn f() where ::client::ProgramClient: ::client::RawKv + Send + Sync {} };
const _: () = { fn f(it: &::client::ProgramNeeds) { match it {
    ::client::ProgramNeeds { .. } => {  }
} } };
const _: () = { fn f(a0: &::client::TransactionalOptions) -> ::client::ProgramNeeds { <::client::ProgramNeeds>::of_workload(a0) } };
const _: () = { fn f(a0: ::client::ProgramNeeds) -> ::client::ProgramNeeds { <::client::ProgramNeeds>::with_pessimistic(a0) } };
const _: () = { fn f(a0: ::client::ProgramNeeds) -> ::client::ProgramNeeds { <::client::ProgramNeeds>::with_stale_reads(a0) } };
const _: () = { fn f(a0: ::client::ProgramNeeds) -> ::client::ProgramNeeds { <::client::ProgramNeeds>::with_all_steps(a0) } };
const _: () = { fn f() where ::client::ProgramNeeds: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::ProgramOptions) { match it {
    ::client::ProgramOptions { pd_endpoints: a0, atomic: a1, op_timeout: a2, security: a3, api_version: a4, log: a5 } => { let _: &Vec<String> = a0; let _: &bool = a1; let _: &::std::time::Duration = a2; let _: &Option<::client::Security> = a3; let _: &::proto::kvrpcpb::ApiVersion = a4; let _: &::std::path::PathBuf = a5; }
} } };
const _: () = { fn f() where ::client::ProgramOptions: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::ProgramTransactions) { match it {
    ::client::ProgramTransactions { .. } => {  }
} } };
const _: () = { fn f(a0: (::client::StartProgram, &::client::ProgramOptions), a1: (&::client::TransactionalOptions, ::client::ProgramNeeds), a2: u64, a3: Option<::script::Release>) -> ::client::ProgramTransactions { <::client::ProgramTransactions>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::client::ProgramTransactions: ::client::RawKv + Clone + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::client::RawKv for User<T> where Self: Send + Sync {
    fn execute<'a>(self: &'a Self, _: &'a ::histories::Operation, _: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::client::Reply> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::client::RawKv for User<T> where Self: Send + Sync {
    fn execute<'a>(self: &'a Self, _: &'a ::histories::Operation, _: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::client::Reply> { loop {} }
    fn prepare(self: &Self, _: usize) -> ::futures::future::BoxFuture<'_, ::std::result::Result<(), String>> { loop {} }
    fn replica_reads(self: &Self) -> ::client::ReplicaReads { loop {} }
    fn transaction_effects(self: &Self, _: ::client::direct::TransactionEffect) -> u64 { loop {} }
    fn use_options(self: &Self, _: &::script::Options) { loop {} }
    fn begin<'a>(self: &'a Self, _: ::histories::Mode, _: &'a [::histories::Step], _: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Box<dyn ::client::OpenTransaction>, ::client::Reply>> { loop {} }
} };
const _: () = { fn f(it: &::client::ReadFrom) { match it {
    ::client::ReadFrom::Leader {  } => {  }
    ::client::ReadFrom::Follower {  } => {  }
    ::client::ReadFrom::Any {  } => {  }
    ::client::ReadFrom::Former {  } => {  }
} } };
const _: () = { fn f() where ::client::ReadFrom: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::RegionErrorKind) { match it {
    ::client::RegionErrorKind::StaleCommand {  } => {  }
    ::client::RegionErrorKind::NotLeader {  } => {  }
    ::client::RegionErrorKind::RegionNotFound {  } => {  }
    ::client::RegionErrorKind::KeyNotInRegion {  } => {  }
    ::client::RegionErrorKind::EpochNotMatch {  } => {  }
    ::client::RegionErrorKind::ServerIsBusy {  } => {  }
    ::client::RegionErrorKind::StoreNotMatch {  } => {  }
    ::client::RegionErrorKind::RaftEntryTooLarge {  } => {  }
    ::client::RegionErrorKind::MaxTimestampNotSynced {  } => {  }
    ::client::RegionErrorKind::ReadIndexNotReady {  } => {  }
    ::client::RegionErrorKind::ProposalInMergingMode {  } => {  }
    ::client::RegionErrorKind::DataIsNotReady {  } => {  }
    ::client::RegionErrorKind::RegionNotInitialized {  } => {  }
    ::client::RegionErrorKind::DiskFull {  } => {  }
    ::client::RegionErrorKind::RecoveryInProgress {  } => {  }
    ::client::RegionErrorKind::FlashbackInProgress {  } => {  }
    ::client::RegionErrorKind::FlashbackNotPrepared {  } => {  }
    ::client::RegionErrorKind::IsWitness {  } => {  }
    ::client::RegionErrorKind::MismatchPeerId {  } => {  }
    ::client::RegionErrorKind::BucketVersionNotMatch {  } => {  }
    ::client::RegionErrorKind::Unnamed {  } => {  }
} } };
const _: () = { fn f() { let _: &&'static [::client::RegionErrorKind] = &<::client::RegionErrorKind>::ALL; } };
const _: () = { fn f() where ::client::RegionErrorKind: ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::ReplicaReads) { match it {
    ::client::ReplicaReads { sent: a0, served: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::client::ReplicaReads: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::Reply) { match it {
    ::client::Reply { outcome: a0, attempts: a1 } => { let _: &::client::RequestOutcome = a0; let _: &Vec<::client::RpcAttempt> = a1; }
} } };
const _: () = { fn f() where ::client::Reply: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::Request) -> &::histories::Operation { it } };
const _: () = { fn f(it: &::client::RequestOutcome) { match it {
    ::client::RequestOutcome::Ok { 0: a0 } => { let _: &::histories::Answer = a0; }
    ::client::RequestOutcome::NotApplied { 0: a0 } => { let _: &::client::ClientError = a0; }
    ::client::RequestOutcome::Unknown { 0: a0 } => { let _: &::client::ClientError = a0; }
} } };
const _: () = { fn f() where ::client::RequestOutcome: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::Response) -> &::histories::Answer { it } };
const _: () = { fn f(it: &::client::RpcAttempt) { match it {
    ::client::RpcAttempt { store: a0, region: a1, begun: a2, ended: a3, error: a4 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &::tokio::time::Instant = a2; let _: &::tokio::time::Instant = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f() where ::client::RpcAttempt: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::ScheduledProgram) { match it {
    ::client::ScheduledProgram { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::io::Result<::client::Program>, a1: &::client::ProgramOptions) -> ::futures::future::BoxFuture<'static, ::std::result::Result<::client::ScheduledProgram, String>> { <::client::ScheduledProgram>::start(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::ScheduledProgram) -> &'this ::script::Options { <::client::ScheduledProgram>::options(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::ScheduledProgram, a1: ::std::time::Duration) -> ::futures::future::BoxFuture<'this, ()> { <::client::ScheduledProgram>::advance_clock(a0, a1) } };
const _: () = { fn f() where ::client::ScheduledProgram: ::client::ScriptClient + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::client::ScriptClient for User<T> where Self: Send + Sync {
    fn run<'a>(self: &'a Self, _: &'a ::script::Script) -> ::futures::future::BoxFuture<'a, ::client::Reply> { loop {} }
    fn resolve_for_gc<'a>(self: &'a Self, _: &'a [(::histories::Key, ::histories::Key)], _: &'a ::script::Options) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(), ::client::ClientError>> { loop {} }
} };
const _: () = { fn f(it: &::client::Security) { match it {
    ::client::Security { ca: a0, cert: a1, key: a2, .. } => { let _: &::std::path::PathBuf = a0; let _: &::std::path::PathBuf = a1; let _: &::std::path::PathBuf = a2; }
} } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::std::path::Path, a2: &::std::path::Path) -> ::std::result::Result<::client::Security, ::client::SecurityError> { <::client::Security>::load(a0, a1, a2) } };
const _: () = { fn f() where ::client::Security: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::SecurityError) { match it {
    ::client::SecurityError::Unreadable { path: a0, reason: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::client::SecurityError::Unusable { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::client::SecurityError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::StartProgram) -> &::std::sync::Arc<dyn ::std::ops::Fn() -> ::std::io::Result<::client::Program> + Send + Sync> { it } };
const _: () = { fn f(it: &::client::TikvClient) { match it {
    ::client::TikvClient { .. } => {  }
} } };
const _: () = { fn f(a0: Vec<String>, a1: ::client::TikvClientOptions) -> ::client::TikvClient { <::client::TikvClient>::new(a0, a1) } };
const _: () = { fn f() where ::client::TikvClient: ::client::RawKv + Send + Sync {} };
const _: () = { fn f(it: &::client::TikvClientOptions) { match it {
    ::client::TikvClientOptions { atomic: a0, cas_with_plain_writes: a1, security: a2, api_version: a3, as_shipped: a4, rpc_timeout: a5 } => { let _: &bool = a0; let _: &bool = a1; let _: &Option<::client::Security> = a2; let _: &::proto::kvrpcpb::ApiVersion = a3; let _: &bool = a4; let _: &::std::time::Duration = a5; }
} } };
const _: () = { fn f() where ::client::TikvClientOptions: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::TimestampClient) { match it {
    ::client::TimestampClient { .. } => {  }
} } };
const _: () = { fn f(a0: &str, a1: Option<&::client::Security>, a2: ::std::time::Duration) -> ::client::TimestampClient { <::client::TimestampClient>::new(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this mut ::client::TimestampClient) -> Option<(i64, i64)> { <::client::TimestampClient>::next(a0).await } };
const _: () = { fn f() where ::client::TimestampClient: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::client::TransactionalClient) { match it {
    ::client::TransactionalClient { .. } => {  }
} } };
const _: () = { fn f(a0: Vec<String>, a1: Option<::client::Security>, a2: ::client::TransactionalOptions, a3: Option<::std::sync::Arc<::client::DirectTransactions>>) -> ::client::TransactionalClient { <::client::TransactionalClient>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::client::TransactionalClient: ::client::RawKv + Send + Sync {} };
const _: () = { fn f(it: &::client::TransactionalOptions) { match it {
    ::client::TransactionalOptions { async_commit: a0, one_phase: a1, lists: a2, rpc_timeout: a3, api_version: a4 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &::std::time::Duration = a3; let _: &::proto::kvrpcpb::ApiVersion = a4; }
} } };
const _: () = { fn f() where ::client::TransactionalOptions: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { use ::client::direct; };
const _: () = { use ::client::fate; };
const _: () = { use ::client::http_client; };
const _: () = { use ::client::pd_http; };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::ApiVersion> { ::client::spoken_api(a0) } };
const _: () = { fn f() { ::client::use_ring() } };
const _: () = { use ::client::direct::Abandoning; };
const _: () = { fn f(it: &::client::direct::BatchCommands) { match it {
    ::client::direct::BatchCommands { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::sync::Arc<dyn ::client::direct::Connector>, a1: ::std::sync::Arc<::client::direct::BatchCounts>) -> ::client::direct::BatchCommands { <::client::direct::BatchCommands>::new(a0, a1) } };
const _: () = { fn f() where ::client::direct::BatchCommands: ::client::direct::Connector + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::BatchCounts) { match it {
    ::client::direct::BatchCounts { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::BatchCounts) -> u64 { <::client::direct::BatchCounts>::requests(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::BatchCounts) -> u64 { <::client::direct::BatchCounts>::responses(a0) } };
const _: () = { fn f() where ::client::direct::BatchCounts: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::ChangeFeed) { match it {
    ::client::direct::ChangeFeed { .. } => {  }
} } };
const _: () = { fn f(a0: ::client::DirectClient, a1: ::proto::keys::KeyMode, a2: impl ::std::ops::Fn(::change_feed::Record) + Send + Sync + 'static) -> ::client::direct::ChangeFeed { <::client::direct::ChangeFeed>::new(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::ChangeFeed, a1: ::change_feed::Record) { <::client::direct::ChangeFeed>::record(a0, a1) } };
const _: () = { fn f<'a>(a0: &'a ::client::direct::ChangeFeed, a1: &'a ::client::direct::FeedProgress, a2: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::std::convert::Infallible> { <::client::direct::ChangeFeed>::follow(a0, a1, a2) } };
const _: () = { fn f() where ::client::direct::ChangeFeed: Send + Sync {} };
const _: () = { use ::client::direct::Connection; };
const _: () = { fn f(it: &::client::direct::ConnectionError) { match it {
    ::client::direct::ConnectionError { .. } => {  }
} } };
const _: () = { fn f() where ::client::direct::ConnectionError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<Box<dyn ::std::error::Error + Sync + Send>> + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::client::direct::Connector for User<T> where Self: ::std::fmt::Debug + Send + Sync {
    fn connect(self: &Self, _: &str, _: ::std::time::Duration) -> ::std::result::Result<::client::direct::Connection, String> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::client::direct::Dial for User<T> where Self: ::std::fmt::Debug + Send + Sync {
    fn dial(self: &Self, _: String) -> ::futures::future::BoxFuture<'static, ::std::io::Result<::tokio::io::DuplexStream>> { loop {} }
} };
const _: () = { fn f(it: &::client::direct::Dialed) { match it {
    ::client::direct::Dialed { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::sync::Arc<dyn ::client::direct::Dial>, a1: Option<&::client::Security>) -> ::client::direct::Dialed { <::client::direct::Dialed>::new(a0, a1) } };
const _: () = { fn f() where ::client::direct::Dialed: ::client::direct::Connector + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { use ::client::direct::DirectClient; };
const _: () = { use ::client::direct::DirectOptions; };
const _: () = { use ::client::direct::DirectTransactions; };
const _: () = { fn f(it: &::client::direct::FeedProgress) { match it {
    ::client::direct::FeedProgress { .. } => {  }
} } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = (::histories::Key, ::histories::Key)>, a1: u64) -> ::client::direct::FeedProgress { <::client::direct::FeedProgress>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::FeedProgress) { <::client::direct::FeedProgress>::forget_repeats(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::FeedProgress, a1: u64) -> Option<u32> { <::client::direct::FeedProgress>::behind(a0, a1) } };
const _: () = { fn f() where ::client::direct::FeedProgress: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f() { let _: &::std::time::Duration = &::client::direct::LATE_BY_MAX; } };
const _: () = { fn f(it: &::client::direct::Probe) { match it {
    ::client::direct::Probe::Write { 0: a0 } => { let _: &u64 = a0; }
    ::client::direct::Probe::Read {  } => {  }
    ::client::direct::Probe::StaleRead { 0: a0 } => { let _: &u64 = a0; }
    ::client::direct::Probe::Control {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::client::direct::Probe: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::ProbeFailure) { match it {
    ::client::direct::ProbeFailure { message: a0, leader: a1, is_merging: a2, safe_ts: a3, current: a4, .. } => { let _: &String = a0; let _: &Option<u64> = a1; let _: &bool = a2; let _: &Option<u64> = a3; let _: &Option<Box<::client::direct::ProbedRegion>> = a4; }
} } };
const _: () = { fn f() where ::client::direct::ProbeFailure: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::ProbedRegion) { match it {
    ::client::direct::ProbedRegion { key: a0, leader: a1, pending: a2, is_shared: a3, .. } => { let _: &::histories::Key = a0; let _: &Option<u64> = a1; let _: &::std::collections::BTreeSet<u64> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::ProbedRegion) -> u64 { <::client::direct::ProbedRegion>::id(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::ProbedRegion) -> ::std::collections::BTreeSet<u64> { <::client::direct::ProbedRegion>::stores(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::ProbedRegion) -> [::std::collections::BTreeSet<u64>; 2] { <::client::direct::ProbedRegion>::voters(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::direct::ProbedRegion, a1: &::client::direct::ProbedRegion) -> bool { <::client::direct::ProbedRegion>::supersedes(a0, a1) } };
const _: () = { fn f() where ::client::direct::ProbedRegion: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { use ::client::direct::ReadFrom; };
const _: () = { fn f(it: &::client::direct::ReplicaPages) { match it {
    ::client::direct::ReplicaPages { region: a0, leader: a1, until: a2, pages: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::histories::Key = a2; let _: &::std::collections::BTreeMap<u64, ::std::result::Result<::std::collections::BTreeMap<::histories::Key, ::histories::fault::ReplicaEntry>, String>> = a3; }
} } };
const _: () = { fn f() where ::client::direct::ReplicaPages: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::ReplicaScan) { match it {
    ::client::direct::ReplicaScan { is_transactional: a0, start: a1, end: a2, limit: a3 } => { let _: &bool = a0; let _: &::histories::Key = a1; let _: &::histories::Key = a2; let _: &u32 = a3; }
} } };
const _: () = { fn f() where ::client::direct::ReplicaScan: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::Tcp) { match it {
    ::client::direct::Tcp {  } => {  }
} } };
const _: () = { fn f() where ::client::direct::Tcp: ::client::direct::Connector + ::std::fmt::Debug + Clone + Copy + Default + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::Tls) { match it {
    ::client::direct::Tls { .. } => {  }
} } };
const _: () = { fn f(a0: &::client::Security) -> ::client::direct::Tls { <::client::direct::Tls>::new(a0) } };
const _: () = { fn f() where ::client::direct::Tls: ::client::direct::Connector + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::TransactionEffect) { match it {
    ::client::direct::TransactionEffect::LockedWithConflict {  } => {  }
    ::client::direct::TransactionEffect::Heartbeat {  } => {  }
    ::client::direct::TransactionEffect::Fallback {  } => {  }
    ::client::direct::TransactionEffect::Stall {  } => {  }
    ::client::direct::TransactionEffect::RolledBackByOther {  } => {  }
    ::client::direct::TransactionEffect::LateRequest {  } => {  }
    ::client::direct::TransactionEffect::Used { 0: a0 } => { let _: &::script::TransactionOption = a0; }
    _ => {  }
} } };
const _: () = { fn f() where ::client::direct::TransactionEffect: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::direct::TransactionFeatures) { match it {
    ::client::direct::TransactionFeatures { fair_locking: a0, heartbeats: a1, async_fallback: a2, stalls: a3, late_requests: a4, seed: a5 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &u64 = a5; }
} } };
const _: () = { fn f() where ::client::direct::TransactionFeatures: ::std::fmt::Debug + Clone + Copy + Default + Send + Sync {} };
const _: () = { use ::client::direct::mvcc; };
const _: () = { use ::client::direct::unary; };
const _: () = { fn f(it: &::client::fate::Fate) { match it {
    ::client::fate::Fate::NotApplied {  } => {  }
    ::client::fate::Fate::Unknown {  } => {  }
} } };
const _: () = { fn f() where ::client::fate::Fate: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::fate::Sent) { match it {
    ::client::fate::Sent::Read {  } => {  }
    ::client::fate::Sent::WriteOnce {  } => {  }
    ::client::fate::Sent::WritePerhapsOften {  } => {  }
} } };
const _: () = { fn f() where ::client::fate::Sent: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: ::client::Cause, a1: ::client::fate::Sent) -> ::client::fate::Fate { ::client::fate::fate(a0, a1) } };
const _: () = { fn f(it: &::client::pd_http::Epoch) { match it {
    ::client::pd_http::Epoch { conf_ver: a0, version: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::client::pd_http::Epoch: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::Member) -> &::client::pd_http::PdMember { it } };
const _: () = { fn f(it: &::client::pd_http::MemberHealth) { match it {
    ::client::pd_http::MemberHealth { name: a0, member_id: a1, health: a2 } => { let _: &String = a0; let _: &u64 = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::client::pd_http::MemberHealth: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::client::pd_http::PdHttp; };
const _: () = { use ::client::pd_http::PdHttpError; };
const _: () = { fn f(it: &::client::pd_http::PdMember) { match it {
    ::client::pd_http::PdMember { name: a0, member_id: a1, client_urls: a2 } => { let _: &String = a0; let _: &u64 = a1; let _: &Vec<String> = a2; }
} } };
const _: () = { fn f() where ::client::pd_http::PdMember: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::PdPeer) { match it {
    ::client::pd_http::PdPeer { id: a0, store_id: a1, role: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::client::pd_http::PeerRole = a2; }
} } };
const _: () = { fn f() where ::client::pd_http::PdPeer: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::PdRegion) { match it {
    ::client::pd_http::PdRegion { id: a0, start_key: a1, end_key: a2, epoch: a3, peers: a4, leader: a5, pending_peers: a6, keys: a7 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; let _: &Option<Vec<u8>> = a2; let _: &::client::pd_http::Epoch = a3; let _: &Vec<::client::pd_http::PdPeer> = a4; let _: &Option<::client::pd_http::PdPeer> = a5; let _: &Vec<::client::pd_http::PdPeer> = a6; let _: &u64 = a7; }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::pd_http::PdRegion, a1: &[u8], a2: Option<&[u8]>) -> bool { <::client::pd_http::PdRegion>::overlaps(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::client::pd_http::PdRegion) -> Vec<u64> { <::client::pd_http::PdRegion>::voter_stores(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::pd_http::PdRegion) -> Vec<u64> { <::client::pd_http::PdRegion>::learner_stores(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::pd_http::PdRegion) -> Option<u64> { <::client::pd_http::PdRegion>::leader_store(a0) } };
const _: () = { fn f() where ::client::pd_http::PdRegion: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::PdStore) { match it {
    ::client::pd_http::PdStore { id: a0, address: a1, status_address: a2, state: a3, leaders: a4, regions: a5 } => { let _: &u64 = a0; let _: &String = a1; let _: &String = a2; let _: &String = a3; let _: &u64 = a4; let _: &u64 = a5; }
} } };
const _: () = { fn f() where ::client::pd_http::PdStore: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::Peer) -> &::client::pd_http::PdPeer { it } };
const _: () = { fn f(it: &::client::pd_http::PeerRole) { match it {
    ::client::pd_http::PeerRole::Voter {  } => {  }
    ::client::pd_http::PeerRole::Learner {  } => {  }
    ::client::pd_http::PeerRole::IncomingVoter {  } => {  }
    ::client::pd_http::PeerRole::DemotingVoter {  } => {  }
    ::client::pd_http::PeerRole::Unknown {  } => {  }
} } };
const _: () = { fn f() where ::client::pd_http::PeerRole: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::PlacementRule) { match it {
    ::client::pd_http::PlacementRule { group_id: a0, id: a1, role: a2, count: a3 } => { let _: &String = a0; let _: &String = a1; let _: &String = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::pd_http::PlacementRule) -> bool { <::client::pd_http::PlacementRule>::is_default(a0) } };
const _: () = { fn f() where ::client::pd_http::PlacementRule: ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::Region) -> &::client::pd_http::PdRegion { it } };
const _: () = { fn f(it: &::client::pd_http::ServerBuild) { match it {
    ::client::pd_http::ServerBuild { component: a0, version: a1, commit: a2 } => { let _: &&'static str = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::client::pd_http::ServerBuild: ::serde::Serialize + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::client::pd_http::Store) -> &::client::pd_http::PdStore { it } };
const _: () = { fn f(a0: &[u8]) -> String { ::client::pd_http::to_hex(a0) } };
const _: () = { use ::client::direct::mvcc::MvccInfo; };
const _: () = { use ::client::direct::mvcc::MvccLock; };
const _: () = { fn f(it: &::client::direct::mvcc::MvccResponse) { match it {
    ::client::direct::mvcc::MvccResponse { region: a0, store: a1, info: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::proto::kvrpcpb::MvccInfo = a2; }
} } };
const _: () = { fn f() where ::client::direct::mvcc::MvccResponse: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { use ::client::direct::mvcc::MvccValue; };
const _: () = { use ::client::direct::mvcc::MvccWrite; };
const _: () = { use ::client::direct::mvcc::Op; };
const _: () = { fn f(a0: &::client::ClientError) -> bool { ::client::direct::mvcc::is_unsupported(a0) } };
const _: () = { async fn f<Q: ::prost::Message + 'static, R: ::prost::Message + Default + 'static>(a0: ::client::direct::Connection, a1: &'static str, a2: Q) -> ::std::result::Result<R, ::tonic::Status> { ::client::direct::unary::call::<Q, R>(a0, a1, a2).await } };

// cluster
const _: () = { use ::cluster::api_version; };
const _: () = { use ::cluster::defects; };
const _: () = { use ::cluster::foreign_requests; };
const _: () = { use ::cluster::pd; };
const _: () = { use ::cluster::process; };
const _: () = { use ::cluster::process_clock; };
const _: () = { use ::cluster::profile; };
const _: () = { use ::cluster::read_mode; };
const _: () = { use ::cluster::simulation; };
const _: () = { use ::cluster::store; };
const _: () = { fn f(it: &::cluster::pd::GroupConfig) { match it {
    ::cluster::pd::GroupConfig { peer_addr: a0, members: a1 } => { let _: &::std::net::SocketAddr = a0; let _: &Vec<::cluster::pd::MemberPlace> = a1; }
} } };
const _: () = { fn f() where ::cluster::pd::GroupConfig: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::pd::MemberPlace) { match it {
    ::cluster::pd::MemberPlace { name: a0, peer: a1 } => { let _: &String = a0; let _: &::std::net::SocketAddr = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster::pd::MemberPlace) -> u64 { <::cluster::pd::MemberPlace>::id(a0) } };
const _: () = { fn f() where ::cluster::pd::MemberPlace: ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::pd::PdConfig) { match it {
    ::cluster::pd::PdConfig { name: a0, data_dir: a1, client_addr: a2, advertise: a3, profile: a4, max_replicas: a5, group: a6, defects: a7 } => { let _: &String = a0; let _: &::std::path::PathBuf = a1; let _: &::std::net::SocketAddr = a2; let _: &Option<::std::net::SocketAddr> = a3; let _: &::cluster_settings::profile::Profile = a4; let _: &u32 = a5; let _: &Option<::cluster::pd::GroupConfig> = a6; let _: &::cluster_settings::defects::Defects = a7; }
} } };
const _: () = { fn f() where ::cluster::pd::PdConfig: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::cluster::pd::PdError) { match it {
    ::cluster::pd::PdError::Io { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::cluster::pd::PdError::NoReplicas {  } => {  }
    ::cluster::pd::PdError::Server { 0: a0 } => { let _: &::tonic::transport::Error = a0; }
} } };
const _: () = { fn f() where ::cluster::pd::PdError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::std::io::Error> + From<::tonic::transport::Error> + Send + Sync {} };
const _: () = { fn f(a0: ::cluster::pd::PdConfig) -> ::std::result::Result<(), ::cluster::pd::PdError> { ::cluster::pd::run(a0) } };
const _: () = { fn f(it: &::cluster::process::ClockAnswer) { match it {
    ::cluster::process::ClockAnswer { order: a0, before: a1, after: a2 } => { let _: &u64 = a0; let _: &::cluster::process_clock::ClockReadings = a1; let _: &::cluster::process_clock::ClockReadings = a2; }
} } };
const _: () = { fn f() where ::cluster::process::ClockAnswer: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::process::ClockOrder) { match it {
    ::cluster::process::ClockOrder { order: a0, clock: a1 } => { let _: &u64 = a0; let _: &::cluster::process_clock::Bend = a1; }
} } };
const _: () = { fn f() where ::cluster::process::ClockOrder: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::process::Ready) { match it {
    ::cluster::process::Ready::Pd { client_addr: a0 } => { let _: &::std::net::SocketAddr = a0; }
    ::cluster::process::Ready::Store { id: a0, addr: a1, status_addr: a2 } => { let _: &u64 = a0; let _: &::std::net::SocketAddr = a1; let _: &::std::net::SocketAddr = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process::Ready) -> ::std::io::Result<()> { <::cluster::process::Ready>::announce(a0) } };
const _: () = { fn f() where ::cluster::process::Ready: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: u32) -> ::std::io::Result<()> { ::cluster::process::die_with_parent(a0) } };
const _: () = { fn f() -> ::std::io::Result<()> { ::cluster::process::obey() } };
const _: () = { fn f(a0: &::std::ffi::CStr) -> ::std::io::Result<()> { ::cluster::process::take_name(a0) } };
const _: () = { use ::cluster::process_clock::Before1970; };
const _: () = { fn f(it: &::cluster::process_clock::Bend) { match it {
    ::cluster::process_clock::Bend { drift_ppm: a0, wall_offset_ms: a1 } => { let _: &i32 = a0; let _: &i64 = a1; }
} } };
const _: () = { fn f() where ::cluster::process_clock::Bend: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::process_clock::ClockReadings) { match it {
    ::cluster::process_clock::ClockReadings { monotonic_us: a0, wall_us: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::cluster::process_clock::ClockReadings: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::process_clock::ProcessClock) { match it {
    ::cluster::process_clock::ProcessClock { .. } => {  }
} } };
const _: () = { fn f() -> ::cluster::process_clock::ProcessClock { <::cluster::process_clock::ProcessClock>::start() } };
const _: () = { fn f() -> &'static ::cluster::process_clock::ProcessClock { <::cluster::process_clock::ProcessClock>::own() } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process_clock::ProcessClock, a1: ::cluster::process_clock::Bend) { <::cluster::process_clock::ProcessClock>::bend(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process_clock::ProcessClock) -> ::std::time::Duration { <::cluster::process_clock::ProcessClock>::monotonic(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process_clock::ProcessClock) -> ::std::time::Duration { <::cluster::process_clock::ProcessClock>::wall(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process_clock::ProcessClock) -> ::cluster::process_clock::ClockReadings { <::cluster::process_clock::ProcessClock>::shown(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::process_clock::ProcessClock, a1: ::std::time::Duration) -> ::std::time::Duration { <::cluster::process_clock::ProcessClock>::until_advanced_by(a0, a1) } };
const _: () = { fn f() where ::cluster::process_clock::ProcessClock: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { use ::cluster::process_clock::refuse_before_1970; };
const _: () = { fn f(it: &::cluster::simulation::ConnectionError) -> &::cluster::simulation::SimulatedConnectionError { it } };
const _: () = { fn f(it: &::cluster::simulation::MessageCounts) { match it {
    ::cluster::simulation::MessageCounts { sent: a0, lost: a1, twice: a2, late: a3, slowed_bytes: a4, crowded_out: a5 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; }
} } };
const _: () = { fn f() where ::cluster::simulation::MessageCounts: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::NetworkCondition) { match it {
    ::cluster::simulation::NetworkCondition { delay_us_min: a0, delay_us_max: a1, lost_per_mille: a2, twice_per_mille: a3, late_per_mille: a4, late_us_max: a5, bytes_per_s: a6 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u32 = a2; let _: &u32 = a3; let _: &u32 = a4; let _: &u64 = a5; let _: &Option<u64> = a6; }
} } };
const _: () = { fn f() { let _: &::cluster::simulation::NetworkCondition = &<::cluster::simulation::NetworkCondition>::FAIR; } };
const _: () = { fn f() { let _: &::cluster::simulation::NetworkCondition = &<::cluster::simulation::NetworkCondition>::FOUL; } };
const _: () = { fn f() where ::cluster::simulation::NetworkCondition: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::NetworkNode) { match it {
    ::cluster::simulation::NetworkNode::Pd { 0: a0 } => { let _: &u32 = a0; }
    ::cluster::simulation::NetworkNode::Store { 0: a0 } => { let _: &u64 = a0; }
    ::cluster::simulation::NetworkNode::Clients {  } => {  }
    ::cluster::simulation::NetworkNode::OneClient {  } => {  }
} } };
const _: () = { fn f() where ::cluster::simulation::NetworkNode: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::Node) -> &::cluster::simulation::NetworkNode { it } };
const _: () = { fn f() { let _: &&str = &::cluster::simulation::PD_ADDRESS; } };
const _: () = { fn f(it: &::cluster::simulation::ProcessState) -> &::cluster::simulation::SimulatedProcessState { it } };
const _: () = { fn f(it: &::cluster::simulation::SimulatedConnectionError) -> &Box<dyn ::std::error::Error + Send + Sync> { it } };
const _: () = { fn f(it: &::cluster::simulation::SimulatedProcessState) { match it {
    ::cluster::simulation::SimulatedProcessState::Running {  } => {  }
    ::cluster::simulation::SimulatedProcessState::Paused {  } => {  }
    ::cluster::simulation::SimulatedProcessState::Dead {  } => {  }
} } };
const _: () = { fn f() { let _: &::cluster::simulation::SimulatedProcessState = &<::cluster::simulation::SimulatedProcessState>::Stopped; } };
const _: () = { fn f() where ::cluster::simulation::SimulatedProcessState: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::SimulatedRegion) { match it {
    ::cluster::simulation::SimulatedRegion { region: a0, leader: a1, pending: a2 } => { let _: &::proto::metapb::Region = a0; let _: &Option<u64> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::cluster::simulation::SimulatedRegion: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::Simulation) { match it {
    ::cluster::simulation::Simulation { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::mend(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[(::cluster::simulation::NetworkNode, ::cluster::simulation::NetworkNode)]) -> u64 { <::cluster::simulation::Simulation>::stopped(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkCondition) { <::cluster::simulation::Simulation>::set_weather(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[u64]) { <::cluster::simulation::Simulation>::pause(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[u64]) { <::cluster::simulation::Simulation>::resume(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[u64]) { <::cluster::simulation::Simulation>::kill(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[u64]) { <::cluster::simulation::Simulation>::start(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32, a2: bool) { <::cluster::simulation::Simulation>::pause_or_kill_pd(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32) { <::cluster::simulation::Simulation>::revive_pd(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> u32 { <::cluster::simulation::Simulation>::pds(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> Option<u32> { <::cluster::simulation::Simulation>::pd_leader(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32) { <::cluster::simulation::Simulation>::hand_pd_over(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::cut(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::undo_cut(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[(::cluster::simulation::NetworkNode, ::cluster::simulation::NetworkNode)]) -> u64 { <::cluster::simulation::Simulation>::dropped(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> ::cluster::simulation::MessageCounts { <::cluster::simulation::Simulation>::message_counts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkCondition) { <::cluster::simulation::Simulation>::set_network_condition(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: u64) { <::cluster::simulation::Simulation>::slow_disk(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) -> u64 { <::cluster::simulation::Simulation>::slow_writes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: u64) { <::cluster::simulation::Simulation>::starve(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) -> u64 { <::cluster::simulation::Simulation>::starved_steps(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: bool) { <::cluster::simulation::Simulation>::fill_disk(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) -> u64 { <::cluster::simulation::Simulation>::refused_writes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::hang_disk(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::end_disk_hang(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) -> u64 { <::cluster::simulation::Simulation>::hung_writes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::fail_disk(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) { <::cluster::simulation::Simulation>::fail_reads(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode) { <::cluster::simulation::Simulation>::spare_disk(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: i32, a3: i64) { <::cluster::simulation::Simulation>::set_clock(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) { <::cluster::simulation::Simulation>::flip_bit(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) -> bool { <::cluster::simulation::Simulation>::end_flip(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) -> u64 { <::cluster::simulation::Simulation>::flips_read(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32, a2: i64) { <::cluster::simulation::Simulation>::set_pd_wall_clock(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32) -> Option<(i64, i64)> { <::cluster::simulation::Simulation>::timestamp(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) -> (i64, i64) { <::cluster::simulation::Simulation>::clock_error_ms(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32) -> ::cluster::simulation::SimulatedProcessState { <::cluster::simulation::Simulation>::pd_state(a0, a1) } };
const _: () = { fn f(a0: ::cluster::simulation::SimulationConfig) -> ::cluster::simulation::Simulation { <::cluster::simulation::Simulation>::new(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation) { <::cluster::simulation::Simulation>::run(a0).await } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::std::time::Duration, a2: u64) { <::cluster::simulation::Simulation>::branch(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: &str) -> ::cluster::simulation::Wire { <::cluster::simulation::Simulation>::wire(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> Vec<(u64, ::cluster::simulation::SimulatedProcessState)> { <::cluster::simulation::Simulation>::stores(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> Vec<(u64, &'static str)> { <::cluster::simulation::Simulation>::store_conditions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> Vec<::cluster::simulation::SimulatedRegion> { <::cluster::simulation::Simulation>::regions(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: u64) -> ::std::result::Result<(), String> { <::cluster::simulation::Simulation>::transfer_leader(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: u64, a3: u64) -> ::std::result::Result<(), String> { <::cluster::simulation::Simulation>::move_replica(a0, a1, a2, a3).await } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: Vec<Vec<u8>>) -> ::std::result::Result<(), String> { <::cluster::simulation::Simulation>::split(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64, a2: u64) -> ::std::result::Result<(), String> { <::cluster::simulation::Simulation>::merge(a0, a1, a2).await } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u64) { <::cluster::simulation::Simulation>::cancel_operator(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> u32 { <::cluster::simulation::Simulation>::max_replicas(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: u32) -> ::std::result::Result<(), String> { <::cluster::simulation::Simulation>::set_max_replicas(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> Vec<(u64, u64, Option<u64>, String)> { <::cluster::simulation::Simulation>::take_notes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation) -> u64 { <::cluster::simulation::Simulation>::now_us(a0) } };
const _: () = { fn f() where ::cluster::simulation::Simulation: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::SimulationConfig) { match it {
    ::cluster::simulation::SimulationConfig { stores: a0, replicas: a1, pds: a2, profile: a3, read: a4, defects: a5, seed: a6, log_entries_kept: a7, region_max_keys: a8, api_version: a9 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &::cluster_settings::profile::Profile = a3; let _: &::cluster_settings::read_mode::ReadMode = a4; let _: &::std::collections::BTreeMap<u64, ::cluster_settings::defects::Defects> = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &Option<u64> = a8; let _: &::cluster_settings::api_version::ApiVersion = a9; }
} } };
const _: () = { fn f() where ::cluster::simulation::SimulationConfig: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::cluster::simulation::Weather) -> &::cluster::simulation::NetworkCondition { it } };
const _: () = { fn f(it: &::cluster::simulation::Wire) { match it {
    ::cluster::simulation::Wire { .. } => {  }
} } };
const _: () = { fn f() where ::cluster::simulation::Wire: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: u32) -> String { ::cluster::simulation::pd_address(a0) } };
const _: () = { fn f(a0: u64) -> String { ::cluster::simulation::store_address(a0) } };
const _: () = { fn f(it: &::cluster::store::StoreConfig) { match it {
    ::cluster::store::StoreConfig { store_id: a0, pd_endpoints: a1, addr: a2, advertise: a3, advertise_peer: a4, status_addr: a5, data_dir: a6, profile: a7, region_max_keys: a8, enable_ttl: a9, api_version: a10, read: a11, loses_power: a12, defects: a13 } => { let _: &Option<u64> = a0; let _: &String = a1; let _: &::std::net::SocketAddr = a2; let _: &Option<::std::net::SocketAddr> = a3; let _: &Option<::std::net::SocketAddr> = a4; let _: &::std::net::SocketAddr = a5; let _: &::std::path::PathBuf = a6; let _: &::cluster_settings::profile::Profile = a7; let _: &Option<u64> = a8; let _: &bool = a9; let _: &::cluster_settings::api_version::ApiVersion = a10; let _: &::cluster_settings::read_mode::ReadMode = a11; let _: &bool = a12; let _: &::cluster_settings::defects::Defects = a13; }
} } };
const _: () = { fn f() where ::cluster::store::StoreConfig: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::cluster::store::StoreError) { match it {
    ::cluster::store::StoreError::Runtime { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::cluster::store::StoreError::Thread { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::cluster::store::StoreError::Bind { addr: a0, source: a1 } => { let _: &::std::net::SocketAddr = a0; let _: &::std::io::Error = a1; }
    ::cluster::store::StoreError::DataDir { path: a0, reason: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::cluster::store::StoreError::Corrupt { 0: a0 } => { let _: &String = a0; }
    ::cluster::store::StoreError::Disk { path: a0, reason: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::cluster::store::StoreError::Writer {  } => {  }
    ::cluster::store::StoreError::PdUnreachable { 0: a0 } => { let _: &String = a0; }
    ::cluster::store::StoreError::Pd { 0: a0 } => { let _: &String = a0; }
    ::cluster::store::StoreError::ForeignCluster { found: a0, expected: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::cluster::store::StoreError::Server { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::cluster::store::StoreError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Send + Sync {} };
const _: () = { fn f(it: &::cluster::store::StoreRequest) { match it {
    ::cluster::store::StoreRequest::Get { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetRequest = a0; }
    ::cluster::store::StoreRequest::BatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchGetRequest = a0; }
    ::cluster::store::StoreRequest::Put { 0: a0 } => { let _: &::proto::kvrpcpb::RawPutRequest = a0; }
    ::cluster::store::StoreRequest::BatchPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchPutRequest = a0; }
    ::cluster::store::StoreRequest::Delete { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRequest = a0; }
    ::cluster::store::StoreRequest::BatchDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchDeleteRequest = a0; }
    ::cluster::store::StoreRequest::Scan { 0: a0 } => { let _: &::proto::kvrpcpb::RawScanRequest = a0; }
    ::cluster::store::StoreRequest::BatchScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchScanRequest = a0; }
    ::cluster::store::StoreRequest::DeleteRange { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRangeRequest = a0; }
    ::cluster::store::StoreRequest::KeyTtl { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetKeyTtlRequest = a0; }
    ::cluster::store::StoreRequest::CompareAndSwap { 0: a0 } => { let _: &::proto::kvrpcpb::RawCasRequest = a0; }
    ::cluster::store::StoreRequest::KvGet { 0: a0 } => { let _: &::proto::kvrpcpb::GetRequest = a0; }
    ::cluster::store::StoreRequest::KvBatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::BatchGetRequest = a0; }
    ::cluster::store::StoreRequest::KvScan { 0: a0 } => { let _: &::proto::kvrpcpb::ScanRequest = a0; }
    ::cluster::store::StoreRequest::Prewrite { 0: a0 } => { let _: &::proto::kvrpcpb::PrewriteRequest = a0; }
    ::cluster::store::StoreRequest::Commit { 0: a0 } => { let _: &::proto::kvrpcpb::CommitRequest = a0; }
    ::cluster::store::StoreRequest::PessimisticLock { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticLockRequest = a0; }
    ::cluster::store::StoreRequest::PessimisticRollback { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticRollbackRequest = a0; }
    ::cluster::store::StoreRequest::HeartBeat { 0: a0 } => { let _: &::proto::kvrpcpb::TxnHeartBeatRequest = a0; }
    ::cluster::store::StoreRequest::CheckTxnStatus { 0: a0 } => { let _: &::proto::kvrpcpb::CheckTxnStatusRequest = a0; }
    ::cluster::store::StoreRequest::CheckSecondaryLocks { 0: a0 } => { let _: &::proto::kvrpcpb::CheckSecondaryLocksRequest = a0; }
    ::cluster::store::StoreRequest::Cleanup { 0: a0 } => { let _: &::proto::kvrpcpb::CleanupRequest = a0; }
    ::cluster::store::StoreRequest::BatchRollback { 0: a0 } => { let _: &::proto::kvrpcpb::BatchRollbackRequest = a0; }
    ::cluster::store::StoreRequest::ScanLock { 0: a0 } => { let _: &::proto::kvrpcpb::ScanLockRequest = a0; }
    ::cluster::store::StoreRequest::ResolveLock { 0: a0 } => { let _: &::proto::kvrpcpb::ResolveLockRequest = a0; }
    ::cluster::store::StoreRequest::DestroyRange { 0: a0 } => { let _: &::proto::kvrpcpb::UnsafeDestroyRangeRequest = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Option<&'this ::proto::kvrpcpb::Context> { <::cluster::store::StoreRequest>::context(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Vec<u8> { <::cluster::store::StoreRequest>::encode(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> bool { <::cluster::store::StoreRequest>::is_command(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Option<u64> { <::cluster::store::StoreRequest>::read_ts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> bool { <::cluster::store::StoreRequest>::is_raw(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> bool { <::cluster::store::StoreRequest>::is_read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> bool { <::cluster::store::StoreRequest>::is_replica_read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Option<u64> { <::cluster::store::StoreRequest>::stale_read_ts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> bool { <::cluster::store::StoreRequest>::frees_room(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Option<::cluster::store::StoreResponse> { <::cluster::store::StoreRequest>::refuse_long_keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Option<::cluster::store::StoreResponse> { <::cluster::store::StoreRequest>::refuse_ttl(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreRequest) -> Vec<::std::borrow::Cow<'this, [u8]>> { <::cluster::store::StoreRequest>::keys(a0) } };
const _: () = { fn f() where ::cluster::store::StoreRequest: ::std::fmt::Debug + Clone + From<::proto::kvrpcpb::BatchGetRequest> + From<::proto::kvrpcpb::BatchRollbackRequest> + From<::proto::kvrpcpb::CheckSecondaryLocksRequest> + From<::proto::kvrpcpb::CheckTxnStatusRequest> + From<::proto::kvrpcpb::CleanupRequest> + From<::proto::kvrpcpb::CommitRequest> + From<::proto::kvrpcpb::GetRequest> + From<::proto::kvrpcpb::PessimisticLockRequest> + From<::proto::kvrpcpb::PessimisticRollbackRequest> + From<::proto::kvrpcpb::PrewriteRequest> + From<::proto::kvrpcpb::RawBatchDeleteRequest> + From<::proto::kvrpcpb::RawBatchGetRequest> + From<::proto::kvrpcpb::RawBatchPutRequest> + From<::proto::kvrpcpb::RawBatchScanRequest> + From<::proto::kvrpcpb::RawCasRequest> + From<::proto::kvrpcpb::RawDeleteRangeRequest> + From<::proto::kvrpcpb::RawDeleteRequest> + From<::proto::kvrpcpb::RawGetKeyTtlRequest> + From<::proto::kvrpcpb::RawGetRequest> + From<::proto::kvrpcpb::RawPutRequest> + From<::proto::kvrpcpb::RawScanRequest> + From<::proto::kvrpcpb::ResolveLockRequest> + From<::proto::kvrpcpb::ScanLockRequest> + From<::proto::kvrpcpb::ScanRequest> + From<::proto::kvrpcpb::TxnHeartBeatRequest> + From<::proto::kvrpcpb::UnsafeDestroyRangeRequest> + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster::store::StoreResponse) { match it {
    ::cluster::store::StoreResponse::Get { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetResponse = a0; }
    ::cluster::store::StoreResponse::BatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchGetResponse = a0; }
    ::cluster::store::StoreResponse::Put { 0: a0 } => { let _: &::proto::kvrpcpb::RawPutResponse = a0; }
    ::cluster::store::StoreResponse::BatchPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchPutResponse = a0; }
    ::cluster::store::StoreResponse::Delete { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteResponse = a0; }
    ::cluster::store::StoreResponse::BatchDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchDeleteResponse = a0; }
    ::cluster::store::StoreResponse::Scan { 0: a0 } => { let _: &::proto::kvrpcpb::RawScanResponse = a0; }
    ::cluster::store::StoreResponse::BatchScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchScanResponse = a0; }
    ::cluster::store::StoreResponse::DeleteRange { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRangeResponse = a0; }
    ::cluster::store::StoreResponse::KeyTtl { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetKeyTtlResponse = a0; }
    ::cluster::store::StoreResponse::CompareAndSwap { 0: a0 } => { let _: &::proto::kvrpcpb::RawCasResponse = a0; }
    ::cluster::store::StoreResponse::KvGet { 0: a0 } => { let _: &::proto::kvrpcpb::GetResponse = a0; }
    ::cluster::store::StoreResponse::KvBatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::BatchGetResponse = a0; }
    ::cluster::store::StoreResponse::KvScan { 0: a0 } => { let _: &::proto::kvrpcpb::ScanResponse = a0; }
    ::cluster::store::StoreResponse::Prewrite { 0: a0 } => { let _: &::proto::kvrpcpb::PrewriteResponse = a0; }
    ::cluster::store::StoreResponse::Commit { 0: a0 } => { let _: &::proto::kvrpcpb::CommitResponse = a0; }
    ::cluster::store::StoreResponse::PessimisticLock { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticLockResponse = a0; }
    ::cluster::store::StoreResponse::PessimisticRollback { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticRollbackResponse = a0; }
    ::cluster::store::StoreResponse::HeartBeat { 0: a0 } => { let _: &::proto::kvrpcpb::TxnHeartBeatResponse = a0; }
    ::cluster::store::StoreResponse::CheckTxnStatus { 0: a0 } => { let _: &::proto::kvrpcpb::CheckTxnStatusResponse = a0; }
    ::cluster::store::StoreResponse::CheckSecondaryLocks { 0: a0 } => { let _: &::proto::kvrpcpb::CheckSecondaryLocksResponse = a0; }
    ::cluster::store::StoreResponse::Cleanup { 0: a0 } => { let _: &::proto::kvrpcpb::CleanupResponse = a0; }
    ::cluster::store::StoreResponse::BatchRollback { 0: a0 } => { let _: &::proto::kvrpcpb::BatchRollbackResponse = a0; }
    ::cluster::store::StoreResponse::ScanLock { 0: a0 } => { let _: &::proto::kvrpcpb::ScanLockResponse = a0; }
    ::cluster::store::StoreResponse::ResolveLock { 0: a0 } => { let _: &::proto::kvrpcpb::ResolveLockResponse = a0; }
    ::cluster::store::StoreResponse::DestroyRange { 0: a0 } => { let _: &::proto::kvrpcpb::UnsafeDestroyRangeResponse = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreResponse) -> Option<&'this ::proto::errorpb::Error> { <::cluster::store::StoreResponse>::region_error(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::store::StoreResponse) -> Vec<u8> { <::cluster::store::StoreResponse>::encode(a0) } };
const _: () = { fn f() where ::cluster::store::StoreResponse: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { use ::cluster::store::calls; };
const _: () = { fn f(a0: u64) -> u64 { ::cluster::store::disk_reserve_bytes(a0) } };
const _: () = { use ::cluster::store::front; };
const _: () = { fn f(a0: ::cluster::store::StoreConfig) -> ::std::result::Result<(), ::cluster::store::StoreError> { ::cluster::store::run(a0) } };
const _: () = { fn f() { let _: &usize = &::cluster::store::calls::MESSAGE_BYTES_MAX; } };
const _: () = { fn f(a0: ::tonic::transport::Channel, a1: ::cluster::store::StoreRequest) -> ::futures::future::BoxFuture<'static, ::std::result::Result<::cluster::store::StoreResponse, ::tonic::Status>> { ::cluster::store::calls::forward(a0, a1) } };
const _: () = { fn f(it: &::cluster::store::front::Front) { match it {
    ::cluster::store::front::Front { addr: a0, requests: a1, .. } => { let _: &::std::net::SocketAddr = a0; }
} } };
const _: () = { fn f() where ::cluster::store::front::Front: Send + Sync {} };
const _: () = { fn f(a0: ::std::net::SocketAddr) -> ::futures::future::BoxFuture<'static, ::std::result::Result<::cluster::store::front::Front, ::cluster::store::StoreError>> { ::cluster::store::front::open(a0) } };

// cluster_settings
const _: () = { use ::cluster_settings::api_version; };
const _: () = { use ::cluster_settings::defects; };
const _: () = { use ::cluster_settings::profile; };
const _: () = { use ::cluster_settings::read_mode; };
const _: () = { fn f(it: &::cluster_settings::api_version::ApiVersion) { match it {
    ::cluster_settings::api_version::ApiVersion::V1 {  } => {  }
    ::cluster_settings::api_version::ApiVersion::V2 {  } => {  }
} } };
const _: () = { fn f(a0: ::cluster_settings::api_version::ApiVersion) -> u32 { <::cluster_settings::api_version::ApiVersion>::number(a0) } };
const _: () = { fn f<'this>(a0: &'this ::cluster_settings::api_version::ApiVersion) -> bool { <::cluster_settings::api_version::ApiVersion>::is_default(a0) } };
const _: () = { fn f() where ::cluster_settings::api_version::ApiVersion: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::proto::kvrpcpb::ApiVersion: From<::cluster_settings::api_version::ApiVersion> {} };
const _: () = { fn f(it: &::cluster_settings::defects::Defect) { match it {
    ::cluster_settings::defects::Defect::StaleRead {  } => {  }
    ::cluster_settings::defects::Defect::LongLease {  } => {  }
    ::cluster_settings::defects::Defect::FollowerRead {  } => {  }
    ::cluster_settings::defects::Defect::AckBeforeCommit {  } => {  }
    ::cluster_settings::defects::Defect::AckBeforeFsync {  } => {  }
    ::cluster_settings::defects::Defect::ApplyTwice {  } => {  }
    ::cluster_settings::defects::Defect::LostOnLeaderChange {  } => {  }
    ::cluster_settings::defects::Defect::TornMembership {  } => {  }
    ::cluster_settings::defects::Defect::VoteTwice {  } => {  }
    ::cluster_settings::defects::Defect::ForgetfulSnapshot {  } => {  }
    ::cluster_settings::defects::Defect::KeyLostInSplit {  } => {  }
    ::cluster_settings::defects::Defect::MergeBeforeCatchUp {  } => {  }
    ::cluster_settings::defects::Defect::ForgetfulRollback {  } => {  }
    ::cluster_settings::defects::Defect::DeleteResurrects {  } => {  }
    ::cluster_settings::defects::Defect::ScanSkipsBoundary {  } => {  }
    ::cluster_settings::defects::Defect::FailedCasWrites {  } => {  }
    ::cluster_settings::defects::Defect::CasRace {  } => {  }
    ::cluster_settings::defects::Defect::PutReportsFailureButApplies {  } => {  }
    ::cluster_settings::defects::Defect::TimestampsGoBack {  } => {  }
    ::cluster_settings::defects::Defect::ReadSkipsLock {  } => {  }
    ::cluster_settings::defects::Defect::SecondaryCommitsEarly {  } => {  }
    ::cluster_settings::defects::Defect::CommittedRolledBack {  } => {  }
    ::cluster_settings::defects::Defect::CommitInThePast {  } => {  }
    ::cluster_settings::defects::Defect::ReadsForgotten {  } => {  }
    ::cluster_settings::defects::Defect::LockLostInSplit {  } => {  }
    ::cluster_settings::defects::Defect::LockLostInSnapshot {  } => {  }
    ::cluster_settings::defects::Defect::GarbageTooEarly {  } => {  }
    ::cluster_settings::defects::Defect::ConflictUnchecked {  } => {  }
    ::cluster_settings::defects::Defect::RollbackCommits {  } => {  }
    ::cluster_settings::defects::Defect::SafeTsIgnored {  } => {  }
} } };
const _: () = { fn f() { let _: &[::cluster_settings::defects::Defect; _] = &<::cluster_settings::defects::Defect>::ALL; } };
const _: () = { fn f() { let _: &[::cluster_settings::defects::Defect; _] = &<::cluster_settings::defects::Defect>::TRANSACTIONAL; } };
const _: () = { fn f(a0: ::cluster_settings::defects::Defect) -> &'static str { <::cluster_settings::defects::Defect>::name(a0) } };
const _: () = { fn f(a0: ::cluster_settings::defects::Defect) -> &'static str { <::cluster_settings::defects::Defect>::breaks(a0) } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = ::cluster_settings::defects::Defect> { <::cluster_settings::defects::Defect>::every() } };
const _: () = { fn f(a0: &str) -> Option<::cluster_settings::defects::Defect> { <::cluster_settings::defects::Defect>::from_name(a0) } };
const _: () = { fn f() where ::cluster_settings::defects::Defect: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::cluster_settings::defects::Defects: ::std::iter::FromIterator<::cluster_settings::defects::Defect> {} };
const _: () = { fn f(it: &::cluster_settings::defects::Defects) { match it {
    ::cluster_settings::defects::Defects { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster_settings::defects::Defects, a1: ::cluster_settings::defects::Defect) -> bool { <::cluster_settings::defects::Defects>::has(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster_settings::defects::Defects) -> impl ::std::iter::Iterator<Item = ::cluster_settings::defects::Defect> + 'this { <::cluster_settings::defects::Defects>::iter(a0) } };
const _: () = { fn f() where ::cluster_settings::defects::Defects: ::std::fmt::Debug + ::std::iter::FromIterator<::cluster_settings::defects::Defect> + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster_settings::profile::Profile) { match it {
    ::cluster_settings::profile::Profile::Fast {  } => {  }
    ::cluster_settings::profile::Profile::Tikv {  } => {  }
} } };
const _: () = { fn f(a0: &str) -> Option<::cluster_settings::profile::Profile> { <::cluster_settings::profile::Profile>::from_name(a0) } };
const _: () = { fn f(a0: ::cluster_settings::profile::Profile) -> &'static str { <::cluster_settings::profile::Profile>::name(a0) } };
const _: () = { fn f(a0: ::cluster_settings::profile::Profile) -> ::cluster_settings::profile::Timing { <::cluster_settings::profile::Profile>::timing(a0) } };
const _: () = { fn f() where ::cluster_settings::profile::Profile: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster_settings::profile::Timing) { match it {
    ::cluster_settings::profile::Timing { raft_tick_ms: a0, election_ticks_min: a1, election_ticks_max: a2, heartbeat_ticks: a3, leader_lease_ms: a4, region_heartbeat_ms: a5, store_heartbeat_ms: a6, split_check_ms: a7, disconnected_ms: a8, down_ms: a9, patrol_ms: a10, pd_tick_ms: a11 } => { let _: &u64 = a0; let _: &usize = a1; let _: &usize = a2; let _: &usize = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &u64 = a10; let _: &u64 = a11; }
} } };
const _: () = { fn f<'this>(a0: &'this ::cluster_settings::profile::Timing) -> u32 { <::cluster_settings::profile::Timing>::lease_drift_ppm_max(a0) } };
const _: () = { fn f() where ::cluster_settings::profile::Timing: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::cluster_settings::read_mode::ReadMode) { match it {
    ::cluster_settings::read_mode::ReadMode::ReadIndex {  } => {  }
    ::cluster_settings::read_mode::ReadMode::Lease {  } => {  }
} } };
const _: () = { fn f(a0: &str) -> Option<::cluster_settings::read_mode::ReadMode> { <::cluster_settings::read_mode::ReadMode>::from_name(a0) } };
const _: () = { fn f(a0: ::cluster_settings::read_mode::ReadMode) -> &'static str { <::cluster_settings::read_mode::ReadMode>::name(a0) } };
const _: () = { fn f() where ::cluster_settings::read_mode::ReadMode: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };

// disk
const _: () = { fn f(it: &::disk::Disk) { match it {
    ::disk::Disk { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::std::path::Path) -> ::std::io::Result<::std::sync::Arc<::disk::Disk>> { <::disk::Disk>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::std::sync::Arc<::disk::Disk>, a1: ::std::os::fd::BorrowedFd<'_>) -> ::std::io::Result<()> { <::disk::Disk>::serve(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) -> &'this ::std::path::Path { <::disk::Disk>::root(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk, a1: impl ::std::ops::FnOnce(&mut ::disk::DiskCondition)) { <::disk::Disk>::change(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) { <::disk::Disk>::forget_cached(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) -> bool { <::disk::Disk>::may_end_process(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) -> ::disk::DiskCounts { <::disk::Disk>::counts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk, a1: &str) -> ::std::io::Result<()> { <::disk::Disk>::remove(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) { <::disk::Disk>::release(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) { <::disk::Disk>::cut_power(a0) } };
const _: () = { fn f<'this>(a0: &'this ::disk::Disk) { <::disk::Disk>::close(a0) } };
const _: () = { fn f() where ::disk::Disk: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::disk::DiskCondition) { match it {
    ::disk::DiskCondition { times: a0, hung: a1, full: a2, free_bytes_max: a3, failing: a4, flips_in: a5 } => { let _: &u64 = a0; let _: &bool = a1; let _: &bool = a2; let _: &u64 = a3; let _: &Option<::disk::Failing> = a4; let _: &&'static [&'static str] = a5; }
} } };
const _: () = { fn f() { let _: &::disk::DiskCondition = &<::disk::DiskCondition>::HEALTHY; } };
const _: () = { fn f() where ::disk::DiskCondition: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::disk::DiskCounts) { match it {
    ::disk::DiskCounts { slowed: a0, hung: a1, refused: a2, failed: a3, flipped: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::disk::DiskCounts) -> u64 { <::disk::DiskCounts>::errors(a0) } };
const _: () = { fn f() where ::disk::DiskCounts: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::disk::DiskOperation) { match it {
    ::disk::DiskOperation::Read {  } => {  }
    ::disk::DiskOperation::Write {  } => {  }
    ::disk::DiskOperation::Grow {  } => {  }
    ::disk::DiskOperation::Sync {  } => {  }
} } };
const _: () = { fn f() where ::disk::DiskOperation: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::disk::Failing) { match it {
    ::disk::Failing { which: a0, once: a1 } => { let _: &::disk::DiskOperation = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::disk::Failing: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::disk::Lost) { match it {
    ::disk::Lost { writes: a0, bytes: a1, names: a2, torn: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f(a0: ::disk::Lost, a1: ::disk::Lost) -> ::disk::Lost { <::disk::Lost>::and(a0, a1) } };
const _: () = { fn f() where ::disk::Lost: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path, a1: ::std::os::fd::BorrowedFd<'_>) -> ::std::io::Result<()> { ::disk::enter(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<()> { ::disk::probe(a0) } };

// episodes
const _: () = { fn f(it: &::episodes::Abilities) { match it {
    ::episodes::Abilities { options: a0, has_followers: a1, has_failpoints: a2, has_change_feed: a3, is_tikv: a4, .. } => { let _: &::script::Options = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; }
} } };
const _: () = { fn f() where ::episodes::Abilities: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::episodes::CallId) -> &u64 { it } };
const _: () = { fn f(it: &::episodes::ClusterEvent) { match it {
    ::episodes::ClusterEvent::Wait { 0: a0 } => { let _: &::std::time::Duration = a0; }
    ::episodes::ClusterEvent::Split { 0: a0 } => { let _: &::histories::Key = a0; }
    ::episodes::ClusterEvent::Merge { 0: a0 } => { let _: &::histories::Key = a0; }
    ::episodes::ClusterEvent::Transfer { 0: a0 } => { let _: &::histories::Key = a0; }
    ::episodes::ClusterEvent::Restart { 0: a0 } => { let _: &::histories::Key = a0; }
    ::episodes::ClusterEvent::Hold { 0: a0 } => { let _: &String = a0; }
    ::episodes::ClusterEvent::Release {  } => {  }
    ::episodes::ClusterEvent::Subscribe { 0: a0, 1: a1 } => { let _: &Vec<(::histories::Key, ::histories::Key)> = a0; let _: &bool = a1; }
    ::episodes::ClusterEvent::SafePoint {  } => {  }
    ::episodes::ClusterEvent::Compact {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::ClusterEvent: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Episode) { match it {
    ::episodes::Episode { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode) -> ::script::Options { <::episodes::Episode>::options(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode) -> bool { <::episodes::Episode>::moves_leaders(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode) -> bool { <::episodes::Episode>::holds_requests(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode) -> bool { <::episodes::Episode>::subscribes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Episode) -> ::std::result::Result<(), String> { <::episodes::Episode>::check(a0) } };
const _: () = { fn f() where ::episodes::Episode: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Finding) { match it {
    ::episodes::Finding { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Finding) -> u32 { <::episodes::Finding>::number(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Finding) -> &'this ::episodes::Episode { <::episodes::Finding>::episode(a0) } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Finding) -> ::std::result::Result<Option<::episodes::FindingReport>, String> { <::episodes::Finding>::report(a0) } };
const _: () = { fn f() where ::episodes::Finding: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::FindingReport) { match it {
    ::episodes::FindingReport { number: a0, severity: a1, symptom: a2, guarantee: a3, sentence: a4, known: a5, cause: a6, episodes: a7, first_after_ms: a8, regions: a9, sequence: a10, records: a11, .. } => { let _: &u32 = a0; let _: &::episodes::Severity = a1; let _: &String = a2; let _: &String = a3; let _: &String = a4; let _: &Option<String> = a5; let _: &Option<String> = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &::std::collections::BTreeMap<String, u8> = a9; let _: &Vec<::episodes::SequenceRow> = a10; let _: &::std::collections::BTreeMap<String, String> = a11; }
} } };
const _: () = { fn f() where ::episodes::FindingReport: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Goal) { match it {
    ::episodes::Goal::Search { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &::std::time::Duration = a1; }
    ::episodes::Goal::Replay { 0: a0 } => { let _: &Vec<::episodes::Episode> = a0; }
    ::episodes::Goal::Shrink { 0: a0, 1: a1 } => { let _: &Vec<::episodes::Episode> = a0; let _: &::std::time::Duration = a1; }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::Goal: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Job) { match it {
    ::episodes::Job::Transaction { 0: a0 } => { let _: &::script::Script = a0; }
    ::episodes::Job::Gc { 0: a0, 1: a1 } => { let _: &Vec<(::histories::Key, ::histories::Key)> = a0; let _: &::script::Options = a1; }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::Job: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f() { let _: &&[::episodes::KnownBug] = &::episodes::KNOWN_BUGS; } };
const _: () = { fn f(it: &::episodes::KnownBug) { match it {
    ::episodes::KnownBug { name: a0, cause: a1, .. } => { let _: &&'static str = a0; let _: &&'static str = a1; }
} } };
const _: () = { fn f() where ::episodes::KnownBug: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::episodes::News) { match it {
    ::episodes::News::Timestamp { id: a0, client: a1 } => { let _: &::episodes::CallId = a0; let _: &u8 = a1; }
    ::episodes::News::Request { id: a0, client: a1, method: a2, message: a3 } => { let _: &::episodes::CallId = a0; let _: &u8 = a1; let _: &String = a2; let _: &::bytes::Bytes = a3; }
    ::episodes::News::Cancelled { 0: a0 } => { let _: &::episodes::CallId = a0; }
    ::episodes::News::Finished { 0: a0, 1: a1, 2: a2 } => { let _: &u8 = a0; let _: &::histories::Outcome = a1; let _: &Option<String> = a2; }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::News: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::episodes::Observer for User<T> where Self:  {
    fn found(self: &mut Self, _: &::episodes::Finding, _: bool) { loop {} }
    fn should_stop(self: &Self) -> bool { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::episodes::Observer for User<T> where Self:  {
    fn found(self: &mut Self, _: &::episodes::Finding, _: bool) { loop {} }
    fn replayed(self: &mut Self, _: &[::episodes::SequenceRow]) { loop {} }
    fn should_stop(self: &Self) -> bool { loop {} }
} };
const _: () = { fn f(it: &::episodes::Patience) { match it {
    ::episodes::Patience::Full {  } => {  }
    ::episodes::Patience::UntilQueued { 0: a0 } => { let _: &u64 = a0; }
    ::episodes::Patience::Brief {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::Patience: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::SequenceRow) { match it {
    ::episodes::SequenceRow { client: a0, request: a1, response: a2, remark: a3, is_marked: a4, .. } => { let _: &String = a0; let _: &String = a1; let _: &String = a2; let _: &String = a3; let _: &bool = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::episodes::SequenceRow) -> String { <::episodes::SequenceRow>::text(a0) } };
const _: () = { fn f() where ::episodes::SequenceRow: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Severity) { match it {
    ::episodes::Severity::WrongData {  } => {  }
    ::episodes::Severity::Crash {  } => {  }
    ::episodes::Severity::LostProgress {  } => {  }
    ::episodes::Severity::Leak {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::episodes::Severity) -> &'static str { <::episodes::Severity>::name(a0) } };
const _: () = { fn f() where ::episodes::Severity: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::episodes::Testbed; };
const _: () = { fn f(it: &::episodes::Totals) { match it {
    ::episodes::Totals { episodes: a0, elapsed_ms: a1, requests: a2, situations: a3, events: a4, incomplete: a5, trouble: a6, stopped_by: a7, untested: a8, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &::std::collections::BTreeMap<String, u64> = a4; let _: &u64 = a5; let _: &Option<String> = a6; let _: &Option<String> = a7; let _: &Vec<String> = a8; }
} } };
const _: () = { fn f() where ::episodes::Totals: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::episodes::Trouble) { match it {
    ::episodes::Trouble::Crash { 0: a0 } => { let _: &String = a0; }
    ::episodes::Trouble::Other { 0: a0 } => { let _: &String = a0; }
    _ => {  }
} } };
const _: () = { fn f() where ::episodes::Trouble: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Send + Sync {} };
const _: () = { fn f(a0: &::episodes::Goal, a1: &mut dyn ::episodes::Testbed, a2: &mut dyn ::episodes::Observer) -> ::episodes::Totals { ::episodes::run(a0, a1, a2) } };

// histories
const _: () = { fn f(it: &::histories::Answer) { match it {
    ::histories::Answer::Got { 0: a0 } => { let _: &Option<::histories::Value> = a0; }
    ::histories::Answer::Done {  } => {  }
    ::histories::Answer::Cas { swapped: a0, previous: a1 } => { let _: &bool = a0; let _: &Option<::histories::Value> = a1; }
    ::histories::Answer::CasFailed {  } => {  }
    ::histories::Answer::GotBatch { 0: a0 } => { let _: &Vec<(::histories::Key, Option<::histories::Value>)> = a0; }
    ::histories::Answer::Scanned { 0: a0 } => { let _: &Vec<(::histories::Key, ::histories::Value)> = a0; }
    ::histories::Answer::ScannedKeys { 0: a0 } => { let _: &Vec<::histories::Key> = a0; }
    ::histories::Answer::Committed { 0: a0 } => { let _: &Box<::histories::Committed> = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::Answer) -> ::histories::AnswerRef<'this> { <::histories::Answer>::borrowed(a0) } };
const _: () = { fn f() where ::histories::Answer: ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::histories::AnswerRef<'a>) { match it {
    ::histories::AnswerRef::Got { 0: a0 } => { let _: &Option<&'a [u8]> = a0; }
    ::histories::AnswerRef::Done {  } => {  }
    ::histories::AnswerRef::Cas { swapped: a0, previous: a1 } => { let _: &bool = a0; let _: &Option<&'a [u8]> = a1; }
    ::histories::AnswerRef::Other { 0: a0 } => { let _: &&'a ::histories::Answer = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::AnswerRef<'_>) -> ::histories::Answer { <::histories::AnswerRef<'_>>::to_answer(a0) } };
const _: () = { fn f(it: &::histories::Attempt) { match it {
    ::histories::Attempt { store: a0, region: a1, begin_ns: a2, end_ns: a3, error: a4 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f() where ::histories::Attempt: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::ClientId) -> &u64 { it } };
const _: () = { fn f(it: &::histories::Committed) { match it {
    ::histories::Committed { start_ts: a0, commit_ts: a1, for_update_ts: a2, seen: a3 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &Option<u64> = a2; let _: &Vec<::histories::Seen> = a3; }
} } };
const _: () = { fn f() where ::histories::Committed: ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Event) { match it {
    ::histories::Event { index: a0, time_ns: a1, process: a2, what: a3, error: a4, attempts: a5 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::histories::Process = a2; let _: &::histories::What = a3; let _: &Option<String> = a4; let _: &Vec<::histories::Attempt> = a5; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::Event) -> ::histories::EventRef<'this> { <::histories::Event>::borrowed(a0) } };
const _: () = { fn f() where ::histories::Event: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::histories::EventRef<'a>) { match it {
    ::histories::EventRef { index: a0, time_ns: a1, process: a2, what: a3, error: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &::histories::Process = a2; let _: &::histories::WhatRef<'a> = a3; let _: &Option<&'a str> = a4; }
} } };
const _: () = { fn f<'this, 'a>(a0: &'this ::histories::EventRef<'a>, a1: &::histories::FaultStep) -> Option<&'a ::histories::FaultEvent> { <::histories::EventRef<'a>>::observed(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::histories::EventRef<'_>) -> ::histories::Event { <::histories::EventRef<'_>>::to_event(a0) } };
const _: () = { fn f(it: &::histories::FaultEvent) { match it {
    ::histories::FaultEvent { step: a0, .. } => { let _: &::histories::FaultStep = a0; }
} } };
const _: () = { fn f(a0: ::histories::FaultStep) -> ::histories::FaultEvent { <::histories::FaultEvent>::new(a0) } };
const _: () = { fn f(a0: impl ::std::convert::Into<::histories::FaultStep>, a1: ::serde_json::Value) -> ::histories::FaultEvent { <::histories::FaultEvent>::read(a0, a1) } };
const _: () = { fn f<'this, T: ::std::convert::Into<::serde_json::Value>>(a0: &'this mut ::histories::FaultEvent, a1: ::histories::fault::field::Field<T>, a2: impl ::std::convert::Into<Option<T>>) { <::histories::FaultEvent>::set::<T>(a0, a1, a2) } };
const _: () = { fn f<T: ::std::convert::Into<::serde_json::Value>>(a0: ::histories::FaultEvent, a1: ::histories::fault::field::Field<T>, a2: impl ::std::convert::Into<Option<T>>) -> ::histories::FaultEvent { <::histories::FaultEvent>::with::<T>(a0, a1, a2) } };
const _: () = { fn f<'this, T>(a0: &'this ::histories::FaultEvent, a1: ::histories::fault::field::Field<T>) -> Option<T> { <::histories::FaultEvent>::get::<T>(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::histories::FaultEvent) -> Vec<::histories::fault::field::StoreSaid> { <::histories::FaultEvent>::stores(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::FaultEvent) -> Vec<::histories::fault::field::RegionChange> { <::histories::FaultEvent>::regions(a0) } };
const _: () = { fn f(a0: ::histories::FaultEvent) -> [::histories::What; 2] { <::histories::FaultEvent>::pair(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::FaultEvent) -> &'this ::serde_json::Value { <::histories::FaultEvent>::value(a0) } };
const _: () = { fn f() where ::histories::FaultEvent: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::FaultStep) { match it {
    ::histories::FaultStep::Pause {  } => {  }
    ::histories::FaultStep::Resume {  } => {  }
    ::histories::FaultStep::Kill {  } => {  }
    ::histories::FaultStep::DiskError {  } => {  }
    ::histories::FaultStep::PowerFailure {  } => {  }
    ::histories::FaultStep::Start {  } => {  }
    ::histories::FaultStep::StartPartition {  } => {  }
    ::histories::FaultStep::StopPartition {  } => {  }
    ::histories::FaultStep::StartDelay {  } => {  }
    ::histories::FaultStep::StopDelay {  } => {  }
    ::histories::FaultStep::StartLoss {  } => {  }
    ::histories::FaultStep::StopLoss {  } => {  }
    ::histories::FaultStep::StartSlowNetwork {  } => {  }
    ::histories::FaultStep::StopSlowNetwork {  } => {  }
    ::histories::FaultStep::StartSlowDisk {  } => {  }
    ::histories::FaultStep::StopSlowDisk {  } => {  }
    ::histories::FaultStep::StartHungDisk {  } => {  }
    ::histories::FaultStep::StopHungDisk {  } => {  }
    ::histories::FaultStep::StartDiskFull {  } => {  }
    ::histories::FaultStep::StopDiskFull {  } => {  }
    ::histories::FaultStep::StartFlipBit {  } => {  }
    ::histories::FaultStep::StopFlipBit {  } => {  }
    ::histories::FaultStep::StartClockSkew {  } => {  }
    ::histories::FaultStep::StopClockSkew {  } => {  }
    ::histories::FaultStep::StartClockJump {  } => {  }
    ::histories::FaultStep::StopClockJump {  } => {  }
    ::histories::FaultStep::StartFreeze {  } => {  }
    ::histories::FaultStep::StopFreeze {  } => {  }
    ::histories::FaultStep::StartCpuPressure {  } => {  }
    ::histories::FaultStep::StopCpuPressure {  } => {  }
    ::histories::FaultStep::StartMemoryPressure {  } => {  }
    ::histories::FaultStep::StopMemoryPressure {  } => {  }
    ::histories::FaultStep::StartAbandoning {  } => {  }
    ::histories::FaultStep::StopAbandoning {  } => {  }
    ::histories::FaultStep::StartFailpoint {  } => {  }
    ::histories::FaultStep::StopFailpoint {  } => {  }
    ::histories::FaultStep::StartOperation {  } => {  }
    ::histories::FaultStep::StopOperation {  } => {  }
    ::histories::FaultStep::PausePd {  } => {  }
    ::histories::FaultStep::ResumePd {  } => {  }
    ::histories::FaultStep::KillPd {  } => {  }
    ::histories::FaultStep::StartPd {  } => {  }
    ::histories::FaultStep::TransferPdLeader {  } => {  }
    ::histories::FaultStep::TransferLeader {  } => {  }
    ::histories::FaultStep::MoveReplica {  } => {  }
    ::histories::FaultStep::MaxReplicas {  } => {  }
    ::histories::FaultStep::Split {  } => {  }
    ::histories::FaultStep::Merge {  } => {  }
    ::histories::FaultStep::LeaderMoved {  } => {  }
    ::histories::FaultStep::Timestamps {  } => {  }
    ::histories::FaultStep::ClientsWork {  } => {  }
    ::histories::FaultStep::IdleClients {  } => {  }
    ::histories::FaultStep::Quiet {  } => {  }
    ::histories::FaultStep::Recovery {  } => {  }
    ::histories::FaultStep::EndedEarly {  } => {  }
    ::histories::FaultStep::EndedByItself {  } => {  }
    ::histories::FaultStep::NotWhole {  } => {  }
    ::histories::FaultStep::ModeEffect {  } => {  }
    ::histories::FaultStep::ReplicaComparison {  } => {  }
    ::histories::FaultStep::ServerActivity {  } => {  }
    ::histories::FaultStep::Other { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() { let _: &&[::histories::FaultStep] = &<::histories::FaultStep>::NAMED; } };
const _: () = { fn f<'this>(a0: &'this ::histories::FaultStep) -> &'this str { <::histories::FaultStep>::name(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::FaultStep) -> ::histories::StepKind { <::histories::FaultStep>::kind(a0) } };
const _: () = { fn f() where ::histories::FaultStep: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + From<&'static str> + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::histories::FaultStep> {} };
const _: () = { fn f(it: &::histories::Format) { match it {
    ::histories::Format::Jsonl {  } => {  }
    ::histories::Format::Edn {  } => {  }
    ::histories::Format::Log {  } => {  }
    ::histories::Format::Tipocket {  } => {  }
    ::histories::Format::Etcd {  } => {  }
    ::histories::Format::Json {  } => {  }
} } };
const _: () = { fn f(a0: ::histories::Format, a1: &str) -> Option<::histories::Value> { <::histories::Format>::value(a0, a1) } };
const _: () = { fn f() where ::histories::Format: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Header) { match it {
    ::histories::Header { fields: a0 } => { let _: &::serde_json::Map<String, ::serde_json::Value> = a0; }
} } };
const _: () = { fn f() where ::histories::Header: ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Isolation) { match it {
    ::histories::Isolation::Snapshot {  } => {  }
} } };
const _: () = { fn f() where ::histories::Isolation: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Key) -> &Vec<u8> { it } };
const _: () = { fn f(it: &::histories::MalformedReason) { match it {
    ::histories::MalformedReason::Shape { 0: a0 } => { let _: &String = a0; }
    ::histories::MalformedReason::UnknownType { 0: a0 } => { let _: &String = a0; }
    ::histories::MalformedReason::UnknownOperation { 0: a0 } => { let _: &String = a0; }
    ::histories::MalformedReason::Index { expected: a0, found: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::histories::MalformedReason::ReturnWithoutInvoke { 0: a0 } => { let _: &::histories::ClientId = a0; }
    ::histories::MalformedReason::TwoOpenOperations { 0: a0 } => { let _: &::histories::ClientId = a0; }
    ::histories::MalformedReason::TimeBackwards { client: a0, before_ns: a1, now_ns: a2 } => { let _: &::histories::ClientId = a0; let _: &u64 = a1; let _: &u64 = a2; }
    ::histories::MalformedReason::TimeTooLarge { 0: a0 } => { let _: &u64 = a0; }
    ::histories::MalformedReason::OtherOperation { client: a0, returned: a1, open: a2 } => { let _: &::histories::ClientId = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::histories::MalformedReason: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Mode) { match it {
    ::histories::Mode::Optimistic {  } => {  }
    ::histories::Mode::Pessimistic {  } => {  }
    ::histories::Mode::Stale { 0: a0 } => { let _: &u32 = a0; }
    ::histories::Mode::Latest {  } => {  }
} } };
const _: () = { fn f() where ::histories::Mode: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::OpenOperation) { match it {
    ::histories::OpenOperation { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::OpenOperation, a1: ::histories::OperationRef<'_>) { <::histories::OpenOperation>::set(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::OpenOperation) { <::histories::OpenOperation>::clear(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::OpenOperation) -> Option<::histories::OperationRef<'this>> { <::histories::OpenOperation>::get(a0) } };
const _: () = { fn f() where ::histories::OpenOperation: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::Operation) { match it {
    ::histories::Operation::Get { key: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Operation::Put { key: a0, value: a1, ttl_s: a2 } => { let _: &::histories::Key = a0; let _: &::histories::Value = a1; let _: &Option<u64> = a2; }
    ::histories::Operation::Delete { key: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Operation::Cas { key: a0, expected: a1, new: a2 } => { let _: &::histories::Key = a0; let _: &Option<::histories::Value> = a1; let _: &::histories::Value = a2; }
    ::histories::Operation::BatchGet { keys: a0 } => { let _: &Vec<::histories::Key> = a0; }
    ::histories::Operation::BatchPut { pairs: a0 } => { let _: &Vec<(::histories::Key, ::histories::Value)> = a0; }
    ::histories::Operation::BatchDelete { keys: a0 } => { let _: &Vec<::histories::Key> = a0; }
    ::histories::Operation::Scan { start: a0, end: a1, limit: a2, reverse: a3, key_only: a4 } => { let _: &::histories::Key = a0; let _: &Option<::histories::Key> = a1; let _: &u32 = a2; let _: &bool = a3; let _: &bool = a4; }
    ::histories::Operation::DeleteRange { start: a0, end: a1 } => { let _: &::histories::Key = a0; let _: &Option<::histories::Key> = a1; }
    ::histories::Operation::Transaction { 0: a0 } => { let _: &Box<::histories::Transaction> = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::Operation) -> ::histories::OperationRef<'this> { <::histories::Operation>::borrowed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Operation) -> bool { <::histories::Operation>::is_read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Operation) -> &'static str { <::histories::Operation>::name(a0) } };
const _: () = { fn f() where ::histories::Operation: ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::histories::OperationRef<'a>) { match it {
    ::histories::OperationRef::Get { key: a0 } => { let _: &&'a [u8] = a0; }
    ::histories::OperationRef::Put { key: a0, value: a1 } => { let _: &&'a [u8] = a0; let _: &&'a [u8] = a1; }
    ::histories::OperationRef::Delete { key: a0 } => { let _: &&'a [u8] = a0; }
    ::histories::OperationRef::Cas { key: a0, expected: a1, new: a2 } => { let _: &&'a [u8] = a0; let _: &Option<&'a [u8]> = a1; let _: &&'a [u8] = a2; }
    ::histories::OperationRef::Other { 0: a0 } => { let _: &&'a ::histories::Operation = a0; }
} } };
const _: () = { fn f<'this, 'a>(a0: &'this ::histories::OperationRef<'a>) -> bool { <::histories::OperationRef<'a>>::is_read(a0) } };
const _: () = { fn f<'this, 'a>(a0: &'this ::histories::OperationRef<'a>) -> &'static str { <::histories::OperationRef<'a>>::name(a0) } };
const _: () = { fn f<'this, 'a>(a0: &'this ::histories::OperationRef<'a>) -> ::histories::Operation { <::histories::OperationRef<'a>>::to_operation(a0) } };
const _: () = { fn f(it: &::histories::Outcome) { match it {
    ::histories::Outcome::Ok { 0: a0 } => { let _: &::histories::Answer = a0; }
    ::histories::Outcome::Fail {  } => {  }
    ::histories::Outcome::Info {  } => {  }
} } };
const _: () = { fn f() where ::histories::Outcome: ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::histories::OutcomeRef<'a>) { match it {
    ::histories::OutcomeRef::Ok { 0: a0 } => { let _: &::histories::AnswerRef<'a> = a0; }
    ::histories::OutcomeRef::Fail {  } => {  }
    ::histories::OutcomeRef::Info {  } => {  }
} } };
const _: () = { fn f(it: &::histories::Process) { match it {
    ::histories::Process::Client { 0: a0 } => { let _: &::histories::ClientId = a0; }
    ::histories::Process::Nemesis {  } => {  }
} } };
const _: () = { fn f() where ::histories::Process: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::ReadError) { match it {
    ::histories::ReadError::Io { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::histories::ReadError::Foreign { reason: a0 } => { let _: &String = a0; }
    ::histories::ReadError::Damaged { reason: a0 } => { let _: &String = a0; }
    ::histories::ReadError::Version { found: a0 } => { let _: &u64 = a0; }
    ::histories::ReadError::TornTail { line: a0 } => { let _: &u64 = a0; }
    ::histories::ReadError::Malformed { line: a0, reason: a1 } => { let _: &u64 = a0; let _: &::histories::MalformedReason = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::ReadError, a1: &::std::path::Path) -> String { <::histories::ReadError>::in_history(a0, a1) } };
const _: () = { fn f() where ::histories::ReadError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::std::io::Error> + Send + Sync {} };
const _: () = { fn f(it: &::histories::ReadOptions) { match it {
    ::histories::ReadOptions { format: a0, independent: a1 } => { let _: &Option<::histories::Format> = a0; let _: &Option<bool> = a1; }
} } };
const _: () = { fn f() where ::histories::ReadOptions: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Record) -> &::histories::RecordedEvent { it } };
const _: () = { fn f(it: &::histories::RecordError) { match it {
    ::histories::RecordError::Create { path: a0, reason: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::histories::RecordError::Write { path: a0, reason: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::histories::RecordError::Behind { path: a0 } => { let _: &::std::path::PathBuf = a0; }
} } };
const _: () = { fn f() where ::histories::RecordError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Send + Sync {} };
const _: () = { fn f(it: &::histories::RecordedEvent) { match it {
    ::histories::RecordedEvent { time_ns: a0, process: a1, what: a2, error: a3, attempts: a4 } => { let _: &u64 = a0; let _: &::histories::Process = a1; let _: &::histories::What = a2; let _: &Option<String> = a3; let _: &Vec<::histories::Attempt> = a4; }
} } };
const _: () = { fn f(a0: u64, a1: ::histories::Process, a2: ::histories::What) -> ::histories::RecordedEvent { <::histories::RecordedEvent>::new(a0, a1, a2) } };
const _: () = { fn f() where ::histories::RecordedEvent: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Recorder) { match it {
    ::histories::Recorder { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::histories::Header, a2: ::histories::RecorderOptions) -> ::std::result::Result<::histories::Recorder, ::histories::RecordError> { <::histories::Recorder>::create(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Recorder) -> ::histories::RecorderHandle { <::histories::Recorder>::handle(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Recorder) -> Option<::histories::RecordError> { <::histories::Recorder>::failure(a0) } };
const _: () = { fn f(a0: ::histories::Recorder) -> ::std::result::Result<u64, ::histories::RecordError> { <::histories::Recorder>::finish(a0) } };
const _: () = { fn f() where ::histories::Recorder: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::histories::RecorderHandle) { match it {
    ::histories::RecorderHandle { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::RecorderHandle, a1: ::histories::RecordedEvent) { <::histories::RecorderHandle>::record(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::histories::RecorderHandle) -> Option<::histories::RecordError> { <::histories::RecorderHandle>::failure(a0) } };
const _: () = { fn f() where ::histories::RecorderHandle: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::histories::RecorderOptions) { match it {
    ::histories::RecorderOptions { segment_bytes_max: a0, listener: a1 } => { let _: &Option<u64> = a0; let _: &Option<::std::sync::mpsc::Sender<::histories::Event>> = a1; }
} } };
const _: () = { fn f() where ::histories::RecorderOptions: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::Scan) { match it {
    ::histories::Scan { start: a0, end: a1, limit: a2, reverse: a3 } => { let _: &::histories::Key = a0; let _: &::histories::Key = a1; let _: &u32 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::Scan) -> (::std::ops::Bound<&'this ::histories::Key>, ::std::ops::Bound<&'this ::histories::Key>) { <::histories::Scan>::bounds(a0) } };
const _: () = { fn f() where ::histories::Scan: ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Seen) { match it {
    ::histories::Seen::Value { 0: a0 } => { let _: &Option<::histories::Value> = a0; }
    ::histories::Seen::List { 0: a0 } => { let _: &Vec<::histories::Value> = a0; }
    ::histories::Seen::Pairs { 0: a0 } => { let _: &Vec<(::histories::Key, ::histories::Value)> = a0; }
} } };
const _: () = { fn f() where ::histories::Seen: ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Shard) { match it {
    ::histories::Shard { of: a0, number: a1 } => { let _: &u32 = a0; let _: &u32 = a1; }
} } };
const _: () = { fn f() { let _: &u32 = &<::histories::Shard>::OF_MAX; } };
const _: () = { fn f<'this>(a0: &'this ::histories::Shard) -> bool { <::histories::Shard>::is_whole(a0) } };
const _: () = { fn f(a0: ::histories::Shard) -> bool { <::histories::Shard>::is_first(a0) } };
const _: () = { fn f(a0: ::histories::Shard, a1: u64) -> bool { <::histories::Shard>::has_place(a0, a1) } };
const _: () = { fn f(a0: ::histories::Shard, a1: &[u8]) -> bool { <::histories::Shard>::has_name(a0, a1) } };
const _: () = { fn f(a0: ::histories::Shard) -> impl ::std::iter::Iterator<Item = ::histories::Shard> { <::histories::Shard>::all(a0) } };
const _: () = { fn f() where ::histories::Shard: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<String> + ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::histories::Shard> {} };
const _: () = { fn f(it: &::histories::Source) { match it {
    ::histories::Source { header: a0, format: a1, position: a2, places: a3, .. } => { let _: &::histories::Header = a0; let _: &::histories::Format = a1; let _: &::histories::jsonl::Position = a2; let _: &Vec<::histories::import::FilePosition> = a3; }
} } };
const _: () = { fn f<E: From<::histories::ReadError> + Send>(a0: ::histories::Source, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<(), E> { <::histories::Source>::hear::<E>(a0, a1) } };
const _: () = { fn f<E: From<::histories::ReadError> + Send>(a0: ::histories::Source, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<(), E> { <::histories::Source>::visit::<E>(a0, a1) } };
const _: () = { fn f<E: From<::histories::ReadError> + Send>(a0: ::histories::Source, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<::histories::import::FilePositions, E> { <::histories::Source>::visit_with_positions::<E>(a0, a1) } };
const _: () = { fn f<E: From<::histories::ReadError> + Send>(a0: ::histories::Source, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<(::histories::import::FilePositions, ::histories::import::Assumed), E> { <::histories::Source>::visit_with_assumptions::<E>(a0, a1) } };
const _: () = { fn f(a0: ::histories::Source, a1: ::histories::import::Conventions) -> ::histories::Source { <::histories::Source>::assuming(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Source) -> bool { <::histories::Source>::lacks_real_time(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Source) -> bool { <::histories::Source>::lacks_times(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::Source, a1: &str) -> Option<::histories::Value> { <::histories::Source>::initial(a0, a1) } };
const _: () = { fn f() where ::histories::Source: ::std::fmt::Debug + Send {} };
const _: () = { fn f(it: &::histories::Step) { match it {
    ::histories::Step::Read { 0: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Step::ReadLocked { 0: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Step::Write { 0: a0, 1: a1 } => { let _: &::histories::Key = a0; let _: &::histories::Value = a1; }
    ::histories::Step::Delete { 0: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Step::Append { 0: a0, 1: a1 } => { let _: &::histories::Key = a0; let _: &::histories::Value = a1; }
    ::histories::Step::Scan { 0: a0 } => { let _: &Box<::histories::Scan> = a0; }
    ::histories::Step::Insert { 0: a0, 1: a1 } => { let _: &::histories::Key = a0; let _: &::histories::Value = a1; }
    ::histories::Step::AssertAbsent { 0: a0 } => { let _: &::histories::Key = a0; }
    ::histories::Step::WriteUnlocked { 0: a0, 1: a1 } => { let _: &::histories::Key = a0; let _: &::histories::Value = a1; }
    ::histories::Step::Lock { 0: a0 } => { let _: &::histories::Key = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::Step) -> &'this ::histories::Key { <::histories::Step>::key(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Step) -> bool { <::histories::Step>::is_read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Step) -> bool { <::histories::Step>::is_write(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Step) -> Option<&'this ::histories::Value> { <::histories::Step>::value(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::Step) -> &'static str { <::histories::Step>::name(a0) } };
const _: () = { fn f() where ::histories::Step: ::std::fmt::Debug + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::StepKind) { match it {
    ::histories::StepKind::Hurts {  } => {  }
    ::histories::StepKind::Heals {  } => {  }
    ::histories::StepKind::Disturbs {  } => {  }
    ::histories::StepKind::Restores {  } => {  }
    ::histories::StepKind::AsksPd {  } => {  }
    ::histories::StepKind::Observes {  } => {  }
    ::histories::StepKind::Unknown {  } => {  }
} } };
const _: () = { fn f(a0: ::histories::StepKind) -> bool { <::histories::StepKind>::is_on_stores(a0) } };
const _: () = { fn f(a0: ::histories::StepKind) -> bool { <::histories::StepKind>::is_disturbance(a0) } };
const _: () = { fn f() where ::histories::StepKind: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Transaction) { match it {
    ::histories::Transaction { mode: a0, isolation: a1, steps: a2 } => { let _: &::histories::Mode = a0; let _: &::histories::Isolation = a1; let _: &Vec<::histories::Step> = a2; }
} } };
const _: () = { fn f<'a>(a0: &'a ::histories::Transaction, a1: Option<&'a ::histories::Committed>) -> impl ::std::iter::Iterator<Item = (&'a ::histories::Step, Option<&'a ::histories::Seen>)> { <::histories::Transaction>::steps_seen(a0, a1) } };
const _: () = { fn f() where ::histories::Transaction: ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::Value) -> &Vec<u8> { it } };
const _: () = { fn f(it: &::histories::What) { match it {
    ::histories::What::Invoke { 0: a0 } => { let _: &::histories::Operation = a0; }
    ::histories::What::Complete { 0: a0, 1: a1 } => { let _: &::histories::Operation = a0; let _: &::histories::Outcome = a1; }
    ::histories::What::FaultInvoke { 0: a0 } => { let _: &::histories::FaultEvent = a0; }
    ::histories::What::FaultComplete { 0: a0 } => { let _: &::histories::FaultEvent = a0; }
} } };
const _: () = { fn f() where ::histories::What: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::histories::WhatRef<'a>) { match it {
    ::histories::WhatRef::Invoke { 0: a0 } => { let _: &::histories::OperationRef<'a> = a0; }
    ::histories::WhatRef::Complete { 0: a0, 1: a1 } => { let _: &::histories::OperationRef<'a> = a0; let _: &::histories::OutcomeRef<'a> = a1; }
    ::histories::WhatRef::FaultInvoke { 0: a0 } => { let _: &&'a ::histories::FaultEvent = a0; }
    ::histories::WhatRef::FaultComplete { 0: a0 } => { let _: &&'a ::histories::FaultEvent = a0; }
} } };
const _: () = { use ::histories::borrowed; };
const _: () = { use ::histories::cluster_sample; };
const _: () = { use ::histories::error; };
const _: () = { use ::histories::event; };
const _: () = { use ::histories::export; };
const _: () = { use ::histories::fault; };
const _: () = { use ::histories::import; };
const _: () = { use ::histories::json_numbers; };
const _: () = { use ::histories::jsonl; };
const _: () = { use ::histories::log_fields; };
const _: () = { use ::histories::open_operation; };
const _: () = { use ::histories::operation; };
const _: () = { use ::histories::order; };
const _: () = { use ::histories::plain_file; };
const _: () = { use ::histories::recorder; };
const _: () = { use ::histories::source; };
const _: () = { use ::histories::transaction; };
const _: () = { use ::histories::borrowed::AnswerRef; };
const _: () = { use ::histories::borrowed::EventRef; };
const _: () = { use ::histories::borrowed::OperationRef; };
const _: () = { use ::histories::borrowed::OutcomeRef; };
const _: () = { use ::histories::borrowed::WhatRef; };
const _: () = { fn f(it: &::histories::cluster_sample::OperationSeen) { match it {
    ::histories::cluster_sample::OperationSeen { per_s: a0, mean_ms: a1, p50_ms: a2, p99_ms: a3 } => { let _: &f64 = a0; let _: &f64 = a1; let _: &f64 = a2; let _: &f64 = a3; }
} } };
const _: () = { fn f() where ::histories::cluster_sample::OperationSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::cluster_sample::ProcessSeen) { match it {
    ::histories::cluster_sample::ProcessSeen { store: a0, pid: a1, state: a2 } => { let _: &u64 = a0; let _: &Option<u32> = a1; let _: &::histories::cluster_sample::ProcessWord = a2; }
} } };
const _: () = { fn f() where ::histories::cluster_sample::ProcessSeen: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::cluster_sample::ProcessWord) { match it {
    ::histories::cluster_sample::ProcessWord::Running {  } => {  }
    ::histories::cluster_sample::ProcessWord::Paused {  } => {  }
    ::histories::cluster_sample::ProcessWord::Gone {  } => {  }
} } };
const _: () = { fn f() where ::histories::cluster_sample::ProcessWord: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::cluster_sample::RegionSeen) { match it {
    ::histories::cluster_sample::RegionSeen { id: a0, leader: a1, voters: a2, learners: a3, waits_for_snapshot: a4, range: a5, keys: a6 } => { let _: &u64 = a0; let _: &Option<u64> = a1; let _: &Vec<u64> = a2; let _: &Vec<u64> = a3; let _: &Option<bool> = a4; let _: &String = a5; let _: &Option<u64> = a6; }
} } };
const _: () = { fn f() where ::histories::cluster_sample::RegionSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::cluster_sample::Sample) { match it {
    ::histories::cluster_sample::Sample { at_ms: a0, run_ns: a1, pd_error: a2, stores: a3, regions: a4, operations: a5 } => { let _: &u64 = a0; let _: &Option<u64> = a1; let _: &Option<String> = a2; let _: &Vec<::histories::cluster_sample::StoreSeen> = a3; let _: &Vec<::histories::cluster_sample::RegionSeen> = a4; let _: &::std::collections::BTreeMap<String, ::histories::cluster_sample::OperationSeen> = a5; }
} } };
const _: () = { fn f() where ::histories::cluster_sample::Sample: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::cluster_sample::StoreSeen) { match it {
    ::histories::cluster_sample::StoreSeen { id: a0, address: a1, status_address: a2, state: a3, leaders: a4, regions: a5, answers: a6, process: a7, pid: a8 } => { let _: &u64 = a0; let _: &String = a1; let _: &String = a2; let _: &String = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &bool = a6; let _: &Option<::histories::cluster_sample::ProcessWord> = a7; let _: &Option<u32> = a8; }
} } };
const _: () = { fn f() where ::histories::cluster_sample::StoreSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::histories::error::MalformedReason; };
const _: () = { use ::histories::error::ReadError; };
const _: () = { use ::histories::event::Attempt; };
const _: () = { use ::histories::event::ClientId; };
const _: () = { use ::histories::event::Event; };
const _: () = { use ::histories::event::Header; };
const _: () = { use ::histories::event::Outcome; };
const _: () = { use ::histories::event::Process; };
const _: () = { use ::histories::event::What; };
const _: () = { fn f(it: &::histories::export::CallOutcome) { match it {
    ::histories::export::CallOutcome::Ok {  } => {  }
    ::histories::export::CallOutcome::Fail {  } => {  }
    ::histories::export::CallOutcome::Info {  } => {  }
} } };
const _: () = { fn f() where ::histories::export::CallOutcome: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::export::Fate) -> &::histories::export::CallOutcome { it } };
const _: () = { fn f(it: &::histories::export::KeyCall) { match it {
    ::histories::export::KeyCall { client: a0, invoke_ns: a1, finish_ns: a2, operation: a3, fate: a4 } => { let _: &::histories::ClientId = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &::histories::export::KeyOperation = a3; let _: &::histories::export::CallOutcome = a4; }
} } };
const _: () = { fn f() where ::histories::export::KeyCall: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::export::KeyOperation) { match it {
    ::histories::export::KeyOperation::Read { 0: a0 } => { let _: &Option<::histories::Value> = a0; }
    ::histories::export::KeyOperation::Write { 0: a0 } => { let _: &Option<::histories::Value> = a0; }
    ::histories::export::KeyOperation::Cas { 0: a0, 1: a1 } => { let _: &Option<::histories::Value> = a0; let _: &::histories::Value = a1; }
} } };
const _: () = { fn f() where ::histories::export::KeyOperation: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::export::Keys) { match it {
    ::histories::export::Keys { calls: a0, with_ttl: a1, left_out: a2 } => { let _: &::std::collections::BTreeMap<::histories::Key, Vec<::histories::export::KeyCall>> = a0; let _: &::std::collections::BTreeSet<::histories::Key> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::histories::export::Keys: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::export::Splitter) { match it {
    ::histories::export::Splitter { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::export::Splitter, a1: ::histories::EventRef<'_>) { <::histories::export::Splitter>::hear(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::export::Splitter, a1: ::histories::EventRef<'_>) { <::histories::export::Splitter>::observe(a0, a1) } };
const _: () = { fn f(a0: ::histories::export::Splitter) -> ::histories::export::Keys { <::histories::export::Splitter>::finish(a0) } };
const _: () = { fn f() where ::histories::export::Splitter: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { use ::histories::export::edn; };
const _: () = { use ::histories::export::elle; };
const _: () = { fn f(it: &::histories::fault::ExitDiagnosis) { match it {
    ::histories::fault::ExitDiagnosis { kind: a0, message: a1, location: a2, logged_at: a3, repair: a4 } => { let _: &::histories::fault::ExitKind = a0; let _: &Option<String> = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::fault::ExitDiagnosis) -> Option<String> { <::histories::fault::ExitDiagnosis>::quote(a0) } };
const _: () = { fn f() where ::histories::fault::ExitDiagnosis: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::ExitDiagnosis> {} };
const _: () = { fn f(it: &::histories::fault::ExitKind) { match it {
    ::histories::fault::ExitKind::Crash {  } => {  }
    ::histories::fault::ExitKind::FailedRestart {  } => {  }
    ::histories::fault::ExitKind::Divergence {  } => {  }
    ::histories::fault::ExitKind::Machine {  } => {  }
    ::histories::fault::ExitKind::Unexplained {  } => {  }
} } };
const _: () = { fn f(a0: ::histories::fault::ExitKind) -> bool { <::histories::fault::ExitKind>::is_finding(a0) } };
const _: () = { fn f(a0: ::histories::fault::ExitKind) -> &'static str { <::histories::fault::ExitKind>::predicate(a0) } };
const _: () = { fn f() where ::histories::fault::ExitKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::histories::fault::FaultEvent; };
const _: () = { use ::histories::fault::FaultStep; };
const _: () = { fn f(it: &::histories::fault::ModeEffect) { match it {
    ::histories::fault::ModeEffect { name: a0, times: a1, tries: a2 } => { let _: &String = a0; let _: &u64 = a1; let _: &Option<u64> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::fault::ModeEffect) -> [::histories::What; 2] { <::histories::fault::ModeEffect>::events(a0) } };
const _: () = { fn f(a0: &::histories::FaultEvent) -> ::histories::fault::ModeEffect { <::histories::fault::ModeEffect>::read(a0) } };
const _: () = { fn f() where ::histories::fault::ModeEffect: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::fault::NotCompared) { match it {
    ::histories::fault::NotCompared { region: a0, store: a1, reason: a2 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::histories::fault::NotCompared: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::fault::ReplicaComparison) { match it {
    ::histories::fault::ReplicaComparison { regions: a0, replicas: a1, keys: a2, differing_keys: a3, differences: a4, not_compared: a5 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Vec<::histories::fault::ReplicaDifference> = a4; let _: &Vec<::histories::fault::NotCompared> = a5; }
} } };
const _: () = { fn f() { let _: &usize = &<::histories::fault::ReplicaComparison>::LISTED_MAX; } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::fault::ReplicaComparison, a1: ::histories::fault::ReplicaComparison) { <::histories::fault::ReplicaComparison>::add(a0, a1) } };
const _: () = { fn f() where ::histories::fault::ReplicaComparison: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::ReplicaComparison> {} };
const _: () = { fn f(it: &::histories::fault::ReplicaDifference) { match it {
    ::histories::fault::ReplicaDifference { region: a0, key: a1, leader: a2, replicas: a3 } => { let _: &u64 = a0; let _: &::histories::jsonl::Text = a1; let _: &u64 = a2; let _: &Vec<(u64, ::histories::fault::ReplicaEntry)> = a3; }
} } };
const _: () = { fn f() where ::histories::fault::ReplicaDifference: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::fault::ReplicaEntry) { match it {
    ::histories::fault::ReplicaEntry::Absent {  } => {  }
    ::histories::fault::ReplicaEntry::Value { 0: a0 } => { let _: &::histories::jsonl::Text = a0; }
    ::histories::fault::ReplicaEntry::Locked { 0: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::histories::fault::ReplicaEntry: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::fault::ServerActivity) { match it {
    ::histories::fault::ServerActivity { stress: a0, counts: a1 } => { let _: &Vec<String> = a0; let _: &::std::collections::BTreeMap<String, u64> = a1; }
} } };
const _: () = { fn f() { let _: &&str = &<::histories::fault::ServerActivity>::CONSISTENCY_CHECKS; } };
const _: () = { fn f() { let _: &&str = &<::histories::fault::ServerActivity>::GC_VERSIONS; } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::fault::ServerActivity, a1: ::histories::fault::ServerActivity) { <::histories::fault::ServerActivity>::add(a0, a1) } };
const _: () = { fn f() where ::histories::fault::ServerActivity: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::ServerActivity> {} };
const _: () = { use ::histories::fault::StepKind; };
const _: () = { use ::histories::fault::field; };
const _: () = { fn f(it: &::histories::import::Assumed) { match it {
    ::histories::import::Assumed { notes: a0, notes_if_invalid: a1, doubt: a2, doubt_of_absence: a3, doubt_of_ties: a4, client_names: a5, .. } => { let _: &Vec<String> = a0; let _: &Vec<String> = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; let _: &Option<String> = a4; let _: &::std::collections::BTreeMap<i64, String> = a5; }
} } };
const _: () = { fn f() where ::histories::import::Assumed: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::Conventions) { match it {
    ::histories::import::Conventions { order: a0, nil_reads: a1, literal_values: a2, .. } => { let _: &Option<::histories::import::OrderSource> = a0; let _: &Option<::histories::import::NilReads> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::histories::import::Conventions: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::EtcdHistory) -> &::histories::import::Imported { it } };
const _: () = { fn f(it: &::histories::import::FilePosition) { match it {
    ::histories::import::FilePosition { file: a0, line: a1, index: a2, time: a3 } => { let _: &Option<String> = a0; let _: &u64 = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; }
} } };
const _: () = { fn f() where ::histories::import::FilePosition: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::FilePositions) { match it {
    ::histories::import::FilePositions { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::import::FilePositions, a1: impl ::std::ops::Fn(u64) -> bool) -> Vec<(u64, ::histories::import::FilePosition)> { <::histories::import::FilePositions>::find(a0, a1) } };
const _: () = { fn f() where ::histories::import::FilePositions: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::Imported) { match it {
    ::histories::import::Imported { events: a0, places: a1, left_out: a2 } => { let _: &Vec<::std::result::Result<::histories::Event, ::histories::ReadError>> = a0; let _: &Vec<::histories::import::FilePosition> = a1; let _: &Vec<String> = a2; }
} } };
const _: () = { fn f() where ::histories::import::Imported: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::NilReads) { match it {
    ::histories::import::NilReads::Absent {  } => {  }
    ::histories::import::NilReads::Unchecked {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::histories::import::NilReads: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::import::OrderSource) { match it {
    ::histories::import::OrderSource::Times {  } => {  }
    ::histories::import::OrderSource::Lines {  } => {  }
    ::histories::import::OrderSource::Sessions {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::histories::import::OrderSource: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::histories::import::REGISTER; } };
const _: () = { fn f(a0: ::histories::ClientId) -> i64 { ::histories::import::number_in_file(a0) } };
const _: () = { fn f(a0: &str, a1: Option<bool>) -> ::histories::import::Imported { ::histories::import::read_edn(a0, a1) } };
const _: () = { fn f(a0: &str) -> ::histories::import::Imported { ::histories::import::read_etcd(a0) } };
const _: () = { fn f(a0: &str, a1: Option<bool>) -> ::histories::import::Imported { ::histories::import::read_json(a0, a1) } };
const _: () = { fn f(a0: &str, a1: Option<bool>) -> ::histories::import::Imported { ::histories::import::read_text_log(a0, a1) } };
const _: () = { fn f(a0: &str) -> ::histories::import::Imported { ::histories::import::read_tipocket(a0) } };
const _: () = { fn f(a0: &str, a1: &[u8]) -> String { ::histories::json_numbers::quoted_as_written(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::histories::jsonl::FORMAT; } };
const _: () = { fn f(it: &::histories::jsonl::Position) { match it {
    ::histories::jsonl::Position { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::jsonl::Position) -> u64 { <::histories::jsonl::Position>::read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::histories::jsonl::Position) -> Option<u64> { <::histories::jsonl::Position>::length(a0) } };
const _: () = { fn f() where ::histories::jsonl::Position: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f<R>(it: &::histories::jsonl::Reader<R>) { match it {
    ::histories::jsonl::Reader { .. } => {  }
} } };
const _: () = { fn f<R: ::std::io::BufRead + Send, E: From<::histories::ReadError> + Send>(a0: ::histories::jsonl::Reader<R>, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<(), E> { <::histories::jsonl::Reader<R>>::hear::<E>(a0, a1) } };
const _: () = { fn f<R: ::std::io::BufRead>(a0: R) -> ::std::result::Result<::histories::jsonl::Reader<R>, ::histories::ReadError> { <::histories::jsonl::Reader<R>>::new(a0) } };
const _: () = { fn f<'this, R: ::std::io::BufRead>(a0: &'this ::histories::jsonl::Reader<R>) -> &'this ::histories::Header { <::histories::jsonl::Reader<R>>::header(a0) } };
const _: () = { fn f<'this, R: ::std::io::BufRead>(a0: &'this ::histories::jsonl::Reader<R>) -> u64 { <::histories::jsonl::Reader<R>>::line_number(a0) } };
const _: () = { fn f<R: ::std::io::BufRead + Send, E: From<::histories::ReadError> + Send>(a0: ::histories::jsonl::Reader<R>, a1: impl ::std::ops::FnMut(::histories::EventRef<'_>) -> ::std::result::Result<(), E> + Send) -> ::std::result::Result<(), E> { <::histories::jsonl::Reader<R>>::visit::<E>(a0, a1) } };
const _: () = { fn f(it: &::histories::jsonl::Text) { match it {
    ::histories::jsonl::Text { 0: a0 } => { let _: &Vec<u8> = a0; }
} } };
const _: () = { fn f() where ::histories::jsonl::Text: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &u64 = &::histories::jsonl::VERSION; } };
const _: () = { fn f<W>(it: &::histories::jsonl::Writer<W>) { match it {
    ::histories::jsonl::Writer { .. } => {  }
} } };
const _: () = { fn f<W: ::std::io::Write>(a0: W, a1: &::histories::Header) -> ::std::io::Result<::histories::jsonl::Writer<W>> { <::histories::jsonl::Writer<W>>::new(a0, a1) } };
const _: () = { fn f<'this, W: ::std::io::Write>(a0: &'this mut ::histories::jsonl::Writer<W>, a1: &::histories::Event) -> ::std::io::Result<()> { <::histories::jsonl::Writer<W>>::write(a0, a1) } };
const _: () = { fn f<'this, W: ::std::io::Write>(a0: &'this ::histories::jsonl::Writer<W>) -> u64 { <::histories::jsonl::Writer<W>>::written(a0) } };
const _: () = { fn f<'this, W: ::std::io::Write>(a0: &'this mut ::histories::jsonl::Writer<W>) -> ::std::io::Result<()> { <::histories::jsonl::Writer<W>>::flush(a0) } };
const _: () = { fn f<W: ::std::io::Write>(a0: ::histories::jsonl::Writer<W>) -> ::std::io::Result<W> { <::histories::jsonl::Writer<W>>::finish(a0) } };
const _: () = { fn f(a0: &::histories::Event) -> ::std::io::Result<Vec<u8>> { ::histories::jsonl::event_line(a0) } };
const _: () = { use ::histories::jsonl::exchange; };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::histories::jsonl::Reader<Box<dyn ::std::io::BufRead + Send>>, ::histories::ReadError> { ::histories::jsonl::open(a0) } };
const _: () = { use ::histories::jsonl::segments; };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<Box<dyn ::std::io::BufRead + Send>> { ::histories::jsonl::text(a0) } };
const _: () = { fn f<'a>(a0: &mut &'a str) -> Option<&'a str> { ::histories::log_fields::group(a0) } };
const _: () = { fn f(a0: &str) -> String { ::histories::log_fields::unquoted(a0) } };
const _: () = { use ::histories::open_operation::OpenOperation; };
const _: () = { use ::histories::operation::Answer; };
const _: () = { use ::histories::operation::Key; };
const _: () = { use ::histories::operation::Operation; };
const _: () = { use ::histories::operation::Value; };
const _: () = { fn f(it: &::histories::order::EventOrder) { match it {
    ::histories::order::EventOrder { .. } => {  }
} } };
const _: () = { fn f() -> ::histories::order::EventOrder { <::histories::order::EventOrder>::new() } };
const _: () = { fn f<'this>(a0: &'this ::histories::order::EventOrder) -> u64 { <::histories::order::EventOrder>::next_index(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::order::EventOrder, a1: u64) -> ::std::result::Result<(), ::histories::MalformedReason> { <::histories::order::EventOrder>::index(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::order::EventOrder, a1: ::histories::ClientId, a2: u64, a3: ::histories::OperationRef<'_>) -> ::std::result::Result<(), ::histories::MalformedReason> { <::histories::order::EventOrder>::invoke(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::order::EventOrder, a1: ::histories::ClientId, a2: u64) -> ::std::result::Result<::histories::OperationRef<'this>, ::histories::MalformedReason> { <::histories::order::EventOrder>::complete(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::histories::order::EventOrder, a1: ::histories::ClientId) -> Option<::histories::OperationRef<'this>> { <::histories::order::EventOrder>::open(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::order::EventOrder, a1: &::histories::Event) -> ::std::result::Result<(), ::histories::MalformedReason> { <::histories::order::EventOrder>::event(a0, a1) } };
const _: () = { fn f() where ::histories::order::EventOrder: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::histories::order::Order) -> &::histories::order::EventOrder { it } };
const _: () = { fn f() { let _: &u64 = &::histories::order::TIME_NS_MAX; } };
const _: () = { fn f(a0: u64) -> ::std::result::Result<(), ::histories::MalformedReason> { ::histories::order::time(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<::std::fs::File> { ::histories::plain_file::open(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &mut ::std::fs::OpenOptions) -> ::std::io::Result<::std::fs::File> { ::histories::plain_file::open_with(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<Vec<u8>> { ::histories::plain_file::read(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<Vec<u8>> { ::histories::plain_file::read_named(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<String> { ::histories::plain_file::read_named_to_string(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<String> { ::histories::plain_file::read_settings(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<String> { ::histories::plain_file::read_to_string(a0, a1) } };
const _: () = { fn f(a0: u64) -> ::std::io::Error { ::histories::plain_file::too_large(a0) } };
const _: () = { fn f(a0: &[u8]) -> ::std::io::Result<&[u8]> { ::histories::plain_file::without_mark(a0) } };
const _: () = { fn f() { let _: &::std::time::Duration = &::histories::recorder::FLUSH; } };
const _: () = { fn f() { let _: &u64 = &::histories::recorder::PENDING_MAX; } };
const _: () = { fn f() { let _: &::std::time::Duration = &::histories::recorder::POLL; } };
const _: () = { use ::histories::recorder::Record; };
const _: () = { use ::histories::recorder::RecordError; };
const _: () = { use ::histories::recorder::RecordedEvent; };
const _: () = { use ::histories::recorder::Recorder; };
const _: () = { use ::histories::recorder::RecorderHandle; };
const _: () = { use ::histories::recorder::RecorderOptions; };
const _: () = { use ::histories::source::Format; };
const _: () = { use ::histories::source::ReadOptions; };
const _: () = { use ::histories::source::Source; };
const _: () = { fn f(a0: &::std::path::Path) -> bool { ::histories::source::is_history_folder(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::histories::ReadOptions) -> ::std::result::Result<::histories::Source, ::histories::ReadError> { ::histories::source::open(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::histories::ReadOptions) -> ::std::result::Result<::histories::Source, ::histories::ReadError> { ::histories::source::open_found(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::histories::ReadOptions) -> ::std::result::Result<::histories::Source, ::histories::ReadError> { ::histories::source::stream(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::histories::ReadOptions) -> ::std::result::Result<::histories::Source, ::histories::ReadError> { ::histories::source::stream_found(a0, a1) } };
const _: () = { use ::histories::transaction::Committed; };
const _: () = { use ::histories::transaction::Isolation; };
const _: () = { use ::histories::transaction::Mode; };
const _: () = { use ::histories::transaction::Scan; };
const _: () = { use ::histories::transaction::Seen; };
const _: () = { use ::histories::transaction::Step; };
const _: () = { use ::histories::transaction::Transaction; };
const _: () = { fn f() { let _: &&str = &::histories::export::edn::ABSENT; } };
const _: () = { fn f(a0: &str, a1: &[::histories::export::KeyCall]) -> String { ::histories::export::edn::text(a0, a1) } };
const _: () = { fn f(it: &::histories::export::elle::ElleText) { match it {
    ::histories::export::elle::ElleText { locking: a0, deleting: a1, weakened: a2, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::histories::export::elle::ElleText, a1: ::histories::EventRef<'_>) { <::histories::export::elle::ElleText>::observe(a0, a1) } };
const _: () = { fn f(a0: ::histories::export::elle::ElleText) -> Option<String> { <::histories::export::elle::ElleText>::finish(a0) } };
const _: () = { fn f() where ::histories::export::elle::ElleText: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::ServerActivity> = &::histories::fault::field::ACTIVITY; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::AFTER_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::AGO_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<bool> = &::histories::fault::field::ALMOST; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::field::KeyBounds> = &::histories::fault::field::BOUNDS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::CHANGED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<u64>> = &::histories::fault::field::CLIENTS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::ReplicaComparison> = &::histories::fault::field::COMPARISON; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::COUNT_AFTER; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::COUNT_BEFORE; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<::histories::fault::field::Cut>> = &::histories::fault::field::CUTS; } };
const _: () = { fn f(it: &::histories::fault::field::Cut) { match it {
    ::histories::fault::field::Cut { 0: a0, 1: a1 } => { let _: &::histories::fault::field::NetworkPlace = a0; let _: &::histories::fault::field::NetworkPlace = a1; }
} } };
const _: () = { fn f() where ::histories::fault::field::Cut: ::serde::Serialize + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::Cut> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::DELAY_MS_MAX; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::ExitDiagnosis> = &::histories::fault::field::DIAGNOSIS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<i64> = &::histories::fault::field::DRIFT_PPM; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::ERROR; } };
const _: () = { fn f(it: &::histories::fault::field::EarlyEnd) { match it {
    ::histories::fault::field::EarlyEnd::Interrupted {  } => {  }
    ::histories::fault::field::EarlyEnd::BrokenPromise {  } => {  }
    ::histories::fault::field::EarlyEnd::NotLoaded {  } => {  }
} } };
const _: () = { fn f() where ::histories::fault::field::EarlyEnd: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::EarlyEnd> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::FAILPOINT; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::FAULT; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::FROM; } };
const _: () = { fn f<T>(it: &::histories::fault::field::Field<T>) { match it {
    ::histories::fault::field::Field { .. } => {  }
} } };
const _: () = { fn f(it: &::histories::fault::field::GivenTimestamp) { match it {
    ::histories::fault::field::GivenTimestamp { 0: a0, 1: a1, 2: a2, 3: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &i64 = a2; let _: &i64 = a3; }
} } };
const _: () = { fn f() where ::histories::fault::field::GivenTimestamp: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::GivenTimestamp> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::INTO; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::KIB_PER_S; } };
const _: () = { fn f(it: &::histories::fault::field::KeyBounds) { match it {
    ::histories::fault::field::KeyBounds { 0: a0, 1: a1 } => { let _: &::histories::jsonl::Text = a0; let _: &::histories::jsonl::Text = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::histories::fault::field::KeyBounds, a1: ::histories::OperationRef<'_>) -> bool { <::histories::fault::field::KeyBounds>::touched_by(a0, a1) } };
const _: () = { fn f() where ::histories::fault::field::KeyBounds: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::KeyBounds> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::LATE_MS_MAX; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::LATE_PER_MILLE; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::LEADER; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<bool> = &::histories::fault::field::LEADERS_STAY; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::LENGTH_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::LOG; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::LOG_TAIL; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::LOST_PER_MILLE; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::field::ThroughputMeasured> = &::histories::fault::field::MEASURED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::MEMBER; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::MISSING; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<bool> = &::histories::fault::field::MOVED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::NAME; } };
const _: () = { fn f(it: &::histories::fault::field::NetworkPlace) { match it {
    ::histories::fault::field::NetworkPlace::Pd {  } => {  }
    ::histories::fault::field::NetworkPlace::Member { 0: a0 } => { let _: &u32 = a0; }
    ::histories::fault::field::NetworkPlace::Store { 0: a0 } => { let _: &u64 = a0; }
    ::histories::fault::field::NetworkPlace::Client {  } => {  }
} } };
const _: () = { fn f() where ::histories::fault::field::NetworkPlace: ::serde::Serialize + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::OF_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::OPERATION; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<String>> = &::histories::fault::field::PAUSED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::PERCENT; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::PREPARES; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::PROCESS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::REGION; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<::histories::fault::field::RegionChange>> = &::histories::fault::field::REGIONS; } };
const _: () = { fn f(it: &::histories::fault::field::RegionChange) { match it {
    ::histories::fault::field::RegionChange { region: a0, leader_before: a1, leader_after: a2, voters_before: a3, voters_after: a4 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; let _: &Option<u64> = a2; let _: &Option<u64> = a3; let _: &Option<u64> = a4; }
} } };
const _: () = { fn f() where ::histories::fault::field::RegionChange: ::serde::Serialize + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::RegionChange> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::SERVES_AFTER_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::SERVES_WITHIN_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<bool> = &::histories::fault::field::SHARED_DISK; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::STATUS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::STORE; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<::histories::fault::field::StoreSaid>> = &::histories::fault::field::STORES; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<String>> = &::histories::fault::field::STUCK; } };
const _: () = { fn f(it: &::histories::fault::field::StoreRole) { match it {
    ::histories::fault::field::StoreRole::Leader {  } => {  }
    ::histories::fault::field::StoreRole::Follower {  } => {  }
} } };
const _: () = { fn f(a0: ::histories::fault::field::StoreRole) -> &'static str { <::histories::fault::field::StoreRole>::name(a0) } };
const _: () = { fn f() where ::histories::fault::field::StoreRole: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::histories::fault::field::StoreSaid) { match it {
    ::histories::fault::field::StoreSaid { id: a0, address: a1, pid: a2, role: a3, state: a4, signalled_ns: a5, older_id: a6 } => { let _: &Option<u64> = a0; let _: &Option<String> = a1; let _: &Option<Option<u32>> = a2; let _: &Option<::histories::fault::field::StoreRole> = a3; let _: &Option<::histories::cluster_sample::ProcessWord> = a4; let _: &Option<u64> = a5; let _: &Option<u64> = a6; }
} } };
const _: () = { fn f(a0: u64) -> ::histories::fault::field::StoreSaid { <::histories::fault::field::StoreSaid>::id(a0) } };
const _: () = { fn f() where ::histories::fault::field::StoreSaid: ::serde::Serialize + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::StoreSaid> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::TIMES; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<::histories::fault::field::GivenTimestamp>> = &::histories::fault::field::TIMESTAMPS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::TO; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<String> = &::histories::fault::field::TOUCHED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::TRIES; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::TWICE_PER_MILLE; } };
const _: () = { fn f(it: &::histories::fault::field::ThroughputMeasured) { match it {
    ::histories::fault::field::ThroughputMeasured { windows_ns: a0, tester_late_ns: a1 } => { let _: &::std::collections::BTreeMap<String, ::histories::fault::field::WindowNs> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::histories::fault::field::ThroughputMeasured: ::serde::Serialize + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::ThroughputMeasured> {} };
const _: () = { fn f() { let _: &::histories::fault::field::Field<Vec<u64>> = &::histories::fault::field::VOTERS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::VOTER_COUNT; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<bool> = &::histories::fault::field::WAITED; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<i64> = &::histories::fault::field::WALL_DRIFT_PPM; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<i64> = &::histories::fault::field::WALL_OFFSET_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::WHOLE_AFTER_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<u64> = &::histories::fault::field::WHOLE_WITHIN_MS; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::field::EarlyEnd> = &::histories::fault::field::WHY; } };
const _: () = { fn f() { let _: &::histories::fault::field::Field<::histories::fault::field::WindowNs> = &::histories::fault::field::WINDOW_NS; } };
const _: () = { fn f(it: &::histories::fault::field::WindowNs) { match it {
    ::histories::fault::field::WindowNs { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::histories::fault::field::WindowNs: ::serde::Serialize + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::serde_json::Value: From<::histories::fault::field::WindowNs> {} };
const _: () = { fn f(a0: &[u8]) -> ::std::result::Result<::histories::Operation, ::histories::MalformedReason> { ::histories::jsonl::exchange::read_request(a0) } };
const _: () = { fn f(a0: &::histories::Operation, a1: &[u8]) -> ::std::result::Result<(::histories::Outcome, Option<String>), ::histories::MalformedReason> { ::histories::jsonl::exchange::reply(a0, a1) } };
const _: () = { fn f(a0: &::histories::Operation) -> Vec<u8> { ::histories::jsonl::exchange::request(a0) } };
const _: () = { fn f(a0: &::histories::Operation, a1: &::histories::Outcome, a2: Option<&str>) -> Vec<u8> { ::histories::jsonl::exchange::write_reply(a0, a1, a2) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::path::PathBuf { ::histories::jsonl::segments::compressed_segment_path(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: u64) -> ::std::path::PathBuf { ::histories::jsonl::segments::segment_path(a0, a1) } };

// interleave
const _: () = { struct User<T>(T); impl<T> ::interleave::History for User<T> where Self:  {
    fn now_ns(self: &Self) -> u64 { loop {} }
    fn record(self: &Self, _: Vec<::histories::Event>) { loop {} }
} };
const _: () = { fn f(a0: &::plan::Plan, a1: (&::std::sync::Arc<::targets::under_test::UnderTest>, &::tokio::runtime::Handle), a2: &dyn ::interleave::History, a3: &mut dyn ::episodes::Observer) -> ::std::result::Result<::episodes::Totals, String> { ::interleave::run(a0, a1, a2, a3) } };

// judge
const _: () = { fn f(it: &::judge::Assessment) { match it {
    ::judge::Assessment { judgement: a0, details: a1, .. } => { let _: &::judge::Judgement = a0; let _: &::judge::Details = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::Assessment, a1: ::judge::KeysListed) -> ::std::result::Result<String, ::judge::JudgeError> { <::judge::Assessment>::json(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::Assessment, a1: &::std::path::Path, a2: ::judge::KeysListed) -> ::std::result::Result<(), ::judge::JudgeError> { <::judge::Assessment>::write(a0, a1, a2) } };
const _: () = { fn f() where ::judge::Assessment: ::serde::Serialize + ::std::fmt::Debug + ::std::ops::Deref + From<::judge::Judgement> + Send + Sync {} };
const _: () = { fn f(it: &::judge::Assumptions) { match it {
    ::judge::Assumptions { conventions: a0, ignores_sessions: a1, .. } => { let _: &::histories::import::Conventions = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::judge::Assumptions: ::std::fmt::Debug + Clone + Copy + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::Details) { match it {
    ::judge::Details { interleavings: a0, liveness: a1, raft_faults: a2, raft_episodes: a3, change_feed: a4, assumed: a5, nemesis: a6, .. } => { let _: &Option<::judge::interleavings::Interleavings> = a0; let _: &Option<::liveness::Liveness> = a1; let _: &Option<::judge::observers::ObserverReport> = a2; let _: &Vec<Vec<::serde_json::Value>> = a3; let _: &Option<::judge::observers::ObserverReport> = a4; let _: &Vec<String> = a5; let _: &Vec<::judge::foreign_faults::NemesisOperation> = a6; }
} } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::judge::Details { <::judge::Details>::read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> impl ::std::iter::Iterator<Item = (&'static str, &'this ::judge::observers::ObserverReport)> { <::judge::Details>::observers(a0) } };
const _: () = { fn f() where ::judge::Details: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::FaultJudged) { match it {
    ::judge::FaultJudged { seen: a0, ok_during: a1, longest_gap_ns: a2, first_success_after_ns: a3 } => { let _: &::judge::faults_seen::FaultSeen = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Option<u64> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::FaultJudged) -> bool { <::judge::FaultJudged>::unavailable(a0) } };
const _: () = { fn f() where ::judge::FaultJudged: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::judge::JudgeError) { match it {
    ::judge::JudgeError::UnreadableHistory { 0: a0 } => { let _: &String = a0; }
    ::judge::JudgeError::MalformedHistory { 0: a0 } => { let _: &String = a0; }
    ::judge::JudgeError::HistoryLost { 0: a0 } => { let _: &::std::path::PathBuf = a0; }
    ::judge::JudgeError::UnreadableShard { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::judge::JudgeError::MalformedShard { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::serde_json::Error = a1; }
    ::judge::JudgeError::Shards { 0: a0 } => { let _: &String = a0; }
    ::judge::JudgeError::Counterexamples { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::judge::JudgeError::RunDirectory { 0: a0 } => { let _: &::run_directory::RunDirectoryError = a0; }
    ::judge::JudgeError::Json { 0: a0 } => { let _: &::serde_json::Error = a0; }
} } };
const _: () = { fn f() where ::judge::JudgeError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::run_directory::RunDirectoryError> + From<::serde_json::Error> + Send + Sync {} };
const _: () = { fn f(it: &::judge::Judgement) { match it {
    ::judge::Judgement { validity: a0, reasons: a1, vacuous: a2, shard: a3, target: a4, versions: a5, crashes: a6, replica_comparison: a7, server_activity: a8, modes: a9, operations: a10, unchecked_reads: a11, lacks_times: a12, parts: a13, planned: a14, faults: a15, leaders: a16, split_at: a17, experiment: a18, recovery: a19, endless_calls: a20, ended_by_themselves: a21, not_whole: a22, idle_clients: a23, timestamps: a24, transactions: a25, ended_early: a26, served: a27, coverage: a28, key_counts: a29, ended_ns: a30, keys_judged: a31, places: a32, servers: a33, transaction_evidence: a34, checked: a35 } => { let _: &::checker::Validity = a0; let _: &Vec<String> = a1; let _: &bool = a2; let _: &::histories::Shard = a3; let _: &String = a4; let _: &Vec<::judge::versions::TestedVersion> = a5; let _: &Vec<::judge::crashes::ServerCrash> = a6; let _: &Option<::histories::fault::ReplicaComparison> = a7; let _: &Option<::histories::fault::ServerActivity> = a8; let _: &Vec<::histories::fault::ModeEffect> = a9; let _: &::std::collections::BTreeMap<String, ::judge::traffic::OutcomeCounts> = a10; let _: &Option<u64> = a11; let _: &bool = a12; let _: &Option<::judge::parts::PartsJudged> = a13; let _: &::std::collections::BTreeMap<String, u64> = a14; let _: &Vec<::judge::FaultJudged> = a15; let _: &::judge::leaders_under_faults::LeadersUnderFaults = a16; let _: &Vec<::histories::jsonl::Text> = a17; let _: &Vec<::judge::experiment::ExperimentResult> = a18; let _: &Option<::judge::recovery::Recovery> = a19; let _: &Vec<::judge::endless_calls::EndlessCalls> = a20; let _: &Vec<::judge::ended_processes::EndedByItself> = a21; let _: &Option<::judge::not_whole::NotWhole> = a22; let _: &::std::collections::BTreeSet<u64> = a23; let _: &Option<::judge::timestamps::TimestampsJudged> = a24; let _: &Option<::judge::transactions::TransactionsSeen> = a25; let _: &Option<::judge::ended_early::EndedEarly> = a26; let _: &Option<::judge::traffic::Served> = a27; let _: &::judge::coverage::RunCoverage = a28; let _: &::judge::key_count::KeyCounts = a29; let _: &Option<u64> = a30; let _: &Option<::judge::KeysJudged> = a31; let _: &::judge::Places = a32; let _: &::judge::servers::Servers = a33; let _: &Vec<::judge::transaction_evidence::Evidence> = a34; let _: &::checker::Verdict = a35; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> Option<String> { <::judge::Judgement>::replicas_differ(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> bool { <::judge::Judgement>::is_only_stuck(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> bool { <::judge::Judgement>::is_only_crashed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> impl ::std::iter::Iterator<Item = &'this ::judge::FaultJudged> { <::judge::Judgement>::confirmed_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement, a1: &::checker::Anomalous) -> Option<&'this ::judge::transaction_evidence::Evidence> { <::judge::Judgement>::evidence_for(a0, a1) } };
const _: () = { fn f(a0: &str) -> ::judge::Judgement { <::judge::Judgement>::of_nothing(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::Judgement, a1: &::std::path::Path, a2: ::judge::KeysListed) -> ::std::result::Result<(), ::judge::JudgeError> { <::judge::Judgement>::write(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::Judgement, a1: ::judge::KeysListed) -> ::std::result::Result<String, ::judge::JudgeError> { <::judge::Judgement>::json(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> ::judge::KeysJudged { <::judge::Judgement>::keys_judged(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement) -> ::judge::RunVerdict { <::judge::Judgement>::verdict(a0) } };
const _: () = { fn f() where ::judge::Judgement: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() where ::judge::Assessment: From<::judge::Judgement> {} };
const _: () = { fn f(it: &::judge::Judging) { match it {
    ::judge::Judging { options: a0, model: a1, shard: a2, reading: a3, initial: a4, named: a5 } => { let _: &::checker::Options = a0; let _: &::checker::Model = a1; let _: &::histories::Shard = a2; let _: &::histories::ReadOptions = a3; let _: &Option<String> = a4; let _: &bool = a5; }
} } };
const _: () = { fn f() where ::judge::Judging: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::KeysJudged) { match it {
    ::judge::KeysJudged { total: a0, invalid: a1, unknown: a2, searched: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f(a0: &::checker::Verdict) -> ::judge::KeysJudged { <::judge::KeysJudged>::of(a0) } };
const _: () = { fn f() where ::judge::KeysJudged: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::KeysListed) { match it {
    ::judge::KeysListed::Remarkable {  } => {  }
    ::judge::KeysListed::All {  } => {  }
    ::judge::KeysListed::None {  } => {  }
} } };
const _: () = { fn f() where ::judge::KeysListed: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::Places) -> &::std::collections::BTreeMap<u64, ::histories::import::FilePosition> { it } };
const _: () = { fn f(it: &::judge::RunVerdict) { match it {
    ::judge::RunVerdict::Valid {  } => {  }
    ::judge::RunVerdict::Invalid {  } => {  }
    ::judge::RunVerdict::Unknown {  } => {  }
    ::judge::RunVerdict::Stuck {  } => {  }
} } };
const _: () = { fn f() where ::judge::RunVerdict: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::judge::anomalies; };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging, a2: &::std::sync::OnceLock<::histories::jsonl::Position>) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::judge::assess(a0, a1, a2) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging, a2: ::judge::Assumptions, a3: &::std::sync::OnceLock<::histories::jsonl::Position>) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::judge::assess_assuming(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: &::judge::Judging) -> ::std::result::Result<::judge::Assessment, ::judge::JudgeError> { ::judge::assess_run(a0, a1) } };
const _: () = { use ::judge::chances; };
const _: () = { use ::judge::counterexamples; };
const _: () = { use ::judge::coverage; };
const _: () = { use ::judge::crashes; };
const _: () = { use ::judge::ended_early; };
const _: () = { use ::judge::ended_processes; };
const _: () = { use ::judge::endless_calls; };
const _: () = { use ::judge::experiment; };
const _: () = { use ::judge::faults_seen; };
const _: () = { use ::judge::foreign_faults; };
const _: () = { use ::judge::interleavings; };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging) -> ::std::result::Result<::judge::Judgement, ::judge::JudgeError> { ::judge::judge(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging, a2: &::std::sync::OnceLock<::histories::jsonl::Position>) -> ::std::result::Result<::judge::Judgement, ::judge::JudgeError> { ::judge::judge_watched(a0, a1, a2) } };
const _: () = { use ::judge::key_count; };
const _: () = { use ::judge::leaders_under_faults; };
const _: () = { use ::judge::logs; };
const _: () = { use ::judge::mvcc; };
const _: () = { use ::judge::not_whole; };
const _: () = { use ::judge::observers; };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: &::judge::Judging) -> ::std::result::Result<::judge::Judgement, ::judge::JudgeError> { ::judge::of_run(a0, a1) } };
const _: () = { use ::judge::parts; };
const _: () = { use ::judge::progress; };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging) -> ::std::result::Result<Vec<::checker::ProofLine>, ::judge::JudgeError> { ::judge::prove(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &::judge::Judging, a2: ::judge::Assumptions) -> ::std::result::Result<Vec<::checker::ProofLine>, ::judge::JudgeError> { ::judge::prove_assuming(a0, a1, a2) } };
const _: () = { use ::judge::raft_episodes; };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> Option<::judge::Judgement> { ::judge::read_verdict(a0) } };
const _: () = { use ::judge::recovery; };
const _: () = { use ::judge::servers; };
const _: () = { use ::judge::shards; };
const _: () = { use ::judge::timestamps; };
const _: () = { use ::judge::traffic; };
const _: () = { use ::judge::transaction_evidence; };
const _: () = { use ::judge::transactions; };
const _: () = { fn f(a0: &::std::path::Path, a1: &::histories::ReadError) -> ::judge::JudgeError { ::judge::unreadable(a0, a1) } };
const _: () = { use ::judge::versions; };
const _: () = { fn f(it: &::judge::anomalies::Anomalies) { match it {
    ::judge::anomalies::Anomalies { classes: a0, keys: a1, names: a2, crashes: a3 } => { let _: &::std::collections::BTreeSet<::judge::anomalies::AnomalyClass> = a0; let _: &::std::collections::BTreeSet<::judge::anomalies::KeyKind> = a1; let _: &::std::collections::BTreeSet<String> = a2; let _: &::std::collections::BTreeSet<String> = a3; }
} } };
const _: () = { fn f(a0: &::judge::Judgement) -> ::judge::anomalies::Anomalies { <::judge::anomalies::Anomalies>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::anomalies::Anomalies) -> bool { <::judge::anomalies::Anomalies>::are_only_crashes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::anomalies::Anomalies, a1: &::judge::anomalies::Anomalies) -> bool { <::judge::anomalies::Anomalies>::reproduce(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::anomalies::Anomalies, a1: &::judge::anomalies::Anomalies) -> bool { <::judge::anomalies::Anomalies>::share_a_class(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::anomalies::Anomalies, a1: &::judge::anomalies::Anomalies) -> bool { <::judge::anomalies::Anomalies>::share_a_key_kind(a0, a1) } };
const _: () = { fn f() where ::judge::anomalies::Anomalies: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::anomalies::AnomalyClass) { match it {
    ::judge::anomalies::AnomalyClass::PhantomValue {  } => {  }
    ::judge::anomalies::AnomalyClass::FailedWriteObserved {  } => {  }
    ::judge::anomalies::AnomalyClass::OldValue {  } => {  }
    ::judge::anomalies::AnomalyClass::LostUpdate {  } => {  }
    ::judge::anomalies::AnomalyClass::MissingKey {  } => {  }
    ::judge::anomalies::AnomalyClass::UnexpectedKey {  } => {  }
    ::judge::anomalies::AnomalyClass::NoOrder {  } => {  }
    ::judge::anomalies::AnomalyClass::Contradiction {  } => {  }
    ::judge::anomalies::AnomalyClass::NotRecovered {  } => {  }
    ::judge::anomalies::AnomalyClass::EndlessCalls {  } => {  }
    ::judge::anomalies::AnomalyClass::Transactions {  } => {  }
    ::judge::anomalies::AnomalyClass::BrokenPromise {  } => {  }
    ::judge::anomalies::AnomalyClass::TimestampsWentBack {  } => {  }
    ::judge::anomalies::AnomalyClass::BrokenExperiment {  } => {  }
    ::judge::anomalies::AnomalyClass::ServerCrash {  } => {  }
    ::judge::anomalies::AnomalyClass::ReplicaDivergence {  } => {  }
} } };
const _: () = { fn f(a0: ::judge::anomalies::AnomalyClass) -> &'static str { <::judge::anomalies::AnomalyClass>::describe(a0) } };
const _: () = { fn f() where ::judge::anomalies::AnomalyClass: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::anomalies::KeyKind) { match it {
    ::judge::anomalies::KeyKind::Record {  } => {  }
    ::judge::anomalies::KeyKind::Register {  } => {  }
    ::judge::anomalies::KeyKind::OneMore {  } => {  }
    ::judge::anomalies::KeyKind::Other {  } => {  }
} } };
const _: () = { fn f() where ::judge::anomalies::KeyKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::chances::Chances) { match it {
    ::judge::chances::Chances { way: a0, moments: a1, .. } => { let _: &::judge::chances::Way = a0; let _: &Vec<::judge::chances::Moment> = a1; }
} } };
const _: () = { fn f(a0: ::judge::chances::Way, a1: Vec<::judge::chances::Moment>) -> ::judge::chances::Chances { <::judge::chances::Chances>::new(a0, a1) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> Option<::judge::chances::Chances> { <::judge::chances::Chances>::read(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::chances::Chances, a1: &::run_directory::RunDirectory) -> ::std::result::Result<(), ::judge::JudgeError> { <::judge::chances::Chances>::write(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::chances::Chances) -> Option<[::judge::chances::Moment; 2]> { <::judge::chances::Chances>::jump(a0) } };
const _: () = { fn f() where ::judge::chances::Chances: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::chances::Moment) { match it {
    ::judge::chances::Moment { at_ns: a0, runs: a1, failed: a2 } => { let _: &u64 = a0; let _: &u32 = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::chances::Moment) -> f64 { <::judge::chances::Moment>::chance(a0) } };
const _: () = { fn f() where ::judge::chances::Moment: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::chances::Way) { match it {
    ::judge::chances::Way::Branches {  } => {  }
    ::judge::chances::Way::ShorterRuns {  } => {  }
} } };
const _: () = { fn f() where ::judge::chances::Way: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::judge::Judgement) -> Vec<(String, &::checker::Counterexample)> { ::judge::counterexamples::all(a0) } };
const _: () = { fn f(a0: &[::checker::Dependency]) -> String { ::judge::counterexamples::cycle_line(a0) } };
const _: () = { fn f(a0: &[::checker::Dependency], a1: &[::judge::transaction_evidence::Involved]) -> String { ::judge::counterexamples::cycle_line_with(a0, a1) } };
const _: () = { fn f(a0: &str, a1: &mut ::std::collections::BTreeSet<String>) -> String { ::judge::counterexamples::distinct(a0, a1) } };
const _: () = { fn f(a0: &::checker::Dependency, a1: &[::judge::transaction_evidence::Involved]) -> String { ::judge::counterexamples::edge_label(a0, a1) } };
const _: () = { fn f(a0: &str) -> String { ::judge::counterexamples::file_name(a0) } };
const _: () = { fn f(a0: &::judge::Judgement) -> Vec<String> { ::judge::counterexamples::lines(a0) } };
const _: () = { fn f(a0: &::checker::Counterexample, a1: &::judge::Places) -> Option<String> { ::judge::counterexamples::places(a0, a1) } };
const _: () = { fn f(a0: &::checker::Counterexample) -> Option<&'static str> { ::judge::counterexamples::size_note(a0) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: ::checker::AnomalyKind) -> String { ::judge::counterexamples::title(a0, a1) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::std::path::Path) -> ::std::result::Result<usize, ::judge::JudgeError> { ::judge::counterexamples::write(a0, a1) } };
const _: () = { fn f(a0: &str, a1: &::checker::Counterexample, a2: &::judge::Places, a3: &::std::path::Path) -> ::std::io::Result<()> { ::judge::counterexamples::write_one(a0, a1, a2, a3) } };
const _: () = { fn f(it: &::judge::coverage::CoverageCell) { match it {
    ::judge::coverage::CoverageCell { fault: a0, victim: a1, region: a2, operation: a3, fate: a4 } => { let _: &String = a0; let _: &::judge::coverage::VictimRole = a1; let _: &::judge::coverage::RegionState = a2; let _: &String = a3; let _: &::judge::coverage::OperationFate = a4; }
} } };
const _: () = { fn f() where ::judge::coverage::CoverageCell: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::CoverageCell> {} };
const _: () = { fn f(it: &::judge::coverage::LeaseSeen) { match it {
    ::judge::coverage::LeaseSeen { held_ms: a0, over_ms: a1 } => { let _: &u64 = a0; let _: &Option<u64> = a1; }
} } };
const _: () = { fn f() where ::judge::coverage::LeaseSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::coverage::OperationFate) { match it {
    ::judge::coverage::OperationFate::Ok {  } => {  }
    ::judge::coverage::OperationFate::Failed {  } => {  }
    ::judge::coverage::OperationFate::Unknown {  } => {  }
} } };
const _: () = { fn f() { let _: &&[::judge::coverage::OperationFate] = &<::judge::coverage::OperationFate>::ALL; } };
const _: () = { fn f(a0: ::judge::coverage::OperationFate) -> &'static str { <::judge::coverage::OperationFate>::name(a0) } };
const _: () = { fn f(a0: ::judge::coverage::OperationFate) -> &'static str { <::judge::coverage::OperationFate>::description(a0) } };
const _: () = { fn f() where ::judge::coverage::OperationFate: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::OperationFate> {} };
const _: () = { fn f(it: &::judge::coverage::RegionState) { match it {
    ::judge::coverage::RegionState::Idle {  } => {  }
    ::judge::coverage::RegionState::Electing {  } => {  }
    ::judge::coverage::RegionState::Snapshot {  } => {  }
    ::judge::coverage::RegionState::Splitting {  } => {  }
    ::judge::coverage::RegionState::Merging {  } => {  }
    ::judge::coverage::RegionState::Members {  } => {  }
    ::judge::coverage::RegionState::NotKnown {  } => {  }
} } };
const _: () = { fn f() { let _: &&[::judge::coverage::RegionState] = &<::judge::coverage::RegionState>::ALL; } };
const _: () = { fn f(a0: ::judge::coverage::RegionState) -> &'static str { <::judge::coverage::RegionState>::name(a0) } };
const _: () = { fn f(a0: ::judge::coverage::RegionState) -> &'static str { <::judge::coverage::RegionState>::description(a0) } };
const _: () = { fn f() where ::judge::coverage::RegionState: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::RegionState> {} };
const _: () = { fn f(it: &::judge::coverage::RunCoverage) { match it {
    ::judge::coverage::RunCoverage { cells: a0, sometimes: a1, server_events: a2, lease: a3 } => { let _: &::std::collections::BTreeMap<::judge::coverage::CoverageCell, u64> = a0; let _: &::std::collections::BTreeMap<::judge::coverage::Sometimes, bool> = a1; let _: &::judge::coverage::ServerEventCounts = a2; let _: &Option<::judge::coverage::LeaseSeen> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::coverage::RunCoverage) -> bool { <::judge::coverage::RunCoverage>::is_empty(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::coverage::RunCoverage, a1: &::judge::coverage::RunCoverage) { <::judge::coverage::RunCoverage>::merge(a0, a1) } };
const _: () = { fn f() where ::judge::coverage::RunCoverage: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::coverage::ServerEvent) { match it {
    ::judge::coverage::ServerEvent::Election {  } => {  }
    ::judge::coverage::ServerEvent::Snapshot {  } => {  }
    ::judge::coverage::ServerEvent::Split {  } => {  }
    ::judge::coverage::ServerEvent::Merge {  } => {  }
    ::judge::coverage::ServerEvent::Members {  } => {  }
    ::judge::coverage::ServerEvent::Other {  } => {  }
} } };
const _: () = { fn f() { let _: &&[::judge::coverage::ServerEvent] = &<::judge::coverage::ServerEvent>::ALL; } };
const _: () = { fn f(a0: ::judge::coverage::ServerEvent) -> &'static str { <::judge::coverage::ServerEvent>::name(a0) } };
const _: () = { fn f(a0: ::judge::coverage::ServerEvent) -> &'static str { <::judge::coverage::ServerEvent>::description(a0) } };
const _: () = { fn f() where ::judge::coverage::ServerEvent: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::ServerEvent> {} };
const _: () = { fn f(it: &::judge::coverage::ServerEventCounts) -> &::std::collections::BTreeMap<String, ::std::collections::BTreeMap<::judge::coverage::ServerEvent, u64>> { it } };
const _: () = { fn f(it: &::judge::coverage::Sometimes) { match it {
    ::judge::coverage::Sometimes::WriteAtPausedLeader {  } => {  }
    ::judge::coverage::Sometimes::WriteAtKilledLeader {  } => {  }
    ::judge::coverage::Sometimes::WriteUnknown {  } => {  }
    ::judge::coverage::Sometimes::OldLeaderResumed {  } => {  }
    ::judge::coverage::Sometimes::OldLeaderAlone {  } => {  }
    ::judge::coverage::Sometimes::OldRoute {  } => {  }
    ::judge::coverage::Sometimes::SnapshotUnderLoad {  } => {  }
    ::judge::coverage::Sometimes::SplitUnderLoad {  } => {  }
    ::judge::coverage::Sometimes::MergeUnderLoad {  } => {  }
    ::judge::coverage::Sometimes::MembersUnderLoad {  } => {  }
    ::judge::coverage::Sometimes::NoMajority {  } => {  }
    ::judge::coverage::Sometimes::PdAway {  } => {  }
    ::judge::coverage::Sometimes::Overlap {  } => {  }
    ::judge::coverage::Sometimes::Other {  } => {  }
} } };
const _: () = { fn f() { let _: &&[::judge::coverage::Sometimes] = &<::judge::coverage::Sometimes>::ALL; } };
const _: () = { fn f(a0: ::judge::coverage::Sometimes) -> &'static str { <::judge::coverage::Sometimes>::name(a0) } };
const _: () = { fn f(a0: ::judge::coverage::Sometimes) -> &'static str { <::judge::coverage::Sometimes>::description(a0) } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = ::judge::coverage::Sometimes> { <::judge::coverage::Sometimes>::looked_for() } };
const _: () = { fn f() where ::judge::coverage::Sometimes: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::Sometimes> {} };
const _: () = { fn f(it: &::judge::coverage::VictimRole) { match it {
    ::judge::coverage::VictimRole::Leader {  } => {  }
    ::judge::coverage::VictimRole::Follower {  } => {  }
    ::judge::coverage::VictimRole::Both {  } => {  }
    ::judge::coverage::VictimRole::Pd {  } => {  }
    ::judge::coverage::VictimRole::Nobody {  } => {  }
    ::judge::coverage::VictimRole::NotKnown {  } => {  }
} } };
const _: () = { fn f() { let _: &&[::judge::coverage::VictimRole] = &<::judge::coverage::VictimRole>::ALL; } };
const _: () = { fn f(a0: ::judge::coverage::VictimRole) -> &'static str { <::judge::coverage::VictimRole>::name(a0) } };
const _: () = { fn f(a0: ::judge::coverage::VictimRole) -> &'static str { <::judge::coverage::VictimRole>::description(a0) } };
const _: () = { fn f() where ::judge::coverage::VictimRole: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + From<String> + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::coverage::VictimRole> {} };
const _: () = { fn f<K: ::std::cmp::Ord + Clone>(a0: &mut ::std::collections::BTreeMap<K, u64>, a1: &::std::collections::BTreeMap<K, u64>) { ::judge::coverage::add_counts::<K>(a0, a1) } };
const _: () = { fn f(it: &::judge::crashes::ServerCrash) { match it {
    ::judge::crashes::ServerCrash { signature: a0, process: a1, at_ns: a2, diagnosis: a3, log: a4, preceding_faults: a5, count: a6, processes: a7 } => { let _: &String = a0; let _: &String = a1; let _: &u64 = a2; let _: &::histories::fault::ExitDiagnosis = a3; let _: &Option<String> = a4; let _: &Vec<u64> = a5; let _: &u64 = a6; let _: &::std::collections::BTreeSet<String> = a7; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::crashes::ServerCrash) -> bool { <::judge::crashes::ServerCrash>::is_divergence(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::crashes::ServerCrash) -> String { <::judge::crashes::ServerCrash>::reason(a0) } };
const _: () = { fn f() where ::judge::crashes::ServerCrash: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::ended_early::EarlyFinder) { match it {
    ::judge::ended_early::EarlyFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::ended_early::EarlyFinder, a1: ::histories::EventRef<'_>) { <::judge::ended_early::EarlyFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::ended_early::EarlyFinder) -> Option<::judge::ended_early::EndedEarly> { <::judge::ended_early::EarlyFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::ended_early::EarlyFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::ended_early::EndedEarly) { match it {
    ::judge::ended_early::EndedEarly { after_ms: a0, of_ms: a1, why: a2 } => { let _: &u64 = a0; let _: &Option<u64> = a1; let _: &::histories::fault::field::EarlyEnd = a2; }
} } };
const _: () = { fn f(a0: ::std::time::Duration, a1: Option<u64>, a2: ::histories::fault::field::EarlyEnd) -> ::judge::ended_early::EndedEarly { <::judge::ended_early::EndedEarly>::now(a0, a1, a2) } };
const _: () = { fn f(a0: ::judge::ended_early::EndedEarly) -> [::histories::What; 2] { <::judge::ended_early::EndedEarly>::events(a0) } };
const _: () = { fn f() where ::judge::ended_early::EndedEarly: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::judge::ended_early::Why; };
const _: () = { fn f(it: &::judge::ended_processes::EndedByItself) { match it {
    ::judge::ended_processes::EndedByItself { at_ns: a0, process: a1, store: a2, status: a3, log: a4, log_tail: a5, diagnosis: a6 } => { let _: &u64 = a0; let _: &String = a1; let _: &Option<u64> = a2; let _: &String = a3; let _: &Option<String> = a4; let _: &String = a5; let _: &Option<::histories::fault::ExitDiagnosis> = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::ended_processes::EndedByItself) -> Option<&'this ::histories::fault::ExitDiagnosis> { <::judge::ended_processes::EndedByItself>::finding(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::ended_processes::EndedByItself) -> bool { <::judge::ended_processes::EndedByItself>::is_machine_trouble(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::ended_processes::EndedByItself) -> Option<String> { <::judge::ended_processes::EndedByItself>::fatal_record(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::ended_processes::EndedByItself) -> String { <::judge::ended_processes::EndedByItself>::reason(a0) } };
const _: () = { fn f() where ::judge::ended_processes::EndedByItself: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::ended_processes::EndedFinder) { match it {
    ::judge::ended_processes::EndedFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::ended_processes::EndedFinder, a1: ::histories::EventRef<'_>) { <::judge::ended_processes::EndedFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::ended_processes::EndedFinder) -> Vec<::judge::ended_processes::EndedByItself> { <::judge::ended_processes::EndedFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::ended_processes::EndedFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::endless_calls::EndlessCalls) { match it {
    ::judge::endless_calls::EndlessCalls { operation: a0, calls: a1, succeeded: a2, others: a3, deadline_ms: a4 } => { let _: &String = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::endless_calls::EndlessCalls) -> String { <::judge::endless_calls::EndlessCalls>::reason(a0) } };
const _: () = { fn f() where ::judge::endless_calls::EndlessCalls: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::endless_calls::EndlessFinder) { match it {
    ::judge::endless_calls::EndlessFinder { .. } => {  }
} } };
const _: () = { fn f(a0: &::histories::Header) -> Option<::judge::endless_calls::EndlessFinder> { <::judge::endless_calls::EndlessFinder>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::endless_calls::EndlessFinder, a1: ::histories::EventRef<'_>) { <::judge::endless_calls::EndlessFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::endless_calls::EndlessFinder, a1: &[::judge::FaultJudged]) -> Vec<::judge::endless_calls::EndlessCalls> { <::judge::endless_calls::EndlessFinder>::finish(a0, a1) } };
const _: () = { fn f() where ::judge::endless_calls::EndlessFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::experiment::ExperimentFinder) { match it {
    ::judge::experiment::ExperimentFinder { .. } => {  }
} } };
const _: () = { fn f(a0: &::histories::Header) -> Option<::judge::experiment::ExperimentFinder> { <::judge::experiment::ExperimentFinder>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::experiment::ExperimentFinder, a1: ::histories::EventRef<'_>) { <::judge::experiment::ExperimentFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::experiment::ExperimentFinder, a1: &::judge::traffic::Traffic) -> Vec<::judge::experiment::ExperimentResult> { <::judge::experiment::ExperimentFinder>::finish(a0, a1) } };
const _: () = { fn f() where ::judge::experiment::ExperimentFinder: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::judge::experiment::ExperimentResult) { match it {
    ::judge::experiment::ExperimentResult { weight: a0, said: a1 } => { let _: &::judge::experiment::Weight = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::judge::experiment::ExperimentResult: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::experiment::Weight) { match it {
    ::judge::experiment::Weight::Good {  } => {  }
    ::judge::experiment::Weight::Note {  } => {  }
    ::judge::experiment::Weight::Unknown {  } => {  }
    ::judge::experiment::Weight::Invalid {  } => {  }
} } };
const _: () = { fn f() where ::judge::experiment::Weight: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::faults_seen::FaultFinder) { match it {
    ::judge::faults_seen::FaultFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::faults_seen::FaultFinder, a1: ::histories::EventRef<'_>) { <::judge::faults_seen::FaultFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::faults_seen::FaultFinder) -> Vec<::judge::faults_seen::FaultSeen> { <::judge::faults_seen::FaultFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::faults_seen::FaultFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::faults_seen::FaultSeen) { match it {
    ::judge::faults_seen::FaultSeen { fault: a0, name: a1, begin_ns: a2, end_ns: a3, ran_alone_ns: a4, last_resume_ns: a5, stores: a6, confirmed: a7, effects: a8, errors: a9, region: a10, voters: a11, workload_regions: a12, hit_leader: a13, steps: a14, leader_moves: a15, voter_changes: a16, only_replicas: a17, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Option<u64> = a4; let _: &Option<u64> = a5; let _: &::std::collections::BTreeSet<u64> = a6; let _: &bool = a7; let _: &Vec<String> = a8; let _: &Vec<String> = a9; let _: &Option<u64> = a10; let _: &Option<u64> = a11; let _: &Option<u64> = a12; let _: &bool = a13; let _: &Vec<::judge::faults_seen::StoreFaultStep> = a14; let _: &Vec<::judge::faults_seen::LeaderMove> = a15; let _: &Vec<::judge::faults_seen::VoterChange> = a16; let _: &bool = a17; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Vec<String> { <::judge::faults_seen::FaultSeen>::store_names(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Vec<String> { <::judge::faults_seen::FaultSeen>::effects_shown(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Vec<String> { <::judge::faults_seen::FaultSeen>::errors_shown(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Option<bool> { <::judge::faults_seen::FaultSeen>::leaves_majority(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> bool { <::judge::faults_seen::FaultSeen>::bends_clocks(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Option<::nemesis::FaultKind> { <::judge::faults_seen::FaultSeen>::kind(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> ::judge::traffic::Window { <::judge::faults_seen::FaultSeen>::window(a0) } };
const _: () = { fn f() where ::judge::faults_seen::FaultSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::faults_seen::LeaderMove) { match it {
    ::judge::faults_seen::LeaderMove { region: a0, from: a1, to: a2, seen_ns: a3 } => { let _: &u64 = a0; let _: &Option<u64> = a1; let _: &Option<u64> = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::judge::faults_seen::LeaderMove: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::faults_seen::StoreFaultStep) { match it {
    ::judge::faults_seen::StoreFaultStep { at_ns: a0, f: a1, stores: a2, leader: a3 } => { let _: &u64 = a0; let _: &::histories::FaultStep = a1; let _: &Vec<u64> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::judge::faults_seen::StoreFaultStep: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::faults_seen::VoterChange) { match it {
    ::judge::faults_seen::VoterChange { region: a0, from: a1, to: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::judge::faults_seen::VoterChange: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::foreign_faults::NemesisOperation) { match it {
    ::judge::foreign_faults::NemesisOperation { name: a0, value: a1, at_ns: a2, .. } => { let _: &String = a0; let _: &Option<String> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::judge::foreign_faults::NemesisOperation: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::interleavings::HEADER_FIELD; } };
const _: () = { fn f(it: &::judge::interleavings::Interleavings) { match it {
    ::judge::interleavings::Interleavings { totals: a0, findings: a1, .. } => { let _: &::episodes::Totals = a0; let _: &Vec<::episodes::FindingReport> = a1; }
} } };
const _: () = { fn f() where ::judge::interleavings::Interleavings: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::judge::Judgement) -> impl ::std::iter::Iterator<Item = (::episodes::Severity, &str)> { ::judge::interleavings::failures(a0) } };
const _: () = { fn f(a0: &::episodes::Finding) -> [::histories::What; 2] { ::judge::interleavings::finding_events(a0) } };
const _: () = { fn f(a0: &::judge::Judgement) -> Option<Vec<&str>> { ::judge::interleavings::only_known(a0) } };
const _: () = { fn f(a0: &::episodes::Totals) -> [::histories::What; 2] { ::judge::interleavings::totals_events(a0) } };
const _: () = { fn f(it: &::judge::key_count::CountFinder) { match it {
    ::judge::key_count::CountFinder { .. } => {  }
} } };
const _: () = { fn f(a0: ::plan::key_range::CountedRange) -> ::judge::key_count::CountFinder { <::judge::key_count::CountFinder>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::key_count::CountFinder, a1: ::histories::EventRef<'_>) { <::judge::key_count::CountFinder>::observe(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::key_count::CountFinder) -> ::judge::key_count::KeyCounts { <::judge::key_count::CountFinder>::counts(a0) } };
const _: () = { fn f() where ::judge::key_count::CountFinder: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::judge::key_count::KeyCounts) { match it {
    ::judge::key_count::KeyCounts { before: a0, after: a1 } => { let _: &Option<u64> = a0; let _: &Option<u64> = a1; }
} } };
const _: () = { fn f() where ::judge::key_count::KeyCounts: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::leaders_under_faults::LeadersUnderFaults) { match it {
    ::judge::leaders_under_faults::LeadersUnderFaults { led: a0, never_led: a1, could_not_be_moved: a2 } => { let _: &::std::collections::BTreeSet<u64> = a0; let _: &::std::collections::BTreeSet<u64> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::leaders_under_faults::LeadersUnderFaults, a1: ::histories::EventRef<'_>) { <::judge::leaders_under_faults::LeadersUnderFaults>::observe(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::leaders_under_faults::LeadersUnderFaults, a1: &::judge::leaders_under_faults::LeadersUnderFaults) { <::judge::leaders_under_faults::LeadersUnderFaults>::merge(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::leaders_under_faults::LeadersUnderFaults) -> bool { <::judge::leaders_under_faults::LeadersUnderFaults>::is_empty(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::leaders_under_faults::LeadersUnderFaults) -> Option<String> { <::judge::leaders_under_faults::LeadersUnderFaults>::describe(a0) } };
const _: () = { fn f() where ::judge::leaders_under_faults::LeadersUnderFaults: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::logs::LogLine) { match it {
    ::judge::logs::LogLine { at_ms: a0, message: a1, region: a2, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &Option<u64> = a2; }
} } };
const _: () = { fn f(a0: &str) -> Option<::judge::logs::LogLine> { <::judge::logs::LogLine>::parse(a0) } };
const _: () = { fn f(a0: u64, a1: &str, a2: Option<u64>) -> String { <::judge::logs::LogLine>::text(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::judge::logs::LogLine) -> Option<u64> { <::judge::logs::LogLine>::elected(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::logs::LogLine) -> Option<u64> { <::judge::logs::LogLine>::own_store(a0) } };
const _: () = { fn f() where ::judge::logs::LogLine: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::mvcc::ColumnFamily) { match it {
    ::judge::mvcc::ColumnFamily::Lock {  } => {  }
    ::judge::mvcc::ColumnFamily::Write {  } => {  }
    ::judge::mvcc::ColumnFamily::Default {  } => {  }
} } };
const _: () = { fn f() where ::judge::mvcc::ColumnFamily: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::mvcc::KeyRecords) { match it {
    ::judge::mvcc::KeyRecords { key: a0, region: a1, store: a2, records: a3, truncated: a4 } => { let _: &::histories::jsonl::Text = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Vec<::judge::mvcc::Record> = a3; let _: &bool = a4; }
} } };
const _: () = { fn f() where ::judge::mvcc::KeyRecords: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::mvcc::Record) { match it {
    ::judge::mvcc::Record { cf: a0, kind: a1, start_ts: a2, commit_ts: a3, value: a4, notes: a5 } => { let _: &::judge::mvcc::ColumnFamily = a0; let _: &String = a1; let _: &::judge::mvcc::Ts = a2; let _: &Option<::judge::mvcc::Ts> = a3; let _: &Option<::histories::jsonl::Text> = a4; let _: &Vec<String> = a5; }
} } };
const _: () = { fn f() where ::judge::mvcc::Record: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::mvcc::Ts) { match it {
    ::judge::mvcc::Ts { 0: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::judge::mvcc::Ts: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<String> + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::judge::mvcc::Ts> {} };
const _: () = { fn f(a0: &[u8]) -> ::histories::jsonl::Text { ::judge::mvcc::shortened(a0) } };
const _: () = { fn f(it: &::judge::not_whole::NotWhole) { match it {
    ::judge::not_whole::NotWhole { missing: a0, paused: a1 } => { let _: &String = a0; let _: &Vec<String> = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::not_whole::NotWhole) -> [::histories::What; 2] { <::judge::not_whole::NotWhole>::events(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::not_whole::NotWhole) -> String { <::judge::not_whole::NotWhole>::reason(a0) } };
const _: () = { fn f() where ::judge::not_whole::NotWhole: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::not_whole::NotWholeFinder) { match it {
    ::judge::not_whole::NotWholeFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::not_whole::NotWholeFinder, a1: ::histories::EventRef<'_>) { <::judge::not_whole::NotWholeFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::not_whole::NotWholeFinder) -> Option<::judge::not_whole::NotWhole> { <::judge::not_whole::NotWholeFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::not_whole::NotWholeFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::observers::CHANGE_FEED; } };
const _: () = { fn f() { let _: &&str = &::judge::observers::FEED_NOT_CHECKED; } };
const _: () = { fn f(it: &::judge::observers::ObserverFinding) { match it {
    ::judge::observers::ObserverFinding { kind: a0, name: a1, sentence: a2, evidence: a3, .. } => { let _: &::judge::observers::ObserverFindingKind = a0; let _: &String = a1; let _: &String = a2; let _: &Vec<String> = a3; }
} } };
const _: () = { fn f(a0: ::judge::observers::ObserverFindingKind, a1: &str, a2: String, a3: Vec<String>) -> ::judge::observers::ObserverFinding { <::judge::observers::ObserverFinding>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::judge::observers::ObserverFinding: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::observers::ObserverFindingKind) { match it {
    ::judge::observers::ObserverFindingKind::Violation {  } => {  }
    ::judge::observers::ObserverFindingKind::Stall {  } => {  }
    ::judge::observers::ObserverFindingKind::Context {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::judge::observers::ObserverFindingKind: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::observers::ObserverReport) { match it {
    ::judge::observers::ObserverReport { counts: a0, findings: a1, vacuous: a2, .. } => { let _: &::std::collections::BTreeMap<String, u64> = a0; let _: &Vec<::judge::observers::ObserverFinding> = a1; let _: &Option<String> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::observers::ObserverReport, a1: &str) -> [::histories::What; 2] { <::judge::observers::ObserverReport>::events(a0, a1) } };
const _: () = { fn f() where ::judge::observers::ObserverReport: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::observers::RAFT_FAULTS; } };
const _: () = { fn f(a0: &::judge::Judgement) -> impl ::std::iter::Iterator<Item = (&str, &str)> { ::judge::observers::violations(a0) } };
const _: () = { fn f(it: &::judge::parts::Merged) { match it {
    ::judge::parts::Merged { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::parts::Merged, a1: u64) { <::judge::parts::Merged>::interrupted(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::parts::Merged, a1: u64, a2: &::judge::Judgement, a3: f64, a4: u64) { <::judge::parts::Merged>::take(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: ::judge::parts::Merged) -> ::judge::Judgement { <::judge::parts::Merged>::judgement(a0) } };
const _: () = { fn f() where ::judge::parts::Merged: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::parts::PartsJudged) { match it {
    ::judge::parts::PartsJudged { valid: a0, unknown: a1, invalid: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: ::judge::parts::PartsJudged) -> u64 { <::judge::parts::PartsJudged>::total(a0) } };
const _: () = { fn f() where ::judge::parts::PartsJudged: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::judge::parts::kept; };
const _: () = { fn f(a0: &::judge::Judgement) -> impl ::std::iter::Iterator<Item = (&str, &str)> { ::judge::progress::failures(a0) } };
const _: () = { fn f(it: &::judge::raft_episodes::RaftEpisode) { match it {
    ::judge::raft_episodes::RaftEpisode { .. } => {  }
} } };
const _: () = { fn f(a0: (::histories::jsonl::Text, ::histories::jsonl::Text), a1: &[impl ::serde::Serialize]) -> ::judge::raft_episodes::RaftEpisode { <::judge::raft_episodes::RaftEpisode>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::raft_episodes::RaftEpisode) -> [::histories::What; 2] { <::judge::raft_episodes::RaftEpisode>::events(a0) } };
const _: () = { fn f() where ::judge::raft_episodes::RaftEpisode: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &[impl ::serde::Serialize]) -> String { ::judge::raft_episodes::described(a0) } };
const _: () = { fn f(it: &::judge::recovery::Recovery) { match it {
    ::judge::recovery::Recovery { serves_after_ms: a0, whole_after_ms: a1, stuck: a2, missing: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<String> = a2; let _: &Option<String> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::recovery::Recovery) -> Vec<String> { <::judge::recovery::Recovery>::reasons(a0) } };
const _: () = { fn f() where ::judge::recovery::Recovery: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::recovery::RecoveryFinder) { match it {
    ::judge::recovery::RecoveryFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::recovery::RecoveryFinder, a1: ::histories::EventRef<'_>) { <::judge::recovery::RecoveryFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::recovery::RecoveryFinder) -> Option<::judge::recovery::Recovery> { <::judge::recovery::RecoveryFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::recovery::RecoveryFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::servers::Answered) { match it {
    ::judge::servers::Answered { client: a0, finish_ns: a1, store: a2, region: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::judge::servers::Answered: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::servers::Elected) { match it {
    ::judge::servers::Elected { region: a0, store: a1, term: a2, at_ns: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::judge::servers::Elected: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::servers::SaidLine) { match it {
    ::judge::servers::SaidLine { region: a0, store: a1, at_ns: a2, text: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &::histories::jsonl::Text = a3; }
} } };
const _: () = { fn f() where ::judge::servers::SaidLine: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::servers::Servers) { match it {
    ::judge::servers::Servers { elected: a0, lines: a1, answered: a2 } => { let _: &Vec<::judge::servers::Elected> = a0; let _: &Vec<::judge::servers::SaidLine> = a1; let _: &Vec<::judge::servers::Answered> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::servers::Servers) -> bool { <::judge::servers::Servers>::is_empty(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::servers::Servers, a1: u64, a2: u64) -> (Option<&'this ::judge::servers::Elected>, Option<&'this ::judge::servers::Elected>) { <::judge::servers::Servers>::leaders_at(a0, a1, a2) } };
const _: () = { fn f() where ::judge::servers::Servers: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: &::judge::Judgement) -> ::judge::servers::Servers { ::judge::servers::read(a0, a1) } };
const _: () = { fn f(a0: &[::std::path::PathBuf], a1: &::checker::Options) -> ::std::result::Result<::judge::Judgement, ::judge::JudgeError> { ::judge::shards::merged(a0, a1) } };
const _: () = { fn f(it: &::judge::timestamps::BrokenTimestamp) { match it {
    ::judge::timestamps::BrokenTimestamp { given: a0, earlier: a1 } => { let _: &::histories::fault::field::GivenTimestamp = a0; let _: &::histories::fault::field::GivenTimestamp = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::timestamps::BrokenTimestamp) -> String { <::judge::timestamps::BrokenTimestamp>::sentence(a0) } };
const _: () = { fn f() where ::judge::timestamps::BrokenTimestamp: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::timestamps::TimestampFinder) { match it {
    ::judge::timestamps::TimestampFinder { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::timestamps::TimestampFinder, a1: ::histories::EventRef<'_>) { <::judge::timestamps::TimestampFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::timestamps::TimestampFinder) -> Option<::judge::timestamps::TimestampsJudged> { <::judge::timestamps::TimestampFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::timestamps::TimestampFinder: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::timestamps::TimestampsJudged) { match it {
    ::judge::timestamps::TimestampsJudged { given: a0, broken: a1, examples: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<::judge::timestamps::BrokenTimestamp> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::timestamps::TimestampsJudged) -> Option<String> { <::judge::timestamps::TimestampsJudged>::reason(a0) } };
const _: () = { fn f() where ::judge::timestamps::TimestampsJudged: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::traffic::OutcomeCounts) { match it {
    ::judge::traffic::OutcomeCounts { ok: a0, fail: a1, info: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: ::judge::traffic::OutcomeCounts) -> u64 { <::judge::traffic::OutcomeCounts>::total(a0) } };
const _: () = { fn f() where ::judge::traffic::OutcomeCounts: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::traffic::Served) { match it {
    ::judge::traffic::Served { demanded_ms: a0, served_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f(a0: ::judge::traffic::Served) -> u64 { <::judge::traffic::Served>::percent(a0) } };
const _: () = { fn f(a0: ::judge::traffic::Served) -> bool { <::judge::traffic::Served>::is_little(a0) } };
const _: () = { fn f(a0: ::judge::traffic::Served, a1: ::judge::traffic::Served) -> ::judge::traffic::Served { <::judge::traffic::Served>::and(a0, a1) } };
const _: () = { fn f() where ::judge::traffic::Served: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::traffic::Traffic) { match it {
    ::judge::traffic::Traffic { .. } => {  }
} } };
const _: () = { fn f() -> ::judge::traffic::Traffic { <::judge::traffic::Traffic>::summed_up() } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::traffic::Traffic, a1: ::histories::EventRef<'_>) -> Option<u64> { <::judge::traffic::Traffic>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::traffic::Traffic) -> ::judge::traffic::Traffic { <::judge::traffic::Traffic>::finish(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic) -> ::std::collections::BTreeMap<&'static str, ::judge::traffic::OutcomeCounts> { <::judge::traffic::Traffic>::by_kind(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic) -> bool { <::judge::traffic::Traffic>::says_nothing(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic) -> u64 { <::judge::traffic::Traffic>::unchecked_reads(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic) -> ::judge::traffic::OutcomeCounts { <::judge::traffic::Traffic>::total(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic) -> Option<::judge::traffic::Served> { <::judge::traffic::Traffic>::served(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic, a1: &[&str]) -> u64 { <::judge::traffic::Traffic>::ok_of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic, a1: ::judge::traffic::Window) -> u64 { <::judge::traffic::Traffic>::ok_during(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic, a1: ::judge::traffic::Window) -> usize { <::judge::traffic::Traffic>::completed_ok_in(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic, a1: ::judge::traffic::Window) -> u64 { <::judge::traffic::Traffic>::longest_gap_ns(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::traffic::Traffic, a1: u64) -> Option<u64> { <::judge::traffic::Traffic>::first_success_invoked_after(a0, a1) } };
const _: () = { fn f() where ::judge::traffic::Traffic: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::traffic::Window) { match it {
    ::judge::traffic::Window { begin_ns: a0, end_ns: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::judge::traffic::Window: ::serde::Serialize + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::Evidence) { match it {
    ::judge::transaction_evidence::Evidence { kind: a0, transactions: a1, keys: a2, mvcc: a3 } => { let _: &::checker::AnomalyKind = a0; let _: &Vec<::judge::transaction_evidence::Involved> = a1; let _: &Vec<::histories::jsonl::Text> = a2; let _: &Vec<::judge::transaction_evidence::Excerpt> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::transaction_evidence::Evidence, a1: &::checker::Counterexample) -> Option<(usize, &'this ::judge::transaction_evidence::Involved)> { <::judge::transaction_evidence::Evidence>::observer(a0, a1) } };
const _: () = { fn f() where ::judge::transaction_evidence::Evidence: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::Excerpt) { match it {
    ::judge::transaction_evidence::Excerpt { key: a0, region: a1, store: a2, saved: a3, rows: a4, missing: a5 } => { let _: &::histories::jsonl::Text = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &usize = a3; let _: &Vec<::judge::transaction_evidence::ExcerptRow> = a4; let _: &Vec<usize> = a5; }
} } };
const _: () = { fn f() where ::judge::transaction_evidence::Excerpt: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::ExcerptRow) { match it {
    ::judge::transaction_evidence::ExcerptRow { position: a0, record: a1, written_by: a2, newest_at_start: a3, newest_at_for_update: a4 } => { let _: &usize = a0; let _: &::judge::mvcc::Record = a1; let _: &Option<usize> = a2; let _: &Vec<usize> = a3; let _: &Vec<usize> = a4; }
} } };
const _: () = { fn f() where ::judge::transaction_evidence::ExcerptRow: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::Involved) { match it {
    ::judge::transaction_evidence::Involved { event: a0, client: a1, mode: a2, outcome: a3, invoke_ns: a4, finish_ns: a5, start_ts: a6, for_update_ts: a7, commit_ts: a8, served_by: a9, .. } => { let _: &u64 = a0; let _: &i64 = a1; let _: &::histories::Mode = a2; let _: &::judge::transaction_evidence::TransactionOutcome = a3; let _: &u64 = a4; let _: &Option<u64> = a5; let _: &Option<::judge::mvcc::Ts> = a6; let _: &Option<::judge::mvcc::Ts> = a7; let _: &Option<::judge::mvcc::Ts> = a8; let _: &::std::collections::BTreeSet<::judge::transaction_evidence::ServedBy> = a9; }
} } };
const _: () = { fn f() where ::judge::transaction_evidence::Involved: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::ServedBy) { match it {
    ::judge::transaction_evidence::ServedBy { region: a0, store: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::judge::transaction_evidence::ServedBy: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transaction_evidence::TransactionOutcome) { match it {
    ::judge::transaction_evidence::TransactionOutcome::Ok {  } => {  }
    ::judge::transaction_evidence::TransactionOutcome::Fail {  } => {  }
    ::judge::transaction_evidence::TransactionOutcome::Info {  } => {  }
} } };
const _: () = { fn f() where ::judge::transaction_evidence::TransactionOutcome: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transactions::PromiseFinder) { match it {
    ::judge::transactions::PromiseFinder { .. } => {  }
} } };
const _: () = { fn f(a0: &::histories::Header) -> Option<::judge::transactions::PromiseFinder> { <::judge::transactions::PromiseFinder>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::transactions::PromiseFinder, a1: ::histories::EventRef<'_>) { <::judge::transactions::PromiseFinder>::observe(a0, a1) } };
const _: () = { fn f(a0: ::judge::transactions::PromiseFinder) -> ::judge::transactions::TransactionsSeen { <::judge::transactions::PromiseFinder>::finish(a0) } };
const _: () = { fn f() where ::judge::transactions::PromiseFinder: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::judge::transactions::TransactionsSeen) { match it {
    ::judge::transactions::TransactionsSeen { writers: a0, readers: a1, keys: a2, unread: a3, promise: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Option<::judge::transactions::WorkloadPromise> = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::transactions::TransactionsSeen) -> Option<String> { <::judge::transactions::TransactionsSeen>::broken(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::transactions::TransactionsSeen) -> Vec<String> { <::judge::transactions::TransactionsSeen>::vacuous(a0) } };
const _: () = { fn f() where ::judge::transactions::TransactionsSeen: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::transactions::WorkloadPromise) { match it {
    ::judge::transactions::WorkloadPromise { workload: a0, looks: a1, broken: a2, said: a3 } => { let _: &String = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &String = a3; }
} } };
const _: () = { fn f() where ::judge::transactions::WorkloadPromise: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::versions::TestedVersion) { match it {
    ::judge::versions::TestedVersion { component: a0, version: a1, commit: a2 } => { let _: &String = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::judge::versions::TestedVersion: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::parts::kept::Kept) { match it {
    ::judge::parts::kept::Kept { parts: a0, verdict: a1 } => { let _: &Vec<::std::path::PathBuf> = a0; let _: &Option<::judge::Judgement> = a1; }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::judge::parts::kept::Kept> { <::judge::parts::kept::Kept>::of(a0) } };
const _: () = { fn f() where ::judge::parts::kept::Kept: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::run_directory::RunDirectory> { ::judge::parts::kept::open(a0) } };

// liveness
const _: () = { fn f(it: &::liveness::Bound) { match it {
    ::liveness::Bound { ms: a0, derivation: a1, .. } => { let _: &u64 = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::liveness::Bound: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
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
    _ => {  }
} } };
const _: () = { fn f(a0: ::liveness::Check) -> &'static str { <::liveness::Check>::name(a0) } };
const _: () = { fn f() where ::liveness::Check: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Checker) { match it {
    ::liveness::Checker { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::Checker, a1: ::histories::EventRef<'_>) -> ::std::result::Result<(), String> { <::liveness::Checker>::observe(a0, a1) } };
const _: () = { fn f(a0: ::liveness::Checker) -> Option<::liveness::Liveness> { <::liveness::Checker>::finish(a0) } };
const _: () = { fn f() where ::liveness::Checker: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Conditions) { match it {
    ::liveness::Conditions { stall_ms: a0, cpu_percent: a1, io_percent: a2, slow_controls: a3, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &::std::collections::BTreeMap<u64, Vec<(u64, u64)>> = a3; }
} } };
const _: () = { fn f() { let _: &u64 = &<::liveness::Conditions>::CONTROL_MS_MAX; } };
const _: () = { fn f() where ::liveness::Conditions: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Degraded) { match it {
    ::liveness::Degraded { begin_ns: a0, end_ns: a1, .. } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::liveness::Degraded: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::FaultTimes) { match it {
    ::liveness::FaultTimes { fault: a0, name: a1, begin_ns: a2, failover_ms: a3, recovery_ms: a4, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &u64 = a2; let _: &Option<u64> = a3; let _: &Option<u64> = a4; }
} } };
const _: () = { fn f() where ::liveness::FaultTimes: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Liveness) { match it {
    ::liveness::Liveness { timing: a0, failover_bound: a1, recovery_bound: a2, faults: a3, served_regions: a4, passed: a5, violations: a6, no_failover: a7, is_vacuous: a8, .. } => { let _: &::liveness::Timing = a0; let _: &::liveness::Bound = a1; let _: &::liveness::Bound = a2; let _: &Vec<::liveness::FaultTimes> = a3; let _: &u64 = a4; let _: &Vec<(::liveness::Check, u64)> = a5; let _: &Vec<::liveness::Violation> = a6; let _: &Option<String> = a7; let _: &bool = a8; }
} } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Liveness) -> Option<::liveness::Spread> { <::liveness::Liveness>::failover(a0) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Liveness) -> Option<::liveness::Spread> { <::liveness::Liveness>::recovery(a0) } };
const _: () = { fn f() where ::liveness::Liveness: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Observation) { match it {
    ::liveness::Observation::Setup { 0: a0 } => { let _: &::liveness::Setup = a0; }
    ::liveness::Observation::Outage { 0: a0 } => { let _: &Box<::liveness::Outage> = a0; }
    ::liveness::Observation::Degraded { 0: a0 } => { let _: &::liveness::Degraded = a0; }
    ::liveness::Observation::Wait { 0: a0 } => { let _: &::liveness::Wait = a0; }
    ::liveness::Observation::Served { 0: a0 } => { let _: &u64 = a0; }
    _ => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Observation) -> [::histories::What; 2] { <::liveness::Observation>::events(a0) } };
const _: () = { fn f() where ::liveness::Observation: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Outage) { match it {
    ::liveness::Outage { region: a0, begin_ns: a1, end_ns: a2, leader_before: a3, leader_after: a4, leaders: a5, voters: a6, pending: a7, is_merging: a8, responses: a9, pd: a10, conditions: a11, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Option<u64> = a3; let _: &Option<u64> = a4; let _: &::std::collections::BTreeSet<u64> = a5; let _: &::std::collections::BTreeSet<::std::collections::BTreeSet<u64>> = a6; let _: &::std::collections::BTreeSet<u64> = a7; let _: &bool = a8; let _: &::std::collections::BTreeMap<u64, String> = a9; let _: &String = a10; let _: &::liveness::Conditions = a11; }
} } };
const _: () = { fn f() where ::liveness::Outage: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Setup) { match it {
    ::liveness::Setup { timing: a0, failover_max_ms: a1, chose_lengths: a2, .. } => { let _: &::liveness::Timing = a0; let _: &Option<u64> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f(a0: ::liveness::Timing) -> ::liveness::Setup { <::liveness::Setup>::new(a0) } };
const _: () = { fn f() where ::liveness::Setup: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Spread) { match it {
    ::liveness::Spread { count: a0, median_ms: a1, worst_ms: a2, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = u64>) -> Option<::liveness::Spread> { <::liveness::Spread>::of(a0) } };
const _: () = { fn f() where ::liveness::Spread: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Timing) { match it {
    ::liveness::Timing { election_min_ms: a0, election_max_ms: a1, lease_ms: a2, wake_ms: a3, region_heartbeat_ms: a4, store_heartbeat_ms: a5, advance_ts_ms: a6, peer_down_ms: a7, store_down_ms: a8, pd_lease_ms: a9, is_assumed: a10, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &bool = a10; }
} } };
const _: () = { fn f(a0: &[::serde_json::Value], a1: &::serde_json::Value) -> ::liveness::Timing { <::liveness::Timing>::read(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Timing) -> String { <::liveness::Timing>::describe(a0) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Timing) -> u64 { <::liveness::Timing>::outlasts_election_ms(a0) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Timing, a1: ::liveness::Check, a2: bool) -> ::liveness::Bound { <::liveness::Timing>::bound(a0, a1, a2) } };
const _: () = { fn f() where ::liveness::Timing: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Violation) { match it {
    ::liveness::Violation { check: a0, region: a1, begin_ns: a2, length_ms: a3, sentence: a4, bound: a5, faults: a6, reports: a7, doubt: a8, .. } => { let _: &::liveness::Check = a0; let _: &Option<u64> = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &String = a4; let _: &::liveness::Bound = a5; let _: &Vec<String> = a6; let _: &Vec<String> = a7; let _: &Option<String> = a8; }
} } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Violation) -> String { <::liveness::Violation>::describe(a0) } };
const _: () = { fn f() where ::liveness::Violation: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Wait) { match it {
    ::liveness::Wait { check: a0, waited_ms: a1, missing: a2, stalled_ms: a3, conditions: a4, .. } => { let _: &::liveness::Check = a0; let _: &u64 = a1; let _: &Option<String> = a2; let _: &u64 = a3; let _: &::liveness::Conditions = a4; }
} } };
const _: () = { fn f(a0: ::liveness::Check) -> ::liveness::Wait { <::liveness::Wait>::new(a0) } };
const _: () = { fn f() where ::liveness::Wait: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: u64) -> String { ::liveness::seconds(a0) } };

// nemesis
const _: () = { fn f(it: &::nemesis::Action) { match it {
    ::nemesis::Action::Pause { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::Kill { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::TransferLeader {  } => {  }
    ::nemesis::Action::MoveReplica {  } => {  }
    ::nemesis::Action::MaxReplicas { to: a0 } => { let _: &u32 = a0; }
    ::nemesis::Action::Split {  } => {  }
    ::nemesis::Action::Merge {  } => {  }
    ::nemesis::Action::MergeLagging {  } => {  }
    ::nemesis::Action::MergeRollback { election_wait_ms_max: a0 } => { let _: &u64 = a0; }
    ::nemesis::Action::PauseOverlap { election_wait_ms_max: a0, serve_ms: a1, length_ms: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
    ::nemesis::Action::KillFollowers { alone_ms: a0, election_wait_ms_max: a1, length_ms: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
    ::nemesis::Action::KillLeaderLast { alone_ms: a0, length_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::nemesis::Action::Partition { shape: a0, length_ms: a1 } => { let _: &::nemesis::Shape = a0; let _: &u64 = a1; }
    ::nemesis::Action::DelayMessages { delay_ms_max: a0, length_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::nemesis::Action::LoseMessages { lost_per_mille: a0, twice_per_mille: a1, late_per_mille: a2, late_ms_max: a3, length_ms: a4 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u64 = a3; let _: &u64 = a4; }
    ::nemesis::Action::SlowNetwork { kib_per_s: a0, length_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::nemesis::Action::SlowDisk { whom: a0, times: a1, length_ms: a2 } => { let _: &Option<::nemesis::Whom> = a0; let _: &u64 = a1; let _: &u64 = a2; }
    ::nemesis::Action::DiskError { whom: a0, operation: a1, once: a2, length_ms: a3 } => { let _: &::nemesis::Whom = a0; let _: &::nemesis::FailingOperation = a1; let _: &bool = a2; let _: &u64 = a3; }
    ::nemesis::Action::PowerFailure { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::HungDisk { whom: a0, length_ms: a1 } => { let _: &Option<::nemesis::Whom> = a0; let _: &u64 = a1; }
    ::nemesis::Action::DiskFull { whom: a0, almost: a1, length_ms: a2 } => { let _: &::nemesis::Whom = a0; let _: &bool = a1; let _: &u64 = a2; }
    ::nemesis::Action::FlipBit { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::ClockSkew { whom: a0, drift_ppm: a1, wall_offset_ms: a2, length_ms: a3 } => { let _: &::nemesis::Whom = a0; let _: &i32 = a1; let _: &i64 = a2; let _: &u64 = a3; }
    ::nemesis::Action::ClockJump { whom: a0, wall_offset_ms: a1, length_ms: a2 } => { let _: &Option<::nemesis::Whom> = a0; let _: &i64 = a1; let _: &u64 = a2; }
    ::nemesis::Action::Freeze { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::CpuPressure { whom: a0, percent: a1, length_ms: a2 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; let _: &u64 = a2; }
    ::nemesis::Action::MemoryPressure { whom: a0, length_ms: a1 } => { let _: &::nemesis::Whom = a0; let _: &u64 = a1; }
    ::nemesis::Action::PausePd { leader: a0, length_ms: a1 } => { let _: &bool = a0; let _: &u64 = a1; }
    ::nemesis::Action::KillPd { leader: a0, length_ms: a1 } => { let _: &bool = a0; let _: &u64 = a1; }
    ::nemesis::Action::TransferPdLeader {  } => {  }
    ::nemesis::Action::AbandonTransactions { length_ms: a0 } => { let _: &u64 = a0; }
    ::nemesis::Action::Failpoint { point: a0, whom: a1, delay_ms: a2, length_ms: a3 } => { let _: &::nemesis::Failpoint = a0; let _: &::nemesis::Whom = a1; let _: &Option<u64> = a2; let _: &u64 = a3; }
    ::nemesis::Action::Operate { operation: a0, length_ms: a1 } => { let _: &::nemesis::Operation = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f(a0: ::nemesis::Action) -> u64 { <::nemesis::Action>::expected_ms(a0) } };
const _: () = { fn f(a0: ::nemesis::Action, a1: u64) -> ::nemesis::Action { <::nemesis::Action>::no_longer_than(a0, a1) } };
const _: () = { fn f() where ::nemesis::Action: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::BendableClocks) { match it {
    ::nemesis::BendableClocks::None {  } => {  }
    ::nemesis::BendableClocks::WallClocksOfStores {  } => {  }
    ::nemesis::BendableClocks::All {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::BendableClocks: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Capabilities) { match it {
    ::nemesis::Capabilities { pause: a0, kill: a1, schedule: a2, max_replicas: a3, pd: a4, network: a5, clocks: a6, disks: a7, processor: a8, groups: a9, simulated: a10 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &::nemesis::BendableClocks = a6; let _: &bool = a7; let _: &bool = a8; let _: &bool = a9; let _: &bool = a10; }
} } };
const _: () = { fn f() where ::nemesis::Capabilities: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Capability) { match it {
    ::nemesis::Capability::Pause {  } => {  }
    ::nemesis::Capability::Kill {  } => {  }
    ::nemesis::Capability::Operators {  } => {  }
    ::nemesis::Capability::MaxReplicas {  } => {  }
    ::nemesis::Capability::PdProcess {  } => {  }
    ::nemesis::Capability::PdLeadership {  } => {  }
    ::nemesis::Capability::Network {  } => {  }
    ::nemesis::Capability::Delays {  } => {  }
    ::nemesis::Capability::Clocks {  } => {  }
    ::nemesis::Capability::Fuse {  } => {  }
    ::nemesis::Capability::SlowDisks {  } => {  }
    ::nemesis::Capability::FullDisks {  } => {  }
    ::nemesis::Capability::Cpu {  } => {  }
    ::nemesis::Capability::Freezer {  } => {  }
    ::nemesis::Capability::Memory {  } => {  }
    ::nemesis::Capability::ClientProxy {  } => {  }
    ::nemesis::Capability::DirectTransactions {  } => {  }
    ::nemesis::Capability::Binaries {  } => {  }
    ::nemesis::Capability::Failpoints {  } => {  }
    ::nemesis::Capability::SecondBinary {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::nemesis::Capability: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::ClockError) { match it {
    ::nemesis::ClockError { drift_ppm: a0, wall_offset_ms: a1 } => { let _: &i32 = a0; let _: &i64 = a1; }
} } };
const _: () = { fn f<'a>(a0: ::histories::fault::field::NetworkPlace, a1: impl ::std::iter::Iterator<Item = &'a ::nemesis::Disturbance>) -> ::nemesis::ClockError { <::nemesis::ClockError>::of(a0, a1) } };
const _: () = { fn f() where ::nemesis::ClockError: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Confirmation) { match it {
    ::nemesis::Confirmation::ProcessState {  } => {  }
    ::nemesis::Confirmation::ChangeAtPd {  } => {  }
    ::nemesis::Confirmation::Merge {  } => {  }
    ::nemesis::Confirmation::Failpoint {  } => {  }
    ::nemesis::Confirmation::Measured { 0: a0 } => { let _: &&'static str = a0; }
} } };
const _: () = { fn f(a0: ::nemesis::Confirmation) -> &'static str { <::nemesis::Confirmation>::description(a0) } };
const _: () = { fn f() where ::nemesis::Confirmation: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::DiskErrors) { match it {
    ::nemesis::DiskErrors { operation: a0, once: a1 } => { let _: &::nemesis::FailingOperation = a0; let _: &bool = a1; }
} } };
const _: () = { fn f(a0: ::nemesis::DiskErrors, a1: u64) -> Option<String> { <::nemesis::DiskErrors>::describe(a0, a1) } };
const _: () = { fn f() where ::nemesis::DiskErrors: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::DisksToHurt) { match it {
    ::nemesis::DisksToHurt::Untouched {  } => {  }
    ::nemesis::DisksToHurt::Slow {  } => {  }
    ::nemesis::DisksToHurt::Full {  } => {  }
    ::nemesis::DisksToHurt::All {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::DisksToHurt: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Disturbance) { match it {
    ::nemesis::Disturbance::Cut { 0: a0 } => { let _: &Vec<(::histories::fault::field::NetworkPlace, ::histories::fault::field::NetworkPlace)> = a0; }
    ::nemesis::Disturbance::Delay { ms_max: a0 } => { let _: &u64 = a0; }
    ::nemesis::Disturbance::Lose { lost_per_mille: a0, twice_per_mille: a1, late_per_mille: a2, late_ms_max: a3 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u64 = a3; }
    ::nemesis::Disturbance::SlowNetwork { kib_per_s: a0 } => { let _: &u64 = a0; }
    ::nemesis::Disturbance::SlowDisk { place: a0, times: a1 } => { let _: &::histories::fault::field::NetworkPlace = a0; let _: &u64 = a1; }
    ::nemesis::Disturbance::HungDisk { place: a0 } => { let _: &::histories::fault::field::NetworkPlace = a0; }
    ::nemesis::Disturbance::DiskFull { store: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::Disturbance::DiskAlmostFull { store: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::Disturbance::FlippedBit { store: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::Disturbance::Clock { store: a0, only_wall: a1, drift_ppm: a2, wall_offset_ms: a3 } => { let _: &::nemesis::StoreId = a0; let _: &bool = a1; let _: &i32 = a2; let _: &i64 = a3; }
    ::nemesis::Disturbance::WallClock { place: a0, offset_ms: a1 } => { let _: &::histories::fault::field::NetworkPlace = a0; let _: &i64 = a1; }
    ::nemesis::Disturbance::Frozen { store: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::Disturbance::CpuPressure { store: a0, percent: a1 } => { let _: &::nemesis::StoreId = a0; let _: &u64 = a1; }
    ::nemesis::Disturbance::MemoryPressure { store: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::Disturbance::PdPaused { 0: a0 } => { let _: &::histories::fault::field::NetworkPlace = a0; }
    ::nemesis::Disturbance::PdKilled { 0: a0 } => { let _: &::histories::fault::field::NetworkPlace = a0; }
    ::nemesis::Disturbance::AbandonTransactions {  } => {  }
    ::nemesis::Disturbance::Failpoint { store: a0, point: a1, delay_ms: a2 } => { let _: &::nemesis::StoreId = a0; let _: &::nemesis::Failpoint = a1; let _: &Option<u64> = a2; }
    ::nemesis::Disturbance::Operation { operation: a0, store: a1 } => { let _: &::nemesis::Operation = a0; let _: &Option<::nemesis::StoreId> = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Disturbance) -> (::histories::FaultStep, ::histories::FaultStep) { <::nemesis::Disturbance>::steps(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Disturbance) -> Option<::histories::fault::field::NetworkPlace> { <::nemesis::Disturbance>::clock_of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Disturbance) -> bool { <::nemesis::Disturbance>::hurts_pd(a0) } };
const _: () = { fn f() where ::nemesis::Disturbance: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &usize = &::nemesis::FAULTS_MAX; } };
const _: () = { fn f(it: &::nemesis::FailingOperation) { match it {
    ::nemesis::FailingOperation::Read {  } => {  }
    ::nemesis::FailingOperation::Write {  } => {  }
    ::nemesis::FailingOperation::Sync {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::FailingOperation: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Failpoint) { match it {
    ::nemesis::Failpoint { .. } => {  }
} } };
const _: () = { fn f() { let _: &&[::nemesis::Failpoint] = &<::nemesis::Failpoint>::ALL; } };
const _: () = { fn f(a0: ::nemesis::Failpoint) -> &'static str { <::nemesis::Failpoint>::name(a0) } };
const _: () = { fn f(a0: ::nemesis::Failpoint) -> bool { <::nemesis::Failpoint>::is_hot(a0) } };
const _: () = { fn f() where ::nemesis::Failpoint: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::convert::TryFrom<String> + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::nemesis::Failpoint> {} };
const _: () = { fn f(it: &::nemesis::FailureDomain) { match it {
    ::nemesis::FailureDomain { name: a0, stores: a1, pd: a2, .. } => { let _: &String = a0; let _: &Vec<::nemesis::StoreId> = a1; let _: &Option<::histories::fault::field::NetworkPlace> = a2; }
} } };
const _: () = { fn f(a0: String, a1: Vec<::nemesis::StoreId>, a2: Option<::histories::fault::field::NetworkPlace>) -> ::nemesis::FailureDomain { <::nemesis::FailureDomain>::new(a0, a1, a2) } };
const _: () = { fn f() where ::nemesis::FailureDomain: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Family) { match it {
    ::nemesis::Family::Process {  } => {  }
    ::nemesis::Family::Region {  } => {  }
    ::nemesis::Family::Network {  } => {  }
    ::nemesis::Family::Disk {  } => {  }
    ::nemesis::Family::Clock {  } => {  }
    ::nemesis::Family::Pd {  } => {  }
    ::nemesis::Family::Client {  } => {  }
    ::nemesis::Family::Operation {  } => {  }
} } };
const _: () = { fn f(a0: ::nemesis::Family) -> &'static str { <::nemesis::Family>::name(a0) } };
const _: () = { fn f() where ::nemesis::Family: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::FaultKind) { match it {
    ::nemesis::FaultKind::PauseOne {  } => {  }
    ::nemesis::FaultKind::PauseTwo {  } => {  }
    ::nemesis::FaultKind::PauseTwoAny {  } => {  }
    ::nemesis::FaultKind::PauseLeader {  } => {  }
    ::nemesis::FaultKind::KillOne {  } => {  }
    ::nemesis::FaultKind::KillTwo {  } => {  }
    ::nemesis::FaultKind::KillAll {  } => {  }
    ::nemesis::FaultKind::TransferLeader {  } => {  }
    ::nemesis::FaultKind::Replicas {  } => {  }
    ::nemesis::FaultKind::MoveReplica {  } => {  }
    ::nemesis::FaultKind::Split {  } => {  }
    ::nemesis::FaultKind::PauseOverlap {  } => {  }
    ::nemesis::FaultKind::KillLeaderLast {  } => {  }
    ::nemesis::FaultKind::KillFollowers {  } => {  }
    ::nemesis::FaultKind::PartitionOne {  } => {  }
    ::nemesis::FaultKind::PartitionLeader {  } => {  }
    ::nemesis::FaultKind::PartitionHalves {  } => {  }
    ::nemesis::FaultKind::PartitionRing {  } => {  }
    ::nemesis::FaultKind::PartitionBridge {  } => {  }
    ::nemesis::FaultKind::PartitionOneWay {  } => {  }
    ::nemesis::FaultKind::DelayMessages {  } => {  }
    ::nemesis::FaultKind::LoseMessages {  } => {  }
    ::nemesis::FaultKind::SlowDisk {  } => {  }
    ::nemesis::FaultKind::DiskError {  } => {  }
    ::nemesis::FaultKind::ClockSkew {  } => {  }
    ::nemesis::FaultKind::PausePd {  } => {  }
    ::nemesis::FaultKind::KillPd {  } => {  }
    ::nemesis::FaultKind::PartitionPd {  } => {  }
    ::nemesis::FaultKind::SlowNetwork {  } => {  }
    ::nemesis::FaultKind::ClockJump {  } => {  }
    ::nemesis::FaultKind::PowerFailure {  } => {  }
    ::nemesis::FaultKind::HungDisk {  } => {  }
    ::nemesis::FaultKind::DiskFull {  } => {  }
    ::nemesis::FaultKind::Merge {  } => {  }
    ::nemesis::FaultKind::MergeLagging {  } => {  }
    ::nemesis::FaultKind::MergeRollback {  } => {  }
    ::nemesis::FaultKind::PartitionClient {  } => {  }
    ::nemesis::FaultKind::Freeze {  } => {  }
    ::nemesis::FaultKind::CpuPressure {  } => {  }
    ::nemesis::FaultKind::MemoryPressure {  } => {  }
    ::nemesis::FaultKind::PausePdLeader {  } => {  }
    ::nemesis::FaultKind::KillPdLeader {  } => {  }
    ::nemesis::FaultKind::PartitionPdLeader {  } => {  }
    ::nemesis::FaultKind::TransferPdLeader {  } => {  }
    ::nemesis::FaultKind::AbandonTransaction {  } => {  }
    ::nemesis::FaultKind::SlowPdDisk {  } => {  }
    ::nemesis::FaultKind::HungPdDisk {  } => {  }
    ::nemesis::FaultKind::FlipBit {  } => {  }
    ::nemesis::FaultKind::Failpoint {  } => {  }
    ::nemesis::FaultKind::RollingRestart {  } => {  }
    ::nemesis::FaultKind::Compact {  } => {  }
    ::nemesis::FaultKind::AddStore {  } => {  }
    ::nemesis::FaultKind::DecommissionStore {  } => {  }
    ::nemesis::FaultKind::ReplaceStore {  } => {  }
    ::nemesis::FaultKind::RollingUpgrade {  } => {  }
} } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::needs_simulation(a0) } };
const _: () = { fn f() { let _: &[::nemesis::FaultKind; _] = &<::nemesis::FaultKind>::ALL; } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> &'static ::nemesis::FaultSpec { <::nemesis::FaultKind>::spec(a0) } };
const _: () = { fn f(a0: &str) -> Option<::nemesis::FaultKind> { <::nemesis::FaultKind>::named(a0) } };
const _: () = { fn f() -> Vec<::nemesis::FaultKind> { <::nemesis::FaultKind>::by_family() } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> &'static str { <::nemesis::FaultKind>::name(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> &'static str { <::nemesis::FaultKind>::effect(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> Option<String> { <::nemesis::FaultKind>::needs(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind, a1: ::nemesis::Capability) -> bool { <::nemesis::FaultKind>::requires(a0, a1) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::kills(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::hurts_timestamps(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::needs_pds(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::hurts_clocks(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::hurts_disks(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::needs_groups(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::hurts_network(a0) } };
const _: () = { fn f(a0: ::nemesis::FaultKind) -> bool { <::nemesis::FaultKind>::is_choreography(a0) } };
const _: () = { fn f() where ::nemesis::FaultKind: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::FaultRecord) { match it {
    ::nemesis::FaultRecord { fault: a0, name: a1, begun_ns: a2, ended_ns: a3, hurt: a4, regions: a5, majority_left: a6, effects: a7, cut_short: a8, error: a9 } => { let _: &usize = a0; let _: &&'static str = a1; let _: &Option<u64> = a2; let _: &Option<u64> = a3; let _: &Vec<::nemesis::Hurt> = a4; let _: &Vec<::histories::fault::field::RegionChange> = a5; let _: &bool = a6; let _: &Vec<String> = a7; let _: &bool = a8; let _: &Option<String> = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultRecord) -> String { <::nemesis::FaultRecord>::effect_in_words(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultRecord) -> bool { <::nemesis::FaultRecord>::confirmed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultRecord) -> String { <::nemesis::FaultRecord>::describe_effect(a0) } };
const _: () = { fn f() where ::nemesis::FaultRecord: ::serde::Serialize + ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::FaultSpec) { match it {
    ::nemesis::FaultSpec { name: a0, description: a1, family: a2, requires: a3, topology: a4, voters_lost: a5, victims: a6, search: a7, confirmed_by: a8, .. } => { let _: &&'static str = a0; let _: &&'static str = a1; let _: &::nemesis::Family = a2; let _: &&'static [::nemesis::Capability] = a3; let _: &::nemesis::Topology = a4; let _: &::nemesis::VotersLost = a5; let _: &::nemesis::Victims = a6; let _: &::nemesis::Search = a7; let _: &::nemesis::Confirmation = a8; }
} } };
const _: () = { fn f() where ::nemesis::FaultSpec: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Faults) { match it {
    ::nemesis::Faults { kinds: a0, overlap: a1 } => { let _: &Vec<::nemesis::FaultKind> = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Faults>::LOSE_STORE; } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Faults>::KILL_HOST; } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Faults>::KILL_ZONE; } };
const _: () = { fn f() { let _: &[&str; _] = &<::nemesis::Faults>::DOMAINS; } };
const _: () = { fn f(a0: &str) -> String { <::nemesis::Faults>::exclusion(a0) } };
const _: () = { fn f(a0: &str) -> Option<&str> { <::nemesis::Faults>::excluded(a0) } };
const _: () = { fn f() -> Vec<&'static str> { <::nemesis::Faults>::known_names() } };
const _: () = { fn f<S: ::std::convert::AsRef<str>>(a0: &[S]) -> ::std::result::Result<::nemesis::Faults, ::nemesis::FaultsError> { <::nemesis::Faults>::parse::<S>(a0) } };
const _: () = { fn f(a0: ::nemesis::Faults, a1: &::nemesis::Possible) -> ::std::result::Result<::nemesis::Faults, ::nemesis::FaultsError> { <::nemesis::Faults>::fit(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Faults) -> bool { <::nemesis::Faults>::raises_replicas_first(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Faults, a1: &::nemesis::Possible) -> Vec<String> { <::nemesis::Faults>::warnings(a0, a1) } };
const _: () = { fn f() where ::nemesis::Faults: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::FaultsError) { match it {
    ::nemesis::FaultsError::Unknown { 0: a0 } => { let _: &String = a0; }
    ::nemesis::FaultsError::TooSmall { name: a0, needs: a1, there: a2, instead: a3 } => { let _: &&'static str = a0; let _: &String = a1; let _: &u32 = a2; let _: &&'static str = a3; }
    ::nemesis::FaultsError::Unsupported { name: a0, what: a1 } => { let _: &&'static str = a0; let _: &&'static str = a1; }
} } };
const _: () = { fn f() where ::nemesis::FaultsError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::HealReport) { match it {
    ::nemesis::HealReport { tester_lives: a0, resumed: a1, failed: a2, doubtful: a3, malformed: a4, torn_tail: a5 } => { let _: &Option<::nemesis::ProcessIdentity> = a0; let _: &Vec<::nemesis::ProcessIdentity> = a1; let _: &Vec<(::nemesis::ProcessIdentity, String)> = a2; let _: &Vec<(::nemesis::ProcessIdentity, String)> = a3; let _: &Vec<String> = a4; let _: &bool = a5; }
} } };
const _: () = { fn f() where ::nemesis::HealReport: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Hurt) { match it {
    ::nemesis::Hurt { store: a0, address: a1, pid: a2, role: a3, state: a4 } => { let _: &::nemesis::StoreId = a0; let _: &String = a1; let _: &Option<u32> = a2; let _: &::histories::fault::field::StoreRole = a3; let _: &Option<::nemesis::ProcessState> = a4; }
} } };
const _: () = { fn f() where ::nemesis::Hurt: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::JournalError) { match it {
    ::nemesis::JournalError::Io { path: a0, source: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::nemesis::JournalError::NoProc {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::JournalError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Send + Sync {} };
const _: () = { fn f() where ::nemesis::PauseError: From<::nemesis::JournalError> {} };
const _: () = { fn f(it: &::nemesis::Layer) { match it {
    ::nemesis::Layer::Change {  } => {  }
    ::nemesis::Layer::Outage {  } => {  }
    ::nemesis::Layer::Ambient {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::Layer: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Machine) { match it {
    ::nemesis::Machine { boot_id: a0, machine_id: a1, pid_namespace: a2 } => { let _: &String = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f() -> ::nemesis::Machine { <::nemesis::Machine>::this() } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Machine) -> ::nemesis::Whereabouts { <::nemesis::Machine>::whereabouts(a0) } };
const _: () = { fn f() where ::nemesis::Machine: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::NemesisReport) { match it {
    ::nemesis::NemesisReport { records: a0, unhealed: a1 } => { let _: &Vec<::nemesis::FaultRecord> = a0; let _: &Vec<String> = a1; }
} } };
const _: () = { fn f() where ::nemesis::NemesisReport: ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { use ::nemesis::NetworkPlace; };
const _: () = { struct User<T>(T); impl<T> ::nemesis::Observer for User<T> where Self: Send + Sync {
    fn record(self: &Self, _: ::histories::What) -> u64 { loop {} }
    fn acknowledged_writes(self: &Self) -> u64 { loop {} }
    fn waiting_writes(self: &Self, _: ::std::time::Duration) -> u64 { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::Observer for User<T> where Self: Send + Sync {
    fn record(self: &Self, _: ::histories::What) -> u64 { loop {} }
    fn acknowledged_writes(self: &Self) -> u64 { loop {} }
    fn successes(self: &Self) -> Option<u64> { loop {} }
    fn waiting_writes(self: &Self, _: ::std::time::Duration) -> u64 { loop {} }
    fn in_force(self: &Self, _: &[&'static str]) { loop {} }
} };
const _: () = { fn f(it: &::nemesis::Operation) { match it {
    ::nemesis::Operation::Restart {  } => {  }
    ::nemesis::Operation::Compact {  } => {  }
    ::nemesis::Operation::Add {  } => {  }
    ::nemesis::Operation::Decommission {  } => {  }
    ::nemesis::Operation::Replace {  } => {  }
    ::nemesis::Operation::Upgrade {  } => {  }
} } };
const _: () = { fn f(a0: ::nemesis::Operation) -> &'static str { <::nemesis::Operation>::name(a0) } };
const _: () = { fn f(a0: ::nemesis::Operation) -> bool { <::nemesis::Operation>::is_lasting(a0) } };
const _: () = { fn f() where ::nemesis::Operation: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::PauseError) { match it {
    ::nemesis::PauseError::Journal { 0: a0 } => { let _: &::nemesis::JournalError = a0; }
    ::nemesis::PauseError::Closed {  } => {  }
    ::nemesis::PauseError::Refused { process: a0, reason: a1 } => { let _: &::nemesis::ProcessIdentity = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::nemesis::PauseError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::nemesis::JournalError> + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::PausedProcesses) { match it {
    ::nemesis::PausedProcesses { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::nemesis::PausedProcesses, ::nemesis::JournalError> { <::nemesis::PausedProcesses>::create(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::PausedProcesses, a1: &[::nemesis::ProcessIdentity]) -> ::std::result::Result<Vec<::nemesis::Signalled>, ::nemesis::PauseError> { <::nemesis::PausedProcesses>::pause(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::PausedProcesses, a1: &[::nemesis::ProcessIdentity]) -> ::std::result::Result<Vec<::nemesis::Signalled>, ::nemesis::PauseError> { <::nemesis::PausedProcesses>::resume(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::PausedProcesses, a1: &::nemesis::ProcessIdentity, a2: bool) -> bool { <::nemesis::PausedProcesses>::slice(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::PausedProcesses) -> Vec<::nemesis::ProcessIdentity> { <::nemesis::PausedProcesses>::resume_all(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::PausedProcesses) -> Vec<::nemesis::ProcessIdentity> { <::nemesis::PausedProcesses>::paused(a0) } };
const _: () = { fn f() where ::nemesis::PausedProcesses: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Pds) { match it {
    ::nemesis::Pds { count: a0, leader: a1 } => { let _: &u32 = a0; let _: &Option<u32> = a1; }
} } };
const _: () = { fn f() where ::nemesis::Pds: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::nemesis::Pending; };
const _: () = { fn f(it: &::nemesis::Place) -> &::histories::fault::field::NetworkPlace { it } };
const _: () = { fn f(it: &::nemesis::PlannedFault) { match it {
    ::nemesis::PlannedFault { begin_ms: a0, kind: a1, what: a2, overlaps: a3, required: a4, draw: a5 } => { let _: &u64 = a0; let _: &::nemesis::FaultKind = a1; let _: &::nemesis::Action = a2; let _: &bool = a3; let _: &bool = a4; let _: &u32 = a5; }
} } };
const _: () = { fn f() where ::nemesis::PlannedFault: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Possible) { match it {
    ::nemesis::Possible { pause: a0, kill: a1, schedule: a2, max_replicas: a3, pd: a4, network: a5, delays: a6, clocks: a7, disks: a8, processor: a9, freezer: a10, memory: a11, binaries: a12, failpoints: a13, second_binary: a14, stores: a15, replicas: a16, pds: a17 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &::nemesis::BendableClocks = a7; let _: &::nemesis::DisksToHurt = a8; let _: &bool = a9; let _: &bool = a10; let _: &bool = a11; let _: &bool = a12; let _: &bool = a13; let _: &bool = a14; let _: &u32 = a15; let _: &u32 = a16; let _: &u32 = a17; }
} } };
const _: () = { fn f() where ::nemesis::Possible: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::ProcessIdentity) { match it {
    ::nemesis::ProcessIdentity { pid: a0, start_ticks: a1, command: a2, executable: a3, host: a4 } => { let _: &u32 = a0; let _: &u64 = a1; let _: &String = a2; let _: &Option<String> = a3; let _: &Option<Box<::nemesis::RemoteHost>> = a4; }
} } };
const _: () = { fn f(a0: u32) -> Option<::nemesis::ProcessIdentity> { <::nemesis::ProcessIdentity>::of(a0) } };
const _: () = { fn f() -> Option<::nemesis::ProcessIdentity> { <::nemesis::ProcessIdentity>::own() } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity) -> ::nemesis::ProcessState { <::nemesis::ProcessIdentity>::state(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity) -> Option<String> { <::nemesis::ProcessIdentity>::doubt(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity) -> Vec<::nemesis::ProcessIdentity> { <::nemesis::ProcessIdentity>::group(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity) -> Option<u32> { <::nemesis::ProcessIdentity>::owner(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity, a1: ::nix::sys::signal::Signal) -> ::std::result::Result<bool, ::nemesis::SignalError> { <::nemesis::ProcessIdentity>::signal(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::ProcessIdentity, a1: impl ::std::ops::Fn(::nemesis::ProcessState) -> bool, a2: ::std::time::Duration) -> ::nemesis::ProcessState { <::nemesis::ProcessIdentity>::await_state(a0, a1, a2) } };
const _: () = { fn f() where ::nemesis::ProcessIdentity: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::ProcessState) { match it {
    ::nemesis::ProcessState::Running {  } => {  }
    ::nemesis::ProcessState::Paused {  } => {  }
    ::nemesis::ProcessState::Gone {  } => {  }
} } };
const _: () = { fn f() { let _: &::nemesis::ProcessState = &<::nemesis::ProcessState>::Stopped; } };
const _: () = { fn f(a0: ::nemesis::ProcessState) -> &'static str { <::nemesis::ProcessState>::name(a0) } };
const _: () = { fn f() where ::nemesis::ProcessState: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where ::histories::cluster_sample::ProcessWord: From<::nemesis::ProcessState> {} };
const _: () = { fn f(it: &::nemesis::Region) { match it {
    ::nemesis::Region { id: a0, start_key: a1, end_key: a2, version: a3, leader: a4, voters: a5, learners: a6 } => { let _: &::nemesis::RegionId = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; let _: &Option<::nemesis::StoreId> = a4; let _: &Vec<::nemesis::StoreId> = a5; let _: &Vec<::nemesis::StoreId> = a6; }
} } };
const _: () = { fn f() where ::nemesis::Region: ::serde::Serialize + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::nemesis::RegionChange; };
const _: () = { fn f(it: &::nemesis::RegionId) -> &u64 { it } };
const _: () = { fn f(it: &::nemesis::RemoteHost) { match it {
    ::nemesis::RemoteHost { ssh: a0, destination: a1, boot_id: a2 } => { let _: &Vec<String> = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f(a0: &[String], a1: &str) -> ::std::result::Result<::nemesis::RemoteHost, String> { <::nemesis::RemoteHost>::reach(a0, a1) } };
const _: () = { fn f(a0: &[String], a1: &str) -> Option<String> { <::nemesis::RemoteHost>::hostname(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::RemoteHost, a1: u16) -> ::std::result::Result<Vec<::nemesis::ProcessIdentity>, String> { <::nemesis::RemoteHost>::listeners(a0, a1) } };
const _: () = { fn f() where ::nemesis::RemoteHost: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + ::std::hash::Hash + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Requests) { match it {
    ::nemesis::Requests { compare_and_swap: a0, transactions: a1, async_commit: a2, pessimistic_locks: a3 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::nemesis::Requests: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Role) -> &::histories::fault::field::StoreRole { it } };
const _: () = { fn f(it: &::nemesis::ScheduleConfig) { match it {
    ::nemesis::ScheduleConfig { faults: a0, replicas: a1, interval_ms: a2, pause_ms_min: a3, pause_ms_max: a4, drift_ppm_max: a5, all_clocks: a6, requests: a7, duration_ms: a8, seed: a9 } => { let _: &::nemesis::Faults = a0; let _: &u32 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u32 = a5; let _: &bool = a6; let _: &::nemesis::Requests = a7; let _: &u64 = a8; let _: &u64 = a9; }
} } };
const _: () = { fn f() where ::nemesis::ScheduleConfig: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Search) { match it {
    ::nemesis::Search { weight: a0, guided: a1, nightly: a2 } => { let _: &usize = a0; let _: &(::nemesis::Layer, u64) = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::nemesis::Search: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::SeenProcess) { match it {
    ::nemesis::SeenProcess { store: a0, pid: a1, state: a2, signalled: a3 } => { let _: &::nemesis::StoreId = a0; let _: &Option<u32> = a1; let _: &::nemesis::ProcessState = a2; let _: &Option<::std::time::Instant> = a3; }
} } };
const _: () = { fn f() where ::nemesis::SeenProcess: ::serde::Serialize + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Shape) { match it {
    ::nemesis::Shape::One {  } => {  }
    ::nemesis::Shape::Leader {  } => {  }
    ::nemesis::Shape::Halves {  } => {  }
    ::nemesis::Shape::Ring {  } => {  }
    ::nemesis::Shape::Bridge {  } => {  }
    ::nemesis::Shape::OneWay {  } => {  }
    ::nemesis::Shape::Pd {  } => {  }
    ::nemesis::Shape::Client {  } => {  }
    ::nemesis::Shape::PdLeader {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::Shape: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::SharedState) { match it {
    ::nemesis::SharedState { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::sync::Arc<dyn ::nemesis::Target>, a1: ::std::sync::Arc<dyn ::nemesis::Observer>, a2: ::tokio::sync::watch::Receiver<bool>) -> ::nemesis::SharedState { <::nemesis::SharedState>::new(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::SharedState, a1: &[::nemesis::StoreId]) { <::nemesis::SharedState>::note_paused(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::SharedState) -> ::std::collections::BTreeSet<::nemesis::StoreId> { <::nemesis::SharedState>::down(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::SharedState, a1: &[::nemesis::StoreId]) { <::nemesis::SharedState>::give_back(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::SharedState, a1: u32, a2: u32) { <::nemesis::SharedState>::note_replicas(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::SharedState) -> Option<(u32, u32)> { <::nemesis::SharedState>::changed_replicas(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::nemesis::SharedState, a1: &str) -> Vec<String> { <::nemesis::SharedState>::heal(a0, a1).await } };
const _: () = { fn f() where ::nemesis::SharedState: Send + Sync {} };
const _: () = { fn f(it: &::nemesis::SignalError) { match it {
    ::nemesis::SignalError { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::nemesis::SignalError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Signalled) { match it {
    ::nemesis::Signalled { at: a0, state: a1 } => { let _: &::std::time::Instant = a0; let _: &::nemesis::ProcessState = a1; }
} } };
const _: () = { fn f() where ::nemesis::Signalled: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::StepRequest) { match it {
    ::nemesis::StepRequest { at: a0, at_ns: a1 } => { let _: &::tokio::time::Instant = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::StepRequest, a1: ::histories::FaultStep, a2: &::std::result::Result<Vec<::nemesis::SeenProcess>, ::nemesis::TargetError>) -> ::histories::FaultEvent { <::nemesis::StepRequest>::seen(a0, a1, a2) } };
const _: () = { fn f() where ::nemesis::StepRequest: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Store) { match it {
    ::nemesis::Store { id: a0, address: a1, pid: a2 } => { let _: &::nemesis::StoreId = a0; let _: &String = a1; let _: &Option<u32> = a2; }
} } };
const _: () = { fn f() where ::nemesis::Store: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::StoreId) -> &u64 { it } };
const _: () = { use ::nemesis::StoreRole; };
const _: () = { struct User<T>(T); impl<T> ::nemesis::Target for User<T> where Self: Send + Sync {
    fn capabilities(self: &Self) -> ::nemesis::Capabilities { loop {} }
    fn stores(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Store>> { loop {} }
    fn regions(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Region>> { loop {} }
    fn pause(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn resume(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn kill(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn start(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn transfer_leader(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn move_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn max_replicas(self: &Self) -> ::nemesis::Pending<'_, u32> { loop {} }
    fn set_max_replicas(self: &Self, _: u32) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn resume_all_now(self: &Self) { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::Target for User<T> where Self: Send + Sync {
    fn capabilities(self: &Self) -> ::nemesis::Capabilities { loop {} }
    fn stores(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Store>> { loop {} }
    fn regions(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Region>> { loop {} }
    fn pause(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn resume(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn kill(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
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
    fn hits_shared_disk(self: &Self, _: &::nemesis::Disturbance) -> bool { loop {} }
    fn may_operate(self: &Self, _: ::nemesis::Operation, _: Option<::nemesis::StoreId>) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn has_taken_effect(self: &Self, _: usize) -> ::nemesis::Pending<'_, bool> { loop {} }
    fn end_disturbance(self: &Self, _: usize) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
    fn resume_all_now(self: &Self) { loop {} }
} };
const _: () = { fn f(it: &::nemesis::TargetError) { match it {
    ::nemesis::TargetError::Unsupported { 0: a0 } => { let _: &&'static str = a0; }
    ::nemesis::TargetError::NoSuchStore { 0: a0 } => { let _: &::nemesis::StoreId = a0; }
    ::nemesis::TargetError::Failed { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::nemesis::TargetError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Topology) { match it {
    ::nemesis::Topology { stores: a0, replicas: a1, spare_stores: a2, pds: a3 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u32 = a3; }
} } };
const _: () = { fn f(a0: ::nemesis::Topology) -> u32 { <::nemesis::Topology>::stores_beyond_three(a0) } };
const _: () = { fn f() where ::nemesis::Topology: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Victim) { match it {
    ::nemesis::Victim::Leader {  } => {  }
    ::nemesis::Victim::Follower {  } => {  }
    ::nemesis::Victim::Both {  } => {  }
    ::nemesis::Victim::Pd {  } => {  }
    ::nemesis::Victim::Nobody {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::Victim: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Victims) { match it {
    ::nemesis::Victims::ByRole { 0: a0 } => { let _: &&'static [::nemesis::Victim] = a0; }
    ::nemesis::Victims::EachLeader { 0: a0 } => { let _: &&'static [::nemesis::Victim] = a0; }
} } };
const _: () = { fn f(a0: ::nemesis::Victims) -> &'static [::nemesis::Victim] { <::nemesis::Victims>::roles(a0) } };
const _: () = { fn f() where ::nemesis::Victims: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::VotersLost) { match it {
    ::nemesis::VotersLost::None {  } => {  }
    ::nemesis::VotersLost::One {  } => {  }
    ::nemesis::VotersLost::Two {  } => {  }
    ::nemesis::VotersLost::AllButOne {  } => {  }
    ::nemesis::VotersLost::All {  } => {  }
    ::nemesis::VotersLost::AllAndPd {  } => {  }
} } };
const _: () = { fn f(a0: ::nemesis::VotersLost, a1: u32) -> u32 { <::nemesis::VotersLost>::of(a0, a1) } };
const _: () = { fn f() where ::nemesis::VotersLost: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Whereabouts) { match it {
    ::nemesis::Whereabouts::Here {  } => {  }
    ::nemesis::Whereabouts::EarlierBoot {  } => {  }
    ::nemesis::Whereabouts::OtherContainer {  } => {  }
    ::nemesis::Whereabouts::Elsewhere {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::Whereabouts: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Whom) { match it {
    ::nemesis::Whom::Leader {  } => {  }
    ::nemesis::Whom::One {  } => {  }
    ::nemesis::Whom::Two {  } => {  }
    ::nemesis::Whom::TwoFollowers {  } => {  }
    ::nemesis::Whom::All {  } => {  }
} } };
const _: () = { fn f() where ::nemesis::Whom: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: i64) -> String { ::nemesis::clock_off(a0) } };
const _: () = { fn f(a0: i64) -> String { ::nemesis::clock_pace(a0) } };
const _: () = { fn f(a0: &str, a1: &[&'static str]) -> String { ::nemesis::did_you_mean(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: Option<&::nemesis::Machine>) -> ::std::result::Result<::nemesis::HealReport, ::nemesis::JournalError> { ::nemesis::heal(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<Vec<::nemesis::ProcessIdentity>, ::nemesis::JournalError> { ::nemesis::left_paused(a0) } };
const _: () = { fn f(a0: &::nemesis::Region, a1: &::nemesis::Region) -> ::histories::fault::field::RegionChange { ::nemesis::region_change(a0, a1) } };
const _: () = { fn f(a0: &[::nemesis::PlannedFault], a1: ::std::sync::Arc<dyn ::nemesis::Target>, a2: ::std::sync::Arc<dyn ::nemesis::Observer>, a3: ::tokio::sync::watch::Receiver<bool>) -> ::futures::future::BoxFuture<'_, ::nemesis::NemesisReport> { ::nemesis::run(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::nemesis::ScheduleConfig) -> Vec<::nemesis::PlannedFault> { ::nemesis::schedule(a0) } };

// pages
const _: () = { fn f<'a>(it: &::pages::Page<'a>) { match it {
    ::pages::Page { title: a0, body: a1, draws: a2, script: a3, data: a4 } => { let _: &&'a str = a0; let _: &&'a ::maud::Markup = a1; let _: &bool = a2; let _: &&'a str = a3; let _: &Option<&'a str> = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::pages::Page<'_>) -> String { <::pages::Page<'_>>::html(a0) } };
const _: () = { fn f(it: &::pages::PageError) { match it {
    ::pages::PageError::BlockedPort { 0: a0, 1: a1 } => { let _: &String = a0; let _: &u16 = a1; }
    ::pages::PageError::Bind { 0: a0, 1: a1, 2: a2 } => { let _: &String = a0; let _: &::std::net::SocketAddr = a1; let _: &String = a2; }
    ::pages::PageError::Socket { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::pages::PageError::Clock { 0: a0 } => { let _: &::server_checks::wall_clock::Before1970 = a0; }
} } };
const _: () = { fn f() where ::pages::PageError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::server_checks::wall_clock::Before1970> + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::pages::THEME_ONLY; } };
const _: () = { use ::pages::parts; };
const _: () = { use ::pages::serving; };
const _: () = { fn f(a0: ::serde_json::Value) -> ::serde_json::Value { ::pages::visible_data(a0) } };
const _: () = { fn f<'a>(it: &::pages::parts::TableColumn<'a>) { match it {
    ::pages::parts::TableColumn::Prose { 0: a0 } => { let _: &&'a str = a0; }
    ::pages::parts::TableColumn::Numbers { 0: a0 } => { let _: &&'a str = a0; }
} } };
const _: () = { fn f(a0: &str, a1: &[::pages::parts::TableColumn<'_>], a2: impl ::std::iter::Iterator<Item = Vec<String>>) -> ::maud::Markup { ::pages::parts::cards(a0, a1, a2) } };
const _: () = { fn f(a0: &str) -> ::maud::Markup { ::pages::parts::cursor(a0) } };
const _: () = { fn f(a0: &str, a1: &::maud::Markup) -> ::maud::Markup { ::pages::parts::header(a0, a1) } };
const _: () = { fn f(a0: &[::pages::parts::TableColumn<'_>]) -> ::maud::Markup { ::pages::parts::heads(a0) } };
const _: () = { fn f(a0: &str, a1: &::maud::Markup) -> ::maud::Markup { ::pages::parts::scrolling(a0, a1) } };
const _: () = { fn f(a0: &str, a1: &[::pages::parts::TableColumn<'_>], a2: &::maud::Markup) -> ::maud::Markup { ::pages::parts::table(a0, a1, a2) } };
const _: () = { use ::pages::serving::addresses_only; };
const _: () = { fn f() -> ::std::collections::BTreeSet<u16> { ::pages::serving::blocked() } };
const _: () = { fn f(a0: ::axum::Router, a1: ::std::net::SocketAddr) -> ::axum::Router { ::pages::serving::guarded(a0, a1) } };
const _: () = { fn f(a0: &str, a1: ::std::net::SocketAddr) -> ::futures::future::BoxFuture<'_, ::std::result::Result<::tokio::net::TcpListener, ::pages::PageError>> { ::pages::serving::listen(a0, a1) } };
const _: () = { use ::pages::serving::loopback_only; };
const _: () = { fn f(a0: &str, a1: u16) -> ::std::result::Result<(), ::pages::PageError> { ::pages::serving::refuse_blocked(a0, a1) } };
const _: () = { fn f(a0: ::tokio::net::TcpListener, a1: ::axum::Router) -> ::futures::future::BoxFuture<'static, ::std::convert::Infallible> { ::pages::serving::serve(a0, a1) } };

// plan
const _: () = { fn f(it: &::plan::Branch) { match it {
    ::plan::Branch { at_us: a0, seed: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::plan::Branch: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::plan::Confirmation; };
const _: () = { use ::plan::FaultKind; };
const _: () = { fn f(it: &::plan::Interleave) { match it {
    ::plan::Interleave { episodes: a0, shrink: a1, .. } => { let _: &Vec<::episodes::Episode> = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::plan::Interleave: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::LivenessConfig) { match it {
    ::plan::LivenessConfig { checks: a0, failover_max_ms: a1, idle_regions: a2, keep_operators: a3, .. } => { let _: &Option<bool> = a0; let _: &Option<u64> = a1; let _: &u32 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::plan::LivenessConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::Plan) { match it {
    ::plan::Plan { config: a0, schedule: a1, scenario: a2, branch: a3, interleave: a4, raft_faults: a5, change_feed: a6, boundary_values: a7, txn_options: a8, liveness: a9, .. } => { let _: &::plan::config::Config = a0; let _: &Vec<::nemesis::PlannedFault> = a1; let _: &Option<::plan::scenario::ScenarioConfig> = a2; let _: &Option<::plan::Branch> = a3; let _: &Option<::plan::Interleave> = a4; let _: &Option<::plan::raft::RaftFaults> = a5; let _: &bool = a6; let _: &bool = a7; let _: &::script::Options = a8; let _: &::plan::LivenessConfig = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_change_feed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: Vec<::episodes::Episode>) -> ::plan::Plan { <::plan::Plan>::with_episodes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_transactions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::checks_liveness(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::loses_store(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<::histories::Key> { <::plan::Plan>::idle_keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Option<(::histories::Key, ::histories::Key)> { <::plan::Plan>::idle_range(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_liveness(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: Vec<Vec<::plan::raft::RaftStep>>) -> ::plan::Plan { <::plan::Plan>::with_raft_episodes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::Plan>::check_raft_faults(a0) } };
const _: () = { fn f(a0: ::plan::config::Config) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::draw(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: ::plan::config::Config) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::redrawn(a0, a1) } };
const _: () = { fn f(a0: ::plan::config::Config, a1: ::plan::scenario::ScenarioConfig) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::of_scenario(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<String, ::plan::PlanError> { <::plan::Plan>::command_line(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: &::std::path::Path) -> ::std::result::Result<String, ::plan::PlanError> { <::plan::Plan>::repeated_by(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: &::std::path::Path) -> String { <::plan::Plan>::named_again(a0, a1) } };
const _: () = { fn f<E: From<::plan::PlanError>>(a0: ::plan::Plan, a1: impl ::std::ops::FnOnce(&::plan::config::Config) -> ::std::result::Result<::plan::config::Config, E>) -> ::std::result::Result<::plan::Plan, E> { <::plan::Plan>::on::<E>(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<(), String> { <::plan::Plan>::check(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::Plan) { <::plan::Plan>::name_its_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> String { <::plan::Plan>::describe(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::is_destructive(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<Vec<String>, ::plan::PlanError> { <::plan::Plan>::warnings(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::plan::config::Config { <::plan::Plan>::started(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> (::plan::config::TargetConfig, ::plan::config::ClusterShape) { <::plan::Plan>::cluster_needed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::cuts_a_client(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::collections::BTreeMap<&'static str, u64> { <::plan::Plan>::planned(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::read(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::named(a0) } };
const _: () = { fn f(a0: &[u8]) -> ::std::result::Result<::plan::Plan, String> { <::plan::Plan>::parse(a0) } };
const _: () = { fn f() -> ::std::result::Result<String, ::plan::PlanError> { <::plan::Plan>::json_schema() } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> ::std::result::Result<Vec<u8>, ::plan::PlanError> { <::plan::Plan>::to_json(a0) } };
const _: () = { fn f() where ::plan::Plan: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::PlanError) { match it {
    ::plan::PlanError::Config { 0: a0 } => { let _: &String = a0; }
    ::plan::PlanError::NoProcesses { 0: a0, 1: a1 } => { let _: &String = a0; let _: &&'static str = a1; }
    ::plan::PlanError::Faults { 0: a0 } => { let _: &::nemesis::FaultsError = a0; }
    ::plan::PlanError::Scenario { 0: a0 } => { let _: &String = a0; }
    ::plan::PlanError::Unreadable { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::plan::PlanError::Malformed { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &String = a1; }
    ::plan::PlanError::Json { 0: a0 } => { let _: &::serde_json::Error = a0; }
} } };
const _: () = { fn f() where ::plan::PlanError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::nemesis::FaultsError> + From<::serde_json::Error> + Send + Sync {} };
const _: () = { fn f(a0: &::plan::config::TargetConfig, a1: &str) -> ::std::result::Result<(), ::plan::PlanError> { ::plan::can_suffer(a0, a1) } };
const _: () = { use ::plan::config; };
const _: () = { fn f(a0: &str, a1: &::plan::config::WorkloadConfig, a2: &::plan::config::TargetConfig) -> bool { ::plan::fits_clients(a0, a1, a2) } };
const _: () = { fn f(a0: &str, a1: &[String], a2: &::plan::config::WorkloadConfig, a3: &::plan::config::TargetConfig) -> bool { ::plan::fits_clients_or_is_named(a0, a1, a2, a3) } };
const _: () = { fn f<S: ::std::convert::AsRef<str>>(a0: &::plan::config::TargetConfig, a1: &::plan::config::ClusterShape, a2: &[S]) -> ::std::result::Result<(), ::plan::PlanError> { ::plan::fits_cluster::<S>(a0, a1, a2) } };
const _: () = { fn f(a0: &[u8]) -> String { ::plan::hash(a0) } };
const _: () = { use ::plan::key_range; };
const _: () = { fn f<S: ::std::convert::AsRef<str>>(a0: &[S]) -> bool { ::plan::names_disk_faults::<S>(a0) } };
const _: () = { fn f<S: ::std::convert::AsRef<str>>(a0: &[S], a1: ::nemesis::Capability) -> bool { ::plan::names_fault_requiring::<S>(a0, a1) } };
const _: () = { use ::plan::numbered; };
const _: () = { use ::plan::raft; };
const _: () = { use ::plan::scenario; };
const _: () = { use ::plan::stress; };
const _: () = { use ::plan::times; };
const _: () = { fn f() { let _: &&str = &::plan::config::ATTACHED_PREFIX; } };
const _: () = { use ::plan::config::ApiVersion; };
const _: () = { fn f(it: &::plan::config::AtomicMode) { match it {
    ::plan::config::AtomicMode::On {  } => {  }
    ::plan::config::AtomicMode::Off {  } => {  }
    ::plan::config::AtomicMode::Mixed {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::AtomicMode: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::AttachConfig) { match it {
    ::plan::config::AttachConfig { pd: a0, ssh: a1, ssh_command: a2, kill_command: a3, start_command: a4, allow_faults: a5, allow_mixed_apis: a6, keep_keys: a7, security: a8, found: a9 } => { let _: &Vec<String> = a0; let _: &Vec<String> = a1; let _: &Vec<String> = a2; let _: &Option<String> = a3; let _: &Option<String> = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &Option<::plan::config::SecurityConfig> = a8; let _: &Option<::plan::config::Found> = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::AttachConfig) -> ::std::result::Result<Option<[Vec<String>; 2]>, ::plan::PlanError> { <::plan::config::AttachConfig>::commands(a0) } };
const _: () = { fn f(a0: &str) -> ::plan::config::AttachConfig { <::plan::config::AttachConfig>::local(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::AttachConfig) -> Option<::plan::config::TopologySource> { <::plan::config::AttachConfig>::topology(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::AttachConfig, a1: &::plan::config::TopologySource) { <::plan::config::AttachConfig>::set_topology(a0, a1) } };
const _: () = { fn f() where ::plan::config::AttachConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::BinariesConfig) { match it {
    ::plan::config::BinariesConfig { tikv_server: a0, pd_server: a1, region_split_size: a2, settings: a3, failpoints: a4, lacks_failpoints: a5, upgrades: a6, upgrade_to: a7, stress: a8, consistency_check: a9 } => { let _: &::std::path::PathBuf = a0; let _: &::std::path::PathBuf = a1; let _: &Option<String> = a2; let _: &Vec<::plan::config::ServerSetting> = a3; let _: &Vec<::plan::config::OwnFailpoint> = a4; let _: &bool = a5; let _: &bool = a6; let _: &Option<::std::path::PathBuf> = a7; let _: &Option<::plan::stress::Stress> = a8; let _: &bool = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::BinariesConfig) -> &'this [::plan::stress::DrawnGroup] { <::plan::config::BinariesConfig>::stress_groups(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::BinariesConfig) -> bool { <::plan::config::BinariesConfig>::needs_idle_regions(a0) } };
const _: () = { fn f() where ::plan::config::BinariesConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::ClientName) { match it {
    ::plan::config::ClientName::TikvClient {  } => {  }
    ::plan::config::ClientName::TikvClientStock {  } => {  }
    ::plan::config::ClientName::Direct {  } => {  }
    ::plan::config::ClientName::Command {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::ClientName: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::ClusterShape) { match it {
    ::plan::config::ClusterShape { stores: a0, replicas: a1, pds: a2, regions: a3, region_max_keys: a4, enable_ttl: a5, api_version: a6, profile: a7, pd_port: a8, store_port: a9, network: a10, disk_faults: a11, small_disks: a12, groups: a13, wall_clocks: a14, read: a15, defects: a16 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u32 = a3; let _: &Option<u64> = a4; let _: &bool = a5; let _: &::cluster_settings::api_version::ApiVersion = a6; let _: &::cluster_settings::profile::Profile = a7; let _: &u16 = a8; let _: &u16 = a9; let _: &::plan::config::NetworkMode = a10; let _: &::plan::config::DiskMode = a11; let _: &bool = a12; let _: &::plan::config::GroupsNeeded = a13; let _: &bool = a14; let _: &::cluster_settings::read_mode::ReadMode = a15; let _: &Vec<::plan::config::DefectSpec> = a16; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ClusterShape, a1: u32) -> Vec<::cluster_settings::defects::Defect> { <::plan::config::ClusterShape>::defects_of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ClusterShape) -> bool { <::plan::config::ClusterShape>::has_ttl(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ClusterShape) -> &'static str { <::plan::config::ClusterShape>::describe_reads(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ClusterShape) -> String { <::plan::config::ClusterShape>::defects_shown(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ClusterShape) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::ClusterShape>::check(a0) } };
const _: () = { fn f() where ::plan::config::ClusterShape: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Config) { match it {
    ::plan::config::Config { name: a0, seed: a1, target: a2, cluster: a3, workload: a4, nemesis: a5, time_ms: a6 } => { let _: &String = a0; let _: &u64 = a1; let _: &::plan::config::TargetConfig = a2; let _: &::plan::config::ClusterShape = a3; let _: &::plan::config::WorkloadConfig = a4; let _: &::plan::config::NemesisConfig = a5; let _: &u64 = a6; }
} } };
const _: () = { fn f(a0: ::plan::scenario::ScenarioName) -> ::plan::config::Config { <::plan::config::Config>::of_scenario(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config, a1: &::plan::config::Config) -> String { <::plan::config::Config>::command_line(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config) -> Vec<String> { <::plan::config::Config>::named_words(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config, a1: &::plan::config::Config) -> Vec<String> { <::plan::config::Config>::flags(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::Config>::check(a0) } };
const _: () = { fn f() where ::plan::config::Config: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::DefectSpec) { match it {
    ::plan::config::DefectSpec { defect: a0, stores: a1 } => { let _: &::cluster_settings::defects::Defect = a0; let _: &Vec<u32> = a1; }
} } };
const _: () = { fn f(a0: &[impl ::std::convert::AsRef<str>]) -> ::std::result::Result<Vec<::plan::config::DefectSpec>, ::plan::PlanError> { <::plan::config::DefectSpec>::parse_all(a0) } };
const _: () = { fn f() where ::plan::config::DefectSpec: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::convert::TryFrom<String> + ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::plan::config::DefectSpec> {} };
const _: () = { fn f(it: &::plan::config::DiskMode) { match it {
    ::plan::config::DiskMode::Auto {  } => {  }
    ::plan::config::DiskMode::Fuse {  } => {  }
    ::plan::config::DiskMode::System {  } => {  }
    ::plan::config::DiskMode::Off {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::DiskMode: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Distribution) { match it {
    ::plan::config::Distribution::Uniform {  } => {  }
    ::plan::config::Distribution::Zipfian {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::Distribution: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::FailpointAction) { match it {
    ::plan::config::FailpointAction { percent: a0, count: a1, task: a2 } => { let _: &Option<String> = a0; let _: &Option<u32> = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::plan::config::FailpointAction: ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::FaultTimes) { match it {
    ::plan::config::FaultTimes { pause_ms_min: a0, pause_ms_max: a1, interval_ms: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f(a0: ::cluster_settings::profile::Profile) -> ::plan::config::FaultTimes { <::plan::config::FaultTimes>::of_profile(a0) } };
const _: () = { fn f() where ::plan::config::FaultTimes: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Found) { match it {
    ::plan::config::Found { pause: a0, why_not: a1, max_replicas: a2 } => { let _: &bool = a0; let _: &Option<String> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::plan::config::Found: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::GroupsNeeded) { match it {
    ::plan::config::GroupsNeeded { freezer: a0, memory: a1, disk: a2 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::plan::config::GroupsNeeded: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Lie) { match it {
    ::plan::config::Lie::ForgetWrite {  } => {  }
    ::plan::config::Lie::DenyWrite {  } => {  }
    ::plan::config::Lie::StaleRead {  } => {  }
    ::plan::config::Lie::RepeatWrite {  } => {  }
    ::plan::config::Lie::SwapAnswers {  } => {  }
    ::plan::config::Lie::LoseAnswer {  } => {  }
    ::plan::config::Lie::DelayAnswer {  } => {  }
} } };
const _: () = { fn f() { let _: &[::plan::config::Lie; _] = &<::plan::config::Lie>::LIES; } };
const _: () = { fn f() where ::plan::config::Lie: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::NemesisConfig) { match it {
    ::plan::config::NemesisConfig { faults: a0, interval_ms: a1, pause_ms_min: a2, pause_ms_max: a3 } => { let _: &Vec<String> = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::plan::config::NemesisConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::NetworkMode) { match it {
    ::plan::config::NetworkMode::Auto {  } => {  }
    ::plan::config::NetworkMode::Proxy {  } => {  }
    ::plan::config::NetworkMode::Direct {  } => {  }
    ::plan::config::NetworkMode::Namespaces {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::NetworkMode: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Offers) { match it {
    ::plan::config::Offers { faults: a0, defects: a1 } => { let _: &::nemesis::Capabilities = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::plan::config::Offers: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::OperationName) { match it {
    ::plan::config::OperationName::Get {  } => {  }
    ::plan::config::OperationName::Put {  } => {  }
    ::plan::config::OperationName::PutTtl {  } => {  }
    ::plan::config::OperationName::Cas {  } => {  }
    ::plan::config::OperationName::Delete {  } => {  }
    ::plan::config::OperationName::Scan {  } => {  }
    ::plan::config::OperationName::BatchGet {  } => {  }
    ::plan::config::OperationName::BatchPut {  } => {  }
    ::plan::config::OperationName::BatchDelete {  } => {  }
    ::plan::config::OperationName::DeleteRange {  } => {  }
} } };
const _: () = { fn f() { let _: &[::plan::config::OperationName; _] = &<::plan::config::OperationName>::ALL; } };
const _: () = { fn f() { let _: &[::plan::config::OperationName; _] = &<::plan::config::OperationName>::READS; } };
const _: () = { fn f() { let _: &[::plan::config::OperationName; _] = &<::plan::config::OperationName>::WRITES; } };
const _: () = { fn f(a0: ::plan::config::OperationName) -> &'static str { <::plan::config::OperationName>::name(a0) } };
const _: () = { fn f(a0: ::plan::config::OperationName, a1: ::plan::config::AtomicMode) -> bool { <::plan::config::OperationName>::is_possible(a0, a1) } };
const _: () = { fn f() where ::plan::config::OperationName: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::OperationWeights) { match it {
    ::plan::config::OperationWeights { .. } => {  }
} } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = (::plan::config::OperationName, u32)>) -> ::plan::config::OperationWeights { <::plan::config::OperationWeights>::new(a0) } };
const _: () = { fn f(a0: &[(::plan::config::OperationName, u32)]) -> Option<::plan::config::OperationWeights> { <::plan::config::OperationWeights>::given(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::OperationWeights) -> Vec<(::plan::config::OperationName, u32)> { <::plan::config::OperationWeights>::weights(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::OperationWeights) -> bool { <::plan::config::OperationWeights>::has_ttl(a0) } };
const _: () = { fn f(a0: Option<&::plan::config::OperationWeights>) -> Vec<::plan::config::OperationWeights> { <::plan::config::OperationWeights>::simpler(a0) } };
const _: () = { fn f() where ::plan::config::OperationWeights: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::OwnFailpoint) { match it {
    ::plan::config::OwnFailpoint { name: a0, actions: a1 } => { let _: &String = a0; let _: &Vec<::plan::config::FailpointAction> = a1; }
} } };
const _: () = { fn f() where ::plan::config::OwnFailpoint: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::convert::TryFrom<String> + ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::plan::config::OwnFailpoint> {} };
const _: () = { fn f(it: &::plan::config::PlaygroundConfig) { match it {
    ::plan::config::PlaygroundConfig { tiup: a0, version: a1, region_split_size: a2 } => { let _: &::std::path::PathBuf = a0; let _: &Option<String> = a1; let _: &Option<String> = a2; }
} } };
const _: () = { fn f() where ::plan::config::PlaygroundConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::ReplicaRead) { match it {
    ::plan::config::ReplicaRead::Leader {  } => {  }
    ::plan::config::ReplicaRead::Follower {  } => {  }
    ::plan::config::ReplicaRead::Any {  } => {  }
    ::plan::config::ReplicaRead::Former {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::ReplicaRead: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::SecurityConfig) { match it {
    ::plan::config::SecurityConfig { ca: a0, cert: a1, key: a2 } => { let _: &::std::path::PathBuf = a0; let _: &::std::path::PathBuf = a1; let _: &::std::path::PathBuf = a2; }
} } };
const _: () = { fn f() where ::plan::config::SecurityConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::ServerSetting) { match it {
    ::plan::config::ServerSetting { .. } => {  }
} } };
const _: () = { fn f(a0: ::plan::config::Servers, a1: &str, a2: &::toml::Value) -> ::std::result::Result<::plan::config::ServerSetting, ::plan::config::SettingError> { <::plan::config::ServerSetting>::new(a0, a1, a2) } };
const _: () = { fn f(a0: ::plan::config::Servers, a1: &::toml::Table) -> ::std::result::Result<(Vec<::plan::config::ServerSetting>, Vec<String>), ::plan::config::SettingError> { <::plan::config::ServerSetting>::of_file(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ServerSetting) -> ::plan::config::Servers { <::plan::config::ServerSetting>::servers(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ServerSetting) -> &'this str { <::plan::config::ServerSetting>::key(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::ServerSetting) -> ::toml::Value { <::plan::config::ServerSetting>::value(a0) } };
const _: () = { fn f() where ::plan::config::ServerSetting: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::convert::TryFrom<String> + ::std::fmt::Debug + ::std::fmt::Display + ::std::str::FromStr + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where String: From<::plan::config::ServerSetting> {} };
const _: () = { fn f(it: &::plan::config::Servers) { match it {
    ::plan::config::Servers::Stores {  } => {  }
    ::plan::config::Servers::Store { 0: a0 } => { let _: &u32 = a0; }
    ::plan::config::Servers::Pd {  } => {  }
} } };
const _: () = { fn f(a0: &str) -> (::plan::config::Servers, &str) { <::plan::config::Servers>::split(a0) } };
const _: () = { fn f() where ::plan::config::Servers: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::SettingError) { match it {
    ::plan::config::SettingError::Form {  } => {  }
    ::plan::config::SettingError::SetByFlag { 0: a0, 1: a1 } => { let _: &String = a0; let _: &&'static str = a1; }
    ::plan::config::SettingError::Reserved { 0: a0 } => { let _: &String = a0; }
    ::plan::config::SettingError::Value { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::plan::config::SettingError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::TargetConfig) { match it {
    ::plan::config::TargetConfig::Embedded {  } => {  }
    ::plan::config::TargetConfig::Simulated {  } => {  }
    ::plan::config::TargetConfig::Binaries { 0: a0 } => { let _: &::plan::config::BinariesConfig = a0; }
    ::plan::config::TargetConfig::Playground { 0: a0 } => { let _: &::plan::config::PlaygroundConfig = a0; }
    ::plan::config::TargetConfig::Attach { 0: a0 } => { let _: &::plan::config::AttachConfig = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Option<&'this ::plan::stress::Stress> { <::plan::config::TargetConfig>::stress(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'this [::plan::stress::DrawnGroup] { <::plan::config::TargetConfig>::stress_groups(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::needs_idle_regions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'static str { <::plan::config::TargetConfig>::beginning(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'static str { <::plan::config::TargetConfig>::ending(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::is_started_here(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::is_ours(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'static str { <::plan::config::TargetConfig>::name(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> ::plan::config::Offers { <::plan::config::TargetConfig>::offers(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> String { <::plan::config::TargetConfig>::described(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::TargetConfig>::check(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'this [::plan::config::ServerSetting] { <::plan::config::TargetConfig>::settings(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Option<&'this ::std::path::Path> { <::plan::config::TargetConfig>::upgrade_to(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> &'this [::plan::config::OwnFailpoint] { <::plan::config::TargetConfig>::failpoints(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::TargetConfig>::check_version(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Vec<String> { <::plan::config::TargetConfig>::named_words(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Vec<String> { <::plan::config::TargetConfig>::flags(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> bool { <::plan::config::TargetConfig>::has_topology(a0) } };
const _: () = { fn f() where ::plan::config::TargetConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::TopologySource) { match it {
    ::plan::config::TopologySource::TiupCluster { 0: a0 } => { let _: &String = a0; }
    ::plan::config::TopologySource::File { 0: a0 } => { let _: &::std::path::PathBuf = a0; }
    _ => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TopologySource) -> &'static str { <::plan::config::TopologySource>::flag(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TopologySource) -> String { <::plan::config::TopologySource>::value(a0) } };
const _: () = { fn f() where ::plan::config::TopologySource: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::TransactionConfig) { match it {
    ::plan::config::TransactionConfig { mode: a0, async_commit: a1, one_pc: a2, length_max: a3, read_staleness_ms: a4, features: a5, gc: a6 } => { let _: &::plan::config::TransactionMode = a0; let _: &bool = a1; let _: &bool = a2; let _: &u32 = a3; let _: &u32 = a4; let _: &::std::collections::BTreeSet<::plan::config::TransactionFeature> = a5; let _: &bool = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TransactionConfig, a1: &::plan::config::TargetConfig) -> ::std::collections::BTreeSet<::plan::config::TransactionFeature> { <::plan::config::TransactionConfig>::possible_features(a0, a1) } };
const _: () = { fn f() where ::plan::config::TransactionConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::TransactionFeature) { match it {
    ::plan::config::TransactionFeature::FairLocking {  } => {  }
    ::plan::config::TransactionFeature::Heartbeats {  } => {  }
    ::plan::config::TransactionFeature::AsyncFallback {  } => {  }
    ::plan::config::TransactionFeature::Stalls {  } => {  }
    ::plan::config::TransactionFeature::LateRequests {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::TransactionFeature: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::TransactionMode) { match it {
    ::plan::config::TransactionMode::Optimistic {  } => {  }
    ::plan::config::TransactionMode::Pessimistic {  } => {  }
    ::plan::config::TransactionMode::Both {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::TransactionMode: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::Transport) { match it {
    ::plan::config::Transport::Unary {  } => {  }
    ::plan::config::Transport::Batch {  } => {  }
} } };
const _: () = { fn f() where ::plan::config::Transport: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::WorkloadConfig) { match it {
    ::plan::config::WorkloadConfig { name: a0, operations: a1, keys: a2, distribution: a3, value_bytes: a4, client: a5, client_command: a6, lie: a7, client_retries: a8, atomic: a9, replica_read: a10, transport: a11, transactions: a12, prefix: a13, concurrency: a14, idle_clients: a15, rate: a16, op_timeout_ms: a17 } => { let _: &::plan::config::WorkloadName = a0; let _: &Option<::plan::config::OperationWeights> = a1; let _: &u64 = a2; let _: &::plan::config::Distribution = a3; let _: &usize = a4; let _: &::plan::config::ClientName = a5; let _: &Option<String> = a6; let _: &Option<::plan::config::Lie> = a7; let _: &bool = a8; let _: &::plan::config::AtomicMode = a9; let _: &::plan::config::ReplicaRead = a10; let _: &::plan::config::Transport = a11; let _: &::plan::config::TransactionConfig = a12; let _: &String = a13; let _: &u32 = a14; let _: &u32 = a15; let _: &Option<u64> = a16; let _: &u64 = a17; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::WorkloadConfig, a1: &::plan::config::TargetConfig) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::WorkloadConfig>::check_transport(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::WorkloadConfig) -> String { <::plan::config::WorkloadConfig>::lie_shown(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::WorkloadConfig) -> bool { <::plan::config::WorkloadConfig>::has_ttl(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::WorkloadConfig) -> Vec<String> { <::plan::config::WorkloadConfig>::client_words(a0) } };
const _: () = { fn f() where ::plan::config::WorkloadConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::WorkloadName) { match it {
    ::plan::config::WorkloadName::YcsbA {  } => {  }
    ::plan::config::WorkloadName::Register {  } => {  }
    ::plan::config::WorkloadName::Bank {  } => {  }
    ::plan::config::WorkloadName::Append {  } => {  }
    ::plan::config::WorkloadName::TxnRegister {  } => {  }
    ::plan::config::WorkloadName::Counter {  } => {  }
    ::plan::config::WorkloadName::Set {  } => {  }
    ::plan::config::WorkloadName::Table {  } => {  }
} } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> &'static ::plan::config::WorkloadSpec { <::plan::config::WorkloadName>::spec(a0) } };
const _: () = { fn f() -> &'static [::plan::config::WorkloadName] { <::plan::config::WorkloadName>::all() } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = ::plan::config::WorkloadName> { <::plan::config::WorkloadName>::transactional() } };
const _: () = { fn f() -> Vec<::plan::config::WorkloadName> { <::plan::config::WorkloadName>::fuzzed_by_default() } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> &'static str { <::plan::config::WorkloadName>::name(a0) } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> bool { <::plan::config::WorkloadName>::is_transactional(a0) } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> bool { <::plan::config::WorkloadName>::uses_cas(a0) } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> ::plan::config::AtomicMode { <::plan::config::WorkloadName>::atomic(a0) } };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> u64 { <::plan::config::WorkloadName>::default_keys(a0) } };
const _: () = { fn f() where ::plan::config::WorkloadName: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::config::WorkloadSpec) { match it {
    ::plan::config::WorkloadSpec { name: a0, transactional: a1, uses_cas: a2, weighted_operations: a3, loads: a4, lists: a5, needs_direct_client: a6, keys_default: a7, keys_min: a8, keys_max: a9, fuzzed_by_default: a10, .. } => { let _: &&'static str = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &bool = a10; }
} } };
const _: () = { fn f() where ::plan::config::WorkloadSpec: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::plan::config::bounds; };
const _: () = { fn f(a0: ::plan::config::WorkloadName, a1: &[String]) -> String { ::plan::config::default_name(a0, a1) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<::cluster_settings::defects::Defect, ::plan::PlanError> { ::plan::config::defect_named(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<(::plan::config::OperationName, u32), String> { ::plan::config::parse_weight(a0) } };
const _: () = { fn f(a0: &str) -> String { ::plan::config::shell_word(a0) } };
const _: () = { use ::plan::config::stress; };
const _: () = { fn f(a0: &impl ::clap::ValueEnum) -> String { ::plan::config::value_name(a0) } };
const _: () = { fn f(it: &::plan::key_range::CountedRange) { match it {
    ::plan::key_range::CountedRange { start: a0, end: a1, one_more: a2 } => { let _: &String = a0; let _: &String = a1; let _: &String = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::key_range::CountedRange, a1: ::histories::Key) -> ::histories::Operation { <::plan::key_range::CountedRange>::page(a0, a1) } };
const _: () = { fn f() where ::plan::key_range::CountedRange: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&[u8] = &::plan::key_range::ONE_MORE; } };
const _: () = { fn f() { let _: &u32 = &::plan::key_range::PAGE_KEYS; } };
const _: () = { fn f(a0: &[(::histories::Key, Vec<u8>)]) -> Option<::histories::Key> { ::plan::key_range::next_start(a0) } };
const _: () = { fn f() { let _: &i64 = &::plan::numbered::BALANCE; } };
const _: () = { fn f(a0: &::histories::Value) -> Option<i64> { ::plan::numbered::number_of(a0) } };
const _: () = { fn f(a0: i64, a1: &::histories::Value) -> ::histories::Value { ::plan::numbered::numbered(a0, a1) } };
const _: () = { fn f(it: &::plan::raft::FilterAction) { match it {
    ::plan::raft::FilterAction::Drop {  } => {  }
    ::plan::raft::FilterAction::Hold {  } => {  }
    ::plan::raft::FilterAction::Reorder {  } => {  }
    ::plan::raft::FilterAction::Replay {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::plan::raft::FilterAction: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::raft::MessageFilter) { match it {
    ::plan::raft::MessageFilter { action: a0, messages: a1, from: a2, to: a3, both_ways: a4, main_region: a5, after: a6, .. } => { let _: &::plan::raft::FilterAction = a0; let _: &Vec<::plan::raft::MessageTag> = a1; let _: &Option<::plan::raft::Role> = a2; let _: &Option<::plan::raft::Role> = a3; let _: &bool = a4; let _: &Option<bool> = a5; let _: &Option<::plan::raft::MessageTag> = a6; }
} } };
const _: () = { fn f() where ::plan::raft::MessageFilter: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::raft::MessageTag) { match it {
    ::plan::raft::MessageTag::Append {  } => {  }
    ::plan::raft::MessageTag::AppendResponse {  } => {  }
    ::plan::raft::MessageTag::Heartbeat {  } => {  }
    ::plan::raft::MessageTag::HeartbeatResponse {  } => {  }
    ::plan::raft::MessageTag::Vote {  } => {  }
    ::plan::raft::MessageTag::VoteResponse {  } => {  }
    ::plan::raft::MessageTag::Snapshot {  } => {  }
    ::plan::raft::MessageTag::SnapshotPrecheck {  } => {  }
    ::plan::raft::MessageTag::TransferLeader {  } => {  }
    ::plan::raft::MessageTag::TimeoutNow {  } => {  }
    ::plan::raft::MessageTag::ReadIndex {  } => {  }
    ::plan::raft::MessageTag::ReadIndexResponse {  } => {  }
    ::plan::raft::MessageTag::Tombstone {  } => {  }
    ::plan::raft::MessageTag::Hibernate {  } => {  }
    ::plan::raft::MessageTag::Other {  } => {  }
    ::plan::raft::MessageTag::Split {  } => {  }
    ::plan::raft::MessageTag::PrepareMerge {  } => {  }
    ::plan::raft::MessageTag::CommitMerge {  } => {  }
    ::plan::raft::MessageTag::RollbackMerge {  } => {  }
    ::plan::raft::MessageTag::ConfChange {  } => {  }
    ::plan::raft::MessageTag::CompactLog {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::plan::raft::MessageTag: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::plan::raft::PROMPT_STALE_CHECK; } };
const _: () = { fn f(it: &::plan::raft::RaftFaults) { match it {
    ::plan::raft::RaftFaults { episodes: a0, corpus: a1, unguided: a2, .. } => { let _: &Vec<Vec<::plan::raft::RaftStep>> = a0; let _: &Vec<Vec<::plan::raft::RaftStep>> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::plan::raft::RaftFaults: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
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
    _ => {  }
} } };
const _: () = { fn f() where ::plan::raft::RaftStep: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::raft::Role) { match it {
    ::plan::raft::Role::Leader {  } => {  }
    ::plan::raft::Role::Follower {  } => {  }
    ::plan::raft::Role::OtherFollower {  } => {  }
    ::plan::raft::Role::Spare {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::plan::raft::Role: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::scenario::ScenarioConfig) { match it {
    ::plan::scenario::ScenarioConfig { name: a0, window_ms: a1, wait: a2, gap_max_ms: a3, ops_back_percent: a4, patience_ms: a5 } => { let _: &::plan::scenario::ScenarioName = a0; let _: &u64 = a1; let _: &bool = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; }
} } };
const _: () = { fn f(a0: ::plan::scenario::ScenarioName) -> ::plan::scenario::ScenarioConfig { <::plan::scenario::ScenarioConfig>::of(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::scenario::ScenarioConfig, a1: &::plan::scenario::ScenarioConfig) -> Vec<String> { <::plan::scenario::ScenarioConfig>::flags(a0, a1) } };
const _: () = { fn f() where ::plan::scenario::ScenarioConfig: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::scenario::ScenarioName) { match it {
    ::plan::scenario::ScenarioName::OneStore {  } => {  }
    ::plan::scenario::ScenarioName::TwoStores {  } => {  }
} } };
const _: () = { fn f(a0: ::plan::scenario::ScenarioName) -> &'static str { <::plan::scenario::ScenarioName>::name(a0) } };
const _: () = { fn f(a0: ::plan::scenario::ScenarioName) -> &'static str { <::plan::scenario::ScenarioName>::hurts(a0) } };
const _: () = { fn f() where ::plan::scenario::ScenarioName: ::clap::ValueEnum + ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::stress::DrawnGroup) { match it {
    ::plan::stress::DrawnGroup { name: a0, settings: a1 } => { let _: &String = a0; let _: &Vec<::plan::config::ServerSetting> = a1; }
} } };
const _: () = { fn f() where ::plan::stress::DrawnGroup: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&[::plan::stress::Group] = &::plan::stress::GROUPS; } };
const _: () = { fn f(it: &::plan::stress::Group) { match it {
    ::plan::stress::Group { name: a0, percent: a1, serves_gc: a2, per_store: a3, since: a4, until: a5, needs: a6, variants: a7 } => { let _: &&'static str = a0; let _: &u32 = a1; let _: &bool = a2; let _: &bool = a3; let _: &::plan::stress::Version = a4; let _: &Option<::plan::stress::Version> = a5; let _: &&'static [::plan::stress::Need] = a6; let _: &&'static [&'static str] = a7; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::stress::Group, a1: Option<::plan::stress::Version>) -> bool { <::plan::stress::Group>::exists_in(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::stress::Group) -> ::std::result::Result<::plan::stress::DrawnGroup, ::plan::PlanError> { <::plan::stress::Group>::with_last_variant(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::stress::Group, a1: &::plan::config::Config) -> bool { <::plan::stress::Group>::suits(a0, a1) } };
const _: () = { fn f() where ::plan::stress::Group: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::plan::stress::Need) { match it {
    ::plan::stress::Need::FastTiming {  } => {  }
    ::plan::stress::Need::Transactions {  } => {  }
    ::plan::stress::Need::Gc {  } => {  }
    ::plan::stress::Need::NoTtl {  } => {  }
    ::plan::stress::Need::DefaultRegionSize {  } => {  }
    ::plan::stress::Need::KeysAtMost { 0: a0 } => { let _: &u64 = a0; }
    ::plan::stress::Need::DataKib { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::plan::stress::Need: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(it: &::plan::stress::Stress) { match it {
    ::plan::stress::Stress { tikv_version: a0, groups: a1 } => { let _: &Option<::plan::stress::Version> = a0; let _: &Option<Vec<::plan::stress::DrawnGroup>> = a1; }
} } };
const _: () = { fn f() where ::plan::stress::Stress: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::plan::stress::Version) { match it {
    ::plan::stress::Version { 0: a0, 1: a1, 2: a2 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f(a0: &str) -> Option<::plan::stress::Version> { <::plan::stress::Version>::printed(a0) } };
const _: () = { fn f() where ::plan::stress::Version: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &str) -> Option<&'static str> { ::plan::stress::effect_of(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<u64, String> { ::plan::times::parse_ms(a0) } };
const _: () = { fn f() { let _: &[(&str, u64, &str); _] = &::plan::config::bounds::BOUNDS; } };
const _: () = { fn f() { let _: &u64 = &::plan::config::bounds::WEEK_MS; } };
const _: () = { use ::plan::config::bounds::command_line; };
const _: () = { fn f(a0: &str, a1: impl ::std::convert::Into<u128>) -> ::std::result::Result<(), ::plan::PlanError> { ::plan::config::bounds::flag(a0, a1) } };
const _: () = { fn f(a0: &str) -> Option<u64> { ::plan::config::bounds::most(a0) } };
const _: () = { fn f(a0: &str, a1: u128, a2: &str) -> ::std::result::Result<(), ::plan::PlanError> { ::plan::config::bounds::property(a0, a1, a2) } };
const _: () = { use ::plan::config::stress::DrawnGroup; };
const _: () = { use ::plan::config::stress::GROUPS; };
const _: () = { use ::plan::config::stress::Group; };
const _: () = { use ::plan::config::stress::Need; };
const _: () = { use ::plan::config::stress::Stress; };
const _: () = { use ::plan::config::stress::Version; };
const _: () = { use ::plan::config::stress::effect_of; };

// proto
const _: () = { use ::proto::cdcpb; };
const _: () = { use ::proto::debugpb; };
const _: () = { use ::proto::eraftpb; };
const _: () = { use ::proto::errorpb; };
const _: () = { use ::proto::health; };
const _: () = { use ::proto::keys; };
const _: () = { use ::proto::keyspacepb; };
const _: () = { use ::proto::kvrpcpb; };
const _: () = { use ::proto::metapb; };
const _: () = { use ::proto::pd_peer; };
const _: () = { use ::proto::pdpb; };
const _: () = { use ::proto::raft_serverpb; };
const _: () = { use ::proto::tikvpb; };
const _: () = { fn f(it: &::proto::cdcpb::Cause) { match it {
    ::proto::cdcpb::Cause {  } => {  }
} } };
const _: () = { fn f() where ::proto::cdcpb::Cause: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::ChangeDataEvent) { match it {
    ::proto::cdcpb::ChangeDataEvent { events: a0, resolved_ts: a1 } => { let _: &Vec<::proto::cdcpb::Event> = a0; let _: &Option<::proto::cdcpb::ResolvedTs> = a1; }
} } };
const _: () = { fn f() where ::proto::cdcpb::ChangeDataEvent: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::ChangeDataRequest) { match it {
    ::proto::cdcpb::ChangeDataRequest { header: a0, region_id: a1, region_epoch: a2, checkpoint_ts: a3, start_key: a4, end_key: a5, request_id: a6, extra_op: a7, kv_api: a8 } => { let _: &Option<::proto::cdcpb::Header> = a0; let _: &u64 = a1; let _: &Option<::proto::metapb::RegionEpoch> = a2; let _: &u64 = a3; let _: &Vec<u8> = a4; let _: &Vec<u8> = a5; let _: &u64 = a6; let _: &u32 = a7; let _: &u32 = a8; }
} } };
const _: () = { fn f() where ::proto::cdcpb::ChangeDataRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::Entries) { match it {
    ::proto::cdcpb::Entries { entries: a0 } => { let _: &Vec<::proto::cdcpb::Row> = a0; }
} } };
const _: () = { fn f() where ::proto::cdcpb::Entries: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::Error) { match it {
    ::proto::cdcpb::Error { not_leader: a0, region_not_found: a1, epoch_not_match: a2, compatibility: a3, server_is_busy: a4, congested: a5 } => { let _: &Option<::proto::cdcpb::Cause> = a0; let _: &Option<::proto::cdcpb::Cause> = a1; let _: &Option<::proto::cdcpb::Cause> = a2; let _: &Option<::proto::cdcpb::Cause> = a3; let _: &Option<::proto::cdcpb::Cause> = a4; let _: &Option<::proto::cdcpb::Cause> = a5; }
} } };
const _: () = { fn f() where ::proto::cdcpb::Error: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::Event) { match it {
    ::proto::cdcpb::Event { entries: a0, error: a1 } => { let _: &Option<::proto::cdcpb::Entries> = a0; let _: &Option<::proto::cdcpb::Error> = a1; }
} } };
const _: () = { fn f() where ::proto::cdcpb::Event: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::Header) { match it {
    ::proto::cdcpb::Header { cluster_id: a0, ticdc_version: a1 } => { let _: &u64 = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::cdcpb::Header: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::LogType) { match it {
    ::proto::cdcpb::LogType::Unknown {  } => {  }
    ::proto::cdcpb::LogType::Prewrite {  } => {  }
    ::proto::cdcpb::LogType::Commit {  } => {  }
    ::proto::cdcpb::LogType::Rollback {  } => {  }
    ::proto::cdcpb::LogType::Committed {  } => {  }
    ::proto::cdcpb::LogType::Initialized {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::cdcpb::LogType>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::cdcpb::LogType> { <::proto::cdcpb::LogType>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::cdcpb::LogType) -> &'static str { <::proto::cdcpb::LogType>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::cdcpb::LogType> { <::proto::cdcpb::LogType>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::cdcpb::LogType: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::cdcpb::LogType> {} };
const _: () = { fn f(it: &::proto::cdcpb::ResolvedTs) { match it {
    ::proto::cdcpb::ResolvedTs { regions: a0, ts: a1 } => { let _: &Vec<u64> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::cdcpb::ResolvedTs: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::cdcpb::Row) { match it {
    ::proto::cdcpb::Row { start_ts: a0, commit_ts: a1, r#type: a2, op_type: a3, key: a4, value: a5, old_value: a6 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &i32 = a2; let _: &u32 = a3; let _: &Vec<u8> = a4; let _: &Vec<u8> = a5; let _: &Vec<u8> = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::cdcpb::Row) -> ::proto::cdcpb::LogType { <::proto::cdcpb::Row>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::cdcpb::Row, a1: ::proto::cdcpb::LogType) { <::proto::cdcpb::Row>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::cdcpb::Row: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::BottommostLevelCompaction) { match it {
    ::proto::debugpb::BottommostLevelCompaction::Skip {  } => {  }
    ::proto::debugpb::BottommostLevelCompaction::Force {  } => {  }
    ::proto::debugpb::BottommostLevelCompaction::IfHaveCompactionFilter {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::debugpb::BottommostLevelCompaction>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::debugpb::BottommostLevelCompaction> { <::proto::debugpb::BottommostLevelCompaction>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::debugpb::BottommostLevelCompaction) -> &'static str { <::proto::debugpb::BottommostLevelCompaction>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::debugpb::BottommostLevelCompaction> { <::proto::debugpb::BottommostLevelCompaction>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::debugpb::BottommostLevelCompaction: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::debugpb::BottommostLevelCompaction> {} };
const _: () = { fn f(it: &::proto::debugpb::CompactRequest) { match it {
    ::proto::debugpb::CompactRequest { db: a0, cf: a1, threads: a2, bottommost_level_compaction: a3 } => { let _: &i32 = a0; let _: &String = a1; let _: &u32 = a2; let _: &i32 = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::debugpb::CompactRequest) -> ::proto::debugpb::Db { <::proto::debugpb::CompactRequest>::db(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::debugpb::CompactRequest, a1: ::proto::debugpb::Db) { <::proto::debugpb::CompactRequest>::set_db(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::debugpb::CompactRequest) -> ::proto::debugpb::BottommostLevelCompaction { <::proto::debugpb::CompactRequest>::bottommost_level_compaction(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::debugpb::CompactRequest, a1: ::proto::debugpb::BottommostLevelCompaction) { <::proto::debugpb::CompactRequest>::set_bottommost_level_compaction(a0, a1) } };
const _: () = { fn f() where ::proto::debugpb::CompactRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::CompactResponse) { match it {
    ::proto::debugpb::CompactResponse {  } => {  }
} } };
const _: () = { fn f() where ::proto::debugpb::CompactResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::Db) { match it {
    ::proto::debugpb::Db::Invalid {  } => {  }
    ::proto::debugpb::Db::Kv {  } => {  }
    ::proto::debugpb::Db::Raft {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::debugpb::Db>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::debugpb::Db> { <::proto::debugpb::Db>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::debugpb::Db) -> &'static str { <::proto::debugpb::Db>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::debugpb::Db> { <::proto::debugpb::Db>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::debugpb::Db: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::debugpb::Db> {} };
const _: () = { fn f(it: &::proto::debugpb::GetRegionPropertiesRequest) { match it {
    ::proto::debugpb::GetRegionPropertiesRequest { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::debugpb::GetRegionPropertiesRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::GetRegionPropertiesResponse) { match it {
    ::proto::debugpb::GetRegionPropertiesResponse { props: a0 } => { let _: &Vec<::proto::debugpb::Property> = a0; }
} } };
const _: () = { fn f() where ::proto::debugpb::GetRegionPropertiesResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::GetRegionReadProgressRequest) { match it {
    ::proto::debugpb::GetRegionReadProgressRequest { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::debugpb::GetRegionReadProgressRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::GetRegionReadProgressResponse) { match it {
    ::proto::debugpb::GetRegionReadProgressResponse { safe_ts: a0, applied_index: a1, resolver_tracked_index: a2, resolver_exist: a3, error: a4, num_locks: a5 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &bool = a3; let _: &String = a4; let _: &u64 = a5; }
} } };
const _: () = { fn f() where ::proto::debugpb::GetRegionReadProgressResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::debugpb::Property) { match it {
    ::proto::debugpb::Property { name: a0, value: a1 } => { let _: &String = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::debugpb::Property: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::debugpb::debug_client; };
const _: () = { use ::proto::debugpb::debug_server; };
const _: () = { fn f(it: &::proto::eraftpb::ConfChangeType) { match it {
    ::proto::eraftpb::ConfChangeType::AddNode {  } => {  }
    ::proto::eraftpb::ConfChangeType::RemoveNode {  } => {  }
    ::proto::eraftpb::ConfChangeType::AddLearnerNode {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::eraftpb::ConfChangeType>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::eraftpb::ConfChangeType> { <::proto::eraftpb::ConfChangeType>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::eraftpb::ConfChangeType) -> &'static str { <::proto::eraftpb::ConfChangeType>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::eraftpb::ConfChangeType> { <::proto::eraftpb::ConfChangeType>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::eraftpb::ConfChangeType: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::eraftpb::ConfChangeType> {} };
const _: () = { fn f(it: &::proto::errorpb::BucketVersionNotMatch) { match it {
    ::proto::errorpb::BucketVersionNotMatch { version: a0, keys: a1 } => { let _: &u64 = a0; let _: &Vec<Vec<u8>> = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::BucketVersionNotMatch: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::DataIsNotReady) { match it {
    ::proto::errorpb::DataIsNotReady { region_id: a0, peer_id: a1, safe_ts: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::errorpb::DataIsNotReady: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::DiskFull) { match it {
    ::proto::errorpb::DiskFull { store_id: a0, reason: a1 } => { let _: &Vec<u64> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::DiskFull: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::EpochNotMatch) { match it {
    ::proto::errorpb::EpochNotMatch { current_regions: a0 } => { let _: &Vec<::proto::metapb::Region> = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::EpochNotMatch: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::Error) { match it {
    ::proto::errorpb::Error { message: a0, not_leader: a1, region_not_found: a2, key_not_in_region: a3, epoch_not_match: a4, server_is_busy: a5, stale_command: a6, store_not_match: a7, raft_entry_too_large: a8, max_timestamp_not_synced: a9, read_index_not_ready: a10, proposal_in_merging_mode: a11, data_is_not_ready: a12, region_not_initialized: a13, disk_full: a14, recovery_in_progress: a15, flashback_in_progress: a16, flashback_not_prepared: a17, is_witness: a18, mismatch_peer_id: a19, bucket_version_not_match: a20, undetermined_result: a21 } => { let _: &String = a0; let _: &Option<::proto::errorpb::NotLeader> = a1; let _: &Option<::proto::errorpb::RegionNotFound> = a2; let _: &Option<::proto::errorpb::KeyNotInRegion> = a3; let _: &Option<::proto::errorpb::EpochNotMatch> = a4; let _: &Option<::proto::errorpb::ServerIsBusy> = a5; let _: &Option<::proto::errorpb::StaleCommand> = a6; let _: &Option<::proto::errorpb::StoreNotMatch> = a7; let _: &Option<::proto::errorpb::RaftEntryTooLarge> = a8; let _: &Option<::proto::errorpb::MaxTimestampNotSynced> = a9; let _: &Option<::proto::errorpb::ReadIndexNotReady> = a10; let _: &Option<::proto::errorpb::ProposalInMergingMode> = a11; let _: &Option<::proto::errorpb::DataIsNotReady> = a12; let _: &Option<::proto::errorpb::RegionNotInitialized> = a13; let _: &Option<::proto::errorpb::DiskFull> = a14; let _: &Option<::proto::errorpb::RecoveryInProgress> = a15; let _: &Option<::proto::errorpb::FlashbackInProgress> = a16; let _: &Option<::proto::errorpb::FlashbackNotPrepared> = a17; let _: &Option<::proto::errorpb::IsWitness> = a18; let _: &Option<::proto::errorpb::MismatchPeerId> = a19; let _: &Option<::proto::errorpb::BucketVersionNotMatch> = a20; let _: &Option<::proto::errorpb::UndeterminedResult> = a21; }
} } };
const _: () = { fn f() where ::proto::errorpb::Error: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::FlashbackInProgress) { match it {
    ::proto::errorpb::FlashbackInProgress { region_id: a0, flashback_start_ts: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::FlashbackInProgress: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::FlashbackNotPrepared) { match it {
    ::proto::errorpb::FlashbackNotPrepared { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::FlashbackNotPrepared: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::IsWitness) { match it {
    ::proto::errorpb::IsWitness { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::IsWitness: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::KeyNotInRegion) { match it {
    ::proto::errorpb::KeyNotInRegion { key: a0, region_id: a1, start_key: a2, end_key: a3 } => { let _: &Vec<u8> = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &Vec<u8> = a3; }
} } };
const _: () = { fn f() where ::proto::errorpb::KeyNotInRegion: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::MaxTimestampNotSynced) { match it {
    ::proto::errorpb::MaxTimestampNotSynced {  } => {  }
} } };
const _: () = { fn f() where ::proto::errorpb::MaxTimestampNotSynced: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::MismatchPeerId) { match it {
    ::proto::errorpb::MismatchPeerId { request_peer_id: a0, store_peer_id: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::MismatchPeerId: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::NotLeader) { match it {
    ::proto::errorpb::NotLeader { region_id: a0, leader: a1 } => { let _: &u64 = a0; let _: &Option<::proto::metapb::Peer> = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::NotLeader: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::ProposalInMergingMode) { match it {
    ::proto::errorpb::ProposalInMergingMode { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::ProposalInMergingMode: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::RaftEntryTooLarge) { match it {
    ::proto::errorpb::RaftEntryTooLarge { region_id: a0, entry_size: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::RaftEntryTooLarge: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::ReadIndexNotReady) { match it {
    ::proto::errorpb::ReadIndexNotReady { reason: a0, region_id: a1 } => { let _: &String = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::ReadIndexNotReady: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::RecoveryInProgress) { match it {
    ::proto::errorpb::RecoveryInProgress { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::RecoveryInProgress: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::RegionNotFound) { match it {
    ::proto::errorpb::RegionNotFound { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::RegionNotFound: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::RegionNotInitialized) { match it {
    ::proto::errorpb::RegionNotInitialized { region_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::RegionNotInitialized: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::ServerIsBusy) { match it {
    ::proto::errorpb::ServerIsBusy { reason: a0, backoff_ms: a1, estimated_wait_ms: a2, applied_index: a3 } => { let _: &String = a0; let _: &u64 = a1; let _: &u32 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::errorpb::ServerIsBusy: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::StaleCommand) { match it {
    ::proto::errorpb::StaleCommand {  } => {  }
} } };
const _: () = { fn f() where ::proto::errorpb::StaleCommand: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::StoreNotMatch) { match it {
    ::proto::errorpb::StoreNotMatch { request_store_id: a0, actual_store_id: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::errorpb::StoreNotMatch: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::errorpb::UndeterminedResult) { match it {
    ::proto::errorpb::UndeterminedResult { message: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::proto::errorpb::UndeterminedResult: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::health::HealthCheckRequest) { match it {
    ::proto::health::HealthCheckRequest { service: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::proto::health::HealthCheckRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::health::HealthCheckResponse) { match it {
    ::proto::health::HealthCheckResponse { status: a0 } => { let _: &i32 = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::health::HealthCheckResponse) -> ::proto::health::health_check_response::ServingStatus { <::proto::health::HealthCheckResponse>::status(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::health::HealthCheckResponse, a1: ::proto::health::health_check_response::ServingStatus) { <::proto::health::HealthCheckResponse>::set_status(a0, a1) } };
const _: () = { fn f() where ::proto::health::HealthCheckResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::health::health_check_response; };
const _: () = { use ::proto::health::health_client; };
const _: () = { use ::proto::health::health_server; };
const _: () = { fn f() { let _: &&str = &::proto::keys::DEFAULT_KEYSPACE; } };
const _: () = { fn f() { let _: &u32 = &::proto::keys::DEFAULT_KEYSPACE_ID; } };
const _: () = { fn f(it: &::proto::keys::KeyMode) { match it {
    ::proto::keys::KeyMode::Raw {  } => {  }
    ::proto::keys::KeyMode::Transactional {  } => {  }
} } };
const _: () = { fn f(a0: ::proto::keys::KeyMode) -> u8 { <::proto::keys::KeyMode>::first_byte(a0) } };
const _: () = { fn f(a0: ::proto::keys::KeyMode) -> [u8; 4] { <::proto::keys::KeyMode>::prefix(a0) } };
const _: () = { fn f(a0: ::proto::keys::KeyMode) -> [u8; 4] { <::proto::keys::KeyMode>::end(a0) } };
const _: () = { fn f(a0: ::proto::keys::KeyMode, a1: &[u8]) -> Vec<u8> { <::proto::keys::KeyMode>::prefixed(a0, a1) } };
const _: () = { fn f(a0: ::proto::keys::KeyMode, a1: ::proto::kvrpcpb::ApiVersion, a2: &[u8]) -> Vec<u8> { <::proto::keys::KeyMode>::in_regions(a0, a1, a2) } };
const _: () = { fn f() where ::proto::keys::KeyMode: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::proto::pdpb::Timestamp) -> u64 { ::proto::keys::composed(a0) } };
const _: () = { fn f(a0: &[u8]) -> Option<(Vec<u8>, &[u8])> { ::proto::keys::decode_first(a0) } };
const _: () = { fn f(a0: &[u8]) -> Vec<u8> { ::proto::keys::decoded(a0) } };
const _: () = { fn f(a0: &[u8]) -> Vec<u8> { ::proto::keys::decoded_bound(a0) } };
const _: () = { fn f(a0: &[u8]) -> Vec<u8> { ::proto::keys::encoded(a0) } };
const _: () = { fn f(a0: u64) -> u64 { ::proto::keys::physical_ms(a0) } };
const _: () = { fn f(a0: &[u8]) -> u64 { ::proto::keys::timestamp(a0) } };
const _: () = { fn f(a0: &[u8], a1: u64) -> Vec<u8> { ::proto::keys::version(a0, a1) } };
const _: () = { fn f(a0: &[u8]) -> &[u8] { ::proto::keys::without_timestamp(a0) } };
const _: () = { fn f(it: &::proto::keyspacepb::KeyspaceMeta) { match it {
    ::proto::keyspacepb::KeyspaceMeta { id: a0, name: a1, state: a2 } => { let _: &u32 = a0; let _: &String = a1; let _: &i32 = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::keyspacepb::KeyspaceMeta) -> ::proto::keyspacepb::KeyspaceState { <::proto::keyspacepb::KeyspaceMeta>::state(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::keyspacepb::KeyspaceMeta, a1: ::proto::keyspacepb::KeyspaceState) { <::proto::keyspacepb::KeyspaceMeta>::set_state(a0, a1) } };
const _: () = { fn f() where ::proto::keyspacepb::KeyspaceMeta: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::keyspacepb::KeyspaceState) { match it {
    ::proto::keyspacepb::KeyspaceState::Enabled {  } => {  }
    ::proto::keyspacepb::KeyspaceState::Disabled {  } => {  }
    ::proto::keyspacepb::KeyspaceState::Archived {  } => {  }
    ::proto::keyspacepb::KeyspaceState::Tombstone {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::keyspacepb::KeyspaceState>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::keyspacepb::KeyspaceState> { <::proto::keyspacepb::KeyspaceState>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::keyspacepb::KeyspaceState) -> &'static str { <::proto::keyspacepb::KeyspaceState>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::keyspacepb::KeyspaceState> { <::proto::keyspacepb::KeyspaceState>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::keyspacepb::KeyspaceState: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::keyspacepb::KeyspaceState> {} };
const _: () = { fn f(it: &::proto::keyspacepb::LoadKeyspaceRequest) { match it {
    ::proto::keyspacepb::LoadKeyspaceRequest { header: a0, name: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::keyspacepb::LoadKeyspaceRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::keyspacepb::LoadKeyspaceResponse) { match it {
    ::proto::keyspacepb::LoadKeyspaceResponse { header: a0, keyspace: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::keyspacepb::KeyspaceMeta> = a1; }
} } };
const _: () = { fn f() where ::proto::keyspacepb::LoadKeyspaceResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::keyspacepb::keyspace_client; };
const _: () = { use ::proto::keyspacepb::keyspace_server; };
const _: () = { fn f(it: &::proto::kvrpcpb::Action) { match it {
    ::proto::kvrpcpb::Action::NoAction {  } => {  }
    ::proto::kvrpcpb::Action::TtlExpireRollback {  } => {  }
    ::proto::kvrpcpb::Action::LockNotExistRollback {  } => {  }
    ::proto::kvrpcpb::Action::MinCommitTsPushed {  } => {  }
    ::proto::kvrpcpb::Action::TtlExpirePessimisticRollback {  } => {  }
    ::proto::kvrpcpb::Action::LockNotExistDoNothing {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::Action>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::Action> { <::proto::kvrpcpb::Action>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Action) -> &'static str { <::proto::kvrpcpb::Action>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::Action> { <::proto::kvrpcpb::Action>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::Action: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::Action> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::AlreadyExist) { match it {
    ::proto::kvrpcpb::AlreadyExist { key: a0 } => { let _: &Vec<u8> = a0; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::AlreadyExist: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ApiVersion) { match it {
    ::proto::kvrpcpb::ApiVersion::V1 {  } => {  }
    ::proto::kvrpcpb::ApiVersion::V1ttl {  } => {  }
    ::proto::kvrpcpb::ApiVersion::V2 {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::ApiVersion>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::ApiVersion> { <::proto::kvrpcpb::ApiVersion>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::ApiVersion) -> &'static str { <::proto::kvrpcpb::ApiVersion>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::ApiVersion> { <::proto::kvrpcpb::ApiVersion>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::ApiVersion: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::ApiVersion> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::Assertion) { match it {
    ::proto::kvrpcpb::Assertion::None {  } => {  }
    ::proto::kvrpcpb::Assertion::Exist {  } => {  }
    ::proto::kvrpcpb::Assertion::NotExist {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::Assertion>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::Assertion> { <::proto::kvrpcpb::Assertion>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Assertion) -> &'static str { <::proto::kvrpcpb::Assertion>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::Assertion> { <::proto::kvrpcpb::Assertion>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::Assertion: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::Assertion> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::AssertionFailed) { match it {
    ::proto::kvrpcpb::AssertionFailed { start_ts: a0, key: a1, assertion: a2, existing_start_ts: a3, existing_commit_ts: a4 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; let _: &i32 = a2; let _: &u64 = a3; let _: &u64 = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::AssertionFailed) -> ::proto::kvrpcpb::Assertion { <::proto::kvrpcpb::AssertionFailed>::assertion(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::AssertionFailed, a1: ::proto::kvrpcpb::Assertion) { <::proto::kvrpcpb::AssertionFailed>::set_assertion(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::AssertionFailed: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::AssertionLevel) { match it {
    ::proto::kvrpcpb::AssertionLevel::Off {  } => {  }
    ::proto::kvrpcpb::AssertionLevel::Fast {  } => {  }
    ::proto::kvrpcpb::AssertionLevel::Strict {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::AssertionLevel>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::AssertionLevel> { <::proto::kvrpcpb::AssertionLevel>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::AssertionLevel) -> &'static str { <::proto::kvrpcpb::AssertionLevel>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::AssertionLevel> { <::proto::kvrpcpb::AssertionLevel>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::AssertionLevel: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::AssertionLevel> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BatchGetRequest) { match it {
    ::proto::kvrpcpb::BatchGetRequest { context: a0, keys: a1, version: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<Vec<u8>> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BatchGetRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BatchGetResponse) { match it {
    ::proto::kvrpcpb::BatchGetResponse { region_error: a0, pairs: a1, error: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; let _: &Option<::proto::kvrpcpb::KeyError> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BatchGetResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BatchRollbackRequest) { match it {
    ::proto::kvrpcpb::BatchRollbackRequest { context: a0, start_version: a1, keys: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &u64 = a1; let _: &Vec<Vec<u8>> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BatchRollbackRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BatchRollbackResponse) { match it {
    ::proto::kvrpcpb::BatchRollbackResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BatchRollbackResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BroadcastTxnStatusRequest) { match it {
    ::proto::kvrpcpb::BroadcastTxnStatusRequest { context: a0, txn_status: a1 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::TxnStatus> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BroadcastTxnStatusRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BroadcastTxnStatusResponse) { match it {
    ::proto::kvrpcpb::BroadcastTxnStatusResponse {  } => {  }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BroadcastTxnStatusResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BufferBatchGetRequest) { match it {
    ::proto::kvrpcpb::BufferBatchGetRequest { context: a0, keys: a1, version: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<Vec<u8>> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BufferBatchGetRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::BufferBatchGetResponse) { match it {
    ::proto::kvrpcpb::BufferBatchGetResponse { region_error: a0, error: a1, pairs: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &Vec<::proto::kvrpcpb::KvPair> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::BufferBatchGetResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CheckSecondaryLocksRequest) { match it {
    ::proto::kvrpcpb::CheckSecondaryLocksRequest { context: a0, keys: a1, start_version: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<Vec<u8>> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CheckSecondaryLocksRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CheckSecondaryLocksResponse) { match it {
    ::proto::kvrpcpb::CheckSecondaryLocksResponse { region_error: a0, error: a1, locks: a2, commit_ts: a3 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &Vec<::proto::kvrpcpb::LockInfo> = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CheckSecondaryLocksResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CheckTxnStatusRequest) { match it {
    ::proto::kvrpcpb::CheckTxnStatusRequest { context: a0, primary_key: a1, lock_ts: a2, caller_start_ts: a3, current_ts: a4, rollback_if_not_exist: a5, force_sync_commit: a6, resolving_pessimistic_lock: a7, verify_is_primary: a8 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &bool = a8; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CheckTxnStatusRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CheckTxnStatusResponse) { match it {
    ::proto::kvrpcpb::CheckTxnStatusResponse { region_error: a0, error: a1, lock_ttl: a2, commit_version: a3, action: a4, lock_info: a5 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &i32 = a4; let _: &Option<::proto::kvrpcpb::LockInfo> = a5; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::CheckTxnStatusResponse) -> ::proto::kvrpcpb::Action { <::proto::kvrpcpb::CheckTxnStatusResponse>::action(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::CheckTxnStatusResponse, a1: ::proto::kvrpcpb::Action) { <::proto::kvrpcpb::CheckTxnStatusResponse>::set_action(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::CheckTxnStatusResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CleanupRequest) { match it {
    ::proto::kvrpcpb::CleanupRequest { context: a0, key: a1, start_version: a2, current_ts: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CleanupRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CleanupResponse) { match it {
    ::proto::kvrpcpb::CleanupResponse { region_error: a0, error: a1, commit_version: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CleanupResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommandPri) { match it {
    ::proto::kvrpcpb::CommandPri::Normal {  } => {  }
    ::proto::kvrpcpb::CommandPri::Low {  } => {  }
    ::proto::kvrpcpb::CommandPri::High {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::CommandPri>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::CommandPri> { <::proto::kvrpcpb::CommandPri>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::CommandPri) -> &'static str { <::proto::kvrpcpb::CommandPri>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::CommandPri> { <::proto::kvrpcpb::CommandPri>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::CommandPri: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::CommandPri> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommitRequest) { match it {
    ::proto::kvrpcpb::CommitRequest { context: a0, start_version: a1, keys: a2, commit_version: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &u64 = a1; let _: &Vec<Vec<u8>> = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CommitRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommitResponse) { match it {
    ::proto::kvrpcpb::CommitResponse { region_error: a0, error: a1, commit_version: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CommitResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommitRole) { match it {
    ::proto::kvrpcpb::CommitRole::Unknown {  } => {  }
    ::proto::kvrpcpb::CommitRole::Primary {  } => {  }
    ::proto::kvrpcpb::CommitRole::Secondary {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::CommitRole>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::CommitRole> { <::proto::kvrpcpb::CommitRole>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::CommitRole) -> &'static str { <::proto::kvrpcpb::CommitRole>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::CommitRole> { <::proto::kvrpcpb::CommitRole>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::CommitRole: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::CommitRole> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommitTsExpired) { match it {
    ::proto::kvrpcpb::CommitTsExpired { start_ts: a0, attempted_commit_ts: a1, key: a2, min_commit_ts: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CommitTsExpired: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::CommitTsTooLarge) { match it {
    ::proto::kvrpcpb::CommitTsTooLarge { commit_ts: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::CommitTsTooLarge: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::Context) { match it {
    ::proto::kvrpcpb::Context { region_id: a0, region_epoch: a1, peer: a2, term: a3, priority: a4, isolation_level: a5, not_fill_cache: a6, sync_log: a7, replica_read: a8, resolved_locks: a9, max_execution_duration_ms: a10, stale_read: a11, is_retry_request: a12, api_version: a13, committed_locks: a14, request_source: a15, keyspace_id: a16 } => { let _: &u64 = a0; let _: &Option<::proto::metapb::RegionEpoch> = a1; let _: &Option<::proto::metapb::Peer> = a2; let _: &u64 = a3; let _: &i32 = a4; let _: &i32 = a5; let _: &bool = a6; let _: &bool = a7; let _: &bool = a8; let _: &Vec<u64> = a9; let _: &u64 = a10; let _: &bool = a11; let _: &bool = a12; let _: &i32 = a13; let _: &Vec<u64> = a14; let _: &String = a15; let _: &u32 = a16; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Context) -> ::proto::kvrpcpb::CommandPri { <::proto::kvrpcpb::Context>::priority(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::Context, a1: ::proto::kvrpcpb::CommandPri) { <::proto::kvrpcpb::Context>::set_priority(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Context) -> ::proto::kvrpcpb::IsolationLevel { <::proto::kvrpcpb::Context>::isolation_level(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::Context, a1: ::proto::kvrpcpb::IsolationLevel) { <::proto::kvrpcpb::Context>::set_isolation_level(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Context) -> ::proto::kvrpcpb::ApiVersion { <::proto::kvrpcpb::Context>::api_version(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::Context, a1: ::proto::kvrpcpb::ApiVersion) { <::proto::kvrpcpb::Context>::set_api_version(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::Context: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::Deadlock) { match it {
    ::proto::kvrpcpb::Deadlock { lock_ts: a0, lock_key: a1, deadlock_key_hash: a2 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::Deadlock: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::FlushRequest) { match it {
    ::proto::kvrpcpb::FlushRequest { context: a0, mutations: a1, primary_key: a2, start_ts: a3, min_commit_ts: a4, generation: a5, lock_ttl: a6, assertion_level: a7 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::Mutation> = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &i32 = a7; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::FlushRequest) -> ::proto::kvrpcpb::AssertionLevel { <::proto::kvrpcpb::FlushRequest>::assertion_level(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::FlushRequest, a1: ::proto::kvrpcpb::AssertionLevel) { <::proto::kvrpcpb::FlushRequest>::set_assertion_level(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::FlushRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::FlushResponse) { match it {
    ::proto::kvrpcpb::FlushResponse { region_error: a0, errors: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KeyError> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::FlushResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::GetLockWaitInfoRequest) { match it {
    ::proto::kvrpcpb::GetLockWaitInfoRequest { context: a0 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::GetLockWaitInfoRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::GetLockWaitInfoResponse) { match it {
    ::proto::kvrpcpb::GetLockWaitInfoResponse { region_error: a0, error: a1, entries: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; let _: &Vec<::proto::kvrpcpb::WaitForEntry> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::GetLockWaitInfoResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::GetRequest) { match it {
    ::proto::kvrpcpb::GetRequest { context: a0, key: a1, version: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::GetRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::GetResponse) { match it {
    ::proto::kvrpcpb::GetResponse { region_error: a0, error: a1, value: a2, not_found: a3 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &Vec<u8> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::GetResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::IsolationLevel) { match it {
    ::proto::kvrpcpb::IsolationLevel::Si {  } => {  }
    ::proto::kvrpcpb::IsolationLevel::Rc {  } => {  }
    ::proto::kvrpcpb::IsolationLevel::RcCheckTs {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::IsolationLevel>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::IsolationLevel> { <::proto::kvrpcpb::IsolationLevel>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::IsolationLevel) -> &'static str { <::proto::kvrpcpb::IsolationLevel>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::IsolationLevel> { <::proto::kvrpcpb::IsolationLevel>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::IsolationLevel: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::IsolationLevel> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::KeyError) { match it {
    ::proto::kvrpcpb::KeyError { locked: a0, retryable: a1, abort: a2, conflict: a3, already_exist: a4, deadlock: a5, commit_ts_expired: a6, txn_not_found: a7, commit_ts_too_large: a8, assertion_failed: a9, primary_mismatch: a10 } => { let _: &Option<::proto::kvrpcpb::LockInfo> = a0; let _: &String = a1; let _: &String = a2; let _: &Option<::proto::kvrpcpb::WriteConflict> = a3; let _: &Option<::proto::kvrpcpb::AlreadyExist> = a4; let _: &Option<::proto::kvrpcpb::Deadlock> = a5; let _: &Option<::proto::kvrpcpb::CommitTsExpired> = a6; let _: &Option<::proto::kvrpcpb::TxnNotFound> = a7; let _: &Option<::proto::kvrpcpb::CommitTsTooLarge> = a8; let _: &Option<::proto::kvrpcpb::AssertionFailed> = a9; let _: &Option<::proto::kvrpcpb::PrimaryMismatch> = a10; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::KeyError: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::KeyRange) { match it {
    ::proto::kvrpcpb::KeyRange { start_key: a0, end_key: a1 } => { let _: &Vec<u8> = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::KeyRange: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::KvPair) { match it {
    ::proto::kvrpcpb::KvPair { error: a0, key: a1, value: a2 } => { let _: &Option<::proto::kvrpcpb::KeyError> = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::KvPair: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::LockInfo) { match it {
    ::proto::kvrpcpb::LockInfo { primary_lock: a0, lock_version: a1, key: a2, lock_ttl: a3, txn_size: a4, lock_type: a5, lock_for_update_ts: a6, use_async_commit: a7, min_commit_ts: a8, secondaries: a9, duration_to_last_update_ms: a10 } => { let _: &Vec<u8> = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &i32 = a5; let _: &u64 = a6; let _: &bool = a7; let _: &u64 = a8; let _: &Vec<Vec<u8>> = a9; let _: &u64 = a10; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::LockInfo) -> ::proto::kvrpcpb::Op { <::proto::kvrpcpb::LockInfo>::lock_type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::LockInfo, a1: ::proto::kvrpcpb::Op) { <::proto::kvrpcpb::LockInfo>::set_lock_type(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::LockInfo: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::Mutation) { match it {
    ::proto::kvrpcpb::Mutation { op: a0, key: a1, value: a2, assertion: a3 } => { let _: &i32 = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &i32 = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Mutation) -> ::proto::kvrpcpb::Op { <::proto::kvrpcpb::Mutation>::op(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::Mutation, a1: ::proto::kvrpcpb::Op) { <::proto::kvrpcpb::Mutation>::set_op(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Mutation) -> ::proto::kvrpcpb::Assertion { <::proto::kvrpcpb::Mutation>::assertion(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::Mutation, a1: ::proto::kvrpcpb::Assertion) { <::proto::kvrpcpb::Mutation>::set_assertion(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::Mutation: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccGetByKeyRequest) { match it {
    ::proto::kvrpcpb::MvccGetByKeyRequest { context: a0, key: a1 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccGetByKeyRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccGetByKeyResponse) { match it {
    ::proto::kvrpcpb::MvccGetByKeyResponse { region_error: a0, error: a1, info: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; let _: &Option<::proto::kvrpcpb::MvccInfo> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccGetByKeyResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccInfo) { match it {
    ::proto::kvrpcpb::MvccInfo { lock: a0, writes: a1, values: a2 } => { let _: &Option<::proto::kvrpcpb::MvccLock> = a0; let _: &Vec<::proto::kvrpcpb::MvccWrite> = a1; let _: &Vec<::proto::kvrpcpb::MvccValue> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccInfo: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccLock) { match it {
    ::proto::kvrpcpb::MvccLock { r#type: a0, start_ts: a1, primary: a2, short_value: a3 } => { let _: &i32 = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &Vec<u8> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::MvccLock) -> ::proto::kvrpcpb::Op { <::proto::kvrpcpb::MvccLock>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::MvccLock, a1: ::proto::kvrpcpb::Op) { <::proto::kvrpcpb::MvccLock>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccLock: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccValue) { match it {
    ::proto::kvrpcpb::MvccValue { start_ts: a0, value: a1 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccValue: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::MvccWrite) { match it {
    ::proto::kvrpcpb::MvccWrite { r#type: a0, start_ts: a1, commit_ts: a2, short_value: a3, has_overlapped_rollback: a4, has_gc_fence: a5, gc_fence: a6 } => { let _: &i32 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Vec<u8> = a3; let _: &bool = a4; let _: &bool = a5; let _: &u64 = a6; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::MvccWrite) -> ::proto::kvrpcpb::Op { <::proto::kvrpcpb::MvccWrite>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::MvccWrite, a1: ::proto::kvrpcpb::Op) { <::proto::kvrpcpb::MvccWrite>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::MvccWrite: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::Op) { match it {
    ::proto::kvrpcpb::Op::Put {  } => {  }
    ::proto::kvrpcpb::Op::Del {  } => {  }
    ::proto::kvrpcpb::Op::Lock {  } => {  }
    ::proto::kvrpcpb::Op::Rollback {  } => {  }
    ::proto::kvrpcpb::Op::Insert {  } => {  }
    ::proto::kvrpcpb::Op::PessimisticLock {  } => {  }
    ::proto::kvrpcpb::Op::CheckNotExists {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::Op>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::Op> { <::proto::kvrpcpb::Op>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::Op) -> &'static str { <::proto::kvrpcpb::Op>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::Op> { <::proto::kvrpcpb::Op>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::Op: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::Op> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticLockKeyResult) { match it {
    ::proto::kvrpcpb::PessimisticLockKeyResult { r#type: a0, value: a1, existence: a2, locked_with_conflict_ts: a3, skip_resolving_lock: a4 } => { let _: &i32 = a0; let _: &Vec<u8> = a1; let _: &bool = a2; let _: &u64 = a3; let _: &bool = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PessimisticLockKeyResult) -> ::proto::kvrpcpb::PessimisticLockKeyResultType { <::proto::kvrpcpb::PessimisticLockKeyResult>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::PessimisticLockKeyResult, a1: ::proto::kvrpcpb::PessimisticLockKeyResultType) { <::proto::kvrpcpb::PessimisticLockKeyResult>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticLockKeyResult: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticLockKeyResultType) { match it {
    ::proto::kvrpcpb::PessimisticLockKeyResultType::LockResultNormal {  } => {  }
    ::proto::kvrpcpb::PessimisticLockKeyResultType::LockResultLockedWithConflict {  } => {  }
    ::proto::kvrpcpb::PessimisticLockKeyResultType::LockResultFailed {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::PessimisticLockKeyResultType>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::PessimisticLockKeyResultType> { <::proto::kvrpcpb::PessimisticLockKeyResultType>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PessimisticLockKeyResultType) -> &'static str { <::proto::kvrpcpb::PessimisticLockKeyResultType>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::PessimisticLockKeyResultType> { <::proto::kvrpcpb::PessimisticLockKeyResultType>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticLockKeyResultType: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::PessimisticLockKeyResultType> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticLockRequest) { match it {
    ::proto::kvrpcpb::PessimisticLockRequest { context: a0, mutations: a1, primary_lock: a2, start_version: a3, lock_ttl: a4, for_update_ts: a5, is_first_lock: a6, wait_timeout: a7, return_values: a8, min_commit_ts: a9, check_existence: a10, lock_only_if_exists: a11, wake_up_mode: a12 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::Mutation> = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &bool = a6; let _: &i64 = a7; let _: &bool = a8; let _: &u64 = a9; let _: &bool = a10; let _: &bool = a11; let _: &i32 = a12; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PessimisticLockRequest) -> ::proto::kvrpcpb::PessimisticLockWakeUpMode { <::proto::kvrpcpb::PessimisticLockRequest>::wake_up_mode(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::PessimisticLockRequest, a1: ::proto::kvrpcpb::PessimisticLockWakeUpMode) { <::proto::kvrpcpb::PessimisticLockRequest>::set_wake_up_mode(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticLockRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticLockResponse) { match it {
    ::proto::kvrpcpb::PessimisticLockResponse { region_error: a0, errors: a1, values: a2, not_founds: a3, results: a4 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KeyError> = a1; let _: &Vec<Vec<u8>> = a2; let _: &Vec<bool> = a3; let _: &Vec<::proto::kvrpcpb::PessimisticLockKeyResult> = a4; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticLockResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticLockWakeUpMode) { match it {
    ::proto::kvrpcpb::PessimisticLockWakeUpMode::WakeUpModeNormal {  } => {  }
    ::proto::kvrpcpb::PessimisticLockWakeUpMode::WakeUpModeForceLock {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::PessimisticLockWakeUpMode>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::PessimisticLockWakeUpMode> { <::proto::kvrpcpb::PessimisticLockWakeUpMode>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PessimisticLockWakeUpMode) -> &'static str { <::proto::kvrpcpb::PessimisticLockWakeUpMode>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::PessimisticLockWakeUpMode> { <::proto::kvrpcpb::PessimisticLockWakeUpMode>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticLockWakeUpMode: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::PessimisticLockWakeUpMode> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticRollbackRequest) { match it {
    ::proto::kvrpcpb::PessimisticRollbackRequest { context: a0, start_version: a1, for_update_ts: a2, keys: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Vec<Vec<u8>> = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticRollbackRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PessimisticRollbackResponse) { match it {
    ::proto::kvrpcpb::PessimisticRollbackResponse { region_error: a0, errors: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KeyError> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::PessimisticRollbackResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PrewriteRequest) { match it {
    ::proto::kvrpcpb::PrewriteRequest { context: a0, mutations: a1, primary_lock: a2, start_version: a3, lock_ttl: a4, skip_constraint_check: a5, pessimistic_actions: a6, txn_size: a7, for_update_ts: a8, min_commit_ts: a9, use_async_commit: a10, secondaries: a11, try_one_pc: a12, max_commit_ts: a13, assertion_level: a14, for_update_ts_constraints: a15 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::Mutation> = a1; let _: &Vec<u8> = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &bool = a5; let _: &Vec<i32> = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &bool = a10; let _: &Vec<Vec<u8>> = a11; let _: &bool = a12; let _: &u64 = a13; let _: &i32 = a14; let _: &Vec<::proto::kvrpcpb::prewrite_request::ForUpdateTsConstraint> = a15; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PrewriteRequest) -> ::std::iter::FilterMap<::std::iter::Cloned<::std::slice::Iter<'this, i32>>, fn(i32) -> Option<::proto::kvrpcpb::prewrite_request::PessimisticAction>> { <::proto::kvrpcpb::PrewriteRequest>::pessimistic_actions(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::PrewriteRequest, a1: ::proto::kvrpcpb::prewrite_request::PessimisticAction) { <::proto::kvrpcpb::PrewriteRequest>::push_pessimistic_actions(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::PrewriteRequest) -> ::proto::kvrpcpb::AssertionLevel { <::proto::kvrpcpb::PrewriteRequest>::assertion_level(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::PrewriteRequest, a1: ::proto::kvrpcpb::AssertionLevel) { <::proto::kvrpcpb::PrewriteRequest>::set_assertion_level(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::PrewriteRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PrewriteResponse) { match it {
    ::proto::kvrpcpb::PrewriteResponse { region_error: a0, errors: a1, min_commit_ts: a2, one_pc_commit_ts: a3 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KeyError> = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::PrewriteResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::PrimaryMismatch) { match it {
    ::proto::kvrpcpb::PrimaryMismatch { lock_info: a0 } => { let _: &Option<::proto::kvrpcpb::LockInfo> = a0; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::PrimaryMismatch: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchDeleteRequest) { match it {
    ::proto::kvrpcpb::RawBatchDeleteRequest { context: a0, keys: a1, cf: a2, for_cas: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<Vec<u8>> = a1; let _: &String = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchDeleteRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchDeleteResponse) { match it {
    ::proto::kvrpcpb::RawBatchDeleteResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchDeleteResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchGetRequest) { match it {
    ::proto::kvrpcpb::RawBatchGetRequest { context: a0, keys: a1, cf: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<Vec<u8>> = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchGetRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchGetResponse) { match it {
    ::proto::kvrpcpb::RawBatchGetResponse { region_error: a0, pairs: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchGetResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchPutRequest) { match it {
    ::proto::kvrpcpb::RawBatchPutRequest { context: a0, pairs: a1, cf: a2, ttl: a3, for_cas: a4, ttls: a5 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; let _: &String = a2; let _: &u64 = a3; let _: &bool = a4; let _: &Vec<u64> = a5; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchPutRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchPutResponse) { match it {
    ::proto::kvrpcpb::RawBatchPutResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchPutResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchScanRequest) { match it {
    ::proto::kvrpcpb::RawBatchScanRequest { context: a0, ranges: a1, each_limit: a2, key_only: a3, cf: a4, reverse: a5 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<::proto::kvrpcpb::KeyRange> = a1; let _: &u32 = a2; let _: &bool = a3; let _: &String = a4; let _: &bool = a5; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchScanRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawBatchScanResponse) { match it {
    ::proto::kvrpcpb::RawBatchScanResponse { region_error: a0, kvs: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawBatchScanResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawCasRequest) { match it {
    ::proto::kvrpcpb::RawCasRequest { context: a0, key: a1, value: a2, previous_not_exist: a3, previous_value: a4, cf: a5, ttl: a6 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &bool = a3; let _: &Vec<u8> = a4; let _: &String = a5; let _: &u64 = a6; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawCasRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawCasResponse) { match it {
    ::proto::kvrpcpb::RawCasResponse { region_error: a0, error: a1, succeed: a2, previous_not_exist: a3, previous_value: a4 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; let _: &bool = a2; let _: &bool = a3; let _: &Vec<u8> = a4; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawCasResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawDeleteRangeRequest) { match it {
    ::proto::kvrpcpb::RawDeleteRangeRequest { context: a0, start_key: a1, end_key: a2, cf: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &String = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawDeleteRangeRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawDeleteRangeResponse) { match it {
    ::proto::kvrpcpb::RawDeleteRangeResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawDeleteRangeResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawDeleteRequest) { match it {
    ::proto::kvrpcpb::RawDeleteRequest { context: a0, key: a1, cf: a2, for_cas: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &String = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawDeleteRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawDeleteResponse) { match it {
    ::proto::kvrpcpb::RawDeleteResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawDeleteResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawGetKeyTtlRequest) { match it {
    ::proto::kvrpcpb::RawGetKeyTtlRequest { context: a0, key: a1, cf: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawGetKeyTtlRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawGetKeyTtlResponse) { match it {
    ::proto::kvrpcpb::RawGetKeyTtlResponse { region_error: a0, error: a1, ttl: a2, not_found: a3 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; let _: &u64 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawGetKeyTtlResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawGetRequest) { match it {
    ::proto::kvrpcpb::RawGetRequest { context: a0, key: a1, cf: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawGetRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawGetResponse) { match it {
    ::proto::kvrpcpb::RawGetResponse { region_error: a0, error: a1, value: a2, not_found: a3 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; let _: &Vec<u8> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawGetResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawPutRequest) { match it {
    ::proto::kvrpcpb::RawPutRequest { context: a0, key: a1, value: a2, cf: a3, ttl: a4, for_cas: a5 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &String = a3; let _: &u64 = a4; let _: &bool = a5; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawPutRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawPutResponse) { match it {
    ::proto::kvrpcpb::RawPutResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawPutResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawScanRequest) { match it {
    ::proto::kvrpcpb::RawScanRequest { context: a0, start_key: a1, limit: a2, key_only: a3, cf: a4, reverse: a5, end_key: a6 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u32 = a2; let _: &bool = a3; let _: &String = a4; let _: &bool = a5; let _: &Vec<u8> = a6; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawScanRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RawScanResponse) { match it {
    ::proto::kvrpcpb::RawScanResponse { region_error: a0, kvs: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::RawScanResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::RequestOrigin) { match it {
    ::proto::kvrpcpb::RequestOrigin::Unknown {  } => {  }
    ::proto::kvrpcpb::RequestOrigin::TiDb {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::RequestOrigin>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::RequestOrigin> { <::proto::kvrpcpb::RequestOrigin>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::RequestOrigin) -> &'static str { <::proto::kvrpcpb::RequestOrigin>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::RequestOrigin> { <::proto::kvrpcpb::RequestOrigin>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::RequestOrigin: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::RequestOrigin> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ResolveLockRequest) { match it {
    ::proto::kvrpcpb::ResolveLockRequest { context: a0, start_version: a1, commit_version: a2, txn_infos: a3, keys: a4 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Vec<::proto::kvrpcpb::TxnInfo> = a3; let _: &Vec<Vec<u8>> = a4; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ResolveLockRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ResolveLockResponse) { match it {
    ::proto::kvrpcpb::ResolveLockResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ResolveLockResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ScanLockRequest) { match it {
    ::proto::kvrpcpb::ScanLockRequest { context: a0, max_version: a1, start_key: a2, limit: a3, end_key: a4 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &u32 = a3; let _: &Vec<u8> = a4; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ScanLockRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ScanLockResponse) { match it {
    ::proto::kvrpcpb::ScanLockResponse { region_error: a0, error: a1, locks: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &Vec<::proto::kvrpcpb::LockInfo> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ScanLockResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ScanRequest) { match it {
    ::proto::kvrpcpb::ScanRequest { context: a0, start_key: a1, limit: a2, version: a3, key_only: a4, reverse: a5, end_key: a6, sample_step: a7 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u32 = a2; let _: &u64 = a3; let _: &bool = a4; let _: &bool = a5; let _: &Vec<u8> = a6; let _: &u32 = a7; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ScanRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::ScanResponse) { match it {
    ::proto::kvrpcpb::ScanResponse { region_error: a0, pairs: a1, error: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Vec<::proto::kvrpcpb::KvPair> = a1; let _: &Option<::proto::kvrpcpb::KeyError> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::ScanResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::TxnHeartBeatRequest) { match it {
    ::proto::kvrpcpb::TxnHeartBeatRequest { context: a0, primary_lock: a1, start_version: a2, advise_lock_ttl: a3 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::TxnHeartBeatRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::TxnHeartBeatResponse) { match it {
    ::proto::kvrpcpb::TxnHeartBeatResponse { region_error: a0, error: a1, lock_ttl: a2 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &Option<::proto::kvrpcpb::KeyError> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::TxnHeartBeatResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::TxnInfo) { match it {
    ::proto::kvrpcpb::TxnInfo { txn: a0, status: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::TxnInfo: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::TxnNotFound) { match it {
    ::proto::kvrpcpb::TxnNotFound { start_ts: a0, primary_key: a1 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::TxnNotFound: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::TxnStatus) { match it {
    ::proto::kvrpcpb::TxnStatus { start_ts: a0, min_commit_ts: a1, commit_ts: a2, rolled_back: a3, is_completed: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &bool = a3; let _: &bool = a4; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::TxnStatus: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::UnsafeDestroyRangeRequest) { match it {
    ::proto::kvrpcpb::UnsafeDestroyRangeRequest { context: a0, start_key: a1, end_key: a2 } => { let _: &Option<::proto::kvrpcpb::Context> = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::UnsafeDestroyRangeRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::UnsafeDestroyRangeResponse) { match it {
    ::proto::kvrpcpb::UnsafeDestroyRangeResponse { region_error: a0, error: a1 } => { let _: &Option<::proto::errorpb::Error> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::UnsafeDestroyRangeResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::WaitForEntry) { match it {
    ::proto::kvrpcpb::WaitForEntry { txn: a0, wait_for_txn: a1, key: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::WaitForEntry: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::WriteConflict) { match it {
    ::proto::kvrpcpb::WriteConflict { start_ts: a0, conflict_ts: a1, key: a2, primary: a3, conflict_commit_ts: a4, reason: a5 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &Vec<u8> = a3; let _: &u64 = a4; let _: &i32 = a5; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::WriteConflict) -> ::proto::kvrpcpb::write_conflict::Reason { <::proto::kvrpcpb::WriteConflict>::reason(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::kvrpcpb::WriteConflict, a1: ::proto::kvrpcpb::write_conflict::Reason) { <::proto::kvrpcpb::WriteConflict>::set_reason(a0, a1) } };
const _: () = { fn f() where ::proto::kvrpcpb::WriteConflict: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::kvrpcpb::prewrite_request; };
const _: () = { use ::proto::kvrpcpb::write_conflict; };
const _: () = { fn f(it: &::proto::metapb::Cluster) { match it {
    ::proto::metapb::Cluster { id: a0, max_peer_count: a1 } => { let _: &u64 = a0; let _: &u32 = a1; }
} } };
const _: () = { fn f() where ::proto::metapb::Cluster: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::NodeState) { match it {
    ::proto::metapb::NodeState::Preparing {  } => {  }
    ::proto::metapb::NodeState::Serving {  } => {  }
    ::proto::metapb::NodeState::Removing {  } => {  }
    ::proto::metapb::NodeState::Removed {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::metapb::NodeState>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::metapb::NodeState> { <::proto::metapb::NodeState>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::NodeState) -> &'static str { <::proto::metapb::NodeState>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::metapb::NodeState> { <::proto::metapb::NodeState>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::metapb::NodeState: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::metapb::NodeState> {} };
const _: () = { fn f(it: &::proto::metapb::Peer) { match it {
    ::proto::metapb::Peer { id: a0, store_id: a1, role: a2, is_witness: a3 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &i32 = a2; let _: &bool = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::Peer) -> ::proto::metapb::PeerRole { <::proto::metapb::Peer>::role(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::metapb::Peer, a1: ::proto::metapb::PeerRole) { <::proto::metapb::Peer>::set_role(a0, a1) } };
const _: () = { fn f() where ::proto::metapb::Peer: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::PeerRole) { match it {
    ::proto::metapb::PeerRole::Voter {  } => {  }
    ::proto::metapb::PeerRole::Learner {  } => {  }
    ::proto::metapb::PeerRole::IncomingVoter {  } => {  }
    ::proto::metapb::PeerRole::DemotingVoter {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::metapb::PeerRole>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::metapb::PeerRole> { <::proto::metapb::PeerRole>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::PeerRole) -> &'static str { <::proto::metapb::PeerRole>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::metapb::PeerRole> { <::proto::metapb::PeerRole>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::metapb::PeerRole: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::metapb::PeerRole> {} };
const _: () = { fn f(it: &::proto::metapb::Region) { match it {
    ::proto::metapb::Region { id: a0, start_key: a1, end_key: a2, region_epoch: a3, peers: a4 } => { let _: &u64 = a0; let _: &Vec<u8> = a1; let _: &Vec<u8> = a2; let _: &Option<::proto::metapb::RegionEpoch> = a3; let _: &Vec<::proto::metapb::Peer> = a4; }
} } };
const _: () = { fn f() where ::proto::metapb::Region: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::RegionEpoch) { match it {
    ::proto::metapb::RegionEpoch { conf_ver: a0, version: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::metapb::RegionEpoch: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::Store) { match it {
    ::proto::metapb::Store { id: a0, address: a1, state: a2, labels: a3, version: a4, peer_address: a5, status_address: a6, git_hash: a7, start_timestamp: a8, deploy_path: a9, last_heartbeat: a10, physically_destroyed: a11, node_state: a12 } => { let _: &u64 = a0; let _: &String = a1; let _: &i32 = a2; let _: &Vec<::proto::metapb::StoreLabel> = a3; let _: &String = a4; let _: &String = a5; let _: &String = a6; let _: &String = a7; let _: &i64 = a8; let _: &String = a9; let _: &i64 = a10; let _: &bool = a11; let _: &i32 = a12; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::Store) -> ::proto::metapb::StoreState { <::proto::metapb::Store>::state(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::metapb::Store, a1: ::proto::metapb::StoreState) { <::proto::metapb::Store>::set_state(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::Store) -> ::proto::metapb::NodeState { <::proto::metapb::Store>::node_state(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::metapb::Store, a1: ::proto::metapb::NodeState) { <::proto::metapb::Store>::set_node_state(a0, a1) } };
const _: () = { fn f() where ::proto::metapb::Store: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::StoreLabel) { match it {
    ::proto::metapb::StoreLabel { key: a0, value: a1 } => { let _: &String = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::metapb::StoreLabel: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::metapb::StoreState) { match it {
    ::proto::metapb::StoreState::Up {  } => {  }
    ::proto::metapb::StoreState::Offline {  } => {  }
    ::proto::metapb::StoreState::Tombstone {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::metapb::StoreState>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::metapb::StoreState> { <::proto::metapb::StoreState>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::metapb::StoreState) -> &'static str { <::proto::metapb::StoreState>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::metapb::StoreState> { <::proto::metapb::StoreState>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::metapb::StoreState: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::metapb::StoreState> {} };
const _: () = { fn f(it: &::proto::pd_peer::Ack) { match it {
    ::proto::pd_peer::Ack {  } => {  }
} } };
const _: () = { fn f() where ::proto::pd_peer::Ack: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pd_peer::Batch) { match it {
    ::proto::pd_peer::Batch { raft: a0, regions: a1, from: a2, client_url: a3 } => { let _: &Vec<Vec<u8>> = a0; let _: &Vec<u8> = a1; let _: &u64 = a2; let _: &String = a3; }
} } };
const _: () = { fn f() where ::proto::pd_peer::Batch: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::pd_peer::peer_client; };
const _: () = { use ::proto::pd_peer::peer_server; };
const _: () = { fn f(it: &::proto::pdpb::AllocIdRequest) { match it {
    ::proto::pdpb::AllocIdRequest { header: a0, count: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u32 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::AllocIdRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::AllocIdResponse) { match it {
    ::proto::pdpb::AllocIdResponse { header: a0, id: a1, count: a2 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &u64 = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::AllocIdResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::AskBatchSplitRequest) { match it {
    ::proto::pdpb::AskBatchSplitRequest { header: a0, region: a1, split_count: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::metapb::Region> = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::AskBatchSplitRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::AskBatchSplitResponse) { match it {
    ::proto::pdpb::AskBatchSplitResponse { header: a0, ids: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<::proto::pdpb::SplitId> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::AskBatchSplitResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::BatchScanRegionsRequest) { match it {
    ::proto::pdpb::BatchScanRegionsRequest { header: a0, need_buckets: a1, ranges: a2, limit: a3, contain_all_key_range: a4 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &bool = a1; let _: &Vec<::proto::pdpb::KeyRange> = a2; let _: &i32 = a3; let _: &bool = a4; }
} } };
const _: () = { fn f() where ::proto::pdpb::BatchScanRegionsRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::BatchScanRegionsResponse) { match it {
    ::proto::pdpb::BatchScanRegionsResponse { header: a0, regions: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<::proto::pdpb::Region> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::BatchScanRegionsResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::BootstrapRequest) { match it {
    ::proto::pdpb::BootstrapRequest { header: a0, store: a1, region: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::metapb::Store> = a1; let _: &Option<::proto::metapb::Region> = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::BootstrapRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::BootstrapResponse) { match it {
    ::proto::pdpb::BootstrapResponse { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::BootstrapResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ChangePeer) { match it {
    ::proto::pdpb::ChangePeer { peer: a0, change_type: a1 } => { let _: &Option<::proto::metapb::Peer> = a0; let _: &i32 = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::ChangePeer) -> ::proto::eraftpb::ConfChangeType { <::proto::pdpb::ChangePeer>::change_type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::pdpb::ChangePeer, a1: ::proto::eraftpb::ConfChangeType) { <::proto::pdpb::ChangePeer>::set_change_type(a0, a1) } };
const _: () = { fn f() where ::proto::pdpb::ChangePeer: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ChangePeerV2) { match it {
    ::proto::pdpb::ChangePeerV2 { changes: a0 } => { let _: &Vec<::proto::pdpb::ChangePeer> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::ChangePeerV2: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::CheckPolicy) { match it {
    ::proto::pdpb::CheckPolicy::Scan {  } => {  }
    ::proto::pdpb::CheckPolicy::Approximate {  } => {  }
    ::proto::pdpb::CheckPolicy::Usekey {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::pdpb::CheckPolicy>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::pdpb::CheckPolicy> { <::proto::pdpb::CheckPolicy>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::CheckPolicy) -> &'static str { <::proto::pdpb::CheckPolicy>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::pdpb::CheckPolicy> { <::proto::pdpb::CheckPolicy>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::pdpb::CheckPolicy: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::pdpb::CheckPolicy> {} };
const _: () = { fn f(it: &::proto::pdpb::Error) { match it {
    ::proto::pdpb::Error { r#type: a0, message: a1 } => { let _: &i32 = a0; let _: &String = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::Error) -> ::proto::pdpb::ErrorType { <::proto::pdpb::Error>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::pdpb::Error, a1: ::proto::pdpb::ErrorType) { <::proto::pdpb::Error>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::pdpb::Error: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ErrorType) { match it {
    ::proto::pdpb::ErrorType::Ok {  } => {  }
    ::proto::pdpb::ErrorType::Unknown {  } => {  }
    ::proto::pdpb::ErrorType::NotBootstrapped {  } => {  }
    ::proto::pdpb::ErrorType::StoreTombstone {  } => {  }
    ::proto::pdpb::ErrorType::AlreadyBootstrapped {  } => {  }
    ::proto::pdpb::ErrorType::IncompatibleVersion {  } => {  }
    ::proto::pdpb::ErrorType::RegionNotFound {  } => {  }
    ::proto::pdpb::ErrorType::GlobalConfigNotFound {  } => {  }
    ::proto::pdpb::ErrorType::DuplicatedEntry {  } => {  }
    ::proto::pdpb::ErrorType::EntryNotFound {  } => {  }
    ::proto::pdpb::ErrorType::InvalidValue {  } => {  }
    ::proto::pdpb::ErrorType::DataCompacted {  } => {  }
    ::proto::pdpb::ErrorType::RegionsNotContainAllKeyRange {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::pdpb::ErrorType>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::pdpb::ErrorType> { <::proto::pdpb::ErrorType>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::ErrorType) -> &'static str { <::proto::pdpb::ErrorType>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::pdpb::ErrorType> { <::proto::pdpb::ErrorType>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::pdpb::ErrorType: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::pdpb::ErrorType> {} };
const _: () = { fn f(it: &::proto::pdpb::GetAllStoresRequest) { match it {
    ::proto::pdpb::GetAllStoresRequest { header: a0, exclude_tombstone_stores: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetAllStoresRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetAllStoresResponse) { match it {
    ::proto::pdpb::GetAllStoresResponse { header: a0, stores: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<::proto::metapb::Store> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetAllStoresResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetClusterConfigRequest) { match it {
    ::proto::pdpb::GetClusterConfigRequest { header: a0 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetClusterConfigRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetClusterConfigResponse) { match it {
    ::proto::pdpb::GetClusterConfigResponse { header: a0, cluster: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::metapb::Cluster> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetClusterConfigResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetClusterInfoRequest) { match it {
    ::proto::pdpb::GetClusterInfoRequest { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetClusterInfoRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetClusterInfoResponse) { match it {
    ::proto::pdpb::GetClusterInfoResponse { header: a0, service_modes: a1, tso_urls: a2 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<i32> = a1; let _: &Vec<String> = a2; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::GetClusterInfoResponse) -> ::std::iter::FilterMap<::std::iter::Cloned<::std::slice::Iter<'this, i32>>, fn(i32) -> Option<::proto::pdpb::ServiceMode>> { <::proto::pdpb::GetClusterInfoResponse>::service_modes(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::pdpb::GetClusterInfoResponse, a1: ::proto::pdpb::ServiceMode) { <::proto::pdpb::GetClusterInfoResponse>::push_service_modes(a0, a1) } };
const _: () = { fn f() where ::proto::pdpb::GetClusterInfoResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetGcSafePointRequest) { match it {
    ::proto::pdpb::GetGcSafePointRequest { header: a0 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetGcSafePointRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetGcSafePointResponse) { match it {
    ::proto::pdpb::GetGcSafePointResponse { header: a0, safe_point: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetGcSafePointResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetMembersRequest) { match it {
    ::proto::pdpb::GetMembersRequest { header: a0 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetMembersRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetMembersResponse) { match it {
    ::proto::pdpb::GetMembersResponse { header: a0, members: a1, leader: a2, etcd_leader: a3, tso_allocator_leaders: a4 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<::proto::pdpb::Member> = a1; let _: &Option<::proto::pdpb::Member> = a2; let _: &Option<::proto::pdpb::Member> = a3; let _: &::std::collections::HashMap<String, ::proto::pdpb::Member> = a4; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetMembersResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetMinTsRequest) { match it {
    ::proto::pdpb::GetMinTsRequest { header: a0 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetMinTsRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetMinTsResponse) { match it {
    ::proto::pdpb::GetMinTsResponse { header: a0, timestamp: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::pdpb::Timestamp> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetMinTsResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetOperatorRequest) { match it {
    ::proto::pdpb::GetOperatorRequest { header: a0, region_id: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetOperatorRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetOperatorResponse) { match it {
    ::proto::pdpb::GetOperatorResponse { header: a0, region_id: a1, desc: a2, status: a3, kind: a4 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &u64 = a1; let _: &Vec<u8> = a2; let _: &i32 = a3; let _: &Vec<u8> = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::GetOperatorResponse) -> ::proto::pdpb::OperatorStatus { <::proto::pdpb::GetOperatorResponse>::status(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::pdpb::GetOperatorResponse, a1: ::proto::pdpb::OperatorStatus) { <::proto::pdpb::GetOperatorResponse>::set_status(a0, a1) } };
const _: () = { fn f() where ::proto::pdpb::GetOperatorResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetRegionByIdRequest) { match it {
    ::proto::pdpb::GetRegionByIdRequest { header: a0, region_id: a1, need_buckets: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u64 = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetRegionByIdRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetRegionRequest) { match it {
    ::proto::pdpb::GetRegionRequest { header: a0, region_key: a1, need_buckets: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Vec<u8> = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetRegionRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetRegionResponse) { match it {
    ::proto::pdpb::GetRegionResponse { header: a0, region: a1, leader: a2, down_peers: a3, pending_peers: a4 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::metapb::Region> = a1; let _: &Option<::proto::metapb::Peer> = a2; let _: &Vec<::proto::pdpb::PeerStats> = a3; let _: &Vec<::proto::metapb::Peer> = a4; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetRegionResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetStoreRequest) { match it {
    ::proto::pdpb::GetStoreRequest { header: a0, store_id: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetStoreRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::GetStoreResponse) { match it {
    ::proto::pdpb::GetStoreResponse { header: a0, store: a1, stats: a2 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::metapb::Store> = a1; let _: &Option<::proto::pdpb::StoreStats> = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::GetStoreResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::IsBootstrappedRequest) { match it {
    ::proto::pdpb::IsBootstrappedRequest { header: a0 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::IsBootstrappedRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::IsBootstrappedResponse) { match it {
    ::proto::pdpb::IsBootstrappedResponse { header: a0, bootstrapped: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::IsBootstrappedResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::KeyRange) { match it {
    ::proto::pdpb::KeyRange { start_key: a0, end_key: a1 } => { let _: &Vec<u8> = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::KeyRange: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::Member) { match it {
    ::proto::pdpb::Member { name: a0, member_id: a1, peer_urls: a2, client_urls: a3, leader_priority: a4, deploy_path: a5, binary_version: a6, git_hash: a7, dc_location: a8 } => { let _: &String = a0; let _: &u64 = a1; let _: &Vec<String> = a2; let _: &Vec<String> = a3; let _: &i32 = a4; let _: &String = a5; let _: &String = a6; let _: &String = a7; let _: &String = a8; }
} } };
const _: () = { fn f() where ::proto::pdpb::Member: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::Merge) { match it {
    ::proto::pdpb::Merge { target: a0 } => { let _: &Option<::proto::metapb::Region> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::Merge: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::OperatorStatus) { match it {
    ::proto::pdpb::OperatorStatus::Success {  } => {  }
    ::proto::pdpb::OperatorStatus::Timeout {  } => {  }
    ::proto::pdpb::OperatorStatus::Cancel {  } => {  }
    ::proto::pdpb::OperatorStatus::Replace {  } => {  }
    ::proto::pdpb::OperatorStatus::Running {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::pdpb::OperatorStatus>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::pdpb::OperatorStatus> { <::proto::pdpb::OperatorStatus>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::OperatorStatus) -> &'static str { <::proto::pdpb::OperatorStatus>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::pdpb::OperatorStatus> { <::proto::pdpb::OperatorStatus>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::pdpb::OperatorStatus: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::pdpb::OperatorStatus> {} };
const _: () = { fn f(it: &::proto::pdpb::PeerStat) { match it {
    ::proto::pdpb::PeerStat { region_id: a0, read_keys: a1, read_bytes: a2, written_keys: a3, written_bytes: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; }
} } };
const _: () = { fn f() where ::proto::pdpb::PeerStat: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::PeerStats) { match it {
    ::proto::pdpb::PeerStats { peer: a0, down_seconds: a1 } => { let _: &Option<::proto::metapb::Peer> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::PeerStats: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::PutClusterConfigRequest) { match it {
    ::proto::pdpb::PutClusterConfigRequest { header: a0, cluster: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::metapb::Cluster> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::PutClusterConfigRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::PutClusterConfigResponse) { match it {
    ::proto::pdpb::PutClusterConfigResponse { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::PutClusterConfigResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::PutStoreRequest) { match it {
    ::proto::pdpb::PutStoreRequest { header: a0, store: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::metapb::Store> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::PutStoreRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::PutStoreResponse) { match it {
    ::proto::pdpb::PutStoreResponse { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::PutStoreResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::Region) { match it {
    ::proto::pdpb::Region { region: a0, leader: a1, down_peers: a2, pending_peers: a3 } => { let _: &Option<::proto::metapb::Region> = a0; let _: &Option<::proto::metapb::Peer> = a1; let _: &Vec<::proto::pdpb::PeerStats> = a2; let _: &Vec<::proto::metapb::Peer> = a3; }
} } };
const _: () = { fn f() where ::proto::pdpb::Region: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::RegionHeartbeatRequest) { match it {
    ::proto::pdpb::RegionHeartbeatRequest { header: a0, region: a1, leader: a2, down_peers: a3, pending_peers: a4, bytes_written: a5, bytes_read: a6, keys_written: a7, keys_read: a8, approximate_size: a9, interval: a10, approximate_keys: a11, term: a12, cpu_usage: a13 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::metapb::Region> = a1; let _: &Option<::proto::metapb::Peer> = a2; let _: &Vec<::proto::pdpb::PeerStats> = a3; let _: &Vec<::proto::metapb::Peer> = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &Option<::proto::pdpb::TimeInterval> = a10; let _: &u64 = a11; let _: &u64 = a12; let _: &u64 = a13; }
} } };
const _: () = { fn f() where ::proto::pdpb::RegionHeartbeatRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::RegionHeartbeatResponse) { match it {
    ::proto::pdpb::RegionHeartbeatResponse { header: a0, change_peer: a1, transfer_leader: a2, region_id: a3, region_epoch: a4, target_peer: a5, merge: a6, split_region: a7, change_peer_v2: a8 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Option<::proto::pdpb::ChangePeer> = a1; let _: &Option<::proto::pdpb::TransferLeader> = a2; let _: &u64 = a3; let _: &Option<::proto::metapb::RegionEpoch> = a4; let _: &Option<::proto::metapb::Peer> = a5; let _: &Option<::proto::pdpb::Merge> = a6; let _: &Option<::proto::pdpb::SplitRegion> = a7; let _: &Option<::proto::pdpb::ChangePeerV2> = a8; }
} } };
const _: () = { fn f() where ::proto::pdpb::RegionHeartbeatResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ReportBatchSplitRequest) { match it {
    ::proto::pdpb::ReportBatchSplitRequest { header: a0, regions: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Vec<::proto::metapb::Region> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::ReportBatchSplitRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ReportBatchSplitResponse) { match it {
    ::proto::pdpb::ReportBatchSplitResponse { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::ReportBatchSplitResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ReportMinResolvedTsRequest) { match it {
    ::proto::pdpb::ReportMinResolvedTsRequest { header: a0, store_id: a1, min_resolved_ts: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::ReportMinResolvedTsRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ReportMinResolvedTsResponse) { match it {
    ::proto::pdpb::ReportMinResolvedTsResponse { header: a0 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; }
} } };
const _: () = { fn f() where ::proto::pdpb::ReportMinResolvedTsResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::RequestHeader) { match it {
    ::proto::pdpb::RequestHeader { cluster_id: a0, sender_id: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::RequestHeader: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ResponseHeader) { match it {
    ::proto::pdpb::ResponseHeader { cluster_id: a0, error: a1 } => { let _: &u64 = a0; let _: &Option<::proto::pdpb::Error> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::ResponseHeader: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ScanRegionsRequest) { match it {
    ::proto::pdpb::ScanRegionsRequest { header: a0, start_key: a1, limit: a2, end_key: a3 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Vec<u8> = a1; let _: &i32 = a2; let _: &Vec<u8> = a3; }
} } };
const _: () = { fn f() where ::proto::pdpb::ScanRegionsRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ScanRegionsResponse) { match it {
    ::proto::pdpb::ScanRegionsResponse { header: a0, region_metas: a1, leaders: a2, regions: a3 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<::proto::metapb::Region> = a1; let _: &Vec<::proto::metapb::Peer> = a2; let _: &Vec<::proto::pdpb::Region> = a3; }
} } };
const _: () = { fn f() where ::proto::pdpb::ScanRegionsResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::ServiceMode) { match it {
    ::proto::pdpb::ServiceMode::UnknownSvcMode {  } => {  }
    ::proto::pdpb::ServiceMode::PdSvcMode {  } => {  }
    ::proto::pdpb::ServiceMode::ApiSvcMode {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::pdpb::ServiceMode>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::pdpb::ServiceMode> { <::proto::pdpb::ServiceMode>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::ServiceMode) -> &'static str { <::proto::pdpb::ServiceMode>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::pdpb::ServiceMode> { <::proto::pdpb::ServiceMode>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::pdpb::ServiceMode: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::pdpb::ServiceMode> {} };
const _: () = { fn f(it: &::proto::pdpb::SplitId) { match it {
    ::proto::pdpb::SplitId { new_region_id: a0, new_peer_ids: a1 } => { let _: &u64 = a0; let _: &Vec<u64> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::SplitId: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::SplitRegion) { match it {
    ::proto::pdpb::SplitRegion { policy: a0, keys: a1 } => { let _: &i32 = a0; let _: &Vec<Vec<u8>> = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::pdpb::SplitRegion) -> ::proto::pdpb::CheckPolicy { <::proto::pdpb::SplitRegion>::policy(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::pdpb::SplitRegion, a1: ::proto::pdpb::CheckPolicy) { <::proto::pdpb::SplitRegion>::set_policy(a0, a1) } };
const _: () = { fn f() where ::proto::pdpb::SplitRegion: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::StoreHeartbeatRequest) { match it {
    ::proto::pdpb::StoreHeartbeatRequest { header: a0, stats: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Option<::proto::pdpb::StoreStats> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::StoreHeartbeatRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::StoreHeartbeatResponse) { match it {
    ::proto::pdpb::StoreHeartbeatResponse { header: a0, cluster_version: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &String = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::StoreHeartbeatResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::StoreStats) { match it {
    ::proto::pdpb::StoreStats { store_id: a0, capacity: a1, available: a2, region_count: a3, sending_snap_count: a4, receiving_snap_count: a5, start_time: a6, applying_snap_count: a7, is_busy: a8, used_size: a9, bytes_written: a10, keys_written: a11, bytes_read: a12, keys_read: a13, interval: a14, peer_stats: a15, slow_score: a16 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u32 = a3; let _: &u32 = a4; let _: &u32 = a5; let _: &u32 = a6; let _: &u32 = a7; let _: &bool = a8; let _: &u64 = a9; let _: &u64 = a10; let _: &u64 = a11; let _: &u64 = a12; let _: &u64 = a13; let _: &Option<::proto::pdpb::TimeInterval> = a14; let _: &Vec<::proto::pdpb::PeerStat> = a15; let _: &u64 = a16; }
} } };
const _: () = { fn f() where ::proto::pdpb::StoreStats: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::TimeInterval) { match it {
    ::proto::pdpb::TimeInterval { start_timestamp: a0, end_timestamp: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::TimeInterval: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::Timestamp) { match it {
    ::proto::pdpb::Timestamp { physical: a0, logical: a1, suffix_bits: a2 } => { let _: &i64 = a0; let _: &i64 = a1; let _: &u32 = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::Timestamp: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::TransferLeader) { match it {
    ::proto::pdpb::TransferLeader { peer: a0, peers: a1 } => { let _: &Option<::proto::metapb::Peer> = a0; let _: &Vec<::proto::metapb::Peer> = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::TransferLeader: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::TsoRequest) { match it {
    ::proto::pdpb::TsoRequest { header: a0, count: a1, dc_location: a2 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u32 = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::TsoRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::TsoResponse) { match it {
    ::proto::pdpb::TsoResponse { header: a0, count: a1, timestamp: a2 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &u32 = a1; let _: &Option<::proto::pdpb::Timestamp> = a2; }
} } };
const _: () = { fn f() where ::proto::pdpb::TsoResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::UpdateGcSafePointRequest) { match it {
    ::proto::pdpb::UpdateGcSafePointRequest { header: a0, safe_point: a1 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::UpdateGcSafePointRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::UpdateGcSafePointResponse) { match it {
    ::proto::pdpb::UpdateGcSafePointResponse { header: a0, new_safe_point: a1 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::pdpb::UpdateGcSafePointResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::UpdateServiceGcSafePointRequest) { match it {
    ::proto::pdpb::UpdateServiceGcSafePointRequest { header: a0, service_id: a1, ttl: a2, safe_point: a3 } => { let _: &Option<::proto::pdpb::RequestHeader> = a0; let _: &Vec<u8> = a1; let _: &i64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::pdpb::UpdateServiceGcSafePointRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::pdpb::UpdateServiceGcSafePointResponse) { match it {
    ::proto::pdpb::UpdateServiceGcSafePointResponse { header: a0, service_id: a1, ttl: a2, min_safe_point: a3 } => { let _: &Option<::proto::pdpb::ResponseHeader> = a0; let _: &Vec<u8> = a1; let _: &i64 = a2; let _: &u64 = a3; }
} } };
const _: () = { fn f() where ::proto::pdpb::UpdateServiceGcSafePointResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::proto::pdpb::pd_client; };
const _: () = { use ::proto::pdpb::pd_server; };
const _: () = { fn f(it: &::proto::raft_serverpb::Done) { match it {
    ::proto::raft_serverpb::Done {  } => {  }
} } };
const _: () = { fn f() where ::proto::raft_serverpb::Done: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::raft_serverpb::ExtraMessage) { match it {
    ::proto::raft_serverpb::ExtraMessage { r#type: a0, index: a1 } => { let _: &i32 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::raft_serverpb::ExtraMessage) -> ::proto::raft_serverpb::ExtraMessageType { <::proto::raft_serverpb::ExtraMessage>::r#type(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::proto::raft_serverpb::ExtraMessage, a1: ::proto::raft_serverpb::ExtraMessageType) { <::proto::raft_serverpb::ExtraMessage>::set_type(a0, a1) } };
const _: () = { fn f() where ::proto::raft_serverpb::ExtraMessage: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::raft_serverpb::ExtraMessageType) { match it {
    ::proto::raft_serverpb::ExtraMessageType::MsgRegionWakeUp {  } => {  }
    ::proto::raft_serverpb::ExtraMessageType::MsgWantRollbackMerge {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::raft_serverpb::ExtraMessageType>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::raft_serverpb::ExtraMessageType> { <::proto::raft_serverpb::ExtraMessageType>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::raft_serverpb::ExtraMessageType) -> &'static str { <::proto::raft_serverpb::ExtraMessageType>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::raft_serverpb::ExtraMessageType> { <::proto::raft_serverpb::ExtraMessageType>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::raft_serverpb::ExtraMessageType: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::raft_serverpb::ExtraMessageType> {} };
const _: () = { fn f(it: &::proto::raft_serverpb::KeyValue) { match it {
    ::proto::raft_serverpb::KeyValue { key: a0, value: a1 } => { let _: &Vec<u8> = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::raft_serverpb::KeyValue: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::raft_serverpb::RaftMessage) { match it {
    ::proto::raft_serverpb::RaftMessage { region_id: a0, from_peer: a1, to_peer: a2, message: a3, region_epoch: a4, is_tombstone: a5, start_key: a6, end_key: a7, merge_target: a8, extra_msg: a9 } => { let _: &u64 = a0; let _: &Option<::proto::metapb::Peer> = a1; let _: &Option<::proto::metapb::Peer> = a2; let _: &Vec<u8> = a3; let _: &Option<::proto::metapb::RegionEpoch> = a4; let _: &bool = a5; let _: &Vec<u8> = a6; let _: &Vec<u8> = a7; let _: &Option<::proto::metapb::Region> = a8; let _: &Option<::proto::raft_serverpb::ExtraMessage> = a9; }
} } };
const _: () = { fn f() where ::proto::raft_serverpb::RaftMessage: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::raft_serverpb::SnapshotChunk) { match it {
    ::proto::raft_serverpb::SnapshotChunk { message: a0, data: a1 } => { let _: &Option<::proto::raft_serverpb::RaftMessage> = a0; let _: &Vec<u8> = a1; }
} } };
const _: () = { fn f() where ::proto::raft_serverpb::SnapshotChunk: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::BatchCommandsEmptyRequest) { match it {
    ::proto::tikvpb::BatchCommandsEmptyRequest { test_id: a0, delay_time: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::tikvpb::BatchCommandsEmptyRequest: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::BatchCommandsEmptyResponse) { match it {
    ::proto::tikvpb::BatchCommandsEmptyResponse { test_id: a0 } => { let _: &u64 = a0; }
} } };
const _: () = { fn f() where ::proto::tikvpb::BatchCommandsEmptyResponse: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::BatchCommandsRequest) { match it {
    ::proto::tikvpb::BatchCommandsRequest { requests: a0, request_ids: a1 } => { let _: &Vec<::proto::tikvpb::batch_commands_request::Request> = a0; let _: &Vec<u64> = a1; }
} } };
const _: () = { fn f() where ::proto::tikvpb::BatchCommandsRequest: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::BatchCommandsResponse) { match it {
    ::proto::tikvpb::BatchCommandsResponse { responses: a0, request_ids: a1, transport_layer_load: a2 } => { let _: &Vec<::proto::tikvpb::batch_commands_response::Response> = a0; let _: &Vec<u64> = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::proto::tikvpb::BatchCommandsResponse: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::BatchRaftMessage) { match it {
    ::proto::tikvpb::BatchRaftMessage { msgs: a0 } => { let _: &Vec<::proto::raft_serverpb::RaftMessage> = a0; }
} } };
const _: () = { fn f() where ::proto::tikvpb::BatchRaftMessage: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { use ::proto::tikvpb::batch_commands_request; };
const _: () = { use ::proto::tikvpb::batch_commands_response; };
const _: () = { use ::proto::tikvpb::tikv_client; };
const _: () = { use ::proto::tikvpb::tikv_server; };
const _: () = { fn f<T>(it: &::proto::debugpb::debug_client::DebugClient<T>) { match it {
    ::proto::debugpb::debug_client::DebugClient { .. } => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::proto::debugpb::debug_server::Debug for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::debugpb::debug_server::DebugServer<T>) { match it {
    ::proto::debugpb::debug_server::DebugServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::debugpb::debug_server::DebugServer<T> { <::proto::debugpb::debug_server::DebugServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::debugpb::debug_server::DebugServer<T> { <::proto::debugpb::debug_server::DebugServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::debugpb::debug_server::DebugServer<T>, a1: usize) -> ::proto::debugpb::debug_server::DebugServer<T> { <::proto::debugpb::debug_server::DebugServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::debugpb::debug_server::DebugServer<T>, a1: usize) -> ::proto::debugpb::debug_server::DebugServer<T> { <::proto::debugpb::debug_server::DebugServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::proto::debugpb::debug_server::SERVICE_NAME; } };
const _: () = { fn f(it: &::proto::health::health_check_response::ServingStatus) { match it {
    ::proto::health::health_check_response::ServingStatus::Unknown {  } => {  }
    ::proto::health::health_check_response::ServingStatus::Serving {  } => {  }
    ::proto::health::health_check_response::ServingStatus::NotServing {  } => {  }
    ::proto::health::health_check_response::ServingStatus::ServiceUnknown {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::health::health_check_response::ServingStatus>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::health::health_check_response::ServingStatus> { <::proto::health::health_check_response::ServingStatus>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::health::health_check_response::ServingStatus) -> &'static str { <::proto::health::health_check_response::ServingStatus>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::health::health_check_response::ServingStatus> { <::proto::health::health_check_response::ServingStatus>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::health::health_check_response::ServingStatus: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::health::health_check_response::ServingStatus> {} };
const _: () = { fn f<T>(it: &::proto::health::health_client::HealthClient<T>) { match it {
    ::proto::health::health_client::HealthClient { .. } => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::proto::health::health_server::Health for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::health::health_server::HealthServer<T>) { match it {
    ::proto::health::health_server::HealthServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::health::health_server::HealthServer<T> { <::proto::health::health_server::HealthServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::health::health_server::HealthServer<T> { <::proto::health::health_server::HealthServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::health::health_server::HealthServer<T>, a1: usize) -> ::proto::health::health_server::HealthServer<T> { <::proto::health::health_server::HealthServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::health::health_server::HealthServer<T>, a1: usize) -> ::proto::health::health_server::HealthServer<T> { <::proto::health::health_server::HealthServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::proto::health::health_server::SERVICE_NAME; } };
const _: () = { fn f<T>(it: &::proto::keyspacepb::keyspace_client::KeyspaceClient<T>) { match it {
    ::proto::keyspacepb::keyspace_client::KeyspaceClient { .. } => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::proto::keyspacepb::keyspace_server::Keyspace for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::keyspacepb::keyspace_server::KeyspaceServer<T>) { match it {
    ::proto::keyspacepb::keyspace_server::KeyspaceServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::keyspacepb::keyspace_server::KeyspaceServer<T> { <::proto::keyspacepb::keyspace_server::KeyspaceServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::keyspacepb::keyspace_server::KeyspaceServer<T> { <::proto::keyspacepb::keyspace_server::KeyspaceServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::keyspacepb::keyspace_server::KeyspaceServer<T>, a1: usize) -> ::proto::keyspacepb::keyspace_server::KeyspaceServer<T> { <::proto::keyspacepb::keyspace_server::KeyspaceServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::keyspacepb::keyspace_server::KeyspaceServer<T>, a1: usize) -> ::proto::keyspacepb::keyspace_server::KeyspaceServer<T> { <::proto::keyspacepb::keyspace_server::KeyspaceServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::proto::keyspacepb::keyspace_server::SERVICE_NAME; } };
const _: () = { fn f(it: &::proto::kvrpcpb::prewrite_request::ForUpdateTsConstraint) { match it {
    ::proto::kvrpcpb::prewrite_request::ForUpdateTsConstraint { index: a0, expected_for_update_ts: a1 } => { let _: &u32 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::proto::kvrpcpb::prewrite_request::ForUpdateTsConstraint: ::prost::Message + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::kvrpcpb::prewrite_request::PessimisticAction) { match it {
    ::proto::kvrpcpb::prewrite_request::PessimisticAction::SkipPessimisticCheck {  } => {  }
    ::proto::kvrpcpb::prewrite_request::PessimisticAction::DoPessimisticCheck {  } => {  }
    ::proto::kvrpcpb::prewrite_request::PessimisticAction::DoConstraintCheck {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::prewrite_request::PessimisticAction>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::prewrite_request::PessimisticAction> { <::proto::kvrpcpb::prewrite_request::PessimisticAction>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::prewrite_request::PessimisticAction) -> &'static str { <::proto::kvrpcpb::prewrite_request::PessimisticAction>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::prewrite_request::PessimisticAction> { <::proto::kvrpcpb::prewrite_request::PessimisticAction>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::prewrite_request::PessimisticAction: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::prewrite_request::PessimisticAction> {} };
const _: () = { fn f(it: &::proto::kvrpcpb::write_conflict::Reason) { match it {
    ::proto::kvrpcpb::write_conflict::Reason::Unknown {  } => {  }
    ::proto::kvrpcpb::write_conflict::Reason::Optimistic {  } => {  }
    ::proto::kvrpcpb::write_conflict::Reason::PessimisticRetry {  } => {  }
    ::proto::kvrpcpb::write_conflict::Reason::SelfRolledBack {  } => {  }
    ::proto::kvrpcpb::write_conflict::Reason::RcCheckTs {  } => {  }
    ::proto::kvrpcpb::write_conflict::Reason::LazyUniquenessCheck {  } => {  }
} } };
const _: () = { const fn f(a0: i32) -> bool { <::proto::kvrpcpb::write_conflict::Reason>::is_valid(a0) } };
const _: () = { fn f(a0: i32) -> Option<::proto::kvrpcpb::write_conflict::Reason> { <::proto::kvrpcpb::write_conflict::Reason>::from_i32(a0) } };
const _: () = { fn f<'this>(a0: &'this ::proto::kvrpcpb::write_conflict::Reason) -> &'static str { <::proto::kvrpcpb::write_conflict::Reason>::as_str_name(a0) } };
const _: () = { fn f(a0: &str) -> Option<::proto::kvrpcpb::write_conflict::Reason> { <::proto::kvrpcpb::write_conflict::Reason>::from_str_name(a0) } };
const _: () = { fn f() where ::proto::kvrpcpb::write_conflict::Reason: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::convert::TryFrom<i32> + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() where i32: From<::proto::kvrpcpb::write_conflict::Reason> {} };
const _: () = { fn f<T>(it: &::proto::pd_peer::peer_client::PeerClient<T>) { match it {
    ::proto::pd_peer::peer_client::PeerClient { .. } => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::proto::pd_peer::peer_server::Peer for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::pd_peer::peer_server::PeerServer<T>) { match it {
    ::proto::pd_peer::peer_server::PeerServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::pd_peer::peer_server::PeerServer<T> { <::proto::pd_peer::peer_server::PeerServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::pd_peer::peer_server::PeerServer<T> { <::proto::pd_peer::peer_server::PeerServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::pd_peer::peer_server::PeerServer<T>, a1: usize) -> ::proto::pd_peer::peer_server::PeerServer<T> { <::proto::pd_peer::peer_server::PeerServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::pd_peer::peer_server::PeerServer<T>, a1: usize) -> ::proto::pd_peer::peer_server::PeerServer<T> { <::proto::pd_peer::peer_server::PeerServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::proto::pd_peer::peer_server::SERVICE_NAME; } };
const _: () = { fn f<T>(it: &::proto::pdpb::pd_client::PdClient<T>) { match it {
    ::proto::pdpb::pd_client::PdClient { .. } => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::proto::pdpb::pd_server::Pd for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::pdpb::pd_server::PdServer<T>) { match it {
    ::proto::pdpb::pd_server::PdServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::pdpb::pd_server::PdServer<T> { <::proto::pdpb::pd_server::PdServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::pdpb::pd_server::PdServer<T> { <::proto::pdpb::pd_server::PdServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::pdpb::pd_server::PdServer<T>, a1: usize) -> ::proto::pdpb::pd_server::PdServer<T> { <::proto::pdpb::pd_server::PdServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::pdpb::pd_server::PdServer<T>, a1: usize) -> ::proto::pdpb::pd_server::PdServer<T> { <::proto::pdpb::pd_server::PdServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f() { let _: &&str = &::proto::pdpb::pd_server::SERVICE_NAME; } };
const _: () = { fn f(it: &::proto::tikvpb::batch_commands_request::Request) { match it {
    ::proto::tikvpb::batch_commands_request::Request { cmd: a0 } => { let _: &Option<::proto::tikvpb::batch_commands_request::request::Cmd> = a0; }
} } };
const _: () = { fn f() where ::proto::tikvpb::batch_commands_request::Request: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { use ::proto::tikvpb::batch_commands_request::request; };
const _: () = { fn f(it: &::proto::tikvpb::batch_commands_response::Response) { match it {
    ::proto::tikvpb::batch_commands_response::Response { cmd: a0 } => { let _: &Option<::proto::tikvpb::batch_commands_response::response::Cmd> = a0; }
} } };
const _: () = { fn f() where ::proto::tikvpb::batch_commands_response::Response: ::prost::Message + ::std::fmt::Debug + Clone + Default + PartialEq + Send + Sync {} };
const _: () = { use ::proto::tikvpb::batch_commands_response::response; };
const _: () = { fn f<T>(it: &::proto::tikvpb::tikv_client::TikvClient<T>) { match it {
    ::proto::tikvpb::tikv_client::TikvClient { .. } => {  }
} } };
const _: () = { fn f() { let _: &&str = &::proto::tikvpb::tikv_server::SERVICE_NAME; } };
const _: () = { struct User<T>(T); impl<T> ::proto::tikvpb::tikv_server::Tikv for User<T> where Self: Send + Sync + 'static {
} };
const _: () = { fn f<T>(it: &::proto::tikvpb::tikv_server::TikvServer<T>) { match it {
    ::proto::tikvpb::tikv_server::TikvServer { .. } => {  }
} } };
const _: () = { fn f<T>(a0: T) -> ::proto::tikvpb::tikv_server::TikvServer<T> { <::proto::tikvpb::tikv_server::TikvServer<T>>::new(a0) } };
const _: () = { fn f<T>(a0: ::std::sync::Arc<T>) -> ::proto::tikvpb::tikv_server::TikvServer<T> { <::proto::tikvpb::tikv_server::TikvServer<T>>::from_arc(a0) } };
const _: () = { fn f<T>(a0: ::proto::tikvpb::tikv_server::TikvServer<T>, a1: usize) -> ::proto::tikvpb::tikv_server::TikvServer<T> { <::proto::tikvpb::tikv_server::TikvServer<T>>::max_decoding_message_size(a0, a1) } };
const _: () = { fn f<T>(a0: ::proto::tikvpb::tikv_server::TikvServer<T>, a1: usize) -> ::proto::tikvpb::tikv_server::TikvServer<T> { <::proto::tikvpb::tikv_server::TikvServer<T>>::max_encoding_message_size(a0, a1) } };
const _: () = { fn f(it: &::proto::tikvpb::batch_commands_request::request::Cmd) { match it {
    ::proto::tikvpb::batch_commands_request::request::Cmd::Get { 0: a0 } => { let _: &::proto::kvrpcpb::GetRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::Scan { 0: a0 } => { let _: &::proto::kvrpcpb::ScanRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::Prewrite { 0: a0 } => { let _: &::proto::kvrpcpb::PrewriteRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::Commit { 0: a0 } => { let _: &::proto::kvrpcpb::CommitRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::Cleanup { 0: a0 } => { let _: &::proto::kvrpcpb::CleanupRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::BatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::BatchGetRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::BatchRollback { 0: a0 } => { let _: &::proto::kvrpcpb::BatchRollbackRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::ScanLock { 0: a0 } => { let _: &::proto::kvrpcpb::ScanLockRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::ResolveLock { 0: a0 } => { let _: &::proto::kvrpcpb::ResolveLockRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawBatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchGetRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawPutRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawBatchPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchPutRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawBatchDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchDeleteRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawScanRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawDeleteRange { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRangeRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::RawBatchScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchScanRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::PessimisticLock { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticLockRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::PessimisticRollback { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticRollbackRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::CheckTxnStatus { 0: a0 } => { let _: &::proto::kvrpcpb::CheckTxnStatusRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::TxnHeartBeat { 0: a0 } => { let _: &::proto::kvrpcpb::TxnHeartBeatRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::CheckSecondaryLocks { 0: a0 } => { let _: &::proto::kvrpcpb::CheckSecondaryLocksRequest = a0; }
    ::proto::tikvpb::batch_commands_request::request::Cmd::Empty { 0: a0 } => { let _: &::proto::tikvpb::BatchCommandsEmptyRequest = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::tikvpb::batch_commands_request::request::Cmd) -> usize { <::proto::tikvpb::batch_commands_request::request::Cmd>::encoded_len(a0) } };
const _: () = { fn f() where ::proto::tikvpb::batch_commands_request::request::Cmd: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::proto::tikvpb::batch_commands_response::response::Cmd) { match it {
    ::proto::tikvpb::batch_commands_response::response::Cmd::Get { 0: a0 } => { let _: &::proto::kvrpcpb::GetResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::Scan { 0: a0 } => { let _: &::proto::kvrpcpb::ScanResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::Prewrite { 0: a0 } => { let _: &::proto::kvrpcpb::PrewriteResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::Commit { 0: a0 } => { let _: &::proto::kvrpcpb::CommitResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::Cleanup { 0: a0 } => { let _: &::proto::kvrpcpb::CleanupResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::BatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::BatchGetResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::BatchRollback { 0: a0 } => { let _: &::proto::kvrpcpb::BatchRollbackResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::ScanLock { 0: a0 } => { let _: &::proto::kvrpcpb::ScanLockResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::ResolveLock { 0: a0 } => { let _: &::proto::kvrpcpb::ResolveLockResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawGetResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawBatchGet { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchGetResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawPutResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawBatchPut { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchPutResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawBatchDelete { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchDeleteResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawScanResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawDeleteRange { 0: a0 } => { let _: &::proto::kvrpcpb::RawDeleteRangeResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::RawBatchScan { 0: a0 } => { let _: &::proto::kvrpcpb::RawBatchScanResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::PessimisticLock { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticLockResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::PessimisticRollback { 0: a0 } => { let _: &::proto::kvrpcpb::PessimisticRollbackResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::CheckTxnStatus { 0: a0 } => { let _: &::proto::kvrpcpb::CheckTxnStatusResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::TxnHeartBeat { 0: a0 } => { let _: &::proto::kvrpcpb::TxnHeartBeatResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::CheckSecondaryLocks { 0: a0 } => { let _: &::proto::kvrpcpb::CheckSecondaryLocksResponse = a0; }
    ::proto::tikvpb::batch_commands_response::response::Cmd::Empty { 0: a0 } => { let _: &::proto::tikvpb::BatchCommandsEmptyResponse = a0; }
} } };
const _: () = { fn f<'this>(a0: &'this ::proto::tikvpb::batch_commands_response::response::Cmd) -> usize { <::proto::tikvpb::batch_commands_response::response::Cmd>::encoded_len(a0) } };
const _: () = { fn f() where ::proto::tikvpb::batch_commands_response::response::Cmd: ::std::fmt::Debug + Clone + PartialEq + Send + Sync {} };

// raft_faults
const _: () = { fn f(it: &::raft_faults::Cast) { match it {
    ::raft_faults::Cast { region: a0, .. } => { let _: &u64 = a0; }
} } };
const _: () = { fn f(a0: u64, a1: Vec<u64>) -> ::raft_faults::Cast { <::raft_faults::Cast>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Cast, a1: ::plan::raft::Role) -> u64 { <::raft_faults::Cast>::store(a0, a1) } };
const _: () = { fn f() where ::raft_faults::Cast: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::raft_faults::Proxy) { match it {
    ::raft_faults::Proxy { .. } => {  }
} } };
const _: () = { async fn f(a0: ::std::net::SocketAddr, a1: ::std::sync::Arc<::raft_faults::Traffic>) -> ::std::io::Result<::raft_faults::Proxy> { <::raft_faults::Proxy>::before(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Proxy) -> ::std::net::SocketAddr { <::raft_faults::Proxy>::address(a0) } };
const _: () = { fn f() where ::raft_faults::Proxy: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::raft_faults::Search) { match it {
    ::raft_faults::Search { .. } => {  }
} } };
const _: () = { fn f(a0: ::plan::raft::RaftFaults, a1: u64) -> ::raft_faults::Search { <::raft_faults::Search>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Search) -> &'this [Vec<::plan::raft::RaftStep>] { <::raft_faults::Search>::corpus(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::raft_faults::Search) -> Vec<::plan::raft::RaftStep> { <::raft_faults::Search>::episode(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::raft_faults::Search, a1: Vec<::plan::raft::RaftStep>, a2: u32) { <::raft_faults::Search>::learn(a0, a1, a2) } };
const _: () = { fn f() where ::raft_faults::Search: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::raft_faults::Traffic) { match it {
    ::raft_faults::Traffic { .. } => {  }
} } };
const _: () = { fn f(a0: usize) -> ::raft_faults::Traffic { <::raft_faults::Traffic>::new(a0) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: u64, a2: usize) { <::raft_faults::Traffic>::assign(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: u64) -> Option<usize> { <::raft_faults::Traffic>::range_of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize, a2: ::plan::raft::MessageFilter, a3: ::raft_faults::Cast) { <::raft_faults::Traffic>::filter(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize) { <::raft_faults::Traffic>::heal(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize) { <::raft_faults::Traffic>::forget_tags(a0, a1) } };
const _: () = { async fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize, a2: ::plan::raft::MessageTag) { <::raft_faults::Traffic>::await_tag(a0, a1, a2).await } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize) -> u32 { <::raft_faults::Traffic>::take_new_coverage(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: usize) -> Vec<String> { <::raft_faults::Traffic>::recent(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic) -> Vec<::raft_faults::Violation> { <::raft_faults::Traffic>::take_violations(a0) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: ::std::time::Duration) -> Vec<(u64, u64, u64)> { <::raft_faults::Traffic>::senders(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic, a1: &'static str) { <::raft_faults::Traffic>::count(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::raft_faults::Traffic) -> ::std::collections::BTreeMap<&'static str, u64> { <::raft_faults::Traffic>::counts(a0) } };
const _: () = { fn f() where ::raft_faults::Traffic: Send + Sync {} };
const _: () = { fn f(it: &::raft_faults::Violation) { match it {
    ::raft_faults::Violation { name: a0, region: a1, sentence: a2, .. } => { let _: &&'static str = a0; let _: &u64 = a1; let _: &String = a2; }
} } };
const _: () = { fn f() where ::raft_faults::Violation: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };

// report
const _: () = { fn f(it: &::report::Form) { match it {
    ::report::Form { width: a0, colour: a1 } => { let _: &usize = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() -> ::report::Form { <::report::Form>::of_stdout() } };
const _: () = { fn f(a0: ::report::Form) -> usize { <::report::Form>::room(a0) } };
const _: () = { fn f() where ::report::Form: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::report::Output) { match it {
    ::report::Output { details: a0, json: a1, per_key: a2 } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::report::Output: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::report::ReportError) { match it {
    ::report::ReportError::TargetTrouble { 0: a0 } => { let _: &String = a0; }
    ::report::ReportError::Judge { 0: a0 } => { let _: &::judge::JudgeError = a0; }
    ::report::ReportError::RunDirectory { 0: a0 } => { let _: &::run_directory::RunDirectoryError = a0; }
} } };
const _: () = { fn f() where ::report::ReportError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::judge::JudgeError> + From<::run_directory::RunDirectoryError> + Send + Sync {} };
const _: () = { fn f(it: &::report::RunContext) { match it {
    ::report::RunContext { run: a0, history: a1, check_again: a2, report: a3, repeat: a4, troubles: a5 } => { let _: &Option<String> = a0; let _: &Option<String> = a1; let _: &Option<String> = a2; let _: &Option<String> = a3; let _: &Option<String> = a4; let _: &Vec<String> = a5; }
} } };
const _: () = { fn f() where ::report::RunContext: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<::judge::Judgement, ::judge::JudgeError>, a2: &[String], a3: &str, a4: ::report::Output) -> ::std::result::Result<::judge::RunVerdict, ::report::ReportError> { ::report::conclude(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<::judge::Assessment, ::judge::JudgeError>, a2: &[String], a3: &str, a4: ::report::Output) -> ::std::result::Result<::judge::RunVerdict, ::report::ReportError> { ::report::conclude_with(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::report::RunContext, a2: ::report::Form) -> Vec<String> { ::report::ending(a0, a1, a2) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::judge::Details, a2: &::report::RunContext, a3: ::report::Form) -> Vec<String> { ::report::ending_with(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::judge::experiment::ExperimentResult) -> String { ::report::experiment(a0) } };
const _: () = { fn f(a0: &::episodes::FindingReport, a1: ::report::Form) -> Vec<String> { ::report::finding_lines(a0, a1) } };
const _: () = { fn f(a0: &::judge::Judgement) -> String { ::report::headline(a0) } };
const _: () = { use ::report::html; };
const _: () = { fn f(a0: &::judge::Judgement) -> String { ::report::in_short(a0) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::checker::Budget) -> Option<String> { ::report::larger_budget(a0, a1) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::report::RunContext, a2: ::report::Output) { ::report::print(a0, a1, a2) } };
const _: () = { fn f(a0: &::judge::Judgement, a1: &::judge::Details, a2: &::report::RunContext, a3: ::report::Output) { ::report::print_with(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::judge::Judgement) -> Vec<String> { ::report::verdict(a0) } };
const _: () = { fn f(a0: &str, a1: usize) -> Vec<String> { ::report::wrapped(a0, a1) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::std::result::Result<String, ::report::ReportError> { ::report::html::drawn(a0) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::std::result::Result<::judge::Judgement, ::judge::JudgeError> { ::report::html::judged(a0) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::std::result::Result<::serde_json::Value, ::report::ReportError> { ::report::html::panels_of(a0) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<&::judge::Judgement, &::judge::JudgeError>) -> ::std::result::Result<::std::path::PathBuf, ::report::ReportError> { ::report::html::write(a0, a1) } };

// run
const _: () = { fn f() { let _: &u64 = &::run::HISTORY_SEGMENT_MIB; } };
const _: () = { fn f() { let _: &u64 = &::run::IDLE_BEYOND_PAUSE_MS; } };
const _: () = { fn f(it: &::run::Purpose) { match it {
    ::run::Purpose::Test {  } => {  }
    ::run::Purpose::RecordingCost {  } => {  }
} } };
const _: () = { fn f() where ::run::Purpose: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::run::Run<'a>) { match it {
    ::run::Run { plan: a0, directory: a1, options: a2, progress: a3, audience: a4 } => { let _: &&'a ::plan::Plan = a0; let _: &&'a ::run_directory::RunDirectory = a1; let _: &::run::RunSettings = a2; let _: &&'a ::terminal::progress::Progress = a3; let _: &&'a dyn ::run::audience::Audience = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::run::Run<'_>, a1: ::run::Purpose) -> ::futures::future::BoxFuture<'this, ::std::result::Result<Vec<String>, ::run::RunError>> { <::run::Run<'_>>::carry_out(a0, a1) } };
const _: () = { fn f<'a>(a0: &'a ::run::Run<'_>, a1: ::run::Purpose, a2: &'a ::run::interrupt::Interrupt) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<String>, ::run::RunError>> { <::run::Run<'_>>::carry_out_until(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::run::Run<'_>, a1: &'a ::run_directory::RunDirectory, a2: &'a ::run::interrupt::Interrupt) -> ::futures::future::BoxFuture<'a, ::std::result::Result<::std::sync::Arc<::targets::under_test::UnderTest>, ::run::RunError>> { <::run::Run<'_>>::start(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::run::Run<'_>, a1: &'a ::std::sync::Arc<::targets::under_test::UnderTest>, a2: ::run::Purpose, a3: &'a ::run::interrupt::Interrupt) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Vec<String>, ::run::RunError>> { <::run::Run<'_>>::carry_out_on(a0, a1, a2, a3) } };
const _: () = { fn f(it: &::run::RunError) { match it {
    ::run::RunError::Interrupted {  } => {  }
    ::run::RunError::Clients { 0: a0 } => { let _: &String = a0; }
    ::run::RunError::Loading { 0: a0 } => { let _: &String = a0; }
    ::run::RunError::Pace { 0: a0 } => { let _: &::nemesis::TargetError = a0; }
    ::run::RunError::NoRecorder { 0: a0 } => { let _: &::histories::RecordError = a0; }
    ::run::RunError::Recording { 0: a0 } => { let _: &::histories::RecordError = a0; }
    ::run::RunError::SimulationOver {  } => {  }
    ::run::RunError::System { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::run::RunError::Audience { 0: a0 } => { let _: &Box<dyn ::std::error::Error + Send + Sync> = a0; }
    ::run::RunError::Judge { 0: a0 } => { let _: &::judge::JudgeError = a0; }
    ::run::RunError::Plan { 0: a0 } => { let _: &::plan::PlanError = a0; }
    ::run::RunError::UnderTest { 0: a0 } => { let _: &::targets::UnderTestError = a0; }
    ::run::RunError::RunDirectory { 0: a0 } => { let _: &::run_directory::RunDirectoryError = a0; }
} } };
const _: () = { fn f() where ::run::RunError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::judge::JudgeError> + From<::plan::PlanError> + From<::run_directory::RunDirectoryError> + From<::targets::UnderTestError> + Send + Sync {} };
const _: () = { fn f(it: &::run::RunSettings) { match it {
    ::run::RunSettings { fail_fast: a0, history_segment_bytes: a1, free: a2 } => { let _: &bool = a0; let _: &Option<u64> = a1; let _: &::run::pace::Free = a2; }
} } };
const _: () = { fn f() where ::run::RunSettings: ::std::fmt::Debug + Clone + Copy + Default + Send + Sync {} };
const _: () = { use ::run::audience; };
const _: () = { use ::run::clock; };
const _: () = { use ::run::course; };
const _: () = { fn f(a0: &::plan::Plan, a1: &str, a2: &str, a3: &::plan::key_range::CountedRange) -> ::histories::Header { ::run::header(a0, a1, a2, a3) } };
const _: () = { use ::run::interrupt; };
const _: () = { use ::run::listener; };
const _: () = { use ::run::measurement; };
const _: () = { use ::run::open_files; };
const _: () = { use ::run::pace; };
const _: () = { use ::run::recording; };
const _: () = { use ::run::scenario; };
const _: () = { use ::run::simulate; };
const _: () = { use ::run::stage; };
const _: () = { struct User<T>(T); impl<T> ::run::audience::Audience for User<T> where Self: Sync {
    fn join(self: &Self, _: ::run::audience::Running) -> ::run::audience::Joining<'_> { loop {} }
} };
const _: () = { use ::run::audience::Joining; };
const _: () = { fn f(it: &::run::audience::Listeners) -> &Vec<::std::sync::Arc<dyn ::run::listener::Listener>> { it } };
const _: () = { fn f(it: &::run::audience::Nobody) { match it {
    ::run::audience::Nobody {  } => {  }
} } };
const _: () = { fn f() where ::run::audience::Nobody: ::run::audience::Audience + ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f(it: &::run::audience::Running) { match it {
    ::run::audience::Running { name: a0, target: a1, recording: a2, progress: a3 } => { let _: &String = a0; let _: &::std::sync::Arc<::targets::under_test::UnderTest> = a1; let _: &::std::sync::Arc<::run::recording::Recording> = a2; let _: &::terminal::progress::Progress = a3; }
} } };
const _: () = { fn f() where ::run::audience::Running: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::run::clock::Clock) { match it {
    ::run::clock::Clock { .. } => {  }
} } };
const _: () = { fn f() -> ::run::clock::Clock { <::run::clock::Clock>::start() } };
const _: () = { fn f<'this>(a0: &'this ::run::clock::Clock) -> u64 { <::run::clock::Clock>::now_ns(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::clock::Clock, a1: ::tokio::time::Instant) -> u64 { <::run::clock::Clock>::at_ns(a0, a1) } };
const _: () = { fn f() where ::run::clock::Clock: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f<'a>(it: &::run::course::Course<'a>) { match it {
    ::run::course::Course { stage: a0, run: a1, progress: a2, options: a3, audience: a4 } => { let _: &::run::stage::Stage<'a, ::targets::under_test::UnderTest> = a0; let _: &&'a ::run_directory::RunDirectory = a1; let _: &&'a ::terminal::progress::Progress = a2; let _: &::run::RunSettings = a3; let _: &&'a dyn ::run::audience::Audience = a4; }
} } };
const _: () = { async fn f<'this>(a0: &'this ::run::course::Course<'_>, a1: ::run::Purpose, a2: &::run::interrupt::Interrupt) -> ::std::result::Result<Vec<String>, ::run::RunError> { <::run::course::Course<'_>>::perform(a0, a1, a2).await } };
const _: () = { fn f(it: &::run::interrupt::Interrupt) { match it {
    ::run::interrupt::Interrupt { .. } => {  }
} } };
const _: () = { fn f() -> ::std::io::Result<::run::interrupt::Interrupt> { <::run::interrupt::Interrupt>::listen() } };
const _: () = { fn f<'this>(a0: &'this ::run::interrupt::Interrupt) -> ::run::interrupt::Urgency { <::run::interrupt::Interrupt>::urgency(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::run::interrupt::Interrupt, a1: ::run::interrupt::Urgency) { <::run::interrupt::Interrupt>::at_least(a0, a1).await } };
const _: () = { fn f() where ::run::interrupt::Interrupt: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::run::interrupt::SignalListener) { match it {
    ::run::interrupt::SignalListener { .. } => {  }
} } };
const _: () = { fn f() -> ::std::result::Result<::run::interrupt::SignalListener, ::run::RunError> { <::run::interrupt::SignalListener>::start() } };
const _: () = { fn f<'this>(a0: &'this ::run::interrupt::SignalListener) -> ::run::interrupt::Interrupt { <::run::interrupt::SignalListener>::interrupt(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::interrupt::SignalListener, a1: impl ::std::ops::FnOnce() + Send + 'static) { <::run::interrupt::SignalListener>::at_first_signal(a0, a1) } };
const _: () = { fn f() where ::run::interrupt::SignalListener: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::run::interrupt::Urgency) { match it {
    ::run::interrupt::Urgency::None {  } => {  }
    ::run::interrupt::Urgency::Early {  } => {  }
    ::run::interrupt::Urgency::Now {  } => {  }
} } };
const _: () = { fn f() where ::run::interrupt::Urgency: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: u64, a1: Option<u64>, a2: &str, a3: &[(u64, &str)]) -> String { ::run::interrupt::progress_summary(a0, a1, a2, a3) } };
const _: () = { struct User<T>(T); impl<T> ::run::listener::Listener for User<T> where Self: ::std::fmt::Debug + Send + Sync {
    fn observe(self: &Self, _: ::run::listener::RunEvent<'_>) { loop {} }
} };
const _: () = { fn f<'a>(it: &::run::listener::RunEvent<'a>) { match it {
    ::run::listener::RunEvent::Completed { operation: a0, outcome: a1, latency: a2 } => { let _: &&'static str = a0; let _: &&'a ::histories::Outcome = a1; let _: &::std::time::Duration = a2; }
    ::run::listener::RunEvent::Nemesis { time_ns: a0, what: a1 } => { let _: &u64 = a0; let _: &&'a ::histories::What = a1; }
    ::run::listener::RunEvent::InForce { before: a0, now: a1 } => { let _: &&'a [String] = a0; let _: &&'a [String] = a1; }
    ::run::listener::RunEvent::Work { 0: a0 } => { let _: &bool = a0; }
} } };
const _: () = { fn f() { let _: &::std::time::Duration = &::run::measurement::INTERVAL; } };
const _: () = { fn f(it: &::run::measurement::Measurement) { match it {
    ::run::measurement::Measurement { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::run::measurement::Measurement, a1: &str, a2: ::std::time::Duration) { <::run::measurement::Measurement>::record(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::run::measurement::Measurement) -> impl ::std::iter::Iterator<Item = (&'this str, ::run::measurement::Speed)> { <::run::measurement::Measurement>::speeds(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::measurement::Measurement, a1: ::std::time::Duration) -> Vec<String> { <::run::measurement::Measurement>::lines(a0, a1) } };
const _: () = { fn f() where ::run::measurement::Measurement: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::run::measurement::Speed) { match it {
    ::run::measurement::Speed { count: a0, p50_us: a1, p99_us: a2 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; }
} } };
const _: () = { fn f() where ::run::measurement::Speed: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f() { ::run::open_files::allow_all() } };
const _: () = { fn f(a0: &::plan::config::Config) -> Option<String> { ::run::open_files::too_few_for(a0) } };
const _: () = { fn f(it: &::run::pace::Free) { match it {
    ::run::pace::Free { interval: a0, pause_max: a1 } => { let _: &bool = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() where ::run::pace::Free: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { async fn f(a0: &::plan::Plan, a1: ::run::pace::Free, a2: &::targets::under_test::UnderTest, a3: &::terminal::progress::Progress) -> ::std::result::Result<Option<::plan::Plan>, ::run::RunError> { ::run::pace::paced(a0, a1, a2, a3).await } };
const _: () = { fn f(it: &::run::recording::Client) { match it {
    ::run::recording::Client { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Client) -> ::histories::ClientId { <::run::recording::Client>::id(a0) } };
const _: () = { async fn f<'this>(a0: &'this mut ::run::recording::Client, a1: &dyn ::client::RawKv, a2: &str, a3: ::histories::Operation, a4: ::std::time::Duration) -> (::histories::Operation, ::histories::Outcome) { <::run::recording::Client>::execute(a0, a1, a2, a3, a4).await } };
const _: () = { async fn f<'this>(a0: &'this mut ::run::recording::Client, a1: &dyn ::client::RawKv, a2: &str, a3: &::workload::transactions::Draft, a4: ::std::time::Duration) -> (::histories::Operation, ::histories::Outcome) { <::run::recording::Client>::transact(a0, a1, a2, a3, a4).await } };
const _: () = { fn f() where ::run::recording::Client: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::run::recording::Recording) { match it {
    ::run::recording::Recording { .. } => {  }
} } };
const _: () = { fn f(a0: ::run::clock::Clock, a1: ::histories::RecorderHandle) -> ::std::sync::Arc<::run::recording::Recording> { <::run::recording::Recording>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::std::sync::Arc<::run::recording::Recording>) -> ::run::recording::Client { <::run::recording::Recording>::client(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: bool) { <::run::recording::Recording>::set_records(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> u64 { <::run::recording::Recording>::completed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> u64 { <::run::recording::Recording>::succeeded(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> u64 { <::run::recording::Recording>::latency_us(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> ::run::clock::Clock { <::run::recording::Recording>::clock(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> u64 { <::run::recording::Recording>::now_ns(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> u64 { <::run::recording::Recording>::acknowledged_writes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: ::std::time::Duration) -> u64 { <::run::recording::Recording>::waiting_writes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: &[::std::sync::Arc<dyn ::run::listener::Listener>]) { <::run::recording::Recording>::set_listeners(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: ::run::listener::RunEvent<'_>) { <::run::recording::Recording>::emit(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) { <::run::recording::Recording>::measure_between_looks(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> ::run::measurement::Measurement { <::run::recording::Recording>::take_since_look(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> ::run::measurement::Measurement { <::run::recording::Recording>::take_measurement(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: ::std::time::Duration) -> Vec<String> { <::run::recording::Recording>::measurement_lines(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: ::judge::ended_early::EndedEarly) { <::run::recording::Recording>::ended_early(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: ::histories::What) -> u64 { <::run::recording::Recording>::nemesis(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording, a1: u64) -> Option<::histories::Key> { <::run::recording::Recording>::fresh_key(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::recording::Recording) -> Vec<::histories::Key> { <::run::recording::Recording>::written_keys(a0) } };
const _: () = { fn f() where ::run::recording::Recording: ::interleave::History + ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() { let _: &::std::time::Duration = &::run::recording::WAIT_AFTER_FAILURE; } };
const _: () = { fn f(it: &::run::scenario::Script) { match it {
    ::run::scenario::Script { config: a0, parts: a1, .. } => { let _: &::plan::scenario::ScenarioConfig = a0; let _: &::run::scenario::ScriptParts = a1; }
} } };
const _: () = { async fn f<'this>(a0: &'this ::run::scenario::Script) -> Vec<String> { <::run::scenario::Script>::heal(a0).await } };
const _: () = { fn f(a0: ::plan::scenario::ScenarioConfig, a1: ::run::scenario::ScriptParts) -> ::run::scenario::Script { <::run::scenario::Script>::new(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::scenario::Script, a1: impl ::std::fmt::Display) { <::run::scenario::Script>::step(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::scenario::Script, a1: impl ::std::fmt::Display) { <::run::scenario::Script>::print(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run::scenario::Script) -> ::std::time::Duration { <::run::scenario::Script>::step_timeout(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::scenario::Script) -> bool { <::run::scenario::Script>::counted(a0) } };
const _: () = { fn f() where ::run::scenario::Script: Send + Sync {} };
const _: () = { fn f(it: &::run::scenario::ScriptParts) { match it {
    ::run::scenario::ScriptParts { target: a0, observer: a1, recording: a2, progress: a3, stop_signal: a4, range: a5, counter: a6, op_timeout: a7 } => { let _: &::std::sync::Arc<::targets::under_test::UnderTest> = a0; let _: &::std::sync::Arc<dyn ::nemesis::Observer> = a1; let _: &::std::sync::Arc<::run::recording::Recording> = a2; let _: &::terminal::progress::Progress = a3; let _: &::tokio::sync::watch::Receiver<bool> = a4; let _: &::plan::key_range::CountedRange = a5; let _: &::std::sync::Arc<dyn ::client::RawKv> = a6; let _: &::std::time::Duration = a7; }
} } };
const _: () = { fn f() where ::run::scenario::ScriptParts: Send + Sync {} };
const _: () = { async fn f(a0: &::run::scenario::Script) -> Vec<String> { ::run::scenario::carry_out(a0).await } };
const _: () = { fn f(a0: &::plan::Plan, a1: &::run_directory::RunDirectory, a2: &::run::interrupt::Interrupt) -> ::std::result::Result<Vec<String>, ::run::RunError> { ::run::simulate::record(a0, a1, a2) } };
const _: () = { fn f() { let _: &u32 = &::run::stage::CALLS_TRIED; } };
const _: () = { fn f() { let _: &::std::time::Duration = &::run::stage::COUNT_WITHIN; } };
const _: () = { struct User<T>(T); impl<T> ::run::stage::ClusterUnderTest for User<T> where Self: ::targets::observed_cluster::ObservedCluster {
    fn kind(self: &Self, _: &::plan::config::Config) -> String { loop {} }
    fn whole_within(self: &Self, _: &::plan::config::Config) -> ::std::time::Duration { loop {} }
    fn library(self: &Self, _: &::plan::config::Config, _: ::std::time::Duration) -> ::std::sync::Arc<dyn ::client::RawKv> { loop {} }
    fn direct_library(self: &Self, _: &::plan::config::Config) -> ::client::DirectClient { loop {} }
    fn lone_library(self: &Self, _: &::plan::config::Config) -> ::client::DirectClient { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::run::stage::ClusterUnderTest for User<T> where Self: ::targets::observed_cluster::ObservedCluster {
    fn kind(self: &Self, _: &::plan::config::Config) -> String { loop {} }
    fn whole_within(self: &Self, _: &::plan::config::Config) -> ::std::time::Duration { loop {} }
    fn library(self: &Self, _: &::plan::config::Config, _: ::std::time::Duration) -> ::std::sync::Arc<dyn ::client::RawKv> { loop {} }
    fn direct_library(self: &Self, _: &::plan::config::Config) -> ::client::DirectClient { loop {} }
    fn lone_library(self: &Self, _: &::plan::config::Config) -> ::client::DirectClient { loop {} }
    fn server_builds(self: &Self) -> Vec<::client::pd_http::ServerBuild> { loop {} }
    fn batch_traffic(self: &Self) -> ::std::sync::Arc<::client::direct::BatchCounts> { loop {} }
    fn take_lies(self: &Self) -> u64 { loop {} }
} };
const _: () = { fn f<'a, C>(it: &::run::stage::Stage<'a, C>) { match it {
    ::run::stage::Stage { plan: a0, plan_hash: a1, workload: a2, cluster: a3 } => { let _: &&'a ::plan::Plan = a0; let _: &&'a str = a1; let _: &::workload::Workload = a2; let _: &::std::sync::Arc<C> = a3; }
} } };
const _: () = { async fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::std::result::Result<(), ::run::RunError> { <::run::stage::Stage<'_, C>>::prepare(a0).await } };
const _: () = { async fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>, a1: &::std::sync::Arc<::run::recording::Recording>, a2: bool, a3: ::std::time::Duration) { <::run::stage::Stage<'_, C>>::count(a0, a1, a2, a3).await } };
const _: () = { fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::client::DirectClient { <::run::stage::Stage<'_, C>>::direct_library(a0) } };
const _: () = { fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::std::time::Duration { <::run::stage::Stage<'_, C>>::op_timeout(a0) } };
const _: () = { fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::std::time::Duration { <::run::stage::Stage<'_, C>>::count_op_timeout(a0) } };
const _: () = { fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::std::time::Duration { <::run::stage::Stage<'_, C>>::whole_within(a0) } };
const _: () = { fn f<'this, C: ::run::stage::ClusterUnderTest>(a0: &'this ::run::stage::Stage<'_, C>) -> ::plan::key_range::CountedRange { <::run::stage::Stage<'_, C>>::counted_range(a0) } };
const _: () = { fn f(a0: &::plan::config::Config, a1: ::std::time::Duration) -> ::client::TransactionalOptions { ::run::stage::transactional_options(a0, a1) } };

// run_directory
const _: () = { fn f(it: &::run_directory::RunDirectory) { match it {
    ::run_directory::RunDirectory { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path, a1: &str) -> ::std::result::Result<::run_directory::RunDirectory, ::run_directory::RunDirectoryError> { <::run_directory::RunDirectory>::create(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory, a1: &::std::path::Path) -> ::std::io::Result<()> { <::run_directory::RunDirectory>::become_latest(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &str) -> ::std::result::Result<::run_directory::RunDirectory, ::run_directory::RunDirectoryError> { <::run_directory::RunDirectory>::create_apart(a0, a1) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::run_directory::RunDirectory> { <::run_directory::RunDirectory>::open(a0) } };
const _: () = { fn f(a0: ::std::path::PathBuf) -> ::run_directory::RunDirectory { <::run_directory::RunDirectory>::at(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> &'this ::std::path::Path { <::run_directory::RunDirectory>::path(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::plan(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::history(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::cluster(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::attached(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::samples(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::mvcc(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::change_feed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory, a1: u32) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::episode(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::raft_corpus(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::chances(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::output(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::html(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::refusal(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run_directory::RunDirectory) -> ::std::path::PathBuf { <::run_directory::RunDirectory>::verdict(a0) } };
const _: () = { fn f() where ::run_directory::RunDirectory: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::run_directory::RunDirectoryError) { match it {
    ::run_directory::RunDirectoryError::Create { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::run_directory::RunDirectoryError::Latest { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::run_directory::RunDirectoryError::Write { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::run_directory::RunDirectoryError::Archive { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::run_directory::RunDirectoryError::Json { 0: a0 } => { let _: &::serde_json::Error = a0; }
} } };
const _: () = { fn f() where ::run_directory::RunDirectoryError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::serde_json::Error> + Send + Sync {} };
const _: () = { use ::run_directory::plain_file; };
const _: () = { use ::run_directory::run_archive; };
const _: () = { use ::run_directory::run_files; };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> String { ::run_directory::shown(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> String { ::run_directory::shown_path(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: &[u8]) -> ::std::result::Result<(), ::run_directory::RunDirectoryError> { ::run_directory::write_whole(a0, a1) } };
const _: () = { fn f() { let _: &u64 = &::run_directory::plain_file::CLUSTER_BYTES_MAX; } };
const _: () = { fn f(it: &::run_directory::plain_file::Fresh) { match it {
    ::run_directory::plain_file::Fresh { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<::run_directory::plain_file::Fresh> { <::run_directory::plain_file::Fresh>::next_to(a0) } };
const _: () = { fn f(a0: ::run_directory::plain_file::Fresh, a1: &::std::path::Path) -> ::std::io::Result<()> { <::run_directory::plain_file::Fresh>::keep(a0, a1) } };
const _: () = { fn f() where ::run_directory::plain_file::Fresh: ::std::fmt::Debug + ::std::io::Write + Send + Sync {} };
const _: () = { fn f() { let _: &u64 = &::run_directory::plain_file::JOURNAL_BYTES_MAX; } };
const _: () = { fn f() { let _: &u64 = &::run_directory::plain_file::PLAN_BYTES_MAX; } };
const _: () = { fn f() { let _: &u64 = &::run_directory::plain_file::SMALL_BYTES_MAX; } };
const _: () = { fn f() { let _: &u64 = &::run_directory::plain_file::VERDICT_BYTES_MAX; } };
const _: () = { fn f(a0: impl ::std::io::BufRead, a1: impl ::std::ops::FnMut(&[u8])) { ::run_directory::plain_file::each_line(a0, a1) } };
const _: () = { fn f<T: ::serde::de::DeserializeOwned>(a0: &::std::path::Path, a1: u64) -> ::std::io::Result<T> { ::run_directory::plain_file::json::<T>(a0, a1) } };
const _: () = { use ::run_directory::plain_file::open; };
const _: () = { use ::run_directory::plain_file::open_with; };
const _: () = { use ::run_directory::plain_file::read; };
const _: () = { use ::run_directory::plain_file::read_named; };
const _: () = { use ::run_directory::plain_file::read_named_to_string; };
const _: () = { use ::run_directory::plain_file::read_settings; };
const _: () = { use ::run_directory::plain_file::read_to_string; };
const _: () = { fn f(a0: &::std::path::Path, a1: &[u8]) -> ::std::io::Result<()> { ::run_directory::plain_file::write(a0, a1) } };
const _: () = { use ::run_directory::plain_file::write_whole; };
const _: () = { fn f<W: ::std::io::Write>(a0: &::std::path::Path, a1: &str, a2: &[::run_directory::run_files::RunFile], a3: W) -> ::std::io::Result<W> { ::run_directory::run_archive::stream::<W>(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: &str, a2: &::std::path::Path) -> ::std::result::Result<(), ::run_directory::RunDirectoryError> { ::run_directory::run_archive::write(a0, a1, a2) } };
const _: () = { fn f(it: &::run_directory::run_files::RunFile) { match it {
    ::run_directory::run_files::RunFile { name: a0, bytes: a1 } => { let _: &String = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::run_directory::run_files::RunFile: ::serde::Serialize + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &str) -> bool { ::run_directory::run_files::is_plain(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> Vec<::run_directory::run_files::RunFile> { ::run_directory::run_files::of(a0) } };

// script
const _: () = { fn f(it: &::script::Options) -> &::std::collections::BTreeSet<::script::TransactionOption> { it } };
const _: () = { fn f(it: &::script::Release) { match it {
    ::script::Release { .. } => {  }
} } };
const _: () = { fn f(a0: &str) -> Option<::script::Release> { <::script::Release>::parse(a0) } };
const _: () = { fn f() where ::script::Release: ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::fmt::Display + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::script::Script) { match it {
    ::script::Script { mode: a0, options: a1, statements: a2, rolls_back: a3, .. } => { let _: &::histories::Mode = a0; let _: &::script::Options = a1; let _: &Vec<::script::Statement> = a2; let _: &bool = a3; }
} } };
const _: () = { fn f() where ::script::Script: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::script::Statement) { match it {
    ::script::Statement::Step { 0: a0 } => { let _: &::histories::Step = a0; }
    ::script::Statement::SharedLock { 0: a0 } => { let _: &::histories::Key = a0; }
    ::script::Statement::LockIfExists { 0: a0 } => { let _: &::histories::Key = a0; }
    ::script::Statement::Attempt { 0: a0 } => { let _: &Vec<::histories::Key> = a0; }
    ::script::Statement::Flush {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::script::Statement: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::script::TransactionOption) { match it {
    ::script::TransactionOption::AsyncCommit {  } => {  }
    ::script::TransactionOption::OnePc {  } => {  }
    ::script::TransactionOption::Causal {  } => {  }
    ::script::TransactionOption::FairLocking {  } => {  }
    ::script::TransactionOption::SharedLocks {  } => {  }
    ::script::TransactionOption::BatchLocks {  } => {  }
    ::script::TransactionOption::LockIfExists {  } => {  }
    ::script::TransactionOption::LockWaits {  } => {  }
    ::script::TransactionOption::NewLockTs {  } => {  }
    ::script::TransactionOption::StatementRetries {  } => {  }
    ::script::TransactionOption::LazyInserts {  } => {  }
    ::script::TransactionOption::Pipelined {  } => {  }
    ::script::TransactionOption::Assertions {  } => {  }
    ::script::TransactionOption::RegionResolve {  } => {  }
    ::script::TransactionOption::CheckTsReads {  } => {  }
    ::script::TransactionOption::CommitTsReads {  } => {  }
    ::script::TransactionOption::FollowerReads {  } => {  }
    ::script::TransactionOption::Tidb {  } => {  }
    ::script::TransactionOption::ClientGo {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&[::script::TransactionOption] = &<::script::TransactionOption>::ALL; } };
const _: () = { fn f(a0: ::script::TransactionOption) -> &'static str { <::script::TransactionOption>::name(a0) } };
const _: () = { fn f(a0: ::script::TransactionOption) -> &'static str { <::script::TransactionOption>::help(a0) } };
const _: () = { fn f(a0: ::script::TransactionOption) -> ::script::Release { <::script::TransactionOption>::since(a0) } };
const _: () = { fn f(a0: ::script::TransactionOption) -> bool { <::script::TransactionOption>::is_embedded(a0) } };
const _: () = { fn f() where ::script::TransactionOption: ::schemars::JsonSchema + ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + ::std::hash::Hash + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &[::histories::Step], a1: (::histories::Mode, &::script::Options), a2: impl ::std::ops::FnMut() -> bool) -> Vec<::script::Statement> { ::script::statements(a0, a1, a2) } };

// server_checks
const _: () = { use ::server_checks::foreign_requests; };
const _: () = { use ::server_checks::wall_clock; };
const _: () = { fn f(a0: &::axum::extract::Request, a1: Option<::std::net::IpAddr>) -> Option<&'static str> { ::server_checks::foreign_requests::foreign_part(a0, a1) } };
const _: () = { fn f(a0: ::axum::Router, a1: ::std::net::IpAddr) -> ::axum::Router { ::server_checks::foreign_requests::refused(a0, a1) } };
const _: () = { fn f(it: &::server_checks::wall_clock::Before1970) { match it {
    ::server_checks::wall_clock::Before1970 {  } => {  }
} } };
const _: () = { fn f() where ::server_checks::wall_clock::Before1970: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Send + Sync {} };
const _: () = { fn f() -> ::std::result::Result<(), ::server_checks::wall_clock::Before1970> { ::server_checks::wall_clock::refuse_before_1970() } };

// targets
const _: () = { use ::targets::ClusterProcesses; };
const _: () = { fn f(it: &::targets::UnderTestError) { match it {
    ::targets::UnderTestError::NoConsent {  } => {  }
    ::targets::UnderTestError::NoMeans { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::Unsuited { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::OtherApi { 0: a0 } => { let _: &&'static str = a0; }
    ::targets::UnderTestError::ForeignDisk {  } => {  }
    ::targets::UnderTestError::Certificates { 0: a0 } => { let _: &::client::SecurityError = a0; }
    ::targets::UnderTestError::Process { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::NotServing { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::Pd { 0: a0 } => { let _: &::client::PdHttpError = a0; }
    ::targets::UnderTestError::Equipment { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::Io { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::targets::UnderTestError::NotUndone { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::NoStateDirectory {  } => {  }
    ::targets::UnderTestError::StateDirectory { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::State { 0: a0, 1: a1, 2: a2 } => { let _: &&'static str = a0; let _: &::std::path::PathBuf = a1; let _: &::std::io::Error = a2; }
    ::targets::UnderTestError::NotNoted { 0: a0, 1: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::std::io::Error = a1; }
    ::targets::UnderTestError::Unexpected { 0: a0 } => { let _: &String = a0; }
    ::targets::UnderTestError::System { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::targets::UnderTestError::Task { 0: a0 } => { let _: &::tokio::task::JoinError = a0; }
    ::targets::UnderTestError::Json { 0: a0 } => { let _: &::serde_json::Error = a0; }
    ::targets::UnderTestError::Clock { 0: a0 } => { let _: &::server_checks::wall_clock::Before1970 = a0; }
    ::targets::UnderTestError::Plan { 0: a0 } => { let _: &::plan::PlanError = a0; }
    ::targets::UnderTestError::RunDirectory { 0: a0 } => { let _: &::run_directory::RunDirectoryError = a0; }
} } };
const _: () = { fn f() where ::targets::UnderTestError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::client::PdHttpError> + From<::client::SecurityError> + From<::plan::PlanError> + From<::run_directory::RunDirectoryError> + From<::serde_json::Error> + From<::server_checks::wall_clock::Before1970> + From<::tokio::task::JoinError> + Send + Sync {} };
const _: () = { fn f(a0: &::client::Program) -> Option<u32> { ::targets::client_process_id(a0) } };
const _: () = { use ::targets::clocks; };
const _: () = { use ::targets::consent; };
const _: () = { use ::targets::heal; };
const _: () = { use ::targets::hosts; };
const _: () = { use ::targets::internal; };
const _: () = { use ::targets::listening; };
const _: () = { use ::targets::local_cluster; };
const _: () = { use ::targets::locks; };
const _: () = { use ::targets::means; };
const _: () = { use ::targets::observe; };
const _: () = { use ::targets::observed_cluster; };
const _: () = { use ::targets::processes; };
const _: () = { fn f(a0: &::plan::config::TargetConfig) -> ::std::result::Result<Option<::client::Security>, ::targets::UnderTestError> { ::targets::security(a0) } };
const _: () = { use ::targets::server_log; };
const _: () = { use ::targets::shared; };
const _: () = { use ::targets::state; };
const _: () = { use ::targets::survey; };
const _: () = { use ::targets::tiup; };
const _: () = { use ::targets::under_test; };
const _: () = { use ::targets::undo; };
const _: () = { use ::targets::wholeness; };
const _: () = { fn f(it: &::targets::clocks::Clocks) { match it {
    ::targets::clocks::Clocks { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Clocks, a1: u32, a2: impl ::targets::clocks::ProcessClocks + 'static) { <::targets::clocks::Clocks>::born(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Clocks, a1: u32) { <::targets::clocks::Clocks>::close(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Clocks, a1: u32, a2: ::nemesis::StoreId) { <::targets::clocks::Clocks>::name(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Clocks, a1: usize, a2: &::nemesis::Disturbance) -> ::std::result::Result<(), String> { <::targets::clocks::Clocks>::disturb(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Clocks, a1: usize) -> ::std::result::Result<Option<String>, String> { <::targets::clocks::Clocks>::end(a0, a1) } };
const _: () = { fn f() where ::targets::clocks::Clocks: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::targets::clocks::Orders) { match it {
    ::targets::clocks::Orders { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::os::unix::net::UnixStream, a1: ::std::sync::mpsc::Receiver<String>, a2: ::nemesis::ProcessIdentity) -> ::targets::clocks::Orders { <::targets::clocks::Orders>::to(a0, a1, a2) } };
const _: () = { fn f() where ::targets::clocks::Orders: ::std::fmt::Debug + ::targets::clocks::ProcessClocks + Send {} };
const _: () = { fn f(it: &::targets::clocks::Preloaded) { match it {
    ::targets::clocks::Preloaded { .. } => {  }
} } };
const _: () = { fn f(a0: ::std::path::PathBuf) -> ::std::result::Result<::targets::clocks::Preloaded, ::targets::UnderTestError> { <::targets::clocks::Preloaded>::by(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Preloaded) -> Vec<String> { <::targets::clocks::Preloaded>::command(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::clocks::Preloaded, a1: u32) { <::targets::clocks::Preloaded>::born(a0, a1) } };
const _: () = { fn f() where ::targets::clocks::Preloaded: ::std::fmt::Debug + Send {} };
const _: () = { use ::targets::clocks::ProcessClocks; };
const _: () = { fn f() -> Option<::std::path::PathBuf> { ::targets::clocks::find_library() } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::clocks::refuse_without_library(a0) } };
const _: () = { fn f(a0: &::plan::Plan) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::consent::ask(a0) } };
const _: () = { fn f(a0: &::plan::Plan) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::consent::ask_for_check(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: bool) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::consent::ask_for_check_of(a0, a1) } };
const _: () = { fn f(a0: &str, a1: &str) -> ::std::result::Result<bool, ::targets::UnderTestError> { ::targets::consent::is_given(a0, a1) } };
const _: () = { fn f(it: &::targets::heal::Healed) { match it {
    ::targets::heal::Healed { done: a0, failed: a1, in_use: a2, doubtful: a3 } => { let _: &Vec<String> = a0; let _: &Vec<String> = a1; let _: &Vec<String> = a2; let _: &Vec<String> = a3; }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::heal::Healed) -> impl ::std::iter::Iterator<Item = &'this String> { <::targets::heal::Healed>::troubles(a0) } };
const _: () = { fn f() where ::targets::heal::Healed: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::heal::before_a_run() } };
const _: () = { fn f(a0: Option<&::std::path::Path>) -> ::std::result::Result<::targets::heal::Healed, ::targets::UnderTestError> { ::targets::heal::command(a0) } };
const _: () = { fn f(a0: &::targets::state::StateDirectory, a1: Option<&::std::path::Path>) -> ::std::result::Result<::targets::heal::Healed, ::targets::UnderTestError> { ::targets::heal::heal(a0, a1) } };
const _: () = { fn f(a0: &::targets::state::LeftRecord) -> ::targets::heal::Healed { ::targets::heal::heal_record(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::targets::heal::Healed, ::targets::UnderTestError> { ::targets::heal::left_in(a0) } };
const _: () = { fn f(it: &::targets::hosts::HostCheck) { match it {
    ::targets::hosts::HostCheck { host: a0, works: a1, missing: a2, failures: a3, .. } => { let _: &String = a0; let _: &Option<String> = a1; let _: &Vec<(&'static str, String)> = a2; let _: &Vec<String> = a3; }
} } };
const _: () = { fn f() where ::targets::hosts::HostCheck: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::plan::config::AttachConfig) -> ::std::result::Result<Vec<::targets::hosts::HostCheck>, ::targets::UnderTestError> { ::targets::hosts::check(a0) } };
const _: () = { fn f(a0: &mut ::plan::config::AttachConfig, a1: &::plan::config::TopologySource) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::hosts::use_topology(a0, a1) } };
const _: () = { fn f(it: &::targets::internal::ExecArgs) { match it {
    ::targets::internal::ExecArgs { parent_pid: a0, called: a1, disk: a2, command: a3 } => { let _: &u32 = a0; let _: &Option<String> = a1; let _: &Option<::std::path::PathBuf> = a2; let _: &Vec<String> = a3; }
} } };
const _: () = { fn f(a0: ::targets::internal::ExecArgs) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::internal::ExecArgs>::run(a0) } };
const _: () = { fn f() where ::targets::internal::ExecArgs: ::clap::Args + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::targets::internal::PdArgs) { match it {
    ::targets::internal::PdArgs { parent_pid: a0, name: a1, data_dir: a2, client_addr: a3, profile: a4, max_replicas: a5, peer_addr: a6, member: a7, defect: a8 } => { let _: &u32 = a0; let _: &String = a1; let _: &::std::path::PathBuf = a2; let _: &::std::net::SocketAddr = a3; let _: &::cluster_settings::profile::Profile = a4; let _: &u32 = a5; let _: &Option<::std::net::SocketAddr> = a6; let _: &Vec<::cluster::pd::MemberPlace> = a7; let _: &Vec<::cluster_settings::defects::Defect> = a8; }
} } };
const _: () = { fn f() { let _: &&::std::ffi::CStr = &<::targets::internal::PdArgs>::PROGRAM; } };
const _: () = { fn f<'this>(a0: &'this ::targets::internal::PdArgs) -> Vec<String> { <::targets::internal::PdArgs>::to_arguments(a0) } };
const _: () = { fn f(a0: ::targets::internal::PdArgs) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::internal::PdArgs>::run(a0) } };
const _: () = { fn f() where ::targets::internal::PdArgs: ::clap::Args + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::targets::internal::ProbeArgs) { match it {
    ::targets::internal::ProbeArgs { directory: a0, in_memory: a1 } => { let _: &::std::path::PathBuf = a0; let _: &bool = a1; }
} } };
const _: () = { fn f(a0: ::targets::internal::ProbeArgs) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::internal::ProbeArgs>::run(a0) } };
const _: () = { fn f() where ::targets::internal::ProbeArgs: ::clap::Args + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::targets::internal::StoreArgs) { match it {
    ::targets::internal::StoreArgs { parent_pid: a0, store_id: a1, pd_endpoints: a2, addr: a3, advertise_peer: a4, status_addr: a5, data_dir: a6, profile: a7, region_max_keys: a8, enable_ttl: a9, api_version: a10, read: a11, loses_power: a12, defect: a13 } => { let _: &u32 = a0; let _: &u64 = a1; let _: &String = a2; let _: &::std::net::SocketAddr = a3; let _: &Option<::std::net::SocketAddr> = a4; let _: &::std::net::SocketAddr = a5; let _: &::std::path::PathBuf = a6; let _: &::cluster_settings::profile::Profile = a7; let _: &Option<u64> = a8; let _: &bool = a9; let _: &::cluster_settings::api_version::ApiVersion = a10; let _: &::cluster_settings::read_mode::ReadMode = a11; let _: &bool = a12; let _: &Vec<::cluster_settings::defects::Defect> = a13; }
} } };
const _: () = { fn f() { let _: &&::std::ffi::CStr = &<::targets::internal::StoreArgs>::PROGRAM; } };
const _: () = { fn f<'this>(a0: &'this ::targets::internal::StoreArgs) -> Vec<String> { <::targets::internal::StoreArgs>::to_arguments(a0) } };
const _: () = { fn f(a0: ::targets::internal::StoreArgs) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::internal::StoreArgs>::run(a0) } };
const _: () = { fn f() where ::targets::internal::StoreArgs: ::clap::Args + ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: &[::std::net::IpAddr], a1: u16) -> ::std::result::Result<::nemesis::ProcessIdentity, String> { ::targets::listening::process(a0, a1) } };
const _: () = { fn f(it: &::targets::local_cluster::Addresses) { match it {
    ::targets::local_cluster::Addresses { pds: a0, stores: a1 } => { let _: &Vec<::std::net::SocketAddr> = a0; let _: &Vec<(::std::net::SocketAddr, ::std::net::SocketAddr)> = a1; }
} } };
const _: () = { fn f(a0: &::plan::config::ClusterShape) -> ::targets::local_cluster::Addresses { <::targets::local_cluster::Addresses>::of(a0) } };
const _: () = { fn f() where ::targets::local_cluster::Addresses: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::targets::local_cluster::ClusterFile) { match it {
    ::targets::local_cluster::ClusterFile { format: a0, version: a1, target: a2, tester: a3, record: a4, pd: a5, more_pds: a6, stores: a7 } => { let _: &String = a0; let _: &u32 = a1; let _: &String = a2; let _: &Option<::nemesis::ProcessIdentity> = a3; let _: &String = a4; let _: &::targets::local_cluster::ProcessEntry = a5; let _: &Vec<::targets::local_cluster::ProcessEntry> = a6; let _: &Vec<::targets::local_cluster::ProcessEntry> = a7; }
} } };
const _: () = { fn f(a0: String, a1: (::targets::local_cluster::ProcessEntry, Vec<::targets::local_cluster::ProcessEntry>), a2: Vec<::targets::local_cluster::ProcessEntry>) -> ::targets::local_cluster::ClusterFile { <::targets::local_cluster::ClusterFile>::embedded(a0, a1, a2) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::targets::local_cluster::ClusterFile> { <::targets::local_cluster::ClusterFile>::read(a0) } };
const _: () = { fn f(a0: ::targets::local_cluster::ClusterFile, a1: &[::targets::state::Started]) -> ::targets::local_cluster::ClusterFile { <::targets::local_cluster::ClusterFile>::with_processes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::ClusterFile) -> Vec<::targets::state::Started> { <::targets::local_cluster::ClusterFile>::started(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::ClusterFile) -> impl ::std::iter::Iterator<Item = &'this ::targets::local_cluster::ProcessEntry> { <::targets::local_cluster::ClusterFile>::processes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::ClusterFile) -> impl ::std::iter::Iterator<Item = &'this ::targets::local_cluster::ProcessEntry> { <::targets::local_cluster::ClusterFile>::pds(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::ClusterFile) -> Vec<String> { <::targets::local_cluster::ClusterFile>::pd_endpoints(a0) } };
const _: () = { fn f() where ::targets::local_cluster::ClusterFile: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::targets::local_cluster::LocalCluster) { match it {
    ::targets::local_cluster::LocalCluster { .. } => {  }
} } };
const _: () = { fn f(a0: &::plan::config::ClusterShape, a1: &::std::path::Path, a2: ::std::sync::Arc<::targets::state::OwnRecord>) -> ::std::result::Result<::targets::local_cluster::LocalCluster, ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start(a0, a1, a2) } };
const _: () = { fn f(a0: &::plan::config::BinariesConfig, a1: &::plan::config::ClusterShape, a2: &::std::path::Path, a3: ::std::sync::Arc<::targets::state::OwnRecord>) -> ::std::result::Result<::targets::local_cluster::LocalCluster, ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start_binaries(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &::plan::config::ClusterShape, a1: (&::std::path::Path, ::std::sync::Arc<::targets::state::OwnRecord>), a2: &::targets::local_cluster::Addresses, a3: &(dyn ::std::ops::Fn(&::targets::local_cluster::ProcessEntry) + Sync)) -> ::std::result::Result<::targets::local_cluster::LocalCluster, ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start_at(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::LocalCluster) -> ::targets::local_cluster::ClusterFile { <::targets::local_cluster::LocalCluster>::describe(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster, a1: &[u64], a2: &[u32]) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::kill(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start_killed_pds(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster, a1: &[u64]) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start_killed_stores(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster) { <::targets::local_cluster::LocalCluster>::terminate_all(a0) } };
const _: () = { fn f() where ::targets::local_cluster::LocalCluster: ::std::fmt::Debug + ::targets::ClusterProcesses + Send {} };
const _: () = { fn f(it: &::targets::local_cluster::ProcessEntry) { match it {
    ::targets::local_cluster::ProcessEntry { name: a0, store_id: a1, process: a2, ended: a3, addr: a4, status_addr: a5, data_dir: a6, log: a7 } => { let _: &String = a0; let _: &Option<u64> = a1; let _: &Option<::nemesis::ProcessIdentity> = a2; let _: &Option<String> = a3; let _: &::std::net::SocketAddr = a4; let _: &Option<::std::net::SocketAddr> = a5; let _: &::std::path::PathBuf = a6; let _: &::std::path::PathBuf = a7; }
} } };
const _: () = { fn f() where ::targets::local_cluster::ProcessEntry: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<T>(a0: &::std::sync::Mutex<T>) -> ::std::sync::MutexGuard<'_, T> { ::targets::locks::lock::<T>(a0) } };
const _: () = { fn f(it: &::targets::means::Means) { match it {
    ::targets::means::Means { name: a0, needed_by: a1, missing: a2 } => { let _: &&'static str = a0; let _: &String = a1; let _: &Option<String> = a2; }
} } };
const _: () = { fn f() where ::targets::means::Means: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() -> Vec<::targets::means::Means> { ::targets::means::all() } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<::plan::config::DiskMode, ::targets::UnderTestError> { ::targets::means::mode_here(a0) } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::means::refuse_without_disks(a0) } };
const _: () = { fn f(it: &::targets::observe::ActivityCounter) { match it {
    ::targets::observe::ActivityCounter { .. } => {  }
} } };
const _: () = { async fn f(a0: &::client::PdHttp) -> ::targets::observe::ActivityCounter { <::targets::observe::ActivityCounter>::begin(a0).await } };
const _: () = { async fn f(a0: ::targets::observe::ActivityCounter) -> ::std::collections::BTreeMap<String, u64> { <::targets::observe::ActivityCounter>::finish(a0).await } };
const _: () = { fn f() where ::targets::observe::ActivityCounter: ::std::fmt::Debug + Send + Sync {} };
const _: () = { use ::targets::observe::ProcessSeen; };
const _: () = { use ::targets::observe::ProcessWord; };
const _: () = { struct User<T>(T); impl<T> ::targets::observe::Processes for User<T> where Self: Send + Sync {
    fn look(self: &Self) -> Vec<::histories::cluster_sample::ProcessSeen> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::targets::observe::Processes for User<T> where Self: Send + Sync {
    fn look(self: &Self) -> Vec<::histories::cluster_sample::ProcessSeen> { loop {} }
    fn shared_range(self: &Self) -> Option<(::histories::Key, ::histories::Key)> { loop {} }
} };
const _: () = { use ::targets::observe::Sample; };
const _: () = { fn f(it: &::targets::observe::Sampler) { match it {
    ::targets::observe::Sampler { .. } => {  }
} } };
const _: () = { fn f(a0: &[String], a1: Option<&::client::Security>, a2: Option<::std::sync::Arc<dyn ::targets::observe::Processes>>) -> ::std::result::Result<::targets::observe::Sampler, ::client::PdHttpError> { <::targets::observe::Sampler>::new(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this mut ::targets::observe::Sampler) -> ::histories::cluster_sample::Sample { <::targets::observe::Sampler>::look(a0).await } };
const _: () = { fn f() where ::targets::observe::Sampler: Send + Sync {} };
const _: () = { use ::targets::observe::StoreSeen; };
const _: () = { fn f(a0: &::histories::cluster_sample::Sample, a1: &::histories::cluster_sample::Sample) -> Vec<String> { ::targets::observe::changes(a0, a1) } };
const _: () = { fn f(a0: &[u8], a1: Option<&[u8]>) -> String { ::targets::observe::range(a0, a1) } };
const _: () = { fn f(it: &::targets::observed_cluster::Bounds) { match it {
    ::targets::observed_cluster::Bounds { region: a0, start: a1, end: a2 } => { let _: &u64 = a0; let _: &::histories::Key = a1; let _: &Option<::histories::Key> = a2; }
} } };
const _: () = { fn f() where ::targets::observed_cluster::Bounds: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &usize = &::targets::observed_cluster::NEW_CLUSTER_REGIONS; } };
const _: () = { use ::targets::observed_cluster::ObservedCluster; };
const _: () = { fn f() { let _: &::std::time::Duration = &::targets::processes::END_WITHIN; } };
const _: () = { fn f() { let _: &::std::time::Duration = &::targets::processes::FOREIGN_END_WITHIN; } };
const _: () = { fn f(it: &::targets::processes::ServingProcess) { match it {
    ::targets::processes::ServingProcess { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::processes::ServingProcess) -> Option<::targets::clocks::Orders> { <::targets::processes::ServingProcess>::take_orders(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::processes::ServingProcess) -> &'this ::cluster::process::Ready { <::targets::processes::ServingProcess>::ready(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::processes::ServingProcess) -> &'this ::nemesis::ProcessIdentity { <::targets::processes::ServingProcess>::identity(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::processes::ServingProcess) { <::targets::processes::ServingProcess>::send_kill(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::processes::ServingProcess) -> Option<::std::process::ExitStatus> { <::targets::processes::ServingProcess>::kill(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::processes::ServingProcess) -> Option<::std::process::ExitStatus> { <::targets::processes::ServingProcess>::ended(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::processes::ServingProcess) { <::targets::processes::ServingProcess>::ask_to_end(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::processes::ServingProcess, a1: ::std::time::Instant) -> bool { <::targets::processes::ServingProcess>::end(a0, a1) } };
const _: () = { fn f() where ::targets::processes::ServingProcess: ::std::fmt::Debug + Send {} };
const _: () = { fn f(it: &::targets::processes::Spawner) { match it {
    ::targets::processes::Spawner { .. } => {  }
} } };
const _: () = { fn f() -> ::std::io::Result<::targets::processes::Spawner> { <::targets::processes::Spawner>::new() } };
const _: () = { fn f<'this>(a0: &'this ::targets::processes::Spawner, a1: &str, a2: &::std::ffi::CStr, a3: &[String], a4: &::targets::processes::Surroundings<'_>) -> ::std::result::Result<::targets::processes::ServingProcess, ::targets::processes::StartError> { <::targets::processes::Spawner>::start(a0, a1, a2, a3, a4) } };
const _: () = { fn f<'this>(a0: &'this ::targets::processes::Spawner, a1: &str, a2: &[String], a3: &::targets::processes::Surroundings<'_>, a4: impl ::std::ops::Fn() -> Option<::cluster::process::Ready>) -> ::std::result::Result<::targets::processes::ServingProcess, ::targets::processes::StartError> { <::targets::processes::Spawner>::start_foreign(a0, a1, a2, a3, a4) } };
const _: () = { fn f() where ::targets::processes::Spawner: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::targets::processes::StartError) { match it {
    ::targets::processes::StartError::Refused { name: a0, error: a1 } => { let _: &String = a0; let _: &::std::io::Error = a1; }
    ::targets::processes::StartError::Ended { name: a0, status: a1, log_tail: a2, log: a3 } => { let _: &String = a0; let _: &::std::process::ExitStatus = a1; let _: &String = a2; let _: &::std::path::PathBuf = a3; }
    ::targets::processes::StartError::Late { name: a0, within_s: a1, log: a2 } => { let _: &String = a0; let _: &u64 = a1; let _: &::std::path::PathBuf = a2; }
} } };
const _: () = { fn f() where ::targets::processes::StartError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + Send + Sync {} };
const _: () = { fn f<'a>(it: &::targets::processes::Surroundings<'a>) { match it {
    ::targets::processes::Surroundings { log: a0, disk: a1, group: a2, namespace: a3, born: a4 } => { let _: &&'a ::std::path::Path = a0; let _: &Option<&'a ::std::sync::Arc<::disk::Disk>> = a1; let _: &&'a dyn ::std::ops::Fn(u32) = a4; }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<::std::fs::File> { ::targets::processes::log_file(a0) } };
const _: () = { fn f(it: &::targets::server_log::TikvLogFormat) { match it {
    ::targets::server_log::TikvLogFormat {  } => {  }
} } };
const _: () = { fn f() where ::targets::server_log::TikvLogFormat: ::std::fmt::Debug + Clone + Copy + Default + Send + Sync {} };
const _: () = { fn f(a0: &impl ::std::fmt::Display) { ::targets::server_log::fatal(a0) } };
const _: () = { use ::targets::shared::KeyMode; };
const _: () = { fn f(it: &::targets::shared::SharedCluster) { match it {
    ::targets::shared::SharedCluster { .. } => {  }
} } };
const _: () = { fn f<'a>(a0: &'a ::targets::shared::SharedCluster, a1: ::proto::keys::KeyMode, a2: &'a str) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(), ::targets::UnderTestError>> { <::targets::shared::SharedCluster>::reject_mixed_apis(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::targets::shared::SharedCluster, a1: ::proto::keys::KeyMode, a2: &'a str) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Option<String>, ::targets::UnderTestError>> { <::targets::shared::SharedCluster>::conflict(a0, a1, a2) } };
const _: () = { fn f<'a>(a0: &'a ::targets::shared::SharedCluster, a1: ::proto::keys::KeyMode, a2: &'a str) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(), ::targets::UnderTestError>> { <::targets::shared::SharedCluster>::delete_keys(a0, a1, a2) } };
const _: () = { fn f(a0: &[String], a1: Option<&::client::Security>, a2: ::cluster_settings::api_version::ApiVersion) -> ::std::result::Result<::targets::shared::SharedCluster, ::targets::UnderTestError> { <::targets::shared::SharedCluster>::new(a0, a1, a2) } };
const _: () = { fn f() where ::targets::shared::SharedCluster: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(a0: ::plan::config::WorkloadName) -> ::proto::keys::KeyMode { ::targets::shared::key_mode(a0) } };
const _: () = { fn f(it: &::targets::state::LeftRecord) { match it {
    ::targets::state::LeftRecord { folder: a0, record: a1 } => { let _: &::std::path::PathBuf = a0; let _: &::targets::state::TesterRecord = a1; }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::LeftRecord) -> ::std::path::PathBuf { <::targets::state::LeftRecord>::journal(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::LeftRecord) -> bool { <::targets::state::LeftRecord>::lives(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::LeftRecord) -> Option<::targets::state::LeftRecord> { <::targets::state::LeftRecord>::again(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::LeftRecord) -> ::std::result::Result<Option<::std::fs::File>, ::targets::UnderTestError> { <::targets::state::LeftRecord>::take(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::LeftRecord, a1: &::std::fs::File) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::LeftRecord>::remove(a0, a1) } };
const _: () = { fn f() where ::targets::state::LeftRecord: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::targets::state::OwnRecord) { match it {
    ::targets::state::OwnRecord { .. } => {  }
} } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::std::sync::Arc<::targets::state::OwnRecord>, ::targets::UnderTestError> { <::targets::state::OwnRecord>::of_run(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::result::Result<::std::sync::Arc<::targets::state::OwnRecord>, ::targets::UnderTestError> { <::targets::state::OwnRecord>::of_cluster(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord) -> ::std::path::PathBuf { <::targets::state::OwnRecord>::directory(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord) -> String { <::targets::state::OwnRecord>::id(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord) -> ::std::path::PathBuf { <::targets::state::OwnRecord>::journal(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord, a1: Vec<::targets::state::Started>) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::OwnRecord>::note_started(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord, a1: Vec<::std::path::PathBuf>) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::OwnRecord>::note_groups(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord, a1: Vec<::std::path::PathBuf>) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::OwnRecord>::note_mounts(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord, a1: Option<::targets::undo::Undo>) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::OwnRecord>::note_undo(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::OwnRecord, a1: ::nemesis::StoreId) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::OwnRecord>::note_runs_again(a0, a1) } };
const _: () = { fn f() where ::targets::state::OwnRecord: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::targets::state::Started) { match it {
    ::targets::state::Started { name: a0, process: a1, leads_group: a2 } => { let _: &String = a0; let _: &::nemesis::ProcessIdentity = a1; let _: &bool = a2; }
} } };
const _: () = { fn f(a0: String, a1: ::nemesis::ProcessIdentity) -> ::targets::state::Started { <::targets::state::Started>::new(a0, a1) } };
const _: () = { fn f() where ::targets::state::Started: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::targets::state::StateDirectory) { match it {
    ::targets::state::StateDirectory { .. } => {  }
} } };
const _: () = { fn f() -> ::std::result::Result<::targets::state::StateDirectory, ::targets::UnderTestError> { <::targets::state::StateDirectory>::make() } };
const _: () = { fn f() -> ::std::result::Result<Option<::targets::state::StateDirectory>, ::targets::UnderTestError> { <::targets::state::StateDirectory>::find() } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::StateDirectory) -> &'this ::std::path::Path { <::targets::state::StateDirectory>::path(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::StateDirectory) { <::targets::state::StateDirectory>::tidy(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::StateDirectory) -> ::std::result::Result<Vec<::targets::state::LeftRecord>, ::targets::UnderTestError> { <::targets::state::StateDirectory>::records(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::StateDirectory) -> Vec<String> { <::targets::state::StateDirectory>::unreadable(a0) } };
const _: () = { fn f() where ::targets::state::StateDirectory: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(it: &::targets::state::TesterRecord) { match it {
    ::targets::state::TesterRecord { uid: a0, machine: a1, tester: a2, directory: a3, keeps: a4, started: a5, attached: a6, killed: a7, groups: a8, mounts: a9, .. } => { let _: &u32 = a0; let _: &::nemesis::Machine = a1; let _: &::nemesis::ProcessIdentity = a2; let _: &::std::path::PathBuf = a3; let _: &bool = a4; let _: &Vec<::targets::state::Started> = a5; let _: &Option<::targets::undo::Undo> = a6; let _: &Vec<::std::path::PathBuf> = a8; let _: &Vec<::std::path::PathBuf> = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::TesterRecord, a1: &::std::path::Path) -> bool { <::targets::state::TesterRecord>::is_of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::TesterRecord) -> bool { <::targets::state::TesterRecord>::is_settled(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::state::TesterRecord, a1: &::std::path::Path) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::state::TesterRecord>::write(a0, a1) } };
const _: () = { fn f() where ::targets::state::TesterRecord: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path) { ::targets::state::forget(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::targets::state::LeftRecord> { ::targets::state::of_directory(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> bool { ::targets::survey::has_failpoints(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::survey::refuse_other_api(a0) } };
const _: () = { fn f(a0: &::plan::config::Config, a1: &::std::path::Path) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::survey::refuse_place(a0, a1) } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<(), ::targets::UnderTestError> { ::targets::survey::reject_bad_settings(a0) } };
const _: () = { fn f(a0: &::plan::config::BinariesConfig) -> impl ::std::iter::Iterator<Item = &::plan::stress::DrawnGroup> { ::targets::survey::stress_in_force(a0) } };
const _: () = { fn f(a0: ::plan::config::Config) -> ::std::result::Result<::plan::config::Config, ::targets::UnderTestError> { ::targets::survey::surveyed(a0) } };
const _: () = { fn f(a0: &::std::path::Path) -> Option<::plan::stress::Version> { ::targets::survey::tikv_version(a0) } };
const _: () = { fn f(it: &::targets::tiup::Component) { match it {
    ::targets::tiup::Component::Tikv {  } => {  }
    ::targets::tiup::Component::Pd {  } => {  }
} } };
const _: () = { fn f() where ::targets::tiup::Component: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path, a1: ::targets::tiup::Component, a2: &str) -> ::std::result::Result<::std::path::PathBuf, ::targets::UnderTestError> { ::targets::tiup::server(a0, a1, a2) } };
const _: () = { fn f(it: &::targets::under_test::UnderTest) { match it {
    ::targets::under_test::UnderTest { .. } => {  }
} } };
const _: () = { fn f<'a>(a0: &'a ::targets::under_test::UnderTest, a1: &'a ::plan::Plan) -> ::futures::future::BoxFuture<'a, ::std::result::Result<(), ::targets::UnderTestError>> { <::targets::under_test::UnderTest>::require_failpoints(a0, a1) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> bool { <::targets::under_test::UnderTest>::has_failpoints(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: &str, a2: Option<&str>) -> ::std::result::Result<(), ::nemesis::TargetError> { <::targets::under_test::UnderTest>::set_failpoint_everywhere(a0, a1, a2).await } };
const _: () = { fn f<'a>(a0: &'a ::targets::under_test::UnderTest, a1: &'a [::plan::config::OwnFailpoint], a2: &'a ::tokio::sync::watch::Receiver<bool>) -> ::futures::future::BoxFuture<'a, Vec<::histories::fault::ModeEffect>> { <::targets::under_test::UnderTest>::keep_failpoints(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::futures::future::BoxFuture<'this, ::std::convert::Infallible> { <::targets::under_test::UnderTest>::restart_late_exits(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::liveness::Timing { <::targets::under_test::UnderTest>::timing(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::std::collections::BTreeMap<::nemesis::StoreId, f64> { <::targets::under_test::UnderTest>::safe_points(a0).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: bool) { <::targets::under_test::UnderTest>::keep_operators(a0, a1) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::std::result::Result<::serde_json::Value, ::nemesis::TargetError> { <::targets::under_test::UnderTest>::shorten_down_time(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: &::serde_json::Value) -> ::std::result::Result<(), ::nemesis::TargetError> { <::targets::under_test::UnderTest>::restore_down_time(a0, a1).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: ::nemesis::StoreId) -> ::std::result::Result<(), ::nemesis::TargetError> { <::targets::under_test::UnderTest>::lose_store(a0, a1).await } };
const _: () = { fn f<'a>(a0: &'a ::plan::config::Config, a1: &'a ::run_directory::RunDirectory, a2: (::histories::Key, ::histories::Key)) -> ::futures::future::BoxFuture<'a, ::std::result::Result<::targets::under_test::UnderTest, ::targets::UnderTestError>> { <::targets::under_test::UnderTest>::start(a0, a1, a2) } };
const _: () = { async fn f<'this>(a0: &'this mut ::targets::under_test::UnderTest, a1: ::proto::keys::KeyMode) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::under_test::UnderTest>::will_write(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: Vec<::histories::Key>) { <::targets::under_test::UnderTest>::set_split_keys(a0, a1) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) { <::targets::under_test::UnderTest>::read_builds(a0).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Vec<::client::pd_http::ServerBuild> { <::targets::under_test::UnderTest>::builds(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> u64 { <::targets::under_test::UnderTest>::take_lie_count(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: (::histories::Key, ::histories::Key)) { <::targets::under_test::UnderTest>::set_range(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::under_test::UnderTest) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::under_test::UnderTest>::change_keys_only(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: ::plan::config::Lie, a2: u64) -> ::futures::future::BoxFuture<'this, ::std::result::Result<(), ::targets::UnderTestError>> { <::targets::under_test::UnderTest>::begin_lies(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Vec<String> { <::targets::under_test::UnderTest>::client_endpoints(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: Vec<String>) -> (::client::StartProgram, ::std::path::PathBuf) { <::targets::under_test::UnderTest>::client_program(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Option<&'this ::client::Security> { <::targets::under_test::UnderTest>::security(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::std::sync::Arc<::client::Abandoning> { <::targets::under_test::UnderTest>::abandoning(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::std::sync::Arc<::client::direct::BatchCounts> { <::targets::under_test::UnderTest>::batch_counts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::std::sync::Arc<dyn ::client::direct::Dial> { <::targets::under_test::UnderTest>::dial(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Vec<(::nemesis::StoreId, ::std::net::SocketAddr)> { <::targets::under_test::UnderTest>::stores_behind_gates(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: ::std::collections::BTreeMap<::std::net::SocketAddr, ::std::net::SocketAddr>) { <::targets::under_test::UnderTest>::divert_stores(a0, a1) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest, a1: ::nemesis::StoreId) -> ::std::result::Result<(), ::nemesis::TargetError> { <::targets::under_test::UnderTest>::stop_gracefully(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::plan::config::Offers { <::targets::under_test::UnderTest>::offers(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> &'this ::client::PdHttp { <::targets::under_test::UnderTest>::pd(a0) } };
const _: () = { fn f<'a>(a0: &'a ::plan::config::ClusterShape, a1: &'a ::run_directory::RunDirectory, a2: (::histories::Key, ::histories::Key)) -> ::futures::future::BoxFuture<'a, ::std::result::Result<::targets::under_test::UnderTest, ::targets::UnderTestError>> { <::targets::under_test::UnderTest>::start_embedded(a0, a1, a2) } };
const _: () = { async fn f<C: ::targets::ClusterProcesses + 'static>(a0: ::plan::config::Offers, a1: ::std::sync::Arc<::targets::state::OwnRecord>, a2: (::histories::Key, ::histories::Key), a3: impl ::std::ops::FnOnce() -> ::std::result::Result<C, ::targets::UnderTestError> + Send + 'static) -> ::std::result::Result<::targets::under_test::UnderTest, ::targets::UnderTestError> { <::targets::under_test::UnderTest>::of::<C>(a0, a1, a2, a3).await } };
const _: () = { async fn f<'this, T: Send + 'static>(a0: &'this ::targets::under_test::UnderTest, a1: impl ::std::ops::FnOnce(&mut dyn ::targets::ClusterProcesses, &::nemesis::PausedProcesses) -> T + Send + 'static) -> ::std::result::Result<T, ::tokio::task::JoinError> { <::targets::under_test::UnderTest>::with_processes::<T>(a0, a1).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> &'this [String] { <::targets::under_test::UnderTest>::pd_endpoints(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> Vec<String> { <::targets::under_test::UnderTest>::paused(a0).await } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) { <::targets::under_test::UnderTest>::discard(a0).await } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::futures::future::BoxFuture<'this, ()> { <::targets::under_test::UnderTest>::terminate(a0) } };
const _: () = { fn f() where ::targets::under_test::UnderTest: ::nemesis::Target + ::std::fmt::Debug + ::targets::observe::Processes + ::targets::observed_cluster::ObservedCluster + Send + Sync {} };
const _: () = { fn f(it: &::targets::undo::Undo) { match it {
    ::targets::undo::Undo { .. } => {  }
} } };
const _: () = { async fn f(a0: &::plan::config::AttachConfig, a1: (&::client::PdHttp, &[String]), a2: (&str, ::cluster_settings::api_version::ApiVersion)) -> ::std::result::Result<::targets::undo::Undo, ::targets::UnderTestError> { <::targets::undo::Undo>::begin(a0, a1, a2).await } };
const _: () = { fn f(a0: ::targets::undo::Undo) -> ::targets::undo::Undo { <::targets::undo::Undo>::of_keys_only(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::undo::Undo, a1: &::run_directory::RunDirectory, a2: &str, a3: bool) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::undo::Undo>::describe(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::targets::undo::Undo) -> String { <::targets::undo::Undo>::place(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::undo::Undo, a1: ::std::time::Duration) -> ::std::result::Result<Vec<String>, ::targets::UnderTestError> { <::targets::undo::Undo>::carry_out(a0, a1).await } };
const _: () = { fn f() where ::targets::undo::Undo: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &[::client::pd_http::PdStore], a1: &[::client::pd_http::PdRegion], a2: usize, a3: usize, a4: u64) -> Option<String> { ::targets::wholeness::missing(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &[::client::pd_http::PdStore], a1: &[::client::pd_http::PdRegion], a2: usize, a3: u64) -> Option<String> { ::targets::wholeness::missing_of_some(a0, a1, a2, a3) } };

// terminal
const _: () = { fn f(it: &::terminal::Log) { match it {
    ::terminal::Log { json: a0 } => { let _: &bool = a0; }
} } };
const _: () = { fn f() where ::terminal::Log: ::std::fmt::Debug + ::std::io::Write + Clone + Copy + Send + Sync {} };
const _: () = { fn f<T>(a0: ::std::result::Result<T, impl ::std::fmt::Display>) -> Option<T> { ::terminal::complain::<T>(a0) } };
const _: () = { fn f(a0: impl ::std::fmt::Display) -> bool { ::terminal::data(a0) } };
const _: () = { fn f(a0: impl ::std::fmt::Display) -> String { ::terminal::escaped(a0) } };
const _: () = { fn f(a0: impl ::std::fmt::Display) { ::terminal::failure(a0) } };
const _: () = { fn f(a0: &str) { ::terminal::failure_in_lines(a0) } };
const _: () = { fn f(a0: char) -> bool { ::terminal::is_dangerous(a0) } };
const _: () = { fn f() -> bool { ::terminal::is_quiet() } };
const _: () = { fn f() -> bool { ::terminal::is_verbose() } };
const _: () = { fn f(a0: impl ::std::fmt::Display) { ::terminal::note(a0) } };
const _: () = { fn f() -> bool { ::terminal::output_is_lost() } };
const _: () = { fn f(a0: &str) { ::terminal::prepared(a0) } };
const _: () = { use ::terminal::progress; };
const _: () = { use ::terminal::reading_progress; };
const _: () = { fn f(a0: impl ::std::fmt::Display) { ::terminal::result(a0) } };
const _: () = { fn f() { ::terminal::results_to_stderr() } };
const _: () = { fn f() { ::terminal::say_more() } };
const _: () = { fn f(a0: bool) { ::terminal::silence_notes(a0) } };
const _: () = { fn f(it: &::terminal::progress::Pace) { match it {
    ::terminal::progress::Pace { operations_per_s: a0, latency_ms: a1 } => { let _: &f64 = a0; let _: &Option<f64> = a1; }
} } };
const _: () = { fn f() where ::terminal::progress::Pace: ::std::fmt::Debug + Clone + Copy + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::terminal::progress::Progress) { match it {
    ::terminal::progress::Progress { .. } => {  }
} } };
const _: () = { fn f() -> ::terminal::progress::Progress { <::terminal::progress::Progress>::new() } };
const _: () = { fn f() -> ::terminal::progress::Progress { <::terminal::progress::Progress>::on_screen() } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress) -> Vec<(u64, String)> { <::terminal::progress::Progress>::said(a0) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str, a2: Option<::std::time::Duration>) { <::terminal::progress::Progress>::phase(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str, a2: u64) { <::terminal::progress::Progress>::phase_of_operations(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str, a2: ::std::time::Duration, a3: ::std::time::Duration) { <::terminal::progress::Progress>::step(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress) -> (String, ::std::time::Duration, Option<::std::time::Duration>) { <::terminal::progress::Progress>::current(a0) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: ::std::time::Duration, a2: u64, a3: ::terminal::progress::Pace, a4: &[String]) { <::terminal::progress::Progress>::update(a0, a1, a2, a3, a4) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: u64, a2: ::terminal::progress::Pace, a3: &[String]) { <::terminal::progress::Progress>::update_line(a0, a1, a2, a3) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str) { <::terminal::progress::Progress>::line(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str) { <::terminal::progress::Progress>::result_line(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress, a1: &str) { <::terminal::progress::Progress>::address(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::terminal::progress::Progress) { <::terminal::progress::Progress>::finish(a0) } };
const _: () = { fn f() where ::terminal::progress::Progress: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f<T>(a0: &::std::path::Path, a1: impl ::std::ops::FnOnce(&::std::sync::OnceLock<::histories::jsonl::Position>) -> T) -> T { ::terminal::reading_progress::during::<T>(a0, a1) } };

// verifier
const _: () = { fn f(it: &::verifier::Calls) { match it {
    ::verifier::Calls { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::verifier::Calls, a1: ::histories::EventRef<'_>) { <::verifier::Calls>::push(a0, a1) } };
const _: () = { fn f() where ::verifier::Calls: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::verifier::Kind) { match it {
    ::verifier::Kind::Valid {  } => {  }
    ::verifier::Kind::Invalid {  } => {  }
    ::verifier::Kind::Unproved {  } => {  }
} } };
const _: () = { fn f() where ::verifier::Kind: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::verifier::ProofError) { match it {
    ::verifier::ProofError::Unreadable { 0: a0 } => { let _: &::std::io::Error = a0; }
    ::verifier::ProofError::Malformed { 0: a0 } => { let _: &::serde_json::Error = a0; }
    ::verifier::ProofError::Rejected { 0: a0 } => { let _: &String = a0; }
} } };
const _: () = { fn f() where ::verifier::ProofError: ::std::error::Error + ::std::fmt::Debug + ::std::fmt::Display + From<::serde_json::Error> + From<::std::io::Error> + Send + Sync {} };
const _: () = { fn f(it: &::verifier::Proved) { match it {
    ::verifier::Proved { valid: a0, invalid: a1, unproved: a2, transactions: a3, contradiction: a4 } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &Option<::verifier::Kind> = a3; let _: &Option<u64> = a4; }
} } };
const _: () = { fn f() where ::verifier::Proved: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: ::verifier::Calls, a1: impl ::std::iter::Iterator<Item = ::std::io::Result<String>>) -> ::std::result::Result<::verifier::Proved, ::verifier::ProofError> { ::verifier::verify(a0, a1) } };

// workload
const _: () = { fn f(it: &::workload::Generator) { match it {
    ::workload::Generator { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: ::histories::ClientId) -> ::workload::Request { <::workload::Generator>::next(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: Option<::histories::Key>) -> ::workload::Request { <::workload::Generator>::next_read(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: u64, a2: u64) -> u64 { <::workload::Generator>::between(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: ::histories::ClientId, a2: ::histories::Key) -> ::workload::Request { <::workload::Generator>::load(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: ::histories::ClientId, a2: &[::histories::Key]) -> ::workload::Request { <::workload::Generator>::load_batch(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this mut ::workload::Generator, a1: &::histories::Operation, a2: &::histories::Answer) { <::workload::Generator>::observe(a0, a1, a2) } };
const _: () = { fn f() where ::workload::Generator: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f(it: &::workload::Request) { match it {
    ::workload::Request::Single { 0: a0 } => { let _: &::histories::Operation = a0; }
    ::workload::Request::Transaction { 0: a0 } => { let _: &::workload::transactions::Draft = a0; }
} } };
const _: () = { fn f() where ::workload::Request: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::workload::Workload) { match it {
    ::workload::Workload { .. } => {  }
} } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::workload::Workload { <::workload::Workload>::of(a0) } };
const _: () = { fn f(a0: &::plan::config::WorkloadConfig, a1: ::cluster_settings::api_version::ApiVersion, a2: u64) -> ::workload::Workload { <::workload::Workload>::new(a0, a1, a2) } };
const _: () = { fn f(a0: ::workload::Workload, a1: &::plan::config::TargetConfig) -> ::workload::Workload { <::workload::Workload>::on(a0, a1) } };
const _: () = { fn f(a0: ::workload::Workload, a1: bool) -> ::workload::Workload { <::workload::Workload>::with_boundary_values(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> &'this [::histories::Key] { <::workload::Workload>::keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> bool { <::workload::Workload>::loads(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> bool { <::workload::Workload>::is_transactional(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> ::plan::key_range::CountedRange { <::workload::Workload>::counted_range(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> (::histories::Key, ::histories::Key) { <::workload::Workload>::range(a0) } };
const _: () = { fn f(a0: &::plan::config::Config) -> (::histories::Key, ::histories::Key) { <::workload::Workload>::prefix_range_of_regions(a0) } };
const _: () = { fn f(a0: &str) -> (::histories::Key, ::histories::Key) { <::workload::Workload>::prefix_range(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> ::histories::Key { <::workload::Workload>::extra_key(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> Vec<::histories::Key> { <::workload::Workload>::keys_of_regions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload, a1: &::histories::Key) -> ::histories::Key { <::workload::Workload>::key_of_region(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload, a1: u32) -> Vec<::histories::Key> { <::workload::Workload>::split_keys(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload, a1: u32) -> Vec<::workload::Workload> { <::workload::Workload>::by_region(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload, a1: u32) -> ::workload::Generator { <::workload::Workload>::generator(a0, a1) } };
const _: () = { fn f() where ::workload::Workload: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f(a0: u32, a1: ::cluster_settings::api_version::ApiVersion) -> Vec<::histories::Key> { ::workload::split_keys_of_table(a0, a1) } };
const _: () = { use ::workload::transactions; };
const _: () = { use ::workload::ycsb; };
const _: () = { fn f(it: &::workload::transactions::Draft) { match it {
    ::workload::transactions::Draft { mode: a0, steps: a1, .. } => { let _: &::histories::Mode = a0; let _: &Vec<::histories::Step> = a1; }
} } };
const _: () = { fn f(a0: ::histories::Mode, a1: Vec<::histories::Step>) -> ::workload::transactions::Draft { <::workload::transactions::Draft>::new(a0, a1) } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = ::histories::Key>) -> ::workload::transactions::Draft { <::workload::transactions::Draft>::reads(a0) } };
const _: () = { fn f(a0: impl ::std::iter::IntoIterator<Item = ::histories::Key>) -> ::workload::transactions::Draft { <::workload::transactions::Draft>::rereads(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::transactions::Draft, a1: &[::histories::Seen]) -> Vec<::histories::Step> { <::workload::transactions::Draft>::writes(a0, a1) } };
const _: () = { fn f() where ::workload::transactions::Draft: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&[u8] = &::workload::ycsb::PREFIX; } };
const _: () = { fn f(a0: &[u8]) -> u64 { ::workload::ycsb::fnv64(a0) } };
const _: () = { fn f(a0: u64) -> u64 { ::workload::ycsb::hash(a0) } };
const _: () = { fn f(a0: u64) -> ::histories::Key { ::workload::ycsb::key(a0) } };
