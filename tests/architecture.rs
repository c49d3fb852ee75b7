//! The allowed directions between the crates, as ARCHITECTURE.md lists them, checked against
//! Cargo's own view. Further, no code of a simulation uses a clock, chance or the order of a random
//! map (`crates/cluster/clippy.toml` checks the same for the cluster's own logic).

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    process::Command,
};

/// crate → the crates that it uses, the lowest first. The list is complete, so that a removed arrow
/// must be removed here too.
const EDGES: [(&str, &[&str]); 21] = [
    ("histories", &[]),
    ("proto", &[]),
    ("checker", &["histories"]),
    ("verifier", &["histories"]),
    ("nemesis", &["histories"]),
    ("disk", &[]),
    ("client", &["histories", "proto"]),
    ("cluster-settings", &["proto"]),
    ("server-checks", &[]),
    ("cluster", &["cluster-settings", "proto", "server-checks"]),
    ("benchmarks", &["checker", "histories"]),
    ("terminal", &["histories"]),
    ("run-directory", &["histories"]),
    ("plan", &["cluster-settings", "histories", "nemesis", "run-directory"]),
    ("workload", &["histories", "plan", "proto"]),
    (
        "targets",
        &[
            "client",
            "cluster",
            "disk",
            "histories",
            "nemesis",
            "plan",
            "proto",
            "run-directory",
            "terminal",
            "workload",
        ],
    ),
    ("judge", &["checker", "histories", "plan", "run-directory"]),
    ("pages", &["server-checks", "terminal"]),
    // The judge only ends a run at the first broken promise.
    (
        "run",
        &[
            "checker",
            "client",
            "cluster",
            "histories",
            "judge",
            "nemesis",
            "plan",
            "run-directory",
            "targets",
            "terminal",
            "workload",
        ],
    ),
    ("report", &["checker", "histories", "judge", "pages", "plan", "run-directory", "terminal"]),
    (
        "campaigns",
        &[
            "checker",
            "client",
            "cluster",
            "histories",
            "judge",
            "nemesis",
            "plan",
            "report",
            "run",
            "run-directory",
            "targets",
            "terminal",
            "workload",
        ],
    ),
];

fn metadata() -> serde_json::Value {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--locked", "--no-deps"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("cargo metadata is JSON")
}

/// Returns the normal and build dependencies of each workspace package, by name.
fn edges(metadata: &serde_json::Value) -> BTreeMap<String, Vec<String>> {
    let packages = metadata["packages"].as_array().expect("packages");
    packages
        .iter()
        .filter(|package| package["source"].is_null())
        .map(|package| {
            let needed = package["dependencies"].as_array().expect("dependencies");
            let names = needed
                .iter()
                .filter(|dependency| dependency["kind"] != "dev")
                .map(|dependency| dependency["name"].as_str().expect("name").to_owned())
                .collect();
            (package["name"].as_str().expect("name").to_owned(), names)
        })
        .collect()
}

#[test]
fn rooms_know_what_the_list_says_and_nothing_else() {
    let edges = edges(&metadata());
    let mut found: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (room, needed) in edges.iter().filter(|(room, _)| *room != "jepsen-tikv") {
        let mut rooms: Vec<&str> =
            needed.iter().map(String::as_str).filter(|name| edges.contains_key(*name)).collect();
        rooms.sort_unstable();
        rooms.dedup();
        found.insert(room, rooms);
    }
    let listed: BTreeMap<&str, Vec<&str>> =
        EDGES.iter().map(|(room, needed)| (*room, needed.to_vec())).collect();
    assert_eq!(found, listed, "an arrow was added or removed: say so in ARCHITECTURE.md and here");
    // Each crate uses only crates before it in the list, so there is no circle.
    for (at, (room, needed)) in EDGES.iter().enumerate() {
        let below: Vec<&str> = EDGES[..at].iter().map(|(room, _)| *room).collect();
        let above = needed.iter().find(|name| !below.contains(name));
        assert_eq!(above, None, "{room} stands on a room that is listed after it");
    }
}

