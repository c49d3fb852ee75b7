//! No option of `test` is lost on the way to a run: through a plan's file, the printed command, a
//! subprocess, a cell of the nightly matrix, or the probes of a sweep.
//!
//! The flags come from clap, so [`SAMPLES`] needs a row only for one that has conditions.

use super::{night_matrix::combine, repeated::spellings};
use crate::cli::{Cli, Command, parse_from};
use Kept::{InExecution, InFile, InOutput, OnlyByTest, Untried};
use campaigns::{
    attempts::Handover,
    nightly::{NightSettings, Span},
};
use clap::CommandFactory;
use harness::OutputOptions;
use plan::{Execution, Plan};
use std::{collections::BTreeMap, fs, path::Path};
use tempfile::TempDir;

/// Where an option is kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kept {
    /// In `plan.json`.
    InFile,
    /// In the plan, but never in its file.
    InExecution,
    /// In the options of the output, and not in the plan.
    InOutput,
    /// It is not about one plan, and a nightly run rejects it.
    OnlyByTest,
    /// It needs tiup or Kubernetes, so it is only tried on the embedded cluster, which refuses it.
    Untried,
}

pub(super) const REAL: &str = "--target binaries --tikv-server /bin/false --pd-server /bin/false";
pub(super) const INTERLEAVED: &str =
    "--target binaries --tikv-server /bin/false --pd-server /bin/false --interleave";
pub(super) const ATTACH: &str = "--target attach --pd 127.0.0.1:1";
const COMMANDS: &str = "--target attach --pd 127.0.0.1:1 --kill-command kill{store} \
                        --start-command start{store} --nemesis kill-one";
const TLS: &str = "--target attach --pd 127.0.0.1:1 --ca a --cert b --key c";
const BANK: &str = "--workload bank";

/// A flag with a value other than its default, the flags that it needs, and where it is kept. If
/// those have the flag too, its value there is the one to differ from.
const SAMPLES: &[(&str, &str, Kept)] = &[
    ("--1pc", BANK, InFile),
    ("--allow-crash feed-lock-panic", ATTACH, InExecution),
    ("--allow-faults", ATTACH, InExecution),
    ("--allow-mixed-apis", ATTACH, InExecution),
    ("--async-commit", BANK, InFile),
    ("--atomic on", "", InFile),
    ("--boundary-values", "", InFile),
    ("--ca other", TLS, InFile),
    ("--cert other", TLS, InFile),
    ("--change-feed", "--target attach --pd 127.0.0.1:1 --allow-faults --workload bank", InFile),
    ("--client tikv-client-stock", "", InFile),
    ("--client-command 'worker a;b'", "", InFile),
    ("--clock-drift 30", "--nemesis clock-skew", InFile),
    ("--counterexamples-max 1", "", InOutput),
    ("--defect stale-read", "", InFile),
    ("--details", "", InOutput),
    ("--fail-fast", "", InExecution),
    ("--failover-max 10s", "", InFile),
    ("--failpoint 'on_handle_apply=5%sleep(100)'", REAL, InFile),
    ("--fault-length 1s..9s", "", InFile),
    (
        "--gc",
        "--target binaries --tikv-server /bin/false --pd-server /bin/false --workload bank",
        InFile,
    ),
    ("--history-segment 1", "", InOutput),
    ("--json", "", InOutput),
    ("--keep-keys", ATTACH, InFile),
    ("--key other", TLS, InFile),
    ("--kill-command other{store}", COMMANDS, InFile),
    ("--lie stale-read", "", InFile),
    ("--live 127.0.0.1:0", "", InOutput),
    ("--max-txn-length 9", "--workload append", InFile),
    ("--metrics 127.0.0.1:0", "", InOutput),
    ("--name other", "", InFile),
    ("--nemesis kill-one", "", InFile),
    ("--network proxy", "", InFile),
    ("--op-timeout 700ms", "", InFile),
    ("--operations get=3,put=2,cas=1", "--workload register", InFile),
    ("--p99-max 200ms", "", InFile),
    ("--pause-ms-max 9000", "", InFile),
    ("--pd 127.0.0.1:2", ATTACH, InFile),
    ("--pd-config DIR/pd.toml", REAL, InFile),
    ("--pd-count 3", "", InFile),
    ("--pd-port 4000", "", InFile),
    ("--pd-server /bin/true", REAL, InFile),
    ("--per-key", "", InOutput),
    ("--prefix 'p;q/'", "", InFile),
    ("--read-paths backup", INTERLEAVED, InFile),
    ("--read-staleness 1500ms", BANK, InFile),
    ("--recovery-max 10s", "", InFile),
    ("--region-max-keys 90", "", InFile),
    ("--region-split-size 1MB", REAL, InFile),
    ("--replica-read follower", "", InFile),
    ("--replicas 5", "", InFile),
    ("--rotate-keys 10", "", OnlyByTest),
    ("--runs-dir other", "", OnlyByTest),
    ("--set raftstore.apply-pool-size=1", REAL, InFile),
    ("--ssh me@host", ATTACH, InFile),
    ("--ssh-command 'ssh -p 2'", "--target attach --pd 127.0.0.1:1 --ssh me@host", InFile),
    ("--start-command other{store}", COMMANDS, InFile),
    ("--store-port 5000", "", InFile),
    ("--stress", REAL, InFile),
    (REAL, "", InFile),
    ("--throughput-min 80%", "", InFile),
    ("--tikv-config DIR/tikv.toml", REAL, InFile),
    ("--tikv-server /bin/true", REAL, InFile),
    ("--time 30", "", InFile),
    ("--image other", "", Untried),
    ("--kubernetes a/b", "", Untried),
    ("--pod-overrides {}", "", Untried),
    ("--tiup-cluster a", "", Untried),
    ("--topology DIR/a.yaml", "--target attach --topology DIR/b.yaml", InFile),
    ("--tui", "", OnlyByTest),
    ("--txn-features stalls", BANK, InFile),
    ("--txn-mode optimistic", BANK, InFile),
    ("--txn-options async-commit", BANK, InFile),
    ("--upgrade-to /bin/true --nemesis rolling-upgrade", REAL, InFile),
    ("--value-bytes 32", "", InFile),
    ("--version v8.5.7", "", Untried),
    ("--workload bank", "", InFile),
    ("--zones 3", "", InFile),
];

