//! Histories with known verdicts: those of `histories/recorded`, and the larger suites in the
//! directory that `JEPSEN_TIKV_HISTORY_SUITES` names (see docs/testing.md).

#![allow(clippy::disallowed_methods)] // The ban on files is for the checker, not for its tests.

use histories::import::{Conventions, NilReads};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use checker::{Collector, FindingKind, HistoryVerdict, Options, Validity, check};

/// Returns a folder of `histories/recorded`.
fn recorded(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../histories/recorded").join(name)
}

/// Returns the verdicts that are published with the histories.
fn expected(folder: &Path) -> BTreeMap<String, Validity> {
    let text = std::fs::read_to_string(folder.join("EXPECTED.toml")).expect("an EXPECTED.toml");
    toml::from_str(&text).expect("file = verdict")
}

/// Judges a history.
fn judged(file: &Path, initial: Option<&str>) -> HistoryVerdict {
    let mut collector = match initial {
        Some(value) => Collector::with_initial(value.as_bytes().to_vec()),
        None => Collector::new(),
    };
    let mut conventions = Conventions::default();
    if initial.is_some() {
        // Knossos' suite has an initial value, and its reads of nil assert nothing.
        conventions.nil_reads = Some(NilReads::Unchecked);
    }
    let source = histories::source::stream(file, histories::ReadOptions::default());
    let source = source.expect("readable").assuming(conventions);
    let visited = source.visit(|event| {
        collector.observe(event).expect("well-formed");
        Ok::<(), histories::ReadError>(())
    });
    visited.unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    check(&collector.finish(), &Options::default())
}

/// Judges every history of a folder, and compares the verdicts.
fn judged_as_published(folder: &Path, initial: Option<&str>) {
    for (file, expected) in expected(folder) {
        let verdict = judged(&folder.join(&file), initial);
        assert_eq!(verdict.validity, expected, "{file}: {:?}", verdict.reasons);
        for key in &verdict.keys {
            assert_eq!(key.validity == Validity::Invalid, key.counterexample.is_some(), "{file}");
        }
    }
}

fn assert_long_lease_gives_stale_reads(folder: &Path) {
    let verdict = judged(&folder.join("overlapping-pauses-long-lease.jsonl.zst"), None);
    let reported = |kind| verdict.findings.iter().filter(|finding| finding.kind == kind).count();
    let stale = reported(FindingKind::StaleRead);
    assert!(stale > 3, "{stale}");
    // A client whose own earlier read was newer adds only that.
    assert_eq!(stale + reported(FindingKind::NonMonotonicRead), verdict.findings.len());
}

#[test]
fn histories_of_real_tikv_have_their_known_verdicts() {
    judged_as_published(&recorded("real-tikv"), None);
}

#[test]
fn what_a_leader_answers_after_its_lease_is_called_a_stale_read() {
    assert_long_lease_gives_stale_reads(&recorded("real-tikv"));
}

#[test]
fn small_registers_with_many_lost_answers_have_their_published_verdicts() {
    let folder = recorded("repeated-values");
    for file in ["small.edn", "h2.edn"] {
        let verdict = judged(&folder.join(file), Some("0"));
        assert_eq!(verdict.validity, Validity::Valid, "{file}: {:?}", verdict.reasons);
    }
}

mod external_suites {
    use super::{PathBuf, assert_long_lease_gives_stale_reads, judged_as_published};

    fn suite(name: &str) -> PathBuf {
        let suites = std::env::var_os("JEPSEN_TIKV_HISTORY_SUITES");
        PathBuf::from(suites.expect("JEPSEN_TIKV_HISTORY_SUITES is set")).join(name)
    }

    #[test]
    #[ignore = "needs JEPSEN_TIKV_HISTORY_SUITES"]
    fn complete_histories_of_real_tikv_have_their_known_verdicts() {
        judged_as_published(&suite("real-tikv"), None);
        assert_long_lease_gives_stale_reads(&suite("real-tikv"));
    }

    #[test]
    #[ignore = "needs JEPSEN_TIKV_HISTORY_SUITES"]
    fn histories_of_knossos_have_their_published_verdicts() {
        judged_as_published(&suite("knossos-cas-register"), Some("0"));
    }

    #[test]
    #[ignore = "needs JEPSEN_TIKV_HISTORY_SUITES"]
    fn histories_of_porcupine_have_their_published_verdicts() {
        judged_as_published(&suite("porcupine-etcd"), None);
    }
}