/// The source folders of the program's own crates.
const PROGRAM: [&str; 11] = [
    "src",
    "crates/terminal/src",
    "crates/run-directory/src",
    "crates/plan/src",
    "crates/workload/src",
    "crates/targets/src",
    "crates/judge/src",
    "crates/pages/src",
    "crates/run/src",
    "crates/report/src",
    "crates/campaigns/src",
];

/// Circles of a crate's top modules that are allowed, each with its reason.
const CIRCLES: [(&str, &[&str], &str); 0] = [];

/// Returns the top modules of a crate, each with the modules that it names by `crate::`.
fn modules(source: &Path) -> BTreeMap<String, BTreeSet<String>> {
    let mut known: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (file, code) in sources(source) {
        let below = Path::new(&file).strip_prefix(source).expect("below").to_owned();
        let top = below.components().next().expect("a part").as_os_str().to_string_lossy();
        let top = top.trim_end_matches(".rs").to_owned();
        if matches!(&*top, "lib" | "main") {
            continue;
        }
        let code: String = code
            .lines()
            .filter(|line| !line.trim_start().starts_with("//"))
            .flat_map(|line| [line, "\n"])
            .collect();
        let named = known.entry(top).or_default();
        for after in code.split("crate::").skip(1) {
            if let Some(list) = after.strip_prefix('{') {
                named.extend(first_names(list));
            } else {
                named.insert(name_at(after));
            }
        }
    }
    let all: BTreeSet<String> = known.keys().cloned().collect();
    for (top, named) in &mut known {
        named.retain(|name| all.contains(name) && name != top);
    }
    known
}

fn name_at(text: &str) -> String {
    text.chars().take_while(|it| it.is_ascii_alphanumeric() || *it == '_').collect()
}

/// Returns the first name of each path in a list of imports, which begins behind its brace.
fn first_names(list: &str) -> Vec<String> {
    let (mut names, mut depth, mut begins) = (Vec::new(), 0, true);
    for (at, character) in list.char_indices() {
        match character {
            '{' => depth += 1,
            '}' if depth == 0 => break,
            '}' => depth -= 1,
            ',' if depth == 0 => begins = true,
            it if begins && it.is_ascii_alphabetic() => {
                names.push(name_at(&list[at..]));
                begins = false;
            }
            _ => {}
        }
    }
    names
}

/// Returns all modules that can be reached from a module.
fn reached<'a>(from: &'a str, known: &'a BTreeMap<String, BTreeSet<String>>) -> BTreeSet<&'a str> {
    let (mut seen, mut open) = (BTreeSet::new(), vec![from]);
    while let Some(next) = open.pop() {
        for name in known.get(next).into_iter().flatten() {
            if seen.insert(name.as_str()) {
                open.push(name);
            }
        }
    }
    seen
}

#[test]
fn modules_of_the_program_have_no_circle_but_those_listed() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut found: Vec<(&str, Vec<String>)> = Vec::new();
    for source in PROGRAM {
        let known = modules(&root.join(source));
        for module in known.keys() {
            let mut circle: Vec<String> = reached(module, &known)
                .into_iter()
                .filter(|other| reached(other, &known).contains(module.as_str()))
                .map(str::to_owned)
                .collect();
            circle.sort();
            if circle.contains(module) && !found.iter().any(|(_, it)| *it == circle) {
                found.push((source, circle));
            }
        }
    }
    let listed: Vec<(&str, Vec<String>)> = CIRCLES
        .iter()
        .map(|(source, circle, _)| (*source, circle.iter().map(|it| (*it).to_owned()).collect()))
        .collect();
    assert_eq!(found, listed, "cut the circle, or list it here with its reason");
}

#[test]
fn names_in_a_list_of_imports_are_found() {
    assert_eq!(first_names("a::{b, c}, d, e::f as g}; use x"), ["a", "d", "e"]);
}