/// The words of a row of [`SAMPLES`], with its flag and without.
pub(super) struct Sample {
    pub flag: &'static str,
    pub with: Vec<String>,
    pub without: Vec<String>,
    pub kept: Kept,
}

fn flag_of(sample: &str) -> &str {
    sample.split(' ').next().expect("a flag")
}

/// Returns the samples that `test` accepts here.
fn samples() -> (Vec<Sample>, TempDir) {
    let (mut samples, dir) = all_samples();
    samples.retain(|sample| sample.kept != Untried);
    (samples, dir)
}

/// Returns a sample of every flag of `test`, and the directory of the files that they name.
pub(super) fn all_samples() -> (Vec<Sample>, TempDir) {
    let dir = tempfile::tempdir().expect("a directory");
    let topology = "pd_servers: [host: 127.0.0.1]\ntikv_servers: [host: 127.0.0.1]";
    for (name, text) in [
        ("a.yaml", topology),
        ("b.yaml", topology),
        ("pd.toml", "lease = 5"),
        ("tikv.toml", "raftstore.apply-pool-size = 1"),
    ] {
        fs::write(dir.path().join(name), text).expect("written");
    }
    let words = |text: &str| {
        let words = shlex::split(text).expect("closed quotes").into_iter();
        words.map(|it| it.replace("DIR", &dir.path().to_string_lossy())).collect::<Vec<_>>()
    };
    let sample = |&(sample, needed, kept): &(&'static str, &str, Kept)| {
        let (flag, without) = (flag_of(sample), words(needed));
        let mut with = without.clone();
        let replaced = with.iter().position(|it| it == flag).map_or(0..0, |at| at..at + 2);
        with.splice(replaced, words(sample));
        Sample { flag, with, without, kept }
    };
    let cli = Cli::command();
    let all = cli.find_subcommand("test").expect("a command").get_arguments();
    let plain = all.filter_map(|it| Some(&*spellings(it).pop()?.replace('=', " ").leak()));
    let plain = plain.filter(|it| SAMPLES.iter().all(|row| flag_of(row.0) != flag_of(it)));
    let rows: Vec<_> = SAMPLES.iter().copied().chain(plain.map(|it| (it, "", InFile))).collect();
    (rows.iter().map(sample).collect(), dir)
}

/// Returns the plan that `test` makes of these flags. The seed applies unless they have one.
pub(super) fn plan_of_test(flags: &[String], seed: u64) -> Plan {
    run_of_test(flags, seed).0
}

/// Returns that plan, and the options of its output.
fn run_of_test(flags: &[String], seed: u64) -> (Plan, OutputOptions) {
    let words = ["jepsen-tikv", "test"].into_iter().chain(flags.iter().map(String::as_str));
    let parsed = parse_from(words).unwrap_or_else(|failure| panic!("{flags:?}: {failure}"));
    let Command::Test(mut args) = parsed.command else { panic!("{flags:?}") };
    args.seed.get_or_insert(seed);
    let plan = args.config().and_then(|config| args.plan(config));
    (plan.unwrap_or_else(|failure| panic!("{flags:?}: {failure}")), args.output_options())
}

