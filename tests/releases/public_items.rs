//! The types, traits, functions and constants that the releases exported, except generated protobuf
//! code. This module stops compiling if one is removed or renamed: keep the old name in the crate's
//! `deprecated.rs`. Add the names of a new release here.

#![expect(unused_imports, deprecated, reason = "naming the items is the test")]

mod campaigns {
    use ::campaigns::{CampaignError, CommandEnd, ExitCodes};
}
mod campaigns_attempts {
    use ::campaigns::attempts::{Attempts, PlanAttempt};
}
mod campaigns_attempts_children {
    use ::campaigns::attempts::children::{
        ChildEnd, Children, SETTINGS_PREFIX, last_line, last_output_line, output_text,
        without_settings,
    };
}
mod campaigns_attempts_held {
    use ::campaigns::attempts::held::{HeldCluster, Order, serve};
}
mod campaigns_bisect {
    use ::campaigns::bisect::{Version, command, command_for};
}
mod campaigns_coverage {
    use ::campaigns::coverage::{CoverageMap, RunsCounted, TargetCoverage, count, possible, take};
}
mod campaigns_fuzz {
    use ::campaigns::fuzz::{
        FuzzProfile, Fuzzing, Space, SweepOptions, command, compare, probe_names, sweep,
    };
}
mod campaigns_nightly {
    use ::campaigns::nightly::{
        Merging, NightSettings, Nightly, Span, command, known_crashes, merge,
    };
}
mod campaigns_nightly_matrix {
    use ::campaigns::nightly::matrix::{
        Cell, Choice, Matrix, ReadFlags, Tried, named_words, of, of_known,
    };
}
mod campaigns_parts {
    use ::campaigns::parts::{delete_keys, prepare, test};
}
mod campaigns_replay {
    use ::campaigns::replay::{Rate, many, runs, seeds, shown_by};
}
mod campaigns_seed_shards {
    use ::campaigns::seed_shards::{FailedSeed, SeedRecord, merge};
}
mod campaigns_self_test {
    use ::campaigns::self_test::{SelfTest, TaskOutcome, TaskRow, command, results};
}
mod campaigns_self_test_evidence {
    use ::campaigns::self_test::evidence::{Accepted, of, of_lie};
}
mod campaigns_self_test_trials {
    use ::campaigns::self_test::trials::{CANARY, DefectTrial, LIES, TrialPlan, of};
}
mod campaigns_shrink {
    use ::campaigns::shrink::{Shrinking, command};
}
mod campaigns_when {
    use ::campaigns::when::{Search, command};
}
mod checker {
    use ::checker::{
        Anomalous, AnomalyKind, Budget, CallKind, Collector, Content, Contradiction,
        Counterexample, DecidedBy, Dependency, DependencyKind, Engine, Explained, Finding,
        FindingKind, FindingRole, History, KeyCount, KeyProof, KeyVerdict, Model, OlderState,
        OperationCounts, Operations, Options, Participant, Proof, ProofLine, ReadAgain, Searched,
        Stretch, Timestamps, TransactionsProof, TransactionsVerdict, Undecided, Validity, Verdict,
        check, prove, split_tag, with_tag_apart,
    };
}
mod client {
    use ::client::{
        Abandoning, Answer, ApiVersion, Attempt, Cause, ClientError, DirectClient, DirectOptions,
        DirectTransactions, OpenTransaction, Operation, Outcome, PdHttp, PdHttpError, Program,
        ProgramClient, ProgramOptions, RawKv, ReadFrom, RegionErrorKind, ReplicaReads, Reply,
        Request, RequestOutcome, Response, RpcAttempt, Security, SecurityError, StartProgram,
        TikvClient, TikvClientOptions, TimestampClient, TransactionalClient, TransactionalOptions,
        http_client, spoken_api, use_ring,
    };
}
mod client_direct {
    use ::client::direct::{
        Abandoning, BatchCommands, BatchCounts, Connection, ConnectionError, Connector, Dial,
        Dialed, DirectClient, DirectOptions, DirectTransactions, LATE_BY_MAX, ReadFrom,
        ReplicaPages, ReplicaScan, Tcp, Tls, TransactionEffect, TransactionFeatures,
    };
}
mod client_direct_mvcc {
    use ::client::direct::mvcc::{
        MvccInfo, MvccLock, MvccResponse, MvccValue, MvccWrite, Op, is_unsupported,
    };
}
mod client_fate {
    use ::client::fate::{Fate, Sent, fate};
}
mod client_pd_http {
    use ::client::pd_http::{
        Epoch, Member, MemberHealth, PdHttp, PdHttpError, PdMember, PdPeer, PdRegion, PdStore,
        Peer, PeerRole, PlacementRule, Region, ServerBuild, Store, to_hex,
    };
}
mod cluster {
    use ::cluster::{api_version, defects, foreign_requests, profile, read_mode};
}
mod cluster_api_version {
    use ::cluster::api_version::ApiVersion;
}
mod cluster_defects {
    use ::cluster::defects::{Defect, Defects};
}
mod cluster_foreign_requests {
    use ::cluster::foreign_requests::{foreign_part, refused};
}
mod cluster_pd {
    use ::cluster::pd::{GroupConfig, MemberPlace, PdConfig, PdError, run};
}
mod cluster_process {
    use ::cluster::process::{ClockAnswer, ClockOrder, Ready, die_with_parent, obey, take_name};
}
mod cluster_process_clock {
    use ::cluster::process_clock::{
        Before1970, Bend, ClockReadings, ProcessClock, refuse_before_1970,
    };
}
mod cluster_profile {
    use ::cluster::profile::{Profile, Timing};
}
mod cluster_read_mode {
    use ::cluster::read_mode::ReadMode;
}
mod cluster_simulation {
    use ::cluster::simulation::{
        ConnectionError, MessageCounts, NetworkCondition, NetworkNode, Node, PD_ADDRESS,
        ProcessState, SimulatedConnectionError, SimulatedProcessState, SimulatedRegion, Simulation,
        SimulationConfig, Weather, Wire, pd_address, store_address,
    };
}
mod cluster_store {
    use ::cluster::store::{
        StoreConfig, StoreError, StoreRequest, StoreResponse, disk_reserve_bytes, run,
    };
}
mod cluster_store_calls {
    use ::cluster::store::calls::{MESSAGE_BYTES_MAX, forward};
}
mod cluster_store_front {
    use ::cluster::store::front::{Front, open};
}
mod disk {
    use ::disk::{Disk, DiskCondition, DiskCounts, DiskOperation, Failing, Lost, enter, probe};
}
mod histories {
    use ::histories::{
        Answer, AnswerRef, Attempt, ClientId, Committed, Event, EventRef, FaultEvent, FaultStep,
        Format, Header, Isolation, Key, MalformedReason, Mode, OpenOperation, Operation,
        OperationRef, Outcome, OutcomeRef, Process, ReadError, ReadOptions, Record, RecordError,
        RecordedEvent, Recorder, RecorderHandle, RecorderOptions, Scan, Seen, Shard, Source, Step,
        StepKind, Transaction, Value, What, WhatRef,
    };
}
mod histories_borrowed {
    use ::histories::borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
}
mod histories_cluster_sample {
    use ::histories::cluster_sample::{
        OperationSeen, ProcessSeen, ProcessWord, RegionSeen, Sample, StoreSeen,
    };
}
mod histories_error {
    use ::histories::error::{MalformedReason, ReadError};
}
mod histories_event {
    use ::histories::event::{Attempt, ClientId, Event, Header, Outcome, Process, What};
}
mod histories_export {
    use ::histories::export::{CallOutcome, Fate, KeyCall, KeyOperation, Keys, Splitter};
}
mod histories_export_edn {
    use ::histories::export::edn::{ABSENT, text};
}
mod histories_export_elle {
    use ::histories::export::elle::ElleText;
}
mod histories_fault {
    use ::histories::fault::{
        ExitDiagnosis, ExitKind, FaultEvent, FaultStep, ModeEffect, NotCompared, ReplicaComparison,
        ReplicaDifference, ReplicaEntry, ServerActivity, StepKind,
    };
}
mod histories_fault_field {
    use ::histories::fault::field::{
        AFTER_MS, BOUNDS, CHANGED, CLIENTS, COUNT_AFTER, COUNT_BEFORE, CUTS, Cut, DELAY_MS_MAX,
        DRIFT_PPM, ERROR, EarlyEnd, FAULT, FROM, Field, GivenTimestamp, INTO, KIB_PER_S, KeyBounds,
        LATE_MS_MAX, LATE_PER_MILLE, LEADER, LEADERS_STAY, LENGTH_MS, LOG, LOG_TAIL,
        LOST_PER_MILLE, MEASURED, MEMBER, MISSING, MOVED, NAME, NetworkPlace, OF_MS, PAUSED,
        PERCENT, PREPARES, PROCESS, REGION, REGIONS, RegionChange, SERVES_AFTER_MS,
        SERVES_WITHIN_MS, STATUS, STORE, STORES, STUCK, StoreRole, StoreSaid, TIMES, TIMESTAMPS,
        TO, TOUCHED, TWICE_PER_MILLE, ThroughputMeasured, VOTER_COUNT, VOTERS, WAITED,
        WALL_DRIFT_PPM, WALL_OFFSET_MS, WHOLE_AFTER_MS, WHOLE_WITHIN_MS, WHY, WINDOW_NS, WindowNs,
    };
}
mod histories_import {
    use ::histories::import::{
        EtcdHistory, FilePosition, FilePositions, Imported, REGISTER, number_in_file, read_edn,
        read_etcd, read_json, read_text_log, read_tipocket,
    };
}
mod histories_json_numbers {
    use ::histories::json_numbers::quoted_as_written;
}
mod histories_jsonl {
    use ::histories::jsonl::{
        FORMAT, Position, Reader, Text, VERSION, Writer, event_line, open, text,
    };
}
mod histories_jsonl_exchange {
    use ::histories::jsonl::exchange::{read_request, reply, request, write_reply};
}
mod histories_jsonl_segments {
    use ::histories::jsonl::segments::{compressed_segment_path, segment_path};
}
mod histories_log_fields {
    use ::histories::log_fields::{group, unquoted};
}
mod histories_open_operation {
    use ::histories::open_operation::OpenOperation;
}
mod histories_operation {
    use ::histories::operation::{Answer, Key, Operation, Value};
}
mod histories_order {
    use ::histories::order::{EventOrder, Order, TIME_NS_MAX, time};
}
mod histories_plain_file {
    use ::histories::plain_file::{
        open, open_with, read, read_named, read_named_to_string, read_settings, read_to_string,
        too_large, without_mark,
    };
}
mod histories_recorder {
    use ::histories::recorder::{
        FLUSH, PENDING_MAX, POLL, Record, RecordError, RecordedEvent, Recorder, RecorderHandle,
        RecorderOptions,
    };
}
mod histories_source {
    use ::histories::source::{
        Format, ReadOptions, Source, is_history_folder, open, open_found, stream, stream_found,
    };
}
mod histories_transaction {
    use ::histories::transaction::{Committed, Isolation, Mode, Scan, Seen, Step, Transaction};
}
mod jepsen_tikv {
    use ::jepsen_tikv::main;
}
mod judge {
    use ::judge::{
        FaultJudged, JudgeError, Judgement, Judging, KeysJudged, KeysListed, Places, RunVerdict,
        judge, judge_watched, of_run, prove, read_verdict, unreadable,
    };
}
mod judge_anomalies {
    use ::judge::anomalies::{Anomalies, AnomalyClass, KeyKind};
}
mod judge_chances {
    use ::judge::chances::{Chances, Moment, Way};
}
mod judge_counterexamples {
    use ::judge::counterexamples::{
        all, cycle_line, distinct, file_name, lines, places, size_note, write, write_one,
    };
}
mod judge_coverage {
    use ::judge::coverage::{
        CoverageCell, LeaseSeen, OperationFate, RegionState, RunCoverage, ServerEvent,
        ServerEventCounts, Sometimes, VictimRole, add_counts,
    };
}
mod judge_crashes {
    use ::judge::crashes::ServerCrash;
}
mod judge_ended_early {
    use ::judge::ended_early::{EarlyFinder, EndedEarly, Why};
}
mod judge_ended_processes {
    use ::judge::ended_processes::{EndedByItself, EndedFinder};
}
mod judge_endless_calls {
    use ::judge::endless_calls::{EndlessCalls, EndlessFinder};
}
mod judge_experiment {
    use ::judge::experiment::{ExperimentFinder, ExperimentResult, Weight};
}
mod judge_faults_seen {
    use ::judge::faults_seen::{FaultFinder, FaultSeen, LeaderMove, StoreFaultStep, VoterChange};
}
mod judge_key_count {
    use ::judge::key_count::{CountFinder, KeyCounts};
}
mod judge_leaders_under_faults {
    use ::judge::leaders_under_faults::LeadersUnderFaults;
}
mod judge_logs {
    use ::judge::logs::LogLine;
}
mod judge_mvcc {
    use ::judge::mvcc::{ColumnFamily, KeyRecords, Record, Ts, shortened};
}
mod judge_not_whole {
    use ::judge::not_whole::{NotWhole, NotWholeFinder};
}
mod judge_parts {
    use ::judge::parts::{Merged, PartsJudged};
}
mod judge_parts_kept {
    use ::judge::parts::kept::{Kept, open};
}
mod judge_recovery {
    use ::judge::recovery::{Recovery, RecoveryFinder};
}
mod judge_servers {
    use ::judge::servers::{Answered, Elected, SaidLine, Servers, read};
}
mod judge_shards {
    use ::judge::shards::merged;
}
mod judge_timestamps {
    use ::judge::timestamps::{BrokenTimestamp, TimestampFinder, TimestampsJudged};
}
mod judge_traffic {
    use ::judge::traffic::{OutcomeCounts, Served, Traffic, Window};
}
mod judge_transaction_evidence {
    use ::judge::transaction_evidence::{
        Evidence, Excerpt, ExcerptRow, Involved, ServedBy, TransactionOutcome,
    };
}
mod judge_transactions {
    use ::judge::transactions::{PromiseFinder, TransactionsSeen, WorkloadPromise};
}
mod judge_versions {
    use ::judge::versions::TestedVersion;
}
mod nemesis {
    use ::nemesis::{
        Action, BendableClocks, Capabilities, Capability, ClockError, Confirmation, DiskErrors,
        DisksToHurt, Disturbance, FAULTS_MAX, FailingOperation, Failpoint, Family, FaultKind,
        FaultRecord, FaultSpec, Faults, FaultsError, HealReport, Hurt, JournalError, Layer,
        Machine, NemesisReport, NetworkPlace, Observer, Operation, PauseError, PausedProcesses,
        Pds, Pending, Place, PlannedFault, Possible, ProcessIdentity, ProcessState, Region,
        RegionChange, RegionId, RemoteHost, Requests, Role, ScheduleConfig, Search, SeenProcess,
        Shape, SharedState, SignalError, Signalled, StepRequest, Store, StoreId, StoreRole, Target,
        TargetError, Topology, Victim, Victims, VotersLost, Whereabouts, Whom, clock_off,
        clock_pace, did_you_mean, heal, left_paused, region_change, run, schedule,
    };
}
mod pages {
    use ::pages::{Page, PageError, THEME_ONLY, visible_data};
}
mod pages_parts {
    use ::pages::parts::{TableColumn, cards, cursor, header, heads, scrolling, table};
}
mod pages_serving {
    use ::pages::serving::{
        addresses_only, blocked, guarded, listen, loopback_only, refuse_blocked, serve,
    };
}
mod plan {
    use ::plan::{
        Branch, Confirmation, FaultKind, Plan, PlanError, can_suffer, fits_clients,
        fits_clients_or_is_named, fits_cluster, hash, names_disk_faults, names_fault_requiring,
        stress,
    };
}
mod plan_config {
    use ::plan::config::{
        ATTACHED_PREFIX, ApiVersion, AtomicMode, AttachConfig, BinariesConfig, ClientName,
        ClusterShape, Config, DefectSpec, DiskMode, Distribution, FailpointAction, FaultTimes,
        Found, GroupsNeeded, Lie, NemesisConfig, NetworkMode, Offers, OperationName,
        OperationWeights, OwnFailpoint, PlaygroundConfig, ReplicaRead, SecurityConfig,
        ServerSetting, Servers, SettingError, TargetConfig, TransactionConfig, TransactionFeature,
        TransactionMode, Transport, WorkloadConfig, WorkloadName, WorkloadSpec, default_name,
        defect_named, parse_weight, shell_word, value_name,
    };
}
mod plan_config_bounds {
    use ::plan::config::bounds::{BOUNDS, WEEK_MS, command_line, flag, most, property};
}
mod plan_config_stress {
    use ::plan::config::stress::{DrawnGroup, GROUPS, Group, Need, Stress, Version};
}
mod plan_key_range {
    use ::plan::key_range::{CountedRange, ONE_MORE, PAGE_KEYS, next_start};
}
mod plan_numbered {
    use ::plan::numbered::{BALANCE, number_of, numbered};
}
mod plan_scenario {
    use ::plan::scenario::{ScenarioConfig, ScenarioName};
}
mod plan_times {
    use ::plan::times::parse_ms;
}
mod report {
    use ::report::{
        Form, Output, ReportError, RunContext, conclude, ending, experiment, headline, in_short,
        larger_budget, print, verdict, wrapped,
    };
}
mod report_html {
    use ::report::html::{drawn, judged, panels_of, write};
}
mod run {
    use ::run::{
        HISTORY_SEGMENT_MIB, IDLE_BEYOND_PAUSE_MS, Purpose, Run, RunError, RunSettings, header,
    };
}
mod run_audience {
    use ::run::audience::{Audience, Joining, Listeners, Nobody, Running};
}
mod run_clock {
    use ::run::clock::Clock;
}
mod run_course {
    use ::run::course::Course;
}
mod run_interrupt {
    use ::run::interrupt::{Interrupt, SignalListener, Urgency, progress_summary};
}
mod run_listener {
    use ::run::listener::{Listener, RunEvent};
}
mod run_measurement {
    use ::run::measurement::{INTERVAL, Measurement, Speed};
}
mod run_open_files {
    use ::run::open_files::{allow_all, too_few_for};
}
mod run_pace {
    use ::run::pace::{Free, paced};
}
mod run_recording {
    use ::run::recording::{Client, Recording, WAIT_AFTER_FAILURE};
}
mod run_scenario {
    use ::run::scenario::{Script, ScriptParts, carry_out};
}
mod run_simulate {
    use ::run::simulate::record;
}
mod run_stage {
    use ::run::stage::{CALLS_TRIED, COUNT_WITHIN, ClusterUnderTest, Stage, transactional_options};
}
mod run_directory {
    use ::run_directory::{RunDirectory, RunDirectoryError, shown, shown_path, write_whole};
}
mod run_directory_plain_file {
    use ::run_directory::plain_file::{
        CLUSTER_BYTES_MAX, Fresh, JOURNAL_BYTES_MAX, PLAN_BYTES_MAX, SMALL_BYTES_MAX,
        VERDICT_BYTES_MAX, each_line, json, open, open_with, read, read_named,
        read_named_to_string, read_settings, read_to_string, write, write_whole,
    };
}
mod run_directory_run_archive {
    use ::run_directory::run_archive::{stream, write};
}
mod run_directory_run_files {
    use ::run_directory::run_files::{RunFile, is_plain, of};
}
mod targets {
    use ::targets::{ClusterProcesses, UnderTestError, security};
}
mod targets_clocks {
    use ::targets::clocks::{
        Clocks, Orders, Preloaded, ProcessClocks, find_library, refuse_without_library,
    };
}
mod targets_consent {
    use ::targets::consent::{ask, ask_for_check, ask_for_check_of, is_given};
}
mod targets_heal {
    use ::targets::heal::{Healed, before_a_run, command, heal, heal_record, left_in};
}
mod targets_internal {
    use ::targets::internal::{ExecArgs, PdArgs, ProbeArgs, StoreArgs};
}
mod targets_listening {
    use ::targets::listening::process;
}
mod targets_local_cluster {
    use ::targets::local_cluster::{Addresses, ClusterFile, LocalCluster, ProcessEntry};
}
mod targets_locks {
    use ::targets::locks::lock;
}
mod targets_means {
    use ::targets::means::{Means, all, mode_here, refuse_without_disks};
}
mod targets_observe {
    use ::targets::observe::{
        ActivityCounter, ProcessSeen, ProcessWord, Processes, Sample, Sampler, StoreSeen, changes,
        range,
    };
}
mod targets_observed_cluster {
    use ::targets::observed_cluster::{Bounds, NEW_CLUSTER_REGIONS, ObservedCluster};
}
mod targets_processes {
    use ::targets::processes::{
        END_WITHIN, FOREIGN_END_WITHIN, ServingProcess, Spawner, StartError, Surroundings, log_file,
    };
}
mod targets_server_log {
    use ::targets::server_log::{TikvLogFormat, fatal};
}
mod targets_shared {
    use ::targets::shared::{KeyMode, SharedCluster, key_mode};
}
mod targets_state {
    use ::targets::state::{
        LeftRecord, OwnRecord, Started, StateDirectory, TesterRecord, forget, of_directory,
    };
}
mod targets_survey {
    use ::targets::survey::{
        has_failpoints, refuse_other_api, refuse_place, reject_bad_settings, surveyed, tikv_version,
    };
}
mod targets_tiup {
    use ::targets::tiup::{Component, server};
}
mod targets_under_test {
    use ::targets::under_test::UnderTest;
}
mod targets_undo {
    use ::targets::undo::Undo;
}
mod targets_wholeness {
    use ::targets::wholeness::{missing, missing_of_some};
}
mod terminal {
    use ::terminal::{
        Log, complain, data, escaped, failure, failure_in_lines, is_dangerous, is_quiet,
        is_verbose, note, output_is_lost, prepared, result, results_to_stderr, say_more,
        silence_notes,
    };
}
mod terminal_progress {
    use ::terminal::progress::{Pace, Progress};
}
mod terminal_reading_progress {
    use ::terminal::reading_progress::during;
}
mod verifier {
    use ::verifier::{Calls, Kind, ProofError, Proved, verify};
}
mod workload {
    use ::workload::{Generator, Request, Workload, split_keys_of_table};
}
mod workload_transactions {
    use ::workload::transactions::Draft;
}
mod workload_ycsb {
    use ::workload::ycsb::{PREFIX, fnv64, hash, key};
}

