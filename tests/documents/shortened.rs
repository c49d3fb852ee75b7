//! Shortens documented commands, so that they run quickly.
//!
//! In: a command, and the address of a cluster. Out: the command to run, the way in which it
//! ends, and its exit code.

use crate::place::cluster::port_offset;

/// The way in which a command ends.
#[derive(Debug, Clone, Copy)]
pub enum Way {
    /// It ends by itself.
    Run,
    /// It is ended by Ctrl-C once its history has tested enough.
    UntilTested,
    /// The same, but only after so many transactions that each of their rare features was used.
    UntilTransactions(u64),
    /// It is ended by Ctrl-C once its history has a violation.
    UntilInvalid,
    /// It is ended by Ctrl-C once it has printed these words.
    UntilPrinted(&'static str),
}

/// Flags whose values are times and counts, with their values in this test.
const LESS: [(&str, &str); 8] = [
    ("--for", "1s"),
    ("--runs", "1"),
    ("--times", "2"),
    ("--keys", "50"),
    ("--rate", "40"),
    ("--kv", "3"),
    ("--rotate-keys", "5"),
    ("--nemesis-interval", "1"),
];
/// Words that are replaced in this test.
const WORDS: [(&str, &str); 7] = [
    ("stall@leader=apply", "stall@leader=store-writer"),
    ("NAME", "stale-read"),
    ("user1", "register:00001"),
    ("recordcount=10000", "recordcount=100"),
    ("operationcount=1000", "operationcount=200"),
    ("operationcount=1000000", "operationcount=200"),
    ("./target/release/tikv-server", "./tikv-server"),
];

/// Returns the command to run.
pub fn shortened(command: &str, pd: &str) -> String {
    let given = |word: &str| command.split(' ').any(|it| it == word);
    let subcommand = command.split(' ').nth(1).unwrap_or_default();
    let time = match (ending(command).0, subcommand) {
        (Way::Run, "simulate") if !given("--fail-fast") => "30",
        (Way::Run, _) if !given("--fail-fast") => "5",
        _ => "600",
    };
    let mut words: Vec<String> = command.split_whitespace().map(str::to_owned).collect();
    for at in 1..words.len() {
        let before = words[at - 1].clone();
        let word = &mut words[at];
        if let Some((_, less)) = LESS.iter().find(|(flag, _)| *flag == before) {
            (*less).clone_into(word);
        } else if let Some((_, other)) = WORDS.iter().find(|(it, _)| it == word) {
            (*other).clone_into(word);
        } else if before == "--time" {
            time.clone_into(word);
        } else if word == "PATH" {
            // The program has the flag's name.
            *word = before.replace("--", "./");
        } else if word.ends_with(":2379") {
            pd.clone_into(word);
        }
    }
    let mut more: Vec<String> = Vec::new();
    let mut add = |flags: &str| more.push(flags.to_owned());
    match subcommand {
        "test" | "simulate" => {
            if !given("--time") {
                add(&format!("--time {time}"));
            }
            if !given("--seed") {
                add("--seed 1");
            }
            let has_workload = !given("--interleave");
            if has_workload && !given("--keys") {
                add("--keys 50");
            }
            if has_workload && !given("--rate") {
                add(if given("--defect") { "--rate 200" } else { "--rate 40" });
            }
            if has_workload
                && !given("--concurrency")
                && !given("--defect")
                && !given("--raft-faults")
            {
                add("--concurrency 4");
            }
            if given("--rotate-keys") {
                add("--nemesis-interval 500ms --pause-ms-max 500");
            }
            if given("attach") {
                add("--allow-faults");
            } else if !given("--stores") {
                add("--stores 3");
            }
        }
        "fuzz" if given("--seed") => add("--fuzz-profile small.toml"),
        "fuzz" => add("--fuzz-profile small.toml --seed 1"),
        "scenario" if given("two-stores") => add("--window 1 --gap-max 5m --keys 100"),
        "scenario" => add("--window 1 --keys 100"),
        "shrink" if given("--for") => add("--attempts-per-step 1 --times 1"),
        "shrink" => add("--for 2s --attempts-per-step 1 --times 1"),
        "when" => add("--branches 2 --moments 2"),
        "monitor" => add("--concurrency 1 --part 15 --parts 1"),
        "cluster" if given("up") => add(&format!("--port-offset {}", port_offset())),
        "target-check" if given("attach") => add("--allow-faults"),
        "target-check" => add("--stores 3"),
        "nightly" if !given("merge") => add("--fresh"),
        _ => {}
    }
    words.extend(more);
    words.join(" ")
}

/// Returns the way in which a shortened command ends, and its exit code.
pub fn ending(command: &str) -> (Way, i32) {
    const INTERRUPTED: i32 = 130;
    let given = |word: &str| command.split(' ').any(|it| it == word);
    match command.split(' ').nth(1).unwrap_or_default() {
        "test" | "simulate" if given("--defect") && given("--fail-fast") => (Way::Run, 1),
        "test" if given("--defect") || given("--lie") => (Way::UntilInvalid, 1),
        // The stand-ins have no change feed.
        "test" if given("--change-feed") => (Way::Run, 2),
        "test" if given("--rotate-keys") || given("--interleave") || given("lose-store") => {
            (Way::Run, 0)
        }
        "test" if command.contains("--workload table") => (Way::UntilTransactions(300), 0),
        "test" => (Way::UntilTested, 0),
        // Nine shards are missing.
        "nightly" if given("merge") => (Way::Run, 2),
        "nightly" if given("--dry-run") => (Way::Run, 0),
        "nightly" | "self-test" => (Way::UntilPrinted("seed "), INTERRUPTED),
        "serve" => (Way::UntilPrinted("http://"), 0),
        "cluster" if given("--watch") => (Way::UntilPrinted("store-1"), 0),
        // The second shard has none of the invalid keys.
        "check" if given("history.edn") || given("2/2") => (Way::Run, 0),
        // These get the fixture's failed run.
        "check" | "minimize" | "replay" | "shrink" => (Way::Run, 1),
        _ => (Way::Run, 0),
    }
}

/// Names the test of a command that needs more than the fixture has.
pub fn tested_elsewhere(command: &str) -> Option<&'static str> {
    let given = |word: &str| command.split(' ').any(|it| it == word);
    match command.split(' ').nth(1).unwrap_or_default() {
        _ if given("--kubernetes") => Some("tests/kubernetes runs it with a mock kubectl"),
        _ if given("--tiup-cluster") || given("--topology") => {
            Some("tests/hosts runs it on hosts made of namespaces")
        }
        "test" if given("--read-paths") => Some("tests/real_tikv runs it on real TiKV"),
        // Sooner or later the search sends a request that the stand-ins lack, such as a flush or GC.
        "test" if given("--interleave") && given("binaries") => {
            Some("tests/real_tikv runs it on real TiKV, and tests/interleavings.rs without it")
        }
        // The stand-in for PD lacks the settings that these change.
        "test" if given("admin") => Some("tests/real_tikv/admin.rs runs it on real TiKV"),
        "fuzz" if given("rounds") => Some("tests/real_tikv/rounds.rs runs it on real TiKV"),
        // Its exit code depends on whether it meets one of the library's known bugs in time.
        "test" if given("--interleave") && given("tikv-client") => {
            Some("tests/client_programs/interleavings.rs runs it until it finds one")
        }
        "test" if given("--recovery-max") => {
            Some("a baseline cannot be shortened; tests/experiments.rs has runs with bounds")
        }
        "test" if given("--ssh") => Some("tests/targets.rs tests a host behind ssh"),
        "test" if given("--kill-command") => Some("tests/left_behind.rs tests commands that kill"),
        "test" if command.contains("--network namespaces") => {
            Some("tests/namespaces.rs runs it where the system allows it")
        }
        "test" if command.contains("--client-command") => {
            Some("tests/embedded_cluster/stock_clients.rs runs clients of others")
        }
        "export" if command.ends_with(".parquet") => {
            Some("src/commands/results/parquet_file.rs tests it, if it is built")
        }
        _ => None,
    }
}
