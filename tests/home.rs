//! Commands around the runs, tried on the built binary: completions, manual pages, settings,
//! exports, a night's bad input.

use crate::{excerpt, place::tester, transcript::Transcript};
use insta::assert_snapshot;
use std::{path::Path, process::Output};

const USAGE: i32 = 64;
const NO_INPUT: i32 = 66;

fn jepsen_tikv(dir: &Path, arguments: &[&str], variables: &[(&str, &str)]) -> Output {
    tester()
        .args(arguments)
        .envs(variables.iter().copied())
        .current_dir(dir)
        .output()
        .expect("the binary runs")
}

fn said(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Runs a command, asserts that it is refused with this code, and returns its output.
fn refused(dir: &Path, arguments: &[&str], variables: &[(&str, &str)], code: i32) -> String {
    let output = jepsen_tikv(dir, arguments, variables);
    let said = said(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{arguments:?} said: {said}");
    assert!(!said.contains("panicked"), "{arguments:?} panicked: {said}");
    said
}

#[test]
fn every_shell_gets_completions_and_every_command_a_page() {
    let dir = tempfile::tempdir().expect("a directory");
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let script = said(&jepsen_tikv(dir.path(), &["completions", shell], &[]).stdout);
        assert!(script.contains("nightly") && script.contains("nemesis-interval"), "{shell}");
    }
    let written = jepsen_tikv(dir.path(), &["man", "--out", "man"], &[]);
    assert_eq!(written.status.code(), Some(0));
    for page in ["jepsen-tikv.1", "jepsen-tikv-test.1", "jepsen-tikv-cluster-up.1"] {
        let text = std::fs::read_to_string(dir.path().join("man").join(page)).expect(page);
        assert!(text.contains(".SH NAME"), "{page}");
    }
}

#[test]
fn flags_come_from_the_environment_and_a_file_and_the_command_line_wins() {
    let mut transcript = Transcript::new();
    transcript.write("jepsen-tikv.toml", "[test]\nstores = 2\nreplicas = 3\n");
    transcript.write("slip.toml", "[test]\nstore = 2\n");
    // Each error names the number of stores that took effect.
    transcript.run("JEPSEN_TIKV_STORES=0 test", USAGE);
    transcript.run("test --config jepsen-tikv.toml", USAGE);
    transcript.run("JEPSEN_TIKV_STORES=0 test --config jepsen-tikv.toml", USAGE);
    transcript.run("JEPSEN_TIKV_STORES=0 test --config jepsen-tikv.toml --stores 1", USAGE);
    transcript.run("test --config no-such-file.toml", NO_INPUT);
    transcript.run("test --config slip.toml", USAGE);
    transcript.write("bare.toml", "nemesis = \"mix\"\n");
    transcript.run("test --config bare.toml", USAGE);
    transcript.run("JEPSEN_TIKV_TIME_LIMIT=soon nightly", USAGE);
    assert_snapshot!(transcript);
}

#[test]
fn a_night_that_cannot_be_is_refused_before_anything_is_made() {
    let mut transcript = Transcript::new();
    for (name, text) in [
        ("unknown-fault", "nemeses = [\"earthquake\"]"),
        ("unknown-setting", "nemesis = [\"none\"]"),
        ("no-client", "clients = []"),
        ("attach-without-pd", "targets = [\"attach\"]"),
        ("no-budget", "budget = \"0\""),
    ] {
        transcript.write(&format!("{name}.toml"), text);
        transcript.run(&format!("nightly --config {name}.toml"), USAGE);
        assert!(!transcript.place.0.path().join("nights").exists(), "{name}");
    }
    transcript.run("nightly --config no-such-file.toml", NO_INPUT);
    assert_snapshot!(transcript);
}

#[test]
fn a_parquet_file_is_written_or_the_missing_feature_is_named() {
    let dir = tempfile::tempdir().expect("a directory");
    let history = concat!(env!("CARGO_MANIFEST_DIR"), "/histories/corpus/phantom-value.jsonl");
    let ran = jepsen_tikv(dir.path(), &["export", history, "--parquet", "events"], &[]);
    let written = std::fs::read(dir.path().join("events"));
    if cfg!(feature = "parquet") {
        assert!(written.expect("a file").starts_with(b"PAR1"));
    } else {
        assert_eq!(ran.status.code(), Some(USAGE));
        assert!(said(&ran.stderr).contains("--features parquet") && written.is_err());
    }
}

#[test]
fn an_exported_history_is_judged_as_before() {
    let dir = tempfile::tempdir().expect("a directory");
    let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("histories/corpus");
    for (name, code) in [("stale-read", 1), ("cas-chain", 0)] {
        let history = corpus.join(format!("{name}.jsonl"));
        let history = history.to_string_lossy().into_owned();
        let exported = jepsen_tikv(dir.path(), &["export", &history], &[]);
        assert_eq!(exported.status.code(), Some(0), "{}", said(&exported.stderr));
        std::fs::write(dir.path().join("one.edn"), &exported.stdout).expect("written");
        let check = ["-q", "check", "--initial", ":absent", "one.edn"];
        let judged = jepsen_tikv(dir.path(), &check, &[]);
        assert_eq!(judged.status.code(), Some(code), "{name}: {}", said(&judged.stdout));
        assert!(judged.stderr.is_empty(), "-q: {}", said(&judged.stderr));
    }
    let several = corpus.join("two-keys-are-independent.jsonl").to_string_lossy().into_owned();
    let which = refused(dir.path(), &["export", &several], &[], USAGE);
    assert_snapshot!(
        "export_of_several_keys",
        excerpt::error(&which.replace(&several, "[history]"))
    );
    let all = jepsen_tikv(dir.path(), &["export", &several, "--out", "edn"], &[]);
    assert_eq!(all.status.code(), Some(0));
    assert_eq!(std::fs::read_dir(dir.path().join("edn")).expect("there").count(), 2);
    let ttl = corpus.join("ttl-expired.jsonl").to_string_lossy().into_owned();
    let why = refused(dir.path(), &["export", &ttl], &[], USAGE);
    assert_snapshot!("export_of_a_ttl", excerpt::error(&why.replace(&ttl, "[history]")));
}

/// The small container image and the machines of a static binary have no certificates.
#[test]
#[ignore = "long: runs real clusters"]
fn a_run_needs_no_certificates_of_the_machine() {
    let dir = tempfile::tempdir().expect("a directory");
    let none = [("SSL_CERT_FILE", "/dev/null"), ("SSL_CERT_DIR", "/nonexistent")];
    let run = ["-q", "test", "--nemesis", "none", "--time", "3", "--keys", "200", "--rate=60"];
    let output = jepsen_tikv(dir.path(), &run, &none);
    assert_eq!(output.status.code(), Some(0), "{}", said(&output.stderr));
}
