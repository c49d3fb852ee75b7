//! Tests of the whole program: most run the built binary, and the others check the documents and
//! the dependencies between the crates. docs/testing.md describes the tiers.
//!
//! They are one test binary, because each further one links the whole program again, and because
//! tests that wait for clusters then run beside all others. `cargo test --test program -- NAME`
//! runs a module, or any tests whose names contain `NAME`.

mod admin;
mod api_version;
mod architecture;
mod attach;
mod bisect;
mod ci_files;
mod cli;
mod client_programs;
mod clients_on_cluster;
mod clocks;
mod cluster;
mod config_files;
mod debugging;
mod default_search;
mod disk;
mod documents;
mod drivers;
mod embedded_cluster;
mod endings;
mod every_fault;
mod excerpt;
mod experiments;
mod explanations;
mod exploring;
mod foreign_runs;
mod fuzz_targets;
mod hardening;
mod home;
mod hostile;
mod hosts;
mod import_explanations;
mod import_meanings;
mod import_reports;
mod imports;
mod interleavings;
mod kubernetes;
mod ledger;
mod left_behind;
mod lies;
mod liveness;
mod long_runs;
mod lost_keys;
mod main_job;
mod majorities;
mod namespaces;
mod needs;
mod network;
mod ordinary_machines;
mod pages;
mod place;
mod plans;
mod proofs;
mod raft_faults;
mod raw_sequences;
mod real_tikv;
mod releases;
mod reproducers;
mod server_settings;
mod simulation;
mod stalls;
mod standard_test;
mod targets;
mod timelines;
mod tiup;
mod transaction_findings;
mod transcript;
mod transport;
mod unchecked_builds;
mod walkthrough;
mod ways_out;
mod ycsb;