#[test]
fn the_flow_of_a_run_fits_one_screen() {
    let file = include_str!("../src/commands/test.rs");
    let mut flow = &file[file.find("pub fn command").expect("the command")..];
    assert!(flow.lines().count() <= 45, "move details to run_steps.rs");
    for stage in [".config(", "Plan::draw(", "record(", "judge::of_run(", "report::conclude("] {
        flow = flow.split_once(stage).unwrap_or_else(|| panic!("{stage} is not in its place")).1;
    }
}

#[test]
fn the_checker_has_no_runtime_and_no_clock() {
    let edges = edges(&metadata());
    for banned in ["tokio", "rand", "rand_chacha", "nix", "jiff"] {
        assert!(
            !edges["checker"].iter().any(|name| name == banned),
            "checker must not know {banned}"
        );
    }
}

/// The one file of a library that ends its process; ARCHITECTURE.md says why.
const ENDS_ITS_PROCESS: &str = "crates/cluster/src/pd/group/driver.rs";

#[test]
fn only_the_program_knows_exit_codes() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let libraries = EDGES.iter().filter(|(name, _)| *name != "benchmarks");
    let mut found = Vec::new();
    for (file, code) in libraries.flat_map(|(name, _)| sources(&root.join(name).join("src"))) {
        let mut words = code.split(|it: char| !it.is_alphanumeric());
        if code.contains("process::exit") || words.any(|it| matches!(it, "Exit" | "ExitCode")) {
            found.push(Path::new(&file).to_owned());
        }
    }
    assert_eq!(found, [root.join(ENDS_ITS_PROCESS)], "return an error or a verdict instead");
}

#[test]
fn each_stage_has_an_error_enum_whose_causes_the_program_maps_one_by_one() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let (_, mapping) = &sources(&root.join("src/failure/of_libraries.rs"))[0];
    assert!(!mapping.contains("_ =>"), "a new cause would get an exit code unseen");
    // Printing and generating operations cannot fail.
    for source in PROGRAM
        .iter()
        .filter(|it| !["src", "crates/terminal/src", "crates/workload/src"].contains(it))
    {
        let (file, code) = &sources(&root.join(source).join("error.rs"))[0];
        let (_, declared) = code.split_once("thiserror::Error)]\npub enum ").expect(file);
        let conversion = format!("impl From<{}> for Failure", name_at(declared));
        assert!(mapping.contains(&conversion), "{conversion} is missing");
    }
}

/// The folders and files that run in a simulation beside the cluster's own logic.
const ON_A_SIMULATIONS_WAY: [&str; 17] = [
    "crates/cluster/src/simulation",
    "crates/run/src/simulate",
    "crates/workload/src",
    "crates/targets/src/observed_cluster.rs",
    "crates/run/src/stage.rs",
    "crates/run/src/workers/mod.rs",
    "crates/run/src/recording.rs",
    "crates/run/src/counting.rs",
    "crates/run/src/clock.rs",
    "nemesis/src/run.rs",
    "nemesis/src/shared_state.rs",
    "nemesis/src/injection.rs",
    "nemesis/src/actions.rs",
    "nemesis/src/disturb.rs",
    "nemesis/src/schedule/mod.rs",
    "nemesis/src/select.rs",
    "crates/client/src/direct",
];

/// Words that are banned in these files, each with the reason. Time is tokio's, which a simulation
/// drives.
const BANNED: [(&str, &str); 10] = [
    ("HashMap", "its order is random: use BTreeMap"),
    ("HashSet", "its order is random: use BTreeSet"),
    ("RandomState", "random"),
    ("SystemTime", "a clock"),
    ("std::time::Instant", "a clock"),
    ("rand::random", "chance without a seed"),
    ("rand::rng(", "chance without a seed"),
    ("thread_rng", "chance without a seed"),
    ("std::env", "the environment"),
    ("thread::spawn", "threads race"),
];

