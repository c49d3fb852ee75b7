// Written by generate.py. Never edit it to make it compile: keep the released item instead.

// campaigns
const _: () = { fn f(it: &::campaigns::Reproducer) { match it {
    ::campaigns::Reproducer::Plan { 0: a0 } => { let _: &&'static str = a0; }
    ::campaigns::Reproducer::Probe { 0: a0 } => { let _: &&'static str = a0; }
    ::campaigns::Reproducer::Flags { 0: a0 } => { let _: &&'static str = a0; }
    _ => {  }
} } };
const _: () = { fn f(a0: &str) -> Option<::campaigns::Reproducer> { <::campaigns::Reproducer>::of(a0) } };
const _: () = { fn f() where ::campaigns::Reproducer: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::campaigns::next; };
const _: () = { fn f() { let _: &&str = &::campaigns::bug_report::SMALLEST_PLAN; } };
const _: () = { fn f(it: &::campaigns::fuzz::Fix) { match it {
    ::campaigns::fuzz::Fix { .. } => {  }
} } };
const _: () = { fn f(a0: &str, a1: &::campaigns::fuzz::Space, a2: u64, a3: &'_ dyn ::std::ops::Fn(&[String]) -> ::std::result::Result<::plan::Plan, String>) -> ::std::result::Result<::campaigns::fuzz::Fix, ::campaigns::CampaignError> { <::campaigns::fuzz::Fix>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::campaigns::fuzz::Fix: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this ::campaigns::fuzz::FuzzProfile, a1: &::plan::config::TargetConfig) -> ::std::result::Result<(), String> { <::campaigns::fuzz::FuzzProfile>::check_faults(a0, a1) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: &[::campaigns::fuzz::Fix]) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::command_with_fixes(a0, a1) } };
const _: () = { fn f(a0: &::campaigns::fuzz::Fuzzing, a1: u32, a2: &[String], a3: &[::campaigns::fuzz::Fix]) -> ::std::result::Result<::findings::RunVerdict, ::campaigns::CampaignError> { ::campaigns::fuzz::sweep_with_fixes(a0, a1, a2, a3) } };
const _: () = { fn f(it: &::campaigns::next::Next) { match it {
    ::campaigns::next::Next { .. } => {  }
} } };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> ::campaigns::next::Next { <::campaigns::next::Next>::after(a0) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: &::judge::Assessment) -> ::campaigns::next::Next { <::campaigns::next::Next>::after_check(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::next::Next, a1: &'static str, a2: &str) -> ::campaigns::next::Next { <::campaigns::next::Next>::step(a0, a1, a2) } };
const _: () = { fn f(a0: ::campaigns::next::Next, a1: &::run_directory::RunDirectory, a2: &::judge::Assessment) -> ::campaigns::next::Next { <::campaigns::next::Next>::examine(a0, a1, a2) } };
const _: () = { fn f(a0: ::campaigns::next::Next, a1: &::std::path::Path) -> ::campaigns::next::Next { <::campaigns::next::Next>::list(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::next::Next, a1: &::std::path::Path) -> ::campaigns::next::Next { <::campaigns::next::Next>::check(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::next::Next, a1: &::std::path::Path) -> ::campaigns::next::Next { <::campaigns::next::Next>::shrink(a0, a1) } };
const _: () = { fn f(a0: ::campaigns::next::Next) { <::campaigns::next::Next>::note(a0) } };
const _: () = { fn f(a0: ::campaigns::next::Next) { <::campaigns::next::Next>::print(a0) } };
const _: () = { fn f() where ::campaigns::next::Next: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(a0: &::std::path::Path) -> String { ::campaigns::next::path_word(a0) } };
const _: () = { fn f(a0: Option<&::std::path::Path>, a1: Option<String>) -> ::std::result::Result<(::campaigns::nightly::NightSettings, Vec<String>), ::campaigns::CampaignError> { <::campaigns::nightly::NightSettings>::chosen_on(a0, a1) } };
const _: () = { fn f(it: &::campaigns::nightly::NightlyOptions) { match it {
    ::campaigns::nightly::NightlyOptions { settings: a0, has_chosen: a1, seed: a2, out: a3, runs_dir: a4, fresh: a5, shard: a6, github_annotations: a7, exit_codes: a8, fixed: a9, dry_run: a10, .. } => { let _: &::campaigns::nightly::NightSettings = a0; let _: &bool = a1; let _: &Option<u64> = a2; let _: &::std::path::PathBuf = a3; let _: &::std::path::PathBuf = a4; let _: &bool = a5; let _: &::histories::Shard = a6; let _: &bool = a7; let _: &::campaigns::ExitCodes = a8; let _: &Vec<String> = a9; let _: &bool = a10; }
} } };
const _: () = { fn f(a0: &::judge::Assessment) -> bool { ::campaigns::replay::failed_fast(a0) } };
const _: () = { fn f(a0: &::campaigns::self_test::SelfTest) -> ::std::result::Result<::campaigns::CommandEnd, ::campaigns::CampaignError> { ::campaigns::self_test::short(a0) } };
const _: () = { use ::campaigns::shrink::SMALLEST_PLAN; };

// client
const _: () = { struct User<T>(T); impl<T> ::client::ChildProcess for User<T> where Self: Send {
    fn id(self: &Self) -> u32 { loop {} }
    fn status(self: &Self) -> Option<::std::process::ExitStatus> { loop {} }
} };
const _: () = { async fn f<'this>(a0: &'this ::client::PdHttp, a1: &str) -> ::std::result::Result<(), ::client::PdHttpError> { <::client::PdHttp>::remove_scheduler(a0, a1).await } };
const _: () = { fn f(it: &::client::ProgramExit) { match it {
    ::client::ProgramExit { status: a0, count: a1, at: a2, stderr: a3, .. } => { let _: &Option<::std::process::ExitStatus> = a0; let _: &u64 = a1; let _: &::tokio::time::Instant = a2; let _: &Vec<String> = a3; }
} } };
const _: () = { fn f() where ::client::ProgramExit: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::client::RawKv for User<T> where Self: Send + Sync {
    fn execute<'a>(self: &'a Self, _: &'a ::histories::Operation, _: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::client::Reply> { loop {} }
    fn prepare(self: &Self, _: usize) -> ::futures::future::BoxFuture<'_, ::std::result::Result<(), String>> { loop {} }
    fn supports(self: &Self, _: &str) -> bool { loop {} }
    fn take_instances(self: &Self) -> Vec<::std::sync::Arc<dyn ::client::RawKv>> { loop {} }
    fn supervisor(self: &Self) -> Option<&::client::Supervisor> { loop {} }
    fn replica_reads(self: &Self) -> ::client::ReplicaReads { loop {} }
    fn transaction_effects(self: &Self, _: ::client::direct::TransactionEffect) -> u64 { loop {} }
    fn use_options(self: &Self, _: &::script::Options) { loop {} }
    fn vary_requests(self: &Self) { loop {} }
    fn begin<'a>(self: &'a Self, _: ::histories::Mode, _: &'a [::histories::Step], _: ::std::time::Duration) -> ::futures::future::BoxFuture<'a, ::std::result::Result<Box<dyn ::client::OpenTransaction>, ::client::Reply>> { loop {} }
} };
const _: () = { fn f(it: &::client::Supervisor) { match it {
    ::client::Supervisor { .. } => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::client::Supervisor) -> Vec<::client::ProgramExit> { <::client::Supervisor>::exits(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::Supervisor) -> usize { <::client::Supervisor>::overdue(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::Supervisor) -> Option<String> { <::client::Supervisor>::malformed(a0) } };
const _: () = { fn f<'this>(a0: &'this ::client::Supervisor) { <::client::Supervisor>::kill_overdue(a0) } };
const _: () = { fn f() where ::client::Supervisor: Send + Sync {} };
const _: () = { fn f(a0: ::client::direct::Connection, a1: &str, a2: Vec<::bytes::Bytes>) -> ::futures::future::BoxFuture<'_, ::std::result::Result<Vec<Vec<u8>>, ::tonic::Status>> { ::client::direct::encoded::stream(a0, a1, a2) } };

// cluster
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: impl ::std::iter::IntoIterator<Item = ((::cluster::simulation::NetworkNode, ::cluster::simulation::NetworkNode), ::cluster::simulation::NetworkCondition)>) { <::cluster::simulation::Simulation>::set_link_conditions(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: &[(::cluster::simulation::NetworkNode, ::cluster::simulation::NetworkNode)]) -> ::cluster::simulation::MessageCounts { <::cluster::simulation::Simulation>::link_counts(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::cluster::simulation::Simulation, a1: ::cluster::simulation::NetworkNode, a2: u64, a3: u64) { <::cluster::simulation::Simulation>::slow_disk_with_delay(a0, a1, a2, a3) } };

// episode_format
const _: () = { fn f(it: &::episode_format::Abilities) { match it {
    ::episode_format::Abilities { options: a0, has_followers: a1, has_failpoints: a2, has_change_feed: a3, is_tikv: a4, read_paths: a5, has_index_lookups: a6, .. } => { let _: &::script::Options = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &::std::collections::BTreeSet<::read_paths::ReadPath> = a5; let _: &bool = a6; }
} } };
const _: () = { fn f() where ::episode_format::Abilities: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { use ::episode_format::Episode; };

// episode_search
const _: () = { use ::episode_search::Bench; };
const _: () = { use ::episode_search::EpisodeOf; };
const _: () = { use ::episode_search::Failure; };
const _: () = { use ::episode_search::Failures; };
const _: () = { fn f<B: ::episode_search::Bench>(it: &::episode_search::Findings<B>) { match it {
    ::episode_search::Findings { bench: a0, .. } => { let _: &B = a0; }
} } };
const _: () = { fn f<B: ::episode_search::Bench>(a0: B) -> ::episode_search::Findings<B> { <::episode_search::Findings<B>>::on(a0) } };
const _: () = { fn f<'this, B: ::episode_search::Bench>(a0: &'this mut ::episode_search::Findings<B>, a1: ::std::time::Duration, a2: impl ::std::ops::FnMut(&mut ::episode_search::Findings<B>) -> ::std::result::Result<(), <B as ::episode_search::Bench>::Trouble>) -> ::std::result::Result<(), <B as ::episode_search::Bench>::Trouble> { <::episode_search::Findings<B>>::search(a0, a1, a2) } };
const _: () = { fn f<'this, B: ::episode_search::Bench>(a0: &'this mut ::episode_search::Findings<B>, a1: &[::episode_search::EpisodeOf<B>], a2: ::std::time::Duration) -> ::std::result::Result<(), <B as ::episode_search::Bench>::Trouble> { <::episode_search::Findings<B>>::replay(a0, a1, a2) } };
const _: () = { fn f<'this, B: ::episode_search::Bench>(a0: &'this mut ::episode_search::Findings<B>, a1: Vec<B::Failure>, a2: bool) -> ::std::result::Result<(), <B as ::episode_search::Bench>::Trouble> { <::episode_search::Findings<B>>::add(a0, a1, a2) } };
const _: () = { fn f<'this, B: ::episode_search::Bench>(a0: &'this mut ::episode_search::Findings<B>, a1: impl ::std::ops::Fn(&B::Failure) -> Option<::std::time::Duration>) -> ::std::result::Result<(), <B as ::episode_search::Bench>::Trouble> { <::episode_search::Findings<B>>::shrink_all(a0, a1) } };
const _: () = { fn f<B: ::episode_search::Bench>(a0: ::episode_search::Findings<B>) -> B { <::episode_search::Findings<B>>::finish(a0) } };
const _: () = { fn f<F>(it: &::episode_search::Group<F>) { match it {
    ::episode_search::Group { number: a0, episodes: a1, first_after: a2, failure: a3, .. } => { let _: &u32 = a0; let _: &u64 = a1; let _: &::std::time::Duration = a2; let _: &F = a3; }
} } };
const _: () = { fn f<E>(it: &::episode_search::Shrinker<E>) { match it {
    ::episode_search::Shrinker { .. } => {  }
} } };
const _: () = { fn f<E: Clone>(a0: E, a1: fn(&E) -> Vec<E>) -> ::episode_search::Shrinker<E> { <::episode_search::Shrinker<E>>::new(a0, a1) } };
const _: () = { fn f<S: Clone>(a0: &[Vec<S>]) -> Vec<Vec<Vec<S>>> { ::episode_search::fewer_steps::<S>(a0) } };
const _: () = { fn f(a0: usize) -> impl ::std::iter::Iterator<Item = ::std::ops::Range<usize>> { ::episode_search::runs(a0) } };

// episodes
const _: () = { use ::episodes::Abilities; };
const _: () = { use ::episodes::Episode; };
const _: () = { fn f(it: &::episodes::FindingReport) { match it {
    ::episodes::FindingReport { number: a0, severity: a1, symptom: a2, guarantee: a3, sentence: a4, known: a5, cause: a6, crash: a7, read_path: a8, episodes: a9, first_after_ms: a10, regions: a11, setup: a12, sequence: a13, records: a14, .. } => { let _: &u32 = a0; let _: &::episodes::Severity = a1; let _: &String = a2; let _: &String = a3; let _: &String = a4; let _: &Option<String> = a5; let _: &Option<String> = a6; let _: &Option<String> = a7; let _: &Option<String> = a8; let _: &u64 = a9; let _: &u64 = a10; let _: &::std::collections::BTreeMap<String, u8> = a11; let _: &Option<String> = a12; let _: &Vec<::episodes::SequenceRow> = a13; let _: &::std::collections::BTreeMap<String, String> = a14; }
} } };
const _: () = { fn f(it: &::episodes::Goal) { match it {
    ::episodes::Goal::Search { 0: a0, 1: a1 } => { let _: &u64 = a0; let _: &::std::time::Duration = a1; }
    ::episodes::Goal::Replay { 0: a0 } => {  }
    ::episodes::Goal::Shrink { 0: a0, 1: a1 } => { let _: &::std::time::Duration = a1; }
    _ => {  }
} } };
const _: () = { struct User<T>(T); impl<T> ::episodes::Observer for User<T> where Self:  {
    fn found(self: &mut Self, _: &::episodes::Finding, _: bool) { loop {} }
    fn replayed(self: &mut Self, _: &[::episodes::SequenceRow]) { loop {} }
    fn has_seen(self: &Self, _: &str) -> bool { loop {} }
    fn should_stop(self: &Self) -> bool { loop {} }
} };
const _: () = { fn f(it: &::episodes::Totals) { match it {
    ::episodes::Totals { episodes: a0, elapsed_ms: a1, requests: a2, situations: a3, events: a4, incomplete: a5, trouble: a6, crashed: a7, abandoned: a8, abandoned_because: a9, stopped_by: a10, unused_paths: a11, untested: a12, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &::std::collections::BTreeMap<String, u64> = a4; let _: &u64 = a5; let _: &Option<String> = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &Option<String> = a9; let _: &Option<String> = a10; let _: &Vec<String> = a11; let _: &Vec<String> = a12; }
} } };
const _: () = { fn f<'this>(a0: &'this ::episodes::Totals) -> impl ::std::iter::Iterator<Item = (&'static str, String)> { <::episodes::Totals>::used_paths(a0) } };

// findings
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
    ::findings::Kind::Interrupted {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(it: &::findings::Requested) { match it {
    ::findings::Requested { topic: a0, name: a1, result: a2, detail: a3, .. } => { let _: &::findings::Topic = a0; let _: &String = a1; let _: &::findings::Status = a2; let _: &String = a3; }
} } };
const _: () = { fn f(a0: ::findings::Topic, a1: impl ::std::convert::Into<String>, a2: ::findings::Status, a3: impl ::std::convert::Into<String>) -> ::findings::Requested { <::findings::Requested>::new(a0, a1, a2, a3) } };
const _: () = { fn f() where ::findings::Requested: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Status) { match it {
    ::findings::Status::Failed {  } => {  }
    ::findings::Status::NotTested {  } => {  }
    ::findings::Status::Passed {  } => {  }
} } };
const _: () = { fn f(a0: ::findings::Status) -> &'static str { <::findings::Status>::name(a0) } };
const _: () = { fn f() where ::findings::Status: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::findings::Topic) { match it {
    ::findings::Topic::Fault {  } => {  }
    ::findings::Topic::Operation {  } => {  }
    ::findings::Topic::ReadPath {  } => {  }
    ::findings::Topic::Bound {  } => {  }
    ::findings::Topic::Setting {  } => {  }
    _ => {  }
} } };
const _: () = { fn f(a0: ::findings::Topic) -> &'static str { <::findings::Topic>::name(a0) } };
const _: () = { fn f() where ::findings::Topic: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::cmp::Ord + ::std::cmp::PartialOrd + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::findings::known::Affected<'a>) { match it {
    ::findings::known::Affected { component: a0, since: a1, fixed: a2, latest: a3, .. } => { let _: &&'a str = a0; let _: &Option<&'a str> = a1; let _: &&'a [&'a str] = a2; let _: &Option<&'a str> = a3; }
} } };
const _: () = { fn f(it: &::findings::known::Circumstances) { match it {
    ::findings::known::Circumstances { versions: a0, client: a1, faults: a2, merges_gets: a3, switched_off: a4, reproducer_of: a5, .. } => { let _: &Vec<(String, String)> = a0; let _: &String = a1; let _: &Vec<(String, u64)> = a2; let _: &bool = a3; let _: &Vec<String> = a4; let _: &Option<String> = a5; }
} } };
const _: () = { fn f<'a>(it: &::findings::known::Matcher<'a>) { match it {
    ::findings::known::Matcher { traced: a0, crash: a1, stall: a2, called: a3, kinds: a4, name: a5, client: a6, fault: a7, settings: a8, .. } => { let _: &bool = a0; let _: &Option<&'a str> = a1; let _: &Option<&'a str> = a2; let _: &Option<&'a str> = a3; let _: &&'a [::findings::Kind] = a4; let _: &Option<&'a str> = a5; let _: &Option<&'a str> = a6; let _: &Option<&'a str> = a7; let _: &&'a [&'a str] = a8; }
} } };
const _: () = { fn f(a0: &mut [::findings::Finding], a1: &[String]) { ::findings::known::withdraw(a0, a1) } };

// interleave
const _: () = { struct User<T>(T); impl<T> ::interleave::History for User<T> where Self:  {
    fn now_ns(self: &Self) -> u64 { loop {} }
    fn record(self: &Self, _: Vec<::histories::Event>) { loop {} }
    fn count(self: &Self, _: u64) { loop {} }
} };

// judge
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment, a1: ::findings::Kind) -> bool { <::judge::Assessment>::has(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::checker::Validity { <::judge::Assessment>::validity(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> bool { <::judge::Assessment>::is_vacuous(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> bool { <::judge::Assessment>::is_unhealthy(a0) } };
const _: () = { fn f(a0: ::judge::Assessment) -> ::judge::Assessment { <::judge::Assessment>::without_interruption(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [String] { <::judge::Assessment>::reasons(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this str { <::judge::Assessment>::target(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::versions::TestedVersion] { <::judge::Assessment>::versions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::checker::Verdict { <::judge::Assessment>::checked(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::std::collections::BTreeMap<String, ::judge::traffic::OutcomeCounts> { <::judge::Assessment>::operations(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::histories::fault::ModeEffect] { <::judge::Assessment>::modes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::std::collections::BTreeMap<String, u64> { <::judge::Assessment>::planned(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::FaultJudged] { <::judge::Assessment>::faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::judge::leaders_under_faults::LeadersUnderFaults { <::judge::Assessment>::leaders(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::histories::jsonl::Text] { <::judge::Assessment>::split_at(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::ended_processes::EndedByItself] { <::judge::Assessment>::ended_by_themselves(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::crashes::ServerCrash] { <::judge::Assessment>::crashes(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::endless_calls::EndlessCalls] { <::judge::Assessment>::endless_calls(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::std::collections::BTreeSet<u64> { <::judge::Assessment>::idle_clients(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::judge::coverage::RunCoverage { <::judge::Assessment>::coverage(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::judge::Places { <::judge::Assessment>::places(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this ::judge::servers::Servers { <::judge::Assessment>::servers(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::transaction_evidence::Evidence] { <::judge::Assessment>::transaction_evidence(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::histories::fault::ReplicaComparison> { <::judge::Assessment>::replica_comparison(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::histories::fault::ServerActivity> { <::judge::Assessment>::server_activity(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::judge::recovery::Recovery> { <::judge::Assessment>::recovery(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::judge::not_whole::NotWhole> { <::judge::Assessment>::not_whole(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::judge::timestamps::TimestampsJudged> { <::judge::Assessment>::timestamps(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<&'this ::judge::transactions::TransactionsSeen> { <::judge::Assessment>::transactions(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::histories::Shard { <::judge::Assessment>::shard(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<::judge::parts::PartsJudged> { <::judge::Assessment>::parts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<u64> { <::judge::Assessment>::unchecked_reads(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> bool { <::judge::Assessment>::lacks_times(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<::judge::traffic::Served> { <::judge::Assessment>::served(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::judge::key_count::KeyCounts { <::judge::Assessment>::key_counts(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<::judge::ended_early::EndedEarly> { <::judge::Assessment>::ended_early(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<u64> { <::judge::Assessment>::ended_ns(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> &'this [::judge::experiment::ExperimentResult] { <::judge::Assessment>::scenario(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> impl ::std::iter::Iterator<Item = &'this ::judge::FaultJudged> { <::judge::Assessment>::confirmed_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment, a1: &::checker::Anomalous) -> Option<&'this ::judge::transaction_evidence::Evidence> { <::judge::Assessment>::evidence_for(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::judge::KeysJudged { <::judge::Assessment>::keys_judged(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> String { <::judge::Assessment>::failures_in_short(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> u64 { <::judge::Assessment>::user_keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> u64 { <::judge::Assessment>::operation_count(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::judge::traffic::OutcomeCounts { <::judge::Assessment>::load_total(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> ::std::collections::BTreeMap<&'this str, ::judge::traffic::OutcomeCounts> { <::judge::Assessment>::after_load(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Assessment) -> Option<String> { <::judge::Assessment>::replicas_differ(a0) } };
const _: () = { fn f(a0: ::judge::Assessment, a1: &[String]) -> ::judge::Assessment { <::judge::Assessment>::with_fixed(a0, a1) } };
const _: () = { fn f(a0: &str) -> ::judge::Assessment { <::judge::Assessment>::of_nothing(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::Assessment, a1: ::judge::Assessment) { <::judge::Assessment>::restore_transactions(a0, a1) } };
const _: () = { fn f(it: &::judge::AuxiliaryKeys) { match it {
    ::judge::AuxiliaryKeys { total: a0, not_valid: a1, .. } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f() where ::judge::AuxiliaryKeys: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::Details) { match it {
    ::judge::Details { findings: a0, checks: a1, requests: a2, load: a3, auxiliary_keys: a4, requested_faults: a5, served_percent: a6, interleavings: a7, liveness: a8, read_paths: a9, raft_faults: a10, raft_episodes: a11, change_feed: a12, excessive_drift: a13, assumed: a14, unchecked: a15, nemesis: a16, .. } => { let _: &Vec<::findings::Finding> = a0; let _: &Vec<::findings::Coverage> = a1; let _: &Vec<::findings::Requested> = a2; let _: &::std::collections::BTreeMap<String, ::judge::traffic::OutcomeCounts> = a3; let _: &Option<::judge::AuxiliaryKeys> = a4; let _: &Vec<String> = a5; let _: &Option<u64> = a6; let _: &Option<::judge::interleavings::Interleavings> = a7; let _: &Option<::liveness::Liveness> = a8; let _: &Option<::judge::observers::ObserverReport> = a9; let _: &Option<::judge::observers::ObserverReport> = a10; let _: &Vec<Vec<::serde_json::Value>> = a11; let _: &Option<::judge::observers::ObserverReport> = a12; let _: &Option<::judge::clock_drift::ExcessiveDrift> = a13; let _: &Vec<String> = a14; let _: &Vec<String> = a15; let _: &Vec<::judge::foreign_faults::NemesisOperation> = a16; }
} } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> impl ::std::iter::Iterator<Item = String> { <::judge::Details>::violations(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Details) -> Option<&'static str> { <::judge::Details>::unscheduled_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::Judgement, a1: &::judge::Details) -> ::judge::Assessment { <::judge::Judgement>::to_assessment(a0, a1) } };
const _: () = { fn f() where ::judge::Judgement: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { use ::judge::client; };
const _: () = { use ::judge::requests; };
const _: () = { fn f(a0: &::plan::config::Config) -> Option<(String, ::serde_json::Value)> { ::judge::workarounds_field(a0) } };
const _: () = { fn f(it: &::judge::client::ClientExit) { match it {
    ::judge::client::ClientExit { status: a0, killed: a1, count: a2, at_ns: a3, stderr: a4, .. } => { let _: &String = a0; let _: &bool = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &Vec<String> = a4; }
} } };
const _: () = { fn f() where ::judge::client::ClientExit: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::judge::client::ClientReport) { match it {
    ::judge::client::ClientReport { client: a0, recovery: a1, exits: a2, lacking: a3, malformed: a4, .. } => { let _: &String = a0; let _: &::judge::client::Recovery = a1; let _: &Vec<::judge::client::ClientExit> = a2; let _: &Vec<String> = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f() -> ::histories::What { <::judge::client::ClientReport>::invocation() } };
const _: () = { fn f<'this>(a0: &'this ::judge::client::ClientReport) -> ::histories::What { <::judge::client::ClientReport>::completion(a0) } };
const _: () = { fn f() where ::judge::client::ClientReport: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::client::FIELD; } };
const _: () = { fn f() { let _: &&str = &::judge::client::NAME; } };
const _: () = { fn f(it: &::judge::client::Recovery) { match it {
    ::judge::client::Recovery::ClusterDown {  } => {  }
    ::judge::client::Recovery::NeverServed {  } => {  }
    ::judge::client::Recovery::Served {  } => {  }
    ::judge::client::Recovery::Failing { failing: a0, instances: a1, request: a2, error: a3, waited_s: a4 } => { let _: &usize = a0; let _: &usize = a1; let _: &String = a2; let _: &String = a3; let _: &u64 = a4; }
    ::judge::client::Recovery::Hanging { processes: a0, waited_s: a1 } => { let _: &usize = a0; let _: &u64 = a1; }
    _ => {  }
} } };
const _: () = { fn f() where ::judge::client::Recovery: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::judge::Assessment) -> Vec<String> { ::judge::counterexamples::drawn(a0) } };
const _: () = { fn f(a0: &::judge::Assessment, a1: &::checker::Counterexample) -> Option<String> { ::judge::counterexamples::file_of(a0, a1) } };
const _: () = { fn f(a0: &::checker::Verdict) -> Vec<(String, &::checker::Counterexample)> { ::judge::counterexamples::of(a0) } };
const _: () = { fn f(a0: &::checker::Verdict, a1: ::checker::AnomalyKind) -> String { ::judge::counterexamples::title_in(a0, a1) } };
const _: () = { fn f(a0: &::judge::Assessment, a1: &[&::checker::Counterexample], a2: impl ::std::ops::FnOnce() -> Option<::histories::Source>) -> Vec<::checker::Counterexample> { ::judge::counterexamples::with_faults(a0, a1, a2) } };
const _: () = { fn f(a0: &::judge::Assessment, a1: &::std::path::Path, a2: impl ::std::ops::FnOnce() -> Option<::histories::Source>) -> ::std::result::Result<usize, ::judge::JudgeError> { ::judge::counterexamples::write_with_faults(a0, a1, a2) } };
const _: () = { fn f(a0: ::judge::ended_early::EndedEarly) -> bool { <::judge::ended_early::EndedEarly>::is_at_violation(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> Option<::nemesis::Fault> { <::judge::faults_seen::FaultSeen>::requested(a0) } };
const _: () = { fn f<'this>(a0: &'this ::judge::faults_seen::FaultSeen) -> u64 { <::judge::faults_seen::FaultSeen>::settled_ns(a0) } };
const _: () = { fn f() { let _: &&str = &::judge::interleavings::RAW_SEQUENCES; } };
const _: () = { use ::judge::known::workarounds_field; };
const _: () = { fn f(it: &::judge::observers::ObserverReport) { match it {
    ::judge::observers::ObserverReport { counts: a0, findings: a1, vacuous: a2, paths: a3, .. } => { let _: &::std::collections::BTreeMap<String, u64> = a0; let _: &Vec<::judge::observers::ObserverFinding> = a1; let _: &Option<String> = a2; let _: &::std::collections::BTreeMap<String, ::judge::observers::PathReport> = a3; }
} } };
const _: () = { fn f(it: &::judge::observers::PathEnd) { match it {
    ::judge::observers::PathEnd::NotRead {  } => {  }
    ::judge::observers::PathEnd::Needs { 0: a0 } => { let _: &String = a0; }
    ::judge::observers::PathEnd::Served {  } => {  }
    ::judge::observers::PathEnd::Failed { tried_ms: a0, error: a1, doubt: a2 } => { let _: &u64 = a0; let _: &String = a1; let _: &Option<String> = a2; }
    _ => {  }
} } };
const _: () = { fn f() where ::judge::observers::PathEnd: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::judge::observers::PathReport) { match it {
    ::judge::observers::PathReport { client: a0, end: a1, .. } => { let _: &Option<::histories::ClientId> = a0; let _: &::judge::observers::PathEnd = a1; }
} } };
const _: () = { fn f(a0: Option<::histories::ClientId>, a1: ::judge::observers::PathEnd) -> ::judge::observers::PathReport { <::judge::observers::PathReport>::new(a0, a1) } };
const _: () = { fn f(a0: &str) -> String { <::judge::observers::PathReport>::wrong_rows(a0) } };
const _: () = { fn f() where ::judge::observers::PathReport: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this mut ::judge::parts::Merged, a1: Vec<::judge::requests::Ask>) { <::judge::parts::Merged>::require(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::judge::parts::Merged, a1: u64, a2: &::judge::Assessment, a3: f64, a4: u64) { <::judge::parts::Merged>::add_part(a0, a1, a2, a3, a4) } };
const _: () = { fn f() { let _: &&str = &::judge::promises::EXPIRY_FIELD; } };
const _: () = { fn f() { let _: &::std::time::Duration = &::judge::promises::EXPIRY_GRACE; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::PAUSED_COUNT; } };
const _: () = { fn f() { let _: &&str = &::judge::promises::SCENARIO_CHECK; } };
const _: () = { fn f(a0: &str) -> [::histories::What; 2] { ::judge::promises::stop_events(a0) } };
const _: () = { fn f(it: &::judge::requests::Ask) { match it {
    ::judge::requests::Ask { topic: a0, name: a1, required: a2, .. } => { let _: &::findings::Topic = a0; let _: &String = a1; let _: &bool = a2; }
} } };
const _: () = { fn f() where ::judge::requests::Ask: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &&str = &::judge::requests::REQUESTS; } };
const _: () = { fn f(a0: &::plan::Plan) -> Vec<::judge::requests::Ask> { ::judge::requests::of_plan(a0) } };
const _: () = { fn f(a0: &::std::collections::BTreeMap<&str, u64>) -> [::histories::What; 2] { ::judge::requests::option_events(a0) } };
const _: () = { fn f() where ::judge::traffic::OutcomeCounts: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + ::std::iter::Sum + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(a0: &::run_directory::RunDirectory) -> Vec<::std::path::PathBuf> { ::judge::parts::kept::parts(a0) } };

// liveness
const _: () = { fn f(it: &::liveness::Absence) { match it {
    ::liveness::Absence { .. } => {  }
} } };
const _: () = { fn f(a0: &str, a1: Option<u64>, a2: (u64, u64), a3: u64) -> ::liveness::Absence { <::liveness::Absence>::exited(a0, a1, a2, a3) } };
const _: () = { fn f(a0: &str) -> ::liveness::Absence { <::liveness::Absence>::stopped(a0) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Absence, a1: u64) -> Option<bool> { <::liveness::Absence>::covers(a0, a1) } };
const _: () = { fn f() where ::liveness::Absence: ::std::fmt::Debug + Clone + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this ::liveness::Checker) -> Option<&'static str> { <::liveness::Checker>::unusable_evidence(a0) } };
const _: () = { fn f(a0: ::liveness::Checker, a1: &::liveness::Context) -> Option<(::liveness::Liveness, Vec<::findings::Requested>)> { <::liveness::Checker>::finish_in(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Conditions) -> Option<String> { <::liveness::Conditions>::starvation(a0) } };
const _: () = { fn f(it: &::liveness::Context) { match it {
    ::liveness::Context { absences: a0, ineffective: a1, confirmed_ns: a2, .. } => { let _: &Vec<::liveness::Absence> = a0; let _: &Vec<String> = a1; let _: &Option<::std::collections::BTreeSet<u64>> = a2; }
} } };
const _: () = { fn f() where ::liveness::Context: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { fn f(it: &::liveness::FaultService) { match it {
    ::liveness::FaultService { fault: a0, name: a1, before: a2, during: a3, after: a4, throughput_back_ms: a5, p99_back_ms: a6, throughput_relapses: a7, p99_relapses: a8, memory_mib: a9, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &::liveness::Level = a2; let _: &::liveness::Level = a3; let _: &::liveness::Level = a4; let _: &Option<u64> = a5; let _: &Option<u64> = a6; let _: &Option<::liveness::Relapses> = a7; let _: &Option<::liveness::Relapses> = a8; let _: &::std::collections::BTreeMap<u64, [Option<u64>; 3]> = a9; }
} } };
const _: () = { fn f(it: &::liveness::FaultSpan) { match it {
    ::liveness::FaultSpan { .. } => {  }
} } };
const _: () = { fn f(a0: u64) -> ::liveness::FaultSpan { <::liveness::FaultSpan>::beginning(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::FaultSpan, a1: &::histories::FaultStep, a2: bool, a3: u64) { <::liveness::FaultSpan>::observe(a0, a1, a2, a3) } };
const _: () = { fn f(a0: ::liveness::FaultSpan) -> (u64, u64) { <::liveness::FaultSpan>::whole(a0) } };
const _: () = { fn f(a0: ::liveness::FaultSpan) -> (u64, u64) { <::liveness::FaultSpan>::active(a0) } };
const _: () = { fn f() where ::liveness::FaultSpan: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::FaultTimes) { match it {
    ::liveness::FaultTimes { fault: a0, name: a1, begin_ns: a2, failover_ms: a3, failover_bound_ms: a4, is_unbounded: a5, recovery_ms: a6, .. } => { let _: &u64 = a0; let _: &String = a1; let _: &u64 = a2; let _: &Option<u64> = a3; let _: &Option<u64> = a4; let _: &bool = a5; let _: &Option<u64> = a6; }
} } };
const _: () = { fn f(it: &::liveness::Liveness) { match it {
    ::liveness::Liveness { timing: a0, failover_bound: a1, recovery_bound: a2, faults: a3, served_regions: a4, passed: a5, violations: a6, no_failover: a7, is_vacuous: a8, gaps: a9, skipped: a10, evictions: a11, service: a12, service_bounds: a13, service_limits: a14, .. } => { let _: &::liveness::Timing = a0; let _: &::liveness::Bound = a1; let _: &::liveness::Bound = a2; let _: &Vec<::liveness::FaultTimes> = a3; let _: &u64 = a4; let _: &Vec<(::liveness::Check, u64)> = a5; let _: &Vec<::liveness::Violation> = a6; let _: &Option<String> = a7; let _: &bool = a8; let _: &Vec<String> = a9; let _: &Vec<::liveness::Unchecked> = a10; let _: &Vec<::liveness::Eviction> = a11; let _: &Vec<::liveness::FaultService> = a12; let _: &Option<::liveness::ServiceBounds> = a13; let _: &Vec<::liveness::ServiceLimit> = a14; }
} } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Liveness, a1: &::liveness::FaultTimes) -> Option<u64> { <::liveness::Liveness>::failover_bound_ms(a0, a1) } };
const _: () = { fn f(it: &::liveness::Relapses) { match it {
    ::liveness::Relapses { first_back_ms: a0, count: a1, .. } => { let _: &u64 = a0; let _: &u64 = a1; }
} } };
const _: () = { fn f(a0: ::liveness::Relapses) -> String { <::liveness::Relapses>::describe(a0) } };
const _: () = { fn f() where ::liveness::Relapses: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this mut ::liveness::Series, a1: ::liveness::Sample) { <::liveness::Series>::add(a0, a1) } };
const _: () = { fn f(a0: ::liveness::ServiceBounds, a1: &::liveness::Series) -> Option<String> { <::liveness::ServiceBounds>::untestable(a0, a1) } };
const _: () = { fn f(a0: ::liveness::ServiceBounds) -> u64 { <::liveness::ServiceBounds>::throughput_percent(a0) } };
const _: () = { fn f(it: &::liveness::ServiceLimit) { match it {
    ::liveness::ServiceLimit { check: a0, baseline: a1, deadlines_ns: a2, missed_ns: a3, .. } => { let _: &::liveness::Check = a0; let _: &::liveness::Level = a1; let _: &Vec<u64> = a2; let _: &Vec<(u64, u64)> = a3; }
} } };
const _: () = { fn f() where ::liveness::ServiceLimit: ::serde::Serialize + ::serde::de::DeserializeOwned + ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::liveness::Timing) { match it {
    ::liveness::Timing { election_min_ms: a0, election_max_ms: a1, lease_ms: a2, wake_ms: a3, region_heartbeat_ms: a4, store_heartbeat_ms: a5, advance_ts_ms: a6, peer_down_ms: a7, store_down_ms: a8, pd_lease_ms: a9, pd_election_ms: a10, is_assumed: a11, election_median_ms: a12, disk_hang_ms: a13, dr_sites: a14, dns_cache_ms: a15, long_lease_at: a16, .. } => { let _: &u64 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u64 = a4; let _: &u64 = a5; let _: &u64 = a6; let _: &u64 = a7; let _: &u64 = a8; let _: &u64 = a9; let _: &Option<u64> = a10; let _: &bool = a11; let _: &Option<u64> = a12; let _: &Option<u64> = a13; let _: &Option<Vec<(u64, String)>> = a14; let _: &Option<u64> = a15; let _: &Option<String> = a16; }
} } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Timing) -> Option<String> { <::liveness::Timing>::lease_warning(a0) } };
const _: () = { fn f<'this>(a0: &'this ::liveness::Violation) -> u64 { <::liveness::Violation>::exceeded_ns(a0) } };

// nemesis
const _: () = { fn f(it: &::nemesis::Deck) { match it {
    ::nemesis::Deck { specs: a0, overlap: a1, .. } => { let _: &Vec<::nemesis::FaultSpec> = a0; let _: &bool = a1; }
} } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Deck>::LOSE_STORE; } };
const _: () = { fn f(a0: &str) -> String { <::nemesis::Deck>::exclusion(a0) } };
const _: () = { fn f(a0: &str) -> Option<&str> { <::nemesis::Deck>::excluded(a0) } };
const _: () = { fn f() -> Vec<&'static str> { <::nemesis::Deck>::known_names() } };
const _: () = { fn f<S: ::std::convert::AsRef<str>>(a0: &[S]) -> ::std::result::Result<::nemesis::Deck, ::nemesis::FaultsError> { <::nemesis::Deck>::parse::<S>(a0) } };
const _: () = { fn f<'this, E>(a0: &'this mut ::nemesis::Deck, a1: impl ::std::ops::Fn(&::nemesis::FaultSpec) -> ::std::result::Result<(), E>) -> ::std::result::Result<(), E> { <::nemesis::Deck>::require::<E>(a0, a1) } };
const _: () = { fn f(a0: ::nemesis::Deck, a1: &::nemesis::Possible) -> ::std::result::Result<::nemesis::Deck, ::nemesis::FaultsError> { <::nemesis::Deck>::fit(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Deck, a1: &::nemesis::Possible) -> Vec<String> { <::nemesis::Deck>::warnings(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Deck, a1: &::nemesis::Pace) -> Vec<::nemesis::Scheduled> { <::nemesis::Deck>::deal(a0, a1) } };
const _: () = { fn f() where ::nemesis::Deck: ::std::fmt::Debug + Clone + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Fault) { match it {
    ::nemesis::Fault { name: a0, action: a1, victim: a2, peer: a3, length_ms: a4, .. } => { let _: &&'static str = a0; let _: &::nemesis::Verb = a1; let _: &::nemesis::Who = a2; let _: &Option<::nemesis::Who> = a3; let _: &u64 = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault, a1: &[::nemesis::Server]) -> ::std::result::Result<u32, String> { <::nemesis::Fault>::check(a0, a1) } };
const _: () = { fn f(a0: &str) -> Option<::nemesis::Fault> { <::nemesis::Fault>::named(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault, a1: ::nemesis::Verb, a2: ::nemesis::Who) -> bool { <::nemesis::Fault>::is(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> impl ::std::iter::Iterator<Item = ::nemesis::Who> { <::nemesis::Fault>::ends(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> ::nemesis::Family { <::nemesis::Fault>::family(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault, a1: ::nemesis::Capability) -> bool { <::nemesis::Fault>::requires(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> ::nemesis::Confirmation { <::nemesis::Fault>::confirmed_by(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> ::nemesis::VotersLost { <::nemesis::Fault>::voters_lost(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> bool { <::nemesis::Fault>::impairs_pd(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> bool { <::nemesis::Fault>::risks_timestamps(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> bool { <::nemesis::Fault>::deposes_leader(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> u64 { <::nemesis::Fault>::expected_ms(a0) } };
const _: () = { fn f(a0: ::nemesis::Fault, a1: u64) -> ::nemesis::Fault { <::nemesis::Fault>::lasting(a0, a1) } };
const _: () = { fn f(a0: ::nemesis::Fault, a1: u64) -> ::nemesis::Fault { <::nemesis::Fault>::no_longer_than(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> bool { <::nemesis::Fault>::has_aim(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> &'static str { <::nemesis::Fault>::recorded_name(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Fault) -> ::nemesis::FaultKind { <::nemesis::Fault>::stored_kind(a0) } };
const _: () = { fn f() where ::nemesis::Fault: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::FaultSpec) { match it {
    ::nemesis::FaultSpec { name: a0, description: a1, family: a2, requires: a3, topology: a4, voters_lost: a5, victims: a6, search: a7, confirmed_by: a8, fault: a9, .. } => { let _: &&'static str = a0; let _: &&'static str = a1; let _: &::nemesis::Family = a2; let _: &&'static [::nemesis::Capability] = a3; let _: &::nemesis::Topology = a4; let _: &::nemesis::VotersLost = a5; let _: &::nemesis::Victims = a6; let _: &::nemesis::Search = a7; let _: &::nemesis::Confirmation = a8; let _: &::nemesis::Fault = a9; }
} } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultSpec) -> Option<String> { <::nemesis::FaultSpec>::needs(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultSpec) -> bool { <::nemesis::FaultSpec>::is_aimed(a0) } };
const _: () = { fn f() -> &'static [::nemesis::FaultSpec] { <::nemesis::FaultSpec>::all() } };
const _: () = { fn f() -> impl ::std::iter::Iterator<Item = &'static ::nemesis::FaultSpec> + Clone { <::nemesis::FaultSpec>::searchable() } };
const _: () = { fn f() -> Vec<&'static ::nemesis::FaultSpec> { <::nemesis::FaultSpec>::by_family() } };
const _: () = { fn f(a0: &str) -> Option<::nemesis::FaultSpec> { <::nemesis::FaultSpec>::named(a0) } };
const _: () = { fn f(a0: ::nemesis::Verb, a1: ::nemesis::Who) -> Option<&'static ::nemesis::FaultSpec> { <::nemesis::FaultSpec>::of(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultSpec) -> &'static ::nemesis::FaultSpec { <::nemesis::FaultSpec>::basis(a0) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::FaultSpec, a1: ::nemesis::Fault) -> ::nemesis::Fault { <::nemesis::FaultSpec>::sized(a0, a1) } };
const _: () = { fn f() where ::nemesis::FaultSpec: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Limits) { match it {
    ::nemesis::Limits { fault_ms: a0, stores_down: a1, stores_killed: a2, members_down: a3, stores_down_before: a4, members_down_before: a5, .. } => { let _: &u64 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u32 = a3; let _: &u32 = a4; let _: &u32 = a5; }
} } };
const _: () = { fn f(a0: &[::nemesis::Scheduled], a1: (u32, u32), a2: &dyn ::std::ops::Fn(usize) -> u32) -> ::nemesis::Limits { <::nemesis::Limits>::of_faults(a0, a1, a2) } };
const _: () = { fn f(a0: ::nemesis::Limits, a1: &[::nemesis::Scheduled], a2: &[::nemesis::Server]) -> ::nemesis::Limits { <::nemesis::Limits>::with_members(a0, a1, a2) } };
const _: () = { fn f(a0: ::nemesis::Limits, a1: &[::nemesis::gate::Outage]) -> ::nemesis::Limits { <::nemesis::Limits>::despite(a0, a1) } };
const _: () = { fn f(it: &::nemesis::Options) { match it {
    ::nemesis::Options { limits: a0, rotates_leaders: a1, catches_up: a2, hooks: a3, .. } => { let _: &Option<::nemesis::Limits> = a0; let _: &bool = a1; let _: &bool = a2; let _: &Option<::std::sync::Arc<dyn ::nemesis::PauseHooks>> = a3; }
} } };
const _: () = { fn f() where ::nemesis::Options: Default + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Pace) { match it {
    ::nemesis::Pace { replicas: a0, interval_ms: a1, pause_ms_min: a2, pause_ms_max: a3, drift_ppm_max: a4, all_clocks: a5, requests: a6, duration_ms: a7, seed: a8, .. } => { let _: &u32 = a0; let _: &u64 = a1; let _: &u64 = a2; let _: &u64 = a3; let _: &u32 = a4; let _: &bool = a5; let _: &::nemesis::Requests = a6; let _: &u64 = a7; let _: &u64 = a8; }
} } };
const _: () = { fn f() where ::nemesis::Pace: ::std::fmt::Debug + Clone + Copy + Default + Eq + PartialEq + Send + Sync {} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::PauseHooks for User<T> where Self: Send + Sync {
    fn before_leader_pauses(self: &Self) -> ::futures::future::BoxFuture<'_, ()> { loop {} }
    fn before_resume(self: &Self, _: usize, _: bool) -> ::futures::future::BoxFuture<'_, ()> { loop {} }
} };
const _: () = { fn f(it: &::nemesis::Scheduled) { match it {
    ::nemesis::Scheduled { begin_ms: a0, fault: a1, overlaps: a2, required: a3, draw: a4, .. } => { let _: &u64 = a0; let _: &::nemesis::Fault = a1; let _: &bool = a2; let _: &bool = a3; let _: &u32 = a4; }
} } };
const _: () = { fn f(a0: u64, a1: ::nemesis::Fault, a2: u32) -> ::nemesis::Scheduled { <::nemesis::Scheduled>::new(a0, a1, a2) } };
const _: () = { fn f(a0: &::nemesis::PlannedFault, a1: &::nemesis::FaultSpec) -> ::nemesis::Scheduled { <::nemesis::Scheduled>::of_stored(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::Scheduled) -> ::nemesis::PlannedFault { <::nemesis::Scheduled>::stored(a0) } };
const _: () = { fn f() where ::nemesis::Scheduled: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Scope) { match it {
    ::nemesis::Scope { victims: a0, others: a1, reaches_clients: a2, disk_delay_ms: a3, deletes_pods: a4, action: a5, .. } => { let _: &Vec<::histories::fault::field::NetworkPlace> = a0; let _: &Vec<::histories::fault::field::NetworkPlace> = a1; let _: &bool = a2; let _: &Option<u64> = a3; let _: &bool = a4; let _: &Option<::nemesis::Verb> = a5; }
} } };
const _: () = { fn f(a0: u32, a1: impl ::std::iter::IntoIterator<Item = ::nemesis::StoreId>) -> Vec<::nemesis::Server> { <::nemesis::Server>::all(a0, a1) } };
const _: () = { fn f(a0: ::std::sync::Arc<dyn ::nemesis::abilities::Cluster>, a1: ::std::sync::Arc<dyn ::nemesis::Observer>, a2: ::tokio::sync::watch::Receiver<bool>) -> ::nemesis::SharedState { <::nemesis::SharedState>::on(a0, a1, a2) } };
const _: () = { fn f(it: &::nemesis::Verb) { match it {
    ::nemesis::Verb::Pause {  } => {  }
    ::nemesis::Verb::Kill {  } => {  }
    ::nemesis::Verb::DeletePod {  } => {  }
    ::nemesis::Verb::Freeze {  } => {  }
    ::nemesis::Verb::CpuPressure { percent: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::MemoryPressure {  } => {  }
    ::nemesis::Verb::Partition { 0: a0 } => { let _: &Option<::nemesis::Shape> = a0; }
    ::nemesis::Verb::Isolate {  } => {  }
    ::nemesis::Verb::Delay { ms: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::Loss { lost: a0, twice: a1, late: a2, late_ms_max: a3 } => { let _: &u32 = a0; let _: &u32 = a1; let _: &u32 = a2; let _: &u64 = a3; }
    ::nemesis::Verb::SlowNetwork { kib_per_s: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::SlowDisk { times: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::DiskDelay { ms: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::HungDisk {  } => {  }
    ::nemesis::Verb::DiskFull { almost: a0 } => { let _: &bool = a0; }
    ::nemesis::Verb::DiskError { 0: a0 } => { let _: &::nemesis::DiskErrors = a0; }
    ::nemesis::Verb::PowerFailure {  } => {  }
    ::nemesis::Verb::FlipBit {  } => {  }
    ::nemesis::Verb::ClockJump { ms: a0 } => { let _: &i64 = a0; }
    ::nemesis::Verb::ClockSkew { drift_ppm: a0, wall_offset_ms: a1 } => { let _: &i32 = a0; let _: &i64 = a1; }
    ::nemesis::Verb::AbandonTransactions {  } => {  }
    ::nemesis::Verb::Failpoint { point: a0, delay_ms: a1 } => { let _: &::nemesis::Failpoint = a0; let _: &Option<u64> = a1; }
    ::nemesis::Verb::Operate { 0: a0 } => { let _: &::nemesis::Operation = a0; }
    ::nemesis::Verb::TransferPdLeader {  } => {  }
    ::nemesis::Verb::TransferLeader {  } => {  }
    ::nemesis::Verb::MoveReplica {  } => {  }
    ::nemesis::Verb::MaxReplicas { to: a0 } => { let _: &u32 = a0; }
    ::nemesis::Verb::Split {  } => {  }
    ::nemesis::Verb::Merge {  } => {  }
    ::nemesis::Verb::MergeLagging {  } => {  }
    ::nemesis::Verb::MergeRollback { election_ms: a0 } => { let _: &u64 = a0; }
    ::nemesis::Verb::PauseOverlap { election_ms: a0, serve_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::nemesis::Verb::KillFollowers { alone_ms: a0, election_ms: a1 } => { let _: &u64 = a0; let _: &u64 = a1; }
    ::nemesis::Verb::KillLeaderLast { alone_ms: a0 } => { let _: &u64 = a0; }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&[(&str, ::nemesis::Verb, &[&str])] = &<::nemesis::Verb>::WORDS; } };
const _: () = { fn f(a0: ::nemesis::Verb) -> ::nemesis::Verb { <::nemesis::Verb>::stored_as(a0) } };
const _: () = { fn f(a0: ::nemesis::Verb) -> bool { <::nemesis::Verb>::is_choreography(a0) } };
const _: () = { fn f(a0: ::nemesis::Verb) -> bool { <::nemesis::Verb>::is_repeated(a0) } };
const _: () = { fn f() where ::nemesis::Verb: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::Who) { match it {
    ::nemesis::Who::Leader {  } => {  }
    ::nemesis::Who::Follower {  } => {  }
    ::nemesis::Who::One {  } => {  }
    ::nemesis::Who::Two {  } => {  }
    ::nemesis::Who::TwoFollowers {  } => {  }
    ::nemesis::Who::All {  } => {  }
    ::nemesis::Who::Store { 0: a0 } => { let _: &u64 = a0; }
    ::nemesis::Who::Pd {  } => {  }
    ::nemesis::Who::AnyMember {  } => {  }
    ::nemesis::Who::PdLeader {  } => {  }
    ::nemesis::Who::PdFollower {  } => {  }
    ::nemesis::Who::Member { 0: a0 } => { let _: &u64 = a0; }
    ::nemesis::Who::Host { 0: a0 } => { let _: &Option<&'static str> = a0; }
    ::nemesis::Who::Zone { 0: a0 } => { let _: &Option<&'static str> = a0; }
    ::nemesis::Who::Cluster {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() { let _: &&str = &<::nemesis::Who>::FORMS; } };
const _: () = { fn f(a0: ::nemesis::Who) -> bool { <::nemesis::Who>::is_pd(a0) } };
const _: () = { fn f(a0: ::nemesis::Who) -> bool { <::nemesis::Who>::is_domain(a0) } };
const _: () = { fn f() where ::nemesis::Who: ::std::fmt::Debug + ::std::str::FromStr + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { use ::nemesis::abilities; };
const _: () = { use ::nemesis::gate; };
const _: () = { fn f(a0: &[::nemesis::Scheduled], a1: ::nemesis::Options, a2: ::std::sync::Arc<dyn ::nemesis::abilities::Cluster>, a3: ::std::sync::Arc<dyn ::nemesis::Observer>, a4: ::tokio::sync::watch::Receiver<bool>) -> ::futures::future::BoxFuture<'_, ::nemesis::NemesisReport> { ::nemesis::run_with(a0, a1, a2, a3, a4) } };
const _: () = { fn f(a0: &::nemesis::Pace, a1: &::nemesis::Possible, a2: bool) -> Vec<::nemesis::Scheduled> { ::nemesis::standard_schedule(a0, a1, a2) } };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Cluster for User<T> where Self: Send + Sync {
    fn capabilities(self: &Self) -> ::nemesis::Capabilities { loop {} }
    fn stores(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Store>> { loop {} }
    fn regions(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Region>> { loop {} }
    fn servers(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Server>> { loop {} }
    fn resume_all_now(self: &Self) { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Cluster for User<T> where Self: Send + Sync {
    fn capabilities(self: &Self) -> ::nemesis::Capabilities { loop {} }
    fn stores(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Store>> { loop {} }
    fn regions(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Region>> { loop {} }
    fn pds(self: &Self) -> ::nemesis::Pending<'_, ::nemesis::Pds> { loop {} }
    fn servers(self: &Self) -> ::nemesis::Pending<'_, Vec<::nemesis::Server>> { loop {} }
    fn resume_all_now(self: &Self) { loop {} }
    fn guarded(self: &Self) -> Option<&dyn ::nemesis::gate::Guarded> { loop {} }
    fn pauses(self: &Self) -> ::std::result::Result<&dyn ::nemesis::abilities::Pauses, ::nemesis::TargetError> { loop {} }
    fn kills(self: &Self) -> ::std::result::Result<&dyn ::nemesis::abilities::Kills, ::nemesis::TargetError> { loop {} }
    fn operators(self: &Self) -> ::std::result::Result<&dyn ::nemesis::abilities::Operators, ::nemesis::TargetError> { loop {} }
    fn disturbances(self: &Self) -> ::std::result::Result<&dyn ::nemesis::abilities::Disturbances, ::nemesis::TargetError> { loop {} }
    fn maintenance(self: &Self) -> ::std::result::Result<&dyn ::nemesis::abilities::Maintenance, ::nemesis::TargetError> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Disturbances for User<T> where Self: Send + Sync {
    fn end_disturbance(self: &Self, _: usize) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
    fn disturb(self: &Self, _: usize, _: ::nemesis::Disturbance, _: Option<::nemesis::Scope>) -> ::nemesis::Pending<'_, ()> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Disturbances for User<T> where Self: Send + Sync {
    fn hits_shared_disk(self: &Self, _: &::nemesis::Disturbance) -> bool { loop {} }
    fn end_disturbance(self: &Self, _: usize) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
    fn disturb(self: &Self, _: usize, _: ::nemesis::Disturbance, _: Option<::nemesis::Scope>) -> ::nemesis::Pending<'_, ()> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Kills for User<T> where Self: Send + Sync {
    fn kill(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn start(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn end_by(self: &Self, _: ::nemesis::Verb, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, (Vec<::nemesis::SeenProcess>, Option<String>)> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Maintenance for User<T> where Self: Send + Sync {
    fn may_operate(self: &Self, _: ::nemesis::Operation, _: Option<::nemesis::StoreId>) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn remove_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn has_taken_effect(self: &Self, _: usize) -> ::nemesis::Pending<'_, bool> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Operators for User<T> where Self: Send + Sync {
    fn transfer_leader(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn move_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn split(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn merge(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn cancel_operator(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn max_replicas(self: &Self) -> ::nemesis::Pending<'_, u32> { loop {} }
    fn set_max_replicas(self: &Self, _: u32) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn transfer_pd_leader(self: &Self) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Operators for User<T> where Self: Send + Sync {
    fn transfer_leader(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn move_replica(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::StoreId, _: ::nemesis::StoreId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn split(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn merge(self: &Self, _: ::nemesis::RegionId, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn cancel_operator(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn withdraw_request(self: &Self, _: ::nemesis::RegionId) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn max_replicas(self: &Self) -> ::nemesis::Pending<'_, u32> { loop {} }
    fn set_max_replicas(self: &Self, _: u32) -> ::nemesis::Pending<'_, ()> { loop {} }
    fn transfer_pd_leader(self: &Self) -> ::nemesis::Pending<'_, Option<String>> { loop {} }
} };
const _: () = { struct User<T>(T); impl<T> ::nemesis::abilities::Pauses for User<T> where Self: Send + Sync {
    fn pause(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
    fn resume(self: &Self, _: Vec<::nemesis::StoreId>) -> ::nemesis::Pending<'_, Vec<::nemesis::SeenProcess>> { loop {} }
} };
const _: () = { fn f(it: &::nemesis::gate::Evidence) { match it {
    ::nemesis::gate::Evidence::Direct {  } => {  }
    ::nemesis::gate::Evidence::Reported {  } => {  }
    ::nemesis::gate::Evidence::Missing {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::nemesis::gate::Evidence: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f<'a>(it: &::nemesis::gate::Gate<'a>) { match it {
    ::nemesis::gate::Gate { .. } => {  }
} } };
const _: () = { fn f<'a>(a0: &'a dyn ::nemesis::abilities::Cluster) -> ::nemesis::gate::Gate<'a> { <::nemesis::gate::Gate<'a>>::of(a0) } };
const _: () = { fn f<'a>(a0: ::nemesis::gate::Gate<'a>, a1: Option<::nemesis::Limits>) { <::nemesis::gate::Gate<'a>>::agree(a0, a1) } };
const _: () = { fn f<'a>(a0: ::nemesis::gate::Gate<'a>, a1: ::nemesis::gate::Step) -> ::nemesis::Pending<'a, ()> { <::nemesis::gate::Gate<'a>>::admit(a0, a1) } };
const _: () = { async fn f<'a, T>(a0: ::nemesis::gate::Gate<'a>, a1: usize, a2: &[::histories::fault::field::NetworkPlace], a3: impl ::std::future::Future<Output = ::std::result::Result<T, ::nemesis::TargetError>>) -> ::std::result::Result<T, ::nemesis::TargetError> { <::nemesis::gate::Gate<'a>>::heal::<T>(a0, a1, a2, a3).await } };
const _: () = { fn f<'a>(a0: ::nemesis::gate::Gate<'a>) -> Option<String> { <::nemesis::gate::Gate<'a>>::why_closed(a0) } };
const _: () = { async fn f<'a>(a0: ::nemesis::gate::Gate<'a>) -> String { <::nemesis::gate::Gate<'a>>::closed(a0).await } };
const _: () = { fn f<'a>(a0: ::nemesis::gate::Gate<'a>) -> ::futures::future::BoxFuture<'a, Option<String>> { <::nemesis::gate::Gate<'a>>::conclude(a0) } };
const _: () = { async fn f<'a>(a0: ::nemesis::gate::Gate<'a>) -> Vec<String> { <::nemesis::gate::Gate<'a>>::advice(a0).await } };
const _: () = { struct User<T>(T); impl<T> ::nemesis::gate::Guarded for User<T> where Self: Send + Sync {
    fn ledger(self: &Self) -> &::nemesis::gate::Ledger { loop {} }
    fn outages(self: &Self) -> ::futures::future::BoxFuture<'_, Vec<::nemesis::gate::Outage>> { loop {} }
    fn check_return<'a>(self: &'a Self, _: &'a ::nemesis::gate::Step) -> ::nemesis::Pending<'a, ()> { loop {} }
} };
const _: () = { fn f(it: &::nemesis::gate::Harm) { match it {
    ::nemesis::gate::Harm::Paused {  } => {  }
    ::nemesis::gate::Harm::Killed {  } => {  }
    ::nemesis::gate::Harm::Hung {  } => {  }
    ::nemesis::gate::Harm::Impaired {  } => {  }
    _ => {  }
} } };
const _: () = { fn f() where ::nemesis::gate::Harm: ::std::fmt::Debug + Clone + Copy + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::gate::Ledger) { match it {
    ::nemesis::gate::Ledger { .. } => {  }
} } };
const _: () = { fn f() where ::nemesis::gate::Ledger: ::std::fmt::Debug + Default + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::gate::Outage) { match it {
    ::nemesis::gate::Outage { server: a0, evidence: a1, sentence: a2, .. } => { let _: &::histories::fault::field::NetworkPlace = a0; let _: &::nemesis::gate::Evidence = a1; let _: &String = a2; }
} } };
const _: () = { fn f(a0: ::histories::fault::field::NetworkPlace, a1: ::nemesis::gate::Evidence, a2: String) -> ::nemesis::gate::Outage { <::nemesis::gate::Outage>::new(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::gate::Outage) -> bool { <::nemesis::gate::Outage>::is_of_store(a0) } };
const _: () = { fn f() where ::nemesis::gate::Outage: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f(it: &::nemesis::gate::Step) { match it {
    ::nemesis::gate::Step { fault: a0, harm: a1, victims: a2, .. } => { let _: &usize = a0; let _: &::nemesis::gate::Harm = a1; let _: &Vec<::histories::fault::field::NetworkPlace> = a2; }
} } };
const _: () = { fn f(a0: usize) -> ::nemesis::gate::Step { <::nemesis::gate::Step>::request(a0) } };
const _: () = { fn f(a0: usize, a1: ::nemesis::gate::Harm, a2: &[::nemesis::StoreId]) -> ::nemesis::gate::Step { <::nemesis::gate::Step>::on_stores(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::nemesis::gate::Step) -> bool { <::nemesis::gate::Step>::hits_pd(a0) } };
const _: () = { fn f() where ::nemesis::gate::Step: ::std::fmt::Debug + Clone + Eq + PartialEq + Send + Sync {} };
const _: () = { fn f() { let _: &::std::time::Duration = &::nemesis::shell::LEASE; } };
const _: () = { fn f(a0: &[String], a1: &str) -> Option<String> { ::nemesis::shell::hostname(a0, a1) } };
const _: () = { fn f() -> String { ::nemesis::shell::new_run() } };
const _: () = { fn f(a0: &str, a1: &[&str]) -> ::std::result::Result<String, String> { ::nemesis::shell::script(a0, a1) } };
const _: () = { fn f(a0: &str) -> Vec<::nemesis::ProcessState> { ::nemesis::shell::states(a0) } };

// plan
const _: () = { fn f(it: &::plan::Execution) { match it {
    ::plan::Execution { fail_fast: a0, free_interval: a1, free_pause_max: a2, history_segment_mib: a3, counterexamples_max: a4, details: a5, json: a6, per_key: a7, live: a8, metrics: a9, tui: a10, limits: a11, accepts_crashes: a12, .. } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &Option<u64> = a3; let _: &Option<u32> = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &Option<::std::net::SocketAddr> = a8; let _: &Option<::std::net::SocketAddr> = a9; let _: &bool = a10; let _: &Option<::nemesis::Limits> = a11; let _: &bool = a12; }
} } };
const _: () = { use ::plan::Family; };
const _: () = { use ::plan::Fault; };
const _: () = { fn f(it: &::plan::Interleave) { match it {
    ::plan::Interleave { episodes: a0, sequences: a1, only_api_v1: a2, shrink: a3, .. } => { let _: &bool = a2; let _: &bool = a3; }
} } };
const _: () = { fn f(it: &::plan::Plan) { match it {
    ::plan::Plan { config: a0, schedule: a1, zones: a2, scenario: a3, branch: a4, interleave: a5, raft_faults: a6, change_feed: a7, boundary_values: a8, txn_options: a9, read_paths: a10, liveness: a11, strict: a12, execution: a13, seen_bugs: a14, .. } => { let _: &::plan::config::Config = a0; let _: &Vec<::nemesis::PlannedFault> = a1; let _: &u32 = a2; let _: &Option<::plan::scenario::ScenarioConfig> = a3; let _: &Option<::plan::Branch> = a4; let _: &Option<::plan::Interleave> = a5; let _: &Option<::plan::raft::RaftFaults> = a6; let _: &bool = a7; let _: &bool = a8; let _: &::script::Options = a9; let _: &::std::collections::BTreeSet<::read_paths::ReadPath> = a10; let _: &::plan::LivenessConfig = a11; let _: &bool = a12; let _: &::plan::Execution = a13; let _: &::std::collections::BTreeSet<String> = a14; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<::nemesis::Scheduled> { <::plan::Plan>::faults(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::Plan, a1: &[::nemesis::Scheduled]) { <::plan::Plan>::set_faults(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::Plan, a1: impl ::std::ops::FnMut(usize, &mut ::nemesis::Fault)) { <::plan::Plan>::edit_faults(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: impl ::std::ops::Fn(&::nemesis::Fault) -> bool) -> bool { <::plan::Plan>::has_fault(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::holds_requests(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::Plan, a1: usize) { <::plan::Plan>::repeat_episodes(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> &'static ::plan::kind::Kind { <::plan::Plan>::kind(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<(&'static str, String)> { <::plan::Plan>::moot_flags(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<(::nemesis::FaultSpec, bool)> { <::plan::Plan>::requested_faults(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan, a1: &::nemesis::FaultSpec) -> Option<String> { <::plan::Plan>::why_unscheduled(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Vec<String> { <::plan::Plan>::request_warnings(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) { <::plan::Plan>::warn_of_requests(a0) } };
const _: () = { fn f(a0: ::plan::config::Config, a1: bool) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Plan>::draw_standard(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::is_standard_test(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> bool { <::plan::Plan>::has_contended_keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> Option<usize> { <::plan::Plan>::counted_pause(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Plan) -> impl ::std::iter::Iterator<Item = ::script::TransactionOption> { <::plan::Plan>::all_txn_options(a0) } };
const _: () = { fn f(it: &::plan::Request) { match it {
    ::plan::Request { kind: a0, scenario: a1, simulate: a2, name: a3, seed: a4, replicas: a5, api_version: a6, workload: a7, keys: a8, client: a9, atomic: a10, idle_clients: a11, rate: a12, interval_ms: a13, pause_ms_min: a14, pause_ms_max: a15, clock_drift: a16, zones: a17, txn_options: a18, read_paths: a19, change_feed: a20, boundary_values: a21, liveness: a22, execution: a23, strict: a24, .. } => { let _: &Option<&'static ::plan::kind::Kind> = a0; let _: &Option<::plan::scenario::ScenarioConfig> = a1; let _: &bool = a2; let _: &Option<String> = a3; let _: &Option<u64> = a4; let _: &Option<u32> = a5; let _: &Option<::cluster_settings::api_version::ApiVersion> = a6; let _: &Option<::plan::config::WorkloadName> = a7; let _: &Option<u64> = a8; let _: &Option<::plan::config::ClientName> = a9; let _: &Option<::plan::config::AtomicMode> = a10; let _: &Option<u32> = a11; let _: &Option<u64> = a12; let _: &Option<u64> = a13; let _: &Option<u64> = a14; let _: &Option<u64> = a15; let _: &Option<u32> = a16; let _: &u32 = a17; let _: &Vec<String> = a18; let _: &Vec<String> = a19; let _: &bool = a20; let _: &bool = a21; let _: &::plan::LivenessConfig = a22; let _: &::plan::Execution = a23; let _: &bool = a24; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::Request, a1: ::plan::config::Config) -> ::std::result::Result<::plan::config::Config, ::plan::PlanError> { <::plan::Request>::config(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Request, a1: ::plan::config::Config) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Request>::plan(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::Request, a1: &::std::path::Path) -> ::std::result::Result<::plan::Plan, ::plan::PlanError> { <::plan::Request>::stored(a0, a1) } };
const _: () = { fn f() where ::plan::Request: ::std::fmt::Debug + Clone + Default + Send + Sync {} };
const _: () = { use ::plan::Verb; };
const _: () = { use ::plan::Who; };
const _: () = { use ::plan::kind; };
const _: () = { fn f(it: &::plan::config::Access) { match it {
    ::plan::config::Access::Local {  } => {  }
    ::plan::config::Access::Ssh { destinations: a0, .. } => { let _: &Vec<String> = a0; }
    ::plan::config::Access::TiupCluster { 0: a0 } => { let _: &String = a0; }
    ::plan::config::Access::Topology { 0: a0 } => { let _: &::std::path::PathBuf = a0; }
    ::plan::config::Access::Kubernetes { cluster: a0, image: a1 } => { let _: &String = a0; let _: &Option<String> = a1; }
    _ => {  }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Access) -> Vec<(&'static str, String)> { <::plan::config::Access>::flags(a0) } };
const _: () = { fn f() where ::plan::config::Access: ::std::fmt::Debug + Clone + Eq + From<::plan::config::TopologySource> + PartialEq + Send + Sync {} };
const _: () = { fn f<'this>(a0: &'this ::plan::config::AttachConfig) -> ::plan::config::Access { <::plan::config::AttachConfig>::access(a0) } };
const _: () = { fn f<'this>(a0: &'this mut ::plan::config::AttachConfig, a1: ::plan::config::Access) { <::plan::config::AttachConfig>::set_access(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config, a1: &::nemesis::FaultSpec, a2: u32) -> ::std::result::Result<(), ::plan::PlanError> { <::plan::config::Config>::check_aim(a0, a1, a2) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::Config) -> bool { <::plan::config::Config>::allows_standard_test(a0) } };
const _: () = { fn f(a0: &::toml::Table) -> Vec<(String, &::toml::Value)> { <::plan::config::ServerSetting>::entries(a0) } };
const _: () = { fn f(a0: &str) -> ::std::result::Result<(::plan::config::Servers, String, ::toml::Value), ::plan::config::SettingError> { <::plan::config::ServerSetting>::split(a0) } };
const _: () = { fn f(it: &::plan::config::TargetCapabilities) { match it {
    ::plan::config::TargetCapabilities { virtual_time: a0, shared: a1, real_tikv: a2, own_processes: a3, proxied_clients: a4, server_settings: a5, failpoints: a6, upgrades: a7, defects: a8, inventory: a9, pods: a10, .. } => { let _: &bool = a0; let _: &bool = a1; let _: &bool = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &bool = a8; let _: &bool = a9; let _: &bool = a10; }
} } };
const _: () = { fn f(a0: ::plan::config::TargetCapabilities) -> bool { <::plan::config::TargetCapabilities>::is_inspectable(a0) } };
const _: () = { fn f<'this>(a0: &'this ::plan::config::TargetConfig) -> Option<&'this str> { <::plan::config::TargetConfig>::region_split_size(a0) } };
const _: () = { fn f() where ::plan::config::Access: From<::plan::config::TopologySource> {} };
const _: () = { fn f() { let _: &&[u8] = &::plan::key_range::RECORDS; } };
const _: () = { fn f() { let _: &&[u8] = &::plan::key_range::REGISTERS; } };
const _: () = { fn f() { let _: &[&::plan::kind::Kind; _] = &::plan::kind::ALL; } };
const _: () = { fn f() { let _: &::plan::kind::Kind = &::plan::kind::INTERLEAVINGS; } };
const _: () = { use ::plan::kind::Interleave; };
const _: () = { fn f(it: &::plan::kind::Kind) { match it {
    ::plan::kind::Kind { flag: a0, implies: a1, own_workload: a2, has_schedule: a3, schedules_transactions: a4, records_operations: a5, continues_after_failure: a6, leaves_cluster_reusable: a7, tolerates_stress: a8, repetition: a9, reduction: a10, lists_episodes: a11, .. } => { let _: &Option<&'static str> = a0; let _: &&'static [(&'static str, &'static str)] = a1; let _: &Option<&'static str> = a2; let _: &bool = a3; let _: &bool = a4; let _: &bool = a5; let _: &bool = a6; let _: &bool = a7; let _: &bool = a8; let _: &&'static str = a9; let _: &::plan::kind::Reduction = a10; let _: &fn(&::plan::Plan) -> bool = a11; }
} } };
const _: () = { fn f<'this>(a0: &'this ::plan::kind::Kind) -> bool { <::plan::kind::Kind>::runs_workload(a0) } };
const _: () = { fn f() where ::plan::kind::Kind: ::std::fmt::Debug + Send + Sync {} };
const _: () = { fn f() { let _: &::plan::kind::Kind = &::plan::kind::RAFT_FAULTS; } };
const _: () = { fn f() { let _: &::plan::kind::Kind = &::plan::kind::RAW_SEQUENCES; } };
const _: () = { fn f(it: &::plan::kind::Reduction) { match it {
    ::plan::kind::Reduction::Never { 0: a0 } => { let _: &&'static str = a0; }
    ::plan::kind::Reduction::OfSchedule {  } => {  }
    ::plan::kind::Reduction::OfEpisodes { 0: a0 } => { let _: &fn(&::plan::Plan) -> Vec<::plan::Plan> = a0; }
    ::plan::kind::Reduction::WithinRun { 0: a0 } => { let _: &fn(&mut ::plan::Plan) = a0; }
    _ => {  }
} } };
const _: () = { fn f() where ::plan::kind::Reduction: ::std::fmt::Debug + Clone + Copy + Send + Sync {} };
const _: () = { fn f() { let _: &::plan::kind::Kind = &::plan::kind::SCENARIO; } };
const _: () = { fn f() { let _: &::plan::kind::Kind = &::plan::kind::SCHEDULE; } };

// report
const _: () = { fn f(a0: &::checker::Verdict, a1: &::checker::Budget) -> Option<String> { ::report::budget_flags(a0, a1) } };
const _: () = { fn f(a0: &::judge::Assessment) -> String { ::report::headline_of(a0) } };
const _: () = { fn f(a0: &::judge::Assessment) -> String { ::report::in_short_of(a0) } };
const _: () = { fn f(a0: &::judge::Assessment, a1: &::report::RunContext, a2: ::report::Output) { ::report::print_summary(a0, a1, a2) } };
const _: () = { fn f(a0: &::judge::Assessment, a1: &::report::RunContext, a2: ::report::Form) -> Vec<String> { ::report::summary(a0, a1, a2) } };
const _: () = { fn f(a0: &::judge::Assessment) -> Vec<String> { ::report::verdict_lines(a0) } };
const _: () = { fn f(a0: &::judge::Assessment) -> Option<&::checker::Counterexample> { ::report::html::example(a0) } };
const _: () = { fn f(a0: &::std::path::Path, a1: ::histories::Source, a2: &::judge::Assessment) -> ::std::result::Result<String, ::report::ReportError> { ::report::html::of_history(a0, a1, a2) } };
const _: () = { fn f(a0: &::run_directory::RunDirectory, a1: ::std::result::Result<&'_ ::judge::Assessment, &'_ ::judge::JudgeError>) -> ::std::result::Result<::std::path::PathBuf, ::report::ReportError> { ::report::html::write_report(a0, a1) } };

// run
const _: () = { use ::run::consent; };
const _: () = { fn f(a0: &::plan::Plan) -> ::std::result::Result<::plan::Plan, ::targets::UnderTestError> { ::run::consent::obtain(a0) } };
const _: () = { fn f(a0: &::plan::Plan, a1: &mut dyn ::std::iter::Iterator<Item = ::std::result::Result<::plan::Plan, ::plan::PlanError>>) -> ::std::result::Result<::plan::Plan, ::targets::UnderTestError> { ::run::consent::obtain_for_parts(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan) -> Vec<String> { ::run::consent::risks(a0) } };
const _: () = { fn f<'this>(a0: &'this ::run::interrupt::SignalListener, a1: ::std::time::Duration) -> ::run::interrupt::Interrupt { <::run::interrupt::SignalListener>::interrupt_within(a0, a1) } };
const _: () = { fn f(a0: fn()) { ::run::interrupt::at_second_signal(a0) } };

// run_directory
const _: () = { fn f(a0: &::std::path::Path, a1: &str, a2: &::std::path::Path) -> ::std::result::Result<::run_directory::RunDirectory, ::run_directory::RunDirectoryError> { <::run_directory::RunDirectory>::create_derived(a0, a1, a2) } };
const _: () = { use ::run_directory::unpacking; };
const _: () = { fn f(a0: &::std::path::Path) -> ::std::io::Result<::std::path::PathBuf> { ::run_directory::unpacking::unpack(a0) } };

// targets
const _: () = { use ::targets::Deployment; };
const _: () = { fn f(a0: &::plan::Plan, a1: bool) -> ::std::result::Result<Option<::nemesis::Limits>, ::targets::UnderTestError> { ::targets::consent::obtain_for_check(a0, a1) } };
const _: () = { fn f(a0: &::plan::Plan, a1: &mut dyn ::std::iter::Iterator<Item = ::std::result::Result<::plan::Plan, ::plan::PlanError>>, a2: &dyn ::std::ops::Fn(&::plan::Plan) -> Vec<String>) -> ::std::result::Result<::plan::Plan, ::targets::UnderTestError> { ::targets::consent::obtain_with_risks(a0, a1, a2) } };
const _: () = { fn f(a0: &mut ::plan::config::AttachConfig, a1: ::plan::config::Access) -> ::std::result::Result<(), ::targets::hosts::TopologyError> { ::targets::hosts::apply_access(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::kubernetes::Launcher, a1: &str) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::kubernetes::Launcher>::override_pods(a0, a1) } };
const _: () = { fn f(it: &::targets::kubernetes::Task) { match it {
    ::targets::kubernetes::Task { arguments: a0, variables: a1, inputs: a2, outputs: a3, version: a4, .. } => { let _: &Vec<::std::ffi::OsString> = a0; let _: &Vec<::std::ffi::OsString> = a1; let _: &Vec<(::std::path::PathBuf, Vec<u8>)> = a2; let _: &Vec<(::std::path::PathBuf, ::std::path::PathBuf)> = a3; let _: &Option<String> = a4; }
} } };
const _: () = { fn f<'this>(a0: &'this ::targets::local_cluster::LocalCluster, a1: ::nemesis::StoreId) -> String { <::targets::local_cluster::LocalCluster>::store_name(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster, a1: &::plan::config::Config) -> ::std::result::Result<(), ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::start_afresh(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this mut ::targets::local_cluster::LocalCluster, a1: &::plan::config::Config, a2: &::plan::config::Config) -> ::std::result::Result<Option<String>, ::targets::UnderTestError> { <::targets::local_cluster::LocalCluster>::restart_stores(a0, a1, a2) } };
const _: () = { fn f() where ::targets::local_cluster::LocalCluster: ::std::fmt::Debug + ::targets::ClusterProcesses + ::targets::Deployment + Send {} };
const _: () = { fn f<T: ?::std::marker::Sized>(a0: &::std::sync::Mutex<T>) -> ::std::sync::MutexGuard<'_, T> { ::targets::locks::lock::<T>(a0) } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::std::result::Result<Vec<::client::pd_http::ServerBuild>, ::targets::UnderTestError> { ::targets::survey::builds(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::nemesis::gate::Gate<'this> { <::targets::under_test::UnderTest>::gate(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::futures::future::BoxFuture<'this, ()> { <::targets::under_test::UnderTest>::compact_raw_keys(a0) } };
const _: () = { fn f<'this>(a0: &'this ::targets::under_test::UnderTest) -> ::futures::future::BoxFuture<'this, ()> { <::targets::under_test::UnderTest>::await_panics(a0) } };
const _: () = { async fn f<'this>(a0: &'this ::targets::under_test::UnderTest) { <::targets::under_test::UnderTest>::let_slow_stores_lead(a0).await } };
const _: () = { async fn f(a0: ::plan::config::Offers, a1: ::std::sync::Arc<::targets::state::OwnRecord>, a2: (::histories::Key, ::histories::Key), a3: impl ::std::ops::FnOnce() -> ::std::result::Result<::targets::local_cluster::LocalCluster, ::targets::UnderTestError> + Send + 'static) -> ::std::result::Result<::targets::under_test::UnderTest, ::targets::UnderTestError> { <::targets::under_test::UnderTest>::of_local(a0, a1, a2, a3).await } };
const _: () = { async fn f<'this, T: Send + 'static>(a0: &'this ::targets::under_test::UnderTest, a1: impl ::std::ops::FnOnce(&mut ::targets::local_cluster::LocalCluster, &::nemesis::PausedProcesses) -> T + Send + 'static) -> ::std::result::Result<Option<T>, ::tokio::task::JoinError> { <::targets::under_test::UnderTest>::with_local::<T>(a0, a1).await } };
const _: () = { fn f() where ::targets::under_test::UnderTest: ::nemesis::abilities::Cluster + ::nemesis::abilities::Disturbances + ::nemesis::abilities::Kills + ::nemesis::abilities::Maintenance + ::nemesis::abilities::Operators + ::nemesis::abilities::Pauses + ::nemesis::gate::Guarded + ::std::fmt::Debug + ::targets::observe::Processes + ::targets::observed_cluster::ObservedCluster + Send + Sync {} };

// units
const _: () = { fn f() { let _: &u64 = &::units::PERCENT; } };
const _: () = { fn f(a0: &str) -> Option<::std::time::Duration> { ::units::duration(a0) } };
const _: () = { fn f(a0: &str) -> bool { ::units::is_bare(a0) } };
const _: () = { fn f(a0: &str, a1: &str) -> String { ::units::or_unit(a0, a1) } };
const _: () = { fn f(a0: &str) -> Option<u64> { ::units::share_ppm(a0) } };
const _: () = { fn f(a0: &str) -> Option<u64> { ::units::size_bytes(a0) } };

// workload
const _: () = { fn f<'this>(a0: &'this ::workload::Request) -> &'static str { <::workload::Request>::kind(a0) } };
const _: () = { fn f(a0: ::workload::Workload, a1: impl ::std::ops::Fn(&str) -> bool) -> ::workload::Workload { <::workload::Workload>::limited_to(a0, a1) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload) -> &'this [&'static str] { <::workload::Workload>::withheld(a0) } };
const _: () = { fn f<'this>(a0: &'this ::workload::Workload, a1: &str, a2: ::histories::ClientId) -> Option<::workload::Request> { <::workload::Workload>::request_of(a0, a1, a2) } };
const _: () = { fn f(a0: &::plan::config::Config) -> ::plan::config::Config { <::workload::Workload>::contended(a0) } };