#[test]
fn renamed_methods_and_variants_keep_their_old_names() {
    use ::checker::{Collector, FindingKind, KeyCount};
    use ::cluster::{profile::Profile, read_mode::ReadMode, simulation};
    use ::histories::{ReadError, Source, export::Splitter, jsonl::Reader};
    use ::nemesis::{FaultKind, FaultRecord, ProcessState, Target};

    let _ = (Collector::hear, KeyCount::is_wrong, Splitter::hear, ::client::Security::http);
    let _ = (FaultKind::needs_simulation, FaultRecord::effect_in_words, <dyn Target>::calm);
    let _ = (simulation::Simulation::mend, simulation::Simulation::stopped);
    let _ = simulation::Simulation::set_weather;
    let _ = |source: Source| source.hear(|_| Ok::<_, ReadError>(()));
    let _ = |reader: Reader<&[u8]>| reader.hear(|_| Ok::<_, ReadError>(()));

    assert!(matches!(FindingKind::Phantom, FindingKind::PhantomValue));
    assert!(matches!(FindingKind::Dirty, FindingKind::FailedWriteObserved));
    assert!(matches!(FindingKind::NonMonotonicRead, FindingKind::BackwardsForOneClient));
    assert!(matches!(ProcessState::Paused, ProcessState::Stopped));
    assert_eq!(simulation::ProcessState::Stopped, simulation::SimulatedProcessState::Paused);
    assert_eq!(simulation::PD_ADDRESS, simulation::pd_address(1));
    assert_eq!(Profile::from_name("tikv"), Some(Profile::Tikv));
    assert_eq!(ReadMode::from_name("lease"), Some(ReadMode::Lease));
}