fn joined(words: &[String]) -> String {
    shlex::try_join(words.iter().map(String::as_str)).expect("no NUL")
}

/// Settings with a declared issue, so that they add no `--fail-fast`.
fn settings() -> NightSettings {
    let settings = NightSettings::parse("[[known-issues]]\nname = 'a'").expect("TOML");
    NightSettings { time: Span { ms: 60_000 }, ..settings }
}

#[test]
fn every_option_reaches_the_plan_its_file_the_printed_command_and_a_subprocess() {
    let (samples, dir) = samples();
    let file = dir.path().join("plan.json");
    let stored = |plan: &Plan, file: &Path| {
        fs::write(file, plan.to_json().expect("JSON")).expect("written");
        Plan::read(file).unwrap_or_else(|error| panic!("{error}"))
    };
    for Sample { flag, with, without, kept } in samples.iter().filter(|it| it.kept != OnlyByTest) {
        let (plan, options) = run_of_test(with, 1);
        let (other, other_options) = run_of_test(without, 1);
        assert_eq!(plan != other, *kept != InOutput, "whether {flag} is in the plan");
        assert_eq!(options != other_options, *kept == InOutput, "whether {flag} is in the options");
        assert_eq!(stored(&other, &file) != stored(&plan, &file), *kept == InFile, "{flag}");

        let sent = serde_json::to_string(&Handover { unstored: plan.unstored(), options });
        let handover: Handover = serde_json::from_str(&sent.expect("JSON")).expect("JSON");
        assert_eq!(handover.options, options, "{flag} does not reach a subprocess");
        let received = Plan::read_whole(&file, handover.unstored);
        assert_eq!(received.expect(flag), plan, "{flag} does not reach a subprocess");
        assert_eq!(plan.redrawn(plan.config.clone()).expect(flag), plan, "{flag} is not redrawn");

        let printed = shlex::split(&plan.command_line().expect(flag)).expect("closed quotes");
        let [repeated, plan] = [plan_of_test(&printed[2..], 0), plan].map(|mut it| {
            // A repetition may have another directory, and stop at another time.
            (it.config.name, it.execution) = (String::new(), Execution::default());
            it
        });
        assert_eq!(repeated, plan, "{flag} is not in the printed command");
    }
}

#[test]
fn a_cell_of_the_matrix_has_the_plan_of_test_or_is_rejected() {
    let (samples, _dir) = samples();
    for Sample { flag, with, kept, .. } in samples {
        // Every axis needs a value, and this one is no option of a run.
        let [nemeses, targets, profiles, clients] = [(); 4].map(|()| vec!["--verbose".to_owned()]);
        let workloads = vec![joined(&with)];
        let settings =
            NightSettings { workloads, nemeses, targets, profiles, clients, ..settings() };
        let matrix = combine(&settings, 1);
        // A cell's seed follows from that of the nightly run.
        if kept == OnlyByTest || flag == "--seed" {
            assert!(matrix.expect_err(flag).to_string().contains(flag), "{flag}");
            continue;
        }
        let [cell] = &matrix.expect(flag).cells[..] else { panic!("{flag}") };
        assert_eq!((cell.plan.clone(), cell.options), run_of_test(&with, cell.seed), "{flag}");
        assert_eq!(cell.plan, plan_of_test(&cell.arguments[1..], 0), "{flag}");
    }
}

#[test]
#[ignore = "long: plans a sweep for each option"]
fn an_option_of_a_target_reaches_the_probes_or_is_refused() {
    let sweep = |flags: &[String]| {
        let named = flags.strip_prefix(&["--target".to_owned()]).map(joined);
        let target = named.unwrap_or_else(|| format!("embedded {}", joined(flags)));
        NightSettings { targets: vec![target], sweep: Some(true), ..settings() }
    };
    let probes = |flags: &[String]| {
        let cells = combine(&sweep(flags), 1).ok()?.cells;
        Some(cells.into_iter().map(|cell| (cell.plan, cell.options)).collect::<Vec<_>>())
    };
    let ((samples, _dir), mut known) = (samples(), BTreeMap::new());
    for Sample { flag, with, without, .. } in samples {
        // The target's kind comes first.
        let at = with.iter().position(|it| it == "--target").unwrap_or(0);
        if let Some(plans) = probes(&[&with[at..], &with[..at]].concat()) {
            let of_others = known.entry(without).or_insert_with_key(|it| probes(it));
            assert!(Some(plans) != *of_others, "{flag} is lost");
        }
    }
}
