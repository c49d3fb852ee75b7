//! Shortens documented commands, so that they run quickly.
//!
//! In: a command, and the address of a cluster. Out: the command to run, and the way in which it
//! ends.

/// The way in which a command ends.
#[derive(Debug, Clone, Copy)]
pub enum Way {
    /// It ends by itself.
    Run,
    /// It is ended by Ctrl-C after a while.
    Interrupt,
    /// It is not run by this test, but by the one named here.
    Elsewhere(&'static str),
}

/// Flags whose values are times and counts, with their values in this test.
const LESS: [(&str, &str); 9] = [
    ("--time", "2"),
    ("--for", "1s"),
    ("--runs", "1"),
    ("--times", "2"),
    ("--keys", "50"),
    ("--rate", "200"),
    ("--kv", "3"),
    ("--rotate-keys", "5"),
    ("--nemesis-interval", "1"),
];
/// Words that are replaced in this test.
const WORDS: [(&str, &str); 6] = [
    ("NAME", "stale-read"),
    ("user1", "register:00001"),
    ("recordcount=10000", "recordcount=100"),
    ("operationcount=1000", "operationcount=200"),
    ("operationcount=1000000", "operationcount=200"),
    ("./target/release/tikv-server", "./tikv-server"),
];

/// Returns the command to run, and the way in which it ends. `number` makes names unique.
pub fn shortened(command: &str, pd: &str, number: usize) -> (String, Way) {
    let given = |word: &str| command.split(' ').any(|it| it == word);
    let subcommand = command.split(' ').nth(1).unwrap_or_default();
    let mut words: Vec<String> = command.split_whitespace().map(str::to_owned).collect();
    for at in 1..words.len() {
        let before = words[at - 1].clone();
        let word = &mut words[at];
        if let Some((_, less)) = LESS.iter().find(|(flag, _)| *flag == before) {
            (*less).clone_into(word);
        } else if let Some((_, other)) = WORDS.iter().find(|(it, _)| it == word) {
            (*other).clone_into(word);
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
            if given("--rotate-keys") {
                // A part is as long as all of it.
                words.iter_mut().filter(|word| *word == "2").for_each(|word| "5".clone_into(word));
            } else if !given("--time") {
                add("--time 2");
            }
            if !given("--seed") {
                add("--seed 1");
            }
            let has_workload = !given("--interleave");
            if has_workload && !given("--keys") {
                add("--keys 50");
            }
            if has_workload && !given("--rate") {
                add("--rate 200");
            }
            if given("attach") {
                add(&format!("--allow-faults --prefix docs-{number}/"));
            } else if !given("--stores") {
                add("--stores 3");
            }
        }
        "fuzz" if given("--simulate") => add("--time-max 2s"),
        // The seed rules out faults that change the set of stores: the stand-ins for PD and TiKV
        // cannot, so such a fault waits for minutes.
        "fuzz" if given("binaries") => add("--time-max 1s --profile small.toml --seed 1"),
        "fuzz" => add("--time-max 1s --profile small.toml --seed 1"),
        "scenario" => add("--window 1 --gap-max 5m --keys 100"),
        "shrink" => add("--for 2s --attempts-per-step 1 --times 1"),
        "when" => add("--branches 2 --moments 2"),
        "monitor" => add(&format!("--prefix docs-{number}/")),
        "target-check" if given("attach") => add("--allow-faults"),
        "target-check" => add("--stores 3"),
        "nightly" if !given("merge") => add("--fresh"),
        _ => {}
    }
    let way = match subcommand {
        _ if given("--kubernetes") => {
            Way::Elsewhere("tests/kubernetes runs it with a mock kubectl")
        }
        _ if given("--tiup-cluster") || given("--topology") => {
            Way::Elsewhere("tests/hosts runs it on hosts made of namespaces")
        }
        "test" | "monitor" if given("attach") && given("bank") => {
            Way::Elsewhere("tests/attach runs it on a cluster without raw keys")
        }
        "test" if given("--read-paths") => Way::Elsewhere("tests/real_tikv runs it on real TiKV"),
        "test" if given("--recovery-max") => Way::Elsewhere(
            "a baseline cannot be shortened; tests/experiments.rs checks recorded runs",
        ),
        "test" if given("--ssh") => Way::Elsewhere("tests/targets.rs tests a host behind ssh"),
        "test" if given("--kill-command") => {
            Way::Elsewhere("tests/left_behind.rs tests commands that kill")
        }
        "test" if command.contains("--network namespaces") => {
            Way::Elsewhere("tests/namespaces.rs runs it where the system allows it")
        }
        "test" if command.contains("--client-command") => {
            Way::Elsewhere("tests/embedded_cluster/stock_clients.rs runs clients of others")
        }
        "export" if command.ends_with(".parquet") => {
            Way::Elsewhere("src/commands/parquet_file.rs tests it, if it is built")
        }
        "nightly" if given("merge") => Way::Run,
        "serve" | "nightly" | "self-test" | "monitor" => Way::Interrupt,
        "cluster" if given("--watch") || given("up") && !given("--detach") => Way::Interrupt,
        _ => Way::Run,
    };
    words.extend(more);
    (words.join(" "), way)
}
