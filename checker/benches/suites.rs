//! The suites of other checkers, whose values repeat: the time of each engine for all their
//! histories together.
//!
//! `JEPSEN_TIKV_HISTORY_SUITES=DIR cargo bench -p checker --bench suites` (see docs/testing.md).
//! Histories are read beforehand. `bench/porcupine` measures Porcupine itself on the same files.

#![allow(missing_docs)]
#![allow(clippy::disallowed_methods)] // The ban on files is for the checker, not for its benches.

use histories::import::{Conventions, NilReads};
use std::hint::black_box;
use std::path::PathBuf;

use checker::{Collector, Engine, History, Options, Validity, check};
use criterion::{BenchmarkId, Criterion, criterion_group, criterion_main};

fn histories(suite: &str, initial: Option<&str>) -> Vec<History> {
    let suites = std::env::var_os("JEPSEN_TIKV_HISTORY_SUITES");
    let folder = PathBuf::from(suites.expect("JEPSEN_TIKV_HISTORY_SUITES is set")).join(suite);
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    files.retain(|file| file.extension().is_some_and(|it| it == "log" || it == "edn"));
    files.sort();
    let collected = |file: &PathBuf| {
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
        visited.expect("well-formed");
        collector.finish()
    };
    files.iter().map(collected).collect()
}

fn suites(criterion: &mut Criterion) {
    if std::env::var_os("JEPSEN_TIKV_HISTORY_SUITES").is_none() {
        eprintln!("nothing to measure: JEPSEN_TIKV_HISTORY_SUITES is not set");
        return;
    }
    for (suite, initial) in [("porcupine-etcd", None), ("knossos-cas-register", Some("0"))] {
        let histories = histories(suite, initial);
        let mut group = criterion.benchmark_group(format!("{suite}, {} files", histories.len()));
        group.sample_size(10);
        for engine in [Engine::Auto, Engine::Search, Engine::Porcupine] {
            // Porcupine minimizes no counterexample either.
            let options = Options { engine, counterexamples_max: 0, ..Options::default() };
            group.bench_function(BenchmarkId::from_parameter(format!("{engine:?}")), |bench| {
                bench.iter(|| {
                    let verdicts = histories.iter().map(|it| check(black_box(it), &options));
                    let valid = verdicts.filter(|it| it.validity == Validity::Valid).count();
                    assert!(valid > 0);
                });
            });
        }
        group.finish();
    }
}

criterion_group!(benches, suites);
criterion_main!(benches);