/// Returns the Rust files in a folder, or the file itself, without tests.
fn sources(path: &Path) -> Vec<(String, String)> {
    if path.is_file() {
        let text = std::fs::read_to_string(path).expect("a source");
        let code = text.split("#[cfg(test)]").next().unwrap_or_default().to_owned();
        return vec![(path.display().to_string(), code)];
    }
    let mut entries: Vec<_> = std::fs::read_dir(path)
        .unwrap_or_else(|error| panic!("{}: {error}; say here what replaced it", path.display()))
        .map(|entry| entry.expect("an entry").path())
        .filter(|entry| entry.is_dir() || entry.extension().is_some_and(|it| it == "rs"))
        .filter(|entry| !entry.ends_with("tests") && !entry.ends_with("tests.rs"))
        .collect();
    entries.sort();
    entries.iter().flat_map(|entry| sources(entry)).collect()
}

#[test]
fn nothing_on_a_simulations_way_asks_a_clock_or_chance() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut broken = Vec::new();
    for (file, code) in ON_A_SIMULATIONS_WAY.iter().flat_map(|path| sources(&root.join(path))) {
        for (number, line) in code.lines().enumerate() {
            let comment = line.trim_start().starts_with("//");
            for (banned, why) in BANNED.iter().filter(|(banned, _)| line.contains(banned)) {
                if !comment {
                    broken.push(format!("{file}:{}: {banned}: {why}", number + 1));
                }
            }
        }
        // A `select!` without `biased` polls its branches in random order.
        let unbiased = |rest: &str| !rest.lines().take(3).any(|line| line.trim() == "biased;");
        if code.split("select! {").skip(1).any(unbiased) {
            broken.push(format!("{file}: a select! without biased"));
        }
    }
    assert!(broken.is_empty(), "not the same on every machine:\n{}", broken.join("\n"));
}

/// The files that may read the wall clock, each with the purpose. Anybody may set that clock during
/// a run. So no duration, no wait and no time in a history comes from it.
const WALL_CLOCK: [(&str, &str); 17] = [
    ("src/watch/live_tester.rs", "when something was said, for a person"),
    ("crates/terminal/src/progress.rs", "when something was said, for a person"),
    ("crates/targets/src/server_log.rs", "when a process of the cluster said something"),
    ("crates/targets/src/observe/sampler.rs", "when a look was, for a person"),
    ("src/commands/clusters/spec.rs", "when a cluster was started, for a person"),
    ("src/commands/clusters/watch.rs", "the time of day on the screen"),
    ("crates/run-directory/src/lib.rs", "a run directory's name"),
    ("crates/targets/src/state/own.rs", "a record's name"),
    ("crates/campaigns/src/nightly/nights.rs", "a night's name"),
    ("crates/campaigns/src/nightly/journal.rs", "when a night began and ended, for a person"),
    ("crates/campaigns/src/nightly/failing_plans.rs", "files' times: the newest first"),
    ("src/commands/serve/archive.rs", "files' times, in an archive"),
    ("crates/run-directory/src/run_archive.rs", "files' times, in an archive"),
    ("src/commands/serve/runs.rs", "files' times: has it changed"),
    ("src/commands/serve/row.rs", "files' times: was it written to a moment ago"),
    (
        "crates/targets/src/clocks/library.rs",
        "the clock that faults bend, and the second in which they do",
    ),
    (
        "crates/cluster/src/process_clock.rs",
        "PD's timestamps, when keys expire, and a time before 1970",
    ),
];

#[test]
fn time_that_is_measured_or_recorded_never_comes_from_the_wall_clock() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let rooms = PROGRAM.iter().chain(&[
        "histories/src",
        "checker/src",
        "nemesis/src",
        "crates/client/src",
        "crates/cluster/src",
    ]);
    let mut broken = Vec::new();
    for (file, code) in rooms.flat_map(|room| sources(&root.join(room))) {
        let relative = file.trim_start_matches(&root.display().to_string()).trim_start_matches('/');
        let asks = |line: &&str| {
            ["SystemTime", "Timestamp::now", "Zoned::now"].iter().any(|clock| line.contains(clock))
        };
        let may = WALL_CLOCK.iter().any(|(allowed, _)| *allowed == relative);
        if !may && let Some(line) = code.lines().find(asks) {
            broken.push(format!("{relative}: {}", line.trim()));
        }
    }
    assert!(broken.is_empty(), "use the monotonic clock, or say what for:\n{}", broken.join("\n"));
}
